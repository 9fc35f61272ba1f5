/* The queue of future events, ordered by time, and random numbers. */
#include "sim/inner.h"

#include <assert.h>
#include <stdlib.h>

enum {
    SLOT_BITS = 24,
    USUAL = 384 /* bytes of nearly all frames */
};
#define SLOTS ((size_t)1 << SLOT_BITS)

/* Stands for an event in the heap, so that less has to be moved. */
typedef struct sim_Ticket {
    sim_Time at;
    uint64_t number; /* how many events were added before it, followed by the bits of its slot */
} sim_Ticket;

/* It has no jumps, because the processor could not predict them. */
static inline bool before(sim_Ticket a, sim_Ticket b)
{
    return a.at - (a.number < b.number) < b.at;
}

static void grow(sim_Events *events)
{
    size_t cap = events->cap ? events->cap * 2 : 64;
    if (cap > SLOTS) {
        fputs("enr: too many frames are on their way\n", stderr);
        exit(2);
    }
    events->heap = sim_resize(events->heap, cap * sizeof *events->heap);
    events->slots = sim_resize(events->slots, cap * sizeof *events->slots);
    for (; events->cap < cap; events->cap++)
        events->heap[events->cap].number = events->cap;
}

void sim_add(sim_Events *events, sim_Event event)
{
    if (events->len == events->cap)
        grow(events);
    sim_Ticket *heap = events->heap;
    size_t i = events->len++, slot = heap[i].number % SLOTS;
    /* Times begin with 1 in the heap, so that `before` can subtract. */
    sim_Ticket ticket = {event.at + (event.at != SIM_NEVER), events->added++ << SLOT_BITS | slot};
    events->slots[slot] = event;
    for (; i && before(ticket, heap[(i - 1) / 2]); i = (i - 1) / 2)
        heap[i] = heap[(i - 1) / 2];
    heap[i] = ticket;
}

bool sim_take(sim_Events *events, sim_Time until, sim_Event *event)
{
    sim_Ticket *heap = events->heap;
    if (!events->len || heap->at - 1 > until)
        return false;
    size_t len = --events->len, i = 0;
    sim_Ticket first = heap[0], last = heap[len];
    *event = events->slots[first.number % SLOTS];
    /* The last ticket belongs near the bottom, so the gap moves all the way down first. */
    for (size_t child; (child = 2 * i + 1) < len; i = child) {
        child += (child + 1 < len) & before(heap[child + 1], heap[child]);
        heap[i] = heap[child];
    }
    for (; i && before(last, heap[(i - 1) / 2]); i = (i - 1) / 2)
        heap[i] = heap[(i - 1) / 2];
    heap[i] = last;
    heap[len] = first;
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
    for (size_t i = 0; i < events->len; i++)
        free(events->slots[events->heap[i].number % SLOTS].data);
    while (events->spare) {
        void *block = events->spare;
        memcpy(&events->spare, block, sizeof events->spare);
        free(block);
    }
    free(events->heap);
    free(events->slots);
}

/* ---- random numbers ---- */

uint64_t sim_draw(sim_Random *random)
{
    uint64_t z = (random->state += UINT64_C(0x9e3779b97f4a7c15));
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return z ^ (z >> 31);
}

uint64_t sim_below(sim_Random *random, uint64_t n)
{
    assert(n > 0);
    uint64_t drawn = sim_draw(random);
    while (drawn < n && drawn < (UINT64_MAX - n + 1) % n) /* makes the range a multiple of n */
        drawn = sim_draw(random);
    return drawn % n;
}
