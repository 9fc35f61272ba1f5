/* enr admin rekey and leave: the commands with which a node changes its own membership. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/private.h"
#include "enr/platform/identity/setup.h"

#include <node/access.h>
#include <node/api.h>

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { RESTART_TIMEOUT_S = 60 };

static const char rekey_usage[] =
    "usage: enr admin rekey [--config FILE] [--json]\n"
    "\n"
    "Replaces the local node's key, for example after a leak. The node keeps its id, name, rights\n"
    "and credits, and restarts by itself. The old key and its unused invitations become void.\n"
    "Earlier backups contain the old key, so make a new backup afterwards.\n";

static const char leave_usage[] =
    "usage: enr admin leave [--force] [--config FILE] [--json]\n"
    "\n"
    "Drains the local node, removes it from the network for good, and stops it. The nodes that it\n"
    "admitted stay. Its credits cannot be spent afterwards, so pay them to another node first.\n"
    "Without --force, the command refuses if the node has credits in any region, is the last\n"
    "admin or the only connected reader of a space or a file, or cannot read its balances. It\n"
    "ignores up to 12 credits, which 'enr credits pay' cannot spend.\n"
    "\n"
    "Exit status: 0 on success, 1 if it refuses or no other node can take over the node's roles,\n"
    "2 on a usage error or if the node does not respond.\n";

/* ---- enr admin rekey ---- */

/* The restarted node has installed KEY.new by the time that it serves requests again. */
static bool await_restart(const node_Config *config)
{
    char path[NODE_PATH + 10];
    snprintf(path, sizeof path, "%s.new", config->key_file);
    for (int i = 0; i < 10 * RESTART_TIMEOUT_S; i++, usleep(100000)) {
        if (access(path, F_OK) == 0)
            continue;
        client_Response response = client_send(&(client_Request){
            .directory = config->directory, .method = "GET", .path = "/v1/status", .timeout_s = 5});
        bool is_running = response.status == 200;
        client_response_free(&response);
        if (is_running)
            return true;
    }
    return false;
}

int cmd_rekey(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, rekey_usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "POST", "/v1/rekey");
    if (!code && !await_restart(&request.config))
        code = enr_error("the new key is committed, but the node has not restarted; see its log");
    if (!code && !enr_print_json(&request))
        puts("The node runs with a new key. Earlier backups contain the old key; make a new one.");
    enr_end(&request);
    return code;
}

/* ---- enr admin leave ---- */

/* `enr credits pay` must leave the minimum balance in the wallet, and reserves the tax rounded up.
   It therefore cannot empty a wallet. */
#define MAX_REMAINDER_CREDITS (enr_accounts_MIN_BALANCE + 2)

/* Returns an amount that `enr credits pay` can pay from a larger balance than
   MAX_REMAINDER_CREDITS. It leaves 4% for the tax and the surcharge. */
static uint64_t payable_credits(uint64_t balance)
{
    uint64_t spendable = balance - enr_accounts_MIN_BALANCE - 1;
    return spendable - spendable / 25;
}

/* Reads the node's balance in one region, and reports an error if leaving would lose credits. The
   remainder that `enr credits pay` cannot spend does not count. */
static bool is_wallet_empty(enr_Request *request, const enr_Status *status, uint64_t region)
{
    char path[200];
    node_api_BalancesResponse reading;
    node_api_WalletBalance wallet = {0};
    snprintf(path, sizeof path, "/v1/balances?node=%.*s&region=%" PRIu64, ENR_TEXT(status->id),
             region);
    bool is_known = !enr_ask(request, "GET", path, &node_api_BalancesResponse_type, &reading);
    for (uint32_t i = 0; i < reading.balances.len; i++)
        if (dol_string_equal(reading.balances.entries[i].key.value, status->id))
            wallet = reading.balances.entries[i].value;
    uint64_t credits = wallet.total;
    bool is_home = region == status->node.region.value;
    if (is_home && credits <= MAX_REMAINDER_CREDITS)
        credits = 0;
    if (!is_known)
        enr_error("the node's balance in region %" PRIu64
                  " is unknown, and any credits would be lost; try "
                  "again, or pass --force",
                  region);
    else if (credits && is_home && wallet.available < credits)
        enr_error("the node's %" PRIu64 " credits would be lost, and some are reserved or frozen; "
                  "end its orders and trades ('enr market'), wait for its reservations to expire, "
                  "or pass --force",
                  credits);
    else if (credits && is_home)
        enr_error("the node's %" PRIu64 " credits would be lost; run 'enr credits pay NODE %" PRIu64
                  "' and repeat this command, or pass --force",
                  credits, payable_credits(credits));
    else if (credits)
        enr_error("the node's remote balance of %" PRIu64 " %s in region %" PRIu64
                  " would be lost; "
                  "pass --force to give it up",
                  credits, NODE_PLURAL(credits, "credit"), region);
    return is_known && !credits;
}

