/* enr dev route: replays a gateway's decision log with the built-in or a user-supplied routing
 * rule. */
#include "enr/cli/cli.h"
#include "util/out.h"
#ifdef ENR_NODE
#include "enr/gateway/seal.h"
#endif

#include <dlfcn.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

static const char usage[] =
    "usage: enr dev route --replay FILE [--with RULE.dol]\n"
    "\n"
    "Replays the decision log of a gateway (gateway.decision_log), verifies its signatures and\n"
    "reports the decisions that differ. Without --with, every decision must be reproduced.\n"
    "\n"
    "options:\n"
    "  -r, --replay FILE    the decision log\n"
    "  -w, --with RULE.dol  a file that defines 'fun rule(input: RoutingInput) -> Decision'\n"
    "  -h, --help           show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if a signature is invalid or, without --with, a decision\n"
    "differs, 2 on a usage error or if a file cannot be read.\n";

enum { MAX_SHOWN = 10 }; /* maximum number of differences to print in detail */

/* A zeroed `rule` selects the built-in rule. */
static gateway_balancer_Decision decide(dol_Context *ctx, dol_Fun rule,
                                        const gateway_balancer_RoutingInput *input)
{
    typedef gateway_balancer_Decision Call(dol_Context *, const void *,
                                           const gateway_balancer_RoutingInput *);
    return rule.code ? ((Call *)rule.code->call)(ctx, rule.env, input)
                     : gateway_balancer_decide(ctx, input);
}

static bool load_rule(const char *path, dol_Fun *rule)
{
    static const enr_ModuleSpec spec = {"gateway/balancer.dol", "rule",
                                        "fun rule(input: RoutingInput) -> Decision"};
    dol_Fun (*value)(dol_Context *);
    void *library = enr_load(path, &spec, NULL),
         *symbol = library ? dlsym(library, "expressions_e1") : NULL;
    if (!symbol)
        return false;
    memcpy(&value, &symbol, sizeof value);
    /* No context is needed: this call only returns the function value of a constant. */
    *rule = value(NULL);
    return true;
}

typedef struct Count {
    char name[64];
    uint64_t before, now;
} Count;

typedef struct Replay {
    const char *path;
    dol_Fun rule;
    uint64_t line, different, sealed, forged;
    dol_String text;   /* the current line */
    char previous[65]; /* the hash of the previous line */
    Count *counts;
    size_t count;
} Replay;

static Count *count_of(Replay *replay, const gateway_balancer_Record *record,
                       const gateway_balancer_Decision *decision)
{
    char name[64] = "(none)";
    if (decision->provider.some && decision->provider.value < record->input.providers.len) {
        dol_String text = record->input.providers.data[decision->provider.value].name;
        snprintf(name, sizeof name, "%.*s", (int)text.len, text.data);
    }
    for (size_t i = 0; i < replay->count; i++)
        if (!strcmp(replay->counts[i].name, name))
            return &replay->counts[i];
    replay->counts = realloc(replay->counts, (replay->count + 1) * sizeof *replay->counts);
    if (!replay->counts)
        abort();
    Count *count = &replay->counts[replay->count++];
    *count = (Count){0};
    memcpy(count->name, name, sizeof name);
    return count;
}

/* Checks the record's signature and its link to the previous line. The first line of a file has no
   link, and a hand-written file has no signatures. */
static void check_signature(dol_Context *ctx, Replay *replay, const gateway_balancer_Record *record)
{
#ifdef ENR_NODE
    gateway_Sealed sealed = gateway_sealed(ctx, record);
    bool is_linked =
        !record->previous.len || dol_string_equal(record->previous, dol_str(replay->previous));
    const char *defect = sealed == SEAL_WRONG ? "the signature does not match this decision"
                         : sealed == SEAL_MISSING && replay->sealed ? "the signature was removed"
                         : !is_linked ? "the previous line was changed or removed"
                                      : NULL;
    replay->sealed += !defect && sealed == SEAL_GOOD;
    if (defect && replay->forged++ < MAX_SHOWN)
        printf("line %" PRIu64 ": %s\n", replay->line, defect);
    gateway_hash_line(replay->text.data, replay->text.len, replay->previous);
#else
    (void)ctx, (void)replay, (void)record;
#endif
}

