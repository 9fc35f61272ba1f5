/* Tests payments during network partitions and while voters lose their logs. The simulator records
   every purchase and audits the ledgers against that record. SEEDS=1000 runs more seeds, FIRST=1001
   sets the first seed, and an argument selects tests: SEEDS=10000 partition test_halves. */
/* LONG */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "settings.h"
#include "enr/dev/sim/inner.h"

#include <node/node.h>

#define CUT chaos_scenarios_ChaosAction_action_type_PartitionNetwork
#define KILL chaos_scenarios_ChaosAction_action_type_KillNode
enum { NODES = 24, SAVING = 40 * SIM_SECOND, SEEDS = 4 };
/* Time limits. They allow for a node's clock, which drifts and has millisecond resolution. */
enum { REFUSAL = SIM_SECOND + 2 * SIM_MS, AGREEMENT = 5 * SIM_SECOND };

static uint64_t seeds(void)
{
    return setting("SEEDS", SEEDS);
}

static sim_World *begin_with(uint64_t seed, uint64_t balance, sim_Time pay_every)
{
    const sim_Config plan = {
        .leaves = 20,
        .nexuses = 3,
        .poteau_mitans = 1,
        .seed = setting("FIRST", 1) + seed - 1,
        .balance = balance,
        .reserve = 1000,
        .pay_every = pay_every,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 1000, .twice = 1000},
        .skew = 200,
        .drift = 50};
    char *why;
    sim_World *world = sim_new(&plan, NULL, &why);
    assert_non_null(world);
    return world;
}

static sim_World *begin(uint64_t seed)
{
    return begin_with(seed, 1000, 5 * SIM_SECOND);
}

/* Checks that no credit was created, lost or spent twice. */
static void audit(sim_World *world)
{
    assert_int_equal(sim_circulating(world), sim_supply(world));
    assert_int_equal(sim_contradictions(world), 0);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        uint64_t amount;
        assert_true(!sim_owned(world, sim_node(world, i), &amount) ||
                    sim_explains(world, sim_node(world, i), amount));
    }
}

static void run_and_audit(sim_World *world, sim_Time time)
{
    for (sim_Time end = sim_now(world) + time; sim_now(world) < end;) {
        sim_run(world, sim_now(world) + SIM_SECOND);
        audit(world);
    }
}

/* Returns the index of the last entry that a node has applied, or 0 if it has no replica. */
static uint64_t applied(const sim_Node *node)
{
    const node_node_Node *state = core_state(node->mesh);
    return state->ledger.replica.some ? state->ledger.replica.value.applied : 0;
}

/* Heals the partition, and returns the time until all replicas have applied the earlier entries. */
static sim_Time heal(sim_World *world, uint32_t fault)
{
    uint64_t written[3] = {0};
    sim_Time begin = sim_now(world);
    for (uint32_t i = 0; i < NODES; i++) {
        const sim_Node *node = sim_node(world, i);
        if (applied(node) > written[node->region])
            written[node->region] = applied(node);
    }
    sim_heal(world, fault);
    for (uint32_t i = 0; i < NODES; i++) {
        const sim_Node *node = sim_node(world, i);
        while (core_state(node->mesh)->ledger.replica.some &&
               applied(node) < written[node->region] && sim_now(world) < begin + 60 * SIM_SECOND)
            sim_run(world, sim_now(world) + 100 * SIM_MS);
    }
    return sim_now(world) - begin;
}

static sim_Time longer(sim_Time a, sim_Time b)
{
    return a > b ? a : b;
}

/* Isolates 8 random nodes for 10 to 70 s; dead voters are replaced after 30 s. A payer can buy if
   its region has a quorum on its side of the partition. Otherwise it is refused within a second. */
