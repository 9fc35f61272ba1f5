/* Analyses shared by the evaluator and the back ends: the order of constant keys, which functions
   are recursive, and when each law is checked. */
#ifndef DOLC_HIR_ORDER_H
#define DOLC_HIR_ORDER_H

#include "hir/hir.h"

/* Compares two closed values of the same type (HConst.value) in map key order. Returns -1, 0 or
   1. */
int hir_compare_constants(const HExpr *a, const HExpr *b);
/* Sorts groups of `step` expressions by their first expression, the key, and keeps only the first
   group for each key. *n is the number of groups on entry and on return. The result is allocated in
   `a`. */
HExpr **hir_sorted_keys(Arena *a, HExpr *const *items, uint32_t step, uint32_t *n);
/* Returns an array, indexed by function id and allocated in `arena`, that marks the recursive
   functions, including recursion through function values, constraints and laws. The evaluator and
   every back end count the call depth of exactly these functions. */
bool *hir_recursive(HProgram *p, Arena *arena);

/* ---- laws.c ---- */
bool hir_law_is_checked(const HLaw *l); /* false for temporal laws */
uint32_t hir_checked_laws(const HSystem *s);
/* Returns the system whose state has type `t`, provided that it has checked laws; otherwise
   NULL. */
HSystem *hir_lawful_state(const HProgram *p, const HType *t);
/* Returns the number of quantified parameters of the law, which precede the state parameters. `s`
   is NULL for a law that belongs to no system. */
uint32_t hir_law_quantified(const HSystem *s, const HLaw *l);
typedef VEC(uint32_t) HLawReads;
/* Computes the read set of a law with one parameter: the parts of the state that it reads,
   excluding map and set entries keyed by the parameter. Each place is stored in *out as a path
   length followed by that many field indexes; 0 ends the list. Returns false if the law must be
   checked for all parameter values after every call. (law_reads.c) */
bool hir_law_reads(HProgram *p, const HSystem *s, const HLaw *l, HLawReads *out);
/* Whether checking the law requires the pre-call contents of lists, maps or sets, because it reads
   their items or because a parameter contains a list. Reading only a length does not count. */
bool hir_law_needs_old_lists(const HSystem *s, const HLaw *l);
/* The complexity of checking a law in terms of the size of the state, after a call that modifies
   only a small part of the state. */
typedef enum HCost { HC_CONSTANT, HC_LOGARITHMIC, HC_LINEAR } HCost;
typedef struct HLawCost {
    HCost kind;
    Span at;         /* the most expensive part of the law */
    bool all_values; /* the law is checked for all values of its parameters */
} HLawCost;
HLawCost hir_law_cost(HProgram *p, const HSystem *s, const HLaw *l); /* requires the pass `parts` */
/* Returns the system whose laws are checked when `f` returns, or NULL. Laws are checked after
   methods that may mutate the state, and after `provides` functions that create a state
   (HF_FUN). */
HSystem *hir_lawful(const HProgram *p, const HFunc *f);

#endif
