/* Internal declarations of the gateway, which runs on the event loop of its node.

   server.c receives a request from a client, and inbound.c a request from another member. route.c
   asks the routing rule (specs/gateway/balancer.dol) for a provider. attempt.c sends the request to
   that provider and forwards the response. body.h and events.h parse requests and streams.

   DOL functions that neither allocate nor trap are called directly, and all others in dol_call. */
#ifndef ENR_GATEWAY_INNER_H
#define ENR_GATEWAY_INNER_H

#include "enr/base/common/rate_limit.h"
#include "enr/core/json.h"
#include "enr/gateway/extension.h"
#include "enr/base/os/files.h"
#include "enr/base/os/hardware.h"
#include "enr/gateway/seal.h"
#include "enr/gateway/translator.h"
#include "enr/base/common/text.h"
#include "enr/host/access.h"
#include "enr/host/budget.h"
#include "enr/host/driver.h"
#include "enr/host/holds.h"
#include "enr/host/process.h"
#include "enr/platform/sandbox/pool.h"
#include "util/json.h"

#include <gateway/billing.h>
#include <gateway/context.h>
#include <gateway/health.h>
#include <gateway/history.h>
#include <gateway/retry.h>
#include <gateway/status.h>

#include <assert.h>
#include <curl/curl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    MAX_BODY_BYTES = 32 << 20,             /* of a request body */
    MAX_BUFFERED_RESPONSE_BYTES = 8 << 20, /* a longer response is streamed to the client */
    MAX_STREAM_BUFFER_BYTES = 1 << 20,     /* backpressure limit for a slow client */
    MAX_JSON_DEPTH = 200,
    MAX_WORKERS = 16, /* as in gateway.catalog */
    /* Buffer sizes, with the NUL: */
    LABEL_BYTES = 65,
    PROVIDER_NAME_BYTES = NODE_NAME_MAX + 1 + LABEL_BYTES,
    MESSAGE_BYTES = 400
};

/* The byte stream service for requests between members; see docs/enr/design/gateway.md. */
#define GATEWAY_SERVICE "gateway"
#define PULL_SERVICE "gateway.pull"
/* Counts the gateways that a request has passed, so that a loop ends. */
#define HOPS_HEADER "X-Enr-Gateway"
/* Names the machines that have seen a prompt. */
#define MACHINES_HEADER "X-Enr-Machines"
#define SERVING_HEADER "X-Enr-Serving-Machine"

#define NEEDS_KEY_ADVICE "list it in gateway.providers with a valid key_file"

typedef struct Attempt Attempt;
typedef struct Settings Settings;

/* ---- transfer.c and tunnel.c: outgoing requests, over HTTP or to a member ---- */

/* The status of a provider's response, and the headers that reach the client. */
typedef struct Head {
    unsigned status; /* 0 until it is known */
    char type[100];
    uint64_t retry_after_s; /* or 0 */
    node_Bytes fields;      /* alternating names and values, each NUL-terminated */
} Head;

/* Both functions take untrusted values, and replace or drop those that cannot be forwarded. */
void head_set(Head *head, uint64_t status, const char *type, uint64_t retry_after_s);
void head_add_field(Head *head, const char *name, const char *value);

typedef struct Transfer {
    CURL *easy; /* at most one of `easy` and `tunnel` is set, while the transfer is running */
    struct Tunnel *tunnel;
    struct curl_slist *headers;
    bool must_be_public, has_refused_address; /* see node_is_public */
    /* If set, the server's local user must be one that gateway.sharing.is_trusted_user accepts. */
    const uid_t *user_of_server;
    bool is_discovered, has_refused_user;
    Gateway *gateway;
    unsigned sends;   /* how often the request has been sent */
    bool is_repeated; /* on a new connection, after a reused one was closed */
    Head head;        /* set before the first callback, unless the transfer fails */
    void *user;
    /* Receives part of the response body, and must not stop the transfer. Returning false pauses
       the transfer; the same data is delivered again after transfer_resume. */
    bool (*on_data)(void *user, const char *data, size_t len);
    /* Called when the transfer completes or fails, and must stop or restart the transfer. `error`
       is a static string or NULL. */
    void (*on_end)(void *user, const char *error);
} Transfer;

typedef struct TransferOptions {
    const char *url;
    const node_Bytes *body;     /* borrowed until the transfer ends; NULL for a GET request */
    const char *const *headers; /* NULL-terminated */
    uint64_t timeout_ms;        /* for the whole transfer, or 0 */
    bool is_direct;             /* no proxy is used */
    /* The method of a request that a Spirit has composed, or NULL. It shares no connection. */
    const char *untrusted_method;
    bool closes_connection; /* no later request may use it */
} TransferOptions;

bool transfer_start(Gateway *gateway, Transfer *transfer, const TransferOptions *options);
void transfer_resume(Transfer *transfer); /* after on_data has returned false */
/* Aborts a transfer, if it is running, without calling on_end. Frees head.fields. */
void transfer_stop(Gateway *gateway, Transfer *transfer);
/* Returns the port of a URL if its host is on the loopback interface, and otherwise 0. */
uint16_t transfer_loopback_port(const char *url);
bool transfers_begin(Gateway *gateway);
void transfers_end(Gateway *gateway);

