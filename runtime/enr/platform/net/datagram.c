#include "enr/platform/net/datagram.h"

#include <assert.h>
#include <string.h>

/* Field offsets in the header. */
enum { FORMAT = 3, ID = 4, COUNTER = 12 };

enum { NONCE_BYTES = crypto_aead_chacha20poly1305_ietf_NPUBBYTES };

static const uint8_t magic[ID] = {'E', 'N', 'F', MESH_FORMAT};

void node_datagram_keys(node_DatagramKeys *keys, const uint8_t secret[NODE_DATAGRAM_SECRET_BYTES],
                        bool is_initiator)
{
    const uint8_t *second = secret + NODE_DATAGRAM_SECRET_BYTES / 2;
    const uint8_t *send = is_initiator ? secret : second, *receive = is_initiator ? second : secret;
    *keys = (node_DatagramKeys){.send_id = node_load_le(send, 8),
                                .receive_id = node_load_le(receive, 8)};
    memcpy(keys->send_key, send + 8, NODE_DATAGRAM_KEY_BYTES);
    memcpy(keys->receive_key, receive + 8, NODE_DATAGRAM_KEY_BYTES);
}

size_t node_datagram_seal(node_DatagramKeys *keys, uint8_t type, const void *payload, size_t len,
                          uint8_t datagram[NODE_DATAGRAM_MAX_BYTES])
{
    assert(len <= NODE_PAYLOAD_MAX_BYTES);
    uint8_t nonce[NONCE_BYTES] = {0}, *body = datagram + NODE_DATAGRAM_HEADER_BYTES;
    memcpy(datagram, magic, sizeof magic);
    node_store_le(datagram + ID, keys->send_id, 8);
    node_store_le(datagram + COUNTER, ++keys->sent, 8);
    node_store_le(nonce + NONCE_BYTES - 8, keys->sent, 8);
    body[0] = type;
    if (len)
        memcpy(body + 1, payload, len);
    crypto_aead_chacha20poly1305_ietf_encrypt(body, NULL, body, 1 + len, datagram,
                                              NODE_DATAGRAM_HEADER_BYTES, NULL, nonce,
                                              keys->send_key);
    return len + NODE_DATAGRAM_OVERHEAD_BYTES;
}

node_DatagramStatus node_datagram_id(const uint8_t *datagram, size_t len, uint64_t *id)
{
    if (len < NODE_DATAGRAM_OVERHEAD_BYTES || memcmp(datagram, magic, FORMAT) != 0)
        return NODE_MALFORMED;
    if (datagram[FORMAT] != MESH_FORMAT)
        return NODE_VERSION_MISMATCH;
    *id = node_load_le(datagram + ID, 8);
    return len <= NODE_DATAGRAM_MAX_BYTES ? NODE_VALID : NODE_MALFORMED;
}

static bool is_replay(const node_DatagramKeys *keys, uint64_t counter)
{
    size_t bit = counter % NODE_REPLAY_WINDOW;
    return counter <= keys->highest &&
           (keys->highest - counter >= NODE_REPLAY_WINDOW || keys->seen[bit / 8] >> bit % 8 & 1);
}

static void mark_seen(node_DatagramKeys *keys, uint64_t counter)
{
    if (counter > keys->highest && counter - keys->highest >= NODE_REPLAY_WINDOW) {
        memset(keys->seen, 0, sizeof keys->seen);
        keys->highest = counter;
    }
    while (keys->highest < counter) {
        size_t bit = ++keys->highest % NODE_REPLAY_WINDOW;
        keys->seen[bit / 8] &= (uint8_t) ~(1u << bit % 8);
    }
    keys->seen[counter % NODE_REPLAY_WINDOW / 8] |= (uint8_t)(1u << counter % 8);
}

node_DatagramStatus node_datagram_open(node_DatagramKeys *keys, const uint8_t *datagram, size_t len,
                                       uint8_t plaintext[1 + NODE_PAYLOAD_MAX_BYTES])
{
    assert(len >= NODE_DATAGRAM_OVERHEAD_BYTES && len <= NODE_DATAGRAM_MAX_BYTES);
    uint8_t nonce[NONCE_BYTES] = {0};
    uint64_t counter = node_load_le(datagram + COUNTER, 8);
    if (is_replay(keys, counter))
        return NODE_REPLAYED;
    node_store_le(nonce + NONCE_BYTES - 8, counter, 8);
    if (crypto_aead_chacha20poly1305_ietf_decrypt(
            plaintext, NULL, NULL, datagram + NODE_DATAGRAM_HEADER_BYTES,
            len - NODE_DATAGRAM_HEADER_BYTES, datagram, NODE_DATAGRAM_HEADER_BYTES, nonce,
            keys->receive_key) != 0)
        return NODE_BAD_SIGNATURE;
    mark_seen(keys, counter); /* only now, so that a forged counter cannot move the window */
    return NODE_VALID;
}

bool node_frame_matches(const char *from, const char *to, const uint8_t *frame, size_t len)
{
    return len > 2 * (NODE_ID + 1) && frame[0] == NODE_ID && !memcmp(frame + 1, from, NODE_ID) &&
           frame[NODE_ID + 1] == NODE_ID && !memcmp(frame + NODE_ID + 2, to, NODE_ID);
}
