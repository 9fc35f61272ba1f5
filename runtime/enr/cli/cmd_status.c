/* enr status, members, gates, models and top. */
#include "enr/cli/cli.h"
#include "enr/cli/gateway_report.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "enr/base/common/log.h"
#include "enr/base/os/files.h"

#include <gateway/context.h>
#include <node/api.h>

#include <ctype.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <termios.h>
#include <unistd.h>

#define STATUS_OPTIONS                                                                \
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n" \
    "  -j, --json          print the node's response as JSON\n"                       \
    "  -h, --help          show this help\n"                                          \
    "\n"                                                                              \
    "Exit status: 0 on success, 2 on a usage error or if the node does not respond.\n"
#define VERBOSE "  -v, --verbose       also show the ledger, the election and other internals\n"
#define USAGE(command, text, options) \
    "usage: enr " command " [OPTION]...\n\n" text "\n\noptions:\n" options STATUS_OPTIONS

static const char status_usage[] = USAGE(
    "status", "Shows what needs attention, the machines of the network, and their models.",
    "      --login         print a link that unlocks the controls of the status page\n" VERBOSE);
static const char members_usage[] =
    USAGE("status members", "Lists the members of the network, including former ones.", VERBOSE);
static const char gates_usage[] =
    USAGE("status gates",
          "Lists the nodes that are isolated, or that this node does not trade with.", "");
static const char models_usage[] =
    USAGE("models", "Lists the language models, the model servers and their load.", "");
static const char top_usage[] =
    "usage: enr status top [--config FILE]\n\n"
    "Shows the models, the latest requests and the machines, until you press q.\n";

/* Returns a node's wallet in the local copy of the ledger, or NULL if there is no copy or no such
   wallet. */
static const node_api_WalletBalance *wallet_of(const enr_Status *status, dol_String id)
{
    const node_api_BalancesResponse *ledger = &status->ledger.value;
    for (uint32_t i = 0; i < ledger->balances.len; i++)
        if (dol_string_equal(ledger->balances.entries[i].key.value, id))
            return &ledger->balances.entries[i].value;
    return NULL;
}

const enr_Peer *enr_peer_of(const enr_Status *status, dol_String id)
{
    return ENR_FIND(enr_Peer, status->peers, id, id);
}

dol_String enr_name_of(const enr_Status *status, dol_String id)
{
    const enr_Peer *peer = enr_peer_of(status, id);
    return peer ? peer->name : id;
}

static void print_providers(const gateway_status_GatewayStatus *gateway)
{
    printf("\n%.*s\n", ENR_TEXT(gateway->message));
    ENR_EACH (gateway_status_ProviderStatus, provider, gateway->providers)
        log_print_line("  %-19.*s %.*s", ENR_TEXT(provider->name), ENR_TEXT(provider->presence));
}

static void print_formats(const node_api_FormatStatus *formats)
{
    printf("  It supports formats up to %d", formats->newest);
    if (formats->ledger.some)
        printf(", and the ledger uses format %d", formats->ledger.value);
    puts(".");
}

static void print_entropy(const enr_core_EntropyAccount *entropy)
{
    printf(
        "  Its entropy, from 0 to 10, is %.1f (network), %.1f (compute), %.1f (storage) and %.1f "
        "(temporal).\n",
        entropy->network, entropy->compute, entropy->storage, entropy->temporal);
}

