/* Declarations that the files of the gateway share. All of them run in one thread.

   server.c reads a request from the client. request.c checks it and asks the compiled rules which
   provider should answer. attempt.c sends it to that provider and passes the answer on. */
#ifndef ENR_GATEWAY_INNER_H
#define ENR_GATEWAY_INNER_H

#include "util/json.h"
#include "enr/gateway/gateway.h"
#include "enr/gateway/seal.h"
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
    GATEWAY_BODY = 32 << 20, /* most bytes in the body of a request */
    GATEWAY_HELD = 8 << 20,  /* larger answers are passed on before they are complete */
    GATEWAY_AHEAD = 1 << 20, /* most bytes of an answer that wait for the client */
    MAX_JSON_DEPTH = 200,
    GATEWAY_MODEL = 200, /* size of a model's name, with the NUL */
    GATEWAY_TAIL = 2048  /* size of the buffer for the end of an answer */
};

typedef struct gateway_Gateway Gateway;
typedef struct Provider Provider;

/* ---- transfer.c: HTTP requests to other servers ---- */

typedef struct Transfer {
    CURL *easy; /* NULL if no transfer is running */
    struct curl_slist *headers;
    void *user;
    /* Receives a part of the answer. If it returns false, it has taken nothing, and gets the same
       part again after transfer_resume. */
    bool (*on_data)(void *user, const char *data, size_t len);
    /* Is called at the end of the transfer, which can then be used again. */
    void (*on_end)(void *user, CURLcode code);
} Transfer;

typedef struct Sending {
    const char *url;
    const char *body; /* must stay valid until the end; if NULL, the method is GET */
    size_t len;
    uint64_t deadline;          /* most ms for the whole transfer */
    const char *const *headers; /* the last element is NULL */
} Sending;

bool transfer_start(Gateway *gateway, Transfer *transfer, const Sending *sending);
void transfer_resume(Transfer *transfer); /* on_data can take data again */
/* Ends a transfer without calling on_end. */
void transfer_stop(Gateway *gateway, Transfer *transfer);
/* Returns the HTTP status of the answer, or 0 if there is no answer yet. */
long transfer_status(const Transfer *transfer);
bool transfers_begin(Gateway *gateway);
void transfers_end(Gateway *gateway);

/* ---- provider.c ---- */

typedef struct Model {
    char name[GATEWAY_MODEL];
    bool loaded;
    uint64_t size; /* in megabytes, or 0 if it is unknown */
} Model;

typedef struct Provider {
    Gateway *gateway;
    const gateway_config_ProviderConfig *config;
    gateway_balancer_Provider seen;     /* input of the rules, without the request's model */
    char url[500], root[500];           /* with and without "/v1" at the end */
    char fallback_model[GATEWAY_MODEL]; /* may be empty */
    char *key;                          /* the header Authorization, or NULL */
    Model *models;
    size_t model_count;
    Transfer probe;
    node_Bytes answer; /* of the probe */
    bool second;       /* the probe now asks which models are in memory */
    bool known;        /* the first probe has ended, with or without success */
    uint64_t asked;    /* time of the latest probe in ms */
    uint64_t requests, failures, tokens, credits;
    uint64_t owed; /* credits that its node has earned and that are not part of a payment yet */
} Provider;

bool providers_begin(Gateway *gateway);
void providers_end(Gateway *gateway);
void providers_tick(Gateway *gateway); /* starts the probes that are due */
/* Returns the name of the model that answers a request for `name` there: the same name, that of the
   stand-in, or NULL if there is none. */
const char *provider_model(const Provider *provider, const char *name);
/* Returns the provider's own model of that name, or NULL. */
const Model *provider_find(const Provider *provider, const char *name);

/* Returns true if an exo cluster in this state can use the model at once. */
bool exo_has_loaded(const JsonValue *state, const char *model);
/* Returns the free memory of all machines of an exo cluster in megabytes. */
dol_Option_UInt64 exo_free_memory(const JsonValue *state);
void provider_probe(Provider *provider);

/* ---- money.c: what clients may spend, and what providers are paid ---- */

typedef struct Client {
    char name[64], key[200];
    bool limited;
    uint64_t budget, spent; /* credits */
} Client;

/* Reads the keys of the clients and what they have spent. Returns false after reporting an
   error. */
