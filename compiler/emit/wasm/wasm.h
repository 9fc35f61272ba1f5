/* Internal declarations of the WebAssembly back end. Its entry point is emit_wasm (emit/targets.h).

   The back end starts from libdol as compiled by clang (runtime/wasm/), adds the program's
   functions, static data and type descriptors in libdol's layout, and removes unused functions.
   There is only one context, so the program's functions do not take it as a parameter; calls to
   libdol pass its constant address.

   A value is either a "number" or "in memory". Numbers are the kinds Bool to F64, enumerations
   without payload, and records whose only field is a number; they are kept in wasm locals. All
   other values are passed by address, and live in a variable, in static data, or in a slot of the
   frame on libdol's shadow stack. If a function's result is in memory, its first parameter is the
   address for the result. The declared parameters follow, except those of type unit. */
#ifndef DOLC_EMIT_WASM_WASM_H
#define DOLC_EMIT_WASM_WASM_H

#include "emit/layout.h"
#include "emit/targets.h"
#include "emit/wasm/api.h"
#include "emit/wasm/binaryen.h"
#include "hir/hir.h"

typedef BinaryenExpressionRef WExpr;
typedef VEC(WExpr) WSeq;

typedef struct WUses { /* the optional parts of libdol that the program needs; see trim.c */
    bool checked_arguments, float_descriptors;
} WUses;

typedef struct WGen {
    const Binaryen *b;
    BinaryenModuleRef module;
    HProgram *hp;
    Session *session;
    Arena *arena;
    const EmitOptions *options;
    Layouts layouts;        /* type layouts for four-byte pointers */
    const char **names;     /* the wasm name of each reached function, by HFunc.id */
    bool *recursive;        /* whether each function is recursive, by HFunc.id */
    VEC(WSegment) segments; /* of the module, starting with those of libdol */
    Out data;               /* the program's static data, which is loaded at address `data_base` */
    uint32_t data_base, context;
    const char *table;
    uint32_t table_base;     /* the number of function table slots that libdol uses */
    VEC(const char *) slots; /* the names of the functions that the program adds to the table */
    Map slot_of;     /* maps an interned function name to its index in the function table, plus 1 */
    Map texts;       /* interned string -> its address */
    Map sites;       /* source location -> address of its string */
    Map descriptors; /* HType -> address */
    Map checks;      /* HType -> name of its validation function */
    Map codes;       /* HFunc of a closure -> address of its code object */
    Map globals;     /* HConst -> address of its value */
    Map laws;        /* HSystem -> address of its dol_Laws */
    Map imports;     /* HHost -> name of the wrapper that calls the import */
    uint32_t unsupported; /* number of functions that cannot be translated */
    Map files;            /* with -g, maps a SourceFile to its index in the source map, plus 1 */
    Map objects;          /* name of a global variable of libdol -> its address */
    VEC(HFunc *) reached; /* the functions that the module refers to; see wasm_name */
    uint64_t frame_bytes; /* the total size of the frames of all generated functions */
    uint32_t host_tables; /* the address of one HostTable for each entry of `imports` */
    WUses uses;
    EmitFile binary; /* the finished module, for the companion files */
} WGen;

enum { WASM_PAGE = 65536 };

typedef enum WHomeKind {
    HOME_NONE,
    HOME_LOCAL,
    HOME_FRAME,
    HOME_POINTER,
    HOME_STORED, /* in memory, at an address that is stored in the frame */
    HOME_RESULT  /* in the result buffer, whose address is in wasm local 0 */
} WHomeKind;
typedef struct WHome { /* where a variable lives */
    WHomeKind kind;
    /* the wasm local for HOME_LOCAL and HOME_POINTER; the frame offset for HOME_FRAME and
     * HOME_STORED */
    uint32_t index;
} WHome;

enum { WASM_NUMBER_TYPES = 4 };
/* A snapshot of temporary storage in use: the number of frame bytes, and the number of reusable
   wasm locals of each number type. */
typedef struct WTemps {
    uint32_t frame, used[WASM_NUMBER_TYPES];
} WTemps;

typedef struct WMark {
    WExpr expr;
    Span at;
} WMark;

