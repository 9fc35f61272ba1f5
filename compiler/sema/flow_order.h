/* Tells where the order of evaluation can be observed. Lowering reads places as late as it can and
   joins iterator chains with their loops, which is right only if nothing changes in between.
   These functions need a program whose effects are known. They may answer true needlessly. */
#ifndef DOLC_SEMA_FLOW_ORDER_H
#define DOLC_SEMA_FLOW_ORDER_H

#include "sema/sema.h"

/* Whether evaluating `e` may change a place. */
bool flow_changes(Expr *e);
/* Whether evaluating `later` may change a place that `earlier` reads or denotes. */
bool flow_disturbs(Expr *later, Expr *earlier);
/* Whether an argument of a method call may change what its receiver reads. */
bool flow_disturbs_receiver(Expr *call);
/* Returns the first guard of a match that may change what its subject reads, or NULL. */
Expr *flow_disturbing_guard(Expr *match);

#endif
