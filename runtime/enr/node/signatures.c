#include "enr/node/signatures.h"

#include "enr/node/node.h"

void node_core_sign(void *user, core_Purpose purpose, dol_String bytes,
                    uint8_t proof[CORE_PROOF_BYTES])
{
    const node_Node *node = user;
    node_sign_for_core(&node->network, &node->me, purpose, bytes, proof);
}

core_Verdict node_core_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                              dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES])
{
    node_Node *node = user;
    const node_Peer *peer = node_peer_by_id(&node->peers, by.data, by.len);
    if (!peer)
        return CORE_UNKNOWN_SIGNER;
    if (peer->revoked && keys == CORE_CURRENT_KEY)
        return CORE_FORGED;
    if (node_is_core_signature(&node->network, peer, purpose, keys, bytes, proof))
        return CORE_SIGNED;
    node->counts.verdicts[NODE_BAD_SIGNATURE]++;
    node_log_event(node, LOG_LEVEL_WARN, "ledger.bad_signature",
                   "Ignored a message with an invalid signature, in the name of node %s.",
                   peer->name);
    return CORE_FORGED;
}
