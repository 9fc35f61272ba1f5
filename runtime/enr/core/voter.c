#include "enr/core/voter.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    HEARTBEAT = 3,
    ELECTION = 10, /* ticks */
    IDLE = 10      /* the clock of an idle group is slower by this factor */
};

/* Lengths of time, in ms. */
enum {
    TICK = 100,
    IGNORE = 4000,     /* long enough for the others to elect another leader */
    FORGOTTEN = 10000, /* a leader that has been silent for so long is forgotten */
    /* How long a voter objects to an entry before it wants another leader. It may have missed the
       latest news, and a leader repeats what was not confirmed several times a second. */
    INSISTS = 2000,
    REVIEW = 1000, /* between two steps of a change of voters */
    /* A nexus repeats its wish for other voters every five seconds. Otherwise it has changed its
       mind, for example because a lost voter is back. */
    WANTED = 7000
};

typedef struct core_PendingRequest {
    struct core_PendingRequest *next;
    mesh_wire_ConsensusRequest_tag tag;
    size_t count;     /* of the ids; for Write, of the bytes */
    uint64_t about[]; /* the ids of the members that it names; for Write, the bytes of the entry */
} core_PendingRequest;

static ConsensusBytes bytes_of(dol_String text)
{
    return (ConsensusBytes){(const uint8_t *)text.data, text.len};
}

/* ---- beginning and end ---- */

static bool accepts(void *user, ConsensusBytes entry, uint64_t ticks)
{
    const core_Voter *voter = user;
    return !voter->driver->objects(voter->user, ticks * TICK,
                                   (dol_String){(const char *)entry.data, entry.size});
}

ConsensusResult core_voter_begin(core_Voter *voter, const core_VoterDriver *driver, void *user,
                                 const core_VoterStart *start, uint64_t now)
{
    const ConsensusOptions options = {.group = start->group,
                                      .id = start->id,
                                      .seed = start->seed,
                                      .heartbeat_ticks = HEARTBEAT,
                                      .election_ticks = ELECTION,
                                      .idle_factor = IDLE,
                                      .message_bytes = driver->message_bytes,
                                      .accepts = accepts,
                                      .user = voter};
    assert(!voter->member);
    *voter = (core_Voter){.driver = driver,
                          .user = user,
                          .ticked = now,
                          .heard = now,
                          .last_request = &voter->requests};
    if (start->log.size)
        return consensus_open(&options, start->log, &voter->member);
    return consensus_new(&options, start->founders, start->founder_count, bytes_of(start->snapshot),
                         &voter->member);
}

/* Removes the earliest wish and returns it, or NULL. The caller frees it. */
static core_PendingRequest *take_request(core_Voter *voter)
{
    core_PendingRequest *proposal = voter->requests;
    if (proposal)
        voter->requests = proposal->next;
    if (!voter->requests)
        voter->last_request = &voter->requests;
    return proposal;
}

void core_voter_end(core_Voter *voter)
{
    consensus_free(voter->member);
    while (voter->requests)
        free(take_request(voter));
    free(voter->wanted);
    *voter = (core_Voter){0};
}

/* ---- wishes ---- */

/* Finds the nodes that a wish names, and returns their number. */
static size_t nodes_in(const mesh_wire_ConsensusRequest *proposal, const enr_types_NodeId **nodes)
{
    switch (proposal->tag) {
    case mesh_wire_ConsensusRequest_HandOver: *nodes = &proposal->as.HandOver; return 1;
    case mesh_wire_ConsensusRequest_Ignore: *nodes = &proposal->as.Ignore; return 1;
    case mesh_wire_ConsensusRequest_Suspect: *nodes = &proposal->as.Suspect; return 1;
    case mesh_wire_ConsensusRequest_Voters:
        *nodes = proposal->as.Voters.data;
        return proposal->as.Voters.len;
    default: *nodes = NULL; return 0;
    }
}

void core_voter_request(core_Voter *voter, const mesh_wire_ConsensusRequest *what, dol_String entry)
{
    const enr_types_NodeId *nodes;
    size_t count = nodes_in(what, &nodes);
    assert(!count || !entry.len);
    core_PendingRequest *proposal =
        voter->member ? malloc(sizeof *proposal + count * sizeof *proposal->about + entry.len)
                      : NULL;
    if (!proposal)
        return;
    *proposal = (core_PendingRequest){.tag = what->tag, .count = count + entry.len};
    for (size_t i = 0; i < count; i++)
        proposal->about[i] = voter->driver->id_of(voter->user, nodes[i].value);
    if (entry.len)
        memcpy(proposal->about, entry.data, entry.len);
    *voter->last_request = proposal;
    voter->last_request = &proposal->next;
}

