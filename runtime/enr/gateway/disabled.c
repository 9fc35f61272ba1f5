/* The gateway's driver in a build without libcurl. */
#include "enr/host/driver.h"

static bool start(void *state, Host *host)
{
    (void)state;
    if (!host->settings->gateway.some)
        return true;
    host_log_event(host, LOG_LEVEL_ERROR, "node.start_failed",
                   "enr.toml has a [gateway] section, but the gateway is not in this build; "
                   "configure lists the missing libraries.");
    return false;
}

const host_Driver gateway_driver = {.start = start};
