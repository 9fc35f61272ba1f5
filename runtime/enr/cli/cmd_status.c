/* enr status, members, balance, gates and top: questions to the node of this machine. */
#include "enr/cli/cli.h"
#include "enr/cli/http.h"
#include "enr/cli/node_commands.h"

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr status|members|balance|gates|top [--config FILE] [--json]\n"
    "\n"
    "Asks the node of this machine, which must run.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   enr.toml of the node ($ENR_CONFIG, or ~/.enr/enr.toml)\n"
    "  -j, --json          print the answer as JSON\n"
    "  -h, --help          print this\n"
    "\n"
    "Exit status: 0; 2: the node did not answer, or the command line is wrong.\n";

const char *enr_text(const JsonValue *v, const char *key)
{
    const JsonValue *found = v ? json_get(v, key) : NULL;
    return found && found->text ? found->text : "";
}

bool enr_is_true(const JsonValue *v, const char *key)
{
    const JsonValue *found = json_get(v, key);
    return found && found->kind == JSON_TRUE;
}

/* Returns the credits of a node according to the books of the node that was asked, or NULL if that
   node keeps no books. */
static const char *credits_of(const JsonValue *status, const char *name)
{
    const JsonValue *owned = json_get(json_get(status, "picture"), "owned");
    const JsonValue *credits = owned ? json_get(owned, name) : NULL;
    return credits ? enr_text(credits, "amount") : NULL;
}

/* What the machines behind the gateway are doing, and who waits for them. */
static void print_gateway(const JsonValue *status)
{
    const JsonValue *gateway = json_get(status, "gateway");
    const JsonValue *providers = gateway ? json_get(gateway, "providers") : NULL;
    const JsonValue *waiting = gateway ? json_get(gateway, "waiting") : NULL;
    if (!providers)
        return;
    printf("\n%s\n", enr_text(gateway, "message"));
    for (uint32_t i = 0; i < providers->len; i++)
        printf("  %-20s%s\n", enr_text(&providers->items[i], "name"),
               enr_text(&providers->items[i], "presence"));
    for (uint32_t i = 0; waiting && i < waiting->len; i++)
        printf("  A request for %s waits. %s\n", enr_text(&waiting->items[i], "model"),
               enr_text(&waiting->items[i], "why"));
}

static int print_status(const JsonValue *status)
{
    const JsonValue *node_status = json_get(status, "picture"), *log = json_get(status, "log");
    const JsonValue *nexus = json_get(node_status, "nexus"), *events = json_get(status, "events");
    const char *name = enr_text(status, "name"), *credits = credits_of(status, name);
    printf("%s\n", name);
    if (enr_is_true(node_status, "leaving"))
        puts("  It gives its duties to others ('enr drain').");
    printf("  It %s.\n", enr_is_true(status, "leads")   ? "leads its region and keeps the books"
                         : enr_is_true(status, "votes") ? "keeps the books with others"
                                                        : "follows, and keeps no books");
    if (nexus && nexus->kind == JSON_STRING)
        printf("  The region is led by %.8s, in term %s.\n", nexus->text,
               enr_text(node_status, "term"));
    else
        puts("  Nobody leads the region now.");
    if (credits)
        printf("  It has %s credits.\n", credits);
    printf("  Its log has %s records in %s bytes; %s entries are in the books.\n",
           enr_text(log, "records"), enr_text(log, "bytes"), enr_text(log, "applied"));
    for (uint32_t i = events->len > 5 ? events->len - 5 : 0; i < events->len; i++)
        printf("  - %s\n", enr_text(&events->items[i], "text"));
    print_gateway(status);
    return ENR_EXIT_OK;
}

static bool is_narrow_terminal(void)
{
    enum { WIDE = 88 }; /* columns that the table of members needs */
    struct winsize size;
    return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col && size.ws_col < WIDE;
}

/* A `narrow` table has short names, as the events do, and no addresses. */
static void print_member_table(const JsonValue *status, bool narrow)
{
    const JsonValue *peers = json_get(status, "peers");
    int letters = narrow ? 8 : 32, address = narrow ? 0 : 24;
    printf("%-*s  %-10s%-*s%-8s%s\n", letters, "NAME", "STATE", address, narrow ? "" : "ADDRESS",
           "REGION", "CREDITS");
    for (uint32_t i = 0; i < peers->len; i++) {
        const JsonValue *peer = &peers->items[i];
        const char *name = enr_text(peer, "name"), *credits = credits_of(status, name);
        printf("%.*s  %-10s%-*s%-8s%s\n", letters, name,
               enr_is_true(peer, "revoked") ? "Revoked" : enr_text(peer, "standing"), address,
               narrow ? "" : enr_text(peer, "address"),
               json_get(peer, "region") ? enr_text(peer, "region") : "-", credits ? credits : "-");
    }
}

