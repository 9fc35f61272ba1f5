/* enr init and enr join: the commands that set up the node of a machine. */
#include "enr/base/common/text.h"
#include "enr/cli/cli.h"
#include "enr/cli/node_commands.h"
#include "enr/base/os/wake.h"
#include "enr/cli/autostart.h"
#include "enr/node/node.h"
#include "enr/platform/net/interfaces.h"
#include "enr/platform/net/join.h"
#include "enr/platform/net/pairing.h"
#include "util/fs.h"
#include "util/utf8.h"

#include <ctype.h>
#include <inttypes.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define SETUP_OPTIONS                                                                      \
    "      --service           install the node as a service without asking\n"             \
    "      --no-start          write the data directory, but do not run the node\n"        \
    "      --run-models        let the network run models with llama.cpp and Ollama\n"     \
    "  -n, --name NAME         name of the node (default: the host name)\n"                \
    "  -d, --data-dir DIR      data directory (default: ~/.enr; the package's for root)\n" \
    "  -a, --address HOST:PORT address for peers (default: all addresses, port 7946)\n"    \
    "      --http HOST:PORT    status page and metrics (default: 127.0.0.1:7947)\n"        \
    "  -h, --help              show this help\n"                                           \
    "\n"                                                                                   \
    "options for large networks:\n"

static const char init_usage[] =
    "usage: enr init [OPTION]...\n"
    "\n"
    "Creates a network whose first node, an admin, is this machine. At a terminal, it offers to\n"
    "install the node as a service, and otherwise runs it. Add machines with 'enr invite'.\n"
    "\n"
    "options:\n" SETUP_OPTIONS "      --region N          id of the first region (default: 0)\n"
    "      --balance N         initial credits of the first node (default: 1000000)\n"
    "      --max-leaves N      split a region with more nodes besides its leader (default: 50)\n"
    "      --min-leaves N      merge a split-off region with fewer such nodes (default: 5)\n"
    "      --merge-delay S     seconds for which the region must be too small (default: 3600)\n";

static const char join_usage[] =
    "usage: enr join CODE [OPTION]...\n"
    "       enr join ADDRESS CODE|TOKEN [OPTION]...\n"
    "       enr join ADDRESS --token-file FILE [OPTION]...\n"
    "\n"
    "Joins this machine to a network, with the code that 'enr invite' shows on a member. Without\n"
    "an ADDRESS, it finds that member on the local network. It then offers to install the node\n"
    "as a service, and otherwise runs it. If it fails before it has joined, it can be repeated.\n"
    "\n"
    "options:\n"
    "      --token-file FILE   read the token from FILE (- for standard input), so that other\n"
    "                          users cannot see it in the list of processes\n" SETUP_OPTIONS
    "      --region N          region to join (default: 0)\n"
    "      --new-region        create that region and its ledger; it must not exist yet\n";

typedef struct SetupOptions {
    enr_Args args;
    node_Setup setup; /* points to the following arrays */
    char directory[NODE_PATH - 100], config[NODE_PATH], settings[NODE_ADDRESS_SETTINGS_BYTES];
    uint64_t balance;
} SetupOptions;

/* ---- options ---- */

static bool read_sizes(const enr_Args *args, node_RegionSizes *sizes)
{
    /* A split needs five voters that stay and three nodes that leave, so eight nodes. */
    enum { MIN_MAX_LEAVES = 6 };
    const ledger_region_size_RegionSizes defaults = core_default_region_sizes();
    uint64_t min = defaults.min_leaves, max = defaults.max_leaves,
             delay_s = defaults.merge_delay.ms / 1000;
    if (!enr_number_option(args, "min-leaves", 0, UINT32_MAX, &min) ||
        !enr_number_option(args, "max-leaves", 0, UINT32_MAX, &max) ||
        !enr_number_option(args, "merge-delay", 0, UINT32_MAX, &delay_s))
        return false;
    *sizes = (node_RegionSizes){(uint32_t)min, (uint32_t)max, (uint32_t)delay_s};
    if (max < MIN_MAX_LEAVES || max / 2 < min)
        return !enr_error(
            "--max-leaves must be at least %d and at least twice --min-leaves (%" PRIu64
            "), so that both halves of a split are large enough",
            MIN_MAX_LEAVES, min);
    return true;
}

