/* enr admin recover and follow: the commands that move a node to the next generation of its
 * network. */
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/base/os/files.h"
#include "enr/cli/titles.h"
#include "enr/node/host.h"
#include "enr/platform/identity/rekey.h"
#include "enr/platform/storage/directory_format.h"
#include "enr/cli/recovery_report.h"
#include "enr/base/common/private.h"
#include "enr/platform/identity/generation.h"
#include "enr/platform/net/join.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_CONFIG_BYTES = 1 << 20 };

static const char recover_usage[] =
    "usage: enr admin recover [OPTION]...\n"
    "\n"
    "Starts the next generation of the network from this node's signed snapshots. Use it when a\n"
    "region has lost its quorum for good, because a majority of its voters is destroyed or\n"
    "revoked. The command shows what may be lost, and asks before it changes anything.\n"
    "\n"
    "Stop the node first, and run the command on one node only. That node becomes the only member\n"
    "and gets a new root key. It keeps the notes, API keys, files, Spirits, partners and models.\n"
    "The other nodes keep their credits if they run 'enr admin follow'. The old ledger and logs\n"
    "are kept in the subdirectory generation-N.\n"
    "\n"
    "options:\n"
    "      --dry-run        only show the plan; the node may be running\n"
    "  -y, --yes            do not ask\n"
    "      --skip-region N  ignore the snapshot of a region that you distrust; may be repeated\n"
    "      --force          use a snapshot that no majority of the known voters has signed\n"
    "  -j, --json           print JSON; needs --dry-run or --yes\n"
    "  -c, --config FILE    configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help           show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if you decline, 2 on an error.\n";

static const char follow_usage[] =
    "usage: enr admin follow ADDRESS TOKEN [--force] [--config FILE]\n"
    "\n"
    "Moves this node to the generation that another node has started with 'enr admin recover'.\n"
    "Stop the node first. Run 'enr invite' on an admin of the new generation for the address and\n"
    "a token. The node keeps its key, id, name and settings, and gets its recovered credits. The\n"
    "old files are kept in the subdirectory generation-N. If the command fails, it can be\n"
    "repeated.\n"
    "\n"
    "options:\n"
    "      --force         follow even if this node cannot confirm the generation's origin\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -h, --help          show this help\n";

typedef struct Options {
    char path[NODE_PATH];
    node_Config config;
    bool is_dry_run, is_confirmed, is_json, is_forced;
} Options;

/* Locks the data directory, and completes an interrupted switch. Returns the descriptor of the
   lock, or -1 if the command must exit with *code. */
static int lock_directory(const Options *options, int *code)
{
    char archive[NODE_PATH], error[NODE_FORMAT_ERROR_BYTES];
    *code = ENR_EXIT_ERROR;
    if (!node_check_directory_format(options->config.directory, options->config.format, error)) {
        enr_error("%s", error);
        return -1;
    }
    int lock = enr_lock_directory(options->config.directory);
    if (lock < 0) {
        enr_error("nothing was changed; stop the node, and repeat the command");
        return -1;
    }
    if (!node_is_switch_pending(&options->config))
        return lock;
    if (node_finish_switch(&options->config, archive)) {
        puts(options->is_json ? "{\"recovered\":true,\"resumed\":true}"
                              : "Completed the interrupted switch to the next generation. Start "
                                "the node.");
        *code = ENR_EXIT_OK;
    }
    close(lock);
    return -1;
}

/* ---- enr admin recover ---- */

/* Returns an exit status, or -1 after printing the help. */
static bool read_options(const enr_Args *args, Options *options)
{
    snprintf(options->path, sizeof options->path, "%s", args->config);
    options->is_dry_run = enr_option(args, "dry-run");
    options->is_confirmed = enr_option(args, "yes");
    options->is_forced = enr_option(args, "force");
    options->is_json = enr_option(args, "json");
    if (options->is_json && !options->is_dry_run && !options->is_confirmed)
        return !enr_error("--json cannot ask for confirmation; add --dry-run or --yes");
    return sodium_init() >= 0 && enr_read_config(args, &options->config);
}

