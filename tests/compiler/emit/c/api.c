/* Uses the interface of libdol as a host does: calls, effects, rollback, snapshots, threads. */
#include "kitchen.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

static int failures;

static void check(bool good, const char *what)
{
    printf("%s api: %s\n", good ? "ok" : "not ok", what);
    failures += !good;
}

typedef struct Told {
    char text[64];
    uint64_t sum;
} Told;

static uint64_t host_clock(void *user, dol_Context *ctx)
{
    (void)user;
    (void)ctx;
    return 42;
}

static void host_notify(void *user, dol_Context *ctx, dol_String text,
                        const kitchen_Credits *amount)
{
    Told *told = (Told *)user;
    (void)ctx;
    strncat(told->text, text.data, text.len);
    strncat(told->text, ";", sizeof told->text - strlen(told->text) - 1);
    told->sum += amount->amount;
}

/* Calls the typed functions of the generated header inside dol_call. */
static void open_accounts(dol_Context *ctx, void *data)
{
    kitchen_Ledger *ledger = dol_state(ctx);
    (void)data;
    kitchen_Ledger_open(ctx, ledger, dol_str("a"), 100);
    kitchen_Ledger_open(ctx, ledger, dol_str("b"), 5);
}

static bool invoke(dol_Context *ctx, dol_System *system, const char *name, const char *args)
{
    static const dol_Module *const modules[] = {&kitchen_module};
    dol_String text = {"", 0};
    return dol_invoke_json(ctx, system, dol_find(modules, 1, name), dol_str(args), &text);
}

static uint64_t call(dol_Context *ctx, dol_System *system, const char *name, const char *args,
                     bool *good)
{
    *good = invoke(ctx, system, name, args);
    return dol_system_hash(system);
}

static void test_effects(dol_Context *ctx, dol_System *system)
{
    bool good;
    Told told = {"", 0};
    const kitchen_host host = {&told, host_clock, host_notify};
    uint64_t before = dol_system_hash(system);
    check(call(ctx, system, "kitchen.Ledger.tell", "[30]", &good) == before && !good &&
              dol_error(ctx)->kind == DOL_TRAP_HOST,
          "without a host table a host call traps");
    dol_context_set_host(ctx, kitchen_host_key, &host);
    call(ctx, system, "kitchen.Ledger.tell", "[30]", &good);
    check(good && strcmp(told.text, "first;second;") == 0 && told.sum == 100,
          "effects are sent in order when the call ended well");
    before = dol_system_hash(system);
    check(call(ctx, system, "kitchen.Ledger.tell", "[101]", &good) == before && !good &&
              told.sum == 100,
          "a trap leaves state and effects alone");
}

static void test_snapshot(dol_Context *ctx, dol_System *system)
{
    dol_String bytes = dol_system_snapshot(ctx, system);
    dol_System *copy = dol_system_restore(ctx, &kitchen_Ledger_type, bytes);
    check(copy && dol_system_hash(copy) == dol_system_hash(system), "a snapshot is the state");
    dol_system_free(copy);
    check(!dol_system_restore(ctx, &kitchen_Ledger_type, dol_str("{\"moves\": 1}")) &&
              dol_error(ctx)->kind == DOL_TRAP_INPUT,
          "an incomplete snapshot is refused");
}

/* After many calls, garbage has been freed, and the state is still right. */
static void test_many(dol_Context *ctx, dol_System *system)
{
    bool all = true;
    for (int i = 0; i < 20000; i++) {
        all &= invoke(ctx, system, "kitchen.Ledger.move", "[\"a\", \"b\", 1]");
        all &= invoke(ctx, system, "kitchen.Ledger.move", "[\"b\", \"a\", 1]");
    }
    const kitchen_Ledger *state = (const kitchen_Ledger *)dol_system_state(system);
    check(all && state->accounts.len == 2 && state->accounts.entries[0].value.balance.amount == 100,
          "40,000 transfers there and back");
}

/* Even if the systems of a context share the memory for results, the next call on one of them does
   not overwrite the latest result. */
