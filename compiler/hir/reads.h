/* Determines which parts of a value a function reads or moves, so that only the checks that a
   mutation can affect are repeated. A function that has no body yet is assumed to read and move
   everything. */
#ifndef DOLC_HIR_READS_H
#define DOLC_HIR_READS_H

#include "hir/place.h"

/* Returns an array, indexed by local, that maps each local of `f` that is only another name for a
 * place to that place. Such a local is an alias, or a copy that is never mutated. The entries of
 * other locals are NULL. Declaring such a local does not count as reading the place. */
HExpr **hir_names(HProgram *p, HFunc *f);
/* Whether the result of `f` may depend on the part of parameter `param` that the `n` steps select.
   The steps are in reverse order, as in HPath. A list's length does not depend on its elements. */
bool hir_reads(HProgram *p, HFunc *f, uint32_t param, const HExpr *const *steps, uint32_t n);
/* Whether the mutating operation `e` may move elements within lists or maps of type `container`. */
bool hir_moves_elements(HProgram *p, HExpr *e, const HType *container);

#endif
