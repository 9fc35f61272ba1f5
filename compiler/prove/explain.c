/* Explains why a verdict is unknown, by naming the language construct that the prover could only
   approximate. */
#include "prove/subject.h"

#include <string.h>

typedef struct Finder {
    const SymExec *symex;
    const Approximation *found;
} Finder;

static void note_symbol(void *user, const Formula *a)
{
    Finder *f = user;
    for (uint32_t i = 0; a->name && !f->found && i < f->symex->approximations.len; i++) {
        const Approximation *one = &f->symex->approximations.data[i];
        if (strncmp(a->name, one->prefix, strlen(one->prefix)) == 0)
            f->found = one;
    }
}

/* Returns the approximation that the obligation depends on. Searches the condition of the trap
   first, and then the path to the trap, latest step first. */
static const Approximation *find_cause(const Subject *s, const SymExec *ex, const Obligation *g)
{
    Finder f = {ex, NULL};
    Map seen = {0};
    f_visit(s->arena, &seen, g->goal, note_symbol, &f);
    f_visit(s->arena, &seen, g->path_cond, note_symbol, &f);
    return f.found;
}

static const char *explain(Arena *a, const Approximation *cause)
{
    switch (cause->kind) {
    case APPROX_LOOP:
        return arena_printf(
            a,
            "it depends on a loop in `%s`, and no invariant that was found implies it: "
            "write one after the loop's header, as `invariant CONDITION`",
            cause->name);
    case APPROX_CALL:
        return arena_printf(
            a,
            "it depends on `%s`, which was replaced by its contract because it has a "
            "loop, is recursive or is large: give it an `ensures` that states what its "
            "callers need",
            cause->name);
    case APPROX_HOST:
        if (strcmp(cause->name, "prelude.now") == 0)
            return "it depends on `now()`, which may return any time, even an earlier one than "
                   "before: check the result, or use saturating arithmetic";
        return arena_printf(
            a,
            "it depends on the host function `%s`, which may return any value of its "
            "type: check the result, or give its type a constraint",
            cause->name);
    case APPROX_FUNCTION_VALUE:
        return "it depends on a function value, which may receive or return any valid "
               "value: check the value where it is used, or call a named function";
    case APPROX_FLOAT:
        return "it depends on floating-point arithmetic, of which only signs and simple "
               "bounds are modelled: check or clamp the result";
    case APPROX_OPERATION: break;
    }
    return arena_printf(a,
                        "it depends on the result of the operation `%s`, which is not modelled: "
                        "check the result, or state what is needed with `requires`",
                        cause->name);
}

const char *explain_spurious(const Subject *s, const SymExec *ex, const Obligation *g)
{
    const Approximation *cause = find_cause(s, ex, g);
    if (cause && cause->kind == APPROX_LOOP && g->site->trap == HTRAP_INVARIANT)
        return "the invariant is not known to be inductive: it must hold before the loop, "
               "and after an iteration it must follow from the invariants that held before"
               " that iteration, so either it is false, or it needs another invariant "
               "about the variables that it depends on";
    if (cause)
        return explain(s->prover->arena, cause);
    for (uint32_t i = 0; i < s->fn->nparams; i++)
        if (s->fn->locals.data[i]->type->has_fun)
            return "the solver found a counterexample, but it cannot be run because an "
                   "argument is a function: state what is needed with `requires`";
    return "the solver found a counterexample that could not be reproduced, probably "
           "because it needs a very large collection or a particular string: state a "
           "bound with `requires` or a constraint";
}
