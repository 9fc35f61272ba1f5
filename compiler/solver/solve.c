#include "solver/solve.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* A variable of the linear problem: an integer or Boolean variable, or a nonlinear term. */
typedef struct Column {
    const Formula *of;
    const Formula *lemmas;
    FormulaVec defined; /* constraints that relate the term to its operands */
} Column;

typedef enum Ternary { TERNARY_FALSE, TERNARY_TRUE, TERNARY_UNKNOWN } Ternary;

typedef struct Problem {
    Formulas *f;
    Arena *arena;
    VEC(Column) columns;
    VEC(uint32_t) operations; /* the columns of products and quotients */
    uint64_t id;              /* see FormulaScratch */
    uint64_t epoch;           /* incremented before `evaluate` is called with different bounds */
    uint64_t steps;
    uint32_t visits; /* subformula visits that are not yet charged to `steps` */
    Wide *guess;     /* per column: scratch space for a solution of the rational relaxation */
    Model *model;
    const Formula *query;
} Problem;

/* A node of the search tree: everything that is assumed on one branch. */
typedef struct Node {
    Wide *low, *high; /* current bounds of each column */
    bool *active;     /* per column: whether its lemmas and definition are assumed */
    VEC(const Row *) rows;
    FormulaVec open; /* disjunctions that are still undecided */
    bool conflict;
    /* A sweep skips a row if the previous one has seen it, and its bounds have not changed since.
     */
    uint32_t sweep, swept_rows;
    uint32_t *narrowed_in; /* per column: the sweep in or after which its bounds last changed */
    struct Node *child;    /* its memory is reused for each branch */
} Node;

/* ---- columns ------------------------------------------------------------------------------- */

static void collect(Problem *p, const Formula *a);

static FormulaScratch *scratch_of(const Problem *p, const Formula *a)
{
    if (a->scratch->problem != p->id)
        *a->scratch = (FormulaScratch){.problem = p->id};
    return a->scratch;
}

static void define(Formulas *f, FormulaVec *to, const Formula *what)
{
    if (!f_is_true(what))
        vec_push(formulas_arena(f), to, what);
}

static bool is_small(Wide a)
{
    const Wide max = (Wide)1 << 62;
    return a > -max && a < max;
}

/* Adds the McCormick envelope, a linear approximation of the product z = x * y. For any bound `a`
   on x and any bound `b` on y, the sign of (x - a)(y - b) is known. Expanding that product gives a
   linear bound on z. */
static void define_product(Formulas *f, FormulaVec *to, const Formula *z)
{
    const Formula *x = z->operands[0], *y = z->operands[1];
    for (int i = 0; i < 4; i++) {
        Wide a = i & 1 ? x->high : x->low, b = i & 2 ? y->high : y->low;
        if (!is_small(a) || !is_small(b))
            continue;
        const Formula *plane =
            f_sub(f, f_add(f, f_scale(f, y, a), f_scale(f, x, b)), f_number(f, a * b));
        bool positive = i == 0 || i == 3;
        define(f, to, positive ? f_le(f, plane, z) : f_le(f, z, plane));
    }
}

static void define_quotient(Formulas *f, FormulaVec *to, const Formula *q)
{
    const Formula *a = q->operands[0], *b = q->operands[1], *zero = f_number(f, 0);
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
    c->lemmas = f_lemmas(f, a);
    if (a->kind != F_ITE && a->kind != F_MUL && a->kind != F_DIV && a->kind != F_REM)
        return;
    FormulaVec *all = f_definition(f, a, &is_new);
    if (is_new && a->kind == F_ITE) {
        const Formula *yes = f_equal(f, a, a->operands[1]), *no = f_equal(f, a, a->operands[2]);
        define(f, all,
               f_or(f, f_and(f, a->operands[0], yes), f_and(f, f_not(f, a->operands[0]), no)));
    } else if (is_new && a->kind == F_MUL) {
        define_product(f, all, a);
    } else if (is_new) {
        define_quotient(f, all, a);
    }
    c->defined = *all;
}

static uint32_t column(const Problem *p, const Formula *a)
{
    uint32_t c = scratch_of(p, a)->column;
    assert(c > 0);
    return c - 1;
}

