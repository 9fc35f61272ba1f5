/* Declarations shared by the files of the C back end.

   The program is divided into translation units: one per module, or a single one for the whole
   program. A unit is generated in two steps. First, the function bodies are written to a buffer,
   and everything they depend on is recorded in the CUnit (types, descriptors, operations on generic
   instances, private functions, headers). Then the definitions of those dependencies are appended
   to the buffer. Finally, the pieces of the buffer are sorted into sections to form the source
   file.

   Instances of generic types (dol_List_X, dol_Option_X, tuples, user generics) belong to no module.
   Each file that needs an instance defines it inside an #ifndef guard named after the instance, so
   that separately compiled modules can be used together. */
#ifndef DOLC_EMIT_C_C_H
#define DOLC_EMIT_C_C_H

#include "emit/targets.h"
#include "hir/place.h"
#include "hir/runs.h"

#define NO_UNIT UINT32_MAX

/* ---- print.c: the printer ---- */
typedef enum CMarkKind { C_OPEN, C_GROUP, C_CLOSE, C_BREAK, C_ASSIGN } CMarkKind;
/* Marks a bracket or a possible line break in the current line, for wrapping long lines. */
typedef struct CMark {
    /* byte offset in the line; for a bracket, the offset is on the inner side of the bracket */
    size_t at;
    /* Index of a related mark. For C_GROUP, it is the index of the matching C_CLOSE. For C_OPEN, it
       is the 1-based index of the enclosing open bracket, or 0 if there is none. */
    uint32_t other;
    CMarkKind kind; /* an opening bracket is C_OPEN until it is closed, then C_GROUP */
    bool aligned;   /* continuation lines are aligned with the group's first item */
    int level; /* precedence of the operator at a C_BREAK mark, or 0 if the break is at a comma */
} CMark;
/* A buffer of generated C code. When a line is complete, it is wrapped if it exceeds 100 columns.
   The buffer also inserts a blank line after each function and collapses consecutive blank lines. A
   zeroed CText is empty. */
typedef struct CText {
    Out out;
    size_t line;  /* where the current line begins */
    size_t start; /* start of the current section; earlier text belongs to other sections */
    CMark *marks; /* the marks in the current line */
    uint32_t nmarks, capacity;
    /* 1-based index in `marks` of the innermost open bracket, or 0 if there is none */
    uint32_t open;
    Out broken; /* scratch buffer in which a long line is wrapped */
} CText;
/* Appends C code. A long line may later be broken at commas, inside brackets and after " = ". Use
   c_put or %s for names and strings, which are copied verbatim and never broken. */
void c_code(CText *o, const char *text);
/* Like c_code, but stops at the next '%'. Returns the rest of the string, which is empty if there
   is no '%'. */
const char *c_code_before_percent(CText *o, const char *text);
static inline void c_put(CText *o, const char *text)
{
    out_str(&o->out, text);
}
/* Like c_code, with a format string that supports %s, %u and %d. */
void c_printf(CText *o, const char *format, ...) __attribute__((format(printf, 2, 3)));
static inline void c_blanks(CText *o, size_t n)
{
    out_repeat(&o->out, ' ', n);
}
/* Writes a binary operator and allows a line break before it. `level` is the operator's precedence,
   one of the P_* constants. */
void c_infix(CText *o, const char *operator, int level);
/* Call this right after writing an opening bracket. If the bracketed items must be wrapped,
   continuation lines are then aligned with the first item. */
void c_align(CText *o);
/* Appends the contents of `text`, which must be either complete lines or a fragment of one line. */
void c_add(CText *o, const CText *text);
void c_add_lines(CText *o, const char *lines); /* appends complete lines verbatim */
/* truncates the text to `len` bytes; the cut must be at a line end */
void c_cut(CText *o, size_t len);
void c_free(CText *o);
/* Appends complete lines to a file, with at most one blank line between the existing content and
   the new lines. */
void c_join(Out *file, const char *lines, size_t len);

