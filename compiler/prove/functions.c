/* Verifies one function: it must not trap on valid arguments, and a method must preserve the laws
   of its system. Symbolic execution yields the obligations. prove_subject then tries ever more
   expensive ways to decide them, and every counterexample is replayed in the evaluator. */
#include "prove/inner.h"

#include "eval/json.h"
#include "hir/order.h"
#include "testing/shrink.h"
#include "testing/text.h"

#include <assert.h>

/* One symbolic execution of a function, with its symbolic arguments. */
typedef struct Run {
    SymExec *symex;
    const SVal **inputs;
} Run;

typedef struct Subject {
    Prover *prover;
    HFunc *fn;
    /* If `fn` is a constraint of a gene, its index, and only earlier constraints are assumed;
       otherwise UINT32_MAX. */
    uint32_t constraint;
    Arena *arena;
    Run unbounded; /* loops are abstracted by invariants */
    Run unrolled;  /* loops are unrolled; executed on first use */
} Subject;

/* Whether `f` may assume that an argument which is a system's whole state satisfies the laws. */
static bool assumes_laws(const HFunc *f)
{
    return f->kind == HF_FUN || f->kind == HF_METHOD;
}

/* ---- symbolic execution ---------------------------------------------------------------------- */

static Run run(Subject *s, uint32_t unroll)
{
    HFunc *f = s->fn;
    const HProgram *p = s->prover->program;
    SymExec *ex = symex_new(s->prover->program, s->arena, unroll);
    Run r = {ex, ARENA_ARRAY(s->arena, const SVal *, f->nparams)};
    Arg *args = ARENA_ARRAY(s->arena, Arg, f->nparams);
    const HSystem *lawful = hir_lawful(p, f);
    for (uint32_t i = 0; i < f->nparams; i++) {
        r.inputs[i] =
            sym_new(&ex->syms, f->locals.data[i]->type,
                    arena_printf(s->arena, "$%s", f->locals.data[i]->name), NULL, 0, true);
        if (unroll)
            symex_bound_input(ex, r.inputs[i]);
        symex_assume(ex, symex_assumptions_before(ex, r.inputs[i], s->constraint));
        args[i].value = r.inputs[i];
        if (f->locals.data[i]->kind == HL_REF)
            args[i].place = symex_slot(ex, r.inputs[i]);
    }
    if (f->kind == HF_SYSTEM)
        symex_assume_laws(ex, f->system, r.inputs[0]);
    for (uint32_t i = 0; assumes_laws(f) && i < f->nparams; i++)
        symex_assume_lawful(ex, r.inputs[i]);
    const SVal *result = symex_call(ex, f, args, f->span);
    if (lawful && result && f->kind == HF_SYSTEM)
        symex_assert_laws(ex, lawful, r.inputs[0], place_read(ex, args[0].place));
    else if (lawful && result)
        symex_assert_laws(ex, lawful, NULL, result);
    symex_add_sum_lemmas(ex);
    return r;
}

/* ---- counterexamples ----------------------------------------------------------------------- */

typedef struct Replay {
    Subject *subject;
    const Obligation *obligation;
    Sample **args;
} Replay;

/* Whether the trap reports a violation of the obligation's constraint, or occurred inside it. */
static bool names_constraint(const Obligation *g, const EvalTrap *t)
{
    for (uint32_t i = 0; t->kind != HTRAP_VIOLATION && i < t->calls && i < EVAL_TRACE; i++)
        if (t->trace[i].fn == g->constraint->holds)
            return true;
    Out o = {0};
    out_str(&o, "\"constraint\":");
    out_json_string(&o, g->constraint->name, strlen(g->constraint->name));
    bool found = false;
    for (uint32_t i = 0; i < t->violations.len; i++)
        found = found || strstr(t->violations.data[i], o.data);
    out_free(&o);
    return found;
}

static bool is_at(const Obligation *g, Span at)
{
    return g->span.lo == at.lo && g->span.hi == at.hi;
}

/* Whether the concrete trap `t` is the one that the obligation describes. If `only_own` is set,
   traps inside callees that are verified on their own do not match. */
