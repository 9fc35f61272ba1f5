/* Translates calls and references to declarations into terms (see meaning.h). */
#include "breaking/meaning.h"

#include "sema/tools.h"

#include <inttypes.h>

enum { MAX_CALLS = 500 }; /* limit on the depth of nested calls */

/* ---- names --------------------------------------------------------------------------------- */

/* Returns the name of `d`, qualified by its owner but not by its module: moving a declaration to
   another module does not change its meaning. */
static const char *own_name(Reader *r, const Def *d)
{
    const Def *owner = d->parent;
    if (!owner || owner->kind == DEF_MODULE || !owner->name)
        return d->name->text;
    return arena_printf(r->arena, "%s.%s", owner->name->text, d->name->text);
}

const char *mean_member_name(const Reader *r, const Def *d)
{
    Sym old = map_get(r->renames, map_key(d));
    return (old ? old : d->name)->text;
}

static const Term *by_name(Reader *r, const Def *d, const Term *const *parts, uint32_t n)
{
    return term_make(r->terms, TERM_OTHER, arena_printf(r->arena, "name %s", own_name(r, d)), parts,
                     n);
}

static void mention(Reader *r, Def *d)
{
    for (uint32_t i = 0; i < r->named.len; i++)
        if (r->named.data[i].def == d)
            return;
    const Named n = {d, r->by};
    vec_push(r->arena, &r->named, n);
}

/* ---- functions ----------------------------------------------------------------------------- */

static bool is_running(const Reader *r, const Def *d)
{
    for (uint32_t i = 0; i < r->running.len; i++)
        if (r->running.data[i] == d)
            return true;
    return false;
}

/* Translates a call of `d`, inlining its body in READ_THROUGH mode. A recursive call is represented
   by the function's name, because the body is already part of the term. */
static const Term *call(Reader *r, Def *d, TypeArgs types, const Term *self,
                        const Term *const *args, uint32_t n)
{
    if (r->mode == READ_THROUGH && d->fun->body && !is_running(r, d)) {
        TypeArgs outer = r->types;
        r->types = types;
        vec_push(r->arena, &r->running, d);
        if (r->running.len == MAX_CALLS)
            r->left = 0;
        const Term *t = mean_body(r, d->fun, self, args, n);
        r->running.len--;
        r->types = outer;
        return t;
    }
    TermVec all = {0};
    if (self)
        vec_push(r->arena, &all, self);
    for (uint32_t i = 0; i < n; i++)
        vec_push(r->arena, &all, args[i]);
    if (r->mode == READ_NAMES)
        mention(r, d);
    return by_name(r, d, all.data, all.len);
}

static Type *known_type(const Reader *r, Type *t)
{
    return type_subst(r->program->types, t, r->types.params, r->types.args, r->types.n);
}

/* If `d` is a trait method, returns its implementation for the type `self`. Otherwise returns
   `d`. */
static Def *own_method(Def *d, const Type *self)
{
    bool of_trait = d->parent && d->parent->kind == DEF_TRAIT;
    Def *own = of_trait && self ? sema_method(self, d->name) : NULL;
    return own ? own : d;
}

static const Term *call_target(Reader *r, const CallTarget *t, const Type *receiver,
                               const Term *self, const Term *const *args, uint32_t n)
{
    Type **types = ARENA_ARRAY(r->arena, Type *, t->targs.len);
    for (uint32_t i = 0; i < t->targs.len; i++)
        types[i] = known_type(r, t->targs.data[i]);
    Def *d = own_method(t->def, t->targs.len ? types[0] : receiver);
    TypeArgs all = {d->fun->tparams.data, types, t->targs.len};
    /* The call resolved to an implementation of a trait method. Use the type arguments of the
       implementing type instead of those of the call. */
    if (d != t->def) {
        all.args = t->targs.len ? types[0]->args.data : NULL;
        all.n = t->targs.len ? types[0]->args.len : 0;
    }
    all.n = all.n < d->fun->tparams.len ? all.n : d->fun->tparams.len;
    return call(r, d, all, self, args, n);
}

/* ---- built-in functions -------------------------------------------------------------------- */

