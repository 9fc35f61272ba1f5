/* The disk side of a download. It has one job at a time: opening, looking for a chunk that an
   earlier download has left, storing a piece, hashing a chunk, or finishing. */
#include "enr/files/download.h"

#include <stdio.h>

enum { FAILURE_MS = 60000 }; /* how long the node declines a file after a failure */

typedef files_Download Download;

static void free_piece(files_Piece *piece)
{
    node_bytes_free(&piece->data);
    free(piece);
}

/* Keeps the partial copy. The download is freed as soon as it has no job. */
static void cancel(Download *download)
{
    download->is_cancelled = true;
    files_set_sources(download, (dol_List_enr_types_NodeId){0});
    if (download->job.is_pending)
        return;
    Download **at = &download->files->downloads;
    while (*at != download)
        at = &(*at)->next;
    *at = download->next;
    for (files_Piece *next; download->pieces; download->pieces = next) {
        next = download->pieces->next;
        free_piece(download->pieces);
    }
    if (download->piece)
        free_piece(download->piece);
    files_partial_close(&download->partial);
    free(download->states);
    free(download);
}

static void fail(Download *download)
{
    files_Files *files = download->files;
    char text[FILES_ERROR_BYTES];
    int error = download->error;
    if (download->verdict == FILES_WRONG)
        snprintf(text, sizeof text,
                 "the chunks match the manifest, but not the file's hash; remove the file and add "
                 "it again");
    else
        snprintf(text, sizeof text, "cannot write to %.120s/files: %s%s", files->directory,
                 strerror(error),
                 error == ENOSPC || error == EDQUOT ? "; free some space, or remove a file" : "");
    host_log_event(files->host, LOG_LEVEL_ERROR, "file.failed", "Cannot fetch %.12s: %s",
                   download->content.hash.hex, text);
    files_set_note(&files->failures, download->content.key, host_now(files->host) + FAILURE_MS,
                   text);
    if (!files_is_complete(files, &download->content))
        files_delete(files, &download->content.hash);
    cancel(download);
}

/* ---- on a worker thread ---- */

static void conclude(Download *download, files_Verdict verdict)
{
    download->verdict = verdict;
    download->error = errno;
}

static void open_in_thread(void *owner)
{
    Download *download = owner;
    conclude(download, files_partial_open(&download->partial) ? FILES_RIGHT : FILES_IO_ERROR);
}

static void check_in_thread(void *owner)
{
    Download *download = owner;
    conclude(download, files_partial_check(&download->partial, download->checked));
}

static void store_in_thread(void *owner)
{
    Download *download = owner;
    const files_Piece *piece = download->piece;
    conclude(download,
             piece->request == FILES_REQUEST_MANIFEST
                 ? files_partial_put_manifest(&download->partial, &piece->data)
                 : files_partial_put_chunk(&download->partial, piece->request, &piece->data));
}

static void hash_in_thread(void *owner)
{
    Download *download = owner;
    conclude(download, files_partial_hash_next(&download->partial) ? FILES_RIGHT : FILES_IO_ERROR);
}

static void finish_in_thread(void *owner)
{
    Download *download = owner;
    conclude(download, files_partial_finish(&download->partial));
}

/* ---- on the event loop ---- */

/* Returns whether the download goes on after its job. If not, it has been freed. */
static bool survives(Download *download)
{
    if (download->is_cancelled)
        cancel(download);
    else if (download->verdict == FILES_IO_ERROR)
        fail(download);
    else
        return true;
    return false;
}

static void proceed(Download *download)
{
    files_work(download);
    files_pump_sources(download);
}

static void note_stored(Download *download, uint32_t index)
{
    download->states[index] = FILES_CHUNK_STORED;
    download->stored_bytes += files_chunk_len(&download->content, index);
}

static void on_opened(void *owner)
{
    Download *download = owner;
    if (!survives(download))
        return;
    download->is_open = true;
    download->has_manifest = download->partial.manifest.len != 0;
    if (!files_is_complete(download->files, &download->content))
        files_note_stored(download->files, &download->content, false);
    proceed(download);
}

static void on_checked(void *owner)
{
    Download *download = owner;
    if (!survives(download))
        return;
    if (download->verdict == FILES_RIGHT)
        note_stored(download, download->checked);
    download->checked++;
    proceed(download);
}

static void on_stored(void *owner)
{
    Download *download = owner;
    if (!survives(download))
        return;
    files_Piece *piece = download->piece;
    bool is_right = download->verdict == FILES_RIGHT;
    download->piece = NULL;
    if (!is_right)
        files_drop_liar(download, piece);
    if (piece->request == FILES_REQUEST_MANIFEST)
        download->has_manifest = is_right;
    else if (is_right)
        note_stored(download, piece->request);
    else
        download->states[piece->request] = FILES_CHUNK_MISSING;
    free_piece(piece);
    proceed(download);
}

