/* Finds expressions whose evaluation order is observable. Lowering delays reads of variables as
   long as possible and fuses iterator chains into loops. Both are valid only if no mutation happens
   in between.

   Effects must have been inferred before these queries are used. The queries are conservative, so
   they may return false positives. */
#ifndef DOLC_SEMA_FLOW_ORDER_H
#define DOLC_SEMA_FLOW_ORDER_H

#include "sema/sema.h"

/* Whether evaluating `e` may mutate a variable, field or element. */
bool flow_changes(Expr *e);
/* Whether evaluating `later` may mutate a storage location that `earlier` reads or refers to. */
bool flow_disturbs(Expr *later, Expr *earlier);
/* Whether evaluating the arguments of a method call may mutate storage that the receiver expression
   reads. */
bool flow_disturbs_receiver(Expr *call);
/* Returns the first guard of `match` that may mutate something that the matched expression reads.
   Returns NULL if there is no such guard. */
Expr *flow_disturbing_guard(Expr *match);

#endif
