/* The payment workload: each node buys from other nodes at random intervals, and the simulator
   records the results. */
#include "enr/dev/sim/inner.h"

#include <economy/payments.h>

#include <assert.h>
#include <stdlib.h>

enum {
    DEAREST = 3,       /* maximum price, as a multiple of the base price */
    CROSS_REGION = 10, /* one in this many purchases is made in another region */
    PATIENT = 5,       /* one in this many purchases waits for low prices */
    MAX_CREDITS = 20,  /* maximum amount of a purchase */
    MAX_REFUSAL_US = SIM_SECOND + 50 * SIM_MS /* maximum latency of a refusal */
};

/* Returns the request id of a purchase. The high 32 bits are its serial number, and the low 32 bits
   are its 1-based index in `deals`. */
static uint64_t request_of(const sim_World *world, const sim_Purchase *deal)
{
    return (uint64_t)deal->serial << 32 | (uint64_t)(deal - world->deals + 1);
}

static sim_Purchase *open_deal(sim_World *world)
{
    if (world->free_deal == world->deal_cap) {
        uint32_t cap = world->deal_cap * 2 + 16;
        sim_Purchase *deals = sim_alloc(cap, sizeof *deals);
        if (world->deal_cap)
            memcpy(deals, world->deals, world->deal_cap * sizeof *deals);
        for (uint32_t i = world->deal_cap; i < cap; i++)
            deals[i].next = i + 1;
        free(world->deals);
        world->deals = deals;
        world->deal_cap = cap;
    }
    sim_Purchase *deal = &world->deals[world->free_deal];
    world->free_deal = deal->next;
    deal->serial++;
    deal->open = true;
    return deal;
}

static void close_deal(sim_World *world, sim_Purchase *deal)
{
    deal->open = false;
    deal->next = world->free_deal;
    world->free_deal = (uint32_t)(deal - world->deals);
}

/* Records a purchase that may or may not have been paid. */
static void leave_open(sim_World *world, const sim_Purchase *deal)
{
    world->nodes[deal->buyer].maybe_spent += DEAREST * deal->amount;
    world->nodes[deal->seller].maybe_earned += deal->amount;
}

/* Chooses a random seller other than the buyer, sometimes in another region. Returns NULL if there
   is none. */
static const sim_Node *choose_seller(sim_World *world, const sim_Node *buyer)
{
    bool cross_region = world->region_count > 1 && !sim_below(&world->customers, CROSS_REGION);
    uint32_t others = 0;
    for (uint32_t i = 0; i < world->count; i++)
        others += (world->nodes[i].region != buyer->region) == cross_region && i != buyer->index;
    if (!others)
        return NULL;
    uint64_t which = sim_below(&world->customers, others);
    const sim_Node *node = world->nodes;
    while ((node->region != buyer->region) != cross_region || node == buyer || which--)
        node++;
    return node;
}

void sim_buy(sim_World *world, sim_Node *node)
{
    sim_Random *random = &world->customers;
    const sim_Node *seller = choose_seller(world, node);
    uint64_t amount = 1 + sim_below(random, MAX_CREDITS);
    sim_Time pause = world->plan.pay_every / 2 + sim_below(random, world->plan.pay_every + 1);
    sim_schedule(world, world->now + pause, SIM_BUY, node);
    if (!seller)
        return;
    sim_Purchase *deal = open_deal(world);
    deal->at = world->now;
    deal->amount = amount;
    deal->most = sim_below(random, PATIENT) ? 5.0 : 1.01;
    deal->inside = node->side == seller->side;
    deal->buyer = node->index;
    deal->seller = seller->index;
    world->counts.asked++;
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Buy};
    call.as.Buy.request = request_of(world, deal);
    call.as.Buy.from.value = dol_str(seller->name);
    call.as.Buy.amount.amount = amount;
    call.as.Buy.max_multiplier = deal->most;
    sim_call(world, node, CORE_CHANNEL_economy, &call);
    if (!deal->inside && deal->open &&
        world->now > world->cut_at + mesh_membership_FAILURE_TIMEOUT_MS * SIM_MS)
        world->traffic[node->side != 0].outside_broken++;
}

/* Adds a finished purchase to the traffic statistics. A refused purchase counts as a failure only
   if no injected fault explains the refusal. */
