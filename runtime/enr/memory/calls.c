/* The life of a call, and the operations that only read. */
#include "enr/memory/inner.h"

#include <stdarg.h>

memory_Call *memory_call(Memory *memory, const memory_Request *request)
{
    memory_Call *call = node_alloc(1, sizeof *call), **end = &memory->calls;
    *call = (memory_Call){.memory = memory, .request = *request};
    node_bytes_append(&call->space, request->space.data, request->space.len);
    node_bytes_append(&call->json, request->arguments.data, request->arguments.len);
    node_format(call->client, sizeof call->client, "%s", request->client);
    call->request.space = string_of(&call->space);
    call->request.arguments = string_of(&call->json);
    call->request.client = call->client;
    while (*end)
        end = &(*end)->next;
    memory->is_used = true;
    memory_wake(memory);
    return *end = call;
}

void memory_cancel(memory_Call *call)
{
    call->has_ended = true;
    memory_wake(call->memory);
}

static void free_call(memory_Call *call)
{
    gateway_end_subrequest(&call->subrequest);
    if (call->context)
        dol_context_free(call->context);
    node_bytes_free(&call->space);
    node_bytes_free(&call->json);
    node_bytes_free(&call->vector);
    free(call);
}

/* ---- responses ---- */

static void finish(memory_Call *call, unsigned status, dol_String json)
{
    if (call->has_ended)
        return;
    call->has_ended = true;
    call->request.on_done(call->request.user, status, json);
}

void memory_append_error(node_Bytes *json, const char *code, const char *message)
{
    node_appendf(json, "{\"error\":{\"code\":\"%s\",\"message\":", code);
    node_append_json_string(json, message);
    node_appendf(json, "}}");
}

void call_fail(memory_Call *call, unsigned status, const char *code, const char *format, ...)
{
    char raw[2 * PROBLEM_BYTES], message[sizeof raw];
    node_Bytes json = {0};
    va_list args;
    va_start(args, format);
    vsnprintf(raw, sizeof raw, format, args);
    va_end(args);
    node_format(message, sizeof message, "%s", raw);
    memory_append_error(&json, code, message);
    finish(call, status, string_of(&json));
    node_bytes_free(&json);
}

static bool check_database(memory_Call *call)
{
    const char *error = database_error(call->memory->db);
    if (error)
        call_fail(call, 503, "memory_unavailable", "memory.db: %s; see the node's log", error);
    return !error;
}

typedef struct Response {
    memory_Call *call;
    dol_String (*write)(dol_Context *, memory_Call *, void *);
    void *data;
    dol_String json;
} Response;

static void write_response(dol_Context *ctx, void *data)
{
    Response *response = data;
    response->json = response->write(ctx, response->call, response->data);
}

void call_respond(memory_Call *call, dol_String (*write)(dol_Context *, memory_Call *, void *),
                  void *data)
{
    Response response = {call, write, data, {0}};
    if (!dol_call(call->context, NULL, write_response, &response))
        call_fail(call, 500, "internal_error", "cannot compose the response; try again");
    else if (check_database(call))
        finish(call, 200, response.json);
}

/* ---- reading ---- */

static dol_String write_note(dol_Context *ctx, memory_Call *call, void *note)
{
    dol_List_memory_api_NoteView views = notes_describe(ctx, call->memory, note, 1, 1);
    return views.len ? dol_json_write(ctx, &memory_api_NoteView_type, views.data) : dol_str("null");
}

void call_respond_with_note(memory_Call *call, int64_t note)
{
    call_respond(call, write_note, &note);
}

int64_t call_find_note(memory_Call *call)
{
    dol_String id = call->arguments.id, space = call->request.space;
    int64_t note = database_run(call->memory->db,
                                "SELECT note FROM notes WHERE id = ? AND space = ? AND is_visible",
                                "ss", id, space);
    if (check_database(call) && !note)
        call_fail(call, 404, "unknown_note",
                  "the space %.*s has no note %.*s; it was deleted, or has not reached this node",
                  (int)space.len, space.data, (int)id.len, id.data);
    return note;
}

static int64_t offset_of(const memory_Call *call)
{
    return call->arguments.offset < INT32_MAX ? (int64_t)call->arguments.offset : INT32_MAX;
}

static dol_String write_trash(dol_Context *ctx, memory_Call *call, void *unused)
{
    const memory_api_NoteList list = notes_list_trash(
        ctx, call->memory, call->request.space, (int64_t)call->arguments.limit, offset_of(call));
    (void)unused;
    return dol_json_write(ctx, &memory_api_NoteList_type, &list);
}

