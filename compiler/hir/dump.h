/* Shared by dump.c (declarations) and dump_code.c (bodies). */
#ifndef DOLC_HIR_DUMP_H
#define DOLC_HIR_DUMP_H

#include "hir/text.h"

typedef struct Dump {
    Out *out;
    /* provides the source files for locations, and the arena and name table for numbering locals */
    Session *session;
    bool spans;
    /* indexed by HLocal.index: the suffix in `x#2`, or 0 if the name is unique */
    uint32_t *numbers;
    uint32_t number_count;
} Dump;

void hir_out_type(Out *o, const HType *t);
void hir_number_locals(Dump *d, const HFunc *f);
void hir_dump_declaration(Dump *d, const HLocal *l);
void hir_dump_stmt(Dump *d, const HStmt *s, unsigned indent);
/* Writes the source location as a comment if d->spans is set, and ends the line. */
void hir_dump_place(Dump *d, Span at);

#endif
