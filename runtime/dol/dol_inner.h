/* Internal declarations that the files of libdol share. */
#ifndef DOL_INNER_H
#define DOL_INNER_H

#include "dol.h"
#include "read_time.h"

/* Keeps a slow path out of line. If it were inlined, the fast path would have to save more
   registers. */
#if defined __GNUC__ && !defined __TINYC__
#define DOL_APART __attribute__((noinline))
#else
#define DOL_APART
#endif

/* The minimum number of bytes requested from the allocator at once. Tests of allocation failure set
   it to 0, so that every allocation requests just what it needs. */
#ifndef DOL_CHUNK
#define DOL_CHUNK (1 << 14)
#endif
/* A loop reuses memory after it has allocated this many bytes (reuse.c). Tests set it to 0, so that
   every iteration moves all values. */
#ifndef DOL_REUSE_AFTER
#define DOL_REUSE_AFTER (1 << 18)
#endif
/* The lowest serial number of a block allocated by a call. A block's serial records its age (see
   Head). Serial 0 is reserved for blocks of the committed state, and serials 1 to 3 for blocks that
   are older than any call. */
enum { DOL_FIRST_SERIAL = 4 };

typedef struct dol_Chunk {
    struct dol_Chunk *older;
    size_t size; /* bytes, including this header */
    char *next;  /* where the chunk's free space begins; not updated while the chunk is current */
} dol_Chunk;

/* Returns the number of the lowest bit that is set in `bits`, which is not 0. */
static inline uint32_t dol_lowest_bit(uint64_t bits)
{
#if defined __GNUC__ && !defined __TINYC__
    return (uint32_t)__builtin_ctzll(bits);
#else
    uint32_t i = 0;
    while (!(bits >> i & 1))
        i++;
    return i;
#endif
}

/* ---- the memory of a system ---- */

typedef struct dol_Slab dol_Slab;
typedef struct dol_Free {
    struct dol_Free *next;
    size_t size; /* set only while coalescing */
} dol_Free;
enum { DOL_LEAST_BLOCK = 16, DOL_EVEN_BLOCKS = 1 << 11 };
enum { DOL_SIZE_CLASSES = 212 }; /* for blocks of up to 2^31 bytes */
typedef struct dol_Heap {
    dol_Allocator memory;
    dol_Slab *slabs;
    dol_Free *waiting[DOL_SIZE_CLASSES]; /* free lists, by size class */
    /* bitmap of the non-empty small free lists */
    uint64_t some[DOL_EVEN_BLOCKS / DOL_LEAST_BLOCK / 64];
    char *next, *end; /* free part of the latest slab */
    size_t used;      /* bytes taken from the allocator */
    /* `loose` is the number of bytes in the free lists. `given` is the number of bytes freed since
       free blocks were last coalesced. */
    size_t loose, given;
} dol_Heap;
void *dol_heap_take(dol_Heap *heap, size_t size); /* 16-byte aligned, or NULL */
void dol_heap_give(dol_Heap *heap, void *block, size_t size);
void dol_heap_free(dol_Heap *heap);

/* Returns the size class for `size` bytes and stores the size of its blocks in *room. Up to
   DOL_EVEN_BLOCKS bytes, there is a class for every multiple of 16 bytes. Above that, there are
   four classes between one power of two and the next. */
static inline unsigned dol_size_class(size_t size, size_t *room)
{
    if (size <= DOL_EVEN_BLOCKS) {
        unsigned class = (unsigned)((size + !size - 1) / DOL_LEAST_BLOCK);
        *room = (class + 1) * (size_t)DOL_LEAST_BLOCK;
        return class;
    }
    unsigned top = 11, first = DOL_EVEN_BLOCKS / DOL_LEAST_BLOCK;
    while ((size - 1) >> top > 1)
        top++;
    unsigned part = (unsigned)((size - 1) >> (top - 2)) & 3u;
    *room = (size_t)(5u + part) << (top - 2);
    return first + (top - 11) * 4 + part;
}

/* The header that precedes the items of a block. Every tree node and every block in a system's
   memory has a full header; other blocks have only the `serial` field.

   A block is "fresh" if the running call allocated it. It is "stored" if it is part of the
   committed state; its serial is then 0, and only edit.c changes it. It is "dead" if it is
   unreferenced but not yet freed. */
