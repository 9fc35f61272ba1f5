#include "enr/base/common/span.h"

#include "util/num.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* ---- scanning ---- */

typedef struct Scanner {
    const char *at, *end, *error;
    size_t skipped; /* the bytes that memchr has passed over */
    bool is_new;    /* the text has not been validated before */
} Scanner;

static bool fail(Scanner *s, const char *message)
{
    s->error = s->at == s->end ? "the text ends too early" : message;
    return false;
}

static bool take(Scanner *s, char c)
{
    bool found = s->at < s->end && *s->at == c;
    s->at += found;
    return found;
}

static void skip_space(Scanner *s)
{
    while (take(s, ' ') || take(s, '\n') || take(s, '\r') || take(s, '\t'))
        continue;
}

/* Returns the first control character, or `end`. Images make strings long, so whole blocks are
   tested first, in a loop that compilers vectorize. */
static const char *find_control(const char *at, const char *end)
{
    enum { BLOCK_BYTES = 64 };
    for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
        uint8_t found = 0;
        for (size_t i = 0; i < BLOCK_BYTES; i++)
            found |= (uint8_t)at[i] < ' ';
        if (found)
            break;
    }
    while (at < end && (uint8_t)*at >= ' ')
        at++;
    return at;
}

/* A quote ends the string unless an odd number of backslashes precedes it. */
static bool skip_string(Scanner *s)
{
    if (!take(s, '"'))
        return fail(s, "expected a string");
    for (;;) {
        const char *quote = memchr(s->at, '"', (size_t)(s->end - s->at)), *escapes = quote;
        if (!quote) {
            s->at = s->end;
            return fail(s, NULL);
        }
        while (escapes[-1] == '\\')
            escapes--;
        s->skipped += (size_t)(escapes - s->at);
        if (s->is_new && (s->at = find_control(s->at, quote)) != quote)
            return fail(s, "a control character in a string must be escaped");
        s->at = quote + 1;
        if ((quote - escapes) % 2 == 0)
            return true;
    }
}

static bool skip_digits(Scanner *s)
{
    const char *first = s->at;
    while (s->at < s->end && *s->at >= '0' && *s->at <= '9')
        s->at++;
    return s->at != first || fail(s, "expected a value");
}

static bool skip_number(Scanner *s)
{
    take(s, '-');
    if ((!take(s, '0') && !skip_digits(s)) || (take(s, '.') && !skip_digits(s)))
        return false;
    if (!take(s, 'e') && !take(s, 'E'))
        return true;
    if (!take(s, '+'))
        take(s, '-');
    return skip_digits(s);
}

static bool skip_word(Scanner *s, const char *word)
{
    while (*word && take(s, *word))
        word++;
    return !*word || fail(s, "expected a value");
}

static bool skip_value(Scanner *s, unsigned depth);

static bool skip_container(Scanner *s, char closer, unsigned depth)
{
    if (depth == SPAN_MAX_DEPTH)
        return fail(s, "the nesting is too deep");
    s->at++;
    skip_space(s);
    if (take(s, closer))
        return true;
    do {
        skip_space(s);
        if (closer == '}') {
            if (!skip_string(s))
                return false;
            skip_space(s);
            if (!take(s, ':'))
                return fail(s, "expected ':'");
            skip_space(s);
        }
        if (!skip_value(s, depth + 1))
            return false;
        skip_space(s);
    } while (take(s, ','));
    return take(s, closer) ||
           fail(s, closer == '}' ? "expected ',' or '}'" : "expected ',' or ']'");
}

static bool skip_value(Scanner *s, unsigned depth)
{
    switch (s->at < s->end ? *s->at : 0) {
    case '"': return skip_string(s);
    case '{': return skip_container(s, '}', depth);
    case '[': return skip_container(s, ']', depth);
    case 't': return skip_word(s, "true");
    case 'f': return skip_word(s, "false");
    case 'n': return skip_word(s, "null");
    default: return skip_number(s);
    }
}

