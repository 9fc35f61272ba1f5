/* Local type inference: the type variables of a body are unified while its expressions are checked,
   and resolved at its end. */
#include "sema/check.h"
#include "syntax/token.h"

#include <math.h>
#include <string.h>

Type *new_var(Sema *sm, VarClass c, Span at)
{
    Type *v = type_var(sm->tt, c, at);
    vec_push(sm->a, &sm->work.vars, v);
    return v;
}

void pend(Sema *sm, Type **slot)
{
    vec_push(sm->a, &sm->work.pending, slot);
}

void set_type(Sema *sm, Expr *e, Type *t)
{
    e->type = t;
    if (t->has_var)
        pend(sm, &e->type);
}

Type *fail(Sema *sm, Expr *e)
{
    e->type = sm->type_error;
    return e->type;
}

static bool bind(Sema *sm, Type *v, Type *t)
{
    if (v == t)
        return true;
    if (t->kind == TY_VAR) {
        if (t->var_class == VAR_ANY) {
            t->bound = v;
            return true;
        }
        /* An integer literal is allowed where a float is expected. */
        if (v->var_class == VAR_FLOAT && t->var_class == VAR_INT)
            t->bound = v;
        else
            v->bound = t;
        return true;
    }
    if (v->var_class == VAR_INT && !type_is_numeric(t) && t->kind != TY_ERROR)
        return false;
    if (v->var_class == VAR_FLOAT && !type_is_float(t) && t->kind != TY_ERROR)
        return false;
    if (type_mentions(sm->tt, v, t))
        return false;
    v->bound = t;
    return true;
}

/* After this many steps, unification memoizes the type pairs that it has compared, because heavily
   shared types would otherwise take exponential time. */
enum { MANY_STEPS = 20000 };

static bool unified_before(Sema *sm, const Type *a, const Type *b)
{
    if (++sm->work.unify_steps < MANY_STEPS)
        return false;
    uint64_t pair = (uint64_t)a->id << 32 | b->id;
    return map_put(sm->a, &sm->work.unified, pair, sm) != NULL;
}

static bool unify_parts(Sema *sm, Type *a, Type *b)
{
    if (a->args.len && unified_before(sm, a, b))
        return true; /* this pair was unified before, and any mismatch was reported then */
    if (a->kind != b->kind || a->def != b->def || a->args.len != b->args.len ||
        a->mut_mask != b->mut_mask)
        return false;
    for (uint32_t i = 0; i < a->args.len; i++)
        if (!unify(sm, a->args.data[i], b->args.data[i]))
            return false;
    return !a->result || unify(sm, a->result, b->result);
}

bool unify(Sema *sm, Type *a, Type *b)
{
    a = type_resolve(a);
    b = type_resolve(b);
    if (a == b || a->kind == TY_ERROR || b->kind == TY_ERROR) {
        if (a->kind == TY_VAR && b->kind == TY_ERROR)
            a->bound = b; /* binding to the error type suppresses further errors */
        else if (b->kind == TY_VAR && a->kind == TY_ERROR)
            b->bound = a;
        return true;
    }
    if (a->kind == TY_NEVER || b->kind == TY_NEVER)
        return true;
    if (a->kind == TY_VAR)
        return bind(sm, a, b);
    if (b->kind == TY_VAR)
        return bind(sm, b, a);
    return unify_parts(sm, a, b);
}

/* ---- mismatches ---------------------------------------------------------------------------- */

static const char *source_text(Sema *sm, Span at)
{
    const SourceFile *f = sources_find(&sm->s->sources, at.lo);
    if (!f || at.hi < at.lo || at.hi - f->base > f->len)
        return NULL;
    return arena_strndup(sm->a, f->text + (at.lo - f->base), at.hi - at.lo);
}

static bool needs_parens(const Expr *e)
{
    return !e->parens && (e->kind == EX_BINARY || e->kind == EX_UNARY || e->kind == EX_CAST ||
                          e->kind == EX_IF || e->kind == EX_MATCH || e->kind == EX_CLOSURE);
}

/* Adds a suggested fix that puts the text `before` in front of `e` and the text `after` behind it.
   Parenthesises `e` if necessary. */
