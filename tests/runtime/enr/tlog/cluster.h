/* Stores in temporary directories that replicate through an in-memory network. */
#ifndef TESTS_TLOG_CLUSTER_H
#define TESTS_TLOG_CLUSTER_H

#include "enr/platform/tlog/inner.h"
#include "enr/platform/tlog/sync.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { KEYS = 4, MACHINES = 6 };

typedef struct Cluster Cluster;

typedef struct Machine {
    Cluster *cluster;
    char directory[300];
    const node_Identity *me;
    const char *id;
    tlog_Store *store; /* NULL while the machine is stopped */
    tlog_Sync *sync;
    node_Bytes seen;  /* the JSON of each delivered entry, followed by a space */
    bool knows[KEYS]; /* the authors that `limit` accepts; an entry of kind "admit" adds one */
    tlog_Limit limits[KEYS];
    unsigned findings[TLOG_FINDINGS];
} Machine;

struct Cluster {
    char directory[256];
    const node_Identity *keys;
    Machine machines[MACHINES]; /* machine i uses key i; the others are for clones */
    bool is_linked[MACHINES][MACHINES];
    node_Bytes queue;
    size_t sent_bytes;
};

/* The fixtures of cmocka. Each test receives a Cluster in which no machine is running. */
int derive_keys(void **state);
int free_keys(void **state);
int create_cluster(void **state);
int remove_cluster(void **state);
#define CLUSTER_TEST(name) cmocka_unit_test_setup_teardown(name, create_cluster, remove_cluster)

Machine *start(Cluster *cluster, int index);
void stop(Machine *machine);
/* Replaces the data directory of machine `to` by a copy, and gives the machine the same key. */
void clone_machine(Machine *from, Machine *to);
void link_machines(Machine *a, Machine *b);
void unlink_machines(Machine *a, Machine *b);
/* Delivers the queued messages, but not the responses to them. Returns whether there were any. */
bool deliver_round(Cluster *cluster);
/* Delivers messages until none is left. No time passes. */
void settle(Cluster *cluster);
/* Discards the messages that are not delivered yet. */
void drop_messages(Cluster *cluster);
/* Lets enough ticks pass for a few rounds of digests. */
void wait_for_digests(Cluster *cluster);

void append(Machine *machine, const char *json);
/* Appends `count` entries, each a JSON string of `size` bytes, under one checkpoint. */
void append_many(Machine *machine, tlog_Type type, unsigned count, size_t size);
/* Appends an export of the machine's own logs. */
void export_all(Machine *machine, node_Bytes *bytes);
unsigned times_seen(const Machine *machine, const char *json);
/* Returns the machine's copy of the author's current log, or NULL. */
tlog_Log *copy_of(const Machine *machine, const Machine *author, tlog_Type type);
/* Runs a formatted shell command, which must succeed. */
__attribute__((format(printf, 1, 2))) void shell(const char *format, ...);

/* Signs the machine's later entries with `key`, in a new life, as a restart with that key does. */
static inline void begin_life(Machine *machine, const node_Identity *key)
{
    machine->store->options.me = key;
    machine->store->life = 0;
}

#endif
