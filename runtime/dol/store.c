/* Commits the changes that a call has made to the state of a system.

   The stored state is a graph of reference-counted blocks. A call begins by backing up the
   top-level state struct. It then edits tree items in place (edit.c), or works on copies of the
   blocks on the path to each change (tree.c, list.c). After the call has succeeded, this file
   compares the old and the new state from the top and visits only the differences. It copies new
   values into the system's memory and releases the blocks that are no longer needed, so the cost is
   proportional to the change.

   A modified copy of a stored block has most of its references in common with the original. Usually
   the original is released, so the copy simply takes over those references and no count changes.
   But if another part of the state still refers to the original, the counts must be incremented. We
   only know which case applies after everything has been stored. Until then, the two blocks are
   recorded as a Pair. */
#include "dol_law.h"

#include <assert.h>

/* A stored block, `was`, and the modified copy that replaces it, `is`. The first `before` items and
   the last `behind` items contain the same references in both blocks. */
typedef struct Pair {
    Head *was, *is; /* `was` is set to NULL when that block is released */
    const dol_Type *type;
    uint32_t before, behind;
} Pair;

typedef struct Store {
    dol_Context *ctx;
    dol_System *system;
    uint64_t first;
    dol_String text;  /* the last string copied into the system */
    const char *copy; /* the copy of `text` */
} Store;

static void *add_blob(Store *s, const void *bytes, size_t size)
{
    if (size > SIZE_MAX / 2)
        dol_trap(s->ctx, DOL_TRAP_MEMORY, "");
    Blob *b = dol_heap_take(&s->system->heap, sizeof *b + size);
    if (!b)
        dol_trap(s->ctx, DOL_TRAP_MEMORY, "");
    *b = (Blob){{s->system->fresh_blobs}, sizeof *b + size};
    s->system->fresh_blobs = b;
    return dol_copy_bytes((char *)(b + 1), bytes, size);
}

static Blob *blob_of(const void *bytes)
{
    return (Blob *)(uintptr_t)bytes - 1;
}

/* Copies a string into the system's memory and returns the copy. If the same string is stored twice
   in a row, the copy is shared; this is common, because a map key is often also part of its
   value. */
static const char *add_text(Store *s, dol_String text)
{
    if (text.data == s->text.data && text.len == s->text.len) {
        const Blob *b = blob_of(s->copy);
        dol_buffer_add(s->ctx, &s->ctx->inner->shared, &b, sizeof b);
    } else {
        s->copy = add_blob(s, text.data, text.len);
        s->text = text;
    }
    return s->copy;
}

/* ---- references in the old and in the new state ---- */

/* Receives the address of a reference: a string, list, set, map or function. */
typedef void Visit(Store *s, const dol_Type *t, char *place);

static bool is_reference(const dol_Type *t)
{
    return (t->kind >= DOL_KIND_STRING && t->kind <= DOL_KIND_MAP) || t->kind == DOL_KIND_FUN;
}

/* Whether two references point to the same target. Two trees with the same root are treated as
   equal even if their lengths differ. Only in-place edits can cause such a difference, and they are
   handled separately. */
static inline bool is_same(const dol_Type *t, const char *one, const char *other)
{
    if (!dol_has_items(t))
        return memcmp(one, other, sizeof(dol_String)) == 0;
    dol_List a = dol_list_load(one), b = dol_list_load(other);
    return a.data == b.data && (a.len == b.len || (a.cap == DOL_TREE && b.cap == DOL_TREE));
}
DOL_STATIC_ASSERT(sizeof(dol_String) == sizeof(dol_Fun), "is_same compares both in the same way");

static Visit keep, let_go;

/* Compares the fields `f` of `value` with those of `other`, and calls `visit` for each reference in
 * `value` that differs. One of the two values is from the old state and the other from the new
 * state. If `other` is NULL, all references are visited. */
static void each_own(Store *s, const dol_Field *f, uint32_t count, char *value, const char *other,
                     Visit *visit)
{
    for (; count; count--, f++) {
        if (!(f->type->flags & DOL_POINTS))
            continue;
        const dol_Type *t = dol_unwrap(f->type);
        char *ours = value + f->offset;
        const char *theirs = other ? other + f->offset : NULL;
        if (is_reference(t)) {
            if (!theirs || !is_same(t, ours, theirs))
                visit(s, t, ours);
            continue;
        }
        if (theirs && !dol_is_record(t) && dol_tag_of(t, ours) != dol_tag_of(t, theirs))
            theirs = NULL;
        dol_Parts p;
        const dol_Field *parts = dol_parts(t, ours, &p);
        while (p.count && !(parts->type->flags & DOL_POINTS)) /* avoid recursing needlessly */
            p.count--, parts++;
        if (p.count)
            each_own(s, parts, p.count, ours, theirs, visit);
    }
}

