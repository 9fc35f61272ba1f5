/* enr config: reads and changes a setting in enr.toml. The file's comments and layout stay. */
#include "enr/base/common/span.h"
#include "enr/base/common/text.h"
#include "enr/base/os/files.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

enum {
    MAX_FILE_BYTES = 1 << 20,
    NAME_BYTES = 100,
    MAX_ARGUMENTS = 200,
    POLL_MS = 20,
    RELOAD_TIMEOUT_S = 30
};

#define KEY_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

static const char usage[] =
    "usage: enr config TABLE.KEY\n"
    "       enr config TABLE.KEY VALUE [TABLE.KEY VALUE]...\n"
    "\n"
    "Prints a setting of this machine's node, or changes settings in enr.toml. A running node\n"
    "applies the settings of its gateway at once; the others need a restart. VALUE is a TOML\n"
    "value, but a string needs no quotes.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "\n"
    "Exit status: 0 on success, 2 on an error. After an error, no setting has changed.\n";

/* Returns the dot before the key. The key of an alias is a model's name, which may have dots. */
static const char *last_dot(const char *name)
{
    static const char aliases[] = "gateway.aliases.";
    return strncmp(name, aliases, strlen(aliases)) ? strrchr(name, '.')
                                                   : name + strlen(aliases) - 1;
}

/* ---- reading ---- */

/* Appends a setting's value, which may be its default. Returns false after reporting an error. */
static bool read_setting(const char *path, const char *name, node_Bytes *value)
{
    dol_Context *ctx = core_new_memory();
    node_Config config;
    node_config_EnrConfig all;
    node_Bytes json = {0};
    char pointer[NAME_BYTES + 1];
    snprintf(pointer, sizeof pointer, "/%s", name);
    for (const char *at = name, *last = last_dot(name); last && at <= last; at++)
        pointer[at - name + 1] = *at == '.' ? '/' : *at;
    bool is_valid = node_read_settings(path, ctx, &config, &all);
    if (is_valid && !all.gateway.some)
        all.gateway.some = core_read_json(ctx, &gateway_config_GatewayConfig_type, dol_str("{}"),
                                          &all.gateway.value);
    bool is_found = is_valid && core_append_json(ctx, &node_config_EnrConfig_type, &all, &json) &&
                    span_extract(span_of(&json), pointer, value);
    if (is_valid && !is_found)
        enr_error("%s has no setting %s; see docs/enr/reference/settings.md", path, name);
    node_bytes_free(&json);
    dol_context_free(ctx);
    return is_found;
}

/* ---- editing ---- */

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

/* Returns the comment or the newline that ends an entry, whose array may have several lines. */
static const char *end_of_entry(const char *at)
{
    for (int depth = 0; *at && (!strchr("#\n", *at) || depth > 0); at++) {
        depth += (*at == '[') - (*at == ']');
        if (*at == '#')
            at += strcspn(at, "\n") - 1;
        else if (*at == '"' || *at == '\'')
            for (char quote = *at++; *at && at[1] && *at != quote; at++)
                at += quote == '"' && *at == '\\' && at[2];
        if (!*at)
            break;
    }
    return at;
}

static const char *next_entry(const char *at)
{
    return next_line(end_of_entry(at));
}

/* Whether a line has `word`, and then the character `end`, apart from spaces. */
static bool begins_with(const char *line, Span word, char end)
{
    line += strspn(line, " \t");
    return !strncmp(line, word.text, word.len) &&
           line[word.len + strspn(line + word.len, " \t")] == end;
}

/* Returns the lines of a key, or the empty place for it. The result is absent if the table is. */
static Span find_entry(const char *text, Span table, Span key)
{
    Span found = {0};
    for (const char *line = text; *line; line = next_entry(line)) {
        const char *start = line + strspn(line, " \t");
        if (*start == '[' && found.text)
            break;
        if (*start == '[' && begins_with(start + 1, table, ']'))
            found.text = next_line(line);
        else if (found.text && (begins_with(start, key, '=') ||
                                (*start == '"' && begins_with(start + 1, key, '"'))))
            return (Span){line, (size_t)(next_entry(line) - line)};
    }
    return found;
}

