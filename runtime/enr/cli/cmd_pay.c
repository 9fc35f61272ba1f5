/* enr pay, reserve, price, drain, rekey and revoke: what the node of this machine is to do. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { TIMEOUT = 60 /* s that a node may take to give its duties to others */ };

static bool is_name(const char *text)
{
    size_t len = strlen(text);
    return len >= 4 && len <= NODE_NAME && strspn(text, "0123456789abcdef") == len;
}

/* ---- enr pay, enr reserve ---- */

static const char pay_usage[] =
    "usage: enr pay NODE AMOUNT [--config FILE] [--json]\n"
    "       enr reserve NODE AMOUNT [--config FILE] [--json]\n"
    "       enr pay RESERVATION [--config FILE] [--json]\n"
    "\n"
    "Pays another node for work, or sets the credits aside at the present price. They are\n"
    "free again after five minutes, unless 'enr pay' was given the number of the reservation.\n"
    "NODE is a name or its beginning.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   enr.toml of the node ($ENR_CONFIG, or ~/.enr/enr.toml)\n"
    "  -j, --json          print the answer as JSON\n"
    "  -h, --help          print this\n"
    "\n"
    "Exit status: 0; 1: it was not paid or reserved; 2: the node does not run, or the command\n"
    "line is wrong; 3: nobody answered in time, so it may have been paid.\n";

static int print_end(const enr_Request *request)
{
    const char *end = client_string(request->response.json, "end"),
               *price = client_string(request->response.json, "price");
    bool good = !strcmp(end, "paid") || !strcmp(end, "held");
    if (request->json)
        fputs(request->response.body, stdout);
    else if (!strcmp(end, "paid"))
        printf("Paid, for %s credits.\n", price);
    else if (good)
        printf("%s credits are set aside for five minutes. This pays with them:\n\n"
               "    enr pay %s\n",
               price, client_string(request->response.json, "reservation"));
    else if (!strcmp(end, "refused"))
        puts("Refused: the credits do not suffice, or the node is silent, isolated or drained.");
    else if (!strcmp(end, "unavailable"))
        puts("The books did not answer in time. It may have been paid nevertheless: 'enr balance' "
             "tells.");
    else
        puts("Not done in time: the credits are free again.");
    return good ? ENR_EXIT_OK : !strcmp(end, "unavailable") ? ENR_EXIT_UNKNOWN : ENR_EXIT_VIOLATION;
}

static int pay_or_reserve(int argc, char **argv, bool pays)
{
    char path[200];
    enr_Request request;
    uint64_t number = 0;
    int code;
    if (!enr_begin(argc, argv, pay_usage, pays ? 1 : 2, 2, &request, &code))
        return code;
    char **args = argv + optind;
    bool good = enr_read_number(args[request.arg_count - 1], UINT64_MAX, &number);
    if (request.arg_count == 1)
        snprintf(path, sizeof path, "/v1/pay?reservation=%" PRIu64, number);
    else
        snprintf(path, sizeof path, "/v1/%s?to=%.40s&amount=%" PRIu64, argv[0], args[0], number);
    if (!good || (request.arg_count == 2 && !is_name(args[0])))
        code =
            enr_error("'enr %s' needs the name of a node and a whole number of credits", argv[0]);
    else
        code = enr_request(&request, "POST", path);
    if (!code)
        code = print_end(&request);
    client_response_free(&request.response);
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

/* ---- enr price ---- */

static const char price_usage[] =
    "usage: enr price BUYER SELLER [AMOUNT] [--config FILE] [--json]\n"
    "\n"
    "Tells what the buyer would pay now for work of the seller that is worth AMOUNT (100)\n"
    "credits. The surcharge follows the entropy that the buyer measures around it.\n"
    "\n"
    "Exit status: 0; 1: the buyer does not buy from this seller now; 2: the node did not\n"
    "answer, or the command line is wrong.\n";

int cmd_price(int argc, char **argv)
{
    char path[200];
    enr_Request request;
    uint64_t amount = 100;
    int code;
    if (!enr_begin(argc, argv, price_usage, 2, 3, &request, &code))
        return code;
    char **args = argv + optind;
    snprintf(path, sizeof path, "/v1/price?from=%.40s&to=%.40s&amount=%s", args[0], args[1],
             request.arg_count == 3 ? args[2] : "100");
    if (!is_name(args[0]) || !is_name(args[1]) ||
        (request.arg_count == 3 && !enr_read_number(args[2], UINT64_MAX / 100, &amount)))
        code = enr_error("'enr price' needs the names of two nodes, and a whole number of credits");
    else
        code = enr_request(&request, "GET", path);
    if (!code) {
        uint64_t surcharge = client_u64(request.response.json, "surcharge");
        uint64_t tax = client_u64(request.response.json, "tax");
        code = strcmp(client_string(request.response.json, "end"), "priced") ? ENR_EXIT_VIOLATION
                                                                             : ENR_EXIT_OK;
        if (request.json)
            fputs(request.response.body, stdout);
        else if (code)
            puts("The buyer does not buy from this node now: it is silent, isolated or drained.");
        else
            printf("%" PRIu64 " credits: %" PRIu64 " for the seller, %" PRIu64
                   " surcharge, %" PRIu64 " tax.\n",
                   amount + surcharge + tax, amount, surcharge, tax);
    }
    client_response_free(&request.response);
    return code;
}

/* ---- enr drain ---- */

static const char drain_usage[] =
    "usage: enr drain [off] [--config FILE] [--json]\n"
    "\n"
    "Gives the duties of this machine's node to others before maintenance, and waits until it\n"
    "can be stopped: another node leads and votes in its place, and it gets no more work.\n"
    "When it starts again, or with 'off', it takes part as before.\n"
    "\n"
    "Exit status: 0; 1: it still has duties after a minute; 2: the node did not answer, or the\n"
    "command line is wrong.\n";

/* Returns what the node still has to do, or NULL. */
static const char *duty_of(const JsonValue *status)
{
    const JsonValue *node_status = client_member(status, "picture");
    if (client_is_true(status, "leads"))
        return "leads its region";
    if (client_is_true(status, "votes"))
        return "keeps the books";
    return strcmp(client_string(node_status, "busy"), "0") ? "has orders under way" : NULL;
}

static int wait_until_free(enr_Request *request)
{
    const char *duty = "has duties";
    for (int i = 0; duty && i < 2 * TIMEOUT; i++) {
        if (i)
            usleep(500000);
        int code = enr_request(request, "GET", "/v1/status");
        if (code)
            return code;
        duty = duty_of(request->response.json);
    }
    if (request->json)
        fputs(request->response.body, stdout);
    else if (duty)
        printf("It still %s, because no other node can do that now. Stop it only if the others can "
               "wait.\n",
               duty);
    else
        puts("It has no duties any more and can be stopped.");
    return duty ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}

int cmd_drain(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, drain_usage, 0, 1, &request, &code))
        return code;
    bool off = request.arg_count == 1 && !strcmp(argv[optind], "off");
    if (request.arg_count == 1 && !off)
        code = enr_error("'enr drain' knows only 'off'");
    else
        code = enr_request(&request, "POST", off ? "/v1/drain?on=false" : "/v1/drain");
    if (!code && !off)
        code = wait_until_free(&request);
    client_response_free(&request.response);
    return code;
}

