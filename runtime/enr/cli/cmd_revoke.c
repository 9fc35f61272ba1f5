/* enr admin retire, revoke and promote: the commands that change the membership of another node. */
#include "enr/cli/cli.h"
#include "enr/base/common/text.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/private.h"
#include "enr/cli/titles.h"
#include "enr/host/inventory.h"
#include "enr/node/host.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/setup.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_UNDO_BYTES = 1000, MAX_NODE_BYTES = 128 };

#define COMMON_OPTIONS                                                                            \
    "  -y, --yes            do not ask\n"                                                         \
    "      --root-key FILE  sign with the network's root key, which overrules all nodes\n"        \
    "  -c, --config FILE    configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"            \
    "  -j, --json           print the node's response as JSON\n"                                  \
    "  -h, --help           show this help\n"                                                     \
    "\n"                                                                                          \
    "Exit status: 0 if NODE is removed or the vote is recorded, 1 if you decline, 2 on a usage\n" \
    "error, if this node lacks the right, or if it does not respond.\n"

static const char retire_usage[] =
    "usage: enr admin retire NODE[,NODE]... [OPTION]...\n"
    "\n"
    "Removes a machine that is dead or sold. Its notes and its invitees stay, and so do the API\n"
    "keys, files, Spirits, partners and models that it has set up as an admin. Its credits are\n"
    "lost. If somebody else may have its key, use 'enr admin revoke'. The same nodes may run\n"
    "both. A space or a file that was limited to this machine alone is lost with it.\n"
    "\n"
    "options:\n" COMMON_OPTIONS;

static const char revoke_usage[] =
    "usage: enr admin revoke NODE[,NODE]... [--since TIME] [OPTION]...\n"
    "\n"
    "Removes a machine that is stolen, and voids what it has signed since the theft. Without\n"
    "--since, all API keys, files, Spirits, partners and models that it has set up are removed.\n"
    "So are the nodes that it has invited, unless this node is one of them.\n"
    "If that removes anything, the command lists it and asks first. For a dead machine, use\n"
    "'enr admin retire'.\n"
    "\n"
    "An admin can revoke any node, and any node can revoke its own invitees. On a voter, the\n"
    "command also casts a vote: a majority of the voters can revoke any node.\n"
    "\n"
    "If an admin has revoked enough voters to be outvoted by them, only the root key makes these\n"
    "revocations final. The command uses root.key if it is in the data directory, and otherwise\n"
    "prints the command to run.\n"
    "\n"
    "options:\n"
    "      --since TIME     when NODE was last safe: 2027-01-05, 2027-01-05T09:30:00Z, or 3h for\n"
    "                       three hours ago\n"
    "      --keep-invitees  keep the nodes that NODE has admitted\n"
    "      --with-invitees  remove them even if NODE has admitted them before --since\n"
    "      --undo NODES     also void NODE's revocation (or else its admission) of each of these\n"
    "                       comma-separated nodes, and all its later statements\n" COMMON_OPTIONS;

static const char promote_usage[] =
    "usage: enr admin promote NODE --root-key FILE [--config FILE] [--json]\n"
    "\n"
    "Makes NODE an admin and renews its certificate. Use it when the network has lost its last\n"
    "admin. FILE is the root key that 'enr init' wrote.\n";

