/* The parts of os_sandbox_enter. They are async-signal-safe, and set errno on failure. */
#ifndef ENR_OS_SANDBOX_STEPS_H
#define ENR_OS_SANDBOX_STEPS_H

#include "enr/base/os/sandbox.h"

#include <string.h>

/* Returns the failed step, or NULL. `has_shared_memory` says that /dev/shm is the process's own. */
const char *os_landlock_enter(const os_Sandbox *sandbox, bool has_shared_memory);
bool os_filter_system_calls(const os_Grants *grants);

/* Copies an element of a list of paths. One that is too long becomes empty. */
static inline const char *os_nth_path(dol_List_String paths, uint32_t i, char path[PATH_MAX])
{
    size_t len = paths.data[i].len < PATH_MAX ? paths.data[i].len : 0;
    if (len)
        memcpy(path, paths.data[i].data, len);
    path[len] = 0;
    return path;
}

static inline bool os_may_connect_anywhere(const os_Grants *grants)
{
    for (size_t i = 0; i < grants->connect_count; i++)
        if (grants->connect_ports[i] == OS_ANY_PORT)
            return true;
    return false;
}

#endif
