/* enr invite: shows a code, or prints a token, with which another machine can join. */
#include "enr/base/common/text.h"
#include "enr/cli/cli.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/node_commands.h"
#include "enr/platform/identity/setup.h"
#include "enr/platform/net/interfaces.h"

#include <node/api.h>

#include <stdlib.h>

static const char usage[] =
    "usage: enr invite [--guest | --admin] [OPTION]...\n"
    "\n"
    "Shows a code with which one machine can join as a member. A member uses and serves models,\n"
    "and shares notes, files and programs. The code is valid for ten minutes and three attempts,\n"
    "and replaces the previous one. Run the command on an admin, or on a member with\n"
    "--may-invite.\n"
    "\n"
    "options:\n"
    "      --guest         the new node can use the network's local models, and nothing else\n"
    "      --models LIST   a guest can use only these models, as in 'llama3,qwen*'\n"
    "      --no-serve      the new member receives no prompts of other machines\n"
    "      --may-invite    the new member can invite 20 members or guests\n"
    "      --admin         the new node can also invite, revoke, and set rules and API keys\n"
    "      --credits N     this node pays the new node N credits once it runs\n"
    "      --token         print a single-use token instead, which is valid for an hour\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the address and such a token as JSON\n"
    "  -h, --help          show this help\n";

/* Only a running node knows that its peers refuse it. Reports an error in that case. */
static bool is_refused(const node_Config *config)
{
    enr_Request request = {.config = *config};
    enr_Status status;
    enr_ask_quietly(&request, "/v1/status", 5, &node_api_StatusResponse_type, &status);
    bool refused = enr_finding(&status, "not_a_member");
    enr_end(&request);
    if (refused)
        enr_error("this node is no longer a member of the network; run 'enr invite' on a member");
    return refused;
}

/* Whether this node is an admin, and a node of an earlier generation has not followed yet. */
static bool may_admit_successors(const char *directory)
{
    node_RosterCopy copy;
    bool may = false;
    if (node_read_roster(directory, &copy) && node_self(&copy.peers)->rights & NODE_RIGHT_ADMIN)
        for (size_t i = 0; i < copy.network.successor_count; i++)
            may |= !node_peer_by_id(&copy.peers, copy.network.successors[i].id, NODE_ID) &&
                   !node_is_revoked_in_advance(&copy.roster, copy.network.successors[i].id);
    node_close_roster(&copy);
    return may;
}

static void print_invitation_json(const char *addresses, const char *token)
{
    jw_Writer w = {.out = stdout};
    jw_begin_object(&w, NULL);
    jw_string(&w, "address", addresses);
    jw_string(&w, "token", token);
    jw_end_object(&w);
}

static void print_token(const node_Config *config, const char *token, bool json)
{
    char addresses[NODE_INVITE_BYTES];
    node_invite_endpoints(config, addresses);
    if (json)
        print_invitation_json(addresses, token);
    else
        printf("To add a machine, run this command on it. The token is single-use and "
               "expires in an hour:\n\n    enr join %s %s\n\n",
               addresses, token);
    if (!json && may_admit_successors(config->directory))
        printf("On a node of the previous generation, stop the node and run this command "
               "instead:\n\n    enr admin follow %s %s\n\n",
               addresses, token);
}

static int print_code(enr_Request *request, const char *token)
{
    int status = enr_request_with_body(request, "POST", "/v1/pairing", token, strlen(token));
    const char *code = client_string(request->response.json, "code");
    if (!status)
        printf("On the new machine, run this within %u minutes:\n\n    enr join %s\n\n"
               "If it is on another network, such as a VPN, run:\n\n    enr join %s %s\n\n",
               (unsigned)client_u64(request->response.json, "expires_in_s") / 60, code,
               client_string(request->response.json, "address"), code);
    if (!status && may_admit_successors(request->config.directory))
        puts("A node of the previous generation needs 'enr invite --token' instead.");
    client_response_free(&request->response);
    return status;
}

/* Returns an exit status. `flags` has the NODE_RIGHT_ flag that each option has changed. */
static int set_terms(node_Invitation *invitation, bool is_guest, unsigned flags, const char *models)
{
    if (is_guest ? flags != 0 : flags & NODE_RIGHT_ADMIN && flags & NODE_RIGHT_SERVE)
        return enr_error("these options contradict each other; see 'enr invite --help'");
    if (models && !is_guest)
        return enr_error("--models needs --guest, because a member can use all models");
    if (models && (!models[strspn(models, ",")] || strchr(models, ' ') ||
                   !node_is_printable(models) || strlen(models) >= NODE_MODELS_BYTES - 1))
        return enr_error("--models expects names or patterns, separated by commas without spaces");
    invitation->rights = is_guest ? 0 : NODE_DEFAULT_RIGHTS ^ flags;
    node_format(invitation->models, sizeof invitation->models, "%s", models ? models : "");
    return ENR_EXIT_OK;
}

static int read_terms(const enr_Args *args, node_Invitation *invitation)
{
    unsigned flags = (enr_option(args, "admin") ? NODE_RIGHT_ADMIN : 0u) |
                     (enr_option(args, "no-serve") ? NODE_RIGHT_SERVE : 0u) |
                     (enr_option(args, "may-invite") ? NODE_RIGHT_INVITE : 0u);
    if (!enr_number_option(args, "credits", 0, UINT64_C(1) << 53, &invitation->credits))
        return ENR_EXIT_ERROR;
    return set_terms(invitation, enr_option(args, "guest"), flags, enr_option(args, "models"));
}

int cmd_invite(int argc, char **argv)
{
    enr_Request request = {0};
    node_Invitation invitation = {0};
    const node_Config *config = &request.config;
    if (!enr_parse_request(argc, argv, usage, 0, 0, &request) ||
        read_terms(&request.args, &invitation) ||
        !enr_read_config(&request.args, &request.config) || sodium_init() < 0 ||
        !enr_act_as_owner(config->directory) || is_refused(config))
        return request.args.code;
    char *token = node_issue_invitation(config->directory, invitation);
    int code = token ? ENR_EXIT_OK : ENR_EXIT_ERROR;
    if (token && (request.json || enr_option(&request.args, "token")))
        print_token(config, token, request.json);
    else if (token)
        code = print_code(&request, token);
    free(token);
    return code;
}
