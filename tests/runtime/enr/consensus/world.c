#include "world.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct Event {
    uint64_t at, serial, from, to; /* ids; `from` is 0 when a write of `to` is complete */
    Buffer bytes;
};

static void broke(World *w, const char *promise)
{
    if (!w->broken)
        w->broken = promise;
}

static uint64_t mix(uint64_t hash, uint64_t number)
{
    hash = (hash ^ number) * UINT64_C(0x9e3779b97f4a7c15);
    return hash ^ hash >> 29;
}

static uint64_t mix_bytes(uint64_t hash, const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++)
        hash = (hash ^ bytes[i]) * UINT64_C(0x100000001b3);
    return mix(hash, size);
}

uint64_t world_random(World *w, uint64_t below)
{
    w->random = w->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (w->random >> 33) % below;
}

static void *grown(void *data, size_t size)
{
    data = realloc(data, size);
    if (!data)
        abort();
    return data;
}

static void append(Buffer *buffer, const uint8_t *bytes, size_t size)
{
    if (buffer->size + size > buffer->room) {
        buffer->room = (buffer->size + size) * 2;
        buffer->data = grown(buffer->data, buffer->room);
    }
    if (size)
        memcpy(buffer->data + buffer->size, bytes, size);
    buffer->size += size;
}

static void release(Buffer *buffer)
{
    free(buffer->data);
    *buffer = (Buffer){0};
}

static unsigned place_of(uint64_t id)
{
    return (unsigned)(id % LIVES);
}

/* --- events: a heap ordered by time, then by creation */

static bool earlier(const Event *a, const Event *b)
{
    return a->at != b->at ? a->at < b->at : a->serial < b->serial;
}

static void post(World *w, Event event)
{
    event.serial = ++w->serial;
    if (w->event_count == w->event_room) {
        w->event_room = w->event_room ? w->event_room * 2 : 256;
        w->events = grown(w->events, w->event_room * sizeof *w->events);
    }
    size_t at = w->event_count++;
    for (; at && earlier(&event, &w->events[(at - 1) / 2]); at = (at - 1) / 2)
        w->events[at] = w->events[(at - 1) / 2];
    w->events[at] = event;
}

static Event take(World *w)
{
    Event first = w->events[0], last = w->events[--w->event_count];
    size_t at = 0;
    for (;;) {
        size_t child = 2 * at + 1;
        if (child + 1 < w->event_count && earlier(&w->events[child + 1], &w->events[child]))
            child++;
        if (child >= w->event_count || !earlier(&w->events[child], &last))
            break;
        w->events[at] = w->events[child];
        at = child;
    }
    w->events[at] = last;
    return first;
}

/* --- the network */

static void send(World *w, const Machine *from, const ConsensusMessage *message)
{
    unsigned place = place_of(message->to);
    w->trace = mix_bytes(mix(w->trace, message->to), message->bytes.data, message->bytes.size);
    w->messages++, w->bytes += message->bytes.size;
    if (!place || place > PLACES) {
        if (!w->garble)
            broke(w, "a message is for nobody");
        return;
    }
    const Machine *to = &w->machines[place];
    if (from->mute || to->deaf)
        return;
    int copies = world_random(w, 100) < w->twice ? 2 : 1;
    while (copies--) {
        if (world_random(w, 100) < w->loss)
            continue;
        uint64_t wait = 1 + world_random(w, world_random(w, 100) < w->late ? 1500 : 15);
        Event event = {.at = w->now + w->latency_ms + wait, .from = from->id, .to = message->to};
        append(&event.bytes, message->bytes.data, message->bytes.size);
        if (w->garble && event.bytes.size && world_random(w, 4) == 0) {
            event.bytes.data[world_random(w, event.bytes.size)] ^=
                (uint8_t)(1 << world_random(w, 8));
            if (world_random(w, 4) == 0)
                event.bytes.size = world_random(w, event.bytes.size);
        }
        post(w, event);
    }
}

/* --- disks */

static uint64_t finish_write(Machine *m)
{
    uint64_t number = m->writes[0].number;
    Write *write = &m->writes[0];
    if (write->replace)
        m->disk.size = 0, m->flipped = false;
    append(&m->disk, write->bytes.data, write->bytes.size);
    m->whole = m->disk.size;
    release(&write->bytes);
    m->write_count--;
    memmove(m->writes, m->writes + 1, m->write_count * sizeof *m->writes);
    return number;
}

