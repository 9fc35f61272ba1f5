#include "enr/cli/systemd.h"

#include "enr/base/common/text.h"
#include "enr/base/os/files.h"
#include "enr/base/os/process.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "util/fs.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define CONFIG_ARGUMENT " --config \"%s\"\n" /* the end of the ExecStart line */
#define MARK "# Written by 'enr node install'. 'enr node uninstall' removes it.\n"

enum { START_TIMEOUT_MS = 30000, POLL_MS = 100, MAX_UNIT_BYTES = 1 << 16 };

static const char *scope(void)
{
    return geteuid() == 0 ? "--system" : "--user";
}

static bool systemctl(const char *verb)
{
    bool takes_unit = strcmp(verb, "daemon-reload") != 0;
    return os_run((const char *[]){"systemctl", scope(), "--quiet", verb,
                                   takes_unit ? "enr.service" : NULL, NULL},
                  false);
}

bool enr_has_systemd(void)
{
    return os_run((const char *[]){"systemctl", scope(), "show-environment", NULL}, true);
}

/* The Debian package has its own unit, with an account and a sandbox. */
static bool is_packaged(const char *config_path)
{
    return !strcmp(config_path, ENR_PACKAGE_DIRECTORY "/enr.toml");
}

static const char *unit_directory(Arena *arena)
{
    const char *base = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");
    return geteuid() == 0  ? "/etc/systemd/system"
           : base && *base ? arena_printf(arena, "%s/systemd/user", base)
                           : arena_printf(arena, "%s/.config/systemd/user", home ? home : ".");
}

/* Returns whether the unit file is absent, or was written for this configuration. */
static bool is_replaceable(Arena *arena, const char *unit, const char *config_path)
{
    char *text;
    size_t len;
    const char *argument = arena_printf(arena, CONFIG_ARGUMENT, config_path);
    int error = fs_read(arena, unit, MAX_UNIT_BYTES, &text, &len);
    if (error == -ENOENT ||
        (!error && !strncmp(text, MARK, strlen(MARK)) && strstr(text, argument)))
        return true;
    return !enr_error("%s is not the service of this node; remove it first", unit);
}

static bool write_unit(Arena *arena, const char *unit, const char *config_path)
{
    char program[PATH_MAX];
    struct stat info;
    if (!os_own_program(program) || stat(config_path, &info) != 0)
        return !enr_error("cannot install the service: %s", strerror(errno));
    if (strpbrk(arena_printf(arena, "%s%s", program, config_path), "\"\\%$\n"))
        return !enr_error("a service cannot use a path with a quote, a backslash, %% or $");
    /* Under sudo, the node still runs as the user whose node it is. */
    const char *account = geteuid() ? "" : arena_printf(arena, "User=%u\n", (unsigned)info.st_uid);
    const char *text =
        arena_printf(arena,
                     MARK "[Unit]\nDescription=ENR node\nDocumentation=man:enr(1)\n\n"
                          "[Service]\nExecStart=\"%s\" node" CONFIG_ARGUMENT
                          "ExecReload=/bin/sh -c 'kill -HUP $MAINPID'\n"
                          "%sRestart=on-failure\nRestartSec=2\nTimeoutStopSec=60\n"
                          "Delegate=memory\nLimitCORE=0\nUMask=0077\n\n"
                          "[Install]\nWantedBy=%s.target\n",
                     program, config_path, account, geteuid() ? "default" : "multi-user");
    int error = fs_mkdirs(unit_directory(arena));
    if (!error && os_replace_file(unit, text, strlen(text), 0644))
        return true;
    return !enr_error("cannot write %s: %s", unit, strerror(error ? -error : errno));
}

static bool responds(const node_Config *config)
{
    client_Response response = client_send(&(client_Request){
        .directory = config->directory, .method = "GET", .path = "/v1/status", .timeout_s = 5});
    bool is_running = response.status == 200;
    client_response_free(&response);
    return is_running;
}

static int await_start(const node_Config *config)
{
    for (unsigned ms = 0; !responds(config); ms += POLL_MS) {
        if (ms >= START_TIMEOUT_MS)
            return enr_error("the service is installed, but the node does not respond; see "
                             "'journalctl %s -u enr'",
                             scope());
        usleep(POLL_MS * 1000);
    }
    /* Otherwise the user's instance of systemd ends with the last session. */
    if (geteuid() == 0 || os_run((const char *[]){"loginctl", "enable-linger", NULL}, true))
        puts("The node runs as a service, and starts with this machine.");
    else
        puts("The node runs as a service, but only while you are logged in. To start it with this\n"
             "machine, run 'sudo loginctl enable-linger $USER'.");
    return ENR_EXIT_OK;
}

static int install(Arena *arena, const char *config_path, const char *unit)
{
    node_Config config;
    if (!node_read_config(config_path, &config))
        return ENR_EXIT_ERROR;
    if (responds(&config) && !systemctl("is-active"))
        return enr_error("the node is already running; stop it, and repeat the command");
    if (!is_packaged(config_path) && !write_unit(arena, unit, config_path))
        return ENR_EXIT_ERROR;
    if (!systemctl("daemon-reload") || !systemctl("enable") || !systemctl("start"))
        return enr_error("systemd has not started the service; see 'systemctl %s status enr'",
                         scope());
    return await_start(&config);
}

static int uninstall(Arena *arena, const char *config_path, const char *unit)
{
    (void)arena;
    if (!is_packaged(config_path) && !fs_exists(unit))
        return enr_error("there is no service %s; if it was installed %s sudo, do the same now",
                         unit, geteuid() ? "with" : "without");
    if (!systemctl("stop") || !systemctl("disable") ||
        (!is_packaged(config_path) && unlink(unit) != 0) || !systemctl("daemon-reload"))
        return enr_error("the service was not removed; see 'systemctl %s status enr'", scope());
    printf("The service is removed. The node's data is still in %.*s.\n",
           (int)(strrchr(config_path, '/') - config_path), config_path);
    return ENR_EXIT_OK;
}

static int change_service(const char *config_path,
                          int (*change)(Arena *arena, const char *config_path, const char *unit))
{
    char absolute[PATH_MAX];
    if (!realpath(config_path, absolute))
        return enr_error("%s: %s", config_path, strerror(errno));
    if (!enr_has_systemd())
        return enr_error("systemd is not running for this user; start the node with 'enr node'");
    Arena *arena = arena_new(0, NULL, NULL);
    const char *unit = arena_printf(arena, "%s/enr.service", unit_directory(arena));
    int code =
        is_replaceable(arena, unit, absolute) ? change(arena, absolute, unit) : ENR_EXIT_ERROR;
    arena_free(arena);
    return code;
}

int enr_install_service(const char *config_path)
{
    return change_service(config_path, install);
}

int enr_uninstall_service(const char *config_path)
{
    return change_service(config_path, uninstall);
}
