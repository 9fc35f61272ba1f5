#include "enr/blobs/exchange.h"

#include "enr/os/clock.h"

#include <errno.h>
#include <string.h>

enum { MAX_TRANSFERS_PER_PEER = 4, TIMEOUT_S = 120 };

static const node_Rate upload_rate = {.tokens = 8, .period_ms = 1000, .burst = 8};

static const char service[] = "blob";

typedef struct blobs_Transfer {
    struct blobs_Transfer *next;
    blobs_Exchange *exchange;
    const node_Peer *peer;
    node_Buffered buffered;
    blobs_Name name;
    bool is_download;
    unsigned age_s;
} Transfer;

/* Returns NULL if the peer has too many transfers. */
static Transfer *add_transfer(blobs_Exchange *exchange, const node_Peer *peer)
{
    unsigned count = 0;
    for (const Transfer *other = exchange->transfers; other; other = other->next)
        count += other->peer == peer;
    if (count >= MAX_TRANSFERS_PER_PEER)
        return NULL;
    Transfer *transfer = node_alloc(1, sizeof *transfer);
    *transfer = (Transfer){.next = exchange->transfers, .exchange = exchange, .peer = peer};
    return exchange->transfers = transfer;
}

static void remove_transfer(Transfer *transfer)
{
    Transfer **at = &transfer->exchange->transfers;
    while (*at != transfer)
        at = &(*at)->next;
    *at = transfer->next;
    node_buffered_close(&transfer->buffered);
    free(transfer);
}

static void upload(void *user, node_ByteStream *stream)
{
    Transfer *transfer = user;
    node_Buffered *buffered = &transfer->buffered;
    if (node_buffered_pump(buffered, BLOBS_NAME_DIGITS) && buffered->input.len < BLOBS_NAME_DIGITS)
        return;
    if (!*transfer->name.hex &&
        blobs_parse_name(buffered->input.data, buffered->input.len, &transfer->name) &&
        blobs_get(transfer->exchange->directory, &transfer->name, &buffered->output))
        node_buffered_pump(buffered, 0);
    if (!buffered->output.len || node_bytestream_error(stream))
        remove_transfer(transfer);
}

static bool accept_upload(void *user, node_ByteStream *stream, node_Peer *peer)
{
    blobs_Exchange *exchange = user;
    uint64_t now = os_uptime_ms();
    Transfer *transfer = node_bucket_tokens(&exchange->uploads, upload_rate, now)
                             ? add_transfer(exchange, peer)
                             : NULL;
    if (!transfer)
        return false;
    node_bucket_spend(&exchange->uploads, upload_rate, now, 1);
    node_bytestream_set_handler(transfer->buffered.stream = stream, upload, transfer);
    return true;
}

void blobs_serve(blobs_Exchange *exchange)
{
    node_bytestreams_serve(exchange->streams, service, accept_upload, exchange);
}

static void download(void *user, node_ByteStream *stream)
{
    Transfer *transfer = user;
    const blobs_Exchange *exchange = transfer->exchange;
    const node_Bytes *content = &transfer->buffered.input;
    (void)stream;
    if (node_buffered_pump(&transfer->buffered, BLOBS_MAX_BYTES + 1) &&
        content->len <= BLOBS_MAX_BYTES)
        return;
    blobs_Name wanted = transfer->name, found = blobs_name_of(content);
    int error = strcmp(found.hex, wanted.hex)             ? ENOENT
                : blobs_put(exchange->directory, content) ? 0
                                                          : errno;
    remove_transfer(transfer);
    exchange->on_fetched(exchange->user, &wanted, error);
}

void blobs_fetch(blobs_Exchange *exchange, const blobs_Name *name, node_Peer *from)
{
    for (const Transfer *other = exchange->transfers; other; other = other->next)
        if (other->is_download && !strcmp(other->name.hex, name->hex))
            return;
    Transfer *transfer = add_transfer(exchange, from);
    if (!transfer)
        return;
    transfer->is_download = true;
    transfer->name = *name;
    transfer->buffered.stream =
        node_bytestream_open(exchange->streams, from, service, download, transfer);
    node_bytes_append(&transfer->buffered.output, name->hex, BLOBS_NAME_DIGITS);
    node_buffered_pump(&transfer->buffered, 0);
}

void blobs_every_second(blobs_Exchange *exchange)
{
    for (Transfer *transfer = exchange->transfers, *next; transfer; transfer = next) {
        next = transfer->next;
        if (++transfer->age_s > TIMEOUT_S)
            remove_transfer(transfer);
    }
}

void blobs_stop(blobs_Exchange *exchange)
{
    while (exchange->transfers)
        remove_transfer(exchange->transfers);
}
