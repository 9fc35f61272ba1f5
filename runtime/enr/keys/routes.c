/* The routes /v1/api-keys of the node's API. */
#include "enr/keys/inner.h"

#include "enr/node/signatures.h"
#include "util/utf8.h"

#include <node/node.h>

#include <arpa/inet.h>

/* A handler runs inside a call, so that it can use any DOL function. */
typedef struct Exchange {
    keys_Keys *keys;
    http_Request *http;
    keys_status_NewKey new_key;
} Exchange;

static void handle(void (*handler)(dol_Context *, void *), Exchange exchange)
{
    keys_update_roles(exchange.keys);
    if (!keys_call(exchange.keys, handler, &exchange))
        http_fail(exchange.http, 500, "internal_error", "out of memory");
}

bool keys_read_body(http_Request *http, dol_Context *ctx, const dol_Type *type, void *value)
{
    const node_Bytes *body = http_body(http);
    bool ok = core_read_json(ctx, type, (dol_String){(const char *)body->data, body->len}, value);
    if (!ok)
        http_fail(http, 400, "invalid_body", "the body is not a valid %s; see /v1/openapi.json",
                  type->name);
    return ok;
}

/* ---- the list ---- */

keys_status_KeyList keys_list(dol_Context *ctx, keys_Keys *keys)
{
    return keys_status_key_list(ctx, keys_registry(keys), keys_alerts(ctx, keys),
                                &keys_state(keys)->usage, node_wall_ms(keys->node));
}

static void respond_with_list(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    const keys_status_KeyList list = keys_list(ctx, exchange->keys);
    http_respond_json(exchange->http, 200, &keys_status_KeyList_type, &list);
}

static void get_list(http_Request *http, void *keys)
{
    handle(respond_with_list, (Exchange){.keys = keys, .http = http});
}

/* ---- new keys ---- */

static void add(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    keys_Keys *keys = exchange->keys;
    dol_String name = exchange->new_key.name;
    dol_Result_List_String_String caveats = keys_registry_Registry_draft(
        ctx, keys_registry(keys), name, exchange->new_key.caveats, node_wall_ms(keys->node));
    if (!caveats.ok) {
        http_fail(exchange->http, 400, "invalid_key", "%.*s", (int)caveats.as.error.len,
                  caveats.as.error.data);
        return;
    }
    uint8_t root_key[MACAROON_KEY_BYTES];
    char identifier[NODE_ID + 1], id[NODE_ID + 1], root_text[2 * sizeof root_key + 1];
    char text[MACAROON_TEXT_BYTES];
    Macaroon macaroon;
    randombytes_buf(root_key, sizeof root_key);
    sodium_bin2hex(root_text, sizeof root_text, root_key, sizeof root_key);
    keys_random_id(identifier);
    keys_id_of(dol_str(identifier), id);
    macaroon_mint(&macaroon, root_key, identifier);
    macaroon_write(&macaroon, text);
    const keys_registry_Statement statement = {
        .tag = keys_registry_Statement_Add,
        .as.Add = {dol_str(id), name, dol_str(root_text), caveats.as.value}};
    if (!host_registry_append(&keys->entries, &statement, exchange->http))
        return;
    node_log_event(keys->node, LOG_LEVEL_INFO, "api_key.added", "Added the API key %.*s (%s).",
                   (int)name.len, name.data, id);
    http_respond_json(exchange->http, 200, &keys_status_AddedKey_type,
                      &(keys_status_AddedKey){name, dol_str(text), caveats.as.value});
}

static void post_add(http_Request *http, void *user)
{
    keys_Keys *keys = user;
    Exchange exchange = {.keys = keys, .http = http};
    if (host_registry_check_admin(&keys->entries, http) &&
        keys_read_body(http, keys->scratch, &keys_status_NewKey_type, &exchange.new_key))
        handle(add, exchange);
    dol_context_reset(keys->scratch);
}

/* ---- blocks ---- */