typedef struct CType {
    const char *name; /* its name in C */
    /* how the type is spelled in the names of generic instances, e.g. the X in dol_List_X */
    const char *arg;
    const char *desc; /* the name of its dol_Type descriptor */
    /* index of the unit that defines the type; NO_UNIT for generic instances and libdol's types */
    uint32_t unit;
    uint32_t words; /* number of scalars in the type; large types are passed by pointer */
    /* in bytes, assuming that pointers and uint64_t have size and alignment 8 */
    uint32_t size, align;
    bool builtin;    /* the runtime declares it */
    bool by_pointer; /* parameters of this type are pointers */
    bool is_enum;    /* the type is a C enum, because none of its cases has a payload */
    /* the type is or contains a string, list, map, set or function, and therefore has pointers */
    bool points;
} CType;

typedef struct CFunc {
    const char *name;
    uint32_t unit;
    bool is_private; /* static; every unit that uses the function gets its own copy */
    /* the function can call itself, directly or indirectly, so its call depth is limited */
    bool recursive;
    /* true if the body is called through a wrapper, which limits the recursion depth, rolls back
       changes on failure, or checks laws */
    bool wrapped;
    bool untyped; /* takes its argument as a const void *, so that libdol can call it */
    /* only for `untyped` functions: true if generated code also calls the function directly, so
       that it needs a prototype */
    bool called;
} CFunc;

/* The kinds of operation on a type, such as copying or comparing. Each operation that a unit uses
   is generated as a static inline function. */
typedef enum COpKind {
#define OP(kind, verb) COP_##kind,
#include "emit/c/ops.def"
#undef OP
    COP_COUNT
} COpKind;
typedef struct COp {
    COpKind kind;
    /* `type` is the type that the operation works on. Some operations involve a second type,
     * `other`: the list of keys for COP_LIST_SORT_KEYS, the operand type for COP_CHK_*, and the
     * resulting Option for list pop, map insert and map remove. It is NULL for the rest. */
    HType *type, *other;
} COp;

typedef struct CUnit {
    uint32_t id;
    HModule *module;   /* NULL if the unit contains the whole program */
    const char *base;  /* path of its files without the extension, such as "enr/core" */
    const char *cname; /* prefix of its C names, such as "enr_core" */
    const char *guard; /* prefix of its include guards, such as "ENR_CORE" */
    /* Units whose headers include each other form a group, and their types are defined in one
       shared header. `group` is the id of the first unit in the group; the shared header is named
       after that unit. */
    uint32_t group;
    bool grouped;    /* this unit's group contains other units too */
    bool *in_header; /* indexed by type id: whether the header must define this generic instance */
    bool *in_source; /* indexed by type id: whether the source file uses this generic instance */
    /* indexed by type id: whether the source file needs this generic instance's descriptor */
    bool *descriptor;
    /* indexed by unit id: whether the source file must include that unit's header */
    bool *includes;
    bool *header_includes;
    /* indexed by function id: whether the source file defines the function as static */
    bool *private_;
    VEC(HFunc *) todo; /* functions to be written; writing one may add more */
    VEC(COp) ops;
    VEC(HFunc *) closures;       /* closures for which the unit must define a dol_Code */
    CText literals;              /* static arrays of constants */
    VEC(const HExpr *) patterns; /* the regular expressions whose tables the unit must define */
    uint32_t next_literal;
} CUnit;

/* Index entry for the table `reserved` in names.c. It covers all reserved words that begin with the
   same letter. */
typedef struct CWords {
    uint16_t first, end; /* the range of the words in the table */
    uint32_t lengths;    /* bit n is set if one of the words has length n */
} CWords;

typedef struct CHost {
    const char *name;   /* name of the generated C function that forwards to the host */
    const char *member; /* name of its function pointer in the table that the host fills in */
} CHost;

