/* enr key: adds, lists, narrows and blocks API keys. */
#include "enr/cli/access.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/qr.h"

#include "util/out.h"

#include <node/api.h>

#include <unistd.h>

static const char usage[] =
    "usage: enr key add NAME [LIMIT]...\n"
    "       enr key list\n"
    "       enr key narrow KEY LIMIT...\n"
    "       enr key inspect KEY\n"
    "       enr key block|unblock|report NAME|ADDRESS\n"
    "       enr key remove NAME\n"
    "\n"
    "An API key works at the gateway of every node. By default, it may use all models of the\n"
    "network and nothing else. 'narrow' prints a copy of KEY with further limits, and 'inspect'\n"
    "shows those limits. Both need no node, and read the key from standard input if KEY is -.\n"
    "'block' and 'remove' also affect all narrowed copies. 'report' blocks for ten minutes, and\n"
    "is the only change that needs no admin. ADDRESS is the IP address of a client.\n"
    "'add' also prints a link to the chat page, and on a terminal its QR code.\n"
    "\n"
    "limits (LIST has names or patterns such as 'qwen*', separated by commas):\n"
    "      --models LIST        only these models\n"
    "      --machines LIST      send prompts only to these nodes or providers\n"
    "      --tokens-per-day N   at most N tokens on each UTC day, at all nodes together\n"
    "      --credits-per-day N  the same for the credits of priced models\n"
    "      --until TIME         expire after a duration such as 30d, or at a date or time\n"
    "      --only LIST          only chat, embeddings, memory, memory-read, memory-write,\n"
    "                           spirits, status\n"
    "      --cloud, --no-cloud  allow cloud providers; forbid them in a narrowed key\n"
    "      --spaces LIST        these memory spaces\n"
    "      --spirits LIST       these Spirits\n"
    "      --partners LIST      these partner networks, which can read the prompts\n"
    "      --tiers LIST         partners in these tiers, besides the network's own tier\n"
    "\n"
    "options:\n"
    "  -c, --config FILE        configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json               print the result as JSON\n"
    "  -h, --help               show this help\n"
    "\n"
    "Exit status: 0 on success, 2 on an error, 3 if the node has not responded.\n";

#define LIMITS                                                    \
    " models machines tokens-per-day credits-per-day until only " \
    "no-cloud spaces spirits partners tiers "

/* ---- with a node ---- */

enum { DEFAULT_GATEWAY_PORT = 7948 };

/* Only the key goes to standard output, so that a script can capture it. */
static void print_added(Arena *arena, const keys_status_AddedKey *added)
{
    fprintf(stderr, "Added the key %.*s: %s.\nCopy it now; it cannot be shown again.\n",
            ENR_TEXT(added->name), access_show_caveats(arena, added->caveats));
    fputs("A gateway on 127.0.0.1 also serves clients without a key, unless gateway.require_key "
          "is set.\n",
          stderr);
    printf("%.*s\n", ENR_TEXT(added->key));
}

#ifdef ENR_CHAT
enum { HAS_CHAT_PAGE = true };
#else
enum { HAS_CHAT_PAGE = false };
#endif

/* Returns NULL if other devices cannot open the page. A browser sends no fragment to the server. */
static const char *chat_link(Arena *arena, dol_String lan_url, dol_String key)
{
    const char *url = arena_printf(arena, "%.*s", ENR_TEXT(lan_url)), *path = strrchr(url, '/');
    return HAS_CHAT_PAGE && path
               ? arena_printf(arena, "%.*s/chat#key=%.*s", (int)(path - url), url, ENR_TEXT(key))
               : NULL;
}

static void print_link(const char *url, const char *link)
{
    const char *port = strrchr(url, ':');
    const char *terminal = getenv("TERM");
    fflush(stdout);
    /* The link comes last, so that it stays on a screen that is too short for the QR code. */
    if (link && isatty(STDERR_FILENO) && !(terminal && !strcmp(terminal, "dumb")))
        qr_print(stderr, link);
    if (link)
        fprintf(stderr, "\nTo chat, open this link, which contains the key:\n%s\n", link);
    else if (HAS_CHAT_PAGE)
        fprintf(stderr,
                "\nOther devices cannot reach the chat page yet. To let them in, run\n"
                "  enr config gateway.address 0.0.0.0:%lu\n"
                "or use [::] on a network with only IPv6. New keys then come with a QR code.\n",
                port ? strtoul(port + 1, NULL, 10) : DEFAULT_GATEWAY_PORT);
    else
        fputs("The chat page is not in this build; configure lists what to install.\n", stderr);
}

static void print_added_json(const JsonValue *added, const char *link)
{
    jw_Writer writer = {.out = stdout};
    jw_begin_object(&writer, NULL);
    for (uint32_t i = 0; i < added->len; i++)
        jw_value(&writer, added->items[2 * i].text, &added->items[2 * i + 1]);
    jw_string(&writer, "link", link ? link : "");
    jw_end_object(&writer);
}

/* The status comes first, so that nothing can fail once the key exists. */
static int add(AccessCommand *command)
{
    const keys_status_NewKey key = {dol_str(command->args[0]),
                                    {command->caveats, command->caveat_count, 0}};
    Arena *arena = command->arena;
    enr_Status status;
    keys_status_AddedKey added;
    const gateway_status_GatewayStatus *gateway = &status.gateway.value;
    int code = access_get(command, "/v1/status", &node_api_StatusResponse_type, &status);
    if (code || (code = access_post(command, "/v1/api-keys/add", &keys_status_NewKey_type, &key,
                                    NULL, NULL)))
        return code;
    const JsonValue *json = command->request.response.json;
    if (command->request.json) {
        print_added_json(json,
                         chat_link(arena, gateway->lan_url, dol_str(client_string(json, "key"))));
    } else if (!(code = enr_decode(&command->request, &keys_status_AddedKey_type, &added))) {
        print_added(arena, &added);
        print_link(arena_printf(arena, "%.*s", ENR_TEXT(gateway->url)),
                   chat_link(arena, gateway->lan_url, added.key));
    }
    return code;
}

