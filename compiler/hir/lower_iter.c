/* Lowering of sequences: a chain of iter, map, filter, … is fused into one loop whose body runs the
   stages, with no intermediate lists. */
#include "hir/lower_impl.h"

#include <assert.h>

typedef enum Source { SRC_LIST, SRC_ENTRIES, SRC_KEYS, SRC_VALUES, SRC_SET, SRC_RANGE } Source;

typedef struct Stage {
    Builtin b;
    Callable f;
    HExpr *count; /* take, skip: the number of elements */
    /* The number of elements seen so far. For skip_while it is a Bool instead, which is true while
       elements are being skipped. */
    HLocal *counter;
    Seq *other; /* zip: the second sequence */
    /* for take, skip and zip: the stage is implemented by adjusting the loop's bounds */
    bool in_bounds;
    Span at;
} Stage;

struct Seq {
    Source source;
    HExpr *base;    /* the source collection, safe to re-evaluate; NULL for a range */
    HExpr *lo, *hi; /* the bounds of the loop */
    bool inclusive, reversed;
    HType *elem; /* the element type of the source */
    VEC(Stage) stages;
    uint32_t next, leave;
    HLocal *index; /* the counter of the loop */
    SeqBody *head; /* see seq_on_head; may be NULL */
    void *head_data;
    /* inside flat_map: the sequence that receives the elements, and the stage at which it does */
    const Seq *outer;
    uint32_t outer_stage;
    Span at;
};

/* What remains to be emitted for an element: the later stages, and then the consumer. */
typedef struct Rest {
    Seq *s;
    SeqBody *body;
    void *data;
    const char *name; /* the variable name that the consumer gives to each element, or NULL */
} Rest;

static Builtin builtin_of(const Expr *e)
{
    if (e->kind != EX_CALL || !e->call.target || e->call.target->kind != CALL_BUILTIN)
        return BI_NONE;
    return (Builtin)e->call.target->builtin;
}

static bool is_stage(Builtin b)
{
    switch ((int)b) {
    case BI_LIST_MAP:
    case BI_LIST_FILTER:
    case BI_LIST_FILTER_MAP:
    case BI_LIST_FLAT_MAP:
    case BI_LIST_ENUMERATE:
    case BI_LIST_ZIP:
    case BI_LIST_TAKE:
    case BI_LIST_SKIP:
    case BI_LIST_TAKE_WHILE:
    case BI_LIST_SKIP_WHILE: return true;
    default: return false;
    }
}

/* Whether the method yields the same elements as its receiver. */
static bool is_identity(Builtin b)
{
    switch ((int)b) {
    case BI_LIST_ITER:
    case BI_LIST_ITER_MUT:
    case BI_LIST_COLLECT:
    case BI_SET_ITER:
    case BI_SET_TO_LIST:
    case BI_MAP_ITER:
    case BI_MAP_ENTRIES: return true;
    default: return false;
    }
}

bool seq_is_chain(Expr *e)
{
    Builtin b = builtin_of(e);
    if (b == BI_LIST_ITER || b == BI_LIST_ITER_MUT || b == BI_LIST_COLLECT)
        return seq_is_chain(e->call.receiver);
    return is_stage(b) || is_identity(b) || b == BI_MAP_KEYS || b == BI_MAP_VALUES ||
           b == BI_MAP_VALUES_MUT || b == BI_LIST_REVERSE || e->kind == EX_RANGE;
}

/* ---- building the chain ---------------------------------------------------------------------- */

static Seq *new_seq(Fn *fn, Source source, HExpr *base, HType *elem, Span at)
{
    Seq *s = ARENA_NEW(fn->a, Seq);
    s->source = source;
    s->base = base;
    s->elem = elem;
    s->at = at;
    return s;
}

/* Returns a snapshot of the sequence's source. A mutable source is copied. The pass `copies` later
   removes that copy if nothing mutates the source before the loop ends. */
static HExpr *source_value(Fn *fn, Expr *e)
{
    HExpr *v = lw_stable(fn, e);
    if (hx_is_cheap(v))
        return v;
    HLocal *l = fn_let(fn, "items", v->type, hx_own(fn, v), e->span);
    return hx_local(fn, l, e->span);
}

