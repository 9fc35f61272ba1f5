/* Declarations that the files of the native back end share. Its entry is emit_native of
   emit/targets.h.

   The back end writes the program as LLVM's assembly text, which LLVM parses, optimises and turns
   into machine code (object.c). The text format is the same for all versions of LLVM that dolc
   supports, and only a few functions of the C API are needed.

   The code has the interface of the C target: names, signatures and headers come from emit/c, and
   the layouts of values from emit/layout.h. So C code can be linked with it, and it uses libdol in
   the same way. abi.c knows how C passes values on each machine.

   A value is a number (kinds Bool to F64; an enumeration without payload, and a record of one field
   that is a number, are numbers too) and is an operand, or it is in memory and its address is an
   operand. Variables are in the frame, from which LLVM takes them into registers. */
#ifndef DOLC_EMIT_LLVM_LLVM_H
#define DOLC_EMIT_LLVM_LLVM_H

#include "emit/c/c.h"
#include "emit/layout.h"
#include "emit/targets.h"

typedef const char *LVal; /* an operand: "%12", "7", "@name" */

typedef enum LArch { L_X86_64, L_AARCH64, L_RISCV64, L_I386 } LArch;

typedef struct LGen {
    Cg c; /* the names and signatures of the C target */
    HProgram *hp;
    Arena *arena;
    const EmitOptions *options;
    Layouts layouts;
    struct Llvm *llvm;
    const char *triple; /* "x86_64-pc-linux-gnu" */
    LArch arch;
    uint32_t word;    /* bytes of a pointer */
    const char *size; /* the type of a size_t: "i64" or "i32" */
    Out globals;      /* constants, tables and declarations */
    Out code;         /* functions */
    Map known;        /* symbols that are declared or defined */
    Map strings;      /* interned text -> name of its constant */
    Map locations;    /* place -> name of its text */
    uint32_t next;    /* number of the next private constant */
    bool large;       /* a function is too large to be optimised */
    uint64_t frames;  /* bytes of the frames of all functions */
    bool recursive;   /* whether a function can call itself */
    bool *requested;  /* by HFunc.id: the function is in `todo` or written */
    VEC(HFunc *) todo;
    bool *checked; /* by HType.id: the function that checks values is in `checks` or written */
    VEC(HType *) checks;
    Out debug_info; /* -g: the metadata */
    Map files;      /* -g: SourceFile -> number of its metadata */
    Map di_types;   /* -g: HType -> number of its metadata */
    uint32_t next_metadata;
} LGen;

/* ---- abi.c: how C passes values ---- */
typedef struct LPart { /* a register that holds a part of a value */
    char kind;         /* 'i' integer, 'f' float, 'd' double */
    uint8_t offset, bytes;
    uint8_t align; /* in memory */
    uint8_t wide;  /* bits of an integer register that holds it */
} LPart;
typedef enum LHow {
    L_NOTHING, /* the result of a function without one */
    L_SCALAR,  /* a number of C */
    L_PARTS,   /* in registers, each an operand */
    L_ARRAY,   /* in registers, or all of it on the stack: one operand, which is an array */
    L_COPY,    /* x86-64, i386: a copy on the stack, which LLVM makes */
    L_POINTER  /* address of a copy; for results, of the memory for it */
} LHow;
typedef struct LPass {
    LHow how;
    uint8_t n;
    LPart parts[4];
} LPass;
typedef struct LRegs { /* registers for arguments that are still free */
    int integers, floats;
} LRegs;
LRegs ll_registers(const LGen *g);
/* The type of a parameter that is passed as L_COPY. */
const char *ll_copy_type(const LGen *g, uint32_t size);
LPass ll_pass(const LGen *g, const HType *t, LRegs *left); /* an argument that is passed by value */
LPass ll_result(const LGen *g, const HType *t);
const char *ll_part_type(const LPart *p);
const char *ll_result_type(const LGen *g, const LPass *p, const HType *t);
/* How a scalar is extended to a whole register: "zeroext", "signext" or "". */
const char *ll_extension(const LGen *g, const HType *t);

/* ---- text.c: constants and declarations ---- */
const char *ll_private(LGen *g, const char *what); /* a new name for a private constant */
LVal ll_string(LGen *g, const char *s, size_t n);  /* NUL-terminated */
LVal ll_location(LGen *g, Span at);                /* "core.dol:12:5" */
/* Returns true for the first call with this symbol. */
bool ll_is_new(LGen *g, const char *symbol);
/* Writes `text` once. It declares something outside of the program. */
void ll_declare(LGen *g, const char *text);
typedef struct LData { /* a constant in memory, written from its start to its end */
    LGen *g;
    Out types, values;
    uint32_t at;
} LData;
LData ll_data(LGen *g);
void ll_put(LData *d, uint32_t offset, uint32_t size, const char *type, LVal v);
/* Adds the constant to the module; `head` is "@name = internal constant". */
void ll_define_data(LData *d, const char *head, uint32_t size, uint32_t align);

