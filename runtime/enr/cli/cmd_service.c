/* enr service: lists services, approves their change requests and checks fencing tokens. */
#include "enr/cli/access.h"

#include <scheduler/approvals.h>

#include <inttypes.h>

static const char usage[] =
    "usage: enr service list\n"
    "       enr service address NAME\n"
    "       enr service check NAME TOKEN\n"
    "       enr service approve NAME REQUEST\n"
    "       enr service withdraw NAME\n"
    "\n"
    "'list' shows the [[services]] of this node's enr.toml. 'address' prints where to send the\n"
    "next request: to the primary, or to the replica with the most free VRAM. 'check' asks the\n"
    "ledger whether TOKEN is the fencing token of the current primary.\n"
    "\n"
    "A GpuSingleton, and the primary of a StatefulRead service, run only while an admin has\n"
    "approved a change request. REQUEST is its id in your own records, such as CRQ-7.\n"
    "\n"
    "options:\n"
    "  -c, --config FILE   configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json          print the result as JSON\n"
    "  -h, --help          show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if the token is refused or the service has no address, 2 on an\n"
    "error, 3 if the node has not responded.\n";

static bool is_true(const JsonValue *object, const char *key)
{
    const JsonValue *member = client_member(object, key);
    return member && member->kind == JSON_TRUE;
}

static void print_list(const AccessCommand *command, const JsonValue *status)
{
    const JsonValue *services = client_array(status, "services");
    enr_Table table = enr_table("NAME|PATTERN|>REPLICAS|HERE|PRIMARY|>TOKEN|CHANGE REQUEST");
    (void)command;
    if (!services->len)
        puts("This node has no services. Add a [[services]] table to its enr.toml.");
    for (uint32_t i = 0; i < services->len; i++) {
        const JsonValue *service = &services->items[i];
        enr_cell(&table, client_string(service, "name"));
        enr_cell(&table, client_string(service, "replication"));
        enr_cellf(&table, "%" PRIu32 "/%" PRIu64, client_array(service, "addresses")->len,
                  client_u64(service, "replicas"));
        enr_cell(&table, is_true(service, "runs_here") ? "yes" : "no");
        enr_cell(&table, client_string(service, "primary"));
        enr_cell(&table, client_u64(service, "token") ? client_string(service, "token") : "");
        enr_cell(&table, client_string(service, "change_request"));
    }
    enr_print_table(&table);
    for (uint32_t i = 0; i < services->len; i++)
        if (*client_string(&services->items[i], "waiting"))
            printf("\n%s cannot have its primary here: %s.\n",
                   client_string(&services->items[i], "name"),
                   client_string(&services->items[i], "waiting"));
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/services", print_list);
}

static int print_address(const AccessCommand *command, const JsonValue *service)
{
    const JsonValue *addresses = client_array(service, "addresses");
    bool has_lease = is_true(service, "has_lease");
    const char *address = has_lease        ? client_string(service, "primary")
                          : addresses->len ? addresses->items[0].text
                                           : "";
    if (!*address) {
        enr_error("%s has no %s at the moment; see 'enr service list'", command->args[0],
                  has_lease ? "primary" : "replica");
        return ENR_EXIT_VIOLATION;
    }
    printf(command->request.json ? "{\"address\":\"%s\"}\n" : "%s\n", address);
    return ENR_EXIT_OK;
}

static int address(AccessCommand *command)
{
    int code = access_ask(command, "GET", "/v1/services", NULL);
    if (code)
        return code;
    const JsonValue *services = client_array(command->request.response.json, "services");
    for (uint32_t i = 0; i < services->len; i++)
        if (!strcmp(client_string(&services->items[i], "name"), command->args[0]))
            return print_address(command, &services->items[i]);
    return enr_error("this node's enr.toml has no service %s; see 'enr service list'",
                     command->args[0]);
}

static void print_check(const AccessCommand *command, const JsonValue *check)
{
    const char *service = command->args[0], *token = command->args[1];
    if (is_true(check, "valid"))
        printf("Token %s of %s is valid.\n", token, service);
    else if (client_u64(check, "current"))
        printf("Token %s of %s is refused; the current token is %" PRIu64 ".\n", token, service,
               client_u64(check, "current"));
    else
        printf("Token %s of %s is refused; the service has no primary.\n", token, service);
}

static int check(AccessCommand *command)
{
    const char *path = arena_printf(command->arena, "/v1/services/check?%s%s",
                                    enr_parameter(command->arena, "service", command->args[0]),
                                    enr_parameter(command->arena, "token", command->args[1]));
    int code = access_ask(command, "GET", path, print_check);
    return code || is_true(command->request.response.json, "valid") ? code : ENR_EXIT_VIOLATION;
}

static void print_decision(const AccessCommand *command, const JsonValue *approval)
{
    printf("%s change request %s for %s. A node that is offline learns of that when it "
           "reconnects.\n",
           command->args[1] ? "Approved" : "Withdrew", client_string(approval, "change_request"),
           client_string(approval, "service"));
}

static int approve(AccessCommand *command)
{
    const scheduler_approvals_Approval approval = {dol_str(command->args[0]),
                                                   dol_str(command->args[1])};
    int code = access_ask(command, "GET", "/v1/services", NULL);
    if (code)
        return code;
    /* The name may be mistyped, but an admin need not have the services that it approves. */
    if (!client_find(client_array(command->request.response.json, "services"), "name",
                     command->args[0]))
        fprintf(stderr, "enr: warning: this node's enr.toml has no service %s; check the name\n",
                command->args[0]);
    return access_post(command, "/v1/services/approve", &scheduler_approvals_Approval_type,
                       &approval, print_decision);
}

static int withdraw(AccessCommand *command)
{
    return access_ask(command, "POST",
                      arena_printf(command->arena, "/v1/services/withdraw?%s",
                                   enr_parameter(command->arena, "service", command->args[0])),
                      print_decision);
}

int cmd_service(int argc, char **argv)
{
    static const AccessSubcommand subcommands[] = {{{"list", 0, 0, ""}, list},
                                                   {{"address", 1, 1, ""}, address},
                                                   {{"check", 2, 2, ""}, check},
                                                   {{"approve", 2, 2, ""}, approve},
                                                   {{"withdraw", 1, 1, ""}, withdraw}};
    return access_run(argc, argv, usage, subcommands, DOL_COUNT(subcommands));
}
