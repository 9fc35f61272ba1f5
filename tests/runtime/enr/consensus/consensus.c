/* The consensus engine under faults, and membership changes.

     consensus                      the quick tests of `make check`
     consensus runs=N [NAME=N]...   N random runs; prints those that violate an invariant
     consensus bench                a benchmark

   A run is a minute of virtual time with a client, faults, leadership transfers and membership
   changes. A fault-free period follows, after which all members must agree. */
/* RUN */
/* CHECKS: 61 */
#include "world.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct Settings {
    uint64_t runs, seed, seconds, loss, voters, idle, garble, every_tick, verbose;
} Settings;

/* A simulated operator, which chooses the group's members and starts and stops their machines. */
typedef struct Operator {
    uint64_t voters[PLACES], learners[PLACES];
    size_t voter_count, learner_count;
    bool done;
    uint64_t changes;
} Operator;

static bool wants(const Operator *o, uint64_t id)
{
    for (size_t i = 0; i < o->voter_count; i++)
        if (o->voters[i] == id)
            return true;
    for (size_t i = 0; i < o->learner_count; i++)
        if (o->learners[i] == id)
            return true;
    return false;
}

/* Chooses new members at random. Machines that are switched off start with their old disk or a new
   one. */
static void choose(World *w, Operator *o)
{
    size_t voters = world_random(w, 3) ? 3 : 1 + 2 * world_random(w, 3);
    size_t learners = world_random(w, 2);
    *o = (Operator){.changes = o->changes + 1};
    for (size_t left = voters + learners; left; left--) {
        unsigned place;
        do
            place = 1 + (unsigned)world_random(w, PLACES);
        while (wants(o, w->machines[place].id));
        Machine *m = &w->machines[place];
        if (!m->member && !m->up_at) { /* skips machines that will restart after a crash */
            if (world_random(w, 2)) {
                world_wipe(w, place);
                world_found(w, place, NULL, 0);
            } else {
                world_boot(w, place);
            }
        }
        if (left > learners)
            o->voters[o->voter_count++] = m->id;
        else
            o->learners[o->learner_count++] = m->id;
    }
}

/* Continues the membership change on the leader; call it once a second. When the change is
   complete, stops the removed machines, but leaves some running as a careless operator would. */
static void operate(World *w, Operator *o)
{
    unsigned leader = world_leader(w);
    if (o->done || !leader)
        return;
    ConsensusResult answer = consensus_members(world_member(w, leader), o->voters, o->voter_count,
                                               o->learners, o->learner_count);
    world_serve(w, leader);
    if (answer)
        return;
    o->done = true;
    for (unsigned i = 1; i <= PLACES; i++)
        if (!wants(o, w->machines[i].id)) {
            if (w->machines[i].member && world_random(w, 4))
                world_crash(w, i);
            w->machines[i].up_at = 0;
        }
}

static void fault(World *w)
{
    unsigned place = 1 + (unsigned)world_random(w, PLACES);
    Machine *m = &w->machines[place];
    if (!m->member)
        return;
    switch (world_random(w, 5)) {
    case 0:
    case 1:
        world_crash(w, place);
        m->up_at = w->now + 50 + world_random(w, world_random(w, 4) ? 3000 : 20000);
        break;
    case 2: m->paused_until = w->now + 50 + world_random(w, 3000); break;
    case 3:
        for (unsigned i = 1; i <= PLACES; i++) /* partitions the machines in two */
            w->machines[i].deaf = w->machines[i].mute = world_random(w, 2);
        break;
    default: m->deaf = world_random(w, 2); m->mute = !m->deaf || world_random(w, 2);
    }
}

static void heal(World *w)
{
    for (unsigned i = 1; i <= PLACES; i++)
        w->machines[i].deaf = w->machines[i].mute = false;
}

/* Simulates failure detectors. They report machines that have been down for three seconds, and are
   sometimes wrong. */