static void append_value(node_Bytes *out, const char *value)
{
    if (strchr("[{\"'", *value) && *value && !(*value == '[' && strstr(value, "]:")))
        node_appendf(out, "%s", value);
    else if (!strcmp(value, "true") || !strcmp(value, "false") ||
             (*value && !value[strspn(value, "0123456789_.")] &&
              strchr(value, '.') == strrchr(value, '.')))
        node_appendf(out, "%s", value);
    else
        node_append_json_string(out, value);
}

static node_Bytes with_setting(const node_Bytes *file, const char *name, const char *value)
{
    const char *text = (const char *)file->data, *dot = last_dot(name);
    Span table = {name, (size_t)(dot - name)},
         entry = find_entry(text, table, (Span){dot + 1, strlen(dot + 1)});
    node_Bytes out = {0};
    span_append(&out, (Span){text, entry.text ? (size_t)(entry.text - text) : file->len});
    node_appendf(&out, "%s", out.len && out.data[out.len - 1] != '\n' ? "\n" : "");
    if (!entry.text)
        node_appendf(&out, "\n[%.*s]\n", (int)table.len, table.text);
    node_appendf(&out, dot[1 + strspn(dot + 1, KEY_CHARS)] ? "\"%s\" = " : "%s = ", dot + 1);
    append_value(&out, value);
    const char *comment = entry.len ? end_of_entry(entry.text) : "";
    if (*comment == '#')
        node_appendf(&out, " %.*s", (int)strcspn(comment, "\r\n"), comment);
    node_appendf(&out, "\n%s", entry.text ? entry.text + entry.len : "");
    node_bytes_append(&out, "", 1);
    out.len--;
    return out;
}

static bool give_like(const char *path, const struct stat *model)
{
    int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    bool ok = fd >= 0 && fchown(fd, model->st_uid, model->st_gid) == 0 &&
              fchmod(fd, model->st_mode & 0777) == 0;
    if (fd >= 0)
        close(fd);
    return ok;
}

/* Replaces the file if the new text is valid. It keeps its owner and its mode. */
static bool replace(const char *path, const node_Bytes *text)
{
    char draft[PATH_MAX + 10];
    struct stat status;
    node_Config config;
    snprintf(draft, sizeof draft, "%s.new", path);
    bool is_written = stat(path, &status) == 0 &&
                      os_write_file(draft, text->data, text->len, status.st_mode & 0777) &&
                      give_like(draft, &status);
    bool is_valid = is_written && node_read_config(draft, &config);
    if (os_finish_file(draft, path, is_valid) && os_sync_directory(path))
        return true;
    if (is_valid || !is_written)
        enr_error("cannot write %s: %s", path, strerror(errno));
    return false;
}

/* ---- applying ---- */

static bool has_prefix(char **pairs, const char *prefix)
{
    for (; *pairs; pairs += 2)
        if (!strncmp(*pairs, prefix, strlen(prefix)))
            return true;
    return false;
}

static void report(char **pairs, const client_Response *response)
{
    const char *url = client_string(response->json, "lan_url"),
               *problem = client_string(client_member(response->json, "error"), "message");
    for (char **pair = pairs; *pair; pair += 2)
        printf("Changed %s. %s\n", *pair,
               response->status == 200 && !strncmp(*pair, "gateway.", strlen("gateway."))
                   ? "The node has applied it."
                   : "It takes effect when the node next starts.");
    if (*problem)
        printf("%s.\n", problem);
    if (*url && has_prefix(pairs, "gateway.address"))
        printf("Other devices can use %s with a key from 'enr key add NAME'.\n", url);
}

/* Returns false if the running node has refused the new settings. */
static bool apply(const enr_Request *request, char **pairs)
{
    client_Response response = {0};
    if (has_prefix(pairs, "gateway."))
        response = client_send(&(client_Request){.directory = request->config.directory,
                                                 .method = "POST",
                                                 .path = "/v1/reload",
                                                 .timeout_s = RELOAD_TIMEOUT_S});
    const JsonValue *error = client_member(response.json, "error");
    bool is_refused = !strcmp(client_string(error, "code"), "invalid_settings");
    if (is_refused)
        enr_error("the node has refused the change: %s; see its log",
                  client_string(error, "message"));
    else
        report(pairs, &response);
    client_response_free(&response);
    return !is_refused;
}

