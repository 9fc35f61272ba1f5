/* The memory allocator of one system. Small blocks have fixed size classes and are carved from
   slabs. A freed block goes on the free list for its class, and can be split to satisfy a smaller
   request. When much memory is free but no block fits, adjacent free blocks are coalesced. All
   memory is returned to the underlying allocator when the system is freed. */
#include "dol_inner.h"

#include <assert.h>

/* If DOL_CHUNK is 0, every block is allocated separately, so that memory checkers notice every
   misuse. */
enum { SLAB = DOL_CHUNK > 0 ? 1 << 15 : 0, MAX_IN_SLAB = SLAB / 4 };
/* A new slab is 1/PART of the heap's size, so that a small heap wastes little memory. */
enum { PART = 32 };
/* The number of small size classes, one for each multiple of DOL_LEAST_BLOCK bytes. */
enum { EVEN = DOL_EVEN_BLOCKS / DOL_LEAST_BLOCK, WORD = 64 };

/* Free blocks are coalesced only if at least 1/WASTE of the heap is in free lists. */
enum { WASTE = 4 };

/* The header of a slab, or of a large block that was taken directly from the allocator. */
struct dol_Slab {
    dol_Slab *next, **link; /* `link` is the address of the pointer to this slab */
    size_t size;
    size_t unused; /* aligns the following memory to 16 bytes */
};

static void *take_slab(dol_Heap *heap, size_t size)
{
    if (size > SIZE_MAX / 2)
        return NULL;
    dol_Slab *s = dol_take(&heap->memory, sizeof *s + size);
    if (!s)
        return NULL;
    *s = (dol_Slab){heap->slabs, &heap->slabs, sizeof *s + size, 0};
    if (s->next)
        s->next->link = &s->next;
    heap->slabs = s;
    heap->used += s->size;
    return s + 1;
}

static void give_slab(dol_Heap *heap, dol_Slab *s)
{
    *s->link = s->next;
    if (s->next)
        s->next->link = s->link;
    heap->used -= s->size;
    heap->memory.release(heap->memory.user, s, s->size);
}

static size_t size_of(unsigned class)
{
    return class < EVEN ? (class + 1) * (size_t)DOL_LEAST_BLOCK
                        : (size_t)(5 + (class - EVEN) % 4) << (9 + (class - EVEN) / 4);
}

static void add_block(dol_Heap *heap, unsigned class, void *block)
{
    ((dol_Free *)block)->next = heap->waiting[class];
    heap->waiting[class] = block;
    heap->loose += size_of(class);
    if (class < EVEN)
        heap->some[class / WORD] |= UINT64_C(1) << class % WORD;
}

static inline void *take_block(dol_Heap *heap, unsigned class)
{
    dol_Free *block = heap->waiting[class];
    heap->waiting[class] = block->next;
    heap->loose -= size_of(class);
    if (!block->next && class < EVEN)
        heap->some[class / WORD] &= ~(UINT64_C(1) << class % WORD);
    return block;
}

/* Sorts blocks by address. */
static dol_Free *sort(dol_Free *list, size_t n)
{
    if (n < 2)
        return list;
    dol_Free *half = list, *sorted = NULL, **end = &sorted;
    for (size_t i = 1; i < n / 2; i++)
        half = half->next;
    dol_Free *b = half->next;
    half->next = NULL;
    dol_Free *a = sort(list, n / 2);
    b = sort(b, n - n / 2);
    while (a && b) {
        dol_Free **first = (uintptr_t)a < (uintptr_t)b ? &a : &b;
        *end = *first;
        end = &(*first)->next;
        *first = *end;
    }
    *end = a ? a : b;
    return sorted;
}

/* Splits `size` bytes at `from` into the largest possible blocks and adds them to the free
   lists. */
static void add_memory(dol_Heap *heap, char *from, size_t size)
{
    while (size) {
        size_t room;
        unsigned class = dol_size_class(size < MAX_IN_SLAB ? size : MAX_IN_SLAB, &room);
        class -= room > size;
        add_block(heap, class, from);
        from += size_of(class);
        size -= size_of(class);
    }
}

/* Returns the smallest size class that has a free block large enough to be split for a request of
   `class`, or 0 if there is none. */
