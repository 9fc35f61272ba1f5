/* Tests deferred and streamed responses. The clients are non-blocking sockets on the server's
   thread, so each test decides when the event loop runs. */
#include "enr/platform/http/server.h"
#include "enr/platform/http/metrics.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

enum { MAX_ITERATIONS = 20000 };

typedef struct Fixture {
    uv_loop_t loop;
    struct sockaddr_in6 address;
    http_Server *server;
    http_Request *request; /* the deferred request, or NULL */
    int client;
    node_Bytes received;
    size_t buffered_bytes;
    unsigned closed;
    bool completed, eof;
} Fixture;

static void pump(Fixture *f)
{
    char buffer[65536];
    uv_run(&f->loop, UV_RUN_NOWAIT);
    ssize_t n = recv(f->client, buffer, sizeof buffer, MSG_DONTWAIT);
    if (n > 0)
        node_bytes_append(&f->received, buffer, (size_t)n);
    else
        usleep(1000);
    f->eof |= n == 0;
}

#define RUN_UNTIL(f, condition)          \
    for (int i = 0; !(condition); i++) { \
        assert_true(i < MAX_ITERATIONS); \
        pump(f);                         \
    }

static bool received(const Fixture *f, const char *text)
{
    return f->received.len && memmem(f->received.data, f->received.len, text, strlen(text));
}

static void on_close(void *data, bool completed)
{
    Fixture *f = data;
    f->request = NULL;
    f->completed = completed;
    f->closed++;
}

static void on_sent(void *data, size_t buffered_bytes)
{
    ((Fixture *)data)->buffered_bytes = buffered_bytes;
}

static void defer(http_Request *request, void *user)
{
    ((Fixture *)user)->request = request;
    http_on_close(request, on_close, user);
}

static bool authenticate(http_Request *request, http_Refusal *refusal, void *user)
{
    (void)refusal, (void)user;
    return http_token(request) && !strcmp(http_token(request), "second");
}

static void send_error(http_Request *request, unsigned status, const char *code,
                       const char *message, void *user)
{
    (void)message;
    (void)user;
    http_respond(request, status, "text/plain", code, strlen(code));
}

/* Starts a server on a free port, and sends a request that the server defers. */
static int set_up(void **state)
{
    static const http_Route routes[] = {{"GET", "/wait", true, defer}};
    static const char request[] = "GET /v1/wait HTTP/1.1\r\nHost: test\r\n"
                                  "Authorization: Bearer second\r\n\r\n";
    Fixture *f = *state = node_alloc(1, sizeof *f);
    struct sockaddr *address = (struct sockaddr *)&f->address;
    socklen_t len = sizeof f->address;
    uv_ip6_addr("::ffff:127.0.0.1", 0, &f->address);
    int probe = socket(AF_INET6, SOCK_STREAM, 0);
    assert_true(bind(probe, address, len) == 0 && getsockname(probe, address, &len) == 0);
    close(probe);
    uv_loop_init(&f->loop);
    f->server = http_start(&f->loop, &(http_Options){.address = f->address,
                                                     .timeout_s = 60,
                                                     .max_connections = 10,
                                                     .disconnect_check_ms = 5,
                                                     .optional_prefix = "/v1",
                                                     .authenticate = authenticate,
                                                     .send_error = send_error});
    assert_non_null(f->server);
    http_add_routes(f->server, routes, DOL_COUNT(routes), f);
    f->client = socket(AF_INET6, SOCK_STREAM, 0);
    assert_int_equal(connect(f->client, address, len), 0);
    assert_int_equal(write(f->client, request, strlen(request)), strlen(request));
    RUN_UNTIL(f, f->request);
    return 0;
}

static int tear_down(void **state)
{
    Fixture *f = *state;
    http_stop(f->server);
    assert_int_equal(f->closed, 1);
    uv_run(&f->loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&f->loop), 0);
    close(f->client);
    node_bytes_free(&f->received);
    free(f);
    return 0;
}

static void deferred_response(void **state)
{
    Fixture *f = *state;
    http_Metrics metrics = {0};
    http_metric_family(&metrics, HTTP_GAUGE, "size", "Size.");
    http_metric_sample(&metrics, "name", dol_str("a\"\\\n"), 9007199254740991.0);
    http_set_header(f->request, "X-Test", "yes");
    http_respond_metrics(f->request, &metrics);
    RUN_UNTIL(f, f->closed && received(f, "size{name=\"a\\\"\\\\\\n\"} 9007199254740991\n"));
    assert_true(f->completed && received(f, "X-Test: yes\r\n"));
}

static void stream_reports_its_backlog(void **state)
{
    enum { BYTES = 4 << 20 };
    Fixture *f = *state;
    char *data = node_alloc(BYTES, 1);
    http_stream_begin(f->request, 200, "text/plain", on_sent, f);
    http_stream_write(f->request, "first", 5);
    RUN_UNTIL(f, received(f, "first"));
    f->buffered_bytes = http_stream_write(f->request, data, BYTES);
    free(data);
    assert_int_equal(f->buffered_bytes, BYTES);
    RUN_UNTIL(f, f->buffered_bytes == 0);
    http_stream_write(f->request, "last", 4);
    http_stream_end(f->request);
    RUN_UNTIL(f, f->closed && received(f, "last\r\n0\r\n\r\n"));
    assert_true(f->completed && f->received.len > BYTES);
}

static void aborted_stream_has_no_final_chunk(void **state)
{
    Fixture *f = *state;
    http_stream_begin(f->request, 200, "text/plain", NULL, NULL);
    http_stream_write(f->request, "partial", 7);
    http_abort(f->request);
    RUN_UNTIL(f, f->eof && f->closed);
    assert_true(!f->completed && received(f, "partial") && !received(f, "\r\n0\r\n\r\n"));
}

static void disconnect_while_deferred(void **state)
{
    Fixture *f = *state;
    shutdown(f->client, SHUT_RDWR);
    RUN_UNTIL(f, f->closed);
    assert_false(f->completed);
}

static void disconnect_while_streaming(void **state)
{
    Fixture *f = *state;
    http_stream_begin(f->request, 200, "text/plain", NULL, NULL);
    http_stream_write(f->request, "first", 5);
    RUN_UNTIL(f, received(f, "first"));
    disconnect_while_deferred(state);
}

static void stop_accepting_serves_open_connections(void **state)
{
    Fixture *f = *state;
    http_stop_accepting(f->server);
    int late = socket(AF_INET6, SOCK_STREAM, 0);
    assert_int_equal(connect(late, (struct sockaddr *)&f->address, sizeof f->address), -1);
    close(late);
    deferred_response(state);
}

static void stop_sends_ready_responses(void **state)
{
    Fixture *f = *state;
    http_respond(f->request, 200, "text/plain", "goodbye", 7);
    http_stop(f->server);
    f->server = NULL;
    RUN_UNTIL(f, received(f, "goodbye"));
}

static void stop_aborts_deferred_requests(void **state)
{
    Fixture *f = *state;
    http_stop(f->server);
    f->server = NULL;
    assert_true(f->closed && !f->completed);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {TEST(deferred_response),
                                       TEST(stream_reports_its_backlog),
                                       TEST(aborted_stream_has_no_final_chunk),
                                       TEST(disconnect_while_deferred),
                                       TEST(disconnect_while_streaming),
                                       TEST(stop_accepting_serves_open_connections),
                                       TEST(stop_sends_ready_responses),
                                       TEST(stop_aborts_deferred_requests)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
