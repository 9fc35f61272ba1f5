#include "testing/merges.h"

#include <string.h>

static const char CONSTRAINTS[] = "MergeCheck.keeps_constraints";

static bool ends_with(const char *text, const char *end)
{
    size_t n = strlen(text), k = strlen(end);
    return n >= k && strcmp(text + n - k, end) == 0;
}

MergeRole merge_role(const HProgram *p, const HFunc *f)
{
    static const char *const laws[] = {"MergeCheck.is_commutative", "MergeCheck.is_associative",
                                       "MergeCheck.is_idempotent", "MergeCheck.follows_strategies"};
    if (!sources_is_derived(&p->session->sources, f->span))
        return MERGE_NONE;
    for (size_t i = 0; i < sizeof laws / sizeof *laws; i++)
        if (ends_with(f->name, laws[i]))
            return MERGE_LAW;
    return ends_with(f->name, CONSTRAINTS) ? MERGE_CONSTRAINTS : MERGE_SUPPORT;
}

static HFunc *find_describe(const HProgram *p, const HFunc *check)
{
    int gene = (int)(strlen(check->name) - strlen(CONSTRAINTS));
    const char *name =
        arena_printf(p->session->arena, "%.*sMergeCheck.describe", gene, check->name);
    for (uint32_t i = 0; i < p->funcs.len; i++)
        if (strcmp(p->funcs.data[i]->name, name) == 0)
            return p->funcs.data[i];
    return NULL;
}

MergeNotes merge_describe(const HProgram *p, Eval *ev, const HFunc *check, Sample *const *args)
{
    Arena *a = p->session->arena;
    MergeNotes notes = {0};
    HFunc *describe = find_describe(p, check);
    EvalValue *values = ARENA_ARRAY(a, EvalValue, check->nparams), result;
    for (uint32_t i = 0; i < check->nparams; i++)
        values[i] = sample_value(ev, args[i]);
    if (!describe || !eval_call(ev, describe, values, check->nparams, &result)) {
        vec_push(a, &notes, "the replicas are too large to show");
        return notes;
    }
    const Sample *lines = sample_of(ev, a, result);
    for (uint32_t i = 0; i < lines->n; i++)
        vec_push(a, &notes, arena_strndup(a, lines->parts[i]->text, lines->parts[i]->len));
    return notes;
}
