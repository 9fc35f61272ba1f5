#include "enr/platform/net/nats.h"

#include "util/load.h"

#include <nats/nats.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Message layout: type (1 byte), sender's name, stream id (8 bytes), payload. */
enum {
    HEADER_BYTES = 1 + NODE_ID + 8,
    MAX_CHUNK_BYTES = 256 << 10, /* below the NATS server's default limit of 1 MiB */
    MAX_QUEUED_BYTES = 64 << 20, /* queued input beyond this is dropped */
    SUBJECT_BYTES = 100,
    CHECK_INTERVAL_MS = 5000
};

/* clang-format off */
#define NATS_FUNCTIONS(F) \
    F(Connection_Connect) F(Connection_Destroy) F(Connection_FlushTimeout) F(Connection_Publish) \
    F(Connection_Status) F(Connection_Subscribe) F(Msg_Destroy) F(Msg_GetData) \
    F(Msg_GetDataLength) F(Options_Create) F(Options_Destroy) F(Options_SetMaxReconnect) \
    F(Options_SetReconnectWait) F(Options_SetRetryOnFailedConnect) F(Options_SetSendAsap) \
    F(Options_SetURL) F(Status_GetText) F(Subscription_Destroy) F(Subscription_SetOnCompleteCB)
/* clang-format on */

typedef struct Nats {
#define F(name) __typeof__(nats##name) *name;
    NATS_FUNCTIONS(F)
#undef F
} Nats;

struct node_Bus {
    Nats nats;
    bool is_loaded;
    natsConnection *connection;
    natsSubscription *subscription;
    char network[SUBJECT_BYTES - NODE_ID - 10], me[NODE_ID + 1];
    node_BusHandlers handlers;
    uv_timer_t check;
    bool is_down;       /* as last reported */
    bool is_delivering; /* on_message may be running until `delivered` is posted */
    uv_sem_t delivered;
    uv_async_t arrived;
    uv_mutex_t lock;    /* protects `waiting`, which a NATS thread appends to */
    node_Bytes waiting; /* messages: length (4), bytes */
};

/* Runs in a thread of the NATS client. */
static void on_message(natsConnection *connection, natsSubscription *subscription, natsMsg *message,
                       void *closure)
{
    node_Bus *bus = closure;
    size_t len = (size_t)bus->nats.Msg_GetDataLength(message);
    uint8_t size[4];
    (void)connection;
    (void)subscription;
    uv_mutex_lock(&bus->lock);
    if (len >= HEADER_BYTES && bus->waiting.len < MAX_QUEUED_BYTES) {
        node_store_le(size, len, 4);
        node_bytes_append(&bus->waiting, size, 4);
        node_bytes_append(&bus->waiting, bus->nats.Msg_GetData(message), len);
    }
    uv_mutex_unlock(&bus->lock);
    uv_async_send(&bus->arrived);
    bus->nats.Msg_Destroy(message);
}

/* Runs in the same thread, after the last call of on_message. */
static void on_complete(void *closure)
{
    uv_sem_post(&((node_Bus *)closure)->delivered);
}

static void on_arrived(uv_async_t *arrived)
{
    node_Bus *bus = arrived->data;
    uv_mutex_lock(&bus->lock);
    node_Bytes messages = bus->waiting;
    bus->waiting = (node_Bytes){0};
    uv_mutex_unlock(&bus->lock);
    for (size_t at = 0; at < messages.len;) {
        size_t len = node_load_le(messages.data + at, 4);
        const uint8_t *message = messages.data + at + 4;
        char from[NODE_ID + 1] = "";
        memcpy(from, message + 1, NODE_ID);
        /* Validate the sender's name. It becomes part of the NATS subject when this node replies,
           so an arbitrary name could inject NATS protocol commands. */
        if (strspn(from, "0123456789abcdef") == NODE_ID)
            bus->handlers.on_message(bus->handlers.user, (node_BusMessageType)message[0], from,
                                     node_load_le(message + 1 + NODE_ID, 8), message + HEADER_BYTES,
                                     len - HEADER_BYTES);
        at += 4 + len;
    }
    node_bytes_free(&messages);
}

/* The NATS client has no callback for a connection that has never succeeded. */
static void check_connection(uv_timer_t *timer)
{
    node_Bus *bus = timer->data;
    bool is_down = bus->nats.Connection_Status(bus->connection) != NATS_CONN_STATUS_CONNECTED;
    if (is_down != bus->is_down)
        bus->handlers.on_change(bus->handlers.user, !is_down);
    bus->is_down = is_down;
}

static void subject_of(const node_Bus *bus, const char *name, char subject[SUBJECT_BYTES])
{
    snprintf(subject, SUBJECT_BYTES, "enr.%s.%.32s", bus->network, name);
}

/* Does nothing, but must be registered: without this callback, the NATS client does not retry its
   first connection in the background. */
static void on_connected(natsConnection *connection, void *closure)
{
    (void)connection;
    (void)closure;
}

