/* enr wait: polls the local node until it meets some conditions. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <files/status.h>
#include <fleet/status.h>
#include <node/api.h>

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr wait [CONDITION]... [OPTION]...\n"
    "\n"
    "Waits until the local node responds, a leader is elected, and all conditions hold. The\n"
    "node need not be running yet.\n"
    "\n"
    "conditions (each can be given several times):\n"
    "      --members N     at least N members are alive and connected, including this node\n"
    "      --model NAME    a request for the model, as it is declared, would succeed\n"
    "      --file FILE     a reachable node has the file with this name or sha256:HEX\n"
    "      --partner NAME  the partner network is connected\n"
    "\n"
    "options:\n"
    "      --timeout S     give up after S seconds (default: 60); 0 checks once\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 if the conditions hold, 1 after the timeout, 2 on a usage or system error.\n";

enum { POLL_INTERVAL_MS = 200, RESPONSE_TIMEOUT_S = 5, MAX_TIMEOUT_S = 7 * 86400 };

/* What the node has reported in one round. */
typedef struct Report {
    Arena *arena;
    enr_Status status;
    files_status_FileList files; /* this and the next are empty unless a condition needs them */
    fleet_status_FleetStatus fleet;
    const node_Config *config;
} Report;

/* Returns NULL if a condition holds, and otherwise the reason, which lives as long as `report`. */
typedef const char *Check(const Report *report, const char *argument);

typedef struct Condition {
    Check *check;
    const char *argument;
} Condition;

typedef struct Wait {
    node_Config config;
    Condition *conditions;
    size_t count;
    bool needs_files, needs_fleet;
    uint64_t timeout_s;
} Wait;

/* ---- conditions ---- */

static const char *check_node(const Report *report, const char *argument)
{
    static const char *const obstacles[] = {"not_a_member", "superseded", "no_quorum", "no_leader"};
    (void)argument;
    for (size_t i = 0; i < DOL_COUNT(obstacles); i++) {
        const paths_doctor_Finding *finding = enr_finding(&report->status, obstacles[i]);
        if (finding)
            return arena_printf(report->arena, "%.*s", ENR_TEXT(finding->problem));
    }
    return report->status.node.nexus.some ? NULL : "the voters have not elected a leader";
}

static const char *check_members(const Report *report, const char *argument)
{
    uint64_t alive = 0, wanted = 0;
    enr_read_number(argument, UINT32_MAX, &wanted);
    /* A node counts as alive from its admission until it misses a probe, even if it never starts.
     */
    ENR_EACH (enr_Peer, peer, report->status.peers)
        alive +=
            peer->connected && !peer->revoked && peer->state == mesh_messages_MemberState_Alive;
    return alive >= wanted ? NULL
                           : arena_printf(report->arena, "%" PRIu64 " of %s members are connected",
                                          alive, argument);
}

void enr_want_model(const node_Config *config, const char *name)
{
    Arena *arena = arena_new(0, NULL, NULL);
    client_Response response = client_send(&(client_Request){
        .directory = config->directory,
        .method = "POST",
        .path = arena_printf(arena, "/v1/fleet/load?%s", enr_parameter(arena, "model", name)),
        .timeout_s = RESPONSE_TIMEOUT_S});
    client_response_free(&response);
    arena_free(arena);
}

/* A provider may still have an earlier version of a declared model. One that has never been loaded
   may turn out to be broken. */
static const char *check_model(const Report *report, const char *name)
{
    const fleet_status_FleetModel *declared =
        ENR_FIND(fleet_status_FleetModel, report->fleet.models, name, dol_str(name));
    bool is_idle = declared && enr_is(declared->reason, "Idle");
    if (declared && !declared->ready) {
        enr_want_model(report->config, name);
        return arena_printf(report->arena, "the model %s is not ready: %.*s", name,
                            ENR_TEXT(declared->message));
    }
    ENR_EACH (gateway_status_ModelStatus, model, report->status.gateway.value.models)
        if (enr_is(model->name, name) && (model->providers.len || (model->is_on_demand && is_idle)))
            return NULL;
    return arena_printf(report->arena, "no provider serves the model %s", name);
}

