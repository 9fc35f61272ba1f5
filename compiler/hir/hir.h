/* HIR: the typed, monomorphic, desugared program that the evaluator and every back end consume. It
   is independent of the target and its pointer width. Iterator chains, non-escaping closures, `?`,
   nested patterns, operators on genes, defaults and derived functions have been lowered away;
   systems are records whose methods take the state as a REF parameter.

   Evaluation. Operands are evaluated left to right, each once; SET evaluates its value first. After
   the pass `sequence`, an expression has at most one operand that may trap or have an effect, so a
   back end whose language leaves evaluation order unspecified (C) can emit expressions directly.

   Values and places. A place (lvalue) is a LOCAL, or a FIELD, PAYLOAD, ELEM or SLOT of a place.
   Reading a place whose type contains a list, map or set yields a value that may share storage with
   the place. Lowering inserts COPY wherever the sharing would be observable, so a back end may pass
   and store such values by handle and mutate lists, maps and sets in place.

   Traps. Checked arithmetic, ELEM, TRAP, CHECK and primitives marked T trap with the node's span as
   the source location. The trap kinds are listed in trap.def. */
#ifndef DOLC_HIR_HIR_H
#define DOLC_HIR_HIR_H

#include "source/session.h"

#ifndef SLICE
#define SLICE(T)      \
    struct {          \
        T *data;      \
        uint32_t len; \
    }
#endif

typedef enum HTypeKind {
#define HTY(kind, text) HT_##kind,
#include "hir/hir.def"
    HT_COUNT
} HTypeKind;

typedef struct HType HType;
typedef struct HFunc HFunc;
typedef struct HExpr HExpr;
typedef struct HStmt HStmt;
typedef struct HConst HConst;
typedef struct HHost HHost;
typedef struct HSystem HSystem;
typedef struct HProgram HProgram;

typedef struct HField {
    const char *name; /* tuples: "0", "1" */
    HType *type;
    const char *doc; /* documentation, or NULL */
    bool personal;   /* @personal */
    HConst *absent;  /* default used when the input data omits the field, or NULL */
    /* the field's key in JSON, or NULL if that is `name`; use json_field_name */
    const char *json_name;
    /* @json(rest): a map with text keys, whose entries are the undeclared keys of the object.
       Of several, a key belongs to the first whose key type accepts it, or else to the last. */
    bool json_rest;
    /* @json(optional): an Option whose None is an absent key, and whose Some is its payload */
    bool json_optional;
    /* Whether constraints keep the integer, or that of the Option, above -2^53 and below 2^53. */
    bool has_safe_minimum, has_safe_maximum;
} HField;

typedef struct HCase {
    const char *name;
    /* The number assigned to this case in the source, or its index if none was assigned. The
       run-time tag is always the index. */
    int64_t number;
    SLICE(HField) fields;
    bool is_tuple;
    const char *doc;
    /* the case's name in JSON, or NULL if that is `name`; use json_case_name */
    const char *json_name;
} HCase;

/* The options of `@json` on a type. They affect only reading and writing; see hir/json_type.h. On a
   VARIANT, `open` and `omit_none` apply to the named fields of its payloads. */
typedef struct HJsonForm {
    bool open;      /* undeclared keys are skipped instead of rejected */
    bool omit_none; /* a field that is None is not written, unless it has a default */
    bool untagged;  /* VARIANT: only the payload is written */
    bool strict;    /* the numbers anywhere inside the value cannot be read from strings */
    bool numeric;   /* VARIANT: a case is written as its number */
    bool decimal;   /* `Decimal`: a record of one Int64, the millionths */
    /* A named type over a list of one item, which stands for that item. It is the payload of a
       variant in place of a type that contains itself (type_is_boxed). */
    bool box;
    bool raw; /* the prelude's `Json`: a named type over a string that holds JSON text */
    const char
        *tag; /* VARIANT: the key, inside the payload's object, of the case's name; or NULL */
} HJsonForm;

