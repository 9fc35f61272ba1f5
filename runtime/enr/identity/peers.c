#include "enr/identity/peers.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The parts of a record, with their offsets. */
enum {
    KEY = 0,
    BY = KEY + NODE_KEY,
    ADMISSION = BY + NODE_KEY,
    ADDRESS = ADMISSION + NODE_SIGNATURE,
    PORT = ADDRESS + 16,
    LIFE = PORT + 2,
    STAMP = LIFE + 4,
    SIGNATURE = STAMP + 8
};

/* The parts of a revocation: the revoked key, the key of the node that revokes it, the new key or
   zeros, and a signature of the first and the third. */
enum { REVOKER = NODE_KEY, SUCCESSOR = REVOKER + NODE_KEY, REVOKING = SUCCESSOR + NODE_KEY };

enum { WINDOW = 64, LIFE_BITS = 24 };

static const char admitting[] = "enr: admit", introducing[] = "enr: introduce";
static const char revoking[] = "enr: revoke";

/* ---- addresses ---- */

bool node_read_address(const char *text, struct sockaddr_in6 *address)
{
    char host[64];
    const char *colon = strrchr(text, ':');
    *address = (struct sockaddr_in6){.sin6_family = AF_INET6};
    if (!colon || colon == text || (size_t)(colon - text) >= sizeof host || !colon[1])
        return false;
    char *end;
    unsigned long port = strtoul(colon + 1, &end, 10);
    if (*end || colon[1] < '0' || colon[1] > '9' || port > 65535)
        return false;
    address->sin6_port = htons((uint16_t)port);
    bool six = *text == '[' && colon[-1] == ']';
    const char *from = text + six;
    snprintf(host, sizeof host, "%.*s", (int)(colon - six - from), from);
    if (six)
        return inet_pton(AF_INET6, host, &address->sin6_addr) == 1;
    /* The form in which an IPv6 socket reports the address: ::ffff:10.0.0.1 */
    uint8_t *bytes = address->sin6_addr.s6_addr;
    bytes[10] = bytes[11] = 0xff;
    return inet_pton(AF_INET, host, bytes + 12) == 1;
}

void node_show_address(const struct sockaddr_in6 *address, char *text, size_t room)
{
    char host[INET6_ADDRSTRLEN];
    bool four = IN6_IS_ADDR_V4MAPPED(&address->sin6_addr);
    const uint8_t *bytes = address->sin6_addr.s6_addr;
    inet_ntop(four ? AF_INET : AF_INET6, four ? bytes + 12 : bytes, host, sizeof host);
    snprintf(text, room, four ? "%s:%u" : "[%s]:%u", host, ntohs(address->sin6_port));
}

/* ---- the network ---- */

static void name_network(node_Network *network)
{
    node_Bytes text = {0};
    node_write_network(network, &text);
    crypto_generichash(network->id, sizeof network->id, text.data, text.len, NULL, 0);
    node_bytes_free(&text);
}

void node_write_network(const node_Network *network, node_Bytes *text)
{
    char line[200];
    uint64_t region = network->count ? network->founders->region : 0;
    int n =
        snprintf(line, sizeof line,
                 "enr network 1\nregion %" PRIu64 "\nbalance %" PRIu64 "\nreserve %" PRIu64 "\n",
                 region, network->balance, network->reserve);
    node_bytes_append(text, line, (size_t)n);
    for (size_t i = 0; i < network->count; i++) {
        char key[2 * NODE_KEY + 1], address[80];
        if (network->founders[i].region != region) {
            region = network->founders[i].region;
            n = snprintf(line, sizeof line, "region %" PRIu64 "\n", region);
            node_bytes_append(text, line, (size_t)n);
        }
        sodium_bin2hex(key, sizeof key, network->founders[i].key, NODE_KEY);
        node_show_address(&network->founders[i].address, address, sizeof address);
        n = snprintf(line, sizeof line, "founder %s %s\n", key, address);
        node_bytes_append(text, line, (size_t)n);
    }
}

static bool read_founder(const char *line, uint64_t region, node_Network *network)
{
    char key[2 * NODE_KEY + 1], address[80];
    node_Founder founder = {.region = region};
    if (sscanf(line, "founder %64s %79s", key, address) != 2 ||
        !node_from_hex(key, strlen(key), founder.key, NODE_KEY) ||
        !node_read_address(address, &founder.address) || network->count == NODE_MAX_PEERS)
        return false;
    network->founders[network->count++] = founder;
    return true;
}

