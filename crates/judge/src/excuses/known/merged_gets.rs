//! Tells the bug `merged-gets` from other anomalies.
//!
//! A merged get reads a snapshot that the store took after the get was invoked. So it can miss only
//! writes that no client knew of at that time. The checker shows just the first few anomalies, so
//! such gets are removed from the whole history, and the bug is the cause only if the rest is valid.

use super::gets::{self, Call, Version, calls, missed, versions};
use checker::{AnomalyKind, Options, TransactionsVerdict};
use findings::{Finding, Kind};
use histories::{Event, Mode};

/// The anomalies that a missed commit can become. A transaction that overwrites the old value has
/// no conflict, and so loses an update.
const EFFECTS: [AnomalyKind; 4] = [
    AnomalyKind::Timestamps,
    AnomalyKind::LostUpdate,
    AnomalyKind::ReadSkew,
    AnomalyKind::LongFork,
];

pub(crate) fn is_candidate(it: &Finding) -> bool {
    it.kind == Kind::Isolation && EFFECTS.iter().any(|effect| effect.to_string() == it.name)
}

/// Checks a history without the gets that the bug explains.
pub(crate) fn check_rest(mut events: Vec<Event>, options: &Options) -> Option<TransactionsVerdict> {
    let explained = explained_gets(&calls(&events));
    gets::remove(&mut events, explained);
    gets::check(&events, options)
}

/// The events and steps of the gets that missed concurrent writes, and nothing else.
fn explained_gets(calls: &[Call<'_>]) -> Vec<(usize, usize)> {
    let (versions, mut explained) = (versions(calls), Vec::new());
    // A stale read relies on safe-ts, and not on the check of in-memory locks.
    for call in calls.iter().filter(|it| !matches!(it.transaction.mode, Mode::Stale(_))) {
        for (step, key, ts, value) in call.gets() {
            let all = versions.get(key).map_or(&[][..], Vec::as_slice);
            let Some(missed) = missed(all, ts, value) else { continue };
            let is_concurrent = |it: &Version<'_>| {
                it.invoked_ns < call.completed_ns && call.invoked_ns < it.visible_ns
            };
            if !missed.is_empty() && missed.iter().all(is_concurrent) {
                explained.extend(call.events.map(|event| (event, step)));
            }
        }
    }
    explained
}
