/* The HTTP server for the clients: libmicrohttpd in the event loop of libuv. */
#include "enr/gateway/inner.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>

enum {
    IDLE = 60,       /* seconds after which a silent connection is closed */
    SLOW_MS = 60000, /* most ms for the arrival of a request */
    ROUNDS = 10,
    CONNECTIONS = 30000,
    RESERVE = 1000, /* open files that are not connections of clients */
    MEMORY = 32768, /* bytes of memory for a connection, which limit its headers */
    BLOCK = 16384
};

/* ---- answers ---- */

static enum MHD_Result queue(const Request *request, unsigned status, const char *type,
                             struct MHD_Response *response)
{
    if (!response)
        return MHD_NO;
    MHD_add_response_header(response, "Content-Type", type);
    MHD_add_response_header(response, "Cache-Control", "no-store");
    if (*request->retry_after)
        MHD_add_response_header(response, "Retry-After", request->retry_after);
    if (status == 401)
        MHD_add_response_header(response, "WWW-Authenticate", "Bearer");
    if (request->cached)
        MHD_add_response_header(response, "X-Enr-Cache", "hit");
    if (request->provider) {
        char name[64];
        dol_String from = request->provider->config->name;
        snprintf(name, sizeof name, "%.*s", (int)from.len, from.data);
        MHD_add_response_header(response, "X-Enr-Provider", name);
    }
    enum MHD_Result result = MHD_queue_response(request->connection, status, response);
    MHD_destroy_response(response);
    return result;
}

/* Copies data of a stream for the client. */
static ssize_t read_stream(void *user, uint64_t at, char *room, size_t most)
{
    Request *request = user;
    node_Bytes *answer = &request->answer;
    size_t left = answer->len - request->sent, len = left < most ? left : most;
    (void)at;
    if (len) {
        memcpy(room, answer->data + request->sent, len);
        request->sent += len;
        if (request->sent == answer->len)
            request->sent = answer->len = 0;
        if (request->from && request->from->paused && left - len < GATEWAY_AHEAD / 2) {
            request->from->paused = false;
            transfer_resume(&request->from->transfer);
        }
        return (ssize_t)len;
    }
    if (request->broken)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    if (request->stage == ENDED)
        return MHD_CONTENT_READER_END_OF_STREAM;
    request->suspended = true;
    MHD_suspend_connection(request->connection);
    return 0;
}

static enum MHD_Result send_answer(Request *request)
{
    struct MHD_Response *response;
    if (request->stage == FLOWING) {
        response =
            MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK, read_stream, request, NULL);
    } else {
        response = MHD_create_response_from_buffer(request->answer.len, request->answer.data,
                                                   MHD_RESPMEM_MUST_FREE);
        if (response)
            request->answer = (node_Bytes){0};
    }
    return queue(request, request->status, request->type, response);
}

static enum MHD_Result send_text(Request *request, const char *type,
                                 void (*write)(Gateway *, node_Bytes *))
{
    write(request->gateway, &request->answer);
    snprintf(request->type, sizeof request->type, "%s", type);
    request->status = 200;
    request->stage = ENDED;
    return send_answer(request);
}

/* ---- who asks for what ---- */

