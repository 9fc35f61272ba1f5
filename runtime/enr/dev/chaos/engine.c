/* enr-engine: the programs that the nodes of a simulated household run. See household.c.

       enr-engine --model FILE --port N [--rpc 127.0.0.1:N,...] ...   acts as llama-server
       enr-engine --port N ...                                        acts as rpc-server
       enr-engine --hold SECONDS --in DIRECTORY                       uses most of the memory

   Each token of an answer passes through all workers. As in llama.cpp, the server answers one
   request at a time, continues a final message of the assistant, and aborts if it loses a worker.
 */
#include "enr/dev/chaos/engine.h"

#include "enr/core/json.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

enum { MAX_WORKERS = 8, REQUEST_BYTES = 8192, TOKEN_US = 400000 };

#define HEAD(type) "HTTP/1.1 200 OK\r\nContent-Type: " type "\r\nConnection: close\r\n\r\n"

typedef struct Server {
    pthread_mutex_t slot;
    int workers[MAX_WORKERS], worker_count;
} Server;

typedef struct Client {
    Server *server;
    int fd;
    const char *body;
    dol_Context *memory; /* of the parsed request */
} Client;

static const char *option(char **argv, const char *name)
{
    for (; argv[0] && argv[1]; argv++)
        if (!strcmp(*argv, name))
            return argv[1];
    return NULL;
}

/* Adds one to a counter, which is the size of a file. */
static void count(char **argv, const char *name)
{
    int fd =
        openat(open(option(argv, "--in"), O_RDONLY), name, O_WRONLY | O_APPEND | O_CREAT, 0600);
    /* Unlike write, ftruncate also works while the simulated disk is full. */
    if (fd < 0 || ftruncate(fd, lseek(fd, 0, SEEK_END) + 1) != 0)
        exit(2);
}

static int open_socket(const char *port, bool listens)
{
    const struct sockaddr_in in = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)atoi(port)),
                                   .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const struct sockaddr *address = (const struct sockaddr *)&in;
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (listens ? bind(fd, address, sizeof in) || listen(fd, SOMAXCONN)
                : connect(fd, address, sizeof in))
        exit(2);
    return fd;
}

static bool put(int fd, dol_String text)
{
    return write(fd, text.data, text.len) == (ssize_t)text.len;
}

/* ---- llama-server ---- */

/* Returns the body, or NULL. */
static const char *read_request(int fd, char text[REQUEST_BYTES])
{
    for (size_t len = 0;;) {
        ssize_t part = read(fd, text + len, REQUEST_BYTES - 1 - len);
        if (part <= 0)
            return NULL;
        text[len += (size_t)part] = 0;
        const char *body = strstr(text, "\r\n\r\n"), *length = strcasestr(text, "Content-Length:");
        if (body && (!length || strlen(body + 4) >= strtoul(strchr(length, ':') + 1, NULL, 10)))
            return body + 4;
    }
}

static void compute(const Server *server)
{
    char state = 0;
    usleep(TOKEN_US);
    for (int i = 0; i < server->worker_count; i++)
        if (write(server->workers[i], &state, 1) != 1 || read(server->workers[i], &state, 1) != 1)
            _exit(134);
}

static void answer(dol_Context *ctx, const Client *client, const chaos_engine_Request *request)
{
    int fd = client->fd;
    bool is_open = put(fd, dol_str(HEAD("text/event-stream")));
    for (uint64_t next = chaos_engine_Request_first_token(ctx, request);
         is_open && next <= chaos_engine_TOKENS; next++) {
        const chaos_engine_Chunk chunk = chaos_engine_chunk(ctx, next);
        compute(client->server);
        is_open = put(fd, dol_str("data: ")) &&
                  put(fd, dol_json_write(ctx, &chaos_engine_Chunk_type, &chunk)) &&
                  put(fd, dol_str("\n\n"));
    }
    put(fd, dol_str("data: [DONE]\n\n"));
}

static void respond(dol_Context *ctx, void *data)
{
    const Client *client = data;
    const chaos_engine_Listing listing = chaos_engine_listing(ctx);
    chaos_engine_Request request;
    if (!*client->body) {
        put(client->fd, dol_str(HEAD("application/json")));
        put(client->fd, dol_json_write(ctx, &chaos_engine_Listing_type, &listing));
    } else if (core_read_json(client->memory, &chaos_engine_Request_type, dol_str(client->body),
                              &request)) {
        pthread_mutex_lock(&client->server->slot);
        answer(ctx, client, &request);
        pthread_mutex_unlock(&client->server->slot);
    }
}

static void *serve_client(void *data)
{
    Client *client = data;
    char request[REQUEST_BYTES];
    dol_Context *ctx = core_new_memory();
    client->memory = core_new_memory();
    if ((client->body = read_request(client->fd, request)))
        dol_call(ctx, NULL, respond, client);
    dol_context_free(ctx);
    dol_context_free(client->memory);
    close(client->fd);
    free(client);
    return NULL;
}

static int run_server(char **argv)
{
    Server server = {.slot = PTHREAD_MUTEX_INITIALIZER};
    count(argv, ENGINE_STARTS);
    for (const char *at = option(argv, "--rpc");
         at && (at = strchr(at, ':')) && server.worker_count < MAX_WORKERS;)
        server.workers[server.worker_count++] = open_socket(++at, false);
    compute(&server);
    for (int listener = open_socket(option(argv, "--port"), true);;) {
        pthread_t thread;
        Client *client = malloc(sizeof *client);
        if (!client)
            return 2;
        *client = (Client){.server = &server, .fd = accept(listener, NULL, NULL)};
        if (pthread_create(&thread, NULL, serve_client, client) || pthread_detach(thread))
            return 2;
    }
}

/* ---- the other programs ---- */

static _Noreturn void run_worker(const char *port)
{
    for (int listener = open_socket(port, true);;) {
        int fd = accept(listener, NULL, NULL);
        for (char state; read(fd, &state, 1) == 1 && write(fd, &state, 1) == 1;)
            continue;
        close(fd);
    }
}

/* The lock stands for the memory, which only one such process can have. */
static int hold_memory(char **argv)
{
    if (flock(open(option(argv, "--in"), O_RDONLY), LOCK_EX | LOCK_NB) != 0)
        count(argv, ENGINE_OVERCOMMITS);
    sleep((unsigned)atoi(option(argv, "--hold")));
    return 0;
}

int main(int argc, char **argv)
{
    signal(SIGPIPE, SIG_IGN);
    if (option(argv, "--hold") && option(argv, "--in"))
        return hold_memory(argv);
    if (option(argv, "--port") && !option(argv, "--model"))
        run_worker(option(argv, "--port"));
    if (option(argv, "--port") && option(argv, "--in"))
        return run_server(argv);
    /* A node looks for "--rpc" in the help. */
    puts("enr-engine imitates llama.cpp, also with --rpc, in 'enr dev chaos household'");
    return argc == 2 && !strcmp(argv[1], "--help") ? 0 : 2;
}
