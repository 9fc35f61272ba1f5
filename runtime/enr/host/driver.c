#include "enr/host/driver.h"

#include "enr/base/common/text.h"
#include "enr/core/json.h"
#include "enr/host/access.h"
#include "enr/host/process.h"

#include <node/settings.h>

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct Instance {
    const host_Driver *driver;
    void *state;
    host_Binding *bindings;
    bool is_running;
} Instance;

typedef struct host_Drivers {
    dol_Context *settings_memory;
    node_config_EnrConfig settings;
    dol_List_String withheld; /* the programs that this system cannot isolate */
    size_t count, started;    /* `started` includes one that has failed */
    Instance list[];
} Drivers;

#define EACH_RUNNING(one, host)                                       \
    for (const Instance *one = (host)->drivers->list;                 \
         one < (host)->drivers->list + (host)->drivers->count; one++) \
        if (one->is_running)

static const Instance *find(const Host *host, const host_Driver *driver)
{
    const Instance *one = host->drivers->list, *end = one + host->drivers->count;
    while (one < end && one->driver != driver)
        one++;
    assert(one < end);
    return one;
}

void *host_state_of(const Host *host, const host_Driver *driver)
{
    return find(host, driver)->state;
}

/* ---- start and stop ---- */

#define WITHHELD_PROBLEM "This system cannot isolate %.*s, so this node does not run it."
#define WITHHELD_REMEDY                                                               \
    "Another member can run it. To trust it with your files and the node's key, set " \
    "isolate = false in its table of enr.toml."

static void withhold_isolated(dol_Context *ctx, void *data)
{
    Host *host = data;
    Drivers *drivers = host->drivers;
    drivers->withheld = node_settings_needing_isolation(ctx, &drivers->settings);
    const node_settings_Programs offered = node_settings_without_isolation(ctx, &drivers->settings);
    drivers->settings.services = offered.services;
    drivers->settings.jobs = offered.jobs;
    drivers->settings.inference = offered.inference;
    for (uint32_t i = 0; i < drivers->withheld.len; i++) {
        const dol_String *name = NODE_ITEM(drivers->withheld, i);
        host_log_event(host, LOG_LEVEL_WARN, "process.cannot_isolate",
                       WITHHELD_PROBLEM " " WITHHELD_REMEDY, (int)name->len, name->data);
    }
}

bool host_start_drivers(Host *host, const host_Driver *const *table, size_t count)
{
    node_Config config;
    Drivers *drivers = host->drivers = node_alloc(1, sizeof *drivers + count * sizeof(Instance));
    drivers->settings_memory = core_new_memory();
    host->settings = &drivers->settings;
    for (; drivers->count < count; drivers->count++)
        drivers->list[drivers->count] =
            (Instance){.driver = table[drivers->count],
                       .state = node_alloc(1, table[drivers->count]->state_size + 1)};
    if (!node_read_settings(host->config_path, drivers->settings_memory, &config,
                            &drivers->settings) ||
        (!os_can_isolate() && !dol_call(drivers->settings_memory, NULL, withhold_isolated, host)))
        return false;
    host->local = node_local_open(host->config->directory);
    node_local_warm_up(host->local);
    host_access_begin(host);
    while (drivers->started < count) {
        Instance *one = &drivers->list[drivers->started++];
        if (one->driver->start && !one->driver->start(one->state, host))
            return false;
        one->is_running = true;
        if (one->driver->routes)
            one->bindings = host_bind_routes(host, one->driver->routes, one->state);
    }
    return true;
}

bool host_drain_drivers(Host *host)
{
    bool is_drained = true;
    EACH_RUNNING(one, host)
    is_drained &= !one->driver->drain || one->driver->drain(one->state);
    return is_drained;
}

void host_stop_drivers(Host *host)
{
    assert(host->is_stopped);
    for (size_t i = host->drivers ? host->drivers->started : 0; i-- > 0;) {
        Instance *one = &host->drivers->list[i];
        if (one->driver->stop)
            one->driver->stop(one->state);
        one->is_running = false;
    }
    host_end_processes(host);
}

