//! Chooses the chasers' requests, so that every raw operation meets the races.
//!
//! In: a region, and the outcomes of earlier writes. Out: the next read or write. The kinds of read
//! take turns, so that each reaches a store even during a short fault. A region's writes go to
//! neighbouring keys, so that one short scan covers the last of them.

use histories::{Answer, Key, Operation, Outcome, Value};
use nemesis::{Region, RegionId};
use std::{
    collections::{BTreeMap, VecDeque},
    ops::Range,
};
use workload::{Generator, Workload};

/// The number of keys that a batch get or a scan reads.
const READ_KEYS: usize = 6;
/// A batch get sees the most, so it has two turns.
const READS: [Read; 6] =
    [Read::BatchGet, Read::Get, Read::Scan, Read::BatchGet, Read::Cas, Read::ReverseScan];
/// No client writes this value, so a CAS that expects it only reads.
const NEVER_WRITTEN: &[u8] = b"never written";
const STREAM: u32 = (1 << 25) + 1;

#[derive(Debug, Clone, Copy)]
enum Read {
    Get,
    BatchGet,
    Scan,
    ReverseScan,
    Cas,
}

/// The keys that allow the same writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    /// They must stay present, and other clients put them outside atomic mode.
    Counted,
    /// They may be deleted.
    Spare,
    /// They may be deleted, and are written only in atomic mode, which a CAS needs in order to swap.
    Atomic,
}

/// A key, by its index in its group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Place {
    group: Group,
    index: usize,
}

/// A write without its values, which depend on the client that sends it.
#[derive(Debug, Clone)]
pub(super) struct Write {
    region: RegionId,
    group: Group,
    indexes: Range<usize>,
    pub keys: Vec<Key>,
    kind: WriteKind,
}

#[derive(Debug, Clone)]
enum WriteKind {
    Put,
    Delete,
    Cas { expected: Option<Value> },
}

pub(super) struct ChaseRequests {
    workload: Workload,
    /// The keys of each group, in order.
    keys: [Vec<Key>; 3],
    /// The index of the next key that each region writes in each group.
    cursors: BTreeMap<(RegionId, Group), usize>,
    /// Each region's last written keys, the newest first.
    recent: BTreeMap<RegionId, VecDeque<Place>>,
    /// The probable values of the keys that may be deleted. An absent key has no entry.
    values: BTreeMap<Key, Value>,
    random: Generator,
}

impl Write {
    pub fn is_atomic(&self) -> bool {
        self.group == Group::Atomic
    }

    pub fn operation(&self, mut fresh: impl FnMut() -> Value) -> Operation {
        let (key, keys) = (self.keys[0].clone(), self.keys.clone());
        match (&self.kind, keys.len()) {
            (WriteKind::Cas { expected }, _) => {
                Operation::Cas { key, expected: expected.clone(), new: fresh() }
            }
            (WriteKind::Put, 1) => Operation::Put { key, value: fresh(), ttl_s: None },
            (WriteKind::Put, _) => {
                Operation::BatchPut { pairs: keys.into_iter().map(|it| (it, fresh())).collect() }
            }
            (WriteKind::Delete, 1) => Operation::Delete { key },
            (WriteKind::Delete, _) => Operation::BatchDelete { keys },
        }
    }
}

impl ChaseRequests {
    pub fn new(workload: &Workload) -> Self {
        let mut counted = workload.keys().to_vec();
        counted.sort_unstable();
        // Each side of the counted range has keys of both groups, and neither lies within the other.
        let all = workload.spare_keys();
        let quarters = |first| all.chunks(all.len() / 4).skip(first).step_by(2).flatten().cloned();
        Self {
            workload: workload.clone(),
            keys: [counted, quarters(0).collect(), quarters(1).collect()],
            cursors: BTreeMap::new(),
            recent: BTreeMap::new(),
            values: BTreeMap::new(),
            random: workload.generator(STREAM),
        }
    }

    /// Returns a turn at which a new chaser begins, so that short faults do not all get the same reads.
    pub fn first_turn(&mut self) -> usize {
        self.below(READS.len())
    }

