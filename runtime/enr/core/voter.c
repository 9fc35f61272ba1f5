#include "enr/core/voter.h"

#include "enr/core/group.h"
#include "enr/core/upgrade.h"

#include <node/node.h>

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    HEARTBEAT_TICKS = 3,
    ELECTION_TICKS = 10,
    /* Enough for every timeout of an idle group. Replaying all ticks of a night in suspend would
       queue thousands of requests for votes. */
    MAX_TICKS_AT_ONCE = 300,
    IDLE_FACTOR = 10 /* an idle group's clock runs slower by this factor */
};

enum {
    TICK_MS = 100,
    /* How long a misbehaving leader is ignored. This gives the other voters time to elect a new
       leader. */
    IGNORE_MS = 4000,
    LEADER_TIMEOUT_MS = 10000, /* a leader that is silent for this long is reported as absent */
    /* How long a voter keeps rejecting an entry before it starts to ignore the leader. The entry
       may look invalid only because the voter has missed recent gossip, so the delay gives the
       voter time to catch up. Meanwhile, the leader resends the entry several times a second. */
    REJECTION_TIMEOUT_MS = 2000,
    /* The same delay for an entry whose signer is unknown. The signer's certificate is probably on
       its way, but a Byzantine leader must not stall the group forever with an invented signer. */
    UNKNOWN_SIGNER_TIMEOUT_MS = 30000,
    /* How long a voter refuses an entry that it cannot verify although the leader reports it as
       committed. By then, a majority that also refuses it has elected another leader. */
    COMMITTED_TIMEOUT_MS = 60000,
    /* A step of more than CORE_MAX_TERM_STEP is taken only after the group has asked for it for
       this long, so that a voter can always catch up. */
    TERM_JUMP_DELAY_MS = 5000,
    STALLED_WRITE_MS = 10000,  /* a write that takes this long marks the node as impaired */
    REVIEW_INTERVAL_MS = 1000, /* between the steps of a membership change */
    /* How long a request to change the voters stays in effect. A nexus repeats the request every
       five seconds while the change is needed. If the need goes away, for example because a dead
       voter recovers, the request expires. */
    VOTER_REQUEST_TTL_MS = 7000
};

typedef struct core_PendingRequest {
    struct core_PendingRequest *next;
    mesh_messages_GroupRequest_tag tag;
    uint64_t round;     /* for ConfirmReads */
    size_t count;       /* number of ids; for Write, number of bytes */
    uint64_t payload[]; /* member ids; for Write, the bytes of the entry */
} core_PendingRequest;

static ConsensusBytes bytes_of(dol_String text)
{
    return (ConsensusBytes){(const uint8_t *)text.data, text.len};
}

static dol_String string_of(ConsensusBytes bytes)
{
    return (dol_String){(const char *)bytes.data, bytes.size};
}

/* ---- starting and stopping ---- */

static bool accepts(void *user, ConsensusBytes entry, uint64_t ticks, bool committed)
{
    core_Voter *voter = user;
    if (committed && ticks * TICK_MS >= COMMITTED_TIMEOUT_MS)
        return true;
    voter->verdict =
        voter->driver->check(voter->user, ticks * TICK_MS, committed, string_of(entry));
    return voter->verdict == CORE_ENTRY_ACCEPTED;
}

/* Whether the latest certificate names exactly these members as voters. The old voters must keep
   their votes until this holds for the new voters, because the certificate needs their signatures.
 */
static bool are_certified(void *user, const uint64_t *ids, size_t count)
{
    const core_Voter *voter = user;
    dol_String names[CONSENSUS_MAX_MEMBERS];
    if (!count || count > CONSENSUS_MAX_MEMBERS)
        return false;
    for (size_t i = 0; i < count; i++)
        names[i] = voter->driver->name_of(voter->user, ids[i]);
    return core_are_certified_voters(voter->node, names, (uint32_t)count);
}

