/* enr bid, ask, cancel and market: the market of the region. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>

/* ---- enr bid, enr ask ---- */

static const char trade_usage[] =
    "usage: enr bid RESOURCE UNITS PRICE [SECONDS] [--config FILE] [--json]\n"
    "       enr ask RESOURCE UNITS PRICE [SECONDS] [--config FILE] [--json]\n"
    "\n"
    "Buys or sells units of cpu, memory, gpu, storage or bandwidth in the market of the\n"
    "region, for at most, or at least, PRICE credits each. What does not trade at once waits\n"
    "for SECONDS (3600, at most 86400). A bid sets its price aside, and costs nothing else.\n"
    "The seller pays the tax, and a fee of 0.5 to 2.5 % to the nexus.\n"
    "\n"
    "The seller gets the credits at once. The books do not know whether he delivers, so bid\n"
    "only where you trust everybody who may sell.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   enr.toml of the node ($ENR_CONFIG, or ~/.enr/enr.toml)\n"
    "  -j, --json          print the answer as JSON\n"
    "  -h, --help          print this\n"
    "\n"
    "Exit status: 0; 1: the order was refused; 2: the node does not run, or the command line\n"
    "is wrong; 3: nobody answered in time, so the order may be in the market.\n";

static const char *unit_of(const char *count)
{
    return strcmp(count, "1") ? "units" : "unit";
}

/* `units` is how many the order was for. */
static void print_trades(const JsonValue *answer, bool buys, uint64_t units)
{
    const JsonValue *trades = client_array(answer, "trades");
    const char *waiting = client_string(answer, "waiting"), *order = client_string(answer, "order");
    uint64_t further = client_u64(answer, "further_units");
    uint64_t rest = units - further - client_u64(answer, "waiting");
    for (uint32_t i = 0; i < trades->len; i++) {
        const JsonValue *trade = &trades->items[i];
        const char *count = client_string(trade, "units");
        printf("%s %.8s: %s %s for %s credits each.\n", buys ? "Bought from" : "Sold to",
               client_string(trade, "with"), count, unit_of(count), client_string(trade, "price"));
        rest -= client_u64(trade, "units");
    }
    if (further)
        printf("%s others: %" PRIu64 " more for %s credits in all.\n",
               buys ? "Bought from" : "Sold to", further, client_string(answer, "further_price"));
    if (rest)
        printf("%" PRIu64 " did not trade, and do not wait: 100 better orders do.\n", rest);
    if (strcmp(waiting, "0") != 0)
        printf("%s %s in the market. This withdraws the order:\n\n    enr cancel %s\n", waiting,
               strcmp(waiting, "1") ? "units wait" : "unit waits", order);
}

/* Reports an order that was not carried out, unless JSON is wanted. Returns the exit status. */
static int end_failed(const enr_Request *request, const char *end)
{
    bool refused = !strcmp(end, "refused");
    const JsonValue *why = client_member(request->response.json, "why");
    if (!request->json && refused)
        printf("Refused: %s.\n",
               why ? client_string(request->response.json, "why") : "nobody leads the region");
    else if (!request->json)
        puts("The books did not answer in time. 'enr market' on a node that keeps them tells "
             "whether they have the order.");
    return refused ? ENR_EXIT_VIOLATION : ENR_EXIT_UNKNOWN;
}

/* Prints the answer as JSON if that is wanted, and why an order was not carried out. Returns
   whether the caller has to describe the result. *code is the exit status. */
static bool is_done(const enr_Request *request, int *code)
{
    const char *end = *code ? "" : client_string(request->response.json, "end");
    bool traded = !strcmp(end, "traded");
    if (!*code && request->json)
        fputs(request->response.body, stdout);
    if (!*code && !traded)
        *code = end_failed(request, end);
    return traded && !request->json;
}

/* Whether a word can stand in a URL as it is. The node knows which resources there are. */
static bool is_word(const char *text)
{
    return text[strspn(text, "abcdefghijklmnopqrstuvwxyz")] == 0;
}

