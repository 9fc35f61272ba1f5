/* Definitions and the checked program: the interface between the checker (sema), the flow analyses
   (sema/flow_*.c), lowering (hir/), the documentation generator and the language server. */
#ifndef DOLC_SEMA_SEMA_H
#define DOLC_SEMA_SEMA_H

#include "sema/types.h"

typedef struct Module Module;
typedef struct Program Program;
typedef struct EnumInfo EnumInfo;

typedef enum Builtin {
    BI_NONE,
#define BUILTIN(id, receiver, name, signature, text) BI_##id,
#include "sema/builtin.def"
#undef BUILTIN
    BI_COUNT
} Builtin;

typedef enum DefKind {
    DEF_ERROR, /* an erroneous declaration; its uses report no further errors */
    DEF_MODULE,
    DEF_GENE,
    DEF_TRAIT,
    DEF_SYSTEM,
    DEF_ENUM /* an inline enumeration */,
    DEF_VARIANT,
    DEF_FIELD,
    DEF_FUN,
    DEF_CONST,
    DEF_CONSTRAINT,
    DEF_LAW,
    DEF_EVOLVES,
    DEF_TYPARAM,
    DEF_LOCAL /* parameter, variable, pattern or loop binding */
} DefKind;

typedef enum Effect {
    EFF_READS = 1, /* reads the state of a system */
    EFF_WRITES = 2,
    EFF_HOST = 4,  /* calls an extern fun */
    EFF_EMITS = 8, /* calls an extern effect fun */
    EFF_TRAPS = 16,
    EFF_ALLOCS = 32,
    EFF_IMPURE = EFF_READS | EFF_WRITES | EFF_HOST | EFF_EMITS
} Effect;

/* The styles of `@json(case = "…")`. */
typedef enum NameStyle {
    STYLE_UNCHANGED,
    STYLE_CAMEL,
    STYLE_PASCAL,
    STYLE_KEBAB,
    STYLE_SNAKE,
    STYLE_SCREAMING_SNAKE,
    STYLE_LOWER,
    STYLE_UPPER
} NameStyle;

/* The options of `@json` on a gene or enumeration, including inherited ones. See HJsonForm. */
typedef struct JsonForm {
    bool open, omit_none, untagged, strict, numeric;
    const char *tag;       /* or NULL */
    NameStyle style;       /* of the fields of a gene, or of the variants of an enumeration */
    NameStyle field_style; /* of the named fields of an enumeration's payloads */
    bool has_rest;         /* the type has a rest map, whose keys are constrained */
} JsonForm;

typedef struct FieldInfo {
    Sym name;
    Type *type;
    FieldDecl *decl;
    uint32_t index;
    Def *def; /* DEF_FIELD */
    /* the enumeration declared inline, as in `has state is enum { … }`, or NULL */
    EnumInfo *inline_enum;
    const char *json_name;   /* the field's key in JSON, or NULL if that is `name` */
    bool json_rest;          /* @json(rest) */
    uint32_t json_rest_rank; /* of a rest map: the number of rest maps before it */
    bool json_optional;      /* @json(optional), or `is_partial` */
    bool is_partial;         /* `#[partial]` has wrapped the inherited type in an Option */
} FieldInfo;

typedef struct VariantInfo {
    Sym name;
    uint32_t index;          /* position in the enumeration, which is the tag */
    int64_t number;          /* the explicit number after `=`, otherwise the position */
    SLICE(FieldInfo) fields; /* payload; tuple payloads are named "0", "1", … */
    bool is_tuple;
    bool is_misnumbered; /* an error about its number was reported */
    VariantDecl *decl;   /* NULL for Some, None, Ok, Err */
    EnumInfo *owner;
    Def *def;
    const char *json_name; /* the variant's name in JSON, or NULL if that is `name` */
} VariantInfo;

struct EnumInfo {
    Def *def; /* the DEF_GENE or DEF_ENUM */
    SLICE(VariantInfo) variants;
};

typedef struct ConstraintInfo {
    Sym name;
    Def *owner; /* gene, or NULL */
    Expr *body;
    ConstraintDecl *decl; /* NULL if it is the `where` clause of a field or named type */
    /* For a `where` clause, the field that it is attached to. The clause may refer to that field
       without `this.`. */
    FieldInfo *field;
    Doc doc;
    Span span;
    struct FunInfo *fun; /* the constraint's body, analysed as a function of `this` */
} ConstraintInfo;

typedef enum SelfKind { SELF_NONE, SELF_VALUE, SELF_MUT } SelfKind;

typedef struct LawInfo {
    Sym name;
    Def *owner;          /* system, trait, constraint */
    SLICE(Def *) params; /* DEF_LOCAL */
    Expr *body;
    Law *decl;
    bool temporal;       /* has `eventually` */
    bool two_state;      /* has `old` */
    struct FunInfo *fun; /* the body as a function */
} LawInfo;

