/* Maps and sets. Both are stored as flat lists or trees whose items are sorted by key (see
   search.c). */
#include "dol_tree.h"
#include "dol_verify.h"

/* ---- cache of recent key lookups ----

   Programs look up the same few keys repeatedly, so the index found for each key is cached. The
   cached indexes of a map or set are discarded when an item is inserted or removed, and kept when
   the items only move to other blocks.

   The host may reuse the memory of its own keys and lists as soon as a function has returned. The
   cache therefore covers only collections that belong to the running call or its system, and points
   only to keys inside those collections. */

/* Whether the list's block is under the sole control of the running call: the call allocated it, or
 * it belongs to the stored state of the running system. */
static bool is_ours(const dol_Context *ctx, dol_List l)
{
    const Call *call = ctx->inner->call;
    if (!call || l.cap == 0)
        return false;
    uint64_t serial = dol_serial(l.data);
    return serial ? serial >= call->first
                  : dol_running(ctx) && dol_head(l.data)->system == dol_running(ctx);
}

void dol_move_finds(dol_Context *ctx, const void *from, const void *to)
{
    FindList *known = dol_finds_of(ctx, from);
    if (!known)
        return;
    known->data = to;
    for (Find *at = known->at; at != known->end; at++)
        at->leaf = NULL;
}

static FindList *add_list(Finds *f, const void *data)
{
    FindList *list = f->next++;
    f->end = f->end < f->next ? f->next : f->end;
    f->next = f->next == f->of + FIND_LISTS ? f->of : f->next;
    list->data = data;
    list->end = list->next = list->at;
    return list;
}

static inline const dol_Type *key_of(const dol_Type *type)
{
    return type->kind == DOL_KIND_MAP ? type->key : type->elem;
}

/* Whether `key` equals the key that is stored inline in a cache entry (see keep_key). */
static inline bool is_held(const Sought *s, const char *key)
{
    if (s->tag_at != UINT32_MAX && dol_half_word_at(key + s->tag_at) != s->tag)
        return false;
    key += s->at;
    if (s->kind == SOUGHT_TEXT) {
        dol_String text;
        memcpy(&text, key, sizeof text);
        if (text.len != s->text.len)
            return false;
        if (text.len < 8)
            return dol_same_bytes(text.data, (const char *)&s->number, text.len);
        return dol_word_at(text.data + text.len - 8) == s->last &&
               dol_word_at(text.data) == s->number;
    }
    if (s->kind == SOUGHT_NUMBER)
        return dol_word_at(key) == s->number;
    return s->kind == SOUGHT_NARROW ? dol_half_word_at(key) == s->number
                                    : s->kind == SOUGHT_NOTHING;
}

__attribute__((unused)) /* unused without DOL_VERIFY */
static bool
is_right(const dol_Type *type, dol_List l, const void *wanted, int64_t i)
{
    const dol_Type *key = key_of(type);
    size_t step = dol_step(type);
    uint64_t at = i < 0 ? (uint64_t)(-1 - i) : (uint64_t)i;
    if (i >= 0)
        return dol_compare(key, dol_get(l, at, step), wanted) == 0;
    return (at == 0 || dol_compare(key, dol_get(l, at - 1, step), wanted) < 0) &&
           (at == l.len || dol_compare(key, dol_get(l, at, step), wanted) > 0);
}

/* Returns the index from the cache entry `known`. Also makes the entry's leaf the root's cached
   leaf, because the item will probably be read or changed next. */
static inline int64_t use(const Find *known, dol_List l)
{
    if (known->leaf)
        dol_note_leaf(dol_head(l.data), known->leaf, known->leaf_from, known->way);
    return known->index;
}

/* Makes a cache entry independent of the caller's key, which may be freed after the lookup. A
   number, or a string of up to 16 bytes, is copied into the entry. For any other key, the entry
   points to the matching item, `found`. If there is no matching item, the entry is marked
   unusable. */
static void keep_key(Find *f, const char *found)
{
    Sought *s = &f->key;
    if (s->more || (s->kind == SOUGHT_TEXT && s->text.len > 16)) {
        s->kind = f->index >= 0 ? SOUGHT_VALUE : SOUGHT_UNKNOWN;
        s->whole = found;
    } else if (s->kind == SOUGHT_TEXT && s->text.len >= 8) {
        s->number = dol_word_at(s->text.data);
        s->last = dol_word_at(s->text.data + s->text.len - 8);
    } else if (s->kind == SOUGHT_TEXT && s->text.len) {
        dol_copy_bytes((char *)&s->number, s->text.data, s->text.len);
    }
}