void host_release_drivers(Host *host)
{
    Drivers *drivers = host->drivers;
    if (!drivers)
        return;
    for (size_t i = drivers->count; i-- > 0;) {
        const Instance *one = &drivers->list[i];
        if (i < drivers->started && one->driver->release)
            one->driver->release(one->state);
        free(one->bindings);
        free(one->state);
    }
    host_access_end(host);
    node_local_close(host->local);
    dol_context_free(drivers->settings_memory);
    free(drivers);
    host->drivers = NULL;
}

/* ---- callbacks ---- */

/* Exactly one of `action` and `metrics` is set, or neither for every_second. */
typedef struct Callback {
    const Instance *instance;
    const void *action;
    http_Metrics *metrics;
} Callback;

static void call_back(dol_Context *ctx, void *data)
{
    const Callback *callback = data;
    const Instance *one = callback->instance;
    if (callback->action)
        one->driver->on_action(one->state, ctx, callback->action);
    else if (callback->metrics)
        one->driver->write_metrics(one->state, ctx, callback->metrics);
    else
        one->driver->every_second(one->state, ctx);
}

void host_deliver_action(Host *host, const host_Driver *driver, const void *action)
{
    const Instance *one = host->drivers ? find(host, driver) : NULL;
    if (one && one->is_running && driver->on_action)
        host_call(host, call_back, &(Callback){one, .action = action});
}

void host_every_second(Host *host)
{
    EACH_RUNNING(one, host)
    if (one->driver->every_second)
        host_call(host, call_back, &(Callback){.instance = one});
}

void host_write_metrics(Host *host, http_Metrics *metrics)
{
    EACH_RUNNING(one, host)
    if (one->driver->write_metrics)
        host_call(host, call_back, &(Callback){one, .metrics = metrics});
}

void host_add_status(const Host *host, dol_Context *ctx, node_api_StatusResponse *response)
{
    EACH_RUNNING(one, host)
    if (one->driver->add_status)
        one->driver->add_status(one->state, ctx, response);
}

void host_add_health(const Host *host, dol_Context *ctx, node_api_HealthResponse *response)
{
    EACH_RUNNING(one, host)
    if (one->driver->add_health)
        one->driver->add_health(one->state, ctx, response);
}

void host_add_finding(host_Findings *findings, const char *code, const char *remedy,
                      const char *format, ...)
{
    enum { PROBLEM_BYTES = 600 };
    char raw[PROBLEM_BYTES], *problem = dol_alloc(findings->ctx, PROBLEM_BYTES);
    va_list args;
    va_start(args, format);
    vsnprintf(raw, sizeof raw, format, args);
    va_end(args);
    node_format(problem, PROBLEM_BYTES, "%s", raw); /* makes it valid UTF-8 */
    const dol_List_paths_doctor_Finding old = findings->list;
    paths_doctor_Finding *list = dol_alloc(findings->ctx, (old.len + 1) * sizeof *list);
    for (uint32_t i = 0; i < old.len; i++)
        list[i] = *(const paths_doctor_Finding *)NODE_ITEM(old, i);
    list[old.len] = (paths_doctor_Finding){dol_str(code), dol_str(problem), dol_str(remedy)};
    findings->list = (dol_List_paths_doctor_Finding){list, old.len + 1, 0};
}

void host_add_findings(const Host *host, host_Findings *findings)
{
    EACH_RUNNING(one, host)
    if (one->driver->add_findings)
        one->driver->add_findings(one->state, findings);
}

void host_add_advice(const Host *host, host_Findings *advice)
{
    for (uint32_t i = 0; i < host->drivers->withheld.len; i++) {
        const dol_String *name = NODE_ITEM(host->drivers->withheld, i);
        host_add_finding(advice, "cannot_isolate", WITHHELD_REMEDY, WITHHELD_PROBLEM,
                         (int)name->len, name->data);
    }
    EACH_RUNNING(one, host)
    if (one->driver->add_advice)
        one->driver->add_advice(one->state, advice);
}
