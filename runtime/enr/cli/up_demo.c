/* The demo provider of enr dev up: an OpenAI-compatible server that always gives the same answer.
 */
#include "enr/cli/cmd_up.h"
#include "enr/platform/http/server.h"
#include "enr/base/os/process.h"

#include <unistd.h>

enum { MAX_BODY_BYTES = 1 << 20, TIMEOUT_S = 60, MAX_CONNECTIONS = 100, MAX_JSON_DEPTH = 100 };

#define MESSAGE                                                                               \
    "{\"role\":\"assistant\",\"content\":\"This is the demo provider of 'enr dev up', not a " \
    "language model. Start Ollama or llama.cpp on this machine, and its models appear "       \
    "within seconds.\"}"
#define COMPLETION(object, key)                                                    \
    "{\"id\":\"demo\",\"object\":\"" object "\",\"created\":0,\"model\":\"demo\"," \
    "\"choices\":[{\"index\":0,\"" key "\":" MESSAGE ",\"finish_reason\":\"stop\"}]}"

static void respond(http_Request *request, unsigned status, const char *type, const char *text)
{
    http_respond(request, status, type, text, strlen(text));
}

static void handle_chat(http_Request *request, void *user)
{
    JsonError error;
    Arena *arena = arena_new(0, NULL, NULL);
    const node_Bytes *body = http_body(request);
    (void)user;
    if (client_is_true(json_parse(arena, (char *)body->data, body->len, MAX_JSON_DEPTH, &error),
                       "stream"))
        respond(request, 200, "text/event-stream",
                "data: " COMPLETION("chat.completion.chunk", "delta") "\n\ndata: [DONE]\n\n");
    else
        respond(request, 200, "application/json", COMPLETION("chat.completion", "message"));
    arena_free(arena);
}

static void send_error(http_Request *request, unsigned status, const char *code,
                       const char *message, void *user)
{
    (void)code, (void)message, (void)user;
    respond(request, status, "application/json",
            "{\"error\":{\"message\":\"the demo provider serves only short chat completions\"}}");
}

/* Writes the port that the kernel has chosen to `report`. */
static _Noreturn void serve(int report)
{
    static const http_Route route = {"POST", "/v1/chat/completions", false, handle_chat};
    http_Options options = {.max_body_bytes = MAX_BODY_BYTES,
                            .timeout_s = TIMEOUT_S,
                            .max_connections = MAX_CONNECTIONS,
                            .send_error = send_error};
    uv_loop_t loop;
    node_read_address("127.0.0.1:1", &options.address);
    options.address.sin6_port = 0;
    http_Server *server = uv_loop_init(&loop) == 0 ? http_start(&loop, &options) : NULL;
    uint16_t port = server ? http_port(server) : 0;
    if (port && write(report, &port, sizeof port) == sizeof port) {
        http_add_routes(server, &route, 1, NULL);
        uv_run(&loop, UV_RUN_DEFAULT);
    }
    _exit(2);
}

uint16_t up_start_demo(void)
{
    int ends[2];
    uint16_t port;
    pid_t parent = getpid();
    if (pipe(ends) != 0)
        return 0;
    fflush(NULL);
    if (fork() == 0) {
        /* Release the inherited pipes, so that a reader gets EOF when the parent exits. */
        if (!freopen("/dev/null", "w", stdout) || !freopen("/dev/null", "w", stderr) ||
            !os_die_with_parent(parent, SIGKILL))
            _exit(2);
        serve(ends[1]);
    }
    close(ends[1]);
    bool is_running = read(ends[0], &port, sizeof port) == sizeof port;
    close(ends[0]);
    return is_running ? port : 0;
}