/* Starts the attempt's transfer to a member's server. `body` is borrowed until it ends. */
void tunnel_start(Attempt *attempt, const node_Bytes *body);
void tunnel_resume(Transfer *transfer);
void tunnel_stop(Transfer *transfer);

enum { MAX_LINE_BYTES = 16 << 10 };
/* Returns the JSON value in the first line, or an absent value. Stores the size of the line with
   its line feed, or 0 if the line is incomplete or too long. */
Span tunnel_first_line(const node_Bytes *input, size_t *size);

/* ---- provider.c: the table of providers and their models ---- */

typedef struct Model {
    char name[MODEL_NAME_BYTES];          /* as the provider knows it */
    char public_name[MODEL_NAME_BYTES];   /* see gateway.sharing.public_name */
    char original_name[MODEL_NAME_BYTES]; /* the public name without any alias */
    bool loaded, is_shared, is_calibrated;
    gateway_capabilities_Capabilities capabilities;
    /* See gateway.catalog.Weights, and SharedModel.identity. */
    char hash[LABEL_BYTES], identity[LABEL_BYTES];
    uint64_t parameters;
    bool is_hash_pending, is_customized;
    /* Only for an Ollama that this node talks to; see gateway.context. */
    bool is_inspected;
    uint64_t trained_context, bytes_per_token, loaded_context, raised_context, largest_context;
    uint64_t size_bytes, vram_bytes, context_length; /* or 0 if unknown */
    char digest[LABEL_BYTES], family[LABEL_BYTES], parameter_size[LABEL_BYTES],
        quantization_level[LABEL_BYTES];
    gateway_rates_Rates rates;
    bool has_own_rates;    /* this node has measured `rates`, so it ignores the announced rates */
    uint64_t wanted_until; /* in ms; only for a placeholder of demand.c */
    uint64_t bypassed_us;  /* see gateway.balancer.Outlook */
} Model;

typedef enum Origin {
    CONFIGURED,
    DISCOVERED,
    MANAGED,   /* the fleet has started it on this node */
    ANNOUNCED, /* by another member */
    PARTNER    /* a node of a partner network */
} Origin;

typedef enum ProbePage {
    PROBE_MODELS,
    PROBE_LOADED, /* Ollama */
    PROBE_TAGS,
    PROBE_VERSION,
    PROBE_SHOW,       /* of one model */
    PROBE_STATE,      /* exo */
    PROBE_PROPERTIES, /* llama.cpp */
    PROBE_STUDIO,     /* LM Studio */
    PROBE_RUNNING,    /* llama-swap */
    PROBE_PAGES
} ProbePage;

typedef struct Probe {
    Transfer transfer;
    Arena *arena;   /* owns `pages`; set while a check is running */
    ProbePage page; /* that is being fetched */
    node_Bytes responses[PROBE_PAGES];
    const JsonValue *pages[PROBE_PAGES];
    bool is_in_doubt; /* a request has failed or is stalled, so the next check is due sooner */
    char owner[LABEL_BYTES];      /* see gateway.sharing.discovered */
    uint32_t slots;               /* as a discovered server reports them, or 0 */
    bool is_other_software;       /* something other than a model server has responded */
    bool needs_key;               /* the latest page had status 401 */
    bool has_foreign_user;        /* see Transfer.user_of_server */
    bool was_late;                /* the latest check has timed out */
    char shown[MODEL_NAME_BYTES]; /* the model of PROBE_SHOW */
    node_Bytes body;              /* of its request */
    unsigned shown_count;         /* in this check */
    uint64_t started_ms;
} Probe;

/* The GGUF file of a llama-server on this machine. */
typedef struct WeightsFile {
    char path[NODE_PATH]; /* empty until the server has named it */
    os_FileStamp stamp;
    bool is_usable; /* it is the file that the server has loaded, as far as one can tell */
} WeightsFile;

typedef struct Provider {
    Gateway *gateway;
    uint64_t serial; /* nonzero and never reused */
    Origin origin;
    char name[PROVIDER_NAME_BYTES];
    char server[LABEL_BYTES]; /* its name in the catalog of its node, or the id of a share */
    char partner[KEYS_NAME_BYTES], foreign_tier[KEYS_NAME_BYTES]; /* see gateway_Lender */
    gateway_config_ProviderKind kind;
    char version[LABEL_BYTES]; /* of Ollama, or empty */
    bool can_refuse;           /* see gateway.context.can_refuse */
    WeightsFile file;
    char url[500], root[500];              /* base URL, and the same without a trailing "/v1" */
    uint16_t loopback_port;                /* or 0 */
    char fallback_model[MODEL_NAME_BYTES]; /* may be empty */
    const char *key;        /* the Authorization header line, or NULL; it is borrowed */
    char node[LABEL_BYTES]; /* the setting `node` */
    node_Peer *peer;        /* the other node on which it runs, or NULL */
    const node_Peer *workers[MAX_WORKERS]; /* of a split model; NULL for an unknown node */
    size_t worker_count;
    char own_key[64 + GATEWAY_SERVER_KEY_BYTES]; /* for `key`, if the fleet runs the server */
    uid_t user;                                  /* that a local server is expected to run as */
    uint64_t catalog_index;
    uint64_t base_price, price, demand; /* see gateway.billing.dynamic_price */
    bool can_continue, is_shared, is_standby, allows_members;
    bool can_wake, allows_pull; /* as its node has announced */
    bool is_retired;            /* it is freed once its requests have ended */

    Model *models;
    size_t model_count;
    bool has_list, has_fixed_list; /* `models` is known; it comes from the configuration */

    Probe probe;
    bool known, is_up; /* the first health check has finished; the latest check has passed */
    gateway_health_Condition condition;
    /* Why `condition` is not Healthy, why the latest check failed, and why the latest request
       failed. Each may be empty. */
    char obstacle[MESSAGE_BYTES], check_error[MESSAGE_BYTES], request_error[MESSAGE_BYTES];
    /* What the routing rule receives. route.c fills in the fields that depend on the request. */
    gateway_balancer_Provider seen;
    uint64_t requests, failures, tokens, credits;
} Provider;

