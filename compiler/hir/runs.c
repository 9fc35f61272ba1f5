/* Loops over lists, sets and maps. A collection may be stored in several chunks, so back ends split
   a loop that indexes it with its counter into an outer loop over the chunks and an inner loop over
   an array. */
#include "hir/runs.h"

#include "hir/walk.h"

/* Whether `e` is a variable or a field of a variable. Such an expression is safe to evaluate more
   than once. */
static bool is_path(const HExpr *e)
{
    while (e->kind == HX_FIELD || e->kind == HX_PAYLOAD)
        e = e->kind == HX_FIELD ? e->field.base : e->payload.base;
    return e->kind == HX_LOCAL;
}

static bool same_path(const HExpr *a, const HExpr *b)
{
    if (a->kind != b->kind)
        return false;
    if (a->kind == HX_FIELD)
        return a->field.index == b->field.index && same_path(a->field.base, b->field.base);
    if (a->kind == HX_PAYLOAD)
        return a->payload.case_ == b->payload.case_ && a->payload.index == b->payload.index &&
               same_path(a->payload.base, b->payload.base);
    return a->kind == HX_LOCAL && a->local == b->local;
}

/* If `e` is an unchecked access to an item of a list, set or map, returns the collection and sets
 *index. Otherwise returns NULL. */
static HExpr *list_of_item(const HExpr *e, HExpr **index)
{
    if (e->kind == HX_ELEM && e->elem.unchecked) {
        *index = e->elem.index;
        return e->elem.base;
    }
    if (e->kind == HX_SLOT) {
        *index = e->slot.index;
        return e->slot.base;
    }
    if (e->kind == HX_PRIM && (e->prim.op == HP_MAP_KEY_AT || e->prim.op == HP_SET_AT)) {
        *index = e->prim.args.data[1];
        return e->prim.args.data[0];
    }
    return NULL;
}

typedef struct Search {
    HProgram *p;
    HFunc *f;
    const HStmt *range;
    HExpr **alias_of;
    HRuns *found;
} Search;

static bool is_declared_in(const HBlock *b, const HLocal *l);

static bool declares(const HStmt *s, const HLocal *l)
{
    if (s->kind == HS_LET || s->kind == HS_ALIAS)
        return s->let.local == l;
    if (s->kind == HS_RANGE)
        return s->range.local == l || is_declared_in(&s->range.body, l);
    if (s->kind == HS_IF)
        return is_declared_in(&s->if_.then, l) || is_declared_in(&s->if_.else_, l);
    if (s->kind == HS_LOOP || s->kind == HS_BLOCK)
        return is_declared_in(&s->loop.body, l);
    for (uint32_t i = 0; s->kind == HS_SWITCH && i < s->switch_.cases.len; i++)
        if (is_declared_in(&s->switch_.cases.data[i].body, l))
            return true;
    return s->kind == HS_SWITCH && is_declared_in(&s->switch_.default_, l);
}

static bool is_declared_in(const HBlock *b, const HLocal *l)
{
    for (uint32_t i = 0; i < b->stmts.len; i++)
        if (declares(b->stmts.data[i], l))
            return true;
    return false;
}

static bool stays(const Search *s, const HExpr *list)
{
    const HBlock *body = &s->range->range.body;
    if (is_declared_in(body, hir_place_root(list)))
        return false;
    for (uint32_t i = 0; i < body->stmts.len; i++)
        if (hir_stmt_changes(body->stmts.data[i], list, s->alias_of))
            return false;
    return true;
}

static void note_item(void *user, HExpr **e)
{
    Search *s = user;
    HExpr *index = NULL, *list = list_of_item(*e, &index);
    bool reads = list && index->kind == HX_LOCAL && index->local == s->range->range.local;
    if (!reads || !is_path(list) || hir_find_run(s->found, list) >= 0)
        return;
    if (!s->alias_of)
        s->alias_of = hir_aliases(s->p, s->f);
    if (stays(s, list))
        vec_push(s->p->arena, s->found, list);
}

HRuns hir_runs(HProgram *p, HFunc *f, HStmt *range)
{
    HRuns found = {0};
    Search s = {p, f, range, NULL, &found};
    if (range->range.local->type->kind == HT_U64 && !range->range.inclusive)
        hir_block_exprs(&range->range.body, note_item, &s);
    return found;
}

int hir_find_run(const HRuns *runs, const HExpr *list)
{
    for (uint32_t i = 0; i < runs->len; i++)
        if (same_path(runs->data[i], list))
            return (int)i;
    return -1;
}
