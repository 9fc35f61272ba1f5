/* Dependence analysis for loop fusion, shared by pass_fuse.c and fuse_access.c: decides whether two
   statements can be reordered. */
#ifndef DOLC_HIR_FUSE_H
#define DOLC_HIR_FUSE_H

#include "hir/walk.h"

enum { /* flags of FuseAccess.of */
       FUSE_READS = 1,
       FUSE_CHANGES = 2, /* the local is mutated, or may share storage with a mutated value */
       FUSE_DECLARES = 4
};
enum {                   /* flags of FuseAccess.does */
       FUSE_ENDS = 1,    /* may trap or fail to terminate */
       FUSE_OUTSIDE = 2, /* has an effect that the host can observe */
       FUSE_JUMPS = 4,   /* contains a jump or a return */
       /* contains an access without a bounds check, which is safe only because an earlier statement
          has tested the bounds */
       FUSE_RELIES = 8
};

typedef struct FuseAccess {
    /* The flags (FUSE_READS etc.) of each local, indexed by HLocal.index. An access through an
       alias is also recorded for the aliased local. */
    uint8_t *of;
    uint32_t n;
    uint32_t does;
} FuseAccess;

/* Returns an array indexed by function id, with 1 for each function that may trap or fail to
   terminate. The pass `effects` must have run. */
const uint8_t *fuse_endless(HProgram *p);

void fuse_clear(FuseAccess *a);
/* Adds the accesses of the statement and of its blocks to `a`. */
void fuse_gather(FuseAccess *a, HStmt *s, HExpr *const *alias_of, const uint8_t *endless);
void fuse_unite(FuseAccess *a, const FuseAccess *b);
/* Whether two statements with the accesses `a` and `b` can be reordered or interleaved without an
   observable difference. */
bool fuse_may_swap(const FuseAccess *a, const FuseAccess *b);

#endif
