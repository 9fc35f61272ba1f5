/* Edits the trees of the stored state in place. A call may edit a stored node only under two
   conditions: just one list in the state refers to the node, and no value created by this call or
   the previous one shares it.

   The undo log records the old contents of the edited items. A rollback restores them from the log,
   and store.c, parts.c and domain.c read the log to find out what the call has changed.

   Nodes are never split or merged in place. If a split or merge is needed, or if the node is
   shared, the change is left to tree.c, which works on copies of the nodes. */
#include "dol_law.h"

enum {
    /* Once the undo log has this many bytes, a call copies nodes instead of editing them in
       place. */
    MAX_LOG = 1 << 16,
    MANY = 8 /* after this many records for one leaf, save all of its items at once */
};

static const ItemsChange *record_at(const dol_Inner *inner, size_t offset)
{
    return (const ItemsChange *)(const void *)(inner->log.data + offset);
}

/* Whether the running call may edit this list's unshared nodes in place. The list must be a direct
   member of the state struct. A list nested in an item of another list does not qualify: the outer
   list's leaf may have been copied, and every copy refers to the same inner list. */
static inline bool may_edit(const dol_Context *ctx, const void *list, const Head *root)
{
    const dol_Inner *inner = ctx->inner;
    const dol_System *s = dol_running(ctx);
    return s && dol_is_stored(root) && root->system == s && s->working && !dol_has_lent(s) &&
           (uintptr_t)list - (uintptr_t)s->working < s->type->size && inner->log.len < MAX_LOG;
}

/* Returns the root's cached leaf, or NULL if another list shares that leaf or one of its
   ancestors. */
static inline Head *own_leaf(Head *root)
{
    Head *h = root;
    while (h->refs == 1 && h->height)
        h = dol_children(h)[dol_way_from(h, root->way)];
    return h->refs == 1 ? h : NULL;
}

/* Finds the leaf that contains item `index` and caches it in the root. Returns the leaf, or NULL if
   it cannot be edited in place. Set `gap` for an insertion; `index` may then be one past the last
   item. */
static inline Head *leaf_to_edit(const dol_Context *ctx, const void *list, uint64_t index,
                                 size_t size, bool gap)
{
    Head *root = dol_head(dol_list_load(list).data);
    if (!may_edit(ctx, list, root))
        return NULL;
    const Head *leaf = root->leaf;
    if (!leaf || index - root->leaf_from >= leaf->count + (gap && leaf->count < leaf->room))
        dol_find_leaf(root, index, size);
    return own_leaf(root);
}

/* Marks the nodes on the path to the root's cached leaf as edited. */
static inline void note_way(Head *root)
{
    dol_System *system = root->system;
    uint64_t call = system->calls;
    Head *h = root;
    while (h->height) {
        uint32_t k = dol_way_from(h, root->way);
        if (h->edited != call) {
            if (h->kept)
                (h == root ? dol_forget_most : dol_forget_kept)(system, h);
            h->edited = call;
            h->changed = h->edits = 0;
        }
        h->changed |= UINT64_C(1) << k;
        h = dol_children(h)[k];
    }
    if (h->edited != call) {
        if (h->kept)
            dol_forget_kept(system, h);
        h->edited = call;
        h->edits = SIZE_MAX;
    }
}

static inline ItemsChange *record(dol_Context *ctx, Head *root, Head *leaf, void *at, size_t size)
{
    dol_Inner *inner = ctx->inner;
    size_t start = inner->log.len;
    ItemsChange *c =
        dol_buffer_add(ctx, &inner->log, NULL, sizeof *c + ((size + 7u) & ~(size_t)7u));
    *c = (ItemsChange){{inner->last_change, at, size, ITEMS_STAY, CHANGE_ITEMS},
                       root,
                       leaf,
                       leaf->edits,
                       inner->last_edit,
                       leaf->system->epoch,
                       leaf->count,
                       root->way};
    inner->last_change = inner->last_edit = leaf->edits = start;
    inner->copied += size;
    if (size) /* for a few bytes, dol_copy_bytes avoids a cache-line stall that memcpy may incur */
        dol_copy_bytes((char *)(c + 1), at, size);
    return c;
}

/* Whether the undo record `r` has already saved the `size` bytes at `from`. Always false for the
 * record of an insertion or removal, because the items have shifted since it saved them. */
static bool covers(const ItemsChange *r, const char *from, size_t size)
{
    return r->change.tail == ITEMS_STAY && from >= r->change.at &&
           from + size <= r->change.at + r->change.size;
}

static DOL_APART void *save_anew(dol_Context *ctx, Head *root, Head *leaf, void *at, size_t size,
                                 bool all)
{
    record(ctx, root, leaf, all ? dol_items(leaf) : at,
           all ? leaf->count * dol_step(leaf->type) : size);
    return at;
}

