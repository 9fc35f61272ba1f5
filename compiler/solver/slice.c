#include "solver/slice.h"

enum { MAX_DISTANCE = 3, FEW_CONJUNCTS = 12 };

typedef struct Slicer {
    Formulas *f;
    Arena *arena;
    FormulaVec conjuncts;
    bool *taken;
    /* the subformulas of the goal and of the selected conjuncts, keyed by Formula.id + 1 */
    Map relevant;
    /* Cache for touches(), keyed by Formula.id + 1. True is stored as a pointer to the formula, and
       false as a pointer to this Slicer. */
    Map touches;
} Slicer;

static void ignore(void *user, const Formula *a)
{
    (void)user;
    (void)a;
}

/* Whether `a` mentions a relevant variable. The operands of uninterpreted functions are not
   searched. They are often a collection or a key shared by many unrelated terms, which would all
   become relevant. */
static bool touches(Slicer *s, const Formula *a)
{
    const void *known = map_get(&s->touches, a->id + 1);
    if (known)
        return known == a;
    bool found = a->name && map_get(&s->relevant, a->id + 1);
    for (uint32_t i = 0; !a->name && !found && i < a->n; i++)
        found = touches(s, a->operands[i]);
    map_put(s->arena, &s->touches, a->id + 1, found ? (void *)(uintptr_t)a : s);
    return found;
}

/* Extends the slice with every conjunct that mentions a relevant variable. Returns the number of
   conjuncts added. */
static uint32_t widen(Slicer *s)
{
    uint32_t added = 0;
    s->touches = (Map){0};
    for (uint32_t i = 0; i < s->conjuncts.len; i++)
        if (!s->taken[i] && touches(s, s->conjuncts.data[i]))
            added += s->taken[i] = true;
    for (uint32_t i = 0; i < s->conjuncts.len; i++)
        if (s->taken[i])
            f_visit(s->arena, &s->relevant, s->conjuncts.data[i], ignore, NULL);
    return added;
}

static const Formula *taken_conjuncts(Slicer *s)
{
    const Formula *all = f_bool(s->f, true);
    for (uint32_t i = s->conjuncts.len; i-- > 0;)
        if (s->taken[i])
            all = f_and(s->f, all, s->conjuncts.data[i]);
    return all;
}

static bool has_unsat_slice(Slicer *s, const Formula *goal, uint64_t steps)
{
    uint32_t taken = 0;
    s->taken = ARENA_ARRAY(s->arena, bool, s->conjuncts.len);
    /* Start from the goal. For an unconditional trap, the goal is the constant true, so start from
       the last branch condition instead. */
    f_visit(s->arena, &s->relevant, f_is_true(goal) ? s->conjuncts.data[0] : goal, ignore, NULL);
    for (uint32_t distance = 0; distance < MAX_DISTANCE; distance++) {
        uint32_t added = widen(s);
        Model m = {.arena = s->arena};
        taken += added;
        if (!added || taken == s->conjuncts.len)
            return false;
        if (solve(s->f, taken_conjuncts(s), steps, &m) == RESULT_UNSAT)
            return true;
    }
    return false;
}

SatResult solve_by_slices(Formulas *f, const Formula *query, const Formula *goal, uint64_t steps,
                          Model *m)
{
    enum { QUICK_SHARE = 20 };
    SatResult quick = solve(f, query, steps / QUICK_SHARE, m);
    if (quick != RESULT_UNKNOWN)
        return quick;
    Slicer s = {.f = f, .arena = arena_new(0, NULL, NULL)};
    const Formula *rest = query;
    for (; rest->kind == F_AND; rest = rest->operands[0])
        vec_push(s.arena, &s.conjuncts, rest->operands[1]);
    vec_push(s.arena, &s.conjuncts, rest);
    bool unsat = s.conjuncts.len > FEW_CONJUNCTS && has_unsat_slice(&s, goal, steps / 2);
    arena_free(s.arena);
    return unsat ? RESULT_UNSAT : solve(f, query, steps, m);
}
