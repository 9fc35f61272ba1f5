/* The daemon's driver for core/voter.h: it sends Raft messages over streams and stores the Raft log
   in the write-ahead log. */
#include "enr/core/group.h"
#include "enr/core/voter.h"
#include "enr/node/background_file.h"
#include "enr/node/node.h"
#include "enr/base/os/files.h"
#include "enr/platform/storage/log_store.h"
#include "enr/platform/storage/posix_disk.h"

#include <node/status.h>

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define VOTERS_FILE "voters"

enum {
    WRITE_RETRY_MS = 1000,
    REJOIN_DELAY_MS = 5000, /* after the Raft member has failed */
    MAX_VOTERS_FILE_BYTES = 16 << 20
};

struct node_Raft {
    core_Voter voter;
    node_PosixDisk disk;
    node_LogStore store;
    bool is_recovered;   /* the last call of recover_log succeeded */
    uint64_t stopped_id; /* of the member that last stopped in this run, whose log is current */
    bool must_discard;   /* the log is discarded when the member has stopped */
    bool founding;
    /* The initial voters of a split-off region whose group this node is about to create. */
    uint64_t founders[CONSENSUS_MAX_MEMBERS];
    size_t founder_count;
    bool started;            /* node_raft_start has read the file VOTERS_FILE */
    uint64_t rejoin_at;      /* when a failed member is started again, or 0 */
    uint64_t saved_revision; /* core_voters_revision of the file VOTERS_FILE */
    node_BackgroundFile voters_file;
    /* A worker thread performs the writes, one at a time. */
    uv_work_t work;
    uv_timer_t retry;
};

/* ---- the disk ---- */

static void begin_write(node_Node *node);
static void on_written(uv_work_t *work, int status);

static void write_in_thread(uv_work_t *work)
{
    node_log_store_write(&((node_Node *)work->data)->raft->store);
}

static void on_retry(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    uv_queue_work(&node->loop, &node->raft->work, write_in_thread, on_written);
}

/* Removes the marker file `founding`, so that the node never bootstraps the ledger a second
   time. */
static void end_founding(node_Node *node)
{
    char path[NODE_PATH];
    node_data_path(&node->config, "founding", path);
    if ((unlink(path) != 0 && errno != ENOENT) || !os_sync_directory(path))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.remove_failed", "Cannot remove %s: %s", path,
                       strerror(errno));
    node->raft->founding = false;
}

static void on_written(uv_work_t *work, int status)
{
    node_Node *node = work->data;
    node_Raft *raft = node->raft;
    (void)status;
    uint64_t number;
    bool was_failing = raft->store.failures > 0;
    if (!node_log_store_finish(&raft->store, &number)) {
        if (!was_failing && raft->store.error == ENOENT)
            node_log_event(
                node, LOG_LEVEL_ERROR, "wal.write_failed",
                "%s or %s was deleted or replaced, so this node acknowledges no entries. "
                "Restart it to fetch the ledger from the other voters. If there are none, "
                "see 'enr admin restore --help'.",
                raft->store.log.name, raft->store.log.index_name);
        else if (!was_failing)
            node_log_event(node, LOG_LEVEL_ERROR, "wal.write_failed",
                           "Cannot write to the write-ahead log: %s. This node acknowledges no "
                           "entries until a retry succeeds.",
                           strerror(raft->store.error));
        uv_timer_start(&raft->retry, on_retry, WRITE_RETRY_MS, 0);
        return;
    }
    if (was_failing)
        node_log_event(node, LOG_LEVEL_INFO, "wal.write_recovered",
                       "The write-ahead log is writable again.");
    node->counts.written++;
    if (raft->founding)
        end_founding(node);
    if (raft->voter.member)
        core_voter_stored(&raft->voter, node_now(node), number);
    begin_write(node);
    node_process_pending(node);
}

static void begin_write(node_Node *node)
{
    node_Raft *raft = node->raft;
    if (node_log_store_begin(&raft->store, node_now(node)))
        uv_queue_work(&node->loop, &raft->work, write_in_thread, on_written);
}

static void store(node_Node *node, const ConsensusReady *work)
{
    node_log_store_add(&node->raft->store, work->write, work->replace, work->log.data,
                       work->log.size);
    begin_write(node);
}

/* ---- recovery ---- */

