/* State shared by the files of the HTTP server. */
#ifndef ENR_HTTP_SERVER_INTERNAL_H
#define ENR_HTTP_SERVER_INTERNAL_H

#include "enr/platform/http/server.h"

#include "enr/base/crypto/crypto.h"

#include <microhttpd.h>

typedef struct http_RouteTable {
    const http_Route *routes;
    size_t count;
    void *user;
    struct http_RouteTable *next;
    size_t max_body_bytes; /* or 0 for the server's limit */
} http_RouteTable;

typedef struct http_Relay http_Relay;
typedef struct http_Watcher http_Watcher;

typedef struct http_Connection {
    struct http_Connection *previous, *next;
    struct MHD_Connection *mhd;
    struct http_ConnectionList *list; /* NULL after eviction */
    http_Request *request;            /* NULL while the connection is idle */
    bool is_looked_up, has_user;      /* see http_client_user */
    uid_t user;
    http_Watcher *watcher; /* or NULL */
} http_Connection;

typedef struct http_ConnectionList {
    http_Connection *first, *last;
} http_ConnectionList;

typedef struct http_Listener http_Listener;

struct http_Server {
    http_Options options;
    struct MHD_Daemon *daemon;
    uv_loop_t *loop;
    http_Watcher *watcher; /* or NULL */
    CryptoHttps *https;    /* or NULL */
    http_Relay *relays;
    /* Schedules another run of libmicrohttpd when it has pending work that no socket event would
       trigger. */
    uv_idle_t run_soon;
    uv_timer_t tick;
    unsigned open_handles;
    dol_Context *json; /* scratch memory of http_respond_json */
    http_RouteTable *tables;
    /* Oldest first. A request is active once it is authenticated or complete. */
    http_ConnectionList idle, active;
    unsigned connection_count;
    http_Listener *listeners[HTTP_MAX_LISTENERS]; /* each may be NULL */
    bool is_paused;                               /* no connection is accepted for now */
    bool stopping;
};

typedef enum http_ResponseState {
    HTTP_PENDING,
    HTTP_BUFFERED, /* `output` is the whole body */
    HTTP_STREAMING,
    HTTP_STREAM_ENDED
} http_ResponseState;

struct http_Request {
    http_Server *server;
    struct MHD_Connection *mhd;
    const char *method, *path;
    size_t max_body_bytes;
    uint64_t arrived_ms;
    node_Bytes body;
    http_Refusal refusal; /* if `lacks_token` is set */
    char client[64];
    size_t charged[HTTP_RESOURCES];
    bool is_authenticated, has_account;
    uint64_t received; /* bytes of the body, including discarded ones */
    bool body_too_large, is_overloaded, lacks_token, dispatched, suspended, aborted;
    void (*on_close)(void *data, bool completed);
    void *close_data;
    http_Request **holder; /* see http_hold_response */

    http_ResponseState state;
    unsigned status;
    node_Bytes headers; /* alternating header names and values, each NUL-terminated */
    node_Bytes output;
    size_t sent_bytes; /* how many bytes of `output` a streamed response has already sent */
    void (*on_sent)(void *data, size_t buffered_bytes);
    void *sent_data;
};

/* ---- watch_epoll.c or watch_select.c: calls http_run when libmicrohttpd has input ---- */

extern const unsigned http_polling_flag; /* for MHD_start_daemon */
/* `connection` is NULL for the server itself. These are called when it starts and ends. */
void http_watch(http_Server *server, http_Connection *connection);
void http_unwatch(http_Server *server, http_Connection *connection);
void http_update_watchers(http_Server *server); /* after libmicrohttpd has run */

/* ---- tls.c ---- */

/* Takes over a client's socket. Returns a socket that carries the plaintext, or -1. */
int http_relay_start(http_Server *server, int client);
/* Returns the client's socket, given one from http_relay_start; or -1 if the client has left. */
int http_relay_client(const http_Server *server, int plain);
void http_relays_stop(http_Server *server);

/* ---- other ---- */

int http_socket_of(struct MHD_Connection *mhd);
/* Listens where the options say. Returns false and sets errno on failure. */
bool http_listen_first(http_Server *server);
void http_set_accepting(http_Server *server, bool is_on);
void http_run(http_Server *server); /* lets libmicrohttpd do its pending work */
/* Removes the file enr.sock from `directory`. */
void http_unlink_socket(const char *directory);
/* Checks the token as soon as the headers have arrived. Sets lacks_token. */
void http_authenticate(http_Request *request);
/* Sets how much of a resource the request holds. Returns false if its client may not have that. */
bool http_hold(http_Request *request, http_Resource resource, size_t amount);
/* Calls the handler of a request that has been read completely, or responds with an error. */
void http_dispatch(http_Request *request);
/* Passes the response to libmicrohttpd. */
enum MHD_Result http_queue_response(http_Request *request);
/* Makes libmicrohttpd ignore the request's connection until http_resume. */
void http_suspend(http_Request *request);
void http_resume(http_Request *request);

#endif
