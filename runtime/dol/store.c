/* Stores what a call has changed in the state of a system.

   The stored state is a graph of blocks with reference counts. A call works on a copy of the
   state's own struct. It changes items of trees in place (edit.c), or works on copies of the blocks
   on the path to each change (tree.c, list.c). When the call has succeeded, this file compares the
   old and the new state from the top and visits only the differences. It copies new values into the
   system's memory and releases the blocks that are no longer needed. So the cost of a call depends
   on what it has changed.

   A block that began as a copy of a stored one has most references in common with it. Nearly always
   the old block is released, and its references simply pass to the new one without any counting. If
   the old block stays, because another part of the state refers to it, the references of the new
   one must be counted. This is known only after everything has been stored, so such pairs are kept
   until then. */
#include "dol_tree.h"

#include <assert.h>

/* A stored block, the changed copy that replaces it, and the number of items at both ends whose
   references are the same. */
typedef struct Pair {
    Head *was, *is; /* `was` is NULL after it was released */
    const dol_Type *type;
    uint32_t before, behind;
} Pair;

/* A reference in the state's own struct that the call has changed. */
typedef struct Changed {
    const dol_Type *type;
    const char *was;
    char *is;
} Changed;

typedef struct Store {
    dol_Context *ctx;
    dol_System *system;
    uint64_t first;
    bool differs; /* set by note_difference */
    dol_String text;  /* the latest string that was copied to the system, */
    const char *copy; /* and its copy */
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
    return memcpy(b + 1, bytes, size);
}

static Blob *blob_of(const void *bytes)
{
    return (Blob *)(uintptr_t)bytes - 1;
}

/* Copies a string. The key of a map is often part of its value, too, so a string that is stored
   twice in a row is copied once. */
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

/* Receives the same reference in the old and in the new state. `was` or `is` is NULL if that state
   does not have it. */
typedef void Visit(Store *s, const dol_Type *t, const char *was, char *is);

static bool is_reference(const dol_Type *t)
{
    return (t->kind >= DOL_KIND_STRING && t->kind <= DOL_KIND_MAP) || t->kind == DOL_KIND_FUN;
}

/* Whether two references lead to the same target. The items of a tree may have been inserted or
   removed in place. */
static inline bool is_same(const dol_Type *t, const char *was, const char *is)
{
    if (!was || !is)
        return false;
    if (t->kind == DOL_KIND_FUN)
        return memcmp(was, is, t->size) == 0;
    if (t->kind != DOL_KIND_STRING) {
        dol_List a = dol_list_load(was), b = dol_list_load(is);
        return a.data == b.data && (a.len == b.len || (a.cap == DOL_TREE && b.cap == DOL_TREE));
    }
    const dol_String *a = (const void *)was, *b = (const void *)is;
    return a->data == b->data && a->len == b->len;
}

static Visit keep, let_go, count;

/* Visits the references in a value that differ between the states; for `count`, the others. */
static void each_place(Store *s, const dol_Type *t, const char *was, char *is, Visit *visit)
{
    dol_Parts p;
    const dol_Field *f = t->fields;
    p.count = t->count;
    if (!(t->flags & DOL_POINTS))
        return;
    if (is_reference(t)) {
        if (is_same(t, was, is) == (visit == count))
            visit(s, t, was, is);
        return;
    }
    if (!dol_is_record(t)) {
        if (was && is && dol_tag_of(t, was) != dol_tag_of(t, is)) {
            each_place(s, t, was, NULL, visit);
            was = NULL;
        }
        f = dol_parts(t, is ? is : was, &p);
    }
    for (uint32_t left = p.count; left; left--, f++) { /* f is NULL if there is none */
        const dol_Type *type = f->type;
        if (!(type->flags & DOL_POINTS))
            continue;
        size_t offset = f->offset;
        for (; dol_is_record(type) && type->count == 1; type = type->fields->type)
            offset += type->fields->offset;
        const char *old = was ? was + offset : NULL;
        char *new = is ? is + offset : NULL;
        if (is_reference(type)) { /* saves a call of each_place */
            if (is_same(type, old, new) == (visit == count))
                visit(s, type, old, new);
        } else if (visit == count || !old || !new || !dol_same_bytes(old, new, type->size)) {
            each_place(s, type, old, new, visit);
        }
    }
}

static void each_in_item(Store *s, const dol_Type *t, const char *was, char *is, Visit *visit)
{
    uint32_t value = t->kind == DOL_KIND_MAP ? t->offset : 0;
    if (t->kind == DOL_KIND_MAP)
        each_place(s, t->key, was, is, visit);
    each_place(s, t->elem, was ? was + value : NULL, is ? is + value : NULL, visit);
}

