/* Downloads a file from a URL or from Hugging Face, and resumes with a range request (RFC 9110,
   sections 13.1.5 and 14). */
#include "enr/cli/file_import.h"

#include "enr/base/os/files.h"

#ifdef ENR_GATEWAY

#include <curl/curl.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    MAX_FRUITLESS_ATTEMPTS = 3,
    MAX_REDIRECTS = 10,
    STALL_TIMEOUT_S = 30,
    MAX_VALIDATOR_BYTES = 256,
    BUFFER_BYTES = 512 << 10,
    ROOM_STEP_BYTES = 16 << 20 /* how often the space for a body of unknown length is checked */
};

typedef struct Transfer {
    enr_Import *import;
    CURL *easy;
    const char *url, *token;
    char validator_path[NODE_PATH], error[CURL_ERROR_SIZE];
    node_Bytes validator; /* that the current request has sent, or empty */
    enr_Progress progress;
    uint64_t size, total; /* of the incoming file, and of the source or 0 */
    uint64_t room_until;  /* the size beyond which the node is asked for room again */
    bool has_body;
    int code; /* of an error that a callback has reported */
} Transfer;

/* Returns the base URL of Hugging Face, without a final slash, and sets the token. */
static const char *use_hub(Transfer *transfer)
{
    const char *endpoint = getenv("HF_ENDPOINT"), *token = getenv("HF_TOKEN");
    endpoint = endpoint && *endpoint ? endpoint : "https://huggingface.co";
    transfer->token = token && *token ? token : NULL;
    return arena_printf(transfer->import->arena, "%.*s",
                        (int)strlen(endpoint) - (endpoint[strlen(endpoint) - 1] == '/'), endpoint);
}

/* hf:OWNER/REPO[@REVISION]/FILE */
static int resolve_hugging_face(Transfer *transfer, const char *path)
{
    const char *first = strchr(path, '/'), *file = first ? strchr(first + 1, '/') : NULL;
    if (!file || !file[1] || path[strcspn(path, " ?#%")])
        return enr_error("hf:%s: expected hf:OWNER/REPO/FILE or hf:OWNER/REPO@REVISION/FILE", path);
    const char *at = memchr(first, '@', (size_t)(file - first));
    transfer->url = arena_printf(transfer->import->arena, "%s/%.*s/resolve/%.*s%s",
                                 use_hub(transfer), (int)((at ? at : file) - path), path,
                                 at ? (int)(file - at - 1) : 4, at ? at + 1 : "main", file);
    return ENR_EXIT_OK;
}

/* Returns a header of the response with this number, of which -1 is the last, or "". */
static const char *header(const Transfer *transfer, const char *name, int response)
{
    struct curl_header *found;
    return curl_easy_header(transfer->easy, name, 0, CURLH_HEADER, response, &found) ? ""
                                                                                     : found->value;
}

/* Hugging Face's redirect gives the SHA-256 hash of a large file. The server that it redirects to
   is the one to be checked, so only the first promise counts. */
static void note_promised_hash(Transfer *transfer)
{
    blobs_Name hash;
    for (int i = 0; i <= MAX_REDIRECTS; i++) {
        const char *tag = header(transfer, "X-Linked-ETag", i);
        tag += *tag == '"';
        if (blobs_parse_name(tag, strcspn(tag, "\""), &hash)) {
            transfer->import->expected = hash;
            return;
        }
    }
}

static int restart(Transfer *transfer)
{
    transfer->size = 0;
    unlink(transfer->validator_path);
    return ftruncate(transfer->import->incoming, 0) ? enr_fail_write(transfer->import, errno) : 0;
}

/* Returns the response's validator, or "". A weak tag cannot be used with If-Range. */
static const char *validator_of(const Transfer *transfer)
{
    const char *tag = header(transfer, "ETag", -1);
    return *tag == '"' ? tag : header(transfer, "Last-Modified", -1);
}