/* Whether requests reach the provider through another node's gateway, over a byte stream. */
static inline bool provider_is_tunneled(const Provider *provider)
{
    return provider->origin == ANNOUNCED || provider->origin == PARTNER;
}

/* Any local user might have the port of a server that the owner has not named. */
static inline const uid_t *provider_expected_user(const Provider *provider)
{
    return provider->origin == DISCOVERED || provider->origin == MANAGED ? &provider->user : NULL;
}

typedef struct Providers {
    Provider **list;
    size_t count;
} Providers;

Provider *provider_new(Gateway *gateway, Providers *table, Origin origin);
/* Gives a discovered provider the settings of its engine; see gateway.sharing.discovered. */
void provider_identify(Provider *provider, const char *owner);
void provider_configure(Provider *provider, const gateway_config_ProviderConfig *config);
/* Moves a provider from gateway->undiscovered to gateway->providers. Returns false if it is there.
 */
bool provider_promote(Provider *provider);
void provider_retire(Provider *provider);
/* Makes the tables agree with the settings. Running requests keep their providers. */
void providers_apply_settings(Gateway *gateway);
void providers_sweep(Providers *table); /* frees the retired providers that are idle */
void providers_free(Providers *table);
Provider *provider_by_serial(const Gateway *gateway, uint64_t serial); /* or NULL */

/* Appends a model to `list`, an array of Model, with what the provider already knows about it.
   Returns NULL if the name is invalid. */
Model *provider_list_model(const Provider *provider, node_Bytes *list, dol_String name);
void provider_set_models(Provider *provider, node_Bytes *list); /* takes over the list */
void model_public_name(Gateway *gateway, const char *name, char public_name[MODEL_NAME_BYTES]);
Model *provider_find(const Provider *provider, const char *public_name); /* or NULL */
/* Returns the provider's own model for a request, or NULL if it has at most a fallback model. */
Model *provider_match(const Provider *provider, const Request *request);
Model *provider_match_name(const Provider *provider, const Request *request); /* not by weights */
void provider_set_version(Provider *provider, dol_String version);
void providers_rename_models(Gateway *gateway); /* after a change of the aliases */
/* Returns the name under which the provider would serve a request, which may be that of its
   fallback model. Returns NULL if the provider cannot or may not serve the request. */
const char *provider_model(const Provider *provider, const Request *request);
/* Like provider_model, but the name is the same for all providers of one model. */
const char *provider_public_model(const Provider *provider, const Request *request);

/* ---- probe.c and pages.c: discovery, health checks and model lists ---- */

void probes_tick(Gateway *gateway); /* starts the checks that are due */
void probe_stop(Provider *provider);

const char *pages_path(ProbePage page);
bool pages_is_valid(ProbePage page, const JsonValue *json); /* `json` may be NULL */
/* Returns the next page that the provider's engine may have, or PROBE_PAGES. */
ProbePage pages_next(const Provider *provider);
void pages_apply(Provider *provider);                 /* updates the provider from probe.pages */
void pages_inspect(Provider *provider, Model *model); /* the same for PROBE_SHOW */

/* ---- weights.c and aliases.c: which models are the same ---- */

void weights_identify(Gateway *gateway,
                      Model *model); /* after its hash or its digest has changed */
void weights_note_file(Provider *provider, const char *path);
void weights_tick(Gateway *gateway); /* hashes the next file */
void weights_stop(Gateway *gateway);
/* Returns the provider's model with these weights, or NULL. */
Model *weights_find(const Provider *provider, const char *identity);
void weights_resolve(Request *request); /* sets request->identity */
typedef enum Agreement { WEIGHTS_AGREE, WEIGHTS_PENDING, WEIGHTS_DIFFER } Agreement;
/* Compares the models of one name, at the providers that may serve `request` unless it is NULL.
   Stores two providers if they differ. */
Agreement weights_compare(const Gateway *gateway, const char *public_name, const Request *request,
                          const Provider *pair[2]);

/* Exchanges aliases with the network, and renames the models. Must be called inside dol_call. */
void aliases_update(dol_Context *ctx, Gateway *gateway);

/* ---- fit.c: which providers suit a request ---- */

typedef enum Misfit { FITS, TOO_LONG, INCAPABLE } Misfit;