static void choose_directory(SetupOptions *options)
{
    const char *given = enr_option(&options->args, "data-dir"), *home = getenv("HOME");
    /* Root can choose another directory by HOME, like any user. */
    const struct passwd *root = geteuid() == 0 ? getpwuid(0) : NULL;
    bool is_packaged =
        root && (!home || !strcmp(home, root->pw_dir)) && fs_is_dir(ENR_PACKAGE_DIRECTORY);
    if (given || is_packaged)
        node_format(options->directory, sizeof options->directory, "%s",
                    given ? given : ENR_PACKAGE_DIRECTORY);
    else
        node_format(options->directory, sizeof options->directory, "%s/.enr", home ? home : ".");
    snprintf(options->config, sizeof options->config, "%s/enr.toml", options->directory);
}

static bool read_options(SetupOptions *options)
{
    const enr_Args *args = &options->args;
    node_Setup *setup = &options->setup;
    struct sockaddr_in6 http;
    choose_directory(options);
    options->balance = 1000000;
    *setup = (node_Setup){.directory = options->directory,
                          .address_settings = options->settings,
                          .http = enr_option_or(args, "http", "127.0.0.1:7947"),
                          .name = enr_option(args, "name"),
                          .founds_region = enr_option(args, "new-region")};
    if (!node_read_address(setup->http, &http) || !node_is_loopback(&http))
        return !enr_error("invalid --http '%s': expected a loopback address such as 127.0.0.1:7947",
                          setup->http);
    if (enr_option(args, "service") && enr_option(args, "no-start"))
        return !enr_error("--service and --no-start contradict each other");
    if (enr_option(args, "service") && enr_service_obstacle())
        return !enr_error("--service: %s", enr_service_obstacle());
    return enr_number_option(args, "balance", 0, UINT64_C(1) << 53, &options->balance) &&
           enr_number_option(args, "region", 0, UINT32_MAX, &setup->region) &&
           read_sizes(args, &setup->sizes) && sodium_init() >= 0;
}

/* Generates the settings for the addresses. `seeds` may be NULL. */
static bool prepare_addresses(SetupOptions *options, const char *seeds)
{
    const char *error =
        node_address_settings(enr_option(&options->args, "address"), seeds, options->settings);
    return !error || !enr_error("%s", error);
}

/* ---- both commands ---- */

static bool finish_setup(const SetupOptions *options, const char *verb)
{
    node_RosterCopy copy;
    if (enr_offer_engines(options->config, enr_option(&options->args, "run-models")))
        return false;
    bool good = node_read_roster(options->directory, &copy);
    if (good)
        printf("%s node %s (%s).\n", verb, node_self(&copy.peers)->name, copy.me.id);
    node_close_roster(&copy);
    return good;
}

/* Root must write the package's directory as its owner, and likewise a user's home directory under
   `sudo -E`. It must stay root to start the service. */
