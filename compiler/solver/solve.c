#include "solver/solve.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* A number or fact that conditions are about. */
typedef struct Column {
    const Formula *of;
    const Formula *known;
    FormulaVec defined; /* conditions that follow from how the number is computed */
} Column;

typedef struct Problem {
    Formulas *f;
    Arena *arena;
    VEC(Column) columns;
    Map column_of; /* Formula.id + 1 -> column + 1 */
    Map rows;      /* Formula.id + 1 of a comparison -> its Row */
    Map seen;      /* Formula.id + 1 of what was collected */
    uint64_t steps;
    Model *model;
    const Formula *goal;
} Problem;

/* What is assumed on one way through the disjunctions. */
typedef struct Node {
    Wide *low, *high; /* by column */
    bool *active;     /* by column: whether what defines it has been assumed */
    VEC(const Row *) rows;
    FormulaVec open; /* disjunctions that are not decided */
    bool checked;    /* the rows were found possible, and none was added since */
    bool failed;
} Node;

/* ---- columns ------------------------------------------------------------------------------- */

static void collect(Problem *p, const Formula *a);

static void define(Formulas *f, FormulaVec *to, const Formula *what)
{
    if (!f_is_true(what))
        vec_push(formulas_arena(f), to, what);
}

static bool is_small(Wide a)
{
    const Wide most = (Wide)1 << 62;
    return a > -most && a < most;
}

/* (x - a)(y - b) has a known sign if a and b are limits of x and y. */
static void define_product(Formulas *f, FormulaVec *to, const Formula *z)
{
    const Formula *x = z->parts[0], *y = z->parts[1];
    for (int i = 0; i < 4; i++) {
        Wide a = i & 1 ? x->high : x->low, b = i & 2 ? y->high : y->low;
        if (!is_small(a) || !is_small(b))
            continue;
        const Formula *flat =
            f_sub(f, f_add(f, f_scale(f, y, a), f_scale(f, x, b)), f_number(f, a * b));
        bool positive = i == 0 || i == 3;
        define(f, to, positive ? f_le(f, flat, z) : f_le(f, z, flat));
    }
}

static void define_quotient(Formulas *f, FormulaVec *to, const Formula *q)
{
    const Formula *a = q->parts[0], *b = q->parts[1], *zero = f_number(f, 0);
    const Formula *div = f_div(f, a, b), *rem = f_rem(f, a, b);
    if (f_is_constant(b)) {
        define(f, to, f_equal(f, a, f_add(f, f_scale(f, div, b->constant), rem)));
        if (a->low < 0)
            define(f, to,
                   f_or(f, f_and(f, f_le(f, zero, a), f_le(f, zero, rem)),
                        f_and(f, f_less(f, a, zero), f_le(f, rem, zero))));
        return;
    }
    if (a->low < 0 || b->low < 0)
        return;
    define(f, to, f_le(f, q, a));
    if (q->kind == F_REM)
        define(f, to, f_or(f, f_le(f, b, zero), f_less(f, rem, b)));
}

static void define_column(Problem *p, Column *c)
{
    const Formula *a = c->of;
    Formulas *f = p->f;
    bool is_new;
    c->known = f_lemmas(f, a);
    if (a->kind != F_ITE && a->kind != F_MUL && a->kind != F_DIV && a->kind != F_REM)
        return;
    FormulaVec *all = f_definition(f, a, &is_new);
    if (is_new && a->kind == F_ITE) {
        const Formula *yes = f_equal(f, a, a->parts[1]), *no = f_equal(f, a, a->parts[2]);
        define(f, all, f_or(f, f_and(f, a->parts[0], yes), f_and(f, f_not(f, a->parts[0]), no)));
    } else if (is_new && a->kind == F_MUL) {
        define_product(f, all, a);
    } else if (is_new) {
        define_quotient(f, all, a);
    }
    c->defined = *all;
}

static uint32_t column(const Problem *p, const Formula *a)
{
    uint32_t c = (uint32_t)(uintptr_t)map_get(&p->column_of, a->id + 1);
    assert(c > 0);
    return c - 1;
}

