//! The in-memory `Storage` of the Raft engine: the latest snapshot and the log entries.
use crate::codec::Members;
use raft::eraftpb::{Entry, HardState, Snapshot};
use raft::storage::{GetEntriesContext, RaftState, Storage};
use raft::{Error, Result, StorageError};
use std::collections::VecDeque;

#[derive(Default)]
pub struct Store {
    pub hard: HardState,
    snapshot: Snapshot,
    /// Index and term of the entry before the first one in `entries`. The index is at most that of
    /// the snapshot.
    before: (u64, u64),
    entries: VecDeque<Entry>,
}

impl Store {
    pub fn new(
        snapshot: Snapshot,
        before: (u64, u64),
        entries: Vec<Entry>,
        hard: HardState,
    ) -> Store {
        Store { hard, snapshot, before, entries: entries.into() }
    }

    pub fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    pub fn before(&self) -> (u64, u64) {
        self.before
    }

    pub fn entries(&self) -> &VecDeque<Entry> {
        &self.entries
    }

    pub fn last(&self) -> u64 {
        self.before.0 + self.entries.len() as u64
    }

    /// Replaces the entire contents of the store with a snapshot from the leader.
    pub fn install(&mut self, snapshot: Snapshot) {
        let about = snapshot.get_metadata();
        self.before = (about.index, about.term);
        self.entries.clear();
        self.snapshot = snapshot;
    }

    /// Appends `entries`. Existing entries at or after `entries[0].index` are removed first.
    pub fn append(&mut self, entries: Vec<Entry>) {
        if let Some(first) = entries.first() {
            assert!(first.index > self.before.0 && first.index <= self.last() + 1, "a gap");
            self.entries.truncate((first.index - self.before.0 - 1) as usize);
            if self.entries.capacity() - self.entries.len() < entries.len() {
                // `extend` would double the capacity, which wastes memory.
                self.entries.reserve_exact(entries.len() + self.entries.len() / 8);
            }
            self.entries.extend(entries);
        }
    }

    /// Stores a snapshot that this member has made, and drops the entries before it except the last
    /// `keep`.
    pub fn compact(&mut self, snapshot: Snapshot, keep: u64) {
        let first = snapshot.get_metadata().index.saturating_sub(keep);
        if first > self.before.0 {
            let term = self.term(first).expect("compaction is bounded by what is applied");
            // Keep enough capacity for the log to grow again, but free the extra memory that a
            // burst of entries may have allocated.
            self.entries.shrink_to(self.entries.len() * 2);
            self.entries.drain(..(first - self.before.0) as usize);
            self.before = (first, term);
        }
        self.snapshot = snapshot;
    }

    pub fn members(&self) -> Members {
        Members::from_engine(self.snapshot.get_metadata().get_conf_state())
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        let members = self.snapshot.get_metadata().get_conf_state().clone();
        Ok(RaftState::new(self.hard.clone(), members))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.before.0 {
            return Err(Error::Store(StorageError::Compacted));
        }
        let limit = max_size.into().unwrap_or(u64::MAX);
        let (from, to) = (low - self.before.0 - 1, high - self.before.0 - 1);
        let mut size = 0;
        let fits = |entry: &&Entry| {
            let first = size == 0;
            size += entry.data.len() as u64 + 16;
            first || size <= limit
        };
        let wanted = self.entries.range(from as usize..to as usize);
        Ok(wanted.take_while(fits).cloned().collect())
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index < self.before.0 {
            return Err(Error::Store(StorageError::Compacted));
        }
        if index == self.before.0 {
            return Ok(self.before.1);
        }
        let entry = self.entries.get((index - self.before.0 - 1) as usize);
        entry.map(|entry| entry.term).ok_or(Error::Store(StorageError::Unavailable))
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.before.0 + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last())
    }

    fn snapshot(&self, request_index: u64, _: u64) -> Result<Snapshot> {
        if self.snapshot.get_metadata().index < request_index.max(1) {
            return Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        }
        Ok(self.snapshot.clone())
    }
}
