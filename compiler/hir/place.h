/* Places (lvalues) and alias analysis. A place is a local, or a field (FIELD, PAYLOAD), element or
   entry of a place. */
#ifndef DOLC_HIR_PLACE_H
#define DOLC_HIR_PLACE_H

#include "hir/hir.h"

/* Returns the place that directly contains `e`, or NULL if `e` is a local or not a place. */
HExpr *hir_base(const HExpr *e);
/* Returns the root local of a place, which may be an alias, or NULL if `e` is not a place. */
HLocal *hir_place_root(const HExpr *e);
bool hir_is_place(const HExpr *e);
/* Whether e is an element of a list or an entry of a map. Its position may be known only at run
   time. */
bool hir_is_element(const HExpr *e);
/* Whether `a` and `b` must denote the same place. Always false for elements and entries. */
bool hir_same_place(const HExpr *a, const HExpr *b);

/* Returns an array that maps the index of each alias in `f` to the place (lvalue) that it refers
   to. The entries for other locals are NULL. */
HExpr **hir_aliases(HProgram *p, HFunc *f);
/* Returns the root local of a place after following aliases. */
HLocal *hir_true_root(const HExpr *place, HExpr *const *alias_of);
/* Whether the by-value argument `arg` may overlap a `mut` argument of the same call (an args[i]
   with refs[i] set). If so, the back end must pass a shallow copy of `arg`. A deep copy is not
   needed, because the pass `sequence` has already copied any lists in `arg`. */
bool hir_argument_changes(const HExpr *arg, HExpr *const *args, uint32_t n, const bool *refs,
                          HExpr *const *alias_of);

enum { HIR_PATH = 64 };

/* The path from the root to a place, after following aliases. */
typedef struct HPath {
    const HLocal *root;           /* NULL if the expression is not a place */
    const HExpr *steps[HIR_PATH]; /* in reverse order: the last step comes first */
    uint32_t n;
    bool cut; /* the path was truncated to HIR_PATH steps */
} HPath;
void hir_path(HPath *p, const HExpr *place, HExpr *const *alias_of);
/* Whether the access steps `a` and `b`, applied to the same base, are guaranteed to select
   different parts of it, such as two different fields. */
bool hir_apart(const HExpr *a, const HExpr *b);
/* Whether the places may overlap: one may be equal to the other or contain it. */
bool hir_overlap(const HExpr *a, const HExpr *b, HExpr *const *alias_of);

#endif
