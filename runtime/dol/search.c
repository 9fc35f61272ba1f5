/* Finds keys in maps and sets by binary search. Most keys are a number or a string wrapped in a few
   records, and are compared without consulting their type descriptors. Each branch of a tree caches
   a prefix of the first key under each child, so a search rarely reads a key before it reaches the
   leaf. */
#include "dol_tree.h"
#include "dol_verify.h"

#define SIGN (UINT64_C(1) << 63)
#define NARROW_SIGN (UINT64_C(1) << 31)

/* Big-endian loads, so that numeric order equals byte order. Each function compiles to one or two
   instructions. */
static inline uint64_t four_bytes(const char *s)
{
    const unsigned char *b = (const unsigned char *)s;
    return (uint32_t)b[0] << 24 | (uint32_t)b[1] << 16 | (uint32_t)b[2] << 8 | b[3];
}

static inline uint64_t eight_bytes(const char *s)
{
    const unsigned char *b = (const unsigned char *)s;
    return (uint64_t)b[0] << 56 | (uint64_t)b[1] << 48 | (uint64_t)b[2] << 40 |
           (uint64_t)b[3] << 32 | (uint64_t)b[4] << 24 | (uint64_t)b[5] << 16 |
           (uint64_t)b[6] << 8 | b[7];
}

/* Returns the first eight bytes of a string as a big-endian number, padded with zeros. */
static inline uint64_t start_of_text(dol_String text)
{
    const unsigned char *b = (const unsigned char *)text.data;
    size_t n = text.len;
    if (n >= 8)
        return eight_bytes(text.data);
    if (n >= 4)
        return four_bytes(text.data) << 32 | four_bytes(text.data + n - 4) << (64 - 8 * n);
    if (n == 0)
        return 0;
    return ((uint64_t)b[0] << 56 | (uint64_t)b[n / 2] << 48 | (uint64_t)b[n - 1] << 40) &
           ~(UINT64_MAX >> 8 * n);
}

void dol_seek(const dol_Type *t, const void *wanted, Sought *s)
{
    const char *value = wanted;
    s->key = t;
    s->whole = wanted;
    s->tag = 0;
    s->tag_at = UINT32_MAX;
    s->kind = SOUGHT_VALUE;
    s->more = false;
    while (t->kind > DOL_KIND_STRING) {
        const dol_Field *f = t->fields;
        uint32_t count = t->count;
        if (t->kind == DOL_KIND_VARIANT && s->tag_at == UINT32_MAX) {
            s->tag = dol_half_word_at(value);
            s->tag_at = (uint32_t)(value - (const char *)wanted);
            f = t->cases[s->tag].fields;
            count = t->cases[s->tag].count;
        } else if (!dol_is_record(t)) {
            break;
        }
        if (count == 0) {
            s->kind = SOUGHT_NOTHING;
            break;
        }
        s->more |= count > 1;
        value += f->offset;
        t = f->type;
    }
    s->at = (uint32_t)(value - (const char *)wanted);
    if (t->kind == DOL_KIND_STRING) {
        s->kind = SOUGHT_TEXT;
        memcpy(&s->text, value, sizeof s->text);
        s->number = start_of_text(s->text);
        s->last = s->text.len >= 8 ? eight_bytes(s->text.data + s->text.len - 8) : 0;
    } else if (t->kind == DOL_KIND_U64 || t->kind == DOL_KIND_I64) {
        s->kind = SOUGHT_NUMBER;
        s->flip = t->kind == DOL_KIND_I64 ? SIGN : 0;
        s->number = dol_word_at(value);
    } else if (t->kind == DOL_KIND_U32 || t->kind == DOL_KIND_I32 || t->kind == DOL_KIND_CHAR ||
               t->kind == DOL_KIND_ENUM) {
        s->kind = SOUGHT_NARROW;
        s->flip = t->kind == DOL_KIND_I32 ? NARROW_SIGN : 0;
        s->number = dol_half_word_at(value);
    } else if (s->kind == SOUGHT_VALUE) {
        s->more = true;
    }
}

/* ---- comparing keys ---- */

