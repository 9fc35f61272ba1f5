/* Turns the command-line arguments into a list of input files. */
#ifndef DOLC_DRIVER_INPUT_H
#define DOLC_DRIVER_INPUT_H

#include "driver/options.h"
#include "driver/project.h"

typedef struct Inputs {
    Strings files;       /* in argument order, without duplicates; directory entries are sorted */
    Strings search;      /* import directories: -I, project `include`, then the stdlib;
                            NULL-terminated */
    const char *project; /* the name in the dol.toml that supplied the first file, or NULL */
} Inputs;

/* Returns the directory of the running executable, or NULL if it is unknown. An uninstalled or
   relocated dolc finds its data files relative to this directory. */
const char *program_folder(Arena *a);
/* Fills in *in from the command-line arguments. An argument is a file, "-", or a directory. A
   directory stands for the sources listed in its dol.toml, or else for all .dol files under it.
   Without arguments, the nearest dol.toml in the current directory or its parents is used. Returns
   false after reporting a diagnostic. */
bool inputs_collect(Session *s, const Options *o, Inputs *in);

#endif