static void add_column(Problem *p, const Formula *a)
{
    uint32_t at = p->columns.len;
    scratch_of(p, a)->column = at + 1;
    vec_push(p->arena, &p->columns, ((Column){.of = a}));
    if (a->kind == F_MUL || a->kind == F_DIV)
        vec_push(p->arena, &p->operations, at);
    Column new = {.of = a};
    define_column(p, &new);
    p->columns.data[at] = new;
    collect(p, new.lemmas);
    for (uint32_t i = 0; i < new.defined.len; i++)
        collect(p, new.defined.data[i]);
}

/* Creates a column for every variable and nonlinear term in `a`, its lemmas and its definitions. */
static void collect(Problem *p, const Formula *a)
{
    if (scratch_of(p, a)->is_collected)
        return;
    a->scratch->is_collected = true;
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
        collect(p, a->operands[i]);
}

/* ---- assumptions ----------------------------------------------------------------------------- */

static const Row *row_of(Problem *p, const Formula *a)
{
    if (scratch_of(p, a)->row)
        return a->scratch->row;
    const Formula *s = a->kind == F_NOT ? a->operands[0]->operands[0] : a->operands[0];
    bool is_sum = s->kind == F_SUM;
    uint32_t n = is_sum ? s->n : 1;
    uint32_t *columns = ARENA_ARRAY(p->arena, uint32_t, n);
    Wide *coeffs = ARENA_ARRAY(p->arena, Wide, n);
    for (uint32_t i = 0; i < n; i++) {
        columns[i] = column(p, is_sum ? s->operands[i] : s);
        coeffs[i] = is_sum ? s->coeffs[i] : 1;
    }
    Row *row = ARENA_NEW(p->arena, Row);
    *row = (Row){a->kind == F_LE_ZERO   ? ROW_LE_ZERO
                 : a->kind == F_EQ_ZERO ? ROW_EQ_ZERO
                                        : ROW_NE_ZERO,
                 n, columns, coeffs, is_sum ? s->constant : 0};
    return a->scratch->row = row;
}

