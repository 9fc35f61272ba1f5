/* What a module shows to its host. This and the TypeScript declarations do not need Binaryen. */
#ifndef DOLC_EMIT_WASM_API_H
#define DOLC_EMIT_WASM_API_H

#include "emit/targets.h"
#include "hir/hir.h"

typedef struct WApi {
    HProgram *hp;
    const EmitOptions *options;
    const Map *imports; /* its keys are the HHosts that the module imports */
} WApi;

bool wasm_is_shown(WApi api, const HFunc *f);          /* whether `f` is exported to the host */
bool wasm_is_listed(WApi api, const HType *t);         /* whether `t` is in the table dol_types */
bool wasm_is_state(const HProgram *p, const HType *t); /* whether `t` is the state of a system */
bool wasm_has_name(const HType *t); /* whether `t` is a declared record or enumeration */
/* Returns an array of flags, indexed by HType.id, that marks the types visible to the host: those
   in the signatures of exported and imported functions, and all types that they contain. */
bool *wasm_shown_types(WApi api);
void wasm_show_type(WApi api, bool *shown, const HType *t); /* marks `t` and its parts too */

void wasm_add_file(WApi api, EmitFiles *files, const char *path, Out *text); /* frees `text` */
/* Adds the TypeScript declarations to `files`, NAME.d.ts first. */
void wasm_dts(WApi api, const char *name, EmitFiles *files);

#endif