static void print_list(const AccessCommand *command, const void *response)
{
    const keys_status_KeyList *list = response;
    enr_Table table = enr_table("NAME|STATE|>TOKENS TODAY|>CREDITS TODAY?|LIMITS");
    bool has_credits = false;
    if (!list->keys.len)
        puts("The network has no API keys. 'enr key add NAME' adds one.");
    ENR_EACH (keys_status_KeyStatus, key, list->keys)
        has_credits |= key->today.credits > 0;
    ENR_EACH (keys_status_KeyStatus, key, list->keys) {
        enr_text_cell(&table, key->name);
        enr_text_cell(&table, key->state);
        enr_number_cell(&table, true, key->today.tokens);
        enr_number_cell(&table, has_credits, key->today.credits);
        enr_cell(&table, access_show_caveats(command->arena, key->caveats));
    }
    enr_print_table(&table);
    ENR_EACH (keys_registry_Block, block, list->blocked_addresses)
        printf("%sThe address %.*s is %s.\n", block == list->blocked_addresses.data ? "\n" : "",
               ENR_TEXT(block->subject),
               block->until.value ? "blocked for a few minutes" : "blocked");
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/api-keys", &keys_status_KeyList_type, print_list);
}

static void print_change(const AccessCommand *command, const void *response)
{
    const char *verb = command->args[-1], *client = command->args[0];
    (void)response;
    if (!strcmp(verb, "report"))
        printf("Reported %s, which is blocked for ten minutes.\n", client);
    else
        printf("%s %s. A node that is offline learns of that when it reconnects.\n",
               !strcmp(verb, "block")     ? "Blocked"
               : !strcmp(verb, "unblock") ? "Unblocked"
                                          : "Removed",
               client);
}

/* The subcommand has the name of its route. */
static int change(AccessCommand *command)
{
    return access_ask(command, "POST",
                      arena_printf(command->arena, "/v1/api-keys/%s?%s", command->args[-1],
                                   enr_parameter(command->arena, "client", command->args[0])),
                      NULL, print_change);
}

/* ---- without a node ---- */

static bool read_key(const AccessCommand *command, Macaroon *macaroon)
{
    char line[2 * MACAROON_TEXT_BYTES] = "";
    char *text = command->args[0];
    if (!strcmp(text, "-"))
        text = fgets(line, sizeof line, stdin) ? line : text;
    const char *defect = macaroon_is_likely(enr_remove_white_space(text))
                             ? macaroon_read(macaroon, text)
                             : "give the key itself, which starts with \"Ag\", not its name";
    if (defect)
        enr_error("invalid key: %s", defect);
    return !defect;
}

static int print_json(AccessCommand *command, Macaroon *macaroon, const char *text)
{
    const keys_status_HeldKey key = {dol_str(text),
                                     {macaroon->caveats, (uint32_t)macaroon->caveat_count, 0}};
    node_Bytes json = {0};
    if (!core_append_json(command->memory, &keys_status_HeldKey_type, &key, &json))
        return enr_error("out of memory");
    printf("%.*s\n", (int)json.len, json.data);
    node_bytes_free(&json);
    return ENR_EXIT_OK;
}

static int narrow(AccessCommand *command)
{
    Macaroon macaroon;
    char text[MACAROON_TEXT_BYTES];
    if (!command->caveat_count)
        return enr_error("give at least one limit; see 'enr key --help'");
    if (!read_key(command, &macaroon))
        return ENR_EXIT_ERROR;
    for (uint32_t i = 0; i < command->caveat_count; i++)
        if (!macaroon_add_caveat(&macaroon, command->caveats[i]))
            return enr_error("a key can have %d caveats and %d bytes; narrow a shorter key",
                             MACAROON_MAX_CAVEATS, MACAROON_MAX_BYTES);
    macaroon_write(&macaroon, text);
    if (command->request.json)
        return print_json(command, &macaroon, text);
    puts(text);
    return ENR_EXIT_OK;
}

static int inspect(AccessCommand *command)
{
    Macaroon macaroon;
    char text[MACAROON_TEXT_BYTES];
    if (!read_key(command, &macaroon))
        return ENR_EXIT_ERROR;
    macaroon_write(&macaroon, text);
    if (command->request.json)
        return print_json(command, &macaroon, text);
    for (size_t i = 0; i < macaroon.caveat_count; i++) {
        Out line = {.arena = command->arena};
        out_escaped(&line, macaroon.caveats[i].data, macaroon.caveats[i].len, OUT_ESCAPE_LINE);
        puts(line.len ? line.data : "");
    }
    fprintf(stderr, "%s 'enr key list' shows the limits that it was added with.\n",
            macaroon.caveat_count ? "The key's holders have added these limits."
                                  : "The key has not been narrowed.");
    return ENR_EXIT_OK;
}

int cmd_key(int argc, char **argv)
{
    static const AccessSubcommand subcommands[] = {
        {{"add", 1, 1, LIMITS "cloud "}, add}, {{"list", 0, 0, ""}, list},
        {{"narrow", 1, 1, LIMITS}, narrow},    {{"inspect", 1, 1, ""}, inspect},
        {{"block", 1, 1, ""}, change},         {{"unblock", 1, 1, ""}, change},
        {{"report", 1, 1, ""}, change},        {{"remove", 1, 1, ""}, change}};
    return access_run(argc, argv, usage, subcommands, DOL_COUNT(subcommands));
}
