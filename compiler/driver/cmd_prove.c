#include "driver/output.h"
#include "driver/progress.h"
#include "driver/save_tests.h"

#include "testing/itf.h"
#include "util/fs.h"
#include "util/process.h"

#include <stdio.h>
#include <string.h>

/* The exit code for each verdict. Codes 1 and 2 are not used here, because all commands reserve
   them: 1 for errors in the input, and 2 for usage errors. */
static const int exit_of[VERDICT_COUNT] = {[VERDICT_PROVED] = EXIT_FINE,
                                           [VERDICT_REFUTED] = 3,
                                           [VERDICT_NOT_INDUCTIVE] = 4,
                                           [VERDICT_UNKNOWN] = 4,
                                           [VERDICT_BOUNDED] = 5};

/* Prints one line per property: location, verdict, function or gene, and statement. */
static void list(Session *s, Out *o, const Proof *p)
{
    for (uint32_t i = 0; i < p->properties.len; i++) {
        const Property *c = &p->properties.data[i];
        SourceFile *f = c->span.lo ? sources_find(&s->sources, c->span.lo) : NULL;
        LineCol at = f ? source_linecol(f, c->span.lo) : (LineCol){0};
        out_printf(o, "%s:%u:%u: %s: %s: %s", f ? f->path : "", (unsigned)at.line,
                   (unsigned)at.column, verdict_name(c->verdict), c->about, c->text);
        if (c->verdict == VERDICT_PROVED && c->reason)
            out_printf(o, " (%s)", c->reason);
        out_char(o, '\n');
    }
}

/* Counts the properties that only the model checker proved. No other proof has a `reason`. */
static uint32_t count_model_checked(const Proof *p)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->properties.len; i++)
        n += p->properties.data[i].verdict == VERDICT_PROVED && p->properties.data[i].reason;
    return n;
}

static uint32_t count_remarks(const Proof *p, Remark kind)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->remarks.len; i++)
        n += p->remarks.data[i].remark == kind;
    return n;
}

static void summary(Out *o, const Proof *p)
{
    out_printf(o, "%u propert%s:", (unsigned)p->properties.len,
               p->properties.len == 1 ? "y" : "ies");
    const char *comma = "";
    for (Verdict v = VERDICT_PROVED; v < VERDICT_COUNT; v++) {
        if (!p->count[v])
            continue;
        out_printf(o, "%s %u %s", comma, (unsigned)p->count[v], verdict_name(v));
        if (v == VERDICT_PROVED && count_model_checked(p))
            out_printf(o, " (%u only in reachable states)", (unsigned)count_model_checked(p));
        comma = ",";
    }
    uint32_t omitted = count_remarks(p, REMARK_NOT_EXAMINED);
    uint32_t terminate = count_remarks(p, REMARK_TERMINATES);
    uint32_t may_diverge = count_remarks(p, REMARK_MAY_DIVERGE);
    out_str(o, p->properties.len ? "" : " nothing to prove");
    if (omitted)
        out_printf(o, "; %u declaration%s not examined", (unsigned)omitted,
                   omitted == 1 ? "" : "s");
    if (may_diverge)
        out_printf(o, "; termination not shown for %u function%s (see -W termination)",
                   (unsigned)may_diverge, may_diverge == 1 ? "" : "s");
    else if (terminate)
        out_str(o, "; termination shown");
    out_char(o, '\n');
}

static void show_progress(void *user, const ProveProgress *p)
{
    char detail[120] = "";
    (void)user;
    if (p->states)
        snprintf(detail, sizeof detail, "%.30s: %u states, depth %u", p->name, (unsigned)p->states,
                 (unsigned)p->depth);
    if (p->name)
        progress_show(p->done - 1, p->total, p->states ? detail : p->name);
    else
        progress_clear();
}

