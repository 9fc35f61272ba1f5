/* Shared by pass_guard.c and guard_arith.c, which build guarded functions: copies of functions that
   return early instead of trapping when an integer operation overflows. */
#ifndef DOLC_HIR_GUARD_H
#define DOLC_HIR_GUARD_H

#include "hir/lower_impl.h"

/* Whether the operation `e` itself, excluding its operands, may trap with HTRAP_OVERFLOW or
   HTRAP_CAST. */
bool guard_may_overflow(HExpr *e);
/* Emits statements that return from the guarded function `fn` if the operation `e` would overflow,
   and returns an expression for the value of `e`. Requires guard_may_overflow(e). */
HExpr *guard_operation(Fn *fn, HExpr *e);
/* Emits `if overflowed { return … }`. A constraint returns false, and any other guarded function
   returns None. */
void guard_return_if(Fn *fn, HExpr *overflowed, Span at);
/* Evaluates `option`, returns from the guarded function if it is None, and otherwise returns an
   expression for the payload. */
HExpr *guard_unwrap(Fn *fn, HExpr *option);

#endif
