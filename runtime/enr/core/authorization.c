#include "enr/core/inner.h"

#include <mesh/authorization.h>
#include <node/streams.h>

#include <assert.h>
#include <stdlib.h>

/* ---- the table ---- */

uint32_t core_message_types(const core_Channel *channel)
{
    return channel->message_type->kind == DOL_KIND_VARIANT ? channel->message_type->count : 1;
}

const char *core_message_name(const core_Channel *channel, uint32_t tag)
{
    const dol_Type *type = channel->message_type;
    assert(tag < core_message_types(channel));
    return type->kind == DOL_KIND_VARIANT ? type->cases[tag].name : "Message";
}

static void add_rules(dol_Context *ctx, core_Context *core, const core_Channel *channel)
{
    dol_List_mesh_channel_Rule list = channel ? channel->rules(ctx) : node_streams_rules(ctx);
    core_Rule *rules = realloc(core->rules, (core->rule_count + list.len + 1) * sizeof *rules);
    if (!rules)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    core->rules = rules;
    for (uint32_t i = 0; i < list.len; i++) {
        const mesh_channel_Rule *row =
            dol_get((dol_List){list.data, list.len, list.cap}, i, sizeof *row);
        char *message = calloc(1, row->message.len + 1);
        if (!message)
            dol_trap(ctx, DOL_TRAP_MEMORY, "");
        memcpy(message, row->message.data, row->message.len);
        rules[core->rule_count++] =
            (core_Rule){channel, message, row->sender, row->max_bytes, row->per_second};
    }
}

static void load_rules(dol_Context *ctx, void *data)
{
    core_Context *core = data;
    for (int i = 0; i < CORE_CHANNELS; i++)
        add_rules(ctx, core, &core_channels[i]);
    add_rules(ctx, core, NULL);
}

bool core_load_rules(core_Context *core)
{
    if (!dol_call(core->ctx, NULL, load_rules, core))
        return false;
    for (int i = 0; i < CORE_CHANNELS; i++) {
        const core_Channel *channel = &core_channels[i];
        assert(core_message_types(channel) <= CORE_MAX_MESSAGE_TYPES);
        for (uint32_t tag = 0; tag < core_message_types(channel); tag++)
            core->rule_of[i][tag] = core_find_rule(core, channel, core_message_name(channel, tag));
    }
    return true;
}

void core_free_rules(core_Context *core)
{
    for (uint32_t i = 0; i < core->rule_count; i++)
        free(core->rules[i].message);
    free(core->rules);
}

const core_Rule *core_find_rule(const core_Context *core, const core_Channel *channel,
                                const char *message)
{
    for (uint32_t i = 0; i < core->rule_count; i++)
        if (core->rules[i].channel == channel && !strcmp(core->rules[i].message, message))
            return &core->rules[i];
    return NULL;
}

const core_Rule *core_rule_of_frame(const core_Context *core, const mesh_channel_Frame *frame)
{
    const core_Channel *channel = core_channel(frame->channel);
    if (!channel || frame->format < MESH_FORMAT || !frame->payload.len)
        return NULL;
    /* A packed variant starts with its tag. */
    uint8_t tag = channel->message_type->kind == DOL_KIND_VARIANT ? frame->payload.data[0] : 0;
    return tag < CORE_MAX_MESSAGE_TYPES ? core->rule_of[channel - core_channels][tag] : NULL;
}

/* ---- refusals ---- */

const char *core_refusal_name(mesh_channel_Refusal reason)
{
    switch (reason) {
    case mesh_channel_Refusal_UnknownType: return "unknown_type";
    case mesh_channel_Refusal_Unauthorized: return "unauthorized";
    case mesh_channel_Refusal_TooLarge: return "too_large";
    case mesh_channel_Refusal_TooFrequent: return "too_frequent";
    case mesh_channel_Refusal_Malformed: return "malformed";
    case mesh_channel_Refusal_BadSignature: return "bad_signature";
    case mesh_channel_Refusal_NewerFormat: return "newer_format";
    case mesh_channel_Refusal_Invalid: break;
    }
    return "invalid";
}

void core_refuse(core_Node *node, const core_Origin *origin, mesh_channel_Refusal reason)
{
    const core_Effects *effects = &node->core->effects;
    node->refusals[reason]++;
    if (effects->refused)
        effects->refused(node->user, origin->from, origin->rule ? origin->rule->message : "unknown",
                         reason);
}

uint64_t core_refusals(const core_Node *node, mesh_channel_Refusal reason)
{
    return node->refusals[reason];
}

/* ---- the check ---- */

/* Returns the key under which the rate of one sender and one row is limited. */
static uint64_t rate_key(const core_Context *core, const core_Origin *origin)
{
    return dol_hash(&enr_types_NodeId_type, &(enr_types_NodeId){origin->from}) +
           (uint64_t)(origin->rule - core->rules);
}

/* Counts a message against the rate of its type, which allows a burst of two seconds' worth. */
static bool is_within_rate(core_Node *node, uint64_t now, const core_Origin *origin)
{
    const core_Rule *rule = origin->rule;
    const node_Rate rate = {
        .tokens = rule->per_second, .period_ms = 1000, .burst = 2 * rule->per_second};
    return rate.tokens &&
           node_buckets_take(&node->rates[!rule->channel], rate_key(node->core, origin), rate, now);
}

bool core_check(dol_Context *ctx, core_Node *node, uint64_t now, const core_Origin *origin,
                size_t len)
{
    const core_Rule *rule = origin->rule;
    mesh_channel_Refusal reason;
    if (!rule)
        reason = mesh_channel_Refusal_UnknownType;
    else if (!mesh_authorization_may_send(ctx, &core_state(node)->mesh,
                                          (enr_types_NodeId){origin->from}, rule->sender))
        reason = mesh_channel_Refusal_Unauthorized;
    else if (len > rule->max_bytes)
        reason = mesh_channel_Refusal_TooLarge;
    else if (!is_within_rate(node, now, origin))
        reason = mesh_channel_Refusal_TooFrequent;
    else
        return true;
    core_refuse(node, origin, reason);
    return false;
}

typedef struct Check {
    core_Node *node;
    uint64_t now;
    core_Origin origin;
    size_t len;
    bool allowed;
} Check;

static void run_check(dol_Context *ctx, void *data)
{
    Check *check = data;
    check->allowed = core_check(ctx, check->node, check->now, &check->origin, check->len);
}

bool core_authorize(core_Node *node, uint64_t now, const core_Rule *rule, dol_String from,
                    size_t len)
{
    Check check = {node, now, {from, rule}, len, false};
    assert(!node->core->current && "effects must not call the core");
    return dol_call(node->core->ctx, NULL, run_check, &check) && check.allowed;
}