static inline void each_in_value(Store *s, const dol_Type *t, char *value, const char *other,
                                 Visit *visit)
{
    dol_Parts p;
    if (!is_reference(t))
        each_own(s, dol_whole(t, &p), 1, value, other, visit);
    else if (!other || !is_same(t, value, other))
        visit(s, t, value);
}

/* Like each_own, for `count` items of a list, set or map. `others` is NULL or has the same number
   of items. */
static void each_in_items(Store *s, const dol_Type *t, char *items, const char *others,
                          uint32_t count, Visit *visit)
{
    size_t step = dol_step(t);
    dol_Parts p;
    const dol_Field *f = dol_item_parts(t, &p);
    for (uint32_t i = 0; i < count; i++) {
        char *item = dol_at(items, i, step);
        const char *other = others ? dol_at(others, i, step) : NULL;
        if (!other || !dol_same_bytes(item, other, step))
            each_own(s, f, p.count, item, other, visit);
    }
}

/* Whether both blocks of a pair are known to contain the same references, without comparing them.
   This holds for a map whose values contain no references, if no entry was inserted or removed. */
static bool has_same_items(const Pair *p)
{
    return p->type->kind == DOL_KIND_MAP && !(p->type->elem->flags & DOL_POINTS) &&
           p->is->before != UNTOLD && p->is->changed == 0;
}

/* Visits the references that are in block `h` but not in the other block of the pair. `h` is p->was
   or p->is. */
static inline void each_of_pair(Store *s, const Pair *p, const Head *h, Visit *visit)
{
    uint32_t count = h->count - p->before - p->behind;
    if (!count || !dol_items_point(p->type) || has_same_items(p))
        return;
    const Head *other = h == p->is ? p->was : p->is;
    size_t step = dol_step(p->type);
    each_in_items(s, p->type, dol_at(dol_items(h), p->before, step),
                  other->count == h->count ? dol_at(dol_items(other), p->before, step) : NULL,
                  count, visit);
}

/* ---- storing new values ---- */

static void count_later(Store *s, Head *h)
{
    dol_buffer_add(s->ctx, &s->ctx->inner->counted, &h, sizeof h);
}

/* Finds how many items the two blocks of a pair have in common at each end. */
static void compare(Pair *p)
{
    const Head *was = p->was, *is = p->is;
    uint32_t least = was->count < is->count ? was->count : is->count;
    if (is->before != UNTOLD) {
        p->before = is->before < least ? is->before : least;
        p->behind = is->behind < least - p->before ? is->behind : least - p->before;
        return;
    }
    if (!dol_items_point(p->type) || was->count == is->count)
        /* No comparison is needed if the items contain no references. Nor is it needed if both
           blocks have the same length, because each_in_items then skips equal items itself. */
        return;
    size_t step = dol_step(p->type);
    const char *a = dol_items(was), *b = dol_items(is);
    while (p->before < least &&
           dol_same_bytes(dol_at(a, p->before, step), dol_at(b, p->before, step), step))
        p->before++;
    while (p->behind < least - p->before &&
           dol_same_bytes(dol_at(a, was->count - p->behind - 1, step),
                          dol_at(b, is->count - p->behind - 1, step), step))
        p->behind++;
}

/* `of` is one branch of the pair, p->was or p->is. Returns the index of its first child, at or
   after `i`, that may not be shared with the other branch. Returns of->count if there is none. */
static uint32_t next_child(const Pair *p, const Head *of, uint32_t i)
{
    if (p->was->count == p->is->count)
        return dol_next_change(p->is, i);
    i = i < p->before ? p->before : i;
    return i < of->count - p->behind ? i : of->count;
}

/* Pairs the new block `h` with its origin, the stored block from which it was copied, and returns
   the Pair. Returns NULL if `h` has no origin, or if the origin is already paired or has a
   different height. */
static const Pair *pair_up(Store *s, const dol_Type *t, Head *h)
{
    Buffer *pairs = &s->ctx->inner->pairs;
    Head *was = h->origin;
    if (!was || was->heir || was->height != h->height)
        return NULL;
    Pair p = {was, h, t, 0, 0};
    compare(&p);
    Pair *kept = dol_buffer_add(s->ctx, pairs, &p, sizeof p);
    was->heir = (uint32_t)(pairs->len / sizeof p);
    return kept;
}

