/* The one reader of streamed responses. It parses server-sent events, or Ollama's lines of JSON,
   incrementally, decides whether the completion has succeeded, and counts its tokens. If a stream
   continues the stream of a failed provider, the reader edits its events so that the client sees
   one response. It does no I/O. */
#ifndef ENR_GATEWAY_EVENTS_H
#define ENR_GATEWAY_EVENTS_H

#include "enr/gateway/body.h"

#define OLLAMA_STREAM_TYPE "application/x-ndjson"

enum {
    MAX_EVENT_BYTES = 16 << 20,
    LATEST_OUTPUT_BYTES = 256,
    MAX_PREFILL_BYTES = 1 << 20 /* a longer completion is not continued */
};

/* The token counts that a provider has reported. */
typedef struct Usage {
    bool is_known;
    uint64_t prompt, completion, total;
} Usage;

/* Updates *usage from the counts in a response or an event, if it has any. */
void usage_read(Usage *usage, Api api, Span response);

/* Returns the size of the generated part of a response that is not streamed. */
uint64_t response_text_bytes(Span response);

/* What a client has received of a completion. */
typedef struct Transcript {
    node_Bytes id, created, model; /* JSON values of the first event; empty if it lacks them */
    node_Bytes text;               /* as the contents of a JSON string */
    uint64_t tokens;               /* from providers that have failed */
    bool is_opaque;                /* `text` is not everything, as with a tool call */
} Transcript;

void transcript_free(Transcript *transcript);

/* Zero-initialise, and set the first five fields. */
typedef struct Events {
    const Body *request;
    bool hides_usage; /* the gateway has asked for the usage, but the client has not */
    /* The interrupted completion that the stream continues, or NULL. It must not change. */
    const Transcript *earlier;
    void (*on_choice)(void *user, Span choice); /* is shown each choice of a chunk; may be NULL */
    void *user;

    /* Whole events for the client, which the caller removes. Until `has_output` is set, they are
       only a preamble, and the caller should hold them back so that it can still fail over. */
    node_Bytes out;
    bool has_output;
    const char *failure; /* why the stream has failed, as a static string; or NULL */
    node_Bytes error;    /* the data of the provider's error event, if that is the failure */
    Usage usage;
    uint64_t chunks, chunk_bytes; /* the events with output, and the size of that output */
    Transcript transcript;        /* of this stream alone */
    /* The end of the reasoning and the text so far, with spaces for bytes that are not ASCII. */
    char latest_output[LATEST_OUTPUT_BYTES + 1];

    /* private */
    node_Bytes pending, data;
    size_t line_at,
        searched; /* offsets in `pending`: the current line, and how far it has no end */
    uint64_t finished_choices;
    bool is_done;
} Events;

void events_feed(Events *events, const void *data, size_t len);
/* Call it when the provider sends no more. Returns whether the completion is whole. Otherwise,
   `failure` is set. */
bool events_end(Events *events);
/* Appends what a whole stream still lacks to `out`. `estimate` replaces unreported usage. */
void events_close(Events *events, Usage estimate);
/* Ends the `earlier` completion in `out`, because it has reached max_tokens. */
void events_cut_off(Events *events, Usage estimate);
/* Appends the stream's output, which had `tokens` tokens, to a transcript. */
void events_add_to(const Events *events, uint64_t tokens, Transcript *transcript);
void events_free(Events *events);

#endif
