/* Describes the model checker's counterexamples. */
#include "prove/systems.h"

#include "eval/json.h"
#include "hir/order.h"
#include "testing/text.h"

static Instance instance_new(Prover *p)
{
    eval_settle(p->eval, NULL, 0);
    return (Instance){.arena = arena_new(0, NULL, NULL), .ev = p->eval};
}

static Trace trace_of(Instance *in, const ExploreSteps *steps)
{
    const Trace t = {ARENA_ARRAY(in->arena, Step, steps->len), steps->len};
    for (uint32_t i = 0; i < t.n; i++) {
        const ExploreStep *from = &steps->data[i];
        t.steps[i] =
            (Step){.fn = from->fn, .args = from->args, .nargs = from->fn->nparams - (i > 0)};
    }
    return t;
}

/* Writes ", where a = 1, b = 2" for the first `n` parameters of `f`. */
static void write_variables(Out *o, const HFunc *f, Sample *const *values, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        out_printf(o, "%s%s = ", i ? ", " : ", where ", f->locals.data[i]->name);
        text_value(o, values[i]);
    }
}

/* ---- the part of a law that fails ---- */

static const HLaw *violated_law(const HSystem *s, const EvalTrap *trap, const Trace *t)
{
    for (uint32_t i = s->laws.len; trap->kind == HTRAP_LAW && i-- > 0;) {
        const HLaw *l = &s->laws.data[i];
        if (l->holds && l->span.lo == trap->span.lo && (!l->two_state || t->n > 1))
            return l;
    }
    return NULL;
}

/* Returns the arguments with which the law has failed, or NULL if they are not known. */
static Sample **law_arguments(Instance *in, const HSystem *s, const HLaw *l, const EvalTrap *trap,
                              Sample *const *last)
{
    uint32_t n = hir_law_quantified(s, l);
    Sample **args = ARENA_ARRAY(in->arena, Sample *, l->holds->nparams);
    if (!*last || trap->values.len != n)
        return NULL;
    for (uint32_t i = 0; i < n; i++) {
        const char *json = trap->values.data[i];
        EvalValue value;
        if (!eval_json_read(in->ev, l->holds->locals.data[i]->type, json, strlen(json), &value,
                            &(EvalJsonErrors){0}))
            return NULL;
        args[i] = sample_of(in->ev, in->arena, value);
    }
    if (l->two_state)
        args[n] = last[-1];
    args[l->holds->nparams - 1] = *last;
    return args;
}

static bool is_false(Instance *in, HFunc *f, Sample *const *args)
{
    EvalValue *values = ARENA_ARRAY(in->arena, EvalValue, f->nparams), result;
    for (uint32_t i = 0; i < f->nparams; i++)
        values[i] = sample_value(in->ev, args[i]);
    return eval_call(in->ev, f, values, f->nparams, &result) && !result.words[0];
}

static void explain_law(Prover *p, Instance *in, const HSystem *s, const Trace *t,
                        StatefulFailure *f)
{
    const HLaw *l = violated_law(s, &f->trap, t);
    Sample **args = l ? law_arguments(in, s, l, &f->trap, trace_states(in, t) + t->n - 1) : NULL;
    for (uint32_t i = 0; args && i < l->parts.len; i++) {
        if (!is_false(in, l->parts.data[i].holds, args))
            continue;
        Out line = {.arena = p->arena};
        out_printf(&line, "now `%s` is false", l->parts.data[i].text);
        write_variables(&line, l->holds, args, hir_law_quantified(s, l));
        vec_push(p->arena, &f->trace.lines, line.data);
        return;
    }
}

StatefulFailure trace_of_failure(Prover *p, const HSystem *s, const ExploreFailure *failure)
{
    Instance in = instance_new(p);
    const Trace t = trace_of(&in, &failure->steps);
    StatefulFailure described = {0};
    CallOutcome outcome = CALL_SUCCEEDED;
    for (uint32_t i = 0; i < t.n; i++)
        outcome = step_run(&in, &t.steps[i], true);
    if (outcome != CALL_SUCCEEDED && outcome != CALL_RETURNED_ERR) {
        described = trace_failure(&in, &t, p->arena);
        explain_law(p, &in, s, &t, &described);
    }
    arena_free(in.arena);
    return described;
}

/* ---- behaviours that make no progress ---- */

static TraceText describe(Prover *p, const ExploreSteps *steps, const char *const *remarks,
                          uint32_t loop)
{
    Instance in = instance_new(p);
    const Trace t = trace_of(&in, steps);
    TraceText text = trace_text(&in, &t, trace_states(&in, &t), remarks, loop, p->arena);
    text.test = NULL; /* it would pass, because no call traps */
    arena_free(in.arena);
    return text;
}

TraceText trace_of_deadlock(Prover *p, const ExploreSteps *steps)
{
    TraceText text = describe(p, steps, NULL, NO_LOOP);
    vec_push(p->arena, &text.lines, "now no call can change the state");
    return text;
}

static const char *ending(Arena *a, const HSystem *s, const ExploreLasso *l)
{
    bool has_fair_methods = false;
    for (uint32_t i = 0; i < s->methods.len; i++)
        has_fair_methods |= s->methods.data[i]->fairness != HFAIR_NONE;
    if (l->trap)
        return arena_printf(a, "now the law traps: %s", l->trap);
    if (l->loop + 1 == l->steps.len)
        return has_fair_methods ? "the system may stop here, because no call of a `#[fair]` method "
                                  "changes the state"
                                : "the system stops here, because no call changes the state";
    return has_fair_methods
               ? "the loop can repeat for ever, and is fair to every `#[fair]` method"
               : "the loop can repeat for ever; if a method must get its turn, mark it "
                 "`#[fair]`";
}

TraceText trace_of_lasso(Prover *p, const HSystem *s, const ExploreLasso *l)
{
    const char **remarks = ARENA_ARRAY(p->own, const char *, l->steps.len);
    if (!l->trap) {
        Out line = {.arena = p->arena};
        out_printf(&line, "from here on, `%s` is never true", l->eventuality->text);
        write_variables(&line, l->eventuality->holds, l->instance->parts, l->instance->n);
        bool has_loop = l->loop + 1 < l->steps.len;
        remarks[l->loop] = has_loop ? "the loop begins here" : NULL;
        out_str(&line, has_loop && l->loop == l->demanded ? "; the loop begins here" : "");
        remarks[l->demanded] = line.data;
    }
    TraceText text = describe(p, &l->steps, remarks, l->trap ? NO_LOOP : l->loop);
    vec_push(p->arena, &text.lines, ending(p->arena, s, l));
    return text;
}

void trace_attach(Prover *p, const TraceText *trace, Property *c)
{
    for (uint32_t i = 0; i < trace->lines.len; i++)
        vec_push(p->arena, &c->inputs, trace->lines.data[i]);
    c->trace = trace->itf;
    c->test = trace->test;
}
