/* Shared by the files that write the JavaScript package and its TypeScript declarations. */
#ifndef DOLC_EMIT_WASM_JS_H
#define DOLC_EMIT_WASM_JS_H

#include "emit/wasm/api.h"

/* ---- js_names.c ---- */

/* A function, or a type that has `parse` and `check`, in the tree that `load` returns. */
typedef struct JsEntry {
    const char *name, *module, *doc;
    const HFunc *func; /* exactly one of these two is set */
    const HType *type;
} JsEntry;
typedef VEC(JsEntry) JsEntries;
JsEntries js_entries(WApi api); /* sorted by name */

/* A named export of the package, which is the node of the tree with the qualified name `node`. */
typedef struct JsExport {
    const char *name, *node;
} JsExport;
typedef VEC(JsExport) JsExports;
/* Returns an export for the first component of each module's name, and one for each top-level item
   of a requested module whose name is not otherwise taken. */
JsExports js_exports(WApi api, const JsEntries *entries);
/* Writes a qualified name as a chain of subscripts, as in ["shop"]["Order"]. */
void js_subscripts(Out *o, const char *name);

/* Writes the `n` bytes of a DOL name as an identifier. Punctuation, such as the brackets around
   type arguments, becomes '_'. A leading digit, which the name of a file may have, gets a '_' in
   front, and a reserved word a trailing one. */
void js_identifier(Out *o, const char *s, size_t n);

/* ---- dts_types.c ---- */

/* Each type has two forms. Input may omit defaults, and may use a number for a BigInt, for example.
   Every output is also an input. */
typedef enum DtsForm { DTS_OUTPUT, DTS_INPUT } DtsForm;

void dts_doc(Out *o, const char *text, unsigned indent); /* writes nothing for NULL */
void dts_key(Out *o, const char *key); /* the name of a member, quoted if necessary */
void dts_type(Out *o, const HType *t, DtsForm form);
/* Opens the namespace of the declared type `t`, and writes "export KEYWORD NAME". The caller
   completes the declaration and closes the namespace. */
void dts_begin(Out *o, const HType *t, DtsForm form, const char *keyword);
void dts_variants(Out *o, const HType *t); /* the member `variants`, if `t` is an enumeration */
void dts_declare(Out *o, const HType *t, DtsForm form); /* a whole namespace with the type `t` */

#endif
