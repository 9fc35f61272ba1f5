#include "enr/core/restart.h"

#include "enr/base/common/bytes.h"
#include "enr/core/group.h"
#include "enr/core/voter.h"

enum {
    QUERY_INTERVAL_MS = 250,
    BLOCKED_QUERY_INTERVAL_MS = 2000,
    RECEIPT_INTERVAL_MS = 2000,
    RECHECK_INTERVAL_MS = 60000
};

/* A message is its type and then integers of 8 bytes. The first byte of a message of consensus.h is
   its version, which is less than QUERY. */
typedef enum MessageType {
    QUERY = 128, /* nonce */
    /* nonce, term, term and index of the last entry, voter_count, and the latest RECEIPT from the
       querying member or zeros */
    RESPONSE,
    RECEIPT /* term and index of the last entry, tag */
} MessageType;

enum { QUERY_FIELDS = 1, RESPONSE_FIELDS = 8, RECEIPT_FIELDS = 3, FIELD_BYTES = 8 };

static bool is_before(ConsensusPlace a, ConsensusPlace b)
{
    return a.term != b.term ? a.term < b.term : a.index < b.index;
}

static bool has_id(const uint64_t *ids, size_t count, uint64_t id)
{
    for (size_t i = 0; i < count; i++)
        if (ids[i] == id)
            return true;
    return false;
}

static void report(core_Voter *voter, core_RestartEvent event)
{
    if (voter->driver->restart)
        voter->driver->restart(voter->user, event);
}

static void send_message(core_Voter *voter, uint64_t to, MessageType type, const uint64_t *fields,
                         unsigned count)
{
    uint8_t bytes[1 + RESPONSE_FIELDS * FIELD_BYTES] = {(uint8_t)type};
    for (unsigned i = 0; i < count; i++)
        node_store_le(bytes + 1 + i * FIELD_BYTES, fields[i], FIELD_BYTES);
    if (to && to != voter->id && voter->driver->send)
        voter->driver->send(voter->user, to, (ConsensusBytes){bytes, 1 + count * FIELD_BYTES});
}

/* ---- receipts ---- */

static uint64_t tag_of(const core_Voter *voter, ConsensusPlace place)
{
    const uint64_t fields[] = {voter->group, voter->id, place.term, place.index};
    uint8_t bytes[sizeof fields];
    for (unsigned i = 0; i < DOL_COUNT(fields); i++)
        node_store_le(bytes + i * FIELD_BYTES, fields[i], FIELD_BYTES);
    return voter->driver->tag(voter->user, (ConsensusBytes){bytes, sizeof bytes});
}

static core_Receipt *find_receipt(core_Restart *restart, uint64_t member)
{
    for (size_t i = 0; i < CORE_RESTART_MAX_PEERS; i++)
        if (restart->receipts[i].member == member)
            return &restart->receipts[i];
    return NULL;
}

static void store_receipt(core_Restart *restart, core_Receipt receipt)
{
    core_Receipt *old = find_receipt(restart, receipt.member);
    if (!old)
        restart->receipts[restart->receipt_count++ % CORE_RESTART_MAX_PEERS] = receipt;
    else if (is_before(old->place, receipt.place))
        *old = receipt;
}

/* A follower sends its receipts to the leader, and a leader to all voters. */
static void send_receipts(core_Voter *voter, uint64_t now, const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    if (!status->leader || status->stored.index == restart->receipt_index ||
        now < restart->next_receipt || !voter->driver->tag)
        return;
    restart->receipt_index = status->stored.index;
    restart->next_receipt = now + RECEIPT_INTERVAL_MS;
    const uint64_t fields[] = {status->stored.term, status->stored.index,
                               tag_of(voter, status->stored)};
    for (size_t i = 0; i < status->voter_count; i++)
        if (status->role == CONSENSUS_LEADER || status->voters[i] == status->leader)
            send_message(voter, status->voters[i], RECEIPT, fields, RECEIPT_FIELDS);
}

