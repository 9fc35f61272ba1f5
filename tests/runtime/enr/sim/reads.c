/* Tests linearizable reads in the simulator. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/authorization.h"
#include "enr/dev/sim/sim.h"

#include <node/node.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum { BALANCE = 1000 };

typedef struct Fixture {
    sim_World *world;
    unsigned answered, unavailable;
    uint64_t region, index, available; /* from the latest answer */
} Fixture;

static void on_read(void *user, sim_World *world, uint32_t node, uint64_t request,
                    const ledger_queries_ReadResult *result)
{
    Fixture *f = user;
    (void)world, (void)node, (void)request;
    if (result->tag != ledger_queries_ReadResult_Read) {
        f->unavailable++;
        return;
    }
    const ledger_queries_Reading *reading = &result->as.Read;
    f->answered++;
    f->region = reading->region.value;
    f->index = reading->index;
    if (reading->answer.as.Wallets.len == 1)
        f->available = reading->answer.as.Wallets.entries[0].value.available.amount;
}

static void run_ms(Fixture *f, uint64_t ms)
{
    sim_run(f->world, sim_now(f->world) + ms * SIM_MS);
}

/* The network is idle, so only the test changes balances. */
static void start(Fixture *f, uint32_t nodes, uint32_t regions, bool no_consensus)
{
    char *why;
    sim_Config config = sim_default_config(nodes, regions);
    config.pay_every = config.link.loss = 0;
    config.fixed_regions = config.no_remote_balances = true;
    config.no_consensus = no_consensus;
    *f = (Fixture){0};
    f->world = sim_new(&config, &(sim_Listener){.user = f, .read = on_read}, &why);
    assert_non_null(f->world);
    run_ms(f, 30000);
}

/* Starts a read of one wallet, or of all wallets if `owner` is NULL. */
static void ask(Fixture *f, sim_Node *reader, const sim_Node *owner)
{
    ledger_queries_LedgerCall call = {.tag = ledger_queries_LedgerCall_Read};
    call.as.Read.query.tag = owner ? ledger_queries_Query_Wallet : ledger_queries_Query_Wallets;
    if (owner)
        call.as.Read.query.as.Wallet.value = dol_str(owner->name);
    sim_call(f->world, reader, CORE_CHANNEL_ledger, &call);
}

static sim_Node *follower(Fixture *f)
{
    sim_Node *node = sim_node(f->world, 1);
    return node == sim_leader(f->world, 0) ? node + 1 : node;
}

static void test_any_node_reads_any_region(void **state)
{
    (void)state;
    for (int no_consensus = 0; no_consensus < 2; no_consensus++) {
        Fixture f;
        start(&f, 15, 2, no_consensus);
        for (uint32_t i = 0; i < 30; i++) {
            const sim_Node *owner = sim_node(f.world, 1 + i % 2);
            ask(&f, sim_node(f.world, i / 2), owner);
            run_ms(&f, 200);
            assert_int_equal(f.answered, i + 1);
            assert_int_equal(f.region, sim_region_id(f.world, owner->region));
            assert_int_equal(f.available, BALANCE);
        }
        sim_free(f.world);
    }
}

static void test_reads_share_rounds_and_write_nothing(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    ask(&f, follower(&f), follower(&f));
    run_ms(&f, 200);
    uint64_t index = f.index;
    for (int i = 0; i < 100; i++)
        ask(&f, follower(&f), follower(&f));
    run_ms(&f, 240);
    assert_int_equal(f.answered, 101);
    assert_int_equal(f.index, index);
    assert_in_range(core_state(sim_leader(f.world, 0)->mesh)->ledger.read_index.round, 2, 6);
    sim_free(f.world);
}

/* The nexus of an idle group goes on leading for many seconds after it was cut off. */
static void test_a_partitioned_nexus_does_not_answer(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    sim_Node *old = sim_leader(f.world, 0), *other = follower(&f);
    sim_inject_fault(f.world, KIND(PartitionNetwork), &old->index, 1, SIM_BOTH_WAYS, 0, SIM_NEVER);
    ask(&f, old, old);
    run_ms(&f, 6000);
    assert_int_equal(f.answered, 0);
    assert_int_equal(f.unavailable, 1);
    ask(&f, other, other);
    run_ms(&f, 6000);
    assert_int_equal(f.answered, 1);
    sim_free(f.world);
}

