/* Sends the storages of Spirits to the other members, on the byte stream service "spirit-store". A
   connected member gets those that this node has changed, and a member that returns gets all. The
   receiver acknowledges with one byte once it has merged every storage. Guests take no part. */
#include "enr/spirits/inner.h"

#include <spirits/storage.h>

enum { RETRY_S = 3 };

static const char service[] = "spirit-store";

typedef struct Partner {
    struct Partner *next;
    Spirits *spirits;
    node_Peer *peer;
    uint64_t instance;
    node_Buffered outgoing, incoming;
    uint64_t acknowledged, offered; /* values of Spirits.changes */
    const Spirit *cursor;           /* the next Spirit to send */
    bool has_sent_all, has_skipped;
    uint64_t next_offer_s;
    size_t received_bytes; /* in this second */
} Partner;

static Partner *partner_of(Spirits *spirits, node_Peer *peer)
{
    for (Partner *partner = spirits->partners; partner; partner = partner->next)
        if (partner->peer == peer)
            return partner;
    Partner *partner = node_alloc(1, sizeof *partner);
    *partner = (Partner){.next = spirits->partners, .spirits = spirits, .peer = peer};
    return spirits->partners = partner;
}

static bool takes_part(const Spirits *spirits, const node_Peer *peer)
{
    const node_Peer *self = node_self(spirits->host->peers);
    return peer != self && self->rights && peer->rights && !peer->revoked;
}

/* ---- sending ---- */

static void append_storage(Partner *partner, const Spirit *spirit)
{
    node_Bytes json = {0};
    if (spirit->package && spirit->change > partner->acknowledged)
        storage_export(partner->spirits, spirit, &json);
    if (json.len)
        sandbox_append_frame(
            &partner->outgoing.output,
            &(sandbox_Frame){
                .kind = SANDBOX_STORE,
                .strings = {dol_str(spirit->owner), dol_str(spirit->name), sandbox_string(&json)}});
    node_bytes_free(&json);
}

static void send_more(void *user, node_ByteStream *stream)
{
    Partner *partner = user;
    node_Buffered *outgoing = &partner->outgoing;
    bool is_open;
    while ((is_open = node_buffered_pump(outgoing, 1)) && !outgoing->output.len &&
           partner->cursor) {
        append_storage(partner, partner->cursor);
        partner->cursor = partner->cursor->next;
    }
    if (outgoing->input.len) {
        partner->acknowledged = partner->offered;
        node_buffered_close(outgoing);
    } else if (!is_open) {
        partner->next_offer_s = partner->spirits->host->seconds + RETRY_S;
        node_buffered_close(outgoing);
    } else if (!outgoing->output.len && !partner->has_sent_all) {
        partner->has_sent_all = true;
        node_bytestream_shutdown(stream);
    }
}

static void offer(Partner *partner)
{
    Spirits *spirits = partner->spirits;
    bool is_connected = node_is_connected(partner->peer);
    if (!is_connected || partner->instance != partner->peer->instance) {
        node_buffered_close(&partner->outgoing);
        partner->acknowledged = partner->next_offer_s = 0;
        partner->instance = partner->peer->instance;
    }
    if (!is_connected || partner->outgoing.stream || partner->acknowledged == spirits->changes ||
        spirits->host->seconds < partner->next_offer_s)
        return;
    partner->offered = spirits->changes;
    partner->cursor = spirits->list;
    partner->has_sent_all = false;
    partner->outgoing.stream = node_bytestream_open(spirits->host->bytestreams, partner->peer,
                                                    service, send_more, partner);
    send_more(partner, partner->outgoing.stream);
}

/* ---- receiving ---- */

/* Returns false if the peer has broken the protocol. */
static bool merge_frames(Partner *partner)
{
    node_Bytes bytes = {0};
    sandbox_Frame frame = {.kind = SANDBOX_STORE};
    while (sandbox_take_frame(&partner->incoming.input, &bytes, &frame) &&
           frame.kind == SANDBOX_STORE) {
        Spirit *spirit = registry_get(partner->spirits, frame.strings[0], frame.strings[1]);
        partner->has_skipped |=
            !spirit || !storage_merge(partner->spirits, spirit, frame.strings[2]);
        partner->received_bytes +=
            bytes.len + spirits_storage_QUOTA_BYTES; /* the work of a merge */
        if (partner->received_bytes > SANDBOX_MAX_FRAME_BYTES)
            break;
    }
    node_bytes_free(&bytes);
    return frame.kind == SANDBOX_STORE;
}

static void receive(void *user, node_ByteStream *stream)
{
    Partner *partner = user;
    if (partner->received_bytes > SANDBOX_MAX_FRAME_BYTES)
        return;
    bool is_open = node_buffered_pump(&partner->incoming, SANDBOX_MAX_FRAME_BYTES);
    if (merge_frames(partner) && (is_open || partner->received_bytes > SANDBOX_MAX_FRAME_BYTES))
        return;
    if (!partner->has_skipped && !partner->incoming.input.len && node_bytestream_at_end(stream))
        node_bytestream_write(stream, "", 1);
    node_buffered_close(&partner->incoming);
}

static bool accept_storages(void *spirits, node_ByteStream *stream, node_Peer *peer)
{
    if (!takes_part(spirits, peer))
        return false;
    Partner *partner = partner_of(spirits, peer);
    if (partner->incoming.stream)
        return false;
    partner->has_skipped = false;
    node_bytestream_set_handler(partner->incoming.stream = stream, receive, partner);
    return true;
}

/* ---- interface ---- */

void replication_begin(Spirits *spirits)
{
    node_bytestreams_serve(spirits->host->bytestreams, service, accept_storages, spirits);
}

void replication_offer(Spirits *spirits)
{
    const node_Peers *peers = spirits->host->peers;
    for (size_t i = 0; spirits->changes && i < peers->count; i++)
        if (takes_part(spirits, peers->list[i]))
            offer(partner_of(spirits, peers->list[i]));
}

void replication_every_second(Spirits *spirits)
{
    for (Partner *partner = spirits->partners; partner; partner = partner->next) {
        partner->received_bytes = 0;
        if (partner->incoming.stream)
            receive(partner, partner->incoming.stream);
    }
    replication_offer(spirits);
}

void replication_end(Spirits *spirits)
{
    for (Partner *partner; (partner = spirits->partners); free(partner)) {
        spirits->partners = partner->next;
        node_buffered_close(&partner->outgoing);
        node_buffered_close(&partner->incoming);
    }
}
