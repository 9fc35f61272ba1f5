#include "enr/gateway/body.h"

#include "enr/base/common/text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

const Endpoint *endpoint_find(const char *path)
{
    static const Endpoint endpoints[] = {
#define ENDPOINT(path, api) {path, api},
#include "enr/gateway/endpoints.def"
#undef ENDPOINT
    };
    for (size_t i = 0; i < sizeof endpoints / sizeof *endpoints; i++)
        if (!strcmp(endpoints[i].path, path))
            return &endpoints[i];
    return NULL;
}

/* ---- the top-level fields ---- */

typedef enum Field {
    MODEL,
    STREAM,
    STREAM_OPTIONS,
    CHOICES,
    MAX_TOKENS,
    MAX_COMPLETION_TOKENS,
    MAX_OUTPUT_TOKENS,
    N_PREDICT,
    MESSAGES,
    PROMPT,
    INPUT,
    DOCUMENTS,
    OPTIONS,
    IMAGES,
    NAME,
    FIELDS
} Field;

static const char *const field_names[FIELDS] = {[MODEL] = "model",
                                                [STREAM] = "stream",
                                                [STREAM_OPTIONS] = "stream_options",
                                                [CHOICES] = "n",
                                                [MAX_TOKENS] = "max_tokens",
                                                [MAX_COMPLETION_TOKENS] = "max_completion_tokens",
                                                [MAX_OUTPUT_TOKENS] = "max_output_tokens",
                                                [N_PREDICT] = "n_predict",
                                                [MESSAGES] = "messages",
                                                [PROMPT] = "prompt",
                                                [INPUT] = "input",
                                                [DOCUMENTS] = "documents",
                                                [OPTIONS] = "options",
                                                [IMAGES] = "images",
                                                [NAME] = "name"};

enum { KEY_BYTES = 64 };

/* Returns the field that a provider may take a key for, or FIELDS. Go's encoding/json, which Ollama
   uses, ignores case, and also reads U+017F as "s" and U+212A as "k". */
static Field field_of(Span key)
{
    char decoded[KEY_BYTES], folded[KEY_BYTES];
    size_t len = 0;
    Span name = span_unquoted(key);
    if (name.len < KEY_BYTES && !memchr(name.text, '\\', name.len))
        snprintf(decoded, sizeof decoded, "%.*s", (int)name.len, name.text);
    else if (!span_decode(key, decoded, sizeof decoded))
        return FIELDS;
    for (const char *at = decoded; *at; at++) {
        bool is_long_s = !strncmp(at, "\xc5\xbf", 2), is_kelvin = !strncmp(at, "\xe2\x84\xaa", 3);
        folded[len++] = is_long_s                  ? 's'
                        : is_kelvin                ? 'k'
                        : *at >= 'A' && *at <= 'Z' ? (char)(*at - 'A' + 'a')
                                                   : *at;
        at += is_long_s ? 1 : is_kelvin ? 2 : 0;
    }
    folded[len] = 0;
    if (!strcmp(folded, "n_cmpl")) /* llama.cpp's other name */
        return CHOICES;
    Field field = 0;
    while (field < FIELDS && strcmp(folded, field_names[field]) != 0)
        field++;
    return field;
}

/* Fails if the gateway and a provider could disagree about the value of a field. */
static bool find_fields(Span json, Span fields[FIELDS], char error[BODY_ERROR_BYTES])
{
    enum { MAX_MEMBERS = 1000 };
    unsigned count = 0;
    for (Span item = {0}; span_starts_with(json, '{') && span_next(json, &item);) {
        Span key = item;
        Field field = field_of(key);
        span_next(json, &item);
        if (++count > MAX_MEMBERS) {
            snprintf(error, BODY_ERROR_BYTES, "the body has more than %d fields", MAX_MEMBERS);
            return false;
        }
        if (field == FIELDS)
            continue;
        if (fields[field].text || !span_is(span_unquoted(key), field_names[field])) {
            snprintf(error, BODY_ERROR_BYTES,
                     "'%s' is repeated or has another spelling; send it once, in lower case",
                     field_names[field]);
            return false;
        }
        fields[field] = item;
    }
    return true;
}

