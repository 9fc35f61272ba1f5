#include "testing/mutate.h"

#include "testing/generator.h"

#include <string.h>

/* Returns a copy of `options` with a low step limit. The limit must be low because every mutant
   that loops forever runs until it reaches the limit. Tests that need more steps are excluded from
   mutation testing. */
static EvalOptions limit(const EvalOptions *options)
{
    EvalOptions limited = *options;
    limited.steps = 3000000;
    return limited;
}

static void note_function(void *user, const HFunc *f, Span at)
{
    Tests *t = user;
    (void)at;
    map_put(t->session->arena, t->ran_by, map_key(f), t);
}

/* Keeps only the mutations in files whose path starts with one of the `n` `paths`. If `n` is 0,
   keeps all mutations. */
static void restrict_to(const Tests *t, Mutations *s, const char *const *paths, uint32_t n)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < s->len; i++) {
        const SourceFile *f = sources_find(&t->session->sources, s->data[i].span.lo);
        bool wanted = !n;
        for (uint32_t k = 0; f && k < n; k++)
            wanted = wanted || strncmp(f->path, paths[k], strlen(paths[k])) == 0;
        if (wanted)
            s->data[kept++] = s->data[i];
    }
    s->len = kept;
}

static void shuffle(Mutations *s, uint64_t seed)
{
    for (uint32_t i = s->len; i > 1; i--) {
        uint32_t k = random_below(&seed, i);
        Mutation one = s->data[i - 1];
        s->data[i - 1] = s->data[k];
        s->data[k] = one;
    }
}

void mutants_find(Tests *t, const EvalOptions *options, const char *const *paths, uint32_t n,
                  Mutants *out)
{
    EvalOptions noting = limit(options);
    noting.ran = note_function;
    noting.ran_user = t;
    t->ran = note_function;
    /* Discard the diagnostics: the tests have already run once, and a failure caused by the lower
       step limit must not be reported. */
    DiagBag *shown = t->session->diags;
    t->session->diags = diags_new(t->session->arena);
    out->reached = ARENA_ARRAY(t->session->arena, Map, t->all.len);
    Eval *ev = eval_new(t->hir, &noting);
    for (uint32_t i = 0; i < t->all.len; i++) {
        Test one = t->all.data[i];
        t->ran_by = &out->reached[i];
        one.status = TEST_PENDING;
        test_run(t, &one, ev);
        if (one.status != TEST_PASSED)
            out->reached[i] = (Map){0};
    }
    eval_free(ev);
    t->ran = NULL;
    t->session->diags = shown;
    mutations_find(t->hir, t->session->arena, &out->mutations);
    restrict_to(t, &out->mutations, paths, n);
    shuffle(&out->mutations, t->seed);
}

/* Runs the tests that execute the function `changed`, and returns whether any of them fails.
   `generated` selects between property-based tests and handwritten tests. */
static bool one_fails(Tests *t, Eval *ev, const Mutants *m, const HFunc *changed, bool generated)
{
    for (uint32_t i = 0; i < t->all.len; i++) {
        Test one = t->all.data[i];
        if ((one.kind >= TEST_FUNCTION) != generated || !map_get(&m->reached[i], map_key(changed)))
            continue;
        one.status = TEST_PENDING;
        test_run(t, &one, ev);
        if (one.status == TEST_FAILED)
            return true;
    }
    return false;
}

bool mutant_is_killed(Tests *t, const EvalOptions *options, const Mutants *m, const Mutation *s)
{
    EvalOptions limited = limit(options);
    DiagBag *shown = t->session->diags;
    t->session->diags = diags_new(t->session->arena); /* the failures are the mutant's */
    Original original = mutation_apply(t->hir, s);
    Eval *ev = eval_new(t->hir, &limited);
    bool is_killed = one_fails(t, ev, m, s->fn, false) || one_fails(t, ev, m, s->fn, true);
    eval_free(ev);
    mutation_undo(s, original);
    t->session->diags = shown;
    return is_killed;
}
