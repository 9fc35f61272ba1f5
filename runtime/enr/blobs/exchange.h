/* Copies blobs between members, on the byte stream service "blob". The request is a blob's name,
   and the response is its content, or nothing. */
#ifndef ENR_BLOBS_EXCHANGE_H
#define ENR_BLOBS_EXCHANGE_H

#include "enr/blobs/store.h"
#include "enr/common/rate_limit.h"
#include "enr/net/buffered.h"

typedef struct blobs_Exchange {
    node_ByteStreams *streams;
    const char *directory;
    /* Reports the end of a download: 0 if the blob is stored, ENOENT if the peer has not delivered
       it, or why it cannot be written. */
    void (*on_fetched)(void *user, const blobs_Name *name, int error);
    void *user;
    struct blobs_Transfer *transfers;
    node_Bucket uploads;
} blobs_Exchange;

void blobs_serve(blobs_Exchange *exchange); /* after the first four fields are set */
/* Starts a download, unless this blob or too many others are being fetched. */
void blobs_fetch(blobs_Exchange *exchange, const blobs_Name *name, node_Peer *from);
void blobs_every_second(blobs_Exchange *exchange);
void blobs_stop(blobs_Exchange *exchange);

#endif
