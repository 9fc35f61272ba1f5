/* An HTTP/1.1 server built on libmicrohttpd and a libuv event loop. Call every function on the
   loop's thread.

   The server checks the bearer token, reads the whole request and calls the handler of the matching
   route. The handler may respond at once, or return and respond later. A handler that responds
   later must call http_on_close, to be notified when the request is freed. */
#ifndef ENR_HTTP_SERVER_H
#define ENR_HTTP_SERVER_H

#include "enr/base/common/bytes.h"

#include <dol/dol.h>
#include <uv.h>

typedef struct http_Server http_Server;
typedef struct http_Request http_Request;

typedef struct http_Route {
    const char *method, *path; /* a final "*" in the path matches any suffix */
    bool needs_token;
    void (*handle)(http_Request *request, void *user);
} http_Route;

/* The error response for a request that may not use the routes with needs_token. */
typedef struct http_Refusal {
    unsigned status; /* initially 401 */
    char message[400];
} http_Refusal;

/* What a request occupies. */
typedef enum http_Resource {
    HTTP_REQUESTS,
    HTTP_BODY_BYTES,
    HTTP_RESPONSE_BYTES, /* that are not sent yet, beyond the first 64 KiB */
    HTTP_RESOURCES
} http_Resource;

typedef struct http_Options {
    struct sockaddr_in6
        address; /* an IPv4 address is given in IPv4-mapped form; all zeros for none */
    /* If set, the server listens on the Unix socket enr.sock in this directory, with mode 0600,
       instead of on `address`. The string must outlive the server. */
    const char *socket_directory;
    size_t max_body_bytes; /* a longer body gets status 413 */
    /* Changes what a client holds, or is NULL. If it refuses an increase, the request gets status
       503, or its stream is aborted. See http_set_client. */
    bool (*charge)(void *user, http_Resource resource, const char *client, int64_t amount);
    /* For HTTPS, the certificate chain and its key in PEM format; otherwise NULL. */
    const char *tls_certificate, *tls_key;
    /* The timeout in seconds. It closes idle connections, and a request whose body does not arrive
       in time gets status 408. The timeout does not apply while the server waits for a handler. */
    unsigned timeout_s;
    /* The connection limit. Once 90% of it is in use, each new connection evicts the oldest
       connection that has no authenticated request. */
    unsigned max_connections;
    /* How often to check whether the clients of deferred or stalled responses have disconnected.
       With 0, a disconnect is noticed only when the response is sent. */
    unsigned disconnect_check_ms;
    /* A prefix such as "/v1" that is removed from the path, if present, before routing; or NULL. */
    const char *optional_prefix;
    /* Decides whether a request may use a route with needs_token; if NULL, every request may. It is
       called after the headers, so that the body of a stranger is never buffered, and again after
       the body. If it leaves the message empty, the server supplies a message. */
    bool (*authenticate)(http_Request *request, http_Refusal *refusal, void *user);
    /* A header that may carry the token if Authorization is absent, or NULL. */
    const char *token_header;
    /* An optional hook that runs before routing. To reject a request, it sends a response and
       returns false. */
    bool (*admit)(http_Request *request, void *user);
    /* Sends an error response in the API's own format. http_fail calls it for errors from handlers
       and for the server's own errors: not_found, method_not_allowed, unauthorized, body_too_large,
       overloaded and internal_error. */
    void (*send_error)(http_Request *request, unsigned status, const char *code,
                       const char *message, void *user);
    void *user; /* for the hooks */
} http_Options;

/* ---- server ---- */

/* Starts listening. Returns NULL and sets errno on failure; EADDRINUSE means that another
   server is listening there, and EPROTO that the certificate or its key is invalid. */
http_Server *http_start(uv_loop_t *loop, const http_Options *options);
/* Returns the limit below which the descriptors of connections must stay. */
unsigned http_max_descriptors(void);
enum { HTTP_TLS_DESCRIPTORS = 3 }; /* that one connection with TLS needs */
enum { HTTP_MAX_LISTENERS = 3 };
/* Replaces one of the server's addresses. That of the options is in slot 0. An address of all zeros
   only closes the slot. On failure, returns false and sets errno, and the slot is closed. */
