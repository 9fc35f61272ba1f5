/* Expands the macros `vec!(…)` and `format!(…)` to other expressions. */
#include "sema/check.h"

#include <string.h>

static Expr *new_expr(Sema *sm, ExprKind k, Span at)
{
    Expr *e = ARENA_NEW(sm->a, Expr);
    e->kind = k;
    e->span = at;
    return e;
}

static Expr *text_piece(Sema *sm, Span at, const char *s, uint32_t n)
{
    Expr *e = new_expr(sm, EX_STRING, at);
    e->string.text = s;
    e->string.len = n;
    return e;
}

static Expr *to_text(Sema *sm, Expr *value)
{
    Expr *callee = new_expr(sm, EX_FIELD, value->span);
    callee->field.base = value;
    callee->field.name = (Name){intern_z(sm->s->names, "to_string"), value->span};
    Expr *call = new_expr(sm, EX_CALL, value->span);
    call->call.callee = callee;
    return call;
}

static Expr *concat(Sema *sm, Span at, Expr *left, Expr *right)
{
    if (!left)
        return right;
    Expr *e = new_expr(sm, EX_BINARY, at);
    e->binary.op = OP_ADD;
    e->binary.at = at;
    e->binary.left = left;
    e->binary.right = right;
    return e;
}

/* ---- format! ------------------------------------------------------------------------------- */

/* The state of expanding a format string: `format!("a {} b {e}", x)` becomes "a " + x.to_string() +
   " b " + e.to_string(). `{{` and `}}` are literal braces. */
typedef struct Format {
    Expr *call, *text;
    Expr *sum;        /* the expansion so far, or NULL */
    uint32_t used;    /* number of arguments used so far */
    uint32_t written; /* offset in the source after the last placeholder */
} Format;

static void add_text(Sema *sm, Format *f, const char *s, size_t n)
{
    if (n)
        f->sum = concat(sm, f->call->span, f->sum, text_piece(sm, f->text->span, s, (uint32_t)n));
}

static void add_value(Sema *sm, Format *f, Expr *value)
{
    f->sum = concat(sm, f->call->span, f->sum, to_text(sm, value));
}

/* Locates the placeholder text `s` in the source file. Returns NULL if the text does not appear
   verbatim, which happens when it contains escapes. */
static const char *in_source(const SourceFile *file, Format *f, const char *s, size_t n)
{
    const char *end = file->text + (f->text->span.hi - file->base);
    for (const char *p = file->text + (f->written - file->base); p + n + 2 <= end; p++)
        if (*p == '{' && (p[n + 1] == '}' || p[n + 1] == ':') && memcmp(p + 1, s, n) == 0) {
            f->written = file->base + (uint32_t)(p - file->text) + (uint32_t)n + 2;
            return p + 1;
        }
    return NULL;
}

/* Parses the expression in `{e}`, preserving its source location. */
static Expr *written_value(Sema *sm, Format *f, const char *s, size_t n)
{
    const SourceFile *file = sources_find(&sm->s->sources, f->text->span.lo);
    const char *at = file ? in_source(file, f, s, n) : NULL;
    if (!at) {
        diag_add(sm->d, DIAG_FORMAT_VALUE, f->text->span, (int)n, s);
        return NULL;
    }
    SourceFile part = *file;
    part.text = arena_strndup(sm->a, at, n);
    part.len = (uint32_t)n;
    part.base = file->base + (uint32_t)(at - file->text);
    return parse_expression(sm->s, &part);
}

/* Expands a placeholder: `{}`, `{:?}`, `{e}` or `{e:?}`. s is the text between the braces. */
static void place(Sema *sm, Format *f, const char *s, size_t n)
{
    if (n >= 2 && memcmp(s + n - 2, ":?", 2) == 0)
        n -= 2;
    if (n) {
        Expr *value = written_value(sm, f, s, n);
        if (value)
            add_value(sm, f, value);
        return;
    }
    if (f->used + 1 < f->call->macro.args.len)
        add_value(sm, f, f->call->macro.args.data[f->used + 1]);
    f->used++;
}

static void pieces(Sema *sm, Format *f)
{
    const char *s = f->text->string.text, *end = s + f->text->string.len;
    while (s < end) {
        const char *stop = s;
        while (stop < end && *stop != '{' && *stop != '}')
            stop++;
        bool doubled = stop + 1 < end && stop[1] == stop[0];
        add_text(sm, f, s, (size_t)(stop - s) + doubled);
        const char *close = doubled || stop == end ? NULL : memchr(stop, '}', (size_t)(end - stop));
        if (close && *stop == '{')
            place(sm, f, stop + 1, (size_t)(close - stop) - 1);
        else if (!doubled && stop < end)
            diag_add(sm->d, DIAG_FORMAT_BRACE, f->text->span, *stop, *stop, *stop);
        s = doubled ? stop + 2 : close ? close + 1 : end;
    }
}

static Type *format(Sema *sm, Expr *e)
{
    uint32_t n = e->macro.args.len;
    Format f = {.call = e, .text = n ? e->macro.args.data[0] : NULL};
    if (!f.text || f.text->kind != EX_STRING) {
        diag_add(sm->d, DIAG_FORMAT_TEXT, e->span);
        for (uint32_t i = 0; i < n; i++)
            check_any(sm, e->macro.args.data[i], NULL);
        return e->type = type_basic(sm->tt, TY_STRING);
    }
    f.written = f.text->span.lo;
    pieces(sm, &f);
    if (f.used + 1 != n)
        diag_add(sm->d, DIAG_FORMAT_COUNT, f.text->span, f.used, f.used == 1 ? "" : "s", n - 1);
    if (!f.sum)
        f.sum = text_piece(sm, f.text->span, "", 0);
    Type *t = check_any(sm, f.sum, NULL);
    expr_become(e, f.sum);
    return t;
}

/* ---- dispatch by name ---------------------------------------------------------------------- */

Type *check_macro(Sema *sm, Expr *e, Type *hint)
{
    const char *name = e->macro.name.sym ? e->macro.name.sym->text : "";
    if (strcmp(name, "vec") == 0) {
        Expr list = {.kind = EX_LIST, .span = e->span, .parens = e->parens};
        list.list.items.data = e->macro.args.data;
        list.list.items.len = e->macro.args.len;
        expr_become(e, &list);
        return check_any(sm, e, hint);
    }
    if (strcmp(name, "format") == 0)
        return format(sm, e);
    for (uint32_t i = 0; i < e->macro.args.len; i++)
        check_any(sm, e->macro.args.data[i], NULL);
    e->type = type_basic(sm->tt, TY_UNIT);
    bool print = strncmp(name, "print", 5) == 0 || strncmp(name, "eprint", 6) == 0;
    if (*name) {
        Diag *d = diag_add(sm->d, DIAG_MACRO, e->macro.name.span, name);
        if (!print &&
            explain_elsewhere(sm, d, ELSEWHERE_MACRO, e->macro.name.sym, e->macro.name.span))
            return fail(sm, e);
        diag_note(sm->d, d,
                  print ? "a specification has no output: return the text, or declare "
                          "`extern effect fun print(text: String)`"
                        : "there are only vec![…] and format!(…)");
    }
    return print ? e->type : fail(sm, e);
}
