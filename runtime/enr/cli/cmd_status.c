/* enr status, members, gates, models and top, and the request helpers of all client commands. */
#include "enr/cli/cli.h"
#include "enr/cli/gateway_report.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/log.h"
#include "enr/base/os/files.h"
#include "enr/core/json.h"
#include "util/out.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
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

/* Returns the balance of a node in the local copy of the ledger, or NULL if there is no copy or no
   such wallet. */
static const char *credits_of(const JsonValue *status, const char *id)
{
    const JsonValue *balances = client_member(client_member(status, "ledger"), "balances");
    const JsonValue *balance = client_member(balances, id);
    return balance ? client_string(balance, "total") : NULL;
}

const char *enr_name_of(const JsonValue *status, const char *id)
{
    const JsonValue *peers = client_array(status, "peers");
    for (uint32_t i = 0; i < peers->len; i++)
        if (!strcmp(client_string(&peers->items[i], "id"), id))
            return client_string(&peers->items[i], "name");
    return id;
}

bool enr_peer_is(const JsonValue *status, const char *id, const char *property)
{
    const JsonValue *peers = client_array(status, "peers");
    for (uint32_t i = 0; i < peers->len; i++)
        if (!strcmp(client_string(&peers->items[i], "id"), id))
            return client_is_true(&peers->items[i], property);
    return false;
}

static void print_providers(const JsonValue *gateway)
{
    const JsonValue *providers = client_array(gateway, "providers");
    if (client_member(gateway, "providers"))
        printf("\n%s\n", client_string(gateway, "message"));
    for (uint32_t i = 0; i < providers->len; i++)
        log_print_line("  %-19s %s", client_string(&providers->items[i], "name"),
                       client_string(&providers->items[i], "presence"));
}

static void print_formats(const JsonValue *formats)
{
    if (!formats)
        return;
    printf("  It supports formats up to %s", client_string(formats, "newest"));
    if (*client_string(formats, "ledger"))
        printf(", and the ledger uses format %s", client_string(formats, "ledger"));
    puts(".");
}

static void print_entropy(const JsonValue *entropy)
{
    printf(
        "  Its entropy, from 0 to 10, is %.1f (network), %.1f (compute), %.1f (storage) and %.1f "
        "(temporal).\n",
        atof(client_string(entropy, "network")), atof(client_string(entropy, "compute")),
        atof(client_string(entropy, "storage")), atof(client_string(entropy, "temporal")));
}

static void print_internals(const JsonValue *status)
{
    const JsonValue *node_status = client_member(status, "node"),
                    *log = client_member(status, "log");
    const JsonValue *nexus = client_member(node_status, "nexus"),
                    *events = client_array(status, "events");
    const char *name = client_string(status, "id"), *credits = credits_of(status, name);
    char age[ENR_AGE_BYTES];
    printf("\nThis node is %s (%s).\n", client_string(status, "name"), name);
    printf("  It %s.\n", client_is_true(status, "is_leader")  ? "leads its region and is a voter"
                         : client_is_true(status, "is_voter") ? "is a voter"
                                                              : "is not a voter");
    if (nexus && nexus->kind == JSON_STRING)
        printf("  The region's %sleader is %s, in term %s.\n",
               enr_finding(status, "no_quorum") ? "last known " : "",
               enr_name_of(status, nexus->text), client_string(node_status, "term"));
    else
        puts("  The region has no leader.");
    enr_describe_age(client_member(status, "ledger"), age);
    if (credits)
        printf("  It has %s %s, according to a copy of the ledger that is %s.\n", credits,
               NODE_PLURAL(strtoull(credits, NULL, 10), "credit"), age);
    printf("  Its log has %s %s (%s bytes); %s %s applied to the ledger.\n",
           client_string(log, "records"), NODE_PLURAL(client_u64(log, "records"), "record"),
           client_string(log, "bytes"), client_string(log, "applied"),
           client_u64(log, "applied") == 1 ? "entry is" : "entries are");
    print_formats(client_member(status, "formats"));
    print_entropy(client_member(node_status, "entropy"));
    for (uint32_t i = events->len > 5 ? events->len - 5 : 0; i < events->len; i++)
        log_print_line("  - %s", client_string(&events->items[i], "text"));
    print_providers(client_member(status, "gateway"));
    enr_print_matrix(status);
}