/* After a split or a merge, this is not the region in enr.toml. */
static uint64_t current_region(const node_Node *node)
{
    return (node->mesh ? &core_state(node->mesh)->mesh.record : &node->config.record)->region.value;
}

static node_LogOwner log_owner(const node_Node *node)
{
    size_t members = 0;
    for (size_t i = 0; i < node->peers.count; i++)
        members += !node->peers.list[i]->revoked;
    return (node_LogOwner){.member = node_member(node->me.id, 0),
                           .random = randombytes_random(),
                           .time_s = (uint64_t)time(NULL),
                           .is_alone = members < 2};
}

static void log_recovery(node_Node *node, node_Recovery recovery)
{
    const node_LogReport *report = &node->raft->store.report;
    const char *directory = node->config.directory, *error = strerror(errno);
    if (report->state == NODE_LOG_DAMAGED && recovery != NODE_RECOVERY_READY)
        node_log_event(node, LOG_LEVEL_ERROR, "wal.corrupt",
                       "%s is corrupt at byte %" PRIu64 ", after record %" PRIu64
                       ": %s. Records up to %" PRIu64 " had been acknowledged.",
                       report->name, report->bytes, report->last, report->why, report->promised);
    switch (recovery) {
    case NODE_RECOVERY_READY: break;
    case NODE_RECOVERY_TRUNCATED:
        node_log_event(node, LOG_LEVEL_WARN, "wal.tail_truncated",
                       "Discarding an incomplete, unacknowledged record at the end of the "
                       "write-ahead log.");
        break;
    case NODE_RECOVERY_QUARANTINED:
        node_log_event(node, LOG_LEVEL_WARN, "wal.quarantined",
                       "Renamed the corrupt log. This node does not vote until it has received "
                       "the ledger from the leader.");
        break;
    case NODE_RECOVERY_UNREADABLE:
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot read %s/%s: %s",
                       directory, report->name, error);
        break;
    case NODE_RECOVERY_FOREIGN:
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "%s/%s was written by another version of enr, in format %u; this version "
                       "reads format %d. The file is unchanged. Run the version that wrote it.",
                       directory, report->name, report->format, MESH_FORMAT);
        break;
    case NODE_RECOVERY_NO_REPLICA:
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "This is the only node, so there is no replica to recover the ledger "
                       "from. Restore a backup with 'enr admin restore DIRECTORY'.");
        break;
    case NODE_RECOVERY_NOT_RENAMED:
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot rename %s/%s: %s",
                       directory, report->name, error);
        break;
    }
}

/* Sends the generation of this node's log to its peers, after the member id has changed. */
static void announce_member(node_Node *node)
{
    for (size_t i = 0; node->mesh && i < node->peers.count; i++)
        if (node_is_connected(node->peers.list[i]))
            node_send_clock(node, node->peers.list[i]);
}

/* Selects and reads the log of the node's region. The store must be closed. Returns false, after
   logging an error, if the log cannot be used. */
static bool recover_log(node_Node *node)
{
    node_LogStore *store = &node->raft->store;
    const node_LogOwner owner = log_owner(node);
    uint64_t previous = store->member;
    node_Recovery recovery = node_log_store_recover(store, current_region(node), &owner);
    log_recovery(node, recovery);
    node->raft->is_recovered = !node_recovery_failed(recovery);
    if (store->member != previous)
        announce_member(node);
    return node->raft->is_recovered;
}

/* ---- members ---- */

static uint64_t own_id(const node_Node *node)
{
    return node->raft->store.member;
}

static uint64_t id_of(void *user, dol_String name)
{
    const node_Node *node = user;
    const node_Peer *peer = node_peer_by_id(&node->peers, name.data, name.len);
    ConsensusStatus status;
    if (!peer)
        return 0;
    if (peer == node_self(&node->peers))
        return own_id(node);
    uint64_t id = node_member(peer->id, peer->generation);
    if (peer->has_clock)
        return id;
    /* Until the peer has sent its log generation, `id` may be wrong. If the Raft
       configuration lists the peer as a voter, use the id from there. */
    consensus_status(node->raft->voter.member, &status);
    for (size_t i = 0; i < status.voter_count; i++)
        if (node_is_member(peer->id, status.voters[i]))
            return status.voters[i];
    return id;
}

