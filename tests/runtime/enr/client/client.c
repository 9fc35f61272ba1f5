/* Uses the client of runtime/enr/client with a running node.
   usage: client PORT TOKEN-FILE */
#define _XOPEN_SOURCE 700
#include "enr_client.h"

#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

typedef struct Gossip {
    unsigned alive, events;
    char other[ENR_NAME_BYTES];
    const char *me;
} Gossip;

static void on_change(void *user, const char *node, enr_MemberState member_state)
{
    Gossip *broadcasts = user;
    broadcasts->alive += member_state == ENR_ALIVE;
    if (strcmp(node, broadcasts->me) != 0)
        snprintf(broadcasts->other, sizeof broadcasts->other, "%s", node);
}

static void on_event(void *user, uint64_t at, const char *text)
{
    Gossip *broadcasts = user;
    broadcasts->events += at > 0 && *text;
}

static void on_gossip(void *user, const char *node, const void *data, size_t len)
{
    unsigned *heard = user;
    *heard += strlen(node) == 32 && len == 5 && !memcmp(data, "a\0b\"c", 5);
}

static void expect(const char *name, int good)
{
    printf("%s %s\n", good ? "ok" : "not ok", name);
}

/* ---- a node that gives these answers, one after the other, and sometimes none ---- */

#define NAME "0123456789abcdef0123456789abcdef"
#define EVENT(number) "{\"number\": " number ", \"at\": 7, \"text\": \"[\\\"\"}"
#define STATUS(now, up, events)                                                            \
    "{\"name\": \"" NAME "\", \"now\": " now ", \"up_ms\": " up ", \"peers\": [\n"         \
    "  {\"name\": \"" NAME "\", \"address\": \"[::1]:7\", \"standing\": \"Alive\"}],\n"    \
    "\"gateway\": {\"providers\": [{\"name\": \"picture\", \"presence\": \"events\"}]},\n" \
    "\"picture\": {\"events\": []},\n\"events\": [" events "],\n"                          \
    "\"news\": [\n  {\"number\": 1, \"from\": \"" NAME "\", \"data\": \"6100622263\"}]}\n"

static const char *const answers[] = {
    STATUS("1000", "100", EVENT("1") "," EVENT("2")),
    STATUS("2000", "1100", EVENT("1") "," EVENT("2") "," EVENT("3")),
    STATUS("3000", "100", EVENT("1")), /* it has started again */
    "{\"end\": \"paid\", \"price\": 5}\n", NULL};

static void answer_all(int listener)
{
    const struct timespec moment = {0, 300000000};
    char request[2000];
    for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
        int client = accept(listener, NULL, NULL);
        if (read(client, request, sizeof request) > 0 && answers[i]) {
            nanosleep(&moment, NULL);
            dprintf(client, "HTTP/1.1 200 OK\r\n\r\n%s", answers[i]);
        }
        close(client);
    }
}

static void on_alarm(int number)
{
    (void)number;
}

static void test_answers(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t len = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, len) != 0 || listen(listener, 5) != 0 ||
        getsockname(listener, (struct sockaddr *)&address, &len) != 0)
        exit(2);
    fflush(stdout);
    pid_t node = fork();
    if (!node) {
        answer_all(listener);
        _exit(0);
    }
    close(listener);
    /* Signals interrupt the client all the time. */
    struct sigaction action = {.sa_handler = on_alarm};
    struct itimerval often = {{0, 50000}, {0, 50000}}, never = {{0, 0}, {0, 0}};
    sigaction(SIGALRM, &action, NULL);
    setitimer(ITIMER_REAL, &often, NULL);
    Gossip broadcasts = {.me = ""};
    unsigned heard = 0;
    enr_Client *client = enr_client_new(ntohs(address.sin_port), NULL);
    enr_on_connection_change(client, on_change, &broadcasts);
    enr_on_event(client, on_event, &broadcasts);
    enr_on_gossip(client, on_gossip, &heard);
    expect("events of one moment",
           enr_poll(client) == ENR_OK && broadcasts.events == 2 && heard == 1);
    expect("providers are no nodes", broadcasts.alive == 1 && !strcmp(broadcasts.other, NAME));
    expect("a later event of that moment", enr_poll(client) == ENR_OK && broadcasts.events == 3);
    expect("a node that has started again",
           enr_poll(client) == ENR_OK && broadcasts.events == 4 && heard == 2);
    expect("signals do not end a payment", enr_pay(client, NAME, 5, NULL) == ENR_OK);
    expect("a payment without an answer", enr_pay(client, NAME, 5, NULL) == ENR_RETRY);
    setitimer(ITIMER_REAL, &never, NULL);
    waitpid(node, NULL, 0);
    expect("a payment without a node", enr_pay(client, NAME, 5, NULL) == ENR_UNREACHABLE);
    enr_client_free(client);
}

