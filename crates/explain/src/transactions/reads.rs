//! Finds the reads that contradict a commit, and decides which of the two broke the protocol.
//!
//! If several transactions wrote a value, its read counts only if it breaks the same rule
//! whichever of them it saw. That includes the failed ones, whose responses may be wrong.

use super::{
    rules::{Breach, Breaches, Rule},
    versions::{Greatest, Source, Version, Versions},
};
use crate::case::transaction_log::{ABSENT, Read};
use std::collections::{BTreeMap, BTreeSet};

/// The number of missed versions among which the latest acknowledged one is looked for.
const CONCURRENT_MAX: usize = 64;
/// The keys that scans did not return are examined up to a fixed number, and one for each read and
/// write. Beyond that, a missed key is explained by the checker's counterexample alone.
const ABSENT_MIN: usize = 200_000;
const ABSENT_PER_ACCESS: usize = 8;

/// A writer, ordered by its invocation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Writer {
    invoke_ns: u64,
    txn: usize,
    witness: Option<usize>,
}

struct Reads<'a> {
    versions: &'a Versions<'a>,
    /// The writers of each key, by the time of their acknowledgement.
    acknowledged: Vec<Greatest<Writer>>,
    /// Those without a commit-ts, by the lowest timestamp at which one of their writes was read.
    witnessed: Vec<Greatest<Writer>>,
    /// That timestamp and its reader, by the writer.
    first_seen: BTreeMap<usize, (u64, usize)>,
}

pub(super) fn breaches(versions: &Versions<'_>) -> Breaches {
    let (reads, mut all) = (Reads::of(versions), Vec::<Breach>::new());
    let mut absent_max = ABSENT_MIN;
    let mut are_all = true;
    for (reader, txn) in versions.log.all.iter().enumerate() {
        absent_max += ABSENT_PER_ACCESS * (txn.reads.len() + txn.writes.len());
        let own = versions.reads_within(reader, &mut absent_max);
        are_all &= absent_max > 0;
        all.extend(own.iter().filter_map(|it| reads.breach(reader, it)));
    }
    let missed: BTreeSet<usize> = all.iter().map(|it| it.other).collect();
    let seen = reads.first_seen.into_iter().filter(|it| !missed.contains(&it.0));
    all.extend(seen.filter_map(|(txn, (ts, by))| super::unplaced::breach(versions, txn, ts, by)));
    Breaches { all, are_all }
}

impl<'a> Reads<'a> {
    fn of(versions: &'a Versions<'a>) -> Self {
        let all = &versions.log.all;
        let untimed =
            all.iter().enumerate().filter(|it| it.1.commit_ts.is_none() && !it.1.has_failed);
        let unique: BTreeMap<_, _> = untimed
            .flat_map(|(txn, it)| it.writes.iter().map(move |it| (it.state, txn)))
            .filter(|(state, _)| versions.source(*state).is_some())
            .collect();
        let mut first_seen: BTreeMap<usize, (u64, usize)> = BTreeMap::new();
        for (reader, txn) in all.iter().enumerate().filter(|_| !unique.is_empty()) {
            for read in &txn.reads {
                if let Some((writer, ts)) =
                    unique.get(&read.state).zip(versions.view_ts(reader, read))
                {
                    let first = first_seen.entry(*writer).or_insert((ts, reader));
                    *first = (ts, reader).min(*first);
                }
            }
        }
        let mut acknowledged = vec![Vec::new(); versions.keys.len()];
        let mut witnessed = acknowledged.clone();
        for (txn, it) in all.iter().enumerate() {
            let writer = |witness| Writer { invoke_ns: it.invoke_ns, txn, witness };
            for key in it.writes.iter().map(|it| it.state.key) {
                acknowledged[key].extend(it.acknowledged_ns.map(|ns| (ns, writer(None))));
                witnessed[key].extend(first_seen.get(&txn).map(|&(ts, by)| (ts, writer(Some(by)))));
            }
        }
        let [acknowledged, witnessed] =
            [acknowledged, witnessed].map(|it| it.into_iter().map(Greatest::of).collect());
        Self { versions, acknowledged, witnessed, first_seen }
    }