static void suspect(World *w)
{
    for (unsigned of = 1; of <= PLACES; of++) {
        const Machine *m = &w->machines[of];
        if (m->member ? world_random(w, 200) != 0 : w->now - m->down_since < 3000)
            continue;
        for (unsigned i = 1; i <= PLACES; i++)
            if (w->machines[i].member && w->machines[i].paused_until <= w->now) {
                consensus_suspect(world_member(w, i), m->id);
                world_serve(w, i);
            }
    }
}

static void reboot(World *w, bool all)
{
    for (unsigned i = 1; i <= PLACES; i++)
        if (!w->machines[i].member && w->machines[i].up_at &&
            (all || w->machines[i].up_at <= w->now))
            world_boot(w, i);
}

static void live(World *w, Operator *o, const Settings *s)
{
    uint64_t end = w->now + s->seconds * 1000;
    for (uint64_t step = 0; w->now < end && !w->broken; step++) {
        world_run(w, w->now + 20 + world_random(w, 20));
        reboot(w, false);
        unsigned leader = world_leader(w);
        if (leader && (step / 512 % 2 || world_random(w, 64) == 0))
            world_command(w, leader);
        if (world_random(w, 60) == 0)
            fault(w);
        if (world_random(w, 60) == 0)
            heal(w);
        if (step % 32 == 0)
            operate(w, o), suspect(w);
        if (o->done && world_random(w, 100) == 0)
            choose(w, o);
        if (leader && w->machines[leader].member && world_random(w, 200) == 0) {
            uint64_t to = o->voters[world_random(w, o->voter_count)];
            consensus_transfer_leader(world_member(w, leader), to);
            world_serve(w, leader);
        }
    }
}

/* The final, fault-free period: all machines run, no message is lost, and the last membership
   change completes. */
static void calm_down(World *w, Operator *o)
{
    w->loss = w->twice = w->late = 0;
    heal(w);
    reboot(w, true);
    for (int i = 0; i < 60 && !w->broken; i++) {
        world_run(w, w->now + 1000);
        operate(w, o);
    }
    if (!w->broken && !world_leader(w))
        w->broken = "nobody leads after a minute of calm";
    if (!w->broken && !o->done)
        w->broken = "a change of members does not end";
    if (!w->broken && world_command(w, world_leader(w)))
        w->broken = "nothing can be written after a minute of calm";
    world_run(w, w->now + 5000);
}

static void print_ids(const char *name, const uint64_t *ids, size_t count)
{
    for (size_t i = 0; i < count; i++)
        printf("%s%llu", i ? "," : name, (unsigned long long)ids[i]);
}

/* Prints the final state of a run that violated an invariant. */
static void describe(const World *w, const Operator *o)
{
    print_ids("  wanted: voters ", o->voters, o->voter_count);
    print_ids(" learners ", o->learners, o->learner_count);
    puts(o->done ? ", done" : ", not done");
    for (unsigned i = 1; i <= PLACES; i++) {
        ConsensusStatus s;
        if (!w->machines[i].member)
            continue;
        consensus_status(w->machines[i].member, &s);
        printf("  %llu: %s in term %llu, follows %llu, committed %llu, applied %llu%s",
               (unsigned long long)w->machines[i].id,
               s.role == CONSENSUS_LEADER ? "leader"
               : s.role                   ? "candidate"
                                          : "follower",
               (unsigned long long)s.term, (unsigned long long)s.leader,
               (unsigned long long)s.committed, (unsigned long long)s.applied,
               s.idle ? ", idle" : "");
        print_ids("; voters ", s.voters, s.voter_count);
        print_ids("; old voters ", s.old_voters, s.old_voter_count);
        print_ids("; learners ", s.learners, s.learner_count);
        puts("");
    }
}

