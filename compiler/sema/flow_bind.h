/* Classifies each local as an independent value, a copy of a place, or an alias of a place. */
#ifndef DOLC_SEMA_FLOW_BIND_H
#define DOLC_SEMA_FLOW_BIND_H

#include "sema/flow_place.h"

/* Set LocalInfo.is_alias, is_fresh and place for the names that `e` binds (EX_LET, EX_ASSIGN,
   EX_FOR, EX_MATCH, or EX_IF with a pattern). Must be called before the scope of those names is
   visited. For EX_MATCH, `arm` is the arm about to be entered. */
void bind_let(Program *p, Expr *e);
void bind_assign(Program *p, Expr *e);
void bind_for(Program *p, Expr *e);
void bind_pattern(Program *p, const Expr *subject, Pat *pat);
void bind_param(Def *param);
void bind_loop_names(Pat *pat); /* for closure parameters, which bind copies */

/* Whether the loop variable aliases the elements: `for mut x in …`, `for x in ….iter_mut()`. */
bool for_names_elements(const Expr *loop);

#endif
