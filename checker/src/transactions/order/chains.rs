//! The chains of versions whose order is open, as input for the [search](super::blind_writes).
//!
//! In: versions, and the graph of what is certain. Out: an order of all versions, or the
//! transactions that exclude every one.

use std::cell::Cell;
use std::collections::BTreeSet;

use super::blind_writes;
use super::blind_writes::{Chain, Solution};
use super::graph::{Edge, Graph};
use crate::call::NEVER;
use crate::transactions::precedence::{NONE, Version, Why, commit, start};
use crate::transactions::recorded::{Fate, Recorded};
use crate::transactions::versions::Versions;

/// The most versions of one chain whose writers are named in a refutation.
const NAMED_MAX: usize = 1_000;

/// The result of ordering the chains.
pub(crate) enum Ordered {
    /// For each version the next one.
    Next(Vec<Version>),
    /// These transactions exclude every order of the chains that begin with these versions.
    Refuted(BTreeSet<u32>, Vec<Version>),
    OutOfSteps,
    OutOfMemory,
}

/// The first version of each chain of blind writes, in the order of the writes.
pub(crate) fn heads(versions: &Versions) -> impl Iterator<Item = Version> {
    let writes = 0..versions.accesses.writes.len() as Version;
    writes.filter(|it| versions.previous[*it as usize] == NONE && versions.is_there(*it))
}

/// Orders the chains. `edges` are those of an acyclic graph, and `sorted` its nodes in order.
pub(crate) fn order(
    (recorded, versions): (&Recorded, &Versions),
    (graph, sorted, edges): (Graph, Vec<u32>, &mut Vec<Edge<Why>>),
    budget: (&Cell<u64>, u64),
) -> Ordered {
    let estimates = commit_estimates(recorded, &graph, &sorted);
    let (mut nodes, certain) = (sorted.len(), edges.len());
    drop((graph, sorted));
    let estimate = |version| versions.writer(version).map_or(0, |txn| estimates[txn as usize]);
    let mut firsts: Vec<_> =
        heads(versions).map(|it| (versions.key(it), Some(estimate(it)), it)).collect();
    let mut is_open = vec![false; recorded.key_count as usize];
    for (key, ..) in &firsts {
        is_open[*key as usize] = true;
    }
    let open = (0..recorded.key_count).filter(|key| is_open[*key as usize]);
    // The initial state must sort first, even before a write that is estimated at time 0.
    firsts.extend(open.map(|key| (key, None, versions.first(key))));
    firsts.sort_unstable();
    let firsts: Vec<Version> = firsts.into_iter().map(|(.., first)| first).collect();
    let lasts: Vec<Version> = firsts.iter().map(|first| versions.last(*first)).collect();

    // The readers of a last version get a common successor, unless there is only one.
    let mut readers = vec![NONE; versions.next.len()];
    let original = nodes as u32;
    for (read, seen) in versions.accesses.reads.iter().zip(&versions.seen) {
        if *seen == NONE || versions.next[*seen as usize] != NONE || !is_open[read.key as usize] {
            continue;
        }
        let from = if read.holds { commit(read.txn) } else { start(read.txn) };
        let to = &mut readers[*seen as usize];
        if *to == NONE {
            *to = from;
            continue;
        }
        if *to < original {
            let from = std::mem::replace(to, nodes as u32);
            edges.push(Edge { from, to: *to, why: Why::Clock });
            nodes += 1;
        }
        edges.push(Edge { from, to: *to, why: Why::Clock });
    }
    let graph = Graph::new(nodes, edges);
    edges.truncate(certain);

    let chain = |(first, last): (&Version, &Version)| Chain {
        head: versions.writer(*first).map(|txn| {
            let is_pessimistic = recorded.all[txn as usize].is_pessimistic;
            (if is_pessimistic { commit(txn) } else { start(txn) }, commit(txn))
        }),
        commit: versions.writer(*last).map(commit),
        readers: Some(readers[*last as usize]).filter(|node| *node != NONE),
        estimate: estimate(*first),
    };
    let chains: Vec<Chain> = firsts.iter().zip(&lasts).map(chain).collect();

    // A transaction starts as early as it can, but after the writes that it probably replaced.
    let mut times: Vec<u64> = estimates.iter().flat_map(|commit| [0, *commit]).collect();
    for (before, chain) in lasts.iter().zip(chains.iter().skip(1)) {
        if let Some((start, _)) = chain.head {
            times[start as usize] = times[start as usize].max(estimate(*before) + 1);
        }
    }
    let positions = graph.order(|node| times.get(node as usize).copied().unwrap_or(0));
    let positions = positions.expect("nodes without successors close no cycle");
    drop((times, readers));

    match blind_writes::solve(graph, positions, &chains, budget) {
        Solution::Order(sequence) => {
            let mut next = versions.next.clone();
            for pair in sequence.windows(2).filter(|it| chains[it[1] as usize].head.is_some()) {
                next[lasts[pair[0] as usize] as usize] = firsts[pair[1] as usize];
            }
            Ordered::Next(next)
        }
        Solution::None(nodes, chains) => {
            let firsts: Vec<Version> = chains.iter().map(|it| firsts[*it as usize]).collect();
            Ordered::Refuted(involved((recorded, versions), &nodes, &firsts), firsts)
        }
        Solution::OutOfSteps => Ordered::OutOfSteps,
        Solution::OutOfMemory => Ordered::OutOfMemory,
    }
}

/// For each transaction the earliest acknowledgement of it or of anything that depends on it. One of
/// unknown outcome most likely committed soon after it began.
fn commit_estimates(recorded: &Recorded, graph: &Graph, sorted: &[u32]) -> Vec<u64> {
    let mut deadlines = vec![NEVER; sorted.len()];
    for (txn, it) in (0..).zip(&recorded.all) {
        deadlines[commit(txn) as usize] = it.finish;
    }
    for node in sorted.iter().rev() {
        let successors = graph.from(*node).iter().map(|it| deadlines[*it as usize]);
        deadlines[*node as usize] = successors.fold(deadlines[*node as usize], u64::min);
    }
    let mut now = 0;
    let estimates = (0..).zip(&recorded.all).map(|(txn, it)| {
        let deadline = deadlines[commit(txn) as usize];
        now = if it.finish == NEVER { now } else { it.finish };
        match it.fate {
            // An import without invocations has only the place of the completion.
            Fate::Unknown if it.invoke <= 1 => deadline.min(now),
            Fate::Unknown => it.invoke,
            _ => deadline,
        }
    });
    estimates.collect()
}

/// The transactions of some nodes and chains, with those that show what they read and replaced.
pub(crate) fn involved(
    (recorded, versions): (&Recorded, &Versions),
    nodes: &[u32],
    firsts: &[Version],
) -> BTreeSet<u32> {
    let own = nodes.iter().map(|node| node / 2).filter(|txn| (*txn as usize) < recorded.all.len());
    let own: BTreeSet<u32> = own.collect();
    let reads = versions.accesses.reads.iter().zip(&versions.seen);
    let seen = reads.filter(|(read, seen)| own.contains(&read.txn) && **seen != NONE);
    let written = own.iter().flat_map(|txn| versions.accesses.writes_of(*txn));
    let chained = firsts.iter().flat_map(|first| versions.from(*first).take(NAMED_MAX));
    let all = seen.map(|(_, seen)| *seen).chain(written).chain(chained);
    let others = all.flat_map(|it| [versions.writer(it), versions.witness(versions.key(it))]);
    others.flatten().chain(own.iter().copied()).collect()
}
