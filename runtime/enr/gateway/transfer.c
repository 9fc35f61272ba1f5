/* libcurl in the event loop of libuv, as described in https://curl.se/libcurl/c/multi-uv.html. */
#include "enr/gateway/inner.h"

#include "enr/base/os/files.h"
#include "enr/base/os/socket_owner.h"
#include "enr/base/os/sockets.h"

#include <gateway/sharing.h>

#include <stdlib.h>
#include <strings.h>

enum { CONNECT_TIMEOUT_MS = 3000 };

/* A socket that libcurl has asked the loop to watch. */
typedef struct Socket {
    uv_poll_t poll;
    curl_socket_t fd;
    int events;
    Gateway *gateway;
} Socket;

/* ---- the head of a response ---- */

void head_set(Head *head, uint64_t status, const char *type, uint64_t retry_after_s)
{
    enum { MAX_RETRY_AFTER_S = 24 * 60 * 60 };
    head->status = status >= 200 && status <= 999 ? (unsigned)status : 502;
    snprintf(head->type, sizeof head->type, "%s",
             type && *type && node_is_printable(type) ? type : "application/json");
    head->retry_after_s = retry_after_s < MAX_RETRY_AFTER_S ? retry_after_s : MAX_RETRY_AFTER_S;
}

void head_add_field(Head *head, const char *name, const char *value)
{
    enum { MAX_FIELDS_BYTES = 2048 };
    static const char limits[] = "x-ratelimit-";
    bool is_forwarded = !strcasecmp(name, "X-Request-Id") || !strcasecmp(name, "Request-Id") ||
                        !strncasecmp(name, limits, strlen(limits));
    if (!is_forwarded || !node_is_printable(name) || strpbrk(name, " :") || !*value ||
        !node_is_printable(value) ||
        head->fields.len + strlen(name) + strlen(value) > MAX_FIELDS_BYTES)
        return;
    node_bytes_append(&head->fields, name, strlen(name) + 1);
    node_bytes_append(&head->fields, value, strlen(value) + 1);
}

static void read_head(Transfer *transfer)
{
    CURL *easy = transfer->easy;
    long status = 0;
    const char *type = NULL;
    curl_off_t pause = 0;
    if (transfer->head.status)
        return;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy, CURLINFO_CONTENT_TYPE, &type);
    curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &pause);
    head_set(&transfer->head, (uint64_t)status, type, pause > 0 ? (uint64_t)pause : 0);
    for (struct curl_header *at = NULL; (at = curl_easy_nextheader(easy, CURLH_HEADER, -1, at));)
        head_add_field(&transfer->head, at->name, at->value);
}

/* ---- libcurl callbacks ---- */

static const char *error_of(const Transfer *transfer, CURLcode code)
{
    if (transfer->has_refused_user)
        return "it may belong to another user or to a service; to trust it, add it to "
               "gateway.providers";
    return code == CURLE_ABORTED_BY_CALLBACK ? "it closed the connection without a response"
                                             : curl_easy_strerror(code);
}

/* If the server has closed a reused connection instead of responding, sends the request once more.
   The other idle connections may be closing too, so it takes a new one. */
static bool repeat(Transfer *transfer, CURLcode code)
{
    CURLM *multi = transfer->gateway->multi;
    long connections = 0;
    curl_easy_getinfo(transfer->easy, CURLINFO_NUM_CONNECTS, &connections);
    bool was_closed =
        code == CURLE_ABORTED_BY_CALLBACK || (code == CURLE_SEND_ERROR && !connections);
    if (!was_closed || transfer->is_repeated || transfer->has_refused_user || transfer->head.status)
        return false;
    transfer->is_repeated = true;
    curl_multi_remove_handle(multi, transfer->easy);
    curl_easy_setopt(transfer->easy, CURLOPT_FRESH_CONNECT, 1L);
    return curl_multi_add_handle(multi, transfer->easy) == CURLM_OK;
}

static void end_transfers(Gateway *gateway)
{
    int left;
    CURLMsg *message;
    while ((message = curl_multi_info_read(gateway->multi, &left))) {
        Transfer *transfer = NULL;
        CURLcode code = message->data.result;
        if (message->msg != CURLMSG_DONE)
            continue;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, (char **)&transfer);
        if (repeat(transfer, code))
            continue;
        if (code == CURLE_OK)
            read_head(transfer);
        transfer->on_end(transfer->user, code == CURLE_OK ? NULL : error_of(transfer, code));
    }
}

