/* A driver's routes of the node's API. The host checks the rights, parses the body, and runs the
   handler inside a call. */
#ifndef ENR_HOST_ROUTES_H
#define ENR_HOST_ROUTES_H

#include "enr/host/host.h"

typedef struct host_Request {
    dol_Context *ctx;
    http_Request *http;
    void *body;        /* a valid value of the route's `body_type`, until the handler returns */
    bool is_from_page; /* it has come over TCP, not from the node's user on the socket */
} host_Request;

typedef struct host_Route {
    const char *method, *path;
    /* Responds, at once or later; see http/server.h. */
    void (*handle)(void *state, const host_Request *request);
    const dol_Type *body_type;
    const char *body_advice; /* for a body that is invalid, or NULL */
    size_t max_body_bytes;   /* or 0 for the server's limit */
    /* Whether the node must be an admin. A success is then sent only once the node's entries are
       durable, even if the handler appends none, because an earlier attempt may have. */
    bool needs_admin;
    /* Whether the status page may also use the route: a GET route with the page's token, and any
       other with a session. The latter must have `needs_admin`. */
    bool is_on_page;
} host_Route;

/* Returns the value of a query parameter, or an empty string if it is absent or not UTF-8. A NUL
   follows the string. */
dol_String host_parameter(const host_Request *request, const char *name);

/* Adds the routes up to one without a method. Free the result after the servers have stopped. */
typedef struct host_Binding host_Binding;
host_Binding *host_bind_routes(Host *host, const host_Route *routes, void *state);

#endif
