#include "solver/linear.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct Rational {
    Wide num, den; /* in lowest terms; `den` is positive */
} Rational;

typedef struct Cell {
    uint32_t var;
    Rational coeff; /* not zero */
} Cell;

/* Defines a basic variable by nonbasic ones, in any order. Most rows have only a few. */
typedef struct SparseRow {
    Cell *cells;
    uint32_t len;
    bool is_owned; /* otherwise `cells` points into Simplex.initial_cells */
} SparseRow;

/* A simplex tableau. Its variables are the problem's columns that occur in some row, followed by
   one slack variable per row. */
typedef struct Simplex {
    uint32_t nvars, nrows, noriginal; /* `noriginal` counts the variables that are not slack */
    SparseRow *rows;
    Cell *initial_cells;
    Rational *value;
    Wide *low, *high; /* bounds of each variable */
    uint32_t *basic;  /* the basic variable of each row */
    uint32_t *column; /* for each non-slack variable, its column in the problem */
    bool overflow;    /* a numerator or denominator overflowed */
} Simplex;

/* ---- rationals ------------------------------------------------------------------------------- */

static const Rational zero = {0, 1};

static Rational rational(Wide num, Wide den)
{
    if (num == 0)
        return zero;
    Wide common = wide_gcd(num, den);
    assert(den != 0);
    common = den < 0 ? -common : common;
    return (Rational){num / common, den / common};
}

static Rational mul(Simplex *s, Rational a, Rational b)
{
    if (a.num == 0 || b.num == 0)
        return zero;
    Wide num, den;
    if (a.den == 1 && b.den == 1 && wide_mul(a.num, b.num, &num)) /* 128-bit division is slow */
        return (Rational){num, 1};
    Wide x = wide_gcd(a.num, b.den), y = wide_gcd(b.num, a.den);
    if (!wide_mul(a.num / x, b.num / y, &num) || !wide_mul(a.den / y, b.den / x, &den)) {
        s->overflow = true;
        return zero;
    }
    return (Rational){num, den};
}

static Rational add(Simplex *s, Rational a, Rational b)
{
    if (a.num == 0 || b.num == 0)
        return a.num == 0 ? b : a;
    Wide x, y, den;
    if (a.den == 1 && b.den == 1 && wide_add(a.num, b.num, &x))
        return (Rational){x, 1};
    Wide common = wide_gcd(a.den, b.den);
    if (!wide_mul(a.num, b.den / common, &x) || !wide_mul(b.num, a.den / common, &y) ||
        !wide_add(x, y, &x) || !wide_mul(a.den, b.den / common, &den)) {
        s->overflow = true;
        return zero;
    }
    return rational(x, den);
}

static Rational neg(Rational a)
{
    return (Rational){-a.num, a.den};
}

static Rational inverse(Rational a)
{
    assert(a.num != 0);
    return a.num < 0 ? (Rational){-a.den, -a.num} : (Rational){a.den, a.num};
}

/* Returns -1, 0 or 1 if `a` is less than, equal to or greater than the integer `b`. */
static int compare(Rational a, Wide b)
{
    Wide floor = wide_floor_div(a.num, a.den);
    if (floor != b)
        return floor < b ? -1 : 1;
    return a.den != 1;
}

/* ---- the tableau ----------------------------------------------------------------------------- */

static void *zeroed(size_t n, size_t size)
{
    void *block = calloc(n ? n : 1, size);
    if (!block)
        abort();
    return block;
}

static void simplex_free(Simplex *s)
{
    for (uint32_t i = 0; i < s->nrows; i++)
        if (s->rows[i].is_owned)
            free(s->rows[i].cells);
    free(s->rows);
    free(s->initial_cells);
    free(s->value);
    free(s->low);
    free(s->high);
    free(s->basic);
    free(s->column);
}

static Wide start_value(Wide low, Wide high)
{
    return low > 0 ? low : high < 0 ? high : 0;
}

static Cell *find_cell(const SparseRow *row, uint32_t var)
{
    for (uint32_t k = 0; k < row->len; k++)
        if (row->cells[k].var == var)
            return &row->cells[k];
    return NULL;
}

