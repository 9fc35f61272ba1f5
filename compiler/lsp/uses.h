/* Finds the uses of names in a whole workspace, in order to verify that an edit does not change
   what any name refers to. */
#ifndef DOLC_LSP_USES_H
#define DOLC_LSP_USES_H

#include "lsp/server.h"

typedef struct Use {
    Span at;
    Def *def;
    /* the use is the x of a shorthand `T { x }`, which names both a field and a variable */
    bool is_short;
    bool in_docs;
} Use;
typedef VEC(Use) Uses;

/* Finds the uses in the files of the workspace, in source order. */
void uses_find(Arena *a, const Snapshot *s, Uses *out);

typedef struct Change {
    Span at;
    const char *text;
    /* If the edit expands the shorthand `T { x }` to `T { x: y }`, this is the offset of y in
     * `text`. Otherwise it is 0. */
    uint32_t variable;
} Change;
typedef VEC(Change) Changes;

typedef struct Edited {
    const Snapshot *before, *after;
    const Changes *changes; /* the edits that turn `before` into `after`, in source order */
} Edited;

/* Compares the uses before (`old`) and after (`new`) an edit. Returns NULL if every use still
   refers to the same declaration and the code has no new uses. Otherwise returns a message about
   the first use that differs. */
const char *uses_changed(Arena *a, const Edited *e, const Uses *old, const Uses *new);

#endif