static void print_internals(const enr_Status *status)
{
    const node_api_LogStatus *log = &status->log;
    const node_api_WalletBalance *wallet = wallet_of(status, status->id);
    char age[ENR_AGE_BYTES];
    printf("\nThis node is %.*s (%.*s).\n", ENR_TEXT(status->name), ENR_TEXT(status->id));
    printf("  It %s.\n", status->is_leader  ? "leads its region and is a voter"
                         : status->is_voter ? "is a voter"
                                            : "is not a voter");
    if (status->node.nexus.some)
        printf("  The region's %sleader is %.*s, in term %" PRIu64 ".\n",
               enr_finding(status, "no_quorum") ? "last known " : "",
               ENR_TEXT(enr_name_of(status, status->node.nexus.value.value)), status->node.term);
    else
        puts("  The region has no leader.");
    enr_describe_age(status->ledger.value.age_ms, age);
    if (wallet)
        printf("  It has %" PRIu64 " %s, according to a copy of the ledger that is %s.\n",
               wallet->total, NODE_PLURAL(wallet->total, "credit"), age);
    printf("  Its log has %" PRIu64 " %s (%" PRIu64 " bytes); %" PRIu64
           " %s applied to the ledger.\n",
           log->records, NODE_PLURAL(log->records, "record"), log->bytes, log->applied,
           log->applied == 1 ? "entry is" : "entries are");
    print_formats(&status->formats);
    print_entropy(&status->node.entropy);
    for (uint32_t i = status->events.len > 5 ? status->events.len - 5 : 0; i < status->events.len;
         i++)
        log_print_line("  - %.*s", ENR_TEXT(status->events.data[i].text));
    if (status->gateway.some)
        print_providers(&status->gateway.value);
    enr_print_matrix(status);
}

bool enr_has_right(const enr_Peer *peer, const char *right)
{
    return enr_find(peer->rights.data, peer->rights.len, sizeof(dol_String), 0, dol_str(right));
}

const char *enr_role_of(const enr_Peer *peer)
{
    return enr_has_right(peer, "admin") ? "admin" : peer->rights.len ? "member" : "guest";
}

static void add_state(enr_Table *table, const enr_Status *status, const enr_Peer *peer)
{
    dol_String former = peer->membership.len ? peer->membership : dol_str("-");
    if (peer->revoked)
        enr_cellf(table, "%c%.*s", toupper((unsigned char)*former.data), (int)former.len - 1,
                  former.data + 1);
    else if (dol_string_equal(peer->id, status->id) && enr_finding(status, "not_a_member"))
        enr_cell(table, "Refused");
    else
        enr_cell(table, mesh_messages_MemberState_type.cases[peer->state].name);
}

static int print_members(const enr_Status *status, bool is_verbose)
{
    char age[ENR_AGE_BYTES], headings[ENR_AGE_BYTES + 80];
    enr_describe_age(status->ledger.value.age_ms, age);
    snprintf(headings, sizeof headings,
             "ID|NAME|STATE|ROLE|ADDRESS|VERSION|FORMAT|REGION|CREDITS (%s)", age);
    enr_Table table = enr_table(is_verbose ? headings : "ID|NAME|STATE|ROLE|ADDRESS|VERSION");
    ENR_EACH (enr_Peer, peer, status->peers) {
        const node_api_WalletBalance *wallet = wallet_of(status, peer->id);
        enr_text_cell(&table, peer->id);
        enr_text_cell(&table, peer->name);
        add_state(&table, status, peer);
        enr_cell(&table, enr_role_of(peer));
        enr_text_cell(&table, peer->address);
        enr_text_cell(&table, peer->version.value);
        if (!is_verbose)
            continue;
        enr_number_cell(&table, peer->format.some, peer->format.value);
        enr_number_cell(&table, peer->region.some, peer->region.value.value);
        enr_number_cell(&table, wallet, wallet ? wallet->total : 0);
    }
    enr_print_table(&table);
    return ENR_EXIT_OK;
}

static void print_machines(const enr_Status *status)
{
    enr_Table table = enr_table("MACHINE|STATE|ROLE|ADDRESS");
    ENR_EACH (enr_Peer, peer, status->peers) {
        bool is_own = dol_string_equal(peer->id, status->id);
        if (peer->revoked && !is_own)
            continue;
        enr_text_cell(&table, peer->name);
        add_state(&table, status, peer);
        enr_cell(&table, enr_role_of(peer));
        enr_text_cell(&table, is_own ? dol_str("this machine") : peer->address);
    }
    enr_print_table(&table);
}

static bool is_older(dol_Context *ctx, const enr_Peer *peer, const enr_Peer *other)
{
    bool is_newer = false;
    return !peer->revoked && peer->version.some &&
           gateway_context_is_newer_try(ctx, other->version.value, peer->version.value,
                                        &is_newer) &&
           is_newer;
}

