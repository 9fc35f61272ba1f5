/* enr admin audit: lists and verifies the signed logs. It reads the data directory, so the node
   need not be running. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/core/json.h"
#include "enr/platform/identity/setup.h"
#include "enr/platform/tlog/inclusion.h"
#include "enr/platform/tlog/inner.h"
#include "enr/platform/tlog/verify.h"
#include "util/out.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

static const char usage[] =
    "usage: enr admin audit [OPTION]...\n"
    "       enr admin audit verify [--json] [--config FILE]\n"
    "       enr admin audit verify PROOFS\n"
    "\n"
    "Lists the entries of the signed logs that this node stores, oldest first: the shared log of\n"
    "every node, its own audit log, and the audit logs that it witnesses. 'enr admin audit\n"
    "verify' checks their trees, signatures, cosignatures and daily roots. The node may be\n"
    "stopped. With PROOFS, it checks the output of 'enr admin audit --proof' instead, on any\n"
    "machine.\n"
    "\n"
    "options:\n"
    "      --log TYPE     only entries of the 'shared' or of the 'audit' logs\n"
    "      --author NODE  only entries of this node: a name, an id or the start of an id\n"
    "      --kind KIND    only entries of this kind; 'member' also selects 'member.joined'\n"
    "      --since TIME   only entries from this time on: a UTC date (2027-01-05), a timestamp\n"
    "                     (2027-01-05T09:30:00Z) or a duration before now (90m, 2d)\n"
    "      --until TIME   only entries before this time\n"
    "      --proof        print an inclusion proof for each entry\n"
    "      --json         print one JSON object per line\n"
    "  -c, --config FILE  the node's configuration\n"
    "  -h, --help         show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if a log fails verification, 2 on any other error.\n";

enum { TIME_BYTES = 40 };

typedef struct Options {
    const char *log, *author, *kind;
    uint64_t since_ms, until_ms;
    bool is_json, has_filter, prints_proofs;
} Options;

typedef struct Row {
    const tlog_Log *log;
    uint64_t index, time_ms, counter;
    char kind[TLOG_MAX_KIND_BYTES + 1];
    char *json;
} Row;

typedef struct Listing {
    const Options *options;
    const node_Peers *peers;
    const tlog_Log *log;
    node_Bytes rows;
} Listing;

/* ---- options ---- */

/* Returns false if the command must exit at once, with the exit status in *code. */
static bool read_options(const enr_Args *args, Options *options)
{
    const char *since = enr_option(args, "since"), *until = enr_option(args, "until");
    options->has_filter = enr_option_outside(args, "");
    options->log = enr_option(args, "log");
    options->author = enr_option(args, "author");
    options->kind = enr_option(args, "kind");
    options->prints_proofs = enr_option(args, "proof");
    options->is_json = enr_option(args, "json");
    if (options->log && strcmp(options->log, "shared") != 0 && strcmp(options->log, "audit") != 0)
        return !enr_error("invalid --log '%s': expected shared or audit", options->log);
    return (!since || enr_read_time(since, &options->since_ms)) &&
           (!until || enr_read_time(until, &options->until_ms));
}

/* ---- listing ---- */

/* Copies well-formed JSON to one line with the same meaning, in which no character can control a
   terminal. The caller frees the result. */
static char *to_safe_line(const char *json, size_t len)
{
    Arena *arena = arena_new(0, NULL, NULL);
    Out line = {.arena = arena}, escaped = {.arena = arena};
    for (size_t i = 0; i < len; i++)
        if ((uint8_t)json[i] >= ' ') /* the others are white space outside of strings */
            out_bytes(&line, &json[i], 1);
    out_escaped(&escaped, line.data, line.len, OUT_ESCAPE_JSON);
    char *copy = memcpy(node_alloc(escaped.len + 1, 1), escaped.data, escaped.len);
    arena_free(arena);
    return copy;
}

static bool has_kind(const char *kind, const char *wanted)
{
    size_t len = wanted ? strlen(wanted) : 0;
    return !wanted || (!strncmp(kind, wanted, len) && (!kind[len] || kind[len] == '.'));
}

