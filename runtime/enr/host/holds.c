#include "enr/host/holds.h"

#include "enr/base/common/bytes.h"
#include "enr/core/json.h"

#include <node/api.h>

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    INTERVAL_MS = 200,
    CLEANUP_RETRY_MS = 5000, /* nobody waits, and the ledger may be overloaded */
    REQUEST_BIT = 62,        /* the highest bit that is set in the id of a hold's call */
    MESSAGE_BYTES = 300
};

typedef enum HoldState {
    DUE,      /* the call is to be made at `retry_at` */
    ASKED,    /* the ledger has not replied */
    RESERVED, /* the owner has not been told */
    REFUSED,
    HELD,
    SETTLING,
    CLOSED
} HoldState;

typedef struct host_Holds {
    Host *host;
    host_Timer timer;
    dol_Context *memory;
    host_Hold *first;
    uint64_t requests;
} host_Holds;

struct host_Hold {
    host_Hold *next;
    host_Holds *holds;
    host_HoldHandler *handler;
    void *owner; /* NULL once the hold is closed, which sets `used` */
    enr_types_NodeId payee;
    HoldState state;
    uint64_t amount, used, opened_ms, retry_at, request;
    /* Set while the outcome is unknown, so that a retry cannot reserve twice. */
    dol_Option_economy_calls_CallKey key;
    enr_types_ReservationId reservation;
    node_Bytes model;
    uint64_t price;
    bool lacks_credits;
    char refusal[MESSAGE_BYTES];
};

/* Returns an empty context for calls to the policy. */
static dol_Context *scratch_of(host_Holds *holds)
{
    dol_context_reset(holds->memory);
    return holds->memory;
}

static host_Hold *add_hold(host_Holds *holds, dol_String payee, uint64_t credits)
{
    host_Hold *hold = node_alloc(1, sizeof *hold + payee.len);
    *hold = (host_Hold){.next = holds->first,
                        .holds = holds,
                        .payee = {{memcpy(hold + 1, payee.data, payee.len), payee.len}},
                        .amount = credits,
                        .opened_ms = host_now(holds->host)};
    holds->first = hold;
    host_timer_start(&holds->timer, 0);
    return hold;
}

host_Hold *host_hold_open(Host *host, dol_String payee, uint64_t credits, host_HoldHandler *handler,
                          void *owner)
{
    assert(credits && owner);
    host_Hold *hold = add_hold(host->holds, payee, credits);
    hold->handler = handler;
    hold->owner = owner;
    return hold;
}

void host_holds_settle_orphan(Host *host, dol_String payee, enr_types_ReservationId reservation,
                              uint64_t credits)
{
    if (credits)
        add_hold(host->holds, payee, credits)->used = credits;
    host_Hold *orphan = add_hold(host->holds, payee, 0);
    orphan->state = HELD;
    orphan->reservation = reservation;
}

enr_types_ReservationId host_hold_reservation(const host_Hold *hold)
{
    assert(hold->state == HELD);
    return hold->reservation;
}

void host_hold_set_price(host_Hold *hold, const char *model, uint64_t price_per_1k_tokens)
{
    assert(!hold->model.len);
    node_bytes_append(&hold->model, model, strlen(model));
    hold->price = price_per_1k_tokens;
}

void host_hold_close(host_Hold *hold, uint64_t credits)
{
    assert(hold->owner && credits <= hold->amount);
    hold->used = credits;
    hold->owner = NULL;
    host_timer_start(&hold->holds->timer, 0);
}

/* ---- calls to the core ---- */

