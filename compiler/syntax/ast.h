/* The syntax tree. The parser builds it, sema annotates it (fields marked "sema:"), and all later
   stages and tools read it. Nodes live in the session's arena. A tree with syntax errors is still
   well formed: broken parts are *_ERROR nodes, for which later stages report no diagnostics. */
#ifndef DOLC_SYNTAX_AST_H
#define DOLC_SYNTAX_AST_H

#include "source/session.h"

typedef struct Type Type; /* sema/types.h */
typedef struct Def Def;   /* sema/sema.h: any entity that a name can refer to */
typedef struct Expr Expr;
typedef struct TypeExpr TypeExpr;
typedef struct Pat Pat;
typedef struct Decl Decl;
typedef struct FunDecl FunDecl;
typedef struct SourceUnit SourceUnit;

#define SLICE(T)      \
    struct {          \
        T *data;      \
        uint32_t len; \
    }

typedef struct Name {
    Sym sym; /* NULL only in error nodes */
    Span span;
} Name;

/* One segment of a path such as `a.b::C::<T>`. */
typedef struct PathSeg {
    Name name;
    SLICE(TypeExpr *) args; /* type arguments: `<…>` in a type, `::<…>` in an expression */
} PathSeg;
typedef struct Path {
    SLICE(PathSeg) segs;
    Span span;
    bool dotted; /* at least one '.' between segments */
} Path;

/* The raw text of a documentation comment: an `exegesis` or `docs` block, or a run of `///`
   lines. */
typedef struct Doc {
    const char *text; /* with common indentation removed; NULL if absent */
    uint32_t len;
    Span span;
} Doc;

typedef struct Version {
    uint32_t major, minor, patch;
    Span span; /* lo is 0 if there is no version */
} Version;

/* An argument of an attribute, as in `@crdt(lww, k = e)` or `#[allow(x, "why")]`. */
typedef struct AttrArg {
    Name name;   /* sym is NULL if there is only a value */
    Expr *value; /* NULL if there is only a name */
} AttrArg;
typedef struct Attr {
    Name name;
    SLICE(AttrArg) args;
    Span span;
} Attr;
typedef SLICE(Attr) Attrs;

/* ---- types as written ------------------------------------------------------------------- */

typedef enum TypeExprKind {
    TE_ERROR,
    TE_PATH,  /* UInt64, Option<T>, SeptalGate.state, enr.core.Credits, Self */
    TE_TUPLE, /* (A, B), or () for Void. The spelling Tuple<A, B> is a TE_PATH instead. */
    TE_FUN,   /* fun(A, B) -> R; a NULL result means Void */
    TE_LIST,  /* [T], or [T; N], in which case `count` is N */
    TE_REF,   /* &T, &mut T: treated as T */
    TE_ENUM,  /* enum { A, B(T), C { x: T } } */
    TE_NEVER  /* ! */
} TypeExprKind;

typedef struct FieldDecl FieldDecl;

typedef struct VariantDecl {
    Name name;
    SLICE(TypeExpr *) tuple;   /* B(T, U) */
    SLICE(FieldDecl *) fields; /* C { x: T } */
    Expr *number;              /* A = 3; or NULL */
    Doc doc;                   /* from `///` comments; `//` comments are not documentation */
    Attrs attrs;
    Span span;
} VariantDecl;
typedef struct EnumBody {
    SLICE(VariantDecl *) variants;
    Span span;
} EnumBody;

struct TypeExpr {
    TypeExprKind kind : 8;
    uint32_t depth : 16; /* subtree height; see Expr.depth */
    Span span;
    Type *type; /* sema: the resolved type */
    union {
        Path path;
        struct {
            SLICE(TypeExpr *) items;
        } tuple;
        struct {
            SLICE(TypeExpr *) params;
            TypeExpr *result;
        } fun;
        struct {
            TypeExpr *elem;
            Expr *count;
        } list;
        TypeExpr *ref;
        EnumBody *enumeration;
    };
};

/* ---- patterns --------------------------------------------------------------------------- */

