/* Calls that follow the C calling convention, and function values. */
#include "emit/llvm/llvm.h"

#include "hir/walk.h"

#include <string.h>

/* ---- registers ---- */

LVal ll_to_register(LFunc *f, HTypeKind k, const LPart *p, LVal v)
{
    if (p->kind != 'i')
        return v;
    if (k == HT_F32 || k == HT_F64)
        v = ll_emit(f, "bitcast %s %s to i%u", ll_scalar_type(k), v, p->bytes * 8u);
    if (p->bytes * 8 == p->wide)
        return v;
    return ll_emit(f, "zext %s %s to i%u", k == HT_F32 ? "i32" : ll_scalar_type(k), v, p->wide);
}

LVal ll_from_register(LFunc *f, HTypeKind k, const LPart *p, LVal v)
{
    if (p->kind != 'i')
        return v;
    if (p->bytes * 8 < p->wide)
        v = ll_emit(f, "trunc i%u %s to %s", p->wide, v, k == HT_F32 ? "i32" : ll_scalar_type(k));
    if (k == HT_F32 || k == HT_F64)
        v = ll_emit(f, "bitcast i%u %s to %s", p->bytes * 8u, v, ll_scalar_type(k));
    return v;
}

LVal ll_load_part(LFunc *f, LVal from, const LPart *p)
{
    LVal at = ll_offset(f, from, p->offset);
    if (p->kind != 'i' || p->bytes * 8 == p->wide)
        return ll_emit(f, "load %s, ptr %s, align %u", ll_part_type(p), at, p->align);
    LVal v = ll_emit(f, "load i%u, ptr %s, align %u", p->bytes * 8u, at, p->align);
    return ll_emit(f, "zext i%u %s to i%u", p->bytes * 8u, v, p->wide);
}

void ll_store_part(LFunc *f, LVal to, const LPart *p, LVal v)
{
    LVal at = ll_offset(f, to, p->offset);
    if (p->kind != 'i' || p->bytes * 8 == p->wide) {
        ll_emit_void(f, "store %s %s, ptr %s, align %u", ll_part_type(p), v, at, p->align);
        return;
    }
    v = ll_emit(f, "trunc i%u %s to i%u", p->wide, v, p->bytes * 8u);
    ll_emit_void(f, "store i%u %s, ptr %s, align %u", p->bytes * 8u, v, at, p->align);
}

/* ---- building a call ---- */

static void add(LCall *c, const char *type, LVal v)
{
    const char *sep = c->types.len ? ", " : "";
    out_printf(&c->types, "%s%s", sep, type);
    out_printf(&c->args, "%s%s %s", sep, type, v);
}

LCall ll_call_plain(LFunc *f, const HType *result, LVal to)
{
    LGen *g = f->g;
    const Layout *l = ll_layout(g, result);
    LCall c = {.f = f, .regs = ll_registers(g), .type = result, .to = to};
    c.types.arena = c.args.arena = g->arena;
    c.pass = ll_result(g, result);
    if (!to && (ll_in_memory(g, result) || c.pass.how == L_POINTER))
        c.to = ll_temp(f, l->size);
    if (c.pass.how == L_POINTER) {
        c.regs.integers -= g->arch != L_AARCH64;
        add(&c, arena_printf(g->arena, "ptr sret([%u x i8]) align %u", l->size, l->align), c.to);
    }
    return c;
}

LCall ll_call(LFunc *f, const HType *result, LVal to)
{
    LCall c = ll_call_plain(f, result, to);
    ll_arg(&c, "ptr", "%ctx");
    return c;
}

void ll_arg(LCall *c, const char *type, LVal v)
{
    c->regs.integers--;
    add(c, type, v);
}

static LVal as_array(LFunc *f, const LPass *p, const char *type, LVal from)
{
    LVal all = "undef";
    for (uint32_t i = 0; i < p->n; i++) {
        LVal v = ll_load_part(f, from, &p->parts[i]);
        all =
            ll_emit(f, "insertvalue %s %s, %s %s, %u", type, all, ll_part_type(&p->parts[i]), v, i);
    }
    return all;
}

void ll_arg_value(LCall *c, const HType *t, LVal v)
{
    LFunc *f = c->f;
    LGen *g = f->g;
    HTypeKind k = ll_kind(g, t);
    LPass p = ll_pass(g, t, &c->regs);
    const char *part = p.n ? ll_part_type(&p.parts[0]) : "";
    const char *array = arena_printf(g->arena, "[%u x %s]", p.n, part);
    if (k == HT_UNIT)
        add(c, arena_printf(g->arena, "i8 %s", ll_extension(g, t)), "0");
    else if (p.how == L_SCALAR)
        add(c, arena_printf(g->arena, "%s %s", ll_scalar_type(k), ll_extension(g, t)), v);
    else if (k <= HT_F64)
        add(c, part, ll_to_register(f, k, &p.parts[0], v));
    else if (p.how == L_COPY)
        add(c, ll_copy_type(g, ll_layout(g, t)->size), v);
    else if (p.how == L_POINTER)
        add(c, "ptr", v);
    else if (p.how == L_ARRAY)
        add(c, array, as_array(f, &p, array, v));
    else
        for (uint32_t i = 0; i < p.n; i++)
            add(c, ll_part_type(&p.parts[i]), ll_load_part(f, v, &p.parts[i]));
}

