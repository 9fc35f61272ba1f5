/* What a loop over all elements of a list, map or set computes, as one formula: sums and counts,
   and whether something holds for all or for some. Each of them is a total over the elements: of a
   number, or of 1 where the loop ends early. The total of a map that was changed is that of the map
   before, without the part of the old entry and with the part of the new one. Of a map about which
   nothing else is known, the total is an unknown number, and the parts of different keys together
   never exceed it. */
#include "prove/symex.h"

#include "hir/walk.h"
#include "solver/solve.h"

#include <string.h>

enum { MOST_VARIABLES = 6, FEW_STEPS = 5000 };
static const Wide MOST_TOTAL = (Wide)1 << 112; /* MOST_LENGTH numbers of 64 bits */

/* A loop, and the state before it, in which its body can be run again for any element. */
struct WTotal {
    HStmt *loop;
    Activation frame;
    Slots before; /* what the body changes is unknown */
    Place list;
    const HLocal *grown[MOST_VARIABLES]; /* variables that the body only adds to */
    uint32_t ngrown;
    const HLocal *of; /* one of them; NULL: whether the loop ends early */
    const char *name; /* the same for all loops that add the same parts */
    bool is_nothing;  /* no element adds anything */
    Wide most;        /* what one element adds */
};

/* A total of a map that was not changed. */
struct WSum {
    const WTotal *total;
    const SVal *map;
    const Formula *sum, *parts; /* the parts of the first `keys` keys together */
    uint32_t keys;
};

static Formulas *formulas(const SymExec *w)
{
    return w->syms.f;
}

static const Formula *number(SymExec *w, Wide v)
{
    return f_number(formulas(w), v);
}

/* ---- which variables grow ------------------------------------------------------------------ */

static bool is_unsigned(const HType *t)
{
    return t->kind >= HT_U8 && t->kind <= HT_U64;
}

/* An amount: a record of one number. */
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

/* Whether the statement adds something to the variable. */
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

/* Whether the body only adds to the variable, and uses it for nothing else. */
static bool only_grows(HBlock *body, const HLocal *l)
{
    Uses u = {.of = l};
    if (!is_unsigned(l->type) && !is_wrapped(l->type))
        return false;
    count_added(&u, body);
    return u.added && u.count == 2 * u.added;
}

static const SVal *with_number(SymExec *w, HType *t, const Formula *n)
{
    if (t->kind != HT_RECORD)
        return sym_scalar(&w->syms, t, n);
    const SVal *part = sym_scalar(&w->syms, t->fields.data[0].type, n);
    return sym_make(&w->syms, t, 0, &part, 1);
}

static const Formula *number_of(SymExec *w, const SVal *v)
{
    return v->type->kind == HT_RECORD ? sym_part(&w->syms, v, 0)->value : v->value;
}

/* ---- one element --------------------------------------------------------------------------- */

/* What one round does. */
typedef struct Round {
    const Formula *given; /* the constraints of the element */
    Slots next;           /* before the next round */
    uint32_t jumps;       /* those from here on end the loop early */
    const Formula *ends;  /* it ends early */
} Round;

/* Runs the body for an element. The caller drops its jumps and returns. */
static Round one_round(SymExec *w, const WTotal *t, Activation *frame, const SVal *key,
                       const SVal *item)
{
    Formulas *f = formulas(w);
    HStmt *s = t->loop;
    Round r = {.jumps = w->jumps.len, .ends = f_bool(f, false)};
    *frame = t->frame;
    frame->outer = NULL;
    memset(&frame->returns, 0, sizeof frame->returns);
    memset(&frame->results, 0, sizeof frame->results);
    w->frame = frame;
    w->now = slots_copy(w, &t->before);
    w->now.when = f_bool(f, true);
    const Formula *index = f_fresh_int(f, "round", 0, MOST_LENGTH);
    const SVal *list = place_read(w, &t->list);
    const SBound bound = {list->value, index, key, item, w->syms.bound};
    w->syms.bound = &bound;
    if (item && item->valid)
        symex_assume(w, symex_trusted(w, item));
    if (key && key->valid)
        symex_assume(w, symex_trusted(w, key));
    r.given = w->now.when;
    for (uint32_t i = 0; i < t->ngrown; i++)
        symex_set_local(w, t->grown[i], with_number(w, t->grown[i]->type, number(w, 0)));
    symex_set_local(w, s->range.local, sym_scalar(&w->syms, s->range.local->type, index));
    symex_block(w, &s->range.body);
    symex_land(w, s->range.label, true);
    r.next = slots_copy(w, &w->now);
    for (uint32_t i = r.jumps; i < w->jumps.len; i++)
        r.ends = f_or(f, r.ends, f_apart(f, w->jumps.data[i].slots.when, r.given));
    for (uint32_t i = 0; i < frame->returns.len; i++)
        r.ends = f_or(f, r.ends, f_apart(f, frame->returns.data[i].when, r.given));
    w->syms.bound = bound.outer;
    return r;
}

