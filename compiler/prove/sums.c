/* Summarises loops that add up one term per element of a collection.

   When an entry is overwritten, the new total is the old total, minus the old entry's term, plus
   the new entry's term. The total of an unmodified collection is an uninterpreted value, which
   quantifiers.c bounds using the entries that the query mentions. */
#include "prove/loops.h"

#include "hir/walk.h"

static const Wide MAX_TOTAL = (Wide)1 << 112; /* exceeds any sum of MAX_LENGTH 64-bit integers */

struct Reduction {
    const LoopBody
        /* the loop body; in its start state, accumulators are 0 and other modified variables are
           arbitrary */
        *body;
    uint32_t slot;               /* of the accumulator */
    bool always_goes_on;         /* no valid element makes the body exit or trap */
    const Formula *term, *facts; /* for the generic element */
};

static Formulas *formulas(const SymExec *ex)
{
    return ex->syms.f;
}

static const Formula *number(SymExec *ex, Wide v)
{
    return f_number(formulas(ex), v);
}

/* ---- finding accumulators -------------------------------------------------------------------- */

static bool is_unsigned(const HType *t)
{
    return t->kind >= HT_U8 && t->kind <= HT_U64;
}

/* Whether the type is a record that wraps a single unsigned integer and has no constraints, such as
   a monetary amount. */
static bool is_wrapped(const HType *t)
{
    return t->kind == HT_RECORD && t->fields.len == 1 && !t->constraints.len &&
           is_unsigned(t->fields.data[0].type);
}

static bool is_local(const HExpr *e, const HLocal *l)
{
    return e->kind == HX_LOCAL && e->local == l;
}

static bool reads(const HExpr *e, const HLocal *l)
{
    return is_local(e, l) ||
           (e->kind == HX_FIELD && is_wrapped(l->type) && is_local(e->field.base, l));
}

static const HExpr *added_value(const HStmt *set)
{
    const HExpr *v = set->set.value;
    return v->kind == HX_RECORD && is_wrapped(v->type) ? v->make.args.data[0] : v;
}

/* Whether the statement is `l = l + ...`, or a wrapping increment of `l` by 1. */
static bool adds(const HStmt *s, const HLocal *l)
{
    if (s->kind != HS_SET || !reads(s->set.place, l))
        return false;
    const HExpr *v = added_value(s);
    if (v->kind == HX_PRIM && v->prim.op == HP_WRAP_ADD)
        return reads(v->prim.args.data[0], l) && v->type->kind == HT_U64 &&
               v->prim.args.data[1]->kind == HX_CONST && v->prim.args.data[1]->bits == 1;
    return v->kind == HX_BINARY && v->binary.op == HB_ADD && reads(v->binary.left, l);
}

typedef struct Uses {
    const HLocal *of;
    uint32_t count, added;
    bool wraps;
} Uses;

static void count_use(void *user, HExpr **e)
{
    Uses *u = user;
    u->count += is_local(*e, u->of);
}

static void count_tree(void *user, HExpr **e)
{
    hir_expr_tree(e, count_use, user);
}

static void count_added(void *user, HBlock *b)
{
    Uses *u = user;
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        const HStmt *s = b->stmts.data[i];
        if (adds(s, u->of)) {
            u->added++;
            u->wraps = u->wraps || added_value(s)->kind == HX_PRIM;
        }
        hir_stmt_exprs(b->stmts.data[i], count_tree, u);
        hir_stmt_blocks(b->stmts.data[i], count_added, u);
    }
}

/* Whether the body uses the unsigned variable only in statements of the form `l = l + ...`.
 *wraps is set if one of them would wrap around instead of trapping. */
static bool is_accumulator(HBlock *body, const HLocal *l, bool *wraps)
{
    Uses u = {.of = l};
    if (l->kind != HL_VAR || (!is_unsigned(l->type) && !is_wrapped(l->type)))
        return false;
    count_added(&u, body);
    *wraps = u.wraps;
    return u.added && u.count == 2 * u.added;
}

static const SVal *with_number(SymExec *ex, HType *t, const Formula *n)
{
    if (t->kind != HT_RECORD)
        return sym_scalar(&ex->syms, t, n);
    const SVal *part = sym_scalar(&ex->syms, t->fields.data[0].type, n);
    return sym_make(&ex->syms, t, 0, &part, 1);
}

static const Formula *number_of(SymExec *ex, const SVal *v)
{
    return v->type->kind == HT_RECORD ? sym_part(&ex->syms, v, 0)->value : v->value;
}

/* ---- terms and totals ------------------------------------------------------------------------ */

/* Returns the amount that an iteration adds to the total. The result is defined and non-negative
   even for an element that is invalid or ends the loop. */