/* Returns the call's result type with its attributes, such as "zeroext i1". */
static const char *result_text(const LCall *c)
{
    const LGen *g = c->f->g;
    return arena_printf(g->arena, "%s %s", c->pass.how == L_SCALAR ? ll_extension(g, c->type) : "",
                        ll_result_type(g, &c->pass, c->type));
}

LVal ll_call_end(LCall *c, LVal callee)
{
    LFunc *f = c->f;
    const char *type = result_text(c), *args = c->args.data ? c->args.data : "";
    /* Mark the call `noinline` if the caller is a generated wrapper that only forwards its
     * arguments. Inlining would duplicate the callee's code. */
    const char *end = f->fn || f->inlines ? "" : " noinline";
    HTypeKind k = ll_kind(f->g, c->type);
    if (c->pass.how == L_NOTHING || c->pass.how == L_POINTER) {
        ll_emit_void(f, "call %s %s(%s)%s", type, callee, args, end);
        return c->pass.how == L_POINTER && k <= HT_F64 ? ll_load(f, k, c->to) : c->to;
    }
    LVal v = ll_emit(f, "call %s %s(%s)%s", type, callee, args, end);
    if (c->pass.how == L_SCALAR)
        return v;
    if (k <= HT_F64)
        return ll_from_register(f, k, &c->pass.parts[0], v);
    for (uint32_t i = 0; i < c->pass.n; i++) {
        LVal part = c->pass.n == 1 ? v
                                   : ll_emit(f, "extractvalue %s %s, %u",
                                             ll_result_type(f->g, &c->pass, c->type), v, i);
        ll_store_part(f, c->to, &c->pass.parts[i], part);
    }
    return c->to;
}

static LVal declared(const LCall *c, const char *name, const char *attributes)
{
    LGen *g = c->f->g;
    if (ll_is_new(g, name))
        out_printf(&g->globals, "declare %s @%s(%s)%s\n", result_text(c), name,
                   c->types.data ? c->types.data : "", attributes);
    return arena_printf(g->arena, "@%s", name);
}

LVal ll_call_runtime(LCall *c, const char *name)
{
    return ll_call_end(c, declared(c, name, ""));
}

void ll_call_trap(LCall *c, const char *name)
{
    ll_call_end(c, declared(c, name, " cold noreturn"));
    ll_unreachable(c->f);
}

/* ---- call expressions ---- */

/* Adds the arguments to the call. All are evaluated first, because they may contain calls. */
static void arguments(LCall *c, HExpr *const *args, uint32_t n, const bool *refs)
{
    LFunc *f = c->f;
    LVal *values = ARENA_ARRAY(f->g->arena, LVal, n + 1);
    for (uint32_t i = 0; i < n; i++) {
        HExpr *a = args[i];
        bool pointer = refs[i] || ll_by_pointer(f->g, a->type);
        if (!pointer && !ll_in_memory(f->g, a->type))
            values[i] = ll_value(f, a);
        else if (!refs[i] && hir_argument_changes(a, args, n, refs, f->alias_of))
            values[i] = ll_copied(f, a);
        else
            values[i] = ll_address(f, a, refs[i]);
    }
    for (uint32_t i = 0; i < n; i++) {
        if (refs[i] || ll_by_pointer(f->g, args[i]->type))
            ll_arg(c, "ptr", values[i]);
        else
            ll_arg_value(c, args[i]->type, values[i]);
    }
}

/* Emits a call of an incremental aggregate over a list, such as a sum. The call goes through
 * libdol, which applies the function to each chunk of the list and combines the results. */
static LVal call_in_parts(LFunc *f, HExpr *e, LVal to)
{
    static const char *const names[] = {
        [HF_SUM] = "dol_sum",   [HF_SIGNED_SUM] = "dol_signed_sum",
        [HF_MIN] = "dol_least", [HF_MAX] = "dol_most",
        [HF_ALL] = "dol_all",   [HF_ANY] = "dol_any",
    };
    LGen *g = f->g;
    HFunc *callee = e->call.fn;
    HExpr *given = e->call.args.data[0];
    bool extreme = callee->kind == HF_MIN || callee->kind == HF_MAX;
    LVal list = ll_address(f, given, false);
    LCall c = ll_call(f, extreme ? ll_address_type(g) : e->type, NULL);
    ll_arg(&c, "ptr", list);
    ll_arg(&c, "ptr", ll_desc(g, given->type));
    ll_arg(&c, "ptr", ll_func(g, callee));
    if (extreme) {
        ll_arg(&c, "ptr", ll_desc(g, e->type));
        ll_arg(&c, "ptr", to);
    }
    return ll_call_runtime(&c, names[callee->kind]);
}

