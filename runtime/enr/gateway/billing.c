/* API keys and budgets of clients, and payments to the nodes that serve requests.

   Every ten seconds, the clients' spending is saved to gateway.spent, and the local node is
   asked to pay the providers from its wallet. */
#include "enr/gateway/inner.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    MAX_BYTES = 1 << 20,         /* maximum size of a file or a response */
    BILLING_INTERVAL_MS = 10000, /* between payments, and between saves */
    PAYMENT_TIMEOUT_MS = 60000   /* for the node's response */
};

static const char spent_file[] = "gateway.spent", owed_file[] = "gateway.owed";

/* ---- keys ---- */

/* Parses a line "NAME KEY [CREDITS]". Returns false if it is malformed. */
static bool read_client(char *line, Client *client)
{
    char credits[24] = "", more, *end = credits;
    int words = sscanf(line, "%63s %199s %23s %c", client->name, client->key, credits, &more);
    errno = 0;
    client->limited = words == 3;
    client->budget = client->limited && *credits != '-' ? strtoull(credits, &end, 10) : 0;
    return (words == 2 || words == 3) && !*end && !errno;
}

static bool read_clients(Gateway *gateway, char *text, const char *path)
{
    unsigned number = 0;
    for (char *line = text, *end; line; line = end) {
        Client *client = &gateway->clients[gateway->client_count];
        end = strchr(line, '\n');
        if (end)
            *end++ = 0;
        number++;
        if (*line == '#' || !line[strspn(line, " \t\r")])
            continue;
        if (!read_client(line, client)) {
            fprintf(stderr, "%s:%u: expected NAME KEY [CREDITS], for example: ada 6f1c09e2 1000\n",
                    path, number);
            return false;
        }
        gateway->client_count++;
    }
    if (!gateway->client_count)
        fprintf(stderr, "%s: no API keys; add a line NAME KEY [CREDITS] for each client\n", path);
    return gateway->client_count != 0;
}

static void read_spent(Gateway *gateway)
{
    char path[NODE_PATH], name[64], *rest = NULL;
    node_Bytes text;
    uint64_t credits;
    node_data_path(&gateway->node, spent_file, path);
    if (!node_read_file(path, MAX_BYTES, &text))
        return;
    for (char *line = strtok_r((char *)text.data, "\n", &rest); line;
         line = strtok_r(NULL, "\n", &rest))
        for (size_t i = 0; i < gateway->client_count; i++)
            if (sscanf(line, "%63s %" SCNu64, name, &credits) == 2 &&
                !strcmp(name, gateway->clients[i].name))
                gateway->clients[i].spent = credits;
    node_bytes_free(&text);
}

/* Adds `credits` to *total, saturating at UINT64_MAX. Costs are computed from token counts that
   providers report, so they may be arbitrarily large. If the total wrapped around, the client's
   spending would be reset. */
static void add_credits(uint64_t *total, uint64_t credits)
{
    *total = credits > UINT64_MAX - *total ? UINT64_MAX : *total + credits;
}

/* Adds `credits` to the debt owed to `node`. */
static void owe(Gateway *gateway, const char *node, uint64_t credits)
{
    for (size_t i = 0; i < gateway->provider_count; i++)
        if (dol_string_equal(gateway->providers[i].config->node, dol_str(node))) {
            add_credits(&gateway->providers[i].owed, credits);
            return;
        }
    log_write(&gateway->logger, LOG_LEVEL_WARN, "gateway.debt_dropped",
              "Node %s is no longer a provider, so the %" PRIu64 " %s owed to it will not be paid.",
              node, credits, NODE_PLURAL(credits, "credit"));
}

/* Parses a line written by write_owed. Returns false if it is malformed. */
static bool read_owed_line(Gateway *gateway, const char *line)
{
    char node[NODE_ID + 1], more;
    uint64_t credits;
    if (sscanf(line, "pay %32s %" SCNu64 " %c", node, &credits, &more) == 2)
        gateway_appendf(&gateway->payments, "%s %" PRIu64 "\n", node, credits);
    else if (sscanf(line, "owe %32s %" SCNu64 " %c", node, &credits, &more) == 2)
        owe(gateway, node, credits);
    else
        return sscanf(line, "key %255s %c", gateway->key, &more) == 1;
    return true;
}

