/* Loops. If a loop is not unrolled, one round represents all of them. The variables that the body
   changes are unknown before this round, except for the loop invariants: conditions that hold
   before the loop and that each round preserves. Such conditions are found by trying the usual ones
   and dropping those that do not stay true (Flanagan and Leino, "Houdini, an Annotation Assistant
   for ESC/Java", 2001). */
#include "prove/symex.h"

#include "hir/walk.h"
#include "solver/solve.h"

#include <assert.h>

static Formulas *formulas(SymExec *w)
{
    return w->syms.f;
}

/* ---- what a loop changes ------------------------------------------------------------------- */

typedef struct Forget {
    SymExec *walk;
    HExpr **alias_of;
    VEC(Place) places;
} Forget;

/* Makes a place unknown, up to the first element on its way. */
static void forget_place(void *user, HExpr **at)
{
    Forget *f = user;
    SymExec *w = f->walk;
    HPath way;
    hir_path(&way, *at, f->alias_of);
    if (!way.root)
        return;
    const Slot *slot = &w->now.data[w->frame->first + way.root->index];
    Place p = {.slot = w->frame->first + way.root->index};
    if (slot->place) {
        p.slot = slot->place->slot;
        for (uint32_t i = 0; i < slot->place->steps.len; i++)
            vec_push(w->syms.arena, &p.steps, slot->place->steps.data[i]);
    } else if (!slot->value) {
        return; /* declared in the loop */
    }
    for (uint32_t i = way.n; !way.cut && i > 0 && way.steps[i - 1]->kind == HX_FIELD; i--)
        vec_push(w->syms.arena, &p.steps,
                 ((StepTo){.kind = TO_PART, .index = way.steps[i - 1]->field.index}));
    place_write(w, &p, sym_any(&w->syms, place_read(w, &p)->type, "after a loop"));
    vec_push(w->syms.arena, &f->places, p);
}

/* ---- conditions that stay true ------------------------------------------------------------- */

enum {
    MOST_TRACKED = 12,
    MOST_CLAIMS = 200,
    MOST_ATTEMPTS = 6,
    MOST_NESTED = 2,
    MOST_STEPS = 10000,
    MOST_STATEMENTS = 2000,
    MOST_SIZES = 6,
    MOST_PARTS = 400
};

/* A changed place, and its value before the loop. */
typedef struct Tracked {
    Place at;
    const SVal *start;
    bool valid; /* the value keeps its constraints */
} Tracked;

typedef struct Loop {
    SymExec *walk;
    HStmt *stmt;
    HBlock *body;
    Slots before, any; /* before the loop, and before any round */
    VEC(Tracked) tracked;
    Wide sizes[MOST_SIZES]; /* how much a number may grow in a round, or in all */
    uint32_t nsizes;
    bool dropped[MOST_CLAIMS];
    const Formula *index, *within; /* of a range: the number of the round; it is in the range */
    const Formula *done;           /* of a range: how many rounds were before this one; else NULL */
    WGrown grown;
} Loop;

static void claim_number(Loop *l, const Formula *x, const Formula *start, const Formula *rounds,
                         FormulaVec *out)
{
    SymExec *w = l->walk;
    Formulas *f = formulas(w);
    vec_push(w->syms.arena, out, f_le(f, start, x));
    vec_push(w->syms.arena, out, f_le(f, x, start));
    for (uint32_t i = 0; i < l->nsizes; i++)
        vec_push(w->syms.arena, out, f_le(f, x, f_number(f, l->sizes[i])));
    if (!rounds)
        return;
    vec_push(w->syms.arena, out, f_equal(f, x, f_add(f, start, rounds)));
    vec_push(w->syms.arena, out, f_le(f, f_sub(f, start, rounds), x));
    for (uint32_t i = 0; i < l->nsizes; i++)
        vec_push(w->syms.arena, out, f_le(f, x, f_add(f, start, f_scale(f, rounds, l->sizes[i]))));
}