static void test_halves(void **state)
{
    (void)state;
    uint64_t done = 0, failed = 0, refused = 0, seconds = 0;
    sim_Time refusal = 0, agreement = 0;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_World *world = begin(seed);
        sim_Random random = {sim_config(world)->seed};
        uint32_t cut[8];
        run_and_audit(world, 30 * SIM_SECOND);
        for (uint32_t i = 0; i < 8; i++)
            cut[i] = 3 * i + (uint32_t)sim_below(&random, 3);
        uint32_t fault = sim_inject_fault(world, CUT, cut, 8, 0, 0, SIM_NEVER);
        uint64_t ttl = 70 - (sim_config(world)->seed - 1) * 19 % 61;
        run_and_audit(world, ttl * SIM_SECOND);
        seconds += ttl;
        sim_Time slowest = 0;
        for (int side = 0; side < 2; side++) {
            done += sim_traffic(world, side)->inside_done;
            failed += sim_traffic(world, side)->inside_failed;
            refused += sim_traffic(world, side)->without_replica;
            slowest = longer(slowest, sim_traffic(world, side)->slowest);
        }
        sim_Time healing = heal(world, fault);
        if (slowest > REFUSAL || healing > AGREEMENT)
            print_message("too slow with FIRST=%lu: a refusal %lu ms, agreement %lu ms\n",
                          (unsigned long)sim_config(world)->seed, (unsigned long)(slowest / SIM_MS),
                          (unsigned long)(healing / SIM_MS));
        refusal = longer(refusal, slowest);
        agreement = longer(agreement, healing);
        run_and_audit(world, 30 * SIM_SECOND);
        sim_free(world);
    }
    print_message("%lu paid, %lu failed; %lu refused, each within %lu ms; replicas agreed within "
                  "%lu ms\n",
                  (unsigned long)done, (unsigned long)failed, (unsigned long)refused,
                  (unsigned long)(refusal / SIM_MS), (unsigned long)(agreement / SIM_MS));
    assert_true(done * 60 > 100 * seconds && refused > 0);
    assert_true(failed * 200 <= done + failed); /* at least 99.5 % succeed */
    assert_true(refusal <= REFUSAL && agreement <= AGREEMENT);
}

/* A node that spends only its prefunded remote balances. */
typedef struct Saver {
    sim_Node *node;
    bool short_of_rights;    /* it has used 90 % of them */
    sim_Traffic first, last; /* after detecting the partition, before running low */
} Saver;

/* Partitions all but two nodes of a region from the network. Returns the fault's id. */
static uint32_t leave_two(sim_World *world, uint32_t region, Saver savers[2])
{
    uint32_t cut[NODES], count = 0, left = 0;
    for (uint32_t i = 0; i < NODES; i++) {
        if (sim_node(world, i)->region != region)
            continue;
        if (left < 2)
            savers[left++] = (Saver){.node = sim_node(world, i)};
        else
            cut[count++] = i;
    }
    return sim_inject_fault(world, CUT, cut, count, 0, 0, SIM_NEVER);
}

/* Lets the nodes buy four times a second until `end`. */
static void live_on_rights(sim_World *world, Saver savers[2], uint64_t rights, sim_Time end)
{
    sim_Time noticed = sim_now(world) + 10 * SIM_SECOND;
    for (; sim_now(world) < end; sim_run(world, sim_now(world) + 250 * SIM_MS)) {
        if (sim_now(world) % SIM_SECOND == 0)
            audit(world);
        for (Saver *saver = savers; saver < savers + 2; saver++) {
            const sim_Node *node = saver->node;
            uint64_t cost = node->spent + node->spent / 50; /* with the tax */
            assert_true(cost <= rights + node->earned + node->maybe_earned);
            saver->short_of_rights |= cost > rights * 9 / 10 + node->earned;
            if (sim_now(world) <= noticed)
                saver->first = node->traffic;
            if (!saver->short_of_rights)
                saver->last = node->traffic;
            sim_buy(world, saver->node);
        }
    }
}

/* Two nodes are partitioned from the rest of their region, and are the only buyers. They spend
   their prefunded balances and earnings in other regions, but never more. Until 90% of that is
   spent, 99.5% of their purchases succeed. */
