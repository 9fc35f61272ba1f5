/* What the targets that write a package for another language share: the generated C and the sources
   of libdol, so that the package builds without dolc. */
#ifndef DOLC_EMIT_PACKAGE_PACKAGE_H
#define DOLC_EMIT_PACKAGE_PACKAGE_H

#include "emit/c/c.h"

/* Like c_open, for the single translation unit of a package. `g` then has the C names and layouts
   that the package's glue must use. Call c_close afterwards. Returns false after reporting an
   error. */
bool package_open(Cg *g, HProgram *p, const EmitOptions *options);

/* Appends these files, where `prefix` is empty or ends with '/':

     PREFIXprogram.c, PREFIXprogram.h   the program
     PREFIXdol/NAME.c, PREFIXdol/NAME.h libdol

   Compile each .c file separately, as C11, with -IPREFIX and -ffp-contract=off, and link with -lm.
   -DDOL_API= and -fvisibility=hidden keep libdol's symbols out of a shared library's interface. */
void package_add_c(Cg *g, const char *prefix, EmitFiles *files);

/* Appends the files of `table`, as written by embed.sh, with `prefix` before their paths. */
void package_add_embedded(Arena *a, const EmitFile *table, const char *prefix, EmitFiles *files);

#endif