static void add_column(Problem *p, const Formula *a)
{
    if (map_get(&p->column_of, a->id + 1))
        return;
    uint32_t at = p->columns.len;
    map_put(p->arena, &p->column_of, a->id + 1, (void *)(uintptr_t)(at + 1));
    vec_push(p->arena, &p->columns, ((Column){.of = a}));
    Column made = {.of = a};
    define_column(p, &made);
    p->columns.data[at] = made;
    collect(p, made.known);
    for (uint32_t i = 0; i < made.defined.len; i++)
        collect(p, made.defined.data[i]);
}

/* Finds the columns of everything that may be assumed, including negations. */
static void collect(Problem *p, const Formula *a)
{
    if (map_get(&p->seen, a->id + 1))
        return;
    map_put(p->arena, &p->seen, a->id + 1, p);
    switch (a->kind) {
    case F_TRUE:
    case F_FALSE: return;
    case F_SUM: break;
    case F_BOOL_VAR: add_column(p, a); return;
    case F_SYMBOL:
    case F_MUL:
    case F_DIV:
    case F_REM:
    case F_ITE: add_column(p, a); break;
    case F_AND:
    case F_OR:
    case F_NOT:
    case F_LE_ZERO:
    case F_EQ_ZERO: break;
    }
    if (a->kind == F_SYMBOL)
        return;
    for (uint32_t i = 0; i < a->n; i++)
        collect(p, a->parts[i]);
}

/* ---- conditions ---------------------------------------------------------------------------- */

static const Row *row_of(Problem *p, const Formula *a)
{
    Row *r = map_get(&p->rows, a->id + 1);
    if (r)
        return r;
    const Formula *s = a->kind == F_NOT ? a->parts[0]->parts[0] : a->parts[0];
    bool is_sum = s->kind == F_SUM;
    uint32_t n = is_sum ? s->n : 1;
    uint32_t *columns = ARENA_ARRAY(p->arena, uint32_t, n);
    Wide *factors = ARENA_ARRAY(p->arena, Wide, n);
    for (uint32_t i = 0; i < n; i++) {
        columns[i] = column(p, is_sum ? s->parts[i] : s);
        factors[i] = is_sum ? s->factors[i] : 1;
    }
    r = ARENA_NEW(p->arena, Row);
    *r = (Row){a->kind == F_LE_ZERO   ? ROW_AT_MOST
               : a->kind == F_EQ_ZERO ? ROW_ZERO
                                      : ROW_NOT_ZERO,
               n, columns, factors, is_sum ? s->constant : 0};
    map_put(p->arena, &p->rows, a->id + 1, r);
    return r;
}

/* The least and greatest sum within the limits of the node. */
static void row_limits(const Node *n, const Row *r, Wide *low, Wide *high)
{
    *low = *high = r->constant;
    for (uint32_t i = 0; i < r->n; i++) {
        Wide a = r->factors[i], from = n->low[r->columns[i]], to = n->high[r->columns[i]], part;
        if (a < 0) {
            Wide other = from;
            from = to;
            to = other;
        }
        if (*low != WIDE_MIN &&
            (!wide_is_finite(from) || !wide_mul(a, from, &part) || !wide_add(*low, part, low)))
            *low = WIDE_MIN;
        if (*high != WIDE_MAX &&
            (!wide_is_finite(to) || !wide_mul(a, to, &part) || !wide_add(*high, part, high)))
            *high = WIDE_MAX;
    }
}

typedef enum Known { KNOWN_NO, KNOWN_YES, NOT_KNOWN } Known;

static Known comparison_known(const Node *n, const Row *r)
{
    Wide low, high;
    row_limits(n, r, &low, &high);
    if (r->kind == ROW_AT_MOST)
        return high <= 0 ? KNOWN_YES : low > 0 ? KNOWN_NO : NOT_KNOWN;
    bool apart = low > 0 || high < 0, equal = low == 0 && high == 0;
    if (!apart && !equal)
        return NOT_KNOWN;
    return apart == (r->kind == ROW_NOT_ZERO) ? KNOWN_YES : KNOWN_NO;
}

