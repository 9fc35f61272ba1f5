/* Collects the measurements from which specs/node/entropy.dol derives the node's entropy. */
#include "enr/node/api/api_internal.h"

enr_core_EntropyAccount api_entropy(dol_Context *ctx, const node_Node *node,
                                    const dol_Option_node_api_BalancesResponse *ledger)
{
    node_RaftStatus raft;
    node_raft_status(node, &raft);
    const node_entropy_LogUsage log = {.bytes = raft.log_bytes,
                                       .entries = raft.entries,
                                       .max_entries = NODE_MAX_LOG_ENTRIES,
                                       .committed = raft.committed,
                                       .applied = raft.applied};
    dol_List_UInt64 offsets = {dol_alloc(ctx, node->peers.count * sizeof(uint64_t)), 0, 0};
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (node_is_connected(peer) && peer->has_clock)
            offsets.data[offsets.len++] = node_clock_offset_ms(node, peer);
    }
    uint64_t age_ms = ledger->some && ledger->value.age_ms.some ? ledger->value.age_ms.value : 0;
    return node_entropy_measured_entropy(ctx, &core_state(node->mesh)->mesh,
                                         &node->resources.process, &log, age_ms, offsets);
}
