/* A compacting garbage collector for the memory that a loop allocates. The roots are the variables
   that are declared outside the loop and modified inside it; nothing else can refer to that memory.
   When the loop has allocated enough, the reachable values are moved to a new chunk and the rest is
   freed.

   The mark phase records the live memory in a bitmap with one bit per GRAIN bytes, and collects the
   address of every pointer to it. The new address of a byte is then computed from the number of
   marked grains before it. This preserves overlap between strings and sharing between values.

   Memory from before the loop never moves, but it is scanned for pointers to newer memory, because
   the loop may have modified it. Blocks of the stored state contain no such pointers (store.c),
   unless they were edited in place (edit.c). */
#include "dol_tree.h"

#include <assert.h>

/* GRAIN is the number of bytes that one mark bit covers. WORD is the number of bits in a bitmap
   word. */
enum { GRAIN = 8, WORD = 64 };
enum { LARGE_BUFFER = 1 << 20 }; /* scratch buffers larger than this are freed after use */

enum { LEAST = DOL_REUSE_AFTER, ALWAYS = LEAST == 0 };

/* The part of a chunk that has been allocated since the loop began. */
typedef struct Part {
    const char *start, *end;
    size_t first; /* index of its first entry in Reuse.marks */
} Part;

/* The mark bits for WORD consecutive units of GRAIN bytes each. */
typedef struct Marks {
    uint64_t live;
    size_t before; /* number of bits set in all preceding Marks */
} Marks;

/* Values that are still to be searched for pointers. */
typedef struct Todo {
    const dol_Type *type; /* if `items` is set, the type of the collection */
    char *at;
    uint32_t count;
    bool items;
} Todo;

typedef struct Reuse {
    dol_Context *ctx;
    Part *parts; /* in the order of their addresses */
    size_t count;
    const Part *latest; /* the last result of part_of, which is tried first */
    Marks *marks;
    size_t words;
    size_t searched; /* bytes scanned for pointers so far */
    char *to;        /* the destination of the live data */
} Reuse;

static unsigned count_bits(uint64_t bits)
{
#if defined __GNUC__ && !defined __TINYC__
    return (unsigned)__builtin_popcountll(bits);
#else
    unsigned n = 0;
    for (; bits; bits &= bits - 1)
        n++;
    return n;
#endif
}

/* Returns the Part that contains the address, or NULL if that memory was allocated before the
   loop. */
static const Part *part_of(Reuse *r, const void *address)
{
    uintptr_t at = (uintptr_t)address;
    const Part *p = r->latest;
    if (at >= (uintptr_t)p->start && at < (uintptr_t)p->end)
        return p;
    size_t lo = 0, hi = r->count;
    while (lo < hi) {
        size_t mid = lo + (hi - lo) / 2;
        p = &r->parts[mid];
        if (at < (uintptr_t)p->start)
            hi = mid;
        else if (at >= (uintptr_t)p->end)
            lo = mid + 1;
        else
            return r->latest = p;
    }
    return NULL;
}

/* ---- marking ---- */

typedef enum Age { OLDER, MARKED, NEW } Age;

/* Marks the `size` bytes at `from` as live. `slot` is the address of the pointer to them, and is
 * recorded so that the pointer can be updated after they move. Returns NEW, or MARKED if the first
 * byte was already marked. If the bytes were allocated before the loop, does nothing and returns
 * OLDER. */
static Age mark(Reuse *r, void *slot, const void *from, size_t size)
{
    const Part *p = part_of(r, from);
    if (!p)
        return OLDER;
    dol_buffer_add(r->ctx, &r->ctx->inner->slots, &slot, sizeof slot);
    size_t grain = (size_t)((const char *)from - p->start) / GRAIN;
    size_t last = (size_t)((const char *)from + size - 1 - p->start) / GRAIN;
    assert((const char *)from + size <= p->end);
    Marks *m = &r->marks[p->first];
    bool marked = m[grain / WORD].live >> grain % WORD & 1;
    while (grain <= last) {
        size_t bit = grain % WORD, n = last - grain + 1;
        n = n < WORD - bit ? n : WORD - bit;
        m[grain / WORD].live |= (n == WORD ? UINT64_MAX : (UINT64_C(1) << n) - 1) << bit;
        grain += n;
    }
    return marked ? MARKED : NEW;
}

