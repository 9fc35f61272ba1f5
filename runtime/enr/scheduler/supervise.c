/* Starts, measures and stops the process of a service, and publishes the service's addresses. */
#include "enr/scheduler/inner.h"

#include "enr/os/clock.h"
#include "enr/os/files.h"

#include "util/out.h"

#include <scheduler/subsystem.h>

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static char *string_copy(dol_String text)
{
    char *copy = node_alloc(text.len + 1, 1);
    return text.len ? memcpy(copy, text.data, text.len) : copy;
}

static bool is_reserved(const char *variable)
{
    static const char *const prefixes[] = {"ENR_ROLE=", "ENR_FENCING_TOKEN=", "ENR_PRIMARY="};
    for (size_t i = 0; i < DOL_COUNT(prefixes); i++)
        if (!strncmp(variable, prefixes[i], strlen(prefixes[i])))
            return true;
    return false;
}

/* Runs a command with the node's environment and the NULL-terminated `variables`. */
static pid_t spawn(const scheduler_Service *service, char *const *argv, char *const *variables,
                   const os_Watchdog *watchdog, char error[OS_ERROR_BYTES])
{
    node_Bytes list = {0};
    for (char *const *one = environ; *one; one++)
        if (!is_reserved(*one))
            node_bytes_append(&list, one, sizeof *one);
    do
        node_bytes_append(&list, variables, sizeof *variables);
    while (*variables++);
    const os_Inheritance inheritance = {
        .streams = {-1, -1, -1}, .environment = (char **)list.data, .watchdog = watchdog};
    pid_t pid = os_spawn(argv, &service->sandbox, &inheritance, error);
    node_bytes_free(&list);
    return pid;
}

/* ---- the service's process ---- */

/* Converts a value of host_now to one of os_uptime_ms. */
static uint64_t uptime_at(const Host *host, uint64_t time)
{
    return time - (host_now(host) - os_uptime_ms());
}

static pid_t spawn_primary(scheduler_Service *service, char *const *argv, uint64_t token,
                           uint64_t kill_at, char error[OS_ERROR_BYTES])
{
    char role[] = "ENR_ROLE=primary", fence[48];
    snprintf(fence, sizeof fence, "ENR_FENCING_TOKEN=%" PRIu64, token);
    if (os_watchdog_start(&service->watchdog, uptime_at(service->scheduler->host, kill_at)))
        return spawn(service, argv, (char *[]){role, fence, NULL}, &service->watchdog, error);
    snprintf(error, OS_ERROR_BYTES, "cannot start its watchdog (%s)", strerror(errno));
    return 0;
}

void scheduler_start_service(scheduler_Service *service, uint64_t token, uint64_t kill_at)
{
    assert(!service->pid);
    Host *host = service->scheduler->host;
    dol_String name = service->config->name;
    char **argv = os_argv_new(service->config->command, (dol_List_String){0});
    char error[OS_ERROR_BYTES], role[] = "ENR_ROLE=replica";
    service->cpu_ms = 0;
    service->pid = token ? spawn_primary(service, argv, token, kill_at, error)
                         : spawn(service, argv, (char *[]){role, NULL}, NULL, error);
    service->spawn_failed = !service->pid;
    if (!service->pid)
        host_log_event(host, LOG_LEVEL_ERROR, "service.start_failed",
                       "Cannot start service %.*s: %s.", STRING(name), error);
    else if (token)
        host_log_event(host, LOG_LEVEL_INFO, "service.promoted",
                       "Started service %.*s as the primary (pid %d, fencing token %" PRIu64 ").",
                       STRING(name), (int)service->pid, token);
    else
        host_log_event(host, LOG_LEVEL_INFO, "service.started", "Started service %.*s (pid %d).",
                       STRING(name), (int)service->pid);
    os_argv_free(argv);
}

void scheduler_extend_service(scheduler_Service *service, uint64_t kill_at)
{
    Host *host = service->scheduler->host;
    if (!service->pid || os_watchdog_extend(&service->watchdog, uptime_at(host, kill_at)))
        return;
    host_log_event(host, LOG_LEVEL_WARN, "service.killed",
                   "Sent SIGKILL to service %.*s, because its watchdog is gone.",
                   STRING(service->config->name));
    kill(-service->pid, SIGKILL);
}

void scheduler_stop_service(scheduler_Service *service, dol_String reason)
{
    Host *host = service->scheduler->host;
    if (!service->pid)
        return;
    host_log_event(host, LOG_LEVEL_WARN, "service.stopping", "Stopping service %.*s, because %.*s.",
                   STRING(service->config->name), STRING(reason));
    service->stop_by = host_now(host) + SCHEDULER_STOP_GRACE_MS;
    kill(-service->pid, SIGTERM);
}

void scheduler_check_exit(scheduler_Service *service)
{
    Host *host = service->scheduler->host;
    dol_String name = service->config->name;
    int status = 0;
    if (service->stop_by && host_now(host) >= service->stop_by)
        kill(-service->pid, SIGKILL);
    if (service->pid && os_reap(service->pid, &status))
        host_log_event(host, LOG_LEVEL_WARN, "service.exited", "Service %.*s exited (%s %d).",
                       STRING(name), WIFSIGNALED(status) ? "signal" : "status",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    else if (!service->spawn_failed)
        return;
    service->pid = 0;
    service->stop_by = 0;
    service->spawn_failed = false;
    os_watchdog_stop(&service->watchdog);
    const scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Exited,
                                           .as.Exited = {name}};
    host_submit(host, CORE_CHANNEL_scheduler, &call);
}