/* ---- the length of the prompt ---- */

/* Whether all parsers agree on the member `key`: it is not repeated, and no key is disguised. */
static bool is_unambiguous(Span object, const char *key)
{
    unsigned count = 0;
    for (Span item = {0}; span_starts_with(object, '{') && span_next(object, &item);) {
        Span name = span_unquoted(item);
        bool is_key = name.len == strlen(key) && !strncasecmp(name.text, key, name.len);
        if (memchr(name.text, '\\', name.len) || (is_key && (count++ || !span_is(name, key))))
            return false;
        span_next(object, &item);
    }
    return true;
}

/* Anthropic's documents can also be plain text. */
static bool hides_text(Span part)
{
    Span source = span_get(part, "source");
    return !is_unambiguous(part, "type") || span_get(part, "text").text ||
           (source.text && !span_is(span_get(source, "type"), "\"base64\"") &&
            !span_get(source, "url").text);
}

static bool is_media(Span part)
{
    static const char *const types[] = {"image_url",  "image", "input_image", "input_audio",
                                        "input_file", "file",  "document",    "video_url"};
    Span type = span_unquoted(span_get(part, "type"));
    for (size_t i = 0; i < sizeof types / sizeof *types; i++)
        if (span_is(type, types[i]))
            return !hides_text(part);
    return false;
}

static void discount_media(Body *body, Span parts, bool are_images)
{
    for (Span part = {0}; span_starts_with(parts, '[') && span_next(parts, &part);)
        if (are_images || is_media(part)) {
            body->text_bytes -= part.len;
            body->media_count++;
        }
}

static void read_message(Body *body, Span message)
{
    enum { MAX_OPENING_BYTES = 4096 };
    Span role = {0}, content = {0};
    for (Span item = {0}; span_starts_with(message, '{') && span_next(message, &item);) {
        Span key = span_unquoted(item);
        span_next(message, &item);
        if (span_is(key, "role"))
            role = span_unquoted(item);
        else if (span_is(key, "content"))
            content = item;
        else if (span_is(key, "images") && api_is_ollama(body->api))
            discount_media(body, item, true);
    }
    discount_media(body, content, false);
    body->is_follow_up |= body->opening.len && span_is(role, "assistant");
    if (!body->opening.len && span_is(role, "user"))
        body->opening =
            (Span){content.text, content.len < MAX_OPENING_BYTES ? content.len : MAX_OPENING_BYTES};
}

/* Counts the inputs of a batch, and returns the longest length. A list of token ids is one input.
 */
static uint64_t longest_input(Span inputs, uint64_t *count)
{
    uint64_t longest = 0, id;
    for (Span input = {0}; span_next(inputs, &input) && !span_number(input, &id);) {
        *count += longest != 0;
        longest = input.len > longest ? input.len : longest;
    }
    return longest ? longest : inputs.len;
}

static void measure(Body *body, const Span fields[FIELDS])
{
    Span input = fields[body->api == API_COMPLETIONS ? PROMPT
                        : fields[DOCUMENTS].text     ? DOCUMENTS
                                                     : INPUT];
    bool is_batch =
        body->api == API_VECTORS || body->api == API_OLLAMA_EMBED || body->api == API_COMPLETIONS;
    Span messages = is_batch ? (Span){0} : fields[body->api == API_RESPONSES ? INPUT : MESSAGES];
    body->text_bytes = body->json.len;
    for (Span message = {0}; span_starts_with(messages, '[') && span_next(messages, &message);)
        read_message(body, message);
    if (body->api == API_OLLAMA_GENERATE)
        discount_media(body, fields[IMAGES], true);
    body->context_bytes =
        body->text_bytes - (is_batch ? input.len - longest_input(input, &body->inputs) : 0);
}