/* Simulates a crash: some unconfirmed writes may reach the disk, and one may be torn. At most one
   bit of the earlier data is flipped, because the journal can correct only one. */
static void tear(World *w, Machine *m)
{
    while (m->write_count && world_random(w, 2))
        finish_write(m);
    if (m->write_count && !m->writes[0].replace)
        append(&m->disk, m->writes[0].bytes.data, world_random(w, m->writes[0].bytes.size));
    for (size_t i = 0; i < m->write_count; i++)
        release(&m->writes[i].bytes);
    m->write_count = 0;
    if (m->whole && !m->flipped && world_random(w, 4) == 0) {
        m->disk.data[world_random(w, m->whole)] ^= (uint8_t)(1 << world_random(w, 8));
        m->flipped = true;
    }
}

/* --- the committed commands */

static uint64_t number(const uint8_t *bytes)
{
    uint64_t number = 0;
    for (int i = 7; i >= 0; i--)
        number = number << 8 | bytes[i];
    return number;
}

static void put(uint8_t *bytes, uint64_t number)
{
    for (int i = 0; i < 8; i++, number >>= 8)
        bytes[i] = (uint8_t)number;
}

static Truth *truth_at(World *w, uint64_t index)
{
    if (index >= w->truth_room) {
        size_t room = (index + 1) * 2;
        w->truth = grown(w->truth, room * sizeof *w->truth);
        memset(w->truth + w->truth_room, 0, (room - w->truth_room) * sizeof *w->truth);
        w->truth_room = room;
    }
    return &w->truth[index];
}

static void apply(World *w, Machine *m, const ConsensusCommand *command)
{
    ConsensusPlace place = command->place;
    if (w->garble)
        return; /* damaged messages may have changed the commands */
    uint64_t id = number(command->bytes.data);
    if (place.index <= m->applied)
        broke(w, "a command was given out twice, or late");
    m->state.count++;
    m->state.hash = mix_bytes(m->state.hash, command->bytes.data, command->bytes.size);
    Truth *truth = truth_at(w, place.index);
    if (!truth->state.count) {
        *truth = (Truth){place.term, m->state};
        if (w->fate[id] & WRITTEN)
            broke(w, "a command was written twice");
        w->fate[id] |= WRITTEN;
        if (place.index < w->newest)
            broke(w, "a command appeared before others that were committed");
        w->newest = place.index;
    } else if (truth->term != place.term || truth->state.count != m->state.count ||
               truth->state.hash != m->state.hash) {
        broke(w, "members applied different commands");
    }
    for (size_t i = 0; i < m->asked_count; i++)
        if (m->asked[i][0] == place.index && m->asked[i][1] == place.term) {
            if (m->asked[i][2] != id)
                broke(w, "another command stands where one was taken");
            w->fate[id] |= CONFIRMED;
            w->confirmed++;
        }
}

/* Removes the proposals whose outcome is now known. The outcome of a proposal that a snapshot
   skipped remains unknown. */
static void settle_asked(World *w, Machine *m, bool restored)
{
    size_t left = 0;
    for (size_t i = 0; i < m->asked_count; i++) {
        if (m->asked[i][0] > m->applied)
            memmove(m->asked[left++], m->asked[i], sizeof m->asked[i]);
        else if (!restored && !(w->fate[m->asked[i][2]] & CONFIRMED))
            w->fate[m->asked[i][2]] |= DECLARED_DEAD;
    }
    m->asked_count = left;
}

/* --- machines */

/* Compacts the log from a copy of the state. The snapshot is delayed by five commands. */
static void compact(World *w, Machine *m)
{
    if (m->copied && m->applied >= m->copied + 5) {
        uint8_t bytes[16];
        put(bytes, m->copy.count), put(bytes + 8, m->copy.hash);
        if (consensus_compact(m->member, m->copied, (ConsensusBytes){bytes, 16}, w->keep) &&
            !w->garble)
            broke(w, "the log was not compacted");
        m->copied = 0;
    }
    ConsensusStatus status;
    consensus_status(m->member, &status);
    if (!m->copied && status.entries > w->compact_after + w->keep && m->applied > m->compacted) {
        m->copied = m->compacted = m->applied;
        m->copy = m->state;
    }
}

