/* Compiles the pattern of each call of `matches`. A pattern is built from string literals and
   constants with `+`. This runs after all bodies are checked, because a constant may be declared
   after its use. */
#include "sema/check.h"

#include "regex/regex.h"

/* Constants that each use the previous one twice would take exponential time to expand. */
enum { MAX_VISITS = 4 * REGEX_MAX_SOURCE, MAX_DEPTH = 1000 };

typedef struct Source {
    VEC(const Expr *) literals; /* the pattern is their concatenation */
    size_t len;
    uint32_t visits;
    const Expr *variable; /* the first part that is not a literal, a constant or a sum */
} Source;

/* The result of compiling one text, which all calls with that text share. */
typedef struct Compiled {
    const Regex *regex;
    RegexError error;
} Compiled;

static const Expr *constant_value(const Expr *e)
{
    const Def *d = e->kind == EX_NAME ? e->name.def : e->kind == EX_FIELD ? e->field.def : NULL;
    return d && d->kind == DEF_CONST && d->constant->fun ? d->constant->fun->body : NULL;
}

static bool collect(Sema *sm, Source *s, const Expr *e, uint32_t depth)
{
    if (++s->visits > MAX_VISITS || depth > MAX_DEPTH)
        return false;
    if (e->kind == EX_STRING) {
        vec_push(sm->a, &s->literals, e);
        s->len += e->string.len;
        return s->len <= REGEX_MAX_SOURCE;
    }
    if (e->kind == EX_BINARY && e->binary.op == OP_ADD)
        return collect(sm, s, e->binary.left, depth + 1) &&
               collect(sm, s, e->binary.right, depth + 1);
    if (constant_value(e))
        return collect(sm, s, constant_value(e), depth + 1);
    s->variable = e;
    return false;
}

static Sym text_of(Sema *sm, const Source *s)
{
    Out o = {.arena = sm->a};
    out_reserve(&o, s->len);
    for (uint32_t i = 0; i < s->literals.len; i++)
        out_bytes(&o, s->literals.data[i]->string.text, s->literals.data[i]->string.len);
    return intern(sm->s->names, o.data, o.len);
}

/* Returns the source location of the pattern's bytes [lo, hi), as far as they are in one literal.
 */
static Span locate(Sema *sm, const Source *s, uint32_t lo, uint32_t hi)
{
    const Expr *const *e = s->literals.data;
    for (; e + 1 < s->literals.data + s->literals.len && lo >= (*e)->string.len; e++) {
        lo -= (*e)->string.len;
        hi -= (*e)->string.len;
    }
    return string_literal_part(sm->s, *e, lo, hi < (*e)->string.len ? hi : (*e)->string.len);
}

static void note_use(Sema *sm, Diag *d, const Expr *argument)
{
    if (d->span.lo < argument->span.lo || d->span.lo >= argument->span.hi)
        diag_peer(sm->d, d, argument->span, "used as a pattern here");
}

static void report(Sema *sm, const Expr *argument, const Source *s, const RegexError *error)
{
    Diag *d;
    if (error->kind == REGEX_TOO_LARGE)
        d = diag_add(sm->d, DIAG_REGEX_TOO_LARGE, argument->span, error->cause);
    else if (error->kind == REGEX_UNSUPPORTED)
        d = diag_add(sm->d, DIAG_REGEX_UNSUPPORTED, locate(sm, s, error->lo, error->hi),
                     error->cause);
    else
        d = diag_add(sm->d, DIAG_REGEX_INVALID, locate(sm, s, error->lo, error->hi), error->cause);
    note_use(sm, d, argument);
    if (error->remedy)
        diag_note(sm->d, d, "%s", error->remedy);
}

static bool is_string(const Expr *e)
{
    return e->type && type_resolve(e->type)->kind == TY_STRING;
}

/* Reports why the text of the pattern is not known. A wrong name or type, or a constant that
   depends on itself, has been reported already. */
static void report_unknown(Sema *sm, const Expr *argument, const Source *s)
{
    if (!s->variable) {
        if (s->len > REGEX_MAX_SOURCE || !diags_errors(sm->d))
            diag_add(sm->d, DIAG_REGEX_TOO_LARGE, argument->span,
                     s->len > REGEX_MAX_SOURCE ? "it has more than 65535 bytes"
                                               : "it is joined from too many parts");
    } else if (is_string(s->variable) || !diags_errors(sm->d)) {
        Diag *d = diag_add(sm->d, DIAG_REGEX_NOT_CONSTANT, s->variable->span);
        note_use(sm, d, argument);
        diag_note(sm->d, d,
                  "patterns are compiled with the program; to look for a variable text, "
                  "use `contains`, `starts_with` or `ends_with`");
    }
}

static void compile_pattern(Sema *sm, const Expr *argument, CallTarget *target)
{
    Source source = {0};
    if (!collect(sm, &source, argument, 0)) {
        report_unknown(sm, argument, &source);
        return;
    }
    Sym text = text_of(sm, &source);
    Compiled *c = map_get(&sm->regexes, map_key(text));
    if (!c) {
        c = ARENA_NEW(sm->a, Compiled);
        c->regex = regex_compile(sm->a, text->text, text->len, &c->error);
        map_put(sm->a, &sm->regexes, map_key(text), c);
    }
    target->pattern = text;
    target->regex = c->regex;
    if (!c->regex)
        report(sm, argument, &source, &c->error);
}

void check_regexes(Sema *sm)
{
    for (uint32_t i = 0; i < sm->regex_calls.len && !session_cancelled(sm->s); i++)
        compile_pattern(sm, sm->regex_calls.data[i].argument, sm->regex_calls.data[i].target);
    sm->regex_calls.len = 0;
}
