/* Emits a function: its signature, parameters, prologue and epilogue. */
#include "emit/c/c.h"
#include "emit/personal.h"

#include "hir/order.h"
#include "hir/walk.h"

#include <string.h>

void c_param_type(Cg *g, CUnit *u, CText *o, HType *t, bool is_ref)
{
    const char *name = c_type(g, u, t);
    if (is_ref)
        c_printf(o, "%s *", name);
    else if (c_info(g, t)->by_pointer)
        c_printf(o, "const %s *", name);
    else
        c_printf(o, "%s ", name);
}

static const char *param_name(Cg *g, const HLocal *l)
{
    if (strcmp(l->name, "this") == 0)
        return "self";
    const char *name = c_variable(g, l->name);
    return c_stem_is(name, "self") ? arena_printf(g->arena, "%s_", name) : name;
}

/* Whether `f` returns its result through a pointer parameter. This applies to libdol's callbacks
   (getters for violation reports, and incremental aggregates) whose result type is not Bool. */
bool c_gives_by_pointer(const HFunc *f)
{
    return (f->kind == HF_CONSTRAINT || hir_works_in_parts(f)) && f->result->kind != HT_BOOL;
}

/* ---- small functions ---- */

enum { SMALL = 24 }; /* maximum number of expressions in a function that gets an inline hint */

typedef struct Size {
    uint32_t expressions;
    bool loops;
} Size;

static void count_expr(void *user, const HExpr *e)
{
    (void)e;
    ((Size *)user)->expressions++;
}

static void find_loop(void *user, const HStmt *s)
{
    ((Size *)user)->loops |= s->kind == HS_LOOP || s->kind == HS_RANGE;
}

/* Whether the function is worth an inline hint. Without it, a C compiler does not inline a public
   function that is used more than once. */
static bool is_small(const HFunc *f)
{
    Size size = {0};
    c_walk_block(&(CWalk){&size, count_expr, find_loop}, &f->body);
    return !size.loops && size.expressions <= SMALL;
}

/* ---- signatures ---- */

/* Writes the signature of `f`, followed by `tail`. If `f` has a wrapper, `inner` selects the static
   function that holds the real body instead of the wrapper. `locals` holds the C names of the
   variables, or is NULL for a prototype. */
static void signature(Cg *g, CUnit *u, CText *o, HFunc *f, bool inner, const char *const *locals,
                      const char *tail)
{
    const CFunc *c = &g->funcs[f->id];
    bool is_static = c->is_private || inner;
    const char *result = c_gives_by_pointer(f) ? "void" : c_result_type(g, u, f->result);
    bool hint = !is_static && locals && !c->wrapped && is_small(f);
    c_code(o, is_static ? "static " : hint ? "DOL_INLINE " : "");
    c_printf(o, "%s %s(", result, inner ? c_derived(g, c->name, "body") : c->name);
    c_align(o);
    c_code(o, "dol_Context *ctx");
    if (c->untyped)
        c_code(o, c_gives_by_pointer(f) ? ", const void *value_, void *result_"
                                        : ", const void *value_");
    else if (f->kind == HF_CLOSURE)
        c_code(o, ", const void *env_");
    uint32_t first = f->kind == HF_CLOSURE ? f->ncaptures : 0;
    for (uint32_t i = first; !c->untyped && i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        c_code(o, ", ");
        c_param_type(g, u, o, l->type, l->kind == HL_REF);
        c_put(o, locals ? locals[i] : param_name(g, l));
    }
    c_code(o, tail);
}

void c_declare_function(Cg *g, CUnit *u, CText *o, HFunc *f)
{
    bool marked = !g->funcs[f->id].is_private && !(f->effects & HEFF_ALLOCS);
    signature(g, u, o, f, false, NULL, marked ? ") DOL_NO_ALLOC;\n" : ");\n");
}

