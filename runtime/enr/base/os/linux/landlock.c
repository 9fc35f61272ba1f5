/* Limits the files and the TCP ports of a process; see landlock(7). The constants are defined here,
   because the kernel may be newer than the headers. */
#include "enr/base/os/linux/sandbox_steps.h"

#include <fcntl.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
    EXECUTE = 1 << 0,
    WRITE_FILE = 1 << 1,
    READ_FILE = 1 << 2,
    READ_DIRECTORY = 1 << 3,
    REFER = 1 << 13,    /* since version 2 */
    TRUNCATE = 1 << 14, /* since version 3 */
    READING = EXECUTE | READ_FILE | READ_DIRECTORY,
    EVERYTHING = (1 << 15) - 1,
    FOR_FILES = EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE
};
enum { BIND_TCP = 1, CONNECT_TCP = 2, PORTS_VERSION = 4 };
enum { SCOPE_SOCKETS_AND_SIGNALS = 3, SCOPES_VERSION = 6 };
enum { RULE_PATH = 1, RULE_PORT = 2 };

typedef struct Ruleset {
    int fd;
    struct {
        uint64_t files, network, scopes;
    } handled;
} Ruleset;

static long version(void)
{
    return syscall(SYS_landlock_create_ruleset, NULL, 0, 1);
}

bool os_landlock_limits_ports(void)
{
    return version() >= PORTS_VERSION;
}

/* A rule that cannot be added only denies more. */
static void allow_descriptor(const Ruleset *ruleset, int fd, uint64_t access, bool may_be_directory)
{
    struct stat info;
    if (fstat(fd, &info) != 0 || (S_ISDIR(info.st_mode) && !may_be_directory))
        return;
    const struct __attribute__((packed)) {
        uint64_t access;
        int32_t fd;
    } rule = {access & ruleset->handled.files & (S_ISDIR(info.st_mode) ? EVERYTHING : FOR_FILES),
              fd};
    syscall(SYS_landlock_add_rule, ruleset->fd, RULE_PATH, &rule, 0);
}

static void allow_at(const Ruleset *ruleset, int directory, const char *path, uint64_t access,
                     bool may_be_directory)
{
    int fd = openat(directory, path, O_PATH | O_CLOEXEC);
    if (fd < 0)
        return;
    allow_descriptor(ruleset, fd, access, may_be_directory);
    close(fd);
}

static void allow_all(const Ruleset *ruleset, const char *const *paths, uint64_t access)
{
    for (; *paths; paths++)
        allow_at(ruleset, AT_FDCWD, *paths, access, true);
}

static void allow_listed(const Ruleset *ruleset, dol_List_String paths, uint64_t access,
                         bool may_be_directory)
{
    char path[PATH_MAX];
    for (uint32_t i = 0; i < paths.len; i++)
        if (*os_nth_path(paths, i, path) == '/')
            allow_at(ruleset, AT_FDCWD, path, access, may_be_directory);
}

static void allow_system(const Ruleset *ruleset, bool hides_system)
{
    static const char *const programs[] = {"/usr",   "/bin", "/sbin", "/lib", "/lib32",
                                           "/lib64", "/opt", "/nix",  "/gnu", "/etc/ld.so.cache",
                                           NULL};
    static const char *const settings[] = {"/etc", "/proc", "/sys",
                                           "/etc/resolv.conf" /* often a link */, NULL};
    static const char *const writable[] = {"/dev/null",   "/dev/zero",    "/dev/full",
                                           "/dev/random", "/dev/urandom", NULL};
    allow_all(ruleset, programs, READING);
    if (hides_system)
        return;
    allow_all(ruleset, settings, READING);
    allow_all(ruleset, writable, EVERYTHING);
    /* For /dev/stdin, /dev/stdout and /dev/stderr. */
    allow_descriptor(ruleset, STDIN_FILENO, READ_FILE, false);
    allow_descriptor(ruleset, STDOUT_FILENO, WRITE_FILE | TRUNCATE, false);
    allow_descriptor(ruleset, STDERR_FILENO, WRITE_FILE | TRUNCATE, false);
}

/* CUDA names its threads through /proc. */
static void allow_gpus(const Ruleset *ruleset)
{
    static const char *const paths[] = {"/dev/dri",
                                        "/dev/kfd",
                                        "/dev/dxg",
                                        "/dev/accel",
                                        "/dev/nvidiactl",
                                        "/dev/nvidia-uvm",
                                        "/dev/nvidia-uvm-tools",
                                        "/dev/nvidia-modeset",
                                        "/dev/nvidia-caps",
                                        "/proc",
                                        NULL};
    allow_all(ruleset, paths, READING | WRITE_FILE | TRUNCATE);
    for (char path[] = "/dev/nvidia0"; path[sizeof path - 2] <= '9'; path[sizeof path - 2]++)
        allow_at(ruleset, AT_FDCWD, path, READ_FILE | WRITE_FILE, false);
}

static void allow_files(const Ruleset *ruleset, const os_Sandbox *sandbox)
{
    const os_Grants *grants = &sandbox->grants;
    allow_system(ruleset, grants->hides_system);
    if (grants->uses_gpu)
        allow_gpus(ruleset);
    for (size_t i = 0; i < grants->file_count; i++)
        allow_descriptor(ruleset, grants->files[i].fd, READ_FILE, false);
    allow_listed(ruleset, grants->command, READING, false);
    allow_listed(ruleset, grants->read, READING, true);
    allow_listed(ruleset, grants->write, EVERYTHING, true);
    allow_at(ruleset, AT_FDCWD, sandbox->own_directory, EVERYTHING, true);
    int program = open(sandbox->program_directory, O_PATH | O_CLOEXEC);
    if (program < 0)
        return;
    allow_descriptor(ruleset, program, READING, true);
    allow_at(ruleset, program, "../lib", READING, true);
    close(program);
}

static void allow_port(const Ruleset *ruleset, uint64_t access, uint16_t port)
{
    const uint64_t rule[] = {access, port};
    if (ruleset->handled.network & access)
        syscall(SYS_landlock_add_rule, ruleset->fd, RULE_PORT, rule, 0);
}

const char *os_landlock_enter(const os_Sandbox *sandbox, bool has_shared_memory)
{
    const os_Grants *grants = &sandbox->grants;
    long abi = version();
    Ruleset ruleset = {
        .handled = {.files = abi >= 3   ? EVERYTHING
                             : abi == 2 ? TRUNCATE - 1
                                        : REFER - 1,
                    .network = abi < PORTS_VERSION               ? 0
                               : os_may_connect_anywhere(grants) ? BIND_TCP
                                                                 : BIND_TCP | CONNECT_TCP,
                    .scopes = abi >= SCOPES_VERSION ? SCOPE_SOCKETS_AND_SIGNALS : 0}};
    if (abi < 0 || (ruleset.fd = (int)syscall(SYS_landlock_create_ruleset, &ruleset.handled,
                                              sizeof ruleset.handled, 0)) < 0)
        return "use Landlock, which needs Linux 5.13 and must be enabled";
    allow_files(&ruleset, sandbox);
    if (has_shared_memory)
        allow_at(&ruleset, AT_FDCWD, "/dev/shm", EVERYTHING, true);
    if (grants->listen_port)
        allow_port(&ruleset, BIND_TCP, grants->listen_port);
    for (size_t i = 0; i < grants->connect_count; i++)
        allow_port(&ruleset, CONNECT_TCP, grants->connect_ports[i]);
    return syscall(SYS_landlock_restrict_self, ruleset.fd, 0) == 0 ? NULL
                                                                   : "apply the Landlock rules";
}
