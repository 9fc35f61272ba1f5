/* What the simulated kernel promises to its guests. The program starts itself again as one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/base/crypto/crypto.h"
#include "enr/base/os/clock.h"
#include "enr/base/os/files.h"
#include "enr/dev/kernel/kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

enum { A = 1, B, PORT = 80, SECTORS = 8, FILE_BYTES = SECTORS * 512, DAY_S = 86400 };

static kernel_World *world;

static void enter(uint32_t machine)
{
    world->tasks[world->current].network = machine;
}

/* Returns the exit status of `body`, which runs in a new process on machine A. */
static int on_machine(int (*body)(void))
{
    int status;
    enter(A);
    pid_t pid = fork();
    if (pid == 0)
        _exit(body());
    enter(KERNEL_HOME);
    return waitpid(pid, &status, 0) == pid && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static int heal(void **state)
{
    (void)state;
    world->machines[A].faults = world->machines[B].faults = (kernel_Faults){0};
    return 0;
}

/* ---- time ---- */

static void test_a_day_passes_at_once(void **state)
{
    uint64_t before_ms = os_system_time_ms();
    (void)state;
    sleep(DAY_S);
    assert_in_range(os_system_time_ms() - before_ms, DAY_S * 1000, DAY_S * 1000 + 1);
}

static int await_timer(void)
{
    uint64_t due_s = os_uptime_ms() / 1000 + 100;
    int fd = timerfd_create(CLOCK_BOOTTIME, 0);
    timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = {(time_t)due_s, 0}},
                    NULL);
    return poll(&(struct pollfd){fd, POLLIN, 0}, 1, -1) != 1 || os_uptime_ms() / 1000 != due_s;
}

static int count_suspended_seconds(void)
{
    return (int)(os_suspended_ms() / 1000);
}

static void test_timers_fire_and_suspend_stops_the_monotonic_clock(void **state)
{
    (void)state;
    assert_int_equal(on_machine(await_timer), 0);
    world->machines[A].faults.is_suspended = true;
    sleep(7);
    world->machines[A].faults.is_suspended = false;
    assert_int_equal(on_machine(count_suspended_seconds), 7);
}

/* ---- the network ---- */

/* Opens a socket on B that is bound to PORT, and one on A that is connected to it. */
static void open_pair(int type, int *a, int *b, struct sockaddr_in *address)
{
    *address = (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {htonl(KERNEL_SUBNET + B)}};
    enter(B);
    *b = socket(AF_INET, type, 0);
    assert_int_equal(bind(*b, (struct sockaddr *)address, sizeof *address), 0);
    listen(*b, 1);
    enter(A);
    *a = socket(AF_INET, type, 0);
    assert_int_equal(connect(*a, (struct sockaddr *)address, sizeof *address), 0);
}

static bool is_readable(int fd, int timeout_ms)
{
    enter(KERNEL_HOME);
    return poll(&(struct pollfd){fd, POLLIN, 0}, 1, timeout_ms) == 1;
}

static void test_a_partition_drops_datagrams(void **state)
{
    struct sockaddr_in to, from;
    int a, b;
    char byte;
    (void)state;
    open_pair(SOCK_DGRAM, &a, &b, &to);
    for (uint32_t side = 1; side <= 2; side++) {
        world->machines[B].faults =
            (kernel_Faults){.side = side % 2, .is_deaf = true, .latency_us = KERNEL_SECOND};
        enter(A);
        assert_int_equal(sendto(a, "x", 1, 0, (struct sockaddr *)&to, sizeof to), 1);
        assert_false(is_readable(b, 1000));
        assert_int_equal(is_readable(b, 2), side == 2);
    }
    recvfrom(b, &byte, 1, 0, (struct sockaddr *)&from, &(socklen_t){sizeof from});
    assert_int_equal(ntohl(from.sin_addr.s_addr), KERNEL_SUBNET + A);
    close(a);
    close(b);
}

static void test_a_connection_outlasts_a_partition(void **state)
{
    struct sockaddr_in to;
    char text[4] = "";
    int a, listener;
    (void)state;
    open_pair(SOCK_STREAM, &a, &listener, &to);
    assert_true(is_readable(listener, 10));
    int b = accept(listener, NULL, NULL);
    world->machines[A].faults.is_unplugged = true;
    assert_int_equal(write(a, "abc", 3), 3);
    close(a);
    assert_false(is_readable(b, 20000));
    heal(NULL);
    assert_true(is_readable(b, 20000));
    assert_int_equal(read(b, text, 3), 3);
    assert_string_equal(text, "abc");
    assert_int_equal(read(b, text, 3), 0);
    close(b);
    close(listener);
}

