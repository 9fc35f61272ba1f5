/* Internal declarations of the native back end. Its entry point is emit_native (emit/targets.h).

   The back end writes textual LLVM IR, which LLVM parses, optimises and compiles (object.c). The
   text format is the same in all supported LLVM versions, and needs only a few C API functions.

   The code has the same ABI as the C target: names, signatures and headers come from emit/c, and
   value layouts from emit/layout.h. It therefore links with C code, and uses libdol in the same
   way. abi.c implements the C calling convention of each architecture.

   A scalar is held in an SSA operand. Scalars are the kinds Bool to F64, enumerations without
   payloads, and records whose only field is a scalar. Every other value is in memory, and its
   operand is its address. Mutable variables live in stack slots, which LLVM promotes to
   registers. */
#ifndef DOLC_EMIT_LLVM_LLVM_H
#define DOLC_EMIT_LLVM_LLVM_H

#include "emit/c/c.h"
#include "emit/layout.h"
#include "emit/targets.h"

typedef const char *LVal; /* an IR operand, such as "%12", "7" or "@name" */

typedef enum LArch { L_X86_64, L_AARCH64, L_RISCV64, L_I386 } LArch;

typedef struct LGen {
    Cg c; /* provides the C target's names and signatures */
    HProgram *hp;
    Arena *arena;
    const EmitOptions *options;
    Layouts layouts;
    struct Llvm *llvm;
    const char *triple; /* such as "x86_64-pc-linux-gnu" */
    LArch arch;
    uint32_t word;    /* size of a pointer in bytes */
    const char *size; /* the IR type of size_t: "i64" or "i32" */
    Out globals;      /* IR of constants, tables and declarations */
    Out code;         /* IR of function definitions */
    Map known;        /* set of the symbols already declared or defined */
    Map strings;      /* interned string -> name of its constant */
    /* cache of ll_location: maps (source offset + 1) to the name of the location's string
       constant */
    Map locations;
    uint32_t next;   /* counter for naming private constants */
    bool large;      /* some function is too large to optimise */
    uint64_t frames; /* total size of all functions' stack slots, in bytes */
    bool recursive;  /* some function is recursive */
    bool *requested; /* by HFunc.id: the function has been added to `todo` */
    VEC(HFunc *) todo;
    bool *checked; /* by HType.id: the type has been added to `checks` */
    VEC(HType *) checks;
    Out debug_info; /* -g: IR of the debug metadata */
    Map files;      /* -g: SourceFile -> metadata id */
    Map di_types;   /* -g: HType -> metadata id */
    uint32_t next_metadata;
} LGen;

/* ---- abi.c: C calling conventions ---- */
typedef struct LPart { /* the part of a value that is passed in one register */
    char kind;         /* 'i' integer, 'f' float, 'd' double */
    uint8_t offset, bytes;
    uint8_t align; /* alignment of the part in memory */
    uint8_t wide;  /* for an integer part, the width of its register in bits: 32 or 64 */
} LPart;
typedef enum LHow {
    L_NOTHING, /* a void result */
    L_SCALAR,  /* a C scalar */
    L_PARTS,   /* in registers, with one operand per part */
    L_ARRAY,   /* one array operand, passed entirely in registers or entirely on the stack */
    L_COPY,    /* x86-64, i386: copied to the stack (`byval`) */
    L_POINTER  /* by address; for a result, through a hidden pointer (`sret`) */
} LHow;
typedef struct LPass {
    LHow how;
    uint8_t n;
    LPart parts[4];
} LPass;
typedef struct LRegs { /* the number of argument registers that are still free */
    int integers, floats;
} LRegs;
LRegs ll_registers(const LGen *g);
/* Returns the IR type of a parameter that is copied to the stack (L_COPY). */
const char *ll_copy_type(const LGen *g, uint32_t size);
LPass ll_pass(const LGen *g, const HType *t, LRegs *left); /* classifies a by-value argument */
LPass ll_result(const LGen *g, const HType *t);
const char *ll_part_type(const LPart *p);
const char *ll_result_type(const LGen *g, const LPass *p, const HType *t);
/* Returns the attribute that extends a scalar to register width: "zeroext", "signext" or "". */
const char *ll_extension(const LGen *g, const HType *t);

