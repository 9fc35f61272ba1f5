/* Loop summarisation: turns a loop over a whole collection into a closed formula. It handles
   reductions: sums, counts, `all` and `any`. Each is a total of per-element contributions; for
   `all` and `any`, an element contributes 1 if the loop exits early on it.

   After a store, the total is the previous total minus the old entry's contribution plus the new
   entry's. The total of an unmodified collection is uninterpreted, with the lemma that it is at
   least the combined contribution of any distinct keys. */
#include "prove/symex.h"

#include "hir/walk.h"
#include "solver/solve.h"

#include <string.h>

enum { MAX_VARIABLES = 6, FEW_STEPS = 5000 };
static const Wide MAX_TOTAL = (Wide)1 << 112; /* exceeds any sum of MAX_LENGTH 64-bit integers */

/* A total that a loop computes, with the state needed to rerun the body on any element. */
struct Reduction {
    HStmt *loop;
    Activation frame;
    SymState before; /* the state before the loop, with the modified variables havocked */
    Place list;
    const HLocal *accumulators[MAX_VARIABLES]; /* variables that the body only adds to */
    uint32_t naccumulators;
    const HLocal *of; /* the accumulator that is totalled; NULL to count early exits */
    const char *name; /* shared by all reductions with the same contribution formula */
    bool is_zero;     /* every element contributes 0 */
    Wide max_term;    /* upper bound on the contribution of one element */
};

/* The uninterpreted total of a reduction over an unmodified collection. */
struct SymSum {
    const Reduction *total;
    const SVal *map;
    const Formula *sum, *parts; /* `parts` is the contribution of the first `keys` looked-up keys */
    uint32_t keys;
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

/* Whether the type is an unconstrained record around one unsigned integer, such as an amount. */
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

/* Whether the statement has the form `l = l + ...`. */
static bool adds(const HStmt *s, const HLocal *l)
{
    if (s->kind != HS_SET || !reads(s->set.place, l))
        return false;
    const HExpr *v = s->set.value;
    if (v->kind == HX_RECORD && is_wrapped(v->type))
        v = v->make.args.data[0];
    if (v->kind == HX_PRIM && v->prim.op == HP_WRAP_ADD)
        return reads(v->prim.args.data[0], l);
    return v->kind == HX_BINARY && v->binary.op == HB_ADD && reads(v->binary.left, l);
}

typedef struct Uses {
    const HLocal *of;
    uint32_t count, added;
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
        u->added += adds(b->stmts.data[i], u->of);
        hir_stmt_exprs(b->stmts.data[i], count_tree, u);
        hir_stmt_blocks(b->stmts.data[i], count_added, u);
    }
}