/* Whether the items contain references. Otherwise they need not be visited. */
static bool items_point(const dol_Type *t)
{
    return (t->elem->flags | (t->kind == DOL_KIND_MAP ? t->key->flags : 0)) & DOL_POINTS;
}

/* Whether a call has changed only values of a map that hold no references. */
static bool has_same_items(const Pair *p)
{
    return p->type->kind == DOL_KIND_MAP && !(p->type->elem->flags & DOL_POINTS) &&
           p->is->before != UNTOLD && p->is->changed == 0;
}

/* Visits the references in a stored block and its changed copy. Items that are the same in both are
   visited only with `common`. */
static void each_of_pair(Store *s, const Pair *p, bool common, Visit *visit)
{
    if (!items_point(p->type) || (!common && has_same_items(p)))
        return;
    size_t step = dol_step(p->type);
    char *was = dol_items(p->was), *is = dol_items(p->is);
    uint32_t before = common ? 0 : p->before, behind = common ? 0 : p->behind;
    uint32_t m = p->was->count - p->before - p->behind, n = p->is->count - p->before - p->behind;
    if (m == n) {
        for (uint32_t i = before; i < p->is->count - behind; i++)
            each_in_item(s, p->type, dol_at(was, i, step), dol_at(is, i, step), visit);
        return;
    }
    for (uint32_t i = 0; i < p->before && common; i++)
        each_in_item(s, p->type, dol_at(was, i, step), dol_at(is, i, step), visit);
    for (uint32_t i = 0; i < m && visit == let_go; i++)
        each_in_item(s, p->type, dol_at(was, p->before + i, step), NULL, visit);
    for (uint32_t i = 0; i < n && visit == keep; i++)
        each_in_item(s, p->type, NULL, dol_at(is, p->before + i, step), visit);
    for (uint32_t i = 0; i < p->behind && common; i++)
        each_in_item(s, p->type, dol_at(was, p->before + m + i, step),
                     dol_at(is, p->before + n + i, step), visit);
}

/* ---- storing new values ---- */

static void count_later(Store *s, Head *h)
{
    dol_buffer_add(s->ctx, &s->ctx->inner->counted, &h, sizeof h);
}

static void note_difference(Store *s, const dol_Type *t, const char *was, char *is)
{
    (void)t, (void)was, (void)is;
    s->differs = true;
}

static bool has_same_references(Store *s, const dol_Type *t, const char *was, char *is)
{
    s->differs = false;
    each_in_item(s, t, was, is, note_difference);
    return !s->differs;
}

/* Finds how many items the two blocks of a pair have in common at each end. */
static void compare(Store *s, Pair *p)
{
    const Head *was = p->was, *is = p->is;
    uint32_t least = was->count < is->count ? was->count : is->count;
    if (is->before != UNTOLD) {
        p->before = is->before < least ? is->before : least;
        p->behind = is->behind < least - p->before ? is->behind : least - p->before;
        return;
    }
    if (!items_point(p->type))
        return;
    size_t step = dol_step(p->type);
    const char *a = dol_items(was);
    char *b = dol_items(is);
    while (p->before < least && has_same_references(s, p->type, dol_at(a, p->before, step),
                                                    dol_at(b, p->before, step)))
        p->before++;
    while (p->behind < least - p->before &&
           has_same_references(s, p->type, dol_at(a, was->count - p->behind - 1, step),
                               dol_at(b, is->count - p->behind - 1, step)))
        p->behind++;
}

/* Returns the first child of the branch `of`, from i on, that only one branch of the pair has. `of`
   is one of the pair. */
static uint32_t next_child(const Pair *p, const Head *of, uint32_t i)
{
    if (p->was->count == p->is->count)
        return dol_next_change(p->is, i);
    i = i < p->before ? p->before : i;
    return i < of->count - p->behind ? i : of->count;
}

/* Pairs a new block with the stored block from which it was copied. Returns NULL if there is none,
   or if that block already has a pair or another height. */
