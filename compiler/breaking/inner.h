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

/* Explains an indirect change: the chain of constants and functions from the affected condition to
   the declaration that was edited, in the old and in the new version. */
typedef struct Cause {
    VEC(const Def *) old, new;
    const char *note; /* an extra note for the diagnostic, or NULL */
} Cause;

typedef struct Comparison {
    Session *session;
    Program *before, *after;
    Module *old_module, *new_module; /* the modules that are being compared */
    /* the new version of the gene whose members are being compared, or NULL */
    const Def *gene;
    /* Mask of the kinds of breakage (SOURCE, WIRE, ABI) to report. It is narrowed while private
       declarations are compared. */
    unsigned counts;
    Terms *terms;
    Values *old_values, *new_values;
    HProgram *old_hir, *new_hir; /* lowered on demand for the prover */
} Comparison;

typedef VEC(const Def *) Defs;

/* breaking.c: returns the declaration of the new program that has the module and name of the
   top-level declaration `old`, or NULL. */
const Def *counterpart(const Comparison *c, const Def *old);
/* Whether a breaking change of the top-level declaration `old` is reported for that declaration
   itself, so that the declarations of the current module that use it need not report it. */
bool is_compared_separately(const Comparison *c, const Def *old);

/* report.c: reports a change to the declaration or member `name`, unless a version bump or an
   `evolves` announces it. `old` and `new` are its locations; either may be empty. `detail`, if not
   NULL, labels the old location, as in "was UInt64". */
void change(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new, const char *detail);
/* Like change, but adds notes from `cause` that explain which edit led to the change. */
void change_through(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new,
                    const Cause *cause);
/* Whether the version change from `old` to `new` permits breaking changes, by rules 4 and 8 of
   https://semver.org/spec/v2.0.0.html. Below 1.0.0 that takes a new minor version, as is common
   practice, and below 0.1.0 any new version. */
bool announces_breaks(Version new, Version old);

/* same.c: whether a type of the old and one of the new program are equal by name and structure. */
bool same_type(const Comparison *c, const Type *a, const Type *b);
/* Whether a declaration of the old and one of the new program have the same qualified name. */
bool same_def(const Comparison *c, const Def *a, const Def *b);

/* conditions.c: a condition or value in one version of the program, as input to a comparison. It is
 * either the conjunction of the expressions `parts`, or the declaration `def`. */
typedef struct Said {
    SLICE(Expr *) parts;
    /* the function parameters that `parts` may refer to; old and new ones are matched by
       position */
    SLICE(Def *) params;
    TypeArgs types; /* the types for the type parameters in `parts`, where they are known */
    /* the constant, function or field to compare (for a field: its default value), or NULL */
    Def *def;
} Said;

typedef enum Difference { SAME, LOOSER, STRICTER, OTHER } Difference;
/* Compares two conditions. LOOSER means that the new condition accepts everything that the old one
   accepted. OTHER includes the case that the relation is unknown. */
Difference compare_said(const Comparison *c, const Said *old, const Said *new);
/* Finds the edited constant or function that makes the two conditions differ. The result is empty
   if the condition itself was edited. */
Cause find_cause(const Comparison *c, const Said *old, const Said *new);

/* accept.c: asks the prover whether the constraint `k` of the new gene accepts all previously valid
   values. Unlike compare_said, the prover reasons about arithmetic and can find a
   counterexample. */
Acceptance compare_acceptance(Comparison *c, const ConstraintInfo *k);
/* Searches for a call that the old function accepted but that violates the new function's
   precondition at `requires`. Returns the call as text, or NULL if none was found. */
const char *refused_call(Comparison *c, const Def *old, const Def *new, Span requires);

/* rules.c */
void compare_constraints(Comparison *c, const TypeInfo *old, const TypeInfo *new);
void compare_laws(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *const *new, uint32_t m);
/* Compares the laws of a gene or system, including those of the traits that it implements. */
void compare_type_laws(Comparison *c, const TypeInfo *old, const TypeInfo *new);
void compare_loose_laws(Comparison *c);
void compare_clauses(Comparison *c, const Def *old, const Def *new);
void compare_defaults(Comparison *c, const FieldInfo *old, const FieldInfo *new);

/* generics.c: compares a type parameter of `owner`, a declaration of the new program. */
void compare_type_param(Comparison *c, const Def *owner, const Def *old, const Def *new);
/* Compares the type parameters of a gene, system or trait. Returns false if their number differs.
 */
bool compare_type_params(Comparison *c, const Def *old, const Def *new);

/* exposed.c: compares the types that are reachable from `roots`, the declarations that the old
   module exports. */
void compare_exposed(Comparison *c, const Defs *roots);

/* hosts.c */
bool is_host(const Def *d); /* whether `d`, which may be NULL, is an `extern` function */
void compare_hosts(Comparison *c);

/* members.c: returns the type of the field `f` of `info`. For an inherited field, the type
   arguments of `extends` are substituted. */
Type *field_type(const Program *p, const TypeInfo *info, const FieldInfo *f);
void compare_genes(Comparison *c, const Def *old, const Def *new);
void compare_traits(Comparison *c, const Def *old, const Def *new);
void compare_consts(Comparison *c, const Def *old, const Def *new);
void compare_functions(Comparison *c, const Def *old, const Def *new);

#endif
