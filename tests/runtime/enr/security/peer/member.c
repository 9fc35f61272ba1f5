/* Commands that make a running node send what no honest node would. The program is linked with
   --wrap=node_links_new and --wrap=node_send_frame, so the node itself needs no test hooks. */
#include "peer.h"

#include "enr/platform/tlog/inner.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/statements.h"
#include "enr/node/signatures.h"
#include "enr/platform/tlog/store.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- hooks ---- */

node_Links *__real_node_links_new(uv_loop_t *loop, const node_Identity *me, const uint8_t *network,
                                  const node_LinkHandler *handler);
node_Links *__wrap_node_links_new(uv_loop_t *loop, const node_Identity *me, const uint8_t *network,
                                  const node_LinkHandler *handler);
void __real_node_send_frame(void *user, dol_String to, dol_String frame);
void __wrap_node_send_frame(void *user, dol_String to, dol_String frame);

/* Writes the record "received SENDER TYPE". */
static void report(const node_Peer *from, uint8_t type, const uint8_t *data, size_t len)
{
    char words[PEER_WORD_BYTES];
    snprintf(words, sizeof words, "received %s %d", from->id, type);
    if (peer_state.is_listening)
        peer_write_record(words, data, len);
}

static void on_message(void *user, node_Peer *from, uint8_t type, const uint8_t *data, size_t len)
{
    report(from, type, data, len);
    peer_state.handler.message(user, from, type, data, len);
}

static void on_datagram(void *user, node_Peer *from, const node_Route *route, uint8_t type,
                        const uint8_t *data, size_t len)
{
    report(from, type, data, len);
    peer_state.handler.datagram(user, from, route, type, data, len);
}

static void on_send_udp(void *user, const struct sockaddr_in6 *to, const uint8_t *data, size_t len)
{
    if (peer_state.sealed)
        node_bytes_append(peer_state.sealed, data, len);
    else
        peer_state.handler.send_udp(user, to, data, len);
}

static void on_input(uv_poll_t *input, int status, int events)
{
    (void)events;
    if (status < 0 || !peer_serve(&peer_state))
        uv_stop(input->loop);
}

node_Links *__wrap_node_links_new(uv_loop_t *loop, const node_Identity *me, const uint8_t *network,
                                  const node_LinkHandler *handler)
{
    if (handler->introduce) /* the links to partners */
        return __real_node_links_new(loop, me, network, handler);
    node_LinkHandler hooked = peer_state.handler = *handler;
    hooked.message = on_message;
    hooked.datagram = on_datagram;
    hooked.send_udp = on_send_udp;
    peer_state.node = handler->user;
    uv_poll_init(loop, &peer_state.input, STDIN_FILENO);
    /* uv_poll_init has made stdin non-blocking, but peer_serve reads a whole command at once. */
    fcntl(STDIN_FILENO, F_SETFL, fcntl(STDIN_FILENO, F_GETFL) & ~O_NONBLOCK);
    uv_poll_start(&peer_state.input, UV_READABLE, on_input);
    return __real_node_links_new(loop, me, network, &hooked);
}

void __wrap_node_send_frame(void *user, dol_String to, dol_String frame)
{
    enum { CHANNEL_OFFSET_BYTES = 2 * (1 + NODE_ID) }; /* after the sender and the receiver */
    if (!peer_state.is_muted[(uint8_t)frame.data[CHANNEL_OFFSET_BYTES]])
        __real_node_send_frame(user, to, frame);
}

/* ---- commands ---- */

static node_Peer *receiver(peer_State *state, const peer_Request *request)
{
    return node_peer_by_id(&state->node->peers, request->first, strlen(request->first));
}

/* send NODE TYPE: sends the body as a stream message. */
static bool send_message(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)response;
    node_Peer *to = receiver(state, request);
    return to && node_link_send(state->node->links, to, (uint8_t)atoi(request->second),
                                request->body.data, request->body.len);
}

typedef struct Exchange {
    const node_Peer *peer;
    node_Bytes output, input;
    bool stays_open;
} Exchange;

static void on_exchange(void *user, node_ByteStream *stream)
{
    Exchange *exchange = user;
    node_Bytes *output = &exchange->output;
    uint8_t chunk[4096];
    if (output->len)
        node_bytes_consume(output, node_bytestream_write(stream, output->data, output->len));
    if (!output->len && !exchange->stays_open)
        node_bytestream_shutdown(stream);
    for (size_t len; (len = node_bytestream_read(stream, chunk, sizeof chunk));)
        node_bytes_append(&exchange->input, chunk, len);
    if (!node_bytestream_at_end(stream) && !node_bytestream_error(stream))
        return;
    report(exchange->peer, 0, exchange->input.len ? exchange->input.data : chunk,
           exchange->input.len);
    node_bytestream_close(stream);
    node_bytes_free(output);
    node_bytes_free(&exchange->input);
    free(exchange);
}

/* exchange NODE SERVICE: sends the body on a new byte stream. When that stream ends or fails, the
   received bytes are reported as a message of type 0. */
