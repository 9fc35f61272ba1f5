/* The interface between the daemon and a subsystem. A subsystem has two parts. Its policy is DOL
   code in specs/NAME/subsystem.dol. Its driver, named NAME_driver, is C code for everything that
   needs the operating system, such as processes, files and HTTP routes.

   A driver keeps its state private. It calls its DOL module with node_submit, and reads the node's
   state with core_state. CONTRIBUTING.md walks through an example. */
#ifndef ENR_NODE_SUBSYSTEM_H
#define ENR_NODE_SUBSYSTEM_H

#include "enr/core/core.h"
#include "enr/http/metrics.h"
#include "enr/http/server.h"

#include <node/config.h>

typedef struct node_Node node_Node;
typedef struct node_api_HealthResponse node_api_HealthResponse; /* <node/api.h> */
typedef struct node_api_StatusResponse node_api_StatusResponse;

/* Only `start` and `stop` are required. `state` is the pointer that `start` returned. */
typedef struct node_Driver {
    /* Starts the driver after the core has started. `settings` is the whole parsed enr.toml, and
       stays valid until `stop`. Returns the driver's state. To abort the node's startup, logs the
       reason and returns NULL. */
    void *(*start)(node_Node *node, const node_config_EnrConfig *settings);
    /* Called repeatedly once the node is to stop, until it returns true. It must do so within a
       bounded time, and must not call the core. */
    bool (*drain)(void *state);
    /* Releases everything, including `state`. It must return within a bounded time. */
    void (*stop)(void *state);
    /* Handles a value of the module's Action type. This is an effect, so it must not call the
       core. */
    void (*on_action)(void *state, const void *action);
    void (*every_second)(void *state);
    /* Routes of the node's HTTP API, including the subsystem's status. Handlers receive `state`. */
    const http_Route *routes;
    size_t route_count;
    /* Appends the subsystem's metrics to the response of GET /metrics. */
    void (*write_metrics)(void *state, http_Metrics *metrics);
    /* Fills in the subsystem's part of GET /v1/status, inside a call of `ctx`. */
    void (*add_status)(void *state, dol_Context *ctx, node_api_StatusResponse *response);
    /* The same for GET /v1/health. */
    void (*add_health)(void *state, dol_Context *ctx, node_api_HealthResponse *response);
} node_Driver;

#define SUBSYSTEM(name, channel) extern const node_Driver name##_driver;
#include "enr/core/subsystems.def"
#undef SUBSYSTEM

/* The memory uses only the signed logs and byte streams, so it has a driver but no channel. It
   starts after the subsystems, and stops before them. */
extern const node_Driver memory_driver;
enum { NODE_MEMORY_DRIVER = CORE_SUBSYSTEMS, NODE_DRIVERS };

/* The running drivers of a node. All zeros means that none has been started. */
typedef struct node_Subsystems {
    const char *config_path;
    dol_Context *settings_memory;
    node_config_EnrConfig settings;
    void *states[NODE_DRIVERS];
} node_Subsystems;

/* Returns false if a driver failed to start. node_subsystems_stop must be called in either case. */
bool node_subsystems_start(node_Subsystems *subsystems, node_Node *node, const char *config_path);
bool node_subsystems_drain(node_Subsystems *subsystems); /* returns whether all are drained */
void node_subsystems_stop(node_Subsystems *subsystems);
void node_subsystems_notify(node_Subsystems *subsystems, core_ChannelId channel,
                            const void *action);
/* Returns the state of a driver that is earlier in the table than the caller. */
void *node_subsystem_state(const node_Subsystems *subsystems, core_ChannelId channel);
void node_subsystems_every_second(node_Subsystems *subsystems);
void node_subsystems_write_metrics(const node_Subsystems *subsystems, http_Metrics *metrics);
void node_subsystems_add_status(const node_Subsystems *subsystems, dol_Context *ctx,
                                node_api_StatusResponse *response);
void node_subsystems_add_health(const node_Subsystems *subsystems, dol_Context *ctx,
                                node_api_HealthResponse *response);

#endif