static inline int order_of_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static inline int order_of_text(dol_String text, const Sought *wanted)
{
    uint64_t first = start_of_text(text);
    if (first != wanted->number)
        return first < wanted->number ? -1 : 1;
    if (text.len <= 8 || wanted->text.len <= 8)
        return order_of_numbers(text.len, wanted->text.len);
    if (text.len == wanted->text.len && text.len <= 16)
        return order_of_numbers(eight_bytes(text.data + text.len - 8), wanted->last);
    return dol_string_compare(text, wanted->text);
}

static inline int order_of_tag(const char *key, const Sought *wanted)
{
    if (wanted->tag_at == UINT32_MAX)
        return 0;
    return order_of_numbers(dol_half_word_at(key + wanted->tag_at), wanted->tag);
}

/* Compares `key` with the wanted key by their first number or string only. If the keys are
   variants, they must have the same tag. */
static inline int order_of_start(const char *key, const Sought *wanted)
{
    key += wanted->at;
    if (wanted->kind == SOUGHT_TEXT)
        return order_of_text(*(const dol_String *)(const void *)key, wanted);
    if (wanted->kind == SOUGHT_NUMBER)
        return order_of_numbers(dol_word_at(key) ^ wanted->flip, wanted->number ^ wanted->flip);
    if (wanted->kind == SOUGHT_NARROW)
        return order_of_numbers(dol_half_word_at(key) ^ wanted->flip,
                                wanted->number ^ wanted->flip);
    return 0;
}

/* Returns -1, 0 or 1 if `key` comes before the wanted key, is equal to it, or comes after it. This
   is the order of dol_compare. */
static inline int order_of_key(const char *key, const Sought *wanted)
{
    int order = order_of_tag(key, wanted);
    if (order || (order = order_of_start(key, wanted)) || !wanted->more)
        return order;
    return dol_compare(wanted->key, key, wanted->whole);
}

/* ---- prefixes ----

   The first byte of a Prefix is the key's variant tag, or 0. The other bytes contain either the
   key's leading number, or the first 14 bytes of its leading string and one length byte, which is
   capped at 15. All keys whose tag is LAST_TAG or greater have the same prefix. */

enum { LAST_TAG = 254, TEXT_BYTES = 14 };

static inline Prefix prefix_of_text(dol_String text)
{
    size_t n = text.len < 16 ? text.len : 16;
    uint64_t first = start_of_text(text);
    uint64_t next = n > 8 ? eight_bytes(text.data + n - 8) << 8 * (16 - n) : 0;
    return (Prefix){first >> 8,
                    first << 56 | next >> 16 << 8 | (n > TEXT_BYTES ? TEXT_BYTES + 1 : n)};
}

static inline Prefix prefix_of(const Sought *s)
{
    Prefix p = {0, 0};
    if (s->tag >= LAST_TAG)
        return (Prefix){(uint64_t)LAST_TAG << 56, 0};
    if (s->kind == SOUGHT_NUMBER || s->kind == SOUGHT_NARROW)
        p.low = s->number ^ s->flip;
    else if (s->kind == SOUGHT_TEXT)
        p = prefix_of_text(s->text);
    p.high |= (uint64_t)s->tag << 56;
    return p;
}

/* Whether the prefix identifies the key uniquely, so that equal prefixes imply equal keys. */
static bool is_whole(const Sought *s)
{
    return s->tag < LAST_TAG && !s->more && (s->kind != SOUGHT_TEXT || s->text.len <= TEXT_BYTES);
}

/* ---- branches ---- */

static const char *first_key(const Head *h)
{
    while (h->height)
        h = dol_children(h)[0];
    return dol_items(h);
}

static DOL_APART void read_prefixes(const Head *h, const dol_Type *key)
{
    Branch *b = dol_branch(h);
    for (uint32_t i = 0; i < h->count; i++) {
        if (b->prefix[i].high != NO_PREFIX.high)
            continue;
        Sought first;
        dol_seek(key, first_key(b->node[i]), &first);
        b->prefix[i] = prefix_of(&first);
    }
    b->unread = false;
}

/* Returns the index of the child in which the wanted key belongs. Called when the cached prefixes
   cannot decide that, because child `last` has the same prefix as the key. Does a binary search,
   comparing complete keys, among the children with that prefix. */
static DOL_APART uint32_t break_tie(const Branch *b, uint32_t last, const Sought *wanted)
{
    uint32_t lo = last, hi = last;
    while (lo && !memcmp(&b->prefix[lo], &b->prefix[last], sizeof(Prefix)))
        lo--;
    while (lo < hi) {
        uint32_t mid = hi - (hi - lo) / 2;
        if (order_of_key(first_key(b->node[mid]), wanted) > 0)
            hi = mid - 1;
        else
            lo = mid;
    }
    return lo;
}