static void open_constraint(Fn *fn)
{
    HLocal *l = fn->f->locals.data[0];
    const char *type = c_type(fn->g, fn->u, l->type);
    if (!(fn->flags[0] & LOCAL_READ)) {
        c_code(fn->o, "    (void)value_;\n");
    } else if (c_info(fn->g, l->type)->by_pointer) {
        c_code(fn->o, "    const ");
        c_put(fn->o, type);
        c_code(fn->o, " *");
        c_put(fn->o, fn->locals[0]);
        c_code(fn->o, " = value_;\n");
    } else {
        c_printf(fn->o, "    const %s %s = *(const %s *)value_;\n", type, fn->locals[0], type);
    }
}

static void open_closure(Fn *fn)
{
    HFunc *f = fn->f;
    bool any = false;
    for (uint32_t i = 0; i < f->ncaptures; i++)
        any |= (fn->flags[i] & LOCAL_READ) != 0;
    if (!any) {
        c_code(fn->o, "    (void)env_;\n");
        return;
    }
    const char *name = c_derived(fn->g, fn->g->funcs[f->id].name, "env");
    c_printf(fn->o, "    const struct %s *env = (const struct %s *)env_;\n", name, name);
    for (uint32_t i = 0; i < f->ncaptures; i++) {
        HLocal *l = f->locals.data[i];
        if (!(fn->flags[i] & LOCAL_READ))
            continue;
        bool pointer = c_info(fn->g, l->type)->by_pointer;
        c_printf(fn->o, "    const %s %s%s = %senv->%s;\n", c_type(fn->g, fn->u, l->type),
                 pointer ? "*" : "", fn->locals[i], pointer ? "&" : "", c_variable(fn->g, l->name));
    }
}

static void note_unused(Fn *fn)
{
    HFunc *f = fn->f;
    uint32_t first = f->kind == HF_CLOSURE ? f->ncaptures : 0;
    for (uint32_t i = first; i < f->nparams; i++)
        if (!fn->flags[i])
            c_printf(fn->o, "    (void)%s;\n", fn->locals[i]);
}

/* The wrapper function around a body. A function needs a wrapper if it is recursive, if its changes
   can be rolled back, or if it modifies a system that has laws. */
typedef struct Wrapper {
    Cg *g;
    CUnit *u;
    CText *o;
    HFunc *f;
    const char *const *locals;
    bool value; /* the generated C function has a non-void return type */
} Wrapper;

static void wrapper_opens(const Wrapper *w, const HSystem *lawful)
{
    HFunc *f = w->f;
    if (lawful && f->kind == HF_SYSTEM)
        c_printf(w->o, "    dol_LawFrame laws_;\n    dol_laws_begin(ctx, &laws_, &%s, %s);\n",
                 c_laws(w->g, w->u, lawful), w->locals[0]);
    if (f->is_atomic) {
        c_code(w->o, "    dol_Mark mark_ = dol_mark(ctx);\n");
        for (uint32_t i = 0; i < f->nparams; i++)
            if (f->locals.data[i]->kind == HL_REF)
                c_printf(w->o, "    const %s %s_before_ = *%s;\n",
                         c_type(w->g, w->u, f->locals.data[i]->type), w->locals[i], w->locals[i]);
    }
    if (w->g->funcs[f->id].recursive)
        c_printf(w->o, "    dol_enter(ctx, %s);\n", c_place(w->g, f->span));
}

static void wrapper_calls(const Wrapper *w)
{
    HFunc *f = w->f;
    const CFunc *c = &w->g->funcs[f->id];
    c_code(w->o, "    ");
    if (w->value)
        c_printf(w->o, "%s result_ = ", c_type(w->g, w->u, f->result));
    c_printf(w->o, "%s(ctx", c_derived(w->g, c->name, "body"));
    if (f->kind == HF_CLOSURE)
        c_code(w->o, ", env_");
    if (c->untyped)
        c_code(w->o, c_gives_by_pointer(f) ? ", value_, result_" : ", value_");
    uint32_t first = f->kind == HF_CLOSURE ? f->ncaptures : 0;
    for (uint32_t i = first; !c->untyped && i < f->nparams; i++)
        c_printf(w->o, ", %s", w->locals[i]);
    c_code(w->o, ");\n");
    if (c->recursive)
        c_code(w->o, "    dol_leave(ctx);\n");
}

