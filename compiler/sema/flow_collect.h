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
    Arena *scratch; /* allocates the call graph's edges */
    /* one call graph node that represents all functions used as values; any indirect call may reach
     * it */
    FlowFun *values;
    FlowFun *node; /* the node whose effects are being collected */
    FunInfo *body;
    uint32_t level;  /* closure nesting depth of the current expression */
    uint32_t breaks; /* number of `break`s of the innermost loop so far */
    /* whether to run the checks of flow_topics.h, which apply only to user-written bodies */
    bool asks;
    bool broken;            /* the body has syntax errors */
    bool idle;              /* whether to collect the statements that have no effect in `idlers` */
    bool changes;           /* the body has an assignment or a possibly mutating call */
    bool methods;           /* the body calls a method that may mutate its receiver */
    VEC(FlowFun *) called;  /* every node that has a caller, ordered by when it was first called */
    VEC(Def *) unset;       /* locals of the body declared without an initialiser */
    VEC(Expr *) invariants; /* the loop invariants of the body */
    VEC(IdleStatement) idlers;
    Exhaust exhaust;
    Lint lint;
} Collect;

/* Walks one body. Classifies its locals (see flow_bind.h), adds its effects and calls to `node`,
   and records in `fun` how it mutates `this`.

   Returns true if the body mutates something and must therefore be checked by places_root. If the
   result is false but c->methods is set, the body calls methods that may later turn out to mutate
   their receiver. */
bool collect_body(Collect *c, FunInfo *fun, FlowFun *node, const FlowRoot *root);
/* Whether a gene or system declares a law, or implements a trait that does. */
bool flow_has_laws(const TypeInfo *info);
FlowFun *collect_node(Collect *c, FunInfo *fun);
void collect_edge(Collect *c, FlowFun *callee, EdgeKind kind, uint32_t field, Span at);
/* Adds `effects` to `f`. For each new effect, records its cause: the location `at` and the callee
   `via`. */
void collect_cause(Collect *c, FlowFun *f, uint32_t effects, Span at, FlowFun *via);

#endif