static const Term *call_builtin(Reader *r, const Expr *e, Builtin b, const Term *const *all,
                                uint32_t n)
{
    if (b == BI_LIST_ALL || b == BI_LIST_ANY)
        return term_make(r->terms, b == BI_LIST_ALL ? TERM_ALL : TERM_ANY, "", all, n);
    if (b == BI_LIST_CONTAINS && n == 2)
        return term_make(r->terms, TERM_IN, "", (const Term *[]){all[1], all[0]}, 2);
    if (b == BI_STR_MATCHES)
        return term_make(r->terms, TERM_MATCHES, "", all, n);
    const char *name = sema_builtin_name(b);
    /* include the result type in the name, because parse() behaves differently for each type */
    if (b == BI_STR_PARSE)
        name = arena_printf(r->arena, "parse %s", type_name(r->program->types, e->type));
    const Term *t = term_make(r->terms, TERM_OTHER, name, all, n);
    bool unwraps =
        b == BI_OPT_UNWRAP || b == BI_OPT_EXPECT || b == BI_RES_UNWRAP || b == BI_RES_EXPECT;
    return unwraps ? mean_may_trap(r, t) : t;
}

/* ---- any call ------------------------------------------------------------------------------ */

const Term *mean_target(Reader *r, Expr *e, const CallTarget *t, Expr *receiver, Expr *const *args,
                        uint32_t n)
{
    const Term **all = ARENA_ARRAY(r->arena, const Term *, n + 1);
    const Term **own = all + 1;
    CallKind kind = t ? t->kind : CALL_UNRESOLVED;
    all[0] = receiver ? mean_expr(r, receiver) : NULL;
    for (uint32_t i = 0; i < n; i++)
        own[i] = mean_expr(r, args[i]);
    switch (kind) {
    case CALL_FUN:
    case CALL_METHOD:
    case CALL_TRAIT:
        return call_target(r, t, receiver ? known_type(r, receiver->type) : NULL, all[0], own, n);
    case CALL_VARIANT: return term_variant(r->terms, mean_member_name(r, t->def), own, n);
    case CALL_NEWTYPE: return term_record(r->terms, own, n);
    case CALL_BUILTIN:
        return call_builtin(r, e, t->builtin, receiver ? all : own, receiver ? n + 1 : n);
    case CALL_DERIVED:
        return term_make(r->terms, TERM_OTHER,
                         arena_printf(r->arena, "%s of %s", sema_builtin_name(t->builtin),
                                      type_name(r->program->types, known_type(r, e->type))),
                         own, n);
    case CALL_VALUE:
    case CALL_UNRESOLVED: break;
    }
    all[0] = e->kind == EX_CALL && e->call.callee ? mean_expr(r, e->call.callee)
                                                  : term_name(r->terms, "...");
    return term_make(r->terms, TERM_OTHER, "apply", all, n + 1);
}

/* Translates a function `f` that is used as a value. It gets the same term as the closure `|x|
   f(x)`. */
static const Term *mean_function(Reader *r, Def *d, const Expr *e)
{
    uint32_t level = r->level, n = d->fun->params.len;
    const Term **args = ARENA_ARRAY(r->arena, const Term *, n);
    for (uint32_t i = 0; i < n; i++)
        args[i] = mean_variable(r, NULL);
    TypeArgs types = {d->fun->tparams.data, NULL, 0};
    if (e->kind == EX_NAME && e->name.targs) {
        types.n = d->fun->tparams.len;
        types.args = ARENA_ARRAY(r->arena, Type *, types.n);
        for (uint32_t i = 0; i < types.n; i++)
            types.args[i] = known_type(r, e->name.targs[i]);
    }
    const Term *body = call(r, d, types, NULL, args, n);
    r->level = level;
    return term_with(r->terms, "fun", body);
}

static const Term *mean_constant(Reader *r, Def *d)
{
    Expr *value = d->constant->decl ? d->constant->decl->value : NULL;
    if (r->mode == READ_NAMES)
        mention(r, d);
    if (r->mode == READ_NAMES || !value || d->constant->decl->is_var)
        return by_name(r, d, NULL, 0);
    return mean_alone(r, value);
}

const Term *mean_def(Reader *r, Def *d, Expr *e)
{
    switch ((int)d->kind) {
    case DEF_CONST: return mean_constant(r, d);
    case DEF_FUN: return mean_function(r, d, e);
    case DEF_VARIANT: return term_variant(r->terms, mean_member_name(r, d), NULL, 0);
    default: return by_name(r, d, NULL, 0);
    }
}

const Term *mean_default(Reader *r, const FieldInfo *f)
{
    if (!f->decl || !f->decl->value) {
        if (f->type && f->type->kind == TY_OPTION)
            return term_variant(r->terms, "None", NULL, 0);
        return term_name(r->terms, "default");
    }
    if (r->mode != READ_NAMES)
        return mean_alone(r, f->decl->value);
    mention(r, f->def);
    return by_name(r, f->def, NULL, 0);
}