static void claim_float(Loop *l, const Formula *x, const Formula *start, FormulaVec *out)
{
    SymExec *w = l->walk;
    const Formula *zero = f_number(formulas(w), 0);
    const Formula *one = f_number(formulas(w), sym_float(UINT64_C(0x3ff) << 52));
    vec_push(w->syms.arena, out, float_less(&w->syms, zero, x, true));
    vec_push(w->syms.arena, out, float_less(&w->syms, x, one, true));
    vec_push(w->syms.arena, out, float_less(&w->syms, start, x, true));
    vec_push(w->syms.arena, out, float_less(&w->syms, x, start, true));
}

static bool is_plain(const HExpr *e)
{
    if (e->kind == HX_PRIM)
        return e->prim.op == HP_LIST_LEN && is_plain(e->prim.args.data[0]);
    return e->kind == HX_CONST || e->kind == HX_LOCAL ||
           (e->kind == HX_FIELD && is_plain(e->field.base));
}

/* `while a < b` often ends with a = b. */
static void claim_guard(Loop *l, FormulaVec *out)
{
    SymExec *w = l->walk;
    Formulas *f = formulas(w);
    const HStmt *first = l->body->stmts.len && !l->done ? l->body->stmts.data[0] : NULL;
    HExpr *e = first && first->kind == HS_IF ? first->if_.cond : NULL;
    while (e && e->kind == HX_UNARY && e->unary.op == HU_NOT)
        e = e->unary.operand;
    if (!e || e->kind != HX_BINARY || e->binary.op < HB_NE ||
        !type_is_whole(e->binary.left->type) || !is_plain(e->binary.left) ||
        !is_plain(e->binary.right))
        return;
    const Formula *a = symex_expr(w, e->binary.left)->value;
    const Formula *b = symex_expr(w, e->binary.right)->value;
    Wide more = e->binary.op == HB_LE || e->binary.op == HB_GE;
    vec_push(w->syms.arena, out, f_le(f, a, f_add(f, b, f_number(f, more))));
    vec_push(w->syms.arena, out, f_le(f, b, f_add(f, a, f_number(f, more))));
}

/* One number often counts a part of what another one counts. */
static void claim_order(Loop *l, FormulaVec *out)
{
    enum { MOST_NUMBERS = 3 };
    SymExec *w = l->walk;
    const Formula *numbers[MOST_NUMBERS];
    uint32_t n = 0;
    for (uint32_t i = 0; i < l->tracked.len && n < MOST_NUMBERS; i++) {
        const SVal *v = place_read(w, &l->tracked.data[i].at);
        if (!type_is_whole(v->type))
            continue;
        for (uint32_t k = 0; k < n; k++) {
            vec_push(w->syms.arena, out, f_le(formulas(w), numbers[k], v->value));
            vec_push(w->syms.arena, out, f_le(formulas(w), v->value, numbers[k]));
        }
        numbers[n++] = v->value;
    }
}

/* Lists what may be true of the present values. The order is always the same. */
static FormulaVec list_claims(Loop *l, const Formula *rounds)
{
    SymExec *w = l->walk;
    Formulas *f = formulas(w);
    FormulaVec out = {0};
    for (uint32_t i = 0; i < l->tracked.len; i++) {
        const Tracked *t = &l->tracked.data[i];
        const SVal *v = place_read(w, &t->at);
        HTypeKind kind = v->type->kind;
        if (kind == HT_F32 || kind == HT_F64) {
            claim_float(l, v->value, t->start->value, &out);
        } else if (kind == HT_BOOL) {
            vec_push(w->syms.arena, &out, f_or(f, f_not(f, v->value), t->start->value));
            vec_push(w->syms.arena, &out, f_or(f, v->value, f_not(f, t->start->value)));
        } else if (kind == HT_LIST || sym_is_map(v->type)) {
            claim_number(l, sym_length(&w->syms, v), sym_length(&w->syms, t->start), rounds, &out);
        } else if (type_is_whole(v->type)) {
            claim_number(l, v->value, t->start->value, rounds, &out);
        }
        if (rounds && (kind == HT_BOOL || type_is_whole(v->type)))
            vec_push(w->syms.arena, &out,
                     f_or(f, f_less(f, f_number(f, 0), rounds), sym_equal(&w->syms, v, t->start)));
    }
    claim_guard(l, &out);
    claim_order(l, &out);
    out.len = out.len < MOST_CLAIMS ? out.len : MOST_CLAIMS;
    return out;
}

