/* Emits constants as static data. Lists get capacity 0, which stops libdol from modifying them in
   place. Maps and sets are sorted by key, as libdol requires. */
#include "emit/llvm/llvm.h"

#include "hir/order.h"

static void put_scalar(LData *d, uint32_t offset, const HType *t, uint64_t bits)
{
    LVal v = t->kind == HT_BOOL ? (bits ? "1" : "0") : ll_constant(d->g, t, bits);
    if (t->kind != HT_UNIT)
        ll_put(d, offset, ll_layout(d->g, t)->size, ll_memory_type(t->kind), v);
}

static void put_u32(LData *d, uint32_t offset, uint32_t v)
{
    ll_put(d, offset, 4, "i32", arena_printf(d->g->arena, "%u", v));
}

static void put_parts(LData *d, uint32_t offset, const HExpr *e, const uint32_t *offsets)
{
    for (uint32_t i = 0; i < e->make.args.len; i++)
        ll_put_constant(d, offset + offsets[i], e->make.args.data[i]);
}

static void put_variant(LData *d, uint32_t offset, const HExpr *e)
{
    uint32_t tag = layout_tag_value(e->type, e->make.case_);
    if (layout_tag_size(e->type) == 4)
        put_u32(d, offset, tag);
    else
        ll_put(d, offset, 1, "i8", tag ? "1" : "0");
    put_parts(d, offset, e, ll_layout(d->g, e->type)->payloads[e->make.case_]);
}

/* Writes the header (pointer, length, capacity) of a list, set or map with `n` items. */
static void put_head(LData *d, uint32_t offset, LVal items, uint32_t n)
{
    uint32_t word = d->g->word;
    ll_put(d, offset, word, "ptr", n ? items : "null");
    put_u32(d, offset + word, n);
    put_u32(d, offset + word + 4, 0);
}

static LVal define_items(LData *d, uint32_t size)
{
    const char *name = ll_private(d->g, "items");
    ll_define_data(d, arena_printf(d->g->arena, "%s = private constant", name), size, 8);
    return name;
}

LVal ll_items(LGen *g, HExpr *const *items, uint32_t n, const HType *elem)
{
    LData d = ll_data(g);
    uint32_t size = ll_layout(g, elem)->size;
    for (uint32_t i = 0; i < n; i++)
        ll_put_constant(&d, i * size, items[i]);
    return define_items(&d, n * size);
}

static void put_list(LData *d, uint32_t offset, const HExpr *e)
{
    uint32_t n = e->make.args.len;
    HExpr *const *args = e->make.args.data;
    if (e->type->kind == HT_SET)
        args = hir_sorted_keys(d->g->arena, args, 1, &n);
    put_head(d, offset, n ? ll_items(d->g, args, n, e->type->elem) : "null", n);
}

static void put_map(LData *d, uint32_t offset, const HExpr *e)
{
    LData entries = ll_data(d->g);
    uint32_t n = e->make.args.len / 2;
    const Layout *l = ll_layout(d->g, e->type);
    HExpr *const *args = hir_sorted_keys(d->g->arena, e->make.args.data, 2, &n);
    for (uint32_t i = 0; i < n; i++) {
        ll_put_constant(&entries, i * l->entry, args[2 * i]);
        ll_put_constant(&entries, i * l->entry + l->value, args[2 * i + 1]);
    }
    put_head(d, offset, n ? define_items(&entries, n * l->entry) : "null", n);
}

static void put_closure(LData *d, uint32_t offset, const HExpr *e)
{
    HFunc *fn = e->closure.fn;
    LData env = ll_data(d->g);
    uint32_t size, word = d->g->word;
    const uint32_t *at = layout_locals(&d->g->layouts, fn->locals.data, fn->ncaptures, &size);
    for (uint32_t i = 0; i < fn->ncaptures; i++)
        ll_put_constant(&env, at[i], e->closure.captures.data[i]);
    ll_put(d, offset, word, "ptr", ll_code(d->g, fn));
    ll_put(d, offset + word, word, "ptr", fn->ncaptures ? define_items(&env, size) : "null");
}

void ll_put_constant(LData *d, uint32_t offset, const HExpr *e)
{
    uint32_t word = d->g->word;
    switch ((int)e->kind) { /* the cast silences -Wswitch; constants have no other kinds */
    case HX_CONST: put_scalar(d, offset, e->type, e->bits); return;
    case HX_STRING:
        ll_put(d, offset, word, "ptr", ll_string(d->g, e->str.text, e->str.len));
        ll_put(d, offset + word, word, d->g->size, arena_printf(d->g->arena, "%u", e->str.len));
        return;
    case HX_RECORD: put_parts(d, offset, e, ll_layout(d->g, e->type)->offsets); return;
    case HX_VARIANT: put_variant(d, offset, e); return;
    case HX_LIST: put_list(d, offset, e); return;
    case HX_MAP: put_map(d, offset, e); return;
    case HX_CLOSURE: put_closure(d, offset, e); return;
    case HX_COPY: ll_put_constant(d, offset, e->copy.operand); return;
    case HX_GLOBAL: ll_put_constant(d, offset, e->global->value); return;
    default: return;
    }
}

LVal ll_global(LGen *g, HConst *c)
{
    const char *name = arena_printf(g->arena, "@%s", g->c.consts[c->id]);
    if (!ll_is_new(g, name))
        return name;
    const Layout *l = ll_layout(g, c->type);
    LData d = ll_data(g);
    bool hidden = c->owner || c_const_in_header(c);
    ll_put_constant(&d, 0, c->value);
    ll_define_data(&d, arena_printf(g->arena, "%s = %sconstant", name, hidden ? "internal " : ""),
                   l->size, l->align);
    return name;
}
