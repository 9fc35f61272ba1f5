/* enr apply and enr status fleet: declare the desired state, and show how far it is reached. */
#include "enr/cli/apply.h"

#include "enr/cli/cli.h"
#include "util/out.h"

#include <inttypes.h>

#define COMMON_OPTIONS                                                                \
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n" \
    "  -j, --json          print the result as JSON\n"                                \
    "  -h, --help          show this help\n"

static const char apply_usage[] =
    "usage: enr apply FILE [OPTION]...\n"
    "\n"
    "Declares what the network should run. FILE is TOML, or JSON if its name ends in .json or is\n"
    "-. It replaces all that the same manager has declared, so what it omits is removed. Applying\n"
    "it again changes nothing. Run the command on an admin. It does not wait for the models to\n"
    "start; 'enr status fleet' shows them.\n"
    "\n"
    "  [[models]]    name, file, replicas, standby, context, embeddings, max_latency_ms,\n"
    "                keep_alive, projector, options\n"
    "  [[services]]  name, replicas\n"
    "  [[keys]]      name, and the limits of 'enr key add', such as models or tokens_per_day\n"
    "  [[spirits]]   package, author\n"
    "  [[partners]]  name, invitation\n"
    "\n"
    "options:\n"
    "      --dry-run       show what would change and why, where the models would run, and why\n"
    "                      one would not fit; it reads only the header of a remote model\n"
    "      --manager NAME  the owner of the declarations (default: default)\n" COMMON_OPTIONS "\n"
    "Exit status: 0 on success, 2 on an error, 3 if the node has not responded.\n";

static const char fleet_usage[] =
    "usage: enr status fleet [OPTION]...\n"
    "\n"
    "Shows what 'enr apply' has declared, whether it is ready, where the models run, and the\n"
    "budgets of the nodes that may run them.\n"
    "\n"
    "options:\n" COMMON_OPTIONS "\n"
    "Exit status: 0 on success, 2 on an error.\n";

/* ---- enr apply ---- */

/* The result is not a response of the node, so its strings have not been escaped. */
static const char *shown(Arena *arena, const JsonValue *object, const char *key)
{
    const char *text = client_string(object, key);
    Out escaped = {.arena = arena};
    out_escaped(&escaped, text, strlen(text), OUT_ESCAPE_LINE);
    return escaped.len ? escaped.data : "";
}

static void print_result(Arena *arena, const JsonValue *result, bool is_plan)
{
    const JsonValue *changes = client_array(result, "changes"),
                    *warnings = client_array(result, "warnings"),
                    *secrets = client_member(result, "secrets");
    for (uint32_t i = 0; i < changes->len; i++) {
        const JsonValue *change = &changes->items[i];
        printf("%-6s  %s %s: %s\n", shown(arena, change, "action"), shown(arena, change, "kind"),
               shown(arena, change, "name"), shown(arena, change, "reason"));
    }
    for (uint32_t i = 0; i < warnings->len; i++)
        printf("warning: model %s: %s\n", shown(arena, &warnings->items[i], "model"),
               shown(arena, &warnings->items[i], "message"));
    for (uint32_t i = 0; secrets && i < secrets->len; i++)
        printf("The key %s cannot be shown again, so copy it now:\n%s\n",
               secrets->items[2 * i].text, secrets->items[2 * i + 1].text);
    if (!client_is_true(result, "changed"))
        puts("No changes.");
    else if (is_plan)
        puts("Nothing has been changed; 'enr apply' makes these changes.");
}

static int show_result(const node_Bytes *result, bool as_json, bool is_plan)
{
    const char *json = (const char *)result->data;
    JsonError error;
    if (as_json) {
        fputs(json, stdout);
        return ENR_EXIT_OK;
    }
    Arena *arena = arena_new(0, NULL, NULL);
    if (!arena)
        return enr_error("out of memory");
    print_result(arena, json_parse(arena, json, strlen(json), CLIENT_MAX_JSON_DEPTH, &error),
                 is_plan);
    arena_free(arena);
    return ENR_EXIT_OK;
}

static int apply_file(enr_Request *request, const enr_ApplyOptions *options)
{
    node_Bytes result = {0};
    if (!enr_read_config(&request->args, &request->config))
        return ENR_EXIT_ERROR;
    int code = enr_apply(request, options, &result);
    if (result.len && show_result(&result, request->json, options->is_plan))
        code = ENR_EXIT_ERROR;
    node_bytes_free(&result);
    client_response_free(&request->response);
    return code;
}