int main(int argc, char **argv)
{
    char signature[ENR_SIGNATURE_BYTES], me[ENR_NAME_BYTES];
    uint64_t price = 0, reservation = 0, cost = 0;
    double entropy = -1;
    enr_Client *client = argc == 3 ? enr_client_new((uint16_t)atoi(argv[1]), argv[2]) : NULL;
    enr_Client *stranger = enr_client_new((uint16_t)atoi(argv[1]), NULL);
    if (!client || !stranger)
        return 2;
    expect("the node of the leader answers", enr_leader(client, me) == ENR_OK && strlen(me) == 32);
    Gossip broadcasts = {.me = me};
    enr_on_connection_change(client, on_change, &broadcasts);
    enr_on_event(client, on_event, &broadcasts);
    expect("connections",
           enr_poll(client) == ENR_OK && broadcasts.alive == 3 && broadcasts.events > 0);
    unsigned events = broadcasts.events;
    expect("nothing is reported twice",
           enr_poll(client) == ENR_OK && broadcasts.alive == 3 && broadcasts.events < events + 3);
    unsigned heard = 0;
    enr_on_gossip(client, on_gossip, &heard);
    expect("news of a program", enr_broadcast(client, "a\0b\"c", 5) == ENR_OK &&
                                    enr_poll(client) == ENR_OK && heard == 1);
    expect("they come once", enr_poll(client) == ENR_OK && heard == 1);
    expect("no news", enr_broadcast(client, "", 0) == ENR_INVALID);
    expect("a payment", enr_pay(client, broadcasts.other, 50, &price) == ENR_OK && price >= 50);
    expect("a reservation", enr_reserve(client, broadcasts.other, 70, &reservation) == ENR_OK);
    expect("it is paid", enr_spend(client, reservation, &price) == ENR_OK && price >= 70);
    expect("it is paid once", enr_spend(client, reservation, NULL) == ENR_REFUSED);
    expect("too few credits",
           enr_pay(client, broadcasts.other, UINT64_C(1) << 50, NULL) == ENR_REFUSED &&
               *enr_last_error(client));
    expect("a wrong name", enr_pay(client, "x&amount=1", 5, NULL) == ENR_INVALID);
    expect("no payment without the token",
           enr_pay(stranger, broadcasts.other, 5, NULL) == ENR_INVALID &&
               strstr(enr_last_error(stranger), "token"));
    /* The tax is 2 %. */
    expect("placement", enr_placement_cost(client, broadcasts.other, 1000, &cost) == ENR_OK &&
                            cost >= 1020 && cost < 2000);
    expect("entropy",
           enr_network_entropy(client, &entropy) == ENR_OK && entropy >= 0 && entropy <= 1);
    expect("a signature", enr_sign(client, "a\0b", 3, signature) == ENR_OK &&
                              enr_verify(stranger, me, "a\0b", 3, signature) == ENR_OK);
    expect("of other data", enr_verify(client, me, "a\0c", 3, signature) == ENR_REFUSED);
    expect("of another node",
           enr_verify(client, broadcasts.other, "a\0b", 3, signature) == ENR_REFUSED);
    enr_client_free(client);
    enr_client_free(stranger);
    client = enr_client_new(1, NULL);
    expect("no node", enr_poll(client) == ENR_UNREACHABLE);
    enr_client_free(client);
    test_answers();
    return 0;
}
