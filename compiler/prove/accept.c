/* Compatibility checks for `dolc breaking`: does the new version of a gene or function still accept
   every value or call that the old version accepted? */
#include "prove/inner.h"

#include "util/stack.h"
#include "eval/json.h"
#include "hir/json_type.h"
#include "testing/text.h"

#include <string.h>

typedef struct Versions {
    HProgram *before, *after;
    HType *old, *new;
    const HConstraint *constraint;
    Arena *arena;
    SymExec *first, *second;
    const SVal *was, *is;
    Eval *earlier, *later;
    Acceptance found;
} Versions;

/* Converts a value that is valid in the old version of a type to the new version, by way of JSON.
   If the new version rejects the value, records it as the counterexample and returns true. */
static bool is_lost(void *user, const Sample *old)
{
    Versions *v = user;
    EvalValue new;
    EvalViolations after = {0};
    EvalJsonErrors errors = {0};
    Out json = {0}, text = {0};
    eval_settle(v->later, NULL, 0);
    bool lost = eval_json(&json, v->earlier, sample_value(v->earlier, old)) &&
                eval_json_read(v->later, v->new, json.data, json.len, &new, &errors) &&
                (!eval_validate(v->later, new, &after) || after.items.len);
    if (lost) {
        text_value(&text, old);
        v->found.lost = arena_strndup(v->after->session->arena, text.data, text.len);
        v->found.kind = ACCEPTS_FEWER;
    }
    out_free(&json);
    out_free(&text);
    return lost;
}

/* Looks for a counterexample. Tries the value from the solver's model `m` first, if there is a
   model, and then random values. */
static void find_counterexample(Versions *v, Prover *p, const Model *m)
{
    enum { RANDOM_INPUTS = 3000 };
    EvalOptions limits = {.steps = 1000000};
    p->eval = v->earlier = eval_new(v->before, &limits);
    v->later = eval_new(v->after, &limits);
    const Sample *old = m ? input_from_model(v->first, m, v->was) : NULL;
    if (!old || !sample_is_valid(v->earlier, old) || !is_lost(v, old))
        concrete_value(p, v->old, RANDOM_INPUTS, is_lost, v);
    eval_free(v->earlier);
    eval_free(v->later);
}

/* Returns the field of `t` that has the JSON key of `f`, or else the field that takes the
   undeclared keys, or NULL. */
static const HField *field_for_key(const HType *t, const HField *f)
{
    const HField *rest = NULL;
    for (const HField *g = t->fields.data; g < t->fields.data + t->fields.len; g++) {
        if (g->json_rest)
            rest = g;
        else if (strcmp(json_field_name(g), json_field_name(f)) == 0)
            return g;
    }
    return rest;
}

/* Returns the value that the new version reads from the JSON of v->was. The versions share the
   variables of fields with the same name, so only renamed and added fields need a value. */
static const SVal *as_read(Versions *v)
{
    SymExec *ex = v->second;
    SVals *s = &ex->syms;
    const SVal *value = sym_new(s, v->new, "$value", NULL, 0, 0);
    for (uint32_t i = 0; v->old->fields.len && i < v->new->fields.len; i++) {
        const HField *f = &v->new->fields.data[i], *written = field_for_key(v->old, f);
        const SVal *part = NULL;
        if (f->json_rest || (written && written->json_rest))
            continue;
        if (written && strcmp(written->name, f->name) != 0)
            part =
                sym_new(s, f->type, arena_printf(v->arena, "$value.%s", written->name), NULL, 0, 0);
        else if (!written && f->absent)
            part = symex_call(ex, f->absent->init, NULL, f->absent->span);
        else if (!written && json_is_option(f->type))
            symex_fact(ex, sym_is_case(s, sym_part(s, value, i), 0));
        if (part)
            value = sym_with_part(s, value, i, part);
    }
    return value;
}

