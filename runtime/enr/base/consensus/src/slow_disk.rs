//! Lengthens the timeouts of a member whose disk or network is slow, so that neither causes
//! elections.
use crate::member::Member;
use raft::eraftpb::{Message, MessageType};
use raft::StateRole;

/// A timeout lasts at least as long as this many writes. An election needs two writes in a row, and
/// a driver may block on the same disk for a few more.
const WRITES_PER_TIMEOUT: u64 = 5;
/// A write that takes more election timeouts than this lengthens the timeouts no further.
const MAX_WRITE_TIMEOUTS: u64 = 3;
/// A leader waits this many times as long for its quorum as it has waited for their votes. If a round
/// trip exceeds the election timeout, each new leader would otherwise step down before any response.
const CAMPAIGNS_PER_QUORUM_CHECK: u64 = 3;
const MAX_BACKOFF_DOUBLINGS: u32 = 3;

#[derive(Default)]
pub struct SlowDisk {
    /// The duration of the latest write, in ticks.
    pub write_ticks: u64,
    /// The number of the write that stores the current term and vote.
    pub vote_write: u64,
    /// When the member last heard from a leader, changed its role or term, or checked its quorum.
    pub timer_start: u64,
    /// How often the member has become a candidate since the group last had a leader.
    pub candidacies: u32,
    /// For a leader, the ticks from its request for votes until it had a majority.
    pub campaign_ticks: u64,
    /// The latest heartbeat at which no other voter had stored more than this leader.
    kept_up: u64,
}

impl Member {
    /// Whether an election timeout that the engine considers due must wait. A candidate also backs
    /// off, because the disks of the other voters may be slower than its own.
    pub fn is_timeout_early(&self) -> bool {
        let (disk, election) = (&self.disk, self.options.election);
        let mut ticks = WRITES_PER_TIMEOUT * disk.write_ticks.min(MAX_WRITE_TIMEOUTS * election);
        if self.raft().state == StateRole::Candidate && disk.candidacies > 2 {
            ticks += election << (disk.candidacies - 2).min(MAX_BACKOFF_DOUBLINGS);
        }
        if self.leads() {
            let campaign = disk.campaign_ticks.min(MAX_WRITE_TIMEOUTS * election);
            ticks = ticks.max(CAMPAIGNS_PER_QUORUM_CHECK * campaign);
        }
        // Keep the random part of the timeout, or two candidates would split the vote repeatedly.
        let random = self.raft().randomized_election_timeout() as u64 - election;
        self.now - disk.timer_start < ticks + ticks * random / (2 * election)
    }

    /// Whether this leader's disk has held back its log for two election timeouts, while another
    /// voter has stored more. A leader applies only entries that it has stored, so a stuck disk
    /// stalls its clients. No election would replace that leader, because it still sends
    /// heartbeats. Must be called at each heartbeat.
    pub fn is_disk_stuck(&mut self) -> bool {
        let raft = self.raft();
        if !raft.prs().iter().any(|(_, other)| other.matched > raft.raft_log.persisted) {
            self.disk.kept_up = self.now;
        }
        self.confirmed < self.write
            && self.now - self.awaited.max(self.disk.kept_up) >= 2 * self.options.election
    }

    /// Whether a message may be sent before the pending writes are done. A heartbeat response
    /// acknowledges no entries, but it states the term and that a membership change is committed.
    pub fn may_overtake_writes(&self, message: &Message) -> bool {
        message.msg_type == MessageType::MsgHeartbeatResponse
            && self.confirmed >= self.disk.vote_write
            && self.change_stored()
    }
}
