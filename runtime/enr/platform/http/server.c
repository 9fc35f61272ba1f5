/* Connections, and the integration of libmicrohttpd with the event loop. */
#include "enr/platform/http/server_internal.h"

#include "enr/base/os/socket_owner.h"
#include "enr/base/os/sockets.h"

#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    DEFAULT_TICK_MS = 1000,
    CONNECTION_MEMORY_BYTES = 32768 /* also limits the size of a request's headers */
};

/* ---- connections ---- */

int http_socket_of(struct MHD_Connection *mhd)
{
    return MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

static http_Connection *connection_of(struct MHD_Connection *mhd)
{
    return MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

/* Removes a connection from its list and appends it to `to`, unless `to` is NULL. */
static void move_connection(http_Connection *connection, http_ConnectionList *to)
{
    http_ConnectionList *from = connection->list;
    if (from) {
        *(connection->previous ? &connection->previous->next : &from->first) = connection->next;
        *(connection->next ? &connection->next->previous : &from->last) = connection->previous;
    }
    connection->list = to;
    if (to) {
        connection->next = NULL;
        connection->previous = to->last;
        *(to->last ? &to->last->next : &to->first) = connection;
        to->last = connection;
    }
}

static void on_connection(void *user, struct MHD_Connection *mhd, void **slot,
                          enum MHD_ConnectionNotificationCode event)
{
    http_Server *server = user;
    if (event == MHD_CONNECTION_NOTIFY_CLOSED) {
        http_unwatch(server, *slot);
        move_connection(*slot, NULL);
        free(*slot);
        server->connection_count--;
        http_set_accepting(server, true);
        return;
    }
    /* Eviction prevents a client that opens many idle connections from locking out the others. */
    http_Connection *oldest = server->idle.first;
    if (++server->connection_count > server->options.max_connections / 10 * 9 && oldest) {
        move_connection(oldest, NULL);
        shutdown(http_socket_of(oldest->mhd), SHUT_RDWR);
    }
    http_Connection *connection = *slot = node_alloc(1, sizeof *connection);
    connection->mhd = mhd;
    move_connection(connection, &server->idle);
    http_watch(server, connection);
}

/* ---- requests ---- */

static http_Request *new_request(http_Server *server, struct MHD_Connection *mhd)
{
    http_Connection *connection = connection_of(mhd);
    http_Request *request = connection->request = node_alloc(1, sizeof *request);
    request->server = server;
    request->mhd = mhd;
    request->arrived_ms = uv_now(server->loop);
    return request;
}

bool http_hold(http_Request *request, http_Resource resource, size_t amount)
{
    const http_Options *options = &request->server->options;
    int64_t change = (int64_t)amount - (int64_t)request->charged[resource];
    if (change && options->charge &&
        !options->charge(options->user, resource, request->client, change))
        return false;
    request->charged[resource] = amount;
    return true;
}

void http_set_client(http_Request *request, const char *name)
{
    if (!request->has_account)
        snprintf(request->client, sizeof request->client, "%s", name);
}

bool http_client_user(const http_Request *request, uid_t *user)
{
    http_Connection *connection = connection_of(request->mhd);
    if (!connection->is_looked_up) {
        int fd = http_socket_of(request->mhd);
        fd = request->server->https ? http_relay_client(request->server, fd) : fd;
        connection->has_user = os_client_user(fd, &connection->user);
    }
    connection->is_looked_up = true;
    *user = connection->user;
    return connection->has_user;
}

/* Authenticates a request whose headers have arrived, and charges it to its client. */
static void open_request(http_Request *request)
{
    const struct sockaddr_in6 address = http_client_address(request);
    inet_ntop(AF_INET6, &address.sin6_addr, request->client, sizeof request->client);
    http_authenticate(request);
    request->has_account = true;
    request->is_overloaded = !http_hold(request, HTTP_REQUESTS, 1);
    if (request->is_authenticated && !request->is_overloaded)
        move_connection(connection_of(request->mhd), &request->server->active);
}

/* Writes the response to the socket directly, because libmicrohttpd cannot respond while it is
   still reading a body. */
static enum MHD_Result interrupt_upload(const http_Request *request, const char *status)
{
    char response[100];
    int len = snprintf(response, sizeof response,
                       "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", status);
    send(http_socket_of(request->mhd), response, (size_t)len, MSG_NOSIGNAL | MSG_DONTWAIT);
    return MHD_NO;
}

static enum MHD_Result receive_body(http_Request *request, const char *data, size_t len)
{
    /* Most clients read the response only after sending the body, so some excess is discarded. */
    enum { MAX_EXCESS_BYTES = 64 << 20 };
    http_Server *server = request->server;
    if (uv_now(server->loop) - request->arrived_ms > server->options.timeout_s * UINT64_C(1000))
        return interrupt_upload(request, "408 Request Timeout");
    request->received += len;
    if (request->received > MAX_EXCESS_BYTES &&
        request->received - MAX_EXCESS_BYTES > request->max_body_bytes)
        return interrupt_upload(request, "413 Content Too Large");
    request->body_too_large |= request->body.len + len > request->max_body_bytes;
    if (!request->body_too_large && !request->is_overloaded && !request->lacks_token)
        request->is_overloaded = !http_hold(request, HTTP_BODY_BYTES, request->body.len + len);
    if (request->body_too_large || request->is_overloaded || request->lacks_token)
        node_bytes_free(&request->body);
    else
        node_bytes_append(&request->body, data, len);
    http_hold(request, HTTP_BODY_BYTES, request->body.len);
    return MHD_YES;
}

/* libmicrohttpd calls this function after the headers, for each part of the body, and after the
   body. It also calls it whenever it resumes a suspended request that has no response yet. */
static enum MHD_Result on_request(void *user, struct MHD_Connection *mhd, const char *url,
                                  const char *method, const char *version, const char *upload,
                                  size_t *upload_len, void **slot)
{
    http_Server *server = user;
    http_Request *request = *slot;
    (void)version;
    if (server->stopping && !(request && request->dispatched))
        return MHD_NO;
    if (!request) {
        request = *slot = new_request(server, mhd);
        request->method = method;
        request->path = url;
        open_request(request);
        /* Only a client that awaits "100 Continue" can read a response before it sends its body. */
        if (!request->lacks_token || !http_header(request, "Expect"))
            return MHD_YES;
    }
    if (*upload_len) {
        size_t len = *upload_len;
        *upload_len = 0;
        return receive_body(request, upload, len);
    }
    if (!request->dispatched) {
        request->dispatched = true;
        node_bytes_append(&request->body, "", 1);
        request->body.len--;
        if (!request->lacks_token && !request->is_overloaded)
            move_connection(connection_of(mhd), &server->active);
        http_dispatch(request);
    }
    if (request->state != HTTP_PENDING && !request->holder)
        return http_queue_response(request);
    if (request->aborted)
        return MHD_NO;
    assert((request->on_close || request->holder) &&
           "a handler that defers its response must call http_on_close");
    http_suspend(request);
    return MHD_YES;
}

static void on_completed(void *user, struct MHD_Connection *mhd, void **slot,
                         enum MHD_RequestTerminationCode code)
{
    http_Server *server = user;
    http_Request *request = *slot;
    if (!request)
        return;
    http_Connection *connection = connection_of(mhd);
    connection->request = NULL;
    for (http_Resource resource = 0; resource < HTTP_RESOURCES; resource++)
        http_hold(request, resource, 0);
    move_connection(connection, &server->idle);
    request->suspended = false;
    if (request->holder)
        *request->holder = NULL;
    if (request->on_close)
        request->on_close(request->close_data,
                          code == MHD_REQUEST_TERMINATED_COMPLETED_OK && !request->aborted);
    node_bytes_free(&request->body);
    node_bytes_free(&request->headers);
    node_bytes_free(&request->output);
    free(request);
    *slot = NULL;
}

/* ---- event loop ---- */

static void on_run_soon(uv_idle_t *idle);

static void schedule_run(http_Server *server)
{
    if (!server->stopping)
        uv_idle_start(&server->run_soon, on_run_soon);
}

/* Runs libmicrohttpd once. If it then reports a timeout of 0, it has more work to do. No socket
   event would trigger that work, so another run is scheduled. */
void http_run(http_Server *server)
{
    MHD_UNSIGNED_LONG_LONG timeout_ms;
    MHD_run(server->daemon);
    http_update_watchers(server);
    if (MHD_get_timeout(server->daemon, &timeout_ms) == MHD_YES && timeout_ms == 0)
        schedule_run(server);
}

static void on_run_soon(uv_idle_t *idle)
{
    uv_idle_stop(idle);
    http_run(idle->data);
}

void http_suspend(http_Request *request)
{
    assert(!request->suspended);
    request->suspended = true;
    MHD_suspend_connection(request->mhd);
}

void http_resume(http_Request *request)
{
    if (!request->suspended)
        return;
    request->suspended = false;
    MHD_resume_connection(request->mhd);
    schedule_run(request->server);
}

static bool is_disconnected(const http_Request *request)
{
    return os_has_peer_closed(http_socket_of(request->mhd));
}

/* Periodic timer. It is needed because libmicrohttpd does not watch suspended connections, and
 * applies its timeouts only when it is run. */
static void on_tick(uv_timer_t *timer)
{
    http_Server *server = timer->data;
    if (server->options.disconnect_check_ms)
        for (http_Connection *c = server->active.first; c; c = c->next)
            if (c->request->suspended && is_disconnected(c->request))
                http_abort(c->request);
    http_set_accepting(server, true);
    http_run(server);
}

/* ---- start and stop ---- */

static struct MHD_Daemon *start_daemon(http_Server *server)
{
    const http_Options *options = &server->options;
    return MHD_start_daemon(http_polling_flag | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME,
                            0, NULL, NULL, on_request, server, MHD_OPTION_NOTIFY_COMPLETED,
                            on_completed, server, MHD_OPTION_NOTIFY_CONNECTION, on_connection,
                            server, MHD_OPTION_CONNECTION_TIMEOUT, options->timeout_s,
                            MHD_OPTION_CONNECTION_LIMIT, options->max_connections,
                            MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_MEMORY_BYTES,
                            MHD_OPTION_CONNECTION_MEMORY_INCREMENT,
                            (size_t)CONNECTION_MEMORY_BYTES / 4, MHD_OPTION_END);
}

static void free_server(http_Server *server)
{
    for (http_RouteTable *table = server->tables, *next; table; table = next) {
        next = table->next;
        free(table);
    }
    dol_context_free(server->json);
    crypto_https_free(server->https);
    free(server);
}

http_Server *http_start(uv_loop_t *loop, const http_Options *options)
{
    assert(options->send_error && options->timeout_s && options->max_connections);
    http_Server *server = node_alloc(1, sizeof *server);
    server->options = *options;
    server->json = dol_context_new(NULL);
    server->loop = loop;
    if (options->tls_key &&
        !(server->https = crypto_https_new(options->tls_certificate, options->tls_key)))
        errno = EPROTO;
    else if (server->json)
        server->daemon = start_daemon(server);
    if (!server->daemon) {
        int error = errno;
        free_server(server);
        errno = error;
        return NULL;
    }
    http_watch(server, NULL);
    uv_idle_init(loop, &server->run_soon);
    uv_timer_init(loop, &server->tick);
    server->run_soon.data = server->tick.data = server;
    server->open_handles = 2;
    unsigned tick_ms =
        options->disconnect_check_ms ? options->disconnect_check_ms : DEFAULT_TICK_MS;
    uv_timer_start(&server->tick, on_tick, tick_ms, tick_ms);
    if (http_listen_first(server))
        return server;
    int error = errno;
    server->options.socket_directory = NULL; /* the socket is another process's */
    http_stop(server);
    errno = error;
    return NULL;
}

static void on_handle_closed(uv_handle_t *handle)
{
    http_Server *server = handle->data;
    if (--server->open_handles == 0)
        free_server(server);
}

void http_stop(http_Server *server)
{
    if (!server)
        return;
    assert(!server->stopping);
    server->stopping = true;
    http_stop_accepting(server);
    if (server->options.socket_directory)
        http_unlink_socket(server->options.socket_directory);
    http_unwatch(server, NULL);
    uv_close((uv_handle_t *)&server->run_soon, on_handle_closed);
    uv_close((uv_handle_t *)&server->tick, on_handle_closed);
    /* MHD_stop_daemon requires that no connection is suspended. */
    for (http_Connection *c = server->active.first; c; c = c->next)
        if (c->request->state == HTTP_PENDING || c->request->state == HTTP_STREAMING ||
            c->request->holder)
            http_abort(c->request);
    /* Without epoll, it takes one run each to resume a connection, to send a head, and a body. */
    for (int i = 0; i < 3; i++)
        MHD_run(server->daemon);
    MHD_stop_daemon(server->daemon);
    http_relays_stop(server);
}
