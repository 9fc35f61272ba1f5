/* The mutation operators for mutation testing, which work on HIR. */
#ifndef DOLC_TESTING_MUTATIONS_H
#define DOLC_TESTING_MUTATIONS_H

#include "hir/hir.h"

typedef enum MutationKind {
    MUTATION_KEEP_LEFT,  /* `a and b` or `a or b` becomes `a` */
    MUTATION_KEEP_RIGHT, /* `a and b` or `a or b` becomes `b` */
    MUTATION_BOUNDARY,   /* `<` and `<=` are swapped, as are `>` and `>=` */
    MUTATION_FALSE,      /* the condition of an `if` becomes false */
    MUTATION_NO_START,   /* the `^` at the start of a pattern is removed */
    MUTATION_NO_END,     /* the `$` at the end of a pattern is removed */
    MUTATION_DELETE      /* a statement is deleted */
} MutationKind;

/* One mutation operator, applied at one location. */
typedef struct Mutation {
    HFunc *fn;
    MutationKind kind;
    HExpr **expr;  /* the mutated condition or pattern; NULL for MUTATION_DELETE */
    HBlock *block; /* MUTATION_DELETE: the statement to delete is block->stmts[at] */
    uint32_t at;
    HExpr *pattern; /* MUTATION_NO_START, MUTATION_NO_END: the replacement for `expr` */
    Span span;
} Mutation;
typedef VEC(Mutation) Mutations;

/* Lists the possible mutations in the functions and constraints of the requested modules. Laws,
   postconditions and loop invariants are not mutated, because they act as tests. */
void mutations_find(HProgram *p, Arena *a, Mutations *out);

/* What a mutation has replaced. */
typedef struct Original {
    HExpr *expr;
    HBinary op;
    HStmt *statement;
} Original;
Original mutation_apply(HProgram *p, const Mutation *s); /* to the HIR, in place */
void mutation_undo(const Mutation *s, Original original);
const char *mutation_text(const Mutation *s); /* describes it; it must not be applied */

#endif