typedef struct Cg {
    HProgram *hp;
    Arena *arena;
    const EmitOptions *options;
    CType *types;        /* by HType.id */
    CFunc *funcs;        /* by HFunc.id */
    const char **consts; /* by HConst.id */
    CHost *hosts;        /* by HHost.id */
    CUnit *units;
    uint32_t nunits;
    uint32_t *unit_of_module; /* by position in hp->modules */
    Map by_name;              /* global C names in use: interned name -> its Claim (see names.c) */
    /* set of the helper names that c_derived must avoid, because the program already uses them */
    Map in_the_way;
    bool some_in_the_way;
    Map words;            /* cached results of c_word, by the address of the name */
    Map local_names;      /* cached C names of local variables; see plain_name in locals.c */
    CWords reserved[128]; /* by first letter */
    bool failed;
    CText scratch; /* text of the body that is being written */
    CText spare;   /* a buffer that can be reused */
} Cg;

/* ---- emit.c ---- */
/* Assigns C names and layouts to the whole program. Returns false after reporting an error. The
   native target calls this too, because its output must have the same C interface as the C
   target's. */
bool c_open(Cg *g, HProgram *p, const EmitOptions *options);
void c_close(Cg *g);
void c_headers(Cg *g, EmitFiles *files);

/* ---- names.c ---- */
void c_index_words(Cg *g); /* must be called before the other naming functions */
const char *c_mangle(Cg *g, const char *dotted);
/* The C name of a field or parameter: the name itself, with '_' appended if C or C++ reserves
   it. */
const char *c_word(Cg *g, const char *name);
/* Returns the C name of a variable. A reserved word gets a trailing '_', so `int` becomes `int_`.
   To avoid collisions, a reserved word that is already followed by underscores gets one more, so
   `int_` becomes `int__`. */
const char *c_variable(Cg *g, const char *name);
/* Whether `name` is `word` followed by zero or more underscores. */
bool c_stem_is(const char *name, const char *word);
/* Reserves a global name. Reports an error if it is taken already. */
void c_claim(Cg *g, const char *cname, const char *dol_name, Span at);
/* Reports an error if two members of the struct `owner` would get the same C name. `names` are the
   DOL names of the `n` members. */
void c_claim_members(Cg *g, const char *owner, const char *const *names, uint32_t n, Span at);
bool c_is_taken(const Cg *g, const char *cname);
void c_name_all(Cg *g);
/* Returns "base_suffix", the name of a generated helper such as G_valid, G_type or M_module. If the
   program itself declares that name, '_' is appended. `suffix` must be listed in the table
   `derived` in names.c. */
const char *c_derived(Cg *g, const char *base, const char *suffix);
/* Returns the name of the C enum constant for case `index` of the enumeration `t`. */
const char *c_case(Cg *g, const HType *t, uint32_t index);
/* Returns the C name of field `index` in the payload of a case: the field's own name, or _0, _1 …
   if the payload is a tuple. */
const char *c_payload_field(Cg *g, const HCase *c, uint32_t index);

/* ---- layout.c ---- */
void c_make_units(Cg *g); /* creates one unit per module, or a single unit for the whole program */
void c_layout(Cg *g);     /* decides where types are defined, and how they are passed */
uint32_t c_unit_of(const Cg *g, const char *module);
void c_need_type(Cg *g, CUnit *u, HType *t); /* records that the unit's .c file uses the type `t` */
/* The following functions return a C name and record that the unit needs its declaration. */
const char *c_type(Cg *g, CUnit *u, HType *t);
const char *c_result_type(Cg *g, CUnit *u, HType *t); /* "void" for Void */
const char *c_desc(Cg *g, CUnit *u, HType *t);        /* the descriptor of a type */
const char *c_func(Cg *g, CUnit *u, HFunc *f);
/* Whether `t` is a record with exactly one field. Such records are compared by comparing that
   field. */
bool c_is_single(const HType *t);
static inline CType *c_info(const Cg *g, const HType *t)
{
    return &g->types[t->id];
}

/* ---- text.c ---- */
/* returns the part of the trap's C name after DOL_TRAP_, such as "OVERFLOW" */
const char *c_trap_name(HTrap kind);
void c_comment(CText *o, const char *doc, unsigned indent);
void c_string(CText *o, const char *s, size_t n); /* a C string literal, quotes included */
void c_literal(Out *o, const char *s, size_t n);  /* the same, for text that needs no layout */
/* Returns a source location as a C string literal, such as "core.dol:12:5", quotes included. */
const char *c_place(Cg *g, Span at);

