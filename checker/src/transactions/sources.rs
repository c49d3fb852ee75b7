//! Finds the write that a read saw where its value does not tell: a value that was written twice,
//! or absence after a delete. Only for histories that lack some timestamps.
//!
//! In: versions with such reads. Out: versions in which some of them have a source. Real time rules
//! out a write that began after the reader ended, and one that was acknowledged before another write
//! of the key began that was in turn acknowledged before the reader began. If one write is left, it
//! is certain, and the dependency graph can name what is wrong with the read.

use std::collections::{BTreeMap, BTreeSet};

use super::precedence::{NONE, Version};
use super::recorded::{Recorded, Saw};
use super::timestamps;
use super::versions::Versions;
use super::versions::accesses::{Kind, Read};
use super::versions::lowering::Absence;
use crate::call::{ABSENT, NEVER, ValueId};

/// The most writes that are considered for one read.
const CANDIDATES_MAX: usize = 32;

/// The possible sources of one read; `None` if they are too many.
struct Candidates {
    read: usize,
    versions: Option<Vec<Version>>,
}

/// The versions of a history, with sources for as many reads as possible.
pub(super) fn versions(recorded: &Recorded, added: &[Absence], real_time: bool) -> Versions {
    let plain = Versions::of(recorded, added);
    if plain.unsure == 0
        || !plain.anomalies.is_empty()
        || timestamps::are_complete(recorded, &plain)
    {
        return plain;
    }
    let all = candidates(recorded, &plain, real_time);
    let mut sources = vec![NONE; plain.seen.len()];
    for candidates in &all {
        if let Some(&[only]) = candidates.versions.as_deref() {
            sources[candidates.read] = only;
        }
    }
    let possible = possible(&plain, &all);
    let mut versions = Versions::with_sources(recorded, plain.accesses, &sources);
    versions.possible = possible;
    versions
}

/// These transactions, the possible sources of their reads, and the writes that rule out older ones.
pub(super) fn with_evidence(
    recorded: &Recorded,
    versions: &Versions,
    txns: &[u32],
) -> BTreeSet<u32> {
    let mut all: BTreeSet<u32> = txns.iter().copied().collect();
    let mut acknowledged: Vec<(u32, u64, u32)> = Vec::new();
    for write in &versions.accesses.writes {
        acknowledged.push((write.key, recorded.all[write.txn as usize].finish, write.txn));
    }
    acknowledged.sort_unstable();
    let invoke = |txn: &u32| recorded.all[*txn as usize].invoke;
    for reader in txns {
        for (&(_, key), writers) in versions.possible.range((*reader, 0)..(reader + 1, 0)) {
            let end = acknowledged.partition_point(|it| *it < (key, invoke(reader), 0));
            let recent = acknowledged[..end].iter().rev().take(CANDIDATES_MAX);
            all.extend(recent.filter(|it| it.0 == key).map(|it| it.2).max_by_key(invoke));
            all.extend(writers);
        }
    }
    all
}

/// For a reader and a key, all transactions whose writes it may have seen, where these are known.
fn possible(versions: &Versions, all: &[Candidates]) -> BTreeMap<(u32, u32), Vec<u32>> {
    let subject = |it: &Candidates| {
        let Read { txn, key, .. } = versions.accesses.reads[it.read];
        (txn, key)
    };
    let of_subject = all.chunk_by(|a, b| subject(a) == subject(b));
    let complete = of_subject.filter(|reads| reads.iter().all(|it| it.versions.is_some()));
    let writers = |reads: &[Candidates]| {
        let sources = reads.iter().flat_map(|it| &it.versions).flatten();
        sources.filter_map(|it| versions.writer(*it)).collect()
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
        let invoke = if txn.stale_ms.is_some() { 0 } else { txn.invoke };
        let timed = Timed { version, invoke, finish: txn.finish, latest: 0 };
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
        let replaced =
            replaced.filter(|_| real_time && reader.stale_ms.is_none()).map(|it| it.latest);
        let is_other = |it: &&Timed| versions.writer(it.version) != Some(read.txn);
        let is_in_time = |finish: u64| replaced.is_none_or(|since| since <= finish);
        let future = if real_time { &[] } else { later };
        let recent = &earlier[earlier.partition_point(|it| !is_in_time(it.latest))..];
        if recent.len().max(future.len()) > CANDIDATES_MAX {
            return Some(Candidates { read: number, versions: None });
        }
        let near = recent.iter().filter(|it| is_in_time(it.finish)).chain(future);
        let first = (value == ABSENT).then(|| versions.first(read.key));
        let mut found: Vec<Version> = near.filter(is_other).map(|it| it.version).collect();
        found.extend(first.filter(|_| replaced.is_none()));
        if found.is_empty() {
            // If none is possible, each shows that the read is wrong.
            let before = earlier.iter().rfind(is_other).map(|it| it.version).or(first);
            found.push(before.or(later.iter().find(is_other).map(|it| it.version))?);
        }
        Some(Candidates { read: number, versions: Some(found) })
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
