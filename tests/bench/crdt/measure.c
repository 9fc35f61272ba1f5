/* Measures the replica in store.dol; automerge.mjs does the same steps. Prints the nanoseconds to
   decode and merge one delta, those to decode and merge a whole state, and the bytes of the delta
   and of the state. usage: measure map|set|counter UPDATES */
#include "store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { DELTAS = 5, REPETITIONS = 9 };

typedef struct Message {
    store_Data data;
    dol_String bytes; /* allocated with malloc */
} Message;

static void require(dol_Context *ctx, bool holds)
{
    if (holds)
        return;
    fprintf(stderr, "a call failed or had a wrong result: %s\n", dol_error_json(ctx).data);
    exit(1);
}

static double cpu_ns(void)
{
    struct timespec t;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
    return (double)t.tv_sec * 1e9 + (double)t.tv_nsec;
}

static void encode(dol_Context *ctx, void *user)
{
    Message *m = user;
    dol_String packed = dol_pack(ctx, &store_Data_type, &m->data);
    m->bytes = packed;
    m->bytes.data = memcpy(malloc(packed.len), packed.data, packed.len);
}

static void receive(dol_Context *ctx, void *user)
{
    Message *m = user;
    dol_unpack(ctx, &store_Data_type, m->bytes, &m->data);
    store_Store_merge(ctx, dol_state(ctx), &m->data);
}

static void update(dol_Context *ctx, dol_System *s, store_Kind kind, uint64_t i, Message *m)
{
    const dol_String replica = {"0123456789abcdef", 16};
    require(ctx, store_Store_update_call(ctx, s, kind, i, replica, &m->data));
}

/* Returns the time that a copy of `base` takes to merge the messages. */
static double time_merges(dol_Context *ctx, const store_Store *base, Message *messages, int n,
                          uint64_t expected)
{
    double best = 1e300;
    for (int r = 0; r < REPETITIONS; r++) {
        dol_System *s = dol_system_new(ctx, &store_Store_type, base);
        uint64_t size;
        double start = cpu_ns();
        for (int i = 0; i < n; i++)
            require(ctx, dol_call(ctx, s, receive, &messages[i]));
        double time = cpu_ns() - start;
        best = time < best ? time : best;
        require(ctx, store_Store_size_call(ctx, s, &size) && size == expected);
        dol_system_free(s);
    }
    return best;
}

int main(int argc, char **argv)
{
    if (argc != 3)
        return 2;
    store_Kind kind = strcmp(argv[1], "map") == 0   ? store_Kind_Maps
                      : strcmp(argv[1], "set") == 0 ? store_Kind_Sets
                                                    : store_Kind_Counters;
    const uint64_t count = strtoull(argv[2], NULL, 10) - DELTAS;
    const store_Store empty = {0};
    Message deltas[DELTAS], whole;
    dol_Context *ctx = dol_context_new(NULL);
    dol_System *author = dol_system_new(ctx, &store_Store_type, &empty);
    for (uint64_t i = 0; i < count; i++)
        update(ctx, author, kind, i, &whole);
    dol_System *base = dol_system_new(ctx, &store_Store_type, dol_system_state(author));
    for (uint64_t i = 0; i < DELTAS; i++) {
        update(ctx, author, kind, count + i, &deltas[i]);
        require(ctx, dol_call(ctx, NULL, encode, &deltas[i]));
    }
    whole.data = ((const store_Store *)dol_system_state(author))->data;
    require(ctx, dol_call(ctx, NULL, encode, &whole));
    const store_Store *before = dol_system_state(base);
    printf("%.0f %.0f %zu %zu\n", time_merges(ctx, before, deltas, DELTAS, count + DELTAS) / DELTAS,
           time_merges(ctx, before, &whole, 1, count + DELTAS), (size_t)deltas[0].bytes.len,
           (size_t)whole.bytes.len);
    return 0;
}