static const char *header(const Request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

static Client *find_client(const Gateway *gateway, const char *given)
{
    static const char scheme[] = "Bearer ";
    Client *found = NULL;
    if (!given || strncmp(given, scheme, strlen(scheme)) != 0)
        return NULL;
    given += strlen(scheme);
    /* All keys are compared, so that the duration reveals nothing about them. */
    for (size_t i = 0; i < gateway->client_count; i++) {
        Client *client = &gateway->clients[i];
        size_t len = strlen(client->key);
        if (strlen(given) == len && sodium_memcmp(given, client->key, len) == 0)
            found = client;
    }
    return found;
}

/* Web pages must not use the gateway through the browser of a user. Only browsers send an Origin.
 */
static bool is_own_origin(const char *origin)
{
    static const char *const own[] = {"http://127.0.0.1", "http://localhost", "http://[::1]"};
    for (size_t i = 0; origin && i < DOL_COUNT(own); i++) {
        size_t len = strlen(own[i]);
        if (!strncmp(origin, own[i], len) && (!origin[len] || origin[len] == ':'))
            return true;
    }
    return !origin;
}

static bool is_allowed(Request *request)
{
    Gateway *gateway = request->gateway;
    if (gateway->client_count) {
        request->client = find_client(gateway, header(request, "Authorization"));
        if (!request->client)
            request_fail(request, 401, "invalid_request_error",
                         "the gateway does not know this key");
        return request->client != NULL;
    }
    if (is_own_origin(header(request, "Origin")))
        return true;
    request_fail(request, 403, "invalid_request_error",
                 "without keys, the gateway takes no requests of pages from elsewhere");
    return false;
}

/* The base URL that users give to clients may lack "/v1". */
static const char *without_version(const char *url)
{
    return strncmp(url, "/v1/", 4) ? url : url + 3;
}

static enum MHD_Result respond_to_get(Request *request, const char *url)
{
    if (!strcmp(url, "/models"))
        return send_text(request, "application/json",
                         request->forwarded ? status_own_models : status_models);
    if (!strcmp(url, "/status"))
        return send_text(request, "application/json", status_json);
    if (!strcmp(url, "/metrics"))
        return send_text(request, "text/plain; version=0.0.4", status_metrics);
    request_fail(request, 404, "invalid_request_error", "there is no GET %s", url);
    return send_answer(request);
}

static const char *find_path(const char *url)
{
    static const char *const paths[] = {"/chat/completions", "/completions", "/embeddings"};
    for (size_t i = 0; i < DOL_COUNT(paths); i++)
        if (!strcmp(url, paths[i]))
            return paths[i];
    return NULL;
}

static void begin(Request *request, const char *url)
{
    request->path = find_path(url);
    if (!request->path)
        request_fail(request, 404, "invalid_request_error", "there is no POST %s", url);
    else if (request->too_large)
        request_fail(request, 413, "invalid_request_error", "a request has at most %d bytes",
                     GATEWAY_BODY);
    else
        request_begin(request);
}

static enum MHD_Result respond(Request *request, const char *method, const char *url)
{
    bool get = !strcmp(method, "GET"), post = !strcmp(method, "POST");
    if (!request->begun) {
        request->begun = true;
        request->forwarded = header(request, "X-Enr-Gateway") != NULL;
        if (!get && !post)
            request_fail(request, 405, "invalid_request_error", "only GET and POST are known");
        else if (is_allowed(request) && get)
            return respond_to_get(request, without_version(url));
        else if (request->stage != ENDED)
            begin(request, without_version(url));
    }
    if (request->broken)
        return MHD_NO;
    if (request->stage == ENDED || request->stage == FLOWING)
        return send_answer(request);
    request->suspended = true;
    MHD_suspend_connection(request->connection);
    return MHD_YES;
}

/* ---- idle connections ---- */

/* A connection without a request. When there are too many connections, the one that has been idle
   for the longest time is closed, so that nobody can keep the others out. */
typedef struct Idle {
    struct Idle *previous, *next;
    struct MHD_Connection *connection;
    bool listed;
} Idle;

static int socket_of(struct MHD_Connection *connection)
{
    return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

static void unlist(Gateway *gateway, Idle *idle)
{
    if (!idle->listed)
        return;
    idle->listed = false;
    *(idle->previous ? &idle->previous->next : &gateway->first_idle) = idle->next;
    *(idle->next ? &idle->next->previous : &gateway->last_idle) = idle->previous;
}

static void list(Gateway *gateway, Idle *idle)
{
    idle->listed = true;
    idle->next = NULL;
    idle->previous = gateway->last_idle;
    *(gateway->last_idle ? &gateway->last_idle->next : &gateway->first_idle) = idle;
    gateway->last_idle = idle;
}

static Idle *idle_of(struct MHD_Connection *connection)
{
    return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

static void on_connection(void *user, struct MHD_Connection *connection, void **own,
                          enum MHD_ConnectionNotificationCode what)
{
    Gateway *gateway = user;
    if (what == MHD_CONNECTION_NOTIFY_CLOSED) {
        unlist(gateway, *own);
        free(*own);
        gateway->connections--;
        return;
    }
    Idle *idle = *own = node_alloc(1, sizeof *idle);
    idle->connection = connection;
    list(gateway, idle);
    gateway->connections++;
    Idle *oldest = gateway->first_idle;
    if (gateway->connections > gateway->most_connections && oldest != idle) {
        unlist(gateway, oldest);
        shutdown(socket_of(oldest->connection), SHUT_RDWR);
    }
}

/* ---- requests ---- */

static Request *new_request(Gateway *gateway, struct MHD_Connection *connection)
{
    Request *request = node_alloc(1, sizeof *request);
    request->gateway = gateway;
    request->connection = connection;
    request->arrived = gateway_now(gateway);
    request->tried = node_alloc(gateway->provider_count, sizeof *request->tried);
    request->previous = gateway->last;
    *(gateway->last ? &gateway->last->next : &gateway->first) = request;
    gateway->last = request;
    unlist(gateway, idle_of(connection));
    return request;
}

/* libmicrohttpd cannot answer before it has the whole body, so this writes to the socket itself. */
static enum MHD_Result end_slow_client(const Request *request)
{
    static const char answer[] = "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n"
                                 "Content-Length: 0\r\n\r\n";
    send(socket_of(request->connection), answer, strlen(answer), MSG_NOSIGNAL | MSG_DONTWAIT);
    return MHD_NO;
}

static enum MHD_Result on_request(void *user, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *version, const char *upload,
                                  size_t *upload_size, void **own)
{
    Gateway *gateway = user;
    Request *request = *own;
    (void)version;
    if (!request) {
        *own = new_request(gateway, connection);
        return MHD_YES;
    }
    if (*upload_size) {
        if (gateway_now(gateway) - request->arrived > SLOW_MS)
            return end_slow_client(request);
        request->too_large |= request->body.len + *upload_size > GATEWAY_BODY;
        if (request->too_large)
            node_bytes_free(&request->body);
        else
            node_bytes_append(&request->body, upload, *upload_size);
        *upload_size = 0;
        return MHD_YES;
    }
    return respond(request, method, url);
}

static void on_done(void *user, struct MHD_Connection *connection, void **own,
                    enum MHD_RequestTerminationCode why)
{
    Gateway *gateway = user;
    Request *request = *own;
    (void)why;
    if (!request)
        return;
    list(gateway, idle_of(connection));
    if (request->stage != ENDED)
        request_cancel(request);
    *(request->previous ? &request->previous->next : &gateway->first) = request->next;
    *(request->next ? &request->next->previous : &gateway->last) = request->previous;
    node_bytes_free(&request->body);
    node_bytes_free(&request->copy);
    node_bytes_free(&request->resumed);
    node_bytes_free(&request->answer);
    free(request->tried);
    free(request);
    *own = NULL;
}

void server_wake(Request *request)
{
    if (!request->suspended)
        return;
    request->suspended = false;
    request->gateway->resumed = true;
    MHD_resume_connection(request->connection);
}

/* libmicrohttpd does not notice that a client closes a suspended connection. */
static void look_for_client(Request *request)
{
    char byte;
    if (!request->suspended)
        return;
    ssize_t n = recv(socket_of(request->connection), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
    if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR)) {
        request->gateway->cancelled++;
        request_cancel(request);
    }
}

/* ---- the loop ---- */

static void on_soon(uv_timer_t *timer);

static void run_daemon(Gateway *gateway)
{
    MHD_UNSIGNED_LONG_LONG wait = 1;
    int rounds = 0;
    do {
        gateway->resumed = false;
        MHD_run(gateway->daemon);
    } while (
        ++rounds < ROUNDS &&
        (gateway->resumed || (MHD_get_timeout(gateway->daemon, &wait) == MHD_YES && wait == 0)));
    if (gateway->resumed || wait == 0)
        uv_timer_start(&gateway->soon, on_soon, 0, 0);
}

static void on_soon(uv_timer_t *timer)
{
    run_daemon(timer->data);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    run_daemon(poll->data);
}

/* Runs before the loop waits for events, because resumed connections need a call of MHD_run. */
static void on_prepare(uv_prepare_t *prepare)
{
    Gateway *gateway = prepare->data;
    attempts_sweep(gateway);
    if (gateway->resumed)
        run_daemon(gateway);
}

void server_tick(Gateway *gateway)
{
    for (Request *request = gateway->first; request; request = request->next)
        look_for_client(request);
    run_daemon(gateway);
}

/* Raises the limit of open files, and returns how many connections fit into it. */
static unsigned connection_limit(void)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0)
        return RESERVE;
    files.rlim_cur = files.rlim_max < CONNECTIONS ? files.rlim_max : CONNECTIONS;
    setrlimit(RLIMIT_NOFILE, &files);
    return (unsigned)(files.rlim_cur > 2 * RESERVE ? files.rlim_cur - RESERVE : files.rlim_cur / 2);
}

