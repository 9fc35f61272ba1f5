/* A log backend with a single writer per region instead of a Raft group. The simulator stores the
   log, so it is never lost. Voters read it over the network, and the first running voter is the
   writer. */
#include "enr/dev/sim/inner.h"

#include <assert.h>
#include <stdlib.h>

enum {
    REVIEW_INTERVAL_US = 250 * SIM_MS,  /* how often a region checks its writer */
    WRITER_TIMEOUT_US = 2 * SIM_SECOND, /* how long the writer may be silent */
    /* how long a voter's complaint about the writer stays valid */
    COMPLAINT_TTL_US = 4 * SIM_SECOND
};

typedef struct Entry {
    unsigned char *data;
    size_t len;
} Entry;

typedef struct Region {
    Entry *log;
    uint64_t len, cap;
    uint32_t voters[SIM_VOTERS];  /* indexes of nodes */
    uint64_t read[SIM_VOTERS];    /* number of entries that each voter has read */
    uint64_t told[SIM_VOTERS];    /* the latest term whose leader each voter knows */
    sim_Time ignores[SIM_VOTERS]; /* when each voter complained about the writer, or 0 */
    /* each voter's round of reads that completes once it has read the whole log, or 0 */
    uint64_t rounds[SIM_VOTERS];
    uint32_t voter_count;
    uint32_t leader; /* an index in `voters` */
    uint64_t term;
    sim_Time missed; /* when the leader became silent, or SIM_NEVER */
} Region;

static Region *region_at(const sim_World *world, uint32_t number)
{
    return (Region *)world->kept + number;
}

static uint32_t position(const Region *region, const sim_Node *node)
{
    uint32_t i = 0;
    while (i < region->voter_count && region->voters[i] != node->index)
        i++;
    return i;
}

static void tell(sim_World *world, const Region *region, uint32_t voter, sim_Kind kind)
{
    sim_Node *to = &world->nodes[region->voters[voter]];
    const sim_Node *from = &world->nodes[region->voters[region->leader]];
    if (sim_is_alive(to) && sim_reaches(from, to))
        sim_schedule(world, world->now + sim_travel(world, from, to), kind, to);
}

static void tell_all(sim_World *world, const Region *region, sim_Kind kind)
{
    for (uint32_t i = 0; i < region->voter_count; i++)
        tell(world, region, i, kind);
}

static void appoint(sim_World *world, uint32_t number, uint32_t voter)
{
    Region *region = region_at(world, number);
    region->leader = voter;
    region->term++;
    region->missed = SIM_NEVER;
    tell_all(world, region, SIM_LEADER);
    if (world->listener.leader)
        world->listener.leader(world->listener.user, world, number, region->voters[voter],
                               region->term);
}

static bool begin(sim_World *world)
{
    world->kept = sim_alloc(world->plan.nexuses, sizeof(Region));
    for (uint32_t i = 0; i < world->plan.nexuses; i++) {
        Region *region = region_at(world, i);
        region->voter_count = sim_voters(world, i, region->voters);
        if (!region->voter_count)
            return false;
        appoint(world, i, 0);
        sim_add(&world->events, world->now + REVIEW_INTERVAL_US, SIM_REVIEW, i);
    }
    return true;
}

/* Records a voter's complaint about the writer, and replaces the writer once a majority of the
   voters has complained. */
static void ignore(sim_World *world, const sim_Node *node)
{
    Region *region = region_at(world, node->region);
    uint32_t against = 0, next = region->leader;
    region->ignores[position(region, node)] = world->now;
    for (uint32_t i = 0; i < region->voter_count; i++)
        against += region->ignores[i] && world->now - region->ignores[i] < COMPLAINT_TTL_US;
    if (against * 2 <= region->voter_count)
        return;
    do
        next = (next + 1) % region->voter_count;
    while (next != region->leader && !sim_is_alive(&world->nodes[region->voters[next]]));
    memset(region->ignores, 0, sizeof region->ignores);
    appoint(world, node->region, next);
}

static void proposal(sim_World *world, sim_Node *node, const mesh_messages_GroupRequest *what,
                     dol_String entry)
{
    Region *region = region_at(world, node->region);
    if (what->tag == mesh_messages_GroupRequest_Ignore)
        ignore(world, node);
    if (region->voters[region->leader] != node->index)
        return;
    if (what->tag == mesh_messages_GroupRequest_ConfirmReads) {
        region->rounds[region->leader] = what->as.ConfirmReads;
        tell(world, region, region->leader, SIM_LEDGER);
    }
    if (what->tag != mesh_messages_GroupRequest_Append)
        return;
    if (region->len == region->cap) {
        uint64_t cap = region->cap * 2 + 64;
        Entry *log = sim_alloc(cap, sizeof *log);
        if (region->len)
            memcpy(log, region->log, region->len * sizeof *log);
        free(region->log);
        region->log = log;
        region->cap = cap;
    }
    Entry *new = &region->log[region->len++];
    new->len = entry.len;
    new->data = sim_alloc(entry.len, 1);
    memcpy(new->data, entry.data, entry.len);
    tell_all(world, region, SIM_LEDGER);
}