static void ignore(core_Voter *voter, uint64_t now, uint64_t id)
{
    voter->ignored = id;
    voter->ignored_until = now + IGNORE;
}

/* Takes ownership of the wish. If the member refuses it, the node will ask again. */
static void fulfil(core_Voter *voter, uint64_t now, core_PendingRequest *proposal)
{
    Consensus *member = voter->member;
    switch (proposal->tag) {
    case mesh_wire_ConsensusRequest_Write:
        consensus_propose(member, proposal->about, proposal->count, NULL);
        break;
    case mesh_wire_ConsensusRequest_HandOver:
        consensus_transfer_leader(member, proposal->about[0]);
        break;
    case mesh_wire_ConsensusRequest_Suspect: consensus_suspect(member, proposal->about[0]); break;
    case mesh_wire_ConsensusRequest_Ignore: ignore(voter, now, proposal->about[0]); break;
    case mesh_wire_ConsensusRequest_Leave: voter->left = true; break;
    case mesh_wire_ConsensusRequest_Found: break; /* the driver begins another voter for that */
    case mesh_wire_ConsensusRequest_Voters:
        free(voter->wanted);
        voter->wanted = proposal;
        voter->wanted_until = now + WANTED;
        voter->review = now;
        return;
    }
    free(proposal);
}

/* ---- changes of voters ---- */

/* Stores the ids that the nodes of these members have now, and returns their number. */
static size_t present_ids(const core_Voter *voter, const uint64_t *ids, size_t count,
                          uint64_t present[CONSENSUS_MAX_MEMBERS])
{
    const core_VoterDriver *driver = voter->driver;
    size_t found = 0;
    for (size_t i = 0; i < count && found < CONSENSUS_MAX_MEMBERS; i++) {
        if (!ids[i])
            continue;
        dol_String name = driver->name_of(voter->user, ids[i]);
        uint64_t id = driver->id_of(voter->user, name);
        if (id && id != ids[i] && !voter->changing && driver->renews)
            driver->renews(voter->user, name);
        present[found++] = id ? id : ids[i];
    }
    return found;
}

/* As a leader, makes the next step towards the voters that the group should have. These are
   determined anew for each step, because a node can lose its log again in between. */
static void review_voters(core_Voter *voter, uint64_t now)
{
    ConsensusStatus status;
    uint64_t ids[CONSENSUS_MAX_MEMBERS];
    consensus_status(voter->member, &status);
    voter->review = now + REVIEW;
    if (status.role != CONSENSUS_LEADER) {
        voter->changing = false;
        voter->wanted_until = 0;
        return;
    }
    size_t count = now < voter->wanted_until
                       ? present_ids(voter, voter->wanted->about, voter->wanted->count, ids)
                       : present_ids(voter, status.voters, status.voter_count, ids);
    bool same = count == status.voter_count && !memcmp(ids, status.voters, count * sizeof *ids);
    if (!same || status.learner_count || voter->changing)
        voter->changing = consensus_members(voter->member, ids, count, NULL, 0) != CONSENSUS_OK;
}

/* ---- events ---- */

static void let_time_pass(core_Voter *voter, uint64_t now)
{
    assert(voter->member && now >= voter->ticked);
    uint64_t ticks = (now - voter->ticked) / TICK;
    voter->ticked += ticks * TICK;
    if (ticks)
        consensus_tick(voter->member, ticks);
}

core_MessageResult core_voter_message(core_Voter *voter, uint64_t now, uint64_t sender,
                                      ConsensusBytes message)
{
    let_time_pass(voter, now);
    if (voter->left || (sender == voter->ignored && now < voter->ignored_until))
        return MESH_HEARD;
    voter->heard = now;
    ConsensusResult answer = consensus_step(voter->member, sender, message.data, message.size);
    if (answer != CONSENSUS_OBJECTION)
        return answer == CONSENSUS_BAD_MESSAGE ? MESH_MALFORMED : MESH_HEARD;
    if (now - voter->objected > INSISTS)
        voter->objecting = now;
    voter->objected = now;
    if (now - voter->objecting < INSISTS)
        return MESH_HEARD;
    ignore(voter, now, sender);
    return MESH_OPPOSED;
}

