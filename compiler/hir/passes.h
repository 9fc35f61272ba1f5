/* The passes over HIR. Each has a row in passes.c, and a file with one public function, which
   returns false after it has reported an error. */
#ifndef DOLC_HIR_PASSES_H
#define DOLC_HIR_PASSES_H

#include "hir/hir.h"

/* Computes HFunc.effects, what a call may do, from the bodies of the functions. */
bool pass_effects(HProgram *p);
/* Evaluates constant expressions and conditions, unless that would change a result or a trap, and
   removes checks that cannot fail. */
bool pass_fold(HProgram *p);
/* Removes copies that make no observable difference. Large values that do not change get an alias
   instead of a copy. */
bool pass_copies(HProgram *p);
/* Removes temporaries that only pass a value on, blocks that no statement leaves, and dead
   variables. */
bool pass_simplify(HProgram *p);
/* Turns loops of laws over a list into functions whose results for parts of the list can be cached.
   Must run after `effects`. */
bool pass_parts(HProgram *p);
/* Fuses adjacent loops over the same range. Must run after `effects`. */
bool pass_fuse(HProgram *p);
/* Splits expressions until at most one operand of each may trap or have an effect: see Evaluation
   in hir.h. */
bool pass_sequence(HProgram *p);
/* Removes functions, types, constants and host functions that nothing public reaches. */
bool pass_dce(HProgram *p);
/* Sorts functions into source order, and types before their by-value uses. Renumbers the ids. */
bool pass_layout(HProgram *p);
/* Marks the copies that need not be made, because neither they nor their originals change. No later
   pass may move or rewrite expressions. */
bool pass_share(HProgram *p);
/* Finds the loops that should reuse memory, and what they change: see HReuse. */
bool pass_reuse(HProgram *p);
/* Returns what a loop changes, for the evaluator, which runs functions before the passes. */
HReuse *hir_loop_changes(HProgram *p, HFunc *f, HStmt *loop);
/* Whether a value of this type holds a string, list, map, set or function. */
bool hir_points(const HType *t);

#endif