static void read_owed(Gateway *gateway)
{
    char path[NODE_PATH], *rest = NULL;
    node_Bytes text;
    unsigned number = 0;
    node_data_path(&gateway->node, owed_file, path);
    if (!node_read_file(path, MAX_BYTES, &text))
        return;
    for (char *line = strtok_r((char *)text.data, "\n", &rest); line;
         line = strtok_r(NULL, "\n", &rest)) {
        number++;
        if (!read_owed_line(gateway, line))
            log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.debt_corrupt",
                      "%s:%u: malformed line; any debt that it recorded will not be paid", path,
                      number);
    }
    node_bytes_free(&text);
    /* A payment whose key is lost cannot be retried safely. */
    if (!*gateway->key)
        node_bytes_free(&gateway->payments);
    /* A payment from the file may have been sent before the restart. */
    gateway->outcome_unknown = gateway->payments.len != 0;
}

bool billing_begin(Gateway *gateway)
{
    if (!client_address_open(&gateway->node_socket, gateway->node.directory)) {
        fprintf(stderr, "enr: %s: %s\n", gateway->node.directory, strerror(errno));
        return false;
    }
    char path[NODE_PATH];
    node_Bytes text;
    bool local = node_is_loopback(&gateway->node.gateway);
    read_owed(gateway);
    if (!gateway->config.keys_file.len) {
        if (!local)
            fputs("enr: gateway.address: a non-loopback address requires API keys; "
                  "set gateway.keys_file\n",
                  stderr);
        return local;
    }
    gateway_data_path(gateway, gateway->config.keys_file, path);
    if (!node_read_file(path, MAX_BYTES, &text)) {
        fprintf(stderr, "enr: gateway.keys_file: %s: %s\n", path, strerror(errno));
        return false;
    }
    size_t lines = 1;
    for (size_t i = 0; i < text.len; i++)
        lines += text.data[i] == '\n';
    gateway->clients = node_alloc(lines + 1, sizeof *gateway->clients);
    bool good = read_clients(gateway, (char *)text.data, path);
    sodium_memzero(text.data, text.len);
    node_bytes_free(&text);
    read_spent(gateway);
    return good;
}

/* ---- spending ---- */

void billing_spend(Gateway *gateway, Client *client, Provider *provider, uint64_t credits)
{
    add_credits(&provider->credits, credits);
    if (provider->config->node.len)
        add_credits(&provider->owed, credits);
    if (client) {
        add_credits(&client->spent, credits);
        gateway->spent = true;
    }
}

static void write_spent(Gateway *gateway)
{
    char path[NODE_PATH];
    node_Bytes text = {0};
    if (!gateway->spent)
        return;
    for (size_t i = 0; i < gateway->client_count; i++)
        gateway_appendf(&text, "%s %" PRIu64 "\n", gateway->clients[i].name,
                        gateway->clients[i].spent);
    node_data_path(&gateway->node, spent_file, path);
    gateway->spent = !node_write_file(path, text.data, text.len, 0600);
    if (gateway->spent)
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.write_failed", "Cannot write %s: %s",
                  path, strerror(errno));
    node_bytes_free(&text);
}

/* ---- payments ---- */

/* A payment is saved to gateway.owed before it is submitted, and the ledger deduplicates it by
   its idempotency key. It can therefore be retried until its outcome is known, even across a
   crash of this process or of the region's leader. */

static bool on_data(void *user, const char *data, size_t len)
{
    Gateway *gateway = user;
    if (gateway->receipt.len < MAX_BYTES)
        node_bytes_append(&gateway->receipt, data, len);
    return true;
}

