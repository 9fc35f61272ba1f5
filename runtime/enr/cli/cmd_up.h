/* A local cluster of node processes, used by enr dev up, its crash test and enr dev chaos --real.
 */
#ifndef ENR_CLI_CMD_UP_H
#define ENR_CLI_CMD_UP_H

#include "enr/cli/node_commands.h"

#include <signal.h>
#include <sys/types.h>

enum { UP_MAX_NODES = 50 };

typedef struct up_Process {
    pid_t pid; /* 0 if the node is not running */
    char directory[200], config[220], id[NODE_ID + 1];
    struct sockaddr_in6 http;
    /* The path of libfaketime, or NULL. If set, the process's clock is offset by the value in the
       file "clock" in its data directory. */
    const char *faketime;
} up_Process;

typedef struct up_Network {
    uint64_t count, seconds, port, kills, balance;
    uint64_t regions; /* number of regions; the nodes are divided evenly among them */
    bool quiet, idle;
    uint16_t demo_port;      /* of the demo provider, or 0 */
    bool no_remote_balances; /* sets credits.remote_balances to false */
    bool use_netns;          /* each node runs in its own network namespace, at 10.77.0.N */
    const char *settings;    /* appended to each node's enr.toml, or NULL */
    char directory[100];
    up_Process nodes[UP_MAX_NODES];
    uint64_t paid, unpaid;
    uint64_t last_event_ms; /* timestamp of the last event printed */
} up_Network;

extern volatile sig_atomic_t up_interrupted;
/* After this call, SIGINT and SIGTERM set up_interrupted instead of ending the process. */
void up_catch_interrupts(void);

/* Starts the demo provider in a process that ends with this process. Returns its port, or 0. */
uint16_t up_start_demo(void);
bool up_make_directory(up_Network *up); /* returns false after reporting an error */
void up_remove_directory(const up_Network *up);
/* Creates and starts all nodes, waits for the voters, and pays each node up->balance credits. The
   data directories may already exist. `enter` may be NULL; otherwise it is called before each node
   is created, to enter that node's network namespace. Returns false after an interrupt or after
   reporting an error. The caller stops the nodes in either case. */
bool up_build_network(up_Network *up, bool (*enter)(void *user, uint64_t index), void *user);
uint64_t up_region_of(const up_Network *up, uint64_t index);
uint64_t up_supply(const up_Network *up); /* returns the total credits of the network */
/* Forks a process for a node. The child receives SIGTERM when the parent exits. Returns true in the
   child and false in the parent, where node->pid is -1 if fork failed. */
bool up_fork(up_Process *node);
/* Runs 'enr node' in a child process. Returns false if fork fails. */
bool up_start(up_Process *node);
bool up_is_running(up_Process *node); /* reaps the process if it has exited */
void up_stop_nodes(up_Network *up);   /* terminates all nodes and waits for them */
/* Fetches /v1/status from a node. The result's `json` is NULL if the request fails. The caller
   frees the result with client_response_free. */
client_Response up_status(const up_Process *node);

typedef enum up_Payment { UP_PAID, UP_NOT_PAID, UP_UNKNOWN } up_Payment;
/* Buys work from `payee`, and waits up to `seconds` for the result. */
up_Payment up_pay(up_Process *payer, const up_Process *payee, uint64_t amount, unsigned seconds);
/* Transfers credits directly, so that neither prices nor the payee's health affect the result.
   `key` is an idempotency key, or 0. */
up_Payment up_transfer(up_Process *payer, const up_Process *payee, uint64_t amount, uint64_t key);
/* How long to wait for a node's response. A running node always responds sooner. */
enum { UP_TIMEOUT_S = 10 };

/* Kills nodes during payments, then checks the ledger against the confirmed payments. Returns the
   exit status. */
int up_crash_test(up_Network *up);

#endif