static const Formula *all_claims(Loop *l, const FormulaVec *claims)
{
    const Formula *all = f_bool(formulas(l->walk), true);
    for (uint32_t i = 0; i < claims->len; i++)
        if (!l->dropped[i])
            all = f_and(formulas(l->walk), all, claims->data[i]);
    return all;
}

/* Drops the claims that may be false where the walk is now. Returns whether there are any. */
static bool drop_false(Loop *l, const FormulaVec *claims)
{
    SymExec *w = l->walk;
    Formulas *f = formulas(w);
    bool any = false;
    const Formula *bad = f_and(f, w->now.when, f_not(f, all_claims(l, claims)));
    Model m = {.arena = w->syms.arena};
    SatResult a = solve(f, bad, MOST_STEPS, &m);
    for (uint32_t i = 0; i < claims->len && a == RESULT_SAT; i++) {
        Wide holds = 1;
        if (!l->dropped[i] && model_value(&m, claims->data[i], &holds) && !holds)
            any = l->dropped[i] = true;
    }
    if (any || a == RESULT_UNSAT)
        return any;
    /* The loops of the function that is being proved deserve more work than those that it calls. */
    uint64_t steps = w->frame->outer || w->nested > 1 ? MOST_STEPS : 5 * MOST_STEPS;
    for (uint32_t i = 0; i < claims->len; i++) {
        const Formula *one = f_and(f, w->now.when, f_not(f, claims->data[i]));
        if (!l->dropped[i] && solve(f, one, steps, &m) != RESULT_UNSAT)
            any = l->dropped[i] = true;
    }
    return any;
}

static void add_size(Loop *l, Wide size)
{
    bool known = size <= 1 || size >= (Wide)1 << 62 || l->nsizes == MOST_SIZES;
    for (uint32_t i = 0; i < l->nsizes; i++)
        known = known || l->sizes[i] == size;
    if (!known)
        l->sizes[l->nsizes++] = size;
}

/* Adds by how much a number can grow, and how great it can be. */
static void find_growth(Loop *l, const Formula *before, const Formula *after)
{
    if (after->kind == F_ITE) {
        find_growth(l, before, after->parts[1]);
        find_growth(l, before, after->parts[2]);
        return;
    }
    add_size(l, f_sub(formulas(l->walk), after, before)->high);
    add_size(l, after->high);
}

/* Adds upper limits of single numbers in a formula to the sizes. */
static void find_sizes(Loop *l, const Formula *a, Map *seen, uint32_t *left)
{
    if (!*left || f_is_number(a) || map_get(seen, a->id + 1))
        return;
    --*left;
    map_put(l->walk->syms.arena, seen, a->id + 1, l);
    const Formula *sum = a->kind == F_LE_ZERO ? a->parts[0] : NULL;
    if (sum && sum->kind == F_SUM && sum->n == 1 && sum->factors[0] == 1 && sum->constant < 0)
        add_size(l, -sum->constant);
    for (uint32_t i = a->n; i-- > 0;)
        find_sizes(l, a->parts[i], seen, left);
}

/* Begins a round that follows any number of other rounds. */
static void enter_round(Loop *l)
{
    SymExec *w = l->walk;
    w->now = slots_copy(w, &l->any);
    for (uint32_t i = 0; i < l->tracked.len; i++) {
        const Tracked *t = &l->tracked.data[i];
        if (t->valid)
            place_write(w, &t->at, sym_marked_valid(&w->syms, place_read(w, &t->at)));
    }
    if (l->done)
        symex_assume(w, l->within);
    FormulaVec claims = list_claims(l, l->done);
    symex_assume(w, all_claims(l, &claims));
    if (l->done)
        symex_in_sums(w, &l->grown, l->index);
    if (l->done)
        symex_set_local(w, l->stmt->range.local,
                        sym_scalar(&w->syms, l->stmt->range.local->type, l->index));
}

