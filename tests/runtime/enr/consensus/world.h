/* A deterministic simulation for members of the consensus engine. It has one clock, one random
   sequence, a faulty network, faulty disks, and an independent record of the committed commands. */
#ifndef WORLD_H
#define WORLD_H

#include "enr/base/consensus/consensus.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { PLACES = 8, TICK = 100 /* ms */, LIVES = 100, MAX_COMMAND_IDS = 1 << 18 };

typedef struct Buffer {
    uint8_t *data;
    size_t size, room;
} Buffer;

/* The replicated state machine: the number of applied commands and a hash of their sequence. */
typedef struct AppliedState {
    uint64_t count, hash;
} AppliedState;

typedef struct Write {
    uint64_t number;
    bool replace;
    Buffer bytes;
} Write;

/* A machine. Its id is place + LIVES * the number of times it has lost its disk. */
typedef struct Machine {
    Consensus *member; /* NULL while it is switched off */
    uint64_t id, ticked, due, paused_until, down_since, up_at;
    uint64_t founders[PLACES]; /* the first voters of its group */
    size_t founder_count;
    AppliedState state;
    uint64_t applied, compacted;
    AppliedState copy; /* the state at index `copied`; unused if that is 0 */
    uint64_t copied;
    Buffer disk;
    Write writes[1024]; /* writes that are not complete yet, oldest first */
    size_t write_count;
    uint64_t asked[64][3]; /* commands that it has accepted: index, term, id */
    size_t asked_count;
    size_t whole;    /* bytes on the disk before an incomplete write at the end */
    bool flipped;    /* whether one bit of them is wrong */
    bool deaf, mute; /* partitioned for incoming or outgoing messages */
} Machine;

/* The command that was committed at an index of the log. */
typedef struct Truth {
    uint64_t term;
    AppliedState state; /* after the command; if the count is 0, no member has applied it yet */
} Truth;

typedef struct Event Event;

typedef struct World {
    /* --- settings of the test */
    ConsensusOptions options;             /* group, ticks, idle factor */
    unsigned loss, twice, late, write_ms; /* probabilities in percent; duration of a write */
    unsigned latency_ms;                  /* added to each message */
    bool garble;                          /* messages are corrupted; members must only not crash */
    bool every_tick; /* members get every tick separately, even if they have nothing to do */
    uint64_t keep, compact_after;

    uint64_t now, random, trace, serial, messages, bytes;
    Machine machines[PLACES + 1]; /* the first is unused */
    Event *events;
    size_t event_count, event_room;

    Truth *truth; /* one for each index */
    size_t truth_room;
    uint64_t newest; /* the last index with a command */
    uint8_t fate[MAX_COMMAND_IDS];
    uint64_t commands, confirmed;
    const char *broken; /* the first invariant that was violated */
} World;

/* The outcome of a command, as flags. */
enum { WRITTEN = 1, CONFIRMED = 2, DECLARED_DEAD = 4 };

void world_begin(World *w, uint64_t seed);
void world_end(World *w);
uint64_t world_random(World *w, uint64_t below);

/* Start the member on a machine. world_found starts one of the first voters or, if `count` is 0, a
   member that will join. world_boot restarts a member from its disk. */
void world_found(World *w, unsigned place, const uint64_t *voters, size_t count);
void world_boot(World *w, unsigned place);
void world_crash(World *w, unsigned place);
void world_wipe(World *w, unsigned place); /* a new disk, and a new id */

void world_run(World *w, uint64_t until);

/* Returns the member of a machine, after giving it the ticks that it has missed. Call world_serve
   after each call of the member, to do its work. */
Consensus *world_member(World *w, unsigned place);
void world_serve(World *w, unsigned place);

/* Proposes the next command to the leader, if there is one. */
ConsensusResult world_command(World *w, unsigned place);
unsigned world_leader(const World *w); /* the number of its machine, or 0 if nobody leads */

/* Returns the first invariant that is violated at the end of a run, or NULL. Every voter's state
   must match the record, and each command's outcome must match what its proposer observed. */
const char *world_verdict(const World *w, const uint64_t *voters, size_t count);

/* Prints the result of a test. */
void check(bool good, const char *promise);

/* Tests each guarantee of consensus.h. Returns the number of failed tests so far. */
unsigned stories(void);

/* Measures the engine and prints the results. */
void bench(void);

#endif
