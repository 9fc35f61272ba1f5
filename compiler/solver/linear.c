#include "solver/linear.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct Ratio {
    Wide over, under; /* in lowest terms; `under` is positive */
} Ratio;

/* Variables are the columns of the problem that occur in rows, then one for the sum of each row. */
typedef struct Simplex {
    uint32_t nvars, nrows, ninner; /* ninner: number of variables that are columns */
    Ratio *cells;                  /* nrows × nvars: a basic variable as a sum of the others */
    Ratio *value;
    Wide *low, *high; /* by variable */
    uint32_t *basic;  /* by row: its variable */
    bool *is_basic;
    uint32_t *column; /* by inner variable: the column of the problem */
    bool lost;        /* a number did not fit */
} Simplex;

/* ---- fractions ----------------------------------------------------------------------------- */

static const Ratio nothing = {0, 1};

static Ratio ratio(Wide over, Wide under)
{
    if (over == 0)
        return nothing;
    Wide common = wide_gcd(over, under);
    assert(under != 0);
    common = under < 0 ? -common : common;
    return (Ratio){over / common, under / common};
}

static Ratio times(Simplex *s, Ratio a, Ratio b)
{
    if (a.over == 0 || b.over == 0)
        return nothing;
    Wide x = wide_gcd(a.over, b.under), y = wide_gcd(b.over, a.under), over, under;
    if (!wide_mul(a.over / x, b.over / y, &over) || !wide_mul(a.under / y, b.under / x, &under)) {
        s->lost = true;
        return nothing;
    }
    return (Ratio){over, under};
}

static Ratio plus(Simplex *s, Ratio a, Ratio b)
{
    if (a.over == 0 || b.over == 0)
        return a.over == 0 ? b : a;
    Wide common = wide_gcd(a.under, b.under), x, y, under;
    if (!wide_mul(a.over, b.under / common, &x) || !wide_mul(b.over, a.under / common, &y) ||
        !wide_add(x, y, &x) || !wide_mul(a.under, b.under / common, &under)) {
        s->lost = true;
        return nothing;
    }
    return ratio(x, under);
}

static Ratio minus(Ratio a)
{
    return (Ratio){-a.over, a.under};
}

static Ratio inverse(Ratio a)
{
    assert(a.over != 0);
    return a.over < 0 ? (Ratio){-a.under, -a.over} : (Ratio){a.under, a.over};
}

/* Compares with a whole number. */
static int order(Ratio a, Wide b)
{
    Wide floor = wide_floor_div(a.over, a.under);
    if (floor != b)
        return floor < b ? -1 : 1;
    return a.over % a.under != 0;
}

/* ---- the table ----------------------------------------------------------------------------- */

static void *zeroed(size_t n, size_t size)
{
    void *room = calloc(n ? n : 1, size);
    if (!room)
        abort();
    return room;
}

static void simplex_free(Simplex *s)
{
    free(s->cells);
    free(s->value);
    free(s->low);
    free(s->high);
    free(s->basic);
    free(s->is_basic);
    free(s->column);
}

static Wide start_value(Wide low, Wide high)
{
    return low > 0 ? low : high < 0 ? high : 0;
}

static Ratio *cell(Simplex *s, uint32_t row, uint32_t var)
{
    return &s->cells[(size_t)row * s->nvars + var];
}

static void limit_sum(Simplex *s, uint32_t var, const Row *r)
{
    s->high[var] = -r->constant;
    s->low[var] = r->kind == ROW_ZERO ? -r->constant : WIDE_MIN;
}

static void add_row(Simplex *s, const Row *r, const uint32_t *var_of)
{
    uint32_t i = s->nrows++, var = s->ninner + i;
    Ratio sum = nothing;
    for (uint32_t k = 0; k < r->n; k++) {
        uint32_t v = var_of[r->columns[k]] - 1;
        *cell(s, i, v) = (Ratio){r->factors[k], 1};
        sum = plus(s, sum, times(s, *cell(s, i, v), s->value[v]));
    }
    s->basic[i] = var;
    s->is_basic[var] = true;
    s->value[var] = sum;
    limit_sum(s, var, r);
}

