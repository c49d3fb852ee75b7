//! Checks an order against the reads of absence that were [left out](super::gaps).
//!
//! In: an order that explains the selected reads. Out: the omitted reads that it may violate, which
//! the next round must include. A history that is invalid with some of its reads is invalid with
//! all, and one that passes this check is valid with all, so no verdict depends on the selection.
//!
//! A scan may be violated if it covers a key, does not read it, and starts in a *life* of the key:
//!
//! - between a write and the next delete;
//! - beyond the version that a read at the maximum timestamp saw, as far as scans reach that real
//!   time puts on the other side of that read;
//! - at the start timestamp of another transaction that found the key.
//!
//! One sweep keeps the current lives in the order of their keys, so a scan costs what it reads.

use std::collections::BTreeMap;

use super::Versions;
use super::lowering::{Absence, Lowering};
use crate::call::ABSENT;
use crate::presence::Latest;
use crate::transactions::recorded::{Fate, Recorded, Saw, Txn, What};
use crate::transactions::schedule::Schedule;

/// The first round adds this many scans from each end of a life, and this many keys to a historical
/// scan. Each further round adds at least twice as many.
const ADDED_PER_LIFE: usize = 4;
const ADDED_PER_SCAN: usize = 8;
/// The historical scans that a round found misplaced share this fraction of the limit on added
/// reads in the next, up to so many each.
const SHARED_DIVISOR: usize = 8;
const SHARE_MAX: usize = 512;
const ROUNDS_MAX: u32 = 12;
/// All rounds together add at most this many reads, and so many for each read and write.
const ADDED_MIN: usize = 1 << 18;
const ADDED_PER_ACCESS: usize = 16;

const LAST: u64 = u64::MAX;

/// The reads of absence that earlier rounds have added.
#[derive(Default)]
pub(crate) struct Refinement {
    pub(crate) added: Vec<Absence>,
    rounds: u32,
    added_max: usize,
    /// The number of historical scans that missed a life in the last round.
    misplaced: usize,
    /// The number of keys that this round may add to one historical scan.
    share: usize,
}

/// The result of a round.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Round {
    /// The order explains every scan.
    Confirmed,
    /// Reads were added, and need another order.
    Again,
    Exhausted,
}

/// A closed interval in which the key at a place must be read by each scan that covers it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Life {
    from: u64,
    to: u64,
    place: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Snapshot {
    position: u64,
    scan: u32,
    is_historical: bool,
}

/// A committed write: its key, its position, and true if it is a delete.
type Change = (u32, u64, bool);

impl Refinement {
    pub(crate) fn check(
        &mut self,
        (recorded, versions): (&Recorded, &Versions),
        schedule: &Schedule,
        real_time: bool,
    ) -> Round {
        let accesses = &versions.accesses;
        if !accesses.lowering.is_abridged() {
            return Round::Confirmed;
        }
        if self.rounds == 0 {
            let count = accesses.reads.len() + accesses.writes.len();
            self.added_max = ADDED_MIN + ADDED_PER_ACCESS * count;
        }
        // Each round costs a whole search, so the last few scans must not need many.
        let shared = (self.added_max / SHARED_DIVISOR).checked_div(self.misplaced).unwrap_or(0);
        self.share = shared.min(SHARE_MAX).max(ADDED_PER_SCAN << self.rounds);
        self.misplaced = 0;
        let before = self.added.len();
        let scans = scans(recorded);
        let changes = changes(versions, schedule);
        let mut lives = lives(&changes, &accesses.lowering);
        if real_time && recorded.has_latest_reads() {
            lives.extend(around_latest_reads((recorded, versions), schedule, &changes, &scans));
        }
        let snapshots = |position: &dyn Fn(usize) -> Option<u64>| {
            let snapshot = |&(txn, scan): &(usize, u32)| {
                let is_historical = recorded.all[txn].stale_ms.is_some();
                Some(Snapshot { position: position(txn)?, scan, is_historical })
            };
            scans.iter().filter_map(snapshot).collect()
        };
        let history = (recorded, &accesses.lowering);
        self.add_from_both_ends(history, lives, snapshots(&|txn| Some(schedule.starts[txn])));
        let lives = in_shared_snapshots(recorded, versions);
        if !lives.is_empty() {
            self.add_from_both_ends(history, lives, snapshots(&|txn| recorded.all[txn].start_ts));
        }
        self.rounds += 1;
        if self.added.len() == before {
            Round::Confirmed
        } else if self.rounds < ROUNDS_MAX && self.added.len() <= self.added_max {
            Round::Again
        } else {
            Round::Exhausted
        }
    }

