/* Records the change requests that admins approve, and passes them to the core. */
#include "enr/scheduler/inner.h"

#include "enr/core/json.h"

#include <scheduler/subsystem.h>

static void evaluate(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List decisions,
                     void *approvals)
{
    *(dol_List_scheduler_approvals_Approval *)approvals = scheduler_approvals_approved(
        ctx, origins, (dol_List_scheduler_approvals_Decision){decisions.data, decisions.len, 0});
}

static void submit(const scheduler_Scheduler *scheduler)
{
    const scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Approved,
                                           .as.Approved = {scheduler->approvals}};
    if (scheduler->count)
        node_submit(scheduler->node, CORE_CHANNEL_scheduler, &call);
}

void scheduler_begin_approvals(scheduler_Scheduler *scheduler)
{
    scheduler->decisions = (host_Registry){.node = scheduler->node,
                                           .kind = "change-request",
                                           .type = &scheduler_approvals_Decision_type,
                                           .evaluate = evaluate,
                                           .registry = &scheduler->approvals};
    host_registry_begin(&scheduler->decisions);
    submit(scheduler);
}

void scheduler_update_approvals(scheduler_Scheduler *scheduler)
{
    if (host_registry_refresh(&scheduler->decisions))
        submit(scheduler);
}

/* Appends a decision about `approval`, and responds with the latter. */
static bool record(scheduler_Scheduler *scheduler, http_Request *request,
                   const scheduler_approvals_Decision *decision,
                   const scheduler_approvals_Approval *approval)
{
    if (!host_registry_append(&scheduler->decisions, decision, request))
        return false;
    http_respond_json(request, 200, &scheduler_approvals_Approval_type, approval);
    return true;
}

void scheduler_post_approve(http_Request *request, void *state)
{
    scheduler_Scheduler *scheduler = state;
    scheduler_approvals_Decision decision = {.tag = scheduler_approvals_Decision_Approve};
    const scheduler_approvals_Approval *approval = &decision.as.Approve;
    const node_Bytes *body = http_body(request);
    if (!host_registry_check_admin(&scheduler->decisions, request))
        return;
    if (!core_read_json(scheduler->scratch, &scheduler_approvals_Approval_type,
                        (dol_String){(const char *)body->data, body->len}, &decision.as.Approve))
        http_fail(request, 400, "invalid_body",
                  "an approval needs a `service` of 1 to 60 bytes and a `change_request` of 1 to "
                  "100 bytes");
    else if (record(scheduler, request, &decision, approval))
        node_log_event(scheduler->node, LOG_LEVEL_INFO, "service.approved",
                       "Approved change request %.*s for service %.*s.",
                       STRING(approval->change_request), STRING(approval->service));
    dol_context_reset(scheduler->scratch);
    scheduler_update_approvals(scheduler);
}

static const scheduler_approvals_Approval *find(scheduler_Scheduler *scheduler, const char *service)
{
    scheduler_update_approvals(scheduler);
    for (uint32_t i = 0; service && i < scheduler->approvals.len; i++)
        if (dol_string_equal(scheduler->approvals.data[i].service, dol_str(service)))
            return &scheduler->approvals.data[i];
    return NULL;
}

void scheduler_post_withdraw(http_Request *request, void *state)
{
    scheduler_Scheduler *scheduler = state;
    if (!host_registry_check_admin(&scheduler->decisions, request))
        return;
    const scheduler_approvals_Approval *approval = find(scheduler, http_query(request, "service"));
    if (!approval) {
        http_fail(request, 404, "not_approved",
                  "that service has no approved change request; see 'enr service list'");
        return;
    }
    const scheduler_approvals_Decision decision = {.tag = scheduler_approvals_Decision_Withdraw,
                                                   .as.Withdraw = {approval->service}};
    if (record(scheduler, request, &decision, approval))
        node_log_event(scheduler->node, LOG_LEVEL_INFO, "service.withdrawn",
                       "Withdrew change request %.*s for service %.*s.",
                       STRING(approval->change_request), STRING(approval->service));
    scheduler_update_approvals(scheduler);
}
