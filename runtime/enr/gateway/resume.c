/* Resumes a stream on another provider after a mid-stream failure. The new provider receives the
   original request with the partial completion as a prefill. */
#include "enr/gateway/inner.h"

#include <string.h>

/* ---- the partial completion ---- */

static const JsonValue *is_text(const JsonValue *v)
{
    return v && v->kind == JSON_STRING && v->len ? v : NULL;
}

/* Appends the text of a server-sent event to `said`. Returns false if the stream cannot be resumed
   because the event is malformed, ends the completion, or has non-text content such as a tool
   call. */
static bool take_event(const JsonValue *event, node_Bytes *said)
{
    static const char *const others[] = {"tool_calls", "function_call", "reasoning_content",
                                         "reasoning", "refusal"};
    const JsonValue *choices = event ? json_get(event, "choices") : NULL;
    if (!choices || choices->kind != JSON_ARRAY || choices->len > 1)
        return false;
    if (!choices->len)
        return true;
    const JsonValue *choice = &choices->items[0], *delta = json_get(choice, "delta");
    const JsonValue *text = is_text(delta ? json_get(delta, "content") : json_get(choice, "text"));
    for (size_t i = 0; delta && i < DOL_COUNT(others); i++) {
        const JsonValue *other = json_get(delta, others[i]);
        if (other && other->kind != JSON_NULL && other->len)
            return false;
    }
    if (text)
        node_bytes_append(said, text->text, text->len);
    return !is_text(json_get(choice, "finish_reason"));
}

/* Concatenates the text of all events in `stream`. Returns false if the stream cannot be
   resumed. */
static bool take_stream(Arena *arena, const node_Bytes *stream, node_Bytes *said)
{
    static const char start[] = "data:";
    const char *line = (const char *)stream->data, *end = line + stream->len;
    JsonError error;
    while (line < end) {
        const char *next = memchr(line, '\n', (size_t)(end - line));
        size_t len = (size_t)((next ? next : end) - line), skip = strlen(start);
        if (len > skip && !memcmp(line, start, skip) &&
            !take_event(json_parse(arena, line + skip, len - skip, MAX_JSON_DEPTH, &error), said))
            return false;
        line = next ? next + 1 : end;
    }
    return true;
}

/* ---- the request with the prefill ---- */

/* Returns the offset of the bracket that closes the array at `at`. `text` must be valid JSON. */
static uint32_t array_end(const node_Bytes *text, uint32_t at)
{
    for (uint32_t depth = 0;; at++) {
        uint8_t c = text->data[at];
        if (c == '"')
            at = gateway_string_end(text, at) - 1;
        depth += c == '[';
        if (c == ']' && --depth == 0)
            return at;
    }
}

/* Returns whether the request asks for a single plain-text completion. */
static bool wants_text(const JsonValue *body)
{
    static const char *const others[] = {"tools",    "functions", "response_format",
                                         "logprobs", "echo",      "suffix"};
    const JsonValue *count = json_get(body, "n");
    for (size_t i = 0; i < DOL_COUNT(others); i++) {
        const JsonValue *other = json_get(body, others[i]);
        if (other && other->kind != JSON_NULL && other->kind != JSON_FALSE)
            return false;
    }
    return !count || count->kind == JSON_NULL ||
           (count->kind == JSON_NUMBER && !strcmp(count->text, "1"));
}

/* Builds request->resumed from the client's JSON body. Inserts `addition` at offset `at`, and
   inserts the JSON fields in `first` right after the opening brace. */
static void write_body(Request *request, uint32_t at, const node_Bytes *addition, const char *first)
{
    const node_Bytes *body = &request->body;
    const uint8_t *brace = memchr(body->data, '{', body->len);
    assert(brace);
    size_t begin = (size_t)(brace - body->data) + 1;
    request->resumed.len = 0;
    node_bytes_append(&request->resumed, body->data, begin);
    node_bytes_append(&request->resumed, first, strlen(first));
    node_bytes_append(&request->resumed, body->data + begin, at - begin);
    node_bytes_append(&request->resumed, addition->data, addition->len);
    node_bytes_append(&request->resumed, body->data + at, body->len - at);
    request->resumed_model_at = request->model_at + (uint32_t)strlen(first) +
                                (request->model_at >= at ? (uint32_t)addition->len : 0);
}

/* Appends the partial completion to the messages or the prompt. Returns false if the body has
   neither in the expected form. */
static bool add_prefill(Request *request, const JsonValue *body, const node_Bytes *said)
{
    const JsonValue *messages = json_get(body, "messages"), *prompt = json_get(body, "prompt");
    node_Bytes text = {0}, addition = {0};
    gateway_append_json_string(&text, (const char *)said->data, said->len);
    bool chat = !strcmp(request->path, "/chat/completions");
    bool good = chat ? messages && messages->kind == JSON_ARRAY && messages->len
                     : prompt && prompt->kind == JSON_STRING;
    if (good && chat) {
        gateway_appendf(&addition, ",{\"role\":\"assistant\",\"content\":");
        node_bytes_append(&addition, text.data, text.len);
        gateway_appendf(&addition, "}");
        /* These two JSON fields make vLLM and SGLang continue the assistant's message instead of
           starting a new one. */
        write_body(request, array_end(&request->body, messages->offset), &addition,
                   "\"add_generation_prompt\":false,\"continue_final_message\":true,");
    } else if (good) {
        node_bytes_append(&addition, text.data + 1, text.len - 2); /* without the quotes */
        write_body(request, gateway_string_end(&request->body, prompt->offset) - 1, &addition, "");
    }
    node_bytes_free(&text);
    node_bytes_free(&addition);
    return good;
}

/* ---- eligible providers ---- */

static bool supports_prefill(const Provider *provider)
{
    gateway_config_ProviderKind kind = provider->config->kind;
    return provider->config->supports_prefill.some ? provider->config->supports_prefill.value
                                                   : kind == gateway_config_ProviderKind_LlamaCpp ||
                                                         kind == gateway_config_ProviderKind_Ollama;
}

/* Excludes the providers that cannot continue the response of provider `before`. A provider must
   use the same model and, for a chat request, must support prefill. */
static void exclude(Request *request, const Provider *before, bool chat)
{
    Gateway *gateway = request->gateway;
    const char *model = provider_model(before, request->model);
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const char *other = provider_model(&gateway->providers[i], request->model);
        if ((chat && !supports_prefill(&gateway->providers[i])) || !model || !other ||
            strcmp(model, other) != 0)
            request->tried[i] = true;
    }
}

bool request_resume(Request *request, const Provider *before)
{
    assert(request->streaming && request->stream);
    JsonError error;
    node_Bytes said = {0};
    Arena *arena = arena_new(0, NULL, NULL);
    bool good = arena && request->copy.len < MAX_STREAM_BUFFER_BYTES &&
                strcmp(request->path, "/embeddings") != 0 &&
                take_stream(arena, &request->copy, &said);
    if (good && said.len) {
        const JsonValue *body = json_parse(arena, (char *)request->body.data, request->body.len,
                                           MAX_JSON_DEPTH, &error);
        good = body && wants_text(body) && add_prefill(request, body, &said);
        if (good)
            exclude(request, before, !strcmp(request->path, "/chat/completions"));
    }
    arena_free(arena);
    node_bytes_free(&said);
    return good;
}