/* One conjunct of a constraint, as written in the source. Violation reports name the conjunct that
   failed. */
typedef struct HConjunct {
    const char *text; /* source text with whitespace collapsed */
    /* the field that a violation is attributed to ("recycled_credits.amount"), or "" for the whole
       value */
    const char *path;
    const char *message;  /* for end users; NULL if there is only `text` */
    bool has_own_message; /* it comes from `#[message]` */
    const char *limit;    /* a JSON object such as {"minimum":18}, or NULL */
    HFunc *holds;         /* (value) -> Bool */
    /* functions (value) -> T that compute the operands shown in a violation report */
    SLICE(HFunc *) values;
    SLICE(const char *) labels; /* the source text of each operand in `values` */
    Span span;
} HConjunct;
typedef struct HConstraint {
    const char *name;
    const char *doc; /* first sentence of the constraint's documentation (exegesis), or NULL */
    /* A function (value) -> Bool that tests all conjuncts in one call. The functions of the
       individual conjuncts are needed only to report a violation. */
    HFunc *holds;
    SLICE(HConjunct) conjuncts;
    Span span;
} HConstraint;

typedef enum HRecordOrigin { HR_GENE, HR_TUPLE, HR_NAMED, HR_SYSTEM } HRecordOrigin;
typedef enum HVariantOrigin { HV_ENUM, HV_OPTION, HV_RESULT } HVariantOrigin;

struct HType {
    HTypeKind kind;
    /* index in HProgram.types; a type comes after the types that it contains by value */
    uint32_t id;
    /* For RECORD and VARIANT types, a name that is unique in the program, such as
       "enr.core.Credits", "Option<enr.core.Credits>" or "(u64, string)". */
    const char *name;
    const char *module; /* module that declares it; "" for tuples, Option, Result */
    const char *doc;
    Span span;
    HType *elem;          /* LIST, SET: element; MAP: value */
    HType *key;           /* MAP */
    SLICE(HField) fields; /* RECORD */
    /* the cases of a VARIANT; the order is None, Some for Option and Ok, Err for Result */
    SLICE(HCase) cases;
    HRecordOrigin origin;
    HVariantOrigin variant_origin;
    SLICE(HType *) params; /* FUN */
    HType *result;         /* FUN */
    uint32_t mut_mask;     /* FUN: bit i is set if parameter i is passed by reference (`mut`) */
    /* RECORD, VARIANT: the constraints that the gene declares or inherits */
    SLICE(HConstraint) constraints;
    bool validated; /* the type or a nested type (except inside FUN) has constraints */
    bool has_laws;  /* the type or a nested type (except inside FUN) is a system with laws */
    bool has_heap;  /* contains a LIST, MAP, SET or FUN at any depth */
    bool has_float;
    bool has_fun;      /* contains a FUN at any depth, so it cannot be deserialized */
    bool has_raw;      /* contains a `Json` at any depth */
    bool has_personal; /* contains a `@personal` field at any depth */
    bool is_pub;
    bool is_symmetric; /* an enumeration with `#[symmetric]`: its cases are interchangeable */
    HJsonForm json;
    /* for an untagged enumeration, the result of json_first_kinds; see json_cache_kinds */
    bool has_json_kinds;
    unsigned json_kinds;
};

typedef enum HLocalKind {
    HL_PARAM, /* by value; never assigned */
    HL_REF,   /* `mut` parameter: an alias of the caller's place */
    HL_VAR,   /* declared by LET or RANGE; may be reassigned if `mutable_` is set */
    HL_ALIAS  /* another name for a place, declared by an ALIAS statement */
} HLocalKind;

typedef struct HLocal {
    const char *name; /* unique in the function after `sequence`; temporaries are "t1", … */
    HType *type;
    HLocalKind kind;
    bool mutable_; /* assigned or mutated in place after its LET */
    /* must be zero-initialised, because the garbage collector of a loop (see HReuse) may scan it
     * before its first assignment */
    bool cleared;
    bool made; /* compiler-generated, so passes may rename or inline it */
    uint32_t index;
    Span span;
} HLocal;

