/* What the gateway offers to other subsystems: subrequests, routes and request filters. */
#ifndef ENR_GATEWAY_EXTENSION_H
#define ENR_GATEWAY_EXTENSION_H

#include "enr/node/node.h"

typedef struct Gateway Gateway;
typedef struct Request Request;

/* Returns the server for clients, or NULL if the gateway does not listen. */
http_Server *gateway_server(const Gateway *gateway);

/* Returns the name of the client whose key a request to that server carries, or "". */
const char *gateway_client_name(const http_Request *http);

/* ---- subrequests: requests that the node itself makes ---- */

typedef struct gateway_Subrequest {
    void (*wake)(void *user); /* is called once `is_done` is set; must only schedule the work */
    void *user;
    bool is_done;
    unsigned status; /* 0 if there is no response; `body` then says why */
    node_Bytes body;
    struct SubrequestState *state;
} gateway_Subrequest;

typedef struct gateway_Caller {
    const char *name; /* as a client */
    uint64_t budget;  /* the most credits that other nodes are paid */
    bool is_foreign;  /* it acts for another member, so it gets only what this node shares */
    bool is_filter;   /* its requests bypass the filters, and go to no member and no cloud */
    bool is_private;  /* its requests stay within the network */
} gateway_Caller;

typedef struct gateway_Activity {
    uint64_t received, open; /* requests since the start, and in progress; with subrequests */
    uint64_t foreign; /* other nodes' requests at the least busy provider of the model, or 0 */
} gateway_Activity;

gateway_Activity gateway_activity(const Gateway *gateway, const char *public_model);

/* Returns the public name of the nth model that is available, loaded models first; or NULL. */
const char *gateway_nth_model(const Gateway *gateway, size_t n);
/* Returns the most that another node may be paid for a request. `max_tokens` may be 0. */
uint64_t gateway_highest_cost(Gateway *gateway, const char *model, size_t body_bytes,
                              uint64_t max_tokens);
/* Sends a request without a stream to a path of endpoints.def. Takes over `body`. */
void gateway_ask_model(Gateway *gateway, gateway_Subrequest *subrequest,
                       const gateway_Caller *caller, const char *path, node_Bytes *body);

typedef struct gateway_Fetch {
    const char *method, *url;
    const char *const *headers; /* NULL-terminated */
    dol_String body;
    bool may_be_local; /* the host may have an address that is not public */
} gateway_Fetch;

/* Sends an HTTP request. Uses no proxy, and follows no redirect. */
void gateway_fetch(Gateway *gateway, gateway_Subrequest *subrequest, const gateway_Fetch *fetch);
/* Aborts the subrequest if necessary, and makes it ready for reuse. Returns the credits spent. */
uint64_t gateway_end_subrequest(gateway_Subrequest *subrequest);

/* ---- filters ---- */

typedef struct gateway_Filters {
    /* Whether there are filters for all requests, or for those that go to the cloud. `required` is
       the setting gateway.filters. */
    bool (*exist)(void *user, dol_List_String required, bool for_cloud);
    /* Returns a job that later ends with gateway_on_filtered, unless it is cancelled. */
    void *(*start)(void *user, dol_List_String required, bool for_cloud, Request *request,
                   dol_String body);
    void (*cancel)(void *job);
    void *user;
} gateway_Filters;

void gateway_set_filters(Gateway *gateway, gateway_Filters filters);
/* Ends all requests, so that none is routed after its filters have gone. */
void gateway_fail_requests(Gateway *gateway);
/* With status 200, `text` replaces the body. Otherwise, it is the message of an error. */
void gateway_on_filtered(Request *request, unsigned status, dol_String text);

#endif
