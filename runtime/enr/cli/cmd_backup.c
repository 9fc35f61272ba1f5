/* enr backup and enr restore: copy a node's data directory, and restore its ledger from a copy. */
#include "enr/platform/blobs/store.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/private.h"
#include "enr/base/os/files.h"
#include "enr/platform/storage/directory_format.h"
#include "enr/platform/storage/local_store.h"
#include "enr/platform/storage/posix_disk.h"
#include "enr/platform/storage/wal.h"
#include "enr/platform/identity/rekey.h"
#include "enr/platform/identity/setup.h"
#include "enr/cluster/recovery/snapshots.h"
#include "enr/platform/tlog/backup.h"
#include "enr/platform/tlog/files.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define MAX_FILE_BYTES ((size_t)4 << 30)

static const char backup_usage[] =
    "usage: enr backup DIR [--config FILE]\n"
    "\n"
    "Copies the node's key, signed logs, ledger and Spirits to the new directory DIR. The node\n"
    "may be running. The backup contains the private key, so protect it like the node itself.\n"
    "It does not contain root.key and audit.key, which belong on another machine.\n"
    "\n"
    "To restore a node that has peers, use the backup as its data directory. The node rejoins as\n"
    "a new member of its Raft group, and fetches the current ledger.\n";

static const char restore_usage[] =
    "usage: enr restore DIR [--config FILE]\n"
    "\n"
    "Restores the ledger of a single-node network from the backup in DIR. A node in a larger\n"
    "network needs no restore: it fetches the current ledger from its peers.\n"
    "The node must be stopped, and DIR must be a backup of this node.\n";

/* Copies the file `source` to the file `name` in the directory `to`. */
static bool copy_as(const char *source, const char *to, const char *name, bool required)
{
    char path[NODE_PATH];
    node_Bytes bytes;
    if (!os_read_file(source, MAX_FILE_BYTES, &bytes)) {
        if (errno == ENOENT && !required)
            return true;
        enr_error("%s: %s", source, strerror(errno));
        return false;
    }
    snprintf(path, sizeof path, "%s/%s", to, name);
    bool ok = os_write_file(path, bytes.data, bytes.len, 0600);
    if (!ok)
        enr_error("%s: %s", path, strerror(errno));
    node_bytes_free(&bytes);
    return ok;
}

static bool copy_file(const char *from, const char *to, const char *name, bool required)
{
    char path[NODE_PATH];
    snprintf(path, sizeof path, "%s/%s", from, name);
    return copy_as(path, to, name, required);
}

/* Copies the node's key to node.key in the backup, wherever the setting node.key_file puts it. */
static bool copy_key(const node_Config *config, const char *to)
{
    char path[NODE_PATH + sizeof ".new"];
    node_data_path(config, "node.key", path);
    if (strcmp(path, config->key_file) != 0)
        puts("The backup stores the key as node.key. To use it, set node.key_file to that name.");
    snprintf(path, sizeof path, "%s.new", config->key_file);
    return copy_as(config->key_file, to, "node.key", true) &&
           copy_as(path, to, "node.key.new", false);
}

static void check_log(const char *directory, uint64_t region, node_LogReport *report)
{
    node_PosixDisk disk;
    node_log_check(node_posix_disk(&disk, directory), region, report, NULL);
}

/* Copies a replica's durable index and then its log. The order matters because the node may be
   writing at the same time: the copied log may be ahead of the copied index, but must never be
   behind it. */
static bool copy_replica(const char *from, const char *to, uint64_t region, node_LogReport *report)
{
    check_log(from, region, report);
    if (!copy_file(from, to, report->index_name, true) || !copy_file(from, to, report->name, true))
        return false;
    check_log(to, region, report);
    if (report->state == NODE_LOG_GOOD || report->state == NODE_LOG_TORN)
        return true;
    enr_error("the ledger in %s is unusable: %s", from,
              report->why ? report->why : "it has no committed records");
    return false;
}

/* Parses the single directory argument and reads the configuration. Returns false if the command
   must exit at once, with the exit status in *code. */
static bool parse_arguments(int argc, char **argv, const char *usage, char path[NODE_PATH],
                            node_Config *config, const char **directory, int *code)
{
    int arg_count = enr_read_config_option(argc, argv, usage, path, NULL);
    *code = arg_count == -1 ? ENR_EXIT_OK : ENR_EXIT_ERROR;
    if (arg_count != 1) {
        if (arg_count != -1)
            enr_error(
                "'enr %s' expects one directory; write a name that starts with '-' as ./-name",
                argv[0]);
        return false;
    }
    *directory = argv[optind];
    return sodium_init() >= 0 && node_read_config(path, config);
}

static bool has_key(const char *directory, const char *name, const node_PublicKey *key)
{
    char path[NODE_PATH];
    node_Identity identity = {0};
    snprintf(path, sizeof path, "%s/%s", directory, name);
    bool is_same = node_read_key(path, &identity) && !memcmp(&identity.key, key, sizeof *key);
    node_identity_end(&identity);
    return is_same;
}