/* What must stay the same while a body is run on its own. */
typedef struct Kept {
    Slots now;
    Activation *frame;
    uint32_t jumps;
} Kept;

static Kept keep(SymExec *w)
{
    w->silent++;
    w->summing++;
    return (Kept){w->now, w->frame, w->jumps.len};
}

static void restore(SymExec *w, const Kept *k)
{
    w->silent--;
    w->summing--;
    w->now = k->now;
    w->frame = k->frame;
    w->jumps.len = k->jumps;
}

/* The part that an element adds to a total. */
static const Formula *part_of(SymExec *w, const WTotal *t, const SVal *key, const SVal *item)
{
    Activation frame;
    const Kept k = keep(w);
    const Round r = one_round(w, t, &frame, key, item);
    const Formula *part = t->of && !f_is_false(r.next.when)
                              ? number_of(w, r.next.data[t->frame.first + t->of->index].value)
                              : f_ite(formulas(w), r.ends, number(w, 1), number(w, 0));
    restore(w, &k);
    return part;
}

/* ---- totals -------------------------------------------------------------------------------- */

static const Formula *unknown_total(SymExec *w, const WTotal *t, const SVal *v)
{
    Formulas *f = formulas(w);
    const Formula *sum = f_symbol(f, t->name, &v->value, 1, 0, MOST_TOTAL);
    for (uint32_t i = 0; i < w->sums.len; i++)
        if (w->sums.data[i]->sum == sum)
            return sum;
    WSum *new = ARENA_NEW(w->syms.arena, WSum);
    *new = (WSum){t, v, sum, number(w, 0), 0};
    vec_push(w->syms.arena, &w->sums, new);
    f_add_lemma(f, sum, f_le(f, sum, f_scale(f, sym_length(&w->syms, v), t->most)));
    return sum;
}

static const Formula *total_of(SymExec *w, const WTotal *t, const SVal *v)
{
    SVals *s = &w->syms;
    Formulas *f = s->f;
    const Formula *sum = number(w, 0);
    if (t->is_nothing)
        return sum;
    if (v->whole || (v->length && f_is_constant(v->length) && v->length->constant == 0)) {
        for (uint32_t i = 0; v->whole && i < v->n; i++)
            sum = f_add(f, sum, part_of(w, t, NULL, v->parts[i]));
        return sum;
    }
    if (v->cond)
        return f_ite(f, v->cond, total_of(w, t, v->first), total_of(w, t, v->second));
    if (!v->key && !v->at)
        return unknown_total(w, t, v);
    const Formula *had =
        v->key ? sym_has(s, v->second, v->key) : f_less(f, v->at, sym_length(s, v->second));
    const Formula *has = v->key ? v->present : f_bool(f, true);
    const SVal *old = !v->first ? NULL
                      : v->key  ? sym_entry(s, v->second, v->key)
                                : sym_element(s, v->second, v->at);
    const Formula *less = f_is_false(had) ? sum : part_of(w, t, v->key, old);
    const Formula *more = f_is_false(has) ? sum : part_of(w, t, v->key, v->first);
    sum = total_of(w, t, v->second);
    return f_add(f, f_sub(f, sum, f_ite(f, had, less, number(w, 0))),
                 f_ite(f, has, more, number(w, 0)));
}

