//! A Raft member: the engine (the crate `raft`), its clock, and the messages that wait for a write.
//!
//! An idle group "sleeps": its clock runs slower by `Options::idle_factor`.
use crate::codec::*;
use crate::journal;
use crate::read::Reads;
use crate::restart::Restart;
use crate::slow_disk::SlowDisk;
use crate::store::Store;
use bytes::Bytes;
use raft::eraftpb::{Entry, EntryType, Message, MessageType, Snapshot, SnapshotMetadata};
use raft::{Config, ProgressState, Raft, RawNode, SnapshotStatus, StateRole, Storage};
use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::rc::Rc;

/// The result of an operation. The discriminants match ConsensusResult in consensus.h.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum Outcome {
    Ok,
    NoLeader,
    NotLeader,
    Transferring,
    Busy,
    InProgress,
    BadArgument,
    BadMessage,
    Damaged,
    Broken,
    Objection,
}

#[derive(Clone)]
pub struct Options {
    pub group: u64,
    pub id: u64,
    pub seed: u64,
    pub heartbeat: u64,
    pub election: u64,
    pub idle_factor: u64,
    pub message_bytes: u64,
    /// Validates a command from the leader; see ConsensusOptions.
    pub accepts: Option<Rc<dyn Fn(&[u8], u64, bool) -> bool>>,
    /// Whether joint consensus may end with these voters; see ConsensusOptions.
    pub may_finish_change: Option<Rc<dyn Fn(&[u64]) -> bool>>,
}

/// The work for the driver; see ConsensusReady. Its buffers are reused between rounds.
#[derive(Default)]
pub struct Work {
    /// The receiver of each message, and its byte range in `encoded`.
    pub messages: Vec<(u64, Range<usize>)>,
    pub encoded: Vec<u8>,
    pub snapshot_data: Option<Bytes>,
    pub committed: Vec<Entry>,
    pub write: u64,
    pub replace: bool,
    pub log: Vec<u8>,
}

impl Work {
    fn clear(&mut self) {
        // buffers larger than this, such as those for snapshots, are freed after use
        const RETAINED_BYTES: usize = 1 << 10;
        for bytes in [&mut self.encoded, &mut self.log] {
            bytes.clear();
            if bytes.capacity() > RETAINED_BYTES {
                *bytes = Vec::new();
            }
        }
        self.messages.clear();
        self.committed.clear();
        (self.snapshot_data, self.write, self.replace) = (None, 0, false);
    }
}

/// The maximum total size of uncommitted commands, in bytes.
pub const MAX_UNCOMMITTED: u64 = 16 << 20;
const MAX_IN_FLIGHT: usize = 64; // maximum in-flight appends per follower

/// The first uncommitted command that this member has rejected.
#[derive(Clone, Copy)]
struct Rejection {
    term: u64,
    index: u64,
    since: u64,  // time of the first rejection
    latest: u64, // time of the latest rejection
}

/// After rejecting a command, a member votes only for candidates whose log lacks that command. The
/// restriction lasts this many election timeouts, enough for a few elections.
const VETO_ELECTION_TIMEOUTS: u64 = 4;

pub struct Member {
    pub options: Options,
    pub node: RawNode<Store>,
    /// The membership history, as (first index, members). The front is the snapshot's membership,
    /// and the back is the current one.
    pub members: VecDeque<(u64, Members)>,
    /// Last index whose command the driver has received.
    pub applied: u64,
    /// The commit index at this leader's last two heartbeats, oldest first.
    pub beats: [u64; 2],
    pub reads: Reads,
    pub restart: Restart,
    pool: Pool,

