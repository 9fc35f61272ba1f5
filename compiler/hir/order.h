/* Analyses shared by the evaluator and the back ends: the sort order of constant map keys, which
   functions are recursive, and when each law is checked. */
#ifndef DOLC_HIR_ORDER_H
#define DOLC_HIR_ORDER_H

#include "hir/hir.h"

/* Compares two constant values of the same type (see HConst.value) in the order used for map keys.
   Returns -1, 0 or 1. */
int hir_compare_constants(const HExpr *a, const HExpr *b);
/* Sorts the entries of a constant map or set by key and removes duplicate keys, keeping the first.
   Each entry is `step` consecutive expressions of `items`, starting with the key. *n is the number
   of entries, and is updated. The result is allocated in `a`. */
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
/* Computes which parts of the state a law with one parameter reads, apart from the map and set
   entries keyed by that parameter. While those parts are unchanged, the law needs rechecking only
   for modified keys. Each part is stored in *out as a path length followed by that many field
   indexes; 0 ends the list. Returns false if the law must be checked for all parameter values after
   every call. (law_reads.c) */
bool hir_law_reads(HProgram *p, const HSystem *s, const HLaw *l, HLawReads *out);
/* Whether checking the law needs the contents that lists, maps or sets had before the call. That is
   the case if the law reads their items through old(), or if a quantified parameter contains a
   collection. Reading only an old length does not count. */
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
   methods that may mutate the state, and after `provides` functions (HF_FUN) whose result type is
   the state itself. All other checks of laws are explicit: see HP_CHECK_LAWS. */
HSystem *hir_lawful(const HProgram *p, const HFunc *f);

#endif
