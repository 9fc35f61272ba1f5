/* enr spirit: the command line, and the subcommands that talk to a node. */
#include "enr/cli/spirit.h"

#include <limits.h>

static const char usage[] =
    "usage: enr spirit new NAME [--language dol|c]\n"
    "       enr spirit build [DIRECTORY] [--output FILE]\n"
    "       enr spirit run PATH [INPUT]... [--entry NAME] [--allow-host URL]\n"
    "       enr spirit run NAME [INPUT]... [--on NODE] [--budget N]\n"
    "       enr spirit inspect PATH|NAME\n"
    "       enr spirit deploy [PATH] [--author KEY]\n"
    "       enr spirit list\n"
    "       enr spirit logs NAME\n"
    "       enr spirit remove NAME\n"
    "\n"
    "A Spirit is a sandboxed WebAssembly program that the network runs and meters. NAME is a\n"
    "deployed Spirit. PATH is a directory with a spirit.toml, such as ./hello, or a .spirit\n"
    "package. 'run' starts a PATH, or a bare .wasm file, on a temporary network of one node.\n"
    "Put -- before an INPUT that starts with a dash.\n"
    "\n"
    "options:\n"
    "      --language L      the language of the new Spirit (default: dol)\n"
    "  -o, --output FILE     the package (default: DIRECTORY/NAME.spirit)\n"
    "      --key FILE        the author's key (default: ~/.config/enr/author.key)\n"
    "      --author KEY      accept a package that the key with this fingerprint has signed\n"
    "  -i, --input FILE      read the input from FILE, or with - from standard input\n"
    "      --entry NAME      the exported function to call\n"
    "      --allow-host URL  let the trial reach a host, also at a local address\n"
    "      --on NODE         execute the run on this member\n"
    "      --budget N        spend at most N credits, also on another member's Spirit\n"
    "  -c, --config FILE     configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json            print the result as JSON\n"
    "  -h, --help            show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if a run has failed, 2 on any other error, 3 if the node has\n"
    "not responded.\n";

enum { RUN_TIMEOUT_S = 1000, MAX_NESTING = 16 };

/* ---- requests ---- */

static bool connect_to_node(SpiritCommand *command)
{
    return enr_read_config(&command->request.args, &command->request.config);
}

/* Parses the body again, because enr_request has escaped the line breaks in logs and outputs. */
static void show(SpiritCommand *command, const char *json, void (*print)(const JsonValue *))
{
    JsonError error;
    if (command->request.json)
        fputs(json, stdout);
    else
        print(json_parse(command->arena, json, strlen(json), MAX_NESTING, &error));
}

static int ask(SpiritCommand *command, const char *method, const char *route,
               void (*print)(const JsonValue *))
{
    const char *path = arena_printf(command->arena, "%s?%s", route,
                                    enr_parameter(command->arena, "name", command->target));
    int code =
        connect_to_node(command) ? enr_request(&command->request, method, path) : ENR_EXIT_ERROR;
    if (!code)
        show(command, command->request.response.body, print);
    return code;
}

int spirit_upload(SpiritCommand *command, const sandbox_Package *package, const char *author)
{
    const char *path = arena_printf(command->arena, "/v1/spirits/deploy?%s",
                                    enr_parameter(command->arena, "author", author));
    return enr_request_with_body(&command->request, "POST", path, package->bytes.data,
                                 package->bytes.len);
}

int spirit_run_deployed(SpiritCommand *command, const char *name)
{
    enr_Request *request = &command->request;
    Out input = {.arena = command->arena};
    for (char **word = command->words; *word; word++)
        out_printf(&input, "%s%s", word == command->words ? "" : " ", *word);
    int error = command->input ? fs_read(command->arena, command->input, SANDBOX_MAX_DATA_BYTES,
                                         &input.data, &input.len)
                               : 0;
    if (error)
        return enr_error("%s: %s", command->input, strerror(-error));
    const char *path = arena_printf(command->arena, "/v1/spirits/run?%s%s%s",
                                    enr_parameter(command->arena, "name", name),
                                    enr_parameter(command->arena, "node", command->node),
                                    enr_parameter(command->arena, "budget", command->budget));
    client_response_free(&request->response);
    request->response = client_send(&(client_Request){.directory = request->config.directory,
                                                      .method = "POST",
                                                      .path = path,
                                                      .body = input.data,
                                                      .body_len = input.len,
                                                      .timeout_s = RUN_TIMEOUT_S});
    int code = enr_check_response(request, true);
    if (code)
        return code;
    show(command, request->response.body, spirit_print_result);
    return spirit_has_succeeded(request->response.json) ? ENR_EXIT_OK : ENR_EXIT_VIOLATION;
}

/* ---- subcommands ---- */

/* A name has neither character, except in its node. */
static bool is_path(const char *target)
{
    return strchr(target, '/') || memchr(target, '.', strcspn(target, "@"));
}

static int build(SpiritCommand *command)
{
    sandbox_Package *package = spirit_build(command);
    int code = package ? ENR_EXIT_OK : ENR_EXIT_ERROR;
    sandbox_release_package(package);
    return code;
}

