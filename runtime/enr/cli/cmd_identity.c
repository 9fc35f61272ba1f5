/* enr revoke, promote, rekey and leave: the commands that change a node's membership. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/private.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/setup.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { RESTART_TIMEOUT_S = 60, MAX_UNDO_BYTES = 1000, MAX_NODE_BYTES = 128 };

static const char revoke_usage[] =
    "usage: enr revoke NODE[,NODE]... [OPTION]...\n"
    "\n"
    "Removes NODE from the network. Its unused invitations and everything that it signs later are\n"
    "void. An admin can revoke any node, and any node can revoke its own invitees. On a voter,\n"
    "the command also casts a vote: a majority of the voters can revoke any node.\n"
    "\n"
    "If an admin has revoked enough voters to be outvoted by them, only the root key makes these\n"
    "revocations final. The command uses root.key if it is in the data directory, and otherwise\n"
    "prints the command to run.\n"
    "\n"
    "options:\n"
    "      --with-invitees  also remove the nodes that NODE admitted, directly or indirectly\n"
    "      --undo NODES     also void NODE's revocation (or else its admission) of each of these\n"
    "                       comma-separated nodes, and all its later statements; for a theft\n"
    "      --root-key FILE  sign with the network's root key, which overrules all nodes\n"
    "  -c, --config FILE    configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json           print the node's response as JSON\n"
    "  -h, --help           show this help\n"
    "\n"
    "Exit status: 0 if NODE is revoked or the vote is recorded, 2 on a usage error, if this node\n"
    "lacks the right, or if it does not respond.\n";

static const char promote_usage[] =
    "usage: enr promote NODE --root-key FILE [--config FILE] [--json]\n"
    "\n"
    "Makes NODE an admin and renews its certificate. Use it when the network has lost its last\n"
    "admin. FILE is the root key that 'enr init' wrote.\n";

static const char rekey_usage[] =
    "usage: enr rekey [--config FILE] [--json]\n"
    "\n"
    "Replaces the local node's key, for example after a leak. The node keeps its id, name, rights\n"
    "and credits, and restarts by itself. The old key and its unused invitations become void.\n"
    "Earlier backups contain the old key, so make a new backup afterwards.\n";

static const char leave_usage[] =
    "usage: enr leave [--force] [--config FILE] [--json]\n"
    "\n"
    "Drains the local node, removes it from the network for good, and stops it. The nodes that it\n"
    "admitted stay. Its credits cannot be spent afterwards, so pay them to another node first.\n"
    "Without --force, the command refuses if the node has credits in any region, is the last\n"
    "admin, or cannot read its balances. It ignores up to 12 credits, which 'enr pay' cannot\n"
    "spend.\n"
    "\n"
    "Exit status: 0 on success, 1 if it refuses or no other node can take over the node's roles,\n"
    "2 on a usage error or if the node does not respond.\n";

/* ---- enr revoke, enr promote ---- */

typedef struct Options {
    const char *node, *root_key, *undo;
    bool with_invitees, promotes;
} Options;

/* Copies the first element of a comma-separated list. Returns the rest, or NULL if there is none.
 */
static const char *split_node(const char *list, char node[MAX_NODE_BYTES])
{
    size_t len = strcspn(list, ",");
    snprintf(node, MAX_NODE_BYTES, "%.*s", len < MAX_NODE_BYTES ? (int)len : 0, list);
    return list[len] ? list + len + 1 : NULL;
}

static bool is_node_list(const char *list)
{
    char node[MAX_NODE_BYTES];
    while (list) {
        list = split_node(list, node);
        if (!*node || !enr_is_node(node))
            return false;
    }
    return true;
}

