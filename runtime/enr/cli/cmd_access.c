/* enr admin access: shows the roles of the nodes, and changes the access rules. */
#include "enr/cli/access.h"

#include <node/access.h>
#include <node/api.h>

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

static void print_nodes(const enr_Status *status)
{
    enr_Table table = enr_table("NODE|ROLE|SERVES|INVITES|INVITED BY");
    ENR_EACH (enr_Peer, peer, status->peers) {
        if (peer->revoked)
            continue;
        enr_text_cell(&table, peer->name);
        enr_cell(&table, enr_role_of(peer));
        enr_cell(&table, enr_has_right(peer, "serve") ? "yes" : "no");
        enr_cell(&table, enr_has_right(peer, "invite") ? "yes" : "no");
        enr_text_cell(&table, enr_name_of(status, peer->inviter.value));
    }
    enr_print_table(&table);
}

static void print_limits(const enr_Status *status, const char *kind,
                         dol_Map_String_Set_String limits)
{
    for (uint32_t i = 0; i < limits.len; i++) {
        dol_Set_String nodes = limits.entries[i].value;
        printf("The %s %.*s is limited to", kind, ENR_TEXT(limits.entries[i].key));
        ENR_EACH (dol_String, id, nodes) {
            const enr_Peer *peer = enr_peer_of(status, *id);
            printf("%s %.*s%s", id == nodes.data ? "" : ",", ENR_TEXT(peer ? peer->name : *id),
                   peer && peer->revoked ? " (removed)" : "");
        }
        puts(nodes.len ? "." : " no node.");
    }
}

static void print_rules(const AccessCommand *command, const void *response)
{
    const node_access_Rules *rules = response;
    enr_Request request = {.config = command->request.config};
    enr_Status status;
    enr_ask(&request, "GET", "/v1/status", &node_api_StatusResponse_type, &status);
    print_nodes(&status);
    putchar('\n');
    print_limits(&status, "space", rules->spaces);
    print_limits(&status, "file", rules->files);
    print_limits(&status, "model", rules->models);
    enr_end(&request);
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/access", &node_access_Rules_type, print_rules);
}

static int post(AccessCommand *command, node_access_Statement statement)
{
    return access_post(command, "/v1/access", &node_access_Statement_type, &statement,
                       &node_access_Rules_type, print_rules);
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