/* Whether a formula is decided by the limits; looks at no more than *left parts of it. */
static Known known(Problem *p, const Node *n, const Formula *a, uint32_t *left)
{
    if (*left == 0)
        return NOT_KNOWN;
    --*left;
    const Formula *fact = a->kind == F_NOT ? a->parts[0] : a;
    if (f_is_true(a) || f_is_false(a))
        return f_is_true(a) ? KNOWN_YES : KNOWN_NO;
    if (a->kind == F_AND || a->kind == F_OR) {
        Known stop = a->kind == F_AND ? KNOWN_NO : KNOWN_YES;
        Known last = known(p, n, a->parts[1], left);
        if (last == stop)
            return stop;
        Known first = known(p, n, a->parts[0], left);
        return first == stop ? stop : first == NOT_KNOWN ? first : last;
    }
    if (fact->kind != F_BOOL_VAR)
        return comparison_known(n, row_of(p, a));
    uint32_t c = column(p, fact);
    if (n->low[c] != n->high[c])
        return NOT_KNOWN;
    return (n->low[c] == 1) == (fact == a) ? KNOWN_YES : KNOWN_NO;
}

static void assume(Problem *p, Node *n, const Formula *a);

static void activate(Problem *p, Node *n, uint32_t c)
{
    if (n->active[c])
        return;
    n->active[c] = true;
    assume(p, n, p->columns.data[c].known);
    for (uint32_t i = 0; i < p->columns.data[c].defined.len; i++)
        assume(p, n, p->columns.data[c].defined.data[i]);
}

static void limit(Node *n, uint32_t c, Wide low, Wide high)
{
    if (low > n->low[c])
        n->low[c] = low;
    if (high < n->high[c])
        n->high[c] = high;
    n->failed = n->failed || n->low[c] > n->high[c];
}

static void assume(Problem *p, Node *n, const Formula *a)
{
    const Formula *fact = a->kind == F_NOT ? a->parts[0] : a;
    if (n->failed || f_is_true(a))
        return;
    if (f_is_false(a)) {
        n->failed = true;
    } else if (a->kind == F_AND) {
        assume(p, n, a->parts[0]);
        assume(p, n, a->parts[1]);
    } else if (a->kind == F_OR) {
        vec_push(p->arena, &n->open, a);
    } else if (fact->kind == F_BOOL_VAR) {
        Wide v = fact == a;
        uint32_t c = column(p, fact);
        limit(n, c, v, v);
        activate(p, n, c);
    } else {
        const Row *r = row_of(p, a);
        vec_push(p->arena, &n->rows, r);
        n->checked = false;
        for (uint32_t i = 0; i < r->n && !n->failed; i++)
            activate(p, n, r->columns[i]);
    }
}

/* ---- limits -------------------------------------------------------------------------------- */

/* Limits the i-th column of a sum that must be at most 0. `least` is the least sum of the row. */
static bool tighten(Node *n, const Row *r, uint32_t i, int side, Wide least)
{
    uint32_t c = r->columns[i];
    Wide a = side * r->factors[i], own = a > 0 ? n->low[c] : n->high[c], rest;
    if (!wide_is_finite(own) || !wide_mul(a, own, &own) || !wide_add(least, -own, &rest))
        return false;
    /* a · x <= -rest */
    Wide old_low = n->low[c], old_high = n->high[c];
    if (a > 0)
        limit(n, c, WIDE_MIN, wide_floor_div(-rest, a));
    else
        limit(n, c, wide_ceil_div(rest, -a), WIDE_MAX);
    return n->low[c] != old_low || n->high[c] != old_high;
}

static bool propagate_side(Node *n, const Row *r, int side)
{
    Wide low, high;
    bool changed = false;
    row_limits(n, r, &low, &high);
    Wide least = side > 0 ? low : high == WIDE_MAX ? WIDE_MIN : -high;
    if (least == WIDE_MIN)
        return false;
    if (least > 0) {
        n->failed = true;
        return false;
    }
    for (uint32_t i = 0; i < r->n && !n->failed; i++)
        changed = tighten(n, r, i, side, least) || changed;
    return changed;
}

