/* The daemon's implementation of `sign` and `verify` in core_Effects. Only this file maps the node
   ids in the core's signatures to keys. `user` is the node_Node. */
#ifndef ENR_NODE_SIGNATURES_H
#define ENR_NODE_SIGNATURES_H

#include "enr/platform/identity/core_signatures.h"

void node_core_sign(void *user, core_Purpose purpose, dol_String bytes,
                    uint8_t proof[CORE_PROOF_BYTES]);
/* Also counts and logs a forged signature. */
core_Verdict node_core_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                              dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES]);

#endif