static Seq *map_seq(Fn *fn, Expr *map, Source source, Span at)
{
    HExpr *base = source_value(fn, map);
    HType *pair[2] = {base->type->key, base->type->elem};
    HType *elem = source == SRC_KEYS     ? pair[0]
                  : source == SRC_VALUES ? pair[1]
                                         : hir_tuple(fn->hp, pair, 2);
    return new_seq(fn, source, base, elem, at);
}

static Seq *range_seq(Fn *fn, Expr *e)
{
    Expr *bounds[2] = {e->range.lo, e->range.hi};
    HExpr *out[2];
    lw_operands(fn, bounds, 2, out);
    Seq *s = new_seq(fn, SRC_RANGE, NULL, out[0]->type, e->span);
    s->lo = out[0];
    s->hi = out[1];
    s->inclusive = e->range.inclusive;
    return s;
}

static Seq *value_seq(Fn *fn, Expr *e)
{
    HType *t = fn_type(fn, e->type);
    if (t->kind == HT_MAP)
        return map_seq(fn, e, SRC_ENTRIES, e->span);
    if (t->kind == HT_LIST || t->kind == HT_SET)
        return new_seq(fn, t->kind == HT_SET ? SRC_SET : SRC_LIST, source_value(fn, e), t->elem,
                       e->span);
    if (t->kind == HT_STRING) {
        HType *chars = hir_list(fn->hp, hir_type(fn->hp, HT_CHAR));
        HExpr *list = fn_temp(fn, hx_prim1(fn, HP_STR_CHARS, chars, lw_value(fn, e), e->span));
        return new_seq(fn, SRC_LIST, list, chars->elem, e->span);
    }
    return NULL;
}

static bool takes_function(Builtin b)
{
    return b != BI_LIST_ENUMERATE && b != BI_LIST_ZIP && b != BI_LIST_TAKE && b != BI_LIST_SKIP;
}

/* Evaluates a chain eagerly and returns a sequence over the list of its results. */
static Seq *collected(Fn *fn, Expr *e)
{
    HExpr *list = fn_temp(fn, lw_collect(fn, e));
    return new_seq(fn, SRC_LIST, list, list->type->elem, e->span);
}

/* Returns the second sequence of a zip in a form that supports random access. */
static Seq *zip_partner(Fn *fn, Expr *e)
{
    if (!seq_is_chain(e) && fn_type(fn, e->type)->kind == HT_LIST)
        return seq_of(fn, e);
    return collected(fn, e);
}

static void add_stage(Fn *fn, Seq *s, Expr *e, Builtin b)
{
    Stage st = {.b = b, .at = e->span};
    if (takes_function(b))
        st.f = lw_callable(fn, e->call.args.data[0]);
    else if (b == BI_LIST_ZIP)
        st.other = zip_partner(fn, e->call.args.data[0]);
    else if (b != BI_LIST_ENUMERATE)
        st.count = fn_settled(fn, lw_value(fn, e->call.args.data[0]));
    vec_push(fn->a, &s->stages, st);
}

static Seq *mutable_source(Fn *fn, Expr *e)
{
    HExpr *place = lw_place(fn, e);
    if (!place)
        return value_seq(fn, e);
    if (place->kind != HX_LOCAL) {
        HLocal *l = fn_alias(fn, "items", place, e->span);
        l->mutable_ = true;
        place = hx_local(fn, l, e->span);
    }
    Source source = place->type->kind == HT_MAP ? SRC_VALUES : SRC_LIST;
    return new_seq(fn, source, place, place->type->elem, e->span);
}

