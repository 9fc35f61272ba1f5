/* Encrypted, authenticated datagrams.

       "ENF" · MESH_FORMAT (1) · connection id (8) · counter (8) · ciphertext · tag (16)

   The plaintext is a type byte followed by the payload. The cipher is ChaCha20-Poly1305 (RFC 8439),
   with the header as associated data and the counter as the nonce. Each direction has its own id
   and key, which are exported from a TLS connection. A datagram is therefore invalid for any other
   pair of nodes, in the opposite direction, and after the receiver has restarted. */
#ifndef ENR_NET_DATAGRAM_H
#define ENR_NET_DATAGRAM_H

#include "enr/core/core.h"
#include "enr/platform/identity/peers.h"

enum {
    /* The maximum size. With IPv6 and UDP headers, it fits the minimum IPv6 MTU of 1,280 bytes. */
    NODE_DATAGRAM_MAX_BYTES = 1200,
    NODE_DATAGRAM_HEADER_BYTES = 20,
    NODE_DATAGRAM_OVERHEAD_BYTES = NODE_DATAGRAM_HEADER_BYTES + 1 + 16,
    NODE_PAYLOAD_MAX_BYTES = NODE_DATAGRAM_MAX_BYTES - NODE_DATAGRAM_OVERHEAD_BYTES,
    NODE_DATAGRAM_KEY_BYTES = 32,
    NODE_DATAGRAM_SECRET_BYTES = 2 * (8 + NODE_DATAGRAM_KEY_BYTES),
    /* How far a counter may lag behind the highest one. The window is large so that a probe on a
       slow route is still accepted while a fast route is busy. */
    NODE_REPLAY_WINDOW = 4096
};

typedef enum node_DatagramStatus {
    NODE_VALID,
    NODE_MALFORMED,        /* no honest node sends such a datagram */
    NODE_VERSION_MISMATCH, /* the sender uses another wire format */
    NODE_UNKNOWN_PEER,     /* the connection id is unknown */
    NODE_BAD_SIGNATURE,    /* the authentication tag is wrong */
    NODE_REPLAYED,         /* a duplicate, or older than the replay window */
    NODE_VERDICTS
} node_DatagramStatus;

/* One node's datagram state for a connection. */
typedef struct node_DatagramKeys {
    uint64_t send_id, receive_id;
    uint8_t send_key[NODE_DATAGRAM_KEY_BYTES], receive_key[NODE_DATAGRAM_KEY_BYTES];
    uint64_t sent, highest; /* the last counter sent, and the highest counter received */
    /* A bitmap of the counters received, indexed modulo the window (RFC 6479). */
    uint8_t seen[NODE_REPLAY_WINDOW / 8];
} node_DatagramKeys;

/* Initializes the keys from a secret that both nodes share. The nodes must pass opposite values of
   `is_initiator`, and a secret must never be used again. */
void node_datagram_keys(node_DatagramKeys *keys, const uint8_t secret[NODE_DATAGRAM_SECRET_BYTES],
                        bool is_initiator);

/* Writes a datagram and returns its length. `len` is at most NODE_PAYLOAD_MAX_BYTES. */
size_t node_datagram_seal(node_DatagramKeys *keys, uint8_t type, const void *payload, size_t len,
                          uint8_t datagram[NODE_DATAGRAM_MAX_BYTES]);
/* Checks the size and the header of an untrusted datagram. On NODE_VALID, stores its connection id.
 */
node_DatagramStatus node_datagram_id(const uint8_t *datagram, size_t len, uint64_t *id);
/* Decrypts a datagram that node_datagram_id has accepted. On NODE_VALID, `plaintext` contains the
   type, followed by a payload of len - NODE_DATAGRAM_OVERHEAD_BYTES bytes. */
node_DatagramStatus node_datagram_open(node_DatagramKeys *keys, const uint8_t *datagram, size_t len,
                                       uint8_t plaintext[1 + NODE_PAYLOAD_MAX_BYTES]);

/* Whether a frame's header names `from` as the sender and `to` as the receiver. */
bool node_frame_matches(const char *from, const char *to, const uint8_t *frame, size_t len);

#endif
