/* Computes which parts of the state are read by a law that has one parameter. There are two kinds
   of read: a lookup in a map or set with the parameter as the key, and a read of a fixed field
   path. If a call changes none of those fixed fields, the law has to be rechecked only for the
   parameter values that occur in the modified data. */
#include "hir/order.h"
#include "hir/reads.h"
#include "hir/walk.h"

enum { MAX_STEPS = 8, MAX_CALLS = 64 };

/* A path of field indexes from the state to one of its parts. */
typedef struct Route {
    uint32_t n, fields[MAX_STEPS];
} Route;

/* Describes the argument passed for one parameter in the call being analysed: it may be the law's
   parameter (`key`), or the state or a part of it (`state`). */
typedef struct Stands {
    bool key, state;
    Route route; /* path from the state to the argument; valid if `state` is set */
} Stands;

typedef struct Look {
    HProgram *p;
    HFunc *f;
    const Stands *params;
    /* Both arrays are indexed by local. name_of[i] is the lvalue that local i refers to (see
       hir_names). found_by[i] is the primitive, such as MAP_FIND, that initialises local i. */
    HExpr **name_of, **found_by;
    HLawReads *out;
    uint32_t *calls;
    bool *good;
} Look;

static void note(Look *k, const Route *r)
{
    if (!r->n) { /* the law reads the whole state, which every call changes */
        *k->good = false;
        return;
    }
    vec_push(k->p->arena, k->out, r->n);
    for (uint32_t i = 0; i < r->n; i++)
        vec_push(k->p->arena, k->out, r->fields[i]);
}

static const Stands *meaning(const Look *k, const HLocal *l)
{
    return l && l->index < k->f->nparams ? &k->params[l->index] : NULL;
}

static bool is_key(const Look *k, const HExpr *e)
{
    HPath way;
    while (e->kind == HX_COPY)
        e = e->copy.operand;
    hir_path(&way, e, k->name_of);
    const Stands *s = meaning(k, way.root);
    return s && s->key && !way.n;
}

/* Stores in *r the field path from the state to the lvalue `place`. Sets *rest to the first access
   that is not a field access, or to NULL if there is none. Returns false if `place` is not part of
   the state. */
static bool follow(const Look *k, const HExpr *place, Route *r, const HExpr **rest)
{
    HPath way;
    hir_path(&way, place, k->name_of);
    const Stands *s = meaning(k, way.root);
    if (!s || !s->state)
        return false;
    *r = s->route;
    *rest = NULL;
    for (uint32_t i = way.n; i-- > 0 && !*rest;) {
        if (way.steps[i]->kind == HX_FIELD && r->n < MAX_STEPS && !way.cut)
            r->fields[r->n++] = way.steps[i]->field.index;
        else
            *rest = way.steps[i];
    }
    return true;
}

static bool is_search_by_key(const Look *k, const HExpr *e)
{
    Route r;
    const HExpr *rest;
    return e->kind == HX_PRIM && (e->prim.op == HP_MAP_FIND || e->prim.op == HP_SET_FIND) &&
           is_key(k, e->prim.args.data[1]) && follow(k, e->prim.args.data[0], &r, &rest) && !rest;
}

static bool same_route(const Route *a, const Route *b)
{
    uint32_t i = 0;
    while (i < a->n && i < b->n && a->fields[i] == b->fields[i])
        i++;
    return i == a->n && i == b->n;
}

/* Whether `step` is a lookup in the map at route `r` that uses the law's parameter as the key. */
static bool is_entry_of_key(const Look *k, const HExpr *step, const Route *r)
{
    const HExpr *index = step->kind == HX_SLOT ? step->slot.index : NULL;
    bool is_local = index && index->kind == HX_LOCAL;
    const HExpr *search = is_local ? k->found_by[index->local->index] : NULL;
    Route of;
    const HExpr *rest;
    return search && is_search_by_key(k, search) &&
           follow(k, search->prim.args.data[0], &of, &rest) && same_route(&of, r);
}

static void look_at_expr(void *user, HExpr **slot);

static void look_at_indexes(Look *k, HExpr *place)
{
    for (HExpr *e = place; e; e = hir_base(e)) {
        if (e->kind == HX_ELEM)
            look_at_expr(k, &e->elem.index);
        if (e->kind == HX_SLOT)
            look_at_expr(k, &e->slot.index);
    }
}

static void look_at_function(const Look *from, HFunc *f, const Stands *params);

