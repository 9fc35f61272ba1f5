/* Incremental law checking: extracts a law's loops over a list, set or map into separate functions
   of that collection (see hir_works_in_parts). The loops compute sums, counts, extrema and
   quantifiers, whose results for segments of the collection combine into the overall result. A
   runtime can cache the results of unmodified segments, so that the cost of checking a law depends
   on how much a call modified.

   An iteration may depend only on the item and on loop-invariant numbers. Floating-point sums are
   excluded, since they depend on the order. The new function has one parameter: the collection, or
   a tuple of the collection and the invariant numbers. */
#include "hir/order.h"
#include "hir/passes.h"
#include "hir/place.h"
#include "hir/walk.h"

#include <assert.h>

enum { MAX_NUMBERS = 4 };

typedef struct Parts {
    HProgram *p;
    Map seen; /* functions that laws call */
    VEC(HFunc *) queue;
    HFunc *f; /* the function that contains the current loop */
    HStmt *loop;
    const HStmt *before; /* the statement before the loop, or NULL */
    HExpr *list;
    HLocal *acc; /* the loop's accumulator */
    HFuncKind kind;
    bool good;
    VEC(HLocal *) inner; /* variables declared in the loop */
    /* the loop-invariant numeric variables and fields that the loop reads */
    HExpr *numbers[MAX_NUMBERS];
    uint32_t nnumbers;
    HLocal *given, *result; /* parameter and result of the new function */
    HLocal *least, *most;   /* HF_SIGNED_SUM: the minimum and maximum prefix sums */
    uint32_t count;
} Parts;

static bool is_length(const HExpr *e)
{
    return e->kind == HX_PRIM &&
           (e->prim.op == HP_LIST_LEN || e->prim.op == HP_MAP_LEN || e->prim.op == HP_SET_LEN);
}

/* If `e` accesses the current item of the loop's collection, returns the address of the collection
   operand in `e`. Otherwise returns NULL. */
static HExpr **list_of_item(const Parts *m, HExpr *e)
{
    HExpr *index = NULL, **list = NULL;
    if (e->kind == HX_ELEM) {
        index = e->elem.index;
        list = &e->elem.base;
    } else if (e->kind == HX_SLOT) {
        index = e->slot.index;
        list = &e->slot.base;
    } else if (e->kind == HX_PRIM && (e->prim.op == HP_SET_AT || e->prim.op == HP_MAP_KEY_AT)) {
        index = e->prim.args.data[1];
        list = &e->prim.args.data[0];
    }
    bool found = list && index->kind == HX_LOCAL && index->local == m->loop->range.local &&
                 hir_same_place(*list, m->list);
    return found ? list : NULL;
}

static bool is_inner(const Parts *m, const HLocal *l)
{
    for (uint32_t i = 0; i < m->inner.len; i++)
        if (m->inner.data[i] == l)
            return true;
    return false;
}

/* ---- which loops qualify --------------------------------------------------------------------- */

static bool is_path(const HExpr *e)
{
    while (e->kind == HX_FIELD)
        e = e->field.base;
    return e->kind == HX_LOCAL;
}

/* Returns the index of the place `e` in `numbers`, or nnumbers if it is not there. */
static uint32_t number_at(const Parts *m, const HExpr *e)
{
    uint32_t at = 0;
    while (at < m->nnumbers && !hir_same_place(m->numbers[at], e))
        at++;
    return at;
}

/* If `e` is a loop-invariant number, adds it to `numbers` and returns true. */
static bool take_number(Parts *m, HExpr *e)
{
    if (e->type->kind < HT_BOOL || e->type->kind > HT_F64 || !is_path(e))
        return false;
    const HLocal *root = hir_place_root(e);
    uint32_t at = number_at(m, e);
    if (root == m->loop->range.local || root == m->acc || is_inner(m, root) || at == MAX_NUMBERS)
        return false;
    m->numbers[at] = e;
    m->nnumbers += at == m->nnumbers;
    return true;
}

static void check_changed(void *user, HExpr **place)
{
    Parts *m = user;
    const HLocal *root = hir_place_root(*place);
    m->good &= root && is_inner(m, root);
}