static void search_later(Reuse *r, const dol_Type *type, void *at, uint32_t count, bool items)
{
    Todo t = {type, at, count, items};
    uint32_t flags = items ? type->elem->flags | (type->key ? type->key->flags : 0) : type->flags;
    if (count && flags & DOL_POINTS)
        dol_buffer_add(r->ctx, &r->ctx->inner->todo, &t, sizeof t);
}

/* Marks the tree node `h` and everything under it. `slot` is the address of the pointer that refers
   to the node: a list's data pointer for a root, and otherwise a child pointer. */
static void search_node(Reuse *r, const dol_Type *type, void *slot, Head *h)
{
    Age age = mark(r, slot, h, sizeof *h + dol_node_size(h, dol_step(type)));
    if (age == MARKED || (age == OLDER && dol_is_stored(h)))
        return;
    h->leaf = NULL;
    r->searched += sizeof *h;
    if (!h->height)
        search_later(r, type, dol_items(h), h->count, true);
    for (uint32_t i = 0; h->height && i < h->count; i++)
        search_node(r, type, &dol_children(h)[i], dol_children(h)[i]);
}

static void search_list(Reuse *r, const dol_Type *type, void *list)
{
    dol_List l = dol_list_load(list);
    size_t head = l.cap ? sizeof(uint64_t) : 0;
    size_t size = head + (l.cap ? l.cap : l.len) * dol_step(type);
    if (l.cap == DOL_TREE) {
        search_node(r, type, list, dol_head(l.data));
        return;
    }
    if (!l.data || !size)
        return;
    Age age = mark(r, list, (char *)l.data - head, size);
    if (age == NEW || (age == OLDER && l.cap && dol_serial(l.data)))
        search_later(r, type, l.data, l.len, true);
}

static void search_value(Reuse *r, const dol_Type *type, char *at)
{
    if (!(type->flags & DOL_POINTS))
        return;
    if (type->kind == DOL_KIND_STRING) {
        dol_String s;
        memcpy(&s, at, sizeof s);
        if (s.len)
            mark(r, at, s.data, s.len);
    } else if (dol_has_items(type)) {
        search_list(r, type, at);
    } else if (type->kind == DOL_KIND_FUN) {
        dol_Fun f;
        memcpy(&f, at, sizeof f);
        const dol_Type *env = f.code ? f.code->env : NULL;
        if (env && mark(r, at + offsetof(dol_Fun, env), f.env, env->size) == NEW)
            search_later(r, env, (void *)(uintptr_t)f.env, 1, false);
    } else {
        dol_Parts p;
        const dol_Field *f = dol_parts(type, at, &p);
        for (uint32_t i = 0; i < p.count; i++)
            search_value(r, f[i].type, at + f[i].offset);
    }
}

/* Queues the leaves that were edited in place, and the old items saved in the undo log, for
   scanning. Both may point to memory that the loop has allocated. */
static void search_edits(Reuse *r)
{
    const dol_Inner *inner = r->ctx->inner;
    for (size_t o = inner->last_edit; o != SIZE_MAX;) {
        ItemsChange *c = (ItemsChange *)(void *)(inner->log.data + o);
        const dol_Type *type = c->leaf->type;
        size_t step = dol_step(type);
        search_later(r, type, (char *)(c + 1), step ? (uint32_t)(c->change.size / step) : 0, true);
        if (c->older == SIZE_MAX)
            search_later(r, type, dol_items(c->leaf), c->leaf->count, true);
        o = c->previous;
    }
}

/* Marks everything that is reachable from the loop's variables `live`. List items are put on a work
   list instead of being visited recursively, because values may be nested deeply. */
