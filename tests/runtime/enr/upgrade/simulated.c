/* Upgrades a simulated region to an invented format, in which the ledger's command Place and the
   field Ledger.format are new. Its definition of core_history keeps the linker from using that of
   the library. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "enr/core/authorization.h"
#include "enr/core/upgrade.h"
#include "enr/dev/sim/inner.h"

#include <node/node.h>

enum { OLD = MESH_FORMAT, NEW, NODES = 4 };

core_History core_history(void)
{
    static const core_Change changes[] = {
        {NEW, &enr_commands_LedgerCommand_type, "Place", false, NULL},
        {NEW, &ledger_ledger_Ledger_type, "format", false, NULL},
        {0}};
    return (core_History){NEW, changes};
}

static void run_for(sim_World *world, unsigned seconds)
{
    sim_run(world, sim_now(world) + seconds * (sim_Time)SIM_SECOND);
}

static void state_format(sim_World *world, const sim_Node *from, sim_Node *to)
{
    sim_call(world, to, CORE_CHANNEL_mesh,
             &(mesh_messages_MeshCall){
                 .tag = mesh_messages_MeshCall_Linked,
                 .as.Linked = {{dol_str(from->name)}, core_own_format(from->mesh)}});
}

/* Does what the hellos on the links of a real node do. */
static void link_to_all(sim_World *world, sim_Node *node)
{
    for (uint32_t i = 0; i < NODES; i++) {
        sim_Node *peer = sim_node(world, i);
        if (peer != node && sim_is_alive(peer)) {
            state_format(world, node, peer);
            state_format(world, peer, node);
        }
    }
}

static void restart(sim_World *world, sim_Node *node, uint8_t format)
{
    sim_kill(world, node);
    node->format = format;
    sim_start(world, node);
    link_to_all(world, node);
    run_for(world, 20);
}

static bool is_voter(sim_World *world, const sim_Node *node)
{
    const dol_List_enr_types_NodeId *voters =
        &core_state(sim_leader(world, 0)->mesh)->mesh.leadership.voters;
    for (uint32_t i = 0; i < voters->len; i++)
        if (sim_find(world, voters->data[i].value) == node)
            return true;
    return false;
}

static uint8_t active_format(sim_World *world)
{
    return core_ledger_format(sim_leader(world, 0)->mesh);
}

typedef struct Region {
    sim_World *world;
    sim_Node *voters[NODES - 1], *spare; /* the first voter is the leader */
} Region;

static Region begin(void)
{
    char *why;
    const sim_Config plan = {.leaves = NODES - 1,
                             .nexuses = 1,
                             .seed = 1,
                             .balance = 100000,
                             .format = OLD,
                             .pay_every = 2 * SIM_SECOND,
                             .trade_every = 4 * SIM_SECOND,
                             .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS}};
    Region region = {.world = sim_new(&plan, NULL, &why)};
    assert_non_null(region.world);
    run_for(region.world, 15);
    region.voters[0] = sim_leader(region.world, 0);
    for (uint32_t i = 0, count = 1; i < NODES; i++) {
        sim_Node *node = sim_node(region.world, i);
        link_to_all(region.world, node);
        if (!is_voter(region.world, node))
            region.spare = node;
        else if (node != region.voters[0])
            region.voters[count++] = node;
    }
    return region;
}

static void upgrade_voters(const Region *region)
{
    for (uint32_t i = 0; i < NODES - 1; i++)
        restart(region->world, region->voters[i], NEW);
    assert_int_equal(active_format(region->world), NEW);
}

static void end(sim_World *world)
{
    uint64_t paid = sim_counts(world)->ended[economy_calls_PaymentResult_Paid];
    run_for(world, 15);
    assert_true(sim_counts(world)->ended[economy_calls_PaymentResult_Paid] > paid);
    assert_int_equal(sim_circulating(world), sim_supply(world));
    assert_int_equal(sim_contradictions(world), 0);
    sim_free(world);
}