/* Writes gateway.owed: the pending payment ("pay") with its idempotency key ("key"), and
   the debts not yet in a payment ("owe"). Returns false after logging an error. */
static bool write_owed(Gateway *gateway)
{
    char path[NODE_PATH];
    node_Bytes text = {0};
    if (gateway->payments.len)
        gateway_appendf(&text, "key %s\n", gateway->key);
    for (size_t at = 0, len; at < gateway->payments.len; at += len + 1) {
        const char *line = (const char *)gateway->payments.data + at;
        len = strcspn(line, "\n");
        gateway_appendf(&text, "pay %.*s\n", (int)len, line);
    }
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        dol_String node = provider->config->node;
        if (provider->owed)
            gateway_appendf(&text, "owe %.*s %" PRIu64 "\n", (int)node.len, node.data,
                            provider->owed);
    }
    node_data_path(&gateway->node, owed_file, path);
    bool good = node_write_file(path, text.data, text.len, 0600);
    if (!good)
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.write_failed", "Cannot write %s: %s",
                  path, strerror(errno));
    node_bytes_free(&text);
    return good;
}

/* Cancels the pending payment and adds its amounts back to the debts, so that the next payment
   includes them. */
static void owe_again(Gateway *gateway)
{
    char node[NODE_ID + 1], *rest = NULL;
    uint64_t credits;
    node_bytes_append(&gateway->payments, "", 1);
    for (char *line = strtok_r((char *)gateway->payments.data, "\n", &rest); line;
         line = strtok_r(NULL, "\n", &rest))
        if (sscanf(line, "%32s %" SCNu64, node, &credits) == 2)
            owe(gateway, node, credits);
    node_bytes_free(&gateway->payments);
}

/* Collects all debts into a new pending payment, and saves it. */
static void begin_payment(Gateway *gateway)
{
    for (size_t i = 0; i < gateway->provider_count; i++) {
        Provider *provider = &gateway->providers[i];
        dol_String node = provider->config->node;
        if (provider->owed)
            gateway_appendf(&gateway->payments, "%.*s %" PRIu64 "\n", (int)node.len, node.data,
                            provider->owed);
        provider->owed = 0;
    }
    if (!gateway->payments.len)
        return;
    gateway->outcome_unknown = false;
    if (!write_owed(gateway))
        owe_again(gateway);
}

static void end_payment(Gateway *gateway)
{
    node_bytes_free(&gateway->payments);
    write_owed(gateway);
}

/* Copies a string member of the node's response to `value`, or "" if there is no such member. */
static void read_field(const node_Bytes *response, const char *name, char value[CLIENT_KEY_BYTES])
{
    JsonError error;
    Arena *arena = response->len ? arena_new(0, NULL, NULL) : NULL;
    const JsonValue *result = arena ? json_parse(arena, (const char *)response->data, response->len,
                                                 MAX_JSON_DEPTH, &error)
                                    : NULL;
    snprintf(value, CLIENT_KEY_BYTES, "%s", client_string(result, name));
    arena_free(arena);
}

static bool has_field(const node_Bytes *response, const char *name, const char *expected)
{
    char value[CLIENT_KEY_BYTES];
    read_field(response, name, value);
    return !strcmp(value, expected);
}

