/* Saves the signed logs on a worker thread, so that a slow disk does not block the event loop.

   An entry takes effect on this node as soon as it is appended. Whoever reports it as done to a
   client or a peer must first wait until it is durable, with one of these functions. This is the
   "output gate" of Cloudflare's Durable Objects. */
#ifndef ENR_NODE_DURABLE_H
#define ENR_NODE_DURABLE_H

#include "enr/node/node.h"

/* The caller sets `on_done` and `user`. The other fields are private, and must initially be 0. */
typedef struct node_Waiter {
    /* `error` is NULL if the changes are durable. Otherwise they stay in effect, and the node keeps
       trying to save them. The function may free the waiter. */
    void (*on_done)(void *user, const char *error);
    void *user;
    uint64_t change;
    struct node_Waiter *next;
} node_Waiter;

/* Calls waiter->on_done from the event loop, once the entries that this node has appended so far
   are durable, along with the files of tlog_add_to_save. */
void node_await_durable(node_Node *node, node_Waiter *waiter);
void node_cancel_waiter(node_Node *node, node_Waiter *waiter); /* it need not be waiting */
/* Holds back the response to a request in the same way, and replaces a success with an error if the
   save fails. Respond before returning to the event loop, or call this again when you do. */
void node_respond_when_durable(node_Node *node, http_Request *request);

/* ---- for the node ---- */

void node_saver_begin(node_Node *node);
void node_saver_wake(node_Node *node); /* call it when the logs have changed */
bool node_saver_has_waiters(const node_Node *node);
void node_saver_end(node_Node *node); /* saves the rest; call it after the event loop has ended */

#endif
