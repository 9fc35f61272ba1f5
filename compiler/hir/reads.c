/* Determines which parts of a parameter a function reads, and hence which constraints must be
   rechecked after a mutation. */
#include "hir/reads.h"

#include "hir/walk.h"

/* maximum call depth; beyond it, a function is assumed to read everything */
enum { MAX_CALLS = 16 };

typedef struct Question {
    HProgram *p;
    /* Indexed by local. If the local is an alias or a never-mutated copy, its entry is the original
       place (lvalue). See hir_names. */
    HExpr **alias_of;
    const HLocal *param;
    const HExpr *const *steps; /* path from the parameter to the mutated part, in reverse order */
    uint32_t n;
    uint32_t calls;
    bool yes;
} Question;

static bool asks_length(const HExpr *e)
{
    return e->kind == HX_PRIM &&
           (e->prim.op == HP_LIST_LEN || e->prim.op == HP_MAP_LEN || e->prim.op == HP_SET_LEN);
}

/* Whether `place` overlaps the part of the parameter that was mutated. Stores the access path of
   `place` in *way. */
static bool meets(const Question *q, const HExpr *place, HPath *way)
{
    hir_path(way, place, q->alias_of);
    if (way->root != q->param)
        return false;
    for (uint32_t i = 0; i < way->n && i < q->n; i++)
        if (hir_apart(way->steps[way->n - 1 - i], q->steps[q->n - 1 - i]))
            return false;
    return true;
}

static bool reads(HProgram *p, HFunc *f, uint32_t param, const HExpr *const *steps, uint32_t n,
                  uint32_t calls);

static void read_expr(void *user, HExpr **e);

static void read_indexes(Question *q, HExpr *place)
{
    for (HExpr *e = place; e; e = hir_base(e)) {
        if (e->kind == HX_ELEM)
            read_expr(q, &e->elem.index);
        if (e->kind == HX_SLOT)
            read_expr(q, &e->slot.index);
    }
}

static void read_call(Question *q, HExpr *e)
{
    HPath way;
    for (uint32_t i = 0; i < e->call.args.len; i++) {
        HExpr *arg = e->call.args.data[i];
        if (!hir_is_place(arg)) {
            read_expr(q, &arg);
            continue;
        }
        read_indexes(q, arg);
        if (meets(q, arg, &way))
            q->yes |= way.cut || way.n >= q->n ||
                      reads(q->p, e->call.fn, i, q->steps, q->n - way.n, q->calls + 1);
    }
}

static void read_expr(void *user, HExpr **slot)
{
    Question *q = user;
    HExpr *e = *slot;
    HPath way;
    if (q->yes)
        return;
    if (e->kind == HX_CALL) {
        read_call(q, e);
    } else if (asks_length(e) && hir_is_place(e->prim.args.data[0])) {
        read_indexes(q, e->prim.args.data[0]);
        q->yes |= meets(q, e->prim.args.data[0], &way) && q->n <= way.n;
    } else if (hir_is_place(e)) {
        read_indexes(q, e);
        q->yes |= meets(q, e, &way);
    } else {
        hir_operands(e, read_expr, q);
    }
}

static void note_names(void *user, HBlock *b)
{
    HExpr **name_of = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        HExpr *init = s->kind == HS_LET && !s->let.local->mutable_ ? s->let.init : NULL;
        while (init && init->kind == HX_COPY)
            init = init->copy.operand;
        if (init && hir_is_place(init))
            name_of[s->let.local->index] = init;
        hir_stmt_blocks(s, note_names, user);
    }
}

HExpr **hir_names(HProgram *p, HFunc *f)
{
    HExpr **name_of = hir_aliases(p, f);
    note_names(name_of, &f->body);
    return name_of;
}

static void read_block(void *user, HBlock *b)
{
    Question *q = user;
    for (uint32_t i = 0; i < b->stmts.len && !q->yes; i++) {
        HStmt *s = b->stmts.data[i];
        bool names = (s->kind == HS_LET || s->kind == HS_ALIAS) && q->alias_of[s->let.local->index];
        if (names)
            read_indexes(q, q->alias_of[s->let.local->index]);
        else
            hir_stmt_exprs(s, read_expr, q);
        hir_stmt_blocks(s, read_block, q);
    }
}

static bool reads(HProgram *p, HFunc *f, uint32_t param, const HExpr *const *steps, uint32_t n,
                  uint32_t calls)
{
    if (calls > MAX_CALLS || !f->body.stmts.len)
        return true;
    Question q = {p, hir_names(p, f), f->locals.data[param], steps, n, calls, false};
    read_block(&q, &f->body);
    return q.yes;
}

bool hir_reads(HProgram *p, HFunc *f, uint32_t param, const HExpr *const *steps, uint32_t n)
{
    return reads(p, f, param, steps, n, 0);
}

/* ---- elements that move ---------------------------------------------------------------------- */

typedef struct Moves {
    Arena *arena;
    const HType *container;
    Map seen; /* the HFuncs visited so far */
    bool yes;
} Moves;

static bool moves_elements(HPrim op)
{
    return op == HP_LIST_INSERT || op == HP_LIST_REMOVE || op == HP_MAP_INSERT ||
           op == HP_MAP_REMOVE;
}

static void count_place(void *user, HExpr **place)
{
    (void)place;
    *(bool *)user = true;
}

static void move_expr(void *user, HExpr **slot)
{
    Moves *m = user;
    HExpr *e = *slot;
    bool changes = false;
    hir_changed_operands(e, count_place, &changes);
    if (m->yes || !changes)
        return;
    if (e->kind == HX_PRIM)
        m->yes = moves_elements(e->prim.op) && e->prim.args.data[0]->type == m->container;
    else if (e->kind != HX_CALL || !e->call.fn->body.stmts.len)
        m->yes = true; /* unknown callee: assume that it moves elements */
    else if (!map_put(m->arena, &m->seen, map_key(e->call.fn), m))
        hir_block_exprs(&e->call.fn->body, move_expr, m);
}

bool hir_moves_elements(HProgram *p, HExpr *e, const HType *container)
{
    Moves m = {.arena = p->arena, .container = container};
    move_expr(&m, &e);
    return m.yes;
}
