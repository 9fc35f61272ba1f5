/* Calls methods that change lists of a system in place, and compares the results with numbers that
   follow from arithmetic. */
#include "boxes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { COUNT = 5000, MILLION = 1000000 };

/* Memory that is in use, and the most that was, in bytes. */
typedef struct Meter {
    size_t now, most;
} Meter;

static void *take(void *user, size_t size)
{
    Meter *m = user;
    m->now += size;
    m->most = m->now > m->most ? m->now : m->most;
    return malloc(size);
}

/* Overwrites the memory, so that a test fails if something still refers to it. Compilers remove a
   memset before free. */
static void release(void *user, void *block, size_t size)
{
    for (size_t i = 0; i < size; i++)
        ((volatile unsigned char *)block)[i] = 0xdd;
    ((Meter *)user)->now -= size;
    free(block);
}

/* What a host function sees. */
typedef struct View {
    dol_System *system;
    dol_Context *ctx;
    uint64_t hash;
    dol_String json;
} View;

static uint64_t peek(void *user, dol_Context *ctx)
{
    View *v = user;
    (void)ctx;
    v->hash = dol_system_hash(v->system);
    v->json = dol_system_json(v->ctx, v->system);
    return 1;
}

typedef struct Taken {
    dol_List_UInt64 numbers;
    uint64_t total;
} Taken;

static void expect(const char *what, uint64_t is, uint64_t wanted)
{
    if (is == wanted)
        printf("ok in place: %s\n", what);
    else
        printf("not ok in place: %s: %" PRIu64 " instead of %" PRIu64 "\n", what, is, wanted);
}

static void make(dol_Context *ctx, void *state)
{
    *(boxes_Shop *)state = boxes_Shop_make(ctx, COUNT);
}

static void change(dol_Context *ctx, void *data)
{
    Taken *t = data;
    boxes_set_first(ctx, &t->numbers, 7);
    t->total = boxes_total(ctx, t->numbers);
}

/* Changes a copy, outside of calls on a system. */
static void change_copy(dol_Context *ctx, void *data)
{
    Taken *t = data;
    const dol_Type *type =
        dol_find((const dol_Module *const[]){&boxes_module}, 1, "boxes.Shop.take")->result;
    dol_copy(ctx, type, &t->numbers, &t->numbers);
    change(ctx, t);
}

/* The sum of the numbers below n. */
static uint64_t sum_below(uint64_t n)
{
    return n * (n - 1) / 2;
}

static void test_moved_items(dol_Context *ctx, dol_System *system)
{
    uint64_t is = 0;
    boxes_Shop_grow_call(ctx, system, 6000, &is);
    expect("a list grows after its block was split", is, sum_below(200) + sum_below(6000));
    boxes_Shop_grow_call(ctx, system, 6000, &is);
    expect("the same again", is, 2 * (sum_below(200) + sum_below(6000)));
    boxes_Shop_shrink_call(ctx, system, 6000, &is);
    expect("a list grows after its block was merged", is,
           COUNT - 1 + sum_below(200) + sum_below(6000));
}

/* Up to eight changed items of a block are recorded one by one. */
static void test_many_items(dol_Context *ctx, dol_System *system)
{
    uint64_t before = 10 + 90 * 2 + 900 * 3 + (COUNT - 1000) * 4, is = 0;
    for (uint64_t n = 7; n < 10; n++) {
        boxes_Shop_rename_call(ctx, system, n, &is);
        expect("several texts of one block", is, before + n * 5);
    }
}

static void test_old_result(dol_Context *ctx, dol_System *system)
{
    Taken t = {{NULL, 0, 0}, 0};
    boxes_Shop_take_call(ctx, system, &t.numbers);
    Taken copy = t;
    dol_call(ctx, NULL, change_copy, &copy);
    expect("a copy of a result that left the state", copy.total, sum_below(COUNT) + 7);
    dol_call(ctx, system, change, &t);
    expect("the result itself", t.total, sum_below(COUNT) + 7);
}

/* A sum that was computed before the end of a change is not that of the law. */
static void test_late_change(dol_Context *ctx, dol_System *system)
{
    uint64_t sum = ((const boxes_Shop *)dol_system_state(system))->sum, is = 0;
    for (uint64_t i = 0; i < 6; i++) {
        boxes_Shop_change_late_call(ctx, system, 3, 3, &is);
        expect("a change after a sum keeps the law", is, sum + 3 * i);
    }
    expect("or breaks it", boxes_Shop_change_late_call(ctx, system, 3, 0, &is), false);
}