/* Follows a round, and drops what is not true after it. Returns whether something was dropped. */
static bool try_round(Loop *l, bool first)
{
    SymExec *w = l->walk;
    Activation *fr = w->frame;
    uint32_t jumps = w->jumps.len, returns = fr->returns.len;
    bool any = false;
    enter_round(l);
    const Slots start = slots_copy(w, &w->now);
    symex_block(w, l->body);
    symex_land(w, l->stmt->kind == HS_RANGE ? l->stmt->range.label : l->stmt->loop.label, true);
    if (first) {
        Map seen = {0};
        uint32_t left = MOST_PARTS;
        for (uint32_t i = 0; i < l->tracked.len && symex_is_followed(w); i++) {
            const Place *p = &l->tracked.data[i].at;
            const Slots end = w->now;
            const SVal *after = place_read(w, p);
            w->now = start;
            if (type_is_whole(after->type))
                find_growth(l, place_read(w, p)->value, after->value);
            w->now = end;
        }
        find_sizes(l, w->now.when, &seen, &left);
        any = true;
    } else if (symex_is_followed(w)) {
        const Formula *one = f_number(formulas(w), 1);
        FormulaVec claims = list_claims(l, l->done ? f_add(formulas(w), l->done, one) : NULL);
        while (drop_false(l, &claims))
            any = true;
        for (uint32_t i = 0; i < l->tracked.len; i++) {
            Tracked *t = &l->tracked.data[i];
            bool lost = t->valid && !place_read(w, &t->at)->valid;
            t->valid = t->valid && !lost;
            any = any || lost;
        }
    }
    w->jumps.len = jumps;
    fr->returns.len = fr->results.len = returns;
    return any;
}

static void forget_claims(Loop *l)
{
    for (uint32_t i = 0; i < MOST_CLAIMS; i++)
        l->dropped[i] = true;
    for (uint32_t i = 0; i < l->tracked.len; i++)
        l->tracked.data[i].valid = false;
}

/* Finds the loop invariants. The search has its own, small limit of statements. */
static void find_claims(Loop *l)
{
    SymExec *w = l->walk;
    uint64_t steps = w->steps;
    if ((w->silent && !w->nested) || w->nested == MOST_NESTED || w->exhausted) {
        forget_claims(l);
        return;
    }
    w->steps = MOST_STATEMENTS;
    w->nested++;
    w->silent++;
    l->sizes[l->nsizes++] = 1;
    try_round(l, true);
    w->now = slots_copy(w, &l->before);
    FormulaVec claims = list_claims(l, l->done ? f_number(formulas(w), 0) : NULL);
    while (drop_false(l, &claims))
        ;
    bool open = true;
    for (uint32_t i = 0; i < MOST_ATTEMPTS && open && !w->exhausted; i++)
        open = try_round(l, false);
    if (open || w->exhausted)
        forget_claims(l);
    uint64_t used = MOST_STATEMENTS - w->steps;
    w->silent--;
    w->nested--;
    w->exhausted = false;
    w->steps = !w->nested ? steps : steps > used ? steps - used : 0;
}

/* Makes unknown what the body may change. */
static void prepare(Loop *l)
{
    SymExec *w = l->walk;
    Forget f = {.walk = w, .alias_of = hir_aliases(w->program, w->frame->fn)};
    l->before = slots_copy(w, &w->now);
    hir_block_changes(l->body, forget_place, &f);
    l->any = slots_copy(w, &w->now);
    w->now = slots_copy(w, &l->before);
    for (uint32_t i = 0; i < f.places.len && l->tracked.len < MOST_TRACKED; i++) {
        const SVal *start = place_read(w, &f.places.data[i]);
        const Tracked t = {f.places.data[i], start, start->valid && start->type->validated};
        vec_push(w->syms.arena, &l->tracked, t);
    }
}

