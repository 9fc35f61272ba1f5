/* The client of a gateway's POST /api/pull. */
#include "enr/cli/chat.h"

#include "enr/base/os/files.h"
#include "enr/cli/cli.h"
#include "enr/cli/progress.h"
#include "enr/client/http.h"
#include "enr/core/json.h"
#include "enr/base/common/span.h"

#include <gateway/ollama.h>

#include <curl/curl.h>

enum { MAX_LINE_BYTES = 16 << 10, ERROR_BYTES = 600 };

typedef struct Pull {
    enr_Progress progress;
    node_Bytes line;
    bool is_done;
    char error[ERROR_BYTES];
} Pull;

static void read_line(Pull *pull)
{
    uint64_t done, total;
    Span line = span_scan(pull->line.data, pull->line.len, &(JsonError){0});
    if (span_number(span_get(line, "completed"), &done) &&
        span_number(span_get(line, "total"), &total))
        enr_show_progress(&pull->progress, done, total);
    if (span_get(line, "error").text &&
        !span_decode(span_get(line, "error"), pull->error, ERROR_BYTES))
        *pull->error = 0;
    pull->is_done = span_is(span_get(line, "status"), "\"success\"");
    pull->line.len = 0;
}

static size_t on_data(char *data, size_t size, size_t len, void *user)
{
    Pull *pull = user;
    (void)size; /* always 1 */
    for (size_t i = 0; i < len; i++)
        if (data[i] == '\n' && pull->line.len)
            read_line(pull);
        else if (pull->line.len < MAX_LINE_BYTES)
            node_bytes_append(&pull->line, &data[i], 1);
    return len;
}

static CURLcode post(Pull *pull, const char *url, const char *key, const node_Bytes *body)
{
    CURL *curl = curl_easy_init();
    if (!curl)
        return CURLE_FAILED_INIT;
    curl_easy_setopt(curl, CURLOPT_URL, url);
    curl_easy_setopt(curl, CURLOPT_CAINFO, os_certificate_file());
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, key);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)body->len);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body->data);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_data);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, pull);
    CURLcode result = curl_easy_perform(curl);
    curl_easy_cleanup(curl);
    return result;
}

int enr_pull(const char *url, const char *key, const char *model)
{
    Pull pull = {.progress.verb = "Pulling"};
    char address[200];
    node_Bytes body = {0};
    Out reason = {0};
    dol_Context *memory = core_new_memory();
    snprintf(address, sizeof address, "%s/api/pull", url);
    core_append_json(memory, &gateway_ollama_ShowRequest_type,
                     &(gateway_ollama_ShowRequest){dol_str(model)}, &body);
    CURLcode result = post(&pull, address, key, &body);
    enr_end_progress(&pull.progress);
    const char *why = *pull.error ? pull.error
                      : result    ? curl_easy_strerror(result)
                                  : "the download has ended early";
    out_escaped(&reason, why, strlen(why), OUT_ESCAPE_LINE);
    if (!pull.is_done)
        enr_error("the network has no model or file %s, and Ollama cannot pull it: %s", model,
                  reason.data);
    out_free(&reason);
    node_bytes_free(&body);
    node_bytes_free(&pull.line);
    dol_context_free(memory);
    return pull.is_done ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}