/* ---- enr rekey ---- */

static const char rekey_usage[] =
    "usage: enr rekey [CREDITS] [--config FILE]\n"
    "\n"
    "Replaces the key of this machine's node, because the old one leaked: the node gets a new\n"
    "name, takes its credits along, and ends; then start it again. No other node deals with\n"
    "the old key any more. CREDITS is how many to take along, if this node keeps no books.\n"
    "\n"
    "If it is unknown whether the new key has got the credits, try again. CREDITS is 0 if it\n"
    "has them already.\n"
    "\n"
    "Exit status: 0; 1: the credits could not be paid to the new key, and nothing has changed;\n"
    "2: the node does not run, or the command line is wrong; 3: nobody answered in time, so\n"
    "the new key may have the credits.\n";

/* Finds out how many credits the node can pay, so that the tax is left. Returns false if it does
   not know, because it keeps no books. */
static bool own_credits(const JsonValue *status, uint64_t *credits)
{
    const JsonValue *owned = client_member(client_member(status, "picture"), "owned");
    const JsonValue *mine = client_member(owned, client_string(status, "name"));
    uint64_t all = mine ? client_u64(mine, "amount") : 0;
    *credits = all ? (all - 1) / 51 * 50 + (all - 1) % 51 * 50 / 51 : 0;
    return owned && owned->len;
}

int cmd_rekey(int argc, char **argv)
{
    char path[100];
    enr_Request request;
    uint64_t credits = 0;
    int code;
    if (!enr_begin(argc, argv, rekey_usage, 0, 1, &request, &code))
        return code;
    if (request.arg_count == 1 && !enr_read_number(argv[optind], UINT64_MAX, &credits)) {
        code = enr_error("'%s' is not a number of credits", argv[optind]);
    } else if (request.arg_count) {
        code = ENR_EXIT_OK;
    } else {
        code = enr_request(&request, "GET", "/v1/status");
        if (!code && !own_credits(request.response.json, &credits))
            code = enr_error("this node does not know its credits: 'enr balance' on another one "
                             "does; then use 'enr rekey CREDITS'");
    }
    snprintf(path, sizeof path, "/v1/rekey?credits=%" PRIu64, credits);
    if (!code)
        code = enr_request(&request, "POST", path);
    if (!code && !strcmp(client_string(request.response.json, "end"), "paid"))
        puts("The node has a new key, and takes its credits along. It ends now; start it again.");
    else if (!code)
        code = print_end(&request);
    client_response_free(&request.response);
    return code;
}

/* ---- enr revoke ---- */

static const char revoke_usage[] =
    "usage: enr revoke NODE [--config FILE]\n"
    "\n"
    "Excludes a node whose key leaked, for ever: no node deals with it any more. Only the node\n"
    "itself can do that, and the one that has admitted it.\n";

int cmd_revoke(int argc, char **argv)
{
    char path[100];
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, revoke_usage, 1, 1, &request, &code))
        return code;
    snprintf(path, sizeof path, "/v1/revoke?node=%.40s", argv[optind]);
    if (!is_name(argv[optind]))
        code = enr_error("'enr revoke' needs the name of a node");
    else
        code = enr_request(&request, "POST", path);
    if (!code)
        puts("The key is revoked. All nodes that run learn it now, the others later.");
    client_response_free(&request.response);
    return code;
}