/* A running node does not read its key and its snapshots again, so it works even if those files are
   damaged. The backup would then be useless, and might replace a good one. */
static bool check_copies(const node_Config *config, const char *to, const node_Peers *peers)
{
    const node_PublicKey *key = &node_self(peers)->key;
    if (!has_key(to, "node.key", key) && !has_key(to, "node.key.new", key)) {
        enr_error("%s is not this node's current key; copy it from an earlier backup",
                  config->key_file);
        return false;
    }
    dol_Context *ctx = node_new_context();
    recovery_subsystem_Call stored;
    uint32_t rejected;
    const char *why = recovery_read_snapshots(ctx, to, peers, &stored, &rejected);
    if (why || rejected)
        enr_error("%s/%s: %s. Remove it and restart the node, which replaces it", config->directory,
                  RECOVERY_SNAPSHOTS_FILE, why ? why : "a signature is invalid");
    dol_context_free(ctx);
    return !why && !rejected;
}

/* Copies the signed logs, and checks the files that were copied before against them. */
static bool copy_signed_logs(const node_Config *config, const char *to)
{
    node_RosterCopy copy;
    bool ok =
        node_read_whole_roster(config->directory, &copy) && check_copies(config, to, &copy.peers);
    if (ok && !(ok = tlog_backup(copy.roster.logs, to)))
        enr_error("%s", tlog_error(copy.roster.logs));
    node_close_roster(&copy);
    return ok;
}

static bool copy_local_store(const char *from, const char *to)
{
    node_LocalStore *store = node_local_open(from);
    bool ok = node_local_copy(store, to) || enr_error("%s", node_local_error(store)) == ENR_EXIT_OK;
    node_local_close(store);
    return ok;
}

/* Copies the node's files into the directory `to`. Stores the number of the last record of the
   ledger in *last, which stays unchanged if the node has no replica. */
static bool copy_node(const char *config_path, const node_Config *config, const char *to,
                      uint64_t *last)
{
    static const char *const files[] = {"node.id", "voters", "snapshots", "format"};
    node_LogReport report;
    bool ok = copy_key(config, to) && copy_as(config_path, to, "enr.toml", true) &&
              copy_file(config->directory, to, "network", true);
    for (size_t i = 0; ok && i < DOL_COUNT(files); i++)
        ok = copy_file(config->directory, to, files[i], false);
    if (!ok || !copy_signed_logs(config, to) || !copy_local_store(config->directory, to))
        return false;
    if (!blobs_copy(config->directory, to))
        return enr_error("cannot copy blobs/: %s", strerror(errno)) == ENR_EXIT_OK;
    uint64_t regions[NODE_MAX_LOGS];
    size_t count = node_log_regions(config->directory, config->record.region.value, regions);
    for (size_t i = 0; i < count; i++) {
        check_log(config->directory, regions[i], &report);
        if (report.state == NODE_LOG_NEW)
            continue;
        if (!copy_replica(config->directory, to, regions[i], &report))
            return false;
        *last = report.last;
    }
    return true;
}

/* Like copy_node, but creates `to`, and only once the copy is complete. An interrupted copy would
   look like the backup of a node without a replica. */
static bool write_backup(const char *config_path, const node_Config *config, const char *to,
                         uint64_t *last)
{
    char partial[NODE_PATH];
    struct stat info;
    size_t len = strlen(to);
    while (len > 1 && to[len - 1] == '/')
        len--;
    snprintf(partial, sizeof partial, "%.*s.partial-XXXXXX", (int)len, to);
    bool exists = lstat(to, &info) == 0;
    if (exists || !mkdtemp(partial)) {
        enr_error("%s: %s", to, strerror(exists ? EEXIST : errno));
        return false;
    }
    if (copy_node(config_path, config, partial, last)) {
        if (rename(partial, to) == 0 && os_sync_directory(partial))
            return true;
        enr_error("%s: %s", to, strerror(errno));
    }
    tlog_remove_tree(partial);
    return false;
}

int cmd_backup(int argc, char **argv)
{
    node_Config config;
    char path[NODE_PATH];
    const char *to;
    uint64_t last = 0;
    int code;
    if (!parse_arguments(argc, argv, backup_usage, path, &config, &to, &code))
        return code;
    if (!write_backup(path, &config, to, &last))
        return ENR_EXIT_ERROR;
    if (last)
        printf("Backed up the node to %s, with its ledger up to record %" PRIu64 ".\n", to, last);
    else
        printf("Backed up the node to %s. It has no replica of the ledger.\n", to);
    return ENR_EXIT_OK;
}

