/* enr memory: adds, finds and deletes notes through the node's socket. */
#include "enr/cli/memory.h"
#include "util/fs.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>
#include <time.h>

static const char usage[] =
    "usage: enr memory add SPACE TEXT...\n"
    "       enr memory search SPACE WORD... [--mode auto|text|meaning] [--limit N]\n"
    "       enr memory list [SPACE] [--deleted] [--limit N] [--offset N]\n"
    "       enr memory get SPACE ID\n"
    "       enr memory delete SPACE ID [--purge]\n"
    "       enr memory restore SPACE ID\n"
    "       enr memory export DIR\n"
    "       enr memory import DIR\n"
    "\n"
    "The memory holds notes in named spaces, and each node keeps them. A space exists if it has\n"
    "a note. 'list' without a SPACE lists the spaces. With - as the TEXT, 'add' reads standard\n"
    "input. For 30 days, 'restore' brings a deleted note back, with a new id.\n"
    "\n"
    "'export' writes each note to a file in the new directory DIR/SPACE. 'import' adds each file\n"
    "in DIR/SPACE as a note, unless the space already has that text.\n"
    "\n"
    "options:\n"
    "  -m, --mode MODE     search by words, by embeddings, or by both (default: auto)\n"
    "  -n, --limit N       show at most N notes, up to 100 (default: 10)\n"
    "      --offset N      skip the newest N notes\n"
    "      --deleted       list what can be restored\n"
    "      --purge         erase the text now, also of a note that is already deleted\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the node's response as JSON\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 on success, also if nothing is found, 1 if 'export' lacks a text, 2 on an\n"
    "error, 3 if the node has not responded to 'add'.\n";

typedef struct MemoryCommand {
    enr_Request request;
    Arena *arena;
    const char *mode, *limit, *offset;
    const char *flag; /* "deleted", "purge" or "restore"; or NULL */
    char **args;      /* NULL-terminated, starting with the space */
} MemoryCommand;

/* ---- output ---- */

static void print_note(const JsonValue *note)
{
    const JsonValue *author = client_member(note, "author");
    const char *client = client_string(author, "client"), *text = client_string(note, "text");
    const char *original = client_string(note, "duplicate_of");
    const time_t seconds = (time_t)(client_u64(note, "created_at") / 1000);
    char date[32] = "";
    struct tm local;
    if (localtime_r(&seconds, &local))
        strftime(date, sizeof date, "%Y-%m-%d %H:%M", &local);
    printf("%s  %s  %s%s%s%s%s\n", client_string(note, "id"), date, client, *client ? " on " : "",
           client_string(author, "node"), *original ? "  duplicate of " : "", original);
    if (!*text)
        text = "(this node has not received the text yet)";
    /* enr_request has escaped the line breaks. With an indent, no line can pass for a header. */
    for (const char *end; (end = strstr(text, "\\u{a}")); text = end + strlen("\\u{a}"))
        printf("    %.*s\n", (int)(end - text), text);
    printf("    %s\n", text);
}

static uint32_t print_notes(const JsonValue *response)
{
    const JsonValue *notes = client_array(response, "notes");
    for (uint32_t i = 0; i < notes->len; i++)
        print_note(&notes->items[i]);
    return notes->len;
}

static void print_list(const JsonValue *response)
{
    uint64_t shown = print_notes(response), total = client_u64(response, "total");
    if (!total)
        puts("This space has no notes.");
    else if (shown < total)
        printf("%" PRIu64 " of %" PRIu64 " notes; see --limit and --offset.\n", shown, total);
}

static void print_matches(const JsonValue *response)
{
    uint64_t unembedded = client_u64(response, "unembedded");
    if (!print_notes(response))
        puts("No note matches. The first argument names the space; see 'enr memory list'.");
    if (unembedded && *client_string(response, "model"))
        printf("%" PRIu64 " %s cannot be found by meaning yet.\n", unembedded,
               NODE_PLURAL(unembedded, "note"));
}

static void print_spaces(const JsonValue *response)
{
    const JsonValue *spaces = client_array(response, "spaces");
    if (spaces->len)
        printf("%7s  %10s  %s\n", "NOTES", "DUPLICATES", "SPACE");
    else
        puts("There are no notes. Add one with 'enr memory add SPACE TEXT'.");
    for (const JsonValue *space = spaces->items; space < spaces->items + spaces->len; space++)
        printf("%7s  %10s  %s\n", client_string(space, "notes"), client_string(space, "duplicates"),
               client_string(space, "name"));
}

static void print_id(const JsonValue *note)
{
    puts(client_string(note, "id"));
}

static void print_deletion(const JsonValue *response)
{
    (void)response;
    puts("Deleted the note. 'enr memory restore' can bring it back for 30 days; to erase it now,\n"
         "repeat the command with --purge.");
}

static void print_erasure(const JsonValue *response)
{
    (void)response;
    puts("Erased the note here. Each other node erases it when it receives the deletion.");
}

/* ---- requests ---- */

static void append_encoded(Out *path, const char *prefix, const char *value)
{
    if (!value)
        return;
    out_str(path, prefix);
    for (; *value; value++)
        out_printf(path, "%%%02X", (unsigned char)*value);
}

