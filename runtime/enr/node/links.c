#include "enr/node/links.h"

#include "enr/node/sockets.h"
#include "enr/node/authorize.h"
#include "enr/node/roster_calls.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { RECONNECT_INTERVAL_MS = 1000 };

/* ---- frames ---- */

void node_connect_peer(node_Node *node, node_Peer *peer)
{
    uint64_t now = node_now(node);
    if (peer->stream || peer->revoked || !peer->address.sin6_port ||
        now < peer->tried + RECONNECT_INTERVAL_MS)
        return;
    peer->tried = now;
    peer->stream = node->listener.transport ? node_stream_connect_bus(&node->listener, peer->id)
                                            : node_stream_connect(&node->listener, &peer->address);
}

void node_send_stream(node_Node *node, node_Peer *peer, node_StreamMessageType type,
                      const void *data, size_t len)
{
    node_Bytes message = {0};
    uint8_t first = (uint8_t)type;
    node_connect_peer(node, peer);
    if (!peer->stream)
        return;
    node_bytes_append(&message, &first, 1);
    node_bytes_append(&message, data, len);
    node_stream_send(peer->stream, message.data, message.len);
    node_bytes_free(&message);
}

static void send_datagram(node_Node *node, const node_Peer *peer, dol_String frame)
{
    uint8_t datagram[NODE_DATAGRAM];
    size_t len = node_datagram_sign(&node->me, &node->network, ++node->number, frame.data,
                                    frame.len, datagram);
    const node_Transport *transport = node->listener.transport;
    if (transport) {
        transport->datagram(transport->user, peer->id, datagram, len);
        return;
    }
    node_send_udp(node, &peer->address, datagram, len);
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
    if (!peer)
        return;
    node->counts.frames_out++;
    node->counts.bytes_out += frame.len;
    if (frame.len > NODE_FRAME_MAX_BYTES)
        node_send_stream(node, peer, NODE_FRAME, frame.data, frame.len);
    else if (peer->address.sin6_port)
        send_datagram(node, peer, frame);
}

void node_take_frame(node_Node *node, const uint8_t *frame, size_t len)
{
    node->counts.frames_in++;
    node->counts.bytes_in += len;
    bool good = node_input(node, NODE_IN_FRAME, 0, (dol_String){(const char *)frame, len});
    node->counts.refused += !good;
    node_process_pending(node);
}

/* ---- streams ---- */

static void add_records(const node_Node *node, node_Bytes *bytes)
{
    for (size_t i = 0; i < node->peers.count; i++)
        if (node->peers.list[i]->stamp)
            node_bytes_append(bytes, node->peers.list[i]->record, NODE_RECORD);
}

static void add_revocations(const node_Node *node, node_Bytes *bytes)
{
    for (size_t i = 0; i < node->peers.count; i++)
        if (node->peers.list[i]->revoked)
            node_bytes_append(bytes, node->peers.list[i]->revocation, NODE_REVOCATION);
}

/* Sends all known peer records, followed by all revocations. The order matters because the receiver
   needs the records to verify the revocations. */
static void send_peers(node_Node *node, node_Stream *stream)
{
    node_Bytes records = {0}, revocations = {0};
    node_bytes_append(&records, &(uint8_t){NODE_PEERS}, 1);
    add_records(node, &records);
    node_stream_send(stream, records.data, records.len);
    node_bytes_append(&revocations, &(uint8_t){NODE_REVOKED}, 1);
    add_revocations(node, &revocations);
    if (revocations.len > 1)
        node_stream_send(stream, revocations.data, revocations.len);
    node_bytes_free(&records);
    node_bytes_free(&revocations);
}

static void save(node_Node *node, const char *name, node_Bytes *bytes)
{
    char path[NODE_PATH];
    node_data_path(&node->config, name, path);
    if (!node_write_file(path, bytes->data, bytes->len, 0600))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.write_failed", "Cannot write %s: %s", path,
                       strerror(errno));
    node_bytes_free(bytes);
}

void node_save_peers(node_Node *node)
{
    node_Bytes records = {0};
    add_records(node, &records);
    save(node, "peers", &records);
}

