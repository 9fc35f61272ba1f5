#include "enr/common/clock.h"

#include <time.h>

static uint64_t read_ms(clockid_t id)
{
    struct timespec now;
    clock_gettime(id, &now);
    return now.tv_sec < 0 ? 0 : (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

uint64_t node_system_time_ms(void)
{
    return read_ms(CLOCK_REALTIME);
}

uint64_t node_uptime_ms(void)
{
    return read_ms(CLOCK_BOOTTIME);
}

uint64_t node_suspended_ms(void)
{
    uint64_t awake_ms = read_ms(CLOCK_MONOTONIC), uptime_ms = node_uptime_ms();
    return uptime_ms > awake_ms ? uptime_ms - awake_ms : 0;
}
