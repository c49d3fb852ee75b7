//! The state of each key over time, as far as timestamps fix it.
//!
//! In: the accesses of a history without lists, and the moments of its committed transactions. Out:
//! a [`Timeline`], and the violations that need no search. Two kinds of transactions have no
//! timestamp and are left to [`placement`](super::placement): writers of unknown outcome, and reads
//! at the maximum timestamp.

use super::acknowledged::Acknowledged;
use crate::call::{ABSENT, ValueId};
use crate::transactions::anomaly::{Anomaly, Clock};
use crate::transactions::moment::Moment;
use crate::transactions::recorded::{Fate, Recorded, Saw};
use crate::transactions::versions::accesses::Accesses;

/// A moment, and a rank among everything that follows its facts. Writers have odd ranks, readers
/// even ones.
pub(crate) type Position = (Moment, u32);
const LAST: Position = (Moment::MAX, u32::MAX);

/// The last position before a moment.
pub(crate) fn just_before(moment: Moment) -> Position {
    (moment.saturating_sub(1), u32::MAX)
}

/// A read or a write at a known moment. Either way the key has this value afterwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fact {
    pub(crate) at: Moment,
    pub(crate) is_write: bool,
    pub(crate) txn: u32,
    pub(crate) value: ValueId,
}

/// A transaction without a timestamp.
#[derive(Debug)]
pub(crate) struct Floating {
    pub(crate) txn: u32,
    /// True for a read at the maximum timestamp; false for a writer, which need not have committed.
    pub(crate) is_read: bool,
    /// The keys and values that it wrote or read.
    pub(crate) values: Vec<(u32, ValueId)>,
    pub(crate) earliest: Position,
    pub(crate) latest: Position,
    /// The transactions that show these bounds.
    pub(crate) witnesses: Vec<u32>,
    /// The floating transactions on its key that began after this read had returned.
    pub(crate) followers: Vec<u32>,
}

/// The history of one key.
#[derive(Debug, Default, Clone)]
pub(crate) struct Line {
    /// In the order of their moments.
    pub(crate) facts: Vec<Fact>,
    /// The value and index of each fact, sorted.
    by_value: Vec<(ValueId, u32)>,
    /// The begin and end of each interval in which only its holder may write the key, by begin. An
    /// interval that lies within earlier ones is dropped.
    holds: Vec<(Moment, Moment, u32)>,
    /// The floating writers, by value and then by earliest position.
    writers: Vec<(ValueId, Position, u32)>,
}

/// The history of all keys.
#[derive(Debug)]
pub(crate) struct Timeline<'a> {
    accesses: &'a Accesses,
    pub(crate) lines: Vec<Line>,
    pub(crate) floating: Vec<Floating>,
    /// The answers that no placement of the floating transactions explains.
    pub(crate) violations: Vec<Anomaly>,
}

impl Line {
    /// The number of facts at or before a position.
    pub(crate) fn facts_until(&self, position: Position) -> usize {
        self.facts.partition_point(|fact| fact.at <= position.0)
    }

    /// The value after this many facts, if no floating writer follows them.
    pub(crate) fn value_after(&self, facts: usize) -> ValueId {
        self.facts[..facts].last().map_or(ABSENT, |fact| fact.value)
    }

    /// The first fact from this index on that has a value.
    pub(crate) fn next_with(&self, value: ValueId, from: usize) -> Option<&Fact> {
        let next = self.by_value.partition_point(|it| *it < (value, from as u32));
        let (_, fact) = self.by_value.get(next).filter(|it| it.0 == value)?;
        Some(&self.facts[*fact as usize])
    }

    /// The end and the holder of an interval that excludes a write at this position.
    pub(crate) fn hold_at(&self, (moment, _): Position) -> Option<(Moment, u32)> {
        let begun = self.holds.partition_point(|(begin, ..)| *begin <= moment);
        let (_, end, holder) = *self.holds[..begun].last()?;
        (moment < end).then_some((end, holder))
    }

    /// The floating writers of a value, the oldest first: those that may come at or before a
    /// position, and those that cannot.
    pub(crate) fn writers(&self, value: ValueId, by: Position) -> [&[(ValueId, Position, u32)]; 2] {
        let rest = &self.writers[self.writers.partition_point(|it| it.0 < value)..];
        let all = &rest[..rest.partition_point(|it| it.0 == value)];
        all.split_at(all.partition_point(|it| it.1 <= by)).into()
    }
}

