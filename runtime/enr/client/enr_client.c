#include "enr/client/enr_client.h"

#include "enr/client/payment.h"
#include "util/num.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ERROR_BYTES = 200, TIMEOUT_S = 60, MAX_MEMBERS = 1000, MAX_BROADCAST_BYTES = 1000 };

typedef struct Member {
    char name[ENR_ID_BYTES];
    enr_MemberState state;
} Member;

struct enr_Client {
    char *directory;
    char error[ERROR_BYTES];
    client_Response response;   /* to the last request */
    char key[CLIENT_KEY_BYTES]; /* of the last payment call */
    unsigned payment_timeout_s;
    void (*on_change)(void *user, const char *node, enr_MemberState state);
    void (*on_event)(void *user, uint64_t at, const char *text);
    void (*on_gossip)(void *user, const char *node, const void *data, size_t len);
    void *change_user, *event_user, *gossip_user;
    Member *members; /* as last reported to on_change */
    size_t member_count;
    /* A new value means that the node has restarted and reset its sequence numbers. */
    uint64_t node_instance;
    uint64_t last_event, last_broadcast; /* highest sequence numbers reported so far */
};

static const char malformed[] = "the node's response is malformed";
static const char bad_name[] = "a node name consists of up to 32 lowercase hexadecimal digits";

enr_Client *enr_client_new(const char *data_dir)
{
    assert(data_dir);
    enr_Client *client = calloc(1, sizeof *client);
    if (client && (client->directory = strdup(data_dir))) {
        client->payment_timeout_s = TIMEOUT_S;
        return client;
    }
    free(client);
    return NULL;
}

void enr_client_free(enr_Client *client)
{
    if (!client)
        return;
    client_response_free(&client->response);
    free(client->members);
    free(client->directory);
    free(client);
}

const char *enr_last_error(const enr_Client *client)
{
    assert(client);
    return client->error;
}

/* ---- requests ---- */

static enr_Result fail(enr_Client *client, enr_Result result, const char *message)
{
    snprintf(client->error, sizeof client->error, "%s", message);
    return result;
}

static enr_Result check_response(enr_Client *client, const char *method)
{
    const client_Response *response = &client->response;
    if (!response->sent)
        return fail(client, ENR_UNREACHABLE,
                    response->connect_error == EACCES
                        ? "no permission to use the node's data directory"
                        : "cannot connect to the node");
    if (!response->status)
        return fail(client, ENR_RETRY, "no response from the node; the request may have succeeded");
    if (response->status != 200)
        return fail(client, response->status == 503 ? ENR_RETRY : ENR_INVALID,
                    client_string(client_member(response->json, "error"), "message"));
    /* The response is malformed. A POST may still have taken effect, so return ENR_RETRY for it. */
    if (!response->json)
        return fail(client, strcmp(method, "POST") ? ENR_UNREACHABLE : ENR_RETRY, malformed);
    return ENR_OK;
}

/* Sends a request. After ENR_OK, client->response.json is the parsed body. */
static enr_Result call(enr_Client *client, const char *method, const char *path, const void *body,
                       size_t len)
{
    assert(client);
    client_Response *response = &client->response;
    client_response_free(response);
    client->error[0] = 0;
    *response = client_send(&(client_Request){.directory = client->directory,
                                              .method = method,
                                              .path = path,
                                              .body = body,
                                              .body_len = len,
                                              .timeout_s = TIMEOUT_S});
    return check_response(client, method);
}

static enr_Result get_status(enr_Client *client)
{
    return call(client, "GET", "/v1/status", NULL, 0);
}

static const JsonValue *node_section(const enr_Client *client)
{
    return client_member(client->response.json, "node");
}

static bool is_hex(const char *string)
{
    return string[strspn(string, "0123456789abcdef")] == 0;
}

/* Whether `node` is a valid node name. Such a name needs no escaping in a URL. */
static bool is_name(const char *node)
{
    assert(node);
    return strlen(node) < ENR_ID_BYTES && is_hex(node);
}

