/* The memory that the simulated kernel shares with its guests. See docs/enr/design/architecture.md.

   A guest is an ordinary process that has loaded the shim (dev/shim/). Each of its threads is a
   task. Only one task runs at a time, and only while the kernel waits for it, so the running
   task may read and write all of this memory without locks. */
#ifndef ENR_KERNEL_WORLD_H
#define ENR_KERNEL_WORLD_H

#include "enr/dev/sim/random.h"

#include <limits.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The environment variable with the path of the file that contains the kernel_World. */
#define KERNEL_VARIABLE "ENR_SIMULATION"
/* A program that starts with this variable moves to the machine with that number. */
#define KERNEL_MACHINE_VARIABLE "ENR_SIMULATED_MACHINE"
#define KERNEL_NEVER UINT64_MAX
#define KERNEL_EPOCH_S UINT64_C(1798761600) /* Unix time at the start of every run: 2027-01-01 */
#define KERNEL_SUBNET UINT32_C(0x0a4d0000)  /* machine N starts as 10.77.0.N */

enum {
    KERNEL_MS = 1000, /* all times are in microseconds */
    KERNEL_SECOND = 1000 * KERNEL_MS,
    KERNEL_MAX_TASKS = 1024,
    KERNEL_MAX_MACHINES = 16,
    KERNEL_HOME = 0, /* the machine of the first guest, which directs the others */
    KERNEL_ROUTER = KERNEL_MAX_MACHINES, /* in a kernel_Name, stands for the kernel itself */
    KERNEL_MEMORY_MB = 8192,             /* of every machine */
    KERNEL_PROCESSORS = 4,
    KERNEL_VARIABLES = 3,
    KERNEL_DATAGRAM_BYTES = 65507,
    KERNEL_MAILBOX_BYTES = 4096
};

/* A guest injects a fault by setting a field. It takes effect when that guest next waits. A healthy
   machine has all zeros. */
typedef struct kernel_Faults {
    /* Cutting the power kills the machine's processes, and tears its unsynced writes. */
    bool is_off;
    bool is_suspended; /* nothing runs, no packet arrives, and the monotonic clock stops */
    int64_t clock_error_us;

    bool is_unplugged;
    bool drops_datagrams; /* from other machines, like a firewall */
    /* Packets between different sides are dropped if the sender is mute or the receiver is deaf. */
    uint32_t side;
    bool is_deaf, is_mute;
    uint64_t latency_us, jitter_us; /* a packet gets the delays and the losses of both ends */
    uint32_t loss_ppm;
    uint64_t bytes_per_s;          /* limits outgoing TCP traffic */
    uint64_t incoming_bytes_per_s; /* from each sender that has no limit of its own */

    bool is_disk_full;
    bool is_disk_broken; /* fsync fails with EIO */
    uint64_t sync_us;    /* added to the mean duration of fsync */
} kernel_Faults;

typedef struct kernel_Machine {
    kernel_Faults faults;
    uint32_t ip; /* in host byte order; a guest may change it, which cuts the open connections */
    /* The directory that a power cut damages, or "". What it contains at first is durable. */
    char disk[PATH_MAX];
    /* A directory on that disk, or "". The kernel tears its unsynced writes, and clears the field.
       This is a power cut for one of several nodes that share a machine. */
    char directory_to_tear[PATH_MAX];

    /* The kernel and the shim maintain the remaining fields. */
    uint64_t dropped_packets, refused_writes, syncs;
    uint64_t blocking_syncs; /* by a thread that also runs an event loop */
    bool was_off, had_disk;
    uint64_t boots, booted_at, suspended_us;
    uint16_t ports; /* counts the ephemeral ports */
} kernel_Machine;

