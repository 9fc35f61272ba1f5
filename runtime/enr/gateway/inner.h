/* Internal declarations of the gateway. Everything runs on the thread of its event loop.

   server.c receives a request from a client. request.c validates it and asks the routing rule
   (specs/gateway/balancer.dol) for a provider. attempt.c sends it to that provider and forwards
   the response. body.h and events.h parse requests and streamed responses. */
#ifndef ENR_GATEWAY_INNER_H
#define ENR_GATEWAY_INNER_H

#include "util/json.h"
#include "enr/client/payment.h"
#include "enr/gateway/events.h"
#include "enr/gateway/gateway.h"
#include "enr/gateway/seal.h"
#include "enr/gateway/text.h"
#include "enr/common/bytes.h"
#include "enr/config/config.h"
#include "enr/http/server.h"

#include <assert.h>
#include <curl/curl.h>
#include <node/node.h> /* generated */
#include <stdio.h>
#include <string.h>
#include <uv.h>

enum {
    MAX_BODY_BYTES = 32 << 20,             /* of a request body */
    MAX_BUFFERED_RESPONSE_BYTES = 8 << 20, /* a longer response is streamed to the client */
    MAX_STREAM_BUFFER_BYTES = 1 << 20,     /* backpressure limit for a slow client */
    MAX_JSON_DEPTH = 200
};

typedef struct gateway_Gateway Gateway;
typedef struct Provider Provider;

/* ---- transfer.c: outgoing HTTP requests ---- */

typedef struct Transfer {
    CURL *easy; /* NULL if no transfer is running */
    struct curl_slist *headers;
    unsigned sends; /* how often libcurl has sent the request */
    void *user;
    /* Receives part of the response body. Returning false pauses the transfer; the same data is
       delivered again after transfer_resume. */
    bool (*on_data)(void *user, const char *data, size_t len);
    /* Called when the transfer completes or fails. It may restart the transfer. */
    void (*on_end)(void *user, CURLcode code);
} Transfer;

typedef struct TransferOptions {
    const char *url;
    const char *body; /* borrowed until the transfer ends; NULL for a GET request */
    size_t len;
    uint64_t deadline;          /* timeout for the whole transfer, in ms */
    const char *const *headers; /* NULL-terminated */
    const char *unix_socket;    /* connect to this path instead of the host in `url`; or NULL */
} TransferOptions;

bool transfer_start(Gateway *gateway, Transfer *transfer, const TransferOptions *options);
void transfer_resume(Transfer *transfer); /* after on_data has returned false */
/* Aborts a transfer, if it is running, without calling on_end. */
void transfer_stop(Gateway *gateway, Transfer *transfer);
/* Returns the HTTP status of the response, or 0 if none has arrived yet. */
long transfer_status(const Transfer *transfer);
const char *transfer_error(CURLcode code);
bool transfers_begin(Gateway *gateway);
void transfers_end(Gateway *gateway);

/* ---- provider.c: health checks and model lists ---- */

typedef struct Model {
    char name[MODEL_NAME_BYTES];
    bool loaded;
    uint64_t size; /* in megabytes, or 0 if it is unknown */
} Model;

typedef struct Provider {
    Gateway *gateway;
    const gateway_config_ProviderConfig *config;
    /* The data that the routing rule receives about this provider. request.c fills in the fields
       that depend on the request. */
    gateway_balancer_Provider seen;
    char url[500], root[500];              /* base URL, and the same without a trailing "/v1" */
    char fallback_model[MODEL_NAME_BYTES]; /* may be empty */
    char *key;                             /* the complete Authorization header line, or NULL */
    Model *models;
    size_t model_count;
    Transfer probe;
    node_Bytes response; /* response body of the health check */
    bool second;         /* the health check is in its second step, which lists the loaded models */
    bool known;          /* the first health check has finished */
    bool has_list;       /* `models` has been configured or fetched */
    uint64_t asked;      /* start of the latest health check, in ms */
    uint64_t requests, failures, tokens, credits;
    uint64_t owed; /* credits owed to the provider's node and not yet included in a payment */
} Provider;

bool providers_begin(Gateway *gateway);
void providers_end(Gateway *gateway);
void providers_tick(Gateway *gateway); /* starts the health checks that are due */
/* Returns the model with which the provider would serve a request. That is either the requested
   model or the provider's fallback model. Returns NULL if the provider cannot serve the request. */
const char *provider_model(const Provider *provider, const Body *request);
/* Whether both providers would serve a request with the same model. */
bool providers_agree(const Provider *a, const Provider *b, const Body *request);
/* Records that the provider has served a model, and so has it in memory. */
void provider_mark_loaded(Provider *provider, const char *name);
/* Looks up `name` in the provider's model list, ignoring the fallback. Returns NULL if absent. */
const Model *provider_find(const Provider *provider, const char *name);

/* Returns whether the model is loaded and ready. `state` is exo's response to GET /state. */
bool exo_has_loaded(const JsonValue *state, const char *model);
/* Returns the free memory of all machines of an exo cluster in megabytes. */
dol_Option_UInt64 exo_free_memory(const JsonValue *state);
void provider_probe(Provider *provider);

