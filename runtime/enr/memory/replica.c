/* Passes the `memory` entries and the roster to the replica, and its events to the database. */
#include "enr/memory/inner.h"

#include <logs/policy.h>

static const char entry_kind[] = "memory";

const memory_replica_Replica *replica_state(const Memory *memory)
{
    return dol_system_state(memory->replica);
}

static void discard_replica(Memory *memory)
{
    dol_system_free(memory->replica);
    memory->replica = NULL;
}

/* ---- entries ---- */

void replica_id_of(const char *author, const memory_notes_Addition *addition,
                   char id[ID_DIGITS + 1])
{
    const dol_String parts[] = {dol_str(author), addition->space, addition->client,
                                addition->digest};
    uint8_t hash[ID_DIGITS / 2], size[4];
    crypto_generichash_state state;
    crypto_generichash_init(&state, NULL, 0, sizeof hash);
    for (size_t i = 0; i < DOL_COUNT(parts); i++) {
        crypto_generichash_update(&state, (const uint8_t *)parts[i].data, parts[i].len);
        crypto_generichash_update(&state, (const uint8_t *)"", 1);
    }
    node_store_le(size, addition->bytes, sizeof size);
    crypto_generichash_update(&state, size, sizeof size);
    crypto_generichash_final(&state, hash, sizeof hash);
    sodium_bin2hex(id, ID_DIGITS + 1, hash, sizeof hash);
}

static void receive(void *user, const tlog_Entry *logged)
{
    enum { ENVELOPE_BYTES = 64 }; /* the kind and the clock */
    Memory *memory = user;
    char key[NODE_ID + 1], id[ID_DIGITS + 1] = "";
    memory_replica_Entry entry = {.index = logged->index, .at = logged->time_ms};
    bool is_next;
    dol_context_reset(memory->entries);
    if (!memory->replica ||
        !core_read_json(memory->entries, &memory_notes_Body_type,
                        (dol_String){logged->json, logged->json_len}, &entry.body))
        return;
    if (entry.body.change.tag == memory_notes_Change_Add)
        replica_id_of(logged->author, &entry.body.change.as.Add, id);
    node_id_of(logged->key, key);
    entry.log = (memory_notes_LogId){dol_str(logged->author), dol_str(key), logged->life};
    entry.id = dol_str(id);
    uint64_t charged = logged->json_len + ENVELOPE_BYTES + logs_policy_ENTRY_OVERHEAD_BYTES;
    if (!memory_replica_Replica_receive_call(memory->entries, memory->replica, &entry, charged,
                                             &is_next) ||
        !is_next)
        discard_replica(memory);
}

static void on_entry(void *user, const tlog_Entry *entry)
{
    Memory *memory = user;
    if (memory->host->is_stopped)
        return;
    memory->is_used = true;
    receive(memory, entry);
    memory_wake(memory);
}

void replica_begin(Memory *memory)
{
    tlog_subscribe(memory->host->logs, entry_kind, on_entry, memory);
}

/* ---- the roster ---- */

static bool is_isolated(const Memory *memory, const node_Peer *peer)
{
    return peer->revoked && (tlog_is_exposed(memory->host->logs, peer->id) ||
                             tlog_exceeds_limit(memory->host->logs, peer->id));
}

typedef struct Review {
    const Memory *memory;
    bool is_consistent;
} Review;

static void set_statuses(dol_Context *ctx, void *data)
{
    Review *review = data;
    const node_Peers *peers = review->memory->host->peers;
    for (size_t i = 0; i < peers->count; i++) {
        const node_Peer *peer = peers->list[i];
        memory_notes_AuthorStatus status = {.is_guest = true, .revoked_at.some = true};
        if (peer->member)
            status = memory_notes_status_of(ctx, peer->member, is_isolated(review->memory, peer));
        review->is_consistent &=
            memory_replica_Replica_set_status(ctx, dol_state(ctx), dol_str(peer->id), &status);
    }
}

/* Discards the replica if the roster has changed what its entries mean. */
static void follow_roster(Memory *memory, bool is_new)
{
    const Host *host = memory->host;
    Review review = {memory, true};
    uint64_t isolated = 0;
    for (size_t i = 0; i < host->peers->count; i++)
        isolated += is_isolated(memory, host->peers->list[i]);
    if (!is_new && memory->roster_version == host->roster->version &&
        memory->isolated_members == isolated)
        return;
    memory->roster_version = host->roster->version;
    memory->isolated_members = isolated;
    if (!dol_call(memory->entries, memory->replica, set_statuses, &review) || !review.is_consistent)
        discard_replica(memory);
}

/* ---- events ---- */

