/* enr dev up: runs a demo cluster on this machine. Each node is an ordinary process, with its data
   in a temporary directory that is removed on exit. */
#include "enr/cli/cli.h"
#include "enr/cli/cmd_up.h"
#include "enr/base/common/log.h"
#include "enr/base/os/process.h"

#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr dev up [OPTION]...\n"
    "\n"
    "Starts a small cluster on this machine, runs random payments between its nodes and prints\n"
    "the events. Its gateway serves the model servers of this machine, and a demo provider.\n"
    "Ctrl-C stops the cluster and removes its data.\n"
    "\n"
    "options:\n"
    "  -n, --nodes N     number of nodes (default: 5)\n"
    "  -r, --regions N   number of regions, each with its own ledger (default: 1)\n"
    "  -t, --seconds N   stop after N seconds (default: run until Ctrl-C)\n"
    "  -p, --port N      first port; each node uses two (default: 7950)\n"
    "      --kill N      kill a random node N times, then check that no confirmed payment is lost\n"
    "      --balance N   initial credits of each node (default: 100000)\n"
    "      --idle        make no payments\n"
    "      --keep        keep the data directories\n"
    "  -q, --quiet       print only the addresses and the summary\n"
    "  -h, --help        show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if --kill found a lost or duplicated payment, 2 on a usage\n"
    "error or if the cluster cannot start.\n";

enum { PAUSE_MS = 100, START_TIMEOUT_S = 10, STOP_TIMEOUT_S = 20 };

volatile sig_atomic_t up_interrupted;

static void on_interrupt(int number)
{
    (void)number;
    up_interrupted = 1;
}

void up_catch_interrupts(void)
{
    struct sigaction action = {.sa_handler = on_interrupt};
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
}

static double seconds_since(const struct timespec *start)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)(now.tv_sec - start->tv_sec) + (double)(now.tv_nsec - start->tv_nsec) / 1e9;
}

static void sleep_ms(unsigned ms)
{
    nanosleep(&(struct timespec){ms / 1000, (long)(ms % 1000) * 1000000}, NULL);
}

/* ---- the nodes ---- */

bool up_fork(up_Process *node)
{
    pid_t parent = getpid();
    fflush(NULL);
    node->pid = fork();
    if (node->pid != 0)
        return false;
    char journal[220];
    snprintf(journal, sizeof journal, "%s/journal", node->directory);
    if (!os_die_with_parent(parent, SIGTERM) || !freopen(journal, "a", stderr))
        _exit(2);
    setvbuf(stderr, NULL, _IOLBF, 0);
    /* Ignore Ctrl-C, which signals the whole process group. The parent stops the nodes itself. */
    signal(SIGINT, SIG_IGN);
    return true;
}

static void load_faketime(const up_Process *node)
{
    char path[220];
    snprintf(path, sizeof path, "%s/clock", node->directory);
    setenv("LD_PRELOAD", node->faketime, 1);
    setenv("FAKETIME_TIMESTAMP_FILE", path, 1);
    setenv("FAKETIME_CACHE_DURATION", "1", 1);
    setenv("FAKETIME_DONT_FAKE_MONOTONIC", "1", 1);
}

bool up_start(up_Process *node)
{
    if (!up_fork(node))
        return node->pid > 0;
    if (node->faketime)
        load_faketime(node);
    os_exec_self((const char *[]){"enr", "node", "--config", node->config, NULL});
    _exit(2);
}

bool up_is_running(up_Process *node)
{
    if (node->pid > 0 && waitpid(node->pid, NULL, WNOHANG) != 0)
        node->pid = 0;
    return node->pid > 0;
}

void up_stop_nodes(up_Network *up)
{
    for (uint64_t i = 0; i < up->count; i++)
        if (up->nodes[i].pid > 0) {
            kill(up->nodes[i].pid, SIGTERM);
            kill(up->nodes[i].pid, SIGCONT); /* in case it is paused */
        }
    struct timespec start;
    clock_gettime(CLOCK_MONOTONIC, &start);
    for (uint64_t i = 0; i < up->count; i++) {
        pid_t pid = up->nodes[i].pid;
        while (pid > 0 && waitpid(pid, NULL, WNOHANG) == 0) {
            if (seconds_since(&start) > STOP_TIMEOUT_S)
                kill(pid, SIGKILL);
            sleep_ms(10);
        }
        up->nodes[i].pid = 0;
    }
}

