/* Proves that a large method preserves a law, by proving a lemma for each function that it calls.
   The lemma assumes that a `mut` parameter refers to a given part of the state. It states that if
   the law holds before the call, the law also holds after it.

   Callers use the lemma instead of the function's body, and loops use the law as their invariant. A
   function whose lemma is false, such as the debit half of a transfer, is inlined instead. */
#include "prove/inner.h"

#include "hir/order.h"

enum { MAX_INLINED = 600 };   /* outline_weight */
enum { MAX_WORK = 30000000 }; /* work budget (see f_work) for all lemmas about one law and method */
enum { MAX_FAILED_WORK = 1500000 };
enum { WORK_PER_EXIT = 2000000 }; /* work budget (see f_work) for evaluating the law */

typedef struct Lemma {
    struct Lemma *next; /* of the same function */
    const HLaw *law;
    uint32_t param, n;
    /* the path of `n` field indexes from the state to the part that the parameter refers to */
    uint32_t *fields;
    bool holds;
} Lemma;

/* The search for all lemmas about one law and one method. */
typedef struct Search {
    Map lemmas;    /* HFunc -> Lemma */
    uint64_t work; /* f_work of the finished attempts */
} Search;

typedef struct Attempt {
    Prover *prover;
    Search *search;
    const HSystem *system;
    const HLaw *law;
    /* Whether to inline small callees instead of using their lemmas. This is set on the second
       attempt at a function, because a callee's lemma does not apply if the law is temporarily
       violated at the call. */
    bool inlines;
    SymExec *symex;
} Attempt;

static bool preserves(void *user, HFunc *f, uint32_t param, const Place *place);

/* Builds the arguments for proving the lemma `l`. The lemma's parameter refers to its part of
   `state`, and all other arguments are arbitrary. */
static Arg *new_arguments(SymExec *ex, HFunc *f, const Lemma *l, const Place *state)
{
    Arena *arena = ex->syms.arena;
    Arg *args = ARENA_ARRAY(arena, Arg, f->nparams);
    Place *part = ARENA_NEW(arena, Place);
    part->slot = state->slot;
    for (uint32_t i = 0; i < l->n; i++)
        vec_push(arena, &part->steps, ((StepTo){.kind = TO_PART, .index = l->fields[i]}));
    for (uint32_t i = 0; i < f->nparams; i++) {
        const HLocal *param = f->locals.data[i];
        if (i != l->param)
            args[i].value =
                symex_learn(ex, sym_fresh(&ex->syms, param->type, param->name), KNOWN_VALID);
        if (param->kind == HL_REF)
            args[i].place = i == l->param ? part : symex_slot(ex, args[i].value);
    }
    return args;
}

static bool prove_lemma(Attempt *a, HFunc *f, const Lemma *l)
{
    if (a->search->work > MAX_WORK)
        return false;
    Arena *arena = arena_new(0, NULL, NULL);
    LawFocus focus = {a->system, a->law, NULL, a, preserves};
    SymExec *ex =
        symex_new(a->prover->outlines, arena,
                  (Strategy){.focus = &focus, .is_unsat = solve_on_path, .prover = a->prover});
    a->symex = ex;
    ex->silent++; /* a call that traps does not return, so traps do not matter */
    const SVal *before =
        symex_learn(ex, sym_fresh(&ex->syms, a->system->state, "state"), KNOWN_VALID);
    focus.state = symex_slot(ex, before);
    symex_assume(ex, symex_law_holds(ex, a->system, a->law, NULL, before));
    const SymStates exits = symex_exits(ex, f, new_arguments(ex, f, l, focus.state));
    bool holds = true;
    for (uint32_t i = 0; holds && !ex->exhausted && i < exits.len; i++) {
        ex->state = exits.data[i];
        if (!symex_is_reachable(ex))
            continue;
        ex->max_work = f_work(ex->syms.f) + WORK_PER_EXIT;
        const Formula *after =
            symex_law_holds(ex, a->system, a->law, NULL, place_read(ex, focus.state));
        holds = solve_on_path(a->prover, ex, f_not(ex->syms.f, after));
    }
    holds = holds && !ex->exhausted;
    a->search->work += f_work(ex->syms.f);
    arena_free(arena);
    return holds;
}

static bool is_lemma_for(const Lemma *l, const HLaw *law, uint32_t param, const Place *place)
{
    bool same = l->law == law && l->param == param && l->n == place->steps.len;
    for (uint32_t i = 0; same && i < l->n; i++)
        same = l->fields[i] == place->steps.data[i].index;
    return same;
}

/* Implements LawFocus.preserves by proving a lemma about `f`. A lemma counts as false while it is
   being proved, which rules out circular proofs for recursive functions. */
static bool preserves(void *user, HFunc *f, uint32_t param, const Place *place)
{
    const Attempt *caller = user;
    Prover *p = caller->prover;
    if (caller->search->work > MAX_WORK)
        caller->symex->stmts_left = 0; /* abandons the caller's attempt */
    if (caller->inlines && outline_weight(p->outlines, f) <= MAX_INLINED)
        return false;
    Lemma *first = map_get(&caller->search->lemmas, map_key(f));
    for (const Lemma *l = first; l; l = l->next)
        if (is_lemma_for(l, caller->law, param, place))
            return l->holds;
    Lemma *l = ARENA_NEW(p->own, Lemma);
    *l = (Lemma){first,
                 caller->law,
                 param,
                 place->steps.len,
                 ARENA_ARRAY(p->own, uint32_t, place->steps.len),
                 false};
    for (uint32_t i = 0; i < l->n; i++)
        l->fields[i] = place->steps.data[i].index;
    map_put(p->own, &caller->search->lemmas, map_key(f), l);
    uint64_t work = caller->search->work;
    l->holds =
        prove_lemma(&(Attempt){p, caller->search, caller->system, caller->law, false, NULL}, f,
                    l) ||
        prove_lemma(&(Attempt){p, caller->search, caller->system, caller->law, true, NULL}, f, l);
    /* After an expensive failure, abandon the whole search: the callers would have to inline `f`,
       which would cost even more. */
    if (!l->holds && caller->search->work - work > MAX_FAILED_WORK)
        caller->search->work = MAX_WORK + 1;
    return l->holds;
}

/* Two-state laws and laws with parameters are not supported. The parameters get different arbitrary
   values each time the law is evaluated, so a lemma about one evaluation would not apply to the
   next. */
bool prove_preservation(Prover *p, HFunc *f, const HLaw *law)
{
    if (law->two_state || hir_law_quantified(f->system, law))
        return false;
    uint32_t failures = p->solver_failures;
    p->solver_failures = 0;
    bool holds = preserves(&(Attempt){p, &(Search){.work = 0}, f->system, law, false, NULL}, f, 0,
                           &(Place){0});
    p->solver_failures = failures;
    return holds;
}
