/* enr-engine: the programs that the nodes of a simulated household run. See household.c.

       enr-engine --model FILE --port N [--rpc 127.0.0.1:N,...] ...   acts as llama-server
       enr-engine --port N ...                                        acts as rpc-server
       enr-engine --hold SECONDS --in DIRECTORY                       uses most of the memory

   Each token of an answer passes through all workers. As in llama.cpp, the server answers one
   request at a time, continues a final message of the assistant, and aborts if it loses a worker.
 */
#include "enr/dev/chaos/engine.h"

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
#define CHUNK(delta, reason)                                                                           \
    "data: {\"id\":\"a\",\"object\":\"chat.completion.chunk\",\"created\":0,\"model\":\"" ENGINE_MODEL \
    "\",\"choices\":[{\"index\":0,\"delta\":{" delta "},\"finish_reason\":" reason "}]}\n\n"

typedef struct Server {
    pthread_mutex_t slot;
    int workers[MAX_WORKERS], worker_count;
} Server;

typedef struct Client {
    Server *server;
    int fd;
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

static bool put(int fd, const char *text)
{
    return write(fd, text, strlen(text)) == (ssize_t)strlen(text);
}

/* ---- llama-server ---- */

static bool read_request(int fd, char text[REQUEST_BYTES])
{
    for (size_t len = 0;;) {
        ssize_t part = read(fd, text + len, REQUEST_BYTES - 1 - len);
        if (part <= 0)
            return false;
        text[len += (size_t)part] = 0;
        const char *body = strstr(text, "\r\n\r\n"), *length = strcasestr(text, "Content-Length:");
        if (body && (!length || strlen(body + 4) >= strtoul(strchr(length, ':') + 1, NULL, 10)))
            return true;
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

static void answer(Server *server, int fd, const char *request)
{
    const char *last = strrchr(request, *ENGINE_TOKEN);
    unsigned next = 0;
    if (last && sscanf(last, ENGINE_TOKEN, &next) == 1)
        next++;
    pthread_mutex_lock(&server->slot);
    bool is_open = put(fd, HEAD("text/event-stream"));
    for (; is_open && next < ENGINE_TOKENS; next++) {
        char chunk[300];
        compute(server);
        snprintf(chunk, sizeof chunk, CHUNK("\"content\":\"" ENGINE_TOKEN "\"", "null"), next);
        is_open = put(fd, chunk);
    }
    put(fd, CHUNK("", "\"stop\"") "data: [DONE]\n\n");
    pthread_mutex_unlock(&server->slot);
}

static void *serve_client(void *data)
{
    Client *client = data;
    char request[REQUEST_BYTES];
    bool is_complete = read_request(client->fd, request);
    if (is_complete && !strncmp(request, "POST", 4))
        answer(client->server, client->fd, request);
    else if (is_complete)
        put(client->fd,
            HEAD("application/json") "{\"data\":[{\"id\":\"" ENGINE_MODEL
                                     "\",\"owned_by\":\"llamacpp\"}],"
                                     "\"default_generation_settings\":{\"n_ctx\":4096}}");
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
        *client = (Client){&server, accept(listener, NULL, NULL)};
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
    puts("enr-engine stands in for llama.cpp, also with --rpc, in 'enr chaos household'");
    return argc == 2 && !strcmp(argv[1], "--help") ? 0 : 2;
}