static int remove_one(const char *path, const struct stat *info, int kind, struct FTW *position)
{
    (void)info;
    (void)kind;
    (void)position;
    /* A missing file is not an error, because an exiting node may be removing its own files. */
    return remove(path) == 0 || errno == ENOENT ? 0 : -1;
}

bool up_make_directory(up_Network *up)
{
    const char *tmp = getenv("TMPDIR");
    snprintf(up->directory, sizeof up->directory, "%s/enr-up-XXXXXX", tmp && *tmp ? tmp : "/tmp");
    return mkdtemp(up->directory) ||
           enr_error("%s: %s", up->directory, strerror(errno)) == ENR_EXIT_OK;
}

void up_remove_directory(const up_Network *up)
{
    nftw(up->directory, remove_one, 16, FTW_DEPTH | FTW_PHYS);
}

/* ---- the status of nodes ---- */

client_Response up_status(const up_Process *node)
{
    client_Response response = client_send(&(client_Request){
        .directory = node->directory, .method = "GET", .path = "/v1/status", .timeout_s = 2});
    if (response.status != 200)
        client_response_free(&response);
    return response;
}

static bool every_region_has_leader(const up_Network *up)
{
    uint64_t leaders = 0;
    for (uint64_t i = 0; i < up->count && leaders < up->regions; i++) {
        client_Response status = up_status(&up->nodes[i]);
        leaders += client_is_true(status.json, "is_leader");
        client_response_free(&status);
    }
    return leaders == up->regions;
}

static void print_events(up_Network *up)
{
    client_Response status = up_status(&up->nodes[0]);
    const JsonValue *events = client_array(status.json, "events");
    for (uint32_t i = 0; i < events->len; i++) {
        uint64_t at = client_u64(&events->items[i], "at");
        if (at > up->last_event_ms) {
            log_print_line("  %s", client_string(&events->items[i], "text"));
            up->last_event_ms = at;
        }
    }
    fflush(stdout);
    client_response_free(&status);
}

/* ---- the workload ---- */

static up_Payment payment_result(const JsonValue *response)
{
    const char *outcome = client_string(response, "status");
    if (!strcmp(outcome, "paid"))
        return UP_PAID;
    return strcmp(outcome, "refused") ? UP_UNKNOWN : UP_NOT_PAID;
}

static up_Payment post_payment(up_Process *payer, const char *path, const char *key,
                               const char *body, unsigned timeout_s)
{
    client_Response response = client_send(&(client_Request){.directory = payer->directory,
                                                             .method = "POST",
                                                             .path = path,
                                                             .key = key,
                                                             .body = body,
                                                             .body_len = strlen(body),
                                                             .timeout_s = timeout_s});
    /* Status 0 means that no response arrived, so the payment may have been made. Any other status
       except 200 means that the node rejected the request, but an earlier attempt with the same key
       may have been paid. */
    bool attempted = response.sent && (response.status == 200 || response.status == 0);
    up_Payment result = attempted ? payment_result(response.json) : key ? UP_UNKNOWN : UP_NOT_PAID;
    client_response_free(&response);
    return result;
}

up_Payment up_pay(up_Process *payer, const up_Process *payee, uint64_t amount, unsigned seconds)
{
    char path[100];
    snprintf(path, sizeof path, "/v1/pay?to=%s&amount=%" PRIu64, payee->id, amount);
    return post_payment(payer, path, NULL, "", seconds);
}

up_Payment up_transfer(up_Process *payer, const up_Process *payee, uint64_t amount, uint64_t key)
{
    char line[100], key_text[24];
    snprintf(key_text, sizeof key_text, "%" PRIu64, key);
    snprintf(line, sizeof line, "%s %" PRIu64 "\n", payee->id, amount);
    return post_payment(payer, "/v1/payments", key ? key_text : NULL, line, UP_TIMEOUT_S);
}

static void pay_random_node(up_Network *up)
{
    uint32_t count = (uint32_t)up->count, payer = randombytes_uniform(count);
    uint32_t payee = (payer + 1 + randombytes_uniform(count - 1)) % count;
    unsigned amount = 1 + randombytes_uniform(20);
    if (up_pay(&up->nodes[payer], &up->nodes[payee], amount, UP_TIMEOUT_S) == UP_PAID)
        up->paid++;
    else
        up->unpaid++;
}

