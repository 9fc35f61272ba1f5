/* The network side of a download: requests chunks from all holders at once.

   A source gets the next missing chunk whenever it has delivered one, so faster sources deliver
   more. At the end, an idle source repeats the open requests of the others, as in BitTorrent's
   endgame mode, so that a slow one delays nothing. */
#include "enr/files/download.h"

enum {
    STALL_TIMEOUT_MS = 15000,
    RETRY_DELAY_MS = 2000,
    MAX_WAITING_PIECES = 4, /* no more is requested while the disk is behind */
    PIPELINE_BYTES = 2 << 20,
    NO_REQUEST = INT32_MAX
};

static void disconnect(files_Source *source)
{
    if (source->stream)
        node_bytestream_close(source->stream);
    node_bytes_free(&source->data);
    *source = (files_Source){.download = source->download,
                             .peer = source->peer,
                             .active_ms = host_now(source->download->files->host)};
}

/* ---- requests ---- */

static bool is_requested(const files_Download *download, uint32_t index)
{
    for (const files_Source *one = download->sources; one < download->sources + FILES_MAX_SOURCES;
         one++)
        for (unsigned i = 0; i < one->request_count; i++)
            if (one->requests[i] == index)
                return true;
    return false;
}

static unsigned count_waiting(const files_Download *download)
{
    unsigned count = 0;
    for (const files_Piece *piece = download->pieces; piece; piece = piece->next)
        count++;
    return count;
}

static uint32_t choose_request(const files_Source *source)
{
    files_Download *download = source->download;
    uint32_t chunks = download->content.chunks, repeated = NO_REQUEST;
    if (!download->has_manifest)
        return source->request_count || download->pieces || download->job.is_pending
                   ? NO_REQUEST
                   : FILES_REQUEST_MANIFEST;
    if (download->checked < chunks || count_waiting(download) >= MAX_WAITING_PIECES ||
        source->request_count == FILES_PIPELINE ||
        (source->request_count > 1 &&
         source->request_count * download->content.chunk_bytes >= PIPELINE_BYTES))
        return NO_REQUEST;
    while (download->first_missing < chunks &&
           download->states[download->first_missing] == FILES_CHUNK_STORED)
        download->first_missing++;
    for (uint32_t i = download->first_missing; i < chunks; i++) {
        if (download->states[i] != FILES_CHUNK_MISSING)
            continue;
        if (!is_requested(download, i))
            return i;
        repeated = i;
    }
    return source->request_count ? NO_REQUEST : repeated;
}

static bool send_whole(files_Source *source, const void *data, size_t len)
{
    return node_bytestream_room(source->stream) >= len &&
           node_bytestream_write(source->stream, data, len);
}

static bool send_request(files_Source *source, uint32_t request)
{
    uint8_t bytes[FILES_REQUEST_BYTES];
    node_store_le(bytes, request, sizeof bytes);
    return send_whole(source, bytes, sizeof bytes);
}

static void send_requests(files_Source *source)
{
    if (!source->is_greeted)
        source->is_greeted =
            send_whole(source, source->download->content.hash.hex, BLOBS_NAME_DIGITS);
    for (uint32_t request; source->is_greeted && (request = choose_request(source)) != NO_REQUEST &&
                           send_request(source, request);) {
        if (!source->request_count)
            source->active_ms = host_now(source->download->files->host);
        source->requests[source->request_count++] = request;
    }
}

/* ---- responses ---- */

static void deliver(files_Source *source)
{
    files_Download *download = source->download;
    uint32_t request = source->requests[0];
    bool is_chunk = request != FILES_REQUEST_MANIFEST;
    memmove(source->requests, source->requests + 1, --source->request_count * sizeof request);
    if (is_chunk ? download->states[request] != FILES_CHUNK_MISSING : download->has_manifest) {
        node_bytes_free(&source->data);
        return;
    }
    files_Piece **end = &download->pieces;
    while (*end)
        end = &(*end)->next;
    *end = node_alloc(1, sizeof **end);
    **end = (files_Piece){.from = source->peer, .request = request, .data = source->data};
    source->data = (node_Bytes){0};
    if (is_chunk)
        download->states[request] = FILES_CHUNK_ARRIVED;
    files_work(download);
}

/* Reading less than has arrived withholds credit, which slows the sender down. Returns whether it
   has completed a response. */
