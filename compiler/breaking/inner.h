/* Declarations shared by the files of breaking/. */
#ifndef DOLC_BREAKING_INNER_H
#define DOLC_BREAKING_INNER_H

#include "breaking/breaking.h"
#include "breaking/meaning.h"
#include "prove/prove.h"

enum {
    SOURCE = BREAKS_SOURCES,
    OLD_WRITERS = BREAKS_OLD_WRITERS,
    OLD_READERS = BREAKS_OLD_READERS,
    WIRE = OLD_WRITERS | OLD_READERS,
    ABI = BREAKS_BINARIES,
    EVERYTHING = BREAKS_ANYTHING,
    MISREAD = EVERYTHING + 1 /* see change.def */
};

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
    /* while a gene's members are being compared: the new version of that gene; otherwise NULL */
    const Def *gene;
    /* Mask of the kinds of breakage (SOURCE, WIRE, ABI) to report. It is narrowed while private
       declarations are compared. */
    unsigned counts;
    unsigned checked; /* the kinds of breakage that the user asked about */
    /* maps each renamed field and variant of the new program to the Sym of its old name */
    Map *renames;
    Terms *terms;
    Values *old_values, *new_values;
    HProgram *old_hir, *new_hir; /* lowered on demand for the prover */
    Proof *new_proof;            /* the verdicts on the new program, computed on demand */
} Comparison;

typedef VEC(const Def *) Defs;

/* breaking.c: finds the top-level declaration `old` in the new program, by module and name, also if
   the module now re-exports it. Returns NULL if it no longer exists. */
const Def *counterpart(const Comparison *c, const Def *old);
/* Returns the comparison in which the old and the new version have changed places. It serves to ask
   about old readers, and must not be used to report changes. */
Comparison reversed(const Comparison *c);
/* Whether the top-level declaration `old` gets its own comparison. If so, its breaking changes are
   reported there and need not be reported again for each declaration that uses it. */
bool is_compared_separately(const Comparison *c, const Def *old);

/* report.c: reports a change to the declaration or member `name`, unless a version bump or an
   `evolves` announces it. `old` and `new` are its locations; either may be empty. `detail`, if not
   NULL, labels the old location, as in "was UInt64". */
void change(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new, const char *detail);
/* Like change, but of OLD_WRITERS and OLD_READERS it reports only those in `wire`. */
void change_wire(const Comparison *c, ChangeKind kind, unsigned wire, Sym name, Span old, Span new,
                 const char *detail);
/* Like change, but adds notes from `cause` that explain which edit led to the change. */
void change_through(const Comparison *c, ChangeKind kind, Sym name, Span old, Span new,
                    const Cause *cause);
/* Whether going from version `old` to version `new` permits breaking changes
   (https://semver.org/spec/v2.0.0.html, rules 4 and 8). A break normally requires a new major
   version. Below 1.0.0 a new minor version is enough, as is common practice. Below 0.1.0 any new
   version is enough. */
bool announces_breaks(Version new, Version old);

/* same.c: whether type `a` of the old program and type `b` of the new program have the same name
   and structure. */
bool same_type(const Comparison *c, const Type *a, const Type *b);
/* Whether declaration `a` of the old program and declaration `b` of the new program have the same
   qualified name. The name under which `b` is re-exported also counts. */
bool same_def(const Comparison *c, const Def *a, const Def *b);

/* conditions.c: one side of a comparison: a condition or a value, taken from either the old or the
   new program. It is the conjunction of the expressions in `parts` or, if `def` is set, that
   declaration. */
typedef struct Said {
    SLICE(Expr *) parts;
    /* the function parameters that `parts` may refer to; old and new ones are matched by
       position */
    SLICE(Def *) params;
    TypeArgs types; /* type arguments to substitute in `parts`, if known */
    /* the constant, function or field to compare (for a field: its default value), or NULL */
    Def *def;
    /* If set, the condition also includes what is known on entry to this function: the constraints
       of its arguments and the laws of its system. */
    const Def *on_entry_to;
} Said;

