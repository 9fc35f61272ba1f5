/* A simulated kernel, which runs unmodified programs on simulated machines, in virtual time. It
   provides the scheduler, the clocks, randomness, the network and the durability of files. The same
   seed produces the same run, as long as the programs and their libraries are the same. See
   docs/enr/design/architecture.md#simulation for the exceptions. */
#ifndef ENR_KERNEL_KERNEL_H
#define ENR_KERNEL_KERNEL_H

#include "enr/dev/kernel/world.h"

enum { KERNEL_ERROR_BYTES = 400 };

typedef struct kernel_Run {
    uint64_t seed;
    const char *shim;  /* the path of the shim's library */
    char *const *argv; /* of the first guest; argv[0] is searched for in PATH */
    /* Copied to kernel_World.mailbox before the run, and back afterwards. May be NULL. */
    void *mailbox;
    size_t mailbox_bytes;

    /* The results. */
    int status;    /* the first guest's wait status */
    uint64_t hash; /* of the schedule, to tell whether two runs were the same */
    char error[KERNEL_ERROR_BYTES];
} kernel_Run;

/* Runs until the first guest exits, and then kills the others. Returns false and sets `error` if
   the simulation cannot start or cannot go on. The calling process must have no other children. */
bool kernel_run(kernel_Run *run);

/* Returns the world in which the calling process is a guest, or NULL if it is not one. The memory
   stays mapped until the process exits. */
kernel_World *kernel_attach(void);

#endif
