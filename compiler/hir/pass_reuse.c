/* Finds the loops that produce garbage: values that one iteration allocates and the next does not
   need. The runtime collects this garbage while the loop runs. The roots of the collection are the
   outer variables that the loop mutates, since only they can point to new values. Loops that only
   append to lists retain what they allocate, so they are left alone. */
#include "hir/order.h"
#include "hir/passes.h"
#include "hir/walk.h"

#include <string.h>

typedef struct Search {
    HProgram *p;
    const bool *leaves; /* indexed by function id: whether a call produces garbage */
    bool checks_leave;  /* whether some constraint check produces garbage */
    HExpr *const *alias_of;
    bool *inside;  /* indexed by local: whether it is declared inside the block being examined */
    bool *changed; /* indexed by local: whether the block mutates it */
    /* indexed by local: whether the block mutates it other than by appending to a list */
    bool *loses;
    bool found;
} Search;

bool hir_points(const HType *t)
{
    bool any = t->kind == HT_STRING || t->has_heap;
    for (uint32_t i = 0; i < t->fields.len && !any; i++)
        any = hir_points(t->fields.data[i].type);
    for (uint32_t i = 0; i < t->cases.len && !any; i++)
        for (uint32_t j = 0; j < t->cases.data[i].fields.len && !any; j++)
            any = hir_points(t->cases.data[i].fields.data[j].type);
    return any;
}

/* Returns the variable that contains `place`, following aliases. If the last alias refers to a
   temporary value rather than a variable, returns that alias. */
static HLocal *owner_of(const Search *s, const HExpr *place)
{
    HLocal *l = hir_place_root(place), *next = l;
    for (; next; next = s->alias_of[l->index] ? hir_place_root(s->alias_of[l->index]) : NULL)
        l = next;
    return l;
}

/* ---- mutations ---- */

static bool adds(const HExpr *e)
{
    return e->kind == HX_PRIM && (e->prim.op == HP_LIST_PUSH || e->prim.op == HP_LIST_RESERVE);
}

static void note_change(void *user, HExpr **place)
{
    Search *s = user;
    HLocal *l = owner_of(s, *place);
    if (l)
        s->changed[l->index] = s->loses[l->index] = true;
}

static void note_changes(void *user, HExpr **e)
{
    Search *s = user;
    HLocal *l = adds(*e) ? owner_of(s, (*e)->prim.args.data[0]) : NULL;
    if (l)
        s->changed[l->index] = true;
    else
        hir_changed_operands(*e, note_change, s);
}

static void note_stmts(void *user, HBlock *b)
{
    Search *s = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *st = b->stmts.data[i];
        if (st->kind == HS_LET || st->kind == HS_ALIAS)
            s->inside[st->let.local->index] = true;
        if (st->kind == HS_RANGE)
            s->inside[st->range.local->index] = true;
        if (st->kind == HS_SET)
            note_change(s, &st->set.place);
        hir_stmt_blocks(st, note_stmts, s);
    }
}

/* Records which variables the block mutates and which it declares. */
static void note_block(Search *s, const HFunc *f, HBlock *b)
{
    uint32_t n = f->locals.len;
    memset(s->inside, 0, n * sizeof *s->inside);
    memset(s->changed, 0, n * sizeof *s->changed);
    memset(s->loses, 0, n * sizeof *s->loses);
    note_stmts(s, b);
    hir_block_exprs(b, note_changes, s);
}

static HBlock *body_of(HStmt *loop)
{
    return loop->kind == HS_LOOP ? &loop->loop.body : &loop->range.body;
}

/* Returns the variables that the loop mutates. Call note_block first. */
static HReuse *changes(const Search *s, const HFunc *f, Span at)
{
    VEC(HExpr *) live = {0};
    for (uint32_t i = 0; i < f->locals.len; i++) {
        HLocal *l = f->locals.data[i];
        if (!s->changed[i] || s->inside[i] || !hir_points(l->type))
            continue;
        HExpr *e = hir_expr(s->p, HX_LOCAL, l->type, at);
        e->local = l;
        vec_push(s->p->arena, &live, e);
    }
    HReuse *r = ARENA_NEW(s->p->arena, HReuse);
    r->live.data = live.data;
    r->live.len = live.len;
    return r;
}

/* Creates a Search. `most` is the maximum number of locals in any function. */
static Search search_new(HProgram *p, uint32_t most)
{
    Search s = {.p = p};
    s.inside = ARENA_ARRAY(p->arena, bool, most + 1);
    s.changed = ARENA_ARRAY(p->arena, bool, most + 1);
    s.loses = ARENA_ARRAY(p->arena, bool, most + 1);
    return s;
}

HReuse *hir_loop_changes(HProgram *p, HFunc *f, HStmt *loop)
{
    Search s = search_new(p, f->locals.len);
    s.alias_of = hir_aliases(p, f);
    note_block(&s, f, body_of(loop));
    return changes(&s, f, loop->span);
}

/* ---- garbage ---- */

static void look(void *user, HExpr **slot);

/* Checks whether computing a value that is appended to a list produces garbage. The value's own
   memory is not garbage, because the list retains it. */
