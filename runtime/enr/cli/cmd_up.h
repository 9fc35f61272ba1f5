/* Declarations that enr up shares with its crash test. */
#ifndef ENR_CLI_CMD_UP_H
#define ENR_CLI_CMD_UP_H

#include "enr/cli/node_commands.h"

#include <signal.h>
#include <sys/types.h>

enum { UP_NODES = 50 };

typedef struct up_Process {
    pid_t pid; /* 0 if it does not run */
    char directory[200], config[220], token[64], name[NODE_NAME + 1];
    struct sockaddr_in6 http;
    /* The path of libfaketime, or NULL. With it, the process sees a clock that is wrong by what the
       file "clock" in its folder says. */
    const char *faketime;
} up_Process;

typedef struct up_Network {
    uint64_t count, seconds, port, kills, balance;
    uint64_t regions; /* each has the same number of nodes, or one more or less */
    bool quiet, idle;
    bool apart; /* each node has a network namespace of its own, with the address 10.77.0.N */
    char directory[100];
    up_Process nodes[UP_NODES];
    uint64_t paid, unpaid;
    uint64_t told; /* time of the latest event that was printed */
} up_Network;

extern volatile sig_atomic_t up_interrupted;
void up_catch_interrupts(void); /* from now on, SIGINT and SIGTERM only set up_interrupted */

bool up_make_directory(up_Network *up); /* reports an error */
void up_remove_directory(const up_Network *up);
/* Writes the folders of all nodes, which may exist already. Returns false after reporting an
   error. */
bool up_write_nodes(up_Network *up);
/* Makes a process for a node, which ends when this process ends, for whatever reason. Returns true
   in the new process, and false in this one; then node->pid is -1 if there is none. */
bool up_fork(up_Process *node);
/* Starts a node as a process of its own. */
bool up_start(up_Process *node);
void up_end_nodes(up_Network *up); /* and waits until they have ended */
/* Fetches /v1/status from a node. The result's `json` is NULL if the request fails. The caller
   frees the result with client_response_free. */
client_Response up_status(const up_Process *node);

typedef enum up_Payment { UP_PAID, UP_NOT_PAID, UP_UNKNOWN } up_Payment;
/* Pays, and waits for the answer for at most `seconds`. */
up_Payment up_pay(up_Process *payer, const up_Process *payee, unsigned amount, unsigned seconds);
/* Pays without a purchase, so that neither prices nor the payee's health matter. */
up_Payment up_give(up_Process *payer, const up_Process *payee, uint64_t amount);
enum { UP_TIMEOUT_S = 10 }; /* seconds in which a node always answers */

/* Kills nodes while they pay, and compares the books with the confirmed payments. */
int up_crash_test(up_Network *up);

#endif