static int begin_whole_file(Transfer *transfer)
{
    curl_off_t length = -1;
    const char *tag = validator_of(transfer);
    curl_easy_getinfo(transfer->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    transfer->total = length > 0 ? (uint64_t)length : 0;
    transfer->room_until = 0;
    if (restart(transfer))
        return ENR_EXIT_ERROR;
    if (*tag && !os_write_file(transfer->validator_path, tag, strlen(tag), 0644))
        return enr_fail_write(transfer->import, errno);
    transfer->has_body = true;
    return ENR_EXIT_OK;
}

/* Sets `has_body` unless the response is to be dropped. Some servers send a range with the status
   200, and some ignore If-Range, so neither the status nor the condition is relied on. */
static int begin_body(Transfer *transfer)
{
    long status = 0;
    uint64_t first = 0, total = 0;
    const char *tag = validator_of(transfer);
    curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    note_promised_hash(transfer);
    if (status != 200 && status != 206)
        return enr_error("the server has responded with HTTP status %ld, not with a file", status);
    bool is_range = sscanf(header(transfer, "Content-Range", -1),
                           "bytes %" SCNu64 "-%*[0-9]/%" SCNu64, &first, &total) == 2;
    if (status == 200 && !first)
        return begin_whole_file(transfer);
    if (!is_range || first != transfer->size || first > total)
        return enr_error("the server has sent another range than was requested; try again");
    if (first && *tag && transfer->validator.len && strcmp(tag, (char *)transfer->validator.data))
        return restart(transfer);
    transfer->total = total;
    transfer->has_body = true;
    return ENR_EXIT_OK;
}

static size_t take_body(char *data, size_t size, size_t count, void *user)
{
    Transfer *transfer = user;
    size_t len = size * count;
    if (!transfer->has_body)
        transfer->code = begin_body(transfer);
    if (!transfer->has_body)
        return 0;
    if (transfer->total && transfer->size + len > transfer->total) {
        transfer->code = enr_error("the server has sent more bytes than it has announced");
        return 0;
    }
    uint64_t needed = transfer->total ? transfer->total : transfer->size + len;
    if (needed > transfer->room_until) {
        transfer->room_until = transfer->total ? needed : needed + ROOM_STEP_BYTES;
        if ((transfer->code = enr_make_room(transfer->import, needed)))
            return 0;
    }
    if (!files_write_at(transfer->import->incoming, data, len, transfer->size)) {
        int error = errno;
        enr_end_progress(&transfer->progress);
        transfer->code = enr_fail_write(transfer->import, error);
        return 0;
    }
    transfer->size += len;
    enr_show_progress(&transfer->progress, transfer->size, transfer->total);
    return len;
}

static void configure(Transfer *transfer)
{
    CURL *easy = transfer->easy;
    curl_easy_setopt(easy, CURLOPT_URL, transfer->url);
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "enr/" ENR_VERSION);
    curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(easy, CURLOPT_REDIR_PROTOCOLS_STR,
                     strncmp(transfer->url, "https:", 6) ? "http,https" : "https");
    curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 1L);
    curl_easy_setopt(easy, CURLOPT_MAXREDIRS, (long)MAX_REDIRECTS);
    curl_easy_setopt(easy, CURLOPT_FAILONERROR, 1L);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, (long)STALL_TIMEOUT_S);
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, (long)STALL_TIMEOUT_S);
    curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, (long)BUFFER_BYTES);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->error);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_CAINFO, os_certificate_file());
    /* libcurl does not pass the token on to another host. */
    if (transfer->token) {
        curl_easy_setopt(easy, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        curl_easy_setopt(easy, CURLOPT_XOAUTH2_BEARER, transfer->token);
    }
}

/* Without a validator, the server's file may have changed, so the download starts anew. */
static CURLcode attempt(Transfer *transfer)
{
    Arena *arena = transfer->import->arena;
    struct curl_slist *headers = NULL;
    node_Bytes *validator = &transfer->validator;
    if (transfer->size && os_read_file(transfer->validator_path, MAX_VALIDATOR_BYTES, validator))
        headers =
            curl_slist_append(NULL, arena_printf(arena, "If-Range: %s", (char *)validator->data));
    curl_easy_setopt(transfer->easy, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(transfer->easy, CURLOPT_RANGE,
                     headers ? arena_printf(arena, "%" PRIu64 "-", transfer->size) : NULL);
    transfer->has_body = false;
    CURLcode result = curl_easy_perform(transfer->easy);
    enr_end_progress(&transfer->progress);
    curl_slist_free_all(headers);
    node_bytes_free(validator);
    return result;
}

static int report_failure(const Transfer *transfer, CURLcode result, long status)
{
    const char *source = transfer->import->public_source;
    bool needs_token = (status == 401 || status == 403) && !strncmp(source, "hf:", 3);
    if (result == CURLE_HTTP_RETURNED_ERROR)
        return enr_error("cannot download %s: HTTP status %ld; check the name%s", source, status,
                         needs_token ? ", and set HF_TOKEN for a gated or private model" : "");
    return enr_error("cannot download %s: %s; run the command again to continue", source,
                     !result            ? "the response is empty or incomplete"
                     : *transfer->error ? transfer->error
                                        : curl_easy_strerror(result));
}

static int download(Transfer *transfer, bool *can_resume)
{
    uint64_t most = transfer->size;
    for (unsigned fruitless = 0;; sleep(fruitless)) {
        long status = 0;
        CURLcode result = attempt(transfer);
        curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
        if (transfer->code || (!result && transfer->has_body && transfer->size >= transfer->total))
            return transfer->code;
        /* 416 means that the incoming file is as long as the source, or longer. */
        if (status == 416 && restart(transfer))
            return ENR_EXIT_ERROR;
        fruitless = transfer->size > most ? 0 : fruitless + 1;
        most = transfer->size > most ? transfer->size : most;
        if (fruitless >= MAX_FRUITLESS_ATTEMPTS || (status / 100 == 4 && status != 416)) {
            *can_resume = transfer->size != 0;
            return report_failure(transfer, result, status);
        }
    }
}

int enr_download(enr_Import *import, bool *can_resume)
{
    off_t size = lseek(import->incoming, 0, SEEK_END);
    Transfer transfer = {.import = import,
                         .url = import->source,
                         .size = size > 0 ? (uint64_t)size : 0,
                         .progress = {.verb = "Downloading", .is_quiet = import->request->json}};
    files_path(import->request->config.directory, &import->id, FILES_VALIDATOR,
               transfer.validator_path);
    if (!strncmp(import->source, "hf:", 3) && resolve_hugging_face(&transfer, import->source + 3))
        return ENR_EXIT_ERROR;
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK || !(transfer.easy = curl_easy_init()))
        return enr_error("cannot initialize libcurl");
    configure(&transfer);
    int code = download(&transfer, can_resume);
    if (!code && !transfer.total)
        code = enr_make_room(import, transfer.size);
    if (!*can_resume)
        unlink(transfer.validator_path);
    curl_easy_cleanup(transfer.easy);
    curl_global_cleanup();
    return code;
}

