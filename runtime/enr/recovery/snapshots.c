#include "enr/recovery/snapshots.h"

#include "enr/config/config.h"
#include "enr/identity/roster.h"
#include "enr/node/signatures.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

enum { MAX_FILE_BYTES = 64 << 20 };

typedef struct Reading {
    dol_String bytes;
    const node_Peers *peers;
    recovery_subsystem_Call stored;
    uint32_t rejected;
} Reading;

static bool is_signed(dol_Context *ctx, const node_Peers *peers,
                      const recovery_snapshot_SignedSnapshot *snapshot)
{
    dol_String bytes = core_snapshot_signed_bytes(ctx, &snapshot->snapshot);
    for (uint32_t i = 0; i < snapshot->signatures.len; i++) {
        const mesh_certificates_VoterSignature *signature = &snapshot->signatures.data[i];
        const node_Peer *peer =
            node_peer_by_id(peers, signature->by.value.data, signature->by.value.len);
        if (!peer || signature->proof.len != CORE_PROOF_BYTES ||
            !node_is_core_signature(peers->network, peer, CORE_PURPOSE_SNAPSHOT, CORE_ANY_KEY,
                                    bytes, signature->proof.data))
            return false;
    }
    return snapshot->signatures.len > 0;
}

static void decode(dol_Context *ctx, void *data)
{
    Reading *reading = data;
    core_decode(ctx, &recovery_subsystem_Call_type, reading->bytes, &reading->stored);
    dol_Map_enr_types_RegionId_recovery_snapshot_SignedSnapshot *map = &reading->stored.snapshots;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < map->len; i++)
        if (map->entries[i].key.value == map->entries[i].value.snapshot.region.value &&
            is_signed(ctx, reading->peers, &map->entries[i].value))
            map->entries[kept++] = map->entries[i];
    reading->rejected = map->len - kept;
    map->len = kept;
}

const char *recovery_read_snapshots(dol_Context *ctx, const char *directory,
                                    const node_Peers *peers, recovery_subsystem_Call *stored,
                                    uint32_t *rejected)
{
    char path[NODE_PATH];
    node_Bytes file;
    *stored = (recovery_subsystem_Call){0};
    *rejected = 0;
    snprintf(path, sizeof path, "%s/%s", directory, RECOVERY_SNAPSHOTS_FILE);
    if (!node_read_file(path, MAX_FILE_BYTES, &file))
        return errno == ENOENT ? NULL : strerror(errno);
    Reading reading = {.bytes = {(const char *)file.data, file.len}, .peers = peers};
    bool is_decoded = dol_call(ctx, NULL, decode, &reading);
    node_bytes_free(&file);
    if (!is_decoded)
        return "the file is damaged";
    *stored = reading.stored;
    *rejected = reading.rejected;
    return NULL;
}
