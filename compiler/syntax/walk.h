/* Generic traversal of the syntax tree, for tools that look up the node at a source position. */
#ifndef DOLC_SYNTAX_WALK_H
#define DOLC_SYNTAX_WALK_H

#include "syntax/ast.h"

typedef enum NodeKind {
    NODE_UNIT,
    NODE_USE,
    NODE_DECL,
    NODE_MEMBER,
    NODE_FUN,   /* a function, whether top-level, a member or local */
    NODE_PARAM, /* a parameter of a function, law or closure */
    NODE_VARIANT,
    NODE_EVOLVE, /* an item of `evolves` */
    NODE_TYPE,
    NODE_PAT,
    NODE_EXPR,
    NODE_ARM,
    NODE_BINDER,
    NODE_FIELD_INIT /* a field of a record literal */
} NodeKind;

typedef struct Node {
    NodeKind kind;
    Span span; /* lo is 0 if the node has no source text */
    union {
        const void *any;
        const SourceUnit *unit;
        const UseDecl *use;
        Decl *decl;
        Member *member;
        FunDecl *fun;
        Param *param;
        VariantDecl *variant;
        EvolveItem *evolve;
        TypeExpr *type;
        Pat *pat;
        Expr *expr;
        Arm *arm;
        Binder *binder;
        FieldInit *init;
    };
} Node;

Node node_unit(const SourceUnit *u);
Node node_expr(Expr *e);

typedef void NodeFn(void *user, Node child);
/* Calls `f` for each direct child, usually in source order. Does not recurse. */
void node_children(Node n, NodeFn *f, void *user);

typedef VEC(Node) NodePath;
/* Sets *path to the chain of nodes from the root down to the smallest node that contains `offset`
   or ends at it. If one node ends exactly where the next begins, the second node is chosen. */
void node_path(Arena *a, const SourceUnit *u, uint32_t offset, NodePath *path);

#endif
