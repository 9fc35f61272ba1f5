/* The targets of the compiler. A target turns a program into files in memory, and the driver writes
   them. Back ends do not include each other. */
#ifndef DOLC_EMIT_TARGETS_H
#define DOLC_EMIT_TARGETS_H

#include "hir/hir.h"

typedef struct EmitFile {
    const char *path; /* relative to the output directory, with '/' as separator */
    const char *bytes;
    size_t len;
} EmitFile;

typedef VEC(HFunc *) EmitFuncs;

/* The entry points that JIT-compiled code must provide. */
typedef struct EmitEntry {
    HType *checked;      /* a type whose values are checked, or NULL */
    EmitFuncs called;    /* functions that are called; none may call the host */
    size_t max_ir_bytes; /* larger LLVM IR is not compiled, because that takes too long */
} EmitEntry;

/* The table through which JIT-compiled code is called. It uses libdol's types. */
struct dol_Context;
typedef struct EmitCode {
    int64_t *left;               /* remaining steps (iterations and calls) before a trap */
    const struct dol_Type *type; /* of EmitEntry.checked, or NULL */
    bool (*valid)(struct dol_Context *ctx, const void *value); /* whether constraints hold */
    const struct dol_Function *functions;                      /* a row for each in `called` */
} EmitCode;
#define EMIT_CODE "dolc_code" /* its symbol */

typedef struct EmitOptions {
    bool single_file;    /* one unit for the whole program instead of one per module */
    bool debug;          /* adds source locations for debuggers (-g) */
    bool acsl;           /* C: adds contracts that Frama-C can prove */
    bool with_main;      /* adds a program that calls functions by name, with JSON */
    const char *program; /* C text for this program after the table `modules` of `MODULES` modules;
                            NULL: dol_main */
    int optimize;        /* 0, 1, 2, or 's', 'z' for size; targets without an optimiser ignore it */
    unsigned beside;     /* BESIDE_*: files beside a WASM module */
    const char *name;    /* name of the single unit, or NULL */
    const char *file;    /* For native code, the output file name; its suffix (.o, .s, .bc or .ll)
                            selects the format. For C, the name of the single source and header
                            without a suffix, or NULL. */
    const char *triple;  /* native: a target triple, or NULL for the host */
    const EmitEntry *entry; /* native: makes an object for jit/loader.h; or NULL */
} EmitOptions;

enum {
    BESIDE_JS = 1,     /* NAME.js, which loads the module, and package.json */
    BESIDE_DTS = 2,    /* NAME.d.ts */
    BESIDE_WIT = 4,    /* NAME.wit */
    BESIDE_LAYOUT = 8, /* NAME.layout.json */
    BESIDE_HEADER = 16 /* native: the headers of the C target */
};

typedef VEC(EmitFile) EmitFiles;

typedef struct EmitTarget {
    const char *name; /* as in --target */
    /* Appends files in a fixed order; they are in the program's arena. The program must have gone
       through all passes. Returns false after it has reported an error. */
    bool (*emit)(HProgram *p, const EmitOptions *options, EmitFiles *files);
} EmitTarget;

extern const EmitTarget emit_targets[]; /* ends with a NULL name */
/* Returns what is missing if dolc was built without this target. Returns NULL if dolc has the
   target, or if there is no such target. */
const char *emit_missing(const char *name);
const EmitTarget *emit_find(const char *name); /* NULL if there is no such target */

/* Returns the name for a program in one file: EmitOptions.name, or `other` if there is none. */
const char *emit_name(const EmitOptions *options, const char *other);

/* Whether a header NAME.h would shadow a header of the C library, libdol or the main program. */
bool emit_hides_header(const char *name);

/* Whether `e` is a constant that can be emitted as static data. Maps are excluded, because they
   must be sorted. */
bool emit_is_constant(const HExpr *e);

/* Returns a source location as traps report it, "core.dol:12:5", or "" if there is none. */
const char *emit_place(const HProgram *p, Span at);

bool emit_c(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits NAME.wasm and the files that `beside` selects. Only exists if configure found Binaryen's
   header. */
bool emit_wasm(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits the file that `file` names, and headers if `beside` selects them. Only exists if configure
   found the headers of LLVM. */
bool emit_native(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits NAME.schema.json, which describes the public types of the requested modules. */
bool emit_json_schema(HProgram *p, const EmitOptions *options, EmitFiles *files);

#endif