typedef enum PatKind {
    PAT_ERROR,
    PAT_WILD,    /* _ */
    PAT_NAME,    /* `x`, `mut x` or `Variant`; sema decides whether it binds or names a variant */
    PAT_LITERAL, /* 1, -1, 1.5, "a", 'c', true, false; value is a literal Expr */
    PAT_RANGE,   /* 1..5, 1..=5 */
    PAT_PATH,    /* A::B, A.b::C without payload */
    PAT_CALL,    /* Some(p), A::B(p, q) */
    PAT_STRUCT,  /* G { x, y: p, .. } and A::C { x } */
    PAT_TUPLE,
    PAT_OR
} PatKind;

typedef struct PatField {
    Name name;
    Pat *pat;   /* NULL in the shorthand `G { x }`, which binds a variable named like the field */
    Def *local; /* sema: the variable that the shorthand form binds */
} PatField;

struct Pat {
    PatKind kind : 8;
    bool is_mut : 1;     /* PAT_NAME */
    bool rest : 1;       /* PAT_STRUCT with `..` */
    uint32_t depth : 16; /* subtree height; see Expr.depth */
    Span span;
    Type *type; /* sema: type of the matched value */
    /* sema: for PAT_NAME, the DEF_LOCAL that it binds or the DEF_VARIANT that it names; for
       PAT_PATH, PAT_CALL and PAT_STRUCT, the DEF_VARIANT or DEF_GENE */
    Def *def;
    union {
        Name name;
        Expr *literal;
        struct {
            Expr *lo, *hi;
            bool inclusive;
        } range;
        struct {
            Path path;
            SLICE(Pat *) args;      /* PAT_CALL, PAT_TUPLE (path empty) */
            SLICE(PatField) fields; /* PAT_STRUCT */
        } ctor;
        struct {
            SLICE(Pat *) alts;
        } alt;
    };
};

/* ---- expressions and statements --------------------------------------------------------- */

typedef enum ExprKind {
#define EXPR(kind, member) EX_##kind,
#include "syntax/ast.def"
#undef EXPR
    EX_COUNT
} ExprKind;

typedef enum BinaryOp {
    OP_ADD,
    OP_SUB,
    OP_MUL,
    OP_DIV,
    OP_REM,
    OP_POW,
    OP_EQ,
    OP_NE,
    OP_LT,
    OP_LE,
    OP_GT,
    OP_GE,
    OP_AND,
    OP_OR,
    OP_IMPLIES,
    OP_IN,
    OP_COALESCE /* ?? */,
    OP_COMPOSE /* >> */,
    OP_APPLY /* f @ x */,
    OP_PIPE /* x |> f */,
    OP_BIND /* := */,
    OP_BIT_AND,
    OP_BIT_OR,
    OP_SHL,
    OP_SHR /* sema: `>>` between integers */
} BinaryOp;
typedef enum UnaryOp { OP_NEG, OP_NOT, OP_QUOTE, OP_EVAL, OP_REFLECT, OP_DEREF } UnaryOp;

typedef struct FieldInit {
    Name name;
    Expr *value;    /* NULL for the shorthand `T { a }`; sema fills in an EX_NAME */
    uint32_t index; /* sema: index of the field */
} FieldInit;
typedef struct MapItem {
    Expr *key, *value;
} MapItem;
typedef struct Param {
    Name name;
    TypeExpr *type; /* NULL if it is inferred (closures) */
    Expr *value;    /* default value, or NULL */
    Pat *pat;       /* destructuring pattern of a closure parameter, `|(a, b)|`, or NULL */
    bool is_mut;
    Def *def; /* sema: DEF_LOCAL */
} Param;
typedef struct Arm {
    Pat *pat;
    Expr *guard; /* NULL if the arm has no guard */
    Expr *body;
    Span span;
} Arm;
typedef struct Binder { /* forall x in e, forall (k, v) in e, forall x: T */
    Name name;
    Pat *pat;       /* destructuring pattern used instead of the name, or NULL */
    TypeExpr *type; /* NULL if there is no type annotation */
    Expr *seq;      /* the collection after `in`, or NULL */
    Def *def;       /* sema: DEF_LOCAL */
} Binder;

