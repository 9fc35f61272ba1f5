/* Declarations shared by the files of the node's HTTP API: docs/enr/reference/http-api.md. */
#ifndef ENR_API_API_INTERNAL_H
#define ENR_API_API_INTERNAL_H

#include "enr/platform/http/server.h"
#include "enr/node/node.h"

#include <node/api.h>

typedef struct api_Read api_Read;

enum { API_MAX_LOGINS = 8 };

/* A ticket or a session of the status page. */
typedef struct api_Secret {
    uint8_t hash[crypto_generichash_BYTES];
    uint64_t expires_at; /* on the clock of node_now */
} api_Secret;

struct node_Api {
    node_Node *node;
    http_Server *server; /* on the Unix socket */
    http_Server *web;    /* on TCP */
    dol_Context *ctx;    /* scratch memory for building a response; reset after each use */
    api_Read *reads;     /* the requests that wait for a linearizable read */
    char host[80];       /* the TCP address as it appears in a Host header */
    uint8_t token_hash[crypto_generichash_BYTES]; /* of the status page's token */
    api_Secret tickets[API_MAX_LOGINS], sessions[API_MAX_LOGINS];
};

/* Returns whether the request's bearer token is a current session of the status page. */
bool api_has_session(node_Api *api, const http_Request *request);

/* ---- routes: each handler receives the node_Api ---- */

void api_add_admin_routes(node_Api *api);
void api_add_identity_routes(node_Api *api);
void api_add_login_routes(node_Api *api); /* to both servers */
void api_add_message_routes(node_Api *api);
void api_add_path_routes(node_Api *api);
void api_add_payment_routes(node_Api *api);
void api_add_read_routes(node_Api *api);
void api_get_status(http_Request *request, void *user);
void api_get_metrics(http_Request *request, void *user);
void api_get_health(http_Request *request, void *user);
void api_post_pairing(http_Request *request, void *user);
void api_post_throughput(http_Request *request, void *user);

/* Asks the peers for their rows of the reachability matrix. The core limits the rate. */
void api_request_matrix(node_Node *node);
/* Returns the matrix as it is known now. It must run inside a DOL call on `ctx`. */
dol_List_paths_matrix_ReachabilityRow api_matrix(dol_Context *ctx, const node_Node *node);
/* These return the problems of membership and clocks, and all problems. Call them inside dol_call.
 */
dol_List_paths_doctor_Finding api_membership_findings(dol_Context *ctx, const node_Node *node);
dol_List_paths_doctor_Finding api_findings(dol_Context *ctx, const node_Node *node);
/* Makes a stale read of all balances in the node's region. Call it inside dol_call. */
dol_Option_node_api_BalancesResponse api_local_balances(dol_Context *ctx, const node_Node *node);
/* `ledger` is the result of api_local_balances. */
enr_core_EntropyAccount api_entropy(dol_Context *ctx, const node_Node *node,
                                    const dol_Option_node_api_BalancesResponse *ledger);

/* ---- responses ---- */

void api_respond_ok(http_Request *request);
/* Defers the response to `request`. Pass the returned pointer as the `user` argument of a function
   in payments.c; the response is sent when that function reports its result. The pointer is freed
   with the request. */
void *api_defer(node_Api *api, http_Request *request);
/* Responds with status "unknown" to all deferred requests. */
void api_abandon_deferred(node_Api *api);

/* ---- linearizable reads ---- */

/* Sends the response to a read. It runs inside an effect, so it must not call the core. The reading
   comes from another node, so its answer may not be of the kind that the query asks for. */
typedef void api_ReadResponder(node_Api *api, http_Request *request,
                               const ledger_queries_Reading *reading);
/* Reads a ledger, and passes the result to `respond` unless the client has disconnected. Responds
   with status 503 if the read times out. For `region`, see LedgerCall in
   specs/ledger/queries.dol. */
void api_read(node_Api *api, http_Request *request, dol_Option_enr_types_RegionId region,
              const ledger_queries_Query *query, api_ReadResponder *respond);
/* GET /v1/services/check. It is also on the TCP port, because an isolated service cannot open the
   socket. */
void api_check_token(http_Request *request, void *api);
/* Responds with status 503 to all reads in progress. */
void api_abandon_reads(node_Api *api);

/* ---- parameters: on invalid input, these respond with an error and return false or NULL ---- */

const char *api_required(http_Request *request, const char *name);
/* Reads a required query parameter as a decimal integer in [min, max]. */
bool api_integer(http_Request *request, const char *name, uint64_t min, uint64_t max,
                 uint64_t *value);
/* Reads an optional query parameter that is "true" or "false". */
bool api_flag(http_Request *request, const char *name, bool fallback, bool *value);
/* Reads a required query parameter as a member's name, id or id prefix. */
node_Peer *api_node(const node_Api *api, http_Request *request, const char *name);
/* Like api_integer and api_node, but parse text from another part of the request, such as its body.
 * Error messages begin with `place`. */
bool api_parse_integer(http_Request *request, const char *place, const char *text, uint64_t min,
                       uint64_t max, uint64_t *value);
node_Peer *api_parse_node(const node_Api *api, http_Request *request, const char *place,
                          const char *text);
/* Like api_parse_node, but also accepts a former member. */
node_Peer *api_parse_known_node(const node_Api *api, http_Request *request, const char *place,
                                const char *text);

#endif