static unsigned larger_class(const dol_Heap *heap, unsigned class)
{
    unsigned from = class + 2; /* skip class + 1, which would leave a uselessly small remainder */
    for (unsigned i = from / WORD; i < EVEN / WORD; i++) {
        uint64_t some = heap->some[i] & (i == from / WORD ? UINT64_MAX << from % WORD : UINT64_MAX);
        if (some)
            return i * WORD + dol_lowest_bit(some);
    }
    for (from = from < EVEN ? EVEN : class + 1; size_of(from) <= MAX_IN_SLAB; from++)
        if (heap->waiting[from])
            return from;
    return 0;
}

/* Takes a block for size class `class` from the free lists, or returns NULL if none is large
   enough. Splits a larger block if necessary. Lists use many slightly different block sizes, so
   without splitting much free memory would never be reused. */
static void *reuse(dol_Heap *heap, unsigned class)
{
    if (heap->waiting[class])
        return take_block(heap, class);
    unsigned larger = larger_class(heap, class);
    if (!larger)
        return NULL;
    char *block = take_block(heap, larger);
    add_memory(heap, block + size_of(class), size_of(larger) - size_of(class));
    return block;
}

/* Coalesces adjacent free blocks and returns true. Does nothing and returns false if little memory
 * is free, or if little has been freed since the last coalescing. The second condition keeps the
 * total cost proportional to the amount of memory freed. */
static bool join(dol_Heap *heap)
{
    if (heap->loose < heap->used / WASTE || heap->given < 4 * heap->loose)
        return false;
    dol_Free *all = NULL;
    size_t n = 0;
    for (unsigned class = 0; size_of(class) <= MAX_IN_SLAB; class ++)
        for (; heap->waiting[class]; n++) {
            dol_Free *block = take_block(heap, class);
            *block = (dol_Free){all, size_of(class)};
            all = block;
        }
    for (dol_Free *block = sort(all, n), *next; block; block = next) {
        size_t size = block->size;
        for (next = block->next; next && (char *)next == (char *)block + size; next = next->next)
            size += next->size;
        add_memory(heap, (char *)block, size);
    }
    heap->given = 0;
    return true;
}

/* Starts a new slab. The remainder of the previous slab becomes a free block. */
static bool add_slab(dol_Heap *heap, size_t room)
{
    size_t size = heap->used / PART & ~(size_t)(DOL_LEAST_BLOCK - 1);
    size = size < MAX_IN_SLAB ? MAX_IN_SLAB : size > SLAB ? SLAB : size;
    size_t rest = (size_t)(heap->end - heap->next);
    char *slab = take_slab(heap, size);
    if (!slab)
        return false;
    assert(room <= size);
    add_memory(heap, heap->next, rest);
    heap->next = slab;
    heap->end = slab + size;
    return true;
}

static DOL_APART void *take_slowly(dol_Heap *heap, size_t size)
{
    if (size > MAX_IN_SLAB)
        return take_slab(heap, size);
    size_t room;
    unsigned class = dol_size_class(size, &room);
    void *free = reuse(heap, class);
    if (free)
        return free;
    if ((size_t)(heap->end - heap->next) < room) {
        if (join(heap) && (free = reuse(heap, class)))
            return free;
        if (!add_slab(heap, room))
            return NULL;
    }
    void *fresh = heap->next;
    heap->next += room;
    return fresh;
}

void *dol_heap_take(dol_Heap *heap, size_t size)
{
    size_t room;
    bool small = size <= MAX_IN_SLAB && size <= DOL_EVEN_BLOCKS;
    if (small && heap->waiting[dol_size_class(size, &room)])
        return take_block(heap, dol_size_class(size, &room));
    return take_slowly(heap, size);
}

void dol_heap_give(dol_Heap *heap, void *block, size_t size)
{
    if (size > MAX_IN_SLAB) {
        give_slab(heap, (dol_Slab *)block - 1);
        return;
    }
    size_t room;
    add_block(heap, dol_size_class(size, &room), block);
    heap->given += room;
}

void dol_heap_free(dol_Heap *heap)
{
    while (heap->slabs)
        give_slab(heap, heap->slabs);
}