void *dol_save_items(dol_Context *ctx, Head *root, Head *leaf, void *at, size_t size)
{
    uint32_t n = 0;
    for (size_t o = leaf->edits; o != SIZE_MAX; n++) {
        const ItemsChange *r = record_at(ctx->inner, o);
        if (ctx->logging && r->epoch != leaf->system->epoch) {
            ctx->inner->may_shorten = true;
            break;
        }
        if (covers(r, at, size))
            return at;
        o = r->older;
    }
    return save_anew(ctx, root, leaf, at, size, n >= MANY);
}

void dol_leave_leaf(dol_Context *ctx, Head *leaf)
{
    if (leaf->height || !dol_is_edited(ctx, leaf) || leaf->edits == SIZE_MAX)
        return;
    /* The loop below overwrites the leaf's items. Log them first, so that a rollback can restore
       them. */
    dol_save_items(ctx, record_at(ctx->inner, leaf->edits)->root, leaf, dol_items(leaf),
                   leaf->count * dol_step(leaf->type));
    for (size_t o = leaf->edits; o != SIZE_MAX;) {
        const ItemsChange *r = record_at(ctx->inner, o);
        memcpy(r->change.at, r + 1, r->change.size);
        leaf->count = (uint32_t)r->count;
        o = r->older;
    }
}

/* The slow path of dol_tree_touch. It is taken if this call has not yet edited the item's leaf, or
   if that leaf is not the one cached in the root. */
static DOL_APART void *edit_first(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    Head *root = dol_head(dol_list_load(list).data);
    Head *leaf = leaf_to_edit(ctx, list, index, size, false);
    if (!leaf)
        return dol_touch_copy(ctx, list, index, size);
    note_way(root);
    void *item = dol_at(dol_items(leaf), index - root->leaf_from, size);
    root->edits++;
    if (leaf->edits == SIZE_MAX)
        record(ctx, root, leaf, item, size);
    else
        dol_save_items(ctx, root, leaf, item, size);
    return item;
}

void *dol_tree_touch(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    Head *root = dol_head(dol_list_load(list).data), *leaf = (Head *)(uintptr_t)root->leaf;
    if (!dol_is_stored(root) || root->system != dol_running(ctx))
        return dol_touch_copy(ctx, list, index, size);
    if (!leaf || index - root->leaf_from >= leaf->count || leaf->edited != root->system->calls)
        return edit_first(ctx, list, index, size);
    void *item = dol_at(dol_items(leaf), index - root->leaf_from, size);
    root->edits++;
    return dol_save_items(ctx, root, leaf, item, size);
}

/* If `r` records an insertion or removal, adjusts the item counts in all branches above its leaf.
   With `back`, reverts that adjustment. */
static void count_items(const ItemsChange *r, bool back)
{
    if (r->change.tail == ITEMS_STAY)
        return;
    uint32_t n = (r->change.tail == ITEM_INSERTED) != back ? 1 : UINT32_MAX;
    bool is_first = r->change.at == dol_items(r->leaf);
    for (const Head *h = r->root; h->height;) {
        uint32_t k = dol_way_from(h, r->way);
        dol_count_below(h, k, n);
        if (is_first)
            dol_forget_prefix(h, k);
        h = dol_children(h)[k];
    }
}

/* Prepares an insertion or removal at `index` in the root's cached leaf: logs the items that will
   shift, and updates the item counts and the list's length. `how` is ITEM_INSERTED or ITEM_REMOVED.
   Returns the undo record; the caller then shifts the items. */
static const Change *start_moving(dol_Context *ctx, void *list, uint64_t index, size_t size,
                                  size_t how)
{
    dol_List l = dol_list_load(list);
    Head *root = dol_head(l.data), *leaf = (Head *)(uintptr_t)root->leaf;
    uint64_t at = index - root->leaf_from;
    note_way(root);
    ItemsChange *r = record(ctx, root, leaf, dol_at(dol_items(leaf), at, size),
                            (size_t)(leaf->count - at) * size);
    r->change.tail = how;
    count_items(r, false);
    root->edits++;
    leaf->count += how == ITEM_INSERTED ? 1 : UINT32_MAX;
    l.len += how == ITEM_INSERTED ? 1 : UINT32_MAX;
    dol_list_store(list, l);
    return &r->change;
}

void *dol_edit_open(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    const Head *leaf = leaf_to_edit(ctx, list, index, size, true);
    if (!leaf || leaf->count == leaf->room)
        return NULL;
    const Change *moving = start_moving(ctx, list, index, size, ITEM_INSERTED);
    memmove(moving->at + size, moving->at, moving->size);
    return moving->at;
}

