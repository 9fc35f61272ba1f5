/* Simulated Raft groups: the voters of each region replicate its log. Raft messages use the same
   simulated network as frames, and a crash can lose any write that was not synced. */
#include "enr/core/upgrade.h"
#include "enr/core/voter.h"
#include "enr/dev/sim/disk.h"
#include "enr/dev/sim/inner.h"
#include "enr/platform/storage/log_store.h"

#include <assert.h>
#include <stdlib.h>

enum {
    SYNC_DELAY_US = 2 * SIM_MS,
    WRITE_RETRY_US = SIM_SECOND, /* delay before a failed write is retried */
    /* As in the daemon, a member that has failed at too new an entry does not restart at once. */
    REJOIN_DELAY_US = 5 * SIM_SECOND,
    MAX_WRITE_OPERATIONS = 16 /* disk operations in the first write, which creates the log */
};

/* The state of a simulated node's Raft member, including its disk. */
typedef struct RaftMember {
    core_Voter voter;
    uint32_t region; /* the region that the member and the log belong to */
    sim_Time due;    /* time of its next tick event */
    uint64_t term;   /* the latest term that was reported to the node */
    uint64_t applied;
    sim_Time rejoin_at; /* messages do not start a stopped member before this time */
    bool leads;
    bool busy;  /* settle() is running */
    bool given; /* the member was started with the node's own replica as its first snapshot */
    uint64_t founders[SIM_VOTERS]; /* initial voters of a group that the node is to create */
    size_t founder_count;
    uint64_t stopped_id; /* of the member that last stopped in this run, whose log is current */
    bool must_discard;   /* the log is discarded when the member has stopped */
    sim_Disk disk;
    sim_Disk image; /* see RestoreImage in specs/chaos/scenarios.dol */
    node_LogStore store;
} RaftMember;

static RaftMember *raft_of(const sim_World *world, const sim_Node *node)
{
    return (RaftMember *)world->kept + node->index;
}

/* ---- the disk ---- */

/* Returns the member id with which a node founds a group. */
static uint64_t founder_id(const sim_Node *node)
{
    return (uint64_t)(node->index + 1) << NODE_GENERATION_BITS;
}

static node_LogOwner log_owner(sim_World *world, const sim_Node *node)
{
    return (node_LogOwner){.member = founder_id(node), .random = sim_draw(&world->disks)};
}

/* Selects and reads the log of the node's region. The member must be stopped. */
static void recover_log(sim_World *world, const sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    const node_LogOwner owner = log_owner(world, node);
    raft->region = node->region;
    node_Recovery recovery =
        node_log_store_recover(&raft->store, sim_region_id(world, node->region), &owner);
    assert(!node_recovery_failed(recovery));
    world->counts.quarantined += recovery == NODE_RECOVERY_QUARANTINED;
}

static void begin_write(sim_World *world, const sim_Node *node, RaftMember *raft)
{
    if (node_log_store_begin(&raft->store, world->now / SIM_MS))
        sim_schedule(world,
                     world->now + node->write_delay +
                         SYNC_DELAY_US * (node->slowness ? node->slowness : 1),
                     SIM_STORED, node);
}

/* Performs the write in progress. Returns false if it failed and must be retried. */
static bool finish_write(sim_World *world, const sim_Node *node, RaftMember *raft)
{
    uint64_t number;
    raft->disk.is_full = sim_disk_is_full(world, node);
    node_log_store_write(&raft->store);
    raft->disk.is_full = false;
    if (!node_log_store_finish(&raft->store, &number))
        return false;
    core_voter_stored(&raft->voter, world->now / SIM_MS, number);
    begin_write(world, node, raft);
    return true;
}

/* Cuts the power at a random step of the write in progress, if there is one. */
static void cut_power(sim_World *world, RaftMember *raft)
{
    if (raft->store.writing) {
        raft->disk.operations_left = sim_below(&world->disks, MAX_WRITE_OPERATIONS + 1);
        node_log_store_write(&raft->store);
    }
    raft->disk.operations_left = 0;
    node_log_store_close(&raft->store);
    sim_disk_crash(&raft->disk, &world->disks);
}