static int run(SpiritCommand *command)
{
    if (command->input && *command->words)
        return enr_error("give the input either as arguments or with --input");
    if (is_path(command->target))
        return command->node ? enr_error("--on needs a deployed Spirit")
                             : spirit_run_on_trial(command);
    if (command->entry || command->host_count)
        return enr_error("a deployed Spirit has the entry and the hosts of its manifest");
    int code =
        connect_to_node(command) ? spirit_run_deployed(command, command->target) : ENR_EXIT_ERROR;
    const JsonValue *error = client_member(command->request.response.json, "error");
    if (fs_is_dir(command->target) && (!command->request.response.sent ||
                                       !strcmp(client_string(error, "code"), "unknown_spirit")))
        enr_error("to try the directory, use 'enr spirit run ./%s'", command->target);
    return code;
}

static int inspect(SpiritCommand *command)
{
    node_Bytes json = {0};
    if (!is_path(command->target))
        return ask(command, "GET", "/v1/spirits/package", spirit_print_package);
    sandbox_Package *package = spirit_open(command);
    if (!package)
        return ENR_EXIT_ERROR;
    const spirits_status_PackageInfo info = sandbox_describe_package(package);
    core_append_json(command->memory, &spirits_status_PackageInfo_type, &info, &json);
    node_bytes_append(&json, "\n", sizeof "\n");
    show(command, (char *)json.data, spirit_print_package);
    node_bytes_free(&json);
    sandbox_release_package(package);
    return ENR_EXIT_OK;
}

static void print_deployment(const spirits_manifest_Manifest *manifest)
{
    int len = (int)manifest->name.len;
    printf("Deployed %.*s %.*s.\n", len, manifest->name.data, (int)manifest->version.len,
           manifest->version.data);
    if (manifest->triggers.http)
        printf("The gateway serves it at /spirits/%.*s.\n", len, manifest->name.data);
    if (manifest->triggers.schedule.len)
        puts("'enr spirit list' shows its next run.");
    if (manifest->triggers.filter.len)
        puts("It filters the requests of this node only. Other nodes list it in gateway.filters.");
}

int spirit_deploy(SpiritCommand *command, const sandbox_Package *package)
{
    node_Identity own = {0};
    const char *author = command->author;
    if (!author && spirit_read_key(command, false, &own) && !strcmp(own.id, package->author))
        author = package->author;
    node_identity_end(&own);
    return spirit_upload(command, package, author);
}

static int deploy(SpiritCommand *command)
{
    sandbox_Package *package = connect_to_node(command) ? spirit_open(command) : NULL;
    if (!package)
        return ENR_EXIT_ERROR;
    int code = spirit_deploy(command, package);
    if (!code && !enr_print_json(&command->request))
        print_deployment(&package->statement.manifest);
    sandbox_release_package(package);
    return code;
}

static int list(SpiritCommand *command)
{
    return ask(command, "GET", "/v1/spirits", spirit_print_list);
}

static int logs(SpiritCommand *command)
{
    return ask(command, "GET", "/v1/spirits/runs", spirit_print_runs);
}

static void print_removal(const JsonValue *remaining)
{
    (void)remaining;
    puts("Removed the Spirit and its store.");
}

static int remove_spirit(SpiritCommand *command)
{
    return ask(command, "POST", "/v1/spirits/remove", print_removal);
}

/* ---- the command line ---- */

typedef struct Subcommand {
    enr_Syntax syntax;
    int (*run)(SpiritCommand *command);
} Subcommand;

static const Subcommand subcommands[] = {
    {{"new", 1, 1, " language "}, spirit_new},
    {{"build", 0, 1, " output key "}, build},
    {{"run", 1, INT_MAX, " key input entry allow-host on budget "}, run},
    {{"inspect", 1, 1, " key "}, inspect},
    {{"deploy", 0, 1, " key author "}, deploy},
    {{"list", 0, 0, ""}, list},
    {{"logs", 1, 1, ""}, logs},
    {{"remove", 1, 1, ""}, remove_spirit}};

static bool read_options(SpiritCommand *command)
{
    const enr_Args *args = &command->request.args;
    command->language = enr_option(args, "language");
    command->output = enr_option(args, "output");
    command->key = enr_option(args, "key");
    command->author = enr_option(args, "author");
    command->input = enr_option(args, "input");
    command->entry = enr_option(args, "entry");
    command->node = enr_option(args, "on");
    command->budget = enr_option(args, "budget");
    for (size_t i = 0; i < args->option_count; i++) {
        if (strcmp(args->options[i].name, "allow-host") != 0)
            continue;
        if (command->host_count == SPIRIT_MAX_HOSTS)
            return !enr_error("--allow-host may be given %d times", SPIRIT_MAX_HOSTS);
        command->hosts[command->host_count++] = dol_str(args->options[i].value);
    }
    return true;
}

int cmd_spirit(int argc, char **argv)
{
    SpiritCommand command = {0};
    enr_Args *args = &command.request.args;
    if (!enr_parse_request(argc, argv, usage, 0, INT_MAX, &command.request))
        return args->code;
    int i = ENR_SUBCOMMAND(args, subcommands);
    if (i < 0 || !read_options(&command))
        return ENR_EXIT_ERROR;
    if (sodium_init() < 0 || !(command.arena = arena_new(0, NULL, NULL)))
        return enr_error("out of memory");
    command.memory = core_new_memory();
    command.words = args->words;
    command.target = args->count ? *command.words++ : subcommands[i].syntax.max_words ? "." : NULL;
    int code = subcommands[i].run(&command);
    client_response_free(&command.request.response);
    dol_context_free(command.memory);
    arena_free(command.arena);
    return code;
}
