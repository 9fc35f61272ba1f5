/* The bank test. Clients pay with idempotency keys, and retry and look up old payments at random,
   while nodes fail. Afterwards every unknown outcome is looked up, and each balance must equal the
   sum of the outcomes exactly. SEEDS sets the number of runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"
#include "settings.h"

#include <node/node.h>

#define RESULT(name) economy_calls_PaymentResult_##name
#define FAULT(name) chaos_scenarios_ChaosAction_action_type_##name
enum {
    NODES = 9,
    REGIONS = 3,
    BALANCE = 1000000,
    TAX_DIVISOR = 50, /* the tax is 2 % */
    STEP_MS = 150,
    STEPS_PER_FAULT = 120,
    MAX_PAYMENTS = 1000
};

typedef struct Payment {
    uint32_t payer, payees[2];
    uint64_t amounts[2];
    uint32_t count; /* 1 for a purchase, 2 for a batch */
    enr_idempotency_IdempotencyKey key;
    bool is_final, is_paid, was_unknown;
    uint64_t price;
} Payment;

typedef struct Bank {
    sim_World *world;
    sim_Random random;
    dol_Context *ctx;
    Payment payments[MAX_PAYMENTS];
    uint32_t count;
} Bank;

/* All final results for one key must agree. */
static void on_result(void *user, sim_World *world, uint32_t node, uint64_t request,
                      const economy_calls_PaymentResult *result)
{
    Payment *payment = &((Bank *)user)->payments[request - 1];
    bool is_paid = result->tag == RESULT(Paid);
    uint64_t price = is_paid ? result->as.Paid.amount : 0;
    (void)world;
    assert_int_equal(node, payment->payer);
    assert_int_not_equal(result->tag, RESULT(Forgotten));
    if (result->tag == RESULT(Unknown)) {
        payment->was_unknown |= !payment->is_final;
        return;
    }
    if (payment->is_final)
        assert_int_equal(price, payment->price);
    payment->is_final = true;
    payment->is_paid = is_paid;
    payment->price = price;
}

static void submit(Bank *bank, uint32_t index, bool looks_up)
{
    const Payment *payment = &bank->payments[index];
    sim_Node *payer = sim_node(bank->world, payment->payer);
    const dol_Option_economy_calls_CallKey key = {true, {.id = payment->key}};
    enr_accounts_Payment batch[2];
    economy_calls_EconomyCall call;
    if (!payer->mesh || payer->paused_until > sim_now(bank->world))
        return;
    for (uint32_t i = 0; i < payment->count; i++)
        batch[i] =
            (enr_accounts_Payment){.to = {dol_str(sim_node(bank->world, payment->payees[i])->name)},
                                   .amount = {payment->amounts[i]}};
    if (looks_up)
        call = (economy_calls_EconomyCall){.tag = economy_calls_EconomyCall_LookUp,
                                           .as.LookUp = {index + 1, payment->key}};
    else if (payment->count == 1)
        call = (economy_calls_EconomyCall){
            .tag = economy_calls_EconomyCall_Buy,
            .as.Buy = {index + 1, key, batch[0].to, batch[0].amount, 10.0, false}};
    else
        call = (economy_calls_EconomyCall){.tag = economy_calls_EconomyCall_PayOut,
                                           .as.PayOut = {index + 1, key, {batch, 2, 0}}};
    sim_call(bank->world, payer, CORE_CHANNEL_economy, &call);
}

static void issue_key(dol_Context *ctx, void *data)
{
    Bank *bank = data;
    Payment *payment = &bank->payments[bank->count];
    const node_node_Node *state = core_state(sim_node(bank->world, payment->payer)->mesh);
    const dol_Option_enr_core_Credits purchase = {payment->count == 1, {payment->amounts[0]}};
    payment->key = economy_economy_Economy_new_key(ctx, &state->economy, purchase, &state->mesh);
}

static void pay(Bank *bank)
{
    Payment *payment = &bank->payments[bank->count];
    *payment = (Payment){.payer = (uint32_t)sim_below(&bank->random, NODES),
                         .count = 1 + (uint32_t)sim_below(&bank->random, 2)};
    for (uint32_t i = 0; i < payment->count; i++) {
        payment->payees[i] =
            (payment->payer + 1 + (uint32_t)sim_below(&bank->random, NODES - 1)) % NODES;
        payment->amounts[i] =
            sim_below(&bank->random, 20) ? 1 + sim_below(&bank->random, 500) : 2 * BALANCE;
    }
    if (sim_node(bank->world, payment->payer)->mesh && sim_below(&bank->random, 4))
        assert_true(dol_call(bank->ctx, NULL, issue_key, bank));
    payment->key.high = bank->count + 1;
    submit(bank, bank->count++, false);
}