/* A guest's claim about its version does not count as the newest. */
static void print_older_members(const enr_Status *status)
{
    dol_Context *ctx = core_new_memory();
    const enr_Peer *newest = enr_peer_of(status, status->id);
    ENR_EACH (enr_Peer, peer, status->peers)
        if (newest && !peer->revoked && peer->rights.len && is_older(ctx, newest, peer))
            newest = peer;
    ENR_EACH (enr_Peer, peer, status->peers)
        if (newest && is_older(ctx, peer, newest))
            log_print_line("NOTICE: %.*s runs enr %.*s, and %.*s runs %.*s. Upgrade %.*s.",
                           ENR_TEXT(peer->name), ENR_TEXT(peer->version.value),
                           ENR_TEXT(newest->name), ENR_TEXT(newest->version.value),
                           ENR_TEXT(peer->name));
    dol_context_free(ctx);
}

static void print_attention(const enr_Status *status)
{
    enr_print_findings(status);
    print_older_members(status);
    ENR_EACH (dol_String, notice, status->gateway.value.notices)
        printf("NOTICE: %.*s\n", ENR_TEXT(*notice));
    if (status->node.draining)
        puts("NOTICE: This node is draining; 'enr admin drain off' ends that.");
}

static int print_status(const enr_Status *status, bool is_verbose)
{
    print_attention(status);
    print_machines(status);
    if (status->peers.len == 1)
        puts("To add a machine, run 'enr invite'.");
    if (status->gateway.some)
        enr_print_model_summary(&status->gateway.value);
    if (is_verbose)
        print_internals(status);
    return ENR_EXIT_OK;
}

static void print_phase(enr_revival_DecompositionState_phase phase)
{
    static const char *const steps[] = {
        "its reservations have yet to expire", "its leases have yet to expire",
        "it has yet to be replaced as a voter",
        "its credits go to the pool unless it returns within the escrow period",
        "its credits have gone to the pool"};
    _Static_assert(DOL_COUNT(steps) == enr_revival_DecompositionState_phase_case_count,
                   "a text for each phase");
    printf("%31sphase %d of %u: %s\n", "", (int)phase + 1, DOL_COUNT(steps), steps[phase]);
}

/* Omits former members, whose gates never open again. */
static int print_gates(const enr_Status *status, bool is_verbose)
{
    (void)is_verbose;
    const node_status_NodeStatus *node = &status->node;
    bool all_open = true;
    ENR_EACH (enr_Peer, peer, status->peers) {
        bool is_closed = ENR_FIND(enr_types_NodeId, node->closed_gates, value, peer->id),
             is_isolated = ENR_FIND(enr_types_NodeId, node->isolated, value, peer->id);
        if (peer->revoked || !(is_closed || is_isolated))
            continue;
        all_open = false;
        printf("%.*s  %-20.*s %s%s%s\n", peer->id.len < 8 ? (int)peer->id.len : 8, peer->id.data,
               ENR_TEXT(peer->name),
               is_closed ? "gate closed: this node does not trade with it" : "",
               is_closed && is_isolated ? "; " : "",
               is_isolated ? "isolated: its credits are in escrow" : "");
        for (uint32_t i = 0; i < node->phases.len; i++)
            if (dol_string_equal(node->phases.entries[i].key.value, peer->id))
                print_phase(node->phases.entries[i].value);
    }
    if (all_open)
        puts("All gates are open.");
    return ENR_EXIT_OK;
}

void enr_page_link(const char *directory, const struct sockaddr_in6 *http,
                   char link[ENR_LINK_BYTES])
{
    char path[NODE_PATH], address[80];
    node_Bytes token = {0};
    snprintf(path, sizeof path, "%s/api.token", directory);
    node_show_address(http, address, sizeof address);
    bool has_token = os_read_file(path, 64, &token);
    snprintf(link, ENR_LINK_BYTES, "http://%s/#token=%s", address,
             has_token ? (char *)token.data : "");
    node_bytes_free(&token);
}