static void a_new_command_waits_for_the_last_voter(void **state)
{
    const Region region = begin();
    sim_World *world = region.world;
    (void)state;
    restart(world, region.voters[0], NEW);
    restart(world, region.voters[1], NEW);
    assert_int_equal(active_format(world), OLD);
    assert_int_equal(sim_counts(world)->fills, 0);
    assert_true(core_refusals(region.voters[2]->mesh, mesh_channel_Refusal_NewerFormat) > 0 ||
                sim_leader(world, 0) != region.voters[2]);
    assert_int_equal(core_missing_format(region.voters[2]->mesh), 0);
    assert_int_equal(core_format_of(core_snapshot(region.voters[0]->mesh)), OLD);
    restart(world, region.voters[2], NEW);
    run_for(world, 60);
    for (uint32_t i = 0; i < NODES - 1; i++)
        assert_int_equal(core_format_of(core_snapshot(region.voters[i]->mesh)), NEW);
    assert_true(sim_counts(world)->fills > 0);
    assert_int_equal(sim_counts(world)->faults, 0);
    end(world);
}

static void a_stopped_voter_delays_the_activation(void **state)
{
    const Region region = begin();
    (void)state;
    sim_kill(region.world, region.spare);
    restart(region.world, region.voters[1], NEW);
    restart(region.world, region.voters[2], NEW);
    restart(region.world, region.voters[1], OLD);
    restart(region.world, region.voters[0], NEW);
    sim_kill(region.world, region.voters[2]);
    run_for(region.world, 30);
    restart(region.world, region.voters[1], NEW);
    assert_int_equal(active_format(region.world), OLD);
    sim_start(region.world, region.spare);
    restart(region.world, region.voters[2], OLD);
    end(region.world);
}

static void an_old_node_is_not_chosen_as_voter(void **state)
{
    const Region region = begin();
    (void)state;
    upgrade_voters(&region);
    sim_kill(region.world, region.voters[2]);
    run_for(region.world, 120);
    assert_false(is_voter(region.world, region.spare));
    assert_int_equal(core_missing_format(region.spare->mesh), 0);
    restart(region.world, region.spare, NEW);
    assert_true(is_voter(region.world, region.spare));
    assert_int_equal(core_ledger_format(region.spare->mesh), NEW);
    restart(region.world, region.voters[2], NEW);
    end(region.world);
}

static void a_voter_that_is_rolled_back_too_late_stops_and_is_replaced(void **state)
{
    const Region region = begin();
    sim_Node *late = region.voters[1];
    (void)state;
    upgrade_voters(&region);
    restart(region.world, late, OLD);
    assert_int_equal(core_missing_format(late->mesh), NEW);
    assert_int_not_equal(core_ledger_format(late->mesh), NEW);
    assert_true(core_state(late->mesh)->ledger.replica.value.applied <
                core_state(region.voters[0]->mesh)->ledger.replica.value.applied - 20);
    restart(region.world, region.spare, NEW);
    assert_false(is_voter(region.world, late));
    assert_true(is_voter(region.world, region.spare));
    end(region.world);
}

static void run_ms(sim_World *world, unsigned ms)
{
    sim_run(world, sim_now(world) + ms * (sim_Time)SIM_MS);
}

/* Upgrades the voters, but makes one follower state the old format to the others. Returns that
   follower. The activation is due once link_to_all is called for it. */
static sim_Node *upgrade_all_but_one(const Region *region)
{
    sim_World *world = region->world;
    sim_Node *last = region->voters[2];
    restart(world, region->voters[0], NEW);
    restart(world, region->voters[1], NEW);
    sim_kill(world, last);
    last->format = NEW;
    sim_start(world, last);
    for (uint32_t i = 0; i < NODES; i++)
        if (sim_node(world, i) != last)
            state_format(world, sim_node(world, i), last);
    run_for(world, 20);
    assert_ptr_equal(sim_leader(world, 0), region->voters[0]);
    assert_int_equal(active_format(world), OLD);
    return last;
}

static void drain(sim_World *world, sim_Node *node)
{
    sim_call(world, node, CORE_CHANNEL_mesh,
             &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Drain, .as.Drain.on = true});
}

