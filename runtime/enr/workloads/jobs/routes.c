/* The routes /v1/jobs of the node's API. */
#include "enr/workloads/jobs/inner.h"

#include <jobs/status.h>

#include <errno.h>

enum { MAX_BODY_BYTES = 1 << 18 /* the longest input, with every byte escaped */ };

/* ---- reading ---- */

static void get_list(void *jobs, const host_Request *request)
{
    const jobs_subsystem_State *state = jobs_state(jobs);
    const dol_Option_String filter = {http_query(request->http, "state"),
                                      host_parameter(request, "state")};
    const jobs_status_JobList list =
        jobs_status_job_list(request->ctx, &state->owner, &state->worker, &filter);
    http_respond_json(request->http, 200, &jobs_status_JobList_type, &list);
}

/* These two functions respond with an error if there is no such job. */
static dol_Option_jobs_status_JobDetails look_up(const jobs_Jobs *jobs, const host_Request *request,
                                                 uint64_t id)
{
    dol_Option_jobs_status_JobDetails details =
        jobs_status_job_details(request->ctx, &jobs_state(jobs)->owner, id);
    if (!details.some)
        http_fail(request->http, 404, "unknown_job",
                  "this node has no job %" PRIu64 "; see 'enr job list'", id);
    return details;
}

static dol_Option_jobs_status_JobDetails named_job(const jobs_Jobs *jobs,
                                                   const host_Request *request)
{
    const char *text = host_parameter(request, "id").data;
    errno = 0;
    uint64_t id = text[strspn(text, "0123456789")] ? 0 : strtoull(text, NULL, 10);
    if (id && !errno)
        return look_up(jobs, request, id);
    http_fail(request->http, 400, "invalid_parameter",
              "parameter id: expected a number from 'enr job list'");
    return (dol_Option_jobs_status_JobDetails){0};
}

static void respond_with_job(const host_Request *request, dol_Option_jobs_status_JobDetails details)
{
    if (details.some)
        http_respond_json(request->http, 200, &jobs_status_JobDetails_type, &details.value);
}

static void get_job(void *jobs, const host_Request *request)
{
    respond_with_job(request, named_job(jobs, request));
}

/* ---- changes ---- */

static void submit(const jobs_Jobs *jobs, const host_Request *request, uint64_t id,
                   const jobs_subsystem_Call *call)
{
    bool ok = host_submit(jobs->host, CORE_CHANNEL_jobs, call);
    host_respond_when_durable(jobs->host, request->http);
    if (ok)
        respond_with_job(request, look_up(jobs, request, id));
    else
        http_fail(request->http, 500, "internal_error",
                  "the request has failed; see the node's log");
}

static void post_cancel(void *jobs, const host_Request *request)
{
    const dol_Option_jobs_status_JobDetails found = named_job(jobs, request);
    if (!found.some)
        return;
    uint64_t id = found.value.job.id;
    if (dol_string_equal(found.value.job.state, dol_str("succeeded")))
        http_fail(request->http, 409, "job_ended", "job %" PRIu64 " has already succeeded", id);
    else
        submit(jobs, request, id,
               &(jobs_subsystem_Call){.tag = jobs_subsystem_Call_Cancel, .as.Cancel = {id}});
}

static void post_retry(void *jobs, const host_Request *request)
{
    const dol_Option_jobs_status_JobDetails found = named_job(jobs, request);
    if (!found.some)
        return;
    uint64_t id = found.value.job.id;
    if (!dol_string_equal(found.value.job.state, dol_str("dead")))
        http_fail(request->http, 409, "job_not_dead",
                  "job %" PRIu64 " is not in the dead-letter list; 'enr job run' starts a new job",
                  id);
    else
        submit(jobs, request, id,
               &(jobs_subsystem_Call){.tag = jobs_subsystem_Call_Retry, .as.Retry = {id}});
}

/* Replaces each name by an id. Responds with an error if that fails. */
static bool resolve_nodes(const Host *host, http_Request *http, dol_List_String nodes)
{
    for (uint32_t i = 0; i < nodes.len; i++) {
        char name[NODE_NAME_MAX + NODE_ID];
        node_Peer *other = NULL;
        snprintf(name, sizeof name, "%.*s", STRING(nodes.data[i]));
        const node_Peer *peer = node_peer_find(host->peers, name, &other);
        if (!peer || peer->revoked || other) {
            http_fail(http, 404, "unknown_node",
                      "\"%s\" does not name exactly one member; see 'enr status members'", name);
            return false;
        }
        nodes.data[i] = dol_str(peer->id);
    }
    return true;
}

static void post_run(void *state, const host_Request *request)
{
    jobs_Jobs *jobs = state;
    const jobs_record_Submission *submission = request->body;
    jobs_update_members(jobs);
    if (!resolve_nodes(jobs->host, request->http, submission->nodes))
        return;
    const jobs_owner_Owner *owner = &jobs_state(jobs)->owner;
    const jobs_subsystem_Call call = {
        .tag = jobs_subsystem_Call_Submit,
        .as.Submit = {.id = jobs_owner_Owner_next_id(request->ctx, owner),
                      .submission = *submission,
                      .submitted_at = {host_wall_ms(jobs->host)},
                      .state = jobs_record_JobState_Active,
                      .reason = dol_str(""),
                      .output = {.out = dol_str(""), .err = dol_str("")}}};
    if (jobs_owner_Owner_is_full(request->ctx, owner))
        http_fail(request->http, 429, "too_many_jobs",
                  "this node has %d jobs that are active or dead; wait, or remove dead ones with "
                  "'enr job cancel'",
                  (int)jobs_owner_MAX_OPEN_JOBS);
    else if (!jobs->is_loaded)
        http_fail(request->http, 507, "storage_failed",
                  "the node could not read its jobs from local.db; see its log, and restart it");
    else if (!jobs_save_new(jobs, &call.as.Submit))
        http_fail(request->http, 507, "storage_failed", "cannot store the job: %s",
                  node_local_error(jobs->host->local));
    else
        submit(jobs, request, call.as.Submit.id, &call);
}

const host_Route jobs_routes[] = {
    {"GET", "/v1/jobs", .handle = get_list, .is_on_page = true},
    {"GET", "/v1/jobs/show", .handle = get_job},
    {"POST", "/v1/jobs/run", .handle = post_run, .body_type = &jobs_record_Submission_type,
     .body_advice = "the job is invalid: it needs a short name of printable characters without "
                    "spaces, and its arguments are limited; see /v1/openapi.json",
     .max_body_bytes = MAX_BODY_BYTES},
    {"POST", "/v1/jobs/cancel", .handle = post_cancel},
    {"POST", "/v1/jobs/retry", .handle = post_retry},
    {0}};
