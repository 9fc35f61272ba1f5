/* Tests replication between stores: partitions, forks, rollbacks, limits and hostile messages. */
#include "cluster.h"
#include "enr/platform/tlog/witness.h"

#include <logs/policy.h>

/* Starts the four machines, and links each to the next. */
static Machine *start_line(Cluster *cluster)
{
    for (int i = 0; i < KEYS; i++) {
        Machine *machine = start(cluster, i);
        if (i)
            link_machines(machine - 1, machine);
    }
    settle(cluster);
    return cluster->machines;
}

static void expect_everywhere(const Machine *m, const char *json)
{
    for (int i = 0; i < KEYS; i++)
        assert_int_equal(times_seen(&m[i], json), 1);
}

static void expect_no_fork(const Machine *m)
{
    for (int i = 0; i < MACHINES; i++)
        assert_false(m[i].store && m[i].store->evidence);
}

static void test_an_entry_spreads_without_a_timer(void **state)
{
    Machine *m = start_line(*state);
    append(&m[0], "1");
    settle(*state);
    expect_everywhere(m, "1");
}

static void test_logs_merge_after_a_partition(void **state)
{
    Cluster *cluster = *state;
    Machine *m = start_line(cluster);
    append(&m[0], "1");
    settle(cluster);
    unlink_machines(&m[1], &m[2]);
    append_many(&m[0], TLOG_SHARED, 700, 1000); /* several segments and tiles */
    append(&m[0], "2");
    append(&m[3], "3");
    settle(cluster);
    assert_int_equal(times_seen(&m[2], "2") + times_seen(&m[1], "3"), 0);
    link_machines(&m[1], &m[2]);
    settle(cluster);
    stop(&m[3]);
    link_machines(start(cluster, 3), &m[2]);
    expect_everywhere(m, "2");
    expect_everywhere(m, "3");

    wait_for_digests(cluster);
    cluster->sent_bytes = 0;
    wait_for_digests(cluster);
    assert_int_equal(cluster->sent_bytes, KEYS * 5 * (1 + TLOG_HASH_BYTES)); /* only digests */
}

static void test_a_digest_repairs_a_lost_announcement(void **state)
{
    Machine *a = start(*state, 0), *b = start(*state, 1);
    link_machines(a, b);
    settle(*state);
    a->cluster->is_linked[0][1] = false;
    append(a, "1");
    settle(*state);
    a->cluster->is_linked[0][1] = true;
    settle(*state);
    assert_int_equal(times_seen(b, "1"), 0);
    wait_for_digests(*state);
    assert_int_equal(times_seen(b, "1"), 1);
}

static void test_a_log_is_fetched_once_its_author_is_known(void **state)
{
    Machine *m = start_line(*state);
    m[2].knows[0] = false;
    append(&m[0], "7");
    settle(*state);
    assert_null(copy_of(&m[2], &m[0], TLOG_SHARED));
    assert_true(tlog_append(m[3].store, "admit", "0", 1));
    settle(*state);
    expect_everywhere(m, "7");
}

static void test_a_revoked_log_is_cut_off(void **state)
{
    Cluster *cluster = *state;
    Machine *m = cluster->machines, *thief = start(cluster, 0);
    append(thief, "1");
    tlog_Head head = tlog_own_head(thief->store);
    append(thief, "2");
    for (int i = 1; i < 3; i++)
        start(cluster, i)->limits[0] = (tlog_Limit){head.size, head.root, true};
    link_machines(thief, &m[1]);
    link_machines(&m[1], &m[2]);
    settle(cluster);
    append(thief, "3");
    wait_for_digests(cluster);
    for (int i = 1; i < 3; i++) {
        assert_int_equal(times_seen(&m[i], "1"), 1);
        assert_int_equal(times_seen(&m[i], "2"), 0);
        assert_int_equal(copy_of(&m[i], thief, TLOG_SHARED)->checkpoint.size, 2);
    }
}

/* Machine 0 publishes "2" to machine 1, while its clone publishes `extra` + 1 other entries to
   machine 2. Machines 2 and 3 are linked. */
static Machine *fork_log(Cluster *cluster, unsigned extra)
{
    Machine *m = start_line(cluster);
    append(&m[0], "1");
    settle(cluster);
    unlink_machines(&m[1], &m[2]);
    clone_machine(&m[0], &m[4]);
    link_machines(start(cluster, 4), &m[2]);
    append(&m[0], "2");
    append(&m[4], "3");
    if (extra)
        append_many(&m[4], TLOG_SHARED, extra, 3);
    settle(cluster);
    expect_no_fork(m);
    return m;
}