static void describe_refusal(host_Hold *hold, const economy_calls_RefusalReason *reason)
{
    dol_Context *ctx = scratch_of(hold->holds);
    node_api_PaymentResponse response;
    if (!node_api_refusal_try(ctx, reason, &response) ||
        !node_api_is_short_of_credits_try(ctx, reason, &hold->lacks_credits))
        return;
    if (hold->lacks_credits)
        snprintf(hold->refusal, sizeof hold->refusal,
                 "this node has too few credits to reserve %" PRIu64 ", pay the fees and keep the "
                 "minimum balance; run 'enr credits pay %s AMOUNT' on another member",
                 hold->amount, node_self(hold->holds->host->peers)->name);
    else
        snprintf(hold->refusal, sizeof hold->refusal, "cannot reserve its price: %.*s",
                 (int)response.message.value.len, response.message.value.data);
}

static void on_result(host_Hold *hold, const economy_calls_PaymentResult *result)
{
    host_Holds *holds = hold->holds;
    hold->state = DUE;
    hold->retry_at = host_now(holds->host) + (hold->owner ? INTERVAL_MS : CLEANUP_RETRY_MS);
    hold->key.some = result->tag == economy_calls_PaymentResult_Unknown;
    if (result->tag == economy_calls_PaymentResult_Reserved) {
        hold->state = RESERVED;
        hold->reservation = result->as.Reserved.reservation;
    } else if (result->tag == economy_calls_PaymentResult_Refused) {
        hold->state = REFUSED;
        describe_refusal(hold, &result->as.Refused);
    }
    host_timer_start(&holds->timer, 0);
}

bool host_holds_on_result(Host *host, uint64_t request, const economy_calls_PaymentResult *result)
{
    if (request >> REQUEST_BIT != 1)
        return false;
    for (host_Hold *hold = host->holds->first; hold; hold = hold->next)
        if (hold->state == ASKED && hold->request == request)
            on_result(hold, result);
    return true;
}

static bool issue_key(host_Hold *hold)
{
    host_Holds *holds = hold->holds;
    const node_node_Node *state = core_state(holds->host->core);
    enr_idempotency_IdempotencyKey *id = &hold->key.value.id;
    if (!economy_economy_Economy_new_key_try(scratch_of(holds), &state->economy,
                                             (dol_Option_enr_core_Credits){0}, &state->mesh, id))
        return false;
    randombytes_buf(&id->high, sizeof id->high);
    randombytes_buf(&id->low, sizeof id->low);
    hold->key.some = true;
    return true;
}

static void ask(host_Hold *hold, economy_calls_EconomyCall *call, uint64_t *request)
{
    host_Holds *holds = hold->holds;
    hold->state = ASKED;
    hold->request = *request = UINT64_C(1) << REQUEST_BIT | ++holds->requests;
    if (!host_submit(holds->host, CORE_CHANNEL_economy, call))
        on_result(hold, &(economy_calls_PaymentResult){.tag = economy_calls_PaymentResult_Unknown});
}

static void reserve(host_Hold *hold)
{
    hold->key.value.is_fresh = !hold->key.some;
    if (!hold->key.some && !issue_key(hold))
        return;
    economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_Buy,
        .as.Buy = {.key = hold->key,
                   .from = hold->payee,
                   .amount = {hold->amount},
                   .max_multiplier = hold->holds->host->config->budget,
                   .hold = true}};
    ask(hold, &call, &call.as.Buy.request);
}

/* Finds the reservation of an earlier call, or prevents that call from committing later. */
static void look_up(host_Hold *hold)
{
    assert(hold->key.some);
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_LookUp,
                                      .as.LookUp.key = hold->key.value.id};
    ask(hold, &call, &call.as.LookUp.request);
}

static void release(host_Hold *hold)
{
    const economy_calls_EconomyCall call = {
        .tag = economy_calls_EconomyCall_Release,
        .as.Release = {hold->reservation, hold->payee, {hold->used}}};
    hold->state = SETTLING;
    host_submit(hold->holds->host, CORE_CHANNEL_economy, &call);
}

