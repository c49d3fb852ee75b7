//! The changes of a key, to tell what came after a value.
//!
//! In: the calls on a key. Out: for a value and the time by which it was there, the changes that
//! are certainly newer. Two facts show that, and neither needs a search:
//!
//! - The writer, or somebody who saw the change, was invoked after the value was there.
//! - A CAS puts its value directly behind the one that it replaced. So values form *chains*, and
//!   what came after the first value of a chain, and is not part of it, came after all of it. A CAS
//!   that replaced older state is wrong by itself, and continues no chain.

use std::collections::BTreeMap;

use crate::call::{ABSENT, Call, NEVER, ValueId};

/// A proof that a value came after others: its writer, or somebody who saw it, was invoked after
/// they were there.
#[derive(Clone, Copy)]
pub(super) struct Change<'a> {
    invoke: u64,
    /// The time by which the value was there.
    pub(super) there: u64,
    /// The call that wrote the value.
    pub(super) writer: &'a Call,
}

/// The first value of a chain, and the time by which it was there.
type ChainStart = (ValueId, u64);

/// The changes of a key.
pub(super) struct Changes<'a> {
    by_value: Sorted<'a>,
    by_chain: Sorted<'a>,
    /// The start of its chain for each value that a CAS wrote.
    chains: BTreeMap<ValueId, ChainStart>,
}

/// Changes in the order of invocation, each with its group, and with the two that were there first
/// among it and all later ones, of different groups.
struct Sorted<'a> {
    sorted: Vec<(ValueId, Change<'a>)>,
    first: Vec<[Option<usize>; 2]>,
}

impl<'a> Changes<'a> {
    pub(super) fn of(
        calls: &'a [Call],
        writers: &BTreeMap<ValueId, Option<&'a Call>>,
        first_seen: &BTreeMap<ValueId, &'a Call>,
        replaced: &BTreeMap<ValueId, Vec<&'a Call>>,
    ) -> Self {
        let only = |value: ValueId| writers.get(&value).copied().flatten();
        let mut changes = Vec::new();
        for writer in calls.iter().filter(|call| !call.is_read()) {
            let is_only = writer.writes != ABSENT && is_only_writer(writers, writer);
            let seen = first_seen.get(&writer.writes).filter(|_| is_only);
            let there = seen.map_or(NEVER, |first| first.finish).min(writer.finish);
            if there != NEVER {
                changes.push(Change { invoke: writer.invoke, there, writer });
            }
        }
        let swaps = replaced.values().flatten().copied();
        let mut swaps: Vec<&Call> = swaps.filter(|cas| is_only_writer(writers, cas)).collect();
        let chained = |swaps: &[&Call]| chains(swaps, |value| there_by(value, writers, first_seen));
        let with_all = Self::new(changes.clone(), chained(&swaps));
        swaps.retain(|cas| {
            let newer = with_all.first_after(cas.writes, NEVER);
            newer.is_none_or(|newer| newer.there >= cas.invoke)
        });
        let written = Self::new(changes.clone(), chained(&swaps));
        // The first who saw a value proves as well that it came after what was there by then,
        // unless it was old already.
        let mut first: Vec<(&Call, &Call)> = first_seen
            .iter()
            .filter(|(value, _)| **value != ABSENT)
            .filter_map(|(value, first)| Some((*first, only(*value)?)))
            .collect();
        first.sort_by_key(|(first, _)| first.invoke);
        // A monotone stack: each change in it was invoked later, and was there later, than the one
        // before it.
        let mut earliest: Vec<Change<'_>> = Vec::new();
        for (first, writer) in first {
            let (invoke, there) = (first.invoke, first.finish);
            let since = writer.finish.min(there);
            let seen = earliest.get(earliest.partition_point(|it| it.invoke <= since));
            let newer = [written.first_after(first.expects, since), seen.copied()];
            if newer.into_iter().flatten().any(|newer| newer.there < invoke) {
                continue;
            }
            let change = Change { invoke, there, writer };
            changes.push(change);
            earliest.truncate(earliest.partition_point(|it| it.there < there));
            earliest.push(change);
        }
        Self::new(changes, written.chains)
    }

    fn new(mut changes: Vec<Change<'a>>, chains: BTreeMap<ValueId, ChainStart>) -> Self {
        changes.sort_by_key(|change| (change.invoke, change.there));
        let chain = |value: ValueId| chains.get(&value).map_or(value, |(first, _)| *first);
        let by_value = Sorted::new(&changes, |value| value);
        let by_chain = Sorted::new(&changes, chain);
        Self { by_value, by_chain, chains }
    }