static dol_String inviter_of(const Listing *listing)
{
    const node_Peer *peer =
        node_peer_by_id(listing->peers, listing->log->checkpoint.name.author, NODE_ID);
    uint32_t count = peer && peer->member ? peer->member->ancestors.len : 0;
    return count ? *(const dol_String *)NODE_ITEM(peer->member->ancestors, count - 1) : dol_str("");
}

static bool add_row(void *user, uint64_t index, const uint8_t *data, size_t len)
{
    Listing *listing = user;
    const Options *options = listing->options;
    Row row = {.log = listing->log, .index = index};
    tlog_Entry entry;
    if (!tlog_parse_entry(data, len, row.kind, &entry)) {
        entry = (tlog_Entry){.json = "null", .json_len = strlen("null")};
        snprintf(row.kind, sizeof row.kind, "%s", "malformed");
    }
    if (!has_kind(row.kind, options->kind) || entry.time_ms < options->since_ms ||
        entry.time_ms >= options->until_ms)
        return true;
    if (options->prints_proofs) {
        node_Bytes proof = {0};
        tlog_write_inclusion(listing->log, inviter_of(listing), index, data, len, &proof);
        fwrite(proof.data, 1, proof.len, stdout);
        node_bytes_free(&proof);
        return true;
    }
    row.time_ms = entry.time_ms;
    row.counter = entry.counter;
    row.json = to_safe_line(entry.json, entry.json_len);
    node_bytes_append(&listing->rows, &row, sizeof row);
    return true;
}

static int compare_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static int compare_rows(const void *left, const void *right)
{
    const Row *a = left, *b = right;
    int order = compare_numbers(a->time_ms, b->time_ms);
    order = order ? order : compare_numbers(a->counter, b->counter);
    order = order ? order : tlog_name_compare(&a->log->checkpoint.name, &b->log->checkpoint.name);
    return order ? order : compare_numbers(a->index, b->index);
}

static void print_row(const Row *row, bool is_json)
{
    const tlog_Name *name = &row->log->checkpoint.name;
    bool is_void = name->type == TLOG_SHARED && row->index >= row->log->limit.size;
    char time[TIME_BYTES] = "";
    struct tm utc;
    if (gmtime_r(&(time_t){(time_t)(row->time_ms / 1000)}, &utc))
        strftime(time, sizeof time, "%Y-%m-%dT%H:%M:%S", &utc);
    unsigned ms = (unsigned)(row->time_ms % 1000);
    if (is_json)
        printf("{\"time\":\"%s.%03uZ\",\"counter\":%" PRIu64
               ",\"author\":\"%s\",\"life\":\"%016" PRIx64 "\",\"log\":\"%s\",\"index\":%" PRIu64
               ",\"void\":%s,\"kind\":\"%s\",\"body\":%s}\n",
               time, ms, row->counter, name->author, name->life, tlog_type_name(name->type),
               row->index, is_void ? "true" : "false", row->kind, row->json);
    else
        printf("%s.%03uZ %.8s %-6s %4" PRIu64 " %s%s %s\n", time, ms, name->author,
               tlog_type_name(name->type), row->index, is_void ? "(void) " : "", row->kind,
               row->json);
}

/* Returns the id of the node that `text` denotes, or NULL after reporting an error. */
static const char *find_author(const node_Peers *peers, const char *text)
{
    node_Peer *other, *peer = node_peer_find(peers, text, &other);
    if (peer && !other)
        return peer->id;
    if (peer)
        enr_error("'%s' matches both %s and %s; give more of the id", text, peer->id, other->id);
    else
        enr_error("no node has the name or id '%s'; 'enr status members' lists the nodes", text);
    return NULL;
}

