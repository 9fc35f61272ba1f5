#include "enr/node/upkeep.h"

#include "enr/base/os/files.h"
#include "enr/host/durable.h"
#include "enr/host/inventory.h"
#include "enr/node/host.h"
#include "enr/node/replication.h"
#include "enr/platform/tlog/inner.h"

#include <logs/policy.h>

#include <stdlib.h>
#include <unistd.h>

enum { COLLECTION_INTERVAL_S = 3600, PROBE_BYTES = 64 << 10 };

static uint64_t trusted_wall_ms(const node_Node *node)
{
    return node->host.wrong_clock ? 0 : os_system_time_ms();
}

/* ---- catching up ---- */

static bool has_caught_up(const node_Node *node)
{
    logs_policy_Agreement agreement = {0};
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (peer->revoked || !peer->rights || peer == node_self(&node->peers))
            continue;
        bool has_agreed = node_replication_has_agreed(node, peer);
        agreement.peers++;
        agreement.agreeing += has_agreed;
        agreement.has_admin |= has_agreed && peer->rights & NODE_RIGHT_ADMIN;
    }
    return logs_policy_Agreement_suffices(node->logs->policy, &agreement);
}

static void set_behind(node_Node *node, bool is_behind)
{
    node->host.is_behind = is_behind;
    node_bytestreams_refuse(node->bytestreams, is_behind);
    node_submit(
        node, CORE_CHANNEL_mesh,
        &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Drain, .as.Drain.on = is_behind});
    if (is_behind)
        node_log_event(node, LOG_LEVEL_WARN, "storage.behind",
                       "After a failed write or a restore, this node may lack a block or a "
                       "revocation. It serves no other machine until it has caught up with its "
                       "peers, or you run 'enr admin drain off'.");
    else
        node_log_event(node, LOG_LEVEL_INFO, "storage.caught_up", "This node serves others again.");
}

void node_resume_serving(node_Node *node)
{
    node->upkeep.is_overridden = true;
    if (node->host.is_behind)
        set_behind(node, false);
}

static void follow_disk(node_Node *node, bool is_failing)
{
    node_Upkeep *upkeep = &node->upkeep;
    upkeep->has_caught_up = upkeep->has_caught_up || has_caught_up(node);
    if (node->host.is_behind ? upkeep->has_caught_up
                             : is_failing && !upkeep->has_caught_up && !upkeep->is_overridden)
        set_behind(node, !node->host.is_behind);
    if (!is_failing && upkeep->has_caught_up)
        host_clear_unsaved_mark(&node->host);
}

void node_upkeep_begin(node_Node *node)
{
    char path[TLOG_PATH_BYTES];
    void *zeros = node_alloc(PROBE_BYTES, 1);
    bool is_writable =
        os_replace_file(tlog_path(path, node->logs->directory, "probe"), zeros, PROBE_BYTES, 0600);
    unlink(path);
    free(zeros);
    follow_disk(node, host_load_unsaved_mark(&node->host) || !is_writable);
}

/* ---- compaction ---- */

static void compact(node_Node *node, tlog_Size size)
{
    host_Inventory inventory;
    node_Bytes bundle = {0};
    uint64_t own_bytes = 0, other_bytes = 0;
    host_inventory_read(&inventory, node_storages, &node->roster);
    for (uint32_t i = 0; i < inventory.count; i++)
        inventory.items[i].is_droppable = !strcmp(inventory.entries[i].author, node->me.id) &&
                                          tlog_is_data_life(inventory.entries[i].life);
    const bool *needed = host_inventory_needed(
        &inventory,
        (logs_lifecycle_Horizon){trusted_wall_ms(node), size.bytes > logs_retention_TIGHT_BYTES});
    for (uint32_t i = 0; i < inventory.count; i++) {
        const tlog_Entry *entry = &inventory.entries[i];
        bool is_kept = inventory.items[i].is_droppable && needed[i];
        if (needed[i])
            *(is_kept ? &own_bytes : &other_bytes) += entry->len + logs_policy_ENTRY_OVERHEAD_BYTES;
        if (is_kept)
            tlog_bundle_append(&bundle, entry->data, entry->len);
    }
    bool is_due = inventory.is_complete &&
                  logs_retention_is_worth_compacting(node->logs->policy, size.bytes, own_bytes,
                                                     other_bytes, size.logs);
    host_inventory_free(&inventory);
    if (is_due && tlog_compact(node->logs, &bundle))
        node_log_event(node, LOG_LEVEL_DEBUG, "storage.compacted",
                       "Compacted this node's data logs from %" PRIu64 " to %" PRIu64 " bytes.",
                       size.bytes, own_bytes);
    else if (is_due)
        node->upkeep.next_compaction_s = node->host.seconds + COLLECTION_INTERVAL_S;
    node->upkeep.examination =
        (logs_retention_Examination){.bytes = tlog_own_data_size(node->logs).bytes,
                                     .needed_bytes = own_bytes + other_bytes,
                                     .at_s = node->host.seconds};
    node_bytes_free(&bundle);
}

/* A node that was restored from a backup must first learn what it has deleted since. */
static void consider_compaction(node_Node *node)
{
    const node_Upkeep *upkeep = &node->upkeep;
    const tlog_Size size = tlog_own_data_size(node->logs);
    if (!node_self(&node->peers)->revoked && !node->leaving &&
        node->host.seconds >= upkeep->next_compaction_s &&
        logs_retention_Examination_is_due(node->logs->policy, &upkeep->examination, size.bytes,
                                          size.logs, node->host.seconds, upkeep->has_caught_up))
        compact(node, size);
}

void node_upkeep_tick(node_Node *node)
{
    node_Upkeep *upkeep = &node->upkeep;
    tlog_Store *logs = node->logs;
    follow_disk(node, logs->has_save_failed[TLOG_SHARED] || logs->has_save_failed[TLOG_AUDIT]);
    uint64_t seconds = node->host.seconds, shape = tlog_epoch(logs) + logs->count;
    if (shape != upkeep->shape || seconds >= upkeep->next_collection_s) {
        bool is_done = tlog_collect(logs, trusted_wall_ms(node));
        upkeep->next_collection_s = seconds + (is_done ? COLLECTION_INTERVAL_S : 1);
        upkeep->shape = tlog_epoch(logs) + logs->count;
    }
    if (!logs->has_save_failed[TLOG_SHARED])
        consider_compaction(node);
}
