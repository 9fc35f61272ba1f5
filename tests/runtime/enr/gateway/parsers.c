/* Tests the gateway's parsers of JSON, requests and server-sent events. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/gateway/events.h"

#include <stdlib.h>
#include <string.h>

#define CHUNK(id, choice) "data: {\"id\":\"" id "\",\"choices\":[{" choice "}]}\n\n"
#define ROLE(id) CHUNK(id, "\"delta\":{\"role\":\"assistant\",\"content\":\"\"}")
#define WORD(id, word) CHUNK(id, "\"delta\":{\"content\":\"" word "\"}")
#define STOP(id) CHUNK(id, "\"delta\":{},\"finish_reason\":\"stop\"")
#define USAGE(id, prompt, completion)                                               \
    "data: {\"id\":\"" id "\",\"choices\":[],\"usage\":{\"prompt_tokens\":" #prompt \
    ",\"completion_tokens\":" #completion "}}\n\n"
#define DONE "data: [DONE]\n\n"

static void expect_text(node_Bytes *bytes, const char *expected)
{
    node_bytes_append(bytes, "", 1);
    assert_string_equal(bytes->data, expected);
    node_bytes_free(bytes);
}

static Body read_body(Api api, const char *text)
{
    Body body;
    char error[BODY_ERROR_BYTES];
    if (!body_read(&body, api, text, strlen(text), error))
        fail_msg("%s: %s", text, error);
    return body;
}

/* ---- JSON ---- */

static void expect_same_value(Span span, const JsonValue *value, const char *document)
{
    size_t count = 0;
    assert_int_equal(span.text - document, value->offset);
    for (Span item = {0}; span_next(span, &item); count++)
        expect_same_value(item, &value->items[count], document);
    assert_int_equal(count, value->kind == JSON_OBJECT  ? 2 * value->len
                            : value->kind == JSON_ARRAY ? value->len
                                                        : 0);
}

/* The tree parser is the reference. The alphabet cannot produce a defect inside a string. */
static void test_the_scanner_agrees_with_the_tree_parser(void **state)
{
    static const char original[] =
        "{\"a\": [1, -0.5e+3, true, null], \"b\":{\"c\":\"d\", \"e\":[]} }";
    static const char alphabet[] = "{}[]:,\" -+.01eEtn";
    unsigned valid = 0;
    (void)state;
    for (size_t len = 0; len < sizeof original; len++)
        for (size_t at = 0; at < len; at++)
            for (const char *c = alphabet; *c; c++) {
                JsonError error;
                Arena *arena = arena_new(0, NULL, NULL);
                char *text = memcpy(malloc(len), original, len);
                text[at] = *c;
                const JsonValue *value = json_parse(arena, text, len, SPAN_MAX_DEPTH, &error);
                Span span = span_scan(text, len, &error);
                assert_int_equal(span.text != NULL, value != NULL);
                if (value)
                    expect_same_value(span, value, text);
                valid += value != NULL;
                free(text);
                arena_free(arena);
            }
    assert_true(valid > 100);
}