static void test_shared_results(void)
{
    static const dol_Module *const modules[] = {&kitchen_module};
    const dol_Function *move = dol_find(modules, 1, "kitchen.Ledger.move");
    dol_Context *ctx = dol_context_new(NULL);
    kitchen_Ledger empty = {{NULL, 0, 0}, 0, {NULL, 0, 0}};
    dol_String first = {"", 0}, second = {"", 0};
    char copy[64];
    dol_context_share_results(ctx);
    dol_System *one = dol_system_new(ctx, &kitchen_Ledger_type, &empty);
    dol_System *other = dol_system_new(ctx, &kitchen_Ledger_type, &empty);
    bool good = dol_call(ctx, one, open_accounts, NULL);
    good &= dol_call(ctx, other, open_accounts, NULL);
    good &= dol_invoke_json(ctx, one, move, dol_str("[\"a\", \"b\", 1]"), &first);
    snprintf(copy, sizeof copy, "%.*s", (int)first.len, first.data);
    good &= dol_invoke_json(ctx, other, move, dol_str("[\"a\", \"b\", 2]"), &second);
    check(good && first.len && first.data != second.data &&
              strncmp(copy, first.data, first.len) == 0,
          "systems share the memory for results");
    dol_system_free(one);
    dol_system_free(other);
    dol_context_free(ctx);
}

static void *thread(void *data)
{
    dol_Context *ctx = dol_context_new(NULL);
    kitchen_Ledger empty = {{NULL, 0, 0}, 0, {NULL, 0, 0}};
    dol_System *system = dol_system_new(ctx, &kitchen_Ledger_type, &empty);
    for (int i = 0; i < 500; i++) {
        char args[64];
        snprintf(args, sizeof args, "[\"account %d\", %d]", i * 7919 % 500, i);
        invoke(ctx, system, "kitchen.Ledger.open", args);
    }
    *(uint64_t *)data = dol_system_hash(system);
    dol_system_free(system);
    dol_context_free(ctx);
    return NULL;
}

static void test_threads(void)
{
    enum { THREADS = 4 };
    pthread_t threads[THREADS];
    uint64_t hashes[THREADS] = {0};
    bool same = true;
    for (int i = 0; i < THREADS; i++)
        same &= pthread_create(&threads[i], NULL, thread, &hashes[i]) == 0;
    for (int i = 0; same && i < THREADS; i++)
        pthread_join(threads[i], NULL);
    for (int i = 0; i < THREADS; i++)
        same &= hashes[i] == hashes[0] && hashes[i] != 0;
    check(same, "a context for each thread");
}

static void test_try(dol_Context *ctx)
{
    uint64_t items[] = {1, 2, 3}, result = 0;
    dol_List_UInt64 list = {items, 3, 0};
    check(kitchen_fact_try(ctx, 5, &result) && result == 120 &&
              !kitchen_at_try(ctx, list, 3, &result) && result == 120 &&
              dol_error(ctx)->kind == DOL_TRAP_INDEX && kitchen_double_all_try(ctx, &list) &&
              kitchen_sum_try(ctx, list, &result) && result == 12 && items[0] == 1,
          "F_try returns a result, or catches the trap");
}

static void test_clone(dol_Context *ctx)
{
    dol_Context *other = dol_context_new(NULL);
    char name[] = "a";
    kitchen_Ledger ledger, copy;
    bool good = kitchen_Ledger_new_try(other, &ledger) &&
                kitchen_Ledger_open_try(other, &ledger, dol_str(name), 7);
    uint64_t hash = good ? dol_hash(&kitchen_Ledger_type, &ledger) : 0;
    *name = 'b';
    check(good && !kitchen_Ledger_open_try(other, &ledger, dol_str("c"), UINT64_MAX) &&
              kitchen_words_try(other, dol_str("this call reuses the memory"), NULL) &&
              dol_hash(&kitchen_Ledger_type, &ledger) == hash,
          "a mut argument borrows nothing, and survives a trap");
    good = good && kitchen_Ledger_clone(ctx, &ledger, &copy);
    dol_context_free(other);
    check(good && dol_hash(&kitchen_Ledger_type, &copy) == hash, "T_clone outlives the original");
}

int main(void)
{
    dol_Context *ctx = dol_context_new(NULL);
    kitchen_Ledger empty = {{NULL, 0, 0}, 0, {NULL, 0, 0}};
    dol_System *system = dol_system_new(ctx, &kitchen_Ledger_type, &empty);
    check(dol_call(ctx, system, open_accounts, NULL), "typed calls inside dol_call");
    test_effects(ctx, system);
    test_snapshot(ctx, system);
    test_many(ctx, system);
    test_try(ctx);
    test_clone(ctx);
    test_threads();
    test_shared_results();
    dol_system_free(system);
    dol_context_free(ctx);
    return failures != 0;
}