typedef struct Head {
    union {
        struct Head *next;  /* next block in the system's list of fresh or dead blocks */
        dol_System *system; /* for a stored block, the system whose state contains it */
        /* for a node in a region, the context whose cache holds `kept` */
        const struct dol_Inner *cache;
    };
    /* For a fresh block: the stored block that it was copied from, or NULL. For a tree node in a
       region: the saved copy of the node's old contents (see old_state.c). */
    struct Head *origin;
    /* the type of the list; NULL if the block is dead and has no references left to release */
    const dol_Type *type;
    struct Kept *kept; /* cached aggregates (such as sums) of the items, used by laws */
    uint32_t refs;     /* stored: reference count */
    uint32_t heir;     /* during dol_store: 1 + index of its Pair in dol_Inner.pairs, or 0 */
    uint32_t bytes;    /* size of the whole block, if it is in the memory of a system */
    uint32_t height;   /* levels of the tree below this node */
    /* Tracks changes relative to `origin`. In a copied branch, bit i is set if child i may differ
       from child i of `origin`. In a branch that was edited in place, bit i is set if a node under
       child i was edited. In a leaf, the value is nonzero if an item was inserted or removed since
       the leaf was copied. */
    uint64_t changed;
    /* The first `before` and the last `behind` items are known to be the same as in `origin`. If
       changes to the block were not tracked, `before` is UNTOLD and any item may differ. Changes
       are not tracked for blocks that generated code writes directly, for such blocks after a
       rollback has turned them into leaves, and for copies of leaves. */
    uint16_t before, behind;
    /* `room` is the capacity and `count` the length, in items. When tree.c logs a node for
       rollback, it saves `count` and all members after it. */
    uint32_t room, count;
    uint32_t leaf_from; /* in a root, the list index of the first item of `leaf` */
    union {
        uint64_t edited; /* for a stored block, the number of the last call that edited it */
        /* for a node in a region, the value of dol_Inner.generation when `kept` was set */
        uint64_t generation;
    };
    /* For a leaf that was edited in place: the log offset of its latest ItemsChange, or SIZE_MAX.
     * For an edited root: the number of edits to the tree. */
    size_t edits;
    const struct Head *leaf; /* root: the most recently accessed leaf, or NULL */
    uint64_t way;            /* root: the path of child indexes to `leaf`; see dol_tree.h */
    uint64_t serial;         /* the block's age; must directly precede the items (see dol.h) */
} Head;
enum { DOL_IN_HEAP = 1 }; /* flag in the serial of fresh blocks in the memory of a system */
enum { UNTOLD = UINT16_MAX };

static inline Head *dol_head(const void *items)
{
    return (Head *)(uintptr_t)items - 1;
}
static inline void *dol_items(const Head *h)
{
    return (Head *)(uintptr_t)h + 1;
}
static inline uint64_t dol_serial(const void *items)
{
    return ((const uint64_t *)items)[-1];
}
static inline bool dol_is_stored(const Head *h)
{
    return h->serial == 0;
}
static inline bool dol_is_in_heap(const Head *h)
{
    return h->serial == 0 || h->serial & DOL_IN_HEAP;
}
static inline bool dol_list_is_in_heap(dol_List l)
{
    return l.cap && (dol_serial(l.data) == 0 || dol_serial(l.data) & DOL_IN_HEAP);
}

/* The kinds of undo record. Each record (a Change) describes one write to memory that existed
   before the call, and is followed in the log by the saved bytes. Changes are undone in reverse
   order. */
typedef enum ChangeKind {
    CHANGE_ITEMS,    /* the record is an ItemsChange */
    CHANGE_BYTES,    /* bytes at `at` were overwritten; the record saves the old ones */
    CHANGE_NODE,     /* like CHANGE_BYTES; `at` is the address of `count` in a tree node */
    CHANGE_INSERTED, /* an element was inserted at `at`; `tail` bytes follow it */
    CHANGE_REMOVED   /* an element was removed at `at`; `tail` bytes followed it */
} ChangeKind;
typedef struct Change {
    size_t previous; /* offset of the previous record, or SIZE_MAX */
    char *at;
    size_t size; /* size of the saved bytes or of the inserted element */
    size_t tail;
    uint64_t kind; /* a ChangeKind; 64 bits wide to keep the log word-aligned */
} Change;

/* The kinds of in-place edit of a leaf, and the undo record for such an edit. An ItemsChange stores
   the kind in `change.tail`, and saves the old items starting at address `change.at`. */
enum { ITEMS_STAY, ITEM_INSERTED, ITEM_REMOVED };
typedef struct ItemsChange {
    Change change;
    Head *root, *leaf;
    size_t older;    /* offset of the previous record of this leaf, or SIZE_MAX */
    size_t previous; /* offset of the previous ItemsChange, or SIZE_MAX */
    uint64_t epoch;  /* see dol_System */
    uint64_t count;  /* how many items the leaf had */
    uint64_t way;    /* path from the root to the leaf; unused for ITEMS_STAY */
} ItemsChange;
DOL_STATIC_ASSERT(sizeof(Change) % 8 == 0 && sizeof(ItemsChange) % 8 == 0,
                  "records in the log, and items that they have saved, are read in place");

/* The items that the running call has removed (`was`) from a collection and added (`is`) to it. */
typedef struct Difference {
    char *was, *is;
    uint32_t gone, come; /* numbers of removed and added items */
} Difference;

typedef struct Effect {
    const void *key;
    const char *module, *at;
    void (*send)(dol_Context *ctx, const void *table, const void *args);
    const void *args;
} Effect;

typedef struct Buffer { /* grows as needed; its memory is reused by later calls */
    char *data;
    size_t len, cap;
} Buffer;

