/* The HIR passes. Each is listed in the table in passes.c, is implemented in its own pass_*.c file,
   and returns false after reporting an error. */
#ifndef DOLC_HIR_PASSES_H
#define DOLC_HIR_PASSES_H

#include "hir/hir.h"

/* Infers HFunc.effects from the function bodies. */
bool pass_effects(HProgram *p);
/* Constant folding: evaluates constant expressions and conditions where that preserves results and
   traps, and removes checks that cannot fail. */
bool pass_fold(HProgram *p);
/* Copy elision: removes unobservable copies. Large values that are not mutated are aliased instead
   of copied. */
bool pass_copies(HProgram *p);
/* Removes temporaries that only forward a value, blocks that nothing breaks out of, and dead
   variables. */
bool pass_simplify(HProgram *p);
/* Extracts a law's aggregate loops over a list, set or map into separate functions, so that the
   runtime can cache their results per segment of the collection. Must run after `effects`. */
bool pass_parts(HProgram *p);
/* Fuses adjacent loops over the same range. Must run after `effects`. */
bool pass_fuse(HProgram *p);
/* Splits expressions until at most one operand of each may trap or have an effect: see Evaluation
   in hir.h. */
bool pass_sequence(HProgram *p);
/* For each constraint function that may overflow, creates a copy that returns false instead of
   trapping, and redirects calls to the copy. Must run after `sequence`. */
bool pass_guard(HProgram *p);
/* Removes functions, types, constants and host functions that are unreachable from public
   declarations. */
bool pass_dce(HProgram *p);
/* Sorts functions into source order, and types before their by-value uses. Renumbers the ids. */
bool pass_layout(HProgram *p);
/* Marks the copies that can be elided because neither the copy nor its original is mutated. No
   later pass may move or rewrite expressions. */
bool pass_share(HProgram *p);
/* Finds the loops whose garbage should be reclaimed while they run, and the variables that they
   mutate: see HReuse. */
bool pass_reuse(HProgram *p);
/* Computes which variables declared outside `loop` are mutated inside it. The evaluator calls this
   because it may run a function before the pass `reuse` has stored that information in the loop. */
HReuse *hir_loop_changes(HProgram *p, HFunc *f, HStmt *loop);
/* Whether a value of type `t` contains pointers: a string, list, map, set or function. */
bool hir_points(const HType *t);

#endif
