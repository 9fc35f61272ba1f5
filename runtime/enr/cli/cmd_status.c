/* enr status, members, gates, models and top, and the request helpers of all client commands. */
#include "enr/cli/cli.h"
#include "enr/cli/gateway_report.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/log.h"
#include "enr/base/os/files.h"
#include "util/out.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr status|members|gates|models|top [--config FILE] [--json]\n"
    "\n"
    "Queries the running node on this machine. 'enr top' repeats that until you press q.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the node's response as JSON (ignored by top)\n"
    "      --login         (status) print a link that unlocks the status page's controls\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 on success, 2 on a usage error or if the node does not respond.\n";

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

/* Prints the gateway's providers and queued requests, if the node runs a gateway. */
static void print_gateway(const JsonValue *status)
{
    const JsonValue *gateway = client_member(status, "gateway");
    const JsonValue *providers = client_member(gateway, "providers");
    const JsonValue *waiting = client_member(gateway, "waiting");
    if (!providers)
        return;
    putchar('\n');
    log_print_line("%s", client_string(gateway, "message"));
    for (uint32_t i = 0; i < providers->len; i++)
        log_print_line("  %-19s %s", client_string(&providers->items[i], "name"),
                       client_string(&providers->items[i], "presence"));
    for (uint32_t i = 0; waiting && i < waiting->len; i++)
        log_print_line("  A request for %s is queued. %s",
                       client_string(&waiting->items[i], "model"),
                       client_string(&waiting->items[i], "reason"));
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

static int print_status(const JsonValue *status)
{
    const JsonValue *node_status = client_member(status, "node"),
                    *log = client_member(status, "log");
    const JsonValue *nexus = client_member(node_status, "nexus"),
                    *events = client_array(status, "events");
    const char *name = client_string(status, "id"), *credits = credits_of(status, name);
    char age[ENR_AGE_BYTES];
    puts(name);
    enr_print_findings(status);
    const JsonValue *notices = client_array(client_member(status, "gateway"), "notices");
    for (uint32_t i = 0; i < notices->len; i++)
        printf("NOTICE: %s\n", notices->items[i].text);
    printf("  Its name is %s.\n", client_string(status, "name"));
    if (client_is_true(node_status, "draining"))
        puts("  It is draining ('enr drain').");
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
    print_gateway(status);
    enr_print_matrix(status);
    return ENR_EXIT_OK;
}

static bool is_narrow_terminal(void)
{
    enum { MIN_WIDE_COLUMNS = 128 }; /* columns needed for the full member table */
    struct winsize size;
    return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col &&
           size.ws_col < MIN_WIDE_COLUMNS;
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

static const char *or_dash(const JsonValue *peer, const char *key)
{
    return *client_string(peer, key) ? client_string(peer, key) : "-";
}

/* A `narrow` table abbreviates ids to 8 digits and omits addresses and versions. */
static void print_member_table(const JsonValue *status, bool narrow)
{
    const JsonValue *peers = client_array(status, "peers");
    int name_width = 4, id_width = narrow ? 8 : 32, address = narrow ? 0 : 24,
        version = narrow ? 0 : 10;
    for (uint32_t i = 0; i < peers->len; i++) {
        int len = (int)strlen(client_string(&peers->items[i], "name"));
        name_width = len > name_width ? len : name_width;
    }
    char age[ENR_AGE_BYTES];
    enr_describe_age(client_member(status, "ledger"), age);
    printf("%-*s  %-*s  %-10s%-8s%-*s%-*s%-8s%-8sCREDITS (%s)\n", id_width, "ID", name_width,
           "NAME", "STATE", "ROLE", address, narrow ? "" : "ADDRESS", version,
           narrow ? "" : "VERSION", "FORMAT", "REGION", age);
    for (uint32_t i = 0; i < peers->len; i++) {
        const JsonValue *peer = &peers->items[i];
        const char *id = client_string(peer, "id"), *credits = credits_of(status, id);
        char state[16];
        snprintf(state, sizeof state, "%s",
                 client_string(peer, client_is_true(peer, "revoked") ? "membership" : "state"));
        if (!client_is_true(peer, "revoked") && !strcmp(id, client_string(status, "id")) &&
            enr_finding(status, "not_a_member"))
            snprintf(state, sizeof state, "%s", "refused");
        state[0] = (char)toupper((unsigned char)state[0]);
        printf("%.*s  %-*s  %-10s%-8s%-*s%-*s%-8s%-8s%s\n", id_width, id, name_width,
               client_string(peer, "name"), state, enr_role_of(peer), address,
               narrow ? "" : client_string(peer, "address"), version,
               narrow ? "" : or_dash(peer, "version"), or_dash(peer, "format"),
               or_dash(peer, "region"), credits ? credits : "-");
    }
}

static int print_members(const JsonValue *status)
{
    print_member_table(status, false);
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
static int print_gates(const JsonValue *status)
{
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

/* Returns the first argument that is a negative number, or NULL. getopt would misreport such an
   argument as an unknown option. */
static const char *find_negative(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (argv[i][0] == '-' && argv[i][1] >= '0' && argv[i][1] <= '9')
            return argv[i];
    return NULL;
}

bool enr_begin(int argc, char **argv, const char *help, int min_args, int max_args,
               enr_Request *request, int *code)
{
    assert(0 <= min_args && min_args <= max_args);
    const char *negative = max_args ? find_negative(argc, argv) : NULL;
    *request = (enr_Request){0};
    *code = ENR_EXIT_ERROR;
    if (negative) {
        enr_error("'%s': an amount cannot be negative", negative);
        return false;
    }
    request->arg_count =
        enr_read_config_option(argc, argv, help, request->config_path, &request->json);
    if (request->arg_count == -1)
        *code = ENR_EXIT_OK;
    if (request->arg_count < 0)
        return false;
    if (request->arg_count < min_args || request->arg_count > max_args) {
        enr_error("wrong number of arguments; see 'enr %s --help'", argv[0]);
        return false;
    }
    return node_read_config(request->config_path, &request->config);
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

/* Prints part of a /v1/status response and returns the exit status. */
typedef int StatusPrinter(const JsonValue *status);

static int show_status(int argc, char **argv, StatusPrinter *print)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "GET", "/v1/status");
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        code = print(request.response.json);
    if (!code && !request.json && print == print_status) {
        char link[ENR_LINK_BYTES];
        enr_page_link(request.config.directory, &request.config.http, link);
        log_print_line("Status page: %s", link);
    }
    client_response_free(&request.response);
    return code;
}

static int print_login_link(int argc, char **argv)
{
    enr_Request request;
    char link[ENR_LINK_BYTES];
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "POST", "/v1/login");
    enr_page_link(request.config.directory, &request.config.http, link);
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        log_print_line("Open this link within two minutes. It works once: %s&login=%s", link,
                       client_string(request.response.json, "token"));
    client_response_free(&request.response);
    return code;
}

int cmd_status(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (!strcmp(argv[i], "--login")) {
            memmove(argv + i, argv + i + 1, (size_t)(argc - i) * sizeof *argv);
            return print_login_link(argc - 1, argv);
        }
    return show_status(argc, argv, print_status);
}

int cmd_members(int argc, char **argv)
{
    return show_status(argc, argv, print_members);
}

int cmd_gates(int argc, char **argv)
{
    return show_status(argc, argv, print_gates);
}

static int print_models(const JsonValue *status)
{
    enr_print_models(client_member(status, "gateway"));
    puts("\nTo connect Claude Code, Codex, OpenCode, Continue, Open WebUI or Home Assistant, see\n"
         "docs/enr/how-to/clients.md.");
    return ENR_EXIT_OK;
}

int cmd_models(int argc, char **argv)
{
    return show_status(argc, argv, print_models);
}

/* ---- enr top ---- */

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
    print_member_table(status, is_narrow_terminal());
    fflush(stdout);
}

int cmd_top(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    while ((code = enr_request(&request, "GET", "/v1/status")) == ENR_EXIT_OK) {
        print_screen(request.response.json);
        if (await_quit())
            break;
    }
    client_response_free(&request.response);
    return code;
}