bool billing_begin(Gateway *gateway);
void billing_end(Gateway *gateway);
void billing_tick(Gateway *gateway);
/* Accounts for the price of an answer. `client` is NULL if clients have no keys. */
void billing_spend(Gateway *gateway, Client *client, Provider *provider, uint64_t credits);

/* ---- cache.c: stored answers for repeated requests ---- */

enum { CACHE_KEY = 32 };

typedef struct Cached {
    struct Cached *newer, *older, *next; /* `next` is the next one in the same bucket */
    uint8_t key[CACHE_KEY];
    uint64_t until; /* time in ms */
    char type[100];
    node_Bytes answer;
} Cached;

typedef struct Cache {
    Cached **buckets; /* NULL if the cache is turned off */
    Cached *newest, *oldest;
    size_t bytes;
    uint64_t hits;
} Cache;

void cache_begin(Gateway *gateway);
void cache_end(Gateway *gateway);
/* Returns the stored answer, which is valid until the next call of a cache function, or NULL. */
const Cached *cache_get(Gateway *gateway, const uint8_t key[CACHE_KEY]);
void cache_put(Gateway *gateway, const uint8_t key[CACHE_KEY], const char *type,
               const node_Bytes *answer);

/* ---- attempt.c: one provider works on one request ---- */

typedef struct Request Request;

typedef struct Attempt {
    Request *request;
    Provider *provider; /* NULL if this attempt is unused */
    Transfer transfer;
    uint64_t asked, heard; /* times in ms: of the start, and of the latest data */
    unsigned status;
    char type[100], retry_after[20];
    bool paused;
    bool lost;         /* another provider has answered first */
    node_Bytes body;   /* the changed body, if another model stands in */
    node_Bytes answer; /* what has arrived, until it belongs to the request */
    char tail[GATEWAY_TAIL];
    size_t tail_len;
} Attempt;

/* Sends a request to a provider. Returns false if there is no memory. */
bool attempt_start(Request *request, Provider *provider);
void attempts_stop(Request *request);  /* stops all attempts of a request */
void attempts_tick(Request *request);  /* gives up attempts that receive nothing */
void attempts_sweep(Gateway *gateway); /* stops the attempts that have lost */

/* ---- request.c ---- */

typedef enum Stage {
    RECEIVED, /* not routed yet */
    QUEUED,   /* all providers are busy */
    ASKED,    /* providers work on it, and the client has received nothing */
    FLOWING,  /* the client receives the answer while it arrives */
    ENDED     /* no more data will arrive */
} Stage;

enum { GATEWAY_ATTEMPTS = 2 /* most providers that work on a request at the same time */ };

struct Request {
    struct Request *previous, *next; /* the list of all requests, the oldest first */
    Gateway *gateway;
    http_Request *http;
    Stage stage;
    bool streaming;   /* http_stream_begin has been called */
    const char *path; /* a static text such as "/chat/completions" */
    Client *client;
    node_Bytes body;
    char model[GATEWAY_MODEL];
    uint32_t model_at;      /* offset of the model's name in the body */
    bool stream, forwarded; /* `forwarded`: it comes from another gateway */
    bool hedged;            /* the gateway has looked for a second provider */
    bool cached;
    uint64_t tokens;            /* estimated length of the question and the answer */
    uint64_t arrived, tried_at; /* times in ms; `tried_at`: of the latest decision */
    uint64_t turn;
    bool *tried; /* whether each provider was asked */
    uint8_t key[CACHE_KEY];
    Attempt attempts[GATEWAY_ATTEMPTS];
    /* The answer to the client: */
    Attempt *from; /* the attempt whose answer is FLOWING */
    const Provider *provider;
    unsigned status;
    char type[100], retry_after[20];
    node_Bytes answer;
    size_t buffered_bytes; /* written to the stream but not yet sent to the client */
    node_Bytes copy;       /* the stream's beginning, at most a little more than GATEWAY_AHEAD */
    /* Set when another provider must go on with a stream: */
    char broken_why[300]; /* the reason for the client if nobody can */
    node_Bytes resumed;   /* the body with the answer so far, or empty */
    uint32_t resumed_model_at;
};

/* Handles a request that has arrived completely. */
void request_begin(Request *request);
/* Must be called when the answer in the request is complete. */
void request_end(Request *request, unsigned status);
/* Answers with an error in the format of OpenAI. */
__attribute__((format(printf, 4, 5))) void request_fail(Request *request, unsigned status,
                                                        const char *type, const char *format, ...);