/* Returns the best rank of the providers that seem to suit the request, or UINT32_MAX. */
uint32_t fit_best_rank(const Request *request);
/* Returns why the provider must not get the request. An estimate can be wrong, so it rules a
   provider out only if another one suits the request, or if the engine would not report the
   problem. */
Misfit fit_judge(const Provider *provider, const Request *request, uint32_t best_rank);

/* ---- members.c and publish.c: what the gateway learns from the mesh, and what it announces ----
 */

/* Replaces the providers of a member by those in its catalog. */
void members_import(Gateway *gateway, node_Peer *peer);
/* Derives the provider's condition from its health check and from the state of its node. */
void provider_assess(Provider *provider);
void publish_catalog(Gateway *gateway); /* passes it to the core if it has changed */
/* Returns the provider that this node shares under the name `server`, or NULL. */
Provider *publish_find(const Gateway *gateway, const char *server);
void publish_load(Gateway *gateway); /* call it once a second */
/* Returns the oracle's price of a model. Must be called inside dol_call. */
dol_Option_UInt64 publish_reference_price(dol_Context *ctx, const Gateway *gateway,
                                          const Model *model);

/* ---- privacy.c: which machines may see a prompt ---- */

/* Returns the name of the next machine that a prompt for the provider reaches, or NULL after the
   last. `index` starts at 0. `machine` becomes NULL for a host that is no member. */
const char *privacy_machine(const Provider *provider, size_t index, const node_Peer **machine);
/* Whether the access rules let this node send prompts for a model to a provider. `why` may be NULL.
 */
bool privacy_allows(const Provider *provider, const char *model, char why[KEYS_ERROR_BYTES]);
/* Whether a configured provider has the request's model, which members then may not serve. */
bool privacy_is_reserved(const Request *request);
/* Whether the request may change how the provider's engine runs, such as by unloading a model. */
bool privacy_may_control(const Request *request, const Provider *provider);
void privacy_note_machines(Request *request, const Provider *provider); /* adds to `machines` */

/* ---- history.c: see specs/gateway/history.dol ---- */

void history_load(Gateway *gateway);
void history_update(dol_Context *ctx, Gateway *gateway);

/* ---- managed.c: the fleet's servers and models ---- */

void managed_configure(Provider *provider);
/* Whether the fleet has placed the request's model. */
bool managed_is_expected(const Request *request);
/* Called when no provider can take a request. Returns whether it should wait for the fleet. */
bool managed_hold(Request *request);

/* ---- demand.c: the models that the fleet loads for a request ---- */

Provider *demand_own_placeholder(const Gateway *gateway); /* or NULL */
/* Whether a reachable node would load the request's model. */
bool demand_is_offered(const Request *request);
void demand_on_wanted(Gateway *gateway, const node_Peer *peer, dol_String name);
void demand_every_second(Gateway *gateway);

/* ---- power.c: sleep and batteries ---- */

typedef struct Power {
    uint64_t seconds, awake_until;
    host_Process *inhibitor; /* or NULL */
    bool is_on_battery, cannot_inhibit;
} Power;

/* Called when no provider can take a request. Returns whether it should wait for a machine to wake.
 */
bool power_hold(Request *request);
void power_every_second(Gateway *gateway);
void power_release(Gateway *gateway); /* lets the machine sleep */

/* ---- pull.c: downloads by Ollama ---- */

bool pull_is_allowed(const Provider *provider);
void pull_handle(http_Request *http, void *gateway);
bool pull_accept(void *gateway, node_ByteStream *stream, node_Peer *peer);
void pulls_end(Gateway *gateway);

/* ---- calibrate.c ---- */

void calibration_tick(Gateway *gateway);
void calibration_stop(Gateway *gateway);

/* ---- clients.c, limits.c and partners.c: who may use what, and how much ---- */

/* A request from this machine that has no API key has no Client. */
typedef struct Client {
    char name[KEYS_NAME_BYTES];
    keys_Credential *credential; /* NULL for a gateway_Caller */
    bool is_partner;
    bool is_foreign, is_filter, is_private; /* see gateway_Caller */
    bool accepts_truncation;
    char space[LABEL_BYTES];
    uint64_t budget, spent; /* the credits of a gateway_Caller, whose budget is strict */
} Client;

/* Both functions take over the credential. */
Client *client_new(keys_Credential *credential);
Client *partner_client(keys_Credential *credential);
void client_free(Client *client); /* ignores NULL and a gateway_Caller */
/* Returns a string that differs between clients that must not see each other's requests. */
const char *client_identity(const Client *client, const char *user); /* see clients_name_user */

bool clients_need_keys(const Gateway *gateway, const http_Request *http); /* `http` may be NULL */
/* Whether a request comes from a process of the node's own user, and not through a proxy. */
bool clients_is_owner(const Gateway *gateway, const http_Request *http);
void clients_name_user(const http_Request *http, char name[KEYS_NAME_BYTES]); /* as "user 1000" */
bool clients_authenticate(http_Request *http, http_Refusal *refusal, void *gateway);
/* Stores the client of a request, which the caller frees. On failure, responds with an error. */
bool client_of(const Gateway *gateway, http_Request *http, Client **client);

/* Whether a client may use a model of a provider, or its fallback model if `model` is NULL. `why`
   may be NULL, and becomes empty if the reason is not for the client to know. */
