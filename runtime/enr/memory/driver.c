/* The memory as a driver of the node. */
#include "enr/memory/inner.h"

#include <node/api.h>

enum { WAKE_DELAY_MS = 50, REOPEN_DELAY_MS = 10000 };

Memory *memory_of(const node_Node *node)
{
    return node->subsystems.states[NODE_MEMORY_DRIVER];
}

bool memory_evaluate(Memory *memory, void (*body)(dol_Context *, void *), void *data)
{
    dol_context_reset(memory->scratch);
    return dol_call(memory->scratch, NULL, body, data);
}

/* ---- the database ---- */

static void close_database(Memory *memory)
{
    consolidate_stop(memory);
    gateway_end_subrequest(&memory->consolidation.subrequest);
    node_bytes_free(&memory->consolidation.notes);
    texts_end(memory);
    database_close(memory->db);
    dol_system_free(memory->replica);
    memory->db = NULL;
    memory->replica = NULL;
}

/* The replica is ahead of a database that has failed, so both are loaded again later. */
static void commit(Memory *memory)
{
    database_commit(memory->db, false);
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
    close_database(memory);
    memory->next_open_ms = node_now(memory->node) + REOPEN_DELAY_MS;
}

/* Opens the database if it is needed, and brings it up to date with the logs. */
static void catch_up(Memory *memory)
{
    if (!memory->db && memory->is_used && node_now(memory->node) >= memory->next_open_ms) {
        memory->db = database_open(memory->node->config.directory);
        embeddings_load(memory);
    }
    if (!memory->db)
        return;
    if (!database_error(memory->db))
        replica_advance(memory);
    commit(memory);
}

/* ---- the event loop ---- */

static void work(uv_idle_t *idle)
{
    Memory *memory = idle->data;
    uv_idle_stop(idle);
    catch_up(memory);
    calls_work(memory);
    if (memory->replica) {
        texts_work(memory);
        consolidate_work(memory);
    }
    if (memory->db)
        commit(memory);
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
    if (memory->db) {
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
                       .open_handles = 2,
                       .is_used = database_exists(node->config.directory)};
    uv_idle_init(&node->loop, &memory->soon);
    uv_timer_init(&node->loop, &memory->later);
    replica_begin(memory);
    catch_up(memory); /* with many notes, this takes too long for a running event loop */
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
    return true;
}

static void on_closed(uv_handle_t *handle)
{
    Memory *memory = handle->data;
    if (!--memory->open_handles)
        free(memory);
}

static void stop(void *state)
{
    Memory *memory = state;
    calls_end(memory);
    memory_partners_end(memory);
    close_database(memory);
    dol_context_free(memory->scratch);
    dol_context_free(memory->entries);
    uv_close((uv_handle_t *)&memory->soon, on_closed);
    uv_close((uv_handle_t *)&memory->later, on_closed);
}

/* ---- status ---- */

/* Leaves out the spaces. */
static memory_api_MemoryStatus status_of(const Memory *memory)
{
    Database *db = memory->db;
    memory_api_MemoryStatus status = {.problem = dol_str(memory->problem),
                                      .model = {memory->has_model, dol_str(memory->model)}};
    if (!memory->replica)
        return status;
    status.notes = (uint64_t)database_run(db, "SELECT sum(notes) FROM spaces", "");
    status.waiting = replica_state(memory)->queue.len;
    status.missing_texts = (uint64_t)database_run(db, "SELECT count(*) FROM wanted", "");
    status.unembedded = (uint64_t)database_run(db, "SELECT count(*) FROM unembedded", "");
    return status;
}

static void add_status(void *state, dol_Context *ctx, node_api_StatusResponse *response)
{
    Memory *memory = state;
    response->memory.some = memory->is_used;
    response->memory.value = status_of(memory);
    if (memory->replica)
        response->memory.value.spaces = notes_list_spaces(ctx, memory, NULL, NULL);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    const Memory *memory = state;
    const memory_api_MemoryStatus status = status_of(memory);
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
