/* enr spirit run PATH: runs a Spirit on a temporary network of one real node. */
#include "enr/cli/cmd_up.h"
#include "enr/cli/spirit.h"
#include "enr/platform/identity/rekey.h"
#include "enr/base/os/files.h"
#include "enr/base/os/process.h"
#include "enr/base/os/sockets.h"

#include <spirits/patterns.h>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BALANCE = 100000 };

typedef struct Trial {
    SpiritCommand *command;
    spirits_manifest_Statement statement;
    dol_String module;
    bool is_bare;
    const char *invalid_host;
} Trial;

/* The triggers are dropped, so that the Spirit runs only once. */
static void adapt_manifest(dol_Context *ctx, void *data)
{
    Trial *trial = data;
    SpiritCommand *command = trial->command;
    spirits_manifest_Manifest *manifest = &trial->statement.manifest;
    const spirits_manifest_Manifest bare =
        spirits_manifest_trial_manifest(ctx, dol_str(command->entry ? command->entry : "handle"));
    if (trial->is_bare) {
        *manifest = bare;
        manifest->hosts = (dol_List_String){command->hosts, command->host_count, 0};
    }
    manifest->entry = command->entry ? bare.entry : manifest->entry;
    manifest->source = bare.source;
    manifest->triggers = bare.triggers;
    for (uint32_t i = 0; i < command->host_count; i++)
        if (!spirits_patterns_is_origin(ctx, command->hosts[i]))
            trial->invalid_host = command->hosts[i].data;
}

static const char *settings_for(const SpiritCommand *command,
                                const spirits_manifest_Manifest *manifest)
{
    char project[PATH_MAX];
    Out text = {.arena = command->arena};
    out_str(&text,
            "\n[gateway]\naddress = \"\"\nmeasure_speed = false\n\n[spirits]\nlocal_hosts = [");
    for (uint32_t i = 0; i < command->host_count; i++)
        out_printf(&text, "\"%s\",", command->hosts[i].data);
    out_str(&text, "]\n");
    /* A trial's secrets are files in the directory `secrets` of the project. */
    out_printf(&text, "[[spirits.grants]]\nspirit = \"%.*s\"\n", (int)manifest->name.len,
               manifest->name.data);
    for (uint32_t i = 0; i < manifest->secrets.len && realpath(command->target, project); i++) {
        const dol_String *name = NODE_ITEM(manifest->secrets, i);
        out_printf(&text, "secrets.%.*s = \'\'\'%s/secrets/%.*s\'\'\'\n", (int)name->len,
                   name->data, project, (int)name->len, name->data);
    }
    return text.data;
}

static bool is_free(unsigned port, int type)
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)port),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, type, 0);
    bool is_taken = fd >= 0 && bind(fd, (const struct sockaddr *)&address, sizeof address) != 0 &&
                    errno == EADDRINUSE;
    if (fd >= 0)
        close(fd);
    return !is_taken;
}

/* Returns the first of two ports above the range that Linux assigns by itself. */
static unsigned find_free_ports(void)
{
    for (;;) {
        unsigned port = 61000 + 2 * randombytes_uniform(2200);
        if (is_free(port, SOCK_STREAM) && is_free(port, SOCK_DGRAM) &&
            is_free(port + 1, SOCK_STREAM))
            return port;
    }
}

/* Starts a process that removes the directory however this process ends, which stops the node too.
 */
static void remove_at_exit(const up_Network *up)
{
    int ends[2];
    if (!os_pipe(ends))
        return;
    if (fork() == 0) {
        setsid();
        dup2(ends[0], STDIN_FILENO);
        os_close_from(STDOUT_FILENO);
        if (read(STDIN_FILENO, ends, 1) == 0)
            up_remove_directory(up);
        _exit(0);
    }
    close(ends[0]);
}

static int deploy_and_run(const Trial *trial, const up_Process *node)
{
    SpiritCommand *command = trial->command;
    node_Identity key;
    if (!node_read_config(node->config, &command->request.config) ||
        !node_own_key(&command->request.config, &key))
        return enr_error("cannot read the key of the temporary node");
    sandbox_Package *package = spirit_sign(&key, &trial->statement, trial->module);
    int code = package ? spirit_upload(command, package, package->author) : ENR_EXIT_ERROR;
    dol_String name = trial->statement.manifest.name;
    node_identity_end(&key);
    sandbox_release_package(package);
    return code ? code
                : spirit_run_deployed(
                      command, arena_printf(command->arena, "%.*s", (int)name.len, name.data));
}

static int run_on_network(Trial *trial)
{
    if (!os_can_isolate())
        return enr_error(
            "this system cannot isolate a Spirit; deploy it, and a member with Linux runs it");
    if (!dol_call(trial->command->memory, NULL, adapt_manifest, trial) || trial->invalid_host)
        return enr_error("--allow-host needs a URL without a path, such as http://127.0.0.1:8000");
    up_Network *up = node_alloc(1, sizeof *up);
    int code = ENR_EXIT_ERROR;
    up->count = up->regions = 1;
    up->balance = BALANCE;
    up->port = find_free_ports();
    up->settings = settings_for(trial->command, &trial->statement.manifest);
    if (up_make_directory(up)) {
        umask(077);
        remove_at_exit(up);
        if (up_build_network(up, NULL, NULL))
            code = deploy_and_run(trial, up->nodes);
        up_stop_nodes(up);
        up_remove_directory(up);
    }
    free(up);
    return code;
}

int spirit_run_on_trial(SpiritCommand *command)
{
    static const char magic[] = "\0asm";
    node_Bytes file = {0};
    Trial trial = {.command = command};
    trial.is_bare = os_read_file(command->target, SANDBOX_MAX_PACKAGE_BYTES, &file) &&
                    file.len >= 4 && !memcmp(file.data, magic, 4);
    sandbox_Package *package = trial.is_bare ? NULL : spirit_open(command);
    if (package)
        trial.statement = package->statement;
    trial.module = package ? package->module : sandbox_string(&file);
    int code = package || trial.is_bare ? run_on_network(&trial) : ENR_EXIT_ERROR;
    sandbox_release_package(package);
    node_bytes_free(&file);
    return code;
}
