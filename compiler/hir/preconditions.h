/* Finds the `requires` clauses in a function's body. No pass but `const` and `effects` may have
   run, because inlining mixes them with the clauses of other functions. */
#ifndef DOLC_HIR_PRECONDITIONS_H
#define DOLC_HIR_PRECONDITIONS_H

#include "hir/hir.h"

/* Whether the statement has the form `if violated { trap requires }`. */
bool hir_is_precondition(const HStmt *s);
/* Returns how many statements at the start of the body evaluate the preconditions. */
uint32_t hir_precondition_statements(const HFunc *f);
/* Adds to the program a public function with the parameters of `f`, all passed by value, that
   returns whether they satisfy the preconditions of `f`. */
HFunc *hir_add_guard(HProgram *p, const HFunc *f);

#endif