/* ---- walk.c ---- */
typedef struct CWalk {
    void *user;
    void (*expr)(void *user, const HExpr *e); /* called for each expression, before its operands */
    void (*stmt)(void *user, const HStmt *s); /* may be NULL */
} CWalk;
void c_walk_block(const CWalk *w, const HBlock *b);
void c_walk_expr(const CWalk *w, const HExpr *e);

/* ---- types.c ---- */
/* Writes the C definition of a type. The definition of a generic instance gets an #ifndef guard. */
void c_emit_type(Cg *g, CText *o, HType *t);
void c_emit_entry(Cg *g, CText *o, HType *map); /* defines the struct of a map's key-value pairs */
void c_emit_forward(Cg *g, CText *o, HType *t); /* typedef struct X X; */
/* Writes the dol_Field initialiser that describes the field `f`. `member` is the field's designator
   in the C struct named `owner`, such as "as.Paid.amount". */
void c_field_row(Cg *g, CUnit *u, CText *o, const char *owner, const HField *f, const char *member);
/* Writes a descriptor's name without the suffix `_type`, which the macros in dol.h append. */
void c_stem(CText *o, const char *desc);
void c_emit_descriptor(Cg *g, CUnit *u, CText *o, HType *t);

/* ---- func.c: one function ---- */
typedef enum LoopKind {
    LOOP_PLAIN, /* a C loop in which `break` and `continue` work */
    /* a C loop that tests for exit at the end of its body; a C `continue` would skip that test */
    LOOP_STEPS_LAST,
    /* two nested C loops (see c_find_runs), where `break` would leave only the inner one */
    LOOP_RUNS,
    LOOP_BLOCK, /* a labelled block, which is not a loop in C */
    LOOP_SWITCH /* a C switch, which `break` would leave */
} LoopKind;
typedef struct Loop {
    struct Loop *outer;
    uint32_t label;
    LoopKind kind;
    bool break_used, continue_used; /* a `goto` jumps to the loop's break_N or continue_N label */
    const HLocal *counter;          /* LOOP_RUNS: the variable that counts the items */
    HRuns runs;
} Loop;
typedef struct Fn {
    Cg *g;
    CUnit *u;
    CText *o;
    HFunc *f;
    const char **locals; /* by HLocal.index */
    uint8_t *flags;      /* by HLocal.index: LOCAL_* */
    unsigned indent;
    HExpr **alias_of; /* see hir_aliases */
    Loop *loops;
    uint32_t line; /* line number of the most recent #line directive */
} Fn;
enum { LOCAL_READ = 1, LOCAL_CHANGED = 2 };
void c_declare_function(Cg *g, CUnit *u, CText *o, HFunc *f); /* writes the function's prototype */
void c_emit_function(Cg *g, CUnit *u, CText *o, HFunc *f);
/* whether `f` returns its result through a pointer in the last parameter */
bool c_gives_by_pointer(const HFunc *f);
void c_param_type(Cg *g, CUnit *u, CText *o, HType *t, bool is_ref);

/* ---- locals.c ---- */
void c_study_locals(Fn *fn);

/* ---- runs.c: loops over lists ---- */
/* Finds the lists that a range loop can traverse one run at a time. (A run is a stretch of items
   that are contiguous in memory.) A list qualifies if the loop indexes it with the loop counter and
   does not modify it. Stores the lists in l->runs, and returns false if there are none. */
bool c_find_runs(Fn *fn, HStmt *range, Loop *l);
void c_declare_runs(Fn *fn, const Loop *l);
/* Returns the name of the C pointer variable that points to the current item of the list
   l->runs.data[run]. */
const char *c_run_name(const Fn *fn, const Loop *l, uint32_t run);
/* If an enclosing loop already maintains a C pointer to list[index], returns the name of that
   pointer. Otherwise returns NULL. */
