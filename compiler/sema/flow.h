/* Helpers shared by the flow passes, which walk typed bodies. Internal to sema; the passes
   themselves are declared in sema.h. */
#ifndef DOLC_SEMA_FLOW_H
#define DOLC_SEMA_FLOW_H

#include "sema/sema.h"

/* ---- flow_walk.c: iteration over bodies and subexpressions ------------------------------ */

typedef enum FlowRootKind {
    ROOT_FUN,      /* body of a function */
    ROOT_REQUIRES, /* clauses of a function's contract */
    ROOT_ENSURES,
    ROOT_INVARIANT,  /* a loop invariant; only the purity check visits it as a separate root */
    ROOT_CONST,      /* initialiser */
    ROOT_CONSTRAINT, /* constraint of a gene, or top-level constraint with a body */
    ROOT_WHERE,      /* `where` clause of a field */
    ROOT_LAW,
    ROOT_DEFAULT, /* default value of a field or a parameter */
    ROOT_MIGRATE  /* `migrate` block of an evolution */
} FlowRootKind;

typedef struct FlowRoot {
    FlowRootKind kind;
    Expr *body;
    Def *def; /* the function, constant, constraint, field, law or evolution; may be NULL */
    Sym name; /* for messages; may be NULL */
    /* the FunInfo of the body, or of the function that a contract clause belongs to; may be NULL */
    FunInfo *fun;
    Module *module;
} FlowRoot;

typedef void FlowRootFn(void *user, const FlowRoot *root);
/* Calls `f` for every body in the program. Modules of the standard library are skipped unless they
   were requested. */
void flow_roots(Program *p, FlowRootFn *f, void *user);
/* Like flow_roots for the single module `m`, even if it was not requested. The module's functions
   start at index `first_fun` of Program.all_funs. */
void flow_module_roots(Program *p, Module *m, uint32_t first_fun, FlowRootFn *f, void *user);

typedef void FlowExprFn(void *user, Expr *child);
/* Calls `f` for each direct child of `e`, in evaluation order. The body of a closure is a child. A
   function declared inside a block is not, because flow_roots visits it separately. */
void flow_children(Expr *e, FlowExprFn *f, void *user);

typedef void FlowBindFn(void *user, Def *local, Pat *pat);
/* Calls `f` for every name that the pattern binds, from left to right. `f` receives the PAT_NAME
   node that binds the name. A shorthand field, as in `Point { x }`, has no such node, so `f`
   receives the enclosing struct pattern. */
void flow_pattern_names(Pat *pat, FlowBindFn *f, void *user);

/* Returns the callee of a resolved call, or NULL for built-ins, constructors and function
   values. */
FunInfo *flow_callee(const CallTarget *t);
/* Returns the enumeration of a type (Option and Result included), or NULL. */
EnumInfo *flow_enum_of(Program *p, Type *t);
/* flow_source_text returns the source text of the span `at`. flow_indent returns the indentation of
   the line that contains `offset`. */
const char *flow_source_text(Program *p, Span at);
const char *flow_indent(Program *p, uint32_t offset);

#endif
