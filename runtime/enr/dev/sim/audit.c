/* Audits the nodes' ledgers against the simulator's ground truth. */
#include "enr/dev/sim/inner.h"

#include <chaos/audit.h>

#include <stdlib.h>

struct sim_Auditor {
    dol_Context *ctx;
    dol_System *system; /* an instance of chaos.audit.Auditor */
};

typedef struct Look {
    sim_World *world;
    enr_core_Credits found;
} Look;

/* Whether the ledger replica in `state` has applied more log entries than every replica of the same
   region in `others`. Returns false if `state` has no replica. */
static bool is_ahead(const node_node_Node *state, dol_List_node_status_NodeStatus others)
{
    const ledger_replica_LedgerReplica *replica =
        state->ledger.replica.some ? &state->ledger.replica.value : NULL;
    for (uint32_t i = 0; replica && i < others.len; i++) {
        const node_status_NodeStatus *other = &others.data[i];
        if (other->credits.some && other->applied >= replica->applied &&
            other->region.value == replica->machine.ledger.terms.region.value)
            return false;
    }
    return replica != NULL;
}

dol_List_node_status_NodeStatus sim_statuses(const sim_World *world, dol_Context *ctx)
{
    dol_List_node_status_NodeStatus statuses = {
        dol_alloc(ctx, world->count * sizeof *statuses.data), 0, 0};
    for (uint32_t i = 0; i < world->count; i++) {
        if (!world->nodes[i].mesh)
            continue;
        const node_node_Node *state = core_state(world->nodes[i].mesh);
        statuses.data[statuses.len] = node_status_outline_of(ctx, state, is_ahead(state, statuses));
        statuses.len++;
    }
    return statuses;
}

void sim_show_remains(const sim_World *world, dol_Context *ctx, chaos_audit_Auditor *auditor,
                      dol_List_node_status_NodeStatus statuses)
{
    for (uint32_t i = 0; i < world->count; i++) {
        const core_Node *remains = world->nodes[i].remains;
        if (!remains || !is_ahead(core_state(remains), statuses))
            continue;
        node_status_NodeStatus *last = dol_alloc(ctx, sizeof *last);
        *last = node_status_outline_of(ctx, core_state(remains), true);
        chaos_audit_Auditor_see(ctx, auditor, (dol_List_node_status_NodeStatus){last, 1, 0});
    }
}

static void look(dol_Context *ctx, void *data)
{
    Look *l = data;
    chaos_audit_Auditor *auditor = dol_state(ctx);
    dol_List_node_status_NodeStatus statuses = sim_statuses(l->world, ctx);
    sim_show_remains(l->world, ctx, auditor, statuses);
    chaos_audit_Auditor_see(ctx, auditor, statuses);
    l->found = chaos_audit_Auditor_circulating(ctx, auditor);
}

static sim_Auditor *auditor_new(void)
{
    sim_Auditor *auditor = sim_alloc(1, sizeof *auditor);
    chaos_audit_Auditor state;
    auditor->ctx = dol_context_new(NULL);
    if (auditor->ctx && chaos_audit_Auditor_new_try(auditor->ctx, &state))
        auditor->system = dol_system_new(auditor->ctx, &chaos_audit_Auditor_type, &state);
    return auditor;
}

void sim_auditor_free(sim_Auditor *auditor)
{
    if (!auditor)
        return;
    if (auditor->system)
        dol_system_free(auditor->system);
    dol_context_free(auditor->ctx);
    free(auditor);
}

uint64_t sim_circulating(sim_World *world)
{
    Look l = {world, {0}};
    if (!world->auditor)
        world->auditor = auditor_new();
    bool good =
        world->auditor->system && dol_call(world->auditor->ctx, world->auditor->system, look, &l);
    return good ? l.found.amount : UINT64_MAX;
}

bool sim_owned(sim_World *world, const sim_Node *node, uint64_t *amount)
{
    const sim_Auditor *auditor = world->auditor;
    dol_Option_enr_core_Credits owned = {0};
    if (auditor && auditor->system)
        chaos_audit_Auditor_owned_call(auditor->ctx, auditor->system,
                                       (enr_types_NodeId){dol_str(node->name)}, &owned);
    *amount = owned.value.amount;
    return owned.some;
}

uint64_t sim_supply(const sim_World *world)
{
    return world->plan.balance * (world->count - world->plan.joiners) +
           world->plan.reserve * world->plan.nexuses;
}

/* Returns an upper bound on what the pool has paid a node beyond the node's own contributions: the
   subsidy for new nodes and, for a nexus, its share of all taxes and surcharges. */
static uint64_t max_pool_gain(const sim_World *world, const sim_Node *node)
{
    uint64_t pooled = 0;
    if (world->now < enr_revival_REDISTRIBUTION_INTERVAL.ms * SIM_MS)
        return 0;
    for (uint32_t i = 0; i < world->count && sim_has_led(node); i++) {
        const sim_Node *payer = &world->nodes[i];
        pooled += payer->surcharges + payer->maybe_spent + payer->spent / 50 + 1;
    }
    return enr_revival_SUBSIDY_THRESHOLD.amount +
           (uint64_t)((double)pooled * enr_revival_NETWORK_MAINTENANCE_ALLOCATION);
}

/* The balance may deviate from the recorded purchases and sales in two ways. It may be higher
   because the pool refunded surcharges, or lower because of the 2% tax. The tax tolerance covers
   sales as well as purchases: the tax on a sale is often less than one credit, and is then carried
   over to a later payment. */
bool sim_explains(const sim_World *world, const sim_Node *node, uint64_t balance)
{
    uint64_t maybe_spent = node->maybe_spent, maybe_earned = node->maybe_earned;
    if (node->touched)
        return true;
    sim_open_deals(world, node, &maybe_spent, &maybe_earned);
    sim_open_trades(world, node, &maybe_spent, &maybe_earned);
    uint64_t in = (node->has_joined ? 0 : world->plan.balance) + node->earned,
             out = node->spent + maybe_spent;
    maybe_earned += max_pool_gain(world, node);
    uint64_t tax = (out + node->earned) / 50 + 1;
    return balance + node->spent <= in + node->surcharges + maybe_earned + world->hostile_credits &&
           balance + out + tax >= in;
}
