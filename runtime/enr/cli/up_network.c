/* Builds the network of enr dev up and enr dev chaos --real as a user would: the first node founds
   it, each node invites the next, and the founder pays every other node its initial credits. */
#include "enr/cli/cli.h"
#include "enr/cli/cmd_up.h"
#include "enr/platform/identity/rekey.h"
#include "enr/platform/net/interfaces.h"
#include "enr/platform/net/join.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { STEP_TIMEOUT_S = 60, POLL_INTERVAL_MS = 50 };

uint64_t up_region_of(const up_Network *up, uint64_t index)
{
    return index * up->regions / up->count;
}

static bool founds_region(const up_Network *up, uint64_t index)
{
    return !index || up_region_of(up, index) != up_region_of(up, index - 1);
}

static void address_of(const up_Network *up, uint64_t index, char address[NODE_ADDRESS_BYTES])
{
    if (up->use_netns)
        snprintf(address, NODE_ADDRESS_BYTES, "10.77.0.%" PRIu64 ":7946", index + 1);
    else
        snprintf(address, NODE_ADDRESS_BYTES, "127.0.0.1:%" PRIu64, up->port + 2 * index);
}

/* Returns the founder's own share, plus what it costs to fund the other nodes: the tax of 2%, and a
   margin for the surcharge on a payment to another region. */
static uint64_t founder_balance(const up_Network *up)
{
    uint64_t cost = up->regions > 1 ? 3 * up->balance : up->balance + (up->balance + 49) / 50;
    return up->balance + (up->count - 1) * cost;
}

uint64_t up_supply(const up_Network *up)
{
    return founder_balance(up) + up->balance; /* the revival pool has one share */
}

/* Every node is invited as an admin, because only an admin can pass on the right to vote. */
static bool create_node(up_Network *up, uint64_t index)
{
    up_Process *node = &up->nodes[index];
    char address[NODE_ADDRESS_BYTES], inviter[NODE_ADDRESS_BYTES], http[NODE_ADDRESS_BYTES];
    char name[32], settings[NODE_ADDRESS_SETTINGS_BYTES];
    snprintf(name, sizeof name, "node%" PRIu64, index + 1);
    snprintf(node->directory, sizeof node->directory, "%s/%s", up->directory, name);
    snprintf(node->config, sizeof node->config, "%s/%s/enr.toml", up->directory, name);
    snprintf(http, sizeof http, "127.0.0.1:%" PRIu64,
             up->use_netns ? 7947 : up->port + 2 * index + 1);
    node_read_address(http, &node->http);
    address_of(up, index, address);
    address_of(up, index ? index - 1 : 0, inviter);
    const char *error = node_address_settings(address, index ? inviter : NULL, settings);
    if (error)
        return enr_error("%s", error) == ENR_EXIT_OK;
    const node_Setup setup = {.directory = node->directory,
                              .address_settings = settings,
                              .http = http,
                              .name = name,
                              .region = up_region_of(up, index),
                              .founds_region = founds_region(up, index)};
    if (!index)
        return node_found_network(&setup, founder_balance(up), up->balance);
    char *token = node_issue_invitation(up->nodes[index - 1].directory,
                                        (node_Invitation){.rights = NODE_RIGHT_ADMIN});
    bool joined = token && node_join(&setup, inviter, token);
    free(token);
    return joined;
}

/* The first node serves the clients, and the last node has the machine's model servers. */
static bool configure_gateway(const up_Network *up, uint64_t index, FILE *file)
{
    if (index + 1 < up->count)
        return fprintf(file, "\n[gateway]\ndiscover_ports = []\n%s",
                       index ? "address = \"\"\n" : "") > 0;
    return fprintf(file,
                   "\n[gateway]\naddress = \"\"\n\n[[gateway.providers]]\nname = \"demo\"\n"
                   "url = \"http://127.0.0.1:%d\"\nmodels = [\"demo\"]\n",
                   up->demo_port) > 0;
}