static void bound_slack(Simplex *s, uint32_t var, const Row *r)
{
    s->high[var] = -r->constant;
    s->low[var] = r->kind == ROW_EQ_ZERO ? -r->constant : WIDE_MIN;
}

static void add_row(Simplex *s, const Row *r, const uint32_t *var_of)
{
    uint32_t i = s->nrows++, var = s->noriginal + i;
    Cell *cells = i ? s->rows[i - 1].cells + s->rows[i - 1].len : s->initial_cells;
    Rational sum = zero;
    for (uint32_t k = 0; k < r->n; k++) {
        uint32_t v = var_of[r->columns[k]] - 1;
        cells[k] = (Cell){v, {r->coeffs[k], 1}};
        sum = add(s, sum, mul(s, cells[k].coeff, s->value[v]));
    }
    s->rows[i] = (SparseRow){cells, r->n, false};
    s->basic[i] = var;
    s->value[var] = sum;
    bound_slack(s, var, r);
}

static void simplex_new(Simplex *s, const Linear *l)
{
    uint32_t *var_of = zeroed(l->ncolumns, sizeof *var_of), rows = 0;
    size_t cells = 0;
    memset(s, 0, sizeof *s);
    for (uint32_t i = 0; i < l->nrows; i++) {
        const Row *r = l->rows[i];
        rows += r->kind != ROW_NE_ZERO;
        cells += r->n;
        for (uint32_t k = 0; k < r->n; k++)
            if (!var_of[r->columns[k]])
                var_of[r->columns[k]] = ++s->noriginal;
    }
    s->nvars = s->noriginal + rows;
    s->rows = zeroed(rows, sizeof *s->rows);
    s->initial_cells = zeroed(cells, sizeof *s->initial_cells);
    s->value = zeroed(s->nvars, sizeof *s->value);
    s->low = zeroed(s->nvars, sizeof *s->low);
    s->high = zeroed(s->nvars, sizeof *s->high);
    s->basic = zeroed(rows, sizeof *s->basic);
    s->column = zeroed(s->noriginal, sizeof *s->column);
    for (uint32_t c = 0; c < l->ncolumns; c++) {
        if (!var_of[c])
            continue;
        uint32_t v = var_of[c] - 1;
        s->column[v] = c;
        s->low[v] = l->low[c];
        s->high[v] = l->high[c];
        s->value[v] = (Rational){start_value(l->low[c], l->high[c]), 1};
    }
    for (uint32_t i = 0; i < l->nrows; i++)
        if (l->rows[i]->kind != ROW_NE_ZERO)
            add_row(s, l->rows[i], var_of);
    free(var_of);
}

/* ---- pivots -------------------------------------------------------------------------------- */

/* Replaces the variable of `old`, a cell of `row`, by its definition. */
static void substitute(Simplex *s, SparseRow *row, const Cell *old, const SparseRow *definition)
{
    SparseRow sum = {zeroed(row->len + definition->len, sizeof *sum.cells), 0, true};
    for (uint32_t k = 0; k < row->len; k++)
        if (&row->cells[k] != old)
            sum.cells[sum.len++] = row->cells[k];
    for (uint32_t k = 0; k < definition->len; k++) {
        const Cell *part = &definition->cells[k];
        Cell *cell = find_cell(&sum, part->var);
        if (!cell) {
            cell = &sum.cells[sum.len++];
            *cell = (Cell){part->var, zero};
        }
        cell->coeff = add(s, cell->coeff, mul(s, old->coeff, part->coeff));
        if (cell->coeff.num == 0)
            *cell = sum.cells[--sum.len];
    }
    if (row->is_owned)
        free(row->cells);
    *row = sum;
}

/* Adjusts the nonbasic variable `enter` so that the basic variable of `row` equals `value`. Then
   `enter` becomes the row's basic variable. */
