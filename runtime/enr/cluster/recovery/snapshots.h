/* The files in which a node stores the signed snapshot and the certified voters of each region. */
#ifndef ENR_RECOVERY_SNAPSHOTS_H
#define ENR_RECOVERY_SNAPSHOTS_H

#include "enr/core/snapshots.h"
#include "enr/platform/identity/peers.h"

#define RECOVERY_SNAPSHOTS_FILE "snapshots"

/* Reads the file of a data directory into memory of `ctx`. Omits the signatures of nodes that may
   not vote. Omits each snapshot that then has an invalid signature or none, and counts those in
   *rejected. Returns NULL, or why the file cannot be used; *stored is then empty. A missing file
   counts as empty. */
const char *recovery_read_snapshots(dol_Context *ctx, const char *directory,
                                    const node_Peers *peers, recovery_subsystem_Call *stored,
                                    uint32_t *rejected);

typedef dol_Map_enr_types_RegionId_mesh_certificates_RegionVoters recovery_Voters;

/* Reads the file `voters` into memory of `ctx`. The result is empty if the file is unusable. */
recovery_Voters recovery_read_voters(dol_Context *ctx, const char *directory);

#endif
