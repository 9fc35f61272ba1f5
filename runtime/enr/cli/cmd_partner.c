/* enr partner share, enr partner federate and enr partner: lend to and borrow from other networks.
 */
#include "enr/cli/access.h"

#include <federation/status.h>

#include <inttypes.h>
#include <unistd.h>

#define COMMON_OPTIONS                                                                     \
    "  -c, --config FILE        configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n" \
    "  -j, --json               print the result as JSON\n"                                \
    "  -h, --help               show this help\n"                                          \
    "\n"                                                                                   \
    "Exit status: 0 on success, 2 on an error, 3 if the node has not responded.\n"

static const char share_usage[] =
    "usage: enr partner share NAME [--models LIST] [--spaces LIST] [--blocks] [OPTION]...\n"
    "\n"
    "Prints an invitation with which another network can use some of this network's resources,\n"
    "without becoming a member. NAME is your name for that partner. The invitation can be used\n"
    "once, within 24 hours, and the partner must be able to reach this node's TCP port. Run the\n"
    "command on an admin. 'enr partner end NAME' ends the share.\n"
    "\n"
    "options (LIST has names or patterns such as 'qwen*', separated by commas):\n"
    "      --models LIST        share these models\n"
    "      --spaces LIST        share these memory spaces\n"
    "      --blocks             share the list of blocked addresses\n"
    "      --tokens-per-day N   at most N tokens on each UTC day\n"
    "      --credits-per-day N  the same for the credits that this network pays for priced models\n"
    "      --until TIME         end after a duration such as 30d, or at a date or time\n"
    "      --only LIST          only chat, embeddings, memory, memory-read, memory-write\n"
    "      --tier TIER          the partner's tier (default: this network's tier)\n"
    "      --cross-tier         allow the share although the tiers differ\n" COMMON_OPTIONS;

static const char federate_usage[] =
    "usage: enr partner federate INVITATION [OPTION]...\n"
    "       enr partner federate --token-file FILE [OPTION]...\n"
    "\n"
    "Accepts an invitation that 'enr partner share' has printed in another network. Its models\n"
    "then appear at every node of this network. The partner can read the prompts, so only API\n"
    "keys that were added with --partners reach it. Run the command on an admin.\n"
    "\n"
    "options:\n"
    "      --token-file FILE    read the invitation from FILE (- for standard input), so that\n"
    "                           other users cannot see it in the list of processes\n"
    "      --name NAME          your name for the partner (default: the name of its node)\n"
    "      --tier TIER          the partner's tier (default: this network's tier)\n"
    "      --accept-blocks      also block the addresses that the partner blocks\n" COMMON_OPTIONS;

static const char partner_usage[] =
    "usage: enr partner list\n"
    "       enr partner end NAME [--lending | --borrowing]\n"
    "       enr partner tier NAME TIER\n"
    "       enr partner tier --own TIER\n"
    "\n"
    "Lists and ends the partnerships that 'enr partner share' and 'enr partner federate' have\n"
    "begun. A tier is a label that you give to a partner or to your own network. Traffic with a\n"
    "partner in another tier needs a share with --cross-tier, or an API key with --tiers.\n"
    "\n"
    "options:\n"
    "      --lending            end only what this network shares with the partner\n"
    "      --borrowing          end only what the partner shares with this network\n"
    "      --own                set the tier of this network\n" COMMON_OPTIONS;

enum { OFFER_TIMEOUT_MS = 5000, OFFER_INTERVAL_MS = 100 };

/* ---- enr partner share ---- */

static void print_invitation(const AccessCommand *command, const void *response)
{
    const federation_status_Invited *invited = response;
    fprintf(
        stderr,
        "Shared with %.*s: %s%s.\nWithin 24 hours, run this on an admin of the other network:\n",
        ENR_TEXT(invited->name), access_show_caveats(command->arena, invited->caveats),
        command->with_blocks ? "; the block list" : "");
    printf("enr partner federate %.*s\n", ENR_TEXT(invited->invitation));
}

static int share(AccessCommand *command)
{
    const federation_registry_NewShare wanted = {
        .name = dol_str(command->args[0]),
        .caveats = {command->caveats, command->caveat_count, 0},
        .shares_blocks = command->with_blocks,
        .tier = command->tier,
        .crosses_tier = command->crosses_tier};
    return access_post(command, "/v1/partners/share", &federation_registry_NewShare_type, &wanted,
                       &federation_status_Invited_type, print_invitation);
}

int cmd_share(int argc, char **argv)
{
    static const AccessSubcommand only = {{NULL, 1, 1, ""}, share};
    return access_run(argc, argv, share_usage, &only, 1);
}

/* ---- the list ---- */

static void print_names(const char *label, dol_List_String names)
{
    for (uint32_t i = 0; i < names.len; i++)
        printf("%s%.*s", i ? ", " : label, ENR_TEXT(names.data[i]));
    if (names.len)
        putchar('\n');
}

static void print_partner(Arena *arena, const federation_status_PartnerStatus *partner)
{
    bool lends = enr_is(partner->direction, "lends");
    printf("%s %.*s (tier %.*s): %.*s%s%.*s\n", lends ? "Lending to" : "Borrowing from",
           ENR_TEXT(partner->name), ENR_TEXT(partner->tier), ENR_TEXT(partner->state),
           partner->problem.len ? ": " : "", ENR_TEXT(partner->problem));
    if (lends)
        printf("  Limits: %s%s\n  Tokens today: %" PRIu64 "\n",
               access_show_caveats(arena, partner->caveats),
               partner->with_blocks ? "; the block list" : "", partner->today.value.tokens);
    if (!lends && !partner->problem.len && !partner->models.len && !partner->spaces.len)
        puts("  It offers no model and no memory space at the moment.");
    print_names("  Models: ", partner->models);
    print_names("  Memory spaces: ", partner->spaces);
    print_names(partner->with_blocks ? "  Blocked there and here: " : "  Blocked there: ",
                partner->blocked_addresses);
}