typedef enum CallKind {
    CALL_UNRESOLVED,
    CALL_FUN,     /* calls target->def, a free, `provides` or extern function (no receiver) */
    CALL_METHOD,  /* calls the method target->def, with the receiver as `this` */
    CALL_VARIANT, /* constructs the variant target->def, which may also be Some, Ok or Err */
    CALL_NEWTYPE, /* NodeId("a"): target->def is the DEF_GENE */
    CALL_VALUE,   /* call of a function value */
    CALL_BUILTIN, /* free built-in or built-in method: target->builtin */
    CALL_DERIVED, /* a compiler-derived T::default() or T::zero(); target->builtin says which */
    /* a trait method called on a type parameter; resolved when the generic code is instantiated */
    CALL_TRAIT
} CallKind;
typedef struct CallTarget { /* sema: the callee of a call or an overloaded operator */
    CallKind kind;
    uint16_t builtin; /* a Builtin (sema/sema.h) */
    Def *def;
    /* The type arguments of `def`, starting with those of its owning type. In generic code they may
       contain TY_PARAM. */
    SLICE(Type *) targs;
    /* For `matches`: the text of the pattern, and its automaton (NULL after an error). */
    Sym pattern;
    const struct Regex *regex;
} CallTarget;

/* The value of a numeric literal as both a double and a float. Each is rounded directly from the
   source text, because rounding to a double and then to a float may not give the nearest float. A
   literal that is too large for the type becomes infinity. */
typedef struct Real {
    double f64;
    float f32;
} Real;

typedef SLICE(Expr *) Invariants; /* the `invariant` clauses of a loop */

struct Expr {
    ExprKind kind : 8;
    bool parens : 1;     /* written in parentheses */
    bool is_place : 1;   /* sema: refers to mutable storage (see "places" in language.md) */
    bool has_semi : 1;   /* followed by ';': as a block's last statement, its value is discarded */
    bool incomplete : 1; /* created by error recovery */
    bool changes_known : 1, changes : 1; /* sema: the cached result of flow_changes */
    uint32_t depth : 16; /* height of the subtree, this node included; at most limits.nesting */
    Span span;
    Type *type; /* sema: the inferred type */
    union {
        struct {
            uint64_t value;
            bool too_big;
            Real real;
        } integer;
        Real real;
        bool boolean; /* the value of a Boolean literal; for EX_THIS, true if spelled `self` */
        struct {
            const char *text;
            uint32_t len;
        } string; /* unescaped UTF-8 */
        uint32_t character;
        /* EX_NAME. For a simple name such as `a`, `path` is NULL. For `a::B` or `a::<T>`, `path` is
           the whole path and `name` is its first segment. If `def` is a generic function, sema
           stores its type arguments in `targs`; otherwise `targs` may be NULL. */
        struct {
            Name name;
            const Path *path;
            Def *def;
            Type **targs;
        } name;
        /* EX_FIELD: `base.name`. sema sets `index` if it is a field access, or `def` if it names a
           member of a module. */
        struct {
            Expr *base;
            Name name;
            uint32_t index;
            Def *def;
        } field;
        struct {
            Expr *base;
            uint32_t index;
            Span at;
        } tuple_index;
        struct {
            Expr *base, *index;
        } index;
        /* EX_CALL. sema: `receiver` is the `a` of a method call `a.f()`, or NULL. */
        struct {
            Expr *callee;
            SLICE(Expr *) args;
            Expr *receiver;
            CallTarget *target;
        } call;
        struct {
            Name name;
            SLICE(Expr *) args;
            CallTarget *target;
        } macro; /* name!(…) */
        struct {
            UnaryOp op;
            Expr *operand;
            CallTarget *target;
        } unary;
        struct {
            BinaryOp op;
            Span at;
            Expr *left, *right;
            CallTarget *target;
        } binary;
        struct {
            Expr *operand;
            TypeExpr *to;
        } cast;
        struct {
            Expr *operand;
        } try_; /* e? */
        /* EX_RECORD: `T { … }`. `checked` marks `try T { … }`, which evaluates to a Result. `base`
           is the spread operand in `T { ...base, … }`, or NULL. */
        struct {
            Path path;
            SLICE(FieldInit) fields;
            bool unfinished;
            Span dots;
            bool checked;
            Expr *base;
            Def *def;
        } record;
        struct {
            SLICE(Expr *) items;
        } list; /* EX_LIST and EX_TUPLE; the empty tuple is the unit value */
        struct {
            SLICE(MapItem) items;
        } map; /* EX_MAP; `{}` is an EX_BLOCK with empty_braces */
        /* EX_CLOSURE. sema: `info` points to the ClosureInfo. */
        struct {
            SLICE(Param) params;
            TypeExpr *result;
            Expr *body;
            void *info;
        } closure;
        /* EX_IF. `else_` is a block, an EX_IF or NULL. `pat` is the pattern of `if let p = cond`,
           or NULL. */
        struct {
            Expr *cond, *then, *else_;
            Pat *pat;
        } if_;
        struct {
            Expr *subject;
            SLICE(Arm) arms;
        } match;
        struct {
            SLICE(Expr *) stmts;
            bool empty_braces;
            bool sex;
        } block;
        struct {
            bool exists;
            SLICE(Binder) binders;
            Expr *body;
        } quant;
        struct {
            Expr *lo, *hi;
            bool inclusive;
        } range;
        struct {
            Expr *operand;
        } old;
        struct {
            Expr *operand, *within;
        } eventually;
        struct {
            Pat *pat;
            Name name;
            bool is_mut, is_const, keyword;
            TypeExpr *type;
            Expr *init;
            Def *def;
            /* EX_LET: a declaration with let, val, var, mut or const. `pat` is set for `(a, b) =
               …`. A plain `x = e` is an EX_ASSIGN. */
        } let;
        /* EX_ASSIGN: `x = e` or `a.b += e`. If the assignment implicitly declares a local, sema
           stores that local in `declares`. If a compound assignment calls an overloaded operator,
           sema stores the operator in `target`. */
        struct {
            Expr *place;
            BinaryOp op;
            bool compound;
            Expr *value;
            Def *declares;
            CallTarget *target;
        } assign;
        struct {
            Pat *pat;
            bool is_mut;
            Expr *seq;
            Expr *body;
            Name label;
            Invariants invariants;
        } for_;
        struct {
            Expr *cond;
            Expr *body;
            Invariants invariants;
        } while_; /* cond is NULL for EX_LOOP */
        struct {
            Expr *value;
        } ret;
        struct {
            SLICE(Expr *) items;
        } idiom; /* [| f a b |] */
        struct {
            Decl *decl;
        } decl; /* a declaration inside a block */
    };
};

