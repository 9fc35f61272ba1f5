/* The network between the machines. A datagram is delayed or lost. A connection runs through the
   kernel, which holds back its bytes for as long as TCP would have to retransmit them. */
#include "enr/base/common/bytes.h"
#include "enr/dev/kernel/inner.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
    LATENCY_US = 400,
    JITTER_US = 1000,
    LARGE_SEGMENT_BYTES = 48 << 10,
    WINDOW_BYTES = 256 << 10,
    /* The limits of the retransmission timeout, and the time after which a connection is given up,
       are those of Linux; see tcp(7). */
    MIN_RTO_US = 200 * KERNEL_MS,
    MAX_RTO_US = 120 * KERNEL_SECOND,
    GIVE_UP_US = 900 * KERNEL_SECOND,
    MAX_CONNECTIONS = 2000
};

/* A datagram, or a segment of a connection. An empty segment ends its direction. */
typedef struct kernel_Packet {
    struct kernel_Packet *next;
    uint64_t sent_at, due;
    kernel_Name name; /* only for a datagram; see kernel_Datagram */
    size_t len, delivered;
    char data[];
} Packet;

/* One end of a connection, with the segments that it has sent. */
typedef struct End {
    int fd; /* -1 for the passive end until the first segment, a SYN, has arrived */
    uint32_t machine;
    Packet *first, *last;
    size_t queued_bytes;
    bool has_closed; /* nothing more is read from `fd` */
    bool is_blocked; /* the other end's socket is full */
} End;

typedef struct kernel_Connection {
    struct kernel_Connection *next;
    kernel_Name name; /* of the active end */
    End ends[2];      /* the active end comes first */
} Connection;

/* ---- routes ---- */

/* An address that no machine has leads nowhere, which KERNEL_ROUTER stands for. */
static uint32_t destination_of(const kernel_World *world, const kernel_Name *name)
{
    if (name->remote.ip >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET)
        return name->machine;
    for (uint32_t i = 0; i < KERNEL_MAX_MACHINES; i++)
        if (world->machines[i].ip == name->remote.ip)
            return i;
    return KERNEL_ROUTER;
}

static bool is_connected(const kernel_Faults *machine)
{
    return !machine->is_off && !machine->is_suspended && !machine->is_unplugged;
}

static bool is_lost(kernel_World *world, uint32_t from, uint32_t to)
{
    if (from == to || from == KERNEL_ROUTER || to == KERNEL_ROUTER)
        return from != to;
    const kernel_Faults *a = &world->machines[from].faults, *b = &world->machines[to].faults;
    bool is_cut =
        !is_connected(a) || !is_connected(b) || (a->side != b->side && (a->is_mute || b->is_deaf));
    if (!is_cut && sim_below(&world->random, 1000000) >= a->loss_ppm + b->loss_ppm)
        return false;
    world->machines[from].dropped_packets++;
    world->machines[to].dropped_packets++;
    return true;
}

static uint64_t delay_us(kernel_World *world, uint32_t from, uint32_t to)
{
    if (from == to || to == KERNEL_ROUTER)
        return 0;
    const kernel_Faults *a = &world->machines[from].faults, *b = &world->machines[to].faults;
    return LATENCY_US + a->latency_us + b->latency_us +
           sim_below(&world->random, JITTER_US + a->jitter_us + b->jitter_us);
}

static Packet *new_packet(kernel_Network *network, uint64_t due, const void *data, size_t len)
{
    Packet *packet = node_alloc(1, sizeof *packet + len);
    *packet = (Packet){.sent_at = network->world->now, .due = due, .len = len};
    memcpy(packet->data, data, len);
    network->due = due < network->due ? due : network->due;
    return packet;
}

/* Returns a socket that looks like the sender `name` to a guest, and is connected to the socket
   that is bound to the destination. Returns -1 if there is none. */
static int reach(const kernel_World *world, const kernel_Name *name, int type)
{
    const kernel_Name from = kernel_name(world, KERNEL_ROUTER, name->local, name->remote);
    kernel_Name to =
        kernel_name(world, destination_of(world, name), name->remote, (kernel_Endpoint){0});
    int fd = socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    bool is_bound = bind(fd, (const struct sockaddr *)&from, sizeof from) == 0;
    for (int tries = 0; is_bound && tries < 2; tries++, to.local.ip = INADDR_ANY)
        if (connect(fd, (const struct sockaddr *)&to, sizeof to) == 0)
            return fd;
    close(fd);
    return -1;
}

/* ---- datagrams ---- */

