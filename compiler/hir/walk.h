/* HIR traversals and the queries built on them, used by lowering and the passes. */
#ifndef DOLC_HIR_WALK_H
#define DOLC_HIR_WALK_H

#include "hir/place.h"

typedef void HExprFn(void *user, HExpr **e);
typedef void HBlockFn(void *user, HBlock *b);

/* Calls f for the direct operands of e, in order of evaluation. */
void hir_operands(HExpr *e, HExprFn *f, void *user);
/* Calls f for the expressions of the statement itself, but not for those in its blocks. */
void hir_stmt_exprs(HStmt *s, HExprFn *f, void *user);
/* Calls f for the blocks nested directly in a statement. */
void hir_stmt_blocks(HStmt *s, HBlockFn *f, void *user);
/* Calls f for e and all its subexpressions, in preorder. */
void hir_expr_tree(HExpr **e, HExprFn *f, void *user);
/* Calls f for every expression tree in a block and its nested blocks. */
void hir_block_exprs(HBlock *b, HExprFn *f, void *user);

/* Whether some statement in the block breaks to `label`. */
bool hir_leaves(const HBlock *b, uint32_t label);
/* Whether the end of the block is unreachable. */
bool hir_block_ends(const HBlock *b);
/* Whether the body is a single `return`. */
bool hir_is_one_return(const HFunc *f);
/* Sets HFunc.one_return and is_getter from the body. */
void hir_note_shape(HFunc *f);
/* Computes HLocal.mutable_ from the assignments and mutations in the body. */
void hir_mark_mutable(HFunc *f);
/* Marks an alias of a collection item as mutable if the item is mutated directly, rather than
   through the alias. Mutating an item may move it to new storage (copy on write), so back ends must
   point the alias at the writable copy from the start. */
void hir_follow_aliases(HProgram *p, HFunc *f);
/* Calls f for each place that the operation e mutates in place: the arguments of REF parameters,
   and the first operand of a mutating primitive. */
void hir_changed_operands(HExpr *e, HExprFn *f, void *user);
/* Calls f for each place that a block or its nested blocks mutate. */
void hir_block_changes(HBlock *b, HExprFn *f, void *user);
/* Side effects of evaluating an expression. */
enum {
    HE_TRAP = 1,   /* may trap */
    HE_CHANGE = 2, /* may mutate a place or call the host */
    HE_READ = 4    /* reads a mutable place */
};
uint32_t hir_effects_of(HExpr *e);
uint32_t hir_effects_of_node(HExpr *e); /* excluding the effects of its operands */
/* Returns the number of occurrences of the local in the expression. */
uint32_t hir_uses_in_expr(HExpr **e, const HLocal *l);
uint32_t hir_uses_in_stmt(HStmt *s, const HLocal *l);
/* Whether the operation itself may mutate something that overlaps `place`. */
bool hir_operation_changes(HExpr *e, const HExpr *place, HExpr *const *alias_of);
/* Whether the statement, including its nested blocks, may mutate something that overlaps
   `place`. */
bool hir_stmt_changes(HStmt *s, const HExpr *place, HExpr *const *alias_of);
/* Returns the negation of a condition. The caller must not use e afterwards. */
HExpr *hir_not(HProgram *p, HExpr *e, Span at);
/* Whether the value is fresh: it shares no storage with any place, like the result of a COPY. */
bool hir_is_fresh(const HExpr *e);

/* Sorts constants topologically, so that each follows the constants that it uses, directly or
   through calls. */
void hir_order_consts(HProgram *p);

#endif