    fn breach(&self, reader: usize, read: &Read) -> Option<Breach> {
        let (versions, state) = (self.versions, read.state);
        let source = versions.source(state);
        let found = if state.value != ABSENT && versions.candidates(state).is_empty() {
            let [failed] = versions.writes(state) else { return None };
            Breach::new(Rule::AbortedRead, reader, failed.txn)
        } else {
            self.by_timestamps(reader, read).or_else(|| self.by_real_time(reader, read, source?))?
        };
        let writer = if found.wrong == reader { found.other } else { found.wrong };
        // A list in the wrong order has not missed its elements.
        if !matches!(found.rule, Rule::FutureRead | Rule::AbortedRead)
            && versions.includes(state, writer)
        {
            return None;
        }
        let source = source.and_then(Source::txn);
        // A transaction that contradicts itself says nothing about the protocol.
        (found.wrong != found.other && source != Some(reader)).then_some(Breach {
            key: Some(state.key),
            read: Some(*read),
            source,
            ..found
        })
    }

    fn by_timestamps(&self, reader: usize, read: &Read) -> Option<Breach> {
        let (versions, state) = (self.versions, read.state);
        let view_ts = Some(versions.view_ts(reader, read)?);
        let committed = &versions.keys[state.key].committed;
        let visible = &committed[..committed.partition_point(|it| it.commit_ts <= view_ts)];
        if visible.last().map_or(ABSENT, |it| it.value) == state.value {
            return None;
        }
        let (all, candidates) = (versions.writes(state), versions.candidates(state));
        let (untimed, timed) =
            candidates.split_at(candidates.partition_point(|it| it.commit_ts.is_none()));
        let (older, newer) = timed.split_at(timed.partition_point(|it| it.commit_ts <= view_ts));
        let had_begun = |it: &Version| !versions.precedes(reader, it.txn);
        if untimed.first().into_iter().chain(all.get(candidates.len())).any(had_begun) {
            return None;
        }
        let future = newer.iter().find(|it| had_begun(it));
        if older.is_empty() && state.value != ABSENT {
            let is_above =
                !read.is_locking || future?.commit_ts > versions.log.all[reader].commit_ts;
            return is_above.then_some(Breach::new(Rule::FutureRead, reader, future?.txn));
        } else if future.is_some() {
            return None;
        }
        let seen_ts = older.last().and_then(|it| it.commit_ts);
        let missed = &visible[visible.partition_point(|it| it.commit_ts <= seen_ts)..];
        let mut latest = missed.iter().rev().take(CONCURRENT_MAX);
        let missed = latest.find(|it| versions.precedes(it.txn, reader)).or(missed.first())?;
        Some(self.missed(reader, read, missed.txn))
    }

    /// A read lacks a version of its snapshot. If the prewrite came first, the read had to meet its
    /// lock. If the read came first, the commit-ts had to exceed the read's timestamp.
    fn missed(&self, reader: usize, read: &Read, writer: usize) -> Breach {
        let Versions { log, has_real_time, .. } = self.versions;
        let (own, other) = (&log.all[reader], &log.all[writer]);
        let rule = if self.versions.precedes(writer, reader) {
            Rule::MissedCommit
        } else if read.is_locking {
            Rule::BrokenLock
        } else if own.is_historical() {
            // Its replica vouches that no further commit can land at or below its timestamp.
            Rule::MissedCommit
        } else if *has_real_time && own.read_by_ns <= other.prewrite_from_ns {
            return Breach::new(Rule::CommitBelowRead, writer, reader);
        } else if log.is_two_phase {
            Rule::PassedLock
        } else {
            Rule::ReadOrCommit
        };
        Breach::new(rule, reader, writer)
    }

    /// Finds a missed write that began after the source had been acknowledged.
    fn by_real_time(&self, reader: usize, read: &Read, source: Source) -> Option<Breach> {
        let (versions, key) = (self.versions, read.state.key);
        let is_newer = |it: &Writer| source.txn().is_none_or(|own| versions.precedes(own, it.txn));
        let own = &versions.log.all[reader];
        let acknowledged = self.acknowledged[key].below(own.invoke_ns).filter(is_newer);
        if let Some(it) = acknowledged.filter(|_| versions.has_real_time && !own.is_historical()) {
            return Some(Breach::new(Rule::MissedAcknowledged, reader, it.txn));
        }
        let above_ts = versions.view_ts(reader, read)?.saturating_add(1);
        let Writer { txn, witness, .. } = self.witnessed[key].below(above_ts).filter(is_newer)?;
        Some(Breach { witness, ..Breach::new(Rule::PartialCommit, reader, txn) })
    }
}