int cmd_apply(int argc, char **argv)
{
    enr_Request request = {0};
    const enr_Args *args = &request.args;
    if (!enr_parse_request(argc, argv, apply_usage, 1, 1, &request))
        return args->code;
    enr_ApplyOptions options = {.path = *args->words,
                                .manager = enr_option_or(args, "manager", "default"),
                                .is_plan = enr_option(args, "dry-run")};
    return apply_file(&request, &options);
}

/* ---- enr status fleet ---- */

static void print_placement(const JsonValue *placement)
{
    const JsonValue *shards = client_array(placement, "shards");
    printf("  %s, %s:", client_is_true(placement, "standby") ? "standby" : "replica",
           client_string(placement, "state"));
    for (uint32_t i = 0; i < shards->len; i++) {
        const JsonValue *shard = &shards->items[i];
        printf("%s %s (%s, %" PRIu64 " MB", i ? "," : "", client_string(shard, "node"),
               client_string(shard, "devices"), client_u64(shard, "memory_mb"));
        if (client_u64(shard, "vram_mb"))
            printf(", %" PRIu64 " MB of VRAM", client_u64(shard, "vram_mb"));
        putchar(')');
    }
    printf("; about %s tokens/s\n", client_string(placement, "expected_tokens_per_second"));
}

static uint32_t print_resources(const JsonValue *list, const char *kind)
{
    for (uint32_t i = 0; i < list->len; i++) {
        const JsonValue *one = &list->items[i], *placements = client_array(one, "placements");
        const char *message = client_string(one, "message");
        printf("%s %s (manager %s): %s%s%s\n", kind, client_string(one, "name"),
               client_string(one, "manager"), client_string(one, "reason"), *message ? ": " : "",
               message);
        for (uint32_t k = 0; k < placements->len; k++)
            print_placement(&placements->items[k]);
    }
    return list->len;
}

static void print_nodes(const JsonValue *nodes)
{
    enr_Table table = enr_table("NODE|>MEMORY (MB)|>VRAM (MB)|>PRESSURE|STATE");
    for (uint32_t i = 0; i < nodes->len; i++) {
        const JsonValue *node = &nodes->items[i];
        const char *message = client_string(node, "message");
        enr_cell(&table, client_string(node, "name"));
        enr_cellf(&table, "%s / %s", client_string(node, "memory_used_mb"),
                  client_string(node, "memory_mb"));
        enr_cellf(&table, "%s / %s", client_string(node, "vram_used_mb"),
                  client_string(node, "vram_mb"));
        enr_cellf(&table, "%" PRIu64 "%%", client_u64(node, "pressure") / 10);
        enr_cellf(
            &table, "%s%s%s%s%s%s%s", client_string(node, "reason"), *message ? ", " : "", message,
            client_is_true(node, "reserved_for_embeddings") ? ", reserved for embeddings" : "",
            client_is_true(node, "is_controller") ? ", controller" : "",
            *client_string(node, "engine") ? ", llama.cpp " : "", client_string(node, "engine"));
    }
    putchar('\n');
    enr_print_table(&table);
}

static void print_hardware(const JsonValue *fleet)
{
    const JsonValue *totals = client_member(fleet, "totals"), *tiers = client_array(fleet, "tiers");
    printf("\nInstalled: %s GB of memory, %s cores, %s GPUs.\n", client_string(totals, "memory"),
           client_string(totals, "cpu_cores"), client_string(totals, "gpu_cores"));
    for (uint32_t i = 0; i < tiers->len; i++) {
        uint32_t count = client_array(&tiers->items[i], "nodes")->len;
        if (count)
            printf("That is enough for the tier %s (%s GB), on %u %s.\n",
                   client_string(&tiers->items[i], "name"),
                   client_string(&tiers->items[i], "memory_gb"), count,
                   NODE_PLURAL(count, "machine"));
    }
}

static void print_fleet(const JsonValue *fleet)
{
    static const char *const kinds[][2] = {{"models", "model"},
                                           {"services", "service"},
                                           {"keys", "key"},
                                           {"spirits", "spirit"},
                                           {"partners", "partner"}};
    uint32_t count = 0;
    for (size_t i = 0; i < DOL_COUNT(kinds); i++)
        count += print_resources(client_array(fleet, kinds[i][0]), kinds[i][1]);
    if (!count)
        puts("Nothing is declared. See 'enr apply --help'.");
    if (!client_array(fleet, "nodes")->len) {
        puts("No live node may run models. Set inference.server in the enr.toml of a node.");
        return;
    }
    print_nodes(client_array(fleet, "nodes"));
    print_hardware(fleet);
}

int cmd_fleet(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, fleet_usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "GET", "/v1/fleet");
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        print_fleet(request.response.json);
    client_response_free(&request.response);
    return code;
}
