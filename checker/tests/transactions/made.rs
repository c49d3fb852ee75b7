//! Small histories of transactions, drawn from a seed: runs of a right store, half of them with
//! something changed afterwards.

use histories::{
    Answer, Committed, Event, Mode, Operation, Outcome, Process, Scan, Seen, Step, Transaction,
    What,
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// A value of a key: absent, a value, or a list.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct State(pub Vec<u8>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    Committed,
    Unknown,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Act {
    Read,
    Lock,
    /// Writes a value, or appends it if the history is one of lists.
    Write(u8),
    Delete,
    /// Scans from its key to `end`. Its state is a key and a value for each pair.
    Scan {
        end: usize,
        limit: u32,
        reverse: bool,
    },
    Insert(u8),
    AssertAbsent,
    WriteUnlocked(u8),
    /// Locks without a read.
    LockOnly,
}

impl Act {
    pub fn writes(self) -> bool {
        matches!(self, Self::Write(_) | Self::Delete | Self::Insert(_) | Self::WriteUnlocked(_))
    }

    pub fn locks(self) -> bool {
        matches!(self, Self::Lock | Self::LockOnly)
    }

    /// Returns true if no other transaction may write its key until the commit.
    pub fn holds(self) -> bool {
        self.writes() || self.locks()
    }

    fn reads(self) -> bool {
        matches!(self, Self::Read | Self::Lock | Self::Scan { .. })
    }
}

/// The result of a scan from a key of a store.
pub fn scanned(store: &[State], start: usize, (end, limit, reverse): (usize, u32, bool)) -> State {
    let pairs = (start..end).filter_map(|key| Some([key as u8, *store[key].0.first()?]));
    let mut pairs: Vec<[u8; 2]> = pairs.collect();
    if reverse {
        pairs.reverse();
    }
    pairs.truncate(if limit == 0 { KEYS } else { limit as usize });
    State(pairs.concat())
}

/// A transaction. A read's result is only meaningful if its transaction committed.
#[derive(Debug, Clone)]
pub struct Made {
    pub invoke: u64,
    pub finish: u64,
    pub fate: Fate,
    pub is_pessimistic: bool,
    /// True if it is one read at the maximum timestamp.
    pub is_latest: bool,
    /// The time by which it may see an older state than that of its beginning.
    pub stale: Option<u32>,
    pub steps: Vec<(usize, Act, State)>,
    pub start_ts: Option<u64>,
    pub commit_ts: Option<u64>,
}

/// A history: its transactions, and true if its keys hold lists.
#[derive(Debug, Clone)]
pub struct History {
    pub all: Vec<Made>,
    pub lists: bool,
}

/// The kind of a history.
#[derive(Debug, Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Kind {
    /// Removals, and values that several transactions write.
    pub is_repetitive: bool,
    /// Transactions that only read and see the past.
    pub has_stale_reads: bool,
    /// Many transactions, few of which are open at the same time.
    pub is_long: bool,
    /// Scans, inserts, assertions, deletes, locks and reads at the maximum timestamp, and more
    /// unknown outcomes.
    pub has_all_steps: bool,
    /// Some timestamps are [removed](History::with_fewer_timestamps) at the end.
    pub has_partial_timestamps: bool,
}

pub const KEYS: usize = 3;

impl Made {
    pub fn writes(&self, key: usize) -> bool {
        self.steps.iter().any(|(of, act, _)| *of == key && act.writes())
    }
}

/// The state after a step.
pub fn after(state: &State, act: Act, lists: bool) -> State {
    match act {
        Act::Read | Act::Lock | Act::Scan { .. } | Act::AssertAbsent | Act::LockOnly => {
            state.clone()
        }
        Act::Write(value) if lists => State([state.0.as_slice(), &[value]].concat()),
        Act::Write(value) | Act::Insert(value) | Act::WriteUnlocked(value) => State(vec![value]),
        Act::Delete => State::default(),
    }
}

