/* enr service: lists services, approves their change requests and checks fencing tokens. */
#include "enr/cli/access.h"

#include <scheduler/approvals.h>
#include <scheduler/status.h>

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

typedef scheduler_status_ServiceStatus Service;

static void print_list(const AccessCommand *command, const void *response)
{
    const scheduler_status_Status *status = response;
    enr_Table table = enr_table("NAME|PATTERN|>REPLICAS|HERE|PRIMARY|>TOKEN|CHANGE REQUEST");
    (void)command;
    if (!status->services.len)
        puts("This node has no services. Add a [[services]] table to its enr.toml.");
    ENR_EACH (Service, service, status->services) {
        enr_text_cell(&table, service->name);
        enr_cell(&table, scheduler_replication_Replication_type.cases[service->replication].name);
        enr_cellf(&table, "%" PRIu32 "/%" PRIu64, service->addresses.len, service->replicas);
        enr_cell(&table, service->runs_here ? "yes" : "no");
        enr_text_cell(&table, service->primary.value);
        enr_number_cell(&table, service->token.value, service->token.value);
        enr_text_cell(&table, service->change_request.value);
    }
    enr_print_table(&table);
    ENR_EACH (Service, service, status->services)
        if (service->waiting.value.len)
            printf("\n%.*s cannot have its primary here: %.*s.\n", ENR_TEXT(service->name),
                   ENR_TEXT(service->waiting.value));
}

static int list(AccessCommand *command)
{
    return access_ask(command, "GET", "/v1/services", &scheduler_status_Status_type, print_list);
}

static int print_address(const AccessCommand *command, const Service *service)
{
    dol_String address = service->has_lease       ? service->primary.value
                         : service->addresses.len ? service->addresses.data[0]
                                                  : dol_str("");
    if (!address.len) {
        enr_error("%s has no %s at the moment; see 'enr service list'", command->args[0],
                  service->has_lease ? "primary" : "replica");
        return ENR_EXIT_VIOLATION;
    }
    printf(command->request.json ? "{\"address\":\"%.*s\"}\n" : "%.*s\n", ENR_TEXT(address));
    return ENR_EXIT_OK;
}

static int address(AccessCommand *command)
{
    scheduler_status_Status status;
    int code = access_get(command, "/v1/services", &scheduler_status_Status_type, &status);
    if (code)
        return code;
    const Service *service = ENR_FIND(Service, status.services, name, dol_str(command->args[0]));
    return service ? print_address(command, service)
                   : enr_error("this node's enr.toml has no service %s; see 'enr service list'",
                               command->args[0]);
}

static void print_check(const AccessCommand *command, const void *response)
{
    const scheduler_status_TokenCheck *check = response;
    const char *service = command->args[0], *token = command->args[1];
    if (check->valid)
        printf("Token %s of %s is valid.\n", token, service);
    else if (check->current.value)
        printf("Token %s of %s is refused; the current token is %" PRIu64 ".\n", token, service,
               check->current.value);
    else
        printf("Token %s of %s is refused; the service has no primary.\n", token, service);
}

static int check(AccessCommand *command)
{
    const char *path = arena_printf(command->arena, "/v1/services/check?%s%s",
                                    enr_parameter(command->arena, "service", command->args[0]),
                                    enr_parameter(command->arena, "token", command->args[1]));
    int code = access_ask(command, "GET", path, &scheduler_status_TokenCheck_type, print_check);
    return code || client_is_true(command->request.response.json, "valid") ? code
                                                                           : ENR_EXIT_VIOLATION;
}

static void print_decision(const AccessCommand *command, const void *response)
{
    const scheduler_approvals_Approval *approval = response;
    printf("%s change request %.*s for %.*s. A node that is offline learns of that when it "
           "reconnects.\n",
           command->args[1] ? "Approved" : "Withdrew", ENR_TEXT(approval->change_request),
           ENR_TEXT(approval->service));
}

static int approve(AccessCommand *command)
{
    const scheduler_approvals_Approval approval = {dol_str(command->args[0]),
                                                   dol_str(command->args[1])};
    scheduler_status_Status status;
    int code = access_get(command, "/v1/services", &scheduler_status_Status_type, &status);
    if (code)
        return code;
    /* The name may be mistyped, but an admin need not have the services that it approves. */
    if (!ENR_FIND(Service, status.services, name, dol_str(command->args[0])))
        fprintf(stderr, "enr: warning: this node's enr.toml has no service %s; check the name\n",
                command->args[0]);
    return access_post(command, "/v1/services/approve", &scheduler_approvals_Approval_type,
                       &approval, &scheduler_approvals_Approval_type, print_decision);
}

static int withdraw(AccessCommand *command)
{
    return access_ask(command, "POST",
                      arena_printf(command->arena, "/v1/services/withdraw?%s",
                                   enr_parameter(command->arena, "service", command->args[0])),
                      &scheduler_approvals_Approval_type, print_decision);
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