static void replay_decision(dol_Context *ctx, void *data)
{
    Replay *replay = data;
    gateway_balancer_Record record;
    dol_json_read(ctx, &gateway_balancer_Record_type, replay->text, &record);
    check_signature(ctx, replay, &record);
    gateway_balancer_Decision now = decide(ctx, replay->rule, &record.input);
    count_of(replay, &record, &record.decision)->before++;
    count_of(replay, &record, &now)->now++;
    if (dol_equal(&gateway_balancer_Decision_type, &record.decision, &now))
        return;
    if (replay->different++ < MAX_SHOWN) {
        dol_String before = gateway_balancer_in_words(ctx, &record.input, &record.decision);
        dol_String after = gateway_balancer_in_words(ctx, &record.input, &now);
        Out lines = {0};
        out_escaped(&lines, before.data, before.len, OUT_ESCAPE_LINE);
        out_str(&lines, "\n  now: ");
        out_escaped(&lines, after.data, after.len, OUT_ESCAPE_LINE);
        printf("line %" PRIu64 ": %s\n", replay->line, lines.data);
        out_free(&lines);
    }
}

static int replay_file(Replay *replay)
{
    FILE *file = fopen(replay->path, "r");
    dol_Context *ctx = dol_context_new(NULL);
    char *line = NULL;
    size_t size = 0;
    ssize_t len;
    int code = ENR_EXIT_OK;
    if (!file || !ctx)
        code = enr_error("%s: %s", replay->path, strerror(errno));
    while (!code && (len = getline(&line, &size, file)) > 0) {
        replay->line++;
        replay->text = (dol_String){line, (size_t)len};
        dol_context_reset(ctx);
        if (!dol_call(ctx, NULL, replay_decision, replay)) {
            /* Each line is parsed on its own, so libdol's error message always starts with "line 1,
               ". Drop that prefix. */
            static const char first[] = "line 1, ";
            dol_String message = dol_error(ctx)->message;
            size_t skip = message.len > strlen(first) && !memcmp(message.data, first, strlen(first))
                              ? strlen(first)
                              : 0;
            code = enr_error("%s:%" PRIu64 ": %.*s", replay->path, replay->line,
                             (int)(message.len - skip), message.data + skip);
        }
    }
    free(line);
    dol_context_free(ctx);
    if (file)
        fclose(file);
    return code;
}

static void print_counts(const Replay *replay)
{
    printf("%-30s%12s%12s\n", "provider", "recorded", "now");
    for (size_t i = 0; i < replay->count; i++) {
        Out name = {0};
        out_escaped(&name, replay->counts[i].name, strlen(replay->counts[i].name), OUT_ESCAPE_LINE);
        printf("%-30s%12" PRIu64 "%12" PRIu64 "\n", name.data, replay->counts[i].before,
               replay->counts[i].now);
        out_free(&name);
    }
    printf("%" PRIu64 " of %" PRIu64 " decisions are different.\n", replay->different,
           replay->line);
    if (replay->sealed || replay->forged)
        printf("%" PRIu64 " %s valid, %" PRIu64 " invalid.\n", replay->sealed,
               replay->sealed == 1 ? "signature is" : "signatures are", replay->forged);
}

int cmd_route(int argc, char **argv)
{
    enr_Args args;
    if (!enr_parse(argc, argv, usage, 0, 0, &args))
        return args.code;
    const char *with = enr_option(&args, "with");
    Replay replay = {.path = enr_option(&args, "replay")};
    if (!replay.path)
        return enr_error("'enr dev route' expects --replay FILE; see 'enr dev route --help'");
    if (with && !load_rule(with, &replay.rule))
        return ENR_EXIT_ERROR;
    int code = replay_file(&replay);
    if (!code)
        print_counts(&replay);
    free(replay.counts);
    bool broken = replay.forged || (replay.different && !with);
    return code ? code : broken ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}
