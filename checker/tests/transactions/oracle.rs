//! An exhaustive oracle: every order of starts and commits, on a store in memory.
//!
//! It knows nothing of versions, links or graphs. A transaction starts, and sees the store as it is
//! then; it commits, and changes it.

use std::collections::BTreeSet;

use super::made::{Act, Fate, History, KEYS, Made, State, after, scanned};

/// The demands on the order.
#[derive(Debug, Clone, Copy)]
pub struct Demands {
    pub real_time: bool,
    pub timestamps: bool,
    /// No write without a timestamp commits between two starts, or two commits, of one
    /// timestamp. A store cannot do that, but the checker does not always notice it.
    pub keeps_ties: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Waits,
    Open,
    Over,
}

/// A moment of a search: the phases, the store, and for each open transaction the keys that others
/// wrote since its start.
type Moment = (Vec<Phase>, Vec<State>, Vec<[bool; KEYS]>);

/// Returns true if some order explains everything that was seen.
pub fn has_an_order(history: &History, demands: Demands) -> bool {
    let all = &history.all;
    if demands.timestamps
        && (has_a_commit_twice(all) || ignores_a_lock(all) || has_differing_snapshots(history))
        || demands.timestamps && demands.real_time && sees_too_old_a_state(all)
    {
        return false;
    }
    // One that failed is never there.
    let first =
        all.iter().map(|made| if made.fate == Fate::Failed { Phase::Over } else { Phase::Waits });
    let none = vec![[false; KEYS]; all.len()];
    let mut open: Vec<Moment> = vec![(first.collect(), vec![State::default(); KEYS], none)];
    let mut seen = BTreeSet::new();
    while let Some(moment) = open.pop() {
        let is_done =
            |(made, phase): (&Made, &Phase)| made.fate != Fate::Committed || *phase == Phase::Over;
        if all.iter().zip(&moment.0).all(is_done) {
            return true;
        }
        if !seen.insert(moment.clone()) {
            continue;
        }
        for txn in 0..all.len() {
            open.extend(step(history, demands, &moment, txn));
        }
    }
    false
}

fn has_a_commit_twice(all: &[Made]) -> bool {
    let committed = || all.iter().filter(|made| made.fate == Fate::Committed);
    (0..KEYS).any(|key| {
        let commits = committed().filter(|made| made.writes(key)).filter_map(|made| made.commit_ts);
        let mut commits: Vec<u64> = commits.collect();
        commits.sort_unstable();
        commits.windows(2).any(|two| two[0] == two[1])
    })
}

/// Returns true if two reads of one key at one start timestamp saw different single values.
fn has_differing_snapshots(history: &History) -> bool {
    let mut reads = Vec::new();
    for made in history.all.iter().filter(|made| made.fate == Fate::Committed && !made.is_latest) {
        let mut has_written = [false; KEYS];
        for (key, act, saw) in &made.steps {
            let is_at_start =
                matches!(act, Act::Read) || matches!(act, Act::Lock) && !made.is_pessimistic;
            reads.extend(
                made.start_ts
                    .filter(|_| is_at_start && !has_written[*key])
                    .map(|ts| ((*key, ts), saw)),
            );
            has_written[*key] |= act.writes();
        }
    }
    !history.lists && reads.iter().any(|a| reads.iter().any(|b| a.0 == b.0 && a.1 != b.1))
}

/// Returns true if an optimistic transaction holds a key across the commit of a lock on it.
fn ignores_a_lock(all: &[Made]) -> bool {
    let committed = || all.iter().filter(|made| made.fate == Fate::Committed);
    committed().filter(|made| !made.is_pessimistic).any(|made| {
        let (Some(start), Some(commit)) = (made.start_ts, made.commit_ts) else { return false };
        let between =
            committed().filter(|it| it.commit_ts.is_some_and(|ts| start < ts && ts < commit));
        let mut locked = between.flat_map(|other| &other.steps).filter(|(_, act, _)| act.locks());
        locked.any(|(key, ..)| made.steps.iter().any(|(of, act, _)| of == key && act.holds()))
    })
}

/// Returns true if a transaction's start or commit writes a key, or depends on the key's value in
/// the store.
fn touches(history: &History, made: &Made, key: usize, is_start: bool) -> bool {
    if !is_start && made.writes(key) {
        return true;
    }
    let before_own_write =
        |at: usize| !made.steps[..at].iter().any(|(of, act, _)| *of == key && act.writes());
    let reads = |(at, (of, act, saw)): (usize, &(usize, Act, State))| match *act {
        Act::AssertAbsent => *of == key && is_start,
        _ if !before_own_write(at) => false,
        Act::Read => *of == key && is_start,
        Act::Lock | Act::Insert(_) => *of == key && is_start != made.is_pessimistic,
        // A scan depends on a key if a value that nobody writes would show in its result.
        Act::Scan { end, limit, reverse } => {
            let mut store = vec![State::default(); KEYS];
            saw.0.chunks(2).for_each(|pair| store[usize::from(pair[0])] = State(vec![pair[1]]));
            store[key] = State(vec![u8::MAX]);
            is_start && scanned(&store, *of, (end, limit, reverse)).0.contains(&u8::MAX)
        }
        _ => false,
    };
    assert!(!history.lists, "lists are not read at the maximum timestamp");
    made.fate == Fate::Committed && made.steps.iter().enumerate().any(reads)
}

