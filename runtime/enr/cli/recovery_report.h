/* Prints what `enr recover` would do, or has done. */
#ifndef ENR_CLI_RECOVERY_REPORT_H
#define ENR_CLI_RECOVERY_REPORT_H

#include "enr/cluster/recovery/plan.h"

void enr_print_recovery(const recovery_Plan *plan);
/* `archive` is the directory with the old generation's files, or NULL in a dry run. */
void enr_print_recovery_json(const recovery_Plan *plan, const char *archive);

#endif
