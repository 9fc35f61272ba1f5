#include "enr/net/nats.h"

#include <nats/nats.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A message is: load (1), name of the sender, number of the call (8), bytes. */
enum {
    HEAD = 1 + NODE_NAME + 8,
    PIECE = 256 << 10,      /* a server accepts 1 MiB by default */
    MAX_WAITING = 64 << 20, /* received bytes that the loop has not processed; more are dropped */
    SUBJECT = 100
};

struct node_Bus {
    natsConnection *connection;
    natsSubscription *subscription;
    char network[SUBJECT - NODE_NAME - 10], me[NODE_NAME + 1];
    node_BusHandler take;
    void *user;
    uv_async_t arrived;
    uv_mutex_t lock;    /* for `waiting`, which the thread of the library fills */
    node_Bytes waiting; /* messages: length (4), bytes */
};

/* Runs in a thread of the library. */
static void on_message(natsConnection *connection, natsSubscription *subscription, natsMsg *message,
                       void *closure)
{
    node_Bus *bus = closure;
    size_t len = (size_t)natsMsg_GetDataLength(message);
    uint8_t size[4];
    (void)connection;
    (void)subscription;
    uv_mutex_lock(&bus->lock);
    if (len >= HEAD && bus->waiting.len < MAX_WAITING) {
        node_store_le(size, len, 4);
        node_bytes_append(&bus->waiting, size, 4);
        node_bytes_append(&bus->waiting, natsMsg_GetData(message), len);
    }
    uv_mutex_unlock(&bus->lock);
    uv_async_send(&bus->arrived);
    natsMsg_Destroy(message);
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
        char from[NODE_NAME + 1] = "";
        memcpy(from, message + 1, NODE_NAME);
        /* Answers go to a subject with this name, so it must not contain a command of NATS. */
        if (strspn(from, "0123456789abcdef") == NODE_NAME)
            bus->take(bus->user, (node_BusMessageType)message[0], from,
                      node_load_le(message + 1 + NODE_NAME, 8), message + HEAD, len - HEAD);
        at += 4 + len;
    }
    node_bytes_free(&messages);
}

static void subject_of(const node_Bus *bus, const char *name, char subject[SUBJECT])
{
    snprintf(subject, SUBJECT, "enr.%s.%.32s", bus->network, name);
}

/* The library connects in the background only if it can report success. */
static void on_connected(natsConnection *connection, void *closure)
{
    (void)connection;
    (void)closure;
}

static natsStatus connect_to(node_Bus *bus, const char *server)
{
    natsOptions *options = NULL;
    char subject[SUBJECT];
    subject_of(bus, bus->me, subject);
    natsStatus status = natsOptions_Create(&options);
    if (status == NATS_OK)
        status = natsOptions_SetURL(options, server);
    if (status == NATS_OK)
        status = natsOptions_SetMaxReconnect(options, -1);
    if (status == NATS_OK)
        status = natsOptions_SetReconnectWait(options, 250);
    if (status == NATS_OK)
        status = natsOptions_SetSendAsap(options, true);
    if (status == NATS_OK)
        status = natsOptions_SetRetryOnFailedConnect(options, true, on_connected, NULL);
    if (status == NATS_OK)
        status = natsConnection_Connect(&bus->connection, options);
    if (status == NATS_OK || status == NATS_NOT_YET_CONNECTED)
        status =
            natsConnection_Subscribe(&bus->subscription, bus->connection, subject, on_message, bus);
    natsOptions_Destroy(options);
    return status;
}

node_Bus *node_bus_open(uv_loop_t *loop, const char *server, const char *network, const char *me,
                        node_BusHandler take, void *user, const char **why)
{
    node_Bus *bus = node_alloc(1, sizeof *bus);
    bus->take = take;
    bus->user = user;
    snprintf(bus->network, sizeof bus->network, "%s", network);
    snprintf(bus->me, sizeof bus->me, "%s", me);
    uv_mutex_init(&bus->lock);
    uv_async_init(loop, &bus->arrived, on_arrived);
    bus->arrived.data = bus;
    natsStatus status = connect_to(bus, server);
    *why = status == NATS_OK ? NULL : natsStatus_GetText(status);
    return bus;
}

void node_bus_close(node_Bus *bus)
{
    if (!bus)
        return;
    if (bus->connection)
        natsConnection_FlushTimeout(bus->connection, 1000);
    natsSubscription_Destroy(bus->subscription);
    natsConnection_Destroy(bus->connection);
    bus->subscription = NULL;
    bus->connection = NULL;
}

void node_bus_free(node_Bus *bus)
{
    if (!bus)
        return;
    nats_Close(); /* waits for the threads of the library */
    uv_mutex_destroy(&bus->lock);
    node_bytes_free(&bus->waiting);
    free(bus);
}

void node_bus_send(node_Bus *bus, node_BusMessageType load, const char *to, uint64_t call,
                   const void *data, size_t len)
{
    char subject[SUBJECT];
    const uint8_t *from = data;
    subject_of(bus, to, subject);
    do {
        size_t now = len < PIECE ? len : PIECE;
        node_Bytes message = {0};
        uint8_t number[8];
        node_store_le(number, call, 8);
        node_bytes_append(&message, &(uint8_t){(uint8_t)load}, 1);
        node_bytes_append(&message, bus->me, NODE_NAME);
        node_bytes_append(&message, number, sizeof number);
        node_bytes_append(&message, from, now);
        /* What cannot be sent is lost, as in any network. */
        (void)natsConnection_Publish(bus->connection, subject, message.data, (int)message.len);
        node_bytes_free(&message);
        from += now;
        len -= now;
    } while (len);
}
