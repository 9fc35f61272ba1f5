/* Receives and sends messages with their headers. A thread reads ahead, so that a request can be
   cancelled while it waits or runs, and an analysis can be abandoned when the text has changed. */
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

/* Reads from one descriptor and writes to the other. Returns NULL when no thread can be started. */
Pump *pump_new(int in, int out);
/* Waits until the reading thread ends, which it does after `exit` or at the end of the input. */
void pump_free(Pump *p);
/* Returns the next message and frees the previous one. Returns NULL at the end of the input or, if
   `wait` is false, when no message is queued. */
Message *pump_next(Pump *p, bool wait);
bool pump_ended(Pump *p);
/* Sends one message. Returns false when the client has closed the connection. */
bool pump_send(Pump *p, const char *text, size_t len);
/* Clears the cancellation flag and returns its address, for Session.cancel. The flag is set when
   the current request is cancelled or, with `give_way`, when any other message arrives. */
const volatile int *pump_cancel(Pump *p, bool give_way);

#endif
