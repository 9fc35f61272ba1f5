/* Resolves the endpoints of partners without blocking the event loop. */
#include "enr/gateway/federation/inner.h"

typedef struct Lookup {
    uv_getaddrinfo_t request;
    struct Lookup *next;
    Federation *federation; /* NULL once the handler has been called */
    ResolveHandler *handler;
    void *user;
    uint16_t port;
} Lookup;

static void finish(Lookup *lookup, const node_Addresses *found)
{
    Lookup **at = &lookup->federation->lookups;
    while (*at != lookup)
        at = &(*at)->next;
    *at = lookup->next;
    lookup->federation = NULL;
    lookup->handler(lookup->user, found);
}

static void on_resolved(uv_getaddrinfo_t *request, int status, struct addrinfo *results)
{
    Lookup *lookup = request->data;
    node_Addresses found = {0};
    if (status == 0)
        node_addresses_add_results(&found, results, lookup->port);
    uv_freeaddrinfo(results);
    if (lookup->federation)
        finish(lookup, &found);
    free(lookup);
}

void resolve_endpoint(Federation *federation, dol_String endpoint, ResolveHandler *handler,
                      void *user)
{
    static const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    char text[NODE_ENDPOINT_BYTES], host[NODE_ENDPOINT_BYTES];
    node_Addresses found = {0};
    Lookup *lookup = node_alloc(1, sizeof *lookup);
    *lookup = (Lookup){.request.data = lookup,
                       .next = federation->lookups,
                       .federation = federation,
                       .handler = handler,
                       .user = user};
    COPY_STRING(text, endpoint);
    found.count = node_read_numeric_endpoint(text, &found.list[0]);
    if (!found.count && node_split_endpoint(text, host, &lookup->port) &&
        !uv_getaddrinfo(federation->host->loop, &lookup->request, on_resolved, host, NULL,
                        &hints)) {
        federation->lookups = lookup;
        return;
    }
    free(lookup);
    handler(user, &found);
}

void resolve_stop(Federation *federation)
{
    while (federation->lookups) {
        uv_cancel((uv_req_t *)&federation->lookups->request);
        finish(federation->lookups, &(node_Addresses){0});
    }
}
