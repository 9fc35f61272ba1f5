/* The datagrams of a link. */
#include "enr/platform/net/link_internal.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    MAX_WAITING_BYTES = 16 << 10,
    /* A datagram is dropped rather than queued behind more than this many bytes on a stream. */
    MAX_STREAM_BACKLOG_BYTES = 256 << 10
};

struct LinkKeys {
    LinkKeys *next; /* in the same bucket */
    Link *link;
    node_DatagramKeys keys;
};

static LinkKeys **bucket_of(node_Links *links, uint64_t id)
{
    return &links->keys[id % LINK_KEY_BUCKETS];
}

LinkKeys *link_keys_new(Link *link, const node_Stream *stream)
{
    uint8_t secret[NODE_DATAGRAM_SECRET_BYTES];
    LinkKeys *keys = node_alloc(1, sizeof *keys);
    node_stream_export(stream, "EXPORTER-enr-datagram", secret, sizeof secret);
    node_datagram_keys(&keys->keys, secret, node_stream_is_initiator(stream));
    sodium_memzero(secret, sizeof secret);
    LinkKeys **bucket = bucket_of(link->links, keys->keys.receive_id);
    keys->link = link;
    keys->next = *bucket;
    return *bucket = keys;
}

void link_keys_free(LinkKeys *keys)
{
    if (!keys)
        return;
    LinkKeys **at = bucket_of(keys->link->links, keys->keys.receive_id);
    while (*at != keys)
        at = &(*at)->next;
    *at = keys->next;
    sodium_memzero(keys, sizeof *keys);
    free(keys);
}

/* Sends a datagram on the control connection, or queues it until there is one. */
static void send_on_stream(Link *link, uint8_t type, const void *data, size_t len)
{
    uint8_t prefixed[4 + NODE_PAYLOAD_MAX_BYTES] = {0, 0, RECORD_DATAGRAM, type};
    node_Stream *stream = node_link_stream(link->peer);
    node_store_le(prefixed, 2 + len, 2);
    if (len)
        memcpy(prefixed + 4, data, len);
    if (stream && node_stream_backlog(stream) <= MAX_STREAM_BACKLOG_BYTES) {
        node_stream_send(stream, prefixed + 2, 2 + len);
    } else if (!stream && link->waiting.len < MAX_WAITING_BYTES) {
        if (!link->waiting.len)
            link->waiting_since = link->links->tick;
        node_bytes_append(&link->waiting, prefixed, 4 + len);
    }
}

void link_send_waiting(Link *link)
{
    for (size_t at = 0; at < link->waiting.len;) {
        size_t len = node_load_le(link->waiting.data + at, 2);
        node_stream_send(node_link_stream(link->peer), link->waiting.data + at + 2, len);
        at += 2 + len;
    }
    node_bytes_free(&link->waiting);
}

void node_link_send_datagram(node_Links *links, node_Peer *peer, const node_Route *route,
                             uint8_t type, const void *data, size_t len)
{
    assert(len <= NODE_PAYLOAD_MAX_BYTES);
    Link *link = link_of(links, peer);
    if (!link)
        return;
    if (route && link->keys) {
        uint8_t datagram[NODE_DATAGRAM_MAX_BYTES];
        size_t size = node_datagram_seal(&link->keys->keys, type, data, len, datagram);
        if (route->transport)
            route->transport->datagram(route->transport->user, peer->id, datagram, size);
        else
            links->handler.send_udp(links->handler.user, &route->address, datagram, size);
    } else {
        send_on_stream(link, type, data, len);
    }
    link_ask_to_dial(link);
}

node_DatagramStatus node_links_receive(node_Links *links, const node_Route *from,
                                       const uint8_t *datagram, size_t len)
{
    uint8_t plaintext[1 + NODE_PAYLOAD_MAX_BYTES];
    uint64_t id;
    node_DatagramStatus status = node_datagram_id(datagram, len, &id);
    if (status != NODE_VALID)
        return status;
    LinkKeys *keys = *bucket_of(links, id);
    while (keys && keys->keys.receive_id != id)
        keys = keys->next;
    if (!keys)
        return NODE_UNKNOWN_PEER;
    status = node_datagram_open(&keys->keys, datagram, len, plaintext);
    if (status == NODE_VALID)
        links->handler.datagram(links->handler.user, keys->link->peer, from, plaintext[0],
                                plaintext + 1, len - NODE_DATAGRAM_OVERHEAD_BYTES);
    return status;
}
