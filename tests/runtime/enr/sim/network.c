/* Tests of the simulated network, with several seeds. */
/* LONG */
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "settings.h"
#include "enr/dev/sim/sim.h"

#include <node/status.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name
enum { SEEDS = 5, STEP = 100 * SIM_MS };

static const sim_Config plan_of_24 = {
    .leaves = 20,
    .nexuses = 3,
    .poteau_mitans = 1,
    .seed = 1,
    .balance = 1000,
    .reserve = 1000,
    .pay_every = 5 * SIM_SECOND,
    .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 10000, .twice = 1000},
    .skew = 200,
    .drift = 50};

/* SEEDS=1000 runs more networks. */
static uint64_t seeds(void)
{
    return setting("SEEDS", SEEDS);
}

/* The nodes that have led each region, by term. */
enum { TERMS = 1000, NODES = 24 };
static uint32_t leaders[3][TERMS];

/* A region has at most one nexus per term. */
static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    (void)user;
    (void)world;
    assert_true(region < 3 && term < TERMS);
    assert_true(!leaders[region][term] || leaders[region][term] == node + 1);
    leaders[region][term] = node + 1;
}

static sim_World *begin_with(sim_Config plan)
{
    const sim_Listener listener = {.leader = on_leader};
    char *why;
    memset(leaders, 0, sizeof leaders);
    sim_World *world = sim_new(&plan, &listener, &why);
    assert_non_null(world);
    return world;
}

static sim_World *begin(uint64_t seed, uint32_t loss)
{
    sim_Config plan = plan_of_24;
    plan.seed = seed;
    plan.link.loss = loss;
    return begin_with(plan);
}

static sim_Node *nexus_of(sim_World *world, uint32_t region)
{
    sim_Node *nexus = sim_leader(world, region);
    assert_non_null(nexus);
    return nexus;
}

/* ---- equal seeds give equal runs ---- */

static uint64_t run(uint64_t seed)
{
    sim_World *world = begin(seed, 10000);
    sim_run(world, 30 * SIM_SECOND);
    uint32_t victim = nexus_of(world, 1)->index;
    sim_inject_fault(world, KIND(KillNode), &victim, 1, 0, 0, SIM_NEVER);
    sim_run(world, 90 * SIM_SECOND);
    uint64_t hash = sim_hash(world);
    sim_free(world);
    return hash;
}

static void test_determinism(void **state)
{
    (void)state;
    uint64_t last = 0;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        uint64_t hash = run(seed);
        assert_int_equal(hash, run(seed));
        assert_int_not_equal(hash, last);
        last = hash;
    }
}

/* ---- a nexus dies ---- */

static bool all_suspect(sim_World *world, const sim_Node *victim)
{
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        mesh_messages_MemberState member_state;
        if (!sim_is_alive(node))
            continue;
        assert_true(core_member_state(node->mesh, dol_str(victim->name), &member_state));
        if (member_state == mesh_messages_MemberState_Alive)
            return false;
    }
    return true;
}

static bool all_follow_another(sim_World *world, const sim_Node *victim)
{
    const sim_Node *leader = sim_leader(world, victim->region);
    if (!leader || leader == victim)
        return false;
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        node_status_NodeStatus node_status;
        if (!sim_is_alive(node) || node->region != victim->region)
            continue;
        assert_true(core_status(node->mesh, &node_status));
        if (!node_status.nexus.some || sim_find(world, node_status.nexus.value.value) != leader)
            return false;
    }
    return true;
}

static void test_takeover(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_World *world = begin(seed, 10000);
        sim_run(world, 30 * SIM_SECOND);
        uint32_t victim = nexus_of(world, 0)->index;
        sim_Time missed = 0, replaced = 0, died = sim_now(world);
        sim_inject_fault(world, KIND(KillNode), &victim, 1, 0, 0, SIM_NEVER);
        while (!missed || !replaced) {
            sim_run(world, sim_now(world) + STEP);
            assert_true(sim_now(world) - died < 30 * SIM_SECOND);
            if (!missed && all_suspect(world, sim_node(world, victim)))
                missed = sim_now(world) - died;
            if (!replaced && all_follow_another(world, sim_node(world, victim)))
                replaced = sim_now(world) - died;
        }
        assert_true(missed <= 5 * SIM_SECOND);
        assert_true(replaced <= 8 * SIM_SECOND);
        sim_free(world);
    }
}

