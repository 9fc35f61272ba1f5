/* Commands that set up, run and check a node: init, invite, join, node, log and replay. */
#include "enr/cli/cli.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/node_commands.h"
#ifdef ENR_GATEWAY
#include "enr/gateway/gateway.h"
#endif
#include "enr/storage/wal.h"
#include "enr/node/node.h"
#include "enr/identity/rekey.h"
#include "enr/identity/setup.h"
#include "enr/net/join.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>

enum { TOKEN_TTL_S = 3600 };

void enr_default_config(char path[NODE_PATH])
{
    const char *from_env = getenv("ENR_CONFIG"), *home = getenv("HOME");
    if (from_env && *from_env)
        snprintf(path, NODE_PATH, "%s", from_env);
    else
        snprintf(path, NODE_PATH, "%s/.enr/enr.toml", home ? home : ".");
}

/* ---- enr node ---- */

static const char node_usage[] =
    "usage: enr node [OPTION]...\n"
    "\n"
    "Runs a node until it receives SIGTERM or SIGINT. If the configuration has a [gateway]\n"
    "section, the gateway runs too. 'enr init' and 'enr join' write the configuration.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "      --log-format F  text (default) or json\n"
    "      --log-level L   debug, info (default), warn or error\n"
    "  -h, --help          show this help\n"
    "\n"
    "If ENR_RECORD names a file, the node records its input there for 'enr replay'.\n";