static void check_expr(void *user, HExpr **slot)
{
    Parts *m = user;
    HExpr *e = *slot;
    if (list_of_item(m, e) || take_number(m, e))
        return;
    if (e->kind == HX_LOCAL)
        m->good &= is_inner(m, e->local);
    if (e->kind == HX_CALL_VALUE || e->kind == HX_CALL_HOST || e->kind == HX_CLOSURE)
        m->good = false;
    if (e->kind == HX_CALL)
        m->good &= !(e->call.fn->effects & (HEFF_WRITES | HEFF_HOST | HEFF_EMITS));
    hir_changed_operands(e, check_changed, m);
    hir_operands(e, check_expr, m);
}

static bool is_local(const HExpr *e, const HLocal *l)
{
    return e->kind == HX_LOCAL && e->local == l;
}

/* If `v` is `acc + x`, returns the address of the operand x, otherwise NULL. A wrapping addition is
   accepted too, because lowering uses it for counters. */
static HExpr **added(const HLocal *acc, HExpr *v)
{
    if (v->kind == HX_BINARY && v->binary.op == HB_ADD && is_local(v->binary.left, acc))
        return &v->binary.right;
    if (v->kind == HX_PRIM && v->prim.op == HP_WRAP_ADD && is_local(v->prim.args.data[0], acc))
        return &v->prim.args.data[1];
    return NULL;
}

/* Whether `s` assigns a Boolean constant and the following statement, `next`, exits the loop. */
static bool decides(const Parts *m, const HStmt *s, const HStmt *next)
{
    return s->set.place->type->kind == HT_BOOL && s->set.value->kind == HX_CONST && next &&
           next->kind == HS_BREAK && next->jump.label == m->loop->range.label;
}

/* Whether the statement before the loop initialises acc with 0 or None. */
static bool starts_as(const Parts *m, const HLocal *acc, HExprKind kind)
{
    const HStmt *s = m->before;
    if (!s || s->kind != HS_LET || s->let.local != acc || !s->let.init || s->let.init->kind != kind)
        return false;
    return kind == HX_CONST ? !s->let.init->bits : !s->let.init->make.case_;
}

static void take_result(Parts *m, HLocal *acc, HFuncKind kind)
{
    m->good &= kind != HF_FUN && (!m->acc || (m->acc == acc && m->kind == kind));
    m->acc = acc;
    m->kind = kind;
}

static void check_result(Parts *m, HStmt *s, const HStmt *next)
{
    HLocal *acc = s->set.place->local;
    HExpr **x = added(acc, s->set.value);
    HFuncKind kind = HF_FUN;
    if (x && acc->type->kind == HT_U64)
        kind = HF_SUM;
    else if (x && acc->type->kind == HT_I64 && starts_as(m, acc, HX_CONST))
        kind = HF_SIGNED_SUM;
    else if (decides(m, s, next))
        kind = s->set.value->bits ? HF_ANY : HF_ALL;
    take_result(m, acc, kind);
    if (x)
        check_expr(m, x);
}

/* Whether `s` updates an integer minimum or maximum: `if best is None or x > best.value { best =
   Some(x) }`, or the same with `<`. If so, sets *best and *kind. */
static bool is_extreme(const Parts *m, const HStmt *s, HLocal **best, HFuncKind *kind)
{
    const HExpr *c = s->kind == HS_IF ? s->if_.cond : NULL;
    if (!c || c->kind != HX_OR || c->logic.left->kind != HX_IS_CASE || s->if_.else_.stmts.len ||
        c->logic.right->kind != HX_BINARY || s->if_.then.stmts.len != 1)
        return false;
    const HExpr *of = c->logic.left->is.operand, *cmp = c->logic.right;
    const HExpr *x = cmp->binary.left, *held = cmp->binary.right;
    const HStmt *set = s->if_.then.stmts.data[0];
    if (of->kind != HX_LOCAL || c->logic.left->is.case_ || x->kind != HX_LOCAL ||
        !is_inner(m, x->local) || x->type->kind > HT_U64 || held->kind != HX_PAYLOAD ||
        !is_local(held->payload.base, of->local) || set->kind != HS_SET ||
        !is_local(set->set.place, of->local) || set->set.value->kind != HX_VARIANT ||
        !is_local(set->set.value->make.args.data[0], x->local))
        return false;
    *best = of->local;
    *kind = cmp->binary.op == HB_GT ? HF_MAX : cmp->binary.op == HB_LT ? HF_MIN : HF_FUN;
    return *kind != HF_FUN;
}