static void do_work(World *w, Machine *m, const ConsensusReady *work)
{
    for (size_t i = 0; i < work->message_count; i++)
        send(w, m, &work->messages[i]);
    if (work->restored) {
        m->copied = 0;
        m->state = (AppliedState){0};
        if (work->snapshot.size == 16)
            m->state = (AppliedState){number(work->snapshot.data), number(work->snapshot.data + 8)};
        m->applied = 0;
    }
    for (size_t i = 0; i < work->committed_count; i++) {
        apply(w, m, &work->committed[i]);
        m->applied = work->committed[i].place.index;
    }
    m->applied = work->applied;
    settle_asked(w, m, work->restored);
    if (work->write) {
        assert(m->write_count < sizeof m->writes / sizeof *m->writes);
        Write *write = &m->writes[m->write_count++];
        *write = (Write){.number = work->write, .replace = work->replace};
        append(&write->bytes, work->log.data, work->log.size);
        w->trace = mix_bytes(w->trace, work->log.data, work->log.size);
        if (w->write_ms)
            post(w, (Event){.at = w->now + w->write_ms, .to = m->id, .from = 0});
    }
}

void world_serve(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    for (bool more = true; more;) {
        const ConsensusReady *work;
        for (more = false; (work = consensus_ready(m->member)); more = true)
            do_work(w, m, work);
        while (!w->write_ms && m->write_count) /* a disk that takes no time */
            consensus_stored(m->member, finish_write(m));
        compact(w, m);
    }
    uint64_t quiet = w->every_tick ? 1 : consensus_ticks_until_due(m->member);
    m->due = quiet > UINT32_MAX ? UINT64_MAX : m->ticked + quiet * TICK;
}

static void start(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    m->state = (AppliedState){0};
    m->applied = m->compacted = m->copied = 0;
    m->asked_count = 0;
    m->ticked = w->now - world_random(w, TICK);
    m->up_at = m->paused_until = 0;
    if (m->member)
        world_serve(w, place);
}

static ConsensusOptions options_of(const World *w, const Machine *m)
{
    ConsensusOptions options = w->options;
    options.id = m->id;
    return options;
}

void world_found(World *w, unsigned place, const uint64_t *voters, size_t count)
{
    Machine *m = &w->machines[place];
    ConsensusOptions options = options_of(w, m);
    assert(!m->member);
    m->founder_count = count;
    for (size_t i = 0; i < count; i++)
        m->founders[i] = voters[i];
    if (consensus_new(&options, voters, count, (ConsensusBytes){0}, &m->member))
        broke(w, "a new member could not begin");
    start(w, place);
}

void world_boot(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    ConsensusOptions options = options_of(w, m);
    assert(!m->member);
    if (!m->disk.size) { /* it has not stored anything, so it has not sent anything either */
        world_found(w, place, m->founders, m->founder_count);
        return;
    }
    if (consensus_open(&options, (ConsensusBytes){m->disk.data, m->disk.size}, &m->member) &&
        !w->garble)
        broke(w, "a log that a crash has left could not be opened");
    start(w, place);
}

void world_crash(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    consensus_free(m->member);
    m->member = NULL;
    m->down_since = w->now;
    m->due = UINT64_MAX;
    tear(w, m);
}

void world_wipe(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    assert(!m->member);
    m->id += LIVES;
    m->disk.size = m->whole = 0;
}

Consensus *world_member(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    uint64_t ticks = (w->now - m->ticked) / TICK;
    if (ticks) {
        m->ticked += ticks * TICK;
        for (uint64_t i = 0; w->every_tick && i + 1 < ticks; i++)
            consensus_tick(m->member, 1);
        consensus_tick(m->member, w->every_tick ? 1 : ticks);
    }
    return m->member;
}

static void happen(World *w, Event *event)
{
    unsigned place = place_of(event->to);
    Machine *m = &w->machines[place];
    if (!m->member || m->id != event->to)
        return;
    if (m->paused_until > w->now) {
        Event later = *event;
        later.at = m->paused_until;
        event->bytes = (Buffer){0};
        post(w, later);
        return;
    }
    Consensus *member = world_member(w, place);
    if (event->from) {
        ConsensusResult answer =
            consensus_step(member, event->from, event->bytes.data, event->bytes.size);
        if (answer == CONSENSUS_BROKEN)
            broke(w, "a message has broken a member");
        else if (answer && answer != CONSENSUS_OBJECTION && !w->garble)
            broke(w, "an honest message was refused");
    } else if (m->write_count) { /* otherwise a crash has cancelled the write */
        consensus_stored(member, finish_write(m));
    }
    world_serve(w, place);
}

