/* Translates expressions. A scalar evaluates to an IR operand; any other value is stored at an
   address that the caller provides. */
#include "emit/llvm/llvm.h"

#include <math.h>
#include <string.h>

/* ---- scalars ---- */

const char *ll_scalar_type(HTypeKind k)
{
    static const char *const names[HT_COUNT] = {
        [HT_BOOL] = "i1", [HT_CHAR] = "i32", [HT_I8] = "i8",     [HT_I16] = "i16",
        [HT_I32] = "i32", [HT_I64] = "i64",  [HT_U8] = "i8",     [HT_U16] = "i16",
        [HT_U32] = "i32", [HT_U64] = "i64",  [HT_F32] = "float", [HT_F64] = "double"};
    return names[k];
}

const char *ll_memory_type(HTypeKind k)
{
    return k == HT_BOOL ? "i8" : ll_scalar_type(k);
}

LVal ll_load(LFunc *f, HTypeKind k, LVal at)
{
    if (k == HT_UNIT)
        return "";
    LVal v = ll_emit(f, "load %s, ptr %s", ll_memory_type(k), at);
    return k == HT_BOOL ? ll_emit(f, "trunc i8 %s to i1", v) : v;
}

void ll_store_scalar(LFunc *f, HTypeKind k, LVal at, LVal v)
{
    if (k == HT_UNIT)
        return;
    if (k == HT_BOOL)
        v = ll_emit(f, "zext i1 %s to i8", v);
    ll_emit_void(f, "store %s %s, ptr %s", ll_memory_type(k), v, at);
}

void ll_copy(LFunc *f, LVal to, LVal from, const HType *t)
{
    const Layout *l = ll_layout(f->g, t);
    if (strcmp(to, from) == 0)
        return;
    ll_declare(f->g, "declare void @llvm.memcpy.p0.p0.i64(ptr, ptr, i64, i1)");
    ll_emit_void(
        f, "call void @llvm.memcpy.p0.p0.i64(ptr align %u %s, ptr align %u %s, i64 %u, i1 false)",
        l->align, to, l->align, from, l->size);
}

LVal ll_constant(LGen *g, const HType *t, uint64_t bits)
{
    double v;
    if (t->kind == HT_BOOL)
        return bits ? "true" : "false";
    if (t->kind != HT_F32 && t->kind != HT_F64)
        return arena_printf(g->arena, "%lld", (long long)bits);
    memcpy(&v, &bits, sizeof v);
    if (isnan(v)) /* the same NaN that the C target emits */
        return "0x7FF8000000000000";
    if (t->kind == HT_F32)
        v = (double)(float)v;
    memcpy(&bits, &v, sizeof v);
    return arena_printf(g->arena, "0x%016llX", (unsigned long long)bits);
}

/* ---- values ---- */

LVal ll_tag(LFunc *f, HExpr *e)
{
    const HType *t = e->type;
    if (ll_is_scalar(f->g, t))
        return ll_value(f, e);
    LVal at = ll_address(f, e, false);
    if (layout_tag_size(t) == 4)
        return ll_emit(f, "load i32, ptr %s", at);
    LVal tag = ll_emit(f, "zext i8 %s to i32", ll_emit(f, "load i8, ptr %s", at));
    return t->variant_origin == HV_RESULT ? ll_emit(f, "xor i32 %s, 1", tag) : tag;
}

/* Loads a scalar from a place or from a value in memory. */
static LVal load_value(LFunc *f, HExpr *e)
{
    if (e->kind == HX_LOCAL && f->homes[e->local->index].kind == HOME_VALUE)
        return f->homes[e->local->index].at;
    if (e->kind == HX_FIELD && !ll_in_memory(f->g, e->field.base->type))
        return ll_value(f, e->field.base);
    return ll_load(f, ll_kind(f->g, e->type), ll_address(f, e, false));
}

static LVal global_value(LFunc *f, HExpr *e)
{
    HConst *c = e->global;
    if (c->value && c->value->kind == HX_CONST)
        return ll_value(f, c->value);
    if (c->value)
        return load_value(f, e);
    LCall call = ll_call(f, e->type, NULL);
    return ll_call_end(&call, ll_func(f->g, c->init));
}

/* Emits a phi for the values from two predecessors of the current block. */
static LVal join(LFunc *f, HTypeKind k, LVal a, LVal from_a, LVal b, LVal from_b)
{
    return k == HT_UNIT ? ""
                        : ll_emit(f, "phi %s [ %s, %s ], [ %s, %s ]", ll_scalar_type(k), a, from_a,
                                  b, from_b);
}

static LVal logic(LFunc *f, HExpr *e)
{
    bool both = e->kind == HX_AND;
    uint32_t more = ll_label(f), done = ll_label(f);
    LVal left = ll_value(f, e->logic.left), from_left = ll_current_block(f);
    ll_branch(f, left, both ? more : done, both ? done : more);
    ll_begin_block(f, more);
    LVal right = ll_value(f, e->logic.right), from_right = ll_current_block(f);
    ll_begin_block(f, done);
    return join(f, HT_BOOL, both ? "false" : "true", from_left, right, from_right);
}

