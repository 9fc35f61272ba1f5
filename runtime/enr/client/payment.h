/* Payment requests that are repeated with one idempotency key until their outcome is known. Private
   to libenr and the enr program. */
#ifndef ENR_CLIENT_PAYMENT_H
#define ENR_CLIENT_PAYMENT_H

#include "enr/client/http.h"

enum { CLIENT_KEY_BYTES = 256 /* including the NUL */ };

#define CLIENT_KEY_SYNTAX                                                                    \
    "an idempotency key has 1 to 255 printable ASCII characters, and does not begin or end " \
    "with a space"
/* Whether `key` satisfies CLIENT_KEY_SYNTAX, so that an HTTP header can carry it unchanged. */
bool client_is_key(const char *key);

typedef struct client_Payment {
    const char *directory; /* the node's data directory */
    const char *path;      /* of a POST request without a body, or NULL to look up the key */
    uint64_t purchase;     /* the amount if the path is /v1/pay with a payee, and otherwise 0 */
    unsigned timeout_s;    /* for all attempts together */
    char key[CLIENT_KEY_BYTES]; /* if it is empty, it receives a key from the node */
    /* An optional function that is called if the node has not issued a key after a second, and if
       the outcome is still unknown after a second. `key` is empty in the first case. */
    void (*on_delay)(const struct client_Payment *payment);
} client_Payment;

typedef enum client_Outcome {
    CLIENT_DONE,
    CLIENT_REFUSED,
    CLIENT_UNKNOWN,
    CLIENT_FAILED /* no attempt of this call reached the ledger; the response has the error */
} client_Outcome;

/* Sends a payment request until its outcome is known or the time is up, even across a restart of
   the node. *response receives the last response, which the caller frees. */
client_Outcome client_pay(client_Payment *payment, client_Response *response);

#endif
