/* The functions that check the merge of a `@crdt` gene G. If Session.check_merges is set, the
   checker derives them as the static functions of a gene `GMergeCheck` (sema/crdt_text.c). They are
   tested and proved like functions that the user has written. */
#ifndef DOLC_TESTING_MERGES_H
#define DOLC_TESTING_MERGES_H

#include "eval/sample.h"

typedef enum MergeRole {
    MERGE_NONE,    /* not derived */
    MERGE_SUPPORT, /* derived, but no check; like library code, it is examined where it is called */
    MERGE_LAW,     /* traps if the merge is not commutative, for example; it is only tested */
    MERGE_CONSTRAINTS /* traps if the merge of two valid replicas violates a constraint */
} MergeRole;
MergeRole merge_role(const HProgram *p, const HFunc *f);

typedef VEC(const char *) MergeNotes;
/* Runs real replicas through the scenario `args` of a MERGE_CONSTRAINTS function, and returns one
   sentence each about their ancestor, the two replicas and their merge. The text is in the
   session's arena. The call overwrites eval_trap. */
MergeNotes merge_describe(const HProgram *p, Eval *ev, const HFunc *check, Sample *const *args);

#endif