/* Returns an exit status, or -1 after printing the help. */
static int parse_options(int argc, char **argv, Options *options, enr_Request *request)
{
    enum { WITH_INVITEES = 256, UNDO, ROOT_KEY };
    static const struct option names[] = {{"with-invitees", no_argument, NULL, WITH_INVITEES},
                                          {"undo", required_argument, NULL, UNDO},
                                          {"root-key", required_argument, NULL, ROOT_KEY},
                                          {"config", required_argument, NULL, 'c'},
                                          {"json", no_argument, NULL, 'j'},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    const struct option *accepted = options->promotes ? names + 2 : names;
    char path[NODE_PATH];
    enr_default_config(path);
    for (int c; (c = getopt_long(argc, argv, "c:jh", accepted, NULL)) != -1;) {
        switch (c) {
        case WITH_INVITEES: options->with_invitees = true; break;
        case UNDO: options->undo = optarg; break;
        case ROOT_KEY: options->root_key = optarg; break;
        case 'c': snprintf(path, sizeof path, "%s", optarg); break;
        case 'j': request->json = true; break;
        case 'h': fputs(options->promotes ? promote_usage : revoke_usage, stdout); return -1;
        default: return ENR_EXIT_ERROR;
        }
    }
    options->node = argv[optind];
    if (argc - optind != 1 || !is_node_list(options->node) ||
        (options->promotes && strchr(options->node, ',')))
        return enr_error("'enr %s' expects the name or id of one node", argv[0]);
    if (options->undo && (strlen(options->undo) > MAX_UNDO_BYTES ||
                          options->undo[strspn(options->undo, ENR_NODE_CHARS ",")]))
        return enr_error("--undo expects names or ids of nodes, separated by commas");
    if (options->promotes && !options->root_key)
        return enr_error("'enr promote' needs --root-key FILE");
    return sodium_init() >= 0 && node_read_config(path, &request->config) ? ENR_EXIT_OK
                                                                          : ENR_EXIT_ERROR;
}

static const char *sign_statement(const Options *options, node_Roster *roster,
                                  const node_Identity *root, dol_String *json)
{
    node_Peer unlisted, *other;
    trust_statements_Statement statement;
    node_RevokeOptions revoke = {.target = node_peer_find(roster->peers, options->node, &other),
                                 .with_invitees = options->with_invitees,
                                 .by_root = true,
                                 .undo = options->undo};
    if (!revoke.target && !options->promotes &&
        node_unlisted_peer(options->node, strlen(options->node), &unlisted))
        revoke.target = &unlisted;
    if (!revoke.target || other)
        return "the node is unknown or ambiguous; 'enr members' lists the nodes";
    const char *error = options->promotes ? node_draft_promotion(roster, revoke.target, &statement)
                                          : node_draft_revocation(roster, &revoke, &statement);
    return error ? error : node_sign_as_root(roster, root, &statement, json);
}

/* Signs the statement in this process, so that the node never sees the root key. */
static int request_as_root(const Options *options, enr_Request *request)
{
    node_Identity root = {0};
    node_RosterCopy copy;
    dol_String json;
    if (!node_read_key(options->root_key, &root))
        return enr_error("%s: %s", options->root_key,
                         errno == EINVAL ? "not an enr key file" : strerror(errno));
    int code = ENR_EXIT_ERROR;
    if (node_read_roster(request->config.directory, &copy)) {
        const char *error = sign_statement(options, &copy.roster, &root, &json);
        code = error ? enr_error("%s", error)
                     : enr_request_with_body(request, "POST", "/v1/root-statements", json.data,
                                             json.len);
    }
    node_close_roster(&copy);
    node_identity_end(&root);
    return code;
}

static void print_outcome(const Options *options, const JsonValue *response)
{
    const char *name = client_string(response, "name"),
               *victims = client_string(response, "has_revoked"),
               *invitees = client_string(response, "also_removes");
    if (options->promotes)
        printf("%s is now an admin.\n", name);
    else if (strcmp(client_string(response, "membership"), "active") != 0)
        printf("%s is revoked. Running nodes are notified now, and stopped nodes when they "
               "return.\n",
               name);
    else if (options->root_key)
        printf("The revocation is recorded, but %s is still a member.\n", name);
    else
        printf("This node has voted to revoke %s, which is still a member. Run the same command\n"
               "on a majority of the voters.\n",
               name);
    if (*invitees && !options->promotes)
        printf("The revocation also removes these nodes, which it admitted: %s.\n", invitees);
    if (*victims && !options->promotes)
        printf("It has revoked these nodes, whose votes count only if that is undone: %s.\n"
               "If a thief did that, run this here%s:\n\n    enr revoke %s --undo %s%s%s%s\n",
               victims, options->root_key ? "" : " and on the other voters that are still members",
               options->node, victims, options->with_invitees ? " --with-invitees" : "",
               options->root_key ? " --root-key " : "", options->root_key ? options->root_key : "");
}

static int change_one(const Options *options, enr_Request *request)
{
    char path[MAX_UNDO_BYTES + 200];
    snprintf(path, sizeof path, "/v1/revoke?node=%s&with_invitees=%s&undo=%s", options->node,
             options->with_invitees ? "true" : "false", options->undo ? options->undo : "");
    int code =
        options->root_key ? request_as_root(options, request) : enr_request(request, "POST", path);
    if (!code && request->json)
        fputs(request->response.body, stdout);
    else if (!code)
        print_outcome(options, request->response.json);
    return code;
}

/* Makes the revocations of the voters in `ids` final if the root key is in the data directory, and
   otherwise says how to do so. */
static int finalize(const char *ids, const enr_Request *original)
{
    char path[NODE_PATH], node[MAX_NODE_BYTES];
    node_data_path(&original->config, "root.key", path);
    if (access(path, R_OK) != 0) {
        fprintf(stderr,
                "enr: warning: the voters that this node has revoked could still vote it out, as\n"
                "they could a thief. To make their revocations final, run:\n\n"
                "    enr revoke %s --root-key FILE\n",
                ids);
        return ENR_EXIT_OK;
    }
    enr_Request request = {.config = original->config};
    int code = ENR_EXIT_OK;
    while (!code && ids) {
        ids = split_node(ids, node);
        code = request_as_root(&(Options){.node = node, .root_key = path}, &request);
    }
    client_response_free(&request.response);
    if (!code && !original->json)
        printf("The revocations of voters are signed with %s, and are final.\n", path);
    return code;
}

static int change_membership(int argc, char **argv, bool promotes)
{
    Options options = {.promotes = promotes};
    enr_Request request = {0};
    char node[MAX_NODE_BYTES];
    int code = parse_options(argc, argv, &options, &request);
    if (code)
        return code == -1 ? ENR_EXIT_OK : code;
    for (const char *rest = options.node; !code && rest;) {
        rest = split_node(rest, node);
        options.node = node;
        code = change_one(&options, &request);
    }
    const char *ids = code || promotes ? "" : client_string(request.response.json, "contestable");
    if (*ids)
        code = finalize(ids, &request);
    client_response_free(&request.response);
    return code;
}

int cmd_revoke(int argc, char **argv)
{
    return change_membership(argc, argv, false);
}

int cmd_promote(int argc, char **argv)
{
    return change_membership(argc, argv, true);
}

/* ---- enr rekey ---- */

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
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        puts("The node runs with a new key. Earlier backups contain the old key; make a new one.");
    client_response_free(&request.response);
    return code;
}

