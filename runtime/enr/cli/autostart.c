#include "enr/cli/autostart.h"

#include "enr/base/os/files.h"
#include "enr/base/os/process.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "util/fs.h"

#include <errno.h>
#include <stdlib.h>

enum { START_TIMEOUT_MS = 30000, POLL_MS = 100, MAX_FILE_BYTES = 1 << 16 };

static const enr_ServiceManager *manager(void)
{
    char path[PATH_MAX];
    return os_find_program(dol_str("launchctl"), path) ? &enr_launchd : &enr_systemd;
}

const char *enr_service_obstacle(void)
{
    return manager()->obstacle();
}

/* The Debian package has its own unit, with an account and a sandbox. */
static bool is_packaged(const enr_Service *service)
{
    return !strcmp(service->config_path, ENR_PACKAGE_DIRECTORY "/enr.toml");
}

/* Returns whether the service's file is absent, or was written for this configuration. */
static bool is_replaceable(const enr_Service *service)
{
    char *text;
    size_t len;
    int error = fs_read(service->arena, service->file, MAX_FILE_BYTES, &text, &len);
    const char *path = error ? NULL : strstr(text, service->config_path);
    if (error == -ENOENT || (path && strstr(text, ENR_SERVICE_MARK) && path > text &&
                             (path[-1] == '"' || path[-1] == '>')))
        return true;
    return !enr_error("%s is not the service of this node; remove it first", service->file);
}

static bool write_definition(const enr_Service *service)
{
    Arena *arena = service->arena;
    if (strpbrk(arena_printf(arena, "%s%s", service->program, service->config_path), "\"\\%$<>&\n"))
        return !enr_error(
            "a service cannot use a path with a quote, a backslash, %%, $, <, > or &");
    const char *text = manager()->definition(service);
    if (!text)
        return false;
    int error = fs_mkdirs(
        arena_strndup(arena, service->file, (size_t)(fs_name(service->file) - service->file)));
    if (!error && os_replace_file(service->file, text, strlen(text), 0644))
        return true;
    return !enr_error("cannot write %s: %s", service->file, strerror(error ? -error : errno));
}

static bool responds(const node_Config *config)
{
    client_Response response = client_send(&(client_Request){
        .directory = config->directory, .method = "GET", .path = "/v1/status", .timeout_s = 5});
    bool is_running = response.status == 200;
    client_response_free(&response);
    return is_running;
}

static int await_start(const enr_Service *service, const node_Config *config)
{
    for (unsigned ms = 0; !responds(config); ms += POLL_MS) {
        if (ms >= START_TIMEOUT_MS)
            return enr_error("the service is installed, but the node does not respond; see %s",
                             manager()->diagnosis(service));
        usleep(POLL_MS * 1000);
    }
    if (!manager()->survives_logout || manager()->survives_logout())
        puts("The node runs as a service, and starts with this machine.");
    else
        puts("The node runs as a service, but only while you are logged in. To start it with this\n"
             "machine, run 'sudo loginctl enable-linger $USER'.");
    return ENR_EXIT_OK;
}

static int install(const enr_Service *service)
{
    node_Config config;
    if (!node_read_config(service->config_path, &config))
        return ENR_EXIT_ERROR;
    if (responds(&config) && !manager()->is_active())
        return enr_error("the node is already running; stop it, and repeat the command");
    if (!is_packaged(service) && !write_definition(service))
        return ENR_EXIT_ERROR;
    if (!manager()->start(service))
        return enr_error("the service has not started; see %s", manager()->diagnosis(service));
    return await_start(service, &config);
}

static int uninstall(const enr_Service *service)
{
    if (!is_packaged(service) && !fs_exists(service->file))
        return enr_error("there is no service %s; if it was installed %s sudo, do the same now",
                         service->file, geteuid() ? "with" : "without");
    if (!manager()->stop() || (!is_packaged(service) && unlink(service->file) != 0))
        return enr_error("the service was not removed; see %s", manager()->diagnosis(service));
    printf("The service is removed. The node's data is still in %.*s.\n",
           (int)(strrchr(service->config_path, '/') - service->config_path), service->config_path);
    return ENR_EXIT_OK;
}

/* A package manager such as Homebrew keeps each version in a directory of its own. Its link in PATH
   outlasts an upgrade. */
static bool find_lasting_path(char program[FS_PATH_BYTES])
{
    char link[PATH_MAX], target[PATH_MAX];
    if (!fs_own_program(program))
        return false;
    if (os_find_program(dol_str("enr"), link) && *link == '/' && realpath(link, target) &&
        !strcmp(target, program))
        memcpy(program, link, PATH_MAX);
    return true;
}

static int change_service(const char *config_path, int (*change)(const enr_Service *service))
{
    char absolute[PATH_MAX], program[FS_PATH_BYTES];
    struct stat info;
    if (!realpath(config_path, absolute) || stat(absolute, &info) != 0)
        return enr_error("%s: %s", config_path, strerror(errno));
    if (!find_lasting_path(program))
        return enr_error("cannot find the path of this program: %s", strerror(errno));
    if (enr_service_obstacle())
        return enr_error("%s; without a service, start the node with 'enr node'",
                         enr_service_obstacle());
    Arena *arena = arena_new(0, NULL, NULL);
    const enr_Service service = {arena, program, absolute, info.st_uid, manager()->file(arena)};
    int code = is_replaceable(&service) ? change(&service) : ENR_EXIT_ERROR;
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
