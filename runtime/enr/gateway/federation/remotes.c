/* The links to the nodes of partners. A node is known by the fingerprint of its key, which its
   network's directory lists. */
#include "enr/gateway/federation/inner.h"

#include "enr/base/common/backoff.h"
#include "enr/platform/net/interfaces.h"

enum { MAX_LOOKUPS = 32, MIN_DIAL_INTERVAL_MS = 900, MAX_DIAL_INTERVAL_MS = 15000 };

/* ---- who is admitted ---- */

static bool is_admitted(Federation *federation, const char *key)
{
    bool admits = false;
    federation_registry_Registry_admits_try(federation->scratch, federation_registry(federation),
                                            dol_str(key), host_wall_ms(federation->host), &admits);
    dol_context_reset(federation->scratch);
    return admits;
}

Remote *remote_for(Federation *federation, dol_String key)
{
    assert(key.len == NODE_ID);
    Remote *remote = federation->remotes;
    while (remote && memcmp(remote->peer.id, key.data, NODE_ID) != 0)
        remote = remote->next;
    if (remote)
        return remote;
    remote = node_alloc(1, sizeof *remote);
    remote->federation = federation;
    remote->next = federation->remotes;
    remote->peer.revoked = true; /* until it has proved its key */
    memcpy(remote->peer.id, key.data, NODE_ID);
    snprintf(remote->problem, sizeof remote->problem, "this node has not connected to it yet");
    return federation->remotes = remote;
}

static void introduce(void *user, const node_PublicKey *key)
{
    Federation *federation = user;
    char fingerprint[NODE_ID + 1];
    node_id_of(key, fingerprint);
    if (!is_admitted(federation, fingerprint)) {
        keys_log_refusal(federation->keys, "unknown_partner", fingerprint,
                         "no partner's directory has this key");
        return;
    }
    Remote *remote = remote_for(federation, dol_str(fingerprint));
    remote->peer.key = *key;
    remote->peer.revoked = false;
}

static node_Peer *find_peer(void *user, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    for (Remote *remote = ((Federation *)user)->remotes; remote; remote = remote->next)
        if (!remote->peer.revoked && !memcmp(remote->peer.key.mldsa, mldsa, CRYPTO_MLDSA_KEY))
            return &remote->peer;
    return NULL;
}

void remotes_recheck(Federation *federation)
{
    for (Remote *remote = federation->remotes; remote; remote = remote->next)
        remote->peer.revoked = remote->peer.revoked || !is_admitted(federation, remote->peer.id);
    node_links_recheck(federation->links);
}

/* ---- dialing ---- */

static void dial(void *user, const node_Addresses *addresses)
{
    Remote *remote = user;
    const Federation *federation = remote->federation;
    remote->lookups--;
    for (const struct sockaddr_in6 *at = addresses->list; at < addresses->list + addresses->count;
         at++)
        if (node_is_unicast(at) &&
            (!node_is_loopback(at) || node_uses_loopback(federation->host->config)))
            node_link_dial(federation->links, &remote->peer, &(node_Route){.address = *at});
}

void remote_connect(Remote *remote, Backoff *backoff, dol_List_String endpoints)
{
    uint64_t now = host_now(remote->federation->host);
    if (node_is_connected(&remote->peer))
        backoff->interval_ms = 0;
    if (node_is_connected(&remote->peer) || remote->lookups > MAX_LOOKUPS || now < backoff->next_ms)
        return;
    backoff->interval_ms =
        node_backoff(backoff->interval_ms, MIN_DIAL_INTERVAL_MS, MAX_DIAL_INTERVAL_MS);
    backoff->next_ms = now + backoff->interval_ms;
    remote->lookups += endpoints.len;
    for (uint32_t i = 0; i < endpoints.len; i++)
        resolve_endpoint(remote->federation, *(const dol_String *)NODE_ITEM(endpoints, i), dial,
                         remote);
}

static void on_failed(void *user, node_Peer *peer, const node_Route *route, bool dialed,
                      node_StreamEnd end, const char *why)
{
    const Federation *federation = user;
    char address[NODE_ADDRESS_BYTES];
    node_show_address(&route->address, address, sizeof address);
    if (peer)
        node_format(((Remote *)peer)->problem, KEYS_ERROR_BYTES, "%s: %s", address, why);
    if (!dialed && (end == NODE_END_PROTOCOL || end == NODE_END_LIMIT))
        keys_log_refusal(federation->keys, "partner_protocol", peer ? peer->id : address, why);
}

/* ---- the traffic of the mesh, which a partner may not send ---- */

static void refuse_message(void *user, node_Peer *peer, uint8_t type, const uint8_t *data,
                           size_t len)
{
    (void)type, (void)data, (void)len;
    keys_log_refusal(((Federation *)user)->keys, "partner_mesh_frame", peer->id,
                     "a partner has sent a message that only members may send");
}

static void refuse_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                            const uint8_t *data, size_t len)
{
    (void)from;
    refuse_message(user, peer, type, data, len);
}

static bool refuse_large(void *user, node_Peer *peer, uint8_t type, size_t len)
{
    refuse_message(user, peer, type, NULL, len);
    return false;
}

/* remote_connect dials on its own schedule. */
static void ignore_demand(void *user, node_Peer *peer)
{
    (void)user, (void)peer;
}

/* ---- startup and shutdown ---- */

void remotes_begin(Federation *federation)
{
    Host *host = federation->host;
    const node_LinkHandler handler = {.user = federation,
                                      .format = host->config->format,
                                      .introduce = introduce,
                                      .find_member = find_peer,
                                      .dial = ignore_demand,
                                      .message = refuse_message,
                                      .datagram = refuse_datagram,
                                      .accepts_large = refuse_large,
                                      .failed = on_failed,
                                      .stranger_ready = invitation_on_ready,
                                      .stranger_message = invitation_on_message,
                                      .stranger_closed = invitation_on_closed};
    federation->links = node_links_new(host->loop, host->me, host->network->id, &handler);
    federation->streams = node_bytestreams_new(host->loop, federation->links);
    node_links_listener(federation->links)->is_for_partners = true;
    node_links_listener(host->links)->partners = node_links_listener(federation->links);
}

void remotes_end(Federation *federation)
{
    node_links_listener(federation->host->links)->partners = NULL;
    node_bytestreams_close(federation->streams);
    node_links_close(federation->links);
    for (Remote *remote; (remote = federation->remotes); free(remote))
        federation->remotes = remote->next;
}
