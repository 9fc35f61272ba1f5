/* Finds the `requires` clauses in a function's body. Use this before any pass other than `const`
   and `effects` has run, because inlining mixes in the clauses of other functions. */
#ifndef DOLC_HIR_PRECONDITIONS_H
#define DOLC_HIR_PRECONDITIONS_H

#include "hir/hir.h"

/* Whether the statement has the form `if violated { trap requires }`. */
bool hir_is_precondition(const HStmt *s);
/* Returns the number of leading statements in the body of `f` that check its preconditions. */
uint32_t hir_precondition_statements(const HFunc *f);
/* Adds a public function to the program that tests the preconditions of `f` and returns a Bool. The
   new function takes the same parameters as `f`, but all by value. */
HFunc *hir_add_guard(HProgram *p, const HFunc *f);

#endif