static LVal select_value(LFunc *f, HExpr *e)
{
    uint32_t yes = ll_label(f), no = ll_label(f), done = ll_label(f);
    ll_branch(f, ll_value(f, e->select.cond), yes, no);
    ll_begin_block(f, yes);
    LVal a = ll_value(f, e->select.then), from_a = ll_current_block(f);
    ll_jump(f, done);
    ll_begin_block(f, no);
    LVal b = ll_value(f, e->select.else_), from_b = ll_current_block(f);
    ll_begin_block(f, done);
    return join(f, ll_kind(f->g, e->type), a, from_a, b, from_b);
}

LVal ll_value(LFunc *f, HExpr *e)
{
    switch (e->kind) {
    case HX_CONST: return e->type->kind == HT_UNIT ? "" : ll_constant(f->g, e->type, e->bits);
    case HX_LOCAL:
    case HX_FIELD:
    case HX_PAYLOAD:
    case HX_ELEM:
    case HX_SLOT: return load_value(f, e);
    case HX_GLOBAL: return global_value(f, e);
    case HX_UNARY: return ll_unary(f, e);
    case HX_BINARY: return ll_binary(f, e);
    case HX_CONVERT: return ll_convert(f, e);
    case HX_AND:
    case HX_OR: return logic(f, e);
    case HX_SELECT: return select_value(f, e);
    case HX_CALL:
    case HX_CALL_VALUE:
    case HX_CALL_HOST: return ll_invoke(f, e, NULL);
    case HX_PRIM:
        if (e->prim.op == HP_MAP_KEY_AT || e->prim.op == HP_SET_AT)
            return load_value(f, e);
        return ll_prim(f, e, NULL);
    case HX_IS_CASE: return ll_emit(f, "icmp eq i32 %s, %u", ll_tag(f, e->is.operand), e->is.case_);
    case HX_COPY: return ll_value(f, e->copy.operand);
    /* A record with one scalar field is represented as that field. */
    case HX_RECORD: return ll_value(f, e->make.args.data[0]);
    case HX_VARIANT: return arena_printf(f->g->arena, "%u", e->make.case_);
    case HX_STRING:
    case HX_LIST:
    case HX_MAP:
    case HX_CLOSURE:
    case HX_COUNT: break;
    }
    return "poison"; /* these kinds are never scalars */
}

/* ---- values in memory ---- */

static void store_parts(LFunc *f, LVal to, HExpr *e, const uint32_t *offsets)
{
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        uint32_t temps = ll_temps(f);
        ll_store(f, ll_offset(f, to, offsets[i]), e->make.args.data[i]);
        ll_temps_end(f, temps);
    }
}

static void store_variant(LFunc *f, LVal to, HExpr *e)
{
    store_parts(f, to, e, ll_layout(f->g, e->type)->payloads[e->make.case_]);
    ll_emit_void(f, "store i%u %u, ptr %s", layout_tag_size(e->type) * 8,
                 layout_tag_value(e->type, e->make.case_), to);
}

static void store_string(LFunc *f, LVal to, HExpr *e)
{
    ll_emit_void(f, "store ptr %s, ptr %s", ll_string(f->g, e->str.text, e->str.len), to);
    ll_emit_void(f, "store %s %u, ptr %s", f->g->size, e->str.len, ll_offset(f, to, f->g->word));
}

static void store_empty(LFunc *f, LVal to)
{
    ll_emit_void(f, "store ptr null, ptr %s", to);
    ll_emit_void(f, "store i64 0, ptr %s", ll_offset(f, to, f->g->word));
}

static void store_list(LFunc *f, LVal to, HExpr *e)
{
    LGen *g = f->g;
    uint32_t n = e->make.args.len, size = ll_layout(g, e->type->elem)->size;
    LVal items;
    if (emit_is_constant(e)) {
        items = ll_items(g, e->make.args.data, n, e->type->elem);
    } else {
        items = ll_temp(f, n * size);
        for (uint32_t i = 0; i < n; i++) {
            uint32_t temps = ll_temps(f);
            ll_store(f, ll_offset(f, items, i * size), e->make.args.data[i]);
            ll_temps_end(f, temps);
        }
    }
    LCall c = ll_call(f, hir_type(g->hp, HT_UNIT), NULL);
    ll_arg(&c, "ptr", to);
    ll_arg(&c, "ptr", items);
    ll_arg(&c, "i32", arena_printf(g->arena, "%u", n));
    ll_arg(&c, g->size, arena_printf(g->arena, "%u", size));
    ll_call_runtime(&c, "dol_list_of");
}

