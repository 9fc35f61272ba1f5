/* The commands for trading in the region's resource market. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <inttypes.h>
#include <stdlib.h>

/* ---- enr market bid, enr market ask ---- */

static const char trade_usage[] =
    "usage: enr market bid RESOURCE UNITS PRICE [SECONDS] [OPTION]...\n"
    "       enr market ask RESOURCE UNITS PRICE [SECONDS] [OPTION]...\n"
    "\n"
    "Places a limit order to buy (bid) or sell (ask) units of cpu, memory, gpu, storage or\n"
    "bandwidth at PRICE credits per unit or better. Unfilled units stay in the order book for\n"
    "SECONDS (default: 3600, maximum: 86400). A bid reserves its full price and has no fee. The\n"
    "seller pays the tax, and a fee of 0.5% to 2.5%.\n"
    "\n"
    "The price of a trade stays in escrow until the buyer confirms delivery. It returns to the\n"
    "buyer after 24 hours without a confirmation. See 'enr market confirm --help'.\n"
    "\n" ENR_PAYMENT_OPTIONS;

static const char *unit_of(const char *count)
{
    return strcmp(count, "1") ? "units" : "unit";
}

static const char *credit_of(const char *count)
{
    return strcmp(count, "1") ? "credits" : "credit";
}

/* Prints the fills of an order for `units` units, and what happened to the unfilled units. */
static void print_trades(const JsonValue *response, const JsonValue *status, bool buys,
                         uint64_t units)
{
    const JsonValue *trades = client_array(response, "trades");
    const char *open_units = client_string(response, "open_units"),
               *order = client_string(response, "order");
    uint64_t unlisted = client_u64(response, "unlisted_units");
    uint64_t dropped = units - unlisted - client_u64(response, "open_units");
    for (uint32_t i = 0; i < trades->len; i++) {
        const JsonValue *trade = &trades->items[i];
        const char *count = client_string(trade, "units");
        printf("%s %s: %s %s for %s %s each.\n", buys ? "Bought from" : "Sold to",
               enr_name_of(status, client_string(trade, "with")), count, unit_of(count),
               client_string(trade, "price"), credit_of(client_string(trade, "price")));
        printf(buys ? "  The price is in escrow. After delivery, run: enr market confirm %s\n"
                    : "  The price is in escrow until the buyer confirms trade %s.\n",
               client_string(trade, "id"));
        dropped -= client_u64(trade, "units");
    }
    if (unlisted)
        printf("%s %" PRIu64 "%s %s for %s %s in total; 'enr market' lists the trades.\n",
               buys ? "Bought" : "Sold", unlisted, trades->len ? " more" : "",
               unit_of(client_string(response, "unlisted_units")),
               client_string(response, "unlisted_price"),
               credit_of(client_string(response, "unlisted_price")));
    if (dropped)
        printf("%" PRIu64 " unfilled %s dropped: the order book already has 100 better orders.\n",
               dropped, dropped == 1 ? "unit was" : "units were");
    if (strcmp(open_units, "0") != 0)
        printf("%s %s open in the market. To cancel the order:\n\n    enr market cancel %s\n",
               open_units, strcmp(open_units, "1") ? "units are" : "unit is", order);
}

/* Whether `text` needs no escaping in a URL. The node validates the resource name itself. */
static bool is_lowercase(const char *text)
{
    return text[strspn(text, "abcdefghijklmnopqrstuvwxyz")] == 0;
}