typedef enum HTrap {
#define TRAP(id, name, text) HTRAP_##id,
#include "hir/trap.def"
#undef TRAP
    HTRAP_COUNT
} HTrap;

typedef enum HPrim {
#define PRIM(id, name, nargs, flags) HP_##id,
#include "hir/prim.def"
#undef PRIM
    HP_COUNT
} HPrim;
/* The flags of HP_SWAP_FLAG. Each is 0 when an outermost call begins. */
typedef enum HFlag {
    HFLAG_GUARD,      /* reports overflow across a call of a function value (see pass_guard.c) */
    HFLAG_CONSTRAINT, /* set while a non-reentrant constraint is running (see lower_reentry.c) */
    HFLAG_PERSONAL,   /* set once the call has handled personal data (see emit/personal.h) */
    HFLAG_COUNT
} HFlag;
typedef struct HPrimInfo {
    const char *name;
    uint8_t nargs;
    bool traps, allocates, mutates;
} HPrimInfo;
const HPrimInfo *hir_prim(HPrim p);
typedef struct HTrapInfo {
    const char *name; /* the name used in JSON */
    const char *text;
} HTrapInfo;
const HTrapInfo *hir_trap(HTrap t);

typedef enum HExprKind {
#define HX(kind, text) HX_##kind,
#include "hir/hir.def"
    HX_COUNT
} HExprKind;

typedef enum HUnary { HU_NEG, HU_NOT } HUnary;
typedef enum HBinary {
    HB_ADD,
    HB_SUB,
    HB_MUL,
    HB_DIV,
    HB_REM,
    HB_POW, /* POW is for integers only; its exponent is a u64 */
    HB_EQ,
    HB_NE,
    HB_LT,
    HB_LE,
    HB_GT,
    /* EQ and NE accept operands of any type; the ordering comparisons accept any type but FUN */
    HB_GE
} HBinary;

struct HExpr {
    HExprKind kind;
    HType *type;
    Span span;
    union {
        /* CONST: integers in two's complement, sign-extended; F32 and F64 as the bits of a double
           (an F32 is widened exactly) */
        uint64_t bits;
        struct {
            const char *text;
            uint32_t len;
            const struct Regex *regex; /* set if, and only if, this is the pattern of MATCHES */
        } str;
        HLocal *local;
        HConst *global;
        struct {
            HExpr *base;
            uint32_t index;
        } field;
        struct {
            HExpr *base;
            uint32_t case_, index;
        } payload;
        struct {
            HExpr *base, *index;
            bool unchecked;
        } elem; /* index: u64 */
        struct {
            HExpr *base, *index;
            /* SLOT: a value in a map; `index` is its position (an i64 from MAP_FIND, or a u64) */
        } slot;
        struct {
            HUnary op;
            HExpr *operand;
        } unary;
        struct {
            HBinary op;
            HExpr *left, *right;
        } binary;
        struct {
            HExpr *operand;
        } convert; /* converts to `type` */
        struct {
            HExpr *left, *right;
        } logic; /* AND, OR */
        struct {
            HExpr *cond, *then, *else_;
        } select;
        struct {
            HFunc *fn;
            SLICE(HExpr *) args;
        } call;
        struct {
            HExpr *fn;
            SLICE(HExpr *) args;
        } apply;
        struct {
            HHost *host;
            SLICE(HExpr *) args;
        } host;
        struct {
            HPrim op;
            SLICE(HExpr *) args;
        } prim;
        struct {
            uint32_t case_;
            SLICE(HExpr *) args;
        } make; /* RECORD, VARIANT, LIST, MAP; `case_` is 0 except for VARIANT */
        struct {
            HExpr *operand;
            uint32_t case_;
        } is;
        struct {
            HFunc *fn;
            SLICE(HExpr *) captures;
        } closure;
        struct {
            HExpr *operand;
            bool shares;
        } copy; /* `shares` is set by the pass `share` if the back end may omit the copy */
    };
};

