/* Declarations that the files of the WebAssembly back end share. Its entry is emit_wasm of
   emit/targets.h.

   A module is libdol, as clang made it (runtime/wasm/), with the program's functions, static
   data and descriptors added in libdol's own layout. Functions that are never called are removed.
   There is only one context, so the program's functions do not take it as a parameter; functions
   of libdol get its constant address.

   A value is a number (kinds Bool to F64; an enumeration without payload, and a record of one
   field that is a number, are numbers too) and is in a wasm local, or it is in memory and is passed
   by address: of a place, of static data, or of a slot in the frame on libdol's shadow stack. The
   first parameter of a function is the address for its result, unless that is a number. Then come
   its own parameters, without those of type unit. */
#ifndef DOLC_EMIT_WASM_WASM_H
#define DOLC_EMIT_WASM_WASM_H

#include "emit/layout.h"
#include "emit/targets.h"
#include "emit/wasm/binaryen.h"
#include "hir/hir.h"

typedef BinaryenExpressionRef WExpr;
typedef VEC(WExpr) WSeq;

typedef struct WGen {
    const Binaryen *b;
    BinaryenModuleRef module;
    HProgram *hp;
    Session *session;
    Arena *arena;
    const EmitOptions *options;
    Layouts layouts;    /* with pointers of four bytes */
    const char **names; /* by HFunc.id */
    bool *recursive;    /* by HFunc.id */
    Out data;           /* static data, from data_base */
    uint32_t data_base, context;
    const char *table;
    uint32_t table_base;     /* the functions of libdol come first */
    VEC(const char *) slots; /* the functions after those of libdol */
    Map slot_of;             /* interned name -> slot + 1 */
    Map texts;               /* interned string -> its address */
    Map sites;               /* source location -> address of its string */
    Map descriptors;         /* HType -> address */
    Map checks;              /* HType -> name of its function */
    Map codes;               /* HFunc of a closure -> address of its code object */
    Map globals;             /* HConst -> address of its value */
    Map laws;                /* HSystem -> address of its table */
    Map imports;             /* HHost -> name of its function */
    uint32_t unsupported;    /* number of functions that cannot be translated */
    Map files;               /* -g: SourceFile -> its index + 1 in the source map */
    Map objects;             /* name of static data of libdol -> address */
} WGen;

enum { WASM_PAGE = 65536 };

typedef enum WHomeKind {
    HOME_NONE,
    HOME_LOCAL,
    HOME_FRAME,
    HOME_POINTER,
    HOME_STORED, /* in memory whose address is in the frame */
    HOME_RESULT  /* in the memory for the result: its address is wasm local 0 */
} WHomeKind;
typedef struct WHome { /* where a variable lives */
    WHomeKind kind;
    uint32_t index; /* LOCAL, POINTER: wasm local; FRAME, STORED: offset in the frame */
} WHome;

enum { WASM_NUMBER_TYPES = 4 };
typedef struct WTemps { /* the parts of the frame and the reusable locals that are in use */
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
    WHome *homes;           /* by HLocal.index */
    HExpr **alias_of;       /* by HLocal.index */
    uint32_t fp;            /* wasm local with the address of the frame */
    WTemps temps;
    uint32_t most;                         /* peak size of the frame, in bytes */
    VEC(uint32_t) pool[WASM_NUMBER_TYPES]; /* locals for temporaries, by type */
    uint32_t next_label;
    uint32_t result;  /* wasm local of the result if that is a number */
    VEC(WMark) marks; /* -g: source locations of expressions */
} WFunc;

