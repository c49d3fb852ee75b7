//! The reads and writes of each transaction, reduced to one of each for every key.
//!
//! In: the recorded transactions. Out: their [`Read`]s and [`Write`]s, and the writer of each
//! value. Reads of what the transaction itself wrote are judged here, for they say nothing of
//! others: a transaction that contradicts itself is an anomaly.
//!
//! A transaction may see a key twice, at its start and, where it locks, at its commit. A
//! pessimistic transaction reads what it locks in its newest state, and nobody else writes the key
//! until it commits. So what it saw is the state right before its commit. An optimistic one commits
//! only if nobody wrote its keys since its start, so both states are the same.

use super::lowering::{Absence, Access, Lowering, Via};
use crate::call::{ABSENT, ValueId};
use crate::transactions::anomaly::Anomaly;
use crate::transactions::recorded::{Act, Fate, Recorded, Saw, Txn, What};
use crate::verdict::AnomalyKind;

/// A write of a key, the last one of its transaction.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Write {
    pub(crate) txn: u32,
    pub(crate) key: u32,
    /// The value that is there afterwards; of a list the last element.
    pub(crate) last: ValueId,
    /// The index in [`Accesses::appended`] behind the values that it appended.
    appended_end: u32,
}

/// A read of what others wrote.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Read {
    pub(crate) txn: u32,
    pub(crate) key: u32,
    pub(crate) saw: Saw,
    /// True if it saw the state at its commit, false if that at its start.
    pub(crate) at_commit: bool,
    /// True if nobody may write the key before the transaction commits.
    pub(crate) holds: bool,
    pub(crate) via: Via,
}

/// The writer of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wrote {
    Nobody,
    /// Only a transaction that failed.
    Failed(u32),
    /// The index of one write.
    Write(u32),
    /// Several writes: nobody can tell which one was seen.
    Many,
}

/// All reads and writes of a history.
#[derive(Debug, Default)]
pub(crate) struct Accesses {
    /// The writes, in the order of their transactions and then of their keys.
    pub(crate) writes: Vec<Write>,
    /// For each transaction the index behind its last write.
    write_ends: Vec<u32>,
    /// The reads, in the same order. An optimistic lock is a read whose result is not known.
    pub(crate) reads: Vec<Read>,
    /// Each key with a committed transaction that locked it and did not write it.
    pub(crate) locks: Vec<(u32, u32)>,
    pub(crate) appended: Vec<ValueId>,
    /// For each value its writer.
    pub(crate) wrote: Vec<Wrote>,
    /// For each key: true if something was removed, so that absence has no single writer.
    pub(crate) deleted: Vec<bool>,
    /// For each key its kind.
    pub(crate) kinds: Vec<Kind>,
    pub(crate) anomalies: Vec<Anomaly>,
    pub(crate) lowering: Lowering,
}

/// The content of a key.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Kind {
    #[default]
    Unsaid,
    Value,
    List,
    /// Both: its reads have no meaning here.
    Mixed,
}

/// The writes of a transaction to a key up to one of its steps.
#[derive(Clone, Copy)]
enum Own {
    Nothing,
    Value(ValueId),
    /// Values from this index of [`Accesses::appended`] on.
    Appended(usize),
}

impl Accesses {
    pub(crate) fn of(recorded: &Recorded, added: &[Absence]) -> Self {
        let keys = recorded.key_count as usize;
        let mut accesses = Self {
            wrote: vec![Wrote::Nobody; recorded.value_count as usize + 1],
            deleted: vec![false; keys],
            kinds: vec![Kind::default(); keys],
            ..Self::default()
        };
        let lowering = Lowering::of(recorded, added);
        let mut by_key = Vec::new();
        for (number, txn) in (0..).zip(&recorded.all) {
            let acts = recorded.acts(number as usize);
            if txn.fate == Fate::Failed {
                accesses.failed(number, acts);
            } else if txn.fate != Fate::Later {
                accesses.check_scans(recorded, number);
                lowering.lower(recorded, number as usize, &mut by_key);
                by_key.sort_by_key(|(key, _)| *key);
                for of_key in by_key.chunk_by(|a, b| a.0 == b.0) {
                    let acts = of_key.iter().map(|(_, access)| *access);
                    accesses.key(recorded, (number, txn), of_key[0].0, acts);
                }
            }
            accesses.write_ends.push(accesses.writes.len() as u32);
        }
        Self { lowering, ..accesses }
    }

    /// The write of a key by a transaction.
    pub(crate) fn write_of(&self, txn: u32, key: u32) -> Option<u32> {
        let range = self.writes_of(txn);
        let writes = &self.writes[range.start as usize..range.end as usize];
        let found = writes.binary_search_by_key(&key, |write| write.key).ok()?;
        Some(range.start + found as u32)
    }

    /// The indexes of a transaction's writes.
    pub(crate) fn writes_of(&self, txn: u32) -> std::ops::Range<u32> {
        let start = txn.checked_sub(1).map_or(0, |before| self.write_ends[before as usize]);
        start..self.write_ends[txn as usize]
    }

    /// The transaction that wrote a value, if it is one.
    pub(crate) fn writer(&self, value: ValueId) -> Option<u32> {
        match self.wrote[value as usize] {
            Wrote::Write(write) => Some(self.writes[write as usize].txn),
            Wrote::Failed(txn) => Some(txn),
            Wrote::Nobody | Wrote::Many => None,
        }
    }

    /// The values that a write appended.
    pub(crate) fn appended(&self, write: u32) -> &[ValueId] {
        let end = |write: u32| self.writes[write as usize].appended_end as usize;
        &self.appended[write.checked_sub(1).map_or(0, end)..end(write)]
    }