typedef struct Options {
    const char *node, *root_key, *undo;
    node_Choice with_invitees;
    bool promotes, is_confirmed;
    trust_statements_Scope scope;
    uint64_t since_ms;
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
static bool read_options(const enr_Args *args, Options *options)
{
    const char *since = enr_option(args, "since");
    bool keeps = enr_option(args, "keep-invitees"), removes = enr_option(args, "with-invitees");
    options->node = *args->words;
    options->with_invitees = (node_Choice){keeps || removes, removes};
    options->undo = enr_option(args, "undo");
    options->is_confirmed = enr_option(args, "yes");
    options->root_key = enr_option(args, "root-key");
    if (since)
        options->scope = trust_statements_Scope_LaterEntries;
    if (since && !enr_read_time(since, &options->since_ms))
        return false;
    if (options->since_ms > os_system_time_ms())
        return !enr_error("--since %s lies in the future; dates and times are in UTC", since);
    if (keeps && removes)
        return !enr_error("--keep-invitees and --with-invitees contradict each other");
    if (!is_node_list(options->node) || (options->promotes && strchr(options->node, ',')))
        return !enr_error("'enr admin %s' expects the name or id of one node", args->name);
    if (options->undo && (strlen(options->undo) > MAX_UNDO_BYTES ||
                          options->undo[strspn(options->undo, ENR_NODE_CHARS ",")]))
        return !enr_error("--undo expects names or ids of nodes, separated by commas");
    if (options->promotes && !options->root_key)
        return !enr_error("'enr admin promote' needs --root-key FILE");
    return sodium_init() >= 0;
}

/* `unlisted` is the buffer for a node that the roster lacks. */
static const char *draft(const Options *options, node_Roster *roster, node_Peer *unlisted,
                         trust_statements_Statement *statement)
{
    node_Peer *other;
    node_RevokeOptions revoke = {.target = node_peer_find(roster->peers, options->node, &other),
                                 .with_invitees = options->with_invitees,
                                 .by_root = options->root_key != NULL,
                                 .undo = options->undo,
                                 .scope = options->scope,
                                 .since_ms = options->since_ms};
    if (!revoke.target && !options->promotes &&
        node_unlisted_peer(options->node, strlen(options->node), unlisted))
        revoke.target = unlisted;
    if (!revoke.target || other)
        return "the node is unknown or ambiguous; 'enr status members' lists the nodes";
    const trust_roster_Member *member = revoke.target->member;
    /* The root overrules an earlier revocation, so it must repeat that revocation's scope. */
    if (revoke.by_root && revoke.scope == trust_statements_Scope_Grants && member &&
        member->verdict.some) {
        revoke.scope = member->verdict.value.scope;
        revoke.since_ms = UINT64_MAX;
        if (!revoke.with_invitees.some)
            revoke.with_invitees = (node_Choice){true, member->verdict.value.with_invitees};
    }
    return options->promotes ? node_draft_promotion(roster, revoke.target, statement)
                             : node_draft_revocation(roster, &revoke, statement);
}

static const char *sign_statement(const Options *options, node_Roster *roster,
                                  const node_Identity *root, dol_String *json)
{
    node_Peer unlisted;
    trust_statements_Statement statement;
    const char *error = draft(options, roster, &unlisted, &statement);
    return error ? error : node_sign_as_root(roster, root, &statement, json);
}

/* ---- what a revocation removes ---- */

static bool is_listed(dol_List_String names, dol_String name)
{
    for (uint32_t i = 0; i < names.len; i++)
        if (dol_string_equal(names.data[i], name))
            return true;
    return false;
}

/* Also lists the invitees that stay in `kept`. */
static void list_losses(node_Roster *roster, const trust_statements_Revocation *revocation,
                        host_Losses *losses, node_Bytes *kept)
{
    host_Inventory inventory;
    dol_List_String voided = {0}, invitees = {0};
    host_inventory_read(&inventory, node_storages, roster);
    host_list_losses(&inventory, revocation, losses);
    host_inventory_free(&inventory);
    trust_actions_voided_names_try(roster->scratch, node_records_list(roster->records), revocation,
                                   &voided);
    trust_actions_invitee_names_try(roster->scratch, &roster->value, revocation->id, &invitees);
    for (uint32_t i = 0; i < invitees.len; i++)
        node_appendf(revocation->with_invitees || is_listed(voided, invitees.data[i])
                         ? &losses->removed
                         : kept,
                     "member %.*s%c", (int)invitees.data[i].len, invitees.data[i].data, 0);
}

static int ask_about(const Options *options, const enr_Request *request, const host_Losses *losses)
{
    FILE *out = request->json ? stderr : stdout;
    if (!losses->removed.len && !losses->restored.len)
        return ENR_EXIT_OK;
    enr_print_titles(out, "This removes:", &losses->removed);
    enr_print_titles(out, "This undoes the removal of:", &losses->restored);
    if (options->scope == trust_statements_Scope_Grants && !options->is_confirmed)
        fprintf(out,
                "\nIf %s is dead and not stolen, run 'enr admin retire %s' instead. If you know "
                "when it\n"
                "was stolen, add --since, which keeps what it had set up as an admin before.\n",
                options->node, options->node);
    if (options->is_confirmed)
        return ENR_EXIT_OK;
    if (request->json)
        enr_error("--json cannot ask for confirmation; add --yes");
    return !request->json && enr_confirm("\nType 'yes' to go on: ") ? ENR_EXIT_OK
                                                                    : ENR_EXIT_VIOLATION;
}

/* If the revocation cannot be drafted here, the request reports why. */
static int confirm(const Options *options, const enr_Request *request)
{
    node_RosterCopy copy;
    node_Peer unlisted;
    trust_statements_Statement statement;
    host_Losses losses = {0};
    node_Bytes kept = {0};
    bool is_read = node_read_roster(request->config.directory, &copy);
    if (is_read && !draft(options, &copy.roster, &unlisted, &statement))
        list_losses(&copy.roster, &statement.as.Revoke, &losses, &kept);
    node_close_roster(&copy);
    if (options->scope != trust_statements_Scope_Retirement)
        enr_print_titles(request->json ? stderr : stdout,
                         "These invitees stay; revoke those that you do not know:", &kept);
    node_bytes_free(&kept);
    int code = is_read ? ask_about(options, request, &losses) : ENR_EXIT_ERROR;
    node_bytes_free(&losses.removed);
    node_bytes_free(&losses.restored);
    return code;
}

/* ---- the requests ---- */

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
        printf("%s is %s. Running nodes are notified now, and stopped nodes when they "
               "return.\n",
               name,
               strcmp(client_string(response, "membership"), "retired") ? "revoked" : "retired");
    else if (options->root_key)
        printf("The revocation is recorded, but %s is still a member.\n", name);
    else
        printf("This node has voted to %s %s, which is still a member. Run the same command\n"
               "on a majority of the voters.\n",
               options->scope == trust_statements_Scope_Retirement ? "retire" : "revoke", name);
    if (*invitees && !options->promotes)
        printf("The revocation also removes these nodes, which it admitted: %s.\n", invitees);
    if (*victims && !options->promotes && options->scope != trust_statements_Scope_Retirement)
        printf("It has revoked these nodes, whose votes count only if that is undone: %s.\n"
               "If a thief did that, run this here%s:\n\n    enr admin revoke %s --undo %s%s%s%s\n",
               victims, options->root_key ? "" : " and on the other voters that are still members",
               options->node, victims,
               !options->with_invitees.some   ? ""
               : options->with_invitees.value ? " --with-invitees"
                                              : " --keep-invitees",
               options->root_key ? " --root-key " : "", options->root_key ? options->root_key : "");
}

