/* Reserves the most that a request can cost before it goes to a paid provider, and settles the
   reservation afterwards. A hold outlives its attempt until the ledger has reported its outcome. */
#include "enr/gateway/inner.h"

enum {
    RETRY_MS = 200,
    CLEANUP_RETRY_MS = 5000 /* nobody waits, and the ledger may be overloaded */
};

typedef enum HoldState {
    DUE,      /* the call is to be made at `retry_at` */
    ASKED,    /* the ledger has not replied */
    RESERVED, /* the attempt has not been told */
    REFUSED,
    HELD,
    CLOSED
} HoldState;

struct Hold {
    Hold *next;
    Gateway *gateway;
    Attempt *attempt; /* NULL once the attempt has ended, which sets `used` */
    const node_Peer *payee;
    HoldState state;
    uint64_t amount, used, opened_ms, retry_at;
    /* Set while the outcome is unknown, so that a retry cannot reserve twice. */
    dol_Option_economy_calls_CallKey key;
    enr_types_ReservationId reservation;
    bool lacks_credits;
    char refusal[MESSAGE_BYTES];
};

void hold_open(Attempt *attempt, uint64_t credits)
{
    Gateway *gateway = attempt->request->gateway;
    assert(gateway->node && attempt->provider->peer && !attempt->hold && credits);
    Hold *hold = attempt->hold = node_alloc(1, sizeof *hold);
    *hold = (Hold){.next = gateway->holds,
                   .gateway = gateway,
                   .attempt = attempt,
                   .payee = attempt->provider->peer,
                   .amount = credits,
                   .opened_ms = gateway_now(gateway)};
    gateway->holds = hold;
    gateway_soon(gateway);
}

void hold_close(Attempt *attempt, uint64_t credits)
{
    Hold *hold = attempt->hold;
    if (!hold)
        return;
    assert(credits <= hold->amount);
    hold->used = credits;
    hold->attempt = NULL;
    attempt->hold = NULL;
    gateway_soon(hold->gateway);
}

/* ---- calls to the core ---- */

typedef struct Refusal {
    Hold *hold;
    const economy_calls_RefusalReason *reason;
} Refusal;

static void describe_refusal(dol_Context *ctx, void *data)
{
    const Refusal *refusal = data;
    Hold *hold = refusal->hold;
    node_api_PaymentResponse response = node_api_refusal(ctx, refusal->reason);
    hold->lacks_credits = node_api_is_short_of_credits(ctx, refusal->reason);
    if (hold->lacks_credits)
        gateway_format(hold->refusal, sizeof hold->refusal,
                       "this node has too few credits to reserve %" PRIu64 ", pay the fees "
                       "and keep the minimum balance; lower max_tokens, or run "
                       "'enr pay %s AMOUNT' on another member",
                       hold->amount, node_self(&hold->gateway->node->peers)->name);
    else
        gateway_format(hold->refusal, sizeof hold->refusal, "cannot reserve its price: %.*s",
                       (int)response.message.value.len, response.message.value.data);
}

static void on_result(void *user, const economy_calls_PaymentResult *result)
{
    Hold *hold = user;
    hold->state = DUE;
    hold->retry_at = gateway_now(hold->gateway) + (hold->attempt ? RETRY_MS : CLEANUP_RETRY_MS);
    hold->key.some = result->tag == economy_calls_PaymentResult_Unknown;
    if (result->tag == economy_calls_PaymentResult_Reserved) {
        hold->state = RESERVED;
        hold->reservation = result->as.Reserved.reservation;
    } else if (result->tag == economy_calls_PaymentResult_Refused) {
        hold->state = REFUSED;
        gateway_call(hold->gateway, describe_refusal, &(Refusal){hold, &result->as.Refused});
    }
    gateway_soon(hold->gateway);
}

static void issue_key(dol_Context *ctx, void *data)
{
    Hold *hold = data;
    const node_node_Node *state = core_state(hold->gateway->node->mesh);
    enr_idempotency_IdempotencyKey *id = &hold->key.value.id;
    *id = economy_economy_Economy_new_key(ctx, &state->economy, (dol_Option_enr_core_Credits){0},
                                          &state->mesh);
    randombytes_buf(&id->high, sizeof id->high);
    randombytes_buf(&id->low, sizeof id->low);
    hold->key.some = true;
}