typedef enum GeneKind { GENE_RECORD, GENE_ENUM, GENE_NAMED } GeneKind;

/* A gene or system: a type with fields, methods and constraints. */
typedef struct TypeInfo {
    GeneKind kind;
    bool is_system;
    /* the fields of a gene or the state of a system; GENE_NAMED has the single field "value" */
    SLICE(FieldInfo) fields;
    EnumInfo *enumeration; /* GENE_ENUM */
    VEC(ConstraintInfo *) constraints;
    VEC(LawInfo *) laws;
    /* the DEF_FUNs declared with `fun` or `provides`, including those in impl blocks, in order of
       declaration */
    VEC(Def *) methods;
    /* the implemented traits; each is a TY_GENE type whose `def` is a DEF_TRAIT */
    VEC(Type *) traits;
    VEC(Def *) consts; /* DEF_CONST members: G::NAME */
    Map members; /* maps a name to a field (DEF_FIELD) or a method (DEF_FUN); excludes operators */
    Map statics; /* maps a name to the `provides` function or constant that `T::name` refers to */
    VEC(Sentence *) sentences;
    Type *type; /* the declared type, with its own type parameters as arguments, as in Box<T> */
    /* True if the gene wraps a single numeric field. The operators `+`, `-`, `%` and the
       comparisons then work on the gene by operating on that field. */
    bool lifts;
    Type *extends;
    bool is_projection; /* `#[pick]`, `#[omit]` or `#[partial]` has changed the inherited fields */
    bool has_arith;  /* the gene declares its own arithmetic operator, so `lifts` does not apply */
    bool inherited;  /* true once processing of the `extends` clause has started */
    TypeExpr *alias; /* GENE_NAMED: the type as written */
    JsonForm json;
} TypeInfo;

/* A function. Constraints, laws, constants and field defaults also have a FunInfo, whose decl is
   NULL. */
typedef struct FunInfo {
    FunDecl *decl;
    Def *owner; /* a DEF_GENE, DEF_TRAIT, DEF_SYSTEM or DEF_ENUM, or NULL */
    SelfKind self;
    SLICE(Def *) tparams; /* the DEF_TYPARAMs: first the owner's, then the function's own */
    SLICE(Def *) params;  /* DEF_LOCAL */
    Type *result;
    Type *type;        /* TY_FUN of params and result */
    VEC(Def *) locals; /* every DEF_LOCAL of the body, parameters first */
    /* Effect flags; declared for an extern function, otherwise inferred */
    uint32_t effects;
    bool checked;           /* body was checked without an error */
    bool invariant_has_old; /* a loop invariant in the body contains `old` */
    /* resolved calls in the body, for effect and dead code analysis */
    VEC(struct CallTarget *) calls;
    /* the constants that the body refers to, and the fields whose default values it uses */
    VEC(Def *) consts;
    Def *trait_method; /* the trait method that this function implements, or NULL */
    Def *def;          /* DEF_FUN, DEF_CONST, DEF_CONSTRAINT, DEF_LAW, DEF_FIELD */
    /* the function's body, or the expression of the constraint, law, constant or field default */
    Expr *body;
    /* Set by the flow passes: bit mask of the fields of `this` that a method mutates. Bit i is
       field i; bit 63 covers the 64th and all later fields. */
    uint64_t writes;
    struct FlowFun *flow; /* the function's node in the call graph (flow_effects.c) */
} FunInfo;

typedef struct ConstInfo {
    ConstDecl *decl;
    Type *type;
    uint8_t state; /* 0: unchecked, 1: in progress (detects cycles), 2: checked */
    FunInfo *fun;  /* the initialiser as a function */
} ConstInfo;

typedef struct LocalInfo {
    bool is_param;
    bool is_mut;   /* `mut x`, `var x`, `for mut x` */
    bool is_alias; /* set by the flow passes: a `mut` alias of a place; writes go to the original */
    /* Set by the flow passes. The variable holds a value of its own, not a copy of another
       variable, field or element. Its fields and elements may therefore be mutated. */
    bool is_fresh;
    bool is_changed; /* set by the flow passes: mutated, wholly or in part, after its declaration */
    bool captured;   /* captured by a closure */
    bool in_part;    /* a field or element of the variable is mutated */
    struct Place *place;    /* set by the flow passes: the aliased place; NULL for parameters */
    uint32_t index;         /* index in FunInfo.locals */
    uint32_t reads, writes; /* use counts, for lints */
    uint32_t level;         /* closure nesting depth of the declaration */
    TypeExpr *written;      /* the type annotation, or NULL */
    Expr *init;             /* the initialiser, or NULL */
    struct FunInfo *fun;
} LocalInfo;

