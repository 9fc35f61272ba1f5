/* Writes the fleet's report to the status of custom resources, following the "Typical status
   properties" of the Kubernetes API conventions. */
#include "enr/cli/json_writer.h"
#include "enr/cli/operator.h"

#include <time.h>

typedef struct Status {
    uint64_t applied_generation; /* status.observedGeneration; 0 if none has been applied */
    const char *ready;           /* "True", "False" or "Unknown" */
    const char *reason, *message;
} Status;

static uint64_t generation_of(const JsonValue *resource)
{
    return client_u64(client_member(resource, "metadata"), "generation");
}

static const JsonValue *find_entry(const Collection *collection, const JsonValue *resource,
                                   const JsonValue *fleet)
{
    const JsonValue *entries = client_array(fleet, collection->name);
    for (uint32_t i = 0; i < entries->len; i++)
        if (!strcmp(client_string(&entries->items[i], "name"), operator_entry_name(resource)) &&
            !strcmp(client_string(&entries->items[i], "manager"), collection->manager))
            return &entries->items[i];
    return NULL;
}

static Status current_status(const Collection *collection, uint32_t index, const JsonValue *fleet)
{
    const JsonValue *resource = &collection->resources->items[index],
                    *entry = find_entry(collection, resource, fleet);
    const Outcome *outcome = &collection->outcome;
    const char *reason = client_string(entry, "reason"),
               *secret_error = outcome->secret_errors[index];
    uint64_t generation = generation_of(resource),
             applied = client_u64(client_member(resource, "status"), "observedGeneration");
    bool is_missing = !entry || !strcmp(reason, "Missing");
    /* A failed apply leaves the earlier entries as they are. */
    if (!outcome->is_recorded && applied != generation)
        return (Status){applied, "False", "ApplyFailed", outcome->error};
    if (!fleet)
        return (Status){generation, "Unknown", "NodeUnavailable",
                        "the operator's node does not respond"};
    /* A partner needs its Secret only until the invitation has been used. */
    if (secret_error && (is_missing || !strcmp(collection->name, "keys")))
        return (Status){applied, "False", "SecretUnavailable", secret_error};
    if (is_missing)
        return (Status){generation, "False", "Missing",
                        outcome->error ? outcome->error : "the next resync restores it"};
    return (Status){generation, client_is_true(entry, "ready") ? "True" : "False", reason,
                    client_string(entry, "message")};
}

static const JsonValue *ready_condition(const JsonValue *resource)
{
    return client_find(client_array(client_member(resource, "status"), "conditions"), "type",
                       "Ready");
}

static bool has_status(const JsonValue *resource, const Status *status)
{
    const JsonValue *old = ready_condition(resource);
    return client_u64(client_member(resource, "status"), "observedGeneration") ==
               status->applied_generation &&
           client_u64(old, "observedGeneration") == generation_of(resource) &&
           !strcmp(client_string(old, "status"), status->ready) &&
           !strcmp(client_string(old, "reason"), status->reason) &&
           !strcmp(client_string(old, "message"), status->message);
}

static const char *transition_time(Arena *arena, const JsonValue *resource, const Status *status)
{
    enum { TIME_BYTES = 32 };
    const JsonValue *old = ready_condition(resource);
    if (!strcmp(client_string(old, "status"), status->ready))
        return client_string(old, "lastTransitionTime");
    char *text = arena_alloc(arena, TIME_BYTES);
    time_t now = time(NULL);
    struct tm fields;
    strftime(text, TIME_BYTES, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&now, &fields));
    return text;
}

/* With resourceVersion, the server refuses the patch if the resource has changed since the list. */
static const char *status_patch(Arena *arena, const JsonValue *resource, const Status *status)
{
    jw_Text text;
    jw_Writer w = jw_begin_text(&text);
    jw_begin_object(&w, NULL);
    jw_begin_object(&w, "metadata");
    jw_string(&w, "resourceVersion",
              client_string(client_member(resource, "metadata"), "resourceVersion"));
    jw_end_object(&w);
    jw_begin_object(&w, "status");
    jw_u64(&w, "observedGeneration", status->applied_generation);
    jw_begin_array(&w, "conditions");
    jw_begin_object(&w, NULL);
    jw_string(&w, "type", "Ready");
    jw_string(&w, "status", status->ready);
    jw_string(&w, "reason", status->reason);
    jw_string(&w, "message", status->message);
    jw_u64(&w, "observedGeneration", generation_of(resource));
    jw_string(&w, "lastTransitionTime", transition_time(arena, resource, status));
    jw_end_object(&w);
    jw_end_array(&w);
    jw_end_object(&w);
    jw_end_object(&w);
    return jw_end_text(&w, &text, arena);
}

void operator_write_statuses(const Operator *op, const Collection *collection,
                             const JsonValue *fleet)
{
    Arena *arena = arena_new(0, NULL, NULL);
    for (uint32_t i = 0; i < collection->resources->len; i++) {
        const JsonValue *resource = &collection->resources->items[i];
        const char *name = client_string(client_member(resource, "metadata"), "name");
        const Status status = current_status(collection, i, fleet);
        if (has_status(resource, &status))
            continue;
        kube_Response response = kube_merge(
            &op->kube, arena, arena_printf(arena, "%s/%s/status", collection->path, name),
            status_patch(arena, resource, &status));
        /* After a deletion or a conflict, the watch causes another list. */
        if (response.error && response.status != 404 && response.status != 409)
            log_write(&op->logger, LOG_LEVEL_WARN, "operator.status_failed",
                      "Cannot write the status of %s/%s: %s", collection->name, name,
                      response.error);
    }
    arena_free(arena);
}