static bool flip_bit(sim_World *world, const sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    return !raft->store.is_new &&
           sim_disk_flip_bit(&raft->disk, raft->store.report.name, &world->disks);
}

static void save_image(sim_World *world, const sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    sim_disk_copy(&raft->image, &raft->disk, true);
}

static void restore_image(sim_World *world, const sim_Node *node, bool copies_files)
{
    RaftMember *raft = raft_of(world, node);
    sim_disk_copy(&raft->disk, &raft->image, !copies_files);
}

/* ---- voter callbacks; `user` is the node ---- */

static uint64_t id_of(const sim_Node *node)
{
    return raft_of(node->world, node)->store.member;
}

static sim_Node *node_of(sim_World *world, uint64_t id)
{
    return sim_node(world, (uint32_t)(id >> NODE_GENERATION_BITS) - 1);
}

static uint64_t id_named(void *user, dol_String name)
{
    const sim_Node *node = user, *other = sim_find(node->world, name);
    return other ? id_of(other) : 0;
}

static dol_String name_of(void *user, uint64_t id)
{
    const sim_Node *node = user;
    return dol_str(node_of(node->world, id)->name);
}

static core_EntryVerdict check_entry(void *user, uint64_t doubted, bool committed, dol_String entry)
{
    const sim_Node *node = user;
    return core_check_entry(node->mesh, sim_clock(node->world, node), doubted, committed, entry);
}

static bool tell_leader(void *user, dol_String leader, bool changed, uint64_t term,
                        const dol_String *voters, uint32_t count, uint32_t incoming)
{
    sim_Node *node = user;
    sim_World *world = node->world;
    RaftMember *raft = raft_of(world, node);
    if (raft->region != node->region)
        return true;
    raft->leads = sim_find(world, leader) == node;
    raft->term = term;
    if (raft->leads && changed && world->listener.leader)
        world->listener.leader(world->listener.user, world, node->region, node->index, term);
    bool good =
        core_leader(node->mesh, sim_clock(world, node), leader, term, voters, count, incoming);
    sim_after(world, node, good);
    return good;
}

static void on_call(void *user, const ledger_queries_LedgerCall *call)
{
    sim_Node *node = user;
    if (raft_of(node->world, node)->region == node->region)
        sim_call(node->world, node, CORE_CHANNEL_ledger, call);
}

/* Handles the result of applying a log entry to the node. If the node ran out of memory, its
   replica is invalid, so this schedules a reboot to replay the log and returns false. */
static bool take(sim_World *world, sim_Node *node, bool good)
{
    bool lost = !good && core_out_of_memory(world->core);
    if (lost)
        sim_reboot(world, node);
    sim_after(world, node, good);
    return !lost;
}

static void send_message(void *user, uint64_t to, ConsensusBytes message)
{
    sim_Node *node = user;
    sim_post(node->world, SIM_GROUP, node, node_of(node->world, to),
             (dol_String){(const char *)message.data, message.size});
}

static uint64_t tag(void *user, ConsensusBytes bytes)
{
    (void)user;
    return sim_digest(bytes.data, bytes.size);
}

static void on_restart(void *user, core_RestartEvent event)
{
    sim_Node *node = user;
    RaftMember *raft = raft_of(node->world, node);
    if (event == CORE_RESTART_OUTDATED || event == CORE_RESTART_VERIFIED)
        node_log_store_set_copy(&raft->store, event == CORE_RESTART_OUTDATED);
    raft->must_discard |= event == CORE_RESTART_REPLACED;
    node->world->contradictions += event == CORE_RESTART_DIVERGED;
    begin_write(node->world, node, raft);
}

