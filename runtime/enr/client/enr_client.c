#define _POSIX_C_SOURCE 200809L
#include "enr_client.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum {
    TOKEN = 33,
    WHY = 200,
    SECONDS = 60,
    MAX_NODES = 1000,
    MAX_ANSWER = 16 << 20,
    MAX_BROADCASTS = 1000
};

typedef struct Seen {
    char name[ENR_NAME];
    enr_MemberState state;
} Seen;

struct enr_Client {
    uint16_t port;
    char token[TOKEN], why[WHY];
    char *body; /* the latest answer */
    void (*on_change)(void *user, const char *node, enr_MemberState member_state);
    void (*on_event)(void *user, uint64_t at, const char *text);
    void (*on_gossip)(void *user, const char *node, const void *data, size_t len);
    void *change_user, *event_user, *gossip_user;
    Seen *seen;
    size_t seen_count;
    uint64_t begun;  /* when the node started; it counts events and news from then on */
    uint64_t latest; /* number of the latest event that was reported */
    uint64_t heard;  /* number of the latest news that were reported */
};

enr_Client *enr_client_new(uint16_t port, const char *token_file)
{
    enr_Client *client = calloc(1, sizeof *client);
    FILE *file = client && token_file ? fopen(token_file, "r") : NULL;
    if (!client)
        return NULL;
    client->port = port;
    if (!token_file)
        return client;
    bool good = file && fgets(client->token, sizeof client->token, file);
    int why = errno;
    if (file)
        fclose(file);
    if (good)
        return client;
    enr_client_free(client);
    errno = why ? why : EINVAL;
    return NULL;
}

void enr_client_free(enr_Client *client)
{
    if (!client)
        return;
    free(client->body);
    free(client->seen);
    free(client);
}

const char *enr_last_error(const enr_Client *client)
{
    return client->why;
}

static enr_Result fail(enr_Client *client, enr_Result answer, const char *why)
{
    snprintf(client->why, sizeof client->why, "%s", why);
    return answer;
}

/* ---- requests ---- */

static bool send_all(int to, const void *data, size_t len)
{
    const char *from = data;
    while (len) {
        ssize_t n = send(to, from, len, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR)
            return false;
        from += n > 0 ? n : 0;
        len -= n > 0 ? (size_t)n : 0;
    }
    return true;
}

static time_t seconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

/* Like recv, but signals that the program handles do not end it. They may come so often that the
   socket's own limit is never reached. */
static ssize_t receive(int from, char *data, size_t room, time_t until)
{
    ssize_t n;
    do
        n = recv(from, data, room, 0);
    while (n < 0 && errno == EINTR && seconds() < until);
    return n;
}

/* Receives until the node closes the connection. Returns a text that the caller frees, or NULL. */
static char *receive_all(int from)
{
    time_t until = seconds() + SECONDS;
    size_t len = 0, cap = 1 << 16;
    char *text = malloc(cap);
    ssize_t n = 1;
    while (text && n > 0) {
        if (cap - len < 2) {
            char *more = cap < MAX_ANSWER ? realloc(text, cap * 2) : NULL;
            if (!more)
                break;
            text = more;
            cap *= 2;
        }
        n = receive(from, text + len, cap - len - 1, until);
        len += n > 0 ? (size_t)n : 0;
    }
    if (text && n == 0) {
        text[len] = 0;
        return text;
    }
    free(text);
    return NULL;
}

/* Sends a request and returns the answer, which the caller frees, or NULL. *sent tells whether the
   node may have carried out the request. */
static char *exchange(const enr_Client *client, const char *method, const char *path,
                      const void *data, size_t len, bool *sent)
{
    char head[600];
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(client->port),
                                  .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct timeval wait = {.tv_sec = SECONDS};
    int n = snprintf(head, sizeof head,
                     "%s %s HTTP/1.1\r\nHost: 127.0.0.1:%u\r\nConnection: close\r\n"
                     "Authorization: Bearer %s\r\nContent-Length: %zu\r\n\r\n",
                     method, path, client->port, client->token, len);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    char *answer = NULL;
    *sent = false;
    if (fd < 0 || n < 0 || (size_t)n >= sizeof head) {
        if (fd >= 0)
            close(fd);
        return NULL;
    }
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
    *sent = connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
            send_all(fd, head, (size_t)n) && send_all(fd, data, len);
    if (*sent)
        answer = receive_all(fd);
    close(fd);
    return answer;
}

