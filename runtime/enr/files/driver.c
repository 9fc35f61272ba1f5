/* Files as a subsystem of the node: tells the core about the registry and the disk, and carries out
   its plan. */
#include "enr/files/inner.h"
#include "enr/host/durable.h"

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
    return &core_state(files->host->core)->subsystems.files;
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
    for (uint32_t low = 0, high = registry->by_key.len; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        const dol_Map_UInt64_files_registry_File_entry *entry =
            NODE_ENTRY(registry->by_key, middle);
        if (entry->key == key)
            return &entry->value;
        if (entry->key < key)
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

files_registry_Entry files_entry_of(dol_Context *ctx, const files_Files *files,
                                    const files_registry_File *file)
{
    return files_registry_Registry_entry_of(ctx, &files->registry, file,
                                            host_rules(files->host)->files);
}

bool files_may_read(dol_Context *ctx, const files_Files *files, const files_registry_File *file,
                    const node_Peer *peer)
{
    const files_registry_Entry entry = files_entry_of(ctx, files, file);
    return peer->rights && files_registry_Entry_admits(ctx, &entry, dol_str(peer->id));
}

bool files_is_kept_from(dol_Context *ctx, files_Files *files, dol_String hash,
                        const node_Peer *peer)
{
    const files_registry_File *file = files_by_key(files, files_registry_file_key(ctx, hash));
    return file && !files_may_read(ctx, files, file, peer);
}

/* ---- reports to the core ---- */

static void report_catalog(dol_Context *ctx, files_Files *files)
{
    const node_Peers *peers = files->host->peers;
    dol_List_enr_types_NodeId guests = {dol_alloc(ctx, peers->count * sizeof *guests.data), 0, 0};
    for (size_t i = 0; i < peers->count; i++)
        if (!peers->list[i]->revoked && !(peers->list[i]->rights & NODE_RIGHT_VOTE))
            guests.data[guests.len++] = (enr_types_NodeId){dol_str(peers->list[i]->id)};
    host_submit(files->host, CORE_CHANNEL_files,
                &(files_subsystem_Call){
                    .tag = files_subsystem_Call_Catalog,
                    .as.Catalog = {files_registry_Registry_entries(ctx, &files->registry,
                                                                   host_rules(files->host)->files),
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

static void report_disk(dol_Context *ctx, files_Files *files)
{
    const files_subsystem_Call call = {
        .tag = files_subsystem_Call_Measured,
        .as.Measured = {.budget = files_budget_bytes(files),
                        .available = files_available_bytes(files),
                        .copies = list_copies(ctx, files),
                        .pinned = keys_of(ctx, &files->pins, &files->requests),
                        .failed = keys_of(ctx, &(node_Bytes){0}, &files->failures),
                        .requested = files->requested_bytes}};
    uint64_t hash = dol_hash(&files_subsystem_Call_type, &call) | 1;
    if (hash == files->reported)
        return;
    files->reported = hash;
    host_submit(files->host, CORE_CHANNEL_files, &call);
}

/* Whether the network has or has had files. The core of a node without any gets no input. */
static bool is_in_use(files_Files *files)
{
    return files_registry(files)->by_key.len || files->listing.copies.len || files->reported;
}

void files_report(dol_Context *ctx, files_Files *files)
{
    if (!is_in_use(files))
        return;
    if (files->has_new_catalog || files->rules_version != host_rules_version(files->host))
        report_catalog(ctx, files);
    files->rules_version = host_rules_version(files->host);
    files->has_new_catalog = false;
    report_disk(ctx, files);
}

/* ---- the plan ---- */

/* Deletes the doomed copies, and demotes those whose size is wrong. */
static void check_copies(dol_Context *ctx, files_Files *files)
{
    const files_subsystem_State *state = files_state(files);
    for (size_t i = files->listing.copies.len / sizeof(files_Stored); i-- > 0;) {
        const files_Stored copy = ((const files_Stored *)files->listing.copies.data)[i];
        uint64_t key = files_registry_file_key(ctx, dol_str(copy.hash.hex));
        const files_registry_File *file = files_by_key(files, key);
        if (files_subsystem_State_is_doomed(ctx, state, key) && host_may_delete(&files->waker)) {
            files_delete(files, &copy.hash);
            host_log_event(files->host, LOG_LEVEL_INFO, "file.deleted",
                           "Deleted this node's copy of %.12s, which is no longer needed.",
                           copy.hash.hex);
        } else if (file && copy.is_complete && copy.size != file->size) {
            const files_Content content = files_content_of(file);
            files_note_damage(files, &content);
        }
    }
}

static void on_wake(void *user, dol_Context *ctx)
{
    files_Files *files = user;
    check_copies(ctx, files);
    files_follow_plan(files, files_state(files)->plan.fetches);
    if (files->needs_scan)
        files_scan(files);
    files_report(ctx, files);
}

void files_wake(files_Files *files)
{
    host_timer_start(&files->waker, 1); /* so that one pass handles a burst of changes */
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

static bool is_complete(const char *name)
{
    const char *suffix = strchr(name, '.');
    return !suffix || !strcmp(suffix, FILES_MANIFEST);
}

static logs_lifecycle_Change describe(dol_Context *ctx, const char *author, const void *statement)
{
    (void)author;
    return files_registry_describe(ctx, statement);
}

const host_Storage files_storage = {
    .kind = "file",
    .type = &files_registry_Statement_type,
    .describe = describe,
    .file = {.name = "files", .title = "files", .is_large = true, .is_complete = is_complete}};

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

static bool start(void *state, Host *host)
{
    const node_config_EnrConfig *settings = host->settings;
    files_Files *files = state;
    *files = (files_Files){.host = host,
                           .directory = host->config->directory,
                           .budget_mb = settings->budget.disk_mb,
                           .entries = {.host = host,
                                       .storage = &files_storage,
                                       .evaluate = evaluate,
                                       .registry = &files->registry},
                           .waker = {.host = host, .fire = on_wake, .user = files},
                           .pacer = {.host = host, .fire = files_pace, .user = files},
                           .has_new_catalog = true,
                           .repairing = limiter_of(settings->files.repair_kb_per_s)};
    if (settings->budget.bandwidth_kb_per_s.some)
        files->sending = files->receiving = limiter_of(settings->budget.bandwidth_kb_per_s.value);
    host_registry_begin(&files->entries);
    if (!files_list(files->directory, &files->listing))
        host_log_event(host, LOG_LEVEL_ERROR, "file.failed", "Cannot read %s/files: %s",
                       files->directory, strerror(errno));
    files_subsystem_Call call = {.tag = files_subsystem_Call_Configure,
                                 .as.Configure.grace_ms = settings->files.grace_s * 1000};
    randombytes_buf(&call.as.Configure.seed, sizeof call.as.Configure.seed);
    host_submit(files->host, CORE_CHANNEL_files, &call);
    files_serve(files);
    files_wake(files);
    return true;
}

static void release(void *state)
{
    files_Files *files = state;
    assert(!files->downloads && !files->uploads && !files->first_job);
    node_Bytes *buffers[] = {&files->listing.copies, &files->pins, &files->requests,
                             &files->failures};
    for (size_t i = 0; i < DOL_COUNT(buffers); i++)
        node_bytes_free(buffers[i]);
}

static void stop(void *state)
{
    files_Files *files = state;
    files_follow_plan(files, (dol_List_files_plan_Fetch){0});
    files_expire_uploads(files);
    host_registry_end(&files->entries);
}

static void on_action(void *files, dol_Context *ctx, const void *action)
{
    (void)ctx;
    (void)action;
    files_wake(files);
}

static void every_second(void *state, dol_Context *ctx)
{
    files_Files *files = state;
    (void)ctx;
    uint64_t now = host_now(files->host);
    if (files->requested_until_ms <= now)
        files->requested_bytes = 0;
    files_expire_notes(&files->requests, now);
    files_expire_notes(&files->failures, now);
    files_expire_uploads(files);
    files->needs_scan |= files->host->seconds % SCAN_INTERVAL_S == 0;
    files_wake(files);
}

static void write_metrics(void *state, dol_Context *ctx, http_Metrics *metrics)
{
    files_Files *files = state;
    (void)ctx;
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

static void add_findings(void *state, host_Findings *findings)
{
    const files_Files *files = state;
    if (files->failures.len)
        host_add_finding(findings, "files_failing", HOST_DISK_REMEDY,
                         "This node cannot store a file: %s.",
                         ((const files_Note *)files->failures.data)->text);
}

const host_Driver files_driver = {.state_size = sizeof(files_Files),
                                  .start = start,
                                  .release = release,
                                  .routes = files_routes,
                                  .stop = stop,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics,
                                  .add_findings = add_findings};
