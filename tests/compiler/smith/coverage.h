/* Counts how often each kind of HIR node, each primitive, and each pair of parent and child occurs
   in programs, and knows which pairs hir_verify allows. */
#ifndef DOLC_TESTS_SMITH_COVERAGE_H
#define DOLC_TESTS_SMITH_COVERAGE_H

#include "hir/hir.h"

/* Numbers for the kinds of expressions, followed by those of statements. */
enum { NODE_STMTS = HX_COUNT, NODE_COUNT = HX_COUNT + HS_COUNT };

typedef struct Coverage {
    uint64_t nodes[NODE_COUNT];
    uint64_t pairs[NODE_COUNT][NODE_COUNT]; /* [parent][child] */
    uint64_t prims[HP_COUNT];
    uint64_t types[HT_COUNT];
} Coverage;

/* Adds the counts of p. */
void count_kinds(Coverage *c, HProgram *p);
/* Whether hir_verify lets a program have this pair. */
bool coverage_allowed(uint32_t parent, uint32_t child);
/* Writes a line for each count: "node NAME n", "pair PARENT CHILD n", "prim NAME n", "type NAME n".
   Nodes and pairs that are allowed but never occurred have n = 0. The names of statements end with
   ':'. */
void coverage_write(Out *o, const Coverage *c);

#endif