    fn add_from_both_ends(
        &mut self,
        history: (&Recorded, &Lowering),
        mut lives: Vec<Life>,
        mut scans: Vec<Snapshot>,
    ) {
        let before = self.added.len();
        self.sweep(history, &mut lives, &mut scans);
        if self.added.len() > before {
            if self.rounds == 0 {
                self.anchor_historical(history, &lives, &scans);
            }
            for life in &mut lives {
                (life.from, life.to) = (LAST - life.to, LAST - life.from);
            }
            scans.retain(|scan| !scan.is_historical);
            for scan in &mut scans {
                scan.position = LAST - scan.position;
            }
            self.sweep(history, &mut lives, &mut scans);
        }
    }

    /// Adds the lives around each historical scan. No read of absence was selected for it, so the
    /// next order could otherwise move it into any of them, at the cost of one more round.
    fn anchor_historical(
        &mut self,
        (recorded, lowering): (&Recorded, &Lowering),
        lives: &[Life],
        scans: &[Snapshot],
    ) {
        for &Snapshot { position, scan, .. } in scans.iter().filter(|scan| scan.is_historical) {
            // These reads only save time, so they must leave room for those that are needed.
            if self.added.len() > self.added_max / 2 {
                return;
            }
            let next = lives.partition_point(|life| life.from <= position);
            let around = lives[next.saturating_sub(self.share)..].iter().take(2 * self.share);
            let reads = around.map(|life| (scan, life.place));
            self.added.extend(reads.filter(|read| lowering.omits(recorded, *read)));
        }
    }

    /// Adds the first scans that miss each life. A historical scan may belong anywhere in the past,
    /// so each that misses one gets its own share, which includes the lives that begin next.
    fn sweep(
        &mut self,
        (recorded, lowering): (&Recorded, &Lowering),
        lives: &mut [Life],
        scans: &mut [Snapshot],
    ) {
        lives.sort_unstable();
        scans.sort_unstable();
        let mut later = &*lives;
        // By their places and ends, with the number of scans that each may still add.
        let mut current: BTreeMap<(u32, u64), usize> = BTreeMap::new();
        let mut over = Vec::new();
        let share = self.share;
        for &Snapshot { position, scan, is_historical } in &*scans {
            while let [life, rest @ ..] = later
                && life.from <= position
            {
                current.insert((life.place, life.to), ADDED_PER_LIFE << self.rounds);
                later = rest;
            }
            let covered = lowering.covered(scan);
            let is_omitted = |place| lowering.omits(recorded, (scan, place));
            let before = self.added.len();
            for (&(place, to), left) in current.range_mut((covered.start, 0)..(covered.end, 0)) {
                if position <= to && is_omitted(place) {
                    self.added.push((scan, place));
                    *left -= usize::from(!is_historical);
                }
                if to < position || *left == 0 {
                    over.push((place, to));
                }
                if is_historical && self.added.len() == before + share {
                    break;
                }
            }
            for life in over.drain(..) {
                current.remove(&life);
            }
            if is_historical && self.added.len() > before {
                self.misplaced += 1;
                let next = later.iter().take(share).map(|life| life.place);
                self.added
                    .extend(next.filter(|place| is_omitted(*place)).map(|place| (scan, place)));
            }
            if self.added.len() > self.added_max {
                return;
            }
        }
    }
}

