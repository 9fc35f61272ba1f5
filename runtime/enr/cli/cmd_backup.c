/* enr backup and enr restore: copy the folder of a node, even while the node runs. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/storage/wal.h"
#include "enr/identity/peers.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAX_BYTES ((size_t)4 << 30)

static const char backup_usage[] =
    "usage: enr backup FOLDER [--config FILE]\n"
    "\n"
    "Copies all that a node needs into a new folder, also while it runs: its key, the\n"
    "addresses of other nodes, and the books. Keep the copy as safe as the node.\n";

static const char restore_usage[] =
    "usage: enr restore FOLDER [--config FILE]\n"
    "\n"
    "Restores the books of the only node of a network from a backup. In a larger\n"
    "network nothing has to be restored: the other nodes have newer books.\n";

static bool copy_file(const char *from, const char *to, const char *name, bool needed)
{
    char path[NODE_PATH];
    node_Bytes bytes;
    snprintf(path, sizeof path, "%s/%s", from, name);
    if (!node_read_file(path, MAX_BYTES, &bytes)) {
        if (errno == ENOENT && !needed)
            return true;
        enr_error("%s: %s", path, strerror(errno));
        return false;
    }
    snprintf(path, sizeof path, "%s/%s", to, name);
    bool good = node_write_file(path, bytes.data, bytes.len, 0600);
    if (!good)
        enr_error("%s: %s", path, strerror(errno));
    node_bytes_free(&bytes);
    return good;
}

/* Copies the mark before the log, because the log may be ahead of the mark but never behind it. */
static bool copy_replica(const char *from, const char *to, node_LogReport *report)
{
    if (!copy_file(from, to, "ledger.durable", true) || !copy_file(from, to, "ledger.wal", true))
        return false;
    node_log_check(to, report, NULL);
    if (report->state == NODE_LOG_GOOD || report->state == NODE_LOG_TORN)
        return true;
    enr_error("the books in %s cannot be used: %s", from,
              report->why ? report->why : "nothing was confirmed yet");
    return false;
}

/* Reads the only argument of the command line, and the configuration. If it returns false, *code is
   the exit status. */
static bool read_words(int argc, char **argv, const char *usage, node_Config *config,
                       const char **word, int *code)
{
    char path[NODE_PATH];
    int words = enr_read_config_option(argc, argv, usage, path, NULL);
    *code = words == -1 ? ENR_EXIT_OK : ENR_EXIT_ERROR;
    if (words != 1) {
        if (words != -1)
            enr_error("'enr %s' wants one folder; one that begins with '-' is written ./-name",
                      argv[0]);
        return false;
    }
    *word = argv[optind];
    return sodium_init() >= 0 && node_read_config(path, config);
}

int cmd_backup(int argc, char **argv)
{
    static const char *const files[] = {"admission", "api.token",    "enr.toml",       "peers",
                                        "revoked",   "node.key.new", "node.key.change"};
    node_Config config;
    node_LogReport report;
    const char *to;
    int code;
    if (!read_words(argc, argv, backup_usage, &config, &to, &code))
        return code;
    if (mkdir(to, 0700) != 0)
        return enr_error("%s: %s", to, strerror(errno));
    bool good = copy_file(config.directory, to, "node.key", true) &&
                copy_file(config.directory, to, "network", true);
    for (size_t i = 0; good && i < DOL_COUNT(files); i++)
        good = copy_file(config.directory, to, files[i], false);
    if (!good || !copy_replica(config.directory, to, &report))
        return ENR_EXIT_ERROR;
    printf("%s has the node, and its books up to record %" PRIu64 ".\n", to, report.last);
    return ENR_EXIT_OK;
}

/* Whether no other node can have a copy of the books. */
static bool is_alone(const node_Config *config)
{
    char path[NODE_PATH];
    node_Bytes text;
    node_Network network;
    unsigned line;
    node_data_path(config, "network", path);
    if (!node_read_file(path, MAX_BYTES, &text))
        return false;
    bool alone = node_read_network((char *)text.data, &network, &line) && network.count == 1;
    free(network.founders);
    node_bytes_free(&text);
    node_data_path(config, "peers", path);
    if (node_read_file(path, MAX_BYTES, &text))
        alone &= text.len <= NODE_RECORD;
    node_bytes_free(&text);
    return alone;
}

/* Removes the file for queries, because it has orders that the restored books do not contain. The
   node writes another one. */
static bool forget_orders(const node_Config *config)
{
    static const char *const files[] = {"ledger.sqlite", "ledger.sqlite-wal", "ledger.sqlite-shm"};
    char path[NODE_PATH];
    for (size_t i = 0; i < DOL_COUNT(files); i++) {
        node_data_path(config, files[i], path);
        if (unlink(path) != 0 && errno != ENOENT) {
            enr_error("%s: %s", path, strerror(errno));
            return false;
        }
    }
    return true;
}

int cmd_restore(int argc, char **argv)
{
    node_Config config;
    node_LogReport report;
    const char *from;
    int code;
    if (!read_words(argc, argv, restore_usage, &config, &from, &code))
        return code;
    if (!is_alone(&config))
        return enr_error("this node is not alone: start it, and it gets the books from the others");
    node_log_check(config.directory, &report, NULL);
    if (report.state == NODE_LOG_GOOD || report.state == NODE_LOG_TORN)
        return enr_error("the books of this node are good; nothing was changed");
    if (report.state == NODE_LOG_FOREIGN)
        return enr_error("another version of enr has written the books of this node: start it with "
                         "that one. Nothing was changed");
    node_log_check(from, &report, NULL);
    if (report.state != NODE_LOG_GOOD && report.state != NODE_LOG_TORN)
        return enr_error("%s has no good books", from);
    if (!node_log_quarantine(config.directory))
        return enr_error("the damaged books cannot be renamed: %s", strerror(errno));
    if (!copy_replica(from, config.directory, &report) || !forget_orders(&config))
        return ENR_EXIT_ERROR;
    printf("The books are back, up to record %" PRIu64 ". What was paid later is lost.\n",
           report.last);
    return ENR_EXIT_OK;
}
