/* The routes /v1/api-keys of the node's API. */
#include "enr/gateway/keys/inner.h"
#include "enr/platform/identity/core_signatures.h"

#include "util/utf8.h"

#include <node/node.h>

#include <arpa/inet.h>

/* ---- the list ---- */

keys_status_KeyList keys_list(dol_Context *ctx, keys_Keys *keys)
{
    return keys_status_key_list(ctx, keys_registry(keys), keys_alerts(ctx, keys),
                                &keys_state(keys)->usage, host_wall_ms(keys->host));
}

static void respond_with_list(void *state, const host_Request *request)
{
    keys_Keys *keys = state;
    const keys_status_KeyList list = keys_list(request->ctx, keys);
    http_respond_json(request->http, 200, &keys_status_KeyList_type, &list);
}

/* ---- new keys ---- */

static void add(void *state, const host_Request *request)
{
    keys_Keys *keys = state;
    const keys_status_NewKey *wanted = request->body;
    dol_String name = wanted->name;
    if (request->is_from_page && wanted->caveats.len) { /* they can grant notes and Spirits */
        http_fail(request->http, 403, "not_permitted",
                  "the status page adds only keys with the default limits; use 'enr key add'");
        return;
    }
    dol_Result_List_String_String caveats = keys_registry_Registry_draft(
        request->ctx, keys_registry(keys), name, wanted->caveats, host_wall_ms(keys->host));
    if (!caveats.ok) {
        http_fail(request->http, 400, "invalid_key", "%.*s", (int)caveats.as.error.len,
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
    if (!host_registry_append(&keys->entries, &statement, request->http))
        return;
    host_log_event(keys->host, LOG_LEVEL_INFO, "api_key.added", "Added the API key %.*s (%s).",
                   (int)name.len, name.data, id);
    http_respond_json(request->http, 200, &keys_status_AddedKey_type,
                      &(keys_status_AddedKey){name, dol_str(text), caveats.as.value});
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
static dol_List_String find_subjects(keys_Keys *keys, const host_Request *request, bool keys_only)
{
    dol_Context *ctx = request->ctx;
    const char *client = http_query(request->http, "client");
    char *address = dol_alloc(ctx, NODE_ADDRESS_BYTES);
    dol_List_String found = {0};
    if (!client || !utf8_is_valid(client, strlen(client))) {
        http_fail(request->http, 400, "missing_parameter",
                  "parameter client: expected the name of a key, or an address");
    } else if (keys_only || !read_address(client, address)) {
        found = keys_registry_Registry_ids_named(ctx, keys_registry(keys), dol_str(client));
        for (uint32_t i = 0; i < found.len; i++)
            found.data[i].data = dol_capture(ctx, found.data[i].data, found.data[i].len);
        if (!found.len)
            http_fail(request->http, 404, "unknown_key",
                      "there is no key \"%.40s\"; give a name from 'enr key list'%s", client,
                      keys_only ? "" : ", or one IP address");
    } else if (keys_registry_is_blockable_address(ctx, dol_str(address))) {
        found = (dol_List_String){dol_alloc(ctx, sizeof *found.data), 1, 0};
        found.data[0] = dol_str(address);
    } else {
        http_fail(request->http, 400, "invalid_parameter",
                  "a machine's own address cannot be blocked; set gateway.require_key instead");
    }
    return found;
}

static keys_alerts_Alert new_alert(dol_Context *ctx, const Host *host, dol_String subject,
                                   bool is_report)
{
    char *id = dol_alloc(ctx, NODE_ID + 1);
    keys_random_id(id);
    return (keys_alerts_Alert){
        dol_str(id), {dol_str(host->me->id)}, subject, is_report, host_wall_ms(host)};
}

static void raise_alert(dol_Context *ctx, keys_Keys *keys, const keys_alerts_Alert *alert)
{
    uint8_t proof[CORE_PROOF_BYTES];
    node_sign_for_core(keys->host->network, keys->host->me, CORE_PURPOSE_ALERT,
                       core_signed_bytes(ctx, &keys_alerts_Alert_type, alert), proof);
    host_submit(keys->host, CORE_CHANNEL_keys,
                &(keys_subsystem_Call){.tag = keys_subsystem_Call_Raise,
                                       .as.Raise = {*alert, {proof, sizeof proof, 0}}});
}

/* Logs what has been done to the client, and responds with the list. */
static void finish(keys_Keys *keys, const host_Request *request, log_Level level, const char *event,
                   const char *verb)
{
    host_log_event(keys->host, level, event, "%s the client %s.", verb,
                   http_query(request->http, "client"));
    respond_with_list(keys, request);
}

/* Blocks or removes. The alert has the effect of a block until the entry arrives. */
static void withdraw(keys_Keys *keys, const host_Request *request, bool is_removal)
{
    keys_update_roles(keys);
    dol_List_String subjects = find_subjects(keys, request, is_removal);
    for (uint32_t i = 0; i < subjects.len; i++) {
        const keys_alerts_Alert alert =
            new_alert(request->ctx, keys->host, subjects.data[i], false);
        const keys_registry_Statement block = {.tag = keys_registry_Statement_Block,
                                               .as.Block = {alert.id, alert.subject}};
        const keys_registry_Statement removal = {.tag = keys_registry_Statement_Remove,
                                                 .as.Remove = alert.subject};
        if (!host_registry_append(&keys->entries, is_removal ? &removal : &block, request->http))
            return;
        raise_alert(request->ctx, keys, &alert);
    }
    if (subjects.len && is_removal)
        finish(keys, request, LOG_LEVEL_INFO, "api_key.removed", "Removed");
    else if (subjects.len)
        finish(keys, request, LOG_LEVEL_INFO, "api_key.blocked", "Blocked");
}

static void block(void *keys, const host_Request *request)
{
    withdraw(keys, request, false);
}

static void remove_key(void *keys, const host_Request *request)
{
    withdraw(keys, request, true);
}

static void unblock(void *state, const host_Request *request)
{
    keys_Keys *keys = state;
    dol_List_String subjects = find_subjects(keys, request, false);
    const keys_registry_Statement statement = {
        .tag = keys_registry_Statement_Unblock,
        .as.Unblock = keys_registry_Registry_block_ids(request->ctx, keys_registry(keys), subjects,
                                                       keys_alerts(request->ctx, keys))};
    if (subjects.len && !statement.as.Unblock.len)
        http_fail(request->http, 409, "not_blocked", "this network has not blocked %s",
                  http_query(request->http, "client"));
    else if (subjects.len && host_registry_append(&keys->entries, &statement, request->http))
        finish(keys, request, LOG_LEVEL_INFO, "api_key.unblocked", "Unblocked");
}

static void report(void *state, const host_Request *request)
{
    keys_Keys *keys = state;
    dol_Context *ctx = request->ctx;
    const Host *host = keys->host;
    const node_Peer *me = node_self(host->peers);
    if (me->revoked || !me->rights) {
        http_fail(request->http, 403, "not_permitted",
                  "a guest or a former member cannot report a client");
        return;
    }
    keys_update_roles(keys);
    dol_List_String subjects = find_subjects(keys, request, false);
    for (uint32_t i = 0; i < subjects.len; i++) {
        const keys_alerts_Alert alert = new_alert(ctx, host, subjects.data[i], true);
        if (!keys_subsystem_State_would_accept(ctx, keys_state(keys), host_now(host), &alert,
                                               &core_state(host->core)->mesh)) {
            http_fail(request->http, 429, "too_many_reports",
                      "a node can report %d clients in ten minutes; wait, or run 'enr key block' "
                      "on an admin",
                      (int)keys_alerts_MAX_REPORTS);
            return;
        }
        raise_alert(ctx, keys, &alert);
    }
    if (subjects.len)
        finish(keys, request, LOG_LEVEL_WARN, "api_key.reported", "Reported");
}

const host_Route keys_routes[] = {
    {"GET", "/v1/api-keys", .handle = respond_with_list},
    {"POST", "/v1/api-keys/add", .handle = add, .needs_admin = true,
     .body_type = &keys_status_NewKey_type, .is_on_page = true},
    {"POST", "/v1/api-keys/block", .handle = block, .needs_admin = true},
    {"POST", "/v1/api-keys/unblock", .handle = unblock, .needs_admin = true},
    {"POST", "/v1/api-keys/remove", .handle = remove_key, .needs_admin = true},
    {"POST", "/v1/api-keys/report", .handle = report},
    {0}};
