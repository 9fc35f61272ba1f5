/* Maps and sets. They are lists or trees in the order of their keys (search.c). */
#include "dol_tree.h"

/* ---- cache of recently sought keys ----

   Programs look up the same few keys again and again. An item keeps its index until an item is
   inserted or removed; then the cached positions of that list are discarded. If the list only moves
   to other blocks, they are kept.

   The host may use the memory of a key, or of a list that it made, for something else as soon as a
   function has returned. So the cache knows only lists that belong to the running call or to its
   system, and refers to no key but those in these lists. */

/* Whether nothing but the running call can change or free the list. */
static bool is_ours(const dol_Context *ctx, dol_List l)
{
    const Call *call = ctx->inner->call;
    if (!call || l.cap == 0)
        return false;
    uint64_t serial = dol_serial(l.data);
    return serial ? serial >= call->first
                  : dol_running(ctx) && dol_head(l.data)->system == dol_running(ctx);
}

/* Returns what is known of a list, or NULL. */
static inline FindList *finds_of(Finds *f, const void *data)
{
    for (uint32_t i = 0; i < f->count; i++)
        if (f->lists[i] == data)
            return &f->of[i];
    return NULL;
}

void dol_forget_finds(dol_Context *ctx, const void *data)
{
    Finds *f = &ctx->inner->finds;
    const FindList *known = finds_of(f, data);
    if (known)
        f->lists[known - f->of] = NULL;
}

void dol_move_finds(dol_Context *ctx, const void *from, const void *to)
{
    Finds *f = &ctx->inner->finds;
    FindList *known = finds_of(f, from);
    if (!known)
        return;
    f->lists[known - f->of] = to;
    for (uint32_t i = 0; i < known->count; i++)
        known->at[i].leaf = NULL;
}

static FindList *add_list(Finds *f, const void *data)
{
    uint32_t i = f->next;
    f->next = (i + 1) % FIND_LISTS;
    f->count += f->count < FIND_LISTS;
    f->lists[i] = data;
    f->of[i].count = f->of[i].next = 0;
    return &f->of[i];
}

/* Whether a key is that of an entry, if the entry holds it (see keep_key). */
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
            return dol_start_of_text(text) == s->number;
        return dol_word_at(text.data + text.len - 8) == s->last &&
               dol_word_at(text.data) == s->number;
    }
    if (s->kind == SOUGHT_NUMBER)
        return dol_word_at(key) == s->number;
    return s->kind == SOUGHT_NARROW ? dol_half_word_at(key) == s->number
                                    : s->kind == SOUGHT_NOTHING;
}

__attribute__((unused)) /* without DOL_VERIFY */
static bool is_right(const dol_Type *key, dol_List l, size_t step, const void *wanted, int64_t i)
{
    uint64_t at = i < 0 ? (uint64_t)(-1 - i) : (uint64_t)i;
    if (i >= 0)
        return dol_compare(key, dol_get(l, at, step), wanted) == 0;
    return (at == 0 || dol_compare(key, dol_get(l, at - 1, step), wanted) < 0) &&
           (at == l.len || dol_compare(key, dol_get(l, at, step), wanted) > 0);
}

/* Returns the result of look_up for a key in the cache. The item is probably read or changed next,
   so the root remembers its leaf. */
static inline int64_t use(const Find *known, dol_List l)
{
    if (known->leaf)
        dol_note_leaf(dol_head(l.data), known->leaf, known->leaf_from, known->way);
    return known->index;
}

/* Makes an entry independent of memory that belongs to others. It holds a number, or the first and
   the last eight bytes of a text of up to 16 bytes. Any other key refers to the item that was
   found; if there is none, the entry cannot be used. */
static void keep_key(Find *f, const char *found)
{
    Sought *s = &f->key;
    if (s->more || (s->kind == SOUGHT_TEXT && s->text.len > 16)) {
        s->kind = f->index >= 0 ? SOUGHT_VALUE : SOUGHT_UNKNOWN;
        s->whole = found;
    } else if (s->kind == SOUGHT_TEXT && s->text.len >= 8) {
        s->number = dol_word_at(s->text.data);
        s->last = dol_word_at(s->text.data + s->text.len - 8);
    }
}

/* Searches a list and adds the result to the cache. */
static int64_t search_anew(FindList *known, const dol_Type *key, dol_List l, size_t step,
                           const void *wanted)
{
    Find *at = &known->at[known->next];
    const void *item = NULL;
    dol_seek(key, wanted, &at->key);
    at->index = dol_search(&at->key, l, step, &item);
    keep_key(at, item);
    at->leaf = NULL;
    if (l.cap == DOL_TREE) {
        const Head *root = dol_head(l.data);
        at->leaf = root->leaf;
        at->way = root->way;
        at->leaf_from = root->leaf_from;
    }
    known->next = (known->next + 1) % FINDS;
    known->count += known->count < FINDS;
    return at->index;
}

/* The same as look_up for a key that no entry holds. `known` is what is known of the list, or
   NULL. */