static bool propagate_unequal(Node *n, const Row *r)
{
    if (comparison_known(n, r) == KNOWN_NO)
        n->failed = true;
    if (r->n != 1 || n->failed || (r->factors[0] != 1 && r->factors[0] != -1))
        return false;
    uint32_t c = r->columns[0];
    Wide without = -r->constant * r->factors[0];
    bool low = n->low[c] == without, high = n->high[c] == without;
    limit(n, c, low ? without + 1 : WIDE_MIN, high ? without - 1 : WIDE_MAX);
    return low || high;
}

static bool propagate_row(Node *n, const Row *r)
{
    if (r->kind == ROW_NOT_ZERO)
        return propagate_unequal(n, r);
    bool changed = propagate_side(n, r, 1);
    if (r->kind == ROW_ZERO && !n->failed)
        changed = propagate_side(n, r, -1) || changed;
    return changed;
}

/* The limits of a number within those of the node. */
static void number_limits(const Problem *p, const Node *n, const Formula *a, Formula *out)
{
    *out = *a;
    if (a->kind == F_SUM) {
        out->low = out->high = a->constant;
        for (uint32_t i = 0; i < a->n; i++) {
            uint32_t c = column(p, a->parts[i]);
            const Row one = {ROW_ZERO, 1, &c, &a->factors[i], 0};
            Wide low, high;
            row_limits(n, &one, &low, &high);
            if (low == WIDE_MIN || out->low == WIDE_MIN || !wide_add(out->low, low, &out->low))
                out->low = WIDE_MIN;
            if (high == WIDE_MAX || out->high == WIDE_MAX || !wide_add(out->high, high, &out->high))
                out->high = WIDE_MAX;
        }
    } else {
        uint32_t c = column(p, a);
        out->low = n->low[c];
        out->high = n->high[c];
    }
}

/* Products and quotients of numbers that are not negative grow with the first operand. */
static bool propagate_operation(const Problem *p, Node *n, uint32_t c)
{
    const Formula *of = p->columns.data[c].of;
    if (!n->active[c] || (of->kind != F_MUL && of->kind != F_DIV))
        return false;
    Formula a, b;
    number_limits(p, n, of->parts[0], &a);
    number_limits(p, n, of->parts[1], &b);
    if (a.low < 0 || b.low < 0 || a.low > a.high || b.low > b.high)
        return false;
    Wide low = 0, high = WIDE_MAX, old_low = n->low[c], old_high = n->high[c];
    if (of->kind == F_MUL) {
        if (!wide_mul(a.low, b.low, &low))
            low = 0;
        if (a.high == WIDE_MAX || b.high == WIDE_MAX || !wide_mul(a.high, b.high, &high))
            high = WIDE_MAX;
    } else {
        low = b.high != WIDE_MAX && b.low > 0 ? a.low / b.high : 0;
        high = a.high == WIDE_MAX ? WIDE_MAX : a.high / (b.low > 0 ? b.low : 1);
    }
    limit(n, c, low, high);
    return n->low[c] != old_low || n->high[c] != old_high;
}

enum { MOST_SWEEPS = 12, MOST_LOOKED_AT = 64 };

static bool propagate_limits(Problem *p, Node *n)
{
    bool changed = false;
    f_add_work(p->f, n->rows.len + p->columns.len / 8);
    for (uint32_t i = 0; i < n->rows.len && !n->failed; i++)
        changed = propagate_row(n, n->rows.data[i]) || changed;
    for (uint32_t c = 0; c < p->columns.len && !n->failed; c++)
        changed = propagate_operation(p, n, c) || changed;
    return changed;
}

