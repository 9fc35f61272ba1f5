/* Clocks and sleeping. */
#include "enr/dev/shim/shim.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/timerfd.h>

enum { BOOT_US = 10 * KERNEL_SECOND }; /* how long a machine has run before its first process */

static uint64_t read_us(clockid_t clock)
{
    const kernel_Machine *machine = shim_machine();
    uint64_t uptime_us = BOOT_US + shim_world->now - machine->booted_at;
    switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
        return KERNEL_EPOCH_S * KERNEL_SECOND + shim_world->now +
               (uint64_t)machine->faults.clock_error_us;
    case CLOCK_BOOTTIME: return uptime_us;
    default: return uptime_us - machine->suspended_us;
    }
}

static uint64_t to_us(const struct timespec *time)
{
    return (uint64_t)time->tv_sec * KERNEL_SECOND + ((uint64_t)time->tv_nsec + 999) / 1000;
}

uint64_t shim_after_ms(int ms)
{
    return ms < 0 ? KERNEL_NEVER : shim_world->now + (uint64_t)ms * KERNEL_MS;
}

uint64_t shim_after(const struct timespec *duration)
{
    return duration ? shim_world->now + to_us(duration) : KERNEL_NEVER;
}

uint64_t shim_at(clockid_t clock, const struct timespec *time)
{
    if (!time)
        return KERNEL_NEVER;
    return shim_world->now + (to_us(time) > read_us(clock) ? to_us(time) - read_us(clock) : 0);
}

REPLACE(int, clock_gettime, clockid_t clock, struct timespec *time)
{
    if (!shim_task)
        return REAL(clock_gettime)(clock, time);
    uint64_t us = read_us(clock);
    *time = (struct timespec){(time_t)(us / KERNEL_SECOND), (long)(us % KERNEL_SECOND) * 1000};
    return 0;
}

/* libuv chooses a clock by its resolution. */
REPLACE(int, clock_getres, clockid_t clock, struct timespec *resolution)
{
    (void)clock;
    if (resolution)
        *resolution = (struct timespec){0, 1000};
    return 0;
}

REPLACE(int, gettimeofday, struct timeval *time, void *zone)
{
    struct timespec now;
    (void)zone;
    shim_clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

REPLACE(time_t, time, time_t *seconds)
{
    struct timespec now;
    shim_clock_gettime(CLOCK_REALTIME, &now);
    return seconds ? *seconds = now.tv_sec : now.tv_sec;
}

REPLACE(int, clock_nanosleep, clockid_t clock, int flags, const struct timespec *time,
        struct timespec *remaining)
{
    if (!shim_task)
        return REAL(clock_nanosleep)(clock, flags, time, remaining);
    shim_wait(KERNEL_SLEEP, flags & TIMER_ABSTIME ? shim_at(clock, time) : shim_after(time), NULL,
              NULL);
    return 0;
}

REPLACE(int, nanosleep, const struct timespec *duration, struct timespec *remaining)
{
    int error = shim_clock_nanosleep(CLOCK_MONOTONIC, 0, duration, remaining);
    return error ? shim_fail(error) : 0;
}

REPLACE(int, usleep, useconds_t us)
{
    return shim_nanosleep(&(struct timespec){us / KERNEL_SECOND, us % KERNEL_SECOND * 1000}, NULL);
}

REPLACE(unsigned, sleep, unsigned seconds)
{
    shim_nanosleep(&(struct timespec){seconds, 0}, NULL);
    return 0;
}

/* ---- timer descriptors, which work only once, and only with poll ---- */

/* The contents of the anonymous file that stands for a timer. */
typedef struct Timer {
    char tag[8];
    clockid_t clock;
    struct timespec expiry; /* zero if the timer is not armed */
} Timer;

#define TIMER_TAG "\0timerfd"

static bool read_timer(int fd, Timer *timer)
{
    return pread(fd, timer, sizeof *timer, 0) == sizeof *timer &&
           !memcmp(timer->tag, TIMER_TAG, sizeof timer->tag);
}

REPLACE(int, timerfd_create, clockid_t clock, int flags)
{
    Timer timer = {.clock = clock};
    int fd = memfd_create("timer", flags & TFD_CLOEXEC ? MFD_CLOEXEC : 0);
    memcpy(timer.tag, TIMER_TAG, sizeof timer.tag);
    return REAL(pwrite)(fd, &timer, sizeof timer, 0) < 0 ? -1 : fd;
}

REPLACE(int, timerfd_settime, int fd, int flags, const struct itimerspec *time, const void *old)
{
    Timer timer;
    if (!read_timer(fd, &timer) || flags != TFD_TIMER_ABSTIME || old)
        return shim_fail(EINVAL);
    timer.expiry = time->it_value;
    return REAL(pwrite)(fd, &timer, sizeof timer, 0) < 0 ? -1 : 0;
}

uint64_t shim_timer_deadline(int fd)
{
    Timer timer;
    if (!read_timer(fd, &timer))
        return 0;
    return shim_at(timer.clock, to_us(&timer.expiry) ? &timer.expiry : NULL);
}
