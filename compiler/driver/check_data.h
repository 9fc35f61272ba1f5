/* Implements `dolc check --data`. */
#ifndef DOLC_DRIVER_CHECK_DATA_H
#define DOLC_DRIVER_CHECK_DATA_H

#include "driver/pipeline.h"

/* Replaces the glob patterns of --data in d->options with the files that they match. */
void check_data_collect(Driver *d);
/* Checks that --data, --as and --data-format are consistent. If not, reports a usage error and
   returns false. */
bool check_data_asked(Driver *d);
/* Checks the files of --data. Errors are reported as diagnostics in the session. */
void check_data(Driver *d, HProgram *hir);

#endif
