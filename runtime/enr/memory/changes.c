/* The operations that add and delete a note. */
#include "enr/memory/inner.h"
#include "enr/node/audit.h"

static void refuse(memory_Call *call, memory_replica_Refusal refusal)
{
    bool is_of_client = refusal == memory_replica_Refusal_ClientQuota;
    const memory_notes_Usage *quota =
        is_of_client ? &memory_notes_CLIENT_QUOTA : &memory_notes_NODE_QUOTA;
    node_audit_refusal(call->memory->node, "memory_change", call->client);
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
    const node_Peer *self = node_self(&call->memory->node->peers);
    dol_Option_memory_replica_Refusal refusal = replica_refusal(call->memory, change);
    if (self->revoked)
        call_fail(
            call, 403, "not_member",
            "this node is no longer a member, so its changes would be void; use another node");
    else if (!node_is_printable(call->client))
        call_fail(call, 400, "invalid_argument", "the client's name has a control character");
    else if (refusal.some)
        refuse(call, refusal.value);
    return !call->has_ended;
}

static bool append(memory_Call *call, const memory_notes_Change *change, dol_String id)
{
    node_Node *node = call->memory->node;
    const memory_api_AuditedChange entry = {id, call->request.space, dol_str(call->client)};
    if (!replica_append(call->memory, change)) {
        call_fail(call, 507, "not_stored", "cannot write the log: %s", tlog_error(node->logs));
        return false;
    }
    node_audit_entry(node,
                     change->tag == memory_notes_Change_Add ? "memory.added" : "memory.deleted",
                     &memory_api_AuditedChange_type, &entry);
    database_commit(call->memory->db, false);
    return true;
}

/* An entry follows the earlier entries of its log, which wait if memory.db has lost their texts. */
static void report_delay(memory_Call *call)
{
    call_fail(call, 503, "change_pending",
              "the change is in the log, but has not taken effect yet; do not repeat it");
}

static void add_salted(memory_Call *call, dol_String salted)
{
    Memory *memory = call->memory;
    const node_Node *node = memory->node;
    char digest[DIGEST_DIGITS + 1], id[ID_DIGITS + 1];
    notes_digest_of(salted, digest);
    const memory_notes_Change change = {.tag = memory_notes_Change_Add,
                                        .as.Add = {call->request.space, dol_str(call->client),
                                                   dol_str(digest), call->arguments.text.len}};
    if (!check_change(call, &change))
        return;
    /* The text is on the disk before its entry, so that no crash leaves an entry without it. */
    replica_id_of(node->me.id, &change.as.Add, id);
    notes_store(memory, dol_str(id), dol_str(node->me.id), node_wall_ms(node), &change.as.Add);
    notes_set_text(memory, dol_str(id), salted);
    database_commit(memory->db, true);
    int64_t note = notes_find(memory, dol_str(id));
    if (!note)
        call_fail(call, 507, "not_stored", "cannot write memory.db: %s",
                  database_error(memory->db));
    else if (!append(call, &change, dol_str(id)))
        notes_erase(memory, note);
    else if (database_run(memory->db, "SELECT is_visible FROM notes WHERE note = ?", "i", note))
        call_respond_with_note(call, note);
    else
        report_delay(call);
}

void changes_add(memory_Call *call)
{
    uint8_t salt[SALT_BYTES];
    node_Bytes salted = {0};
    randombytes_buf(salt, sizeof salt);
    node_bytes_append(&salted, salt, sizeof salt);
    node_bytes_append(&salted, call->arguments.text.data, call->arguments.text.len);
    add_salted(call, string_of(&salted));
    node_bytes_free(&salted);
}

static dol_String write_deleted(dol_Context *ctx, memory_Call *call, void *unused)
{
    (void)unused;
    return dol_json_write(ctx, &memory_api_Deleted_type, &(memory_api_Deleted){call->arguments.id});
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
    else if (!check_change(call, &change) || !append(call, &change, id))
        return;
    else if (notes_find(memory, id) || database_error(memory->db))
        report_delay(call);
    else
        call_respond(call, write_deleted, NULL);
}