/* Returns the floating-point value of an EX_INT or EX_FLOAT. */
static inline const Real *literal_real(const Expr *e)
{
    return e->kind == EX_INT ? &e->integer.real : &e->real;
}

/* Whether `e` is an unqualified name, such as `a` or `a::<T>`. Note that the name's symbol is NULL
   if the node was created by error recovery. */
static inline bool expr_is_bare(const Expr *e)
{
    return e->kind == EX_NAME && (!e->name.path || e->name.path->segs.len == 1);
}

/* `loop` must be an EX_FOR, EX_WHILE or EX_LOOP. */
static inline Invariants loop_invariants(const Expr *loop)
{
    return loop->kind == EX_FOR ? loop->for_.invariants : loop->while_.invariants;
}
/* Returns the path of an EX_NAME. For an unqualified name, the single segment is stored in *one,
   which must outlive the result. */
static inline Path expr_path(const Expr *e, PathSeg *one)
{
    if (e->name.path)
        return *e->name.path;
    *one = (PathSeg){.name = e->name.name};
    return (Path){.segs = {one, 1}, .span = e->name.name.span};
}
/* Overwrites *e with a copy of *from. Copies only the active union member, because nodes may be
   allocated smaller than sizeof(Expr). */
void expr_become(Expr *e, const Expr *from);

/* ---- declarations ----------------------------------------------------------------------- */

typedef struct TypeParam {
    Name name;
    SLICE(TypeExpr *) bounds; /* T: Trait + Trait */
    TypeExpr *value;          /* the default in `T = Int64`, or NULL */
    Def *def;
} TypeParam;
typedef SLICE(TypeParam) TypeParams;

typedef enum FunFlag {
    FUN_EXTERN = 1, /* extern fun */
    FUN_EFFECT = 2, /* extern effect fun */
    FUN_ATOMIC = 4,
    FUN_PROVIDES = 8,   /* static: no `this` */
    FUN_IS = 16,        /* trait signature or its implementation */
    FUN_SEX = 32,       /* sex fun: declared side effects */
    FUN_OPERATOR = 64,  /* fun operator -(other: T) -> U; name is "operator -" */
    FUN_MUT_SELF = 128, /* sema: mutates `this` */
    FUN_BROKEN = 256,   /* the signature has a syntax error: calls are not checked */
    FUN_TEST = 512      /* test "…" { … } */
} FunFlag;

