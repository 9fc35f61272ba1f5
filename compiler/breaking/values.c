#include "breaking/values.h"

#include "util/stack.h"
#include "eval/eval.h"
#include "hir/lower.h"
#include "sema/flow.h"

typedef struct Known {
    const Term *value; /* NULL if evaluation failed or the value is too large for a term */
} Known;

struct Values {
    Program *program;
    Terms *terms;
    HProgram *hir; /* the expressions lowered so far; created on first use */
    Map known;     /* cache: maps an Expr to the result of evaluating it (a Known) */
};

Values *values_new(Program *p, Terms *terms)
{
    Values *v = ARENA_NEW(p->session->arena, Values);
    v->program = p;
    v->terms = terms;
    return v;
}

/* ---- closed (constant) expressions --------------------------------------------------------- */

static bool is_pure_call(const CallTarget *t)
{
    switch (t->kind) {
    case CALL_VARIANT:
    case CALL_NEWTYPE:
    case CALL_DERIVED: return true;
    case CALL_BUILTIN: return !(t->builtin == BI_BALANCE_BEFORE || t->builtin == BI_BALANCE_AFTER);
    case CALL_FUN:
    case CALL_METHOD: return t->def->fun->body && !(t->def->fun->effects & EFF_IMPURE);
    case CALL_UNRESOLVED:
    case CALL_VALUE:
    case CALL_TRAIT: return false;
    }
    return false;
}

static bool is_closed(Expr *e);

static void look_at_part(void *closed, Expr *part)
{
    bool *all = closed;
    *all = *all && is_closed(part);
}

static bool parts_are_closed(Expr *e)
{
    bool all = true;
    flow_children(e, look_at_part, &all);
    return all;
}

/* Whether `e` calls a pure function with a constant receiver and constant arguments. */
static bool call_is_closed(Expr *e)
{
    if (!e->call.target || !is_pure_call(e->call.target))
        return false;
    for (uint32_t i = 0; i < e->call.args.len; i++)
        if (!is_closed(e->call.args.data[i]))
            return false;
    return !e->call.receiver || is_closed(e->call.receiver);
}

static bool is_closed(Expr *e)
{
    if (!e->type || e->type->has_param || e->type->kind == TY_NEVER)
        return false;
    switch ((int)e->kind) {
    case EX_INT:
    case EX_FLOAT:
    case EX_BOOL:
    case EX_STRING:
    case EX_CHAR:
    case EX_NULL: return true;
    case EX_NAME:
        return e->name.def && (e->name.def->kind == DEF_CONST || e->name.def->kind == DEF_VARIANT);
    case EX_CALL: return call_is_closed(e);
    case EX_UNARY:
        return (!e->unary.target || is_pure_call(e->unary.target)) && parts_are_closed(e);
    case EX_BINARY:
        return (!e->binary.target || is_pure_call(e->binary.target)) && parts_are_closed(e);
    case EX_LIST:
    case EX_TUPLE:
    case EX_MAP:
    case EX_CAST:
    case EX_RANGE: return parts_are_closed(e);
    default: return false;
    }
}

/* ---- values as terms ----------------------------------------------------------------------- */

typedef struct Reading {
    Terms *terms;
    Layouts layouts;
    uint32_t left; /* remaining size budget for the term, in nodes */
} Reading;

static const Term *term_of(Reading *r, const HType *t, const Word *v);

static const Term *term_of_integer(Reading *r, const HType *t, Word w)
{
    if (t->kind != HT_U64 || w <= INT64_MAX)
        return term_int(r->terms, (int64_t)w);
    Out o = {0};
    out_u64(&o, w);
    const Term *term = term_name(r->terms, o.data);
    out_free(&o);
    return term;
}

static const Term *term_of_parts(Reading *r, const HType *t, const Word *v)
{
    Parts p = value_parts(&r->layouts, t, v);
    TermVec parts = {0};
    for (uint32_t i = 0; i < p.count; i++)
        vec_push(r->layouts.arena, &parts, term_of(r, p.fields[i].type, v + p.offsets[i]));
    if (t->kind == HT_VARIANT)
        return term_variant(r->terms, t->cases.data[v[0]].name, parts.data, parts.len);
    return term_record(r->terms, parts.data, parts.len);
}

static const Term *term_of_elements(Reading *r, const HType *t, const Seq *s)
{
    TermVec parts = {0};
    const Layout *y = layout_of(&r->layouts, t);
    for (uint64_t i = 0; i < s->len && r->left; i++) {
        const Word *x = seq_item(s, i, y->stride);
        if (t->key)
            vec_push(r->layouts.arena, &parts, term_of(r, t->key, x));
        vec_push(r->layouts.arena, &parts, term_of(r, t->elem, x + y->key));
    }
    TermKind kind = t->kind == HT_LIST ? TERM_LIST : TERM_OTHER;
    return term_make(r->terms, kind,
                     t->kind == HT_MAP   ? "map"
                     : t->kind == HT_SET ? "set"
                                         : "",
                     parts.data, parts.len);
}

static const Term *term_of(Reading *r, const HType *t, const Word *v)
{
    r->left -= r->left > 0;
    switch (t->kind) {
    case HT_UNIT: return term_name(r->terms, "()");
    case HT_BOOL: return term_bool(r->terms, *v);
    case HT_F32:
    case HT_F64: return term_float(r->terms, double_of_word(*v));
    case HT_STRING: return term_string(r->terms, str_of(*v)->text, (uint32_t)str_of(*v)->len);
    case HT_RECORD:
    case HT_VARIANT: return term_of_parts(r, t, v);
    case HT_LIST:
    case HT_SET:
    case HT_MAP: return term_of_elements(r, t, seq_of(*v));
    case HT_FUN: r->left = 0; return term_name(r->terms, "function");
    default: return term_of_integer(r, t, *v);
    }
}

/* ---- evaluating ---------------------------------------------------------------------------- */

typedef struct Evaluation {
    Values *values;
    Expr *expr;
    const Term *result;
} Evaluation;

enum { MAX_STEPS = 1000000, MAX_PARTS = 10000 };

static void evaluate(void *user)
{
    Evaluation *e = user;
    Values *v = e->values;
    FunInfo fun = {.result = e->expr->type, .body = e->expr};
    if (!v->hir)
        v->hir = lower_nothing(v->program);
    HFunc *f = lower_expression(v->hir, v->program, &fun);
    EvalOptions options = {.steps = MAX_STEPS};
    Eval *ev = eval_new(v->hir, &options);
    EvalValue value;
    if (eval_call(ev, f, NULL, 0, &value)) {
        Reading r = {v->terms, {.arena = v->program->session->arena}, MAX_PARTS};
        const Term *t = term_of(&r, value.type, value.words);
        e->result = r.left ? t : NULL;
    }
    eval_free(ev);
}

const Term *closed_value(Values *v, Expr *e)
{
    if (!is_closed(e))
        return NULL;
    Known *known = map_get(&v->known, map_key(e));
    if (!known) {
        Evaluation one = {v, e, NULL};
        on_large_stack(evaluate, &one);
        known = ARENA_NEW(v->program->session->arena, Known);
        known->value = one.result;
        map_put(v->program->session->arena, &v->known, map_key(e), known);
    }
    return known->value;
}
