/* enr memory export and import: notes as plain files. */
#include "enr/base/os/files.h"
#include "enr/cli/copy.h"
#include "enr/cli/json_writer.h"
#include "enr/cli/memory.h"
#include "enr/platform/tlog/files.h"
#include "util/json.h"
#include "util/utf8.h"

#include <memory/api.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

enum { PAGE_NOTES = 100, HASH_BYTES = 16, MAX_JSON_DEPTH = 8 };

typedef struct Transfer {
    enr_Request *request;
    const char *directory;
    Arena *arena;
    uint64_t copied, skipped;
    node_Bytes known; /* the hashes of the texts of one space */
} Transfer;

typedef int Visitor(Transfer *transfer, const char *space, const JsonValue *note);

/* Calls `visit` for each note of a space. The texts are as they were added, without escapes. */
static int visit_notes(Transfer *transfer, const char *space, Visitor *visit)
{
    enr_Request *request = transfer->request;
    uint64_t total = 1, first_total = 0;
    int code = ENR_EXIT_OK;
    for (uint64_t offset = 0; !code && offset < total; offset += PAGE_NOTES) {
        Arena *arena = arena_new(0, NULL, NULL);
        JsonError error;
        code = enr_request(request, "GET",
                           arena_printf(arena, "/v1/memory/%s?limit=%d&offset=%" PRIu64, space,
                                        PAGE_NOTES, offset));
        const char *body = code ? "{}" : request->response.body;
        const JsonValue *page = json_parse(arena, body, strlen(body), MAX_JSON_DEPTH, &error),
                        *notes = client_array(page, "notes");
        total = client_u64(page, "total");
        first_total = offset ? first_total : total;
        if (!code && total != first_total)
            code = enr_error("the space %s has changed meanwhile; repeat the command", space);
        for (uint32_t i = 0; !code && i < notes->len; i++)
            code = visit(transfer, space, &notes->items[i]);
        arena_free(arena);
    }
    return code;
}

static void print_counts(const Transfer *transfer, const char *verb, const char *reason)
{
    if (transfer->request->json) {
        jw_Writer writer = {.out = stdout};
        jw_begin_object(&writer, NULL);
        jw_u64(&writer, "notes", transfer->copied);
        jw_u64(&writer, "skipped", transfer->skipped);
        jw_end_object(&writer);
        return;
    }
    printf("%s %" PRIu64 " %s.\n", verb, transfer->copied, NODE_PLURAL(transfer->copied, "note"));
    if (transfer->skipped)
        printf("Skipped %" PRIu64 " %s.\n", transfer->skipped, reason);
}

/* ---- export ---- */

static int write_note(Transfer *transfer, const char *space, const JsonValue *note)
{
    char path[NODE_PATH], date[32] = "";
    const char *text = client_string(note, "text");
    const time_t seconds = (time_t)(client_u64(note, "created_at") / 1000);
    struct tm parts;
    if (!*text) {
        transfer->skipped++;
        return ENR_EXIT_OK;
    }
    if (gmtime_r(&seconds, &parts))
        strftime(date, sizeof date, "%Y%m%d-%H%M%S", &parts);
    snprintf(path, sizeof path, "%s/%s/%s-%s.txt", transfer->directory, space, date,
             client_string(note, "id"));
    transfer->copied++;
    return tlog_write(path, text, strlen(text), false) ? ENR_EXIT_OK
                                                       : enr_error("%s: %s", path, strerror(errno));
}

/* A note that waits is in no listing. */
static int check_settled(enr_Request *request)
{
    int code = enr_request(request, "GET", "/v1/status");
    if (!code && client_u64(json_get(request->response.json, "memory"), "waiting"))
        return enr_error("this node is still receiving notes; try again, or on another node");
    return code;
}

