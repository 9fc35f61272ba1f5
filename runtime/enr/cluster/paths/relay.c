/* Relaying through a member. The two ends run their own TLS connection and encrypt their own
   datagrams, so the relay forwards only ciphertext. All messages have the type NODE_RELAY:

       datagram:  kind (1) · node id (16) · the inner datagram
       message:   kind (1) · node id (16) · stream id (8) · position (8) · stream data

   The node id names the destination on the way to the relay. The relay replaces it with the source,
   and sets FORWARDED in the kind.

   Traffic has two classes. Messages with BULK in their kind carry the bulk lane of the two ends,
   and travel on the bulk lane of each hop. Everything else is control traffic, which has priority.

   The relay limits each sender with token buckets. Datagrams above the limit are dropped. Messages
   cannot be dropped without breaking their stream, so they are flow-controlled: `position` counts
   the sender's bytes, the relay returns it in a CREDIT after forwarding them, and the sender stays
   within WINDOW_BYTES of the latest credit. Each destination and class has its own positions,
   window and queues, so a destination that does not read delays no other. */
#include "enr/cluster/paths/inner.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { DATAGRAM, FROM_INITIATOR, FROM_RESPONDER, END, CREDIT, BULK = 0x40, FORWARDED = 0x80 };

enum {
    ID = 1,
    DATAGRAM_HEADER_BYTES = ID + PATHS_ID_BYTES,
    STREAM_ID = DATAGRAM_HEADER_BYTES,
    POSITION = STREAM_ID + 8,
    HEADER_BYTES = POSITION + 8,
    MAX_DATA_BYTES = 16 << 10,
    LENGTH_BYTES = 2, /* precedes each message in a queue */
    WINDOW_BYTES = 256 << 10,
    /* Forwarding of control messages pauses while this much is unacknowledged on the link to the
       destination, so that relayed data cannot crowd out the relay's own messages. */
    MAX_BACKLOG_BYTES = 512 << 10,
    MAX_INCOMING_BYTES = 32 * WINDOW_BYTES, /* from one sender, in one class */
    CREDIT_STEP_BYTES = WINDOW_BYTES / 4,
    MAX_OUTGOING_BYTES = NODE_STREAM_MAX_BYTES + (8 << 20),
    /* Credits are lost when a link drops its messages. The window reopens after this time. */
    CREDIT_TIMEOUT_MS = 10000,
    CREDIT_REPEAT_MS = 2000, /* while messages wait at the relay, to prevent that timeout */
    RETRY_MS = 20
};

/* Whether the peer has a connection that is not itself relayed. Relays are never chained. */
static bool is_adjacent(const paths_Peer *peer)
{
    const node_Stream *stream = node_link_stream(peer->peer);
    return stream && paths_path_of(peer->paths, node_stream_route(stream)).kind != PATHS_RELAY;
}

static void store_id(uint8_t *message, const char *id)
{
    node_from_hex(id, NODE_ID, message + ID, PATHS_ID_BYTES);
}

static void send_message(const paths_Peer *to, bool is_bulk, const uint8_t *message, size_t len)
{
    if (is_bulk)
        node_link_send_bulk(to->paths->host->links, to->peer, NODE_RELAY, message, len);
    else
        node_link_send(to->paths->host->links, to->peer, NODE_RELAY, message, len);
}

static void send_datagram(paths_Peer *to, uint8_t kind, const char *id, const void *inner,
                          size_t len)
{
    static const paths_Path stream = {.kind = PATHS_STREAM};
    uint8_t datagram[NODE_PAYLOAD_MAX_BYTES] = {kind};
    if (len > sizeof datagram - DATAGRAM_HEADER_BYTES || !is_adjacent(to))
        return;
    store_id(datagram, id);
    memcpy(datagram + DATAGRAM_HEADER_BYTES, inner, len);
    paths_on_use(to->paths, to->peer);
    paths_send_on(to, to->active.kind == PATHS_RELAY ? &stream : &to->active, NODE_RELAY, datagram,
                  DATAGRAM_HEADER_BYTES + len);
}

/* ---- queues and flows ---- */

static size_t queue_size(const paths_Queue *queue)
{
    return queue->bytes.len - queue->start;
}

