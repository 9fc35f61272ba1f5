/* Implements `dolc check --data`. */
#ifndef DOLC_DRIVER_CHECK_DATA_H
#define DOLC_DRIVER_CHECK_DATA_H

#include "driver/pipeline.h"

/* Replaces the glob patterns of --data in d->options with the files that they match. */
void check_data_collect(Driver *d);
/* Checks that --data, --as and --data-format are consistent. If not, reports a usage error and
   returns false. */
bool check_data_asked(Driver *d);
/* Returns the type `name`, the argument of `option`. Returns NULL after a usage error. */
HType *option_type(Driver *d, HProgram *hir, const char *option, const char *name);
/* Checks the files of --data. Errors are reported as diagnostics in the session. */
void check_data(Driver *d, HProgram *hir);

#endif
