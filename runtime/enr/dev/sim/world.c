/* The simulated nodes and the simulator's event loop. */
#include "enr/core/group.h"
#include "enr/dev/sim/inner.h"

#include <node/status.h>

#include <assert.h>
#include <stdlib.h>

bool sim_is_alive(const sim_Node *node)
{
    return node->mesh != NULL;
}

/* ---- node effects ---- */

static void on_send(void *user, dol_String to, dol_String frame)
{
    const sim_Node *from = user;
    const sim_Node *target = sim_find(from->world, to);
    sim_Event *intercepted = from->world->intercepted;
    if (intercepted)
        *intercepted =
            (sim_Event){.data = sim_keep_bytes(&from->world->events, frame), .len = frame.len};
    else if (target)
        sim_post(from->world, SIM_FRAME, from, target, frame);
}

static void on_propose(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    sim_Node *node = user;
    node->world->consensus_mode->proposal(node->world, node, proposal, entry);
}

static void on_ended(void *user, uint64_t request, economy_calls_PaymentResult end)
{
    sim_Node *node = user;
    const sim_Listener *listener = &node->world->listener;
    if (sim_on_claim(node, request, &end))
        return;
    if (listener->ended)
        listener->ended(listener->user, node->world, node->index, request, &end);
    else if (!sim_traded(node->world, node, request, &end))
        sim_ended(node->world, node, request, end);
}

static void on_read(void *user, uint64_t request, const ledger_queries_ReadResult *result)
{
    const sim_Node *node = user;
    const sim_Listener *listener = &node->world->listener;
    if (listener->read)
        listener->read(listener->user, node->world, node->index, request, result);
}

static void on_tamper(void *user, core_ChannelId channel, void *message)
{
    sim_Node *node = user;
    sim_tamper(node->world, node, channel, message);
}

static void on_notify(void *user, core_ChannelId channel, const void *action)
{
    if (channel == CORE_CHANNEL_scheduler)
        sim_on_scheduler_action(user, action);
    else if (channel == CORE_CHANNEL_paths)
        sim_on_paths_action(user, action);
}

static void report_fault(sim_World *world, const sim_Node *node, dol_String error)
{
    world->counts.faults++;
    if (world->listener.fault)
        world->listener.fault(world->listener.user, world, node->index, error);
}

static void on_subsystem_failed(void *user, const char *subsystem, dol_String error)
{
    const sim_Node *node = user;
    (void)subsystem;
    if (!core_out_of_memory(node->world->core))
        report_fault(node->world, node, error);
}

static bool starves(void *user)
{
    const sim_Node *node = user;
    return sim_starves(node->world, node);
}

/* Returns the index of the region with the given id, adding the region if it is new. */
static uint32_t find_region(sim_World *world, uint64_t id)
{
    uint32_t i = 0;
    while (i < world->region_count && world->logs[i].id != id)
        i++;
    if (i < world->region_count)
        return i;
    sim_Log *logs = sim_alloc(i + 1, sizeof *logs);
    memcpy(logs, world->logs, i * sizeof *logs);
    free(world->logs);
    world->logs = logs;
    logs[i].id = id;
    world->region_count++;
    return i;
}

/* Records that a node has moved to another region. As on a real node, the move survives a
   restart. */
static void see_to_region(sim_World *world, sim_Node *node)
{
    uint64_t id = core_state(node->mesh)->mesh.record.region.value;
    if (id == world->logs[node->region].id)
        return;
    node->region = find_region(world, id);
}

void sim_read(sim_World *world, uint32_t region, uint64_t index, dol_String entry)
{
    sim_Log *log = &world->logs[region];
    uint64_t hash = sim_digest(entry.data, entry.len); /* 0 means unread */
    if (index >= log->len) {
        uint64_t len = index * 2 + 64;
        uint64_t *hashes = sim_alloc(len, sizeof *hashes);
        if (log->len)
            memcpy(hashes, log->hashes, log->len * sizeof *hashes);
        free(log->hashes);
        log->hashes = hashes;
        log->len = len;
    }
    if (log->hashes[index] && log->hashes[index] != hash)
        world->contradictions++;
    log->hashes[index] = hash;
}