static void await_settlement(host_Hold *hold, uint64_t age_ms)
{
    const gateway_subsystem_Call call = {
        .tag = gateway_subsystem_Call_Settled,
        .as.Settled = {{(char *)hold->model.data, hold->model.len}, hold->price, hold->used}};
    bool is_open = true;
    economy_settlements_Settlements_is_open_try(
        scratch_of(hold->holds), &core_state(hold->holds->host->core)->economy.settlements,
        hold->reservation, &is_open);
    if (!is_open)
        hold->state = CLOSED;
    if (hold->state == CLOSED && hold->used && hold->model.len &&
        age_ms < economy_payments_RESERVATION_TTL_MS)
        host_submit(hold->holds->host, CORE_CHANNEL_gateway, &call);
}

/* ---- the state machine ---- */

/* Whether other holds are about to return some of their credits. */
static bool expects_credits(const host_Holds *holds)
{
    for (const host_Hold *hold = holds->first; hold; hold = hold->next)
        if (hold->state == RESERVED || hold->state == HELD || hold->state == SETTLING)
            return true;
    return false;
}

static void inform_owner(host_Hold *hold, uint64_t age_ms)
{
    if (hold->state == RESERVED) {
        hold->state = HELD;
        hold->handler(hold->owner, HOST_HOLD_RESERVED, "");
    } else if (hold->state == HELD) {
        if (age_ms >= economy_settlements_RENEWAL_AGE_MS)
            hold->handler(hold->owner, HOST_HOLD_EXPIRING, "");
    } else if (hold->state == REFUSED || age_ms >= economy_settlements_RESERVE_TIMEOUT_MS) {
        hold->handler(hold->owner, hold->lacks_credits ? HOST_HOLD_UNAFFORDABLE : HOST_HOLD_FAILED,
                      *hold->refusal ? hold->refusal
                                     : "cannot reserve its price: the ledger has no quorum");
        assert(!hold->owner);
    }
}

static void advance(host_Hold *hold)
{
    uint64_t now = host_now(hold->holds->host), age_ms = now - hold->opened_ms;
    if (hold->state == REFUSED && hold->lacks_credits && expects_credits(hold->holds))
        hold->state = DUE;
    if (hold->owner)
        inform_owner(hold, age_ms);
    /* A closed hold goes on only to pay, or to release what it may have reserved. */
    bool is_wanted = hold->owner || ((hold->used || hold->key.some) &&
                                     age_ms < economy_payments_RESERVATION_TTL_MS);
    if (hold->state == SETTLING)
        await_settlement(hold, age_ms);
    else if (!hold->owner && (hold->state == RESERVED || hold->state == HELD))
        release(hold);
    else if (hold->state == REFUSED || (hold->state == DUE && !is_wanted))
        hold->state = CLOSED;
    else if (hold->state != DUE || now < hold->retry_at)
        return;
    else if (hold->owner || hold->used)
        reserve(hold);
    else
        look_up(hold);
}

static void remove_hold(host_Hold **at)
{
    host_Hold *hold = *at;
    *at = hold->next;
    node_bytes_free(&hold->model);
    free(hold);
}

static void run_holds(void *user, dol_Context *ctx)
{
    host_Holds *holds = user;
    (void)ctx;
    for (host_Hold *hold = holds->first; hold; hold = hold->next)
        advance(hold);
    for (host_Hold **at = &holds->first; *at;)
        if ((*at)->state == CLOSED)
            remove_hold(at);
        else
            at = &(*at)->next;
    if (holds->first)
        host_timer_start(&holds->timer, INTERVAL_MS);
}

bool host_has_holds(const Host *host)
{
    return host->holds->first != NULL;
}

void host_holds_begin(Host *host)
{
    host_Holds *holds = host->holds = node_alloc(1, sizeof *holds);
    *holds = (host_Holds){.host = host,
                          .timer = {.host = host, .fire = run_holds, .user = holds},
                          .memory = core_new_memory()};
}

void host_holds_end(Host *host)
{
    host_Holds *holds = host->holds;
    if (!holds)
        return;
    while (holds->first)
        remove_hold(&holds->first);
    dol_context_free(holds->memory);
    free(holds);
    host->holds = NULL;
}