static void search_all(Reuse *r, const dol_Live *live, size_t count)
{
    Buffer *todo = &r->ctx->inner->todo;
    todo->len = r->ctx->inner->slots.len = 0;
    for (size_t i = 0; i < count; i++)
        search_value(r, live[i].type, live[i].value);
    search_edits(r);
    while (todo->len) {
        Todo t;
        todo->len -= sizeof t;
        memcpy(&t, todo->data + todo->len, sizeof t);
        size_t step = t.items ? dol_step(t.type) : t.type->size;
        r->searched += t.count * step;
        for (uint32_t i = 0; i < t.count; i++) {
            char *at = dol_at(t.at, i, step);
            if (t.items && t.type->kind == DOL_KIND_MAP)
                search_value(r, t.type->key, at);
            search_value(r, t.items ? t.type->elem : t.type,
                         t.items && t.type->kind == DOL_KIND_MAP ? at + t.type->offset : at);
        }
    }
}

/* ---- moving ---- */

/* Sets the `before` count of each Marks entry. Returns the total number of live bytes. */
static size_t number_marks(Reuse *r)
{
    size_t n = 0;
    for (size_t i = 0; i < r->words; i++) {
        r->marks[i].before = n;
        n += count_bits(r->marks[i].live);
    }
    return n * GRAIN;
}

/* Updates the pointer at `slot` to its target's new address. The function is idempotent, which
   matters because a slot that is reachable by two paths is passed in twice. */
static void redirect(Reuse *r, void *slot)
{
    const char *was;
    memcpy(&was, slot, sizeof was);
    const Part *p = part_of(r, was);
    if (!p)
        return;
    size_t offset = (size_t)(was - p->start), grain = offset / GRAIN;
    const Marks *m = &r->marks[p->first + grain / WORD];
    size_t before = m->before + count_bits(m->live & ((UINT64_C(1) << grain % WORD) - 1));
    const char *is = r->to + before * GRAIN + offset % GRAIN;
    memcpy(slot, &is, sizeof is);
}

static void copy_marked(Reuse *r)
{
    char *to = r->to;
    for (size_t i = 0; i < r->count; i++) {
        const Part *p = &r->parts[i];
        size_t words = (size_t)(p->end - p->start + GRAIN * WORD - 1) / (GRAIN * WORD);
        for (size_t w = 0; w < words; w++) {
            uint64_t left = r->marks[p->first + w].live;
            while (left) {
                unsigned bit = dol_lowest_bit(left);
                uint64_t gap = ~(left >> bit);
                unsigned n = gap ? dol_lowest_bit(gap) : WORD;
                memcpy(to, p->start + (w * WORD + bit) * GRAIN, (size_t)n * GRAIN);
                to += (size_t)n * GRAIN;
                left = bit + n < WORD ? left >> (bit + n) << (bit + n) : 0;
            }
        }
    }
}

/* ---- one collection ---- */

/* Fills r->parts, sorted by address, with the memory allocated since position `next` in the chunk
   `stop`. */
static void find_parts(Reuse *r, const dol_Chunk *stop, const char *next)
{
    Buffer *b = &r->ctx->inner->parts;
    b->len = 0;
    for (const dol_Chunk *c = r->ctx->inner->region->chunks; c; c = c->older) {
        const char *end = c == r->ctx->inner->region->chunks ? r->ctx->next : c->next;
        Part p = {c == stop ? next : (const char *)(c + 1), end, 0};
        if (p.start < p.end)
            dol_buffer_add(r->ctx, b, &p, sizeof p);
        if (c == stop)
            break;
    }
    r->parts = (Part *)(void *)b->data;
    r->count = b->len / sizeof(Part);
    for (size_t i = 1; i < r->count; i++) {
        Part p = r->parts[i];
        size_t k = i;
        for (; k && (uintptr_t)r->parts[k - 1].start > (uintptr_t)p.start; k--)
            r->parts[k] = r->parts[k - 1];
        r->parts[k] = p;
    }
}