static bool read_skipped_regions(const enr_Args *args, recovery_Plan *plan)
{
    for (const enr_Option *o = args->options; o < args->options + args->option_count; o++)
        if (!strcmp(o->name, "skip-region") &&
            (plan->skipped_count == RECOVERY_MAX_SKIPPED ||
             !enr_read_number(o->value, UINT64_MAX, &plan->skipped[plan->skipped_count++])))
            return !enr_error(
                "invalid --skip-region '%s': expected a region number, at most %d times", o->value,
                RECOVERY_MAX_SKIPPED);
    return true;
}

/* Repeats the entries of the old generation in the staged logs of the next one. */
static bool inherit(const char *staging, const node_Network *next, const node_Identity *me,
                    host_Inventory *old, host_Inheritance *inheritance)
{
    char error[TLOG_ERROR_BYTES];
    node_Peers peers;
    node_Roster roster;
    node_peers_begin(&peers, next, me);
    bool ok = node_roster_open(&roster, staging, &peers, true, error);
    if (ok &&
        !(ok = host_inherit(old, &(host_Heir){me->id, node_self(&peers)->rights & NODE_RIGHT_ADMIN},
                            &roster, inheritance)))
        memcpy(error, tlog_error(roster.logs), sizeof error);
    if (!ok)
        enr_error("cannot carry over the notes, keys and files: %s", error);
    node_roster_close(&roster);
    node_peers_end(&peers);
    return ok;
}

static bool read_inventory(node_RosterCopy *old, host_Inventory *inventory)
{
    old->roster.trusts_own_votes = true;
    node_roster_refresh(&old->roster);
    host_inventory_read(inventory, node_storages, &old->roster);
    return inventory->is_complete || !enr_error("%s", tlog_error(old->roster.logs));
}

static bool found_generation(const char *staging, recovery_Plan *plan, host_Inventory *old)
{
    host_Inheritance inheritance = {0};
    memcpy(plan->founder.id, plan->next.founder_id, sizeof plan->founder.id);
    node_Network *next = node_alloc(1, sizeof *next);
    bool ok = node_found_generation(staging, &plan->next, &plan->founder) &&
              !node_load_network(staging, next) &&
              inherit(staging, next, &plan->founder, old, &inheritance);
    host_inheritance_free(&inheritance);
    free(next);
    return ok;
}

static int start_generation(const Options *options, recovery_Plan *plan, enr_Estate *estate)
{
    char staging[NODE_PATH], archive[NODE_PATH];
    if (!options->is_json)
        enr_print_recovery(plan, estate);
    if (plan->lacks_majority && !options->is_forced)
        return enr_error("a snapshot is not signed by a majority of its region's voters; nothing "
                         "was changed. Use another node's snapshots or --skip-region, or pass "
                         "--force if you trust the signers that --dry-run lists");
    if (!options->is_confirmed &&
        !enr_confirm(
            "\nIf the lost voters can come back, wait for them instead: that loses nothing.\n"
            "Type 'yes' to start the next generation: "))
        return ENR_EXIT_VIOLATION;
    if (!node_stage_generation(&options->config, staging) ||
        !found_generation(staging, plan, &estate->inventory) ||
        !node_switch_generation(&options->config, archive)) {
        node_discard_staging(&options->config);
        return enr_error("recovery is not complete; remove the cause, and repeat the command");
    }
    if (options->is_json)
        enr_print_recovery_json(plan, estate, archive);
    else
        printf("\nStarted generation %" PRIu64 ". The old files are in %s.\n\n"
               "1. Start this node: enr node --config %s\n"
               "2. Run 'enr invite' here, once for each surviving or new machine. On a surviving\n"
               "   node, stop it and run the printed 'enr admin follow' command.\n"
               "3. Move %s/root.key to a safe place off this machine. The old root key is void.\n",
               plan->next.recoveries + 1, archive, options->path, options->config.directory);
    return ENR_EXIT_OK;
}

static bool list_estate(const Options *options, recovery_Plan *plan, enr_Estate *estate)
{
    if (!read_inventory(&plan->old, &estate->inventory))
        return false;
    host_inherit(&estate->inventory, &(host_Heir){plan->next.founder_id, true}, NULL,
                 &estate->inheritance);
    host_list_missing(&estate->inventory, options->config.directory, &estate->missing);
    return true;
}

