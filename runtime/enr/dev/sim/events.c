/* The simulator's event queue, ordered by time, and a fast hash function. */
#include "enr/dev/sim/inner.h"

#include <stdlib.h>

enum {
    SLOT_BITS = 24,
    NEAR_HORIZON_US = 50 * SIM_MS,
    USUAL = 384 /* large enough for nearly all frames */
};
#define SLOTS ((size_t)1 << SLOT_BITS)

/* A small reference to an event. The heaps store tickets instead of whole events, so that heap
   operations move fewer bytes. */
typedef struct sim_Ticket {
    sim_Time at;
    uint64_t number; /* sequence number in the high bits, slot index in the low bits */
} sim_Ticket;

/* Whether ticket `a` is due before `b`. It avoids branches, which the CPU could not predict
 * here. */
static inline bool before(sim_Ticket a, sim_Ticket b)
{
    return a.at - (a.number < b.number) < b.at;
}

/* Inserts `ticket` into the heap by sifting it up from the vacant position `i`. */
static inline void rise(sim_Ticket *heap, size_t i, sim_Ticket ticket)
{
    for (; i && before(ticket, heap[(i - 1) / 2]); i = (i - 1) / 2)
        heap[i] = heap[(i - 1) / 2];
    heap[i] = ticket;
}

static void remove_first(sim_Heap *from)
{
    sim_Ticket *heap = from->tickets;
    size_t len = --from->len, i = 0;
    /* Removing the root leaves a hole, which the last ticket must fill. That ticket usually belongs
       near the bottom, so move the hole down to a leaf and then sift the ticket up from there. */
    for (size_t child; (child = 2 * i + 1) < len; i = child) {
        /* reading heap[len] is safe: it still holds the last ticket */
        child += before(heap[child + 1], heap[child]);
        heap[i] = heap[child];
    }
    rise(heap, i, heap[len]);
}

/* Returns the heap that contains the earliest ticket. The result is an empty heap only if both
 * heaps are empty. */
static sim_Heap *earlier_heap(sim_Events *events)
{
    sim_Heap *soon = &events->soon, *later = &events->later;
    return !later->len || (soon->len && before(*soon->tickets, *later->tickets)) ? soon : later;
}

/* Returns the number of queued events. This is also the index in `unused` of the next free slot
   number. */
static size_t count_events(const sim_Events *events)
{
    return events->soon.len + events->later.len;
}

static void grow(sim_Events *events)
{
    size_t cap = events->cap ? events->cap * 2 : 64;
    if (cap > SLOTS) {
        fputs("enr: too many frames are on their way\n", stderr);
        exit(2);
    }
    events->soon.tickets = sim_resize(events->soon.tickets, cap * sizeof(sim_Ticket));
    events->later.tickets = sim_resize(events->later.tickets, cap * sizeof(sim_Ticket));
    events->slots = sim_resize(events->slots, cap * sizeof *events->slots);
    events->unused = sim_resize(events->unused, cap * sizeof *events->unused);
    for (; events->cap < cap; events->cap++)
        events->unused[events->cap] = (uint32_t)events->cap;
}

sim_Event *sim_add(sim_Events *events, sim_Time at, sim_Kind kind, uint32_t node)
{
    if (count_events(events) == events->cap)
        grow(events);
    uint32_t slot = events->unused[count_events(events)];
    sim_Heap *heap = at < events->latest + NEAR_HORIZON_US ? &events->soon : &events->later;
    /* Store the time plus 1, so that `before` can subtract from it without underflow. */
    rise(heap->tickets, heap->len++,
         (sim_Ticket){at + (at != SIM_NEVER), events->added++ << SLOT_BITS | slot});
    events->slots[slot] = (sim_Event){.at = at, .kind = kind, .node = node};
    return &events->slots[slot];
}

void sim_postpone(sim_Events *events, const sim_Event *event, sim_Time at)
{
    sim_Event *again = sim_add(events, at, event->kind, event->node);
    *again = *event;
    again->at = at;
}

bool sim_take(sim_Events *events, sim_Time until, sim_Event *event)
{
    sim_Heap *heap = earlier_heap(events);
    if (!heap->len || heap->tickets->at - 1 > until)
        return false;
    uint32_t slot = heap->tickets->number % SLOTS;
    *event = events->slots[slot];
    events->latest = event->at;
    remove_first(heap);
    events->unused[count_events(events)] = slot;
    return true;
}

unsigned char *sim_keep_bytes(sim_Events *events, dol_String bytes)
{
    void *block = events->spare;
    if (block && bytes.len <= USUAL)
        memcpy(&events->spare, block, sizeof events->spare);
    else
        block = sim_resize(NULL, bytes.len > USUAL ? bytes.len : USUAL);
    return memcpy(block, bytes.data, bytes.len);
}

void sim_drop_bytes(sim_Events *events, const sim_Event *event)
{
    if (event->len > USUAL) {
        free(event->data);
    } else if (event->data) {
        memcpy(event->data, &events->spare, sizeof events->spare);
        events->spare = event->data;
    }
}

void sim_events_free(sim_Events *events)
{
    for (sim_Event event; sim_take(events, SIM_NEVER, &event);)
        free(event.data);
    while (events->spare) {
        void *block = events->spare;
        memcpy(&events->spare, block, sizeof events->spare);
        free(block);
    }
    free(events->soon.tickets);
    free(events->later.tickets);
    free(events->unused);
    free(events->slots);
}

/* ---- hashes ---- */

uint64_t sim_digest(const void *bytes, size_t len)
{
    sim_Random mixer = {len};
    const char *at = bytes;
    uint64_t word;
    if (!len)
        return 0;
    for (; len > sizeof word; len -= sizeof word, at += sizeof word) {
        memcpy(&word, at, sizeof word);
        mixer.state = (mixer.state << 29 | mixer.state >> 35) * UINT64_C(0x9e3779b97f4a7c15) ^ word;
    }
    word = 0;
    memcpy(&word, at, len);
    mixer.state = sim_draw(&mixer) ^ word;
    return sim_draw(&mixer) | 1;
}
