//! Write skew: transactions that each missed what another one wrote, in a circle. And what only
//! pessimistic transactions may do: replace what they missed, or see less than they locked.
//!
//! In: versions in an order that keeps snapshot isolation. Out: what keeps the transactions from
//! having been one after the other. Snapshot isolation allows it, so it is only told.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use super::anomaly::Anomaly;
use super::order::chains;
use super::order::graph::{Edge, Graph};
use super::precedence::{Link, NONE, Version, Why};
use super::recorded::Recorded;
use super::versions::Versions;
use crate::verdict::AnomalyKind;

/// The most circles that are returned.
const CIRCLES_MAX: usize = 16;

/// The number of a key's first blind writes that a reader of its initial chain is linked to.
const BLIND_WRITES_MAX: usize = 8;

/// Finds circles of transactions in which each depends on the one before. `is_partial` is true if
/// `next` lacks the order of some blind writes.
pub(super) fn find(
    recorded: &Recorded,
    versions: &Versions,
    next: &[Version],
    is_partial: bool,
) -> Vec<Anomaly> {
    let mut edges = Vec::new();
    let mut add = |from: Option<u32>, to: Option<u32>, why| {
        if let (Some(from), Some(to)) = (from, to)
            && from != to
            && !recorded.all[from as usize].is_latest
        {
            edges.push(Edge { from, to, why });
        }
    };
    let after = |version: Version| next.get(version as usize).filter(|next| **next != NONE);
    // In every order, all blind writes of a key follow the last version of its initial chain.
    let mut blind: HashMap<Version, Vec<Version>, FxBuildHasher> = HashMap::default();
    if is_partial {
        let lasts: Vec<Version> =
            (0..recorded.key_count).map(|key| versions.last(versions.first(key))).collect();
        for head in chains::heads(versions) {
            let last = lasts[versions.key(head) as usize];
            let heads = blind.entry(last).or_default();
            if heads.len() < BLIND_WRITES_MAX && after(last) != Some(&head) {
                heads.push(head);
            }
        }
    }
    let reads = versions.accesses.reads.iter().zip(&versions.seen);
    for (number, (read, seen)) in (0..).zip(reads).filter(|(_, (_, seen))| **seen != NONE) {
        add(versions.writer(*seen), Some(read.txn), Why::Saw(number));
        for after in after(*seen).into_iter().chain(blind.get(seen).into_iter().flatten()) {
            add(Some(read.txn), versions.writer(*after), Why::Missed(number));
        }
    }
    for (version, next) in (0..).zip(next).filter(|(_, next)| **next != NONE) {
        add(versions.writer(version), versions.writer(*next), Why::Replaced(version));
    }
    let graph = Graph::new(versions.is_committed.len(), &edges);
    let Err(left) = graph.sorted() else { return Vec::new() };
    let (circles, _) = graph.circles(&edges, &left, CIRCLES_MAX, |_| 0, |_| 1);
    let anomaly = |circle: Vec<Edge<Why>>| {
        let mut txns: BTreeSet<u32> = circle.iter().map(|edge| edge.from).collect();
        for edge in &circle {
            let version = match edge.why {
                Why::Missed(read) => versions.seen[read as usize],
                Why::Replaced(version) => version,
                _ => continue,
            };
            txns.extend(versions.writer(version));
            txns.extend(versions.witness(versions.key(version)));
        }
        let links =
            circle.iter().map(|Edge { from, to, why }| Link { from: *from, to: *to, why: *why });
        // Only a pessimistic one can have replaced what it missed, or have seen what is newer than
        // its start.
        let missed = circle.iter().filter(|edge| matches!(edge.why, Why::Missed(_))).count();
        let is_lost = circle.iter().any(|edge| match edge.why {
            Why::Missed(read) => {
                let read = versions.accesses.reads[read as usize];
                versions.accesses.write_of(read.txn, read.key).is_some()
            }
            _ => false,
        });
        Anomaly {
            kind: match missed {
                _ if is_lost => AnomalyKind::LostUpdate,
                0 | 1 => AnomalyKind::ReadSkew,
                _ => AnomalyKind::WriteSkew,
            },
            txns: txns.into_iter().collect(),
            key: None,
            clock: None,
            circle: links.collect(),
        }
    };
    circles.into_iter().map(anomaly).collect()
}
