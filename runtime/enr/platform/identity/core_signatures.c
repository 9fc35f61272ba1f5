#include "enr/platform/identity/core_signatures.h"

/* Prepends the network id, so that a signature is invalid in any other network. */
static node_Bytes signed_bytes(const node_Network *network, dol_String bytes)
{
    node_Bytes message = {0};
    node_bytes_append(&message, network->id, NODE_NETWORK);
    node_bytes_append(&message, bytes.data, bytes.len);
    return message;
}

void node_sign_for_core(const node_Network *network, const node_Identity *me, core_Purpose purpose,
                        dol_String bytes, uint8_t proof[CORE_PROOF_BYTES])
{
    node_Bytes message = signed_bytes(network, bytes);
    node_sign(me, core_purpose_name(purpose), message.data, message.len, proof);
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
