/* Machine code in the memory of this process, made with LLVM. No memory is writable and executable
   at once. */
#ifndef DOLC_JIT_LOADER_H
#define DOLC_JIT_LOADER_H

#include "emit/targets.h"

typedef struct JitModule JitModule;

/* Makes code for a program that has gone through all passes. Returns NULL if there is no LLVM for
   this machine, or if it fails: the evaluator can do the same. The caller frees the memory. */
JitModule *jit_load(HProgram *p, const EmitEntry *entry);
const EmitCode *jit_code(const JitModule *m); /* valid as long as the memory */
void jit_free(JitModule *m);                  /* NULL is fine */

#endif
