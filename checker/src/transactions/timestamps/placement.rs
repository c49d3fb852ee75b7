//! Places the transactions that have no timestamp among those that have one.
//!
//! In: a [`Timeline`]. Out: a position for each floating transaction that took effect, such that
//! every read sees the last write before it; or the transactions that show that there is none.
//!
//! No writer of unknown outcome is committed at first, and every floating transaction stands at its
//! earliest position. A read that sees the wrong value then has only these [fixes](Fix):
//!
//! - a floating writer of the right value commits after the last write, and before the read;
//! - the last write floats, and commits after the read;
//! - the read floats, and moves on to the next fact that has its value.
//!
//! Every valid placement agrees with one of them, and positions only rise as far as a fix forces
//! them. So the search is complete. A unique value leaves one fix; absence may come from any delete.
//! A failure undoes the last decision that moved a transaction involved (conflict-directed
//! backjumping: Prosser, *Hybrid algorithms for the constraint satisfaction problem*, 1993), so
//! unrelated decisions are never retried.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::timeline::{Position, Timeline, just_before};
use crate::call::{ABSENT, ValueId};
use crate::transactions::anomaly::{Anomaly, Clock};
use crate::transactions::moment::Moment;

/// The search gives up after this many steps, and this many more for each floating transaction.
const STEPS_MIN: usize = 100_000;
const STEPS_EACH: usize = 500;
/// The number of most recent writers of a value that are tried in the order of their fit.
const RANKED_MAX: usize = 32;

/// The result of the search.
#[derive(Debug)]
pub(crate) enum Placement {
    /// The floating transactions that took effect, in their order.
    Found(Vec<(Position, u32)>),
    None(Anomaly),
    /// The steps were used up.
    Unknown,
}

/// Searches for a placement.
pub(crate) fn find(timeline: &Timeline<'_>) -> Placement {
    let mut search = Search::new(timeline);
    let mut decisions: Vec<Decision> = Vec::new();
    while let Some(decision) = search.next_wrong_read() {
        decisions.push(decision);
        loop {
            if search.steps_left == 0 {
                return Placement::Unknown;
            }
            search.level = decisions.len() - 1;
            let decision = &mut decisions[search.level];
            search.undo(decision.trail);
            if let Some(fix) = decision.next_fix(timeline) {
                if search.apply(decision, fix) {
                    break;
                }
                continue;
            }
            let mut failed = decisions.swap_remove(search.level);
            for moved in &failed.involved {
                let floating = &timeline.floating[*moved as usize];
                failed.causes.extend(&search.levels[*moved as usize]);
                failed.txns.extend(floating.witnesses.iter().chain([&floating.txn]));
            }
            let Some(cause) = failed.causes.pop_last() else {
                let txns = std::iter::once(failed.txn).chain(failed.txns);
                return Placement::None(Anomaly::of_clock(Clock::Unplaced, Some(failed.key), txns));
            };
            search.spend(failed.txns.len() + failed.causes.len());
            decisions.truncate(cause + 1);
            decisions[cause].causes.append(&mut failed.causes);
            decisions[cause].txns.append(&mut failed.txns);
        }
    }
    let placed = search.slots.iter().zip(&timeline.floating).filter(|(slot, _)| slot.is_placed);
    let mut placed: Vec<_> = placed.map(|(slot, it)| (slot.position, it.txn)).collect();
    placed.sort_unstable();
    Placement::Found(placed)
}

/// A read that must see its value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reader {
    /// A key, and the index of its fact.
    Fixed(u32, usize),
    Floating(u32),
}

#[derive(Debug, Clone, Copy)]
enum Fix {
    /// This floating writer commits last before the read.
    Supply(u32),
    /// This floating writer commits after the read.
    Postpone(u32),
    /// This floating read moves to a fact.
    Skip(u32, Moment),
}

/// A wrong read, and the fixes that are left.
struct Decision {
    reader: Reader,
    txn: u32,
    key: u32,
    value: ValueId,
    /// The first and last position of a writer that supplies the value.
    window: (Position, Position),
    /// The floating writer whose value the read sees.
    last_writer: Option<u32>,
    /// The best one last.
    fixes: Vec<Fix>,
    /// The number of older writers of the value, which are tried after `fixes`.
    older: usize,
    /// The length of the trail before any fix.
    trail: usize,
    /// The floating transactions that the fixes looked at.
    involved: BTreeSet<u32>,
    /// The earlier decisions that made later ones fail.
    causes: BTreeSet<usize>,
    /// The transactions that show the failures so far.
    txns: BTreeSet<u32>,
}

