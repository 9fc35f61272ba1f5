/* Makes the same calls on a system, which changes its state in place, and on a value of its own.
   After each call, both must have the same contents, results and errors.

   usage: edits SEEDS CALLS */
#include "dol/dol_inner.h"
#include "stock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct Turn {
    stock_Stock state;
    uint64_t seed, times, sum;
} Turn;

static void make(dol_Context *ctx, void *data)
{
    ((Turn *)data)->state = stock_Stock_empty(ctx);
}

/* Works on a copy, so that nothing has to be undone after a trap. */
static void turn(dol_Context *ctx, void *data)
{
    Turn *t = (Turn *)data;
    dol_copy(ctx, &stock_Stock_type, &t->state, &t->state);
    t->sum = stock_Stock_turn(ctx, &t->state, t->seed, t->times);
}

static void must(bool good, const char *what, uint64_t seed, uint64_t call)
{
    if (good)
        return;
    printf("seed %" PRIu64 ", call %" PRIu64 ": %s\n", seed, call, what);
    exit(1);
}

static bool same_error(const dol_Context *a, const dol_Context *b)
{
    const dol_Error *x = dol_error(a), *y = dol_error(b);
    return x->kind == y->kind && strcmp(x->at, y->at) == 0;
}

static uint64_t hash_items(const dol_Map_UInt64_stock_Item *items)
{
    static const dol_Module *const modules[] = {&stock_module};
    return dol_hash(dol_find(modules, 1, "stock.Stock.all_items")->result, items);
}

/* How many calls succeeded, and how many of them changed something in place. */
typedef struct Count {
    uint64_t good, edited;
} Count;

static void compare(uint64_t seed, uint64_t calls, Count *count)
{
    dol_Context *ctx = dol_context_new(NULL);
    dol_Context *own = dol_context_new(NULL), *next = dol_context_new(NULL);
    Turn value = {.seed = seed};
    uint64_t kept = 0;
    dol_Map_UInt64_stock_Item items = {NULL, 0, 0};
    must(dol_call(own, NULL, make, &value), "no value", seed, 0);
    dol_System *system = dol_system_new(ctx, &stock_Stock_type, &value.state);
    must(system != NULL, "no system", seed, 0);
    for (uint64_t i = 0; i < calls; i++) {
        Turn t = value;
        uint64_t sum = 0;
        t.seed = seed * 7919 + i * 104729 + 1;
        t.times = i % 5 ? i % 7 : 40;
        bool done = stock_Stock_turn_call(ctx, system, t.seed, t.times, &sum);
        must(dol_call(next, NULL, turn, &t) == done, "only one of them traps", seed, i);
        must(!items.len || hash_items(&items) == kept, "an old result has changed", seed, i);
        count->good += done;
        count->edited += done && ctx->inner->last_edit != SIZE_MAX;
        if (done) {
            must(sum == t.sum, "another result", seed, i);
            dol_Context *old = own;
            own = next;
            next = old;
            value = t;
        } else {
            must(same_error(ctx, next), "another error", seed, i);
        }
        must(dol_system_hash(system) == dol_hash(&stock_Stock_type, &value.state), "another state",
             seed, i);
        dol_context_reset(next);
        items.len = 0;
        if (i % 19 == 0 && stock_Stock_all_items_call(ctx, system, &items))
            kept = hash_items(&items);
    }
    dol_system_free(system);
    dol_context_free(ctx);
    dol_context_free(own);
    dol_context_free(next);
}

int main(int argc, char **argv)
{
    Count count = {0, 0};
    uint64_t seeds = argc > 2 ? strtoull(argv[1], NULL, 10) : 0;
    for (uint64_t seed = 1; seed <= seeds; seed++)
        compare(seed, strtoull(argv[2], NULL, 10), &count);
    bool enough = count.edited > count.good / 8;
    puts(enough ? "the same" : "too few calls have changed something in place");
    return !enough;
}
