//! Circles of moments, told as circles of transactions.
//!
//! In: a circle that forbids every order. Out: its name, its reasons from transaction to
//! transaction, and the transactions that are needed to show it.

use std::collections::BTreeSet;

use super::graph::{Circle, Edge};
use crate::transactions::precedence::{Link, Why, start};
use crate::transactions::recorded::Recorded;
use crate::transactions::versions::Versions;
use crate::verdict::AnomalyKind;

/// The name of a circle.
pub(crate) fn kind(versions: &Versions, circle: &Circle<Why>) -> AnomalyKind {
    let number = |is: fn(&Why) -> bool| circle.iter().filter(|edge| is(&edge.why)).count();
    // The lock is to blame only for a write that came after the start of whoever held it.
    let began = |txn: u32| circle.iter().any(|edge| edge.to == start(txn));
    let is_unlocked = |edge: &&Edge<Why>| match edge.why {
        Why::Missed(read) => {
            let read = versions.accesses.reads[read as usize];
            let is_written = versions.accesses.write_of(read.txn, read.key).is_some();
            read.holds && !is_written && !began(read.txn)
        }
        _ => false,
    };
    let missed = number(|why| matches!(why, Why::Missed(_)));
    let saw = number(|why| matches!(why, Why::Saw(_)));
    let replaced = number(|why| matches!(why, Why::Replaced(_)));
    let in_real_time = number(|why| matches!(why, Why::RealTime)) > 0;
    if number(|why| matches!(why, Why::Timestamp)) > 0 {
        return AnomalyKind::Timestamps;
    }
    // The transaction that missed a write and then replaced it.
    let is_lost = || {
        circle.iter().any(|edge| match edge.why {
            Why::Missed(read) => {
                let read = versions.accesses.reads[read as usize];
                versions.accesses.write_of(read.txn, read.key).is_some()
            }
            _ => false,
        })
    };
    if circle.iter().any(|edge| is_unlocked(&edge)) {
        return AnomalyKind::BrokenLock;
    }
    match (missed, in_real_time) {
        (1, true) => AnomalyKind::StaleRead,
        (_, true) => AnomalyKind::RealTime,
        (0, false) if saw == 0 => AnomalyKind::DirtyWrite,
        (0, false) => AnomalyKind::CircularFlow,
        (1, false) if saw == 0 && replaced == 1 && is_lost() => AnomalyKind::LostUpdate,
        (1, false) => AnomalyKind::ReadSkew,
        (_, false) => AnomalyKind::LongFork,
    }
}

/// A circle as reasons between transactions, without what only connects them.
pub(crate) fn links(recorded: &Recorded, circle: &Circle<Why>) -> Vec<Link> {
    let txn = |moment: u32| Some(moment / 2).filter(|txn| (*txn as usize) < recorded.all.len());
    let begin = circle.iter().position(|edge| txn(edge.from).is_some()).unwrap_or(0);
    let mut links = Vec::new();
    let mut from = None;
    for edge in circle[begin..].iter().chain(&circle[..begin]) {
        from = txn(edge.from).or(from);
        if let (Some(from), Some(to)) = (from, txn(edge.to))
            && edge.why != Why::Own
        {
            links.push(Link { from, to, why: edge.why });
        }
    }
    links
}

/// The transactions that a circle needs: those on it, those that wrote what they saw, and those
/// that show the order of a list.
pub(crate) fn involved(
    recorded: &Recorded,
    versions: &Versions,
    circle: &Circle<Why>,
) -> BTreeSet<u32> {
    let transactions = recorded.all.len() as u32;
    let moments = circle.iter().flat_map(|edge| [edge.from, edge.to]);
    let mut involved: BTreeSet<u32> =
        moments.map(|moment| moment / 2).filter(|txn| *txn < transactions).collect();
    for edge in circle {
        let version = match edge.why {
            Why::Missed(read) => versions.seen[read as usize],
            Why::Replaced(version) => version,
            _ => continue,
        };
        involved.extend(versions.writer(version));
        involved.extend(versions.witness(versions.key(version)));
    }
    involved
}

/// Returns the subjects of a circle's reasons: transactions, each with a key.
pub(crate) fn steps(versions: &Versions, links: &[Link]) -> BTreeSet<(u32, u32)> {
    let mut steps = BTreeSet::new();
    for link in links {
        let (key, version) = match link.why {
            Why::Saw(read) => (versions.accesses.reads[read as usize].key, None),
            Why::Missed(read) => {
                (versions.accesses.reads[read as usize].key, Some(versions.seen[read as usize]))
            }
            Why::Replaced(version) => (versions.key(version), None),
            Why::Own | Why::Clock | Why::RealTime | Why::Timestamp => continue,
        };
        let writer = version.and_then(|version| versions.writer(version));
        let txns = [Some(link.from), Some(link.to), writer, versions.witness(key)];
        steps.extend(txns.into_iter().flatten().map(|txn| (txn, key)));
    }
    steps
}
