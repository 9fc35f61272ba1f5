/* Calls to host functions. Each host function is imported by name from a WebAssembly import module
   that is named after its DOL module. Numbers are passed by value, strings as address and length,
   and other values by address. If the result is in memory, its address is the first argument. */
#include "emit/wasm/wasm.h"

#include <string.h>

static const char *short_name(const HHost *h)
{
    const char *dot = strrchr(h->name, '.');
    return dot ? dot + 1 : h->name;
}

/* Returns the key that identifies the module of `h` in the host tables of libdol. The key is
   the address of the module's name string. */
static uint32_t key_of(WGen *g, const HHost *h)
{
    return wasm_text(g, h->module, strlen(h->module));
}

static const char *import(WGen *g, const HHost *h)
{
    const Binaryen *b = g->b;
    const char *name = arena_printf(g->arena, "%s#import", h->name);
    VEC(BinaryenType) types = {0};
    bool sret = wasm_in_memory(g, h->result);
    if (sret)
        vec_push(g->arena, &types, b->TypeInt32());
    for (uint32_t i = 0; i < h->params.len; i++) {
        const HType *t = h->params.data[i].type;
        if (wasm_kind(g, t) != HT_UNIT)
            vec_push(g->arena, &types, wasm_type(g, t));
        if (t->kind == HT_STRING)
            vec_push(g->arena, &types, b->TypeInt32());
    }
    b->AddFunctionImport(g->module, name, h->module, short_name(h),
                         b->TypeCreate(types.data, types.len),
                         sret ? b->TypeNone() : wasm_type(g, h->result));
    return name;
}

/* Appends a value to `args` in the form that the imported function expects. If the value is a
   number and `in_memory` is false, the wasm local `local` holds the value itself. Otherwise `local`
   holds an address, and the value is at that address plus `offset`. */
static void pass(WFunc *f, const HType *t, uint32_t local, uint32_t offset, bool in_memory,
                 WSeq *args)
{
    WGen *g = f->g;
    if (wasm_kind(g, t) == HT_UNIT)
        return;
    if (wasm_is_number(g, t)) {
        vec_push(g->arena, args,
                 in_memory ? wasm_load(f, t, wasm_get32(f, local), offset)
                           : wasm_get(f, local, wasm_type(g, t)));
        return;
    }
    if (t->kind != HT_STRING) {
        vec_push(g->arena, args, wasm_add(g, wasm_get32(f, local), offset));
        return;
    }
    vec_push(g->arena, args, wasm_load32(g, wasm_get32(f, local), offset));
    vec_push(g->arena, args, wasm_load32(g, wasm_get32(f, local), offset + 4));
}

/* Returns the parameter types of the wrapper around a host function, and stores their number in *n.
   The wrapper has the calling convention of a function written in DOL. */
static BinaryenType signature(WGen *g, const HHost *h, uint32_t *n)
{
    VEC(BinaryenType) types = {0};
    if (wasm_in_memory(g, h->result))
        vec_push(g->arena, &types, g->b->TypeInt32());
    for (uint32_t i = 0; i < h->params.len; i++)
        if (wasm_kind(g, h->params.data[i].type) != HT_UNIT)
            vec_push(g->arena, &types, wasm_type(g, h->params.data[i].type));
    *n = types.len;
    return g->b->TypeCreate(types.data, types.len);
}

/* Appends code that validates the host function's result at `at` and makes a deep copy of it,
   because the host may return an invalid value or reuse the memory. */
static void take_result(WFunc *f, HHost *h, WDest at, WSeq *seq)
{
    WGen *g = f->g;
    HType *t = h->result;
    BinaryenType none = g->b->TypeNone();
    if (t->validated) {
        WExpr valid = RT(g, "dol_valid", g->b->TypeInt32(), wasm_desc(g, t), wasm_dest(f, at));
        WExpr bad = RT(g, "dol_trap_invalid", none, wasm_desc(g, t), wasm_dest(f, at),
                       wasm_site(g, h->span));
        vec_push(g->arena, seq,
                 g->b->If(g->module, g->b->Unary(g->module, g->b->EqZInt32(), valid), bad, NULL));
    }
    if (t->kind == HT_STRING)
        vec_push(g->arena, seq, RT(g, "wdol_own_string", none, wasm_dest(f, at)));
    else if (wasm_layout(g, t)->points)
        vec_push(g->arena, seq,
                 RT(g, "dol_copy", none, wasm_desc(g, t), wasm_dest(f, at), wasm_dest(f, at)));
}

static void call_now(WFunc *f, HHost *h, WSeq *seq)
{
    WGen *g = f->g;
    const Binaryen *b = g->b;
    bool sret = wasm_in_memory(g, h->result), number = wasm_is_number(g, h->result);
    WSeq args = {0};
    WExpr given = RT(g, "dol_host", b->TypeInt32(), wasm_i32(g, key_of(g, h)),
                     wasm_i32(g, key_of(g, h)), wasm_site(g, h->span));
    vec_push(g->arena, seq, b->Drop(g->module, given));
    if (sret)
        vec_push(g->arena, &args, wasm_get32(f, 0));
    for (uint32_t i = 0, local = sret; i < h->params.len; i++) {
        pass(f, h->params.data[i].type, local, 0, false, &args);
        local += wasm_kind(g, h->params.data[i].type) != HT_UNIT;
    }
    BinaryenType result = sret ? b->TypeNone() : wasm_type(g, h->result);
    WExpr call = b->Call(g->module, import(g, h), args.data, args.len, result);
    if (!number) {
        vec_push(g->arena, seq, call);
        if (sret)
            take_result(f, h, (WDest){0, 0}, seq);
        return;
    }
    const Layout *l = wasm_layout(g, h->result);
    WDest slot = {f->fp, wasm_frame_slot(f, l->size, l->align)};
    f->result = wasm_local(f, result);
    wasm_set(f, seq, f->result, call);
    if (h->result->validated) {
        WExpr v = wasm_get(f, f->result, result);
        vec_push(g->arena, seq,
                 wasm_store_number(f, h->result, wasm_get32(f, f->fp), slot.offset, v));
        take_result(f, h, slot, seq);
    }
}