static int recover(const Options *options, recovery_Plan *plan)
{
    int code = ENR_EXIT_OK, lock = options->is_dry_run ? -1 : lock_directory(options, &code);
    if (lock < 0 && !options->is_dry_run)
        return code;
    enr_Estate *estate = node_alloc(1, sizeof *estate);
    if (!recovery_make_plan(&options->config, plan) || !list_estate(options, plan, estate)) {
        code = ENR_EXIT_ERROR;
    } else if (!options->is_dry_run) {
        code = start_generation(options, plan, estate);
    } else if (options->is_json) {
        enr_print_recovery_json(plan, estate, NULL);
    } else {
        enr_print_recovery(plan, estate);
        puts("\nThis was a dry run. Nothing was changed.");
    }
    host_inventory_free(&estate->inventory);
    host_inheritance_free(&estate->inheritance);
    node_bytes_free(&estate->missing);
    free(estate);
    recovery_free_plan(plan);
    if (lock >= 0)
        close(lock);
    return code;
}

int cmd_recover(int argc, char **argv)
{
    Options options = {0};
    enr_Args args;
    if (!enr_parse(argc, argv, recover_usage, 0, 0, &args))
        return args.code;
    recovery_Plan *plan = node_alloc(1, sizeof *plan);
    int code = read_skipped_regions(&args, plan) && read_options(&args, &options)
                   ? recover(&options, plan)
                   : ENR_EXIT_ERROR;
    free(plan);
    return code;
}

/* ---- enr admin follow ---- */

/* Returns the first line of the table [node] that sets `region`, or NULL. */
static const char *find_region_setting(const char *text)
{
    bool is_in_node = false;
    for (const char *line = text; *line; line += strcspn(line, "\n"), line += *line == '\n') {
        const char *start = line + strspn(line, " \t");
        if (*start == '[')
            is_in_node = !strncmp(start, "[node]", 6);
        else if (is_in_node && !strncmp(start, "region", 6) &&
                 start[6 + strspn(start + 6, " \t")] == '=')
            return line;
    }
    return NULL;
}

/* Replaces the configuration that the join has staged. The node keeps its own, with the region of
   the next generation. */
static bool stage_config(const Options *options, const char *staging, uint64_t region)
{
    char path[NODE_PATH + NODE_FILE], setting[40];
    node_Bytes old = {0}, edited = {0};
    snprintf(path, sizeof path, "%s/enr.toml", staging);
    unlink(path);
    if (region == options->config.record.region.value)
        return true;
    const char *slash = strrchr(options->path, '/');
    const char *text = os_read_file(options->path, MAX_CONFIG_BYTES, &old) ? (char *)old.data : "";
    const char *line = find_region_setting(text);
    snprintf(setting, sizeof setting, "region = %" PRIu64, region);
    if (line) {
        const char *rest = line + strcspn(line, "\r\n");
        node_bytes_append(&edited, text, (size_t)(line - text));
        node_bytes_append(&edited, setting, strlen(setting));
        node_bytes_append(&edited, rest, strlen(rest));
        snprintf(path, sizeof path, "%s/%.255s", staging, slash ? slash + 1 : options->path);
    }
    bool good = line && os_write_file(path, edited.data, edited.len, 0600);
    if (!good)
        enr_error("cannot edit %s; set '%s' in its table [node], and repeat the command",
                  options->path, setting);
    node_bytes_free(&old);
    node_bytes_free(&edited);
    return good;
}

/* Whether `next` has what `enr admin recover` copies from the old generation. A founder that is
   only a guest could otherwise pose as another node. */
static bool is_faithful(const node_RosterCopy *old, const node_Peer *founder,
                        const node_Network *next)
{
    const node_Peer *me = node_self(&old->peers);
    const node_Successor *successor = node_successor_of(next, &me->key);
    return next->balance + next->reserve == old->network.balance + old->network.reserve &&
           (!successor || !strcmp(successor->id, me->id)) &&
           (!founder || (!strcmp(next->founder_id, founder->id) &&
                         strlen(next->founder_name) == strcspn(founder->name, ".") &&
                         !strncmp(next->founder_name, founder->name, strlen(next->founder_name))));
}