/* Stores peer records, and floods the new ones to all connected peers. */
static void learn_peers(node_Node *node, const uint8_t *data, size_t len)
{
    bool updated = false;
    for (; len >= NODE_RECORD; data += NODE_RECORD, len -= NODE_RECORD) {
        size_t count = node->peers.count;
        node_UpdateResult what = node_peers_update(&node->peers, data);
        node->counts.verdicts[NODE_BAD_SIGNATURE] += what == NODE_FORGED;
        if (what != NODE_UPDATED)
            continue;
        updated = true;
        if (node->peers.count > count) {
            node->reported[count].state = mesh_messages_MemberState_Dead; /* until it responds */
            node_log_event(node, LOG_LEVEL_INFO, "member.joined", "Node %.8s joined the network.",
                           node->peers.list[count]->id);
            node_admit_member(node, node->peers.list[count]->id, node->peers.list[count]->region,
                              true, 0);
        }
        for (size_t i = 0; i < node->peers.count; i++)
            if (node->peers.list[i]->stream)
                node_send_stream(node, node->peers.list[i], NODE_PEERS, data, NODE_RECORD);
    }
    if (updated)
        node_save_peers(node);
}

static void learn_revoked(node_Node *node, const uint8_t *data, size_t len)
{
    for (; len >= NODE_REVOCATION; data += NODE_REVOCATION, len -= NODE_REVOCATION) {
        node_UpdateResult what = node_learn_revocation(&node->peers, data);
        node->counts.verdicts[NODE_BAD_SIGNATURE] += what == NODE_FORGED;
        if (what != NODE_UPDATED)
            continue;
        node_Peer *revoked = node_peer_with(&node->peers, data);
        node_log_event(node, LOG_LEVEL_WARN, "member.revoked",
                       "The key of node %.8s was revoked; the node is no longer a member.",
                       revoked->id);
        node_revoke_member(node, revoked->id);
        for (size_t i = 0; i < node->peers.count; i++)
            if (node->peers.list[i]->stream)
                node_send_stream(node, node->peers.list[i], NODE_REVOKED, data, NODE_REVOCATION);
        if (revoked->stream)
            node_stream_close(revoked->stream);
        node_Bytes revocations = {0};
        add_revocations(node, &revocations);
        save(node, "revoked", &revocations);
    }
}

bool node_revoke(node_Node *node, const node_Peer *peer, const uint8_t *successor)
{
    uint8_t revocation[NODE_REVOCATION];
    if (!node_may_revoke(peer, node->me.key.ed25519))
        return false;
    node_sign_revocation(&node->me, &node->network, peer->key.ed25519, successor, revocation);
    learn_revoked(node, revocation, sizeof revocation);
    return true;
}

static void refuse(node_Stream *stream, const char *why)
{
    assert(strlen(why) < 200);
    uint8_t message[200] = {NODE_REFUSED};
    size_t len = strlen(why);
    memcpy(message + 1, why, len);
    node_stream_send(stream, message, 1 + len);
}

/* Reserves a region id for a joining node that wants to create that region. Returns false if the
   region already exists or is reserved. The reservation lasts an hour, which gives the new node
   time to start and to announce the region by gossip. */
static bool grant_region(node_Node *node, uint64_t region)
{
    char name[60], path[NODE_PATH], until[32];
    node_Bytes text;
    snprintf(name, sizeof name, "invitations/region-%" PRIu64, region);
    node_data_path(&node->config, name, path);
    bool granted = false;
    if (node_read_file(path, 100, &text)) {
        granted = strtoull((char *)text.data, NULL, 10) >= (uint64_t)time(NULL);
        node_bytes_free(&text);
    }
    int len = snprintf(until, sizeof until, "%" PRIu64 "\n", (uint64_t)time(NULL) + 3600);
    return !granted && !core_has_region(node->mesh, region) &&
           node_write_file(path, until, (size_t)len, 0600);
}

/* Handles a join request. Each invitation is stored as a file whose name is the hash of the secret
   and whose content is the expiry time. The file is removed on use, so a token works only once. */
