/* Pairing: a machine that knows a code of six digits gets an invitation token from the inviter, and
   then joins with that token. The four messages have the type NODE_PAIR, on a stranger stream:

       client  its SPAKE2 message
       server  its SPAKE2 message and its proof; or NODE_REFUSED
       client  its proof
       server  the token

   The exchange is bound to a secret that is exported from the TLS connection, so a relay in the
   middle, which has two connections, gives the two ends different keys. */
#ifndef ENR_NET_PAIRING_H
#define ENR_NET_PAIRING_H

#include "enr/base/crypto/crypto.h"
#include "enr/platform/identity/invitations.h"
#include "enr/platform/net/stream.h"

enum {
    NODE_CODE_DIGITS = 6,
    NODE_PAIRING_ATTEMPTS = 3, /* that a code allows, on either side */
    NODE_PROOF_BYTES = 32,
    NODE_TOKEN_CHARS = 2 * sizeof(node_Token)
};

/* With these, each side shows that it has the key. */
typedef struct node_Proofs {
    uint8_t client[NODE_PROOF_BYTES], server[NODE_PROOF_BYTES];
} node_Proofs;

/* Begins the exchange on a ready stream, and stores the message for the peer. */
CryptoPake *node_pairing_start(const node_Stream *stream, const char *code,
                               uint8_t message[CRYPTO_PAKE_MESSAGE]);
/* Frees `pake`. Returns false if the peer's message is malformed. */
bool node_pairing_finish(CryptoPake *pake, const uint8_t message[CRYPTO_PAKE_MESSAGE],
                         node_Proofs *proofs);

typedef struct node_Paired {
    char token[NODE_TOKEN_CHARS + 1];
    char address[NODE_ENDPOINT_BYTES]; /* at which the inviter was reached */
} node_Paired;

/* Presents `code` to the nodes at the comma-separated `addresses`, or if that is NULL, to those
   that mDNS finds. The function blocks. It returns false after printing an error. */
bool node_pair(const node_Identity *me, const char *addresses, const char *code,
               node_Paired *result);

#endif
