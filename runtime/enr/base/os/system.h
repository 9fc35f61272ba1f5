/* What the shared files of this directory need from the system's own; see
   docs/enr/design/architecture.md#platforms. */
#ifndef ENR_OS_SYSTEM_H
#define ENR_OS_SYSTEM_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <time.h>

#ifdef ENR_PORTABLE_OS
enum { OS_IS_PORTABLE = true };
#else
enum { OS_IS_PORTABLE = false };
#endif

static inline uint64_t os_file_identity(uint64_t inode, uint64_t born_ns)
{
    return inode * UINT64_C(0x9e3779b97f4a7c15) ^ born_ns;
}

/* ---- linux/system.c or darwin/system.c ---- */

/* Both clocks count from the boot. Only the first goes on while the machine is suspended. */
extern const clockid_t os_uptime_clock, os_awake_clock;

/* Writes a path through which this process and its children can open an open file again. Returns
   false and sets errno on failure. */
bool os_path_of_descriptor(int fd, char *path, size_t size);
void os_read_memory(uint64_t *total_bytes, uint64_t *available_bytes);

typedef struct os_TcpEnd {
    struct in6_addr address; /* IPv4-mapped for IPv4 */
    uint16_t port;
} os_TcpEnd;
/* Finds the user of the socket that is at `local` and connected to `remote`. If the remote port is
   0, finds that of the socket that listens at `local`. */
bool os_find_tcp_socket(os_TcpEnd local, os_TcpEnd remote, uid_t *user);

/* ---- linux/ or portable/; all are async-signal-safe ---- */

/* Like execvp with another environment. It searches the PATH of this process. */
void os_exec(char *const *command, char *const *environment);
/* Closes all descriptors from `lowest` upwards, now or at the next exec. Returns false if the
   system has no call for that. */
bool os_close_range(int lowest, bool at_exec);
/* Waits until `fd` is readable, or os_uptime_ms has reached the deadline. Returns whether it is
   readable. It may also return false earlier. */
bool os_wait_readable(int fd, uint64_t deadline_ms);
void os_name_process(const char *name); /* for ps, if the system allows it */

#endif
