#include "enr/identity/peers.h"

#include <assert.h>
#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Field offsets in a peer record. */
enum {
    KEY = 0,
    BY = KEY + sizeof(node_PublicKey),
    ADMISSION = BY + NODE_KEY,
    ADDRESS = ADMISSION + NODE_SIGNATURE,
    PORT = ADDRESS + 16,
    GENERATION = PORT + 2,
    STAMP = GENERATION + 4,
    SIGNATURE = STAMP + 8
};

/* Field offsets in a revocation: the revoked key (at 0), the revoker's key, the successor's key or
   zeros, and the revoker's signature of these three keys. */
enum {
    REVOKER = NODE_KEY,
    SUCCESSOR = REVOKER + NODE_KEY,
    REVOKER_SIGNATURE = SUCCESSOR + NODE_KEY
};

enum { GENERATION_BITS = 24 };

static const char admit_purpose[] = "enr: admit", record_purpose[] = "enr: introduce";
static const char revoke_purpose[] = "enr: revoke";

/* ---- the network ---- */

static void compute_network_id(node_Network *network)
{
    node_Bytes text = {0};
    node_write_network(network, &text);
    crypto_generichash(network->id, sizeof network->id, text.data, text.len, NULL, 0);
    node_bytes_free(&text);
}

void node_write_network(const node_Network *network, node_Bytes *text)
{
    char line[3000];
    uint64_t region = network->count ? network->founders->region : 0;
    int n =
        snprintf(line, sizeof line,
                 "enr network 1\nregion %" PRIu64 "\nbalance %" PRIu64 "\nreserve %" PRIu64 "\n",
                 region, network->balance, network->reserve);
    node_bytes_append(text, line, (size_t)n);
    for (size_t i = 0; i < network->count; i++) {
        char key[2 * sizeof(node_PublicKey) + 1], address[80];
        if (network->founders[i].region != region) {
            region = network->founders[i].region;
            n = snprintf(line, sizeof line, "region %" PRIu64 "\n", region);
            node_bytes_append(text, line, (size_t)n);
        }
        sodium_bin2hex(key, sizeof key, (const uint8_t *)&network->founders[i].key,
                       sizeof(node_PublicKey));
        node_show_address(&network->founders[i].address, address, sizeof address);
        n = snprintf(line, sizeof line, "founder %s %s\n", key, address);
        node_bytes_append(text, line, (size_t)n);
    }
}

static bool read_founder(const char *line, uint64_t region, node_Network *network)
{
    char key[2 * sizeof(node_PublicKey) + 1], address[80];
    node_Founder founder = {.region = region};
    if (sscanf(line, "founder %2752s %79s", key, address) != 2 ||
        !node_from_hex(key, strlen(key), (uint8_t *)&founder.key, sizeof founder.key) ||
        !node_read_address(address, &founder.address) || network->count == NODE_MAX_PEERS)
        return false;
    network->founders[network->count++] = founder;
    return true;
}

/* Whether the initial credits (the reserve plus all founders' balances) are within the ledger's
   maximum supply. */
static bool fits_supply(const node_Network *network)
{
    const uint64_t max = UINT64_C(4000000000000000000); /* MAX_CREDITS in specs/enr/core.dol */
    return network->reserve <= max &&
           (!network->count || network->balance <= (max - network->reserve) / network->count);
}

bool node_read_network(const char *text, node_Network *network, unsigned *line)
{
    uint64_t region = 0; /* of the founders that follow */
    *network = (node_Network){0};
    network->founders = node_alloc(NODE_MAX_PEERS, sizeof *network->founders);
    *line = 0;
    while (*text) {
        char now[3000];
        size_t len = strcspn(text, "\n");
        snprintf(now, sizeof now, "%.*s", (int)len, text);
        text += len + (text[len] == '\n');
        bool good = ++*line == 1 ? !strcmp(now, "enr network 1")
                                 : sscanf(now, "region %" SCNu64, &region) == 1 ||
                                       sscanf(now, "balance %" SCNu64, &network->balance) == 1 ||
                                       sscanf(now, "reserve %" SCNu64, &network->reserve) == 1 ||
                                       read_founder(now, region, network);
        if (!good || !fits_supply(network))
            return false;
    }
    compute_network_id(network);
    return network->count > 0;
}

/* ---- the list ---- */

node_Peer *node_peer_with(const node_Peers *peers, const uint8_t key[NODE_KEY])
{
    for (size_t i = 0; i < peers->count; i++)
        if (!memcmp(peers->list[i]->key.ed25519, key, NODE_KEY))
            return peers->list[i];
    return NULL;
}