/* ---- payments ---- */

void enr_set_payment_timeout(enr_Client *client, unsigned seconds)
{
    assert(client && seconds > 0);
    client->payment_timeout_s = seconds;
}

const char *enr_last_key(const enr_Client *client)
{
    assert(client);
    return client->key;
}

static enr_Result fail_payment(enr_Client *client, const char *message)
{
    client->key[0] = 0;
    return fail(client, ENR_INVALID, message);
}

/* Sends a payment request. On success, stores the response's integer `field` in *out, unless `out`
   is NULL. */
static enr_Result pay(enr_Client *client, const char *key, client_Payment payment,
                      const char *field, uint64_t *out)
{
    assert(client);
    if (key && !client_is_key(key))
        return fail_payment(client, CLIENT_KEY_SYNTAX);
    payment.directory = client->directory;
    payment.timeout_s = client->payment_timeout_s;
    snprintf(payment.key, sizeof payment.key, "%s", key ? key : "");
    client_response_free(&client->response);
    client->error[0] = 0;
    client_Outcome outcome = client_pay(&payment, &client->response);
    snprintf(client->key, sizeof client->key, "%s", payment.key);
    const char *message = client_string(client->response.json, "message");
    if (outcome == CLIENT_REFUSED)
        return fail(client, ENR_REFUSED, message);
    if (outcome == CLIENT_UNKNOWN)
        return fail(client, ENR_RETRY, *message ? message : "the node did not report an outcome");
    if (outcome == CLIENT_FAILED && (!client->response.sent || client->response.status >= 400))
        return check_response(client, "POST");
    if (outcome == CLIENT_FAILED)
        return fail(client, ENR_UNREACHABLE, "the node did not issue an idempotency key");
    if (out)
        *out = client_u64(client->response.json, field);
    return ENR_OK;
}

enr_Result enr_pay(enr_Client *client, const char *key, const char *node, uint64_t credits,
                   uint64_t *price)
{
    char path[200];
    if (!is_name(node))
        return fail_payment(client, bad_name);
    snprintf(path, sizeof path, "/v1/pay?to=%s&amount=%" PRIu64, node, credits);
    return pay(client, key, (client_Payment){.path = path, .purchase = credits}, "price", price);
}

enr_Result enr_reserve(enr_Client *client, const char *key, const char *node, uint64_t credits,
                       uint64_t *reservation)
{
    char path[200];
    if (!is_name(node))
        return fail_payment(client, bad_name);
    snprintf(path, sizeof path, "/v1/reserve?to=%s&amount=%" PRIu64, node, credits);
    return pay(client, key, (client_Payment){.path = path}, "reservation", reservation);
}

enr_Result enr_spend(enr_Client *client, const char *key, uint64_t reservation, uint64_t *price)
{
    char path[100];
    snprintf(path, sizeof path, "/v1/pay?reservation=%" PRIu64, reservation);
    return pay(client, key, (client_Payment){.path = path}, "price", price);
}

enr_Result enr_payment(enr_Client *client, const char *key, uint64_t *price)
{
    assert(key);
    return pay(client, key, (client_Payment){0}, "price", price);
}

static enr_Result read_balance(enr_Client *client, const char *node, bool is_stale,
                               enr_Balance *balance)
{
    char path[200];
    assert(balance);
    if (!is_name(node))
        return fail(client, ENR_INVALID, bad_name);
    snprintf(path, sizeof path, "/v1/balances?node=%s&stale=%s", node, is_stale ? "true" : "false");
    enr_Result result = call(client, "GET", path, NULL, 0);
    if (result != ENR_OK)
        return result;
    const JsonValue *response = client->response.json;
    const JsonValue *balances = client_member(response, "balances");
    if (!balances || balances->kind != JSON_OBJECT || balances->len != 1)
        return fail(client, ENR_UNREACHABLE, malformed);
    const JsonValue *wallet = &balances->items[1];
    *balance = (enr_Balance){
        .total = client_u64(wallet, "total"),
        .available = client_u64(wallet, "available"),
        .age_ms = *client_string(response, "age_ms") ? client_u64(response, "age_ms") : UINT64_MAX};
    return ENR_OK;
}