static void test_a_read_outlasts_an_election(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    sim_Node *reader = follower(&f);
    sim_kill(f.world, sim_leader(f.world, 0));
    ask(&f, reader, reader);
    run_ms(&f, 6000);
    assert_int_equal(f.answered, 1);
    sim_free(f.world);
}

static void test_only_the_nexus_may_answer(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    sim_Node *reader = sim_node(f.world, 0);
    ask(&f, reader, reader);
    ledger_messages_LedgerMessage forged = {.tag = ledger_messages_LedgerMessage_Answer};
    forged.as.Answer.id = core_state(reader->mesh)->ledger.reader.pending.entries[0].key;
    sim_send_now(f.world, follower(&f), reader, CORE_CHANNEL_ledger, &forged);
    assert_int_equal(f.answered, 0);
    assert_int_equal(core_refusals(reader->mesh, mesh_channel_Refusal_Invalid), 1);
    run_ms(&f, 200);
    assert_int_equal(f.available, BALANCE);
    sim_free(f.world);
}

static void test_a_replayed_answer_completes_no_later_read(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    sim_Node *reader = follower(&f);
    ask(&f, reader, reader);
    ledger_messages_LedgerMessage old = {.tag = ledger_messages_LedgerMessage_Answer};
    old.as.Answer.id = core_state(reader->mesh)->ledger.reader.pending.entries[0].key;
    run_ms(&f, 200);
    sim_kill(f.world, reader);
    sim_start(f.world, reader);
    run_ms(&f, 2000);
    ask(&f, reader, reader);
    sim_send_now(f.world, sim_leader(f.world, 0), reader, CORE_CHANNEL_ledger, &old);
    assert_int_equal(f.answered, 1);
    run_ms(&f, 200);
    assert_int_equal(f.answered, 2);
    sim_free(f.world);
}

static void test_a_flood_of_queries_is_bounded_and_delays_no_other_node(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    sim_Node *nexus = sim_leader(f.world, 0), *reader = sim_node(f.world, 0);
    ledger_messages_LedgerMessage flood = {.tag = ledger_messages_LedgerMessage_Query};
    flood.as.Query.region.value = sim_region_id(f.world, 0);
    flood.as.Query.query.as.Wallet.value = dol_str("nobody");
    for (; flood.as.Query.id < 2000; flood.as.Query.id++)
        sim_send_now(f.world, follower(&f), nexus, CORE_CHANNEL_ledger, &flood);
    assert_int_equal(core_state(nexus->mesh)->ledger.read_index.waiting.entries[0].value.len, 256);
    ask(&f, reader, reader);
    run_ms(&f, 240);
    assert_int_equal(f.answered, 1);
    assert_int_equal(core_state(nexus->mesh)->ledger.read_index.waiting.len, 0);
    sim_free(f.world);
}

/* Reads over the limit are delayed, not lost. */
static void test_large_answers_are_rate_limited(void **state)
{
    Fixture f;
    (void)state;
    start(&f, 4, 1, false);
    for (int i = 0; i < 150; i++)
        ask(&f, follower(&f), NULL);
    run_ms(&f, 500);
    assert_in_range(f.answered, 50, 100);
    run_ms(&f, 4000);
    assert_int_equal(f.answered, 150);
    sim_free(f.world);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_node_reads_any_region),
        cmocka_unit_test(test_reads_share_rounds_and_write_nothing),
        cmocka_unit_test(test_a_partitioned_nexus_does_not_answer),
        cmocka_unit_test(test_a_read_outlasts_an_election),
        cmocka_unit_test(test_only_the_nexus_may_answer),
        cmocka_unit_test(test_a_replayed_answer_completes_no_later_read),
        cmocka_unit_test(test_a_flood_of_queries_is_bounded_and_delays_no_other_node),
        cmocka_unit_test(test_large_answers_are_rate_limited)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
