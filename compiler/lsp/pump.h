/* The transport of the language server: reads and writes JSON-RPC messages framed by Content-Length
   headers. A separate thread reads ahead, so that a queued or running request can be cancelled, and
   a check can be abandoned when the text has changed. */
#ifndef DOLC_LSP_PUMP_H
#define DOLC_LSP_PUMP_H

#include "lsp/write.h"

typedef struct Message {
    struct Message *next;
    Arena *arena;           /* holds the JSON tree; freed with the message */
    const JsonValue *root;  /* NULL when the message could not be parsed */
    const char *error;      /* why it could not be parsed */
    const char *method;     /* NULL for a response or an invalid message */
    const JsonValue *id;    /* NULL for a notification */
    volatile int cancelled; /* set by $/cancelRequest */
} Message;

typedef struct Pump Pump;

/* Creates a pump that reads from the file descriptor `in` and writes to `out`. Returns NULL if the
   reading thread cannot be started. */
Pump *pump_new(int in, int out);
/* Joins the reader thread and frees the pump. The thread ends after the `exit` notification or at
   the end of the input. */
void pump_free(Pump *p);
/* Returns the next message and frees the previous one. Returns NULL at the end of the input or, if
   `wait` is false, when no message is queued. */
Message *pump_next(Pump *p, bool wait);
bool pump_ended(Pump *p);
/* Sends one message. Returns false when the client has closed the connection. */
bool pump_send(Pump *p, const char *text, size_t len);
/* Returns a flag to use as Session.cancel. It becomes nonzero when the current request is
 * cancelled. If `give_way` is true, it also becomes nonzero as soon as another message is
 * queued. */
const volatile int *pump_cancel(Pump *p, bool give_way);

#endif
