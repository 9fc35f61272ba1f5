/* Runs the function being verified on concrete arguments. A goal counts as refuted only if a real
   call traps at the goal's site. Random calls also cross-check the goals that were proved. */
#include "prove/subject.h"

#include "eval/json.h"
#include "hir/order.h"
#include "testing/generated.h"
#include "testing/merges.h"
#include "testing/mock_host.h"
#include "testing/shrink.h"
#include "testing/text.h"

#include <string.h>

/* ---- valid arguments ------------------------------------------------------------------------- */

/* Whether `v` satisfies the constraints that the function being verified assumes of its
   argument. */
static bool is_valid(const Subject *s, EvalValue v)
{
    EvalViolations found = {.each = true};
    if (!eval_validate(s->prover->eval, v, &found))
        return false;
    for (uint32_t i = 0; i < found.items.len; i++) {
        bool later = false;
        for (uint32_t k = s->constraint; k < v.type->constraints.len; k++)
            later = later || found.items.data[i].of == &v.type->constraints.data[k];
        if (!later)
            return false;
    }
    return true;
}

/* Whether every system state contained in `v`, including `v` itself, satisfies its system's
   laws. */
static bool is_lawful(Prover *p, const Sample *v)
{
    if (!v->type->has_laws)
        return true;
    for (uint32_t i = 0; i < v->n; i++)
        if (!is_lawful(p, v->parts[i]))
            return false;
    return !hir_lawful_state(p->program, v->type) || eval_lawful(p->eval, sample_value(p->eval, v));
}

static bool are_valid(const Subject *s, Sample *const *args)
{
    for (uint32_t i = 0; i < s->fn->nparams; i++)
        if (!is_valid(s, sample_value(s->prover->eval, args[i])) || !is_lawful(s->prover, args[i]))
            return false;
    return true;
}

/* ---- recording a counterexample -------------------------------------------------------------- */

/* Whether the trap reveals a bug. Deliberately rejecting the input is not a bug, and neither is
   hitting one of the evaluator's limits. */
static bool is_failure(const Subject *s, const EvalTrap *t)
{
    bool is_limit = t->kind == HTRAP_STEPS || t->kind == HTRAP_DEPTH || t->kind == HTRAP_MEMORY ||
                    t->kind == HTRAP_HOST;
    bool rejects_value =
        s->constraint != UINT32_MAX && (t->kind == HTRAP_OVERFLOW || t->kind == HTRAP_CAST);
    return !is_limit && !rejects_value && (t->kind != HTRAP_USER || trap_is_in_law(t)) &&
           (t->kind != HTRAP_REQUIRES || t->calls > 1);
}

enum { MAX_SHRINK_STEPS = 5000000 };

typedef struct Replay {
    Subject *subject;
    const Site *site;
    Sample **args;
    uint64_t steps; /* evaluator steps used by all calls so far */
    MockHost *host; /* if not NULL, the evaluator's host, which replays `script` */
    HostCalls script;
} Replay;

static bool still_traps(void *user)
{
    Replay *r = user;
    Eval *ev = r->subject->prover->eval;
    if (r->steps > MAX_SHRINK_STEPS || !are_valid(r->subject, r->args))
        return false;
    if (r->host) {
        if (!host_calls_are_valid(ev, &r->script))
            return false;
        r->host->elapsed_ms = 0;
        mock_host_begin(r->host, &r->script);
    }
    bool traps = inputs_trap(ev, r->subject->fn, r->args);
    r->steps += eval_steps(ev);
    return traps && is_failure(r->subject, eval_trap(ev)) &&
           site_depth_in(r->site, eval_trap(ev)) < EVAL_TRACE;
}

/* Returns the body of a DOL test that fails until the bug is fixed, or NULL if the call cannot be
   written as a test.

   If the bug is in a constraint, the test constructs the offending value, under `try` where
   possible. Once fixed, the constraint may reject that value but must not trap. */
static const char *test_of(const Subject *s, Sample *const *args)
{
    const HFunc *f = s->fn;
    Out o = {.arena = s->prover->arena};
    if (f->effects & HEFF_HOST || f->kind == HF_MIGRATE ||
        merge_role(s->prover->program, f) != MERGE_NONE)
        return NULL;
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->type->has_fun)
            return NULL;
    if (s->constraint == UINT32_MAX) {
        text_test(&o, f, args);
    } else {
        bool has_fields = args[0]->type->kind == HT_RECORD && args[0]->type->origin != HR_NAMED;
        out_str(&o, has_fields ? "    when try " : "    when ");
        text_value(&o, args[0]);
        out_char(&o, '\n');
    }
    return o.data;
}

