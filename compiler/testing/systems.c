/* Stateful property-based testing: calls a system's methods in random sequences. The initial state
   comes from a constructor or, if there is none, is a random state that satisfies the laws. */
#include "testing/generated.h"

#include "testing/shrink.h"
#include "testing/text.h"

#include <string.h>

#define NO_STEP UINT32_MAX
enum { MAX_STEPS = 30, HOST_RESULTS = 16 };

typedef struct Step {
    HFunc *fn;          /* NULL if the step sets the initial state to args[0] */
    Sample **args;      /* excluding the state */
    uint64_t host_seed; /* seeds the results of host functions during this step */
} Step;

typedef struct Sequence {
    ValueGenerator *generator;
    const HSystem *system;
    VEC(HFunc *) constructors, methods;
    Sample *(*host_results)[HOST_RESULTS]; /* a pool of results for each host function, by id */
    Step steps[MAX_STEPS + 1];
    uint32_t n;
    uint64_t host_seed, clock; /* the mock host's PRNG state and current time */
    bool host_called;          /* the current step has called a host function */
    HTrap kind;
    Span at;
} Sequence;

/* ---- the mock host ---- */

static bool mock_host(void *user, Eval *ev, const HHost *host, const EvalValue *args,
                      uint32_t nargs, EvalValue *result, const char **error)
{
    Sequence *d = user;
    const Sample *s = d->host_results[host->id][random_below(&d->host_seed, HOST_RESULTS)];
    (void)args;
    (void)nargs;
    d->host_called = true;
    *error = "no result of this type could be generated";
    if (s)
        *result = sample_value(ev, s);
    if (s && strcmp(host->name, "prelude.now") == 0) /* the clock must be monotonic */
        result->words[0] = d->clock += random_below(&d->host_seed, 5000);
    return s != NULL;
}

static void generate_host_results(Sequence *d, const HProgram *p)
{
    d->host_results = arena_alloc(d->generator->arena, p->hosts.len * sizeof *d->host_results);
    for (uint32_t i = 0; i < p->hosts.len; i++)
        for (uint32_t k = 0; k < HOST_RESULTS && can_generate(p->hosts.data[i]->result); k++)
            d->host_results[i][k] = generate_value(d->generator, p->hosts.data[i]->result);
}

/* ---- running ---- */

static bool run_step(Sequence *d, const Step *s, EvalValue *state)
{
    Eval *ev = d->generator->ev;
    bool method = s->fn && s->fn->kind == HF_SYSTEM;
    EvalValue args[32], result;
    if (!s->fn) {
        *state = sample_value(ev, s->args[0]);
        return true;
    }
    d->host_seed = s->host_seed;
    d->host_called = false;
    args[0] = *state;
    for (uint32_t i = method; i < s->fn->nparams; i++)
        args[i] = sample_value(ev, s->args[i - method]);
    bool good = eval_call(ev, s->fn, args, s->fn->nparams, &result);
    if (good && !method)
        *state = result;
    if (!good)
        eval_recover(ev, state, method);
    return good;
}

/* Whether the last trap is a bug. Mocked host results may be nonsensical, so after a host call only
   a violated law or postcondition counts. */
static bool is_failure(const Sequence *d)
{
    const EvalTrap *t = eval_trap(d->generator->ev);
    return generated_is_failure(t) &&
           (!d->host_called || t->kind == HTRAP_LAW || t->kind == HTRAP_ENSURES);
}

/* Replays the sequence, and returns the index of the first failing step, or NO_STEP. A trap that is
   not a failure rolls the state back, and the replay continues. */
static uint32_t run(Sequence *d, EvalValue *state)
{
    d->clock = 1000000;
    for (uint32_t i = 0; i < d->n; i++) {
        if (run_step(d, &d->steps[i], state))
            continue;
        if (is_failure(d))
            return i;
        if (!i)
            return NO_STEP; /* the constructor trapped, so there is no state */
    }
    return NO_STEP;
}

/* ---- generating sequences ---- */

