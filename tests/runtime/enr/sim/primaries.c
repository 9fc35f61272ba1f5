/* Services with a primary in the simulator. With the arguments SEED FILE, the program instead runs
   every fault once and writes the history of the lease, for history/leases.sh. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <node/node.h>
#include <scheduler/subsystem.h>

#include <inttypes.h>
#include <stdlib.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name
#define PATTERN(name) scheduler_replication_Replication_##name
#define CALL(name, ...) \
    (&(scheduler_subsystem_Call){.tag = scheduler_subsystem_Call_##name, .as.name = {__VA_ARGS__}})

enum { MAX_NODES = 9, STEP_MS = 20, FAILOVER_MS = 10000, FAULT_MS = 14000 };

typedef struct Fixture {
    sim_World *world;
    FILE *history; /* or NULL */
    uint64_t operations, pending[MAX_NODES];
    uint64_t latest_token; /* of any primary so far */
    bool has_answer;
    uint64_t ledger_token; /* according to the latest read */
} Fixture;

/* ---- the history ---- */

static uint64_t now_ms(const Fixture *f)
{
    return sim_now(f->world) / SIM_MS;
}

static uint64_t write_call(Fixture *f, const char *operation, uint32_t node, uint64_t claim,
                           uint64_t token)
{
    f->operations++;
    if (f->history)
        fprintf(f->history,
                "{\"event\":\"%s\",\"id\":%" PRIu64 ",\"node\":\"%s\",\"claim\":%" PRIu64
                ",\"token\":%" PRIu64 ",\"ms\":%" PRIu64 "}\n",
                operation, f->operations, sim_node(f->world, node)->name, claim, token, now_ms(f));
    return f->operations;
}

static void write_return(const Fixture *f, uint64_t id, const enr_leases_Lease *lease)
{
    if (f->history)
        fprintf(f->history,
                "{\"event\":\"return\",\"id\":%" PRIu64 ",\"status\":\"ok\",\"claim\":%" PRIu64
                ",\"token\":%" PRIu64 ",\"ms\":%" PRIu64 "}\n",
                id, lease->claim, lease->token, now_ms(f));
}

static void on_lease(void *user, uint32_t node, const enr_primaries_Claim *claim,
                     const economy_calls_PaymentResult *result)
{
    Fixture *f = user;
    const enr_primaries_LeaseOperation *operation = &claim->operation;
    if (result && result->tag == economy_calls_PaymentResult_Leased)
        write_return(f, f->pending[node], &result->as.Leased.lease);
    else if (result)
        return;
    else if (operation->tag == enr_primaries_LeaseOperation_Acquire)
        f->pending[node] = write_call(f, "acquire", node, claim->id, 0);
    else if (operation->tag == enr_primaries_LeaseOperation_Renew)
        f->pending[node] = write_call(f, "renew", node, claim->id, operation->as.Renew);
    else if (operation->tag == enr_primaries_LeaseOperation_Release)
        f->pending[node] = write_call(f, "release", node, claim->id, operation->as.Release);
    else
        f->pending[node] = write_call(f, "check", node, 0, 0);
}

static void on_read(void *user, sim_World *world, uint32_t node, uint64_t request,
                    const ledger_queries_ReadResult *result)
{
    Fixture *f = user;
    (void)world;
    (void)node;
    if (result->tag != ledger_queries_ReadResult_Read)
        return;
    assert_true(result->as.Read.answer.as.Primary.some);
    write_return(f, request, &result->as.Read.answer.as.Primary.value);
    f->ledger_token = result->as.Read.answer.as.Primary.value.token;
    f->has_answer = true;
}

/* ---- helpers ---- */

/* Also checks that there is at most one, and that tokens never decrease. */
static sim_Node *primary(Fixture *f)
{
    sim_Node *found = NULL;
    for (uint32_t i = 0; i < sim_count(f->world); i++)
        if (sim_is_primary(sim_node(f->world, i))) {
            assert_null(found);
            found = sim_node(f->world, i);
            assert_true(found->service.token >= f->latest_token);
            f->latest_token = found->service.token;
        }
    return found;
}

static void run_ms(Fixture *f, uint64_t ms)
{
    for (uint64_t end = now_ms(f) + ms; now_ms(f) < end; primary(f))
        sim_run(f->world, sim_now(f->world) + STEP_MS * SIM_MS);
}