static bool knows_id(void *user, dol_String name)
{
    const node_Node *node = user;
    const node_Peer *peer = node_peer_by_id(&node->peers, name.data, name.len);
    return peer && (peer->has_clock || peer == node_self(&node->peers));
}

static dol_String name_of(void *user, uint64_t id)
{
    const node_Node *node = user;
    const node_Peer *peer = node_peer_member(&node->peers, id);
    return dol_str(peer ? peer->id : "unknown");
}

/* Stores the ids of the initial voters and returns their count. Every founder must pass the same
   list, in the same order, to consensus_new. */
static size_t initial_voters(node_Node *node, uint64_t *ids)
{
    node_status_NodeStatus node_status;
    size_t count = 0;
    if (!core_status(node->mesh, &node_status))
        return 0;
    for (uint32_t i = 0; i < node_status.voters.len && i < CONSENSUS_MAX_MEMBERS; i++) {
        const node_Peer *peer = node_peer_by_id(&node->peers, node_status.voters.data[i].value.data,
                                                node_status.voters.data[i].value.len);
        if (peer)
            ids[count++] = node_member(peer->id, 0);
    }
    return count;
}

/* ---- callbacks of the voter ---- */

static core_EntryVerdict check_entry(void *user, uint64_t rejected_for_ms, bool committed,
                                     dol_String entry)
{
    const node_Node *node = user;
    return core_check_entry(node->mesh, node_now(node), rejected_for_ms, committed, entry);
}

static bool on_leader(void *user, dol_String leader, bool changed, uint64_t term,
                      const dol_String *voters, uint32_t count, uint32_t incoming)
{
    node_Node *node = user;
    char names[(CONSENSUS_MAX_MEMBERS + 1) * (NODE_ID + 1) + 1];
    if (changed && !leader.len)
        node_log_event(node, LOG_LEVEL_INFO, "raft.leader_lost",
                       "The voters are electing a leader.");
    else if (changed)
        node_log_event(node, LOG_LEVEL_INFO, "raft.leader_elected", "Node %s is the leader.",
                       node_name_of(&node->peers, leader.data));
    size_t len = (size_t)snprintf(names, sizeof names, "%s", leader.data);
    for (uint32_t i = 0; i < count; i++)
        len += (size_t)snprintf(names + len, sizeof names - len, "\n%s%s", voters[i].data,
                                i + 1 == incoming ? "\n" : "");
    return node_input(node, NODE_IN_LEADER, term, (dol_String){names, len});
}

static void on_call(void *user, const ledger_queries_LedgerCall *call)
{
    node_submit(user, CORE_CHANNEL_ledger, call);
}

static void on_member_reset(void *user, dol_String name)
{
    node_Node *node = user;
    node_log_event(node, LOG_LEVEL_WARN, "raft.member_reset",
                   "Node %s lost its log and rejoins the Raft group from a snapshot.",
                   node_name_of(&node->peers, name.data));
}

static void send_message(void *user, uint64_t to, ConsensusBytes message)
{
    node_Node *node = user;
    node_Peer *peer = node_peer_member(&node->peers, to);
    if (peer)
        node_send_stream(node, peer, NODE_RAFT, message.data, message.size);
}

static uint64_t tag(void *user, ConsensusBytes bytes)
{
    const node_Node *node = user;
    uint8_t key[crypto_kdf_KEYBYTES], mac[crypto_generichash_BYTES_MIN];
    crypto_kdf_derive_from_key(key, sizeof key, 0, "receipts", node->me.secret);
    crypto_generichash(mac, sizeof mac, bytes.data, bytes.size, key, sizeof key);
    sodium_memzero(key, sizeof key);
    return node_load_le(mac, 8);
}