ConsensusResult core_voter_begin(core_Voter *voter, const core_VoterDriver *driver, void *user,
                                 const core_VoterStart *start, uint64_t now)
{
    const ConsensusOptions options = {.group = start->group,
                                      .id = start->id,
                                      .seed = start->seed,
                                      .heartbeat_ticks = HEARTBEAT_TICKS,
                                      .election_ticks = ELECTION_TICKS,
                                      .idle_factor = IDLE_FACTOR,
                                      .message_bytes = driver->message_bytes,
                                      .accepts = accepts,
                                      .may_finish_change = are_certified,
                                      .user = voter};
    assert(!voter->member);
    *voter = (core_Voter){.driver = driver,
                          .user = user,
                          .node = start->node,
                          .group = start->group,
                          .id = start->id,
                          .restart.nonce = start->nonce,
                          .ticked = now,
                          .heard = now,
                          .last_request = &voter->requests};
    if (!start->log.size)
        return consensus_new(&options, start->founders, start->founder_count,
                             bytes_of(start->snapshot), &voter->member);
    ConsensusResult result = consensus_open(&options, start->log, &voter->member);
    if (result == CONSENSUS_OK)
        core_restart_begin(voter, now, start->is_copy, start->wait_ms);
    return result;
}

/* Dequeues the oldest request, or returns NULL. The caller frees it. */
static core_PendingRequest *take_request(core_Voter *voter)
{
    core_PendingRequest *request = voter->requests;
    if (request)
        voter->requests = request->next;
    if (!voter->requests)
        voter->last_request = &voter->requests;
    return request;
}

void core_voter_end(core_Voter *voter)
{
    consensus_free(voter->member);
    while (voter->requests)
        free(take_request(voter));
    free(voter->wanted);
    *voter = (core_Voter){0};
}

/* ---- requests ---- */

/* Stores the nodes that a request refers to, and returns their count. */
static size_t nodes_in(const mesh_messages_GroupRequest *request, const enr_types_NodeId **nodes)
{
    switch (request->tag) {
    case mesh_messages_GroupRequest_TransferLeadership:
        *nodes = &request->as.TransferLeadership;
        return 1;
    case mesh_messages_GroupRequest_Ignore: *nodes = &request->as.Ignore; return 1;
    case mesh_messages_GroupRequest_Evict: *nodes = &request->as.Evict; return 1;
    case mesh_messages_GroupRequest_Readmit: *nodes = &request->as.Readmit; return 1;
    case mesh_messages_GroupRequest_Suspect: *nodes = &request->as.Suspect; return 1;
    case mesh_messages_GroupRequest_Voters:
        *nodes = request->as.Voters.data;
        return request->as.Voters.len;
    default: *nodes = NULL; return 0;
    }
}

void core_voter_request(core_Voter *voter, const mesh_messages_GroupRequest *what, dol_String entry)
{
    const enr_types_NodeId *nodes;
    size_t count = nodes_in(what, &nodes);
    assert(!count || !entry.len);
    core_PendingRequest *request =
        voter->member ? malloc(sizeof *request + count * sizeof *request->payload + entry.len)
                      : NULL;
    if (!request)
        return;
    *request = (core_PendingRequest){.tag = what->tag, .count = count + entry.len};
    if (what->tag == mesh_messages_GroupRequest_ConfirmReads)
        request->round = what->as.ConfirmReads;
    for (size_t i = 0; i < count; i++)
        request->payload[i] = voter->driver->id_of(voter->user, nodes[i].value);
    if (entry.len)
        memcpy(request->payload, entry.data, entry.len);
    *voter->last_request = request;
    voter->last_request = &request->next;
}

static void ignore(core_Voter *voter, uint64_t now, uint64_t id)
{
    voter->ignored = id;
    voter->ignored_until = now + IGNORE_MS;
}

/* Returns the id under which the group lists the node whose current member id is `id`, or 0. The
   two ids differ if the node has lost its log. */
static uint64_t listed_id(const core_Voter *voter, uint64_t id)
{
    const core_VoterDriver *driver = voter->driver;
    ConsensusStatus status;
    consensus_status(voter->member, &status);
    for (size_t i = 0; id && i < status.voter_count + status.old_voter_count; i++) {
        uint64_t member =
            i < status.voter_count ? status.voters[i] : status.old_voters[i - status.voter_count];
        if (driver->id_of(voter->user, driver->name_of(voter->user, member)) == id)
            return member;
    }
    return 0;
}