    // --- time: while the group sleeps, the engine's clock is slower by options.idle_factor
    pub now: u64,
    asleep: bool,
    passed: u64,        // ticks since the last tick of the engine
    delay: u64,         // extra ticks before a leader next ticks the engine
    resting: bool,      // all members have the whole log, and are being asked to sleep
    sleepers: Vec<u64>, // the members that have acknowledged that they sleep
    woken: u64,
    pub heard: BTreeMap<u64, u64>, // when each member was last heard, in this term
    // The snapshots sent to each member: the time of the last attempt, and the number of attempts.
    snapshots: BTreeMap<u64, (u64, u32)>,
    elections: u64,
    was: (u64, StateRole),
    rejection: Option<Rejection>,
    // the id of a suspected leader, and the tick until which its idle heartbeats are ignored
    suspicion: (u64, u64),

    // --- the disk
    pub write: u64,     // number of the latest write
    pub confirmed: u64, // number of the latest confirmed write
    pub awaited: u64,   // when the wait for the next confirmation began
    round: u64,         // number of the engine's latest `Ready`
    pub disk: SlowDisk,
    // Outgoing messages, grouped by the number of the write that must be confirmed before they are
    // sent.
    waiting: VecDeque<(u64, Vec<Message>)>,
    free: Vec<Message>,
    rewrite: bool,
    restore: bool,
    scanned: u64, // index up to which the log was scanned for committed membership changes
    change: u64,  // the number of the write that stored the latest membership change
}