/* The running outermost call. */
typedef struct Call {
    dol_System *system;
    void *state;    /* the system's state, which the call changes */
    uint64_t first; /* the lowest serial of the blocks allocated by the call */
    /* Set only while the call is creating a new system. `made` is the new system, and
       `outer_system` is the system that the call runs on. */
    dol_System *made, *outer_system;
    bool stored;    /* the call succeeded and has been committed */
    bool unchecked; /* the call modified a system without checking its laws */
    bool again;     /* WebAssembly: resuming delivery after a failed effect */
    size_t sent;    /* bytes of inner->effects that have been sent */
    dol_Region *region, *outer;
    /* `chunk`, `next` and `end` record the region's allocation position before the call. */
    dol_Chunk *chunk;
    char *next, *end;
    uint64_t hash, left; /* for tests: hashes of the state before and after the body */
    jmp_buf jump;
    jmp_buf *catcher; /* where a trap goes instead, while dol_attempt runs; otherwise NULL */
} Call;

/* A search key, preprocessed for fast comparison with many other keys. Most keys start with a
   number or a string, possibly nested in records or in the payload of a variant. */
typedef struct Sought {
    enum {
        SOUGHT_NUMBER,
        SOUGHT_NARROW, /* a 32-bit number; SOUGHT_NUMBER has 64 bits */
        SOUGHT_TEXT,
        SOUGHT_NOTHING,
        SOUGHT_VALUE,
        SOUGHT_UNKNOWN
    } kind;
    uint32_t at; /* offset of the leading number or string in each key */
    /* If the key is a variant, `tag` is its tag and `tag_at` is the tag's offset. Otherwise they
       are 0 and UINT32_MAX. */
    uint32_t tag, tag_at;
    bool more;       /* whether keys with the same leading number or string can still differ */
    uint64_t number; /* the number, or the first eight bytes of the string */
    uint64_t flip;   /* XOR mask that maps the number to unsigned order */
    uint64_t last;   /* the last eight bytes of the string, if it is that long */
    dol_String text;
    const dol_Type *key; /* the type of `whole`, the complete key */
    const void *whole;
} Sought;

/* A cache of recent key lookups, both hits and misses (map.c). */
enum { FINDS = 4, FIND_LISTS = 8 };
typedef struct Find {
    Sought key;    /* SOUGHT_UNKNOWN if the entry cannot be used */
    int64_t index; /* the result of dol_search for this key */
    uint32_t leaf_from;
    const struct Head *leaf; /* for a tree, the leaf that contains the index; or NULL */
    uint64_t way;
} Find;
typedef struct FindList {
    const void *data; /* data pointer of the collection whose lookups are cached; NULL if stale */
    Find *end;        /* points just past the last used entry of the array `at` */
    Find *next;       /* the next entry to evict */
    Find at[FINDS];
} FindList;
typedef struct Finds {
    /* Both point into the array `of`: `end` just past the last used entry, and `next` at the entry
       to evict next. */
    FindList *end, *next;
    FindList of[FIND_LISTS];
    /* The last result of dol_tree_difference, cached during law checks because several laws often
       need it. `root` is NULL if nothing is cached. */
    struct {
        const Head *root;
        size_t edits;
        Difference items;
    } changed;
} Finds;

typedef struct HostTable {
    const void *key, *table;
} HostTable;

/* The memory regions that hold the results of the two most recent calls. */
typedef struct Results {
    dol_Region latest, before;
} Results;

typedef struct dol_Inner {
    dol_Allocator memory;
    Buffer hosts;    /* contains HostTables */
    Results results; /* replaces dol_System.results if `share_results` is set */
    bool share_results;
    /* `temporary` is the memory for calls that do not run on a system. `failure` is the memory for
       the latest error. */
    dol_Region temporary, failure;
    dol_Region *region;       /* the current region: ctx->next to ctx->end is its free part */
    Call *call;               /* NULL outside of calls */
    dol_System *system;       /* the system being called or created, or NULL */
    dol_LawFrame *law_frames; /* systems whose methods are running, the latest first */
    dol_Region law_memory;    /* the current region while laws are checked */
    uint8_t flags[3];         /* see dol_swap_flag */
    /* `no_laws` is set if law checks are disabled. `in_laws` is set while a law check runs. */
    bool no_laws, in_laws;
    /* Law results can be cached only in blocks whose serial is below this value (see
       dol_watch_blocks). */
    uint64_t looked_at;
    /* If an incrementally computed aggregate traps, this reruns it as a plain loop. See Instead. */
    const struct Instead *instead;
    uint64_t undo_floor; /* a rollback must restore the blocks below this serial */
    /* the old states saved for the running methods, innermost method first */
    struct OldState *old_states;
    /* holds the cached law results of tree nodes that live in regions (parts.c) */
    dol_Heap cache;
    uint64_t generation; /* incremented whenever `cache` is emptied */
    uint64_t versions;   /* the latest version number of a tree (lawful.c) */
    /* if set, the running law check must not cache results in nodes that may change */
    bool no_caching;
    Finds finds;
    size_t copied; /* bytes of stored state that the running call copied */
    Buffer log;
    size_t last_change; /* offset of the latest record in log, or SIZE_MAX */
    size_t last_edit;   /* offset of the latest ItemsChange in log, or SIZE_MAX */
    bool may_shorten;   /* set if the log may have records that dol_shorten_log can remove */
    Buffer differences; /* store.c: the changed items of each edited leaf */
    Buffer places, pairs, counted, shared;  /* scratch buffers of dol_store */
    Buffer effects;                         /* contains Effects */
    const char *effects_next, *effects_end; /* allocation position after the last queued effect */
    Buffer parts, marks, slots, todo;       /* scratch buffers of dol_reuse */
    /* On WebAssembly, after an effect has failed: the offset in `effects` of the first unsent
       effect. Otherwise SIZE_MAX. */
    size_t unsent;
    bool failing; /* an error is being recorded */
    /* `error` is the latest error. On WebAssembly, `first` is the error of the first effect that
       failed. */
    dol_Error error, first;
} dol_Inner;

