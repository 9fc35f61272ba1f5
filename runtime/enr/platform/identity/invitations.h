/* Invitations. Each is a file in the inviter's directory `invitations`, named after the hash of its
   secret. An invitation is valid only at that node, so revoking the node voids it. */
#ifndef ENR_IDENTITY_INVITATIONS_H
#define ENR_IDENTITY_INVITATIONS_H

#include "enr/platform/identity/peers.h"
#include "enr/core/core.h"
#include "enr/platform/tlog/save.h"

#include <trust/actions.h>

enum { NODE_SECRET_BYTES = 16 };

/* The contents of a token. The struct has no padding, and a token is its bytes in hexadecimal. */
typedef struct node_Token {
    uint8_t secret[NODE_SECRET_BYTES];
    uint8_t inviter_id[NODE_ID / 2];
    uint8_t inviter_key[NODE_ID / 2]; /* the fingerprint of the inviter's current key */
    uint8_t network[NODE_NETWORK];
} node_Token;

enum { NODE_MODELS_BYTES = 1000 };

typedef struct node_Invitation {
    unsigned rights;                /* a set of NODE_RIGHT_ flags */
    uint64_t credits;               /* that the inviter pays the new member */
    char models[NODE_MODELS_BYTES]; /* see trust.actions.Terms; has no white space */
} node_Invitation;

/* Stores a single-use invitation that is valid for an hour, and returns its token, which the caller
   frees. On failure, returns NULL and sets errno. */
char *node_invite(const char *directory, const node_Peers *peers, node_Invitation invitation);
/* Looks up an invitation by its secret in hexadecimal. Returns NULL if the invitation is valid, and
   otherwise a static message. */
const char *node_find_invitation(const char *directory, dol_String secret,
                                 node_Invitation *invitation);
/* Deletes an invitation. That is durable no later than the next shared entry of `logs`. On failure,
   returns false and sets errno. */
bool node_use_invitation(const char *directory, dol_String secret, tlog_Store *logs);
void node_delete_invitations(const char *directory);

#endif
