//! How far one occurrence of a known bug reaches.

use crate::{
    check::{Symptom, Violation},
    episode::{Episode, KeyName},
    trace::{Event, Trace},
};
use std::collections::BTreeSet;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Scope {
    /// The crash that ended the episode.
    Crash,
    /// The response to the call that is this event, or only what it says about one key.
    Response(usize, Option<KeyName>),
    /// A transaction's lock or value on one key, and the safe-ts of that key's region, from an
    /// event on.
    Record { start_ts: u64, key: KeyName, since: usize },
    /// A transaction, all that happens on its keys from an event on, and the clients that it blocks.
    Transaction { start_ts: u64, keys: BTreeSet<KeyName>, since: usize },
    /// The clients that cannot get past a transaction's locks.
    Obstacle(u64),
}

/// The regions of an episode's keys over time.
pub(super) struct Regions<'a> {
    lanes: &'a [u8],
    /// Each split or merge, with the keys at which a region starts after it.
    splits: Vec<(usize, BTreeSet<KeyName>)>,
}

impl Scope {
    pub(super) fn covers(&self, violation: &Violation, regions: &Regions<'_>) -> bool {
        let subject = &violation.subject;
        let follows = |since: usize| subject.observed_at.is_none_or(|at| at >= since);
        match *self {
            _ if subject.is_invented => false,
            Self::Crash => true,
            Self::Response(event, key) => {
                violation.event == Some(event) && key.is_none_or(|it| subject.keys.contains(&it))
            }
            Self::Record { start_ts, key, since } => {
                let is_of_region = matches!(
                    violation.symptom,
                    Symptom::SafeTsTooNew | Symptom::SafeTsStops | Symptom::TrackedLock
                );
                let times = [since, subject.observed_at.unwrap_or(usize::MAX)];
                let is_reached = |other: &KeyName| {
                    *other == key
                        || is_of_region && times.iter().any(|at| regions.join(key, *other, *at))
                };
                follows(since)
                    && (subject.keys.is_empty() || subject.keys.iter().any(is_reached))
                    && (subject.transactions.is_empty() || subject.transactions.contains(&start_ts))
            }
            Self::Transaction { start_ts, ref keys, since } => {
                follows(since)
                    && (subject.is_unspecified
                        || subject.transactions.contains(&start_ts)
                        || subject.obstacles.contains(&start_ts)
                        || !subject.keys.is_disjoint(keys))
            }
            Self::Obstacle(start_ts) => subject.obstacles.contains(&start_ts),
        }
    }
}

impl<'a> Regions<'a> {
    pub(super) fn of(episode: &'a Episode, trace: &Trace) -> Self {
        let (mut starts, mut splits) = (BTreeSet::new(), Vec::new());
        for (at, event) in trace.events.iter().enumerate() {
            match event {
                Event::Split(key) if key.index() < episode.regions.len() => starts.insert(*key),
                Event::Merge(key) => starts.remove(key),
                _ => continue,
            };
            splits.push((at, starts.clone()));
        }
        Self { lanes: &episode.regions, splits }
    }

    /// Returns true if one region has both keys at an event.
    fn join(&self, one: KeyName, other: KeyName, event: usize) -> bool {
        let lane = |key: KeyName| self.lanes.get(key.index());
        let divides =
            |it: &KeyName| lane(*it) == lane(one) && one.min(other) < *it && *it <= one.max(other);
        let before = &self.splits[..self.splits.partition_point(|(at, _)| *at <= event)];
        lane(one).is_some()
            && lane(one) == lane(other)
            && before.last().is_none_or(|(_, starts)| !starts.iter().any(divides))
    }
}
