/* enr up --kill: nodes are killed at any time, even while they write, and restarted. All others pay
   the last node, so its balance shows which payments were made. It must be at least the sum of the
   confirmed payments, and at most that sum plus the payments whose result is unknown. */
#include "enr/cli/cli.h"
#include "enr/cli/cmd_up.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>

enum {
    MAX_WAIT = 1500000, /* greatest time until the next kill, in µs */
    TIMEOUT = 1,        /* s. A killed node is restarted only between two payments. */
    CALM_SECONDS = 40   /* time for all books to agree at the end */
};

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
    struct itimerval when = {.it_value = {0, 1000 + randombytes_uniform(MAX_WAIT)}};
    when.it_value.tv_sec = when.it_value.tv_usec / 1000000;
    when.it_value.tv_usec %= 1000000;
    victim = up->nodes[randombytes_uniform((uint32_t)up->count)].pid;
    setitimer(ITIMER_REAL, &when, NULL);
}

/* Restarts the nodes that were killed. Returns false if one cannot start or has ended by itself. */
static bool revive(up_Network *up)
{
    for (uint64_t i = 0; i < up->count; i++) {
        int status;
        up_Process *node = &up->nodes[i];
        if (waitpid(node->pid, &status, WNOHANG) != node->pid)
            continue;
        if (!WIFSIGNALED(status) || WTERMSIG(status) != SIGKILL) {
            enr_error("%.8s has ended by itself; %s/journal tells more", node->name,
                      node->directory);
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
    const JsonValue *section = client_member(status.json, "picture");
    const JsonValue *account = client_member(client_member(section, "owned"), owner);
    bool found = account != NULL;
    *credits = client_u64(account, "amount");
    *applied = client_u64(section, "applied");
    client_response_free(&status);
    return found;
}

/* Waits until all books have the same last entry. */
static bool read_balance(up_Network *up, uint64_t *balance)
{
    const char *whose = up->nodes[up->count - 1].name;
    for (int second = 0; second < CALM_SECONDS && !up_interrupted && revive(up); second++) {
        uint64_t applied = 0, first = 0, readers = 0;
        bool same = true;
        for (uint64_t i = 0; i < up->count; i++) {
            uint64_t credits;
            if (!balance_at(&up->nodes[i], whose, &credits, &applied))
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

int up_crash_test(up_Network *up)
{
    struct sigaction action = {.sa_handler = on_alarm, .sa_flags = SA_RESTART};
    up_Process *payee = &up->nodes[up->count - 1];
    uint64_t confirmed = 0, unknown = 0, balance = 0, kills = 0;
    sigaction(SIGALRM, &action, NULL);
    while (!up_interrupted) {
        if (!victim) {
            if (kills == up->kills)
                break;
            if (!revive(up))
                return ENR_EXIT_VIOLATION;
            choose_victim(up);
            kills++;
        }
        unsigned amount = 1 + randombytes_uniform(5);
        up_Process *payer = &up->nodes[randombytes_uniform((uint32_t)up->count - 1)];
        up_Payment end = up_pay(payer, payee, amount, TIMEOUT);
        up->paid += end == UP_PAID;
        confirmed += end == UP_PAID ? amount : 0;
        unknown += end == UP_UNKNOWN ? amount : 0;
    }
    victim = 0;
    if (!read_balance(up, &balance)) {
        enr_error("%s", up_interrupted ? "interrupted before the books were compared"
                                       : "the nodes do not agree on their books");
        return ENR_EXIT_VIOLATION;
    }
    uint64_t earned = balance - up->balance;
    bool good = balance >= up->balance && earned >= confirmed && earned <= confirmed + unknown;
    printf("%" PRIu64 " kills, %" PRIu64 " payments confirmed, of %" PRIu64 " credits; %" PRIu64
           " credits arrived, and the end of %" PRIu64 " was unknown.\n%s\n",
           kills, up->paid, confirmed, earned, unknown,
           good ? "Nothing that was confirmed is lost, and nothing was paid twice."
                : "BROKEN: the books do not have what was confirmed.");
    return good ? ENR_EXIT_OK : ENR_EXIT_VIOLATION;
}