impl Decision {
    fn next_fix(&mut self, timeline: &Timeline<'_>) -> Option<Fix> {
        self.fixes.pop().or_else(|| {
            self.older = self.older.checked_sub(1)?;
            let [writers, _] = timeline.lines[self.key as usize].writers(self.value, self.window.1);
            Some(Fix::Supply(writers[self.older].2))
        })
    }
}

/// The state of a floating transaction.
#[derive(Debug, Clone, Copy)]
struct Slot {
    position: Position,
    latest: Position,
    is_placed: bool,
}

enum Undo {
    Slot(u32, Slot),
    Follower(u32),
}

struct Search<'a> {
    timeline: &'a Timeline<'a>,
    slots: Vec<Slot>,
    /// For each floating transaction those that must come after it.
    followers: Vec<Vec<u32>>,
    /// For each floating transaction the decisions that changed its slot.
    levels: Vec<Vec<usize>>,
    /// The index of the current decision.
    level: usize,
    /// The placed writes, by key and position.
    writes: BTreeMap<(u32, Position, u32), ValueId>,
    /// The other floating writes, by key, value and earliest position.
    spare: BTreeSet<(u32, ValueId, Position, u32)>,
    /// The floating reads, by key and position.
    reads: BTreeSet<(u32, Position, u32)>,
    /// The reads that may be wrong, by time. Those that need a choice of a delete come last.
    unchecked: BTreeSet<(bool, Moment, Reader)>,
    trail: Vec<Undo>,
    steps_left: usize,
}

impl<'a> Search<'a> {
    fn new(timeline: &'a Timeline<'a>) -> Self {
        let floating = &timeline.floating;
        let slots = floating.iter().map(|it| Slot {
            position: it.earliest,
            latest: it.latest,
            is_placed: it.is_read,
        });
        let mut search = Self {
            timeline,
            slots: slots.collect(),
            followers: floating.iter().map(|it| it.followers.clone()).collect(),
            levels: vec![Vec::new(); floating.len()],
            level: 0,
            writes: BTreeMap::new(),
            spare: BTreeSet::new(),
            reads: BTreeSet::new(),
            unchecked: BTreeSet::new(),
            trail: Vec::new(),
            steps_left: STEPS_MIN + STEPS_EACH * floating.len(),
        };
        for number in 0..floating.len() as u32 {
            search.index(number, true);
            search.set_spare(number, true);
        }
        for (key, line) in (0..).zip(&timeline.lines) {
            for (at, fact) in line.facts.iter().enumerate() {
                if fact.value != line.value_after(at) {
                    search.recheck_fact(key, at);
                }
            }
        }
        search
    }

    fn spend(&mut self, steps: usize) {
        self.steps_left = self.steps_left.saturating_sub(steps);
    }

    fn recheck_fact(&mut self, key: u32, at: usize) {
        let line = &self.timeline.lines[key as usize];
        if let Some(fact) = line.facts.get(at).filter(|fact| !fact.is_write) {
            let needs_delete = fact.value == ABSENT && line.value_after(at) != ABSENT;
            self.unchecked.insert((needs_delete, fact.at, Reader::Fixed(key, at)));
        }
    }

    fn recheck_floating(&mut self, read: u32) {
        let it = &self.timeline.floating[read as usize];
        self.unchecked.insert((it.values[0].1 == ABSENT, it.earliest.0, Reader::Floating(read)));
    }

    /// Adds a floating transaction to the indexes or removes it, and notes the reads that this
    /// affects.
    fn index(&mut self, number: u32, is_added: bool) {
        let Slot { position, is_placed: true, .. } = self.slots[number as usize] else { return };
        let floating = &self.timeline.floating[number as usize];
        for (key, value) in floating.values.iter().copied() {
            let entry = (key, position, number);
            match (floating.is_read, is_added) {
                (true, true) => _ = self.reads.insert(entry),
                (true, false) => _ = self.reads.remove(&entry),
                (false, true) => _ = self.writes.insert(entry, value),
                (false, false) => _ = self.writes.remove(&entry),
            }
            if floating.is_read {
                self.recheck_floating(number);
                continue;
            }
            let line = &self.timeline.lines[key as usize];
            let next = line.facts_until(position);
            self.recheck_fact(key, next);
            let end = line.facts.get(next).map_or(Moment::MAX, |fact| fact.at);
            let reads: Vec<u32> =
                self.reads.range(entry..(key, (end, 0), 0)).map(|it| it.2).collect();
            self.spend(reads.len());
            for read in reads {
                self.recheck_floating(read);
            }
        }
    }