typedef enum HStmtKind {
#define HS(kind, text) HS_##kind,
#include "hir/hir.def"
    HS_COUNT
} HStmtKind;

/* CHECK checks all constraints of a value and of its parts. The optional operand `parts`, a
   list<list<u64>>, restricts it to selected constraints. Each row of that list selects constraints
   of one part.

   A row starts with the path from the value to the part: each number is a field index, an element
   index, or HIR_PAYLOAD for a payload. The row ends with the index of one of the part's
   constraints, or with HIR_ALL to select all constraints of the part and of everything nested in
   it. Rows are sorted in ascending order. A row is ignored if its part no longer exists. */
#define HIR_PAYLOAD(case_, index) ((uint64_t)(case_) << 32 | (index))
#define HIR_ALL UINT64_MAX

typedef struct HBlock {
    SLICE(HStmt *) stmts;
} HBlock;

typedef struct HSwitchCase {
    /* the values that select this case: variant case indexes, or HExpr.bits of constants */
    SLICE(uint64_t) values;
    HBlock body; /* does not fall through */
} HSwitchCase;

/* Annotates a loop that allocates short-lived values, so that the runtime can reclaim their memory
   while the loop runs. */
typedef struct HReuse {
    /* The roots for garbage collection: the variables that are declared outside the loop and
     * mutated inside it. Only they can point to values that the loop has allocated. */
    SLICE(HExpr *) live;
} HReuse;

struct HStmt {
    HStmtKind kind;
    Span span;
    /* LOOP, RANGE: set by the pass `reuse` if the loop produces garbage, otherwise NULL */
    HReuse *reuse;
    union {
        struct {
            HLocal *local;
            HExpr *init;
        } let; /* `init` is the initial value of a LET (or NULL), or the target of an ALIAS */
        struct {
            HExpr *place, *value;
        } set;
        HExpr *expr;
        struct {
            HExpr *cond;
            HBlock then, else_;
        } if_;
        struct {
            HExpr *subject;
            SLICE(HSwitchCase) cases;
            bool has_default; /* if false, the cases are exhaustive */
            HBlock default_;
        } switch_;
        struct {
            uint32_t label;
            HBlock body;
        } loop; /* LOOP, BLOCK */
        struct {
            uint32_t label;
            HLocal *local;
            HExpr *lo, *hi;
            bool inclusive;
            HBlock body;
        } range;
        struct {
            uint32_t label;
        } jump;       /* BREAK, CONTINUE */
        HExpr *value; /* RETURN; NULL for unit */
        struct {
            HTrap kind;
            HExpr *message;
        } trap; /* message: a string, or NULL */
        struct {
            HExpr *value, *parts;
        } check; /* `parts` selects the constraints to check (see HIR_PAYLOAD); NULL selects all */
    };
};

typedef enum HFuncKind {
    HF_FUN,    /* a free function, or a static function of a type (`provides`) */
    HF_METHOD, /* method of a gene; parameter 0 is `this` */
    /* method of a system; parameter 0 is the state (HL_PARAM if read-only, else HL_REF) */
    HF_SYSTEM,
    HF_CLOSURE, /* called only through a function value; its leading parameters are the captures */
    /* A function of an HConstraint or of one of its HConjuncts. If such a function returns Bool, an
       HTRAP_OVERFLOW or HTRAP_CAST trap in it or in its callees makes it return false instead. The
       exception is a trap inside a law, or inside a function after which laws are checked
       (hir_lawful). The pass `guard` makes this behaviour explicit for the back ends. */
    HF_CONSTRAINT,
    /* The predicate of a law: (params…, [old state,] state) -> Bool. This kind is also used for the
       helper functions that supply the parameter values for a gene's law. */
    HF_LAW,
    /* The kinds from HF_SUM to HF_ANY aggregate over a collection and can be computed incrementally
       (pass_parts.c). Their parameter is a list, set or map, or a tuple whose first element is such
       a collection. */
    HF_SUM, /* returns a u64: a sum over the items */
    /* Returns (i64, i64, i64): the sum, the minimum prefix sum and the maximum prefix sum. A CALL
       expression yields only the sum. */
    HF_SIGNED_SUM,
    HF_MIN, /* HF_MIN and HF_MAX return an Option of an integer */
    HF_MAX,
    HF_ALL, /* returns whether a predicate holds for all items */
    HF_ANY, /* returns whether a predicate holds for some item */
    HF_MIGRATE,
    HF_CONST /* initialiser of a constant, no parameters */
} HFuncKind;

