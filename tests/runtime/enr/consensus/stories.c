/* Tests each guarantee of consensus.h. The expected times follow from the options that world_begin
   sets: ticks of 100 ms, a heartbeat every 3 ticks, and an election timeout of 10 to 20 ticks. */
#include "world.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static unsigned failures;

void check(bool good, const char *promise)
{
    failures += !good;
    printf("%s consensus: %s\n", good ? "ok" : "not ok", promise);
}

static ConsensusStatus status_of(const World *w, unsigned place)
{
    ConsensusStatus status;
    consensus_status(w->machines[place].member, &status);
    return status;
}

/* Starts a group whose first voters are the machines 1 to `count`. */
static void found(World *w, uint64_t count)
{
    uint64_t voters[PLACES];
    for (uint64_t i = 0; i < count; i++)
        voters[i] = i + 1;
    for (unsigned i = 1; i <= count; i++)
        world_found(w, i, voters, count);
}

static void write_some(World *w, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        world_command(w, world_leader(w));
        world_run(w, w->now + 50);
    }
}

static void alone(World *w)
{
    world_begin(w, 1);
    found(w, 1);
    world_run(w, w->now + 2100);
    write_some(w, 10);
    check(w->confirmed == 10 && !w->messages, "a single voter needs nobody");
    world_crash(w, 1);
    world_boot(w, 1);
    check(w->machines[1].state.count >= 9, "what is known to be committed is there after a crash");
    world_run(w, w->now + 2100);
    check(w->machines[1].state.count == 10, "a single voter loses nothing in a crash");
    world_end(w);
}

static void slow_network(World *w)
{
    bool is_stable = true;
    for (unsigned latency_ms = 400; latency_ms <= 1200; latency_ms += 200) {
        world_begin(w, latency_ms);
        w->latency_ms = latency_ms;
        found(w, 5);
        world_run(w, w->now + 60000);
        uint64_t term = status_of(w, 1).term;
        for (unsigned i = 0; i < 200 && world_leader(w); i++)
            write_some(w, 1);
        is_stable = is_stable && w->confirmed && world_leader(w) && status_of(w, 1).term == term;
        world_end(w);
    }
    check(is_stable, "a leader stays although a round trip exceeds the election timeout");
}

static void refusals(World *w)
{
    ConsensusPlace place = {0};
    world_begin(w, 2);
    found(w, 3);
    check(consensus_propose(w->machines[1].member, "x", 1, &place) == CONSENSUS_NO_LEADER,
          "nothing can be written before there is a leader");
    world_run(w, w->now + 5000);
    unsigned leader = world_leader(w), other = leader % 3 + 1;
    Consensus *follower = world_member(w, other), *member = world_member(w, leader);
    check(consensus_propose(follower, "x", 1, &place) == CONSENSUS_NOT_LEADER &&
              status_of(w, other).leader == leader,
          "a follower says who leads");
    check(consensus_propose(member, "", 0, &place) == CONSENSUS_BAD_ARGUMENT,
          "an empty command is refused");
    check(consensus_transfer_leader(member, 8) == CONSENSUS_BAD_ARGUMENT &&
              !consensus_transfer_leader(member, other) &&
              consensus_propose(member, "x", 1, &place) == CONSENSUS_TRANSFERRING,
          "who hands over writes nothing");
    world_serve(w, leader);
    world_run(w, w->now + 200);
    check(world_leader(w) == other, "leadership is handed over within 200 ms");
    check(consensus_step(member, other, "nonsense", 8) == CONSENSUS_BAD_MESSAGE,
          "nonsense is refused");
    world_end(w);
}