static void a_nexus_cannot_activate_a_format_that_a_voter_lacks(void **state)
{
    const Region region = begin();
    sim_World *world = region.world;
    (void)state;
    restart(world, region.voters[0], NEW);
    restart(world, region.voters[1], NEW);
    assert_ptr_equal(sim_leader(world, 0), region.voters[0]);
    mesh_messages_MeshCall lie = {.tag = mesh_messages_MeshCall_Linked,
                                  .as.Linked = {{dol_str(region.voters[2]->name)}, NEW}};
    sim_call(world, region.voters[0], CORE_CHANNEL_mesh, &lie);
    run_for(world, 30);
    assert_int_equal(core_ledger_format(region.voters[1]->mesh), OLD);
    link_to_all(world, region.voters[2]);
    run_for(world, 15);
    assert_int_equal(active_format(world), OLD);
    assert_int_equal(core_missing_format(region.voters[2]->mesh), 0);
    end(world);
}

static void false_accusations_do_not_delay_the_activation(void **state)
{
    const Region region = begin();
    sim_World *world = region.world;
    sim_Node *victim = upgrade_all_but_one(&region);
    mesh_messages_Update accusation = {
        .tag = mesh_messages_Update_Accused,
        .as.Accused = {.node = {dol_str(victim->name)}, .by = {dol_str(region.spare->name)}}};
    const mesh_messages_MeshMessage gossip = {mesh_messages_MeshMessage_Gossip,
                                              .as.Gossip = {{&accusation, 1, 0}}};
    (void)state;
    link_to_all(world, victim);
    for (unsigned ms = 0; ms < 6000; ms += 5) {
        accusation.as.Accused.incarnation =
            core_incarnation(region.voters[0]->mesh, dol_str(victim->name));
        sim_send_now(world, region.spare, region.voters[0], CORE_CHANNEL_mesh, &gossip);
        run_ms(world, 5);
    }
    assert_int_equal(active_format(world), NEW);
    end(world);
}

/* The nexus wants the old spare as a voter when the activation becomes due. With a slow disk, the
   spare is a learner by then. */
static void an_old_node_does_not_become_a_voter_during_the_activation(void **state)
{
    (void)state;
    for (int is_learner = 0; is_learner < 2; is_learner++) {
        const Region region = begin();
        sim_World *world = region.world;
        sim_Node *last = upgrade_all_but_one(&region);
        region.spare->write_delay = is_learner ? 5500 * SIM_MS : 0;
        drain(world, region.voters[1]);
        while (is_learner && !core_ledger_format(region.spare->mesh)) {
            assert_true(sim_now(world) < 120 * SIM_SECOND);
            run_ms(world, 10);
        }
        link_to_all(world, last);
        for (unsigned ms = 0; ms < 15000; ms += 100) {
            run_ms(world, 100);
            assert_false(is_voter(world, region.spare));
        }
        assert_int_equal(active_format(world), NEW);
        end(world);
    }
}

/* A voter that never takes over would otherwise block every attempt. */
static void a_transfer_of_leadership_does_not_drop_the_activation(void **state)
{
    const Region region = begin();
    sim_World *world = region.world;
    (void)state;
    link_to_all(world, upgrade_all_but_one(&region));
    drain(world, region.voters[0]);
    while (sim_leader(world, 0) == region.voters[0]) {
        assert_true(sim_now(world) < 120 * SIM_SECOND);
        run_ms(world, 10);
    }
    run_ms(world, 500);
    assert_int_equal(active_format(world), NEW);
    end(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_command_waits_for_the_last_voter),
        cmocka_unit_test(a_stopped_voter_delays_the_activation),
        cmocka_unit_test(an_old_node_is_not_chosen_as_voter),
        cmocka_unit_test(a_voter_that_is_rolled_back_too_late_stops_and_is_replaced),
        cmocka_unit_test(a_nexus_cannot_activate_a_format_that_a_voter_lacks),
        cmocka_unit_test(false_accusations_do_not_delay_the_activation),
        cmocka_unit_test(an_old_node_does_not_become_a_voter_during_the_activation),
        cmocka_unit_test(a_transfer_of_leadership_does_not_drop_the_activation)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