static const Pair *pair_up(Store *s, const dol_Type *t, Head *h)
{
    Buffer *pairs = &s->ctx->inner->pairs;
    Head *was = h->origin;
    if (!was || was->heir || was->height != h->height)
        return NULL;
    Pair p = {was, h, t, 0, 0};
    compare(s, &p);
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

/* Makes a block in the memory of the system part of the state. */
static void keep_node(Store *s, const dol_Type *t, Head *h)
{
    if (dol_is_stored(h)) {
        assert(h->system == s->system);
        count_later(s, h);
        return;
    }
    const Pair *found = pair_up(s, t, h);
    Pair p = found ? *found : (Pair){0}; /* a copy, because the buffer may move */
    size_t step = dol_step(t);
    h->serial = 0;
    h->type = t;
    if (h->height)
        keep_children(s, found ? &p : NULL, t, h);
    else if (found)
        each_of_pair(s, &p, false, keep);
    else
        for (uint32_t i = 0; i < h->count && items_point(t); i++)
            each_in_item(s, t, NULL, dol_at(dol_items(h), i, step), keep);
}

/* Copies a list from elsewhere to blocks in the memory of the system. */
static void keep_copy(Store *s, const dol_Type *t, dol_List l, void *place)
{
    size_t step = dol_step(t);
    dol_tree_build(s->ctx, true, l, step, place);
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

/* Stores the target of a reference that only the new state has. */
static void keep(Store *s, const dol_Type *t, const char *was, char *is)
{
    (void)was;
    if (!is)
        return;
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
        each_place(s, v.code->env, NULL, env, keep);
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
        return; /* its references are released later, because there may be many */
    Pair *p = (Pair *)(void *)s->ctx->inner->pairs.data + (h->heir - 1);
    for (uint32_t i = 0; h->height && (i = next_child(p, h, i)) < h->count; i++)
        let_go_of_node(s, t, dol_children(h)[i]);
    if (!h->height)
        each_of_pair(s, p, false, let_go);
    h->type = NULL;
    h->heir = 0;
    p->was = NULL;
}

/* Releases the target of a reference that only the old state has. */
static void let_go(Store *s, const dol_Type *t, const char *was, char *is)
{
    (void)is;
    if (!was)
        return;
    if (t->kind == DOL_KIND_STRING) {
        const dol_String *v = (const void *)was;
        if (v->len)
            let_go_of_blob(s, v->data);
    } else if (t->kind == DOL_KIND_FUN) {
        const dol_Fun *v = (const void *)was;
        if (!v->code || !v->code->env)
            return;
        if (blob_of(v->env)->refs == 1)
            each_place(s, v->code->env, v->env, NULL, let_go);
        let_go_of_blob(s, v->env);
    } else {
        dol_List l = dol_list_load(was);
        if (l.len)
            let_go_of_node(s, t, dol_head(l.data));
    }
}

/* Counts a reference that an old block and its copy have in common, if both blocks stay. */
static void count(Store *s, const dol_Type *t, const char *was, char *is)
{
    (void)s, (void)was;
    if (t->kind == DOL_KIND_STRING) {
        const dol_String *v = (const void *)is;
        if (v->len)
            blob_of(v->data)->refs++;
    } else if (t->kind == DOL_KIND_FUN) {
        const dol_Fun *v = (const void *)is;
        if (v->code && v->code->env)
            blob_of(v->env)->refs++;
    } else {
        dol_List l = dol_list_load(is);
        if (l.len)
            dol_head(l.data)->refs++;
    }
}

static void settle_pair(Store *s, const Pair *p)
{
    if (!p->was)
        return;
    p->was->heir = 0;
    if (!p->was->height) {
        each_of_pair(s, p, true, count);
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

/* The result is valid until the log grows. */
static const ItemsChange *record_at(const Store *s, size_t offset)
{
    return (const ItemsChange *)(const void *)(s->ctx->inner->log.data + offset);
}

/* Whether the record is the first one of a leaf in this system. */
static bool begins_leaf(const Store *s, const ItemsChange *r)
{
    return r->older == SIZE_MAX && r->leaf->system == s->system;
}

/* Whether references in a leaf may have changed. An edit of one item never changes the key of a
   map. */
static inline bool has_new_references(const Store *s, const Head *leaf)
{
    const dol_Type *t = leaf->type;
    if (t->kind != DOL_KIND_MAP || t->elem->flags & DOL_POINTS)
        return items_point(t);
    for (size_t o = leaf->edits; items_point(t) && o != SIZE_MAX; o = record_at(s, o)->older)
        if (record_at(s, o)->change.tail != ITEMS_STAY)
            return true;
    return false;
}

/* Finds the changed items that hold references. `keep` changes these once more. If a leaf was
   changed more than once, it may also change the items between them, so all are recorded first. */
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
    for (size_t i = 0; i < b->len; i += sizeof(Edited)) { /* the log does not move any more */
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
        size_t step = dol_step(e->type);
        bool same = d->gone == d->come;
        for (uint32_t k = 0; k < d->come && (same || visit == keep); k++)
            each_in_item(s, e->type, same ? dol_at(d->was, k, step) : NULL, dol_at(d->is, k, step),
                         visit);
        for (uint32_t k = 0; k < d->gone && !same && visit == let_go; k++)
            each_in_item(s, e->type, dol_at(d->was, k, step), NULL, visit);
    }
}

static void settle_edits(const Store *s)
{
    const ItemsChange *r;
    for (size_t o = s->ctx->inner->last_edit; o != SIZE_MAX; o = r->previous) {
        r = record_at(s, o);
        if (r->root->edited != s->system->calls || r->root->system != s->system)
            continue;
        if (r->root->kept)
            dol_settle_kept(s->system, r->root);
        r->root->edited = 0; /* each root once */
    }
}

/* ---- the whole state ---- */

/* Separates the stored blocks from the others that the call has made. Those may still be part of a
   result, so they are not freed yet, but added to the dead blocks. */
static void sort_fresh(dol_System *s)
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

static void note_changed(Store *s, const dol_Type *t, const char *was, char *is)
{
    Changed c = {t, was, is};
    dol_buffer_add(s->ctx, &s->ctx->inner->places, &c, sizeof c);
}

uint32_t dol_find_places(const dol_Type *type, size_t offset, Place *places)
{
    uint32_t n = 0;
    if (!(type->flags & DOL_POINTS))
        return 0;
    if (!dol_is_record(type)) {
        if (places)
            *places = (Place){type, (uint32_t)offset,
                              type->kind >= DOL_KIND_LIST && type->kind <= DOL_KIND_MAP};
        return 1;
    }
    for (uint32_t i = 0; i < type->count; i++)
        n += dol_find_places(type->fields[i].type, offset + type->fields[i].offset,
                             places ? places + n : NULL);
    return n;
}

static inline bool is_other_list(const char *was, const char *is)
{
    dol_List a = dol_list_load(was), b = dol_list_load(is);
    return (((uintptr_t)a.data ^ (uintptr_t)b.data) | (a.len ^ b.len)) != 0;
}

/* Finds the changed references in the state's own struct. */
static void compare_states(Store *s, const char *was, char *is)
{
    const Place *p = s->system->places;
    for (const Place *end = p + s->system->place_count; p != end; p++)
        if (!p->is_list || is_other_list(was + p->offset, is + p->offset))
            each_place(s, p->type, was + p->offset, is + p->offset, note_changed);
}

void dol_store(dol_Context *ctx, dol_System *system, void *state, uint64_t first)
{
    Store s = {.ctx = ctx, .system = system, .first = first};
    dol_Inner *inner = ctx->inner;
    char *was = system->state;
    bool same = memcmp(was, state, system->type->size) == 0;
    if (same && inner->last_edit == SIZE_MAX) {
        sort_fresh(system);
        return;
    }
    inner->pairs.len = inner->counted.len = inner->shared.len = inner->places.len = 0;
    note_edits(&s);
    each_edited(&s, keep);
    if (!same)
        compare_states(&s, was, state);
    for (size_t i = 0; i < inner->places.len; i += sizeof(Changed)) {
        const Changed *c = (const Changed *)(void *)(inner->places.data + i);
        keep(&s, c->type, c->was, c->is);
    }
    /* From here on nothing can fail. */
    for (size_t i = 0; i < inner->counted.len; i += sizeof(Head *))
        (*(Head **)(void *)(inner->counted.data + i))->refs++;
    sort_fresh(system);
    for (size_t i = 0; i < inner->shared.len; i += sizeof(Blob *))
        (*(Blob **)(void *)(inner->shared.data + i))->refs++;
    settle_edits(&s);
    for (size_t i = 0; i < inner->places.len; i += sizeof(Changed)) {
        const Changed *c = (const Changed *)(void *)(inner->places.data + i);
        let_go(&s, c->type, c->was, c->is);
    }
    each_edited(&s, let_go);
    for (size_t i = 0; i < inner->pairs.len; i += sizeof(Pair))
        settle_pair(&s, (Pair *)(void *)(inner->pairs.data + i));
    inner->pairs.len = 0;
    memcpy(was, state, system->type->size);
}

void dol_forget(dol_Context *ctx, dol_System *system)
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
        dol_heap_give(&system->heap, b, b->bytes);
    }
    dol_forget_known(system, system->known_before);
}

static void give_back(Store *s, Head *h)
{
    for (uint32_t i = 0; h->type && i < h->count && (h->height || items_point(h->type)); i++) {
        if (h->height)
            let_go_of_node(s, h->type, dol_children(h)[i]);
        else
            each_in_item(s, h->type, dol_at(dol_items(h), i, dol_step(h->type)), NULL, let_go);
    }
    dol_forget_kept(s->system, h);
    dol_heap_give(&s->system->heap, h, h->bytes);
}

void dol_reclaim(dol_Context *ctx, dol_System *system)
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
        dol_heap_give(&system->heap, b, b->bytes);
    }
    system->dead_blobs_before = system->dead_blobs;
    system->dead_blobs = NULL;
    if (!system->dead_before) {
        system->dead_before = system->dead;
        system->dead = NULL;
    }
}
