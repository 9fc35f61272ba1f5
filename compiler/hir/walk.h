/* Functions that walk HIR, and facts that follow from such walks. Lowering and the passes use
   them. */
#ifndef DOLC_HIR_WALK_H
#define DOLC_HIR_WALK_H

#include "hir/place.h"

typedef void HExprFn(void *user, HExpr **e);
typedef void HBlockFn(void *user, HBlock *b);

/* Calls f for the direct operands of e, in order of evaluation. */
void hir_operands(HExpr *e, HExprFn *f, void *user);
/* Calls f for the expressions of the statement itself, but not for those in its blocks. */
void hir_stmt_exprs(HStmt *s, HExprFn *f, void *user);
/* Calls f for the blocks directly in a statement. */
void hir_stmt_blocks(HStmt *s, HBlockFn *f, void *user);
/* Calls f for e and everything in it. An expression comes before its operands. */
void hir_expr_tree(HExpr **e, HExprFn *f, void *user);
/* Calls f for every expression tree in a block and its nested blocks. */
void hir_block_exprs(HBlock *b, HExprFn *f, void *user);

/* Whether some statement in the block breaks out to the label. */
bool hir_leaves(const HBlock *b, uint32_t label);
/* Whether the end of the block cannot be reached. */
bool hir_block_ends(const HBlock *b);
/* Whether the body is a single `return`. */
bool hir_is_one_return(const HFunc *f);
/* Sets HFunc.one_return and is_getter from the body. */
void hir_note_shape(HFunc *f);
/* Sets HLocal.mutable_ from what the body does. */
void hir_mark_mutable(HFunc *f);
/* For back ends: also marks an alias as mutable if the item that it names is changed in another
   way. A runtime may store changed items separately, and the alias must then name the changed
   one. */
void hir_follow_aliases(HProgram *p, HFunc *f);
/* Calls f with each place that the operation e changes in place: operands of REF parameters, and
   the first operand of a primitive that changes it. */
void hir_changed_operands(HExpr *e, HExprFn *f, void *user);
/* Calls f with each place that a block or its nested blocks change. */
void hir_block_changes(HBlock *b, HExprFn *f, void *user);
/* What evaluating an expression may do besides producing a value. */
enum {
    HE_TRAP = 1,   /* trap */
    HE_CHANGE = 2, /* change a place, or reach the host */
    HE_READ = 4    /* depend on a place that something may change */
};
uint32_t hir_effects_of(HExpr *e);
uint32_t hir_effects_of_node(HExpr *e); /* without those of its operands */
/* Returns how often the local occurs in the expression. */
uint32_t hir_uses_in_expr(HExpr **e, const HLocal *l);
uint32_t hir_uses_in_stmt(HStmt *s, const HLocal *l);
/* Whether the operation itself may change `place`, a part of it, or what contains it. */
bool hir_operation_changes(HExpr *e, const HExpr *place, HExpr *const *alias_of);
/* Whether the statement or a block in it may change `place`, a part of it, or what contains it. */
bool hir_stmt_changes(HStmt *s, const HExpr *place, HExpr *const *alias_of);
/* Returns the negation of a condition. The caller must not use e afterwards. */
HExpr *hir_not(HProgram *p, HExpr *e, Span at);
/* Whether the value shares no storage with any place, as is the case for a COPY. */
bool hir_is_fresh(const HExpr *e);

/* Sorts constants so that each follows those that it uses, also in functions that it calls. */
void hir_order_consts(HProgram *p);

#endif
