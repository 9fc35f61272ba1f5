#include "enr/cli/kubernetes.h"

#include "enr/cli/node_commands.h"
#include "util/fs.h"
#include "util/out.h"

enum {
    REQUEST_TIMEOUT_S = 30,
    WATCH_TIMEOUT_S = 300,
    MAX_TOKEN_BYTES = 64 * 1024,
    MAX_RESPONSE_BYTES = 64 << 20
};

/* Returns NULL and sets *error on failure. libcurl copies the strings. */
static CURL *new_transfer(const kube_Client *client, Arena *arena, const char *path,
                          const char **error)
{
    char *token;
    size_t len;
    int code = fs_read(arena, client->token_file, MAX_TOKEN_BYTES, &token, &len);
    CURL *transfer = code ? NULL : curl_easy_init();
    if (!transfer) {
        *error = code ? arena_printf(arena, "%s: %s", client->token_file, strerror(-code))
                      : "out of memory";
        return NULL;
    }
    curl_easy_setopt(transfer, CURLOPT_URL, arena_printf(arena, "%s%s", client->server, path));
    curl_easy_setopt(transfer, CURLOPT_PROTOCOLS_STR, "https");
    curl_easy_setopt(transfer, CURLOPT_CAINFO, client->ca_file);
    curl_easy_setopt(transfer, CURLOPT_CAPATH, (char *)NULL);
    curl_easy_setopt(transfer, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(transfer, CURLOPT_XOAUTH2_BEARER, enr_remove_white_space(token));
    curl_easy_setopt(transfer, CURLOPT_USERAGENT, "enr-operator/" ENR_VERSION);
    curl_easy_setopt(transfer, CURLOPT_TCP_KEEPALIVE, 1L);
    return transfer;
}

/* ---- requests ---- */

static size_t append(char *data, size_t size, size_t count, void *user)
{
    Out *body = user;
    if (size * count > MAX_RESPONSE_BYTES - body->len)
        return 0;
    out_bytes(body, data, size * count);
    return size * count;
}

static kube_Response read_response(Arena *arena, long status, const Out *body)
{
    JsonError syntax;
    const JsonValue *json =
        body->len ? json_parse(arena, body->data, body->len, CLIENT_MAX_JSON_DEPTH, &syntax) : NULL;
    kube_Response response = {.status = status};
    if (status / 100 != 2)
        response.error =
            arena_printf(arena, "HTTP status %ld: %s", status, client_string(json, "message"));
    else if (!json)
        response.error = "the response is not valid JSON";
    else
        response.json = json;
    return response;
}

/* Sends a GET request, or a PATCH request if `patch` is not NULL. */
static kube_Response send_request(const kube_Client *client, Arena *arena, const char *path,
                                  const char *content_type, const char *patch)
{
    kube_Response response = {0};
    char error[CURL_ERROR_SIZE] = "";
    Out body = {.arena = arena};
    CURL *transfer = new_transfer(client, arena, path, &response.error);
    if (!transfer)
        return response;
    struct curl_slist *headers = patch ? curl_slist_append(NULL, content_type) : NULL;
    if (patch) {
        curl_easy_setopt(transfer, CURLOPT_CUSTOMREQUEST, "PATCH");
        curl_easy_setopt(transfer, CURLOPT_HTTPHEADER, headers);
        curl_easy_setopt(transfer, CURLOPT_POSTFIELDS, patch);
    }
    curl_easy_setopt(transfer, CURLOPT_TIMEOUT, (long)REQUEST_TIMEOUT_S);
    curl_easy_setopt(transfer, CURLOPT_ERRORBUFFER, error);
    curl_easy_setopt(transfer, CURLOPT_WRITEFUNCTION, append);
    curl_easy_setopt(transfer, CURLOPT_WRITEDATA, &body);
    CURLcode code = curl_easy_perform(transfer);
    if (code == CURLE_OK) {
        curl_easy_getinfo(transfer, CURLINFO_RESPONSE_CODE, &response.status);
        response = read_response(arena, response.status, &body);
    } else {
        response.error = arena_printf(arena, "%s", *error ? error : curl_easy_strerror(code));
    }
    curl_easy_cleanup(transfer);
    curl_slist_free_all(headers);
    return response;
}

kube_Response kube_get(const kube_Client *client, Arena *arena, const char *path)
{
    return send_request(client, arena, path, NULL, NULL);
}

kube_Response kube_merge(const kube_Client *client, Arena *arena, const char *path,
                         const char *json)
{
    return send_request(client, arena, path, "Content-Type: application/merge-patch+json", json);
}

kube_Response kube_apply(const kube_Client *client, Arena *arena, const char *path,
                         const char *json, bool is_dry_run)
{
    return send_request(client, arena,
                        arena_printf(arena, "%s?fieldManager=enr-operator&force=true%s", path,
                                     is_dry_run ? "&dryRun=All" : ""),
                        "Content-Type: application/apply-patch+yaml", json);
}

/* ---- watches ---- */

static size_t abort_transfer(char *data, size_t size, size_t count, void *user)
{
    (void)data, (void)size, (void)count, (void)user;
    return 0;
}

void kube_start_watch(const kube_Client *client, kube_Watch *watch, const char *path,
                      const char *version)
{
    Arena *arena = arena_new(0, NULL, NULL);
    const char *error;
    kube_end_watch(client, watch);
    path = arena_printf(arena, "%s?%swatch=true&timeoutSeconds=%d", path,
                        enr_parameter(arena, "resourceVersion", version), WATCH_TIMEOUT_S);
    watch->transfer = new_transfer(client, arena, path, &error);
    arena_free(arena);
    if (!watch->transfer)
        return;
    curl_easy_setopt(watch->transfer, CURLOPT_TIMEOUT, (long)(WATCH_TIMEOUT_S + REQUEST_TIMEOUT_S));
    curl_easy_setopt(watch->transfer, CURLOPT_WRITEFUNCTION, abort_transfer);
    curl_easy_setopt(watch->transfer, CURLOPT_PRIVATE, watch);
    if (curl_multi_add_handle(client->watches, watch->transfer) != CURLM_OK)
        kube_end_watch(client, watch);
}

void kube_end_watch(const kube_Client *client, kube_Watch *watch)
{
    if (!watch->transfer)
        return;
    curl_multi_remove_handle(client->watches, watch->transfer);
    curl_easy_cleanup(watch->transfer);
    watch->transfer = NULL;
}

/* Advances the watches. Returns whether one of them has ended. */
static bool advance_watches(const kube_Client *client)
{
    bool has_ended = false;
    int count;
    curl_multi_perform(client->watches, &count);
    for (CURLMsg *message; (message = curl_multi_info_read(client->watches, &count));) {
        char *watch;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &watch);
        kube_end_watch(client, (void *)watch);
        has_ended = true;
    }
    return has_ended;
}

bool kube_wait(const kube_Client *client, int fd, int timeout_ms)
{
    struct curl_waitfd other = {.fd = fd, .events = CURL_WAIT_POLLIN};
    int64_t deadline_ms = client_now_ms() + timeout_ms, left_ms = timeout_ms;
    do {
        curl_multi_poll(client->watches, &other, 1, (int)left_ms, NULL);
        left_ms = deadline_ms - client_now_ms();
    } while (!other.revents && !advance_watches(client) && left_ms > 0);
    return other.revents != 0;
}
