/* Estimates the cost of checking a law after a call that modifies a small part of a large state.
   Two cases take logarithmic time: loops that pass_parts.c has made incremental, and laws that are
   checked only for modified keys (see law_reads.c). Any other loop over a list, set or map takes
   linear time. */
#include "hir/lower.h"
#include "hir/order.h"
#include "hir/walk.h"

#include <string.h>

typedef struct Costs {
    HProgram *p;
    Map seen; /* functions that were visited */
    HLawCost cost;
    bool in_parts; /* inside an incremental aggregate, whose loop reuses cached results */
} Costs;

static void cost_of_function(Costs *c, HFunc *f);

static void at_least(Costs *c, HCost kind, Span at)
{
    if (kind <= c->cost.kind)
        return;
    c->cost.kind = kind;
    c->cost.at = at;
}

static bool looks_at_all(HPrim op)
{
    switch ((int)op) {
    case HP_LIST_SLICE:
    case HP_LIST_CONCAT:
    case HP_LIST_REVERSE:
    case HP_LIST_INDEX_OF:
    case HP_LIST_SORT:
    case HP_LIST_SORT_KEYS:
    case HP_LIST_DEDUP:
    case HP_SET_UNION:
    case HP_SET_INTERSECT:
    case HP_SET_DIFF:
    case HP_SET_SUBSET: return true;
    default: return false;
    }
}

static void look_at(void *user, HExpr **slot)
{
    Costs *c = user;
    HExpr *e = *slot;
    bool compares = e->kind == HX_BINARY && e->binary.left->type->has_heap;
    if (e->kind == HX_CALL || e->kind == HX_CLOSURE)
        cost_of_function(c, e->kind == HX_CALL ? e->call.fn : e->closure.fn);
    if (c->in_parts)
        return;
    if (compares || (e->kind == HX_PRIM && looks_at_all(e->prim.op)))
        at_least(c, HC_LINEAR, e->span);
    if (e->kind == HX_ELEM || e->kind == HX_SLOT ||
        (e->kind == HX_PRIM && (e->prim.op == HP_MAP_FIND || e->prim.op == HP_SET_FIND)))
        at_least(c, HC_LOGARITHMIC, e->span);
}

static void look_at_tree(void *user, HExpr **e)
{
    hir_expr_tree(e, look_at, user);
}

static void find_loops(void *user, HBlock *b)
{
    Costs *c = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if ((s->kind == HS_RANGE && s->range.hi->kind != HX_CONST) || s->kind == HS_LOOP)
            at_least(c, HC_LINEAR, s->span);
        hir_stmt_blocks(s, find_loops, c);
    }
}

static void cost_of_function(Costs *c, HFunc *f)
{
    if (map_put(c->p->arena, &c->seen, map_key(f), f))
        return;
    bool outer = c->in_parts;
    if (hir_works_in_parts(f) && !outer) {
        at_least(c, HC_LOGARITHMIC, f->span);
        c->in_parts = true;
    }
    if (!c->in_parts)
        find_loops(c, &f->body);
    hir_block_exprs(&f->body, look_at_tree, c);
    c->in_parts = outer;
}

HLawCost hir_law_cost(HProgram *p, const HSystem *s, const HLaw *l)
{
    Costs c = {.p = p, .cost = {HC_CONSTANT, l->span, false}};
    HLawReads reads = {0};
    uint32_t n = hir_law_quantified(s, l);
    cost_of_function(&c, l->holds);
    if (!n)
        return c.cost;
    at_least(&c, HC_LOGARITHMIC, l->span);
    if (!hir_law_reads(p, s, l, &reads))
        c.cost = (HLawCost){HC_LINEAR, l->span, true};
    return c.cost;
}

static void note_cost(HProgram *p, const HSystem *s, const HLaw *l)
{
    static const char *const texts[] = {
        [HC_CONSTANT] = "constant",
        [HC_LOGARITHMIC] = "the logarithm of the state's size",
        [HC_LINEAR] = "grows with the state",
    };
    if (!l->decl || !hir_law_is_checked(l))
        return;
    HCost cost = hir_law_cost(p, s, l).kind;
    for (int worse = HC_LINEAR; worse > (int)cost; worse--)
        /* a law shared by several systems keeps the highest cost found for any of them */
        if (l->decl->cost == texts[worse])
            return;
    l->decl->cost = texts[cost];
}

void hir_note_law_costs(Program *program)
{
    HProgram *p = lower_program(program);
    for (const HPass *pass = hir_passes; pass->name; pass++) {
        /* skip `const`, which would evaluate constants and check laws */
        if (strcmp(pass->name, "const") != 0)
            pass->run(p);
        if (strcmp(pass->name, "parts") == 0)
            break;
    }
    for (uint32_t i = 0; i < p->systems.len; i++)
        for (uint32_t j = 0; j < p->systems.data[i]->laws.len; j++)
            note_cost(p, p->systems.data[i], &p->systems.data[i]->laws.data[j]);
}