static int place_order(int argc, char **argv, bool buys)
{
    char path[200];
    enr_Request request;
    uint64_t units, price, seconds = 3600;
    int code;
    if (!enr_begin(argc, argv, trade_usage, 3, 4, &request, &code))
        return code;
    char **args = argv + optind;
    bool good = is_word(args[0]) && enr_read_number(args[1], UINT64_MAX, &units) &&
                enr_read_number(args[2], UINT64_MAX, &price) &&
                (request.arg_count == 3 || enr_read_number(args[3], UINT64_MAX, &seconds));
    snprintf(path, sizeof path,
             "/v1/%s?resource=%.20s&units=%" PRIu64 "&price=%" PRIu64 "&seconds=%" PRIu64, argv[0],
             args[0], good ? units : 0, good ? price : 0, seconds);
    if (good)
        code = enr_request(&request, "POST", path);
    else
        code = enr_error("'enr %s' needs cpu, memory, gpu, storage or bandwidth, and whole numbers "
                         "of units and credits",
                         argv[0]);
    if (is_done(&request, &code))
        print_trades(request.response.json, buys, units);
    client_response_free(&request.response);
    return code;
}

int cmd_bid(int argc, char **argv)
{
    return place_order(argc, argv, true);
}

int cmd_ask(int argc, char **argv)
{
    return place_order(argc, argv, false);
}

/* ---- enr cancel ---- */

static const char cancel_usage[] =
    "usage: enr cancel ORDER [--config FILE] [--json]\n"
    "\n"
    "Withdraws an order from the market, and frees the credits that it has set aside.\n"
    "\n"
    "Exit status: 0; 1: there is no such order; 2: the node does not run, or the command line\n"
    "is wrong; 3: nobody answered in time.\n";

int cmd_cancel(int argc, char **argv)
{
    char path[100];
    enr_Request request;
    uint64_t order;
    int code;
    if (!enr_begin(argc, argv, cancel_usage, 1, 1, &request, &code))
        return code;
    if (enr_read_number(argv[optind], INT64_MAX, &order)) {
        snprintf(path, sizeof path, "/v1/recall?order=%" PRIu64, order);
        code = enr_request(&request, "POST", path);
    } else {
        code = enr_error("'enr cancel' needs the number of an order, which 'enr bid' has printed");
    }
    if (is_done(&request, &code))
        puts("The order is withdrawn.");
    client_response_free(&request.response);
    return code;
}

/* ---- enr market ---- */

static const char market_usage[] =
    "usage: enr market [--config FILE] [--json]\n"
    "\n"
    "Shows the market of the region: the orders that wait, the best ones first, and the price\n"
    "of the latest trade. The node must keep books.\n"
    "\n"
    "Exit status: 0; 2: the node does not answer or keeps no books, or the command line is\n"
    "wrong.\n";

static const char *amount_of(const JsonValue *order)
{
    return client_string(client_member(order, "price"), "amount");
}

static void print_orders(const char *kind, const JsonValue *orders)
{
    for (uint32_t i = 0; i < orders->len; i++) {
        const JsonValue *order = &orders->items[i];
        const char *count = client_string(order, "quantity");
        printf("  %-5s%8s %-5s for %8s credits each   %.8s, order %s\n", kind, count,
               unit_of(count), amount_of(order), client_string(order, "node"),
               client_string(order, "id"));
    }
}

static void print_market(const JsonValue *markets)
{
    for (uint32_t i = 0; i < markets->len; i++) {
        const JsonValue *market = &markets->items[2 * i + 1],
                        *trades = client_array(market, "trades");
        printf("%s", markets->items[2 * i].text);
        if (trades->len)
            printf(": the latest price was %s", amount_of(&trades->items[trades->len - 1]));
        putchar('\n');
        print_orders("bid", client_array(market, "bids"));
        print_orders("ask", client_array(market, "asks"));
    }
    if (!markets->len)
        puts("Nobody has traded in this region yet. 'enr bid' and 'enr ask' do.");
}

int cmd_market(int argc, char **argv)
{
    enr_Request request;
    int code;
    if (!enr_begin(argc, argv, market_usage, 0, 0, &request, &code))
        return code;
    code = enr_request(&request, "GET", "/v1/status");
    const JsonValue *node_status = code ? NULL : client_member(request.response.json, "picture");
    const JsonValue *credits = client_member(node_status, "credits");
    if (!code && (!credits || credits->kind == JSON_NULL))
        code = enr_error("this node keeps no books; ask one that does ('enr status' tells)");
    else if (!code && request.json)
        fputs(request.response.body, stdout);
    else if (!code)
        print_market(client_member(node_status, "markets"));
    client_response_free(&request.response);
    return code;
}