static bool as_owner(SetupOptions *options, bool (*set_up)(SetupOptions *options))
{
    int status;
    struct stat info;
    const char *owned = !strcmp(options->directory, ENR_PACKAGE_DIRECTORY) ? options->directory
                        : enr_option(&options->args, "data-dir")           ? NULL
                                                                           : getenv("HOME");
    if (geteuid() != 0 || !owned || stat(owned, &info) != 0 || info.st_uid == 0)
        return set_up(options);
    pid_t child = fork();
    if (!child)
        exit(!(enr_act_as_owner(owned) && set_up(options)));
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/* `next` says what to do once the node runs. */
static int start(const SetupOptions *options, bool runs, const char *next)
{
    const enr_Args *args = &options->args;
    bool may_start = !enr_option(args, "no-start");
    fflush(stdout);
    if (enr_option(args, "service") ||
        (may_start && enr_is_interactive() && !enr_service_obstacle() &&
         enr_agrees("Install the node as a service, so that it keeps running?", true))) {
        int code = enr_install_service(options->config);
        puts(code ? "The node is set up; 'enr node install' tries again." : next);
        return code;
    }
    runs = runs && may_start;
    const char *given = enr_option(args, "data-dir");
    printf("%s:\n\n    enr node%s%s\n\n%s\n",
           runs ? "It runs now, until you press Ctrl-C. To start it again, run" : "Start it with",
           given ? " --config " : "", given ? options->config : "", next);
    fflush(stdout);
    if (!runs)
        return ENR_EXIT_OK;
    return enr_act_as_owner(options->directory)
               ? node_run(options->config, getenv("ENR_RECORD"), NULL, &(log_Logger){0})
               : ENR_EXIT_ERROR;
}

/* ---- enr init ---- */

static bool found_network(SetupOptions *options)
{
    return prepare_addresses(options, NULL) &&
           node_found_network(&options->setup, options->balance, options->balance) &&
           finish_setup(options, "Created");
}

int cmd_init(int argc, char **argv)
{
    SetupOptions options;
    if (!enr_parse(argc, argv, init_usage, 0, 0, &options.args) || !read_options(&options) ||
        !as_owner(&options, found_network))
        return options.args.code;
    printf("Move %s/root.key to a safe place off this machine. No node needs it, but it\n"
           "can remove any node, including this one.\n",
           options.directory);
    return start(&options, enr_is_interactive(), "To add a machine, run 'enr invite' here.");
}

/* ---- enr join ---- */

char *enr_remove_white_space(char *text)
{
    char *end = text;
    for (const char *from = text; *from; from++)
        if (!isspace((unsigned char)*from))
            *end++ = *from;
    *end = 0;
    return text;
}

char *enr_read_token(Arena *arena, const char *path)
{
    enum { MAX_TOKEN_FILE_BYTES = 64 * 1024 };
    const char *name = strcmp(path, "-") ? path : "standard input";
    char *text;
    size_t len;
    int error = fs_read(arena, path, MAX_TOKEN_FILE_BYTES, &text, &len);
    if (error)
        enr_error("%s: %s", name, strerror(-error));
    else if (!utf8_is_valid(text, len) || !*enr_remove_white_space(text))
        enr_error("%s: expected a token, but it is empty or is not text", name);
    else
        return text;
    return NULL;
}

static bool is_digits(const char *text, size_t min, size_t max)
{
    size_t len = strspn(text, "0123456789");
    return !text[len] && min <= len && len <= max;
}

static bool pair(const SetupOptions *options, const char *addresses, const char *code,
                 node_Paired *paired)
{
    node_Identity me;
    char name[NODE_NAME_MAX + 1];
    if (!is_digits(code, NODE_CODE_DIGITS, NODE_CODE_DIGITS))
        return !enr_error("expected the code of six digits that 'enr invite' shows, as in "
                          "'enr join 482913'; a token needs an address before it");
    if (!node_choose_name(&options->setup, name))
        return false;
    bool good = node_begin_setup(&options->setup, &me) && node_pair(&me, addresses, code, paired);
    node_identity_end(&me);
    return good;
}

static bool join_with(SetupOptions *options, const char *addresses, const char *secret)
{
    node_Paired paired;
    bool is_code = !addresses || is_digits(secret, 1, 2 * NODE_CODE_DIGITS);
    if (!prepare_addresses(options, addresses) ||
        (is_code && !pair(options, addresses, secret, &paired)))
        return false;
    addresses = addresses ? addresses : paired.address;
    return prepare_addresses(options, addresses) &&
           node_join(&options->setup, addresses, is_code ? paired.token : secret);
}

/* People also type a code as "482 913" or "482-913". */
static void merge_halves(enr_Args *args, char code[NODE_CODE_DIGITS + 1])
{
    enum { HALF = NODE_CODE_DIGITS / 2 };
    char **last = &args->words[args->count - 1];
    bool is_split = args->count > 1 && is_digits(last[-1], HALF, HALF);
    bool has_dash = strspn(*last, "0123456789") == HALF && (*last)[HALF] == '-';
    const char *second = has_dash ? *last + HALF + 1 : *last;
    if (is_split == has_dash || !is_digits(second, HALF, HALF))
        return;
    last -= is_split;
    args->count -= is_split;
    snprintf(code, NODE_CODE_DIGITS + 1, "%.*s%.*s", HALF, *last, HALF, second);
    *last = code;
}

static bool join(SetupOptions *options)
{
    const enr_Args *args = &options->args;
    const char *file = enr_option(args, "token-file");
    if (args->count > 2)
        return !enr_error("unexpected argument '%s'; see 'enr join --help'", args->words[2]);
    if (file && args->count != 1)
        return !enr_error("with --token-file, give only the address");
    Arena *arena = arena_new(0, NULL, NULL);
    const char *addresses = file || args->count == 2 ? enr_remove_white_space(*args->words) : NULL;
    const char *secret =
        file ? enr_read_token(arena, file) : enr_remove_white_space(args->words[args->count - 1]);
    bool good = secret && join_with(options, addresses, secret) &&
                finish_setup(options, "Joined the network as");
    if (!good && os_is_lan_denied())
        enr_error(OS_LAN_PROBLEM " " OS_LAN_REMEDY);
    arena_free(arena);
    return good;
}

int cmd_join(int argc, char **argv)
{
    SetupOptions options;
    char code[NODE_CODE_DIGITS + 1];
    signal(SIGPIPE, SIG_IGN);
    if (!enr_parse(argc, argv, join_usage, 1, 3, &options.args))
        return options.args.code;
    merge_halves(&options.args, code);
    if (!read_options(&options) || !as_owner(&options, join))
        return options.args.code;
    return start(&options, true, "'enr status' shows the machines and their models.");
}
