/* The file in which a node stores the signed snapshot of each region. */
#ifndef ENR_RECOVERY_SNAPSHOTS_H
#define ENR_RECOVERY_SNAPSHOTS_H

#include "enr/core/snapshots.h"
#include "enr/identity/peers.h"

#define RECOVERY_SNAPSHOTS_FILE "snapshots"

/* Reads the file of a data directory into memory of `ctx`. Omits each snapshot that has an invalid
   signature, and counts those in *rejected. Returns NULL, or why the file cannot be used; *stored
   is then empty. A missing file counts as empty. */
const char *recovery_read_snapshots(dol_Context *ctx, const char *directory,
                                    const node_Peers *peers, recovery_subsystem_Call *stored,
                                    uint32_t *rejected);

#endif
