/* Uses the prover to compare constraints and contracts whose source text has changed. */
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

/* ---- postconditions ---- */

/* Proves the new program. The result is empty if the program cannot be lowered. Reachable states
   are not searched, because the host may supply any state that satisfies the laws. */
static const Proof *new_proof(Comparison *c)
{
    if (c->new_proof)
        return c->new_proof;
    const ProveOptions options = {.source = c->after, .skip_search = true};
    DiagBag *shown = c->session->diags;
    c->new_proof = ARENA_NEW(c->session->arena, Proof);
    c->session->diags = diags_new(c->session->arena);
    HProgram *hir = lower_program(c->after);
    if (!diags_errors(c->session->diags) && hir_run_passes(hir, "const") && pass_effects(hir) &&
        !diags_errors(c->session->diags))
        prove_program(hir, &options, c->new_proof);
    c->session->diags = shown;
    return c->new_proof;
}

/* Whether `f` has an unproved property outside its body. Such a property may stand for a trap in a
   postcondition. */
static bool has_open_contract(const Proof *proof, const FunDecl *f)
{
    for (uint32_t i = 0; i < proof->properties.len; i++) {
        const Property *p = &proof->properties.data[i];
        bool in_header = f->span.lo <= p->span.lo && p->span.lo < f->body->span.lo;
        if (in_header && p->verdict != VERDICT_PROVED)
            return true;
    }
    return false;
}

static bool is_free_of_traps(const Proof *proof, const Def *d)
{
    if (d->kind != DEF_FUN || !d->fun->decl || d->module->is_std)
        return true; /* a trap in the standard library is attributed to the call */
    Verdict worst = proof_within(proof, d->fun->decl->span);
    return !d->fun->tparams.len && (worst == VERDICT_PROVED || worst == VERDICT_COUNT);
}

bool is_proved_postcondition(Comparison *c, const Def *new, const Said *clause)
{
    /* The prover examines only those instances of a generic or internal function that the program
       itself calls. Other modules may make different calls. */
    if (!new->fun->decl->body || new->fun->tparams.len || !new->is_pub || lower_is_internal(new))
        return false;
    const Proof *proof = new_proof(c);
    if (proof_within(proof, clause->parts.data[0]->span) != VERDICT_PROVED ||
        has_open_contract(proof, new->fun->decl))
        return false;
    const Defs used = used_by(c, clause);
    for (uint32_t i = 0; i < used.len; i++)
        if (!is_free_of_traps(proof, used.data[i]))
            return false;
    return true;
}