/* ---- reading into memory ---- */

typedef struct Peek {
    node_Bytes *bytes;
    size_t room;
} Peek;

static size_t take_start(char *data, size_t size, size_t count, void *user)
{
    Peek *peek = user;
    size_t len = size * count < peek->room ? size * count : peek->room;
    node_bytes_append(peek->bytes, data, len);
    peek->room -= len;
    return len;
}

/* Not every server knows ranges, so this ends an ordinary download early. */
static int read_start(Transfer *transfer, Peek *peek, uint64_t *size)
{
    curl_off_t length = -1;
    long status = 0;
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK || !(transfer->easy = curl_easy_init()))
        return enr_error("cannot initialize libcurl");
    configure(transfer);
    curl_easy_setopt(transfer->easy, CURLOPT_WRITEFUNCTION, take_start);
    curl_easy_setopt(transfer->easy, CURLOPT_WRITEDATA, peek);
    CURLcode result = curl_easy_perform(transfer->easy);
    curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(transfer->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    *size = length > 0 ? (uint64_t)length : result ? 0 : peek->bytes->len;
    int code = result && peek->room ? report_failure(transfer, result, status) : ENR_EXIT_OK;
    curl_easy_cleanup(transfer->easy);
    curl_global_cleanup();
    return code;
}

int enr_peek(const char *source, size_t limit, node_Bytes *start, uint64_t *size)
{
    enr_Import import = {.arena = arena_new(0, NULL, NULL)};
    Transfer transfer = {.import = &import, .url = source};
    import.public_source = enr_public_source(import.arena, source);
    int code =
        strncmp(source, "hf:", 3) ? ENR_EXIT_OK : resolve_hugging_face(&transfer, source + 3);
    if (!code)
        code = read_start(&transfer, &(Peek){start, limit}, size);
    arena_free(import.arena);
    return code;
}

int enr_list_repository(dol_String repository, dol_String revision, node_Bytes *json)
{
    enum { MAX_LISTING_BYTES = 8 << 20 };
    enr_Import import = {.arena = arena_new(0, NULL, NULL)};
    Transfer transfer = {.import = &import};
    import.public_source =
        arena_printf(import.arena, "hf:%.*s", (int)repository.len, repository.data);
    transfer.url = arena_printf(import.arena, "%s/api/models/%.*s/tree/%.*s?recursive=true",
                                use_hub(&transfer), (int)repository.len, repository.data,
                                (int)revision.len, revision.data);
    int code = read_start(&transfer, &(Peek){json, MAX_LISTING_BYTES}, &(uint64_t){0});
    arena_free(import.arena);
    return code;
}

#else

int enr_peek(const char *source, size_t limit, node_Bytes *start, uint64_t *size)
{
    (void)source, (void)limit, (void)start, (void)size;
    return enr_error("this enr was built without libcurl; download the file yourself");
}

int enr_list_repository(dol_String repository, dol_String revision, node_Bytes *json)
{
    (void)repository, (void)revision;
    return enr_peek("", 0, json, NULL);
}

int enr_download(enr_Import *import, bool *can_resume)
{
    *can_resume = false;
    return enr_error("this enr was built without libcurl; download %s yourself, and add that file",
                     import->public_source);
}

#endif
