/* The clients of a history in the simulator. */
#include "enr/dev/chaos/history.h"

#include <node/reads.h>

#include <stdlib.h>

enum { STEP_US = 10 * SIM_MS, RETRY_DELAY_US = 100 * SIM_MS, BALANCE = 100000000 };

typedef struct Client {
    history_Operation operation; /* its id is 0 if no operation is open */
    /* The node's `starts` when it accepted the pending call, or 0 if no call is pending. */
    uint64_t called_in;
    sim_Time next; /* when the client may make its next call */
} Client;

struct history_Clients {
    History *history;
    sim_World *world;
    dol_Context *ctx;
    history_Wallet *wallets; /* scratch space, one element for each node */
    bool is_finishing;       /* no new operations start */
    Client of[][HISTORY_ROLES];
};

void history_configure(sim_Config *config)
{
    config->balance = BALANCE;
    config->pay_every = 0;
    config->fixed_regions = config->no_remote_balances = true;
}

history_Clients *history_clients_new(History *history, sim_World *world)
{
    uint32_t count = sim_count(world);
    history_Clients *clients = calloc(1, sizeof *clients + count * sizeof *clients->of);
    if (!clients)
        return NULL;
    clients->history = history;
    clients->world = world;
    clients->ctx = dol_context_new(NULL);
    clients->wallets = calloc(count, sizeof *clients->wallets);
    if (!clients->ctx || !clients->wallets) {
        history_clients_free(clients);
        return NULL;
    }
    for (uint32_t i = 0; i < count; i++) {
        const sim_Node *node = sim_node(world, i);
        history_add_node(history, node->name, sim_region_id(world, node->region), BALANCE);
    }
    return clients;
}

void history_clients_free(history_Clients *clients)
{
    if (!clients)
        return;
    if (clients->ctx)
        dol_context_free(clients->ctx);
    free(clients->wallets);
    free(clients);
}

/* ---- results ---- */

static uint64_t now_ms(const history_Clients *clients)
{
    return sim_now(clients->world) / SIM_MS;
}

static void end_operation(history_Clients *clients, Client *client)
{
    *client = (Client){.next = (now_ms(clients) + history_pause_ms(clients->history)) * SIM_MS};
}

static void end_with_status(history_Clients *clients, Client *client, const char *status)
{
    history_return(clients->history, now_ms(clients), client->operation.id, status);
    end_operation(clients, client);
}

static void end_with_reading(history_Clients *clients, Client *client, dol_String source,
                             const ledger_queries_Reading *reading)
{
    assert(reading->answer.tag == ledger_queries_QueryAnswer_Wallets);
    const dol_Map_enr_types_NodeId_ledger_queries_Balance *map = &reading->answer.as.Wallets;
    assert(map->len <= sim_count(clients->world));
    for (uint32_t i = 0; i < map->len; i++) {
        const dol_Map_enr_types_NodeId_ledger_queries_Balance_entry *entry =
            dol_get((dol_List){map->entries, map->len, map->cap}, i, sizeof *entry);
        const ledger_queries_Balance *balance = &entry->value;
        clients->wallets[i] = (history_Wallet){entry->key.value, balance->available.amount +
                                                                     balance->reserved.amount +
                                                                     balance->frozen.amount};
    }
    history_return_read(clients->history, now_ms(clients), client->operation.id, source,
                        clients->wallets, map->len);
    end_operation(clients, client);
}

void history_on_payment(history_Clients *clients, uint32_t node,
                        const economy_calls_PaymentResult *result)
{
    Client *client = &clients->of[node][HISTORY_PAYER];
    assert(client->called_in);
    client->called_in = 0;
    client->next = sim_now(clients->world) + RETRY_DELAY_US;
    if (result->tag == economy_calls_PaymentResult_Paid)
        end_with_status(clients, client, "paid");
    else if (result->tag == economy_calls_PaymentResult_Refused)
        end_with_status(clients, client, "refused");
}

void history_on_read(history_Clients *clients, uint32_t node,
                     const ledger_queries_ReadResult *result)
{
    Client *client = &clients->of[node][HISTORY_READER];
    assert(client->called_in);
    if (result->tag == ledger_queries_ReadResult_Read)
        end_with_reading(clients, client, dol_str("leader"), &result->as.Read);
    else
        end_with_status(clients, client, "unavailable");
}

/* ---- calls ---- */

