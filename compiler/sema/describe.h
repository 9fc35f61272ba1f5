/* Describes declarations as text, for editors and the documentation. */
#ifndef DOLC_SEMA_DESCRIBE_H
#define DOLC_SEMA_DESCRIBE_H

#include "sema/sema.h"

/* Returns the text of a symbol, or "_" if the name is missing because of a syntax error. */
static inline const char *sym_text(Sym s)
{
    return s ? s->text : "_";
}

const char *def_kind_word(const Def *d); /* "gene", "field", … */
/* Returns the modifiers that precede the keyword `fun`, for example "extern effect " or "atomic ".
   Returns "" if there are none. */
const char *fun_modifiers(const FunDecl *f);
/* Formats the declaration as one line, for example "fun open() -> UInt64" or "has price: UInt64".
   The string is allocated in `a`. */
const char *def_signature(Arena *a, const Program *p, const Def *d);
/* Describes the function's effects like effects_text, and adds whether it mutates `this`. The
   string is allocated in `a`. */
const char *def_effects(Arena *a, const FunInfo *f);
bool def_has_place(const Def *d);
Doc *def_doc(const Def *d); /* returns NULL if there is none */
/* Returns the span of the whole declaration. Falls back to the span of the name if there is no
   declaration that encloses it. */
Span def_extent(const Def *d);

/* Returns the source text of the span (not NUL-terminated), or "" if the span has no location. */
const char *source_text(const Session *s, Span at, uint32_t *len);
/* Writes the source text of the span, collapsed to one line. */
void out_source(Out *o, const Program *p, Span at);

#endif
