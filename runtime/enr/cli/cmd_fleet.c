/* enr apply and enr status fleet: declare the desired state, and show how far it is reached. */
#include "enr/cli/apply.h"

#include "enr/cli/cli.h"
#include "util/out.h"

#include <fleet/status.h>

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

static void print_placement(const fleet_status_PlacementStatus *placement)
{
    printf("  %s, %.*s:", placement->standby ? "standby" : "replica", ENR_TEXT(placement->state));
    ENR_EACH (fleet_status_ShardStatus, shard, placement->shards) {
        printf("%s %.*s (%.*s, %" PRIu64 " MB", shard == placement->shards.data ? "" : ",",
               ENR_TEXT(shard->node), ENR_TEXT(shard->devices), shard->memory_mb);
        if (shard->vram_mb)
            printf(", %" PRIu64 " MB of VRAM", shard->vram_mb);
        putchar(')');
    }
    printf("; about %" PRIu64 " tokens/s\n", placement->expected_tokens_per_second);
}

static void print_resource(const char *kind, const fleet_status_FleetResource *one)
{
    printf("%s %.*s (manager %.*s): %.*s%s%.*s\n", kind, ENR_TEXT(one->name),
           ENR_TEXT(one->manager), ENR_TEXT(one->reason), one->message.len ? ": " : "",
           ENR_TEXT(one->message));
}

static uint32_t print_resources(const char *kind, dol_List_fleet_status_FleetResource list)
{
    ENR_EACH (fleet_status_FleetResource, one, list)
        print_resource(kind, one);
    return list.len;
}

static void print_nodes(const fleet_status_FleetStatus *fleet)
{
    enr_Table table = enr_table("NODE|>MEMORY (MB)|>VRAM (MB)|>PRESSURE|STATE");
    ENR_EACH (fleet_status_FleetNode, node, fleet->nodes) {
        enr_text_cell(&table, node->name);
        enr_cellf(&table, "%" PRIu64 " / %" PRIu64, node->memory_used_mb, node->memory_mb);
        enr_cellf(&table, "%" PRIu64 " / %" PRIu64, node->vram_used_mb, node->vram_mb);
        enr_cellf(&table, "%" PRIu64 "%%", node->pressure / 10);
        enr_cellf(&table, "%.*s%s%.*s%s%s%s%.*s", ENR_TEXT(node->reason),
                  node->message.len ? ", " : "", ENR_TEXT(node->message),
                  node->reserved_for_embeddings ? ", reserved for embeddings" : "",
                  node->is_controller ? ", controller" : "", node->engine.len ? ", llama.cpp " : "",
                  ENR_TEXT(node->engine));
    }
    putchar('\n');
    enr_print_table(&table);
}

static void print_hardware(const fleet_status_FleetStatus *fleet)
{
    printf("\nInstalled: %" PRIu64 " GB of memory, %" PRIu64 " cores, %" PRIu64 " GPUs.\n",
           fleet->totals.memory, fleet->totals.cpu_cores, fleet->totals.gpu_cores);
    ENR_EACH (fleet_status_FleetTier, tier, fleet->tiers)
        if (tier->nodes.len)
            printf("That is enough for the tier %.*s (%" PRIu64 " GB), on %u %s.\n",
                   ENR_TEXT(tier->name), tier->memory_gb, tier->nodes.len,
                   NODE_PLURAL(tier->nodes.len, "machine"));
}

static void print_fleet(const fleet_status_FleetStatus *fleet)
{
    ENR_EACH (fleet_status_FleetModel, model, fleet->models) {
        print_resource("model", &(fleet_status_FleetResource){.name = model->name,
                                                              .manager = model->manager,
                                                              .reason = model->reason,
                                                              .message = model->message});
        ENR_EACH (fleet_status_PlacementStatus, placement, model->placements)
            print_placement(placement);
    }
    uint32_t count = fleet->models.len + print_resources("service", fleet->services);
    count += print_resources("key", fleet->keys);
    count += print_resources("spirit", fleet->spirits);
    count += print_resources("partner", fleet->partners);
    if (!count)
        puts("Nothing is declared. See 'enr apply --help'.");
    if (!fleet->nodes.len) {
        puts("No live node may run models. Set inference.server in the enr.toml of a node.");
        return;
    }
    print_nodes(fleet);
    print_hardware(fleet);
}

int cmd_fleet(int argc, char **argv)
{
    enr_Request request;
    fleet_status_FleetStatus fleet;
    int code;
    if (!enr_begin(argc, argv, fleet_usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "GET", "/v1/fleet");
    if (!code && !enr_print_json(&request) &&
        !(code = enr_decode(&request, &fleet_status_FleetStatus_type, &fleet)))
        print_fleet(&fleet);
    enr_end(&request);
    return code;
}