/* The header of a string, or of the captures of a function, in the memory of a system. */
typedef struct Blob {
    union {
        struct Blob *next; /* next blob in the system's list of fresh or dead blobs */
        uint64_t refs;     /* stored: reference count */
    };
    uint64_t bytes; /* size of the whole block */
} Blob;

/* Records that a law holds for every value of its parameter. `offset` says for which system: 0
   means the whole stored state, and any other value is the byte offset of a nested system in that
   state. */
typedef struct Known {
    struct Known *next;
    const dol_Law *law;
    size_t offset;
} Known;

/* A field that may refer to other memory: either a reference (string, list, set, map or function),
   or an enumeration whose payload may contain references. */
typedef struct Place {
    const dol_Type *type;
    uint32_t offset;
    /* 0 if the field is a reference, and 1 if it is an enumeration. An Option is flattened: the
       next n Places in the array describe its payload, and its `inner` is 1 + n. */
    uint32_t inner;
} Place;
/* Writes to `places` the Places of a value of type `type` that is located at `offset`. Returns the
   number of Places. If `places` is NULL, only counts them. */
uint32_t dol_find_places(const dol_Type *type, size_t offset, Place *places);

/* A system: a state and the memory that stores it. The host may pass the result of one call to the
   next call. A call's temporary values, and the values that it removed from the state, therefore
   stay valid during the next call. They are freed when the call after that starts. */
struct dol_System {
    dol_Heap heap; /* the memory of the stored state */
    const dol_Type *type;
    /* The top-level struct of the committed state. During a call, the call modifies that struct
       (see `working`) and this field points to a backup copy. */
    void *state;
    /* The fields of the top-level state struct that may contain references, terminated by the
       sentinel {NULL, 0, 1}. */
    Place *places;
    void *working;          /* During a call, the original state struct, which the call modifies. */
    const dol_Inner *inner; /* the context that is currently running a call on this system */
    Results results;
    Head *fresh; /* blocks allocated by the running call */
    /* Lists of unreferenced blocks. `dead` has those left by the latest call, and `dead_before`
       those left by earlier calls. */
    Head *dead, *dead_before;
    Blob *fresh_blobs, *dead_blobs, *dead_blobs_before;
    /* `known` lists the laws that hold for the stored state. `known_before` is that list as it was
       before the running call. */
    Known *known, *known_before;
    bool doubtful;  /* nested systems may have changed without a check of their laws */
    size_t deaths;  /* blocks that have become unreferenced since the latest call began */
    uint64_t calls; /* call counter, incremented at the start and end of each call */
    /* The value of `calls` at the last time that a value outside the state was given a reference to
       stored blocks. See dol_has_lent. */
    uint64_t lent;
    uint64_t epoch;    /* incremented at each savepoint, after which edits must be logged again */
    uint64_t versions; /* the latest version number of a tree (lawful.c) */
};
static inline dol_System *dol_running(const dol_Context *ctx)
{
    return ctx->inner->system;
}

/* The flag that is set once the call has handled a value with a `@personal` field. Any value may be
   derived from that field, so a trap then shows none. */
enum { DOL_FLAG_PERSONAL = 2 };
static inline void dol_note_personal(const dol_Context *ctx, const dol_Type *type)
{
    if (type->flags & DOL_HAS_PERSONAL)
        ctx->inner->flags[DOL_FLAG_PERSONAL] = 1;
}

/* ---- changes in place (edit.c); dol_tree.h has the rest ---- */

/* Whether a value created by the running or the previous call may share tree nodes with the state.
 * If so, nodes must not be edited in place. `calls` advances by 2 per call, so a window of 4 covers
 * both calls. */
static inline bool dol_has_lent(const dol_System *system)
{
    return system->lent + 4 > system->calls;
}
void dol_undo_edit(dol_Inner *inner, const ItemsChange *record);
/* Removes the undo records that were needed only to roll back the outermost atomic function. Must
   be called when that function returns. `from` is the length that the log had when the function
   started. */
