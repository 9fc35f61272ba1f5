/* enr doctor, and the reachability matrix of enr status. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <node/api.h>

#include <ctype.h>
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

typedef paths_matrix_Reachability Entry;
typedef paths_matrix_ReachabilityRow Row;

/* Stores a node's name, or the start of its id if it has none or the name exceeds `max_len`. */
static const char *label(const enr_Status *status, dol_String id, size_t max_len,
                         char text[LABEL_BYTES])
{
    const enr_Peer *peer = enr_peer_of(status, id);
    id.len = id.len < 8 ? id.len : 8;
    dol_String shown = peer && peer->name.len && peer->name.len <= max_len ? peer->name : id;
    snprintf(text, LABEL_BYTES, "%.*s", ENR_TEXT(shown));
    return text;
}

/* Returns the round-trip time of an entry in ms, or a negative number if it is unknown. */
static double rtt_ms(const Entry *entry)
{
    return entry->rtt_us.some ? (double)entry->rtt_us.value / 1000 : -1;
}

/* ---- the matrix ---- */

/* Stores a cell such as "udp 0.4ms". `entry` may be NULL. */
static const char *cell(const Entry *entry, char text[LABEL_BYTES])
{
    if (!entry)
        return "?";
    const char *path = paths_matrix_PathKind_type.cases[entry->path].name,
               *mark = entry->one_way ? "*" : "";
    double rtt = rtt_ms(entry);
    if (rtt < 0)
        snprintf(text, LABEL_BYTES, "%s%s", path, mark);
    else
        snprintf(text, LABEL_BYTES, "%s %.*fms%s", path, rtt < 10, rtt, mark);
    *text = (char)tolower((unsigned char)*text);
    return text;
}

/* `from` is an element of `ids`, or NULL for the heading. */
static void print_row(const enr_Status *status, const dol_String *from, const dol_String *ids,
                      size_t count)
{
    char line[(MAX_MATRIX_NODES + 2) * LABEL_BYTES], text[LABEL_BYTES];
    const Row *row = from ? ENR_FIND(Row, status->reachability, from.value, *from) : NULL;
    int len = snprintf(line, sizeof line, "  %-*s", COLUMN_WIDTH,
                       from ? label(status, *from, COLUMN_WIDTH - 1, text) : "FROM \\ TO");
    for (size_t i = 0; i < count; i++) {
        const Entry *entry = row ? ENR_FIND(Entry, row->peers, to.value, ids[i]) : NULL;
        len += snprintf(line + len, sizeof line - (size_t)len, "%-*s", COLUMN_WIDTH,
                        !from             ? label(status, ids[i], COLUMN_WIDTH - 1, text)
                        : from == &ids[i] ? "-"
                                          : cell(entry, text));
    }
    if (row)
        log_print_line("%s%.0fs", line, (double)row->age_ms / 1000);
    else
        log_print_line("%s%s", line, from ? "no report" : "AGE");
}

/* Prints this node's row, and the entries of other rows that are not direct paths. */
static void print_list(const enr_Status *status)
{
    char from[LABEL_BYTES], to[LABEL_BYTES], text[LABEL_BYTES];
    ENR_EACH (Row, row, status->reachability)
        ENR_EACH (Entry, entry, row->peers)
            if (row == status->reachability.data || (entry->path != paths_matrix_PathKind_Udp &&
                                                     entry->path != paths_matrix_PathKind_Bus))
                log_print_line("  %-*s-> %-*s%-*s%.0fs ago", COLUMN_WIDTH,
                               label(status, row->from.value, COLUMN_WIDTH - 1, from), COLUMN_WIDTH,
                               label(status, entry->to.value, COLUMN_WIDTH - 1, to), COLUMN_WIDTH,
                               cell(entry, text), (double)row->age_ms / 1000);
    puts("  Direct paths between other nodes are omitted; --json lists them.");
}

static bool has_one_way_entry(const enr_Status *status)
{
    ENR_EACH (Row, row, status->reachability)
        ENR_EACH (Entry, entry, row->peers)
            if (entry->one_way)
                return true;
    return false;
}

void enr_print_matrix(const enr_Status *status)
{
    const Row *own = status->reachability.data;
    if (!status->reachability.len || !own->peers.len)
        return;
    puts("\nPaths and round-trip times:");
    if (own->peers.len < MAX_MATRIX_NODES) {
        dol_String ids[MAX_MATRIX_NODES] = {status->id};
        for (uint32_t i = 0; i < own->peers.len; i++)
            ids[i + 1] = own->peers.data[i].to.value;
        print_row(status, NULL, ids, own->peers.len + 1);
        for (uint32_t i = 0; i <= own->peers.len; i++)
            print_row(status, &ids[i], ids, own->peers.len + 1);
    } else {
        print_list(status);
    }
    if (has_one_way_entry(status))
        puts("  * UDP is lost in one direction; run 'enr doctor'.");
}

/* ---- enr doctor ---- */

const paths_doctor_Finding *enr_finding(const enr_Status *status, const char *code)
{
    return ENR_FIND(paths_doctor_Finding, status->findings, code, dol_str(code));
}

