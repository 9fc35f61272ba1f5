#include "enr/node/upgrade.h"

#include "enr/core/upgrade.h"
#include "enr/platform/storage/directory_format.h"

bool node_upgrade_begin(node_Node *node)
{
    char error[NODE_FORMAT_ERROR_BYTES];
    const node_Config *config = &node->config;
    uint8_t before = node_check_directory_format(config->directory, config->format, error);
    node->directory_format = node_migrate_directory(config->directory, config->format, error);
    if (!node->directory_format)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "%s", error);
    else if (node->directory_format != before)
        node_log_event(node, LOG_LEVEL_INFO, "upgrade.migrated",
                       "Migrated the data directory from format %d to format %d.", before,
                       node->directory_format);
    return node->directory_format != 0;
}

void node_upgrade_on_link(node_Node *node, node_Peer *peer)
{
    const mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_Linked,
                                         .as.Linked = {{dol_str(peer->id)}, peer->format}};
    if (node_is_connected(peer) && peer->format != peer->reported_format &&
        node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh,
                   core_pack(node->core, &mesh_messages_MeshCall_type, &call)))
        peer->reported_format = peer->format;
}

void node_upgrade_tick(node_Node *node)
{
    char error[NODE_FORMAT_ERROR_BYTES];
    const uint8_t active = core_ledger_format(node->mesh),
                  missing = core_missing_format(node->mesh);
    node_RaftStatus raft;
    node_raft_status(node, &raft);
    /* Only a voter's replica comes from the log. A failed write is tried again. Until it succeeds,
       an older version of enr can start, but stops voting at the entry that activates the format.
     */
    if (raft.votes && active > node->directory_format &&
        node_raise_directory_format(node->config.directory, active, error)) {
        node->directory_format = active;
        node_log_event(node, LOG_LEVEL_INFO, "upgrade.activated",
                       "The ledger uses format %d. Versions of enr that lack this format can no "
                       "longer use this data directory.",
                       active);
    }
    if (missing > node->reported_missing_format) {
        node->reported_missing_format = missing;
        node_log_event(node, LOG_LEVEL_ERROR, "upgrade.required",
                       "The ledger needs format %d, but this node supports formats up to %d, so it "
                       "cannot vote. Upgrade enr, or remove the setting node.max_format.",
                       missing, core_own_format(node->mesh));
    }
}
