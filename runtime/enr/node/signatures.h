/* The daemon's implementation of `sign` and `verify` in core_Effects. Only this file maps the node
   ids in the core's signatures to keys. `user` is the node_Node. */
#ifndef ENR_NODE_SIGNATURES_H
#define ENR_NODE_SIGNATURES_H

#include "enr/core/core.h"
#include "enr/identity/peers.h"

void node_core_sign(void *user, core_Purpose purpose, dol_String bytes,
                    uint8_t proof[CORE_PROOF_BYTES]);
/* Also counts and logs a forged signature. */
core_Verdict node_core_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                              dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES]);
/* Verifies a signature that node_core_sign has made, without a running node. Does not check whether
   the signer is revoked. */
bool node_is_core_signature(const node_Network *network, const node_Peer *signer,
                            core_Purpose purpose, core_KeySet keys, dol_String bytes,
                            const uint8_t proof[CORE_PROOF_BYTES]);

#endif
