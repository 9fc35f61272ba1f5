/* Reads the project file, dol.toml. */
#ifndef DOLC_DRIVER_PROJECT_H
#define DOLC_DRIVER_PROJECT_H

#include "source/session.h"

#define PROJECT_FILE "dol.toml"

typedef VEC(const char *) Strings;

/* A project's settings. Relative paths have been resolved against the directory of dol.toml, and
   all paths are inside that directory. */
typedef struct Project {
    const char *name, *version; /* NULL if missing */
    Strings sources;            /* files and directories; by default the project directory */
    Strings include;            /* searched for modules after all -I directories */
    Strings warnings;           /* flags for diags_set_warning */
} Project;

/* Reads the tables [project] and [warnings] of `dir`/dol.toml into *p. Returns false after
   reporting an error. */
bool project_load(Session *s, const char *dir, Project *p);
/* Returns the path `dir`/`name`. Returns just `name` if `name` is absolute or `dir` is ".". The
   result is either one of the arguments or a string allocated in `a`. */
const char *path_join(Arena *a, const char *dir, const char *name);

#endif
