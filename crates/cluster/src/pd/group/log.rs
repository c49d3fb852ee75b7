//! A PD's log and newest state, as the crate `raft` reads them, and as one document on disk.
//!
//! In: entries, terms and votes, snapshots. Out: the same, and a [`SavedLog`] to save. Every entry
//! holds PD's whole state, which is small, so the newest applied one is the snapshot, and older
//! ones are kept only for members that lag a little. Invariants: the log has no gaps;
//! `truncated <= applied <= last`.

use crate::pd::core::saved::Saved;
use crate::pd::disk::Disk;
use raft::{
    GetEntriesContext, RaftState, Storage, StorageError,
    eraftpb::{ConfState, Entry, HardState, Snapshot},
};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::{collections::VecDeque, io};

/// The version of the document.
pub const FORMAT: u32 = 1;
/// The number of applied entries kept for members that lag.
const KEPT: u64 = 16;

/// The log on disk.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct SavedLog {
    pub format: u32,
    /// The ids of the group's members.
    pub voters: Vec<u64>,
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
    pub applied: u64,
    pub(crate) applied_term: u64,
    /// PD's state as of the applied entry; null before the first one.
    pub state: Option<Box<RawValue>>,
    pub truncated: u64,
    pub(crate) truncated_term: u64,
    pub entries: Vec<SavedEntry>,
}

impl SavedLog {
    /// The log of a group that begins with a state.
    pub(crate) fn begun(voters: Vec<u64>, state: &Saved) -> Self {
        let (truncated, truncated_term) = (1, 1);
        let (term, commit, applied, applied_term) = (1, 1, 1, 1);
        let (format, state, entries) = (FORMAT, raw(&written(state)), Vec::new());
        Self {
            format,
            voters,
            term,
            vote: 0,
            commit,
            applied,
            applied_term,
            state,
            truncated,
            truncated_term,
            entries,
        }
    }
}

/// An entry on disk.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedEntry {
    pub term: u64,
    /// PD's state; null for a leader's first entry.
    pub state: Option<Box<RawValue>>,
}

/// The log.
#[derive(Debug)]
pub struct Log {
    voters: Vec<u64>,
    hard_state: HardState,
    applied: u64,
    applied_term: u64,
    state: Vec<u8>,
    /// True if nobody took the state since it changed.
    is_new: bool,
    truncated: u64,
    truncated_term: u64,
    entries: VecDeque<Entry>,
}

impl Log {
    /// The log of a member, new or found on disk.
    pub fn new(voters: Vec<u64>, saved: Option<SavedLog>) -> Self {
        let saved = saved.unwrap_or_default();
        let (term, vote, commit) = (saved.term, saved.vote, saved.commit);
        let hard_state = HardState { term, vote, commit, ..HardState::default() };
        let numbered = (saved.truncated + 1..).zip(saved.entries);
        let entries = numbered.map(|(index, saved)| {
            let mut entry = Entry::default();
            (entry.index, entry.term) = (index, saved.term);
            entry.data = bytes(saved.state.as_deref()).into();
            entry
        });
        Self {
            voters,
            hard_state,
            applied: saved.applied,
            applied_term: saved.applied_term,
            state: bytes(saved.state.as_deref()),
            is_new: true,
            truncated: saved.truncated,
            truncated_term: saved.truncated_term,
            entries: entries.collect(),
        }
    }

    /// The document to save.
    pub fn saved(&self) -> SavedLog {
        let entry = |entry: &Entry| SavedEntry { term: entry.term, state: raw(&entry.data) };
        SavedLog {
            format: FORMAT,
            voters: self.voters.clone(),
            term: self.hard_state.term,
            vote: self.hard_state.vote,
            commit: self.hard_state.commit,
            applied: self.applied,
            applied_term: self.applied_term,
            state: raw(&self.state),
            truncated: self.truncated,
            truncated_term: self.truncated_term,
            entries: self.entries.iter().map(entry).collect(),
        }
    }

    /// PD's state as of the applied entry, if it changed since the last call.
    pub fn take_new_state(&mut self) -> Option<Saved> {
        let is_new = std::mem::take(&mut self.is_new) && !self.state.is_empty();
        let read = |bytes| serde_json::from_slice(bytes).expect("members write what all can read");
        is_new.then(|| read(&self.state))
    }