/* Drops disjunctions that hold, and assumes the only side that can hold. */
static bool propagate_open(Problem *p, Node *n)
{
    bool changed = false;
    uint32_t kept = 0, before = n->open.len;
    for (uint32_t i = 0; i < before && !n->failed; i++) {
        const Formula *a = n->open.data[i];
        uint32_t left = MOST_LOOKED_AT, right = MOST_LOOKED_AT;
        Known x = known(p, n, a->parts[0], &left), y = known(p, n, a->parts[1], &right);
        if (x == KNOWN_YES || y == KNOWN_YES)
            continue;
        if (x == KNOWN_NO || y == KNOWN_NO) {
            assume(p, n, x == KNOWN_NO ? a->parts[1] : a->parts[0]);
            changed = true;
            continue;
        }
        n->open.data[kept++] = a;
    }
    for (uint32_t i = before; i < n->open.len && !n->failed; i++)
        n->open.data[kept++] = n->open.data[i];
    n->open.len = kept;
    return changed;
}

static void propagate(Problem *p, Node *n)
{
    bool changed = true;
    while (changed && !n->failed) {
        for (int i = 0; i < MOST_SWEEPS && !n->failed && propagate_limits(p, n); i++)
            ;
        changed = !n->failed && propagate_open(p, n);
    }
}

/* ---- search -------------------------------------------------------------------------------- */

static Linear linear_of(Problem *p, const Node *n)
{
    return (Linear){.rows = n->rows.data,
                    .nrows = n->rows.len,
                    .ncolumns = p->columns.len,
                    .low = n->low,
                    .high = n->high,
                    .steps = &p->steps};
}

static Node copy_node(Problem *p, const Node *n)
{
    Node c = *n;
    uint32_t columns = p->columns.len;
    c.low = ARENA_ARRAY(p->arena, Wide, columns);
    c.high = ARENA_ARRAY(p->arena, Wide, columns);
    c.active = ARENA_ARRAY(p->arena, bool, columns);
    memcpy(c.low, n->low, columns * sizeof *c.low);
    memcpy(c.high, n->high, columns * sizeof *c.high);
    memcpy(c.active, n->active, columns * sizeof *c.active);
    memset(&c.rows, 0, sizeof c.rows);
    memset(&c.open, 0, sizeof c.open);
    for (uint32_t i = 0; i < n->rows.len; i++)
        vec_push(p->arena, &c.rows, n->rows.data[i]);
    for (uint32_t i = 0; i < n->open.len; i++)
        vec_push(p->arena, &c.open, n->open.data[i]);
    return c;
}

/* Finds whole numbers, and computes the goal with them. The goal may still be false, because
   products are only limited. */
static SatResult finish(Problem *p, const Node *n)
{
    Linear l = linear_of(p, n);
    Wide *values = ARENA_ARRAY(p->arena, Wide, p->columns.len);
    SatResult a = linear_solve(&l, values);
    if (a != RESULT_SAT)
        return a;
    Model found = {.arena = p->model->arena};
    for (uint32_t c = 0; c < p->columns.len; c++) {
        const Formula *of = p->columns.data[c].of;
        if (of->kind == F_SYMBOL || of->kind == F_BOOL_VAR)
            model_set(&found, of, values[c]);
    }
    Wide holds;
    if (!model_value(&found, p->goal, &holds) || !holds)
        return RESULT_UNKNOWN;
    *p->model = found;
    return RESULT_SAT;
}

/* Returns a disjunction with few parts, so that a split decides much. */
static uint32_t best_open(const Node *n)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < n->open.len; i++) {
        const Formula *a = n->open.data[i], *b = n->open.data[best];
        bool a_small = a->parts[0]->kind > F_OR && a->parts[1]->kind > F_OR;
        bool b_small = b->parts[0]->kind > F_OR && b->parts[1]->kind > F_OR;
        if (a_small && !b_small)
            best = i;
    }
    return best;
}

static SatResult search(Problem *p, Node *n)
{
    uint64_t cost = 1 + n->rows.len + n->open.len + p->columns.len / 8;
    if (p->steps < cost)
        return RESULT_UNKNOWN;
    p->steps -= cost;
    propagate(p, n);
    if (n->failed)
        return RESULT_UNSAT;
    if (n->open.len == 0)
        return finish(p, n);
    if (!n->checked) {
        Linear l = linear_of(p, n);
        if (linear_relaxation_feasible(&l) == RESULT_UNSAT)
            return RESULT_UNSAT;
        n->checked = true;
    }
    uint32_t at = best_open(n);
    const Formula *split = n->open.data[at];
    n->open.data[at] = n->open.data[--n->open.len];
    Node one = copy_node(p, n);
    assume(p, &one, split->parts[0]);
    SatResult first = one.failed ? RESULT_UNSAT : search(p, &one);
    if (first == RESULT_SAT)
        return first;
    const Formula *not_first = f_not(p->f, split->parts[0]);
    if (not_first->kind > F_OR) /* without a further split */
        assume(p, n, not_first);
    assume(p, n, split->parts[1]);
    SatResult second = n->failed ? RESULT_UNSAT : search(p, n);
    return second == RESULT_UNSAT ? first : second;
}

