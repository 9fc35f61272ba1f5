/* Measures the speed and the memory of the engine, with a driver that does nothing else. */
#include "world.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { VOTERS = 3 };

typedef struct Group {
    Consensus *members[VOTERS];
    uint64_t ticked[VOTERS], now; /* in ticks */
    uint64_t committed, messages, calls;
} Group;

static double seconds(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* Does all work until none is left. Messages arrive at once, and disks take no time. */
static void settle(Group *g)
{
    for (bool more = true; more;) {
        more = false;
        for (uint64_t i = 0; i < VOTERS; i++) {
            const ConsensusReady *work;
            while ((work = consensus_ready(g->members[i]))) {
                more = true;
                g->committed += work->committed_count;
                g->messages += work->message_count;
                for (size_t k = 0; k < work->message_count; k++) {
                    const ConsensusMessage *m = &work->messages[k];
                    Consensus *to = g->members[m->to - 1];
                    if (g->ticked[m->to - 1] < g->now)
                        consensus_tick(to, g->now - g->ticked[m->to - 1]);
                    g->ticked[m->to - 1] = g->now;
                    consensus_step(to, i + 1, m->bytes.data, m->bytes.size);
                }
                if (work->write)
                    consensus_stored(g->members[i], work->write);
            }
        }
    }
}

static void pass(Group *g, uint64_t ticks)
{
    for (uint64_t end = g->now + ticks;;) {
        uint64_t next = end;
        for (int i = 0; i < VOTERS; i++) {
            uint64_t quiet = consensus_ticks_until_due(g->members[i]);
            if (quiet < end - g->ticked[i] && g->ticked[i] + quiet < next)
                next = g->ticked[i] + quiet;
        }
        g->now = next;
        for (int i = 0; i < VOTERS; i++)
            if (consensus_ticks_until_due(g->members[i]) <= g->now - g->ticked[i] || next == end) {
                consensus_tick(g->members[i], g->now - g->ticked[i]);
                g->ticked[i] = g->now;
                g->calls++;
            }
        settle(g);
        if (next == end)
            return;
    }
}

static void begin(Group *g, uint32_t idle_factor)
{
    static const uint64_t voters[VOTERS] = {1, 2, 3};
    *g = (Group){.now = 0};
    for (uint64_t i = 0; i < VOTERS; i++) {
        ConsensusOptions options = {.group = 1,
                                    .id = i + 1,
                                    .seed = 1,
                                    .heartbeat_ticks = 5,
                                    .election_ticks = 20,
                                    .idle_factor = idle_factor};
        if (consensus_new(&options, voters, VOTERS, (ConsensusBytes){0}, &g->members[i]))
            abort();
    }
    pass(g, 100);
}

static Consensus *leader(const Group *g)
{
    for (int i = 0; i < VOTERS; i++) {
        ConsensusStatus status;
        consensus_status(g->members[i], &status);
        if (status.role == CONSENSUS_LEADER)
            return g->members[i];
    }
    abort();
}

static void end(Group *g)
{
    for (int i = 0; i < VOTERS; i++)
        consensus_free(g->members[i]);
}

static void write_commands(unsigned bytes, unsigned at_once, unsigned count)
{
    Group g;
    begin(&g, 1);
    char command[10000] = "x";
    double start = seconds();
    for (unsigned i = 0; i < count; i += at_once) {
        for (unsigned k = 0; k < at_once; k++)
            if (consensus_propose(leader(&g), command, bytes, NULL))
                abort();
        settle(&g);
        if (i % 4096 < at_once)
            for (int k = 0; k < VOTERS; k++) {
                ConsensusStatus status;
                consensus_status(g.members[k], &status);
                consensus_compact(g.members[k], status.applied, (ConsensusBytes){0}, 64);
            }
    }
    double took = seconds() - start;
    printf("%9.0f commands/s  of %u bytes, %u at once, committed by three voters; %.1f messages "
           "each\n",
           count / took, bytes, at_once, (double)g.messages / count);
    end(&g);
}

static void idle(uint32_t factor, uint64_t hours)
{
    Group g;
    begin(&g, factor);
    uint64_t messages = g.messages, calls = g.calls;
    double start = seconds();
    pass(&g, hours * 36000);
    double took = seconds() - start, virtual = (double)hours * 3600;
    printf("%9.0f virtual seconds/s  of an idle group, idle_factor %u; %.2f messages and %.2f "
           "ticks a second\n",
           virtual / took, factor, (double)(g.messages - messages) / virtual,
           (double)(g.calls - calls) / virtual);
    end(&g);
}

static void memory(void)
{
    enum { GROUPS = 100 };
    Group *groups = malloc(GROUPS * sizeof *groups);
    if (!groups)
        abort();
    size_t before = mallinfo2().uordblks;
    for (int i = 0; i < GROUPS; i++)
        begin(&groups[i], 20);
    printf("%9.1f KiB  of memory for a member that has written nothing\n",
           (double)(mallinfo2().uordblks - before) / 1024 / GROUPS / VOTERS);
    for (int i = 0; i < GROUPS; i++)
        end(&groups[i]);
    free(groups);
}

void bench(void)
{
    write_commands(40, 1, 100000);
    write_commands(40, 64, 500000);
    write_commands(4000, 1, 50000);
    idle(1, 10);
    idle(20, 200);
    idle(1000, 10000);
    memory();
}