node_Peer *node_peer_by_id(const node_Peers *peers, const char *name, size_t len)
{
    for (size_t i = 0; len == NODE_ID && i < peers->count; i++)
        if (!memcmp(peers->list[i]->id, name, NODE_ID))
            return peers->list[i];
    return NULL;
}

node_Peer *node_peer_by_key(const node_Peers *peers, const node_PublicKey *key)
{
    node_Peer *peer = node_peer_by_mldsa(peers, key->mldsa);
    return peer && !memcmp(&peer->key, key, sizeof *key) ? peer : NULL;
}

node_Peer *node_peer_by_mldsa(const node_Peers *peers, const uint8_t key[CRYPTO_MLDSA_KEY])
{
    for (size_t i = 0; i < peers->count; i++)
        if (!memcmp(peers->list[i]->key.mldsa, key, CRYPTO_MLDSA_KEY))
            return peers->list[i];
    return NULL;
}

node_Peer *node_self(const node_Peers *peers)
{
    return node_peer_by_id(peers, peers->me->id, NODE_ID);
}

bool node_peer_signed(const node_Peer *peer, bool any_key, const char *purpose, const uint8_t *data,
                      size_t len, const uint8_t signature[NODE_SIGNATURE])
{
    (void)any_key;
    return node_signed(peer->key.ed25519, purpose, data, len, signature);
}

uint64_t node_member(const char *id, uint32_t generation)
{
    uint8_t hash[NODE_ID / 2];
    node_from_hex(id, NODE_ID, hash, sizeof hash);
    return (node_load_le(hash, 8) | 1u << GENERATION_BITS) >> GENERATION_BITS << GENERATION_BITS |
           generation;
}

bool node_is_member(const char *id, uint64_t member)
{
    return node_member(id, 0) >> GENERATION_BITS == member >> GENERATION_BITS;
}

node_Peer *node_peer_member(const node_Peers *peers, uint64_t member)
{
    for (size_t i = 0; i < peers->count; i++)
        if (node_is_member(peers->list[i]->id, member))
            return peers->list[i];
    return NULL;
}

static node_Peer *add_peer(node_Peers *peers, const node_PublicKey *key)
{
    assert(peers->count < NODE_MAX_PEERS);
    node_Peer *peer = node_alloc(1, sizeof *peer);
    peer->key = *key;
    node_id_of(key, peer->id);
    memcpy(peer->name, peer->id, 8);
    peer->rights = NODE_RIGHT_ADMIN | NODE_RIGHT_INVITE | NODE_RIGHT_VOTE;
    return peers->list[peers->count++] = peer;
}

void node_peers_begin(node_Peers *peers, const node_Network *network, const node_Identity *me)
{
    *peers = (node_Peers){.network = network, .me = me};
    peers->list = node_alloc(NODE_MAX_PEERS, sizeof *peers->list);
    for (size_t i = 0; i < network->count; i++)
        add_peer(peers, &network->founders[i].key)->address = network->founders[i].address;
}

void node_peers_end(node_Peers *peers)
{
    for (size_t i = 0; i < peers->count; i++)
        free(peers->list[i]);
    free(peers->list);
    peers->list = NULL;
}

/* ---- records ---- */

bool node_is_founder(const node_Network *network, const uint8_t key[NODE_KEY])
{
    for (size_t i = 0; i < network->count; i++)
        if (!memcmp(network->founders[i].key.ed25519, key, NODE_KEY))
            return true;
    return false;
}

/* Builds the bytes to sign, which are the network id followed by `data`, and returns their length.
   Including the id makes the signature invalid in other networks. */
static size_t with_network_id(const node_Network *network, const uint8_t *data, size_t len,
                              uint8_t *out)
{
    memcpy(out, network->id, NODE_NETWORK);
    memcpy(out + NODE_NETWORK, data, len);
    return NODE_NETWORK + len;
}

void node_admit(const node_Identity *me, const node_Network *network, const uint8_t key[NODE_KEY],
                uint8_t admission[NODE_SIGNATURE])
{
    uint8_t text[NODE_NETWORK + NODE_KEY];
    size_t len = with_network_id(network, key, NODE_KEY, text);
    node_sign(me, admit_purpose, text, len, admission);
}

void node_sign_own_record(node_Peers *peers, const uint8_t *by, const uint8_t *admission,
                          const struct sockaddr_in6 *address, uint32_t generation, uint64_t now)
{
    uint8_t record[NODE_RECORD] = {0}, text[NODE_NETWORK + NODE_RECORD];
    const node_Identity *me = peers->me;
    memcpy(record + KEY, &me->key, sizeof me->key);
    memcpy(record + BY, by ? by : me->key.ed25519, NODE_KEY);
    if (admission)
        memcpy(record + ADMISSION, admission, NODE_SIGNATURE);
    memcpy(record + ADDRESS, address->sin6_addr.s6_addr, 16);
    node_store_le(record + PORT, ntohs(address->sin6_port), 2);
    node_store_le(record + GENERATION, generation, 4);
    node_store_le(record + STAMP, now, 8);
    node_sign(me, record_purpose, text, with_network_id(peers->network, record, SIGNATURE, text),
              record + SIGNATURE);
    node_peers_update(peers, record);
}

