//! Membership changes and leadership transfers.
use crate::codec::{change_of, Members, MAX_MEMBERS};
use crate::member::{Member, Outcome};
use raft::eraftpb::{ConfChangeTransition, ConfChangeType, EntryType};

/// A learner that is at most this many entries behind may become a voter.
const MAX_LEARNER_LAG: u64 = 64;

/// Returns the ids in ascending order, or None if one is zero or duplicated, or there are too many.
pub fn sorted(ids: &[u64]) -> Option<Vec<u64>> {
    let mut ids = ids.to_vec();
    ids.sort_unstable();
    let distinct = ids.windows(2).all(|two| two[0] < two[1]);
    (distinct && ids.first() != Some(&0) && ids.len() <= MAX_MEMBERS).then_some(ids)
}

fn has(ids: &[u64], id: u64) -> bool {
    ids.binary_search(&id).is_ok()
}

/// Returns the sorted union of `one` and `other`, minus `without`.
fn join(one: &[u64], other: &[u64], without: &[u64]) -> Vec<u64> {
    let mut ids = [one, other].concat();
    ids.sort_unstable();
    ids.dedup();
    ids.retain(|id| !has(without, *id));
    ids
}

impl Member {
    pub fn transfer_leader(&mut self, voter: u64) -> Outcome {
        if let Err(answer) = self.must_lead() {
            return answer;
        }
        if !has(&self.group().voters, voter) {
            return Outcome::BadArgument;
        }
        if !self.is_up_to_date(voter) {
            return Outcome::Busy;
        }
        self.wake();
        self.node.transfer_leader(voter);
        Outcome::Ok
    }

    /// Transfers leadership to another voter that is up to date, if there is one.
    pub fn resign(&mut self) {
        let able = |id: &u64| *id != self.options.id && self.is_up_to_date(*id);
        let others: Vec<u64> = self.group().voters.iter().copied().filter(able).collect();
        if self.must_lead().is_ok() {
            self.transfer_to_best(&others);
        }
    }

    fn matched(&self, id: u64) -> u64 {
        self.raft().prs().get(id).map_or(0, |progress| progress.matched)
    }

    /// Whether a voter has stored everything that was committed one heartbeat ago. Leadership is
    /// transferred only to such a voter, because proposals are blocked while the transfer waits for
    /// it to catch up.
    fn is_up_to_date(&self, id: u64) -> bool {
        self.matched(id) >= self.beats[0]
    }

    /// Takes the next step towards this membership. Both lists must be sorted.
    pub fn change_members(&mut self, voters: &[u64], learners: &[u64]) -> Outcome {
        let too_many = voters.len() + learners.len() > MAX_MEMBERS;
        if voters.is_empty() || too_many || learners.iter().any(|id| has(voters, *id)) {
            return Outcome::BadArgument;
        }
        if let Err(answer) = self.must_lead() {
            return answer;
        }
        if self.group().changing() || self.raft().has_pending_conf() {
            self.wake();
            return Outcome::InProgress;
        }
        let own = [self.options.id];
        let current = self.group().clone();
        let ready = voters.iter().all(|id| has(&current.voters, *id) || self.has_caught_up(*id));
        let (next_voters, next_learners) = if ready {
            (join(voters, &own, &[]), join(learners, &[], &own))
        } else {
            let voters_now = current.voters.clone();
            (voters_now, join(voters, learners, &current.voters))
        };
        if next_voters != current.voters || next_learners != current.learners {
            self.wake();
            return self.begin_change(&next_voters, &next_learners);
        }
        if ready && has(voters, own[0]) && self.majority_knows() {
            return Outcome::Ok;
        }
        if ready && !has(voters, own[0]) {
            self.transfer_to_best(voters);
        }
        self.wake(); // wake the group, so that the next call can tell which members respond
        Outcome::InProgress
    }

