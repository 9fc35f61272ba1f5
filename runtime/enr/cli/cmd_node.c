/* The commands that set up a node and run it: init, invite, join, node, log and replay. */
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

enum { TOKEN_TTL = 3600 };

void enr_default_config(char path[NODE_PATH])
{
    const char *named = getenv("ENR_CONFIG"), *home = getenv("HOME");
    if (named && *named)
        snprintf(path, NODE_PATH, "%s", named);
    else
        snprintf(path, NODE_PATH, "%s/.enr/enr.toml", home ? home : ".");
}

/* ---- enr node ---- */

static const char node_usage[] =
    "usage: enr node [OPTION]...\n"
    "\n"
    "Runs a node until it gets SIGTERM or SIGINT, with its gateway if the configuration has the\n"
    "part [gateway]. 'enr init' and 'enr join' write the configuration.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   enr.toml ($ENR_CONFIG, or ~/.enr/enr.toml)\n"
    "      --log-format F  text (default) or json\n"
    "      --log-level L   debug, info (default), warn or error\n"
    "  -h, --help          print this\n"
    "\n"
    "If ENR_RECORD names a file, the node records its input there; 'enr replay' repeats the run.\n";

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
    if (!gateway_start(path, enr_load_rule, &gateway))
        return ENR_EXIT_ERROR;
    const node_Plugin companion = {.show = gateway_show, .user = gateway};
    int code = node_run(path, record, gateway ? &companion : NULL, logger);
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
        return enr_error("%s has a part [gateway], and this build has no gateway: configure says "
                         "what it needs",
                         path);
    return node_run(path, record, NULL, logger);
}
#endif

/* ---- enr init, enr invite, enr join ---- */

static const char init_usage[] =
    "usage: enr init [OPTION]...\n"
    "\n"
    "Founds a network: writes enr.toml and a key for its first node, and prints the command\n"
    "with which another machine joins.\n"
    "\n"
    "options:\n"
    "  -d, --data-dir DIR        where the node keeps everything (~/.enr)\n"
    "  -a, --address HOST:PORT where other nodes reach it (this machine's, port 7946)\n"
    "      --http HOST:PORT    its page, for this machine only (127.0.0.1:7947)\n"
    "      --region N          the region that it founds (0)\n"
    "      --balance N         credits of the first node (1000000)\n"
    "  -h, --help              print this\n";

static const char join_usage[] =
    "usage: enr join ADDRESS TOKEN [OPTION]...\n"
    "\n"
    "Makes this machine a node of the network, and runs it. 'enr invite' on a node that\n"
    "belongs to the network prints this command with a token.\n"
    "\n"
    "options:\n"
    "  -d, --data-dir DIR        where the node keeps everything (~/.enr)\n"
    "  -a, --address HOST:PORT where other nodes reach it (this machine's, port 7946)\n"
    "      --http HOST:PORT    its page, for this machine only (127.0.0.1:7947)\n"
    "      --region N          the region to which it belongs (0)\n"
    "      --new-region             it opens the books of that region, which must be new\n"
    "      --no-start          only write the folder\n"
    "  -h, --help              print this\n";

typedef struct Place {
    char directory[NODE_PATH - 100], address[100], http[100];
    uint64_t balance, region;
    bool no_start, found;
} Place;

