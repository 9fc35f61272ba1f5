/* Puts the frames of mesh.h into signed datagrams, which nobody can forge, change or replay.

       "ENF" · MESH_FORMAT (1) · key of the sender (32) · number (8) · frame · signature (64)

   The signature also covers the name of the network, so that a datagram is not valid in another
   one. Each datagram of a node has a higher number than the one before. The first number is the
   time at which the node starts, in µs. */
#ifndef ENR_NET_DATAGRAM_H
#define ENR_NET_DATAGRAM_H

#include "enr/core/core.h"
#include "enr/identity/peers.h"

enum {
    NODE_DATAGRAM = 1400, /* the most bytes; every usual network transports them in one piece */
    NODE_FRAME_HEAD = 4 + NODE_KEY + 8,
    NODE_FRAME_MAX_BYTES = NODE_DATAGRAM - NODE_FRAME_HEAD - NODE_SIGNATURE /* the bytes that remain
                                                                          for the frame */
};

typedef enum node_DatagramStatus {
    NODE_VALID,
    NODE_MALFORMED,        /* no honest node sends such a datagram */
    NODE_VERSION_MISMATCH, /* another version of enr has sent it */
    NODE_UNKNOWN_PEER,     /* the sender does not belong to the network */
    NODE_BAD_SIGNATURE,    /* the signature does not fit */
    NODE_REPLAYED,         /* it has arrived before, or is too old */
    NODE_VERDICTS
} node_DatagramStatus;

/* Writes a datagram and returns its length. `len` is at most NODE_FRAME_MAX_BYTES. */
size_t node_datagram_sign(const node_Identity *me, const node_Network *network, uint64_t number,
                          const void *frame, size_t len, uint8_t datagram[NODE_DATAGRAM]);

/* Checks a datagram, which may come from anyone. If it is genuine, *from is its sender, and the
   frame goes from that node to this one. */
node_DatagramStatus node_datagram_verify(const node_Peers *peers, const uint8_t *datagram,
                                         size_t len, node_Peer **from, const uint8_t **frame,
                                         size_t *frame_len);

/* Whether a frame names `from` as its sender and `to` as its receiver. It begins with these
   names. */
bool node_frame_matches(const char *from, const char *to, const uint8_t *frame, size_t len);

/* Signs an order for the books of this network. The proof has the key of the node, and a
   signature. */
void node_sign_order(const node_Identity *me, const node_Network *network, dol_String order,
                     uint8_t proof[CORE_PROOF_BYTES]);
/* Whether the node of this name has signed the order. */
bool node_verify_order(const node_Network *network, dol_String by, dol_String order,
                       const uint8_t proof[CORE_PROOF_BYTES]);

#endif