/* Providers differ in which of several limits wins, and in what they make of -1 or "5". */
static void read_limits(Body *body, const Span fields[FIELDS])
{
    Span standard = fields[body->api == API_RESPONSES ? MAX_OUTPUT_TOKENS : MAX_TOKENS];
    body->is_limit_standard = !span_is_empty(standard);
    body->is_limit_clear = true;
    for (Field field = MAX_TOKENS; field <= N_PREDICT; field++) {
        uint64_t limit = 0;
        if (!fields[field].text || span_is(fields[field], "null"))
            continue;
        if (!span_number(fields[field], &limit) || !limit) {
            body->is_limit_clear = false;
            body->max_tokens = 0;
            return;
        }
        body->is_limit_clear &= !body->max_tokens || limit == body->max_tokens;
        body->max_tokens = limit > body->max_tokens ? limit : body->max_tokens;
    }
}

/* Ollama streams by default, makes one choice, and has its limit among the options. */
static void read_ollama_fields(Body *body, const Span fields[FIELDS])
{
    Span limit = span_get(fields[OPTIONS], "num_predict");
    body->options = fields[OPTIONS];
    body->stream = api_generates(body->api) && !span_is(fields[STREAM], "false");
    body->choices = 1;
    body->is_limit_standard = true;
    body->is_limit_clear = span_number(limit, &body->max_tokens) || span_is_empty(limit) ||
                           span_starts_with(limit, '-');
}

static void read_openai_fields(Body *body, const Span fields[FIELDS])
{
    body->stream_options = fields[STREAM_OPTIONS];
    body->stream = span_is(fields[STREAM], "true");
    body->wants_usage = span_is(span_get(body->stream_options, "include_usage"), "true");
    body->choices = span_is_empty(fields[CHOICES]);
    span_number(fields[CHOICES], &body->choices);
    read_limits(body, fields);
}

/* Editing or translating a body takes many passes, during which the node does nothing else. */
static bool is_simple_enough(Api api, size_t structure_bytes, char error[BODY_ERROR_BYTES])
{
    size_t max_mib = api_is_ollama(api) ? 1 : api == API_VECTORS ? 32 : 4;
    if (structure_bytes <= max_mib << 20)
        return true;
    snprintf(error, BODY_ERROR_BYTES,
             "the body has more than %zu MiB of JSON outside of its strings; split the request",
             max_mib);
    return false;
}

static bool are_options_clear(Span options, char error[BODY_ERROR_BYTES])
{
    if (is_unambiguous(options, "num_predict"))
        return true;
    snprintf(error, BODY_ERROR_BYTES, "send each of the 'options' once, in lower case");
    return false;
}

/* Some providers take 1 or "true" for true, and the gateway would not meter their stream. */
static bool is_stream_clear(Span stream, char error[BODY_ERROR_BYTES])
{
    if (!stream.text || span_is(stream, "true") || span_is(stream, "false") ||
        span_is(stream, "null"))
        return true;
    snprintf(error, BODY_ERROR_BYTES, "'stream' must be true or false");
    return false;
}

bool body_read(Body *body, Api api, const void *text, size_t len, char error[BODY_ERROR_BYTES])
{
    JsonError syntax;
    size_t structure_bytes = 0;
    Span fields[FIELDS] = {{0}};
    *body =
        (Body){.api = api, .inputs = 1, .json = span_measure(text, len, &syntax, &structure_bytes)};
    if (!body->json.text) {
        snprintf(error, BODY_ERROR_BYTES, "the body is not valid JSON: %s, at byte %" PRIu32,
                 syntax.message, syntax.offset);
        return false;
    }
    if (!is_simple_enough(api, structure_bytes, error) || !find_fields(body->json, fields, error) ||
        !is_stream_clear(fields[STREAM], error) ||
        (api_is_ollama(api) && !are_options_clear(fields[OPTIONS], error)))
        return false;
    if (api == API_OLLAMA_SHOW && span_is_empty(fields[MODEL]))
        fields[MODEL] = fields[NAME]; /* as older clients send it */
    if (!span_decode(fields[MODEL], body->model, sizeof body->model) || !*body->model) {
        snprintf(error, BODY_ERROR_BYTES,
                 "'model' must be the name of a model; GET /v1/models lists them");
        return false;
    }
    body->model_field = fields[MODEL];
    body->messages = fields[MESSAGES];
    body->prompt = fields[PROMPT];
    if (api_is_ollama(api))
        read_ollama_fields(body, fields);
    else
        read_openai_fields(body, fields);
    measure(body, fields);
    return true;
}