static Sample **arguments(Sequence *d, const HFunc *f)
{
    uint32_t first = f->kind == HF_SYSTEM;
    Sample **args = ARENA_ARRAY(d->generator->arena, Sample *, f->nparams + 1);
    return generate_arguments(d->generator, f, first, args) ? NULL : args;
}

static bool can_call(const HFunc *f)
{
    for (uint32_t i = f->kind == HF_SYSTEM; i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF || !can_generate(f->locals.data[i]->type))
            return false;
    return f->is_pub && f->nparams <= 32;
}

static bool generate_state(Sequence *d)
{
    ValueGenerator *m = d->generator;
    Step *s = &d->steps[0];
    *s = (Step){.host_seed = random_next(&m->random)};
    if (d->constructors.len) {
        s->fn = d->constructors.data[random_below(&m->random, d->constructors.len)];
        s->args = arguments(d, s->fn);
        return s->args != NULL;
    }
    s->args = ARENA_ARRAY(m->arena, Sample *, 1);
    s->args[0] = generate_value(m, d->system->state);
    return s->args[0] && eval_lawful(m->ev, sample_value(m->ev, s->args[0]));
}

/* Generates and runs one step at a time, so that later arguments can reuse values from the state.
   Returns whether a step failed. */
static bool explore(Sequence *d, uint32_t steps)
{
    ValueGenerator *m = d->generator;
    EvalValue state;
    d->clock = 1000000;
    d->n = 0;
    if (!generate_state(d))
        return false;
    for (uint32_t i = 0; i <= steps; i++) {
        if (i) {
            HFunc *f = d->methods.data[random_below(&m->random, d->methods.len)];
            d->steps[i] = (Step){f, arguments(d, f), random_next(&m->random)};
            if (!d->steps[i].args)
                return false;
        }
        d->n = i + 1;
        bool good = run_step(d, &d->steps[i], &state);
        if (!good && is_failure(d))
            return true;
        if (!good && !i)
            return false;
        if (good && !state.type->has_fun)
            generator_add_sample(m, sample_of(m->ev, m->arena, state));
    }
    return false;
}

/* ---- shrinking sequences ---- */

static bool fails_again(void *user)
{
    Sequence *d = user;
    EvalValue state;
    for (uint32_t i = 0; i < d->n; i++) {
        const Step *s = &d->steps[i];
        uint32_t n = !s->fn ? 1 : s->fn->nparams - (s->fn->kind == HF_SYSTEM);
        for (uint32_t k = 0; k < n; k++)
            if (!sample_is_valid(d->generator->ev, s->args[k]))
                return false;
        if (!s->fn && !eval_lawful(d->generator->ev, sample_value(d->generator->ev, s->args[0])))
            return false;
    }
    const EvalTrap *t = eval_trap(d->generator->ev);
    return run(d, &state) == d->n - 1 && t->kind == d->kind && t->span.lo == d->at.lo;
}

/* Removes each step that the failure does not need, except the first and the last. */
static void drop_steps(Sequence *d)
{
    for (uint32_t i = d->n - 1; i > 0 && i < d->n; i--) {
        Step removed = d->steps[i];
        if (i == d->n - 1)
            continue;
        memmove(&d->steps[i], &d->steps[i + 1], (d->n - i - 1) * sizeof removed);
        d->n--;
        if (fails_again(d))
            continue;
        memmove(&d->steps[i + 1], &d->steps[i], (d->n - i) * sizeof removed);
        d->steps[i] = removed;
        d->n++;
    }
}

/* Shrinks the arguments of all steps. Returns whether any changed. */
static bool shrink_arguments(Sequence *d, uint32_t *tries)
{
    bool changed = false;
    for (uint32_t i = 0; i < d->n; i++) {
        const Step *s = &d->steps[i];
        uint32_t n = !s->fn ? 1 : s->fn->nparams - (s->fn->kind == HF_SYSTEM);
        for (uint32_t k = 0; k < n; k++)
            changed |= shrink_value(d->generator->arena, &s->args[k], fails_again, d, tries);
    }
    return changed;
}