static void on_restart(void *user, core_RestartEvent event)
{
    node_Node *node = user;
    node_LogStore *store = &node->raft->store;
    switch (event) {
    case CORE_RESTART_OUTDATED:
        node_log_event(node, LOG_LEVEL_WARN, "raft.log_outdated",
                       "A peer has proved that this node has lost data, as after the restore of a "
                       "backup or a disk image.");
        node_log_store_set_copy(store, true);
        break;
    case CORE_RESTART_BLOCKED:
        node_log_event(
            node, LOG_LEVEL_ERROR, "raft.log_unverified",
            "This node's log may be outdated, so it does not vote until the other voters "
            "respond. Start them. If they are lost, see 'enr admin log --help'.");
        break;
    case CORE_RESTART_REPLACED: node->raft->must_discard = true; break;
    case CORE_RESTART_VERIFIED:
        node_log_event(node, LOG_LEVEL_INFO, "raft.log_verified",
                       "This node's log has all entries that the other voters have reported.");
        node_log_store_set_copy(store, false);
        break;
    case CORE_RESTART_DIVERGED:
        node_log_event(
            node, LOG_LEVEL_ERROR, "raft.log_diverged",
            "The leader lacks payments that were confirmed to this node, because voters "
            "were restored from disk images while it was down. Run 'enr admin backup' here to "
            "keep them, then stop the node and delete %s.",
            store->report.name);
        break;
    }
    begin_write(node);
}

static bool do_work(void *user, const ConsensusReady *work)
{
    node_Node *node = user;
    const node_Raft *raft = node->raft;
    for (size_t i = 0; i < work->message_count; i++)
        send_message(node, work->messages[i].to, work->messages[i].bytes);
    if (work->restored &&
        !node_input(node, NODE_IN_SNAPSHOT, 0,
                    (dol_String){(const char *)work->snapshot.data, work->snapshot.size})) {
        /* Without the snapshot, this node might acknowledge entries that contradict the ledger. */
        node_log_event(node, LOG_LEVEL_ERROR, "ledger.snapshot_invalid",
                       "Cannot restore the ledger snapshot; %s is unchanged. This node stops "
                       "voting and tries again. Check that it has enough memory and runs the same "
                       "version of enr as the other nodes.",
                       raft->store.report.name);
        return false;
    }
    for (size_t i = 0; i < work->committed_count; i++) {
        const ConsensusCommand *command = &work->committed[i];
        dol_String entry = {(const char *)command->bytes.data, command->bytes.size};
        if (node_input(node, NODE_IN_ENTRY, command->place.index, entry)) {
            node_sql_export_entry(node->view, command->place.index, entry);
        } else if (core_out_of_memory(node->core)) {
            /* Skipping the entry would make this replica diverge from the others. */
            node_log_event(node, LOG_LEVEL_ERROR, "ledger.out_of_memory",
                           "Out of memory while applying a log entry. This node stops voting, and "
                           "then rebuilds its replica from the log.");
            return false;
        } else {
            node_log_event(node, LOG_LEVEL_ERROR, "ledger.entry_skipped",
                           "Cannot apply log entry %" PRIu64
                           ", so every replica skips it. The leader that "
                           "proposed it is faulty or Byzantine.",
                           command->place.index);
        }
    }
    if (work->write)
        store(node, work);
    return true;
}

/* Starts the Raft member, from the stored log if there is one. */
static bool join_group(node_Node *node)
{
    static const core_VoterDriver driver = {.id_of = id_of,
                                            .knows_id = knows_id,
                                            .name_of = name_of,
                                            .check = check_entry,
                                            .work = do_work,
                                            .leader = on_leader,
                                            .call = on_call,
                                            .renews = on_member_reset,
                                            .send = send_message,
                                            .tag = tag,
                                            .restart = on_restart,
                                            .max_entries = NODE_MAX_LOG_ENTRIES,
                                            .max_bytes = 16 << 20,
                                            .kept_entries = 256};
    node_Raft *raft = node->raft;
    if (!raft->is_recovered && !recover_log(node))
        return false;
    core_VoterStart start = {
        .node = node->mesh,
        .group = raft->store.region + 1,
        .id = own_id(node),
        .seed = node_load_le(node->me.key.ed25519, 8),
        .log = {raft->store.found.data, raft->store.found.len},
        .is_copy = raft->store.is_copy,
        .wait_ms = raft->stopped_id == own_id(node) ? 0 : node->config.restart_wait_ms,
        .founders = raft->founders};
    if (!node_log_store_open(&raft->store)) {
        node_log_event(node, LOG_LEVEL_ERROR, "wal.open_failed", "Cannot open %s for writing: %s",
                       raft->store.report.name, strerror(errno));
        return false;
    }
    start.founder_count =
        raft->founding ? initial_voters(node, raft->founders) : raft->founder_count;
    if (start.founder_count)
        start.snapshot = core_snapshot(node->mesh);
    if (start.is_copy)
        node_log_event(
            node, LOG_LEVEL_WARN, "raft.log_copied",
            "%s is a copy, so it may be outdated. This node asks the other voters before "
            "it votes.",
            raft->store.report.name);
    randombytes_buf(&start.nonce, sizeof start.nonce);
    ConsensusResult result = core_voter_begin(&raft->voter, &driver, node, &start, node_now(node));
    if (result == CONSENSUS_OK)
        node_bytes_free(&raft->store.found);
    else
        node_log_event(node, LOG_LEVEL_ERROR, "raft.join_failed", "Cannot join the Raft group: %s.",
                       consensus_strerror(result));
    return result == CONSENSUS_OK;
}