static natsStatus connect_to(node_Bus *bus, const char *server)
{
    natsOptions *options = NULL;
    char subject[SUBJECT_BYTES];
    subject_of(bus, bus->me, subject);
    natsStatus status = bus->nats.Options_Create(&options);
    if (status == NATS_OK)
        status = bus->nats.Options_SetURL(options, server);
    if (status == NATS_OK)
        status = bus->nats.Options_SetMaxReconnect(options, -1);
    if (status == NATS_OK)
        status = bus->nats.Options_SetReconnectWait(options, 250);
    if (status == NATS_OK)
        status = bus->nats.Options_SetSendAsap(options, true);
    if (status == NATS_OK)
        status = bus->nats.Options_SetRetryOnFailedConnect(options, true, on_connected, NULL);
    if (status == NATS_OK)
        status = bus->nats.Connection_Connect(&bus->connection, options);
    if (status == NATS_OK || status == NATS_NOT_YET_CONNECTED)
        status = bus->nats.Connection_Subscribe(&bus->subscription, bus->connection, subject,
                                                on_message, bus);
    if (status == NATS_OK)
        status = bus->nats.Subscription_SetOnCompleteCB(bus->subscription, on_complete, bus);
    bus->is_delivering = status == NATS_OK;
    bus->nats.Options_Destroy(options);
    return status;
}

/* The library's name changes with each minor version, although these functions do not. It stays
   loaded, because its threads outlive the bus. */
static bool load_nats(Nats *nats)
{
    enum { OLDEST_MINOR = 4, NEWEST_MINOR = 30 };
    static const LoadFunction functions[] = {
#define F(name) LOAD_FUNCTION(nats##name, Nats, name),
        NATS_FUNCTIONS(F)
#undef F
    };
    for (int minor = NEWEST_MINOR; minor >= OLDEST_MINOR; minor--) {
        char name[32];
        const char *why;
        snprintf(name, sizeof name, "libnats.so.3.%d", minor);
        if (load_library((const char *[]){name, NULL}, functions,
                         sizeof functions / sizeof *functions, nats, true, &why))
            return true;
    }
    return false;
}

node_Bus *node_bus_open(uv_loop_t *loop, const char *server, const char *network, const char *me,
                        node_BusHandlers handlers, const char **why)
{
    node_Bus *bus = node_alloc(1, sizeof *bus);
    bus->handlers = handlers;
    snprintf(bus->network, sizeof bus->network, "%s", network);
    snprintf(bus->me, sizeof bus->me, "%s", me);
    uv_mutex_init(&bus->lock);
    uv_sem_init(&bus->delivered, 0);
    uv_async_init(loop, &bus->arrived, on_arrived);
    uv_timer_init(loop, &bus->check);
    bus->arrived.data = bus->check.data = bus;
    *why = "the library libnats is not installed";
    if (!(bus->is_loaded = load_nats(&bus->nats)))
        return bus;
    natsStatus status = connect_to(bus, server);
    *why = status == NATS_OK ? NULL : bus->nats.Status_GetText(status);
    if (status == NATS_OK)
        uv_timer_start(&bus->check, check_connection, CHECK_INTERVAL_MS, CHECK_INTERVAL_MS);
    return bus;
}

void node_bus_close(node_Bus *bus)
{
    if (!bus || !bus->is_loaded)
        return;
    uv_timer_stop(&bus->check);
    if (bus->connection)
        bus->nats.Connection_FlushTimeout(bus->connection, 1000);
    bus->nats.Subscription_Destroy(bus->subscription);
    if (bus->is_delivering)
        uv_sem_wait(&bus->delivered);
    bus->nats.Connection_Destroy(bus->connection);
    bus->is_delivering = false;
    bus->subscription = NULL;
    bus->connection = NULL;
}

/* Does not call nats_Close. It would stop the thread that frees messages before the client's other
   threads have handed over their last messages. */
void node_bus_free(node_Bus *bus)
{
    if (!bus)
        return;
    uv_sem_destroy(&bus->delivered);
    uv_mutex_destroy(&bus->lock);
    node_bytes_free(&bus->waiting);
    free(bus);
}

void node_bus_send(node_Bus *bus, node_BusMessageType type, const char *to, uint64_t stream_id,
                   const void *data, size_t len)
{
    char subject[SUBJECT_BYTES];
    const uint8_t *from = data;
    if (!bus->connection)
        return;
    subject_of(bus, to, subject);
    do {
        size_t chunk = len < MAX_CHUNK_BYTES ? len : MAX_CHUNK_BYTES;
        node_Bytes message = {0};
        uint8_t number[8];
        node_store_le(number, stream_id, 8);
        node_bytes_append(&message, &(uint8_t){(uint8_t)type}, 1);
        node_bytes_append(&message, bus->me, NODE_ID);
        node_bytes_append(&message, number, sizeof number);
        node_bytes_append(&message, from, chunk);
        /* Errors are ignored: the protocols above this transport tolerate loss. */
        (void)bus->nats.Connection_Publish(bus->connection, subject, message.data,
                                           (int)message.len);
        node_bytes_free(&message);
        from += chunk;
        len -= chunk;
    } while (len);
}