bool http_listen(http_Server *server, unsigned slot, const struct sockaddr_in6 *address);
uint16_t http_port(const http_Server *server); /* useful if the address has port 0 */
/* Adds a route table, which must outlive the server. Its handlers receive `user`. */
void http_add_routes(http_Server *server, const http_Route *routes, size_t count, void *user);
/* Replaces max_body_bytes for the routes of a table that has been added. */
void http_limit_bodies(http_Server *server, const http_Route *routes, size_t max_bytes);
/* Stops accepting connections. Open connections are still served. */
void http_stop_accepting(http_Server *server);
/* Sends the responses that are ready, aborts all other requests and closes the server, which may be
   NULL. The memory is freed in the next iteration of the loop. Must not be called from a handler.
 */
void http_stop(http_Server *server);

/* ---- requests: the returned pointers are valid until the request is freed ---- */

const char *http_method(const http_Request *request);
const char *http_path(const http_Request *request); /* without optional_prefix */
/* Return the value of a header or of a URL-decoded query parameter, or NULL if it is absent. */
const char *http_header(const http_Request *request, const char *name);
const char *http_query(const http_Request *request, const char *name);
/* Returns the body. `data` is never NULL, and a NUL byte follows the `len` bytes. The caller may
   modify the buffer or take it over. */
node_Bytes *http_body(http_Request *request);
const char *http_token(const http_Request *request); /* the bearer token, or NULL */
/* Returns the client's address, which is all zeros on a Unix socket. */
struct sockaddr_in6 http_client_address(const http_Request *request);
/* Returns whether the client is a process on this machine, and stores its user. Requires TCP. */
bool http_client_user(const http_Request *request, uid_t *user);
/* Names the account for http_Options.charge, which by default is the client's address. It has an
   effect only in the first call of http_Options.authenticate. */
void http_set_client(http_Request *request, const char *name);
/* Registers a function that is called once, just before the request is freed. `completed` is false
 * if the client disconnected or the response was aborted. The callback runs from the event loop or
 * from http_stop, never from within another http_ function. */
void http_on_close(http_Request *request, void (*on_close)(void *data, bool completed), void *data);
void http_cancel_on_close(http_Request *request); /* unregisters that function */

/* ---- responses: each request gets one ---- */

bool http_has_response(const http_Request *request);
/* Adds a header to the response. Call it before responding. Both strings are copied. */
void http_set_header(http_Request *request, const char *name, const char *value);
/* Responds with a copy of `data`. */
void http_respond(http_Request *request, unsigned status, const char *content_type,
                  const void *data, size_t len);
/* Responds with JSON and a line feed. Escapes control characters, because curl and --json print
   responses unchanged. */
void http_respond_json_text(http_Request *request, unsigned status, dol_String json);
/* Responds with a DOL value as JSON, or with status 500 if the value cannot be serialised. */
void http_respond_json(http_Request *request, unsigned status, const dol_Type *type,
                       const void *value);
/* Responds with an error. `code` is a stable snake_case identifier for programs; the formatted
   message is for people and may quote the request. */
__attribute__((format(printf, 4, 5))) void http_fail(http_Request *request, unsigned status,
                                                     const char *code, const char *format, ...);

/* Keeps the response to `*request` from being sent until http_release_response. If the request is
   freed first, `*request` becomes NULL. */
void http_hold_response(http_Request **request);
void http_release_response(http_Request *request);
/* If the held response is complete and reports a success, drops it and returns true. The caller
   must then respond again. */
bool http_retract_success(http_Request *request);

/* Starts a chunked response. `on_sent` may be NULL. It is called after each write to the socket,
   and receives the number of bytes that are still buffered. To apply backpressure, pause the
   producer when http_stream_write reports too many buffered bytes, and resume it in `on_sent`. */
void http_stream_begin(http_Request *request, unsigned status, const char *content_type,
                       void (*on_sent)(void *data, size_t buffered_bytes), void *data);
/* Appends a copy of `data` to the response. Returns the number of bytes now buffered. */
size_t http_stream_write(http_Request *request, const void *data, size_t len);
void http_stream_end(http_Request *request);
/* Closes the connection without completing the response, so that the client sees an error. A stream
   that has started sends its buffered bytes first. */
void http_abort(http_Request *request);

#endif