/* Retries or looks up a recent payment, whether or not its outcome is known. */
static void repeat(Bank *bank)
{
    uint32_t age = (uint32_t)sim_below(&bank->random, sim_below(&bank->random, 2) ? 5 : 100);
    if (age < bank->count)
        submit(bank, bank->count - 1 - age, !sim_below(&bank->random, 4));
}

/* Strikes a region's leader, or the leader and one more voter, which ends the region's quorum. */
static uint32_t strike(Bank *bank, sim_FaultKind kind, uint32_t victims, sim_Time until)
{
    uint32_t region = (uint32_t)sim_below(&bank->random, REGIONS), nodes[NODES], count = 0;
    const sim_Node *leader = sim_leader(bank->world, region);
    if (leader)
        nodes[count++] = leader->index;
    for (uint32_t i = 0; i < NODES && count < victims; i++)
        if (sim_node(bank->world, i)->region == region && sim_node(bank->world, i) != leader)
            nodes[count++] = i;
    return sim_inject_fault(bank->world, kind, nodes, count, 0, 0, until);
}

static void run_steps(Bank *bank, uint32_t steps)
{
    for (uint32_t i = 0; i < steps; i++) {
        pay(bank);
        sim_run(bank->world, sim_now(bank->world) + STEP_MS * SIM_MS);
        repeat(bank);
    }
}

static void run_faults(Bank *bank)
{
    static const struct {
        sim_FaultKind kind;
        uint32_t victims;
    } faults[] = {{FAULT(KillNode), 1},         {FAULT(PartitionNetwork), 1}, {FAULT(PauseNode), 1},
                  {FAULT(PartitionNetwork), 2}, {FAULT(FillDisk), 2},         {FAULT(KillNode), 2},
                  {FAULT(KillNode), 3}};
    const uint32_t steps = STEPS_PER_FAULT * 2 / 3;
    for (size_t i = 0; i < DOL_COUNT(faults); i++) {
        uint32_t fault = strike(bank, faults[i].kind, faults[i].victims,
                                sim_now(bank->world) + steps * STEP_MS * SIM_MS);
        run_steps(bank, steps);
        sim_heal(bank->world, fault);
        run_steps(bank, STEPS_PER_FAULT - steps);
    }
}

static void resolve(Bank *bank)
{
    uint32_t open = 1;
    for (int round = 0; open; round++) {
        assert_true(round < 80); /* longer than the lifetime of a reservation */
        open = 0;
        for (uint32_t i = 0; i < bank->count; i++)
            if (!bank->payments[i].is_final) {
                open++;
                submit(bank, i, true);
            }
        sim_run(bank->world, sim_now(bank->world) + 5 * SIM_SECOND);
    }
}

/* Each wallet carries its own fraction of a credit of tax, so tax is computed for each ledger. */
static uint64_t expected_balance(Bank *bank, uint32_t node)
{
    uint64_t balance = BALANCE, spent[1 + REGIONS] = {0};
    for (const Payment *payment = bank->payments; payment < bank->payments + bank->count;
         payment++) {
        for (uint32_t i = 0; payment->is_paid && i < payment->count; i++)
            balance += payment->payees[i] == node ? payment->amounts[i] : 0;
        if (payment->payer == node)
            spent[payment->key.region.some ? 1 + payment->key.region.value.value % REGIONS : 0] +=
                payment->price;
    }
    for (size_t i = 0; i < DOL_COUNT(spent); i++)
        balance -= spent[i] + spent[i] / TAX_DIVISOR;
    return balance;
}

/* Returns the number of nodes whose balance differs from the outcomes. */
static uint32_t count_mismatches(Bank *bank, bool prints)
{
    uint32_t mismatches = 0;
    assert_int_equal(sim_circulating(bank->world), sim_supply(bank->world));
    for (uint32_t i = 0; i < NODES; i++) {
        uint64_t owned, expected = expected_balance(bank, i);
        assert_true(sim_owned(bank->world, sim_node(bank->world, i), &owned));
        mismatches += owned != expected;
        if (prints && owned != expected)
            print_error("node %u has %ju credits, not %ju\n", i, (uintmax_t)owned,
                        (uintmax_t)expected);
    }
    return mismatches;
}

