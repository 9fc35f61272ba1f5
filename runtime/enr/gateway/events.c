#include "enr/gateway/events.h"

#include "enr/base/common/text.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

static uint64_t add(uint64_t a, uint64_t b)
{
    return a > UINT64_MAX - b ? UINT64_MAX : a + b;
}

/* Anthropic's input_tokens excludes the cached part of the prompt. */
static bool read_input_tokens(Span counts, uint64_t *tokens)
{
    uint64_t read = 0, written = 0;
    if (!span_number(span_get(counts, "input_tokens"), tokens))
        return false;
    span_number(span_get(counts, "cache_read_input_tokens"), &read);
    span_number(span_get(counts, "cache_creation_input_tokens"), &written);
    *tokens = add(*tokens, add(read, written));
    return true;
}

/* Anthropic reports the input at the start of a stream and the output at its end. */
void usage_read(Usage *usage, Api api, Span response)
{
    if (api_is_ollama(api)) {
        usage->is_known |= span_number(span_get(response, "prompt_eval_count"), &usage->prompt);
        usage->is_known |= span_number(span_get(response, "eval_count"), &usage->completion);
        usage->total = add(usage->prompt, usage->completion);
        return;
    }
    Span counts = span_get(response, "usage");
    bool has_prompt = span_number(span_get(counts, "prompt_tokens"), &usage->prompt) ||
                      read_input_tokens(counts, &usage->prompt);
    bool has_completion = span_number(span_get(counts, "completion_tokens"), &usage->completion) ||
                          span_number(span_get(counts, "output_tokens"), &usage->completion);
    if (has_prompt || has_completion)
        usage->total = add(usage->prompt, usage->completion);
    usage->is_known |= span_number(span_get(counts, "total_tokens"), &usage->total) || has_prompt ||
                       has_completion;
}

uint64_t response_text_bytes(Span response)
{
    Span choices = span_get(response, "choices");
    uint64_t bytes = 0;
    for (Span choice = {0}; span_next(choices, &choice);)
        bytes += span_unquoted(span_get(choice, "text")).len + span_get(choice, "message").len;
    return choices.text ? bytes : response.len;
}

static void count_output(Events *events, size_t bytes)
{
    events->has_output = true;
    events->chunks++;
    events->chunk_bytes += bytes;
}

static void keep_latest(Events *events, Span text)
{
    char *latest = events->latest_output;
    size_t added = text.len < LATEST_OUTPUT_BYTES ? text.len : LATEST_OUTPUT_BYTES;
    size_t len = strlen(latest),
           kept = len + added > LATEST_OUTPUT_BYTES ? LATEST_OUTPUT_BYTES - added : len;
    memmove(latest, latest + len - kept, kept);
    for (size_t i = text.len - added; i < text.len; i++)
        latest[kept++] = text.text[i] & 0x80 ? ' ' : text.text[i];
    latest[kept] = 0;
}

static void fail_with_event(Events *events, Span event)
{
    events->failure = "it sent an error event";
    span_append(&events->error, event);
}

/* ---- chunks of chat completions and legacy completions ---- */

static bool has_chunks(const Events *events)
{
    return events->request->api == API_CHAT || events->request->api == API_COMPLETIONS;
}

static void read_delta(Events *events, Span delta, Span *text)
{
    for (Span item = {0}; span_starts_with(delta, '{') && span_next(delta, &item);) {
        Span key = span_unquoted(item);
        span_next(delta, &item);
        if (span_is(key, "content") && span_starts_with(item, '"')) {
            *text = item;
        } else if (!span_is(key, "role") && !span_is_empty(item)) {
            events->transcript.is_opaque = true;
            count_output(events, item.len);
            if (span_is(key, "reasoning_content") || span_is(key, "reasoning") ||
                span_is(key, "thinking"))
                keep_latest(events, span_unquoted(item));
        }
    }
}

static void read_text(Events *events, Span text)
{
    Transcript *transcript = &events->transcript;
    if (text.len)
        count_output(events, text.len);
    keep_latest(events, text);
    transcript->is_opaque |= transcript->text.len + text.len > MAX_PREFILL_BYTES;
    if (!transcript->is_opaque)
        span_append(&transcript->text, text);
}

