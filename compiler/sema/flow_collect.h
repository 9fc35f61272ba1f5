/* Collects the effects of each body for the fixpoint iteration. Private to flow_*.c. */
#ifndef DOLC_SEMA_FLOW_COLLECT_H
#define DOLC_SEMA_FLOW_COLLECT_H

#include "sema/flow_graph.h"
#include "sema/flow_topics.h"

typedef struct IdleStatement {
    const Expr *statement;
    const FunInfo *fun;
} IdleStatement;

typedef struct Collect {
    Program *program;
    Arena *scratch;  /* memory of the edges */
    FlowFun *values; /* stands for every function that a function value may be */
    FlowFun *node;   /* the node whose effects are being collected */
    FunInfo *body;
    uint32_t level;        /* number of closures around the current expression */
    uint32_t breaks;       /* number of `break`s of the innermost loop so far */
    bool asks;             /* the user wrote the body, so the checks of flow_topics.h run */
    bool broken;           /* the body has syntax errors */
    bool idle;             /* whether to collect statements without effect, too */
    bool changes;          /* the body assigns something, or a call may change something */
    bool methods;          /* the body calls a method that may change its receiver */
    VEC(FlowFun *) called; /* nodes that have callers, in the order of their first calls */
    VEC(Def *) unset;      /* locals of the body that are declared without a value */
    VEC(IdleStatement) idlers;
    Exhaust exhaust;
    Lint lint;
} Collect;

/* Binds the names of the body and adds its effects and calls to `node`, and its changes of `this`
   to `fun`. Returns whether places_root must visit the body in any case. Otherwise it depends on
   the called methods (see `methods`). */
bool collect_body(Collect *c, FunInfo *fun, FlowFun *node, const FlowRoot *root);
FlowFun *collect_node(Collect *c, FunInfo *fun);
void collect_edge(Collect *c, FlowFun *callee, EdgeKind kind, uint32_t field, Span at);
/* Adds the effects to `f`. For the new ones, it records the place and the function called there. */
void collect_cause(Collect *c, FlowFun *f, uint32_t effects, Span at, FlowFun *via);

#endif