    fn set_spare(&mut self, number: u32, is_spare: bool) {
        let floating = &self.timeline.floating[number as usize];
        if floating.is_read {
            return;
        }
        for (key, value) in &floating.values {
            let entry = (*key, *value, floating.earliest, number);
            if is_spare {
                self.spare.insert(entry);
            } else {
                self.spare.remove(&entry);
            }
        }
    }

    fn replace(&mut self, number: u32, slot: Slot) -> Slot {
        self.spend(1);
        self.index(number, false);
        let old = std::mem::replace(&mut self.slots[number as usize], slot);
        self.index(number, true);
        if old.is_placed != slot.is_placed {
            self.set_spare(number, !slot.is_placed);
        }
        old
    }

    /// Changes a slot as a part of the current decision.
    fn set(&mut self, number: u32, slot: Slot) {
        let old = self.replace(number, slot);
        self.trail.push(Undo::Slot(number, old));
        self.levels[number as usize].push(self.level);
    }

    fn undo(&mut self, length: usize) {
        for undo in self.trail.split_off(length).into_iter().rev() {
            match undo {
                Undo::Slot(number, slot) => {
                    self.replace(number, slot);
                    self.levels[number as usize].pop();
                }
                Undo::Follower(number) => _ = self.followers[number as usize].pop(),
            }
        }
    }

    /// Returns the first wrong read. It stays unchecked, so it is looked at again after a fix.
    fn next_wrong_read(&mut self) -> Option<Decision> {
        loop {
            if let Some(decision) = self.check(self.unchecked.first()?.2) {
                return Some(decision);
            }
            self.unchecked.pop_first();
        }
    }

    fn check(&self, reader: Reader) -> Option<Decision> {
        let timeline = self.timeline;
        let (txn, (key, value), facts, position, latest) = match reader {
            Reader::Fixed(key, at) => {
                let fact = timeline.lines[key as usize].facts[at];
                (fact.txn, (key, fact.value), at, just_before(fact.at), just_before(fact.at))
            }
            Reader::Floating(read) => {
                let it = &timeline.floating[read as usize];
                let Slot { position, latest, .. } = self.slots[read as usize];
                let facts = timeline.lines[it.values[0].0 as usize].facts_until(position);
                (it.txn, it.values[0], facts, position, latest)
            }
        };
        let line = &timeline.lines[key as usize];
        let previous = line.facts[..facts].last();
        let first = (previous.map_or(0, |fact| fact.at), 1);
        let last = self.writes.range(..(key, position, u32::MAX)).next_back();
        let last = last.filter(|((of, at, _), _)| *of == key && *at >= first);
        if last.map_or(line.value_after(facts), |(_, written)| *written) == value {
            return None;
        }
        let last_writer = last.map(|((.., writer), _)| *writer);
        let [writers, late] = line.writers(value, latest);
        let older = writers.len().saturating_sub(RANKED_MAX);
        let mut recent: Vec<u32> = writers[older..].iter().map(|it| it.2).collect();
        // Otherwise each read would go through all the writers that earlier reads have used up.
        if older > 0 && recent.iter().all(|writer| self.slots[*writer as usize].is_placed) {
            let mut spare =
                self.spare.range((key, value, (0, 0), 0)..=(key, value, latest, u32::MAX));
            recent.extend(spare.next_back().map(|(.., writer)| *writer));
        }
        recent.sort_by_cached_key(|it| std::cmp::Reverse(self.misfit(*it, (first, latest))));
        let mut fixes: Vec<Fix> = recent.into_iter().map(Fix::Supply).collect();
        if let Some(writer) = last_writer {
            // Without the writer the read may be right already.
            let rank = if line.value_after(facts) == value { fixes.len() } else { 0 };
            fixes.insert(rank, Fix::Postpone(writer));
        }
        let mut involved: BTreeSet<u32> = last_writer.into_iter().collect();
        involved.extend(late.first().map(|it| it.2));
        let mut txns: BTreeSet<u32> = timeline.writer(value).into_iter().chain([txn]).collect();
        txns.extend(previous.into_iter().flat_map(|fact| timeline.showing(fact)));
        if let Reader::Floating(read) = reader {
            involved.insert(read);
            fixes.extend(line.next_with(value, facts).map(|fact| Fix::Skip(read, fact.at)));
        }
        Some(Decision {
            reader,
            txn,
            key,
            value,
            window: (first, latest),
            last_writer,
            fixes,
            older,
            trail: self.trail.len(),
            involved,
            causes: BTreeSet::new(),
            txns,
        })
    }