Seq *seq_of(Fn *fn, Expr *e)
{
    Builtin b = builtin_of(e);
    if (e->kind == EX_RANGE)
        return range_seq(fn, e);
    if (b == BI_LIST_ITER_MUT || b == BI_MAP_VALUES_MUT)
        return mutable_source(fn, e->call.receiver);
    if (is_identity(b))
        return seq_of(fn, e->call.receiver);
    if (b == BI_MAP_KEYS || b == BI_MAP_VALUES)
        return map_seq(fn, e->call.receiver, b == BI_MAP_KEYS ? SRC_KEYS : SRC_VALUES, e->span);
    if (b == BI_LIST_REVERSE && !seq_is_chain(e->call.receiver)) {
        Seq *s = seq_of(fn, e->call.receiver);
        if (s)
            s->reversed = true;
        return s;
    }
    if (!is_stage(b))
        return value_seq(fn, e);
    Seq *s = seq_of_receiver(fn, e);
    if (s)
        add_stage(fn, s, e, b);
    return s;
}

Seq *seq_of_receiver(Fn *fn, Expr *call)
{
    Expr *e = call->call.receiver;
    return seq_is_chain(e) && flow_disturbs_receiver(call) ? collected(fn, e) : seq_of(fn, e);
}

Seq *seq_of_loop(Fn *fn, Expr *loop)
{
    Expr *head = loop->for_.seq;
    Builtin b;
    for (Expr *e = head; is_stage(b = builtin_of(e)) || is_identity(b); e = e->call.receiver) {
        if (!is_stage(b) || !takes_function(b) ||
            !flow_disturbs(loop->for_.body, e->call.args.data[0]))
            continue;
        if (flow_changes(head))
            return collected(fn, head);
        /* Build the closure before the loop, so that it copies its captures before the body mutates
           them. */
        lw_early(fn, e->call.args.data[0]);
    }
    return seq_of(fn, head);
}

Seq *seq_of_mut(Fn *fn, Expr *e)
{
    return is_place_expr(fn, e) ? mutable_source(fn, e) : seq_of(fn, e);
}

Seq *seq_of_list(Fn *fn, HExpr *list)
{
    return new_seq(fn, SRC_LIST, list, list->type->elem, list->span);
}

void seq_on_head(Seq *s, SeqBody *head, void *data)
{
    s->head = head;
    s->head_data = data;
}

HExpr *seq_range_end(Fn *fn, Seq *s)
{
    assert(s->source == SRC_RANGE && !s->inclusive && !s->stages.len);
    s->lo = fn_settled(fn, s->lo);
    s->hi = fn_settled(fn, s->hi);
    return hx_prim2(fn, HP_MAX, s->elem, hx_clone(fn, s->lo), hx_clone(fn, s->hi), s->at);
}

HType *seq_elem(const Seq *s)
{
    return s->elem;
}

Seq *seq_again(Fn *fn, const Seq *s)
{
    return new_seq(fn, s->source, hx_clone(fn, s->base), s->elem, s->at);
}

HExpr *seq_ordinal(Fn *fn, const Seq *s)
{
    return hx_local(fn, s->index, s->at);
}

uint32_t seq_leave_label(Fn *fn, Seq *s)
{
    (void)fn;
    return s->leave;
}

uint32_t seq_next_label(Fn *fn, Seq *s)
{
    (void)fn;
    return s->next;
}

/* ---- bounds ---------------------------------------------------------------------------------- */

static HExpr *source_length(Fn *fn, const Seq *s)
{
    HPrim op = s->source == SRC_LIST ? HP_LIST_LEN : s->source == SRC_SET ? HP_SET_LEN : HP_MAP_LEN;
    return hx_prim1(fn, op, hir_type(fn->hp, HT_U64), hx_clone(fn, s->base), s->at);
}

static HExpr *smaller(Fn *fn, HExpr *a, HExpr *b, Span at)
{
    return hx_prim2(fn, HP_MIN, a->type, a, b, at);
}

static bool one_to_one(Builtin b)
{
    return b == BI_LIST_MAP || b == BI_LIST_ENUMERATE;
}

static bool is_plain_list(const Seq *s)
{
    return s->source == SRC_LIST && !s->stages.len && !s->reversed;
}

/* Whether one of the first `n` stages is `b`. */
static bool has_stage(const Seq *s, uint32_t n, Builtin b)
{
    for (uint32_t i = 0; i < n; i++)
        if (s->stages.data[i].b == b)
            return true;
    return false;
}