static void busy_hand_over(World *w)
{
    unsigned reached = 0;
    uint64_t longest = 0;
    world_begin(w, 9);
    found(w, 3);
    world_run(w, w->now + 5000);
    for (int i = 0; i < 50; i++) {
        unsigned leader = world_leader(w), to = leader % 3 + 1;
        for (int k = 0; k < 40; k++, world_run(w, w->now + 2))
            world_command(w, leader);
        uint64_t begun = w->now;
        consensus_transfer_leader(world_member(w, leader), to);
        world_serve(w, leader);
        while (w->now < begun + 1000 && world_command(w, to))
            world_run(w, w->now + 2);
        reached += world_leader(w) == to;
        longest = w->now - begun > longest ? w->now - begun : longest;
    }
    check(reached == 50 && longest < 200,
          "leadership reaches the chosen voter within 200 ms while commands are written");
    world_end(w);
}

/* If two of three voters fail, the leader steps down within three seconds. */
static void silence(World *w)
{
    world_begin(w, 3);
    found(w, 3);
    world_run(w, w->now + 5000);
    unsigned leader = world_leader(w);
    world_crash(w, leader % 3 + 1);
    world_run(w, w->now + 3000);
    check(world_command(w, leader) == CONSENSUS_OK, "two voters of three are enough");
    world_crash(w, (leader + 1) % 3 + 1);
    world_run(w, w->now + 3000);
    check(world_command(w, leader) == CONSENSUS_NO_LEADER, "a leader without followers resigns");
    world_end(w);
}

/* Starts a group of three, waits until it is idle, and returns its leader. */
static unsigned begin_asleep(World *w)
{
    world_begin(w, 4);
    w->options.idle_factor = 100;
    found(w, 3);
    world_run(w, w->now + 10000);
    return world_leader(w);
}

static void sleep_and_wake(World *w)
{
    unsigned leader = begin_asleep(w), other = leader % 3 + 1;
    check(status_of(w, leader).idle && status_of(w, other).idle, "an idle group goes to sleep");
    uint64_t messages = w->messages;
    world_run(w, w->now + 3600 * 1000);
    /* Two followers each get a heartbeat and answer it every 30 seconds. */
    check(w->messages - messages <= 2 * 2 * 120,
          "an idle group sends at most 480 messages an hour");
    world_command(w, leader);
    world_run(w, w->now + 400);
    check(w->machines[other].state.count == 1, "a sleeping group writes a command at once");
    world_run(w, w->now + 10000);
    world_crash(w, leader);
    for (unsigned i = 1; i <= 3; i++)
        if (i != leader) {
            consensus_suspect(world_member(w, i), leader);
            world_serve(w, i);
        }
    world_run(w, w->now + 2000);
    check(world_leader(w), "a suspected leader is replaced within 20 ticks");
    world_end(w);
}

static ConsensusResult start_read(World *w, unsigned place, uint64_t round)
{
    ConsensusResult result = consensus_read(world_member(w, place), round);
    world_serve(w, place);
    return result;
}

static uint64_t age_of(World *w, unsigned place)
{
    world_member(w, place);
    world_serve(w, place);
    return status_of(w, place).age_ticks;
}

static void reads(World *w)
{
    unsigned leader = begin_asleep(w), other = leader % 3 + 1;
    uint64_t committed = status_of(w, leader).committed;
    check(start_read(w, other, 1) == CONSENSUS_NOT_LEADER, "only the leader confirms reads");
    check(!start_read(w, leader, 1) && !status_of(w, leader).read_round,
          "a read waits for a quorum");
    world_run(w, w->now + 400);
    ConsensusStatus status = status_of(w, leader);
    check(status.read_round == 1 && status.committed == committed && status.idle,
          "a read writes nothing, and does not wake an idle group");
    check(start_read(w, leader, 1) == CONSENSUS_BAD_ARGUMENT, "a round cannot be reused");
    check(age_of(w, leader) <= 4 && age_of(w, other) <= 304, "members in contact are recent");

    world_command(w, leader);
    world_run(w, w->now + 400);
    w->machines[other % 3 + 1].deaf = true;
    start_read(w, leader, 2);
    world_run(w, w->now + 400);
    check(status_of(w, leader).read_round == 2,
          "a sleeping follower confirms a read whose heartbeat also announces a commit");

    w->machines[other].deaf = true;
    start_read(w, leader, 3);
    world_run(w, w->now + 5000);
    check(status_of(w, leader).read_round == 2, "a leader without a quorum confirms no read");
    check(age_of(w, leader) >= 50 && age_of(w, other) >= 50, "members without contact age");
    world_end(w);
}

