/* Instructions for the filters of seccomp(2). */
#ifndef ENR_OS_SECCOMP_H
#define ENR_OS_SECCOMP_H

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/syscall.h>

#if defined __x86_64__
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined __AARCH64EL__
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_##action)
#define REQUIRE(value) BPF_JUMP(BPF_JMP | BPF_JEQ, value, 1, 0), RETURN(KILL_PROCESS)
#define FORBID(bits) BPF_JUMP(BPF_JMP | BPF_JSET, bits, 0, 1), RETURN(KILL_PROCESS)
#define REFUSE(name) BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##name, 0, 1), RETURN(ERRNO | EPERM)

#endif