/* Returns 0 if there is no number. The service controls the file, so it may be a link or a pipe. */
static uint64_t read_position(dol_String file)
{
    char *path = string_copy(file), text[24] = "";
    int fd = file.len ? open(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_NOCTTY | O_CLOEXEC) : -1;
    free(path);
    if (fd < 0)
        return 0;
    bool has_number = read(fd, text, sizeof text - 1) > 0 && *text >= '0' && *text <= '9';
    close(fd);
    return has_number ? strtoull(text, NULL, 10) : 0;
}

/* Measurements are one second apart, so the CPU time used since the previous one, in ms, equals the
   usage in millicores. The first one is discarded because it includes the program's startup. */
static void measure(scheduler_Service *service)
{
    uint64_t before = service->cpu_ms;
    service->cpu_ms = os_cpu_time_ms(service->pid);
    const scheduler_subsystem_Call call = {
        .tag = scheduler_subsystem_Call_Measured,
        .as.Measured = {.service = service->config->name,
                        .millicores =
                            before && service->cpu_ms > before ? service->cpu_ms - before : 0,
                        .memory_mb = os_resident_mb(service->pid),
                        .position = read_position(service->config->position_file)}};
    host_submit(service->scheduler->host, CORE_CHANNEL_scheduler, &call);
}

/* ---- addresses ---- */

static void drop_next_hook(scheduler_Service *service)
{
    os_argv_free(service->next_hook);
    free(service->next_primary);
    service->next_hook = NULL;
    service->next_primary = NULL;
}

/* Starts the next `on_change` command. The commands run one at a time, so that a command with
   outdated addresses cannot finish after a newer one. */
static void run_next_hook(scheduler_Service *service)
{
    int status = 0;
    Host *host = service->scheduler->host;
    dol_String name = service->config->name;
    if (service->hook && waitpid(service->hook, &status, WNOHANG) != 0)
        service->hook = 0;
    if (status)
        host_log_event(host, LOG_LEVEL_WARN, "service.on_change_failed",
                       "The on_change command of service %.*s failed (%s %d).", STRING(name),
                       WIFSIGNALED(status) ? "signal" : "status",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    if (service->hook || !service->next_hook)
        return;
    char error[OS_ERROR_BYTES];
    service->hook =
        spawn(service, service->next_hook, (char *[]){service->next_primary, NULL}, NULL, error);
    if (!service->hook)
        host_log_event(host, LOG_LEVEL_WARN, "service.on_change_failed",
                       "The on_change command of service %.*s failed: %s.", STRING(name), error);
    drop_next_hook(service);
}

/* Returns `prefix` and the address with its control characters escaped. The caller frees it. */
static char *escaped(const char *prefix, dol_String address)
{
    Out text = {0};
    out_printf(&text, "%s", prefix);
    out_escaped(&text, address.data, address.len, OUT_ESCAPE_LINE);
    char *copy = string_copy((dol_String){text.data, text.len});
    out_free(&text);
    return copy;
}

void scheduler_publish_addresses(scheduler_Service *service, dol_List_String addresses,
                                 dol_Option_String primary)
{
    char file[NODE_FILE], path[NODE_PATH];
    Host *host = service->scheduler->host;
    char **argv = os_argv_new(service->config->on_change, addresses);
    node_Bytes lines = {0};
    for (char **address = argv + service->config->on_change.len; *address; address++) {
        char *original = *address;
        *address = escaped("", dol_str(original));
        free(original);
        node_bytes_append(&lines, *address, strlen(*address));
        node_bytes_append(&lines, "\n", 1);
    }
    snprintf(file, sizeof file, "%.*s.addresses", STRING(service->config->name));
    node_data_path(host->config, file, path);
    if (!os_replace_file(path, lines.data, lines.len, 0600))
        host_log_event(host, LOG_LEVEL_ERROR, "service.write_failed", "Cannot write %s: %s.", path,
                       strerror(errno));
    node_bytes_free(&lines);
    if (!service->config->on_change.len) {
        os_argv_free(argv);
        return;
    }
    drop_next_hook(service);
    service->next_hook = argv;
    service->next_primary = primary.some ? escaped("ENR_PRIMARY=", primary.value) : NULL;
    run_next_hook(service);
}

/* ---- all processes ---- */

void scheduler_supervise(scheduler_Service *service)
{
    run_next_hook(service);
    scheduler_check_exit(service);
    if (service->pid)
        measure(service);
}

void scheduler_end_services(scheduler_Scheduler *scheduler)
{
    pid_t *pids = node_alloc(2 * scheduler->count + 1, sizeof *pids);
    for (uint32_t i = 0; i < scheduler->count; i++) {
        pids[2 * i] = scheduler->services[i].pid;
        pids[2 * i + 1] = scheduler->services[i].hook;
        drop_next_hook(&scheduler->services[i]);
    }
    size_t killed = os_terminate(pids, 2 * scheduler->count, SCHEDULER_STOP_GRACE_MS);
    if (killed)
        host_log_event(scheduler->host, LOG_LEVEL_WARN, "service.killed",
                       "Sent SIGKILL to %zu process%s that ignored SIGTERM for %d s.", killed,
                       killed == 1 ? "" : "es", SCHEDULER_STOP_GRACE_MS / 1000);
    for (uint32_t i = 0; i < scheduler->count; i++)
        os_watchdog_stop(&scheduler->services[i].watchdog);
    free(pids);
}