static void reserve(Hold *hold)
{
    node_Node *node = hold->gateway->node;
    hold->key.value.is_fresh = !hold->key.some;
    if (!hold->key.some && !gateway_call(hold->gateway, issue_key, hold))
        return;
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Buy,
                                      .as.Buy = {.key = hold->key,
                                                 .from = {dol_str(hold->payee->id)},
                                                 .amount = {hold->amount},
                                                 .max_multiplier = node->config.budget,
                                                 .hold = true}};
    hold->state = ASKED;
    node_submit_payment(node, &call, &call.as.Buy.request, on_result, hold);
}

/* Finds the reservation of an earlier call, or prevents that call from committing later. */
static void look_up(Hold *hold)
{
    assert(hold->key.some);
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_LookUp,
                                      .as.LookUp.key = hold->key.value.id};
    hold->state = ASKED;
    node_submit_payment(hold->gateway->node, &call, &call.as.LookUp.request, on_result, hold);
}

static void release(Hold *hold)
{
    const economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_Release,
        .as.Release = {hold->reservation, {dol_str(hold->payee->id)}, {hold->used}}};
    hold->state = CLOSED;
    node_submit(hold->gateway->node, CORE_CHANNEL_economy, &call);
}

/* ---- the state machine ---- */

static bool has_open_settlements(const Gateway *gateway)
{
    return core_state(gateway->node->mesh)->economy.settlements.open.len != 0;
}

/* Whether other requests are about to return some of their credits. */
static bool expects_credits(const Gateway *gateway)
{
    for (const Hold *hold = gateway->holds; hold; hold = hold->next)
        if (hold->state == RESERVED || hold->state == HELD)
            return true;
    return has_open_settlements(gateway);
}

static void advance_attempt(Hold *hold, uint64_t age_ms)
{
    Attempt *attempt = hold->attempt;
    if (hold->state == RESERVED) {
        hold->state = HELD;
        attempt_funded(attempt);
    } else if (hold->state == HELD) {
        if (age_ms >= gateway_billing_RENEWAL_AGE_MS && attempt->provider->peer)
            feedback_renew_hold(attempt);
    } else if (hold->state == REFUSED || age_ms >= gateway_billing_RESERVE_TIMEOUT_MS) {
        attempt_unfunded(attempt, hold->lacks_credits ? 402 : 503,
                         *hold->refusal ? hold->refusal
                                        : "cannot reserve its price: the ledger has no quorum");
    }
}

static void advance(Hold *hold)
{
    uint64_t now = gateway_now(hold->gateway), age_ms = now - hold->opened_ms;
    if (hold->state == REFUSED && hold->lacks_credits && expects_credits(hold->gateway))
        hold->state = DUE;
    if (hold->attempt)
        advance_attempt(hold, age_ms);
    /* After its attempt, a hold goes on only to pay, or to release what it may have reserved. */
    bool is_wanted = hold->attempt || ((hold->used || hold->key.some) &&
                                       age_ms < economy_payments_RESERVATION_TTL_MS);
    if (!hold->attempt && (hold->state == RESERVED || hold->state == HELD))
        release(hold);
    else if (hold->state == REFUSED || (hold->state == DUE && !is_wanted))
        hold->state = CLOSED;
    else if (hold->state != DUE || now < hold->retry_at)
        return;
    else if (hold->attempt || hold->used)
        reserve(hold);
    else
        look_up(hold);
}

void holds_run(Gateway *gateway)
{
    for (Hold *hold = gateway->holds; hold; hold = hold->next)
        advance(hold);
    for (Hold **at = &gateway->holds, *hold; (hold = *at);) {
        if (hold->state != CLOSED) {
            at = &hold->next;
            continue;
        }
        *at = hold->next;
        free(hold);
    }
}

bool holds_are_settled(const Gateway *gateway)
{
    return !gateway->node || (!gateway->holds && !has_open_settlements(gateway));
}

void holds_end(Gateway *gateway)
{
    for (Hold *hold; (hold = gateway->holds); free(hold)) {
        node_forget_payments(gateway->node, hold);
        gateway->holds = hold->next;
    }
}