bool server_begin(Gateway *gateway)
{
    char address[80];
    unsigned limit = connection_limit();
    gateway->most_connections = limit / 10 * 9;
    gateway->daemon = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_IPv6 | MHD_USE_DUAL_STACK, 0, NULL, NULL,
        on_request, gateway, MHD_OPTION_SOCK_ADDR, &gateway->node.gateway,
        MHD_OPTION_NOTIFY_COMPLETED, on_done, gateway, MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)IDLE, MHD_OPTION_CONNECTION_LIMIT, limit, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        (size_t)MEMORY, MHD_OPTION_CONNECTION_MEMORY_INCREMENT, (size_t)MEMORY / 4,
        MHD_OPTION_NOTIFY_CONNECTION, on_connection, gateway, MHD_OPTION_LISTENING_ADDRESS_REUSE,
        1u, MHD_OPTION_END);
    const union MHD_DaemonInfo *info =
        gateway->daemon ? MHD_get_daemon_info(gateway->daemon, MHD_DAEMON_INFO_EPOLL_FD) : NULL;
    if (!info) {
        node_show_address(&gateway->node.gateway, address, sizeof address);
        fprintf(stderr, "enr: cannot listen at %s: %s\n", address, strerror(errno));
        return false;
    }
    uv_poll_init(&gateway->loop, &gateway->poll, info->epoll_fd);
    uv_timer_init(&gateway->loop, &gateway->soon);
    uv_prepare_init(&gateway->loop, &gateway->prepare);
    gateway->poll.data = gateway->soon.data = gateway->prepare.data = gateway;
    uv_poll_start(&gateway->poll, UV_READABLE, on_ready);
    uv_prepare_start(&gateway->prepare, on_prepare);
    return true;
}

void server_end(Gateway *gateway)
{
    if (!gateway->daemon)
        return;
    uv_poll_stop(&gateway->poll);
    for (Request *request = gateway->first; request; request = request->next)
        if (request->stage != ENDED)
            request_cancel(request);
    MHD_run(gateway->daemon);
    MHD_stop_daemon(gateway->daemon);
    gateway->daemon = NULL;
}
