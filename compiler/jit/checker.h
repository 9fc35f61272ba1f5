/* A JIT-compiled validator that checks whether a JSON document is a valid value of a type. It only
   accepts or rejects; the evaluator produces the diagnostics for a rejected document
   (data/data.h). */
#ifndef DOLC_JIT_CHECKER_H
#define DOLC_JIT_CHECKER_H

#include "hir/hir.h"

typedef struct JitEngine JitChecker;

/* The minimum size of JSON input for which compiling a checker is worthwhile. */
enum { JIT_MIN_INPUT_BYTES = 1 << 20 };

/* Compiles a checker for type `t`; all passes must have run on `p`. Returns NULL if LLVM is
   unavailable, or if compiling would take longer than evaluating `bytes` bytes of JSON. The caller
   frees the checker. It is not thread-safe. */
JitChecker *jit_checker_new(HProgram *p, HType *t, size_t bytes);
void jit_checker_free(JitChecker *c); /* accepts NULL */
/* Returns true if `text` is exactly one valid value. Returns false if it is invalid, if the check
   exceeds the session's limits, or if `c` is NULL. */
bool jit_accepts(JitChecker *c, const char *text, size_t len);

#endif