static void check_block(void *user, HBlock *b);

static void check_stmt(Parts *m, HStmt *s, const HStmt *next)
{
    HLocal *made = s->kind == HS_LET || s->kind == HS_ALIAS ? s->let.local
                   : s->kind == HS_RANGE                    ? s->range.local
                                                            : NULL,
           *best;
    HFuncKind kind;
    if (is_extreme(m, s, &best, &kind)) {
        take_result(m, best, kind);
        m->good &= starts_as(m, best, HX_VARIANT);
        return;
    }
    if (s->kind == HS_SET && s->set.place->kind == HX_LOCAL && !is_inner(m, s->set.place->local))
        check_result(m, s, next);
    else
        hir_stmt_exprs(s, check_expr, m);
    if (s->kind == HS_SET)
        m->good &= s->set.place->kind == HX_LOCAL;
    if (s->kind == HS_RETURN || (s->kind == HS_BREAK && s->jump.label == m->loop->range.label &&
                                 m->kind != HF_ALL && m->kind != HF_ANY))
        m->good = false;
    if (made)
        vec_push(m->p->arena, &m->inner, made);
    hir_stmt_blocks(s, check_block, m);
}

static void check_block(void *user, HBlock *b)
{
    Parts *m = user;
    for (uint32_t i = 0; i < b->stmts.len && m->good; i++)
        check_stmt(m, b->stmts.data[i], i + 1 < b->stmts.len ? b->stmts.data[i + 1] : NULL);
}

static bool fits(Parts *m, HStmt *s, const HStmt *before)
{
    if (s->kind != HS_RANGE || s->range.inclusive || s->range.lo->kind != HX_CONST ||
        s->range.lo->bits || !is_length(s->range.hi) || !is_path(s->range.hi->prim.args.data[0]))
        return false;
    m->loop = s;
    m->before = before;
    m->list = s->range.hi->prim.args.data[0];
    m->acc = NULL;
    m->kind = HF_FUN;
    m->inner.len = m->nnumbers = 0;
    m->good = true;
    check_block(m, &s->range.body);
    /* Reject the loop if its accumulator was recorded as a loop-invariant number before it was
       recognised as the accumulator. */
    for (uint32_t i = 0; i < m->nnumbers; i++)
        m->good &= hir_place_root(m->numbers[i]) != m->acc;
    return m->good && m->acc;
}

/* ---- the new function ------------------------------------------------------------------------ */

static HExpr *local(Parts *m, HLocal *l)
{
    HExpr *e = hir_expr(m->p, HX_LOCAL, l->type, m->loop->span);
    e->local = l;
    return e;
}

/* Returns an expression that reads input number `index` of the extracted function. Input 0 is the
   list, and the other inputs are the loop-invariant numbers. */
static HExpr *given(Parts *m, uint32_t index, HType *type)
{
    if (!m->nnumbers)
        return local(m, m->given);
    HExpr *e = hir_expr(m->p, HX_FIELD, type, m->loop->span);
    e->field.base = local(m, m->given);
    e->field.index = index;
    return e;
}

static void move_expr(void *user, HExpr **slot)
{
    Parts *m = user;
    HExpr **list = list_of_item(m, *slot);
    uint32_t at = number_at(m, *slot);
    if (list) {
        *list = given(m, 0, m->list->type);
    } else if (is_local(*slot, m->acc)) {
        *slot = local(m, m->result);
    } else if (at < m->nnumbers) {
        *slot = given(m, at + 1, (*slot)->type);
        return;
    }
    hir_operands(*slot, move_expr, m);
}

static void move_block(void *user, HBlock *b);

static HStmt *set_local(Parts *m, HLocal *l, HExpr *value)
{
    HStmt *s = hir_stmt(m->p, HS_SET, m->loop->span);
    s->set.place = local(m, l);
    s->set.value = value;
    return s;
}

/* Builds the statement that updates the minimum or maximum prefix sum:
   `if sum op bound { bound = sum }`. */