/* ---- starting a poll ---- */

static void start_poll(core_Restart *restart, uint64_t now, uint64_t wait_ms)
{
    restart->is_polling = true;
    restart->nonce++;
    restart->response_count = 0;
    restart->next_query = now;
    restart->deadline = now + wait_ms;
}

static void hold(core_Voter *voter)
{
    voter->restart.is_held = true;
    consensus_hold(voter->member);
}

void core_restart_begin(core_Voter *voter, uint64_t now, bool is_copy, uint64_t wait_ms)
{
    voter->restart.is_suspect = is_copy;
    start_poll(&voter->restart, now, is_copy ? CORE_RESTART_WAIT_MS : wait_ms);
    hold(voter);
}

void core_restart_recheck(core_Voter *voter, uint64_t now)
{
    core_Restart *restart = &voter->restart;
    if (restart->is_held || now < restart->next_poll)
        return;
    restart->next_poll = now + RECHECK_INTERVAL_MS;
    restart->needs_new_term = true;
    start_poll(restart, now, CORE_RESTART_WAIT_MS);
    hold(voter);
}

/* A member that is already voting again is not held: that could stop a working group, and would
   not undo its votes. */
void core_restart_mark_outdated(core_Voter *voter, uint64_t now)
{
    core_Restart *restart = &voter->restart;
    if (restart->is_outdated)
        return;
    restart->is_outdated = restart->is_suspect = true;
    if (!restart->is_polling)
        start_poll(restart, now, CORE_RESTART_WAIT_MS);
    report(voter, CORE_RESTART_OUTDATED);
}

/* ---- messages ---- */

static void respond(core_Voter *voter, uint64_t to, uint64_t nonce, const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    const core_Receipt none = {0}, *receipt = find_receipt(restart, to);
    /* During a change of voters, the group may still need the querying member as an old voter. */
    bool is_trusted = !restart->is_polling && !restart->has_floor && !status->old_voter_count &&
                      has_id(status->voters, status->voter_count, voter->id);
    if (!receipt)
        receipt = &none;
    const uint64_t fields[] = {nonce,
                               status->term,
                               status->stored.term,
                               status->stored.index,
                               is_trusted ? status->voter_count : 0,
                               receipt->place.term,
                               receipt->place.index,
                               receipt->tag};
    send_message(voter, to, RESPONSE, fields, RESPONSE_FIELDS);
}

static void store_response(core_Voter *voter, uint64_t now, uint64_t sender, const uint64_t *fields,
                           const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    const core_VoterDriver *driver = voter->driver;
    const ConsensusPlace acknowledged = {.term = fields[5], .index = fields[6]};
    if (!restart->is_polling || fields[0] != restart->nonce)
        return;
    /* A node counts once, even if it responds under several member ids. */
    size_t at = 0;
    while (at < restart->response_count &&
           !dol_string_equal(driver->name_of(voter->user, restart->responses[at].member),
                             driver->name_of(voter->user, sender)))
        at++;
    if (at == CORE_RESTART_MAX_PEERS)
        return;
    restart->response_count += at == restart->response_count;
    restart->responses[at] = (core_PollResponse){.member = sender,
                                                 .term = fields[1],
                                                 .place = {.term = fields[2], .index = fields[3]},
                                                 .voter_count = fields[4]};
    if (is_before(status->stored, acknowledged) && driver->tag &&
        fields[7] == tag_of(voter, acknowledged)) {
        restart->needs_new_term = true;
        core_restart_mark_outdated(voter, now);
    }
}

bool core_restart_owns(ConsensusBytes message)
{
    return message.size && message.data[0] >= QUERY;
}

