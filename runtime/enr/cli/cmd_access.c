/* enr admin access: shows the roles of the nodes, and changes the access rules. */
#include "enr/cli/access.h"

#include <node/access.h>

#include <string.h>

static const char usage[] =
    "usage: enr admin access list\n"
    "       enr admin access space|file|model NAME NODE[,NODE]...|all\n"
    "       enr admin access serve NODE yes|no\n"
    "\n"
    "By default, every member stores all notes and files, and may receive any prompt. An admin\n"
    "can limit that. Set the limit on a space or a file before you add the data: the other nodes\n"
    "erase their copies, but an infected one would not.\n"
    "\n"
    "  list    show the role and the inviter of each node, and the limits\n"
    "  space   only these nodes store and read the notes of a space\n"
    "  file    only these nodes store and read a file\n"
    "  model   only these nodes receive the prompts for a model; NAME may contain '*'\n"
    "  serve   whether a member may receive the prompts of other machines at all\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the rules as JSON\n"
    "  -h, --help          show this help\n";

static void print_nodes(const JsonValue *status)
{
    const JsonValue *peers = client_array(status, "peers");
    enr_Table table = enr_table("NODE|ROLE|SERVES|INVITES|INVITED BY");
    for (uint32_t i = 0; i < peers->len; i++) {
        const JsonValue *peer = &peers->items[i];
        if (client_is_true(peer, "revoked"))
            continue;
        enr_cell(&table, client_string(peer, "name"));
        enr_cell(&table, enr_role_of(peer));
        enr_cell(&table, enr_has_right(peer, "serve") ? "yes" : "no");
        enr_cell(&table, enr_has_right(peer, "invite") ? "yes" : "no");
        enr_cell(&table, enr_name_of(status, client_string(peer, "inviter")));
    }
    enr_print_table(&table);
}

static void print_limits(const JsonValue *status, const char *kind, const JsonValue *limits)
{
    for (uint32_t i = 0; limits && i < limits->len; i++) {
        const JsonValue *nodes = &limits->items[2 * i + 1];
        printf("The %s %s is limited to", kind, limits->items[2 * i].text);
        for (uint32_t k = 0; k < nodes->len; k++)
            printf("%s %s%s", k ? "," : "", enr_name_of(status, nodes->items[k].text),
                   enr_peer_is(status, nodes->items[k].text, "revoked") ? " (removed)" : "");
        puts(nodes->len ? "." : " no node.");
    }
}

static void print_rules(const AccessCommand *command, const JsonValue *rules)
{
    enr_Request status = {.config = command->request.config};
    if (!enr_request(&status, "GET", "/v1/status"))
        print_nodes(status.response.json);
    putchar('\n');
    print_limits(status.response.json, "space", client_member(rules, "spaces"));
    print_limits(status.response.json, "file", client_member(rules, "files"));
    print_limits(status.response.json, "model", client_member(rules, "models"));
    client_response_free(&status.response);
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/access", print_rules);
}

static int post(AccessCommand *command, node_access_Statement statement)
{
    return access_post(command, "/v1/access", &node_access_Statement_type, &statement, print_rules);
}

static int limit(AccessCommand *command, node_access_Kind kind)
{
    char *rest = command->args[1];
    dol_Option_List_String nodes = {
        strcmp(rest, "all") != 0,
        {.data = arena_alloc(command->arena, (strlen(rest) + 1) * sizeof(dol_String))}};
    while (nodes.some && rest)
        nodes.value.data[nodes.value.len++] = dol_str(strsep(&rest, ","));
    return post(command,
                (node_access_Statement){.tag = node_access_Statement_Restrict,
                                        .as.Restrict = {kind, dol_str(command->args[0]), nodes}});
}

static int limit_space(AccessCommand *command)
{
    return limit(command, node_access_Kind_Space);
}

static int limit_file(AccessCommand *command)
{
    return limit(command, node_access_Kind_File);
}

static int limit_model(AccessCommand *command)
{
    return limit(command, node_access_Kind_Model);
}

static int serve(AccessCommand *command)
{
    bool is_allowed = !strcmp(command->args[1], "yes");
    if (!is_allowed && strcmp(command->args[1], "no") != 0)
        return enr_error("'enr admin access serve' expects a node, and yes or no");
    return post(command,
                (node_access_Statement){.tag = node_access_Statement_Serve,
                                        .as.Serve = {dol_str(command->args[0]), is_allowed}});
}

int cmd_access(int argc, char **argv)
{
    static const AccessSubcommand subcommands[] = {{{"list", 0, 0, ""}, list},
                                                   {{"space", 2, 2, ""}, limit_space},
                                                   {{"file", 2, 2, ""}, limit_file},
                                                   {{"model", 2, 2, ""}, limit_model},
                                                   {{"serve", 2, 2, ""}, serve}};
    return access_run(argc, argv, usage, subcommands, DOL_COUNT(subcommands));
}