    /// The last applied entry.
    pub fn applied(&self) -> u64 {
        self.applied
    }

    /// Takes over a new term, vote or commit.
    pub fn set_hard_state(&mut self, state: HardState) {
        self.hard_state = state;
    }

    /// Takes over a new commit.
    pub fn set_commit(&mut self, commit: u64) {
        self.hard_state.commit = commit;
    }

    /// Appends entries; contradicting older ones are dropped.
    pub fn append(&mut self, entries: Vec<Entry>) {
        let Some(first) = entries.first().map(|entry| entry.index) else { return };
        assert!(first > self.truncated && first <= self.last() + 1, "raft appends without a gap");
        self.entries.truncate((first - self.truncated - 1) as usize);
        self.entries.extend(entries);
    }

    /// Applies a committed entry.
    pub fn apply(&mut self, entry: &Entry) {
        (self.applied, self.applied_term) = (entry.index, entry.term);
        if !entry.data.is_empty() {
            (self.state, self.is_new) = (entry.data.to_vec(), true);
        }
        while self.applied.saturating_sub(self.truncated) > KEPT {
            let Some(dropped) = self.entries.pop_front() else { return };
            (self.truncated, self.truncated_term) = (dropped.index, dropped.term);
        }
    }

    /// Replaces everything by a snapshot.
    pub fn restore(&mut self, snapshot: &Snapshot) {
        let metadata = snapshot.get_metadata();
        self.entries.clear();
        (self.state, self.is_new) = (snapshot.data.to_vec(), true);
        (self.applied, self.applied_term) = (metadata.index, metadata.term);
        (self.truncated, self.truncated_term) = (metadata.index, metadata.term);
        self.hard_state.commit = self.hard_state.commit.max(metadata.index);
    }

    fn last(&self) -> u64 {
        self.truncated + self.entries.len() as u64
    }

    fn conf_state(&self) -> ConfState {
        let mut state = ConfState::default();
        state.voters.clone_from(&self.voters);
        state
    }
}

/// A state as an entry holds it.
pub fn written(state: &Saved) -> Vec<u8> {
    serde_json::to_vec(state).expect("a state has text keys only")
}

fn bytes(state: Option<&RawValue>) -> Vec<u8> {
    state.map_or_default(|state| state.get().as_bytes().to_vec())
}

fn raw(bytes: &[u8]) -> Option<Box<RawValue>> {
    let raw = || serde_json::from_slice(bytes).expect("an entry is a document or empty");
    (!bytes.is_empty()).then(raw)
}

impl Storage for Log {
    fn initial_state(&self) -> raft::Result<RaftState> {
        Ok(RaftState::new(self.hard_state.clone(), self.conf_state()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _context: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.truncated {
            return Err(StorageError::Compacted.into());
        }
        let first = self.truncated + 1;
        let range = (low - first) as usize..(high - first) as usize;
        let mut entries = self.entries.range(range).cloned().collect();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        if index == self.truncated {
            return Ok(self.truncated_term);
        }
        let Some(position) = index.checked_sub(self.truncated + 1) else {
            return Err(StorageError::Compacted.into());
        };
        let entry = self.entries.get(position as usize);
        entry.map(|entry| entry.term).ok_or_else(|| StorageError::Unavailable.into())
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.truncated + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.last())
    }

    fn snapshot(&self, request_index: u64, _to: u64) -> raft::Result<Snapshot> {
        if self.applied < request_index {
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        let mut snapshot = Snapshot::default();
        let metadata = snapshot.mut_metadata();
        (metadata.index, metadata.term) = (self.applied, self.applied_term);
        metadata.set_conf_state(self.conf_state());
        snapshot.data = self.state.clone().into();
        Ok(snapshot)
    }
}

impl Disk {
    /// Loads the log of a member of a group, if this directory was used by one.
    pub fn load_log(&self) -> io::Result<Option<SavedLog>> {
        self.read("raft.json")
    }

    /// Saves the log of a member of a group; it is on disk once this returns.
    pub fn save_log(&self, log: &SavedLog) -> io::Result<()> {
        self.replace("raft.json", log)
    }
}
