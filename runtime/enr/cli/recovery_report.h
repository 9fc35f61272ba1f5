/* Prints what `enr admin recover` would do, or has done. */
#ifndef ENR_CLI_RECOVERY_REPORT_H
#define ENR_CLI_RECOVERY_REPORT_H

#include "enr/cluster/recovery/plan.h"
#include "enr/host/inventory.h"

/* What the node has besides balances. */
typedef struct enr_Estate {
    host_Inventory inventory;
    host_Inheritance inheritance;
    node_Bytes missing; /* the titles of the entries whose content is on other nodes */
} enr_Estate;

void enr_print_recovery(const recovery_Plan *plan, const enr_Estate *estate);
/* `archive` is the directory with the old generation's files, or NULL in a dry run. */
void enr_print_recovery_json(const recovery_Plan *plan, const enr_Estate *estate,
                             const char *archive);

#endif
