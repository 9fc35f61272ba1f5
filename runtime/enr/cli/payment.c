/* The options, retries and failure messages that all payment commands share. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include "enr/platform/identity/network.h"

#include <node/api.h>

#include <stdlib.h>

enum { DEFAULT_TIMEOUT_S = 30, MAX_TIMEOUT_S = 24 * 60 * 60, STATUS_TIMEOUT_S = 2 };

static void report_delay(const client_Payment *payment)
{
    if (*payment->key)
        fprintf(stderr,
                "enr: waiting for this node, its region's ledger or the payee; "
                "retrying for up to %u s with the key %s\n",
                payment->timeout_s, payment->key);
    else
        fprintf(stderr, "enr: the node on this machine does not respond; waiting up to %u s\n",
                payment->timeout_s);
}

bool enr_begin_payment(int argc, char **argv, const char *help, int min_args, int max_args,
                       enr_Request *request, int *code)
{
    uint64_t timeout_s = DEFAULT_TIMEOUT_S;
    if (!enr_begin(argc, argv, help, min_args, max_args, request, code) ||
        !enr_number_option(&request->args, "timeout", 1, MAX_TIMEOUT_S, &timeout_s))
        return false;
    const char *key = enr_option(&request->args, "key");
    if (key && !client_is_key(key)) {
        *code = enr_error("invalid --key: %s", CLIENT_KEY_SYNTAX);
        return false;
    }
    request->payment = (client_Payment){.directory = request->config.directory,
                                        .timeout_s = (unsigned)timeout_s,
                                        .on_delay = report_delay};
    snprintf(request->payment.key, sizeof request->payment.key, "%s", key ? key : "");
    return true;
}

/* Prints a key as a JSON string, or as one word for the shell. */
static void print_key(const char *key, bool json)
{
    const char *quote = json ? "\"" : key[strspn(key, ENR_NODE_CHARS)] ? "'" : "";
    fputs(quote, stdout);
    for (; *key; key++) {
        if (json && (*key == '"' || *key == '\\'))
            putchar('\\');
        if (!json && *key == '\'')
            fputs("'\\'", stdout);
        putchar(*key);
    }
    fputs(quote, stdout);
}

/* Prints the node's warnings, such as a missing quorum, which explain an unknown outcome. */
static void print_causes(const enr_Request *payment)
{
    enr_Request request = {.config = payment->config};
    enr_Status status;
    enr_ask_quietly(&request, "/v1/status", STATUS_TIMEOUT_S, &node_api_StatusResponse_type,
                    &status);
    enr_print_findings(&status);
    enr_end(&request);
}

static bool is_recovered_network(const char *directory)
{
    node_Network *network = malloc(sizeof *network);
    bool is_recovered = network && sodium_init() >= 0 && !node_load_network(directory, network) &&
                        network->recoveries;
    free(network);
    return is_recovered;
}

static void print_refusal(const enr_Request *request)
{
    const JsonValue *response = request->response.json;
    printf("Refused: %s.\n", client_string(response, "message"));
    if (!strcmp(client_string(response, "reason"), "not_found") &&
        is_recovered_network(request->config.directory))
        puts("The ledger has no keys from before 'enr admin recover'. An earlier payment with "
             "this key may be included in the balances.");
}

static void print_unknown(const enr_Request *request)
{
    const JsonValue *response = request->response.json;
    if (request->json && *client_string(response, "status")) {
        fputs(request->response.body, stdout);
    } else if (request->json) {
        fputs("{\"status\":\"unknown\",\"reason\":\"timeout\",\"key\":", stdout);
        print_key(request->payment.key, true);
        puts("}");
    } else if (!strcmp(client_string(response, "reason"), "forgotten")) {
        fputs("The outcome is unknown: the ledger no longer stores it for the key ", stdout);
        print_key(request->payment.key, false);
        puts(".");
    } else {
        print_causes(request);
        fputs("The outcome is unknown: the request may have taken effect, or may still. To find "
              "out:\n\n    enr credits payment ",
              stdout);
        print_key(request->payment.key, false);
        puts("");
    }
}

int enr_send_payment(enr_Request *request, const char *path)
{
    request->payment.path = path;
    client_response_free(&request->response);
    client_Outcome outcome = client_pay(&request->payment, &request->response);
    if (outcome == CLIENT_UNKNOWN) {
        print_unknown(request);
        return ENR_EXIT_UNKNOWN;
    }
    int code = enr_check_response(request, false);
    if (outcome == CLIENT_FAILED)
        return code ? code : enr_error("the node did not issue an idempotency key");
    if (!enr_print_json(request) && outcome == CLIENT_REFUSED)
        print_refusal(request);
    return outcome == CLIENT_REFUSED ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}