static void queue_append(paths_Queue *queue, const uint8_t header[HEADER_BYTES],
                         const uint8_t *data, size_t len)
{
    uint8_t length[LENGTH_BYTES];
    node_store_le(length, HEADER_BYTES + len, LENGTH_BYTES);
    node_bytes_append(&queue->bytes, length, LENGTH_BYTES);
    node_bytes_append(&queue->bytes, header, HEADER_BYTES);
    node_bytes_append(&queue->bytes, data, len);
}

/* Returns the first message, which is valid until the queue is appended to or compacted. */
static uint8_t *queue_first(const paths_Queue *queue, size_t *len)
{
    assert(queue_size(queue));
    *len = node_load_le(queue->bytes.data + queue->start, LENGTH_BYTES);
    return queue->bytes.data + queue->start + LENGTH_BYTES;
}

/* Compacting only after half the queue was sent keeps the total cost linear. */
static void queue_compact(paths_Queue *queue)
{
    if (!queue_size(queue))
        node_bytes_free(&queue->bytes);
    else if (queue->start > queue->bytes.len / 2)
        node_bytes_consume(&queue->bytes, queue->start);
    else
        return;
    queue->start = 0;
}

/* Returns the flow for the destination and class of a message, and creates it if necessary. */
static paths_Flow *flow_of(paths_Peer *peer, const uint8_t *message)
{
    const paths_Peer *to = paths_find(peer->paths, message + ID);
    paths_Flow **at = &peer->relay.flows;
    bool is_bulk = message[0] & BULK;
    while (*at && ((*at)->to != to || (*at)->is_bulk != is_bulk))
        at = &(*at)->next;
    if (!*at) {
        *at = node_alloc(1, sizeof **at);
        (*at)->to = to;
        (*at)->is_bulk = is_bulk;
    }
    return *at;
}

/* ---- sending through a relay ---- */

static void send_outgoing(paths_Peer *via, paths_Flow *flow)
{
    paths_Queue *queue = &flow->outgoing;
    uint64_t now = host_now(via->paths->host);
    if (now >= flow->progress_at + CREDIT_TIMEOUT_MS)
        flow->credited = flow->sent;
    while (is_adjacent(via) && queue_size(queue)) {
        size_t len;
        uint8_t *message = queue_first(queue, &len);
        if (flow->sent - flow->credited + len > WINDOW_BYTES ||
            (flow->is_bulk && !node_link_can_send_bulk(via->peer))) {
            queue_compact(queue);
            host_timer_start(&via->paths->relay_timer, RETRY_MS);
            return;
        }
        queue->start += LENGTH_BYTES + len;
        flow->sent += len;
        flow->progress_at = now;
        node_store_le(message + POSITION, flow->sent, 8);
        send_message(via, flow->is_bulk, message, len);
    }
    node_bytes_free(&queue->bytes);
    queue->start = 0;
}

static void enqueue(paths_Peer *via, uint8_t kind, const char *to, uint64_t stream_id,
                    const uint8_t *data, size_t len)
{
    uint8_t header[HEADER_BYTES] = {kind};
    if (via->paths->host->is_stopped)
        return;
    store_id(header, to);
    node_store_le(header + STREAM_ID, stream_id, 8);
    paths_Flow *flow = flow_of(via, header);
    if (flow->outgoing.bytes.len + len > MAX_OUTGOING_BYTES)
        return;
    do {
        size_t part = len < MAX_DATA_BYTES ? len : MAX_DATA_BYTES;
        queue_append(&flow->outgoing, header, data, part);
        data += part;
        len -= part;
    } while (len);
    paths_on_use(via->paths, via->peer);
    send_outgoing(via, flow);
}

static void transport_send(void *via, const char *to, uint64_t stream_id, bool initiator,
                           const void *data, size_t len)
{
    enqueue(via, initiator ? FROM_INITIATOR : FROM_RESPONDER, to, stream_id, data, len);
}

static void transport_send_bulk(void *via, const char *to, uint64_t stream_id, bool initiator,
                                const void *data, size_t len)
{
    enqueue(via, BULK | (initiator ? FROM_INITIATOR : FROM_RESPONDER), to, stream_id, data, len);
}

static void transport_end(void *via, const char *to, uint64_t stream_id)
{
    enqueue(via, END, to, stream_id, (const uint8_t *)"", 0);
}