static void read_choice(Events *events, Span choice)
{
    Span text = span_get(choice, "text"), reason = span_get(choice, "finish_reason");
    read_delta(events, span_get(choice, "delta"), &text);
    read_text(events, span_unquoted(text));
    if (events->on_choice)
        events->on_choice(events->user, choice);
    if (span_is(reason, "\"error\"") || span_is(reason, "\"abort\"")) {
        events->failure = "it aborted the completion";
    } else if (!span_is_empty(reason)) {
        events->has_output = true;
        events->finished_choices++;
    }
}

/* These fields are repeated in every event of a continuation, so their size is limited. */
static void save_field(node_Bytes *saved, Span event, const char *key)
{
    enum { MAX_FIELD_BYTES = 300 };
    Span value = span_get(event, key);
    saved->len = 0;
    if (value.len <= MAX_FIELD_BYTES)
        span_append(saved, value);
}

static void keep_field(SpanEdits *edits, Span chunk, const char *key, const node_Bytes *first)
{
    if (first->len)
        span_append(span_set(edits, chunk, key), span_of(first));
}

/* The provider has counted the earlier text as a part of the prompt. */
static void move_usage(const Events *events, Span usage, SpanEdits *edits)
{
    uint64_t prompt, completion, moved = events->earlier->tokens;
    bool is_ollama = api_is_ollama(events->request->api);
    Span prompt_field = span_get(usage, is_ollama ? "prompt_eval_count" : "prompt_tokens");
    Span completion_field = span_get(usage, is_ollama ? "eval_count" : "completion_tokens");
    if (!span_number(prompt_field, &prompt) || !span_number(completion_field, &completion))
        return;
    moved = moved < prompt ? moved : prompt;
    node_appendf(span_replace(edits, prompt_field), "%" PRIu64, prompt - moved);
    node_appendf(span_replace(edits, completion_field), "%" PRIu64, add(completion, moved));
}

static void forward_continued(Events *events, Span chunk, Span choices)
{
    SpanEdits edits = {0};
    Span choice = {0};
    keep_field(&edits, chunk, "id", &events->earlier->id);
    keep_field(&edits, chunk, "created", &events->earlier->created);
    keep_field(&edits, chunk, "model", &events->earlier->model);
    if (span_next(choices, &choice))
        span_remove(&edits, span_get(choice, "delta"), "role");
    move_usage(events, span_get(chunk, "usage"), &edits);
    node_appendf(&events->out, "data: ");
    span_apply(&edits, chunk, &events->out);
    node_appendf(&events->out, "\n\n");
}

/* Returns whether the event is to be forwarded unchanged. */
static bool read_chunk(Events *events, Span chunk)
{
    Transcript *transcript = &events->transcript;
    Span choices = span_get(chunk, "choices");
    if (!span_starts_with(choices, '[')) {
        transcript->is_opaque = true;
        return true;
    }
    if (transcript->id.len <= strlen("\"\"")) { /* Azure's first event has an empty id */
        save_field(&transcript->id, chunk, "id");
        save_field(&transcript->created, chunk, "created");
        save_field(&transcript->model, chunk, "model");
    }
    for (Span choice = {0}; span_next(choices, &choice);)
        read_choice(events, choice);
    if (events->failure ||
        (events->hides_usage && events->usage.is_known && span_is_empty(choices)))
        return false;
    if (events->earlier && events->has_output)
        forward_continued(events, chunk, choices);
    return !events->earlier;
}

/* ---- events of Responses and Messages ---- */

static void read_typed_event(Events *events, Span event)
{
    Span type = span_unquoted(span_get(event, "type")), delta = span_get(event, "delta");
    events->transcript.is_opaque = true;
    usage_read(&events->usage, events->request->api, span_get(event, "response"));
    usage_read(&events->usage, events->request->api, span_get(event, "message"));
    if (span_is(type, "error") || span_is(type, "response.failed"))
        fail_with_event(events, event);
    else if (span_is(type, "response.completed") || span_is(type, "response.incomplete") ||
             span_is(type, "message_stop"))
        events->is_done = events->has_output = true;
    else if (span_is(type, "content_block_delta") && span_get(delta, "text").text)
        count_output(events, span_unquoted(span_get(delta, "text")).len);
    else if (delta.text && !span_is(type, "message_delta"))
        count_output(events, span_unquoted(delta).text ? span_unquoted(delta).len : delta.len);
}

