#include "enr/cli/chat.h"

#include "enr/base/os/files.h"
#include "enr/cli/cli.h"
#include "enr/client/http.h"
#include "enr/gateway/events.h"

#include <curl/curl.h>
#include <stdio.h>

enum { MAX_ERROR_BYTES = 1 << 16 };

typedef struct Turn {
    const enr_Chat *chat;
    Arena *arena;
    CURL *curl;
    Events events;
    Out answer;
    Out refusal; /* the body of a response whose status is not 200 */
} Turn;

/* A model's output is untrusted, and must not control the terminal. */
static void on_event(void *user, Span event)
{
    Span choice = {0};
    Turn *turn = user;
    node_Bytes text = {0};
    Out visible = {0};
    if (!span_next(span_get(event, "choices"), &choice) ||
        !span_starts_with(span_get(span_get(choice, "delta"), "content"), '"') ||
        !span_extract(choice, "/delta/content", &text) || !text.len) {
        node_bytes_free(&text);
        return;
    }
    out_bytes(&turn->answer, (char *)text.data, text.len);
    for (const char *at = turn->answer.data + turn->answer.len - text.len; *at;) {
        size_t len = strcspn(at, "\n\t");
        out_escaped(&visible, at, len, OUT_ESCAPE_LINE);
        at += len;
        if (*at)
            out_char(&visible, *at++);
    }
    if (!turn->chat->json && visible.len) {
        fputs(visible.data, stdout);
        fflush(stdout);
    }
    out_free(&visible);
    node_bytes_free(&text);
}

static size_t on_data(char *data, size_t size, size_t len, void *user)
{
    Turn *turn = user;
    long status = 0;
    (void)size; /* always 1 */
    curl_easy_getinfo(turn->curl, CURLINFO_RESPONSE_CODE, &status);
    if (status == 200)
        events_feed(&turn->events, data, len);
    else if (turn->refusal.len < MAX_ERROR_BYTES)
        out_bytes(&turn->refusal, data, len);
    turn->events.out.len = 0;
    return len;
}

static CURLcode post(Turn *turn, const char *body)
{
    const enr_Chat *chat = turn->chat;
    struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
    if (chat->key)
        headers = curl_slist_append(
            headers, arena_printf(turn->arena, "Authorization: Bearer %s", chat->key));
    curl_easy_setopt(turn->curl, CURLOPT_URL,
                     arena_printf(turn->arena, "%s/chat/completions", chat->url));
    curl_easy_setopt(turn->curl, CURLOPT_CAINFO, os_certificate_file());
    curl_easy_setopt(turn->curl, CURLOPT_PROXY, "");
    curl_easy_setopt(turn->curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(turn->curl, CURLOPT_POSTFIELDS, body);
    curl_easy_setopt(turn->curl, CURLOPT_WRITEFUNCTION, on_data);
    curl_easy_setopt(turn->curl, CURLOPT_WRITEDATA, turn);
    CURLcode result = curl_easy_perform(turn->curl);
    curl_slist_free_all(headers);
    return result;
}

static int report_error(Turn *turn, const char *json, size_t len)
{
    JsonError error;
    Out text = {.arena = turn->arena};
    long status = 0;
    const JsonValue *body = json_parse(turn->arena, json, len, CLIENT_MAX_JSON_DEPTH, &error);
    const char *message = client_string(client_member(body, "error"), "message");
    curl_easy_getinfo(turn->curl, CURLINFO_RESPONSE_CODE, &status);
    out_escaped(&text, *message ? message : json, *message ? strlen(message) : len,
                OUT_ESCAPE_LINE);
    enr_error("%s%s", text.data, status == 401 ? " (set ENR_API_KEY)" : "");
    return ENR_EXIT_VIOLATION;
}

static int conclude(Turn *turn, CURLcode result)
{
    bool is_whole = !turn->refusal.len && events_end(&turn->events);
    if (turn->answer.len && !turn->chat->json) {
        putchar('\n');
        fflush(stdout);
    }
    if (is_whole)
        return ENR_EXIT_OK;
    if (turn->refusal.len)
        return report_error(turn, turn->refusal.data, turn->refusal.len);
    if (turn->events.error.len)
        return report_error(turn, (char *)turn->events.error.data, turn->events.error.len);
    return enr_error("no complete answer from %s: %s", turn->chat->url,
                     result ? curl_easy_strerror(result) : turn->events.failure);
}

static void append_message(Out *out, const char *role, const char *text)
{
    out_printf(out, "{\"role\":\"%s\",\"content\":", role);
    out_json_string(out, text, strlen(text));
    out_char(out, '}');
}

static void remember(enr_Chat *chat, const char *prompt, const char *answer)
{
    append_message(&chat->messages, "user", prompt);
    out_char(&chat->messages, ',');
    size_t start = chat->messages.len;
    append_message(&chat->messages, "assistant", answer);
    if (chat->json) {
        Out line = {0};
        out_escaped(&line, chat->messages.data + start, chat->messages.len - start,
                    OUT_ESCAPE_JSON);
        puts(line.data);
        out_free(&line);
    }
    out_char(&chat->messages, ',');
}

int enr_chat_ask(enr_Chat *chat, const char *prompt)
{
    Turn turn = {.chat = chat, .arena = arena_new(0, NULL, NULL), .curl = curl_easy_init()};
    Out text = {.arena = turn.arena};
    Body body;
    char error[BODY_ERROR_BYTES] = "libcurl cannot be initialized";
    int code;
    turn.answer.arena = turn.refusal.arena = turn.arena;
    turn.events = (Events){.request = &body, .on_event = on_event, .user = &turn};
    out_str(&text, "{\"stream\":true,\"model\":");
    out_json_string(&text, chat->model, strlen(chat->model));
    out_str(&text, ",\"messages\":[");
    out_bytes(&text, chat->messages.data, chat->messages.len);
    append_message(&text, "user", prompt);
    out_str(&text, "]}");
    if (!turn.curl || !body_read(&body, API_CHAT, (uint8_t *)text.data, text.len, error))
        code = enr_error("cannot send the prompt: %s", error);
    else if (!(code = conclude(&turn, post(&turn, text.data))))
        remember(chat, prompt, turn.answer.len ? turn.answer.data : "");
    events_free(&turn.events);
    curl_easy_cleanup(turn.curl);
    arena_free(turn.arena);
    return code;
}
