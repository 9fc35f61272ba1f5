/* Tests libenr against a running node and against a scripted fake node. Usage: client DATA-DIR
   EMPTY-DIR */
#define _XOPEN_SOURCE 700
#include "enr_client.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

typedef struct Observed {
    unsigned alive, events;
    unsigned repeats;       /* events that had the time and the string of an earlier one */
    char history[200][300]; /* the first events */
    char other[ENR_ID_BYTES];
    const char *me;
} Observed;

static void on_change(void *user, const char *node, enr_MemberState member_state)
{
    Observed *seen = user;
    seen->alive += member_state == ENR_ALIVE;
    if (strcmp(node, seen->me) != 0)
        snprintf(seen->other, sizeof seen->other, "%s", node);
}

static void on_event(void *user, uint64_t at, const char *text)
{
    Observed *seen = user;
    const size_t capacity = sizeof seen->history / sizeof *seen->history;
    char line[sizeof *seen->history];
    if (!at || !*text)
        return;
    snprintf(line, sizeof line, "%llu %.250s", (unsigned long long)at, text);
    for (size_t i = 0; i < seen->events && i < capacity; i++)
        seen->repeats += !strcmp(seen->history[i], line);
    if (seen->events < capacity)
        memcpy(seen->history[seen->events], line, sizeof line);
    seen->events++;
}

static void on_gossip(void *user, const char *node, const void *data, size_t len)
{
    unsigned *received = user;
    *received += strlen(node) == 32 && len == 5 && !memcmp(data, "a\0b\"c", 5);
}

static void expect(const char *name, int ok)
{
    printf("%s %s\n", ok ? "ok" : "not ok", name);
}

/* ---- a fake node that sends these responses in order; NULL closes without a response ---- */

#define NAME "0123456789abcdef0123456789abcdef"
#define EVENT(number) "{\"number\": " number ", \"at\": 7, \"text\": \"[\\\"\"}"
#define STATUS(now, instance, events)                                                         \
    "{\"id\": \"" NAME "\", \"now\": " now ", \"instance\": \"" instance "\", \"peers\": [\n" \
    "  {\"id\": \"" NAME "\", \"address\": \"[::1]:7\", \"state\": \"Alive\"}],\n"            \
    "\"gateway\": {\"providers\": [{\"name\": \"node\", \"presence\": \"events\"}]},\n"       \
    "\"node\": {\"events\": []},\n\"events\": [" events "],\n"                                \
    "\"broadcasts\": [\n  {\"number\": 1, \"from\": \"" NAME "\", \"data\": \"6100622263\"}]}\n"

static const char *const responses[] = {
    STATUS("1000", "a1", EVENT("1") "," EVENT("2")),
    STATUS("500", "a1", EVENT("1") "," EVENT("2") "," EVENT("3")), /* its clock was set back */
    STATUS("3000", "b2", EVENT("1")),                              /* the node has restarted */
    "{\"key\": \"k1\"}\n",
    NULL,
    "{\"status\": \"unknown\"}\n",
    "{\"status\": \"paid\", \"price\": 5}\n",
    NULL};

static void serve_responses(int listener)
{
    const struct timespec delay = {0, 300000000};
    char request[2000];
    for (size_t i = 0; i < sizeof responses / sizeof *responses; i++) {
        int client = accept(listener, NULL, NULL);
        if (read(client, request, sizeof request) > 0 && responses[i]) {
            nanosleep(&delay, NULL);
            dprintf(client, "HTTP/1.1 200 OK\r\n\r\n%s", responses[i]);
        }
        close(client);
    }
}

static void on_alarm(int number)
{
    (void)number;
}

static void test_fake_node(const char *directory)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "enr.sock"};
    int listener = socket(AF_UNIX, SOCK_STREAM, 0);
    if (chdir(directory) != 0 || bind(listener, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener, 5) != 0)
        exit(2);
    fflush(stdout);
    pid_t node = fork();
    if (!node) {
        serve_responses(listener);
        _exit(0);
    }
    close(listener);
    /* A fast timer interrupts the client's system calls. */
    struct sigaction action = {.sa_handler = on_alarm};
    struct itimerval often = {{0, 50000}, {0, 50000}}, never = {{0, 0}, {0, 0}};
    sigaction(SIGALRM, &action, NULL);
    setitimer(ITIMER_REAL, &often, NULL);
    Observed seen = {.me = ""};
    unsigned received = 0;
    enr_Client *client = enr_client_new(".");
    enr_on_connection_change(client, on_change, &seen);
    enr_on_event(client, on_event, &seen);
    enr_on_gossip(client, on_gossip, &received);
    expect("events with the same timestamp are all reported",
           enr_poll(client) == ENR_OK && seen.events == 2 && received == 1);
    expect("gateway providers are not reported as members",
           seen.alive == 1 && !strcmp(seen.other, NAME));
    expect("a new event with the same timestamp is reported",
           enr_poll(client) == ENR_OK && seen.events == 3);
    expect("sequence numbers reset when the node restarts",
           enr_poll(client) == ENR_OK && seen.events == 4 && received == 2);
    expect("a payment is retried until its outcome is known, despite signals",
           enr_pay(client, NULL, NAME, 5, NULL) == ENR_OK && !strcmp(enr_last_key(client), "k1"));
    enr_set_payment_timeout(client, 1);
    expect("a payment without a response", enr_pay(client, "k2", NAME, 5, NULL) == ENR_RETRY &&
                                               !strcmp(enr_last_key(client), "k2"));
    setitimer(ITIMER_REAL, &never, NULL);
    waitpid(node, NULL, 0);
    expect("a payment without a node", enr_pay(client, NULL, NAME, 5, NULL) == ENR_UNREACHABLE);
    enr_client_free(client);
}