static void pay(history_Clients *clients, sim_Node *node, Client *client)
{
    const history_Operation *operation = &client->operation;
    enr_accounts_Payment payment = {.to = {dol_str(clients->history->nodes[operation->payee].id)},
                                    .amount = {operation->amount}};
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_PayOut};
    call.as.PayOut.request = operation->id;
    call.as.PayOut.key.some = true;
    call.as.PayOut.key.value.id.high = operation->id;
    call.as.PayOut.payments = (dol_List_enr_accounts_Payment){&payment, 1, 0};
    client->called_in = node->starts;
    sim_call(clients->world, node, CORE_CHANNEL_economy, &call);
}

static void read_linearizably(history_Clients *clients, sim_Node *node, Client *client)
{
    ledger_queries_LedgerCall call = {.tag = ledger_queries_LedgerCall_Read};
    call.as.Read.region = (dol_Option_enr_types_RegionId){true, {client->operation.region}};
    call.as.Read.query.tag = ledger_queries_Query_Wallets;
    client->called_in = node->starts;
    sim_call(clients->world, node, CORE_CHANNEL_ledger, &call);
}

static void read_stale(history_Clients *clients, const sim_Node *node, Client *client)
{
    const dol_Option_enr_types_RegionId region = {true, {client->operation.region}};
    const ledger_queries_Query query = {.tag = ledger_queries_Query_Wallets};
    dol_Option_node_reads_DatedReading read = {0};
    /* A history does not contain ages, so the arguments that concern time are irrelevant. */
    node_reads_read_locally_try(clients->ctx, core_state(node->mesh), 0, region, &query,
                                (dol_Option_UInt64){0}, &read);
    if (read.some)
        end_with_reading(clients, client, read.value.source, &read.value.reading);
    else
        end_with_status(clients, client, "unavailable");
    dol_context_reset(clients->ctx);
}

static void step_client(history_Clients *clients, sim_Node *node, history_Role role)
{
    Client *client = &clients->of[node->index][role];
    sim_Time now = sim_now(clients->world);
    if (client->called_in && (!sim_is_alive(node) || client->called_in != node->starts)) {
        client->called_in = 0; /* a payment is retried with its key once the node is back */
        if (role != HISTORY_PAYER)
            end_with_status(clients, client, "unavailable");
    }
    if (client->called_in || client->next > now || !sim_is_alive(node) ||
        node->paused_until > now || (clients->is_finishing && !client->operation.id))
        return;
    if (!client->operation.id)
        client->operation = history_invoke(clients->history, now / SIM_MS, node->index, role);
    if (role == HISTORY_PAYER)
        pay(clients, node, client);
    else if (role == HISTORY_READER)
        read_linearizably(clients, node, client);
    else
        read_stale(clients, node, client);
}

void history_run(history_Clients *clients, sim_Time until)
{
    sim_World *world = clients->world;
    for (sim_Time now; (now = sim_now(world)) < until;) {
        sim_run(world, until - now > STEP_US ? now + STEP_US : until);
        for (uint32_t i = 0; i < sim_count(world); i++)
            for (history_Role role = 0; role < HISTORY_ROLES; role++)
                step_client(clients, sim_node(world, i), role);
    }
}

/* ---- the end ---- */

static bool is_settled(history_Clients *clients)
{
    for (uint32_t i = 0; i < sim_count(clients->world); i++) {
        const sim_Node *node = sim_node(clients->world, i);
        const node_node_Node *state = sim_is_alive(node) ? core_state(node->mesh) : NULL;
        if (clients->of[i][HISTORY_PAYER].operation.id ||
            clients->of[i][HISTORY_READER].operation.id ||
            (state && state->ledger.replica.some &&
             state->ledger.replica.value.machine.ledger.in_flight.len))
            return false;
    }
    return true;
}

static bool settle(history_Clients *clients)
{
    for (int i = 0; i < HISTORY_SETTLE_TIMEOUT_S && !is_settled(clients); i++)
        history_run(clients, sim_now(clients->world) + SIM_SECOND);
    return is_settled(clients);
}

void history_finish(history_Clients *clients)
{
    clients->is_finishing = true;
    if (!settle(clients))
        return;
    history_settled(clients->history, now_ms(clients));
    for (uint32_t i = 0; i < sim_count(clients->world); i++)
        if (sim_is_alive(sim_node(clients->world, i)))
            clients->of[i][HISTORY_READER].operation =
                history_invoke_final(clients->history, now_ms(clients), i);
    settle(clients);
}
