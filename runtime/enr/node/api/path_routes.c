/* GET /v1/health, and the routes of `enr doctor`. */
#include "enr/node/api/api_internal.h"
#include "enr/base/os/wake.h"

#include "enr/host/driver.h"
#include "enr/platform/net/interfaces.h"

#include <unistd.h>

typedef struct PathsCall {
    const node_Node *node;
    node_Endpoints endpoints;
    node_api_HealthResponse health;
    node_api_DoctorResponse doctor;
} PathsCall;

static bool submit(node_Node *node, paths_subsystem_Call call)
{
    return node_submit(node, CORE_CHANNEL_paths, &call);
}

void api_request_matrix(node_Node *node)
{
    submit(node, (paths_subsystem_Call){.tag = paths_subsystem_Call_Survey});
}

dol_List_paths_matrix_ReachabilityRow api_matrix(dol_Context *ctx, const node_Node *node)
{
    return paths_subsystem_State_matrix(ctx, &core_state(node->mesh)->subsystems.paths,
                                        node_now(node), (enr_types_NodeId){dol_str(node->me.id)});
}

static void build_health(dol_Context *ctx, void *data)
{
    PathsCall *call = data;
    call->health =
        node_api_health_response(ctx, api_findings(ctx, call->node), api_matrix(ctx, call->node));
    host_add_health(&call->node->host, ctx, &call->health);
}

void api_get_health(http_Request *request, void *user)
{
    node_Api *api = user;
    PathsCall call = {.node = api->node};
    api_request_matrix(api->node);
    if (dol_call(api->ctx, NULL, build_health, &call))
        http_respond_json(request, 200, &node_api_HealthResponse_type, &call.health);
    else
        http_fail(request, 500, "internal_error", "cannot compute the node's health; try again");
    dol_context_reset(api->ctx);
}

static dol_List_paths_doctor_Finding list_advice(dol_Context *ctx, const node_Node *node)
{
    host_Findings advice = {.ctx = ctx};
    char path[NODE_PATH];
    node_data_path(&node->config, "root.key", path);
    if (access(path, F_OK) == 0)
        host_add_finding(&advice, "root_key_present",
                         "Move it to a safe place off this machine. No node needs it.",
                         "The root key is still in %s. Anyone with access to this machine can "
                         "take over the network permanently.",
                         path);
    host_add_advice(&node->host, &advice);
    return advice.list;
}

static void build_doctor(dol_Context *ctx, void *data)
{
    PathsCall *call = data;
    const node_Node *node = call->node;
    dol_String *addresses = dol_alloc(ctx, NODE_MAX_ADDRESSES * sizeof *addresses);
    for (size_t i = 0; i < call->endpoints.count; i++)
        addresses[i] = dol_str(call->endpoints.list[i]);
    call->doctor.addresses = (dol_List_String){addresses, (uint32_t)call->endpoints.count, 0};
    host_Findings findings = {ctx, api_findings(ctx, node)};
    if (os_is_lan_denied())
        host_add_finding(&findings, "local_network_denied", OS_LAN_REMEDY, OS_LAN_PROBLEM);
    call->doctor.findings = findings.list;
    call->doctor.advice = list_advice(ctx, node);
    call->doctor.peers =
        paths_subsystem_State_diagnoses(ctx, &core_state(node->mesh)->subsystems.paths,
                                        node_now(node), (enr_types_NodeId){dol_str(node->me.id)});
}

/* Reduces the diagnoses to the one about `peer`. The list becomes empty if there is none. */
static void select_peer(dol_List_paths_doctor_Diagnosis *peers, const node_Peer *peer)
{
    while (peers->len && !dol_string_equal(peers->data->reachability.to.value, dol_str(peer->id))) {
        peers->data++;
        peers->len--;
    }
    *peers = (dol_List_paths_doctor_Diagnosis){peers->data, peers->len ? 1 : 0, 0};
}

static void get_doctor(http_Request *request, void *user)
{
    node_Api *api = user;
    const node_Config *config = &api->node->config;
    PathsCall call = {.node = api->node};
    const node_Peer *peer = NULL;
    if (http_query(request, "node") && !(peer = api_node(api, request, "node")))
        return;
    node_Addresses local = node_local_addresses(&config->address);
    node_own_endpoints(config, &local, &call.endpoints);
    if (dol_call(api->ctx, NULL, build_doctor, &call)) {
        if (peer)
            select_peer(&call.doctor.peers, peer);
        http_respond_json(request, 200, &node_api_DoctorResponse_type, &call.doctor);
    } else {
        http_fail(request, 500, "internal_error", "cannot diagnose the paths; try again");
    }
    dol_context_reset(api->ctx);
}

static void post_probe(http_Request *request, void *user)
{
    node_Api *api = user;
    if (submit(api->node, (paths_subsystem_Call){.tag = paths_subsystem_Call_Examine}))
        api_respond_ok(request);
    else
        http_fail(request, 500, "internal_error", "cannot probe the paths; try again");
}

void api_add_path_routes(node_Api *api)
{
    static const http_Route routes[] = {{"GET", "/v1/doctor", true, get_doctor},
                                        {"POST", "/v1/probe", true, post_probe},
                                        {"POST", "/v1/throughput", true, api_post_throughput}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
