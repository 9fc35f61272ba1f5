#include "solver/smt.h"

#include "solver/smtlib.h"

#include <string.h>

typedef struct Script {
    Out text;
    Arena *arena;
    const Formulas *formulas;
    Map written;        /* set of Formula.id + 1 for the formulas that are already declared */
    FormulaVec symbols; /* the integer and Boolean variables declared so far */
} Script;

enum { MAX_FORMULAS = 20000 }; /* larger queries are rarely decided */

/* ---- writing the script ---------------------------------------------------------------------- */

/* Symbols with the same kind, name and arity are applications of one uninterpreted function. */
static bool is_same_function(const Formula *a, const Formula *b)
{
    return a->kind == b->kind && a->n == b->n && strcmp(a->name, b->name) == 0;
}

static const Formula *function_of(Script *s, const Formula *a)
{
    for (uint32_t i = 0; i < s->symbols.len; i++)
        if (is_same_function(s->symbols.data[i], a))
            return s->symbols.data[i];
    out_printf(&s->text, "(declare-fun f%u (", (unsigned)a->id);
    for (uint32_t i = 0; i < a->n; i++)
        out_str(&s->text, "Int ");
    out_printf(&s->text, ") %s)\n", a->kind == F_BOOL_VAR ? "Bool" : "Int");
    return a;
}

/* Declares a constant for `a` and writes the start of an assertion `(= constant body)`. The caller
   writes the body. Using `define-fun` instead would be many times slower, because z3 expands such a
   definition at every use. */
static void begin_definition(Out *o, const Formula *a, const char *sort)
{
    out_printf(o, "(declare-const n%u %s)\n(assert (= n%u ", (unsigned)a->id, sort,
               (unsigned)a->id);
}

static void put_symbol(Script *s, const Formula *a)
{
    const Formula *f = a->n ? function_of(s, a) : NULL;
    const char *sort = a->kind == F_BOOL_VAR ? "Bool" : "Int";
    unsigned id = a->id;
    vec_push(s->arena, &s->symbols, a);
    if (f) {
        begin_definition(&s->text, a, sort);
        smtlib_operation(&s->text, arena_printf(s->arena, "f%u", (unsigned)f->id), a);
        out_str(&s->text, "))\n");
    } else {
        out_printf(&s->text, "(declare-const n%u %s)\n", id, sort);
    }
    if (a->kind == F_SYMBOL && a->low != WIDE_MIN) {
        out_printf(&s->text, "(assert (>= n%u ", id);
        smtlib_number(&s->text, a->low);
        out_str(&s->text, "))\n");
    }
    if (a->kind == F_SYMBOL && a->high != WIDE_MAX) {
        out_printf(&s->text, "(assert (<= n%u ", id);
        smtlib_number(&s->text, a->high);
        out_str(&s->text, "))\n");
    }
}

static void put(Script *s, const Formula *a);

static void put_lemmas(Script *s, const Formula *of)
{
    const Formula *lemma = f_lemmas(s->formulas, of);
    if (f_is_true(lemma))
        return;
    put(s, lemma);
    out_str(&s->text, "(assert ");
    smtlib_name(&s->text, lemma);
    out_str(&s->text, ")\n");
}

/* Declares the formula and all its subformulas, operands first. */
static void put(Script *s, const Formula *a)
{
    if (f_is_constant(a) || f_is_true(a) || f_is_false(a) || map_get(&s->written, a->id + 1) ||
        s->written.len > MAX_FORMULAS)
        return;
    for (uint32_t i = 0; i < a->n; i++)
        put(s, a->operands[i]);
    if (map_get(&s->written, a->id + 1))
        return; /* `a` occurs in a lemma of one of its operands and was declared there */
    map_put(s->arena, &s->written, a->id + 1, s);
    if (a->kind == F_SYMBOL || a->kind == F_BOOL_VAR) {
        put_symbol(s, a);
        put_lemmas(s, a);
        return;
    }
    begin_definition(&s->text, a, f_is_number(a) ? "Int" : "Bool");
    smtlib_body(&s->text, a);
    out_str(&s->text, "))\n");
    put_lemmas(s, a);
}

static void put_script(Script *s, const Formula *query, uint64_t steps)
{
    out_printf(&s->text, "(set-option :rlimit %llu)\n", (unsigned long long)steps);
    put(s, query);
    out_str(&s->text, "(assert ");
    smtlib_name(&s->text, query);
    out_str(&s->text, ")\n(check-sat)\n(echo \"values\")\n");
    for (uint32_t i = 0; i < s->symbols.len; i++)
        out_printf(&s->text, "(eval n%u)\n", (unsigned)s->symbols.data[i]->id);
    out_str(&s->text, "(echo \"done\")\n");
}

/* ---- parsing the response -------------------------------------------------------------------- */

/* Reads the line at *at and advances past it. Returns false if no complete line is left. */
static bool next_line(const char **at, const char **line, size_t *n)
{
    const char *end = *at ? strchr(*at, '\n') : NULL;
    if (!end)
        return false;
    *line = *at;
    *n = (size_t)(end - *at);
    *at = end + 1;
    return true;
}

static bool is_line(const char *line, size_t n, const char *text)
{
    return n == strlen(text) && memcmp(line, text, n) == 0;
}

static bool read_value(const char *line, size_t n, Wide *out)
{
    if (is_line(line, n, "true") || is_line(line, n, "false")) {
        *out = n == 4;
        return true;
    }
    bool negative = n > 4 && memcmp(line, "(- ", 3) == 0 && line[n - 1] == ')';
    if (negative) {
        line += 3;
        n -= 4;
    }
    if (!wide_parse(line, n, out))
        return false;
    *out = negative ? -*out : *out;
    return true;
}

static bool read_model(const Script *s, const char *at, Model *m)
{
    const char *line;
    size_t n;
    for (uint32_t i = 0; i < s->symbols.len; i++) {
        Wide v;
        if (!next_line(&at, &line, &n) || !read_value(line, n, &v))
            return false;
        model_set(m, s->symbols.data[i], v);
    }
    return true;
}

static SatResult read_response(const Script *s, const Formula *query, const char *text, Model *m,
                               const char **why)
{
    const char *line, *second;
    size_t n, n2;
    Wide holds = 0;
    *why = "the solver's output cannot be parsed";
    if (!next_line(&text, &line, &n) || !next_line(&text, &second, &n2) ||
        !is_line(second, n2, "values"))
        return RESULT_UNKNOWN;
    if (is_line(line, n, "unsat"))
        return RESULT_UNSAT;
    if (is_line(line, n, "unknown"))
        *why = "the solver gave up: a simpler condition or smaller numbers may help";
    if (!is_line(line, n, "sat"))
        return RESULT_UNKNOWN;
    if (read_model(s, text, m) && model_value(m, query, &holds) && holds)
        return RESULT_SAT;
    *why = "the solver's model does not satisfy the query";
    return RESULT_UNKNOWN;
}

SatResult smt_solve(Formulas *f, const Formula *query, const SmtOptions *o, Model *m,
                    const char **why)
{
    Script s = {.arena = formulas_arena(f), .formulas = f};
    s.text.arena = s.arena;
    put_script(&s, query, o->steps);
    *why = "the query is too large for the solver";
    const char *response = s.written.len > MAX_FORMULAS ? NULL : smtlib_run(&s.text, o, why);
    return response ? read_response(&s, query, response, m, why) : RESULT_UNKNOWN;
}
