//! Finds the write that a read saw where its value does not tell: a value that was written twice,
//! or absence after a delete. Only for histories without timestamps.
//!
//! In: versions with such reads. Out: versions in which they have a source. Real time rules out a
//! write that began after the reader ended, and one that was acknowledged before another write of
//! the key began that was in turn acknowledged before the reader began. If one write is left, it is
//! certain. If several are left, a bounded number of combinations is tried: one that has an order
//! proves the history valid, and the failure of all proves it invalid.

use std::collections::BTreeMap;

use super::anomaly::Anomaly;
use super::effort::Effort;
use super::order;
use super::order::{Demands, Order};
use super::precedence::{NONE, Version};
use super::recorded::{Recorded, Saw};
use super::versions::Versions;
use super::versions::accesses::{Kind, Read};
use crate::call::{ABSENT, NEVER, ValueId};
use crate::options::Options;
use crate::verdict::AnomalyKind;

/// The most writes that are considered for one read.
const CANDIDATES_MAX: usize = 32;
/// The most combinations that are tried, and the most steps of transactions in all of them.
const TRIES_MAX: usize = 4_096;
const STEPS_MAX: usize = 1 << 21;

/// What became of the reads with several possible sources.
pub(super) enum Choice {
    /// There are none, or they still have no source.
    None,
    /// They have sources that give an order. Others may do so too.
    Made,
    /// No choice gives an order.
    Refuted(Anomaly),
}

/// The possible sources of one read, the most plausible first.
struct Candidates {
    read: usize,
    versions: Vec<Version>,
    is_complete: bool,
}

/// The versions of a history, with sources for as many reads as possible.
pub(super) fn versions(
    recorded: &Recorded,
    options: &Options,
    effort: &Effort,
) -> (Versions, Choice) {
    let plain = Versions::of(recorded, options.real_time);
    if plain.unsure == 0 || !plain.anomalies.is_empty() || !is_plain(recorded) {
        return (plain, Choice::None);
    }
    let all = candidates(recorded, &plain, options.real_time);
    let mut sources = vec![NONE; plain.seen.len()];
    let (certain, open): (Vec<_>, Vec<_>) =
        all.iter().partition(|it| it.is_complete && it.versions.len() == 1);
    for it in certain {
        sources[it.read] = it.versions[0];
    }
    let with_sources = |sources: &[Version]| {
        let mut versions = Versions::with_sources(recorded, options.real_time, sources);
        versions.possible = possible(&plain, &all);
        versions
    };
    let versions = with_sources(&sources);
    if open.is_empty() || !versions.anomalies.is_empty() || versions.unsure > open.len() as u64 {
        return (versions, Choice::None);
    }
    let mut chosen = vec![0; open.len()];
    let is_exhaustive = open.iter().all(|it| it.is_complete);
    let steps = recorded.acts.len() + 1;
    for _ in 0..(STEPS_MAX / steps).clamp(1, TRIES_MAX) {
        for (it, at) in open.iter().zip(&chosen) {
            sources[it.read] = it.versions[*at];
        }
        effort.lend(|left| left.set(left.get().saturating_sub(Effort::EDGES * steps as u64)));
        let tried = Versions::with_sources(recorded, options.real_time, &sources);
        if tried.anomalies.is_empty() {
            match order::search(recorded, &tried, Demands::of(options), options, effort) {
                Order::Found(_) => return (tried, Choice::Made),
                Order::Forbidden(_) | Order::None(..) => {}
                Order::OutOfSteps | Order::OutOfMemory => break,
            }
        }
        let Some(at) = (0..open.len()).find(|at| chosen[*at] + 1 < open[*at].versions.len()) else {
            let refuted = is_exhaustive.then(|| refutation(&plain, &open));
            return (versions, refuted.map_or(Choice::None, Choice::Refuted));
        };
        chosen[..at].fill(0);
        chosen[at] += 1;
        if effort.is_spent() {
            break;
        }
    }
    (versions, Choice::None)
}

/// Returns true if there are no timestamps, and real time applies to every transaction alike.
pub(super) fn is_plain(recorded: &Recorded) -> bool {
    recorded.lacks_timestamps()
        && recorded.all.iter().all(|txn| txn.stale_ms.is_none() && !txn.is_latest)
}

fn refutation(versions: &Versions, open: &[&Candidates]) -> Anomaly {
    let readers = open.iter().map(|it| versions.accesses.reads[it.read].txn);
    let writers = open.iter().flat_map(|it| &it.versions).filter_map(|it| versions.writer(*it));
    let key = versions.accesses.reads[open[0].read].key;
    Anomaly::new(AnomalyKind::NoOrder, key, readers.chain(writers))
}

