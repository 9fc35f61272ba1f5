/* Determines which parts of a value a function reads or moves. After a mutation, this tells which
   checks may be affected and must be repeated. A function that has no body yet is assumed to read
   and move everything. */
#ifndef DOLC_HIR_READS_H
#define DOLC_HIR_READS_H

#include "hir/place.h"

/* Finds the locals of `f` that are just another name for a place (lvalue): aliases, and copies that
   are never mutated. Returns an array, indexed by local, that holds that place, or NULL for any
   other local. Declaring such a local does not count as reading the place. */
HExpr **hir_names(HProgram *p, HFunc *f);
/* Whether the result of `f` may depend on a given part of parameter `param`. The part is selected
   by an access path of `n` steps, listed in reverse order as in HPath. Reading a list's length does
   not count as reading its elements. */
bool hir_reads(HProgram *p, HFunc *f, uint32_t param, const HExpr *const *steps, uint32_t n);
/* Whether the mutating operation `e` may move elements within lists or maps of type `container`. */
bool hir_moves_elements(HProgram *p, HExpr *e, const HType *container);

#endif