/* Converts an address, or an IPv6 prefix of 64 bits. Returns false for any other string. */
static bool read_address(const char *text, char subject[NODE_ADDRESS_BYTES])
{
    struct sockaddr_in6 address = {.sin6_addr.s6_addr = {[10] = 0xff, 0xff}};
    char host[INET6_ADDRSTRLEN];
    size_t len = strcspn(text, "/");
    if (len >= sizeof host || (text[len] && strcmp(text + len, "/64") != 0))
        return false;
    snprintf(host, sizeof host, "%.*s", (int)len, text);
    if (inet_pton(AF_INET, text, address.sin6_addr.s6_addr + 12) != 1 &&
        inet_pton(AF_INET6, host, &address.sin6_addr) != 1)
        return false;
    keys_subject_of(&address, subject);
    return true;
}

/* Returns copies of the subjects that the parameter `client` names. If there is none, responds
   with an error. */
static dol_List_String find_subjects(dol_Context *ctx, const Exchange *exchange, bool keys_only)
{
    const char *client = http_query(exchange->http, "client");
    char *address = dol_alloc(ctx, NODE_ADDRESS_BYTES);
    dol_List_String found = {0};
    if (!client || !utf8_is_valid(client, strlen(client))) {
        http_fail(exchange->http, 400, "missing_parameter",
                  "parameter client: expected the name of a key, or an address");
    } else if (keys_only || !read_address(client, address)) {
        found =
            keys_registry_Registry_ids_named(ctx, keys_registry(exchange->keys), dol_str(client));
        for (uint32_t i = 0; i < found.len; i++)
            found.data[i].data = dol_capture(ctx, found.data[i].data, found.data[i].len);
        if (!found.len)
            http_fail(exchange->http, 404, "unknown_key",
                      "there is no key \"%.40s\"; give a name from 'enr key list'%s", client,
                      keys_only ? "" : ", or one IP address");
    } else if (keys_registry_is_blockable_address(ctx, dol_str(address))) {
        found = (dol_List_String){dol_alloc(ctx, sizeof *found.data), 1, 0};
        found.data[0] = dol_str(address);
    } else {
        http_fail(exchange->http, 400, "invalid_parameter",
                  "a machine's own address cannot be blocked; set gateway.require_key instead");
    }
    return found;
}

static keys_alerts_Alert new_alert(dol_Context *ctx, const node_Node *node, dol_String subject,
                                   bool is_report)
{
    char *id = dol_alloc(ctx, NODE_ID + 1);
    keys_random_id(id);
    return (keys_alerts_Alert){
        dol_str(id), {dol_str(node->me.id)}, subject, is_report, node_wall_ms(node)};
}

static void raise_alert(dol_Context *ctx, keys_Keys *keys, const keys_alerts_Alert *alert)
{
    uint8_t proof[CORE_PROOF_BYTES];
    node_core_sign(keys->node, CORE_PURPOSE_ALERT,
                   core_signed_bytes(ctx, &keys_alerts_Alert_type, alert), proof);
    keys_submit(keys, (keys_subsystem_Call){.tag = keys_subsystem_Call_Raise,
                                            .as.Raise = {*alert, {proof, sizeof proof, 0}}});
}

/* Logs what has been done to the client, and responds with the list. */
static void finish(dol_Context *ctx, Exchange *exchange, log_Level level, const char *event,
                   const char *verb)
{
    node_log_event(exchange->keys->node, level, event, "%s the client %s.", verb,
                   http_query(exchange->http, "client"));
    respond_with_list(ctx, exchange);
}

/* Blocks or removes. The alert has the effect of a block until the entry arrives. */
static void withdraw(dol_Context *ctx, Exchange *exchange, bool is_removal)
{
    keys_Keys *keys = exchange->keys;
    dol_List_String subjects = find_subjects(ctx, exchange, is_removal);
    for (uint32_t i = 0; i < subjects.len; i++) {
        const keys_alerts_Alert alert = new_alert(ctx, keys->node, subjects.data[i], false);
        const keys_registry_Statement block = {.tag = keys_registry_Statement_Block,
                                               .as.Block = {alert.id, alert.subject}};
        const keys_registry_Statement removal = {.tag = keys_registry_Statement_Remove,
                                                 .as.Remove = alert.subject};
        if (!host_registry_append(&keys->entries, is_removal ? &removal : &block, exchange->http))
            return;
        raise_alert(ctx, keys, &alert);
    }
    if (subjects.len && is_removal)
        finish(ctx, exchange, LOG_LEVEL_INFO, "api_key.removed", "Removed");
    else if (subjects.len)
        finish(ctx, exchange, LOG_LEVEL_INFO, "api_key.blocked", "Blocked");
}