/// The scans of the committed transactions, each after its transaction.
fn scans(recorded: &Recorded) -> Vec<(usize, u32)> {
    let mut scans = Vec::new();
    for txn in (0..recorded.all.len()).filter(|txn| recorded.all[*txn].fate == Fate::Committed) {
        for act in recorded.acts(txn) {
            if let What::Scan(scan) = act.what {
                scans.push((txn, scan));
            }
        }
    }
    scans
}

fn changes(versions: &Versions, schedule: &Schedule) -> Vec<Change> {
    let writes = versions.accesses.writes.iter();
    let committed = writes.filter(|write| versions.is_committed[write.txn as usize]);
    let mut changes: Vec<Change> = committed
        .map(|write| (write.key, schedule.commits[write.txn as usize], write.last == ABSENT))
        .collect();
    changes.sort_unstable();
    changes
}

fn lives(changes: &[Change], lowering: &Lowering) -> Vec<Life> {
    let lives = changes.chunk_by(|(key, _, is_delete), next| *key == next.0 && !is_delete);
    let lives = lives.filter_map(|life| {
        let (key, from, is_delete) = life[0];
        let (_, last, is_deleted) = life[life.len() - 1];
        let to = if is_deleted { last } else { LAST };
        (!is_delete).then(|| Life { from, to, place: lowering.place(key) })
    });
    lives.collect()
}

fn around_latest_reads(
    (recorded, versions): (&Recorded, &Versions),
    schedule: &Schedule,
    changes: &[Change],
    scans: &[(usize, u32)],
) -> Vec<Life> {
    let starts = || scans.iter().map(|(txn, _)| (&recorded.all[*txn], schedule.starts[*txn]));
    let ended = Latest::of(starts().map(|(txn, start)| (txn.finish, start)));
    let fresh = starts().filter(|(txn, _)| txn.stale_ms.is_none());
    // Time and positions run backwards here.
    let begun = Latest::of(fresh.map(|(txn, start)| (LAST - txn.invoke, LAST - start)));
    let mut lives = Vec::new();
    for read in &versions.accesses.reads {
        let Txn { invoke, finish, is_latest: true, .. } = recorded.all[read.txn as usize] else {
            continue;
        };
        let (seen_change, next_change) =
            changes_around(changes, read.key, schedule.starts[read.txn as usize]);
        let first_later_scan = begun.among(|time| time < LAST - finish).map(|start| LAST - start);
        let last_earlier_scan = ended.among(|time| time < invoke);
        let place = versions.accesses.lowering.place(read.key);
        for ends in [(first_later_scan, seen_change), (next_change, last_earlier_scan)] {
            if let (Some(from), Some(to)) = ends
                && from < to
            {
                lives.push(Life { from, to, place });
            }
        }
    }
    lives
}

/// The positions of a key's last change before a position, and of its next one.
fn changes_around(changes: &[Change], key: u32, position: u64) -> (Option<u64>, Option<u64>) {
    let count = changes.partition_point(|&(other, at, _)| (other, at) < (key, position));
    let (earlier, later) = changes.split_at(count);
    let own_position = |&(other, at, _): &Change| (other == key).then_some(at);
    (earlier.last().and_then(own_position), later.first().and_then(own_position))
}

/// The keys that were found at a start timestamp of several transactions, as lives at that timestamp.
fn in_shared_snapshots(recorded: &Recorded, versions: &Versions) -> Vec<Life> {
    let shared = recorded.shared_starts();
    let mut lives = Vec::new();
    for read in versions.accesses.reads.iter().filter(|read| !read.at_commit) {
        let is_found = !matches!(read.saw, Saw::Value(ABSENT) | Saw::Unsaid);
        if let Some(ts) = recorded.all[read.txn as usize].start_ts
            && is_found
            && shared.binary_search(&ts).is_ok()
        {
            let place = versions.accesses.lowering.place(read.key);
            lives.push(Life { from: ts, to: ts, place });
        }
    }
    lives
}