/* ---- disks ---- */

static int fill(int fd, char letter, bool syncs)
{
    char contents[FILE_BYTES];
    memset(contents, letter, sizeof contents);
    return pwrite(fd, contents, sizeof contents, 0) == FILE_BYTES && (!syncs || os_sync(fd))
               ? 0
               : errno;
}

static int write_twice(void)
{
    int fd = open("file", O_WRONLY | O_CREAT, 0600);
    return fill(fd, 'a', true) || fill(fd, 'b', false);
}

static void test_a_power_cut_tears_only_unsynced_writes(void **state)
{
    bool seen[SECTORS + 1] = {0}; /* by the number of sectors that were lost */
    (void)state;
    assert_non_null(getcwd(world->machines[A].disk, PATH_MAX));
    for (int cut = 0; cut < 30; cut++) {
        node_Bytes contents;
        size_t lost = 0;
        assert_int_equal(on_machine(write_twice), 0);
        world->machines[A].faults.is_off = true;
        usleep(1);
        heal(NULL);
        assert_true(os_read_file("file", FILE_BYTES, &contents));
        assert_int_equal(contents.len, FILE_BYTES);
        for (size_t at = 0; at < FILE_BYTES; at++) {
            assert_in_range(contents.data[at], 'a', 'b');
            assert_int_equal(contents.data[at], contents.data[at / 512 * 512]);
            lost += contents.data[at] == 'a';
        }
        seen[lost / 512] = true;
        node_bytes_free(&contents);
    }
    assert_true(seen[0] && seen[SECTORS] && memchr(seen + 1, true, SECTORS - 1));
}

static int write_new_file(void)
{
    return fill(open("new", O_WRONLY | O_CREAT, 0600), 'a', true);
}

static void test_a_disk_can_be_full_or_slow(void **state)
{
    (void)state;
    world->machines[A].faults.is_disk_full = true;
    assert_int_equal(on_machine(write_new_file), ENOSPC);
    world->machines[A].faults = (kernel_Faults){.sync_us = 10 * KERNEL_SECOND};
    uint64_t before = world->now;
    assert_int_equal(on_machine(write_new_file), 0);
    assert_in_range(world->now - before, 5 * KERNEL_SECOND, 16 * KERNEL_SECOND);
}

/* ---- reproducibility ---- */

/* An ML-DSA signature is randomized (FIPS 204, section 3.4). */
static int sign_into_mailbox(void)
{
    uint8_t seed[CRYPTO_MLDSA_SEED] = {0}, public_key[CRYPTO_MLDSA_KEY];
    CryptoKey *key = crypto_mldsa_new(seed, public_key);
    return !key || !crypto_mldsa_sign(key, "text", 4, (uint8_t *)world->mailbox);
}

static void test_the_seed_determines_a_signature(void **state)
{
    const uint64_t seeds[] = {7, 7, 8};
    char signatures[3][CRYPTO_MLDSA_SIGNATURE];
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        world->random.state = seeds[i];
        assert_int_equal(on_machine(sign_into_mailbox), 0);
        memcpy(signatures[i], world->mailbox, sizeof *signatures);
    }
    assert_true(!memcmp(signatures[0], signatures[1], sizeof *signatures));
    assert_true(memcmp(signatures[0], signatures[2], sizeof *signatures));
}

static int start_again(char **argv)
{
    char shim[PATH_MAX];
    kernel_Run run = {.seed = 1, .shim = realpath("enr-shim.so", shim), .argv = argv};
    if (!run.shim || !kernel_run(&run))
        fprintf(stderr, "%s\n", run.shim ? run.error : "the shim is not built");
    return !run.shim || *run.error || run.status;
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_a_day_passes_at_once, heal),
        cmocka_unit_test_teardown(test_timers_fire_and_suspend_stops_the_monotonic_clock, heal),
        cmocka_unit_test_teardown(test_a_partition_drops_datagrams, heal),
        cmocka_unit_test_teardown(test_a_connection_outlasts_a_partition, heal),
        cmocka_unit_test_teardown(test_a_power_cut_tears_only_unsynced_writes, heal),
        cmocka_unit_test_teardown(test_a_disk_can_be_full_or_slow, heal),
        cmocka_unit_test(test_the_seed_determines_a_signature)};
    (void)argc;
    if (!(world = kernel_attach()))
        return start_again(argv);
    const char *scratch = getenv("scratch");
    return !scratch || chdir(scratch) != 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
