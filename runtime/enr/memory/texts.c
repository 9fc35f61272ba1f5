/* Copies texts between members, on the byte stream service "memory". A request is a sequence of
   note ids in hexadecimal. For each text that the peer has, the response has the id, a length of
   four bytes, and that many bytes of salt and text. */
#include "enr/common/rate_limit.h"
#include "enr/memory/inner.h"
#include "enr/net/buffered.h"

enum {
    MAX_IDS = 128,
    HEADER_BYTES = ID_DIGITS + 4,
    MAX_RESPONSE_BYTES = 4 << 20,
    SCHEDULED_PER_PASS = 4 * MAX_IDS,
    TRANSFER_TIMEOUT_MS = 120000,
    /* How long new notes wait for a busy author, which has their texts for certain. */
    AUTHOR_WAIT_MS = 1000,
    FIRST_RETRY_MS = 500,
    MAX_RETRY_MS = 60000,
    /* For each peer. A request counts as MIN_UPLOAD_BYTES at least. */
    MIN_UPLOAD_BYTES = 32 << 10
};

/* The bytes that each peer may download. */
static const node_Rate upload_rate = {.tokens = 8 << 20, .period_ms = 1000, .burst = 8 << 20};

static const char service[] = "memory";

/* A node has at most one download from each peer, so a slow peer holds up no other. */
typedef struct TextPeer {
    struct TextPeer *next;
    node_Peer *peer;
    node_Buffered download, upload;  /* before it starts, a download's `output` collects the ids */
    uint64_t download_ms, upload_ms; /* when they started */
    bool has_responded;
    node_Bucket uploaded; /* bytes */
} TextPeer;

static void on_stream(void *memory, node_ByteStream *stream)
{
    (void)stream;
    memory_wake(memory);
}

static TextPeer *state_of(Memory *memory, node_Peer *peer)
{
    for (TextPeer *known = memory->peers; known; known = known->next)
        if (known->peer == peer)
            return known;
    TextPeer *added = node_alloc(1, sizeof *added);
    *added = (TextPeer){.next = memory->peers, .peer = peer};
    return memory->peers = added;
}

/* ---- uploads ---- */

static bool accept_upload(void *user, node_ByteStream *stream, node_Peer *peer)
{
    Memory *memory = user;
    TextPeer *state = memory->db && !peer->revoked ? state_of(memory, peer) : NULL;
    if (!state || !node_bucket_tokens(&state->uploaded, upload_rate, host_now(memory->host)))
        return false;
    node_buffered_close(&state->upload);
    node_bytestream_set_handler(state->upload.stream = stream, on_stream, memory);
    state->upload_ms = host_now(memory->host);
    node_bucket_spend(&state->uploaded, upload_rate, state->upload_ms, MIN_UPLOAD_BYTES);
    state->has_responded = false;
    memory_wake(memory);
    return true;
}

static void append_text(Memory *memory, dol_String id, node_Bytes *response)
{
    uint8_t len[4];
    sqlite3_stmt *row = database_query(
        memory->db,
        "SELECT substr(data, 1, ? + bytes) FROM notes JOIN cells ON cell = text_cell WHERE id = ?",
        "is", (int64_t)SALT_BYTES, id);
    if (!database_next(memory->db, row))
        return;
    dol_String salted = database_column(row, 0);
    node_store_le(len, salted.len, sizeof len);
    node_bytes_append(response, id.data, id.len);
    node_bytes_append(response, len, sizeof len);
    node_bytes_append(response, salted.data, salted.len);
}

static void continue_upload(Memory *memory, TextPeer *state)
{
    node_Buffered *upload = &state->upload;
    bool is_open = node_buffered_pump(upload, MAX_IDS * ID_DIGITS + 1);
    if (!is_open && !state->has_responded) {
        for (size_t at = 0; at + ID_DIGITS <= upload->input.len; at += ID_DIGITS)
            append_text(memory, (dol_String){(char *)upload->input.data + at, ID_DIGITS},
                        &upload->output);
        node_bucket_spend(&state->uploaded, upload_rate, host_now(memory->host),
                          upload->output.len);
        state->has_responded = true;
        node_buffered_pump(upload, 0);
    }
    if ((state->has_responded && !upload->output.len) || node_bytestream_error(upload->stream) ||
        host_now(memory->host) - state->upload_ms > TRANSFER_TIMEOUT_MS)
        node_buffered_close(upload);
}

/* ---- downloads ---- */

/* Returns false if the text is wrong. */
static bool take_text(Memory *memory, dol_String id, dol_String salted)
{
    /* Another peer may have been faster, or the note may have been deleted. */
    if (!database_run(memory->db, "SELECT 1 FROM notes WHERE id = ? AND text_cell IS NULL", "s",
                      id))
        return true;
    if (!notes_set_text(memory, id, salted))
        return false;
    memory_replica_Replica_on_text_call(memory->entries, memory->replica, id);
    return true;
}

static void take_response(Memory *memory, const TextPeer *state)
{
    dol_String rest = string_of(&state->download.input);
    for (int i = 0; i < MAX_IDS && rest.len >= HEADER_BYTES; i++) {
        size_t len = node_load_le((const uint8_t *)rest.data + ID_DIGITS, 4);
        if (len > rest.len - HEADER_BYTES)
            return;
        if (!take_text(memory, (dol_String){rest.data, ID_DIGITS},
                       (dol_String){rest.data + HEADER_BYTES, len})) {
            memory->false_texts++;
            host_audit_refusal(memory->host, "memory_text", state->peer->id);
        }
        rest = (dol_String){rest.data + HEADER_BYTES + len, rest.len - HEADER_BYTES - len};
    }
}

