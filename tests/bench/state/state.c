/* Measures calls that change little of a large state, in generated C and in C written by hand.

   state rows                        the names of the rows
   state ROW SIZE SECONDS            prints the fields of Figures, below
   state ROW SIZE dol|hand N         makes N calls, for callgrind, which leaves out the rest */
#define _POSIX_C_SOURCE 199309L
#include "bench/state.h"
#include "books.h"
#include "hand.h"
#include "turns.h"

#include <stdio.h>
#include <stdlib.h>

#if defined __has_include
#if __has_include(<valgrind/callgrind.h>)
#include <valgrind/callgrind.h>
#endif
#endif
#ifndef CALLGRIND_TOGGLE_COLLECT
#define CALLGRIND_TOGGLE_COLLECT (void)0
#endif

enum { ACCOUNTS = 1000, LAG = 16 };

typedef enum Keys {
    AN_INDEX,
    A_KEY,     /* the key of an element that has always been there */
    A_NEW_KEY, /* a new key, or the one that was new LAG calls ago */
    A_NEW_TEXT,
    TWO_INDEXES,
} Keys;

typedef struct Row {
    const char *name;
    const char *maker, *methods[2]; /* functions of state.dol; two methods alternate */
    Keys keys;
    const ByHand *by_hand;
    enum { OTHER, PAY, TRANSFER } payment; /* for rows that use a ledger instead */
} Row;

static const Row rows[] = {
    {"ledger: reserve, consume", .payment = PAY},
    {"ledger: transfer", .payment = TRANSFER},
    {"list[i].n += 1", "Elements.of", {"Elements.count"}, AN_INDEX, &hand_elements},
    {"law: sum of a map", "Sums.of", {"Sums.count"}, A_KEY, &hand_sums},
    {"law: old(items.len())", "Lengths.of", {"Lengths.set"}, AN_INDEX, &hand_lengths},
    {"law for every member", "Members.of", {"Members.count"}, A_KEY, &hand_members},
    {"map: insert, remove", "Numbers.of", {"Numbers.turn"}, A_NEW_KEY, &hand_numbers},
    {"map of texts: the same", "Texts.of", {"Texts.turn"}, A_NEW_TEXT, &hand_texts},
    {"set: insert, remove", "Sets.of", {"Sets.turn"}, A_NEW_KEY, &hand_numbers},
    {"list: push or pop", "Lists.of", {"Lists.push", "Lists.pop"}, AN_INDEX, &hand_ends},
    {"list: insert, remove", "Lists.of", {"Lists.turn"}, TWO_INDEXES, &hand_middle},
    {"map: copy, change one", "Numbers.of", {"Numbers.copied"}, A_KEY, &hand_copied},
    {"map: entries()[i]", "Numbers.of", {"Numbers.at"}, AN_INDEX, &hand_at},
};
enum { ROWS = sizeof rows / sizeof *rows };

typedef struct Subject {
    const Row *row;
    uint64_t size;
    bool by_hand;
    void *self; /* the system by hand, or the ledger */
    const Ledger *ledger;
    dol_Context *ctx;
    void *state; /* from which the system is made */
    dol_System *system;
    const dol_Function *methods[2];
} Subject;

static void fail(const Subject *s, const char *what)
{
    fprintf(stderr, "%s: %s %s\n", s->row->name, what, s->ctx ? dol_error_json(s->ctx).data : "");
    exit(1);
}

/* ---- the state ---- */

static const dol_Function *find(const Subject *s, const char *name)
{
    static const dol_Module *const modules[] = {&bench_state_module};
    char full[64];
    snprintf(full, sizeof full, "bench.state.%s", name);
    const dol_Function *f = dol_find(modules, 1, full);
    if (!f)
        fail(s, full);
    return f;
}

static void make_state(dol_Context *ctx, void *data)
{
    Subject *s = data;
    const dol_Function *maker = find(s, s->row->maker);
    s->state = dol_alloc(ctx, maker->result->size);
    void *const args[] = {&s->size};
    maker->invoke(ctx, args, s->state);
}

static void make(Subject *s)
{
    if (s->row->payment) {
        s->ledger = s->by_hand ? &hand_ledger : &shipped_ledger;
        bool pays = s->row->payment == PAY;
        s->self = s->ledger->make(pays ? ACCOUNTS : (uint32_t)s->size, pays ? (uint32_t)s->size : 0,
                                  false);
    } else if (s->by_hand) {
        s->self = s->row->by_hand->make(s->size);
    } else {
        s->ctx = dol_context_new(NULL);
        if (dol_call(s->ctx, NULL, make_state, s))
            s->system = dol_system_new(s->ctx, find(s, s->row->maker)->result, s->state);
        if (!s->system)
            fail(s, "no system");
        dol_context_reset(s->ctx);
        for (int i = 0; i < 2 && s->row->methods[i]; i++)
            s->methods[i] = find(s, s->row->methods[i]);
    }
}