/* ---- lines of Ollama's chat and generate ---- */

/* Returns whether the line is to be forwarded unchanged. */
static bool read_ollama_line(Events *events, Span line)
{
    SpanEdits edits = {0};
    Span text = span_get(line, "response"), thinking = span_unquoted(span_get(line, "thinking"));
    read_delta(events, span_get(line, "message"), &text);
    read_text(events, span_unquoted(text));
    keep_latest(events, thinking);
    if (thinking.len)
        count_output(events, thinking.len);
    if (!events->transcript.model.len)
        save_field(&events->transcript.model, line, "model");
    if (span_is(span_get(line, "done"), "true"))
        events->is_done = events->has_output = true;
    if (!events->earlier)
        return true;
    keep_field(&edits, line, "model", &events->earlier->model);
    move_usage(events, line, &edits);
    span_apply(&edits, line, &events->out);
    node_appendf(&events->out, "\n");
    return false;
}

/* ---- server-sent events (HTML Living Standard, section 9.2.6) ---- */

/* Reads the event whose data is in events->data. Returns whether to forward it unchanged. */
static bool read_data(Events *events)
{
    JsonError error;
    Span data = span_of(&events->data);
    bool is_ollama = api_is_ollama(events->request->api);
    while (data.len && data.text[data.len - 1] == ' ')
        data.len--;
    if (!data.len) /* a comment, which only keeps the connection alive */
        return events->has_output && !is_ollama;
    if (span_is(data, "[DONE]") && !is_ollama) {
        events->is_done = true;
        return !has_chunks(events); /* events_close writes it, after any missing usage */
    }
    Span event = span_scan(data.text, data.len, &error);
    if (!span_starts_with(event, '{')) {
        events->failure = "it sent an event that is not a JSON object";
        return false;
    }
    usage_read(&events->usage, events->request->api, event);
    if (!span_is_empty(span_get(event, "error")))
        fail_with_event(events, event);
    else if (has_chunks(events))
        return read_chunk(events, event);
    else if (is_ollama)
        return read_ollama_line(events, event);
    else
        read_typed_event(events, event);
    return !events->failure;
}

/* The lines of one event are joined with spaces, which JSON treats like line feeds. */
static void read_line(Events *events, Span line)
{
    size_t at = strlen("data:");
    if (line.len >= 3 && !memcmp(line.text, "\xef\xbb\xbf", 3)) /* a byte order mark */
        line = (Span){line.text + 3, line.len - 3};
    if (line.len < at || memcmp(line.text, "data:", at) != 0)
        return;
    at += line.len > at && line.text[at] == ' ';
    node_bytes_append(&events->data, line.text + at, line.len - at);
    node_bytes_append(&events->data, " ", 1);
}

void events_feed(Events *events, const void *data, size_t len)
{
    node_Bytes *pending = &events->pending;
    size_t event_at = 0;
    if (events->failure || events->is_done || !len)
        return;
    node_bytes_append(pending, data, len);
    const char *text = (const char *)pending->data, *end;
    while (!events->failure && !events->is_done &&
           (end = memchr(text + events->searched, '\n', pending->len - events->searched))) {
        Span line = {text + events->line_at, (size_t)(end - text) - events->line_at};
        events->line_at = events->searched = (size_t)(end - text) + 1;
        line.len -= line.len && end[-1] == '\r';
        if (api_is_ollama(events->request->api)) {
            span_append(&events->data, line);
        } else if (line.len) {
            read_line(events, line);
            continue;
        }
        if (read_data(events))
            node_bytes_append(&events->out, text + event_at, events->line_at - event_at);
        events->data.len = 0;
        event_at = events->line_at;
    }
    if (event_at)
        node_bytes_consume(pending, event_at);
    events->line_at -= event_at;
    events->searched = pending->len;
    if (pending->len > MAX_EVENT_BYTES ||
        (!events->has_output && events->out.len > MAX_EVENT_BYTES))
        events->failure = "it sent too large an event";
}

