//! The dependency cycle of a counterexample, as data.
//!
//! In: a minimal part of a history and its anomaly. Out: the edges that the anomaly's sentence
//! describes, with transactions numbered as in that sentence.

use histories::jsonl::Text;

use crate::transactions::anomaly::Anomaly;
use crate::transactions::precedence::{Link, Why};
use crate::transactions::recorded::Recorded;
use crate::transactions::versions::Versions;
use crate::verdict::{AnomalyKind, Dependency, DependencyKind};

/// The edges of an anomaly, beginning with an anti-dependency; empty if it is not a cycle.
pub(super) fn of(recorded: &Recorded, versions: &Versions, anomaly: &Anomaly) -> Vec<Dependency> {
    let began = |txn: usize| (recorded.all[txn].invoke, recorded.all[txn].event, txn);
    let number =
        |txn: u32| (0..recorded.all.len()).filter(|it| began(*it) <= began(txn as usize)).count();
    let edge = |from, to, kind, key: Option<u32>| Dependency {
        from: number(from),
        to: number(to),
        kind,
        key: key.map(|key| Text(recorded.key_bytes(key).to_vec())),
    };
    if let (AnomalyKind::LostUpdate, [], &[one, other, ..]) =
        (anomaly.kind, &anomaly.circle[..], &anomaly.txns[..])
    {
        // Both replaced one version. Only timestamps tell which of them overwrote the other.
        let commit_ts = |txn: u32| recorded.all[txn as usize].commit_ts;
        let (first, second, back) = match commit_ts(one).zip(commit_ts(other)) {
            Some((a, b)) if a < b => (one, other, DependencyKind::Ww),
            Some((a, b)) if a > b => (other, one, DependencyKind::Ww),
            _ => (other, one, DependencyKind::Rw),
        };
        let missed = edge(second, first, DependencyKind::Rw, anomaly.key);
        return vec![missed, edge(first, second, back, anomaly.key)];
    }
    let key_of = |read: u32| Some(versions.accesses.reads[read as usize].key);
    let of_link = |&Link { from, to, why }: &Link| match why {
        Why::Saw(read) => Some(edge(from, to, DependencyKind::Wr, key_of(read))),
        Why::Missed(read) => Some(edge(from, to, DependencyKind::Rw, key_of(read))),
        Why::Replaced(it) => Some(edge(from, to, DependencyKind::Ww, Some(versions.key(it)))),
        Why::RealTime => Some(edge(from, to, DependencyKind::RealTime, None)),
        Why::Timestamp => Some(edge(from, to, DependencyKind::Timestamp, None)),
        // These connect moments, not transactions.
        Why::Own | Why::Clock => None,
    };
    let mut edges: Vec<Dependency> = anomaly.circle.iter().filter_map(of_link).collect();
    let first = edges.iter().position(|edge| edge.kind == DependencyKind::Rw);
    edges.rotate_left(first.unwrap_or(0));
    edges
}
