/* Helpers for the commands that run or query a real node. */
#ifndef ENR_CLI_NODE_COMMANDS_H
#define ENR_CLI_NODE_COMMANDS_H

#include "enr/base/common/log.h"
#include "enr/cli/commands.h"
#include "enr/cli/options.h"
#include "enr/cli/table.h"
#include "enr/client/payment.h"
#include "enr/platform/config/config.h"

#include <paths/doctor.h>

enum { ENR_REQUEST_TIMEOUT_S = 60 };

/* <node/api.h> defines these types. */
typedef struct node_api_StatusResponse enr_Status;
typedef struct node_api_Peer enr_Peer;

/* The arguments of "%.*s" for a dol_String, whose `data` may be NULL if it is empty. */
#define ENR_TEXT(string) (int)(string).len, (string).len ? (string).data : ""
/* Iterates over a decoded list or set. Those are contiguous, unlike the ones in a system's state.
 */
#define ENR_EACH(Type, item, list) \
    for (const Type *item = (list).data; item && item < (list).data + (list).len; item++)

/* Returns the first element of such a list whose string `member` equals `key`, or NULL. */
#define ENR_FIND(Type, list, member, key) \
    ((const Type *)enr_find((list).data, (list).len, sizeof(Type), offsetof(Type, member), key))
const void *enr_find(const void *items, size_t count, size_t size, size_t offset, dol_String key);

static inline bool enr_is(dol_String string, const char *text)
{
    return dol_string_equal(string, dol_str(text));
}

/* The state of a command that sends requests to the local node. */
typedef struct enr_Request {
    enr_Args args;
    node_Config config;
    bool json; /* --json: print the response body unchanged */
    /* the response to the last request; the command frees it before it returns */
    client_Response response;
    dol_Context *memory;    /* owns the values of enr_decode, until enr_end */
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
/* Stores the response of a successful request as a value of `type`. Its strings are escaped for
   printing, and so may violate the type's constraints. The value of an absent Option is all zeros,
   as is the whole value after an error. Returns the exit status, after reporting an error. */
int enr_decode(enr_Request *request, const dol_Type *type, void *value);
/* enr_request, followed by enr_decode. */
int enr_ask(enr_Request *request, const char *method, const char *path, const dol_Type *type,
            void *value);
/* Like enr_ask with GET, for a node that need not respond. Unless request->response.status is 200,
   the value is all zeros, and that is no error. */
int enr_ask_quietly(enr_Request *request, const char *path, unsigned timeout_s,
                    const dol_Type *type, void *value);
bool enr_print_json(const enr_Request *request); /* prints the response if --json was given */
void enr_end(enr_Request *request);              /* frees the response and all decoded values */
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
const enr_Peer *enr_peer_of(const enr_Status *status, dol_String id); /* or NULL */
dol_String enr_name_of(const enr_Status *status, dol_String id);      /* or `id` */
bool enr_has_right(const enr_Peer *peer, const char *right);
const char *enr_role_of(const enr_Peer *peer); /* "admin", "member" or "guest" */

/* A command that reads a ledger. */
typedef struct enr_ReadCommand {
    const char *usage, *route;
    bool takes_node;      /* whether the command has the optional argument NODE */
    const dol_Type *type; /* of the response of `route` */
    void (*print)(const enr_Status *status, const void *response);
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
void enr_describe_age(dol_Option_UInt64 age_ms, char text[ENR_AGE_BYTES]);
void enr_print_staleness(dol_String source,
                         dol_Option_UInt64 age_ms); /* unless the leader has answered */

/* Returns the finding with this code, or NULL. */
const paths_doctor_Finding *enr_finding(const enr_Status *status, const char *code);
void enr_print_findings(const enr_Status *status); /* as warnings */
/* Prints the reachability matrix, unless the node has no peers. */
void enr_print_matrix(const enr_Status *status);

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
