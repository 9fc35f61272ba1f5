/* The types of the messages that nodes send over streams. */
#ifndef ENR_NET_MESSAGES_H
#define ENR_NET_MESSAGES_H

/* The first byte of a message is its type. The comments describe the remaining bytes. */
typedef enum node_StreamMessageType {
    NODE_PRESENT = 1, /* a part of an export that is not the last: see node/admission.h */
    NODE_FRAME,       /* a frame of core.h that is too large for a datagram */
    NODE_RAFT,        /* a message of consensus.h */
    NODE_JOIN,        /* the JSON of a JoinRequest of specs/trust/actions.dol */
    NODE_WELCOME,     /* the file `network`, a NUL byte, and the last part of an export */
    NODE_REFUSED,     /* why a join or a presentation was refused, as a string */
    NODE_PROCEED,     /* requests the next part; may have a receipt of tlog_import_part */
    NODE_PRICE,       /* a request for the price that the receiver would pay a third node */
    NODE_PRICED,      /* the response to NODE_PRICE */
    NODE_CLOCK,       /* the sender's Unix time in ms (8 bytes) and Raft log generation (4 bytes) */
    NODE_BROADCAST,   /* a broadcast from a local client of the sender */
    NODE_LOG,         /* a message of tlog/sync.h */
    NODE_PROBE,       /* a datagram that tests a path; see paths/probes.c */
    NODE_RELAY,       /* a message or datagram to forward; see paths/relay.c */
    NODE_INSTANCE,    /* identifies the sending process; see node/duplicates.h */
    NODE_PAIR         /* a step of net/pairing.h */
} node_StreamMessageType;

#endif