const char *c_run_item(const Fn *fn, const HExpr *list, const HExpr *index);

/* ---- stmt.c ---- */
void c_block(Fn *fn, const HBlock *b);
/* Whether the end of the block is unreachable in a way that a C compiler can also detect. */
bool c_leaves(const HBlock *b);

/* ---- expr.c ---- */
enum { /* C precedence, low to high */
       P_ANY,
       P_SELECT,
       P_OR,
       P_AND,
       P_BITS,
       P_EQUAL,
       P_ORDER,
       P_ADD,
       P_MUL,
       P_UNARY,
       P_POST
};
void c_expr(Fn *fn, const HExpr *e, int level);
/* Writes `e` as an initialiser: like c_expr, but a compound value is a brace list without a
   cast. */
void c_init(Fn *fn, const HExpr *e);
/* Writes `place` as an lvalue. `change` must be true if the generated code modifies it. */
void c_object(Fn *fn, const HExpr *place, bool change);
/* Writes `place` followed by '.' or '->', so that the caller can append a member name. `change` is
   as for c_object. */
void c_member(Fn *fn, const HExpr *place, bool change);
/* Writes a `const T *` that points to the value of `e`. If `e` is not an lvalue, it is wrapped in a
   compound literal. */
void c_pointer(Fn *fn, const HExpr *e);
/* Writes a `T *` through which the generated code may modify `place`. */
void c_place_pointer(Fn *fn, const HExpr *place);
void c_const_value(Cg *g, CText *o, const HType *t, uint64_t bits, int level);

/* ---- prim.c ---- */
void c_prim(Fn *fn, const HExpr *e, int level);
/* Returns the suffix of libdol's functions for a numeric type, such as "u64" or "f32". */
const char *c_num(const HType *t);

/* ---- ops.c ---- */
/* Returns the name of the function for an operation, and records that the unit needs it. */
const char *c_op(Cg *g, CUnit *u, COpKind kind, HType *type, HType *other);
void c_emit_op(Cg *g, CUnit *u, CText *o, const COp *op);

/* ---- parts.c ---- */
/* Whether a type is a record, or an enumeration with payloads. Both are structs in C. */
bool c_has_parts(const Cg *g, const HType *t);
/* Returns the C member designator of payload field `index` in case `case_` of the enumeration `t`,
   such as "value" or "as.Paid.amount". */
const char *c_payload(Cg *g, const HType *t, uint32_t case_, uint32_t index);
/* Records that the unit needs the operation `kind` (COP_COPY or COP_EQUAL) for the types of the
   fields and payloads of `t`. */
void c_need_parts(Cg *g, CUnit *u, COpKind kind, const HType *t);
/* These three write the bodies of generated functions. The first copies *value, the second compares
 *a with *b, and the third validates the payloads of the enumeration *value. */
void c_copy_parts(Cg *g, CUnit *u, CText *o, const HType *t);
void c_equal_parts(Cg *g, CUnit *u, CText *o, const HType *t);
void c_valid_cases(Cg *g, CUnit *u, CText *o, const HType *t);
/* Writes `return a && b …`, without the semicolon. Each term checks one field of the record *value;
 * fields whose types have no constraints are skipped. Returns the number of terms, and writes
 * nothing if there are none. */
uint32_t c_valid_fields(Cg *g, CUnit *u, CText *o, const HType *t);

/* ---- consts.c ---- */
void c_declare_const(Cg *g, CUnit *u, CText *o, HConst *c);
void c_define_const(Cg *g, CUnit *u, CText *o, HConst *c);
bool c_const_in_header(const HConst *c);

/* ---- automata.c ---- */
/* Returns the name of the table for the pattern of a MATCHES, which c_emit_automata then defines.
 */
const char *c_automaton(Cg *g, CUnit *u, const HExpr *pattern);
void c_emit_automata(Cg *g, CUnit *u, CText *o);

/* ---- closures.c ---- */
void c_emit_env(Cg *g, CUnit *u, CText *o, HFunc *f);
void c_emit_code(Cg *g, CUnit *u, CText *o, HFunc *f);