/* Returns the value of a key in a JSON text, after its colon, or NULL. */
static const char *value_of(const char *json, const char *key)
{
    char quoted[60];
    int len = snprintf(quoted, sizeof quoted, "\"%s\"", key);
    const char *at = json;
    while ((at = strstr(at, quoted)) != NULL) {
        at += len;
        const char *value = at + strspn(at, " \t\r\n");
        if (*value == ':')
            return value + 1 + strspn(value + 1, " \t\r\n");
    }
    return NULL;
}

/* Copies a JSON string without its quotes. Escapes become '?', since names have none. */
static void copy_text(const char *value, char *to, size_t room)
{
    size_t len = 0;
    if (value && *value == '"')
        for (value++; *value && *value != '"' && len + 1 < room; value++) {
            bool escape = *value == '\\';
            to[len++] = escape ? '?' : *value;
            value += escape && value[1];
        }
    to[len] = 0;
}

static uint64_t number_of(const char *value)
{
    return value ? strtoull(value + (*value == '"'), NULL, 10) : 0;
}

/* Sends a request and keeps the body of the answer. */
static enr_Result ask(enr_Client *client, const char *method, const char *path, const void *data,
                      size_t len)
{
    int status = 0;
    bool sent;
    free(client->body);
    client->why[0] = 0;
    client->body = exchange(client, method, path, data, len, &sent);
    char *start = client->body ? strstr(client->body, "\r\n\r\n") : NULL;
    if (!start || sscanf(client->body, "HTTP/1.%*d %d", &status) != 1)
        return sent ? fail(client, ENR_RETRY,
                           "the node did not answer in time; it may have done "
                           "what it was asked for")
                    : fail(client, ENR_UNREACHABLE, "the node does not answer");
    memmove(client->body, start + 4, strlen(start + 4) + 1);
    if (status == 200)
        return ENR_OK;
    copy_text(value_of(client->body, "error"), client->why, sizeof client->why);
    return status == 503 ? ENR_RETRY : ENR_INVALID;
}

/* Names must fit into a path without escapes. */
static bool is_name(const char *node)
{
    size_t len = strlen(node);
    return len < ENR_NAME && strspn(node, "0123456789abcdef") == len;
}

/* Sends a request that ends with a word: what became of it. */
static enr_Result request(enr_Client *client, const char *method, const char *path)
{
    char end[20];
    enr_Result answer = ask(client, method, path, NULL, 0);
    if (answer != ENR_OK)
        return answer;
    copy_text(value_of(client->body, "end"), end, sizeof end);
    if (!strcmp(end, "paid") || !strcmp(end, "held") || !strcmp(end, "priced"))
        return ENR_OK;
    if (!strcmp(end, "refused"))
        return fail(client, ENR_REFUSED, "refused: too few credits, or the node is not available");
    return fail(client, ENR_RETRY, "the books could not be reached, or the work was not done");
}

/* ---- credits ---- */

static const char no_name[] = "the name of a node consists of the digits 0 to 9 and a to f";

static enr_Result buy(enr_Client *client, const char *verb, const char *node, uint64_t credits)
{
    char path[200];
    if (!is_name(node))
        return fail(client, ENR_INVALID, no_name);
    snprintf(path, sizeof path, "/v1/%s?to=%s&amount=%" PRIu64, verb, node, credits);
    return request(client, "POST", path);
}

enr_Result enr_pay(enr_Client *client, const char *node, uint64_t credits, uint64_t *price)
{
    enr_Result answer = buy(client, "pay", node, credits);
    if (answer == ENR_OK && price)
        *price = number_of(value_of(client->body, "price"));
    return answer;
}

enr_Result enr_reserve(enr_Client *client, const char *node, uint64_t credits,
                       uint64_t *reservation)
{
    enr_Result answer = buy(client, "reserve", node, credits);
    if (answer == ENR_OK && reservation)
        *reservation = number_of(value_of(client->body, "reservation"));
    return answer;
}

