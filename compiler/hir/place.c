/* Places and alias analysis: see place.h. */
#include "hir/walk.h"

HExpr *hir_base(const HExpr *e)
{
    switch (e->kind) {
    case HX_FIELD: return e->field.base;
    case HX_PAYLOAD: return e->payload.base;
    case HX_ELEM: return e->elem.base;
    case HX_SLOT: return e->slot.base;
    case HX_CONST:
    case HX_STRING:
    case HX_LOCAL:
    case HX_GLOBAL:
    case HX_UNARY:
    case HX_BINARY:
    case HX_CONVERT:
    case HX_AND:
    case HX_OR:
    case HX_SELECT:
    case HX_CALL:
    case HX_CALL_VALUE:
    case HX_CALL_HOST:
    case HX_PRIM:
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP:
    case HX_IS_CASE:
    case HX_CLOSURE:
    case HX_COPY:
    case HX_COUNT: break;
    }
    return NULL;
}

HLocal *hir_place_root(const HExpr *e)
{
    for (const HExpr *base; (base = hir_base(e));)
        e = base;
    return e->kind == HX_LOCAL ? e->local : NULL;
}

bool hir_is_place(const HExpr *e)
{
    return hir_place_root(e) != NULL;
}

bool hir_is_element(const HExpr *e)
{
    return e->kind == HX_ELEM || e->kind == HX_SLOT;
}

bool hir_same_place(const HExpr *a, const HExpr *b)
{
    if (a == b)
        return true;
    if (a->kind != b->kind)
        return false;
    if (a->kind == HX_LOCAL)
        return a->local == b->local;
    return (a->kind == HX_FIELD || a->kind == HX_PAYLOAD) && !hir_apart(a, b) &&
           hir_same_place(hir_base(a), hir_base(b));
}

/* ---- aliases --------------------------------------------------------------------------------- */

static void note_aliases(void *user, HBlock *b)
{
    HExpr **out = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_ALIAS)
            out[s->let.local->index] = s->let.init;
        hir_stmt_blocks(s, note_aliases, user);
    }
}

HExpr **hir_aliases(HProgram *p, HFunc *f)
{
    HExpr **out = ARENA_ARRAY(p->arena, HExpr *, f->locals.len + 1);
    note_aliases(out, &f->body);
    return out;
}

HLocal *hir_true_root(const HExpr *place, HExpr *const *alias_of)
{
    HLocal *root = hir_place_root(place);
    while (root && alias_of[root->index])
        root = hir_place_root(alias_of[root->index]);
    return root;
}

bool hir_argument_changes(const HExpr *arg, HExpr *const *args, uint32_t n, const bool *refs,
                          HExpr *const *alias_of)
{
    for (uint32_t i = 0; hir_is_place(arg) && i < n; i++)
        if (refs[i] && hir_overlap(arg, args[i], alias_of))
            return true;
    return false;
}

/* ---- paths ----------------------------------------------------------------------------------- */

void hir_path(HPath *p, const HExpr *e, HExpr *const *alias_of)
{
    p->n = 0;
    p->root = NULL;
    p->cut = false;
    while (e) {
        const HExpr *base = hir_base(e);
        if (base) {
            if (p->n < HIR_PATH)
                p->steps[p->n++] = e;
            else
                p->cut = true;
            e = base;
            continue;
        }
        if (e->kind != HX_LOCAL)
            return;
        p->root = e->local;
        e = alias_of[e->local->index];
    }
}

bool hir_apart(const HExpr *a, const HExpr *b)
{
    if (a->kind == HX_FIELD && b->kind == HX_FIELD)
        return a->field.index != b->field.index;
    if (a->kind == HX_PAYLOAD && b->kind == HX_PAYLOAD)
        return a->payload.case_ != b->payload.case_ || a->payload.index != b->payload.index;
    return false;
}

bool hir_overlap(const HExpr *a, const HExpr *b, HExpr *const *alias_of)
{
    HPath pa, pb;
    hir_path(&pa, a, alias_of);
    hir_path(&pb, b, alias_of);
    if (!pa.root || pa.root != pb.root)
        return false;
    if (pa.cut || pb.cut)
        return true;
    for (uint32_t i = 0; i < pa.n && i < pb.n; i++)
        if (hir_apart(pa.steps[pa.n - 1 - i], pb.steps[pb.n - 1 - i]))
            return false;
    return true;
}