bool client_may_use(const Client *client, const Provider *provider, const Model *model,
                    char why[KEYS_ERROR_BYTES]);
void client_forbid(Request *request, const char *why); /* logs that, and responds with 403 */
/* These functions end the request and return false if it may not begin, or may not go on. */
bool client_check_request(Request *request);
bool client_recheck(Request *request);

bool limits_include(const Request *request, keys_usage_Measure measure);
/* If the result is Exhausted, the request has been refused. */
gateway_billing_Admission limits_admit(Request *request);
uint64_t limits_credits_left(const Request *request); /* UINT64_MAX without a limit */

/* ---- cache.c: LRU cache of responses, keyed by a hash of the client, path and body ---- */

enum { CACHE_KEY_BYTES = 32 };

typedef struct Cached {
    struct Cached *newer, *older, *next; /* `next` chains the hash bucket */
    uint8_t key[CACHE_KEY_BYTES];
    uint64_t until; /* expiry time in ms */
    char type[100];
    node_Bytes response;
} Cached;

typedef struct Cache {
    Cached **buckets; /* NULL if the cache is disabled */
    Cached *newest, *oldest;
    size_t bytes;
    uint64_t hits;
} Cache;

void cache_begin(Gateway *gateway);
void cache_end(Gateway *gateway);
/* Returns the cached response, or NULL. The result is valid until the next cache_ call. */
const Cached *cache_get(Gateway *gateway, const uint8_t key[CACHE_KEY_BYTES]);
void cache_put(Gateway *gateway, const uint8_t key[CACHE_KEY_BYTES], const char *type,
               const node_Bytes *response);

/* ---- attempt.c: one request sent to one provider ---- */

struct Attempt {
    Request *request;
    Provider *provider; /* NULL if this attempt is unused */
    Transfer transfer;
    uint64_t sent_us;         /* or 0 while the attempt waits for its reservation */
    uint64_t first_output_us; /* or 0 */
    uint64_t last_data_ms;
    bool was_loaded, was_cached; /* see gateway.rates.Sample */
    bool paused;
    bool lost;              /* another attempt of the same hedged request responded first */
    node_Bytes body;        /* the request's body if it was rewritten for the provider, or empty */
    Translator *translator; /* set if the provider gets the request in another API */
    bool lacks_api;         /* the provider has not found the request's path */
    uint64_t context;       /* the `num_ctx` that the gateway has chosen, or 0 */
    bool has_head;
    bool reads_events;        /* the response goes to `events` instead of `response` */
    Events events;            /* its usage and its error are also used for other responses */
    node_Bytes response;      /* received but not yet forwarded */
    uint64_t output_bytes;    /* of `response`; only its generated part once it is complete */
    uint64_t price;           /* of 1,000 tokens, when the attempt started */
    uint64_t allowance;       /* the most tokens that are charged */
    uint64_t expected_tokens; /* counts towards the client's limits until the attempt ends */
    uint64_t settled;         /* the credits that earlier holds have paid */
    host_Hold *hold;          /* set if another node is paid */
};

void attempt_start(Request *request, Provider *provider);
host_HoldHandler attempt_on_hold;
bool attempts_are_running(const Request *request);
void attempts_stop(Request *request);  /* aborts all attempts of the request */
void attempts_tick(Request *request);  /* fails attempts that have been silent for too long */
void attempts_sweep(Gateway *gateway); /* aborts lost attempts, and resumes paused ones */

/* Whether the provider has had its turn, is too dear, or could not continue the stream. */
bool request_excludes(const Request *request, const Provider *provider);

/* ---- adapt.c: the request that a provider gets ---- */

/* Sets the attempt's body, translator and events. Fails if the request cannot be translated. */
bool adapt_request(Attempt *attempt, char why[MESSAGE_BYTES]);
/* Whether the provider may accept another form of the request, which adapt_request then writes. */
bool adapt_after(Attempt *attempt, gateway_retry_Verdict verdict);

/* ---- feedback.c: health, speed and tokens ---- */

/* An event in the life of an attempt. DROPPED counts as neither success nor failure. */
typedef enum Outcome { SENT, SUCCEEDED, FAILED, THROTTLED, DROPPED } Outcome;

/* Takes a slot of the provider, and reserves the cost in the client's budget and in the ledger. */
void feedback_sent(Attempt *attempt);
/* Returns the slot and the reservations, updates the provider's statistics, and charges the client.
 */
void feedback_ended(Attempt *attempt, Outcome outcome);
/* Pays for the output so far, and reserves the rest of the allowance anew. */
void feedback_renew_hold(Attempt *attempt);
gateway_retry_Verdict feedback_verdict(const Attempt *attempt);
/* Whether the provider has served the previous turn of the request's conversation. */
bool feedback_has_prompt(const Provider *provider, const Request *request);

/* Estimates, for providers that report no usage and for requests that have not ended. */
uint64_t usage_context_tokens(const Request *request); /* the prompt and max_tokens */
gateway_rates_Work usage_expected_work(const Request *request);
uint64_t usage_output_tokens(const Attempt *attempt);
uint64_t usage_text_tokens(const Attempt *attempt); /* the part that is in its transcript */
/* The usage of the whole request, if its latest provider has added `output_tokens`. */
Usage usage_estimate(const Request *request, uint64_t output_tokens);
/* Returns the most tokens for which the provider's node may be paid, or 0 if it is not paid. */
uint64_t usage_allowance(const Request *request, const Provider *provider);

