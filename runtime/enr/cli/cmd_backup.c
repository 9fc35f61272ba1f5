/* enr admin backup and enr admin restore: copy a node's data directory, and restore it from a copy.
 */
#include "enr/cli/cli.h"
#include "enr/cli/checksums.h"
#include "enr/cli/copy.h"
#include "enr/cli/node_commands.h"
#include "enr/base/common/private.h"
#include "enr/base/os/files.h"
#include "enr/cli/titles.h"
#include "enr/host/durable.h"
#include "enr/host/inventory.h"
#include "enr/node/host.h"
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
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define MAX_FILE_BYTES ((size_t)4 << 30)

static const char backup_usage[] =
    "usage: enr admin backup DIR [--without-files] [--config FILE]\n"
    "\n"
    "Copies everything that the node has to the new directory DIR: its key, settings, notes, API\n"
    "keys, files, Spirits, partners and ledger. The node may be running. The backup contains the\n"
    "private key, so protect it like the node itself. It does not contain root.key and audit.key,\n"
    "which belong on another machine. 'enr admin restore' brings it back.\n"
    "\n"
    "options:\n"
    "      --without-files  omit the contents of the network's files, such as models\n"
    "  -c, --config FILE    configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help           show this help\n";

static const char restore_usage[] =
    "usage: enr admin restore DIR [--force] [--config FILE]\n"
    "\n"
    "Restores a node from the backup in DIR. On a new machine, where the data directory is\n"
    "missing or empty, it restores everything. The node then catches up with its peers.\n"
    "\n"
    "In an existing data directory, it restores only a missing memory.db, local.db, files or\n"
    "blobs, and the ledger of a single-node network if that is damaged. The node must be\n"
    "stopped, and DIR must be its backup. A damaged or incomplete backup is refused.\n"
    "\n"
    "options:\n"
    "      --force        restore the voter of two machines, although that can undo payments\n"
    "  -c, --config FILE  configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help         show this help\n";

/* An empty file that marks a data directory as an unfinished restore. */
#define RESTORING "restoring"

static const host_File local_store = {
    .name = "local.db", .title = "stores of Spirits", .is_database = true};

typedef struct Backup {
    const char *config_path;
    node_Config config;
    bool omits_large_files;
    uint64_t last_record; /* of the ledger, or 0 if the node has no replica */
    node_Bytes missing;   /* the titles of the entries whose content is not in the backup */
} Backup;

/* Copies the file `source` to the file `name` in the directory `to`. `from` is the directory whose
   owner has chosen the source. */
static bool copy_as(const char *from, const char *source, const char *to, const char *name,
                    bool required)
{
    char path[NODE_PATH];
    node_Bytes bytes;
    if (!required && access(source, F_OK) != 0 && errno == ENOENT)
        return true;
    if (!enr_read_source(from, source, MAX_FILE_BYTES, &bytes))
        return false;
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
    return copy_as(from, path, to, name, required);
}

