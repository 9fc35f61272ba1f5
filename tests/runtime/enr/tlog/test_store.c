/* Tests one store: trees, checkpoints, files, crashes, lives, export and verification. */
#include "cluster.h"
#include "enr/platform/tlog/backup.h"
#include "enr/base/common/text.h"
#include "enr/platform/tlog/chain.h"
#include "enr/platform/tlog/verify.h"

#include <logs/policy.h>

#include <stdlib.h>

static tlog_Hash hash_of(const char *hex)
{
    tlog_Hash hash;
    assert_true(node_from_hex(hex, strlen(hex), hash.bytes, sizeof hash.bytes));
    return hash;
}

/* The test vectors of the Certificate Transparency implementations of RFC 6962, whose tree is that
   of RFC 9162. */
static void test_known_roots_and_proof(void **state)
{
    static const char *const leaves[] = {"",
                                         "00",
                                         "10",
                                         "2021",
                                         "3031",
                                         "40414243",
                                         "5051525354555657",
                                         "606162636465666768696a6b6c6d6e6f"};
    tlog_Tree tree = {0};
    tlog_Proof proof;
    (void)state;
    for (size_t i = 0; i < DOL_COUNT(leaves); i++) {
        uint8_t leaf[16];
        size_t len = strlen(leaves[i]) / 2;
        assert_true(node_from_hex(leaves[i], 2 * len, leaf, len));
        tlog_tree_append(&tree, tlog_leaf_hash(leaf, len));
    }
    assert_true(tlog_hash_equal(
        tlog_tree_root(&tree, 1),
        hash_of("6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d")));
    assert_true(tlog_hash_equal(
        tlog_tree_root(&tree, 3),
        hash_of("aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77")));
    assert_true(tlog_hash_equal(
        tlog_tree_root(&tree, 8),
        hash_of("5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328")));
    tlog_prove_consistency(&tree, 6, 8, &proof);
    assert_int_equal(proof.count, 3);
    assert_true(tlog_hash_equal(
        proof.hashes[0],
        hash_of("0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a")));
    assert_true(tlog_hash_equal(
        proof.hashes[2],
        hash_of("d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7")));
    tlog_tree_free(&tree);
}

static void test_every_proof_verifies_and_no_altered_proof_does(void **state)
{
    tlog_Tree tree = {0};
    tlog_Proof proof;
    (void)state;
    for (uint64_t size = 1; size <= 34; size++) {
        tlog_tree_append(&tree, tlog_leaf_hash(&size, sizeof size));
        for (uint64_t old = 1; old <= size; old++) {
            tlog_Hash old_root = tlog_tree_root(&tree, old), root = tlog_tree_root(&tree, size);
            tlog_prove_consistency(&tree, old, size, &proof);
            assert_true(tlog_is_consistent(old, old_root, size, root, &proof));
            assert_false(
                tlog_is_consistent(old, tlog_tree_root(&tree, old - 1), size, root, &proof));
            for (size_t i = 0; i < proof.count; i++) {
                proof.hashes[i].bytes[0] ^= 1;
                assert_false(tlog_is_consistent(old, old_root, size, root, &proof));
                proof.hashes[i].bytes[0] ^= 1;
            }
            proof.hashes[proof.count++] = root;
            assert_false(tlog_is_consistent(old, old_root, size, root, &proof));
        }
    }
    tlog_tree_free(&tree);
}

static void test_a_note_needs_both_signatures(void **state)
{
    Machine *a = start(*state, 0);
    tlog_Checkpoint read;
    append(a, "1");
    tlog_Log *log = copy_of(a, a, TLOG_SHARED);
    uint8_t *note = log->note.data;
    size_t len = log->note.len;
    assert_true(tlog_open_note(note, len, &log->key, NULL, &read));
    assert_false(tlog_open_note(note, len, &log->key, a->id, &read));
    for (size_t i = 0; i < len; i += i < 400 ? 1 : 97) {
        assert_false(tlog_open_note(note, i, &log->key, NULL, &read));
        note[i] ^= 2;
        assert_false(tlog_open_note(note, len, &log->key, NULL, &read));
        note[i] ^= 2;
    }
    size_t without_mldsa = (size_t)((uint8_t *)memrchr(note, '\n', len - 1) - note) + 1;
    assert_false(tlog_open_note(note, without_mldsa, &log->key, NULL, &read));
}