/* Whether the root's cached leaf has so few items that removing one would require tree.c to merge
   or remove the leaf. */
static bool is_too_small(const Head *root)
{
    uint32_t left = root->leaf->count - 1, most = root->leaf->room / 2;
    if (left >= most)
        return false;
    const Head *above = root;
    while (above->height > 1)
        above = dol_children(above)[dol_way_from(above, root->way)];
    uint32_t k = dol_way_from(above, root->way);
    const uint32_t *end = dol_branch(above)->end;
    return left == 0 || (k + 1 < above->count && left + (end[k + 1] - end[k]) <= most) ||
           (k && left + (end[k - 1] - dol_start_of(above, k - 1)) <= most);
}

bool dol_edit_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size)
{
    if (!leaf_to_edit(ctx, list, index, size, false) ||
        is_too_small(dol_head(dol_list_load(list).data)))
        return false;
    const Change *moving = start_moving(ctx, list, index, size, ITEM_REMOVED);
    memcpy(item, moving->at, size);
    memmove(moving->at, moving->at + size, moving->size - size);
    return true;
}

DOL_OPTIONAL void dol_undo_edit(dol_Inner *inner, const ItemsChange *r)
{
    count_items(r, true);
    memcpy(r->change.at, r + 1, r->change.size);
    r->leaf->count = (uint32_t)r->count;
    r->leaf->edits = r->older;
    r->root->edits++;
    r->root->leaf = NULL;
    inner->last_edit = r->previous;
}

/* Returns the size in bytes of an undo record, including the saved bytes that follow it. */
static size_t size_of(const Change *c)
{
    size_t saved = c->kind == CHANGE_INSERTED ? 0 : c->size;
    return (c->kind == CHANGE_ITEMS ? sizeof(ItemsChange) : sizeof *c) +
           ((saved + 7u) & ~(size_t)7u);
}

static bool is_covered(const dol_Inner *inner, const ItemsChange *r)
{
    size_t o = r->change.tail == ITEMS_STAY ? r->leaf->edits : SIZE_MAX;
    while (o != SIZE_MAX && !covers(record_at(inner, o), r->change.at, r->change.size))
        o = record_at(inner, o)->older;
    return o != SIZE_MAX;
}

void dol_shorten_log(dol_Inner *inner, size_t from)
{
    char *log = inner->log.data;
    size_t end = inner->log.len;
    if (!inner->may_shorten)
        return;
    inner->may_shorten = false;
    while (inner->last_change != SIZE_MAX && inner->last_change >= from) {
        const Change *c = (const Change *)(const void *)(log + inner->last_change);
        if (c->kind == CHANGE_ITEMS) {
            const ItemsChange *r = record_at(inner, inner->last_change);
            r->leaf->edits = r->older;
            inner->last_edit = r->previous;
        }
        inner->last_change = c->previous;
    }
    inner->log.len = from;
    for (size_t at = from, size; at < end; at += size) {
        Change *c = (Change *)(void *)(log + at);
        ItemsChange *r = c->kind == CHANGE_ITEMS ? (ItemsChange *)(void *)c : NULL;
        size = size_of(c);
        if (!r || is_covered(inner, r))
            continue;
        c->previous = inner->last_change;
        inner->last_change = inner->log.len;
        r->older = r->leaf->edits;
        r->previous = inner->last_edit;
        inner->last_edit = r->leaf->edits = inner->log.len;
        memmove(log + inner->log.len, c, size);
        inner->log.len += size;
    }
}

bool dol_may_move(const dol_Inner *inner)
{
    Change c = {SIZE_MAX, NULL, 0, 0, CHANGE_ITEMS};
    for (size_t o = inner->last_change; o != SIZE_MAX && c.kind == CHANGE_ITEMS; o = c.previous)
        memcpy(&c, inner->log.data + o, sizeof c);
    return c.kind == CHANGE_ITEMS;
}

/* ---- the state before the call ---- */

/* Swaps the items saved in an undo record with the current items of its leaf. This undoes the edit
   if `before` is set, and otherwise redoes it. Records other than CHANGE_ITEMS are ignored. */
static void exchange(Change *c, bool before)
{
    if (c->kind != CHANGE_ITEMS)
        return;
    ItemsChange *r = (ItemsChange *)(void *)c;
    char *saved = (char *)(r + 1);
    count_items(r, before);
    for (size_t i = 0; i < c->size; i++) {
        char byte = saved[i];
        saved[i] = c->at[i];
        c->at[i] = byte;
    }
    uint32_t count = r->leaf->count;
    r->leaf->count = (uint32_t)r->count;
    r->count = count;
    r->root->leaf = NULL;
}