static void look_at_kept(void *user, HExpr **slot)
{
    HExpr *e = *slot;
    if (e->kind == HX_RECORD || e->kind == HX_VARIANT || e->kind == HX_LIST || e->kind == HX_MAP)
        hir_operands(e, look_at_kept, user);
    else if (e->kind == HX_COPY || (e->kind == HX_PRIM && !hir_prim(e->prim.op)->mutates))
        hir_operands(e, look, user);
    else
        look(user, slot);
}

static void look_at_prim(Search *s, HExpr *e)
{
    const HPrimInfo *info = hir_prim(e->prim.op);
    HLocal *l = info->mutates ? owner_of(s, e->prim.args.data[0]) : NULL;
    s->found |= info->allocates && (!l || s->inside[l->index]);
    if (l && adds(e) && !s->loses[l->index])
        hir_operands(e, look_at_kept, s);
    else
        hir_operands(e, look, s);
}

static void look_at_change(void *user, HExpr **place)
{
    Search *s = user;
    HLocal *l = owner_of(s, *place);
    s->found |= !l || s->inside[l->index];
}

static void look(void *user, HExpr **slot)
{
    Search *s = user;
    HExpr *e = *slot;
    if (e->kind == HX_PRIM) {
        look_at_prim(s, e);
        return;
    }
    if (e->kind == HX_LIST || e->kind == HX_MAP)
        s->found |= e->make.args.len > 0;
    else if (e->kind == HX_CLOSURE)
        s->found |= e->closure.captures.len > 0;
    else if ((e->kind == HX_COPY && !e->copy.shares) || e->kind == HX_CALL_VALUE)
        s->found = true;
    else if (e->kind == HX_CALL_HOST)
        s->found |= hir_points(e->type);
    else if (e->kind == HX_CALL && s->leaves[e->call.fn->id])
        s->found = true;
    else if (e->kind == HX_CALL && e->call.fn->effects & HEFF_ALLOCS)
        hir_changed_operands(e, look_at_change, s);
    hir_operands(e, look, s);
}

static void look_at_stmts(void *user, HBlock *b)
{
    Search *s = user;
    for (uint32_t i = 0; i < b->stmts.len && !s->found; i++) {
        hir_stmt_exprs(b->stmts.data[i], look, s);
        s->found |= b->stmts.data[i]->kind == HS_CHECK && s->checks_leave;
        hir_stmt_blocks(b->stmts.data[i], look_at_stmts, s);
    }
}

/* Whether running the block (a loop body or the body of `f`) produces garbage. Afterwards, `s`
   describes what the block mutates. */
static bool leaves(Search *s, const HFunc *f, HBlock *b)
{
    note_block(s, f, b);
    s->found = false;
    look_at_stmts(s, b);
    return s->found;
}

/* ---- functions, then loops ---- */

static void find_functions(Search *s, bool *leave)
{
    HProgram *p = s->p;
    for (bool more = true; more;) {
        more = false;
        for (uint32_t i = p->funcs.len; i-- > 0;) {
            HFunc *f = p->funcs.data[i];
            if (leave[i] || !(f->effects & HEFF_ALLOCS))
                continue;
            s->alias_of = hir_aliases(p, f);
            if (!leaves(s, f, &f->body))
                continue;
            leave[i] = more = true;
            s->checks_leave |= f->kind == HF_CONSTRAINT;
        }
    }
}

/* Whether the loop has too few iterations to produce much garbage. */
static bool is_short(const HStmt *s)
{
    enum { FEW = 16 };
    return s->kind == HS_RANGE && s->range.lo->kind == HX_CONST && s->range.hi->kind == HX_CONST &&
           s->range.hi->bits - s->range.lo->bits < FEW;
}

typedef struct Loops {
    Search *search;
    HFunc *f;
} Loops;

static void find_loops(void *user, HBlock *b)
{
    const Loops *l = user;
    Search *s = l->search;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *st = b->stmts.data[i];
        hir_stmt_blocks(st, find_loops, user);
        st->reuse = NULL;
        if ((st->kind != HS_LOOP && st->kind != HS_RANGE) || is_short(st) ||
            !leaves(s, l->f, body_of(st)))
            continue;
        st->reuse = changes(s, l->f, st->span);
        for (uint32_t k = 0; k < st->reuse->live.len; k++)
            st->reuse->live.data[k]->local->cleared = true;
    }
}

bool pass_reuse(HProgram *p)
{
    bool *leave = ARENA_ARRAY(p->arena, bool, p->funcs.len + 1);
    uint32_t most = 0;
    for (uint32_t i = 0; i < p->funcs.len; i++)
        most = p->funcs.data[i]->locals.len > most ? p->funcs.data[i]->locals.len : most;
    Search s = search_new(p, most);
    s.leaves = leave;
    /* Treat a function that checks laws as producing garbage if the state has heap data. The check
       converts the state's long lists to trees, and tree nodes become garbage when they are merged
       or emptied. */
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        const HSystem *lawful = hir_lawful(p, p->funcs.data[i]);
        leave[i] = lawful && lawful->state->has_heap;
    }
    find_functions(&s, leave);
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        Loops l = {&s, p->funcs.data[i]};
        if (!(l.f->effects & HEFF_ALLOCS) || hir_is_one_return(l.f))
            continue;
        s.alias_of = hir_aliases(p, l.f);
        find_loops(&l, &l.f->body);
    }
    return true;
}