static LVal call(LFunc *f, HExpr *e, LVal to)
{
    LGen *g = f->g;
    HFunc *callee = e->call.fn;
    uint32_t n = e->call.args.len;
    if (hir_works_in_parts(callee))
        return call_in_parts(f, e, to);
    if (g->c.funcs[callee->id].untyped) {
        LVal at = ll_address(f, e->call.args.data[0], false);
        LCall c = ll_call(f, e->type, to);
        ll_arg(&c, "ptr", at);
        return ll_call_end(&c, ll_func(g, callee));
    }
    bool *refs = ARENA_ARRAY(g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = callee->locals.data[i]->kind == HL_REF;
    LCall c = ll_call(f, e->type, to);
    arguments(&c, e->call.args.data, n, refs);
    return ll_call_end(&c, ll_func(g, callee));
}

static LVal apply(LFunc *f, HExpr *e, LVal to)
{
    uint32_t n = e->apply.args.len;
    bool *refs = ARENA_ARRAY(f->g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = hir_takes_ref(e->apply.fn->type, i);
    LVal fun = ll_address(f, e->apply.fn, false);
    LVal code = ll_emit(f, "load ptr, ptr %s", fun);
    LVal callee = ll_emit(f, "load ptr, ptr %s", code);
    LVal env = ll_emit(f, "load ptr, ptr %s", ll_offset(f, fun, f->g->word));
    LCall c = ll_call(f, e->type, to);
    ll_arg(&c, "ptr", env);
    arguments(&c, e->apply.args.data, n, refs);
    return ll_call_end(&c, callee);
}

static LVal call_host(LFunc *f, HExpr *e, LVal to)
{
    const bool *refs = ARENA_ARRAY(f->g->arena, bool, e->host.args.len + 1);
    LCall c = ll_call(f, e->type, to);
    arguments(&c, e->host.args.data, e->host.args.len, refs);
    return ll_call_end(&c, ll_host(f->g, e->host.host));
}

LVal ll_invoke(LFunc *f, HExpr *e, LVal to)
{
    if (e->kind == HX_CALL)
        return call(f, e, to);
    return e->kind == HX_CALL_VALUE ? apply(f, e, to) : call_host(f, e, to);
}

/* ---- function values ---- */

/* Returns the type descriptor of the closure's environment, the record of its captures. */
static LVal env_descriptor(LGen *g, const HFunc *fn)
{
    uint32_t size;
    const uint32_t *offsets = layout_locals(&g->layouts, fn->locals.data, fn->ncaptures, &size);
    bool points;
    const HField *fields = layout_captures(&g->layouts, fn, &points);
    LVal rows = ll_fields(g, fields, offsets, fn->ncaptures);
    const char *name = ll_private(g, "env");
    out_printf(&g->globals,
               "%s = internal constant %%Type { ptr %s, i32 %u, i32 %u, i32 %u, i32 0, i32 0, "
               "i32 %u, ptr null, ptr null, ptr %s, ptr null, ptr null, i32 0, ptr null }\n",
               name, ll_string(g, fn->name, strlen(fn->name)), DESC_RECORD, size,
               points ? DESC_POINTS : 0, fn->ncaptures, rows);
    return name;
}

LVal ll_code(LGen *g, HFunc *fn)
{
    const char *name =
        arena_printf(g->arena, "@%s", c_derived(&g->c, g->c.funcs[fn->id].name, "code"));
    if (!ll_is_new(g, name))
        return name;
    LVal env = fn->ncaptures ? env_descriptor(g, fn) : "null";
    LVal text = ll_string(g, fn->name, strlen(fn->name));
    out_printf(&g->globals, "%s = internal constant { ptr, ptr, ptr } { ptr %s, ptr %s, ptr %s }\n",
               name, ll_func(g, fn), env, text);
    return name;
}

void ll_closure(LFunc *f, LVal to, HExpr *e)
{
    LGen *g = f->g;
    HFunc *fn = e->closure.fn;
    LVal env = "null";
    if (fn->ncaptures) {
        uint32_t size;
        const uint32_t *at = layout_locals(&g->layouts, fn->locals.data, fn->ncaptures, &size);
        env = ll_emit(f, "call ptr %s(ptr %%ctx, i64 %u)", ll_helper(g, "alloc"), size);
        for (uint32_t i = 0; i < fn->ncaptures; i++)
            ll_store(f, ll_offset(f, env, at[i]), e->closure.captures.data[i]);
    }
    ll_emit_void(f, "store ptr %s, ptr %s", ll_code(g, fn), to);
    ll_emit_void(f, "store ptr %s, ptr %s", env, ll_offset(f, to, g->word));
}