void world_run(World *w, uint64_t until)
{
    while (!w->broken) {
        uint64_t at = w->event_count ? w->events[0].at : UINT64_MAX;
        unsigned ticking = 0;
        for (unsigned i = 1; i <= PLACES; i++) {
            Machine *m = &w->machines[i];
            uint64_t due = m->due > m->paused_until ? m->due : m->paused_until;
            if (m->member && m->due != UINT64_MAX && due < at)
                at = due, ticking = i;
        }
        if (at > until)
            break;
        if (at > w->now)
            w->now = at;
        if (ticking) {
            world_member(w, ticking);
            world_serve(w, ticking);
        } else {
            Event event = take(w);
            happen(w, &event);
            release(&event.bytes);
        }
    }
    w->now = until;
}

void world_begin(World *w, uint64_t seed)
{
    *w = (World){
        .options = {.group = 7,
                    .seed = seed,
                    .heartbeat_ticks = 3,
                    .election_ticks = 10,
                    .idle_factor = 1},
        .write_ms = 2,
        .keep = 32,
        .compact_after = 64,
        .now = 1000,
        .random = mix(seed, 1),
        .trace = seed,
    };
    for (unsigned i = 1; i <= PLACES; i++)
        w->machines[i].id = i, w->machines[i].due = UINT64_MAX;
}

void world_end(World *w)
{
    while (w->event_count)
        release(&w->events[--w->event_count].bytes);
    for (unsigned i = 1; i <= PLACES; i++) {
        Machine *m = &w->machines[i];
        consensus_free(m->member);
        release(&m->disk);
        while (m->write_count)
            release(&m->writes[--m->write_count].bytes);
    }
    free(w->events);
    free(w->truth);
}

/* --- commands */

unsigned world_leader(const World *w)
{
    uint64_t term = 0;
    unsigned leader = 0;
    for (unsigned i = 1; i <= PLACES; i++) {
        ConsensusStatus status;
        if (!w->machines[i].member || w->machines[i].paused_until > w->now)
            continue;
        consensus_status(w->machines[i].member, &status);
        if (status.role == CONSENSUS_LEADER && status.term > term)
            leader = i, term = status.term;
    }
    return leader;
}

ConsensusResult world_command(World *w, unsigned place)
{
    Machine *m = &w->machines[place];
    if (!m->member || m->paused_until > w->now || m->asked_count == 64 ||
        w->commands + 1 == MAX_COMMAND_IDS)
        return CONSENSUS_BUSY;
    uint8_t bytes[40] = {0};
    ConsensusPlace at;
    put(bytes, w->commands + 1);
    size_t size = 8 + world_random(w, sizeof bytes - 8);
    ConsensusResult answer = consensus_propose(world_member(w, place), bytes, size, &at);
    if (!answer) {
        uint64_t *asked = m->asked[m->asked_count++];
        asked[0] = at.index, asked[1] = at.term, asked[2] = ++w->commands;
    }
    world_serve(w, place);
    return answer;
}

const char *world_verdict(const World *w, const uint64_t *voters, size_t count)
{
    if (w->broken)
        return w->broken;
    for (uint64_t id = 1; id <= w->commands; id++) {
        if ((w->fate[id] & CONFIRMED) && !(w->fate[id] & WRITTEN))
            return "a confirmed command is not written";
        if ((w->fate[id] & DECLARED_DEAD) && (w->fate[id] & WRITTEN))
            return "a command was declared lost, and is written";
    }
    const Truth *end = &w->truth[w->newest];
    for (size_t i = 0; i < count; i++) {
        const Machine *m = &w->machines[place_of(voters[i])];
        if (!m->member)
            return "a voter is switched off";
        if (w->newest && (m->state.count != end->state.count || m->state.hash != end->state.hash))
            return "a voter's state differs from the committed commands";
    }
    return NULL;
}
