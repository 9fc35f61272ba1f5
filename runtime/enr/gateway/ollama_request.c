#include "enr/gateway/ollama.h"

#include "enr/base/common/text.h"

#include <assert.h>
#include <string.h>

/* Appends a member to an object that already has one, unless the value is absent or null. */
static void put(node_Bytes *out, const char *key, Span value)
{
    if (!value.text || span_is(value, "null"))
        return;
    node_appendf(out, ",\"%s\":", key);
    span_append(out, value);
}

static void put_comma(node_Bytes *out)
{
    if (out->data[out->len - 1] != '[')
        node_appendf(out, ",");
}

static Span or_empty(Span string)
{
    return span_is_empty(string) ? (Span){"\"\"", 2} : string;
}

/* Ollama's images are bare base64, whose first character identifies the file's signature. */
static const char *image_type(Span base64)
{
    return span_starts_with(base64, 'i')   ? "png"
           : span_starts_with(base64, 'U') ? "webp"
           : span_starts_with(base64, 'R') ? "gif"
                                           : "jpeg";
}

static void put_content(node_Bytes *out, Span text, Span images)
{
    if (!span_starts_with(images, '[') || span_is_empty(images)) {
        put(out, "content", or_empty(text));
        return;
    }
    node_appendf(out, ",\"content\":[{\"type\":\"text\"");
    put(out, "text", or_empty(text));
    for (Span image = {0}; span_next(images, &image);) {
        if (!span_unquoted(image).len)
            continue;
        node_appendf(out,
                     "},{\"type\":\"image_url\",\"image_url\":{\"url\":\"data:image/%s;base64,",
                     image_type(span_unquoted(image)));
        span_append(out, span_unquoted(image));
        node_appendf(out, "\"}");
    }
    node_appendf(out, "}]");
}

enum { MAX_OPEN_CALLS = 64, MAX_TOOL_NAME_BYTES = 200 };

/* Ollama pairs tool calls and their results by name or by order, and OpenAI by id. Some chat
   templates require ids of nine characters. */
typedef struct CallIds {
    unsigned first, next;       /* the ids of the latest message with calls */
    Span names[MAX_OPEN_CALLS]; /* of those calls; absent once the call has a result */
} CallIds;

static unsigned take_call(CallIds *ids, Span name)
{
    unsigned found = MAX_OPEN_CALLS;
    for (unsigned i = 0; i < MAX_OPEN_CALLS; i++) {
        Span open = ids->names[i];
        if (open.len && open.len == name.len && name.len < MAX_TOOL_NAME_BYTES &&
            !memcmp(open.text, name.text, name.len)) {
            found = i;
            break;
        }
        if (open.len && found == MAX_OPEN_CALLS)
            found = i;
    }
    if (found < MAX_OPEN_CALLS)
        ids->names[found] = (Span){0};
    return ids->first + found;
}

static void put_tool_calls(node_Bytes *out, Span calls, CallIds *ids)
{
    if (!span_starts_with(calls, '[') || span_is_empty(calls))
        return;
    *ids = (CallIds){.first = ids->next, .next = ids->next};
    node_appendf(out, ",\"tool_calls\":[");
    for (Span call = {0}; span_next(calls, &call);) {
        Span function = span_get(call, "function"), arguments = span_get(function, "arguments");
        if (!function.text)
            continue;
        if (ids->next - ids->first < MAX_OPEN_CALLS)
            ids->names[ids->next - ids->first] = span_get(function, "name");
        put_comma(out);
        node_appendf(out, "{\"id\":\"call%05u\",\"type\":\"function\",\"function\":{\"arguments\":",
                     ids->next++);
        arguments = span_is_empty(arguments) ? (Span){"{}", 2} : arguments;
        node_append_json_bytes(out, arguments.text, arguments.len);
        put(out, "name", span_get(function, "name"));
        node_appendf(out, "}}");
    }
    node_appendf(out, "]");
}

static void put_messages(node_Bytes *out, Span messages)
{
    CallIds ids = {0};
    node_appendf(out, ",\"messages\":[");
    for (Span message = {0}; span_starts_with(messages, '[') && span_next(messages, &message);) {
        Span role = span_get(message, "role");
        put_comma(out);
        if (!role.text) {
            span_append(out, message); /* the provider reports the mistake */
            continue;
        }
        node_appendf(out, "{\"role\":");
        span_append(out, role);
        put_content(out, span_get(message, "content"), span_get(message, "images"));
        put(out, "reasoning_content", span_get(message, "thinking"));
        put_tool_calls(out, span_get(message, "tool_calls"), &ids);
        if (span_is(role, "\"tool\""))
            node_appendf(out, ",\"tool_call_id\":\"call%05u\"",
                         take_call(&ids, span_get(message, "tool_name")));
        node_appendf(out, "}");
    }
    node_appendf(out, "]");
}

