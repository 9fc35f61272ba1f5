/* A priority queue of the frames that have arrived in datagrams.

   Under overload, the priority classes are served by weighted round-robin, so urgent traffic gets
   the largest share and no class starves. A datagram that has waited longer than its class's TTL is
   dropped, because its sender has timed out by then. */
#ifndef ENR_NET_INBOX_H
#define ENR_NET_INBOX_H

#include "enr/platform/net/datagram.h"

typedef enum node_Priority {
    NODE_CRITICAL,   /* membership and leadership */
    NODE_MARKET,     /* market orders, payments and inter-region transfers */
    NODE_BACKGROUND, /* gradients and anti-entropy */
    NODE_PRIORITIES
} node_Priority;

enum { NODE_WAITING = 512 /* capacity of each class's queue */ };

typedef struct node_Datagram {
    uint64_t at; /* when it arrived, in ms */
    size_t len;
    uint8_t *data;
} node_Datagram;

typedef struct node_Inbox {
    struct {
        node_Datagram queue[NODE_WAITING];
        uint64_t first, end; /* ring buffer indices, modulo NODE_WAITING */
        uint64_t ttl;        /* time to live in ms */
        int turn; /* weighted round-robin credit; the class with the most is served next */
    } classes[NODE_PRIORITIES];
    /* The numbers of datagrams dropped because they waited too long (`stale`) and because their
       queue was full (`full`). */
    uint64_t stale, full;
} node_Inbox;

/* Returns the class that a frame's header declares. */
node_Priority node_priority(const uint8_t *frame, size_t len);

/* Enqueues a copy of a frame. If its class is full, drops the oldest frame of that class. */
void node_inbox_push(node_Inbox *inbox, uint64_t now, const uint8_t *frame, size_t len);
/* Dequeues the next datagram, whose data the caller frees. Returns false if the inbox is empty. */
bool node_inbox_pop(node_Inbox *inbox, uint64_t now, node_Datagram *datagram);
void node_inbox_clear(node_Inbox *inbox);

#endif