/* A node may have a remote balance in any region that has members. */
static bool are_wallets_empty(enr_Request *request, const enr_Status *status)
{
    bool are_empty = true;
    ENR_EACH (enr_Peer, peer, status->peers) {
        bool is_new = peer->region.some && !peer->revoked;
        for (const enr_Peer *other = status->peers.data; other < peer && is_new; other++)
            is_new = other->revoked || !other->region.some ||
                     other->region.value.value != peer->region.value.value;
        if (is_new)
            are_empty &= is_wallet_empty(request, status, peer->region.value.value);
    }
    return are_empty;
}

/* Reports each limit that names no connected member but the local node. */
static bool has_other_readers(const enr_Status *status, const char *kind,
                              dol_Map_String_Set_String limits)
{
    bool ok = true;
    for (uint32_t i = 0; i < limits.len; i++) {
        bool has_self = false, has_other = false;
        ENR_EACH (dol_String, id, limits.entries[i].value) {
            const enr_Peer *peer = enr_peer_of(status, *id);
            bool is_self = dol_string_equal(*id, status->id);
            has_self |= is_self;
            has_other |= !is_self && peer && peer->connected;
        }
        if (has_self && !has_other)
            ok = !enr_error("no connected node has the %s %.*s; start or add a reader, and "
                            "let it copy the data, or pass --force",
                            kind, ENR_TEXT(limits.entries[i].key));
    }
    return ok;
}

static bool is_data_elsewhere(enr_Request *request, const enr_Status *status)
{
    node_access_Rules rules;
    return !enr_ask(request, "GET", "/v1/access", &node_access_Rules_type, &rules) &&
           has_other_readers(status, "space", rules.spaces) &&
           has_other_readers(status, "file", rules.files);
}

/* Reports every reason why the node should not leave, and returns whether there is none. */
static bool may_leave(enr_Request *request, const enr_Status *status, bool is_forced)
{
    bool has_admin_right = false;
    unsigned others = 0, connected = 0, admins = 0;
    ENR_EACH (enr_Peer, peer, status->peers) {
        if (dol_string_equal(peer->id, status->id)) {
            has_admin_right = enr_has_right(peer, "admin");
        } else if (!peer->revoked) {
            others++;
            connected += peer->connected;
            admins += enr_has_right(peer, "admin");
        }
    }
    if (!connected) {
        enr_error("%s", others ? "no other node is connected, so none would learn that this node "
                                 "has left; stop this node and run 'enr admin retire' on an admin"
                               : "this is the network's only node; to end the network, stop the "
                                 "node and delete its data directory");
        return false;
    }
    bool is_last_admin = has_admin_right && !admins;
    if (is_forced)
        return true;
    if (!is_data_elsewhere(request, status))
        return false;
    bool has_no_credits = are_wallets_empty(request, status);
    if (is_last_admin)
        enr_error(
            "the node is the last admin; appoint another with 'enr admin promote NODE --root-key "
            "FILE', or pass --force");
    return has_no_credits && !is_last_admin;
}

int cmd_leave(int argc, char **argv)
{
    enr_Request request;
    enr_Status status;
    const char *blocker = NULL;
    int code;
    if (!enr_begin(argc, argv, leave_usage, 0, 0, &request, &code))
        return code;
    code = enr_ask(&request, "GET", "/v1/status", &node_api_StatusResponse_type, &status);
    if (!code && !may_leave(&request, &status, enr_option(&request.args, "force")))
        code = ENR_EXIT_VIOLATION;
    if (!code)
        code = enr_request(&request, "POST", "/v1/drain");
    bool is_draining = !code;
    if (!code)
        code = enr_await_drain(&request, &blocker);
    if (!code && blocker) {
        enr_error("the node %s, and no other node can take over now; it has not left", blocker);
        code = ENR_EXIT_VIOLATION;
    }
    if (!code)
        code = enr_request(&request, "POST", "/v1/leave");
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        puts("The node has left the network and now stops. You can delete its data directory.");
    else if (is_draining && code != ENR_EXIT_UNKNOWN)
        enr_request(&request, "POST", "/v1/drain?on=false");
    enr_end(&request);
    return code;
}
