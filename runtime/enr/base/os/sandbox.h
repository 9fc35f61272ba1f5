/* Isolates a child process; see docs/enr/design/threat-model.md#the-sandbox-for-programs.

   If the node runs as root, the child becomes another user. Otherwise it enters new namespaces, in
   which the data directory is hidden and the file system is read-only. In both cases, Landlock then
   limits its files and ports, and a seccomp filter its system calls. */
#ifndef ENR_OS_SANDBOX_H
#define ENR_OS_SANDBOX_H

#include <dol/dol.h>

#include <limits.h>
#include <sys/types.h>

enum { OS_MAX_GROUPS = 64, OS_ERROR_BYTES = 400, OS_ANY_PORT = 0 };

/* An open file, which a process finds under `name` in its own directory. */
typedef struct os_SharedFile {
    const char *name;
    int fd;
} os_SharedFile;

/* What an isolated process may use besides the system's programs and libraries. All is borrowed. */
typedef struct os_Grants {
    dol_List_String read, write; /* absolute paths of files and directories */
    dol_List_String command;     /* the files among its words may be read */
    const os_SharedFile *files;  /* also for a process that is not isolated */
    size_t file_count;
    const uint16_t *connect_ports; /* for TCP; may contain OS_ANY_PORT */
    size_t connect_count;
    uint16_t listen_port; /* or 0 */
    bool uses_udp, uses_gpu;
    /* Also denies /etc, /proc and /sys, for a process that keeps its user, which may be root. */
    bool hides_system;
} os_Grants;

/* A zeroed struct does not isolate. */
typedef struct os_Sandbox {
    bool isolate, changes_user;
    uid_t uid;
    gid_t gid, groups[OS_MAX_GROUPS];
    size_t group_count;
    /* Absolute paths without symbolic links, or empty. The key's whole directory is hidden, because
       a mount on the key file would disappear when `enr admin rekey` replaces the file. */
    char data_directory[PATH_MAX], key_directory[PATH_MAX], key_file[PATH_MAX];
    char program_directory[PATH_MAX]; /* see os_SandboxOptions.program */
    /* The caller may change these for each process. */
    os_Grants grants;
    const char *own_directory; /* its working directory, which it may change */
    const char *cgroup;        /* the file cgroup.procs that it joins, or NULL */
} os_Sandbox;

typedef struct os_SandboxOptions {
    dol_String user; /* empty for the default */
    bool isolate;
    os_Grants grants;
    /* A name in PATH or a path, or empty. The directory of this program and ../lib may be read. */
    dol_String program;
    /* Of the node. If they are NULL, the process keeps its user and its namespaces. */
    const char *data_directory, *key_file;
} os_SandboxOptions;

/* Whether this system can isolate a process at all. Only Linux can. */
bool os_can_isolate(void);

/* Looks up the user and the paths. On failure, returns false and stores the cause and the remedy in
   `error`. */
bool os_sandbox_init(os_Sandbox *sandbox, const os_SandboxOptions *options,
                     char error[OS_ERROR_BYTES]);

/* The part of os_sandbox_init that depends on the system. */
bool os_prepare_isolation(os_Sandbox *sandbox, const os_SandboxOptions *options,
                          char error[OS_ERROR_BYTES]);

/* Stores the path of a program that is a name in PATH or a path. Returns false if there is none. */
bool os_find_program(dol_String program, char path[PATH_MAX]);

/* Whether the kernel can limit TCP to some ports, as Linux can since 6.7. */
bool os_landlock_limits_ports(void);

/* Applies the sandbox to the calling process, between fork and exec. It is async-signal-safe.
   Returns NULL on success. Otherwise sets errno and returns a string literal that names the failed
   step, such as "create a user namespace"; the process must then exit. */
const char *os_sandbox_enter(const os_Sandbox *sandbox);

#endif
