/* Saves the state of a system at the start of a method, for the laws that are checked at its end.

   Short lists are simply copied. A tree in a system's memory is shared copy-on-write, as dol_copy
   does. A tree in a region is modified in place, so it needs more work. The old state starts out
   with the same root. Before the method first modifies a node, tree.c calls this file to save a
   copy of the node. When the method returns, the copies are linked into a tree that shares every
   unmodified node with the new state. The cost is proportional to the number of modified nodes.

   All copies are allocated in dol_Inner.law_memory. They point only to values that existed before
   the method started. The compaction in the method's loops (reuse.c) never moves such values. */
#include "dol_law.h"

#include <assert.h>

/* A saved copy of `node` as it was at the start of a method. The saved items, or the saved Branch,
   follow `copy` in memory. While the method runs, node->origin points to `copy`. The previous value
   of node->origin is kept in copy.origin; it may point to the copy saved for an enclosing
   method. */
typedef struct Version {
    struct Version *next;
    Head *node;
    Head copy;
} Version;

/* The serial given to Version.copy. The copy is freed after one law check, so it should not cache
   results. parts.c caches nothing in it because this serial exceeds all others. */
#define TEMPORARY (UINT64_MAX - DOL_IN_HEAP)

/* ---- saving ---- */

static void share(dol_Context *ctx, const dol_Type *t, char *value, bool in_item);

static void share_items(dol_Context *ctx, const dol_Type *t, void *items, uint32_t count)
{
    if (!dol_has_lists(t->elem)) /* keys are never modified in place */
        return;
    size_t offset = t->kind == DOL_KIND_MAP ? t->offset : 0;
    for (uint32_t i = 0; i < count; i++)
        share(ctx, t->elem, dol_at(items, i, dol_step(t)) + offset, true);
}

static void share_list(dol_Context *ctx, const dol_Type *t, char *list, bool in_item)
{
    dol_List l = dol_list_load(list);
    if (!l.len)
        return;
    /* A tree that is nested in an item, and whose own items contain lists, must be copied in full.
       After removing such a tree from the state, generated code may move the inner lists out and
       modify them. That modifies no tree node, so their old contents would not be saved. */
    bool movable = l.cap == DOL_TREE && in_item && dol_has_lists(t->elem);
    if (movable || dol_list_is_in_heap(l)) {
        dol_copy(ctx, t, list, list);
    } else if (l.cap == DOL_TREE) {
        dol_head(l.data)->type = t;
    } else {
        dol_list_of(ctx, list, l.data, l.len, dol_step(t));
        share_items(ctx, t, dol_list_load(list).data, l.len);
    }
}

/* Makes `value`, a shallow copy, safe to use as part of an old state: later changes to the original
   will not show in it. `in_item` is set if the value is inside an item of a list or map. Strings
   and functions are immutable, so they stay shared. */
static void share(dol_Context *ctx, const dol_Type *t, char *value, bool in_item)
{
    if (dol_has_items(t)) {
        share_list(ctx, t, value, in_item);
        return;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count; i++)
        if (f[i].type->flags & DOL_POINTS)
            share(ctx, f[i].type, value + f[i].offset, in_item);
}

void dol_share_old(dol_Context *ctx, OldState *old, const dol_Type *type, void *copy)
{
    /* If the method was called by a law, make a full copy. The method then allocates in the law
       memory too, so one of its loops could free the saved nodes. */
    if (ctx->inner->in_laws) {
        dol_copy(ctx, type, copy, copy);
        return;
    }
    share(ctx, type, copy, false);
    old->serial = dol_watch_blocks(ctx);
}

static void share_children(dol_Context *ctx, Head *branch)
{
    for (uint32_t i = 0; i < branch->count; i++) {
        Head **child = &dol_children(branch)[i];
        if (dol_is_in_heap(*child))
            *child = dol_copy_subtree(ctx, *child, branch->type);
        else
            (*child)->type = branch->type;
    }
}

/* Saves a copy of node `h` for the old state `old` and for those of all enclosing methods,
   outermost first. A method is skipped if `h` was created or already modified after that method
   began. */
static void save_for(dol_Context *ctx, OldState *old, Head *h)
{
    if (old->outer)
        save_for(ctx, old->outer, h);
    if (h->serial >= old->serial)
        return;
    size_t step = dol_step(h->type);
    Version *v = dol_alloc(ctx, sizeof *v + dol_node_size(h, step));
    *v = (Version){old->versions, h, *h};
    v->copy.serial = TEMPORARY;
    v->copy.kept = NULL;
    v->copy.leaf = NULL;
    memcpy(dol_items(&v->copy), dol_items(h), h->height ? sizeof(Branch) : h->count * step);
    if (h->height)
        share_children(ctx, &v->copy);
    else
        share_items(ctx, h->type, dol_items(&v->copy), h->count);
    old->versions = v;
    h->origin = &v->copy;
    for (OldState *inner = ctx->inner->old_states; inner != old; inner = inner->outer)
        inner->pinned = true;
}

void dol_save_node(dol_Context *ctx, Head *h)
{
    dol_Inner *inner = ctx->inner;
    if (!inner->old_states || inner->in_laws || dol_is_in_heap(h) || !h->type)
        return;
    dol_Region *region = inner->region;
    dol_region_enter(ctx, &inner->law_memory);
    save_for(ctx, inner->old_states, h);
    dol_region_enter(ctx, region);
}

/* ---- linking the versions ---- */

static void link(const OldState *old, const dol_Type *t, char *value);

static void link_items(const OldState *old, const dol_Type *t, void *items, uint32_t count)
{
    if (!dol_has_lists(t->elem))
        return;
    size_t offset = t->kind == DOL_KIND_MAP ? t->offset : 0;
    for (uint32_t i = 0; i < count; i++)
        link(old, t->elem, dol_at(items, i, dol_step(t)) + offset);
}

/* Returns the subtree `h` as it was at the start of the method. */
static Head *old_subtree(const OldState *old, Head *h)
{
    /* A node without a type is a private copy, made by dol_copy. */
    if (h->serial < old->serial || dol_is_in_heap(h) || !h->type)
        return h;
    Head *was = h->origin;
    assert(was && was->serial == TEMPORARY);
    if (!was->height)
        link_items(old, was->type, dol_items(was), was->count);
    for (uint32_t i = 0; was->height && i < was->count; i++)
        dol_children(was)[i] = old_subtree(old, dol_children(was)[i]);
    return was;
}

static void link(const OldState *old, const dol_Type *t, char *value)
{
    if (dol_has_items(t)) {
        dol_List l = dol_list_load(value);
        if (l.cap == DOL_TREE) {
            l.data = dol_items(old_subtree(old, dol_head(l.data)));
            dol_list_store(value, l);
        } else if (l.len && !dol_list_is_in_heap(l)) {
            link_items(old, t, l.data, l.len);
        }
        return;
    }
    dol_Parts p;
    const dol_Field *f = dol_parts(t, value, &p);
    for (uint32_t i = 0; i < p.count; i++)
        if (f[i].type->flags & DOL_POINTS)
            link(old, f[i].type, value + f[i].offset);
}

void dol_finish_old(const OldState *old, const dol_Type *type, void *copy)
{
    if (old->versions)
        link(old, type, copy);
}

void dol_drop_old(dol_Inner *inner)
{
    for (const Version *v = inner->old_states->versions; v; v = v->next)
        v->node->origin = v->copy.origin;
    inner->old_states = inner->old_states->outer;
}