/* ---- following ----------------------------------------------------------------------------- */

/* In a function that must be written with sums, a loop that is no sum ends the attempt. */
static void give_up(SymExec *w)
{
    w->lost = true;
    symex_stop(w);
}

void symex_loop(SymExec *w, HStmt *s)
{
    uint32_t label = s->loop.label;
    if (w->summing) {
        give_up(w);
        return;
    }
    if (w->unroll == 0) {
        Loop l = {.walk = w, .stmt = s, .body = &s->loop.body};
        prepare(&l);
        find_claims(&l);
        enter_round(&l);
        symex_block(w, &s->loop.body);
        symex_land(w, label, true);
        symex_stop(w);
    }
    for (uint32_t i = 0; w->unroll && symex_is_followed(w); i++) {
        if (i == w->unroll) {
            w->cut = true;
            symex_stop(w);
            break;
        }
        symex_block(w, &s->loop.body);
        symex_land(w, label, true);
    }
    symex_land(w, label, false);
}

/* Follows one arbitrary round of a range loop, and then the state after the loop. */
static void any_round(SymExec *w, HStmt *s, const Formula *lo, const Formula *last)
{
    Formulas *f = formulas(w);
    Wide low, high;
    type_limits(s->range.local->type, &low, &high);
    const Formula *i = f_fresh_int(f, s->range.local->name, low, high), *one = f_number(f, 1);
    Loop l = {.walk = w,
              .stmt = s,
              .body = &s->range.body,
              .index = i,
              .done = f_sub(f, i, lo),
              .within = f_and(f, f_le(f, lo, i), f_le(f, i, last))};
    uint32_t mark = f_unknowns(f);
    prepare(&l);
    symex_find_sums(w, s, &l.any, mark, &l.grown);
    find_claims(&l);
    const Formula *in_loop = f_fresh_bool(f, "in a loop");
    enter_round(&l);
    symex_assume(w, in_loop);
    symex_block(w, &s->range.body);
    symex_land(w, s->range.label, true);
    const Formula *all =
        f_ite(f, f_le(f, lo, last), f_add(f, f_sub(f, last, lo), one), f_number(f, 0));
    w->now = l.any;
    for (uint32_t k = 0; k < l.tracked.len; k++)
        if (l.tracked.data[k].valid)
            place_write(w, &l.tracked.data[k].at,
                        sym_marked_valid(&w->syms, place_read(w, &l.tracked.data[k].at)));
    FormulaVec claims = list_claims(&l, all);
    symex_assume(w, all_claims(&l, &claims));
    symex_after_sums(w, &l.grown);
    symex_assume(w, f_not(f, in_loop));
}

void symex_range(SymExec *w, HStmt *s)
{
    Formulas *f = formulas(w);
    HType *t = s->range.local->type;
    if (w->summing) {
        if (!symex_sum_up(w, s))
            give_up(w);
        return;
    }
    const Formula *lo = symex_expr(w, s->range.lo)->value, *hi = symex_expr(w, s->range.hi)->value;
    const Formula *last = s->range.inclusive ? hi : f_sub(f, hi, f_number(f, 1));
    if (w->unroll == 0)
        any_round(w, s, lo, last);
    Slots end = {.when = f_bool(f, false)};
    for (uint32_t k = 0; w->unroll && symex_is_followed(w); k++) {
        const Formula *i = f_add(f, lo, f_number(f, k));
        Slots out = slots_copy(w, &w->now);
        out.when = f_and(f, w->now.when, f_less(f, last, i));
        end = slots_join(w, &end, &out);
        symex_assume(w, f_le(f, i, last));
        if (k == w->unroll && symex_is_followed(w)) {
            w->cut = true;
            symex_stop(w);
        }
        if (!symex_is_followed(w))
            break;
        symex_set_local(w, s->range.local, sym_scalar(&w->syms, t, i));
        symex_block(w, &s->range.body);
        symex_land(w, s->range.label, true);
    }
    if (w->unroll)
        w->now = end;
    symex_land(w, s->range.label, false);
}
