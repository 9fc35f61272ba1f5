#include "enr/net/datagram.h"

#include <assert.h>
#include <string.h>

enum { MAGIC = 4, NUMBER = MAGIC + NODE_KEY };

static const uint8_t magic[MAGIC] = {'E', 'N', 'F', MESH_FORMAT};
static const char purpose[] = "enr: frame";

/* Builds the bytes that a datagram's signature covers: the network id followed by the datagram. The
   network id is signed but not transmitted. */
static size_t signed_bytes(const node_Network *network, const uint8_t *datagram, size_t len,
                           uint8_t text[NODE_NETWORK + NODE_DATAGRAM])
{
    memcpy(text, network->id, NODE_NETWORK);
    memcpy(text + NODE_NETWORK, datagram, len);
    return NODE_NETWORK + len;
}

size_t node_datagram_sign(const node_Identity *me, const node_Network *network, uint64_t number,
                          const void *frame, size_t len, uint8_t datagram[NODE_DATAGRAM])
{
    assert(len <= NODE_FRAME_MAX_BYTES);
    uint8_t text[NODE_NETWORK + NODE_DATAGRAM];
    size_t size = NODE_FRAME_HEAD + len;
    memcpy(datagram, magic, MAGIC);
    memcpy(datagram + MAGIC, me->key.ed25519, NODE_KEY);
    node_store_le(datagram + NUMBER, number, 8);
    memcpy(datagram + NODE_FRAME_HEAD, frame, len);
    size_t text_len = signed_bytes(network, datagram, size, text);
    node_sign(me, purpose, text, text_len, datagram + size);
    return size + NODE_SIGNATURE;
}

bool node_frame_matches(const char *from, const char *to, const uint8_t *frame, size_t len)
{
    return len > 2 * (NODE_ID + 1) && frame[0] == NODE_ID && !memcmp(frame + 1, from, NODE_ID) &&
           frame[NODE_ID + 1] == NODE_ID && !memcmp(frame + NODE_ID + 2, to, NODE_ID);
}

node_DatagramStatus node_datagram_verify(const node_Peers *peers, const uint8_t *datagram,
                                         size_t len, node_Peer **from, const uint8_t **frame,
                                         size_t *frame_len)
{
    uint8_t text[NODE_NETWORK + NODE_DATAGRAM];
    if (len < NODE_FRAME_HEAD + NODE_SIGNATURE || len > NODE_DATAGRAM ||
        memcmp(datagram, magic, MAGIC - 1) != 0)
        return NODE_MALFORMED;
    if (datagram[MAGIC - 1] != MESH_FORMAT)
        return NODE_VERSION_MISMATCH;
    *from = node_peer_with(peers, datagram + MAGIC);
    if (!*from || (*from)->revoked)
        return NODE_UNKNOWN_PEER;
    len -= NODE_SIGNATURE;
    if (!node_signed((*from)->key.ed25519, purpose, text,
                     signed_bytes(peers->network, datagram, len, text), datagram + len))
        return NODE_BAD_SIGNATURE;
    if (!node_replay_window_accept(*from, node_load_le(datagram + NUMBER, 8)))
        return NODE_REPLAYED;
    *frame = datagram + NODE_FRAME_HEAD;
    *frame_len = len - NODE_FRAME_HEAD;
    return node_frame_matches((*from)->id, peers->me->id, *frame, *frame_len) ? NODE_VALID
                                                                              : NODE_MALFORMED;
}
