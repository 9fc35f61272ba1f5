/* Interrupts the switch to the next generation at each of its renames, and resumes it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/platform/identity/generation.h"
#include "enr/base/os/files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int __real_rename(const char *from, const char *to);
int __wrap_rename(const char *from, const char *to);
int __real_renameat(int from_directory, const char *from, int to_directory, const char *to);
int __wrap_renameat(int from_directory, const char *from, int to_directory, const char *to);

/* The number of renames that still succeed, or -1 for all. */
static int renames_left = -1;

static bool is_interrupted(void)
{
    errno = EIO;
    if (renames_left <= 0)
        return renames_left == 0;
    renames_left--;
    return false;
}

int __wrap_rename(const char *from, const char *to)
{
    return is_interrupted() ? -1 : __real_rename(from, to);
}

int __wrap_renameat(int from_directory, const char *from, int to_directory, const char *to)
{
    return is_interrupted() ? -1 : __real_renameat(from_directory, from, to_directory, to);
}

static void put(const char *directory, const char *name, const char *text)
{
    char path[2 * NODE_PATH];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    assert_true(os_write_file(path, text, strlen(text), 0600));
}

/* `text` is NULL if the file must not exist. */
static void expect(const node_Config *config, const char *name, const char *text)
{
    char path[NODE_PATH];
    node_Bytes file;
    node_data_path(config, name, path);
    assert_int_equal(access(path, F_OK) == 0, text != NULL);
    if (!text)
        return;
    assert_true(os_read_file(path, 100, &file));
    assert_string_equal((char *)file.data, text);
    node_bytes_free(&file);
    assert_int_equal(unlink(path), 0);
}

/* Returns whether the switch needed more than `renames` renames. */
static bool interrupt_after(int renames)
{
    node_Config config = {.directory = "/tmp/enr-generation-XXXXXX"};
    char staging[NODE_PATH], archive[NODE_PATH];
    assert_non_null(mkdtemp(config.directory));
    put(config.directory, "network", "old network");
    put(config.directory, "ledger.wal", "old log");
    put(config.directory, "node.key", "key");
    assert_true(node_stage_generation(&config, staging));
    put(staging, "network", "new network");
    put(staging, "root.key", "new root");

    renames_left = renames;
    bool was_interrupted = !node_switch_generation(&config, archive);
    renames_left = -1;
    assert_int_equal(node_is_switch_pending(&config), was_interrupted && renames > 0);
    if (node_is_switch_pending(&config))
        assert_true(node_finish_switch(&config, archive));
    node_discard_staging(&config);

    expect(&config, "node.key", "key");
    expect(&config, "network", renames ? "new network" : "old network");
    expect(&config, "root.key", renames ? "new root" : NULL);
    expect(&config, "ledger.wal", renames ? NULL : "old log");
    if (renames) { /* the number of an unreadable network file's generation is 0 */
        expect(&config, "generation-0/network", "old network");
        expect(&config, "generation-0/ledger.wal", "old log");
        assert_int_equal(rmdir(archive), 0);
    }
    assert_int_equal(rmdir(config.directory), 0); /* nothing else is left */
    return was_interrupted;
}

static void test_a_switch_is_atomic(void **state)
{
    (void)state;
    int renames = 0;
    while (interrupt_after(renames))
        renames++;
    assert_int_equal(renames, 7);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_a_switch_is_atomic)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