/* ---- text.c: constants and declarations ---- */
const char *ll_private(LGen *g, const char *what); /* returns a new name for a private constant */
LVal ll_string(LGen *g, const char *s, size_t n);  /* a NUL-terminated string constant */
LVal ll_location(LGen *g, Span at);                /* a string constant such as "core.dol:12:5" */
/* Records `symbol` as declared. Returns true if this is the first call for that symbol. */
bool ll_is_new(LGen *g, const char *symbol);
/* Emits the external declaration `text`, unless it has been emitted before. */
void ll_declare(LGen *g, const char *text);
typedef struct LData { /* builder for a constant; fill it in order of increasing offset */
    LGen *g;
    Out types, values;
    uint32_t at;
} LData;
LData ll_data(LGen *g);
void ll_put(LData *d, uint32_t offset, uint32_t size, const char *type, LVal v);
/* Emits the constant built in `d`. `head` is the start of its IR definition, e.g. "@name = internal
   constant". */
void ll_define_data(LData *d, const char *head, uint32_t size, uint32_t align);

/* ---- func.c: building a function ---- */
typedef enum LHomeKind {
    HOME_VALUE,  /* an immutable scalar; `at` is its value */
    HOME_FRAME,  /* `at` is the address of a stack slot */
    HOME_POINTER /* `at` is an address that may be aliased */
} LHomeKind;
typedef struct LHome {
    LHomeKind kind;
    LVal at;
} LHome;
typedef struct LSlot { /* a reusable stack slot for temporaries */
    LVal at;
    uint32_t size;
    bool busy;
} LSlot;
typedef struct LJump {
    struct LJump *outer;
    uint32_t label, break_, continue_;
    const HLocal *counter; /* the variable of a range loop */
    HRuns runs;            /* the lists that the loop reads sequentially */
    /* for each list in `runs`, the base address of the current run of contiguous items */
    LVal *bases;
} LJump;
typedef struct LFunc {
    LGen *g;
    HFunc *fn; /* NULL for a function that the back end synthesises */
    /* only used if `fn` is NULL: whether callees may be inlined into this function */
    bool inlines;
    Out head, slots, body;
    uint32_t next;   /* number of the next SSA value */
    uint32_t block;  /* label of the current basic block */
    uint32_t blocks; /* number of labels and stack slots allocated so far */
    bool closed;     /* the current block has a terminator */
    bool first;      /* no parameter has been emitted yet */
    LRegs regs;
    LPass pass;        /* how the result is returned */
    const HType *type; /* the result type */
    LVal result;       /* address at which to store the result, or NULL */
    uint32_t end;      /* label of the epilogue, or 0 if there is none */
    LHome *homes;      /* where each local is stored, by HLocal.index */
    HExpr **alias_of;  /* by HLocal.index */
    VEC(LSlot) temps;
    VEC(uint32_t) busy; /* the indexes of the `temps` that are in use, as a stack */
    LJump *jumps;
    uint32_t location; /* -g: metadata id of the current source location, or 0 */
    uint32_t scope;    /* -g: metadata id of the function */
} LFunc;

LFunc ll_open(LGen *g, const char *linkage, const char *name, const HType *result);
/* adds a pointer or integer parameter */
LVal ll_param(LFunc *f, const char *type, const char *name);
/* Adds a by-value parameter. Returns its value if it is a scalar, otherwise its address. */
LVal ll_param_value(LFunc *f, const HType *t, const char *name);
void ll_begin(LFunc *f); /* call after adding the last parameter */
/* Emits the function's `ret`. Pass a scalar result in `number`. For any other result, pass NULL:
   the value is taken from f->result. */
void ll_return(LFunc *f, LVal number);
void ll_close(LFunc *f);
/* Returns the symbol of a function, and queues the function for emission. */
LVal ll_func(LGen *g, HFunc *fn);
void ll_function(LGen *g, HFunc *fn);
/* whether the C target passes values of type `t` by address */
bool ll_by_pointer(const LGen *g, const HType *t);