pub fn draw(random: &mut ChaCha8Rng, kind: Kind) -> History {
    let lists = !kind.is_repetitive && !kind.has_all_steps && random.random_bool(0.5);
    let keys = random.random_range(1..=KEYS);
    let count = random.random_range(1..=if kind.is_long { 20 } else { 5 });
    let clocks = if kind.has_partial_timestamps {
        2
    } else if kind.is_long || kind.has_all_steps {
        random.random_range(1..6)
    } else {
        random.random_range(0..3)
    };
    let mut next = 0;
    let mut all: Vec<Made> = Vec::new();
    for _ in 0..count {
        let is_pessimistic = random.random_bool(0.2);
        let is_latest =
            kind.has_all_steps && random.random_bool(if kind.is_long { 0.02 } else { 0.25 });
        let is_pessimistic = is_pessimistic && !is_latest;
        let steps = (0..if is_latest { 1 } else { random.random_range(1..=4) }).map(|_| {
            let act = match random.random_range(0..20) {
                _ if is_latest => Act::Read,
                0..3 if kind.has_all_steps => Act::Scan {
                    end: random.random_range(1..=KEYS),
                    limit: random.random_range(0..3),
                    reverse: random.random(),
                },
                3 if kind.has_all_steps && !is_pessimistic => Act::AssertAbsent,
                4 if kind.has_all_steps => Act::LockOnly,
                11..15 if kind.has_all_steps => Act::Delete,
                new @ (15 | 16) if kind.has_all_steps => {
                    next += 1;
                    if new == 15 { Act::Insert(next) } else { Act::WriteUnlocked(next) }
                }
                0..9 => Act::Read,
                9 => Act::Lock,
                10 if kind.is_repetitive => Act::Delete,
                _ => {
                    next += 1;
                    Act::Write(if kind.is_repetitive { next % 4 } else { next })
                }
            };
            (random.random_range(0..keys), act, State::default())
        });
        all.push(Made {
            invoke: 0,
            finish: 0,
            fate: Fate::Committed,
            is_pessimistic,
            is_latest,
            stale: None,
            steps: steps.collect(),
            start_ts: None,
            commit_ts: None,
        });
    }
    for made in all.iter_mut().filter(|_| kind.has_stale_reads) {
        let only_reads =
            made.steps.iter().all(|(_, act, _)| matches!(act, Act::Read | Act::Scan { .. }))
                && !made.is_latest;
        made.stale = only_reads.then(|| random.random_range(0..6));
        made.is_pessimistic &= !only_reads;
    }
    run(random, &mut all, (lists, kind.has_all_steps), if kind.is_long { 6 } else { usize::MAX });
    for made in &mut all {
        if clocks == 0 || clocks == 1 && random.random_bool(0.3) {
            made.start_ts = None;
        }
        if clocks == 0 || clocks == 1 && random.random_bool(0.3) {
            made.commit_ts = None;
        }
        if made.is_latest {
            made.start_ts = None;
        }
        if random.random_bool(if kind.has_all_steps { 0.25 } else { 0.1 }) {
            made.fate = Fate::Unknown;
        }
    }
    for _ in 0..[0, 0, 1, 2, 4, 8][random.random_range(0..6_usize)] {
        change(random, &mut all, next, lists);
    }
    let history = History { all, lists };
    if kind.has_partial_timestamps { history.with_fewer_timestamps(random) } else { history }
}

/// The state of each key, and the time of its last commit.
type Store = Vec<(State, u64)>;