/* Fails unless this is the network's only node, so that no other replica of the ledger exists. */
static bool check_alone(const node_Config *config)
{
    node_RosterCopy copy;
    bool alone = node_read_roster(config->directory, &copy);
    for (size_t i = 0; alone && i < copy.peers.count; i++) {
        alone = copy.peers.list[i]->revoked || copy.peers.list[i] == node_self(&copy.peers);
        if (!alone)
            enr_error("this node has peers: start it, and it fetches the ledger from them");
    }
    node_close_roster(&copy);
    return alone;
}

/* Removes the SQLite export, the certified voters and the signed snapshots, which may be ahead of
   the restored ledger. The node recreates them. */
static bool remove_derived_files(const node_Config *config)
{
    static const char *const files[] = {"ledger.sqlite", "ledger.sqlite-wal", "ledger.sqlite-shm",
                                        "voters", RECOVERY_SNAPSHOTS_FILE};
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

/* Whether the file `name` is readable in both directories and has the same contents. */
static bool has_same_file(const char *directory, const char *other, const char *name)
{
    node_PosixDisk posix;
    node_Bytes first = {0}, second = {0};
    node_Disk *disk = node_posix_disk(&posix, directory);
    bool is_same = disk->read(disk, name, MAX_FILE_BYTES, &first);
    disk = node_posix_disk(&posix, other);
    is_same = is_same && disk->read(disk, name, MAX_FILE_BYTES, &second) &&
              first.len == second.len && !memcmp(first.data, second.data, first.len);
    node_bytes_free(&first);
    node_bytes_free(&second);
    return is_same;
}

/* Returns the number of certified voters that a directory has recorded for a region, or 0. */
static uint32_t count_voters(const char *directory, uint64_t region)
{
    dol_Context *ctx = node_new_context();
    recovery_Voters known = recovery_read_voters(ctx, directory);
    uint32_t count = 0;
    for (uint32_t i = 0; i < known.len; i++)
        if (known.entries[i].key.value == region && known.entries[i].value.latest.some)
            count = known.entries[i].value.latest.value.claim.voters.len;
    dol_context_free(ctx);
    return count;
}

/* Returns the exit status. The caller must have locked the data directory. */
static int restore_ledger(const node_Config *config, const char *from)
{
    char id[NODE_ID + 1], error[NODE_FORMAT_ERROR_BYTES];
    node_LogReport report;
    uint64_t region = config->record.region.value;
    if (!node_check_directory_format(config->directory, config->format, error) ||
        !node_check_directory_format(from, config->format, error))
        return enr_error("%s", error);
    check_log(config->directory, region, &report);
    if (report.state == NODE_LOG_GOOD || report.state == NODE_LOG_TORN)
        return enr_error("this node's ledger is intact; nothing was changed");
    if (report.state == NODE_LOG_FOREIGN)
        return enr_error("this node's ledger was written by another version of enr; run the node "
                         "with that version. Nothing was changed");
    const node_LogReport damaged = report;
    check_log(from, region, &report);
    if (report.state != NODE_LOG_GOOD && report.state != NODE_LOG_TORN)
        return enr_error("%s does not contain a usable ledger", from);
    if (!has_same_file(config->directory, from, "network"))
        return enr_error(
            "%s is not a backup of this network, or predates 'enr recover'; nothing was changed",
            from);
    if (!node_own_id(config->directory, id) || !node_is_member(id, report.member))
        return enr_error(
            "%s is not a backup of this node; nothing was changed. To run the node that it "
            "belongs to, use it as the data directory",
            from);
    /* One of two voters can evict the other, which is revoked. */
    if (count_voters(from, region) > 2)
        return enr_error("the ledger in %s needs a majority of voters that are gone; nothing was "
                         "changed. Use a later backup, or 'enr recover'",
                         from);
    /* The ledger comes last, because the command refuses to run again once that is intact. */
    if (!remove_derived_files(config))
        return ENR_EXIT_ERROR;
    node_PosixDisk disk;
    if (!node_log_quarantine(node_posix_disk(&disk, config->directory), &damaged,
                             (uint64_t)time(NULL)))
        return enr_error("cannot rename the damaged ledger: %s", strerror(errno));
    if (!copy_replica(from, config->directory, region, &report))
        return ENR_EXIT_ERROR;
    if (!node_log_trust(&disk.disk, &report))
        return enr_error("%s/%s: %s", config->directory, report.name, strerror(errno));
    printf("Restored the ledger up to record %" PRIu64 ". Later payments are lost.\n", report.last);
    return ENR_EXIT_OK;
}

int cmd_restore(int argc, char **argv)
{
    node_Config config;
    char path[NODE_PATH];
    const char *from;
    int code;
    if (!parse_arguments(argc, argv, restore_usage, path, &config, &from, &code))
        return code;
    if (!check_alone(&config))
        return ENR_EXIT_ERROR;
    int lock = node_lock_directory(config.directory);
    if (lock < 0)
        return ENR_EXIT_ERROR;
    code = restore_ledger(&config, from);
    close(lock);
    return code;
}