/* Emits an instruction that has a result, and returns the result's operand. */
LVal ll_emit(LFunc *f, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void ll_emit_void(LFunc *f, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));     /* emits an instruction without a result */
uint32_t ll_label(LFunc *f);                   /* allocates a label for a basic block */
void ll_begin_block(LFunc *f, uint32_t label); /* the previous block falls through */
void ll_jump(LFunc *f, uint32_t label);        /* no-op if the current block is terminated */
void ll_branch(LFunc *f, LVal cond, uint32_t yes, uint32_t no);
LVal ll_current_block(LFunc *f); /* returns the current block's name, for a phi */
void ll_unreachable(LFunc *f);
/* Starts a basic block that runs only if `cond` is true, such as a trap. Control must never come
   back from that block. After emitting the block, pass the returned label to ll_continue_at. */
uint32_t ll_branch_unlikely(LFunc *f, LVal cond);
void ll_continue_at(LFunc *f, uint32_t label);
/* allocates a stack slot that, unlike those of ll_temp, is never reused */
LVal ll_alloca(LFunc *f, uint32_t size, uint32_t align);
/* Returns a stack slot for a temporary. ll_temps_end releases it for reuse. */
LVal ll_temp(LFunc *f, uint32_t size);
static inline uint32_t ll_temps(const LFunc *f)
{
    return f->busy.len;
}
void ll_temps_end(LFunc *f, uint32_t before);
void ll_source(LFunc *f, Span at); /* -g: sets the location of the following instructions */
/* -g: describes the variable to the debugger. `argument` is its 1-based position among the
   parameters, or 0 if it is not a parameter. */
void ll_variable(LFunc *f, const HLocal *l, uint32_t argument);

/* ---- call.c ---- */
typedef struct LCall {
    LFunc *f;
    Out types, args;
    LRegs regs;
    const HType *type; /* the result type */
    LPass pass;
    LVal to; /* destination of a result that is not a scalar */
} LCall;
/* Both functions begin building a call. ll_call passes the context as the first argument;
   ll_call_plain does not. A non-scalar result is stored at `to`, or in a temporary if `to` is
   NULL. */
LCall ll_call(LFunc *f, const HType *result, LVal to);
LCall ll_call_plain(LFunc *f, const HType *result, LVal to);
void ll_arg(LCall *c, const char *type, LVal v); /* adds a pointer or integer argument */
/* Adds an argument of type `t`. `v` is the value itself if it is a scalar, otherwise its
   address. */
void ll_arg_value(LCall *c, const HType *t, LVal v);
/* These functions finish building the call and emit it. They return the result's value if it is a
   scalar, otherwise its address. */
LVal ll_call_end(LCall *c, LVal callee);
LVal ll_call_runtime(LCall *c, const char *name);
/* emits a call to a libdol function that never returns */
void ll_call_trap(LCall *c, const char *name);
LVal ll_invoke(LFunc *f, HExpr *e, LVal to); /* emits HX_CALL, HX_CALL_VALUE or HX_CALL_HOST */
LVal ll_code(LGen *g, HFunc *fn);            /* returns the dol_Code of a closure */
void ll_closure(LFunc *f, LVal to, HExpr *e);
/* The C ABI may pass a struct with a single scalar field in a register of a different type than the
   scalar. These functions convert the scalar to and from that register type. */
LVal ll_to_register(LFunc *f, HTypeKind k, const LPart *p, LVal v);
LVal ll_from_register(LFunc *f, HTypeKind k, const LPart *p, LVal v);
LVal ll_load_part(LFunc *f, LVal from, const LPart *p);
void ll_store_part(LFunc *f, LVal to, const LPart *p, LVal v);

/* ---- helpers.c: libdol's inline functions ---- */
/* Emits the helper on first use and returns its symbol, e.g. "@dol.get" for the name "get". */
LVal ll_helper(LGen *g, const char *name);
LVal ll_power(LGen *g, HTypeKind k);

