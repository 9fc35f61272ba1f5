/* Internal declarations of the driver of federation; see docs/enr/design/gateway.md#federation.

   Partners have their own node_Links and node_ByteStreams. No handler of the mesh is registered
   there, so nothing that a partner sends can reach the core, Raft or the logs. */
#ifndef ENR_FEDERATION_INNER_H
#define ENR_FEDERATION_INNER_H

#include "enr/core/json.h"
#include "enr/gateway/federation/federation.h"
#include "enr/gateway/extension.h"
#include "enr/base/common/text.h"
#include "enr/host/registry.h"

#include <federation/directory.h>
#include <federation/status.h>

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef federation_registry_Partnership Partnership;

/* Copies a DOL string to an array. */
#define COPY_STRING(to, from) node_format(to, sizeof(to), "%.*s", (int)(from).len, (from).data)

/* ---- remotes.c: the links to the nodes of partners ---- */

/* A node of a partner. It lives until the driver stops, because its link points to it. */
typedef struct Remote {
    node_Peer peer; /* first, so that the two convert; `id` is the fingerprint of its key */
    struct Remote *next;
    Federation *federation;
    unsigned lookups;
    char problem[KEYS_ERROR_BYTES]; /* why the latest dial has failed */
    char refusal[KEYS_ERROR_BYTES]; /* why its latest poll was refused, at `refused_ms` */
    uint64_t refused_ms;
} Remote;

/* Each partnership has its own, because a lender can list the key of another lender's node. */
typedef struct Backoff {
    uint64_t next_ms, interval_ms;
} Backoff;

void remotes_begin(Federation *federation);
void remotes_end(Federation *federation);
Remote *remote_for(Federation *federation, dol_String key); /* creates it if necessary */
/* Dials unless the node is connected, with exponential backoff. */
void remote_connect(Remote *remote, Backoff *backoff, dol_List_String endpoints);
void remotes_recheck(Federation *federation); /* disconnects those that are no longer admitted */

/* ---- resolve.c ---- */

/* Called once for each endpoint, possibly at once. `addresses` is empty on failure. */
typedef void ResolveHandler(void *user, const node_Addresses *addresses);
void resolve_endpoint(Federation *federation, dol_String endpoint, ResolveHandler *handler,
                      void *user);
void resolve_stop(Federation *federation); /* fails the lookups in progress */

/* ---- lender.c: this network's shares ---- */

void lender_begin(Federation *federation); /* also creates `calls` */
/* Appends the ids of the shares whose borrower has recently called, as dol_String. */
void lender_list_reached(const Federation *federation, node_Bytes *ids);

/* ---- borrower.c: what partners share with this network ---- */

/* A node of a lender, in one partnership. */
typedef struct Lender {
    struct Lender *next;
    Remote *remote;
    char id[NODE_ID + 1], share[NODE_ID + 1]; /* of the partnership, here and at the lender */
    char name[KEYS_NAME_BYTES], foreign_tier[KEYS_NAME_BYTES];
    unsigned number;
    bool accepts_blocks, is_listed, is_refused;
    Backoff backoff;
    host_Rpc *poll;
    dol_Context *memory;             /* owns `offer`; NULL without one */
    federation_protocol_Offer offer; /* the latest */
    char problem[KEYS_ERROR_BYTES];  /* empty if the latest poll has succeeded */
} Lender;

void borrower_update(Federation *federation); /* follows the registry, dials and polls */
void borrower_end(Federation *federation);
/* Tells the lender's nodes that this network has ended the partnership with this id. */
void borrower_announce_end(Federation *federation, dol_String id);
/* Returns the node of a lender that is in the best state, or NULL if there is no such lender. */
Lender *borrower_find(const Federation *federation, dol_String name);
keys_Advisor borrower_advise;

/* ---- invitations.c: the exchange that begins a partnership ---- */

/* Returns the text of an invitation that this node accepts. Must be called inside dol_call. */
dol_String invitation_write(dol_Context *ctx, const Federation *federation, const char *secret);
/* Redeems an invitation at its lender, and responds to the request. */
void invitation_accept(void *federation, const host_Request *request);
bool invitation_on_ready(void *federation, node_Stream *stream);
void invitation_on_message(void *federation, node_Stream *stream, const uint8_t *data, size_t len);
void invitation_on_closed(void *federation, node_Stream *stream);

/* ---- spaces.c: shared memory spaces ---- */

/* Starts a borrower's operation on a space, which leads to a response, or returns false. */
bool spaces_serve(Federation *federation, host_Rpc *call, const keys_Credential *credential,
                  const federation_protocol_MemoryRequest *request, char why[KEYS_ERROR_BYTES]);

/* ---- routes.c ---- */

extern const host_Route federation_routes[];
/* The following functions must be called inside dol_call. */
federation_status_PartnerList federation_list(dol_Context *ctx, Federation *federation);
/* Records a new partnership and its tier. On failure, responds to the request unless it is NULL. */
bool federation_begin_partnership(dol_Context *ctx, Federation *federation,
                                  const federation_registry_Agreement *agreement, dol_String tier,
                                  http_Request *http);

/* ---- driver.c ---- */

typedef struct LastCall {
    char share[NODE_ID + 1];
    uint64_t at_ms;
} LastCall;

struct Federation {
    Host *host;
    keys_Keys *keys;
    Gateway *gateway;
    host_Registry entries;
    federation_registry_Registry registry; /* read it through federation_registry */
    dol_Context *scratch;                  /* for F_try; reset after each use */
    node_Links *links;
    node_ByteStreams *streams;
    Remote *remotes;
    Lender *lenders;
    host_Endpoint *calls; /* of specs/federation/protocol.dol */
    federation_Spaces spaces;
    struct Lookup *lookups;
    node_Bytes last_calls; /* an array of LastCall: when each borrower last called */
    bool has_reported;     /* the core may believe that this node reaches a partner */
};

/* Returns the current registry, which is valid until this function is called after an append or
   after a return to the event loop. */
const federation_registry_Registry *federation_registry(Federation *federation);

/* The following functions must be called inside dol_call. */
dol_String federation_network_id(dol_Context *ctx, const Federation *federation);
dol_List_federation_directory_Member federation_members(dol_Context *ctx,
                                                        const Federation *federation);
/* Records the directory that a partner's node has sent, if this node is an admin and the policy
   accepts it. */
void federation_update_directory(dol_Context *ctx, Federation *federation, dol_String id,
                                 const Remote *from,
                                 const federation_protocol_Directory *directory);

#endif