static bool do_work(void *user, const ConsensusReady *work)
{
    sim_Node *node = user;
    sim_World *world = node->world;
    RaftMember *raft = raft_of(world, node);
    uint64_t clock = sim_clock(world, node);
    for (size_t i = 0; i < work->message_count; i++)
        send_message(node, work->messages[i].to, work->messages[i].bytes);
    /* A node that has moved to another region ignores the ledger of its old region. */
    bool follows = raft->region == node->region;
    if (work->restored && follows && !raft->given) {
        dol_String snapshot = {(const char *)work->snapshot.data, work->snapshot.size};
        follows = take(world, node, core_restore(node->mesh, clock, snapshot));
    }
    raft->given = raft->given && !work->restored;
    for (size_t i = 0; i < work->committed_count && follows; i++) {
        const ConsensusCommand *command = &work->committed[i];
        dol_String bytes = {(const char *)command->bytes.data, command->bytes.size};
        sim_read(world, raft->region, command->place.index, bytes);
        follows = take(world, node,

                       core_committed(node->mesh, clock, command->place.index, bytes));
    }
    raft->applied = work->applied;
    if (work->write) {
        node_log_store_add(&raft->store, work->write, work->replace, work->log.data,
                           work->log.size);
        begin_write(world, node, raft);
    }
    return follows;
}

/* The size limits are chosen so that most messages fit in a datagram, and so that even short runs
   take snapshots. */
static const core_VoterDriver driver = {.id_of = id_named,
                                        .name_of = name_of,
                                        .check = check_entry,
                                        .work = do_work,
                                        .leader = tell_leader,
                                        .send = send_message,
                                        .tag = tag,
                                        .restart = on_restart,
                                        .call = on_call,
                                        .message_bytes = 1100,
                                        .max_entries = 96,
                                        .max_bytes = UINT64_MAX,
                                        .kept_entries = 32};

/* ---- members ---- */

static void see_to_tick(sim_World *world, const sim_Node *node, RaftMember *raft)
{
    sim_Time at = core_voter_due(&raft->voter) * SIM_MS;
    if (at >= raft->due)
        return;
    raft->due = at;
    sim_schedule(world, at, SIM_TICK, node);
}

/* Stops the member, leaving its disk intact. */
static void leave_group(sim_World *world, const sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    if (raft->voter.failed && core_missing_format(node->mesh))
        raft->rejoin_at = world->now + REJOIN_DELAY_US;
    raft->stopped_id = raft->voter.restart.is_polling ? 0 : raft->store.member;
    core_voter_end(&raft->voter);
    raft->leads = false;
    node_log_store_close(&raft->store);
    if (raft->must_discard) {
        const node_LogOwner owner = log_owner(world, node);
        world->counts.quarantined += node_log_store_discard(&raft->store, &owner);
        raft->must_discard = false;
    }
    recover_log(world, node);
}

static bool join_group(sim_World *world, sim_Node *node, const uint64_t *voters, size_t count,
                       dol_String snapshot)
{
    RaftMember *raft = raft_of(world, node);
    if (raft->region != node->region)
        recover_log(world, node);
    if (count)
        node_log_store_found(&raft->store);
    if (!node_log_store_open(&raft->store))
        return false;
    const core_VoterStart start = {.node = node->mesh,
                                   .group = node->region + 1,
                                   .id = id_of(node),
                                   .seed = world->plan.seed,
                                   .log = {raft->store.found.data, raft->store.found.len},
                                   .is_copy = raft->store.is_copy,
                                   .wait_ms =
                                       raft->stopped_id == id_of(node) ? 0 : CORE_RESTART_WAIT_MS,
                                   .nonce = sim_draw(&world->disks),
                                   .founders = voters,
                                   .founder_count = count,
                                   .snapshot = snapshot};
    ConsensusResult answer =
        core_voter_begin(&raft->voter, &driver, node, &start, world->now / SIM_MS);
    raft->due = SIM_NEVER;
    raft->term = raft->applied = 0;
    raft->given = !start.log.size && snapshot.len;
    node_bytes_free(&raft->store.found);
    if (answer != CONSENSUS_OK)
        fprintf(stderr, "enr: %s: %s\n", node->name, consensus_strerror(answer));
    return answer == CONSENSUS_OK;
}