static void fix_wrap(Sema *sm, Diag *d, const Expr *e, const char *before, const char *after,
                     const char *label)
{
    const char *text = source_text(sm, e->span);
    if (!text)
        return;
    bool paren = needs_parens(e) && !*before;
    const char *wrapped =
        arena_printf(sm->a, "%s%s%s%s%s", before, paren ? "(" : "", text, paren ? ")" : "", after);
    diag_fix(sm->d, d, FIX_MAYBE, e->span, wrapped, "%s", label);
}

static bool same_enum_owner(const Type *want, const Type *found)
{
    return found->kind == TY_ENUM && found->def->kind == DEF_ENUM &&
           (want->kind == TY_GENE || want->kind == TY_SYSTEM) && found->def->parent == want->def;
}

/* ---- integers where floats are expected ---------------------------------------------------- */

static bool is_arithmetic(const Expr *e)
{
    return (e->kind == EX_BINARY && !e->binary.target && e->binary.op <= OP_POW) ||
           (e->kind == EX_UNARY && !e->unary.target && e->unary.op == OP_NEG);
}

static bool divides(const Expr *e)
{
    if (!is_arithmetic(e))
        return false;
    if (e->kind == EX_UNARY)
        return divides(e->unary.operand);
    return e->binary.op == OP_DIV || divides(e->binary.left) || divides(e->binary.right);
}

/* Adds a fix that converts each operand of the arithmetic expression `e` to the float type `to`.
   Literals need no conversion and are left alone. */
static void convert_operands(Sema *sm, Diag *d, const Expr *e, const char *to, bool *first)
{
    if (e->kind == EX_UNARY && is_arithmetic(e)) {
        convert_operands(sm, d, e->unary.operand, to, first);
    } else if (is_arithmetic(e)) {
        convert_operands(sm, d, e->binary.left, to, first);
        convert_operands(sm, d, e->binary.right, to, first);
    } else if (e->kind != EX_INT) {
        const char *text = source_text(sm, e->span);
        text = arena_printf(sm->a, needs_parens(e) ? "((%s) as %s)" : "(%s as %s)", text, to);
        if (*first)
            diag_fix(sm->d, d, FIX_MAYBE, e->span, text,
                     "convert the operands: a division of integers drops the remainder");
        else
            diag_fix_also(sm->d, d, e->span, text);
        *first = false;
    }
}

bool suggest_float_division(Sema *sm, Diag *d, const Expr *e, Type *want)
{
    bool first = true;
    if (!type_is_float(want) || !divides(e))
        return false;
    convert_operands(sm, d, e, type_name(sm->tt, want), &first);
    return true;
}

/* ---- other conversions --------------------------------------------------------------------- */

static void fix_char_literal(Sema *sm, Diag *d, const Expr *e)
{
    const char *text = source_text(sm, e->span);
    const char *open = strchr(text, '\''), *close = strrchr(text, '\'');
    if (open && close > open)
        diag_fix(sm->d, d, FIX_MAYBE, e->span,
                 double_quoted(sm->a, open + 1, (size_t)(close - open - 1)),
                 "a string is written in double quotes");
}