    /// Returns a read of the region's last writes, unless it has no keys. The new value of a CAS is
    /// left empty.
    pub fn read(&mut self, region: &Region, turn: usize) -> Option<Operation> {
        let is_inside = |it: &&Place| self.inside(region, it.group).contains(&it.index);
        let mut recent: Vec<Place> =
            self.recent.get(&region.id).into_iter().flatten().filter(is_inside).copied().collect();
        if recent.is_empty() {
            let group = Group::Counted;
            recent.push(Place { group, index: self.cursor(region, group)? });
        }
        let key = |it: &Place| self.keys[it.group as usize][it.index].clone();
        let newest = key(&recent[0]);
        let scan = |reverse| {
            let Place { group, index } = recent[0];
            let is_near = |it: &&Place| {
                it.group == group
                    && (index.saturating_sub(READ_KEYS - 1)..=index).contains(&it.index)
                    && self.are_on_one_side(group, it.index, index)
            };
            let start = recent.iter().filter(is_near).map(key).min().unwrap_or_default();
            let (end, limit) = (Some([&newest[..], &[0]].concat()), 2 * READ_KEYS as u32);
            Operation::Scan { start, end, limit, reverse, key_only: false }
        };
        Some(match READS[turn % READS.len()] {
            Read::BatchGet => Operation::BatchGet { keys: recent.iter().map(key).collect() },
            Read::Get => Operation::Get { key: newest },
            Read::Scan => scan(false),
            Read::ReverseScan => scan(true),
            Read::Cas => {
                Operation::Cas { key: newest, expected: Some(NEVER_WRITTEN.into()), new: vec![] }
            }
        })
    }

    /// Returns the region's next write, unless it has no keys.
    pub fn write(&mut self, region: &Region) -> Option<Write> {
        let drawn = [Group::Counted, Group::Spare, Group::Atomic][self.below(3)];
        let group = if self.inside(region, drawn).is_empty() { Group::Counted } else { drawn };
        let first = self.cursor(region, group)?;
        let value = self.values.get(&self.keys[group as usize][first]).cloned();
        // The delete of an absent key has no effect to check.
        let kind = match (group, self.below(4)) {
            (Group::Atomic, 0 | 1) => WriteKind::Cas { expected: value },
            (Group::Atomic, 2) | (Group::Spare, 0..3) if value.is_some() => WriteKind::Delete,
            _ => WriteKind::Put,
        };
        let is_batch = !matches!(kind, WriteKind::Cas { .. }) && self.below(2) == 0;
        let indexes = first..self.inside(region, group).end.min(first + 1 + usize::from(is_batch));
        self.cursors.insert((region.id, group), indexes.end);
        let keys = self.keys[group as usize][indexes.clone()].to_vec();
        Some(Write { region: region.id, group, indexes, keys, kind })
    }

    /// Takes the outcome of a write. Its keys are read next even if it failed, which may be untrue.
    pub fn wrote(&mut self, write: &Write, operation: &Operation, outcome: &Outcome) {
        let recent = self.recent.entry(write.region).or_default();
        for place in write.indexes.clone().map(|index| Place { group: write.group, index }) {
            recent.retain(|it| *it != place);
            recent.push_front(place);
        }
        recent.truncate(READ_KEYS);
        let Outcome::Ok(answer) = outcome else { return };
        if write.group == Group::Counted {
            return;
        }
        for key in &write.keys {
            self.values.remove(key);
        }
        let present = match (operation.clone(), answer) {
            (Operation::Cas { key, .. }, Answer::Cas { swapped: false, previous }) => {
                previous.clone().map(|it| (key, it)).into_iter().collect()
            }
            (Operation::Put { key, value, .. } | Operation::Cas { key, new: value, .. }, _) => {
                vec![(key, value)]
            }
            (Operation::BatchPut { pairs }, _) => pairs,
            _ => Vec::new(),
        };
        self.values.extend(present);
    }

    /// Returns the index of the region's next key in a group.
    fn cursor(&mut self, region: &Region, group: Group) -> Option<usize> {
        let inside = self.inside(region, group);
        let kept = self.cursors.get(&(region.id, group)).copied().filter(|it| inside.contains(it));
        match group {
            _ if inside.is_empty() => None,
            Group::Counted => kept.or_else(|| Some(inside.start + self.below(inside.len()))),
            Group::Spare | Group::Atomic => kept.or(Some(inside.start)),
        }
    }

    /// Returns the indexes of a group's keys that lie in the region.
    fn inside(&self, region: &Region, group: Group) -> Range<usize> {
        let keys = &self.keys[group as usize];
        let below =
            |bound: &Key| keys.partition_point(|it| self.workload.key_of_region(it) < *bound);
        below(&region.start_key)..if region.end_key.is_empty() {
            keys.len()
        } else {
            below(&region.end_key)
        }
    }

    /// Returns false for two spare keys that have the counted range between them.
    fn are_on_one_side(&self, group: Group, one: usize, other: usize) -> bool {
        let half = self.keys[group as usize].len() / 2;
        group == Group::Counted || (one < half) == (other < half)
    }

    fn below(&mut self, count: usize) -> usize {
        self.random.between(0, count as u64 - 1) as usize
    }
}
