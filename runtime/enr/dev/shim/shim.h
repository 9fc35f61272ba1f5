/* The shim makes a process a guest of the simulated kernel (dev/kernel/). It is loaded through
   LD_PRELOAD, and replaces the functions of the C library that wait, or that read the time, draw
   random numbers or reach another machine. Shadow (Jansen et al., USENIX ATC 2022) works the same
   way. A function that would block tries without blocking, and waits in the kernel between tries.
 */
#ifndef ENR_SHIM_SHIM_H
#define ENR_SHIM_SHIM_H

#include "enr/dev/kernel/world.h"

#include <dlfcn.h>
#include <errno.h>
#include <time.h>

/* Starts the definition of a replacement for a function of the C library. Its own name in C is
   shim_NAME, so that it need not repeat the attributes of the library's declaration. */
#define REPLACE(type, name, ...)                                                         \
    __attribute__((visibility("default"))) type shim_##name(__VA_ARGS__) __asm__(#name); \
    type shim_##name(__VA_ARGS__)
/* Also replaces another name of a function, such as its variant for large files. */
#define ALIAS(other, name)                                      \
    extern __typeof__(shim_##name) shim_##other __asm__(#other) \
        __attribute__((alias(#name), visibility("default")))
/* The function of the C library that has been replaced. */
#define REAL(name)                                              \
    __extension__({                                             \
        static __typeof__(&name) _Atomic next_;                 \
        if (!next_)                                             \
            next_ = (__typeof__(&name))dlsym(RTLD_NEXT, #name); \
        (__typeof__(&name))next_;                               \
    })

/* The calling thread's task. While it is NULL, the replacements call the real functions. That is
   so in the constructors of other libraries, after a thread has returned, and in a process that is
   no guest. */
extern _Thread_local kernel_Task *shim_task;
extern kernel_World *shim_world;

static inline kernel_Machine *shim_machine(void)
{
    return &shim_world->machines[shim_task->machine];
}

static inline int shim_fail(int error)
{
    errno = error;
    return -1;
}

/* ---- tasks.c ---- */

/* Passes the turn to the kernel, and returns when the task has it again. Preserves errno. */
void shim_request(kernel_Request request);
/* Waits with KERNEL_SLEEP, KERNEL_POLL or KERNEL_LOCK until `is_ready` returns true. Returns false
   if the deadline comes first. `is_ready` may be NULL, and must have no effect when it returns
   false, except that it may lower shim_task->deadline to be called again sooner. */
bool shim_wait(kernel_Request request, uint64_t deadline, bool (*is_ready)(void *), void *data);

/* ---- clock.c ---- */

/* Each returns a deadline for shim_wait. A negative or missing time means KERNEL_NEVER. */
uint64_t shim_after_ms(int ms);
uint64_t shim_after(const struct timespec *duration);
uint64_t shim_at(clockid_t clock, const struct timespec *time);
uint64_t shim_timer_deadline(int fd); /* returns 0 if the descriptor is no timer */

/* ---- descriptors.c ---- */

/* Waits until an operation on `fd` will not block. `flags` are those of send and recv. Returns
   false and sets errno if the socket's timeout has expired. */
bool shim_await_descriptor(int fd, short event, int flags);
/* Sends all bytes to a pipe or a stream socket, unless it is non-blocking. */
ssize_t shim_send_stream(int fd, const char *data, size_t len, bool is_socket, int flags);

/* ---- files.c ---- */

/* Writes to a regular file at `offset`, or at the file's position if that is negative. */
ssize_t shim_write_file(int fd, const void *data, size_t len, off_t offset);

#endif