static void handle_join(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len)
{
    char name[100] = "invitations/", path[NODE_PATH];
    uint8_t hash[16], admission[NODE_SIGNATURE], type = NODE_WELCOME;
    node_Bytes text, message = {0};
    if (len != NODE_INVITATION && len != NODE_INVITATION + 8)
        return;
    crypto_generichash(hash, sizeof hash, data, NODE_INVITATION, NULL, 0);
    sodium_bin2hex(name + strlen(name), sizeof name - strlen(name), hash, sizeof hash);
    node_data_path(&node->config, name, path);
    if (!node_read_file(path, 100, &text)) {
        refuse(stream, "the token is invalid or was used already");
        return;
    }
    uint64_t until = strtoull((char *)text.data, NULL, 10);
    node_bytes_free(&text);
    if (len > NODE_INVITATION && !grant_region(node, node_load_le(data + NODE_INVITATION, 8))) {
        refuse(stream,
               "another node has founded this region; without --new-region, yours joins it");
        return;
    }
    if (unlink(path) != 0 || until < (uint64_t)time(NULL)) {
        refuse(stream, "the token has expired; create another with 'enr invite'");
        return;
    }
    node_admit(&node->me, &node->network, node_stream_peer_key(stream), admission);
    node_bytes_append(&message, &type, 1);
    node_bytes_append(&message, admission, sizeof admission);
    node_write_network(&node->network, &message);
    node_stream_send(stream, message.data, message.len);
    node_bytes_free(&message);
}

static void adopt_stream(node_Node *node, node_Stream *stream)
{
    node_Peer *peer = node_peer_with(&node->peers, node_stream_peer_key(stream));
    node_Stream *old = peer->stream;
    node_stream_set_member(stream);
    if (!old || !node_stream_is_initiator(stream))
        peer->stream = stream;
    node_send_clock(node, stream);
    /* Do not close the old stream: if both nodes connected at the same time, the peer may still be
       using it. Probe it with a message instead. If the peer has restarted, the probe triggers a
       TCP reset, which closes the old stream. */
    if (old && old != stream)
        node_send_clock(node, old);
    send_peers(node, stream);
}

bool node_on_stream_ready(void *user, node_Stream *stream)
{
    node_Node *node = user;
    const node_Peer *peer = node_peer_with(&node->peers, node_stream_peer_key(stream));
    bool is_self =
        /* reject a connection to this node itself, which may be listed as a seed */
        !memcmp(node_stream_peer_key(stream), node->me.key.ed25519, NODE_KEY);
    if (is_self || (peer && peer->revoked))
        return false;
    if (!peer)
        /* keep an inbound stream from an unknown peer, which may be trying to join */
        return !node_stream_is_initiator(stream);
    adopt_stream(node, stream);
    return true;
}

void node_on_stream_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    node_Peer *peer = node_peer_with(&node->peers, node_stream_peer_key(stream));
    if (peer && peer->revoked) { /* it may have several streams */
        node_stream_close(stream);
        return;
    }
    if (!len || (peer && !node_authorize(node, peer, data[0], len - 1)))
        return;
    switch ((node_StreamMessageType)data[0]) {
    case NODE_PEERS:
        learn_peers(node, data + 1, len - 1);
        if (!peer && node_peer_with(&node->peers, node_stream_peer_key(stream)))
            adopt_stream(node, stream); /* the peer has just become a member */
        break;
    case NODE_JOIN: handle_join(node, stream, data + 1, len - 1); break;
    case NODE_FRAME:
        if (peer && node_frame_matches(peer->id, node->me.id, data + 1, len - 1))
            node_take_frame(node, data + 1, len - 1);
        break;
    case NODE_RAFT:
        if (peer)
            node_raft_message(node, peer, data + 1, len - 1);
        break;
    case NODE_REVOKED:
        if (peer)
            learn_revoked(node, data + 1, len - 1);
        break;
    case NODE_PRICE:
        if (peer)
            node_on_price_request(node, peer, data + 1, len - 1);
        break;
    case NODE_PRICED:
        if (peer)
            node_on_price_response(node, peer, data + 1, len - 1);
        break;
    case NODE_CLOCK:
        if (peer)
            node_on_clock(node, peer, data + 1, len - 1);
        break;
    case NODE_BROADCAST:
        if (peer)
            node_on_broadcast(node, peer, data + 1, len - 1);
        break;
    case NODE_WELCOME:
    case NODE_REFUSED: break;
    }
    node_process_pending(node);
}

void node_on_stream_closed(void *user, node_Stream *stream)
{
    node_Node *node = user;
    for (size_t i = 0; i < node->peers.count; i++)
        if (node->peers.list[i]->stream == stream)
            node->peers.list[i]->stream = NULL;
}

void node_on_connection(uv_stream_t *server, int status)
{
    node_Node *node = server->data;
    if (status == 0)
        node_stream_accept(&node->listener, server);
}