/* If the source can be indexed, implements leading take, skip and zip stages by adjusting the loop
   bounds. Returns the number of leading stages that need no counter of their own, because the loop
   index gives them the element's position. A skip after a map is not implemented in this way,
   because the map must see the skipped elements. */
static uint32_t set_bounds(Fn *fn, Seq *s)
{
    if (s->source == SRC_RANGE)
        return 0;
    s->lo = hx_u64(fn, 0, s->at);
    s->hi = source_length(fn, s);
    uint32_t i = 0;
    for (; i < s->stages.len; i++) {
        Stage *st = &s->stages.data[i];
        if (one_to_one(st->b))
            continue;
        if (st->b == BI_LIST_TAKE)
            s->hi = smaller(fn, s->hi, hx_clone(fn, st->count), st->at);
        else if (st->b == BI_LIST_ZIP && st->other && is_plain_list(st->other))
            s->hi = smaller(fn, s->hi, source_length(fn, st->other), st->at);
        else if (st->b == BI_LIST_SKIP && !has_stage(s, i, BI_LIST_MAP)) {
            HExpr *hi = fn_settled(fn, s->hi);
            s->hi = hx_clone(fn, hi);
            s->lo = smaller(fn, hx_clone(fn, st->count), hi, st->at);
            st->in_bounds = true;
            break;
        } else
            break;
        st->in_bounds = true;
    }
    return i;
}

HExpr *seq_length(Fn *fn, Seq *s)
{
    if (s->source == SRC_RANGE)
        return NULL;
    for (uint32_t i = 0; i < s->stages.len; i++)
        if (!one_to_one(s->stages.data[i].b))
            return NULL;
    return source_length(fn, s);
}

/* Declares counters for the stages starting at `from`, which cannot use the loop index. */
static void make_counters(Fn *fn, Seq *s, uint32_t from)
{
    HType *u64 = hir_type(fn->hp, HT_U64);
    for (uint32_t i = from; i < s->stages.len; i++) {
        Stage *st = &s->stages.data[i];
        if (st->in_bounds)
            continue;
        const char *name;
        switch ((int)st->b) {
        case BI_LIST_ENUMERATE:
        case BI_LIST_ZIP: name = "position"; break;
        case BI_LIST_TAKE: name = "taken"; break;
        case BI_LIST_SKIP: name = "skipped"; break;
        case BI_LIST_SKIP_WHILE:
            st->counter = fn_let(fn, "skipping", hir_type(fn->hp, HT_BOOL),
                                 hx_bool(fn, true, st->at), st->at);
            st->counter->mutable_ = true;
            continue;
        default: continue;
        }
        st->counter = fn_let(fn, name, u64, hx_u64(fn, 0, st->at), st->at);
        st->counter->mutable_ = true;
    }
}

/* ---- the stages ------------------------------------------------------------------------------ */

static void run_stages(Fn *fn, Rest *r, uint32_t i, Value *v);

void fn_count_up(Fn *fn, HLocal *counter, Span at)
{
    HExpr *one = hx_u64(fn, 1, at), *now = hx_local(fn, counter, at);
    fn_set_local(fn, counter, hx_prim2(fn, HP_WRAP_ADD, now->type, now, one, at), at);
}

/* Returns the position of the current element as seen by the stage `st`, and increments the stage's
   counter if it has one. */
static HExpr *ordinal(Fn *fn, Rest *r, Stage *st)
{
    if (!st->counter)
        return hx_local(fn, r->s->index, st->at);
    HType *u64 = hir_type(fn->hp, HT_U64);
    HLocal *l = fn_let(fn, "index", u64, hx_local(fn, st->counter, st->at), st->at);
    fn_count_up(fn, st->counter, st->at);
    return hx_local(fn, l, st->at);
}

/* Stores an element in a variable, because it is read more than once. */
static Value *settle(Fn *fn, Value *v, const char *name)
{
    if (v->kind == V_TUPLE) {
        for (uint32_t i = 0; i < v->n; i++)
            v->parts[i] = *settle(fn, &v->parts[i], NULL);
        return v;
    }
    if (v->kind != V_EXPR || hx_is_const(v->e) || (v->e->kind == HX_LOCAL && hx_is_cheap(v->e)))
        return v;
    HLocal *l = fn_let(fn, name ? name : "item", v->type, hx_own(fn, v->e), v->e->span);
    return value_of(fn, hx_local(fn, l, v->e->span));
}

