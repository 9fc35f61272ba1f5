/* Classifies each local variable as an independent value, a copy of a place, or an alias of a
   place. A place is a storage location, such as `x`, `x.f` or `xs[i]`. */
#ifndef DOLC_SEMA_FLOW_BIND_H
#define DOLC_SEMA_FLOW_BIND_H

#include "sema/flow_place.h"

/* Each of these functions classifies the names bound by one construct: a `let`, an assignment, a
   `for`, a pattern or a parameter. It sets `is_alias`, `is_fresh` and `place` in their LocalInfo.
   Call it before visiting any code that can use those names. */
void bind_let(Program *p, Expr *e);
void bind_assign(Program *p, Expr *e);
void bind_for(Program *p, Expr *e);
void bind_pattern(Program *p, const Expr *subject, Pat *pat);
void bind_param(Def *param);
/* Binds the names in `pat` by value, not as aliases. Used for the patterns of closure parameters,
   quantifiers and `for` loops that do not mutate their elements. */
void bind_loop_names(Pat *pat);

/* Whether the loop variable aliases the elements: `for mut x in …`, `for x in ….iter_mut()`. */
bool for_names_elements(const Expr *loop);

#endif