/* ---- events ---- */

void node_raft_request(node_Node *node, const mesh_messages_GroupRequest *proposal,
                       dol_String entry)
{
    node_Raft *raft = node->raft;
    if (proposal->tag == mesh_messages_GroupRequest_TransferLeadership) {
        dol_String id = proposal->as.TransferLeadership.value;
        const node_Peer *successor = node_peer_by_id(&node->peers, id.data, id.len);
        node_log_event(node, LOG_LEVEL_INFO, "raft.leader_transfer",
                       "Transferring leadership to node %s, which is better suited.",
                       successor ? successor->name : "?");
    }
    if (proposal->tag != mesh_messages_GroupRequest_Found) {
        core_voter_request(&raft->voter, proposal, entry);
        return;
    }
    raft->founder_count = 0;
    for (uint32_t i = 0; i < proposal->as.Found.len && i < CONSENSUS_MAX_MEMBERS; i++) {
        dol_String id = proposal->as.Found.data[i].value;
        const node_Peer *peer = node_peer_by_id(&node->peers, id.data, id.len);
        if (!peer) {
            raft->founder_count = 0; /* the nexus adds this node instead */
            return;
        }
        raft->founders[raft->founder_count++] = node_member(peer->id, 0);
    }
}

bool node_raft_transfer_leader(node_Node *node)
{
    ConsensusStatus status;
    Consensus *member = node->raft->voter.member;
    if (!member)
        return false;
    consensus_status(member, &status);
    for (size_t i = 0; status.role == CONSENSUS_LEADER && i < status.voter_count; i++) {
        const node_Peer *peer = node_peer_member(&node->peers, status.voters[i]);
        mesh_messages_MemberState member_state;
        if (status.voters[i] != own_id(node) && peer &&
            core_member_state(node->mesh, dol_str(peer->id), &member_state) &&
            member_state == mesh_messages_MemberState_Alive)
            return consensus_transfer_leader(member, status.voters[i]) == CONSENSUS_OK;
    }
    return false;
}

void node_raft_message(node_Node *node, node_Peer *from, const uint8_t *data, size_t len)
{
    core_Voter *voter = &node->raft->voter;
    if (!core_voter_admits(voter, node->mesh, dol_str(from->id)))
        return;
    from->last_raft_ms = node_now(node);
    if (!from->has_clock || node->raft->rejoin_at ||
        node->raft->store.region != current_region(node) || (!voter->member && !join_group(node)))
        return;
    core_MessageResult result =
        core_voter_message(voter, node_now(node), node_member(from->id, from->generation),
                           (ConsensusBytes){data, len});
    if (result == MESH_OPPOSED)
        node_log_event(node, LOG_LEVEL_WARN, "raft.entry_rejected",
                       "Rejected an invalid entry from the leader %s; trying to elect another "
                       "leader.",
                       from->name);
}

static void rejoin_as_new_member(node_Node *node)
{
    node_LogStore *store = &node->raft->store;
    const node_LogOwner owner = log_owner(node);
    node->raft->must_discard = false;
    if (!node_log_store_discard(store, &owner)) {
        node_log_event(node, LOG_LEVEL_ERROR, "storage.remove_failed", "Cannot rename %s: %s",
                       store->report.name, strerror(errno));
        return;
    }
    node_log_event(node, LOG_LEVEL_WARN, "raft.rejoining",
                   "Renamed the copied or outdated log. This node rejoins the Raft group as a new "
                   "member, and receives the ledger from the leader.");
}

void node_raft_rolled_back(node_Node *node)
{
    core_Voter *voter = &node->raft->voter;
    /* A log that was started in this run is not affected. */
    if (voter->member && !voter->left && node->raft->store.report.member == own_id(node))
        core_voter_rolled_back(voter, node_now(node));
}

