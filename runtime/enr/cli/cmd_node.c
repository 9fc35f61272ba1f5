/* Commands that run and check a node: node, log and replay. */
#include "enr/cli/cli.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/node_commands.h"
#include "enr/cli/autostart.h"
#include "enr/platform/storage/wal.h"
#include "enr/base/common/private.h"
#include "enr/node/node.h"
#include "enr/platform/storage/posix_disk.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

/* ---- enr node ---- */

static const char node_usage[] =
    "usage: enr node [OPTION]...\n"
    "       enr node install|uninstall\n"
    "\n"
    "Runs a node and its gateway until it receives SIGTERM or SIGINT. SIGHUP reloads the\n"
    "gateway's settings. 'enr init' and 'enr join' write the configuration.\n"
    "\n"
    "'install' makes the node a service of systemd or launchd that starts with the machine.\n"
    "'uninstall' stops and removes that service, and keeps the node's data.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "      --log-format F  text (default) or json\n"
    "      --log-level L   debug, info (default), warn or error\n"
    "  -h, --help          show this help\n"
    "\n"
    "If ENR_RECORD names a file, the node records its input there for 'enr dev replay'.\n";

static int run_node(const enr_Args *args)
{
    log_Logger logger = {0};
    const char *format = enr_option(args, "log-format"), *level = enr_option(args, "log-level");
    if (format && !log_parse_format(format, &logger.format))
        return enr_error("invalid --log-format '%s': expected text or json", format);
    if (level && !log_parse_level(level, &logger.min_level))
        return enr_error("invalid --log-level '%s': expected debug, info, warn or error", level);
    return enr_has_config(args) ? node_run(args->config, getenv("ENR_RECORD"), NULL, &logger)
                                : ENR_EXIT_ERROR;
}

int cmd_node(int argc, char **argv)
{
    static const struct {
        enr_Syntax syntax;
        int (*run)(const char *config_path);
    } subcommands[] = {{{"install", 0, 0, ""}, enr_install_service},
                       {{"uninstall", 0, 0, ""}, enr_uninstall_service}};
    enr_Args args;
    if (!enr_parse(argc, argv, node_usage, 0, 1, &args))
        return args.code;
    if (!args.count)
        return run_node(&args);
    int i = ENR_SUBCOMMAND(&args, subcommands);
    return i < 0 || !enr_has_config(&args) ? ENR_EXIT_ERROR : subcommands[i].run(args.config);
}

/* ---- enr dev replay ---- */

static const char replay_usage[] =
    "usage: enr dev replay FILE\n"
    "\n"
    "Replays the input that a node recorded (see ENR_RECORD in 'enr node --help'), and compares\n"
    "the final state with the recorded state.\n"
    "\n"
    "Exit status: 0 if the states match, 1 if they differ, 2 if FILE is not a recording or ends\n"
    "before the final hash, as it does when the node was killed.\n";

int cmd_replay(int argc, char **argv)
{
    enr_Args args;
    return enr_parse(argc, argv, replay_usage, 1, 1, &args) ? node_replay(*args.words) : args.code;
}

/* ---- enr admin log verify ---- */

static const char log_usage[] =
    "usage: enr admin log verify [--config FILE] [--json]\n"
    "       enr admin log trust [--config FILE]\n"
    "\n"
    "Verifies the length, checksum and sequence of every record in the node's write-ahead log.\n"
    "The node may be running.\n"
    "\n"
    "A node whose data directory was copied or restored does not vote until enough other voters\n"
    "have responded. If they are lost, stop the node and run 'enr admin log trust' to declare\n"
    "that the copy is current. If it is not, confirmed payments can be lost.\n"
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

static bool is_intact(const node_LogReport *report)
{
    return report->state == NODE_LOG_GOOD || report->state == NODE_LOG_TORN;
}

static int trust_logs(const char *directory, const uint64_t *regions, size_t count)
{
    node_PosixDisk posix;
    node_Disk *disk = node_posix_disk(&posix, directory);
    node_LogReport report;
    bool has_log = false;
    int lock = enr_lock_directory(directory), code = ENR_EXIT_OK;
    if (lock < 0)
        return ENR_EXIT_ERROR;
    for (size_t i = 0; i < count && !code; i++) {
        node_log_check(disk, regions[i], &report, NULL);
        has_log |= is_intact(&report);
        if (is_intact(&report) && !node_log_trust(disk, &report))
            code = enr_error("%s/%s: %s", directory, report.name, strerror(errno));
    }
    close(lock);
    if (!has_log)
        return enr_error("this node has no intact log; see 'enr admin log verify'");
    if (!code)
        puts("The log counts as current. Start the node.");
    return code;
}

/* Stores the report of the first log that is not intact, or else of the last log. */
static void check_logs(const char *directory, const uint64_t *regions, size_t count,
                       node_LogReport *report)
{
    node_PosixDisk posix;
    for (size_t i = 0; i < count; i++) {
        node_log_check(node_posix_disk(&posix, directory), regions[i], report, NULL);
        if (!is_intact(report) && report->state != NODE_LOG_NEW)
            return;
    }
}

int cmd_log(int argc, char **argv)
{
    enr_Args args;
    node_Config config;
    node_LogReport report;
    if (!enr_parse(argc, argv, log_usage, 0, 1, &args))
        return args.code;
    bool json = enr_option(&args, "json"), trusts = args.count && !strcmp(*args.words, "trust");
    if (!trusts && (!args.count || strcmp(*args.words, "verify") != 0))
        return enr_error(
            "expected 'enr admin log verify' or 'enr admin log trust'; see 'enr admin log --help'");
    if (sodium_init() < 0 || !enr_read_config(&args, &config))
        return ENR_EXIT_ERROR;
    uint64_t regions[NODE_MAX_LOGS];
    size_t count = node_log_regions(config.directory, config.record.region.value, regions);
    if (trusts)
        return trust_logs(config.directory, regions, count);
    check_logs(config.directory, regions, count, &report);
    if (json)
        print_log_json(&report);
    else if (report.state == NODE_LOG_NEW)
        puts("The log has no committed records yet.");
    else if (report.state == NODE_LOG_UNREADABLE)
        return enr_error("%s/%s: %s", config.directory, report.name, strerror(errno));
    else
        printf("%" PRIu64 " %s valid (%" PRIu64 " to %" PRIu64 ", %" PRIu64 " bytes).\n",
               report.records, report.records == 1 ? "record is" : "records are", report.first,
               report.last, report.bytes);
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
