/* Declarations that the files of the jobs' driver share. See docs/enr/design/programs.md#jobs. */
#ifndef ENR_JOBS_INNER_H
#define ENR_JOBS_INNER_H

#include "enr/core/json.h"
#include "enr/host/driver.h"
#include "enr/host/durable.h"
#include "enr/host/holds.h"
#include "enr/host/process.h"

#include <jobs/subsystem.h>

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define STRING(s) (int)(s).len, (s).data

typedef struct jobs_Jobs {
    Host *host;
    dol_List_jobs_config_JobConfig configs;
    os_Sandbox *sandboxes; /* parallel to `configs` */
    dol_Context *scratch;  /* of store.c */
    bool is_loaded;        /* if not, a new job could overwrite a stored one */
    bool has_store_failed;
    struct jobs_Run *runs;
    struct jobs_Payment *payments;
    uint64_t members_version; /* of the roster */
    uint64_t started, sunk;
} jobs_Jobs;

/* ---- driver.c ---- */

const jobs_subsystem_State *jobs_state(const jobs_Jobs *jobs);
void jobs_update_members(jobs_Jobs *jobs);

/* ---- store.c: each function logs its failure ---- */

/* Reads all records into `ctx`. The caller frees `records->data`, even after a failure. */
bool jobs_load(jobs_Jobs *jobs, dol_Context *ctx, dol_List_jobs_record_Record *records);
bool jobs_save_new(jobs_Jobs *jobs, const jobs_record_Record *record);
bool jobs_save(jobs_Jobs *jobs, const jobs_record_Record *record);
void jobs_delete(jobs_Jobs *jobs, uint64_t id);

/* ---- runs.c ---- */

void jobs_start_run(jobs_Jobs *jobs, dol_String name, dol_String owner,
                    const jobs_protocol_Order *order);
void jobs_stop_run(jobs_Jobs *jobs, uint64_t ticket);
void jobs_end_runs(jobs_Jobs *jobs);

/* ---- billing.c ---- */

void jobs_reserve(jobs_Jobs *jobs, uint64_t job, dol_String payee, uint64_t credits);
void jobs_settle(jobs_Jobs *jobs, uint64_t job, enr_types_NodeId payee,
                 dol_Option_enr_types_ReservationId reservation, uint64_t credits);
void jobs_verify(jobs_Jobs *jobs, uint64_t ticket, enr_types_ReservationId reservation);
void jobs_end_billing(jobs_Jobs *jobs);

/* ---- routes.c ---- */

extern const host_Route jobs_routes[];

#endif
