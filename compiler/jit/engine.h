/* Runs machine code in the memory of this process, within the limits of the session. */
#ifndef DOLC_JIT_ENGINE_H
#define DOLC_JIT_ENGINE_H

#include "dol/dol.h"
#include "jit/loader.h"

typedef struct JitEngine JitEngine;

/* Makes code as jit_load does; NULL if that fails. One thread at a time may use a machine. */
JitEngine *jit_engine_new(HProgram *p, const EmitEntry *entry);
void jit_engine_free(JitEngine *e); /* NULL is fine */
const EmitCode *jit_engine_code(const JitEngine *e);
/* Runs `body` as an outermost call. Returns false if it trapped. What the call has allocated is
   valid until the next one. */
bool jit_engine_run(JitEngine *e, void (*body)(dol_Context *, void *), void *data);
dol_TrapKind jit_engine_trap(const JitEngine *e); /* why the latest call trapped */

#endif
