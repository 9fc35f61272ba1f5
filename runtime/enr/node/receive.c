/* Receives datagrams. They are processed after all that have arrived were read, the urgent ones
   first: see inbox.h. */
#include "enr/node/node.h"

#include <stdlib.h>

enum { AT_ONCE = 16 /* datagrams that are processed before the next ones are read */ };

static void process(node_Node *node, const node_Datagram *letter)
{
    node_Peer *peer;
    const uint8_t *frame;
    size_t len;
    node_DatagramStatus verdict =
        node_datagram_verify(&node->peers, letter->data, letter->len, &peer, &frame, &len);
    if (!node->counts.verdicts[verdict]++ && verdict == NODE_VERSION_MISMATCH)
        node_log_event(node, LOG_LEVEL_WARN, "net.version_mismatch",
                       "Dropped a datagram from another version of enr. All nodes of a network "
                       "must use the same wire format.");
    if (verdict == NODE_VALID)
        node_take_frame(node, frame, len);
}

static void on_busy(uv_idle_t *busy)
{
    (void)busy;
}

static void on_polled(uv_check_t *polled)
{
    node_Node *node = polled->data;
    node_Datagram letter;
    int count = 0;
    while (count < AT_ONCE && node_inbox_pop(&node->inbox, node_now(node), &letter)) {
        process(node, &letter);
        free(letter.data);
        count++;
    }
    if (count == AT_ONCE)
        uv_idle_start(&node->busy, on_busy);
    else
        uv_idle_stop(&node->busy);
}

void node_take_datagram(node_Node *node, const uint8_t *data, size_t len)
{
    node_inbox_push(&node->inbox, node_now(node), data, len);
}

static void on_datagram(uv_udp_t *udp, ssize_t len, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
    node_Node *node = udp->data;
    if (len < 0 || !from)
        return; /* there is no further datagram */
    if (flags & UV_UDP_PARTIAL)
        node->counts.verdicts[NODE_MALFORMED]++;
    else
        node_take_datagram(node, (uint8_t *)buffer->base, (size_t)len);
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
