//! Stale reads: a transaction misses a version that was known before it began.
//!
//! In: versions. Out: the stale read that takes the fewest transactions to show. A version is
//! *known* from the end of whoever wrote it, or of the first transaction that saw it. Another one
//! that was only begun then comes later. If that one is known too when a reader begins, the reader
//! must not see the first one any more. No order of all transactions is needed to say so.

use crate::call::NEVER;
use crate::verdict::AnomalyKind;

use super::anomaly::Anomaly;
use super::precedence::{Link, NONE, Version, Why};
use super::recorded::{Fate, Recorded, Txn};
use super::versions::Versions;

/// The time from which on a transaction is known to have committed, and the read that showed it
/// if it was not acknowledged before.
type Known = (u64, Option<u32>);

/// The most reads of which one is chosen.
const LOOKED_AT_MAX: usize = 100;

/// A write that is known at some time.
#[derive(Debug, Clone, Copy)]
struct Written {
    key: u32,
    known: u64,
    invoke: u64,
    version: Version,
}

/// Looks for a stale read.
pub(super) fn find(recorded: &Recorded, versions: &Versions) -> Option<Anomaly> {
    let known = known(recorded, versions);
    let newest = newest(recorded, versions, &known);
    let missed = |(number, seen): (u32, &Version)| {
        let read = versions.accesses.reads[number as usize];
        let Txn { invoke: begin, stale_ms, is_latest, .. } = recorded.all[read.txn as usize];
        // A read of the past may miss writes that were already known, and one at the maximum
        // timestamp those that were known only through other keys.
        if *seen == NONE || stale_ms.is_some() || is_latest {
            return None;
        }
        let seen_known = versions.writer(*seen).map_or(0, |txn| known[txn as usize].0);
        let end = newest.partition_point(|it| (it.key, it.known) < (read.key, begin));
        let later = newest[..end].last();
        let later = later.filter(|it| it.key == read.key && it.invoke > seen_known);
        let next = Some(versions.next[*seen as usize]).filter(|next| *next != NONE);
        let is_known = |version: &Version| {
            versions.writer(*version).is_some_and(|txn| known[txn as usize].0 < begin)
        };
        let version = next.filter(is_known).or(later.map(|it| it.version))?;
        Some((known[versions.writer(version)? as usize].1.is_some(), number, version))
    };
    let mut all: Vec<_> = (0..).zip(&versions.seen).filter_map(missed).collect();
    all.sort_unstable();
    // Where the answers name the other order, that is against time, and nothing was missed.
    let is_missed = |(_, number, version): &(bool, u32, Version)| {
        let is_seen = |it: &Version| *it == versions.seen[*number as usize];
        !versions.from(*version).any(|version| is_seen(&version))
    };
    let (_, number, version) = all.into_iter().take(LOOKED_AT_MAX).find(is_missed)?;
    let reader = versions.accesses.reads[number as usize].txn;
    let writer = versions.writer(version)?;
    let replaced = versions.writer(versions.seen[number as usize]);
    let shown = |txn: u32| known[txn as usize].1;
    let witness = |read: u32| versions.accesses.reads[read as usize].txn;

    let mut circle = vec![Link { from: reader, to: writer, why: Why::Missed(number) }];
    let mut last = writer;
    if let Some(read) = shown(writer) {
        last = witness(read);
        circle.push(Link { from: writer, to: last, why: Why::Saw(read) });
    }
    circle.push(Link { from: last, to: reader, why: Why::RealTime });
    let before = replaced.into_iter().flat_map(|txn| [Some(txn), shown(txn).map(witness)]);
    let mut txns: Vec<u32> = [reader, writer, last].into_iter().chain(before.flatten()).collect();
    txns.sort_unstable();
    txns.dedup();
    Some(Anomaly { kind: AnomalyKind::StaleRead, txns, key: None, clock: None, circle })
}

fn known(recorded: &Recorded, versions: &Versions) -> Vec<Known> {
    let answered = recorded.all.iter().map(|txn| match txn.fate {
        Fate::Committed => (txn.finish, None),
        _ => (NEVER, None),
    });
    let mut known: Vec<Known> = answered.collect();
    for (number, (read, seen)) in (0..).zip(versions.accesses.reads.iter().zip(&versions.seen)) {
        let Txn { finish: end, is_latest, .. } = recorded.all[read.txn as usize];
        if let Some(writer) = versions.writer(*seen)
            && !is_latest
            && end < known[writer as usize].0
        {
            known[writer as usize] = (end, Some(number));
        }
    }
    known
}

/// For each key and each time at which a write of it became known the write that was begun last.
fn newest(recorded: &Recorded, versions: &Versions, known: &[Known]) -> Vec<Written> {
    let written = (0..).zip(&versions.accesses.writes).map(|(version, write)| {
        let (known, invoke) =
            (known[write.txn as usize].0, recorded.all[write.txn as usize].invoke);
        Written { key: write.key, known, invoke, version }
    });
    let mut newest: Vec<Written> = written.filter(|it| it.known != NEVER).collect();
    newest.sort_unstable_by_key(|it| (it.key, it.known, it.version));
    for at in 1..newest.len() {
        let before = newest[at - 1];
        if before.key == newest[at].key && before.invoke > newest[at].invoke {
            newest[at] = Written { known: newest[at].known, ..before };
        }
    }
    newest
}
