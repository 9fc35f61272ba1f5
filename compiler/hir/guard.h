/* Shared by pass_guard.c and guard_arith.c, which build guarded functions: copies of functions that
   return early instead of trapping when an integer operation overflows. */
#ifndef DOLC_HIR_GUARD_H
#define DOLC_HIR_GUARD_H

#include "hir/lower_impl.h"

/* Whether the operation `e` itself, excluding its operands, may trap with HTRAP_OVERFLOW or
   HTRAP_CAST. */
bool guard_may_overflow(HExpr *e);
/* Emits an overflow test for the operation `e`, which makes the guarded function `fn` return early
   if `e` would overflow. Returns an expression for the value of `e`. guard_may_overflow(e) must be
   true. */
HExpr *guard_operation(Fn *fn, HExpr *e);
/* Emits `if overflowed { return … }`. A constraint returns false, and any other guarded function
   returns None. */
void guard_return_if(Fn *fn, HExpr *overflowed, Span at);
/* Emits code that evaluates `option` and leaves the guarded function if it is None. Returns an
   expression for the payload. */
HExpr *guard_unwrap(Fn *fn, HExpr *option);

#endif