bool core_restart_message(core_Voter *voter, uint64_t now, uint64_t sender, ConsensusBytes message)
{
    ConsensusStatus status;
    uint64_t fields[RESPONSE_FIELDS];
    uint8_t type = message.data[0];
    size_t count = type == QUERY     ? QUERY_FIELDS
                   : type == RECEIPT ? RECEIPT_FIELDS
                                     : RESPONSE_FIELDS;
    if (type > RECEIPT || message.size != 1 + count * FIELD_BYTES)
        return false;
    for (size_t i = 0; i < count; i++)
        fields[i] = node_load_le(message.data + 1 + i * FIELD_BYTES, FIELD_BYTES);
    consensus_status(voter->member, &status);
    if (type == QUERY)
        respond(voter, sender, fields[0], &status);
    else if (type == RESPONSE)
        store_response(voter, now, sender, fields, &status);
    else
        store_receipt(&voter->restart,
                      (core_Receipt){sender, {.term = fields[0], .index = fields[1]}, fields[2]});
    return true;
}

/* ---- ending a poll ---- */

/* Whether every majority of `ids` includes another member that has responded, or is this member
   alone. Each entry that this member has helped to commit is then in the log of a response. */
static bool covers_majorities(const core_Voter *voter, const uint64_t *ids, size_t count)
{
    const core_Restart *restart = &voter->restart;
    size_t responded = 0, others = count - has_id(ids, count, voter->id);
    for (size_t i = 0; i < restart->response_count; i++)
        responded +=
            restart->responses[i].place.index && has_id(ids, count, restart->responses[i].member);
    return responded >= count - count / 2 || responded == others;
}

/* Whether the group can add this node as a new member: a majority of its voters, or the other one
   of two, trust their logs and have at least this member's entries. A response can raise the number
   of voters above `certified_count` but not lower it, so one voter cannot pose as a majority. */
static bool is_dispensable(const core_Restart *restart, const ConsensusStatus *status,
                           size_t certified_count)
{
    uint64_t trusted = 0, voter_count = certified_count;
    for (size_t i = 0; i < restart->response_count; i++) {
        const core_PollResponse *response = &restart->responses[i];
        trusted += response->voter_count && !is_before(response->place, status->stored);
        if (voter_count < response->voter_count)
            voter_count = response->voter_count;
    }
    return trusted && (trusted > voter_count / 2 || voter_count == 2);
}

static void resume(core_Voter *voter, const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    uint64_t term = 0, max_term = status->term + CORE_MAX_TERM_STEP;
    restart->floor = (ConsensusPlace){0};
    for (size_t i = 0; i < restart->response_count; i++) {
        const core_PollResponse *response = &restart->responses[i];
        if (term < response->term)
            term = response->term < max_term ? response->term : max_term;
        if (is_before(restart->floor, response->place))
            restart->floor = response->place;
    }
    consensus_resume(voter->member, term + (term && restart->needs_new_term), &restart->floor);
    restart->is_polling = restart->is_held = restart->needs_new_term = false;
    restart->has_floor = true;
}

/* A former voter sends no queries until the group contacts it, because they would be refused. */
static void send_queries(core_Voter *voter, uint64_t now, const ConsensusStatus *status,
                         const uint64_t *certified, size_t certified_count)
{
    core_Restart *restart = &voter->restart;
    bool is_late = now >= restart->deadline;
    restart->next_query = now + (is_late ? BLOCKED_QUERY_INTERVAL_MS : QUERY_INTERVAL_MS);
    if (certified_count && !has_id(certified, certified_count, voter->id) &&
        now - voter->heard > BLOCKED_QUERY_INTERVAL_MS)
        return;
    for (size_t i = 0; i < status->voter_count; i++)
        send_message(voter, status->voters[i], QUERY, &restart->nonce, QUERY_FIELDS);
    for (size_t i = 0; i < status->old_voter_count; i++)
        send_message(voter, status->old_voters[i], QUERY, &restart->nonce, QUERY_FIELDS);
    for (size_t i = 0; i < certified_count; i++)
        if (!has_id(status->voters, status->voter_count, certified[i]))
            send_message(voter, certified[i], QUERY, &restart->nonce, QUERY_FIELDS);
}