static const char *random_run(uint64_t seed, const Settings *s, World *w)
{
    Operator o = {.done = true};
    world_begin(w, seed);
    w->options.idle_factor = (uint32_t)(s->idle ? s->idle : 1 + 19 * (seed % 2));
    w->loss = (unsigned)s->loss, w->twice = 2, w->late = 1;
    w->write_ms = 1 + (unsigned)world_random(w, seed % 4 ? 10 : 150); /* some disks are slow */
    w->keep = seed % 3 ? 32 : 0;
    w->garble = s->garble, w->every_tick = s->every_tick;
    for (uint64_t id = 1; id <= s->voters; id++)
        o.voters[o.voter_count++] = id;
    for (unsigned i = 1; i <= s->voters; i++)
        world_found(w, i, o.voters, o.voter_count);
    live(w, &o, s);
    w->garble = false;
    if (!s->garble)
        calm_down(w, &o);
    const char *verdict = s->garble ? w->broken : world_verdict(w, o.voters, o.voter_count);
    if (s->verbose || verdict)
        printf("seed %llu: %s; trace %016llx, %llu commands, %llu confirmed, %llu changes\n",
               (unsigned long long)seed, verdict ? verdict : "good", (unsigned long long)w->trace,
               (unsigned long long)w->commands, (unsigned long long)w->confirmed,
               (unsigned long long)o.changes);
    if (verdict)
        describe(w, &o);
    return verdict;
}

static uint64_t random_runs(const Settings *s)
{
    uint64_t bad = 0, commands = 0, confirmed = 0;
    World *w = malloc(sizeof *w);
    for (uint64_t i = 0; w && i < s->runs; i++) {
        bad += random_run(s->seed + i, s, w) != NULL;
        commands += w->commands, confirmed += w->confirmed;
        world_end(w);
    }
    free(w);
    printf("# %llu runs, %llu bad; %llu commands, %llu confirmed\n", (unsigned long long)s->runs,
           (unsigned long long)bad, (unsigned long long)commands, (unsigned long long)confirmed);
    return bad;
}

/* Whether a run is deterministic: its trace must be the same when it is repeated, and when ticks
   are delivered one by one instead of in batches. */
static bool same_traces(const Settings *s)
{
    World *w = malloc(sizeof *w);
    Settings settings = *s;
    bool same = w != NULL;
    for (uint64_t seed = 1; same && seed <= 20; seed++) {
        uint64_t traces[3];
        for (int i = 0; i < 3; i++) {
            settings.every_tick = i == 2;
            random_run(seed, &settings, w);
            traces[i] = w->trace;
            world_end(w);
        }
        same = traces[0] == traces[1] && traces[0] == traces[2];
    }
    free(w);
    return same;
}

static void read_settings(Settings *s, int count, char **arguments)
{
    const struct {
        const char *name;
        uint64_t *value;
    } all[] = {
        {"runs=", &s->runs},       {"seed=", &s->seed},
        {"seconds=", &s->seconds}, {"loss=", &s->loss},
        {"voters=", &s->voters},   {"idle=", &s->idle},
        {"garble=", &s->garble},   {"every_tick=", &s->every_tick},
        {"verbose=", &s->verbose},
    };
    for (int i = 0; i < count; i++)
        for (size_t k = 0; k < sizeof all / sizeof *all; k++)
            if (!strncmp(arguments[i], all[k].name, strlen(all[k].name)))
                *all[k].value = strtoull(arguments[i] + strlen(all[k].name), NULL, 10);
}

int main(int argc, char **argv)
{
    if (argc == 2 && !strcmp(argv[1], "bench")) {
        bench();
        return 0;
    }
    Settings s = {.runs = 200, .seed = 1, .seconds = 60, .loss = 5, .voters = 3};
    if (argc > 1) {
        read_settings(&s, argc - 1, argv + 1);
        return random_runs(&s) != 0;
    }
    check(same_traces(&s), "what happens depends on the calls alone");
    check(!random_runs(&s), "members agree and lose nothing in 200 random runs");
    s.garble = 1;
    check(!random_runs(&s), "damaged messages break no member in 200 random runs");
    return stories() != 0;
}