static Value *pair(Fn *fn, Value *a, Value *b)
{
    HType *types[2] = {a->type, b->type};
    Value *parts[2] = {a, b};
    return value_tuple(fn, hir_tuple(fn->hp, types, 2), parts, 2);
}

static void leave_when(Fn *fn, HExpr *cond, HStmtKind kind, uint32_t label, Span at)
{
    HStmt *s = fn_if(fn, cond, at);
    Scope outer = fn_enter(fn, &s->if_.then);
    fn_jump(fn, kind, label, at);
    fn_leave(fn, outer);
}

/* Leaves the loop if a take or zip stage, from stage `from` on, accepts no more elements. This is
   tested before an element is computed, because computing it may trap or call the host. */
static void leave_when_full(Fn *fn, const Seq *s, uint32_t from)
{
    for (uint32_t i = from; i < s->stages.len; i++) {
        const Stage *st = &s->stages.data[i];
        if (st->in_bounds || (st->b != BI_LIST_TAKE && st->b != BI_LIST_ZIP))
            continue;
        HExpr *limit =
            st->b == BI_LIST_TAKE ? hx_clone(fn, st->count) : source_length(fn, st->other);
        HExpr *seen = hx_local(fn, st->counter, st->at);
        leave_when(fn, hx_binary(fn, HB_GE, seen, limit, st->at), HS_BREAK, s->leave, st->at);
    }
    if (s->outer)
        leave_when_full(fn, s->outer, s->outer_stage);
}

static Value *zip_with(Fn *fn, Rest *r, Stage *st, Value *v)
{
    Seq *o = st->other;
    Span at = st->at;
    HExpr *index = ordinal(fn, r, st);
    return pair(fn, v, value_of(fn, hx_elem(fn, hx_clone(fn, o->base), index, true, at)));
}

typedef struct Flat {
    Rest *r;
    uint32_t i;
    Seq *inner;
} Flat;

static void flat_body(Fn *fn, Value *v, void *data)
{
    Flat *f = data;
    uint32_t saved = f->r->s->next;
    f->r->s->next = f->inner->next;
    run_stages(fn, f->r, f->i, v);
    f->r->s->next = saved;
}

static void bind_closure(Fn *fn, const Callable *c, Value *v)
{
    Param *p = &c->closure->closure.params.data[0];
    if (p->pat)
        pat_bind(fn, p->pat, v);
    else if (p->def)
        bind_value(fn, p->def, v, p->name.span);
}

static void run_flat(Fn *fn, Rest *r, Stage *st, uint32_t i, Value *v)
{
    Flat f = {r, i + 1, NULL};
    if (st->f.closure) {
        Expr *body = st->f.closure->closure.body;
        while (body->kind == EX_BLOCK && body->block.stmts.len == 1)
            body = body->block.stmts.data[0];
        if (body->kind != EX_BLOCK) {
            bind_closure(fn, &st->f, v);
            f.inner = seq_of(fn, body);
        }
    }
    if (!f.inner) {
        HExpr *list = fn_temp(fn, lw_apply(fn, &st->f, &v, 1, st->at));
        f.inner = new_seq(fn, SRC_LIST, list, list->type->elem, st->at);
    }
    f.inner->outer = r->s;
    f.inner->outer_stage = i + 1;
    seq_on_head(f.inner, r->s->head, r->s->head_data);
    seq_run(fn, f.inner, NULL, flat_body, &f, st->at);
}

static void run_skip_while(Fn *fn, Rest *r, Stage *st, uint32_t i, Value *v)
{
    Span at = st->at;
    HStmt *s = fn_if(fn, hx_local(fn, st->counter, at), at);
    Scope outer = fn_enter(fn, &s->if_.then);
    leave_when(fn, lw_apply(fn, &st->f, &v, 1, at), HS_CONTINUE, r->s->next, at);
    fn_set_local(fn, st->counter, hx_bool(fn, false, at), at);
    fn_leave(fn, outer);
    run_stages(fn, r, i + 1, v);
}

