#include "enr/cli/access.h"

#include "enr/base/os/clock.h"
#include "util/out.h"

#include <keys/caveats.h>

#include <limits.h>
#include <sodium.h>

/* ---- options ---- */

typedef struct Caveat {
    AccessCommand *command;
    const enr_Option *option; /* most have the name of their caveat */
    bool is_valid;
} Caveat;

static void add_caveat(dol_Context *ctx, void *data)
{
    Caveat *caveat = data;
    AccessCommand *command = caveat->command;
    const char *name = caveat->option->name, *value = caveat->option->value;
    dol_Option_String text = {true,
                              dol_str(!strcmp(name, "cloud") ? "cloud = yes"
                                      : !strcmp(name, "no-cloud")
                                          ? "cloud = no"
                                          : arena_printf(command->arena, "%s = %s", name, value))};
    if (!strcmp(name, "until"))
        text = keys_caveats_expiry_caveat(ctx, dol_str(value), os_system_time_ms());
    if (!text.some) {
        enr_error("--until %s: expected a duration such as 30d (s, m, h, d or w), a date such as "
                  "2027-01-31, or a time in RFC 3339",
                  value);
        return;
    }
    dol_Result_keys_caveats_Caveat_String parsed = keys_caveats_parse_caveat(ctx, text.value);
    if (!parsed.ok) {
        enr_error("%.*s", (int)parsed.as.error.len, parsed.as.error.data);
        return;
    }
    command->caveats[command->caveat_count++] = text.value;
    caveat->is_valid = true;
}

static bool read_caveats(AccessCommand *command)
{
    static const char names[] =
        " models machines only spaces spirits partners tiers tokens-per-day "
        "credits-per-day until cloud no-cloud ";
    const enr_Args *args = &command->request.args;
    for (const enr_Option *o = args->options; o < args->options + args->option_count; o++) {
        Caveat caveat = {command, o, false};
        if (!strstr(names, arena_printf(command->arena, " %s ", o->name)))
            continue;
        for (const enr_Option *earlier = args->options; earlier < o; earlier++)
            if (!strcmp(earlier->name, o->name))
                return !enr_error("--%s is given twice; separate several values with commas",
                                  o->name);
        dol_call(command->memory, NULL, add_caveat, &caveat);
        if (!caveat.is_valid)
            return false;
    }
    return true;
}

static dol_Option_String optional(const char *text)
{
    return (dol_Option_String){text != NULL, dol_str(text ? text : "")};
}

static void read_other_options(AccessCommand *command)
{
    const enr_Args *args = &command->request.args;
    bool lends = enr_option(args, "lending"), borrows = enr_option(args, "borrowing");
    command->args = args->words;
    command->name = optional(enr_option(args, "name"));
    command->tier = optional(enr_option(args, "tier"));
    command->crosses_tier = enr_option(args, "cross-tier");
    command->with_blocks = enr_option(args, "blocks") || enr_option(args, "accept-blocks");
    command->is_own = enr_option(args, "own");
    command->direction = lends && borrows ? "" : lends ? "lends" : borrows ? "borrows" : NULL;
    command->token_file = enr_option(args, "token-file");
}

static int run(AccessCommand *command, int argc, char **argv, const char *usage,
               const AccessSubcommand *subcommands, size_t count)
{
    const enr_Syntax *first = &subcommands->syntax;
    enr_Args *args = &command->request.args;
    if (!enr_are_utf8(argc, argv))
        return ENR_EXIT_ERROR;
    if (!enr_parse_request(argc, argv, usage, first->name ? 0 : first->min_words,
                           first->name ? INT_MAX : first->max_words, &command->request))
        return args->code;
    int i = first->name ? enr_subcommand(args, first, count, sizeof *subcommands) : 0;
    if (i < 0 || !read_caveats(command))
        return ENR_EXIT_ERROR;
    read_other_options(command);
    return subcommands[i].run(command);
}

int access_run(int argc, char **argv, const char *usage, const AccessSubcommand *subcommands,
               size_t count)
{
    AccessCommand command = {.arena = arena_new(0, NULL, NULL)};
    if (!command.arena || sodium_init() < 0)
        return enr_error("out of memory");
    command.memory = core_new_memory();
    int code = run(&command, argc, argv, usage, subcommands, count);
    enr_end(&command.request);
    dol_context_free(command.memory);
    arena_free(command.arena);
    return code;
}

/* ---- requests ---- */

static int send_request(AccessCommand *command, const char *method, const char *path,
                        const node_Bytes *body, const dol_Type *type, AccessPrinter *print)
{
    enr_Request *request = &command->request;
    if (!enr_read_config(&command->request.args, &request->config))
        return ENR_EXIT_ERROR;
    int code = enr_request_with_body(request, method, path, body->data, body->len);
    void *response = type ? arena_alloc(command->arena, type->size) : NULL;
    if (!code && print && !enr_print_json(request) &&
        (!type || !(code = enr_decode(request, type, response))))
        print(command, response);
    return code;
}

int access_ask(AccessCommand *command, const char *method, const char *path, const dol_Type *type,
               AccessPrinter *print)
{
    return send_request(command, method, path, &(node_Bytes){0}, type, print);
}

int access_post(AccessCommand *command, const char *path, const dol_Type *body_type,
                const void *body, const dol_Type *type, AccessPrinter *print)
{
    node_Bytes json = {0};
    int code = core_append_json(command->memory, body_type, body, &json)
                   ? send_request(command, "POST", path, &json, type, print)
                   : enr_error("out of memory");
    node_bytes_free(&json);
    return code;
}

int access_get(AccessCommand *command, const char *path, const dol_Type *type, void *value)
{
    int code = access_ask(command, "GET", path, NULL, NULL);
    return code ? code : enr_decode(&command->request, type, value);
}

const char *access_show_caveats(Arena *arena, dol_List_String caveats)
{
    Out line = {.arena = arena};
    ENR_EACH (dol_String, one, caveats) {
        bool is_empty = one->len && one->data[one->len - 1] == '=';
        if (enr_is(*one, "models ="))
            out_printf(&line, "; no models");
        else if (enr_is(*one, "machines =") || !(is_empty || enr_is(*one, "cloud = no")))
            out_printf(&line, "; %.*s", ENR_TEXT(*one));
    }
    return line.len ? line.data + strlen("; ") : "all models of this network";
}