static void read_on(sim_World *world, sim_Node *node)
{
    Region *region = region_at(world, node->region);
    uint32_t voter = position(region, node);
    assert(voter < region->voter_count);
    while (region->read[voter] < region->len) {
        const Entry *entry = &region->log[region->read[voter]++];
        dol_String bytes = {(const char *)entry->data, entry->len};
        sim_read(world, node->region, region->read[voter], bytes);
        bool good = core_committed(node->mesh, sim_clock(world, node), region->read[voter], bytes);
        bool lost = !good && core_out_of_memory(world->core);
        sim_after(world, node, good);
        if (lost) { /* the node missed an entry, so its replica is invalid and it must restart */
            sim_reboot(world, node);
            return;
        }
    }
    ledger_queries_LedgerCall call = {.tag = ledger_queries_LedgerCall_ReadsConfirmed,
                                      .as.ReadsConfirmed.round = region->rounds[voter]};
    region->rounds[voter] = 0;
    if (call.as.ReadsConfirmed.round)
        sim_call(world, node, CORE_CHANNEL_ledger, &call);
}

static void hear(sim_World *world, sim_Node *node)
{
    Region *region = region_at(world, node->region);
    region->told[position(region, node)] = region->term;
    dol_String voters[SIM_VOTERS];
    for (uint32_t i = 0; i < region->voter_count; i++)
        voters[i] = dol_str(world->nodes[region->voters[i]].name);
    sim_after(world, node,
              core_leader(node->mesh, sim_clock(world, node), voters[region->leader], region->term,
                          voters, region->voter_count, region->voter_count));
}

static void review(sim_World *world, uint32_t number)
{
    Region *region = region_at(world, number);
    const sim_Node *leader = &world->nodes[region->voters[region->leader]];
    if (sim_is_alive(leader) && leader->paused_until <= world->now)
        region->missed = SIM_NEVER;
    else if (region->missed == SIM_NEVER)
        region->missed = world->now;
    else if (world->now - region->missed >= WRITER_TIMEOUT_US)
        for (uint32_t i = 0; i < region->voter_count; i++) {
            const sim_Node *voter = &world->nodes[region->voters[i]];
            if (sim_is_alive(voter) && voter->paused_until <= world->now) {
                appoint(world, number, i);
                break;
            }
        }
    for (uint32_t i = 0; i < region->voter_count; i++) {
        if (region->told[i] < region->term)
            tell(world, region, i, SIM_LEADER);
        if (region->read[i] < region->len)
            tell(world, region, i, SIM_LEDGER);
    }
    sim_add(&world->events, world->now + REVIEW_INTERVAL_US, SIM_REVIEW, number);
}

static void start(sim_World *world, sim_Node *node)
{
    Region *region = region_at(world, node->region);
    uint32_t voter = position(region, node);
    if (voter == region->voter_count)
        return;
    region->read[voter] = region->rounds[voter] = 0;
    tell(world, region, voter, SIM_LEADER);
}

static void stop(sim_World *world, sim_Node *node)
{
    (void)world;
    (void)node; /* nothing to do: the next review of the region notices that the node is gone */
}

static void happen(sim_World *world, const sim_Event *event)
{
    switch (event->kind) {
    case SIM_LEDGER: read_on(world, &world->nodes[event->node]); break;
    case SIM_LEADER: hear(world, &world->nodes[event->node]); break;
    case SIM_REVIEW: review(world, event->node); break;
    default: assert(false && "an event of a consensus group"); break;
    }
}

static void settle(sim_World *world, sim_Node *node)
{
    (void)world;
    (void)node; /* requests are executed immediately */
}

static sim_Node *leader(sim_World *world, uint32_t number)
{
    const Region *region = region_at(world, number);
    return &world->nodes[region->voters[region->leader]];
}

/* Nodes follow a writer only once a majority of the voters has certified it. */
static bool has_writer(sim_World *world, const sim_Node *node)
{
    const Region *region = region_at(world, node->region);
    const sim_Node *writer = leader(world, node->region);
    uint32_t alive = 0;
    for (uint32_t i = 0; i < region->voter_count; i++)
        alive += sim_is_alive(&world->nodes[region->voters[i]]);
    return 2 * alive > region->voter_count && sim_is_alive(writer) &&
           writer->paused_until <= world->now && sim_reaches(writer, node);
}

static void end(sim_World *world)
{
    for (uint32_t i = 0; world->kept && i < world->plan.nexuses; i++) {
        Region *region = region_at(world, i);
        for (uint64_t k = 0; k < region->len; k++)
            free(region->log[k].data);
        free(region->log);
    }
    free(world->kept);
}

const sim_ConsensusMode sim_writer = {"one writer for each region",
                                      begin,
                                      start,
                                      stop,
                                      proposal,
                                      happen,
                                      settle,
                                      leader,
                                      has_writer,
                                      NULL,
                                      NULL,
                                      NULL,
                                      end};