static bool receive(files_Source *source)
{
    const files_Download *download = source->download;
    files_Files *files = download->files;
    node_Bytes *data = &source->data;
    size_t len = source->requests[0] == FILES_REQUEST_MANIFEST
                     ? (size_t)download->content.chunks * FILES_HASH_BYTES
                     : files_chunk_len(&download->content, source->requests[0]);
    if (!data->data)
        *data = (node_Bytes){.data = node_alloc(len, 1), .cap = len};
    size_t allowed = files_allowance(files, &files->receiving, len - data->len);
    if (download->is_repair)
        allowed = files_allowance(files, &files->repairing, allowed);
    size_t got = node_bytestream_read(source->stream, data->data + data->len, allowed);
    files_spend(files, &files->receiving, got);
    if (download->is_repair)
        files_spend(files, &files->repairing, got);
    files->received_bytes += got;
    data->len += got;
    if (got)
        source->active_ms = host_now(files->host);
    return data->len == len;
}

static void pump(files_Source *source)
{
    while (source->request_count && receive(source))
        deliver(source);
    if (node_bytestream_error(source->stream) || node_bytestream_at_end(source->stream))
        disconnect(source);
    else
        send_requests(source);
}

static void on_stream(void *source, node_ByteStream *stream)
{
    (void)stream;
    pump(source);
}

void files_pump_sources(files_Download *download)
{
    /* The connected sources take turns at the bandwidth budget. */
    for (unsigned i = 0; i < FILES_MAX_SOURCES; i++)
        if (download->sources[download->turn = (download->turn + 1) % FILES_MAX_SOURCES].stream)
            break;
    for (unsigned i = 0; i < FILES_MAX_SOURCES; i++) {
        files_Source *source = &download->sources[(download->turn + i) % FILES_MAX_SOURCES];
        if (source->stream)
            pump(source);
    }
}

/* ---- the set of sources ---- */

static files_Source *source_of(files_Download *download, const node_Peer *peer)
{
    for (unsigned i = 0; i < FILES_MAX_SOURCES; i++)
        if (download->sources[i].peer == peer)
            return &download->sources[i];
    return NULL;
}

static bool is_listed(dol_List_enr_types_NodeId nodes, const node_Peer *peer)
{
    for (uint32_t i = 0; i < nodes.len; i++)
        if (dol_string_equal(nodes.data[i].value, dol_str(peer->id)))
            return true;
    return false;
}

static void add_sources(files_Download *download, dol_List_enr_types_NodeId nodes)
{
    const node_Peers *peers = download->files->host->peers;
    for (uint32_t i = 0; i < nodes.len; i++) {
        dol_String id = nodes.data[(download->attempts + i) % nodes.len].value;
        node_Peer *peer = node_peer_by_id(peers, id.data, id.len);
        files_Source *slot = source_of(download, NULL);
        if (slot && peer && peer != node_self(peers) && !source_of(download, peer))
            *slot = (files_Source){.download = download, .peer = peer};
    }
}

void files_set_sources(files_Download *download, dol_List_enr_types_NodeId nodes)
{
    Host *host = download->files->host;
    uint64_t now = host_now(host);
    for (files_Source *one = download->sources; one < download->sources + FILES_MAX_SOURCES;
         one++) {
        if (!one->peer)
            continue;
        bool is_waiting = one->stream && (one->request_count || !one->is_greeted);
        if (!is_listed(nodes, one->peer) ||
            (!one->stream && now - one->active_ms > RETRY_DELAY_MS)) {
            disconnect(one);
            one->peer = NULL;
            download->attempts++;
        } else if (is_waiting && now - one->active_ms > STALL_TIMEOUT_MS) {
            disconnect(one);
        }
    }
    add_sources(download, nodes);
    for (files_Source *one = download->sources; one < download->sources + FILES_MAX_SOURCES; one++)
        if (one->peer && !one->active_ms) {
            one->stream =
                node_bytestream_open(host->bytestreams, one->peer, FILES_SERVICE, on_stream, one);
            one->active_ms = now;
        }
}

void files_drop_liar(files_Download *download, const files_Piece *piece)
{
    files_Files *files = download->files;
    files_Source *source = source_of(download, piece->from);
    const files_subsystem_Call call = {
        .tag = files_subsystem_Call_WrongChunk,
        .as.WrongChunk = {{dol_str(piece->from->id)}, download->content.key}};
    files->wrong_chunks++;
    host_defer(files->host, CORE_CHANNEL_files, &call);
    if (!source || !source->stream)
        return;
    host_audit_refusal(files->host, "file_chunk", piece->from->id);
    host_log_event(
        files->host, LOG_LEVEL_WARN, "file.wrong_chunk",
        "Node %s has sent a wrong part of %.12s, and is not used for it for ten minutes.",
        piece->from->name, download->content.hash.hex);
    if (piece->request != FILES_REQUEST_MANIFEST)
        send_request(source, piece->request | FILES_REQUEST_COMPLAINT);
    /* The plan drops the source before the delay of a retry has passed. */
    disconnect(source);
}
