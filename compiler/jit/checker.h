/* Tells quickly whether a JSON text is a valid value of a type. It gives no reasons: for a text
   that it does not accept, the evaluator finds them (data/data.h). */
#ifndef DOLC_JIT_CHECKER_H
#define DOLC_JIT_CHECKER_H

#include "hir/hir.h"

typedef struct JitEngine JitChecker;

/* A checker can pay if there are more than these bytes of JSON to check. */
enum { JIT_MIN_INPUT_BYTES = 1 << 20 };

/* Makes a checker for a program that has gone through all passes. Returns NULL where there is no
   LLVM, or if making it would take longer than the evaluator needs for `bytes` of JSON. The caller
   frees it; one thread at a time may use it. */
JitChecker *jit_checker_new(HProgram *p, HType *t, size_t bytes);
void jit_checker_free(JitChecker *c); /* NULL is fine */
/* Returns true if the text is one valid value. Returns false if it is not, if this cannot be
   decided within the limits of the session, or if c is NULL. */
bool jit_accepts(JitChecker *c, const char *text, size_t len);

#endif