/* ---- effects: their arguments are kept in a record until the outermost call has succeeded ---- */

static uint32_t *argument_offsets(WGen *g, const HHost *h, uint32_t *size)
{
    uint32_t *offsets = ARENA_ARRAY(g->arena, uint32_t, h->params.len + 1);
    uint32_t end = 0, align = 1;
    for (uint32_t i = 0; i < h->params.len; i++)
        offsets[i] = layout_place(&g->layouts, h->params.data[i].type, &end, &align);
    *size = end;
    return offsets;
}

/* Generates the callback send(ctx, table, args) that delivers a queued effect to the host, and
   returns its index in the function table. */
static uint32_t sender(WGen *g, HHost *h)
{
    const Binaryen *b = g->b;
    const char *name = arena_printf(g->arena, "%s#send", h->name);
    BinaryenType i32 = b->TypeInt32(), types[] = {i32, i32, i32};
    WFunc f = wasm_func_open(g, 3);
    uint32_t size;
    const uint32_t *offsets = argument_offsets(g, h, &size);
    WSeq args = {0}, seq = {0};
    for (uint32_t i = 0; i < h->params.len; i++)
        pass(&f, h->params.data[i].type, 2, offsets[i], true, &args);
    vec_push(g->arena, &seq, b->Call(g->module, import(g, h), args.data, args.len, b->TypeNone()));
    wasm_func_close(&f, name, b->TypeCreate(types, 3), b->TypeNone(), &seq);
    return wasm_slot(g, name);
}

static void queue(WFunc *f, HHost *h, WSeq *seq)
{
    WGen *g = f->g;
    uint32_t size;
    const uint32_t *offsets = argument_offsets(g, h, &size);
    WDest record = {f->fp, wasm_frame_slot(f, size ? size : 1, 8)};
    for (uint32_t i = 0, local = 0; i < h->params.len; i++) {
        const HType *t = h->params.data[i].type;
        WDest at = {f->fp, record.offset + offsets[i]};
        if (wasm_kind(g, t) == HT_UNIT)
            continue;
        if (wasm_is_number(g, t))
            vec_push(g->arena, seq,
                     wasm_store_number(f, t, wasm_get32(f, f->fp), at.offset,
                                       wasm_get(f, local, wasm_type(g, t))));
        else
            vec_push(g->arena, seq,
                     wasm_copy(f, wasm_dest(f, at), wasm_get32(f, local), wasm_layout(g, t)->size));
        local++;
    }
    vec_push(g->arena, seq,
             RT(g, "dol_effect", g->b->TypeNone(), wasm_i32(g, key_of(g, h)),
                wasm_i32(g, key_of(g, h)), wasm_site(g, h->span), wasm_i32(g, sender(g, h)),
                wasm_dest(f, record), wasm_i32(g, size)));
}

const char *wasm_host(WGen *g, HHost *h)
{
    const char *name = map_get(&g->imports, map_key(h));
    if (name)
        return name;
    name = arena_printf(g->arena, "%s#host", h->name);
    map_put(g->arena, &g->imports, map_key(h), (void *)(uintptr_t)name);
    uint32_t n;
    BinaryenType params = signature(g, h, &n);
    WFunc f = wasm_func_open(g, n);
    WSeq seq = {0};
    if (h->is_effect)
        queue(&f, h, &seq);
    else
        call_now(&f, h, &seq);
    bool number = wasm_is_number(g, h->result) && !h->is_effect;
    wasm_func_close(&f, name, params, number ? wasm_type(g, h->result) : g->b->TypeNone(), &seq);
    return name;
}

/* ---- libdol's list of the modules whose host functions are available ---- */

enum { HOST_TABLE_SIZE = 8, INNER_HOSTS = 12 }; /* see runtime/wasm/module.h */

/* Every module is available at first, because instantiation has resolved the imports. libdol only
   tests whether a table is NULL, and accepts several entries for one module. */
void wasm_add_host_tables(WGen *g)
{
    g->host_tables = wasm_data_space(g, (size_t)g->imports.len * HOST_TABLE_SIZE, 4);
    for (uint32_t i = 0; i < g->imports.len; i++) {
        uint32_t key = key_of(g, (const HHost *)(uintptr_t)g->imports.entries[i].key);
        wasm_put32(g, g->host_tables + i * HOST_TABLE_SIZE, key);
        wasm_put32(g, g->host_tables + i * HOST_TABLE_SIZE + 4, key);
    }
}

void wasm_register_hosts(WGen *g)
{
    uint32_t buffer = wasm_runtime_address(g, "dol_wasm_inner") + INNER_HOSTS;
    wasm_set_runtime_word(g, buffer, g->host_tables);
    wasm_set_runtime_word(g, buffer + 4, g->imports.len * HOST_TABLE_SIZE);
}
