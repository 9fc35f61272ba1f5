/* Startup, the event loop and shutdown of the gateway, and helpers shared by its files. */
#include "enr/common/clock.h"
#include "enr/gateway/inner.h"
#include "enr/identity/rekey.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum {
    TICK_MS = 250,
    SHUTDOWN_GRACE_MS = 30000 /* time allowed for requests in flight */
};

/* ---- shared helpers ---- */

uint64_t gateway_now(const Gateway *gateway)
{
    return gateway->base + node_uptime_ms() - gateway->started;
}

static void start_clock(Gateway *gateway)
{
    gateway->base = node_system_time_ms();
    gateway->started = node_uptime_ms();
}

typedef struct JsonCall {
    node_Bytes *text;
    const dol_Type *type;
    const void *value;
} JsonCall;

static void write_json(dol_Context *ctx, void *data)
{
    const JsonCall *call = data;
    dol_String json = dol_json_write(ctx, call->type, call->value);
    node_bytes_append(call->text, json.data, json.len);
}

bool gateway_append_json(Gateway *gateway, node_Bytes *text, const dol_Type *type,
                         const void *value)
{
    bool ok = dol_call(gateway->json, NULL, write_json, &(JsonCall){text, type, value});
    dol_context_reset(gateway->json);
    return ok;
}

uint64_t gateway_json_unsigned(const JsonValue *v)
{
    return v && v->kind == JSON_NUMBER && *v->text != '-' ? strtoull(v->text, NULL, 10) : 0;
}

/* ---- files named in the configuration ---- */

void gateway_data_path(const Gateway *gateway, dol_String name, char path[NODE_PATH])
{
    char text[NODE_FILE]; /* the configuration limits names to this size */
    snprintf(text, sizeof text, "%.*s", (int)name.len, name.data);
    node_data_path(&gateway->node, text, path);
}

static bool load_rule(Gateway *gateway, gateway_Load *load)
{
    char path[NODE_PATH];
    gateway_data_path(gateway, gateway->config.rule_file, path);
    return !gateway->config.rule_file.len || load(path, &gateway->rule);
}

/* Loads the node's key. A missing key is not an error, since a gateway can run without a node. */
static bool read_identity(Gateway *gateway)
{
    gateway->identity = node_alloc(1, sizeof *gateway->identity);
    if (node_own_key(&gateway->node, gateway->identity))
        return true;
    int why = errno;
    free(gateway->identity);
    gateway->identity = NULL;
    if (why != ENOENT)
        fprintf(stderr, "enr: %s: %s\n", gateway->node.key_file,
                why == EINVAL ? "not a valid key file" : strerror(why));
    return why == ENOENT;
}

static bool open_record(Gateway *gateway)
{
    char path[NODE_PATH];
    if (!gateway->config.decision_log.len)
        return true;
    gateway_data_path(gateway, gateway->config.decision_log, path);
    gateway->record = fopen(path, "a");
    if (!gateway->record)
        fprintf(stderr, "enr: gateway.decision_log: %s: %s\n", path, strerror(errno));
    return gateway->record && read_identity(gateway);
}

/* ---- event loop ---- */

static void publish(Gateway *gateway)
{
    node_Bytes text = {0};
    status_json(gateway, &text);
    uv_mutex_lock(&gateway->lock);
    node_Bytes old = gateway->status_snapshot;
    gateway->status_snapshot = text;
    uv_mutex_unlock(&gateway->lock);
    node_bytes_free(&old);
}

static void on_tick(uv_timer_t *timer)
{
    Gateway *gateway = timer->data;
    requests_tick(gateway);
    providers_tick(gateway);
    billing_tick(gateway);
    publish(gateway);
    if (gateway->shutdown_ms &&
        (!gateway->first || gateway_now(gateway) - gateway->shutdown_ms > SHUTDOWN_GRACE_MS))
        uv_stop(&gateway->loop);
}

/* Begins a graceful shutdown. A second call stops the loop immediately. */
static void leave(Gateway *gateway)
{
    if (gateway->shutdown_ms || !gateway->first)
        uv_stop(&gateway->loop);
    else
        http_stop_accepting(gateway->server);
    gateway->shutdown_ms = gateway_now(gateway);
}

static void on_prepare(uv_prepare_t *prepare)
{
    attempts_sweep(prepare->data);
}

static void on_signal(uv_signal_t *signal, int number)
{
    (void)number;
    leave(signal->data);
}

static void on_leave(uv_async_t *async)
{
    leave(async->data);
}

static void close_handle(uv_handle_t *handle, void *user)
{
    (void)user;
    if (!uv_is_closing(handle))
        uv_close(handle, NULL);
}

/* ---- start and stop ---- */

