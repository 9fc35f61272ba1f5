/* Fuzzes the parsers of untrusted input: datagrams, peer records, revocations, the file `network`,
   frames from a Byzantine member, Raft messages and stream data. The first byte selects the
   parser. */
#include "fuzz.h"

#include "enr/consensus/consensus.h"
#include "enr/core/core.h"
#include "enr/net/datagram.h"
#include "enr/net/stream.h"

#include <stdlib.h>
#include <string.h>

static void ignore_send(void *user, dol_String to, dol_String frame)
{
    (void)user, (void)to, (void)frame;
}
static void ignore_propose(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    (void)user, (void)proposal, (void)entry;
}
static void ignore_ended(void *user, uint64_t request, economy_calls_PaymentResult end)
{
    (void)user, (void)request, (void)end;
}
static void ignore_sign(void *user, core_Purpose purpose, dol_String order,
                        uint8_t proof[CORE_PROOF_BYTES])
{
    (void)user, (void)purpose, (void)order;
    memset(proof, 0, CORE_PROOF_BYTES);
}

static void open_datagram(const uint8_t *data, size_t size)
{
    static const char text[] = "enr network 1\nfounder 3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de"
                               "243a63ac048a18b59da29 127.0.0.1:1\n";
    static const node_Identity nobody = {.id = "0"};
    node_Network network;
    node_Peers peers;
    node_Peer *from;
    const uint8_t *frame;
    size_t len;
    unsigned line;
    if (!node_read_network(text, &network, &line))
        abort();
    node_peers_begin(&peers, &network, &nobody);
    /* No input can contain a valid signature of the founder. */
    if (node_datagram_verify(&peers, data, size, &from, &frame, &len) == NODE_VALID ||
        (size >= NODE_RECORD && node_peers_update(&peers, data) == NODE_UPDATED) ||
        (size >= NODE_REVOCATION && node_learn_revocation(&peers, data) == NODE_UPDATED))
        abort();
    node_peers_end(&peers);
    free(network.founders);
}

static void read_network(const uint8_t *data, size_t size)
{
    node_Bytes text = {0};
    node_Network network;
    unsigned line;
    node_bytes_append(&text, data, size);
    node_bytes_append(&text, "", 1);
    node_read_network((char *)text.data, &network, &line);
    free(network.founders);
    node_bytes_free(&text);
}

static void take_frame(const uint8_t *data, size_t size)
{
    static const core_Effects effects = {
        .send = ignore_send, .propose = ignore_propose, .ended = ignore_ended, .sign = ignore_sign};
    enr_types_NodeRecord record = {.id = {dol_str("a")},
                                   .uptime = 1,
                                   .bandwidth = 100000000,
                                   .reputation = 0.8,
                                   .health_passing = true};
    node_options_NodeOptions genesis = {
        .record = record, .known = {&record, 1, 0}, .balance = {1000}};
    core_Context *core = core_context_new(&effects, NULL);
    core_Node *node = core_node_new(core, &genesis, 1000, NULL);
    if (!node)
        abort();
    for (int i = 0; i < 2; i++)
        core_frame(node, 2000, (dol_String){(const char *)data, size});
    core_time(node, 9000);
    core_node_free(node);
    core_context_free(core);
}

static void take_message(const uint8_t *data, size_t size)
{
    static const uint64_t voters[] = {1, 2, 3};
    ConsensusOptions options = {
        .group = 1, .id = 1, .heartbeat_ticks = 3, .election_ticks = 10, .idle_factor = 1};
    Consensus *member;
    const ConsensusReady *work;
    if (consensus_new(&options, voters, 3, (ConsensusBytes){(const uint8_t *)"b", 1}, &member) !=
        CONSENSUS_OK)
        abort();
    consensus_step(member, 2, data, size);
    while ((work = consensus_ready(member)) != NULL)
        if (work->write)
            consensus_stored(member, work->write);
    consensus_free(member);
}

/* ---- streams, over a transport that discards its output ---- */

static void ignore_bytes(void *user, const char *to, uint64_t call, bool called, const void *data,
                         size_t len)
{
    (void)user, (void)to, (void)call, (void)called, (void)data, (void)len;
}
static void ignore_end(void *user, const char *to, uint64_t call)
{
    (void)user, (void)to, (void)call;
}
static bool on_ready(void *user, node_Stream *stream)
{
    (void)user, (void)stream;
    abort(); /* no input can complete the handshake */
}
static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    (void)user, (void)stream, (void)data, (void)len;
    abort();
}
static void on_closed(void *user, node_Stream *stream)
{
    (void)user, (void)stream;
}

/* Sends a valid hello, and then the input in two parts. */
static void take_stream(const uint8_t *data, size_t size)
{
    static const char other[] = "00000000000000000000000000000000";
    static const node_Transport transport = {.send = ignore_bytes, .end = ignore_end};
    node_Identity me = {.id = "0"};
    uv_loop_t loop;
    size_t part = size ? data[0] % size : 0;
    if (uv_loop_init(&loop) != 0)
        abort();
    crypto_sign_keypair(me.key.ed25519, me.secret);
    node_Listener listener = {NULL,      &loop, &me,  on_ready,  on_message,
                              on_closed, 0,     NULL, &transport};
    node_transport_received(&listener, other, 1, true,
                            (const uint8_t[]){'E', 'N', 'R', MESH_FORMAT}, 4);
    if (!listener.streams)
        abort(); /* the hello was rejected, so the input would reach no parser */
    node_transport_received(&listener, other, 1, true, data, part);
    node_transport_received(&listener, other, 1, true, data + part, size - part);
    node_stream_close_all(&listener);
    uv_run(&loop, UV_RUN_DEFAULT);
    if (uv_loop_close(&loop) != 0 || listener.handshakes)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const parsers[])(const uint8_t *, size_t) = {
        open_datagram, read_network, take_frame, take_message, take_stream};
    if (size && sodium_init() >= 0)
        parsers[data[0] % 5](data + 1, size - 1);
    return 0;
}
