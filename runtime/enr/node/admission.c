#include "enr/node/admission.h"

#include "enr/node/roster_calls.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static void add_records(const node_Node *node, node_Bytes *bytes)
{
    for (size_t i = 0; i < node->peers.count; i++)
        if (node->peers.list[i]->stamp)
            node_bytes_append(bytes, node->peers.list[i]->record, NODE_RECORD);
}

static void add_revocations(const node_Node *node, node_Bytes *bytes)
{
    for (size_t i = 0; i < node->peers.count; i++)
        if (node->peers.list[i]->revoked)
            node_bytes_append(bytes, node->peers.list[i]->revocation, NODE_REVOCATION);
}

/* Sends all known peer records, followed by all revocations. The order matters because the receiver
   needs the records to verify the revocations. */
void node_send_peers(node_Node *node, node_Peer *peer)
{
    node_Bytes records = {0}, revocations = {0};
    add_records(node, &records);
    node_send_stream(node, peer, NODE_PEERS, records.data, records.len);
    add_revocations(node, &revocations);
    if (revocations.len)
        node_send_stream(node, peer, NODE_REVOKED, revocations.data, revocations.len);
    node_bytes_free(&records);
    node_bytes_free(&revocations);
}

static void save(node_Node *node, const char *name, node_Bytes *bytes)
{
    char path[NODE_PATH];
    node_data_path(&node->config, name, path);
    if (!node_write_file(path, bytes->data, bytes->len, 0600))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.write_failed", "Cannot write %s: %s", path,
                       strerror(errno));
    node_bytes_free(bytes);
}

void node_save_peers(node_Node *node)
{
    node_Bytes records = {0};
    add_records(node, &records);
    save(node, "peers", &records);
}

/* Stores peer records, and floods the new ones to all connected peers. */
void node_learn_peers(node_Node *node, const uint8_t *data, size_t len)
{
    bool updated = false;
    for (; len >= NODE_RECORD; data += NODE_RECORD, len -= NODE_RECORD) {
        size_t count = node->peers.count;
        node_UpdateResult what = node_peers_update(&node->peers, data);
        node->counts.verdicts[NODE_BAD_SIGNATURE] += what == NODE_FORGED;
        if (what != NODE_UPDATED)
            continue;
        updated = true;
        if (node->peers.count > count) {
            node->reported[count].state = mesh_messages_MemberState_Dead; /* until it responds */
            node_log_event(node, LOG_LEVEL_INFO, "member.joined", "Node %.8s joined the network.",
                           node->peers.list[count]->id);
            node_admit_member(node, node->peers.list[count]->id, node->peers.list[count]->region,
                              true, 0);
        }
        for (size_t i = 0; i < node->peers.count; i++)
            if (node_is_connected(node->peers.list[i]))
                node_send_stream(node, node->peers.list[i], NODE_PEERS, data, NODE_RECORD);
    }
    if (updated)
        node_save_peers(node);
}

void node_learn_revoked(node_Node *node, const uint8_t *data, size_t len)
{
    for (; len >= NODE_REVOCATION; data += NODE_REVOCATION, len -= NODE_REVOCATION) {
        node_UpdateResult what = node_learn_revocation(&node->peers, data);
        node->counts.verdicts[NODE_BAD_SIGNATURE] += what == NODE_FORGED;
        if (what != NODE_UPDATED)
            continue;
        node_Peer *revoked = node_peer_with(&node->peers, data);
        node_log_event(node, LOG_LEVEL_WARN, "member.revoked",
                       "The key of node %.8s was revoked; the node is no longer a member.",
                       revoked->id);
        node_revoke_member(node, revoked->id);
        for (size_t i = 0; i < node->peers.count; i++)
            if (node_is_connected(node->peers.list[i]))
                node_send_stream(node, node->peers.list[i], NODE_REVOKED, data, NODE_REVOCATION);
        node_links_recheck(node->links);
        node_Bytes revocations = {0};
        add_revocations(node, &revocations);
        save(node, "revoked", &revocations);
    }
}

bool node_revoke(node_Node *node, const node_Peer *peer, const uint8_t *successor)
{
    uint8_t revocation[NODE_REVOCATION];
    if (!node_may_revoke(peer, node->me.key.ed25519))
        return false;
    node_sign_revocation(&node->me, &node->network, peer->key.ed25519, successor, revocation);
    node_learn_revoked(node, revocation, sizeof revocation);
    return true;
}

static void refuse(node_Bytes *response, const char *why)
{
    node_bytes_append(response, &(uint8_t){NODE_REFUSED}, 1);
    node_bytes_append(response, why, strlen(why));
}

/* Reserves a region id for a joining node that wants to create that region. Returns false if the
   region already exists or is reserved. The reservation lasts an hour, which gives the new node
   time to start and to announce the region by gossip. */
static bool grant_region(node_Node *node, uint64_t region)
{
    char name[60], path[NODE_PATH], until[32];
    node_Bytes text;
    snprintf(name, sizeof name, "invitations/region-%" PRIu64, region);
    node_data_path(&node->config, name, path);
    bool granted = false;
    if (node_read_file(path, 100, &text)) {
        granted = strtoull((char *)text.data, NULL, 10) >= (uint64_t)time(NULL);
        node_bytes_free(&text);
    }
    int len = snprintf(until, sizeof until, "%" PRIu64 "\n", (uint64_t)time(NULL) + 3600);
    return !granted && !core_has_region(node->mesh, region) &&
           node_write_file(path, until, (size_t)len, 0600);
}

/* Handles a join request. Each invitation is stored as a file whose name is the hash of the secret
   and whose content is the expiry time. The file is removed on use, so a token works only once. */
static void handle_join(node_Node *node, const node_PublicKey *key, const uint8_t *data, size_t len,
                        node_Bytes *response)
{
    char name[100] = "invitations/", path[NODE_PATH];
    uint8_t hash[16], admission[NODE_SIGNATURE], type = NODE_WELCOME;
    node_Bytes text;
    if (len != NODE_INVITATION && len != NODE_INVITATION + 8)
        return;
    crypto_generichash(hash, sizeof hash, data, NODE_INVITATION, NULL, 0);
    sodium_bin2hex(name + strlen(name), sizeof name - strlen(name), hash, sizeof hash);
    node_data_path(&node->config, name, path);
    if (!node_read_file(path, 100, &text)) {
        refuse(response, "the token is invalid or was used already");
        return;
    }
    uint64_t until = strtoull((char *)text.data, NULL, 10);
    node_bytes_free(&text);
    if (len > NODE_INVITATION && !grant_region(node, node_load_le(data + NODE_INVITATION, 8))) {
        refuse(response,
               "another node has founded this region; without --new-region, yours joins it");
        return;
    }
    if (unlink(path) != 0 || until < (uint64_t)time(NULL)) {
        refuse(response, "the token has expired; create another with 'enr invite'");
        return;
    }
    node_admit(&node->me, &node->network, key->ed25519, admission);
    node_bytes_append(response, &type, 1);
    node_bytes_append(response, admission, sizeof admission);
    node_write_network(&node->network, response);
}

void node_present_request(node_Node *node, node_Bytes *request)
{
    node_bytes_append(request, &(uint8_t){NODE_PEERS}, 1);
    add_records(node, request);
}

void node_on_stranger_request(node_Node *node, const node_PublicKey *key, const uint8_t *data,
                              size_t len, node_Bytes *response)
{
    if (len && data[0] == NODE_JOIN)
        handle_join(node, key, data + 1, len - 1, response);
    else if (len && data[0] == NODE_PEERS)
        node_learn_peers(node, data + 1, len - 1);
}