static void look_at_call(Look *k, HExpr *e)
{
    uint32_t n = e->call.args.len;
    Stands *params = ARENA_ARRAY(k->p->arena, Stands, n + 1);
    for (uint32_t i = 0; i < n; i++) {
        HExpr *arg = e->call.args.data[i];
        const HExpr *rest;
        params[i].key = is_key(k, arg);
        if (params[i].key)
            continue;
        if (!hir_is_place(arg)) {
            look_at_expr(k, &arg);
            continue;
        }
        look_at_indexes(k, arg);
        if (!follow(k, arg, &params[i].route, &rest))
            continue;
        params[i].state = !rest;
        if (rest && !is_entry_of_key(k, rest, &params[i].route))
            note(k, &params[i].route);
    }
    look_at_function(k, e->call.fn, params);
}

static void look_at_expr(void *user, HExpr **slot)
{
    Look *k = user;
    HExpr *e = *slot;
    Route r;
    const HExpr *rest;
    if (!*k->good || is_search_by_key(k, e))
        return;
    if (e->kind == HX_CALL) {
        look_at_call(k, e);
    } else if (hir_is_place(e)) {
        look_at_indexes(k, e);
        if (follow(k, e, &r, &rest) && !(rest && is_entry_of_key(k, rest, &r)))
            note(k, &r);
    } else {
        hir_operands(e, look_at_expr, k);
    }
}

static void note_searches(void *user, HBlock *b)
{
    HExpr **found_by = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        if (s->kind == HS_LET && !s->let.local->mutable_ && s->let.init &&
            s->let.init->kind == HX_PRIM)
            found_by[s->let.local->index] = s->let.init;
        hir_stmt_blocks(s, note_searches, user);
    }
}

static void look_at_block(void *user, HBlock *b)
{
    Look *k = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        HExpr *named =
            s->kind == HS_LET || s->kind == HS_ALIAS ? k->name_of[s->let.local->index] : NULL;
        if (named)
            look_at_indexes(k, named);
        else
            hir_stmt_exprs(s, look_at_expr, k);
        hir_stmt_blocks(s, look_at_block, k);
    }
}

static void look_at_function(const Look *from, HFunc *f, const Stands *params)
{
    Look k = *from;
    if (!f->body.stmts.len || ++*k.calls > MAX_CALLS) {
        *k.good = false;
        return;
    }
    k.f = f;
    k.params = params;
    k.name_of = hir_names(k.p, f);
    k.found_by = ARENA_ARRAY(k.p->arena, HExpr *, f->locals.len + 1);
    note_searches(k.found_by, &f->body);
    look_at_block(&k, &f->body);
}

/* ---- the state before the call ---- */

typedef struct Before {
    const HLocal *state;
    bool items; /* whether the items of any list, map or set in `state` may be read */
} Before;

static bool is_length(const HExpr *e)
{
    return e->kind == HX_PRIM &&
           (e->prim.op == HP_LIST_LEN || e->prim.op == HP_MAP_LEN || e->prim.op == HP_SET_LEN);
}

static void look_for_items(void *user, HExpr **slot)
{
    Before *b = user;
    HExpr *e = is_length(*slot) ? (*slot)->prim.args.data[0] : *slot;
    if (!hir_is_place(e) || hir_place_root(e) != b->state) {
        hir_operands(e, look_for_items, b);
        return;
    }
    b->items |= e == *slot && e->type->has_heap;
    for (HExpr *s = e; s; s = hir_base(s))
        b->items |= hir_is_element(s);
}

static void look_for_items_in(void *user, HBlock *block)
{
    for (uint32_t i = 0; i < block->stmts.len; i++) {
        hir_stmt_exprs(block->stmts.data[i], look_for_items, user);
        hir_stmt_blocks(block->stmts.data[i], look_for_items_in, user);
    }
}

bool hir_law_needs_old_lists(const HSystem *s, const HLaw *l)
{
    uint32_t n = hir_law_quantified(s, l);
    for (uint32_t i = 0; i < n; i++)
        if (l->holds->locals.data[i]->type->has_heap)
            return true;
    if (!l->two_state)
        return false;
    Before b = {l->holds->locals.data[n], false};
    look_for_items_in(&b, &l->holds->body);
    return b.items;
}

/* ---------------------------------------------------------------------------------------------- */

bool hir_law_reads(HProgram *p, const HSystem *s, const HLaw *l, HLawReads *out)
{
    out->len = 0;
    if (l->two_state || hir_law_quantified(s, l) != 1)
        return false;
    Stands params[] = {{.key = true}, {.state = true}};
    uint32_t calls = 0;
    bool good = true;
    Look k = {.p = p, .out = out, .calls = &calls, .good = &good};
    look_at_function(&k, l->holds, params);
    vec_push(p->arena, out, 0);
    return good;
}