/* Searches a list and adds the result to the cache. */
static inline int64_t search_anew(FindList *known, const dol_Type *type, dol_List l,
                                  const void *wanted)
{
    Find *at = known->next++;
    const void *item = NULL;
    known->end = known->end < known->next ? known->next : known->end;
    known->next = known->next == known->at + FINDS ? known->at : known->next;
    dol_seek(key_of(type), wanted, &at->key);
    at->index = dol_search(&at->key, l, dol_step(type), &item);
    keep_key(at, item);
    at->leaf = NULL;
    if (l.cap == DOL_TREE) {
        const Head *root = dol_head(l.data);
        at->leaf = root->leaf;
        at->way = root->way;
        at->leaf_from = root->leaf_from;
    }
    return at->index;
}

/* The slow path of look_up, for a key that is not stored inline in any cache entry. */
static DOL_APART int64_t look_closely(dol_Context *ctx, const dol_Type *type, const void *list,
                                      const void *wanted, int64_t least)
{
    /* A flat list is searched directly, without the cache, if it has at most FEW items or 8-byte
       keys. */
    enum { FEW = 8 };
    dol_List l = dol_list_load(list);
    const dol_Type *key = key_of(type);
    const void *item;
    int64_t i;
    bool quick = l.cap != DOL_TREE && (l.len <= FEW || key->size == sizeof(uint64_t));
    if (quick || !is_ours(ctx, l)) {
        i = dol_search_for(key, wanted, l, dol_step(type), &item);
        return i < least ? least : i;
    }
    FindList *known = dol_finds_of(ctx, l.data);
    for (const Find *at = known ? known->at : NULL; known && at != known->end; at++) {
        if (at->key.kind != SOUGHT_VALUE || dol_compare(key, wanted, at->key.whole) != 0)
            continue;
        dol_verify(is_right(type, l, wanted, at->index),
                   "a key that was found before is now elsewhere");
        return use(at, l);
    }
    /* Do not cache this lookup. The caller is about to insert or remove an item, which clears the
       cache. */
    if (least == INT64_MIN)
        return dol_search_for(key, wanted, l, dol_step(type), &item);
    i = search_anew(known ? known : add_list(&ctx->inner->finds, l.data), type, l, wanted);
    return i < least ? least : i;
}

/* Returns the index of a key in a map or set. `least` selects the result for a missing key. If
   `least` is -1, that result is -1. If `least` is INT64_MIN, it is -1 - i, where i is the index at
   which the key would be inserted. */
static inline int64_t look_up(dol_Context *ctx, const dol_Type *type, const void *list,
                              const void *wanted, int64_t least)
{
    dol_List l = dol_list_load(list);
    if (l.len == 0)
        return -1;
    const FindList *known = l.cap ? dol_finds_of(ctx, l.data) : NULL;
    if (known)
        for (const Find *at = known->at; at != known->end; at++)
            if (is_held(&at->key, wanted)) {
                dol_verify(is_right(type, l, wanted, at->index),
                           "a key that was found is looked for at the wrong place");
                return use(at, l) < least ? least : at->index;
            }
    return look_closely(ctx, type, list, wanted, least);
}

int64_t dol_map_find(dol_Context *ctx, const dol_Type *map, const void *m, const void *key)
{
    return look_up(ctx, map, m, key, -1);
}

static int64_t place_of(dol_Context *ctx, const dol_Type *type, const void *list, const void *key)
{
    return look_up(ctx, type, list, key, INT64_MIN);
}

bool dol_map_insert(dol_Context *ctx, const dol_Type *map, void *m, const void *key,
                    const void *value, void *old)
{
    int64_t i = place_of(ctx, map, m, key);
    size_t size = map->elem->size;
    if (i >= 0) {
        char *entry = dol_list_change(ctx, m, (uint64_t)i, map->entry);
        memcpy(old, entry + map->offset, size);
        memcpy(entry + map->offset, value, size);
        return true;
    }
    char *entry = dol_list_open(ctx, BY_KEY, m, (uint64_t)(-1 - i), map->entry);
    memset(entry, 0, map->entry);
    memcpy(entry, key, map->key->size);
    memcpy(entry + map->offset, value, size);
    return false;
}

bool dol_map_remove(dol_Context *ctx, const dol_Type *map, void *m, const void *key, void *old)
{
    int64_t i = place_of(ctx, map, m, key);
    if (i < 0)
        return false;
    char *entry = dol_alloc(ctx, map->entry);
    dol_list_close(ctx, m, (uint64_t)i, entry, map->entry);
    memcpy(old, entry + map->offset, map->elem->size);
    return true;
}

