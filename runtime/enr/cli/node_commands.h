/* Helpers for the commands that run or query a real node. */
#ifndef ENR_CLI_NODE_COMMANDS_H
#define ENR_CLI_NODE_COMMANDS_H

#include "enr/base/common/log.h"
#include "enr/cli/options.h"
#include "enr/cli/table.h"
#include "enr/client/payment.h"
#include "enr/platform/config/config.h"

enum { ENR_REQUEST_TIMEOUT_S = 60 };

/* The state of a command that sends requests to the local node. */
typedef struct enr_Request {
    enr_Args args;
    node_Config config;
    bool json; /* --json: print the response body unchanged */
    /* the response to the last request; the command frees it before it returns */
    client_Response response;
    dol_Context *memory; /* owns the values of enr_decode, until enr_end */
    client_Payment payment; /* set by enr_begin_payment */
} enr_Request;

/* Parses the options, checks the number of positional arguments and reads the configuration.
   Returns false if the command must exit at once, with the exit status in *code. */
bool enr_begin(int argc, char **argv, const char *help, int min_args, int max_args,
               enr_Request *request, int *code);
/* The two halves of enr_begin. */
bool enr_parse_request(int argc, char **argv, const char *help, int min_args, int max_args,
                       enr_Request *request);
bool enr_read_config(const enr_Args *args, node_Config *config);
/* Returns whether args->config exists, and otherwise says how to set up a node. */
bool enr_has_config(const enr_Args *args);
/* Sends a request without a body. On success, returns ENR_EXIT_OK and leaves the parsed response in
   request->response.json, with all strings escaped for printing. Otherwise reports the error and
   returns the exit status. */
int enr_request(enr_Request *request, const char *method, const char *path);
int enr_request_with_body(enr_Request *request, const char *method, const char *path,
                          const void *body, size_t len);
/* Stores the response of a successful request as a value of `type`, whose strings are escaped for
   printing. Returns the exit status, after reporting an error. */
int enr_decode(enr_Request *request, const dol_Type *type, void *value);
/* enr_request, followed by enr_decode. */
int enr_ask(enr_Request *request, const char *method, const char *path, const dol_Type *type,
            void *value);
void enr_end(enr_Request *request); /* frees the response and all decoded values */
/* Returns "NAME=VALUE&" with the value URL-encoded, or "" if `value` is NULL. */
const char *enr_parameter(Arena *arena, const char *name, const char *value);
/* Checks request->response as enr_request does, and returns the exit status. */
int enr_check_response(enr_Request *request, bool is_post);

#define ENR_PAYMENT_OPTIONS                                                                        \
    "options:\n"                                                                                   \
    "      --key KEY       idempotency key: a request with this key takes effect at most once\n"   \
    "      --timeout S     stop retrying after S seconds (default: 30)\n"                          \
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"              \
    "  -j, --json          print the node's response as JSON\n"                                    \
    "  -h, --help          show this help\n"                                                       \
    "\n"                                                                                           \
    "Exit status: 0 on success, 1 if the request was refused, 2 on a usage error or if the node\n" \
    "is not running, 3 if the outcome is unknown ('enr credits payment KEY' looks it up).\n"

/* Like enr_begin, with the options of ENR_PAYMENT_OPTIONS. */
bool enr_begin_payment(int argc, char **argv, const char *help, int min_args, int max_args,
                       enr_Request *request, int *code);
/* Sends a payment request until its outcome is known, or looks up the key if `path` is NULL.
   Returns the exit status. It prints everything except the text for a success: the caller must
   print that if the status is ENR_EXIT_OK and --json was not given. */
int enr_send_payment(enr_Request *request, const char *path);
/* Polls the node for up to a minute until it has drained, and returns an exit status. *blocker
   becomes NULL, or a phrase such as "is still a voter". */
int enr_await_drain(enr_Request *request, const char **blocker);

/* engines.c: appends [inference] to a new enr.toml if the user has agreed, or agrees at a terminal.
   Returns the exit status. */
int enr_offer_engines(const char *config_path, bool has_agreed);
/* Has the fleet load a model as if a request waited for it. Call it repeatedly; failures are
 * ignored. */
void enr_want_model(const node_Config *config, const char *name);

/* Removes the white space from a pasted address or token, in place, and returns the string. */
char *enr_remove_white_space(char *text);
/* Reads a token from a file, or from standard input if `path` is "-", without its white space.
   Returns a string in `arena`, or NULL after reporting an error. */
char *enr_read_token(Arena *arena, const char *path);

/* Reads a date, a time in RFC 3339, or a duration that ends now, as Unix time in ms. Returns false
   after reporting an error. */
bool enr_read_time(const char *text, uint64_t *ms);

#define ENR_NODE_CHARS "abcdefghijklmnopqrstuvwxyz0123456789-."
/* Whether a string can be a node's name, id or id prefix. Such a string needs no URL encoding. */
bool enr_is_node(const char *text);
/* Returns the name of the node `id` according to a /v1/status response, or else `id`. */
const char *enr_name_of(const JsonValue *status, const char *id);
bool enr_peer_is(const JsonValue *status, const char *id, const char *property);

/* These two functions take an element of `peers` in that response. */
bool enr_has_right(const JsonValue *peer, const char *right);
const char *enr_role_of(const JsonValue *peer); /* "admin", "member" or "guest" */

/* A command that reads a ledger. */
typedef struct enr_ReadCommand {
    const char *usage, *route;
    bool takes_node; /* whether the command has the optional argument NODE */
    /* Prints the response of `route`. `status` is a /v1/status response, for the names of nodes. */
    void (*print)(const JsonValue *status, const JsonValue *reading);
} enr_ReadCommand;

#define ENR_READ_OPTIONS                                                                        \
    "options:\n"                                                                                \
    "      --region N      read the ledger of region N instead of the node's own region\n"      \
    "      --stale         read this node's copy, which may be out of date, and show its age\n" \
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"           \
    "  -j, --json          print the node's response as JSON\n"                                 \
    "  -h, --help          show this help\n"                                                    \
    "\n"                                                                                        \
    "Exit status: 0 on success, 2 on a usage error or if the node or ledger is unavailable.\n"

int enr_run_read(int argc, char **argv, const enr_ReadCommand *command);
enum { ENR_AGE_BYTES = 48 };
/* Describes the field `age_ms` of a response, for example as "up to 3 s old". */
void enr_describe_age(const JsonValue *reading, char text[ENR_AGE_BYTES]);

/* Returns the width of a column that has a heading, and the member `key` of each row. */
int enr_column_width(const JsonValue *rows, const char *key, const char *heading);

/* Returns the finding with this code in a /v1/status response, or NULL. */
const JsonValue *enr_finding(const JsonValue *status, const char *code);
/* Prints the `findings` of a /v1/status or /v1/doctor response as warnings. */
void enr_print_findings(const JsonValue *response);
/* Prints the reachability matrix of a /v1/status response, unless the node has no peers. */
void enr_print_matrix(const JsonValue *status);

enum { ENR_LINK_BYTES = 160 };
/* Stores the URL of a running node's status page, with the token from the node's data directory. */
void enr_page_link(const char *directory, const struct sockaddr_in6 *http,
                   char link[ENR_LINK_BYTES]);

/* Call it before writing to a data directory. Under sudo, the process becomes the directory's
   owner, because the node could not use a file of root's. Returns false after reporting an error.
 */
bool enr_act_as_owner(const char *directory);
int enr_lock_directory(const char *directory); /* the same, followed by node_lock_directory */

#endif
