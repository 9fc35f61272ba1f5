/* A client for programs on the machine of an ENR node: payments, prices, and what happens in the
   network. It needs only the C library, so a program can contain both files.

   A client belongs to one thread at a time. Every function waits for the node's answer, for at
   most a minute. */
#ifndef ENR_CLIENT_H
#define ENR_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#if defined __cplusplus
extern "C" {
#endif

enum { ENR_NAME = 33, ENR_SIGNATURE = 129 /* bytes of these texts, with the final zero */ };

typedef enum enr_Result {
    ENR_OK,
    ENR_REFUSED,    /* the credits do not suffice, or no node deals with that one now */
    ENR_RETRY,      /* the books cannot be reached, or the node did not answer in time; the same
                       call may succeed later. A payment may have been made: the balance tells */
    ENR_INVALID,    /* an argument is wrong, or the token: see enr_last_error */
    ENR_UNREACHABLE /* nothing was done: the node does not run, or its answer cannot be
                       understood */
} enr_Result;

typedef struct enr_Client enr_Client;

/* Makes a client for the node whose page is at `port` of this machine (7947). `token_file` is the
   path of its api.token; NULL for a client that only asks. Returns NULL and sets errno if there is
   no memory, or the file cannot be read. */
enr_Client *enr_client_new(uint16_t port, const char *token_file);
void enr_client_free(enr_Client *client); /* NULL is fine */
/* Returns why the latest call failed, in English, or "". The text is valid until the next call. */
const char *enr_last_error(const enr_Client *client);

/* ---- credits ----

   Amounts are whole numbers above 0. `node` is the name of a node, or its beginning. Pointers to
   results may be NULL. */

/* Buys work from a node, and waits until it is done. *price is what it has cost, without tax. */
enr_Result enr_pay(enr_Client *client, const char *node, uint64_t credits, uint64_t *price);
/* Sets credits aside for five minutes. enr_spend buys work with them, given the *reservation. */
enr_Result enr_reserve(enr_Client *client, const char *node, uint64_t credits,
                       uint64_t *reservation);
enr_Result enr_spend(enr_Client *client, uint64_t reservation, uint64_t *price);

/* ---- where to run something ---- */

/* Stores what this node would pay another one now for work worth `credits`, with surcharge and
   tax. */
enr_Result enr_placement_cost(enr_Client *client, const char *node, uint64_t credits,
                              uint64_t *cost);
/* Stores the entropy of the network around this node, by which prices rise: 0.1 if answers take
   equally long and none is lost, up to 10. */
enr_Result enr_network_entropy(enr_Client *client, double *entropy);

/* ---- what happens ----

   enr_poll calls these functions, with the `user` that was given beside them. The texts and data
   that they get are valid until they return. NULL stands for no function. */

typedef enum enr_MemberState { ENR_ALIVE, ENR_SUSPECT, ENR_DEAD } enr_MemberState;

/* Sets the function that enr_poll calls when a node answers again, falls silent or is lost, and
   for every node at the first call. */
void enr_on_connection_change(enr_Client *client,
                              void (*handler)(void *user, const char *node, enr_MemberState state),
                              void *user);
/* Sets the function that enr_poll calls with each event: its time in ms since 1970, and a
   sentence. */
void enr_on_event(enr_Client *client, void (*handler)(void *user, uint64_t at, const char *text),
                  void *user);
/* Sets the function that enr_poll calls with what programs on all nodes have given to
   enr_broadcast: the name of their node, and the bytes. */
void enr_on_gossip(enr_Client *client,
                   void (*handler)(void *user, const char *node, const void *data, size_t len),
                   void *user);
/* Gives 1 to 1000 bytes to the programs of all nodes that are connected now. */
enr_Result enr_broadcast(enr_Client *client, const void *data, size_t len);
/* Asks the node for news and calls the handlers. Call it about once a second. */
enr_Result enr_poll(enr_Client *client);

/* ---- identity ---- */

/* Signs at most 65536 bytes in the name of this node. The signature is good only for enr_verify, so
   nobody can use it to act as the node. */
enr_Result enr_sign(enr_Client *client, const void *data, size_t len,
                    char signature[ENR_SIGNATURE]);
/* Returns ENR_OK if the node has signed the data, and ENR_REFUSED if not. */
enr_Result enr_verify(enr_Client *client, const char *node, const void *data, size_t len,
                      const char *signature);
/* Stores the name of the node that leads the region, or "". */
enr_Result enr_leader(enr_Client *client, char node[ENR_NAME]);

#if defined __cplusplus
}
#endif

#endif
