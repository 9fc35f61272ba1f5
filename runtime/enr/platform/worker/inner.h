/* enr-worker: loads one module, and runs it any number of times, each time in a new instance. */
#ifndef ENR_WORKER_INNER_H
#define ENR_WORKER_INNER_H

#include "enr/platform/sandbox/frame.h"
#include "enr/platform/worker/engine.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { MAX_IMPORTS = 64, NAME_BYTES = 256, SIGNATURE_BYTES = ENGINE_MAX_ARGS + 3 };

typedef struct Worker {
    Engine *engine;
    node_Bytes input, frame, output;
    char error[600]; /* of the load or the run */

    sandbox_HostCallId imports[MAX_IMPORTS];
    char entry[NAME_BYTES];
    char signature[SIGNATURE_BYTES]; /* as in engine.h, but with "s" for a string and "u" for u64 */
    bool has_bad_input;
    bool takes_json;

    /* The fuel of the run. `spare` is what the engine has not been given yet. */
    uint64_t limit, spare, slice;
    uint64_t memory_bytes;
} Worker;

/* Both functions end the process if the node has gone. A received frame replaces the last one. */
void worker_send(Worker *worker, const sandbox_Frame *frame);
sandbox_Frame worker_receive(Worker *worker, sandbox_Kind expected);
/* Sets `error`, and returns false. */
__attribute__((format(printf, 2, 3))) bool worker_fail(Worker *worker, const char *format, ...);

bool worker_load(Worker *worker, const sandbox_Frame *load);
void worker_run(Worker *worker, const sandbox_Frame *run); /* sends the outcome */

#endif