/* Returns the primary with a greater token than `old`, which must start within `limit_ms`. */
static sim_Node *await_primary(Fixture *f, uint64_t old, uint64_t limit_ms)
{
    for (uint64_t end = now_ms(f) + limit_ms; !primary(f) || f->latest_token <= old;) {
        assert_true(now_ms(f) < end);
        run_ms(f, STEP_MS);
    }
    return primary(f);
}

static uint64_t read_token(Fixture *f, sim_Node *node)
{
    const ledger_queries_LedgerCall call = {
        .tag = ledger_queries_LedgerCall_Read,
        .as.Read = {write_call(f, "check", node->index, 0, 0),
                    {true, {0}},
                    {.tag = ledger_queries_Query_Primary, .as.Primary = dol_str(SIM_SERVICE)}}};
    f->has_answer = false;
    sim_call(f->world, node, CORE_CHANNEL_ledger, &call);
    run_ms(f, 2000);
    assert_true(f->has_answer);
    return f->ledger_token;
}

static sim_Config singleton(uint32_t nodes, uint32_t regions, uint64_t seed)
{
    sim_Config config = sim_default_config(nodes, regions);
    config.seed = seed;
    config.pay_every = 0;
    config.fixed_regions = config.service_primary = true;
    config.service_replicas = 1;
    return config;
}

static void start(Fixture *f, sim_Config config)
{
    char *why;
    f->world =
        sim_new(&config, &(sim_Listener){.user = f, .read = on_read, .lease = on_lease}, &why);
    assert_non_null(f->world);
}

static void finish(Fixture *f)
{
    assert_int_equal(sim_counts(f->world)->faults, 0);
    sim_free(f->world);
}

static void tell_all(Fixture *f, const scheduler_subsystem_Call *call)
{
    for (uint32_t i = 0; i < sim_count(f->world); i++)
        if (sim_is_alive(sim_node(f->world, i)))
            sim_call(f->world, sim_node(f->world, i), CORE_CHANNEL_scheduler, call);
}

static void approve(Fixture *f, bool is_approved)
{
    scheduler_approvals_Approval approval = {dol_str(SIM_SERVICE), dol_str("CRQ-7")};
    tell_all(f, CALL(Approved, {&approval, is_approved, 0}));
}

static void crash_process(Fixture *f, sim_Node *node)
{
    node->runs_service = false;
    sim_call(f->world, node, CORE_CHANNEL_scheduler, CALL(Exited, dol_str(SIM_SERVICE)));
}

/* ---- failover ---- */

static const struct Fault {
    sim_FaultKind kind;
    sim_Direction direction;
} faults[] = {{KIND(KillNode), SIM_BOTH_WAYS},        {KIND(PauseNode), SIM_BOTH_WAYS},
              {KIND(SuspendNode), SIM_BOTH_WAYS},     {KIND(PartitionNetwork), SIM_BOTH_WAYS},
              {KIND(PartitionNetwork), SIM_INCOMING}, {KIND(PartitionNetwork), SIM_OUTGOING}};

/* Lets the primary's process crash until the primary is the nexus, or is not. */
static sim_Node *choose_victim(Fixture *f, bool is_nexus)
{
    sim_Node *node = await_primary(f, 0, 3 * FAILOVER_MS);
    for (int tries = 0; (node == sim_leader(f->world, 0)) != is_nexus; tries++) {
        assert_true(tries < 100);
        crash_process(f, node);
        node = await_primary(f, f->latest_token, FAILOVER_MS);
        run_ms(f, 1000);
    }
    return node;
}

static void survive(Fixture *f, const struct Fault *fault, bool is_nexus)
{
    sim_Node *victim = choose_victim(f, is_nexus);
    uint64_t old = victim->service.token, began = now_ms(f);
    uint32_t id = sim_inject_fault(f->world, fault->kind, &victim->index, 1, fault->direction, 0,
                                   sim_now(f->world) + FAULT_MS * SIM_MS);
    sim_Node *successor = await_primary(f, old, FAILOVER_MS);
    uint64_t token = successor->service.token;
    assert_ptr_not_equal(successor, victim);
    assert_int_equal(read_token(f, successor), token);
    run_ms(f, began + FAULT_MS - now_ms(f));
    sim_heal(f->world, id);
    /* The former primary returns, takes nothing back, and learns that its token is outdated. */
    run_ms(f, 8000);
    assert_int_equal(read_token(f, victim), token);
    assert_ptr_equal(primary(f), successor);
    assert_int_equal(victim->service_addresses, 1);
}

