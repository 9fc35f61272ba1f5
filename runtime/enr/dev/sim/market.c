/* The market workload: at random intervals, each node places an order in its region's market,
   cancels its previous order, or confirms a delivery. The simulator records the trades. */
#include "enr/dev/sim/inner.h"

#include <node/node.h>

#include <assert.h>

enum {
    LOWEST = 8,
    PRICES = 5, /* prices range from LOWEST to LOWEST + PRICES - 1 */
    /* Orders are small, so that a single sale cannot refill a wallet that a fault has emptied. */
    MAX_UNITS = 5,
    RESOURCES = 2,                /* kept small, so that buy and sell orders often match */
    MAX_ORDER_TTL_MS = 60 * 1000, /* lifetime of an order */
    FICKLE = 5                    /* one in this many orders is cancelled */
};

/* Market request ids have the top bit set, which distinguishes them from purchases. */
#define MARKET (UINT64_C(1) << 63)

static uint64_t request_of(const sim_Node *node)
{
    return MARKET | (uint64_t)node->bid.serial << 32 | node->index;
}

static economy_calls_EconomyCall amendment(const sim_Node *node, economy_calls_MarketAction action,
                                           uint64_t id)
{
    return (economy_calls_EconomyCall){
        .tag = economy_calls_EconomyCall_Amend,
        .as.Amend = {.request = request_of(node), .action = action, .id = {id}}};
}

void sim_trade(sim_World *world, sim_Node *node)
{
    sim_Random *random = &world->traders;
    sim_Bid *bid = &node->bid;
    sim_Time pause = world->plan.trade_every / 2 + sim_below(random, world->plan.trade_every + 1);
    economy_calls_EconomyCall call = {0};
    sim_schedule(world, world->now + pause, SIM_TRADE, node);
    if (bid->open)
        return;
    bid->open = true;
    bid->serial = (bid->serial + 1) & INT32_MAX;
    bid->region = node->region;
    bid->worst = 0;
    if (bid->unconfirmed_count) {
        call = amendment(node, economy_calls_MarketAction_Confirm,
                         bid->unconfirmed[--bid->unconfirmed_count]);
        bid->worst = (LOWEST + PRICES - 1) * MAX_UNITS;
    } else if (bid->order && !sim_below(random, FICKLE)) {
        call = amendment(node, economy_calls_MarketAction_Cancel, bid->order);
        bid->order = 0;
    } else {
        enr_accounts_MarketOrder offer = {.id = {sim_draw(random) >> 1},
                                          .node = {dol_str(node->name)},
                                          .resource =
                                              (enr_types_ResourceType)sim_below(random, RESOURCES),
                                          .buys = sim_below(random, 2),
                                          .price = {LOWEST + sim_below(random, PRICES)},
                                          .quantity = 1 + sim_below(random, MAX_UNITS),
                                          .ttl = {1 + sim_below(random, MAX_ORDER_TTL_MS)}};
        call.tag = economy_calls_EconomyCall_Trade;
        call.as.Trade.request = request_of(node);
        call.as.Trade.offer = offer;
        bid->order = offer.id.value;
        world->counts.offers++;
    }
    sim_call(world, node, CORE_CHANNEL_economy, &call);
}

/* Queues a new trade for its buyer to confirm, or records the payment of a confirmed trade. The
   seller pays the fee and the tax. Both are also added to `surcharges`, because the pool may refund
   the tax and a part of the fee. */
static void note_fill(sim_World *world, sim_Node *node, const enr_accounts_Fill *fill)
{
    sim_Node *other = sim_find(world, fill->with.value);
    uint64_t price = fill->price.amount * fill->quantity;
    assert(other);
    sim_Node *buyer = fill->bought ? node : other, *seller = fill->bought ? other : node;
    if (!fill->tax.some) {
        if (buyer->bid.unconfirmed_count < DOL_COUNT(buyer->bid.unconfirmed))
            buyer->bid.unconfirmed[buyer->bid.unconfirmed_count++] = fill->trade.value;
        return;
    }
    buyer->spent += price;
    seller->earned += price;
    seller->spent += fill->fee.amount + fill->tax.value.amount;
    seller->surcharges += fill->fee.amount + fill->tax.value.amount;
    world->counts.fees += fill->fee.amount;
    world->counts.traded += price;
    world->counts.fills++;
}

/* Whether a node may be a party to the trade that `owner` is confirming. */
static bool concerns(const sim_Bid *bid, const sim_Node *owner, const sim_Node *node)
{
    return bid->worst && (node->region == bid->region || node->region == owner->region);
}

/* Handles a confirmation whose result is unknown. Each node that may be a party may have spent or
   earned up to the maximum value of a trade, so that value is added to both of the node's uncertain
   amounts. */
static void leave_open(sim_World *world, const sim_Node *owner)
{
    for (uint32_t i = 0; i < world->count; i++)
        if (concerns(&owner->bid, owner, &world->nodes[i])) {
            world->nodes[i].maybe_spent += owner->bid.worst;
            world->nodes[i].maybe_earned += owner->bid.worst;
        }
}

bool sim_traded(sim_World *world, sim_Node *node, uint64_t request,
                const economy_calls_PaymentResult *end)
{
    /* Request 0 reports a trade to its other party. Ignore it, because the same trade is
       recorded from the receipt. */
    if (!request)
        return true;
    if (!(request & MARKET))
        return false;
    assert(node->bid.open && request == request_of(node));
    node->bid.open = false;
    if (end->tag == economy_calls_PaymentResult_Traded)
        for (uint32_t i = 0; i < end->as.Traded.receipt.fills.len; i++)
            note_fill(world, node, &end->as.Traded.receipt.fills.data[i]);
    else if (end->tag != economy_calls_PaymentResult_Refused)
        leave_open(world, node);
    return true;
}

void sim_abandon_trade(sim_World *world, sim_Node *node)
{
    node->has_led |= sim_has_led(node);
    if (node->bid.open)
        leave_open(world, node);
    node->bid.open = false;
    node->bid.order = 0;
}

void sim_open_trades(const sim_World *world, const sim_Node *node, uint64_t *spent,
                     uint64_t *earned)
{
    for (uint32_t i = 0; i < world->count; i++) {
        const sim_Node *owner = &world->nodes[i];
        if (owner->bid.open && concerns(&owner->bid, owner, node)) {
            *spent += owner->bid.worst;
            *earned += owner->bid.worst;
        }
    }
    /* Market fees are paid to the region's nexus, so any node that has been a nexus may have earned
       them. */
    if (sim_has_led(node))
        *earned += world->counts.fees;
}

bool sim_has_led(const sim_Node *node)
{
    return node->has_led || (node->mesh && core_state(node->mesh)->mesh.leadership.began > 0);
}
