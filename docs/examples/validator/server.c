/* A small web server that checks orders. It reads its rules from a specification when it starts.

     server PORT SPECIFICATION TYPE        server 8080 orders.dol orders.Order

   A POST with a valid value gets the status 204. Any other gets 422 and the errors as JSON. With
   port 0, the system chooses one. The server prints its address and runs until it is stopped. */
#define _POSIX_C_SOURCE 200809L
#include <dolc.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

enum { MOST = 1 << 20 }; /* bytes of a request */

typedef struct Request {
    char text[MOST + 1];
    size_t have;
    const char *body;
    size_t length;
} Request;

/* Returns the value of Content-Length, or MOST + 1 if there is none. */
static size_t content_length(const char *head)
{
    static const char name[] = "\r\nContent-Length:";
    for (const char *p = head; *p; p++)
        if (strncasecmp(p, name, sizeof name - 1) == 0)
            return strtoul(p + sizeof name - 1, NULL, 10);
    return MOST + 1;
}

/* Reads until the body is complete. Returns 0, or the status for a request that cannot be read. */
static int read_request(int client, Request *r)
{
    r->have = 0;
    r->body = NULL;
    while (!r->body || r->have < (size_t)(r->body - r->text) + r->length) {
        ssize_t n = r->have < MOST ? read(client, r->text + r->have, MOST - r->have) : 0;
        if (n <= 0)
            return r->have == MOST ? 413 : 400;
        r->have += (size_t)n;
        r->text[r->have] = '\0';
        char *end = r->body ? NULL : strstr(r->text, "\r\n\r\n");
        if (!end)
            continue;
        *end = '\0';
        r->body = end + 4;
        r->length = content_length(r->text);
        if (r->length > MOST)
            return strncmp(r->text, "POST ", 5) == 0 ? 411 : 405;
    }
    return strncmp(r->text, "POST ", 5) == 0 ? 0 : 405;
}

static void answer(int client, int status, const char *json)
{
    size_t n = strlen(json);
    char head[128];
    int size = snprintf(head, sizeof head,
                        "HTTP/1.1 %d \r\nContent-Type: application/json\r\n"
                        "Content-Length: %zu\r\nConnection: close\r\n\r\n",
                        status, n);
    if (write(client, head, (size_t)size) == size)
        while (n) {
            ssize_t sent = write(client, json, n);
            if (sent <= 0)
                return; /* the client has gone */
            json += sent;
            n -= (size_t)sent;
        }
}

static void serve(int client, DolcValidator *v)
{
    static Request request;
    int status = read_request(client, &request);
    if (status) {
        answer(client, status, "");
    } else if (dolc_validate(v, request.body, request.length) == DOLC_OK) {
        answer(client, 204, "");
    } else {
        char *errors = dolc_validator_text(v, "json");
        answer(client, errors ? 422 : 500, errors ? errors : "");
        dolc_string_free(errors);
    }
}

static int open_port(const char *port)
{
    struct sockaddr_in at = {.sin_family = AF_INET,
                             .sin_port = htons((uint16_t)atoi(port)),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof at;
    int fd = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) ||
        bind(fd, (struct sockaddr *)&at, size) || listen(fd, 16) ||
        getsockname(fd, (struct sockaddr *)&at, &size)) {
        perror(port);
        return -1;
    }
    printf("http://127.0.0.1:%d/\n", ntohs(at.sin_port));
    fflush(stdout);
    return fd;
}

int main(int argc, char **argv)
{
    if (argc != 4) {
        fputs("usage: server PORT SPECIFICATION TYPE\n", stderr);
        return 2;
    }
    Dolc *dolc = dolc_new();
    dolc_add_source(dolc, argv[2]);
    DolcValidator *v = dolc_check(dolc) == DOLC_OK ? dolc_validator(dolc, argv[3]) : NULL;
    if (!v) {
        char *errors = dolc_diagnostics_text(dolc, "text");
        fprintf(stderr, "%sserver: no rules for %s\n", errors ? errors : "", argv[3]);
        return 1;
    }
    signal(SIGPIPE, SIG_IGN);
    int port = open_port(argv[1]);
    const struct timeval timeout = {.tv_sec = 5};
    for (int client; port >= 0 && (client = accept(port, NULL, NULL)) >= 0; close(client)) {
        setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        serve(client, v);
    }
    return 1;
}