static bool contains_string(const JsonValue *array, const char *text)
{
    for (uint32_t i = 0; i < array->len; i++)
        if (!strcmp(array->items[i].text, text))
            return true;
    return false;
}

bool enr_has_right(const JsonValue *peer, const char *right)
{
    return contains_string(client_array(peer, "rights"), right);
}

const char *enr_role_of(const JsonValue *peer)
{
    return enr_has_right(peer, "admin")        ? "admin"
           : client_array(peer, "rights")->len ? "member"
                                               : "guest";
}

static void add_state(enr_Table *table, const JsonValue *status, const JsonValue *peer)
{
    bool is_former = client_is_true(peer, "revoked");
    const char *state = client_string(peer, is_former ? "membership" : "state");
    if (!is_former && !strcmp(client_string(peer, "id"), client_string(status, "id")) &&
        enr_finding(status, "not_a_member"))
        state = "refused";
    enr_cellf(table, "%c%s", *state ? toupper((unsigned char)*state) : '-', state + !!*state);
}

static int print_members(const JsonValue *status, bool is_verbose)
{
    const JsonValue *peers = client_array(status, "peers");
    char age[ENR_AGE_BYTES], headings[ENR_AGE_BYTES + 80];
    enr_describe_age(client_member(status, "ledger"), age);
    snprintf(headings, sizeof headings,
             "ID|NAME|STATE|ROLE|ADDRESS|VERSION|FORMAT|REGION|CREDITS (%s)", age);
    enr_Table table = enr_table(is_verbose ? headings : "ID|NAME|STATE|ROLE|ADDRESS|VERSION");
    for (uint32_t i = 0; i < peers->len; i++) {
        const JsonValue *peer = &peers->items[i];
        const char *id = client_string(peer, "id"), *credits = credits_of(status, id);
        enr_cell(&table, id);
        enr_cell(&table, client_string(peer, "name"));
        add_state(&table, status, peer);
        enr_cell(&table, enr_role_of(peer));
        enr_cell(&table, client_string(peer, "address"));
        enr_cell(&table, client_string(peer, "version"));
        if (!is_verbose)
            continue;
        enr_cell(&table, client_string(peer, "format"));
        enr_cell(&table, client_string(peer, "region"));
        enr_cell(&table, credits ? credits : "");
    }
    enr_print_table(&table);
    return ENR_EXIT_OK;
}

static void print_machines(const JsonValue *status)
{
    const JsonValue *peers = client_array(status, "peers");
    enr_Table table = enr_table("MACHINE|STATE|ROLE|ADDRESS");
    for (uint32_t i = 0; i < peers->len; i++) {
        const JsonValue *peer = &peers->items[i];
        bool is_own = !strcmp(client_string(peer, "id"), client_string(status, "id"));
        if (client_is_true(peer, "revoked") && !is_own)
            continue;
        enr_cell(&table, client_string(peer, "name"));
        add_state(&table, status, peer);
        enr_cell(&table, enr_role_of(peer));
        enr_cell(&table, is_own ? "this machine" : client_string(peer, "address"));
    }
    enr_print_table(&table);
}

static void print_attention(const JsonValue *status)
{
    const JsonValue *notices = client_array(client_member(status, "gateway"), "notices");
    enr_print_findings(status);
    for (uint32_t i = 0; i < notices->len; i++)
        printf("NOTICE: %s\n", notices->items[i].text);
    if (client_is_true(client_member(status, "node"), "draining"))
        puts("NOTICE: This node is draining; 'enr admin drain off' ends that.");
}

static int print_status(const JsonValue *status, bool is_verbose)
{
    print_attention(status);
    print_machines(status);
    if (client_array(status, "peers")->len == 1)
        puts("To add a machine, run 'enr invite'.");
    enr_print_model_summary(client_member(status, "gateway"));
    if (is_verbose)
        print_internals(status);
    return ENR_EXIT_OK;
}