bool node_is_successor(const node_Peer *revoked, const uint8_t key[NODE_KEY])
{
    return revoked->revoked && !memcmp(revoked->revocation + SUCCESSOR, key, NODE_KEY);
}

static bool is_admitted(const node_Peers *peers, const uint8_t record[NODE_RECORD])
{
    uint8_t text[NODE_NETWORK + NODE_KEY];
    const uint8_t *by = record + BY;
    if (!memcmp(by, record + KEY, NODE_KEY))
        return node_is_founder(peers->network, by);
    const node_Peer *admitter = node_peer_with(peers, by);
    return admitter && (!admitter->revoked || node_is_successor(admitter, record + KEY)) &&
           node_signed(by, admit_purpose, text,
                       with_network_id(peers->network, record + KEY, NODE_KEY, text),
                       record + ADMISSION);
}

node_UpdateResult node_peers_update(node_Peers *peers, const uint8_t record[NODE_RECORD])
{
    uint8_t text[NODE_NETWORK + NODE_RECORD];
    const uint8_t *key = record + KEY;
    node_Peer *peer = node_peer_with(peers, key);
    uint64_t stamp = node_load_le(record + STAMP, 8),
             generation = node_load_le(record + GENERATION, 4);
    if (peer && (stamp <= peer->stamp || peer->revoked))
        return NODE_OLD;
    if (generation >> GENERATION_BITS || (!peer && (peers->count == NODE_MAX_PEERS)))
        return NODE_FORGED;
    /* Verify a peer's admission signature only when it is first seen. The peer thus remains a
       member even if the node that admitted it is revoked later. */
    bool known = peer && peer->stamp && !memcmp(peer->record + BY, record + BY, NODE_KEY);
    if ((!known && !is_admitted(peers, record)) ||
        !node_signed(key, record_purpose, text,
                     with_network_id(peers->network, record, SIGNATURE, text), record + SIGNATURE))
        return NODE_FORGED;
    if (!peer)
        peer = add_peer(peers, (const node_PublicKey *)key);
    memcpy(peer->record, record, NODE_RECORD);
    peer->stamp = stamp;
    peer->generation = (uint32_t)generation;
    peer->address = (struct sockaddr_in6){
        .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)node_load_le(record + PORT, 2))};
    memcpy(peer->address.sin6_addr.s6_addr, record + ADDRESS, 16);
    return NODE_UPDATED;
}

/* ---- revocations ---- */

bool node_may_revoke(const node_Peer *peer, const uint8_t by[NODE_KEY])
{
    return !memcmp(peer->key.ed25519, by, NODE_KEY) ||
           (peer->stamp && !memcmp(peer->record + BY, by, NODE_KEY));
}

void node_sign_revocation(const node_Identity *me, const node_Network *network,
                          const uint8_t key[NODE_KEY], const uint8_t *successor,
                          uint8_t revocation[NODE_REVOCATION])
{
    uint8_t text[NODE_NETWORK + REVOKER_SIGNATURE];
    memset(revocation, 0, NODE_REVOCATION);
    memcpy(revocation, key, NODE_KEY);
    memcpy(revocation + REVOKER, me->key.ed25519, NODE_KEY);
    if (successor)
        memcpy(revocation + SUCCESSOR, successor, NODE_KEY);
    node_sign(me, revoke_purpose, text,
              with_network_id(network, revocation, REVOKER_SIGNATURE, text),
              revocation + REVOKER_SIGNATURE);
}

node_UpdateResult node_learn_revocation(node_Peers *peers,
                                        const uint8_t revocation[NODE_REVOCATION])
{
    uint8_t text[NODE_NETWORK + REVOKER_SIGNATURE];
    const uint8_t *by = revocation + REVOKER;
    node_Peer *peer = node_peer_with(peers, revocation);
    if (!peer || peer->revoked)
        return NODE_OLD;
    if (!node_may_revoke(peer, by) ||
        !node_signed(by, revoke_purpose, text,
                     with_network_id(peers->network, revocation, REVOKER_SIGNATURE, text),
                     revocation + REVOKER_SIGNATURE))
        return NODE_FORGED;
    peer->revoked = true;
    memcpy(peer->revocation, revocation, NODE_REVOCATION);
    return NODE_UPDATED;
}
