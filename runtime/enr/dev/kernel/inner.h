/* The parts of the simulated kernel. */
#ifndef ENR_KERNEL_INNER_H
#define ENR_KERNEL_INNER_H

#include "enr/dev/kernel/kernel.h"

/* Makes tasks poll again, because something may have changed on a machine. */
void kernel_wake_pollers(kernel_World *world, uint32_t machine);

/* ---- network.c ---- */

typedef struct kernel_Network {
    kernel_World *world;
    int listener; /* guests connect to it instead of to another machine */
    struct kernel_Connection *connections;
    struct kernel_Packet *datagrams;          /* ordered by their time of arrival */
    uint64_t busy_until[KERNEL_MAX_MACHINES]; /* each machine's uplink */
    uint64_t due;                             /* when kernel_network_deliver has work to do */
} kernel_Network;

bool kernel_network_open(kernel_Network *network, kernel_World *world); /* sets errno on failure */
void kernel_network_close(kernel_Network *network);
void kernel_network_send(
    kernel_Network *network); /* sends kernel_World.datagram, if it is pending */
/* Takes the new connections, and the bytes that guests have written to connections. */
void kernel_network_collect(kernel_Network *network);
void kernel_network_deliver(kernel_Network *network);

/* ---- disk.c ---- */

/* The durable contents of a machine's files. A zeroed struct is an empty disk. */
typedef struct kernel_Disk {
    struct kernel_File *files;
} kernel_Disk;

/* Makes a file durable, or all files below a directory. */
void kernel_disk_sync(kernel_Disk *disk, const char *path);
/* Replaces each file below `directory` with a mix of its durable and its current sectors. */
void kernel_disk_tear(kernel_Disk *disk, const char *directory, sim_Random *random);
void kernel_disk_free(kernel_Disk *disk);

#endif