fn mix(hash: u64, number: u64) -> u64 {
    let hash = (hash ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    hash ^ (hash >> 29)
}

impl Member {
    pub fn begin(options: Options, voters: Vec<u64>, snapshot_data: Bytes) -> Member {
        let mut snapshot = Snapshot::default();
        let mut store = Store::default();
        if !voters.is_empty() {
            let about = snapshot.mut_metadata();
            (about.index, about.term) = (1, 1);
            about.set_conf_state(Members { voters, ..Default::default() }.to_engine());
            snapshot.data = snapshot_data;
            store.install(snapshot);
            (store.hard.term, store.hard.commit) = (1, 1);
        }
        Member::over(options, store)
    }

    /// Expires the election timer. The member then starts an election at its next tick, unless it
    /// hears from a leader first.
    pub fn hurry(&mut self) {
        self.node.raft.election_elapsed = self.raft().randomized_election_timeout();
    }

    pub fn open(options: Options, log: &[u8]) -> Result<Member, journal::Damaged> {
        let mut store = journal::read(log, options.group, options.id)?;
        let applied = store.snapshot().get_metadata().index;
        if store.before().0 > applied || store.last() < applied {
            return Err(journal::Damaged);
        }
        store.hard.commit = store.hard.commit.clamp(applied, store.last());
        Ok(Member::over(options, store))
    }

    fn over(options: Options, store: Store) -> Member {
        let members = store.members();
        let applied = store.snapshot().get_metadata().index;
        let config = Config {
            id: options.id,
            election_tick: options.election as usize,
            heartbeat_tick: options.heartbeat as usize,
            applied,
            max_size_per_msg: options.message_bytes,
            max_inflight_msgs: MAX_IN_FLIGHT,
            max_uncommitted_size: MAX_UNCOMMITTED,
            check_quorum: true,
            pre_vote: true,
            batch_append: true,
            // let the next heartbeat announce commits, which halves the number of messages
            skip_bcast_commit: true,
            ..Default::default()
        };
        let silent = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&config, store, &silent).expect("the options were checked");
        let mut member = Member {
            options,
            was: (node.raft.term, node.raft.state),
            node,
            members: [(applied, members)].into(),
            applied,
            beats: [0; 2],
            reads: Reads::default(),
            restart: Restart::default(),
            disk: SlowDisk::default(),
            pool: Pool::default(),
            rejection: None,
            suspicion: (0, 0),
            now: 0,
            asleep: false,
            passed: 0,
            delay: 0,
            resting: false,
            sleepers: Vec::new(),
            woken: 0,
            heard: BTreeMap::new(),
            snapshots: BTreeMap::new(),
            elections: 0,
            write: 0,
            confirmed: 0,
            awaited: 0,
            round: 0,
            waiting: VecDeque::new(),
            free: Vec::new(),
            rewrite: true,
            restore: applied > 0,
            scanned: applied,
            change: 0,
        };
        member.settle();
        member
    }

    pub fn raft(&self) -> &Raft<Store> {
        &self.node.raft
    }

    pub fn leads(&self) -> bool {
        self.raft().state == StateRole::Leader
    }

    pub fn group(&self) -> &Members {
        &self.members.back().expect("there is always one").1
    }

    /// Must be called after each call of the engine that may have changed its role.
    pub fn settle(&mut self) {
        let raft = &mut self.node.raft;
        // Replace the engine's random election timeout with one derived from the seed, to keep the
        // member deterministic.
        let draw = [self.options.id, raft.term, self.elections]
            .iter()
            .fold(self.options.seed, |a, b| mix(a, *b));
        let timeout = self.options.election + (draw >> 20) % self.options.election;
        raft.set_randomized_election_timeout(timeout as usize);
        let is = (raft.term, raft.state);
        if self.was != is {
            let was_candidate = self.was.1 == StateRole::Candidate;
            self.disk.campaign_ticks = u64::from(was_candidate) * (self.now - self.disk.timer_start);
            self.was = is;
            self.disk.timer_start = self.now;
            self.disk.candidacies = match is.1 {
                StateRole::Leader => 0,
                role => self.disk.candidacies.saturating_add((role == StateRole::Candidate).into()),
            };
            self.wake();
            (self.passed, self.delay) = (0, 0);
            self.woken = self.now;
            self.heard.clear();
            self.snapshots.clear();
        }
    }

    // --- time

    /// Ends the group's idle state. A leader also sends a heartbeat at once, because a follower
    /// that never received the request to sleep may be about to start an election.
    pub fn wake(&mut self) {
        if self.rise() {
            self.node.raft.ping();
        }
    }

    /// Wakes this member without notifying the others. Returns whether it was asleep.
    fn rise(&mut self) -> bool {
        self.resting = false;
        self.sleepers.clear();
        if self.asleep {
            self.passed = 0;
            self.woken = self.now;
        }
        std::mem::take(&mut self.asleep)
    }

    pub fn asleep(&self) -> bool {
        self.asleep
    }

    fn factor(&self) -> u64 {
        if self.asleep {
            self.options.idle_factor
        } else {
            1
        }
    }

    pub fn tick(&mut self, mut ticks: u64) {
        while ticks > 0 {
            if !self.leads() && !self.raft().promotable() {
                // A member that cannot become the leader has no timers, so the engine is not
                // ticked. Only the elapsed time is updated, because it determines when the member
                // may vote for a new leader.
                self.now += ticks;
                let passed = self.passed + ticks;
                self.node.raft.election_elapsed += (passed / self.factor()) as usize;
                self.passed = passed % self.factor();
                return;
            }
            let due = self.factor() + self.delay - self.passed;
            if ticks < due {
                self.passed += ticks;
                self.now += ticks;
                return;
            }
            ticks -= due;
            self.now += due;
            (self.passed, self.delay) = (0, 0);
            self.tick_engine();
        }
    }

    fn tick_engine(&mut self) {
        let raft = self.raft();
        let due = raft.election_elapsed + 1 >= raft.randomized_election_timeout();
        let is_saving = self.unsaved() || self.confirmed < self.disk.vote_write;
        if !self.leads() && due && (is_saving || self.is_timeout_early() || !self.may_campaign()) {
            // Postpone the election while this member has writes that are not yet on disk. The
            // engine cannot start an election before its log is stored, and a member with a slow
            // disk should not lead.
            self.node.raft.election_elapsed += 1;
            return;
        }
        if self.leads() && raft.election_elapsed + 1 >= raft.election_timeout() {
            if self.is_timeout_early() {
                self.node.raft.election_elapsed -= 1; // postpones the check of the quorum
            } else {
                self.disk.timer_start = self.now;
            }
        }
        if self.node.tick() && !self.leads() {
            self.elections += 1;
        }
        self.settle();
        if self.leads() && self.raft().heartbeat_elapsed() == 0 {
            self.resting = self.all_done();
            if !self.resting {
                self.sleepers.clear(); // this heartbeat wakes them
            }
            self.asleep = self.resting && self.others_sleep();
            self.beats = [self.beats[1], self.raft().raft_log.committed];
            self.retry_snapshots();
            self.continue_change();
            if self.is_disk_stuck() {
                self.resign();
            }
        }
    }

    /// Returns the ticks until `tick_engine` has something to do.
    pub fn quiet(&self) -> u64 {
        let raft = self.raft();
        let left = |limit: usize, elapsed: usize| limit.saturating_sub(elapsed).max(1) as u64;
        let ticks = if self.leads() {
            left(raft.heartbeat_timeout(), raft.heartbeat_elapsed())
                .min(left(raft.election_timeout(), raft.election_elapsed))
        } else if raft.promotable() {
            left(raft.randomized_election_timeout(), raft.election_elapsed)
        } else {
            return u64::MAX;
        };
        ticks * self.factor() + self.delay - self.passed
    }

    /// Whether the group can sleep: everything is applied, no change or transfer is in progress,
    /// and every responsive member has the whole log.
    fn all_done(&self) -> bool {
        let raft = self.raft();
        let last = raft.raft_log.last_index();
        let done = raft.raft_log.applied == last && raft.lead_transferee.is_none();
        self.options.idle_factor > 1
            && done
            && !self.group().changing()
            && raft.prs().iter().all(|(id, progress)| progress.matched == last || self.is_gone(*id))
    }

    fn others_sleep(&self) -> bool {
        self.raft().prs().iter().all(|(id, _)| {
            *id == self.options.id || self.sleepers.contains(id) || self.is_gone(*id)
        })
    }

    /// Whether a member has been silent for more than two election timeouts.
    fn is_gone(&self, id: u64) -> bool {
        self.now - self.last_heard(id) > 2 * self.options.election
    }

    /// Returns when a member was last heard from, or when the group last woke up if that is later.
    /// Silence while the group slept does not count, because a sleeping member sends nothing.
    fn last_heard(&self, id: u64) -> u64 {
        match self.heard.get(&id) {
            _ if id == self.options.id => self.now,
            Some(when) => *when.max(&self.woken),
            None => self.woken,
        }
    }

    /// Whether member `id` has sent a message within the last election timeout. The timeout is
    /// longer while the group sleeps, so call this before `wake`.
    pub fn is_responsive(&self, id: u64) -> bool {
        let limit = self.options.election * self.factor();
        self.heard.get(&id).is_some_and(|when| self.now - when <= limit)
    }

    pub fn suspect(&mut self, id: u64) {
        if id != self.options.id && self.raft().leader_id == id {
            self.wake();
            self.suspicion = (id, self.now + 2 * self.options.election);
            let elapsed = self.raft().election_elapsed.max(self.raft().election_timeout());
            // Advancing the election timer to its timeout also allows this member to vote for
            // another candidate.
            self.node.raft.election_elapsed = elapsed;
        }
    }

    // --- messages

    /// Returns false for messages that would make the engine panic, or that no honest member sends
    /// in this state.
    fn is_plausible(&self, message: &Message) -> bool {
        let log = &self.raft().raft_log;
        match message.msg_type {
            MessageType::MsgHeartbeat => {
                message.term < self.raft().term || message.commit <= log.last_index()
            }
            MessageType::MsgAppendResponse => {
                !self.leads()
                    || message.term != self.raft().term
                    || message.index <= log.last_index()
            }
            _ => true,
        }
    }

    /// Truncates a message at the first command that the driver rejects, and returns whether there
    /// was one.
    fn truncate_rejected(&mut self, message: &mut Message) -> bool {
        let Some(accepts) = &self.options.accepts else { return false };
        let log = &self.node.raft.raft_log;
        let is_new = |entry: &Entry| {
            entry.entry_type == EntryType::EntryNormal
                && !entry.data.is_empty()
                && !log.match_term(entry.index, entry.term)
        };
        if message.term < self.raft().term {
            return false;
        }
        // All rejected commands share one timer, which runs until the first rejected index is
        // committed. The `accepts` callback gives in once enough time has passed. If each command
        // had its own timer, a message with two rejected commands could never be accepted as a
        // whole.
        self.rejection = self.rejection.filter(|rejection| rejection.index > log.committed);
        let (now, since) = (self.now, self.rejection.map_or(self.now, |rejection| rejection.since));
        let is_refused = |entry: &Entry| {
            is_new(entry) && !accepts(&entry.data, now - since, entry.index <= message.commit)
        };
        let Some(at) = message.entries.iter().position(is_refused) else { return false };
        let Entry { term, index, .. } = message.entries[at];
        self.rejection.get_or_insert(Rejection { term, index, since, latest: now }).latest = now;
        message.entries.truncate(at);
        true
    }

    /// Whether to deny a vote request because the candidate may have a command that this member
    /// recently rejected. If elected, such a candidate would replicate the command again. A leader
    /// without the command would overwrite it instead.
    fn is_vetoed(&self, request: &Message) -> bool {
        self.rejection.is_some_and(|rejection| {
            (request.log_term, request.index) >= (rejection.term, rejection.index)
                && self.raft().raft_log.last_index() < rejection.index
                && self.now - rejection.latest < VETO_ELECTION_TIMEOUTS * self.options.election
        })
    }

    pub fn step(&mut self, from: u64, bytes: &[u8]) -> Outcome {
        let Ok((mut message, idle)) =
            get_message(bytes, &mut self.pool, self.options.group, from, self.options.id)
        else {
            return Outcome::BadMessage;
        };
        if from == 0 || from == self.options.id || !self.is_plausible(&message) {
            return Outcome::BadMessage;
        }
        self.note_stamp(&message);
        if self.restart.is_held {
            return Outcome::Ok;
        }
        self.check_divergence(&message);
        let objects = self.truncate_rejected(&mut message);
        if !objects || !message.entries.is_empty() {
            self.take(message, idle);
        }
        if objects {
            Outcome::Objection
        } else {
            Outcome::Ok
        }
    }

    #[inline(always)]
    fn take(&mut self, mut message: Message, idle: bool) {
        let from = message.from;
        if message.msg_type == MessageType::MsgTimeoutNow
            && (self.raft().leader_id != from || self.unsaved() || !self.may_campaign())
        {
            // ignore a leadership transfer that is stale, or that arrives before the log is stored
            return;
        }
        let vote = matches!(
            message.msg_type,
            MessageType::MsgRequestVote | MessageType::MsgRequestPreVote
        );
        if vote && self.group().voters.is_empty() {
            return; // this member does not belong to the group yet, so it has no vote
        }
        if vote && (self.is_vetoed(&message) || self.is_below_floor(&message)) {
            return;
        }
        // Ignore idle heartbeats from a suspected leader. That leader may be able to send but not
        // to receive, and a sleeping leader is slow to detect this fault. If the suspicion is
        // wrong, the resulting election wakes the leader.
        if from == self.suspicion.0 && self.now < self.suspicion.1 {
            if idle && message.msg_type == MessageType::MsgHeartbeat {
                return;
            }
            self.suspicion = (0, 0);
        }
        if message.msg_type == MessageType::MsgSnapshot {
            self.join(message.mut_snapshot().mut_metadata());
        }
        if !idle {
            self.wake();
        }
        let (term, heartbeat) = (message.term, message.msg_type == MessageType::MsgHeartbeat);
        let sleeps = idle && message.msg_type == MessageType::MsgHeartbeatResponse;
        let (committed, reads) = (self.raft().raft_log.committed, !message.context.is_empty());
        // The engine returns an error for responses from removed members, which is harmless.
        let _ = self.node.step(message);
        if self.asleep && heartbeat && !reads && self.raft().raft_log.committed > committed {
            // The heartbeat only advanced the commit index of a sleeping follower. The leader
            // already knows this follower's state, so drop the response.
            self.node.raft.msgs.retain(|it| it.msg_type != MessageType::MsgHeartbeatResponse);
        }
        self.settle();
        if self.raft().term == term && (self.leads() || self.raft().leader_id == from) {
            self.heard.insert(from, self.now);
            if !self.leads() {
                (self.disk.timer_start, self.disk.candidacies) = (self.now, 0);
            }
            let raft = self.raft();
            let done = raft.raft_log.committed == raft.raft_log.last_index();
            if idle && heartbeat && !self.leads() && done && self.options.idle_factor > 1 {
                self.asleep = true;
            }
            if sleeps && self.resting && !self.sleepers.contains(&from) {
                self.sleepers.push(from);
                self.asleep = self.asleep || self.others_sleep();
            }
        }
        if self.asleep && self.leads() && !self.all_done() {
            self.wake();
        }
    }

    /// Adds this member to a snapshot's metadata as a learner, if the snapshot predates the
    /// member's joining. The engine refuses snapshots that do not list the member. The edit is safe
    /// because learners do not vote. The log entry that really adds the member follows later.
    fn join(&self, about: &mut SnapshotMetadata) {
        let mut members = Members::from_engine(about.get_conf_state());
        if !members.has(self.options.id) {
            members.learners.push(self.options.id);
            members.learners.sort_unstable();
            about.set_conf_state(members.to_engine());
        }
    }

    /// Resends lost snapshots, because the engine would otherwise wait forever. Heartbeat responses
    /// reveal which members have installed a snapshot. The timeout backs off exponentially, because
    /// a large snapshot takes long to transfer.
    fn retry_snapshots(&mut self) {
        let sent: Vec<(u64, (u64, u32))> =
            self.snapshots.iter().map(|(id, it)| (*id, *it)).collect();
        for (id, (when, times)) in sent {
            match self.raft().prs().get(id) {
                Some(to) if to.state == ProgressState::Snapshot => {
                    if to.committed_index >= to.pending_snapshot {
                        self.node.report_snapshot(id, SnapshotStatus::Finish);
                    } else if self.now - when >= self.options.election << times.min(6) {
                        self.node.report_snapshot(id, SnapshotStatus::Failure);
                    }
                }
                Some(to) if to.state == ProgressState::Probe => (),
                _ => drop(self.snapshots.remove(&id)),
            }
        }
    }

    // --- commands

    pub fn propose(&mut self, bytes: &[u8]) -> Result<(u64, u64), Outcome> {
        if bytes.is_empty() || bytes.len() > MAX_COMMAND {
            return Err(Outcome::BadArgument);
        }
        self.must_lead()?;
        self.rise_for_command();
        self.node.propose(Vec::new(), bytes.to_vec()).map_err(|_| Outcome::Busy)?;
        Ok((self.raft().raft_log.last_index(), self.raft().term))
    }

    /// Wakes a sleeping leader to propose a command. The resulting append message also serves as a
    /// heartbeat, so the next heartbeat is postponed if the followers are up to date. The followers
    /// stay asleep unless commands keep arriving for an election timeout.
    fn rise_for_command(&mut self) {
        let raft = self.raft();
        let (last, elapsed) = (raft.raft_log.last_index(), raft.heartbeat_elapsed());
        let caught_up = self.all_done() && raft.prs().iter().all(|(_, to)| to.matched == last);
        let brief = self.asleep || self.now - self.woken < self.options.election;
        if !(caught_up && brief && self.resting && self.others_sleep()) {
            self.rise();
        } else if std::mem::take(&mut self.asleep) {
            self.woken = self.now;
        }
        if caught_up {
            (self.passed, self.delay) = (0, elapsed as u64);
        }
    }

    /// Checks that this member leads and may change the log.
    pub fn must_lead(&self) -> Result<(), Outcome> {
        let raft = self.raft();
        match raft.state {
            StateRole::Leader if raft.lead_transferee.is_some() => Err(Outcome::Transferring),
            StateRole::Leader => Ok(()),
            _ if raft.leader_id == 0 => Err(Outcome::NoLeader),
            _ => Err(Outcome::NotLeader),
        }
    }

    // --- work for the driver

    /// Fills `work` with the driver's next tasks. Returns false if there are none.
    pub fn work(&mut self, work: &mut Work) -> bool {
        self.start_read();
        while self.rewrite || self.restore || self.node.has_ready() {
            let applied = self.applied;
            work.clear();
            self.round(work);
            let changed = self.applied > applied || work.snapshot_data.is_some();
            if changed || work.write > 0 || !work.messages.is_empty() {
                return true;
            }
        }
        self.complete_reads();
        if self.free.is_empty() {
            return false;
        }
        // No new work from the engine: only send the messages that were waiting for a finished
        // write.
        work.clear();
        self.encode(work);
        true
    }

    /// Adds messages to those that may be sent now.
    fn release(&mut self, mut messages: Vec<Message>) {
        if self.free.is_empty() && !messages.is_empty() {
            self.free = messages; // avoids copying large messages
        } else {
            self.free.append(&mut messages);
        }
    }

    fn round(&mut self, work: &mut Work) {
        let mut ready = self.node.ready();
        self.round = ready.number();
        self.release(ready.take_messages());
        self.note_confirmed(ready.take_read_states());
        let late = ready.take_persisted_messages();
        let store = self.node.mut_store();
        if !ready.snapshot().is_empty() {
            store.install(ready.snapshot().clone());
            self.members = [(ready.snapshot().get_metadata().index, store.members())].into();
            self.rewrite = true;
            self.restore = true;
        }
        let added = ready.entries().len();
        store.append(ready.take_entries());
        let change = self.change_committed();
        let must_store = ready.must_sync() || self.rewrite || change;
        work.committed = ready.take_committed_entries();
        self.node.advance_append_async(ready);
        let hard = self.node.raft.hard_state();
        let old = std::mem::replace(&mut self.node.mut_store().hard, hard);
        if (old.term, old.vote) != (self.raft().term, self.raft().vote) {
            self.disk.vote_write = self.round;
        }

        if must_store {
            self.store_round(work, added);
            self.change = if change { self.write } else { self.change };
        } else if self.confirmed == self.write {
            self.node.on_persist_ready(self.round);
        }
        if self.confirmed == self.write {
            self.release(late);
        } else if !late.is_empty() {
            let (early, late) = late.into_iter().partition(|it| self.may_overtake_writes(it));
            self.release(early);
            self.waiting.push_back((self.write, late));
        }
        if std::mem::take(&mut self.restore) {
            let snapshot = self.node.store().snapshot();
            self.applied = snapshot.get_metadata().index;
            work.snapshot_data = Some(snapshot.data.clone());
        }
        self.apply(&work.committed);
        work.committed
            .retain(|entry| entry.entry_type == EntryType::EntryNormal && !entry.data.is_empty());
        self.encode(work);
    }

    /// Whether a membership change has been committed since the last call. If so, the commit index
    /// must be stored, although Raft does not normally require that. Without the stored index, a
    /// restarted member could learn of the commit only from a quorum of the old configuration,
    /// whose members may be gone by then.
    fn change_committed(&mut self) -> bool {
        let log = &self.raft().raft_log;
        let (committed, store) = (log.committed, self.node.store());
        let from = self.scanned.max(store.before().0) - store.before().0;
        let to = committed.min(store.last()).saturating_sub(store.before().0).max(from);
        let mut entries = store.entries().range(from as usize..to as usize);
        let change = entries.any(|entry| entry.entry_type != EntryType::EntryNormal);
        self.scanned = committed;
        change
    }

    /// Prepares the write for one round of the engine. `added` is the number of new entries at the
    /// end of the log.
    fn store_round(&mut self, work: &mut Work, added: usize) {
        if self.confirmed == self.write {
            self.awaited = self.now;
        }
        self.write = self.round;
        work.write = self.write;
        work.replace = std::mem::take(&mut self.rewrite);
        let (store, options) = (self.node.store(), &self.options);
        if work.replace {
            journal::image(&mut work.log, store, options.group, options.id, self.write);
        } else {
            journal::addition(&mut work.log, store, added, self.write, self.confirmed);
        }
    }

    /// Encodes the messages that may be sent, sorted by receiver because the engine's order is not
    /// deterministic.
    fn encode(&mut self, work: &mut Work) {
        let idle = self.asleep || self.resting;
        let mut free = std::mem::take(&mut self.free);
        self.stamp(&mut free);
        self.free = free;
        for message in &self.free {
            if message.msg_type == MessageType::MsgSnapshot {
                let sent = self.snapshots.entry(message.to).or_default();
                *sent = (self.now, sent.1 + 1);
            }
            let from = work.encoded.len();
            put_message(&mut work.encoded, self.options.group, message, idle);
            work.messages.push((message.to, from..work.encoded.len()));
        }
        work.messages.sort_by_key(|message| message.0);
        self.free.clear();
        // Give the engine the emptied vector, so that its next message needs no allocation.
        if self.node.raft.msgs.capacity() == 0 {
            self.node.raft.msgs = std::mem::take(&mut self.free);
        }
    }

    fn apply(&mut self, committed: &[Entry]) {
        for entry in committed {
            self.applied = entry.index;
            if entry.entry_type == EntryType::EntryNormal {
                continue;
            }
            // Ignoring an invalid change is safe: every member has the same configuration at this
            // index, so the change fails on all of them.
            if let Ok(state) = self.node.apply_conf_change(&change_in(entry)) {
                self.members.push_back((entry.index, Members::from_engine(&state)));
            }
            if self.leads() && !self.raft().promotable() {
                // The engine does not handle the removal of its own leader, so broadcast the commit
                // and step down.
                let term = self.raft().term;
                self.node.raft.bcast_append();
                self.node.raft.become_follower(term, 0);
            }
            self.settle();
        }
        self.catch_up();
        self.continue_change();
    }

    /// Advances the engine's applied index, but not beyond the stored entries.
    fn catch_up(&mut self) {
        let log = &self.raft().raft_log;
        let index = self.applied.min(log.persisted).min(log.committed);
        if index > log.applied {
            self.node.advance_apply_to(index);
        }
    }

    /// Whether the commit of the latest membership change is durable.
    pub fn change_stored(&self) -> bool {
        self.confirmed >= self.change
    }

    fn unsaved(&self) -> bool {
        let log = &self.raft().raft_log;
        log.persisted < log.last_index()
    }

    pub fn stored(&mut self, write: u64) {
        if write <= self.confirmed || write > self.write {
            return;
        }
        self.disk.write_ticks = self.now - self.awaited;
        (self.confirmed, self.awaited) = (write, self.now);
        // The engine's `Ready` rounds since the latest write had nothing to store. If that write is
        // the one being confirmed, report those rounds as persisted too.
        self.node.on_persist_ready(if write == self.write { self.round } else { write });
        while self.waiting.front().is_some_and(|(until, _)| *until <= write) {
            let (_, messages) = self.waiting.pop_front().expect("there is one");
            self.release(messages);
        }
        self.catch_up();
        self.settle();
    }

    pub fn compact(&mut self, index: u64, snapshot_data: Bytes, keep: u64) -> Outcome {
        let newest = self.node.store().snapshot().get_metadata().index;
        if snapshot_data.len() > MAX_SNAPSHOT
            || index < newest
            || index > self.raft().raft_log.applied
            || index == 0
        {
            return Outcome::BadArgument;
        }
        if index > newest {
            while self.members.get(1).is_some_and(|(since, _)| *since <= index) {
                self.members.pop_front();
            }
            let mut snapshot = Snapshot { data: snapshot_data, ..Default::default() };
            let about = snapshot.mut_metadata();
            about.index = index;
            about.term = self.node.store().term(index).expect("it is in the log");
            about.set_conf_state(self.members[0].1.to_engine());
            self.node.mut_store().compact(snapshot, keep);
            self.rewrite = true;
        }
        Outcome::Ok
    }
}