static void print_findings(const char *prefix, dol_List_paths_doctor_Finding findings)
{
    ENR_EACH (paths_doctor_Finding, finding, findings) {
        log_print_line("%s%.*s", prefix, ENR_TEXT(finding->problem));
        log_print_line("%*s%.*s", (int)strlen(prefix), "", ENR_TEXT(finding->remedy));
    }
}

void enr_print_findings(const enr_Status *status)
{
    print_findings("WARNING: ", status->findings);
}

static void print_route(const enr_Status *status, dol_List_enr_types_NodeId route)
{
    char name[LABEL_BYTES];
    if (!route.len)
        return;
    fputs("  Best chain of direct paths: this node", stdout);
    ENR_EACH (enr_types_NodeId, hop, route)
        printf(" -> %s", label(status, hop->value, LABEL_BYTES - 1, name));
    putchar('\n');
    if (route.len > 2)
        puts("  Traffic takes at most one relay, so connect two nodes of this chain directly.");
}

static void print_diagnosis(const enr_Status *status, const paths_doctor_Diagnosis *diagnosis)
{
    char name[LABEL_BYTES], via[LABEL_BYTES], rtt[48] = "";
    const Entry *entry = &diagnosis->reachability;
    label(status, entry->to.value, LABEL_BYTES - 1, name);
    if (rtt_ms(entry) >= 0)
        snprintf(rtt, sizeof rtt, ", round trip %.1f ms", rtt_ms(entry));
    if (entry->path == paths_matrix_PathKind_Udp)
        log_print_line("%s: direct at %.*s%s", name, ENR_TEXT(diagnosis->address.value), rtt);
    else if (entry->path == paths_matrix_PathKind_Relay)
        log_print_line("%s: relayed by %s%s", name,
                       label(status, entry->via.value.value, LABEL_BYTES - 1, via), rtt);
    else if (entry->path == paths_matrix_PathKind_Unreachable)
        log_print_line("%s: unreachable", name);
    else
        log_print_line("%s: over %s%s", name,
                       entry->path == paths_matrix_PathKind_Tcp ? "TCP only" : "NATS", rtt);
    print_findings("  - ", diagnosis->findings);
    print_route(status, diagnosis->route);
}

static void print_report(const enr_Status *status, const node_api_DoctorResponse *report)
{
    print_findings("WARNING: ", report->findings);
    print_findings("WARNING: ", report->advice);
    if (ENR_FIND(paths_doctor_Finding, report->findings, code, dol_str("not_a_member")))
        return; /* advice about paths would mislead */
    for (uint32_t i = 0; i < report->addresses.len; i++)
        log_print_line("%-20s%.*s", i ? "" : "This node announces",
                       ENR_TEXT(report->addresses.data[i]));
    if (!report->addresses.len)
        puts("This machine has no network address. Check its cable, Wi-Fi or VPN.");
    putchar('\n');
    ENR_EACH (paths_doctor_Diagnosis, diagnosis, report->peers)
        print_diagnosis(status, diagnosis);
    if (!report->peers.len)
        puts("There is no other node to examine.");
}

/* Reads the JSON, because the exit status of --json must not depend on decoding. */
static bool has_problem(const JsonValue *report)
{
    const JsonValue *peers = client_array(report, "peers");
    for (uint32_t i = 0; i < peers->len; i++)
        if (!strcmp(client_string(client_member(&peers->items[i], "reachability"), "path"),
                    "Unreachable"))
            return true;
    return client_array(report, "findings")->len;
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
static int measure_throughput(enr_Request *request, const node_api_DoctorResponse *report)
{
    char path[100];
    node_api_ThroughputResponse sent;
    if (report->peers.len != 1)
        return ENR_EXIT_OK;
    snprintf(path, sizeof path, "/v1/throughput?node=%.*s",
             ENR_TEXT(report->peers.data->reachability.to.value));
    fflush(stdout);
    if (enr_ask(request, "POST", path, &node_api_ThroughputResponse_type, &sent))
        return ENR_EXIT_VIOLATION;
    double bytes = (double)sent.bytes, duration_us = (double)sent.duration_us;
    printf("Throughput: %.1f Mbit/s (%.1f MiB sent in %.2f s)\n", 8 * bytes / duration_us,
           bytes / (1 << 20), duration_us / 1e6);
    return ENR_EXIT_OK;
}

int cmd_doctor(int argc, char **argv)
{
    enr_Request request;
    enr_Status status;
    node_api_DoctorResponse report = {0};
    int code;
    if (!enr_begin(argc, argv, usage, 0, 1, &request, &code))
        return code;
    code = examine(&request, request.args.count ? *request.args.words : NULL);
    bool is_violation = has_problem(request.response.json);
    if (!code && !enr_print_json(&request) &&
        !(code = enr_decode(&request, &node_api_DoctorResponse_type, &report)) &&
        !(code = enr_ask(&request, "GET", "/v1/status", &node_api_StatusResponse_type, &status)))
        print_report(&status, &report);
    if (!code && is_violation)
        code = ENR_EXIT_VIOLATION;
    if (!code && request.args.count && !request.json)
        code = measure_throughput(&request, &report);
    enr_end(&request);
    return code;
}