static void simplex_new(Simplex *s, const Linear *l)
{
    uint32_t *var_of = zeroed(l->ncolumns, sizeof *var_of), rows = 0;
    memset(s, 0, sizeof *s);
    for (uint32_t i = 0; i < l->nrows; i++) {
        const Row *r = l->rows[i];
        rows += r->kind != ROW_NOT_ZERO;
        for (uint32_t k = 0; k < r->n; k++)
            if (!var_of[r->columns[k]])
                var_of[r->columns[k]] = ++s->ninner;
    }
    s->nvars = s->ninner + rows;
    s->cells = zeroed((size_t)rows * s->nvars, sizeof *s->cells);
    s->value = zeroed(s->nvars, sizeof *s->value);
    s->low = zeroed(s->nvars, sizeof *s->low);
    s->high = zeroed(s->nvars, sizeof *s->high);
    s->basic = zeroed(rows, sizeof *s->basic);
    s->is_basic = zeroed(s->nvars, sizeof *s->is_basic);
    s->column = zeroed(s->ninner, sizeof *s->column);
    for (size_t i = 0; i < (size_t)rows * s->nvars; i++)
        s->cells[i] = nothing;
    for (uint32_t c = 0; c < l->ncolumns; c++) {
        if (!var_of[c])
            continue;
        uint32_t v = var_of[c] - 1;
        s->column[v] = c;
        s->low[v] = l->low[c];
        s->high[v] = l->high[c];
        s->value[v] = (Ratio){start_value(l->low[c], l->high[c]), 1};
    }
    for (uint32_t i = 0; i < l->nrows; i++)
        if (l->rows[i]->kind != ROW_NOT_ZERO)
            add_row(s, l->rows[i], var_of);
    free(var_of);
}

/* ---- pivots -------------------------------------------------------------------------------- */

/* Exchanges the basic variable of a row with `enter`. */
static void pivot(Simplex *s, uint32_t row, uint32_t enter)
{
    uint32_t leave = s->basic[row];
    Ratio scale = inverse(*cell(s, row, enter));
    for (uint32_t v = 0; v < s->nvars; v++)
        *cell(s, row, v) = v == enter ? nothing : minus(times(s, *cell(s, row, v), scale));
    *cell(s, row, leave) = scale;
    for (uint32_t i = 0; i < s->nrows; i++) {
        Ratio by = *cell(s, i, enter);
        if (i == row || by.over == 0)
            continue;
        *cell(s, i, enter) = nothing;
        for (uint32_t v = 0; v < s->nvars; v++)
            if (cell(s, row, v)->over)
                *cell(s, i, v) = plus(s, *cell(s, i, v), times(s, by, *cell(s, row, v)));
    }
    s->basic[row] = enter;
    s->is_basic[enter] = true;
    s->is_basic[leave] = false;
}

/* Sets the basic variable of the row to a value by changing `enter`, then exchanges them. */
static void move(Simplex *s, uint32_t row, uint32_t enter, Wide value)
{
    uint32_t leave = s->basic[row];
    Ratio gap = plus(s, (Ratio){value, 1}, minus(s->value[leave]));
    Ratio step = times(s, gap, inverse(*cell(s, row, enter)));
    s->value[leave] = (Ratio){value, 1};
    s->value[enter] = plus(s, s->value[enter], step);
    for (uint32_t i = 0; i < s->nrows; i++)
        if (i != row && cell(s, i, enter)->over) {
            uint32_t b = s->basic[i];
            s->value[b] = plus(s, s->value[b], times(s, *cell(s, i, enter), step));
        }
    pivot(s, row, enter);
}

/* The row whose basic variable is outside its limits and comes first, or nrows (Bland's rule). */
static uint32_t broken_row(const Simplex *s, bool *too_low)
{
    uint32_t found = s->nrows;
    for (uint32_t i = 0; i < s->nrows; i++) {
        uint32_t b = s->basic[i];
        bool low = s->low[b] != WIDE_MIN && order(s->value[b], s->low[b]) < 0;
        bool high = s->high[b] != WIDE_MAX && order(s->value[b], s->high[b]) > 0;
        if ((low || high) && (found == s->nrows || b < s->basic[found])) {
            found = i;
            *too_low = low;
        }
    }
    return found;
}

static bool can_move(const Simplex *s, uint32_t v, bool up)
{
    return up ? s->high[v] == WIDE_MAX || order(s->value[v], s->high[v]) < 0
              : s->low[v] == WIDE_MIN || order(s->value[v], s->low[v]) > 0;
}

