/* libenr: a C client for the ENR node on the local machine. It makes payments, quotes prices and
   reports events. Link with -lenr; the library depends only on the C library.

   A client must not be used by two threads at once. Functions that return enr_Result block until
   the node responds, with a timeout of one minute per request. */
#ifndef ENR_CLIENT_H
#define ENR_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#if defined __cplusplus
extern "C" {
#endif

/* libenr is compiled with hidden visibility and exports only the declarations below. */
#if defined __GNUC__
#pragma GCC visibility push(default)
#endif

/* Buffer sizes for a node id and a signature: hexadecimal strings, including the NUL. */
enum { ENR_ID_BYTES = 33, ENR_SIGNATURE_BYTES = 129 };

typedef enum enr_Result {
    ENR_OK,
    ENR_REFUSED, /* insufficient credits, an unavailable payee, or an invalid signature */
    /* The ledger is unavailable or the request timed out. The outcome of a payment is unknown:
       repeat the call with enr_last_key, or pass that key to enr_payment. */
    ENR_RETRY,
    ENR_INVALID,    /* an argument is invalid; see enr_last_error */
    ENR_UNREACHABLE /* the node is not running, or its response to a query is malformed */
} enr_Result;

typedef struct enr_Client enr_Client;

/* Creates a client for the node whose data directory is `data_dir`. Requests go to the Unix socket
   enr.sock in that directory, so the program must run as the node's user or as root. The node need
   not be running yet. Returns NULL if memory runs out. */
enr_Client *enr_client_new(const char *data_dir);
void enr_client_free(enr_Client *client); /* `client` may be NULL */
/* Returns the error message of the last call, or "" if that call succeeded. The string is valid
   until the next call with this client. */
const char *enr_last_error(const enr_Client *client);

/* ---- payments ----

   Amounts are positive integers, in credits. `node` is a node id or a unique prefix of one.
   Output pointers may be NULL.

   `key` is an idempotency key of 1 to 255 printable ASCII characters, or NULL for a new key. All
   calls with one key pay at most once, and return the same result once it is known. ENR_REFUSED is
   final. A call retries by itself until the payment timeout. To survive a crash of your program,
   store the key before you make the call. */

/* Sets the payment timeout, which must be positive. The default is 60 seconds. */
void enr_set_payment_timeout(enr_Client *client, unsigned seconds);
/* Returns the key of the last payment call, or "" if it failed before it had one. The string is
   valid until the next payment call, and may be passed to that call. */
const char *enr_last_key(const enr_Client *client);
/* Buys work from a node and waits for the result. *price receives the cost, excluding tax. */
enr_Result enr_pay(enr_Client *client, const char *key, const char *node, uint64_t credits,
                   uint64_t *price);
/* Reserves credits for five minutes. *reservation receives the id to pass to enr_spend. */
enr_Result enr_reserve(enr_Client *client, const char *key, const char *node, uint64_t credits,
                       uint64_t *reservation);
/* Like enr_pay, but pays from a reservation, which can be spent only once. */
enr_Result enr_spend(enr_Client *client, const char *key, uint64_t reservation, uint64_t *price);
/* Returns the result of the call that used `key`, which must not be NULL. *price receives the
   credits paid or reserved. If no call has used the key, the result is ENR_REFUSED, and no later
   call can use it. */
enr_Result enr_payment(enr_Client *client, const char *key, uint64_t *price);

/* ---- balances ---- */

/* The credits of a node in its own region's ledger. */
typedef struct enr_Balance {
    uint64_t total, available; /* `available` excludes reserved and frozen credits */
    /* The balance may miss the changes of this many milliseconds. UINT64_MAX means unknown. */
    uint64_t age_ms;
} enr_Balance;

/* Reads the balance of `node`, which may be in any region. The read is linearizable: it includes
   every payment that ended before this call. Returns ENR_RETRY if the region has no quorum. */
enr_Result enr_balance(enr_Client *client, const char *node, enr_Balance *balance);
/* Like enr_balance, but reads the local node's own copy, which needs no quorum and may be old. */
enr_Result enr_stale_balance(enr_Client *client, const char *node, enr_Balance *balance);

/* ---- placement ---- */

/* Stores in *cost what the local node would currently pay `node` for work worth `credits`,
   including surcharge and tax. */
enr_Result enr_placement_cost(enr_Client *client, const char *node, uint64_t credits,
                              uint64_t *cost);
/* Stores in *entropy the network entropy as measured by the local node. The value ranges from 0.1
   (constant latency, no packet loss) to 10, and higher values raise prices. */
enr_Result enr_network_entropy(enr_Client *client, double *entropy);

/* ---- events ----

   Handlers run only inside enr_poll, and receive the `user` pointer that they were registered with.
   Their string and data arguments are valid until they return. A NULL handler unregisters. */

typedef enum enr_MemberState { ENR_ALIVE, ENR_SUSPECT, ENR_DEAD } enr_MemberState;

/* Registers a handler for changes of a member's state. The first poll reports every member. */
void enr_on_connection_change(enr_Client *client,
                              void (*handler)(void *user, const char *node, enr_MemberState state),
                              void *user);
/* Registers a handler for the node's event log. `at` is Unix time in milliseconds, and `text` is a
   human-readable message. */
void enr_on_event(enr_Client *client, void (*handler)(void *user, uint64_t at, const char *text),
                  void *user);
/* Registers a handler for messages sent with enr_broadcast. `node` is the sender's id. */
void enr_on_gossip(enr_Client *client,
                   void (*handler)(void *user, const char *node, const void *data, size_t len),
                   void *user);
/* Sends 1 to 1000 bytes to the local clients of all currently connected nodes. */
enr_Result enr_broadcast(enr_Client *client, const void *data, size_t len);
/* Fetches the node's status and calls the handlers for everything that is new since the last poll.
   Call it about once a second. */
enr_Result enr_poll(enr_Client *client);

/* ---- identity ---- */

/* Signs up to 65536 bytes with the local node's key. The signature is valid only for enr_verify, so
   it cannot be used to impersonate the node in the network's protocol. */
enr_Result enr_sign(enr_Client *client, const void *data, size_t len,
                    char signature[ENR_SIGNATURE_BYTES]);
/* Returns ENR_OK if `signature` is the signature of `node` over the data, else ENR_REFUSED. */
enr_Result enr_verify(enr_Client *client, const char *node, const void *data, size_t len,
                      const char *signature);
/* Writes the id of the region's leader (its nexus) to `node`, or "" if there is no leader. */
enr_Result enr_leader(enr_Client *client, char node[ENR_ID_BYTES]);

#if defined __GNUC__
#pragma GCC visibility pop
#endif

#if defined __cplusplus
}
#endif

#endif