/* ---- func.c: a function under construction ---- */
typedef enum LHomeKind {
    HOME_VALUE,  /* never changes: `at` is its value */
    HOME_FRAME,  /* at `at`, in the frame */
    HOME_POINTER /* at `at`, which others may refer to */
} LHomeKind;
typedef struct LHome {
    LHomeKind kind;
    LVal at;
} LHome;
typedef struct LSlot { /* room in the frame for intermediate values */
    LVal at;
    uint32_t size;
    bool busy;
} LSlot;
typedef struct LJump {
    struct LJump *outer;
    uint32_t label, break_, continue_;
    const HLocal *counter; /* of a range loop */
    HRuns runs;            /* lists that it reads from start to end */
    LVal *bases;           /* for each, the address at which item 0 would be */
} LJump;
typedef struct LFunc {
    LGen *g;
    HFunc *fn;    /* NULL if the back end made the function */
    bool inlines; /* it is made, but does more than to pass its arguments on */
    Out head, slots, body;
    uint32_t next;   /* number of the next instruction with a result */
    uint32_t block;  /* the block that is being written */
    uint32_t blocks; /* number of blocks */
    bool closed;     /* the block has its last instruction */
    bool first;      /* no parameter is written yet */
    LRegs regs;
    LPass pass;        /* of the result */
    const HType *type; /* of the result */
    LVal result;       /* memory for it, or NULL */
    uint32_t end;      /* block that returns, if code must run before; else 0 */
    LHome *homes;      /* by HLocal.index */
    HExpr **alias_of;  /* by HLocal.index */
    VEC(LSlot) temps;
    VEC(uint32_t) busy; /* indexes into `room` */
    LJump *jumps;
    uint32_t location; /* -g: metadata of the current source place, or 0 */
    uint32_t scope;    /* -g: metadata of the function */
} LFunc;

LFunc ll_open(LGen *g, const char *linkage, const char *name, const HType *result);
LVal ll_param(LFunc *f, const char *type, const char *name); /* an address or integer */
/* Adds a parameter that is passed by value. Returns the number, or the address of the value. */
LVal ll_param_value(LFunc *f, const HType *t, const char *name);
void ll_begin(LFunc *f);               /* after the last parameter */
void ll_return(LFunc *f, LVal number); /* `number` is NULL if the result is in f->result */
void ll_close(LFunc *f);
/* Returns the name of a function, and records that it is needed. */
LVal ll_func(LGen *g, HFunc *fn);
void ll_function(LGen *g, HFunc *fn);
bool ll_by_pointer(const LGen *g, const HType *t); /* parameters of this type are addresses */

/* Adds an instruction with a result, and returns the operand for it. */
LVal ll_emit(LFunc *f, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void ll_emit_void(LFunc *f, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));     /* without */
uint32_t ll_label(LFunc *f);                   /* a new block */
void ll_begin_block(LFunc *f, uint32_t label); /* the block begins here */
void ll_jump(LFunc *f, uint32_t label);        /* does nothing if the current block has ended */
void ll_branch(LFunc *f, LVal cond, uint32_t yes, uint32_t no);
LVal ll_current_block(LFunc *f); /* the name of the current block, for phi */
void ll_unreachable(LFunc *f);
/* Begins a block that only runs if `cond` is true and that never returns. ll_continue_at ends it.
 */
uint32_t ll_branch_unlikely(LFunc *f, LVal cond);
void ll_continue_at(LFunc *f, uint32_t label);
LVal ll_alloca(LFunc *f, uint32_t size, uint32_t align); /* room for the whole function */
/* Returns room for an intermediate value. It is reused after ll_temps_end. */
LVal ll_temp(LFunc *f, uint32_t size);
static inline uint32_t ll_temps(const LFunc *f)
{
    return f->busy.len;
}
void ll_temps_end(LFunc *f, uint32_t before);
void ll_source(LFunc *f, Span at); /* -g: the next instructions belong to this place */
/* -g: from here on, the variable is in its home. `argument` is its number among the parameters,
   counted from 1, or 0 if it is not a parameter. */
void ll_variable(LFunc *f, const HLocal *l, uint32_t argument);

