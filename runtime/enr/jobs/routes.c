/* The routes /v1/jobs of the node's API. */
#include "enr/jobs/inner.h"

#include <jobs/status.h>

#include <errno.h>

enum { MAX_BODY_BYTES = 1 << 18 /* the longest input, with every byte escaped */ };

typedef struct Exchange {
    jobs_Jobs *jobs;
    http_Request *http;
    uint64_t id;
    bool is_full;
    dol_Option_jobs_status_JobDetails details;
} Exchange;

static bool check_call(const Exchange *exchange, bool has_succeeded)
{
    if (!has_succeeded)
        http_fail(exchange->http, 500, "internal_error", "out of memory");
    return has_succeeded;
}

/* ---- reading ---- */

static void get_list(http_Request *http, void *user)
{
    jobs_Jobs *jobs = user;
    const jobs_subsystem_State *state = jobs_state(jobs);
    const char *only = http_query(http, "state");
    const dol_Option_String filter = {only, dol_str(only ? only : "")};
    jobs_status_JobList list;
    if (jobs_status_job_list_try(jobs->memory, &state->owner, &state->worker, &filter, &list))
        http_respond_json(http, 200, &jobs_status_JobList_type, &list);
    else
        http_fail(http, 500, "internal_error", "out of memory");
    dol_context_reset(jobs->memory);
}

/* These two functions respond with an error if they return false. */
static bool look_up(Exchange *exchange)
{
    jobs_Jobs *jobs = exchange->jobs;
    if (!check_call(exchange, jobs_status_job_details_try(jobs->memory, &jobs_state(jobs)->owner,
                                                          exchange->id, &exchange->details)))
        return false;
    if (!exchange->details.some)
        http_fail(exchange->http, 404, "unknown_job",
                  "this node has no job %" PRIu64 "; see 'enr job list'", exchange->id);
    return exchange->details.some;
}

static bool read_id(Exchange *exchange)
{
    const char *text = http_query(exchange->http, "id");
    errno = 0;
    if (text && *text && !text[strspn(text, "0123456789")])
        exchange->id = strtoull(text, NULL, 10);
    if (!exchange->id || errno) {
        http_fail(exchange->http, 400, "invalid_parameter",
                  "parameter id: expected a number from 'enr job list'");
        return false;
    }
    return true;
}

static void respond_with_job(Exchange *exchange)
{
    if (look_up(exchange))
        http_respond_json(exchange->http, 200, &jobs_status_JobDetails_type,
                          &exchange->details.value);
}

static void get_job(http_Request *http, void *user)
{
    Exchange exchange = {.jobs = user, .http = http};
    if (read_id(&exchange))
        respond_with_job(&exchange);
    dol_context_reset(exchange.jobs->memory);
}

/* ---- changes ---- */

static void submit(Exchange *exchange, const jobs_subsystem_Call *call)
{
    if (node_submit(exchange->jobs->node, CORE_CHANNEL_jobs, call))
        respond_with_job(exchange);
    else
        http_fail(exchange->http, 500, "internal_error",
                  "the request has failed; see the node's log");
}

static bool has_state(const Exchange *exchange, const char *state)
{
    return dol_string_equal(exchange->details.value.job.state, dol_str(state));
}

static void post_cancel(http_Request *http, void *user)
{
    Exchange exchange = {.jobs = user, .http = http};
    bool is_found = read_id(&exchange) && look_up(&exchange);
    if (is_found && has_state(&exchange, "succeeded"))
        http_fail(http, 409, "job_ended", "job %" PRIu64 " has already succeeded", exchange.id);
    else if (is_found)
        submit(&exchange, &(jobs_subsystem_Call){.tag = jobs_subsystem_Call_Cancel,
                                                 .as.Cancel = {exchange.id}});
    dol_context_reset(exchange.jobs->memory);
}

static void post_retry(http_Request *http, void *user)
{
    Exchange exchange = {.jobs = user, .http = http};
    bool is_found = read_id(&exchange) && look_up(&exchange);
    if (is_found && !has_state(&exchange, "dead"))
        http_fail(http, 409, "job_not_dead",
                  "job %" PRIu64 " is not in the dead-letter list; 'enr job run' starts a new job",
                  exchange.id);
    else if (is_found)
        submit(&exchange,
               &(jobs_subsystem_Call){.tag = jobs_subsystem_Call_Retry, .as.Retry = {exchange.id}});
    dol_context_reset(exchange.jobs->memory);
}

