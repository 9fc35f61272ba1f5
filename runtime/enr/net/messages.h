/* The types of the messages that nodes send over streams. */
#ifndef ENR_NET_MESSAGES_H
#define ENR_NET_MESSAGES_H

/* The first byte of a message is its type. The comments describe the remaining bytes. */
typedef enum node_StreamMessageType {
    NODE_PEERS = 1, /* concatenated peer records */
    NODE_FRAME,     /* a frame of core.h that is too large for a datagram */
    NODE_RAFT,      /* a message of consensus.h */
    NODE_JOIN,      /* an invitation secret, optionally followed by a region to create (8 bytes) */
    NODE_WELCOME,   /* the admission signature, then the contents of the file `network` */
    NODE_REFUSED,   /* why a join was refused, as a string */
    NODE_REVOKED,   /* concatenated key revocations */
    NODE_PRICE,     /* a request for the price that the receiver would pay a third node */
    NODE_PRICED,    /* the response to NODE_PRICE */
    NODE_CLOCK,     /* the sender's time in ms since the Unix epoch (8 bytes) */
    NODE_BROADCAST, /* a broadcast from a local client of the sender */
    NODE_LOG,       /* a message of tlog/sync.h */
    NODE_PROBE,     /* a datagram that tests a path; see paths/probes.c */
    NODE_RELAY      /* a message or datagram to forward; see paths/relay.c */
} node_StreamMessageType;

#endif
