/* enr admin vote: chooses the voter of a network of two machines. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <string.h>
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

static unsigned count_candidates(const JsonValue *status)
{
    const JsonValue *peers = client_array(status, "peers");
    const char *region = client_string(client_member(status, "node"), "region");
    unsigned count = 0;
    for (const JsonValue *peer = peers->items; peer && peer < peers->items + peers->len; peer++)
        count += enr_has_right(peer, "vote") && !client_is_true(peer, "revoked") &&
                 !strcmp(client_string(peer, "region"), region);
    return count;
}

static int await_voter(enr_Request *status, const JsonValue *chosen)
{
    for (int waited = 0; waited < TIMEOUT_MS; waited += POLL_MS, usleep(POLL_MS * 1000)) {
        int code = enr_request(status, "GET", "/v1/status");
        const JsonValue *voters =
            client_array(client_member(status->response.json, "node"), "voters");
        if (code || (voters->len == 1 && !strcmp(voters->items->text, client_string(chosen, "id"))))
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
    enr_Request status = {.config = request.config};
    snprintf(path, sizeof path, "/v1/vote?node=%.128s", *request.args.words);
    code = enr_request(&status, "GET", "/v1/status");
    if (!code && count_candidates(status.response.json) > 2)
        code = enr_error("more than two machines may vote here, so the network chooses its voters "
                         "itself; 'enr admin drain' takes the vote from a machine");
    if (!code)
        code = enr_request(&request, "POST", path);
    if (!code)
        code = await_voter(&status, request.response.json);
    if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        printf("%s is now the only voter.\n", client_string(request.response.json, "name"));
    client_response_free(&status.response);
    client_response_free(&request.response);
    return code;
}