bool node_read_network(const char *text, node_Network *network, unsigned *line)
{
    uint64_t region = 0; /* of the founders that follow */
    *network = (node_Network){0};
    network->founders = node_alloc(NODE_MAX_PEERS, sizeof *network->founders);
    *line = 0;
    while (*text) {
        char now[200];
        size_t len = strcspn(text, "\n");
        snprintf(now, sizeof now, "%.*s", (int)len, text);
        text += len + (text[len] == '\n');
        bool good = ++*line == 1 ? !strcmp(now, "enr network 1")
                                 : sscanf(now, "region %" SCNu64, &region) == 1 ||
                                       sscanf(now, "balance %" SCNu64, &network->balance) == 1 ||
                                       sscanf(now, "reserve %" SCNu64, &network->reserve) == 1 ||
                                       read_founder(now, region, network);
        if (!good)
            return false;
    }
    name_network(network);
    return network->count > 0;
}

/* ---- the list ---- */

node_Peer *node_peer_with(const node_Peers *peers, const uint8_t key[NODE_KEY])
{
    for (size_t i = 0; i < peers->count; i++)
        if (!memcmp(peers->list[i]->key, key, NODE_KEY))
            return peers->list[i];
    return NULL;
}

node_Peer *node_peer_named(const node_Peers *peers, const char *name, size_t len)
{
    for (size_t i = 0; len == NODE_NAME && i < peers->count; i++)
        if (!memcmp(peers->list[i]->name, name, NODE_NAME))
            return peers->list[i];
    return NULL;
}

uint64_t node_member(const uint8_t key[NODE_KEY], uint32_t life)
{
    uint8_t hash[NODE_NAME / 2];
    crypto_generichash(hash, sizeof hash, key, NODE_KEY, NULL, 0);
    return (node_load_le(hash, 8) | 1u << LIFE_BITS) >> LIFE_BITS << LIFE_BITS | life;
}

bool node_is_member(const uint8_t key[NODE_KEY], uint64_t member)
{
    return node_member(key, 0) >> LIFE_BITS == member >> LIFE_BITS;
}

node_Peer *node_peer_member(const node_Peers *peers, uint64_t member)
{
    for (size_t i = 0; i < peers->count; i++)
        if (node_is_member(peers->list[i]->key, member))
            return peers->list[i];
    return NULL;
}

static node_Peer *add_peer(node_Peers *peers, const uint8_t key[NODE_KEY])
{
    node_Peer *peer = node_alloc(1, sizeof *peer);
    memcpy(peer->key, key, NODE_KEY);
    node_name(key, peer->name);
    return peers->list[peers->count++] = peer;
}

void node_peers_begin(node_Peers *peers, const node_Network *network, const node_Identity *me)
{
    *peers = (node_Peers){.network = network, .me = me};
    peers->list = node_alloc(NODE_MAX_PEERS, sizeof *peers->list);
    for (size_t i = 0; i < network->count; i++)
        add_peer(peers, network->founders[i].key)->address = network->founders[i].address;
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
        if (!memcmp(network->founders[i].key, key, NODE_KEY))
            return true;
    return false;
}

/* Stores the signed text, which is the network's name followed by the data. */
static size_t within(const node_Network *network, const uint8_t *data, size_t len, uint8_t *out)
{
    memcpy(out, network->id, NODE_NETWORK);
    memcpy(out + NODE_NETWORK, data, len);
    return NODE_NETWORK + len;
}

void node_admit(const node_Identity *me, const node_Network *network, const uint8_t key[NODE_KEY],
                uint8_t admission[NODE_SIGNATURE])
{
    uint8_t text[NODE_NETWORK + NODE_KEY];
    size_t len = within(network, key, NODE_KEY, text);
    node_sign(me, admitting, text, len, admission);
}