static void see_to_wake(sim_World *world, sim_Node *node)
{
    uint64_t wake = core_next_deadline(node->mesh);
    if (wake == UINT64_MAX || (wake == node->wanted && node->wake != SIM_NEVER))
        return;
    node->wanted = wake;
    sim_Time at = sim_moment_of(node, wake);
    if (at < world->now)
        at = world->now;
    if (at >= node->wake)
        return;
    node->wake = at;
    sim_schedule(world, at, SIM_WAKE, node);
}

void sim_after(sim_World *world, sim_Node *node, bool good)
{
    world->counts.steps++;
    if (!good && !core_out_of_memory(world->core))
        report_fault(world, node, core_error(world->core));
    see_to_wake(world, node);
    see_to_region(world, node);
    world->consensus_mode->settle(world, node);
}

bool sim_call(sim_World *world, sim_Node *node, core_ChannelId channel, const void *call)
{
    assert(node->mesh);
    dol_String bytes = core_pack(world->core, core_channel(channel)->call_type, call);
    bool good = core_call(node->mesh, sim_clock(world, node), channel, bytes);
    sim_after(world, node, good);
    return good;
}

void sim_receive(sim_World *world, sim_Node *node, dol_String frame)
{
    bool good = core_frame(node->mesh, sim_clock(world, node), frame);
    /* A hostile node may exceed the memory budget. From any other node, a frame that cannot be
       decoded shows a bug. */
    sim_after(world, node, good || (world->hostile_credits && core_was_malformed(world->core)));
}

/* ---- the loop ---- */

/* Reboots a node after a delay of one second. The delay lets virtual time advance even if every
 * restart fails. */
static void reboot_later(sim_World *world, const sim_Node *node)
{
    sim_schedule(world, world->now + SIM_SECOND, SIM_REBOOT, node);
}

static bool is_packet(const sim_Event *event)
{
    return event->kind == SIM_FRAME || event->kind == SIM_GROUP;
}

static void happen(sim_World *world, const sim_Event *event)
{
    if (event->kind == SIM_REVIEW) {
        world->consensus_mode->happen(world, event);
        return;
    }
    sim_Node *node = &world->nodes[event->node];
    if (event->kind == SIM_REBOOT) {
        if (event->starts != node->starts)
            return;
        if (node->mesh) {
            sim_kill(world, node);
            node->reboots = true;
            reboot_later(world, node);
        } else if (node->reboots) {
            sim_start(world, node);
        }
        return;
    }
    if (event->kind == SIM_SYNC_CLOCK) {
        sim_set_clock(world, node, 0);
        return;
    }
    if (!node->mesh || (!is_packet(event) && event->starts != node->starts))
        return;
    if (event->damaged) {
        world->counts.damaged++;
        return;
    }
    switch (event->kind) {
    case SIM_DRAIN: sim_drain(world, event); break;
    case SIM_FRAME:
        sim_receive(world, node, (dol_String){(const char *)event->data, event->len});
        break;
    case SIM_HOSTILE: sim_send_arbitrary(world, node); break;
    case SIM_WAKE:
        if (event->at != node->wake && node->wake > world->now)
            break; /* stale: this event was superseded by one with an earlier wake time */
        node->wake = SIM_NEVER;
        if (core_next_deadline(node->mesh) <= sim_clock(world, node))
            sim_after(world, node, core_time(node->mesh, sim_clock(world, node)));
        else
            see_to_wake(world, node);
        break;
    case SIM_PATH: sim_on_path_event(world, node, event); break;
    case SIM_REPORT_CLOCK: sim_report_clock(world, node); break;
    case SIM_SERVICE_WORK: sim_run_service(node); break;
    case SIM_BUY: sim_buy(world, node); break;
    case SIM_TRADE: sim_trade(world, node); break;
    default: world->consensus_mode->happen(world, event); break;
    }
}

void sim_run(sim_World *world, sim_Time until)
{
    for (sim_Event event; sim_take(&world->events, until, &event);) {
        world->now = event.at;
        const sim_Node *node = event.kind == SIM_REVIEW ? NULL : &world->nodes[event.node];
        if (node && node->suspended_until > world->now && is_packet(&event)) {
            sim_drop_bytes(&world->events, &event);
            continue;
        }
        if (node && node->paused_until > world->now) {
            sim_postpone(&world->events, &event, node->paused_until); /* until the node resumes */
            sim_count_pause(world, node);
            continue;
        }
        sim_Time delay = node && !event.late ? sim_delay(world, node) : 0;
        if (delay) {
            event.late = true;
            sim_postpone(&world->events, &event, event.at + delay);
            continue;
        }
        happen(world, &event);
        sim_drop_bytes(&world->events, &event);
    }
    world->now = until;
}