static void expect_exposed(Cluster *cluster, unsigned extra)
{
    Machine *m = fork_log(cluster, extra);
    stop(&m[0]);
    stop(&m[4]);
    link_machines(&m[1], &m[2]);
    settle(cluster);
    for (int i = 1; i < KEYS; i++) {
        assert_true(tlog_is_exposed(m[i].store, m[0].id));
        assert_false(tlog_is_exposed(m[i].store, m[1].id));
        assert_int_equal(m[i].findings[TLOG_FOUND_FORK], 1);
    }
    stop(&m[3]);
    assert_true(tlog_is_exposed(start(cluster, 3)->store, m[0].id));
    cluster->sent_bytes = 0;
    wait_for_digests(cluster);
    assert_int_equal(cluster->sent_bytes, 2 * 5 * (1 + TLOG_HASH_BYTES));

    stop(&m[3]);
    shell("rm -r '%s/logs'", m[3].directory);
    link_machines(start(cluster, 3), &m[1]);
    settle(cluster);
    assert_true(tlog_is_exposed(m[3].store, m[0].id));
    assert_int_equal(times_seen(&m[3], "1"), 1);
}

static void test_a_clone_is_exposed(void **state)
{
    expect_exposed(*state, 0);
}

static void test_a_clone_with_a_longer_log_is_exposed(void **state)
{
    expect_exposed(*state, 5);
}

static void test_a_cut_off_selects_one_branch_and_isolates_nobody(void **state)
{
    Machine *m = fork_log(*state, 5);
    tlog_Head head = tlog_own_head(m[0].store);
    stop(&m[0]);
    stop(&m[4]);
    for (int i = 1; i < KEYS; i++)
        m[i].limits[0] = (tlog_Limit){head.size, head.root, true};
    settle(*state);
    link_machines(&m[1], &m[2]);
    settle(*state);
    expect_no_fork(m);
    assert_int_equal(times_seen(&m[3], "2"), 1);
}

static void test_a_root_that_matches_no_branch_destroys_nothing(void **state)
{
    Machine *m = start_line(*state);
    unlink_machines(&m[2], &m[3]);
    append(&m[0], "1");
    append(&m[0], "2");
    settle(*state);
    for (int i = 1; i < KEYS; i++)
        m[i].limits[0] = (tlog_Limit){2, {{1}}, true};
    link_machines(&m[2], &m[3]);
    wait_for_digests(*state);
    stop(&m[1]);
    start(*state, 1);
    expect_everywhere(m, "1");
}

/* The selected branch takes several segments. Machines 2 and 3 have a branch that is shorter than
   the cut-off if `extra` is small, and longer otherwise. */
static void replace_branch(Cluster *cluster, unsigned extra)
{
    Machine *m = fork_log(cluster, extra);
    append_many(&m[0], TLOG_SHARED, 9, 60000);
    settle(cluster);
    tlog_Head head = tlog_own_head(m[0].store);
    stop(&m[0]);
    stop(&m[4]);
    for (int i = 1; i < KEYS; i++)
        m[i].limits[0] = (tlog_Limit){head.size, head.root, true};
    wait_for_digests(cluster);
    stop(&m[3]);
    assert_int_equal(times_seen(start(cluster, 3), "3"), 1); /* no replacement was available */
    link_machines(&m[1], &m[2]);
    link_machines(&m[2], &m[3]);
    wait_for_digests(cluster);
    assert_int_equal(times_seen(&m[3], "2"), 1);
    stop(&m[3]);
    assert_int_equal(times_seen(start(cluster, 3), "3"), 0);
    assert_int_equal(times_seen(&m[3], "2"), 1);
    shell("test -f '%s'/logs/replaced/*.shared/checkpoint", m[3].directory);
}

static void test_a_shorter_branch_stays_until_it_is_replaced(void **state)
{
    replace_branch(*state, 0);
}

static void test_a_longer_branch_stays_until_it_is_replaced(void **state)
{
    replace_branch(*state, 20);
}

static void test_an_exposed_author_cannot_free_itself(void **state)
{
    node_Bytes logs = {0};
    Machine *m = fork_log(*state, 0);
    unlink_machines(&m[0], &m[1]);
    stop(&m[4]);
    link_machines(&m[1], &m[2]);
    settle(*state);
    assert_true(tlog_abandon_life(m[0].store));
    append(&m[0], "4");
    export_all(&m[0], &logs);
    assert_true(tlog_import(m[1].store, logs.data, logs.len));
    node_bytes_free(&logs);
    assert_int_equal(times_seen(&m[1], "4"), 0);

    m[1].limits[0].size = 2; /* as after a key change */
    stop(&m[1]);
    assert_true(tlog_is_exposed(start(*state, 1)->store, m[0].id));
    m[1].limits[0].settles_forks = true;
    tlog_refresh(m[1].store);
    assert_false(tlog_is_exposed(m[1].store, m[0].id));
}

