/* Definite assignment: checks that variables declared without an initialiser are assigned before
   use. Private to flow_*.c. */
#ifndef DOLC_SEMA_FLOW_ASSIGNED_H
#define DOLC_SEMA_FLOW_ASSIGNED_H

#include "sema/flow.h"

/* Checks `body`. `names` lists the `count` locals declared without an initialiser; `count` must be
   at least 1. */
void assigned_check(Program *p, Arena *scratch, Expr *body, Def **names, uint32_t count);

#endif
