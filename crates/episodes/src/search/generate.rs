//! Generates the clients of an episode, and mutates them. `explorer` then chooses its steps.
//!
//! Each episode first draws the few operations and options that it may use (swarm testing), so that
//! rare combinations are not drowned out by all the others. Its clients meet on one or two shared
//! keys, and may have a key of their own, which becomes their primary.

use crate::{
    episode::{
        CLIENTS_MAX, Client, Episode, KEYS_MAX, KeyName, Kind, LANES, Op, RangeDelete,
        STATEMENTS_MAX, Statement, Step,
    },
    testbed::Abilities,
};
use proptest::{
    bool::weighted,
    collection::vec,
    prelude::{Just, Strategy, prop_oneof},
    sample::{select, subsequence},
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use transactions::{Options, TransactionOption};

/// What an episode is about, besides plain writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Focus {
    Op(Op),
    Index,
}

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
    shared_keys: usize,
    has_index: bool,
    /// The chance that a client has a key of its own.
    own_keys: f64,
    ops: Vec<Op>,
    options: Vec<TransactionOption>,
    kinds: Vec<Kind>,
    /// The kind of a client that reads one key.
    point_reader: Kind,
}

/// A client whose own key and index are yet to be named.
#[derive(Debug, Clone)]
struct Draft {
    client: Client,
    has_own_key: bool,
    writes_index: bool,
    /// True if it does what the client before it does, as sessions of one application do.
    is_twin: bool,
}

/// Episodes without steps, except that they may skip a timestamp.
pub(super) fn episodes(abilities: &Abilities) -> impl Strategy<Value = Episode> + use<> {
    let deletes_ranges = abilities.options.contains(&TransactionOption::RangeDeletes);
    let quick = [TransactionOption::OnePc, TransactionOption::Causal];
    let quick: Options = quick.into_iter().filter(|it| abilities.options.contains(it)).collect();
    swarms(abilities).prop_flat_map(move |swarm| {
        let quick = quick.clone();
        let regions =
            select(vec![vec![0], vec![0, LANES - 1], vec![0, LANES - 1], (0..LANES).collect()]);
        // The last lane has another store than the others, if there are two.
        let regions = regions.prop_flat_map(|lanes| vec(select(lanes), KEYS_MAX));
        let drafts = select(vec![1, 2, 2, 2, 2, 3, 3, 4]).prop_flat_map({
            let swarm = swarm.clone();
            move |count| vec(drafts(&swarm), count)
        });
        let deletes = if deletes_ranges { range_deletes().boxed() } else { Just(None).boxed() };
        (regions, drafts, pasts(&swarm), weighted(0.8), weighted(0.5), deletes).prop_map(
            move |(regions, drafts, past, skips, ends_with_gc, range_delete)| {
                let mut episode =
                    Episode { regions, ends_with_gc, range_delete, ..Episode::default() };
                name_keys(&mut episode, &swarm, drafts);
                add_past(&mut episode, past, &quick);
                // Otherwise the first client starts at the timestamp of the last commit.
                episode
                    .steps
                    .extend((skips && !episode.earlier.is_empty()).then_some(Step::SkipTimestamp));
                episode.remove_unused_keys();
                episode
            },
        )
    })
}

/// Few episodes have one, because its locks are not resolved, and their lanes need new regions.
fn range_deletes() -> impl Strategy<Value = Option<RangeDelete>> {
    let until = proptest::option::weighted(0.4, (1..KEYS_MAX).prop_map(KeyName::at));
    let from = select(vec![0, 0, 0, 1]).prop_map(KeyName::at);
    let all = (from, until, weighted(0.4), weighted(0.1));
    let delete = |(from, until, destroys, is_open)| RangeDelete { from, until, destroys, is_open };
    proptest::option::weighted(0.06, all.prop_map(delete))
}