typedef struct WFunc {
    WGen *g;
    HFunc *fn;              /* NULL if the back end generated the function */
    VEC(BinaryenType) vars; /* wasm locals after the parameters */
    uint32_t nparams;       /* wasm parameters */
    bool sret;              /* parameter 0 is the address for the result */
    WHome *homes;           /* where each variable lives, by HLocal.index */
    HExpr **alias_of;       /* the lvalue that each alias refers to, indexed by HLocal.index */
    uint32_t fp;            /* wasm local with the address of the frame */
    WTemps temps;
    uint32_t most;                         /* peak size of the frame, in bytes */
    VEC(uint32_t) pool[WASM_NUMBER_TYPES]; /* locals for temporaries, by type */
    uint32_t next_label;
    uint32_t result;  /* the wasm local that holds the return value, if that value is a number */
    VEC(WMark) marks; /* -g: source locations of expressions */
} WFunc;

/* A destination in memory. Its address is the value of the wasm local `local` plus `offset`. */
typedef struct WDest {
    uint32_t local, offset;
} WDest;

/* ---- layout.c ---- */
static inline const Layout *wasm_layout(const WGen *g, const HType *t)
{
    return layout_of(&g->layouts, t);
}
static inline HTypeKind wasm_kind(const WGen *g, const HType *t)
{
    return wasm_layout(g, t)->kind;
}
static inline bool wasm_is_number(const WGen *g, const HType *t)
{
    return wasm_kind(g, t) >= HT_BOOL && wasm_kind(g, t) <= HT_F64;
}
static inline bool wasm_in_memory(const WGen *g, const HType *t)
{
    return wasm_kind(g, t) > HT_F64;
}
BinaryenType wasm_number_type(const WGen *g, HTypeKind k);
/* Returns the wasm type that represents `t`: i32 (an address) if its values are stored in memory,
   and none for the unit type. */
BinaryenType wasm_type(const WGen *g, const HType *t);

/* ---- runtime.c: libdol ---- */
void wasm_runtime_read(WGen *g, bool large_stack); /* loads the embedded libdol as g->module */
/* Returns a call to the libdol function `name`. The context is prepended to `args`. */
WExpr wasm_rt(WGen *g, const char *name, BinaryenType result, const WExpr *args, uint32_t n);
#define RT(g, name, result, ...) \
    wasm_rt(g, name, result, (WExpr[]){__VA_ARGS__}, sizeof(WExpr[]){__VA_ARGS__} / sizeof(WExpr))
WExpr wasm_context(const WGen *g);
/* Returns the address of a global variable of libdol. */
uint32_t wasm_runtime_address(WGen *g, const char *object);

/* ---- data.c: static data, the function table, source locations of traps ---- */
/* Reserves `n` zeroed bytes of static data and returns their address. */
uint32_t wasm_data_space(WGen *g, size_t n, uint32_t align);
void wasm_put32(WGen *g, uint32_t address, uint32_t v);
void wasm_put64(WGen *g, uint32_t address, uint64_t v);
/* Returns the address of a NUL-terminated copy of s[0, n) in the static data. */
uint32_t wasm_text(WGen *g, const char *s, size_t n);
/* Returns the index of a function in the function table, adding it if necessary. */
uint32_t wasm_slot(WGen *g, const char *function);
uint32_t wasm_site_address(WGen *g, Span at); /* address of the string "file.dol:line:column" */
/* returns the address of the location string, as an i32 constant */
WExpr wasm_site(WGen *g, Span at);
void wasm_add_table(WGen *g);
void wasm_add_data(WGen *g);
/* Adds a data segment that sets a 32-bit word in libdol's data. Call it after wasm_add_data. */
void wasm_set_runtime_word(WGen *g, uint32_t address, uint32_t v);

/* ---- types.c: descriptors ---- */
uint32_t wasm_descriptor(WGen *g, HType *t);
WExpr wasm_desc(WGen *g, HType *t);
/* Returns the descriptor of a record that has no HType, such as the captures of a closure. */
uint32_t wasm_record_descriptor(WGen *g, const char *name, uint32_t size, bool points,
                                uint32_t fields, uint32_t count);
uint32_t wasm_fields(WGen *g, const HField *fields, const uint32_t *offsets, uint32_t n);

/* ---- consts.c ---- */
uint32_t wasm_global(WGen *g, HConst *c); /* returns the address of the value */
/* Emits a string literal as static data and returns the address of its dol_String. */
uint32_t wasm_literal(WGen *g, const HExpr *e);
void wasm_put_constant(WGen *g, uint32_t address, const HExpr *e);