/* ---- credits ---- */

/* Checks that the credits in circulation equal the supply, and that each balance is consistent with
   the node's purchases. */
static void audit(sim_World *world)
{
    assert_int_equal(sim_circulating(world), sim_supply(world));
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *owner = sim_node(world, i);
        uint64_t amount;
        if (sim_is_alive(owner) && sim_owned(world, owner, &amount) &&
            !sim_explains(world, owner, amount))
            fail_msg("at %" PRIu64 " ms, %s has %" PRIu64 " credits; it earned %" PRIu64
                     " (perhaps %" PRIu64 " more) and spent %" PRIu64 " (perhaps %" PRIu64 " more)",
                     sim_now(world) / SIM_MS, owner->name, amount, owner->earned,
                     owner->maybe_earned, owner->spent, owner->maybe_spent);
    }
}

/* Runs a network for two minutes while nodes die, and audits the ledgers against the purchases. */
static sim_World *run_with_deaths(sim_Config plan)
{
    plan.link.loss = 100000;
    sim_World *world = begin_with(plan);
    for (uint32_t i = 0; i < 60; i++) {
        sim_run(world, sim_now(world) + 2 * SIM_SECOND);
        sim_circulating(world); /* a node killed now may have the most up-to-date replica */
        uint32_t node = (uint32_t)(plan.seed + 7 * i) % sim_count(world);
        if (i % 10 == 3)
            sim_inject_fault(world, KIND(KillNode), &node, 1, 0, 0, SIM_NEVER);
        if (i % 10 == 6)
            for (uint32_t k = 0; k < sim_count(world); k++)
                sim_start(world, sim_node(world, k));
        audit(world);
        assert_int_equal(sim_contradictions(world), 0);
    }
    assert_int_equal(sim_counts(world)->faults, 0);
    assert_in_range(sim_counts(world)->largest, 1, CORE_FRAME_MAX_BYTES);
    return world;
}

static void test_credits(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_Config plan = plan_of_24;
        plan.seed = seed;
        sim_World *world = run_with_deaths(plan);
        assert_true(sim_counts(world)->ended[economy_calls_PaymentResult_Paid] > 300);
        sim_free(world);
    }
}

/* Each trade must be paid exactly once, whichever nodes die. */
static void test_market(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_Config plan = plan_of_24;
        plan.seed = seed;
        plan.pay_every = 0;
        plan.trade_every = 2 * SIM_SECOND; /* some of these calls only confirm a trade */
        sim_World *world = run_with_deaths(plan);
        assert_in_range(sim_counts(world)->fills, 301, UINT32_MAX);
        assert_in_range(sim_counts(world)->fees, 51, UINT32_MAX);
        sim_free(world);
    }
}

/* The comparison with purchases must notice a wrong balance. */
static void test_audit_notices(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 10 * SIM_SECOND);
    const sim_Node *node = sim_node(world, 3);
    assert_true(sim_explains(world, node, 1000 + node->earned - node->spent));
    assert_false(sim_explains(world, node, 1100 + node->earned - node->spent));
    assert_false(sim_explains(world, node, 800 + node->earned - node->spent));
    sim_free(world);
}

/* ---- faults that must have no effect ---- */

static void test_pause(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    uint32_t sleeper = 5;
    sim_inject_fault(world, KIND(PauseNode), &sleeper, 1, 0, 0, 40 * SIM_SECOND);
    sim_run(world, 39 * SIM_SECOND);
    mesh_messages_MemberState member_state;
    assert_true(core_member_state(sim_node(world, 1)->mesh, dol_str(sim_node(world, sleeper)->name),
                                  &member_state));
    assert_int_equal(member_state, mesh_messages_MemberState_Suspect);
    sim_run(world, 60 * SIM_SECOND);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        node_status_NodeStatus node_status;
        assert_true(core_status(sim_node(world, i)->mesh, &node_status));
        assert_int_equal(node_status.isolated.len, 0); /* its credits were never frozen */
        assert_int_equal(node_status.closed_gates.len, 0);
    }
    sim_free(world);
}

/* ---- measurements ---- */