/* ---- the end ---- */

bool events_end(Events *events)
{
    uint64_t choices = events->request->choices;
    bool was_intact = !events->failure;
    /* Some providers omit the blank line after the last event. A truncated event is dropped. */
    if (events->pending.len)
        events_feed(events, "\n\n", 2);
    if (was_intact && !events->error.len)
        events->failure = NULL;
    bool is_finished = choices && events->finished_choices / choices >= events->request->inputs;
    if (!events->failure && !events->has_output)
        events->failure = "its stream was empty";
    else if (!events->failure && !events->is_done && !is_finished)
        events->failure = "its stream ended before the completion did";
    return !events->failure;
}

static void append_field(node_Bytes *out, const char *key, const node_Bytes *value)
{
    if (!value->len)
        return;
    node_appendf(out, "\"%s\":", key);
    span_append(out, span_of(value));
    node_appendf(out, ",");
}

static void begin_chunk(Events *events)
{
    const Transcript *first = events->earlier ? events->earlier : &events->transcript;
    node_appendf(&events->out, "data: {");
    append_field(&events->out, "id", &first->id);
    append_field(&events->out, "created", &first->created);
    append_field(&events->out, "model", &first->model);
    node_appendf(&events->out, "\"object\":\"%s\",\"choices\":[",
                 events->request->api == API_CHAT ? "chat.completion.chunk" : "text_completion");
}

void events_close(Events *events, Usage estimate)
{
    if (!has_chunks(events))
        return;
    if (events->request->wants_usage && !events->usage.is_known) {
        begin_chunk(events);
        node_appendf(&events->out,
                     "],\"usage\":{\"prompt_tokens\":%" PRIu64 ",\"completion_tokens\":%" PRIu64
                     ",\"total_tokens\":%" PRIu64 "}}\n\n",
                     estimate.prompt, estimate.completion, estimate.total);
    }
    node_appendf(&events->out, "data: [DONE]\n\n");
}

void events_cut_off(Events *events, Usage estimate)
{
    assert(events->earlier);
    if (events->request->api == API_OLLAMA_CHAT) {
        node_appendf(&events->out, "{");
        append_field(&events->out, "model", &events->earlier->model);
        node_appendf(&events->out,
                     "\"message\":{\"role\":\"assistant\",\"content\":\"\"},\"done\":true,"
                     "\"done_reason\":\"length\",\"prompt_eval_count\":%" PRIu64
                     ",\"eval_count\":%" PRIu64 "}\n",
                     estimate.prompt, estimate.completion);
        return;
    }
    begin_chunk(events);
    node_appendf(&events->out, "{\"index\":0,%s,\"finish_reason\":\"length\"}]}\n\n",
                 events->request->api == API_CHAT ? "\"delta\":{}" : "\"text\":\"\"");
    events_close(events, estimate);
}

void events_add_to(const Events *events, uint64_t tokens, Transcript *transcript)
{
    const Transcript *own = &events->transcript;
    if (!events->earlier) {
        span_append(&transcript->id, span_of(&own->id));
        span_append(&transcript->created, span_of(&own->created));
        span_append(&transcript->model, span_of(&own->model));
    }
    span_append(&transcript->text, span_of(&own->text));
    transcript->tokens = add(transcript->tokens, tokens);
    transcript->is_opaque |= own->is_opaque || events->finished_choices;
}

void transcript_free(Transcript *transcript)
{
    node_bytes_free(&transcript->id);
    node_bytes_free(&transcript->created);
    node_bytes_free(&transcript->model);
    node_bytes_free(&transcript->text);
}

void events_free(Events *events)
{
    node_bytes_free(&events->out);
    node_bytes_free(&events->error);
    node_bytes_free(&events->pending);
    node_bytes_free(&events->data);
    transcript_free(&events->transcript);
}