static void shrink(Sequence *d)
{
    uint32_t tries = SHRINK_TRIES;
    d->kind = eval_trap(d->generator->ev)->kind;
    d->at = eval_trap(d->generator->ev)->span;
    drop_steps(d);
    while (shrink_arguments(d, &tries))
        ;
    drop_steps(d);  /* simpler arguments can make more steps unnecessary */
    fails_again(d); /* rerun, so that eval_trap describes the shrunk sequence */
}

/* ---- reporting ---- */

static const char *step_text(const Tests *t, const Step *s)
{
    Out o = {.arena = t->session->arena};
    if (!s->fn) {
        text_value(&o, s->args[0]);
    } else if (s->fn->kind == HF_SYSTEM) {
        Sample *args[33] = {NULL};
        memcpy(args + 1, s->args, (s->fn->nparams - 1) * sizeof *args);
        text_call(&o, s->fn, (const char *[33]){"system"}, args);
    } else {
        text_call(&o, s->fn, NULL, s->args);
    }
    return o.data;
}

static void report(Tests *t, Test *one, Sequence *d)
{
    DiagBag *bag = t->session->diags;
    const EvalTrap *trap = eval_trap(d->generator->ev);
    const HFunc *last = d->steps[d->n - 1].fn;
    Out found = {.arena = t->session->arena};
    one->status = TEST_FAILED;
    Diag *diag = one->failure =
        diag_add(bag, DIAG_SEQUENCE, last->span, one->name, test_trap_text(t, trap));
    if (trap->span.lo)
        diag_peer(bag, diag, trap->span, "here");
    for (uint32_t i = 0; i < d->n; i++) {
        const char *text = step_text(t, &d->steps[i]);
        out_printf(&found, i ? "    when %s\n" : "    given mut system = %s\n", text);
        diag_note(bag, diag, i ? "%s" : "system = %s", text);
    }
    if (d->steps[0].fn) /* a saved test can create a system only through a constructor */
        one->found = found.data;
    test_notes(t->session, diag, trap);
}

/* ---- testing a system ---- */

static void find_functions(Sequence *d, const HSystem *s)
{
    for (uint32_t i = 0; i < s->methods.len; i++) {
        HFunc *f = s->methods.data[i];
        if (!can_call(f))
            continue;
        generator_add_function(d->generator, f);
        if (f->kind == HF_SYSTEM)
            vec_push(d->generator->arena, &d->methods, f);
        else if (f->result == s->state)
            vec_push(d->generator->arena, &d->constructors, f);
    }
}

static bool can_generate_fields(const HType *state)
{
    for (uint32_t i = 0; i < state->fields.len; i++)
        if (!can_generate(state->fields.data[i].type))
            return false;
    return true;
}

void generated_system(Tests *t, Test *one)
{
    ValueGenerator m = generator_for_test(t, one, NULL);
    Sequence *d = ARENA_NEW(m.arena, Sequence);
    const EvalHost host = {.user = d, .call = mock_host};
    const EvalOptions options = {.host = &host, .steps = 10000000, .ran = t->ran, .ran_user = t};
    m.ev = eval_new(t->hir, &options);
    d->generator = &m;
    d->system = one->system;
    find_functions(d, one->system);
    generate_host_results(d, t->hir);
    one->status = TEST_PASSED;
    if (!d->methods.len || (!d->constructors.len && !can_generate_fields(d->system->state))) {
        one->status = TEST_SKIPPED;
        one->why = "cannot generate its initial state, or the arguments of any public method";
    }
    for (uint32_t i = 0; i < t->cases / 4 + 1 && one->status == TEST_PASSED; i++) {
        m.size = 1 + i % 3;
        if (explore(d, 1 + i % MAX_STEPS)) {
            shrink(d);
            report(t, one, d);
        }
        eval_settle(m.ev, NULL, 0);
    }
    eval_free(m.ev);
    arena_free(m.arena);
}