static bool evict(core_Voter *voter, uint64_t member)
{
    ConsensusStatus status;
    consensus_status(voter->member, &status);
    if (!member || consensus_evict(voter->member, member) != CONSENSUS_OK)
        return false;
    voter->evicted = status.committed + 1;
    return true;
}

/* Evicts the former member of a node that has lost its log and is now the member `id`. The former
   member never votes again, so it cannot continue the group. The nexus's next maintenance run adds
   the node again. */
static void readmit(core_Voter *voter, uint64_t id)
{
    const core_VoterDriver *driver = voter->driver;
    uint64_t former = listed_id(voter, id);
    if (former != id && evict(voter, former) && driver->renews)
        driver->renews(voter->user, driver->name_of(voter->user, id));
}

/* Executes a request and takes ownership of it. Errors are ignored, because the core retries. */
static void execute_request(core_Voter *voter, uint64_t now, core_PendingRequest *request)
{
    Consensus *member = voter->member;
    switch (request->tag) {
    case mesh_messages_GroupRequest_Append:
        consensus_propose(member, request->payload, request->count, NULL);
        break;
    case mesh_messages_GroupRequest_ConfirmReads: consensus_read(member, request->round); break;
    case mesh_messages_GroupRequest_TransferLeadership:
        consensus_transfer_leader(member, request->payload[0]);
        break;
    case mesh_messages_GroupRequest_Suspect: consensus_suspect(member, request->payload[0]); break;
    case mesh_messages_GroupRequest_Ignore: ignore(voter, now, request->payload[0]); break;
    case mesh_messages_GroupRequest_Evict:
        evict(voter, listed_id(voter, request->payload[0]));
        break;
    case mesh_messages_GroupRequest_Readmit: readmit(voter, request->payload[0]); break;
    case mesh_messages_GroupRequest_Leave: voter->left = true; break;
    /* handled by the driver, which starts a voter for the new group */
    case mesh_messages_GroupRequest_Found: break;
    case mesh_messages_GroupRequest_Voters:
        free(voter->wanted);
        voter->wanted = request;
        voter->wanted_until = now + VOTER_REQUEST_TTL_MS;
        voter->review = now;
        return;
    }
    free(request);
}

/* ---- changes of voters ---- */

/* Updates a list of Raft member ids that may be outdated, because a node gets a new id when it
   loses its log. Stores each node's current id in `present`, and returns the number of ids
   stored. */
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
        /* An id that the group does not list was looked up before the node had announced its id. */
        if (id && id != ids[i] && !voter->changing && driver->renews &&
            listed_id(voter, id) == ids[i])
            driver->renews(voter->user, name);
        present[found++] = id ? id : ids[i];
    }
    return found;
}

/* Whether each of the ids belongs to the group already, or has been announced by its node. */
static bool are_known(const core_Voter *voter, const ConsensusStatus *status, const uint64_t *ids,
                      size_t count)
{
    const core_VoterDriver *driver = voter->driver;
    for (size_t i = 0; driver->knows_id && i < count; i++) {
        bool is_known = driver->knows_id(voter->user, driver->name_of(voter->user, ids[i]));
        for (size_t k = 0; k < status->voter_count; k++)
            is_known |= status->voters[k] == ids[i];
        if (!is_known)
            return false;
    }
    return true;
}

/* On the leader, performs the next step of the change to the desired set of voters. The voters'
   member ids are looked up again at every step, because a node that loses its log in between gets a
   new id. */
static void review_voters(core_Voter *voter, uint64_t now)
{
    ConsensusStatus status;
    uint64_t ids[CONSENSUS_MAX_MEMBERS];
    consensus_status(voter->member, &status);
    voter->review = now + REVIEW_INTERVAL_MS;
    if (status.role != CONSENSUS_LEADER || voter->evicted) {
        voter->changing = false;
        voter->wanted_until = 0;
        return;
    }
    size_t count = now < voter->wanted_until
                       ? present_ids(voter, voter->wanted->payload, voter->wanted->count, ids)
                       : present_ids(voter, status.voters, status.voter_count, ids);
    bool same = count == status.voter_count && !memcmp(ids, status.voters, count * sizeof *ids);
    if (!are_known(voter, &status, ids, count))
        voter->changing = true; /* so that the review is repeated */
    else if (!same || status.learner_count || voter->changing)
        voter->changing = consensus_members(voter->member, ids, count, NULL, 0) != CONSENSUS_OK;
}