/* A host function that asks for the state gets that before the call. */
static void test_view(dol_Context *ctx, dol_System *system)
{
    View v = {system, dol_context_new(NULL), 0, {"", 0}};
    const boxes_host host = {.user = &v, .peek = peek};
    dol_context_set_host(ctx, boxes_host_key, &host);
    for (int i = 0; i < 3; i++) {
        uint64_t hash = dol_system_hash(system), is = 0;
        dol_String json = dol_system_json(v.ctx, system);
        boxes_Shop_look_call(ctx, system, &is);
        expect("a call with a host function", is, 1);
        expect("the hash during a call", v.hash, hash);
        expect("the state during a call", dol_string_compare(v.json, json) == 0, true);
        expect("the hash afterwards differs", dol_system_hash(system) != hash, true);
    }
    dol_context_free(v.ctx);
}

/* Calls that change something in place need no more memory than the state and what they use at the
   same time. */
static void test_memory(dol_Context *ctx, dol_System *system, Meter *meter)
{
    uint64_t is = 0;
    size_t before = meter->now;
    meter->most = 0;
    boxes_Shop_read_call(ctx, system, MILLION, &is);
    expect("a loop after a change", is, 2 * MILLION);
    expect("its memory", meter->most < before + 2 * MILLION, true);
    boxes_Shop_move_many_call(ctx, system, MILLION, &is);
    expect("many atomic calls", is, 1);
    expect("their memory", meter->most < before + 2 * MILLION, true);
    dol_Result_UInt64_UInt64 first = {0};
    boxes_Shop_shuffle_call(ctx, system, COUNT, &first);
    expect("many changes in one atomic call", first.as.value, COUNT - 1);
    expect("the memory of that call", meter->most < before + 2 * MILLION, true);
    boxes_Shop_collect_call(ctx, system, MILLION, &is);
    expect("a call that needs much memory", is, MILLION);
    meter->most = 0;
    before = meter->now;
    boxes_Shop_read_call(ctx, system, MILLION, &is);
    expect("the memory of the next loop", meter->most < before + 2 * MILLION, true);
}

static void make_bank(dol_Context *ctx, void *state)
{
    *(boxes_Bank *)state = boxes_Bank_make(ctx, 900);
}

static void test_laws(dol_Context *ctx)
{
    boxes_Bank bank;
    expect("a law that makes another system", dol_call(ctx, NULL, make_bank, &bank), true);
}

static void make_desk(dol_Context *ctx, void *data)
{
    uint64_t count = *(uint64_t *)data;
    *(boxes_Desk *)data = boxes_Desk_make(ctx, count);
}

static dol_System *new_desk(dol_Context *ctx, uint64_t count)
{
    union {
        uint64_t count;
        boxes_Desk desk;
    } made = {.count = count};
    dol_call(ctx, NULL, make_desk, &made);
    return dol_system_new(ctx, &boxes_Desk_type, &made.desk);
}

/* Keys that are no longer needed are freed at the beginning of later calls. */
static void test_copies(dol_Context *ctx, bool (*change)(dol_Context *, dol_System *),
                        const char *what)
{
    enum { KEYS = 80 };
    static const char *const new_keys[] = {"m1", "m2", "m3", "m4"};
    dol_System *desk = new_desk(ctx, KEYS);
    expect(what, change(ctx, desk), true);
    boxes_Desk_drop_copy_call(ctx, desk);
    for (int i = 0; i < 4; i++) {
        uint64_t found = 0;
        boxes_Desk_put_call(ctx, desk, dol_str(new_keys[i]), 1);
        boxes_Desk_found_call(ctx, desk, KEYS, &found);
        expect("its keys afterwards", found, KEYS);
    }
    dol_system_free(desk);
}

/* The function in the law's sum records changes of its own. */
static void test_sum(dol_Context *ctx)
{
    dol_System *desk = new_desk(ctx, 200);
    expect("a small number in a sum", boxes_Desk_put_call(ctx, desk, dol_str("k103"), 2), true);
    expect("a large one", boxes_Desk_put_call(ctx, desk, dol_str("k103"), 50), true);
    expect("a small one again", boxes_Desk_put_call(ctx, desk, dol_str("k103"), 1), true);
    expect("the sum over a copy", boxes_Desk_raise_between_call(ctx, desk), true);
    dol_system_free(desk);
}

