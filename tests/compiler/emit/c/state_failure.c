/* Lets the n-th allocation fail in the calls of a system, for n = 0, 1, … until none fails. After a
   failed call, the state must be the same as before. Then the same call must succeed, and the
   system must continue as if memory had never been short.

   usage: state_failure once|on [STEP]
   once: only the n-th allocation fails
   on: all later allocations of the call fail as well, so undoing changes must not need memory
   STEP: tests only every STEP-th n */
#include "shop.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct Failing {
    unsigned long left; /* allocations before the first that fails */
    size_t held;        /* bytes that are allocated now */
    bool on;            /* whether later allocations fail as well */
    bool failed;
} Failing;

static void *take(void *user, size_t size)
{
    Failing *f = (Failing *)user;
    if (f->failed ? f->on : f->left-- == 0) {
        f->failed = true;
        return NULL;
    }
    f->held += size;
    return malloc(size);
}

static void give(void *user, void *block, size_t size)
{
    ((Failing *)user)->held -= size;
    free(block);
}

static const struct Call {
    const char *function, *args;
    const char *result; /* NULL if another call checks the answer */
} calls[] = {
    {"fill", "[0, 40]"},
    {"shelve", "[\"a\", 7]"},
    {"shelve", "[\"b\", 9]"},
    {"rename", "[\"a\", \"!\"]"},
    {"undone", "[100]"},
    {"fill", "[60, 160]"},
    {"turn", "[50, 120, 9]", "3"},
    {"turn", "[41, 130, 3]", "6"},
    {"turn", "[200, 50, 9]", "9"},
    {"turn", "[300, 62, 30]", "12"},
    {"trapping", "[500]"},
    {"unlawful", "[3]"},
    {"drop", "[10, 30]"},
    {"invalid", "[2]"},
    {"replace", "[\"c\"]"},
    {"shelve", "[\"c\", 70]"},
    {"fill", "[10, 12]"},
    {"rename", "[\"c\", \" é\"]"},
    {"drop", "[60, 158]"},
    {"unlawful", "[1000]"},
    {"replace", "[\"a\"]"},
    {"drop", "[0, 1000]"},
    {"fill", "[5, 9]"},
};
enum { CALLS = sizeof calls / sizeof *calls };

/* The state and the answer after each call when no allocation fails. */
typedef struct Wanted {
    uint64_t state[CALLS], answer[CALLS];
} Wanted;

static const dol_Module *const modules[] = {&shop_module};

static bool fail(unsigned long n, int call, const char *what)
{
    printf("not ok allocation %lu: %s %s: %s\n", n, calls[call].function, calls[call].args, what);
    return false;
}

/* Returns a hash of the answer, or the kind of the trap. The description of a trap is not compared,
   because there may have been no memory for it. */
static uint64_t answer_of(dol_Context *ctx, bool good, dol_String text)
{
    uint64_t kind = good ? 0 : (uint64_t)dol_error(ctx)->kind + 1;
    return good ? dol_hash(&dol_String_type, &text) : kind;
}

static bool call(dol_Context *ctx, dol_System *system, int i, uint64_t *answer)
{
    char name[64];
    dol_String text = {"", 0};
    snprintf(name, sizeof name, "shop.Shop.%s", calls[i].function);
    bool good =
        dol_invoke_json(ctx, system, dol_find(modules, 1, name), dol_str(calls[i].args), &text);
    bool memory = !good && dol_error(ctx)->kind == DOL_TRAP_MEMORY;
    *answer = answer_of(ctx, good, text);
    const char *wanted = calls[i].result;
    if (wanted && !memory && !(good && dol_string_equal(text, dol_str(wanted)))) {
        fail(0, i, "wrong answer");
        exit(1);
    }
    dol_context_reset(ctx);
    return !memory;
}

static bool run_calls(dol_Context *ctx, dol_System *system, Failing *f, unsigned long n, Wanted *w)
{
    for (int i = 0; i < CALLS; i++) {
        uint64_t before = dol_system_hash(system), answer;
        bool on = f->on, failed_before = f->failed;
        if (!call(ctx, system, i, &answer)) {
            if (failed_before || !f->failed)
                return fail(n, i, "there was memory");
            if (dol_system_hash(system) != before)
                return fail(n, i, "the state has changed");
            f->on = false;
            if (!call(ctx, system, i, &answer))
                return fail(n, i, "no memory again");
        }
        f->on = on && !f->failed;
        if (n == 0 && !f->failed) {
            w->state[i] = dol_system_hash(system);
            w->answer[i] = answer;
        }
        if (w->state[i] != dol_system_hash(system))
            return fail(n, i, "another state");
        if (w->answer[i] != answer)
            return fail(n, i, "another answer");
    }
    return true;
}

static bool run(Failing *f, unsigned long n, Wanted *w)
{
    dol_Allocator memory = {take, give, f};
    dol_Context *ctx = dol_context_new(&memory);
    if (!ctx)
        return f->failed;
    shop_Shop empty;
    memset(&empty, 0, sizeof empty);
    dol_System *system = dol_system_new(ctx, &shop_Shop_type, &empty);
    f->on = f->on && !f->failed; /* the system may have been made without some memory */
    bool good = system ? run_calls(ctx, system, f, n, w) : f->failed;
    dol_system_free(system);
    dol_context_free(ctx);
    if (good && f->held)
        return fail(n, 0, "memory is lost");
    return good;
}

int main(int argc, char **argv)
{
    bool on = argc > 1 && strcmp(argv[1], "on") == 0;
    unsigned long step = argc > 2 ? strtoul(argv[2], NULL, 10) : 1;
    unsigned long n = 0;
    static Wanted wanted;
    Failing f = {~0ul, 0, false, false};
    if (!run(&f, 0, &wanted))
        return 1;
    do {
        f = (Failing){n, 0, on, false};
        if (!run(&f, n, &wanted))
            return 1;
        n += step;
    } while (f.failed);
    printf("%lu allocations\n", n - step);
    return n > 10 ? 0 : 1;
}