static void keep_node(Store *s, const dol_Type *t, Head *h);

static void keep_children(Store *s, const Pair *p, const dol_Type *t, Head *h)
{
    for (uint32_t i = 0; (i = p ? next_child(p, h, i) : i) < h->count; i++)
        keep_node(s, t, dol_children(h)[i]);
}

/* Adds block `h` to the stored state, along with everything that it refers to. `h` must be in the
   system's memory. If it is already stored, the only effect is that its reference count will be
   incremented. */
static void keep_node(Store *s, const dol_Type *t, Head *h)
{
    if (dol_is_stored(h)) {
        assert(h->system == s->system);
        count_later(s, h);
        return;
    }
    const Pair *found = pair_up(s, t, h);
    /* Copy the Pair, because the buffer that holds it may be reallocated. */
    Pair p = found ? *found : (Pair){0};
    h->serial = 0;
    h->type = t;
    if (h->height)
        keep_children(s, found ? &p : NULL, t, h);
    else if (found)
        each_of_pair(s, &p, h, keep);
    else if (dol_items_point(t))
        each_in_items(s, t, dol_items(h), NULL, h->count, keep);
}

/* Copies a list that the system does not own into the system's memory, and stores the new list at
   `place`. A short list gets no spare capacity, because the next change copies it anyway. */
static void keep_copy(Store *s, const dol_Type *t, dol_List l, void *place)
{
    size_t step = dol_step(t);
    if (l.cap == DOL_TREE || l.len > dol_leaf_room(LEAF_BYTES, step)) {
        dol_tree_build(s->ctx, true, t->kind == DOL_KIND_LIST ? BY_INDEX : BY_KEY, l, step, place);
    } else {
        Head *h = dol_block_in_heap(s->ctx, l.len > DOL_TREE ? l.len : DOL_TREE + 1, step);
        h->count = l.len;
        h->before = UNTOLD;
        memcpy(dol_items(h), l.data, l.len * step);
        dol_list_store(place, (dol_List){dol_items(h), l.len, h->room});
    }
    keep_node(s, t, dol_head(dol_list_load(place).data));
}

static void keep_list(Store *s, const dol_Type *t, char *is)
{
    dol_List l = dol_list_load(is);
    if (l.len == 0) {
        dol_list_store(is, (dol_List){NULL, 0, 0});
        return;
    }
    uint64_t serial = l.cap ? dol_serial(l.data) : 2;
    Head *h = dol_head(l.data);
    bool ours = serial == 0 ? h->system == s->system : serial & DOL_IN_HEAP && serial >= s->first;
    if (!ours) {
        keep_copy(s, t, l, is);
        return;
    }
    if (l.cap != DOL_TREE && serial)
        h->count = l.len;
    assert(l.cap == DOL_TREE || h->count == l.len);
    keep_node(s, t, h);
}

/* Handles a reference that is in the new state but not in the old one, by adding its target to the
   stored state. */
static void keep(Store *s, const dol_Type *t, char *is)
{
    if (t->kind == DOL_KIND_STRING) {
        dol_String v = *(dol_String *)(void *)is;
        v.data = v.len ? add_text(s, v) : "";
        memcpy(is, &v, sizeof v);
    } else if (t->kind == DOL_KIND_FUN) {
        dol_Fun v = *(dol_Fun *)(void *)is;
        if (!v.code || !v.code->env)
            return;
        char *env = add_blob(s, v.env, v.code->env->size);
        v.env = env;
        memcpy(is, &v, sizeof v);
        each_in_value(s, v.code->env, env, NULL, keep);
    } else {
        keep_list(s, t, is);
    }
}

/* ---- releasing old values ---- */

static void let_go_of_blob(Store *s, const void *bytes)
{
    Blob *b = blob_of(bytes);
    if (--b->refs)
        return;
    b->next = s->system->dead_blobs;
    s->system->dead_blobs = b;
}

static void let_go_of_node(Store *s, const dol_Type *t, Head *h)
{
    if (--h->refs)
        return;
    h->next = s->system->dead;
    s->system->dead = h;
    s->system->deaths++;
    h->type = t;
    if (!h->heir)
        /* The block may hold many references, so leave it to dol_reclaim to release them later. */
        return;
    Pair *p = (Pair *)(void *)s->ctx->inner->pairs.data + (h->heir - 1);
    for (uint32_t i = 0; h->height && (i = next_child(p, h, i)) < h->count; i++)
        let_go_of_node(s, t, dol_children(h)[i]);
    if (!h->height)
        each_of_pair(s, p, h, let_go);
    h->type = NULL;
    h->heir = 0;
    p->was = NULL;
}