static void test_entries_survive_a_restart_in_the_same_life(void **state)
{
    char error[TLOG_ERROR_BYTES];
    Machine *a = start(*state, 0);
    append_many(a, TLOG_SHARED, 255, 3);
    append(a, "1");
    append(a, "2");
    hybrid_clock_HybridTime clock = a->store->clock;
    assert_false(tlog_append(a->store, "note", "{", 1));
    assert_false(tlog_append(a->store, "note", "1,\"kind\":2", 10));
    assert_null(
        tlog_open(&(tlog_Options){.directory = a->directory, .me = a->me, .id = a->id}, error));
    assert_non_null(strstr(error, "another process"));
    tlog_Head before = tlog_own_head(a->store);
    stop(a);
    start(*state, 0);
    assert_int_equal(tlog_own_head(a->store).life, before.life);
    assert_int_equal(tlog_own_head(a->store).size, 257);
    assert_int_equal(times_seen(a, "\"x\""), 255);
    assert_int_equal(times_seen(a, "2"), 1);
    assert_int_equal(a->store->clock.wall.ms, clock.wall.ms);
}

/* A directory in the place of a temporary file fails one step of an append. The steps before it
   leave the disk as a crash at that point would. */
static void test_a_failed_append_loses_nothing(void **state)
{
    static const char *const steps[] = {"tile/entries/000.p/2", "tile/0/000.p/2", "checkpoint"};
    for (int i = 0; i < (int)DOL_COUNT(steps); i++) {
        Machine *a = start(*state, i);
        append(a, "1");
        const char *directory = copy_of(a, a, TLOG_SHARED)->directory;
        shell("mkdir '%s/%s.new'", directory, steps[i]);
        assert_false(tlog_append(a->store, "note", "2", 1));
        shell("rm -rf '%s/%s.new'", directory, steps[i]);
        stop(a);
        append(start(*state, i), "3");
        stop(a);
        start(*state, i);
        assert_int_equal(a->store->damaged.len, 0);
        assert_int_equal(a->seen.len, 4);
        assert_memory_equal(a->seen.data, "1 3 ", 4);
    }
}

static void test_a_lost_log_or_a_new_key_starts_a_new_life(void **state)
{
    Cluster *cluster = *state;
    Machine *a = start(cluster, 0);
    append(a, "1");
    uint64_t first = a->store->life;
    stop(a);
    shell("rm -r '%s'/logs/*.shared", a->directory);
    append(start(cluster, 0), "2");
    uint64_t second = a->store->life;
    assert_true(second > first);
    begin_life(a, &cluster->keys[1]);
    append(a, "3");
    assert_true(a->store->life > second);
    assert_int_equal(tlog_heads(a->store, a->id, NULL, 0), 2);
    assert_int_equal(times_seen(a, "3"), 0); /* `limit` does not know that key for this author */
}

static void test_the_last_possible_life_does_not_make_lives_repeat(void **state)
{
    Machine *a = start(*state, 0);
    a->store->life = (uint64_t)UINT32_MAX << 32 | tlog_key_tag(&a->me->key);
    append(a, "1");
    for (int i = 0; i < 3; i++) {
        tlog_publish(a->store, copy_of(a, a, TLOG_SHARED));
        assert_true(tlog_abandon_life(a->store));
        assert_int_equal(tlog_own_head(a->store).size, 0);
        append(a, "2");
    }
}

static void test_the_size_of_an_export_is_known_in_advance(void **state)
{
    node_Bytes bytes = {0};
    Machine *a = start(*state, 0);
    append_many(a, TLOG_SHARED, 600, 1000);
    export_all(a, &bytes);
    assert_in_range(tlog_export_bytes(a->store, a->id), bytes.len, bytes.len + bytes.len / 8);
    a->limits[0].size = 0;
    tlog_refresh(a->store);
    bytes.len = 0;
    export_all(a, &bytes);
    assert_int_equal(bytes.len + tlog_export_bytes(a->store, a->id), 0);
    node_bytes_free(&bytes);
}

static void test_an_import_follows_a_chain_of_admissions(void **state)
{
    node_Bytes bytes = {0};
    for (int i = 2; i >= 0; i--) {
        Machine *author = start(*state, i);
        assert_true(tlog_append(author->store, "admit", &(char){(char)('1' + i)}, 1));
        export_all(author, &bytes);
    }
    Machine *joiner = start(*state, 3);
    memset(joiner->knows, 0, sizeof joiner->knows);
    assert_true(tlog_import(joiner->store, bytes.data, bytes.len));
    assert_int_equal(joiner->store->count, 0);
    joiner->knows[0] = true;
    assert_false(tlog_import(joiner->store, bytes.data, bytes.len - 1));
    bytes.data[bytes.len - 3] ^= 1; /* the body of the first admission */
    assert_false(tlog_import(joiner->store, bytes.data, bytes.len));
    assert_int_equal(joiner->seen.len, 0);
    bytes.data[bytes.len - 3] ^= 1;
    assert_true(tlog_import(joiner->store, bytes.data, bytes.len));
    assert_true(joiner->knows[3]);
    node_bytes_free(&bytes);
}