/* ---- enr leave ---- */

static bool is_admin(const JsonValue *peer)
{
    const JsonValue *rights = client_array(peer, "rights");
    for (uint32_t i = 0; i < rights->len; i++)
        if (!strcmp(rights->items[i].text, "admin"))
            return true;
    return false;
}

/* `enr pay` must leave the minimum balance in the wallet, and reserves the tax rounded up. It
   therefore cannot empty a wallet. */
#define MAX_REMAINDER_CREDITS (enr_accounts_MIN_BALANCE + 2)

/* Returns an amount that `enr pay` can pay from a larger balance than MAX_REMAINDER_CREDITS. It
   leaves 4% for the tax and the surcharge. */
static uint64_t payable_credits(uint64_t balance)
{
    uint64_t spendable = balance - enr_accounts_MIN_BALANCE - 1;
    return spendable - spendable / 25;
}

/* Reads the node's balance in one region, and reports an error if leaving would lose credits. The
   remainder that `enr pay` cannot spend does not count. */
static bool is_wallet_empty(const enr_Request *status, const char *region)
{
    char path[200];
    const char *id = client_string(status->response.json, "id");
    enr_Request read = {.config = status->config};
    snprintf(path, sizeof path, "/v1/balances?node=%.32s&region=%.20s", id, region);
    bool is_known = enr_request(&read, "GET", path) == ENR_EXIT_OK;
    const JsonValue *wallet = client_member(client_member(read.response.json, "balances"), id);
    uint64_t credits = client_u64(wallet, "total");
    bool is_home =
        !strcmp(region, client_string(client_member(status->response.json, "node"), "region"));
    if (is_home && credits <= MAX_REMAINDER_CREDITS)
        credits = 0;
    if (!is_known)
        enr_error("the node's balance in region %s is unknown, and any credits would be lost; try "
                  "again, or pass --force",
                  region);
    else if (credits && is_home && client_u64(wallet, "available") < credits)
        enr_error("the node's %" PRIu64 " credits would be lost, and some are reserved or frozen; "
                  "end its orders and trades ('enr market'), wait for its reservations to expire, "
                  "or pass --force",
                  credits);
    else if (credits && is_home)
        enr_error("the node's %" PRIu64 " credits would be lost; run 'enr pay NODE %" PRIu64
                  "' and repeat this command, or pass --force",
                  credits, payable_credits(credits));
    else if (credits)
        enr_error("the node's remote balance of %" PRIu64 " %s in region %s would be lost; "
                  "pass --force to give it up",
                  credits, NODE_PLURAL(credits, "credit"), region);
    client_response_free(&read.response);
    return is_known && !credits;
}

