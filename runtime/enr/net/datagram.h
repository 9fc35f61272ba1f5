/* Wraps the frames of core.h in signed datagrams, which cannot be forged, altered or replayed.

       "ENF" · MESH_FORMAT (1) · key of the sender (32) · number (8) · frame · signature (64)

   The signature also covers the network id, so a datagram is invalid in any other network. The
   sequence number starts at the node's start time in µs and increases with each datagram.
   Datagrams are not encrypted. */
#ifndef ENR_NET_DATAGRAM_H
#define ENR_NET_DATAGRAM_H

#include "enr/core/core.h"
#include "enr/identity/peers.h"

enum {
    NODE_DATAGRAM = 1400, /* maximum size in bytes; small enough to avoid IP fragmentation */
    NODE_FRAME_HEAD = 4 + NODE_KEY + 8,
    NODE_FRAME_MAX_BYTES = NODE_DATAGRAM - NODE_FRAME_HEAD - NODE_SIGNATURE
};

typedef enum node_DatagramStatus {
    NODE_VALID,
    NODE_MALFORMED,        /* no honest node sends such a datagram */
    NODE_VERSION_MISMATCH, /* the sender uses another wire format */
    NODE_UNKNOWN_PEER,     /* the sender is not a member, or is revoked */
    NODE_BAD_SIGNATURE,
    NODE_REPLAYED, /* a duplicate, or older than the replay window */
    NODE_VERDICTS
} node_DatagramStatus;

/* Writes a datagram and returns its length. `len` is at most NODE_FRAME_MAX_BYTES. */
size_t node_datagram_sign(const node_Identity *me, const node_Network *network, uint64_t number,
                          const void *frame, size_t len, uint8_t datagram[NODE_DATAGRAM]);

/* Verifies an untrusted datagram. On NODE_VALID, sets *from to the sender and *frame to the frame
   inside `datagram`. The frame's header is then known to name that sender, and this node as the
   receiver. */
node_DatagramStatus node_datagram_verify(const node_Peers *peers, const uint8_t *datagram,
                                         size_t len, node_Peer **from, const uint8_t **frame,
                                         size_t *frame_len);

/* Whether the frame's header names `from` as the sender and `to` as the receiver. */
bool node_frame_matches(const char *from, const char *to, const uint8_t *frame, size_t len);

#endif
