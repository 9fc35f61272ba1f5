/* The call graph, with the effects of each function. Private to flow_*.c. */
#ifndef DOLC_SEMA_FLOW_GRAPH_H
#define DOLC_SEMA_FLOW_GRAPH_H

#include "sema/flow_place.h"

/* Numbers of bits in a set of Effect. The effects before EFF_TRAPS are forbidden in some places, so
   their causes are kept for messages. */
enum { EFFECT_BITS = 6, CAUSE_BITS = 4 };

/* Why a function has an effect: it does something at `at`, or calls `via` there. */
typedef struct Cause {
    Span at;
    struct FlowFun *via;
} Cause;

typedef enum EdgeKind {
    EDGE_CALL,     /* there is no receiver, or the receiver is the caller's own value */
    EDGE_STATE,    /* receiver is a system's state or a parameter: effects pass to the caller */
    EDGE_SELF,     /* receiver is `this` */
    EDGE_SELF_PART /* receiver is a part of `this`: field `field` */
} EdgeKind;

typedef struct Edge {
    struct FlowFun *caller;
    struct Edge *next; /* next caller of the same function */
    Span at;
    EdgeKind kind;
    uint32_t field;
} Edge;

typedef struct FlowFun {
    FunInfo *fun;  /* NULL for a clause of a contract, and for the node that stands for all
                      function values */
    Edge *callers; /* only valid while the fixpoint iteration runs */
    Cause *causes; /* CAUSE_BITS elements, or NULL if it has none of these effects */
    uint32_t effects;
    bool queued;
} FlowFun;

/* Returns the bit of a state field in FunInfo.writes. */
static inline uint64_t state_bit(uint32_t field)
{
    return UINT64_C(1) << (field < 63 ? field : 63);
}

#endif
