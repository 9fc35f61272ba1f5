#include "enr/base/os/linux/sandbox_steps.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <netinet/in.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- in the node ---- */

bool os_can_isolate(void)
{
    return true;
}

/* Leaves the directory empty if it is the home directory or above it. */
static void find_program(os_Sandbox *sandbox, dol_String program)
{
    char name[PATH_MAX], home[PATH_MAX], *found = sandbox->program_directory;
    os_find_program(program, name);
    if (!realpath(name, found))
        *found = 0;
    else
        *strrchr(found, '/') = 0;
    size_t len = strlen(found);
    if (getenv("HOME") && realpath(getenv("HOME"), home) && !strncmp(home, found, len) &&
        (!home[len] || home[len] == '/'))
        *found = 0;
}

static bool check_paths(dol_List_String paths, const char *setting, char error[OS_ERROR_BYTES])
{
    char path[PATH_MAX];
    for (uint32_t i = 0; i < paths.len; i++)
        if (*os_nth_path(paths, i, path) != '/') {
            snprintf(error, OS_ERROR_BYTES, "`%s`: \"%.200s\" is not an absolute path", setting,
                     path);
            return false;
        }
    return true;
}

static bool check_grants(const os_Grants *grants, char error[OS_ERROR_BYTES])
{
    snprintf(error, OS_ERROR_BYTES, "%s",
             "this kernel cannot limit connections to some ports, which needs Linux "
             "6.7; to allow all ports, set `connect_ports = [0]`");
    return (!grants->connect_count || os_may_connect_anywhere(grants) ||
            os_landlock_limits_ports()) &&
           check_paths(grants->read, "read", error) && check_paths(grants->write, "write", error);
}

bool os_prepare_isolation(os_Sandbox *sandbox, const os_SandboxOptions *options,
                          char error[OS_ERROR_BYTES])
{
    if (!check_grants(&options->grants, error))
        return false;
    if (options->program.len)
        find_program(sandbox, options->program);
    if (!options->key_file)
        return true;
    if (!realpath(options->data_directory, sandbox->data_directory) ||
        !realpath(options->key_file, sandbox->key_file)) {
        snprintf(error, OS_ERROR_BYTES, "cannot resolve the path of the node's key: %s",
                 strerror(errno));
        return false;
    }
    snprintf(sandbox->key_directory, sizeof sandbox->key_directory, "%s", sandbox->key_file);
    strrchr(sandbox->key_directory, '/')[1] = 0;
    /* A service that has the node's user id could signal the node and then read its core dump. */
    if (!sandbox->changes_user) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        prctl(PR_SET_DUMPABLE, 0);
    }
    return true;
}

/* ---- in the child ---- */

static const char *change_user(const os_Sandbox *sandbox)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{0}};
    uint16_t port = sandbox->grants.listen_port;
    bool keep = port && port < IPPORT_RESERVED && prctl(PR_CAPBSET_READ, CAP_NET_BIND_SERVICE) == 1;
    if (prctl(PR_SET_KEEPCAPS, 1) != 0 || setgroups(sandbox->group_count, sandbox->groups) != 0 ||
        setgid(sandbox->gid) != 0 || setuid(sandbox->uid) != 0)
        return "change the user";
    if (keep)
        sets[0].effective = sets[0].permitted = sets[0].inheritable = 1u << CAP_NET_BIND_SERVICE;
    if (syscall(SYS_capset, &header, sets) != 0 ||
        (keep && prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_BIND_SERVICE, 0, 0) != 0))
        return "set the capabilities";
    return NULL;
}

static bool write_string(const char *path, const char *string)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool written = fd >= 0 && write(fd, string, strlen(string)) >= 0;
    int error = errno;
    if (fd >= 0)
        close(fd);
    errno = error;
    return written;
}

/* Maps `id` to itself; see user_namespaces(7). snprintf is not async-signal-safe. */
static bool write_id_map(const char *path, unsigned id)
{
    char line[] = "0000000000 0000000000 1";
    for (int i = 9; i >= 0; i--, id /= 10)
        line[i] = line[i + 11] = (char)('0' + id % 10);
    return write_string(path, line);
}

