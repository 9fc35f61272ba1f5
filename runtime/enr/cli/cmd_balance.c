/* enr credits balance, and the options and the request that it shares with enr market. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <node/api.h>

#include <inttypes.h>
#include <stdlib.h>

static const char usage[] =
    "usage: enr credits balance [NODE] [--region N] [--stale] [--config FILE] [--json]\n"
    "\n"
    "Lists the balances in a region's ledger, or only the balance of NODE. The result includes\n"
    "every payment that ended before the command started. It works on any node, but needs a\n"
    "majority of the region's voters. A balance includes the credits in reservations, bids and\n"
    "escrow; if there are any, the available credits follow in parentheses.\n"
    "\n" ENR_READ_OPTIONS;

void enr_describe_age(dol_Option_UInt64 age_ms, char text[ENR_AGE_BYTES])
{
    const uint64_t minute = 60, hour = 60 * minute, day = 24 * hour;
    uint64_t ms = age_ms.value, seconds = ms / 1000 + (ms % 1000 != 0);
    uint64_t unit = seconds > 2 * day       ? day
                    : seconds > 2 * hour    ? hour
                    : seconds > 10 * minute ? minute
                                            : 1;
    if (!age_ms.some)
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

void enr_print_staleness(dol_String source, dol_Option_UInt64 age_ms)
{
    char age[ENR_AGE_BYTES];
    enr_describe_age(age_ms, age);
    if (!enr_is(source, "leader"))
        printf("Stale read: this node's %.*s of the ledger is %s.\n", ENR_TEXT(source), age);
}

static int print_reading(enr_Request *request, const enr_ReadCommand *command)
{
    enr_Status status;
    void *reading = node_alloc(1, command->type->size);
    int code = enr_decode(request, command->type, reading);
    if (!code &&
        !(code = enr_ask(request, "GET", "/v1/status", &node_api_StatusResponse_type, &status)))
        command->print(&status, reading);
    free(reading);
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
        enr_error("'enr %s --stale' shows this node's own copy, which may be out of date",
                  enr_full_name(argv[0]));
    if (!code && !enr_print_json(&request))
        code = print_reading(&request, command);
    enr_end(&request);
    return code;
}

static void print_balances(const enr_Status *status, const void *response)
{
    const node_api_BalancesResponse *reading = response;
    for (uint32_t i = 0; i < reading->balances.len; i++) {
        dol_String id = reading->balances.entries[i].key.value, name = enr_name_of(status, id);
        const node_api_WalletBalance *wallet = &reading->balances.entries[i].value;
        if (dol_string_equal(name, id))
            name = dol_str("(not a member)");
        printf("%-34.*s%-12" PRIu64 " %.*s", ENR_TEXT(id), wallet->total, ENR_TEXT(name));
        if (wallet->available != wallet->total)
            printf(" (%" PRIu64 " available)", wallet->available);
        putchar('\n');
    }
    if (!reading->balances.len)
        printf("No node has credits in region %" PRIu64 ".\n", reading->region.value);
    enr_print_staleness(reading->source, reading->age_ms);
}

int cmd_balance(int argc, char **argv)
{
    return enr_run_read(argc, argv,
                        &(enr_ReadCommand){usage, "/v1/balances", true,
                                           &node_api_BalancesResponse_type, print_balances});
}