static const char *joined_words(const MemoryCommand *command)
{
    Out text = {.arena = command->arena};
    for (char **word = command->args + 1; *word; word++)
        out_printf(&text, "%s%s", word == command->args + 1 ? "" : " ", *word);
    return text.data ? text.data : "";
}

static int report(const MemoryCommand *command, int code, void (*print)(const JsonValue *))
{
    if (!code && !enr_print_json(&command->request))
        print(command->request.response.json);
    return code;
}

static int ask(MemoryCommand *command, const char *method, const char *id, const char *query,
               void (*print)(const JsonValue *))
{
    Out path = {.arena = command->arena};
    if (command->args[0] && strchr(command->args[0], '/'))
        return enr_error("'%s': the name of a space has no slash", command->args[0]);
    out_str(&path, "/v1/memory");
    append_encoded(&path, "/", command->args[0]);
    append_encoded(&path, "/", id);
    append_encoded(&path, "?limit=", command->limit ? command->limit : "10");
    append_encoded(&path, "&offset=", command->offset);
    append_encoded(&path, "&mode=", command->mode);
    append_encoded(&path, "&q=", query);
    if (command->flag)
        out_printf(&path, "&%s=true", command->flag);
    return report(command, enr_request(&command->request, method, path.data), print);
}

int enr_add_note(enr_Request *request, Arena *arena, const char *space, const char *text,
                 size_t len)
{
    Out path = {.arena = arena}, body = {.arena = arena};
    if (strchr(space, '/'))
        return enr_error("'%s': the name of a space has no slash", space);
    append_encoded(&path, "/v1/memory/", space);
    out_str(&body, "{\"text\":");
    out_json_string(&body, text, len);
    out_char(&body, '}');
    return enr_request_with_body(request, "POST", path.data, body.data, body.len);
}

static int add(MemoryCommand *command)
{
    char *input = NULL;
    const char *text = joined_words(command);
    size_t len = strlen(text);
    int error = strcmp(text, "-")
                    ? 0
                    : fs_read(command->arena, "-", ENR_MAX_NOTE_INPUT_BYTES, &input, &len);
    if (error)
        return enr_error("standard input: %s; a note has at most 16 KiB", strerror(-error));
    len -= input && len && input[len - 1] == '\n';
    int code = enr_add_note(&command->request, command->arena, command->args[0],
                            input ? input : text, len);
    if (!code && isatty(STDERR_FILENO)) /* a forgotten space would go unnoticed */
        fprintf(stderr, "Added a note to the space '%s'.\n", command->args[0]);
    return report(command, code, print_id);
}

static int search(MemoryCommand *command)
{
    return ask(command, "GET", NULL, joined_words(command), print_matches);
}

static int list(MemoryCommand *command)
{
    return ask(command, "GET", NULL, NULL, command->args[0] ? print_list : print_spaces);
}

static int get(MemoryCommand *command)
{
    return ask(command, "GET", command->args[1], NULL, print_note);
}

static int delete_note(MemoryCommand *command)
{
    return ask(command, "DELETE", command->args[1], NULL,
               command->flag ? print_erasure : print_deletion);
}

static int restore(MemoryCommand *command)
{
    command->flag = "restore";
    return ask(command, "POST", command->args[1], NULL, print_id);
}

static int export_notes(MemoryCommand *command)
{
    return enr_export_notes(&command->request, command->args[0]);
}

static int import_notes(MemoryCommand *command)
{
    return enr_import_notes(&command->request, command->args[0]);
}

/* ---- the command line ---- */

typedef struct Subcommand {
    enr_Syntax syntax;
    int (*run)(MemoryCommand *command);
} Subcommand;

static const Subcommand subcommands[] = {{{"add", 2, INT_MAX, ""}, add},
                                         {{"search", 2, INT_MAX, " mode limit "}, search},
                                         {{"list", 0, 1, " limit offset deleted "}, list},
                                         {{"get", 2, 2, ""}, get},
                                         {{"delete", 2, 2, " purge "}, delete_note},
                                         {{"restore", 2, 2, ""}, restore},
                                         {{"export", 1, 1, ""}, export_notes},
                                         {{"import", 1, 1, ""}, import_notes}};

int cmd_memory(int argc, char **argv)
{
    MemoryCommand command = {0};
    enr_Args *args = &command.request.args;
    if (!enr_parse_request(argc, argv, usage, 0, INT_MAX, &command.request))
        return args->code;
    int i = ENR_SUBCOMMAND(args, subcommands);
    if (i < 0 || !enr_read_config(args, &command.request.config))
        return ENR_EXIT_ERROR;
    command.args = args->words;
    command.mode = enr_option(args, "mode");
    command.limit = enr_option(args, "limit");
    command.offset = enr_option(args, "offset");
    command.flag = enr_option(args, "deleted") ? "deleted"
                   : enr_option(args, "purge") ? "purge"
                                               : NULL;
    if (!(command.arena = arena_new(0, NULL, NULL)))
        return enr_error("out of memory");
    int code = subcommands[i].run(&command);
    client_response_free(&command.request.response);
    arena_free(command.arena);
    return code;
}