static void run_inside(Fn *fn, Rest *r, uint32_t i, HExpr *cond, Value *v, Span at)
{
    HStmt *s = fn_if(fn, cond, at);
    Scope outer = fn_enter(fn, &s->if_.then);
    run_stages(fn, r, i + 1, v);
    fn_leave(fn, outer);
}

static void run_counted(Fn *fn, Rest *r, Stage *st, uint32_t i, Value *v)
{
    Span at = st->at;
    HExpr *seen = hx_local(fn, st->counter, at);
    if (st->b == BI_LIST_TAKE) {
        fn_count_up(fn, st->counter, at);
        run_stages(fn, r, i + 1, v);
        return;
    }
    HStmt *s = fn_if(fn, hx_binary(fn, HB_LT, seen, hx_clone(fn, st->count), at), at);
    Scope outer = fn_enter(fn, &s->if_.then);
    fn_count_up(fn, st->counter, at);
    fn_jump(fn, HS_CONTINUE, r->s->next, at);
    fn_leave(fn, outer);
    run_stages(fn, r, i + 1, v);
}

/* Returns the name that the next stage or the consumer gives to the element, or NULL. */
static const char *next_name(const Rest *r, uint32_t i)
{
    for (; i < r->s->stages.len; i++) {
        const Stage *st = &r->s->stages.data[i];
        if (takes_function(st->b))
            return callable_param(&st->f, 0);
        if (st->b == BI_LIST_ENUMERATE || st->b == BI_LIST_ZIP)
            return NULL;
    }
    return r->name;
}

static void run_stages(Fn *fn, Rest *r, uint32_t i, Value *v)
{
    if (fn->dead)
        return;
    if (i == r->s->stages.len) {
        r->body(fn, v, r->data);
        return;
    }
    Stage *st = &r->s->stages.data[i];
    switch ((int)st->b) {
    case BI_LIST_MAP: run_stages(fn, r, i + 1, lw_apply_virtual(fn, &st->f, &v, 1, st->at)); break;
    case BI_LIST_FILTER:
        v = settle(fn, v, next_name(r, i));
        run_inside(fn, r, i, lw_apply(fn, &st->f, &v, 1, st->at), v, st->at);
        break;
    case BI_LIST_FILTER_MAP: {
        Value *o = value_as_option(fn, lw_apply_virtual(fn, &st->f, &v, 1, st->at), st->at);
        run_inside(fn, r, i, hx_clone(fn, o->e), &o->parts[0], st->at);
        break;
    }
    case BI_LIST_FLAT_MAP: run_flat(fn, r, st, i, v); break;
    case BI_LIST_ENUMERATE:
        run_stages(fn, r, i + 1, pair(fn, value_of(fn, ordinal(fn, r, st)), v));
        break;
    case BI_LIST_ZIP: run_stages(fn, r, i + 1, zip_with(fn, r, st, v)); break;
    case BI_LIST_TAKE:
    case BI_LIST_SKIP:
        if (st->in_bounds)
            run_stages(fn, r, i + 1, v);
        else
            run_counted(fn, r, st, i, v);
        break;
    case BI_LIST_TAKE_WHILE:
        v = settle(fn, v, next_name(r, i));
        leave_when(fn, hx_not(fn, lw_apply(fn, &st->f, &v, 1, st->at), st->at), HS_BREAK,
                   r->s->leave, st->at);
        run_stages(fn, r, i + 1, v);
        break;
    default: /* BI_LIST_SKIP_WHILE */
        v = settle(fn, v, next_name(r, i));
        run_skip_while(fn, r, st, i, v);
        break;
    }
}

/* ---- the loop -------------------------------------------------------------------------------- */

static HExpr *position_of(Fn *fn, Seq *s)
{
    HExpr *i = hx_local(fn, s->index, s->at);
    if (!s->reversed)
        return i;
    HExpr *from_end = hx_prim2(fn, HP_WRAP_SUB, i->type, source_length(fn, s), i, s->at);
    return hx_prim2(fn, HP_WRAP_SUB, i->type, from_end, hx_u64(fn, 1, s->at), s->at);
}

