//! Linearizable reads (ReadIndex; Ongaro's thesis, section 6.4), and the age of a member's state.
use crate::member::{Member, Outcome};
use raft::eraftpb::{Message, MessageType};
use raft::ReadState;
use std::collections::VecDeque;

#[derive(Default)]
pub struct Reads {
    /// The latest round that the driver has requested, and whether the engine has started it.
    latest: u64,
    is_started: bool,
    /// The rounds that a quorum has confirmed, each with the index that must be applied first.
    unapplied: VecDeque<(u64, u64)>,
    /// The latest round that is confirmed and applied.
    pub complete: u64,
    /// The latest tick at which the applied state is known to have been the group's latest state.
    /// It is negative if that was before this member started.
    current_at: Option<i64>,
    /// A commit index of the leader, and the value of `current_at` once that index is applied.
    announced: Option<(u64, i64)>,
}

fn is_from_leader(message: &Message) -> bool {
    matches!(message.msg_type, MessageType::MsgAppend | MessageType::MsgHeartbeat)
}

impl Member {
    pub fn read(&mut self, round: u64) -> Outcome {
        if round <= self.reads.latest {
            // A delayed response to the earlier round would confirm the new one.
            return Outcome::BadArgument;
        }
        if !self.leads() {
            return self.must_lead().expect_err("it does not lead");
        }
        (self.reads.latest, self.reads.is_started) = (round, false);
        Outcome::Ok
    }

    /// Starts the requested round if possible. The engine would drop the request of a new leader,
    /// which does not know the commit index until it has committed an entry of its own term.
    pub fn start_read(&mut self) {
        if self.reads.latest > 0 && !self.reads.is_started && self.knows_commit_index() {
            self.reads.is_started = true;
            self.node.read_index(self.reads.latest.to_le_bytes().to_vec());
        }
    }

    fn knows_commit_index(&self) -> bool {
        self.leads() && self.raft().commit_to_current_term()
    }

    pub fn note_confirmed(&mut self, states: Vec<ReadState>) {
        for state in states {
            let round = state.request_ctx.try_into().expect("start_read wrote eight bytes");
            self.reads.unapplied.push_back((u64::from_le_bytes(round), state.index));
        }
    }

    /// Completes whatever was waiting for the applied index. The driver must have applied all
    /// commands up to that index.
    pub fn complete_reads(&mut self) {
        if let Some(contact) = self.quorum_contact() {
            self.announce(self.raft().raft_log.committed, contact as i64);
        }
        let (reads, applied) = (&mut self.reads, self.applied);
        while let Some(&(round, _)) = reads.unapplied.front().filter(|it| it.1 <= applied) {
            reads.complete = round;
            reads.unapplied.pop_front();
        }
        if let Some((_, at)) = reads.announced.filter(|it| it.0 <= applied) {
            reads.current_at = reads.current_at.max(Some(at));
            reads.announced = None;
        }
    }

    /// Keeps an earlier announcement that is still unapplied. Otherwise a member that always lags
    /// slightly would never reach one.
    fn announce(&mut self, committed: u64, at: i64) {
        if self.reads.announced.map_or(true, |(index, _)| committed <= index.max(self.applied)) {
            self.reads.announced = Some((committed, at));
        }
    }

    /// On a leader, returns the latest tick at or after which it has heard from a quorum.
    fn quorum_contact(&self) -> Option<u64> {
        if !self.knows_commit_index() {
            return None;
        }
        let heard = |id: &u64| match *id == self.options.id {
            true => Some(self.now),
            false => self.heard.get(id).copied(),
        };
        let median = |ids: &[u64]| {
            let since = |at: &u64| ids.iter().filter(|id| heard(id) >= Some(*at)).count();
            ids.iter().filter_map(heard).filter(|at| 2 * since(at) > ids.len()).max()
        };
        let group = self.group();
        let contact = median(&group.voters);
        if group.changing() {
            contact.min(median(&group.old_voters))
        } else {
            contact
        }
    }

    /// See ConsensusStatus.age_ticks.
    pub fn age(&self) -> u64 {
        self.reads.current_at.map_or(u64::MAX, |at| (self.now as i64 - at) as u64)
    }

    /// Writes the leader's commit index and its age into fields that the engine does not use in
    /// these messages. A heartbeat's own commit index is capped at what its receiver has.
    pub fn stamp(&self, messages: &mut [Message]) {
        let Some(contact) = self.quorum_contact() else { return };
        for message in messages.iter_mut().filter(|message| is_from_leader(message)) {
            message.reject_hint = self.now - contact + 1;
            if message.msg_type == MessageType::MsgHeartbeat {
                message.log_term = self.raft().raft_log.committed;
            }
        }
    }

    /// Reads what `stamp` has written.
    pub fn note_stamp(&mut self, message: &Message) {
        if is_from_leader(message) && message.reject_hint > 0 && message.term >= self.raft().term {
            let is_heartbeat = message.msg_type == MessageType::MsgHeartbeat;
            let committed = if is_heartbeat { message.log_term } else { message.commit };
            self.announce(committed, self.now as i64 - (message.reject_hint - 1) as i64);
        }
    }
}
