/* The commands for trading in the region's resource market. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"

#include <node/api.h>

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

/* Prints the fills of an order for `units` units, and what happened to the unfilled units. */
static void print_trades(const node_api_PaymentResponse *result, const enr_Status *status,
                         bool buys, uint64_t units)
{
    uint64_t unlisted = result->unlisted_units, dropped = units - unlisted - result->open_units;
    ENR_EACH (node_api_Trade, trade, result->trades) {
        printf("%s %.*s: %" PRIu64 " %s for %" PRIu64 " %s each.\n",
               buys ? "Bought from" : "Sold to", ENR_TEXT(enr_name_of(status, trade->with.value)),
               trade->units, NODE_PLURAL(trade->units, "unit"), trade->price,
               NODE_PLURAL(trade->price, "credit"));
        printf(buys ? "  The price is in escrow. After delivery, run: enr market confirm %.*s\n"
                    : "  The price is in escrow until the buyer confirms trade %.*s.\n",
               ENR_TEXT(trade->id));
        dropped -= trade->units;
    }
    if (unlisted)
        printf("%s %" PRIu64 "%s %s for %" PRIu64 " %s in total; 'enr market' lists the trades.\n",
               buys ? "Bought" : "Sold", unlisted, result->trades.len ? " more" : "",
               NODE_PLURAL(unlisted, "unit"), result->unlisted_price,
               NODE_PLURAL(result->unlisted_price, "credit"));
    if (dropped)
        printf("%" PRIu64 " unfilled %s dropped: the order book already has 100 better orders.\n",
               dropped, dropped == 1 ? "unit was" : "units were");
    if (result->open_units)
        printf("%" PRIu64
               " %s open in the market. To cancel the order:\n\n    enr market cancel %.*s\n",
               result->open_units, result->open_units == 1 ? "unit is" : "units are",
               ENR_TEXT(result->order.value));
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
                         enr_full_name(argv[0]));
    node_api_PaymentResponse result;
    enr_Status status = {0};
    /* The order is placed even if the rest fails. Without the status, ids replace the names. */
    if (!code && !request.json && !enr_decode(&request, &node_api_PaymentResponse_type, &result)) {
        if (result.trades.len)
            enr_ask(&request, "GET", "/v1/status", &node_api_StatusResponse_type, &status);
        print_trades(&result, &status, buys, units);
    }
    enr_end(&request);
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
    "The price of a market trade stays in escrow until the buyer runs 'enr market confirm',\n"
    "which pays the seller. It returns to the buyer if the seller runs 'enr market refund', or\n"
    "after 24 hours.\n"
    "\n"
    "A seller that has delivered but is not paid can run 'enr market dispute' within those 24\n"
    "hours. This adds a bond equal to the price to the escrow. A confirmation or a refund\n"
    "returns the bond. If neither happens within 7 days, the buyer loses the price and the\n"
    "seller the bond.\n"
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
    enr_end(&request);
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

static void print_orders(const enr_Status *status, const char *kind,
                         dol_List_node_order_books_ListedOrder orders)
{
    ENR_EACH (node_order_books_ListedOrder, order, orders)
        printf("  %-5s%8" PRIu64 " %-5s for %8" PRIu64 " %-7s each   %.*s, order %.*s\n", kind,
               order->quantity, NODE_PLURAL(order->quantity, "unit"), order->price.amount,
               NODE_PLURAL(order->price.amount, "credit"),
               ENR_TEXT(enr_name_of(status, order->node.value)), ENR_TEXT(order->id));
}

static void print_order_book(const enr_Status *status, enr_types_ResourceType resource,
                             const node_order_books_ListedBook *book)
{
    fputs(enr_types_ResourceType_type.cases[resource].name, stdout);
    if (book->trades.len)
        printf(": the latest price was %" PRIu64,
               book->trades.data[book->trades.len - 1].price.amount);
    putchar('\n');
    if (book->quote.some)
        printf("  suggested prices: bid %" PRIu64 ", ask %" PRIu64 "\n",
               book->quote.value.bid.amount, book->quote.value.ask.amount);
    print_orders(status, "bid", book->bids);
    print_orders(status, "ask", book->asks);
}

static void print_market(const enr_Status *status, const void *response)
{
    const node_api_MarketResponse *reading = response;
    for (uint32_t i = 0; i < reading->markets.len; i++)
        print_order_book(status, reading->markets.entries[i].key,
                         &reading->markets.entries[i].value);
    if (!reading->markets.len)
        puts("This region has no orders or trades yet. Place an order with 'enr market bid' or "
             "'enr market ask'.");
    if (reading->open_trades.len)
        puts("Trades in escrow:");
    ENR_EACH (node_api_OpenTrade, trade, reading->open_trades)
        printf("  %.*s buys %" PRIu64 " %s of %s from %.*s for %" PRIu64 " %s, trade %.*s%s\n",
               ENR_TEXT(enr_name_of(status, trade->buyer.value)), trade->units,
               NODE_PLURAL(trade->units, "unit"),
               enr_types_ResourceType_type.cases[trade->resource].name,
               ENR_TEXT(enr_name_of(status, trade->seller.value)), trade->total_price,
               NODE_PLURAL(trade->total_price, "credit"), ENR_TEXT(trade->id),
               trade->disputed ? ", disputed" : "");
    enr_print_staleness(reading->source, reading->age_ms);
}

int cmd_market(int argc, char **argv)
{
    return enr_run_read(argc, argv,
                        &(enr_ReadCommand){market_usage, "/v1/market", false,
                                           &node_api_MarketResponse_type, print_market});
}
