/* The idempotency keys of payment requests.

   A client may choose any key. A key that the node issues has the form enr-STAMP-RANDOM or
   enr-STAMP-RANDOM-REGION; see IdempotencyKey in specs/enr/idempotency.dol. */
#ifndef ENR_API_IDEMPOTENCY_H
#define ENR_API_IDEMPOTENCY_H

#include "enr/node/api/api_internal.h"
#include "enr/client/payment.h"

#define API_KEY_HEADER "Idempotency-Key"

typedef struct api_Key {
    char text[CLIENT_KEY_BYTES];
    economy_calls_CallKey value;
} api_Key;

/* On failure, these functions respond with an error and return false. `purchase` is the amount of a
   purchase that may be paid from a remote balance, or 0 for any other request. */

/* Parses a key. An error message begins with `place`. */
bool api_parse_key(http_Request *request, const char *place, const char *text, api_Key *key);
/* Creates an unused key. */
bool api_issue_key(node_Api *api, http_Request *request, uint64_t purchase, api_Key *key);
/* Reads the request's key, or issues one if it has none. The digest covers the request's path. */
bool api_read_key(node_Api *api, http_Request *request, uint64_t purchase, api_Key *key);

/* Adds a parameter of the request to the key's digest. The ledger stores digests, so the parameters
   of a route and their order must never change. */
void api_digest(api_Key *key, const char *string, uint64_t integer);

#endif