static int list(const node_Roster *roster, const Options *options)
{
    tlog_Store *store = roster->logs;
    Listing listing = {.options = options, .peers = roster->peers};
    const char *author = options->author ? find_author(roster->peers, options->author) : NULL;
    if (options->author && !author)
        return ENR_EXIT_ERROR;
    int code = store->damaged.len ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
    for (size_t i = 0; i < store->count; i++) {
        const tlog_Log *log = listing.log = store->logs[i];
        if (log->is_replaced)
            continue;
        const tlog_Name *name = &log->checkpoint.name;
        if ((author && strcmp(author, name->author) != 0) ||
            (options->log && strcmp(options->log, tlog_type_name(name->type)) != 0) ||
            tlog_log_read(log, 0, log->checkpoint.size, add_row, &listing))
            continue;
        tlog_fail_io(store, "read", log->directory);
        code = enr_error("%s", tlog_error(store));
    }
    Row *rows = (Row *)listing.rows.data;
    size_t count = listing.rows.len / sizeof *rows;
    if (count)
        qsort(rows, count, sizeof *rows, compare_rows);
    for (size_t i = 0; i < count; i++) {
        print_row(&rows[i], options->is_json);
        free(rows[i].json);
    }
    node_bytes_free(&listing.rows);
    TLOG_EACH_NAME(label, store->damaged)
    enr_error("logs/%s is damaged and is not listed; run 'enr admin audit verify'", label);
    return code;
}

/* ---- verifying ---- */

typedef struct Report {
    const node_Peers *peers;
    bool is_json;
} Report;

static const trust_roster_Member *member_of(const Report *report, const char *id)
{
    const node_Peer *peer = node_peer_by_id(report->peers, id, strlen(id));
    return peer ? peer->member : NULL;
}

static bool is_key_of(void *user, const char *id, const node_PublicKey *key)
{
    const trust_roster_Member *member = member_of(user, id);
    char fingerprint[NODE_ID + 1];
    node_id_of(key, fingerprint);
    for (uint32_t i = 0; member && i < member->keys.len; i++) {
        const trust_delegation_CertifiedKey *certified = NODE_ITEM(member->keys, i);
        if (dol_string_equal(certified->fingerprint, dol_str(fingerprint)))
            return true;
    }
    return !member; /* a node whose certificate became void has no known key, and no rights */
}

static bool is_revoked(void *user, const char *id)
{
    const trust_roster_Member *member = member_of(user, id);
    return !member || member->status != trust_roster_MemberStatus_Active;
}

static void print_json_string(const char *text)
{
    Arena *arena = arena_new(0, NULL, NULL);
    Out json = {.arena = arena}, escaped = {.arena = arena};
    out_json_string(&json, text, strlen(text));
    out_escaped(&escaped, json.data, json.len, OUT_ESCAPE_JSON);
    fwrite(escaped.data, 1, escaped.len, stdout);
    arena_free(arena);
}

static void print_problem(void *user, const char *place, const char *message)
{
    if (!((Report *)user)->is_json) {
        log_print_line("logs/%s: %s", place, message);
        return;
    }
    fputs("{\"place\":", stdout);
    print_json_string(place);
    fputs(",\"problem\":", stdout);
    print_json_string(message);
    puts("}");
}

/* A node writes the file `started` and an entry of its audit log whenever it starts. */
static bool is_own_audit_log_missing(const node_Config *config, const node_Roster *roster)
{
    char path[NODE_PATH];
    const char *id = roster->peers->me->id;
    tlog_Name name;
    for (size_t i = 0; i < roster->logs->count; i++) {
        name = roster->logs->logs[i]->checkpoint.name;
        if (name.type == TLOG_AUDIT && !strcmp(name.author, id))
            return false;
    }
    TLOG_EACH_NAME(label, roster->logs->damaged)
    if (tlog_parse_label(label, &name) && name.type == TLOG_AUDIT && !strcmp(name.author, id))
        return false;
    node_data_path(config, "started", path);
    return access(path, F_OK) == 0;
}