static SatResult run(Simplex *s, uint64_t *steps)
{
    for (;;) {
        bool too_low = false;
        if (s->lost)
            return RESULT_UNKNOWN;
        uint32_t row = broken_row(s, &too_low), enter = 0;
        if (row == s->nrows)
            return RESULT_SAT;
        uint64_t cost = 1 + (uint64_t)s->nrows * s->nvars / 16;
        if (*steps < cost)
            return RESULT_UNKNOWN;
        *steps -= cost;
        for (enter = 0; enter < s->nvars; enter++) {
            Wide factor = cell(s, row, enter)->over;
            if (factor && !s->is_basic[enter] && can_move(s, enter, too_low == (factor > 0)))
                break;
        }
        if (enter == s->nvars)
            return RESULT_UNSAT;
        uint32_t b = s->basic[row];
        move(s, row, enter, too_low ? s->low[b] : s->high[b]);
    }
}

SatResult linear_relaxation_feasible(const Linear *l)
{
    Simplex s;
    simplex_new(&s, l);
    SatResult a = run(&s, l->steps);
    simplex_free(&s);
    return a;
}

/* ---- whole numbers ------------------------------------------------------------------------- */

enum { MOST_BRANCHES = 60 };

static SatResult branch(const Linear *l, Wide *values, uint32_t depth);

/* Solves with other limits of one column. */
static SatResult limited(const Linear *l, uint32_t column, Wide low, Wide high, Wide *values,
                         uint32_t depth)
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

/* Solves with one more row, which makes the sum of `r` negative or positive. */
static SatResult to_one_side(const Linear *l, const Row *r, int side, Wide *values, uint32_t depth)
{
    Wide *factors = zeroed(r->n, sizeof *factors);
    const Row **rows = zeroed(l->nrows + 1, sizeof *rows);
    for (uint32_t i = 0; i < r->n; i++)
        factors[i] = side * r->factors[i];
    const Row new = {ROW_AT_MOST, r->n, r->columns, factors, side * r->constant + 1};
    memcpy(rows, l->rows, l->nrows * sizeof *rows);
    rows[l->nrows] = &new;
    Linear one = *l;
    one.rows = rows;
    one.nrows++;
    SatResult a = branch(&one, values, depth + 1);
    free(rows);
    free(factors);
    return a;
}

/* Returns the row of kind ROW_NOT_ZERO whose sum is 0, or NULL. */
static const Row *equal_row(const Linear *l, const Wide *values, bool *lost)
{
    for (uint32_t i = 0; i < l->nrows; i++) {
        const Row *r = l->rows[i];
        Wide sum = r->constant, part;
        for (uint32_t k = 0; k < r->n && r->kind == ROW_NOT_ZERO; k++)
            if (!wide_mul(r->factors[k], values[r->columns[k]], &part) ||
                !wide_add(sum, part, &sum))
                *lost = true;
        if (r->kind == ROW_NOT_ZERO && sum == 0)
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
    uint32_t broken = s.ninner;
    for (uint32_t c = 0; a == RESULT_SAT && c < l->ncolumns; c++)
        values[c] = start_value(l->low[c], l->high[c]);
    for (uint32_t v = 0; a == RESULT_SAT && v < s.ninner; v++) {
        values[s.column[v]] = s.value[v].over;
        if (s.value[v].under != 1 && broken == s.ninner)
            broken = v;
    }
    bool fraction = a == RESULT_SAT && broken < s.ninner;
    uint32_t column = fraction ? s.column[broken] : 0;
    Wide floor = fraction ? wide_floor_div(s.value[broken].over, s.value[broken].under) : 0;
    simplex_free(&s);
    if (a != RESULT_SAT)
        return a;
    if (depth == MOST_BRANCHES)
        return RESULT_UNKNOWN;
    if (fraction) {
        SatResult first = limited(l, column, l->low[column], floor, values, depth);
        return first == RESULT_SAT
                   ? first
                   : either(first, limited(l, column, floor + 1, l->high[column], values, depth));
    }
    bool lost = false;
    const Row *equal = equal_row(l, values, &lost);
    if (lost)
        return RESULT_UNKNOWN;
    if (!equal)
        return RESULT_SAT;
    SatResult first = to_one_side(l, equal, 1, values, depth);
    return first == RESULT_SAT ? first : either(first, to_one_side(l, equal, -1, values, depth));
}

SatResult linear_solve(const Linear *l, Wide *values)
{
    return branch(l, values, 0);
}
