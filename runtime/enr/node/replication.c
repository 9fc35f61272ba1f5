#include "enr/node/replication.h"

#include "enr/node/audit.h"
#include "enr/host/durable.h"
#include "enr/platform/tlog/sync.h"

#include <stdlib.h>
#include <string.h>

enum { REPORT_INTERVAL_MS = 60000 /* for the findings that a peer can cause repeatedly */ };

struct node_Replication {
    tlog_Sync *sync;
    uv_timer_t tick, flush;
    tlog_Hash members; /* a hash of the ids that were last passed to tlog_sync_set_members */
    uint64_t reported_at[TLOG_FINDINGS];
};

static void on_send(void *user, const char *id, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    node_Peer *peer = node_peer_by_id(&node->peers, id, NODE_ID);
    if (peer && !node->ending)
        node_send_stream(node, peer, NODE_LOG, data, len);
}

static void on_found(void *user, tlog_Finding finding, const char *peer, const tlog_Name *name)
{
    node_Node *node = user;
    uint64_t now = node_now(node), *reported_at = &node->replication->reported_at[finding];
    if (finding == TLOG_FOUND_INVALID || finding == TLOG_FOUND_QUOTA)
        node_audit_refusal(node, name ? "log_quota" : "log_invalid", name ? name->author : peer);
    if (finding == TLOG_FOUND_ROLLBACK || finding == TLOG_FOUND_OWN)
        node_raft_rolled_back(node);
    if (finding != TLOG_FOUND_FORK && now < *reported_at + REPORT_INTERVAL_MS)
        return;
    *reported_at = now;
    switch (finding) {
    case TLOG_FOUND_FORK:
        node_log_event(node, LOG_LEVEL_ERROR, "log.forked",
                       "Node %s signed two conflicting checkpoints and is isolated. Its key was "
                       "copied or stolen; run 'enr admin revoke %.8s'.",
                       node_name_of(&node->peers, name->author), name->author);
        break;
    case TLOG_FOUND_TRUNCATED:
        node_log_event(node, LOG_LEVEL_WARN, "log.truncated",
                       "Node %s has lost or removed the end of its audit log. This node keeps "
                       "the longer copy.",
                       node_name_of(&node->peers, peer));
        break;
    case TLOG_FOUND_ROLLBACK:
        node_log_event(
            node, LOG_LEVEL_WARN, "log.rolled_back",
            "Node %s has entries of this node that are missing here, so this node "
            "starts new logs. Unless it was restored from a copy, run 'enr admin rekey'.",
            node_name_of(&node->peers, peer));
        break;
    case TLOG_FOUND_QUOTA:
        node_log_event(node, LOG_LEVEL_WARN, "log.quota_exceeded",
                       "The %s log of node %s exceeds its quota; further entries are refused. "
                       "Run 'enr admin revoke %.8s'.",
                       tlog_type_name(name->type), node_name_of(&node->peers, name->author),
                       name->author);
        break;
    case TLOG_FOUND_IO_ERROR:
        node_log_event(node, LOG_LEVEL_ERROR, "storage.log_failed", "Log replication failed: %s",
                       tlog_error(node->logs));
        break;
    case TLOG_FOUND_OWN:
    case TLOG_FOUND_INVALID:
    case TLOG_FINDINGS: break;
    }
}

static void update_members(node_Node *node)
{
    const char **ids = node_alloc(node->peers.count, sizeof *ids);
    size_t count = 0;
    for (size_t i = 0; i < node->peers.count; i++)
        if (!node->peers.list[i]->revoked)
            ids[count++] = node->peers.list[i]->id;
    tlog_Hash hash = tlog_leaf_hash(ids, count * sizeof *ids); /* peers never move in memory */
    if (!tlog_hash_equal(hash, node->replication->members))
        tlog_sync_set_members(node->replication->sync, ids, count);
    node->replication->members = hash;
    free(ids);
}

static void on_flush(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    update_members(node);
    tlog_sync_flush(node->replication->sync);
    node_process_pending(node);
}

static void on_wake(void *user)
{
    node_Node *node = user;
    host_saver_wake(&node->host);
    if (!node->ending)
        uv_timer_start(&node->replication->flush, on_flush, 0, 0);
}

static void on_tick(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    update_members(node);
    tlog_sync_tick(node->replication->sync);
}

void node_replication_begin(node_Node *node)
{
    node_Replication *replication = node->replication = node_alloc(1, sizeof *replication);
    uv_timer_init(&node->loop, &replication->tick);
    uv_timer_init(&node->loop, &replication->flush);
    replication->tick.data = replication->flush.data = node;
    replication->sync =
        tlog_sync_new(node->logs, &(tlog_SyncHooks){on_send, on_found, on_wake, node});
    uv_timer_start(&replication->tick, on_tick, TLOG_TICK_MS, TLOG_TICK_MS);
    on_wake(node);
}

void node_replication_end(node_Node *node)
{
    if (node->replication)
        tlog_sync_free(node->replication->sync);
    free(node->replication);
    node->replication = NULL;
}

void node_replication_link_changed(node_Node *node, const node_Peer *peer)
{
    if (!node->replication || node->ending)
        return;
    if (node_is_connected(peer))
        tlog_sync_connect(node->replication->sync, peer->id);
    else
        tlog_sync_disconnect(node->replication->sync, peer->id);
}

void node_replication_message(node_Node *node, const node_Peer *from, const uint8_t *data,
                              size_t len)
{
    tlog_sync_receive(node->replication->sync, from->id, &from->key, data, len);
}

bool node_replication_has_agreed(const node_Node *node, const node_Peer *peer)
{
    return tlog_sync_has_agreed(node->replication->sync, peer->id);
}