static int change_one(const Options *options, enr_Request *request)
{
    char path[MAX_UNDO_BYTES + 300];
    int len = snprintf(path, sizeof path, "/v1/revoke?node=%s%s&undo=%s&retire=%s", options->node,
                       !options->with_invitees.some   ? ""
                       : options->with_invitees.value ? "&with_invitees=true"
                                                      : "&with_invitees=false",
                       options->undo ? options->undo : "",
                       options->scope == trust_statements_Scope_Retirement ? "true" : "false");
    if (options->scope == trust_statements_Scope_LaterEntries)
        snprintf(path + len, sizeof path - (size_t)len, "&since=%" PRIu64, options->since_ms);
    int code = options->promotes ? ENR_EXIT_OK : confirm(options, request);
    if (!code)
        code = options->root_key ? request_as_root(options, request)
                                 : enr_request(request, "POST", path);
    if (!code && !enr_print_json(request))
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
                "    enr admin revoke %s --root-key FILE\n",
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

static int change_membership(int argc, char **argv, Options options)
{
    enr_Request request = {0};
    char node[MAX_NODE_BYTES];
    const char *help = options.promotes                                     ? promote_usage
                       : options.scope == trust_statements_Scope_Retirement ? retire_usage
                                                                            : revoke_usage;
    if (!enr_parse_request(argc, argv, help, 1, 1, &request) ||
        !read_options(&request.args, &options) || !enr_read_config(&request.args, &request.config))
        return request.args.code;
    int code = ENR_EXIT_OK;
    for (const char *rest = options.node; !code && rest;) {
        rest = split_node(rest, node);
        options.node = node;
        code = change_one(&options, &request);
    }
    const char *ids =
        code || options.promotes ? "" : client_string(request.response.json, "contestable");
    if (*ids)
        code = finalize(ids, &request);
    client_response_free(&request.response);
    return code;
}

int cmd_retire(int argc, char **argv)
{
    return change_membership(argc, argv, (Options){.scope = trust_statements_Scope_Retirement});
}

int cmd_revoke(int argc, char **argv)
{
    return change_membership(argc, argv, (Options){.scope = trust_statements_Scope_Grants});
}

int cmd_promote(int argc, char **argv)
{
    return change_membership(argc, argv, (Options){.promotes = true});
}