static void block(dol_Context *ctx, void *exchange)
{
    withdraw(ctx, exchange, false);
}

static void remove_key(dol_Context *ctx, void *exchange)
{
    withdraw(ctx, exchange, true);
}

static void unblock(dol_Context *ctx, void *data)
{
    Exchange *exchange = data;
    keys_Keys *keys = exchange->keys;
    dol_List_String subjects = find_subjects(ctx, exchange, false);
    const keys_registry_Statement statement = {
        .tag = keys_registry_Statement_Unblock,
        .as.Unblock = keys_registry_Registry_block_ids(ctx, keys_registry(keys), subjects,
                                                       keys_alerts(ctx, keys))};
    if (subjects.len && !statement.as.Unblock.len)
        http_fail(exchange->http, 409, "not_blocked", "this network has not blocked %s",
                  http_query(exchange->http, "client"));
    else if (subjects.len && host_registry_append(&keys->entries, &statement, exchange->http))
        finish(ctx, exchange, LOG_LEVEL_INFO, "api_key.unblocked", "Unblocked");
}

static void report(dol_Context *ctx, void *data)
{
    Exchange *exchange = data;
    keys_Keys *keys = exchange->keys;
    const node_Node *node = keys->node;
    dol_List_String subjects = find_subjects(ctx, exchange, false);
    for (uint32_t i = 0; i < subjects.len; i++) {
        const keys_alerts_Alert alert = new_alert(ctx, node, subjects.data[i], true);
        if (!keys_subsystem_State_would_accept(ctx, keys_state(keys), node_now(node), &alert,
                                               &core_state(node->mesh)->mesh)) {
            http_fail(exchange->http, 429, "too_many_reports",
                      "a node can report %d clients in ten minutes; wait, or run 'enr key block' "
                      "on an admin",
                      (int)keys_alerts_MAX_REPORTS);
            return;
        }
        raise_alert(ctx, keys, &alert);
    }
    if (subjects.len)
        finish(ctx, exchange, LOG_LEVEL_WARN, "api_key.reported", "Reported");
}

static void handle_as_admin(void (*handler)(dol_Context *, void *), http_Request *http,
                            keys_Keys *keys)
{
    if (host_registry_check_admin(&keys->entries, http))
        handle(handler, (Exchange){.keys = keys, .http = http});
}

static void post_block(http_Request *http, void *keys)
{
    handle_as_admin(block, http, keys);
}

static void post_unblock(http_Request *http, void *keys)
{
    handle_as_admin(unblock, http, keys);
}

static void post_remove(http_Request *http, void *keys)
{
    handle_as_admin(remove_key, http, keys);
}

static void post_report(http_Request *http, void *user)
{
    keys_Keys *keys = user;
    const node_Peer *me = node_self(&keys->node->peers);
    if (me->revoked || !me->rights)
        http_fail(http, 403, "not_permitted", "a guest or a former member cannot report a client");
    else
        handle(report, (Exchange){.keys = keys, .http = http});
}

void keys_add_routes(keys_Keys *keys)
{
    static const http_Route routes[] = {{"GET", "/v1/api-keys", true, get_list},
                                        {"POST", "/v1/api-keys/add", true, post_add},
                                        {"POST", "/v1/api-keys/block", true, post_block},
                                        {"POST", "/v1/api-keys/unblock", true, post_unblock},
                                        {"POST", "/v1/api-keys/remove", true, post_remove},
                                        {"POST", "/v1/api-keys/report", true, post_report}};
    http_add_routes(node_api_server(keys->node), routes, DOL_COUNT(routes), keys);
}