/* ---- starting and stopping nodes ---- */

static bool begin(sim_World *world, sim_Node *node)
{
    node_options_NodeOptions genesis = {
        .record = world->records[node->index],
        .known = {world->records, world->count - world->plan.joiners, 0},
        .balance = {world->plan.balance},
        .reserve = {world->plan.reserve},
        .recovered = world->plan.recovered,
        .no_remote_balances = world->plan.no_remote_balances,
        .seed = sim_draw(&world->births),
        .format = node->format ? node->format : world->plan.format,
        .sizes = {world->consensus_mode != &sim_writer && !world->plan.fixed_regions,
                  world->plan.sizes.max_leaves ? world->plan.sizes : core_default_region_sizes()},
    };
    node->wake = SIM_NEVER;
    node->starts++;
    sim_start_clock(world, node);
    node->mesh = core_node_new(world->core, &genesis, sim_clock(world, node), node);
    if (!node->mesh)
        return false;
    if (node->saved_voters &&
        !core_call(node->mesh, sim_clock(world, node), CORE_CHANNEL_mesh,
                   (dol_String){node->saved_voters, node->saved_voters_len})) {
        core_node_free(node->mesh);
        node->mesh = NULL;
        return false;
    }
    see_to_wake(world, node);
    see_to_region(world, node);
    if (world->plan.pay_every)
        sim_schedule(world, world->now + sim_below(&world->customers, world->plan.pay_every),
                     SIM_BUY, node);
    if (world->plan.trade_every)
        sim_schedule(world, world->now + sim_below(&world->traders, world->plan.trade_every),
                     SIM_TRADE, node);
    return true;
}

/* Whether the node's current replica should replace the one saved in node->remains. That is the
   case if nothing is saved yet, or if the current replica has applied more entries or belongs to a
   different region. */
static bool has_later_replica(const sim_Node *node)
{
    const node_node_Node *is = core_state(node->mesh);
    const node_node_Node *was = node->remains ? core_state(node->remains) : NULL;
    return is->ledger.replica.some &&
           (!was || was->mesh.record.region.value != is->mesh.record.region.value ||
            was->ledger.replica.value.applied < is->ledger.replica.value.applied);
}

static void save_voters(sim_Node *node)
{
    dol_String saved = core_save_voters(node->mesh);
    assert(saved.len);
    node->saved_voters = memcpy(sim_resize(node->saved_voters, saved.len), saved.data, saved.len);
    node->saved_voters_len = saved.len;
}

static void start_drivers(sim_World *world, sim_Node *node)
{
    sim_start_paths(world, node);
    sim_configure_services(world, node);
    sim_restore_snapshots(world, node);
}

void sim_kill(sim_World *world, sim_Node *node)
{
    if (!node->mesh)
        return;
    world->consensus_mode->stop(world, node);
    save_voters(node);
    sim_save_snapshots(node);
    sim_stop_paths(world, node);
    sim_abandon(world, node);
    sim_abandon_trade(world, node);
    if (has_later_replica(node)) {
        core_node_free(node->remains);
        node->remains = node->mesh;
    } else {
        core_node_free(node->mesh);
    }
    node->mesh = NULL;
    node->reboots = false;
    node->died = world->now;
    node->paused_until = node->suspended_until = 0;
}

void sim_start(sim_World *world, sim_Node *node)
{
    if (node->mesh || !sim_is_member(world, node))
        return;
    if (begin(world, node)) {
        world->consensus_mode->start(world, node);
        sim_report_clock(world, node);
        sim_load_roster(world, node);
        start_drivers(world, node);
    } else if (core_out_of_memory(world->core)) {
        node->reboots = true;
        reboot_later(world, node);
    }
}

/* ---- lifecycle ---- */

