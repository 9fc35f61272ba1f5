/* Voters whose disks are full or slow. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/voter.h"
#include "enr/dev/sim/sim.h"

#define FILL chaos_scenarios_ChaosAction_action_type_FillDisk
enum { SEEDS = 5 };

/* A nexus that cannot write to its disk steps down, and is not re-elected while the fault lasts. */
static void test_full_disk(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        const sim_Config plan = {.leaves = 20,
                                 .nexuses = 3,
                                 .poteau_mitans = 1,
                                 .seed = seed,
                                 .balance = 1000,
                                 .reserve = 1000,
                                 .pay_every = 5 * SIM_SECOND,
                                 .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS}};
        char *why;
        sim_World *world = sim_new(&plan, NULL, &why);
        assert_non_null(world);
        sim_run(world, 30 * SIM_SECOND);
        const sim_Node *first = sim_leader(world, 1);
        sim_inject_fault(world, FILL, &first->index, 1, 0, 0, SIM_NEVER);
        sim_run(world, 38 * SIM_SECOND);
        assert_non_null(sim_leader(world, 1));
        assert_ptr_not_equal(sim_leader(world, 1), first);
        sim_run(world, 45 * SIM_SECOND);
        const sim_Counts before = *sim_counts(world), *after = sim_counts(world);
        sim_run(world, 145 * SIM_SECOND); /* 24 nodes buy about 480 times */
        assert_in_range(after->ended[economy_calls_PaymentResult_Paid] -
                            before.ended[economy_calls_PaymentResult_Paid],
                        430, 530);
        assert_int_equal(after->ended[economy_calls_PaymentResult_Unknown],
                         before.ended[economy_calls_PaymentResult_Unknown]);
        sim_free(world);
    }
}

/* ---- a voter without a network ---- */

enum { BACKLOG = 2000, ENTRY = 100 /* bytes */ };

typedef struct Disk {
    uint64_t writes[2 * BACKLOG]; /* their numbers */
    size_t count, bytes, applied;
} Disk;

static uint64_t id_of(void *user, dol_String name)
{
    (void)user, (void)name;
    return 1;
}

static dol_String name_of(void *user, uint64_t id)
{
    (void)user, (void)id;
    return dol_str("ada");
}

static bool write_later(void *user, const ConsensusReady *work)
{
    Disk *disk = user;
    assert_true(disk->count < DOL_COUNT(disk->writes));
    if (work->write) {
        disk->writes[disk->count++] = work->write;
        disk->bytes += work->log.size;
    }
    disk->applied += work->committed_count;
    return true;
}

static bool ignore_leader(void *user, dol_String leader, bool changed, uint64_t term,
                          const dol_String *voters, uint32_t count, uint32_t incoming)
{
    (void)incoming, (void)user, (void)leader, (void)changed, (void)term, (void)voters, (void)count;
    return true;
}

static void work(core_Voter *voter, uint64_t now)
{
    while (core_voter_work(voter, now))
        continue;
}

/* Completes the writes in order, starting at *next. */
static void catch_up(core_Voter *voter, uint64_t now, size_t *next)
{
    const Disk *disk = voter->user;
    for (work(voter, now); *next < disk->count; work(voter, now))
        consensus_stored(voter->member, disk->writes[(*next)++]);
}

/* Bounds write amplification. If each snapshot halves the log, the data is written twice in total:
   once as entries, and once in snapshots. A snapshot after every entry would write it a thousand
   times. */
static void test_backlog(void **state)
{
    (void)state;
    static const core_VoterDriver driver = {.id_of = id_of,
                                            .name_of = name_of,
                                            .work = write_later,
                                            .leader = ignore_leader,
                                            .message_bytes = 1100,
                                            .max_entries = 96,
                                            .max_bytes = UINT64_MAX,
                                            .kept_entries = 32};
    static const char entry[ENTRY];
    Disk disk = {0};
    size_t next = 0;
    core_Context *core = core_context_new(&(core_Effects){0}, NULL);
    enr_types_NodeRecord ada = {
        .id = {dol_str("ada")}, .uptime = 1, .reputation = 1, .health_passing = true};
    const node_options_NodeOptions genesis = {.record = ada, .known = {&ada, 1, 0}, .seed = 1};
    core_Node *node = core_node_new(core, &genesis, 0, NULL);
    const core_VoterStart start = {.node = node,
                                   .group = 1,
                                   .id = 1,
                                   .founders = &(uint64_t){1},
                                   .founder_count = 1,
                                   .snapshot = core_snapshot(node)};
    core_Voter voter = {0};
    assert_int_equal(core_voter_begin(&voter, &driver, &disk, &start, 0), CONSENSUS_OK);
    catch_up(&voter, 0, &next);
    catch_up(&voter, 1000, &next); /* it leads now */
    for (int i = 0; i < BACKLOG; i++) {
        assert_int_equal(consensus_propose(voter.member, entry, ENTRY, NULL), CONSENSUS_OK);
        work(&voter, 1000);
    }
    catch_up(&voter, 1000, &next);
    assert_int_equal(disk.applied, BACKLOG);
    assert_in_range(disk.bytes, BACKLOG * ENTRY, 3 * BACKLOG * ENTRY);
    core_voter_end(&voter);
    core_node_free(node);
    core_context_free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_full_disk),
                                       cmocka_unit_test(test_backlog)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