int enr_read_config_option(int argc, char **argv, const char *usage, char path[NODE_PATH],
                           bool *json)
{
    static const struct option names[] = {{"config", required_argument, NULL, 'c'},
                                          {"json", no_argument, NULL, 'j'},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    int c;
    enr_default_config(path);
    while ((c = getopt_long(argc, argv, json ? "c:jh" : "c:h", names, NULL)) != -1) {
        if (c == 'h') {
            fputs(usage, stdout);
            return -1;
        }
        if (c == 'c')
            snprintf(path, NODE_PATH, "%s", optarg);
        else if (c == 'j' && json)
            *json = true;
        else
            return -2;
    }
    return argc - optind;
}

int cmd_node(int argc, char **argv)
{
    enum { LOG_FORMAT = 256, LOG_LEVEL };
    static const struct option options[] = {{"config", required_argument, NULL, 'c'},
                                            {"log-format", required_argument, NULL, LOG_FORMAT},
                                            {"log-level", required_argument, NULL, LOG_LEVEL},
                                            {"help", no_argument, NULL, 'h'},
                                            {NULL, 0, NULL, 0}};
    char path[NODE_PATH];
    log_Logger logger = {0};
    enr_default_config(path);
    for (int c; (c = getopt_long(argc, argv, "c:h", options, NULL)) != -1;) {
        switch (c) {
        case 'c': snprintf(path, sizeof path, "%s", optarg); break;
        case LOG_FORMAT:
            if (!log_parse_format(optarg, &logger.format))
                return enr_error("invalid --log-format '%s': expected text or json", optarg);
            break;
        case LOG_LEVEL:
            if (!log_parse_level(optarg, &logger.min_level))
                return enr_error("invalid --log-level '%s': expected debug, info, warn or error",
                                 optarg);
            break;
        case 'h': fputs(node_usage, stdout); return ENR_EXIT_OK;
        default: return ENR_EXIT_ERROR;
        }
    }
    if (optind < argc)
        return enr_error("unexpected argument '%s'; see 'enr node --help'", argv[optind]);
    return enr_run_node(path, getenv("ENR_RECORD"), &logger);
}

#ifdef ENR_GATEWAY
int enr_run_node(const char *path, const char *record, const log_Logger *logger)
{
    gateway_Gateway *gateway;
    if (!gateway_start(path, enr_load_rule, logger, &gateway))
        return ENR_EXIT_ERROR;
    const node_Plugin plugin = {.show = gateway_show, .user = gateway};
    int code = node_run(path, record, gateway ? &plugin : NULL, logger);
    gateway_stop(gateway);
    return code;
}
#else
int enr_run_node(const char *path, const char *record, const log_Logger *logger)
{
    node_Config config;
    if (!node_read_config(path, &config))
        return ENR_EXIT_ERROR;
    if (config.gateway.sin6_family)
        return enr_error("%s has a [gateway] section, but the gateway is not in this build; "
                         "configure lists the missing libraries",
                         path);
    return node_run(path, record, NULL, logger);
}
#endif

/* ---- enr init, enr invite, enr join ---- */

static const char init_usage[] =
    "usage: enr init [OPTION]...\n"
    "\n"
    "Creates a network: writes enr.toml and a key for its first node, and prints the command\n"
    "that joins another machine to it.\n"
    "\n"
    "options:\n"
    "  -d, --data-dir DIR      data directory (default: ~/.enr)\n"
    "  -a, --address HOST:PORT address for peers (default: this machine, port 7946)\n"
    "      --http HOST:PORT    status page and metrics (default: 127.0.0.1:7947)\n"
    "      --region N          id of the first region (default: 0)\n"
    "      --balance N         initial credits of the first node (default: 1000000)\n"
    "  -h, --help              show this help\n";

static const char join_usage[] =
    "usage: enr join ADDRESS TOKEN [OPTION]...\n"
    "\n"
    "Joins this machine to a network and runs its node. Run 'enr invite' on an existing node to\n"
    "get the address and a token.\n"
    "\n"
    "options:\n"
    "  -d, --data-dir DIR      data directory (default: ~/.enr)\n"
    "  -a, --address HOST:PORT address for peers (default: this machine, port 7946)\n"
    "      --http HOST:PORT    status page and metrics (default: 127.0.0.1:7947)\n"
    "      --region N          region to join (default: 0)\n"
    "      --new-region        create that region and its ledger; it must not exist yet\n"
    "      --no-start          write the data directory, but do not run the node\n"
    "  -h, --help              show this help\n";

typedef struct SetupOptions {
    char directory[NODE_PATH - 100], address[100], http[100];
    uint64_t balance, region;
    bool no_start, new_region;
} SetupOptions;

static int parse_setup_options(int argc, char **argv, const char *usage, bool joins,
                               SetupOptions *setup)
{
    enum { HTTP = 256, BALANCE, NO_START, REGION, NEW_REGION };
    static const struct option names[] = {{"data-dir", required_argument, NULL, 'd'},
                                          {"address", required_argument, NULL, 'a'},
                                          {"http", required_argument, NULL, HTTP},
                                          {"balance", required_argument, NULL, BALANCE},
                                          {"no-start", no_argument, NULL, NO_START},
                                          {"region", required_argument, NULL, REGION},
                                          {"new-region", no_argument, NULL, NEW_REGION},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    const char *home = getenv("HOME");
    char host[80];
    int c;
    *setup = (SetupOptions){.http = "127.0.0.1:7947", .balance = 1000000};
    node_own_host(host);
    snprintf(setup->address, sizeof setup->address, "%s:7946", host);
    snprintf(setup->directory, sizeof setup->directory, "%s/.enr", home ? home : ".");
    while ((c = getopt_long(argc, argv, "d:a:h", names, NULL)) != -1) {
        switch (c) {
        case 'd': snprintf(setup->directory, sizeof setup->directory, "%s", optarg); break;
        case 'a': snprintf(setup->address, sizeof setup->address, "%s", optarg); break;
        case HTTP: snprintf(setup->http, sizeof setup->http, "%s", optarg); break;
        case BALANCE:
            if (joins || !enr_read_number(optarg, UINT64_C(1) << 53, &setup->balance))
                return enr_error("invalid --balance '%s': expected an integer up to 2^53, and only "
                                 "with 'enr init'",
                                 optarg);
            break;
        case REGION:
            if (!enr_read_number(optarg, UINT32_MAX, &setup->region))
                return enr_error("invalid --region '%s': expected a region number", optarg);
            break;
        case NEW_REGION: setup->new_region = joins; break;
        case NO_START: setup->no_start = joins; break;
        case 'h': fputs(usage, stdout); return -1;
        default: return ENR_EXIT_ERROR;
        }
    }
    struct sockaddr_in6 address;
    if (!node_read_address(setup->address, &address))
        return enr_error("invalid --address '%s': expected an address such as 10.0.0.1:7946",
                         setup->address);
    if (!node_read_address(setup->http, &address) || !node_is_loopback(&address))
        return enr_error("invalid --http '%s': expected a loopback address such as 127.0.0.1:7947",
                         setup->http);
    return ENR_EXIT_OK;
}

static int print_invitation(const char *directory, const node_Identity *me, const char *address)
{
    char *token = node_invite(directory, me, TOKEN_TTL_S);
    if (!token)
        return enr_error("%s/invitations: %s", directory, strerror(errno));
    printf("To add a machine, run this command on it. The token is single-use and "
           "expires in an hour:\n\n    enr join %s %s\n\n",
           address, token);
    free(token);
    return ENR_EXIT_OK;
}

int cmd_init(int argc, char **argv)
{
    SetupOptions setup;
    node_Identity me;
    node_Founder founder;
    int code = parse_setup_options(argc, argv, init_usage, false, &setup);
    if (code)
        return code == -1 ? ENR_EXIT_OK : code;
    if (optind < argc)
        return enr_error("unexpected argument '%s'; see 'enr init --help'", argv[optind]);
    if (sodium_init() < 0 ||
        !node_write_directory(setup.directory, setup.address, setup.http, setup.region, &me))
        return ENR_EXIT_ERROR;
    founder.region = setup.region;
    founder.key = me.key;
    node_read_address(setup.address, &founder.address);
    node_Network network = {
        .balance = setup.balance, .reserve = setup.balance, .founders = &founder, .count = 1};
    if (!node_write_founding(setup.directory, &network, true))
        return ENR_EXIT_ERROR;
    printf("Created node %s. Start it with:\n\n    enr node --config %s/enr.toml\n\n", me.id,
           setup.directory);
    return print_invitation(setup.directory, &me, setup.address);
}

static const char invite_usage[] =
    "usage: enr invite [--config FILE]\n"
    "\n"
    "Prints the command that joins another machine to the network. Its token is single-use and\n"
    "expires after an hour.\n";

int cmd_invite(int argc, char **argv)
{
    char path[NODE_PATH], address[80];
    node_Config config;
    node_Identity me;
    int arg_count = enr_read_config_option(argc, argv, invite_usage, path, NULL);
    if (arg_count)
        return arg_count == -1 ? ENR_EXIT_OK
                               : enr_error("invalid arguments; see 'enr invite --help'");
    if (sodium_init() < 0 || !node_read_config(path, &config))
        return ENR_EXIT_ERROR;
    if (!node_own_key(&config, &me))
        return enr_error("%s: %s", config.key_file, strerror(errno));
    node_show_address(&config.address, address, sizeof address);
    return print_invitation(config.directory, &me, address);
}

int cmd_join(int argc, char **argv)
{
    SetupOptions setup;
    node_Identity me;
    char path[NODE_PATH];
    int code = parse_setup_options(argc, argv, join_usage, true, &setup);
    if (code)
        return code == -1 ? ENR_EXIT_OK : code;
    if (argc - optind != 2)
        return enr_error("'enr join' expects an address and a token, as printed by 'enr invite'");
    if (sodium_init() < 0 ||
        !node_write_directory(setup.directory, setup.address, setup.http, setup.region, &me) ||
        !node_join(setup.directory, &me, argv[optind], argv[optind + 1], setup.new_region,
                   setup.region))
        return ENR_EXIT_ERROR;
    snprintf(path, sizeof path, "%s/enr.toml", setup.directory);
    if (!setup.no_start)
        return enr_run_node(path, getenv("ENR_RECORD"), &(log_Logger){0});
    printf("Node %s has joined the network. Start it with:\n\n    enr node --config %s\n", me.id,
           path);
    return ENR_EXIT_OK;
}

/* ---- enr replay ---- */

static const char replay_usage[] =
    "usage: enr replay FILE\n"
    "\n"
    "Replays the input that a node recorded (see ENR_RECORD in 'enr node --help'), and compares\n"
    "the final state with the recorded state.\n"
    "\n"
    "Exit status: 0 if the states match, 1 if they differ, 2 if FILE is not a recording or ends\n"
    "before the final hash, as it does when the node was killed.\n";

int cmd_replay(int argc, char **argv)
{
    if (argc == 2 && (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h"))) {
        fputs(replay_usage, stdout);
        return ENR_EXIT_OK;
    }
    return argc == 2 ? node_replay(argv[1]) : enr_error("'enr replay' expects one file");
}

/* ---- enr log verify ---- */

static const char log_usage[] =
    "usage: enr log verify [--config FILE] [--json]\n"
    "\n"
    "Verifies the length, checksum and sequence of every record in the node's write-ahead log.\n"
    "The node may be running.\n"
    "\n"
    "Exit status: 0 on success, 1 if the log is damaged, 2 if it is unreadable or was written by\n"
    "another version of enr.\n";

static void print_log_json(const node_LogReport *report)
{
    static const char *const states[] = {"new", "good", "torn", "foreign", "damaged", "unreadable"};
    jw_Writer w = {.out = stdout};
    jw_begin_object(&w, NULL);
    jw_string(&w, "state", states[report->state]);
    jw_u64(&w, "records", report->records);
    jw_u64(&w, "bytes", report->bytes);
    jw_u64(&w, "first", report->first);
    jw_u64(&w, "last", report->last);
    jw_u64(&w, "confirmed", report->promised);
    jw_string(&w, "why", report->why);
    jw_end_object(&w);
}

bool enr_check_log_name(const char *directory)
{
    const char *remedy = node_log_obsolete_name(directory);
    if (remedy)
        enr_error("%s has a log under an obsolete name: %s", directory, remedy);
    return !remedy;
}

int cmd_log(int argc, char **argv)
{
    char path[NODE_PATH];
    node_Config config;
    node_LogReport report;
    bool json = false;
    int arg_count = enr_read_config_option(argc, argv, log_usage, path, &json);
    if (arg_count == -1)
        return ENR_EXIT_OK;
    if (arg_count != 1 || strcmp(argv[optind], "verify") != 0)
        return enr_error("expected 'enr log verify'; see 'enr log --help'");
    if (sodium_init() < 0 || !node_read_config(path, &config) ||
        !enr_check_log_name(config.directory))
        return ENR_EXIT_ERROR;
    node_log_check(config.directory, &report, NULL);
    if (json)
        print_log_json(&report);
    else if (report.state == NODE_LOG_NEW)
        puts("The log has no committed records yet.");
    else if (report.state == NODE_LOG_UNREADABLE)
        return enr_error("%s/ledger.wal: %s", config.directory, strerror(errno));
    else
        printf("%" PRIu64 " records are valid (%" PRIu64 " to %" PRIu64 ", %" PRIu64 " bytes).\n",
               report.records, report.first, report.last, report.bytes);
    if (!json && report.why && report.state != NODE_LOG_NEW)
        printf("%s at byte %" PRIu64 ": %s. Records up to %" PRIu64 " were confirmed.\n",
               report.state == NODE_LOG_TORN      ? "The log has a torn write, as left by a crash,"
               : report.state == NODE_LOG_FOREIGN ? "The log cannot be used"
                                                  : "The log is damaged",
               report.bytes, report.why, report.promised);
    return report.state == NODE_LOG_DAMAGED      ? ENR_EXIT_VIOLATION
           : report.state == NODE_LOG_UNREADABLE ? ENR_EXIT_ERROR
           : report.state == NODE_LOG_FOREIGN    ? ENR_EXIT_ERROR
                                                 : ENR_EXIT_OK;
}
