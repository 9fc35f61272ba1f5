/* Small changes of a program that a test should notice. */
#ifndef DOLC_TESTING_MUTATIONS_H
#define DOLC_TESTING_MUTATIONS_H

#include "hir/hir.h"

typedef enum MutationKind {
    MUTATION_KEEP_LEFT,  /* `a and b` becomes a */
    MUTATION_KEEP_RIGHT, /* `a and b` becomes b */
    MUTATION_BOUNDARY,   /* `a < b` becomes `a <= b`, and the like */
    MUTATION_FALSE,      /* the block of an `if` does not run */
    MUTATION_DELETE      /* a statement is left out */
} MutationKind;

/* A place where the program can be changed. */
typedef struct Mutation {
    HFunc *fn;
    MutationKind kind;
    HExpr **expr;  /* of the condition; NULL for MUTATION_DELETE */
    HBlock *block; /* MUTATION_DELETE: it has the statement at index `at` */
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