/* Computes the bounds of the row's sum from the node's column bounds. */
static void row_bounds(const Node *n, const Row *r, Wide *low, Wide *high)
{
    *low = *high = r->constant;
    for (uint32_t i = 0; i < r->n; i++) {
        Wide a = r->coeffs[i], from = n->low[r->columns[i]], to = n->high[r->columns[i]], part;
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

static Ternary evaluate_row(const Node *n, const Row *r)
{
    Wide low, high;
    row_bounds(n, r, &low, &high);
    if (r->kind == ROW_LE_ZERO)
        return high <= 0 ? TERNARY_TRUE : low > 0 ? TERNARY_FALSE : TERNARY_UNKNOWN;
    bool apart = low > 0 || high < 0, equal = low == 0 && high == 0;
    if (!apart && !equal)
        return TERNARY_UNKNOWN;
    return apart == (r->kind == ROW_NE_ZERO) ? TERNARY_TRUE : TERNARY_FALSE;
}

static Ternary evaluate(Problem *p, const Node *n, const Formula *a, uint32_t *left);

static Ternary evaluate_anew(Problem *p, const Node *n, const Formula *a, uint32_t *left)
{
    const Formula *atom = a->kind == F_NOT ? a->operands[0] : a;
    if (f_is_true(a) || f_is_false(a))
        return f_is_true(a) ? TERNARY_TRUE : TERNARY_FALSE;
    if (a->kind == F_AND || a->kind == F_OR) {
        Ternary stop = a->kind == F_AND ? TERNARY_FALSE : TERNARY_TRUE;
        Ternary last = evaluate(p, n, a->operands[1], left);
        if (last == stop)
            return stop;
        Ternary first = evaluate(p, n, a->operands[0], left);
        return first == stop ? stop : first == TERNARY_UNKNOWN ? first : last;
    }
    if (atom->kind != F_BOOL_VAR)
        return evaluate_row(n, row_of(p, a));
    uint32_t c = column(p, atom);
    if (n->low[c] != n->high[c])
        return TERNARY_UNKNOWN;
    return (n->low[c] == 1) == (atom == a) ? TERNARY_TRUE : TERNARY_FALSE;
}

/* Evaluates `a` using only the node's bounds. Gives up after visiting *left subformulas. A shared
   subformula is evaluated once in an epoch, but charged each time. */
static Ternary evaluate(Problem *p, const Node *n, const Formula *a, uint32_t *left)
{
    FormulaScratch *known = scratch_of(p, a);
    uint32_t before = *left;
    if (before == 0)
        return TERNARY_UNKNOWN;
    if (known->epoch == p->epoch && known->visits <= before) {
        *left -= known->visits;
        return (Ternary)known->value;
    }
    --*left;
    Ternary value = evaluate_anew(p, n, a, left);
    if (*left) {
        known->epoch = p->epoch;
        known->visits = before - *left;
        known->value = (uint8_t)value;
    }
    return value;
}

static void charge_visits(Problem *p, uint32_t visits)
{
    enum { VISITS_PER_STEP = 8 };
    p->visits += visits;
    uint64_t cost = p->visits / VISITS_PER_STEP;
    p->visits %= VISITS_PER_STEP;
    p->steps -= cost < p->steps ? cost : p->steps;
}

static void assume(Problem *p, Node *n, const Formula *a);

static void activate(Problem *p, Node *n, uint32_t c)
{
    if (n->active[c])
        return;
    n->active[c] = true;
    assume(p, n, p->columns.data[c].lemmas);
    for (uint32_t i = 0; i < p->columns.data[c].defined.len; i++)
        assume(p, n, p->columns.data[c].defined.data[i]);
}

static void narrow(Node *n, uint32_t c, Wide low, Wide high)
{
    if (low > n->low[c] || high < n->high[c])
        n->narrowed_in[c] = n->sweep;
    if (low > n->low[c])
        n->low[c] = low;
    if (high < n->high[c])
        n->high[c] = high;
    n->conflict = n->conflict || n->low[c] > n->high[c];
}

static void assume(Problem *p, Node *n, const Formula *a)
{
    const Formula *atom = a->kind == F_NOT ? a->operands[0] : a;
    if (n->conflict || f_is_true(a))
        return;
    if (f_is_false(a)) {
        n->conflict = true;
    } else if (a->kind == F_AND) {
        assume(p, n, a->operands[0]);
        assume(p, n, a->operands[1]);
    } else if (a->kind == F_OR) {
        vec_push(p->arena, &n->open, a);
    } else if (atom->kind == F_BOOL_VAR) {
        Wide v = atom == a;
        uint32_t c = column(p, atom);
        narrow(n, c, v, v);
        activate(p, n, c);
    } else {
        const Row *r = row_of(p, a);
        vec_push(p->arena, &n->rows, r);
        for (uint32_t i = 0; i < r->n && !n->conflict; i++)
            activate(p, n, r->columns[i]);
    }
}

/* ---- bound propagation ----------------------------------------------------------------------- */

/* Tightens the bounds of the i-th column of row `r`, using the inequality side * sum <= 0, where
   `sum` is the row's sum and `side` is 1 or -1. `min_sum` is the smallest possible value of side *
   sum. Returns whether a bound changed. */
static bool tighten(Node *n, const Row *r, uint32_t i, int side, Wide min_sum)
{
    uint32_t c = r->columns[i];
    Wide a = side * r->coeffs[i], own = a > 0 ? n->low[c] : n->high[c], rest;
    if (!wide_is_finite(own) || !wide_mul(a, own, &own) || !wide_add(min_sum, -own, &rest))
        return false;
    /* a · x <= -rest */
    Wide old_low = n->low[c], old_high = n->high[c];
    if (a > 0)
        narrow(n, c, WIDE_MIN, wide_floor_div(-rest, a));
    else
        narrow(n, c, wide_ceil_div(rest, -a), WIDE_MAX);
    return n->low[c] != old_low || n->high[c] != old_high;
}

static bool propagate_side(Node *n, const Row *r, int side)
{
    Wide low, high;
    bool changed = false;
    row_bounds(n, r, &low, &high);
    Wide min_sum = side > 0 ? low : high == WIDE_MAX ? WIDE_MIN : -high;
    if (min_sum == WIDE_MIN)
        return false;
    if (min_sum > 0) {
        n->conflict = true;
        return false;
    }
    for (uint32_t i = 0; i < r->n && !n->conflict; i++)
        changed = tighten(n, r, i, side, min_sum) || changed;
    return changed;
}

static bool propagate_disequality(Node *n, const Row *r)
{
    if (evaluate_row(n, r) == TERNARY_FALSE)
        n->conflict = true;
    if (r->n != 1 || n->conflict || (r->coeffs[0] != 1 && r->coeffs[0] != -1))
        return false;
    uint32_t c = r->columns[0];
    Wide excluded = -r->constant * r->coeffs[0];
    bool low = n->low[c] == excluded, high = n->high[c] == excluded;
    narrow(n, c, low ? excluded + 1 : WIDE_MIN, high ? excluded - 1 : WIDE_MAX);
    return low || high;
}

static bool propagate_row(Node *n, const Row *r)
{
    if (r->kind == ROW_NE_ZERO)
        return propagate_disequality(n, r);
    bool changed = propagate_side(n, r, 1);
    if (r->kind == ROW_EQ_ZERO && !n->conflict)
        changed = propagate_side(n, r, -1) || changed;
    return changed;
}

/* Copies the term `a` to *out, with the bounds that follow from the node's column bounds. */
static void term_bounds(const Problem *p, const Node *n, const Formula *a, Formula *out)
{
    *out = *a;
    if (a->kind == F_SUM) {
        out->low = out->high = a->constant;
        for (uint32_t i = 0; i < a->n; i++) {
            uint32_t c = column(p, a->operands[i]);
            const Row one = {ROW_EQ_ZERO, 1, &c, &a->coeffs[i], 0};
            Wide low, high;
            row_bounds(n, &one, &low, &high);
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

/* Tightens the bounds of a product or quotient of non-negative operands by interval arithmetic.
   Returns whether a bound changed. */
static bool propagate_operation(const Problem *p, Node *n, uint32_t c)
{
    const Formula *of = p->columns.data[c].of;
    if (!n->active[c])
        return false;
    Formula a, b;
    term_bounds(p, n, of->operands[0], &a);
    term_bounds(p, n, of->operands[1], &b);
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
    narrow(n, c, low, high);
    return n->low[c] != old_low || n->high[c] != old_high;
}

enum { MAX_SWEEPS = 12, MAX_VISITED = 64 };

static bool is_settled(const Node *n, uint32_t row)
{
    const Row *r = n->rows.data[row];
    for (uint32_t i = 0; i < r->n; i++)
        if (n->narrowed_in[r->columns[i]] + 1 >= n->sweep)
            return false;
    return row < n->swept_rows;
}

static bool propagate_bounds(Problem *p, Node *n)
{
    bool changed = false;
    f_add_work(p->f, n->rows.len + p->columns.len / 8);
    n->sweep++;
    for (uint32_t i = 0; i < n->rows.len && !n->conflict; i++)
        changed = (!is_settled(n, i) && propagate_row(n, n->rows.data[i])) || changed;
    n->swept_rows = n->rows.len;
    for (uint32_t i = 0; i < p->operations.len && !n->conflict; i++)
        changed = propagate_operation(p, n, p->operations.data[i]) || changed;
    return changed;
}

/* Performs unit propagation on the node's undecided disjunctions. A disjunction that is already
   true is dropped. If one side of a disjunction is false, the other side is assumed. Returns
   whether anything was assumed. */
static bool propagate_open(Problem *p, Node *n)
{
    bool changed = false;
    uint32_t kept = 0, before = n->open.len;
    p->epoch++;
    for (uint32_t i = 0; i < before && !n->conflict; i++) {
        const Formula *a = n->open.data[i];
        uint32_t left = MAX_VISITED, right = MAX_VISITED;
        Ternary x = evaluate(p, n, a->operands[0], &left),
                y = evaluate(p, n, a->operands[1], &right);
        charge_visits(p, 2 * MAX_VISITED - left - right);
        if (x == TERNARY_TRUE || y == TERNARY_TRUE)
            continue;
        if (x == TERNARY_FALSE || y == TERNARY_FALSE) {
            assume(p, n, x == TERNARY_FALSE ? a->operands[1] : a->operands[0]);
            p->epoch++;
            changed = true;
            continue;
        }
        n->open.data[kept++] = a;
    }
    for (uint32_t i = before; i < n->open.len && !n->conflict; i++)
        n->open.data[kept++] = n->open.data[i];
    n->open.len = kept;
    return changed;
}

static void propagate(Problem *p, Node *n)
{
    bool changed = true;
    while (changed && !n->conflict && p->steps) {
        for (int i = 0; i < MAX_SWEEPS && !n->conflict && propagate_bounds(p, n); i++)
            ;
        changed = !n->conflict && propagate_open(p, n);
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

static Node *new_node(Problem *p)
{
    Node *n = ARENA_NEW(p->arena, Node);
    n->low = ARENA_ARRAY(p->arena, Wide, p->columns.len);
    n->high = ARENA_ARRAY(p->arena, Wide, p->columns.len);
    n->active = ARENA_ARRAY(p->arena, bool, p->columns.len);
    n->narrowed_in = ARENA_ARRAY(p->arena, uint32_t, p->columns.len);
    return n;
}

/* The copy is valid until the next copy of the same node. */
static Node *copy_node(Problem *p, Node *n)
{
    Node *c = n->child = n->child ? n->child : new_node(p);
    uint32_t columns = p->columns.len;
    memcpy(c->low, n->low, columns * sizeof *c->low);
    memcpy(c->high, n->high, columns * sizeof *c->high);
    memcpy(c->active, n->active, columns * sizeof *c->active);
    memcpy(c->narrowed_in, n->narrowed_in, columns * sizeof *c->narrowed_in);
    c->conflict = n->conflict;
    c->sweep = n->sweep;
    c->swept_rows = n->swept_rows;
    c->rows.len = c->open.len = 0;
    for (uint32_t i = 0; i < n->rows.len; i++)
        vec_push(p->arena, &c->rows, n->rows.data[i]);
    for (uint32_t i = 0; i < n->open.len; i++)
        vec_push(p->arena, &c->open, n->open.data[i]);
    return c;
}

static bool is_model(const Problem *p, const Model *m)
{
    Wide holds;
    for (uint32_t c = 0; c < p->columns.len; c++)
        if (!model_value(m, p->columns.data[c].lemmas, &holds) || !holds)
            return false;
    return model_value(m, p->query, &holds) && holds;
}

/* Solves the linear constraints of the node `n`, then checks that the solution satisfies the whole
   query. The solution may fail that check, because a disjunction is still undecided or because
   nonlinear terms are only approximated. The result is then RESULT_UNKNOWN. */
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
    if (n->open.len ? !is_model(p, &found) : !model_value(&found, p->query, &holds) || !holds)
        return RESULT_UNKNOWN;
    *p->model = found;
    return RESULT_SAT;
}

/* Chooses the disjunction to split on: the newest one that the tentative solution p->guess does not
   satisfy. Returns its index, or UINT32_MAX if there is none. Splitting a satisfied disjunction
   would probably yield the same solution again and make no progress. */
static uint32_t find_violated(Problem *p, const Node *n)
{
    enum { MAX_EVALUATED = 1000 };
    const Node point = {.low = p->guess, .high = p->guess};
    p->epoch++;
    for (uint32_t i = n->open.len; i-- > 0;) {
        uint32_t left = MAX_EVALUATED;
        Ternary value = evaluate(p, &point, n->open.data[i], &left);
        charge_visits(p, MAX_EVALUATED - left);
        if (value != TERNARY_TRUE)
            return i;
    }
    return UINT32_MAX;
}

static SatResult search(Problem *p, Node *n)
{
    uint64_t cost = 1 + n->rows.len + n->open.len + p->columns.len / 8;
    if (p->steps < cost)
        return RESULT_UNKNOWN;
    p->steps -= cost;
    propagate(p, n);
    if (n->conflict)
        return RESULT_UNSAT;
    if (!p->steps)
        return RESULT_UNKNOWN;
    if (n->open.len == 0)
        return finish(p, n);
    const Linear l = linear_of(p, n);
    SatResult relaxed = linear_relaxation_feasible(&l, p->guess);
    if (relaxed == RESULT_UNSAT)
        return relaxed;
    uint32_t at = relaxed == RESULT_SAT ? find_violated(p, n) : 0;
    SatResult direct = at == UINT32_MAX ? finish(p, n) : RESULT_UNKNOWN;
    if (direct != RESULT_UNKNOWN)
        return direct;
    at = at == UINT32_MAX ? 0 : at;
    const Formula *split = n->open.data[at];
    n->open.len--;
    memmove(n->open.data + at, n->open.data + at + 1, (n->open.len - at) * sizeof *n->open.data);
    Node *one = copy_node(p, n);
    assume(p, one, split->operands[0]);
    SatResult first = one->conflict ? RESULT_UNSAT : search(p, one);
    if (first == RESULT_SAT)
        return first;
    const Formula *not_first = f_not(p->f, split->operands[0]);
    if (not_first->kind > F_OR) /* assume only a literal; anything larger could force more splits */
        assume(p, n, not_first);
    assume(p, n, split->operands[1]);
    SatResult second = n->conflict ? RESULT_UNSAT : search(p, n);
    return second == RESULT_UNSAT ? first : second;
}

/* ---- uninterpreted functions ----------------------------------------------------------------- */

static bool is_same_function(const Formula *a, const Formula *b)
{
    return a->kind == b->kind && a->n == b->n && a->n && strcmp(a->name, b->name) == 0;
}

/* `a` and `b` are applications of the same uninterpreted function. If the model assigns them equal
   arguments but different results, returns the congruence lemma "equal arguments imply equal
   results" for this pair. Otherwise returns NULL. */
static const Formula *congruence_lemma(Formulas *f, const Model *m, const Formula *a,
                                       const Formula *b)
{
    const Formula *all = f_bool(f, true);
    Wide x, y;
    if (!model_value(m, a, &x) || !model_value(m, b, &y) || x == y)
        return NULL;
    for (uint32_t i = 0; i < a->n; i++) {
        if (!model_value(m, a->operands[i], &x) || !model_value(m, b->operands[i], &y) || x != y)
            return NULL;
        all = f_and(f, all, f_equal(f, a->operands[i], b->operands[i]));
    }
    return f_or(f, f_not(f, all), a->kind == F_BOOL_VAR ? f_iff(f, a, b) : f_equal(f, a, b));
}

static const Formula *congruence_lemmas(const Problem *p)
{
    const Formula *all = f_bool(p->f, true);
    for (uint32_t i = 0; i < p->columns.len; i++) {
        const Formula *a = p->columns.data[i].of;
        for (uint32_t k = i + 1; a->n && a->name && k < p->columns.len; k++) {
            const Formula *b = p->columns.data[k].of, *lemma = NULL;
            if (is_same_function(a, b))
                lemma = congruence_lemma(p->f, p->model, a, b);
            all = lemma ? f_and(p->f, all, lemma) : all;
        }
    }
    return f_is_true(all) ? NULL : all;
}

static SatResult solve_once(Formulas *f, const Formula *query, uint64_t *steps, Model *m,
                            const Formula **lemma)
{
    Problem p = {.f = f,
                 .id = f_new_problem(f),
                 .arena = arena_new(0, NULL, NULL),
                 .steps = *steps,
                 .model = m,
                 .query = query};
    collect(&p, query);
    uint32_t n = p.columns.len;
    Node *root = new_node(&p);
    for (uint32_t c = 0; c < n; c++) {
        const Formula *of = p.columns.data[c].of;
        root->low[c] = of->kind == F_BOOL_VAR ? 0 : of->low;
        root->high[c] = of->kind == F_BOOL_VAR ? 1 : of->high;
    }
    p.guess = ARENA_ARRAY(p.arena, Wide, n);
    assume(&p, root, query);
    SatResult a = root->conflict ? RESULT_UNSAT : search(&p, root);
    *lemma = a == RESULT_SAT ? congruence_lemmas(&p) : NULL;
    f_add_work(f, *steps - p.steps);
    *steps = p.steps;
    arena_free(p.arena);
    return a;
}

/* Uninterpreted functions are handled by lazy Ackermann expansion: a congruence lemma is added only
   when a model violates it, and the query is then solved again. */
SatResult solve(Formulas *f, const Formula *query, uint64_t steps, Model *m)
{
    enum { MAX_REFINEMENTS = 20 };
    const Formula *lemma;
    for (int i = 0; i < MAX_REFINEMENTS; i++) {
        if (f_is_true(query) || f_is_false(query))
            return f_is_true(query) ? RESULT_SAT : RESULT_UNSAT;
        SatResult a = solve_once(f, query, &steps, m, &lemma);
        if (!lemma)
            return a;
        query = f_and(f, query, lemma);
    }
    return RESULT_UNKNOWN;
}
