/* Converts long lists, maps and sets to trees in a state that is not stored, such as a system in a
   local variable. store.c does the same for stored states. Incremental law checks need trees,
   because tree nodes cache results (parts.c) and can be shared with the old state (old_state.c). */
#include "dol_law.h"

typedef struct Conversion {
    dol_Context *ctx;
    bool nested;    /* lists inside items are converted too */
    uint64_t since; /* tree nodes with a lower serial are skipped */
} Conversion;

bool dol_has_lists(const dol_Type *t)
{
    if (!(t->flags & DOL_POINTS) || dol_has_items(t))
        return dol_has_items(t);
    if (t->kind == DOL_KIND_OPTION || t->kind == DOL_KIND_RESULT)
        return dol_has_lists(t->elem) || (t->kind == DOL_KIND_RESULT && dol_has_lists(t->key));
    for (uint32_t i = 0; dol_is_record(t) && i < t->count; i++)
        if (dol_has_lists(t->fields[i].type))
            return true;
    for (uint32_t i = 0; t->kind == DOL_KIND_VARIANT && i < t->count; i++)
        for (uint32_t k = 0; k < t->cases[i].count; k++)
            if (dol_has_lists(t->cases[i].fields[k].type))
                return true;
    return false;
}

static bool convert(const Conversion *c, const dol_Type *t, char *value, bool write);

/* Like convert, for the `count` items at `items`, which begin at index `first` of `list`. */
static bool convert_items(const Conversion *c, const dol_Type *t, char *list, const void *items,
                          uint32_t first, uint32_t count, bool write)
{
    size_t step = dol_step(t), offset = t->kind == DOL_KIND_MAP ? t->offset : 0;
    for (uint32_t i = 0; i < count; i++) {
        if (!convert(c, t->elem, dol_at(items, i, step) + offset, false))
            continue;
        if (!write)
            return true;
        char *item = dol_list_change(c->ctx, list, first + i, step); /* logs it for a rollback */
        convert(c, t->elem, item + offset, true);
    }
    return false;
}

/* Like convert, for the items under `h`, which begin at index `first` of `list`. */
static bool convert_node(const Conversion *c, const dol_Type *t, char *list, const Head *h,
                         uint32_t first, bool write)
{
    if (h->serial < c->since || dol_is_in_heap(h))
        return false;
    if (!h->height)
        return convert_items(c, t, list, dol_items(h), first, h->count, write);
    for (uint32_t i = 0; i < h->count; i++)
        if (convert_node(c, t, list, dol_children(h)[i], first + dol_start_of(h, i), write))
            return true;
    return false;
}

static bool convert_list(const Conversion *c, const dol_Type *t, char *list, bool write)
{
    dol_List l = dol_list_load(list);
    /* Skip lists that were allocated before this call. A trap frees what this call allocated, and
       the host may still use the older lists afterwards. */
    if (!l.cap || !l.len || dol_serial(l.data) < c->ctx->inner->call->first ||
        dol_list_is_in_heap(l))
        return false;
    bool nested = c->nested && dol_has_lists(t->elem);
    if (l.cap == DOL_TREE)
        return nested && convert_node(c, t, list, dol_head(l.data), 0, write);
    bool is_long = l.len > dol_leaf_room(LEAF_BYTES, dol_step(t));
    if (is_long && !write)
        return true;
    if (nested && convert_items(c, t, list, l.data, 0, l.len, write))
        return true;
    if (is_long)
        dol_tree_build(c->ctx, false, BY_KEY, l, dol_step(t), list);
    return false;
}

/* Converts the long lists in a value to trees and returns false. If `write` is false, this is a dry
   run that returns whether the value contains any list to convert. */
static bool convert(const Conversion *c, const dol_Type *t, char *value, bool write)
{
    if (dol_has_items(t))
        return convert_list(c, t, value, write);
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count; i++)
        if (f[i].type->flags & DOL_POINTS && convert(c, f[i].type, value + f[i].offset, write))
            return true;
    return false;
}

void dol_make_trees(dol_Context *ctx, const dol_Type *type, void *state, bool nested,
                    uint64_t since)
{
    const Call *call = ctx->inner->call;
    if (call && type->flags & DOL_POINTS)
        convert(&(Conversion){ctx, nested, since > call->first ? since : call->first}, type, state,
                true);
}
