/* Path probes: the datagrams of type NODE_PROBE.

       kind (1) · time (8) · path (19) · tag (8) · observed address (18)

   The receiver echoes a probe to its source with the kind ACK, and fills in the source address that
   it observed. The time, the path and the tag are opaque to it. The tag is a MAC under a key that
   only the sender knows, so a peer cannot acknowledge a probe that it did not receive. An
   acknowledgement thus validates an address, like PATH_RESPONSE in RFC 9000, section 8.2. */
#include "enr/cluster/paths/inner.h"

#include <paths/subsystem.h>

#include <string.h>

enum { PROBE, SEARCHING_PROBE, ACK };

enum {
    IP_BYTES = 16,
    ADDRESS_BYTES = IP_BYTES + 2,
    TIME = 1,
    PATH = TIME + 8,
    TAG = PATH + 1 + ADDRESS_BYTES,
    OBSERVED = TAG + crypto_shorthash_BYTES,
    PROBE_BYTES = OBSERVED + ADDRESS_BYTES,
    MAX_RTT_US = 5000000 /* an older acknowledgement says nothing about the path's current state */
};

static uint64_t now_us(void)
{
    return uv_hrtime() / 1000;
}

static void store_address(uint8_t to[ADDRESS_BYTES], const struct sockaddr_in6 *address)
{
    memcpy(to, &address->sin6_addr, IP_BYTES);
    node_store_le(to + IP_BYTES, ntohs(address->sin6_port), 2);
}

static struct sockaddr_in6 load_address(const uint8_t from[ADDRESS_BYTES])
{
    struct sockaddr_in6 address = {.sin6_family = AF_INET6,
                                   .sin6_port = htons((uint16_t)node_load_le(from + IP_BYTES, 2))};
    memcpy(&address.sin6_addr, from, IP_BYTES);
    return address;
}

static void compute_tag(const paths_Peer *peer, const uint8_t probe[PROBE_BYTES],
                        uint8_t tag[crypto_shorthash_BYTES])
{
    uint8_t text[NODE_ID + TAG - TIME];
    memcpy(text, peer->peer->id, NODE_ID);
    memcpy(text + NODE_ID, probe + TIME, TAG - TIME);
    crypto_shorthash(tag, text, sizeof text, peer->paths->probe_key);
}

void paths_send_probe(paths_Peer *to, const paths_Path *path, bool is_searching)
{
    uint8_t probe[PROBE_BYTES] = {is_searching ? SEARCHING_PROBE : PROBE};
    node_store_le(probe + TIME, now_us(), 8);
    probe[PATH] = (uint8_t)path->kind;
    if (path->kind == PATHS_RELAY)
        node_from_hex(path->via->peer->id, NODE_ID, probe + PATH + 1, PATHS_ID_BYTES);
    else
        store_address(probe + PATH + 1, &path->address);
    compute_tag(to, probe, probe + TAG);
    to->paths->probes++;
    paths_send_on(to, path, NODE_PROBE, probe, sizeof probe);
}

static void on_ack(paths_Peer *from, const uint8_t ack[PROBE_BYTES])
{
    uint8_t tag[crypto_shorthash_BYTES];
    paths_Event event = {from, .tag = paths_subsystem_PeerEvent_Acked,
                         .rtt_us = now_us() - node_load_le(ack + TIME, 8)};
    compute_tag(from, ack, tag);
    if (sodium_memcmp(tag, ack + TAG, sizeof tag) != 0 || event.rtt_us > MAX_RTT_US)
        return;
    event.path.kind = ack[PATH];
    if (event.path.kind == PATHS_RELAY &&
        !(event.path.via = paths_find(from->paths, ack + PATH + 1)))
        return;
    if (event.path.kind == PATHS_DIRECT) {
        event.path.address = load_address(ack + PATH + 1);
        event.observed = load_address(ack + OBSERVED);
    }
    paths_report(event);
}

void paths_on_probe(paths_Peer *from, const paths_Path *source, const uint8_t *data, size_t len)
{
    uint8_t ack[PROBE_BYTES];
    if (len != PROBE_BYTES || data[0] > ACK)
        return;
    if (data[0] == ACK) {
        on_ack(from, data);
        return;
    }
    memcpy(ack, data, sizeof ack);
    ack[0] = ACK;
    store_address(ack + OBSERVED, &source->address);
    paths_send_on(from, source, NODE_PROBE, ack, sizeof ack);
    if (data[0] == SEARCHING_PROBE || !paths_equal(source, &from->active))
        paths_report((paths_Event){from, .tag = paths_subsystem_PeerEvent_Heard, .path = *source,
                                   .flag = data[0] == SEARCHING_PROBE});
}
