/* Refuses the system calls that would get around Landlock, or that expose much of the kernel. */
#include "enr/base/os/linux/sandbox_steps.h"
#include "enr/base/os/linux/seccomp.h"

#include <errno.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/socket.h>

enum { X32_CALL = 0x40000000, SOCKET_TYPE_MASK = 0xf };

#define VERDICT(is_allowed) \
    BPF_STMT(BPF_RET | BPF_K, (is_allowed) ? SECCOMP_RET_ALLOW : SECCOMP_RET_ERRNO | EPERM)
/* Runs the instructions, which must end with a verdict, if the loaded word has this value. */
#define CASE(value, ...)                                                                \
    BPF_JUMP(BPF_JMP | BPF_JEQ, value, 0,                                               \
             sizeof((struct sock_filter[]){__VA_ARGS__}) / sizeof(struct sock_filter)), \
        __VA_ARGS__
#define UNLESS_FLAG(argument, flag) \
    LOAD(argument), BPF_JUMP(BPF_JMP | BPF_JSET, flag, 0, 1), VERDICT(false), VERDICT(true)
#define LOAD_SOCKET_TYPE LOAD(args[1]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, SOCKET_TYPE_MASK)
/* Landlock knows TCP, but no other stream protocol. */
#define INTERNET_SOCKET(tcp, udp)                                                                \
    LOAD_SOCKET_TYPE, CASE(SOCK_DGRAM, VERDICT(udp)),                                            \
        CASE(SOCK_STREAM, LOAD(args[2]), CASE(0, VERDICT(tcp)), CASE(IPPROTO_TCP, VERDICT(tcp)), \
             VERDICT(false)),                                                                    \
        VERDICT(false)
/* A Unix datagram socket can reach any path without connect. */
#define UNIX_SOCKET(is_allowed)                               \
    LOAD_SOCKET_TYPE, CASE(SOCK_STREAM, VERDICT(is_allowed)), \
        CASE(SOCK_SEQPACKET, VERDICT(is_allowed)), VERDICT(false)

/* Landlock does not keep a process from the user's Unix sockets, such as those of ssh-agent and
   D-Bus. A process therefore gets either Unix sockets or connect. TCP Fast Open would connect
   without it. */
bool os_filter_system_calls(const os_Grants *grants)
{
    const bool connects = grants->connect_count, has_tcp = connects || grants->listen_port;
    struct sock_filter rules[] = {
        LOAD(arch), REQUIRE(ARCHITECTURE), LOAD(nr), FORBID(X32_CALL), REFUSE(ptrace),
        REFUSE(process_vm_readv), REFUSE(process_vm_writev), REFUSE(pidfd_getfd), REFUSE(bpf),
        REFUSE(perf_event_open), REFUSE(userfaultfd), REFUSE(io_uring_setup), REFUSE(keyctl),
        REFUSE(add_key), REFUSE(request_key),
        /* Landlock does not keep a process from watching a directory, or from its attributes. */
        REFUSE(inotify_add_watch), REFUSE(fanotify_init),
        CASE(SYS_getxattr, RETURN(ERRNO | ENOTSUP)), CASE(SYS_lgetxattr, RETURN(ERRNO | ENOTSUP)),
        CASE(SYS_listen, VERDICT(grants->listen_port)), REFUSE(unshare), REFUSE(setns),
        CASE(SYS_clone3, RETURN(ERRNO | ENOSYS)), /* the C library then uses clone */
        CASE(SYS_clone, UNLESS_FLAG(args[0], CLONE_NEWUSER)),
        CASE(SYS_prlimit64, LOAD(args[0]), CASE(0, VERDICT(true)), VERDICT(false)),
        CASE(SYS_connect, VERDICT(connects)), CASE(SYS_sendto, UNLESS_FLAG(args[3], MSG_FASTOPEN)),
        CASE(SYS_sendmsg, UNLESS_FLAG(args[2], MSG_FASTOPEN)),
        CASE(SYS_sendmmsg, UNLESS_FLAG(args[3], MSG_FASTOPEN)),
        CASE(SYS_socketpair, UNIX_SOCKET(true)),
        CASE(SYS_socket, LOAD(args[0]), CASE(AF_UNIX, UNIX_SOCKET(!connects)),
             CASE(AF_INET, INTERNET_SOCKET(has_tcp, grants->uses_udp)),
             CASE(AF_INET6, INTERNET_SOCKET(has_tcp, grants->uses_udp)),
             CASE(AF_NETLINK, LOAD(args[2]), CASE(NETLINK_ROUTE, VERDICT(true)), VERDICT(false)),
             VERDICT(false)),
        VERDICT(true)};
    const struct sock_fprog program = {sizeof rules / sizeof *rules, rules};
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}