/* Handles a reference that is in the old state but not in the new one, by releasing its target. */
static void let_go(Store *s, const dol_Type *t, char *was)
{
    if (t->kind == DOL_KIND_STRING) {
        const dol_String *v = (const void *)was;
        if (v->len)
            let_go_of_blob(s, v->data);
    } else if (t->kind == DOL_KIND_FUN) {
        const dol_Fun *v = (const void *)was;
        if (!v->code || !v->code->env)
            return;
        if (blob_of(v->env)->refs == 1)
            each_in_value(s, v->code->env, (char *)(uintptr_t)v->env, NULL, let_go);
        let_go_of_blob(s, v->env);
    } else {
        dol_List l = dol_list_load(was);
        if (l.len)
            let_go_of_node(s, t, dol_head(l.data));
    }
}

static void add_references(const dol_Type *t, const char *place, int n)
{
    if (t->kind == DOL_KIND_STRING) {
        const dol_String *v = (const void *)place;
        if (v->len)
            blob_of(v->data)->refs += (uint64_t)n;
    } else if (t->kind == DOL_KIND_FUN) {
        const dol_Fun *v = (const void *)place;
        if (v->code && v->code->env)
            blob_of(v->env)->refs += (uint64_t)n;
    } else {
        dol_List l = dol_list_load(place);
        if (l.len)
            dol_head(l.data)->refs += (uint32_t)n;
    }
}

static void count_up(Store *s, const dol_Type *t, char *place)
{
    (void)s;
    add_references(t, place, 1);
}

static void count_down(Store *s, const dol_Type *t, char *place)
{
    (void)s;
    add_references(t, place, -1);
}

/* If both blocks of a pair remain in the state, increments the reference count of everything that
 * they have in common. References that only the new block has were already counted when they were
 * stored. */
static void settle_pair(Store *s, const Pair *p)
{
    if (!p->was)
        return;
    p->was->heir = 0;
    if (!p->was->height) {
        if (dol_items_point(p->type))
            each_in_items(s, p->type, dol_items(p->is), NULL, p->is->count, count_up);
        each_of_pair(s, p, p->is, count_down);
        return;
    }
    uint32_t next = next_child(p, p->is, 0);
    for (uint32_t i = 0; i < p->is->count; i++) {
        if (i < next)
            dol_children(p->is)[i]->refs++;
        else
            next = next_child(p, p->is, i + 1);
    }
}

/* ---- items that were changed in place ---- */

typedef struct Edited {
    const Head *leaf;
    const dol_Type *type;
    Difference items;
} Edited;

/* Returns the undo record at `offset` in the log. The pointer is valid until the log grows. */
static const ItemsChange *record_at(const Store *s, size_t offset)
{
    return (const ItemsChange *)(const void *)(s->ctx->inner->log.data + offset);
}

/* Whether `r` is the oldest undo record of its leaf, and that leaf belongs to the system being
   stored. */
static bool begins_leaf(const Store *s, const ItemsChange *r)
{
    return r->older == SIZE_MAX && r->leaf->system == s->system;
}

/* Whether the edits to a leaf may have changed any reference in it. In a map whose values contain
   no references, the only references are in the keys, and keys change only when an entry is
   inserted or removed. */
static inline bool has_new_references(const Store *s, const Head *leaf)
{
    const dol_Type *t = leaf->type;
    if (t->kind != DOL_KIND_MAP || t->elem->flags & DOL_POINTS)
        return dol_items_point(t);
    for (size_t o = leaf->edits; dol_items_point(t) && o != SIZE_MAX; o = record_at(s, o)->older)
        if (record_at(s, o)->change.tail != ITEMS_STAY)
            return true;
    return false;
}

/* For each edited leaf whose references may have changed, appends the range of changed items to
   dol_Inner.differences.

   keep() later rewrites the references in that range, so the whole range must be in the undo log.
   If a leaf was edited several times, the range also covers the unedited items between the edits,
   so this function first logs the whole leaf. */