static void on_socket(uv_poll_t *poll, int status, int events)
{
    const Socket *socket = poll->data;
    Gateway *gateway = socket->gateway;
    /* libcurl would take CURL_CSELECT_ERR as final. If it finds the reset by itself, it first reads
       what has arrived, and repeats a request whose reused connection the server had just closed.
     */
    if (status < 0) {
        events = socket->events;
        uv_poll_start(poll, events, on_socket); /* libuv has stopped it */
    }
    int flags = (events & UV_READABLE ? CURL_CSELECT_IN : 0) |
                (events & UV_WRITABLE ? CURL_CSELECT_OUT : 0);
    int running;
    curl_multi_socket_action(gateway->multi, socket->fd, flags, &running);
    end_transfers(gateway);
}

static void on_time(void *user, dol_Context *ctx)
{
    Gateway *gateway = user;
    int running;
    (void)ctx;
    curl_multi_socket_action(gateway->multi, CURL_SOCKET_TIMEOUT, 0, &running);
    end_transfers(gateway);
}

static int set_time(CURLM *multi, long ms, void *user)
{
    Gateway *gateway = user;
    (void)multi;
    host_timer_stop(&gateway->curl_timer);
    if (ms >= 0)
        host_timer_start(&gateway->curl_timer, (uint64_t)ms);
    return 0;
}

static void free_socket(uv_handle_t *handle)
{
    free(handle->data);
}

static int set_socket(CURL *easy, curl_socket_t fd, int action, void *user, void *known)
{
    Gateway *gateway = user;
    Socket *socket = known;
    (void)easy;
    if (action == CURL_POLL_REMOVE) {
        if (socket) {
            uv_poll_stop(&socket->poll);
            uv_close((uv_handle_t *)&socket->poll, free_socket);
            curl_multi_assign(gateway->multi, fd, NULL);
        }
        return 0;
    }
    if (!socket) {
        socket = node_alloc(1, sizeof *socket);
        socket->fd = fd;
        socket->gateway = gateway;
        uv_poll_init_socket(gateway->host->loop, &socket->poll, fd);
        socket->poll.data = socket;
        curl_multi_assign(gateway->multi, fd, socket);
    }
    socket->events =
        (action & CURL_POLL_IN ? UV_READABLE : 0) | (action & CURL_POLL_OUT ? UV_WRITABLE : 0);
    uv_poll_start(&socket->poll, socket->events, on_socket);
    return 0;
}

static size_t take(char *data, size_t size, size_t count, void *user)
{
    Transfer *transfer = user;
    size_t len = size * count;
    read_head(transfer);
    return transfer->on_data(transfer->user, data, len) ? len : CURL_WRITEFUNC_PAUSE;
}

/* Services that the node starts must not inherit a connection to a provider. */
static curl_socket_t open_socket(void *user, curlsocktype purpose, struct curl_sockaddr *address)
{
    Transfer *transfer = user;
    (void)purpose;
    /* The address is checked here, because a name may resolve differently each time. */
    if (transfer->must_be_public && !node_is_public(&address->addr)) {
        transfer->has_refused_address = true;
        return CURL_SOCKET_BAD;
    }
    return os_socket(address->family, address->socktype, address->protocol);
}

/* Runs before each request is sent, because a port can change hands at any time. */
static int check_connection(void *user, char *remote_ip, char *local_ip, int remote_port,
                            int local_port)
{
    Transfer *transfer = user;
    uid_t owner;
    transfer->has_refused_user =
        transfer->user_of_server &&
        !(os_server_user(local_ip, (uint16_t)local_port, remote_ip, (uint16_t)remote_port,
                         &owner) &&
          !(transfer->is_discovered &&
            host_sandbox_may_listen(transfer->gateway->host, (uint16_t)remote_port)) &&
          gateway_sharing_is_trusted_user(transfer->gateway->rules, owner,
                                          *transfer->user_of_server));
    if (transfer->has_refused_user)
        return CURL_PREREQFUNC_ABORT;
    /* If a reused connection closes without a response, libcurl sends the request again on each of
       its other connections. A request that crashes a worker would crash them all, so `repeat`
       takes over. */
    if (transfer->sends > (unsigned)transfer->is_repeated)
        return CURL_PREREQFUNC_ABORT;
    transfer->sends++;
    return CURL_PREREQFUNC_OK;
}