void suggest_conversion(Sema *sm, Diag *d, Expr *e, Type *found, Type *want)
{
    if (type_is_int(found) && suggest_float_division(sm, d, e, want))
        return;
    if (type_is_numeric(found) && type_is_numeric(want)) {
        const char *to = type_name(sm->tt, want);
        fix_wrap(sm, d, e, "", arena_printf(sm->a, " as %s", to),
                 arena_printf(sm->a, "convert it: as %s traps if it does not fit", to));
    } else if (want->kind == TY_OPTION && type_resolve(want->args.data[0]) == found) {
        fix_wrap(sm, d, e, "Some(", ")", "wrap it in Some");
    } else if (want->kind == TY_RESULT && type_resolve(want->args.data[0]) == found) {
        fix_wrap(sm, d, e, "Ok(", ")", "wrap it in Ok");
    } else if ((found->kind == TY_OPTION || found->kind == TY_RESULT) &&
               type_resolve(found->args.data[0]) == want) {
        if (can_try(sm, found))
            fix_wrap(sm, d, e, "", "?", "return from the function if there is no value");
        fix_wrap(sm, d, e, "", ".unwrap()", "trap if there is no value");
    } else if (want->kind == TY_BOOL && found->kind == TY_OPTION) {
        fix_wrap(sm, d, e, "", ".is_some()", "ask whether there is a value");
        diag_note(sm->d, d, "the value, or a default, is written `x ?? 0`");
    } else if (want->kind == TY_BOOL && type_is_numeric(found)) {
        fix_wrap(sm, d, e, "", type_is_float(found) ? " != 0.0" : " != 0", "compare it");
    } else if (want->kind == TY_BOOL && (found->kind == TY_STRING || found->kind == TY_LIST)) {
        diag_note(sm->d, d, "`x.is_empty()` tells whether it is empty");
    } else if (want->kind == TY_STRING && e->kind == EX_CHAR) {
        fix_char_literal(sm, d, e);
    } else if (want->kind == TY_STRING && type_is_plain(found) && found->kind != TY_UNIT) {
        fix_wrap(sm, d, e, "", ".to_string()", "make it a String");
    } else if ((want->kind == TY_GENE) && want->def->info && want->def->info->lifts &&
               (type_resolve(want->def->info->fields.data[0].type) == found ||
                (found->kind == TY_VAR && found->var_class == VAR_INT))) {
        const char *field = want->def->info->fields.data[0].name->text;
        if (want->def->info->kind == GENE_NAMED)
            fix_wrap(sm, d, e, arena_printf(sm->a, "%s(", type_written(sm->tt, want)), ")",
                     "make it one");
        else
            fix_wrap(sm, d, e, arena_printf(sm->a, "%s { %s: ", type_written(sm->tt, want), field),
                     " }", "make it one");
    } else if (found->kind == TY_GENE && found->def->info && found->def->info->lifts &&
               type_resolve(found->def->info->fields.data[0].type) == want) {
        fix_wrap(sm, d, e, "",
                 arena_printf(sm->a, ".%s", found->def->info->fields.data[0].name->text),
                 "take its number");
    }
}

static Diag *report_gene_as_enum(Sema *sm, Expr *e, Type *found, Type *want)
{
    const char *gene = want->def->name->text, *field = found->def->name->text;
    Diag *d = diag_add(sm->d, DIAG_GENE_AS_ENUM, e->span, gene, gene, field);
    diag_peer(sm->d, d, want->def->span, "`%s` is a record; its enumeration is that of `%s`", gene,
              field);
    diag_note(sm->d, d,
              "declare the type that is needed here as `%s.%s`, or compare with its `.%s`", gene,
              field, field);
    return d;
}

static void report_mismatch(Sema *sm, Expr *e, Type *found, const Expect *x)
{
    Type *want = type_resolve(x->type);
    found = type_resolve(found);
    Diag *d;
    if (same_enum_owner(want, found))
        d = report_gene_as_enum(sm, e, found, want);
    else if (found->kind == TY_UNIT)
        d = diag_add(sm->d, DIAG_NO_VALUE, e->span, type_name(sm->tt, want));
    else
        d = diag_add(sm->d, DIAG_TYPE_MISMATCH, e->span, type_name(sm->tt, want),
                     type_name(sm->tt, found));
    if (x->because.lo)
        diag_peer(sm->d, d, x->because, "%s", x->why);
    complain(sm, d, e, NULL, x->because);
    suggest_conversion(sm, d, e, found, want);
}

Type *coerce(Sema *sm, Expr *e, Type *t, const Expect *x)
{
    if (x->kind != WANT_TYPE || t == x->type || unify(sm, x->type, t))
        return t;
    report_mismatch(sm, e, t, x);
    return x->type; /* continue with the expected type to avoid follow-on errors */
}

/* ---- end of a body ------------------------------------------------------------------------- */

typedef struct IntRange {
    uint64_t max, neg; /* neg: magnitude of the minimum */
} IntRange;

static IntRange int_range(const Type *t)
{
    uint32_t bits = type_bits(t);
    IntRange r;
    if (type_is_signed(t)) {
        r.neg = (uint64_t)1 << (bits - 1);
        r.max = r.neg - 1;
    } else {
        r.neg = 0;
        r.max = bits == 64 ? UINT64_MAX : ((uint64_t)1 << bits) - 1;
    }
    return r;
}

