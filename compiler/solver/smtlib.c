#include "solver/smtlib.h"

#include "util/process.h"

#include <string.h>

void smtlib_number(Out *o, Wide v)
{
    if (v < 0)
        out_str(o, "(- ");
    wide_print(o, v < 0 ? -v : v);
    if (v < 0)
        out_char(o, ')');
}

void smtlib_name(Out *o, const Formula *a)
{
    if (f_is_constant(a))
        smtlib_number(o, a->constant);
    else if (f_is_true(a) || f_is_false(a))
        out_str(o, f_is_true(a) ? "true" : "false");
    else
        out_printf(o, "n%u", (unsigned)a->id);
}

void smtlib_operation(Out *o, const char *name, const Formula *a)
{
    out_printf(o, "(%s", name);
    for (uint32_t i = 0; i < a->n; i++) {
        out_char(o, ' ');
        smtlib_name(o, a->operands[i]);
    }
    out_char(o, ')');
}

static void put_sum(Out *o, const Formula *a)
{
    out_str(o, "(+ ");
    smtlib_number(o, a->constant);
    for (uint32_t i = 0; i < a->n; i++) {
        out_str(o, " (* ");
        smtlib_number(o, a->coeffs[i]);
        out_char(o, ' ');
        smtlib_name(o, a->operands[i]);
        out_char(o, ')');
    }
    out_str(o, " 0)");
}

/* Writes truncating division or remainder. SMT-LIB's `div` and `mod` are Euclidean, which agrees
   with truncation only for a non-negative dividend, so a negative dividend is negated first. */
static void put_division(Out *o, const Formula *a)
{
    Out x = {0}, y = {0};
    bool quotient = a->kind == F_DIV;
    const char *op = quotient ? "div" : "mod";
    smtlib_name(&x, a->operands[0]);
    smtlib_name(&y, a->operands[1]);
    out_printf(o, "(ite (= %s 0) 0 (ite (>= %s 0) (%s %s %s) (- (%s (- %s) %s))))", y.data, x.data,
               op, x.data, y.data, op, x.data, y.data);
    out_free(&x);
    out_free(&y);
}

void smtlib_body(Out *o, const Formula *a)
{
    switch (a->kind) {
    case F_SUM: put_sum(o, a); return;
    case F_MUL: smtlib_operation(o, "*", a); return;
    case F_DIV:
    case F_REM: put_division(o, a); return;
    case F_ITE: smtlib_operation(o, "ite", a); return;
    case F_AND: smtlib_operation(o, "and", a); return;
    case F_OR: smtlib_operation(o, "or", a); return;
    case F_NOT: smtlib_operation(o, "not", a); return;
    case F_LE_ZERO: smtlib_operation(o, ">= 0", a); return;
    case F_EQ_ZERO: smtlib_operation(o, "= 0", a); return;
    case F_SYMBOL:
    case F_BOOL_VAR:
    case F_TRUE:
    case F_FALSE: return;
    }
}

/* Whether the solver ran the whole script. Its exit code cannot be used for this, because z3
   reports an error when the script requests values after `unsat`. */
static bool is_complete(const Out *response)
{
    static const char end[] = "\ndone\n";
    size_t n = sizeof end - 1;
    return response->len > n && memcmp(response->data + response->len - n, end, n) == 0 &&
           strlen(response->data) == response->len;
}

const char *smtlib_run(const Out *script, const SmtOptions *o, const char **why)
{
    Out response = {.arena = script->arena};
    char *program = arena_printf(script->arena, "%s", o->program);
    static char input[] = "-in", language[] = "-smt2";
    char *const argv[] = {program, language, input, NULL};
    ProcessEnd end = process_run(argv, script, &response, o->timeout_ms);
    if (end == PROCESS_MISSING)
        *why = arena_printf(script->arena, "this needs an SMT solver, and `%s` cannot be started",
                            program);
    else if (end == PROCESS_SILENT)
        *why = "the solver timed out";
    else if (!is_complete(&response))
        *why = "the solver failed";
    else
        return response.data;
    *o->failed = true;
    return NULL;
}