void dol_shorten_log(dol_Inner *inner, size_t from);
/* Whether dol_reuse may relocate the values that the call has allocated. Returns false if the undo
   log contains raw bytes without type information, because any pointers in those bytes could not be
   updated. */
bool dol_may_move(const dol_Inner *inner);
/* Switches the trees of system->state between their old and new contents. With `before` true, it
 * temporarily undoes the running call's edits; with `before` false, it reapplies them. The state
 * must not be modified in between. */
void dol_show_before(const dol_System *system, bool before);

/* ---- laws (law.c); dol_law.h has the rest ---- */

/* Removes the entries of system->known that were added after `until`. */
void dol_forget_known(dol_System *system, const Known *until);

/* A fallback for when an incrementally computed aggregate, such as a sum, traps. The incremental
   computation may visit the slices of a list out of order, and so hit a different trap than the
   program's loop would. `run` therefore repeats the whole loop in program order, so that the
   expected trap is reported. */
typedef struct Instead {
    const struct Instead *outer;
    void (*run)(dol_Context *ctx, const void *data);
    const void *data;
} Instead;
/* Runs the pending Instead fallback, if any. Every trap must call this first. */
void dol_instead(dol_Context *ctx);

/* ---- storing the state after a call (store.c) ---- */

/* Commits `state`. Makes all memory that `state` references part of the stored state, and releases
   the memory that only the previous state, system->state, references. The caller must then replace
   system->state with `state`. Traps if allocation fails. `first` is the lowest serial of the blocks
   that the call allocated in this system's memory. */
void dol_store(dol_Context *ctx, dol_System *system, void *state, uint64_t first);
/* After a trap, frees the blocks that the call has allocated in the memory of the system. */
void dol_forget(dol_Context *ctx, dol_System *system);
/* Frees some of the blocks that became unreferenced before the last call. To keep pauses short, it
   frees at most 64 + 2n blocks, where n is the number of blocks that the last call left
   unreferenced. */
void dol_reclaim(dol_Context *ctx, dol_System *system);

void *dol_take(const dol_Allocator *m, size_t size); /* NULL if there is no memory */
/* Frees every chunk of region `r` that was allocated after the chunk `stop`. If `stop` is NULL,
 * frees all chunks. */
void dol_region_cut(const dol_Allocator *m, dol_Region *r, const dol_Chunk *stop);
static inline void dol_region_free(const dol_Allocator *m, dol_Region *r)
{
    if (r->chunks)
        dol_region_cut(m, r, NULL);
}
/* Frees everything in the region, but keeps its first chunk for reuse. */
static inline void dol_region_empty(const dol_Allocator *m, dol_Region *r)
{
    if (!r->chunks)
        return;
    while (r->chunks->older)
        dol_region_cut(m, r, r->chunks->older);
    r->chunks->next = (char *)(r->chunks + 1);
}
/* Updates ctx->next and ctx->end after the current region has changed. */
static inline void dol_region_show(dol_Context *ctx)
{
    const dol_Chunk *c = ctx->inner->region->chunks;
    ctx->used = ctx->inner->region->used;
    ctx->next = c ? c->next : NULL;
    ctx->end = c ? (char *)(uintptr_t)c + c->size : NULL;
}
/* Writes ctx->next back to the current region, so that allocation can resume there later. */
static inline void dol_region_hide(dol_Context *ctx)
{
    dol_Region *r = ctx->inner->region;
    if (r->chunks)
        r->chunks->next = ctx->next;
}
/* Makes `r` the region in which memory is allocated from now on. */
static inline void dol_region_enter(dol_Context *ctx, dol_Region *r)
{
    dol_region_hide(ctx);
    ctx->inner->region = r;
    dol_region_show(ctx);
}
void dol_buffer_grow(dol_Context *ctx, Buffer *b, size_t more);
void dol_buffer_free(const dol_Allocator *m, Buffer *b); /* leaves it empty */
/* Appends bytes, or leaves room for them if `bytes` is NULL. Returns their address in the buffer.
   Traps when there is no memory. */
static inline void *dol_buffer_add(dol_Context *ctx, Buffer *b, const void *bytes, size_t size)
{
    if (b->cap - b->len < size)
        dol_buffer_grow(ctx, b, size);
    void *place = b->data + b->len;
    if (bytes)
        memcpy(place, bytes, size);
    b->len += size;
    return place;
}
/* Records a change for dol_undo, if changes are being recorded. */
void dol_log(dol_Context *ctx, ChangeKind kind, void *at, size_t size, size_t tail);
void dol_undo(dol_Context *ctx, size_t to);
/* Forces inlining on WebAssembly, for functions that take a callback. Once the function is inlined,
   the callback is called directly and needs no entry in the function table. This reduces code size,
   because the linker cannot remove unused functions that are in the table. */