/* ---- billing.c: client budgets and payments to providers ---- */

typedef struct Client {
    char name[64], key[200];
    bool limited;
    uint64_t budget, spent; /* credits */
    uint64_t reserved;      /* the expected cost of the requests in flight, up to `budget` */
} Client;

/* Loads the API keys, each client's spending and the unpaid debts. Returns false after reporting
   an error. */
bool billing_begin(Gateway *gateway);
void billing_end(Gateway *gateway);
void billing_tick(Gateway *gateway);
/* Charges the cost of a response to `client` and credits it to `provider`. `client` is NULL if
   the gateway has no API keys. */
void billing_spend(Gateway *gateway, Client *client, Provider *provider, uint64_t credits);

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

typedef struct Request Request;

/* The headers of a provider's response that reach the client. */
typedef struct Head {
    char type[100];
    uint64_t retry_after_s; /* or 0 */
    node_Bytes fields;      /* alternating names and values, each NUL-terminated */
} Head;

typedef struct Attempt {
    Request *request;
    Provider *provider; /* NULL if this attempt is unused */
    Transfer transfer;
    uint64_t asked,
        last_data_ms; /* in ms: when the attempt started, and when it last received data */
    unsigned status;
    Head head;
    bool paused;
    bool lost;             /* another attempt of the same hedged request responded first */
    node_Bytes body;       /* the request's body if it was rewritten for the provider, or empty */
    bool reads_events;     /* the response goes to `events` instead of `response` */
    Events events;         /* its usage and its error are also used for other responses */
    node_Bytes response;   /* received but not yet forwarded */
    uint64_t output_bytes; /* of `response`; only its generated part once it is complete */
    uint64_t reserved;     /* the attempt's part of Client.reserved */
} Attempt;

/* Sends a request to a provider. Returns false if out of memory. */
bool attempt_start(Request *request, Provider *provider);
void attempts_stop(Request *request);  /* aborts all attempts of the request */
void attempts_tick(Request *request);  /* fails attempts that exceed idle_timeout */
void attempts_sweep(Gateway *gateway); /* aborts the attempts marked `lost` */

/* ---- feedback.c: health, speed and tokens ---- */

/* An event in the life of an attempt. DROPPED counts as neither success nor failure. */
typedef enum Outcome { SENT, SUCCEEDED, FAILED, THROTTLED, DROPPED } Outcome;

/* Takes a slot of the provider, and reserves the expected cost in the client's budget. */
void feedback_sent(Attempt *attempt);
/* Returns the slot and the reservation, updates the provider's statistics, and charges the client.
 */
void feedback_ended(Attempt *attempt, Outcome outcome);
gateway_retry_Verdict feedback_verdict(const Attempt *attempt);

/* Estimates, for providers that report no usage and for requests that have not ended. */
uint64_t usage_context_tokens(const Request *request); /* the prompt and max_tokens */
uint64_t usage_output_tokens(const Attempt *attempt);
/* The usage of the whole request, if its latest provider has added `output_tokens`. */
Usage usage_estimate(const Request *request, uint64_t output_tokens);

/* ---- request.c: validation, routing and queueing ---- */

typedef enum Stage {
    RECEIVED,   /* not routed yet */
    QUEUED,     /* waiting for a free provider */
    DISPATCHED, /* sent to a provider, whose response is not being forwarded yet */
    STREAMING,  /* the response is being forwarded as it arrives */
    ENDED       /* the response is complete or aborted */
} Stage;

enum { MAX_ATTEMPTS = 2 /* concurrent attempts per request: the original and a hedge */ };

/* SUSPECTED is TRIED, with a response whose verdict was `Suspect`. */
typedef enum Trial { UNTRIED, TRIED, SUSPECTED } Trial;

struct Request {
    struct Request *previous, *next; /* list of all requests, oldest first */
    Gateway *gateway;
    http_Request *http;
    Stage stage;
    bool streaming;   /* http_stream_begin has been called */
    const char *path; /* such as "/chat/completions"; owned by `http` */
    Client *client;
    node_Bytes text; /* of the body */
    Body body;
    bool forwarded; /* sent by another gateway */
    bool hedged;    /* hedging was tried; it happens at most once */
    bool cached;
    bool is_cancelled; /* the client has disconnected */
    uint32_t crashes;  /* how many providers have closed their connections while serving it */
    uint64_t tokens;   /* estimated context length: prompt plus completion */
    uint64_t arrived, tried_at; /* times of arrival and of the latest routing decision, in ms */
    uint64_t turn;
    Trial *tried; /* for each provider; an excluded provider counts as tried */
    uint8_t key[CACHE_KEY_BYTES];
    Attempt attempts[MAX_ATTEMPTS];
    /* The response to the client: */
    Attempt *from; /* the attempt being streamed, or NULL */
    const Provider *provider;
    unsigned status;
    Head head;
    node_Bytes response;   /* the body, or the latest error of a provider */
    size_t buffered_bytes; /* written to the stream but not yet sent to the client */
    /* A copy of the response streamed so far, used to cache it. It stops growing at
       MAX_STREAM_BUFFER_BYTES. */
    node_Bytes copy;
    /* The following fields are set when a provider fails in the middle of a stream. */
    char stream_error[300]; /* error sent if no provider can resume */
    Transcript transcript;
};