/* Machine 0 publishes `lost` entries, is rolled back, and appends `added` before it reconnects. */
static void roll_back(Cluster *cluster, unsigned lost, unsigned added)
{
    Machine *m = start_line(cluster);
    append(&m[0], "1");
    settle(cluster);
    clone_machine(&m[0], &m[4]);
    append_many(&m[0], TLOG_SHARED, lost, 3);
    settle(cluster);
    stop(&m[0]);
    start(cluster, 4);
    if (added)
        append_many(&m[4], TLOG_SHARED, added, 4);
    link_machines(&m[4], &m[1]);
    wait_for_digests(cluster);
    append(&m[4], "2");
    settle(cluster);
    expect_no_fork(m);
    assert_int_equal(m[4].findings[TLOG_FOUND_ROLLBACK], 1);
    stop(&m[4]);
    start(cluster, 4);
    for (int i = 1; i <= 4; i++) {
        assert_int_equal(times_seen(&m[i], "\"x\""), lost);
        assert_int_equal(times_seen(&m[i], "\"xx\""), added);
        assert_int_equal(times_seen(&m[i], "1") + times_seen(&m[i], "2"), 2);
    }
}

static void test_a_rolled_back_node_recovers_its_entries(void **state)
{
    roll_back(*state, 2, 0);
}

static void test_a_rolled_back_node_that_has_appended_does_not_fork(void **state)
{
    roll_back(*state, 2, 1);
}

static void test_a_rolled_back_node_with_a_longer_log_does_not_fork(void **state)
{
    roll_back(*state, 2, 300);
}

/* Machine 0 writes three entries. Machine 4 is its copy from the time after the first entry. */
static Machine *write_audit_log(Cluster *cluster)
{
    Machine *m = cluster->machines, *a = start(cluster, 0);
    append_many(a, TLOG_AUDIT, 1, 3);
    for (int i = 1; i < KEYS; i++)
        link_machines(a, start(cluster, i));
    settle(cluster);
    clone_machine(a, &m[4]);
    append_many(a, TLOG_AUDIT, 2, 3);
    settle(cluster);
    return a;
}

/* Returns the name of the audit log. */
static tlog_Name restart_from_copy(Cluster *cluster)
{
    Machine *m = cluster->machines, *a = &m[0];
    tlog_Name name = copy_of(a, a, TLOG_AUDIT)->checkpoint.name;
    stop(a);
    start(cluster, 4);
    for (int i = 1; i < KEYS; i++)
        link_machines(&m[4], &m[i]);
    return name;
}

static void test_two_witnesses_keep_the_audit_log_and_notice_a_cut(void **state)
{
    Cluster *cluster = *state;
    Machine *m = cluster->machines, *a = write_audit_log(cluster);
    unsigned copies = 0, findings = 0;
    for (int i = 1; i < KEYS; i++) {
        const tlog_Log *copy = copy_of(&m[i], a, TLOG_AUDIT);
        copies += copy != NULL;
        assert_int_equal(tlog_cosigned_size(copy_of(a, a, TLOG_AUDIT), m[i].id), copy ? 3 : 0);
        assert_int_equal(m[i].seen.len, 0);
    }
    assert_int_equal(copies, 2);
    tlog_Name name = restart_from_copy(cluster);
    settle(cluster);
    for (int i = 1; i < KEYS; i++)
        findings += m[i].findings[TLOG_FOUND_TRUNCATED] > 0;
    assert_int_equal(findings, 2);
    assert_int_equal(tlog_find(m[4].store, &name)->checkpoint.size, 3);
}

/* The author's process restarts before the witness notices that its link has ended, so the witness
   does not send the heads that follow a new connection. */
static void test_a_cut_audit_log_is_restored_without_a_new_link(void **state)
{
    Cluster *cluster = *state;
    Machine *m = cluster->machines;
    write_audit_log(cluster);
    tlog_Name name = restart_from_copy(cluster);
    drop_messages(cluster);
    for (int i = 1; i < KEYS; i++)
        tlog_sync_connect(m[4].sync, m[i].id);
    wait_for_digests(cluster);
    assert_int_equal(tlog_find(m[4].store, &name)->checkpoint.size, 3);
}

