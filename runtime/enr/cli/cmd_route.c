/* enr route: repeats recorded decisions of a gateway, with its own rules or with those of a user.
 */
#include "enr/cli/cli.h"
#include "enr/gateway/rule.h"
#ifdef ENR_NODE
#include "enr/gateway/seal.h"
#endif

#include <dlfcn.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>

static const char usage[] =
    "usage: enr route --replay FILE [--with RULE.dol]\n"
    "\n"
    "Decides again what a gateway has recorded (gateway.record_file), and tells what is\n"
    "different. Without a rule of your own, every decision must be the same. Signatures of\n"
    "nodes are checked.\n"
    "\n"
    "options:\n"
    "  -r, --replay FILE    the record\n"
    "  -w, --with RULE.dol  a file with 'fun rule(question: Question) -> Decision'\n"
    "  -h, --help           print this\n"
    "\n"
    "Exit status: 0; 1: a signature is wrong, or without --with, a decision was different; 2: a\n"
    "file cannot be read, or the command line is wrong.\n";

enum { SHOWN = 10 }; /* number of differences that are explained */

bool enr_load_rule(const char *path, gateway_Rule *rule)
{
    static const enr_Wanted wanted = {"gateway/balancer.dol", "rule",
                                      "fun rule(question: Question) -> Decision"};
    dol_Fun (*value)(dol_Context *);
    void *library = enr_load(path, &wanted),
         *symbol = library ? dlsym(library, "expressions_e1") : NULL;
    if (!symbol)
        return false;
    memcpy(&value, &symbol, sizeof value);
    *rule = value(NULL); /* the value is the name of a function, which needs no context */
    return true;
}

typedef struct Count {
    char name[64];
    uint64_t before, now;
} Count;

typedef struct Replay {
    const char *path;
    gateway_Rule rule;
    uint64_t line, different, sealed, forged;
    dol_String text; /* the current line */
    Count *counts;
    size_t count;
} Replay;

static Count *count_of(Replay *replay, const gateway_balancer_Record *record,
                       const gateway_balancer_Decision *decision)
{
    char name[64] = "nobody";
    if (decision->provider.some && decision->provider.value < record->question.providers.len) {
        dol_String text = record->question.providers.data[decision->provider.value].name;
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

/* Counts the record as signed or forged, if it has a signature. */
static void check_seal(dol_Context *ctx, Replay *replay, const gateway_balancer_Record *record)
{
#ifdef ENR_NODE
    char name[NODE_NAME + 1];
    switch (gateway_sealed(ctx, record, name)) {
    case SEAL_MISSING: break;
    case SEAL_GOOD: replay->sealed++; break;
    case SEAL_WRONG:
        if (replay->forged++ < SHOWN)
            printf("line %" PRIu64 ": the signature does not belong to this decision\n",
                   replay->line);
    }
#else
    (void)ctx, (void)replay, (void)record;
#endif
}

static void decide_again(dol_Context *ctx, void *data)
{
    Replay *replay = data;
    gateway_balancer_Record record;
    dol_json_read(ctx, &gateway_balancer_Record_type, replay->text, &record);
    check_seal(ctx, replay, &record);
    gateway_balancer_Decision now = gateway_decide(ctx, replay->rule, &record.question);
    count_of(replay, &record, &record.decision)->before++;
    count_of(replay, &record, &now)->now++;
    if (dol_equal(&gateway_balancer_Decision_type, &record.decision, &now))
        return;
    if (replay->different++ < SHOWN) {
        dol_String before = gateway_balancer_in_words(ctx, &record.question, &record.decision);
        dol_String after = gateway_balancer_in_words(ctx, &record.question, &now);
        printf("line %" PRIu64 ": %.*s\n  now: %.*s\n", replay->line, (int)before.len, before.data,
               (int)after.len, after.data);
    }
}

static int replay_file(Replay *replay)
{
    FILE *file = fopen(replay->path, "r");
    dol_Context *ctx = dol_context_new(NULL);
    char *line = NULL;
    size_t room = 0;
    ssize_t len;
    int code = ENR_EXIT_OK;
    if (!file || !ctx)
        code = enr_error("%s: %s", replay->path, strerror(errno));
    while (!code && (len = getline(&line, &room, file)) > 0) {
        replay->line++;
        replay->text = (dol_String){line, (size_t)len};
        dol_context_reset(ctx);
        if (!dol_call(ctx, NULL, decide_again, replay)) {
            /* libdol has read a single line, so its line number is always 1. */
            static const char first[] = "line 1, ";
            dol_String why = dol_error(ctx)->message;
            size_t skip = why.len > strlen(first) && !memcmp(why.data, first, strlen(first))
                              ? strlen(first)
                              : 0;
            code = enr_error("%s:%" PRIu64 ": %.*s", replay->path, replay->line,
                             (int)(why.len - skip), why.data + skip);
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
    printf("%-30s%12s%12s\n", "who answers", "recorded", "now");
    for (size_t i = 0; i < replay->count; i++)
        printf("%-30s%12" PRIu64 "%12" PRIu64 "\n", replay->counts[i].name,
               replay->counts[i].before, replay->counts[i].now);
    printf("%" PRIu64 " of %" PRIu64 " decisions are different.\n", replay->different,
           replay->line);
    if (replay->sealed || replay->forged)
        printf("%" PRIu64 " decisions have a good signature, %" PRIu64 " a wrong one.\n",
               replay->sealed, replay->forged);
}

int cmd_route(int argc, char **argv)
{
    static const struct option names[] = {{"replay", required_argument, NULL, 'r'},
                                          {"with", required_argument, NULL, 'w'},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    const char *with = NULL;
    Replay replay = {0};
    int c;
    while ((c = getopt_long(argc, argv, "r:w:h", names, NULL)) != -1) {
        switch (c) {
        case 'r': replay.path = optarg; break;
        case 'w': with = optarg; break;
        case 'h': fputs(usage, stdout); return ENR_EXIT_OK;
        default: return ENR_EXIT_ERROR;
        }
    }
    if (optind < argc || !replay.path)
        return enr_error("'enr route' wants --replay FILE; 'enr route --help' tells more");
    if (with && !enr_load_rule(with, &replay.rule))
        return ENR_EXIT_ERROR;
    int code = replay_file(&replay);
    if (!code)
        print_counts(&replay);
    free(replay.counts);
    bool broken = replay.forged || (replay.different && !with);
    return code ? code : broken ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}