/* Notes that the parts of the keys that were looked for do not exceed their sum. */
static bool note_parts(SymExec *w, WSum *sum)
{
    enum { MOST_KEYS = 10 };
    SVals *s = &w->syms;
    Formulas *f = s->f;
    const SKeys *known = sym_is_map(sum->map->type) ? sym_keys(s, sum->map) : NULL;
    if (!known || sum->keys == known->keys.len || sum->keys == MOST_KEYS)
        return false;
    const SVal *key = known->keys.data[sum->keys];
    const Formula *counts = sym_has(s, sum->map, key);
    for (uint32_t i = 0; i < sum->keys; i++)
        counts = f_and(f, counts, f_not(f, sym_equal(s, known->keys.data[i], key)));
    sum->keys++;
    const SVal *item = sum->map->type->kind == HT_MAP ? sym_entry(s, sum->map, key) : NULL;
    const Formula *part = part_of(w, sum->total, key, item);
    sum->parts = f_add(f, sum->parts, f_ite(f, counts, part, number(w, 0)));
    f_add_lemma(f, sum->sum, f_le(f, sum->parts, sum->sum));
    return true;
}

void symex_note_sums(SymExec *w)
{
    enum { MOST_NOTES = 400 };
    bool more = true;
    for (uint32_t n = 0; more && n < MOST_NOTES;) {
        more = false;
        for (uint32_t i = 0; i < w->sums.len && n < MOST_NOTES; i++)
            while (n++ < MOST_NOTES && note_parts(w, w->sums.data[i]))
                more = true;
    }
}

/* ---- loops --------------------------------------------------------------------------------- */

typedef struct Changes {
    HBlock *body;
    HExpr **alias_of;
    const HLocal *all[MOST_VARIABLES];
    uint32_t n;
    bool others; /* the body changes something else, too */
} Changes;