/* Restarts the author from its copy, on which it appends two entries, and links it to only one
   witness. Returns that witness. */
static Machine *diverge_audit_log(Cluster *cluster, tlog_Name *name)
{
    Machine *m = cluster->machines, *a = write_audit_log(cluster), *witness = &m[1];
    while (!copy_of(witness, a, TLOG_AUDIT))
        witness++;
    *name = copy_of(a, a, TLOG_AUDIT)->checkpoint.name;
    stop(a);
    append_many(start(cluster, 4), TLOG_AUDIT, 2, 4);
    link_machines(&m[4], witness);
    return witness;
}

/* The author requests the witness's checkpoint twice, and both responses arrive together. */
static void test_a_repeated_checkpoint_does_not_cancel_the_restore(void **state)
{
    tlog_Name name;
    Machine *witness = diverge_audit_log(*state, &name), *a = &witness->cluster->machines[4];
    node_Bytes message = {0};
    uint64_t end;
    tlog_put_number(&message, 5 /* SEGMENT */, 1);
    assert_true(
        tlog_encode_segment(witness->store, tlog_find(witness->store, &name), 3, &message, &end));
    tlog_sync_flush(a->sync);
    drop_messages(*state);
    for (int i = 0; i < 2; i++)
        tlog_sync_receive(a->sync, witness->id, &witness->me->key, message.data, message.len);
    node_bytes_free(&message);
    settle(*state);
    assert_int_equal(a->findings[TLOG_FOUND_ROLLBACK], 1);
    assert_int_equal(tlog_find(a->store, &name)->checkpoint.size, 3);
}

static void test_an_audit_log_is_restored_whichever_messages_are_lost(void **state)
{
    for (int rounds = 0; rounds < 7; rounds++) {
        tlog_Name name;
        void *cluster = *state;
        create_cluster(&cluster);
        Machine *witness = diverge_audit_log(cluster, &name);
        const Machine *a = &witness->cluster->machines[4];
        for (int i = 0; i < rounds; i++)
            deliver_round(cluster);
        drop_messages(cluster);
        wait_for_digests(cluster);
        wait_for_digests(cluster);
        assert_int_equal(a->findings[TLOG_FOUND_ROLLBACK], 1);
        assert_int_equal(tlog_find(a->store, &name)->checkpoint.size, 3);
        assert_int_equal(copy_of(witness, a, TLOG_AUDIT)->checkpoint.size, 2);
        remove_cluster(&cluster);
    }
}

static void pretend_size(tlog_Log *log, uint64_t bytes)
{
    log->bytes = log->committed_bytes = bytes;
}

static void test_an_author_that_exceeds_the_limit_is_noticed_by_every_node(void **state)
{
    Machine *m = start_line(*state);
    append(&m[0], "1");
    settle(*state);
    for (int i = 1; i < KEYS; i++) {
        pretend_size(copy_of(&m[i], &m[0], TLOG_SHARED),
                     logs_policy_SHARED_LIMIT_BYTES - logs_policy_LOG_OVERHEAD_BYTES - 1000);
        assert_false(tlog_exceeds_limit(m[i].store, m[0].id));
    }
    append_many(&m[0], TLOG_SHARED, 1, 2000);
    settle(*state);
    for (int i = 1; i < KEYS; i++) {
        assert_true(tlog_exceeds_limit(m[i].store, m[0].id));
        assert_int_equal(m[i].findings[TLOG_FOUND_QUOTA], 1);
    }
    append(&m[0], "2");
    settle(*state);
    assert_int_equal(times_seen(&m[1], "2"), 0);
}

static void test_a_full_log_has_space_for_a_key_change(void **state)
{
    Machine *a = start(*state, 0), *b = start(*state, 1);
    link_machines(a, b);
    append(a, "1");
    settle(*state);
    pretend_size(copy_of(a, a, TLOG_SHARED), logs_policy_SHARED_QUOTA_BYTES);
    pretend_size(copy_of(b, a, TLOG_SHARED), logs_policy_SHARED_QUOTA_BYTES);
    assert_false(tlog_append(a->store, "note", "2", 1));
    assert_true(tlog_append_reserved(a->store, "note", "3", 1));
    settle(*state);
    assert_int_equal(times_seen(b, "3"), 1);
    begin_life(a, &a->cluster->keys[2]);
    append(a, "4");
}