static bool exchange_bytes(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    node_Peer *to = receiver(state, request);
    (void)response;
    if (!to)
        return false;
    Exchange *exchange = node_alloc(1, sizeof *exchange);
    exchange->peer = to;
    exchange->stays_open = !strcmp(request->second, "spirit"); /* an end would cancel the run */
    node_bytes_append(&exchange->output, request->body.data, request->body.len);
    node_bytestream_open(state->node->bytestreams, to, request->second, on_exchange, exchange);
    return true;
}

/* seal NODE TYPE: returns the datagram that carries the body to a connected node. */
static bool seal(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    node_Peer *to = receiver(state, request);
    if (!to || !node_is_connected(to) || request->body.len > NODE_PAYLOAD_MAX_BYTES)
        return false;
    state->sealed = response;
    node_link_send_datagram(state->node->links, to, node_stream_route(node_link_stream(to)),
                            (uint8_t)atoi(request->second), request->body.data, request->body.len);
    state->sealed = NULL;
    return response->len > 0;
}

/* sign PURPOSE: signs the body as the core does. PURPOSE is a core_Purpose. */
static bool sign(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    uint8_t proof[CORE_PROOF_BYTES];
    node_core_sign(state->node, (core_Purpose)atoi(request->first),
                   (dol_String){(const char *)request->body.data, request->body.len}, proof);
    node_bytes_append(response, proof, sizeof proof);
    return true;
}

/* append KIND: appends the JSON in the body to the node's shared log. */
static bool append(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)response;
    return tlog_append(state->node->logs, request->first, (const char *)request->body.data,
                       request->body.len);
}

/* fill COUNT: appends COUNT copies of the JSON in the body, under one checkpoint. */
static bool fill(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    tlog_Store *logs = state->node->logs;
    node_Bytes bundle = {0};
    bool ok = true;
    (void)response;
    for (int i = atoi(request->first); ok && i > 0; i--)
        ok = tlog_add_entry(logs, "junk", (const char *)request->body.data, request->body.len,
                            &bundle);
    ok = ok && tlog_append_bundle(logs, TLOG_SHARED, &bundle);
    node_bytes_free(&bundle);
    return ok;
}

/* lives: starts lives of one entry each until the quota and its reserve are used up. */
static bool start_lives(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)request, (void)response;
    do
        state->node->logs->life = 0;
    while (tlog_append_reserved(state->node->logs, "junk", "0", 1));
    return true;
}

/* certify NAME: appends a certificate with all rights for a new key, regardless of the node's own
   rights and quota. Returns the new node id. */
static bool certify(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    node_Node *node = state->node;
    node_Identity invented;
    uint8_t seed[NODE_SEED];
    randombytes_buf(seed, sizeof seed);
    node_identity_begin(&invented, seed);
    char id[NODE_ID + 1];
    node_invitee_id(node->me.id, &invented.key, id);
    const trust_statements_Statement statement = {
        .tag = trust_statements_Statement_Certify,
        .as.Certify = {.id = dol_str(id),
                       .key = {.some = true, .value = dol_str(invented.id)},
                       .name = dol_str(request->first),
                       .rights = {.admin = true, .invite = true, .vote = true}}};
    char *possession = node_prove_possession(&invented, node->network.id, node->me.id);
    bool ok = !node_append_statement(&node->roster, &statement, &invented.key, possession);
    node_bytes_append(response, id, NODE_ID);
    free(possession);
    node_identity_end(&invented);
    return ok;
}

/* listen: starts to report all messages and datagrams that the node receives. */
static bool start_listening(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)request, (void)response;
    state->is_listening = true;
    return true;
}

/* mute CHANNEL: drops the frames that the node's own core sends on this channel. A node whose mesh
   channel is muted does not answer pings. */
static bool mute(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)response;
    state->is_muted[(uint8_t)atoi(request->first)] = true;
    return true;
}

/* network: returns the network id. */
static bool network(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)request;
    node_bytes_append(response, state->node->network.id, NODE_NETWORK);
    return true;
}

/* snapshot: returns the node's replica of the ledger, as a Raft snapshot contains it. */
static bool snapshot(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)request;
    dol_String bytes = core_snapshot(state->node->mesh);
    node_bytes_append(response, bytes.data, bytes.len);
    return bytes.len > 0;
}

/* raft_id NODE: returns the id of a connected node in its Raft group, in decimal. */
static bool raft_id(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    const node_Peer *peer = receiver(state, request);
    char text[PEER_WORD_BYTES];
    if (!peer)
        return false;
    snprintf(text, sizeof text, "%" PRIu64, node_member(peer->id, peer->generation));
    node_bytes_append(response, text, strlen(text));
    return true;
}

const peer_Command peer_member_commands[] = {{"send", send_message},
                                             {"seal", seal},
                                             {"sign", sign},
                                             {"append", append},
                                             {"exchange", exchange_bytes},
                                             {"listen", start_listening},
                                             {"mute", mute},
                                             {"network", network},
                                             {"snapshot", snapshot},
                                             {"raft_id", raft_id},
                                             {"certify", certify},
                                             {"fill", fill},
                                             {"lives", start_lives},
                                             {NULL, NULL}};