/* ---- events ---- */

static void advance_clock(core_Voter *voter, uint64_t now)
{
    assert(voter->member && now >= voter->ticked);
    uint64_t ticks = (now - voter->ticked) / TICK_MS;
    voter->ticked += ticks * TICK_MS;
    if (ticks)
        consensus_tick(voter->member, ticks < MAX_TICKS_AT_ONCE ? ticks : MAX_TICKS_AT_ONCE);
}

static bool is_listed(const core_Voter *voter, const uint64_t *ids, size_t count, dol_String name)
{
    for (size_t i = 0; i < count; i++)
        if (dol_string_equal(voter->driver->name_of(voter->user, ids[i]), name))
            return true;
    return false;
}

/* Whether the Raft member's configuration includes a node. An outdated configuration does not
   count, because it may include nodes that have been removed since. */
static bool is_configured(core_Voter *voter, dol_String name)
{
    ConsensusStatus status;
    consensus_status(voter->member, &status);
    return (is_listed(voter, status.voters, status.voter_count, name) ||
            is_listed(voter, status.old_voters, status.old_voter_count, name) ||
            is_listed(voter, status.learners, status.learner_count, name)) &&
           (are_certified(voter, status.voters, status.voter_count) ||
            are_certified(voter, status.old_voters, status.old_voter_count));
}

bool core_voter_admits(core_Voter *voter, core_Node *node, dol_String sender)
{
    core_GroupAccess access = core_group_access(node, sender);
    if (access == CORE_GROUP_CERTIFIED ||
        (access == CORE_GROUP_UNCERTIFIED && voter->member && is_configured(voter, sender)))
        return true;
    core_refuse_raft_message(node, sender, mesh_channel_Refusal_Unauthorized);
    return false;
}

/* Whether a message may have this term. A group holds less than one election per tick, so a term
   never needs to exceed the number of ticks on either clock. That bound keeps a Byzantine voter
   from exhausting the terms, and it rises by itself, so elections resume once that voter is
   revoked. */
static bool is_plausible_term(core_Voter *voter, uint64_t now, uint64_t term)
{
    ConsensusStatus status;
    consensus_status(voter->member, &status);
    if (term <= status.term)
        return true;
    uint64_t wall_ms = core_wall_ms(voter->node, now);
    if (term > (wall_ms > now ? wall_ms : now) / TICK_MS + 2 * (uint64_t)CORE_MAX_TERM_STEP)
        return false;
    if (term - status.term <= CORE_MAX_TERM_STEP)
        return true;
    /* The delay restarts only in a new term. A pre-vote does not change the term, and the request
       for the real vote must not wait again. */
    if (!voter->term_jump_since || voter->term_jump_from != status.term) {
        voter->term_jump_since = now;
        voter->term_jump_from = status.term;
    }
    return now - voter->term_jump_since >= TERM_JUMP_DELAY_MS;
}

/* Passes a message to the Raft member. Raft would store a snapshot before the ledger reads it, so
   the snapshot is checked first. */
static ConsensusResult step(core_Voter *voter, uint64_t now, uint64_t sender,
                            ConsensusBytes message)
{
    ConsensusSummary summary;
    ConsensusStatus status;
    if (core_restart_owns(message))
        return core_restart_message(voter, now, sender, message) ? CONSENSUS_OK
                                                                 : CONSENSUS_BAD_MESSAGE;
    voter->heard = now;
    if (consensus_inspect(message, &summary) != CONSENSUS_OK)
        return CONSENSUS_BAD_MESSAGE;
    if (summary.to != voter->id)
        return CONSENSUS_OK; /* the group still lists a former member id of this node */
    if (!is_plausible_term(voter, now, summary.term) ||
        (summary.snapshot_index &&
         !core_is_valid_snapshot(voter->node, string_of(summary.snapshot), summary.snapshot_index)))
        return CONSENSUS_BAD_MESSAGE;
    ConsensusResult result = consensus_step(voter->member, sender, message.data, message.size);
    if (result != CONSENSUS_BAD_MESSAGE)
        return result;
    consensus_status(voter->member, &status);
    if (summary.acknowledged <= status.stored.index)
        return result;
    core_restart_recheck(voter, now);
    return CONSENSUS_OK;
}