/* Transfers the author's logs one segment at a time, and returns the number of parts. */
static unsigned present(Machine *author, Machine *receiver)
{
    node_Bytes part = {0}, receipt = {0};
    unsigned parts = 0;
    for (tlog_Cursor cursor = {0}; !cursor.is_done; parts++, part.len = 0) {
        assert_true(tlog_export(author->store, author->id, &cursor, &receipt, 1, &part));
        receipt.len = 0;
        tlog_import_part(receiver->store, part.data, part.len, &receipt);
    }
    node_bytes_free(&part);
    node_bytes_free(&receipt);
    return parts;
}

static void test_an_export_in_parts_skips_what_the_receiver_has(void **state)
{
    Machine *a = start(*state, 0), *b = start(*state, 1);
    for (int life = 0; life < 2; life++) {
        begin_life(a, a->me);
        append_many(a, TLOG_SHARED, 300, 1000);
    }
    assert_int_equal(present(a, b), 4);
    append(a, "1");
    assert_int_equal(present(a, b), 2);
    assert_int_equal(times_seen(b, "1"), 1);
}

/* The test sets the size of the receiver's copy near the limit, so a few lives are enough. */
static void test_each_life_counts_towards_the_limit(void **state)
{
    Machine *a = start(*state, 0), *b = start(*state, 1), *joiner = start(*state, 2);
    node_Bytes bytes = {0};
    append(a, "1");
    present(a, b);
    tlog_Log *copy = copy_of(b, a, TLOG_SHARED);
    copy->bytes = copy->committed_bytes = logs_policy_SHARED_LIMIT_BYTES - (768 << 10) - 4096;
    for (int life = 0; life < 6; life++) {
        begin_life(a, a->me);
        append(a, "2");
    }
    present(a, b);
    assert_true(tlog_exceeds_limit(b->store, a->id));
    assert_int_equal(tlog_heads(b->store, a->id, NULL, 0), 4);

    /* A new node needs every log of its inviter's export, even after one that exceeds the limit. */
    assert_true(tlog_export(a->store, a->id, &(tlog_Cursor){0}, &(node_Bytes){0}, 1, &bytes));
    assert_true(tlog_import(joiner->store, bytes.data, bytes.len));
    joiner->store->logs[0]->committed_bytes = logs_policy_SHARED_LIMIT_BYTES;
    export_all(a, &bytes);
    assert_true(tlog_import(joiner->store, bytes.data, bytes.len));
    assert_int_equal(times_seen(joiner, "2"), 6);
    node_bytes_free(&bytes);
}

static bool any_key(void *user, const char *id, const node_PublicKey *key)
{
    (void)user, (void)id, (void)key;
    return true;
}

static void collect_problem(void *text, const char *place, const char *message)
{
    node_appendf(text, "%s: %s\n", place, message);
}

/* Verifies a directory. `expected` is a part of the report, or NULL if it must be empty. */
static void expect_problem(const char *directory, const char *expected)
{
    char error[TLOG_ERROR_BYTES];
    node_Bytes text = {0};
    tlog_Store *store = tlog_open(&(tlog_Options){.directory = directory}, error);
    tlog_Verification result = {.is_key_of = any_key, .problem = collect_problem, .user = &text};
    assert_non_null(store);
    tlog_verify(store, &result);
    node_bytes_append(&text, "", 1);
    if (expected ? !strstr((char *)text.data, expected) : result.problems || !result.logs)
        fail_msg("the report is: %s", (char *)text.data);
    node_bytes_free(&text);
    tlog_close(store);
}