/* ---- func.c ---- */
WFunc wasm_func_open(WGen *g, uint32_t nparams); /* begins a function that has no HIR */
/* Adds the finished function to the module, wrapping the body `seq` in code that sets up and
   releases the frame. If the function has a result, `seq` must leave it in the local f->result. */
void wasm_func_close(WFunc *f, const char *name, BinaryenType params, BinaryenType result,
                     WSeq *seq);
void wasm_function(WGen *g, HFunc *fn);
uint32_t wasm_local(WFunc *f, BinaryenType t); /* adds a wasm local that is never reused */
/* Returns a wasm local for an intermediate value. wasm_temps_end releases all such locals, and all
   frame slots, that were taken since the matching wasm_temps. */
uint32_t wasm_temp(WFunc *f, BinaryenType t);
static inline WTemps wasm_temps(const WFunc *f)
{
    return f->temps;
}
static inline void wasm_temps_end(WFunc *f, WTemps before)
{
    f->temps = before;
}
uint32_t wasm_frame_slot(WFunc *f, uint32_t size, uint32_t align);
/* Returns the wasm name of `fn`, and notes in g->reached that the module needs its code. */
const char *wasm_name(WGen *g, const HFunc *fn);
BinaryenType wasm_signature(WGen *g, const HFunc *fn, BinaryenType *result);

/* ---- result.c ---- */
/* Places returned variables directly in the result buffer, so that `return` need not copy them. */
void wasm_place_results(WFunc *f);

/* ---- sections.c: source locations for debuggers, custom sections ---- */
void wasm_mark(WFunc *f, WExpr e, Span at); /* with -g, records the source location of `e` */
void wasm_apply_marks(WFunc *f, BinaryenFunctionRef fn);
void wasm_sections(WGen *g);

/* ---- stmt.c ---- */
WExpr wasm_block(WFunc *f, const char *label, const HBlock *b);

/* ---- expr.c ---- */
/* Returns the code that evaluates `e`, whose type must be a number or unit. For unit, the code has
 * only side effects and produces no value. */
WExpr wasm_value(WFunc *f, HExpr *e);
/* Returns the code that evaluates `e` and stores its value at `to`. `e` must not read the memory at
 * `to`. */
WExpr wasm_store(WFunc *f, WDest to, HExpr *e);
WExpr wasm_load(WFunc *f, const HType *t, WExpr address, uint32_t offset);
WExpr wasm_store_number(WFunc *f, const HType *t, WExpr address, uint32_t offset, WExpr value);
/* Copies `size` bytes from one address to another. Each address is evaluated once. */
WExpr wasm_copy(WFunc *f, WExpr to, WExpr from, uint32_t size);
WExpr wasm_tag(WFunc *f, HExpr *e); /* returns the tag (case index) of the variant `e` */
WExpr wasm_dest(WFunc *f, WDest to);

/* ---- place.c ---- */
/* Returns the address of `e`. If `e` has no address, it is first evaluated into a frame slot. Set
   `change` if the caller will write to the address: the lists that contain `e` are then copied or
   logged as needed. */
WExpr wasm_address(WFunc *f, HExpr *e, bool change);
/* Copies a value into the frame, and returns the address of the copy. */
WExpr wasm_copied(WFunc *f, HExpr *e);
/* Returns the address of `e` for passing to a function that modifies a collection. If `e` could be
   part of that collection, it is first copied into the frame. */
WExpr wasm_own_address(WFunc *f, HExpr *e);
/* Returns the index of the WebAssembly local that holds the number `e`, or UINT32_MAX if none
   does. */
uint32_t wasm_home_local(const WFunc *f, const HExpr *e);

/* ---- call.c ---- */
/* Translates HX_CALL, HX_CALL_VALUE or HX_CALL_HOST. If the result is stored in memory, `to` is its
   destination; otherwise `to` is NULL. */
WExpr wasm_call(WFunc *f, HExpr *e, const WDest *to);
void wasm_closure(WFunc *f, WDest to, HExpr *e, WSeq *seq);
uint32_t wasm_code(WGen *g, HFunc *fn);