sim_Config sim_default_config(uint32_t nodes, uint32_t regions)
{
    uint32_t poteau_mitans = nodes > 3;
    assert(nodes >= regions + poteau_mitans);
    return (sim_Config){
        .leaves = nodes - regions - poteau_mitans,
        .nexuses = regions,
        .poteau_mitans = poteau_mitans,
        .seed = 1,
        .balance = 1000,
        .reserve = 1000,
        .pay_every = 10 * SIM_SECOND,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 10000, .twice = 1000},
        .skew = 200,
        .drift = 50};
}

/* Returns a random clock error in the range [-most, most]. */
static int64_t wrong(sim_World *world, uint32_t most)
{
    return (int64_t)sim_below(&world->births, 2 * (uint64_t)most + 1) - most;
}

static void name_nodes(sim_World *world)
{
    const sim_Config *plan = &world->plan;
    int digits = world->count > 1000 ? 4 : world->count > 100 ? 3 : 2;
    for (uint32_t i = 0; i < world->count; i++) {
        sim_Node *node = &world->nodes[i];
        bool poteau_mitan = i < plan->poteau_mitans;
        snprintf(node->name, sizeof node->name, "n%0*u", digits, i);
        node->world = world;
        node->index = i;
        node->skew = wrong(world, plan->skew);
        node->drift = wrong(world, plan->drift);
        if (plan->speed_spread) /* the first node is the fastest, and the last the slowest */
            node->slowness =
                1 + (plan->speed_spread - 1) * i / (world->count > 1 ? world->count - 1 : 1);
        node->region = poteau_mitan ? 0 : (i - plan->poteau_mitans) % plan->nexuses;
        world->records[i] = (enr_types_NodeRecord){
            .id = {dol_str(node->name)},
            .role = poteau_mitan ? enr_types_NodeRole_PoteauMitan : enr_types_NodeRole_Leaf,
            .region = {node->region},
            .uptime = 0.96 + (double)sim_below(&world->births, 40) / 1000,
            .bandwidth = 20000000 + sim_below(&world->births, 100000000),
            .reputation = 0.75 + (double)sim_below(&world->births, 200) / 1000,
            .joined_at = {SIM_EPOCH_MS},
            .health_passing = true,
        };
    }
}

uint32_t sim_voters(sim_World *world, uint32_t region, uint32_t voters[SIM_VOTERS])
{
    uint32_t i = world->plan.poteau_mitans;
    while (world->nodes[i].region != region)
        i++;
    node_status_NodeStatus node_status;
    if (!core_status(world->nodes[i].mesh, &node_status) || node_status.voters.len > SIM_VOTERS)
        return 0;
    for (uint32_t k = 0; k < node_status.voters.len; k++)
        voters[k] = sim_find(world, node_status.voters.data[k].value)->index;
    return node_status.voters.len;
}

static void *checked(void *block)
{
    if (!block) {
        fputs("enr: out of memory\n", stderr);
        exit(2);
    }
    return block;
}

void *sim_alloc(size_t count, size_t size)
{
    return checked(calloc(count ? count : 1, size));
}

void *sim_resize(void *block, size_t size)
{
    return checked(realloc(block, size ? size : 1));
}

static bool fill(sim_World *world)
{
    const sim_Config *plan = &world->plan;
    static const core_Effects effects = {.send = on_send,
                                         .propose = on_propose,
                                         .ended = on_ended,
                                         .read = on_read,
                                         .notify = on_notify,
                                         .subsystem_failed = on_subsystem_failed,
                                         .tamper = on_tamper,
                                         .sign = sim_sign,
                                         .verify = sim_verify,
                                         .starves = starves};
    world->count = plan->leaves + plan->nexuses + plan->poteau_mitans;
    world->core = core_context_new(&effects, NULL);
    world->logs = sim_alloc(plan->nexuses, sizeof *world->logs);
    world->region_count = plan->nexuses;
    for (uint32_t i = 0; i < plan->nexuses; i++)
        world->logs[i].id = i;
    world->nodes = sim_alloc(world->count, sizeof *world->nodes);
    world->records = sim_alloc(world->count, sizeof *world->records);
    if (!world->core)
        return false;
    name_nodes(world);
    for (uint32_t i = 0; i < world->count; i++)
        if (!begin(world, &world->nodes[i]))
            return false;
    if (!world->consensus_mode->begin(world))
        return false;
    for (sim_Node *node = world->nodes; node < world->nodes + world->count; node++) {
        if (sim_is_member(world, node)) {
            start_drivers(world, node);
        } else {
            sim_kill(world, node);
        }
    }
    return true;
}