static void add_change(void *user, HExpr **at)
{
    Changes *c = user;
    HPath way;
    hir_path(&way, *at, c->alias_of);
    const HLocal *l = way.root;
    bool plain = l && (way.n == 0 || (is_wrapped(l->type) && way.n == 1)) && !l->type->has_heap &&
                 l->kind == HL_VAR;
    for (uint32_t i = 0; i < c->n; i++)
        if (c->all[i] == l)
            return;
    if (plain && c->n < MOST_VARIABLES)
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

/* How a loop ends early: with constants in the variables, or with a constant result. */
typedef struct End {
    bool is_plain, returns;
    const SVal *result;
    const SVal *values[MOST_VARIABLES];
} End;

static bool is_constant(const SVal *v)
{
    return v && v->value &&
           (f_is_true(v->value) || f_is_false(v->value) || f_is_constant(v->value)) && !v->n;
}

static End end_of(const SymExec *w, const Round *r, const Activation *frame, const Changes *c)
{
    uint32_t jumps = w->jumps.len - r->jumps;
    End e = {.is_plain = jumps + frame->returns.len <= 1, .returns = frame->returns.len > 0};
    if (e.is_plain && e.returns) {
        e.result = frame->results.data[0];
        e.is_plain = is_constant(e.result);
    }
    for (uint32_t i = 0; jumps && e.is_plain && i < c->n; i++) {
        e.values[i] = w->jumps.data[r->jumps].slots.data[frame->first + c->all[i]->index].value;
        e.is_plain = is_constant(e.values[i]);
    }
    return e;
}

/* Whether variables that do not only grow are the same before the next round. */
static bool is_steady(const Round *r, const WTotal *t, const Changes *c)
{
    for (uint32_t i = 0; i < c->n && !f_is_false(r->next.when); i++) {
        uint32_t at = t->frame.first + c->all[i]->index;
        if (!only_grows(c->body, c->all[i]) && r->next.data[at].value != t->before.data[at].value)
            return false;
    }
    return true;
}

/* Describes the total that a loop computes in a variable, or with `of` NULL whether it ends early.
   Returns NULL if the parts depend on more than the element. What the loop changes is unknown in
   `any`, through unknown numbers from `mark` on. `end` may be NULL. */
static WTotal *find_total(SymExec *w, HStmt *s, const Slots *any, uint32_t mark, const HLocal *of,
                          const Changes *c, End *end)
{
    Formulas *f = formulas(w);
    WTotal *t = ARENA_NEW(w->syms.arena, WTotal);
    uint32_t depth = 0;
    for (const SBound *b = w->syms.bound; b; b = b->outer)
        depth++;
    *t = (WTotal){.loop = s, .frame = *w->frame, .before = *any, .of = of};
    for (uint32_t i = 0; i < c->n; i++)
        if (only_grows(c->body, c->all[i]))
            t->grown[t->ngrown++] = c->all[i];
    t->list = symex_place(w, list_of(s));
    const SVal *list = place_read(w, &t->list);
    HType *elem = list->type->elem;
    const char *each = arena_printf(w->syms.arena, "$each%u %s", (unsigned)depth, list->type->name);
    const char *name = arena_printf(w->syms.arena, "%s key", each);
    const SVal *key = !sym_is_map(list->type)
                          ? NULL
                          : sym_new(&w->syms, sym_key_type(list->type), name, NULL, 0, list->valid);
    const SVal *item =
        list->type->kind == HT_SET ? NULL : sym_new(&w->syms, elem, each, NULL, 0, list->valid);
    Activation frame;
    const Kept k = keep(w);
    bool lost = w->lost;
    w->lost = false;
    const Round r = one_round(w, t, &frame, key, item);
    const Formula *part = r.ends, *next = f_apart(f, r.next.when, r.given);
    if (of)
        part = f_is_false(r.next.when) ? number(w, 0)
                                       : number_of(w, r.next.data[frame.first + of->index].value);
    const Formula *traps = f_and(f, r.given, f_and(f, f_not(f, next), f_not(f, r.ends)));
    Model m = {.arena = w->syms.arena};
    bool good = !w->lost && !w->exhausted && f_is_older(f, part, mark) &&
                (f_is_false(traps) || solve(f, traps, FEW_STEPS, &m) == RESULT_UNSAT);
    if (good && end) {
        *end = end_of(w, &r, &frame, c);
        good = end->is_plain && is_steady(&r, t, c);
    }
    w->lost = lost;
    restore(w, &k);
    t->most = of ? part->high : 1;
    t->is_nothing = f_is_false(part) || (f_is_constant(part) && part->constant == 0);
    t->name = arena_printf(w->syms.arena, "total %c%u", of ? 'n' : 't', (unsigned)part->id);
    return good ? t : NULL;
}

/* The number in a variable after the loop: it was `start` before. */
static const Formula *grown(SymExec *w, const WTotal *t, const SVal *start)
{
    const Formula *sum = total_of(w, t, place_read(w, &t->list));
    return f_add(formulas(w), number_of(w, start), sum);
}

static const SVal *local_value(const SymExec *w, const HLocal *l)
{
    return w->now.data[w->frame->first + l->index].value;
}

/* Sets a variable after the loop. The program has trapped if the number does not fit. */
static void set_grown(SymExec *w, const HLocal *l, const Formula *sum)
{
    Wide low, high;
    type_limits(l->type->kind == HT_RECORD ? l->type->fields.data[0].type : l->type, &low, &high);
    symex_assume(w, f_le(formulas(w), sum, number(w, high)));
    symex_set_local(w, l, with_number(w, l->type, sum));
}

static void set_ended(SymExec *w, const Changes *c, const End *end, const Formula *ends)
{
    Slots next = slots_copy(w, &w->now);
    next.when = f_and(formulas(w), w->now.when, f_not(formulas(w), ends));
    symex_assume(w, ends);
    for (uint32_t i = 0; !end->returns && i < c->n; i++)
        symex_set_local(w, c->all[i], end->values[i]);
    if (end->returns && symex_is_followed(w)) {
        vec_push(w->syms.arena, &w->frame->returns, slots_copy(w, &w->now));
        vec_push(w->syms.arena, &w->frame->results, end->result);
        symex_stop(w);
    }
    w->now = slots_join(w, &next, &w->now);
}

/* What the body changes, apart from variables that it declares. */
static Changes changes_of(SymExec *w, HStmt *s)
{
    Changes c = {.body = &s->range.body, .alias_of = hir_aliases(w->program, w->frame->fn)};
    hir_block_changes(&s->range.body, add_change, &c);
    uint32_t n = 0;
    for (uint32_t i = 0; i < c.n; i++)
        if (local_value(w, c.all[i]))
            c.all[n++] = c.all[i];
    c.n = n;
    return c;
}

bool symex_sum_up(SymExec *w, HStmt *s)
{
    if (!list_of(s))
        return false;
    const Changes c = changes_of(w, s);
    uint32_t mark = f_unknowns(formulas(w));
    Slots any = slots_copy(w, &w->now);
    for (uint32_t i = 0; i < c.n; i++)
        any.data[w->frame->first + c.all[i]->index].value =
            sym_any(&w->syms, c.all[i]->type, "after a loop");
    End end;
    WTotal *ends = c.others ? NULL : find_total(w, s, &any, mark, NULL, &c, &end);
    if (!ends)
        return false;
    const Formula *early = total_of(w, ends, place_read(w, &ends->list)), *sums[MOST_VARIABLES];
    for (uint32_t i = 0; i < c.n; i++) {
        bool grows = only_grows(c.body, c.all[i]);
        WTotal *t = NULL;
        if (grows && ends->is_nothing)
            t = find_total(w, s, &any, mark, c.all[i], &c, NULL);
        if (grows && !t)
            return false;
        sums[i] = t ? grown(w, t, local_value(w, c.all[i])) : NULL;
    }
    for (uint32_t i = 0; i < c.n; i++)
        if (sums[i])
            set_grown(w, c.all[i], sums[i]);
    if (!ends->is_nothing)
        set_ended(w, &c, &end, f_less(formulas(w), number(w, 0), early));
    return true;
}

/* ---- loops that are followed --------------------------------------------------------------- */

void symex_find_sums(SymExec *w, HStmt *s, const Slots *any, uint32_t mark, WGrown *found)
{
    if (!list_of(s))
        return;
    const Changes c = changes_of(w, s);
    for (uint32_t i = 0; i < c.n && found->n < MOST_GROWN; i++) {
        if (!only_grows(c.body, c.all[i]))
            continue;
        WTotal *t = find_total(w, s, any, mark, c.all[i], &c, NULL);
        if (!t)
            continue;
        found->total[found->n] = t;
        found->start[found->n] = local_value(w, c.all[i]);
        found->sum[found->n++] = grown(w, t, local_value(w, c.all[i]));
    }
}

void symex_in_sums(SymExec *w, const WGrown *g, const Formula *index)
{
    Formulas *f = formulas(w);
    for (uint32_t i = 0; i < g->n; i++) {
        const WTotal *t = g->total[i];
        const SVal *list = place_read(w, &t->list);
        bool map = sym_is_map(list->type);
        const SVal *key = map ? sym_key_at(&w->syms, list, index) : NULL;
        const SVal *item = !map                         ? sym_element(&w->syms, list, index)
                           : list->type->kind == HT_MAP ? sym_entry(&w->syms, list, key)
                                                        : NULL;
        const Formula *now = number_of(w, local_value(w, t->of));
        const Formula *part = part_of(w, t, key, item);
        symex_assume(w, f_le(f, number_of(w, g->start[i]), now));
        symex_assume(w, f_le(f, f_add(f, now, part), g->sum[i]));
    }
}

void symex_after_sums(SymExec *w, const WGrown *g)
{
    for (uint32_t i = 0; i < g->n; i++) {
        const SVal *now = local_value(w, g->total[i]->of);
        symex_assume(w, f_equal(formulas(w), number_of(w, now), g->sum[i]));
        set_grown(w, g->total[i]->of, g->sum[i]);
    }
}