static void count_traffic(sim_World *world, const sim_Purchase *deal,
                          economy_calls_PaymentResult end, sim_Traffic *traffic)
{
    const sim_Node *buyer = &world->nodes[deal->buyer], *seller = &world->nodes[deal->seller];
    sim_Time waited = deal->most >= DEAREST ? world->now - deal->at : 0;
    if (!deal->inside || !sim_reaches(buyer, seller))
        traffic->outside_refused += end.tag != economy_calls_PaymentResult_Paid;
    else if (end.tag == economy_calls_PaymentResult_Paid &&
             !world->consensus_mode->writes(world, buyer))
        traffic->with_rights++;
    else if (end.tag == economy_calls_PaymentResult_Paid)
        traffic->inside_done++;
    else if (!world->consensus_mode->writes(world, buyer)) {
        traffic->without_replica++;
        traffic->slowest = waited > traffic->slowest ? waited : traffic->slowest;
    } else if (sim_is_alive(seller) && seller->paused_until <= world->now)
        traffic->inside_failed++;
}

/* Whether the seller may have been paid even though the result is not Paid.

   If the result is Unknown, this depends on the regions. Within one region, the buyer has at most
   reserved the credits, unless it has waited for the whole lifetime of the reservation. Across
   regions, the buyer may already have sent a transfer. After a region has split, any purchase may
   cross regions without the buyer knowing. */
static bool may_be_paid(const sim_World *world, const sim_Purchase *deal,
                        economy_calls_PaymentResult end)
{
    if (end.tag != economy_calls_PaymentResult_Unknown)
        return end.tag != economy_calls_PaymentResult_Refused;
    return world->nodes[deal->buyer].region != world->nodes[deal->seller].region ||
           world->region_count != world->plan.nexuses ||
           world->now - deal->at >= economy_payments_RESERVATION_TTL_MS * SIM_MS;
}

void sim_ended(sim_World *world, sim_Node *buyer, uint64_t request, economy_calls_PaymentResult end)
{
    if (!request)
        return; /* a test has made the call, and not the workload */
    uint64_t place = (request & UINT32_MAX) - 1;
    assert(place < world->deal_cap);
    sim_Purchase *deal = &world->deals[place];
    assert(deal->open && deal->serial == request >> 32 && deal->buyer == buyer->index);
    sim_Node *seller = &world->nodes[deal->seller];
    world->counts.ended[end.tag]++;
    count_traffic(world, deal, end, &world->traffic[buyer->side != 0]);
    count_traffic(world, deal, end, &buyer->traffic);
    if (end.tag == economy_calls_PaymentResult_Paid) {
        uint64_t price = end.as.Paid.amount;
        buyer->served = seller->served = world->now;
        buyer->spent += price;
        buyer->surcharges += price - deal->amount;
        world->counts.overcharged += (double)price > (double)deal->amount * deal->most;
        if (seller->region == buyer->region)
            seller->earned += deal->amount;
        else
            seller->maybe_earned += deal->amount; /* the transfer is not complete */
    } else if (may_be_paid(world, deal, end)) {
        leave_open(world, deal);
    }
    /* If the ledger cannot be written, failing quickly is the correct behavior, so the buyer still
       counts as served. */
    if ((end.tag == economy_calls_PaymentResult_Refused ||
         end.tag == economy_calls_PaymentResult_Unknown) &&
        world->now - deal->at <= MAX_REFUSAL_US && !world->consensus_mode->writes(world, buyer))
        buyer->served = world->now;
    close_deal(world, deal);
}

void sim_abandon(sim_World *world, const sim_Node *buyer)
{
    for (uint32_t i = 0; i < world->deal_cap; i++)
        if (world->deals[i].open && world->deals[i].buyer == buyer->index) {
            world->counts.abandoned++;
            leave_open(world, &world->deals[i]);
            close_deal(world, &world->deals[i]);
        }
}

void sim_open_deals(const sim_World *world, const sim_Node *node, uint64_t *spent, uint64_t *earned)
{
    for (uint32_t i = 0; i < world->deal_cap; i++) {
        const sim_Purchase *deal = &world->deals[i];
        *spent += deal->open && deal->buyer == node->index ? DEAREST * deal->amount : 0;
        *earned += deal->open && deal->seller == node->index ? deal->amount : 0;
    }
}