/* Returns all whose votes count, and stores their number. During a change, the group still needs
   the old voters, so their nodes must not learn yet that they have left. `ids` is room for them. */
static const uint64_t *all_voters(const ConsensusStatus *status,
                                  uint64_t ids[CONSENSUS_MAX_MEMBERS], uint32_t *number)
{
    const uint64_t *new = status->voters, *old = status->old_voters;
    size_t gossip = status->voter_count, olds = status->old_voter_count;
    uint32_t count = 0;
    if (!olds && gossip <= CONSENSUS_MAX_MEMBERS) {
        *number = (uint32_t)gossip;
        return new;
    }
    while ((gossip || olds) && count < CONSENSUS_MAX_MEMBERS) {
        uint64_t id = ids[count++] = !olds || (gossip && *new < *old) ? *new : *old;
        if (gossip && *new == id)
            new ++, gossip--;
        if (olds && *old == id)
            old++, olds--;
    }
    *number = count;
    return ids;
}

/* Tells the node if the leader, the term or the voters have changed. */
static void tell_leader(core_Voter *voter, uint64_t now, const ConsensusStatus *status)
{
    const core_VoterDriver *driver = voter->driver;
    /* A node that hears nothing may no longer belong to the group. */
    bool forgotten = status->role != CONSENSUS_LEADER && now - voter->heard > FORGOTTEN;
    uint64_t leader = forgotten ? 0 : status->leader, hash = 0, room[CONSENSUS_MAX_MEMBERS];
    uint32_t count;
    const uint64_t *ids = all_voters(status, room, &count);
    for (uint32_t i = 0; i < count; i++)
        hash = (hash + ids[i]) * UINT64_C(0x9e3779b97f4a7c15);
    if (leader == voter->leader && status->term == voter->term && hash == voter->voters)
        return;
    dol_String names[CONSENSUS_MAX_MEMBERS];
    for (uint32_t i = 0; i < count; i++)
        names[i] = driver->name_of(voter->user, ids[i]);
    dol_String name = leader ? driver->name_of(voter->user, leader) : dol_str("");
    bool changed = leader != voter->leader;
    voter->leader = leader;
    voter->term = status->term;
    voter->voters = hash;
    if (!driver->leader(voter->user, name, changed, status->term, names, count))
        voter->term = 0; /* so that the next call tells the node again */
}

/* Replaces old entries of the log by a snapshot of the books, if there are many or large ones.
   Returns whether it has done so. The whole log is written again then, so at least half of it must
   go. Otherwise a voter that is far behind would write it again and again while it catches up. */
static bool compact(core_Voter *voter, core_Node *node, const ConsensusStatus *status)
{
    const core_VoterDriver *driver = voter->driver;
    bool many = status->entries >= driver->most_entries + driver->kept_entries &&
                voter->commands >= status->entries / 2;
    if (!many && voter->added < driver->most_bytes)
        return false;
    voter->added = voter->commands = 0;
    dol_String snapshot = core_snapshot(node);
    return snapshot.len && consensus_compact(voter->member, status->applied, bytes_of(snapshot),
                                             driver->kept_entries) == CONSENSUS_OK;
}

bool core_voter_work(core_Voter *voter, core_Node *node, uint64_t now)
{
    const ConsensusReady *work;
    ConsensusStatus status;
    let_time_pass(voter, now);
    if (now >= voter->review)
        review_voters(voter, now);
    while (!voter->left && (work = consensus_ready(voter->member)) != NULL) {
        for (size_t i = 0; i < work->committed_count; i++)
            voter->added += work->committed[i].bytes.size;
        voter->commands += work->committed_count;
        voter->left = !voter->driver->work(voter->user, work);
    }
    if (voter->left)
        return false;
    consensus_status(voter->member, &status);
    tell_leader(voter, now, &status);
    if (!voter->requests)
        return compact(voter, node, &status);
    while (voter->requests)
        fulfil(voter, now, take_request(voter));
    return true;
}

uint64_t core_voter_due(const core_Voter *voter)
{
    uint64_t quiet = consensus_ticks_until_due(voter->member);
    uint64_t due = voter->ticked + (quiet < FORGOTTEN / TICK ? quiet * TICK : FORGOTTEN);
    return voter->changing && voter->review < due ? voter->review : due;
}
