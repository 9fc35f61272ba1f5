/* enr dev up --kill: kills and restarts nodes at random times, including in the middle of a write.
   Meanwhile all other nodes pay the last node, so the increase in its balance shows which payments
   were made. The increase must include every confirmed payment, and may also include payments whose
   result is unknown. */
#include "enr/cli/cli.h"
#include "enr/cli/cmd_up.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>

enum {
    MAX_KILL_INTERVAL_US = 1500000, /* between two kills */
    /* short, because killed nodes are not restarted while a payment is pending */
    PAYMENT_TIMEOUT_S = 1,
    RETRY_INTERVAL_NS = 100000000,
    CONVERGENCE_TIMEOUT_S = 40 /* how long to wait at the end for the replicas to agree */
};

/* Credits sent, by the result of the payment. */
typedef struct {
    uint64_t confirmed, unknown;
} Totals;

static volatile sig_atomic_t victim; /* the process to be killed next, or 0 */

static void on_alarm(int number)
{
    (void)number;
    if (victim)
        kill(victim, SIGKILL);
    victim = 0;
}

static void choose_victim(up_Network *up)
{
    struct itimerval when = {.it_value = {0, 1000 + randombytes_uniform(MAX_KILL_INTERVAL_US)}};
    when.it_value.tv_sec = when.it_value.tv_usec / 1000000;
    when.it_value.tv_usec %= 1000000;
    victim = up->nodes[randombytes_uniform((uint32_t)up->count)].pid;
    setitimer(ITIMER_REAL, &when, NULL);
}

/* Restarts the killed nodes. Returns false if a node cannot start or has exited on its own. */
static bool restart_killed(up_Network *up)
{
    for (uint64_t i = 0; i < up->count; i++) {
        int status;
        up_Process *node = &up->nodes[i];
        if (waitpid(node->pid, &status, WNOHANG) != node->pid)
            continue;
        if (!WIFSIGNALED(status) || WTERMSIG(status) != SIGKILL) {
            enr_error("%.8s exited unexpectedly; see %s/journal", node->id, node->directory);
            node->pid = 0;
            return false;
        }
        if (!up_start(node))
            return false;
    }
    return true;
}

/* Reads the balance of `owner` in the replica of `node`, and the index of the replica's last
   applied entry. Returns false if the node does not respond or has no such account. */
static bool balance_at(const up_Process *node, const char *owner, uint64_t *credits,
                       uint64_t *applied)
{
    client_Response status = up_status(node);
    const JsonValue *section = client_member(status.json, "node");
    const JsonValue *account = client_member(client_member(section, "balances"), owner);
    bool found = account != NULL;
    *credits = client_u64(account, "amount");
    *applied = client_u64(section, "applied");
    client_response_free(&status);
    return found;
}

/* Waits until the replicas agree on the last applied entry and on the payee's balance, and stores
   that balance. Returns false on a timeout. */
static bool read_balance(up_Network *up, uint64_t *balance)
{
    const char *payee = up->nodes[up->count - 1].id;
    for (int second = 0; second < CONVERGENCE_TIMEOUT_S && !up_interrupted && restart_killed(up);
         second++) {
        uint64_t applied = 0, first = 0, readers = 0;
        bool same = true;
        for (uint64_t i = 0; i < up->count; i++) {
            uint64_t credits;
            if (!balance_at(&up->nodes[i], payee, &credits, &applied))
                continue;
            same &= !readers++ || (applied == first && credits == *balance);
            first = applied;
            *balance = credits;
        }
        if (same && readers >= (up->count < 3 ? up->count : 3))
            return true;
        nanosleep(&(struct timespec){1, 0}, NULL);
    }
    return false;
}

static up_Payment pay(up_Network *up, Totals *sent)
{
    unsigned amount = 1 + randombytes_uniform(5);
    up_Process *payer = &up->nodes[randombytes_uniform((uint32_t)up->count - 1)];
    up_Payment result = up_pay(payer, &up->nodes[up->count - 1], amount, PAYMENT_TIMEOUT_S);
    up->paid += result == UP_PAID;
    sent->confirmed += result == UP_PAID ? amount : 0;
    sent->unknown += result == UP_UNKNOWN ? amount : 0;
    return result;
}

/* Raft does not persist the commit index, so restarted replicas can agree on a stale state until a
   leader commits a new entry (Ongaro and Ousterhout 2014, section 8). Gives up after a timeout,
   because the payers may have no credits left. Returns false if a node cannot restart. */
static bool await_commit(up_Network *up, Totals *sent)
{
    time_t deadline = time(NULL) + CONVERGENCE_TIMEOUT_S;
    while (time(NULL) < deadline && !up_interrupted && pay(up, sent) != UP_PAID) {
        if (!restart_killed(up))
            return false;
        nanosleep(&(struct timespec){0, RETRY_INTERVAL_NS}, NULL);
    }
    return true;
}

int up_crash_test(up_Network *up)
{
    struct sigaction action = {.sa_handler = on_alarm, .sa_flags = SA_RESTART};
    Totals sent = {0};
    uint64_t balance = 0, kills = 0;
    sigaction(SIGALRM, &action, NULL);
    while (!up_interrupted) {
        if (!victim) {
            if (kills == up->kills)
                break;
            if (!restart_killed(up))
                return ENR_EXIT_VIOLATION;
            choose_victim(up);
            kills++;
        }
        pay(up, &sent);
    }
    victim = 0;
    if (!await_commit(up, &sent))
        return ENR_EXIT_VIOLATION;
    if (!read_balance(up, &balance)) {
        enr_error("%s", up_interrupted ? "interrupted before the ledger was checked"
                                       : "the ledger replicas do not agree");
        return ENR_EXIT_VIOLATION;
    }
    uint64_t earned = balance - up->balance;
    bool ok = balance >= up->balance && earned >= sent.confirmed &&
              earned <= sent.confirmed + sent.unknown;
    printf("%" PRIu64 " kills, %" PRIu64 " payments confirmed for %" PRIu64 " credits; %" PRIu64
           " credits arrived, and %" PRIu64 " credits had an unknown result.\n%s\n",
           kills, up->paid, sent.confirmed, earned, sent.unknown,
           ok ? "No confirmed payment was lost, and none was made twice."
              : "FAILED: the ledger does not match the confirmed payments.");
    return ok ? ENR_EXIT_OK : ENR_EXIT_VIOLATION;
}
