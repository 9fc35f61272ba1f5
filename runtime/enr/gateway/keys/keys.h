/* API keys: what the gateway and the other subsystems use to check a request. The policy is in
   specs/keys/, and docs/enr/design/gateway.md#api-keys describes the design.

   A function with the parameter `why` writes a message for the client to it if it fails. */
#ifndef ENR_KEYS_KEYS_H
#define ENR_KEYS_KEYS_H

#include "enr/host/driver.h"

#include <keys/registry.h>

extern const host_Driver keys_driver;

enum { KEYS_ERROR_BYTES = 400, KEYS_NAME_BYTES = 64 };

typedef struct keys_Keys keys_Keys; /* the state of the driver of CORE_CHANNEL_keys */

/* A verified API key or a partner's share, for the duration of one request. */
typedef struct keys_Credential {
    keys_Keys *keys;
    dol_Context *memory; /* owns `capability` */
    keys_capability_Capability capability;
    char name[KEYS_NAME_BYTES];
    /* Differs between keys with one name, and between a key and those narrowed from it. */
    char fingerprint[NODE_ID + 1];
    char source[NODE_ADDRESS_BYTES]; /* see keys_subject_of; or the key of a partner's node */
    /* Whether the credential is still good for anything. */
    bool (*is_valid)(const struct keys_Credential *credential, char why[KEYS_ERROR_BYTES]);
    void *issuer; /* for `is_valid` */
} keys_Credential;

/* Whether a bearer token is meant as an API key. Clients without a key send any placeholder. */
bool keys_is_key(const char *token);
bool keys_exist(keys_Keys *keys);
/* False while the node may not know all blocks and ends of shares. */
bool keys_are_current(const keys_Keys *keys, char why[KEYS_ERROR_BYTES]);
/* Verifies an untrusted key. Returns NULL if it is forged, blocked or expired. */
keys_Credential *keys_authenticate(keys_Keys *keys, const char *token, const char *source,
                                   char why[KEYS_ERROR_BYTES]);
/* Returns a credential with a copy of `capability`. The caller sets the remaining fields. */
keys_Credential *keys_credential_new(keys_Keys *keys, const keys_capability_Capability *capability);
void keys_credential_free(keys_Credential *credential); /* accepts NULL */

/* Whether the caveats allow an access. The function sets access.now. `why` may be NULL. */
bool keys_allows(const keys_Credential *credential, keys_caveats_Access access,
                 char why[KEYS_ERROR_BYTES]);
/* Returns what all nodes have counted towards one of the credential's limits today. */
uint64_t keys_used(const keys_Credential *credential, const keys_capability_Limit *limit);
/* Must not be called from an effect of the core. */
void keys_charge(const keys_Credential *credential, uint64_t tokens, uint64_t credits);

/* ---- client addresses ---- */

/* Stores the name under which an address is blocked: an IPv4 address, or an IPv6 /64 prefix. */
void keys_subject_of(const struct sockaddr_in6 *address, char subject[NODE_ADDRESS_BYTES]);
bool keys_admits_address(keys_Keys *keys, const char *subject, char why[KEYS_ERROR_BYTES]);
/* Returns the addresses that this network has blocked. Must be called inside dol_call. */
dol_List_keys_registry_Block keys_blocked_addresses(dol_Context *ctx, keys_Keys *keys);
/* Returns the name of a partner whose block list has the address, or NULL. */
typedef const char *keys_Advisor(void *user, const char *subject);
void keys_set_advisor(keys_Keys *keys, keys_Advisor *advisor, void *user); /* accepts NULL */

/* ---- for all who check requests ---- */

/* Counts a refusal in the audit log, and logs it at a limited rate. `reason` must be a string
   literal. `source` names the client. */
void keys_log_refusal(keys_Keys *keys, const char *reason, const char *source, const char *why);
/* Stores 128 random bits in hexadecimal. */
void keys_random_id(char id[NODE_ID + 1]);
/* Stores a hash of a secret with the same form as a random id. */
void keys_id_of(dol_String secret, char id[NODE_ID + 1]);
/* Copies a message, and truncates it between two characters. */
void keys_copy_message(char why[KEYS_ERROR_BYTES], dol_String message);

#endif
