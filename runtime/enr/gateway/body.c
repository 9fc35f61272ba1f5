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
#define ENDPOINT(path, api, is_at_root) {path, api, is_at_root},
#include "enr/gateway/endpoints.def"
#undef ENDPOINT
    };
    for (size_t i = 0; i < sizeof endpoints / sizeof *endpoints; i++)
        if (!strcmp(endpoints[i].path, path))
            return &endpoints[i];
    return NULL;
}

bool endpoint_embeds(const Endpoint *endpoint)
{
    return strstr(endpoint->path, "/embed") != NULL;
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
    TOOLS,
    TRUNCATE,
    SHIFT,
    /* The remaining fields control the engine. */
    KEEP_ALIVE,
    TTL,
    LORA,
    ID_SLOT,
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
                                                [NAME] = "name",
                                                [TOOLS] = "tools",
                                                [TRUNCATE] = "truncate",
                                                [SHIFT] = "shift",
                                                [KEEP_ALIVE] = "keep_alive",
                                                [TTL] = "ttl",
                                                [LORA] = "lora",
                                                [ID_SLOT] = "id_slot"};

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

/* Python escapes every character that is not ASCII, which triples the length of Cyrillic text. */
static uint64_t decoded_len(Span json)
{
    if (!json.len)
        return 0;
    const char *at = json.text, *end = at + json.len;
    uint64_t len = json.len;
    for (; at < end && (at = memchr(at, '\\', (size_t)(end - at))) && end - at >= 6; at += 2)
        if (at[1] == 'u') {
            len -= at[2] == '0' && at[3] < '8' ? 4 : 3;
            at += 4;
        }
    return len;
}

static void discount_media(Body *body, Span parts, bool are_images, bool is_nested)
{
    for (Span part = {0}; span_starts_with(parts, '[') && span_next(parts, &part);)
        if (are_images || is_media(part)) {
            Span type = span_unquoted(span_get(part, "type"));
            body->text_bytes -= decoded_len(part);
            body->media_count++;
            body->has_images |= are_images || memmem(type.text, type.len, "image", strlen("image"));
        } else if (!is_nested && span_is(span_get(part, "type"), "\"tool_result\"")) {
            discount_media(body, span_get(part, "content"), false, true);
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
        else if (span_is(key, "content") || (span_is(key, "output") && body->api == API_RESPONSES))
            content = item;
        else if (span_is(key, "images") && api_is_ollama(body->api))
            discount_media(body, item, true, false);
    }
    discount_media(body, content, false, false);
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
        longest = decoded_len(input) > longest ? decoded_len(input) : longest;
    }
    return longest ? longest : decoded_len(inputs);
}

