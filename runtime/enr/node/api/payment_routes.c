/* Routes for payments, reservations, prices and the market. Their responses are deferred until
   payments.c reports the result. */
#include "enr/node/api/api_internal.h"
#include "enr/node/api/idempotency.h"

#include <ledger/exchange.h>

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_BATCH_PAYMENTS = 1000, DEFAULT_ORDER_TTL_S = 60 * 60 };

/* ---- deferred responses ---- */

typedef struct Deferred {
    node_Node *node;
    http_Request *request;
    bool responded;
    api_Key key; /* empty for a price request */
} Deferred;

/* Called when the request is closed. If the client has disconnected, the payment still continues;
 * only its response is dropped. */
static void on_close(void *data, bool completed)
{
    Deferred *deferred = data;
    (void)completed;
    if (!deferred->responded)
        node_forget_payments(deferred->node, deferred);
    free(deferred);
}

void *api_defer(node_Api *api, http_Request *request)
{
    Deferred *deferred = node_alloc(1, sizeof *deferred);
    *deferred = (Deferred){.node = api->node, .request = request};
    http_on_close(request, on_close, deferred);
    return deferred;
}

static http_Request *take_request(Deferred *deferred)
{
    assert(deferred && !deferred->responded);
    deferred->responded = true;
    return deferred->request;
}

static void on_paid(void *user, const economy_calls_PaymentResult *result)
{
    const node_Node *node = ((Deferred *)user)->node;
    const api_Key *key = &((Deferred *)user)->key;
    http_Request *request = take_request(user);
    node_api_PaymentResponse response;
    if (node_api_payment_response_try(node->api->ctx, result, &response)) {
        /* The ledger may not have recorded the refusal of a fresh key, so a client must not be able
           to retry with that key. */
        response.key.some =
            !key->value.is_fresh || result->tag != economy_calls_PaymentResult_Refused;
        response.key.value = dol_str(key->text);
        http_respond_json(request, 200, &node_api_PaymentResponse_type, &response);
    } else {
        /* An error response would suggest to the client that nothing was paid. */
        http_abort(request);
    }
    dol_context_reset(node->api->ctx);
}

static void respond_price(http_Request *request, const char *status, uint64_t surcharge,
                          uint64_t tax)
{
    node_api_PriceResponse response = {dol_str(status), surcharge, tax};
    http_respond_json(request, 200, &node_api_PriceResponse_type, &response);
}

static void respond_quote(http_Request *request, bool accepted, uint64_t surcharge, uint64_t tax)
{
    if (accepted)
        respond_price(request, "priced", surcharge, tax);
    else
        respond_price(request, "refused", 0, 0);
}

void node_api_priced(void *user, bool accepted, uint64_t surcharge, uint64_t tax)
{
    respond_quote(take_request(user), accepted, surcharge, tax);
}

void node_api_price_unknown(void *user)
{
    respond_price(take_request(user), "unknown", 0, 0);
}

void api_abandon_deferred(node_Api *api)
{
    static const economy_calls_PaymentResult unknown = {.tag = economy_calls_PaymentResult_Unknown};
    for (node_Payment *payment = api->node->payments; payment; payment = payment->next) {
        if (payment->user && payment->asked)
            node_api_price_unknown(payment->user);
        else if (payment->user)
            payment->on_result(payment->user, &unknown);
        payment->user = NULL;
    }
}

/* ---- payments ---- */

static bool is_self(const node_Api *api, const node_Peer *peer)
{
    return !memcmp(peer->key.ed25519, api->node->me.key.ed25519, NODE_KEY);
}

static void submit_call(node_Api *api, http_Request *request, const api_Key *key,
                        economy_calls_EconomyCall *call, uint64_t *number)
{
    Deferred *deferred = api_defer(api, request);
    deferred->key = *key;
    node_submit_payment(api->node, call, number, on_paid, deferred);
}

/* Accepts a former member too: the request may be the retry of a payment that the ledger made while
   the payee was a member. Responds with an error and returns NULL if `text` names no other node. */
static const node_Peer *parse_payee(const node_Api *api, http_Request *request, const char *place,
                                    const char *text)
{
    const node_Peer *payee = http_header(request, API_KEY_HEADER)
                                 ? api_parse_known_node(api, request, place, text)
                                 : api_parse_node(api, request, place, text);
    if (!payee || !is_self(api, payee))
        return payee;
    http_fail(request, 400, "self_payment",
              "%s names this node, which cannot pay itself; name another node", place);
    return NULL;
}

static void pay_or_reserve(node_Api *api, http_Request *request, bool reserve)
{
    const char *to = api_required(request, "to");
    const node_Peer *payee = to ? parse_payee(api, request, "parameter \"to\"", to) : NULL;
    uint64_t amount;
    api_Key key;
    if (!payee || !api_integer(request, "amount", 1, UINT64_MAX, &amount) ||
        !api_read_key(api, request, reserve ? 0 : amount, &key))
        return;
    api_digest(&key, payee->id, amount);
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Buy,
                                      .as.Buy = {.key = {true, key.value},
                                                 .from = {dol_str(payee->id)},
                                                 .amount = {amount},
                                                 .max_multiplier = api->node->config.budget,
                                                 .hold = reserve}};
    submit_call(api, request, &key, &call, &call.as.Buy.request);
}

