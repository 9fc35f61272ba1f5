/* The memory as a driver of the node. */
#include "enr/memory/inner.h"
#include "enr/platform/tlog/save.h"

#include <node/api.h>

enum { WAKE_DELAY_MS = 50, REOPEN_DELAY_MS = 10000, DRAIN_TIMEOUT_MS = 2000 };

static const char remedy[] =
    "If the disk is full, free some space. If the file is damaged, stop the node and move the file "
    "away; the node then fetches the notes from its peers. On a single node, also run "
    "'enr admin restore'.";

bool memory_evaluate(Memory *memory, void (*body)(dol_Context *, void *), void *data)
{
    dol_context_reset(memory->scratch);
    return dol_call(memory->scratch, NULL, body, data);
}

bool memory_is_saved(const Memory *memory)
{
    return memory->latest_change <= tlog_saved_change(memory->host->logs);
}

/* ---- the database ---- */

/* Ends everything that needs the database. */
static void unload(Memory *memory)
{
    consolidate_stop(memory);
    gateway_end_subrequest(&memory->consolidation.subrequest);
    node_bytes_free(&memory->consolidation.notes);
    texts_end(memory);
    dol_system_free(memory->replica);
    memory->replica = NULL;
}

/* The replica is ahead of a database that has failed, so both are loaded again later. */
static void commit(Memory *memory)
{
    database_commit(memory->db);
    const char *error = database_error(memory->db);
    if (!error) {
        *memory->problem = 0;
        return;
    }
    bool is_new = !*memory->problem;
    node_format(memory->problem, sizeof memory->problem, "Cannot use memory.db: %s.", error);
    if (is_new)
        host_log_event(memory->host, LOG_LEVEL_ERROR, "memory.store_failed", "%s %s",
                       memory->problem, remedy);
    unload(memory);
    database_close(memory->db);
    memory->db = NULL;
    memory->next_open_ms = host_now(memory->host) + REOPEN_DELAY_MS;
}

/* Brings the database up to date with the logs. */
static void catch_up(Memory *memory)
{
    if (!memory->db)
        return;
    if (!database_error(memory->db) && (memory_is_saved(memory) || !memory->replica))
        replica_advance(memory);
    commit(memory);
}

/* ---- the steps that wait for the disk, on a worker thread ---- */

static void update_status(Memory *memory);

static void use_disk_in_thread(void *user)
{
    Memory *memory = user;
    if (memory->db)
        database_checkpoint(memory->db);
    else
        memory->opened = database_open(memory->host->config->directory);
}

static void take_opened(Memory *memory)
{
    if (!memory->opened)
        return;
    memory->db = memory->opened;
    memory->opened = NULL;
    embeddings_load(memory);
}

static void on_disk_done(void *user)
{
    Memory *memory = user;
    memory->is_blocked = false;
    memory_wake(memory);
}

/* Opens the database, or makes a checkpoint. The memory pauses meanwhile, but the node does not. */
static void use_disk(Memory *memory)
{
    update_status(memory);
    memory->is_blocked = true;
    memory->wants_checkpoint = false;
    host_run_blocking(memory->host, &memory->disk_work);
}

/* ---- the event loop ---- */

static void work(void *user, dol_Context *ctx)
{
    Memory *memory = user;
    if (memory->is_blocked)
        return;
    take_opened(memory);
    if (!memory->db && memory->is_used && host_now(memory->host) >= memory->next_open_ms) {
        use_disk(memory);
        return;
    }
    catch_up(memory);
    calls_work(memory);
    if (memory->replica) {
        texts_work(ctx, memory);
        consolidate_work(memory);
        trash_sweep(memory);
    }
    if (memory->db)
        commit(memory);
    if (memory->db && (memory->wants_checkpoint || database_needs_checkpoint(memory->db)))
        use_disk(memory);
    else if (!memory->db && memory->calls)
        memory_wake(memory); /* so that they fail */
}

void memory_wake(void *user)
{
    host_timer_start(&((Memory *)user)->timer, 0);
}

void memory_wake_later(Memory *memory)
{
    host_timer_start(&memory->timer, WAKE_DELAY_MS);
}

static void every_second(void *state, dol_Context *ctx)
{
    Memory *memory = state;
    (void)ctx;
    if (memory->db && !memory->is_blocked) {
        embeddings_choose_model(memory);
        texts_every_second(memory);
    }
    host_refund_all(&memory->log_entries, node_client_budgets_LOG_ENTRIES_PER_SECOND);
    if (memory->is_used)
        memory_wake(memory);
}

/* ---- start and stop ---- */