impl<'a> Timeline<'a> {
    /// Lays out a history. `acknowledged` is `None` if real time does not count. Returns `None` if a
    /// key is locked and written at one timestamp, so that the order of the two is open.
    pub(crate) fn of(
        (recorded, accesses): (&Recorded, &'a Accesses),
        (starts, commits): (&[Moment], &[Moment]),
        acknowledged: Option<&Acknowledged>,
    ) -> Option<Self> {
        let lines = vec![Line::default(); recorded.key_count as usize];
        let mut timeline = Self { accesses, lines, floating: Vec::new(), violations: Vec::new() };
        let floating = |txn, is_read: bool, values| {
            let earliest = (0, u32::from(!is_read));
            let (witnesses, followers) = (Vec::new(), Vec::new());
            Floating { txn, is_read, values, earliest, latest: LAST, witnesses, followers }
        };
        for read in &accesses.reads {
            let (txn, line) = (read.txn, &mut timeline.lines[read.key as usize]);
            let commit = commits[txn as usize];
            let at = if read.at_commit { commit.saturating_sub(1) } else { starts[txn as usize] };
            match read.saw {
                Saw::Value(value) if recorded.all[txn as usize].is_latest => {
                    timeline.floating.push(floating(txn, true, vec![(read.key, value)]));
                }
                Saw::Value(value) => line.facts.push(Fact { at, is_write: false, txn, value }),
                Saw::List { .. } | Saw::Unsaid => {}
            }
            if read.holds {
                line.holds.push((at, commit, txn));
            }
        }
        for writes in accesses.writes.chunk_by(|a, b| a.txn == b.txn) {
            let txn = writes[0].txn;
            let it = &recorded.all[txn as usize];
            if it.fate == Fate::Unknown {
                let values = writes.iter().map(|write| (write.key, write.last)).collect();
                let mut writer = floating(txn, false, values);
                if let Some((moment, by)) = acknowledged.and_then(|all| all.before(it)) {
                    writer.earliest.0 = moment;
                    writer.witnesses.push(by);
                }
                timeline.floating.push(writer);
                continue;
            }
            for write in writes {
                let (line, at) = (&mut timeline.lines[write.key as usize], commits[txn as usize]);
                line.facts.push(Fact { at, is_write: true, txn, value: write.last });
                if !it.is_pessimistic {
                    line.holds.push((starts[txn as usize], at, txn));
                }
            }
        }
        let mut of_keys = vec![Vec::new(); timeline.lines.len()];
        for (number, it) in (0..).zip(&timeline.floating) {
            for (key, value) in &it.values {
                of_keys[*key as usize].push(number);
                if !it.is_read {
                    timeline.lines[*key as usize].writers.push((*value, it.earliest, number));
                }
            }
        }
        for (key, floating) in (0..).zip(&of_keys) {
            timeline.sort(key);
            timeline.check_holds(key)?;
            timeline.check_reads(key);
            if acknowledged.is_some() {
                timeline.bound_reads(recorded, key, floating);
            }
        }
        Some(timeline)
    }

    /// The transactions that show a fact: its own, and the writer of its value.
    pub(crate) fn showing(&self, fact: &Fact) -> impl Iterator<Item = u32> + use<> {
        std::iter::once(fact.txn).chain(self.writer(fact.value))
    }

    /// The only transaction that wrote a value.
    pub(crate) fn writer(&self, value: ValueId) -> Option<u32> {
        self.accesses.writer(value)
    }

    fn sort(&mut self, key: u32) {
        let line = &mut self.lines[key as usize];
        line.facts.sort_unstable();
        line.writers.sort_unstable();
        line.holds.sort_unstable();
        line.holds.dedup();
        line.by_value = line.facts.iter().map(|fact| fact.value).zip(0..).collect();
        line.by_value.sort_unstable();
    }

    /// Finds the known writes of a key that another transaction held.
    fn check_holds(&mut self, key: u32) -> Option<()> {
        let line = &mut self.lines[key as usize];
        let writes: Vec<&Fact> = line.facts.iter().filter(|fact| fact.is_write).collect();
        for (begin, end, holder) in &line.holds {
            let later = &writes[writes.partition_point(|write| write.at <= *begin)..];
            let other = later.iter().take(2).find(|write| write.txn != *holder);
            let Some(other) = other.filter(|write| write.at <= *end) else { continue };
            let clock = match self.accesses.write_of(*holder, key) {
                Some(_) => Clock::Write,
                None if other.at == *end => return None,
                None => Clock::Lock,
            };
            self.violations.push(Anomaly::of_clock(clock, Some(key), [*holder, other.txn]));
        }
        let mut until = 0;
        line.holds.retain(|(_, end, _)| {
            let is_longer = *end > until;
            until = until.max(*end);
            is_longer
        });
        Some(())
    }

    /// Finds the reads that differ from the fact before them although no floating transaction can
    /// have written their value.
    fn check_reads(&mut self, key: u32) {
        let line = &self.lines[key as usize];
        let mut was_wrong = false;
        for (at, fact) in line.facts.iter().enumerate() {
            let [in_time, late] = line.writers(fact.value, just_before(fact.at));
            let is_wrong =
                !fact.is_write && fact.value != line.value_after(at) && in_time.is_empty();
            // The read after a wrong one differs from it even if it is right.
            if is_wrong && !was_wrong {
                let previous = line.facts[..at].last();
                let clock = match previous {
                    Some(Fact { is_write: false, .. }) => Clock::Changed,
                    _ => Clock::Read,
                };
                let late = late.first().map(|(.., writer)| &self.floating[*writer as usize]);
                let txns = std::iter::once(fact.txn)
                    .chain(previous.into_iter().flat_map(|it| self.showing(it)))
                    .chain(self.writer(fact.value))
                    .chain(late.into_iter().flat_map(|it| it.witnesses.iter().copied()));
                let anomaly = Anomaly::of_clock(clock, Some(key), txns);
                self.violations.push(anomaly);
            }
            was_wrong = is_wrong && !was_wrong;
        }
    }

    /// Orders the floating reads of a key in real time with everything else on that key.
    fn bound_reads(&mut self, recorded: &Recorded, key: u32, floating: &[u32]) {
        let txn = |number: u32| &recorded.all[number as usize];
        let reads = floating.iter().map(|it| (*it, &self.floating[*it as usize]));
        let mut reads: Vec<(u64, u64, u32)> = reads
            .filter(|(_, it)| it.is_read)
            .map(|(number, it)| (txn(it.txn).finish, txn(it.txn).invoke, number))
            .collect();
        if reads.is_empty() {
            return;
        }
        // For each end the newest fact up to then; for each beginning the oldest one from then on.
        let facts = &self.lines[key as usize].facts;
        let mut ends: Vec<(u64, Fact)> = facts.iter().map(|it| (txn(it.txn).finish, *it)).collect();
        ends.sort_unstable();
        for at in 1..ends.len() {
            ends[at].1 = ends[at].1.max(ends[at - 1].1);
        }
        let fresh = facts.iter().filter(|it| txn(it.txn).stale_ms.is_none());
        let mut begins: Vec<(u64, Fact)> = fresh.map(|it| (txn(it.txn).invoke, *it)).collect();
        begins.sort_unstable();
        for at in (1..begins.len()).rev() {
            begins[at - 1].1 = begins[at - 1].1.min(begins[at].1);
        }
        for (finish, invoke, number) in &reads {
            let before = ends[..ends.partition_point(|it| it.0 < *invoke)].last().map(|it| it.1);
            let after = begins.get(begins.partition_point(|it| it.0 <= *finish)).map(|it| it.1);
            let witnesses = before.iter().chain(&after).flat_map(|it| self.showing(it)).collect();
            let read = &mut self.floating[*number as usize];
            read.witnesses = witnesses;
            read.earliest = (before.map_or(0, |it| it.at), 0);
            if let Some(after) = after {
                read.latest = if after.is_write { just_before(after.at) } else { (after.at, 0) };
            }
        }
        // A read that ended before another one began is ordered through that one, so each
        // transaction follows only reads that were open at one time.
        reads.sort_unstable();
        for at in 1..reads.len() {
            reads[at].1 = reads[at].1.max(reads[at - 1].1);
        }
        for follower in floating {
            let invoke = txn(self.floating[*follower as usize].txn).invoke;
            let ended = &reads[..reads.partition_point(|it| it.0 < invoke)];
            let last_invoke = ended.last().map_or(0, |it| it.1);
            for (.., read) in ended.iter().rev().take_while(|it| it.0 >= last_invoke) {
                self.floating[*read as usize].followers.push(*follower);
            }
        }
    }
}
