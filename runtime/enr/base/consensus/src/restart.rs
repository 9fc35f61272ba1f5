//! Keeps a member that may have lost entries from electing a leader that lacks them.
use crate::member::Member;
use raft::eraftpb::{Message, MessageType};

#[derive(Default)]
pub struct Restart {
    /// The member neither starts elections nor processes messages.
    pub is_held: bool,
    /// The term and index of the last entry that a candidate must at least have.
    floor: (u64, u64),
    pub has_diverged: bool,
}

impl Member {
    /// Returns the term and index of the last entry that is on disk.
    pub fn stored_position(&self) -> (u64, u64) {
        let log = &self.raft().raft_log;
        (log.term(log.persisted).unwrap_or(0), log.persisted)
    }

    pub fn hold(&mut self) {
        let term = self.raft().term;
        self.restart.is_held = true;
        self.node.raft.become_follower(term, 0);
        self.settle();
    }

    pub fn resume(&mut self, term: u64, floor: (u64, u64)) {
        (self.restart.is_held, self.restart.floor) = (false, floor);
        let raft = &mut self.node.raft;
        if term > raft.term {
            raft.become_follower(term, 0);
        }
        if term > 0 && term == raft.term && raft.vote == 0 {
            raft.vote = raft.id; // the member may have forgotten a vote in this term
        }
        self.settle();
    }

    pub fn may_campaign(&self) -> bool {
        !self.restart.is_held && self.stored_position() >= self.restart.floor
    }

    pub fn is_below_floor(&self, request: &Message) -> bool {
        (request.log_term, request.index) < self.restart.floor
    }

    /// Records whether the leader's log contradicts an entry that this member knows as committed.
    pub fn check_divergence(&mut self, message: &Message) {
        let log = &self.raft().raft_log;
        self.restart.has_diverged |= message.msg_type == MessageType::MsgAppend
            && message.term >= self.raft().term
            && message.index <= log.committed
            && log.term(message.index).is_ok_and(|term| term != 0 && term != message.log_term);
    }
}
