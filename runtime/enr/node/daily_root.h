/* Signs and stores the node's daily roots. A signature takes 0.4 s on a processor with SHA
   extensions and ten times as long on others, so neither the event loop nor a shutdown waits. */
#ifndef ENR_NODE_DAILY_ROOT_H
#define ENR_NODE_DAILY_ROOT_H

#include "enr/node/node.h"

/* A zeroed value is idle. */
typedef struct node_DailyRoots {
    node_Node *node;
    uint64_t next_attempt_ms;
    struct node_RootJob *job; /* the root that is being signed or written, or NULL */
    bool is_writing;
    uv_work_t work;
} node_DailyRoots;

/* Starts the root of the current day once `uptime_ms` has reached the setting `daily_root_delay`,
   and stores a root that has been signed. Call it about once per second. Failures are logged. */
void node_daily_roots_tick(node_Node *node, node_DailyRoots *roots, uint64_t uptime_ms);
/* Abandons a root that is not stored yet. The event loop must have ended. */
void node_daily_roots_end(node_DailyRoots *roots);

#endif