static bool is_same_trap(const Subject *s, const Obligation *g, const EvalTrap *t, bool only_own)
{
    bool known = g->trap != HTRAP_DEPTH && g->trap != HTRAP_USER && g->trap != HTRAP_VIOLATION;
    if (t->kind == HTRAP_STEPS || t->kind == HTRAP_DEPTH || t->kind == HTRAP_MEMORY ||
        t->kind == HTRAP_HOST || (known && t->kind != g->trap))
        return false;
    if (g->constraint && !names_constraint(g, t))
        return false;
    if (g->trap == HTRAP_LAW)
        return is_at(g, t->span);
    /* A violated precondition is reported in the caller, so skip the innermost frame. */
    for (uint32_t i = t->kind == HTRAP_REQUIRES; i < t->calls && i < EVAL_TRACE; i++) {
        if (t->trace[i].fn == s->fn && i + 1 == t->calls && is_at(g, t->trace[i].at))
            return true;
        if (only_own && is_subject(s->prover->program, t->trace[i].fn))
            return false;
    }
    return false;
}

/* Whether `v` satisfies the constraints and laws that the subject assumes of an argument. */
static bool is_valid(const Subject *s, EvalValue v)
{
    Eval *ev = s->prover->eval;
    EvalViolations found = {.each = true};
    if (!eval_validate(ev, v, NULL, &found))
        return false;
    const HConstraint *all = v.type->constraints.data;
    for (uint32_t i = 0; i < found.items.len; i++) {
        bool later = false;
        for (uint32_t k = s->constraint; k < v.type->constraints.len; k++)
            later = later || found.items.data[i].of == &all[k];
        if (!later)
            return false;
    }
    return s->constraint != UINT32_MAX || eval_lawful(ev, v);
}

/* Whether all arguments satisfy the assumptions under which the subject is verified. */
static bool are_valid(const Subject *s, Sample *const *args)
{
    Eval *ev = s->prover->eval;
    for (uint32_t i = 0; i < s->fn->nparams; i++) {
        const HSystem *around =
            assumes_laws(s->fn) ? symex_system_around(s->prover->program, args[i]->type) : NULL;
        if (!is_valid(s, sample_value(ev, args[i])))
            return false;
        if (!around)
            continue;
        Sample *state = sample_new(s->arena, around->state, 1);
        state->parts[0] = args[i];
        if (!eval_lawful(ev, sample_value(ev, state)))
            return false;
    }
    return true;
}

static bool still_traps(void *user)
{
    Replay *r = user;
    Eval *ev = r->subject->prover->eval;
    if (!are_valid(r->subject, r->args))
        return false;
    return inputs_trap(ev, r->subject->fn, r->args) &&
           is_same_trap(r->subject, r->obligation, eval_trap(ev), false);
}

/* Returns the body of a DOL test that fails until the bug is fixed, or NULL if the call cannot be
   written as a test. For a constraint, the test constructs the value, under `try` where possible:
   the fixed constraint may reject the value, but must not trap. */