#if defined __wasm__
#define DOL_FLAT __attribute__((always_inline))
#define DOL_OPTIONAL DOL_APART /* not inlined, so that compiler/emit/wasm/trim.c can remove it */
#else
#define DOL_FLAT
#define DOL_OPTIONAL
#endif
/* Like dol_call, but does not clear the previous error before the call. */
bool dol_protect(dol_Context *ctx, dol_System *system, void (*body)(dol_Context *, void *),
                 void *data);
/* On WebAssembly, delivers the remaining effects after one has failed. */
void dol_send_rest(dol_Context *ctx);
const char *dol_trap_description(dol_TrapKind kind); /* "division by zero" */
/* Ends the call after a trap. ctx->inner->error must be set. */
DOL_NORETURN void dol_unwind(dol_Context *ctx);
DOL_NORETURN void dol_trap_uint3(dol_Context *ctx, dol_TrapKind kind, const char *at, uint64_t a,
                                 uint64_t b, uint64_t c);
DOL_NORETURN void dol_trap_law(dol_Context *ctx, const dol_Law *law, const void *const *args);
/* Validates a value from the host. Traps if the value violates a constraint, or if a system inside
   it violates a law. */
void dol_check_input(dol_Context *ctx, const dol_Type *type, const void *value);
/* Calls dol_check_input for each argument, except the state of the running system. */
void dol_check_args(dol_Context *ctx, const dol_Function *f, void *const *args);
DOL_NORETURN void dol_trap_violations(dol_Context *ctx, dol_TrapKind kind, const char *at,
                                      const dol_List_Violation *found);
/* Like dol_violations, but lists no values or map keys if `personal` is set. */
dol_List_Violation dol_find_violations(dol_Context *ctx, const dol_Type *type, const void *value,
                                       bool personal);
/* Traps because an argument from outside violates its constraints. */
DOL_NORETURN void dol_trap_input(dol_Context *ctx, const dol_Type *type, const void *value);
/* A program whose functions are called by name. A function that returns the state of a system
   creates a system, on which subsequent methods are called. */
typedef struct dol_Program {
    dol_Context *ctx;
    const dol_Module *const *modules;
    uint32_t count;
    dol_System *system; /* the system that the most recent constructor call created */
} dol_Program;
typedef enum dol_Called {
    CALLED_WELL,          /* the call succeeded; *out is the result as JSON */
    CALLED_IN_VAIN,       /* the call trapped; *out is the error as JSON */
    CALLED_NOTHING,       /* there is no such function */
    CALLED_WITHOUT_SYSTEM /* the function is a method, but no system has been created yet */
} dol_Called;
dol_Called dol_program_call(dol_Program *p, const char *name, dol_String args, dol_String *out);

static inline void dol_list_store(void *list, dol_List l)
{
    /* Copy the members one by one. They were just written individually, and the CPU would stall on
     * a single wide load of the whole struct. */
    memcpy((char *)list + offsetof(dol_List, data), &l.data, sizeof l.data);
    memcpy((char *)list + offsetof(dol_List, len), &l.len, sizeof l.len);
    memcpy((char *)list + offsetof(dol_List, cap), &l.cap, sizeof l.cap);
}
/* The address of an item. It is computed with integers, because the data of an empty list may be
   NULL, and C does not allow adding an offset to a null pointer. */
static inline char *dol_at(const void *data, uint64_t index, size_t size)
{
    return (char *)((uintptr_t)data + (size_t)index * size);
}
static inline uint64_t dol_word_at(const char *bytes)
{
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return word;
}
static inline uint32_t dol_half_word_at(const char *bytes)
{
    uint32_t half;
    memcpy(&half, bytes, sizeof half);
    return half;
}
/* Whether the bytes are equal. Faster than memcmp for a few words. */
static inline bool dol_same_bytes(const char *a, const char *b, size_t size)
{
    if (size < 4)
        return size == 0 ||
               (a[0] == b[0] && a[size / 2] == b[size / 2] && a[size - 1] == b[size - 1]);
    if (size < 8)
        return dol_half_word_at(a) == dol_half_word_at(b) &&
               dol_half_word_at(a + size - 4) == dol_half_word_at(b + size - 4);
    for (size_t i = 0; i < size - 8; i += 8)
        if (dol_word_at(a + i) != dol_word_at(b + i))
            return false;
    return dol_word_at(a + size - 8) == dol_word_at(b + size - 8);
}
/* Like memcpy, but faster for short strings. `size` must be at least 1. */
static inline char *dol_copy_bytes(char *to, const char *from, size_t size)
{
    if (size > 16) {
        memcpy(to, from, size);
    } else if (size >= 8) {
        memcpy(to, from, 8);
        memcpy(to + size - 8, from + size - 8, 8);
    } else if (size >= 4) {
        memcpy(to, from, 4);
        memcpy(to + size - 4, from + size - 4, 4);
    } else {
        to[0] = from[0];
        to[size / 2] = from[size / 2];
        to[size - 1] = from[size - 1];
    }
    return to;
}
/* The address of a byte of a string. The data of an empty string may be NULL, and C does not allow
   adding an offset to a null pointer. */
