#include "enr/node/membership.h"

#include "enr/base/common/private.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/rekey.h"
#include "enr/node/admission.h"
#include "enr/node/roster_calls.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    FIRST_RENEWAL_S = 10, /* leaves time to connect to the peers */
    RENEWAL_INTERVAL_S = 600,
    LEAVE_TIMEOUT_S = 10 /* how long a node that has left waits for its peers to learn that */
};

/* ---- startup ---- */

static bool open_roster(node_Node *node)
{
    char error[TLOG_ERROR_BYTES];
    if (!node_check_private(node->config.key_file))
        return false;
    if (!node_own_key(&node->config, &node->me)) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot read the key %s: %s",
                       node->config.key_file,
                       errno == EINVAL ? "not an enr key file, or node.id is damaged"
                                       : strerror(errno));
        return false;
    }
    node_update_key_cache(&node->config, &node->me.key);
    node_peers_begin(&node->peers, &node->network, &node->me);
    if (!node_roster_open(&node->roster, node->config.directory, &node->peers, true, error)) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot open the logs: %s",
                       error);
        return false;
    }
    node->logs = node->roster.logs;
    tlog_suspect_rollback(node->logs);
    return true;
}

static bool has_current_key(const node_Node *node)
{
    return !memcmp(&node_self(&node->peers)->key, &node->me.key, sizeof node->me.key);
}

static bool has_left(const node_Peer *peer)
{
    return peer->member && peer->member->status == trust_roster_MemberStatus_Left;
}

static bool check_certificate(node_Node *node)
{
    const node_Peer *me = node_self(&node->peers);
    uint64_t region = node->config.record.region.value;
    if (!has_current_key(node))
        node_log_event(
            node, LOG_LEVEL_ERROR, "node.start_failed",
            "%s is not this node's current key. Restore the key that 'enr admin rekey' wrote. "
            "If somebody else replaced the key, revoke this node from another node.",
            node->config.key_file);
    else if (has_left(me))
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "This node has left the network. Run 'enr join' with a new data directory.");
    else if (me->member && me->region != region)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "enr.toml sets node.region to %" PRIu64 ", but this node's certificate is "
                       "for region %" PRIu64 ". Only a split or a merge changes its region.",
                       region, me->region);
    else
        return true;
    return false;
}

bool node_membership_open(node_Node *node)
{
    const char *why = node_load_network(node->config.directory, &node->network);
    if (why) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot read %s/network: %s. Copy the file from another node.",
                       node->config.directory, why);
        return false;
    }
    if (!open_roster(node))
        return false;
    if (!has_current_key(node) &&
        node_install_new_key(&node->config, &node_self(&node->peers)->key)) {
        node_roster_close(&node->roster);
        node->logs = NULL;
        node_peers_end(&node->peers);
        node_identity_end(&node->me);
        if (!open_roster(node))
            return false;
    }
    return check_certificate(node);
}

/* ---- changes of the roster ---- */

static void update_core(node_Node *node, const node_Peer *peer)
{
    if (peer->member && peer->member->founds_region)
        node_raft_founded(node, peer->region, peer->id);
    /* The core ignores the revocation of a node that it does not know. */
    if (!peer->revoked || (peer->member && !core_knows_member(node->mesh, dol_str(peer->id))))
        node_admit_member(node, peer->id, peer->region, peer->rights & NODE_RIGHT_VOTE,
                          peer->member->admitted_at);
    if (peer->revoked)
        node_revoke_member(node, peer->id);
}

static void log_own_removal(node_Node *node, const node_Peer *me)
{
    if (!me->member)
        node_log_event(node, LOG_LEVEL_ERROR, "node.revoked",
                       "The logs contain no certificate for this node. Copy the directory 'logs' "
                       "from another node, or run 'enr join' with a new data directory.");
    else if (!has_left(me))
        node_log_event(node, LOG_LEVEL_ERROR, "node.revoked",
                       "This node is no longer a member (%s). It keeps running in case that is "
                       "undone. To join again, use a new data directory.",
                       node_membership_of(me));
}