static const char *check_file(const Report *report, const char *name)
{
    size_t len = strlen("sha256:");
    bool is_hash = !strncmp(name, "sha256:", len);
    ENR_EACH (files_status_FileStatus, file, report->files.files)
        if (file->holders.len &&
            (is_hash ? enr_is(file->sha256, name + len) : enr_is(file->name, name)))
            return NULL;
    return arena_printf(report->arena, "no reachable node has the file %s", name);
}

static const char *check_partner(const Report *report, const char *name)
{
    dol_String state = dol_str("unknown");
    /* A partner that both lends and borrows is listed twice. */
    ENR_EACH (federation_status_PartnerStatus, partner, report->status.federation.partners)
        if (enr_is(partner->name, name) && !enr_is(state, "connected"))
            state = partner->state;
    return enr_is(state, "connected")
               ? NULL
               : arena_printf(report->arena, "the state of the partner %s is %.*s", name,
                              ENR_TEXT(state));
}

/* ---- polling ---- */

/* Checks the conditions once. Returns the exit status, or -1 if the command must go on waiting. */
static int poll_once(const Wait *wait, bool is_last)
{
    enr_Request request = {.config = wait->config};
    Report report = {.arena = arena_new(0, NULL, NULL), .config = &wait->config};
    int code = enr_ask_quietly(&request, "/v1/status", RESPONSE_TIMEOUT_S,
                               &node_api_StatusResponse_type, &report.status);
    if (request.response.connect_error == EACCES)
        code = enr_check_response(&request, false);
    const char *silence =
        request.response.sent ? "the node does not respond" : "the node is not running";
    const char *reason = request.response.status == 200 ? NULL : silence;
    if (!code && wait->needs_files)
        code = enr_ask_quietly(&request, "/v1/files", RESPONSE_TIMEOUT_S,
                               &files_status_FileList_type, &report.files);
    if (!code && wait->needs_fleet)
        code = enr_ask_quietly(&request, "/v1/fleet", RESPONSE_TIMEOUT_S,
                               &fleet_status_FleetStatus_type, &report.fleet);
    if (wait->needs_fleet && !request.response.status)
        reason = silence;
    for (size_t i = 0; i < wait->count && !code && !reason; i++)
        reason = wait->conditions[i].check(&report, wait->conditions[i].argument);
    if (!code && reason && is_last)
        enr_error("timed out after %" PRIu64 " s: %s", wait->timeout_s, reason);
    arena_free(report.arena);
    enr_end(&request);
    return code || !reason ? code : is_last ? ENR_EXIT_VIOLATION : -1;
}

/* Returns an exit status, or -1 after printing the help. */
static bool read_options(const enr_Args *args, Wait *wait)
{
    static const struct {
        const char *option;
        Check *check;
    } kinds[] = {{"members", check_members},
                 {"model", check_model},
                 {"file", check_file},
                 {"partner", check_partner}};
    uint64_t members;
    for (const enr_Option *o = args->options; o < args->options + args->option_count; o++)
        for (size_t i = 0; i < DOL_COUNT(kinds); i++)
            if (!strcmp(o->name, kinds[i].option))
                wait->conditions[wait->count++] = (Condition){kinds[i].check, o->value};
    wait->needs_fleet = enr_option(args, "model");
    wait->needs_files = enr_option(args, "file");
    return enr_number_option(args, "members", 0, UINT32_MAX, &members) &&
           enr_number_option(args, "timeout", 0, MAX_TIMEOUT_S, &wait->timeout_s) &&
           enr_read_config(args, &wait->config);
}

static int await_conditions(const Wait *wait)
{
    int64_t deadline_ms = client_now_ms() + 1000 * (int64_t)wait->timeout_s;
    int code;
    while ((code = poll_once(wait, client_now_ms() >= deadline_ms)) == -1)
        usleep(POLL_INTERVAL_MS * 1000);
    return code;
}

int cmd_wait(int argc, char **argv)
{
    enr_Args args;
    if (!enr_parse(argc, argv, usage, 0, 0, &args))
        return args.code;
    Arena *arena = arena_new(0, NULL, NULL);
    Wait wait = {.conditions = ARENA_ARRAY(arena, Condition, argc), .timeout_s = 60};
    wait.conditions[wait.count++] = (Condition){check_node, NULL};
    int code = read_options(&args, &wait) ? await_conditions(&wait) : ENR_EXIT_ERROR;
    arena_free(arena);
    return code;
}
