/* Def-use information: where the locals of a function are declared and used, computed in one
   walk. */
#ifndef DOLC_HIR_USAGE_H
#define DOLC_HIR_USAGE_H

#include "hir/walk.h"

typedef struct LocalUse {
    HBlock *home;   /* the block that declares the local; NULL for parameters */
    uint32_t depth; /* nesting depth of `home`; the function body has depth 0 */
    uint32_t at;    /* index of the declaration in `home` */
    uint32_t last; /* index in `home` of the last statement that uses the local or an alias of it */
    uint32_t count; /* number of uses, excluding the declaration */
    bool aliased;   /* an alias refers to the local or to a part of it */
} LocalUse;

typedef struct Usage {
    LocalUse *local; /* by HLocal.index */
    HExpr **alias_of;
} Usage;

Usage hir_usage(HProgram *p, HFunc *f);

/* A batch of local renamings, collected first and then applied together. */
typedef struct Renames {
    HLocal **to; /* indexed by HLocal.index: the local that replaces it, or NULL */
    bool any;
} Renames;
HLocal *rename_find(const Renames *r, HLocal *l);
void rename_apply(Renames *r, HFunc *f);

#endif
