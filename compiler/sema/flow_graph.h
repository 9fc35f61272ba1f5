/* The call graph, with the effects of each function. Private to flow_*.c. */
#ifndef DOLC_SEMA_FLOW_GRAPH_H
#define DOLC_SEMA_FLOW_GRAPH_H

#include "sema/flow_place.h"

/* EFFECT_BITS is the number of Effect flags. The lowest CAUSE_BITS flags are effects that are
   forbidden in some contexts, such as constraints. For these flags the analysis also records which
   operation caused the effect, so that a diagnostic can point to it. */
enum { EFFECT_BITS = 6, CAUSE_BITS = 4 };

/* The cause of an effect: an operation at `at`, or a call of `via` at that location. */
typedef struct Cause {
    Span at;
    struct FlowFun *via;
} Cause;

typedef enum EdgeKind {
    EDGE_CALL,     /* no receiver, or the receiver is a local value of the caller */
    EDGE_STATE,    /* receiver is system state or a parameter: effects propagate to the caller */
    EDGE_SELF,     /* receiver is `this` */
    EDGE_SELF_PART /* receiver is inside the field `field` of `this` */
} EdgeKind;

typedef struct Edge {
    struct FlowFun *caller;
    struct Edge *next; /* next caller of the same function */
    Span at;
    EdgeKind kind;
    uint32_t field;
} Edge;

typedef struct FlowFun {
    /* NULL for a contract clause, and for the shared node that represents all functions used as
       values */
    FunInfo *fun;
    Edge *callers; /* only valid while the fixpoint iteration runs */
    Cause *causes; /* CAUSE_BITS elements, or NULL if no cause is recorded */
    uint32_t effects;
    bool queued;
} FlowFun;

/* Returns the mask that represents state field number `field` in FunInfo.writes. Fields 63 and
   above share the top bit. */
static inline uint64_t state_bit(uint32_t field)
{
    return UINT64_C(1) << (field < 63 ? field : 63);
}

/* Returns the definition that `e` names, as in `f` or `module.f`, or NULL. */
static inline const Def *flow_named(const Expr *e)
{
    return e->kind == EX_NAME ? e->name.def : e->kind == EX_FIELD ? e->field.def : NULL;
}

/* Returns `f` if the binary expression `e` is `x |> f` or `f @ x`, and NULL otherwise. */
static inline const Expr *flow_applied(const Expr *e)
{
    return e->binary.op == OP_PIPE    ? e->binary.right
           : e->binary.op == OP_APPLY ? e->binary.left
                                      : NULL;
}

#endif
