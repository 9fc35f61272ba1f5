/* enr credits balance, and the options and the request that it shares with enr market. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <inttypes.h>

static const char usage[] =
    "usage: enr credits balance [NODE] [--region N] [--stale] [--config FILE] [--json]\n"
    "\n"
    "Lists the balances in a region's ledger, or only the balance of NODE. The result includes\n"
    "every payment that ended before the command started. It works on any node, but needs a\n"
    "majority of the region's voters. A balance includes the credits in reservations, bids and\n"
    "escrow; if there are any, the available credits follow in parentheses.\n"
    "\n" ENR_READ_OPTIONS;

void enr_describe_age(const JsonValue *reading, char text[ENR_AGE_BYTES])
{
    const uint64_t minute = 60, hour = 60 * minute, day = 24 * hour;
    uint64_t ms = client_u64(reading, "age_ms"), seconds = ms / 1000 + (ms % 1000 != 0);
    uint64_t unit = seconds > 2 * day       ? day
                    : seconds > 2 * hour    ? hour
                    : seconds > 10 * minute ? minute
                                            : 1;
    if (!*client_string(reading, "age_ms"))
        snprintf(text, ENR_AGE_BYTES, "of unknown age");
    else
        snprintf(text, ENR_AGE_BYTES, "up to %" PRIu64 " %s old", (seconds + unit - 1) / unit,
                 unit == day      ? "days"
                 : unit == hour   ? "h"
                 : unit == minute ? "min"
                                  : "s");
}

/* Appends the query string that the options ask for to `path`. Returns false if the command must
   exit at once, with the exit status in *code. */
static bool write_path(const enr_Args *args, const char *route, char *path, size_t size)
{
    char region[40] = "";
    uint64_t number = 0;
    const char *node = args->count ? *args->words : "";
    if (!enr_number_option(args, "region", 0, UINT64_MAX, &number))
        return false;
    if (args->count && !enr_is_node(node))
        return !enr_error("'%s' is not the name or id of a node; see 'enr status members'", node);
    if (enr_option(args, "region"))
        snprintf(region, sizeof region, "&region=%" PRIu64, number);
    snprintf(path, size, "%s?stale=%s%s%s%s", route, enr_option(args, "stale") ? "true" : "false",
             region, *node ? "&node=" : "", node);
    return true;
}

static int print_reading(enr_Request *request, const enr_ReadCommand *command)
{
    char age[ENR_AGE_BYTES];
    client_Response reading = request->response;
    const char *source = client_string(reading.json, "source");
    request->response = (client_Response){0};
    int code = enr_request(request, "GET", "/v1/status");
    if (!code)
        command->print(request->response.json, reading.json);
    enr_describe_age(reading.json, age);
    if (!code && strcmp(source, "leader") != 0)
        printf("Stale read: this node's %s of the ledger is %s.\n", source, age);
    client_response_free(&reading);
    return code;
}

int enr_run_read(int argc, char **argv, const enr_ReadCommand *command)
{
    char path[200];
    enr_Request request = {0};
    int code;
    if (!enr_begin(argc, argv, command->usage, 0, command->takes_node, &request, &code) ||
        !write_path(&request.args, command->route, path, sizeof path))
        return code;
    code = enr_request(&request, "GET", path);
    if (!strcmp(client_string(client_member(request.response.json, "error"), "code"),
                "unavailable"))
        enr_error("'enr %s --stale' shows this node's own copy, which may be out of date", argv[0]);
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        code = print_reading(&request, command);
    client_response_free(&request.response);
    return code;
}

static void print_balances(const JsonValue *status, const JsonValue *reading)
{
    const JsonValue *balances = client_member(reading, "balances");
    for (uint32_t i = 0; balances && i < balances->len; i++) {
        const char *id = balances->items[2 * i].text;
        const JsonValue *wallet = &balances->items[2 * i + 1];
        const char *name = enr_name_of(status, id);
        printf("%-34s%-12s %s", id, client_string(wallet, "total"),
               strcmp(name, id) ? name : "(not a member)");
        if (client_u64(wallet, "available") != client_u64(wallet, "total"))
            printf(" (%s available)", client_string(wallet, "available"));
        putchar('\n');
    }
    if (!balances || !balances->len)
        printf("No node has credits in region %s.\n", client_string(reading, "region"));
}

int cmd_balance(int argc, char **argv)
{
    return enr_run_read(argc, argv,
                        &(enr_ReadCommand){usage, "/v1/balances", true, print_balances});
}
