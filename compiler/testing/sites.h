/* Small changes of a program that a test should notice. */
#ifndef DOLC_TESTING_SITES_H
#define DOLC_TESTING_SITES_H

#include "hir/hir.h"

typedef enum Change {
    CHANGE_LEFT,  /* `a and b` becomes a */
    CHANGE_RIGHT, /* `a and b` becomes b */
    CHANGE_BOUND, /* `a < b` becomes `a <= b`, and the like */
    CHANGE_NEVER, /* the block of an `if` does not run */
    CHANGE_SKIP   /* a statement is left out */
} Change;

/* A place where the program can be changed. */
typedef struct Mutation {
    HFunc *fn;
    Change change;
    HExpr **expr;  /* of the condition; NULL for CHANGE_SKIP */
    HBlock *block; /* CHANGE_SKIP: it has the statement at index `at` */
    uint32_t at;
    Span span;
} Mutation;
typedef VEC(Mutation) Mutations;

/* Finds the places in the functions and constraints of the requested modules. Laws and `ensures`
   are left out, because they are tests themselves. */
void mutations_find(HProgram *p, Arena *a, Mutations *out);
/* Makes the change. It cannot be taken back. */
void mutation_apply(HProgram *p, const Mutation *s);
const char *
mutation_text(const Mutation *s); /* what the change does; call it before mutation_apply */

#endif
