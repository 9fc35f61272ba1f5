/* Keeps the owner's records in local.db: one entry for each job, and one that lists their ids. */
#include "enr/workloads/jobs/inner.h"

enum { ID_BYTES = 8, KEY_BYTES = 24 };

static const char space[] = "jobs", index_key[] = "ids";

/* Logs only the first of several consecutive failures. */
static bool check(jobs_Jobs *jobs, bool ok)
{
    if (!ok && !jobs->has_store_failed)
        host_log_event(jobs->host, LOG_LEVEL_ERROR, "storage.jobs_failed",
                       "Cannot read or write the list of jobs: %s",
                       node_local_error(jobs->host->local));
    jobs->has_store_failed = !ok;
    return ok;
}

static const char *key_of(uint64_t id, char key[KEY_BYTES])
{
    snprintf(key, KEY_BYTES, "%" PRIu64, id);
    return key;
}

static bool update_index(jobs_Jobs *jobs, uint64_t id, bool is_listed)
{
    node_Bytes old = {0}, ids = {0};
    uint8_t added[ID_BYTES];
    bool ok = node_local_get(jobs->host->local, space, index_key, &old);
    for (size_t at = 0; at + ID_BYTES <= old.len; at += ID_BYTES)
        if (node_load_le(old.data + at, ID_BYTES) != id)
            node_bytes_append(&ids, old.data + at, ID_BYTES);
    node_store_le(added, id, ID_BYTES);
    if (is_listed)
        node_bytes_append(&ids, added, ID_BYTES);
    ok = ok && host_put(jobs->host, space, index_key, ids.data, ids.len);
    node_bytes_free(&old);
    node_bytes_free(&ids);
    return check(jobs, ok);
}

bool jobs_save(jobs_Jobs *jobs, const jobs_record_Record *record)
{
    char key[KEY_BYTES];
    node_Bytes json = {0};
    bool ok = core_append_json(jobs->scratch, &jobs_record_Record_type, record, &json) &&
              host_put(jobs->host, space, key_of(record->id, key), json.data, json.len);
    dol_context_reset(jobs->scratch);
    node_bytes_free(&json);
    return check(jobs, ok);
}

bool jobs_save_new(jobs_Jobs *jobs, const jobs_record_Record *record)
{
    return jobs_save(jobs, record) && update_index(jobs, record->id, true);
}

void jobs_delete(jobs_Jobs *jobs, uint64_t id)
{
    char key[KEY_BYTES];
    if (update_index(jobs, id, false))
        check(jobs, host_put(jobs->host, space, key_of(id, key), NULL, 0));
}

/* A damaged record is skipped, so that it does not keep the node from starting. */
static bool load_record(jobs_Jobs *jobs, dol_Context *ctx, uint64_t id,
                        dol_List_jobs_record_Record *records)
{
    char key[KEY_BYTES];
    node_Bytes json = {0};
    bool ok = node_local_get(jobs->host->local, space, key_of(id, key), &json);
    if (ok && json.len &&
        core_read_json(ctx, &jobs_record_Record_type,
                       (dol_String){(const char *)json.data, json.len},
                       &records->data[records->len]))
        records->len++;
    else if (ok)
        host_log_event(jobs->host, LOG_LEVEL_ERROR, "storage.jobs_failed",
                       "Ignoring job %s, whose record in local.db is damaged.", key);
    node_bytes_free(&json);
    return ok;
}

bool jobs_load(jobs_Jobs *jobs, dol_Context *ctx, dol_List_jobs_record_Record *records)
{
    node_Bytes ids = {0};
    bool ok = node_local_get(jobs->host->local, space, index_key, &ids);
    *records = (dol_List_jobs_record_Record){
        node_alloc(ids.len / ID_BYTES + 1, sizeof *records->data), 0, 0};
    for (size_t at = 0; ok && at + ID_BYTES <= ids.len; at += ID_BYTES)
        ok = load_record(jobs, ctx, node_load_le(ids.data + at, ID_BYTES), records);
    node_bytes_free(&ids);
    return check(jobs, ok);
}