typedef struct TypeParamInfo {
    uint32_t needs; /* NEED_* flags: what the generic code requires of this type */
    SLICE(Type *) bounds;
    TypeExpr *value; /* the default type, such as Int64 in `T = Int64`, or NULL */
} TypeParamInfo;

struct Def {
    DefKind kind;
    bool is_pub;
    bool is_private; /* `private`: visible only in its own module */
    bool used;
    bool is_std;
    bool shares_name;  /* another module has a type of this name, so messages qualify it */
    bool is_recursive; /* a type that contains itself outside of a collection; see type_is_boxed */
    bool deprecated;   /* marked by `evolves … deprecates` or by #[deprecated] */
    Sym name;
    Module *module;
    Def *parent; /* the enclosing type of a member, or NULL */
    Span span;   /* location of the name */
    /* For a local, constant or field: the type of its value. For a type declaration or a type
       parameter: the declared type itself. */
    Type *type;
    Doc *doc;
    Attrs *attrs;
    Decl *decl;
    union {
        TypeInfo *info; /* GENE, SYSTEM */
        struct TraitInfo *trait;
        EnumInfo *enumeration; /* DEF_ENUM */
        VariantInfo *variant;
        FieldInfo *field;
        FunInfo *fun;
        ConstInfo *constant;
        ConstraintInfo *constraint;
        LawInfo *law;
        struct EvolvesInfo *evolves;
        LocalInfo *local;
        TypeParamInfo *typaram;
        Module *mod;
    };
};

typedef enum TypeNeed {
    NEED_EQ = 1,
    NEED_ORD = 2,
    NEED_NUM = 4,
    NEED_KEY = 8,
    NEED_DEFAULT = 16,
    NEED_ZERO = 32,
    NEED_SHOW = 64,
    NEED_INT = 128,
    NEED_NUMBER = 256,
    NEED_FLOAT = 512,
    NEED_PARSE = 1024,
    NEED_COMPARE = 2048
} TypeNeed;

typedef struct TraitInfo {
    SLICE(Def *) methods; /* DEF_FUN, signatures (or default bodies) */
    /* a DEF_TYPARAM for the implementing type (Self); every method of the trait has it as its first
     * type parameter */
    Def *self_param;
    /* the trait as a type: a TY_GENE whose def is the DEF_TRAIT, applied to the trait's own type
       parameters */
    Type *type;
    Map members; /* Sym -> DEF_FUN */
    VEC(LawInfo *) laws;
    VEC(Sentence *) sentences;
    VEC(Def *) implementors; /* DEF_GENE, DEF_SYSTEM */
} TraitInfo;

typedef struct EvolvesInfo {
    Def *target;
    EvolvesDecl *decl;
    Type *old_type, *new_type; /* record types before and after the evolution, for migrate */
    FunInfo *migrate;          /* converts a value of the old version to the new one, or NULL */
} EvolvesInfo;

typedef struct ClosureInfo { /* Expr.closure.info */
    VEC(Def *) captures;     /* the captured locals of enclosing functions, in order of first use */
    bool captures_this;
    bool escapes; /* the closure is stored, returned or passed to a non-built-in function */
    VEC(Def *) locals;
} ClosureInfo;

struct Module {
    Sym name; /* "enr.core" */
    Version version;
    SourceUnit *unit;    /* a module is one file */
    SourceUnit *derived; /* the declarations that `@crdt` adds to those of `unit`, or NULL */
    Def *def;
    VEC(Def *) defs;                  /* top level, source order */
    Map names;                        /* Sym -> Def, own declarations */
    Map imports;                      /* Sym -> struct Import (sema/check.h) */
    VEC(struct Import *) import_list; /* in source order, including `use a.*` */
    VEC(Module *) uses;               /* modules it imports from */
    bool has_pub;
    bool is_std;
    bool requested; /* named on the command line, as opposed to merely imported */
    uint32_t order; /* position in dependency order; ties are broken by name, so it is
                       deterministic */
};

/* A reference to a name. Used for renaming, find-references, highlighting and the unused-name
   lint. */
typedef struct Ref {
    Span span;
    Def *def;
} Ref;

struct Program {
    Session *session;
    TypeTable *types;
    VEC(Module *) modules; /* in order of Module.order */
    Map by_name;           /* Sym -> Module */
    /* every DEF_FUN with a body, by module and in source order; iterated by the flow passes and
       lowering */
    VEC(Def *) all_funs;
    /* The FunInfo of every function in `all_funs`, and of every constraint, law, constant and field
       default, in the order in which they were checked. The flow passes iterate over this list. */
    VEC(FunInfo *) bodies;
    VEC(Ref) refs; /* all name references; recorded only if `want_refs` is set */
    bool want_refs;
    bool has_untagged;         /* some enumeration has @json(untagged) */
    const char *const *search; /* -I directories, then the standard library; NULL-terminated */
    void *checker;             /* private to sema/, for sema_check_expr */
    /* the DEF_VARIANTs of the built-in Option and Result types */
    Def *builtin_some, *builtin_none, *builtin_ok, *builtin_err;
};

