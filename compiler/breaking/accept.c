/* Uses the prover to compare constraints and preconditions whose source text has changed. */
#include "breaking/inner.h"

#include "hir/lower.h"
#include "hir/passes.h"

static HProgram *lowered(HProgram **hir, Program *p)
{
    if (!*hir) {
        *hir = lower_program(p);
        pass_effects(*hir);
    }
    return *hir;
}

static HType *gene_of(const Comparison *c, const HProgram *p, const Module *m)
{
    if (c->gene->module != c->new_module) /* a gene of a dependency */
        m = c->gene->module;
    return hir_find_named(p, arena_printf(p->arena, "%s.%s", m->name->text, c->gene->name->text));
}

Acceptance compare_acceptance(Comparison *c, const ConstraintInfo *k)
{
    HProgram *before = lowered(&c->old_hir, c->before), *after = lowered(&c->new_hir, c->after);
    HType *was = gene_of(c, before, c->old_module), *is = gene_of(c, after, c->new_module);
    for (uint32_t i = 0; was && is && i < is->constraints.len; i++)
        if (is->constraints.data[i].span.lo == k->span.lo)
            return prove_acceptance(before, was, after, is, &is->constraints.data[i]);
    return (Acceptance){.kind = ACCEPTANCE_UNKNOWN};
}

/* Returns the HIR function for `d` (the first instance if `d` is generic), or NULL. */
static HFunc *function_of(const HProgram *p, const Def *d)
{
    for (uint32_t i = 0; i < p->funcs.len; i++)
        if (p->funcs.data[i]->span.lo == d->span.lo && p->funcs.data[i]->kind != HF_CLOSURE)
            return p->funcs.data[i];
    return NULL;
}

const char *refused_call(Comparison *c, const Def *old, const Def *new, Span requires)
{
    HProgram *before = lowered(&c->old_hir, c->before), *after = lowered(&c->new_hir, c->after);
    HFunc *was = function_of(before, old), *is = function_of(after, new);
    return was && is ? prove_refusal(before, was, after, is, requires) : NULL;
}