struct FunDecl {
    Name name;
    uint32_t flags;
    bool is_pub, is_private;
    BinaryOp op; /* FUN_OPERATOR */
    TypeParams tparams;
    SLICE(Param) params;
    TypeExpr *result; /* NULL means Void */
    SLICE(Expr *) requires, ensures;
    Expr *body; /* an EX_BLOCK, or NULL for a signature */
    Doc doc;
    Attrs attrs;
    Span span; /* the whole function */
    Span head; /* the signature, up to the result type */
    Def *def;  /* sema: the function's definition */
};

struct FieldDecl {
    Name name;
    TypeExpr *type; /* NULL if `has x` is written without a type */
    Expr *value;    /* default value */
    Expr *where;
    Name subject; /* the `container` in `container has id: T` */
    bool is_state, is_pub, is_private;
    Doc doc;
    Attrs attrs;
    Span span;
    struct FunInfo *fun; /* sema: the default value wrapped in a function, or NULL */
};

typedef struct Law {
    Name name;
    SLICE(Param) params;
    Expr *body; /* NULL if the constraint has only a name */
    Doc doc;
    Span span;
    Def *def;
    const char *cost; /* cost of checking the law, for display; NULL before hir_note_law_costs */
} Law;

/* A sentence in a declaration, such as `container has identity`, `all events is logged`, `requires
   x.y >= 0.0.1` or `emits e`. Its kind is determined by its verb. */
typedef enum SentenceKind {
    SENT_HAS,
    SENT_IS,
    SENT_EMITS,
    SENT_NEVER,
    SENT_REQUIRES,
    SENT_MATCHES,
    SENT_USES,
    SENT_DERIVES,
    SENT_OTHER
} SentenceKind;
typedef struct Sentence {
    SentenceKind kind;
    Name quantifier;     /* each, all, no */
    SLICE(Name) subject; /* words before the predicate; dotted names are one word */
    SLICE(Name) object;  /* words after the predicate */
    Name relation;       /* the comparison operator before `version`: >=, > or = */
    Version version;
    Span span;
} Sentence;

typedef struct ConstraintDecl {
    Name name;
    TypeParams tparams; /* top level only */
    /* top-level constraints only: their laws, sentences and `each G { … }` blocks */
    SLICE(struct Member *) members;
    Name each;  /* the G of `each G { … }`; sym is NULL for other constraints */
    Expr *body; /* the condition of a gene's constraint; may be a `match` or a block */
    Doc doc;
    Attrs attrs;
    bool is_pub;
    Span span;
    Def *def;
} ConstraintDecl;

typedef struct ImplDecl {
    TypeParams tparams;
    TypeExpr *trait; /* NULL for a plain `impl X { }` */
    /* the X of `impl … for X`; NULL if the impl is nested in its target gene or system */
    TypeExpr *target;
    SLICE(struct Member *) members;
    Span span;
    Span head;
} ImplDecl;

typedef enum MemberKind {
    MEM_ERROR,
    MEM_FIELD, /* has, state, x: T */
    MEM_ENUM,  /* a member `type: enum { … }`, or the variant list of `enum X { … }` */
    MEM_ALIAS, /* type: UInt64, or type: UInt64 where value > 0 */
    MEM_CONSTRAINT,
    MEM_LAW,
    MEM_FUN, /* fun, provides, is */
    MEM_IMPL,
    MEM_SENTENCE,
    MEM_DOC,
    MEM_CONST
} MemberKind;
typedef struct Member {
    MemberKind kind;
    Span span;
    union {
        FieldDecl *field;
        EnumBody *enumeration;
        struct { /* MEM_ALIAS */
            TypeExpr *alias;
            Expr *where; /* the condition on `value`, or NULL */
        };
        ConstraintDecl *constraint;
        Law *law;
        FunDecl *fun;
        ImplDecl *impl;
        Sentence *sentence;
        struct ConstDecl *constant;
        Doc doc;
    };
} Member;

typedef struct TypeDecl { /* gene, trait, system */
    Name name;            /* a dotted name such as `user.Account` is stored as a single symbol */
    TypeParams tparams;
    Version version;
    TypeExpr *extends;
    SLICE(Member *) members;
    /* sema: the `evolves A > B` that generated this declaration of B, or NULL */
    const struct EvolvesDecl *evolved;
} TypeDecl;