/* In an idle group, a few commands cost only their own messages and one unacknowledged heartbeat.
   If commands keep arriving, the followers wake, so that they detect a leader failure quickly. */
static void commands_in_sleep(World *w)
{
    unsigned leader = begin_asleep(w), other = leader % 3 + 1;
    uint64_t messages = w->messages;
    bool slept = true;
    for (int i = 0; i < 3; i++) {
        world_command(w, leader);
        world_run(w, w->now + 150);
        slept = slept && status_of(w, other).idle;
    }
    world_run(w, w->now + 250);
    check(w->machines[other].state.count == 3, "a follower that sleeps learns what is committed");
    world_run(w, w->now + 5000);
    check(slept && w->messages - messages == 2 * (3 * 2 + 1), "a few commands do not wake it");
    for (int i = 0; i < 10; i++, world_run(w, w->now + 150))
        world_command(w, leader);
    check(!status_of(w, other).idle, "commands that keep coming do");
    world_crash(w, leader);
    world_run(w, w->now + 4500);
    check(world_leader(w), "and then a dead leader is replaced without a suspicion");
    world_end(w);
}

/* Requests a membership change once a second, as a driver does. Returns the number of calls until
   it was complete, or 99 if it never was. */
static unsigned change(World *w, const uint64_t *voters, size_t voter_count,
                       const uint64_t *learners, size_t learner_count)
{
    for (unsigned i = 0; i < 30; i++) {
        unsigned leader = world_leader(w);
        if (leader && !consensus_members(world_member(w, leader), voters, voter_count, learners,
                                         learner_count))
            return i;
        if (leader)
            world_serve(w, leader);
        world_command(w, leader ? leader : 1);
        world_run(w, w->now + 1000);
    }
    return 99;
}

/* Does all work of the member on machine `from`, but delivers only its messages to machine `to`. */
static void whisper(World *w, unsigned from, unsigned to)
{
    const ConsensusReady *work;
    Machine *m = &w->machines[from];
    while ((work = consensus_ready(m->member))) {
        for (size_t i = 0; i < work->message_count; i++)
            if (work->messages[i].to == to)
                consensus_step(w->machines[to].member, from, work->messages[i].bytes.data,
                               work->messages[i].bytes.size);
        if (!work->write)
            continue;
        if (work->replace)
            m->disk.size = 0;
        assert(m->disk.size + work->log.size <= m->disk.room);
        memcpy(m->disk.data + m->disk.size, work->log.data, work->log.size);
        m->disk.size += work->log.size;
        consensus_stored(m->member, work->write);
    }
}

/* Voters 1 and 2 try to lead in the same term. Both reach only voter 3, which crashes between the
   two elections. */
static void one_vote(World *w)
{
    world_begin(w, 8);
    w->write_ms = 0;
    found(w, 3);
    for (unsigned i = 1; i <= 3; i++) {
        Machine *m = &w->machines[i];
        m->disk.data = realloc(m->disk.data, m->disk.room = 4096);
    }
    consensus_tick(w->machines[3].member, 10); /* so that it is willing to vote */
    for (unsigned candidate = 1; candidate <= 2; candidate++) {
        consensus_tick(w->machines[candidate].member, 20);
        ConsensusStatus status = status_of(w, candidate);
        for (int i = 0; i < 4 && status.role != CONSENSUS_LEADER; i++) {
            whisper(w, candidate, 3), whisper(w, 3, candidate);
            status = status_of(w, candidate);
        }
        if (candidate == 1) {
            check(status.role == CONSENSUS_LEADER && status.term == 2, "two votes of three elect");
            world_crash(w, 3);
            world_boot(w, 3);
        } else {
            check(status.role != CONSENSUS_LEADER || status.term > 2,
                  "nobody votes twice in a term, not even after a crash");
        }
    }
    world_end(w);
}