/* Why a task has passed the turn to the kernel. */
typedef enum kernel_Request {
    KERNEL_SLEEP,  /* until its deadline, or until it is marked runnable */
    KERNEL_POLL,   /* the same, or until something happens on its `network` */
    KERNEL_LOCK,   /* the same, or until another thread of its process has run */
    KERNEL_SEND,   /* it needs kernel_World.datagram for the next one */
    KERNEL_SYNC,   /* makes the file kernel_World.path durable, or the whole disk if it is "" */
    KERNEL_SIGNAL, /* it has sent a signal, or spawned a process */
    KERNEL_EXIT    /* the thread has ended */
} kernel_Request;

typedef struct kernel_Task {
    atomic_uint turn; /* a futex, which is 1 while the task may run */
    bool is_used, is_runnable, is_stopped;
    bool has_event_loop; /* it has waited in epoll */
    bool has_worked;     /* the program has run since the last turn, and not just the shim */
    kernel_Request request;
    uint64_t deadline;
    uint64_t worked_at, next_poll; /* see back_off in kernel.c */
    pid_t pid;
    pthread_t thread;
    uint32_t machine;
    /* The machine of the sockets and the processes that the task creates. Changing it corresponds
       to setns(2). Through pipes and Unix sockets, a task may talk only to processes on this
       machine, unless it is KERNEL_HOME. */
    uint32_t network;
    const void *condition;                   /* the condition variable that it waits for, or NULL */
    void *(*start)(void *), *start_argument; /* of a new thread */
} kernel_Task;

typedef struct kernel_Endpoint {
    uint32_t ip; /* in host byte order, like the port */
    uint32_t port;
} kernel_Endpoint;

/* A guest's Internet socket is a Unix socket with this abstract address; see unix(7). */
typedef struct kernel_Name {
    sa_family_t family;
    char tag[6];    /* starts with a NUL */
    uint32_t world; /* kernel_World.id */
    uint32_t machine;
    kernel_Endpoint local;
    kernel_Endpoint remote; /* only for the active end of a connection */
} kernel_Name;

typedef struct kernel_Datagram {
    bool is_pending;  /* the kernel has yet to send it */
    kernel_Name name; /* of the sender, with the destination in `remote` */
    size_t len;
    char data[KERNEL_DATAGRAM_BYTES];
} kernel_Datagram;

typedef struct kernel_World {
    atomic_uint turn; /* a futex, which is 1 while the kernel may run */
    bool is_probe;    /* the task is only to show that it is alive, by passing the turn back */
    atomic_bool is_spawning; /* a new process may not have a task yet */
    pid_t pid;               /* of the kernel */
    uint32_t id;             /* keeps apart the sockets of simulations that run at the same time */
    char variables[KERNEL_VARIABLES][PATH_MAX + 20]; /* of every guest, as NAME=VALUE */
    uint64_t now;
    sim_Random random;
    uint32_t current;    /* the index of the task that runs */
    uint32_t task_count; /* no task beyond it is used */
    kernel_Task tasks[KERNEL_MAX_TASKS];
    kernel_Machine machines[KERNEL_MAX_MACHINES];
    kernel_Datagram datagram;
    char path[PATH_MAX];
    char mailbox[KERNEL_MAILBOX_BYTES]; /* see kernel_Run */
} kernel_World;

static inline kernel_Name kernel_name(const kernel_World *world, uint32_t machine,
                                      kernel_Endpoint local, kernel_Endpoint remote)
{
    return (kernel_Name){AF_UNIX, "\0enr", world->id, machine, local, remote};
}

static inline void kernel_pass_turn(atomic_uint *from, atomic_uint *to)
{
    atomic_store(from, 0);
    atomic_store(to, 1);
    syscall(SYS_futex, to, FUTEX_WAKE, 1, NULL, NULL, 0);
}

/* Returns whether the turn has come. It may return early. `timeout` is in real time, or NULL. */
static inline bool kernel_await_turn(atomic_uint *turn, const struct timespec *timeout)
{
    if (!atomic_load(turn))
        syscall(SYS_futex, turn, FUTEX_WAIT, 0, timeout, NULL, 0);
    return atomic_load(turn);
}

#endif
