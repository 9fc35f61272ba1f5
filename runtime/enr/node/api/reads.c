/* Defers the response to an HTTP request until the core has completed a linearizable read. */
#include "enr/node/api/api_internal.h"

#include <inttypes.h>
#include <stdlib.h>

struct api_Read {
    node_Api *api;
    uint64_t id;
    http_Request *request;
    api_ReadResponder *respond;
    api_Read *next;
};

/* Unlinks and returns a waiting read, or returns NULL. The read is freed with its request. */
static api_Read *take_read(node_Api *api, uint64_t id)
{
    api_Read **at = &api->reads;
    while (*at && (*at)->id != id)
        at = &(*at)->next;
    api_Read *read = *at;
    if (read)
        *at = read->next;
    return read;
}

static void on_close(void *data, bool completed)
{
    api_Read *read = data;
    (void)completed;
    take_read(read->api, read->id);
    free(read);
}

void api_read(node_Api *api, http_Request *request, dol_Option_enr_types_RegionId region,
              const ledger_queries_Query *query, api_ReadResponder *respond)
{
    uint64_t id = ++api->node->host.requests;
    const ledger_queries_LedgerCall call = {
        .tag = ledger_queries_LedgerCall_Read,
        .as.Read = {.request = id, .region = region, .query = *query}};
    api_Read *read = node_alloc(1, sizeof *read);
    *read = (api_Read){api, id, request, respond, api->reads};
    api->reads = read;
    http_on_close(request, on_close, read);
    if (!node_submit(api->node, CORE_CHANNEL_ledger, &call) && take_read(api, id))
        http_fail(request, 500, "internal_error", "cannot start the read; see the node's log");
}

void node_api_read(void *user, uint64_t request, const ledger_queries_ReadResult *result)
{
    node_Node *node = user;
    node_Api *api = node->api;
    const api_Read *read = api ? take_read(api, request) : NULL;
    if (read && result->tag == ledger_queries_ReadResult_Read)
        read->respond(api, read->request, &result->as.Read);
    else if (read)
        http_fail(read->request, 503, "unavailable",
                  "cannot read the ledger of region %" PRIu64
                  ": its leader or a majority of its voters is unreachable; try again later",
                  result->as.Unavailable.value);
    else
        host_on_read(&node->host, request, result);
}

void api_abandon_reads(node_Api *api)
{
    while (api->reads)
        http_fail(take_read(api, api->reads->id)->request, 503, "unavailable",
                  "the node is shutting down; try again when it is running");
}
