/* Tests stores that save later, as in a running node: crashes, failures, and what peers may see. */
#include "cluster.h"

static Machine *start_saving_later(Cluster *cluster, int index)
{
    Machine *machine = start(cluster, index);
    machine->store->saves_later = true;
    return machine;
}

static bool complete(tlog_Save *save)
{
    assert_non_null(save);
    tlog_save_write(save);
    return tlog_finish_save(save);
}

/* Starts the machine's files, as they are now, on a spare machine. The caller stops it. */
static Machine *after_crash(Machine *machine)
{
    clone_machine(machine, &machine->cluster->machines[KEYS]);
    Machine *restarted = start(machine->cluster, KEYS);
    assert_int_equal(restarted->store->damaged.len, 0);
    return restarted;
}

static void expect_on_disk(Machine *machine, const char *json, unsigned times)
{
    Machine *restarted = after_crash(machine);
    assert_int_equal(times_seen(restarted, json), times);
    stop(restarted);
}

static void test_a_crash_loses_only_what_was_not_saved(void **state)
{
    Machine *a = start_saving_later(*state, 0);
    append(a, "1");
    assert_int_equal(times_seen(a, "1"), 1);
    expect_on_disk(a, "1", 0);

    tlog_Save *save = tlog_begin_save(a->store);
    uint64_t first = tlog_latest_change(a->store);
    assert_null(tlog_begin_save(a->store));
    append_many(a, TLOG_SHARED, 300, 10); /* completes the tile that is being saved */
    append(a, "2");
    assert_true(complete(save));
    assert_int_equal(tlog_saved_change(a->store), first);
    expect_on_disk(a, "1", 1);
    expect_on_disk(a, "2", 0);

    assert_true(complete(tlog_begin_save(a->store)));
    assert_null(tlog_begin_save(a->store));
    assert_int_equal(tlog_saved_change(a->store), tlog_latest_change(a->store));
    expect_on_disk(a, "2", 1);
    shell("test $(find '%s' -path '*/entries/*' -type f | wc -l) = 2", a->directory);
}

static void test_peers_get_the_saved_entries_and_no_others(void **state)
{
    Cluster *cluster = *state;
    Machine *a = start_saving_later(cluster, 0), *b = start(cluster, 1);
    link_machines(a, b);
    append(a, "1");
    wait_for_digests(cluster);
    assert_int_equal(times_seen(b, "1"), 0);

    tlog_Save *save = tlog_begin_save(a->store);
    append(a, "2");
    assert_true(complete(save));
    wait_for_digests(cluster);
    assert_int_equal(times_seen(b, "1"), 1);
    assert_int_equal(times_seen(b, "2"), 0);

    node_Bytes logs = {0};
    Machine *joiner = start(cluster, 2);
    export_all(a, &logs);
    assert_true(tlog_import(joiner->store, logs.data, logs.len));
    node_bytes_free(&logs);
    assert_int_equal(times_seen(joiner, "1"), 1);
    assert_int_equal(times_seen(joiner, "2"), 0);

    /* The restarted node gives the position of "2" to another entry, which must be no fork. */
    Machine *restarted = after_crash(a);
    unlink_machines(a, b);
    append(restarted, "3");
    link_machines(restarted, b);
    wait_for_digests(cluster);
    assert_int_equal(times_seen(b, "3"), 1);
    assert_null(b->store->evidence);
    assert_int_equal(restarted->findings[TLOG_FOUND_ROLLBACK], 0);
}

static void test_a_failed_save_is_repeated(void **state)
{
    Machine *a = start_saving_later(*state, 0);
    append(a, "1");
    append_many(a, TLOG_AUDIT, 1, 10);
    const char *shared = copy_of(a, a, TLOG_SHARED)->directory;
    shell("mkdir '%s/checkpoint.new'", shared);
    assert_false(tlog_save_now(a->store));
    assert_int_equal(tlog_saved_change(a->store), 0);
    assert_int_equal(copy_of(a, a, TLOG_AUDIT)->saved_size, 1);
    assert_false(tlog_append_last(a->store, "note", "2", 1));
    assert_int_equal(times_seen(a, "2"), 0);

    shell("rmdir '%s/checkpoint.new'", shared);
    assert_true(tlog_append_last(a->store, "note", "3", 1));
    expect_on_disk(a, "1", 1);
    expect_on_disk(a, "3", 1);
}

static void test_entries_that_a_failed_sync_has_lost_are_never_saved(void **state)
{
    Machine *a = start_saving_later(*state, 0);
    append(a, "1");
    const char *shared = copy_of(a, a, TLOG_SHARED)->directory;
    shell("mkdir '%s/checkpoint.new'", shared);
    assert_false(tlog_save_now(a->store));
    shell("cd '%s' && rmdir checkpoint.new && : >tile/entries/000.p/1", shared);
    assert_false(tlog_save_now(a->store));
    expect_on_disk(a, "1", 0);
}

static void test_a_cancelled_save_does_not_overwrite_a_later_one(void **state)
{
    Machine *a = start_saving_later(*state, 0);
    append(a, "1");
    tlog_Save *save = tlog_begin_save(a->store);
    append(a, "2");
    assert_true(tlog_save_now(a->store));
    assert_true(complete(save));
    expect_on_disk(a, "2", 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CLUSTER_TEST(test_a_crash_loses_only_what_was_not_saved),
        CLUSTER_TEST(test_peers_get_the_saved_entries_and_no_others),
        CLUSTER_TEST(test_a_failed_save_is_repeated),
        CLUSTER_TEST(test_entries_that_a_failed_sync_has_lost_are_never_saved),
        CLUSTER_TEST(test_a_cancelled_save_does_not_overwrite_a_later_one)};
    return cmocka_run_group_tests(tests, derive_keys, free_keys);
}