/* Anybody can run `enr admin recover` on a copy of a data directory, including a thief. */
static bool check_lineage(const Options *options, const node_RosterCopy *old,
                          const node_Network *next)
{
    const node_Peer *founder = node_peer_by_mldsa(&old->peers, next->founder.mldsa);
    if (memcmp(next->origin, old->network.origin, NODE_NETWORK) != 0 ||
        next->recoveries < old->network.recoveries)
        enr_error("the inviter does not belong to a later generation of this node's network");
    else if (!options->is_forced && !is_faithful(old, founder, next))
        enr_error("the new generation has another supply of credits, or another id or name for its "
                  "founder or this node, so it may be forged. If you trust its operator, repeat "
                  "the command with --force");
    else if (!options->is_forced && next->recoveries == old->network.recoveries)
        enr_error("the inviter belongs to a rival of this node's generation, which loses all "
                  "payments since the last recovery. To move there, repeat the command with "
                  "--force");
    else if (!options->is_forced && founder && founder->revoked)
        enr_error("the new generation was started by node %s, which is no longer a member. Its key "
                  "may be stolen. If you trust its operator, repeat the command with --force",
                  founder->name);
    else if (!options->is_forced && !founder)
        enr_error("the new generation was started by a key that this node does not know. If that "
                  "node joined or replaced its key while this one was offline, repeat the command "
                  "with --force");
    else
        return true;
    return false;
}

static void print_followed(const Options *options, const node_Network *next,
                           const node_Identity *me, const char *archive,
                           const host_Inheritance *inheritance)
{
    enr_print_titles(stdout, "This node has brought along:", &inheritance->kept);
    enr_print_titles(
        stdout,
        "Only an admin could bring these along. Set them up again there; this node keeps its\n"
        "copies of files for 30 days, in the subdirectory files:",
        &inheritance->omitted);
    enr_print_titles(
        stdout,
        "These were removed, but exist in the new generation. Remove them again on an admin:",
        &inheritance->revived);
    const node_Successor *successor = node_successor_of(next, &me->key);
    uint64_t credits = successor ? successor->credits : 0;
    printf("This node now belongs to generation %" PRIu64 ", which node %s has started. Its "
           "recovered\nbalance is %" PRIu64 " %s. The old files are in %s.\n"
           "Start the node with:\n\n    enr node --config %s\n\n",
           next->recoveries + 1, next->founder_name, credits, NODE_PLURAL(credits, "credit"),
           archive, options->path);
}

static bool follow(const Options *options, node_RosterCopy *old, const char *addresses,
                   const char *token)
{
    char staging[NODE_PATH], archive[NODE_PATH], name[NODE_NAME_MAX + 1];
    node_Identity me = {0};
    node_Network *next = node_alloc(1, sizeof *next);
    const char *old_name = node_self(&old->peers)->name;
    snprintf(name, sizeof name, "%.*s", (int)strcspn(old_name, "."), old_name);
    const node_Setup setup = {.directory = staging,
                              .address_settings = "",
                              .http = "",
                              .name = *name ? name : NULL,
                              .old_key = options->config.key_file,
                              .old_network = &old->network};
    host_Inventory inventory;
    host_Inheritance inheritance = {0};
    bool good = read_inventory(old, &inventory) &&
                node_stage_generation(&options->config, staging) &&
                node_join(&setup, addresses, token) && !node_load_network(staging, next) &&
                check_lineage(options, old, next) && stage_config(options, staging, next->region) &&
                node_read_key(options->config.key_file, &me) && node_own_id(staging, me.id) &&
                inherit(staging, next, &me, &inventory, &inheritance) &&
                node_switch_generation(&options->config, archive);
    if (good)
        print_followed(options, next, &me, archive, &inheritance);
    host_inheritance_free(&inheritance);
    host_inventory_free(&inventory);
    node_discard_staging(&options->config);
    node_identity_end(&me);
    free(next);
    return good;
}

int cmd_follow(int argc, char **argv)
{
    Options options = {0};
    enr_Args args;
    if (!enr_parse(argc, argv, follow_usage, 2, 2, &args) || !read_options(&args, &options))
        return args.code;
    int code, lock = lock_directory(&options, &code);
    if (lock < 0)
        return code;
    signal(SIGPIPE, SIG_IGN);
    node_RosterCopy old;
    bool good = node_read_roster(options.config.directory, &old) &&
                follow(&options, &old, enr_remove_white_space(args.words[0]),
                       enr_remove_white_space(args.words[1]));
    node_close_roster(&old);
    close(lock);
    return good ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}