static void survive_all(Fixture *f, sim_Config config)
{
    start(f, config);
    for (size_t i = 0; i < 2 * DOL_COUNT(faults); i++)
        survive(f, &faults[i / 2], i % 2);
    finish(f);
}

static void test_another_primary_runs_within_ten_seconds(void **state)
{
    (void)state;
    survive_all(&(Fixture){0}, singleton(3, 1, 1));
}

static void test_the_primary_outlives_the_nexus(void **state)
{
    Fixture f = {0};
    (void)state;
    start(&f, singleton(3, 1, 2));
    sim_Node *node = choose_victim(&f, false);
    uint64_t token = node->service.token;
    sim_kill(f.world, sim_leader(f.world, 0));
    run_ms(&f, 15000);
    assert_true(primary(&f) == node && f.latest_token == token);
    finish(&f);
}

/* A voter that restarts while the region has no quorum misses that time, so as the nexus it runs
   behind the voter that has stayed up. If that one is elected next, the lease must not end early.
 */
static void test_ledger_time_does_not_jump_past_a_lease(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 6; seed++) {
        Fixture f = {0};
        start(&f, singleton(3, 1, seed));
        run_ms(&f, 5000);
        sim_Node *nexus = sim_leader(f.world, 0);
        sim_Node *third = sim_node(f.world, (nexus->index + 1) % 3);
        sim_kill(f.world, nexus);
        sim_kill(f.world, third);
        uint32_t survivor = (nexus->index + 2) % 3;
        uint32_t id =
            sim_inject_fault(f.world, KIND(PartitionNetwork), &survivor, 1, 0, 0, SIM_NEVER);
        run_ms(&f, 8000);
        sim_start(f.world, nexus);
        sim_start(f.world, third);
        await_primary(&f, f.latest_token, 6 * FAILOVER_MS);
        sim_heal(f.world, id);
        run_ms(&f, 10000);
        survive(&f, &faults[1], true);
        finish(&f);
    }
}

static void test_two_regions_have_one_primary(void **state)
{
    Fixture f = {0};
    bool has_led[2] = {false, false};
    (void)state;
    start(&f, singleton(7, 2, 1));
    for (int tries = 0; !has_led[0] || !has_led[1]; tries++) {
        assert_true(tries < 100);
        sim_Node *node = await_primary(&f, f.latest_token, 3 * FAILOVER_MS);
        has_led[node->region] = true;
        run_ms(&f, 1000);
        crash_process(&f, node);
    }
    finish(&f);
}

/* ---- the replication patterns ---- */

static void test_a_gpu_singleton_needs_an_approval(void **state)
{
    Fixture f = {0};
    sim_Config config = singleton(3, 1, 1);
    (void)state;
    config.service_primary = false;
    config.service_replication = PATTERN(GpuSingleton);
    start(&f, config);
    run_ms(&f, 15000);
    assert_int_equal(sim_counts(f.world)->service_starts, 0);
    approve(&f, true);
    sim_Node *node = await_primary(&f, 0, FAILOVER_MS);
    tell_all(&f, CALL(Measured, .service = dol_str(SIM_SERVICE), .millicores = 100));
    run_ms(&f, 8000); /* overload must not add a replica */
    assert_true(primary(&f) == node && sim_counts(f.world)->service_starts == 1);
    approve(&f, false);
    run_ms(&f, FAILOVER_MS);
    assert_int_equal(sim_service_replicas(f.world), 0);
    finish(&f);
}