/* Frees everything that was allocated since position `next` in the chunk `stop`. */
static void free_parts(dol_Context *ctx, dol_Chunk *stop, const char *next)
{
    dol_region_cut(&ctx->inner->memory, ctx->inner->region, stop);
    if (!stop)
        return;
    stop->next = (char *)(uintptr_t)next;
    if (ALWAYS) /* so that tests detect dangling pointers */
        memset(stop->next, 0xdd, (size_t)((char *)stop + stop->size - stop->next));
}

/* Moves all values that are in use to a new chunk. Returns false if it cannot be allocated. */
static bool move(Reuse *r, size_t live, dol_Chunk *stop, const char *next)
{
    dol_Inner *inner = r->ctx->inner;
    dol_Region *region = inner->region;
    size_t size = sizeof(dol_Chunk) + live + LEAST;
    dol_Chunk *fresh = dol_take(&inner->memory, size);
    if (!fresh)
        return false;
    r->to = (char *)(fresh + 1);
    for (size_t i = 0; i < inner->slots.len; i += sizeof(void *))
        redirect(r, *(void **)(void *)(inner->slots.data + i));
    copy_marked(r);
    free_parts(r->ctx, stop, next);
    *fresh = (dol_Chunk){region->chunks, size, r->to + live};
    region->chunks = fresh;
    region->used += size;
    dol_region_show(r->ctx);
    dol_forget_all_finds(inner); /* cached key lookups may point into the freed memory */
    return true;
}

/* Finds the start of the memory that the loop may free. Stores that position in *next and returns
   its chunk. Normally it is the allocation position at the start of the loop. If the loop has
   queued an effect, it is the position after the last such effect, because an effect's arguments
   must not move until the call ends. */
static dol_Chunk *find_start(const dol_Inner *inner, const dol_Loop *loop, const char **next)
{
    dol_Chunk *c = inner->region->chunks;
    *next = NULL;
    for (; c; c = c->older) {
        const char *end = (const char *)c + c->size;
        if (end == loop->end)
            *next = loop->next;
        if (end == inner->effects_end && (uintptr_t)inner->effects_next > (uintptr_t)*next)
            *next = inner->effects_next;
        if (*next)
            break;
    }
    return c;
}

void dol_reuse(dol_Loop *loop)
{
    dol_Context *ctx = loop->ctx;
    dol_Inner *inner = ctx->inner;
    const char *next;
    Reuse r = {.ctx = ctx};
    dol_Chunk *stop = find_start(inner, loop, &next);
    find_parts(&r, stop, next);
    size_t size = 0, live = 0;
    for (size_t i = 0; i < r.count; i++) {
        size_t n = (size_t)(r.parts[i].end - r.parts[i].start);
        r.parts[i].first = r.words;
        r.words += (n + GRAIN * WORD - 1) / (GRAIN * WORD);
        size += n;
    }
    bool moved = false;
    if (size && size >= LEAST && dol_may_move(inner)) {
        inner->marks.len = 0;
        r.marks = dol_buffer_add(ctx, &inner->marks, NULL, r.words * sizeof *r.marks);
        memset(r.marks, 0, r.words * sizeof *r.marks);
        r.latest = r.parts;
        search_all(&r, loop->live, loop->count);
        live = number_marks(&r);
        /* Compaction is not worthwhile if most of the memory is live. */
        moved = (ALWAYS || live <= size / 2) && move(&r, live, stop, next);
    }
    if (inner->slots.cap > LARGE_BUFFER)
        dol_buffer_free(&inner->memory, &inner->slots);
    if (inner->marks.cap > LARGE_BUFFER)
        dol_buffer_free(&inner->memory, &inner->marks);
    /* Set how much the loop may allocate before the next collection. The amount grows with the
     * memory that this collection scanned, which keeps the total cost linear. Later loops start
     * with the same threshold. */
    size_t cost = 2 * (r.searched + live);
    cost = cost > ctx->max_growth / 2 ? cost : ctx->max_growth / 2;
    ctx->max_growth = (ALWAYS || cost < LEAST ? LEAST : cost) - (size_t)1;
    loop->limit = ctx->used + ctx->max_growth - (moved ? LEAST : 0);
}