static int print_members(const JsonValue *status)
{
    print_member_table(status, false);
    return ENR_EXIT_OK;
}

static int print_balance(const JsonValue *status)
{
    const JsonValue *owned = json_get(json_get(status, "picture"), "owned");
    if (!owned || !owned->len)
        return enr_error("this node keeps no books; ask one that does ('enr status' tells)");
    for (uint32_t i = 0; i < owned->len; i++)
        printf("%-34s%s\n", owned->items[2 * i].text, enr_text(&owned->items[2 * i + 1], "amount"));
    return ENR_EXIT_OK;
}

static int print_gates(const JsonValue *status)
{
    const JsonValue *node_status = json_get(status, "picture");
    const JsonValue *shut = json_get(node_status, "shut"),
                    *isolated = json_get(node_status, "isolated");
    for (uint32_t i = 0; i < shut->len; i++)
        printf("%-34sthis node does not deal with it\n", shut->items[i].text);
    for (uint32_t i = 0; i < isolated->len; i++)
        printf("%-34sits credits wait in escrow\n", isolated->items[i].text);
    if (!shut->len && !isolated->len)
        puts("All gates are open.");
    return ENR_EXIT_OK;
}

/* ---- requests ---- */

/* Returns an argument that is a negative number, or NULL. getopt would take it for an option. */
static const char *find_negative(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (argv[i][0] == '-' && argv[i][1] >= '0' && argv[i][1] <= '9')
            return argv[i];
    return NULL;
}

bool enr_begin(int argc, char **argv, const char *help, int least, int most, enr_Request *request,
               int *code)
{
    char path[NODE_PATH];
    const char *negative = most ? find_negative(argc, argv) : NULL;
    *request = (enr_Request){0};
    *code = ENR_EXIT_ERROR;
    if (negative) {
        enr_error("'%s': an amount cannot be negative", negative);
        return false;
    }
    request->words = enr_read_config_option(argc, argv, help, path, &request->json);
    if (request->words == -1)
        *code = ENR_EXIT_OK;
    if (request->words < 0)
        return false;
    if (request->words < least || request->words > most) {
        enr_error("'enr %s --help' tells how it is used", argv[0]);
        return false;
    }
    return node_read_config(path, &request->config);
}

int enr_request(enr_Request *request, const char *method, const char *path)
{
    char file[NODE_PATH];
    node_Bytes body, token = {0};
    JsonError error;
    bool post = !strcmp(method, "POST");
    node_data_path(&request->config, "api.token", file);
    if (post && !node_read_file(file, 100, &token))
        return enr_error("%s: %s", file, strerror(errno));
    arena_free(request->arena);
    request->arena = arena_new(0, NULL, NULL);
    int status = enr_http(&request->config.http, method, path, (char *)token.data, "", 60, &body);
    const char *text = status > 0 ? arena_strndup(request->arena, (char *)body.data, body.len) : "";
    const JsonValue *answer = json_parse(request->arena, text, strlen(text), 100, &error);
    request->text = text;
    request->answer = answer;
    node_bytes_free(&body);
    node_bytes_free(&token);
    if (!status)
        return enr_error("the node does not answer; 'enr node' runs it");
    if (status < 0) {
        enr_error("the node did not answer in time%s", post ? "; it may have done this" : "");
        return post ? ENR_EXIT_UNKNOWN : ENR_EXIT_ERROR;
    }
    if (status != 200)
        return enr_error("%s", answer ? enr_text(answer, "error") : "the node refuses");
    return answer ? ENR_EXIT_OK : enr_error("the node's answer cannot be read");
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
        fputs(request.text, stdout);
    else if (!code)
        code = print(request.answer);
    arena_free(request.arena);
    return code;
}

int cmd_status(int argc, char **argv)
{
    return show_status(argc, argv, print_status);
}

int cmd_members(int argc, char **argv)
{
    return show_status(argc, argv, print_members);
}

int cmd_balance(int argc, char **argv)
{
    return show_status(argc, argv, print_balance);
}

int cmd_gates(int argc, char **argv)
{
    return show_status(argc, argv, print_gates);
}

int cmd_top(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 0, &request, &code))
        return code;
    while ((code = enr_request(&request, "GET", "/v1/status")) == ENR_EXIT_OK) {
        fputs("\033[H\033[2J", stdout); /* clears the screen */
        print_status(request.answer);
        putchar('\n');
        print_member_table(request.answer, is_narrow_terminal());
        fflush(stdout);
        sleep(1);
    }
    arena_free(request.arena);
    return code;
}