/* ---- request.c: the life of a request, and its response ---- */

typedef enum Stage {
    RECEIVED,   /* not routed yet */
    QUEUED,     /* waiting for a free provider */
    DISPATCHED, /* sent to a provider, whose response is not being forwarded yet */
    STREAMING,  /* the response is being forwarded as it arrives */
    ENDED       /* the response is complete or aborted */
} Stage;

enum { MAX_ATTEMPTS = 2 /* concurrent attempts per request: the original and a hedge */ };

/* A provider that a request was sent to. */
typedef struct TriedProvider {
    uint64_t serial;
    bool is_suspected; /* its response had the verdict `Suspect` */
} TriedProvider;

/* Delivers a response to a client or to a member. None of the functions frees the request. */
typedef struct Responder {
    void (*respond)(Request *request); /* sends request->head and request->response */
    void (*begin)(Request *request);   /* sends request->head, and starts a stream */
    size_t (*write)(Request *request, const node_Bytes *data); /* returns the bytes buffered */
    void (*end)(Request *request, bool is_complete);
} Responder;

struct Request {
    struct Request *previous, *next; /* list of all requests, oldest first */
    Gateway *gateway;
    const Responder *responder;
    void *connection; /* belongs to the responder */
    Stage stage;      /* changed only by request_set_stage */
    bool streaming;   /* the responder has begun a stream */
    const Endpoint *endpoint;
    Client *client;             /* owned, unless it is a gateway_Caller */
    char user[KEYS_NAME_BYTES]; /* if it has no client; see clients_name_user */
    node_Peer *sender;          /* the member that has sent the request, or NULL */
    uint64_t pinned;            /* the serial of the provider that the sender has chosen */
    node_Bytes text;            /* of the body */
    Body body;
    char model[MODEL_NAME_BYTES]; /* the public name of body.model */
    char identity[LABEL_BYTES];   /* of the model's weights, or empty */
    char beta[400];               /* the header anthropic-beta */
    uint64_t conversation;        /* a hash that all of its turns have in common */
    bool forwarded;               /* sent by another gateway */
    bool hedged;                  /* gateway.hedge_delay has passed */
    uint64_t overdue_at;          /* in ms; when a slow provider last got a rival */
    bool is_filtered[2];          /* for all providers, and for the cloud */
    void *filter;                 /* the running job of gateway_Filters, or NULL */
    bool awaits_rule;
    bool was_placed; /* see managed_is_expected */
    bool
        was_unloaded; /* it had the fleet load its model, so it waits instead of using a fallback */
    const node_Peer *sleeper; /* see power_hold; or NULL */
    bool is_cacheable, cached;
    bool is_refused_by_partner;  /* `head` is the response of a partner */
    bool is_reserved;            /* see privacy_is_reserved */
    bool is_from_owner;          /* its client has no key, and runs as the node's user */
    bool is_cancelled;           /* the client has disconnected */
    bool has_overflowed;         /* a provider has found the prompt too long, */
    uint64_t overflowed_context; /* and this is the largest context of any such */
    uint32_t crashes; /* how many providers have closed their connections while serving it */
    uint64_t arrived, retry_at, dispatched_at; /* in ms */
    uint64_t written_at;                       /* in ms; see request_keep_alive */
    uint64_t turn;
    uint64_t charged_tokens, paid_tokens; /* by all attempts; to other nodes */
    node_Bytes tried;                     /* an array of TriedProvider */
    uint8_t key[CACHE_KEY_BYTES];
    Attempt attempts[MAX_ATTEMPTS];
    /* The response to the client: */
    Attempt *from; /* the attempt being streamed, or NULL */
    char provider[PROVIDER_NAME_BYTES], serving_machine[PROVIDER_NAME_BYTES];
    node_Bytes machines;        /* the names of those that it was sent to, separated by ", " */
    char reason[MESSAGE_BYTES]; /* for the latest routing decision */
    char error[MESSAGE_BYTES];  /* of the latest failed attempt, or of the whole request */
    unsigned error_status;      /* for `error`, if it is not 503 */
    Head head;
    node_Bytes response;   /* the body, or the latest error of a provider */
    size_t buffered_bytes; /* written to the stream but not yet sent to the client */
    /* A copy of the response streamed so far, used to cache it. It stops growing at
       MAX_STREAM_BUFFER_BYTES. */
    node_Bytes copy;
    char streamed_model[MODEL_NAME_BYTES]; /* the only model that may continue the stream */
    Transcript transcript;
    gateway_retry_Resumption resumption; /* since the latest failure of the stream */
};

/* Takes over `text`. The caller frees the request once its response is sent or abandoned. */
Request *request_new(Gateway *gateway, const Responder *responder, void *connection,
                     const Endpoint *endpoint, node_Bytes *text);
