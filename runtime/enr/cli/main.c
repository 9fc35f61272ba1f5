/* enr COMMAND [OPTION]… */
#include "enr/cli/cli.h"
#ifdef ENR_NODE
#include "enr/cli/node_commands.h"
#endif

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>

static const char usage[] =
    "usage: enr COMMAND [OPTION]...\n"
    "\n"
    "A network of ENR nodes: on real machines, or in one process with virtual time.\n"
    "\n"
    "on this machine:\n"
    "  up       start a small network here, with a workload, and show it\n"
    "  init     found a network: write the configuration and the key of its first node\n"
    "  invite   print the command with which another machine joins\n"
    "  join     make this machine a node of a network, and run it\n"
    "  node     run a node\n"
    "  status   show the state of this machine's node\n"
    "  members  list the nodes of the network\n"
    "  balance  list the credits of all nodes\n"
    "  gates    list the nodes that are isolated now\n"
    "  top      show all of that, every second\n"
    "  pay      pay another node\n"
    "  reserve  set credits aside, to pay with them later\n"
    "  bid      buy resources in the market of the region\n"
    "  ask      sell resources there\n"
    "  recall   withdraw an order from the market\n"
    "  market   show the market\n"
    "  price    tell what a node pays another for work\n"
    "  drain    give the duties of a node to others, before maintenance\n"
    "  rekey    replace the key of a node, because it leaked\n"
    "  revoke   exclude a node whose key leaked\n"
    "  log      check the books on the disk\n"
    "  backup   copy a node, also while it runs\n"
    "  restore  take the books from a backup\n"
    "  replay   repeat a run that a node has recorded\n"
    "  gateway  give the language models of many machines one address\n"
    "  route    repeat recorded decisions of a gateway, also with other rules\n"
    "\n"
    "with virtual time:\n"
    "  sim      run a network and tell what happens\n"
    "  chaos    run scenarios with faults, many times, and judge them\n"
    "  criteria go through the criteria of success of the architecture document\n"
    "\n"
    "'enr COMMAND --help' tells more. The manual is enr(1) and docs/enr/design/architecture.md.\n";

int enr_error(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    fputs("enr: ", stderr);
    vfprintf(stderr, format, args);
    fputc('\n', stderr);
    va_end(args);
    return ENR_USAGE;
}

bool enr_read_number(const char *text, uint64_t most, uint64_t *number)
{
    char *end;
    errno = 0;
    unsigned long long n = strtoull(text, &end, 10);
    if (*text < '0' || *text > '9' || *end || errno || n > most)
        return false;
    *number = n;
    return true;
}

#if !defined ENR_NODE || !defined ENR_GATEWAY
static int not_here(int argc, char **argv)
{
    (void)argc;
    return enr_error("'%s' is not in this build: configure says what it needs", argv[0]);
}
#endif

#ifndef ENR_NODE
#define enr_up not_here
#define enr_init not_here
#define enr_invite not_here
#define enr_join not_here
#define enr_node not_here
#define enr_log not_here
#define enr_replay not_here
#define enr_backup not_here
#define enr_restore not_here
#define cmd_status not_here
#define cmd_pay not_here
#define cmd_price not_here
#define cmd_trade not_here
#define cmd_cancel not_here
#define enr_market not_here
#define enr_drain not_here
#define enr_rekey not_here
#define enr_revoke not_here
#endif

#ifndef ENR_GATEWAY
#define enr_gateway not_here
#endif

static const struct {
    const char *name;
    int (*run)(int argc, char **argv);
} commands[] = {{"up", enr_up},           {"init", enr_init},
                {"invite", enr_invite},   {"join", enr_join},
                {"node", enr_node},       {"status", cmd_status},
                {"members", cmd_status},  {"balance", cmd_status},
                {"gates", cmd_status},    {"top", cmd_status},
                {"pay", cmd_pay},         {"reserve", cmd_pay},
                {"price", cmd_price},     {"bid", cmd_trade},
                {"ask", cmd_trade},       {"recall", cmd_cancel},
                {"market", enr_market},   {"drain", enr_drain},
                {"rekey", enr_rekey},     {"revoke", enr_revoke},
                {"log", enr_log},         {"backup", enr_backup},
                {"restore", enr_restore}, {"replay", enr_replay},
                {"gateway", enr_gateway}, {"sim", enr_sim},
                {"chaos", enr_chaos},     {"criteria", enr_criteria},
                {"route", enr_route}};

static int run(int argc, char **argv)
{
    const char *command = argc > 1 ? argv[1] : "";
    for (size_t i = 0; i < DOL_COUNT(commands); i++)
        if (!strcmp(command, commands[i].name))
            return commands[i].run(argc - 1, argv + 1);
    if (!strcmp(command, "--help") || !strcmp(command, "-h") || !strcmp(command, "help")) {
        fputs(usage, stdout);
        return ENR_EXIT_OK;
    }
    if (!strcmp(command, "--version") || !strcmp(command, "-V")) {
        puts("enr " ENR_VERSION);
        return ENR_EXIT_OK;
    }
    if (argc < 2) {
        fputs(usage, stderr);
        return ENR_USAGE;
    }
    return enr_error("there is no command '%s'; 'enr --help' lists them", command);
}

int main(int argc, char **argv)
{
    int code = run(argc, argv);
    if (fflush(stdout) != 0 || ferror(stdout))
        return enr_error("cannot write the output: %s", strerror(errno));
    return code;
}
