/* enr doctor, and the reachability matrix of enr status. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static const char usage[] =
    "usage: enr doctor [NODE] [--config FILE] [--json]\n"
    "\n"
    "Probes every path from this node to NODE, or to all members. Explains why a peer is\n"
    "unreachable or has no direct path, and what to do about it. With NODE and without --json,\n"
    "also measures the throughput to NODE, by sending up to 32 MiB for at most a second. It also\n"
    "warns about unsafe settings, which do not change the exit status.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the node's response as JSON\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 if the peers are reachable, 1 if a peer is unreachable or there is a\n"
    "warning, 2 on a usage error or if the node does not respond.\n";

enum {
    /* Long enough for a round of connection attempts, and for a silent path to be given up. */
    PROBE_WAIT_MS = 2500,
    MAX_MATRIX_NODES = 6, /* more columns would not fit on a terminal */
    COLUMN_WIDTH = 15,
    LABEL_BYTES = 80
};

/* Stores a node's name, or the start of its id if it has none or the name exceeds `max_len`. */
static const char *label(const JsonValue *status, const char *id, size_t max_len,
                         char text[LABEL_BYTES])
{
    const JsonValue *peers = client_array(status, "peers");
    snprintf(text, LABEL_BYTES, "%.8s", id);
    for (uint32_t i = 0; i < peers->len; i++) {
        const char *name = client_string(&peers->items[i], "name");
        if (!strcmp(client_string(&peers->items[i], "id"), id) && *name && strlen(name) <= max_len)
            snprintf(text, LABEL_BYTES, "%s", name);
    }
    return text;
}

static bool has_path(const JsonValue *entry, const char *kind)
{
    return !strcmp(client_string(entry, "path"), kind);
}

/* Returns the round-trip time of an entry in ms, or a negative number if it is unknown. */
static double rtt_ms(const JsonValue *entry)
{
    const JsonValue *rtt = client_member(entry, "rtt_us");
    return rtt && rtt->kind == JSON_NUMBER ? atof(client_string(entry, "rtt_us")) / 1000 : -1;
}

/* ---- the matrix ---- */

/* Stores a cell such as "udp 0.4ms". `entry` may be NULL. */
static const char *cell(const JsonValue *entry, char text[LABEL_BYTES])
{
    const char *mark = client_is_true(entry, "one_way") ? "*" : "";
    double rtt = rtt_ms(entry);
    if (!entry)
        return "?";
    if (rtt < 0)
        snprintf(text, LABEL_BYTES, "%s%s", client_string(entry, "path"), mark);
    else
        snprintf(text, LABEL_BYTES, "%s %.*fms%s", client_string(entry, "path"), rtt < 10, rtt,
                 mark);
    *text = (char)tolower((unsigned char)*text);
    return text;
}

/* Returns the element of an array whose member `key` is `id`, or NULL. */
static const JsonValue *find(const JsonValue *array, const char *key, const char *id)
{
    for (uint32_t i = 0; i < array->len; i++)
        if (!strcmp(client_string(&array->items[i], key), id))
            return &array->items[i];
    return NULL;
}

static void print_row(const JsonValue *status, const char *from, const char **ids, size_t count)
{
    char line[(MAX_MATRIX_NODES + 2) * LABEL_BYTES], text[LABEL_BYTES];
    const JsonValue *row = from ? find(client_array(status, "reachability"), "from", from) : NULL;
    int len = snprintf(line, sizeof line, "  %-*s", COLUMN_WIDTH,
                       from ? label(status, from, COLUMN_WIDTH - 1, text) : "FROM \\ TO");
    for (size_t i = 0; i < count; i++)
        len +=
            snprintf(line + len, sizeof line - (size_t)len, "%-*s", COLUMN_WIDTH,
                     !from            ? label(status, ids[i], COLUMN_WIDTH - 1, text)
                     : from == ids[i] ? "-"
                                      : cell(find(client_array(row, "peers"), "to", ids[i]), text));
    if (row)
        log_print_line("%s%.0fs", line, atof(client_string(row, "age_ms")) / 1000);
    else
        log_print_line("%s%s", line, from ? "no report" : "AGE");
}