/* ---- editing ---- */

/* Returns the string that the completion continues, or an absent value if it starts a message. */
static Span continued_text(const Body *body)
{
    Span last = {0};
    if (body->api == API_COMPLETIONS)
        return body->prompt;
    while (span_next(body->messages, &last))
        continue;
    if (!span_is(span_get(last, "role"), "\"assistant\""))
        return (Span){0};
    Span content = span_get(last, "content");
    return content.text ? content : last;
}

static bool is_chat(const Body *body)
{
    return body->api == API_CHAT || body->api == API_OLLAMA_CHAT;
}

bool body_accepts_prefill(const Body *body)
{
    if (body->choices != 1 || !body->is_limit_clear ||
        (!is_chat(body) && body->api != API_COMPLETIONS))
        return false;
    if (is_chat(body) && (!span_starts_with(body->messages, '[') || span_is_empty(body->messages)))
        return false;
    Span text = continued_text(body);
    return text.text ? span_starts_with(text, '"') : is_chat(body);
}

static void add_prefill(const Body *body, const BodyChanges *changes, SpanEdits *edits)
{
    assert(body_accepts_prefill(body));
    Span text = continued_text(body);
    node_Bytes *addition = span_extend(edits, text.text ? text : body->messages);
    if (!text.text)
        node_appendf(addition, ",{\"role\":\"assistant\",\"content\":\"");
    node_bytes_append(addition, changes->prefill.text, changes->prefill.len);
    if (!text.text)
        node_appendf(addition, "\"}");
    if (is_chat(body)) {
        /* Without these fields, vLLM and SGLang would start a new message. */
        node_appendf(span_set(edits, body->json, "add_generation_prompt"), "false");
        node_appendf(span_set(edits, body->json, "continue_final_message"), "true");
    }
}

/* Replaces every limit in the request. With `is_forced`, also adds the API's own field. */
static void set_limit(const Body *body, uint64_t limit, bool is_forced, SpanEdits *edits)
{
    Field own = body->api == API_RESPONSES ? MAX_OUTPUT_TOKENS : MAX_TOKENS;
    if (span_starts_with(body->options, '{'))
        node_appendf(span_set(edits, body->options, "num_predict"), "%" PRIu64, limit);
    else if (api_is_ollama(body->api))
        node_appendf(span_set(edits, body->json, "options"), "{\"num_predict\":%" PRIu64 "}",
                     limit);
    for (Field field = MAX_TOKENS; !api_is_ollama(body->api) && field <= N_PREDICT; field++)
        if ((is_forced && field == own) || span_get(body->json, field_names[field]).text)
            node_appendf(span_set(edits, body->json, field_names[field]), "%" PRIu64, limit);
}

bool body_rewrite(const Body *body, const BodyChanges *changes, node_Bytes *out)
{
    SpanEdits edits = {0};
    if (strcmp(changes->model, body->model) != 0)
        node_append_json_string(span_replace(&edits, body->model_field), changes->model);
    if (changes->asks_for_usage && span_starts_with(body->stream_options, '{'))
        node_appendf(span_set(&edits, body->stream_options, "include_usage"), "true");
    else if (changes->asks_for_usage)
        node_appendf(span_set(&edits, body->json, "stream_options"), "{\"include_usage\":true}");
    if (changes->prefill.len)
        add_prefill(body, changes, &edits);
    assert(!body->max_tokens || changes->prefill_tokens < body->max_tokens);
    if ((changes->prefill.len || changes->forces_limit) && body->max_tokens)
        set_limit(body, body->max_tokens - changes->prefill_tokens, changes->forces_limit, &edits);
    if (changes->forces_limit && !body->choices)
        node_appendf(span_set(&edits, body->json, "n"), "1");
    if (!edits.count)
        return false;
    span_apply(&edits, body->json, out);
    return true;
}