/* Returns the mean network entropy that the nodes measure after five minutes on the given links. */
static double measured_entropy(uint32_t loss, sim_Time jitter)
{
    sim_Config plan = plan_of_24;
    char *why;
    double sum = 0;
    plan.link = (sim_Link){.latency = 5 * SIM_MS, .jitter = jitter, .loss = loss};
    plan.pay_every = 0;
    sim_World *world = sim_new(&plan, NULL, &why);
    assert_non_null(world);
    sim_run(world, 300 * SIM_SECOND);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        node_status_NodeStatus node_status;
        assert_true(core_status(sim_node(world, i)->mesh, &node_status));
        sum += node_status.entropy.network;
    }
    sim_free(world);
    return sum / NODES;
}

/* A hop contributes 0.1. At 10% packet loss, 19% of the probes fail, and loss has weight 5.0.
   Jitter is 0 to 400 ms in each direction, so the one-way estimate has a mean deviation of 67 ms,
   with weight 0.01 per ms. */
static void test_link_stats(void **state)
{
    (void)state;
    assert_true(measured_entropy(0, 0) < 0.2);
    assert_in_range((int)(100 * measured_entropy(100000, 0)), 70, 140);
    assert_in_range((int)(100 * measured_entropy(0, 400 * SIM_MS)), 50, 110);
}

/* In an idle network, 12 probe pairs send 24 frames per second, and digests, reports and aggregates
   add fewer than 10. This must remain true while the clocks drift apart by several seconds. Without
   pairing, the probes alone would take 48 frames. */
static void test_pairs_survive_drift(void **state)
{
    (void)state;
    sim_Config plan = plan_of_24;
    plan.link.loss = 0;
    plan.pay_every = 0;
    plan.no_consensus = true; /* so that no heartbeats are counted */
    plan.drift = 5000;
    sim_World *world = begin_with(plan);
    sim_run(world, 900 * SIM_SECOND);
    uint64_t before = sim_counts(world)->frames;
    sim_run(world, 1000 * SIM_SECOND);
    assert_in_range(sim_counts(world)->frames - before, 24 * 100, 36 * 100);
    sim_free(world);
}

/* ---- Byzantine nodes ---- */

/* Delivers a frame to a node as if another node had sent it, at the receiver's local time. */
static void forge(sim_World *world, uint32_t from, const sim_Node *to, core_ChannelId channel,
                  const void *message)
{
    sim_send_now(world, sim_node(world, from), to, channel, message);
}

/* Places an order for 5 units at 10 credits in the market of a node's region. */
static void offer(sim_World *world, const sim_Node *node, bool buys)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_Trade};
    message.as.Trade.offer = (enr_accounts_MarketOrder){.id = {node->index},
                                                        .node = {dol_str(node->name)},
                                                        .buys = buys,
                                                        .price = {10},
                                                        .quantity = 5,
                                                        .ttl = {60000}};
    sim_call(world, sim_node(world, node->index), CORE_CHANNEL_economy, &message);
    sim_run(world, sim_now(world) + SIM_SECOND);
}

/* Confirms the delivery of the only open trade in the buyer's region. */
static void confirm_trade(sim_World *world, const sim_Node *buyer)
{
    const ledger_ledger_Ledger *ledger =
        &core_state(nexus_of(world, buyer->region)->mesh)->ledger.replica.value.machine.ledger;
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Amend,
                                      .as.Amend.action = economy_calls_MarketAction_Confirm};
    uint32_t trades = 0;
    const dol_List reservations = {ledger->reservations.entries, ledger->reservations.len,
                                   ledger->reservations.cap};
    for (uint32_t i = 0; i < reservations.len; i++) {
        const dol_Map_enr_types_ReservationId_enr_accounts_Reservation_entry *entry =
            dol_get(reservations, i, sizeof *entry);
        if (entry->value.delivery.some) {
            call.as.Amend.id = entry->value.id;
            trades++;
        }
    }
    assert_int_equal(trades, 1);
    sim_call(world, sim_node(world, buyer->index), CORE_CHANNEL_economy, &call);
    sim_run(world, sim_now(world) + SIM_SECOND);
}

static uint64_t owned(sim_World *world, const sim_Node *node)
{
    uint64_t amount;
    sim_circulating(world);
    assert_true(sim_owned(world, node, &amount));
    return amount;
}

