/* Reads dol.toml, the settings of a folder of sources. */
#ifndef DOLC_DRIVER_PROJECT_H
#define DOLC_DRIVER_PROJECT_H

#include "source/session.h"

#define PROJECT_FILE "dol.toml"

typedef VEC(const char *) Strings;

/* The settings. Paths are joined with the folder of the file. */
typedef struct Project {
    const char *name, *version; /* NULL if missing */
    Strings sources;            /* files and folders; by default the folder of the project */
    Strings include;            /* searched for modules after all folders of -I */
    Strings warnings;           /* flags for diags_set_warning */
} Project;

/* Reads `dir`/dol.toml with its tables [project] and [warnings]. Returns false after a
   diagnostic. */
bool project_load(Session *s, const char *dir, Project *p);
/* Returns `dir`/`name`, or just `name` if it is absolute or dir is ".". The result may be in the
   arena. */
const char *path_join(Arena *a, const char *dir, const char *name);

#endif
