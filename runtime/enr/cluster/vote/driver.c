/* Tells the core which machine should vote in a region of two. See specs/node/vote.dol. */
#include "enr/base/os/resources.h"
#include "enr/host/registry.h"

#include <node/node.h>
#include <node/vote.h>

typedef struct Vote {
    Host *host;
    host_Registry entries;
    mesh_voter_policy_VoterPreference preference;
    bool has_battery, is_reported;
} Vote;

static logs_lifecycle_Change describe(dol_Context *ctx, const char *author, const void *statement)
{
    return node_vote_describe(ctx, dol_str(author), statement);
}

/* The next generation starts with one voter, and each machine reports its battery again. */
const host_Storage vote_storage = {.kind = "vote",
                                   .type = &node_vote_Statement_type,
                                   .describe = describe,
                                   .ends_with_generation = true};

static void evaluate(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List statements,
                     void *preference)
{
    *(mesh_voter_policy_VoterPreference *)preference = node_vote_evaluate(
        ctx, origins, (dol_List_node_vote_Statement){statements.data, statements.len, 0});
}

static void every_second(void *state, dol_Context *ctx)
{
    Vote *vote = state;
    Host *host = vote->host;
    const mesh_voter_policy_VoterPreference *preference = &vote->preference;
    if (host_registry_refresh(&vote->entries) || !vote->is_reported) {
        if (!dol_equal(&mesh_voter_policy_VoterPreference_type, preference,
                       &core_state(host->core)->mesh.preference))
            host_submit(host, CORE_CHANNEL_mesh,
                        &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Prefer,
                                                  .as.Prefer = *preference});
        if (vote->has_battery != mesh_voter_policy_VoterPreference_has_battery(
                                     ctx, preference, (enr_types_NodeId){dol_str(host->me->id)}))
            host_registry_append(&vote->entries,
                                 &(node_vote_Statement){.tag = node_vote_Statement_Battery,
                                                        .as.Battery = vote->has_battery},
                                 NULL);
    }
    vote->is_reported = true;
}

static void prefer(void *state, const host_Request *request)
{
    Vote *vote = state;
    const char *name = host_parameter(request, "node").data;
    node_Peer *other, *peer = node_peer_find(vote->host->peers, name, &other);
    if (!peer || other || peer->revoked)
        http_fail(request->http, 404, "unknown_node",
                  "\"%s\" names no member, or several; see 'enr status members'", name);
    else if (!(peer->rights & NODE_RIGHT_VOTE))
        http_fail(request->http, 409, "not_permitted",
                  "%s lacks the right to vote, which only an admin's invitation grants",
                  peer->name);
    else if (host_registry_append(&vote->entries,
                                  &(node_vote_Statement){.tag = node_vote_Statement_Prefer,
                                                         .as.Prefer = dol_str(peer->id)},
                                  request->http))
        http_respond_json(request->http, 200, &node_vote_Preferred_type,
                          &(node_vote_Preferred){dol_str(peer->id), dol_str(peer->name)});
}

static bool start(void *state, Host *host)
{
    Vote *vote = state;
    *vote = (Vote){.host = host,
                   .entries = {.host = host,
                               .storage = &vote_storage,
                               .includes_members = true,
                               .evaluate = evaluate,
                               .registry = &vote->preference},
                   .has_battery = os_has_battery(NULL)};
    host_registry_begin(&vote->entries);
    return true;
}

static void stop(void *state)
{
    host_registry_end(&((Vote *)state)->entries);
}

static const host_Route routes[] = {{"POST", "/v1/vote", .handle = prefer, .needs_admin = true},
                                    {0}};

const host_Driver vote_driver = {.state_size = sizeof(Vote),
                                 .start = start,
                                 .stop = stop,
                                 .routes = routes,
                                 .every_second = every_second};