typedef struct ConstDecl {
    Name name;
    TypeExpr *type; /* NULL if there is no type annotation */
    Expr *value;
    bool is_var; /* `sex var`: a mutable module-level variable */
    Doc doc;
    Attrs attrs;
    bool is_pub, is_private;
    Span span;
    Def *def;
} ConstDecl;

typedef enum EvolveKind { EVO_ADDS, EVO_REMOVES, EVO_DEPRECATES } EvolveKind;
typedef struct EvolveItem {
    EvolveKind kind;
    Name name;      /* the removed name for EVO_REMOVES, else the name of the member */
    Member *member; /* EVO_ADDS, EVO_DEPRECATES; or NULL */
    Decl *decl;     /* the type that an EVO_ADDS declares, or NULL */
    Span span;
} EvolveItem;
typedef struct EvolvesDecl {
    Path target;
    /* The path `A` in `evolves A > B @ 2.0.0`. The path is empty if the gene evolves from an older
       version of itself. */
    Path source;
    /* the new and the old version; sema fills in `from` if `source` is given */
    Version to, from;
    SLICE(EvolveItem) items;
    const char *because; /* the stated reason, or NULL */
    uint32_t because_len;
    Expr *migrate; /* EX_BLOCK or NULL */
    Path migrates; /* the `A` in `migrate from A`; empty if there is no `from` */
    Def *def;
} EvolvesDecl;

typedef struct UseItem {
    Name name, alias; /* alias.sym is NULL if there is no alias */
} UseItem;
typedef struct UseDecl {
    Path module;
    SLICE(UseItem) items; /* `.{ A, B as C }` */
    Name alias;           /* use a.b as c */
    bool all;             /* .* */
    bool is_pub;
    bool foreign; /* an external import: @org/x, @git:…, @https:… */
    bool is_mod;  /* `mod x`: declares the submodule x */
    Span span;
} UseDecl;

typedef enum DeclKind {
    DECL_ERROR,
    DECL_GENE,
    DECL_TRAIT,
    DECL_SYSTEM,
    DECL_CONSTRAINT,
    DECL_FUN,   /* fun, extern fun, sex fun */
    DECL_CONST, /* const, sex var */
    DECL_IMPL,
    DECL_EVOLVES,
    DECL_SUBMOD, /* mod x { … } */
    DECL_OTHER   /* a Spirit manifest or a block of a .dol.test file, which is not parsed further */
} DeclKind;

struct Decl {
    DeclKind kind;
    bool is_pub, is_private;
    bool is_added; /* declared in an evolution: `adds gene G { … }` */
    Span span;
    Name name;
    Doc doc;
    Attrs attrs;
    Def *def; /* sema: the declaration's definition */
    union {
        TypeDecl *type;
        ConstraintDecl *constraint;
        FunDecl *fun;
        ConstDecl *constant;
        ImplDecl *impl;
        EvolvesDecl *evolves;
        struct {
            SLICE(Decl *) decls;
        } submod;
    };
};

struct SourceUnit { /* the syntax tree of one source file */
    SourceFile *file;
    Path module; /* the declared module name; empty if the file name is used instead */
    Version version;
    Doc doc;
    Attrs attrs;
    VEC(UseDecl *) uses;
    VEC(Decl *) decls;
    uint32_t syntax_errors;
};

/* Parses a whole file. Always returns a tree; syntax errors are reported to s->diags. */
SourceUnit *parse_file(Session *s, SourceFile *f);
/* Parses the text of `f` as a single expression (dolc eval -e). Returns NULL after an error. */
Expr *parse_expression(Session *s, SourceFile *f);
/* Returns the location of the source text that yields the bytes [lo, hi) of the value of the string
   literal `e`. For a literal in triple quotes, returns the whole literal. */
Span string_literal_part(const Session *s, const Expr *e, uint32_t lo, uint32_t hi);
/* Prints the tree as indented text, for tests and `dolc dump --stage ast`. */
void ast_dump(Out *o, const SourceUnit *u);
const char *expr_kind_name(ExprKind k);
const char *binary_op_text(BinaryOp op); /* the operator in its canonical spelling */

#endif