/* Starts a streamed response with the status and headers stored in the request. */
void request_begin_stream(Request *request);
/* Ends a stream of which the client has received a part with an event that contains the error. */
void request_break(Request *request, const char *why);
/* Prepares a request for another provider after `before` has failed in the middle of its stream.
   Returns false if nobody could go on with the text. */
bool request_resume(Request *request, const Provider *before);
/* Asks the rules which provider should answer, and follows their decision. */
void request_route(Request *request);
void requests_tick(Gateway *gateway);
/* Sends waiting requests to a provider as long as it has free slots. */
void requests_retry(Gateway *gateway, const Provider *provider);
uint32_t requests_waiting(const Gateway *gateway);

/* ---- server.c ---- */

bool server_begin(Gateway *gateway);
void server_end(Gateway *gateway);

/* ---- status.c: the GET endpoints; `user` is the Gateway ---- */

void status_handle_models(http_Request *http, void *user);
void status_handle_status(http_Request *http, void *user);
void status_handle_metrics(http_Request *http, void *user);
/* Appends the GatewayStatus as JSON. Returns false if it cannot be computed. */
bool status_json(Gateway *gateway, node_Bytes *text);

/* ---- gateway.c ---- */

struct gateway_Gateway {
    node_Config node;
    gateway_config_GatewayConfig config;
    dol_Context *settings; /* owns the texts and lists of `config` */
    dol_Context *rules;    /* for calls of specs/routing */
    dol_Context *json;     /* scratch memory for gateway_append_json */
    log_Logger logger;
    gateway_Rule rule;
    uv_loop_t loop;
    uv_timer_t ticker;
    uv_prepare_t prepare;
    uv_signal_t signals[2];
    uint64_t base, started; /* the clock: see gateway_now */
    uint64_t leaving;       /* time in ms at which it was told to end, or 0 */

    CURLM *multi;
    uv_timer_t curl_timer;

    http_Server *server;

    Provider *providers;
    size_t provider_count;
    gateway_balancer_Provider *asked; /* array for the input of the rules */
    Client *clients;
    size_t client_count;
    bool spent;       /* clients have spent credits that are not in the file yet */
    uint64_t settled; /* time in ms at which billing_tick last did its work */
    Transfer payment;
    uint64_t number;     /* of the latest payment: the time in ms at which it began, or more */
    node_Bytes payments; /* the payment under way: a line "NODE CREDITS" for each node */
    bool doubtful;       /* an attempt has had no clear answer, so the payment may have been made */
    node_Bytes receipt;  /* answer to `payment` */
    Cache cache;
    bool losers; /* some attempts have lost */
    Request *first, *last;
    uint64_t turns, answered, refused, retried, cancelled;
    FILE *record;
    node_Identity *identity; /* signs the record; NULL if this machine has no key */

    /* Only used by gateway_start: */
    uv_thread_t thread;
    uv_async_t leave;
    uv_mutex_t lock;  /* protects `shown` */
    node_Bytes shown; /* the status as JSON, for other threads */
};

/* Returns the time in ms since 1970. It never goes back, even if the machine's clock is changed. */
uint64_t gateway_now(const Gateway *gateway);
/* Stores the path of a file beside enr.toml whose name is in the configuration. */
void gateway_data_path(const Gateway *gateway, dol_String name, char path[NODE_PATH]);
/* Whether a content type is that of a stream of events. */
static inline bool gateway_is_stream(const char *type)
{
    return !strncmp(type, "text/event-stream", 17);
}
/* Appends a DOL value as JSON. Returns false, and appends nothing, if serialisation fails. */
bool gateway_append_json(Gateway *gateway, node_Bytes *text, const dol_Type *type,
                         const void *value);
__attribute__((format(printf, 2, 3))) void gateway_appendf(node_Bytes *text, const char *format,
                                                           ...);
/* Returns the value of a non-negative JSON number, or 0 if `v` is NULL or anything else. */
uint64_t gateway_json_unsigned(const JsonValue *v);
void gateway_add_string(node_Bytes *text, const char *value, size_t len); /* as JSON */
/* Returns the offset behind the string that begins at `at`, in JSON that was parsed successfully.
 */
uint32_t gateway_string_end(const node_Bytes *text, uint32_t at);

#endif
