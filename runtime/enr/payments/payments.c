/* Requests that programs on this machine make to the core: payments, reservations and prices. */
#include "enr/node/node.h"
#include "enr/identity/rekey.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { QUOTE_WAITS = 3000 /* ms for the answer of another node */ };

static node_Payment *add_payment(node_Node *node, void *user)
{
    node_Payment *payment = node_alloc(1, sizeof *payment);
    *payment = (node_Payment){.request = ++node->requests, .user = user, .next = node->payments};
    node->payments = payment;
    return payment;
}

/* Removes a payment, or the price that `asked` was asked for, from the list. Returns it, or
   NULL. */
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

/* Asks the core for a payment. A core that fails has changed nothing, and will never answer. */
static void ask_core(node_Node *node, uint64_t request, economy_calls_EconomyCall message)
{
    if (!node_submit(node, CORE_CHANNEL_economy, &message))
        node_on_payment_result(node, request,
                               (economy_calls_PaymentResult){
                                   .tag = economy_calls_PaymentResult_Refused,
                                   .as.Refused.tag = economy_calls_RefusalReason_InternalError});
}

void node_pay(node_Node *node, dol_String to, uint64_t amount, bool hold, void *user)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_Buy};
    message.as.Buy.request = add_payment(node, user)->request;
    message.as.Buy.from.value = to;
    message.as.Buy.amount.amount = amount;
    message.as.Buy.max_multiplier = node->config.budget;
    message.as.Buy.hold = hold;
    ask_core(node, message.as.Buy.request, message);
}

void node_spend(node_Node *node, uint64_t reservation, void *user)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_Spend};
    message.as.Spend.request = add_payment(node, user)->request;
    message.as.Spend.reservation.value = reservation;
    ask_core(node, message.as.Spend.request, message);
}

void node_pay_out(node_Node *node, uint64_t id, enr_accounts_Payment *payments, uint32_t count,
                  void *user)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_PayOut};
    message.as.PayOut.id = id;
    message.as.PayOut.request = add_payment(node, user)->request;
    message.as.PayOut.payments.data = payments;
    message.as.PayOut.payments.len = count;
    ask_core(node, message.as.PayOut.request, message);
}

void node_trade(node_Node *node, enr_accounts_MarketOrder *offer, void *user)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_Trade};
    randombytes_buf(&offer->id.value, sizeof offer->id.value);
    offer->id.value >>= 1; /* greater numbers are not allowed */
    offer->node.value = dol_str(node->me.name);
    message.as.Trade.request = add_payment(node, user)->request;
    message.as.Trade.offer = *offer;
    ask_core(node, message.as.Trade.request, message);
}

void node_cancel_order(node_Node *node, uint64_t order, void *user)
{
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_Cancel};
    message.as.Cancel.request = add_payment(node, user)->request;
    message.as.Cancel.order.value = order;
    ask_core(node, message.as.Cancel.request, message);
}

/* Another node has traded with an order of this one that had waited. */
static void tell_fill(node_Node *node, const enr_accounts_Fill *fill)
{
    const node_Peer *with =
        node_peer_named(&node->peers, fill->with.value.data, fill->with.value.len);
    node_log_event(node, LOG_LEVEL_INFO, "market.order_filled",
                   "%.8s has %s %" PRIu64 " unit%s for %" PRIu64 " credits each: order %" PRIu64
                   ".",
                   with ? with->name : "A node", fill->bought ? "sold" : "bought", fill->quantity,
                   fill->quantity == 1 ? "" : "s", fill->price.amount, fill->order.value);
}

/* ---- a new key ---- */

/* Makes the change of the key final. It is carried out when the node starts again. */
static bool take_new_key(node_Node *node)
{
    node_Identity new;
    bool good = node_find_new_key(&node->config, &new) &&
                node_decide_change(&node->config, &node->network, &node->me, new.key);
    if (good) {
        node_log_event(node, LOG_LEVEL_INFO, "key.rotated",
                       "Rotated the key; the new name of this node is %.8s.", new.name);
        node_revoke(node, node_peer_with(&node->peers, node->me.key), new.key);
    } else {
        node_log_event(node, LOG_LEVEL_ERROR, "key.rotation_failed",
                       "Cannot write the new key: %s. Run 'enr rekey' again.", strerror(errno));
    }
    sodium_memzero(&new, sizeof new);
    return good;
}