/* Prints this node's row, and the entries of other rows that are not direct paths. */
static void print_list(const JsonValue *status, const JsonValue *rows)
{
    char from[LABEL_BYTES], to[LABEL_BYTES], text[LABEL_BYTES];
    for (uint32_t i = 0; i < rows->len; i++) {
        const JsonValue *row = &rows->items[i], *peers = client_array(row, "peers");
        for (const JsonValue *entry = peers->items; entry < peers->items + peers->len; entry++)
            if (i == 0 || !(has_path(entry, "Udp") || has_path(entry, "Bus")))
                log_print_line(
                    "  %-*s-> %-*s%-*s%.0fs ago", COLUMN_WIDTH,
                    label(status, client_string(row, "from"), COLUMN_WIDTH - 1, from), COLUMN_WIDTH,
                    label(status, client_string(entry, "to"), COLUMN_WIDTH - 1, to), COLUMN_WIDTH,
                    cell(entry, text), atof(client_string(row, "age_ms")) / 1000);
    }
    puts("  Direct paths between other nodes are omitted; --json lists them.");
}

static bool has_one_way_entry(const JsonValue *rows)
{
    for (uint32_t i = 0; i < rows->len; i++) {
        const JsonValue *peers = client_array(&rows->items[i], "peers");
        for (uint32_t k = 0; k < peers->len; k++)
            if (client_is_true(&peers->items[k], "one_way"))
                return true;
    }
    return false;
}

void enr_print_matrix(const JsonValue *status)
{
    const JsonValue *rows = client_array(status, "reachability");
    const JsonValue *own = client_array(rows->len ? rows->items : NULL, "peers");
    if (!own->len)
        return;
    puts("\nPaths and round-trip times:");
    if (own->len < MAX_MATRIX_NODES) {
        const char *ids[MAX_MATRIX_NODES] = {client_string(status, "id")};
        for (uint32_t i = 0; i < own->len; i++)
            ids[i + 1] = client_string(&own->items[i], "to");
        print_row(status, NULL, ids, own->len + 1);
        for (uint32_t i = 0; i <= own->len; i++)
            print_row(status, ids[i], ids, own->len + 1);
    } else {
        print_list(status, rows);
    }
    if (has_one_way_entry(rows))
        puts("  * UDP is lost in one direction; run 'enr doctor'.");
}

/* ---- enr doctor ---- */

const JsonValue *enr_finding(const JsonValue *status, const char *code)
{
    return find(client_array(status, "findings"), "code", code);
}

static void print_warnings(const JsonValue *findings)
{
    for (uint32_t i = 0; i < findings->len; i++) {
        log_print_line("WARNING: %s", client_string(&findings->items[i], "problem"));
        log_print_line("         %s", client_string(&findings->items[i], "remedy"));
    }
}

void enr_print_findings(const JsonValue *response)
{
    print_warnings(client_array(response, "findings"));
}

static void print_route(const JsonValue *status, const JsonValue *route)
{
    char name[LABEL_BYTES];
    if (!route->len)
        return;
    fputs("  Best chain of direct paths: this node", stdout);
    for (uint32_t i = 0; i < route->len; i++)
        printf(" -> %s", label(status, route->items[i].text, LABEL_BYTES - 1, name));
    putchar('\n');
    if (route->len > 2)
        puts("  Traffic takes at most one relay, so connect two nodes of this chain directly.");
}

static void print_diagnosis(const JsonValue *status, const JsonValue *diagnosis)
{
    char name[LABEL_BYTES], via[LABEL_BYTES], rtt[40] = "";
    const JsonValue *entry = client_member(diagnosis, "reachability");
    const JsonValue *findings = client_array(diagnosis, "findings");
    label(status, client_string(entry, "to"), LABEL_BYTES - 1, name);
    if (rtt_ms(entry) >= 0)
        snprintf(rtt, sizeof rtt, ", round trip %.1f ms", rtt_ms(entry));
    if (has_path(entry, "Udp"))
        log_print_line("%s: direct at %s%s", name, client_string(diagnosis, "address"), rtt);
    else if (has_path(entry, "Relay"))
        log_print_line("%s: relayed by %s%s", name,
                       label(status, client_string(entry, "via"), LABEL_BYTES - 1, via), rtt);
    else if (has_path(entry, "Unreachable"))
        log_print_line("%s: unreachable", name);
    else
        log_print_line("%s: over %s%s", name, has_path(entry, "Tcp") ? "TCP only" : "NATS", rtt);
    for (uint32_t i = 0; i < findings->len; i++) {
        log_print_line("  - %s", client_string(&findings->items[i], "problem"));
        log_print_line("    %s", client_string(&findings->items[i], "remedy"));
    }
    print_route(status, client_array(diagnosis, "route"));
}

