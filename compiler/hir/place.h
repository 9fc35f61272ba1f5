/* Places: where a value that can be changed is stored, and which places overlap. A place is a
   local, or a part (FIELD, PAYLOAD), an element or an entry of a place. */
#ifndef DOLC_HIR_PLACE_H
#define DOLC_HIR_PLACE_H

#include "hir/hir.h"

/* Returns the place that e is directly a part of, or NULL if e is a local or not a place. */
HExpr *hir_base(const HExpr *e);
/* Returns the local at the start of a place, which may be an alias, or NULL if e is not a place. */
HLocal *hir_place_root(const HExpr *e);
bool hir_is_place(const HExpr *e);
/* Whether e is an element of a list or an entry of a map. Its position may be known only at run
   time. */
bool hir_is_element(const HExpr *e);
/* Whether a and b certainly denote the same place. That is never certain of two elements or
   entries. */
bool hir_same_place(const HExpr *a, const HExpr *b);

/* Returns the place that each alias of f names, by index of the local; NULL for other locals. */
HExpr **hir_aliases(HProgram *p, HFunc *f);
/* Returns the local at the start of a place after following aliases. */
HLocal *hir_true_root(const HExpr *place, HExpr *const *alias_of);
/* Whether another argument of the same call, one with refs[i] set, is a `mut` argument that could
   change the place of `arg`. The callee then needs a copy of its bytes. Lists in it have been
   copied by the pass "sequence". */
bool hir_argument_changes(const HExpr *arg, HExpr *const *args, uint32_t n, const bool *refs,
                          HExpr *const *alias_of);

enum { HIR_PATH = 64 };

/* The path from the root to a place, after following aliases. */
typedef struct HPath {
    const HLocal *root;           /* NULL if the expression is not a place */
    const HExpr *steps[HIR_PATH]; /* in reverse order: the last step comes first */
    uint32_t n;
    bool cut; /* there are more steps than fit */
} HPath;
void hir_path(HPath *p, const HExpr *place, HExpr *const *alias_of);
/* Whether a and b, two steps from the same place, cannot lead to the same part. */
bool hir_apart(const HExpr *a, const HExpr *b);
/* Whether one of the places may be the other or a part of it. */
bool hir_overlap(const HExpr *a, const HExpr *b, HExpr *const *alias_of);

#endif