static bool prove(Driver *d, Build *b, uint32_t trials, uint32_t max_states, Proof *proof)
{
    /* Verdicts from a custom solver are not cached, because its version is unknown. */
    bool kept = !opt_given(&d->options, OPT_SOLVER) && !opt_given(&d->options, OPT_FRESH);
    uint64_t jobs = process_cores() < PROCESS_MAX_WORKERS ? process_cores() : PROCESS_MAX_WORKERS;
    if (!driver_number(d, OPT_JOBS, PROCESS_MAX_WORKERS, &jobs))
        return false;
    const ProveOptions options = {.solver = opt_value(&d->options, OPT_SOLVER, NULL),
                                  .cache = kept ? fs_cache(d->session->arena) : NULL,
                                  .trials = trials,
                                  .max_states = max_states,
                                  .jobs = (uint32_t)jobs,
                                  .progress = progress_is_visible() ? show_progress : NULL};
    if (!build_proof(b, &options, proof))
        return false;
    if (proof->lost) {
        driver_error(d, "the process that was proving `%s` died", proof->lost);
        return false;
    }
    prove_report(d->session, proof);
    if (opt_given(&d->options, OPT_ALL))
        list(d->session, &d->out, proof);
    return true;
}

/* Returns the properties, and then the remarks. */
static const Property *finding_at(const Proof *p, uint32_t i)
{
    return i < p->properties.len ? &p->properties.data[i] : &p->remarks.data[i - p->properties.len];
}

static bool has_trace_without_test(const Proof *p)
{
    for (uint32_t i = 0; i < p->properties.len + p->remarks.len; i++)
        if (finding_at(p, i)->trace && !finding_at(p, i)->test)
            return true;
    return false;
}

/* Saves each counterexample as a test. A counterexample that refutes several properties is saved
   only once. */
static int save_refuted(Driver *d, const Proof *p)
{
    Arena *a = d->session->arena;
    VEC(SavedTest) found = {0};
    for (uint32_t i = 0; i < p->properties.len; i++) {
        const Property *c = &p->properties.data[i];
        bool wanted = c->verdict == VERDICT_REFUTED && c->test;
        for (uint32_t k = 0; k < found.len && wanted; k++)
            wanted = strcmp(found.data[k].body, c->test) != 0;
        const SavedTest test = {c->span, arena_printf(a, "%s: %s", c->about, c->text), c->test};
        if (wanted)
            vec_push(a, &found, test);
    }
    if (has_trace_without_test(p))
        out_str(&d->err, "dolc: note: --save writes no test for a deadlock or a temporal law, "
                         "because no call in its trace fails; -o DIR saves the trace\n");
    return save_tests(d, found.data, found.len);
}

/* Writes each sequence of calls that is a counterexample to a file of its own. */
static int write_traces(Driver *d, const Proof *p)
{
    Arena *a = d->session->arena;
    EmitFiles files = {0};
    for (uint32_t i = 0; i < p->properties.len + p->remarks.len; i++) {
        const Property *c = finding_at(p, i);
        if (!c->trace)
            continue;
        const char *path = arena_printf(a, "%s.%u.itf.json", c->about, (unsigned)files.len + 1);
        const char *claim = c->remark ? "the system does not deadlock" : c->text;
        const char *text = itf_describe(a, c->trace, arena_printf(a, "%s: %s", c->about, claim));
        vec_push(a, &files, ((EmitFile){path, text, strlen(text)}));
    }
    return files.len ? output_files(d, opt_value(&d->options, OPT_OUTPUT, "."), &files) : EXIT_FINE;
}

int cmd_PROVE(Driver *d)
{
    Build b = build_start(d);
    b.want_refs = true;
    d->session->check_merges = true;
    Proof proof = {0};
    uint64_t trials = 0, max_states = 0;
    bool text = strcmp(opt_value(&d->options, OPT_FORMAT, "text"), "text") == 0;
    if (opt_given(&d->options, OPT_ALL) && !text)
        return driver_error(d, "--all is text: it does not go with --format");
    timing_start(d);
    bool good = driver_prepare(d) && driver_number(d, OPT_TRIALS, 10000000, &trials) &&
                driver_number(d, OPT_STATES, 1000000000, &max_states) && build_check(&b) &&
                prove(d, &b, (uint32_t)trials, (uint32_t)max_states, &proof);
    timing_report(d);
    int reported = driver_report(d);
    if (!good || reported == EXIT_USAGE)
        return reported;
    if (text)
        summary(&d->err, &proof);
    int code = exit_of[proof_verdict(&proof)];
    if (opt_given(&d->options, OPT_SAVE) && save_refuted(d, &proof) != EXIT_FINE)
        return EXIT_USAGE;
    if (opt_given(&d->options, OPT_OUTPUT) && write_traces(d, &proof) != EXIT_FINE)
        return EXIT_USAGE;
    return code == EXIT_FINE ? reported : code; /* a warning may have been denied */
}