static void record_inputs(const Subject *s, Sample *const *args, Property *c)
{
    Prover *p = s->prover;
    if (merge_role(p->program, s->fn) == MERGE_CONSTRAINTS) {
        const MergeNotes notes = merge_describe(p->program, p->eval, s->fn, args);
        for (uint32_t i = 0; i < notes.len; i++)
            vec_push(p->arena, &c->inputs, notes.data[i]);
        return;
    }
    for (uint32_t i = 0; i < s->fn->nparams; i++) {
        Out o = {.arena = p->arena};
        out_printf(&o, "%s = ", s->fn->locals.data[i]->name);
        text_value(&o, args[i]);
        vec_push(p->arena, &c->inputs, o.data);
    }
}

/* Adds the host results of a failing call to the counterexample. */
static void record_host_calls(Replay *r, Property *c)
{
    Subject *s = r->subject;
    Out text = {.arena = s->prover->arena}, test = {.arena = s->prover->arena};
    r->steps = 0;
    still_traps(r); /* records the results that the shrunk call receives */
    const HostCalls calls = mock_host_calls(r->host, s->arena);
    host_calls_text(&text, &calls);
    if (calls.n)
        vec_push(s->prover->arena, &c->inputs, text.data + strlen(", "));
    host_calls_attributes(&test, s->prover->eval, &calls, 1);
    text_test(&test, s->fn, r->args);
    c->test = test.data;
}

/* Marks the goal as refuted by `args`, then shrinks the arguments and attaches them as the
   counterexample. No counterexample is attached for a private function, because its goals are
   checked again in each caller. `host` is NULL, or the host that recorded the failing call. */
static void refute(Subject *s, Goal *g, Sample **args, MockHost *host)
{
    enum { MAX_ATTEMPTS = 2000 };
    Property *c = &g->property;
    uint32_t n = s->fn->nparams, tries = MAX_ATTEMPTS;
    c->verdict = VERDICT_REFUTED;
    c->reason = NULL;
    g->is_trivial = false;
    if (!is_entry_point(s->fn))
        return;
    Replay replay = {.subject = s, .site = g->site, .args = args, .host = host};
    if (host)
        replay.script = mock_host_calls(host, s->arena);
    shrink_values(s->arena, args, n, still_traps, &replay, &tries);
    shrink_values(s->arena, replay.script.results, replay.script.n, still_traps, &replay, &tries);
    if (replay.script
            .n) /* after the host results are simplified, the arguments may shrink further */
        shrink_values(s->arena, args, n, still_traps, &replay, &tries);
    record_inputs(s, args, c);
    if (host)
        record_host_calls(&replay, c);
    else
        c->test = test_of(s, args);
}

bool goal_replay(Subject *s, Goal *g, const Run *r, const Model *m)
{
    uint32_t n = s->fn->nparams;
    eval_settle(s->prover->eval, NULL, 0);
    Replay again = {.subject = s, .site = g->site, .args = ARENA_ARRAY(s->arena, Sample *, n)};
    for (uint32_t i = 0; i < n; i++)
        if (!(again.args[i] = input_from_model(r->symex, m, r->inputs[i])))
            return false;
    if (!still_traps(&again))
        return false;
    refute(s, g, again.args, NULL);
    return true;
}

/* ---- tests ----------------------------------------------------------------------------------- */

typedef struct RandomCalls {
    Subject *subject;
    bool is_inconclusive; /* a trap was nested too deeply in calls to be matched to a goal */
} RandomCalls;

/* Returns the goal that is responsible for the trap, or NULL. If several goals match the trap's
   call stack, chooses the innermost and most specific. If `only_unproved` is set, proved goals are
   skipped. */
static Goal *goal_of(Subject *s, const EvalTrap *t, bool only_unproved)
{
    Goal *best = NULL;
    uint32_t best_rank = UINT32_MAX;
    for (uint32_t i = 0; i < s->goals.len; i++) {
        Goal *g = &s->goals.data[i];
        uint32_t rank = site_rank_in(g->site, t);
        if (rank < best_rank && !(only_unproved && g->property.verdict == VERDICT_PROVED)) {
            best = g;
            best_rank = rank;
        }
    }
    return best;
}

/* Whether the trap is already attributed to a callee: it passed through a site that the callee's
   own proof left open. */
static bool is_reported_by_callee(const Subject *s, const EvalTrap *t)
{
    Prover *p = s->prover;
    for (uint32_t i = 0; i < t->calls && i < EVAL_TRACE; i++) {
        HFunc *f = p->program->funcs.data[t->trace[i].fn->id];
        const Outline *of = outline_of(p->outlines, f);
        for (uint32_t k = 0; f != s->fn && k < of->sites.all.len; k++)
            if (map_get(&p->open_sites, map_key(of->sites.all.data[k])) &&
                site_depth_in(of->sites.all.data[k], t) == i)
                return true;
    }
    return false;
}