static HStmt *reach_out(Parts *m, HLocal *bound, HBinary op)
{
    HStmt *s = hir_stmt(m->p, HS_IF, m->loop->span);
    HExpr *c = hir_expr(m->p, HX_BINARY, hir_type(m->p, HT_BOOL), m->loop->span);
    c->binary.op = op;
    c->binary.left = local(m, m->result);
    c->binary.right = local(m, bound);
    s->if_.cond = c;
    hir_append(m->p, &s->if_.then, set_local(m, bound, local(m, m->result)));
    return s;
}

static void move_stmt(Parts *m, HBlock *to, HStmt *s)
{
    hir_stmt_exprs(s, move_expr, m);
    if (s->kind == HS_SET)
        move_expr(m, &s->set.place);
    hir_stmt_blocks(s, move_block, m);
    hir_append(m->p, to, s);
    if (m->kind == HF_SIGNED_SUM && s->kind == HS_SET && is_local(s->set.place, m->result)) {
        hir_append(m->p, to, reach_out(m, m->least, HB_LT));
        hir_append(m->p, to, reach_out(m, m->most, HB_GT));
    }
}

static void move_block(void *user, HBlock *b)
{
    HBlock moved = {0};
    for (uint32_t i = 0; i < b->stmts.len; i++)
        move_stmt(user, &moved, b->stmts.data[i]);
    *b = moved;
}

static void take_locals(Parts *m, HFunc *part)
{
    uint32_t n = 0;
    vec_push(m->p->arena, &m->inner, m->loop->range.local);
    for (uint32_t i = 0; i < m->f->locals.len; i++) {
        HLocal *l = m->f->locals.data[i];
        if (is_inner(m, l)) {
            l->index = part->locals.len;
            vec_push(m->p->arena, &part->locals, l);
        } else {
            l->index = n;
            m->f->locals.data[n++] = l;
        }
    }
    m->f->locals.len = n;
}

static HExpr *start_of(Parts *m, HType *type)
{
    bool extreme = m->kind == HF_MIN || m->kind == HF_MAX;
    HExpr *e = hir_expr(m->p, extreme ? HX_VARIANT : HX_CONST, type, m->loop->span);
    if (!extreme)
        e->bits = m->kind == HF_ALL;
    return e;
}

static HLocal *declare(Parts *m, HFunc *f, const char *name, HType *type)
{
    HLocal *l = hir_local(m->p, f, HL_VAR, name, type, m->loop->span);
    HStmt *let = hir_stmt(m->p, HS_LET, m->loop->span);
    let->let.local = l;
    let->let.init = start_of(m, type);
    hir_append(m->p, &f->body, let);
    return l;
}

static HType *tuple_of(Parts *m, HExpr *const *items, uint32_t n)
{
    HType *types[MAX_NUMBERS + 1];
    assert(n > 0 && n <= MAX_NUMBERS + 1);
    for (uint32_t i = 0; i < n; i++)
        types[i] = items[i]->type;
    return hir_tuple(m->p, types, n);
}

static HExpr *record(Parts *m, HExpr *const *items, uint32_t n)
{
    HExpr *e = hir_expr(m->p, HX_RECORD, tuple_of(m, items, n), m->loop->span);
    e->make.args.data = ARENA_ARRAY(m->p->arena, HExpr *, n);
    e->make.args.len = n;
    for (uint32_t i = 0; i < n; i++)
        e->make.args.data[i] = items[i];
    return e;
}

/* Returns the argument of the call that replaces the loop. */
static HExpr *argument(Parts *m)
{
    HExpr *items[MAX_NUMBERS + 1] = {m->list};
    for (uint32_t i = 0; i < m->nnumbers; i++)
        items[i + 1] = m->numbers[i];
    return m->nnumbers ? record(m, items, m->nnumbers + 1) : m->list;
}

static HExpr *answer(Parts *m)
{
    if (m->kind != HF_SIGNED_SUM)
        return local(m, m->result);
    HExpr *items[] = {local(m, m->result), local(m, m->least), local(m, m->most)};
    return record(m, items, 3);
}