/* Replaces each name by an id. Responds with an error if that fails. */
static bool resolve_nodes(const Exchange *exchange, dol_List_String nodes)
{
    for (uint32_t i = 0; i < nodes.len; i++) {
        char name[NODE_NAME_MAX + NODE_ID];
        node_Peer *other = NULL;
        snprintf(name, sizeof name, "%.*s", STRING(nodes.data[i]));
        const node_Peer *peer = node_peer_find(&exchange->jobs->node->peers, name, &other);
        if (!peer || peer->revoked || other) {
            http_fail(exchange->http, 404, "unknown_node",
                      "\"%s\" does not name exactly one member; see 'enr members'", name);
            return false;
        }
        nodes.data[i] = dol_str(peer->id);
    }
    return true;
}

static void add(Exchange *exchange, const jobs_record_Submission *submission)
{
    jobs_Jobs *jobs = exchange->jobs;
    const jobs_subsystem_Call call = {.tag = jobs_subsystem_Call_Submit,
                                      .as.Submit = {.id = exchange->id,
                                                    .submission = *submission,
                                                    .submitted_at = {node_wall_ms(jobs->node)},
                                                    .state = jobs_record_JobState_Active,
                                                    .reason = dol_str(""),
                                                    .output = {dol_str(""), dol_str(""), 0}}};
    if (exchange->is_full)
        http_fail(exchange->http, 429, "too_many_jobs",
                  "this node has %d jobs that are active or dead; wait, or remove dead ones with "
                  "'enr job cancel'",
                  (int)jobs_owner_MAX_OPEN_JOBS);
    else if (!jobs->is_loaded)
        http_fail(exchange->http, 507, "storage_failed",
                  "the node could not read its jobs from local.db; see its log, and restart it");
    else if (!jobs_save_new(jobs, &call.as.Submit))
        http_fail(exchange->http, 507, "storage_failed", "cannot store the job: %s",
                  node_local_error(jobs->store));
    else
        submit(exchange, &call);
}

static bool find_room(Exchange *exchange)
{
    dol_Context *ctx = exchange->jobs->memory;
    const jobs_owner_Owner *owner = &jobs_state(exchange->jobs)->owner;
    return check_call(exchange, jobs_owner_Owner_next_id_try(ctx, owner, &exchange->id) &&
                                    jobs_owner_Owner_is_full_try(ctx, owner, &exchange->is_full));
}

static void post_run(http_Request *http, void *user)
{
    Exchange exchange = {.jobs = user, .http = http};
    const node_Bytes *body = http_body(http);
    jobs_record_Submission submission;
    jobs_update_members(exchange.jobs);
    if (!core_read_json(exchange.jobs->memory, &jobs_record_Submission_type,
                        (dol_String){(const char *)body->data, body->len}, &submission))
        http_fail(http, 400, "invalid_body",
                  "the job is invalid: it needs a name of up to %d printable characters without "
                  "spaces, and may have %d arguments of %d bytes in all; see /v1/openapi.json",
                  (int)jobs_config_MAX_NAME_BYTES, (int)jobs_protocol_MAX_ARGUMENTS,
                  (int)jobs_protocol_MAX_ARGUMENT_BYTES);
    else if (resolve_nodes(&exchange, submission.nodes) && find_room(&exchange))
        add(&exchange, &submission);
    dol_context_reset(exchange.jobs->memory);
}

void jobs_add_routes(jobs_Jobs *jobs)
{
    static const http_Route routes[] = {{"GET", "/v1/jobs", true, get_list},
                                        {"GET", "/v1/jobs/show", true, get_job},
                                        {"POST", "/v1/jobs/run", true, post_run},
                                        {"POST", "/v1/jobs/cancel", true, post_cancel},
                                        {"POST", "/v1/jobs/retry", true, post_retry}};
    http_add_routes(node_api_server(jobs->node), routes, DOL_COUNT(routes), jobs);
    node_api_add_page_route(jobs->node, &routes[0], jobs);
    http_limit_bodies(node_api_server(jobs->node), routes, MAX_BODY_BYTES);
}