void core_voter_rolled_back(core_Voter *voter, uint64_t now)
{
    assert(voter->member);
    core_restart_mark_outdated(voter, now);
}

core_MessageResult core_voter_message(core_Voter *voter, uint64_t now, uint64_t sender,
                                      ConsensusBytes message)
{
    advance_clock(voter, now);
    if (voter->left || (sender == voter->ignored && now < voter->ignored_until))
        return MESH_HEARD;
    ConsensusResult result = step(voter, now, sender, message);
    if (result == CONSENSUS_BROKEN)
        voter->left = voter->failed = true;
    if (result == CONSENSUS_BAD_MESSAGE || result == CONSENSUS_BROKEN) {
        core_refuse_raft_message(voter->node, voter->driver->name_of(voter->user, sender),
                                 mesh_channel_Refusal_Malformed);
        return MESH_MALFORMED;
    }
    if (result != CONSENSUS_OBJECTION)
        return MESH_HEARD;
    if (now - voter->objected > REJECTION_TIMEOUT_MS)
        voter->objecting = now;
    voter->objected = now;
    if (now - voter->objecting <
        (voter->verdict == CORE_ENTRY_UNDECIDED ? UNKNOWN_SIGNER_TIMEOUT_MS : REJECTION_TIMEOUT_MS))
        return MESH_HEARD;
    ignore(voter, now, sender);
    return MESH_OPPOSED;
}

/* Stores the ids of the new voters, followed by the old voters that are being removed, and returns
   their count. During joint consensus the old voters are still needed, so the core must not treat
   them as removed. */
static uint32_t all_voters(const ConsensusStatus *status, uint64_t ids[CONSENSUS_MAX_MEMBERS])
{
    uint32_t count = 0;
    for (size_t i = 0; i < status->voter_count && count < CONSENSUS_MAX_MEMBERS; i++)
        ids[count++] = status->voters[i];
    for (size_t i = 0; i < status->old_voter_count && count < CONSENSUS_MAX_MEMBERS; i++) {
        size_t k = 0;
        while (k < status->voter_count && status->voters[k] != status->old_voters[i])
            k++;
        if (k == status->voter_count)
            ids[count++] = status->old_voters[i];
    }
    return count;
}

/* Notifies the core if the leader, the term or the voters have changed. */
static void notify_leader(core_Voter *voter, uint64_t now, const ConsensusStatus *status)
{
    const core_VoterDriver *driver = voter->driver;
    /* If the group has been silent for a long time, report that there is no leader. This member may
       have been removed from the group without being notified. */
    bool timed_out = status->role != CONSENSUS_LEADER && now - voter->heard > LEADER_TIMEOUT_MS;
    uint64_t leader = timed_out || voter->left ? 0 : status->leader, ids[CONSENSUS_MAX_MEMBERS];
    uint32_t count = all_voters(status, ids);
    uint32_t incoming = status->voter_count < count ? (uint32_t)status->voter_count : count;
    /* A node without a log says so to the other voter of two, which waits for that to readmit it.
     */
    if (voter->restart.is_replaced)
        incoming = 0;
    uint64_t hash = incoming;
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
    if (!driver->leader(voter->user, name, changed, status->term, names, count, incoming))
        /* forget the reported term, so that the next call retries the notification */
        voter->term = 0;
}

/* Tells the core that a round of reads is complete. Returns true if there was one. */
static bool notify_reads(core_Voter *voter, const ConsensusStatus *status)
{
    ledger_queries_LedgerCall call = {.tag = ledger_queries_LedgerCall_ReadsConfirmed};
    if (status->read_round == voter->read_round)
        return false;
    call.as.ReadsConfirmed.round = voter->read_round = status->read_round;
    voter->driver->call(voter->user, &call);
    return true;
}

/* Compacts the log into a ledger snapshot if the log has grown too large. Returns true if it was
   compacted.

   If the log has too many entries, compaction waits until half of them have been applied. Otherwise
   a lagging voter would rewrite its whole log again and again while catching up. */
