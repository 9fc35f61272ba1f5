/* Calls of functions, function values and host functions; construction of function values. */
#include "emit/wasm/wasm.h"

#include "hir/walk.h"

#include <string.h>

#define B(f) ((f)->g->b)
#define M(f) ((f)->g->module)

/* Appends the code for the call's arguments to `out`. Arguments of type unit are not passed, so
   their code is appended to `before` instead and runs ahead of the others. This reordering is safe,
   because at most one operand has side effects (see hir.h). */
static void arguments(WFunc *f, HExpr *const *args, uint32_t n, const bool *refs, WSeq *before,
                      WSeq *out)
{
    for (uint32_t i = 0; i < n; i++) {
        HExpr *a = args[i];
        bool unit = !refs[i] && wasm_kind(f->g, a->type) == HT_UNIT;
        WExpr v;
        if (refs[i])
            v = wasm_address(f, a, true);
        else if (!wasm_in_memory(f->g, a->type))
            v = wasm_value(f, a);
        else if (hir_argument_changes(a, args, n, refs, f->alias_of))
            v = wasm_copied(f, a);
        else
            v = wasm_address(f, a, false);
        vec_push(f->g->arena, unit ? before : out, v);
    }
}

static const bool *refs_of(const WFunc *f, const HFunc *callee, uint32_t n)
{
    bool *refs = ARENA_ARRAY(f->g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = callee->locals.data[i]->kind == HL_REF;
    return refs;
}

/* Translates a call of an incremental aggregate (sum, minimum, maximum, all or any) into a call of
   libdol, which runs the callee on slices of the list and combines the results. */
static WExpr call_in_parts(WFunc *f, HExpr *e, const WDest *to)
{
    WGen *g = f->g;
    const HFunc *callee = e->call.fn;
    HExpr *given = e->call.args.data[0];
    BinaryenType i32 = g->b->TypeInt32(), i64 = g->b->TypeInt64();
    bool all = callee->kind == HF_ALL, test = all || callee->kind == HF_ANY;
    WExpr list = wasm_address(f, given, false), type = wasm_desc(g, given->type);
    WExpr part = wasm_i32(g, wasm_untyped_slot(g, callee, !test));
    if (test)
        return RT(g, all ? "dol_all" : "dol_any", i32, list, type, part);
    if (callee->kind == HF_SUM || callee->kind == HF_SIGNED_SUM)
        return RT(g, callee->kind == HF_SUM ? "dol_sum" : "dol_signed_sum", i64, list, type, part);
    return g->b->Drop(g->module, RT(g, callee->kind == HF_MIN ? "dol_least" : "dol_most", i32, list,
                                    type, part, wasm_desc(g, e->type), wasm_dest(f, *to)));
}

static WExpr call(WFunc *f, HExpr *e, const WDest *to)
{
    WGen *g = f->g;
    HFunc *callee = e->call.fn;
    if (hir_works_in_parts(callee))
        return call_in_parts(f, e, to);
    uint32_t n = e->call.args.len;
    WSeq steps = {0}, args = {0};
    if (to)
        vec_push(g->arena, &args, wasm_dest(f, *to));
    arguments(f, e->call.args.data, n, refs_of(f, callee, n), &steps, &args);
    BinaryenType result = to ? B(f)->TypeNone() : wasm_type(g, callee->result);
    vec_push(g->arena, &steps, B(f)->Call(M(f), wasm_name(g, callee), args.data, args.len, result));
    return wasm_seq(f, &steps, result);
}

static BinaryenType fun_signature(WGen *g, const HType *t)
{
    VEC(BinaryenType) types = {0};
    BinaryenType i32 = g->b->TypeInt32();
    if (wasm_in_memory(g, t->result))
        vec_push(g->arena, &types, i32);
    vec_push(g->arena, &types, i32);
    for (uint32_t i = 0; i < t->params.len; i++) {
        bool ref = hir_takes_ref(t, i);
        if (ref || wasm_kind(g, t->params.data[i]) != HT_UNIT)
            vec_push(g->arena, &types, ref ? i32 : wasm_type(g, t->params.data[i]));
    }
    return g->b->TypeCreate(types.data, types.len);
}

static WExpr apply(WFunc *f, HExpr *e, const WDest *to)
{
    WGen *g = f->g;
    HType *t = e->apply.fn->type;
    uint32_t n = e->apply.args.len, fun = wasm_temp(f, g->b->TypeInt32());
    bool *refs = ARENA_ARRAY(g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = hir_takes_ref(t, i);
    WSeq steps = {0}, args = {0};
    wasm_set(f, &steps, fun, wasm_address(f, e->apply.fn, false));
    if (to)
        vec_push(g->arena, &args, wasm_dest(f, *to));
    vec_push(g->arena, &args, wasm_load32(g, wasm_get32(f, fun), 4));
    arguments(f, e->apply.args.data, n, refs, &steps, &args);
    WExpr code = wasm_load32(g, wasm_load32(g, wasm_get32(f, fun), 0), 0);
    BinaryenType result = to ? g->b->TypeNone() : wasm_type(g, t->result);
    vec_push(g->arena, &steps,
             g->b->CallIndirect(g->module, g->table, code, args.data, args.len, fun_signature(g, t),
                                result));
    return wasm_seq(f, &steps, result);
}

static WExpr call_host(WFunc *f, HExpr *e, const WDest *to)
{
    WGen *g = f->g;
    uint32_t n = e->host.args.len;
    const bool *refs = ARENA_ARRAY(g->arena, bool, n + 1);
    WSeq steps = {0}, args = {0};
    if (to)
        vec_push(g->arena, &args, wasm_dest(f, *to));
    arguments(f, e->host.args.data, n, refs, &steps, &args);
    BinaryenType result = to ? g->b->TypeNone() : wasm_type(g, e->host.host->result);
    vec_push(g->arena, &steps,
             g->b->Call(g->module, wasm_host(g, e->host.host), args.data, args.len, result));
    return wasm_seq(f, &steps, result);
}

WExpr wasm_call(WFunc *f, HExpr *e, const WDest *to)
{
    if (e->kind == HX_CALL)
        return call(f, e, to);
    return e->kind == HX_CALL_VALUE ? apply(f, e, to) : call_host(f, e, to);
}

/* ---- function values ---- */

enum { CODE_SIZE = 12 }; /* size of dol_Code in bytes */

static uint32_t env_descriptor(WGen *g, const HFunc *fn)
{
    uint32_t size;
    const uint32_t *offsets = layout_locals(&g->layouts, fn->locals.data, fn->ncaptures, &size);
    bool points;
    const HField *fields = layout_captures(&g->layouts, fn, &points);
    uint32_t rows = wasm_fields(g, fields, offsets, fn->ncaptures);
    return wasm_record_descriptor(g, fn->name, size, points, rows, fn->ncaptures);
}

uint32_t wasm_code(WGen *g, HFunc *fn)
{
    uintptr_t known = (uintptr_t)map_get(&g->codes, map_key(fn));
    if (known)
        return (uint32_t)known;
    uint32_t env = fn->ncaptures ? env_descriptor(g, fn) : 0;
    uint32_t name = wasm_text(g, fn->name, strlen(fn->name));
    uint32_t at = wasm_data_space(g, CODE_SIZE, 4);
    wasm_put32(g, at, wasm_slot(g, wasm_name(g, fn)));
    wasm_put32(g, at + 4, env);
    wasm_put32(g, at + 8, name);
    map_put(g->arena, &g->codes, map_key(fn), (void *)(uintptr_t)at);
    return at;
}

void wasm_closure(WFunc *f, WDest to, HExpr *e, WSeq *seq)
{
    WGen *g = f->g;
    HFunc *fn = e->closure.fn;
    WExpr env = wasm_i32(g, 0);
    if (fn->ncaptures) {
        uint32_t size, local = wasm_temp(f, g->b->TypeInt32());
        const uint32_t *offsets = layout_locals(&g->layouts, fn->locals.data, fn->ncaptures, &size);
        wasm_set(f, seq, local, RT(g, "wdol_alloc", g->b->TypeInt32(), wasm_i32(g, size)));
        for (uint32_t i = 0; i < fn->ncaptures; i++)
            vec_push(g->arena, seq,
                     wasm_store(f, (WDest){local, offsets[i]}, e->closure.captures.data[i]));
        env = wasm_get32(f, local);
    }
    vec_push(g->arena, seq,
             wasm_store32(g, wasm_get32(f, to.local), to.offset, wasm_i32(g, wasm_code(g, fn))));
    vec_push(g->arena, seq, wasm_store32(g, wasm_get32(f, to.local), to.offset + 4, env));
}
