/* Receives datagrams. They are authenticated as they are read, so forged datagrams cannot displace
   genuine ones. Their frames are queued, and processed in priority order after each poll of the
   event loop: see net/inbox.h. */
#include "enr/node/audit.h"
#include "enr/node/authorize.h"
#include "enr/node/node.h"

#include <stdlib.h>

enum { BATCH_SIZE = 16 /* datagrams processed between two polls */ };

static void on_busy(uv_idle_t *busy)
{
    (void)busy;
}

static void on_polled(uv_check_t *polled)
{
    node_Node *node = polled->data;
    node_Datagram datagram;
    int count = 0;
    while (count < BATCH_SIZE && node_inbox_pop(&node->inbox, node_now(node), &datagram)) {
        node_take_frame(node, datagram.data, datagram.len);
        free(datagram.data);
        count++;
    }
    if (count == BATCH_SIZE)
        uv_idle_start(&node->busy, on_busy);
    else
        uv_idle_stop(&node->busy);
}

void node_on_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                      const uint8_t *data, size_t len)
{
    node_Node *node = user;
    if (type == NODE_FRAME ? !node_frame_matches(peer->id, node->me.id, data, len)
                           : type != NODE_PROBE && type != NODE_RELAY) {
        node->counts.verdicts[NODE_MALFORMED]++;
        return;
    }
    /* Frames are authorized by the core. Probes skip the inbox, which would distort their times. */
    if (type == NODE_FRAME)
        node_inbox_push(&node->inbox, node_now(node), data, len);
    else if (!node_authorize(node, peer, type, len))
        return;
    node->host.router.on_datagram(node->host.router.user, peer, from, type, data, len);
}

void node_take_datagram(node_Node *node, const node_Route *from, const uint8_t *data, size_t len)
{
    node_DatagramStatus status = node_links_receive(node->links, from, data, len);
    if (status != NODE_VALID && status != NODE_REPLAYED) /* paths may duplicate a datagram */
        node_audit_refusal(node, "invalid_datagram", NULL);
    if (!node->counts.verdicts[status]++ && status == NODE_VERSION_MISMATCH)
        node_log_event(
            node, LOG_LEVEL_WARN, "net.version_mismatch",
            "Dropped a datagram from a version of enr that has no format in common with this one.");
}

static void on_datagram(uv_udp_t *udp, ssize_t len, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
    node_Node *node = udp->data;
    if (len < 0 || !from)
        return; /* an error, or nothing left to read */
    if (flags & UV_UDP_PARTIAL)
        node->counts.verdicts[NODE_MALFORMED]++;
    else
        node_take_datagram(node, &(node_Route){.address = node_address_of(from)},
                           (uint8_t *)buffer->base, (size_t)len);
}

static void on_alloc(uv_handle_t *handle, size_t size, uv_buf_t *buffer)
{
    node_Node *node = handle->data;
    (void)size;
    *buffer = uv_buf_init(node->receive_buffer, sizeof node->receive_buffer);
}

int node_receive(node_Node *node)
{
    node->inbox.classes[NODE_CRITICAL].ttl = node->config.critical_ttl_ms;
    node->inbox.classes[NODE_MARKET].ttl = node->config.market_ttl_ms;
    node->inbox.classes[NODE_BACKGROUND].ttl = node->config.background_ttl_ms;
    uv_check_init(&node->loop, &node->polled);
    uv_idle_init(&node->loop, &node->busy);
    node->polled.data = node;
    uv_check_start(&node->polled, on_polled);
    return uv_udp_recv_start(&node->udp, on_alloc, on_datagram);
}
