/* The parts of `enr admin operator`. It translates custom resources for `enr apply`, and the
   response of GET /v1/fleet for their status. All decisions are the fleet's. */
#ifndef ENR_CLI_OPERATOR_H
#define ENR_CLI_OPERATOR_H

#include "enr/cli/kubernetes.h"
#include "enr/cli/node_commands.h"

#define OPERATOR_API_VERSION "enr.internal/v1alpha1"

typedef struct Operator {
    kube_Client kube;
    node_Config config;
    log_Logger logger;
    const char *namespace_name;
    const char *manager; /* the common prefix of the managers */
} Operator;

/* The result of an apply. */
typedef struct Outcome {
    bool is_recorded;  /* the resources are the desired state, even if one could not be created */
    const char *error; /* NULL if everything has succeeded */
    const char **secret_errors; /* for each resource, why its Secret is unusable, or NULL */
} Outcome;

/* The resources of one kind. Each kind has its own manager, so that an invalid model cannot delay
   the removal of a key. */
typedef struct Collection {
    const char *name;           /* in the Kubernetes API and in the desired state: "models" */
    const char *path, *manager; /* the path in the Kubernetes API, and the manager for enr apply */
    kube_Watch watch;
    int64_t list_at_ms; /* when to list again, if the watch has ended */

    /* From the latest list. */
    Arena *list_arena;
    JsonValue *resources; /* an array without those that are being deleted; NULL after a failure */

    /* From the latest apply. */
    Arena *apply_arena;
    const char *versions; /* the uid and generation of each resource */
    Outcome outcome;
    int64_t apply_at_ms; /* when to repeat it, even if no resource has changed */
    int64_t retry_delay_ms;
} Collection;

/* Makes the collection's resources the desired state of its manager, and writes the Secrets of
   keys. The outcome is allocated in `arena`. */
Outcome operator_apply(const Operator *op, const Collection *collection, Arena *arena);

/* Sends a GET request to the node. Returns the response in `arena`, or NULL if it has failed. */
const JsonValue *operator_ask_node(const Operator *op, Arena *arena, const char *path);
/* Returns the name of a resource in the desired state. */
const char *operator_entry_name(const JsonValue *resource);

/* Updates each status that is out of date. `fleet` is NULL if the node has not responded. */
void operator_write_statuses(const Operator *op, const Collection *collection,
                             const JsonValue *fleet);

#endif