/// Runs the transactions on a store that is right. The next to start or to commit is one of the
/// first `next_of` of those that are left. With `locks_conflict` a committed lock fails others as
/// a write does.
fn run(
    random: &mut ChaCha8Rng,
    all: &mut [Made],
    (lists, locks_conflict): (bool, bool),
    next_of: usize,
) {
    let mut store: Store = vec![(State::default(), 0); KEYS];
    let mut past = vec![(0, store.clone())];
    let mut starts: Vec<Option<(u64, Store)>> = vec![None; all.len()];
    let mut left: Vec<usize> = (0..all.len()).flat_map(|txn| [txn, txn]).collect();
    let mut time = 10;
    while !left.is_empty() {
        let next = random.random_range(0..left.len().min(next_of));
        let txn = if next_of < left.len() { left.remove(next) } else { left.swap_remove(next) };
        time += 1;
        let made = &mut all[txn];
        let Some((start, snapshot)) = starts[txn].take() else {
            made.invoke = 4 * time - random.random_range(0..8);
            let age = made.stale.map_or(0, |oldest| random.random_range(0..=oldest));
            let start = time - u64::from(age);
            let seen = past.iter().rfind(|(since, _)| *since <= start).expect("the beginning");
            made.start_ts = Some(start);
            starts[txn] = Some((start, seen.1.clone()));
            continue;
        };
        made.finish = 4 * time + random.random_range(0..8);
        let conflicts = |key: usize| store[key].1 > start;
        let locks = |key: usize| made.steps.iter().any(|(of, act, _)| *of == key && act.holds());
        let has_conflict =
            !made.is_pessimistic && (0..KEYS).any(|key| locks(key) && conflicts(key));
        let states = |store: &Store| store.iter().map(|it| it.0.clone()).collect::<Vec<_>>();
        let (mut view, mut newest) = (states(&snapshot), states(&store));
        let mut fails = has_conflict;
        for (key, act, saw) in made.steps.iter_mut().filter(|_| !has_conflict) {
            let before =
                if made.is_pessimistic && act.holds() { &newest[*key] } else { &view[*key] }
                    .clone();
            match *act {
                Act::Read | Act::Lock => *saw = before.clone(),
                Act::Scan { end, limit, reverse } => {
                    *saw = scanned(&view, *key, (end, limit, reverse));
                }
                Act::Insert(_) => fails |= !before.0.is_empty(),
                Act::AssertAbsent => fails |= !snapshot[*key].0.0.is_empty(),
                _ => {}
            }
            if act.writes() {
                view[*key] = after(&before, *act, lists);
                newest[*key] = view[*key].clone();
            }
        }
        if fails {
            made.fate = Fate::Failed;
            (made.start_ts, made.commit_ts) = (None, None);
            continue;
        }
        for (key, act, _) in &made.steps {
            if act.writes() || locks_conflict && act.locks() {
                store[*key] = (newest[*key].clone(), time);
            }
        }
        made.commit_ts = made.steps.iter().any(|(_, act, _)| act.holds()).then_some(time);
        past.push((time, store.clone()));
    }
}

/// Changes one thing.
fn change(random: &mut ChaCha8Rng, all: &mut [Made], values: u8, lists: bool) {
    let txn = random.random_range(0..all.len());
    let made = &mut all[txn];
    let step = random.random_range(0..made.steps.len());
    match random.random_range(0..10) {
        0 => {
            made.fate =
                [Fate::Committed, Fate::Unknown, Fate::Failed][random.random_range(0..3_usize)];
        }
        1 => made.invoke = made.invoke.saturating_sub(random.random_range(0..20)),
        2 => {
            let length = made.finish - made.invoke;
            made.invoke += random.random_range(0..20);
            made.finish = made.invoke + length / 2;
        }
        3 => made.start_ts = made.start_ts.map(|ts| ts + random.random_range(0..5) - 2),
        4 => made.commit_ts = made.commit_ts.map(|ts| ts + random.random_range(0..5) - 2),
        _ if !made.steps[step].1.reads() => {}
        how if matches!(made.steps[step].1, Act::Scan { .. }) => {
            let pairs = &mut made.steps[step].2.0;
            let at = 2 * random.random_range(0..=pairs.len() / 2);
            if how < 8 && at < pairs.len() {
                pairs.drain(at..at + 2);
            }
            if how > 6 {
                let pair = [random.random_range(0..KEYS as u8), random.random_range(0..=values)];
                pairs.splice(at..at, pair);
            }
        }
        5 if lists => {
            made.steps[step].2.0.pop();
        }
        6 if lists => {
            let list = &mut made.steps[step].2.0;
            if let [.., before, end] = list.as_mut_slice() {
                std::mem::swap(before, end);
            }
        }
        _ => {
            let value = random.random_range(0..=values + 1);
            let list = if lists { made.steps[step].2.0.clone() } else { Vec::new() };
            made.steps[step].2 = State(match value {
                0 => Vec::new(),
                value => [list.as_slice(), &[value]].concat(),
            });
        }
    }
}

impl std::fmt::Display for History {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for made in &self.all {
            let Made {
                invoke,
                finish,
                fate,
                is_pessimistic,
                stale,
                steps,
                start_ts,
                commit_ts,
                ..
            } = made;
            let mode = if *is_pessimistic { "pessimistic" } else { "optimistic" };
            let mode = if made.is_latest { "latest" } else { mode };
            write!(
                f,
                "\n{invoke}–{finish} {fate:?} {mode} {stale:?} start {start_ts:?} commit {commit_ts:?}:"
            )?;
            for (key, act, saw) in steps {
                write!(f, " {act:?} {key} {:?},", saw.0)?;
            }
        }
        Ok(())
    }
}

