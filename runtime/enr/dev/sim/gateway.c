/* The simulator's driver for the gateway. The last nodes share one model, and every node has a
   client that streams one completion after another. Catalogs, routing, failover, metering and
   payment use the daemon's rules. HTTP is left out: tokens arrive while the provider is reachable.
 */
#include "enr/dev/sim/inner.h"

#include <gateway/balancer.h>
#include <gateway/billing.h>
#include <gateway/health.h>
#include <gateway/subsystem.h>
#include <node/node.h>

#include <stdlib.h>

enum {
    TICK_US = 50 * SIM_MS, /* the fastest machine generates one token in each tick */
    MAX_THINK_US = 10 * SIM_SECOND,
    PROMPT_TOKENS = 20,
    OUTPUT_TOKENS = 80,
    SLOTS = 4,
    IDLE_TIMEOUT_MS = 120000
};

#define MODEL "model"

typedef struct sim_Gateway {
    sim_Node *node;
    dol_Context *rules;
    gateway_rates_Rates rates[SIM_MAX_MODELS];
    sim_Time next_request;
    /* The request in progress: */
    bool is_open, tried[SIM_MAX_MODELS];
    uint64_t tokens;
    sim_Time last_token, routed_at;
    /* Its attempt: */
    sim_Node *provider; /* or NULL */
    uint64_t provider_starts, price, output;
    sim_Time sent, heard; /* `sent` is SIM_NEVER until the price is reserved */
    core_Hold *hold;
} sim_Gateway;

static uint32_t server_index(const sim_Node *node)
{
    return node->world->count - 1 - node->index;
}

static sim_Node *server_at(const sim_World *world, uint64_t index)
{
    return &world->nodes[world->count - 1 - index];
}

static gateway_health_Condition condition_of(dol_Context *ctx, const sim_Node *from,
                                             const sim_Node *server)
{
    return gateway_health_condition_of(ctx, &core_state(from->mesh)->mesh,
                                       (enr_types_NodeId){dol_str(server->name)}, true);
}

static gateway_catalog_Catalog catalog_of(dol_Context *ctx, const sim_Node *from,
                                          const sim_Node *server)
{
    const gateway_subsystem_State *state = &core_state(from->mesh)->subsystems.gateway;
    return from == server ? state->catalog
                          : gateway_subsystem_State_catalog_of(
                                ctx, state, (enr_types_NodeId){dol_str(server->name)});
}

static gateway_balancer_Decision decide(dol_Context *ctx, const sim_Gateway *gateway)
{
    sim_World *world = gateway->node->world;
    gateway_balancer_Provider providers[SIM_MAX_MODELS];
    for (uint32_t i = 0; i < world->plan.models; i++) {
        const sim_Node *server = server_at(world, i);
        providers[i] = (gateway_balancer_Provider){
            .name = dol_str(server->name),
            .slots = SLOTS,
            .offers = catalog_of(ctx, gateway->node, server).servers.len != 0,
            .loaded = true,
            .healthy = condition_of(ctx, gateway->node, server) == gateway_health_Condition_Healthy,
            .tried = gateway->tried[i],
            .outlook.rates = gateway->rates[i]};
    }
    const gateway_balancer_RoutingInput input = {
        .at = {sim_clock(world, gateway->node)},
        .request = {.model = dol_str(MODEL), .work = {PROMPT_TOKENS, OUTPUT_TOKENS}},
        .strategy = gateway_config_Strategy_Fastest,
        .providers = {providers, world->plan.models, 0}};
    return gateway_balancer_decide(ctx, &input);
}

static void send_request(sim_Gateway *gateway)
{
    gateway->sent = gateway->heard = gateway->node->world->now;
    gateway->provider_starts = gateway->provider->starts;
}

static uint64_t allowance(const sim_Gateway *gateway)
{
    return gateway_billing_allowance(gateway->rules, PROMPT_TOKENS, 0, OUTPUT_TOKENS);
}

static void end_attempt(sim_Gateway *gateway, gateway_billing_Ending ending)
{
    const gateway_billing_Metering metering = {.ending = ending,
                                               .estimated_total = PROMPT_TOKENS + gateway->tokens,
                                               .estimated_output = gateway->output,
                                               .allowance = allowance(gateway)};
    uint64_t credits = gateway_estimate_cost(
        gateway->rules, gateway_billing_Metering_tokens(gateway->rules, &metering), gateway->price);
    if (gateway->hold)
        core_hold_close(gateway->hold, credits);
    gateway->node->world->counts.models.credits += credits;
    gateway->routed_at = gateway->node->world->now;
    gateway->hold = NULL;
    gateway->provider = NULL;
}

static void end_request(sim_Gateway *gateway)
{
    sim_World *world = gateway->node->world;
    world->counts.models.completed += gateway->tokens == OUTPUT_TOKENS;
    world->counts.models.failed += gateway->tokens != OUTPUT_TOKENS;
    gateway->is_open = false;
    gateway->next_request = world->now + sim_below(&world->customers, MAX_THINK_US);
}

static void on_hold(void *owner, core_HoldEvent event, const char *why)
{
    (void)why;
    if (event == CORE_HOLD_RESERVED)
        send_request(owner);
    else
        end_attempt(owner, gateway_billing_Ending_Interrupted);
}

