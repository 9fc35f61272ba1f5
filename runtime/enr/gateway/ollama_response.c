#include "enr/gateway/ollama.h"

#include "enr/base/common/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>
#include <uv.h>

enum { MAX_TOOL_CALLS = 128 };

/* OpenAI streams a tool call in fragments, and Ollama sends it whole. */
typedef struct ToolCall {
    node_Bytes name, arguments; /* the contents of JSON strings */
} ToolCall;

struct Translator {
    const Body *request;
    const Endpoint *endpoint;
    bool only_loads, is_at_limit;
    Body upstream; /* only what `events` needs to know about the translated request */
    Events events;
    node_Bytes out;
    ToolCall calls[MAX_TOOL_CALLS];
    uint64_t started_ns, first_output_ns;
};

/* ---- tool calls ---- */

static void collect_tool_calls(Translator *translator, Span calls)
{
    uint64_t index = 0;
    for (Span call = {0}; span_starts_with(calls, '[') && span_next(calls, &call); index++) {
        Span function = span_get(call, "function");
        span_number(span_get(call, "index"), &index);
        if (index >= MAX_TOOL_CALLS || translator->events.chunk_bytes > MAX_EVENT_BYTES)
            return;
        ToolCall *whole = &translator->calls[index];
        if (!whole->name.len)
            span_append(&whole->name, span_unquoted(span_get(function, "name")));
        span_append(&whole->arguments, span_unquoted(span_get(function, "arguments")));
    }
}

/* Appends the object that a string contains, on one line. Returns false if it contains none. */
static bool put_arguments(node_Bytes *out, const node_Bytes *escaped)
{
    JsonError error;
    node_Bytes string = {0};
    node_appendf(&string, "\"%s", escaped->len ? "" : "{}");
    span_append(&string, span_of(escaped));
    node_appendf(&string, "\"");
    char *text = node_alloc(string.len, 1);
    size_t len = 0;
    for (span_decode(span_of(&string), text, string.len); text[len]; len++)
        text[len] = text[len] == '\n' || text[len] == '\r' ? ' ' : text[len];
    Span object = span_scan(text, len, &error);
    bool is_object = span_starts_with(object, '{');
    span_append(out, object);
    free(text);
    node_bytes_free(&string);
    return is_object;
}

/* Returns false if a call has invalid arguments, for example because the output was cut off. */
static bool put_tool_calls(Translator *translator)
{
    node_Bytes *out = &translator->out;
    unsigned count = 0;
    for (ToolCall *call = translator->calls; call < translator->calls + MAX_TOOL_CALLS; call++) {
        if (!call->name.len)
            continue;
        node_appendf(out, "%s{\"function\":{\"index\":%u,\"name\":\"",
                     count ? "," : ",\"tool_calls\":[", count);
        count++;
        span_append(out, span_of(&call->name));
        node_appendf(out, "\",\"arguments\":");
        if (!put_arguments(out, &call->arguments))
            return false;
        node_appendf(out, "}}");
    }
    node_appendf(out, "%s", count ? "]" : "");
    return true;
}

/* ---- lines ---- */

static void put_model(Translator *translator)
{
    node_appendf(&translator->out, "{\"model\":");
    span_append(&translator->out, translator->request->model_field);
}

/* Opens a line with output. `text` and `thinking` are the contents of JSON strings. */
static void put_output(Translator *translator, Span text, Span thinking, bool has_calls)
{
    node_Bytes *out = &translator->out;
    bool is_chat = translator->request->api == API_OLLAMA_CHAT;
    char created[32];
    strftime(created, sizeof created, "%FT%TZ", gmtime_r(&(time_t){time(NULL)}, &(struct tm){0}));
    put_model(translator);
    node_appendf(out, ",\"created_at\":\"%s\",%s\"", created,
                 is_chat ? "\"message\":{\"role\":\"assistant\",\"content\":" : "\"response\":");
    span_append(out, text);
    node_appendf(out, "%s", thinking.len ? "\",\"thinking\":\"" : "");
    span_append(out, thinking);
    node_appendf(out, "\"");
    size_t without_calls = out->len;
    if (has_calls && !put_tool_calls(translator))
        out->len = without_calls; /* Ollama too drops a call that it cannot parse */
    node_appendf(out, "%s", is_chat ? "}" : "");
}

static void put_usage(Translator *translator, const Usage *usage)
{
    uint64_t now = uv_hrtime(), start = translator->started_ns;
    uint64_t first = translator->first_output_ns ? translator->first_output_ns : start + 1;
    bool generates = api_generates(translator->request->api);
    node_Bytes *out = &translator->out;
    node_appendf(out, ",\"total_duration\":%" PRIu64 ",\"load_duration\":0", now - start);
    if (usage->is_known)
        node_appendf(out, ",\"prompt_eval_count\":%" PRIu64, usage->prompt);
    if (usage->is_known && generates)
        node_appendf(out,
                     ",\"prompt_eval_duration\":%" PRIu64 ",\"eval_count\":%" PRIu64
                     ",\"eval_duration\":%" PRIu64,
                     first - start, usage->completion, now - first);
    node_appendf(out, "}\n");
}

static void put_done(Translator *translator, const Usage *usage)
{
    node_appendf(&translator->out, ",\"done\":true,\"done_reason\":\"%s\"",
                 translator->only_loads    ? "load"
                 : translator->is_at_limit ? "length"
                                           : "stop");
    put_usage(translator, usage);
}