static void pivot_and_update(Simplex *s, uint32_t row, uint32_t enter, Wide value)
{
    uint32_t leave = s->basic[row];
    SparseRow *definition = &s->rows[row];
    Cell *pivot = find_cell(definition, enter);
    Rational scale = inverse(pivot->coeff);
    Rational step = mul(s, add(s, (Rational){value, 1}, neg(s->value[leave])), scale);
    s->value[leave] = (Rational){value, 1};
    s->value[enter] = add(s, s->value[enter], step);
    for (uint32_t k = 0; k < definition->len; k++)
        definition->cells[k].coeff = neg(mul(s, definition->cells[k].coeff, scale));
    *pivot = (Cell){leave, scale};
    s->basic[row] = enter;
    for (uint32_t i = 0; i < s->nrows; i++) {
        const Cell *old = find_cell(&s->rows[i], enter);
        if (!old)
            continue;
        s->value[s->basic[i]] = add(s, s->value[s->basic[i]], mul(s, old->coeff, step));
        substitute(s, &s->rows[i], old, definition);
    }
}

/* Returns the row of the lowest-numbered basic variable that violates its bounds, or nrows if there
   is none. Always choosing the lowest (Bland's rule) guarantees termination. */
static uint32_t violated_row(const Simplex *s, bool *too_low)
{
    uint32_t found = s->nrows;
    for (uint32_t i = 0; i < s->nrows; i++) {
        uint32_t b = s->basic[i];
        bool low = s->low[b] != WIDE_MIN && compare(s->value[b], s->low[b]) < 0;
        bool high = s->high[b] != WIDE_MAX && compare(s->value[b], s->high[b]) > 0;
        if ((low || high) && (found == s->nrows || b < s->basic[found])) {
            found = i;
            *too_low = low;
        }
    }
    return found;
}

static bool can_move(const Simplex *s, uint32_t v, bool up)
{
    return up ? s->high[v] == WIDE_MAX || compare(s->value[v], s->high[v]) < 0
              : s->low[v] == WIDE_MIN || compare(s->value[v], s->low[v]) > 0;
}

static SatResult run(Simplex *s, uint64_t *steps)
{
    for (;;) {
        bool too_low = false;
        if (s->overflow)
            return RESULT_UNKNOWN;
        uint32_t row = violated_row(s, &too_low), enter = s->nvars;
        if (row == s->nrows)
            return RESULT_SAT;
        uint64_t cost = 1 + (uint64_t)s->nrows * s->nvars / 16;
        if (*steps < cost)
            return RESULT_UNKNOWN;
        *steps -= cost;
        for (uint32_t k = 0; k < s->rows[row].len; k++) {
            const Cell *cell = &s->rows[row].cells[k];
            if (cell->var < enter && can_move(s, cell->var, too_low == (cell->coeff.num > 0)))
                enter = cell->var;
        }
        if (enter == s->nvars)
            return RESULT_UNSAT;
        uint32_t b = s->basic[row];
        pivot_and_update(s, row, enter, too_low ? s->low[b] : s->high[b]);
    }
}

SatResult linear_relaxation_feasible(const Linear *l, Wide *values)
{
    Simplex s;
    simplex_new(&s, l);
    SatResult a = run(&s, l->steps);
    for (uint32_t c = 0; a == RESULT_SAT && c < l->ncolumns; c++)
        values[c] = start_value(l->low[c], l->high[c]);
    for (uint32_t v = 0; a == RESULT_SAT && v < s.noriginal; v++)
        values[s.column[v]] = wide_floor_div(s.value[v].num, s.value[v].den);
    simplex_free(&s);
    return a;
}

/* ---- branch and bound ------------------------------------------------------------------------ */

enum { MAX_BRANCH_DEPTH = 60 };

static SatResult branch(const Linear *l, Wide *values, uint32_t depth);

/* Solves the problem with the bounds of `column` replaced by [low, high]. */
static SatResult branch_on_bounds(const Linear *l, uint32_t column, Wide low, Wide high,
                                  Wide *values, uint32_t depth)
{
    if (low > high)
        return RESULT_UNSAT;
    Linear one = *l;
    Wide *lows = zeroed(l->ncolumns, sizeof *lows), *highs = zeroed(l->ncolumns, sizeof *highs);
    memcpy(lows, l->low, l->ncolumns * sizeof *lows);
    memcpy(highs, l->high, l->ncolumns * sizeof *highs);
    lows[column] = low;
    highs[column] = high;
    one.low = lows;
    one.high = highs;
    SatResult a = branch(&one, values, depth + 1);
    free(lows);
    free(highs);
    return a;
}

