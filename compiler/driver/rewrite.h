/* Shared by fmt and migrate, the commands that change sources. */
#ifndef DOLC_DRIVER_REWRITE_H
#define DOLC_DRIVER_REWRITE_H

#include "driver/driver.h"

/* Saves `text`, the new contents of `f`, to `path`. The file is left alone if nothing changed, but
   the path "-" always prints `text` to stdout. With --check, only reports whether the file would
   change; with --diff, only prints the difference. Returns the exit code. */
int rewrite_settle(Driver *d, SourceFile *f, const char *path, const Out *text);

#endif