static void route(dol_Context *ctx, sim_Gateway *gateway)
{
    sim_Node *node = gateway->node;
    dol_Option_UInt64 index = decide(ctx, gateway).provider;
    if (!index.some) {
        if (node->world->now - gateway->routed_at >= gateway_health_GRACE_MS * SIM_MS)
            end_request(gateway);
        return;
    }
    sim_Node *server = gateway->provider = server_at(node->world, index.value);
    gateway->tried[index.value] = true;
    gateway->output = 0;
    gateway->sent = SIM_NEVER;
    gateway->price =
        server == node ? 0 : catalog_of(ctx, node, server).servers.data->price_per_1k_tokens;
    if (!gateway->price) {
        send_request(gateway);
        return;
    }
    gateway->hold = core_hold_open(&node->holds, dol_str(server->name),
                                   gateway_estimate_cost(ctx, allowance(gateway), gateway->price),
                                   on_hold, gateway);
    core_hold_set_price(gateway->hold, MODEL, gateway->price);
}

static void receive_token(dol_Context *ctx, sim_Gateway *gateway)
{
    sim_World *world = gateway->node->world;
    sim_Time pause = gateway->tokens ? world->now - gateway->last_token : 0;
    if (pause > world->counts.models.longest_pause)
        world->counts.models.longest_pause = pause;
    world->counts.models.moved += gateway->tokens && !gateway->output;
    gateway->heard = gateway->last_token = world->now;
    gateway->output++;
    if (++gateway->tokens < OUTPUT_TOKENS)
        return;
    gateway_rates_Rates *rates = &gateway->rates[server_index(gateway->provider)];
    const gateway_rates_Sample sample = {.work = {PROMPT_TOKENS, gateway->output},
                                         .total_us = world->now - gateway->sent,
                                         .was_loaded = true};
    *rates = gateway_rates_Rates_after(ctx, rates, &sample);
    end_attempt(gateway, gateway_billing_Ending_Completed);
    end_request(gateway);
}

static void stream(dol_Context *ctx, sim_Gateway *gateway)
{
    const sim_Node *node = gateway->node, *server = gateway->provider;
    sim_Time now = node->world->now, silence = now - gateway->heard;
    bool is_reachable = server->mesh && server->paused_until <= now && sim_reaches(node, server);
    if (is_reachable && server->starts != gateway->provider_starts) {
        end_attempt(gateway, gateway_billing_Ending_Interrupted);
    } else if (is_reachable && silence >= (sim_Time)server->slowness * TICK_US) {
        receive_token(ctx, gateway);
    } else {
        const gateway_health_Silence state = {.ms = silence / SIM_MS,
                                              .condition = condition_of(ctx, node, server),
                                              .is_incremental = true,
                                              .has_output = gateway->output != 0,
                                              .has_alternative =
                                                  decide(ctx, gateway).provider.some};
        if (gateway_health_Silence_is_too_long(ctx, &state, &(prelude_Duration){IDLE_TIMEOUT_MS}))
            end_attempt(gateway, gateway_billing_Ending_Interrupted);
    }
}

static void step(dol_Context *ctx, void *data)
{
    sim_Gateway *gateway = data;
    if (!gateway->is_open) {
        gateway->is_open = true;
        gateway->tokens = 0;
        gateway->routed_at = gateway->node->world->now;
        memset(gateway->tried, 0, sizeof gateway->tried);
    }
    if (!gateway->provider)
        route(ctx, gateway);
    else if (gateway->sent != SIM_NEVER)
        stream(ctx, gateway);
}

void sim_run_gateway(sim_World *world, sim_Node *node)
{
    sim_Gateway *gateway = node->gateway;
    if (!gateway->is_open && world->now >= world->plan.requests_until)
        return;
    dol_context_reset(gateway->rules);
    world->counts.faults += !dol_call(gateway->rules, NULL, step, gateway);
    sim_schedule(world, gateway->is_open ? world->now + TICK_US : gateway->next_request,
                 SIM_GATEWAY, node);
}

void sim_start_gateway(sim_World *world, sim_Node *node)
{
    if (!world->plan.models)
        return;
    assert(world->plan.models <= SIM_MAX_MODELS && world->plan.models <= world->count);
    node->gateway = sim_alloc(1, sizeof *node->gateway);
    *node->gateway = (sim_Gateway){.node = node, .rules = core_new_memory()};
    sim_schedule(world, world->now + sim_below(&world->customers, MAX_THINK_US), SIM_GATEWAY, node);
    gateway_catalog_SharedModel model = {.name = dol_str(MODEL), .loaded = true};
    gateway_catalog_SharedServer server = {.name = dol_str("engine"),
                                           .healthy = true,
                                           .slots = SLOTS,
                                           .price_per_1k_tokens = world->plan.price,
                                           .models = {&model, 1, 0}};
    const gateway_subsystem_Call call = {.tag = gateway_subsystem_Call_Publish,
                                         .as.Publish = {.servers = {&server, 1, 0}}};
    if (server_index(node) < world->plan.models)
        sim_call(world, node, CORE_CHANNEL_gateway, &call);
}

void sim_stop_gateway(sim_Node *node)
{
    if (node->gateway)
        dol_context_free(node->gateway->rules);
    free(node->gateway);
    node->gateway = NULL;
}
