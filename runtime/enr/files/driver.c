/* Files as a subsystem of the node: tells the core about the registry and the disk, and carries out
   its plan. */
#include "enr/files/inner.h"

#include <node/node.h>

enum { SCAN_INTERVAL_S = 5 };

/* ---- shared helpers ---- */

const files_registry_Registry *files_registry(files_Files *files)
{
    files->has_new_catalog |= host_registry_refresh(&files->entries);
    return &files->registry;
}

const files_subsystem_State *files_state(const files_Files *files)
{
    return &core_state(files->node->mesh)->subsystems.files;
}

void files_call(files_Files *files, void (*body)(dol_Context *, void *), void *data)
{
    if (!dol_call(files->scratch, NULL, body, data))
        abort(); /* out of memory is fatal, as in node_alloc */
    dol_context_reset(files->scratch);
}

files_Content files_content_of(const files_registry_File *file)
{
    files_Content content = {.size = file->size};
    blobs_parse_name(file->sha256.data, file->sha256.len, &content.hash);
    blobs_parse_name(file->manifest.data, file->manifest.len, &content.manifest);
    files_derive(&content);
    return content;
}

const files_registry_File *files_by_key(files_Files *files, uint64_t key)
{
    const files_registry_Registry *registry = files_registry(files);
    for (uint32_t i = 0; i < registry->by_key.len; i++)
        if (registry->by_key.entries[i].key == key)
            return &registry->by_key.entries[i].value;
    return NULL;
}

/* ---- reports to the core ---- */

/* node_submit would run other drivers, which may call this one while it reports. */
static void submit(files_Files *files, const files_subsystem_Call *call)
{
    node_Node *node = files->node;
    node_input(node, NODE_IN_CALL, CORE_CHANNEL_files,
               core_pack(node->core, &files_subsystem_Call_type, call));
}

static void report_catalog(dol_Context *ctx, void *data)
{
    files_Files *files = data;
    const node_Peers *peers = &files->node->peers;
    dol_List_enr_types_NodeId guests = {dol_alloc(ctx, peers->count * sizeof *guests.data), 0, 0};
    for (size_t i = 0; i < peers->count; i++)
        if (!peers->list[i]->revoked && !(peers->list[i]->rights & NODE_RIGHT_VOTE))
            guests.data[guests.len++] = (enr_types_NodeId){dol_str(peers->list[i]->id)};
    submit(files, &(files_subsystem_Call){
                      .tag = files_subsystem_Call_Catalog,
                      .as.Catalog = {files_registry_Registry_entries(ctx, &files->registry),
                                     files->registry.removed, guests}});
}

static dol_List_UInt64 keys_of(dol_Context *ctx, const node_Bytes *keys, const node_Bytes *notes)
{
    const files_Note *list = (const files_Note *)notes->data;
    size_t count = notes->len / sizeof *list;
    dol_List_UInt64 all = {dol_alloc(ctx, keys->len + (count + 1) * sizeof *all.data), 0, 0};
    for (; all.len < keys->len / sizeof *all.data; all.len++)
        all.data[all.len] = ((const uint64_t *)keys->data)[all.len];
    for (size_t i = 0; i < count; i++)
        all.data[all.len++] = list[i].key;
    return all;
}

static int compare_copies(const void *one, const void *other)
{
    uint64_t a = ((const files_plan_Copy *)one)->key, b = ((const files_plan_Copy *)other)->key;
    return (a > b) - (a < b);
}

static dol_List_files_plan_Copy list_copies(dol_Context *ctx, const files_Files *files)
{
    const files_Stored *stored = (const files_Stored *)files->listing.copies.data;
    uint32_t count = (uint32_t)(files->listing.copies.len / sizeof *stored);
    files_plan_Copy *copies = dol_alloc(ctx, (count + 1) * sizeof *copies);
    for (uint32_t i = 0; i < count; i++)
        copies[i] = (files_plan_Copy){files_registry_file_key(ctx, dol_str(stored[i].hash.hex)),
                                      stored[i].size, stored[i].is_complete};
    qsort(copies, count, sizeof *copies, compare_copies);
    return (dol_List_files_plan_Copy){copies, count, 0};
}