void dol_map_of(dol_Context *ctx, const dol_Type *map, void *m, const void *entries, uint32_t count,
                const char *at)
{
    dol_list_of(ctx, m, entries, count, map->entry);
    uint32_t again = dol_list_order(ctx, map->key, map->entry, m);
    if (again != UINT32_MAX)
        dol_trap_value(ctx, DOL_TRAP_DUPLICATE_KEY, at, map->key,
                       dol_at(entries, again, map->entry));
}

int64_t dol_set_find(dol_Context *ctx, const dol_Type *set, const void *s, const void *item)
{
    return dol_map_find(ctx, set, s, item);
}

bool dol_set_insert(dol_Context *ctx, const dol_Type *set, void *s, const void *item)
{
    size_t size = set->elem->size;
    int64_t i = place_of(ctx, set, s, item);
    if (i < 0)
        memcpy(dol_list_open(ctx, BY_KEY, s, (uint64_t)(-1 - i), size), item, size);
    return i < 0;
}

bool dol_set_remove(dol_Context *ctx, const dol_Type *set, void *s, const void *item)
{
    size_t size = set->elem->size;
    int64_t i = place_of(ctx, set, s, item);
    if (i >= 0)
        dol_list_close(ctx, s, (uint64_t)i, dol_alloc(ctx, size), size);
    return i >= 0;
}

typedef enum Wanted { ONLY_A = 1, ONLY_B = 2, BOTH = 4 } Wanted;

/* Merges two sets in key order and stores in *out the elements that the mask `wanted` selects (see
   Wanted). An element that is in both sets is taken from `a`. */
static void combine(dol_Context *ctx, const dol_Type *elem, dol_List a, dol_List b, unsigned wanted,
                    void *out)
{
    dol_List r = {NULL, 0, 0};
    dol_Run in_a = {NULL, 0, 0}, in_b = {NULL, 0, 0};
    size_t size = elem->size;
    uint64_t i = 0, j = 0;
    while (i < a.len || j < b.len) {
        const void *x = i < a.len ? dol_walk(&in_a, a, i, size) : NULL;
        const void *y = j < b.len ? dol_walk(&in_b, b, j, size) : NULL;
        int order = !x ? 1 : !y ? -1 : dol_compare(elem, x, y);
        const void *item = order <= 0 ? x : y;
        Wanted kind = order < 0 ? ONLY_A : order > 0 ? ONLY_B : BOTH;
        if (wanted & kind)
            memcpy(dol_list_add(ctx, &r, size), item, size);
        i += order <= 0;
        j += order >= 0;
    }
    dol_list_store(out, r);
}

void dol_set_union(dol_Context *ctx, const dol_Type *set, const void *a, const void *b, void *out)
{
    combine(ctx, set->elem, dol_list_load(a), dol_list_load(b), ONLY_A | ONLY_B | BOTH, out);
}

void dol_set_intersect(dol_Context *ctx, const dol_Type *set, const void *a, const void *b,
                       void *out)
{
    combine(ctx, set->elem, dol_list_load(a), dol_list_load(b), BOTH, out);
}

void dol_set_diff(dol_Context *ctx, const dol_Type *set, const void *a, const void *b, void *out)
{
    combine(ctx, set->elem, dol_list_load(a), dol_list_load(b), ONLY_A, out);
}

bool dol_set_subset(const dol_Type *set, const void *a, const void *b)
{
    dol_List l = dol_list_load(a), of = dol_list_load(b);
    dol_Run run = {NULL, 0, 0};
    size_t size = set->elem->size;
    const void *item;
    bool all = true;
    for (uint32_t i = 0; i < l.len && all; i++)
        all = dol_search_for(set->elem, dol_walk(&run, l, i, size), of, size, &item) >= 0;
    return all;
}

/* ---- for hosts that read a state ---- */

const void *dol_map_get(const dol_Type *map, const void *m, const void *key)
{
    const void *entry;
    bool found = dol_search_for(map->key, key, dol_list_load(m), map->entry, &entry) >= 0;
    return found ? (const char *)entry + map->offset : NULL;
}

const void *dol_member(const dol_Type *type, const void *value, const char *name,
                       const dol_Type **member_type)
{
    for (uint32_t i = 0; dol_is_record(type) && i < type->count; i++)
        if (strcmp(type->fields[i].name, name) == 0) {
            *member_type = type->fields[i].type;
            return (const char *)value + type->fields[i].offset;
        }
    return NULL;
}
