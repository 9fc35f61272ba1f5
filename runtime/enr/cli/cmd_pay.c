/* enr credits pay, reserve, payment, price and drain: clients of the local node's HTTP API. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <node/api.h>

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { DRAIN_TIMEOUT_S = 60, NOTICE_DELAY_MS = 5000 };

bool enr_is_node(const char *text)
{
    size_t len = strlen(text);
    return len && len <= NODE_NAME_MAX && strspn(text, ENR_NODE_CHARS) == len;
}

/* ---- enr credits pay, enr credits reserve ---- */

static const char pay_usage[] =
    "usage: enr credits pay NODE AMOUNT [OPTION]...\n"
    "       enr credits reserve NODE AMOUNT [OPTION]...\n"
    "       enr credits pay RESERVATION [OPTION]...\n"
    "\n"
    "'enr credits pay' pays another node for work. 'enr credits reserve' reserves the credits at\n"
    "the current price; the reservation expires after five minutes unless it is spent with 'enr\n"
    "credits pay'. NODE is a node's name, its id, or at least four leading digits of its id. The\n"
    "payer also pays a surcharge and a 2% tax, and 10 credits must remain in its wallet. The\n"
    "command retries until the outcome is known, and never pays twice.\n"
    "\n" ENR_PAYMENT_OPTIONS;

static void print_success(const node_api_PaymentResponse *result)
{
    if (enr_is(result->status, "paid"))
        printf("Paid %" PRIu64 " %s.\n", result->price, NODE_PLURAL(result->price, "credit"));
    else
        printf("Reserved %" PRIu64
               " %s for five minutes. To spend them:\n\n    enr credits pay %.*s\n",
               result->price, NODE_PLURAL(result->price, "credit"),
               ENR_TEXT(result->reservation.value));
}

static int pay_or_reserve(int argc, char **argv, bool pays)
{
    char path[300];
    enr_Request request;
    uint64_t number = 0;
    int code;
    if (!enr_begin_payment(argc, argv, pay_usage, pays ? 1 : 2, 2, &request, &code))
        return code;
    char **args = request.args.words;
    bool ok = enr_read_number(args[request.args.count - 1], UINT64_MAX, &number);
    if (request.args.count == 1)
        snprintf(path, sizeof path, "/v1/pay?reservation=%" PRIu64, number);
    else
        snprintf(path, sizeof path, "/v1/%s?to=%.63s&amount=%" PRIu64, argv[0], args[0], number);
    if (pays && request.args.count == 2)
        request.payment.purchase = number;
    if (!ok || (request.args.count == 2 && !enr_is_node(args[0])))
        code = enr_error("'enr %s' expects a node name and an integer number of credits",
                         enr_full_name(argv[0]));
    else
        code = enr_send_payment(&request, path);
    /* The exit status tells whether the payment was made, even if its details are unreadable. */
    node_api_PaymentResponse result;
    if (!code && !request.json && !enr_decode(&request, &node_api_PaymentResponse_type, &result))
        print_success(&result);
    enr_end(&request);
    return code;
}

int cmd_pay(int argc, char **argv)
{
    return pay_or_reserve(argc, argv, true);
}

int cmd_reserve(int argc, char **argv)
{
    return pay_or_reserve(argc, argv, false);
}

/* ---- enr credits payment ---- */

static const char payment_usage[] =
    "usage: enr credits payment KEY [--timeout S] [--config FILE] [--json]\n"
    "\n"
    "Looks up the outcome of this node's payment, reservation or order with an idempotency key.\n"
    "If no request has used the key, the ledger blocks it, so that no delayed request can pay.\n"
    "\n"
    "Exit status: 0 if the request succeeded, 1 if it was refused or not found, 2 on a usage\n"
    "error or if the node is not running, 3 if the outcome is still unknown after S seconds\n"
    "(default: 30).\n";

/* Prints a stored outcome. The reservation, order or trade may have ended since. */
static void print_outcome(const node_api_PaymentResponse *result)
{
    if (enr_is(result->status, "paid"))
        print_success(result);
    else if (enr_is(result->status, "reserved"))
        printf("Reserved %" PRIu64
               " %s as reservation %.*s, which may since have been spent or have "
               "expired.\n",
               result->price, NODE_PLURAL(result->price, "credit"),
               ENR_TEXT(result->reservation.value));
    else
        printf(
            "The market accepted the request for order or trade %.*s; 'enr market' shows what is "
            "still open.\n",
            ENR_TEXT(result->order.value));
}

int cmd_payment(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin_payment(argc, argv, payment_usage, 1, 1, &request, &code))
        return code;
    if (*request.payment.key)
        return enr_error("'enr credits payment' takes the key as its argument, not with --key");
    if (!client_is_key(*request.args.words))
        return enr_error("invalid key: %s", CLIENT_KEY_SYNTAX);
    snprintf(request.payment.key, sizeof request.payment.key, "%s", *request.args.words);
    code = enr_send_payment(&request, NULL);
    node_api_PaymentResponse result;
    if (!code && !request.json && !enr_decode(&request, &node_api_PaymentResponse_type, &result))
        print_outcome(&result);
    enr_end(&request);
    return code;
}