static void put_error(Translator *translator, Span response)
{
    Span error = span_get(response, "error");
    Span message =
        span_starts_with(error, '"') ? error : span_get(error.text ? error : response, "message");
    node_appendf(&translator->out, "{\"error\":");
    if (span_unquoted(message).len)
        span_append(&translator->out, message);
    else
        node_appendf(&translator->out, "\"the provider sent an unexpected response\"");
    node_appendf(&translator->out, "}\n");
}

/* Reads a choice of a chunk or of a whole response, whose output is in the member `key`. */
static void read_choice(Translator *translator, Span choice, const char *key, Span *text,
                        Span *thinking)
{
    Span message = span_get(choice, key);
    *text = *thinking = (Span){0};
    if (translator->only_loads)
        return;
    *text = span_unquoted(message.text ? span_get(message, "content") : span_get(choice, "text"));
    *thinking = span_unquoted(span_get(message, "reasoning_content"));
    if (!thinking->len)
        *thinking = span_unquoted(span_get(message, "reasoning"));
    collect_tool_calls(translator, span_get(message, "tool_calls"));
    translator->is_at_limit |= span_is(span_get(choice, "finish_reason"), "\"length\"");
}

/* ---- streams ---- */

static void on_choice(void *user, Span choice)
{
    Translator *translator = user;
    Span text, thinking;
    read_choice(translator, choice, "delta", &text, &thinking);
    if (!text.len && !thinking.len)
        return;
    if (!translator->first_output_ns)
        translator->first_output_ns = uv_hrtime();
    put_output(translator, text, thinking, false);
    node_appendf(&translator->out, ",\"done\":false}\n");
}

static void pass_on(Translator *translator, Events *to)
{
    if (translator->events.error.len)
        put_error(translator, span_of(&translator->events.error));
    events_feed(to, translator->out.data, translator->out.len);
    translator->out.len = translator->events.out.len = 0;
    if (!to->failure)
        to->failure = translator->events.failure;
}

void translator_feed(Translator *translator, const void *data, size_t len, Events *to)
{
    events_feed(&translator->events, data, len);
    pass_on(translator, to);
}

void translator_end_stream(Translator *translator, Events *to)
{
    if (events_end(&translator->events)) {
        if (translator->events.transcript.is_opaque) {
            put_output(translator, (Span){0}, (Span){0}, true);
            node_appendf(&translator->out, ",\"done\":false}\n");
        }
        put_output(translator, (Span){0}, (Span){0}, false);
        put_done(translator, &translator->events.usage);
    }
    pass_on(translator, to);
}

/* ---- whole responses ---- */

static void put_embeddings(Translator *translator, Span list)
{
    bool is_single = translator->request->api == API_OLLAMA_EMBEDDING;
    Span item = {0};
    put_model(translator);
    if (is_single && span_next(list, &item)) {
        node_appendf(&translator->out, ",\"embedding\":");
        span_append(&translator->out, span_get(item, "embedding"));
        return;
    }
    node_appendf(&translator->out, ",\"embedding%s\":[", is_single ? "" : "s");
    for (size_t count = 0; span_next(list, &item); count++) {
        node_bytes_append(&translator->out, ",", count != 0);
        span_append(&translator->out, span_get(item, "embedding"));
    }
    node_appendf(&translator->out, "]");
}

void translator_convert(Translator *translator, node_Bytes *response)
{
    JsonError error;
    Usage usage = {0};
    bool generates = api_generates(translator->request->api);
    Span json = span_scan(response->data, response->len, &error), first = {0}, text, thinking;
    Span list = span_get(json, generates ? "choices" : "data");
    usage_read(&usage, translator->endpoint->api, json);
    if (!span_starts_with(list, '[') || (generates && !span_next(list, &first))) {
        put_error(translator, json);
    } else if (generates) {
        read_choice(translator, first, "message", &text, &thinking);
        put_output(translator, text, thinking, true);
        put_done(translator, &usage);
    } else {
        put_embeddings(translator, list);
        put_usage(translator, &usage);
    }
    node_bytes_free(response);
    *response = translator->out;
    translator->out = (node_Bytes){0};
}

/* ---- creation ---- */

Translator *translator_new(const Body *request, node_Bytes *text)
{
    Translator *translator = node_alloc(1, sizeof *translator);
    Span json = text->len ? span_of(text) : request->json;
    node_Bytes translated = {0};
    translator->request = request;
    translator->only_loads = ollama_only_loads(request->api, json);
    translator->endpoint =
        ollama_translate_request(request->api, json, request->stream, &translated);
    translator->upstream = (Body){.api = translator->endpoint->api, .choices = 1, .inputs = 1};
    translator->events =
        (Events){.request = &translator->upstream, .on_choice = on_choice, .user = translator};
    translator->started_ns = uv_hrtime();
    node_bytes_free(text);
    *text = translated;
    return translator;
}

const Endpoint *translator_endpoint(const Translator *translator)
{
    return translator->endpoint;
}

void translator_free(Translator *translator)
{
    if (!translator)
        return;
    for (size_t i = 0; i < MAX_TOOL_CALLS; i++) {
        node_bytes_free(&translator->calls[i].name);
        node_bytes_free(&translator->calls[i].arguments);
    }
    events_free(&translator->events);
    node_bytes_free(&translator->out);
    free(translator);
}