/* When a change of members is reported as complete, the new members need neither the old ones nor
   the leader. */
static void independence(World *w)
{
    unsigned alone = 0;
    for (uint64_t seed = 1; seed <= 30; seed++) {
        world_begin(w, seed);
        w->loss = 30;
        found(w, 3);
        world_found(w, 4, NULL, 0), world_found(w, 5, NULL, 0);
        uint64_t voters[] = {3, 4, 5};
        for (int i = 0; i < 2400; i++) {
            unsigned leader = world_leader(w);
            if (leader && !consensus_members(world_member(w, leader), voters, 3, NULL, 0)) {
                world_crash(w, 1), world_crash(w, 2), world_crash(w, leader);
                break;
            }
            if (leader)
                world_serve(w, leader);
            world_run(w, w->now + 50);
        }
        w->loss = 0;
        world_run(w, w->now + 5000);
        alone += !w->machines[1].member && world_leader(w) > 2;
        world_end(w);
    }
    check(alone == 30, "two of three new voters go on when all others have left");
}

/* A driver that calls only once a minute finds the group idle each time. */
static void change_asleep(World *w)
{
    world_begin(w, 7);
    w->options.idle_factor = 50;
    found(w, 3);
    world_found(w, 4, NULL, 0);
    world_run(w, w->now + 60000);
    unsigned leader = world_leader(w), calls = 0;
    uint64_t voters[3] = {4};
    for (uint64_t id = 1, count = 1; id <= 3; id++)
        if (id != leader)
            voters[count++] = id;
    while (calls < 20 && consensus_members(world_member(w, leader), voters, 3, NULL, 0)) {
        calls++;
        world_serve(w, leader);
        world_run(w, w->now + 60000);
        leader = world_leader(w);
    }
    /* The four steps are: add a learner, promote it, transfer leadership, remove the old leader.
       Each may need an extra call to wake the group. */
    check(calls <= 8, "the members of a sleeping group change");
    world_end(w);
}

static bool strict;

static bool is_fine(void *user, ConsensusBytes command, uint64_t ticks, bool committed)
{
    (void)user, (void)command, (void)ticks;
    return committed || !strict;
}

/* Rejects the second and third commands for a minute. */
static bool is_fine_at_last(void *user, ConsensusBytes command, uint64_t ticks, bool committed)
{
    (void)user;
    return committed || (command.data[0] != 2 && command.data[0] != 3) || ticks >= 600;
}

/* Starts three voters, of which only the third validates commands with `accepts`. */
static void found_with_objector(World *w, bool (*accepts)(void *, ConsensusBytes, uint64_t, bool))
{
    static const uint64_t voters[3] = {1, 2, 3};
    world_begin(w, 8);
    world_found(w, 1, voters, 3), world_found(w, 2, voters, 3);
    w->options.accepts = accepts;
    world_found(w, 3, voters, 3);
}

/* The third voter rejects every command. */
static void objections(World *w)
{
    found_with_objector(w, is_fine);
    strict = true;
    world_run(w, w->now + 5000);
    write_some(w, 5);
    world_run(w, w->now + 2000);
    check(w->confirmed == 5 && w->machines[3].state.count == 5,
          "a voter that objects follows when most others have accepted a command");
    world_crash(w, world_leader(w) == 1 ? 2 : 1);
    world_command(w, world_leader(w));
    world_run(w, w->now + 2000);
    check(w->confirmed == 5, "nothing is committed that only a minority accepts");
    strict = false;
    world_run(w, w->now + 5000);
    check(w->confirmed == 6, "it is committed when the objection has ended");
    world_end(w);
}

/* The leader of an idle group stops receiving messages, and is suspected at each possible time
   between two heartbeats. */
