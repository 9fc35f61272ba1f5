/* Datagrams that have arrived and wait until the node has time for them.

   Usually one waits at a time. When more arrive than the node can process, the urgent ones are
   taken more often, but every class gets a share. What has waited longer than the time to live of
   its class is dropped, because nobody waits for the answer any more. */
#ifndef ENR_NET_INBOX_H
#define ENR_NET_INBOX_H

#include "enr/net/datagram.h"

typedef enum node_Priority {
    NODE_CRITICAL,   /* who is alive, and who leads */
    NODE_MARKET,     /* orders, payments, credits between regions */
    NODE_BACKGROUND, /* free resources, comparisons of what nodes know */
    NODE_PRIORITIES
} node_Priority;

enum { NODE_WAITING = 512 /* the most datagrams of one class that wait */ };

typedef struct node_Datagram {
    uint64_t at; /* when it arrived, in ms */
    size_t len;
    uint8_t *data;
} node_Datagram;

typedef struct node_Inbox {
    struct {
        node_Datagram letters[NODE_WAITING];
        uint64_t first, end; /* positions modulo NODE_WAITING of the oldest, and after the newest */
        uint64_t ttl;        /* time to live in ms */
        int turn;            /* the class with the greatest value is next */
    } classes[NODE_PRIORITIES];
    uint64_t stale, full; /* number of datagrams that were dropped, by reason */
} node_Inbox;

/* Returns the class of a datagram. It may come from anyone, so this is only what it claims. */
node_Priority node_priority(const uint8_t *datagram, size_t len);

/* Copies a datagram. If its class is full, the oldest one of that class is dropped. */
void node_inbox_push(node_Inbox *inbox, uint64_t now, const uint8_t *datagram, size_t len);
/* Takes the next datagram, whose data the caller must free. Returns false if none waits. */
bool node_inbox_pop(node_Inbox *inbox, uint64_t now, node_Datagram *letter);
void node_inbox_clear(node_Inbox *inbox);

#endif