static bool start(void *state, Host *host)
{
    Memory *memory = state;
    *memory =
        (Memory){.host = host,
                 .gateway = host_state_of(host, &gateway_driver),
                 .config = &host->settings->memory,
                 .scratch = core_new_memory(),
                 .entries = core_new_memory(),
                 .timer = {.host = host, .fire = work, .user = memory},
                 .disk_work = {.run = use_disk_in_thread, .done = on_disk_done, .user = memory},
                 .status_memory = core_new_memory(),
                 .log_entries.limits = node_client_budgets_LOG_ENTRIES,
                 .is_used = database_exists(host->config->directory)};
    host->access->secures_space = readers_secure_space;
    host->access->user = memory;
    replica_begin(memory);
    /* With many notes, catching up takes too long for a running event loop. */
    if (memory->is_used)
        memory->opened = database_open(host->config->directory);
    take_opened(memory);
    catch_up(memory);
    texts_begin(memory);
    memory_routes_begin(memory);
    memory_partners_begin(memory);
    return true;
}

static bool drain(void *state)
{
    Memory *memory = state;
    if (!memory->is_draining)
        memory->drain_deadline = host_now(memory->host) + DRAIN_TIMEOUT_MS;
    memory->is_draining = true;
    consolidate_stop(memory);
    return !memory->writer || host_now(memory->host) > memory->drain_deadline;
}

static void stop(void *state)
{
    Memory *memory = state;
    calls_end(memory);
    memory_partners_end(memory);
    unload(memory);
    host_endpoint_free(memory->texts);
    host_budget_free(&memory->log_entries);
    host_cancel_waiter(memory->host, &memory->waiter);
    dol_context_free(memory->status_memory);
    dol_context_free(memory->scratch);
    dol_context_free(memory->entries);
}

static void release(void *state)
{
    const Memory *memory = state;
    database_close(memory->db ? memory->db : memory->opened);
}

/* ---- status ---- */

static void read_status(dol_Context *ctx, void *data)
{
    Memory *memory = data;
    Database *db = memory->db;
    memory_api_MemoryStatus *status = &memory->status;
    status->notes = (uint64_t)database_run(db, "SELECT sum(notes) FROM spaces", "");
    status->waiting = replica_state(memory)->queue.len;
    status->missing_texts = (uint64_t)database_run(db, "SELECT count(*) FROM wanted", "");
    status->unembedded = (uint64_t)database_run(db, "SELECT count(*) FROM unembedded", "");
    status->spaces = notes_list_spaces(ctx, memory, false, NULL, NULL);
    database_commit(db); /* an unfinished query would prevent a checkpoint */
}

/* While a worker thread has the database, the status stays as it was before. */
static void update_status(Memory *memory)
{
    if (memory->is_blocked)
        return;
    dol_context_reset(memory->status_memory);
    memory->status = (memory_api_MemoryStatus){
        .problem = dol_str(memory->problem), .model = {memory->has_model, dol_str(memory->model)}};
    if (memory->replica)
        dol_call(memory->status_memory, NULL, read_status, memory);
}

static void add_status(void *state, dol_Context *ctx, node_api_StatusResponse *response)
{
    Memory *memory = state;
    (void)ctx;
    update_status(memory);
    response->memory.some = memory->is_used;
    response->memory.value = memory->status;
}

static void write_metrics(void *state, dol_Context *ctx, http_Metrics *metrics)
{
    Memory *memory = state;
    (void)ctx;
    update_status(memory);
    const memory_api_MemoryStatus status = memory->status;
    http_metric(metrics, HTTP_GAUGE, "enr_memory_notes", "Notes that are visible on this node.",
                (double)status.notes);
    http_metric(metrics, HTTP_GAUGE, "enr_memory_waiting_entries",
                "Changes that wait for an earlier change or for a text.", (double)status.waiting);
    http_metric(metrics, HTTP_GAUGE, "enr_memory_missing_texts",
                "Notes whose text this node lacks.", (double)status.missing_texts);
    http_metric(metrics, HTTP_GAUGE, "enr_memory_unembedded_notes",
                "Notes without an embedding of the current model.", (double)status.unembedded);
    http_metric(metrics, HTTP_COUNTER, "enr_memory_embeddings_total",
                "Notes that this node has embedded.", (double)memory->consolidation.embedded);
    http_metric(metrics, HTTP_COUNTER, "enr_memory_yields_total",
                "Batches of embeddings that were cancelled for a request.",
                (double)memory->consolidation.yielded);
    http_metric(metrics, HTTP_COUNTER, "enr_memory_false_texts_total",
                "Texts from peers that did not match their hash.", (double)memory->false_texts);
    http_metric_family(metrics, HTTP_COUNTER, "enr_memory_operations_total",
                       "Operations of this node's clients on the memory.");
    for (size_t i = 0; i < DOL_COUNT(memory->operations); i++)
        http_metric_sample(metrics, "operation", dol_str(memory_api_Operation_type.cases[i].name),
                           (double)memory->operations[i]);
}

static void add_findings(void *state, host_Findings *findings)
{
    const Memory *memory = state;
    if (*memory->problem)
        host_add_finding(findings, "memory_failing", remedy, "%s", memory->problem);
}

const host_Driver memory_driver = {.state_size = sizeof(Memory),
                                   .start = start,
                                   .release = release,
                                   .stop = stop,
                                   .drain = drain,
                                   .every_second = every_second,
                                   .write_metrics = write_metrics,
                                   .add_status = add_status,
                                   .add_findings = add_findings};