/* ---- arith.c ---- */
WExpr wasm_binary(WFunc *f, HExpr *e);
WExpr wasm_unary(WFunc *f, HExpr *e);
WExpr wasm_convert(WFunc *f, HExpr *e);
WExpr wasm_mul_div(WFunc *f, HExpr *e);
WExpr wasm_abs(WFunc *f, HExpr *e);
WExpr wasm_min_max(WFunc *f, HExpr *e, bool max);
WExpr wasm_wrapping(WFunc *f, HExpr *e, HBinary op);
WExpr wasm_bits(WFunc *f, HExpr *e, HPrim op);
WExpr wasm_compare_numbers(WFunc *f, HBinary op, HTypeKind k, WExpr a, WExpr b);

/* ---- prim.c ---- */
WExpr wasm_prim(WFunc *f, HExpr *e, const WDest *to); /* `to` is as for wasm_call */

/* ---- check.c: constraints ---- */
/* Generates an adapter through which libdol can call the one-parameter function `fn`, and returns
   its index in the function table. The adapter takes the context and the address of the argument.
   With `to_memory` it also takes an address for the result; otherwise it returns a Bool. */
uint32_t wasm_untyped_slot(WGen *g, const HFunc *fn, bool to_memory);
/* returns an i32 that is true if `e` satisfies its constraints */
WExpr wasm_valid(WFunc *f, HExpr *e);
/* Emits the dol_Constraint array of type `t` and returns its address. */
uint32_t wasm_constraints(WGen *g, HType *t);

/* ---- laws.c: law checks in functions that change or create a system ---- */
typedef struct WLaws {
    const HSystem *system; /* the system whose laws are checked, or NULL */
    uint32_t frame;        /* offset of the method's dol_LawFrame in the frame */
} WLaws;
uint32_t wasm_laws(WGen *g, const HSystem *s); /* returns the address of the system's dol_Laws */
void wasm_laws_begin(WFunc *f, WLaws *laws, WSeq *seq);
void wasm_laws_end(WFunc *f, const WLaws *laws, WSeq *seq);

/* ---- host.c, invoke.c: imported and exported functions ---- */
const char *wasm_host(WGen *g, HHost *h);
void wasm_add_host_tables(WGen *g);
/* Points libdol to the host tables. Call it after wasm_optimize, because it overwrites data of
   libdol, and Binaryen does not compact data segments that overlap. */
void wasm_register_hosts(WGen *g);
void wasm_exports(WGen *g);
void wasm_host_exports(WGen *g); /* adds the exports that depend on the complete g->imports */
/* Whether the module exports descriptors and JSON, for hosts that handle values of any type. */
static inline bool wasm_has_reflection(const WGen *g)
{
    return g->options->beside || g->options->with_main;
}
static inline WApi wasm_api(const WGen *g)
{
    return (WApi){g->hp, g->options, &g->imports};
}

/* ---- package.c, wit.c, layout_json.c: companion files (EmitOptions.beside) ---- */
/* Adds the JavaScript package to `files`. */
void wasm_package(WGen *g, const char *name, EmitFiles *files);
bool wasm_wit(WGen *g, const char *name, EmitFiles *files); /* false after an error */
void wasm_layout_json(WGen *g, const char *name, EmitFiles *files);

/* ---- stack.c, trim.c, optimize.c: these need the complete module ---- */
bool wasm_stack_suffices(WGen *g); /* whether no call can overflow the shadow stack */
void wasm_trim(WGen *g);
void wasm_optimize(WGen *g); /* at the level EmitOptions.optimize */

/* ---- helpers that build small expressions ---- */
WExpr wasm_i32(const WGen *g, uint32_t v);
WExpr wasm_i64(const WGen *g, uint64_t v);
WExpr wasm_get(const WFunc *f, uint32_t local, BinaryenType t);
WExpr wasm_get32(const WFunc *f, uint32_t local);
WExpr wasm_add(const WGen *g, WExpr address, uint32_t offset);
WExpr wasm_load32(const WGen *g, WExpr address, uint32_t offset);
WExpr wasm_store32(const WGen *g, WExpr address, uint32_t offset, WExpr v);
WExpr wasm_seq(WFunc *f, WSeq *seq, BinaryenType t);
void wasm_set(WFunc *f, WSeq *seq, uint32_t local, WExpr v);

#endif
