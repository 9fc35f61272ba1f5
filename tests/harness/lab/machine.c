/* Faults of one machine, as a library for LD_PRELOAD. Each fault is an integer in the file
   $MACHINE.KIND, which a test may change while the process runs:

     clock    seconds by which the wall clock is ahead (or behind, if negative)
     slept    seconds spent in suspend, which CLOCK_BOOTTIME counts and CLOCK_MONOTONIC does not
     skipped  seconds of a suspend that took no real time: CLOCK_BOOTTIME and the wall clock jump
     eio      if not 0, fsync and fdatasync fail with EIO
     slow     milliseconds that fsync and fdatasync take

   A sync on the main thread of a process also adds a byte to the file $MACHINE.blocked.

   AddressSanitizer reads the clock while it holds its allocator's lock, so this file uses system
   calls and loops in place of the library functions that the sanitizer intercepts. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { PATH_BYTES = 4096, REREAD_INTERVAL_MS = 100 };

static size_t append(volatile char *path, size_t len, const char *suffix)
{
    while (*suffix && len < PATH_BYTES - 1)
        path[len++] = *suffix++;
    path[len] = 0;
    return len;
}

/* Returns the value of a fault, or 0 if its file does not exist. */
static long long fault(const char *suffix)
{
    char path[PATH_BYTES], digits[20];
    const char *machine = getenv("MACHINE");
    int saved_errno = errno;
    long long value = 0;
    append(path, append(path, 0, machine ? machine : ""), suffix);
    long file = syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    long len = file < 0 ? 0 : syscall(SYS_read, file, digits, sizeof digits);
    if (file >= 0)
        syscall(SYS_close, file);
    bool is_negative = len > 0 && digits[0] == '-';
    for (long i = is_negative; i < len && digits[i] >= '0' && digits[i] <= '9'; i++)
        value = value * 10 + (digits[i] - '0');
    errno = saved_errno;
    return is_negative ? -value : value;
}

int clock_gettime(clockid_t id, struct timespec *at)
{
    static atomic_llong read_at_ms, ahead_s, slept_s, skipped_s;
    struct timespec now;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    long long now_ms = now.tv_sec * 1000LL + now.tv_nsec / 1000000;
    if (now_ms - read_at_ms > REREAD_INTERVAL_MS) {
        ahead_s = fault(".clock");
        slept_s = fault(".slept");
        skipped_s = fault(".skipped");
        read_at_ms = now_ms;
    }
    if (syscall(SYS_clock_gettime, id, at) < 0)
        return -1;
    if (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE)
        at->tv_sec += ahead_s + skipped_s;
    if (id == CLOCK_BOOTTIME)
        at->tv_sec += skipped_s;
    if (id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_COARSE)
        at->tv_sec -= slept_s;
    return 0;
}

int gettimeofday(struct timeval *restrict at, void *restrict zone)
{
    struct timespec now;
    (void)zone;
    clock_gettime(CLOCK_REALTIME, &now);
    *at = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *out)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (out)
        *out = now.tv_sec;
    return now.tv_sec;
}

static void count_blocking_sync(void)
{
    char path[PATH_BYTES];
    const char *machine = getenv("MACHINE");
    if (!machine || syscall(SYS_gettid) != syscall(SYS_getpid))
        return;
    append(path, append(path, 0, machine), ".blocked");
    long file =
        syscall(SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    syscall(SYS_write, file, "x", 1);
    syscall(SYS_close, file);
}

static int sync_file(long call, int file)
{
    count_blocking_sync();
    long long delay_ms = fault(".slow");
    if (delay_ms > 0)
        nanosleep(&(struct timespec){delay_ms / 1000, delay_ms % 1000 * 1000000}, NULL);
    if (!fault(".eio"))
        return (int)syscall(call, file);
    errno = EIO;
    return -1;
}

int fsync(int file)
{
    return sync_file(SYS_fsync, file);
}

int fdatasync(int file)
{
    return sync_file(SYS_fdatasync, file);
}
