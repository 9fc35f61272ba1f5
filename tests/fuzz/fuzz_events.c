/* The streams of providers. Byte 0 selects the API, and byte 1 how a stream is continued. At each
   '~' a provider fails, and the next one takes over. */
#include "fuzz.h"

#include "enr/gateway/events.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const Api apis[] = {API_CHAT,   API_COMPLETIONS, API_RESPONSES,       API_MESSAGES,
                               API_INFILL, API_OLLAMA_CHAT, API_OLLAMA_GENERATE, API_RESPONSES};
    if (size < 2)
        return 0;
    const Body body = {.api = apis[data[0] % 8], .choices = 1, .inputs = 1, .wants_usage = true};
    Transcript transcript = {0};
    bool is_whole = false;
    for (const uint8_t *at = data + 2, *end = data + size, *cut;
         at < end && !is_whole && !transcript.is_opaque; at = cut + (cut < end)) {
        cut = memchr(at, '~', (size_t)(end - at));
        cut = cut ? cut : end;
        Events events = {.request = &body,
                         .earlier = transcript.has_begun ? &transcript : NULL,
                         .replays = transcript.has_begun && data[1] & 1};
        events_feed(&events, at, (size_t)(cut - at));
        if ((is_whole = events_end(&events)))
            events_close(&events, (Usage){0});
        else if (events.has_output)
            events_add_to(&events, 1, &transcript);
        events_free(&events);
    }
    transcript_free(&transcript);
    return 0;
}