static dol_String write_list(dol_Context *ctx, memory_Call *call, void *unused)
{
    Database *db = call->memory->db;
    const memory_api_Arguments *arguments = &call->arguments;
    int64_t notes[MAX_RANKED_NOTES];
    size_t count = 0;
    (void)unused;
    sqlite3_stmt *row =
        database_query(db,
                       "SELECT note FROM notes WHERE space = ? AND is_visible"
                       " ORDER BY created_at DESC, note DESC LIMIT ? OFFSET ?",
                       "sii", call->request.space, (int64_t)arguments->limit, offset_of(call));
    while (count < DOL_COUNT(notes) && database_next(db, row))
        notes[count++] = sqlite3_column_int64(row, 0);
    const memory_api_NoteList list = {
        notes_describe(ctx, call->memory, notes, count, count),
        (uint64_t)database_run(db, "SELECT notes FROM spaces WHERE name = ?", "s",
                               call->request.space)};
    return dol_json_write(ctx, &memory_api_NoteList_type, &list);
}

static dol_String write_spaces(dol_Context *ctx, memory_Call *call, void *unused)
{
    const memory_api_SpaceList list = {notes_list_spaces(
        ctx, call->memory, call->arguments.deleted, call->request.may_list, call->request.user)};
    (void)unused;
    return dol_json_write(ctx, &memory_api_SpaceList_type, &list);
}

/* ---- the work ---- */

static void read_arguments(dol_Context *ctx, void *data)
{
    memory_Call *call = data;
    const memory_Request *request = &call->request;
    if (request->operation != OPERATION(Spaces) && !memory_notes_is_space(ctx, request->space)) {
        call_fail(call, 400, "invalid_space",
                  "space: use up to 64 lower-case letters, digits, _, - and ., and start with none "
                  "of the last two");
        return;
    }
    dol_json_read(ctx, &memory_api_Arguments_type, request->arguments, &call->arguments);
    dol_String problem = memory_api_Arguments_problem(ctx, &call->arguments, request->operation);
    if (problem.len)
        call_fail(call, 400, "invalid_argument", "%.*s", (int)problem.len, problem.data);
}

static void check_readers(memory_Call *call)
{
    const memory_Request *request = &call->request;
    const Host *host = call->memory->host;
    const node_Peer *me = node_self(host->peers);
    const node_Peer *reader =
        request->principal && host_may_read(host, me, request->space) ? request->principal : me;
    if (me->member && !me->rights)
        call_fail(call, 403, "forbidden_space",
                  "this node is a guest, and guests have no access to notes");
    else if (request->operation != OPERATION(Spaces) &&
             !host_may_read(host, reader, request->space))
        call_fail(call, 403, "forbidden_space",
                  "the space %.*s is limited to other nodes than %s; see 'enr admin access list'",
                  (int)request->space.len, request->space.data, reader->name);
}

static void begin(memory_Call *call)
{
    int64_t note;
    call->context = core_new_memory();
    call->memory->operations[call->request.operation]++;
    if (!dol_call(call->context, NULL, read_arguments, call)) {
        dol_String why = dol_error(call->context)->message;
        call_fail(call, 400, "invalid_argument", "the JSON of the arguments is invalid: %.*s",
                  (int)why.len, why.data);
    }
    if (!call->has_ended)
        check_readers(call);
    if (call->has_ended)
        return;
    switch (call->request.operation) {
    case OPERATION(Add): changes_add(call); break;
    case OPERATION(Delete): changes_delete(call); break;
    case OPERATION(Restore): changes_restore(call); break;
    case OPERATION(Trash): call_respond(call, write_trash, NULL); break;
    case OPERATION(Search):
        call->resume = search_continue;
        search_begin(call);
        break;
    case OPERATION(List): call_respond(call, write_list, NULL); break;
    case OPERATION(Spaces): call_respond(call, write_spaces, NULL); break;
    case OPERATION(Get):
        if ((note = call_find_note(call)))
            call_respond_with_note(call, note);
        break;
    }
}

static void advance(memory_Call *call)
{
    const Memory *memory = call->memory;
    void (*resume)(memory_Call *) = call->context ? call->resume : begin;
    if (memory_is_write(call->request.operation))
        call->resume = NULL; /* a step of a change names the next one */
    if (memory->db && memory->replica)
        resume(call);
    else
        call_fail(call, 503, "memory_unavailable", "%s",
                  *memory->problem ? memory->problem : "the node is out of memory");
}

void calls_work(Memory *memory)
{
    for (memory_Call **at = &memory->calls, *call; (call = *at);) {
        bool is_write = memory_is_write(call->request.operation);
        if (is_write && !call->has_ended && !memory->writer)
            memory->writer = call;
        if (is_write ? call == memory->writer : !call->has_ended)
            advance(call);
        if (call == memory->writer && !call->resume)
            memory->writer = NULL;
        if (call->has_ended && call != memory->writer) {
            *at = call->next;
            free_call(call);
        } else {
            at = &call->next;
        }
    }
}

void calls_end(Memory *memory)
{
    for (memory_Call *call; (call = memory->calls); free_call(call)) {
        call_fail(call, 503, "memory_unavailable", "the node is stopping");
        memory->calls = call->next;
    }
    memory->writer = NULL;
}
