/* Denies a child process access to the node's key, data directory and memory.

   If the node runs as root, the child becomes another user. Otherwise the child enters new user and
   mount namespaces, in which empty file systems cover the private directories. The kernel lets a
   process in that user namespace neither trace the node nor open its /proc/PID/{mem,fd,root}. */
#ifndef ENR_SCHEDULER_SANDBOX_H
#define ENR_SCHEDULER_SANDBOX_H

#include "enr/config/config.h"

#include <limits.h>
#include <sys/types.h>

enum { SCHEDULER_MAX_GROUPS = 64, SCHEDULER_ERROR_BYTES = 400 };

typedef struct scheduler_Sandbox {
    bool isolate, changes_user;
    bool binds_low_port; /* keep CAP_NET_BIND_SERVICE when changing the user */
    uid_t uid;
    gid_t gid, groups[SCHEDULER_MAX_GROUPS];
    size_t group_count;
    /* Absolute paths without symbolic links. The key's whole directory is hidden, because a mount
       on the key file would disappear when `enr rekey` replaces the file. */
    char data_directory[PATH_MAX], key_directory[PATH_MAX], key_file[PATH_MAX];
} scheduler_Sandbox;

/* Looks up the service's user and the node's paths. On failure, returns false and stores the cause
   and the remedy in `error`. */
bool scheduler_sandbox_init(scheduler_Sandbox *sandbox, const node_Config *node,
                            const scheduler_config_ServiceConfig *service,
                            char error[SCHEDULER_ERROR_BYTES]);

/* Applies the sandbox to the calling process, between fork and exec. It is async-signal-safe.
   Returns NULL on success. Otherwise sets errno and returns a string literal that names the failed
   step, such as "create a user namespace"; the process must then exit. */
const char *scheduler_sandbox_enter(const scheduler_Sandbox *sandbox);

#endif