static void test_verify_names_the_damage(void **state)
{
    static const char *const cases[][2] = {
        {"sed -i s/31337/31338/ tile/entries/001.p/45", "entry 300 was edited"},
        {"truncate -s -1 tile/entries/000", "entry 255 was edited"},
        {"rm tile/entries/001.p/45", "entry 256 was edited"},
        {"printf x >>tile/entries/000", "data after its last"},
        {"printf x >tile/1/000.p/1", "hash tile 0 of level 1"},
        {"sed -i '$d' checkpoint", "ML-DSA signature"},
        {"sed -i 2s/301/300/ checkpoint", "ML-DSA signature"}};
    Machine *a = start(*state, 0), *copy = &a->cluster->machines[4];
    append_many(a, TLOG_SHARED, 300, 3);
    append(a, "31337");
    expect_problem(a->directory, NULL);
    for (size_t i = 0; i < DOL_COUNT(cases); i++) {
        clone_machine(a, copy);
        shell("cd '%s'/logs/*.shared && %s", copy->directory, cases[i][0]);
        expect_problem(copy->directory, cases[i][1]);
    }
    start(*state, 4);
    assert_int_equal(copy->seen.len, 0);
    expect_problem(copy->directory, "found this log damaged");
    stop(a);
    shell("rm -r '%s'/logs/*.shared/tile/0", a->directory); /* as a power failure may */
    expect_problem(start(*state, 0)->directory, NULL);
}

static void test_a_cosignature_shows_a_cut_off_end(void **state)
{
    Machine *a = start(*state, 0), *old = &a->cluster->machines[4];
    append(a, "1");
    clone_machine(a, old);
    append(a, "2");
    for (int i = 1; i < KEYS; i++)
        link_machines(a, start(*state, i));
    settle(*state);
    expect_problem(a->directory, NULL);
    shell("cp -r '%s'/logs/*.shared/cosignatures '%s'/logs/*.shared", a->directory, old->directory);
    expect_problem(old->directory, "has cosigned 2 entries, but the log has 1");
    append(start(*state, 4), "3");
    expect_problem(old->directory, "was rewritten");
}

static void test_a_backup_starts_a_new_life(void **state)
{
    char error[TLOG_ERROR_BYTES];
    Machine *a = start(*state, 0), *restored = &a->cluster->machines[4];
    append_many(a, TLOG_SHARED, 300, 3);
    tlog_Store *reader = tlog_open(&(tlog_Options){.directory = a->directory}, error);
    append(a, "1"); /* replaces the partial tiles that the reader has loaded */
    assert_true(tlog_backup(reader, restored->directory));
    tlog_close(reader);
    expect_problem(restored->directory, NULL);
    append(start(*state, 4), "2");
    assert_int_equal(times_seen(restored, "\"x\""), 300);
    assert_true(restored->store->life > a->store->life);
}

static void test_the_chain_key_is_replaced(void **state)
{
    Machine *a = start(*state, 0);
    tlog_Chain chain, loaded;
    /* The expected value is from Python: k = sha256(bytes(32)), and twice v = hmac(k, v + b"f"). */
    shell("printf %%064d 0 >'%s/audit.key'", a->directory);
    assert_true(tlog_chain_load(a->store, a->directory, &chain));
    tlog_chain_add(&chain, (const uint8_t *)"f", 1);
    tlog_chain_add(&chain, (const uint8_t *)"f", 1);
    assert_true(tlog_hash_equal(
        chain.value, hash_of("c671f8285b8faa0b8becb48ff8c720779c5687c158e44914f22895ec9a7f765a")));
    tlog_chain_advance(&chain);
    assert_true(tlog_chain_save(a->store, &chain));
    shell("rm '%s/audit.key'", a->directory);
    assert_true(tlog_chain_load(a->store, a->directory, &loaded));
    assert_int_equal(loaded.step, 2);
    assert_true(tlog_hash_equal(loaded.key, chain.key));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_known_roots_and_proof),
        cmocka_unit_test(test_every_proof_verifies_and_no_altered_proof_does),
        CLUSTER_TEST(test_a_note_needs_both_signatures),
        CLUSTER_TEST(test_entries_survive_a_restart_in_the_same_life),
        CLUSTER_TEST(test_a_failed_append_loses_nothing),
        CLUSTER_TEST(test_a_lost_log_or_a_new_key_starts_a_new_life),
        CLUSTER_TEST(test_the_last_possible_life_does_not_make_lives_repeat),
        CLUSTER_TEST(test_the_size_of_an_export_is_known_in_advance),
        CLUSTER_TEST(test_an_import_follows_a_chain_of_admissions),
        CLUSTER_TEST(test_an_export_in_parts_skips_what_the_receiver_has),
        CLUSTER_TEST(test_each_life_counts_towards_the_limit),
        CLUSTER_TEST(test_verify_names_the_damage),
        CLUSTER_TEST(test_a_cosignature_shows_a_cut_off_end),
        CLUSTER_TEST(test_a_backup_starts_a_new_life),
        CLUSTER_TEST(test_the_chain_key_is_replaced)};
    return cmocka_run_group_tests(tests, derive_keys, free_keys);
}
