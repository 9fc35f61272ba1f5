/* The node as a service of systemd: of the system for root, and otherwise of the user. */
#include "enr/cli/autostart.h"

#include "enr/base/os/process.h"

#include <stdlib.h>

static const char *scope(void)
{
    return geteuid() == 0 ? "--system" : "--user";
}

/* `unit` may be NULL. */
static bool systemctl(const char *verb, const char *unit)
{
    return os_run((const char *[]){"systemctl", scope(), "--quiet", verb, unit, NULL}, false);
}

static const char *obstacle(void)
{
    return os_run((const char *[]){"systemctl", scope(), "show-environment", NULL}, true)
               ? NULL
               : "systemd is not running for this user";
}

static const char *file(Arena *arena)
{
    const char *base = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");
    return geteuid() == 0 ? "/etc/systemd/system/enr.service"
           : base && *base
               ? arena_printf(arena, "%s/systemd/user/enr.service", base)
               : arena_printf(arena, "%s/.config/systemd/user/enr.service", home ? home : ".");
}

static const char *definition(const enr_Service *service)
{
    const char *account =
        geteuid() ? "" : arena_printf(service->arena, "User=%u\n", (unsigned)service->owner);
    return arena_printf(
        service->arena,
        "# " ENR_SERVICE_MARK "\n[Unit]\nDescription=ENR node\nDocumentation=man:enr(1)\n\n"
        "[Service]\nExecStart=\"%s\" node --config \"%s\"\n"
        "ExecReload=/bin/sh -c 'kill -HUP $MAINPID'\n"
        "%sRestart=on-failure\nRestartSec=2\nTimeoutStopSec=60\n"
        "Delegate=memory\nLimitCORE=0\nUMask=0077\n\n"
        "[Install]\nWantedBy=%s.target\n",
        service->program, service->config_path, account, geteuid() ? "default" : "multi-user");
}

static bool is_active(void)
{
    return systemctl("is-active", "enr.service");
}

static bool start(const enr_Service *service)
{
    (void)service;
    return systemctl("daemon-reload", NULL) && systemctl("enable", "enr.service") &&
           systemctl("start", "enr.service");
}

/* systemd forgets a unit that is neither active nor enabled. */
static bool stop(void)
{
    return systemctl("stop", "enr.service") && systemctl("disable", "enr.service");
}

static const char *diagnosis(const enr_Service *service)
{
    return arena_printf(service->arena, "'journalctl %s -u enr'", scope());
}

/* Otherwise the user's instance of systemd ends with the last session. */
static bool survives_logout(void)
{
    return geteuid() == 0 || os_run((const char *[]){"loginctl", "enable-linger", NULL}, true);
}

const enr_ServiceManager enr_systemd = {obstacle, file, definition, is_active,
                                        start,    stop, diagnosis,  survives_logout};