static void store_set(LFunc *f, LVal to, HExpr *e)
{
    store_empty(f, to);
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        LVal item = ll_own_address(f, e->make.args.data[i]);
        LCall c = ll_call(f, hir_type(f->g->hp, HT_BOOL), NULL);
        ll_arg(&c, "ptr", ll_desc(f->g, e->type));
        ll_arg(&c, "ptr", to);
        ll_arg(&c, "ptr", item);
        ll_call_runtime(&c, "dol_set_insert");
    }
}

static void store_map(LFunc *f, LVal to, HExpr *e)
{
    LGen *g = f->g;
    const Layout *l = ll_layout(g, e->type);
    uint32_t n = e->make.args.len / 2;
    LVal entries = ll_temp(f, n * l->entry);
    for (uint32_t i = 0; i < n; i++) {
        ll_store(f, ll_offset(f, entries, i * l->entry), e->make.args.data[2 * i]);
        ll_store(f, ll_offset(f, entries, i * l->entry + l->value), e->make.args.data[2 * i + 1]);
    }
    LCall c = ll_call(f, hir_type(g->hp, HT_UNIT), NULL);
    ll_arg(&c, "ptr", ll_desc(g, e->type));
    ll_arg(&c, "ptr", to);
    ll_arg(&c, "ptr", entries);
    ll_arg(&c, "i32", arena_printf(g->arena, "%u", n));
    ll_arg(&c, "ptr", ll_location(g, e->span));
    ll_call_runtime(&c, "dol_map_of");
}

static void select_store(LFunc *f, LVal to, HExpr *e)
{
    uint32_t yes = ll_label(f), no = ll_label(f), done = ll_label(f);
    ll_branch(f, ll_value(f, e->select.cond), yes, no);
    ll_begin_block(f, yes);
    ll_store(f, to, e->select.then);
    ll_jump(f, done);
    ll_begin_block(f, no);
    ll_store(f, to, e->select.else_);
    ll_begin_block(f, done);
}

static void copy(LFunc *f, LVal to, HExpr *e)
{
    HTypeKind k = e->type->kind;
    if (e->copy.shares || !ll_layout(f->g, e->type)->points || k == HT_STRING || k == HT_FUN) {
        ll_store(f, to, e->copy.operand); /* shared or immutable data needs no deep copy */
        return;
    }
    LVal from = ll_address(f, e->copy.operand, false);
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "ptr", ll_desc(f->g, e->type));
    ll_arg(&c, "ptr", from);
    ll_arg(&c, "ptr", to);
    ll_call_runtime(&c, "dol_copy");
}

static void store_place(LFunc *f, LVal to, HExpr *e)
{
    LVal from = ll_address(f, e, false);
    ll_copy(f, to, from, e->type);
}

static void store_global(LFunc *f, LVal to, HExpr *e)
{
    if (e->global->value) {
        store_place(f, to, e);
        return;
    }
    LCall c = ll_call(f, e->type, to);
    ll_call_end(&c, ll_func(f->g, e->global->init));
}

static void store_in_memory(LFunc *f, LVal to, HExpr *e)
{
    bool item = e->kind == HX_PRIM && (e->prim.op == HP_MAP_KEY_AT || e->prim.op == HP_SET_AT);
    switch (e->kind) {
    case HX_LOCAL:
    case HX_FIELD:
    case HX_PAYLOAD:
    case HX_ELEM:
    case HX_SLOT: store_place(f, to, e); return;
    case HX_STRING: store_string(f, to, e); return;
    case HX_GLOBAL: store_global(f, to, e); return;
    case HX_CALL:
    case HX_CALL_VALUE:
    case HX_CALL_HOST: ll_invoke(f, e, to); return;
    case HX_SELECT: select_store(f, to, e); return;
    case HX_COPY: copy(f, to, e); return;
    case HX_PRIM:
        if (item)
            store_place(f, to, e);
        else
            ll_prim(f, e, to);
        return;
    case HX_RECORD: store_parts(f, to, e, ll_layout(f->g, e->type)->offsets); return;
    case HX_VARIANT: store_variant(f, to, e); return;
    case HX_LIST:
        if (!e->make.args.len)
            store_empty(f, to);
        else
            e->type->kind == HT_SET ? store_set(f, to, e) : store_list(f, to, e);
        return;
    case HX_MAP: e->make.args.len ? store_map(f, to, e) : store_empty(f, to); return;
    case HX_CLOSURE: ll_closure(f, to, e); return;
    case HX_CONST:
    case HX_UNARY:
    case HX_BINARY:
    case HX_CONVERT:
    case HX_AND:
    case HX_OR:
    case HX_IS_CASE:
    case HX_COUNT: return; /* these kinds are always scalars */
    }
}

void ll_store(LFunc *f, LVal to, HExpr *e)
{
    if (ll_in_memory(f->g, e->type))
        store_in_memory(f, to, e);
    else
        ll_store_scalar(f, ll_kind(f->g, e->type), to, ll_value(f, e));
}