Span span_scan(const void *text, size_t len, JsonError *error)
{
    return span_measure(text, len, error, &(size_t){0});
}

Span span_measure(const void *text, size_t len, JsonError *error, size_t *structure_bytes)
{
    const char *start = len ? text : "";
    Scanner s = {.at = start, .end = start + len, .is_new = true};
    if (len >= 3 && !memcmp(start, "\xef\xbb\xbf", 3)) /* a byte order mark */
        s.at += 3;
    skip_space(&s);
    Span value = {s.at, 0};
    if (skip_value(&s, 0)) {
        value.len = (size_t)(s.at - value.text);
        skip_space(&s);
        *structure_bytes = len - s.skipped;
        if (s.at == s.end)
            return value;
        fail(&s, "expected the end of the text");
    }
    *error = (JsonError){(uint32_t)(s.at - start), s.error};
    return (Span){0};
}

/* ---- reading ---- */

bool span_is(Span span, const char *json)
{
    return span.text && span.len == strlen(json) && !memcmp(span.text, json, span.len);
}

bool span_is_empty(Span span)
{
    if (!span_starts_with(span, '[') && !span_starts_with(span, '{'))
        return !span.text || span_is(span, "null") || span_is(span, "false") ||
               span_is(span, "\"\"");
    Scanner s = {.at = span.text + 1, .end = span.text + span.len - 1};
    skip_space(&s);
    return s.at == s.end;
}

Span span_unquoted(Span string)
{
    return span_starts_with(string, '"') ? (Span){string.text + 1, string.len - 2} : (Span){0};
}

bool span_number(Span span, uint64_t *number)
{
    uint64_t value;
    if (!span.text || !num_u64(span.text, span.len, &value))
        return false;
    *number = value;
    return true;
}

bool span_decode(Span string, char *to, size_t size)
{
    enum { MAX_ESCAPE_BYTES = 6 };
    JsonError error;
    if (!span_starts_with(string, '"') || string.len > MAX_ESCAPE_BYTES * size)
        return false;
    Arena *arena = arena_new(0, NULL, NULL);
    const JsonValue *value = arena ? json_parse(arena, string.text, string.len, 1, &error) : NULL;
    bool fits = value && value->len < size && strlen(value->text) == value->len;
    if (fits)
        memcpy(to, value->text, value->len + 1);
    arena_free(arena);
    return fits;
}

bool span_next(Span container, Span *item)
{
    if (!span_starts_with(container, '[') && !span_starts_with(container, '{'))
        return false;
    Scanner s = {.at = item->text ? item->text + item->len : container.text + 1,
                 .end = container.text + container.len - 1};
    skip_space(&s);
    if (take(&s, ',') || take(&s, ':'))
        skip_space(&s);
    if (s.at == s.end)
        return false;
    item->text = s.at;
    skip_value(&s, 0);
    assert(!s.error && "the container comes from span_scan");
    item->len = (size_t)(s.at - item->text);
    return true;
}

/* Returns the value of the last member named `key`, and stores the span of its key. */
static Span find_member(Span object, const char *key, Span *found_key)
{
    Span found = {0};
    for (Span item = {0}; span_starts_with(object, '{') && span_next(object, &item);) {
        Span name = item;
        span_next(object, &item);
        if (span_is(span_unquoted(name), key)) {
            found = item;
            *found_key = name;
        }
    }
    return found;
}

Span span_get(Span object, const char *key)
{
    return find_member(object, key, &(Span){0});
}

/* ---- editing ---- */

node_Bytes *span_replace(SpanEdits *edits, Span target)
{
    assert(target.text && edits->count < SPAN_MAX_EDITS);
    edits->list[edits->count].target = target;
    edits->list[edits->count++].at = edits->text.len;
    return &edits->text;
}

node_Bytes *span_extend(SpanEdits *edits, Span value)
{
    assert(value.len >= 2);
    return span_replace(edits, (Span){value.text + value.len - 1, 0});
}