static void spend(node_Api *api, http_Request *request)
{
    uint64_t reservation;
    api_Key key;
    if (!api_integer(request, "reservation", 1, UINT64_MAX, &reservation) ||
        !api_read_key(api, request, 0, &key))
        return;
    api_digest(&key, "reservation", reservation);
    economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_Spend,
        .as.Spend = {.key = {true, key.value}, .reservation = {reservation}}};
    submit_call(api, request, &key, &call, &call.as.Spend.request);
}

static void post_pay(http_Request *request, void *user)
{
    if (http_query(request, "reservation"))
        spend(user, request);
    else
        pay_or_reserve(user, request, false);
}

static void post_reserve(http_Request *request, void *user)
{
    pay_or_reserve(user, request, true);
}

/* Parses "NODE AMOUNT". Responds with an error and returns false if the line is invalid. */
static bool parse_payment(const node_Api *api, http_Request *request, char *line, size_t number,
                          enr_accounts_Payment *payment)
{
    char place[40], *space = strchr(line, ' ');
    snprintf(place, sizeof place, "body, line %zu", number);
    if (!space) {
        http_fail(request, 400, "invalid_body", "%s: expected \"NODE AMOUNT\", got \"%s\"", place,
                  line);
        return false;
    }
    *space = 0;
    const node_Peer *payee = parse_payee(api, request, place, line);
    if (!payee)
        return false;
    payment->to.value = dol_str(payee->id);
    return api_parse_integer(request, place, space + 1, 1, UINT64_MAX, &payment->amount.amount);
}

/* Returns the number of payments in the body, or 0 after responding with an error. */
static uint32_t parse_batch(const node_Api *api, http_Request *request,
                            enr_accounts_Payment payments[MAX_BATCH_PAYMENTS])
{
    node_Bytes *body = http_body(request);
    char *rest = (char *)body->data;
    uint32_t count = 0;
    if (strlen(rest) != body->len) {
        http_fail(request, 400, "invalid_body", "body: expected text, got a NUL byte at offset %zu",
                  strlen(rest));
        return 0;
    }
    for (size_t number = 1; rest; number++) {
        char *line = strsep(&rest, "\n");
        if (!*line)
            continue;
        if (count == MAX_BATCH_PAYMENTS) {
            http_fail(request, 400, "invalid_body",
                      "body, line %zu: a batch has at most %d payments; split it", number,
                      MAX_BATCH_PAYMENTS);
            return 0;
        }
        if (!parse_payment(api, request, line, number, &payments[count++]))
            return 0;
    }
    if (!count)
        http_fail(request, 400, "invalid_body",
                  "body: no payments; send one line \"NODE AMOUNT\" per payment");
    return count;
}

static void post_payments(http_Request *request, void *user)
{
    node_Api *api = user;
    api_Key key;
    enr_accounts_Payment *payments = node_alloc(MAX_BATCH_PAYMENTS, sizeof *payments);
    uint32_t count = parse_batch(api, request, payments);
    if (count && api_read_key(api, request, 0, &key)) {
        for (uint32_t i = 0; i < count; i++)
            api_digest(&key, payments[i].to.value.data, payments[i].amount.amount);
        economy_calls_EconomyCall call = {
            .tag = economy_calls_EconomyCall_PayOut,
            .as.PayOut = {.key = {true, key.value}, .payments = {payments, count, 0}}};
        submit_call(api, request, &key, &call, &call.as.PayOut.request);
    }
    free(payments);
}

static void get_payment(http_Request *request, void *user)
{
    api_Key key;
    if (!api_parse_key(request, "path", http_path(request) + strlen("/v1/payments/"), &key))
        return;
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_LookUp,
                                      .as.LookUp.key = key.value.id};
    submit_call(user, request, &key, &call, &call.as.LookUp.request);
}

static void post_keys(http_Request *request, void *user)
{
    uint64_t amount = 0;
    api_Key key;
    if ((!http_query(request, "amount") ||
         api_integer(request, "amount", 1, UINT64_MAX, &amount)) &&
        api_issue_key(user, request, amount, &key))
        http_respond_json(request, 200, &node_api_KeyResponse_type,
                          &(node_api_KeyResponse){dol_str(key.text)});
}

/* Handles a price request. Only the buyer's node can quote a price, because the surcharge depends
 * on the entropy that the buyer measures. */
