/* Limits on inbound connections that have not been authenticated as a member's.

   A full table evicts an old connection instead of refusing the new one. An attacker therefore
   cannot keep members out by holding connections open, and mostly displaces its own connections. */
#ifndef ENR_NET_STRANGERS_H
#define ENR_NET_STRANGERS_H

#include "enr/base/common/rate_limit.h"

#include <sodium.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    NODE_MAX_STRANGERS = 128,
    NODE_MAX_STRANGERS_PER_SOURCE = 32,
    NODE_MAX_PRESENTATIONS = 4,      /* strangers that may send their logs at the same time */
    NODE_HANDSHAKE_BURST = 256,      /* handshakes that one source may start at once */
    NODE_HANDSHAKE_INTERVAL_MS = 10, /* average time between its further handshakes */
    NODE_SOURCE_BUCKETS = 256
};

/* Identifies where a connection comes from: an IPv4 address, an IPv6 /64 prefix or a transport. */
typedef struct node_Source {
    uint8_t bytes[16];
} node_Source;

/* Initially all zeros. */
typedef struct node_Strangers {
    struct {
        void *connection;
        node_Source source;
    } list[NODE_MAX_STRANGERS]; /* oldest first */
    size_t count;
    node_Bucket handshakes[NODE_SOURCE_BUCKETS]; /* by the hash of a source */
    uint8_t hash_key[crypto_shorthash_KEYBYTES];
    bool has_hash_key;
} node_Strangers;

/* Adds a connection. Returns the connection that was evicted to make room, which the caller must
   close, or NULL. */
void *node_strangers_add(node_Strangers *strangers, void *connection, node_Source source);
/* Does nothing if the connection is not in the table. */
void node_strangers_remove(node_Strangers *strangers, const void *connection);
/* Counts a handshake against the rate limit of its source, which bounds the CPU time that the
   source can consume. Returns false if the limit is exceeded. `now` is a monotonic time in ms. */
bool node_strangers_may_handshake(node_Strangers *strangers, node_Source source, uint64_t now);

#endif
