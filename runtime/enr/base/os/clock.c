#include "enr/base/os/clock.h"

#include "enr/base/os/system.h"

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
    return read_ms(os_uptime_clock);
}

uint64_t os_suspended_ms(void)
{
    uint64_t awake_ms = read_ms(os_awake_clock), uptime_ms = os_uptime_ms();
    return uptime_ms > awake_ms ? uptime_ms - awake_ms : 0;
}