static bool keeps_elements(Builtin b)
{
    return b == BI_LIST_FILTER || b == BI_LIST_TAKE || b == BI_LIST_SKIP ||
           b == BI_LIST_TAKE_WHILE || b == BI_LIST_SKIP_WHILE;
}

bool seq_keeps(const Seq *s)
{
    for (uint32_t i = 0; i < s->stages.len; i++)
        if (!keeps_elements(s->stages.data[i].b))
            return false;
    return s->source == SRC_LIST;
}

HExpr *seq_position(Fn *fn, Seq *s)
{
    return position_of(fn, s);
}

HExpr *seq_at(Fn *fn, const Seq *s, HExpr *position)
{
    return hx_elem(fn, hx_clone(fn, s->base), position, true, s->at);
}

static Value *element(Fn *fn, Seq *s)
{
    HExpr *base = s->base ? hx_clone(fn, s->base) : NULL;
    HExpr *i = position_of(fn, s);
    switch (s->source) {
    case SRC_RANGE: return value_of(fn, hx_local(fn, s->index, s->at));
    case SRC_LIST: return value_of(fn, hx_elem(fn, base, i, true, s->at));
    case SRC_SET: return value_of(fn, hx_prim2(fn, HP_SET_AT, s->elem, base, i, s->at));
    case SRC_KEYS: return value_of(fn, hx_prim2(fn, HP_MAP_KEY_AT, s->elem, base, i, s->at));
    case SRC_VALUES: return value_of(fn, hx_slot(fn, base, i, s->at));
    case SRC_ENTRIES: break;
    }
    HType *key = s->base->type->key;
    HExpr *k = hx_prim2(fn, HP_MAP_KEY_AT, key, base, i, s->at);
    HExpr *v = hx_slot(fn, hx_clone(fn, s->base), hx_clone(fn, i), s->at);
    return pair(fn, value_of(fn, k), value_of(fn, v));
}

Value *seq_indexed(Fn *fn, Expr *list, Expr *index, Span at)
{
    Builtin b = builtin_of(list);
    if (b != BI_MAP_KEYS && b != BI_MAP_VALUES && b != BI_MAP_ENTRIES && b != BI_SET_TO_LIST)
        return NULL;
    Seq *s = seq_of(fn, list);
    s->index = fn_let(fn, "index", hir_type(fn->hp, HT_U64), lw_value(fn, index), at);
    HExpr *inside = hx_binary(fn, HB_LT, hx_local(fn, s->index, at), source_length(fn, s), at);
    fn_trap_unless(fn, inside, HTRAP_INDEX, NULL, at);
    /* Read the element into a variable first; otherwise `m.remove(m.keys()[0])` would have to copy
       m. */
    return settle(fn, element(fn, s), NULL);
}

void seq_run(Fn *fn, Seq *s, const char *name, SeqBody *body, void *data, Span at)
{
    Rest r = {s, body, data, name};
    uint32_t aligned = set_bounds(fn, s);
    make_counters(fn, s, s->reversed ? 0 : aligned);
    HStmt *loop = hir_stmt(fn->hp, HS_RANGE, at);
    loop->range.label = s->leave = s->next = fn_label(fn);
    const char *index = "i";
    if (s->source == SRC_RANGE && next_name(&r, 0))
        index = next_name(&r, 0);
    s->index = fn_local(fn, HL_VAR, index, s->lo->type, at);
    loop->range.local = s->index;
    loop->range.lo = s->lo;
    loop->range.hi = s->hi;
    loop->range.inclusive = s->inclusive;
    fn_emit(fn, loop);
    Scope outer = fn_enter(fn, &loop->range.body);
    if (s->head)
        s->head(fn, value_of(fn, hx_local(fn, s->index, s->at)), s->head_data);
    leave_when_full(fn, s, 0);
    run_stages(fn, &r, 0, element(fn, s));
    fn_leave(fn, outer);
}
