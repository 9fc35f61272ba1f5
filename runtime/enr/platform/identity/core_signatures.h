/* The signatures inside the core's messages, which are valid in only one network. */
#ifndef ENR_IDENTITY_CORE_SIGNATURES_H
#define ENR_IDENTITY_CORE_SIGNATURES_H

#include "enr/core/core.h"
#include "enr/platform/identity/peers.h"

void node_sign_for_core(const node_Network *network, const node_Identity *me, core_Purpose purpose,
                        dol_String bytes, uint8_t proof[CORE_PROOF_BYTES]);
/* Does not check whether the signer is revoked. */
bool node_is_core_signature(const node_Network *network, const node_Peer *signer,
                            core_Purpose purpose, core_KeySet keys, dol_String bytes,
                            const uint8_t proof[CORE_PROOF_BYTES]);

#endif