void kernel_network_send(kernel_Network *network)
{
    kernel_World *world = network->world;
    kernel_Datagram *datagram = &world->datagram;
    if (!datagram->is_pending)
        return;
    datagram->is_pending = false;
    uint32_t from = datagram->name.machine, to = destination_of(world, &datagram->name);
    if (is_lost(world, from, to) || (from != to && world->machines[to].faults.drops_datagrams))
        return;
    Packet *packet =
        new_packet(network, world->now + delay_us(world, from, to), datagram->data, datagram->len);
    Packet **at = &network->datagrams;
    while (*at && (*at)->due <= packet->due)
        at = &(*at)->next;
    packet->name = datagram->name;
    packet->next = *at;
    *at = packet;
}

static void deliver_datagrams(kernel_Network *network)
{
    kernel_World *world = network->world;
    for (Packet *packet; (packet = network->datagrams) && packet->due <= world->now; free(packet)) {
        int fd = reach(world, &packet->name, SOCK_DGRAM);
        network->datagrams = packet->next;
        if (fd < 0)
            continue;
        send(fd, packet->data, packet->len, MSG_NOSIGNAL); /* a full socket drops it */
        close(fd);
        kernel_wake_pollers(world, destination_of(world, &packet->name));
    }
}

/* ---- connections ---- */

/* Unless the bandwidth is limited, time does not depend on sizes. */
static void enqueue(kernel_Network *network, End *from, const End *to, const void *data, size_t len)
{
    kernel_World *world = network->world;
    uint64_t limit = world->machines[from->machine].faults.bytes_per_s;
    if (!limit && to->machine != KERNEL_ROUTER)
        limit = world->machines[to->machine].faults.incoming_bytes_per_s;
    uint64_t *busy_until = &network->busy_until[from->machine];
    *busy_until = (*busy_until > world->now ? *busy_until : world->now) +
                  (limit ? len * KERNEL_SECOND / limit : 0);
    Packet *packet =
        new_packet(network, *busy_until + delay_us(world, from->machine, to->machine), data, len);
    *(from->first ? &from->last->next : &from->first) = packet;
    from->last = packet;
    from->queued_bytes += len;
}

static void dequeue(End *from)
{
    Packet *packet = from->first;
    from->first = packet->next;
    from->queued_bytes -= packet->len;
    free(packet);
}

static void abandon(End *from)
{
    while (from->first)
        dequeue(from);
    from->has_closed = true;
    from->is_blocked = false;
}

static void accept_connections(kernel_Network *network)
{
    kernel_Name name;
    for (int fd; (fd = accept4(network->listener, (struct sockaddr *)&name,
                               &(socklen_t){sizeof name}, SOCK_NONBLOCK | SOCK_CLOEXEC)) >= 0;) {
        Connection *connection = node_alloc(1, sizeof *connection);
        *connection = (Connection){network->connections,
                                   name,
                                   {{.fd = fd, .machine = name.machine},
                                    {.fd = -1, .machine = destination_of(network->world, &name)}}};
        network->connections = connection;
        enqueue(network, &connection->ends[0], &connection->ends[1], "", 0);
    }
}

static bool wants_bytes(const End *end)
{
    return end->fd >= 0 && !end->has_closed && end->queued_bytes < WINDOW_BYTES;
}

/* Everything that has been written becomes one segment. */
static void read_segments(kernel_Network *network, End *from, const End *to)
{
    char data[WINDOW_BYTES];
    while (wants_bytes(from)) {
        ssize_t len = read(from->fd, data, sizeof data);
        if (len < 0 && errno == EAGAIN)
            break;
        from->has_closed = len <= 0;
        enqueue(network, from, to, data, len > 0 ? (size_t)len : 0);
        if (len > LARGE_SEGMENT_BYTES) /* the socket may have been full */
            kernel_wake_pollers(network->world, from->machine);
    }
}

void kernel_network_collect(kernel_Network *network)
{
    struct pollfd fds[1 + 2 * MAX_CONNECTIONS], *fd = fds;
    *fd++ = (struct pollfd){network->listener, POLLIN, 0};
    for (const Connection *at = network->connections; at && fd < fds + 2 * MAX_CONNECTIONS;
         at = at->next)
        for (int i = 0; i < 2; i++) {
            int events =
                (wants_bytes(&at->ends[i]) ? POLLIN : 0) | (at->ends[!i].is_blocked ? POLLOUT : 0);
            *fd++ = (struct pollfd){events ? at->ends[i].fd : -1, (short)events, 0};
        }
    const struct pollfd *end = fd;
    if (poll(fds, (nfds_t)(end - fds), 0) <= 0)
        return;
    fd = fds + 1;
    for (Connection *at = network->connections; fd < end; at = at->next)
        for (int i = 0; i < 2; i++, fd++) {
            if (fd->revents & ~POLLOUT)
                read_segments(network, &at->ends[i], &at->ends[!i]);
            if (fd->revents & ~POLLIN && at->ends[!i].is_blocked) {
                at->ends[!i].is_blocked = false;
                network->due = network->world->now;
            }
        }
    if (fds->revents)
        accept_connections(network);
}