static void test_rights(void **state)
{
    (void)state;
    enum { BALANCE = 5000, PUT_ASIDE = BALANCE / 5 };
    uint64_t paid = 0, refused = 0, exhausted = 0;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_World *world = begin_with(seed, BALANCE, SIM_NEVER / 4);
        Saver savers[2];
        run_and_audit(world, SAVING);
        uint32_t fault = leave_two(world, 2, savers);
        live_on_rights(world, savers, PUT_ASIDE, SAVING + 280 * SIM_SECOND);
        for (const Saver *saver = savers; saver < savers + 2; saver++) {
            paid += saver->last.with_rights - saver->first.with_rights;
            refused += saver->last.without_replica - saver->first.without_replica;
            exhausted += saver->short_of_rights;
        }
        audit(world);
        sim_heal(world, fault);
        run_and_audit(world, 60 * SIM_SECOND);
        sim_free(world);
    }
    print_message("%lu paid with rights, %lu refused; %lu of %lu nodes used more than 90 %%\n",
                  (unsigned long)paid, (unsigned long)refused, (unsigned long)exhausted,
                  (unsigned long)(2 * seeds()));
    assert_true(exhausted >= seeds()); /* a node may earn much from the other one */
    assert_true(refused * 200 <= paid + refused);
}

/* Each node is isolated until it has declared all others dead. Then three voters of a region are
   reconnected, and elect a nexus before gossip reports them alive. The nexus must not conclude that
   it is the only remaining voter, and its membership view must recover soon. */
static void test_all_alone(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_World *world = begin(seed);
        uint32_t faults[NODES];
        run_and_audit(world, 10 * SIM_SECOND);
        for (uint32_t i = 0; i < NODES; i++)
            faults[i] = sim_inject_fault(world, CUT, &i, 1, 0, 0, SIM_NEVER);
        run_and_audit(world, 70 * SIM_SECOND);
        for (uint32_t i = 0, met = 0; i < NODES && met < 3; i++)
            if (sim_node(world, i)->region == 1 && applied(sim_node(world, i))) {
                sim_heal(world, faults[i]);
                met++;
            }
        run_and_audit(world, 15 * SIM_SECOND);
        const sim_Node *nexus = sim_leader(world, 1);
        assert_non_null(nexus);
        assert_true(core_state(nexus->mesh)->mesh.leadership.voters.len >= 3);
        for (uint32_t i = 0; i < NODES; i++) {
            const sim_Node *node = sim_node(world, i);
            mesh_messages_MemberState member_state;
            assert_true(core_member_state(nexus->mesh, dol_str(node->name), &member_state));
            assert_true(node->side || member_state == mesh_messages_MemberState_Alive);
        }
        sim_free(world);
    }
}

/* ---- asymmetric partitions ---- */

static uint32_t nexus_of(sim_World *world, uint32_t region)
{
    assert_non_null(sim_leader(world, region));
    return sim_leader(world, region)->index;
}

/* Returns a running voter of region 1 that does not lead it, after skipping some. */
static uint32_t follower(sim_World *world, uint32_t skipped)
{
    const sim_Node *nexus = sim_node(world, nexus_of(world, 1));
    const dol_List_enr_types_NodeId *voters = &core_state(nexus->mesh)->mesh.leadership.voters;
    for (uint32_t i = 0; i < voters->len; i++) {
        const sim_Node *voter = sim_find(world, voters->data[i].value);
        if (voter != nexus && sim_is_alive(voter) && !skipped--)
            return voter->index;
    }
    fail();
    return 0;
}

/* A voter that cannot send still receives the log; a voter that cannot receive does not. */
static void test_directions(void **state)
{
    (void)state;
    for (sim_Direction way = SIM_BOTH_WAYS; way <= SIM_OUTGOING; way++) {
        sim_World *world = begin(1);
        sim_run(world, 30 * SIM_SECOND);
        uint32_t voter = follower(world, 0);
        uint32_t fault = sim_inject_fault(world, CUT, &voter, 1, way, 0, SIM_NEVER);
        sim_run(world, sim_now(world) + 50 * SIM_MS); /* frames still in flight */
        uint64_t before = applied(sim_node(world, voter));
        run_and_audit(world, 5 * SIM_SECOND);
        assert_true(sim_effects(world, fault) > 0);
        assert_int_equal(applied(sim_node(world, voter)) > before, way == SIM_OUTGOING);
        sim_free(world);
    }
}