    fn begin_change(&mut self, voters: &[u64], learners: &[u64]) -> Outcome {
        let current = self.group();
        let members = join(&current.voters, &current.learners, &[]);
        let mut changes = Vec::new();
        for id in join(&members, &join(voters, learners, &[]), &[]) {
            if has(voters, id) && !has(&current.voters, id) {
                changes.push((ConfChangeType::AddNode, id));
            } else if has(learners, id) && !has(&current.learners, id) {
                changes.push((ConfChangeType::AddLearnerNode, id));
            } else if !has(voters, id) && !has(learners, id) {
                changes.push((ConfChangeType::RemoveNode, id));
            }
        }
        match self.node.propose_conf_change(Vec::new(), change_of(&changes)) {
            Ok(()) => Outcome::InProgress,
            Err(_) => Outcome::Busy,
        }
    }

    /// Leaves joint consensus as soon as the driver allows it. A leader that is being removed
    /// transfers leadership instead, and its successor completes the change.
    pub fn continue_change(&mut self) {
        let ready = self.must_lead().is_ok() && !self.raft().has_pending_conf();
        if !ready || !self.group().changing() {
            return;
        }
        let voters = self.group().voters.clone();
        if self.options.may_finish_change.as_ref().is_some_and(|may_finish| !may_finish(&voters)) {
            return;
        }
        if has(&voters, self.options.id) {
            let end = self.node.propose_conf_change(Vec::new(), change_of(&[]));
            debug_assert!(end.is_ok(), "entries without data are never too many");
        } else {
            self.transfer_to_best(&voters);
        }
    }

    /// Whether every quorum needs both this member and `id`, also in any later configuration that
    /// the group may already have entered.
    fn is_paired_with(&self, id: u64) -> bool {
        let (group, pair) = (self.group(), join(&[id], &[self.options.id], &[]));
        let may_have_left_joint =
            self.node.store().entries().iter().any(|entry| {
                entry.index > self.applied && entry.entry_type != EntryType::EntryNormal
            });
        pair.len() == 2
            && has(&group.voters, self.options.id)
            && (group.voters == pair || (group.old_voters == pair && !may_have_left_joint))
    }

    /// Makes this member the only one of its group, without a log entry. The new membership takes
    /// effect at the index of the entry that the member appends when it is elected.
    pub fn evict(&mut self, id: u64) -> Outcome {
        if !self.is_paired_with(id) {
            return Outcome::BadArgument;
        }
        let group = self.group().clone();
        if group.changing() {
            let _ = self.node.apply_conf_change(&change_of(&[]));
        }
        let term = self.raft().term;
        self.node.raft.become_follower(term, 0);
        let learners = join(&group.learners, &group.next_learners, &[]);
        for other in join(&group.voters, &learners, &[self.options.id]) {
            let mut removal = change_of(&[(ConfChangeType::RemoveNode, other)]);
            removal.transition = ConfChangeTransition::Auto; // without joint consensus
            let _ = self.node.apply_conf_change(&removal);
        }
        let alone = Members { voters: vec![self.options.id], ..Default::default() };
        self.members.push_back((self.raft().raft_log.last_index() + 1, alone));
        self.settle();
        self.wake();
        self.hurry();
        Outcome::Ok
    }

    /// Transfers leadership to the responsive voter with the longest log, if there is one.
    fn transfer_to_best(&mut self, voters: &[u64]) {
        let candidates = voters.iter().copied().filter(|id| self.is_responsive(*id));
        if let Some(best) = candidates.max_by_key(|id| (self.matched(*id), u64::MAX - id)) {
            self.wake();
            self.node.transfer_leader(best);
        }
    }

    fn has_caught_up(&self, id: u64) -> bool {
        let (committed, matched) = (self.raft().raft_log.committed, self.matched(id));
        self.is_responsive(id) && matched > 0 && matched + MAX_LEARNER_LAG >= committed
    }

    /// Whether a quorum knows that the latest membership change is committed. Until then, the
    /// removed members must keep running, because an election may still need their votes.
    fn majority_knows(&self) -> bool {
        let since = self.members.back().map_or(0, |(index, _)| *index);
        let knows = |id: &&u64| {
            let progress = self.raft().prs().get(**id);
            if **id == self.options.id {
                self.change_stored()
            } else {
                progress.is_some_and(|it| it.committed_index >= since)
            }
        };
        let voters = &self.group().voters;
        voters.iter().filter(knows).count() > voters.len() / 2
    }
}