static bool has_moved(const kernel_World *world, const Connection *connection)
{
    const kernel_Name *name = &connection->name;
    return world->machines[name->machine].ip != name->local.ip ||
           destination_of(world, name) != connection->ends[1].machine;
}

/* A segment also needs its acknowledgment. The timeout doubles with each loss. */
static bool must_retransmit(kernel_World *world, const Connection *connection, const End *from,
                            const End *to)
{
    Packet *packet = from->first;
    uint64_t waited = world->now - packet->sent_at;
    if (!has_moved(world, connection) && !is_lost(world, from->machine, to->machine) &&
        !is_lost(world, to->machine, from->machine))
        return false;
    packet->due = world->now + (waited < MIN_RTO_US   ? MIN_RTO_US
                                : waited > MAX_RTO_US ? MAX_RTO_US
                                                      : waited);
    return true;
}

/* Passes the first segment to its receiver. Returns false if the connection is reset. */
static bool deliver_segment(kernel_World *world, const kernel_Name *name, End *from, End *to)
{
    Packet *packet = from->first;
    kernel_wake_pollers(world, to->machine);
    if (to->fd < 0) {
        if ((to->fd = reach(world, name, SOCK_STREAM)) < 0)
            return false;
    } else if (!packet->len) {
        shutdown(to->fd, SHUT_WR);
    } else {
        ssize_t len = send(to->fd, packet->data + packet->delivered,
                           packet->len - packet->delivered, MSG_NOSIGNAL);
        if (len < 0 && errno != EAGAIN) {
            abandon(from); /* what the receiver sent before it closed still arrives */
            return true;
        }
        packet->delivered += len > 0 ? (size_t)len : 0;
    }
    if (!(from->is_blocked = packet->delivered < packet->len))
        dequeue(from);
    return true;
}

/* Returns false once the connection has ended. */
static bool deliver_segments(kernel_Network *network, Connection *connection)
{
    kernel_World *world = network->world;
    End *ends = connection->ends;
    for (int i = 0; i < 2; i++) {
        End *from = &ends[i], *to = &ends[!i];
        while (from->first && !from->is_blocked && from->first->due <= world->now)
            if (must_retransmit(world, connection, from, to)
                    ? world->now - from->first->sent_at > GIVE_UP_US
                    : !deliver_segment(world, &connection->name, from, to))
                return false;
        if (from->first && !from->is_blocked && from->first->due < network->due)
            network->due = from->first->due;
    }
    return !ends[0].has_closed || !ends[1].has_closed || ends[0].first || ends[1].first;
}

static void remove_connection(kernel_Network *network, Connection **link)
{
    Connection *connection = *link;
    *link = connection->next;
    for (End *end = connection->ends; end < connection->ends + 2; end++) {
        abandon(end);
        if (end->fd >= 0)
            close(end->fd);
        kernel_wake_pollers(network->world, end->machine);
    }
    free(connection);
}

void kernel_network_deliver(kernel_Network *network)
{
    bool has_full_window = false;
    for (const Connection *at = network->connections; at; at = at->next)
        has_full_window |=
            at->ends[0].queued_bytes >= WINDOW_BYTES || at->ends[1].queued_bytes >= WINDOW_BYTES;
    deliver_datagrams(network);
    network->due = network->datagrams ? network->datagrams->due : KERNEL_NEVER;
    for (Connection **link = &network->connections; *link;)
        if (deliver_segments(network, *link))
            link = &(*link)->next;
        else
            remove_connection(network, link);
    if (has_full_window) /* it may have opened */
        kernel_network_collect(network);
}

bool kernel_network_open(kernel_Network *network, kernel_World *world)
{
    const kernel_Name name =
        kernel_name(world, KERNEL_ROUTER, (kernel_Endpoint){0}, (kernel_Endpoint){0});
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    *network = (kernel_Network){.world = world, .listener = fd, .due = KERNEL_NEVER};
    return fd >= 0 && bind(fd, (const struct sockaddr *)&name, sizeof name) == 0 &&
           listen(fd, SOMAXCONN) == 0;
}

void kernel_network_close(kernel_Network *network)
{
    while (network->connections)
        remove_connection(network, &network->connections);
    for (Packet *packet; (packet = network->datagrams); free(packet))
        network->datagrams = packet->next;
    if (network->world)
        close(network->listener);
}
