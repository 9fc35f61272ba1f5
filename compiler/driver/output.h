/* Writes the files that a back end has generated. */
#ifndef DOLC_DRIVER_OUTPUT_H
#define DOLC_DRIVER_OUTPUT_H

#include "driver/pipeline.h"
#include "emit/targets.h"

const char *output_suffix(const char *path); /* returns the extension, such as ".c", or "" */
/* Returns the path to write `f` to. `output` is the value of -o, which is normally a directory. It
   is used as the file's own path if `f` is the only output file (`only`), `output` has the same
   extension as `f`, and `output` is not an existing directory. */
const char *output_path(Arena *a, const char *output, const EmitFile *f, bool only);
/* output_file writes one generated file, and output_files writes all of them. Both create
   directories as needed and return an exit code. */
int output_file(Driver *d, const char *path, const EmitFile *f);
int output_files(Driver *d, const char *output, const EmitFiles *files);
/* Moves the functions in `b->expr_funs` into a new module named `module`, so that a back end
   exports them. Each is named `prefix` plus a number: the prefix "e" gives e1, e2 and so on. */
void output_name(Build *b, const char *module, const char *prefix);
/* Reports an error if `path` goes through a symbolic link, because an untrusted project could use a
   link to redirect a generated file. The part of the path that the user gave with -o is exempt.
   Returns an exit code. */
int output_check_links(Driver *d, const char *path);

#endif