/* What `#[fair]` assumes of a method, separately for each list of arguments (Lamport, "Specifying
   Systems", 2002, chapter 8). A call is enabled if it would change the state. */
typedef enum HFairness {
    HFAIR_NONE,
    HFAIR_WEAK,  /* a call that stays enabled is eventually made */
    HFAIR_STRONG /* a call that is enabled again and again is eventually made */
} HFairness;

struct HFunc {
    uint32_t id;
    const char *name; /* "enr.core.Credits.plus", "stdlib.max<u64>", "f.closure1"; unique */
    const char *module;
    const char *doc;
    HFuncKind kind;
    HSystem *system;      /* HF_SYSTEM */
    HType *owner;         /* the type that declares the method or static function, or NULL */
    VEC(HLocal *) locals; /* parameters first */
    uint32_t nparams;
    uint32_t ncaptures; /* HF_CLOSURE: number of leading parameters that are captures */
    HType *result;
    HBlock body;
    uint32_t effects; /* HEFF_* */
    /* for methods: bit i (i < 63) is set if the method never changes field i of `this` */
    uint64_t unchanged;
    bool is_pub, is_atomic;
    HFairness fairness;
    bool is_final; /* `#[final]`: the method tells whether the system may stop in a state */
    /* If true, the body is a single `return`, as in most constraints, and most passes can skip the
       function. This is only a cached hint: it may be false even for such a body. Use
       hir_is_one_return for the exact answer. */
    bool one_return;
    bool is_getter; /* an HF_CONSTRAINT that returns a field of its parameter; passes skip it */
    bool is_leaf;   /* calls no other function; set by the pass `effects` */
    uint32_t next_label;
    Span span;
};
enum {
    HEFF_READS = 1,
    HEFF_WRITES = 2,
    HEFF_HOST = 4,
    HEFF_EMITS = 8,
    HEFF_TRAPS = 16,
    HEFF_ALLOCS = 32
};

struct HConst {
    uint32_t id;
    const char *name, *module, *doc;
    HType *type;
    HFunc *init; /* the initialiser; the pass `const` evaluates it into `value` */
    /* The constant's value, built only from literals and constructors (CONST, STRING, RECORD,
       VARIANT, LIST, MAP, CLOSURE), or NULL. */
    HExpr *value;
    bool is_pub;
    /* if the constant is a field's default value, the record that has the field; otherwise NULL */
    HType *owner;
    uint32_t field; /* index of that field in `owner` */
    Span span;
};

struct HHost {
    uint32_t id;
    const char *name, *module, *doc;
    SLICE(HField) params;
    HType *result;
    bool is_effect; /* calls are queued and performed after the outermost call succeeds */
    Span span;
};

/* One `eventually(e)` in a law. An instance of it is a tuple with the values of the law's
   parameters, and of the other variables that `e` uses. */
typedef struct HEventuality {
    const char *text; /* of `e` */
    /* (params…, state) -> list of tuples: the instances that the law demands in this state */
    HFunc *demanded;
    HFunc *holds; /* (the parts of an instance…, state) -> Bool: evaluates `e` */
} HEventuality;

/* One operand of a law of the form `a and b`. `holds` has the parameters of the law. */
typedef struct HLawPart {
    const char *text;
    HFunc *holds;
} HLawPart;

