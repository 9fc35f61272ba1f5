/* Fuzzes parsers of untrusted input: the file `network`, frames from a Byzantine member, and Raft
   messages. The first byte selects the parser. */
#include "fuzz.h"

#include "enr/base/consensus/consensus.h"
#include "enr/core/core.h"
#include "enr/platform/identity/peers.h"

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

static void read_network(const uint8_t *data, size_t size)
{
    node_Bytes text = {0};
    node_Network network;
    node_bytes_append(&text, data, size);
    node_bytes_append(&text, "", 1);
    node_read_network((char *)text.data, &network);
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
    enr_types_NodeRecord known[] = {record, record};
    known[1].id.value = dol_str("b"); /* a member that frames can come from */
    node_options_NodeOptions genesis = {
        .record = record, .known = {known, 2, 0}, .balance = {1000}};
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

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const parsers[])(const uint8_t *, size_t) = {read_network, take_frame,
                                                               take_message};
    if (size && sodium_init() >= 0)
        parsers[data[0] % 3](data + 1, size - 1);
    return 0;
}