static void compare(void *user)
{
    Versions *v = user;
    Outlines *earlier = outlines_new(v->before, v->arena);
    v->first = symex_new(earlier, v->arena, (Strategy){0});
    v->first->syms.version = "old ";
    v->was =
        symex_learn(v->first, sym_new(&v->first->syms, v->old, "$value", NULL, 0, 0), KNOWN_VALID);
    Outlines *later = outlines_new(v->after, v->arena);
    v->second = symex_new(later, v->arena, (Strategy){0});
    /* The old and new versions must share their formulas and string constants. */
    v->second->syms = v->first->syms;
    v->second->syms.program = v->after;
    v->second->syms.outlines = later;
    v->second->syms.version = "new ";
    v->second->state.path_cond = v->first->state.path_cond;
    v->is = as_read(v);
    const Formula *lost =
        f_not(v->second->syms.f, symex_holds(v->second, v->constraint->holds, &v->is));
    const Formula *query = symex_instantiate(
        v->second, f_and(v->second->syms.f, v->second->state.path_cond, lost), false);
    /* Copy the symbols back to the old version's executor, but restore its own program and
       outlines. Each version must instantiate its quantifiers in its own program. */
    v->first->syms = v->second->syms;
    v->first->syms.program = v->before;
    v->first->syms.outlines = earlier;
    v->first->syms.version = "old ";
    Model m;
    const ProveOptions options = {0};
    Prover p = {.program = v->before, .options = &options, .arena = v->arena};
    SatResult a = solve_with_both(&p, v->first, query, lost, &m);
    if (v->first->exhausted || v->second->exhausted)
        a = RESULT_UNKNOWN;
    if (a == RESULT_UNSAT)
        v->found.kind = ACCEPTS_ALL;
    /* An unsat result from the external solver is also cross-checked by testing. */
    if (a != RESULT_UNSAT || p.by_solver)
        find_counterexample(v, &p, a == RESULT_SAT ? &m : NULL);
}

Acceptance prove_acceptance(HProgram *before, HType *old, HProgram *after, HType *new,
                            const HConstraint *constraint)
{
    Versions v = {.before = before,
                  .after = after,
                  .old = old,
                  .new = new,
                  .constraint = constraint,
                  .arena = arena_new(0, NULL, NULL),
                  .found = {.kind = ACCEPTANCE_UNKNOWN}};
    on_large_stack(compare, &v);
    arena_free(v.arena);
    return v.found;
}

/* ---- functions ----------------------------------------------------------------------------- */

typedef struct Callee {
    HProgram *before, *after;
    HFunc *old, *new;
    Span requires;
    Eval *earlier, *later;
    EvalValue *args; /* arguments for the new version */
    const char *refused;
} Callee;

/* Converts the arguments to the new version through JSON. Returns false if one does not convert. */
static bool carry_over(const Callee *c, Sample *const *args)
{
    bool good = true;
    for (uint32_t i = 0; i < c->new->nparams &&good; i++) {
        EvalJsonErrors errors = {0};
        Out json = {0};
        good = eval_json(&json, c->earlier, sample_value(c->earlier, args[i])) &&
               eval_json_read(c->later, c->new->locals.data[i]->type, json.data, json.len,
                              &c->args[i], &errors);
        out_free(&json);
    }
    return good;
}

static bool is_refused(void *user, Sample *const *args)
{
    Callee *c = user;
    EvalValue result;
    eval_settle(c->later, NULL, 0);
    if (inputs_trap(c->earlier, c->old, args) || !carry_over(c, args) ||
        eval_call(c->later, c->new, c->args, c->new->nparams, &result))
        return false;
    const EvalTrap *trap = eval_trap(c->later);
    bool refused = trap->kind == HTRAP_REQUIRES && trap->span.lo == c->requires.lo;
    eval_recover(c->later, NULL, 0);
    if (refused) {
        Out text = {0};
        text_call(&text, c->old, NULL, args);
        c->refused = arena_strndup(c->after->session->arena, text.data, text.len);
        out_free(&text);
    }
    return refused;
}

static void look_for_refusal(void *user)
{
    enum { RANDOM_INPUTS = 1000 };
    Callee *c = user;
    EvalOptions limits = {.steps = 100000};
    const ProveOptions options = {0};
    Arena *a = arena_new(0, NULL, NULL);
    Prover p = {.program = c->before,
                .options = &options,
                .arena = a,
                .contents = contents_new(outlines_new(c->before, a), a)};
    p.eval = c->earlier = eval_new(c->before, &limits);
    c->later = eval_new(c->after, &limits);
    c->args = ARENA_ARRAY(a, EvalValue, c->new->nparams);
    concrete_arguments(&p, c->old, c->new, RANDOM_INPUTS, is_refused, c);
    eval_free(c->earlier);
    eval_free(c->later);
    arena_free(a);
}

const char *prove_refusal(HProgram *before, HFunc *old, HProgram *after, HFunc *new, Span requires)
{
    Callee c = {.before = before, .after = after, .old = old, .new = new, .requires = requires};
    for (uint32_t i = 0; i < old->nparams; i++)
        if (!can_generate(old->locals.data[i]->type))
            return NULL;
    if (old->nparams == new->nparams)
        on_large_stack(look_for_refusal, &c);
    return c.refused;
}
