/* The blocking HTTP client for a node's JSON API. Private to libenr and the enr program. */
#ifndef ENR_CLIENT_HTTP_H
#define ENR_CLIENT_HTTP_H

#include "util/json.h"

#include <sys/un.h>

/* The name of the Unix socket in a node's data directory on which the node serves its API. */
#define CLIENT_SOCKET_NAME "enr.sock"

enum { CLIENT_MAX_JSON_DEPTH = 100 };

/* The address of a node's API socket. */
typedef struct client_Address {
    struct sockaddr_un socket;
    /* A path that is too long for sun_path is abbreviated to /proc/self/fd/N/enr.sock, where N is
       this descriptor of the directory. Otherwise it is -1. */
    int directory_fd;
} client_Address;

/* Computes the address of the socket in `directory`. The address is valid in this process until
   client_address_close. On failure, returns false and sets errno. */
bool client_address_open(client_Address *address, const char *directory);
void client_address_close(client_Address *address); /* preserves errno */
/* Returns a blocking socket that is connected to the node in `directory`, or -1 with errno set. The
   timeout applies to connecting and to each send. */
int client_connect(const char *directory, unsigned timeout_s);

typedef struct client_Request {
    const char *directory; /* the node's data directory */
    const char *method, *path;
    const char *key; /* the idempotency key, or NULL */
    const void *body;
    size_t body_len;
    unsigned timeout_s; /* for receiving the whole response */
    /* Called once if the response has not begun after two seconds. May be NULL. */
    void (*on_delay)(const struct client_Request *request);
} client_Request;

typedef struct client_Response {
    int status;            /* HTTP status code, or 0 if no complete response arrived */
    bool sent;             /* the whole request was sent, so the node may have executed it */
    int connect_error;     /* the errno value if connecting failed, otherwise 0 */
    char *body;            /* NUL-terminated; NULL if `status` is 0 */
    const JsonValue *json; /* the parsed body; NULL if the body is missing or is not JSON */
    Arena *arena;          /* owns `json` */
} client_Response;

/* Sends a request on a new connection and waits for the response. Signals do not interrupt the
   wait. Free the result with client_response_free, even after a failure. */
client_Response client_send(const client_Request *request);
/* Frees a response and zeroes it. A zeroed response may be freed again. */
void client_response_free(client_Response *response);

/* Returns the time of the monotonic clock. */
int64_t client_now_ms(void);

/* Accessors for the members of a JSON object. They tolerate a NULL object, a missing key and a
   value of the wrong type, so that an unexpected response cannot crash the caller. */

const JsonValue *client_member(const JsonValue *object, const char *key); /* or NULL */
/* Returns the member `key` as text if it is a string or a number, and "" otherwise. */
const char *client_string(const JsonValue *object, const char *key);
/* Returns the member `key` if it is an unsigned integer or a string of decimal digits, and 0
   otherwise. */
uint64_t client_u64(const JsonValue *object, const char *key);
bool client_is_true(const JsonValue *object, const char *key);
/* Returns an array member, or an empty array. Never returns NULL. */
const JsonValue *client_array(const JsonValue *object, const char *key);
/* Returns the first object of `array` whose member `key` has the text `value`, or NULL. */
const JsonValue *client_find(const JsonValue *array, const char *key, const char *value);

#endif