static void continue_download(Memory *memory, TextPeer *state)
{
    node_Buffered *download = &state->download;
    bool was_sending = download->output.len != 0;
    bool is_open = node_buffered_pump(download, MAX_RESPONSE_BYTES);
    if (was_sending && !download->output.len && is_open)
        node_bytestream_shutdown(download->stream);
    if (is_open && download->input.len < MAX_RESPONSE_BYTES &&
        host_now(memory->host) - state->download_ms <= TRANSFER_TIMEOUT_MS)
        return;
    take_response(memory, state);
    node_buffered_close(download);
    memory_wake(memory);
}

static bool can_serve(const node_Peer *peer)
{
    return peer && !peer->revoked && node_is_connected(peer);
}

static bool has_room(const TextPeer *state)
{
    return !state->download.stream && state->download.output.len < MAX_IDS * ID_DIGITS;
}

static TextPeer *any_idle_peer(Memory *memory)
{
    const node_Peers *peers = memory->host->peers;
    size_t first = randombytes_uniform((uint32_t)peers->count);
    for (size_t i = 0; i < peers->count; i++) {
        node_Peer *peer = peers->list[(first + i) % peers->count];
        if (can_serve(peer) && has_room(state_of(memory, peer)))
            return state_of(memory, peer);
    }
    return NULL;
}

/* Every other attempt goes to the author, starting with the first. Returns NULL to wait. */
static TextPeer *choose_peer(Memory *memory, dol_String author, int64_t attempts, TextPeer *other)
{
    node_Peer *peer = node_peer_by_id(memory->host->peers, author.data, author.len);
    TextPeer *state = attempts % 2 == 0 && can_serve(peer) ? state_of(memory, peer) : NULL;
    if (state && has_room(state))
        return state;
    if (state && !attempts &&
        (!state->download.stream || host_now(memory->host) - state->download_ms < AUTHOR_WAIT_MS))
        return NULL;
    return has_room(other) ? other : NULL;
}

/* Adds the due notes to the requests of the peers. */
static void schedule(Memory *memory, TextPeer *other)
{
    Database *db = memory->db;
    int64_t now = (int64_t)host_now(memory->host), asked[SCHEDULED_PER_PASS];
    size_t count = 0;
    sqlite3_stmt *row = database_query(db,
                                       "SELECT note, id, author, attempts FROM wanted"
                                       " CROSS JOIN notes USING (note) WHERE due <= ?"
                                       " ORDER BY due LIMIT ?",
                                       "ii", now, (int64_t)SCHEDULED_PER_PASS);
    while (database_next(db, row)) {
        TextPeer *chosen =
            choose_peer(memory, database_column(row, 2), sqlite3_column_int64(row, 3), other);
        if (!chosen)
            continue;
        node_bytes_append(&chosen->download.output, database_column(row, 1).data, ID_DIGITS);
        asked[count++] = sqlite3_column_int64(row, 0);
    }
    database_begin(db);
    for (size_t i = 0; i < count; i++)
        database_run(db,
                     "UPDATE wanted SET due = ? + min(? << min(attempts, 10), ?),"
                     " attempts = attempts + 1 WHERE note = ?",
                     "iiii", now, (int64_t)FIRST_RETRY_MS, (int64_t)MAX_RETRY_MS, asked[i]);
}

static void start_downloads(Memory *memory)
{
    int64_t next_second = (int64_t)host_now(memory->host) + 1000;
    TextPeer *other =
        database_run(memory->db, "SELECT 1 FROM wanted WHERE due < ? LIMIT 1", "i", next_second)
            ? any_idle_peer(memory)
            : NULL;
    if (!other)
        return;
    schedule(memory, other);
    memory_wake_later(memory);
    for (TextPeer *state = memory->peers; state; state = state->next) {
        if (state->download.stream || !state->download.output.len)
            continue;
        state->download.stream = node_bytestream_open(memory->host->bytestreams, state->peer,
                                                      service, on_stream, memory);
        state->download_ms = host_now(memory->host);
        continue_download(memory, state);
    }
}

/* ---- interface ---- */

void texts_begin(Memory *memory)
{
    node_bytestreams_serve(memory->host->bytestreams, service, accept_upload, memory);
}

void texts_work(Memory *memory)
{
    for (TextPeer *state = memory->peers; state; state = state->next) {
        if (state->upload.stream)
            continue_upload(memory, state);
        if (state->download.stream)
            continue_download(memory, state);
    }
    start_downloads(memory);
}

void texts_every_second(Memory *memory)
{
    const node_Peers *peers = memory->host->peers;
    size_t connected = 0;
    for (size_t i = 0; i < peers->count; i++)
        connected += can_serve(peers->list[i]);
    /* A peer that has returned may have what nobody else had. */
    if (connected > memory->connected_peers)
        database_run(memory->db, "UPDATE wanted SET attempts = 0, due = 0 WHERE attempts > 2", "");
    memory->connected_peers = connected;
}

void texts_end(Memory *memory)
{
    for (TextPeer *state; (state = memory->peers); free(state)) {
        memory->peers = state->next;
        node_buffered_close(&state->download);
        node_buffered_close(&state->upload);
    }
}