/* ---- a call ---- */

static uint64_t mixed(uint64_t i)
{
    uint64_t x = (i + 1) * UINT64_C(0x9E3779B97F4A7C15);
    x = (x ^ x >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    return x ^ x >> 31;
}

/* Existing keys are even, and new ones are odd. */
static void arguments(Args *a, Keys keys, uint64_t size, uint64_t i)
{
    a->numbers[0] = mixed(i) % size;
    if (keys == AN_INDEX)
        return;
    a->numbers[1] = mixed(keys == TWO_INDEXES ? ~i : i - LAG) % size;
    if (keys == TWO_INDEXES)
        return;
    for (int k = 0; k < 2; k++) {
        a->numbers[k] = 2 * a->numbers[k] + (keys != A_KEY);
        if (keys == A_NEW_TEXT)
            text_of(a->texts[k], a->numbers[k]);
    }
}

static void call(void *subject, uint64_t i)
{
    Subject *s = subject;
    const Row *row = s->row;
    if (row->payment) {
        if (!(row->payment == PAY ? s->ledger->pay : s->ledger->transfer)(s->self, i))
            fail(s, "refused");
        return;
    }
    Args a;
    arguments(&a, row->keys, s->size, i);
    bool second = row->methods[1] && i % 2;
    if (s->by_hand) {
        if (!row->by_hand->call[second](s->self, &a))
            fail(s, "refused");
        return;
    }
    dol_String texts[2] = {{a.texts[0], TEXT}, {a.texts[1], TEXT}};
    void *const numbers[] = {&a.numbers[0], &a.numbers[1]}, *const strings[] = {texts, texts + 1};
    uint64_t result;
    if (!dol_invoke(s->ctx, s->system, s->methods[second],
                    row->keys == A_NEW_TEXT ? strings : numbers, &result))
        fail(s, "trap");
    dol_context_reset(s->ctx);
}

/* ---- measurements ---- */

typedef struct Figures {
    double nanoseconds, by_hand; /* the processor time of a call */
    uint64_t calls, slow;        /* those that were timed singly; those over a millisecond */
    double longest;              /* in milliseconds */
    size_t most_copied;          /* bytes of old state, in one call */
} Figures;

/* Times single calls, from number i on. Reading the clock takes longer than some of them. */
static void look_at_each(Subject *s, uint64_t i, double seconds, Figures *f)
{
    for (double start = processor_time(), t = start; t - start < seconds; f->calls++) {
        call(s, i++);
        double end = processor_time(), took = (end - t) * 1e3;
        size_t copied = s->ledger ? s->ledger->most_copied(s->self) : dol_context_copied(s->ctx);
        t = end;
        f->slow += took > 1;
        f->longest = took > f->longest ? took : f->longest;
        f->most_copied = copied > f->most_copied ? copied : f->most_copied;
    }
}

static void measure(const Row *row, uint64_t size, double seconds)
{
    Subject dol = {row, size, false}, hand = {row, size, true};
    make(&dol);
    make(&hand);
    Runner runners[] = {{call, &dol}, {call, &hand}};
    run_by_turns(runners, 2, seconds * 2 / 3);
    Figures f = {runners[0].best * 1e9, runners[1].best * 1e9};
    look_at_each(&dol, runners[0].calls, seconds / 3, &f);
    printf("%.1f %.1f %.0f %.0f %.3f %zu\n", f.nanoseconds, f.by_hand, (double)f.calls,
           (double)f.slow, f.longest, f.most_copied);
}

static void count(Subject *s, uint64_t calls)
{
    make(s);
    call(s, 0); /* excludes work that only the first call does */
    CALLGRIND_TOGGLE_COLLECT;
    for (uint64_t i = 1; i <= calls; i++)
        call(s, i);
    CALLGRIND_TOGGLE_COLLECT;
}

int main(int argc, char **argv)
{
    if (argc < 4) {
        for (int i = 0; i < ROWS; i++)
            puts(rows[i].name);
        return 0;
    }
    const Row *row = &rows[atoi(argv[1])];
    uint64_t size = strtoull(argv[2], NULL, 10);
    if (argc == 4)
        measure(row, size, atof(argv[3]));
    else
        count(&(Subject){row, size, strcmp(argv[3], "hand") == 0}, strtoull(argv[4], NULL, 10));
    return 0;
}
