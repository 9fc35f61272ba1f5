/* Machines that sleep or run on a battery. */
#include "enr/gateway/inner.h"

#include "enr/base/os/resources.h"

#include <gateway/subsystem.h>

enum { BATTERY_INTERVAL_S = 5, WAKE_INTERVAL_S = 2 };

/* ---- waking another machine ---- */

static bool is_asleep(const Provider *provider)
{
    return provider->can_wake && !provider->peer->revoked &&
           (provider->condition == gateway_health_Condition_Lost ||
            provider->condition == gateway_health_Condition_Suspected);
}

static const node_Peer *find_sleeper(const Providers *table, const Request *request)
{
    for (size_t i = 0; i < table->count; i++) {
        const Provider *provider = table->list[i];
        if (is_asleep(provider) && provider_model(provider, request) &&
            !request_excludes(request, provider) &&
            host_may_serve(request->gateway->host, provider->peer))
            return provider->peer;
    }
    return NULL;
}

bool power_hold(Request *request)
{
    const Gateway *gateway = request->gateway;
    request->sleeper = NULL;
    if (gateway->shutdown_ms || request->error_status || !api_runs_model(request->body.api) ||
        host_now(gateway->host) - request->dispatched_at >= gateway_health_WAKE_TIMEOUT_MS)
        return false;
    request->sleeper = find_sleeper(&gateway->providers, request);
    if (!request->sleeper && !demand_is_offered(request))
        request->sleeper = find_sleeper(&gateway->placeholders, request);
    return request->sleeper != NULL;
}

static void wake_sleepers(Gateway *gateway)
{
    const node_Peers *peers = gateway->host->peers;
    for (size_t i = 0; i < peers->count; i++) {
        const Request *request = gateway->first;
        while (request && (request->stage != QUEUED || request->sleeper != peers->list[i]))
            request = request->next;
        if (request)
            host_submit(gateway->host, CORE_CHANNEL_gateway,
                        &(gateway_subsystem_Call){.tag = gateway_subsystem_Call_Wake,
                                                  .as.Wake = {dol_str(peers->list[i]->id)}});
    }
}

/* ---- staying awake ---- */

static void on_inhibitor_exit(void *user, dol_Context *ctx, int status)
{
    Gateway *gateway = user;
    const char *const *command = os_wake_lock_command();
    (void)ctx, (void)status;
    gateway->power.inhibitor = NULL;
    gateway->power.cannot_inhibit = true;
    log_write(gateway->host->logger, LOG_LEVEL_WARN, "gateway.cannot_stay_awake",
              "%s has failed, so this machine may go to sleep while it answers.",
              command ? *command : "The wake lock");
}

/* The lock lasts as long as the process. */
static void inhibit_sleep(Gateway *gateway)
{
    const char *const *command = os_wake_lock_command();
    static const os_Sandbox none;
    Power *power = &gateway->power;
    char error[OS_ERROR_BYTES];
    if (command)
        power->inhibitor = host_process_start(gateway->host,
                                              &(host_Command){.argv = (char *const *)command,
                                                              .sandbox = &none,
                                                              .on_exit = on_inhibitor_exit,
                                                              .user = gateway},
                                              error);
    power->cannot_inhibit = !power->inhibitor;
}

void gateway_keep_awake(Gateway *gateway)
{
    gateway->power.awake_until = host_now(gateway->host) + gateway_health_AWAKE_MS;
    if (!gateway->power.inhibitor && !gateway->power.cannot_inhibit)
        inhibit_sleep(gateway);
}

void power_release(Gateway *gateway)
{
    if (gateway->power.inhibitor)
        host_process_abandon(gateway->power.inhibitor);
    gateway->power.inhibitor = NULL;
}

/* ---- the battery ---- */

bool gateway_spares_battery(const Gateway *gateway)
{
    return gateway->power.is_on_battery && !gateway->config->share_on_battery;
}

void power_every_second(Gateway *gateway)
{
    Power *power = &gateway->power;
    if (power->seconds % BATTERY_INTERVAL_S == 0) {
        bool before = power->is_on_battery;
        power->is_on_battery = os_is_on_battery(NULL);
        gateway->has_new_catalog |= power->is_on_battery != before;
    }
    if (power->seconds++ % WAKE_INTERVAL_S == 0)
        wake_sleepers(gateway);
    for (size_t i = 0; i < gateway->providers.count; i++)
        if (gateway->providers.list[i]->loopback_port && gateway->providers.list[i]->seen.busy)
            gateway_keep_awake(gateway);
    if (host_now(gateway->host) >= power->awake_until)
        power_release(gateway);
}