/* Stops the Raft member. The log is kept, and the node resumes from it if it becomes a voter
   again. */
static void leave_group(node_Node *node)
{
    node_Raft *raft = node->raft;
    if (raft->voter.failed)
        raft->rejoin_at = node_now(node) + REJOIN_DELAY_MS;
    raft->stopped_id = raft->voter.restart.is_polling ? 0 : own_id(node);
    core_voter_end(&raft->voter);
    node_log_store_close(&raft->store);
    if (raft->must_discard)
        rejoin_as_new_member(node);
    recover_log(node);
    node_log_event(node, LOG_LEVEL_INFO, "raft.left_group", "This node is no longer a voter.");
}

/* Stores the certified voters if they have changed. A failed write is not retried until they change
   again, because the node can also fetch them from its peers. */
static void save_voters(node_Node *node)
{
    if (node->raft->saved_revision == core_voters_revision(node->mesh))
        return;
    node->raft->saved_revision = core_voters_revision(node->mesh);
    dol_String bytes = core_save_voters(node->mesh);
    if (bytes.len)
        node_write_in_background(node, &node->raft->voters_file, VOTERS_FILE, bytes.data,
                                 bytes.len);
}

static void restore_voters(node_Node *node)
{
    char path[NODE_PATH];
    node_Bytes file;
    node_data_path(&node->config, VOTERS_FILE, path);
    if (os_read_file(path, MAX_VOTERS_FILE_BYTES, &file)) {
        node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh,
                   (dol_String){(const char *)file.data, file.len});
        node_bytes_free(&file);
    }
    node->raft->saved_revision = core_voters_revision(node->mesh);
    node->raft->started = true;
}

void node_raft_founded(node_Node *node, uint64_t region, const char *founder)
{
    const mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_Founded,
                                         .as.Founded = {{region}, {dol_str(founder)}}};
    node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh,
               core_pack(node->core, &mesh_messages_MeshCall_type, &call));
}

/* Switches to the log of the node's new region, once the member of the old region has stopped. */
static void follow_region(node_Node *node)
{
    node_Raft *raft = node->raft;
    if (raft->store.region == current_region(node))
        return;
    raft->voter.left = raft->voter.member != NULL;
    if (raft->store.writing)
        return;
    core_voter_end(&raft->voter);
    node_log_store_close(&raft->store);
    raft->rejoin_at = 0;
    node_log_event(node, LOG_LEVEL_INFO, "node.moved",
                   "This node is in region %" PRIu64 " after a split or a merge.",
                   current_region(node));
    if (recover_log(node) && raft->store.found.len)
        join_group(node);
}

/* Creates the group of a split-off region, with the node's replica as the first snapshot. A message
   from another founder may already have started a member, whose log is still empty. */
static void found_group(node_Node *node)
{
    node_Raft *raft = node->raft;
    ConsensusStatus status = {0};
    if (!raft->founder_count || raft->store.writing || raft->store.region != current_region(node))
        return;
    const node_LogOwner owner = log_owner(node);
    if (raft->voter.member)
        consensus_status(raft->voter.member, &status);
    /* A founder whose log was corrupt may have voted already, so it must not reuse its member id.
     */
    if (!status.voter_count && raft->store.report.state != NODE_LOG_DAMAGED) {
        core_voter_end(&raft->voter);
        node_log_store_close(&raft->store);
        if (recover_log(node) &&
            (raft->store.is_new || node_log_store_discard(&raft->store, &owner))) {
            node_log_store_found(&raft->store);
            announce_member(node);
            join_group(node);
        }
    }
    raft->founder_count = 0;
}

static void report_disk(node_Node *node)
{
    mesh_messages_MeshCall call;
    if (!core_voter_disk_changed(&node->raft->voter, node->mesh, node_now(node), &call))
        return;
    if (call.as.Impaired.on)
        node_log_event(node, LOG_LEVEL_ERROR, "wal.stalled",
                       "No write to the write-ahead log has completed for 10 s. Another node "
                       "replaces this voter if one is available. Check the disk.");
    node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh,
               core_pack(node->core, &mesh_messages_MeshCall_type, &call));
}

