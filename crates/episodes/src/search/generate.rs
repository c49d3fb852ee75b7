//! Generates the clients of an episode, and mutates them. `explorer` then chooses its steps.
//!
//! Each episode first draws the few operations and options that it may use (swarm testing), so that
//! rare combinations are not drowned out by all the others.

use crate::{
    episode::{CLIENTS_MAX, Client, Episode, KeyName, Kind, LANES, Op, STATEMENTS_MAX, Statement},
    testbed::Abilities,
};
use proptest::{
    bool::weighted,
    collection::vec,
    prelude::{Just, Strategy, prop_oneof},
    sample::select,
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use script::{Options, TransactionOption};

const OPS: [Op; 12] = [
    Op::Read,
    Op::Scan,
    Op::ReverseScan,
    Op::ReadLocked,
    Op::Delete,
    Op::Insert,
    Op::AssertAbsent,
    Op::Lock,
    Op::SharedLock,
    Op::LockIfExists,
    Op::Attempt,
    Op::Flush,
];

/// What the clients of one episode may use.
#[derive(Debug, Clone)]
struct Swarm {
    keys: usize,
    ops: Vec<Op>,
    options: Vec<TransactionOption>,
    kinds: Vec<Kind>,
}

/// Episodes without steps.
pub(super) fn episodes(abilities: &Abilities) -> impl Strategy<Value = Episode> + use<> {
    swarms(abilities).prop_flat_map(|swarm| {
        let lanes = select(vec![1, 2, LANES, LANES]);
        let regions = lanes.prop_flat_map(move |lanes| vec(0..lanes, swarm.keys));
        let clients = vec((clients(&swarm), weighted(0.25)), 2..=4);
        (regions, clients, weighted(0.3), weighted(0.5)).prop_map(
            |(regions, clients, has_index, ends_with_gc)| {
                let keys = regions.len();
                let index = (has_index && keys > 1).then(|| KeyName::at(keys - 1));
                Episode {
                    regions,
                    index,
                    clients: with_twins(clients, keys),
                    steps: Vec::new(),
                    ends_with_gc,
                }
            },
        )
    })
}

fn swarms(abilities: &Abilities) -> impl Strategy<Value = Swarm> + use<> {
    let is_possible = |op: &Op| op.option().is_none_or(|it| abilities.options.contains(&it));
    let ops = subset(OPS.into_iter().filter(is_possible).collect(), |_| 0.22);
    // Statements bring these options with them.
    let is_free = |it: &TransactionOption| OPS.iter().all(|op| op.option() != Some(*it));
    let options = subset(abilities.options.iter().copied().filter(is_free).collect(), |option| {
        match option {
            TransactionOption::ClientGo => 1.0,
            TransactionOption::AsyncCommit => 0.6,
            // A wait that times out takes as long as three episodes.
            TransactionOption::LockWaits => 0.08,
            _ => 0.3,
        }
    });
    let kinds = select(vec![
        vec![Kind::Optimistic],
        vec![Kind::Pessimistic],
        vec![Kind::Optimistic, Kind::Pessimistic],
    ]);
    (select(vec![1, 2, 2, 2, 3, 3, 3, 4]), ops, options, kinds).prop_map(
        |(keys, mut ops, mut options, kinds)| {
            ops.extend(vec![Op::Write; 1 + ops.len() / 2]);
            options.extend(ops.contains(&Op::Flush).then_some(TransactionOption::Pipelined));
            Swarm { keys, ops, options, kinds }
        },
    )
}

fn subset<T: Copy + std::fmt::Debug>(
    all: Vec<T>,
    chance: fn(T) -> f64,
) -> impl Strategy<Value = Vec<T>> {
    let draws: Vec<_> = all.iter().map(|it| weighted(chance(*it))).collect();
    draws.prop_map(move |draws| all.iter().zip(draws).filter(|it| it.1).map(|it| *it.0).collect())
}

fn clients(swarm: &Swarm) -> impl Strategy<Value = Client> + use<> {
    let statements = |ops: Vec<Op>, count| {
        let statement = |(op, key, long)| Statement { op, key: KeyName::at(key), long };
        vec((select(ops), 0..swarm.keys, weighted(0.25)).prop_map(statement), count)
    };
    let reads = vec![Op::Read, Op::Read, Op::Read, Op::Scan, Op::ReverseScan];
    let work = prop_oneof![
        20 => (select(swarm.kinds.clone()), statements(swarm.ops.clone(), 1..=4)),
        5 => (Just(Kind::Optimistic), statements(reads, 1..=2)),
        1 => (Just(Kind::Latest), statements(vec![Op::Read], 1..=1)),
        1 => (Just(Kind::Gc), Just(Vec::new())),
    ];
    let options =
        subset(
            swarm.options.clone(),
            |it| if it == TransactionOption::ClientGo { 1.0 } else { 0.8 },
        );
    (work, options, weighted(0.04)).prop_map(|((kind, statements), options, rolls_back)| Client {
        kind,
        options: Options::from_iter(options),
        statements,
        rolls_back,
    })
}

/// Replaces the marked clients by a twin of the one before: applications run one transaction from
/// many sessions, on partly different rows.
fn with_twins(clients: Vec<(Client, bool)>, keys: usize) -> Vec<Client> {
    let mut all: Vec<Client> = Vec::new();
    for (client, is_twin) in clients {
        all.push(all.last().filter(|_| is_twin).map_or(client, |it| twin(it, keys)));
    }
    all
}

/// A copy whose first statement has a key that the original does not use, if there is one.
fn twin(original: &Client, keys: usize) -> Client {
    let mut twin = original.clone();
    let is_unused = |key: &KeyName| original.statements.iter().all(|it| it.key != *key);
    if let (Some(first), Some(key)) =
        (twin.statements.first_mut(), (0..keys).map(KeyName::at).find(is_unused))
    {
        first.key = key;
    }
    twin
}

/// Changes an episode a little, with parts of another one.
pub(super) fn mutate(episode: &mut Episode, other: &Episode, rng: &mut ChaCha8Rng) {
    let keys = episode.regions.len();
    let (at, Some(donor)) = (rng.random_range(0..episode.clients.len()), other.clients.choose(rng))
    else {
        return;
    };
    let mut donor = donor.clone();
    for statement in &mut donor.statements {
        statement.key = KeyName::at(rng.random_range(0..keys));
    }
    let has_room = episode.clients.len() < CLIENTS_MAX - 2;
    let client = &mut episode.clients[at];
    match rng.random_range(0..8) {
        0..=2 if has_room => episode.clients.push(donor),
        3 if has_room => {
            let twin = twin(client, keys);
            episode.clients.push(twin);
        }
        4 if client.statements.len() < STATEMENTS_MAX / 2 => {
            client.statements.extend(donor.statements.first());
        }
        5 => client.options.extend(donor.options),
        6 => episode.regions[rng.random_range(0..keys)] = rng.random_range(0..LANES),
        _ => episode.ends_with_gc ^= true,
    }
}
