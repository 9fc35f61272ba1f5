/* Compiles a program with LLVM and loads it into this process with the ORC JIT. No page is ever
   both writable and executable. */
#ifndef DOLC_JIT_LOADER_H
#define DOLC_JIT_LOADER_H

#include "emit/targets.h"

typedef struct JitModule JitModule;

/* Compiles and loads a program on which all passes have run. Returns NULL if LLVM is unavailable
   for this host or fails; use the evaluator in that case. Free the result with jit_free. */
JitModule *jit_load(HProgram *p, const EmitEntry *entry);
const EmitCode *jit_code(const JitModule *m); /* valid until jit_free */
void jit_free(JitModule *m);                  /* accepts NULL */

#endif