/// Returns true if a stale read goes further back than it may. Those who had ended before it began
/// tell that.
fn sees_too_old_a_state(all: &[Made]) -> bool {
    let committed = || all.iter().filter(|made| made.fate == Fate::Committed);
    committed().any(|made| {
        let (Some(stale), Some(start)) = (made.stale, made.start_ts) else { return false };
        let ended = committed().filter(|other| other.finish < made.invoke);
        let newest = ended.filter_map(|other| other.commit_ts.or(other.start_ts)).max();
        newest.is_some_and(|newest| newest > start + u64::from(stale))
    })
}

/// The next moment of a transaction, if it may come now.
fn step(history: &History, demands: Demands, moment: &Moment, txn: usize) -> Option<Moment> {
    let (phases, store, written) = moment;
    let made = &history.all[txn];
    let others =
        || history.all.iter().zip(phases).filter(|(other, _)| other.fate == Fate::Committed);
    let is_start = phases[txn] == Phase::Waits;
    if phases[txn] == Phase::Over {
        return None;
    }
    if demands.real_time && made.stale.is_none() {
        let is_missing = |(other, phase): (&Made, &Phase)| {
            // A read at the maximum timestamp is ordered only with the accesses to its key.
            let Some(latest) = [made, other].into_iter().find(|it| it.is_latest) else {
                return is_start && *phase != Phase::Over;
            };
            let touches = |made, is_start| touches(history, made, latest.steps[0].0, is_start);
            touches(made, is_start)
                && (*phase == Phase::Waits && touches(other, true)
                    || *phase != Phase::Over && touches(other, false))
        };
        if others().filter(|(other, _)| other.finish < made.invoke).any(is_missing) {
            return None;
        }
    }
    let is_untimed = made.commit_ts.is_none() && (0..KEYS).any(|key| made.writes(key));
    if demands.keeps_ties && !is_start && (made.fate == Fate::Unknown || is_untimed) {
        let moments = |is_past: bool| {
            others().flat_map(move |(other, phase)| {
                let start = other.start_ts.filter(|_| (*phase != Phase::Waits) == is_past);
                let commit = other.commit_ts.filter(|_| (*phase == Phase::Over) == is_past);
                start.map(|ts| (ts, true)).into_iter().chain(commit.map(|ts| (ts, false)))
            })
        };
        if moments(true).any(|past| moments(false).any(|future| past == future)) {
            return None;
        }
    }
    let own = if is_start { made.start_ts } else { made.commit_ts };
    if demands.timestamps
        && made.fate == Fate::Committed
        && let Some(own) = own.map(|ts| (ts, is_start))
    {
        // Whatever has an earlier timestamp must have been.
        let is_missing = |(other, phase): (&Made, &Phase)| {
            let start = other.start_ts.map(|ts| (ts, true)).filter(|_| *phase == Phase::Waits);
            let commit = other.commit_ts.map(|ts| (ts, false)).filter(|_| *phase != Phase::Over);
            start.into_iter().chain(commit).any(|at| at < own)
        };
        if others().any(is_missing) {
            return None;
        }
    }
    let (mut phases, mut store, mut written) = (phases.clone(), store.clone(), written.clone());
    let is_seen_now = |act: Act| made.is_pessimistic && act.holds();
    if made.fate == Fate::Committed
        && !explains(history, made, &store, |act| is_seen_now(act) != is_start)
    {
        return None;
    }
    if is_start {
        phases[txn] = Phase::Open;
        written[txn] = [false; KEYS];
        return Some((phases, store, written));
    }
    let holds = |key: usize| made.steps.iter().any(|(of, act, _)| *of == key && act.holds());
    let is_known = made.fate == Fate::Committed;
    if is_known && !made.is_pessimistic && (0..KEYS).any(|key| holds(key) && written[txn][key]) {
        return None;
    }
    phases[txn] = Phase::Over;
    for (key, act, _) in &made.steps {
        store[*key] = after(&store[*key], *act, history.lists);
    }
    for others in &mut written {
        for (key, is_written) in others.iter_mut().enumerate() {
            *is_written |= made.writes(key);
        }
    }
    written[txn] = [false; KEYS];
    Some((phases, store, written))
}

/// Returns true if the reads that are made now saw this store, with the transaction's own writes.
fn explains(history: &History, made: &Made, store: &[State], is_now: impl Fn(Act) -> bool) -> bool {
    let mut view = store.to_vec();
    let mut has_written = [false; KEYS];
    made.steps.iter().all(|(key, act, saw)| {
        let state = view[*key].clone();
        view[*key] = after(&state, *act, history.lists);
        // A list that it appended to is the newest one; a value that it wrote is its own.
        let is_made_now = is_now(if has_written[*key] { Act::Lock } else { *act });
        has_written[*key] |= act.writes();
        match *act {
            Act::Read | Act::Lock => !is_made_now || *saw == state,
            Act::Insert(_) => !is_made_now || state.0.is_empty(),
            Act::AssertAbsent => !is_now(*act) || store[*key].0.is_empty(),
            Act::Scan { end, limit, reverse } => {
                !is_now(*act) || *saw == scanned(&view, *key, (end, limit, reverse))
            }
            Act::Write(_) | Act::Delete | Act::WriteUnlocked(_) | Act::LockOnly => true,
        }
    })
}