/* ---- expr.c ---- */
static inline const Layout *ll_layout(const LGen *g, const HType *t)
{
    return layout_of(&g->layouts, t);
}
static inline HTypeKind ll_kind(const LGen *g, const HType *t)
{
    return ll_layout(g, t)->kind;
}
static inline bool ll_is_scalar(const LGen *g, const HType *t)
{
    return ll_kind(g, t) >= HT_BOOL && ll_kind(g, t) <= HT_F64;
}
static inline bool ll_in_memory(const LGen *g, const HType *t)
{
    return ll_kind(g, t) > HT_F64;
}
/* Returns the pointer-sized integer type, which is passed and returned like a pointer. */
static inline const HType *ll_address_type(const LGen *g)
{
    return hir_type(g->hp, g->word == 8 ? HT_U64 : HT_U32);
}
const char *ll_scalar_type(HTypeKind k); /* as an operand: "i1", "double" */
const char *ll_memory_type(HTypeKind k); /* in memory: "i8", "double" */
LVal ll_constant(LGen *g, const HType *t, uint64_t bits);
LVal ll_value(LFunc *f, HExpr *e);          /* evaluates a scalar; returns "" for unit */
void ll_store(LFunc *f, LVal to, HExpr *e); /* evaluates `e` into `to`, which must not be aliased */
LVal ll_load(LFunc *f, HTypeKind k, LVal at);
void ll_store_scalar(LFunc *f, HTypeKind k, LVal at, LVal v);
LVal ll_offset(LFunc *f, LVal address, uint32_t offset);
void ll_copy(LFunc *f, LVal to, LVal from, const HType *t);
LVal ll_tag(LFunc *f, HExpr *e); /* returns the case index of a variant, as i32 */

/* ---- place.c ---- */
/* Returns the address of `e`. If `e` is not an lvalue, it is evaluated into a temporary first. */
LVal ll_address(LFunc *f, HExpr *e, bool change);
LVal ll_copied(LFunc *f, HExpr *e);
/* Like ll_address, but guarantees that a callee cannot modify the value at the returned address
   through an alias. */
LVal ll_own_address(LFunc *f, HExpr *e);
/* For each list that the loop `j` reads, emits code to find the run of contiguous items that
   contains index `from`. Stores the runs' base addresses in j->bases. `stop` is the address of a
   u64 loop bound, which the code lowers to the end of whichever run ends first. */
void ll_open_runs(LFunc *f, LJump *j, LVal from, LVal stop);

/* ---- arith.c ---- */
LVal ll_unary(LFunc *f, HExpr *e);
LVal ll_binary(LFunc *f, HExpr *e);
LVal ll_convert(LFunc *f, HExpr *e);
LVal ll_compare(LFunc *f, HBinary op, HTypeKind k, LVal a, LVal b);
LVal ll_arith_prim(LFunc *f, HExpr *e); /* returns NULL if the primitive is not inline arithmetic */
/* Emits checked arithmetic (HP_CHK_*) that stores its result at `to`. Returns an i1 that is false
 * on overflow or division by zero. */
LVal ll_checked(LFunc *f, HExpr *e, LVal to);

/* ---- prim.c, stmt.c ---- */
LVal ll_prim(LFunc *f, HExpr *e, LVal to);
void ll_block(LFunc *f, const HBlock *b);

/* ---- consts.c, types.c, check.c ---- */
LVal ll_global(LGen *g, HConst *c); /* returns the address of the constant */
void ll_put_constant(LData *d, uint32_t offset, const HExpr *e);
LVal ll_items(LGen *g, HExpr *const *items, uint32_t n, const HType *elem);
LVal ll_desc(LGen *g, HType *t);
LVal ll_fields(LGen *g, const HField *fields, const uint32_t *offsets, uint32_t n);
LVal ll_constraints(LGen *g, HType *t);
LVal ll_valid(LFunc *f, HType *t, LVal at); /* returns an i1: whether the value is valid */
void ll_checker(LGen *g, HType *t);         /* defines the function that ll_valid calls */
void ll_checkers(LGen *g);

/* ---- laws.c, host.c, tables.c ---- */
LVal ll_laws(LGen *g, const HSystem *s);
LVal ll_host(LGen *g, const HHost *h);
void ll_hosts(LGen *g);
void ll_tables(LGen *g);
/* Defines a table of dol_Function entries, through which functions are called with an array of
   pointers to their arguments. */
LVal ll_functions(LGen *g, LVal name, const EmitFuncs *functions);

/* ---- entry.c: code for the JIT ---- */
void ll_entry(LGen *g);
/* Whether the module can be JIT-compiled: its IR must be small enough to compile quickly, and its
 * stack frames must fit on the stack at the maximum call depth. */
bool ll_entry_fits(const LGen *g);
void ll_count(LFunc *f, Span at); /* counts a loop iteration or call against the step budget */

/* ---- object.c ---- */
/* Loads LLVM and selects the target architecture. On failure, reports it and returns false. */
bool ll_choose_target(LGen *g);
bool ll_object(LGen *g, EmitFiles *files);

#endif
