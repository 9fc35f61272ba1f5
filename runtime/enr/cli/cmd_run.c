/* enr run: declares one model, waits until the fleet runs it, and chats with it. */
#include "enr/cli/apply.h"
#include "enr/cli/chat.h"
#include "enr/cli/cli.h"

#include <ctype.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr run MODEL [PROMPT]... [OPTION]...\n"
    "       enr run --stop NAME\n"
    "\n"
    "Fetches a model, has the fleet place and start it, and chats with it. MODEL is a GGUF file:\n"
    "a path, a URL, hf:OWNER/REPO/FILE, ollama:NAME or a name from 'enr file list'. It can also\n"
    "be a model that the network already has. The model keeps running until 'enr run --stop'.\n"
    "\n"
    "Without a PROMPT, a terminal gets a conversation, and other input is read as one prompt. If\n"
    "the gateway needs an API key, set ENR_API_KEY.\n"
    "\n"
    "options:\n"
    "  -n, --name NAME     the model's name for clients (default: the file's, without .gguf)\n"
    "      --context N     the context length in tokens (default: the model's, up to 4096)\n"
    "  -d, --detach        exit once the model is ready\n"
    "      --stop          stop a model that 'enr run' has started; its file is kept\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print each answer as a JSON message\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if the model does not start or gives no answer, 2 on a usage or\n"
    "system error.\n";

enum {
    POLL_INTERVAL_MS = 300,
    /* An obstacle may pass, as when a node has only just started. */
    OBSTACLE_TIMEOUT_MS = 15000,
    MANAGER_NAME_CHARS = 20
};

typedef struct Run {
    enr_Request request;
    Arena *arena;
    const char *model, *name;
    uint64_t context;
    bool json, detaches, stops;
    const char *url; /* of the gateway; empty if it serves no clients */
} Run;

/* ---- the declaration ---- */

static const char *default_name(Arena *arena, const char *source)
{
    const char *slash = strrchr(source, '/');
    if (!strncmp(source, "ollama:", strlen("ollama:")))
        return source + strlen("ollama:");
    char *name = arena_printf(arena, "%s", slash ? slash + 1 : source);
    name[strcspn(name, "?#")] = 0;
    size_t len = strlen(name), suffix = strlen(".gguf");
    if (len > suffix && !strcmp(name + len - suffix, ".gguf"))
        name[len - suffix] = 0;
    return name;
}

/* Each model has its own manager, so that it leaves all other declarations alone. The hash keeps
   the managers of similar names apart. */
static const char *manager_of(const Run *run)
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    char *manager = arena_printf(run->arena, "run-%.*s", MANAGER_NAME_CHARS, run->name);
    for (char *c = manager; *c; c++)
        *c = isalnum((unsigned char)*c) ? (char)tolower((unsigned char)*c) : '-';
    crypto_hash_sha256(hash, (const uint8_t *)run->name, strlen(run->name));
    return arena_printf(run->arena, "%s-%02x%02x%02x", manager, hash[0], hash[1], hash[2]);
}

static int apply(Run *run)
{
    Out json = {.arena = run->arena};
    node_Bytes result = {0};
    out_str(&json, "{\"models\":[");
    if (!run->stops) {
        out_str(&json, "{\"name\":");
        out_json_string(&json, run->name, strlen(run->name));
        out_str(&json, ",\"file\":");
        out_json_string(&json, run->model, strlen(run->model));
        out_printf(&json, ",\"context\":%" PRIu64 "}", run->context);
    }
    out_str(&json, "]}");
    const enr_ApplyOptions options = {
        .manager = manager_of(run), .path = run->model, .json = dol_str(json.data)};
    int code = enr_apply(&run->request, &options, &result);
    node_bytes_free(&result);
    return code;
}

/* Stores the model's entry of GET /v1/fleet, or NULL. It is valid until the next request. */
static int look_up(Run *run, const char *name, const JsonValue **model)
{
    int code = enr_request(&run->request, "GET", "/v1/fleet");
    *model = client_find(client_array(run->request.response.json, "models"), "name", name);
    return code;
}

static int stop(Run *run)
{
    const JsonValue *model;
    int code = look_up(run, run->name, &model);
    if (code)
        return code;
    if (!model)
        return enr_error("the fleet has no model %s; see 'enr fleet'", run->name);
    if (strcmp(client_string(model, "manager"), manager_of(run)) != 0)
        return enr_error("the manager %s declares %s; remove it there, and use 'enr apply'",
                         client_string(model, "manager"), run->name);
    if (!(code = apply(run)))
        fprintf(stderr, "The fleet is stopping %s.\n", run->name);
    return code;
}

/* ---- starting ---- */

static void print_placement(const Run *run, const JsonValue *model)
{
    const JsonValue *shards =
        client_array(client_find(client_array(model, "placements"), "state", "ready"), "shards");
    fprintf(stderr, "%s is ready", run->name);
    for (uint32_t i = 0; i < shards->len; i++)
        fprintf(stderr, "%s%s layers on %s", i ? ", " : ": ",
                client_string(&shards->items[i], "layers"),
                client_string(&shards->items[i], "node"));
    fputs(".\n", stderr);
}

