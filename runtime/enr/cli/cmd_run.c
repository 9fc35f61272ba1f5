/* enr run: declares one model, waits until the fleet runs it, and chats with it. */
#include "enr/cli/apply.h"
#include "enr/cli/chat.h"
#include "enr/cli/cli.h"

#include "enr/cli/model_files.h"
#include "enr/core/json.h"
#include "util/spelling.h"

#include <fleet/hub.h>
#include <fleet/manifest.h>

#include <ctype.h>
#include <limits.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr run MODEL [PROMPT]... [OPTION]...\n"
    "       enr run --stop NAME\n"
    "\n"
    "Fetches a model, has the fleet place and start it, and chats with it. MODEL is one of:\n"
    "\n"
    "  OWNER/REPO[:Q4_K_M]   a repository of GGUF files on Hugging Face, also as hf.co/...\n"
    "  a path or a URL       a GGUF file, or any part of one that llama-gguf-split has cut\n"
    "  llama3.2              a model or a file that the network has; otherwise Ollama pulls it\n"
    "  ollama:llama3.2       the weights in this machine's Ollama, to be run by llama.cpp\n"
    "\n"
    "The model is unloaded when it is idle, and loaded again for the next request. Piped input is\n"
    "appended to the PROMPT. Without either, you get a conversation. If the gateway needs an API\n"
    "key, set ENR_API_KEY.\n"
    "\n"
    "options:\n"
    "  -n, --name NAME     the model's name for clients (default: MODEL, or the name of its file)\n"
    "      --context N     the context length in tokens (default: the model's, up to 4096)\n"
    "      --projector F   the file of a vision projector (default: that of the repository)\n"
    "      --option K=V    an option of llama-server, such as temp=0.2; can be repeated\n"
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
    dol_Context *memory;
    const char *model, *name, *projector;
    dol_List_String options;
    uint64_t context;
    bool json, detaches, stops;
    const char *url; /* of the gateway; empty if it serves no clients */
} Run;

/* ---- the declaration ---- */

static const char *default_name(const Run *run)
{
    dol_String name = dol_str(run->model);
    const char *slash = strrchr(run->model, '/'); /* a relative path can look like OWNER/REPO */
    fleet_hub_default_name_try(
        run->memory, slash && access(run->model, F_OK) == 0 ? dol_str(slash + 1) : name, &name);
    return arena_printf(run->arena, "%.*s", (int)name.len, name.data);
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
    const fleet_manifest_RunEntry entry = {.name = dol_str(run->name),
                                           .file = dol_str(run->model),
                                           .projector = dol_str(run->projector),
                                           .context = (uint32_t)run->context};
    fleet_manifest_RunManifest manifest = {0};
    node_Bytes json = {0}, result = {0};
    if ((!run->stops &&
         !fleet_manifest_run_manifest_try(run->memory, &entry, run->options, &manifest)) ||
        !core_append_json(run->memory, &fleet_manifest_RunManifest_type, &manifest, &json))
        return enr_error("the arguments are not valid UTF-8");
    const enr_ApplyOptions options = {.manager = manager_of(run),
                                      .path = run->model,
                                      .json = {(char *)json.data, json.len},
                                      .must_fit = true};
    int code = enr_apply(&run->request, &options, &result);
    node_bytes_free(&json);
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
        return enr_error("the fleet has no model %s; see 'enr status fleet'", run->name);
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
        fprintf(stderr, "%s%s (%s)", i ? ", " : " on ", client_string(&shards->items[i], "node"),
                client_string(&shards->items[i], "devices"));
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
        const char *reason = client_string(model, "reason");
        if (!strcmp(reason, "Ready") ||
            (strcmp(reason, "Starting") != 0 &&
             client_find(client_array(model, "placements"), "state", "ready"))) {
            print_placement(run, model);
            return ENR_EXIT_OK;
        }
        const char *message = model ? client_string(model, "message") : "it is not declared";
        if (!strcmp(reason, "Idle"))
            message = "waiting for its turn";
        if (!strcmp(reason, "Starting") || !strcmp(reason, "Pending") || !strcmp(reason, "Idle"))
            deadline_ms = client_now_ms() + OBSTACLE_TIMEOUT_MS;
        if (client_now_ms() > deadline_ms) {
            enr_error("%s does not start: %s. The fleet keeps trying until 'enr run --stop %s'.",
                      run->name, message, run->name);
            return ENR_EXIT_VIOLATION;
        }
        if (strcmp(message, shown) != 0)
            fprintf(stderr, "%s: %s\n", run->name, shown = arena_printf(run->arena, "%s", message));
        enr_want_model(&run->request.config, run->name);
    }
}

static bool has_settings(const Run *run)
{
    return run->context || *run->projector || run->options.len ||
           strcmp(run->name, default_name(run)) != 0;
}

static int is_served(Run *run, bool *result)
{
    int code = enr_request(&run->request, "GET", "/v1/status");
    const JsonValue *gateway = client_member(run->request.response.json, "gateway");
    const JsonValue *models = client_array(gateway, "models");
    size_t len = strlen(run->model), suffix = strlen(":latest");
    len -= len > suffix && !strcmp(run->model + len - suffix, ":latest") ? suffix : 0;
    *result = client_find(models, "name", arena_printf(run->arena, "%.*s", (int)len, run->model));
    run->url = arena_printf(run->arena, "%s", client_string(gateway, "url"));
    return code;
}