static void wrapper_takes_back(const Wrapper *w)
{
    HFunc *f = w->f;
    bool fallible = f->result->kind == HT_VARIANT && f->result->variant_origin == HV_RESULT;
    if (!fallible) {
        c_code(w->o, "    dol_keep(ctx, mark_);\n");
        return;
    }
    c_code(w->o, "    if (result_.ok) {\n        dol_keep(ctx, mark_);\n    } else {\n"
                 "        dol_rollback(ctx, mark_);\n");
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            c_printf(w->o, "        *%s = %s_before_;\n", w->locals[i], w->locals[i]);
    c_code(w->o, "    }\n");
}

static void emit_wrapper(Cg *g, CUnit *u, CText *o, HFunc *f, const char *const *locals)
{
    Wrapper w = {g, u, o, f, locals, f->result->kind != HT_UNIT && !c_gives_by_pointer(f)};
    const HSystem *lawful = hir_lawful(g->hp, f);
    c_code(o, "\n");
    c_comment(o, f->doc, 0);
    signature(g, u, o, f, false, locals, ")");
    c_code(o, "\n{\n");
    wrapper_opens(&w, lawful);
    wrapper_calls(&w);
    if (f->is_atomic)
        wrapper_takes_back(&w);
    if (lawful && f->kind == HF_SYSTEM)
        c_printf(o, "    dol_laws_end(ctx, &laws_, %s);\n", locals[0]);
    else if (lawful)
        c_printf(o, "    dol_laws_made(ctx, &%s, &result_);\n", c_laws(g, u, lawful));
    c_code(o, w.value ? "    return result_;\n}\n" : "}\n");
}

static bool mentions_context(const char *body)
{
    for (const char *p = body; (p = strstr(p, "ctx")) != NULL; p += 3)
        if ((p[3] == ',' || p[3] == ')') && (p[-1] == '(' || p[-1] == ' '))
            return true;
    return false;
}

static void drop_last_return(CText *o)
{
    const Out *body = &o->out;
    static const char last[] = "\n    return;\n";
    size_t n = sizeof last - 1;
    if (body->len > n && memcmp(body->data + body->len - n, last, n) == 0 &&
        body->data[body->len - n - 1] != ':') {
        c_cut(o, body->len - (n - 1));
    }
}

void c_emit_function(Cg *g, CUnit *u, CText *o, HFunc *f)
{
    CFunc *c = &g->funcs[f->id];
    CText body = g->scratch;
    c_cut(&body, 0);
    Fn fn = {.g = g, .u = u, .o = &body, .f = f, .indent = 1};
    hir_follow_aliases(g->hp, f);
    fn.alias_of = hir_aliases(g->hp, f);
    c_study_locals(&fn);
    if (c->untyped)
        open_constraint(&fn);
    else if (f->kind == HF_CLOSURE)
        open_closure(&fn);
    if (!c->untyped)
        note_unused(&fn);
    /* A condition with a contract promises to change nothing. It cannot trap either. */
    bool pure = g->options->acsl && f->kind == HF_CONSTRAINT && !(f->effects & HEFF_TRAPS);
    c_block(&fn, pure ? &f->body : emit_body(g->hp, f));
    if (f->result->kind == HT_UNIT)
        drop_last_return(&body);
    else if (!c_leaves(&f->body))
        c_printf(&body, "    dol_trap(ctx, DOL_TRAP_UNREACHABLE, %s);\n", c_place(g, f->span));
    c_code(o, "\n");
    if (!c->wrapped)
        c_comment(o, f->doc, 0);
    if (g->options->acsl)
        c_contract(g, o, f, fn.locals);
    signature(g, u, o, f, c->wrapped, fn.locals, ")");
    c_code(o, "\n{\n");
    if (!body.out.len || !mentions_context(body.out.data))
        c_code(o, "    (void)ctx;\n");
    c_add(o, &body);
    c_code(o, "}\n");
    g->scratch = body;
    if (c->wrapped)
        emit_wrapper(g, u, o, f, fn.locals);
}