static void on_hashed(void *download)
{
    if (survives(download))
        proceed(download);
}

static void on_finished(void *owner)
{
    Download *download = owner;
    if (!survives(download))
        return;
    if (download->verdict == FILES_WRONG) {
        fail(download);
        return;
    }
    host_log_event(download->files->host, LOG_LEVEL_INFO, "file.fetched",
                   "Fetched %.12s (%" PRIu64 " bytes).", download->content.hash.hex,
                   download->content.size);
    files_note_stored(download->files, &download->content, true);
    cancel(download);
}

/* Drops the manifests that have arrived after the first right one. */
static files_Piece *take_piece(Download *download)
{
    for (files_Piece *piece; (piece = download->pieces);) {
        download->pieces = piece->next;
        if (piece->request != FILES_REQUEST_MANIFEST || !download->has_manifest)
            return piece;
        free_piece(piece);
    }
    return NULL;
}

void files_work(Download *download)
{
    files_Files *files = download->files;
    files_Job *job = &download->job;
    if (job->is_pending)
        return;
    uint32_t hashed = download->partial.hashed, chunks = download->content.chunks;
    if (!download->is_open)
        files_start_job(files, job, open_in_thread, on_opened, download);
    else if ((download->piece = take_piece(download)))
        files_start_job(files, job, store_in_thread, on_stored, download);
    else if (download->has_manifest && download->checked < chunks)
        files_start_job(files, job, check_in_thread, on_checked, download);
    else if (hashed == chunks)
        files_start_job(files, job, finish_in_thread, on_finished, download);
    else if (download->states[hashed] == FILES_CHUNK_STORED)
        files_start_job(files, job, hash_in_thread, on_hashed, download);
}

/* ---- the plan ---- */

static Download *find(const files_Files *files, uint64_t key)
{
    Download *download = files->downloads;
    while (download && download->content.key != key)
        download = download->next;
    return download;
}

/* Returns NULL if the plan is out of date, or if the space that it counts on is not free yet. */
static Download *begin(files_Files *files, uint64_t key)
{
    const files_registry_File *file = files_by_key(files, key);
    if (!file || files->has_trash || files_find_note(&files->failures, key))
        return NULL;
    const files_Content content = files_content_of(file);
    const files_Stored *copy = files_stored(files, &content.hash);
    if (copy ? copy->is_complete : content.size > files_available_bytes(files))
        return NULL;
    Download *download = node_alloc(1, sizeof *download);
    *download =
        (Download){.next = files->downloads,
                   .files = files,
                   .content = content,
                   .states = node_alloc(content.chunks, 1),
                   .checked = copy ? 0 : content.chunks,
                   .partial = {.directory = files->directory, .content = content, .file = -1}};
    files->downloads = download;
    files_work(download);
    return download;
}

static bool is_planned(const Download *download, dol_List_files_plan_Fetch fetches)
{
    for (uint32_t i = 0; i < fetches.len; i++)
        if (fetches.data[i].key == download->content.key)
            return !files_is_complete(download->files, &download->content);
    return false;
}

void files_follow_plan(files_Files *files, dol_List_files_plan_Fetch fetches)
{
    for (Download *download = files->downloads, *next; download; download = next) {
        next = download->next;
        if (!is_planned(download, fetches))
            cancel(download);
    }
    for (uint32_t i = 0; i < fetches.len; i++) {
        Download *download = find(files, fetches.data[i].key);
        download = download ? download : begin(files, fetches.data[i].key);
        if (!download || download->is_cancelled)
            continue;
        download->is_repair = fetches.data[i].is_repair;
        files_set_sources(download, fetches.data[i].sources);
        files_pump_sources(download);
    }
}

void files_continue_downloads(files_Files *files)
{
    /* Rotating the list makes the downloads take turns at the bandwidth budget. */
    Download **last = &files->downloads;
    while (*last && (*last)->next)
        last = &(*last)->next;
    if (last != &files->downloads) {
        Download *moved = *last;
        *last = NULL;
        moved->next = files->downloads;
        files->downloads = moved;
    }
    for (Download *download = files->downloads; download; download = download->next)
        files_pump_sources(download);
}

dol_Option_files_status_FileTransfer files_transfer(dol_Context *ctx, const files_Files *files,
                                                    uint64_t key)
{
    const Download *download = find(files, key);
    if (!download || download->is_cancelled)
        return (dol_Option_files_status_FileTransfer){0};
    dol_List_String names = {dol_alloc(ctx, FILES_MAX_SOURCES * sizeof *names.data), 0, 0};
    for (unsigned i = 0; i < FILES_MAX_SOURCES; i++)
        if (download->sources[i].is_greeted)
            names.data[names.len++] = dol_str(download->sources[i].peer->name);
    return (dol_Option_files_status_FileTransfer){
        true, {download->stored_bytes, names, download->is_repair}};
}