static inline const char *dol_bytes_at(const char *data, size_t index)
{
    return index ? data + index : data;
}
/* Allocates a block for `cap` elements in the current region. The current ctx->serial is stored in
   front of the elements. */
void *dol_block(dol_Context *ctx, uint64_t cap, size_t size);
/* Returns the items of a list as one array. For a tree, this is a copy in the memory of the
   call. */
const void *dol_flat(dol_Context *ctx, dol_List list, size_t size);
/* Returns item `index` of a list that is read in ascending order. `run` caches the current
   contiguous range of items and must initially be {0}. */
static inline char *dol_walk(dol_Run *run, dol_List list, uint64_t index, size_t size)
{
    if (index >= run->end)
        *run = dol_run(list, index, size);
    return dol_at(run->items, index - run->from, size);
}
/* Returns the cached key lookups of the map or set whose data pointer is `data`, or NULL. */
static inline FindList *dol_finds_of(const dol_Context *ctx, const void *data)
{
    Finds *f = &ctx->inner->finds;
    for (FindList *list = f->of; list != f->end; list++)
        if (list->data == data)
            return list;
    return NULL;
}
/* Invalidates the cached lookups of a list after its items were added, removed or replaced. */
static inline void dol_forget_finds(const dol_Context *ctx, const void *data)
{
    FindList *known = dol_finds_of(ctx, data);
    if (known)
        known->data = NULL;
}
static inline void dol_forget_all_finds(dol_Inner *inner)
{
    inner->finds.end = inner->finds.next = inner->finds.of;
    inner->finds.changed.root = NULL;
}
/* Keeps the cached key lookups of a tree valid after its root has moved from the data pointer
 * `from` to `to`. The items must still have the same indexes. */
void dol_move_finds(dol_Context *ctx, const void *from, const void *to);
/* Turns a shallow copy of an item into a deep copy (see dol_copy). `type` is the type of the
   collection, not of the item. */
void dol_own_item(dol_Context *ctx, const dol_Type *type, void *item);
/* The distance in bytes from one item to the next. */
static inline size_t dol_step(const dol_Type *type)
{
    return type->kind == DOL_KIND_MAP ? type->entry : type->elem->size;
}
/* Whether the items of `t`, a list, set or map type, contain pointers (DOL_POINTS). For a map, both
 * keys and values count. */
static inline bool dol_items_point(const dol_Type *t)
{
    return (t->elem->flags | (t->kind == DOL_KIND_MAP ? t->key->flags : 0)) & DOL_POINTS;
}
/* How a collection's items are looked up: by key (maps and sets) or by index (lists). Trees are
   laid out differently for the two cases. */
typedef enum Access { BY_KEY, BY_INDEX } Access;
/* Makes room for a new item at `index` and returns its address. */
void *dol_list_open(dol_Context *ctx, Access access, void *list, uint64_t index, size_t size);
/* Sorts a list by key and removes duplicates. Each element has `step` bytes and starts with its
   key. Of several elements with equal keys, the first is retained. Returns the original index of
   the earliest removed element, or UINT32_MAX if there were no duplicates. */
uint32_t dol_list_order(dol_Context *ctx, const dol_Type *key, size_t step, void *list);
/* Removes the element at `index` and copies its bytes to `item`. */
void dol_list_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size);

enum { DOL_NESTING = 500 }; /* the maximum nesting depth of external data */

/* A string builder that allocates in the memory of the call. */
typedef struct Text {
    dol_Context *ctx;
    char *data;
    size_t len, cap;
} Text;
char *dol_text_grow(Text *t, size_t n);
/* Reserves n > 0 bytes at the end of the string and returns their address. The caller commits them
   by increasing `len`. */
static inline char *dol_text_room(Text *t, size_t n)
{
    return DOL_LIKELY(t->cap - t->len >= n) ? t->data + t->len : dol_text_grow(t, n);
}
void dol_text_add(Text *t, const char *s, size_t n);
void dol_text_str(Text *t, const char *s);
void dol_text_u64(Text *t, uint64_t v);
void dol_text_i64(Text *t, int64_t v);
void dol_text_f64(Text *t, double v);
void dol_text_f32(Text *t, float v);
void dol_text_char(Text *t, dol_Char c);
void dol_text_json_string(Text *t, dol_String s);
void dol_text_json(Text *t, const dol_Type *type, const void *value);
static inline dol_String dol_text_end(const Text *t)
{
    dol_String s = {t->data, t->len};
    return s;
}
/* Decodes the first character of s[0, n) and returns its length, or 0 if it is not valid UTF-8. */
size_t dol_utf8_decode(const char *s, size_t n, dol_Char *c);
size_t dol_utf8_encode(dol_Char c, char out[4]);
/* Reads decimal digits with an optional sign. Returns false if they are not a number of this
   type. */
bool dol_read_int(const dol_Type *type, const char *s, size_t n, void *out);
/* Reads decimal digits. Returns false if there is anything else, or if the number does not fit. */
bool dol_read_digits(const char *s, size_t n, uint64_t *out);
/* Reads arguments from a JSON array with one value for each parameter, or from an object with the
   names of the parameters. Stores the addresses of the values in `args`. */
