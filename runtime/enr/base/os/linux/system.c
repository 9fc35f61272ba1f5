/* What POSIX has no call for, on Linux. darwin/system.c has the same functions in the same order.
 */
#include "enr/base/os/system.h"

#include "enr/base/os/clock.h"
#include "enr/base/os/files.h"
#include "enr/base/os/machine.h"
#include "enr/base/os/process.h"
#include "enr/base/os/sockets.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- time ---- */

const clockid_t os_uptime_clock = CLOCK_BOOTTIME, os_awake_clock = CLOCK_MONOTONIC;

void os_boot_id(char id[OS_BOOT_ID_BYTES])
{
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    if (!file || fscanf(file, "%36s", id) != 1)
        snprintf(id, OS_BOOT_ID_BYTES, "-");
    if (file)
        fclose(file);
}

/* ---- files ---- */

bool os_sync(int fd)
{
    return fsync(fd) == 0;
}

bool os_sync_data(int fd)
{
    return fdatasync(fd) == 0;
}

bool os_sync_file_system(int fd)
{
    return syncfs(fd) == 0;
}

static bool stamp_at(int directory, const char *path, int flags, os_FileStamp *stamp)
{
    struct statx info;
    if (statx(directory, path, flags, STATX_INO | STATX_BTIME | STATX_CTIME, &info) != 0)
        return false;
    uint64_t born = info.stx_mask & STATX_BTIME
                        ? (uint64_t)info.stx_btime.tv_sec * 1000000000 + info.stx_btime.tv_nsec
                        : 0;
    stamp->identity = os_file_identity(info.stx_ino, born);
    stamp->changed_ms = (uint64_t)info.stx_ctime.tv_sec * 1000 + info.stx_ctime.tv_nsec / 1000000;
    return true;
}

bool os_stamp_of_path(const char *path, os_FileStamp *stamp)
{
    return stamp_at(AT_FDCWD, path, 0, stamp);
}

bool os_stamp_of_file(int fd, os_FileStamp *stamp)
{
    return stamp_at(fd, "", AT_EMPTY_PATH, stamp);
}

bool os_has_same_mtime(const struct stat *one, const struct stat *other)
{
    return one->st_mtim.tv_sec == other->st_mtim.tv_sec &&
           one->st_mtim.tv_nsec == other->st_mtim.tv_nsec;
}

bool os_path_of_descriptor(int fd, char *path, size_t size)
{
    return (size_t)snprintf(path, size, "/proc/self/fd/%d", fd) < size;
}

/* ---- sockets ---- */

void os_set_tcp_timeout(int fd, unsigned timeout_ms)
{
    setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
}

static uint8_t store_address(const struct in6_addr *address, uint32_t to[4])
{
    size_t skipped = IN6_IS_ADDR_V4MAPPED(address) ? 12 : 0;
    memcpy(to, address->s6_addr + skipped, sizeof *address - skipped);
    return skipped ? AF_INET : AF_INET6;
}

/* See sock_diag(7). */
bool os_find_tcp_socket(os_TcpEnd local, os_TcpEnd remote, uid_t *user)
{
    struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request = {{.nlmsg_len = sizeof request,
                  .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                  .nlmsg_flags = NLM_F_REQUEST},
                 {.sdiag_protocol = IPPROTO_TCP,
                  .id = {.idiag_sport = htons(local.port),
                         .idiag_dport = htons(remote.port),
                         .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}}};
    struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } response = {0};
    request.body.sdiag_family = store_address(&local.address, request.body.id.idiag_src);
    store_address(&remote.address, request.body.id.idiag_dst);
    int fd = os_socket(AF_NETLINK, SOCK_DGRAM | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
    if (fd < 0)
        return false;
    bool is_found = write(fd, &request, sizeof request) == sizeof request &&
                    read(fd, &response, sizeof response) == sizeof response &&
                    response.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
    close(fd);
    *user = response.body.idiag_uid;
    /* A socket that no process has open has no inode, and would appear to be root's. Without a
       connection, the kernel returns the listening socket. */
    return is_found && response.body.idiag_inode &&
           (response.body.idiag_state == TCP_LISTEN) == !remote.port;
}

/* ---- processes ---- */

/* Reads utime and stime, fields 14 and 15 of /proc/PID/stat; see proc(5). */
uint64_t os_cpu_time_ms(pid_t pid)
{
    char path[40], line[1000];
    uint64_t user, system;
    snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    FILE *file = fopen(path, "r");
    size_t len = file ? fread(line, 1, sizeof line - 1, file) : 0;
    if (file)
        fclose(file);
    line[len] = 0;
    const char *rest = strrchr(line, ')'); /* the program's name may contain spaces */
    if (!rest || sscanf(rest, ") %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %" SCNu64 " %" SCNu64,
                        &user, &system) != 2)
        return 0;
    return (user + system) * 1000 / (uint64_t)sysconf(_SC_CLK_TCK);
}

uint64_t os_resident_mb(pid_t pid)
{
    char path[40];
    uint64_t pages;
    snprintf(path, sizeof path, "/proc/%d/statm", (int)pid);
    FILE *file = fopen(path, "re");
    if (!file || fscanf(file, "%*u %" SCNu64, &pages) != 1)
        pages = 0;
    if (file)
        fclose(file);
    return pages * (uint64_t)sysconf(_SC_PAGESIZE) >> 20;
}

const char *const *os_wake_lock_command(void)
{
    static const char *const command[] = {
        "systemd-inhibit", "--what=sleep", "--who=enr", "--why=A model is answering",
        "sleep",           "infinity",     NULL};
    return access("/run/systemd/inhibit", F_OK) == 0 ? command : NULL;
}

/* ---- the machine ---- */

void os_read_memory(uint64_t *total_bytes, uint64_t *available_bytes)
{
    char line[200];
    uint64_t total_kib = 0, available_kib = 0;
    FILE *file = fopen("/proc/meminfo", "r");
    while (file && fgets(line, sizeof line, file))
        if (sscanf(line, "MemTotal: %" SCNu64, &total_kib) != 1)
            sscanf(line, "MemAvailable: %" SCNu64, &available_kib);
    if (file)
        fclose(file);
    *total_bytes = total_kib << 10;
    *available_bytes = available_kib << 10;
}

static bool has_value(const char *directory, const char *device, const char *name,
                      const char *value)
{
    char path[PATH_MAX], line[32] = "";
    snprintf(path, sizeof path, "%s/%s/%s", directory, device, name);
    FILE *file = fopen(path, "re");
    bool is_equal = file && fgets(line, sizeof line, file) && !strcmp(line, value);
    if (file)
        fclose(file);
    return is_equal;
}

/* The battery of a mouse has the scope Device, and that of a server's UPS has the type UPS. */
static bool find_battery(const char *directory, bool must_discharge)
{
    directory = directory ? directory : "/sys/class/power_supply";
    DIR *supplies = opendir(directory);
    bool found = false;
    for (const struct dirent *one; !found && supplies && (one = readdir(supplies));)
        found = has_value(directory, one->d_name, "type", "Battery\n") &&
                !has_value(directory, one->d_name, "scope", "Device\n") &&
                (!must_discharge || has_value(directory, one->d_name, "status", "Discharging\n"));
    if (supplies)
        closedir(supplies);
    return found;
}

bool os_has_battery(const char *directory)
{
    return find_battery(directory, false);
}

bool os_is_on_battery(const char *directory)
{
    return find_battery(directory, true);
}

bool os_unified_gpu(char *name, size_t size)
{
    (void)name, (void)size;
    return false;
}