static const Formula *term_of(SymExec *ex, const Reduction *r, const Iteration *it)
{
    Formulas *f = formulas(ex);
    const Formula *zero = number(ex, 0);
    if (f_is_false(it->next.path_cond))
        return zero;
    const Formula *term = number_of(ex, it->next.data[r->slot].value);
    term = f_ite(f, f_le(f, zero, term), term, zero);
    return r->always_goes_on ? term : f_ite(f, it->next.path_cond, term, zero);
}

const Formula *reduction_term(SymExec *ex, const Reduction *r, const SVal *key, const SVal *item)
{
    const Iteration it = loop_try_iteration(ex, r->body, (Element){.key = key, .item = item});
    if (!it.is_exact || (r->always_goes_on && f_is_false(it.next.path_cond)))
        return f_fresh_int(formulas(ex), "term", 0, MAX_TOTAL);
    symex_fact(ex, it.facts);
    return term_of(ex, r, &it);
}

/* Returns the element's contribution to the sum if `exists` holds, and 0 otherwise. */
static const Formula *term_if(SymExec *ex, const Reduction *r, const Formula *exists,
                              const SVal *key, const SVal *item)
{
    Formulas *f = formulas(ex);
    if (f_is_false(exists))
        return number(ex, 0);
    const Suspended outer = symex_begin_predicate(ex);
    const Formula *term = reduction_term(ex, r, key, item);
    symex_fact(ex, f_or(f, f_not(f, exists), symex_end_predicate(ex, &outer)));
    return f_ite(f, exists, term, number(ex, 0));
}

bool reduction_is_at_most(SymExec *ex, const Reduction *a, const Reduction *b)
{
    Formulas *f = formulas(ex);
    return a->body->placeholders == b->body->placeholders &&
           symex_implies(ex, f_and(f, a->facts, b->facts), f_le(f, a->term, b->term));
}

static const Formula *unmodified_total(SymExec *ex, const Reduction *r, const SVal *v)
{
    Formulas *f = formulas(ex);
    const char *name = f_name_after(f, "total", r->term);
    const Formula *total = f_symbol(f, name, &v->value, 1, 0, MAX_TOTAL);
    if (r->term->high <= UINT64_MAX)
        f_add_lemma(f, total, f_le(f, total, f_scale(f, sym_length(&ex->syms, v), r->term->high)));
    /* r->facts apply to the elements of `v` only if `v` has all the validity flags (SVal.known) of
       the collection that the loop iterates over. */
    if (!(r->body->collection->known & ~v->known))
        symex_quantify(ex, &(Quantifier){.trigger = f_bool_var(f, f_name_after(f, name, r->facts),
                                                               &v->value, 1),
                                         .reduction = r,
                                         .collection = v,
                                         .total = total});
    return total;
}

static const Formula *total_of(SymExec *ex, const Reduction *r, const SVal *v)
{
    SVals *s = &ex->syms;
    Formulas *f = s->f;
    const Formula *sum = number(ex, 0);
    if (r->term == sum)
        return sum;
    if (v->is_explicit || v->length == sum) {
        for (uint32_t i = 0; v->is_explicit && i < v->n; i++)
            sum = f_add(f, sum, reduction_term(ex, r, NULL, v->parts[i]));
        return sum;
    }
    if (v->cond) {
        const Formula *totals[2];
        for (int i = 0; i < 2; i++) {
            const Suspended outer = symex_begin_predicate(ex);
            totals[i] = total_of(ex, r, i ? v->second : v->first);
            symex_fact(ex,
                       f_or(f, i ? v->cond : f_not(f, v->cond), symex_end_predicate(ex, &outer)));
        }
        return f_ite(f, v->cond, totals[0], totals[1]);
    }
    if (!v->key && !v->at)
        return unmodified_total(ex, r, v);
    const Formula *had =
        v->key ? sym_has(s, v->second, v->key) : f_less(f, v->at, sym_length(s, v->second));
    const SVal *old = !v->first ? NULL
                      : v->key  ? sym_entry(s, v->second, v->key)
                                : sym_element(s, v->second, v->at);
    sum = f_sub(f, total_of(ex, r, v->second), term_if(ex, r, had, v->key, old));
    return f_add(f, sum, term_if(ex, r, v->key ? v->present : f_bool(f, true), v->key, v->first));
}

/* ---- finding sums ---------------------------------------------------------------------------- */

static const SVal *local_value(const SymExec *ex, const HLocal *l)
{
    return ex->state.data[ex->frame->first + l->index].value;
}

/* Returns the collection that the loop visits, or NULL if the loop may modify it. */
static const SVal *unmodified_collection(SymExec *ex, const HStmt *s, const SymState *havocked)
{
    HExpr *over = loop_collection(s);
    if (!over)
        return NULL;
    const SVal *before = symex_expr(ex, over);
    const Suspended outer = symex_begin_predicate(ex);
    ex->state = state_copy(ex, havocked);
    const SVal *during = symex_expr(ex, over);
    symex_end_predicate(ex, &outer);
    return during->value == before->value ? before : NULL;
}

