/* What POSIX has no call for, on macOS. This is the only file that cannot run on Linux. */
#include "enr/base/os/system.h"

#include "enr/base/os/clock.h"
#include "enr/base/os/files.h"
#include "enr/base/os/machine.h"
#include "enr/base/os/process.h"
#include "enr/base/os/sockets.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <libproc.h>
#include <mach/mach_time.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysctl.h>

/* ---- time ---- */

const clockid_t os_uptime_clock = CLOCK_MONOTONIC_RAW, os_awake_clock = CLOCK_UPTIME_RAW;

static bool read_sysctl(const char *name, void *value, size_t size)
{
    return sysctlbyname(name, value, &size, NULL, 0) == 0;
}

void os_boot_id(char id[OS_BOOT_ID_BYTES])
{
    if (!read_sysctl("kern.bootsessionuuid", id, OS_BOOT_ID_BYTES))
        snprintf(id, OS_BOOT_ID_BYTES, "-");
}

/* ---- files ---- */

/* fsync leaves the data in the drive's cache. It is all that some network file systems offer. */
bool os_sync(int fd)
{
    return fcntl(fd, F_FULLFSYNC) == 0 ||
           ((errno == ENOTSUP || errno == ENOTTY || errno == EINVAL) && fsync(fd) == 0);
}

bool os_sync_data(int fd)
{
    return os_sync(fd);
}

bool os_sync_file_system(int fd)
{
    return fsync_volume_np(fd, SYNC_VOLUME_FULLSYNC | SYNC_VOLUME_WAIT) == 0;
}

