#include "enr/base/os/cgroup.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LEAF "/enr-node"

static bool write_setting(const char *directory, const char *name, const char *value)
{
    char path[PATH_MAX + 40];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool is_written = fd >= 0 && write(fd, value, strlen(value)) >= 0;
    if (fd >= 0)
        close(fd);
    return is_written;
}

static void find_own_group(os_Cgroups *cgroups)
{
    char line[PATH_MAX - 100];
    FILE *file = fopen("/proc/self/cgroup", "re");
    while (file && fgets(line, sizeof line, file)) {
        line[strcspn(line, "\n")] = 0;
        const char *memory = strstr(line, ":memory:/");
        if (!memory && strncmp(line, "0::/", 4) != 0)
            continue;
        cgroups->is_unified = !memory;
        snprintf(cgroups->directory, PATH_MAX, "/sys/fs/cgroup%s%s", memory ? "/memory" : "",
                 strchr(line, '/'));
        if (memory)
            break;
    }
    if (file)
        fclose(file);
}

/* A group that has controllers for its children may contain no process itself. After `enr admin
   rekey`, the node is in its leaf already. */
static bool enable_controller(char *directory)
{
    char leaf[PATH_MAX + sizeof LEAF], *last = strrchr(directory, '/');
    if (!strcmp(last, LEAF))
        *last = 0;
    snprintf(leaf, sizeof leaf, "%s" LEAF, directory);
    if (mkdir(leaf, 0755) != 0 && errno != EEXIST)
        return false;
    if (write_setting(leaf, "cgroup.procs", "0") &&
        write_setting(directory, "cgroup.subtree_control", "+memory"))
        return true;
    write_setting(directory, "cgroup.procs", "0");
    rmdir(leaf);
    return false;
}

void os_cgroups_init(os_Cgroups *cgroups)
{
    *cgroups = (os_Cgroups){0};
    find_own_group(cgroups);
    if (access(cgroups->directory, W_OK) != 0 ||
        (cgroups->is_unified && !enable_controller(cgroups->directory)))
        *cgroups->directory = 0;
}

bool os_cgroup_create(const os_Cgroups *cgroups, const char *name, uint64_t memory_mb,
                      char procs[PATH_MAX])
{
    char directory[PATH_MAX - sizeof "/cgroup.procs"], limit[32];
    snprintf(limit, sizeof limit, "%" PRIu64 "M", memory_mb);
    if (!*cgroups->directory ||
        snprintf(directory, sizeof directory, "%s/%s", cgroups->directory, name) >=
            (int)sizeof directory ||
        mkdir(directory, 0755) != 0)
        return false;
    if (!write_setting(directory, cgroups->is_unified ? "memory.max" : "memory.limit_in_bytes",
                       limit)) {
        rmdir(directory);
        return false;
    }
    /* The file is missing if the kernel does not count swap. */
    write_setting(directory,
                  cgroups->is_unified ? "memory.swap.max" : "memory.memsw.limit_in_bytes",
                  cgroups->is_unified ? "0" : limit);
    snprintf(procs, PATH_MAX, "%s/cgroup.procs", directory);
    return true;
}

static void kill_members(const char *procs)
{
    FILE *file = fopen(procs, "re");
    for (int pid; file && fscanf(file, "%d", &pid) == 1;)
        if (pid > 0)
            kill(pid, SIGKILL);
    if (file)
        fclose(file);
}

void os_cgroup_remove(const char *procs)
{
    enum { ATTEMPTS = 100, PAUSE_US = 10000 };
    char directory[PATH_MAX];
    snprintf(directory, sizeof directory, "%.*s", (int)(strrchr(procs, '/') - procs), procs);
    for (int i = 0; rmdir(directory) != 0 && errno == EBUSY && i < ATTEMPTS; i++, usleep(PAUSE_US))
        kill_members(procs);
}