static void print_report(const JsonValue *status, const JsonValue *report)
{
    const JsonValue *addresses = client_array(report, "addresses");
    const JsonValue *peers = client_array(report, "peers");
    enr_print_findings(report);
    print_warnings(client_array(report, "advice"));
    if (enr_finding(report, "not_a_member"))
        return; /* advice about paths would mislead */
    for (uint32_t i = 0; i < addresses->len; i++)
        log_print_line("%-20s%s", i ? "" : "This node announces", addresses->items[i].text);
    if (!addresses->len)
        puts("This machine has no network address. Check its cable, Wi-Fi or VPN.");
    putchar('\n');
    for (uint32_t i = 0; i < peers->len; i++)
        print_diagnosis(status, &peers->items[i]);
    if (!peers->len)
        puts("There is no other node to examine.");
}

static bool has_unreachable_peer(const JsonValue *report)
{
    const JsonValue *peers = client_array(report, "peers");
    for (uint32_t i = 0; i < peers->len; i++)
        if (has_path(client_member(&peers->items[i], "reachability"), "Unreachable"))
            return true;
    return false;
}

/* Leaves the report in request->response. The first request rejects an unknown node at once. */
static int examine(enr_Request *request, const char *node)
{
    static const struct timespec wait = {PROBE_WAIT_MS / 1000, PROBE_WAIT_MS % 1000 * 1000000L};
    char path[300] = "/v1/doctor";
    if (node) {
        size_t len = (size_t)snprintf(path, sizeof path, "/v1/doctor?node=");
        for (; *node && len + 4 < sizeof path; node++)
            len += (size_t)snprintf(path + len, sizeof path - len, "%%%02x", (unsigned char)*node);
    }
    int code = enr_request(request, "GET", path);
    if (!code)
        code = enr_request(request, "POST", "/v1/probe");
    if (code)
        return code;
    nanosleep(&wait, NULL);
    return enr_request(request, "GET", path);
}

/* Prints the throughput to the only peer of a report. Returns an exit status. */
static int measure_throughput(enr_Request *request, const JsonValue *report)
{
    char path[100];
    const JsonValue *peers = client_array(report, "peers");
    if (peers->len != 1)
        return ENR_EXIT_OK;
    snprintf(path, sizeof path, "/v1/throughput?node=%s",
             client_string(client_member(peers->items, "reachability"), "to"));
    fflush(stdout);
    if (enr_request(request, "POST", path))
        return ENR_EXIT_VIOLATION;
    double bytes = (double)client_u64(request->response.json, "bytes"),
           duration_us = (double)client_u64(request->response.json, "duration_us");
    printf("Throughput: %.1f Mbit/s (%.1f MiB sent in %.2f s)\n", 8 * bytes / duration_us,
           bytes / (1 << 20), duration_us / 1e6);
    return ENR_EXIT_OK;
}

int cmd_doctor(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, usage, 0, 1, &request, &code))
        return code;
    code = examine(&request, request.args.count ? *request.args.words : NULL);
    client_Response report = request.response;
    request.response = (client_Response){0};
    if (!code && request.json)
        fputs(report.body, stdout);
    else if (!code && !(code = enr_request(&request, "GET", "/v1/status")))
        print_report(request.response.json, report.json);
    if (!code && (has_unreachable_peer(report.json) || client_array(report.json, "findings")->len))
        code = ENR_EXIT_VIOLATION;
    if (!code && request.args.count && !request.json)
        code = measure_throughput(&request, report.json);
    client_response_free(&report);
    client_response_free(&request.response);
    return code;
}
