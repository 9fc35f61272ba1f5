/* HTTPS. libmicrohttpd would need GnuTLS for it, so it gets one end of a socket pair instead of the
   client's socket, and a relay encrypts and decrypts between the two. */
#include "enr/platform/http/server_internal.h"

#include "enr/base/os/sockets.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { READ_BYTES = 1 << 14 }; /* the size of a TLS record */

typedef struct End {
    uv_poll_t poll;
    int fd;
    node_Bytes output; /* that the socket has not taken yet */
    bool has_ended;    /* nothing more will be read from it */
} End;

/* An end is read only while the other has no output, which passes flow control through. */
struct http_Relay {
    http_Relay *next, **previous;
    CryptoTls *tls;
    End client, server;
    int given_fd;     /* the other socket of the pair */
    uv_timer_t limit; /* for a client that does not read the rest of its response */
    uint64_t timeout_ms;
    unsigned open_handles;
};

static void on_closed(uv_handle_t *handle)
{
    http_Relay *relay = handle->data;
    if (--relay->open_handles == 0)
        free(relay);
}

static void close_end(End *end)
{
    uv_close((uv_handle_t *)&end->poll, on_closed);
    close(end->fd);
    node_bytes_free(&end->output);
}

static void close_relay(http_Relay *relay)
{
    if ((*relay->previous = relay->next))
        relay->next->previous = relay->previous;
    crypto_tls_free(relay->tls);
    close_end(&relay->client);
    close_end(&relay->server);
    uv_close((uv_handle_t *)&relay->limit, on_closed);
}

/* Returns the number of bytes read. */
static size_t receive(End *from, const End *to, uint8_t buffer[READ_BYTES])
{
    if (from->has_ended || to->output.len)
        return 0;
    ssize_t len = read(from->fd, buffer, READ_BYTES);
    from->has_ended = len == 0 || (len < 0 && errno != EAGAIN && errno != EINTR);
    return len > 0 ? (size_t)len : 0;
}

/* Returns false if the socket has failed. */
static bool transmit(End *end, const uint8_t *more, size_t more_len)
{
    if (more_len)
        node_bytes_append(&end->output, more, more_len);
    if (!end->output.len)
        return true;
    ssize_t len = send(end->fd, end->output.data, end->output.len, MSG_NOSIGNAL);
    if (len > 0)
        node_bytes_consume(&end->output, (size_t)len);
    return len >= 0 || errno == EAGAIN || errno == EINTR;
}

static void decrypt(http_Relay *relay)
{
    uint8_t buffer[READ_BYTES];
    /* Alerts and key updates must not pile up for a client that sends without reading. */
    size_t len = relay->client.output.len > 2 * READ_BYTES
                     ? 0
                     : receive(&relay->client, &relay->server, buffer);
    if (len && !crypto_tls_receive(relay->tls, buffer, len))
        relay->client.has_ended = true;
    const uint8_t *plaintext = crypto_tls_input(relay->tls, &len);
    if (!transmit(&relay->server, plaintext, len)) {
        relay->client.has_ended = true; /* the server's response may still be waiting */
        relay->server.output.len = 0;
    }
    if (relay->client.has_ended && !relay->server.output.len)
        shutdown(relay->server.fd, SHUT_WR);
}

static bool encrypt_response(http_Relay *relay)
{
    uint8_t buffer[READ_BYTES];
    size_t len = receive(&relay->server, &relay->client, buffer);
    if (len)
        crypto_tls_send(relay->tls, buffer, len);
    if (relay->server.has_ended)
        crypto_tls_close(relay->tls);
    const uint8_t *ciphertext = crypto_tls_output(relay->tls, &len);
    return transmit(&relay->client, ciphertext, len);
}

static void on_ready(uv_poll_t *poll, int status, int events);

static void watch(End *end, bool may_read)
{
    uv_poll_start(&end->poll,
                  (may_read && !end->has_ended ? UV_READABLE : 0) |
                      (end->output.len ? UV_WRITABLE : 0),
                  on_ready);
}

static void on_stalled(uv_timer_t *timer)
{
    close_relay(timer->data);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    http_Relay *relay = poll->data;
    (void)status;
    decrypt(relay);
    if (!encrypt_response(relay) || (relay->server.has_ended && !relay->client.output.len)) {
        close_relay(relay);
        return;
    }
    bool has_progressed = poll == &relay->client.poll && events & UV_WRITABLE;
    if (!relay->client.output.len)
        uv_timer_stop(&relay->limit);
    else if (has_progressed || !uv_is_active((uv_handle_t *)&relay->limit))
        uv_timer_start(&relay->limit, on_stalled, relay->timeout_ms, 0);
    watch(&relay->client, !relay->server.output.len && relay->client.output.len <= 2 * READ_BYTES);
    watch(&relay->server, !relay->client.output.len);
}

static void open_end(http_Relay *relay, End *end, uv_loop_t *loop, int fd)
{
    end->fd = fd;
    if (uv_poll_init(loop, &end->poll, fd) != 0) /* makes it non-blocking */
        abort(); /* only out of memory, which is fatal as in node_alloc */
    end->poll.data = relay;
    watch(end, true);
}

int http_relay_start(http_Server *server, int client)
{
    int pair[2];
    CryptoTls *tls = crypto_https_accept(server->https);
    if (!tls || !os_socket_pair(pair)) {
        crypto_tls_free(tls);
        close(client);
        return -1;
    }
    http_Relay *relay = node_alloc(1, sizeof *relay);
    *relay = (http_Relay){.next = server->relays,
                          .previous = &server->relays,
                          .tls = tls,
                          .given_fd = pair[1],
                          .timeout_ms = server->options.timeout_s * UINT64_C(1000),
                          .open_handles = 3};
    for (http_Relay *older = relay->next; older; older = older->next)
        if (older->given_fd == pair[1]) /* libmicrohttpd has closed it, and the number is reused */
            older->given_fd = -1;
    if (relay->next)
        relay->next->previous = &relay->next;
    server->relays = relay;
    setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)); /* tokens are small */
    open_end(relay, &relay->client, server->loop, client);
    open_end(relay, &relay->server, server->loop, pair[0]);
    uv_timer_init(server->loop, &relay->limit);
    relay->limit.data = relay;
    return pair[1];
}

int http_relay_client(const http_Server *server, int plain)
{
    const http_Relay *relay = server->relays;
    while (relay && relay->given_fd != plain)
        relay = relay->next;
    return relay ? relay->client.fd : -1;
}

void http_relays_stop(http_Server *server)
{
    while (server->relays) {
        encrypt_response(server->relays); /* the last words, if the socket takes them at once */
        close_relay(server->relays);
    }
}