/* Whether a counter that uses wrapping addition may actually wrap. A counter that starts small
   cannot wrap, because the number of elements is limited by memory. */
static bool may_wrap(const Accumulator *a)
{
    return a->start->high > INT64_MAX || a->reduction->term->high > INT64_MAX / MAX_LENGTH;
}

static Accumulators candidates_of(SymExec *ex, HStmt *s, SymState *zeroed)
{
    const Writes *writes = outline_writes(ex->syms.outlines, ex->frame->fn, &s->range.body);
    Accumulators all = {0};
    for (uint32_t i = 0; i < writes->len; i++) {
        const HLocal *l = writes->data[i].root;
        bool wraps;
        if (!local_value(ex, l) || !is_accumulator(&s->range.body, l, &wraps))
            continue;
        zeroed->data[ex->frame->first + l->index].value = with_number(ex, l->type, number(ex, 0));
        vec_push(ex->syms.arena, &all,
                 ((Accumulator){.local = l, .start = number_of(ex, local_value(ex, l))}));
    }
    return all;
}

Accumulators symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark)
{
    SymState zeroed = state_copy(ex, havocked);
    Accumulators all = candidates_of(ex, s, &zeroed), found = {0};
    const SVal *collection = all.len ? unmodified_collection(ex, s, havocked) : NULL;
    if (!collection)
        return found;
    const LoopBody *body = loop_body_new(ex, s, &zeroed, collection);
    const Iteration it = loop_try_iteration(ex, body, loop_generic_element(ex, body));
    bool always_goes_on =
        it.is_exact && !it.exits && symex_implies(ex, it.facts, it.next.path_cond);
    for (uint32_t i = 0; it.is_exact && i < all.len; i++) {
        Accumulator a = all.data[i];
        Reduction *r = ARENA_NEW(ex->syms.arena, Reduction);
        *r = (Reduction){body, ex->frame->first + a.local->index, always_goes_on, NULL, it.facts};
        r->term = term_of(ex, r, &it);
        a.reduction = r;
        bool wraps = false;
        is_accumulator(&s->range.body, a.local, &wraps);
        if (!f_predates(formulas(ex), r->term, mark) || (wraps && may_wrap(&a)))
            continue; /* the term depends on the position or on earlier iterations */
        a.sum = f_add(formulas(ex), a.start, total_of(ex, r, collection));
        vec_push(ex->syms.arena, &found, a);
    }
    return found;
}

/* ---- using sums ------------------------------------------------------------------------------ */

void symex_state_partial_sums(SymExec *ex, const Accumulators *all, const Formula *index)
{
    Formulas *f = formulas(ex);
    for (uint32_t i = 0; i < all->len; i++) {
        const Accumulator *a = &all->data[i];
        const SVal *of = a->reduction->body->collection;
        const SVal *key = sym_is_map(of->type) ? sym_key_at(&ex->syms, of, index) : NULL;
        const SVal *item = !key                       ? sym_element(&ex->syms, of, index)
                           : of->type->kind == HT_MAP ? sym_entry(&ex->syms, of, key)
                                                      : NULL;
        const Formula *current = number_of(ex, local_value(ex, a->local));
        const Formula *term = reduction_term(ex, a->reduction, key, item);
        symex_fact(ex,
                   f_and(f, f_le(f, a->start, current), f_le(f, f_add(f, current, term), a->sum)));
    }
}

/* Assigns the final sum to the accumulator. The sum fits its type, because the loop would have
   trapped otherwise. */
static void set_sum(SymExec *ex, const Accumulator *a)
{
    HType *t = a->local->type;
    Wide low, high;
    type_bounds(t->kind == HT_RECORD ? t->fields.data[0].type : t, &low, &high);
    symex_assume(ex, f_le(formulas(ex), a->sum, number(ex, high)));
    symex_set_local(ex, a->local, with_number(ex, t, a->sum));
}

void symex_set_final_sums(SymExec *ex, const Accumulators *all)
{
    for (uint32_t i = 0; i < all->len; i++) {
        const Accumulator *a = &all->data[i];
        symex_assume(ex, f_equal(formulas(ex), number_of(ex, local_value(ex, a->local)), a->sum));
        set_sum(ex, a);
    }
}

bool symex_sum(SymExec *ex, HStmt *s)
{
    const Writes *writes = outline_writes(ex->syms.outlines, ex->frame->fn, &s->range.body);
    SymState zeroed = state_copy(ex, &ex->state);
    if (candidates_of(ex, s, &zeroed).len != writes->len)
        return false;
    /* No havoc is needed, because the accumulators are the only variables that change. */
    const Accumulators all = symex_find_sums(ex, s, &ex->state, f_fresh_count(formulas(ex)));
    if (!all.len || all.len != writes->len || !all.data[0].reduction->always_goes_on)
        return false;
    for (uint32_t i = 0; i < all.len; i++)
        set_sum(ex, &all.data[i]);
    return true;
}