/* Whether the body uses the unsigned variable only in statements of the form `l = l + ...`. */
static bool is_accumulator(HBlock *body, const HLocal *l)
{
    Uses u = {.of = l};
    if (!is_unsigned(l->type) && !is_wrapped(l->type))
        return false;
    count_added(&u, body);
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

/* ---- one element --------------------------------------------------------------------------- */

/* The result of executing the loop body on one element. */
typedef struct Iteration {
    const Formula *given; /* the assumption that the element is valid */
    SymState next;        /* the state at the end of the iteration */
    uint32_t jumps;       /* index in SymExec.jumps of the iteration's first early exit */
    const Formula *ends;  /* the condition under which the loop exits early */
} Iteration;

/* Executes the body on one element, with all accumulators starting at 0. The caller must discard
   the jumps and returns that this records. */
static Iteration run_iteration(SymExec *ex, const Reduction *t, Activation *frame, const SVal *key,
                               const SVal *item)
{
    Formulas *f = formulas(ex);
    HStmt *s = t->loop;
    Iteration r = {.jumps = ex->jumps.len, .ends = f_bool(f, false)};
    *frame = t->frame;
    frame->outer = NULL;
    memset(&frame->returns, 0, sizeof frame->returns);
    memset(&frame->results, 0, sizeof frame->results);
    ex->frame = frame;
    ex->state = state_copy(ex, &t->before);
    ex->state.path_cond = f_bool(f, true);
    const Formula *index = f_fresh_int(f, "round", 0, MAX_LENGTH);
    const SVal *list = place_read(ex, &t->list);
    const SBinding binding = {list->value, index, key, item, ex->syms.binding};
    ex->syms.binding = &binding;
    if (item && item->valid)
        symex_assume(ex, symex_assumptions(ex, item));
    if (key && key->valid)
        symex_assume(ex, symex_assumptions(ex, key));
    r.given = ex->state.path_cond;
    for (uint32_t i = 0; i < t->naccumulators; i++)
        symex_set_local(ex, t->accumulators[i],
                        with_number(ex, t->accumulators[i]->type, number(ex, 0)));
    symex_set_local(ex, s->range.local, sym_scalar(&ex->syms, s->range.local->type, index));
    symex_block(ex, &s->range.body);
    symex_merge_jumps(ex, s->range.label, true);
    r.next = state_copy(ex, &ex->state);
    for (uint32_t i = r.jumps; i < ex->jumps.len; i++)
        r.ends = f_or(f, r.ends, f_without_prefix(f, ex->jumps.data[i].slots.path_cond, r.given));
    for (uint32_t i = 0; i < frame->returns.len; i++)
        r.ends = f_or(f, r.ends, f_without_prefix(f, frame->returns.data[i].path_cond, r.given));
    ex->syms.binding = binding.outer;
    return r;
}

/* The executor state that is saved while a loop body is executed in isolation. */
typedef struct Saved {
    SymState state;
    Activation *frame;
    uint32_t jumps;
} Saved;

static Saved save(SymExec *ex)
{
    ex->silent++;
    ex->summarizing++;
    return (Saved){ex->state, ex->frame, ex->jumps.len};
}

static void restore(SymExec *ex, const Saved *k)
{
    ex->silent--;
    ex->summarizing--;
    ex->state = k->state;
    ex->frame = k->frame;
    ex->jumps.len = k->jumps;
}

/* Returns the amount that one element adds to the total. */
static const Formula *contribution(SymExec *ex, const Reduction *t, const SVal *key,
                                   const SVal *item)
{
    Activation frame;
    const Saved k = save(ex);
    const Iteration r = run_iteration(ex, t, &frame, key, item);
    const Formula *part = t->of && !f_is_false(r.next.path_cond)
                              ? number_of(ex, r.next.data[t->frame.first + t->of->index].value)
                              : f_ite(formulas(ex), r.ends, number(ex, 1), number(ex, 0));
    restore(ex, &k);
    return part;
}

/* ---- totals -------------------------------------------------------------------------------- */

static const Formula *unknown_total(SymExec *ex, const Reduction *t, const SVal *v)
{
    Formulas *f = formulas(ex);
    const Formula *sum = f_symbol(f, t->name, &v->value, 1, 0, MAX_TOTAL);
    for (uint32_t i = 0; i < ex->sums.len; i++)
        if (ex->sums.data[i]->sum == sum)
            return sum;
    SymSum *new = ARENA_NEW(ex->syms.arena, SymSum);
    *new = (SymSum){t, v, sum, number(ex, 0), 0};
    vec_push(ex->syms.arena, &ex->sums, new);
    f_add_lemma(f, sum, f_le(f, sum, f_scale(f, sym_length(&ex->syms, v), t->max_term)));
    return sum;
}

static const Formula *total_of(SymExec *ex, const Reduction *t, const SVal *v)
{
    SVals *s = &ex->syms;
    Formulas *f = s->f;
    const Formula *sum = number(ex, 0);
    if (t->is_zero)
        return sum;
    if (v->is_explicit || (v->length && f_is_constant(v->length) && v->length->constant == 0)) {
        for (uint32_t i = 0; v->is_explicit && i < v->n; i++)
            sum = f_add(f, sum, contribution(ex, t, NULL, v->parts[i]));
        return sum;
    }
    if (v->cond)
        return f_ite(f, v->cond, total_of(ex, t, v->first), total_of(ex, t, v->second));
    if (!v->key && !v->at)
        return unknown_total(ex, t, v);
    const Formula *had =
        v->key ? sym_has(s, v->second, v->key) : f_less(f, v->at, sym_length(s, v->second));
    const Formula *has = v->key ? v->present : f_bool(f, true);
    const SVal *old = !v->first ? NULL
                      : v->key  ? sym_entry(s, v->second, v->key)
                                : sym_element(s, v->second, v->at);
    const Formula *less = f_is_false(had) ? sum : contribution(ex, t, v->key, old);
    const Formula *more = f_is_false(has) ? sum : contribution(ex, t, v->key, v->first);
    sum = total_of(ex, t, v->second);
    return f_add(f, f_sub(f, sum, f_ite(f, had, less, number(ex, 0))),
                 f_ite(f, has, more, number(ex, 0)));
}

/* Extends the lower bound on a map's total by the next looked-up key. Returns false if no key is
   left, or the maximum number of keys is reached. */
static bool add_key_lemma(SymExec *ex, SymSum *sum)
{
    enum { MAX_KEYS = 10 };
    SVals *s = &ex->syms;
    Formulas *f = s->f;
    const SKeys *known = sym_is_map(sum->map->type) ? sym_keys(s, sum->map) : NULL;
    if (!known || sum->keys == known->keys.len || sum->keys == MAX_KEYS)
        return false;
    const SVal *key = known->keys.data[sum->keys];
    const Formula *counts = sym_has(s, sum->map, key);
    for (uint32_t i = 0; i < sum->keys; i++)
        counts = f_and(f, counts, f_not(f, sym_equal(s, known->keys.data[i], key)));
    sum->keys++;
    const SVal *item = sum->map->type->kind == HT_MAP ? sym_entry(s, sum->map, key) : NULL;
    const Formula *part = contribution(ex, sum->total, key, item);
    sum->parts = f_add(f, sum->parts, f_ite(f, counts, part, number(ex, 0)));
    f_add_lemma(f, sum->sum, f_le(f, sum->parts, sum->sum));
    return true;
}

void symex_add_sum_lemmas(SymExec *ex)
{
    enum { MAX_LEMMAS = 400 };
    bool more = true;
    for (uint32_t n = 0; more && n < MAX_LEMMAS;) {
        more = false;
        for (uint32_t i = 0; i < ex->sums.len && n < MAX_LEMMAS; i++)
            while (n++ < MAX_LEMMAS && add_key_lemma(ex, ex->sums.data[i]))
                more = true;
    }
}

/* ---- summarising loops ----------------------------------------------------------------------- */

typedef struct Changes {
    HBlock *body;
    HExpr **alias_of;
    const HLocal *all[MAX_VARIABLES];
    uint32_t n;
    bool others; /* the body also modifies something that is not in `all` */
} Changes;

static void add_change(void *user, HExpr **at)
{
    Changes *c = user;
    HPath path;
    hir_path(&path, *at, c->alias_of);
    const HLocal *l = path.root;
    bool plain = l && (path.n == 0 || (is_wrapped(l->type) && path.n == 1)) && !l->type->has_heap &&
                 l->kind == HL_VAR;
    for (uint32_t i = 0; i < c->n; i++)
        if (c->all[i] == l)
            return;
    if (plain && c->n < MAX_VARIABLES)
        c->all[c->n++] = l;
    else
        c->others = true;
}

static HExpr *list_of(const HStmt *s)
{
    const HExpr *hi = s->range.hi, *lo = s->range.lo;
    bool whole =
        !s->range.inclusive && lo->kind == HX_CONST && !lo->bits && hi->kind == HX_PRIM &&
        (hi->prim.op == HP_LIST_LEN || hi->prim.op == HP_MAP_LEN || hi->prim.op == HP_SET_LEN);
    return whole && hir_is_place(hi->prim.args.data[0]) ? hi->prim.args.data[0] : NULL;
}

/* How a loop exits early. A plain exit returns a constant, or breaks with a constant in every
   modified variable. */
typedef struct EarlyExit {
    bool is_plain, returns;
    const SVal *result;
    const SVal *values[MAX_VARIABLES];
} EarlyExit;

static bool is_constant(const SVal *v)
{
    return v && v->value &&
           (f_is_true(v->value) || f_is_false(v->value) || f_is_constant(v->value)) && !v->n;
}

static EarlyExit end_of(const SymExec *ex, const Iteration *r, const Activation *frame,
                        const Changes *c)
{
    uint32_t jumps = ex->jumps.len - r->jumps;
    EarlyExit e = {.is_plain = jumps + frame->returns.len <= 1, .returns = frame->returns.len > 0};
    if (e.is_plain && e.returns) {
        e.result = frame->results.data[0];
        e.is_plain = is_constant(e.result);
    }
    for (uint32_t i = 0; jumps && e.is_plain && i < c->n; i++) {
        e.values[i] = ex->jumps.data[r->jumps].slots.data[frame->first + c->all[i]->index].value;
        e.is_plain = is_constant(e.values[i]);
    }
    return e;
}

/* Whether an iteration that does not exit leaves all variables but the accumulators unchanged. */
static bool is_unchanged(const Iteration *r, const Reduction *t, const Changes *c)
{
    for (uint32_t i = 0; i < c->n && !f_is_false(r->next.path_cond); i++) {
        uint32_t at = t->frame.first + c->all[i]->index;
        if (!is_accumulator(c->body, c->all[i]) &&
            r->next.data[at].value != t->before.data[at].value)
            return false;
    }
    return true;
}

/* Returns the reduction that the loop computes in `of`, or the count of early exits if `of` is
   NULL. Returns NULL if the body may trap, or a contribution depends on earlier iterations. See
   symex_find_sums for `havocked` and `mark`. If `end` is not NULL, it receives the early exit. */
static Reduction *find_reduction(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark,
                                 const HLocal *of, const Changes *c, EarlyExit *end)
{
    Formulas *f = formulas(ex);
    Reduction *t = ARENA_NEW(ex->syms.arena, Reduction);
    uint32_t depth = 0;
    for (const SBinding *b = ex->syms.binding; b; b = b->outer)
        depth++;
    *t = (Reduction){.loop = s, .frame = *ex->frame, .before = *havocked, .of = of};
    for (uint32_t i = 0; i < c->n; i++)
        if (is_accumulator(c->body, c->all[i]))
            t->accumulators[t->naccumulators++] = c->all[i];
    t->list = symex_place(ex, list_of(s));
    const SVal *list = place_read(ex, &t->list);
    HType *elem = list->type->elem;
    const char *each =
        arena_printf(ex->syms.arena, "$each%u %s", (unsigned)depth, list->type->name);
    const char *name = arena_printf(ex->syms.arena, "%s key", each);
    const SVal *key = !sym_is_map(list->type) ? NULL
                                              : sym_new(&ex->syms, sym_key_type(list->type), name,
                                                        NULL, 0, list->valid);
    const SVal *item =
        list->type->kind == HT_SET ? NULL : sym_new(&ex->syms, elem, each, NULL, 0, list->valid);
    Activation frame;
    const Saved k = save(ex);
    bool failed = ex->summary_failed;
    ex->summary_failed = false;
    const Iteration r = run_iteration(ex, t, &frame, key, item);
    const Formula *part = r.ends, *next = f_without_prefix(f, r.next.path_cond, r.given);
    if (of)
        part = f_is_false(r.next.path_cond)
                   ? number(ex, 0)
                   : number_of(ex, r.next.data[frame.first + of->index].value);
    const Formula *traps = f_and(f, r.given, f_and(f, f_not(f, next), f_not(f, r.ends)));
    Model m = {.arena = ex->syms.arena};
    bool good = !ex->summary_failed && !ex->exhausted && f_predates(f, part, mark) &&
                (f_is_false(traps) || solve(f, traps, FEW_STEPS, &m) == RESULT_UNSAT);
    if (good && end) {
        *end = end_of(ex, &r, &frame, c);
        good = end->is_plain && is_unchanged(&r, t, c);
    }
    ex->summary_failed = failed;
    restore(ex, &k);
    t->max_term = of ? part->high : 1;
    t->is_zero = f_is_false(part) || (f_is_constant(part) && part->constant == 0);
    t->name = arena_printf(ex->syms.arena, "total %c%u", of ? 'n' : 't', (unsigned)part->id);
    return good ? t : NULL;
}

/* Returns an accumulator's value after the loop, given its value `start` before the loop. */
static const Formula *final_sum(SymExec *ex, const Reduction *t, const SVal *start)
{
    const Formula *sum = total_of(ex, t, place_read(ex, &t->list));
    return f_add(formulas(ex), number_of(ex, start), sum);
}

static const SVal *local_value(const SymExec *ex, const HLocal *l)
{
    return ex->state.data[ex->frame->first + l->index].value;
}

/* Sets an accumulator to its final value. The sum is assumed to fit its type, because the loop
   would have trapped otherwise. */
static void set_accumulator(SymExec *ex, const HLocal *l, const Formula *sum)
{
    Wide low, high;
    type_bounds(l->type->kind == HT_RECORD ? l->type->fields.data[0].type : l->type, &low, &high);
    symex_assume(ex, f_le(formulas(ex), sum, number(ex, high)));
    symex_set_local(ex, l, with_number(ex, l->type, sum));
}

static void set_ended(SymExec *ex, const Changes *c, const EarlyExit *end, const Formula *ends)
{
    SymState next = state_copy(ex, &ex->state);
    next.path_cond = f_and(formulas(ex), ex->state.path_cond, f_not(formulas(ex), ends));
    symex_assume(ex, ends);
    for (uint32_t i = 0; !end->returns && i < c->n; i++)
        symex_set_local(ex, c->all[i], end->values[i]);
    if (end->returns && symex_is_reachable(ex)) {
        vec_push(ex->syms.arena, &ex->frame->returns, state_copy(ex, &ex->state));
        vec_push(ex->syms.arena, &ex->frame->results, end->result);
        symex_stop(ex);
    }
    ex->state = state_merge(ex, &next, &ex->state);
}

/* Returns the variables that the body modifies, excluding those declared inside it. */
static Changes changes_of(SymExec *ex, HStmt *s)
{
    Changes c = {.body = &s->range.body, .alias_of = hir_aliases(ex->program, ex->frame->fn)};
    hir_block_changes(&s->range.body, add_change, &c);
    uint32_t n = 0;
    for (uint32_t i = 0; i < c.n; i++)
        if (local_value(ex, c.all[i]))
            c.all[n++] = c.all[i];
    c.n = n;
    return c;
}

bool symex_summarize_loop(SymExec *ex, HStmt *s)
{
    if (!list_of(s))
        return false;
    const Changes c = changes_of(ex, s);
    uint32_t mark = f_fresh_count(formulas(ex));
    SymState havocked = state_copy(ex, &ex->state);
    for (uint32_t i = 0; i < c.n; i++)
        havocked.data[ex->frame->first + c.all[i]->index].value =
            sym_fresh(&ex->syms, c.all[i]->type, "after a loop");
    EarlyExit end;
    Reduction *ends = c.others ? NULL : find_reduction(ex, s, &havocked, mark, NULL, &c, &end);
    if (!ends)
        return false;
    const Formula *early = total_of(ex, ends, place_read(ex, &ends->list)), *sums[MAX_VARIABLES];
    for (uint32_t i = 0; i < c.n; i++) {
        bool grows = is_accumulator(c.body, c.all[i]);
        Reduction *t = NULL;
        if (grows && ends->is_zero)
            t = find_reduction(ex, s, &havocked, mark, c.all[i], &c, NULL);
        if (grows && !t)
            return false;
        sums[i] = t ? final_sum(ex, t, local_value(ex, c.all[i])) : NULL;
    }
    for (uint32_t i = 0; i < c.n; i++)
        if (sums[i])
            set_accumulator(ex, c.all[i], sums[i]);
    if (!ends->is_zero)
        set_ended(ex, &c, &end, f_less(formulas(ex), number(ex, 0), early));
    return true;
}

/* ---- sums as loop invariants ----------------------------------------------------------------- */

void symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark,
                     Accumulators *found)
{
    if (!list_of(s))
        return;
    const Changes c = changes_of(ex, s);
    for (uint32_t i = 0; i < c.n && found->n < MAX_ACCUMULATORS; i++) {
        if (!is_accumulator(c.body, c.all[i]))
            continue;
        Reduction *t = find_reduction(ex, s, havocked, mark, c.all[i], &c, NULL);
        if (!t)
            continue;
        found->total[found->n] = t;
        found->start[found->n] = local_value(ex, c.all[i]);
        found->sum[found->n++] = final_sum(ex, t, local_value(ex, c.all[i]));
    }
}

