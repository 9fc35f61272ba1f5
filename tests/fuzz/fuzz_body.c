/* A client's request. Byte 0 selects the API and byte 1 the edits. Each edit must give valid JSON,
   which the next node reads as a request for the model that the gateway has chosen. */
#include "fuzz.h"

#include "enr/gateway/body.h"

#include <assert.h>
#include <string.h>

static Span valid(const node_Bytes *json)
{
    Span span = span_scan(json->data, json->len, &(JsonError){0});
    assert(span.text && "an edit has produced invalid JSON");
    return span;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    Body body, again;
    char error[BODY_ERROR_BYTES];
    node_Bytes edited = {0}, plain = {0}, strict = {0};
    if (size < 2 ||
        !body_read(&body, (Api)(data[0] % (API_OLLAMA_SHOW + 1)), data + 2, size - 2, error))
        return 0;
    assert(body.text_bytes <= size && body.context_bytes <= size);
    bool prefills = data[1] & 1 && !body.boundary.len && body_accepts_prefill(&body);
    const BodyChanges changes = {.model = "chosen",
                                 .prefill = {"so", prefills ? 2 : 0},
                                 .asks_for_usage =
                                     data[1] & 2 && body.stream && body.api <= API_COMPLETIONS,
                                 .forces_limit = data[1] & 4 && api_generates(body.api),
                                 .ends_reasoning = data[1] & 8,
                                 .is_for_ollama = data[1] & 16};
    if (!body_rewrite(&body, &changes, &edited))
        return 0;
    if (body_read(&again, body.api, edited.data, edited.len, error))
        assert(!strcmp(again.model, "chosen"));
    if (!body.boundary.len) {
        body_remove_controls(valid(&edited), data[1] & 32, &plain);
        body_forbid_truncation(valid(&plain), data[1] & 64, &strict);
        body_add_system(body.api, (Span){"be brief", 8}, &strict);
        valid(&strict);
    }
    node_bytes_free(&edited);
    node_bytes_free(&plain);
    node_bytes_free(&strict);
    return 0;
}
