/* POST /v1/throughput, which measures the throughput to a peer. */
#include "enr/node/api/api_internal.h"
#include "enr/node/bandwidth.h"

#include <stdlib.h>

enum { MAX_SENT_BYTES = 32 << 20 };

typedef struct Pending {
    http_Request *request;
    const node_Peer *peer;
    node_Measurement *measurement; /* NULL once it has ended */
} Pending;

static void on_measured(void *user, const char *error, uint64_t bytes, uint64_t duration_us)
{
    Pending *pending = user;
    pending->measurement = NULL;
    if (error)
        http_fail(pending->request, 503, "not_connected", "cannot measure the throughput to %s: %s",
                  pending->peer->name, error);
    else
        http_respond_json(pending->request, 200, &node_api_ThroughputResponse_type,
                          &(node_api_ThroughputResponse){bytes, duration_us});
}

static void on_request_closed(void *data, bool completed)
{
    Pending *pending = data;
    (void)completed;
    if (pending->measurement)
        node_cancel_measurement(pending->measurement);
    free(pending);
}

void api_post_throughput(http_Request *request, void *user)
{
    node_Api *api = user;
    node_Peer *peer = api_node(api, request, "node");
    if (!peer)
        return;
    if (!node_is_connected(peer) || peer == node_self(&api->node->peers)) {
        http_fail(request, 503, "not_connected",
                  "parameter \"node\" names %s, which is not a connected peer; name another node",
                  peer->name);
        return;
    }
    Pending *pending = node_alloc(1, sizeof *pending);
    *pending = (Pending){.request = request, .peer = peer};
    pending->measurement =
        node_measure_bandwidth(api->node, peer, MAX_SENT_BYTES, on_measured, pending);
    http_on_close(request, on_request_closed, pending);
}