/* Whether a key may have credits. Only a node that keeps books knows. */
static bool may_have_credits(const node_Node *node, const char *name)
{
    node_status_NodeStatus node_status;
    if (!core_status(node->mesh, &node_status))
        return false;
    const dol_List owned = {node_status.owned.entries, node_status.owned.len,
                            node_status.owned.cap};
    for (uint32_t i = 0; i < owned.len; i++) {
        const dol_Map_enr_types_NodeId_enr_core_Credits_entry *entry =
            dol_get(owned, i, sizeof *entry);
        if (entry->key.value.len == NODE_NAME && !memcmp(entry->key.value.data, name, NODE_NAME))
            return entry->value.amount > 0;
    }
    return !owned.len;
}

const char *node_rotate_key(node_Node *node, uint64_t credits, void *user)
{
    node_Identity new;
    bool found =
        credits ? node_make_new_key(&node->config, &new) : node_find_new_key(&node->config, &new);
    sodium_memzero(new.secret, sizeof new.secret);
    if (!found)
        return credits ? "the new key cannot be written" : "no earlier attempt has made a new key";
    if (!credits && !may_have_credits(node, new.name))
        return "the new key has no credits yet";
    node_Payment *last = add_payment(node, user);
    last->last = true;
    if (!credits) {
        node_on_payment_result(
            node, last->request,
            (economy_calls_PaymentResult){.tag = economy_calls_PaymentResult_Paid});
        return NULL;
    }
    enr_accounts_Payment payment = {.to = {dol_str(new.name)}, .amount = {credits}};
    economy_calls_EconomyCall message = {.tag = economy_calls_EconomyCall_PayOut};
    message.as.PayOut.request = last->request;
    message.as.PayOut.payments.data = &payment;
    message.as.PayOut.payments.len = 1;
    ask_core(node, last->request, message);
    return NULL;
}

void node_on_payment_result(node_Node *node, uint64_t request, economy_calls_PaymentResult end)
{
    node_Payment *payment = take_payment(node, request, NULL);
    bool traded = end.tag == economy_calls_PaymentResult_Traded;
    if (!request && traded)
        tell_fill(node, &end.as.Traded.receipt.fills.data[0]);
    if (!payment)
        return;
    bool held = end.tag == economy_calls_PaymentResult_Reserved;
    node->counts.paid += end.tag == economy_calls_PaymentResult_Paid;
    node->counts.unpaid += end.tag != economy_calls_PaymentResult_Paid && !held && !traded;
    if (payment->last && end.tag == economy_calls_PaymentResult_Paid && !take_new_key(node))
        end.tag = economy_calls_PaymentResult_Unknown;
    if (payment->user)
        node_api_paid(node, payment->user, end);
    free(payment);
}

/* ---- prices ---- */

/* A question is: number (8), amount (8), name of the seller. The answer is: number (8), whether the
   node buys from the seller (1), surcharge (8), tax (8). */
enum { QUESTION = 16 + NODE_NAME, ANSWER = 8 + 1 + 16 };

void node_quote(node_Node *node, node_Peer *buyer, const node_Peer *seller, uint64_t amount,
                void *user)
{
    uint8_t question[QUESTION];
    assert(buyer->stream);
    node_Payment *waiting = add_payment(node, user);
    waiting->asked = buyer;
    waiting->until = node_now(node) + QUOTE_WAITS;
    node_store_le(question, waiting->request, 8);
    node_store_le(question + 8, amount, 8);
    memcpy(question + 16, seller->name, NODE_NAME);
    node_send_stream(node, buyer, NODE_PRICE, question, sizeof question);
}

void node_on_price_request(node_Node *node, node_Peer *from, const uint8_t *data, size_t len)
{
    uint8_t answer[ANSWER] = {0};
    dol_Option_enr_pricing_PriceQuote quote;
    if (len != QUESTION)
        return;
    memcpy(answer, data, 8);
    if (core_quote(node->mesh, (dol_String){(const char *)data + 16, NODE_NAME},
                   node_load_le(data + 8, 8), &quote) &&
        quote.some) {
        answer[8] = 1;
        node_store_le(answer + 9, quote.value.surcharge.amount, 8);
        node_store_le(answer + 17, quote.value.tax.amount, 8);
    }
    node_send_stream(node, from, NODE_PRICED, answer, sizeof answer);
}

void node_on_price_response(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len)
{
    node_Payment *waiting = len == ANSWER ? take_payment(node, node_load_le(data, 8), from) : NULL;
    if (waiting && waiting->user)
        node_api_priced(waiting->user, data[8], node_load_le(data + 9, 8),
                        node_load_le(data + 17, 8));
    free(waiting);
}

void node_expire_requests(node_Node *node)
{
    uint64_t now = node_now(node);
    for (node_Payment *one = node->payments, *next; one; one = next) {
        next = one->next;
        if (!one->asked || one->until >= now)
            continue;
        take_payment(node, one->request, one->asked);
        if (one->user)
            node_api_price_unknown(one->user);
        free(one);
    }
}
