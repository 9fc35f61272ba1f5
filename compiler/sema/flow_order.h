/* Determines where evaluation order is observable. Lowering reads places as late as possible and
   fuses iterator chains into loops, which is valid only if nothing is mutated in between. These
   queries require that effects have been inferred, and are conservative: they may return false
   positives. */
#ifndef DOLC_SEMA_FLOW_ORDER_H
#define DOLC_SEMA_FLOW_ORDER_H

#include "sema/sema.h"

/* Whether evaluating `e` may mutate a place. */
bool flow_changes(Expr *e);
/* Whether evaluating `later` may mutate a place that `earlier` reads or denotes. */
bool flow_disturbs(Expr *later, Expr *earlier);
/* Whether evaluating an argument of a method call may mutate a place that the receiver reads. */
bool flow_disturbs_receiver(Expr *call);
/* Returns the first guard of a match that may mutate a place that the subject reads, or NULL. */
Expr *flow_disturbing_guard(Expr *match);

#endif