/* Copies the node's key to node.key in the backup, wherever the setting node.key_file puts it. */
static bool copy_key(const node_Config *config, const char *to)
{
    char path[NODE_PATH + sizeof ".new"];
    node_data_path(config, "node.key", path);
    if (strcmp(path, config->key_file) != 0)
        puts("The backup stores the key as node.key. To use it, set node.key_file to that name.");
    snprintf(path, sizeof path, "%s.new", config->key_file);
    /* A key that is mounted may be root's. Without a second key, check_copies accepts no other
     * file. */
    return copy_as(access(path, F_OK) ? "/" : config->directory, config->key_file, to, "node.key",
                   true) &&
           copy_as(config->directory, path, to, "node.key.new", false);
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

/* Parses the single directory argument. Returns false if the command must exit at once, with the
   exit status in *code. */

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

/* A subsystem stores a content before the entry that names it, so the logs are copied first. */
static bool copy_subsystems(const Backup *backup, const char *to)
{
    const char *from = backup->config.directory;
    bool ok = enr_copy_declared(from, to, &local_store);
    for (const host_Storage *const *one = node_storages; ok && *one; one++)
        if ((*one)->file.name && !((*one)->file.is_large && backup->omits_large_files))
            ok = enr_copy_declared(from, to, &(*one)->file);
    return ok;
}

static bool list_missing(Backup *backup, const char *to)
{
    node_RosterCopy copy;
    host_Inventory inventory;
    bool ok = node_read_whole_roster(to, &copy);
    if (ok) {
        host_inventory_read(&inventory, node_storages, &copy.roster);
        host_list_missing(&inventory, to, &backup->missing);
        host_inventory_free(&inventory);
    }
    node_close_roster(&copy);
    return ok;
}

/* Copies the signed logs and what they refer to, and checks the earlier copies against them. */
static bool copy_signed_logs(Backup *backup, const char *to)
{
    const node_Config *config = &backup->config;
    node_RosterCopy copy;
    bool ok =
        node_read_whole_roster(config->directory, &copy) && check_copies(config, to, &copy.peers);
    if (ok && !(ok = tlog_backup(copy.roster.logs, to)))
        enr_error("%s", tlog_error(copy.roster.logs));
    ok = ok && copy_subsystems(backup, to);
    node_close_roster(&copy);
    return ok;
}

static bool copy_node(Backup *backup, const char *to)
{
    static const char *const files[] = {"node.id", "voters", "snapshots", "format"};
    const node_Config *config = &backup->config;
    node_LogReport report;
    bool ok = copy_key(config, to) && copy_as("/", backup->config_path, to, "enr.toml", true) &&
              copy_file(config->directory, to, "network", true);
    for (size_t i = 0; ok && i < DOL_COUNT(files); i++)
        ok = copy_file(config->directory, to, files[i], false);
    if (!ok || !copy_signed_logs(backup, to))
        return false;
    uint64_t regions[NODE_MAX_LOGS];
    size_t count = node_log_regions(config->directory, config->record.region.value, regions);
    for (size_t i = 0; i < count; i++) {
        check_log(config->directory, regions[i], &report);
        if (report.state == NODE_LOG_NEW)
            continue;
        if (!copy_replica(config->directory, to, regions[i], &report))
            return false;
        backup->last_record = report.last;
    }
    return enr_write_checksums(to) && list_missing(backup, to) && enr_sync_copies(to);
}

static bool is_inside(const char *path, const char *directory)
{
    char inner[PATH_MAX], outer[PATH_MAX];
    return realpath(path, inner) && realpath(directory, outer) &&
           !strncmp(inner, outer, strlen(outer)) && inner[strlen(outer)] == '/';
}

/* Like copy_node, but creates `to`, and only once the copy is complete. An interrupted copy would
   look like the backup of a node without a replica. */
static bool write_backup(Backup *backup, const char *to)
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
    if (is_inside(partial, backup->config.directory)) {
        enr_error("%s is in the data directory; choose a place on another disk", to);
    } else if (copy_node(backup, partial)) {
        if (rename(partial, to) == 0 && os_sync_directory(partial))
            return true;
        enr_error("%s: %s", to, strerror(errno));
    }
    os_remove_tree(partial);
    return false;
}