/* Creates the Raft group of a new region, with the node's ledger replica as the first snapshot.

   A message from another founder may already have created a Raft member on this node. If that
   member knows no voters yet, its log can safely be discarded.

   If there is no memory for the snapshot, no member is created. The node then receives the snapshot
   from the other founders later. */
static void found(sim_World *world, sim_Node *node, RaftMember *raft)
{
    size_t count = raft->founder_count;
    raft->founder_count = 0;
    if (raft->voter.member) {
        ConsensusStatus status;
        consensus_status(raft->voter.member, &status);
        bool is_empty = raft->region == node->region && !status.voter_count;
        const node_LogOwner owner = log_owner(world, node);
        leave_group(world, node);
        if (is_empty)
            node_log_store_discard(&raft->store, &owner);
    }
    dol_String snapshot = core_snapshot(node->mesh);
    if (snapshot.len)
        join_group(world, node, raft->founders, count, snapshot);
}

/* Processes the member's pending work, and any requests that the node makes in the meantime. */
static void settle(sim_World *world, sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    if (raft->founder_count && !raft->busy)
        found(world, node, raft);
    if (!raft->voter.member || raft->busy)
        return;
    raft->busy = true;
    while (core_voter_work(&raft->voter, world->now / SIM_MS))
        continue;
    raft->busy = false;
    if (raft->voter.left || raft->region != node->region)
        leave_group(world, node);
    else
        see_to_tick(world, node, raft);
    mesh_messages_MeshCall call;
    if (core_voter_disk_changed(&raft->voter, node->mesh, world->now / SIM_MS, &call))
        sim_call(world, node, CORE_CHANNEL_mesh, &call);
}

/* Runs the Raft member if the latest call on the node made a consensus request. Other calls create
   no work for the member. */
static void settle_requests(sim_World *world, sim_Node *node)
{
    const RaftMember *raft = raft_of(world, node);
    if (raft->voter.requests || raft->founder_count)
        settle(world, node);
}

static void proposal(sim_World *world, sim_Node *node, const mesh_messages_GroupRequest *what,
                     dol_String entry)
{
    RaftMember *raft = raft_of(world, node);
    if (what->tag == mesh_messages_GroupRequest_Found)
        for (uint32_t i = 0; i < what->as.Found.len && i < SIM_VOTERS; i++)
            raft->founders[raft->founder_count++] =
                founder_id(sim_find(world, what->as.Found.data[i].value));
    else
        core_voter_request(&raft->voter, what, entry);
}

/* ---- lifecycle ---- */

static bool begin(sim_World *world)
{
    world->kept = sim_alloc(world->count, sizeof(RaftMember));
    for (uint32_t i = 0; i < world->count; i++) {
        RaftMember *raft = raft_of(world, &world->nodes[i]);
        sim_disk_init(&raft->disk);
        raft->store.disk = &raft->disk.disk;
        recover_log(world, &world->nodes[i]);
    }
    for (uint32_t region = 0; region < world->plan.nexuses; region++) {
        uint32_t nodes[SIM_VOTERS];
        uint64_t ids[SIM_VOTERS];
        uint32_t count = sim_voters(world, region, nodes);
        for (uint32_t i = 0; i < count; i++)
            ids[i] = founder_id(&world->nodes[nodes[i]]);
        for (uint32_t i = 0; i < count; i++) {
            sim_Node *node = &world->nodes[nodes[i]];
            if (!join_group(world, node, ids, count, core_snapshot(node->mesh)))
                return false;
        }
        for (uint32_t i = 0; i < count; i++)
            settle(world, &world->nodes[nodes[i]]);
        if (!count)
            return false;
    }
    return true;
}

static void start(sim_World *world, sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    recover_log(world, node);
    if (raft->store.found.len && join_group(world, node, NULL, 0, (dol_String){NULL, 0}))
        settle(world, node);
}