typedef struct HLaw {
    const char *name;
    /* The predicate of the law. Its parameters are the quantified variables, the pre-call state if
       `two_state` is set, and the current state. NULL for a temporal law, which is kept only as
       text. */
    HFunc *holds;
    bool two_state, temporal;
    const char *text;
    Span span;
    struct Law *decl; /* its declaration; NULL if the HIR was read from its text form */
    /* The remaining members are set only by lower_for_prover, for the laws of systems. */
    VEC(HLawPart) parts;
    VEC(HEventuality) eventualities; /* empty if a temporal law has a form that cannot be checked */
} HLaw;

struct HSystem {
    uint32_t id;
    const char *name, *module, *doc;
    HType *state; /* RECORD, origin HR_SYSTEM */
    /* the system's methods (HF_SYSTEM) and static functions (`provides`, HF_FUN) */
    SLICE(HFunc *) methods;
    SLICE(const char *) traits;
    SLICE(HLaw) laws;
};

typedef struct HTrait {
    const char *name, *module, *doc;
    SLICE(const char *) methods; /* signatures as text */
} HTrait;

typedef struct HMigration {
    HType *from, *to;
    const char *type_name, *from_version, *to_version;
    HFunc *migrate; /* converts a value of type `from` to type `to`; may be NULL */
} HMigration;

typedef struct HModule {
    const char *name, *version, *doc;
    /* True if the user asked to compile this module, and false if it is only imported. Dead code
       elimination keeps the public functions of requested modules. */
    bool requested;
    SLICE(const char *) sentences; /* the module's ontology sentences, each as canonical text */
} HModule;

struct HProgram {
    Session *session;
    Arena *arena;
    VEC(HModule *) modules;
    VEC(HType *) types;
    VEC(HFunc *) funcs;
    VEC(HConst *) consts; /* in dependency order */
    VEC(HHost *) hosts;
    VEC(HSystem *) systems;
    VEC(HTrait *) traits;
    VEC(HMigration *) migrations;
    /* Laws that belong to no system. Their parameters must be Bool or enumerations without payload.
       The pass `const` checks them and keeps only the temporal laws. */
    VEC(HLaw) laws;
    /* the record type that describes a constraint violation (prelude.Violation), or NULL */
    HType *violation;
    /* whether the pass `sequence` has run; if so, hir_verify checks that pass's invariant too */
    bool sequenced;
    bool has_personal; /* whether any type has a `@personal` field */
    Map type_index;    /* private to hir/types.c */
    HFunc *func_room;  /* private to hir/build.c: preallocated block for new functions */
    uint32_t func_left;
};

/* Whether `f` is an aggregate that can be computed incrementally: its result for a whole collection
   can be obtained by combining its results for segments of that collection. */
static inline bool hir_works_in_parts(const HFunc *f)
{
    return f->kind >= HF_SUM && f->kind <= HF_ANY;
}

/* Returns the type of an expression that calls the aggregate `f` (see hir_works_in_parts). For
   HF_SIGNED_SUM, that is the type of the sum alone. */
static inline HType *hir_part_result(const HFunc *f)
{
    return f->kind == HF_SIGNED_SUM ? f->result->fields.data[0].type : f->result;
}

/* ---- hir/types.c, hir/build.c: construction ---- */
/* The constructors below give every type a unique name, such as "u64", "list<u64>" or "fun(u64, mut
   T) -> unit". They keep pointers to their string arguments without copying them; only hir_named
   copies its `name`. */
HProgram *hir_new(Session *s);
HType *hir_type(HProgram *p, HTypeKind scalar);
HType *hir_list(HProgram *p, HType *elem);
HType *hir_set(HProgram *p, HType *elem);
HType *hir_map(HProgram *p, HType *key, HType *value);
HType *hir_tuple(HProgram *p, HType *const *items, uint32_t n);
HType *hir_option(HProgram *p, HType *value);
HType *hir_result(HProgram *p, HType *ok, HType *err);
enum { HIR_REF_PARAMS = 32 }; /* only the first 32 parameters of a function type can be `mut` */
static inline bool hir_in_mask(uint32_t mut_mask, uint32_t param)
{
    return param < HIR_REF_PARAMS && (mut_mask >> param & 1);
}
static inline bool hir_takes_ref(const HType *t, uint32_t param)
{
    return hir_in_mask(t->mut_mask, param);
}
HType *hir_fun_type(HProgram *p, HType *const *params, uint32_t n, HType *result,
                    uint32_t mut_mask);