static void print_phase(const char *phase)
{
    static const char *const steps[][2] = {
        {"CreditsFrozen", "its reservations have yet to expire"},
        {"ReservationsReleased", "its leases have yet to expire"},
        {"StateReclaimed", "it has yet to be replaced as a voter"},
        {"TopologyUpdated",
         "its credits go to the pool unless it returns within the escrow period"},
        {"Complete", "its credits have gone to the pool"}};
    for (size_t i = 0; i < DOL_COUNT(steps); i++)
        if (!strcmp(phase, steps[i][0]))
            printf("%31sphase %zu of %u: %s\n", "", i + 1, DOL_COUNT(steps), steps[i][1]);
}

/* Omits former members, whose gates never open again. */
static int print_gates(const JsonValue *status, bool is_verbose)
{
    (void)is_verbose;
    const JsonValue *node_status = client_member(status, "node"),
                    *peers = client_array(status, "peers");
    bool all_open = true;
    for (const JsonValue *peer = peers->items; peer < peers->items + peers->len; peer++) {
        const char *id = client_string(peer, "id");
        bool is_closed = contains_string(client_array(node_status, "closed_gates"), id),
             is_isolated = contains_string(client_array(node_status, "isolated"), id);
        if (client_is_true(peer, "revoked") || !(is_closed || is_isolated))
            continue;
        all_open = false;
        printf("%.8s  %-20s %s%s%s\n", id, client_string(peer, "name"),
               is_closed ? "gate closed: this node does not trade with it" : "",
               is_closed && is_isolated ? "; " : "",
               is_isolated ? "isolated: its credits are in escrow" : "");
        print_phase(client_string(client_member(node_status, "phases"), id));
    }
    if (all_open)
        puts("All gates are open.");
    return ENR_EXIT_OK;
}

/* ---- requests ---- */

bool enr_parse_request(int argc, char **argv, const char *help, int min_args, int max_args,
                       enr_Request *request)
{
    bool goes_on = enr_parse(argc, argv, help, min_args, max_args, &request->args);
    request->json = enr_option(&request->args, "json");
    return goes_on;
}

bool enr_has_config(const enr_Args *args)
{
    if (access(args->config, R_OK) == 0 || (errno != ENOENT && errno != EACCES))
        return true;
    if (errno == EACCES)
        enr_error("no permission to read %s; repeat the command with sudo", args->config);
    else
        enr_error("%s does not exist; set up a node with 'enr init' or 'enr join'", args->config);
    return false;
}

bool enr_read_config(const enr_Args *args, node_Config *config)
{
    return enr_has_config(args) && node_read_config(args->config, config);
}

bool enr_begin(int argc, char **argv, const char *help, int min_args, int max_args,
               enr_Request *request, int *code)
{
    *request = (enr_Request){0};
    bool goes_on = enr_parse_request(argc, argv, help, min_args, max_args, request) &&
                   enr_read_config(&request->args, &request->config);
    *code = request->args.code;
    return goes_on;
}

/* Escapes every string and key, so that no command can print a peer's control characters. */
static void escape_strings(Arena *arena, JsonValue *value)
{
    if (value->kind == JSON_STRING) {
        Out text = {.arena = arena};
        out_escaped(&text, value->text, value->len, OUT_ESCAPE_LINE);
        value->text = text.data;
        value->len = (uint32_t)text.len;
    }
    size_t count = value->kind == JSON_OBJECT  ? 2 * (size_t)value->len
                   : value->kind == JSON_ARRAY ? value->len
                                               : 0;
    for (size_t i = 0; i < count; i++)
        escape_strings(arena, &value->items[i]);
}

/* Parses the body again, because the arena of client_send cannot allocate after that call. */
static void escape_response(client_Response *response)
{
    JsonError error;
    arena_free(response->arena);
    response->arena = arena_new(0, NULL, NULL);
    response->json = json_parse(response->arena, response->body, strlen(response->body),
                                CLIENT_MAX_JSON_DEPTH, &error);
    escape_strings(response->arena, (JsonValue *)response->json);
}

/* Like a progress bar, the notice is only for people. */
static void report_delay(const client_Request *request)
{
    if (isatty(STDERR_FILENO))
        fprintf(stderr, "enr: waiting up to %u s for a response from the node on this machine\n",
                request->timeout_s);
}

int enr_request(enr_Request *request, const char *method, const char *path)
{
    return enr_request_with_body(request, method, path, NULL, 0);
}