void symex_assume_partial_sums(SymExec *ex, const Accumulators *g, const Formula *index)
{
    Formulas *f = formulas(ex);
    for (uint32_t i = 0; i < g->n; i++) {
        const Reduction *t = g->total[i];
        const SVal *list = place_read(ex, &t->list);
        bool map = sym_is_map(list->type);
        const SVal *key = map ? sym_key_at(&ex->syms, list, index) : NULL;
        const SVal *item = !map                         ? sym_element(&ex->syms, list, index)
                           : list->type->kind == HT_MAP ? sym_entry(&ex->syms, list, key)
                                                        : NULL;
        const Formula *current = number_of(ex, local_value(ex, t->of));
        const Formula *part = contribution(ex, t, key, item);
        symex_assume(ex, f_le(f, number_of(ex, g->start[i]), current));
        symex_assume(ex, f_le(f, f_add(f, current, part), g->sum[i]));
    }
}

void symex_assume_final_sums(SymExec *ex, const Accumulators *g)
{
    for (uint32_t i = 0; i < g->n; i++) {
        const SVal *current = local_value(ex, g->total[i]->of);
        symex_assume(ex, f_equal(formulas(ex), number_of(ex, current), g->sum[i]));
        set_accumulator(ex, g->total[i]->of, g->sum[i]);
    }
}
