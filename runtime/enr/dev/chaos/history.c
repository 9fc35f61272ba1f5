#include "enr/dev/chaos/history.h"

#include "enr/cli/cli.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    MEAN_PAUSE_MS = 400,
    CREDIT_STEP = 50, /* the tax on a multiple of this amount is an integer */
    MAX_STEPS = 10,
    /* Transfers to other regions all have one amount. They are then interchangeable, so a checker
       need not search the orders in which they may have arrived. */
    TRANSFER_CREDITS = 2000,
    TRANSFER_RATIO = 5 /* one in this many payments goes to another region */
};

bool history_open(History *history, const char *path, uint64_t seed, uint32_t max_nodes)
{
    *history = (History){.path = path, .random = {seed}};
    history->nodes = calloc(max_nodes, sizeof *history->nodes);
    history->file = history->nodes ? fopen(path, "we") : NULL;
    return history->file || enr_error("cannot write %s: %s", path, strerror(errno)) == ENR_EXIT_OK;
}

bool history_close(History *history)
{
    bool ok = !history->file || !ferror(history->file);
    if (history->file && fclose(history->file) != 0)
        ok = false;
    if (!ok)
        enr_error("cannot write %s: %s", history->path, strerror(errno));
    free(history->nodes);
    *history = (History){0};
    return ok;
}

void history_add_node(History *history, const char *id, uint64_t region, uint64_t balance)
{
    history_Node *node = &history->nodes[history->node_count++];
    snprintf(node->id, sizeof node->id, "%s", id);
    node->region = region;
    fprintf(history->file,
            "{\"event\":\"node\",\"node\":\"%s\",\"region\":%" PRIu64 ",\"balance\":%" PRIu64 "}\n",
            id, region, balance);
}

uint32_t history_pause_ms(History *history)
{
    return (uint32_t)sim_below(&history->random, 2 * MEAN_PAUSE_MS);
}

static void begin_event(History *history, const char *event, uint64_t ms, uint64_t id)
{
    fprintf(history->file, "{\"event\":\"%s\",\"ms\":%" PRIu64 ",\"id\":%" PRIu64, event, ms, id);
}

/* Returns a node other than `payer`, if possible in the requested kind of region. */
static uint32_t choose_payee(History *history, uint32_t payer, bool is_remote)
{
    const history_Node *nodes = history->nodes;
    uint32_t others = history->node_count - 1, chosen = 0, matches = 0;
    assert(others > 0);
    for (uint32_t i = 0; i <= others; i++)
        if (i != payer && (nodes[i].region != nodes[payer].region) == is_remote &&
            !sim_below(&history->random, ++matches))
            chosen = i;
    return matches ? chosen : choose_payee(history, payer, !is_remote);
}

static history_Operation invoke_payment(History *history, uint64_t ms, uint32_t payer)
{
    const history_Node *nodes = history->nodes;
    history_Operation operation = {.id = ++history->operations};
    operation.payee = choose_payee(history, payer, !sim_below(&history->random, TRANSFER_RATIO));
    operation.amount = nodes[operation.payee].region != nodes[payer].region
                           ? TRANSFER_CREDITS
                           : CREDIT_STEP * (1 + sim_below(&history->random, MAX_STEPS));
    begin_event(history, "pay", ms, operation.id);
    fprintf(history->file, ",\"node\":\"%s\",\"to\":\"%s\",\"amount\":%" PRIu64 "}\n",
            nodes[payer].id, nodes[operation.payee].id, operation.amount);
    return operation;
}

static history_Operation invoke_read(History *history, uint64_t ms, uint32_t node, uint64_t region,
                                     bool is_stale)
{
    history_Operation operation = {.id = ++history->operations, .region = region};
    begin_event(history, "read", ms, operation.id);
    fprintf(history->file, ",\"node\":\"%s\",\"region\":%" PRIu64 ",\"stale\":%s}\n",
            history->nodes[node].id, region, is_stale ? "true" : "false");
    return operation;
}

history_Operation history_invoke(History *history, uint64_t ms, uint32_t node, history_Role role)
{
    if (role == HISTORY_PAYER)
        return invoke_payment(history, ms, node);
    /* Most reads go to the node's own region, where a deposed nexus would read its own replica. */
    uint64_t other =
        sim_below(&history->random, 2) ? node : sim_below(&history->random, history->node_count);
    return invoke_read(history, ms, node, history->nodes[other].region,
                       role == HISTORY_STALE_READER);
}

history_Operation history_invoke_final(History *history, uint64_t ms, uint32_t node)
{
    return invoke_read(history, ms, node, history->nodes[node].region, false);
}

void history_return(History *history, uint64_t ms, uint64_t id, const char *status)
{
    begin_event(history, "return", ms, id);
    fprintf(history->file, ",\"status\":\"%s\"}\n", status);
}

void history_return_read(History *history, uint64_t ms, uint64_t id, dol_String source,
                         const history_Wallet *wallets, uint32_t count)
{
    begin_event(history, "return", ms, id);
    fprintf(history->file, ",\"status\":\"ok\",\"source\":\"%.*s\",\"balances\":{", (int)source.len,
            source.data);
    for (uint32_t i = 0; i < count; i++)
        fprintf(history->file, "%s\"%.*s\":%" PRIu64, i ? "," : "", (int)wallets[i].owner.len,
                wallets[i].owner.data, wallets[i].total);
    fputs("}}\n", history->file);
}

void history_settled(History *history, uint64_t ms)
{
    fprintf(history->file, "{\"event\":\"settled\",\"ms\":%" PRIu64 "}\n", ms);
}