static bool configure_node(const up_Network *up, uint64_t index)
{
    const up_Process *node = &up->nodes[index];
    FILE *file = fopen(node->config, "a");
    bool ok =
        file && (!up->settings || fputs(up->settings, file) >= 0) &&
        (!up->demo_port || configure_gateway(up, index, file)) &&
        (!up->no_remote_balances || fputs("\n[credits]\nremote_balances = false\n", file) >= 0);
    return (file && fclose(file) == 0 && ok) ||
           enr_error("cannot write %s: %s", node->config, strerror(errno)) == ENR_EXIT_OK;
}

/* Polls until a step succeeds. Returns false after a timeout, which it reports, or an interrupt. */
static bool await(up_Network *up, uint64_t index, bool (*step)(up_Network *, uint64_t),
                  const char *failure)
{
    uint64_t deadline_ms = os_uptime_ms() + STEP_TIMEOUT_S * 1000;
    while (!up_interrupted && !step(up, index)) {
        if (os_uptime_ms() > deadline_ms || !up_is_running(&up->nodes[index]))
            return enr_error("node%" PRIu64 " %s; see %s/journal", index + 1, failure,
                             up->nodes[index].directory) == ENR_EXIT_OK;
        usleep(POLL_INTERVAL_MS * 1000);
    }
    return !up_interrupted;
}

static bool responds(up_Network *up, uint64_t index)
{
    client_Response status = up_status(&up->nodes[index]);
    bool ok = status.json != NULL;
    client_response_free(&status);
    return ok;
}

/* Whether a node sees all nodes alive, and its region has a leader and all its voters. */
static bool is_settled(up_Network *up, uint64_t index)
{
    uint64_t size = 0, alive = 0;
    for (uint64_t i = 0; i < up->count; i++)
        size += up_region_of(up, i) == up_region_of(up, index);
    client_Response status = up_status(&up->nodes[index]);
    const JsonValue *peers = client_array(status.json, "peers"),
                    *state = client_member(status.json, "node");
    for (uint32_t i = 0; i < peers->len; i++)
        alive += !strcmp(client_string(&peers->items[i], "state"), "Alive");
    uint64_t voters = size < 3 ? 1 : size < 5 ? 3 : 5;
    bool ok = alive == up->count && *client_string(state, "nexus") &&
              client_array(state, "voters")->len >= voters;
    client_response_free(&status);
    return ok;
}

/* A payment within the region has an idempotency key, so it can be retried after a timeout. */
static bool fund(up_Network *up, uint64_t index)
{
    up_Process *founder = &up->nodes[0];
    const up_Process *payee = &up->nodes[index];
    if (up_region_of(up, index))
        return up_pay(founder, payee, up->balance, UP_TIMEOUT_S) == UP_PAID;
    return up_transfer(founder, payee, up->balance, index) == UP_PAID;
}

bool up_build_network(up_Network *up, bool (*enter)(void *user, uint64_t index), void *user)
{
    assert(up->count <= UP_MAX_NODES && up->regions >= 1 && up->regions <= up->count);
    signal(SIGPIPE, SIG_IGN);
    for (uint64_t i = 0; i < up->count; i++) {
        up_Process *node = &up->nodes[i];
        if ((enter && !enter(user, i)) || !create_node(up, i) || !configure_node(up, i))
            return false;
        if (!node_own_id(node->directory, node->id) || !up_start(node))
            return enr_error("cannot start a node: %s", strerror(errno)) == ENR_EXIT_OK;
        if (!await(up, i, responds, "does not start"))
            return false;
    }
    for (uint64_t i = 0; i < up->count; i++)
        if (!await(up, i, is_settled, "does not see all nodes, a leader and the voters"))
            return false;
    for (uint64_t i = 1; up->balance && i < up->count; i++)
        if (!await(up, i, fund, "cannot be paid"))
            return false;
    return true;
}