static void apply(dol_Context *ctx, Memory *memory, dol_List_memory_replica_Event events)
{
    Database *db = memory->db;
    for (uint32_t i = 0; i < events.len; i++) {
        const memory_replica_Event *event = NODE_ITEM(events, i);
        const memory_replica_Note *note = &event->as.Store;
        database_begin(db);
        if (event->tag == memory_replica_Event_Show)
            database_run(db, "UPDATE notes SET is_visible = 1 WHERE id = ? AND NOT is_visible", "s",
                         event->as.Show);
        else if (event->tag == memory_replica_Event_Erase)
            notes_erase(memory,
                        database_run(db, "SELECT note FROM notes WHERE id = ? AND author = ?", "ss",
                                     event->as.Erase.id, event->as.Erase.owner));
        else if (notes_store(memory, note->id, note->log.author, note->at, &note->addition))
            memory_replica_Replica_on_text(ctx, dol_state(ctx), note->id);
    }
}

static void take_steps(dol_Context *ctx, void *data)
{
    Memory *memory = data;
    uint64_t now = host_now(memory->host);
    apply(ctx, memory, memory_replica_Replica_order(ctx, dol_state(ctx), now));
    apply(ctx, memory, memory_replica_Replica_show(ctx, dol_state(ctx), now));
}

/* Erases the notes of void entries, and a note whose entry a crash has prevented. */
static void erase_unknown_notes(Memory *memory)
{
    node_Bytes unknown = {0};
    sqlite3_stmt *query = database_query(memory->db, "SELECT note, id FROM notes", "");
    while (database_next(memory->db, query)) {
        int64_t note = sqlite3_column_int64(query, 0);
        if (!memory_replica_Replica_has_note(memory->entries, replica_state(memory),
                                             database_column(query, 1)))
            node_bytes_append(&unknown, &note, sizeof note);
    }
    for (size_t i = 0; i < unknown.len / sizeof(int64_t); i++)
        notes_erase(memory, ((const int64_t *)unknown.data)[i]);
    node_bytes_free(&unknown);
}

static void build_replica(Memory *memory)
{
    const memory_replica_Replica empty =
        memory_replica_Replica_empty(memory->entries, &memory_notes_NODE_QUOTA);
    memory->replica = dol_system_new(memory->entries, &memory_replica_Replica_type, &empty);
    if (memory->replica)
        follow_roster(memory, true);
    tlog_replay(memory->host->logs, entry_kind, receive, memory);
}

void replica_advance(Memory *memory)
{
    if (memory->replica)
        follow_roster(memory, false);
    bool is_new = !memory->replica;
    if (is_new)
        build_replica(memory);
    if (memory->replica &&
        !memory_replica_Replica_is_settled(memory->entries, replica_state(memory)) &&
        !dol_call(memory->entries, memory->replica, take_steps, memory))
        discard_replica(memory);
    if (is_new && memory->replica)
        erase_unknown_notes(memory);
}

/* ---- this node's changes ---- */

typedef struct Proposal {
    Memory *memory;
    const memory_notes_Change *change;
    dol_Option_memory_replica_Refusal refusal;
    node_Bytes bodies; /* each NUL-terminated */
} Proposal;

static void propose(dol_Context *ctx, void *data)
{
    Proposal *proposal = data;
    const Host *host = proposal->memory->host;
    const memory_replica_Replica *replica = replica_state(proposal->memory);
    char key[NODE_ID + 1];
    const tlog_Head head = tlog_own_head(host->logs);
    node_id_of(head.key, key);
    const memory_notes_LogId own = {dol_str(host->me->id), dol_str(key), head.life};
    proposal->refusal = memory_replica_Replica_refusal_of(ctx, replica, &own, proposal->change);
    dol_List_memory_notes_Body bodies =
        memory_replica_Replica_bodies_for(ctx, replica, &own, proposal->change);
    for (uint32_t i = 0; i < bodies.len; i++) {
        dol_String json = dol_json_write(ctx, &memory_notes_Body_type, NODE_ITEM(bodies, i));
        node_bytes_append(&proposal->bodies, json.data, json.len);
        node_bytes_append(&proposal->bodies, "", 1);
    }
}

dol_Option_memory_replica_Refusal replica_refusal(Memory *memory, const memory_notes_Change *change)
{
    Proposal proposal = {.memory = memory, .change = change};
    memory_evaluate(memory, propose, &proposal);
    node_bytes_free(&proposal.bodies);
    return proposal.refusal;
}

bool replica_append(Memory *memory, const memory_notes_Change *change)
{
    Proposal proposal = {.memory = memory, .change = change};
    bool ok = memory_evaluate(memory, propose, &proposal);
    for (size_t at = 0, len; ok && at < proposal.bodies.len; at += len + 1) {
        const char *json = (const char *)proposal.bodies.data + at;
        len = strlen(json);
        ok = tlog_append(memory->host->logs, entry_kind, json, len);
    }
    node_bytes_free(&proposal.bodies);
    return ok;
}