static void test_a_member_is_removed_with_one_comma(void **state)
{
    static const char *const cases[][2] = {
        {"{\"r\":1}", "{}"},
        {"{ \"r\" : \"a,\" , \"b\":2}", "{ \"b\":2}"},
        {"{\"a\":\"\\\\\" , \"r\":[1,2] }", "{\"a\":\"\\\\\"  }"},
        {"{\"a\":\"\\\"r\\\":\"}", "{\"a\":\"\\\"r\\\":\"}"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SpanEdits edits = {0};
        node_Bytes out = {0};
        Span object = span_scan(cases[i][0], strlen(cases[i][0]), &(JsonError){0});
        span_remove(&edits, object, "r");
        span_apply(&edits, object, &out);
        expect_text(&out, cases[i][1]);
    }
}

/* ---- requests ---- */

static void test_ambiguous_fields_are_refused(void **state)
{
    static const char *const bodies[] = {"{\"model\":\"a\",\"model\":\"b\"}",
                                         "{\"model\":\"a\",\"MODEL\":\"b\"}",
                                         "{\"model\":\"a\",\"mod\\u0065l\":\"b\"}",
                                         "{\"model\":\"a\",\"\xc5\xbftream\":true}",
                                         "{\"model\":\"a\\u0000b\"}",
                                         "{\"model\":\"a\",\"max_to\\u212aens\":9}"};
    Body body;
    char error[BODY_ERROR_BYTES];
    (void)state;
    for (size_t i = 0; i < sizeof bodies / sizeof *bodies; i++)
        assert_false(body_read(&body, API_CHAT, bodies[i], strlen(bodies[i]), error));
}

static void test_a_batch_needs_the_context_of_its_longest_input(void **state)
{
    (void)state;
    Body batch = read_body(API_VECTORS, "{\"model\":\"m\",\"input\":[\"ab\",\"abcd\",\"a\"]}");
    assert_int_equal(batch.context_bytes, strlen("{\"model\":\"m\",\"input\":\"abcd\"}"));
    Body ids = read_body(API_VECTORS, "{\"model\":\"m\",\"input\":[1,2,3]}");
    assert_int_equal(ids.context_bytes, ids.json.len);
}

static void expect_prefilled(Api api, const char *text, const char *expected)
{
    Body body = read_body(api, text);
    node_Bytes out = {0};
    assert_true(body_accepts_prefill(&body));
    body_rewrite(&body, &(BodyChanges){.model = "m", .prefill = {"a\\n", 3}, .prefill_tokens = 2},
                 &out);
    expect_text(&out, expected);
}

static void test_prefill(void **state)
{
    (void)state;
    expect_prefilled(API_COMPLETIONS, "{\"max_tokens\":10,\"prompt\":\"x\",\"model\":\"big\"}",
                     "{\"max_tokens\":8,\"prompt\":\"xa\\n\",\"model\":\"m\"}");
    expect_prefilled(
        API_CHAT, "{\"model\":\"m\",\"messages\":[{\"role\":\"assistant\",\"content\":\"x\"}]}",
        "{\"model\":\"m\",\"messages\":[{\"role\":\"assistant\",\"content\":\"xa\\n\"}],"
        "\"add_generation_prompt\":false,\"continue_final_message\":true}");
    Body batch = read_body(API_COMPLETIONS, "{\"model\":\"m\",\"prompt\":[\"a\",\"b\"]}");
    assert_false(body_accepts_prefill(&batch));
    Body unclear =
        read_body(API_COMPLETIONS, "{\"model\":\"m\",\"prompt\":\"a\",\"max_tokens\":5.0}");
    assert_false(body_accepts_prefill(&unclear));
}

/* ---- events ---- */

/* Feeds the stream in pieces of every size. A NULL `expected` means that the stream must fail. */
static void expect_stream(Events settings, const char *stream, const char *expected, uint64_t total)
{
    size_t len = strlen(stream);
    for (size_t size = 1; size <= len; size++) {
        Events events = settings;
        for (size_t at = 0; at < len; at += size)
            events_feed(&events, stream + at, len - at < size ? len - at : size);
        assert_int_equal(events_end(&events), expected != NULL);
        if (expected) {
            events_close(&events, (Usage){0});
            expect_text(&events.out, expected);
        }
        assert_int_equal(events.usage.total, total);
        events_free(&events);
    }
}

static void test_how_a_stream_ends(void **state)
{
    Body body = read_body(API_CHAT, "{\"model\":\"m\",\"stream\":true}");
    Events plain = {.request = &body}, hiding = {.request = &body, .hides_usage = true};
    (void)state;
    expect_stream(plain, ": wait\n\n" WORD("1", "a") "data:[DONE]", WORD("1", "a") DONE, 0);
    expect_stream(plain, WORD("1", "a") STOP("1") "data: {\"id", WORD("1", "a") STOP("1") DONE, 0);
    expect_stream(plain, "data: {\"choices\":\r\ndata: [{\"text\":\"a\"}]}\r\n\r\n" DONE,
                  "data: {\"choices\":\r\ndata: [{\"text\":\"a\"}]}\r\n\r\n" DONE, 0);
    expect_stream(hiding, STOP("1") USAGE("1", 3, 4) DONE, STOP("1") DONE, 7);
    expect_stream(plain, WORD("1", "data: [DONE]"), NULL, 0);
    expect_stream(plain, ROLE("1") DONE, NULL, 0);
    expect_stream(plain, WORD("1", "a") "data: {\"error\":{\"code\":1}}\n\n" DONE, NULL, 0);
    expect_stream(plain, WORD("1", "a") "data: <html>\n\n" DONE, NULL, 0);
    body.choices = 2;
    expect_stream(plain, WORD("1", "a") STOP("1"), NULL, 0);
}

static void test_a_continued_stream_looks_like_the_first(void **state)
{
    static const char first[] = ROLE("1") WORD("1", "a") WORD("1", "\\\"b");
    Body body = read_body(API_CHAT, "{\"model\":\"m\",\"stream\":true}");
    Events events = {.request = &body};
    Transcript transcript = {0};
    (void)state;
    events_feed(&events, first, strlen(first));
    events_add_to(&events, events.chunks, &transcript);
    expect_stream((Events){.request = &body, .earlier = &transcript},
                  ROLE("2") CHUNK("2", "\"delta\":{\"role\":\"assistant\",\"content\":\"c\"}")
                      STOP("2") USAGE("2", 12, 1) DONE,
                  WORD("1", "c") STOP("1") USAGE("1", 10, 3) DONE, 13);
    expect_text(&transcript.text, "a\\\"b");
    transcript_free(&transcript);
    events_free(&events);
}

static void test_typed_events(void **state)
{
#define START                                                                       \
    "data: {\"type\":\"message_start\",\"message\":{\"usage\":{\"input_tokens\":1," \
    "\"cache_read_input_tokens\":4}}}\n\n"
#define DELTA "event: x\ndata: {\"type\":\"content_block_delta\",\"delta\":{\"text\":\"a\"}}\n\n"
#define END                                                                  \
    "data: {\"type\":\"message_delta\",\"usage\":{\"output_tokens\":2}}\n\n" \
    "data: {\"type\":\"message_stop\"}\n\n"
#define COMPLETED \
    "data: {\"type\":\"response.completed\",\"response\":{\"usage\":{\"total_tokens\":9}}}\n\n"
    Body messages = read_body(API_MESSAGES, "{\"model\":\"m\"}");
    Body responses = read_body(API_RESPONSES, "{\"model\":\"m\"}");
    (void)state;
    expect_stream((Events){.request = &messages}, START DELTA END, START DELTA END, 7);
    expect_stream((Events){.request = &messages}, START DELTA, NULL, 5);
    expect_stream((Events){.request = &responses}, COMPLETED, COMPLETED, 9);
    expect_stream((Events){.request = &responses}, "data: {\"type\":\"response.failed\"}\n\n", NULL,
                  0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_scanner_agrees_with_the_tree_parser),
        cmocka_unit_test(test_a_member_is_removed_with_one_comma),
        cmocka_unit_test(test_ambiguous_fields_are_refused),
        cmocka_unit_test(test_a_batch_needs_the_context_of_its_longest_input),
        cmocka_unit_test(test_prefill),
        cmocka_unit_test(test_how_a_stream_ends),
        cmocka_unit_test(test_a_continued_stream_looks_like_the_first),
        cmocka_unit_test(test_typed_events)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