node_Bytes *span_set(SpanEdits *edits, Span object, const char *key)
{
    assert(span_starts_with(object, '{'));
    Span value = span_get(object, key);
    if (value.text)
        return span_replace(edits, value);
    node_Bytes *text = span_extend(edits, object);
    if (!span_is_empty(object))
        node_bytes_append(text, ",", 1);
    node_bytes_append(text, "\"", 1);
    node_bytes_append(text, key, strlen(key));
    node_bytes_append(text, "\":", 2);
    return text;
}

void span_remove(SpanEdits *edits, Span object, const char *key)
{
    Span name = {0}, value = find_member(object, key, &name), next = value;
    if (!value.text)
        return;
    const char *from = name.text, *to = value.text + value.len;
    if (span_next(object, &next))
        to = next.text;
    else /* the last member takes the comma in front of it along */
        while (from > object.text + 1 && *from != ',')
            from--;
    span_replace(edits, (Span){from, (size_t)(to - from)});
}

void span_apply(SpanEdits *edits, Span document, node_Bytes *out)
{
    const char *copied = document.text;
    bool is_applied[SPAN_MAX_EDITS] = {false};
    for (size_t n = 0; n < edits->count; n++) {
        size_t next = SIZE_MAX;
        for (size_t i = 0; i < edits->count; i++)
            if (!is_applied[i] &&
                (next == SIZE_MAX || edits->list[i].target.text < edits->list[next].target.text))
                next = i;
        Span target = edits->list[next].target;
        size_t at = edits->list[next].at;
        size_t end = next + 1 < edits->count ? edits->list[next + 1].at : edits->text.len;
        assert(target.text >= copied);
        node_bytes_append(out, copied, (size_t)(target.text - copied));
        if (end > at)
            node_bytes_append(out, edits->text.data + at, end - at);
        copied = target.text + target.len;
        is_applied[next] = true;
    }
    node_bytes_append(out, copied, (size_t)(document.text + document.len - copied));
    node_bytes_free(&edits->text);
    *edits = (SpanEdits){0};
}

/* ---- paths ---- */

static Span step_into(Span value, const char *key)
{
    Span item = {0};
    uint64_t index;
    if (!span_starts_with(value, '['))
        return span_get(value, key);
    for (bool ok = span_number((Span){key, strlen(key)}, &index); ok && span_next(value, &item);)
        if (!index--)
            return item;
    return (Span){0};
}

bool span_extract(Span document, const char *path, node_Bytes *value)
{
    char steps[512], *rest = steps;
    JsonError error;
    if (snprintf(steps, sizeof steps, "%s", path) >= (int)sizeof steps)
        return false;
    Span found = span_scan(document.text, document.len, &error);
    if (!*steps || *steps == '/')
        strsep(&rest, "/");
    while (rest)
        found = step_into(found, strsep(&rest, "/"));
    if (!found.len)
        return false;
    if (!span_starts_with(found, '"')) {
        span_append(value, found);
        return true;
    }
    Arena *arena = arena_new(0, NULL, NULL);
    const JsonValue *text = arena ? json_parse(arena, found.text, found.len, 1, &error) : NULL;
    bool ok = text != NULL;
    if (ok)
        node_bytes_append(value, text->text, text->len);
    arena_free(arena);
    return ok;
}

/* Whether an escape of a surrogate begins at `at`, whose third digit is among `digits`. */
static bool is_surrogate(const char *at, const char *end, const char *digits)
{
    return end - at >= 6 && at[0] == '\\' && at[1] == 'u' && (at[2] == 'd' || at[2] == 'D') &&
           at[3] && strchr(digits, at[3]);
}

void span_repair_surrogates(node_Bytes *json)
{
    if (!json->len)
        return;
    char *at = (char *)json->data, *end = at + json->len;
    for (; end - at >= 6 && (at = memchr(at, '\\', (size_t)(end - at - 1))); at += 2)
        if (is_surrogate(at, end, "89abAB") && is_surrogate(at + 6, end, "cdefCDEF"))
            at += 10;
        else if (is_surrogate(at, end, "89abcdefABCDEF"))
            memcpy(at + 2, "fffd", 4);
}
