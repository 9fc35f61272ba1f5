/* The worker has the node's user, so only this filter keeps an exploited engine from the node's
   key. See seccomp(2). */
#include "enr/base/os/confine.h"

#include "enr/base/os/linux/seccomp.h"

#include <errno.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

enum {
    /* A memory of 256 MiB can have twice the capacity while it grows. */
    ADDRESS_SPACE_BYTES = 768 << 20,
    /* The node enforces the timeout of a run. This limit applies if the node hangs. */
    CPU_SECONDS = 1000
};

#define ALLOW(name) BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##name, 0, 1), RETURN(ALLOW)

/* Keeps a limit that is already lower. */
static bool limit(unsigned resource, rlim_t most)
{
    struct rlimit old;
    if (getrlimit(resource, &old) != 0)
        return false;
    most = old.rlim_max < most ? old.rlim_max : most;
    return setrlimit(resource, &(struct rlimit){most, most}) == 0;
}

bool os_confine(void)
{
    /* Allocators can do without madvise. */
    struct sock_filter rules[] = {
        LOAD(arch),      REQUIRE(ARCHITECTURE), LOAD(nr),      ALLOW(read),       ALLOW(write),
        ALLOW(brk),      ALLOW(munmap),         ALLOW(mremap), ALLOW(getrandom),  ALLOW(exit_group),
        REFUSE(madvise), REQUIRE(SYS_mmap),     LOAD(args[2]), FORBID(PROT_EXEC), RETURN(ALLOW)};
    const struct sock_fprog program = {sizeof rules / sizeof *rules, rules};
    if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0u, 0) != 0) /* since Linux 5.9 */
        for (int fd = STDERR_FILENO + 1, count = getdtablesize(); fd < count; fd++)
            close(fd);
    /* systemd's @system-service allows prctl, but not the system call seccomp. */
    return limit(RLIMIT_AS, ADDRESS_SPACE_BYTES) && limit(RLIMIT_CPU, CPU_SECONDS) &&
           limit(RLIMIT_CORE, 0) && !prctl(PR_SET_PDEATHSIG, SIGKILL) &&
           !prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) &&
           !prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}
