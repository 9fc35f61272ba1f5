/* Measures the throughput to a peer by sending bytes to its service "sink" (see net/echo.h). Every
   result is also passed to the core, which rates the peer with it (specs/economy/ratings.dol). */
#ifndef ENR_NODE_BANDWIDTH_H
#define ENR_NODE_BANDWIDTH_H

#include "enr/node/node.h"

typedef struct node_Measurement node_Measurement;

/* Receives the result of a measurement, which is then released. `error` is NULL on success. */
typedef void (*node_MeasurementHandler)(void *user, const char *error, uint64_t bytes,
                                        uint64_t duration_us);

/* Sends up to `max_bytes` for at most a second. `handler` may be NULL, and is never called before
   this function returns. */
node_Measurement *node_measure_bandwidth(node_Node *node, node_Peer *peer, uint64_t max_bytes,
                                         node_MeasurementHandler handler, void *user);
/* Ends and releases a measurement whose handler has not been called. */
void node_cancel_measurement(node_Measurement *measurement);

/* Starts the periodic measurement that the core has asked for, if there is one. */
void node_probe_bandwidth(node_Node *node);

#endif
