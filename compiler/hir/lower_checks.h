/* Shared by lower_checks.c and lower_stored.c: the changes that one function makes, and the
   constraints that they may break. */
#ifndef DOLC_HIR_LOWER_CHECKS_H
#define DOLC_HIR_LOWER_CHECKS_H

#include "hir/lower_impl.h"

/* A place that changes. */
typedef struct Change {
    HExpr *place;
    HExpr *by; /* the operation that changes it, or NULL for a SET */
    HStmt *stmt;
} Change;

/* A constraint that a change may have broken. */
typedef struct Risk {
    HExpr *gene; /* the place of the value that has the constraint */
    uint32_t constraint;
    HStmt *stmt; /* the statement with the change */
} Risk;

typedef struct Checks {
    Fn *fn;
    HExpr **alias_of;
    VEC(Change) changes;
    VEC(Risk) risks;
    bool *broken; /* by index of the local: whether it owns a value that may be invalid */
} Checks;

/* Adds a CHECK wherever a value that may be invalid is stored, returned or passed to the host.
   (lower_stored.c) */
void lower_stored_checks(Checks *c);

#endif
