#include "enr/node/links.h"

#include "enr/platform/net/echo.h"
#include "enr/node/admission.h"
#include "enr/node/audit.h"
#include "enr/node/authorize.h"
#include "enr/node/duplicates.h"
#include "enr/node/replication.h"
#include "enr/node/sockets.h"
#include "enr/node/upgrade.h"

#include <string.h>

enum { FRAME_CHANNEL_OFFSET = 2 * (1 + NODE_ID) /* after the two ids, each with its length */ };

_Static_assert((int)CORE_FRAME_MAX_BYTES <= (int)NODE_PAYLOAD_MAX_BYTES,
               "a frame fits in a datagram");

/* ---- routes ---- */

/* Traffic only makes path selection probe the path. It dials peers on its own schedule. */
static void on_traffic(void *user, node_Peer *peer)
{
    const node_Node *node = user;
    node->host.router.on_use(node->host.router.user, peer);
}

static void on_send_udp(void *user, const struct sockaddr_in6 *to, const uint8_t *data, size_t len)
{
    node_send_udp(user, to, data, len);
}

/* ---- messages and frames ---- */

void node_send_stream(node_Node *node, node_Peer *peer, node_StreamMessageType type,
                      const void *data, size_t len)
{
    if (peer->revoked)
        return;
    if (type == NODE_RAFT || type == NODE_PRICE)
        node->host.router.on_use(node->host.router.user, peer);
    node_link_send(node->links, peer, (uint8_t)type, data, len);
}

void node_send_frame(void *user, dol_String to, dol_String frame)
{
    node_Node *node = user;
    if (to.len == NODE_ID && !memcmp(to.data, node->me.id, NODE_ID)) {
        uint8_t size[4];
        node_store_le(size, frame.len, 4);
        node_bytes_append(&node->loopback, size, 4);
        node_bytes_append(&node->loopback, frame.data, frame.len);
        return;
    }
    node_Peer *peer = node_peer_by_id(&node->peers, to.data, to.len);
    if (!peer || peer->revoked)
        return;
    node->counts.frames_out++;
    node->counts.bytes_out += frame.len;
    if (frame.data[FRAME_CHANNEL_OFFSET] == CORE_CHANNEL_ledger)
        node->host.router.on_use(node->host.router.user, peer);
    if (frame.len > CORE_FRAME_MAX_BYTES)
        node_send_stream(node, peer, NODE_FRAME, frame.data, frame.len);
    else
        node->host.router.send(node->host.router.user, peer, NODE_FRAME, frame.data, frame.len);
}

void node_take_frame(node_Node *node, const uint8_t *frame, size_t len)
{
    node->counts.frames_in++;
    node->counts.bytes_in += len;
    bool good = node_input(node, NODE_IN_FRAME, 0, (dol_String){(const char *)frame, len});
    node->counts.refused += !good;
    node_audit_frame(node, frame, len);
    node_process_pending(node);
}

static bool accepts_large(void *user, node_Peer *peer, uint8_t type, size_t len)
{
    return node_authorize(user, peer, type, len);
}

static void on_message(void *user, node_Peer *peer, uint8_t type, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    if (!node_authorize(node, peer, type, len))
        return;
    switch ((node_StreamMessageType)type) {
    case NODE_FRAME:
        if (node_frame_matches(peer->id, node->me.id, data, len))
            node_take_frame(node, data, len);
        else
            node->counts.verdicts[NODE_MALFORMED]++;
        break;
    case NODE_RAFT: node_raft_message(node, peer, data, len); break;
    case NODE_PRICE: node_on_price_request(node, peer, data, len); break;
    case NODE_PRICED: node_on_price_response(node, peer, data, len); break;
    case NODE_LOG: node_replication_message(node, peer, data, len); break;
    case NODE_CLOCK: node_on_clock(node, peer, data, len); break;
    case NODE_INSTANCE: node_on_instance(node, peer, data, len); break;
    case NODE_BROADCAST: node_on_broadcast(node, peer, data, len); break;
    case NODE_RELAY: node->host.router.on_relay(node->host.router.user, peer, data, len); break;
    case NODE_PROBE: /* only valid as a datagram */
    case NODE_PRESENT:
    case NODE_PROCEED:
    case NODE_JOIN:
    case NODE_PAIR:
    case NODE_WELCOME:
    case NODE_REFUSED: break;
    }
    node_process_pending(node);
}

/* ---- connections ---- */

static node_Peer *find_member(void *user, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    node_Peer *peer = node_peer_by_mldsa(&((node_Node *)user)->peers, mldsa);
    return peer && !peer->revoked ? peer : NULL;
}

static void on_changed(void *user, node_Peer *peer, bool is_new_session)
{
    node_Node *node = user;
    node_upgrade_on_link(node, peer);
    node->host.router.on_link(node->host.router.user, peer);
    node_replication_link_changed(node, peer);
    if (node_is_connected(peer))
        peer->refuses_us = peer->is_in_other_network = peer->is_in_later_generation = false;
    if (is_new_session)
        peer->has_clock = false; /* the peer may have restarted with a new Raft log */
    /* The session may be new to the peer only, for example after this machine was suspended. The
       peer then drops this node's Raft messages until it receives the clock again. */
    if (node_is_connected(peer))
        node_send_clock(node, peer);
    if (is_new_session)
        node_send_instance(node, peer);
}

static void on_failed(void *user, node_Peer *peer, const node_Route *route, bool dialed,
                      node_StreamEnd end, const char *why)
{
    node_Node *node = user;
    if (peer && dialed)
        node->host.router.on_dial_failed(node->host.router.user, peer, route, end, why);
    node->counts.connections_failed[end]++;
    if (end >= NODE_END_OTHER_NETWORK && end != NODE_END_REJECTED) {
        char address[80];
        node_show_address(&route->address, address, sizeof address);
        node_audit_refusal(node, node_stream_end_name(end), peer ? peer->id : address);
    }
    if (peer && dialed && (end == NODE_END_OTHER_NETWORK || end == NODE_END_REJECTED))
        peer->is_in_other_network = end == NODE_END_OTHER_NETWORK;
    if (peer && dialed && end == NODE_END_OTHER_NETWORK)
        node_ask_for_generation(node, peer, route);
    /* The peer may not have heard of this node's admission yet. */
    if (dialed && end == NODE_END_REJECTED)
        node_present(node, peer, route);
}

/* ---- startup and shutdown ---- */

void node_links_begin(node_Node *node)
{
    const node_LinkHandler handler = {.user = node,
                                      .format = node->config.format,
                                      .find_member = find_member,
                                      .dial = on_traffic,
                                      .bulk_used = on_traffic,
                                      .send_udp = on_send_udp,
                                      .message = on_message,
                                      .datagram = node_on_datagram,
                                      .accepts_large = accepts_large,
                                      .changed = on_changed,
                                      .failed = on_failed,
                                      .stranger_ready = node_on_stranger_ready,
                                      .stranger_message = node_on_stranger_message,
                                      .stranger_closed = node_on_stranger_closed};
    node->links = node->host.links =
        node_links_new(&node->loop, &node->me, node->network.id, &handler);
    node->bytestreams = node_bytestreams_new(&node->loop, node->links);
    node_serve_echo_and_sink(node->bytestreams);
}

void node_links_end(node_Node *node)
{
    node_bytestreams_close(node->bytestreams);
    node_links_close(node->links);
    /* Background work that completes during shutdown may still try to send. */
    node->links = node->host.links = NULL;
}
