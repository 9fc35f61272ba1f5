/* A workload of payments and reads, and its history for an external linearizability checker.
   docs/enr/how-to/simulation.md describes the file. history_sim.c runs the workload in the
   simulator, and history_real.c on real processes. */
#ifndef ENR_CHAOS_HISTORY_H
#define ENR_CHAOS_HISTORY_H

#include "enr/dev/sim/sim.h"

enum {
    /* The hourly redistribution changes balances, and is not an operation in a history. */
    HISTORY_MAX_SECONDS = 3000,
    HISTORY_SETTLE_TIMEOUT_S = 60,
    HISTORY_ID_BYTES = 33
};

/* Each node has one client of each role. The roles are separate so that reads continue while a
   payment waits for the end of a partition. */
typedef enum history_Role {
    HISTORY_PAYER,
    HISTORY_READER,
    HISTORY_STALE_READER,
    HISTORY_ROLES
} history_Role;

typedef struct history_Node {
    char id[HISTORY_ID_BYTES];
    uint64_t region;
} history_Node;

typedef struct history_Operation {
    uint64_t id;     /* from 1; also the idempotency key of a payment */
    uint32_t payee;  /* an index in History.nodes */
    uint64_t amount; /* of a payment */
    uint64_t region; /* of a read */
} history_Operation;

typedef struct history_Wallet {
    dol_String owner;
    uint64_t total;
} history_Wallet;

/* The functions below are not thread-safe. `ms` is the time since the start of the run. */
typedef struct History {
    const char *path;
    FILE *file;
    sim_Random random;
    history_Node *nodes;
    uint32_t node_count;
    uint64_t operations;
} History;

/* Both return false after reporting an error. history_close accepts a zeroed History. */
bool history_open(History *history, const char *path, uint64_t seed, uint32_t max_nodes);
bool history_close(History *history);
/* Call it for every node before the first operation. There must be at least two nodes. */
void history_add_node(History *history, const char *id, uint64_t region, uint64_t balance);

/* Returns how long a client waits between two operations. */
uint32_t history_pause_ms(History *history);
/* Chooses the next operation of a client and records its invocation. The caller then starts it. */
history_Operation history_invoke(History *history, uint64_t ms, uint32_t node, history_Role role);
/* Records the invocation of a linearizable read of the node's own region. */
history_Operation history_invoke_final(History *history, uint64_t ms, uint32_t node);
/* Records the end of an operation that returned no balances. */
void history_return(History *history, uint64_t ms, uint64_t id, const char *status);
void history_return_read(History *history, uint64_t ms, uint64_t id, dol_String source,
                         const history_Wallet *wallets, uint32_t count);
/* Records that every payment has ended and no transfer is in flight. */
void history_settled(History *history, uint64_t ms);

/* ---- history_sim.c ---- */

typedef struct history_Clients history_Clients;

/* Adjusts a simulation so that only the history's payments change balances. */
void history_configure(sim_Config *config);
/* Adds the world's nodes to the history. Returns NULL if memory runs out. */
history_Clients *history_clients_new(History *history, sim_World *world);
void history_clients_free(history_Clients *clients); /* accepts NULL */
/* Like sim_run, while the clients make requests. */
void history_run(history_Clients *clients, sim_Time until);
/* Runs until the open operations and transfers have ended, for at most HISTORY_SETTLE_TIMEOUT_S,
   and then makes the final reads. */
void history_finish(history_Clients *clients);
/* The world's sim_Listener must pass its `ended` and `read` callbacks on to these functions. */
void history_on_payment(history_Clients *clients, uint32_t node,
                        const economy_calls_PaymentResult *result);
void history_on_read(history_Clients *clients, uint32_t node,
                     const ledger_queries_ReadResult *result);

#endif