/* Finds the mistakes that the file's types do not, and that would keep the node from starting. */
static int check_change(const enr_Request *request, const char *name, const char *value)
{
    const char *suffix = strrchr(name, '_');
    char path[NODE_PATH];
    if (!strchr(name, '.') || !value || strchr(value, '\n'))
        return enr_error("expected a name such as gateway.address, and a value on one line");
    if (!strcmp(name, "node.region") || !strcmp(name, "node.key_file") ||
        !strcmp(name, "node.data_dir"))
        return enr_error("%s is set when a node is created, and cannot be changed here", name);
    if (!suffix || strcmp(suffix, "_file") != 0 || !*value || strlen(value) >= NODE_FILE)
        return ENR_EXIT_OK;
    node_data_path(&request->config, value, path);
    return access(*value == '/' ? value : path, R_OK) == 0
               ? ENR_EXIT_OK
               : enr_error("%s: %s: %s", name, *value == '/' ? value : path, strerror(errno));
}

static bool change(const enr_Request *request, const char *path, char **pairs)
{
    node_Bytes old;
    if (!os_read_file(path, MAX_FILE_BYTES, &old))
        return enr_error("cannot read %s: %s", path, strerror(errno)) == ENR_EXIT_OK;
    node_Bytes edited = with_setting(&old, pairs[0], pairs[1]);
    for (char **pair = pairs + 2; *pair; pair += 2) {
        node_Bytes next = with_setting(&edited, pair[0], pair[1]);
        node_bytes_free(&edited);
        edited = next;
    }
    bool is_replaced = replace(path, &edited), ok = is_replaced && apply(request, pairs);
    if (!ok && (!is_replaced || replace(path, &old)))
        enr_error("%s is unchanged", path);
    node_bytes_free(&old);
    node_bytes_free(&edited);
    return ok;
}

/* Returns a locked descriptor of the file, which its holder removes when it is done; or -1. */
static int acquire(const char *lock_path)
{
    for (int waited_ms = 0; waited_ms < 2000 * RELOAD_TIMEOUT_S; waited_ms += POLL_MS) {
        struct stat status;
        int fd = open(lock_path, O_RDONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
        if (fd < 0 ||
            (flock(fd, LOCK_EX | LOCK_NB) == 0 && fstat(fd, &status) == 0 && status.st_nlink))
            return fd;
        close(fd);
        usleep(POLL_MS * 1000);
    }
    errno = EBUSY;
    return -1;
}

/* The file itself is replaced, and the node has locked its directory. */
static int change_exclusively(const enr_Request *request, const char *path, char **pairs)
{
    char lock_path[PATH_MAX + 10];
    snprintf(lock_path, sizeof lock_path, "%s.lock", path);
    int lock = acquire(lock_path);
    if (lock < 0)
        return enr_error("cannot lock %s: %s", lock_path, strerror(errno));
    bool ok = change(request, path, pairs);
    unlink(lock_path);
    close(lock);
    return ok ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

static int print_setting(const char *path, const char *name)
{
    node_Bytes value = {0};
    bool ok = read_setting(path, name, &value);
    if (ok)
        printf("%.*s\n", (int)value.len, value.len ? (char *)value.data : "");
    node_bytes_free(&value);
    return ok ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

int cmd_config(int argc, char **argv)
{
    enr_Request request;
    char path[PATH_MAX];
    int code;
    if (!enr_begin(argc, argv, usage, 1, MAX_ARGUMENTS, &request, &code))
        return code;
    for (int i = (int)(request.args.words - argv); i < argc; i += 2) {
        const char *name = argv[i];
        if (!*name || strlen(name) >= NAME_BYTES || name[strspn(name, KEY_CHARS ".:/")])
            return enr_error("'%s' is not the name of a setting, such as gateway.address", name);
        if (request.args.count > 1 && (code = check_change(&request, name, argv[i + 1])))
            return code;
    }
    if (!realpath(request.args.config, path))
        return enr_error("%s: %s", request.args.config, strerror(errno));
    if (request.args.count == 1)
        return print_setting(path, *request.args.words);
    return change_exclusively(&request, path, request.args.words);
}
