/* Infers the effects of each function from its body. All consumers of HIR use the result. */
#include "hir/order.h"
#include "hir/passes.h"
#include "hir/walk.h"

typedef struct Gather {
    uint32_t found;
    uint32_t indirect; /* the effects on the host that a call of a function value may have */
    bool calls;        /* the function contains a call, so its effects depend on its callees */
    /* the function may run other functions indirectly, through closures, constraints or laws */
    bool runs_others;
    HExpr *const *alias_of;
} Gather;

static bool is_state(const HLocal *l)
{
    return l && l->type->kind == HT_RECORD && l->type->origin == HR_SYSTEM;
}

/* Whether the place is inside a list, map or set, which is copied on write if it is shared. */
static bool is_in_list(const HExpr *place, HExpr *const *alias_of)
{
    while (place) {
        if (hir_is_element(place))
            return true;
        place = place->kind == HX_LOCAL ? alias_of[place->local->index] : hir_base(place);
    }
    return false;
}

static void gather_change(void *user, HExpr **place)
{
    Gather *g = user;
    if (is_in_list(*place, g->alias_of))
        g->found |= HEFF_ALLOCS;
    HLocal *root = hir_true_root(*place, g->alias_of);
    if (is_state(root) && root->kind == HL_REF)
        g->found |= HEFF_WRITES;
}

static void gather_expr(void *user, HExpr **slot)
{
    Gather *g = user;
    HExpr *e = *slot;
    switch (e->kind) {
    case HX_FIELD:
        if (is_state(hir_place_root(e)))
            g->found |= HEFF_READS;
        break;
    case HX_CALL:
        g->calls = true;
        g->found |= e->call.fn->effects & (HEFF_HOST | HEFF_EMITS | HEFF_TRAPS | HEFF_ALLOCS);
        if (e->call.fn->kind == HF_SYSTEM)
            g->found |= e->call.fn->effects & (HEFF_READS | HEFF_WRITES);
        hir_changed_operands(e, gather_change, g);
        break;
    case HX_CALL_VALUE:
        g->calls = g->runs_others = true;
        g->found |= HEFF_TRAPS | HEFF_ALLOCS | g->indirect;
        break;
    case HX_CALL_HOST:
        g->found |= e->host.host->is_effect ? HEFF_EMITS : HEFF_HOST | HEFF_TRAPS;
        g->found |= HEFF_ALLOCS;
        break;
    case HX_PRIM:
        g->runs_others |= e->prim.op == HP_VALIDATE || e->prim.op == HP_CHECK_LAWS;
        if (hir_prim(e->prim.op)->allocates || hir_prim(e->prim.op)->mutates)
            /* a mutation may allocate too, because it saves the old value for rollback */
            g->found |= HEFF_ALLOCS;
        hir_changed_operands(e, gather_change, g);
        break;
    case HX_LIST:
    case HX_MAP:
        if (e->make.args.len)
            g->found |= HEFF_ALLOCS;
        break;
    case HX_CLOSURE:
        g->runs_others = true;
        g->found |= HEFF_ALLOCS;
        break;
    case HX_COPY: g->found |= HEFF_ALLOCS; break;
    case HX_CONST:
    case HX_STRING:
    case HX_LOCAL:
    case HX_GLOBAL:
    case HX_PAYLOAD:
    case HX_ELEM:
    case HX_SLOT:
    case HX_UNARY:
    case HX_BINARY:
    case HX_CONVERT:
    case HX_AND:
    case HX_OR:
    case HX_SELECT:
    case HX_RECORD:
    case HX_VARIANT:
    case HX_IS_CASE:
    case HX_COUNT: break;
    }
    if (hir_effects_of_node(e) & HE_TRAP)
        g->found |= HEFF_TRAPS;
}

static void gather_stmts(void *user, HBlock *b)
{
    Gather *g = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_TRAP || s->kind == HS_CHECK)
            g->found |= HEFF_TRAPS;
        g->runs_others |= s->kind == HS_CHECK;
        if (s->kind == HS_CHECK)
            g->found |= HEFF_ALLOCS; /* for the list of violations */
        if (s->kind == HS_SET)
            gather_change(g, &s->set.place);
        hir_stmt_blocks(s, gather_stmts, g);
    }
}

/* Returns the effects of the body of `f`. `none` must be an array with a NULL entry for each local
   of `f`. It serves as the alias table when the body is a single `return`, which can have no
   aliases. */
static uint32_t effects_of(HProgram *p, HFunc *f, HExpr *const *none, uint32_t indirect,
                           bool *calls)
{
    bool simple = hir_is_one_return(f);
    Gather g = {.indirect = indirect, .alias_of = simple ? none : hir_aliases(p, f)};
    hir_block_exprs(&f->body, gather_expr, &g);
    if (!simple)
        gather_stmts(&g, &f->body);
    *calls = g.calls;
    f->is_leaf = !g.calls && !g.runs_others && !hir_lawful(p, f);
    return g.found;
}

/* Adds the effects of a system's laws to every function that checks those laws when it returns (see
   hir_lawful). */
static void add_laws(HProgram *p)
{
    for (uint32_t i = 0; i < p->funcs.len; i++)
        if (hir_lawful(p, p->funcs.data[i]))
            p->funcs.data[i]->effects |= HEFF_TRAPS | HEFF_ALLOCS;
}

bool pass_effects(HProgram *p)
{
    bool *again = ARENA_ARRAY(p->arena, bool, p->funcs.len);
    uint32_t most = 0;
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *f = p->funcs.data[i];
        f->effects = f->is_getter && is_state(f->locals.data[0]) ? HEFF_READS : 0;
        again[i] = !f->is_getter;
        f->is_leaf = f->is_getter;
        most = f->locals.len > most ? f->locals.len : most;
    }
    HExpr *const *none = ARENA_ARRAY(p->arena, HExpr *, most + 1);
    add_laws(p);
    uint32_t indirect = 0;
    for (bool changed = true; changed;) {
        changed = false;
        for (uint32_t i = p->funcs.len; i-- > 0;) {
            HFunc *f = p->funcs.data[i];
            if (!again[i])
                continue;
            uint32_t now = f->effects | effects_of(p, f, none, indirect, &again[i]);
            changed |= now != f->effects;
            f->effects = now;
            if (f->kind == HF_CLOSURE)
                indirect |= now & (HEFF_HOST | HEFF_EMITS);
        }
    }
    return true;
}