/* Loads any imported modules that are not among `units`, resolves names, checks types, and runs the
   flow passes. Errors are reported as diagnostics; tools can use the program even if it has
   errors. */
Program *sema_check(Session *s, SourceUnit *const *units, uint32_t n, const char *const *search,
                    bool want_refs);
/* Checks the standalone expression of `dolc eval -e`. The public names of all modules are in scope,
   and need to be qualified only if they are ambiguous. Returns the expression wrapped in a pure
   function without parameters, or NULL on error. */
FunInfo *sema_check_expr(Program *p, Expr *e);

/* Returns the type that `t` extends, with its type arguments, or NULL. */
Type *sema_extended(TypeTable *tt, Type *t);
/* Returns the type of one of `owner`'s own or inherited members. `declared` is the member's
   declared type, into which the type arguments of `owner` are substituted. */
Type *sema_member_type(TypeTable *tt, Type *owner, Type *declared);
/* Returns the enumeration of a TY_ENUM, TY_OPTION or TY_RESULT, or NULL for other types. */
EnumInfo *sema_enum(const Program *p, const Type *t);
/* Returns the type of payload `i` of a variant of the enumeration type `t`. */
Type *sema_payload_type(const Program *p, Type *t, const VariantInfo *v, uint32_t i);
/* Returns the TypeInfo of a gene (including an enum gene) or a system, or NULL for other types. */
TypeInfo *sema_info(const Type *t);
/* Returns the method `name` of the type `t`. This is either the type's own method or a default
   method of a trait that the type implements. */
Def *sema_method(const Type *t, Sym name);
/* Returns the method `name` of the nearest gene that *t extends, and sets *t to that gene; or
   returns NULL. A projection inherits no methods, because they may need the missing fields. */
Def *sema_inherited_method(TypeTable *tt, Type **t, Sym name);
/* Whether `t` implements the trait. */
bool sema_implements(const Type *t, const Def *trait);

/* Whether `d` is the prelude's type `Json`. */
bool sema_is_json(const Def *d);
/* Whether `t` is the standard library's `Decimal`. */
bool sema_is_decimal(const Type *t);
/* Whether `t` is this gene of the standard library. */
bool sema_is_standard(const Type *t, const char *module, const char *name);
/* Returns the text of the attribute `#[message]` among `attrs`, which may be NULL, or NULL. */
const char *sema_message(Arena *a, const Attrs *attrs);
/* Return the name that a field or a variant has in JSON. */
const char *sema_json_key(const FieldInfo *f);
const char *sema_json_variant(const VariantInfo *v);

/* Returns the field called `name`, or NULL if there is none or it has no type. */
const FieldInfo *find_field_info(const TypeInfo *t, Sym name);
/* Returns the variant called `name`, or NULL. `e` may be NULL. */
VariantInfo *find_variant(const EnumInfo *e, Sym name);
/* Returns the word that represents a binary operator in generated names, such as "add" for `+`.
   Returns NULL if genes cannot overload the operator. */
const char *operator_word(BinaryOp op);
/* Returns the name that an item of an `evolves` refers to or declares. */
Name evolve_item_name(const EvolveItem *it);

const char *version_text(Arena *a, Version v); /* "1.2.0" */
/* Compares major, minor and patch. The caller must check that both versions are present. */
bool version_same(Version a, Version b);
bool version_is_newer(Version a, Version b);

/* The flow passes, which run on typed bodies. They report non-exhaustive matches, missing results,
   uninitialised variables, unreachable code, impure constraints and constants, misuse of places and
   `mut`, lost updates, invalid captures, unused and shadowed names, and statements and comparisons
   that have no effect. They also set LocalInfo.is_alias and is_fresh, and infer effects and
   FUN_MUT_SELF. */
typedef struct FlowPass FlowPass;
FlowPass *flow_begin(Program *p);
/* Runs the intraprocedural checks on all bodies of `m`. Call it right after type checking `m`,
   while the bodies are still in the CPU cache. Modules must be passed in the order of
   Program.modules. */
void flow_module(FlowPass *pass, Module *m);
void flow_finish(FlowPass *pass); /* runs the checks that depend on effects; frees the pass */
void flow_check_expr(Program *p, FunInfo *fun); /* runs the flow passes on an expression that is
                                                   checked after flow_finish */
/* Describes a function's effects in words, for example "pure" or "reads state, may trap". */
const char *effects_text(Arena *a, const FunInfo *fun);

#endif