typedef struct WDest { /* memory at local + offset */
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
BinaryenType wasm_type(const WGen *g, const HType *t); /* type of a parameter, or none */

/* ---- runtime.c: libdol ---- */
void wasm_runtime_read(WGen *g); /* reads it into g->module */
/* Calls a function of libdol. `args` does not include the context. */
WExpr wasm_rt(WGen *g, const char *name, BinaryenType result, const WExpr *args, uint32_t n);
#define RT(g, name, result, ...) \
    wasm_rt(g, name, result, (WExpr[]){__VA_ARGS__}, sizeof(WExpr[]){__VA_ARGS__} / sizeof(WExpr))
WExpr wasm_context(const WGen *g);
uint32_t wasm_runtime_address(WGen *g, const char *object); /* address of static data of libdol */

/* ---- data.c: static data, the function table, trap places ---- */
uint32_t wasm_data_space(WGen *g, size_t n, uint32_t align); /* returns zeroed bytes */
void wasm_put32(WGen *g, uint32_t address, uint32_t v);
void wasm_put64(WGen *g, uint32_t address, uint64_t v);
uint32_t wasm_text(WGen *g, const char *s, size_t n); /* returns a NUL-terminated copy */
uint32_t wasm_slot(WGen *g, const char *function);    /* its index in the table */
uint32_t wasm_site_address(WGen *g, Span at);         /* address of the text
                                                         "file.dol:line:column" */
WExpr wasm_site(WGen *g, Span at);                    /* the same as an expression */
void wasm_add_table(WGen *g);
void wasm_add_data(WGen *g);

/* ---- types.c: descriptors ---- */
uint32_t wasm_descriptor(WGen *g, HType *t);
WExpr wasm_desc(WGen *g, HType *t);
/* Returns the descriptor of a record that has no HType, such as the captures of a closure. */
uint32_t wasm_record_descriptor(WGen *g, const char *name, uint32_t size, bool points,
                                uint32_t fields, uint32_t count);
uint32_t wasm_fields(WGen *g, const HField *fields, const uint32_t *offsets, uint32_t n);

/* ---- consts.c ---- */
uint32_t wasm_global(WGen *g, HConst *c);       /* returns the address of the value */
uint32_t wasm_literal(WGen *g, const HExpr *e); /* returns the address of the head of a string */
void wasm_put_constant(WGen *g, uint32_t address, const HExpr *e);

/* ---- func.c ---- */
WFunc wasm_func_open(WGen *g, uint32_t nparams); /* begins a function that has no HIR */
/* Adds the function to the module. `seq` leaves the result, if there is one, in f->result. */
void wasm_func_close(WFunc *f, const char *name, BinaryenType params, BinaryenType result,
                     WSeq *seq);
void wasm_function(WGen *g, HFunc *fn);
uint32_t wasm_local(WFunc *f, BinaryenType t); /* a local that is not reused */
/* Returns a local for an intermediate value. Such locals, and frame space, are reused after
   wasm_temps_end. */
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
const char *wasm_name(const WGen *g, const HFunc *fn);
BinaryenType wasm_signature(WGen *g, const HFunc *fn, BinaryenType *result);

/* ---- result.c ---- */
void wasm_place_results(WFunc *f); /* puts returned variables directly into the result's memory */

/* ---- sections.c: places for debuggers, custom sections ---- */
void wasm_mark(WFunc *f, WExpr e, Span at); /* with -g */
void wasm_apply_marks(WFunc *f, BinaryenFunctionRef fn);
void wasm_sections(WGen *g);

/* ---- stmt.c ---- */
WExpr wasm_block(WFunc *f, const char *label, const HBlock *b);

/* ---- expr.c ---- */
WExpr wasm_value(WFunc *f, HExpr *e);           /* for numbers, and for unit (no value) */
WExpr wasm_store(WFunc *f, WDest to, HExpr *e); /* evaluates into fresh memory */
WExpr wasm_load(WFunc *f, const HType *t, WExpr address, uint32_t offset);
WExpr wasm_store_number(WFunc *f, const HType *t, WExpr address, uint32_t offset, WExpr value);
/* Copies `size` bytes from one address to another. Each address is evaluated once. */
WExpr wasm_copy(WFunc *f, WExpr to, WExpr from, uint32_t size);
WExpr wasm_tag(WFunc *f, HExpr *e); /* index of the case of a variant */
WExpr wasm_dest(WFunc *f, WDest to);

/* ---- place.c ---- */
/* The address of a place, or of a value that is stored in the frame. With `change`, the place is
   prepared for a change. */
WExpr wasm_address(WFunc *f, HExpr *e, bool change);
/* Copies a value into the frame, and returns the address of the copy. */
WExpr wasm_copied(WFunc *f, HExpr *e);
/* Like wasm_address for reading, but with an address at which the call cannot change the value. */
WExpr wasm_own_address(WFunc *f, HExpr *e);
/* Returns the index of the WebAssembly local that holds the number `e`, or UINT32_MAX if none
   does. */
uint32_t wasm_home_local(const WFunc *f, const HExpr *e);

/* ---- call.c ---- */
WExpr wasm_call(WFunc *f, HExpr *e, const WDest *to); /* CALL, CALL_VALUE, CALL_HOST */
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
WExpr wasm_prim(WFunc *f, HExpr *e, const WDest *to); /* `to` receives a result in memory */

/* ---- check.c: constraints ---- */
/* Adds a function of one value to the function table, in the form in which libdol calls it: with
   the context, the address of the value and, with `to_memory`, the address of the result. */
uint32_t wasm_untyped_slot(WGen *g, const HFunc *fn, bool to_memory);
WExpr wasm_valid(WFunc *f, HExpr *e);         /* i32: whether e is valid */
uint32_t wasm_constraints(WGen *g, HType *t); /* returns the table for the descriptor of t */

/* ---- laws.c: code around methods that change or make a system with laws ---- */
typedef struct WLaws {
    const HSystem *system; /* NULL if no laws are checked */
    uint32_t frame;        /* where libdol's record of the running method is in the frame */
} WLaws;
uint32_t wasm_laws(WGen *g, const HSystem *s); /* the address of its table */
void wasm_laws_begin(WFunc *f, WLaws *laws, WSeq *seq);
void wasm_laws_end(WFunc *f, const WLaws *laws, WSeq *seq);

/* ---- host.c, invoke.c: imported and exported functions ---- */
const char *wasm_host(WGen *g, HHost *h);
void wasm_exports(WGen *g);
bool wasm_is_shown(const HFunc *f);                    /* the host can call it */
bool wasm_is_state(const HProgram *p, const HType *t); /* it is the state of a system */

/* ---- package.c, dts.c, wit.c, layout_json.c: files beside the module (EmitOptions.beside) ---- */
void wasm_package(WGen *g, const char *name, EmitFiles *files); /* loader, package.json */
void wasm_add_file(WGen *g, EmitFiles *files, const char *path, Out *text); /* frees it */
void wasm_dts(WGen *g, const char *name, EmitFiles *files);
bool wasm_wit(WGen *g, const char *name, EmitFiles *files); /* false after an error */
void wasm_layout_json(WGen *g, const char *name, EmitFiles *files);
bool wasm_has_name(const HType *t); /* it is a declared record or variant */
/* Returns, by type id, the types that a host needs to know: those in the signatures of public
   functions and imports, and the types that these contain. */
bool *wasm_shown_types(WGen *g);

/* ---- optimize.c ---- */
void wasm_optimize(WGen *g); /* as EmitOptions.optimize says */

/* ---- small makers ---- */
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