    /// Reports the malformed scans of a transaction.
    fn check_scans(&mut self, recorded: &Recorded, txn: u32) {
        for act in recorded.acts(txn as usize) {
            let What::Scan(scan) = act.what else { continue };
            let scan = &recorded.scans[scan as usize];
            if let Some((at, _)) = scan.malformed {
                self.anomalies.push(Anomaly::new(
                    AnomalyKind::MalformedScan,
                    scan.pairs[at].0,
                    [txn],
                ));
            }
        }
    }

    fn failed(&mut self, txn: u32, acts: &[Act]) {
        for act in acts {
            if let Some(value) = act.what.written()
                && value != ABSENT
                && self.wrote[value as usize] == Wrote::Nobody
            {
                self.wrote[value as usize] = Wrote::Failed(txn);
            }
        }
    }

    /// Takes what one transaction did with one key.
    fn key(
        &mut self,
        recorded: &Recorded,
        (number, txn): (u32, &Txn),
        key: u32,
        acts: impl Iterator<Item = Access>,
    ) {
        let mut own = Own::Nothing;
        // The values seen from outside, at its start and at its commit.
        let mut outside = [None; 2];
        let (mut contradicts, mut locks) = (false, false);
        for what in acts {
            match what {
                Access::Read { saw: Saw::Unsaid, .. } => {}
                Access::Lock => locks = true,
                Access::Read { saw, locked, via } => {
                    locks |= locked;
                    self.is(key, saw);
                    let from_outside = match own {
                        Own::Nothing => Some(saw),
                        Own::Value(value) => {
                            contradicts |= saw != Saw::Value(value);
                            continue;
                        }
                        Own::Appended(start) => before(recorded, saw, &self.appended[start..]),
                    };
                    let Some(saw) = from_outside else {
                        contradicts = true;
                        continue;
                    };
                    let holds = locked || matches!(own, Own::Appended(_));
                    let at_commit = holds && txn.is_pessimistic;
                    match outside[usize::from(at_commit)] {
                        None => {
                            outside[usize::from(at_commit)] = Some(self.reads.len());
                            self.reads.push(Read { txn: number, key, saw, at_commit, holds, via });
                        }
                        Some(read) => {
                            let read: &mut Read = &mut self.reads[read];
                            contradicts |= !same(recorded, read.saw, saw);
                            read.holds |= holds;
                        }
                    }
                }
                Access::Write(value) => {
                    if value == ABSENT {
                        self.deleted[key as usize] = true;
                    }
                    self.becomes(key, Kind::Value);
                    self.wrote(value, false);
                    own = Own::Value(value);
                }
                Access::Append(value) => {
                    self.becomes(key, Kind::List);
                    self.wrote(value, true);
                    if !matches!(own, Own::Appended(_)) {
                        own = Own::Appended(self.appended.len());
                    }
                    self.appended.push(value);
                }
            }
        }
        if contradicts && self.kinds[key as usize] != Kind::Mixed {
            self.anomalies.push(Anomaly::new(AnomalyKind::Internal, key, [number]));
        }
        let last = match own {
            Own::Nothing if locks && txn.fate == Fate::Committed => {
                return self.lock((number, txn), key, outside[0]);
            }
            Own::Nothing => return,
            Own::Value(value) => value,
            Own::Appended(_) => self.appended[self.appended.len() - 1],
        };
        let appended_end = self.appended.len() as u32;
        self.writes.push(Write { txn: number, key, last, appended_end });
    }

    /// Takes a lock on a key that its transaction did not write, with its read at the start.
    fn lock(&mut self, (number, txn): (u32, &Txn), key: u32, read: Option<usize>) {
        self.locks.push((key, number));
        match read {
            _ if txn.is_pessimistic => {}
            Some(read) => self.reads[read].holds = true,
            None => {
                let (saw, via) = (Saw::Unsaid, Via::Lock);
                self.reads.push(Read { txn: number, key, saw, at_commit: false, holds: true, via });
            }
        }
    }

    /// Notes that the next write that is added wrote a value.
    fn wrote(&mut self, value: ValueId, is_appended: bool) {
        if value == ABSENT {
            return;
        }
        let next = self.writes.len() as u32;
        let writer = &mut self.wrote[value as usize];
        *writer = match *writer {
            Wrote::Nobody | Wrote::Failed(_) => Wrote::Write(next),
            Wrote::Write(same) if same == next && !is_appended => return,
            Wrote::Write(_) | Wrote::Many => Wrote::Many,
        };
    }

    /// Notes what a key was seen to hold.
    fn is(&mut self, key: u32, saw: Saw) {
        match saw {
            Saw::Value(ABSENT) | Saw::Unsaid => {}
            Saw::Value(_) => self.becomes(key, Kind::Value),
            Saw::List { .. } => self.becomes(key, Kind::List),
        }
    }

    fn becomes(&mut self, key: u32, kind: Kind) {
        let known = &mut self.kinds[key as usize];
        *known = if *known == Kind::Unsaid || *known == kind { kind } else { Kind::Mixed };
    }
}

/// The list as it was before the transaction's own appends; `None` if it does not end with them.
fn before(recorded: &Recorded, saw: Saw, own: &[ValueId]) -> Option<Saw> {
    let Saw::List { start, .. } = saw else { return None };
    let rest = recorded.list(saw).strip_suffix(own)?;
    Some(match rest.len() as u32 {
        0 => Saw::Value(ABSENT),
        length => Saw::List { start, length },
    })
}

fn same(recorded: &Recorded, a: Saw, b: Saw) -> bool {
    match (a, b) {
        (Saw::List { .. }, Saw::List { .. }) => recorded.list(a) == recorded.list(b),
        _ => a == b,
    }
}