static uint64_t nanoseconds(struct timespec time)
{
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

static bool store_stamp(const struct stat *info, os_FileStamp *stamp)
{
    stamp->identity = os_file_identity(info->st_ino, nanoseconds(info->st_birthtimespec));
    stamp->changed_ms = nanoseconds(info->st_ctimespec) / 1000000;
    return true;
}

bool os_stamp_of_path(const char *path, os_FileStamp *stamp)
{
    struct stat info;
    return stat(path, &info) == 0 && store_stamp(&info, stamp);
}

bool os_stamp_of_file(int fd, os_FileStamp *stamp)
{
    struct stat info;
    return fstat(fd, &info) == 0 && store_stamp(&info, stamp);
}

bool os_has_same_mtime(const struct stat *one, const struct stat *other)
{
    return nanoseconds(one->st_mtimespec) == nanoseconds(other->st_mtimespec);
}

/* Not /dev/fd/N: all who open that share one file offset. */
bool os_path_of_descriptor(int fd, char *path, size_t size)
{
    char whole[PATH_MAX];
    if (fcntl(fd, F_GETPATH, whole) != 0)
        return false;
    errno = ENAMETOOLONG;
    return (size_t)snprintf(path, size, "%s", whole) < size;
}

/* ---- sockets ---- */

void os_set_tcp_timeout(int fd, unsigned timeout_ms)
{
    unsigned seconds = (timeout_ms + 999) / 1000;
    setsockopt(fd, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, &seconds, sizeof seconds);
}

/* `address` is one of the two unions of `info`, which keep IPv4 in their last four bytes. */
static bool has_address(const struct in_sockinfo *info, const void *address,
                        const struct in6_addr *wanted)
{
    if (!IN6_IS_ADDR_V4MAPPED(wanted))
        return info->insi_vflag & INI_IPV6 && !memcmp(address, wanted, sizeof *wanted);
    return info->insi_vflag & INI_IPV4 &&
           !memcmp((const char *)address + 12, wanted->s6_addr + 12, 4);
}

static bool is_socket(pid_t pid, int fd, os_TcpEnd local, os_TcpEnd remote)
{
    struct socket_fdinfo found;
    const struct tcp_sockinfo *tcp = &found.psi.soi_proto.pri_tcp;
    const struct in_sockinfo *ip = &tcp->tcpsi_ini;
    if (proc_pidfdinfo(pid, fd, PROC_PIDFDSOCKETINFO, &found, sizeof found) != sizeof found ||
        found.psi.soi_kind != SOCKINFO_TCP || ntohs((uint16_t)ip->insi_lport) != local.port ||
        ntohs((uint16_t)ip->insi_fport) != remote.port)
        return false;
    bool is_at_local = has_address(ip, &ip->insi_laddr, &local.address);
    if (remote.port)
        return is_at_local && has_address(ip, &ip->insi_faddr, &remote.address);
    return tcp->tcpsi_state == TSI_S_LISTEN &&
           (is_at_local ||
            (IN6_IS_ADDR_UNSPECIFIED(&ip->insi_laddr.ina_6) &&
             ip->insi_vflag & (IN6_IS_ADDR_V4MAPPED(&local.address) ? INI_IPV4 : INI_IPV6)));
}

static bool has_socket(pid_t pid, os_TcpEnd local, os_TcpEnd remote)
{
    int size = proc_pidinfo(pid, PROC_PIDLISTFDS, 0, NULL, 0);
    struct proc_fdinfo *fds = size > 0 ? malloc((size_t)size) : NULL;
    int count = fds ? proc_pidinfo(pid, PROC_PIDLISTFDS, 0, fds, size) / (int)sizeof *fds : 0;
    bool is_found = false;
    for (int i = 0; i < count && !is_found; i++)
        is_found = fds[i].proc_fdtype == PROX_FDTYPE_SOCKET &&
                   is_socket(pid, fds[i].proc_fd, local, remote);
    free(fds);
    return is_found;
}

/* Searches the descriptors of all processes that this one may inspect, as lsof does. */
bool os_find_tcp_socket(os_TcpEnd local, os_TcpEnd remote, uid_t *user)
{
    struct proc_bsdshortinfo process;
    int room = proc_listallpids(NULL, 0);
    pid_t *pids = room > 0 ? calloc((size_t)room, sizeof *pids) : NULL;
    int count = pids ? proc_listallpids(pids, room * (int)sizeof *pids) : 0;
    bool is_found = false;
    for (int i = 0; i < count && !is_found; i++)
        is_found = has_socket(pids[i], local, remote) &&
                   proc_pidinfo(pids[i], PROC_PIDT_SHORTBSDINFO, 0, &process, sizeof process) ==
                       sizeof process;
    free(pids);
    *user = is_found ? process.pbsi_uid : (uid_t)-1;
    return is_found;
}

/* ---- processes ---- */

static struct rusage_info_v0 usage_of(pid_t pid)
{
    struct rusage_info_v0 usage;
    return proc_pid_rusage(pid, RUSAGE_INFO_V0, (rusage_info_t *)&usage) == 0
               ? usage
               : (struct rusage_info_v0){0};
}

uint64_t os_cpu_time_ms(pid_t pid)
{
    struct rusage_info_v0 usage = usage_of(pid);
    mach_timebase_info_data_t tick_ns;
    mach_timebase_info(&tick_ns);
    return (usage.ri_user_time + usage.ri_system_time) * tick_ns.numer / tick_ns.denom / 1000000;
}

uint64_t os_resident_mb(pid_t pid)
{
    return usage_of(pid).ri_resident_size >> 20;
}

const char *const *os_wake_lock_command(void)
{
    static const char *const command[] = {"/usr/bin/caffeinate", "-i", NULL};
    return command;
}

/* ---- the machine ---- */

/* The level is the percentage that memory_pressure(1) reports as free. */
void os_read_memory(uint64_t *total_bytes, uint64_t *available_bytes)
{
    uint32_t level = 0;
    *total_bytes = 0;
    read_sysctl("hw.memsize", total_bytes, sizeof *total_bytes);
    read_sysctl("kern.memorystatus_level", &level, sizeof level);
    *available_bytes = *total_bytes / 100 * level;
}

/* IOKit is loaded here, so that enr can be built without Apple's SDK. */
static void *power_function(const char *name)
{
    void *framework =
        dlopen("/System/Library/Frameworks/IOKit.framework/IOKit", RTLD_LAZY | RTLD_NODELETE);
    void *function = framework ? dlsym(framework, name) : NULL;
    if (framework)
        dlclose(framework);
    return function;
}

bool os_has_battery(const char *directory)
{
    FILE *output = popen("/usr/bin/pmset -g ps", "r");
    bool is_found = false;
    (void)directory;
    for (char line[200]; output && fgets(line, sizeof line, output);)
        is_found |= strstr(line, "InternalBattery") != NULL;
    if (output)
        pclose(output);
    return is_found;
}

bool os_is_on_battery(const char *directory)
{
    enum { UNLIMITED = -2 }; /* kIOPSTimeRemainingUnlimited */
    double (*seconds_left)(void);
    void *function = power_function("IOPSGetTimeRemainingEstimate");
    (void)directory;
    memcpy(&seconds_left, &function, sizeof function);
    return seconds_left && (int)seconds_left() != UNLIMITED;
}

bool os_unified_gpu(char *name, size_t size)
{
    return read_sysctl("machdep.cpu.brand_string", name, size) &&
           !strncmp(name, "Apple", strlen("Apple"));
}