static void note_edits(Store *s)
{
    dol_Inner *inner = s->ctx->inner;
    Buffer *b = &inner->differences;
    b->len = 0;
    for (size_t o = inner->last_edit; o != SIZE_MAX; o = record_at(s, o)->previous) {
        const ItemsChange *r = record_at(s, o);
        if (!begins_leaf(s, r) || !has_new_references(s, r->leaf))
            continue;
        Edited e = {.leaf = r->leaf};
        dol_buffer_add(s->ctx, b, &e, sizeof e);
        if (r->leaf->edits != o)
            dol_save_items(s->ctx, r->root, r->leaf, dol_items(r->leaf),
                           r->leaf->count * dol_step(r->leaf->type));
    }
    /* Compute the differences in a separate pass. They point into the log, which the loop above may
       reallocate. */
    for (size_t i = 0; i < b->len; i += sizeof(Edited)) {
        Edited *e = (Edited *)(void *)(b->data + i);
        e->type = e->leaf->type;
        e->items = dol_leaf_difference(s->ctx, e->leaf, dol_step(e->type));
    }
}

static inline void each_edited(Store *s, Visit *visit)
{
    const Buffer *b = &s->ctx->inner->differences;
    for (size_t i = 0; i < b->len; i += sizeof(Edited)) {
        const Edited *e = (const Edited *)(const void *)(b->data + i);
        const Difference *d = &e->items;
        bool same = d->gone == d->come;
        if (visit == keep)
            each_in_items(s, e->type, d->is, same ? d->was : NULL, d->come, keep);
        else
            each_in_items(s, e->type, d->was, same ? d->is : NULL, d->gone, let_go);
    }
}

static inline void settle_edits(const Store *s)
{
    const ItemsChange *r;
    for (size_t o = s->ctx->inner->last_edit; o != SIZE_MAX; o = r->previous) {
        r = record_at(s, o);
        if (r->root->edited != s->system->calls || r->root->system != s->system)
            continue;
        if (r->root->kept)
            dol_settle_kept(s->system, r->root);
        r->root->edited = 0; /* visit each root only once */
    }
}

/* ---- the whole state ---- */

/* Empties the lists of fresh blocks. Blocks that became part of the state are assigned to the
   system. The others go on the dead list instead of being freed, because the call's result may
   still refer to them. */
static inline void sort_fresh(dol_System *s)
{
    while (s->fresh) {
        Head *h = s->fresh;
        s->fresh = h->next;
        h->origin = NULL;
        if (dol_is_stored(h)) {
            h->system = s;
        } else {
            h->next = s->dead;
            s->dead = h;
            s->deaths++;
        }
    }
    while (s->fresh_blobs) {
        Blob *b = s->fresh_blobs;
        s->fresh_blobs = b->next;
        b->refs = 1;
    }
}

uint32_t dol_find_places(const dol_Type *type, size_t offset, Place *places)
{
    uint32_t n = 0;
    if (!(type->flags & DOL_POINTS))
        return 0;
    type = dol_unwrap(type);
    if (dol_is_record(type)) {
        for (uint32_t i = 0; i < type->count; i++)
            n += dol_find_places(type->fields[i].type, offset + type->fields[i].offset,
                                 places ? places + n : NULL);
        return n;
    }
    if (type->kind == DOL_KIND_OPTION)
        n = dol_find_places(type->elem, offset + type->offset, places ? places + 1 : NULL);
    if (places)
        *places = (Place){type, (uint32_t)offset, is_reference(type) ? 0 : 1 + n};
    return 1 + n;
}

static inline uintptr_t address_at(const char *bytes)
{
    uintptr_t word;
    memcpy(&word, bytes, sizeof word);
    return word;
}

/* Skips unchanged Places, starting at `p`. A Place is unchanged if it is a reference with the same
 * address and length in the states `was` and `is`. Returns the first Place that is not skipped,
 * which may be the sentinel. */
static inline const Place *skip_same(const Place *p, const char *was, const char *is)
{
    for (; !p->inner; p++) {
        const char *a = was + p->offset, *b = is + p->offset;
        if (address_at(a) != address_at(b) ||
            address_at(a + sizeof(uintptr_t)) != address_at(b + sizeof(uintptr_t)))
            break;
    }
    return p;
}

/* Appends to dol_Inner.places the fields of the top-level state struct whose references may differ
   between `was` and `is`. */
static void compare_states(Store *s, const char *was, const char *is)
{
    for (const Place *p = s->system->places; (p = skip_same(p, was, is))->type; p++) {
        const char *a = was + p->offset, *b = is + p->offset;
        if (p->type->kind != DOL_KIND_OPTION || *a != *b)
            dol_buffer_add(s->ctx, &s->ctx->inner->places, &p, sizeof p);
        else if (*a)
            continue; /* the Option is Some in both states, so go on to the Places of its payload */
        p += p->inner ? p->inner - 1 : 0;
    }
}

