/* A byte stream with buffers, for protocols whose messages fit in memory. */
#ifndef ENR_NET_BUFFERED_H
#define ENR_NET_BUFFERED_H

#include "enr/platform/net/bytestream.h"

typedef struct node_Buffered {
    node_ByteStream *stream;  /* or NULL */
    node_Bytes input, output; /* `output` becomes empty when all of it has been written */
    size_t sent;
} node_Buffered;

/* Writes what flow control allows, and reads until `input` has `max_input` bytes. Returns false if
   nothing more will arrive. */
bool node_buffered_pump(node_Buffered *buffered, size_t max_input);
void node_buffered_close(node_Buffered *buffered); /* leaves all zeros, and accepts them */

#endif
