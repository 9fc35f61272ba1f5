/* State shared by the files of the HTTP server. */
#ifndef ENR_HTTP_SERVER_INTERNAL_H
#define ENR_HTTP_SERVER_INTERNAL_H

#include "enr/platform/http/server.h"

#include <microhttpd.h>

typedef struct http_RouteTable {
    const http_Route *routes;
    size_t count;
    void *user;
    struct http_RouteTable *next;
    size_t max_body_bytes; /* or 0 for the server's limit */
} http_RouteTable;

typedef struct http_Connection {
    struct http_Connection *previous, *next;
    struct MHD_Connection *mhd;
    struct http_ConnectionList *list; /* NULL after eviction */
    http_Request *request;            /* NULL while the connection is idle */
} http_Connection;

typedef struct http_ConnectionList {
    http_Connection *first, *last;
} http_ConnectionList;

struct http_Server {
    http_Options options;
    struct MHD_Daemon *daemon;
    uv_poll_t poll;
    /* Schedules another run of libmicrohttpd when it has pending work that no socket event would
       trigger. */
    uv_idle_t run_soon;
    uv_timer_t tick;
    unsigned open_handles;
    dol_Context *json; /* scratch memory of http_respond_json */
    http_RouteTable *tables;
    http_ConnectionList idle, active; /* oldest first */
    unsigned connection_count;
    size_t total_body_bytes;
    MHD_socket quiesced_socket; /* the listening socket after http_stop_accepting */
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
    size_t counted_bytes; /* its part of total_body_bytes */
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

/* Returns a non-blocking socket that listens where `options` specify, or -1 with errno set. */
int http_listen(const http_Options *options);
/* Removes the file enr.sock from `directory`. */
void http_unlink_socket(const char *directory);
/* Checks the token as soon as the headers have arrived. Sets lacks_token. */
void http_authenticate(http_Request *request);
/* Calls the handler of a request that has been read completely, or responds with an error. */
void http_dispatch(http_Request *request);
/* Passes the response to libmicrohttpd. */
enum MHD_Result http_queue_response(http_Request *request);
/* Makes libmicrohttpd ignore the request's connection until http_resume. */
void http_suspend(http_Request *request);
void http_resume(http_Request *request);

#endif
