/* Saves the state of a system at the start of a method, for the laws that are checked at its end.

   Short lists are copied. A tree in the memory of a system is shared and copied on write, like any
   copy of it (dol_copy). A tree in a region is modified in place, so the old state at first refers
   to the same root. Before the method first modifies a node, tree.c has a copy of the node saved
   here. When the method returns, these copies are linked into a tree that shares every unmodified
   node with the new state. The cost is proportional to the number of modified nodes.

   All copies are allocated in dol_Inner.law_memory. They refer only to values that are older than
   the method, which the loops in the method never move (reuse.c). */
#include "dol_law.h"

#include <assert.h>

/* The contents of `node` at the start of a method. The items or the Branch follow `copy`. While the
   method runs, node->origin points to `copy`, and copy.origin has the previous node->origin, which
   may be the version for an enclosing method. */
typedef struct Version {
    struct Version *next;
    Head *node;
    Head copy;
} Version;

/* The serial of a Version's copy. It exceeds every other serial, so parts.c caches nothing in the
   copy, which is freed after one check. */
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
    /* Also copy a tree of lists that is inside an item. If the tree is removed from the state,
       generated code may move its lists out and modify them without modifying any node, so no old
       version would be saved. */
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

/* Turns a shallow copy of a value into a part of an old state. `in_item` is set if the value is
   inside an item of a list or map. Strings and functions are immutable, so they stay shared. */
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
    if (ctx->inner->in_laws) { /* a loop in the method could free versions in the law memory */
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

/* Saves `h` for `old` and the methods that enclose it, outermost first, unless it has been modified
   or created since they began. */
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