static void print_list(const AccessCommand *command, const void *response)
{
    const federation_status_PartnerList *list = response;
    printf("This network is in the tier %.*s%s\n", ENR_TEXT(list->tier),
           list->partners.len ? "." : ", and has no partners. See 'enr partner share --help'.");
    ENR_EACH (federation_status_PartnerStatus, partner, list->partners)
        print_partner(command->arena, partner);
}

/* ---- enr partner federate ---- */

static const federation_status_PartnerStatus *find_lender(const federation_status_PartnerList *list,
                                                          const char *name)
{
    ENR_EACH (federation_status_PartnerStatus, partner, list->partners)
        if (enr_is(partner->name, name) && enr_is(partner->direction, "borrows"))
            return partner;
    return NULL;
}

/* Waits briefly for the first offer, so that the models are there when the command returns. */
static const federation_status_PartnerStatus *await_offer(AccessCommand *command, const char *name,
                                                          federation_status_PartnerList *list)
{
    int64_t deadline = client_now_ms() + OFFER_TIMEOUT_MS;
    while (!access_get(command, "/v1/partners", &federation_status_PartnerList_type, list)) {
        const federation_status_PartnerStatus *lender = find_lender(list, name);
        if (!lender || !enr_is(lender->state, "unreachable") || client_now_ms() > deadline)
            return lender;
        usleep(OFFER_INTERVAL_MS * 1000);
    }
    return NULL;
}

static int federate(AccessCommand *command)
{
    if (!command->token_file == !command->args[0])
        return enr_error(
            "give either an invitation or --token-file; see 'enr partner federate --help'");
    const char *invitation = command->token_file
                                 ? enr_read_token(command->arena, command->token_file)
                                 : enr_remove_white_space(command->args[0]);
    if (!invitation)
        return ENR_EXIT_ERROR;
    const federation_status_Acceptance acceptance = {.invitation = dol_str(invitation),
                                                     .name = command->name,
                                                     .tier = command->tier,
                                                     .accepts_blocks = command->with_blocks};
    int code = access_post(command, "/v1/partners/federate", &federation_status_Acceptance_type,
                           &acceptance, NULL, NULL);
    if (code)
        return code;
    const client_Response *response = &command->request.response;
    const char *name = arena_printf(command->arena, "%s", client_string(response->json, "name"));
    const char *json = arena_printf(command->arena, "%s", response->body);
    federation_status_PartnerList list;
    const federation_status_PartnerStatus *lender = await_offer(command, name, &list);
    if (command->request.json) {
        fputs(json, stdout);
        return ENR_EXIT_OK;
    }
    if (lender)
        print_partner(command->arena, lender);
    bool crosses = lender && !dol_string_equal(lender->tier, list.tier);
    printf("The partner can read what it is sent, so a client needs a key that allows it:\n"
           "  enr key add NAME --partners %s%s%.*s\n",
           name, crosses ? " --tiers " : "", ENR_TEXT(crosses ? lender->tier : dol_str("")));
    if (lender && lender->spaces.len)
        printf("For its memory spaces, add --spaces '*@%s'.\n", name);
    puts("Existing keys whose --partners match that name reach the partner too.");
    return ENR_EXIT_OK;
}

int cmd_federate(int argc, char **argv)
{
    static const AccessSubcommand only = {{NULL, 0, 1, ""}, federate};
    return access_run(argc, argv, federate_usage, &only, 1);
}

/* ---- enr partner ---- */

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/partners", &federation_status_PartnerList_type,
                      print_list);
}

static void print_end(const AccessCommand *command, const void *response)
{
    const char *direction = command->direction ? command->direction : "";
    (void)response;
    printf("This network no longer %s %s.\n",
           !*direction         ? "lends to or borrows from"
           : *direction == 'l' ? "lends to"
                               : "borrows from",
           command->args[0]);
}

static int end(AccessCommand *command)
{
    Arena *arena = command->arena;
    return access_ask(command, "POST",
                      arena_printf(arena, "/v1/partners/end?%s%s",
                                   enr_parameter(arena, "name", command->args[0]),
                                   enr_parameter(arena, "direction", command->direction)),
                      NULL, print_end);
}

static int tier(AccessCommand *command)
{
    Arena *arena = command->arena;
    if (command->is_own == (command->args[1] != NULL))
        return enr_error("give either NAME TIER or --own TIER; see 'enr partner --help'");
    return access_ask(
        command, "POST",
        arena_printf(arena, "/v1/partners/tier?%s%s",
                     enr_parameter(arena, "name", command->is_own ? NULL : command->args[0]),
                     enr_parameter(arena, "tier", command->args[!command->is_own])),
        &federation_status_PartnerList_type, print_list);
}

int cmd_partner(int argc, char **argv)
{
    static const AccessSubcommand subcommands[] = {{{"list", 0, 0, ""}, list},
                                                   {{"end", 1, 1, " lending borrowing "}, end},
                                                   {{"tier", 1, 2, " own "}, tier}};
    return access_run(argc, argv, partner_usage, subcommands, DOL_COUNT(subcommands));
}