static SatResult either(SatResult first, SatResult second)
{
    if (first == RESULT_SAT || second == RESULT_SAT)
        return RESULT_SAT;
    return first == RESULT_UNKNOWN || second == RESULT_UNKNOWN ? RESULT_UNKNOWN : RESULT_UNSAT;
}

/* Solves one branch of the disequality `r`, which requires sum != 0. Adds the row sum < 0 if `side`
   is 1, or sum > 0 if `side` is -1. */
static SatResult branch_on_sign(const Linear *l, const Row *r, int side, Wide *values,
                                uint32_t depth)
{
    Wide *coeffs = zeroed(r->n, sizeof *coeffs);
    const Row **rows = zeroed(l->nrows + 1, sizeof *rows);
    for (uint32_t i = 0; i < r->n; i++)
        coeffs[i] = side * r->coeffs[i];
    const Row new = {ROW_LE_ZERO, r->n, r->columns, coeffs, side * r->constant + 1};
    memcpy(rows, l->rows, l->nrows * sizeof *rows);
    rows[l->nrows] = &new;
    Linear one = *l;
    one.rows = rows;
    one.nrows++;
    SatResult a = branch(&one, values, depth + 1);
    free(rows);
    free(coeffs);
    return a;
}

/* Returns a ROW_NE_ZERO row that `values` violate, or NULL. */
static const Row *violated_disequality(const Linear *l, const Wide *values, bool *overflow)
{
    for (uint32_t i = 0; i < l->nrows; i++) {
        const Row *r = l->rows[i];
        Wide sum = r->constant, part;
        for (uint32_t k = 0; k < r->n && r->kind == ROW_NE_ZERO; k++)
            if (!wide_mul(r->coeffs[k], values[r->columns[k]], &part) || !wide_add(sum, part, &sum))
                *overflow = true;
        if (r->kind == ROW_NE_ZERO && sum == 0)
            return r;
    }
    return NULL;
}

static SatResult branch(const Linear *l, Wide *values, uint32_t depth)
{
    uint64_t cost = 1 + l->nrows + l->ncolumns / 16;
    if (*l->steps < cost)
        return RESULT_UNKNOWN;
    *l->steps -= cost;
    Simplex s;
    simplex_new(&s, l);
    SatResult a = run(&s, l->steps);
    uint32_t fractional = s.noriginal;
    for (uint32_t c = 0; a == RESULT_SAT && c < l->ncolumns; c++)
        values[c] = start_value(l->low[c], l->high[c]);
    for (uint32_t v = 0; a == RESULT_SAT && v < s.noriginal; v++) {
        values[s.column[v]] = s.value[v].num;
        if (s.value[v].den != 1 && fractional == s.noriginal)
            fractional = v;
    }
    bool fraction = a == RESULT_SAT && fractional < s.noriginal;
    uint32_t column = fraction ? s.column[fractional] : 0;
    Wide floor = fraction ? wide_floor_div(s.value[fractional].num, s.value[fractional].den) : 0;
    simplex_free(&s);
    if (a != RESULT_SAT)
        return a;
    if (depth == MAX_BRANCH_DEPTH)
        return RESULT_UNKNOWN;
    if (fraction) {
        SatResult first = branch_on_bounds(l, column, l->low[column], floor, values, depth);
        return first == RESULT_SAT
                   ? first
                   : either(first,
                            branch_on_bounds(l, column, floor + 1, l->high[column], values, depth));
    }
    bool overflow = false;
    const Row *equal = violated_disequality(l, values, &overflow);
    if (overflow)
        return RESULT_UNKNOWN;
    if (!equal)
        return RESULT_SAT;
    SatResult first = branch_on_sign(l, equal, 1, values, depth);
    return first == RESULT_SAT ? first : either(first, branch_on_sign(l, equal, -1, values, depth));
}

SatResult linear_solve(const Linear *l, Wide *values)
{
    return branch(l, values, 0);
}