/* Visits the references that are in the state `ours` but not in the state `theirs`. Looks only at
   the fields that compare_states has reported as changed. */
static inline void each_changed(Store *s, char *ours, const char *theirs, Visit *visit)
{
    const Buffer *b = &s->ctx->inner->places;
    for (size_t i = 0; i < b->len; i += sizeof(Place *)) {
        const Place *p = *(const Place **)(void *)(b->data + i);
        each_in_value(s, p->type, ours + p->offset, theirs + p->offset, visit);
    }
}

/* Stores the targets of the references that have changed, and releases the old ones. */
static DOL_APART void store_references(Store *s, char *was, char *is)
{
    dol_Inner *inner = s->ctx->inner;
    inner->pairs.len = inner->counted.len = inner->shared.len = 0;
    each_edited(s, keep);
    each_changed(s, is, was, keep);
    /* From here on nothing can fail. */
    for (size_t i = 0; i < inner->counted.len; i += sizeof(Head *))
        (*(Head **)(void *)(inner->counted.data + i))->refs++;
    sort_fresh(s->system);
    for (size_t i = 0; i < inner->shared.len; i += sizeof(Blob *))
        (*(Blob **)(void *)(inner->shared.data + i))->refs++;
    settle_edits(s);
    each_changed(s, was, is, let_go);
    each_edited(s, let_go);
    for (size_t i = 0; i < inner->pairs.len; i += sizeof(Pair))
        settle_pair(s, (Pair *)(void *)(inner->pairs.data + i));
    inner->pairs.len = 0;
}

DOL_OPTIONAL void dol_store(dol_Context *ctx, dol_System *system, void *state, uint64_t first)
{
    Store s = {.ctx = ctx, .system = system, .first = first};
    dol_Inner *inner = ctx->inner;
    char *was = system->state;
    if (inner->last_edit == SIZE_MAX && memcmp(was, state, system->type->size) == 0) {
        sort_fresh(system);
        return;
    }
    inner->places.len = 0;
    note_edits(&s);
    compare_states(&s, was, state);
    if (inner->differences.len || inner->places.len) {
        store_references(&s, was, state);
    } else {
        sort_fresh(system);
        settle_edits(&s);
    }
}

DOL_OPTIONAL void dol_forget(dol_Context *ctx, dol_System *system)
{
    Buffer *pairs = &ctx->inner->pairs;
    for (size_t i = 0; i < pairs->len; i += sizeof(Pair))
        ((Pair *)(void *)(pairs->data + i))->was->heir = 0;
    pairs->len = 0;
    while (system->fresh) {
        Head *h = system->fresh;
        system->fresh = h->next;
        dol_forget_kept(system, h);
        dol_heap_give(&system->heap, h, h->bytes);
    }
    while (system->fresh_blobs) {
        Blob *b = system->fresh_blobs;
        system->fresh_blobs = b->next;
        dol_heap_give(&system->heap, b, (size_t)b->bytes);
    }
    dol_forget_known(system, system->known_before);
}

static void give_back(Store *s, Head *h)
{
    for (uint32_t i = 0; h->type && h->height && i < h->count; i++)
        let_go_of_node(s, h->type, dol_children(h)[i]);
    if (h->type && !h->height && dol_items_point(h->type))
        each_in_items(s, h->type, dol_items(h), NULL, h->count, let_go);
    if (h->kept)
        dol_forget_kept(s->system, h);
    dol_heap_give(&s->system->heap, h, h->bytes);
}

DOL_OPTIONAL void dol_reclaim(dol_Context *ctx, dol_System *system)
{
    enum { LEAST = 64 };
    Store s = {.ctx = ctx, .system = system};
    size_t most = LEAST + 2 * system->deaths;
    system->deaths = 0;
    for (; system->dead_before && most; most--) {
        Head *h = system->dead_before;
        system->dead_before = h->next;
        give_back(&s, h);
    }
    while (system->dead_blobs_before) {
        Blob *b = system->dead_blobs_before;
        system->dead_blobs_before = b->next;
        dol_heap_give(&system->heap, b, (size_t)b->bytes);
    }
    system->dead_blobs_before = system->dead_blobs;
    system->dead_blobs = NULL;
    if (!system->dead_before) {
        system->dead_before = system->dead;
        system->dead = NULL;
    }
}