/* ---- call.c ---- */
typedef struct LCall {
    LFunc *f;
    Out types, args;
    LRegs regs;
    const HType *type; /* of the result */
    LPass pass;
    LVal to; /* memory for a result that is no number */
} LCall;
/* Begins a call. The first argument is the context, except with ll_call_plain. */
LCall ll_call(LFunc *f, const HType *result, LVal to); /* `to` may be NULL */
LCall ll_call_plain(LFunc *f, const HType *result, LVal to);
void ll_arg(LCall *c, const char *type, LVal v);     /* an address or integer */
void ll_arg_value(LCall *c, const HType *t, LVal v); /* by value: a number or an address */
/* Make the call. They return the result if it is a number, otherwise its address. */
LVal ll_call_end(LCall *c, LVal callee);
LVal ll_call_runtime(LCall *c, const char *name);
void ll_call_trap(LCall *c, const char *name); /* never returns */
LVal ll_invoke(LFunc *f, HExpr *e, LVal to);   /* CALL, CALL_VALUE, CALL_HOST */
LVal ll_code(LGen *g, HFunc *fn);              /* the dol_Code of a closure */
void ll_closure(LFunc *f, LVal to, HExpr *e);
/* Converts a number to and from the register in which C passes a structure that holds only it. */
LVal ll_to_register(LFunc *f, HTypeKind k, const LPart *p, LVal v);
LVal ll_from_register(LFunc *f, HTypeKind k, const LPart *p, LVal v);
LVal ll_load_part(LFunc *f, LVal from, const LPart *p);
void ll_store_part(LFunc *f, LVal to, const LPart *p, LVal v);

/* ---- helpers.c: inline functions of libdol ---- */
LVal ll_helper(LGen *g, const char *name); /* "get" -> "@dol.get" */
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
/* The integer that is passed and returned like an address. */
static inline const HType *ll_address_type(const LGen *g)
{
    return hir_type(g->hp, g->word == 8 ? HT_U64 : HT_U32);
}
const char *ll_scalar_type(HTypeKind k); /* the type of an operand: "i1", "double" */
const char *ll_memory_type(HTypeKind k); /* the same in memory: "i8", "double" */
LVal ll_constant(LGen *g, const HType *t, uint64_t bits);
LVal ll_value(LFunc *f, HExpr *e);          /* a number; "" for unit */
void ll_store(LFunc *f, LVal to, HExpr *e); /* into memory that nothing else refers to */
LVal ll_load(LFunc *f, HTypeKind k, LVal at);
void ll_store_scalar(LFunc *f, HTypeKind k, LVal at, LVal v);
LVal ll_offset(LFunc *f, LVal address, uint32_t offset);
void ll_copy(LFunc *f, LVal to, LVal from, const HType *t);
LVal ll_tag(LFunc *f, HExpr *e); /* i32: index of the case of a variant */

/* ---- place.c ---- */
LVal ll_address(LFunc *f, HExpr *e, bool change); /* of a place, or of a value in the frame */
LVal ll_copied(LFunc *f, HExpr *e);
LVal ll_own_address(LFunc *f, HExpr *e); /* where the call cannot change the value */
/* Sets j->bases for the items from `from` on, and reduces the u64 at `stop` to the end of those
   that are contiguous. */
void ll_open_runs(LFunc *f, LJump *j, LVal from, LVal stop);

/* ---- arith.c ---- */
LVal ll_unary(LFunc *f, HExpr *e);
LVal ll_binary(LFunc *f, HExpr *e);
LVal ll_convert(LFunc *f, HExpr *e);
LVal ll_compare(LFunc *f, HBinary op, HTypeKind k, LVal a, LVal b);
LVal ll_arith_prim(LFunc *f, HExpr *e);       /* NULL if it is no arithmetic */
LVal ll_checked(LFunc *f, HExpr *e, LVal to); /* CHK_*: stores the number, returns whether */

/* ---- prim.c, stmt.c ---- */
LVal ll_prim(LFunc *f, HExpr *e, LVal to);
void ll_block(LFunc *f, const HBlock *b);

/* ---- consts.c, types.c, check.c ---- */
LVal ll_global(LGen *g, HConst *c); /* the address of its value */
void ll_put_constant(LData *d, uint32_t offset, const HExpr *e);
LVal ll_items(LGen *g, HExpr *const *items, uint32_t n, const HType *elem);
LVal ll_desc(LGen *g, HType *t);
LVal ll_fields(LGen *g, const HField *fields, const uint32_t *offsets, uint32_t n);
LVal ll_constraints(LGen *g, HType *t);
LVal ll_valid(LFunc *f, HType *t, LVal at); /* i1 */
void ll_checker(LGen *g, HType *t);         /* defines the function that ll_valid calls */
void ll_checkers(LGen *g);

/* ---- laws.c, host.c, tables.c ---- */
LVal ll_laws(LGen *g, const HSystem *s);
LVal ll_host(LGen *g, const HHost *h);
void ll_hosts(LGen *g);
void ll_tables(LGen *g);
/* Defines a table of functions that can be called with the addresses of their arguments. */
LVal ll_functions(LGen *g, LVal name, const EmitFuncs *functions);

/* ---- entry.c: code for the memory of this process ---- */
void ll_entry(LGen *g);
/* Whether the code is short enough to pay, and its frames fit the stack at any depth of calls. */
bool ll_entry_fits(const LGen *g);
void ll_count(LFunc *f, Span at); /* a round of a loop, or a call */

/* ---- object.c ---- */
/* Loads LLVM and finds out for which machine code is made. Returns false after an error. */
bool ll_choose_target(LGen *g);
bool ll_object(LGen *g, EmitFiles *files);

#endif
