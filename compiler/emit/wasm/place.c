/* Computes the addresses of expressions: variables, fields, payloads, items and temporaries. */
#include "emit/wasm/wasm.h"

#include "hir/walk.h"

#define B(f) ((f)->g->b)
#define M(f) ((f)->g->module)

uint32_t wasm_home_local(const WFunc *f, const HExpr *e)
{
    /* A record that wraps one number has the same representation as that number. */
    while (e->kind == HX_FIELD && wasm_is_number(f->g, e->field.base->type))
        e = e->field.base;
    if (e->kind != HX_LOCAL || f->homes[e->local->index].kind != HOME_LOCAL)
        return UINT32_MAX;
    return f->homes[e->local->index].index;
}

WExpr wasm_copied(WFunc *f, HExpr *e)
{
    const Layout *l = wasm_layout(f->g, e->type);
    WDest to = {f->fp, wasm_frame_slot(f, l->size, l->align)};
    WExpr steps[] = {wasm_store(f, to, e), wasm_dest(f, to)};
    return B(f)->Block(M(f), NULL, steps, 2, B(f)->TypeInt32());
}

/* Returns data + index * size + offset, where index is an i64 below 2^32. */
static WExpr item_at(WFunc *f, WExpr data, WExpr index, uint32_t size, uint32_t offset)
{
    const Binaryen *b = B(f);
    WExpr narrow = b->Unary(M(f), b->WrapInt64(), index);
    if (size != 1)
        narrow = b->Binary(M(f), b->MulInt32(), narrow, wasm_i32(f->g, size));
    WExpr sum = b->Binary(M(f), b->AddInt32(), data, narrow);
    return wasm_add(f->g, sum, offset);
}

/* Returns the address of an item of a flat list or a tree. `list` and `index` are the wasm locals
   that contain the address of the dol_List and the item's index. */
static WExpr item_of(WFunc *f, uint32_t list, uint32_t index, uint32_t size)
{
    WGen *g = f->g;
    const Binaryen *b = g->b;
    /* CAP is the offset of dol_List.cap. That member equals TREE if the list is stored as a
       tree. */
    enum { CAP = 8, TREE = 1 };
    WExpr far[] = {wasm_get32(f, list), wasm_get(f, index, b->TypeInt64()), wasm_i32(g, size)};
    WExpr is_tree = b->Binary(g->module, b->EqInt32(), wasm_load32(g, wasm_get32(f, list), CAP),
                              wasm_i32(g, TREE));
    return b->If(g->module, is_tree, b->Call(g->module, "wdol_get", far, 3, b->TypeInt32()),
                 item_at(f, wasm_load32(g, wasm_get32(f, list), 0),
                         wasm_get(f, index, b->TypeInt64()), size, 0));
}

/* Returns the address of item `number` of the list, set or map `base`, plus `offset`. The index is
   not bounds-checked. */
static WExpr item(WFunc *f, HExpr *base, HExpr *number, uint32_t size, uint32_t offset)
{
    WSeq seq = {0};
    uint32_t list = wasm_temp(f, B(f)->TypeInt32()), index = wasm_temp(f, B(f)->TypeInt64());
    wasm_set(f, &seq, list, wasm_address(f, base, false));
    wasm_set(f, &seq, index, wasm_value(f, number));
    vec_push(f->g->arena, &seq, wasm_add(f->g, item_of(f, list, index, size), offset));
    return wasm_seq(f, &seq, B(f)->TypeInt32());
}

static WExpr read_element(WFunc *f, HExpr *e)
{
    WGen *g = f->g;
    const Binaryen *b = g->b;
    uint32_t size = wasm_layout(g, e->type)->size;
    if (e->elem.unchecked)
        return item(f, e->elem.base, e->elem.index, size, 0);
    WSeq seq = {0};
    uint32_t list = wasm_temp(f, b->TypeInt32());
    uint32_t index = wasm_temp(f, b->TypeInt64()), len = wasm_temp(f, b->TypeInt64());
    wasm_set(f, &seq, list, wasm_address(f, e->elem.base, false));
    wasm_set(f, &seq, index, wasm_value(f, e->elem.index));
    wasm_set(f, &seq, len,
             b->Unary(g->module, b->ExtendUInt32(), wasm_load32(g, wasm_get32(f, list), 4)));
    WExpr outside = b->Binary(g->module, b->GeUInt64(), wasm_get(f, index, b->TypeInt64()),
                              wasm_get(f, len, b->TypeInt64()));
    WExpr trap = RT(g, "dol_trap_index", b->TypeNone(), wasm_get(f, index, b->TypeInt64()),
                    wasm_get(f, len, b->TypeInt64()), wasm_site(g, e->span));
    vec_push(g->arena, &seq, b->If(g->module, outside, trap, NULL));
    vec_push(g->arena, &seq, item_of(f, list, index, size));
    return wasm_seq(f, &seq, b->TypeInt32());
}