/* ---- host.c ---- */
void c_emit_host_table(Cg *g, CUnit *u, CText *o);
void c_emit_host_functions(Cg *g, CUnit *u, CText *o);

/* ---- check.c: constraints ---- */
void c_declare_checkers(Cg *g, CUnit *u, CText *o);
void c_emit_checkers(Cg *g, CUnit *u, CText *o);
void c_emit_constraint_tables(Cg *g, CUnit *u, CText *o, HType *t);
/* Whether `f` merely reads a non-Bool field for display in a violation report. Such a getter needs
   no C function, because the dol_Shown table can refer to the field directly. Bool getters are
   excluded, because they may also serve as a constraint's condition and so must be emitted. */
bool c_is_member(const HFunc *f);

/* ---- acsl.c ---- */
/* Writes an ACSL contract for a function that returns Bool. Writes nothing if ACSL cannot express
   the function's result. */
void c_contract(Cg *g, CText *o, const HFunc *f, const char *const *locals);

/* ---- laws.c ---- */
/* Returns the name of the table of a system's laws, and records that the unit needs it. */
const char *c_laws(Cg *g, CUnit *u, const HSystem *s);
void c_declare_laws(Cg *g, CUnit *u, CText *o);
void c_emit_law_table(Cg *g, CUnit *u, CText *o, const HSystem *s);
void c_emit_laws(Cg *g, CUnit *u, CText *o);

/* ---- traits.c ---- */
void c_claim_traits(Cg *g); /* reserves the C names of the vtables */
/* Calls `visit` for each system and trait that has a vtable. */
typedef void CTraitFn(void *user, const HSystem *s, const HTrait *t);
void c_each_trait(Cg *g, CTraitFn *visit, void *user);
/* Returns the name of the vtable with which system `s` implements trait `t`. */
const char *c_trait_table(Cg *g, const HSystem *s, const HTrait *t);
/* Returns the method of system `s` that implements the trait method `signature`. Returns NULL if
   there is none, or if it cannot go in a vtable because it is private or uses the system's type
   other than as the receiver. */
HFunc *c_trait_method(Cg *g, const HSystem *s, const char *signature);
void c_declare_traits(Cg *g, CUnit *u, CText *o);
void c_emit_traits(Cg *g, CUnit *u, CText *o);

/* ---- entry_points.c: F_try and T_clone ---- */
void c_define_entry_points(Cg *g, CUnit *u, CText *o);

/* ---- tables.c: functions that can be called by name ---- */
/* Writes the header declaration of the C function that a host uses to call the system method
   `f`. */
void c_declare_system_call(Cg *g, CUnit *u, CText *o, HFunc *f);
void c_emit_function_table(Cg *g, CUnit *u, CText *o);

/* ---- header.c, module.c ---- */
/* Whether the function with id `func` is a public function of the unit, declared in its header. */
bool c_is_shown(const Cg *g, const CUnit *u, uint32_t func);
/* Whether the dol_Module of `u` lists the type. */
bool c_lists_type(const Cg *g, const CUnit *u, const HType *t);
void c_string_or_null(CText *o, const char *text); /* writes a string literal, or NULL */
/* Writes the definitions of the types for which `wanted`, indexed by type id, is true. */
void c_emit_types(Cg *g, CText *o, const bool *wanted);
void c_header(Cg *g, CUnit *u, EmitFiles *files);
void c_group_header(Cg *g, CUnit *u, EmitFiles *files);
void c_banner(Cg *g, const CUnit *u, CText *o);
/* Returns an empty text buffer. Reuses the memory of the buffer last passed to c_give_back, if any,
   to avoid reallocating large buffers. */
CText c_spare(Cg *g);
void c_give_back(Cg *g, CText *o);
/* Adds a file with a copy of `text` to `files`, and releases the buffer `text` for reuse. */
void c_add_file(Cg *g, EmitFiles *files, const char *path, CText *text);
void c_emit_unit(Cg *g, CUnit *u, EmitFiles *files);

#endif