/* A resting bid survives the death of the nexus, and is filled under the next nexus. */
static void test_order_survives(void **state)
{
    (void)state;
    sim_Config plan = plan_of_24;
    plan.pay_every = 0;
    plan.link.loss = 0;
    sim_World *world = begin_with(plan);
    sim_run(world, 30 * SIM_SECOND);
    const sim_Node *nexus = nexus_of(world, 1), *buyer = NULL, *seller = NULL;
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (sim_node(world, i)->region == 1 && sim_node(world, i) != nexus) {
            seller = buyer;
            buyer = sim_node(world, i);
        }
    uint64_t had = owned(world, buyer), earned = owned(world, seller);
    offer(world, buyer, true);
    uint32_t victim = nexus->index;
    sim_inject_fault(world, KIND(KillNode), &victim, 1, 0, 0, SIM_NEVER);
    sim_run(world, sim_now(world) + 10 * SIM_SECOND);
    assert_int_equal(owned(world, buyer), had);
    offer(world, seller, false);
    assert_int_equal(owned(world, seller), earned); /* the price is in escrow */
    confirm_trade(world, buyer);
    assert_int_equal(owned(world, buyer), had - 50);
    assert_int_equal(owned(world, seller), earned + 50 - 1); /* the tax is 2 % */
    sim_free(world);
}

/* Gossips to all nodes that a node leads region 1, with a much higher term than the real nexus. */
static void forge_claim(sim_World *world, const sim_Node *named, uint64_t incarnation)
{
    mesh_messages_Update claim = {.tag = mesh_messages_Update_Announced,
                                  .as.Announced = {.node = {dol_str(named->name)},
                                                   .incarnation = incarnation,
                                                   .term = 1000,
                                                   .role = enr_types_NodeRole_Nexus,
                                                   .health_passing = true}};
    mesh_messages_MeshMessage gossip = {.tag = mesh_messages_MeshMessage_Gossip};
    gossip.as.Gossip.updates = (dol_List_mesh_messages_Update){&claim, 1, 0};
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (sim_is_alive(sim_node(world, i)) && i != named->index)
            forge(world, named->index, sim_node(world, i), CORE_CHANNEL_mesh, &gossip);
}

static sim_Node *follower_in(sim_World *world, uint32_t region)
{
    uint32_t i = 1; /* node 0 is the poteau-mitan */
    while (sim_node(world, i)->region != region || sim_node(world, i) == nexus_of(world, region))
        i++;
    return sim_node(world, i);
}

/* After a partition, stale gossip declares live voters dead. This test repeats such gossip, and the
   nexus must not remove the voter. */
static void test_false_loss(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    const sim_Node *nexus = nexus_of(world, 1);
    const dol_List_enr_types_NodeId *voters = &core_state(nexus->mesh)->mesh.leadership.voters;
    const sim_Node *voter = sim_find(world, voters->data[0].value);
    voter = voter == nexus ? sim_find(world, voters->data[1].value) : voter;
    mesh_messages_Update false_update = {.tag = mesh_messages_Update_Accused,
                                         .as.Accused = {.node = {dol_str(voter->name)},
                                                        .dead = true,
                                                        .by = {dol_str(sim_node(world, 0)->name)}}};
    mesh_messages_MeshMessage gossip = {.tag = mesh_messages_MeshMessage_Gossip};
    gossip.as.Gossip.updates = (dol_List_mesh_messages_Update){&false_update, 1, 0};
    while (sim_now(world) < 45 * SIM_SECOND) {
        false_update.as.Accused.incarnation = core_state(voter->mesh)->mesh.members.me.incarnation;
        forge(world, 0, nexus, CORE_CHANNEL_mesh, &gossip);
        sim_run(world, sim_now(world) + 2 * SIM_MS);
        bool votes = false;
        for (uint32_t i = 0; i < voters->len; i++)
            votes |= sim_find(world, voters->data[i].value) == voter;
        assert_true(votes);
    }
    sim_free(world);
}

/* A node refutes false gossip that it leads its region, and all nodes follow the real nexus
   again. */
static void test_forged_claim(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    const sim_Node *nexus = nexus_of(world, 1), *named = follower_in(world, 1);
    forge_claim(world, named, 100);
    sim_run(world, 45 * SIM_SECOND);
    assert_ptr_equal(sim_leader(world, 1), nexus);
    assert_true(all_follow_another(world, named));
    sim_free(world);
}

