/* Pattern matrices, used to find values that no arm matches and arms that match no value.
   Implements L. Maranget, "Warnings for pattern matching" (2007), in one pass over the matrix. */
#ifndef DOLC_SEMA_FLOW_MATCH_H
#define DOLC_SEMA_FLOW_MATCH_H

#include "sema/flow.h"

typedef enum CellKind {
    CELL_WILD,
    CELL_CASE, /* a constructor: a variant, true or false, a record or a tuple */
    /* integers and characters in lo..=hi, mapped to uint64_t in a way that preserves their order */
    CELL_RANGE,
    CELL_VALUE, /* strings and floats, which are only compared for equality */
    CELL_NEVER, /* matches nothing: an empty range */
    CELL_OR
} CellKind;

typedef struct Cell Cell;
struct Cell {
    CellKind kind;
    bool reached;     /* set on an alternative of a CELL_OR once it is found to match some value */
    uint32_t index;   /* CELL_CASE: index of the constructor */
    uint32_t len;     /* length of sub or text */
    uint64_t lo, hi;  /* the bounds of a CELL_RANGE; a float's CELL_VALUE stores its bits in `lo` */
    const char *text; /* CELL_VALUE of a string */
    /* the payload patterns of a CELL_CASE (NULL is a wildcard), or the alternatives of a CELL_OR */
    Cell **sub;
    const Pat *pat;
};

/* The case, range or value chosen for one column while constructing a witness. A witness is an
   example of a value that no row matches. Choices are stored in preorder, so a constructor comes
   before the choices for its fields. */
typedef struct Choice {
    enum { CHOICE_WILD, CHOICE_CASE, CHOICE_RANGE, CHOICE_MISSING } kind;
    Type *type;
    uint32_t index;         /* CHOICE_CASE */
    uint64_t lo, hi;        /* CHOICE_RANGE */
    const uint32_t *fields; /* CHOICE_CASE: the payload fields that the next Choices describe */
    uint32_t field_count;
    const uint32_t *cases; /* CHOICE_MISSING: the cases that no row covers */
    uint32_t case_count;
    const uint64_t *ranges; /* CHOICE_MISSING: the uncovered ranges, as (lo, hi) pairs */
    uint32_t range_count;
} Choice;

typedef struct MatchArm {
    Cell *cell;
    bool guarded;
    bool reached; /* out: the arm matches some value */
} MatchArm;

enum { MATCH_WITNESSES = 64 };

typedef struct MatchCheck {
    Program *program;
    Arena *arena;   /* scratch memory */
    uint64_t fuel;  /* remaining budget of row visits */
    bool exhausted; /* out: the fuel ran out, so the result is unknown */
    bool broken;    /* out: a pattern has an error, so the result is unknown */
    VEC(Choice) path;
    VEC(const char *) witnesses; /* out: missing patterns, at most MATCH_WITNESSES, allocated in
                                    the session's memory */
    uint32_t missing;            /* out: number of missing patterns found */
    /* out: the subject's top-level variants that no arm mentions */
    VEC(const VariantInfo *) absent;
} MatchCheck;

/* Converts the pattern to a cell. Sets `broken` if the pattern or its type has an error. */
Cell *match_cell(MatchCheck *c, const Pat *pat, Type *type);
void match_solve(MatchCheck *c, Type *subject, MatchArm *arms, uint32_t n);

/* match_arity returns the number of payload fields of case `index` of type `t`. match_payload
   returns the type of one of those fields. */
uint32_t match_arity(Program *p, Type *t, uint32_t index);
Type *match_payload(Program *p, Type *t, uint32_t index, uint32_t field);

/* Formats the unmatched patterns that c->path describes and adds them to c->witnesses
   (flow_witness.c). */
void match_witness(MatchCheck *c, Type *subject);

#endif