bool node_raft_work(node_Node *node)
{
    node_Raft *raft = node->raft;
    report_disk(node);
    if (raft->started)
        save_voters(node);
    follow_region(node);
    found_group(node);
    if (raft->rejoin_at && node_now(node) >= raft->rejoin_at)
        raft->rejoin_at = join_group(node) ? 0 : node_now(node) + REJOIN_DELAY_MS;
    if (!raft->voter.member)
        return false;
    bool more = core_voter_work(&raft->voter, node_now(node));
    if (raft->voter.left && !raft->store.writing)
        leave_group(node);
    return more;
}

uint64_t node_raft_age_ms(const node_Node *node)
{
    const core_Voter *voter = &node->raft->voter;
    return voter->member ? core_voter_age_ms(voter, node_now(node)) : UINT64_MAX;
}

uint64_t node_raft_due(const node_Node *node)
{
    const node_Raft *raft = node->raft;
    if (raft->rejoin_at)
        return raft->rejoin_at;
    return raft->voter.member && !raft->voter.left ? core_voter_due(&raft->voter) : UINT64_MAX;
}

/* ---- startup and shutdown ---- */

/* Whether the roster names this node as the founder of its region. If it names several nodes, the
   first counts, as in node_raft_founded. */
static bool is_region_founder(const node_Node *node)
{
    const node_Peer *me = node_self(&node->peers);
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (peer->member && peer->member->founds_region && peer->region == me->region)
            return peer == me;
    }
    return false;
}

bool node_raft_begin(node_Node *node)
{
    node_Raft *raft = node->raft = node_alloc(1, sizeof *raft);
    char path[NODE_PATH];
    raft->store.disk = node_posix_disk(&raft->disk, node->config.directory);
    raft->work.data = raft->retry.data = node;
    uv_timer_init(&node->loop, &raft->retry);
    if (!recover_log(node))
        return false;
    node_data_path(&node->config, "founding", path);
    raft->founding = access(path, F_OK) == 0;
    if (raft->founding && !is_region_founder(node)) {
        node_log_event(node, LOG_LEVEL_WARN, "raft.not_founder",
                       "Removing %s, because the roster does not name this node as the founder of "
                       "its region.",
                       path);
        end_founding(node);
    }
    if (raft->founding && raft->store.report.state != NODE_LOG_NEW)
        end_founding(node);
    if (raft->founding)
        node_log_store_found(&raft->store);
    return true;
}

void node_raft_start(node_Node *node)
{
    uint64_t voters[CONSENSUS_MAX_MEMBERS];
    restore_voters(node);
    if (node->raft->founding) {
        bool votes = false;
        for (size_t i = initial_voters(node, voters); i > 0; i--)
            votes |= voters[i - 1] == own_id(node);
        if (!votes)
            end_founding(node); /* other nodes bootstrap the ledger */
    }
    if (node->raft->store.region != current_region(node))
        follow_region(node);
    else if (node->raft->founding || node->raft->store.found.len)
        join_group(node);
}

void node_raft_end(node_Node *node)
{
    node_Raft *raft = node->raft;
    core_voter_end(&raft->voter);
    node_log_store_close(&raft->store);
    free(raft);
    node->raft = NULL;
}

bool node_raft_is_bootstrapping(const node_Node *node)
{
    return node->raft->founding;
}
uint32_t node_raft_generation(const node_Node *node)
{
    return (uint32_t)(own_id(node) & NODE_GENERATION_MASK);
}
void node_raft_status(const node_Node *node, node_RaftStatus *status)
{
    const node_Raft *raft = node->raft;
    ConsensusStatus from;
    *status = (node_RaftStatus){.log_bytes = raft->store.bytes,
                                .records = raft->store.durable,
                                .is_write_failing = raft->store.failures > 0};
    if (!raft->voter.member)
        return;
    consensus_status(raft->voter.member, &from);
    status->leads = from.role == CONSENSUS_LEADER;
    status->is_changing_voters = from.old_voter_count != 0;
    status->term = from.term;
    status->committed = from.committed;
    status->applied = from.applied;
    status->entries = from.entries;
    for (size_t i = 0; i < from.voter_count; i++)
        status->votes |= from.voters[i] == own_id(node);
    /* The group needs an outgoing voter until the change is complete, so `enr admin drain` must
     * wait. */
    for (size_t i = 0; i < from.old_voter_count; i++)
        status->votes |= from.old_voters[i] == own_id(node);
}
