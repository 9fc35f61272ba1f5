/* The JIT engine: runs compiled code in this process, under the session's resource limits. */
#ifndef DOLC_JIT_ENGINE_H
#define DOLC_JIT_ENGINE_H

#include "dol/dol.h"
#include "jit/loader.h"

typedef struct JitEngine JitEngine;

/* Compiles and loads the program with jit_load. Returns NULL on failure. An engine is not
   thread-safe. */
JitEngine *jit_engine_new(HProgram *p, const EmitEntry *entry);
void jit_engine_free(JitEngine *e); /* accepts NULL */
const EmitCode *jit_engine_code(const JitEngine *e);
/* Runs `body` as an outermost call, and returns false if it trapped. Memory that the call allocates
   is valid until the next call. */
bool jit_engine_run(JitEngine *e, void (*body)(dol_Context *, void *), void *data);
/* Like jit_engine_run, but with a limit of `steps`, and memory from earlier calls stays valid. */
bool jit_engine_continue(JitEngine *e, int64_t steps, void (*body)(dol_Context *, void *),
                         void *data);
/* Frees the memory that earlier calls allocated if it exceeds a threshold. Returns true if the
   memory was freed. */
bool jit_engine_release(JitEngine *e);
dol_TrapKind jit_engine_trap(const JitEngine *e); /* why the last call trapped */

#endif