typedef enum Difference { SAME, LOOSER, STRICTER, OTHER } Difference;
/* Compares two conditions. LOOSER means that the new condition accepts everything that the old one
   accepted. OTHER means that neither condition is known to imply the other. */
Difference compare_said(const Comparison *c, const Said *old, const Said *new);
/* Finds the edited constant or function that makes the two conditions differ. The result is empty
   if the condition itself was edited. */
Cause find_cause(const Comparison *c, const Said *old, const Said *new);
/* Returns the functions and constants that a condition of the new program uses, directly or
   indirectly. */
Defs used_by(const Comparison *c, const Said *new);

/* accept.c: asks the prover whether the constraint `k` of the new gene accepts all previously valid
   values. Unlike compare_said, the prover reasons about arithmetic and can find a
   counterexample. */
Acceptance compare_acceptance(Comparison *c, const ConstraintInfo *k);
/* Searches for arguments that the function `old` accepted but the function `new` rejects.
   `requires` is the span of the new precondition to test. Returns the call as text, or NULL if none
   was found. */
const char *refused_call(Comparison *c, const Def *old, const Def *new, Span requires);
/* Whether the prover shows that the postcondition `clause` of the function `new` always holds, and
   that evaluating it cannot trap. */
bool is_proved_postcondition(Comparison *c, const Def *new, const Said *clause);

/* rules.c */
void compare_constraints(Comparison *c, const TypeInfo *old, const TypeInfo *new);
/* Reports the constraints and laws of the old gene that values of the new gene may break. */
void compare_relaxed(Comparison *c, const Def *old, const Def *new);
/* Whether the constraints and laws of `new` are known to follow from those of `old`. If `old` is
   NULL, whether `new` has none. */
bool rules_are_implied(Comparison *c, const TypeInfo *old, const TypeInfo *new);
void compare_laws(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *const *new, uint32_t m);
/* Compares the laws of a gene or system, including those of the traits that it implements. */
void compare_type_laws(Comparison *c, const TypeInfo *old, const TypeInfo *new);
void compare_loose_laws(Comparison *c);
void compare_clauses(Comparison *c, const Def *old, const Def *new);
bool same_default(const Comparison *c, const FieldInfo *old, const FieldInfo *new);
/* `is_omitted` says that the new version may leave the field out when it writes JSON. */
void compare_defaults(Comparison *c, const FieldInfo *old, const FieldInfo *new, bool is_omitted);

/* renames.c: finds the member of `to` that corresponds to a member of `from`, where either may be
   the old version. That is the member with the same name or else, if neither name occurs in both
   versions, the one that has the same name in JSON. Returns NULL if there is none. */
const FieldInfo *field_counterpart(const TypeInfo *from, const FieldInfo *f, const TypeInfo *to);
const VariantInfo *variant_counterpart(const EnumInfo *from, const VariantInfo *v,
                                       const EnumInfo *to);
/* Adds the members of the module c->old_module that were renamed to c->renames. */
void find_renames(Comparison *c);
/* Returns the JSON form of an enumeration. */
JsonForm enum_form(const EnumInfo *e);

/* members.c: warns if the field has lost `@personal`, whatever the versions announce. */
void compare_personal(const Comparison *c, const FieldInfo *old, const FieldInfo *new);

/* enums.c: compares two versions of an enumeration, which are given as types. */
void compare_enums(Comparison *c, Type *old, Type *new);

/* generics.c: compares the old and the new version of a type parameter. `owner` is the declaration
   in the new program that the parameter belongs to. */
void compare_type_param(Comparison *c, const Def *owner, const Def *old, const Def *new);
/* Compares the type parameters of a gene, system or trait. Returns false if the number of
   parameters has changed. */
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
bool has_default(const FieldInfo *f); /* whether readers accept data without the field */
void compare_genes(Comparison *c, const Def *old, const Def *new);
void compare_traits(Comparison *c, const Def *old, const Def *new);
void compare_consts(Comparison *c, const Def *old, const Def *new);
void compare_functions(Comparison *c, const Def *old, const Def *new);

#endif