int enr_request_with_body(enr_Request *request, const char *method, const char *path,
                          const void *body, size_t len)
{
    client_Response *response = &request->response;
    client_response_free(response);
    *response = client_send(&(client_Request){.directory = request->config.directory,
                                              .method = method,
                                              .path = path,
                                              .body = body,
                                              .body_len = len,
                                              .timeout_s = ENR_REQUEST_TIMEOUT_S,
                                              .on_delay = report_delay});
    return enr_check_response(request, !strcmp(method, "POST"));
}

int enr_decode(enr_Request *request, const dol_Type *type, void *value)
{
    Out text = {0};
    json_write(&text, request->response.json);
    if (!request->memory)
        request->memory = core_new_memory();
    bool is_valid = core_read_json(request->memory, type, (dol_String){text.data, text.len}, value);
    out_free(&text);
    return is_valid ? ENR_EXIT_OK
                    : enr_error(
                          "cannot read the node's response; if enr was upgraded, restart the node");
}

int enr_ask(enr_Request *request, const char *method, const char *path, const dol_Type *type,
            void *value)
{
    int code = enr_request(request, method, path);
    return code ? code : enr_decode(request, type, value);
}

void enr_end(enr_Request *request)
{
    client_response_free(&request->response);
    dol_context_free(request->memory);
    request->memory = NULL;
}

const char *enr_parameter(Arena *arena, const char *name, const char *value)
{
    Out text = {.arena = arena};
    if (!value)
        return "";
    out_printf(&text, "%s=", name);
    for (; *value; value++)
        out_printf(&text, "%%%02X", (unsigned char)*value);
    out_char(&text, '&');
    return text.data;
}

int enr_check_response(enr_Request *request, bool is_post)
{
    client_Response *response = &request->response;
    if (response->connect_error == EACCES)
        return enr_error("no permission to use %s/" CLIENT_SOCKET_NAME
                         "; run the command as the node's user or as root",
                         request->config.directory);
    if (!response->sent)
        return enr_error("cannot connect to the node; start it with 'enr node'");
    if (!response->status) {
        enr_error("no response from the node%s. Check that its process is running, and see its log",
                  is_post ? "; the request may have succeeded" : "");
        return is_post ? ENR_EXIT_UNKNOWN : ENR_EXIT_ERROR;
    }
    if (response->json)
        escape_response(response);
    const char *error = client_string(client_member(response->json, "error"), "message");
    if (response->status != 200)
        return *error ? enr_error("%s", error)
                      : enr_error("the node responded with HTTP status %d", response->status);
    return response->json ? ENR_EXIT_OK : enr_error("the node's response is not valid JSON");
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
    if (!code && request->json)
        fputs(request->response.body, stdout);
    else if (!code)
        log_print_line("Open this link within two minutes. It works once: %s&login=%s", link,
                       client_string(request->response.json, "token"));
    client_response_free(&request->response);
    return code;
}

/* Prints part of a /v1/status response and returns the exit status. */
typedef int StatusPrinter(const JsonValue *status, bool is_verbose);

static int show_status(int argc, char **argv, const char *usage, StatusPrinter *print)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    if (enr_option(&request.args, "login"))
        return print_login_link(&request);
    code = enr_request(&request, "GET", "/v1/status");
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        code = print(request.response.json, enr_option(&request.args, "verbose"));
    if (!code && !request.json && print == print_status) {
        char link[ENR_LINK_BYTES];
        enr_page_link(request.config.directory, &request.config.http, link);
        putchar('\n');
        log_print_line("Status page: %s", link);
    }
    client_response_free(&request.response);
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

static int print_models(const JsonValue *status, bool is_verbose)
{
    (void)is_verbose;
    enr_print_models(client_member(status, "gateway"));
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

static void print_screen(const JsonValue *status)
{
    enum { SHOWN_REQUESTS = 4 };
    const JsonValue *gateway = client_member(status, "gateway");
    fputs("\033[H\033[2J", stdout); /* clears the screen */
    printf("Node %s. Press q to quit.\n", client_string(status, "name"));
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
    int code;
    if (!enr_begin(argc, argv, top_usage, 0, 0, &request, &code))
        return code;
    while ((code = enr_request(&request, "GET", "/v1/status")) == ENR_EXIT_OK) {
        print_screen(request.response.json);
        if (await_quit())
            break;
    }
    client_response_free(&request.response);
    return code;
}