sim_World *sim_new(const sim_Config *plan, const sim_Listener *listener, char **why)
{
    assert(plan->nexuses > 0);
    sim_World *world = calloc(1, sizeof *world);
    *why = NULL;
    if (!world)
        return NULL;
    world->plan = *plan;
    if (listener)
        world->listener = *listener;
    /* The network, the disks and the other components have separate random streams, so that a
       change in one component does not perturb the others. */
    sim_Random seeds = {plan->seed};
    world->network.state = sim_draw(&seeds);
    world->customers.state = sim_draw(&seeds);
    world->births.state = sim_draw(&seeds);
    world->disks.state = sim_draw(&seeds);
    world->traders.state = sim_draw(&seeds);
    world->hostility.state = sim_draw(&seeds);
    world->consensus_mode = &sim_writer;
#ifdef SIM_CONSENSUS
    if (!plan->no_consensus)
        world->consensus_mode = &sim_consensus;
#endif
    if (fill(world))
        return world;
    if (world->core && !core_out_of_memory(world->core)) {
        dol_String text = core_error(world->core);
        *why = malloc(text.len + 1);
        if (*why) {
            memcpy(*why, text.data, text.len);
            (*why)[text.len] = 0;
        }
    }
    sim_free(world);
    return NULL;
}

void sim_free(sim_World *world)
{
    if (!world)
        return;
    free(world->deals);
    free(world->faults);
    for (uint32_t i = 0; i < world->region_count; i++)
        free(world->logs[i].hashes);
    free(world->logs);
    for (uint32_t i = 0; world->nodes && i < world->count; i++) {
        core_node_free(world->nodes[i].mesh);
        core_node_free(world->nodes[i].remains);
        free(world->nodes[i].saved_voters);
        free(world->nodes[i].saved_snapshots);
    }
    world->consensus_mode->end(world);
    sim_events_free(&world->events);
    sim_auditor_free(world->auditor);
    free(world->pairs);
    free(world->nodes);
    free(world->records);
    core_context_free(world->core);
    free(world);
}

/* ---- ground truth ---- */

const char *sim_consensus_mode(const sim_World *world)
{
    return world->consensus_mode->name;
}
sim_Time sim_now(const sim_World *world)
{
    return world->now;
}
uint32_t sim_count(const sim_World *world)
{
    return world->count;
}
uint64_t sim_contradictions(const sim_World *world)
{
    return world->contradictions;
}
bool sim_can_write(sim_World *world, const sim_Node *node)
{
    return world->consensus_mode->writes(world, node);
}
const sim_Traffic *sim_traffic(const sim_World *world, bool cut_off)
{
    return &world->traffic[cut_off];
}
const sim_Counts *sim_counts(const sim_World *world)
{
    return &world->counts;
}
const sim_Config *sim_config(const sim_World *world)
{
    return &world->plan;
}

sim_Node *sim_node(sim_World *world, uint32_t index)
{
    assert(index < world->count);
    return &world->nodes[index];
}

sim_Node *sim_find(sim_World *world, dol_String name)
{
    uint64_t index = 0;
    for (size_t i = 1; i < name.len && i < 10; i++)
        index = index * 10 + (uint64_t)(name.data[i] - '0');
    if (index >= world->count)
        return NULL;
    return dol_string_equal(world->records[index].id.value, name) ? &world->nodes[index] : NULL;
}

uint32_t sim_regions(const sim_World *world)
{
    return world->region_count;
}

uint64_t sim_region_id(const sim_World *world, uint32_t region)
{
    assert(region < world->region_count);
    return world->logs[region].id;
}

sim_Node *sim_leader(sim_World *world, uint32_t region)
{
    return world->consensus_mode->leader(world, region);
}

uint64_t sim_hash(sim_World *world)
{
    uint64_t hash = world->counts.frames;
    for (uint32_t i = 0; i < world->count; i++) {
        hash *= UINT64_C(0x100000001b3);
        if (world->nodes[i].mesh)
            hash ^= core_hash(world->nodes[i].mesh);
    }
    return hash;
}