/* A node keeps falsely claiming leadership. It has no certificate, so no node ever follows it. */
static void test_insistence(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    const sim_Node *nexus = nexus_of(world, 1), *named = follower_in(world, 1);
    uint32_t victim = named->index;
    sim_inject_fault(world, KIND(PauseNode), &victim, 1, 0, 0,
                     100 * SIM_SECOND); /* so that it cannot refute the claim */
    for (uint64_t i = 1; i <= 120; i++) {
        forge_claim(world, named, 100 * i);
        assert_true(all_follow_another(world, named));
        sim_run(world, sim_now(world) + 250 * SIM_MS);
    }
    sim_kill(world, sim_node(world, victim));
    assert_true(all_follow_another(world, named));
    for (uint32_t i = 0; i < sim_count(world); i++) {
        if (!sim_is_alive(sim_node(world, i)))
            continue;
        const dol_Map_enr_types_RegionId_mesh_certificates_RegionVoters *regions =
            &core_state(sim_node(world, i)->mesh)->mesh.directory.regions;
        const dol_Map_enr_types_RegionId_mesh_certificates_RegionVoters_entry *entry =
            dol_get((dol_List){regions->entries, regions->len, regions->cap}, 1, sizeof *entry);
        assert_int_equal(regions->len, 3);
        assert_ptr_equal(sim_find(world, entry->value.latest.value.claim.nexus.value), nexus);
    }
    sim_free(world);
}

/* A nexus sends a transfer that nobody paid for. No voter of its region attests to it, so the
   destination region rejects it. */
static void test_forged_transfer(void **state)
{
    (void)state;
    enum { UNUSED = 50 }; /* an unused transfer number */
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    ledger_messages_LedgerMessage message = {.tag = ledger_messages_LedgerMessage_Transfer};
    message.as.Transfer.transfer =
        (enr_accounts_RegionTransfer){.id = {UNUSED},
                                      .from = {dol_str(follower_in(world, 1)->name)},
                                      .from_region = {1},
                                      .to = {dol_str(follower_in(world, 2)->name)},
                                      .to_region = {2},
                                      .amount = {500},
                                      .number = UNUSED};
    for (int i = 0; i < 5; i++) {
        forge(world, nexus_of(world, 1)->index, nexus_of(world, 2), CORE_CHANNEL_ledger, &message);
        sim_run(world, sim_now(world) + 2 * SIM_SECOND);
        assert_int_equal(sim_circulating(world), sim_supply(world));
    }
    sim_free(world);
}

/* A node sends a leaf a forged handoff for a new region in which the leaf has a million credits. */
static void forge_region(sim_World *world, const sim_Node *from, const sim_Node *leaf)
{
    enr_types_NodeId consensus_mode = {dol_str(leaf->name)};
    dol_Map_enr_core_AccountId_enr_accounts_Account_entry wallet = {
        .key = {.tag = enr_core_AccountId_Wallet}, .value = {.balance = {1000000}}};
    wallet.key.as.Wallet = consensus_mode;
    enr_commands_AccountHandoff handoff = {.transfer = {.from = consensus_mode,
                                                        .from_region = {1},
                                                        .to = consensus_mode,
                                                        .to_region = {99},
                                                        .amount = {1000000}},
                                           .migrated = {.terms = {.region = {99}},
                                                        .accounts = {&wallet, 1, 0},
                                                        .initial_voters = {&consensus_mode, 1, 0}}};
    ledger_messages_LedgerMessage message = {.tag = ledger_messages_LedgerMessage_Handoff};
    message.as.Handoff.handoffs = (dol_List_enr_commands_AccountHandoff){&handoff, 1, 0};
    forge(world, from->index, leaf, CORE_CHANNEL_ledger, &message);
}

/* A nexus and one colluding voter forge a handoff. A leaf founds no region from it, even
   when a third voter joins them, because no certificate names the new region. */
static void test_forged_region(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    sim_run(world, 30 * SIM_SECOND);
    const sim_Node *nexus = nexus_of(world, 1), *leaf = NULL, *friends[2] = {NULL};
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        if (node->region != 1 || node == nexus)
            continue;
        if (!core_state(node->mesh)->ledger.replica.some)
            leaf = node;
        else
            friends[friends[0] != NULL] = node;
    }
    assert_true(leaf && friends[1]);
    forge_region(world, nexus, leaf);
    forge_region(world, nexus, leaf);
    forge_region(world, friends[0], leaf);
    assert_false(core_state(leaf->mesh)->ledger.replica.some);
    forge_region(world, friends[1], leaf);
    assert_false(core_state(leaf->mesh)->ledger.replica.some);
    sim_free(world);
}

