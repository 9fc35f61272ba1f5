/* Signatures in the decision log. They prove offline which node made a decision, and that the
   record has not been altered. */
#ifndef ENR_GATEWAY_SEAL_H
#define ENR_GATEWAY_SEAL_H

#include "enr/base/crypto/keys.h"

#include <gateway/balancer.h>

typedef enum gateway_Sealed { SEAL_MISSING, SEAL_GOOD, SEAL_WRONG } gateway_Sealed;

/* gateway_seal and gateway_sealed must be called inside dol_call. */

/* Buffers for the public key and the signature of a decision record, in hexadecimal. */
typedef struct gateway_Digits {
    char key[2 * NODE_KEY + 1], signature[2 * NODE_SIGNATURE + 1];
} gateway_Digits;

/* Signs the routing input and the decision. record->seal points into `digits` afterwards. */
void gateway_seal(dol_Context *ctx, const node_Identity *identity, gateway_Digits *digits,
                  gateway_balancer_Record *record);

/* Verifies a record's signature. */
gateway_Sealed gateway_sealed(dol_Context *ctx, const gateway_balancer_Record *record);

enum { GATEWAY_LINE_HASH_BYTES = 65 };
/* Hashes a line without its line feed, for Record.previous. */
void gateway_hash_line(const char *line, size_t len, char hex[GATEWAY_LINE_HASH_BYTES]);

#endif
