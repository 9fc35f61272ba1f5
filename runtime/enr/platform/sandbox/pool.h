/* The worker processes of a node. A worker serves one package, and is kept for a while after a run.
   The program enr-worker must be in the directory of enr. */
#ifndef ENR_SANDBOX_POOL_H
#define ENR_SANDBOX_POOL_H

#include "enr/platform/sandbox/frame.h"
#include "enr/platform/sandbox/package.h"

#include <uv.h>

typedef struct sandbox_Worker sandbox_Worker;

typedef struct sandbox_Pool {
    uv_loop_t *loop;
    void (*wake)(void *user); /* a worker has a frame; must only schedule the work */
    void *user;
    sandbox_Worker *idle; /* most recently used first */
} sandbox_Pool;

/* Starts a run within the limits of the manifest. Any failure arrives as a frame. */
sandbox_Worker *sandbox_run(sandbox_Pool *pool, const sandbox_Package *package, dol_String input);
/* Returns false if no frame has arrived. The frame is valid until the next one is returned. */
bool sandbox_receive(sandbox_Worker *worker, sandbox_Frame *frame);
void sandbox_send(sandbox_Worker *worker, const sandbox_Frame *frame);
/* Returns the worker to its pool if its run has succeeded, and kills it otherwise. Accepts NULL. */
void sandbox_release(sandbox_Worker *worker);

void sandbox_sweep(sandbox_Pool *pool); /* ends the workers that are idle and a minute old */
void sandbox_clear(sandbox_Pool *pool);

/* Has a worker check the module, its imports and its entry. Blocks. */
bool sandbox_check(const sandbox_Package *package, char error[SANDBOX_ERROR_BYTES]);

/* Stores the path of a program that belongs beside enr. Returns whether it is there. */
bool sandbox_find_program(const char *name, char path[PATH_MAX]);

#endif
