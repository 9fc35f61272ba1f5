/* Writes the files that a back end has generated. */
#ifndef DOLC_DRIVER_OUTPUT_H
#define DOLC_DRIVER_OUTPUT_H

#include "driver/pipeline.h"
#include "emit/targets.h"

const char *output_suffix(const char *path); /* ".c", or "" */
/* Returns the path of an output file. `-o x.wasm` is the file itself if there is only one;
   otherwise -o is the directory. */
const char *output_path(Arena *a, const char *output, const EmitFile *f, bool only);
/* Both return an exit code. */
int output_file(Driver *d, const char *path, const EmitFile *f);
int output_files(Driver *d, const char *output, const EmitFiles *files);
/* Turns the functions of `b->expr_funs` into public functions of a separate module: with the prefix
   "e" they are called e1, e2, … */
void output_name(Build *b, const char *module, const char *prefix);

#endif