void dol_show_before(const dol_System *system, bool before)
{
    const dol_Inner *inner = system->working ? system->inner : NULL;
    if (!inner)
        return;
    for (size_t o = before ? inner->last_change : SIZE_MAX; o != SIZE_MAX;) {
        Change *c = (Change *)(void *)(inner->log.data + o);
        exchange(c, true);
        o = c->previous;
    }
    for (size_t o = before ? inner->log.len : 0; o < inner->log.len;) {
        Change *c = (Change *)(void *)(inner->log.data + o);
        exchange(c, false);
        o += size_of(c);
    }
}

/* ---- what has changed ---- */

bool dol_has_edits(const dol_Context *ctx, const Head *root)
{
    return dol_is_edited(ctx, root) && dol_edited_leaf(ctx, root, ctx->inner->last_edit);
}

char *dol_items_before(dol_Context *ctx, const Head *leaf, size_t step, uint32_t *count)
{
    char *items = dol_items(leaf);
    *count = leaf->count;
    if (!dol_is_edited(ctx, leaf) || leaf->edits == SIZE_MAX)
        return items;
    char *was = dol_alloc(ctx, leaf->room * step);
    memcpy(was, items, leaf->count * step);
    for (size_t o = leaf->edits; o != SIZE_MAX;) {
        const ItemsChange *r = record_at(ctx->inner, o);
        memcpy(was + (r->change.at - items), r + 1, r->change.size);
        *count = (uint32_t)r->count;
        o = r->older;
    }
    return was;
}

/* Returns the items removed from and added to a leaf, given that `r` is the leaf's only undo
   record. */
static inline Difference of_record(const ItemsChange *r, size_t step)
{
    char *was = (char *)(uintptr_t)(r + 1);
    if (r->change.tail != ITEMS_STAY)
        return (Difference){was, r->change.at, r->leaf->count<r->count, r->leaf->count> r->count};
    uint32_t n = r->change.size == step ? 1 : (uint32_t)(r->change.size / step);
    return (Difference){was, r->change.at, n, n};
}

Difference dol_leaf_difference(dol_Context *ctx, const Head *leaf, size_t step)
{
    if (leaf->edits == SIZE_MAX)
        return (Difference){NULL, NULL, 0, 0};
    const ItemsChange *r = record_at(ctx->inner, leaf->edits);
    if (r->older == SIZE_MAX)
        return of_record(r, step);
    Difference d = {NULL, dol_items(leaf), 0, leaf->count};
    d.was = dol_items_before(ctx, leaf, step, &d.gone);
    while (d.gone && d.come && memcmp(d.was, d.is, step) == 0) {
        d.was += step, d.gone--;
        d.is += step, d.come--;
    }
    while (d.gone && d.come &&
           memcmp(dol_at(d.was, d.gone - 1, step), dol_at(d.is, d.come - 1, step), step) == 0) {
        d.gone--;
        d.come--;
    }
    return d;
}

/* Appends `more` items to the array *to, whose length is *count and whose capacity is *room.
   Reallocates the array if it is too small. */
static inline void add_items(dol_Context *ctx, char **to, uint32_t *count, uint32_t *room,
                             const char *items, uint32_t more, size_t step)
{
    if (!more)
        return;
    if (*room - *count < more) {
        const char *old = *to;
        *room = 2 * *count + more + 3;
        *to = dol_alloc(ctx, *room * step);
        if (*count)
            memcpy(*to, old, *count * step);
    }
    memcpy(*to + *count * step, items, more * step);
    *count += more;
}

const Difference *dol_tree_difference(dol_Context *ctx, const Head *root, size_t step)
{
    dol_Inner *inner = ctx->inner;
    Difference *all = &inner->finds.changed.items;
    uint32_t gone_room = 0, come_room = 0;
    if (inner->finds.changed.root == root && inner->finds.changed.edits == root->edits)
        return all;
    all->gone = all->come = 0;
    for (const ItemsChange *r = dol_edited_leaf(ctx, root, inner->last_edit); r;
         r = dol_edited_leaf(ctx, root, r->previous)) {
        Difference d = r == record_at(inner, r->leaf->edits)
                           ? of_record(r, step)
                           : dol_leaf_difference(ctx, r->leaf, step);
        add_items(ctx, &all->was, &all->gone, &gone_room, d.was, d.gone, step);
        add_items(ctx, &all->is, &all->come, &come_room, d.is, d.come, step);
    }
    /* Cache the result only during law checks. At other times the program may still hold a pointer
     * to an edited item. A write through it would not increment root->edits, so the cache would go
     * stale unnoticed. */
    inner->finds.changed.root = inner->in_laws ? root : NULL;
    inner->finds.changed.edits = root->edits;
    return all;
}