static void on_end(void *user, CURLcode code)
{
    Gateway *gateway = user;
    long status = transfer_status(&gateway->payment);
    transfer_stop(gateway, &gateway->payment);
    node_bytes_append(&gateway->receipt, "", 1);
    gateway->receipt.len--;
    const char *text = (const char *)gateway->receipt.data;
    /* True if the payment may have reached the ledger. A failed connection attempt or an HTTP error
       from the node proves that it did not. */
    bool tried = code != CURLE_COULDNT_CONNECT && (code != CURLE_OK || status == 200);
    bool refused =
        code == CURLE_OK && status == 200 && has_field(&gateway->receipt, "status", "refused");
    if (refused || (!tried && !gateway->outcome_unknown)) {
        log_write(&gateway->logger, LOG_LEVEL_WARN, "gateway.payment_failed",
                  "The payment to the providers failed and will be retried: %.*s",
                  (int)strcspn(text, "\n"), status ? text : "the local node is not running");
        owe_again(gateway);
        end_payment(gateway);
    } else if (has_field(&gateway->receipt, "status", "paid")) {
        end_payment(gateway);
    } else if (has_field(&gateway->receipt, "reason", "forgotten")) {
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.payment_abandoned",
                  "The ledger no longer stores the outcome of a payment to the providers. "
                  "It will not be retried.");
        end_payment(gateway);
    } else if (!gateway->outcome_unknown) {
        log_write(&gateway->logger, LOG_LEVEL_WARN, "gateway.payment_unknown",
                  "The outcome of a payment to the providers is unknown. "
                  "Retrying with the same idempotency key.");
        gateway->outcome_unknown = true;
    }
}

/* Posts the pending payment, or an empty body if there is none. `header` may be NULL. */
static void post(Gateway *gateway, const char *url, const char *header,
                 void (*on_response)(void *user, CURLcode code))
{
    const char *const headers[] = {"Content-Type: text/plain", "Expect:", header, NULL};
    const char *body = gateway->payments.len ? (const char *)gateway->payments.data : "";
    gateway->receipt.len = 0;
    gateway->payment.user = gateway;
    gateway->payment.on_data = on_data;
    gateway->payment.on_end = on_response;
    transfer_start(gateway, &gateway->payment,
                   &(TransferOptions){url, body, gateway->payments.len, PAYMENT_TIMEOUT_MS, headers,
                                      gateway->node_socket.socket.sun_path});
}

static void send_payment(Gateway *gateway)
{
    char header[CLIENT_KEY_BYTES + 20];
    snprintf(header, sizeof header, "Idempotency-Key: %s", gateway->key);
    post(gateway, "http://enr/v1/payments", header, on_end);
}

static void on_key(void *user, CURLcode code)
{
    Gateway *gateway = user;
    transfer_stop(gateway, &gateway->payment);
    read_field(&gateway->receipt, "key", gateway->key);
    if (code != CURLE_OK || !client_is_key(gateway->key)) {
        log_write(&gateway->logger, LOG_LEVEL_WARN, "gateway.payment_failed",
                  "The payment to the providers failed and will be retried: the local node is not "
                  "running or did not issue an idempotency key");
        return;
    }
    begin_payment(gateway);
    if (gateway->payments.len)
        send_payment(gateway);
}

static void pay(Gateway *gateway)
{
    bool has_debts = false;
    for (size_t i = 0; i < gateway->provider_count; i++)
        has_debts |= gateway->providers[i].owed > 0;
    if (has_debts)
        write_owed(gateway);
    if (gateway->payments.len)
        send_payment(gateway);
    else if (has_debts)
        post(gateway, "http://enr/v1/keys", NULL, on_key);
}

void billing_tick(Gateway *gateway)
{
    uint64_t now = gateway_now(gateway);
    if (gateway->settled + BILLING_INTERVAL_MS > now)
        return;
    gateway->settled = now;
    write_spent(gateway);
    if (!gateway->payment.easy)
        pay(gateway);
}

void billing_end(Gateway *gateway)
{
    bool sent = gateway->outcome_unknown || gateway->payment.easy;
    write_spent(gateway);
    transfer_stop(gateway, &gateway->payment);
    if (!sent)
        owe_again(gateway);
    /* Save the debts, so that they are paid after the next start. Skip this if startup failed,
       because the gateway could overwrite debts that it has not yet read from the file. */
    if (gateway->settled)
        write_owed(gateway);
    node_bytes_free(&gateway->payments);
    node_bytes_free(&gateway->receipt);
    if (gateway->node_socket.socket.sun_family)
        client_address_close(&gateway->node_socket);
    if (gateway->clients)
        sodium_memzero(gateway->clients, gateway->client_count * sizeof *gateway->clients);
    free(gateway->clients);
}