/* Validates a fully received request, then serves it from the cache or routes it. */
void request_begin(Request *request, Api api);
/* Aborts the remaining attempts and completes the response: ends the stream, or sends the
   buffered body with `status`. */
void request_end(Request *request, unsigned status);
/* Responds with an error in OpenAI's format, or ends the stream with one if it has started. */
__attribute__((format(printf, 4, 5))) void request_fail(Request *request, unsigned status,
                                                        const char *type, const char *format, ...);
/* Starts a streamed response with the status and headers stored in the request. */
void request_begin_stream(Request *request);
/* Ends a started stream with an error event. A response that is not a stream of server-sent
   events is aborted instead. */
void request_break(Request *request, const char *why);
/* Prepares the request so that another provider can continue the response after the provider
   `before` has failed mid-stream. If none may or need do so, ends the stream and returns false. */
bool request_resume(Request *request, const Provider *before);
/* Asks the routing rule for a provider, then sends, queues or rejects the request. */
void request_route(Request *request);
void requests_tick(Gateway *gateway);
/* Routes the queued requests that `provider` can serve, until it is at capacity. */
void requests_retry(Gateway *gateway, const Provider *provider);
uint32_t requests_queued(const Gateway *gateway);

/* ---- server.c ---- */

bool server_begin(Gateway *gateway);
void server_end(Gateway *gateway);

/* ---- status.c: the GET endpoints; `user` is the Gateway ---- */

void status_handle_models(http_Request *http, void *user);
void status_handle_model(http_Request *http, void *user);
void status_handle_health(http_Request *http, void *user);
void status_handle_status(http_Request *http, void *user);
void status_handle_metrics(http_Request *http, void *user);
/* Appends the GatewayStatus as JSON. Returns false if it cannot be computed. */
bool status_json(Gateway *gateway, node_Bytes *text);

/* ---- gateway.c ---- */

struct gateway_Gateway {
    node_Config node;
    gateway_config_GatewayConfig config;
    dol_Context *settings; /* owns the strings and lists of `config` */
    dol_Context *rules;    /* for calls into specs/gateway */
    dol_Context *json;     /* scratch memory for gateway_append_json */
    log_Logger logger;
    gateway_Rule rule;
    uv_loop_t loop;
    uv_timer_t ticker;
    uv_prepare_t prepare;
    uv_signal_t signals[2];
    uint64_t base, started; /* Unix time and uptime at startup, in ms */
    uint64_t shutdown_ms;   /* when graceful shutdown began, in ms; or 0 */

    CURLM *multi;
    uv_timer_t curl_timer;

    http_Server *server;

    Provider *providers;
    size_t provider_count;
    gateway_balancer_Provider *asked; /* scratch array for RoutingInput.providers */
    Client *clients;
    size_t client_count;
    bool spent;                 /* gateway.spent is out of date */
    uint64_t settled;           /* when billing last ran, in ms; or 0 */
    client_Address node_socket; /* all zeros before billing_begin */
    Transfer payment;
    char key[CLIENT_KEY_BYTES]; /* the idempotency key of the pending payment */
    node_Bytes payments;        /* pending payment: one line "NODE CREDITS" per payee */
    bool outcome_unknown;       /* the outcome of the pending payment is unknown */
    node_Bytes receipt;         /* the node's response to `payment` */
    Cache cache;
    bool losers; /* attempts_sweep has work to do */
    Request *first, *last;
    uint64_t turns, responses, errors, retried, cancelled;
    FILE *record;
    node_Identity *identity; /* signs the decision log; NULL without a node key */

    /* The remaining fields are used only if the gateway runs as a thread inside a node's
       process. */
    uv_thread_t thread;
    uv_async_t leave;
    uv_mutex_t lock;            /* protects `status_snapshot` */
    node_Bytes status_snapshot; /* snapshot of the JSON status, for other threads */
};

/* Returns elapsed time in ms, including suspend. Its origin is the Unix time at startup. */
uint64_t gateway_now(const Gateway *gateway);
/* Resolves a file name from the configuration against the directory of enr.toml. */
void gateway_data_path(const Gateway *gateway, dol_String name, char path[NODE_PATH]);
/* Returns whether a Content-Type denotes server-sent events. */
static inline bool gateway_is_stream(const char *type)
{
    return !strncmp(type, "text/event-stream", 17);
}
/* Appends a DOL value as JSON. Returns false, and appends nothing, if serialisation fails. */
bool gateway_append_json(Gateway *gateway, node_Bytes *text, const dol_Type *type,
                         const void *value);
/* Returns the value of a non-negative JSON number, or 0 if `v` is NULL or anything else. */
uint64_t gateway_json_unsigned(const JsonValue *v);

#endif
