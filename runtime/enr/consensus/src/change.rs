//! Changes the members of a group and hands over leadership, in safe steps.
use crate::codec::{change_of, MAX_MEMBERS};
use crate::member::{Answer, Member};
use raft::eraftpb::ConfChangeType;

/// A learner that is at most this many entries behind may become a voter.
const CLOSE: u64 = 64;

/// Returns the ids in ascending order, or None if they can't be those of members.
pub fn sorted(ids: &[u64]) -> Option<Vec<u64>> {
    let mut ids = ids.to_vec();
    ids.sort_unstable();
    let distinct = ids.windows(2).all(|two| two[0] < two[1]);
    (distinct && ids.first() != Some(&0) && ids.len() <= MAX_MEMBERS).then_some(ids)
}

fn has(ids: &[u64], id: u64) -> bool {
    ids.binary_search(&id).is_ok()
}

/// Returns the ids of both lists, without those of the third.
fn join(one: &[u64], other: &[u64], without: &[u64]) -> Vec<u64> {
    let mut ids = [one, other].concat();
    ids.sort_unstable();
    ids.dedup();
    ids.retain(|id| !has(without, *id));
    ids
}

impl Member {
    pub fn hand_over(&mut self, voter: u64) -> Answer {
        if let Err(answer) = self.must_lead() {
            return answer;
        }
        if !has(&self.group().voters, voter) {
            return Answer::BadArgument;
        }
        if !self.keeps_up(voter) {
            return Answer::Busy;
        }
        self.wake();
        self.node.transfer_leader(voter);
        Answer::Ok
    }

    /// Hands over to another voter that keeps up, if there is one.
    pub fn resign(&mut self) {
        let able = |id: &u64| *id != self.options.id && self.keeps_up(*id);
        let others: Vec<u64> = self.group().voters.iter().copied().filter(able).collect();
        if self.must_lead().is_ok() {
            self.hand_over_to_best(&others);
        }
    }

    fn matched(&self, id: u64) -> u64 {
        self.raft().prs().get(id).map_or(0, |progress| progress.matched)
    }

    /// Tells whether a voter has stored what was committed more than a heartbeat ago. Nothing can
    /// be proposed during a handover, so none begins that would probably fail.
    fn keeps_up(&self, id: u64) -> bool {
        self.matched(id) >= self.beats[0]
    }

    /// Does the next step towards these voters and learners. Both lists are in ascending order.
    pub fn change_members(&mut self, voters: &[u64], learners: &[u64]) -> Answer {
        let too_many = voters.len() + learners.len() > MAX_MEMBERS;
        if voters.is_empty() || too_many || learners.iter().any(|id| has(voters, *id)) {
            return Answer::BadArgument;
        }
        if let Err(answer) = self.must_lead() {
            return answer;
        }
        if self.group().changing() || self.raft().has_pending_conf() {
            self.wake();
            return Answer::UnderWay;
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
            return Answer::Ok;
        }
        if ready && !has(voters, own[0]) {
            self.hand_over_to_best(voters);
        }
        self.wake(); // so that the next call knows which members answer
        Answer::UnderWay
    }

    fn begin_change(&mut self, voters: &[u64], learners: &[u64]) -> Answer {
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
            Ok(()) => Answer::UnderWay,
            Err(_) => Answer::Busy,
        }
    }

    /// Ends a change of voters as soon as possible. If this leader is to leave, it first hands
    /// over, and its successor ends the change.
    pub fn go_on_changing(&mut self) {
        let ready = self.must_lead().is_ok() && !self.raft().has_pending_conf();
        if !ready || !self.group().changing() {
            return;
        }
        let voters = self.group().voters.clone();
        if has(&voters, self.options.id) {
            let end = self.node.propose_conf_change(Vec::new(), change_of(&[]));
            debug_assert!(end.is_ok(), "entries without data are never too many");
        } else {
            self.hand_over_to_best(&voters);
        }
    }

    /// Hands over to the voter with the longest log, if any voter answers.
    fn hand_over_to_best(&mut self, voters: &[u64]) {
        let candidates = voters.iter().copied().filter(|id| self.answers(*id));
        if let Some(best) = candidates.max_by_key(|id| (self.matched(*id), u64::MAX - id)) {
            self.wake();
            self.node.transfer_leader(best);
        }
    }

    fn has_caught_up(&self, id: u64) -> bool {
        let (committed, matched) = (self.raft().raft_log.committed, self.matched(id));
        self.answers(id) && matched > 0 && matched + CLOSE >= committed
    }

    /// Tells whether a majority of the voters knows that the newest change is committed. Until
    /// then, an election may need the votes of members that have left.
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