int enr_export_notes(enr_Request *request, const char *directory)
{
    Transfer transfer = {.request = request, .directory = directory};
    enr_Request listing = {.config = request->config};
    int code = check_settled(&listing);
    if (!code)
        code = enr_request(&listing, "GET", "/v1/memory");
    const JsonValue *spaces = client_array(listing.response.json, "spaces");
    if (!code && spaces->len >= memory_api_MAX_LISTED_SPACES)
        code = enr_error("there are too many spaces to export; use 'enr admin backup'");
    if (!code && mkdir(directory, 0700) != 0)
        code = enr_error("%s: %s", directory, strerror(errno));
    for (uint32_t i = 0; !code && i < spaces->len; i++)
        code = visit_notes(&transfer, client_string(&spaces->items[i], "name"), write_note);
    client_response_free(&listing.response);
    if (code || !enr_sync_copies(directory))
        return ENR_EXIT_ERROR;
    print_counts(&transfer, "Exported", "whose text this node has not received");
    return transfer.skipped ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
}

/* ---- import ---- */

static int compare_hashes(const void *one, const void *other)
{
    return memcmp(one, other, HASH_BYTES);
}

static int remember_note(Transfer *transfer, const char *space, const JsonValue *note)
{
    uint8_t hash[HASH_BYTES];
    const char *text = client_string(note, "text");
    (void)space;
    crypto_generichash(hash, sizeof hash, (const uint8_t *)text, strlen(text), NULL, 0);
    node_bytes_append(&transfer->known, hash, sizeof hash);
    return ENR_EXIT_OK;
}

static int import_file(Transfer *transfer, const char *space, const char *path)
{
    uint8_t hash[HASH_BYTES];
    node_Bytes text;
    if (!enr_read_source(transfer->directory, path, ENR_MAX_NOTE_INPUT_BYTES, &text))
        return ENR_EXIT_ERROR;
    if (!utf8_is_valid((const char *)text.data, text.len)) {
        node_bytes_free(&text);
        return enr_error("%s is not UTF-8; convert it with iconv", path);
    }
    crypto_generichash(hash, sizeof hash, text.data, text.len, NULL, 0);
    bool is_known =
        transfer->known.len && bsearch(hash, transfer->known.data, transfer->known.len / HASH_BYTES,
                                       HASH_BYTES, compare_hashes);
    Arena *arena = arena_new(0, NULL, NULL);
    int code = is_known
                   ? ENR_EXIT_OK
                   : enr_add_note(transfer->request, arena, space, (char *)text.data, text.len);
    if (code)
        enr_error("%s was not imported", path);
    else
        ++*(is_known ? &transfer->skipped : &transfer->copied);
    arena_free(arena);
    node_bytes_free(&text);
    return code;
}

static int import_space(Transfer *transfer, const char *space)
{
    const char *directory = arena_printf(transfer->arena, "%s/%s", transfer->directory, space);
    node_Bytes names;
    if (space[strspn(space, "abcdefghijklmnopqrstuvwxyz0123456789-_.")] ||
        !tlog_list(directory, &names))
        return enr_error("%s: expected a directory whose name is that of a space", directory);
    transfer->known.len = 0;
    int code = visit_notes(transfer, space, remember_note);
    if (transfer->known.len)
        qsort(transfer->known.data, transfer->known.len / HASH_BYTES, HASH_BYTES, compare_hashes);
    TLOG_EACH_NAME(name, names)
    if (!code)
        code =
            import_file(transfer, space, arena_printf(transfer->arena, "%s/%s", directory, name));
    node_bytes_free(&names);
    return code;
}

int enr_import_notes(enr_Request *request, const char *directory)
{
    Transfer transfer = {.request = request, .directory = directory};
    node_Bytes spaces = {0};
    struct stat info;
    if (sodium_init() < 0 || stat(directory, &info) != 0 || !tlog_list(directory, &spaces))
        return enr_error("%s: %s", directory, strerror(errno));
    int code = ENR_EXIT_OK;
    transfer.arena = arena_new(0, NULL, NULL);
    TLOG_EACH_NAME(space, spaces)
    if (!code)
        code = import_space(&transfer, space);
    print_counts(&transfer, "Imported", "that the space already has");
    if (code)
        enr_error("remove the cause, and repeat the command; it skips what it has imported");
    arena_free(transfer.arena);
    node_bytes_free(&transfer.known);
    node_bytes_free(&spaces);
    return code;
}
