/* Shared by verify.c (programs, statements) and verify_expr.c. */
#ifndef DOLC_HIR_VERIFY_H
#define DOLC_HIR_VERIFY_H

#include "hir/place.h"
#include "hir/text.h"

typedef enum LocalState { LOCAL_UNSEEN, LOCAL_LIVE, LOCAL_ENDED } LocalState;

typedef struct OpenLabel {
    uint32_t label;
    bool loops; /* true if the label belongs to a loop, so that CONTINUE may target it */
} OpenLabel;

typedef struct Verify {
    HProgram *p;
    const char *after;
    HFunc *f; /* the function being verified; NULL while verifying a constant */
    uint32_t errors;
    uint8_t *locals; /* the LocalState of each local, indexed by HLocal.index */
    VEC(OpenLabel) open;
    VEC(HLocal *) live; /* the locals in scope, in order of declaration */
    uint8_t *labels;    /* indexed by label number: whether the label is already in use */
} Verify;

/* Reports "internal error: after PASS, in FUNCTION: TEXT: message", where TEXT is the dump of `e`
   or `s`. */
void verify_fail(Verify *v, Span at, const HExpr *e, const HStmt *s, const char *fmt, ...)
    __attribute__((format(printf, 5, 6)));
void verify_expr(Verify *v, const HExpr *e);
/* Checks that a place is mutable: not part of a by-value parameter or of an immutable variable. */
void verify_writable(Verify *v, const HExpr *place, const HExpr *user);
/* Checks the invariant that the pass `sequence` establishes (verify_order.c). */
void verify_order(Verify *v, HFunc *f);
bool verify_is_int(HTypeKind k);

#endif