void request_free(Request *request);
/* Validates a request, then serves it from the cache or routes it. */
void request_begin(Request *request);
void request_set_stage(Request *request, Stage stage);
TriedProvider *request_tried(const Request *request, const Provider *provider); /* or NULL */
/* Aborts the remaining attempts and completes the response: ends the stream, or sends `head` and
   `response`. */
void request_end(Request *request);
/* Responds with an error in the format of the request's API, or ends its stream with one. */
__attribute__((format(printf, 4, 5))) void request_fail(Request *request, unsigned status,
                                                        const char *type, const char *format, ...);
/* Appends an error object in the format of an API. */
void request_append_error(Gateway *gateway, Api api, unsigned status, const char *type,
                          const char *message, node_Bytes *out);
/* Ends a started stream with an error event. A response without events is aborted instead. */
void request_break(Request *request);
/* Reports how much of the stream the responder has yet to send. `request` is a Request. */
void request_on_sent(void *request, size_t buffered_bytes);

/* ---- resume.c ---- */

void request_keep_alive(Request *request); /* if its stream has been silent for long */
/* Called when the provider of a stream has failed. If no provider may or need continue the stream,
   ends it and returns false. */
bool request_resume(Request *request);

/* ---- route.c: routing and queueing ---- */

/* Asks the routing rule for a provider, then sends, queues or rejects the request. */
void request_route(Request *request);
/* Whether another healthy provider could serve the request, if only after the client's retry. */
bool request_has_alternative(const Request *request);
void request_hedge(Request *request); /* also sends it to a second provider, if one is free */
void requests_tick(Gateway *gateway);
/* Routes the queued requests that `provider` can serve, until it is at capacity. */
void requests_retry(Gateway *gateway, const Provider *provider);

/* Must be called inside dol_call. */
gateway_balancer_RoutingInput route_input(dol_Context *ctx, const Request *request);
/* Acts on the result of a routing rule. `error` is NULL unless the rule has failed. */
void route_on_decision(Request *request, const gateway_balancer_Record *record, const char *error);

/* ---- rule.c and filter.c: the user's programs ---- */

typedef struct Rule {
    sandbox_Package *package; /* NULL for the built-in rule */
    sandbox_Pool pool;
    /* The decision in progress: */
    sandbox_Worker *worker;
    Request *request; /* NULL if it no longer needs the decision */
    node_Bytes input, serials;
    uint64_t deadline;
} Rule;

bool rule_load(Gateway *gateway); /* returns false after reporting an error */
/* Leads to route_on_decision, unless the request changes its stage first. */
void rule_ask(Request *request);
void rule_forget(Request *request);
void rule_work(Gateway *gateway);
void rule_free(Rule *rule);

bool filter_is_due(const Request *request, bool for_cloud);
void filter_start(Request *request, bool for_cloud); /* fails the request, or begins it again */
void filter_cancel(Request *request);

/* ---- decisions.c: the decision log, and the entries of the audit log ---- */

typedef struct Decisions {
    FILE *file;
    char previous[GATEWAY_LINE_HASH_BYTES]; /* of the file's last line */
    node_Bucket audited;                    /* the rate limit of the audit log */
    uint64_t omitted;                       /* decisions since the last audited one */
} Decisions;

/* Opens or reopens the decision log. Returns false after reporting an error. */
bool decisions_open(Gateway *gateway);
bool decisions_can_open(const Settings *settings); /* the same, but only tries */
void decisions_close(Decisions *decisions);
/* Must be called inside dol_call. `words` explain the decision. */
void decisions_record(dol_Context *ctx, const Request *request, gateway_balancer_Record *record,
                      const char *words);

/* ---- server.c and inbound.c: requests from clients and from members ---- */

/* Starts the server without any address. Returns false if its certificate is invalid. */
bool server_begin(Gateway *gateway);
/* Moves the server to the addresses of `settings`. Open connections stay. On failure, returns false
   and sets errno, and the server has none of the addresses. */
bool server_listen(Gateway *gateway, const Settings *settings);
/* Whether a browser has sent the request for a page that gateway.allowed_origins does not list. */
bool server_is_from_unlisted_page(const Gateway *gateway, const http_Request *http);
void chat_page_handle(http_Request *http, void *user);

bool inbound_accept(void *gateway, node_ByteStream *stream, node_Peer *peer);
bool inbound_accept_partner(void *gateway, node_ByteStream *stream, node_Peer *peer);
void inbound_sweep(Gateway *gateway); /* frees the inbound requests that have ended or timed out */
void inbound_end(Gateway *gateway);

/* ---- models.c and status.c: the GET endpoints; `user` is the Gateway ---- */

/* One model, summarized over all of its providers. */
typedef struct Listing {
    const Model *model; /* preferably one with Ollama's details */
    const Provider *provider;
    bool loaded;
    uint64_t context_length; /* the largest */
    gateway_capabilities_Capabilities capabilities;
    bool is_on_demand; /* `provider` is a placeholder */
} Listing;

/* Returns the models that a client may use, or all models if `client` is NULL, sorted by name. The
   caller frees the array. */
Listing *models_list(const Gateway *gateway, const Client *client, uint32_t *count);
/* The result borrows the model's strings. */
gateway_catalog_SharedModel model_describe(const Provider *provider, const Model *model);
void models_handle_list(http_Request *http, void *user);
void models_handle_one(http_Request *http, void *user);
void models_handle_ollama(http_Request *http, void *user); /* /api/tags and /api/ps */
/* Responds to /api/show for a model that no Ollama has. Returns false in any other case. */
bool models_show(Request *request);