static bool begin(Gateway *gateway, gateway_Load *load)
{
    char address[80];
    if (!load_rule(gateway, load) || !open_record(gateway) || !transfers_begin(gateway) ||
        !providers_begin(gateway) || !billing_begin(gateway) || !server_begin(gateway))
        return false;
    cache_begin(gateway);
    uv_timer_init(&gateway->loop, &gateway->ticker);
    uv_async_init(&gateway->loop, &gateway->leave, on_leave);
    uv_prepare_init(&gateway->loop, &gateway->prepare);
    gateway->ticker.data = gateway->leave.data = gateway->prepare.data = gateway;
    uv_prepare_start(&gateway->prepare, on_prepare);
    uv_timer_start(&gateway->ticker, on_tick, 0, TICK_MS);
    /* Start the round-robin counter at a random value, so that several gateways do not all pick the
       same provider at the same time. */
    randombytes_buf(&gateway->turns, sizeof gateway->turns / 2);
    node_show_address(&gateway->node.gateway, address, sizeof address);
    log_write(&gateway->logger, LOG_LEVEL_INFO, "gateway.listening",
              "The gateway is listening on http://%s/v1", address);
    return true;
}

static void end(Gateway *gateway)
{
    server_end(gateway);
    billing_end(gateway);
    cache_end(gateway);
    providers_end(gateway);
    transfers_end(gateway);
    uv_walk(&gateway->loop, close_handle, NULL);
    uv_run(&gateway->loop, UV_RUN_DEFAULT);
    uv_loop_close(&gateway->loop);
    if (gateway->record)
        fclose(gateway->record);
    if (gateway->identity)
        node_identity_end(gateway->identity);
    free(gateway->identity);
    node_bytes_free(&gateway->status_snapshot);
    uv_mutex_destroy(&gateway->lock);
    dol_context_free(gateway->settings);
    dol_context_free(gateway->rules);
    dol_context_free(gateway->json);
    free(gateway);
}

/* Reads the configuration. Returns NULL after reporting an error. */
static Gateway *new_gateway(const char *path)
{
    Gateway *gateway = node_alloc(1, sizeof *gateway);
    gateway->settings = dol_context_new(NULL);
    gateway->rules = dol_context_new(NULL);
    gateway->json = dol_context_new(NULL);
    if (!gateway->settings || !gateway->json || !gateway->rules || sodium_init() < 0 ||
        uv_loop_init(&gateway->loop) < 0 || uv_mutex_init(&gateway->lock) < 0)
        abort(); /* out of memory is fatal, as in node_alloc */
    signal(SIGPIPE, SIG_IGN);
    start_clock(gateway);
    node_config_EnrConfig settings;
    if (node_read_settings(path, gateway->settings, &gateway->node, &settings)) {
        if (settings.gateway.some)
            gateway->config = settings.gateway.value;
        return gateway;
    }
    end(gateway);
    return NULL;
}

int gateway_run(const char *config_path, gateway_Load *load)
{
    static const int numbers[] = {SIGTERM, SIGINT};
    Gateway *gateway = new_gateway(config_path);
    if (!gateway)
        return 2;
    bool good = gateway->config.providers.len != 0;
    if (!good)
        fprintf(stderr, "%s: no [gateway] section; see docs/enr/how-to/gateway.md for an example\n",
                config_path);
    good = good && begin(gateway, load);
    for (int i = 0; good && i < 2; i++) {
        uv_signal_init(&gateway->loop, &gateway->signals[i]);
        gateway->signals[i].data = gateway;
        uv_signal_start(&gateway->signals[i], on_signal, numbers[i]);
    }
    if (good)
        uv_run(&gateway->loop, UV_RUN_DEFAULT);
    end(gateway);
    return good ? 0 : 2;
}

/* ---- running in a thread of a node ---- */

static void run(void *user)
{
    Gateway *gateway = user;
    uv_run(&gateway->loop, UV_RUN_DEFAULT);
}

bool gateway_start(const char *config_path, gateway_Load *load, const log_Logger *logger,
                   gateway_Gateway **gateway)
{
    Gateway *made = new_gateway(config_path);
    *gateway = NULL;
    if (!made)
        return false;
    if (logger)
        made->logger = *logger;
    bool wanted = made->config.providers.len != 0;
    if (wanted && begin(made, load) && uv_thread_create(&made->thread, run, made) == 0) {
        *gateway = made;
        return true;
    }
    end(made);
    return !wanted;
}

void gateway_show(void *gateway, node_Bytes *text)
{
    Gateway *from = gateway;
    uv_mutex_lock(&from->lock);
    if (from->status_snapshot.len)
        node_bytes_append(text, from->status_snapshot.data, from->status_snapshot.len);
    uv_mutex_unlock(&from->lock);
}

void gateway_stop(gateway_Gateway *gateway)
{
    if (!gateway)
        return;
    uv_async_send(&gateway->leave);
    uv_thread_join(&gateway->thread);
    end(gateway);
}
