/* Connects the Spirits subsystem with the ledger, for both the daemon and the simulator. Actions
   and results arrive as effects, which must not call the core, so they are queued. */
#ifndef ENR_CORE_RUNS_H
#define ENR_CORE_RUNS_H

#include "enr/base/common/bytes.h"
#include "enr/core/holds.h"

#include <spirits/subsystem.h>

/* Set the first three fields, and zero the others. */
typedef struct core_Runs {
    core_Holds *holds;
    /* Receives every action except Hold and Settle, and may call the core. */
    void (*perform)(void *user, const spirits_subsystem_Action *action);
    void *user;
    dol_Context *writing, *reading;
    node_Bytes queue;
    struct core_RunHold *open;
} core_Runs;

/* After either function, the driver must soon call core_runs_work. `result` answers a Lease. */
void core_runs_on_action(core_Runs *runs, const spirits_subsystem_Action *action);
void core_runs_on_result(core_Runs *runs, const economy_calls_PaymentResult *result);
void core_runs_work(core_Runs *runs);
void core_runs_free(core_Runs *runs);

#endif
