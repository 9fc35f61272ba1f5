/* The memory as a driver of the node. */
#include "enr/memory/inner.h"
#include "enr/tlog/save.h"

#include <node/api.h>

enum { WAKE_DELAY_MS = 50, REOPEN_DELAY_MS = 10000, DRAIN_TIMEOUT_MS = 2000 };

Memory *memory_of(const node_Node *node)
{
    return node->subsystems.states[NODE_MEMORY_DRIVER];
}

bool memory_evaluate(Memory *memory, void (*body)(dol_Context *, void *), void *data)
{
    dol_context_reset(memory->scratch);
    return dol_call(memory->scratch, NULL, body, data);
}

bool memory_is_saved(const Memory *memory)
{
    return memory->latest_change <= tlog_saved_change(memory->node->logs);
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
    node_format(memory->problem, sizeof memory->problem,
                "Cannot use memory.db: %s. If it is damaged, stop the node and remove it; the "
                "node then fetches the notes from its peers.",
                error);
    if (is_new)
        node_log_event(memory->node, LOG_LEVEL_ERROR, "memory.store_failed", "%s", memory->problem);
    unload(memory);
    database_close(memory->db);
    memory->db = NULL;
    memory->next_open_ms = node_now(memory->node) + REOPEN_DELAY_MS;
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

static void release(Memory *memory)
{
    if (--memory->references)
        return;
    database_close(memory->db ? memory->db : memory->opened);
    free(memory);
}

static void use_disk_in_thread(uv_work_t *work)
{
    Memory *memory = work->data;
    if (memory->db)
        database_checkpoint(memory->db);
    else
        memory->opened = database_open(memory->node->config.directory);
}

static void take_opened(Memory *memory)
{
    if (!memory->opened)
        return;
    memory->db = memory->opened;
    memory->opened = NULL;
    embeddings_load(memory);
}

static void on_disk_done(uv_work_t *work, int status)
{
    Memory *memory = work->data;
    (void)status;
    memory->is_blocked = false;
    memory_wake(memory);
    release(memory);
}

/* Opens the database, or makes a checkpoint. The memory pauses meanwhile, but the node does not. */
static void use_disk(Memory *memory)
{
    update_status(memory);
    memory->is_blocked = true;
    memory->wants_checkpoint = false;
    memory->references++;
    uv_queue_work(&memory->node->loop, &memory->disk_work, use_disk_in_thread, on_disk_done);
}

/* ---- the event loop ---- */

static void work(uv_idle_t *idle)
{
    Memory *memory = idle->data;
    uv_idle_stop(idle);
    if (memory->is_blocked)
        return;
    take_opened(memory);
    if (!memory->db && memory->is_used && node_now(memory->node) >= memory->next_open_ms) {
        use_disk(memory);
        return;
    }
    catch_up(memory);
    calls_work(memory);
    if (memory->replica) {
        texts_work(memory);
        consolidate_work(memory);
    }
    if (memory->db)
        commit(memory);
    if (memory->db && (memory->wants_checkpoint || database_needs_checkpoint(memory->db)))
        use_disk(memory);
    else if (!memory->db && memory->calls)
        memory_wake(memory); /* so that they fail */
    node_process_pending(memory->node);
}

void memory_wake(void *user)
{
    Memory *memory = user;
    if (!uv_is_closing((uv_handle_t *)&memory->soon))
        uv_idle_start(&memory->soon, work);
}

static void on_timer(uv_timer_t *timer)
{
    memory_wake(timer->data);
}

void memory_wake_later(Memory *memory)
{
    if (!uv_is_active((uv_handle_t *)&memory->later))
        uv_timer_start(&memory->later, on_timer, WAKE_DELAY_MS, 0);
}

static void every_second(void *state)
{
    Memory *memory = state;
    if (memory->db && !memory->is_blocked) {
        embeddings_choose_model(memory);
        texts_every_second(memory);
    }
    if (memory->is_used)
        memory_wake(memory);
}

/* ---- start and stop ---- */

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    Memory *memory = node_alloc(1, sizeof *memory);
    *memory = (Memory){.node = node,
                       .gateway = node_subsystem_state(&node->subsystems, CORE_CHANNEL_gateway),
                       .config = &settings->memory,
                       .scratch = core_new_memory(),
                       .entries = core_new_memory(),
                       .soon.data = memory,
                       .later.data = memory,
                       .disk_work.data = memory,
                       .status_memory = core_new_memory(),
                       .references = 2,
                       .is_used = database_exists(node->config.directory)};
    uv_idle_init(&node->loop, &memory->soon);
    uv_timer_init(&node->loop, &memory->later);
    replica_begin(memory);
    /* With many notes, catching up takes too long for a running event loop. */
    if (memory->is_used)
        memory->opened = database_open(node->config.directory);
    take_opened(memory);
    catch_up(memory);
    texts_begin(memory);
    memory_routes_begin(memory);
    memory_partners_begin(memory);
    return memory;
}

static bool drain(void *state)
{
    Memory *memory = state;
    memory->is_draining = true;
    consolidate_stop(memory);
    return !memory->writer || node_now(memory->node) - memory->node->leaving > DRAIN_TIMEOUT_MS;
}

static void on_closed(uv_handle_t *handle)
{
    release(handle->data);
}

static void stop(void *state)
{
    Memory *memory = state;
    calls_end(memory);
    memory_partners_end(memory);
    unload(memory);
    node_cancel_waiter(memory->node, &memory->waiter);
    dol_context_free(memory->status_memory);
    dol_context_free(memory->scratch);
    dol_context_free(memory->entries);
    uv_close((uv_handle_t *)&memory->soon, on_closed);
    uv_close((uv_handle_t *)&memory->later, on_closed);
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
    status->spaces = notes_list_spaces(ctx, memory, NULL, NULL);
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

static void write_metrics(void *state, http_Metrics *metrics)
{
    Memory *memory = state;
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

const node_Driver memory_driver = {.start = start,
                                   .stop = stop,
                                   .drain = drain,
                                   .every_second = every_second,
                                   .write_metrics = write_metrics,
                                   .add_status = add_status};
