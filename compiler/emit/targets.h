/* The code generation targets of the compiler. A target turns a program into in-memory files, which
   the driver then writes to disk. */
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
    HType *checked;   /* the type whose values the compiled code must validate, or NULL */
    EmitFuncs called; /* the functions that must be callable; none of them may call the host */
    /* the JIT is skipped if the LLVM IR exceeds this size, because compiling would take too long */
    size_t max_ir_bytes;
} EmitEntry;

/* The table through which JIT-compiled code is called. It uses libdol's types. */
struct dol_Context;
typedef struct EmitCode {
    /* Points to the remaining budget of loop iterations and calls. When it runs out, the code traps
       with step_limit. */
    int64_t *left;
    const struct dol_Type *type; /* the descriptor of EmitEntry.checked, or NULL */
    bool (*valid)(struct dol_Context *ctx, const void *value); /* validates such a value */
    const struct dol_Function *functions; /* one descriptor for each of EmitEntry.called */
} EmitCode;
#define EMIT_CODE "dolc_code" /* the symbol name of the EmitCode table */

typedef struct EmitOptions {
    bool single_file; /* emits one translation unit for the program instead of one per module */
    bool debug;       /* adds source locations for debuggers (-g) */
    bool acsl;        /* C: adds contracts that Frama-C can prove */
    bool with_main;   /* adds an entry point that calls functions by name with JSON arguments */
    /* C source for the main program that `with_main` adds, or NULL to call dol_main. It can use the
       array `modules`, whose length is `MODULES`. */
    const char *program;
    /* 0, 1 or 2; or 's' or 'z' to optimise for size. Targets without an optimiser ignore it. */
    int optimize;
    unsigned beside;     /* BESIDE_* flags that select companion files to emit */
    const char *name;    /* the base name for single-file output, or NULL for the default */
    const char *package; /* python, rust: its name, or NULL to derive that from the next */
    const char *project; /* the project's name as an ASCII word, or NULL to use `name` instead */
    /* Native target: the output file name, whose suffix (.o, .s, .bc or .ll) selects the format. C
       target: the base name of the single .c and .h file, or NULL. */
    const char *file;
    const char *triple; /* native: a target triple, or NULL for the host */
    /* for the native target: if not NULL, an object file for the JIT is emitted (jit/loader.h) */
    const EmitEntry *entry;
    /* wasm: the qualified names of the functions to export; if there are none, all are exported */
    const char *const *exports;
    uint32_t export_count;
    const HType *root; /* json-schema: the type of a document, or NULL for all public types */
    bool strict;       /* json-schema: the variant for language models; needs `root` */
} EmitOptions;

enum {
    BESIDE_JS = 1,     /* NAME.js, which loads the module, and package.json */
    BESIDE_DTS = 2,    /* NAME.d.ts */
    BESIDE_WIT = 4,    /* NAME.wit */
    BESIDE_LAYOUT = 8, /* NAME.layout.json */
    BESIDE_HEADER = 16 /* native: the headers of the C target */
};

typedef VEC(EmitFile) EmitFiles;

bool emit_can_export(const HFunc *f); /* whether `f` is public and not generic */

typedef struct EmitTarget {
    const char *name; /* as in --target */
    /* Appends the output files to `files` in a deterministic order, allocating them in the
       program's arena. All HIR passes must have been run. Returns false after reporting an
       error. */
    bool (*emit)(HProgram *p, const EmitOptions *options, EmitFiles *files);
} EmitTarget;

extern const EmitTarget emit_targets[]; /* ends with a NULL name */
/* If target `name` exists but was left out of this build, returns an error message that says what
   to install. Otherwise returns NULL. */
const char *emit_missing(const char *name);
const EmitTarget *emit_find(const char *name); /* NULL if there is no such target */

/* Returns the base name for single-file output: options->name, or `other` if that is NULL. */
const char *emit_name(const EmitOptions *options, const char *other);

/* Whether a header NAME.h would shadow a header of the C library, libdol or the main program. */
bool emit_hides_header(const char *name);

/* Whether `e` is a constant that can be emitted as static data. Maps are excluded, because they
   must be sorted. */
bool emit_is_constant(const HExpr *e);

/* Formats a source location the way traps report it, such as "core.dol:12:5". Returns "" if the
   span has no location. */
const char *emit_place(const HProgram *p, Span at);

bool emit_c(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits NAME.wasm and the companion files that options->beside selects. Defined only if configure
   found Binaryen's header. */
bool emit_wasm(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits the file options->file, and C headers if options->beside has BESIDE_HEADER. Defined only if
   configure found LLVM's headers. */
bool emit_native(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits the source tree of a Python package. options->name is the module at its root. */
bool emit_python(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits a Rust crate. options->name is the module at its root. */
bool emit_rust(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Emits NAME.schema.json, which describes options->root, or else the public types of the requested
   modules. Warns about each rule that the schema does not check. */
bool emit_json_schema(HProgram *p, const EmitOptions *options, EmitFiles *files);
/* Returns the self-contained JSON Schema (2020-12) of `t` as one line of JSON, in the program's
   arena. For a declared type it is {"$ref": "#/$defs/NAME", "$defs": {…}}. Every reference has that
   form, and there is no "$schema", so that the result can be embedded. Reports nothing. */
const char *emit_type_schema(HProgram *p, const HType *t);

#endif