static void stop(sim_World *world, sim_Node *node)
{
    RaftMember *raft = raft_of(world, node);
    core_voter_end(&raft->voter);
    raft->leads = false;
    raft->stopped_id = 0;
    cut_power(world, raft);
}

static void happen(sim_World *world, const sim_Event *event)
{
    sim_Node *node = &world->nodes[event->node];
    RaftMember *raft = raft_of(world, node);
    if (event->kind == SIM_GROUP &&
        raft_of(world, &world->nodes[event->from])->region != node->region)
        return; /* a group that the node has left, or does not belong to yet */
    if (event->kind == SIM_GROUP &&
        !core_voter_admits(&raft->voter, node->mesh, dol_str(world->nodes[event->from].name)))
        return;
    if (!raft->voter.member) {
        /* The node has no member yet, but the leader wants to add it to the group. */
        if (event->kind != SIM_GROUP || world->now < raft->rejoin_at ||
            !join_group(world, node, NULL, 0, (dol_String){NULL, 0}))
            return;
    }
    switch (event->kind) {
    case SIM_GROUP:
        if (core_voter_message(&raft->voter, world->now / SIM_MS, id_of(&world->nodes[event->from]),
                               (ConsensusBytes){event->data, event->len}) == MESH_MALFORMED)
            world->counts.damaged++;
        break;
    case SIM_STORED:
        /* The member that requested the write may have left. */
        if (raft->store.writing && !finish_write(world, node, raft))
            sim_postpone(&world->events, event, event->at + WRITE_RETRY_US);
        break;
    case SIM_TICK:
        if (raft->due <= world->now) /* the events of a slow machine may come late */
            raft->due = SIM_NEVER;
        if (core_voter_due(&raft->voter) * SIM_MS <= world->now)
            break;
        see_to_tick(world, node, raft); /* messages have postponed the tick */
        return;
    default: assert(false && "an event of a single writer"); break;
    }
    world->counts.steps++;
    settle(world, node);
}

static sim_Node *leader(sim_World *world, uint32_t region)
{
    /* If several nodes claim leadership, the highest term wins. */
    sim_Node *found = NULL;
    uint64_t term = 0;
    for (uint32_t i = 0; i < world->count; i++) {
        const RaftMember *raft = (const RaftMember *)world->kept + i;
        if (raft->region == region && raft->leads && raft->term > term) {
            found = &world->nodes[i];
            term = raft->term;
        }
    }
    return found;
}

static bool has_majority(sim_World *world, const sim_Node *node)
{
    const RaftMember *newest = NULL;
    ConsensusStatus status;
    size_t there = 0;
    for (uint32_t i = 0; i < world->count; i++) {
        const RaftMember *raft = (const RaftMember *)world->kept + i;
        if (raft->region == node->region && raft->voter.member &&
            (!newest || raft->term > newest->term ||
             (raft->term == newest->term && raft->applied > newest->applied)))
            newest = raft;
    }
    if (!newest)
        return false;
    consensus_status(newest->voter.member, &status);
    for (size_t i = 0; i < status.voter_count; i++) {
        const sim_Node *voter = node_of(world, status.voters[i]);
        there += sim_is_alive(voter) && id_of(voter) == status.voters[i] &&
                 voter->paused_until <= world->now && sim_reaches(voter, node);
    }
    return there * 2 > status.voter_count;
}

static void end(sim_World *world)
{
    for (uint32_t i = 0; world->kept && i < world->count; i++) {
        RaftMember *raft = (RaftMember *)world->kept + i;
        core_voter_end(&raft->voter);
        node_log_store_close(&raft->store);
        sim_disk_free(&raft->disk);
        sim_disk_free(&raft->image);
    }
    free(world->kept);
}

const sim_ConsensusMode sim_consensus = {"a consensus group for each region",
                                         begin,
                                         start,
                                         stop,
                                         proposal,
                                         happen,
                                         settle_requests,
                                         leader,
                                         has_majority,
                                         flip_bit,
                                         save_image,
                                         restore_image,
                                         end};