/* A node may have a remote balance in any region that has members. */
static bool are_wallets_empty(const enr_Request *status)
{
    const JsonValue *peers = client_array(status->response.json, "peers");
    bool are_empty = true;
    for (uint32_t i = 0; i < peers->len; i++) {
        const char *region = client_string(&peers->items[i], "region");
        bool is_new = *region && !client_is_true(&peers->items[i], "revoked");
        for (uint32_t k = 0; k < i && is_new; k++)
            is_new = client_is_true(&peers->items[k], "revoked") ||
                     strcmp(region, client_string(&peers->items[k], "region")) != 0;
        if (is_new)
            are_empty &= is_wallet_empty(status, region);
    }
    return are_empty;
}

/* Reports every reason why the node should not leave, and returns whether there is none. */
static bool may_leave(const enr_Request *request, bool is_forced)
{
    const JsonValue *status = request->response.json;
    const char *id = client_string(status, "id");
    const JsonValue *peers = client_array(status, "peers");
    bool has_admin_right = false;
    unsigned others = 0, connected = 0, admins = 0;
    for (const JsonValue *peer = peers->items; peer < peers->items + peers->len; peer++) {
        if (!strcmp(client_string(peer, "id"), id)) {
            has_admin_right = is_admin(peer);
        } else if (!client_is_true(peer, "revoked")) {
            others++;
            connected += client_is_true(peer, "connected");
            admins += is_admin(peer);
        }
    }
    if (!connected) {
        enr_error("%s", others ? "no other node is connected, so none would learn that this node "
                                 "has left; stop this node and run 'enr revoke' on an admin"
                               : "this is the network's only node; to end the network, stop the "
                                 "node and delete its data directory");
        return false;
    }
    bool is_last_admin = has_admin_right && !admins;
    if (is_forced)
        return true;
    bool has_no_credits = are_wallets_empty(request);
    if (is_last_admin)
        enr_error("the node is the last admin; appoint another with 'enr promote NODE --root-key "
                  "FILE', or pass --force");
    return has_no_credits && !is_last_admin;
}

/* Removes every occurrence of `flag` from the arguments, and returns whether there was one. */
static bool take_flag(int *argc, char **argv, const char *flag)
{
    int count = *argc;
    *argc = 0;
    for (int i = 0; i < count; i++)
        if (strcmp(argv[i], flag) != 0)
            argv[(*argc)++] = argv[i];
    return *argc < count;
}

int cmd_leave(int argc, char **argv)
{
    enr_Request request;
    const char *blocker = NULL;
    int code;
    bool is_forced = take_flag(&argc, argv, "--force");
    if (!enr_begin(argc, argv, leave_usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "GET", "/v1/status");
    if (!code && !may_leave(&request, is_forced))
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
    client_response_free(&request.response);
    return code;
}
