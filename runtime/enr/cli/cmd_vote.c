/* enr admin vote: chooses the voter of a network of two machines. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <node/api.h>

#include <unistd.h>

enum { TIMEOUT_MS = 60000, POLL_MS = 200 };

static const char usage[] =
    "usage: enr admin vote NODE [--config FILE] [--json]\n"
    "\n"
    "Of two machines only one votes, so that it keeps working while the other sleeps. By default\n"
    "that is the one without a battery, and otherwise the older member. This command makes NODE\n"
    "the voter, and waits for that. Run it on an admin, while both machines are awake.\n"
    "\n"
    "Exit status: 0 on success, 1 if NODE is not the only voter after a minute, 2 on an error.\n";

static unsigned count_candidates(const enr_Status *status)
{
    unsigned count = 0;
    ENR_EACH (enr_Peer, peer, status->peers)
        count += enr_has_right(peer, "vote") && !peer->revoked && peer->region.some &&
                 peer->region.value.value == status->node.region.value;
    return count;
}

static int await_voter(enr_Request *poll, const JsonValue *chosen)
{
    for (int waited = 0; waited < TIMEOUT_MS; waited += POLL_MS, usleep(POLL_MS * 1000)) {
        enr_Status status;
        enr_end(poll);
        int code = enr_ask(poll, "GET", "/v1/status", &node_api_StatusResponse_type, &status);
        if (code || (status.node.voters.len == 1 &&
                     enr_is(status.node.voters.data->value, client_string(chosen, "id"))))
            return code;
    }
    enr_error("%s is not the only voter yet. It becomes that once both machines are awake",
              client_string(chosen, "name"));
    return ENR_EXIT_VIOLATION;
}

int cmd_vote(int argc, char **argv)
{
    enr_Request request;
    char path[200];
    int code;
    if (!enr_begin(argc, argv, usage, 1, 1, &request, &code))
        return code;
    if (!enr_is_node(*request.args.words))
        return enr_error("'enr admin vote' expects the name or id of one node");
    enr_Status status;
    enr_Request poll = {.config = request.config};
    snprintf(path, sizeof path, "/v1/vote?node=%.128s", *request.args.words);
    code = enr_ask(&poll, "GET", "/v1/status", &node_api_StatusResponse_type, &status);
    if (!code && count_candidates(&status) > 2)
        code = enr_error("more than two machines may vote here, so the network chooses its voters "
                         "itself; 'enr admin drain' takes the vote from a machine");
    if (!code)
        code = enr_request(&request, "POST", path);
    if (!code)
        code = await_voter(&poll, request.response.json);
    if (!code && !enr_print_json(&request))
        printf("%s is now the only voter.\n", client_string(request.response.json, "name"));
    enr_end(&poll);
    enr_end(&request);
    return code;
}
