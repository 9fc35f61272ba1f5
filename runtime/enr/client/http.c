#include "enr/client/http.h"

#include "enr/base/os/sockets.h"

#include "util/num.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { MIN_BUFFER_BYTES = 1 << 16, MAX_RESPONSE_BYTES = 64 << 20, DELAY_MS = 2000 };

int64_t client_now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

bool client_address_open(client_Address *address, const char *directory)
{
    *address = (client_Address){.socket.sun_family = AF_UNIX, .directory_fd = -1};
    char *path = address->socket.sun_path;
    size_t size = sizeof address->socket.sun_path;
    if ((size_t)snprintf(path, size, "%s/" CLIENT_SOCKET_NAME, directory) < size)
        return true;
    address->directory_fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (address->directory_fd >= 0 &&
        os_short_socket_path(address->directory_fd, CLIENT_SOCKET_NAME, path, size))
        return true;
    client_address_close(address);
    return false;
}

void client_address_close(client_Address *address)
{
    int error = errno;
    if (address->directory_fd >= 0)
        close(address->directory_fd);
    address->directory_fd = -1;
    errno = error;
}

int client_connect(const char *directory, unsigned timeout_s)
{
    client_Address address;
    if (!client_address_open(&address, directory))
        return -1;
    int fd = os_socket(AF_UNIX, SOCK_STREAM, 0), result = -1;
    if (fd >= 0) {
        /* Without a timeout, connect would block for as long as the node's backlog is full. */
        struct timeval timeout = {.tv_sec = (time_t)timeout_s};
        setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
        do
            result = connect(fd, (const struct sockaddr *)&address.socket, sizeof address.socket);
        while (result != 0 && errno == EINTR);
    }
    int error = errno;
    if (fd >= 0 && result != 0)
        close(fd);
    client_address_close(&address);
    errno = error;
    return result == 0 ? fd : -1;
}

static bool send_all(int fd, const char *data, size_t len)
{
    while (len) {
        ssize_t n = send(fd, data, len, MSG_NOSIGNAL);
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0)
            return false;
        data += n;
        len -= (size_t)n;
    }
    return true;
}

static bool send_request(int fd, const client_Request *request)
{
    char head[2000];
    int len =
        snprintf(head, sizeof head,
                 "%s %s HTTP/1.1\r\nHost: enr\r\nConnection: close\r\n"
                 "%s%s%sContent-Length: %zu\r\n\r\n",
                 request->method, request->path, request->key ? "Idempotency-Key: " : "",
                 request->key ? request->key : "", request->key ? "\r\n" : "", request->body_len);
    return len > 0 && (size_t)len < sizeof head && send_all(fd, head, (size_t)len) &&
           send_all(fd, request->body, request->body_len);
}

/* Like recv, but retries after signals and returns -1 at the deadline. SO_RCVTIMEO is not used
   because its timeout starts again after every signal, and so might never expire. */
static ssize_t receive(int fd, char *buf, size_t size, int64_t deadline_ms)
{
    for (;;) {
        int64_t left_ms = deadline_ms - client_now_ms();
        int ready = poll(&(struct pollfd){fd, POLLIN, 0}, 1, left_ms > 0 ? (int)left_ms : 0);
        if (ready == 0)
            return -1;
        ssize_t n = ready > 0 ? recv(fd, buf, size, 0) : -1;
        if (n >= 0 || errno != EINTR)
            return n;
    }
}

/* Reads until the node closes the connection. Returns a string that the caller frees, or NULL. */
static char *receive_all(int fd, int64_t deadline_ms)
{
    size_t len = 0, size = 0;
    char *buf = NULL;
    ssize_t n = 1;
    while (n > 0) {
        if (size - len < 2) {
            size = size ? size * 2 : MIN_BUFFER_BYTES;
            char *grown = size <= MAX_RESPONSE_BYTES ? realloc(buf, size) : NULL;
            if (!grown)
                break;
            buf = grown;
        }
        n = receive(fd, buf + len, size - len - 1, deadline_ms);
        len += n > 0 ? (size_t)n : 0;
    }
    if (n != 0) {
        free(buf);
        return NULL;
    }
    buf[len] = 0;
    return buf;
}

static void on_out_of_memory(void *recovery, size_t wanted)
{
    (void)wanted;
    longjmp(*(jmp_buf *)recovery, 1);
}

/* Parses the response body as JSON. If memory runs out, it leaves response->json NULL instead of
 * aborting the program that uses this library. */
static void parse_body(client_Response *response)
{
    jmp_buf recovery;
    JsonError error;
    if (setjmp(recovery))
        return;
    response->arena = arena_new(0, on_out_of_memory, &recovery);
    response->json = json_parse(response->arena, response->body, strlen(response->body),
                                CLIENT_MAX_JSON_DEPTH, &error);
}

client_Response client_send(const client_Request *request)
{
    assert(request->directory && request->method && request->path && request->timeout_s > 0);
    assert(request->body || !request->body_len);
    client_Response response = {0};
    int fd = client_connect(request->directory, request->timeout_s);
    if (fd < 0)
        return (client_Response){.connect_error = errno};
    response.sent = send_request(fd, request);
    int64_t deadline_ms = client_now_ms() + (int64_t)request->timeout_s * 1000;
    if (response.sent && request->on_delay && !poll(&(struct pollfd){fd, POLLIN, 0}, 1, DELAY_MS))
        request->on_delay(request);
    char *raw = response.sent ? receive_all(fd, deadline_ms) : NULL;
    close(fd);
    const char *head_end = raw ? strstr(raw, "\r\n\r\n") : NULL;
    int status = 0;
    if (!head_end || sscanf(raw, "HTTP/1.%*1d %3d", &status) != 1 || status < 100) {
        free(raw);
        return response;
    }
    response.status = status;
    response.body = memmove(raw, head_end + 4, strlen(head_end + 4) + 1);
    parse_body(&response);
    return response;
}

void client_response_free(client_Response *response)
{
    free(response->body);
    arena_free(response->arena);
    *response = (client_Response){0};
}

const JsonValue *client_member(const JsonValue *object, const char *key)
{
    return object ? json_get(object, key) : NULL;
}

const char *client_string(const JsonValue *object, const char *key)
{
    const JsonValue *value = client_member(object, key);
    return value && (value->kind == JSON_STRING || value->kind == JSON_NUMBER) ? value->text : "";
}

uint64_t client_u64(const JsonValue *object, const char *key)
{
    const char *digits = client_string(object, key);
    uint64_t number;
    return num_u64(digits, strlen(digits), &number) ? number : 0;
}

bool client_is_true(const JsonValue *object, const char *key)
{
    const JsonValue *value = client_member(object, key);
    return value && value->kind == JSON_TRUE;
}

const JsonValue *client_array(const JsonValue *object, const char *key)
{
    static const JsonValue empty = {.kind = JSON_ARRAY};
    const JsonValue *value = client_member(object, key);
    return value && value->kind == JSON_ARRAY ? value : &empty;
}

const JsonValue *client_find(const JsonValue *array, const char *key, const char *value)
{
    for (uint32_t i = 0; i < array->len; i++)
        if (!strcmp(client_string(&array->items[i], key), value))
            return &array->items[i];
    return NULL;
}
