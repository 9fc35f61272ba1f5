/* Translates Ollama's API (https://docs.ollama.com/api) for a provider that has only OpenAI's. It
   does no I/O. ollama_request.c translates requests, and ollama_response.c responses. */
#ifndef ENR_GATEWAY_OLLAMA_H
#define ENR_GATEWAY_OLLAMA_H

#include "enr/gateway/events.h"

/* The release of Ollama whose API the gateway has. Some clients refuse older releases. */
#define OLLAMA_API_VERSION "0.12.0"

/* Appends the OpenAI form of the request `json` to `out`, and returns its endpoint. */
const Endpoint *ollama_translate_request(Api api, Span json, bool stream, node_Bytes *out);
/* Whether a request has no prompt, with which a client asks only to load the model. */
bool ollama_only_loads(Api api, Span json);

typedef struct Translator Translator;

/* `text` is empty, or an edited copy of the request's body. It is replaced by the translation.
   `request` must outlive the translator. */
Translator *translator_new(const Body *request, node_Bytes *text);
void translator_free(Translator *translator); /* accepts NULL */
const Endpoint *translator_endpoint(const Translator *translator);
/* Both functions pass the translation of a stream to events_feed. */
void translator_feed(Translator *translator, const void *data, size_t len, Events *to);
void translator_end_stream(Translator *translator, Events *to);
/* Replaces a whole response, which may be an error, by its translation. */
void translator_convert(Translator *translator, node_Bytes *response);

#endif