static void transport_datagram(void *user, const char *to, const void *data, size_t len)
{
    paths_Peer *via = user;
    if (!via->paths->host->is_stopped)
        send_datagram(via, DATAGRAM, to, data, len);
}

static void on_credit(paths_Peer *via, paths_Flow *flow, uint64_t position)
{
    flow->progress_at = host_now(via->paths->host);
    if (position > flow->credited && position <= flow->sent) {
        flow->credited = position;
        send_outgoing(via, flow);
    }
}

/* ---- acting as a relay ---- */

/* Charges `len` bytes to the sender, unless the token bucket of their class is empty. Control
   traffic is charged to both buckets, so bulk traffic gets only the rest of the rate. A bucket
   contains at most one second of traffic, and can go into debt. */
static bool take_tokens(paths_Peer *from, bool is_bulk, size_t len)
{
    paths_Relay *relay = &from->relay;
    uint64_t now = host_now(from->paths->host), bytes_per_s = from->paths->relay_bytes_per_s;
    const node_Rate rate = {.tokens = bytes_per_s, .period_ms = 1000, .burst = bytes_per_s};
    if (!node_bucket_tokens(&relay->forwarded[is_bulk], rate, now))
        return false;
    for (size_t i = is_bulk; i < 2; i++)
        node_bucket_spend(&relay->forwarded[i], rate, now, len);
    from->paths->relayed_bytes += len;
    return true;
}

/* Returns the peer to which a sender wants something forwarded, or NULL if that is impossible. */
static paths_Peer *destination(const paths_Peer *from, const uint8_t *message)
{
    paths_Peer *to = paths_find(from->paths, message + ID);
    return from->paths->relay_bytes_per_s && to && to != from && is_adjacent(to) ? to : NULL;
}

/* Forwards a message, or ends its stream if the destination is unreachable. Returns false if the
   message must wait. */
static bool forward(paths_Peer *from, uint8_t *message, size_t len)
{
    paths_Peer *to = destination(from, message);
    bool is_bulk = message[0] & BULK;
    if (to) {
        bool has_room = is_bulk ? node_link_can_send_bulk(to->peer)
                                : node_link_backlog(to->peer) <= MAX_BACKLOG_BYTES;
        if (!has_room || !take_tokens(from, is_bulk, len))
            return false;
        message[0] |= FORWARDED;
        store_id(message, from->peer->id);
        paths_on_use(to->paths, to->peer);
        send_message(to, is_bulk, message, len);
    } else if (message[0] != END) {
        message[0] = END | FORWARDED;
        send_message(from, false, message, HEADER_BYTES);
    }
    return true;
}

static void send_credit(paths_Peer *from, paths_Flow *flow, const uint8_t id[PATHS_ID_BYTES])
{
    uint8_t credit[HEADER_BYTES] = {flow->is_bulk ? CREDIT | BULK : CREDIT};
    memcpy(credit + ID, id, PATHS_ID_BYTES);
    node_store_le(credit + POSITION, flow->forwarded, 8);
    flow->credit_at = host_now(from->paths->host);
    send_message(from, false, credit, sizeof credit);
}

/* Returns false if the flow has no message, or if its first message must wait. */
static bool forward_first(paths_Peer *from, paths_Flow *flow)
{
    size_t len;
    if (!queue_size(&flow->incoming))
        return false;
    uint8_t *message = queue_first(&flow->incoming, &len), id[PATHS_ID_BYTES];
    memcpy(id, message + ID, sizeof id); /* forwarding overwrites it */
    if (!forward(from, message, len)) {
        if (host_now(from->paths->host) >= flow->credit_at + CREDIT_REPEAT_MS)
            send_credit(from, flow, id);
        host_timer_start(&from->paths->relay_timer, RETRY_MS);
        return false;
    }
    flow->forwarded = node_load_le(message + POSITION, 8);
    /* A credit is due whenever the position passes a multiple of the step. */
    if (flow->forwarded % CREDIT_STEP_BYTES < len)
        send_credit(from, flow, id);
    flow->incoming.start += LENGTH_BYTES + len;
    from->relay.incoming_bytes[flow->is_bulk] -= len;
    queue_compact(&flow->incoming);
    return true;
}

