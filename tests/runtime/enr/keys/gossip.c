/* Measures how long an alert (specs/keys/alerts.dol) takes to reach all of 10,000 nodes, in virtual
   time and at 10% packet loss. The default is one run. The argument "all" makes 100 runs, and
   checks their 99th percentile. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <keys/alerts.h>

#include <stdlib.h>
#include <string.h>

enum {
    NODES = 10000,
    LOSS_PERCENT = 10,
    MIN_LATENCY_MS = 20, /* one way, as between households */
    MAX_LATENCY_MS = 100,
    LIMIT_MS = 2000,
    HORIZON_MS = 5000,
    MANY_RUNS = 100
};

typedef struct Node {
    dol_System *alerts;
    random_Random random;
    uint64_t arrival_ms; /* of the first copy, or UINT64_MAX */
} Node;

static const keys_alerts_SignedAlert block = {
    .alert = {.id = {"1", 1}, .by = {{"admin", 5}}, .subject = {"key", 3}}};

static void create(dol_Context *ctx, void *state)
{
    *(keys_alerts_Alerts *)state = keys_alerts_Alerts_none(ctx);
}

/* Does what the subsystem does at time `now` on one node. */
static void step(dol_Context *ctx, Node *nodes, uint32_t index, uint64_t now, sim_Random *network)
{
    Node *node = &nodes[index];
    keys_alerts_Round round;
    bool is_new;
    if (node->arrival_ms == now)
        assert_true(keys_alerts_Alerts_learn_call(ctx, node->alerts, now, now, &block, &is_new));
    dol_Option_UInt64 due =
        ((const keys_alerts_Alerts *)dol_system_state(node->alerts))->next_round;
    if (!due.some || due.value > now)
        return;
    assert_true(
        keys_alerts_Alerts_round_call(ctx, node->alerts, now, NODES - 1, &node->random, &round));
    assert_int_equal(round.alerts.len, 1);
    for (uint32_t i = 0; i < round.listeners.len; i++) {
        Node *to = &nodes[(index + 1 + round.listeners.data[i]) % NODES];
        uint64_t arrival =
            now + MIN_LATENCY_MS + sim_below(network, MAX_LATENCY_MS - MIN_LATENCY_MS);
        if (sim_below(network, 100) >= LOSS_PERCENT && arrival < to->arrival_ms)
            to->arrival_ms = arrival;
    }
}

/* Returns when the last node has the alert, or UINT64_MAX if one never gets it. */
static uint64_t run(uint64_t seed)
{
    dol_Context *ctx = dol_context_new(NULL);
    Node *nodes = calloc(NODES, sizeof *nodes);
    sim_Random network = {seed};
    keys_alerts_Alerts empty;
    uint64_t last = 0;
    assert_true(dol_call(ctx, NULL, create, &empty));
    for (uint32_t i = 0; i < NODES; i++)
        nodes[i] = (Node){dol_system_new(ctx, &keys_alerts_Alerts_type, &empty),
                          {sim_draw(&network)},
                          i ? UINT64_MAX : 0};
    for (uint64_t now = 0; now < HORIZON_MS; now++)
        for (uint32_t i = 0; i < NODES; i++)
            if (nodes[i].arrival_ms <= now &&
                (now - nodes[i].arrival_ms) % keys_alerts_ROUND_INTERVAL_MS == 0)
                step(ctx, nodes, i, now, &network);
    for (uint32_t i = 0; i < NODES; i++) {
        last = nodes[i].arrival_ms > last ? nodes[i].arrival_ms : last;
        dol_system_free(nodes[i].alerts);
    }
    free(nodes);
    dol_context_free(ctx);
    return last;
}

static int compare(const void *a, const void *b)
{
    return (*(const uint64_t *)a > *(const uint64_t *)b) -
           (*(const uint64_t *)a < *(const uint64_t *)b);
}

static void test_alert_reaches_all_nodes_in_two_seconds(void **state)
{
    uint64_t times[MANY_RUNS];
    size_t runs = *(const size_t *)*state;
    for (size_t i = 0; i < runs; i++)
        times[i] = run(i + 1);
    qsort(times, runs, sizeof *times, compare);
    uint64_t percentile = times[(runs * 99 + 99) / 100 - 1];
    print_message("%d nodes, %zu runs: median %llu ms, 99th percentile %llu ms\n", NODES, runs,
                  (unsigned long long)times[runs / 2], (unsigned long long)percentile);
    assert_true(percentile <= LIMIT_MS);
}

int main(int argc, char **argv)
{
    size_t runs = argc > 1 && !strcmp(argv[1], "all") ? MANY_RUNS : 1;
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(test_alert_reaches_all_nodes_in_two_seconds, &runs)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
