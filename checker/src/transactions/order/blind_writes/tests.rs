//! The search against trying every order, on random graphs.

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::*;

const NODES: u32 = 16;

fn graph(edges: impl Iterator<Item = (u32, u32)>) -> Graph {
    let edges: Vec<Edge<()>> = edges.map(|(from, to)| Edge { from, to, why: () }).collect();
    Graph::new(NODES as usize, &edges)
}

/// Returns true if the graph is acyclic with the chains in this order.
fn is_acyclic(fixed: &[(u32, u32)], chains: &[Chain], order: &[u32]) -> bool {
    let added =
        order.windows(2).flat_map(|it| edges(chains[it[0] as usize], chains[it[1] as usize]));
    graph(fixed.iter().copied().chain(added)).sorted().is_ok()
}

/// Returns true if some order that begins like this one is acyclic.
fn has_order(fixed: &[(u32, u32)], chains: &[Chain], order: &mut Vec<u32>) -> bool {
    if !is_acyclic(fixed, chains, order) {
        return false;
    }
    let (all, placed) = (chains.len() as u32, order.clone());
    let mut left = (0..all).filter(|chain| !placed.contains(chain)).peekable();
    let Some(&first) = left.peek() else { return true };
    let is_of_key = |chain: &u32| chains[*chain as usize].head.is_some();
    let choices: Vec<u32> =
        if is_of_key(&first) { left.take_while(is_of_key).collect() } else { vec![first] };
    choices.into_iter().any(|chain| {
        order.push(chain);
        let has_order = has_order(fixed, chains, order);
        order.pop();
        has_order
    })
}

/// Transaction `n` starts at node `2n` and commits at `2n + 1`.
fn drawn(random: &mut ChaCha8Rng) -> (Vec<(u32, u32)>, Vec<Chain>) {
    let txns = NODES / 2;
    let mut fixed: Vec<(u32, u32)> = (0..txns).map(|txn| (2 * txn, 2 * txn + 1)).collect();
    for _ in 0..random.random_range(0..12) {
        let [one, other] = [(); 2].map(|()| random.random_range(0..txns));
        fixed.push(if random.random_bool(0.3) && one != other {
            (2 * one + 1, 2 * other)
        } else {
            (2 * one, 2 * other + 1)
        });
    }
    let mut chains = Vec::new();
    for _ in 0..random.random_range(1..6) {
        chains.push(Chain { head: None, commit: None, readers: None, estimate: 0 });
        let count = random.random_range(2..5);
        for txn in rand::seq::index::sample(random, txns as usize, count) {
            let (start, commit) = (2 * txn as u32, 2 * txn as u32 + 1);
            // Like every real reader, it starts after the version's commit.
            let readers = random.random_bool(0.4).then(|| 2 * random.random_range(0..txns));
            fixed.extend(readers.map(|reader| (commit, reader)));
            let estimate = random.random_range(0..100);
            chains.push(Chain {
                head: Some((start, commit)),
                commit: Some(commit),
                readers,
                estimate,
            });
        }
    }
    (fixed, chains)
}

#[test]
fn an_order_is_found_if_and_only_if_there_is_one() {
    let (mut found, mut refuted) = (0, 0);
    for seed in 0..30_000 {
        let (fixed, chains) = drawn(&mut ChaCha8Rng::seed_from_u64(seed));
        let graph = graph(fixed.iter().copied());
        let Ok(positions) = graph.order(|_| 0) else { continue };
        match solve(graph, positions, &chains, (&Cell::new(u64::MAX), u64::MAX)) {
            Solution::Order(order) => {
                assert!(is_acyclic(&fixed, &chains, &order), "seed {seed}");
                assert_eq!(order.iter().collect::<BTreeSet<_>>().len(), chains.len());
                found += 1;
            }
            Solution::None(..) => {
                assert!(!has_order(&fixed, &chains, &mut Vec::new()), "seed {seed}");
                refuted += 1;
            }
            _ => panic!("seed {seed}: no budget was set"),
        }
    }
    assert!(found > 1_000 && refuted > 1_000, "{found} found, {refuted} refuted");
}