static void deaf_leader(World *w)
{
    bool good = true;
    for (uint64_t delay = 0; delay < 3000; delay += 100) {
        world_begin(w, 1 + delay);
        w->options.idle_factor = 10;
        found(w, 3);
        world_run(w, w->now + 10000);
        unsigned leader = world_leader(w);
        good = good && status_of(w, leader).idle;
        w->machines[leader].deaf = true;
        world_run(w, w->now + delay);
        for (unsigned place = 1; place <= 3; place++) {
            consensus_suspect(world_member(w, place), leader);
            world_serve(w, place);
        }
        world_run(w, w->now + 4000);
        good = good && world_leader(w) && world_leader(w) != leader;
        world_end(w);
    }
    check(good, "the heartbeats of a suspected leader that sleeps do not prevent an election");
}

/* A partition heals when the leader needs the returning voter for a command that this voter
   rejects. */
static void objection_after_a_cut(World *w)
{
    found_with_objector(w, is_fine_at_last);
    world_run(w, w->now + 5000);
    w->machines[3].deaf = true;
    write_some(w, 1);
    world_run(w, w->now + 100);
    world_crash(w, 2);
    write_some(w, 1);
    w->machines[3].deaf = false;
    world_run(w, w->now + 5000);
    check(w->confirmed == 1 && w->commands == 2 && w->machines[3].state.count == 1,
          "a voter that objects to a command still takes the committed ones before it");
    world_end(w);
}

/* Three of five voters reject a command. The leader dies, and another voter has the command. */
static void objectors_elect(World *w)
{
    static const uint64_t voters[5] = {1, 2, 3, 4, 5};
    bool good = true;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        world_begin(w, seed);
        for (unsigned place = 1; place <= 5; place++) {
            w->options.accepts = place > 2 ? is_fine_at_last : NULL;
            world_found(w, place, voters, 5);
        }
        world_run(w, w->now + 5000);
        write_some(w, 1);
        world_run(w, w->now + 100);
        write_some(w, 1);
        world_run(w, w->now + 100);
        world_crash(w, 1);
        world_run(w, w->now + 5000);
        good = good && w->commands == 2 && w->confirmed == 1 && world_leader(w) > 2;
        world_end(w);
    }
    check(good, "voters that object to a command elect a leader that does not have it");
}

/* One of three voters is dead, and another rejects the leader's command. The leader cannot withdraw
   the command, and no other voter can be elected. */
static void objection_ends(World *w)
{
    found_with_objector(w, is_fine_at_last);
    world_run(w, w->now + 5000);
    write_some(w, 1);
    world_crash(w, world_leader(w) == 1 ? 2 : 1);
    write_some(w, 3);
    world_run(w, w->now + 50000);
    check(w->confirmed == 1 && w->commands >= 2,
          "nothing is committed while a needed voter objects");
    world_run(w, w->now + 20000);
    uint64_t before = w->confirmed;
    check(before > 1, "a voter is told how long it has objected to a command");
    write_some(w, 5);
    world_run(w, w->now + 1000);
    check(w->confirmed == before + 5, "a group goes on when an objection has ended");
    world_end(w);
}

static void members(World *w)
{
    world_begin(w, 5);
    found(w, 3);
    world_run(w, w->now + 5000);
    write_some(w, 300); /* so that newcomers need a snapshot */
    check(change(w, (uint64_t[]){1, 2, 7}, 3, NULL, 0) == 99 && status_of(w, 1).voters[2] == 3 &&
              status_of(w, 1).learners[0] == 7,
          "who does not answer never becomes a voter");
    for (unsigned i = 4; i <= 6; i++)
        world_found(w, i, NULL, 0);
    check(change(w, (uint64_t[]){1, 2, 3}, 3, (uint64_t[]){4}, 1) < 5, "a learner joins");
    check(w->machines[4].state.count >= 300, "a learner gets what was written before");
    check(change(w, (uint64_t[]){1, 2, 3, 4, 5}, 5, NULL, 0) < 5, "three voters become five");
    world_crash(w, 1), world_crash(w, 2);
    check(change(w, (uint64_t[]){3, 4, 5}, 3, NULL, 0) < 10, "two dead voters of five leave");
    unsigned leader = world_leader(w);
    uint64_t rest[3] = {6}, count = 1;
    for (uint64_t id = 3; id <= 5; id++)
        if (id != leader)
            rest[count++] = id;
    check(change(w, rest, 3, NULL, 0) < 10, "a leader is replaced by a newcomer, and hands over");
    world_crash(w, leader);
    check(change(w, &rest[0], 1, &rest[1], 2) < 10, "one voter stays, and two become learners");
    world_run(w, w->now + 1000);
    ConsensusStatus status = status_of(w, 6);
    check(status.role == CONSENSUS_LEADER && status.voter_count == 1 && status.voters[0] == 6 &&
              status.learner_count == 2 && !status.old_voter_count,
          "the status tells the members");
    check(!world_verdict(w, rest, 3), "nothing was lost on the way");
    check(consensus_members(world_member(w, 6), NULL, 0, NULL, 0) == CONSENSUS_BAD_ARGUMENT &&
              consensus_members(world_member(w, 6), rest, 1, rest, 1) == CONSENSUS_BAD_ARGUMENT,
          "a group without voters, and a voter that is a learner, are refused");
    world_end(w);
}