static WExpr element(WFunc *f, HExpr *e, bool change)
{
    WGen *g = f->g;
    if (!change)
        return read_element(f, e);
    WExpr args[4];
    args[0] = wasm_address(f, e->elem.base, true);
    args[1] = wasm_value(f, e->elem.index);
    args[2] = wasm_i32(g, wasm_layout(g, e->type)->size);
    args[3] = wasm_site(g, e->span);
    bool checked = !e->elem.unchecked;
    return wasm_rt(g, checked ? "wdol_list_item" : "wdol_list_change", g->b->TypeInt32(), args,
                   checked ? 4 : 3);
}

static WExpr slot(WFunc *f, HExpr *e, bool change)
{
    WGen *g = f->g;
    const Layout *l = wasm_layout(g, e->slot.base->type);
    if (change) {
        WExpr args[3];
        args[0] = wasm_address(f, e->slot.base, true);
        args[1] = wasm_value(f, e->slot.index);
        args[2] = wasm_i32(g, l->entry);
        return wasm_add(g, wasm_rt(g, "wdol_list_change", g->b->TypeInt32(), args, 3), l->value);
    }
    return item(f, e->slot.base, e->slot.index, l->entry, l->value);
}

/* Returns the address of a key of a map or an element of a set, given by its index. */
static WExpr keyed_at(WFunc *f, HExpr *e)
{
    HExpr *base = e->prim.args.data[0];
    const Layout *l = wasm_layout(f->g, base->type);
    uint32_t size = e->prim.op == HP_MAP_KEY_AT ? l->entry : wasm_layout(f->g, e->type)->size;
    return item(f, base, e->prim.args.data[1], size, 0);
}

static WExpr local_address(WFunc *f, HExpr *e)
{
    WHome h = f->homes[e->local->index];
    if (h.kind == HOME_FRAME)
        return wasm_dest(f, (WDest){f->fp, h.index});
    if (h.kind == HOME_POINTER)
        return wasm_get32(f, h.index);
    if (h.kind == HOME_RESULT)
        return wasm_get32(f, 0);
    if (h.kind == HOME_STORED)
        return wasm_load32(f->g, wasm_get32(f, f->fp), h.index);
    return wasm_copied(f, e);
}

static WExpr payload(WFunc *f, HExpr *e, bool change)
{
    const Layout *l = wasm_layout(f->g, e->payload.base->type);
    return wasm_add(f->g, wasm_address(f, e->payload.base, change),
                    l->payloads[e->payload.case_][e->payload.index]);
}

WExpr wasm_address(WFunc *f, HExpr *e, bool change)
{
    /* The cast silences -Wswitch. Expressions of any other kind are evaluated into the frame. */
    switch ((int)e->kind) {
    case HX_LOCAL: return local_address(f, e);
    case HX_FIELD:
        if (wasm_home_local(f, e) != UINT32_MAX)
            break;
        return wasm_add(f->g, wasm_address(f, e->field.base, change),
                        wasm_layout(f->g, e->field.base->type)->offsets[e->field.index]);
    case HX_PAYLOAD: return payload(f, e, change);
    case HX_ELEM: return element(f, e, change);
    case HX_SLOT: return slot(f, e, change);
    case HX_GLOBAL:
        if (e->global->value)
            return wasm_i32(f->g, wasm_global(f->g, e->global));
        break;
    case HX_STRING: return wasm_i32(f->g, wasm_literal(f->g, e));
    case HX_PRIM:
        if (e->prim.op == HP_MAP_KEY_AT || e->prim.op == HP_SET_AT)
            return keyed_at(f, e);
        break;
    default: break;
    }
    return wasm_copied(f, e);
}

/* Returns true if `e` cannot be stored inside a collection. That is the case for a temporary, and
   for a local variable (or a part of one) that is not accessed through a pointer. */
static bool is_own(const WFunc *f, const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_FIELD: return is_own(f, e->field.base);
    case HX_PAYLOAD: return is_own(f, e->payload.base);
    case HX_LOCAL:
        return f->homes[e->local->index].kind != HOME_POINTER &&
               f->homes[e->local->index].kind != HOME_STORED;
    case HX_ELEM:
    case HX_SLOT: return false;
    case HX_PRIM: return e->prim.op != HP_MAP_KEY_AT && e->prim.op != HP_SET_AT;
    default: return true;
    }
}

WExpr wasm_own_address(WFunc *f, HExpr *e)
{
    return is_own(f, e) ? wasm_address(f, e, false) : wasm_copied(f, e);
}