static void run_workload(up_Network *up, const struct timespec *start)
{
    double next = 0;
    while (!up_interrupted && (!up->seconds || seconds_since(start) < (double)up->seconds)) {
        if (!up->idle)
            pay_random_node(up);
        sleep_ms(PAUSE_MS);
        if (up->quiet || seconds_since(start) < next)
            continue;
        next = seconds_since(start) + 5;
        print_events(up);
        printf("  %" PRIu64 " %s so far.\n", up->paid, NODE_PLURAL(up->paid, "payment"));
        fflush(stdout);
    }
}

static void print_entry_points(const up_Network *up)
{
    client_Response status = up_status(&up->nodes[0]);
    const char *url = client_string(client_member(status.json, "gateway"), "url");
    if (*url)
        printf("Base URL for this machine's models, and for the fake model 'demo': %s\n", url);
    printf("To watch the cluster, run: enr status top --config %s\n", up->nodes[0].config);
    fflush(stdout);
    client_response_free(&status);
}

static int run(up_Network *up)
{
    struct timespec start, built;
    bool has_leaders = false;
    char link[ENR_LINK_BYTES];
    clock_gettime(CLOCK_MONOTONIC, &start);
#ifdef ENR_GATEWAY
    up->demo_port = up_start_demo();
#endif
    if (!up_build_network(up, NULL, NULL))
        return up_interrupted ? ENR_EXIT_OK : ENR_EXIT_ERROR;
    clock_gettime(CLOCK_MONOTONIC, &built);
    while (!up_interrupted && !has_leaders && seconds_since(&built) < START_TIMEOUT_S) {
        sleep_ms(PAUSE_MS);
        has_leaders = every_region_has_leader(up);
    }
    if (up_interrupted)
        return ENR_EXIT_OK;
    if (!has_leaders)
        return enr_error("no leader was elected within %d seconds; see the file 'journal' in "
                         "each node's data directory",
                         START_TIMEOUT_S);
    enr_page_link(up->nodes[0].directory, &up->nodes[0].http, link);
    if (up->kills)
        return up_crash_test(up);
    printf("%" PRIu64 " %s running after %.1f s. Status page: %s\nPress Ctrl-C to "
           "stop. Data directory: %s\n",
           up->count, NODE_PLURAL(up->count, "node"), seconds_since(&start), link, up->directory);
    print_entry_points(up);
    run_workload(up, &built);
    printf("%" PRIu64 " %s succeeded, %" PRIu64 " failed.\n", up->paid,
           NODE_PLURAL(up->paid, "payment"), up->unpaid);
    return ENR_EXIT_OK;
}

/* ---- the command line ---- */

static int read_options(const enr_Args *args, up_Network *up)
{
    up->quiet = enr_option(args, "quiet");
    up->idle = enr_option(args, "idle");
    if (!enr_number_option(args, "nodes", 2, UP_MAX_NODES, &up->count) ||
        !enr_number_option(args, "regions", 1, UP_MAX_NODES, &up->regions) ||
        !enr_number_option(args, "seconds", 0, UINT32_MAX, &up->seconds) ||
        !enr_number_option(args, "port", 1, 65000, &up->port) ||
        !enr_number_option(args, "kill", 0, 1000000, &up->kills) ||
        !enr_number_option(args, "balance", 0, UINT64_C(1) << 40, &up->balance))
        return ENR_EXIT_ERROR;
    if (up->regions > up->count)
        return enr_error("there cannot be more regions than nodes");
    return up->kills && up->regions > 1 ? enr_error("--kill supports only one region")
                                        : ENR_EXIT_OK;
}

int cmd_up(int argc, char **argv)
{
    enr_Args args;
    if (!enr_parse(argc, argv, usage, 0, 0, &args))
        return args.code;
    up_Network *up = node_alloc(1, sizeof *up);
    bool keep = enr_option(&args, "keep");
    up->count = 5;
    up->regions = 1;
    up->port = 7950;
    up->balance = 100000;
    int code = read_options(&args, up);
    if (code || sodium_init() < 0) {
        free(up);
        return ENR_EXIT_ERROR;
    }
    up_catch_interrupts();
    if (!up_make_directory(up)) {
        code = ENR_EXIT_ERROR;
    } else {
        code = run(up);
        up_stop_nodes(up);
        if (keep || code != ENR_EXIT_OK) /* keep the logs for diagnosis */
            printf("Data directories kept in %s\n", up->directory);
        else
            up_remove_directory(up);
    }
    free(up);
    return code;
}