static void note_trap(void *user, Sample **args)
{
    RandomCalls *tests = user;
    Subject *s = tests->subject;
    Eval *ev = s->prover->eval;
    if (!is_failure(s, eval_trap(ev)) || !are_valid(s, args))
        return;
    inputs_trap(ev, s->fn, args); /* again, because are_valid overwrote eval_trap */
    const EvalTrap *t = eval_trap(ev);
    Goal *g = goal_of(s, t, true);
    if ((!g || site_is_collective(g->site)) && is_reported_by_callee(s, t))
        return;
    if (g && goal_is_open(g))
        refute(s, g, args, NULL);
    tests->is_inconclusive = tests->is_inconclusive || t->calls > EVAL_TRACE;
    if (g || t->calls > EVAL_TRACE)
        return;
    g = goal_of(s, t, false);
    g = g ? g : &s->goals.data[0];
    refute(s, g, args, NULL);
    g->property.reason = "the proof is wrong, because a test refutes it: please report this bug";
}

void subject_test_randomly(Subject *s, uint32_t calls)
{
    concrete_run(s->prover, s->fn, s->constraint, s->fn->nparams ? calls : 1, note_trap,
                 &(RandomCalls){s, false});
}

void subject_test_exhaustively(Subject *s)
{
    RandomCalls tests = {s, false};
    if (!concrete_all(s->prover, s->fn, note_trap, &tests) || tests.is_inconclusive)
        return;
    for (uint32_t i = 0; i < s->goals.len; i++) {
        Goal *g = &s->goals.data[i];
        if (goal_is_open(g)) {
            g->property.verdict = VERDICT_PROVED;
            g->property.reason = NULL;
        }
    }
}

/* ---- tests with long lists and a mock host --------------------------------------------------- */

/* Whether the function can be called with generated arguments, and has an open goal. Systems are
   left to prove_system. */
static bool needs_wider_tests(const Subject *s)
{
    const HFunc *f = s->fn;
    if ((f->kind != HF_FUN && f->kind != HF_METHOD) || s->constraint != UINT32_MAX ||
        !is_entry_point(f) || f->result->origin == HR_SYSTEM)
        return false;
    for (uint32_t i = 0; i < f->nparams; i++)
        if (!can_generate(f->locals.data[i]->type))
            return false;
    for (uint32_t i = 0; i < s->goals.len; i++)
        if (goal_is_open(&s->goals.data[i]))
            return true;
    return false;
}

/* Makes one call, and refutes the open goal at which it traps. Returns its evaluator steps. */
static uint64_t test_once(Subject *s, Sample **args, MockHost *host)
{
    Eval *ev = s->prover->eval;
    if (!are_valid(s, args))
        return 0;
    host->elapsed_ms = 0;
    mock_host_begin(host, NULL);
    bool fails = inputs_trap(ev, s->fn, args) && is_failure(s, eval_trap(ev));
    uint64_t steps = eval_steps(ev);
    Goal *g = fails ? goal_of(s, eval_trap(ev), true) : NULL;
    if (g && goal_is_open(g) &&
        !(site_is_collective(g->site) && is_reported_by_callee(s, eval_trap(ev))))
        refute(s, g, args, s->fn->effects & HEFF_HOST ? host : NULL);
    return steps;
}

void subject_test_widely(Subject *s)
{
    enum { CALLS = 640, MAX_SIZE = 32, ATTEMPTS = 4, MAX_STEPS = 2000000, MAX_BYTES = 8 << 20 };
    if (!needs_wider_tests(s))
        return;
    Prover *p = s->prover;
    Eval *without_host = p->eval;
    MockHost host;
    const EvalOptions options = {.steps = MAX_STEPS / 2, .host = &host.callbacks};
    p->eval = eval_new(p->program, &options);
    ValueGenerator m = {.arena = arena_new(0, NULL, NULL),
                        .ev = p->eval,
                        .reach = 0x1p100,
                        .left = CALLS * ATTEMPTS};
    content_add_constants(p->contents, s->fn, NULL, &m);
    Sample **args = ARENA_ARRAY(m.arena, Sample *, s->fn->nparams);
    uint64_t steps = 0;
    for (uint32_t i = 0; i < CALLS && m.left && steps < MAX_STEPS &&
                         arena_used(m.arena) < MAX_BYTES && needs_wider_tests(s);
         i++) {
        if (i % (4 * MOCK_RESULTS) == 0) /* generates new results for the host functions */
            mock_host_init(&host, p->program, &m, s->fn->effects & HEFF_HOST);
        host.allows_long_gaps = i >= CALLS / 2;
        m.size = 1 + i % MAX_SIZE;
        eval_settle(p->eval, NULL, 0);
        if (!generate_arguments(&m, s->fn, 0, args))
            steps += test_once(s, args, &host);
    }
    eval_free(p->eval);
    p->eval = without_host;
    arena_free(m.arena);
}