static void test_the_most_current_replica_is_promoted(void **state)
{
    (void)state;
    for (uint32_t offset = 1; offset <= 2; offset++) {
        Fixture f = {0};
        sim_Config config = singleton(3, 1, 1);
        config.service_replicas = 3;
        config.service_replication = PATTERN(StatefulRead);
        start(&f, config);
        run_ms(&f, 15000);
        assert_true(sim_service_replicas(f.world) == 3 &&
                    !primary(&f)); /* reads need no approval */
        approve(&f, true);
        sim_Node *first = await_primary(&f, 0, FAILOVER_MS);
        sim_Node *ahead = sim_node(f.world, (first->index + offset) % 3);
        run_ms(&f, 2000);
        tell_all(&f, CALL(Measured, .service = dol_str(SIM_SERVICE), .position = 7));
        sim_call(f.world, ahead, CORE_CHANNEL_scheduler,
                 CALL(Measured, .service = dol_str(SIM_SERVICE), .position = 8));
        assert_int_equal(sim_service_replicas(f.world), 3);
        sim_kill(f.world, first);
        assert_ptr_equal(await_primary(&f, f.latest_token, FAILOVER_MS), ahead);
        assert_int_equal(sim_service_replicas(f.world), 2);
        finish(&f);
    }
}

static void test_inference_starts_at_the_most_free_vram(void **state)
{
    (void)state;
    for (uint32_t best = 0; best < 3; best++) {
        Fixture f = {0};
        sim_Config config = singleton(3, 1, 1);
        config.service_primary = false;
        config.service_replication = PATTERN(GpuInference);
        start(&f, config);
        tell_all(&f, CALL(MeasuredGpu, .free_mb = 4096, .budget_mb = 8192));
        sim_call(f.world, sim_node(f.world, best), CORE_CHANNEL_scheduler,
                 CALL(MeasuredGpu, .free_mb = 6144, .budget_mb = 8192));
        run_ms(&f, 8000);
        assert_true(sim_service_replicas(f.world) == 1 && sim_node(f.world, best)->runs_service);
        /* A GPU that is more than 90 % in use adds a replica. */
        for (uint64_t extra = 0; extra <= 1; extra++) {
            sim_call(f.world, sim_node(f.world, best), CORE_CHANNEL_scheduler,
                     CALL(MeasuredGpu, .load = 900000 + extra, .budget_mb = 8192));
            sim_call(f.world, sim_node(f.world, best), CORE_CHANNEL_scheduler,
                     CALL(Measured, .service = dol_str(SIM_SERVICE)));
            run_ms(&f, 4000);
            assert_int_equal(sim_service_replicas(f.world), 1 + extra);
        }
        finish(&f);
    }
}

/* The levels 0, 1 and 2 give idle machines the weights 14.13, 7.07 and 4.71. */
static void test_offers_have_the_level_of_the_role(void **state)
{
    Fixture f = {0};
    sim_Config config = singleton(5, 1, 1);
    unsigned levels_seen = 0;
    (void)state;
    config.service_primary = false;
    config.service_replicas = 6; /* so that every node offers */
    start(&f, config);
    run_ms(&f, 20000);
    for (uint32_t i = 0; i < 5; i++) {
        sim_Node *node = sim_node(f.world, i);
        const scheduler_subsystem_Message request = {.tag =
                                                         scheduler_subsystem_Message_OfferRequest,
                                                     .as.OfferRequest = {1, dol_str(SIM_SERVICE)}};
        crash_process(&f, node);
        sim_send_now(f.world, sim_node(f.world, (i + 1) % 5), node, CORE_CHANNEL_scheduler,
                     &request);
        uint64_t level = core_state(node->mesh)->subsystems.scheduler.machine.level;
        assert_int_equal(level, i == 0 ? 0 : node == sim_leader(f.world, 0) ? 1 : 2);
        levels_seen |= 1u << level;
    }
    assert_int_equal(levels_seen, 7);
    finish(&f);
}

static int write_history(const char *seed, const char *path)
{
    Fixture f = {.history = fopen(path, "w")};
    sim_Config config = singleton(3, 1, strtoull(seed, NULL, 10));
    if (!f.history)
        return 2;
    survive_all(&f, config);
    return fclose(f.history) != 0;
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_another_primary_runs_within_ten_seconds),
        cmocka_unit_test(test_the_primary_outlives_the_nexus),
        cmocka_unit_test(test_ledger_time_does_not_jump_past_a_lease),
        cmocka_unit_test(test_two_regions_have_one_primary),
        cmocka_unit_test(test_a_gpu_singleton_needs_an_approval),
        cmocka_unit_test(test_the_most_current_replica_is_promoted),
        cmocka_unit_test(test_inference_starts_at_the_most_free_vram),
        cmocka_unit_test(test_offers_have_the_level_of_the_role)};
    return argc == 3 ? write_history(argv[1], argv[2]) : cmocka_run_group_tests(tests, NULL, NULL);
}
