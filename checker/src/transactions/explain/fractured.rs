//! Recognizes a fractured read: two transactions write the same two keys, and a third reads one key
//! from each.
//!
//! In: a minimal part that has no valid order. Out: its read skew. Either order of the writers has
//! a cycle, so the search names none; the cycle here is the one in which the first writer commits
//! first.

use crate::transactions::anomaly::Anomaly;
use crate::transactions::precedence::{Link, Why};
use crate::transactions::versions::Versions;
use crate::verdict::AnomalyKind;

/// The most reads of a part that are compared in pairs.
const READS_MAX: usize = 100;

/// The read skew, and the indexes of its two reads.
pub(super) fn find(versions: &Versions) -> Option<(Anomaly, [u32; 2])> {
    let accesses = &versions.accesses;
    let reads = (0..).zip(&accesses.reads).take(READS_MAX).filter_map(|(number, read)| {
        let is_certain = !read.at_commit && !versions.possible.contains_key(&(read.txn, read.key));
        let writer = versions.writer(versions.seen[number as usize]).filter(|_| is_certain)?;
        Some((number, read, writer))
    });
    let reads: Vec<(u32, _, u32)> = reads.collect();
    let mut pairs = reads.iter().flat_map(|one| reads.iter().map(move |other| (*one, *other)));
    let ((old, read, first), (new, _, second)) =
        pairs.find(|((_, one, first), (_, other, second))| {
            one.txn == other.txn
                && first < second
                && accesses.write_of(*first, other.key).is_some()
                && accesses.write_of(*second, one.key).is_some()
        })?;
    let circle = vec![
        Link { from: read.txn, to: second, why: Why::Missed(old) },
        Link { from: second, to: read.txn, why: Why::Saw(new) },
    ];
    let txns = vec![read.txn, first, second];
    Some((
        Anomaly { kind: AnomalyKind::ReadSkew, txns, key: None, clock: None, circle },
        [old, new],
    ))
}
