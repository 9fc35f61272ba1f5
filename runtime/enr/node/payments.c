/* Passes the API's payments, reservations and market orders to the core, asks other nodes for
   prices, and tracks each request until its result arrives. */
#include "enr/node/node.h"

#include <node/status.h>

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { QUOTE_TIMEOUT_MS = 3000 };

static node_Payment *add_payment(node_Node *node, void *user)
{
    node_Payment *payment = node_alloc(1, sizeof *payment);
    *payment =
        (node_Payment){.request = ++node->host.requests, .user = user, .next = node->payments};
    node->payments = payment;
    return payment;
}

/* Finds, unlinks and returns a pending request, or returns NULL. For a price request, `asked` must
 * be the peer that the request was sent to, so that no other peer can complete it. For a payment,
 * `asked` is NULL. */
static node_Payment *take_payment(node_Node *node, uint64_t request, const node_Peer *asked)
{
    node_Payment **at = &node->payments;
    while (*at && ((*at)->request != request || (*at)->asked != asked))
        at = &(*at)->next;
    node_Payment *payment = *at;
    if (payment)
        *at = payment->next;
    return payment;
}

void node_submit_payment(node_Node *node, economy_calls_EconomyCall *call, uint64_t *request,
                         host_PaymentHandler *on_result, void *user)
{
    node_Payment *payment = add_payment(node, user);
    payment->on_result = on_result;
    payment->is_uncounted = call->tag == economy_calls_EconomyCall_LookUp ||
                            call->tag == economy_calls_EconomyCall_Lease ||
                            call->tag == economy_calls_EconomyCall_Primary;
    *request = payment->request;
    /* The core will not report a failed call. An earlier call with the same key may have paid. */
    if (!node_submit(node, CORE_CHANNEL_economy, call))
        node_on_payment_result(
            node, *request,
            (economy_calls_PaymentResult){.tag = economy_calls_PaymentResult_Unknown});
}

void node_forget_payments(node_Node *node, const void *user)
{
    for (node_Payment *payment = node->payments; payment; payment = payment->next)
        if (payment->user == user)
            payment->user = NULL;
}

/* Logs a trade against one of this node's open orders, or a buyer's confirmation of delivery. */
static void log_fill(node_Node *node, const enr_accounts_Fill *fill)
{
    const node_Peer *with =
        node_peer_by_id(&node->peers, fill->with.value.data, fill->with.value.len);
    const char *name = with ? with->name : "A node";
    if (fill->tax.some)
        node_log_event(node, LOG_LEVEL_INFO, "market.trade_paid",
                       "%s has confirmed the delivery of trade %" PRIu64 ", which is now paid.",
                       name, fill->trade.value);
    else
        node_log_event(node, LOG_LEVEL_INFO, "market.order_filled",
                       "%s has %s %" PRIu64 " %s for %" PRIu64 " %s each: trade %" PRIu64 ".", name,
                       fill->bought ? "sold" : "bought", fill->quantity,
                       NODE_PLURAL(fill->quantity, "unit"), fill->price.amount,
                       NODE_PLURAL(fill->price.amount, "credit"), fill->trade.value);
}

void node_on_payment_result(node_Node *node, uint64_t request, economy_calls_PaymentResult result)
{
    if (host_holds_on_result(&node->host, request, &result))
        return;
    node_Payment *payment = take_payment(node, request, NULL);
    bool traded = result.tag == economy_calls_PaymentResult_Traded;
    if (!request && traded)
        log_fill(node, &result.as.Traded.receipt.fills.data[0]);
    if (!payment)
        return;
    bool reserved = result.tag == economy_calls_PaymentResult_Reserved;
    bool paid = result.tag == economy_calls_PaymentResult_Paid;
    if (!payment->is_uncounted) {
        node->counts.paid += paid;
        node->counts.unpaid += !paid && !reserved && !traded;
    }
    if (payment->user)
        payment->on_result(payment->user, &result);
    free(payment);
}

/* ---- prices ---- */

/* Wire format, with little-endian integers and sizes in bytes:
     request:  request ID (8), amount (8), name of the seller
     response: request ID (8), 1 if the node buys from the seller (1), surcharge (8), tax (8) */
enum { PRICE_REQUEST_BYTES = 16 + NODE_ID, PRICE_RESPONSE_BYTES = 8 + 1 + 16 };

void node_quote(node_Node *node, node_Peer *buyer, const node_Peer *seller, uint64_t amount,
                void *user)
{
    uint8_t request[PRICE_REQUEST_BYTES];
    assert(node_is_connected(buyer));
    node_Payment *pending = add_payment(node, user);
    pending->asked = buyer;
    pending->until = node_now(node) + QUOTE_TIMEOUT_MS;
    node_store_le(request, pending->request, 8);
    node_store_le(request + 8, amount, 8);
    memcpy(request + 16, seller->id, NODE_ID);
    node_send_stream(node, buyer, NODE_PRICE, request, sizeof request);
}

void node_on_price_request(node_Node *node, node_Peer *from, const uint8_t *data, size_t len)
{
    uint8_t response[PRICE_RESPONSE_BYTES] = {0};
    dol_Option_enr_pricing_PriceQuote quote;
    if (len != PRICE_REQUEST_BYTES)
        return;
    memcpy(response, data, 8);
    if (core_quote(node->mesh, (dol_String){(const char *)data + 16, NODE_ID},
                   node_load_le(data + 8, 8), &quote) &&
        quote.some) {
        response[8] = 1;
        node_store_le(response + 9, quote.value.surcharge.amount, 8);
        node_store_le(response + 17, quote.value.tax.amount, 8);
    }
    node_send_stream(node, from, NODE_PRICED, response, sizeof response);
}

void node_on_price_response(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len)
{
    node_Payment *pending =
        len == PRICE_RESPONSE_BYTES ? take_payment(node, node_load_le(data, 8), from) : NULL;
    if (pending && pending->user)
        node_api_priced(pending->user, data[8], node_load_le(data + 9, 8),
                        node_load_le(data + 17, 8));
    free(pending);
}

void node_expire_requests(node_Node *node)
{
    uint64_t now = node_now(node);
    for (node_Payment *pending = node->payments, *next; pending; pending = next) {
        next = pending->next;
        if (!pending->asked || pending->until >= now)
            continue;
        take_payment(node, pending->request, pending->asked);
        if (pending->user)
            node_api_price_unknown(pending->user);
        free(pending);
    }
}