/* A node that was away for two minutes gets its credits back, and all gates towards it open. */
static void test_return(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    uint32_t traveller = 5;
    const sim_Node *node = sim_node(world, traveller);
    uint64_t before, away, after;
    node_status_NodeStatus node_status;
    sim_run(world, 60 * SIM_SECOND);
    sim_inject_fault(world, KIND(KillNode), &traveller, 1, 0, 0, SIM_NEVER);
    sim_run(world, 90 * SIM_SECOND);
    sim_circulating(world);
    assert_true(sim_owned(world, node, &before));
    sim_run(world, 180 * SIM_SECOND);
    assert_true(core_status(sim_leader(world, node->region)->mesh, &node_status));
    assert_int_equal(node_status.isolated.len, 1);
    sim_circulating(world);
    assert_true(sim_owned(world, node, &away));
    assert_true(away >= before); /* it may still be paid for its work */
    sim_start(world, sim_node(world, traveller));
    sim_run(world, 360 * SIM_SECOND);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        assert_true(core_status(sim_node(world, i)->mesh, &node_status));
        assert_int_equal(node_status.isolated.len, 0);
        assert_int_equal(node_status.closed_gates.len, 0);
    }
    sim_circulating(world);
    assert_true(sim_owned(world, node, &after));
    assert_true(sim_explains(world, node, after));
    assert_true(node->served > 240 * SIM_SECOND);
    sim_free(world);
}

/* Reports go up from the leaves to their region's voters, and aggregates on to the other hubs. */
static void test_gradients_follow_the_hierarchy(void **state)
{
    (void)state;
    sim_World *world = begin(1, 0);
    uint32_t leaves = 0;
    sim_run(world, 45 * SIM_SECOND);
    for (uint32_t i = 0; i < NODES; i++) {
        const sim_Node *node = sim_node(world, i);
        const node_node_Node *core = core_state(node->mesh);
        const economy_gradients_Gradients *known = &core->economy.gradients;
        uint32_t neighbours = 0;
        for (uint32_t k = 0; k < NODES; k++)
            neighbours += sim_node(world, k)->region == node->region;
        if (node == nexus_of(world, node->region)) {
            assert_int_equal(known->reports.len, neighbours);
            assert_true(known->claimed.len >= 2);
        } else if (core->mesh.record.role == enr_types_NodeRole_PoteauMitan) {
            assert_int_equal(known->claimed.len, 3);
        } else if (!core->ledger.replica.some) {
            assert_int_equal(known->reports.len + known->claimed.len, 0);
            leaves++;
        }
    }
    assert_true(leaves > 0);
    sim_free(world);
}

/* The last phase takes 30 days; tests/specs/ledger/revival.dol covers it. */
static void test_decomposition(void **state)
{
    (void)state;
    sim_Config plan = sim_default_config(8, 1);
    plan.pay_every = 0;
    sim_World *world = begin_with(plan);
    node_status_NodeStatus node_status;
    sim_run(world, 30 * SIM_SECOND);
    sim_kill(world, nexus_of(world, 0));
    sim_run(world, 120 * SIM_SECOND);
    assert_true(core_status(nexus_of(world, 0)->mesh, &node_status));
    assert_int_equal(node_status.phases.len, 1);
    assert_int_equal(node_status.phases.entries[0].value,
                     enr_revival_DecompositionState_phase_TopologyUpdated);
    sim_free(world);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_determinism),
        cmocka_unit_test(test_takeover),
        cmocka_unit_test(test_credits),
        cmocka_unit_test(test_audit_notices),
        cmocka_unit_test(test_market),
        cmocka_unit_test(test_order_survives),
        cmocka_unit_test(test_pause),
        cmocka_unit_test(test_return),
        cmocka_unit_test(test_decomposition),
        cmocka_unit_test(test_gradients_follow_the_hierarchy),
        cmocka_unit_test(test_forged_claim),
        cmocka_unit_test(test_insistence),
        cmocka_unit_test(test_forged_transfer),
        cmocka_unit_test(test_forged_region),
        cmocka_unit_test(test_link_stats),
        cmocka_unit_test(test_false_loss),
        cmocka_unit_test(test_pairs_survive_drift),
    };
    if (argc > 1)
        choose_test(tests, DOL_COUNT(tests), argv[1]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