/* ---- interface ---- */

uint16_t transfer_loopback_port(const char *url)
{
    CURLU *parts = curl_url();
    char *host = NULL, *port = NULL;
    bool is_loopback =
        parts && !curl_url_set(parts, CURLUPART_URL, url, 0) &&
        !curl_url_get(parts, CURLUPART_HOST, &host, 0) &&
        (!strcasecmp(host, "localhost") || !strcmp(host, "[::1]") || !strcmp(host, "0.0.0.0") ||
         (!strncmp(host, "127.", 4) && !host[strspn(host, "0123456789.")]));
    bool has_port = is_loopback && !curl_url_get(parts, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT);
    uint16_t number = has_port ? (uint16_t)atoi(port) : 0;
    curl_free(host);
    curl_free(port);
    curl_url_cleanup(parts);
    return number;
}

static void drop(Transfer *transfer)
{
    curl_easy_cleanup(transfer->easy);
    curl_slist_free_all(transfer->headers);
    transfer->easy = NULL;
    transfer->headers = NULL;
}

static void isolate(CURL *easy, const char *method)
{
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, method);
    curl_easy_setopt(easy, CURLOPT_NOBODY, (long)!strcmp(method, "HEAD"));
    curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "enr/" ENR_VERSION);
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* an abort must not wait for a slow resolver */
#endif
}

bool transfer_start(Gateway *gateway, Transfer *transfer, const TransferOptions *options)
{
    assert(transfer->on_data && transfer->on_end && !transfer->easy && !transfer->head.status);
    transfer->gateway = gateway;
    CURL *easy = transfer->easy = curl_easy_init();
    if (!easy)
        return false;
    for (const char *const *header = options->headers; *header; header++) {
        struct curl_slist *longer = curl_slist_append(transfer->headers, *header);
        transfer->headers = longer ? longer : transfer->headers;
    }
    curl_easy_setopt(easy, CURLOPT_URL, options->url);
    curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(easy, CURLOPT_CAINFO, os_certificate_file());
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_PRIVATE, transfer);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, transfer->headers);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_TIMEOUT_MS);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)options->timeout_ms);
    curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, check_connection);
    curl_easy_setopt(easy, CURLOPT_PREREQDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer);
    if (options->untrusted_method)
        isolate(easy, options->untrusted_method);
    if (options->closes_connection)
        curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    if (options->is_direct)
        curl_easy_setopt(easy, CURLOPT_PROXY, ""); /* ignore $http_proxy */
    if (options->body) {
        curl_easy_setopt(easy, CURLOPT_POSTFIELDS, (const char *)options->body->data);
        curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)options->body->len);
    }
    if (curl_multi_add_handle(gateway->multi, easy) == CURLM_OK)
        return true;
    drop(transfer);
    return false;
}

void transfer_resume(Transfer *transfer)
{
    if (transfer->easy)
        curl_easy_pause(transfer->easy, CURLPAUSE_CONT);
    else if (transfer->tunnel)
        tunnel_resume(transfer);
}

void transfer_stop(Gateway *gateway, Transfer *transfer)
{
    node_bytes_free(&transfer->head.fields);
    if (transfer->tunnel)
        tunnel_stop(transfer);
    if (!transfer->easy)
        return;
    curl_multi_remove_handle(gateway->multi, transfer->easy);
    drop(transfer);
}

bool transfers_begin(Gateway *gateway)
{
    gateway->curl_timer = (host_Timer){.host = gateway->host, .fire = on_time, .user = gateway};
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK || !(gateway->multi = curl_multi_init()))
        return false;
    curl_multi_setopt(gateway->multi, CURLMOPT_SOCKETFUNCTION, set_socket);
    curl_multi_setopt(gateway->multi, CURLMOPT_SOCKETDATA, gateway);
    curl_multi_setopt(gateway->multi, CURLMOPT_TIMERFUNCTION, set_time);
    curl_multi_setopt(gateway->multi, CURLMOPT_TIMERDATA, gateway);
    return true;
}

void transfers_end(Gateway *gateway)
{
    if (gateway->multi)
        curl_multi_cleanup(gateway->multi);
    gateway->multi = NULL;
    curl_global_cleanup();
}
