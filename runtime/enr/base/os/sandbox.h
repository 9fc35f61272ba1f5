/* Denies a child process access to the node's key, data directory and memory.

   If the node runs as root, the child becomes another user. Otherwise the child enters new user and
   mount namespaces, in which empty file systems cover the private directories. The kernel lets a
   process in that user namespace neither trace the node nor open its /proc/PID/{mem,fd,root}. */
#ifndef ENR_OS_SANDBOX_H
#define ENR_OS_SANDBOX_H

#include <dol/dol.h>

#include <limits.h>
#include <sys/types.h>

enum { OS_MAX_GROUPS = 64, OS_ERROR_BYTES = 400 };

typedef struct os_Sandbox {
    bool isolate, changes_user;
    bool binds_low_port; /* keep CAP_NET_BIND_SERVICE when changing the user */
    uid_t uid;
    gid_t gid, groups[OS_MAX_GROUPS];
    size_t group_count;
    /* Absolute paths without symbolic links. The key's whole directory is hidden, because a mount
       on the key file would disappear when `enr rekey` replaces the file. */
    char data_directory[PATH_MAX], key_directory[PATH_MAX], key_file[PATH_MAX];
} os_Sandbox;

typedef struct os_SandboxOptions {
    dol_String user; /* empty for the default */
    bool isolate;
    bool binds_low_port;
    const char *data_directory, *key_file; /* of the node */
} os_SandboxOptions;

/* Looks up the user and the node's paths. On failure, returns false and stores the cause and the
   remedy in `error`. */
bool os_sandbox_init(os_Sandbox *sandbox, const os_SandboxOptions *options,
                     char error[OS_ERROR_BYTES]);

/* Applies the sandbox to the calling process, between fork and exec. It is async-signal-safe.
   Returns NULL on success. Otherwise sets errno and returns a string literal that names the failed
   step, such as "create a user namespace"; the process must then exit. */
const char *os_sandbox_enter(const os_Sandbox *sandbox);

#endif