    /// Estimates how many other reads a writer makes wrong if it commits in a window.
    fn misfit(&self, writer: u32, (first, last): (Position, Position)) -> usize {
        let slot = self.slots[writer as usize];
        let wrong_at = |position: Position| {
            let is_wrong = |(key, value): &&(u32, ValueId)| {
                let line = &self.timeline.lines[*key as usize];
                let next = line.facts.get(line.facts_until(position));
                line.hold_at(position).is_some()
                    || next.is_some_and(|fact| !fact.is_write && fact.value != *value)
            };
            self.timeline.floating[writer as usize].values.iter().filter(is_wrong).count()
        };
        if slot.is_placed { 0 } else { 1 + wrong_at(slot.position.max(first)).min(wrong_at(last)) }
    }

    /// Applies a fix. Returns false if it contradicts earlier decisions or the timeline.
    fn apply(&mut self, decision: &mut Decision, fix: Fix) -> bool {
        self.spend(1);
        let (first, last) = decision.window;
        match (fix, decision.reader) {
            (Fix::Skip(read, moment), _) => self.raise(decision, (read, (moment, 0)), None),
            (Fix::Postpone(writer), Reader::Floating(read)) => self.order(decision, read, writer),
            (Fix::Postpone(writer), Reader::Fixed(..)) => {
                self.raise(decision, (writer, (last.0 + 1, 1)), None)
            }
            (Fix::Supply(writer), reader) => {
                decision.involved.insert(writer);
                let Slot { position, latest, .. } = self.slots[writer as usize];
                let latest = latest.min(last);
                let position = self.free(decision, writer, position.max(first));
                if position > latest {
                    return false;
                }
                self.set(writer, Slot { latest, is_placed: true, ..self.slots[writer as usize] });
                self.raise(decision, (writer, position), None)
                    && decision.last_writer.is_none_or(|other| self.order(decision, other, writer))
                    && match reader {
                        Reader::Floating(read) => self.order(decision, writer, read),
                        Reader::Fixed(..) => true,
                    }
            }
        }
    }

    /// Keeps `later` after `earlier` from now on.
    fn order(&mut self, decision: &mut Decision, earlier: u32, later: u32) -> bool {
        self.followers[earlier as usize].push(later);
        self.trail.push(Undo::Follower(earlier));
        // Whatever fails because of this order must find this decision among its causes.
        self.set(earlier, self.slots[earlier as usize]);
        self.raise(decision, (later, self.behind(earlier, later)), Some(earlier))
    }

    /// The first position of `later` that follows `earlier`. Reads need no order among themselves.
    fn behind(&self, earlier: u32, later: u32) -> Position {
        let is_read = |it: u32| self.timeline.floating[it as usize].is_read;
        let (moment, rank) = self.slots[earlier as usize].position;
        let ranks = match (is_read(earlier), is_read(later)) {
            (true, true) => 0,
            (false, false) => 2,
            _ => 1,
        };
        (moment, rank + ranks)
    }

    /// The first position from this one on at which no other transaction holds a writer's keys.
    fn free(&mut self, decision: &mut Decision, number: u32, mut position: Position) -> Position {
        let timeline = self.timeline;
        let floating = &timeline.floating[number as usize];
        let hold = |position| {
            let mut lines = floating.values.iter().map(|(key, _)| &timeline.lines[*key as usize]);
            lines.find_map(|line| line.hold_at(position)).filter(|_| !floating.is_read)
        };
        while let Some((end, holder)) = hold(position) {
            self.spend(1);
            decision.txns.insert(holder);
            position = (end, 1);
        }
        position
    }

    /// Moves a transaction to a position or later, and its followers with it. Returns false if one
    /// passes its last position, or if `fixed` would move, which means that the order has a cycle.
    fn raise(
        &mut self,
        decision: &mut Decision,
        first: (u32, Position),
        fixed: Option<u32>,
    ) -> bool {
        let mut queue = VecDeque::from([first]);
        while let Some((number, position)) = queue.pop_front() {
            let slot = self.slots[number as usize];
            if position <= slot.position {
                continue;
            }
            decision.involved.insert(number);
            let position = self.free(decision, number, position);
            if position > slot.latest || fixed == Some(number) {
                return false;
            }
            self.set(number, Slot { position, ..slot });
            let followers = self.followers[number as usize].iter();
            queue.extend(followers.map(|follower| (*follower, self.behind(number, *follower))));
        }
        true
    }
}
