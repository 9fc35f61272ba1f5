/* API keys as a subsystem of the node: the registry, the stored usage and the log events. */
#include "enr/keys/inner.h"

#include "enr/node/audit.h"

#include <node/api.h>

static const node_Rate log_rate = {.tokens = 1, .period_ms = 10000, .burst = 50};

static const char space[] = "api-keys", usage_key[] = "usage";

/* ---- shared helpers ---- */

const keys_registry_Registry *keys_registry(keys_Keys *keys)
{
    host_registry_refresh(&keys->entries);
    return &keys->registry;
}

const keys_subsystem_State *keys_state(const keys_Keys *keys)
{
    return &core_state(keys->node->mesh)->subsystems.keys;
}

dol_List_keys_alerts_Alert keys_alerts(dol_Context *ctx, const keys_Keys *keys)
{
    return keys_subsystem_State_live_alerts(ctx, keys_state(keys), node_now(keys->node),
                                            &core_state(keys->node->mesh)->mesh);
}

bool keys_call(keys_Keys *keys, void (*body)(dol_Context *, void *), void *data)
{
    bool ok = dol_call(keys->scratch, NULL, body, data);
    dol_context_reset(keys->scratch);
    return ok;
}

static void on_wake(uv_timer_t *timer)
{
    node_process_pending(((keys_Keys *)timer->data)->node);
}

/* node_submit would reenter the gateway while that is ending a request. */
void keys_submit(keys_Keys *keys, keys_subsystem_Call call)
{
    node_Node *node = keys->node;
    node_input(node, NODE_IN_CALL, CORE_CHANNEL_keys,
               core_pack(node->core, &keys_subsystem_Call_type, &call));
    uv_timer_start(&keys->waker, on_wake, 0, 0);
}

void keys_log_refusal(keys_Keys *keys, const char *reason, const char *source, const char *why)
{
    keys->refusals++;
    node_audit_refusal(keys->node, reason, source);
    if (!node_bucket_take(&keys->logged, log_rate, node_now(keys->node)))
        return;
    /* Not node_log_event, because any client could flush the events of the status page. */
    log_write(&keys->node->logger, LOG_LEVEL_INFO, "access.refused", "Refused %s (%s): %s", source,
              reason, why);
}

/* ---- the registry and the roles ---- */

static void evaluate(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List statements,
                     void *registry)
{
    *(keys_registry_Registry *)registry = keys_registry_evaluate(
        ctx, origins, (dol_List_keys_registry_Statement){statements.data, statements.len, 0});
}

void keys_update_roles(keys_Keys *keys)
{
    const node_Peers *peers = &keys->node->peers;
    if (keys->roles_version == keys->node->roster.version)
        return;
    keys->roles_version = keys->node->roster.version;
    dol_List_enr_types_NodeId admins = {node_alloc(peers->count, sizeof *admins.data), 0, 0};
    dol_List_enr_types_NodeId trusted = {node_alloc(peers->count, sizeof *trusted.data), 0, 0};
    for (size_t i = 0; i < peers->count; i++) {
        const node_Peer *peer = peers->list[i];
        if (!peer->revoked && peer->rights & NODE_RIGHT_ADMIN)
            admins.data[admins.len++] = (enr_types_NodeId){dol_str(peer->id)};
        if (!peer->revoked && peer->rights)
            trusted.data[trusted.len++] = (enr_types_NodeId){dol_str(peer->id)};
    }
    keys_submit(keys, (keys_subsystem_Call){.tag = keys_subsystem_Call_Roles,
                                            .as.Roles = {admins, trusted}});
    free(admins.data);
    free(trusted.data);
}

/* ---- the stored usage ---- */

/* Logs only the first of several consecutive failures. */
static bool check_store(keys_Keys *keys, bool ok)
{
    if (!ok && !keys->has_store_failed)
        node_log_event(keys->node, LOG_LEVEL_ERROR, "storage.usage_failed",
                       "Cannot keep the usage of the API keys: %s", node_local_error(keys->store));
    keys->has_store_failed = !ok;
    return ok;
}