static void measure(Body *body, const Span fields[FIELDS])
{
    Span input = fields[body->api == API_COMPLETIONS ? PROMPT
                        : fields[DOCUMENTS].text     ? DOCUMENTS
                                                     : INPUT];
    bool is_batch =
        body->api == API_VECTORS || body->api == API_OLLAMA_EMBED || body->api == API_COMPLETIONS;
    Span messages = is_batch ? (Span){0} : fields[body->api == API_RESPONSES ? INPUT : MESSAGES];
    body->text_bytes = decoded_len(body->json);
    for (Span message = {0}; span_starts_with(messages, '[') && span_next(messages, &message);)
        read_message(body, message);
    if (body->api == API_OLLAMA_GENERATE)
        discount_media(body, fields[IMAGES], true, false);
    body->context_bytes = body->text_bytes -
                          (is_batch ? decoded_len(input) - longest_input(input, &body->inputs) : 0);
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
/* Ollama takes a number of seconds, or a duration of Go such as "0s". */
static bool is_zero_duration(Span value)
{
    bool has_zero = false;
    for (size_t i = 0; i < value.len; i++) {
        if (value.text[i] >= '1' && value.text[i] <= '9')
            return false;
        has_zero |= value.text[i] == '0';
    }
    return has_zero;
}

static void read_ollama_fields(Body *body, const Span fields[FIELDS])
{
    Span limit = span_get(fields[OPTIONS], "num_predict");
    body->options = fields[OPTIONS];
    body->stream = api_generates(body->api) && !span_is(fields[STREAM], "false");
    body->choices = 1;
    body->only_unloads = api_generates(body->api) && is_zero_duration(fields[KEEP_ALIVE]) &&
                         span_is_empty(fields[PROMPT]) && span_is_empty(fields[MESSAGES]);
    body->is_limit_standard = true;
    body->is_limit_clear = span_number(limit, &body->max_tokens) || span_is_empty(limit) ||
                           span_starts_with(limit, '-');
}

static void read_openai_fields(Body *body, const Span fields[FIELDS])
{
    body->stream_options = fields[STREAM_OPTIONS];
    body->stream = span_is(fields[STREAM], "true") && body->api != API_MEDIA;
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
    *body = (Body){.api = api, .inputs = 1};
    if (api == API_MEDIA && span_starts_with((Span){text, len}, '-'))
        return form_read(body, (Span){text, len}, error);
    body->json = span_measure(text, len, &syntax, &structure_bytes);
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
    /* The clients of a llama-server need not name its only model. */
    bool may_omit = (api == API_INFILL || api == API_TOKENIZER) &&
                    span_starts_with(body->json, '{') && span_is_empty(fields[MODEL]);
    if (!may_omit &&
        (!span_decode(fields[MODEL], body->model, sizeof body->model) || !*body->model)) {
        snprintf(error, BODY_ERROR_BYTES,
                 "'model' must be the name of a model; GET /v1/models lists them");
        return false;
    }
    body->model_field = fields[MODEL];
    body->messages = fields[api == API_RESPONSES ? INPUT : MESSAGES];
    body->prompt = fields[PROMPT];
    body->has_tools = !span_is_empty(fields[TOOLS]);
    if (api_is_ollama(api))
        read_ollama_fields(body, fields);
    else
        read_openai_fields(body, fields);
    body->has_controls = span_starts_with(fields[OPTIONS], '{');
    for (Field field = KEEP_ALIVE; field < FIELDS; field++)
        body->has_controls |= fields[field].text != NULL;
    measure(body, fields);
    return true;
}

/* ---- editing ---- */

static bool continues_prompt(const Body *body)
{
    return body->api == API_COMPLETIONS ||
           (body->api == API_OLLAMA_GENERATE && span_is(span_get(body->json, "raw"), "true"));
}

/* Returns the string that the completion continues, or an absent value if it starts a message. */
static Span continued_text(const Body *body)
{
    Span last = {0};
    if (continues_prompt(body))
        return body->prompt;
    if (body->api == API_OLLAMA_GENERATE)
        return span_get(body->json, PREFILL_FIELD);
    while (span_starts_with(body->messages, '[') && span_next(body->messages, &last))
        continue;
    if (!span_is(span_get(last, "role"), "\"assistant\""))
        return (Span){0};
    Span content = span_get(last, "content");
    return content.text ? content : last;
}

bool body_accepts_prefill(const Body *body)
{
    if (body->choices != 1 || !body->is_limit_clear || !api_generates(body->api) ||
        body->api == API_INFILL)
        return false;
    Span text = continued_text(body);
    if (text.text || continues_prompt(body))
        return span_starts_with(text, '"');
    return body->api == API_OLLAMA_GENERATE ||
           (span_starts_with(body->messages, '[') && !span_is_empty(body->messages)) ||
           (span_starts_with(body->messages, '"') && body->api == API_RESPONSES);
}

/* Appends a message up to its content. llama.cpp needs the type of an item of Responses. */
static void open_message(const Body *body, node_Bytes *out, const char *before, const char *role)
{
    const char *const members[][2] = {{"type", "message"}, {"role", role}};
    node_appendf(out, "%s{", before);
    for (size_t i = body->api != API_RESPONSES; i < sizeof members / sizeof *members; i++)
        node_appendf(out, "\"%s\":\"%s\",", members[i][0], members[i][1]);
    node_appendf(out, "\"content\":");
}

/* Returns the buffer for the prefill, and stores what must follow the prefill. */
static node_Bytes *open_prefill(const Body *body, SpanEdits *edits, const char **end)
{
    Span text = continued_text(body);
    node_Bytes *out;
    *end = "";
    if (text.text)
        return span_extend(edits, text);
    if (body->api == API_OLLAMA_GENERATE) {
        out = span_set(edits, body->json, PREFILL_FIELD);
        *end = "\"";
    } else if (span_starts_with(body->messages, '[')) {
        open_message(body, out = span_extend(edits, body->messages), ",", "assistant");
        *end = "\"}";
    } else {
        open_message(body, out = span_replace(edits, body->messages), "[", "user");
        span_append(out, body->messages);
        open_message(body, out, "},", "assistant");
        *end = "\"}]";
    }
    node_appendf(out, "\"");
    return out;
}

/* llama.cpp refuses a prefill while reasoning is on, and Ollama would take the rest for reasoning.
 */
static void end_reasoning(const Body *body, bool is_for_ollama, SpanEdits *edits)
{
    const char *key = "chat_template_kwargs", *member = "enable_thinking", *value = "false";
    if (api_is_ollama(body->api))
        key = "think", member = NULL;
    else if (is_for_ollama && body->api == API_MESSAGES)
        key = "thinking", member = "type", value = "\"disabled\"";
    else if (is_for_ollama && body->api == API_RESPONSES)
        key = "reasoning", member = "effort", value = "\"none\"";
    else if (is_for_ollama)
        key = "reasoning_effort", member = NULL, value = "\"none\"";
    Span object = span_get(body->json, key);
    SpanEdits inner = {0};
    if (!member) {
        node_appendf(span_set(edits, body->json, key), "%s", value);
        return;
    }
    object = span_starts_with(object, '{') ? object : (Span){"{}", 2};
    node_appendf(span_set(&inner, object, member), "%s", value);
    span_apply(&inner, object, span_set(edits, body->json, key));
}

static void add_prefill(const Body *body, const BodyChanges *changes, SpanEdits *edits)
{
    assert(body_accepts_prefill(body));
    const char *end;
    node_Bytes *out = open_prefill(body, edits, &end);
    span_append(out, changes->prefill);
    node_appendf(out, "%s", end);
    if (continues_prompt(body))
        return;
    /* Without these fields, vLLM and SGLang would start a new message. */
    node_appendf(span_set(edits, body->json, "add_generation_prompt"), "false");
    node_appendf(span_set(edits, body->json, "continue_final_message"), "true");
    if (changes->ends_reasoning)
        end_reasoning(body, changes->is_for_ollama, edits);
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
    if (body->boundary.len && strcmp(changes->model, body->model) != 0)
        node_appendf(span_replace(&edits, body->model_field), "%s", changes->model);
    else if (strcmp(changes->model, body->model) != 0)
        node_append_json_string(span_set(&edits, body->json, "model"), changes->model);
    if (changes->allows_truncation)
        node_appendf(span_set(&edits, body->json, "truncate"), "true");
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

void body_add_system(Api api, Span text, node_Bytes *json)
{
    SpanEdits edits = {0};
    node_Bytes edited = {0}, *out;
    Span body = span_of(json), messages = span_get(body, "messages");
    if (api_is_anthropic(api) || api == API_OLLAMA_GENERATE || api == API_RESPONSES) {
        node_append_json_bytes(
            span_set(&edits, body, api == API_RESPONSES ? "instructions" : "system"), text.text,
            text.len);
    } else if (span_starts_with(messages, '[') && !span_is_empty(messages)) {
        open_message(&(Body){.api = api}, out = span_replace(&edits, (Span){messages.text, 1}), "[",
                     "system");
        node_append_json_bytes(out, text.text, text.len);
        node_appendf(out, "},");
    }
    span_apply(&edits, body, &edited);
    node_bytes_free(json);
    *json = edited;
}

/* ---- controls ---- */

/* The options with which Ollama reloads a model; see Runner in its api/types.go. */
static bool is_runner_option(Span key)
{
    static const char *const names[] = {"num_ctx",    "num_batch", "num_gpu",    "main_gpu",
                                        "num_thread", "use_mmap",  "use_mlock",  "low_vram",
                                        "numa",       "f16_kv",    "logits_all", "vocab_only"};
    char name[KEY_BYTES];
    for (size_t i = 0; span_decode(key, name, sizeof name) && i < sizeof names / sizeof *names; i++)
        if (!strcasecmp(name, names[i]))
            return true;
    return false;
}

static void append_key(node_Bytes *out, Span key)
{
    if (out->data[out->len - 1] != '{')
        node_appendf(out, ",");
    span_append(out, key);
    node_appendf(out, ":");
}

static void append_options(node_Bytes *out, Span options, uint64_t context)
{
    node_appendf(out, "{");
    for (Span item = {0}; span_next(options, &item);) {
        Span key = item;
        span_next(options, &item);
        if (context && span_is(key, "\"num_ctx\"")) {
            append_key(out, key);
            node_appendf(out, "%" PRIu64, context);
        } else if (!is_runner_option(key)) {
            append_key(out, key);
            span_append(out, item);
        }
    }
    node_appendf(out, "}");
}

void body_remove_controls(Span json, uint64_t context, node_Bytes *out)
{
    node_appendf(out, "{");
    for (Span item = {0}; span_next(json, &item);) {
        Span key = item;
        Field field = field_of(key);
        span_next(json, &item);
        if (field >= KEEP_ALIVE && field < FIELDS)
            continue;
        append_key(out, key);
        if (field == OPTIONS && span_starts_with(item, '{'))
            append_options(out, item, context);
        else
            span_append(out, item);
    }
    node_appendf(out, "}");
}

void body_forbid_truncation(Span json, uint64_t context, node_Bytes *out)
{
    SpanEdits edits = {0}, inner = {0};
    Span options = span_get(json, "options");
    if (!span_is(span_get(json, "truncate"), "true")) {
        node_appendf(span_set(&edits, json, "truncate"), "false");
        if (!span_is(span_get(json, "shift"), "true"))
            node_appendf(span_set(&edits, json, "shift"), "false");
    }
    if (context) {
        options = span_starts_with(options, '{') ? options : (Span){"{}", 2};
        node_appendf(span_set(&inner, options, "num_ctx"), "%" PRIu64, context);
        span_apply(&inner, options, span_set(&edits, json, "options"));
    }
    span_apply(&edits, json, out);
}