static void suggest_model(Run *run)
{
    if (enr_request(&run->request, "GET", "/v1/status"))
        return;
    const JsonValue *gateway = client_member(run->request.response.json, "gateway");
    const JsonValue *models = client_array(gateway, "models");
    const char **names = ARENA_ARRAY(run->arena, const char *, models->len + 1);
    for (uint32_t i = 0; i < models->len; i++)
        names[i] = client_string(&models->items[i], "name");
    const char *near = did_you_mean(run->model, names, models->len);
    if (near)
        enr_error("did you mean the model %s?", near);
}

static int pull(Run *run)
{
    bool is_listed = false;
    if (has_settings(run))
        return enr_error(
            "the options apply only to GGUF files, and %s is none; see 'enr run --help'",
            run->model);
    int code = enr_pull(run->url, getenv("ENR_API_KEY"), run->model);
    if (code)
        suggest_model(run);
    for (int64_t end = client_now_ms() + OBSTACLE_TIMEOUT_MS;
         !code && !(code = is_served(run, &is_listed)) && !is_listed;
         usleep(POLL_INTERVAL_MS * 1000))
        if (client_now_ms() > end)
            return enr_error("Ollama has pulled %s, but no provider lists it; see 'enr models'",
                             run->model);
    run->name = run->model;
    return code;
}

static int fetch(Run *run)
{
    int code = enr_request(&run->request, "GET", "/v1/files");
    bool is_file =
        enr_is_file_source(run->model) || strchr(run->model, '/') || strstr(run->model, ".gguf") ||
        !strncmp(run->model, "sha256:", strlen("sha256:")) ||
        client_find(client_array(run->request.response.json, "files"), "name", run->model);
    if (code || !is_file)
        return code ? code : pull(run);
    return (code = apply(run)) ? code : await_model(run);
}

/* A MODEL that is the name of a declared model or of a provider's model needs no declaration. */
static int start(Run *run)
{
    const JsonValue *declared;
    bool is_listed;
    int code;
    if ((code = is_served(run, &is_listed)) || (code = look_up(run, run->model, &declared)))
        return code;
    if ((!declared && !is_listed) ||
        (has_settings(run) && enr_is_remote_model(run->memory, run->model)))
        return fetch(run);
    if (has_settings(run))
        return enr_error("the model %s exists; to change its settings, name its file instead",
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
    struct stat input;
    for (char **word = words; *word; word++)
        out_printf(&prompt, "%s%s", word == words ? "" : " ", *word);
    /* A terminal or a socket, as under ssh, may never end. */
    bool is_piped =
        fstat(STDIN_FILENO, &input) == 0 && (S_ISFIFO(input.st_mode) || S_ISREG(input.st_mode));
    size_t typed = prompt.len;
    for (int c; (is_piped || !*words) && (c = getchar()) != EOF; out_char(&prompt, (char)c)) {
        if (!c)
            return enr_error("the input is not text");
        if (typed && prompt.len == typed)
            out_str(&prompt, "\n\n");
    }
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

static int add_option(Run *run, const char *text)
{
    const char *key = text + strspn(text, "-"), *equals = strchr(key, '=');
    dol_String why = dol_str("expected KEY=VALUE, as in temp=0.2");
    if (equals)
        fleet_model_objection_to_try(run->memory, (dol_String){key, (size_t)(equals - key)},
                                     dol_str(equals + 1), &why);
    run->options.data[run->options.len++] = dol_str(key);
    return why.len ? enr_error("invalid --option '%s': %.*s", text, (int)why.len, why.data)
                   : ENR_EXIT_OK;
}

/* Returns an exit status, or -1 after printing the help. */
static int read_options(Run *run)
{
    const enr_Args *args = &run->request.args;
    run->model = *args->words;
    run->projector = enr_option_or(args, "projector", "");
    run->detaches = enr_option(args, "detach");
    run->stops = enr_option(args, "stop");
    run->json = enr_option(args, "json");
    if (!enr_number_option(args, "context", 0, UINT32_MAX, &run->context))
        return ENR_EXIT_ERROR;
    for (const enr_Option *o = args->options; o < args->options + args->option_count; o++)
        if (!strcmp(o->name, "option") && add_option(run, o->value))
            return ENR_EXIT_ERROR;
    if (args->count > 1 && (run->detaches || run->stops))
        return enr_error("--detach and --stop take no prompt");
    if (!(run->name = enr_option(args, "name")))
        run->name = run->stops ? run->model : default_name(run);
    return enr_read_config(args, &run->request.config) ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

int cmd_run(int argc, char **argv)
{
    Run run = {0};
    if (!enr_parse(argc, argv, usage, 1, INT_MAX, &run.request.args))
        return run.request.args.code;
    run.arena = arena_new(0, NULL, NULL);
    run.memory = core_new_memory();
    run.options.data = ARENA_ARRAY(run.arena, dol_String, argc);
    int code = read_options(&run);
    if (!code)
        code = run.stops ? stop(&run) : start(&run);
    if (!code && !run.stops && !run.detaches)
        code = talk(&run, run.request.args.words + 1);
    client_response_free(&run.request.response);
    dol_context_free(run.memory);
    arena_free(run.arena);
    return code;
}