static int read_place(int argc, char **argv, const char *usage, bool joins, Place *place)
{
    enum { HTTP = 256, BALANCE, NO_START, REGION, FOUND };
    static const struct option names[] = {{"data-dir", required_argument, NULL, 'd'},
                                          {"address", required_argument, NULL, 'a'},
                                          {"http", required_argument, NULL, HTTP},
                                          {"balance", required_argument, NULL, BALANCE},
                                          {"no-start", no_argument, NULL, NO_START},
                                          {"region", required_argument, NULL, REGION},
                                          {"new-region", no_argument, NULL, FOUND},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    const char *home = getenv("HOME");
    char host[80];
    int c;
    *place = (Place){.http = "127.0.0.1:7947", .balance = 1000000};
    node_own_host(host);
    snprintf(place->address, sizeof place->address, "%s:7946", host);
    snprintf(place->directory, sizeof place->directory, "%s/.enr", home ? home : ".");
    while ((c = getopt_long(argc, argv, "d:a:h", names, NULL)) != -1) {
        switch (c) {
        case 'd': snprintf(place->directory, sizeof place->directory, "%s", optarg); break;
        case 'a': snprintf(place->address, sizeof place->address, "%s", optarg); break;
        case HTTP: snprintf(place->http, sizeof place->http, "%s", optarg); break;
        case BALANCE:
            if (joins || !enr_read_number(optarg, UINT64_C(1) << 53, &place->balance))
                return enr_error("'--balance %s' is no whole number for 'enr init'", optarg);
            break;
        case REGION:
            if (!enr_read_number(optarg, UINT32_MAX, &place->region))
                return enr_error("'--region %s' is not the number of a region", optarg);
            break;
        case FOUND: place->found = joins; break;
        case NO_START: place->no_start = joins; break;
        case 'h': fputs(usage, stdout); return -1;
        default: return ENR_EXIT_ERROR;
        }
    }
    struct sockaddr_in6 address;
    if (!node_read_address(place->address, &address))
        return enr_error("'%s' is not an address; one is written 10.0.0.1:7946", place->address);
    if (!node_read_address(place->http, &address))
        return enr_error("'%s' is not an address; one is written 127.0.0.1:7947", place->http);
    return ENR_EXIT_OK;
}

static int print_invitation(const char *directory, const node_Identity *me, const char *address)
{
    char *token = node_invite(directory, me, TOKEN_TTL);
    if (!token)
        return enr_error("%s/invitations: %s", directory, strerror(errno));
    printf("Another machine joins with this command. It works once, within an hour:\n\n"
           "    enr join %s %s\n\n",
           address, token);
    free(token);
    return ENR_EXIT_OK;
}

int cmd_init(int argc, char **argv)
{
    Place place;
    node_Identity me;
    node_Founder founder;
    int code = read_place(argc, argv, init_usage, false, &place);
    if (code)
        return code == -1 ? ENR_EXIT_OK : code;
    if (optind < argc)
        return enr_error("'%s' is no option; 'enr init --help' lists them", argv[optind]);
    if (sodium_init() < 0 ||
        !node_write_directory(place.directory, place.address, place.http, place.region, &me))
        return ENR_EXIT_ERROR;
    founder.region = place.region;
    memcpy(founder.key, me.key, NODE_KEY);
    node_read_address(place.address, &founder.address);
    node_Network network = {
        .balance = place.balance, .reserve = place.balance, .founders = &founder, .count = 1};
    if (!node_write_founding(place.directory, &network, true))
        return ENR_EXIT_ERROR;
    printf("The node %s is ready. Run it:\n\n    enr node --config %s/enr.toml\n\n", me.name,
           place.directory);
    return print_invitation(place.directory, &me, place.address);
}

static const char invite_usage[] =
    "usage: enr invite [--config FILE]\n"
    "\n"
    "Prints the command with which another machine joins. Its token works once, within an\n"
    "hour.\n";

int cmd_invite(int argc, char **argv)
{
    char path[NODE_PATH], address[80];
    node_Config config;
    node_Identity me;
    int words = enr_read_config_option(argc, argv, invite_usage, path, NULL);
    if (words)
        return words == -1 ? ENR_EXIT_OK : enr_error("'enr invite --help' tells how it is used");
    if (sodium_init() < 0 || !node_read_config(path, &config))
        return ENR_EXIT_ERROR;
    if (!node_own_key(&config, &me))
        return enr_error("%s: %s", config.key_file, strerror(errno));
    node_show_address(&config.address, address, sizeof address);
    return print_invitation(config.directory, &me, address);
}

int cmd_join(int argc, char **argv)
{
    Place place;
    node_Identity me;
    char path[NODE_PATH];
    int code = read_place(argc, argv, join_usage, true, &place);
    if (code)
        return code == -1 ? ENR_EXIT_OK : code;
    if (argc - optind != 2)
        return enr_error("'enr join' needs an address and a token, as 'enr invite' prints them");
    if (sodium_init() < 0 ||
        !node_write_directory(place.directory, place.address, place.http, place.region, &me) ||
        !node_join(place.directory, &me, argv[optind], argv[optind + 1], place.found, place.region))
        return ENR_EXIT_ERROR;
    snprintf(path, sizeof path, "%s/enr.toml", place.directory);
    if (!place.no_start)
        return enr_run_node(path, getenv("ENR_RECORD"), &(log_Logger){0});
    printf("The node %s belongs to the network. Run it:\n\n    enr node --config %s\n", me.name,
           path);
    return ENR_EXIT_OK;
}

/* ---- enr replay ---- */

static const char replay_usage[] =
    "usage: enr replay FILE\n"
    "\n"
    "Repeats a run of a node from the input that it has recorded (see ENR_RECORD), and\n"
    "compares the state at the end.\n"
    "\n"
    "Exit status: 0; 1: the state differs; 2: the file is not such a recording.\n";

int cmd_replay(int argc, char **argv)
{
    if (argc == 2 && (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h"))) {
        fputs(replay_usage, stdout);
        return ENR_EXIT_OK;
    }
    return argc == 2 ? node_replay(argv[1]) : enr_error("'enr replay' wants one file");
}

/* ---- enr log verify ---- */

static const char log_usage[] =
    "usage: enr log verify [--config FILE] [--json]\n"
    "\n"
    "Reads the books of a node, whether it runs or not, and checks every record: its length,\n"
    "its checksum, and that it follows the one before.\n"
    "\n"
    "Exit status: 0; 1: the log is damaged; 2: it cannot be read, or\n"
    "another version of enr has written it.\n";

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

int cmd_log(int argc, char **argv)
{
    char path[NODE_PATH];
    node_Config config;
    node_LogReport report;
    bool json = false;
    int rest = enr_read_config_option(argc, argv, log_usage, path, &json);
    if (rest == -1)
        return ENR_EXIT_OK;
    if (rest != 1 || strcmp(argv[optind], "verify") != 0)
        return enr_error("'enr log' knows 'verify'; 'enr log --help' tells more");
    if (sodium_init() < 0 || !node_read_config(path, &config))
        return ENR_EXIT_ERROR;
    node_log_check(config.directory, &report, NULL);
    if (json)
        print_log_json(&report);
    else if (report.state == NODE_LOG_NEW)
        puts("Nothing has been confirmed yet.");
    else if (report.state == NODE_LOG_UNREADABLE)
        return enr_error("%s/ledger.wal: %s", config.directory, strerror(errno));
    else
        printf("%" PRIu64 " records are good (%" PRIu64 " to %" PRIu64 ", %" PRIu64 " bytes).\n",
               report.records, report.first, report.last, report.bytes);
    if (!json && report.why && report.state != NODE_LOG_NEW)
        printf("%s at byte %" PRIu64 ": %s. Records up to %" PRIu64 " were confirmed.\n",
               report.state == NODE_LOG_TORN      ? "A torn end, as a crash leaves it,"
               : report.state == NODE_LOG_FOREIGN ? "It cannot be used"
                                                  : "It is damaged",
               report.bytes, report.why, report.promised);
    return report.state == NODE_LOG_DAMAGED      ? ENR_EXIT_VIOLATION
           : report.state == NODE_LOG_UNREADABLE ? ENR_EXIT_ERROR
           : report.state == NODE_LOG_FOREIGN    ? ENR_EXIT_ERROR
                                                 : ENR_EXIT_OK;
}
