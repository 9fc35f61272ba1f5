/* The node as a daemon of launchd; see launchd.plist(5). An agent of the user would need no root,
   but it would lack the Local Network permission and could not ask for it (Apple's TN3179). */
#include "enr/cli/autostart.h"

#include "enr/base/os/process.h"
#include "enr/cli/cli.h"
#include "util/fs.h"

#include <pwd.h>

#define LABEL "enr.node"

static const char *obstacle(void)
{
    return geteuid() == 0 ? NULL : "a service of launchd needs sudo";
}

static const char *file(Arena *arena)
{
    (void)arena;
    return "/Library/LaunchDaemons/" LABEL ".plist";
}

static const char *log_path(const enr_Service *service)
{
    const char *path = service->config_path;
    return arena_printf(service->arena, "%.*slaunchd.log", (int)(fs_name(path) - path), path);
}

/* launchd throttles the processor and the disk of a job unless it is Interactive. */
static const char *definition(const enr_Service *service)
{
    const struct passwd *account = getpwuid(service->owner);
    if (!account) {
        enr_error("%s belongs to a user who does not exist", service->config_path);
        return NULL;
    }
    return arena_printf(
        service->arena,
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
        "<!-- " ENR_SERVICE_MARK " -->\n"
        "<plist version=\"1.0\"><dict>\n"
        "<key>Label</key><string>" LABEL "</string>\n"
        "<key>ProgramArguments</key><array><string>%s</string><string>node</string>\n"
        "<string>--config</string><string>%s</string></array>\n"
        "<key>UserName</key><string>%s</string>\n"
        "<key>EnvironmentVariables</key><dict><key>PATH</key>\n"
        "<string>/opt/homebrew/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin</string></dict>\n"
        "<key>StandardErrorPath</key><string>%s</string>\n"
        "<key>RunAtLoad</key><true/>\n"
        "<key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>\n"
        "<key>ExitTimeOut</key><integer>60</integer>\n"
        "<key>ProcessType</key><string>Interactive</string>\n"
        "<key>Umask</key><integer>63</integer>\n"
        "</dict></plist>\n",
        service->program, service->config_path, account->pw_name, log_path(service));
}

static bool is_active(void)
{
    static const char script[] = "launchctl print system/" LABEL " | grep -q 'state = running'";
    return os_run((const char *[]){"sh", "-c", script, NULL}, true);
}

static bool stop(void)
{
    bool is_loaded = os_run((const char *[]){"launchctl", "print", "system/" LABEL, NULL}, true);
    return !is_loaded ||
           os_run((const char *[]){"launchctl", "bootout", "system/" LABEL, NULL}, false);
}

/* A job that has exited is still loaded, with its former definition. */
static bool start(const enr_Service *service)
{
    return is_active() || (stop() && os_run((const char *[]){"launchctl", "bootstrap", "system",
                                                             service->file, NULL},
                                            false));
}

const enr_ServiceManager enr_launchd = {obstacle, file, definition, is_active,
                                        start,    stop, log_path,   NULL};