static void put_prompt_as_chat(node_Bytes *out, Span json)
{
    node_appendf(out, ",\"messages\":[");
    if (!span_is_empty(span_get(json, "system"))) {
        node_appendf(out, "{\"role\":\"system\"");
        put(out, "content", span_get(json, "system"));
        node_appendf(out, "},");
    }
    node_appendf(out, "{\"role\":\"user\"");
    put_content(out, span_get(json, "prompt"), span_get(json, "images"));
    node_appendf(out, "}]");
}

/* Options such as num_ctx concern how Ollama loads a model, and have no counterpart. */
static void put_sampling(node_Bytes *out, Span options)
{
    static const char *const same[] = {"temperature",
                                       "top_p",
                                       "top_k",
                                       "min_p",
                                       "seed",
                                       "stop",
                                       "repeat_penalty",
                                       "presence_penalty",
                                       "frequency_penalty"};
    Span limit = span_get(options, "num_predict");
    for (size_t i = 0; i < sizeof same / sizeof *same; i++)
        put(out, same[i], span_get(options, same[i]));
    if (!span_starts_with(limit, '-') && !span_is(limit, "0"))
        put(out, "max_tokens", limit);
}

static void put_output_form(node_Bytes *out, Span json)
{
    Span format = span_get(json, "format"), think = span_get(json, "think");
    if (!span_is_empty(format)) {
        node_appendf(out, ",\"response_format\":{\"type\":\"json_schema\","
                          "\"json_schema\":{\"name\":\"response\"");
        static const char any_object[] = "{\"type\":\"object\"}";
        put(out, "schema",
            span_is(format, "\"json\"") ? (Span){any_object, strlen(any_object)} : format);
        node_appendf(out, "}}");
    }
    if (span_starts_with(think, '"'))
        put(out, "reasoning_effort", think);
    else if (span_is(think, "true") || span_is(think, "false"))
        node_appendf(out, ",\"chat_template_kwargs\":{\"enable_thinking\":%.*s}", (int)think.len,
                     think.text);
    if (!span_is_empty(span_get(json, "tools")))
        put(out, "tools", span_get(json, "tools"));
    put(out, "add_generation_prompt", span_get(json, "add_generation_prompt"));
    put(out, "continue_final_message", span_get(json, "continue_final_message"));
}

bool ollama_only_loads(Api api, Span json)
{
    return api_generates(api) &&
           span_is_empty(span_get(json, api == API_OLLAMA_CHAT ? "messages" : "prompt"));
}

/* Returns the path of the endpoint. */
static const char *put_generation(node_Bytes *out, Api api, Span json)
{
    Span suffix = span_get(json, "suffix");
    if (ollama_only_loads(api, json)) {
        node_appendf(out, ",\"messages\":[{\"role\":\"user\",\"content\":\".\"}],\"max_tokens\":1");
        return "/chat/completions";
    }
    put_sampling(out, span_get(json, "options"));
    put_output_form(out, json);
    if (api == API_OLLAMA_CHAT) {
        put_messages(out, span_get(json, "messages"));
    } else if (span_is(span_get(json, "raw"), "true") || !span_is_empty(suffix)) {
        node_appendf(out, ",\"prompt\":\""); /* a list would be a batch */
        span_append(out, span_unquoted(span_get(json, "prompt")));
        node_appendf(out, "\"");
        put(out, "suffix", span_is_empty(suffix) ? (Span){0} : suffix);
        return "/completions";
    } else {
        put_prompt_as_chat(out, json);
    }
    return "/chat/completions";
}

const Endpoint *ollama_translate_request(Api api, Span json, bool stream, node_Bytes *out)
{
    const char *path = "/embeddings";
    assert(api_is_ollama(api) && api_runs_model(api));
    node_appendf(out, "{\"model\":");
    span_append(out, span_get(json, "model"));
    if (api_generates(api)) {
        path = put_generation(out, api, json);
    } else {
        put(out, "input", span_get(json, api == API_OLLAMA_EMBED ? "input" : "prompt"));
        put(out, "dimensions", span_get(json, "dimensions"));
    }
    if (stream)
        node_appendf(out, ",\"stream\":true,\"stream_options\":{\"include_usage\":true}");
    node_appendf(out, "}");
    return endpoint_find(path);
}