void dol_json_read_args(dol_Context *ctx, const dol_Param *params, uint32_t count, dol_String text,
                        void **args);

static inline bool dol_is_record(const dol_Type *t)
{
    return t->kind == DOL_KIND_RECORD || t->kind == DOL_KIND_TUPLE || t->kind == DOL_KIND_NAMED;
}

/* Whether the type is a record with a single field, such as a name or an amount. That field is at
   offset 0. */
static inline bool dol_is_wrapper(const dol_Type *t)
{
    return dol_is_record(t) && t->count == 1;
}
/* Strips single-field wrapper records and returns the innermost type. Returns any other type
   unchanged. */
static inline const dol_Type *dol_unwrap(const dol_Type *t)
{
    while (dol_is_wrapper(t))
        t = t->fields->type;
    return t;
}
static inline bool dol_has_items(const dol_Type *t)
{
    return t->kind >= DOL_KIND_LIST && t->kind <= DOL_KIND_MAP;
}

/* The index of the current case. For Option, None is 0 and Some is 1; for Result, Ok is 0 and Err
   is 1. */
static inline uint32_t dol_tag_of(const dol_Type *type, const void *value)
{
    uint32_t tag;
    if (type->kind == DOL_KIND_OPTION || type->kind == DOL_KIND_RESULT)
        return *(const bool *)value == (type->kind == DOL_KIND_OPTION);
    memcpy(&tag, value, sizeof tag);
    return tag;
}
static inline void dol_set_tag(const dol_Type *type, void *value, uint32_t tag)
{
    if (type->kind == DOL_KIND_OPTION || type->kind == DOL_KIND_RESULT)
        *(bool *)value = (tag != 0) == (type->kind == DOL_KIND_OPTION);
    else
        memcpy(value, &tag, sizeof tag);
}
/* The type of the payload of an Option or Result with this tag, or NULL for None. */
static inline const dol_Type *dol_payload_of(const dol_Type *type, uint32_t tag)
{
    if (type->kind == DOL_KIND_OPTION)
        return tag ? type->elem : NULL;
    return tag ? type->key : type->elem;
}

/* The components ("parts") of a value, described as a table of fields whatever the value's type.
   Code that traverses values loops over this table, and needs to recurse only for fields that are
   themselves composite. */
typedef struct dol_Parts {
    uint32_t count;
    /* storage for the parts of types that have no field table; only `type` and `offset` are set */
    dol_Field made[2];
} dol_Parts;

static inline void dol_make_part(dol_Parts *parts, uint32_t i, const dol_Type *type, size_t offset)
{
    parts->made[i].type = type;
    parts->made[i].offset = (uint32_t)offset;
}
/* Returns a one-element field table that describes the whole value as a single part. */
static inline const dol_Field *dol_whole(const dol_Type *type, dol_Parts *parts)
{
    parts->count = 1;
    dol_make_part(parts, 0, type, 0);
    return parts->made;
}
/* Returns the parts of an item of a list, set or map of this type. */
static inline const dol_Field *dol_item_parts(const dol_Type *type, dol_Parts *parts)
{
    if (type->kind != DOL_KIND_MAP)
        return dol_whole(type->elem, parts);
    parts->count = 2;
    dol_make_part(parts, 0, type->key, 0);
    dol_make_part(parts, 1, type->elem, type->offset);
    return parts->made;
}
/* Returns the fields of a record, or the payload of the current case of an enumeration. Other types
   have no parts, and the result may be NULL then. */
static inline const dol_Field *dol_parts(const dol_Type *type, const void *value, dol_Parts *parts)
{
    if (dol_is_record(type)) {
        parts->count = type->count;
        return type->fields;
    }
    if (type->kind == DOL_KIND_VARIANT) {
        const dol_Case *c = &type->cases[dol_half_word_at(value)];
        parts->count = c->count;
        return c->fields;
    }
    bool two = type->kind == DOL_KIND_OPTION || type->kind == DOL_KIND_RESULT;
    const dol_Type *held = two ? dol_payload_of(type, dol_tag_of(type, value)) : NULL;
    parts->count = held != NULL;
    dol_make_part(parts, 0, held, type->offset);
    return parts->made;
}

static inline bool dol_holds(dol_Context *ctx, const dol_Constraint *c, const void *value)
{
    for (uint32_t i = 0; i < c->count; i++)
        if (!c->conjuncts[i].holds(ctx, value))
            return false;
    return c->count || c->holds(ctx, value);
}
/* Whether a value satisfies the constraints declared on its own type. Does not check the value's
   components, which must already be valid. */
static inline bool dol_meets(dol_Context *ctx, const dol_Type *type, const void *value)
{
    for (uint32_t i = 0; i < type->constraint_count; i++)
        if (!dol_holds(ctx, &type->constraints[i], value))
            return false;
    return true;
}

#endif