int cmd_backup(int argc, char **argv)
{
    enr_Args args;
    if (!enr_parse(argc, argv, backup_usage, 1, 1, &args) || sodium_init() < 0)
        return args.code;
    const char *to = *args.words;
    Backup backup = {.config_path = args.config,
                     .omits_large_files = enr_option(&args, "without-files")};
    bool ok = enr_read_config(&args, &backup.config) && write_backup(&backup, to);
    if (ok && backup.last_record)
        printf("Backed up the node to %s, with its ledger up to record %" PRIu64 ".\n", to,
               backup.last_record);
    else if (ok)
        printf("Backed up the node to %s. It has no replica of the ledger.\n", to);
    if (ok)
        enr_print_titles(
            stdout,
            backup.omits_large_files
                ? "The backup omits the contents of:"
                : "The backup omits the contents of these, because this node has no intact copy. "
                  "A\nrunning node fetches notes by itself, and files with 'enr file get':",
            &backup.missing);
    node_bytes_free(&backup.missing);
    return ok ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

/* ---- restoring into an existing data directory ---- */

/* Whether this is the network's only node, so that no other replica of the ledger exists. */
static bool is_alone(const char *directory)
{
    node_RosterCopy copy;
    bool alone = node_read_roster(directory, &copy);
    for (size_t i = 0; alone && i < copy.peers.count; i++)
        alone = copy.peers.list[i]->revoked || copy.peers.list[i] == node_self(&copy.peers);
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
        return enr_error(
            "this node's ledger is intact; nothing was changed. To restore everything, "
            "first move the data directory away");
    if (report.state == NODE_LOG_FOREIGN)
        return enr_error("this node's ledger was written by another version of enr; run the node "
                         "with that version. Nothing was changed");
    const node_LogReport damaged = report;
    check_log(from, region, &report);
    if (report.state != NODE_LOG_GOOD && report.state != NODE_LOG_TORN)
        return enr_error("%s does not contain a usable ledger", from);
    if (!has_same_file(config->directory, from, "network"))
        return enr_error(
            "%s is not a backup of this network, or predates a recovery; nothing was changed. "
            "To restore the node that it belongs to, first move the data directory away",
            from);
    if (!node_own_id(config->directory, id) || !node_is_member(id, report.member))
        return enr_error(
            "%s is not a backup of this node; nothing was changed. To restore the node that it "
            "belongs to, first move the data directory away",
            from);
    /* One of two voters can evict the other, which is revoked. */
    if (count_voters(from, region) > 2)
        return enr_error("the ledger in %s needs a majority of voters that are gone; nothing was "
                         "changed. Use a later backup, or 'enr admin recover'",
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

/* Restores the files of subsystems that the data directory lacks. Returns how many, or -1. */
static int restore_missing_files(const node_Config *config, const char *from)
{
    int count = 0;
    if (!has_same_file(config->directory, from, "network"))
        return 0;
    for (const host_Storage *const *one = node_storages;; one++) {
        const host_File *file = *one ? &(*one)->file : &local_store;
        if (file->name && !enr_has_file(config->directory, file->name) &&
            enr_has_file(from, file->name)) {
            if (!enr_copy_declared(from, config->directory, file) ||
                !enr_sync_copies(config->directory))
                return -1;
            printf("Restored the %s.\n", file->title);
            count++;
        }
        if (!*one)
            return count;
    }
}

static bool has_identity(const node_Config *config)
{
    const char *directory = config->directory;
    return (enr_has_file(directory, "network") && enr_has_file(directory, "node.id") &&
            access(config->key_file, F_OK) == 0) ||
           !enr_error("%s lacks the node's key, id or network; move the directory away, and repeat "
                      "the command",
                      directory);
}

static int repair(const char *path, const char *from)
{
    node_Config config;
    node_LogReport report;
    int lock = node_read_config(path, &config) ? enr_lock_directory(config.directory) : -1;
    if (lock < 0)
        return ENR_EXIT_ERROR;
    int restored = has_identity(&config) ? restore_missing_files(&config, from) : -1,
        code = restored < 0 ? ENR_EXIT_ERROR : ENR_EXIT_OK;
    bool alone = !code && is_alone(config.directory);
    check_log(config.directory, config.record.region.value, &report);
    if (!restored && !alone)
        code = enr_error("this node has peers: start it, and it fetches the ledger from them. To "
                         "restore everything, first move the data directory away");
    else if (!code && alone &&
             (!restored || (report.state != NODE_LOG_GOOD && report.state != NODE_LOG_TORN)))
        code = restore_ledger(&config, from);
    close(lock);
    return code;
}

/* ---- restoring on a new machine ---- */

/* The settings come last, so that no node starts from an incomplete copy. */
static bool copy_everything(const char *from, const char *directory, const char *config_path)
{
    char source[NODE_PATH], marker[NODE_PATH];
    node_Bytes names;
    snprintf(source, sizeof source, "%s/enr.toml", from);
    snprintf(marker, sizeof marker, "%.4000s/" RESTORING, directory);
    bool ok = (tlog_list(from, &names) && os_write_file(marker, "", 0, 0600)) ||
              !enr_error("%s: %s", directory, strerror(errno));
    TLOG_EACH_NAME(name, names)
    ok = ok && (!strcmp(name, "enr.toml") || !strcmp(name, ENR_CHECKSUMS) ||
                enr_copy_tree(from, directory, name));
    node_bytes_free(&names);
    const char *slash = strrchr(config_path, '/');
    ok = ok && enr_copy_tree(from, directory, "node.key.new") &&
         (host_write_unsaved_mark(directory) || !enr_error("%s: %s", directory, strerror(errno))) &&
         enr_sync_copies(directory) &&
         copy_as(from, source, directory, slash ? slash + 1 : config_path, true);
    if (ok)
        unlink(marker);
    return ok;
}

static bool is_unused(const char *directory)
{
    node_Bytes names;
    bool is_empty = tlog_list(directory, &names);
    TLOG_EACH_NAME(name, names)
    is_empty &= !strcmp(name, "lost+found");
    node_bytes_free(&names);
    return is_empty || enr_has_file(directory, RESTORING);
}

/* Whether the backup's node was the only voter of a network with other members. No voter can then
   bring its ledger up to date. */
static bool would_undo_payments(const char *from)
{
    uint64_t regions[NODE_MAX_LOGS];
    node_LogReport report;
    size_t count = is_alone(from) ? 0 : node_log_regions(from, 0, regions);
    for (size_t i = 0; i < count; i++) {
        check_log(from, regions[i], &report);
        if (report.state != NODE_LOG_NEW && count_voters(from, regions[i]) <= 1)
            return true;
    }
    return false;
}

static int restore_everything(const char *path, const char *from, bool is_forced)
{
    char directory[NODE_PATH];
    const char *slash = strrchr(path, '/');
    snprintf(directory, sizeof directory, "%.*s", slash ? (int)(slash - path) : 1,
             slash ? path : ".");
    if (!is_unused(directory))
        return enr_error("%s has files, but no %s; nothing was changed. Move the directory away",
                         directory, slash ? slash + 1 : path);
    bool is_only_voter = would_undo_payments(from);
    if (is_only_voter && !is_forced)
        return enr_error(
            "this node was the only voter, so starting it from the backup would undo all later "
            "payments; nothing was changed. To keep them, run 'enr admin recover' on the other "
            "machine, repeat this command with --force, and run 'enr admin follow' here before "
            "you start the node. If the other machine is lost too, just use --force");
    char parent[NODE_PATH];
    snprintf(parent, sizeof parent, "%s", directory);
    if (access(directory, F_OK) != 0 && !enr_act_as_owner(dirname(parent)))
        return ENR_EXIT_ERROR;
    if (mkdir(directory, 0700) != 0 && errno != EEXIST)
        return enr_error("%s: %s", directory, strerror(errno));
    int lock = enr_lock_directory(directory);
    bool ok = lock >= 0 && copy_everything(from, directory, path);
    if (lock >= 0)
        close(lock);
    if (!ok)
        return enr_error("the restore is not complete; remove the cause, and repeat the command");
    printf("Restored the node to %s. Make sure that the original never runs again, and start\n"
           "this one with:\n\n    enr node --config %s\n\n",
           directory, path);
    if (!is_alone(directory))
        puts("It accepts no API key until it has caught up with its peers. If "
             "they are all lost, run\n'enr admin drain off'.");
    if (is_only_voter)
        puts("If you have run 'enr admin recover' on the other machine, run 'enr admin follow' "
             "here first.");
    return ENR_EXIT_OK;
}

int cmd_restore(int argc, char **argv)
{
    enr_Args args;
    struct stat info;
    if (!enr_parse(argc, argv, restore_usage, 1, 1, &args) || sodium_init() < 0)
        return args.code;
    const char *path = args.config, *from = *args.words;
    bool is_forced = enr_option(&args, "force");
    if (!enr_verify_checksums(from))
        return ENR_EXIT_ERROR;
    return stat(path, &info) != 0 && errno == ENOENT ? restore_everything(path, from, is_forced)
                                                     : repair(path, from);
}