/* Returns the log of a voter that has compacted it and then written more. */
static Buffer some_log(World *w)
{
    world_begin(w, 6);
    found(w, 1);
    w->compact_after = w->keep = 2;
    world_run(w, w->now + 2100);
    write_some(w, 7);
    Buffer log = w->machines[1].disk;
    w->machines[1].disk = (Buffer){0};
    return log;
}

static uint64_t opened(const World *w, Buffer log, uint64_t id, ConsensusResult *answer)
{
    ConsensusOptions options = w->options;
    Consensus *member;
    options.id = id;
    *answer = consensus_open(&options, (ConsensusBytes){log.data, log.size}, &member);
    ConsensusStatus status = {0};
    while (!*answer && consensus_ready(member))
        consensus_status(member, &status);
    consensus_free(member);
    return status.committed;
}

/* Returns the size of the record at `at`, which begins with its length. */
static size_t record(Buffer log, size_t at)
{
    return 8 + log.data[at] + 256u * log.data[at + 1];
}

static void damage(World *w)
{
    ConsensusResult answer;
    Buffer log = some_log(w), part = log;
    uint64_t committed = opened(w, log, 1, &answer), mended = 0, noticed = 0, cut = 0;
    check(!answer && committed > 7, "a log can be opened");
    size_t first = record(log, 0), last = 0;
    while (last + record(log, last) < log.size)
        last += record(log, last);
    for (size_t bit = 0; bit < 8 * log.size; bit++) {
        log.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
        mended += opened(w, log, 1, &answer) == committed;
        log.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
    }
    check(mended == 8 * log.size, "any single wrong bit of a log is put right");
    for (size_t at = 0; at < last; at++) {
        log.data[at] ^= 0x55;
        opened(w, log, 1, &answer);
        noticed += answer == CONSENSUS_DAMAGED;
        log.data[at] ^= 0x55;
    }
    check(noticed == last, "a wrong byte in what was confirmed is not taken for a torn end");
    for (part.size = first; part.size < log.size; part.size++)
        cut += opened(w, part, 1, &answer) > 0;
    check(cut == log.size - first, "a torn end is cut off");
    opened(w, log, 2, &answer);
    check(answer == CONSENSUS_DAMAGED, "the log of another member is refused");
    opened(w, (Buffer){0}, 1, &answer);
    check(answer == CONSENSUS_BAD_ARGUMENT, "no log at all is not a log");
    free(log.data);
    world_end(w);
}

unsigned stories(void)
{
    World *w = malloc(sizeof *w);
    if (!w)
        abort();
    alone(w), slow_network(w), refusals(w), busy_hand_over(w), silence(w), sleep_and_wake(w);
    commands_in_sleep(w), reads(w);
    change_asleep(w), objections(w), objection_after_a_cut(w), objectors_elect(w);
    deaf_leader(w), objection_ends(w), members(w), one_vote(w);
    independence(w), damage(w);
    free(w);
    return failures;
}