impl History {
    /// Removes the timestamps of one kind of transaction, those of one kind, or random ones.
    pub fn with_fewer_timestamps(&self, random: &mut ChaCha8Rng) -> Self {
        let pattern = random.random_range(0..7);
        self.without(|made| {
            let writes = (0..KEYS).any(|key| made.writes(key));
            match pattern {
                0 => [writes; 2],
                1 => [!writes; 2],
                2 => [true, false],
                3 => [false, true],
                4 => [random.random(); 2],
                5 => [(); 2].map(|()| random.random()),
                _ => [(); 2].map(|()| random.random_ratio(1, 5)),
            }
        })
    }

    pub fn without_timestamps(&self) -> Self {
        self.without(|_| [true; 2])
    }

    /// `removes` says for each transaction whether its start and its commit lose their timestamps.
    fn without(&self, mut removes: impl FnMut(&Made) -> [bool; 2]) -> Self {
        let mut history = self.clone();
        for made in &mut history.all {
            let [start, commit] = removes(made);
            made.start_ts.take_if(|_| start);
            made.commit_ts.take_if(|_| commit);
        }
        history
    }

    /// The history as events.
    pub fn events(&self) -> Vec<Event> {
        let mut events = Vec::new();
        for (client, made) in (0..).zip(&self.all) {
            let key = |key: usize| vec![b'a' + key as u8];
            let value = |value: u8| value.to_string().into_bytes();
            let step = |(of, act, _): &(usize, Act, State)| match act {
                Act::Read => Step::Read(key(*of)),
                Act::Lock => Step::ReadLocked(key(*of)),
                Act::Write(new) if self.lists => Step::Append(key(*of), value(*new)),
                Act::Write(new) => Step::Write(key(*of), value(*new)),
                Act::Delete => Step::Delete(key(*of)),
                &Act::Scan { end, limit, reverse } => {
                    Step::Scan(Box::new(Scan { start: key(*of), end: key(end), limit, reverse }))
                }
                Act::Insert(new) => Step::Insert(key(*of), value(*new)),
                Act::AssertAbsent => Step::AssertAbsent(key(*of)),
                Act::WriteUnlocked(new) => Step::WriteUnlocked(key(*of), value(*new)),
                Act::LockOnly => Step::Lock(key(*of)),
            };
            let mode = match made.stale {
                Some(ms) => Mode::Stale(ms),
                None if made.is_pessimistic => Mode::Pessimistic,
                None if made.is_latest => Mode::Latest,
                None => Mode::Optimistic,
            };
            let steps = made.steps.iter().map(step).collect();
            let request = Transaction { mode, steps, ..Transaction::default() };
            let reads = made.steps.iter().filter(|(_, act, _)| act.reads());
            let seen = reads.map(|(_, act, saw)| match saw.0.as_slice() {
                pairs if matches!(act, Act::Scan { .. }) => Seen::Pairs(
                    pairs.chunks(2).map(|it| (key(it[0].into()), value(it[1]))).collect(),
                ),
                list if self.lists => Seen::List(list.iter().map(|it| value(*it)).collect()),
                [one] => Seen::Value(Some(value(*one))),
                _ => Seen::Value(None),
            });
            // A time is a millisecond, as PD's timestamps have it.
            let [start_ts, commit_ts] =
                [made.start_ts, made.commit_ts].map(|ts| ts.map(|ts| ts << 18));
            let committed =
                Committed { start_ts, commit_ts, for_update_ts: None, seen: seen.collect() };
            let outcome = match made.fate {
                Fate::Committed => Outcome::Ok(Answer::Committed(Box::new(committed))),
                Fate::Unknown => Outcome::Info,
                Fate::Failed => Outcome::Fail,
            };
            let operation = Operation::Transaction(Box::new(request));
            events.push((made.invoke, false, client, What::Invoke(operation.clone())));
            events.push((made.finish, true, client, What::Complete(operation, outcome)));
        }
        events.sort_by_key(|(time, is_end, client, _)| (*time, *is_end, *client));
        let event = |(index, (time_ns, _, client, what))| Event {
            index,
            time_ns,
            process: Process::Client(client),
            what,
            error: None,
            attempts: Vec::new(),
        };
        (0..).zip(events).map(event).collect()
    }
}