/* Stores the current member ids of the certified voters, and returns their count. The voters in an
   outdated log may have been replaced long ago. */
static size_t certified_voters(core_Voter *voter, uint64_t ids[CONSENSUS_MAX_MEMBERS])
{
    dol_List_enr_types_NodeId nodes = core_certified_voters(voter->node);
    size_t count = nodes.len < CONSENSUS_MAX_MEMBERS ? nodes.len : CONSENSUS_MAX_MEMBERS;
    for (size_t i = 0; i < count; i++)
        ids[i] = voter->driver->id_of(voter->user, nodes.data[i].value);
    return count;
}

static void continue_poll(core_Voter *voter, uint64_t now, const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    uint64_t certified[CONSENSUS_MAX_MEMBERS] = {0};
    size_t certified_count = certified_voters(voter, certified);
    bool is_late = now >= restart->deadline;
    /* A former voter that is added again need not wait for the other former voters in its log. */
    bool is_former =
        !restart->is_suspect && certified_count && !has_id(certified, certified_count, voter->id);
    bool is_complete =
        covers_majorities(voter, certified, certified_count) &&
        (is_former || (covers_majorities(voter, status->voters, status->voter_count) &&
                       covers_majorities(voter, status->old_voters, status->old_voter_count)));
    if (restart->is_suspect && is_dispensable(restart, status, certified_count)) {
        voter->left = restart->is_replaced = true;
        report(voter, CORE_RESTART_REPLACED);
        return;
    }
    /* A copy from the time when the node was the only voter gives later voters time to connect. */
    if (restart->is_suspect ? is_complete && (restart->response_count || is_late)
                            : is_complete || is_late) {
        resume(voter, status);
        return;
    }
    if (is_late && !restart->is_blocked && restart->is_held &&
        has_id(certified, certified_count, voter->id)) {
        restart->is_blocked = true;
        report(voter, CORE_RESTART_BLOCKED);
    }
    if (now >= restart->next_query)
        send_queries(voter, now, status, certified, certified_count);
}

/* The floor of a log that is not suspect expires, because the only voter that has reached it may
   have failed in the meantime. */
static void review_floor(core_Voter *voter, uint64_t now, const ConsensusStatus *status)
{
    core_Restart *restart = &voter->restart;
    if (is_before(status->stored, restart->floor) &&
        (restart->is_suspect || now < restart->deadline))
        return;
    consensus_resume(voter->member, 0, &(ConsensusPlace){0});
    if (restart->is_suspect)
        report(voter, CORE_RESTART_VERIFIED);
    restart->has_floor = restart->is_suspect = false;
}

void core_restart_work(core_Voter *voter, uint64_t now)
{
    core_Restart *restart = &voter->restart;
    ConsensusStatus status;
    consensus_status(voter->member, &status);
    if (status.has_diverged && !restart->has_diverged)
        report(voter, CORE_RESTART_DIVERGED);
    restart->has_diverged = status.has_diverged;
    /* The only voter has lost entries, which a peer's snapshot covers. New entries would replace
       that snapshot, from which `enr admin recover` can bring the payments back. */
    if (status.voter_count == 1 && status.voters[0] == voter->id &&
        status.stored.index < core_signed_alone(voter->node)) {
        if (!restart->is_held)
            hold(voter);
        restart->next_query = now + BLOCKED_QUERY_INTERVAL_MS;
        restart->has_floor = false;
        return;
    }
    if (restart->is_polling)
        continue_poll(voter, now, &status);
    else
        send_receipts(voter, now, &status);
    if (restart->has_floor && !restart->is_polling)
        review_floor(voter, now, &status);
}

uint64_t core_restart_due(const core_Restart *restart)
{
    if (restart->is_polling)
        return restart->next_query;
    return restart->has_floor && !restart->is_suspect ? restart->deadline : UINT64_MAX;
}
