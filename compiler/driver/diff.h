/* Unified diffs, for fmt --diff and fix --diff. */
#ifndef DOLC_DRIVER_DIFF_H
#define DOLC_DRIVER_DIFF_H

#include "util/out.h"

typedef struct Text {
    const char *data;
    size_t len;
} Text;

/* Appends the difference between two versions of `path` in the format of `patch`, with three lines
   of context. Appends nothing if they are equal. */
void diff_unified(Out *out, Arena *a, const char *path, Text before, Text after);

#endif