enr_Result enr_spend(enr_Client *client, uint64_t reservation, uint64_t *price)
{
    char path[100];
    snprintf(path, sizeof path, "/v1/pay?reservation=%" PRIu64, reservation);
    enr_Result answer = request(client, "POST", path);
    if (answer == ENR_OK && price)
        *price = number_of(value_of(client->body, "price"));
    return answer;
}

enr_Result enr_placement_cost(enr_Client *client, const char *node, uint64_t credits,
                              uint64_t *cost)
{
    char path[200], me[ENR_NAME];
    if (!is_name(node))
        return fail(client, ENR_INVALID, no_name);
    enr_Result answer = ask(client, "GET", "/v1/status", NULL, 0);
    if (answer != ENR_OK)
        return answer;
    copy_text(value_of(client->body, "name"), me, sizeof me);
    snprintf(path, sizeof path, "/v1/price?from=%s&to=%s&amount=%" PRIu64, me, node, credits);
    answer = request(client, "GET", path);
    if (answer == ENR_OK && cost)
        *cost = credits + number_of(value_of(client->body, "surcharge")) +
                number_of(value_of(client->body, "tax"));
    return answer;
}

enr_Result enr_network_entropy(enr_Client *client, double *entropy)
{
    enr_Result answer = ask(client, "GET", "/v1/status", NULL, 0);
    const char *value = answer == ENR_OK ? value_of(client->body, "entropy") : NULL;
    value = value ? value_of(value, "network") : NULL;
    if (answer == ENR_OK && !value)
        return fail(client, ENR_UNREACHABLE, "the node's answer cannot be understood");
    if (answer == ENR_OK && entropy)
        *entropy = strtod(value, NULL);
    return answer;
}

/* ---- what happens ---- */

void enr_on_connection_change(enr_Client *client,
                              void (*handler)(void *user, const char *node,
                                              enr_MemberState member_state),
                              void *user)
{
    client->on_change = handler;
    client->change_user = user;
}

void enr_on_event(enr_Client *client, void (*handler)(void *user, uint64_t at, const char *text),
                  void *user)
{
    client->on_event = handler;
    client->event_user = user;
}

/* Remembers the standing of a node, and reports it if it is new. */
static void see(enr_Client *client, const char *name, enr_MemberState member_state)
{
    size_t i = 0;
    while (i < client->seen_count && strcmp(client->seen[i].name, name) != 0)
        i++;
    if (i < client->seen_count && client->seen[i].state == member_state)
        return;
    if (i == client->seen_count) {
        Seen *seen = i < MAX_NODES ? realloc(client->seen, (i + 1) * sizeof *seen) : NULL;
        if (!seen)
            return;
        client->seen = seen;
        client->seen_count++;
        snprintf(seen[i].name, sizeof seen[i].name, "%s", name);
    }
    client->seen[i].state = member_state;
    if (client->on_change)
        client->on_change(client->change_user, name, member_state);
}

static void report_peers(enr_Client *client, const char *at)
{
    char name[ENR_NAME], member_state[10];
    while ((at = value_of(at, "name")) != NULL) {
        copy_text(at, name, sizeof name);
        copy_text(value_of(at, "standing"), member_state, sizeof member_state);
        see(client, name,
            *member_state == 'A'   ? ENR_ALIVE
            : *member_state == 'S' ? ENR_SUSPECT
                                   : ENR_DEAD);
    }
}

static void report_events(enr_Client *client, const char *at)
{
    char text[300];
    while ((at = value_of(at, "number")) != NULL) {
        uint64_t number = number_of(at);
        copy_text(value_of(at, "text"), text, sizeof text);
        if (number <= client->latest)
            continue;
        client->latest = number;
        if (client->on_event)
            client->on_event(client->event_user, number_of(value_of(at, "at")), text);
    }
}

void enr_on_gossip(enr_Client *client,
                   void (*handler)(void *user, const char *node, const void *data, size_t len),
                   void *user)
{
    client->on_gossip = handler;
    client->gossip_user = user;
}

enr_Result enr_broadcast(enr_Client *client, const void *data, size_t len)
{
    return ask(client, "POST", "/v1/tell", data, len);
}