/* Serves the flows round-robin, so that one destination cannot use up the sender's tokens. */
static void forward_incoming(paths_Peer *from)
{
    for (paths_Flow **at = &from->relay.flows; *at;) {
        paths_Flow *flow = *at, **end = at;
        if (!forward_first(from, flow)) {
            at = &flow->next;
            continue;
        }
        *at = flow->next;
        while (*end)
            end = &(*end)->next;
        *end = flow;
        flow->next = NULL;
    }
}

void paths_relay_retry(void *paths, dol_Context *ctx)
{
    const node_Peers *peers = ((paths_Paths *)paths)->host->peers;
    (void)ctx;
    for (size_t i = 0; i < peers->count; i++) {
        paths_Peer *peer = peers->list[i]->paths;
        for (paths_Flow *flow = peer ? peer->relay.flows : NULL; flow; flow = flow->next)
            if (queue_size(&flow->outgoing))
                send_outgoing(peer, flow);
        if (peer)
            forward_incoming(peer);
    }
}

/* ---- receiving ---- */

/* Passes forwarded stream data to the links, which authenticate its source. */
static void deliver(paths_Peer *via, const uint8_t *message, size_t len)
{
    node_Listener *listener = node_links_listener(via->paths->host->links);
    const node_Transport *transport = &via->relay.transport;
    uint64_t stream_id = node_load_le(message + STREAM_ID, 8);
    unsigned kind = message[0] & ~(unsigned)(FORWARDED | BULK);
    char from[NODE_ID + 1];
    sodium_bin2hex(from, sizeof from, message + ID, PATHS_ID_BYTES);
    if (kind == END)
        node_transport_closed(listener, transport, from, stream_id);
    else if (kind == FROM_INITIATOR || kind == FROM_RESPONDER)
        node_transport_received(listener, transport, from, stream_id, kind == FROM_INITIATOR,
                                message + HEADER_BYTES, len - HEADER_BYTES);
}

void paths_on_relay(void *paths, node_Peer *peer, const uint8_t *data, size_t len)
{
    if (len < HEADER_BYTES || len > HEADER_BYTES + MAX_DATA_BYTES)
        return;
    paths_Peer *from = paths_peer(paths, peer);
    if (!is_adjacent(from))
        return;
    unsigned kind = data[0] & ~(unsigned)BULK;
    if (kind & FORWARDED) {
        deliver(from, data, len);
    } else if (kind == CREDIT) {
        on_credit(from, flow_of(from, data), node_load_le(data + POSITION, 8));
    } else if (kind == FROM_INITIATOR || kind == FROM_RESPONDER || data[0] == END) {
        paths_Flow *flow = flow_of(from, data);
        paths_Queue *queue = &flow->incoming;
        size_t *total = &from->relay.incoming_bytes[flow->is_bulk];
        if (queue_size(queue) > 2 * WINDOW_BYTES || *total > MAX_INCOMING_BYTES)
            return;
        queue_append(queue, data, data + HEADER_BYTES, len - HEADER_BYTES);
        *total += len;
        forward_incoming(from);
    }
}

void paths_on_relay_datagram(paths_Peer *from, const uint8_t *data, size_t len)
{
    if (len <= DATAGRAM_HEADER_BYTES || !is_adjacent(from))
        return;
    const uint8_t *inner = data + DATAGRAM_HEADER_BYTES;
    paths_Peer *to = data[0] == DATAGRAM ? destination(from, data) : NULL;
    if (to && take_tokens(from, false, len))
        send_datagram(to, DATAGRAM | FORWARDED, from->peer->id, inner, len - DATAGRAM_HEADER_BYTES);
    else if (data[0] == (DATAGRAM | FORWARDED))
        host_take_datagram(from->paths->host, &(node_Route){.transport = &from->relay.transport},
                           inner, len - DATAGRAM_HEADER_BYTES);
}

void paths_relay_begin(paths_Peer *via)
{
    via->relay.transport = (node_Transport){.user = via,
                                            .send = transport_send,
                                            .send_bulk = transport_send_bulk,
                                            .end = transport_end,
                                            .datagram = transport_datagram};
}

void paths_relay_end(paths_Peer *via)
{
    while (via->relay.flows) {
        paths_Flow *flow = via->relay.flows;
        via->relay.flows = flow->next;
        node_bytes_free(&flow->outgoing.bytes);
        node_bytes_free(&flow->incoming.bytes);
        free(flow);
    }
}
