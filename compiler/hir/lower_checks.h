/* Shared by lower_checks.c and lower_stored.c: the mutations in one function, and the constraints
   that they may violate. */
#ifndef DOLC_HIR_LOWER_CHECKS_H
#define DOLC_HIR_LOWER_CHECKS_H

#include "hir/lower_impl.h"

/* A mutation of a place. */
typedef struct Change {
    HExpr *place;
    HExpr *by; /* the expression that mutates the place, or NULL if a SET statement assigns it */
    HStmt *stmt;
} Change;

/* A constraint that a mutation may have violated. */
typedef struct Risk {
    HExpr *gene; /* the gene value whose constraint may be violated */
    uint32_t constraint;
    HStmt *stmt; /* the statement that contains the mutation */
} Risk;

typedef struct Checks {
    Fn *fn;
    HExpr **alias_of;
    VEC(Change) changes;
    VEC(Risk) risks;
    /* For each local, indexed by HLocal.index: whether a mutation may have made its value
       invalid. */
    bool *broken;
} Checks;

/* Adds a CHECK wherever a value that may be invalid is stored, returned or passed to the host.
   (lower_stored.c) */
void lower_stored_checks(Checks *c);

#endif