__attribute__((unused)) /* unused without DOL_VERIFY */
static bool
belongs_below(const Head *h, uint32_t k, const Sought *wanted)
{
    Head *const *c = dol_children(h);
    return (k == 0 || dol_compare(wanted->key, first_key(c[k]), wanted->whole) <= 0) &&
           (k + 1 == h->count || dol_compare(wanted->key, first_key(c[k + 1]), wanted->whole) > 0);
}

static inline const Prefix *step_over(const Prefix *at, uint32_t n, Prefix p)
{
    bool later = at[n].high < p.high + (at[n].low <= p.low); /* no overflow; see LAST_TAG */
    return (const Prefix *)(const void *)((const char *)at + (n * sizeof p & -(size_t)later));
}

/* Returns the index of the last child whose first key is at most the wanted key, or 0 if there is
   no such child. */
static inline uint32_t child_for(const Head *h, const Sought *wanted, Prefix p)
{
    const Branch *b = dol_branch(h);
    if (b->unread)
        read_prefixes(h, wanted->key);
    const Prefix *at = b->prefix;
    /* With at most four children, as in most roots, the last two steps of the binary search are
       enough. */
    if (h->count > 4) {
        DOL_UNROLL(8)
        for (uint32_t half = FAN / 2; half > 2; half /= 2)
            at = step_over(at, half, p);
    }
    at = step_over(step_over(at, 2, p), 1, p);
    uint32_t k = (uint32_t)(at - b->prefix);
    if (at->low == p.low && at->high == p.high && !is_whole(wanted))
        k = break_tie(b, k, wanted);
    dol_verify(belongs_below(h, k, wanted), "the prefix of a key that was kept is wrong");
    return k;
}

/* ---- items ---- */

/* A branch-free version of search_items for keys that consist of one number. `key` points to the
   first key. */
static inline int64_t search_numbers(uint64_t number, uint64_t flip, const char *key,
                                     uint32_t count, size_t step)
{
    /* The index of `key`. It is updated separately, so that the next load does not have to wait for
       it. */
    size_t at = 0;
    number ^= flip;
    for (size_t left = count; left > 1; left -= left / 2) {
        size_t half = left / 2;
        const char *middle = key + half * step;
        bool later = (dol_word_at(middle) ^ flip) <= number;
        key = later ? middle : key;
        at += half & -(size_t)later;
    }
    uint64_t found = dol_word_at(key) ^ flip;
    return found == number ? (int64_t)at : -1 - (int64_t)(at + (found < number));
}

/* Whether a string is less than or equal to the search key. Strings of equal length between 8 and
   16 bytes, which includes most names, are compared without branching. */
static inline bool is_at_most(dol_String text, const Sought *wanted)
{
    if (text.len != wanted->text.len || text.len - 8 > 8)
        return order_of_text(text, wanted) <= 0;
    uint64_t first = eight_bytes(text.data), last = eight_bytes(text.data + text.len - 8);
    return (first < wanted->number) | ((first == wanted->number) & (last <= wanted->last));
}

/* Like search_numbers, for keys that consist of one string. */
static inline int64_t search_texts(const Sought *wanted, const char *key, uint32_t count,
                                   size_t step)
{
    size_t at = 0;
    for (size_t left = count; left > 1; left -= left / 2) {
        size_t half = left / 2;
        const char *middle = key + half * step;
        size_t later = -(size_t)is_at_most(*(const dol_String *)(const void *)middle, wanted);
        key += half * step & later;
        at += half & later;
    }
    int order = order_of_text(*(const dol_String *)(const void *)key, wanted);
    return order == 0 ? (int64_t)at : -1 - (int64_t)(at + (order < 0));
}

/* Like dol_search, for a contiguous array of `count` items. `count` must be at least 1. */
static inline int64_t search_items(const Sought *wanted, const char *items, uint32_t count,
                                   size_t step)
{
    if (wanted->kind == SOUGHT_NUMBER && wanted->tag_at == UINT32_MAX && !wanted->more)
        return search_numbers(wanted->number, wanted->flip, items + wanted->at, count, step);
    if (wanted->kind == SOUGHT_TEXT && wanted->tag_at == UINT32_MAX && !wanted->more)
        return search_texts(wanted, items + wanted->at, count, step);
    uint32_t lo = 0, hi = count;
    while (lo < hi) {
        uint32_t mid = lo + (hi - lo) / 2;
        int order = order_of_key(items + mid * step, wanted);
        if (order == 0)
            return mid;
        if (order < 0)
            lo = mid + 1;
        else
            hi = mid;
    }
    return -1 - (int64_t)lo;
}

