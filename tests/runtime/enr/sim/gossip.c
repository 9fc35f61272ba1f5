/* Tests gossip (specs/mesh/gossip.dol) in isolation, by measuring how many rounds an update needs
   to reach all nodes at 10% packet loss. The default is a few runs. The argument "all" makes the
   percentiles meaningful, with 1,000 runs per size and 100 for the largest size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FANOUT = 6, MAX_ROUNDS = 50, LOSS = 10 /* percent */ };

static bool many_runs;

typedef struct Node {
    dol_System *gossip;
    random_Random random;
    bool knows, told; /* `told` means that a frame will arrive at the end of the round */
} Node;

typedef struct Net {
    dol_Context *ctx;
    uint32_t count;
    Node *nodes;
    sim_Random losses;
} Net;

static const enr_types_NodeId subject = {{"n0042", 5}}; /* the subject of the update */

static void create_agent(dol_Context *ctx, void *state)
{
    *(mesh_gossip_GossipQueue *)state = mesh_gossip_GossipQueue_none(ctx);
}

static void begin(Net *net, uint32_t count)
{
    mesh_gossip_GossipQueue state;
    *net = (Net){
        .ctx = dol_context_new(NULL), .count = count, .nodes = calloc(count, sizeof *net->nodes)};
    assert_non_null(net->ctx);
    assert_non_null(net->nodes);
    assert_true(dol_call(net->ctx, NULL, create_agent, &state));
    for (uint32_t i = 0; i < count; i++) {
        net->nodes[i].gossip = dol_system_new(net->ctx, &mesh_gossip_GossipQueue_type, &state);
        assert_non_null(net->nodes[i].gossip);
    }
}

static void end(Net *net)
{
    for (uint32_t i = 0; i < net->count; i++)
        dol_system_free(net->nodes[i].gossip);
    dol_context_free(net->ctx);
    free(net->nodes);
}

static void learn(Net *net, Node *node)
{
    bool begins;
    node->knows = true;
    assert_true(mesh_gossip_GossipQueue_tell_call(net->ctx, node->gossip, subject, &begins));
    assert_true(begins);
}

/* Runs one gossip round on every node with a queued update. Returns whether any node had one. */
static bool tell(Net *net)
{
    bool any = false;
    for (uint32_t i = 0; i < net->count; i++) {
        Node *node = &net->nodes[i];
        dol_Option_mesh_gossip_GossipRound round;
        if (!((const mesh_gossip_GossipQueue *)dol_system_state(node->gossip))->spreading)
            continue;
        assert_true(mesh_gossip_GossipQueue_round_call(net->ctx, node->gossip, net->count - 1,
                                                       &node->random, &round));
        if (!round.some)
            continue;
        any = true;
        assert_int_equal(round.value.pieces.len, 1);
        assert_true(round.value.listeners.len <= FANOUT);
        for (uint32_t k = 0; k < round.value.listeners.len; k++) {
            uint64_t to = (i + 1 + round.value.listeners.data[k]) % net->count;
            assert_true(to != i);
            if (sim_below(&net->losses, 100) >= LOSS)
                net->nodes[to].told = true;
        }
    }
    return any;
}

/* Delivers the frames of a round. Returns how many nodes learned the update. */
static uint32_t deliver(Net *net)
{
    uint32_t learned = 0;
    for (uint32_t i = 0; i < net->count; i++) {
        Node *node = &net->nodes[i];
        if (node->told && !node->knows) {
            learn(net, node);
            learned++;
        }
        node->told = false;
    }
    return learned;
}

/* Injects the update at one node. Returns the number of rounds until every node has it. */
static uint32_t run(Net *net, uint64_t seed)
{
    uint32_t last = 0, reached = 1;
    net->losses.state = seed;
    for (uint32_t i = 0; i < net->count; i++) {
        net->nodes[i].random.seed = sim_draw(&net->losses);
        net->nodes[i].knows = false;
    }
    learn(net, &net->nodes[seed % net->count]);
    for (uint32_t round = 1; tell(net); round++) {
        uint32_t learned = deliver(net);
        assert_true(round < MAX_ROUNDS);
        reached += learned;
        last = learned ? round : last;
    }
    assert_int_equal(reached, net->count);
    return last;
}

/* Checks the 99th percentile of the round count, and that every run reaches all nodes. */
static void measure(uint32_t count, uint64_t few, uint64_t many, uint32_t limit)
{
    Net net;
    uint64_t ended[MAX_ROUNDS] = {0}, sum = 0, runs = many_runs ? many : few;
    uint32_t rounds = 0;
    begin(&net, count);
    for (uint64_t seed = 1; seed <= runs; seed++)
        ended[run(&net, seed)]++;
    while ((sum += ended[rounds]) * 100 < runs * 99)
        rounds++;
    print_message("%u nodes: %u rounds (limit %u), %llu runs\n", count, rounds, limit,
                  (unsigned long long)runs);
    end(&net);
    assert_true(rounds <= limit);
}

static void test_10(void **state)
{
    (void)state;
    measure(10, 200, 1000, 4);
}

static void test_100(void **state)
{
    (void)state;
    measure(100, 100, 1000, 5);
}

static void test_1000(void **state)
{
    (void)state;
    measure(1000, 10, 1000, 7);
}

static void test_10000(void **state)
{
    (void)state;
    measure(10000, 1, 100, 9);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_10), cmocka_unit_test(test_100),
                                       cmocka_unit_test(test_1000), cmocka_unit_test(test_10000)};
    many_runs = argc > 1 && strcmp(argv[1], "all") == 0;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
