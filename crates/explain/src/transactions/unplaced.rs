//! Finds the transactions of unknown outcome that were read, although one of their writes has no
//! place among its key's versions. No read need have missed it, if the key is written often.

use super::{
    rules::{Breach, Rule},
    versions::{Source, Version, Versions},
};
use histories::Mode;

/// The number of versions that are followed for one write.
const VERSIONS_MAX: usize = 1_000;

/// `witness` read a write of `writer` at `seen_ts`, so the commit-ts is at most that.
pub(super) fn breach(
    versions: &Versions<'_>,
    writer: usize,
    seen_ts: u64,
    witness: usize,
) -> Option<Breach> {
    let all = &versions.log.all;
    let mut keys = all[writer].writes.iter().map(|it| it.state.key);
    let unplaced_key = keys.find(|key| has_no_place(versions, writer, *key, seen_ts))?;
    let is_of_writer = |state| versions.source(state) == Some(Source::Txn(writer));
    let read = versions.reads(witness).into_iter().find(|it| is_of_writer(it.state))?;
    Some(Breach {
        key: Some(read.state.key),
        read: Some(read),
        source: Some(writer),
        unplaced_key: Some(unplaced_key),
        ..Breach::new(Rule::UnplacedWrite, witness, writer)
    })
}

/// Returns true if each version directly replaced the previous one, from before the writer began
/// until after `seen_ts`.
fn has_no_place(versions: &Versions<'_>, writer: usize, key: usize, seen_ts: u64) -> bool {
    let all = &versions.keys[key].committed;
    let above = all.partition_point(|it| it.commit_ts <= Some(seen_ts));
    let replaces = |pair: &&[Version]| {
        let txn = &versions.log.all[pair[1].txn];
        let mut held = txn.reads.iter().filter(|it| it.is_locking || txn.mode == Mode::Optimistic);
        held.any(|it| {
            it.state.key == key && versions.source(it.state) == Some(Source::Txn(pair[0].txn))
        })
    };
    let pairs = all.get(..=above).unwrap_or_default().windows(2).rev().take(VERSIONS_MAX);
    pairs.take_while(replaces).any(|pair| versions.precedes(pair[0].txn, writer))
}