static void get_price(http_Request *request, void *user)
{
    node_Api *api = user;
    node_Peer *buyer = api_node(api, request, "from");
    const node_Peer *seller = buyer ? api_node(api, request, "to") : NULL;
    dol_Option_enr_pricing_PriceQuote quote;
    uint64_t amount;
    if (!seller || !api_integer(request, "amount", 1, UINT64_MAX, &amount))
        return;
    if (is_self(api, buyer)) {
        if (core_quote(api->node->mesh, dol_str(seller->id), amount, &quote))
            respond_quote(request, quote.some, quote.value.surcharge.amount,
                          quote.value.tax.amount);
        else
            http_fail(request, 400, "invalid_parameter",
                      "parameter \"amount\" is too large: the price of %" PRIu64
                      " credits overflows; use a smaller amount",
                      amount);
    } else if (node_is_connected(buyer)) {
        node_quote(api->node, buyer, seller, amount, api_defer(api, request));
    } else {
        http_fail(
            request, 503, "not_connected",
            "parameter \"from\" names %s, which is not connected; try again when it is running",
            buyer->id);
    }
}

/* ---- market ---- */

static bool read_resource(http_Request *request, enr_types_ResourceType *resource)
{
    static const char *const names[] = {[enr_types_ResourceType_Cpu] = "cpu",
                                        [enr_types_ResourceType_Memory] = "memory",
                                        [enr_types_ResourceType_Gpu] = "gpu",
                                        [enr_types_ResourceType_Storage] = "storage",
                                        [enr_types_ResourceType_Bandwidth] = "bandwidth"};
    static_assert(DOL_COUNT(names) == enr_types_ResourceType_case_count, "one name per resource");
    const char *text = api_required(request, "resource");
    if (!text)
        return false;
    for (size_t i = 0; i < DOL_COUNT(names); i++)
        if (!strcmp(text, names[i])) {
            *resource = (enr_types_ResourceType)i;
            return true;
        }
    http_fail(request, 400, "invalid_parameter",
              "parameter \"resource\" must be cpu, memory, gpu, storage or bandwidth, not \"%s\"",
              text);
    return false;
}

static void place_order(node_Api *api, http_Request *request, bool buys)
{
    enr_accounts_MarketOrder order = {.buys = buys};
    uint64_t ttl_s = DEFAULT_ORDER_TTL_S, max_ttl_s = ledger_exchange_LONGEST_OFFER.ms / 1000;
    if (!read_resource(request, &order.resource) ||
        !api_integer(request, "units", 1, UINT64_MAX, &order.quantity) ||
        !api_integer(request, "price", 1, UINT64_MAX, &order.price.amount) ||
        (http_query(request, "seconds") && !api_integer(request, "seconds", 1, max_ttl_s, &ttl_s)))
        return;
    api_Key key;
    if (!api_read_key(api, request, 0, &key))
        return;
    api_digest(&key, http_query(request, "resource"), order.quantity);
    api_digest(&key, "price", order.price.amount);
    api_digest(&key, "seconds", ttl_s);
    order.ttl.ms = ttl_s * 1000;
    order.node.value = dol_str(api->node->me.id);
    randombytes_buf(&order.id.value, sizeof order.id.value);
    order.id.value >>= 1; /* the ledger accepts only IDs up to INT64_MAX */
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Trade,
                                      .as.Trade = {.key = {true, key.value}, .offer = order}};
    submit_call(api, request, &key, &call, &call.as.Trade.request);
}

static void post_bid(http_Request *request, void *user)
{
    place_order(user, request, true);
}

static void post_ask(http_Request *request, void *user)
{
    place_order(user, request, false);
}

static void amend(node_Api *api, http_Request *request, economy_calls_MarketAction action)
{
    const char *parameter = action == economy_calls_MarketAction_Cancel ? "order" : "trade";
    uint64_t id;
    api_Key key;
    if (!api_integer(request, parameter, 1, INT64_MAX, &id) || !api_read_key(api, request, 0, &key))
        return;
    api_digest(&key, parameter, id);
    economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_Amend,
        .as.Amend = {.key = {true, key.value}, .action = action, .id = {id}}};
    submit_call(api, request, &key, &call, &call.as.Amend.request);
}

static void post_cancel(http_Request *request, void *user)
{
    amend(user, request, economy_calls_MarketAction_Cancel);
}

static void post_confirm(http_Request *request, void *user)
{
    amend(user, request, economy_calls_MarketAction_Confirm);
}

static void post_dispute(http_Request *request, void *user)
{
    amend(user, request, economy_calls_MarketAction_Dispute);
}

static void post_refund(http_Request *request, void *user)
{
    amend(user, request, economy_calls_MarketAction_Refund);
}

void api_add_payment_routes(node_Api *api)
{
    static const http_Route routes[] = {{"POST", "/v1/pay", true, post_pay},
                                        {"POST", "/v1/reserve", true, post_reserve},
                                        {"POST", "/v1/payments", true, post_payments},
                                        {"GET", "/v1/price", false, get_price},
                                        {"POST", "/v1/bid", true, post_bid},
                                        {"POST", "/v1/ask", true, post_ask},
                                        {"POST", "/v1/cancel", true, post_cancel},
                                        {"POST", "/v1/confirm", true, post_confirm},
                                        {"POST", "/v1/dispute", true, post_dispute},
                                        {"POST", "/v1/refund", true, post_refund},
                                        {"POST", "/v1/keys", true, post_keys},
                                        {"GET", "/v1/payments/*", true, get_payment}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