enum { RECENT_REQUESTS = 20 };

typedef struct Recent {
    gateway_status_RecentRequest entry; /* its strings point to the following arrays */
    char model[MODEL_NAME_BYTES], client[LABEL_BYTES], provider[PROVIDER_NAME_BYTES],
        detail[MESSAGE_BYTES];
    char identity[KEYS_NAME_BYTES]; /* see client_identity */
} Recent;

void status_remember(const Request *request);
void status_handle_health(http_Request *http, void *user);
void status_handle_status(http_Request *http, void *user);
void status_handle_summary(http_Request *http, void *user);
void status_handle_metrics(http_Request *http, void *user);
/* Must be called inside dol_call. The result borrows strings from the gateway. */
gateway_status_GatewayStatus status_of(dol_Context *ctx, const Gateway *gateway);

/* ---- settings.c: enr.toml and the files that it names ---- */

struct Settings {
    dol_Context *memory; /* owns the strings and lists of `config` */
    node_Config node;
    gateway_config_GatewayConfig config;
    struct sockaddr_in6 address; /* all zeros if the gateway must not listen */
    bool has_default_address;
    struct sockaddr_in6 ollama_address;     /* or all zeros */
    dol_Map_String_List_String own_aliases; /* config.aliases also has those of the network */
    char **provider_keys;                   /* for Provider.key, parallel to config.providers */
    node_Bytes tls_certificate, tls_key;
};

/* Returns NULL after reporting an error. */
Settings *settings_load(const char *path);
void settings_free(Settings *settings);        /* accepts NULL */
void settings_free_secret(node_Bytes *secret); /* erases the bytes first */
/* Resolves a file name from the configuration against the directory of enr.toml. */
void settings_path(const Settings *settings, dol_String name, char path[NODE_PATH]);

/* ---- gateway.c ---- */

enum { CONVERSATIONS = 4096 };

struct Gateway {
    Host *host;
    keys_Keys *keys;
    gateway_Partners partners;
    Settings *settings;
    const gateway_config_GatewayConfig *config; /* of `settings`; a reload replaces both */
    dol_Context *rules;                         /* for routing, the catalogs and the status */
    dol_Context *scratch;                       /* see gateway_scratch */
    Rule rule;
    gateway_Filters filters;
    host_Timer ticker, soon, curl_timer;
    uv_signal_t hangup;
    uint64_t started_ms;
    uint64_t shutdown_ms, idle_ms; /* when the shutdown began and the last request ended; or 0 */

    CURLM *multi;
    http_Server *server;
    int ollama_error; /* why the server lacks gateway.ollama_address, as an errno; or 0 */
    char url[100];    /* for this machine; empty if the gateway does not listen */

    Providers providers;
    Providers undiscovered; /* the ports on which no model server has been found yet */
    Providers placeholders; /* see demand.c */
    Power power;
    struct Pull *pulls;
    uint64_t serials;
    node_Bytes changed_peers;   /* pointers to the members whose catalogs have changed */
    node_Bytes expected_models; /* NUL-terminated names; see gateway_expect_models */
    Hardware hardware;
    struct HardwareJob *hardware_job;
    bool has_new_catalog;
    struct Hashing *hashing;   /* or NULL */
    dol_Context *alias_memory; /* owns config->aliases, once it has the network's */
    uint64_t rules_version;    /* that the aliases are from, or 0 */
    bool must_share_aliases;
    struct {
        uint64_t hash, serial;
    } conversations[CONVERSATIONS];

    gateway_history_History history;
    dol_Context *history_memory;
    bool has_new_models; /* since history_update */

    host_Budget budgets[HTTP_RESOURCES]; /* for the clients of `server` */
    host_Budget inbound_bytes;           /* for members and partners */
    struct Inbound *inbound;
    Cache cache;
    bool must_sweep; /* attempts_sweep has work to do */
    Request *first, *last;
    Request *calibration; /* or NULL */
    uint32_t queued;
    uint64_t turns, responses, errors, retried, cancelled;
    Decisions decisions;
    Recent recent[RECENT_REQUESTS];
    uint64_t recent_count;
};

/* Schedules the work that callbacks of libcurl, of the HTTP server or of the core must not do. */
void gateway_soon(Gateway *gateway);
/* Returns an empty context for F_try. Its results are valid until the next use of that context. */
dol_Context *gateway_scratch(const Gateway *gateway);
/* Appends a DOL value as JSON. Returns false, and appends nothing, if serialisation fails. */
bool gateway_append_json(Gateway *gateway, node_Bytes *text, const dol_Type *type,
                         const void *value);

/* Copies a DOL string to an array. */
#define COPY_STRING(to, from) node_format(to, sizeof(to), "%.*s", (int)(from).len, (from).data)

/* Returns whether a Content-Type denotes server-sent events, or Ollama's lines of JSON. */
static inline bool gateway_is_stream(const char *type)
{
    return !strncmp(type, "text/event-stream", 17) || !strncmp(type, OLLAMA_STREAM_TYPE, 20);
}

#endif