static void write_usage(dol_Context *ctx, void *data)
{
    keys_Keys *keys = data;
    const keys_subsystem_State *state = keys_state(keys);
    const keys_usage_Saved saved = keys_usage_Usage_saved(ctx, &state->usage);
    dol_String json = dol_json_write(ctx, &keys_usage_Saved_type, &saved);
    if (check_store(keys, node_local_put(keys->store, space, usage_key, json.data, json.len)))
        keys->saved_revision = state->revision;
}

static void save_usage(keys_Keys *keys)
{
    if (keys->saved_revision != keys_state(keys)->revision)
        keys_call(keys, write_usage, keys);
}

static void load_usage(keys_Keys *keys)
{
    keys_subsystem_Call call = {.tag = keys_subsystem_Call_Restore};
    keys_usage_Saved saved;
    node_Bytes json = {0};
    check_store(keys, node_local_get(keys->store, space, usage_key, &json));
    if (json.len && core_read_json(keys->scratch, &keys_usage_Saved_type,
                                   (dol_String){(const char *)json.data, json.len}, &saved))
        call.as.Restore = saved;
    keys_submit(keys, call);
    keys->saved_revision = keys_state(keys)->revision;
    dol_context_reset(keys->scratch);
    node_bytes_free(&json);
}

/* ---- the driver ---- */

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    keys_Keys *keys = node_alloc(1, sizeof *keys);
    (void)settings;
    *keys = (keys_Keys){.node = node,
                        .entries = {.node = node,
                                    .kind = "api-key",
                                    .type = &keys_registry_Statement_type,
                                    .evaluate = evaluate,
                                    .registry = &keys->registry},
                        .scratch = core_new_memory(),
                        .store = node_local_open(node->config.directory),
                        .roles_version = UINT64_MAX};
    uv_timer_init(&node->loop, &keys->waker);
    keys->waker.data = keys;
    host_registry_begin(&keys->entries);
    load_usage(keys);
    keys_update_roles(keys);
    keys_add_routes(keys);
    return keys;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void stop(void *state)
{
    keys_Keys *keys = state;
    save_usage(keys);
    node_local_close(keys->store);
    host_registry_end(&keys->entries);
    dol_context_free(keys->scratch);
    uv_close((uv_handle_t *)&keys->waker, on_closed);
}

typedef struct Report {
    keys_Keys *keys;
    const keys_alerts_Alert *alert;
} Report;

static void log_report(dol_Context *ctx, void *data)
{
    const Report *report = data;
    const keys_alerts_Alert *alert = report->alert;
    node_Node *node = report->keys->node;
    const node_Peer *by = node_peer_by_id(&node->peers, alert->by.value.data, alert->by.value.len);
    dol_Option_keys_registry_Key key =
        keys_registry_Registry_key(ctx, keys_registry(report->keys), alert->subject);
    dol_String client = key.some ? key.value.name : alert->subject;
    if (by)
        node_log_event(node, LOG_LEVEL_WARN, "api_key.reported",
                       "Node %s has reported the client %.*s, which is blocked for ten minutes.",
                       by->name, (int)client.len, client.data);
}

static void on_action(void *keys, const void *value)
{
    const keys_subsystem_Action *action = value;
    if (action->tag == keys_subsystem_Action_Store)
        save_usage(keys);
    else
        keys_call(keys, log_report, &(Report){keys, &action->as.Reported});
}

static void every_second(void *keys)
{
    keys_update_roles(keys);
    save_usage(keys);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    keys_Keys *keys = state;
    http_metric(metrics, HTTP_GAUGE, "enr_api_keys", "API keys of the network, also blocked ones.",
                keys_registry(keys)->keys.len);
    http_metric(metrics, HTTP_COUNTER, "enr_access_refused_total",
                "Refused requests of clients and of partners.", (double)keys->refusals);
}

static void add_status(void *keys, dol_Context *ctx, node_api_StatusResponse *response)
{
    response->api_keys = keys_list(ctx, keys);
}

const node_Driver keys_driver = {.start = start,
                                 .stop = stop,
                                 .on_action = on_action,
                                 .every_second = every_second,
                                 .write_metrics = write_metrics,
                                 .add_status = add_status};
