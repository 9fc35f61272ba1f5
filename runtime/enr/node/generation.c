#include "enr/node/generation.h"

#include "enr/platform/identity/generation.h"

#include <stdlib.h>
#include <string.h>

bool node_resume_switch(node_Node *node, const char *config_path)
{
    char archive[NODE_PATH];
    if (!node_is_switch_pending(&node->config))
        return true;
    node_log_event(node, LOG_LEVEL_WARN, "recovery.resumed",
                   "Completing the interrupted switch to the next generation of the network.");
    return node_finish_switch(&node->config, archive) &&
           node_read_config(config_path, &node->config);
}

static int compare_ids(const void *a, const void *b)
{
    const dol_Map_enr_types_NodeId_enr_core_Credits_entry *first = a, *second = b;
    return strcmp(first->key.value.data, second->key.value.data);
}

dol_Map_enr_types_NodeId_enr_core_Credits node_recovered_balances(const node_Network *network)
{
    dol_Map_enr_types_NodeId_enr_core_Credits map = {0};
    map.entries = node_alloc(network->successor_count + 1, sizeof *map.entries);
    for (size_t i = 0; i < network->successor_count; i++) {
        if (!network->successors[i].credits)
            continue;
        map.entries[map.len].key.value = dol_str(network->successors[i].id);
        map.entries[map.len++].value.amount = network->successors[i].credits;
    }
    qsort(map.entries, map.len, sizeof *map.entries, compare_ids);
    return map;
}

void node_on_superseded(node_Node *node, node_Peer *peer)
{
    bool is_known = node_recovered_peer(node, true) != NULL;
    peer->is_in_later_generation = true;
    if (!is_known && node_recovered_peer(node, true))
        node_log_event(node, LOG_LEVEL_ERROR, "recovery.superseded",
                       "Node %s has moved to a later generation of the network, which refuses "
                       "this node. Run 'enr status' to see how to follow it.",
                       peer->name);
}

const node_Peer *node_recovered_peer(const node_Node *node, bool may_vote)
{
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (peer->is_in_later_generation && !peer->revoked &&
            may_vote == ((peer->rights & NODE_RIGHT_VOTE) != 0))
            return peer;
    }
    return NULL;
}