static DOL_APART int64_t look_closely(dol_Context *ctx, FindList *known, const dol_Type *key,
                                      const void *list, size_t step, const void *wanted)
{
    dol_List l = dol_list_load(list);
    const void *item;
    if (!known && !is_ours(ctx, l))
        return dol_search_for(key, wanted, l, step, &item);
    if (!known)
        known = add_list(&ctx->inner->finds, l.data);
    for (Find *at = known->at, *end = at + known->count; at != end; at++) {
        if (at->key.kind != SOUGHT_VALUE || dol_compare(key, wanted, at->key.whole) != 0)
            continue;
        dol_verify(is_right(key, l, step, wanted, at->index),
                   "a key that was found before is now elsewhere");
        return use(at, l);
    }
    return search_anew(known, key, l, step, wanted);
}

/* Returns the index of a key. If it is missing, returns -1 - i, where i is the index at which to
   insert it. */
static inline int64_t look_up(dol_Context *ctx, const dol_Type *key, const void *list, size_t step,
                              const void *wanted)
{
    enum { FEW = 8 }; /* up to this length, a search is as fast as the cache */
    dol_List l = dol_list_load(list);
    const void *item;
    if (l.len == 0)
        return -1;
    if (l.cap != DOL_TREE && (l.len <= FEW || key->size == sizeof(uint64_t)))
        return dol_search_for(key, wanted, l, step, &item);
    FindList *known = l.cap ? finds_of(&ctx->inner->finds, l.data) : NULL;
    if (known)
        for (const Find *at = known->at, *end = at + known->count; at != end; at++)
            if (is_held(&at->key, wanted)) {
                dol_verify(is_right(key, l, step, wanted, at->index),
                           "a key that was found is looked for at the wrong place");
                return use(at, l);
            }
    return look_closely(ctx, known, key, list, step, wanted);
}

int64_t dol_map_find(dol_Context *ctx, const dol_Type *map, const void *m, const void *key)
{
    int64_t i = look_up(ctx, map->key, m, map->entry, key);
    return i < 0 ? -1 : i;
}

bool dol_map_insert(dol_Context *ctx, const dol_Type *map, void *m, const void *key,
                    const void *value, void *old)
{
    int64_t i = look_up(ctx, map->key, m, map->entry, key);
    size_t size = map->elem->size;
    if (i >= 0) {
        char *entry = dol_list_change(ctx, m, (uint64_t)i, map->entry);
        memcpy(old, entry + map->offset, size);
        memcpy(entry + map->offset, value, size);
        return true;
    }
    char *entry = dol_list_open(ctx, m, (uint64_t)(-1 - i), map->entry);
    memset(entry, 0, map->entry);
    memcpy(entry, key, map->key->size);
    memcpy(entry + map->offset, value, size);
    return false;
}

bool dol_map_remove(dol_Context *ctx, const dol_Type *map, void *m, const void *key, void *old)
{
    int64_t i = look_up(ctx, map->key, m, map->entry, key);
    if (i < 0)
        return false;
    char *entry = dol_alloc(ctx, map->entry);
    dol_list_close(ctx, m, (uint64_t)i, entry, map->entry);
    memcpy(old, entry + map->offset, map->elem->size);
    return true;
}

void dol_map_of(dol_Context *ctx, const dol_Type *map, void *m, const void *entries,
                uint32_t count, const char *at)
{
    dol_list_of(ctx, m, entries, count, map->entry);
    uint32_t again = dol_list_order(ctx, map->key, map->entry, m);
    if (again != UINT32_MAX)
        dol_trap_value(ctx, DOL_TRAP_DUPLICATE_KEY, at, map->key,
                       dol_at(entries, again, map->entry));
}

int64_t dol_set_find(dol_Context *ctx, const dol_Type *set, const void *s, const void *item)
{
    int64_t i = look_up(ctx, set->elem, s, set->elem->size, item);
    return i < 0 ? -1 : i;
}

bool dol_set_insert(dol_Context *ctx, const dol_Type *set, void *s, const void *item)
{
    size_t size = set->elem->size;
    int64_t i = look_up(ctx, set->elem, s, size, item);
    if (i < 0)
        memcpy(dol_list_open(ctx, s, (uint64_t)(-1 - i), size), item, size);
    return i < 0;
}

bool dol_set_remove(dol_Context *ctx, const dol_Type *set, void *s, const void *item)
{
    size_t size = set->elem->size;
    int64_t i = look_up(ctx, set->elem, s, size, item);
    if (i >= 0)
        dol_list_close(ctx, s, (uint64_t)i, dol_alloc(ctx, size), size);
    return i >= 0;
}

typedef enum Wanted { ONLY_A = 1, ONLY_B = 2, BOTH = 4 } Wanted;

/* Walks both sets in order. An element that is in both is taken from `a`. */
static void combine(dol_Context *ctx, const dol_Type *elem, dol_List a, dol_List b,
                    unsigned wanted, void *out)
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

void dol_set_union(dol_Context *ctx, const dol_Type *set, const void *a, const void *b,
                   void *out)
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