    /// The changes among which those newer than a value are, each with the time after which they
    /// are, and with the group that is not newer.
    fn views(
        &self,
        value: ValueId,
        since: u64,
    ) -> impl Iterator<Item = (&Sorted<'a>, u64, ValueId)> {
        let chain = self.chains.get(&value);
        let by_chain = chain.map(|(first, since)| (&self.by_chain, *since, *first));
        std::iter::once((&self.by_value, since, value)).chain(by_chain)
    }

    /// The change that was there first, of those newer than a value that was there by `since`.
    pub(super) fn first_after(&self, value: ValueId, since: u64) -> Option<Change<'a>> {
        let first = self.views(value, since).filter_map(|(of, since, not)| of.first(since, not));
        first.min_by_key(|change| change.there)
    }

    /// All changes newer than a value that was there by `since`; some come twice.
    pub(super) fn after(&self, value: ValueId, since: u64) -> impl Iterator<Item = Change<'a>> {
        self.views(value, since).flat_map(|(of, since, not)| {
            let later = of.sorted[of.after(since)..].iter();
            later.filter(move |(group, _)| *group != not).map(|(_, change)| *change)
        })
    }
}

impl<'a> Sorted<'a> {
    /// Takes changes in the order of invocation.
    fn new(changes: &[Change<'a>], group: impl Fn(ValueId) -> ValueId) -> Self {
        let sorted: Vec<_> = changes.iter().map(|it| (group(it.writer.writes), *it)).collect();
        let mut first = vec![[None; 2]; sorted.len() + 1];
        for place in (0..sorted.len()).rev() {
            let mut best = first[place + 1];
            insert(&mut best, place, &sorted);
            first[place] = best;
        }
        Self { sorted, first }
    }

    /// The place of the first change that was invoked after a time.
    fn after(&self, time: u64) -> usize {
        self.sorted.partition_point(|(_, change)| change.invoke <= time)
    }

    /// The change of another group that was there first, among those invoked after a time.
    fn first(&self, time: u64, other_than: ValueId) -> Option<Change<'a>> {
        let places = self.first[self.after(time)].into_iter().flatten();
        let changes = places.map(|place| self.sorted[place]);
        changes.filter(|(group, _)| *group != other_than).map(|(_, change)| change).next()
    }
}

/// Keeps the two earliest of different groups.
fn insert(best: &mut [Option<usize>; 2], place: usize, sorted: &[(ValueId, Change<'_>)]) {
    let there = |place: usize| sorted[place].1.there;
    let earlier = |old: Option<usize>| old.is_none_or(|old| there(place) < there(old));
    let is_of_first = best[0].is_some_and(|old| sorted[old].0 == sorted[place].0);
    if earlier(best[0]) {
        *best = [Some(place), if is_of_first { best[1] } else { best[0] }];
    } else if !is_of_first && earlier(best[1]) {
        best[1] = Some(place);
    }
}

/// The start of its chain for each value that one of these CAS put directly behind another one.
fn chains(swaps: &[&Call], there_by: impl Fn(ValueId) -> u64) -> BTreeMap<ValueId, ChainStart> {
    let before: BTreeMap<ValueId, ValueId> =
        swaps.iter().map(|cas| (cas.writes, cas.expects)).collect();
    let mut chains: BTreeMap<ValueId, ChainStart> = BTreeMap::new();
    for value in before.keys() {
        let (mut first, mut passed) = (*value, Vec::new());
        // Wrong answers can close a chain to a ring.
        while let Some(earlier) = before.get(&first).filter(|_| passed.len() < before.len())
            && !chains.contains_key(&first)
        {
            passed.push(first);
            first = *earlier;
        }
        let start = chains.get(&first).copied().unwrap_or_else(|| (first, there_by(first)));
        chains.extend(passed.into_iter().map(|value| (value, start)));
    }
    chains
}

/// The time by which a value that was there once was certainly there; absence from the beginning.
pub(super) fn there_by(
    value: ValueId,
    writers: &BTreeMap<ValueId, Option<&Call>>,
    first_seen: &BTreeMap<ValueId, &Call>,
) -> u64 {
    let written = writers.get(&value).copied().flatten().map_or(0, |writer| writer.finish);
    first_seen.get(&value).map_or(written, |first| written.min(first.finish))
}

/// Returns true if nobody else wrote the call's value while it was looked at.
pub(super) fn is_only_writer(writers: &BTreeMap<ValueId, Option<&Call>>, call: &Call) -> bool {
    matches!(writers.get(&call.writes), Some(Some(writer)) if std::ptr::eq(*writer, call))
}