/* ---- functions ----------------------------------------------------------------------------- */

static bool is_same_function(const Formula *a, const Formula *b)
{
    return a->kind == b->kind && a->n == b->n && a->n && strcmp(a->name, b->name) == 0;
}

/* If a and b are the same function of equal numbers, but the model gives them different results,
   returns the condition that forbids this, otherwise NULL. */
static const Formula *difference(Formulas *f, const Model *m, const Formula *a, const Formula *b)
{
    const Formula *all = f_bool(f, true);
    Wide x, y;
    if (!model_value(m, a, &x) || !model_value(m, b, &y) || x == y)
        return NULL;
    for (uint32_t i = 0; i < a->n; i++) {
        if (!model_value(m, a->parts[i], &x) || !model_value(m, b->parts[i], &y) || x != y)
            return NULL;
        all = f_and(f, all, f_equal(f, a->parts[i], b->parts[i]));
    }
    return f_or(f, f_not(f, all), a->kind == F_BOOL_VAR ? f_iff(f, a, b) : f_equal(f, a, b));
}

static const Formula *broken_function(const Problem *p)
{
    const Formula *all = f_bool(p->f, true);
    for (uint32_t i = 0; i < p->columns.len; i++) {
        const Formula *a = p->columns.data[i].of;
        for (uint32_t k = i + 1; a->n && a->name && k < p->columns.len; k++) {
            const Formula *b = p->columns.data[k].of, *rule = NULL;
            if (is_same_function(a, b))
                rule = difference(p->f, p->model, a, b);
            all = rule ? f_and(p->f, all, rule) : all;
        }
    }
    return f_is_true(all) ? NULL : all;
}

static SatResult solve_once(Formulas *f, const Formula *goal, uint64_t *steps, Model *m,
                            const Formula **rule)
{
    Problem p = {
        .f = f, .arena = arena_new(0, NULL, NULL), .steps = *steps, .model = m, .goal = goal};
    collect(&p, goal);
    uint32_t n = p.columns.len;
    Node root = {.low = ARENA_ARRAY(p.arena, Wide, n),
                 .high = ARENA_ARRAY(p.arena, Wide, n),
                 .active = ARENA_ARRAY(p.arena, bool, n)};
    for (uint32_t c = 0; c < n; c++) {
        const Formula *of = p.columns.data[c].of;
        root.low[c] = of->kind == F_BOOL_VAR ? 0 : of->low;
        root.high[c] = of->kind == F_BOOL_VAR ? 1 : of->high;
    }
    assume(&p, &root, goal);
    SatResult a = root.failed ? RESULT_UNSAT : search(&p, &root);
    *rule = a == RESULT_SAT ? broken_function(&p) : NULL;
    f_add_work(f, *steps - p.steps);
    *steps = p.steps;
    arena_free(p.arena);
    return a;
}

/* That a function gives equal results for equal numbers is assumed only where a model breaks it. */
SatResult solve(Formulas *f, const Formula *goal, uint64_t steps, Model *m)
{
    enum { MOST_RULES = 20 };
    const Formula *rule;
    for (int i = 0; i < MOST_RULES; i++) {
        if (f_is_true(goal) || f_is_false(goal))
            return f_is_true(goal) ? RESULT_SAT : RESULT_UNSAT;
        SatResult a = solve_once(f, goal, &steps, m, &rule);
        if (!rule)
            return a;
        goal = f_and(f, goal, rule);
    }
    return RESULT_UNKNOWN;
}