static void test_a_peer_cannot_request_without_limit(void **state)
{
    enum { FETCH = 4 };
    Cluster *cluster = *state;
    Machine *a = start(cluster, 0), *b = start(cluster, 1);
    node_Bytes request = {0};
    append_many(a, TLOG_SHARED, 4, 60000);
    link_machines(a, b);
    tlog_put_number(&request, FETCH, 1);
    tlog_put_position(&request,
                      &(tlog_Position){.name = copy_of(a, a, TLOG_SHARED)->checkpoint.name});
    for (int i = 0; i < 100; i++)
        tlog_sync_receive(a->sync, b->id, &b->me->key, request.data, request.len);
    assert_in_range(cluster->sent_bytes, 1 << 20, 5 << 20);
    node_bytes_free(&request);
}

/* Sends `to` many truncations and single-bit changes of a valid message. */
static void send_damaged(Machine *from, Machine *to, uint8_t type, const node_Bytes *valid)
{
    node_Bytes message = {0};
    node_bytes_append(&message, &type, 1);
    node_bytes_append(&message, valid->data, valid->len);
    for (size_t i = 1; i<message.len; i += i + 100> message.len ? 1 : 23) {
        tlog_sync_receive(to->sync, from->id, &from->me->key, message.data, i);
        message.data[i] ^= 2;
        tlog_sync_receive(to->sync, from->id, &from->me->key, message.data, message.len);
        message.data[i] ^= 2;
        tlog_sync_tick(to->sync); /* renews the sender's budget of work */
    }
    node_bytes_free(&message);
}

static void test_damaged_messages_change_nothing(void **state)
{
    enum { MESSAGE_TYPES = 8 };
    Machine *m = fork_log(*state, 2), *victim = &m[5];
    node_Bytes segment = {0};
    uint64_t end;
    link_machines(&m[1], &m[2]);
    settle(*state);
    victim->me = m[3].me;
    victim->id = m[3].id;
    start(*state, 5);
    assert_true(tlog_encode_segment(m[1].store, m[1].store->logs[0], 0, &segment, &end));
    for (uint8_t type = 0; type <= MESSAGE_TYPES; type++) {
        send_damaged(&m[1], victim, type, &segment);
        send_damaged(&m[1], victim, type, &m[1].store->evidence->encoded);
    }
    assert_int_equal(victim->seen.len, 0);
    assert_null(victim->store->evidence);
    assert_true(victim->findings[TLOG_FOUND_INVALID] > 0);
    node_bytes_free(&segment);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CLUSTER_TEST(test_an_entry_spreads_without_a_timer),
        CLUSTER_TEST(test_logs_merge_after_a_partition),
        CLUSTER_TEST(test_a_digest_repairs_a_lost_announcement),
        CLUSTER_TEST(test_a_log_is_fetched_once_its_author_is_known),
        CLUSTER_TEST(test_a_revoked_log_is_cut_off),
        CLUSTER_TEST(test_a_clone_is_exposed),
        CLUSTER_TEST(test_a_clone_with_a_longer_log_is_exposed),
        CLUSTER_TEST(test_a_cut_off_selects_one_branch_and_isolates_nobody),
        CLUSTER_TEST(test_a_rolled_back_node_recovers_its_entries),
        CLUSTER_TEST(test_a_rolled_back_node_that_has_appended_does_not_fork),
        CLUSTER_TEST(test_a_rolled_back_node_with_a_longer_log_does_not_fork),
        CLUSTER_TEST(test_two_witnesses_keep_the_audit_log_and_notice_a_cut),
        CLUSTER_TEST(test_a_cut_audit_log_is_restored_without_a_new_link),
        CLUSTER_TEST(test_a_repeated_checkpoint_does_not_cancel_the_restore),
        cmocka_unit_test(test_an_audit_log_is_restored_whichever_messages_are_lost),
        CLUSTER_TEST(test_a_root_that_matches_no_branch_destroys_nothing),
        CLUSTER_TEST(test_a_shorter_branch_stays_until_it_is_replaced),
        CLUSTER_TEST(test_a_longer_branch_stays_until_it_is_replaced),
        CLUSTER_TEST(test_an_exposed_author_cannot_free_itself),
        CLUSTER_TEST(test_an_author_that_exceeds_the_limit_is_noticed_by_every_node),
        CLUSTER_TEST(test_a_full_log_has_space_for_a_key_change),
        CLUSTER_TEST(test_a_peer_cannot_request_without_limit),
        CLUSTER_TEST(test_damaged_messages_change_nothing)};
    return cmocka_run_group_tests(tests, derive_keys, free_keys);
}