/// For a reader and a key, all transactions whose writes it may have seen, where these are known.
fn possible(versions: &Versions, all: &[Candidates]) -> BTreeMap<(u32, u32), Vec<u32>> {
    let subject = |it: &Candidates| {
        let Read { txn, key, .. } = versions.accesses.reads[it.read];
        (txn, key)
    };
    let of_subject = all.chunk_by(|a, b| subject(a) == subject(b));
    let complete = of_subject.filter(|reads| reads.iter().all(|it| it.is_complete));
    let writers = |reads: &[Candidates]| {
        reads.iter().flat_map(|it| &it.versions).filter_map(|it| versions.writer(*it)).collect()
    };
    complete.map(|reads| (subject(&reads[0]), writers(reads))).collect()
}

/// A write with its times. `latest` is a running maximum, which each list defines.
#[derive(Clone, Copy)]
struct Timed {
    version: Version,
    invoke: u64,
    finish: u64,
    latest: u64,
}

fn candidates(recorded: &Recorded, versions: &Versions, real_time: bool) -> Vec<Candidates> {
    // Acknowledged writes by their ends, with the latest beginning so far; and the writes of each
    // value by their beginnings, with the latest end so far.
    let mut of_key: Vec<Vec<Timed>> = vec![Vec::new(); recorded.key_count as usize];
    let mut of_value: BTreeMap<(u32, ValueId), Vec<Timed>> = BTreeMap::new();
    for (version, write) in (0..).zip(&versions.accesses.writes) {
        let txn = &recorded.all[write.txn as usize];
        let timed = Timed { version, invoke: txn.invoke, finish: txn.finish, latest: 0 };
        of_key[write.key as usize].extend((txn.finish != NEVER).then_some(timed));
        of_value.entry((write.key, write.last)).or_default().push(timed);
    }
    for writes in &mut of_key {
        sort(writes, |it| it.finish, |it| it.invoke);
    }
    for writes in of_value.values_mut() {
        sort(writes, |it| it.invoke, |it| it.finish);
    }
    let of_read = |(number, read): (usize, &Read)| {
        let Saw::Value(value) = read.saw else { return None };
        let reader = &recorded.all[read.txn as usize];
        let writes = of_value.get(&(read.key, value)).map_or(&[][..], Vec::as_slice);
        let (earlier, later) =
            writes.split_at(writes.partition_point(|it| it.invoke <= reader.finish));
        let of_key = &of_key[read.key as usize];
        let replaced = of_key[..of_key.partition_point(|it| it.finish < reader.invoke)].last();
        let replaced = replaced.filter(|_| real_time).map(|it| it.latest);
        let is_other = |it: &&Timed| versions.writer(it.version) != Some(read.txn);
        let is_in_time = |finish: u64| replaced.is_none_or(|since| since <= finish);
        let mut recent = earlier.iter().rev().take_while(|it| is_in_time(it.latest));
        let near = recent.by_ref().take(CANDIDATES_MAX).filter(|it| is_in_time(it.finish));
        let mut near: Vec<&Timed> = near.filter(is_other).collect();
        // A write that was acknowledged before the reader began is the likeliest.
        near.sort_by_key(|it| it.finish >= reader.invoke);
        let future = if real_time { &[] } else { later };
        let first = (value == ABSENT).then(|| versions.first(read.key));
        let mut found: Vec<Version> = near.iter().map(|it| it.version).collect();
        found.extend(first.filter(|_| replaced.is_none()));
        found.extend(future.iter().take(CANDIDATES_MAX).filter(is_other).map(|it| it.version));
        let is_complete = recent.next().is_none() && future.len() <= CANDIDATES_MAX;
        if found.is_empty() {
            // If none is possible, each shows that the read is wrong.
            let before = earlier.iter().rfind(is_other).map(|it| it.version).or(first);
            found.push(before.or(later.iter().find(is_other).map(|it| it.version))?);
        }
        Some(Candidates { read: number, versions: found, is_complete })
    };
    let reads = versions.accesses.reads.iter().enumerate();
    let is_mixed = |read: &Read| versions.accesses.kinds[read.key as usize] == Kind::Mixed;
    reads
        .filter(|(at, read)| versions.seen[*at] == NONE && !is_mixed(read))
        .filter_map(of_read)
        .collect()
}

/// Sorts writes by one time, and keeps the running maximum of another.
fn sort(writes: &mut [Timed], by: fn(&Timed) -> u64, of: fn(&Timed) -> u64) {
    writes.sort_by_key(by);
    let mut latest = 0;
    for write in writes {
        latest = latest.max(of(write));
        write.latest = latest;
    }
}
