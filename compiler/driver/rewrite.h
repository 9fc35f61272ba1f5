/* Shared by fmt and migrate, the commands that change sources. */
#ifndef DOLC_DRIVER_REWRITE_H
#define DOLC_DRIVER_REWRITE_H

#include "driver/driver.h"

/* Writes `text` to `path` as the new content of `f`, unless it is unchanged. If `path` is "-",
   always writes it to stdout. With --check or --diff, only reports whether or how the file would
   change. Returns the exit code. */
int rewrite_settle(Driver *d, SourceFile *f, const char *path, const Out *text);

#endif
