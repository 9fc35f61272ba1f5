/* When a provider dies in the middle of a stream, another one can sometimes go on with the text. It
   gets the client's question together with the answer so far. */
#include "enr/gateway/inner.h"

#include <string.h>

/* ---- what the client has received ---- */

static const JsonValue *is_text(const JsonValue *v)
{
    return v && v->kind == JSON_STRING && v->len ? v : NULL;
}

/* Adds the text of an event to `said`. Returns false if the event contains more than text, such as
   the call of a tool. */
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

/* Collects the text of a stream of complete events. Returns false if another provider cannot go on
   with it. */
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

/* ---- the question with the answer so far ---- */

/* Returns the offset of the bracket that closes the array at `at`. The JSON is correct. */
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

/* Whether the answer to this request is one plain text. */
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

/* Writes the client's body with an addition at `at`, and `first` as its first members. */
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

/* Adds the answer so far to the question. Returns false if this is impossible. */
static bool add_answer(Request *request, const JsonValue *body, const node_Bytes *said)
{
    const JsonValue *messages = json_get(body, "messages"), *prompt = json_get(body, "prompt");
    node_Bytes text = {0}, addition = {0};
    gateway_add_string(&text, (const char *)said->data, said->len);
    bool chat = !strcmp(request->path, "/chat/completions");
    bool good = chat ? messages && messages->kind == JSON_ARRAY && messages->len
                     : prompt && prompt->kind == JSON_STRING;
    if (good && chat) {
        gateway_appendf(&addition, ",{\"role\":\"assistant\",\"content\":");
        node_bytes_append(&addition, text.data, text.len);
        gateway_appendf(&addition, "}");
        /* Without these two members, vLLM and SGLang begin a new message. */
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

/* ---- who can go on ---- */

static bool can_continue(const Provider *provider)
{
    gateway_config_ProviderKind kind = provider->config->kind;
    return provider->config->supports_prefill.some ? provider->config->supports_prefill.value
                                                   : kind == gateway_config_ProviderKind_LlamaCpp ||
                                                         kind == gateway_config_ProviderKind_Ollama;
}

/* Excludes the providers that would begin anew, or use another model. */
static void exclude(Request *request, const Provider *before, bool chat)
{
    Gateway *gateway = request->gateway;
    const char *model = provider_model(before, request->model);
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const char *other = provider_model(&gateway->providers[i], request->model);
        if ((chat && !can_continue(&gateway->providers[i])) || !model || !other ||
            strcmp(model, other) != 0)
            request->tried[i] = true;
    }
}

bool request_resume(Request *request, const Provider *before)
{
    JsonError error;
    node_Bytes said = {0};
    Arena *arena = arena_new(0, NULL, NULL);
    bool good = arena && request->copy.len < GATEWAY_AHEAD &&
                strcmp(request->path, "/embeddings") != 0 &&
                take_stream(arena, &request->copy, &said);
    if (good && said.len) {
        const JsonValue *body = json_parse(arena, (char *)request->body.data, request->body.len,
                                           MAX_JSON_DEPTH, &error);
        good = body && wants_text(body) && add_answer(request, body, &said);
        if (good)
            exclude(request, before, !strcmp(request->path, "/chat/completions"));
    }
    arena_free(arena);
    node_bytes_free(&said);
    return good;
}