int main(int argc, char **argv)
{
    char signature[ENR_SIGNATURE_BYTES], me[ENR_ID_BYTES];
    uint64_t price = 0, reservation = 0, cost = 0;
    double entropy = -1;
    enr_Client *client = argc == 3 ? enr_client_new(argv[1]) : NULL;
    if (!client)
        return 2;
    expect("the leader is reported", enr_leader(client, me) == ENR_OK && strlen(me) == 32);
    Observed seen = {.me = me};
    enr_on_connection_change(client, on_change, &seen);
    enr_on_event(client, on_event, &seen);
    expect("connections", enr_poll(client) == ENR_OK && seen.alive == 3 && seen.events > 0);
    unsigned repeats = seen.repeats;
    expect("nothing is reported twice",
           enr_poll(client) == ENR_OK && seen.alive == 3 && seen.repeats == repeats);
    unsigned received = 0;
    enr_on_gossip(client, on_gossip, &received);
    expect("a broadcast is delivered", enr_broadcast(client, "a\0b\"c", 5) == ENR_OK &&
                                           enr_poll(client) == ENR_OK && received == 1);
    expect("a broadcast is delivered once", enr_poll(client) == ENR_OK && received == 1);
    expect("an empty broadcast is rejected", enr_broadcast(client, "", 0) == ENR_INVALID);
    expect("a payment", enr_pay(client, NULL, seen.other, 50, &price) == ENR_OK && price >= 50);
    uint64_t again = 0;
    expect("a payment is looked up",
           enr_payment(client, enr_last_key(client), &again) == ENR_OK && again == price);
    expect("a key cannot be used for another payment",
           enr_pay(client, enr_last_key(client), seen.other, 51, NULL) == ENR_REFUSED);
    expect("an unused key", enr_payment(client, "unused", NULL) == ENR_REFUSED);
    expect("an invalid key", enr_pay(client, "a\r\nb", seen.other, 5, NULL) == ENR_INVALID);
    enr_Balance before, after;
    expect("a balance",
           enr_balance(client, me, &before) == ENR_OK && before.total > 0 && before.age_ms == 0);
    expect("a reservation", enr_reserve(client, NULL, seen.other, 70, &reservation) == ENR_OK);
    expect("a balance shows the reservation",
           enr_balance(client, me, &after) == ENR_OK && after.total - after.available >= 70);
    expect("a stale balance", enr_stale_balance(client, me, &after) == ENR_OK && after.total > 0);
    expect("a reservation is spent",
           enr_spend(client, NULL, reservation, &price) == ENR_OK && price >= 70);
    expect("a reservation cannot be spent twice",
           enr_spend(client, NULL, reservation, NULL) == ENR_REFUSED);
    expect("too few credits",
           enr_pay(client, NULL, seen.other, UINT64_C(1) << 50, NULL) == ENR_REFUSED &&
               *enr_last_error(client));
    expect("an invalid name", enr_pay(client, NULL, "x&amount=1", 5, NULL) == ENR_INVALID);
    /* The tax is 2 %. */
    expect("placement", enr_placement_cost(client, seen.other, 1000, &cost) == ENR_OK &&
                            cost >= 1020 && cost < 2000);
    expect("entropy",
           enr_network_entropy(client, &entropy) == ENR_OK && entropy >= 0.1 && entropy <= 10);
    expect("a signature", enr_sign(client, "a\0b", 3, signature) == ENR_OK &&
                              enr_verify(client, me, "a\0b", 3, signature) == ENR_OK);
    expect("a signature of other data is refused",
           enr_verify(client, me, "a\0c", 3, signature) == ENR_REFUSED);
    expect("a signature of another node is refused",
           enr_verify(client, seen.other, "a\0b", 3, signature) == ENR_REFUSED);
    enr_client_free(client);
    client = enr_client_new(argv[2]);
    expect("no node", enr_poll(client) == ENR_UNREACHABLE);
    enr_client_free(client);
    test_fake_node(argv[2]);
    return 0;
}