enr_Result enr_balance(enr_Client *client, const char *node, enr_Balance *balance)
{
    return read_balance(client, node, false, balance);
}

enr_Result enr_stale_balance(enr_Client *client, const char *node, enr_Balance *balance)
{
    return read_balance(client, node, true, balance);
}

enr_Result enr_placement_cost(enr_Client *client, const char *node, uint64_t credits,
                              uint64_t *cost)
{
    char path[200];
    if (!is_name(node))
        return fail(client, ENR_INVALID, bad_name);
    enr_Result result = get_status(client);
    if (result != ENR_OK)
        return result;
    snprintf(path, sizeof path, "/v1/price?from=%.32s&to=%s&amount=%" PRIu64,
             client_string(client->response.json, "id"), node, credits);
    result = call(client, "GET", path, NULL, 0);
    if (result != ENR_OK)
        return result;
    const JsonValue *quote = client->response.json;
    if (strcmp(client_string(quote, "status"), "priced") != 0)
        return fail(client, ENR_REFUSED, "the seller is unreachable, isolated or draining");
    if (cost)
        *cost = credits + client_u64(quote, "surcharge") + client_u64(quote, "tax");
    return ENR_OK;
}

enr_Result enr_network_entropy(enr_Client *client, double *entropy)
{
    double value;
    enr_Result result = get_status(client);
    if (result != ENR_OK)
        return result;
    const char *digits = client_string(client_member(node_section(client), "entropy"), "network");
    if (!num_f64(digits, strlen(digits), &value))
        return fail(client, ENR_UNREACHABLE, malformed);
    if (entropy)
        *entropy = value;
    return ENR_OK;
}

/* ---- events ---- */

void enr_on_connection_change(enr_Client *client,
                              void (*handler)(void *user, const char *node, enr_MemberState state),
                              void *user)
{
    assert(client);
    client->on_change = handler;
    client->change_user = user;
}

void enr_on_event(enr_Client *client, void (*handler)(void *user, uint64_t at, const char *text),
                  void *user)
{
    assert(client);
    client->on_event = handler;
    client->event_user = user;
}

void enr_on_gossip(enr_Client *client,
                   void (*handler)(void *user, const char *node, const void *data, size_t len),
                   void *user)
{
    assert(client);
    client->on_gossip = handler;
    client->gossip_user = user;
}

enr_Result enr_broadcast(enr_Client *client, const void *data, size_t len)
{
    return call(client, "POST", "/v1/broadcast", data, len);
}

/* Records a member's state, and calls the handler if the member is new or its state has changed. */
static void update_member(enr_Client *client, const char *name, enr_MemberState state)
{
    size_t i = 0;
    while (i < client->member_count && strcmp(client->members[i].name, name) != 0)
        i++;
    if (i < client->member_count && client->members[i].state == state)
        return;
    if (i == client->member_count) {
        Member *grown = i < MAX_MEMBERS ? realloc(client->members, (i + 1) * sizeof *grown) : NULL;
        if (!grown)
            return;
        client->members = grown;
        client->member_count++;
        snprintf(grown[i].name, sizeof grown[i].name, "%s", name);
    }
    client->members[i].state = state;
    if (client->on_change)
        client->on_change(client->change_user, name, state);
}

static void report_members(enr_Client *client, const JsonValue *peers)
{
    for (uint32_t i = 0; i < peers->len; i++) {
        const char *state = client_string(&peers->items[i], "state");
        update_member(client, client_string(&peers->items[i], "id"),
                      !strcmp(state, "Alive")     ? ENR_ALIVE
                      : !strcmp(state, "Suspect") ? ENR_SUSPECT
                                                  : ENR_DEAD);
    }
}