static bool hide(const char *directory)
{
    /* A directory inside a hidden directory is already unreachable. */
    return mount("enr", directory, "tmpfs", MS_RDONLY | MS_NOSUID | MS_NODEV, "mode=555") == 0 ||
           errno == ENOENT;
}

static bool set_read_only(const char *path, bool is_read_only)
{
    enum { READ_ONLY = 1, RECURSIVE = 0x8000 }; /* see mount_setattr(2) */
    const uint64_t attributes[4] = {is_read_only ? READ_ONLY : 0, is_read_only ? 0 : READ_ONLY};
    return syscall(SYS_mount_setattr, AT_FDCWD, path, is_read_only ? RECURSIVE : 0, attributes,
                   sizeof attributes) == 0;
}

static bool keep_writable(const char *path)
{
    return mount(path, path, NULL, MS_BIND | MS_REC, NULL) == 0 && set_read_only(path, false);
}

/* Landlock does not stop the owner of a file from changing its mode or its times. */
static const char *protect_files(const os_Sandbox *sandbox)
{
    char path[PATH_MAX];
    if (!set_read_only("/", true) || !keep_writable(sandbox->own_directory))
        return "make the file system read-only";
    for (uint32_t i = 0; i < sandbox->grants.write.len; i++)
        if (!keep_writable(os_nth_path(sandbox->grants.write, i, path)))
            return "open each path in `write`, which must exist";
    if (sandbox->grants.uses_gpu)
        set_read_only("/proc", false);
    return NULL;
}

/* The process loses its capabilities in the namespace at exec, so the service cannot unmount. */
static const char *enter_namespaces(const os_Sandbox *sandbox)
{
    uid_t uid = geteuid();
    gid_t gid = getegid();
    if (unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWIPC) != 0)
        return "create a user namespace";
    prctl(PR_SET_DUMPABLE, 1); /* otherwise root owns the files in /proc/self */
    if (!write_string("/proc/self/setgroups", "deny") || !write_id_map("/proc/self/uid_map", uid) ||
        !write_id_map("/proc/self/gid_map", gid))
        return "set up a user namespace";
    return hide(sandbox->data_directory) && hide(sandbox->key_directory)
               ? protect_files(sandbox)
               : "hide the data directory";
}

/* Whether the process can open `path`, or owns it and so could change its mode. */
static bool is_reachable(const char *path)
{
    struct stat info;
    return stat(path, &info) == 0 && (info.st_uid == geteuid() || access(path, R_OK) == 0);
}

/* Semaphores and shared memory live in /dev/shm, which must not be shared with other processes. */
static bool mount_shared_memory(const os_Sandbox *sandbox)
{
    return strncmp(sandbox->own_directory, "/dev/shm/", strlen("/dev/shm/")) != 0 &&
           unshare(CLONE_NEWNS | CLONE_NEWIPC) == 0 &&
           mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0 &&
           mount("enr", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") == 0;
}

static const char *leave_node(const os_Sandbox *sandbox, bool *has_shared_memory)
{
    const char *failed = sandbox->changes_user ? NULL : enter_namespaces(sandbox);
    *has_shared_memory = !failed && mount_shared_memory(sandbox);
    if (sandbox->changes_user)
        failed = change_user(sandbox);
    if (!failed && (is_reachable(sandbox->key_file) ||
                    (sandbox->changes_user && is_reachable(sandbox->data_directory)))) {
        errno = EPERM;
        return "deny its user access to the node's key";
    }
    return failed;
}

const char *os_sandbox_enter(const os_Sandbox *sandbox)
{
    if (!sandbox->isolate)
        return sandbox->changes_user ? change_user(sandbox) : NULL;
    if (sandbox->cgroup && !write_string(sandbox->cgroup, "0"))
        return "join its cgroup";
    bool has_shared_memory = false;
    const char *failed = *sandbox->key_file ? leave_node(sandbox, &has_shared_memory) : NULL;
    if (failed)
        return failed;
    if (chdir(sandbox->own_directory) != 0)
        return "enter its directory";
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
        return "disable setuid programs";
    if ((failed = os_landlock_enter(sandbox, has_shared_memory)))
        return failed;
    return os_filter_system_calls(&sandbox->grants) ? NULL : "install a seccomp filter";
}