/* Returns the record or variant type called `name`. The first call creates an empty type and sets
 *is_new; the caller then fills it in. */
HType *hir_named(HProgram *p, HTypeKind kind, const char *name, const char *module, bool *is_new);
HType *hir_find_named(const HProgram *p, const char *name); /* NULL if not found */
const char *hir_type_keyword(HTypeKind kind);               /* "u64", "record" */
/* Returns the type's name in DOL syntax, for messages: "shop.Box<UInt8>" for "shop.Box<u8>". */
const char *hir_type_spelled(Arena *a, const HType *t);
/* Sorts the types so that each comes before any type that contains it by value. Then renumbers
   them, and computes `validated` and the `has_` fields. Call this once the named types are filled
   in, and again after adding more types. Defined in hir/layout.c. */
void hir_finish_types(HProgram *p);
/* Like hir_finish_types for the types from index `first` onwards, but does not reorder them. */
void hir_finish_new_types(HProgram *p, uint32_t first);
/* Returns true if the user asked to compile `module`, and false if it is only imported. Also
   returns true for "", the module name of a standalone expression. */
bool hir_is_requested(const HProgram *p, const char *module);
HFunc *hir_func(HProgram *p, HFuncKind kind, const char *name, const char *module);
HLocal *hir_local(HProgram *p, HFunc *f, HLocalKind kind, const char *name, HType *type, Span at);
HExpr *hir_expr(HProgram *p, HExprKind kind, HType *type, Span at);
HStmt *hir_stmt(HProgram *p, HStmtKind kind, Span at);
/* Appends a statement, growing the block geometrically. The block must be empty or built only with
   hir_append. */
void hir_append(HProgram *p, HBlock *b, HStmt *s);

/* ---- hir/dump.c, hir/read.c, hir/verify.c ---- */
/* Writes the program in the text form described in hir/text.h. `spans` adds source locations as
   comments. When the text is read back, locations refer to the HIR text instead. */
void hir_dump(Out *o, const HProgram *p, bool spans);
/* Each of these functions writes a single declaration in the format of hir_dump. */
void hir_dump_function(Out *o, const HProgram *p, const HFunc *f);
void hir_dump_type(Out *o, const HProgram *p, const HType *t);
void hir_dump_constant(Out *o, const HProgram *p, const HConst *c);
void hir_dump_system(Out *o, const HSystem *s);
/* Parses the output of hir_dump. Returns NULL after reporting a diagnostic. Round-trips:
   dump(read(dump(p))) == dump(p). */
HProgram *hir_read(Session *s, SourceFile *f);
/* Checks the HIR invariants: types agree, locals are declared, labels exist, values are copied
   where they must not be shared, and so on. On a violation, reports an internal error that quotes
   the offending HIR, and returns false. */
bool hir_verify(HProgram *p, const char *after);

/* The pass `const`: reports constants that cannot be evaluated and laws that do not hold. Defined
   in eval/const_pass.c, because this directory must not depend on the evaluator. */
bool eval_const_pass(HProgram *p);

/* ---- hir/passes.c ---- */
typedef struct HPass {
    const char *name;
    bool (*run)(HProgram *p); /* returns false after reporting an error */
} HPass;
/* all passes in execution order, terminated by an entry with a NULL name */
extern const HPass hir_passes[];
/* Runs all passes, or those up to the pass `after` if it is not NULL. With Session.verify, it calls
   hir_verify after each pass. */
bool hir_run_passes(HProgram *p, const char *after);

#endif