/* ---- enr credits price ---- */

static const char price_usage[] =
    "usage: enr credits price BUYER SELLER [AMOUNT] [--config FILE] [--json]\n"
    "\n"
    "Quotes what BUYER would currently pay SELLER for work worth AMOUNT credits (default: 100).\n"
    "The surcharge depends on the network entropy that the buyer measures.\n"
    "\n"
    "Exit status: 0 on success, 1 if the buyer does not currently buy from the seller, 2 on a\n"
    "usage error or if the node does not respond.\n";

int cmd_price(int argc, char **argv)
{
    char path[300];
    enr_Request request;
    uint64_t amount = 100;
    int code;
    if (!enr_begin(argc, argv, price_usage, 2, 3, &request, &code))
        return code;
    char **args = request.args.words;
    snprintf(path, sizeof path, "/v1/price?from=%.63s&to=%.63s&amount=%s", args[0], args[1],
             request.args.count == 3 ? args[2] : "100");
    if (!enr_is_node(args[0]) || !enr_is_node(args[1]) ||
        (request.args.count == 3 && !enr_read_number(args[2], UINT64_MAX / 100, &amount)))
        code = enr_error(
            "'enr credits price' expects two node names and, optionally, an integer number of "
            "credits");
    else
        code = enr_request(&request, "GET", path);
    node_api_PriceResponse quote;
    bool is_priced = !strcmp(client_string(request.response.json, "status"), "priced");
    if (!code && !enr_print_json(&request) &&
        !(code = enr_decode(&request, &node_api_PriceResponse_type, &quote))) {
        uint64_t total = amount + quote.surcharge + quote.tax;
        if (is_priced)
            printf("%" PRIu64 " %s: %" PRIu64 " for the seller, %" PRIu64 " surcharge, %" PRIu64
                   " tax.\n",
                   total, NODE_PLURAL(total, "credit"), amount, quote.surcharge, quote.tax);
        else
            puts("No quote: the seller is unreachable, isolated or draining.");
    }
    code = code || is_priced ? code : ENR_EXIT_VIOLATION;
    enr_end(&request);
    return code;
}

/* ---- enr admin drain ---- */

static const char drain_usage[] =
    "usage: enr admin drain [off] [--config FILE] [--json]\n"
    "\n"
    "Prepares the local node for maintenance and waits until it is safe to stop: other nodes take\n"
    "over as leader and voter, and the node accepts no new work. 'enr admin drain off' or a\n"
    "restart returns the node to service.\n"
    "\n"
    "Exit status: 0 on success, 1 if the node has not drained after a minute, 2 on a usage error\n"
    "or if the node does not respond.\n";

/* Returns the reason why the node cannot be stopped yet, or NULL once it has drained. It reads
   the JSON, which --json prints without decoding it. */
static const char *drain_blocker(const JsonValue *status)
{
    const JsonValue *node_status = client_member(status, "node");
    if (client_is_true(status, "is_leader"))
        return "is still the leader of its region";
    if (client_is_true(status, "is_voter"))
        return "is still a voter";
    return strcmp(client_string(node_status, "pending_requests"), "0")
               ? "still has pending requests"
               : NULL;
}

int enr_await_drain(enr_Request *request, const char **blocker)
{
    *blocker = "has not drained";
    for (int i = 0; *blocker && i < 2 * DRAIN_TIMEOUT_S; i++) {
        if (i)
            usleep(500000);
        int code = enr_request(request, "GET", "/v1/status");
        if (code)
            return code;
        *blocker = drain_blocker(request->response.json);
        if (*blocker && i == NOTICE_DELAY_MS / 500)
            fprintf(stderr, "enr: the node %s; waiting up to %d s\n", *blocker, DRAIN_TIMEOUT_S);
    }
    return ENR_EXIT_OK;
}

static int wait_until_drained(enr_Request *request)
{
    const char *blocker;
    int code = enr_await_drain(request, &blocker);
    if (code)
        return code;
    if (request->json)
        fputs(request->response.body, stdout);
    else if (blocker)
        printf("The node %s, and no other node can take over now. Stopping it may "
               "interrupt service.\n",
               blocker);
    else
        puts("The node has drained and can be stopped.");
    return blocker ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}

int cmd_drain(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, drain_usage, 0, 1, &request, &code))
        return code;
    bool off = request.args.count == 1 && !strcmp(*request.args.words, "off");
    if (request.args.count == 1 && !off)
        code = enr_error("the only argument of 'enr admin drain' is 'off'");
    else
        code = enr_request(&request, "POST", off ? "/v1/drain?on=false" : "/v1/drain");
    if (!code && !off)
        code = wait_until_drained(&request);
    enr_end(&request);
    return code;
}
