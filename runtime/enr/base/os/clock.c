#include "enr/base/os/clock.h"

#include <stdio.h>
#include <time.h>

static uint64_t read_ms(clockid_t id)
{
    struct timespec now;
    clock_gettime(id, &now);
    return now.tv_sec < 0 ? 0 : (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

uint64_t os_system_time_ms(void)
{
    return read_ms(CLOCK_REALTIME);
}

uint64_t os_uptime_ms(void)
{
    return read_ms(CLOCK_BOOTTIME);
}

uint64_t os_suspended_ms(void)
{
    uint64_t awake_ms = read_ms(CLOCK_MONOTONIC), uptime_ms = os_uptime_ms();
    return uptime_ms > awake_ms ? uptime_ms - awake_ms : 0;
}

void os_boot_id(char id[OS_BOOT_ID_BYTES])
{
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    if (!file || fscanf(file, "%36s", id) != 1)
        snprintf(id, OS_BOOT_ID_BYTES, "-");
    if (file)
        fclose(file);
}