fn swarms(abilities: &Abilities) -> impl Strategy<Value = Swarm> + use<> {
    let is_possible = |op: &Op| op.option().is_none_or(|it| abilities.options.contains(&it));
    let indexes = vec![Focus::Index; if abilities.lacks_unlocked_writes { 0 } else { 3 }];
    let all = OPS.into_iter().filter(is_possible).map(Focus::Op).chain(indexes);
    let point_reader = if abilities.lacks_latest_reads { Kind::Optimistic } else { Kind::Latest };
    // Statements bring these options with them.
    let is_free =
        |it: &TransactionOption| !it.is_load() && OPS.iter().all(|op| op.option() != Some(*it));
    let options = abilities.options.iter().copied().filter(is_free).collect();
    let options = subset(options, |option| match option {
        TransactionOption::ClientGo => 1.0,
        TransactionOption::AsyncCommit => 0.7,
        // A wait that times out takes as long as three episodes.
        TransactionOption::LockWaits => 0.08,
        _ => 0.3,
    });
    let (optimistic, pessimistic) = (Kind::Optimistic, Kind::Pessimistic);
    let kinds = select(vec![vec![optimistic], vec![pessimistic], vec![optimistic, pessimistic]]);
    let shapes = select(vec![(1, 0.0), (1, 0.8), (1, 0.8), (2, 0.0), (2, 0.0), (2, 0.6), (3, 0.0)]);
    (subsequence(all.collect::<Vec<_>>(), 1..=3), shapes, options, kinds).prop_map(
        move |(focus, (shared_keys, own_keys), mut options, mut kinds)| {
            let mut ops: Vec<Op> =
                OPS.into_iter().filter(|op| focus.contains(&Focus::Op(*op))).collect();
            ops.extend(ops.clone().into_iter().chain(vec![Op::Write; 1 + ops.len() / 2]));
            options.extend(ops.contains(&Op::Flush).then_some(TransactionOption::Pipelined));
            // A kind of transaction that lacks a feature would waste the episode.
            kinds.extend(focus.iter().flat_map(|it| match it {
                Focus::Index | Focus::Op(Op::SharedLock | Op::LockIfExists | Op::Attempt) => {
                    vec![pessimistic; 6]
                }
                Focus::Op(Op::AssertAbsent | Op::Flush) => vec![optimistic; 6],
                Focus::Op(_) => Vec::new(),
            }));
            Swarm {
                shared_keys,
                has_index: focus.contains(&Focus::Index),
                own_keys,
                ops,
                options,
                kinds,
                point_reader,
            }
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

fn statements(ops: Vec<Op>, keys: usize) -> impl Strategy<Value = Statement> + Clone + use<> {
    let statement = |(op, key, long)| Statement { op, key: KeyName::at(key), long };
    (select(ops), 0..keys, weighted(0.25)).prop_map(statement)
}

fn drafts(swarm: &Swarm) -> impl Strategy<Value = Draft> + use<> {
    let writes = statements(swarm.ops.clone(), swarm.shared_keys);
    let writes =
        select(vec![1, 1, 1, 2, 2, 3, 4, 6]).prop_flat_map(move |count| vec(writes.clone(), count));
    let reads = statements(
        vec![Op::Read, Op::Read, Op::Read, Op::Scan, Op::ReverseScan],
        swarm.shared_keys,
    );
    let work = prop_oneof![
        24 => (select(swarm.kinds.clone()), writes),
        4 => (Just(Kind::Optimistic), vec(reads.clone(), 1..=2)),
        1 => (Just(swarm.point_reader), vec(reads, 1)),
        1 => (Just(Kind::Gc), Just(Vec::new())),
    ];
    let options =
        subset(
            swarm.options.clone(),
            |it| if it == TransactionOption::ClientGo { 1.0 } else { 0.85 },
        );
    let flags = [0.04, swarm.own_keys, if swarm.has_index { 0.7 } else { 0.0 }, 0.3].map(weighted);
    (work, options, flags).prop_map(
        |((kind, statements), options, [rolls_back, has_own_key, writes_index, is_twin])| {
            let is_writer = statements.iter().any(|it| !it.op.is_read());
            let client = Client {
                kind,
                options: Options::from_iter(options),
                statements,
                is_spare: false,
                rolls_back,
            };
            let is_writer = is_writer && kind != Kind::Latest;
            Draft {
                client,
                has_own_key: has_own_key && is_writer,
                writes_index: writes_index && is_writer,
                is_twin,
            }
        },
    )
}

fn name_keys(episode: &mut Episode, swarm: &Swarm, drafts: Vec<Draft>) {
    let write = |key| Statement { op: Op::Write, key, long: false };
    episode.index = swarm.has_index.then(|| KeyName::at(KEYS_MAX - 1));
    let mut own_keys =
        (swarm.shared_keys..KEYS_MAX - usize::from(swarm.has_index)).map(KeyName::at);
    let mut last: Option<Draft> = None;
    for draft in drafts {
        let draft = last.take().filter(|_| draft.is_twin).unwrap_or(draft);
        let mut client = draft.client.clone();
        let long = client.statements.first().is_some_and(|it| it.long);
        let own = draft.has_own_key.then(|| own_keys.next()).flatten();
        client.statements.splice(0..0, own.map(write));
        let index = episode.index.filter(|_| draft.writes_index);
        client.statements.extend(index.map(|key| Statement { long, ..write(key) }));
        episode.clients.push(client);
        last = Some(draft);
    }
}

/// The writes before an episode: none, a value for some keys, or a long history of one key, which
/// TiKV reads in another way.
fn pasts(swarm: &Swarm) -> impl Strategy<Value = Vec<Statement>> + use<> {
    let values = statements(
        vec![Op::Write; 5].into_iter().chain([Op::Delete, Op::Lock]).collect(),
        swarm.shared_keys,
    );
    let long = select(vec![vec![Op::Lock], vec![Op::Write], vec![Op::Write, Op::Delete, Op::Lock]])
        .prop_flat_map(|ops| (statements(vec![Op::Write], 1), vec(statements(ops, 1), 8..12)));
    prop_oneof![
        9 => Just(Vec::new()),
        10 => vec(values, 1..=swarm.shared_keys + 1),
        1 => long.prop_map(|(first, rest)| [vec![first], rest].concat()),
    ]
}

fn add_past(episode: &mut Episode, past: Vec<Statement>, options: &Options) {
    episode.earlier.extend(past.into_iter().map(|statement| Client {
        kind: Kind::Optimistic,
        options: options.clone(),
        statements: vec![statement],
        is_spare: false,
        rolls_back: false,
    }));
}

/// Adds a client that does nothing but resolve locks: GC, a reader or a writer. It stays out of the
/// episode unless the explorer calls on it.
pub(super) fn add_resolver(episode: &mut Episode, rng: &mut ChaCha8Rng) {
    let (kind, op) = [
        (Kind::Gc, Op::Read),
        (Kind::Optimistic, Op::Read),
        (Kind::Optimistic, Op::Write),
        (Kind::Pessimistic, Op::Write),
    ][rng.random_range(0..4)];
    let key = KeyName::at(rng.random_range(0..episode.regions.len()));
    let statements =
        Vec::from_iter((kind != Kind::Gc).then_some(Statement { op, key, long: false }));
    let mut options = episode.clients[0].options.clone();
    options.remove(&TransactionOption::Pipelined);
    if episode.clients.len() < CLIENTS_MAX {
        episode.clients.push(Client {
            kind,
            options,
            statements,
            is_spare: true,
            rolls_back: false,
        });
    }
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
    let has_room = episode.clients.len() < CLIENTS_MAX - 3;
    let client = &mut episode.clients[at];
    match rng.random_range(0..8) {
        0..=2 if has_room => episode.clients.push(donor),
        3 if has_room => {
            // A twin on another primary key.
            let mut twin = client.clone();
            if let Some(first) = twin.statements.first_mut().filter(|_| keys < KEYS_MAX) {
                first.key = KeyName::at(keys);
                episode.regions.push(rng.random_range(0..LANES));
            }
            episode.clients.push(twin);
        }
        4 | 5 if client.statements.len() < STATEMENTS_MAX - 2 => {
            client.statements.extend(donor.statements.last());
        }
        6 => client.options.extend(donor.options),
        _ => episode.ends_with_gc ^= true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shrink::smaller;
    use plan::episodes::Shrinker;
    use proptest::{strategy::ValueTree, test_runner::TestRunner};

    fn generated(options: &[TransactionOption]) -> impl Iterator<Item = Episode> {
        let mut abilities = Abilities::default();
        (abilities.options, abilities.is_tikv) = (options.iter().copied().collect(), true);
        let strategy = episodes(&abilities);
        let mut runner = TestRunner::deterministic();
        (0..200).map(move |_| strategy.new_tree(&mut runner).expect("a tree").current())
    }

    #[test]
    fn episodes_are_within_the_bounds_and_use_exactly_the_given_options() {
        let all: Vec<_> = TransactionOption::ALL
            .iter()
            .copied()
            .filter(|it| *it != TransactionOption::ShortWaits)
            .collect();
        for options in [&all, &TransactionOption::ALL[..3], &[TransactionOption::AsyncCommit]] {
            assert!(generated(options).all(|episode| episode.check().is_ok()));
            let used: transactions::Options =
                generated(options).flat_map(|it| it.options()).collect();
            assert_eq!(used, options.iter().copied().collect());
        }
    }

    #[test]
    fn shrinking_leaves_only_what_the_failure_needs() {
        let fails = |episode: &Episode| {
            episode.clients.iter().flat_map(|it| &it.statements).any(|it| it.op == Op::Delete)
        };
        let failing: Vec<Episode> = generated(TransactionOption::ALL).filter(fails).collect();
        assert!(failing.len() > 10);
        for mut smallest in failing {
            let mut tree = Shrinker::new(smallest.clone(), smaller);
            let mut has_more = tree.simplify();
            while has_more {
                assert_eq!(tree.current().check(), Ok(()));
                has_more = if fails(&tree.current()) {
                    smallest = tree.current();
                    tree.simplify()
                } else {
                    tree.complicate()
                };
            }
            let statements: Vec<usize> =
                smallest.clients.iter().map(|it| it.statements.len()).collect();
            assert_eq!((statements, smallest.earlier.len()), (vec![1], 0), "{smallest:?}");
        }
    }
}
