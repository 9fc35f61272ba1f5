#include "enr/node/signatures.h"

#include "enr/node/node.h"

/* Prepends the network id, so that a signature is invalid in any other network. */
static node_Bytes signed_bytes(const node_Network *network, dol_String bytes)
{
    node_Bytes message = {0};
    node_bytes_append(&message, network->id, NODE_NETWORK);
    node_bytes_append(&message, bytes.data, bytes.len);
    return message;
}

void node_core_sign(void *user, core_Purpose purpose, dol_String bytes,
                    uint8_t proof[CORE_PROOF_BYTES])
{
    const node_Node *node = user;
    node_Bytes message = signed_bytes(&node->network, bytes);
    node_sign(&node->me, core_purpose_name(purpose), message.data, message.len, proof);
    node_bytes_free(&message);
}

bool node_is_core_signature(const node_Network *network, const node_Peer *signer,
                            core_Purpose purpose, core_KeySet keys, dol_String bytes,
                            const uint8_t proof[CORE_PROOF_BYTES])
{
    node_Bytes message = signed_bytes(network, bytes);
    bool valid = node_peer_signed(signer, keys == CORE_ANY_KEY, core_purpose_name(purpose),
                                  message.data, message.len, proof);
    node_bytes_free(&message);
    return valid;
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