static bool compact(core_Voter *voter, const ConsensusStatus *status)
{
    const core_VoterDriver *driver = voter->driver;
    bool many = status->entries >= driver->max_entries + driver->kept_entries &&
                voter->commands >= status->entries / 2;
    if (!many && voter->added < driver->max_bytes)
        return false;
    voter->added = voter->commands = 0;
    dol_String snapshot = core_snapshot(voter->node);
    return snapshot.len && consensus_compact(voter->member, status->applied, bytes_of(snapshot),
                                             driver->kept_entries) == CONSENSUS_OK;
}

/* Makes an eviction durable once the remaining voter leads and has applied its whole log. Returns
   true if the log was compacted. */
static bool save_eviction(core_Voter *voter, const ConsensusStatus *status)
{
    if (!voter->evicted || status->role != CONSENSUS_LEADER || status->applied < voter->evicted)
        return false;
    dol_String snapshot = core_snapshot(voter->node);
    if (!snapshot.len ||
        consensus_compact(voter->member, status->applied, bytes_of(snapshot), 0) != CONSENSUS_OK)
        return false;
    voter->evicted = 0;
    return true;
}

void core_voter_stored(core_Voter *voter, uint64_t now, uint64_t write)
{
    advance_clock(voter, now);
    if (write) /* 0 is a write that the driver has made for itself */
        voter->stored_write = write;
    voter->writing_since = now;
    consensus_stored(voter->member, write);
}

bool core_voter_disk_changed(const core_Voter *voter, const core_Node *node, uint64_t now,
                             mesh_messages_MeshCall *call)
{
    bool is_stalled = voter->stored_write != voter->requested_write &&
                      now - voter->writing_since >= STALLED_WRITE_MS;
    *call = (mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_Impaired,
                                     .as.Impaired.on = is_stalled};
    return is_stalled != core_state(node)->mesh.members.me.is_impaired;
}

static bool has_too_new_entry(const core_Voter *voter, const ConsensusReady *work)
{
    for (size_t i = 0; i < work->committed_count; i++)
        if (core_is_entry_too_new(voter->node, string_of(work->committed[i].bytes)))
            return true;
    return false;
}

bool core_voter_work(core_Voter *voter, uint64_t now)
{
    const ConsensusReady *work;
    ConsensusStatus status;
    advance_clock(voter, now);
    if (!voter->left)
        core_restart_work(voter, now);
    if (now >= voter->review)
        review_voters(voter, now);
    while (!voter->left && (work = consensus_ready(voter->member)) != NULL) {
        for (size_t i = 0; i < work->committed_count; i++)
            voter->added += work->committed[i].bytes.size;
        voter->commands += work->committed_count;
        if (work->write && voter->stored_write == voter->requested_write)
            voter->writing_since = now;
        if (work->write)
            voter->requested_write = work->write;
        voter->left = voter->failed =
            has_too_new_entry(voter, work) || !voter->driver->work(voter->user, work);
    }
    if (voter->left && !voter->failed && !voter->restart.is_replaced)
        return false;
    consensus_status(voter->member, &status);
    notify_leader(voter, now, &status);
    if (voter->left)
        return false;
    if (notify_reads(voter, &status) || save_eviction(voter, &status))
        return true;
    if (!voter->requests)
        return compact(voter, &status);
    while (voter->requests)
        execute_request(voter, now, take_request(voter));
    return true;
}

uint64_t core_voter_age_ms(const core_Voter *voter, uint64_t now)
{
    ConsensusStatus status;
    assert(voter->member && now >= voter->ticked);
    consensus_status(voter->member, &status);
    if (status.age_ticks >= UINT64_MAX / 2 / TICK_MS)
        return UINT64_MAX;
    if (status.role == CONSENSUS_LEADER && status.voter_count == 1 && !status.old_voter_count &&
        status.applied == status.committed)
        return 0;
    return status.age_ticks * TICK_MS + now - voter->ticked;
}

uint64_t core_voter_due(const core_Voter *voter)
{
    assert(voter->member);
    uint64_t quiet = consensus_ticks_until_due(voter->member);
    uint64_t due =
        voter->ticked + (quiet < LEADER_TIMEOUT_MS / TICK_MS ? quiet * TICK_MS : LEADER_TIMEOUT_MS);
    if (core_restart_due(&voter->restart) < due)
        due = core_restart_due(&voter->restart);
    return voter->changing && voter->review < due ? voter->review : due;
}