static int verify(const node_Config *config, const node_Roster *roster, bool is_json)
{
    tlog_Verification result = {.is_key_of = is_key_of,
                                .is_revoked = is_revoked,
                                .problem = print_problem,
                                .user = &(Report){roster->peers, is_json}};
    tlog_verify(roster->logs, &result);
    if (is_own_audit_log_missing(config, roster)) {
        char place[NODE_ID + sizeof ".*.audit"];
        snprintf(place, sizeof place, "%s.*.audit", roster->peers->me->id);
        print_problem(
            result.user, place,
            "this node's own audit log is missing; restart the node to fetch it from a witness");
        result.problems++;
    }
    printf(is_json ? "{\"logs\":%" PRIu64 ",\"entries\":%" PRIu64 ",\"cosignatures\":%" PRIu64
                     ",\"daily_roots\":%" PRIu64 ",\"problems\":%" PRIu64 "}\n"
                   : "Intact logs: %" PRIu64 ", entries: %" PRIu64 ", cosignatures: %" PRIu64
                     ", daily roots: %" PRIu64 ". Problems: %" PRIu64 ".\n",
           result.logs, result.entries, result.cosignatures, result.roots, result.problems);
    return result.problems ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}

/* A node's id is derived from its first key. Only the roster knows its later keys. */
static void print_inclusion(const tlog_Inclusion *proved)
{
    char fingerprint[NODE_ID + 1];
    const char *author = proved->checkpoint.name.author;
    node_id_of(&proved->key, fingerprint);
    if (!proved->is_first_key)
        printf("Key %s, which may or may not belong to node %s, ", fingerprint, author);
    else
        printf("Node %s ", author);
    log_print_line("has signed entry %" PRIu64 ": %.*s", proved->index, (int)proved->entry_len,
                   (const char *)proved->entry);
}

static int verify_proofs(const char *path)
{
    FILE *file = fopen(path, "r");
    if (!file)
        return enr_error("%s: %s", path, strerror(errno));
    tlog_Inclusion *proved = node_alloc(1, sizeof *proved);
    char *line = NULL;
    size_t size = 0, number = 0, defects = 0;
    for (ssize_t len; (len = getline(&line, &size, file)) > 0;) {
        const char *defect = tlog_verify_inclusion(line, (size_t)len, proved);
        number++;
        defects += defect != NULL;
        if (defect)
            enr_error("%s:%zu: %s", path, number, defect);
        else
            print_inclusion(proved);
    }
    free(line);
    free(proved);
    fclose(file);
    return !number   ? enr_error("%s has no proofs", path)
           : defects ? ENR_EXIT_VIOLATION
                     : ENR_EXIT_OK;
}

/* A log looks damaged for a moment while the running node replaces it with another branch. */
static bool read_logs(const node_Config *config, bool verifies, node_RosterCopy *copy)
{
    enum { REREADS = 2, PAUSE_MS = 200 };
    for (int i = 0; node_read_roster(config->directory, copy); i++) {
        for (tlog_Type type = 0; type < TLOG_TYPES; type++)
            if (type == TLOG_AUDIT || verifies)
                tlog_load_archive(copy->roster.logs, NULL, type);
        if (!copy->roster.logs->damaged.len || i == REREADS)
            return true;
        node_close_roster(copy);
        uv_sleep(PAUSE_MS);
    }
    return false;
}

int cmd_audit(int argc, char **argv)
{
    Options options = {.until_ms = UINT64_MAX};
    node_Config config;
    node_RosterCopy copy;
    enr_Args args;
    int code = ENR_EXIT_ERROR;
    if (!enr_parse(argc, argv, usage, 0, 2, &args) || !read_options(&args, &options))
        return args.code;
    bool verifies = args.count && !strcmp(*args.words, "verify");
    if (verifies && args.count == 2 && !options.has_filter && !options.is_json)
        return sodium_init() < 0 ? ENR_EXIT_ERROR : verify_proofs(args.words[1]);
    if (args.count > verifies)
        return enr_error("unexpected argument '%s'; see 'enr admin audit --help'",
                         args.words[verifies]);
    if (verifies && options.has_filter)
        return enr_error("'enr admin audit verify' checks all logs and takes no filter");
    if (sodium_init() < 0 || !enr_read_config(&args, &config))
        return ENR_EXIT_ERROR;
    if (read_logs(&config, verifies, &copy))
        code = verifies ? verify(&config, &copy.roster, options.is_json)
                        : list(&copy.roster, &options);
    node_close_roster(&copy);
    return code;
}