static void report_events(enr_Client *client, const JsonValue *events)
{
    for (uint32_t i = 0; i < events->len; i++) {
        const JsonValue *event = &events->items[i];
        uint64_t number = client_u64(event, "number");
        if (number <= client->last_event)
            continue;
        client->last_event = number;
        if (client->on_event)
            client->on_event(client->event_user, client_u64(event, "at"),
                             client_string(event, "text"));
    }
}

static size_t decode_hex(const char *hex, unsigned char *out, size_t size)
{
    size_t len = 0, available = strlen(hex) / 2;
    while (len < size && len < available && sscanf(hex + 2 * len, "%2hhx", &out[len]) == 1)
        len++;
    return len;
}

static void report_broadcasts(enr_Client *client, const JsonValue *broadcasts)
{
    unsigned char data[MAX_BROADCAST_BYTES];
    for (uint32_t i = 0; i < broadcasts->len; i++) {
        const JsonValue *broadcast = &broadcasts->items[i];
        uint64_t number = client_u64(broadcast, "number");
        if (number <= client->last_broadcast)
            continue;
        client->last_broadcast = number;
        size_t len = decode_hex(client_string(broadcast, "data"), data, sizeof data);
        if (client->on_gossip)
            client->on_gossip(client->gossip_user, client_string(broadcast, "from"), data, len);
    }
}

enr_Result enr_poll(enr_Client *client)
{
    enr_Result result = get_status(client);
    if (result != ENR_OK)
        return result;
    const JsonValue *status = client->response.json;
    if (!client_member(status, "peers") || !client_member(status, "events") ||
        !client_member(status, "broadcasts"))
        return fail(client, ENR_UNREACHABLE, malformed);
    uint64_t instance = strtoull(client_string(status, "instance"), NULL, 16);
    if (instance != client->node_instance)
        client->last_event = client->last_broadcast = 0;
    client->node_instance = instance;
    /* Take ownership of the response, because a handler may call the client again, which would free
       client->response. */
    client_Response response = client->response;
    client->response = (client_Response){0};
    report_members(client, client_array(status, "peers"));
    report_events(client, client_array(status, "events"));
    report_broadcasts(client, client_array(status, "broadcasts"));
    client_response_free(&response);
    return ENR_OK;
}

/* ---- identity ---- */

enr_Result enr_sign(enr_Client *client, const void *data, size_t len,
                    char signature[ENR_SIGNATURE_BYTES])
{
    assert(signature);
    enr_Result result = call(client, "POST", "/v1/sign", data, len);
    if (result == ENR_OK)
        snprintf(signature, ENR_SIGNATURE_BYTES, "%s",
                 client_string(client->response.json, "signature"));
    return result;
}

enr_Result enr_verify(enr_Client *client, const char *node, const void *data, size_t len,
                      const char *signature)
{
    char path[300];
    assert(signature);
    if (!is_name(node))
        return fail(client, ENR_INVALID, bad_name);
    if (strlen(signature) != ENR_SIGNATURE_BYTES - 1 || !is_hex(signature))
        return fail(client, ENR_INVALID,
                    "a signature consists of 128 lowercase hexadecimal digits");
    snprintf(path, sizeof path, "/v1/verify?node=%s&signature=%s", node, signature);
    enr_Result result = call(client, "POST", path, data, len);
    if (result == ENR_OK && !client_is_true(client->response.json, "valid"))
        return fail(client, ENR_REFUSED, "the signature does not match the node and the data");
    return result;
}

enr_Result enr_leader(enr_Client *client, char node[ENR_ID_BYTES])
{
    assert(node);
    enr_Result result = get_status(client);
    if (result == ENR_OK)
        snprintf(node, ENR_ID_BYTES, "%s", client_string(node_section(client), "nexus"));
    return result;
}