static void report_disk(dol_Context *ctx, void *data)
{
    files_Files *files = data;
    const files_subsystem_Call call = {
        .tag = files_subsystem_Call_Measured,
        .as.Measured = {.budget = files_budget_bytes(files),
                        .available = files_available_bytes(files),
                        .copies = list_copies(ctx, files),
                        .pinned = keys_of(ctx, &files->pins, &files->requests),
                        .failed = keys_of(ctx, &(node_Bytes){0}, &files->failures),
                        .requested = files->requested_bytes}};
    dol_String packed = core_pack(files->node->core, &files_subsystem_Call_type, &call);
    if (packed.len == files->reported.len && !memcmp(packed.data, files->reported.data, packed.len))
        return;
    files->reported.len = 0;
    node_bytes_append(&files->reported, packed.data, packed.len);
    submit(files, &call);
}

/* Whether the network has or has had files. The core of a node without any gets no input. */
static bool is_in_use(files_Files *files)
{
    return files_registry(files)->files.len || files->listing.copies.len || files->reported.len;
}

void files_report(files_Files *files)
{
    const files_subsystem_Call *complaints = (const files_subsystem_Call *)files->complaints.data;
    if (!is_in_use(files))
        return;
    if (files->has_new_catalog)
        files_call(files, report_catalog, files);
    files->has_new_catalog = false;
    files_call(files, report_disk, files);
    for (size_t i = 0; i < files->complaints.len / sizeof *complaints; i++)
        submit(files, &complaints[i]);
    files->complaints.len = 0;
}

/* ---- the plan ---- */

/* Deletes the doomed copies, and demotes those whose size is wrong. */
static void check_copies(dol_Context *ctx, void *data)
{
    files_Files *files = data;
    const files_subsystem_State *state = files_state(files);
    for (size_t i = files->listing.copies.len / sizeof(files_Stored); i-- > 0;) {
        const files_Stored copy = ((const files_Stored *)files->listing.copies.data)[i];
        uint64_t key = files_registry_file_key(ctx, dol_str(copy.hash.hex));
        const files_registry_File *file = files_by_key(files, key);
        if (files_subsystem_State_is_doomed(ctx, state, key)) {
            files_delete(files, &copy.hash);
            node_log_event(files->node, LOG_LEVEL_INFO, "file.deleted",
                           "Deleted this node's copy of %.12s, which is no longer needed.",
                           copy.hash.hex);
        } else if (file && copy.is_complete && copy.size != file->size) {
            const files_Content content = files_content_of(file);
            files_note_damage(files, &content);
        }
    }
}

static void on_wake(uv_timer_t *timer)
{
    files_Files *files = timer->data;
    files_call(files, check_copies, files);
    files_follow_plan(files, files_state(files)->plan.fetches);
    if (files->needs_scan)
        files_scan(files);
    files_report(files);
    node_process_pending(files->node);
}

void files_wake(files_Files *files)
{
    /* Not 0, because libuv runs a timer that restarts itself without polling in between. */
    if (!files->is_stopping && !uv_is_active((uv_handle_t *)&files->waker))
        uv_timer_start(&files->waker, on_wake, 1, 0);
}

void files_set_pins(files_Files *files, const blobs_Name *hashes, size_t count)
{
    files->pins.len = 0;
    for (size_t i = 0; i < count; i++) {
        files_Content content = {.hash = hashes[i], .size = 1};
        files_derive(&content);
        node_bytes_append(&files->pins, &content.key, sizeof content.key);
    }
    files_wake(files);
}

/* ---- the driver ---- */

static void evaluate(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List statements,
                     void *registry)
{
    *(files_registry_Registry *)registry = files_registry_evaluate(
        ctx, origins, (dol_List_files_registry_Statement){statements.data, statements.len, 0});
}

