/* Uses of names in a whole workspace, for edits that must not change the meaning of any name. */
#ifndef DOLC_LSP_USES_H
#define DOLC_LSP_USES_H

#include "lsp/server.h"

typedef struct Use {
    Span at;
    Def *def;
    bool is_short; /* `T { x }`: one name is both a field and a variable */
    bool in_docs;
} Use;
typedef VEC(Use) Uses;

/* Finds the uses in the files of the workspace, in source order. */
void uses_find(Arena *a, const Snapshot *s, Uses *out);

typedef struct Change {
    Span at;
    const char *text;
    uint32_t variable; /* if `x` becomes `x: y`, the offset of the variable's name in `text` */
} Change;
typedef VEC(Change) Changes;

typedef struct Edited {
    const Snapshot *before, *after;
    const Changes *changes; /* the edits that turn `before` into `after`, in source order */
} Edited;

/* Returns NULL if every use still refers to the same declaration, and there are no new uses.
   Otherwise it returns a description of the first use that differs. */
const char *uses_changed(Arena *a, const Edited *e, const Uses *old, const Uses *new);

#endif
