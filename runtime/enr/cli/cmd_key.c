/* enr key: adds, lists, narrows and blocks API keys. */
#include "enr/cli/access.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/qr.h"

#include "util/out.h"

#include <keys/status.h>

#include <inttypes.h>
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
static void print_added(const JsonValue *added)
{
    fprintf(stderr, "Added the key %s: ", client_string(added, "name"));
    access_print_caveats(stderr, client_array(added, "caveats"));
    fputs(".\nCopy it now; it cannot be shown again.\n", stderr);
    fputs("A gateway on 127.0.0.1 also serves clients without a key, unless gateway.require_key "
          "is set.\n",
          stderr);
    puts(client_string(added, "key"));
}

#ifdef ENR_CHAT
enum { HAS_CHAT_PAGE = true };
#else
enum { HAS_CHAT_PAGE = false };
#endif

/* Returns NULL if other devices cannot open the page. A browser sends no fragment to the server. */
static const char *chat_link(Arena *arena, const JsonValue *gateway, const char *key)
{
    const char *url = client_string(gateway, "lan_url"), *path = strrchr(url, '/');
    return HAS_CHAT_PAGE && path
               ? arena_printf(arena, "%.*s/chat#key=%s", (int)(path - url), url, key)
               : NULL;
}

static void print_link(const JsonValue *gateway, const char *link)
{
    const char *port = strrchr(client_string(gateway, "url"), ':');
    fflush(stdout);
    if (link)
        fprintf(stderr, "\nTo chat, open this link, which contains the key:\n%s\n", link);
    else if (HAS_CHAT_PAGE)
        fprintf(stderr,
                "\nOther devices cannot reach the chat page yet. To let them in, run\n"
                "  enr config gateway.address 0.0.0.0:%lu\n"
                "Then open the address that it prints, with /chat for /v1, and paste the key.\n",
                port ? strtoul(port + 1, NULL, 10) : DEFAULT_GATEWAY_PORT);
    else
        fputs("The chat page is not in this build; configure lists what to install.\n", stderr);
    if (link && isatty(STDERR_FILENO))
        qr_print(stderr, link);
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

static void print_key(const AccessCommand *command, const JsonValue *gateway)
{
    const JsonValue *added = command->request.response.json;
    const char *link = chat_link(command->arena, gateway, client_string(added, "key"));
    if (command->request.json) {
        print_added_json(added, link);
    } else {
        print_added(added);
        print_link(gateway, link);
    }
}

/* The status comes first, so that nothing can fail once the key exists. */
static int add(AccessCommand *command)
{
    const keys_status_NewKey key = {dol_str(command->args[0]),
                                    {command->caveats, command->caveat_count, 0}};
    int code = access_ask(command, "GET", "/v1/status", NULL);
    if (code)
        return code;
    client_Response status = command->request.response;
    command->request.response = (client_Response){0};
    code = access_post(command, "/v1/api-keys/add", &keys_status_NewKey_type, &key, NULL);
    if (!code)
        print_key(command, client_member(status.json, "gateway"));
    client_response_free(&status);
    return code;
}

static void print_list(const AccessCommand *command, const JsonValue *list)
{
    const JsonValue *keys = client_array(list, "keys"),
                    *blocks = client_array(list, "blocked_addresses");
    int width = enr_column_width(keys, "name", "NAME");
    (void)command;
    if (keys->len)
        printf("%-*s  %-11s  %12s  %13s  LIMITS\n", width, "NAME", "STATE", "TOKENS TODAY",
               "CREDITS TODAY");
    else
        puts("The network has no API keys. 'enr key add NAME' adds one.");
    for (uint32_t i = 0; i < keys->len; i++) {
        const JsonValue *key = &keys->items[i], *today = client_member(key, "today");
        printf("%-*s  %-11s  %12" PRIu64 "  %13" PRIu64 "  ", width, client_string(key, "name"),
               client_string(key, "state"), client_u64(today, "tokens"),
               client_u64(today, "credits"));
        access_print_caveats(stdout, client_array(key, "caveats"));
        putchar('\n');
    }
    for (uint32_t i = 0; i < blocks->len; i++)
        printf("%sThe address %s is %s.\n", i ? "" : "\n",
               client_string(&blocks->items[i], "subject"),
               client_u64(&blocks->items[i], "until") ? "blocked for a few minutes" : "blocked");
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/api-keys", print_list);
}

static void print_change(const AccessCommand *command, const JsonValue *list)
{
    const char *verb = command->args[-1], *client = command->args[0];
    (void)list;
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
                      print_change);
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