static int await_model(Run *run)
{
    const char *shown = "";
    for (int64_t deadline_ms = client_now_ms() + OBSTACLE_TIMEOUT_MS;;
         usleep(POLL_INTERVAL_MS * 1000)) {
        const JsonValue *model;
        int code = look_up(run, run->name, &model);
        if (code)
            return code;
        if (client_is_true(model, "ready") ||
            client_find(client_array(model, "placements"), "state", "ready")) {
            print_placement(run, model);
            return ENR_EXIT_OK;
        }
        const char *reason = client_string(model, "reason");
        const char *message = model ? client_string(model, "message") : "it is not declared";
        if (!strcmp(reason, "Starting") || !strcmp(reason, "Pending"))
            deadline_ms = client_now_ms() + OBSTACLE_TIMEOUT_MS;
        if (client_now_ms() > deadline_ms) {
            enr_error("%s does not start: %s. The fleet keeps trying until 'enr run --stop %s'.",
                      run->name, message, run->name);
            return ENR_EXIT_VIOLATION;
        }
        if (strcmp(message, shown) != 0)
            fprintf(stderr, "%s: %s\n", run->name, shown = arena_printf(run->arena, "%s", message));
    }
}

/* A MODEL that is the name of a declared model or of a provider's model needs no declaration. */
static int start(Run *run)
{
    const JsonValue *declared;
    int code = enr_request(&run->request, "GET", "/v1/status");
    if (code)
        return code;
    const JsonValue *gateway = client_member(run->request.response.json, "gateway");
    bool is_served = client_find(client_array(gateway, "models"), "name", run->model);
    run->url = arena_printf(run->arena, "%s", client_string(gateway, "url"));
    if ((code = look_up(run, run->model, &declared)))
        return code;
    if (!declared && !is_served)
        return (code = apply(run)) ? code : await_model(run);
    if (run->context || strcmp(run->name, default_name(run->arena, run->model)) != 0)
        return enr_error("the model %s exists; to use --name or --context, name its file instead",
                         run->model);
    run->name = run->model;
    return declared ? await_model(run) : ENR_EXIT_OK;
}

/* ---- chatting ---- */

static int converse(enr_Chat *chat)
{
    char *line = NULL;
    size_t size = 0;
    fputs("Type a message. Ctrl-D ends the conversation, and /clear forgets it.\n", stderr);
    while (fputs(">>> ", stderr), getline(&line, &size, stdin) >= 0) {
        line[strcspn(line, "\n")] = 0;
        if (!strcmp(line, "/clear"))
            chat->messages.len = 0;
        else if (*line)
            enr_chat_ask(chat, line);
    }
    fputc('\n', stderr);
    free(line);
    return ENR_EXIT_OK;
}

static int ask_once(const Run *run, enr_Chat *chat, char **words)
{
    Out prompt = {.arena = run->arena};
    for (int c; !*words && (c = getchar()) != EOF;)
        out_char(&prompt, (char)c);
    for (char **word = words; *word; word++)
        out_printf(&prompt, "%s%s", word == words ? "" : " ", *word);
    return prompt.len ? enr_chat_ask(chat, prompt.data)
                      : enr_error("the prompt is empty; to only start the model, use --detach");
}

static int talk(const Run *run, char **words)
{
    enr_Chat chat = {
        .url = run->url, .model = run->name, .key = getenv("ENR_API_KEY"), .json = run->json};
    if (!*run->url)
        return enr_error("this node's gateway serves no clients; see gateway.address");
    int code = !*words && isatty(STDIN_FILENO) ? converse(&chat) : ask_once(run, &chat, words);
    out_free(&chat.messages);
    return code;
}

/* ---- the command line ---- */

/* Returns an exit status, or -1 after printing the help. */
static int parse_options(int argc, char **argv, Run *run)
{
    enum { CONTEXT = 256, STOP };
    static const struct option names[] = {
        {"name", required_argument, NULL, 'n'},   {"context", required_argument, NULL, CONTEXT},
        {"detach", no_argument, NULL, 'd'},       {"stop", no_argument, NULL, STOP},
        {"config", required_argument, NULL, 'c'}, {"json", no_argument, NULL, 'j'},
        {"help", no_argument, NULL, 'h'},         {NULL, 0, NULL, 0}};
    char path[NODE_PATH];
    enr_default_config(path);
    for (int c; (c = getopt_long(argc, argv, "n:dc:jh", names, NULL)) != -1;)
        switch (c) {
        case 'n': run->name = optarg; break;
        case CONTEXT:
            if (!enr_read_number(optarg, UINT32_MAX, &run->context))
                return enr_error("invalid --context '%s': expected a number of tokens", optarg);
            break;
        case 'd': run->detaches = true; break;
        case STOP: run->stops = true; break;
        case 'c': snprintf(path, sizeof path, "%s", optarg); break;
        case 'j': run->json = true; break;
        case 'h': fputs(usage, stdout); return -1;
        default: return ENR_EXIT_ERROR;
        }
    if (optind == argc)
        return enr_error("name a model; see 'enr run --help'");
    run->model = argv[optind++];
    if (optind < argc && (run->detaches || run->stops))
        return enr_error("--detach and --stop take no prompt");
    if (!run->name)
        run->name = run->stops ? run->model : default_name(run->arena, run->model);
    return node_read_config(path, &run->request.config) ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

int cmd_run(int argc, char **argv)
{
    Run run = {.arena = arena_new(0, NULL, NULL)};
    int code = parse_options(argc, argv, &run);
    if (!code)
        code = run.stops ? stop(&run) : start(&run);
    if (!code && !run.stops && !run.detaches)
        code = talk(&run, argv + optind);
    client_response_free(&run.request.response);
    arena_free(run.arena);
    return code == -1 ? ENR_EXIT_OK : code;
}
