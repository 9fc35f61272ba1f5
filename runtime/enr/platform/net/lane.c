/* Reliable delivery across connections, with cumulative acknowledgments.

   A connection delivers in order, and each new connection starts with the oldest unacknowledged
   message. The receiver can therefore accept messages from several connections at once, and only
   has to discard the numbers that it has seen. A gap means that the sender has dropped messages. */
#include "enr/platform/net/link_internal.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Field offsets in a record. */
enum { ACK = 1, NUMBER = ACK + 8, TYPE = NUMBER + 8 };

enum {
    MAX_OWED_BYTES = 64 << 10, /* received bytes are acknowledged at once beyond this amount */
    STALL_TIMEOUT_MS = 5000,
    /* A peer that keeps sending must acknowledge within this time, plus the time that the data
       ahead of the acknowledgment takes at the minimum rate. */
    ACK_TIMEOUT_MS = 30000,
    MIN_BYTES_PER_MS = 8
};

struct LaneMessage {
    LaneMessage *next;
    uint64_t number, tick;
    size_t len;
    uint8_t record[];
};

/* If sending fails, the stream closes, and the next connection retransmits the message. */
static void transmit(Lane *lane, LaneMessage *message)
{
    node_store_le(message->record + ACK, lane->delivered, 8);
    node_stream_send(lane->current->stream, message->record, message->len);
    lane->owed_bytes = 0;
    if (message->number > lane->transmitted)
        lane->transmitted = message->number;
}

static void acknowledge(Lane *lane)
{
    uint8_t record[NUMBER] = {RECORD_ACK};
    node_store_le(record + ACK, lane->delivered, 8);
    node_stream_send(lane->current->stream, record, sizeof record);
    lane->owed_bytes = 0;
}

void lane_send(Lane *lane, uint64_t tick, uint8_t type, const void *data, size_t len)
{
    assert(len <= NODE_LINK_MAX_BYTES);
    LaneMessage *message = node_alloc(1, sizeof *message + LANE_HEADER_BYTES + len);
    message->number = ++lane->queued;
    message->tick = tick;
    message->len = LANE_HEADER_BYTES + len;
    message->record[0] = RECORD_DATA;
    node_store_le(message->record + NUMBER, message->number, 8);
    message->record[TYPE] = type;
    if (len)
        memcpy(message->record + LANE_HEADER_BYTES, data, len);
    *(lane->first ? &lane->last->next : &lane->first) = message;
    lane->last = message;
    lane->backlog += sizeof *message + message->len;
    if (lane->current)
        transmit(lane, message);
}

void lane_connect(Lane *lane, Connection *connection)
{
    lane->current = connection;
    lane->generation = connection->generation;
    lane->seen_bytes = 0;
    lane->silent_ticks = 0;
    lane->unacknowledged_ticks = lane->bytes_meanwhile = 0;
    for (LaneMessage *message = lane->first; message; message = message->next)
        transmit(lane, message);
}

void lane_drop(Lane *lane, uint64_t number)
{
    while (lane->first && lane->first->number <= number) {
        LaneMessage *message = lane->first;
        lane->first = message->next;
        lane->backlog -= sizeof *message + message->len;
        lane->unacknowledged_ticks = lane->bytes_meanwhile = 0;
        free(message);
    }
}

bool lane_expire(Lane *lane, uint64_t tick)
{
    const uint64_t retention = NODE_LINK_RETENTION_MS / LINK_TICK_MS;
    size_t before = lane->backlog;
    if (lane->current || tick - lane->lost_at <= retention)
        return false;
    while (lane->first && tick - lane->first->tick > retention)
        lane_drop(lane, lane->first->number);
    return lane->backlog != before;
}

LaneResult lane_receive(Lane *lane, const uint8_t *record, size_t len)
{
    bool is_data = record[0] == RECORD_DATA;
    if (is_data ? len < LANE_HEADER_BYTES : len != NUMBER)
        return LANE_INVALID;
    uint64_t acknowledged = node_load_le(record + ACK, 8);
    if (acknowledged > lane->transmitted)
        return LANE_INVALID;
    lane_drop(lane, acknowledged);
    if (!is_data)
        return LANE_NOTHING;
    uint64_t number = node_load_le(record + NUMBER, 8);
    bool is_new = number > lane->delivered;
    if (is_new)
        lane->delivered = number;
    lane->owed_bytes += len;
    if (lane->current && lane->owed_bytes >= MAX_OWED_BYTES)
        acknowledge(lane);
    return is_new ? LANE_MESSAGE : LANE_NOTHING;
}

/* The acknowledgment of the oldest message follows that message and the peer's own backlog, which
   is at most NODE_STREAM_MAX_BYTES. */
static bool is_ack_overdue(const Lane *lane)
{
    uint64_t ahead = lane->bytes_meanwhile;
    if (ahead > NODE_STREAM_MAX_BYTES)
        ahead = NODE_STREAM_MAX_BYTES;
    return lane->first && lane->unacknowledged_ticks * LINK_TICK_MS >
                              ACK_TIMEOUT_MS + (lane->first->len + ahead) / MIN_BYTES_PER_MS;
}

bool lane_tick(Lane *lane)
{
    if (!lane->current)
        return true;
    const node_Stream *stream = lane->current->stream;
    bool has_received = node_stream_received(stream) != lane->seen_bytes;
    if (lane->first) {
        lane->unacknowledged_ticks++;
        lane->bytes_meanwhile += node_stream_received(stream) - lane->seen_bytes;
    }
    lane->seen_bytes = node_stream_received(stream);
    /* A large message can take longer than the stall timeout to arrive. Repeating the last
       acknowledgment shows the sender that the connection is making progress. */
    if (lane->owed_bytes || (has_received && node_stream_is_receiving(stream)))
        acknowledge(lane);
    lane->silent_ticks = has_received || !lane->first ? 0 : lane->silent_ticks + 1;
    return lane->silent_ticks <= STALL_TIMEOUT_MS / LINK_TICK_MS && !is_ack_overdue(lane);
}