static HFunc *make_function(Parts *m, HType *given_type)
{
    HProgram *p = m->p;
    HStmt *loop = m->loop;
    Span at = loop->span;
    HFunc *f = hir_func(p, m->kind, arena_printf(p->arena, "%s.part%u", m->f->name, ++m->count),
                        m->f->module);
    f->span = at;
    f->effects = m->f->effects & HEFF_TRAPS;
    m->given = hir_local(p, f, HL_PARAM, m->nnumbers ? "given" : "items", given_type, at);
    f->nparams = 1;
    m->result = declare(m, f, "part", m->acc->type);
    if (m->kind == HF_SIGNED_SUM) {
        m->least = declare(m, f, "least", m->acc->type);
        m->most = declare(m, f, "most", m->acc->type);
    }
    move_block(m, &loop->range.body);
    take_locals(m, f);
    HStmt *range = hir_stmt(p, HS_RANGE, at), *ret = hir_stmt(p, HS_RETURN, at);
    range->range = loop->range;
    range->range.hi = hir_expr(p, HX_PRIM, loop->range.hi->type, at);
    range->range.hi->prim = loop->range.hi->prim;
    range->range.hi->prim.args.data = ARENA_ARRAY(p->arena, HExpr *, 1);
    range->range.hi->prim.args.data[0] = given(m, 0, m->list->type);
    ret->value = answer(m);
    f->result = ret->value->type;
    hir_append(p, &f->body, range);
    hir_append(p, &f->body, ret);
    f->next_label = m->f->next_label;
    hir_note_shape(f);
    hir_mark_mutable(f);
    return f;
}

/* Combines acc with the result of the call: acc + f(list), acc and f(list), acc or f(list), or just
   f(list). */
static HExpr *put_together(Parts *m, HExpr *call)
{
    HExpr *both;
    if (m->kind == HF_MIN || m->kind == HF_MAX || m->kind == HF_SIGNED_SUM)
        return call; /* the accumulator started as None or 0, so the call alone is the result */
    both = hir_expr(m->p,
                    m->kind == HF_SUM   ? HX_BINARY
                    : m->kind == HF_ALL ? HX_AND
                                        : HX_OR,
                    m->acc->type, m->loop->span);
    if (m->kind == HF_SUM) {
        both->binary.op = HB_ADD;
        both->binary.left = local(m, m->acc);
        both->binary.right = call;
    } else {
        both->logic.left = local(m, m->acc);
        both->logic.right = call;
    }
    return both;
}

static HStmt *replacement(Parts *m)
{
    HExpr *arg = argument(m), *call = hir_expr(m->p, HX_CALL, NULL, m->loop->span);
    call->call.args.data = ARENA_ARRAY(m->p->arena, HExpr *, 1);
    call->call.args.data[0] = arg;
    call->call.args.len = 1;
    call->call.fn = make_function(m, arg->type);
    call->type = hir_part_result(call->call.fn);
    return set_local(m, m->acc, put_together(m, call));
}

static void replace_loops(void *user, HBlock *b)
{
    Parts *m = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        if (fits(m, b->stmts.data[i], i ? b->stmts.data[i - 1] : NULL))
            b->stmts.data[i] = replacement(m);
        else
            hir_stmt_blocks(b->stmts.data[i], replace_loops, m);
    }
}

/* ---- functions that laws call ---------------------------------------------------------------- */

static void reach(Parts *m, HFunc *f)
{
    if (!map_put(m->p->arena, &m->seen, map_key(f), f))
        vec_push(m->p->arena, &m->queue, f);
}

static void reach_call(void *user, HExpr **e)
{
    if ((*e)->kind == HX_CALL)
        reach(user, (*e)->call.fn);
}

static void reach_calls(void *user, HExpr **e)
{
    hir_expr_tree(e, reach_call, user);
}

bool pass_parts(HProgram *p)
{
    Parts m = {.p = p};
    uint32_t types = p->types.len;
    for (uint32_t i = 0; i < p->systems.len; i++)
        for (uint32_t j = 0; j < p->systems.data[i]->laws.len; j++)
            if (hir_law_is_checked(&p->systems.data[i]->laws.data[j]))
                reach(&m, p->systems.data[i]->laws.data[j].holds);
    for (uint32_t i = 0; i < m.queue.len; i++) {
        m.f = m.queue.data[i];
        hir_block_exprs(&m.f->body, reach_calls, &m);
        m.count = 0;
        replace_loops(&m, &m.f->body);
    }
    hir_finish_new_types(p, types);
    return true;
}