static files_Limiter limiter_of(uint64_t kb_per_s)
{
    const uint64_t max = UINT32_MAX;
    return (files_Limiter){.bytes_per_s = (kb_per_s > max ? max : kb_per_s ? kb_per_s : 1) << 10};
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    files_Files *files = node_alloc(1, sizeof *files);
    *files = (files_Files){.node = node,
                           .directory = node->config.directory,
                           .budget_mb = settings->budget.disk_mb,
                           .entries = {.node = node,
                                       .kind = "file",
                                       .type = &files_registry_Statement_type,
                                       .evaluate = evaluate,
                                       .registry = &files->registry},
                           .scratch = core_new_memory(),
                           .references = 3,
                           .has_new_catalog = true,
                           .repairing = limiter_of(settings->files.repair_kb_per_s)};
    if (settings->budget.bandwidth_kb_per_s.some)
        files->sending = files->receiving = limiter_of(settings->budget.bandwidth_kb_per_s.value);
    uv_timer_init(&node->loop, &files->waker);
    uv_timer_init(&node->loop, &files->pacer);
    files->waker.data = files->pacer.data = files;
    host_registry_begin(&files->entries);
    if (!files_list(files->directory, &files->listing))
        node_log_event(node, LOG_LEVEL_ERROR, "file.failed", "Cannot read %s/files: %s",
                       files->directory, strerror(errno));
    files_subsystem_Call call = {.tag = files_subsystem_Call_Configure,
                                 .as.Configure.grace_ms = settings->files.grace_s * 1000};
    randombytes_buf(&call.as.Configure.run, sizeof call.as.Configure.run);
    submit(files, &call);
    files_serve(files);
    files_add_routes(files);
    files_wake(files);
    return files;
}

void files_release(files_Files *files)
{
    if (--files->references)
        return;
    assert(!files->downloads && !files->uploads && !files->first_job);
    node_Bytes *buffers[] = {&files->complaints, &files->reported, &files->listing.copies,
                             &files->pins,       &files->requests, &files->failures};
    for (size_t i = 0; i < DOL_COUNT(buffers); i++)
        node_bytes_free(buffers[i]);
    free(files);
}

static void on_closed(uv_handle_t *timer)
{
    files_release(timer->data);
}

static void stop(void *state)
{
    files_Files *files = state;
    files->is_stopping = true;
    files_follow_plan(files, (dol_List_files_plan_Fetch){0});
    files_expire_uploads(files);
    host_registry_end(&files->entries);
    dol_context_free(files->scratch);
    uv_close((uv_handle_t *)&files->waker, on_closed);
    uv_close((uv_handle_t *)&files->pacer, on_closed);
    files_release(files);
}

static void on_action(void *files, const void *action)
{
    (void)action;
    files_wake(files);
}

static void every_second(void *state)
{
    files_Files *files = state;
    uint64_t now = node_now(files->node);
    if (files->requested_until_ms <= now)
        files->requested_bytes = 0;
    files_expire_notes(&files->requests, now);
    files_expire_notes(&files->failures, now);
    files_expire_uploads(files);
    files->needs_scan |= files->node->seconds % SCAN_INTERVAL_S == 0;
    files_wake(files);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    files_Files *files = state;
    http_metric(metrics, HTTP_GAUGE, "enr_files", "Files of the network.",
                files_registry(files)->files.len);
    http_metric(metrics, HTTP_GAUGE, "enr_file_store_bytes",
                "Size of this node's complete and partial copies.",
                (double)files_used_bytes(files));
    http_metric(metrics, HTTP_COUNTER, "enr_file_received_bytes_total",
                "Bytes of files that other nodes have sent.", (double)files->received_bytes);
    http_metric(metrics, HTTP_COUNTER, "enr_file_sent_bytes_total",
                "Bytes of files sent to other nodes.", (double)files->sent_bytes);
    http_metric(metrics, HTTP_COUNTER, "enr_file_wrong_chunks_total",
                "Received chunks and manifests that had the wrong hash.",
                (double)files->wrong_chunks);
}

const node_Driver files_driver = {.start = start,
                                  .stop = stop,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics};