static void report_broadcasts(enr_Client *client, const char *at)
{
    char from[ENR_NAME], digits[2 * MAX_BROADCASTS + 1], data[MAX_BROADCASTS];
    while ((at = value_of(at, "number")) != NULL) {
        uint64_t number = number_of(at);
        size_t len = 0;
        if (number <= client->heard)
            continue;
        client->heard = number;
        copy_text(value_of(at, "from"), from, sizeof from);
        copy_text(value_of(at, "data"), digits, sizeof digits);
        for (unsigned byte; sscanf(digits + 2 * len, "%2x", &byte) == 1; len++)
            data[len] = (char)byte;
        if (client->on_gossip)
            client->on_gossip(client->gossip_user, from, data, len);
    }
}

/* Returns the end of the JSON value that begins here. */
static char *end_of(char *at)
{
    size_t depth = 0;
    bool quoted = false;
    for (; *at; at++) {
        if (*at == '\\' && at[1])
            at++;
        else if (*at == '"')
            quoted = !quoted;
        else if (!quoted && strchr("[{", *at))
            depth++;
        else if (!quoted && !depth && strchr(",]}", *at))
            break;
        else if (!quoted && strchr("]}", *at))
            depth--;
    }
    return at;
}

enum { PEERS, EVENTS, BROADCASTS, PARTS };

/* Finds the parts of a status, and ends each with a zero. Returns false if one is missing. */
static bool find_parts(char *status, char *parts[PARTS])
{
    static const char *const names[PARTS] = {"\"peers\"", "\"events\"", "\"news\""};
    char *ends[PARTS] = {NULL};
    for (char *at = status; *at == '{' || *at == ',';) {
        at += 1 + strspn(at + 1, " \t\r\n");
        char *end = end_of(at);
        for (size_t i = 0; i < PARTS; i++)
            if (!strncmp(at, names[i], strlen(names[i]))) {
                parts[i] = at + strlen(names[i]);
                ends[i] = end;
            }
        at = end;
    }
    for (size_t i = 0; i < PARTS; i++) {
        if (!ends[i])
            return false;
        *ends[i] = 0;
    }
    return true;
}

enr_Result enr_poll(enr_Client *client)
{
    char *parts[PARTS];
    enr_Result answer = ask(client, "GET", "/v1/status", NULL, 0);
    if (answer != ENR_OK)
        return answer;
    uint64_t begun =
        number_of(value_of(client->body, "now")) - number_of(value_of(client->body, "up_ms"));
    if (!find_parts(client->body, parts))
        return fail(client, ENR_UNREACHABLE, "the node's answer cannot be understood");
    if (begun != client->begun)
        client->latest = client->heard = 0;
    client->begun = begun;
    report_peers(client, parts[PEERS]);
    report_events(client, parts[EVENTS]);
    report_broadcasts(client, parts[BROADCASTS]);
    return ENR_OK;
}

/* ---- identity ---- */

enr_Result enr_sign(enr_Client *client, const void *data, size_t len, char signature[ENR_SIGNATURE])
{
    enr_Result answer = ask(client, "POST", "/v1/sign", data, len);
    if (answer == ENR_OK)
        copy_text(value_of(client->body, "signature"), signature, ENR_SIGNATURE);
    return answer;
}

enr_Result enr_verify(enr_Client *client, const char *node, const void *data, size_t len,
                      const char *signature)
{
    char path[300];
    if (!is_name(node) || strspn(signature, "0123456789abcdef") != ENR_SIGNATURE - 1 ||
        strlen(signature) != ENR_SIGNATURE - 1)
        return fail(client, ENR_INVALID, "this is not a name, or not a signature");
    snprintf(path, sizeof path, "/v1/verify?node=%s&signature=%s", node, signature);
    enr_Result answer = ask(client, "POST", path, data, len);
    const char *good = answer == ENR_OK ? value_of(client->body, "valid") : NULL;
    if (answer == ENR_OK && (!good || *good != 't'))
        return fail(client, ENR_REFUSED, "this node has not signed the data");
    return answer;
}

enr_Result enr_leader(enr_Client *client, char node[ENR_NAME])
{
    enr_Result answer = ask(client, "GET", "/v1/status", NULL, 0);
    if (answer == ENR_OK)
        copy_text(value_of(client->body, "nexus"), node, ENR_NAME);
    return answer;
}