static int print_login_link(enr_Request *request)
{
    char link[ENR_LINK_BYTES];
    int code = enr_request(request, "POST", "/v1/login");
    enr_page_link(request->config.directory, &request->config.http, link);
    if (!code && !enr_print_json(request))
        log_print_line("Open this link within two minutes. It works once: %s&login=%s", link,
                       client_string(request->response.json, "token"));
    enr_end(request);
    return code;
}

/* Prints part of a /v1/status response and returns the exit status. */
typedef int StatusPrinter(const enr_Status *status, bool is_verbose);

static int show_status(int argc, char **argv, const char *usage, StatusPrinter *print)
{
    enr_Request request;
    enr_Status status;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    if (enr_option(&request.args, "login"))
        return print_login_link(&request);
    code = enr_request(&request, "GET", "/v1/status");
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code && !(code = enr_decode(&request, &node_api_StatusResponse_type, &status)))
        code = print(&status, enr_option(&request.args, "verbose"));
    if (!code && !request.json && print == print_status) {
        char link[ENR_LINK_BYTES];
        enr_page_link(request.config.directory, &request.config.http, link);
        putchar('\n');
        log_print_line("Status page: %s", link);
    }
    enr_end(&request);
    return code;
}

int cmd_status(int argc, char **argv)
{
    return show_status(argc, argv, status_usage, print_status);
}

int cmd_members(int argc, char **argv)
{
    return show_status(argc, argv, members_usage, print_members);
}

int cmd_gates(int argc, char **argv)
{
    return show_status(argc, argv, gates_usage, print_gates);
}

static int print_models(const enr_Status *status, bool is_verbose)
{
    (void)is_verbose;
    enr_print_models(&status->gateway.value);
    puts("\nTo connect Claude Code, Codex, OpenCode, Continue, Open WebUI or Home Assistant, see\n"
         "docs/enr/how-to/clients.md.");
    return ENR_EXIT_OK;
}

int cmd_models(int argc, char **argv)
{
    return show_status(argc, argv, models_usage, print_models);
}

/* ---- enr status top ---- */

/* Waits for a second. Returns true if the user has pressed q or Ctrl-C. Signals are held back
   meanwhile, so that none can leave the terminal without its echo. */
static bool await_quit(void)
{
    enum { REFRESH_MS = 1000, CTRL_C = 3 };
    struct termios saved;
    sigset_t all, before;
    char key = 0;
    if (tcgetpgrp(STDIN_FILENO) != getpgrp() || tcgetattr(STDIN_FILENO, &saved) != 0)
        return poll(NULL, 0, REFRESH_MS) < 0;
    struct termios raw = saved;
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO | ISIG);
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    tcsetattr(STDIN_FILENO, TCSANOW, &raw);
    bool is_closed =
        poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, REFRESH_MS) > 0 &&
        read(STDIN_FILENO, &key, 1) != 1;
    tcsetattr(STDIN_FILENO, TCSANOW, &saved);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return is_closed || key == 'q' || key == CTRL_C;
}

static void print_screen(const enr_Status *status)
{
    enum { SHOWN_REQUESTS = 4 };
    const gateway_status_GatewayStatus *gateway = &status->gateway.value;
    fputs("\033[H\033[2J", stdout); /* clears the screen */
    printf("Node %.*s. Press q to quit.\n", ENR_TEXT(status->name));
    enr_print_findings(status);
    enr_print_models(gateway);
    enr_print_recent(gateway, SHOWN_REQUESTS);
    putchar('\n');
    print_machines(status);
    fflush(stdout);
}

int cmd_top(int argc, char **argv)
{
    enr_Request request;
    enr_Status status;
    int code;
    if (!enr_begin(argc, argv, top_usage, 0, 0, &request, &code))
        return code;
    while (
        !(code = enr_ask(&request, "GET", "/v1/status", &node_api_StatusResponse_type, &status))) {
        print_screen(&status);
        enr_end(&request);
        if (await_quit())
            break;
    }
    enr_end(&request);
    return code;
}
