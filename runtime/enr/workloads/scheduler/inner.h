/* The state that the files of the scheduler's driver share. */
#ifndef ENR_SCHEDULER_INNER_H
#define ENR_SCHEDULER_INNER_H

#include "enr/host/process.h"
#include "enr/host/registry.h"

#include <scheduler/approvals.h>

#define STRING(s) (int)(s).len, (s).data

typedef struct scheduler_Service {
    struct scheduler_Scheduler *scheduler;
    const scheduler_config_ServiceConfig *config;
    os_Sandbox sandbox;
    host_Process *process; /* NULL if the service does not run on this node */
    uint64_t cpu_ms;       /* its CPU time at the previous measurement */
    bool has_claim; /* a request for its lease waits for `waker`, because an action is an effect */
    enr_primaries_Claim claim;
    host_Process *hook; /* the running `on_change` command, or NULL */
    char **next_hook;   /* the `on_change` command to run once `hook` has exited, or NULL */
    char *next_primary; /* the variable ENR_PRIMARY of that command */
} scheduler_Service;

typedef struct scheduler_Scheduler {
    Host *host;
    host_Timer waker;
    host_Registry decisions;
    dol_List_scheduler_approvals_Approval approvals; /* computed from `decisions` */
    uint64_t hosts_hash;                             /* of the latest Located call */
    uint32_t count;
    scheduler_Service *services;
} scheduler_Scheduler;

/* ---- supervise.c: a service's processes. `kill_at` is a value of host_now. ---- */

void scheduler_start_service(scheduler_Service *service, uint64_t token, uint64_t kill_at);
void scheduler_extend_service(scheduler_Service *service, uint64_t kill_at);
void scheduler_stop_service(scheduler_Service *service, dol_String reason);
void scheduler_publish_addresses(scheduler_Service *service, dol_List_String addresses,
                                 dol_Option_String primary);
void scheduler_measure_service(scheduler_Service *service); /* call it once a second */
void scheduler_drop_next_hook(scheduler_Service *service);

/* ---- approvals.c ---- */

/* Reads the approved change requests from the signed logs. End with host_registry_end. */
void scheduler_begin_approvals(scheduler_Scheduler *scheduler);
/* Passes the approvals to the core if they may have changed. */
void scheduler_update_approvals(scheduler_Scheduler *scheduler);
void scheduler_post_approve(void *scheduler, const host_Request *request);
void scheduler_post_withdraw(void *scheduler, const host_Request *request);

#endif