static void log_change(node_Node *node, const node_Peer *peer, node_PeerChange change)
{
    if (peer->revoked && !change.was_revoked && peer == node_self(&node->peers))
        log_own_removal(node, peer);
    else if (peer->revoked && !change.was_revoked)
        node_log_event(node, LOG_LEVEL_WARN, "member.revoked",
                       "Node %s (%.8s) is no longer a member: %s.", peer->name, peer->id,
                       node_membership_of(peer));
    else if (!peer->revoked && change.was_revoked)
        node_log_event(node, LOG_LEVEL_INFO, "member.joined", "Node %s (%.8s) %s the network.",
                       peer->name, peer->id, change.is_new ? "joined" : "is back in");
    else if (change.has_new_key)
        node_log_event(node, LOG_LEVEL_INFO, "member.rekeyed", "Node %s (%.8s) has a new key.",
                       peer->name, peer->id);
    else if (!peer->revoked)
        node_log_event(node, LOG_LEVEL_INFO, "member.promoted", "Node %s (%.8s) has new rights.",
                       peer->name, peer->id);
}

static void on_change(void *user, node_Peer *peer, node_PeerChange change)
{
    node_Node *node = user;
    if (node->ending)
        return;
    for (size_t i = 0; change.is_new && i < node->peers.count; i++)
        if (node->peers.list[i] == peer)
            node->reported[i].state = mesh_messages_MemberState_Dead; /* until it responds */
    log_change(node, peer, change);
    update_core(node, peer);
    node->host.router.on_peer(node->host.router.user, peer);
    node->must_recheck_links |= peer->revoked || change.has_new_key;
}

void node_membership_start(node_Node *node)
{
    const node_Peer *me = node_self(&node->peers);
    for (size_t i = 0; i < node->peers.count; i++)
        update_core(node, node->peers.list[i]);
    if (me->revoked)
        log_own_removal(node, me);
    node->roster.on_change = on_change;
    node->roster.user = node;
    node->next_renewal_s = FIRST_RENEWAL_S;
}

/* ---- automatic statements ---- */

static void finish_writing(node_Node *node, const char *error)
{
    if (error)
        node_log_event(node, LOG_LEVEL_ERROR, "storage.write_failed",
                       "Cannot append to the shared log: %s", error);
    dol_context_reset(node->roster.scratch);
}

void node_write_due_statements(node_Node *node)
{
    if (node->checked_version == node->roster.version || !has_current_key(node))
        return;
    node->checked_version = node->roster.version;
    finish_writing(node, node_append_due(&node->roster));
}

static void renew(node_Node *node)
{
    dol_List_String connected = {node_alloc(node->peers.count, sizeof(dol_String)), 0, 0};
    for (size_t i = 0; i < node->peers.count; i++)
        if (node_is_connected(node->peers.list[i]))
            connected.data[connected.len++] = dol_str(node->peers.list[i]->id);
    finish_writing(node, node_append_renewal(&node->roster, connected));
    free(connected.data);
    node_roster_refresh(&node->roster);
    /* The jitter keeps the voters from renewing the same certificates at the same time. */
    node->next_renewal_s =
        node->host.seconds + RENEWAL_INTERVAL_S + randombytes_uniform(RENEWAL_INTERVAL_S);
}

/* A peer closes its link when it learns that this node has left. */
static void stop_after_leaving(node_Node *node)
{
    bool is_connected = false;
    for (size_t i = 0; i < node->peers.count; i++)
        is_connected |= node_is_connected(node->peers.list[i]);
    if (is_connected && node->seconds_since_leaving++ < LEAVE_TIMEOUT_S)
        return;
    node_log_event(node, LOG_LEVEL_INFO, "node.left", "This node has left the network.");
    uv_stop(&node->loop);
}

void node_membership_tick(node_Node *node)
{
    if (has_left(node_self(&node->peers))) {
        stop_after_leaving(node);
        return;
    }
    node_write_due_statements(node);
    if (node->host.seconds >= node->next_renewal_s && has_current_key(node))
        renew(node);
    node_present_to_former_members(node);
}
