#include "enr/base/os/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <pwd.h>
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

enum { PASSWD_ENTRY_BYTES = 4096, USER_NAME_BYTES = 100 };

/* ---- in the node ---- */

static bool find_user(os_Sandbox *sandbox, const char *name, char *error)
{
    char buffer[PASSWD_ENTRY_BYTES];
    struct passwd entry, *found = NULL;
    const char *problem = NULL;
    getpwnam_r(name, &entry, buffer, sizeof buffer, &found);
    if (!found)
        problem = "does not exist; set `user` to an existing user";
    else if (geteuid() != 0 && entry.pw_uid != geteuid())
        problem = "is not the node's user, and only root can change the user; remove `user`";
    else if (sandbox->isolate && entry.pw_uid == 0)
        problem = "can always read the node's key; choose another `user`, or set `isolate = false`";
    if (problem) {
        snprintf(error, OS_ERROR_BYTES, "the user \"%s\" %s", name, problem);
        return false;
    }
    int count = OS_MAX_GROUPS;
    if (getgrouplist(name, entry.pw_gid, sandbox->groups, &count) < 0)
        count = OS_MAX_GROUPS;
    sandbox->group_count = (size_t)count;
    sandbox->changes_user = entry.pw_uid != geteuid();
    sandbox->uid = entry.pw_uid;
    sandbox->gid = entry.pw_gid;
    return true;
}

bool os_sandbox_init(os_Sandbox *sandbox, const os_SandboxOptions *options,
                     char error[OS_ERROR_BYTES])
{
    char user[USER_NAME_BYTES] = "";
    *sandbox = (os_Sandbox){.isolate = options->isolate, .binds_low_port = options->binds_low_port};
    if (options->user.len)
        snprintf(user, sizeof user, "%.*s", (int)options->user.len, options->user.data);
    else if (options->isolate && geteuid() == 0)
        snprintf(user, sizeof user, "%s", "nobody");
    if (*user && !find_user(sandbox, user, error))
        return false;
    if (!options->isolate)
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
    bool keep = sandbox->binds_low_port && prctl(PR_CAPBSET_READ, CAP_NET_BIND_SERVICE) == 1;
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

/* The process loses its capabilities in the namespace at exec, so the service cannot unmount. */
static const char *hide_directories(const os_Sandbox *sandbox)
{
    uid_t uid = geteuid();
    gid_t gid = getegid();
    if (unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0)
        return "create a user namespace";
    prctl(PR_SET_DUMPABLE, 1); /* otherwise root owns the files in /proc/self */
    if (!write_string("/proc/self/setgroups", "deny") || !write_id_map("/proc/self/uid_map", uid) ||
        !write_id_map("/proc/self/gid_map", gid))
        return "set up a user namespace";
    return hide(sandbox->data_directory) && hide(sandbox->key_directory)
               ? NULL
               : "hide the data directory";
}

/* Whether the process can open `path`, or owns it and so could change its mode. */
static bool is_reachable(const char *path)
{
    struct stat info;
    return stat(path, &info) == 0 && (info.st_uid == geteuid() || access(path, R_OK) == 0);
}

const char *os_sandbox_enter(const os_Sandbox *sandbox)
{
    char cwd[PATH_MAX];
    if (!sandbox->isolate)
        return sandbox->changes_user ? change_user(sandbox) : NULL;
    bool has_cwd = getcwd(cwd, sizeof cwd);
    const char *failed = sandbox->changes_user ? change_user(sandbox) : hide_directories(sandbox);
    if (failed)
        return failed;
    /* The inherited working directory may be inside a hidden directory, so look it up again. */
    if ((!has_cwd || chdir(cwd) != 0) && chdir("/") != 0)
        return "change the working directory";
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
        return "disable setuid programs";
    if (is_reachable(sandbox->key_file) ||
        (sandbox->changes_user && is_reachable(sandbox->data_directory))) {
        errno = EPERM;
        return "deny its user access to the node's key";
    }
    return NULL;
}