static void check_float_range(Sema *sm, Expr *e, const Expr *lit, Type *t)
{
    const Real *r = literal_real(lit);
    if (t->kind == TY_F32 ? isfinite(r->f32) : isfinite(r->f64))
        return;
    const char *max = t->kind == TY_F32 ? "3.4028235e38" : "1.7976931348623157e308";
    diag_add(sm->d, DIAG_LITERAL_RANGE, e->span, type_name(sm->tt, t),
             arena_printf(sm->a, "-%s", max), max);
}

/* Checks that the numeric literal `e`, possibly negated, fits its type. */
void check_literal_range(Sema *sm, Expr *e)
{
    bool negative = e->kind == EX_UNARY;
    Expr *lit = negative ? e->unary.operand : e;
    Type *t = type_resolve(e->type);
    if (type_is_float(t))
        check_float_range(sm, e, lit, t);
    if (!type_is_int(t) || lit->kind != EX_INT)
        return;
    IntRange r = int_range(t);
    uint64_t limit = negative ? r.neg : r.max;
    if (!lit->integer.too_big && lit->integer.value <= limit)
        return;
    const char *low =
        type_is_signed(t) ? arena_printf(sm->a, "-%llu", (unsigned long long)r.neg) : "0";
    Diag *d = diag_add(sm->d, DIAG_LITERAL_RANGE, e->span, type_name(sm->tt, t), low,
                       arena_printf(sm->a, "%llu", (unsigned long long)r.max));
    if (negative && !type_is_signed(t))
        diag_note(sm->d, d, "%s has no negative values", type_name(sm->tt, t));
}

static void default_vars(Sema *sm)
{
    /* If a literal is too large for Int64, its type defaults to UInt64. */
    for (uint32_t i = 0; i < sm->work.literals.len; i++) {
        Expr *e = sm->work.literals.data[i];
        Type *t = type_resolve(e->type);
        if (t->kind == TY_VAR && t->var_class == VAR_INT && e->kind == EX_INT &&
            (e->integer.too_big || e->integer.value > INT64_MAX))
            t->bound = type_basic(sm->tt, TY_U64);
    }
    for (uint32_t i = 0; i < sm->work.vars.len; i++) {
        Type *v = sm->work.vars.data[i];
        if (v->bound || v->var_class == VAR_ANY)
            continue;
        v->bound = type_basic(sm->tt, v->var_class == VAR_INT ? TY_I64 : TY_F64);
    }
}

/* Reports type variables that could not be inferred: once per location, and only if no other error
   explains them. */
static void report_open_vars(Sema *sm)
{
    bool silent = diags_errors(sm->d) > sm->work.body->errors;
    for (uint32_t i = 0; i < sm->work.vars.len; i++) {
        Type *v = sm->work.vars.data[i];
        if (v->bound)
            continue;
        v->bound = sm->type_error;
        if (silent || !v->var_span.lo)
            continue;
        Diag *d = diag_add(sm->d, DIAG_CANNOT_INFER, v->var_span);
        if (!explain_missing_this(sm, d, v->var_span))
            diag_note(sm->d, d,
                      "give the variable a type, as in `let x: List<UInt64> = []`, or use it "
                      "where its type is clear");
        /* report only the first; the other unresolved variables usually depend on it */
        silent = true;
    }
}

void finish_inference(Sema *sm)
{
    report_undeclared(sm);
    default_vars(sm);
    if (sm->work.vars.len)
        report_open_vars(sm);
    for (uint32_t i = 0; i < sm->work.pending.len; i++)
        *sm->work.pending.data[i] = type_zonk(sm->tt, *sm->work.pending.data[i]);
    for (uint32_t i = 0; i < sm->work.literals.len; i++)
        check_literal_range(sm, sm->work.literals.data[i]);
    for (uint32_t i = 0; i < sm->work.needs.len; i++) {
        Need *n = &sm->work.needs.data[i];
        require(sm, type_zonk(sm->tt, n->type), n->need, n->at, n->what);
    }
    sm->work.vars.len = sm->work.pending.len = sm->work.literals.len = sm->work.needs.len = 0;
    sm->work.unify_steps = 0;
    sm->work.unified = (Map){0};
}