void node_sign_own_record(node_Peers *peers, const uint8_t *by, const uint8_t *admission,
                          const struct sockaddr_in6 *address, uint32_t life, uint64_t now)
{
    uint8_t record[NODE_RECORD] = {0}, text[NODE_NETWORK + NODE_RECORD];
    const node_Identity *me = peers->me;
    memcpy(record + KEY, me->key, NODE_KEY);
    memcpy(record + BY, by ? by : me->key, NODE_KEY);
    if (admission)
        memcpy(record + ADMISSION, admission, NODE_SIGNATURE);
    memcpy(record + ADDRESS, address->sin6_addr.s6_addr, 16);
    node_store_le(record + PORT, ntohs(address->sin6_port), 2);
    node_store_le(record + LIFE, life, 4);
    node_store_le(record + STAMP, now, 8);
    node_sign(me, introducing, text, within(peers->network, record, SIGNATURE, text),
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
           node_signed(by, admitting, text, within(peers->network, record + KEY, NODE_KEY, text),
                       record + ADMISSION);
}

node_UpdateResult node_peers_update(node_Peers *peers, const uint8_t record[NODE_RECORD])
{
    uint8_t text[NODE_NETWORK + NODE_RECORD];
    const uint8_t *key = record + KEY;
    node_Peer *peer = node_peer_with(peers, key);
    uint64_t stamp = node_load_le(record + STAMP, 8), life = node_load_le(record + LIFE, 4);
    if (peer && (stamp <= peer->stamp || peer->revoked))
        return NODE_OLD;
    if (life >> LIFE_BITS ||
        (!peer && (peers->count == NODE_MAX_PEERS || node_peer_member(peers, node_member(key, 0)))))
        return NODE_FORGED;
    /* An admission stays valid when the key of the admitting node is revoked later. */
    bool known = peer && peer->stamp && !memcmp(peer->record + BY, record + BY, NODE_KEY);
    if ((!known && !is_admitted(peers, record)) ||
        !node_signed(key, introducing, text, within(peers->network, record, SIGNATURE, text),
                     record + SIGNATURE))
        return NODE_FORGED;
    if (!peer)
        peer = add_peer(peers, key);
    memcpy(peer->record, record, NODE_RECORD);
    peer->stamp = stamp;
    peer->life = (uint32_t)life;
    peer->address = (struct sockaddr_in6){
        .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)node_load_le(record + PORT, 2))};
    memcpy(peer->address.sin6_addr.s6_addr, record + ADDRESS, 16);
    return NODE_UPDATED;
}

/* ---- revocations ---- */

bool node_may_revoke(const node_Peer *peer, const uint8_t by[NODE_KEY])
{
    return !memcmp(peer->key, by, NODE_KEY) ||
           (peer->stamp && !memcmp(peer->record + BY, by, NODE_KEY));
}

void node_sign_revocation(const node_Identity *me, const node_Network *network,
                          const uint8_t key[NODE_KEY], const uint8_t *successor,
                          uint8_t revocation[NODE_REVOCATION])
{
    uint8_t text[NODE_NETWORK + REVOKING];
    memset(revocation, 0, NODE_REVOCATION);
    memcpy(revocation, key, NODE_KEY);
    memcpy(revocation + REVOKER, me->key, NODE_KEY);
    if (successor)
        memcpy(revocation + SUCCESSOR, successor, NODE_KEY);
    node_sign(me, revoking, text, within(network, revocation, REVOKING, text),
              revocation + REVOKING);
}

node_UpdateResult node_learn_revocation(node_Peers *peers,
                                        const uint8_t revocation[NODE_REVOCATION])
{
    uint8_t text[NODE_NETWORK + REVOKING];
    const uint8_t *by = revocation + REVOKER;
    node_Peer *peer = node_peer_with(peers, revocation);
    if (!peer || peer->revoked)
        return NODE_OLD;
    if (!node_may_revoke(peer, by) ||
        !node_signed(by, revoking, text, within(peers->network, revocation, REVOKING, text),
                     revocation + REVOKING))
        return NODE_FORGED;
    peer->revoked = true;
    memcpy(peer->revocation, revocation, NODE_REVOCATION);
    return NODE_UPDATED;
}

bool node_replay_window_accept(node_Peer *peer, uint64_t number)
{
    if (number > peer->highest) {
        uint64_t ahead = number - peer->highest;
        peer->seen = ahead < WINDOW ? peer->seen << ahead | UINT64_C(1) << (ahead - 1) : 0;
        peer->highest = number;
        return true;
    }
    uint64_t behind = peer->highest - number;
    if (behind == 0 || behind >= WINDOW || peer->seen >> (behind - 1) & 1)
        return false;
    peer->seen |= UINT64_C(1) << (behind - 1);
    return true;
}
