/* Declarations shared by the files of breaking/. */
#ifndef DOLC_BREAKING_INNER_H
#define DOLC_BREAKING_INNER_H

#include "breaking/breaking.h"
#include "breaking/meaning.h"
#include "prove/prove.h"

enum { SOURCE = 1, WIRE = 2, ABI = 4, EVERYTHING = 7 };

typedef enum ChangeKind {
#define CHANGE(id, breaks, text) CHANGE_##id,
#include "breaking/change.def"
#undef CHANGE
} ChangeKind;

/* The chain of constants and functions through which an edit changed the meaning of something,
   outermost first. The last one is what was edited. */
typedef struct Cause {
    VEC(const Def *) old, new;
    const char *note; /* a detail about the change that its kind does not tell, or NULL */
} Cause;

typedef struct Comparison {
    Session *session;
    Program *before, *after;
    Module *old_module, *new_module; /* the modules that are being compared */
    const Def *gene;                 /* the new gene whose members are being compared, or NULL */
    /* the relevant kinds of breakage (SOURCE, WIRE, ABI); private members cannot break SOURCE */
    unsigned counts;
    Terms *terms;
    Values *old_values, *new_values;
    HProgram *old_hir, *new_hir; /* made when a proof needs them */
} Comparison;

/* report.c: reports a change, unless it is announced. `old` or `new` may be empty; `name` is the
   name of the member or declaration. If there is a peer, its label is `detail` ("UInt64"). */
void change(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new, const char *detail);
/* Reports a change that may have been caused by the change of another declaration. */
void change_through(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new,
                    const Cause *cause);

/* same.c: whether a type of the old and one of the new program are equal by name and structure. */
bool same_type(const Comparison *c, const Type *a, const Type *b);

/* conditions.c: a condition. It is either a list of expressions that must all hold, or a
   declaration. */
typedef struct Said {
    SLICE(Expr *) parts;
    SLICE(Def *) params; /* parameters that the parts may use; they correspond by position */
    Def *def;            /* used instead of parts: a constant, a function, or a field that stands
                            for its default */
} Said;

typedef enum Difference { SAME, LOOSER, STRICTER, OTHER } Difference;
/* Compares two conditions. LOOSER means that the new condition accepts everything that the old one
   accepted. OTHER includes the case that the relation is unknown. */
Difference compare_said(const Comparison *c, const Said *old, const Said *new);
/* Returns the edit that makes the conditions differ. */
Cause find_cause(const Comparison *c, const Said *old, const Said *new);

/* accept.c: whether the constraint `k` of the new gene accepts all values that were valid before.
   Unlike compare_said it reasons about numbers, and finds a value that is no longer accepted. */
Acceptance compare_acceptance(Comparison *c, const ConstraintInfo *k);
/* Returns a call that worked before, and now breaks the precondition at `requires`. Returns NULL if
   none was found. */
const char *refused_call(Comparison *c, const Def *old, const Def *new, Span requires);

/* rules.c */
void compare_constraints(Comparison *c, const TypeInfo *old, const TypeInfo *new);
void compare_laws(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *const *new, uint32_t m);
void compare_loose_laws(Comparison *c);
void compare_clauses(Comparison *c, const Def *old, const Def *new);
void compare_defaults(Comparison *c, const FieldInfo *old, const FieldInfo *new);

/* members.c */
void compare_genes(Comparison *c, const Def *old, const Def *new);
void compare_traits(Comparison *c, const Def *old, const Def *new);
void compare_consts(Comparison *c, const Def *old, const Def *new);
void compare_functions(Comparison *c, const Def *old, const Def *new);

#endif