static const char *test_of(const Subject *s, Sample *const *args)
{
    const HFunc *f = s->fn;
    Out o = {.arena = s->prover->arena};
    if (f->effects & HEFF_HOST || f->kind == HF_CLOSURE)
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

/* Stores the call in c->call: as JSON, if the arguments can be serialised, and as a test. */
static void record_call(const Subject *s, Sample *const *args, Property *c)
{
    Eval *ev = s->prover->eval;
    Arena *a = s->prover->arena;
    const HFunc *f = s->fn;
    Out state = {0}, rest = {0};
    uint32_t first = f->kind == HF_SYSTEM;
    bool good = f->kind == HF_FUN || f->kind == HF_METHOD || f->kind == HF_SYSTEM;
    if (first)
        good = eval_json(&state, ev, sample_value(ev, args[0]));
    out_char(&rest, '[');
    for (uint32_t i = first; i < f->nparams && good; i++) {
        out_str(&rest, i > first ? ", " : "");
        good = eval_json(&rest, ev, sample_value(ev, args[i]));
    }
    out_char(&rest, ']');
    if (good && inputs_trap(ev, s->fn, args))
        c->call = (Counterexample){f->name,
                                   first ? arena_strndup(a, state.data, state.len) : NULL,
                                   arena_strndup(a, rest.data, rest.len),
                                   hir_trap(eval_trap(ev)->kind)->name,
                                   NULL,
                                   false};
    c->call.test = test_of(s, args);
    out_free(&state);
    out_free(&rest);
}

/* Shrinks arguments that trap, and attaches them to the property as its counterexample. */
static void add_counterexample(Subject *s, const Obligation *g, Sample **args, Property *c)
{
    enum { MAX_ATTEMPTS = 2000 };
    uint32_t n = s->fn->nparams, tries = MAX_ATTEMPTS;
    Replay again = {s, g, args};
    shrink_values(s->arena, args, n, still_traps, &again, &tries);
    for (uint32_t i = 0; i < n; i++) {
        Out o = {0};
        out_printf(&o, "%s = ", s->fn->locals.data[i]->name);
        text_value(&o, args[i]);
        vec_push(s->prover->arena, &c->inputs, arena_strndup(s->prover->arena, o.data, o.len));
        out_free(&o);
    }
    record_call(s, args, c);
}

/* Runs the model's inputs in the evaluator. If they reproduce the trap, attaches them to the
   property and returns true. */
static bool replay(Subject *s, const Run *r, const Obligation *g, const Model *m, Property *c)
{
    uint32_t n = s->fn->nparams;
    eval_settle(s->prover->eval, NULL, 0);
    Replay again = {s, g, ARENA_ARRAY(s->arena, Sample *, n)};
    for (uint32_t i = 0; i < n; i++)
        if (!(again.args[i] = input_from_model(r->symex, m, r->inputs[i])))
            return false;
    if (!still_traps(&again))
        return false;
    add_counterexample(s, g, again.args, c);
    return true;
}

/* ---- verdicts ------------------------------------------------------------------------------ */

static const char *text_of(Prover *p, const Obligation *g)
{
    switch (g->trap) {
    case HTRAP_OVERFLOW: return "the result fits its type";
    case HTRAP_DIV_ZERO: return "the divisor is not zero";
    case HTRAP_SHIFT: return "the shift count is in range";
    case HTRAP_CAST: return "the value fits the target type";
    case HTRAP_INDEX: return "the index is in range";
    case HTRAP_UNWRAP:
    case HTRAP_EXPECT: return "the value is present";
    case HTRAP_VIOLATION:
        if (!g->constraint)
            return arena_printf(p->arena, "the constraints of %s hold",
                                hir_type_spelled(p->arena, g->owner));
        return arena_printf(p->arena, "the constraint `%s` of %s holds", g->constraint->name,
                            hir_type_spelled(p->arena, g->owner));
    case HTRAP_REQUIRES: return arena_printf(p->arena, "the precondition `%s` holds", g->text);
    case HTRAP_ENSURES: return arena_printf(p->arena, "the postcondition `%s` holds", g->text);
    case HTRAP_ASSERT: return "the assertion holds";
    case HTRAP_LAW: return arena_printf(p->arena, "the law `%s` is preserved", g->law->name);
    case HTRAP_DUPLICATE_KEY: return "the keys of the map are distinct";
    case HTRAP_UTF8: return "the offset is on a character boundary";
    case HTRAP_UNREACHABLE: return "this is never reached";
    default: return "this does not trap";
    }
}

/* Returns the obligation of run `r` that corresponds to `g` from another run, or NULL. */
static const Obligation *same_obligation(const Run *r, const Obligation *g)
{
    for (uint32_t i = 0; i < r->symex->obligations.len; i++) {
        const Obligation *o = &r->symex->obligations.data[i];
        if (o->trap == g->trap && o->span.lo == g->span.lo && o->span.hi == g->span.hi &&
            o->constraint == g->constraint && o->law == g->law)
            return o;
    }
    return NULL;
}

/* ---- deciding obligations -------------------------------------------------------------------- */

/* solve_builtin or solve_external. The built-in solver is tried on all obligations first. */
typedef SatResult SolveFn(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why);

static const char SPURIOUS[] = "it depends on code that the prover only approximates";

static bool is_open(const Property *c)
{
    return c->verdict == VERDICT_UNKNOWN || c->verdict == VERDICT_BOUNDED;
}

/* Tries to decide an obligation for any number of loop iterations. */
static void decide_unbounded(Subject *s, Obligation *g, Property *c, SolveFn *solver)
{
    Model m;
    if (s->unbounded.symex->exhausted) {
        c->reason = "the function is too large";
        return;
    }
    const char *why;
    if (solver == solve_external && !g->unbounded_is_hard)
        return; /* the built-in solver already found a spurious model */
    SatResult a = solver(s->prover, s->unbounded.symex, g->path_cond, &m, &why);
    g->unbounded_is_hard = a == RESULT_UNKNOWN;
    if (a == RESULT_UNSAT)
        c->verdict = VERDICT_PROVED;
    else if (a == RESULT_SAT && replay(s, &s->unbounded, g, &m, c))
        c->verdict = VERDICT_REFUTED;
    else if (c->verdict == VERDICT_UNKNOWN)
        c->reason = a == RESULT_SAT ? SPURIOUS : why;
}

/* Tries to decide an obligation with unrolled loops, after the unbounded proof has failed. */
static void decide_unrolled(Subject *s, Obligation *g, Property *c, SolveFn *solver)
{
    Model m;
    if (solver == solve_external && (!g->unrolled_is_hard || g->unbounded_is_hard))
        return; /* already decided, or harder than an unbounded query that z3 gave up on */
    if (!s->unrolled.symex)
        s->unrolled = run(s, s->prover->unroll);
    const SymExec *ex = s->unrolled.symex;
    const Obligation *again = same_obligation(&s->unrolled, g);
    const char *why = c->reason;
    SatResult a =
        again ? solver(s->prover, s->unrolled.symex, again->path_cond, &m, &why) : RESULT_UNSAT;
    g->unrolled_is_hard = a == RESULT_UNKNOWN;
    if (a == RESULT_SAT && replay(s, &s->unrolled, g, &m, c)) {
        c->verdict = VERDICT_REFUTED;
    } else if (a == RESULT_UNSAT && !ex->restricted && !ex->exhausted) {
        c->verdict = ex->truncated ? VERDICT_BOUNDED : VERDICT_PROVED;
        c->reason = arena_printf(s->prover->arena, "checked for lists and loops of up to %u items",
                                 (unsigned)s->prover->unroll);
    } else if (a == RESULT_UNKNOWN) {
        c->reason = why;
    } else if (!g->unbounded_is_hard) {
        c->reason = SPURIOUS; /* replaces a reason that may ask for an external solver */
    }
}

typedef void DecideFn(Subject *s, Obligation *g, Property *c, SolveFn *solver);

/* Applies `step` to each undecided obligation. Returns whether any remain undecided. */
static bool decide_open(Subject *s, uint32_t first, DecideFn *step, SolveFn *solver)
{
    bool open = false;
    for (uint32_t i = 0; i < s->unbounded.symex->obligations.len; i++) {
        Property c = s->prover->proof->properties.data[first + i];
        if (!is_open(&c) || (c.verdict == VERDICT_BOUNDED && step == decide_unrolled))
            continue;
        step(s, &s->unbounded.symex->obligations.data[i], &c, solver);
        c.reason = is_open(&c) ? c.reason : NULL;
        s->prover->proof->count[s->prover->proof->properties.data[first + i].verdict]--;
        s->prover->proof->count[c.verdict]++;
        s->prover->proof->properties.data[first + i] = c;
        open = open || is_open(&c);
    }
    return open;
}

/* ---- concrete tests -------------------------------------------------------------------------- */

typedef struct ConcreteTests {
    Subject *subject;
    uint32_t first;   /* index of the property for the first obligation; the rest follow in order */
    bool unexplained; /* a call trapped at a location that has no obligation */
} ConcreteTests;

/* Whether the trap occurred in the subject itself and should have had an obligation. */
static bool is_own_trap(const Subject *s, const EvalTrap *t)
{
    return t->calls == 1 && t->trace[0].fn == s->fn && t->kind != HTRAP_USER &&
           t->kind != HTRAP_STEPS && t->kind != HTRAP_DEPTH && t->kind != HTRAP_MEMORY &&
           t->kind != HTRAP_HOST && t->kind != HTRAP_REQUIRES && t->kind != HTRAP_LAW;
}

/* Handles a trap in a concrete test by refuting the matching property. If that property was proved,
   or no property matches, the prover has a bug, and the property's reason reports it. */
static void note_trap(void *user, Sample **args)
{
    ConcreteTests *t = user;
    Subject *s = t->subject;
    Prover *p = s->prover;
    const SymExec *ex = s->unbounded.symex;
    if (!are_valid(s, args))
        return;
    inputs_trap(p->eval, s->fn, args); /* rerun, because are_valid overwrote eval_trap */
    const EvalTrap trap = *eval_trap(p->eval);
    for (uint32_t i = 0; i < ex->obligations.len; i++) {
        Property *c = &p->proof->properties.data[t->first + i];
        if (!is_same_trap(s, &ex->obligations.data[i], &trap, c->verdict == VERDICT_PROVED))
            continue;
        c->reason = NULL;
        if (c->verdict == VERDICT_PROVED)
            c->reason =
                "the solver's proof is wrong, because a test refutes it: please report this bug";
        if (c->verdict != VERDICT_REFUTED) {
            proof_set_verdict(p->proof, c, VERDICT_REFUTED);
            add_counterexample(s, &ex->obligations.data[i], args, c);
        }
        return;
    }
    bool rejects = trap.kind == HTRAP_USER || (trap.kind == HTRAP_REQUIRES && trap.calls == 1);
    t->unexplained = t->unexplained || !rejects;
    if (!is_own_trap(s, &trap))
        return;
    Obligation g = {.trap = trap.kind, .span = trap.span};
    Property *c = property_add(p, VERDICT_REFUTED, trap.span, s->fn->name, "this does not trap");
    c->reason = "symbolic execution missed this trap: please report this bug";
    add_counterexample(s, &g, args, c);
}

static void test_randomly(Subject *s, uint32_t first, uint32_t count)
{
    ConcreteTests t = {s, first, false};
    concrete_run(s->prover, s->fn, s->constraint, count, note_trap, &t);
}

/* Decides the remaining properties by exhaustive testing, if the argument types are small. */
static void decide_by_enumeration(Subject *s, uint32_t first)
{
    Prover *p = s->prover;
    ConcreteTests t = {s, first, false};
    uint32_t end = first + s->unbounded.symex->obligations.len, open = first;
    while (open < end && !is_open(&p->proof->properties.data[open]))
        open++;
    if (open == end || !concrete_all(p, s->fn, note_trap, &t) || t.unexplained)
        return;
    for (uint32_t i = first; i < end; i++) {
        Property *c = &p->proof->properties.data[i];
        if (!is_open(c))
            continue;
        c->reason = NULL;
        proof_set_verdict(p->proof, c, VERDICT_PROVED);
    }
}

/* A function without parameters or host calls is deterministic, so one run without a trap proves
   all its properties. Returns whether that happened. */
static bool decide_by_running(Subject *s, uint32_t first)
{
    Prover *p = s->prover;
    if (s->fn->nparams || s->fn->effects & HEFF_HOST || s->fn->kind == HF_CLOSURE)
        return false;
    eval_settle(p->eval, NULL, 0);
    if (inputs_trap(p->eval, s->fn, NULL))
        return false;
    for (uint32_t i = first; i < p->proof->properties.len; i++)
        proof_set_verdict(p->proof, &p->proof->properties.data[i], VERDICT_PROVED);
    return true;
}

/* Reports each branch that is provably unreachable. Other branches yield no property. */
static void find_dead_branches(Subject *s)
{
    const SymExec *ex = s->unbounded.symex;
    for (uint32_t i = 0; i < ex->branches.len && !ex->exhausted; i++) {
        const Branch *b = &ex->branches.data[i];
        Model m;
        const char *why;
        if (solve_builtin(s->prover, s->unbounded.symex, b->path_cond, &m, &why) == RESULT_UNSAT)
            property_add(s->prover, VERDICT_REFUTED, b->span, s->fn->name,
                         "this branch is reachable");
    }
}

static void prove_subject(Prover *p, HFunc *f, uint32_t constraint)
{
    enum { QUICK_CALLS = 500, CROSS_CHECK_CALLS = 10000 };
    Subject s = {.prover = p, .fn = f, .constraint = constraint, .arena = arena_new(0, NULL, NULL)};
    uint32_t first = p->proof->properties.len;
    p->by_solver = false;
    p->solver_failures = 0;
    s.unbounded = run(&s, 0);
    for (uint32_t i = 0; i < s.unbounded.symex->obligations.len; i++) {
        const Obligation *g = &s.unbounded.symex->obligations.data[i];
        property_add(p, VERDICT_UNKNOWN, g->trap == HTRAP_LAW ? f->span : g->span, f->name,
                     text_of(p, g));
    }
    if (!decide_by_running(&s, first) && decide_open(&s, first, decide_unbounded, solve_builtin)) {
        test_randomly(&s, first, QUICK_CALLS);
        if (decide_open(&s, first, decide_unrolled, solve_builtin) &&
            decide_open(&s, first, decide_unbounded, solve_external))
            decide_open(&s, first, decide_unrolled, solve_external);
        decide_by_enumeration(&s, first);
    }
    if (p->by_solver || p->options->trials)
        test_randomly(&s, first, p->options->trials ? p->options->trials : CROSS_CHECK_CALLS);
    find_dead_branches(&s);
    arena_free(s.arena);
}

void prove_function(Prover *p, HFunc *f)
{
    prove_subject(p, f, UINT32_MAX);
}

void prove_constraints(Prover *p, const HType *t)
{
    for (uint32_t i = 0; i < t->constraints.len; i++)
        prove_subject(p, t->constraints.data[i].holds, i);
}