static int place_order(int argc, char **argv, bool buys)
{
    char path[200];
    enr_Request request;
    uint64_t units, price, seconds = 3600;
    int code;
    if (!enr_begin_payment(argc, argv, trade_usage, 3, 4, &request, &code))
        return code;
    char **args = request.args.words;
    bool ok = is_lowercase(args[0]) && enr_read_number(args[1], UINT64_MAX, &units) &&
              enr_read_number(args[2], UINT64_MAX, &price) &&
              (request.args.count == 3 || enr_read_number(args[3], UINT64_MAX, &seconds));
    snprintf(path, sizeof path,
             "/v1/%s?resource=%.20s&units=%" PRIu64 "&price=%" PRIu64 "&seconds=%" PRIu64, argv[0],
             args[0], ok ? units : 0, ok ? price : 0, seconds);
    if (ok)
        code = enr_send_payment(&request, path);
    else
        code = enr_error("'enr %s' needs cpu, memory, gpu, storage or bandwidth, followed by "
                         "integers for the units and the price",
                         argv[0]);
    if (!code && !request.json) {
        client_Response result = request.response;
        request.response = (client_Response){0};
        /* The order is placed even if this request fails. Ids then replace the names. */
        if (client_array(result.json, "trades")->len)
            enr_request(&request, "GET", "/v1/status");
        print_trades(result.json, request.response.json, buys, units);
        client_response_free(&result);
    }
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

/* ---- enr market cancel, confirm, refund and dispute ---- */

static const char cancel_usage[] =
    "usage: enr market cancel ORDER [OPTION]...\n"
    "\n"
    "Cancels a market order and releases the credits reserved for it.\n"
    "\n" ENR_PAYMENT_OPTIONS;

static const char escrow_usage[] =
    "usage: enr market confirm TRADE [OPTION]...\n"
    "       enr market refund TRADE [OPTION]...\n"
    "       enr market dispute TRADE [OPTION]...\n"
    "\n"
    "The price of a market trade stays in escrow until the buyer runs 'enr market confirm', which pays\n"
    "the seller. It returns to the buyer if the seller runs 'enr market refund', or after 24 hours.\n"
    "\n"
    "A seller that has delivered but is not paid can run 'enr market dispute' within those 24 hours.\n"
    "This adds a bond equal to the price to the escrow. A confirmation or a refund returns the\n"
    "bond. If neither happens within 7 days, the buyer loses the price and the seller the bond.\n"
    "\n"
    "'enr market' lists the open trades.\n"
    "\n" ENR_PAYMENT_OPTIONS;

/* Runs a command whose only argument is the number of an order or a trade, as `noun` says. */
static int amend(int argc, char **argv, const char *usage, const char *noun, const char *success)
{
    char path[100];
    enr_Request request;
    uint64_t id;
    int code;
    if (!enr_begin_payment(argc, argv, usage, 1, 1, &request, &code))
        return code;
    if (enr_read_number(*request.args.words, INT64_MAX, &id)) {
        snprintf(path, sizeof path, "/v1/%s?%s=%" PRIu64, argv[0], noun, id);
        code = enr_send_payment(&request, path);
    } else {
        code = enr_error(
            "'enr %s' expects %s %s number, as printed by 'enr market bid' or 'enr market ask'",
            argv[0], *noun == 'o' ? "an" : "a", noun);
    }
    if (!code && !request.json)
        puts(success);
    client_response_free(&request.response);
    return code;
}

int cmd_cancel(int argc, char **argv)
{
    return amend(argc, argv, cancel_usage, "order", "The order is cancelled.");
}

int cmd_confirm(int argc, char **argv)
{
    return amend(argc, argv, escrow_usage, "trade",
                 "The delivery is confirmed, and the seller is paid.");
}

int cmd_refund(int argc, char **argv)
{
    return amend(argc, argv, escrow_usage, "trade", "The price is returned to the buyer.");
}

int cmd_dispute(int argc, char **argv)
{
    return amend(argc, argv, escrow_usage, "trade",
                 "The bond is posted. Unless the buyer confirms or you refund within 7 days, both "
                 "of you lose the credits.");
}

/* ---- enr market ---- */

static const char market_usage[] =
    "usage: enr market [--region N] [--stale] [--config FILE] [--json]\n"
    "\n"
    "Shows a region's order books, best orders first, and the latest price in each. Then lists\n"
    "the trades whose price is in escrow. It works on any node, but needs a majority of the\n"
    "region's voters. --stale works only on a voter.\n"
    "\n" ENR_READ_OPTIONS;

static const char *amount_of(const JsonValue *order)
{
    return client_string(client_member(order, "price"), "amount");
}

static void print_orders(const JsonValue *status, const char *kind, const JsonValue *orders)
{
    for (uint32_t i = 0; i < orders->len; i++) {
        const JsonValue *order = &orders->items[i];
        const char *count = client_string(order, "quantity");
        printf("  %-5s%8s %-5s for %8s %-7s each   %s, order %s\n", kind, count, unit_of(count),
               amount_of(order), credit_of(amount_of(order)),
               enr_name_of(status, client_string(order, "node")), client_string(order, "id"));
    }
}

static void print_quote(const JsonValue *quote)
{
    if (quote && quote->kind == JSON_OBJECT)
        printf("  suggested prices: bid %s, ask %s\n",
               client_string(client_member(quote, "bid"), "amount"),
               client_string(client_member(quote, "ask"), "amount"));
}

static void print_order_books(const JsonValue *status, const JsonValue *markets)
{
    for (uint32_t i = 0; i < markets->len; i++) {
        const JsonValue *market = &markets->items[2 * i + 1],
                        *trades = client_array(market, "trades");
        printf("%s", markets->items[2 * i].text);
        if (trades->len)
            printf(": the latest price was %s", amount_of(&trades->items[trades->len - 1]));
        putchar('\n');
        print_quote(client_member(market, "quote"));
        print_orders(status, "bid", client_array(market, "bids"));
        print_orders(status, "ask", client_array(market, "asks"));
    }
    if (!markets->len)
        puts(
            "This region has no orders or trades yet. Place an order with 'enr market bid' or 'enr market ask'.");
}

static void print_open_trades(const JsonValue *status, const JsonValue *trades)
{
    if (trades->len)
        puts("Trades in escrow:");
    for (uint32_t i = 0; i < trades->len; i++) {
        const JsonValue *trade = &trades->items[i];
        const char *count = client_string(trade, "units");
        printf("  %s buys %s %s of %s from %s for %s %s, trade %s%s\n",
               enr_name_of(status, client_string(trade, "buyer")), count, unit_of(count),
               client_string(trade, "resource"),
               enr_name_of(status, client_string(trade, "seller")),
               client_string(trade, "total_price"), credit_of(client_string(trade, "total_price")),
               client_string(trade, "id"), client_is_true(trade, "disputed") ? ", disputed" : "");
    }
}

static void print_market(const JsonValue *status, const JsonValue *reading)
{
    const JsonValue *markets = client_member(reading, "markets");
    if (markets)
        print_order_books(status, markets);
    print_open_trades(status, client_array(reading, "open_trades"));
}

int cmd_market(int argc, char **argv)
{
    return enr_run_read(argc, argv,
                        &(enr_ReadCommand){market_usage, "/v1/market", false, print_market});
}
