/* The operations that add and delete a note. */
#include "enr/memory/inner.h"
#include "enr/platform/tlog/save.h"

static void refuse(memory_Call *call, memory_replica_Refusal refusal)
{
    bool is_of_client = refusal == memory_replica_Refusal_ClientQuota;
    const memory_notes_Usage *quota =
        is_of_client ? &memory_notes_CLIENT_QUOTA : &memory_notes_NODE_QUOTA;
    host_audit_refusal(call->memory->host, "memory_change", call->client);
    if (refusal == memory_replica_Refusal_NotOwner)
        call_fail(call, 403, "not_owner",
                  "this node is a guest, so it can delete only its own notes; use another node");
    else if (refusal == memory_replica_Refusal_LogFull)
        call_fail(call, 507, "quota_exceeded",
                  "this node's log has no more room for the memory; use another node, or run "
                  "'enr rekey'");
    else
        call_fail(call, 507, "quota_exceeded",
                  "%s may store %" PRIu64 " notes with %" PRIu64 " MiB of text; delete some",
                  is_of_client ? "a client of this node" : "a node", quota->notes,
                  quota->bytes >> 20);
}

static bool check_change(memory_Call *call, const memory_notes_Change *change)
{
    const node_Peer *self = node_self(call->memory->host->peers);
    dol_Option_memory_replica_Refusal refusal = replica_refusal(call->memory, change);
    if (self->revoked)
        call_fail(
            call, 403, "not_member",
            "this node is no longer a member, so its changes would be void; use another node");
    else if (!node_is_printable(call->client))
        call_fail(call, 400, "invalid_argument", "the client's name has a control character");
    else if (!memory_is_saved(call->memory))
        call_fail(call, 507, "not_stored", "an earlier change is not saved yet: %s",
                  call->memory->save_error);
    else if (refusal.some)
        refuse(call, refusal.value);
    return !call->has_ended;
}

/* ---- the entry ---- */

static void on_saved(void *user, const char *error)
{
    Memory *memory = user;
    node_format(memory->save_error, sizeof memory->save_error, "%s", error ? error : "");
    memory_wake(memory);
}

static bool append(memory_Call *call, const memory_notes_Change *change, dol_String id)
{
    Memory *memory = call->memory;
    Host *host = memory->host;
    const memory_api_AuditedChange entry = {id, call->request.space, dol_str(call->client)};
    if (!replica_append(memory, change)) {
        call_fail(call, 507, "not_stored", "cannot write the log: %s", tlog_error(host->logs));
        return false;
    }
    host_audit_entry(host,
                     change->tag == memory_notes_Change_Add ? "memory.added" : "memory.deleted",
                     &memory_api_AuditedChange_type, &entry);
    memory->latest_change = tlog_latest_change(host->logs);
    *memory->save_error = 0;
    memory->waiter.on_done = on_saved;
    memory->waiter.user = memory;
    host_await_durable(host, &memory->waiter);
    return true;
}

/* Returns whether the call's entry is durable. Otherwise `step` runs again, or the call fails. */
static bool await_entry(memory_Call *call, void (*step)(memory_Call *))
{
    const Memory *memory = call->memory;
    if (memory_is_saved(memory))
        return true;
    if (*memory->save_error)
        call_fail(call, 507, "not_stored",
                  "%s. The change takes effect if a retry of the node succeeds; check its disk",
                  memory->save_error);
    else
        call->resume = step;
    return false;
}

/* An entry follows the earlier entries of its log, which wait if memory.db has lost their texts. */
static void report_delay(memory_Call *call)
{
    call_fail(call, 503, "change_pending",
              "the change is in the log, but has not taken effect yet; do not repeat it");
}

/* ---- adding: the text is on the disk before its entry, so that no crash leaves an entry without
   its text ---- */

static memory_notes_Change addition_of(const memory_Call *call)
{
    return (memory_notes_Change){.tag = memory_notes_Change_Add,
                                 .as.Add = {call->request.space, dol_str(call->client),
                                            dol_str(call->digest), call->arguments.text.len}};
}

static void finish_adding(memory_Call *call)
{
    if (!await_entry(call, finish_adding))
        return;
    int64_t note = database_run(
        call->memory->db, "SELECT note FROM notes WHERE id = ? AND is_visible", "t", call->id);
    if (note)
        call_respond_with_note(call, note);
    else
        report_delay(call);
}

static void append_addition(memory_Call *call)
{
    const memory_notes_Change change = addition_of(call);
    int64_t note = notes_find(call->memory, dol_str(call->id));
    if (!note)
        changes_add(call); /* the replica was built again, which erases a text without an entry */
    else if (check_change(call, &change) && append(call, &change, dol_str(call->id)))
        call->resume = finish_adding;
    else
        notes_erase(call->memory, note);
}

static void store_text(memory_Call *call, dol_String salted)
{
    Memory *memory = call->memory;
    const Host *host = memory->host;
    notes_digest_of(salted, call->digest);
    const memory_notes_Change change = addition_of(call);
    if (!check_change(call, &change))
        return;
    replica_id_of(host->me->id, &change.as.Add, call->id);
    notes_store(memory, dol_str(call->id), dol_str(host->me->id), host_wall_ms(host),
                &change.as.Add);
    notes_set_text(memory, dol_str(call->id), salted);
    database_commit(memory->db);
    if (database_error(memory->db)) {
        call_fail(call, 507, "not_stored", "cannot write memory.db: %s",
                  database_error(memory->db));
        return;
    }
    memory->wants_checkpoint = true;
    call->resume = append_addition;
}

void changes_add(memory_Call *call)
{
    uint8_t salt[SALT_BYTES];
    node_Bytes salted = {0};
    randombytes_buf(salt, sizeof salt);
    node_bytes_append(&salted, salt, sizeof salt);
    node_bytes_append(&salted, call->arguments.text.data, call->arguments.text.len);
    store_text(call, string_of(&salted));
    node_bytes_free(&salted);
}

/* ---- deleting: the response follows the checkpoint that removes the text from the files ---- */

static dol_String write_deleted(dol_Context *ctx, memory_Call *call, void *unused)
{
    (void)unused;
    return dol_json_write(ctx, &memory_api_Deleted_type, &(memory_api_Deleted){call->arguments.id});
}

static void confirm_deletion(memory_Call *call)
{
    call_respond(call, write_deleted, NULL);
}

static void await_erasure(memory_Call *call)
{
    Memory *memory = call->memory;
    if (!await_entry(call, await_erasure))
        return;
    if (notes_find(memory, call->arguments.id) || database_error(memory->db)) {
        report_delay(call);
        return;
    }
    memory->wants_checkpoint = true;
    call->resume = confirm_deletion;
}

void changes_delete(memory_Call *call)
{
    Memory *memory = call->memory;
    dol_String id = call->arguments.id;
    char owner[NODE_ID + 1] = "";
    int64_t note = call_find_note(call);
    if (!note)
        return;
    sqlite3_stmt *row =
        database_query(memory->db, "SELECT author FROM notes WHERE note = ?", "i", note);
    if (database_next(memory->db, row))
        node_format(owner, sizeof owner, "%s", (const char *)sqlite3_column_text(row, 0));
    const memory_notes_Change change = {.tag = memory_notes_Change_Delete,
                                        .as.Delete = {id, dol_str(owner), dol_str(call->client)}};
    if (!*owner)
        call_fail(call, 503, "memory_unavailable", "cannot read memory.db; see the node's log");
    else if (check_change(call, &change) && append(call, &change, id))
        call->resume = await_erasure;
}