/* ---- trees ---- */

/* Prefetches the characters of a leaf's string keys, which are stored outside the leaf. If the keys
   are variants, some of them may not contain a string. A garbage address is then prefetched, which
   is safe. */
static void load_texts_early(const Sought *wanted, const Head *leaf, size_t step)
{
    const char *key = (const char *)dol_items(leaf) + wanted->at, *text;
    DOL_UNROLL(4)
    for (uint32_t left = leaf->count; left; left--, key += step) {
        memcpy(&text, key + offsetof(dol_String, data), sizeof text);
        dol_load_early(text, 1);
    }
}

/* Whether the wanted key belongs in the most recently accessed leaf. It often does, because
   programs tend to assign ascending ids and work with the newest items. */
static bool is_near(const Sought *wanted, const Head *root, uint64_t total, size_t step)
{
    const Head *leaf = root->leaf;
    if (!leaf || wanted->kind != SOUGHT_NUMBER || wanted->more)
        return false;
    const char *first = dol_items(leaf), *last = first + (leaf->count - 1) * step;
    bool is_last = root->leaf_from + leaf->count == total;
    int from_first = order_of_key(first, wanted) <= 0, to_last = order_of_key(last, wanted) >= 0;
    return from_first & (is_last | to_last); /* bitwise, to avoid hard-to-predict jumps */
}

/* Finds the leaf in which a key belongs, and caches it in the root. */
static void find_leaf_for(const Sought *wanted, Head *root, uint64_t total, size_t step)
{
    const Head *h = root;
    uint64_t from = 0, way = 0;
    Prefix p = prefix_of(wanted);
    for (uint32_t levels = root->height; levels; levels--) {
        if (levels <= 2 && total >= (uint64_t)LARGE_TREE << (levels - 1) * FAN_BITS)
            dol_load_early(h, sizeof *h + sizeof(Branch));
        uint32_t k = child_for(h, wanted, p);
        from += dol_start_of(h, k);
        way = dol_way_on(way, k);
        h = dol_children(h)[k];
    }
    dol_note_leaf(root, h, from, way);
    if (total < LARGE_TREE)
        return;
    dol_load_early(h, sizeof *h + LEAF_BYTES);
    if (wanted->kind == SOUGHT_TEXT)
        load_texts_early(wanted, h, step);
}

int64_t dol_search(const Sought *wanted, dol_List list, size_t step, const void **item)
{
    int64_t from = 0;
    if (list.len == 0)
        return -1;
    if (list.cap == DOL_TREE) {
        Head *root = dol_head(list.data);
        if (!is_near(wanted, root, list.len, step))
            find_leaf_for(wanted, root, list.len, step);
        from = root->leaf_from;
        list = (dol_List){dol_items(root->leaf), root->leaf->count, 0};
    }
    int64_t at = search_items(wanted, list.data, list.len, step);
    if (at < 0)
        return at - from;
    *item = dol_at(list.data, (uint64_t)at, step);
    return at + from;
}

/* Searches a map or set for the key `wanted`. A flat map whose keys start with a UInt64, as the
 * keys of most small maps do, takes a fast path that skips dol_seek. */
int64_t dol_search_for(const dol_Type *key, const void *wanted, dol_List list, size_t step,
                       const void **item)
{
    const dol_Type *first = key;
    while (dol_is_record(first) && first->count && first->fields->offset == 0)
        first = first->fields->type;
    if (first->kind == DOL_KIND_U64 && list.cap != DOL_TREE && list.len) {
        int64_t at = search_numbers(dol_word_at(wanted), 0, list.data, list.len, step);
        if (at < 0)
            return at;
        *item = dol_at(list.data, (uint64_t)at, step);
        if (dol_same_bytes(*item, wanted, key->size))
            return at;
    }
    Sought sought;
    dol_seek(key, wanted, &sought);
    return dol_search(&sought, list, step, item);
}