static void test_every_credit_is_accounted_for(void **state)
{
    uint32_t paid_late = 0, refused_late = 0, paid_remotely = 0;
    (void)state;
    for (uint64_t seed = 1; seed <= setting("SEEDS", 3); seed++) {
        Bank *bank = calloc(1, sizeof *bank);
        const sim_Config plan = {
            .leaves = NODES - REGIONS,
            .nexuses = REGIONS,
            .seed = seed,
            .balance = BALANCE,
            .fixed_regions = true,
            .link = {.latency = 5 * SIM_MS, .jitter = 60 * SIM_MS, .loss = 30000, .twice = 50000}};
        char *why;
        assert_non_null(bank);
        bank->random.state = seed;
        bank->ctx = dol_context_new(NULL);
        bank->world = sim_new(&plan, &(sim_Listener){.user = bank, .ended = on_result}, &why);
        assert_non_null(bank->world);
        sim_run(bank->world, 90 * SIM_SECOND); /* the nodes fund their remote balances */
        run_faults(bank);
        resolve(bank);
        /* Transfers between regions may still be in flight. */
        for (int i = 0; i < 30 && count_mismatches(bank, false); i++)
            sim_run(bank->world, sim_now(bank->world) + 5 * SIM_SECOND);
        assert_int_equal(count_mismatches(bank, true), 0);
        for (const Payment *one = bank->payments; one < bank->payments + bank->count; one++) {
            paid_late += one->was_unknown && one->is_paid;
            refused_late += one->was_unknown && !one->is_paid;
            paid_remotely += one->is_paid && one->key.region.some;
        }
        sim_free(bank->world);
        dol_context_free(bank->ctx);
        free(bank);
    }
    print_message("unknown, then paid: %u; unknown, then refused: %u; paid remotely: %u\n",
                  paid_late, refused_late, paid_remotely);
    assert_true(paid_late && refused_late && paid_remotely);
}

/* ---- eviction ---- */

static void note_result(void *user, sim_World *world, uint32_t node, uint64_t request,
                        const economy_calls_PaymentResult *result)
{
    (void)world, (void)node, (void)request;
    ((uint64_t *)user)[result->tag]++;
}

static void pay_one_credit(sim_World *world, uint64_t key, uint64_t stamp)
{
    enr_accounts_Payment payment = {.to = {dol_str(sim_node(world, 1)->name)}, .amount = {1}};
    sim_call(
        world, sim_node(world, 0), CORE_CHANNEL_economy,
        &(economy_calls_EconomyCall){
            .tag = economy_calls_EconomyCall_PayOut,
            .as.PayOut = {1, {true, {.id = {.high = key, .stamp = stamp}}}, {&payment, 1, 0}}});
}

/* More payments than the ledger stores evict the oldest issued key, but not a chosen key. */
static void test_an_evicted_key_does_not_pay_again(void **state)
{
    const uint64_t count = ledger_outcomes_MAX_OUTCOMES + 100;
    const sim_Config plan = {.leaves = 1,
                             .nexuses = 1,
                             .seed = 1,
                             .balance = BALANCE,
                             .no_consensus = true,
                             .link = {.latency = SIM_MS}};
    uint64_t results[economy_calls_PaymentResult_case_count] = {0}, owned;
    char *why;
    (void)state;
    sim_World *world = sim_new(&plan, &(sim_Listener){.user = results, .ended = note_result}, &why);
    assert_non_null(world);
    sim_run(world, 10 * SIM_SECOND);
    for (uint64_t key = 0; key < count; key++) {
        pay_one_credit(world, key, key);
        sim_run(world, sim_now(world) + SIM_MS);
    }
    sim_run(world, sim_now(world) + 5 * SIM_SECOND);
    assert_int_equal(results[RESULT(Paid)], count);
    pay_one_credit(world, 0, 0);
    pay_one_credit(world, 1, 1);
    pay_one_credit(world, count - 1, count - 1);
    sim_run(world, sim_now(world) + 5 * SIM_SECOND);
    assert_int_equal(results[RESULT(Paid)], count + 2);
    assert_int_equal(results[RESULT(Forgotten)], 1);
    assert_int_equal(sim_circulating(world), sim_supply(world));
    assert_true(sim_owned(world, sim_node(world, 1), &owned));
    assert_int_equal(owned, BALANCE + count);
    sim_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_every_credit_is_accounted_for),
                                       cmocka_unit_test(test_an_evicted_key_does_not_pay_again)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
