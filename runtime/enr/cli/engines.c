/* Finds llama.cpp and Ollama for a new node. */
#include "enr/base/common/text.h"
#include "enr/base/os/files.h"
#include "enr/base/os/sandbox.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_CONFIG_BYTES = 1 << 20 };

static bool find(const char *name, char path[PATH_MAX])
{
    if (!os_find_program(dol_str(name), path))
        *path = 0;
    return *path;
}

static bool agrees(bool has_llama, bool has_ollama)
{
    char question[300];
    snprintf(
        question, sizeof question,
        "This machine has %s. May the network's admins run models on it?%s",
        !has_ollama ? "llama.cpp"
        : has_llama ? "llama.cpp and Ollama"
                    : "Ollama",
        has_llama && !os_can_isolate()
            ? "\nThis system cannot isolate llama.cpp, so a faulty model could read your files."
            : "");
    return (has_llama || has_ollama) && enr_is_interactive() && enr_agrees(question, false);
}

static void add_setting(node_Bytes *toml, const char *key, const char *value)
{
    if (!*value)
        return;
    node_appendf(toml, "%s = ", key);
    node_append_json_string(toml, value);
    node_appendf(toml, "\n");
}

/* The workers of root run as another user, who cannot enter its home directory. */
static const char *cache_directory(char path[PATH_MAX])
{
    if (geteuid() == 0 || !getenv("HOME") || *getenv("HOME") != '/')
        return geteuid() == 0 ? "/var/cache/enr-workers" : "";
    node_format(path, PATH_MAX, "%s/.cache", getenv("HOME"));
    mkdir(path, 0700);
    node_format(path, PATH_MAX, "%s/.cache/enr-workers", getenv("HOME"));
    return path;
}

int enr_offer_engines(const char *config_path, bool has_agreed)
{
    char server[PATH_MAX], worker[PATH_MAX], path[PATH_MAX];
    bool has_server = find("llama-server", server), has_ollama = find("ollama", path);
    bool has_worker = find("ggml-rpc-server", worker) || find("rpc-server", worker);
    if (!has_agreed && !agrees(has_server || has_worker, has_ollama))
        return ENR_EXIT_OK;
    if (!has_server && !has_worker && !has_ollama)
        fputs("enr: neither llama-server nor ollama is in PATH. Install Ollama, or "
              "install llama.cpp and set "
              "inference.server.\n",
              stderr);
    node_Bytes toml = {0};
    bool ok = os_read_file(config_path, MAX_CONFIG_BYTES, &toml);
    node_appendf(&toml, "\n[inference]\nollama = true\n");
    /* The option says nothing about isolation, so only the answer to the question gives it up. */
    if ((has_server || has_worker) && !os_can_isolate() && has_agreed)
        fputs("enr: this system cannot isolate llama.cpp. To run it anyway, "
              "run 'enr config inference.isolate false'.\n",
              stderr);
    else if ((has_server || has_worker) && !os_can_isolate())
        node_appendf(&toml, "isolate = false\n");
    add_setting(&toml, "server", server);
    add_setting(&toml, "worker", worker);
    add_setting(&toml, "cache_directory", has_worker ? cache_directory(path) : "");
    int code = ok && os_replace_file(config_path, toml.data, toml.len, 0600)
                   ? ENR_EXIT_OK
                   : enr_error("the node is set up, but [inference] cannot be added to %s: %s",
                               config_path, strerror(errno));
    node_bytes_free(&toml);
    return code;
}