/* A block has room for 1024 bytes, and each of the items has 24. */
static void test_small_map(dol_Context *ctx)
{
    dol_System *small = new_desk(ctx, 42), *large = new_desk(ctx, 43);
    const boxes_Desk *a = dol_system_state(small), *b = dol_system_state(large);
    expect("a map that fits in one block is no tree", a->names.cap == DOL_TREE, false);
    expect("a larger one is a tree", b->names.cap == DOL_TREE, true);
    dol_system_free(small);
    dol_system_free(large);
}

static void make_row(dol_Context *ctx, void *state)
{
    *(boxes_Row *)state = boxes_Row_make(ctx, 256); /* two blocks */
}

/* A list of more than a megabyte gets larger blocks. A short one is a single block again. */
static void test_blocks(dol_Context *ctx)
{
    enum { LONG = 200000 };
    boxes_Row state;
    uint64_t sum = 0;
    dol_call(ctx, NULL, make_row, &state);
    dol_System *row = dol_system_new(ctx, &boxes_Row_type, &state);
    dol_System *other = dol_system_new(ctx, &boxes_Row_type, &state);
    const dol_List_UInt64 *items = &((const boxes_Row *)dol_system_state(row))->items;
    boxes_Row_trim_call(ctx, row, 118, &sum);
    expect("the middle of two blocks", sum, sum_below(138) - sum_below(118));
    expect("the two are merged", items->cap != DOL_TREE, true);
    items = &((const boxes_Row *)dol_system_state(other))->items;
    boxes_Row_extend_call(ctx, other, LONG - 256);
    dol_Run first = dol_run(dol_list_load(items), 0, 8);
    dol_Run late = dol_run(dol_list_load(items), LONG - 5000, 8);
    expect("later blocks are larger", late.end - late.from > 4 * (first.end - first.from), true);
    boxes_Row_trim_call(ctx, other, 5000, &sum);
    expect("blocks of both sizes", sum, sum_below(LONG - 5000) - sum_below(5000));
    dol_system_free(row);
    dol_system_free(other);
}

static void make_strip(dol_Context *ctx, void *state)
{
    *(boxes_Strip *)state = boxes_Strip_make(ctx);
}

/* A result that shares a short list does not prevent changes in place, unless the list is also a
   leaf of a tree. */
static void test_shared_list(dol_Context *ctx)
{
    boxes_Strip state;
    dol_List_UInt64 few;
    uint64_t sum = 0;
    dol_call(ctx, NULL, make_strip, &state);
    dol_System *strip = dol_system_new(ctx, &boxes_Strip_type, &state);
    boxes_Strip_cut_and_mark_call(ctx, strip, &sum);
    expect("a list that was a leaf keeps its items", sum, sum_below(128));
    for (int i = 0; i < 2; i++)
        boxes_Strip_mark_call(ctx, strip);
    boxes_Strip_show_few_call(ctx, strip, &few);
    boxes_Strip_mark_call(ctx, strip);
    expect("a change after a short list was shared", dol_context_copied(ctx), sizeof(uint64_t));
    dol_system_free(strip);
}

int main(void)
{
    Meter meter = {0, 0};
    const dol_Allocator metered = {take, release, &meter};
    dol_Context *own = dol_context_new(NULL), *ctx = dol_context_new(&metered);
    boxes_Shop state;
    dol_call(own, NULL, make, &state);
    dol_System *system = dol_system_new(ctx, &boxes_Shop_type, &state);
    test_memory(ctx, system, &meter);
    test_moved_items(ctx, system);
    test_many_items(ctx, system);
    test_view(ctx, system);
    test_late_change(ctx, system);
    test_old_result(ctx, system);
    test_laws(ctx);
    test_copies(ctx, boxes_Desk_copy_between_call, "a map that is copied between two changes");
    test_copies(ctx, boxes_Desk_shrink_between_call, "a map that is small between two changes");
    test_sum(ctx);
    test_small_map(ctx);
    test_blocks(ctx);
    test_shared_list(ctx);
    dol_system_free(system);
    dol_context_free(ctx);
    dol_context_free(own);
    return 0;
}
