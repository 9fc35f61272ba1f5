/* The clients of a history on real processes. Each client is a thread that uses its node's HTTP
   API. An invocation is recorded before the request is sent, and a result after it has arrived. */
#include "enr/dev/chaos/history.h"
#include "enr/dev/chaos/real.h"
#include "enr/cli/cli.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { RETRY_DELAY_MS = 200 };

typedef struct Client {
    real_Clients *all;
    uint32_t node;
    history_Role role;
    uv_thread_t thread;
} Client;

struct real_Clients {
    Real *real;
    History history;
    uv_mutex_t lock;               /* for `history` */
    atomic_bool has_open_payments; /* a client has given up on a payment */
    Client of[UP_MAX_NODES][HISTORY_ROLES];
};

static client_Response get_balances(const up_Process *node, uint64_t region, bool is_stale)
{
    char path[80];
    snprintf(path, sizeof path, "/v1/balances?region=%" PRIu64 "&stale=%s", region,
             is_stale ? "true" : "false");
    return client_send(&(client_Request){
        .directory = node->directory, .method = "GET", .path = path, .timeout_s = UP_TIMEOUT_S});
}

static void read_balances(real_Clients *all, uint32_t node, history_Operation operation,
                          bool is_stale)
{
    history_Wallet wallets[UP_MAX_NODES];
    client_Response response = get_balances(&all->real->up.nodes[node], operation.region, is_stale);
    const JsonValue *balances = client_member(response.json, "balances");
    uint32_t count = 0;
    for (; balances && count < balances->len && count < UP_MAX_NODES; count++)
        wallets[count] = (history_Wallet){dol_str(balances->items[2 * count].text),
                                          client_u64(&balances->items[2 * count + 1], "total")};
    uv_mutex_lock(&all->lock);
    if (balances)
        history_return_read(&all->history, real_now(all->real), operation.id,
                            dol_str(client_string(response.json, "source")), wallets, count);
    else
        history_return(&all->history, real_now(all->real), operation.id, "unavailable");
    uv_mutex_unlock(&all->lock);
    client_response_free(&response);
}

/* Retries a payment with its key until the outcome is known. The keys follow those with which
   up_build_network has funded the nodes. */
static void pay(real_Clients *all, uint32_t node, history_Operation operation)
{
    Real *real = all->real;
    up_Payment result;
    uint64_t deadline_ms = UINT64_MAX;
    while ((result = up_transfer(&real->up.nodes[node], &real->up.nodes[operation.payee],
                                 operation.amount, UP_MAX_NODES + operation.id)) == UP_UNKNOWN) {
        if (deadline_ms == UINT64_MAX && atomic_load(&real->over))
            deadline_ms = real_now(real) + HISTORY_SETTLE_TIMEOUT_S * 1000;
        if (up_interrupted || real_now(real) > deadline_ms) {
            atomic_store(&all->has_open_payments, true);
            return;
        }
        usleep(RETRY_DELAY_MS * 1000);
    }
    uv_mutex_lock(&all->lock);
    history_return(&all->history, real_now(real), operation.id,
                   result == UP_PAID ? "paid" : "refused");
    uv_mutex_unlock(&all->lock);
}

/* The client also calls a paused node, so that requests are waiting when the node resumes. */
static void run_client(void *data)
{
    const Client *client = data;
    real_Clients *all = client->all;
    while (!atomic_load(&all->real->over)) {
        history_Operation operation = {0};
        uv_mutex_lock(&all->lock);
        uint32_t pause_ms = history_pause_ms(&all->history);
        if (all->real->machines[client->node].alive)
            operation =
                history_invoke(&all->history, real_now(all->real), client->node, client->role);
        uv_mutex_unlock(&all->lock);
        if (operation.id && client->role == HISTORY_PAYER)
            pay(all, client->node, operation);
        else if (operation.id)
            read_balances(all, client->node, operation, client->role == HISTORY_STALE_READER);
        usleep(pause_ms * 1000);
    }
}

static bool has_transfers(const Real *real)
{
    bool found = false;
    for (uint32_t i = 0; i < real->up.count && !found; i++) {
        if (!real->machines[i].alive)
            continue;
        client_Response status = up_status(&real->up.nodes[i]);
        found = !status.json || client_array(client_member(status.json, "node"), "in_flight")->len;
        client_response_free(&status);
    }
    return found;
}

/* Waits until no transfer between regions is in flight. Returns false after a timeout. */
static bool await_transfers(const Real *real)
{
    for (int i = 0; i < HISTORY_SETTLE_TIMEOUT_S * 1000 / RETRY_DELAY_MS && !up_interrupted; i++) {
        if (!has_transfers(real))
            return true;
        usleep(RETRY_DELAY_MS * 1000);
    }
    return false;
}

static bool add_nodes(real_Clients *all)
{
    const up_Network *up = &all->real->up;
    bool ok = await_transfers(all->real);
    for (uint32_t i = 0; ok && i < up->count; i++) {
        const up_Process *node = &up->nodes[i];
        client_Response response = get_balances(node, up_region_of(up, i), false);
        const JsonValue *wallet = client_member(client_member(response.json, "balances"), node->id);
        ok = wallet != NULL;
        history_add_node(&all->history, node->id, up_region_of(up, i), client_u64(wallet, "total"));
        client_response_free(&response);
    }
    return ok || enr_error("cannot read the opening balances") == ENR_EXIT_OK;
}

real_Clients *real_open_history(Real *real, const char *path, uint64_t seed)
{
    real_Clients *all = node_alloc(1, sizeof *all);
    all->real = real;
    if (history_open(&all->history, path, seed, (uint32_t)real->up.count) && add_nodes(all)) {
        uv_mutex_init(&all->lock);
        return all;
    }
    history_close(&all->history);
    free(all);
    return NULL;
}

void real_start_clients(real_Clients *all)
{
    for (uint32_t i = 0; i < all->real->up.count; i++)
        for (history_Role role = 0; role < HISTORY_ROLES; role++) {
            Client *client = &all->of[i][role];
            *client = (Client){.all = all, .node = i, .role = role};
            uv_thread_create(&client->thread, run_client, client);
        }
}

bool real_finish_history(real_Clients *all)
{
    Real *real = all->real;
    assert(atomic_load(&real->over));
    for (uint32_t i = 0; i < real->up.count; i++)
        for (history_Role role = 0; role < HISTORY_ROLES; role++)
            uv_thread_join(&all->of[i][role].thread);
    if (!atomic_load(&all->has_open_payments) && await_transfers(real)) {
        history_settled(&all->history, real_now(real));
        for (uint32_t i = 0; i < real->up.count; i++)
            read_balances(all, i, history_invoke_final(&all->history, real_now(real), i), false);
    }
    bool ok = history_close(&all->history);
    uv_mutex_destroy(&all->lock);
    free(all);
    return ok;
}