/* A nexus that cannot receive or cannot send is replaced within 8 s, and purchases continue. */
static void test_one_way(void **state)
{
    (void)state;
    for (sim_Direction way = SIM_INCOMING; way <= SIM_OUTGOING; way++) {
        uint64_t done = 0, failed = 0;
        for (uint64_t seed = 1; seed <= seeds(); seed++) {
            sim_World *world = begin(seed);
            sim_run(world, 30 * SIM_SECOND);
            uint32_t nexus = nexus_of(world, 1);
            uint32_t fault = sim_inject_fault(world, CUT, &nexus, 1, way, 0, SIM_NEVER);
            while (!sim_leader(world, 1) || nexus_of(world, 1) == nexus) {
                assert_true(sim_now(world) < 38 * SIM_SECOND);
                run_and_audit(world, SIM_SECOND);
            }
            run_and_audit(world, 80 * SIM_SECOND);
            done += sim_traffic(world, false)->inside_done;
            failed += sim_traffic(world, false)->inside_failed;
            sim_heal(world, fault);
            run_and_audit(world, 30 * SIM_SECOND);
            sim_free(world);
        }
        print_message("%lu paid, %lu failed\n", (unsigned long)done, (unsigned long)failed);
        assert_true(done > 300 * seeds());
        assert_true(failed * 200 <= done + failed);
    }
}

/* ---- damaged logs ---- */

/* Restarts a voter with a flipped bit in its log. */
static void damage(sim_World *world, uint32_t voter)
{
    uint32_t fault = sim_inject_fault(world, KILL, &voter, 1, 1, 0, SIM_NEVER);
    assert_int_equal(sim_effects(world, fault), 1);
    sim_heal(world, fault);
    assert_int_equal(applied(sim_node(world, voter)), 0);
}

/* Returns whether region 1 writes entries in the next twenty seconds. */
static bool writes(sim_World *world, uint32_t witness)
{
    uint64_t before = applied(sim_node(world, witness));
    run_and_audit(world, 20 * SIM_SECOND);
    return applied(sim_node(world, witness)) > before;
}

/* Two of five voters lose their logs, one of them again while it is being replaced. Afterwards the
   region survives the death of two others, so both must be voters again. */
static void test_damage(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_World *world = begin(seed);
        run_and_audit(world, 30 * SIM_SECOND);
        uint32_t first = follower(world, 0), second = follower(world, 1);
        uint32_t others[2] = {follower(world, 2), nexus_of(world, 1)};
        damage(world, first);
        damage(world, second);
        while (!applied(sim_node(world, first))) {
            assert_true(sim_now(world) < 40 * SIM_SECOND);
            sim_run(world, sim_now(world) + 10 * SIM_MS);
        }
        sim_run(world, sim_now(world) + 10 * SIM_MS); /* until the snapshot is on disk */
        damage(world, first);
        run_and_audit(world, 10 * SIM_SECOND);
        sim_inject_fault(world, KILL, others, 2, 0, 0, SIM_NEVER);
        sim_run(world, sim_now(world) + 5 * SIM_SECOND);
        assert_true(writes(world, first));
        sim_free(world);
    }
}

/* Three of five voters lose their logs at once. They may have had the only copies of a committed
   payment, so the other two must not continue. */
static void test_too_much_damage(void **state)
{
    (void)state;
    sim_World *world = begin(1);
    run_and_audit(world, 30 * SIM_SECOND);
    uint32_t voters[] = {follower(world, 0), follower(world, 1), nexus_of(world, 1)};
    uint32_t witness = follower(world, 2);
    for (size_t i = 0; i < DOL_COUNT(voters); i++)
        damage(world, voters[i]);
    run_and_audit(world, SIM_SECOND);
    assert_false(writes(world, witness));
    assert_false(sim_can_write(world, sim_node(world, witness)));
    sim_free(world);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_halves),         cmocka_unit_test(test_rights),
        cmocka_unit_test(test_all_alone),      cmocka_unit_test(test_directions),
        cmocka_unit_test(test_one_way),        cmocka_unit_test(test_damage),
        cmocka_unit_test(test_too_much_damage)};
    if (argc > 1)
        choose_test(tests, DOL_COUNT(tests), argv[1]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
