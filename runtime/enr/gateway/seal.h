/* Signatures of recorded decisions. Whoever has a record can check without a network which node has
   decided, and that nothing was changed since. */
#ifndef ENR_GATEWAY_SEAL_H
#define ENR_GATEWAY_SEAL_H

#include "enr/identity/keys.h"

#include <node/node.h> /* generated */

typedef enum gateway_Sealed { SEAL_MISSING, SEAL_GOOD, SEAL_WRONG } gateway_Sealed;

/* Both functions must be called inside of a dol_call. */

/* The texts of a seal. */
typedef struct gateway_Digits {
    char key[2 * NODE_KEY + 1], signature[2 * NODE_SIGNATURE + 1];
} gateway_Digits;

/* Signs the question and the decision of a record. The seal points to `digits`. */
void gateway_seal(dol_Context *ctx, const node_Identity *identity, gateway_Digits *digits,
                  gateway_balancer_Record *record);

/* Checks the seal of a record. If it is good, `name` is the node that has signed it. */
gateway_Sealed gateway_sealed(dol_Context *ctx, const gateway_balancer_Record *record,
                              char name[NODE_NAME + 1]);

#endif
