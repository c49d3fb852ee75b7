//! Long histories with scans, inserts, deletes, locks and reads at the maximum timestamp: runs of a
//! correct store in which some outcomes are unknown, and the same with one wrong response.

use std::collections::BTreeMap;

use checker::{AnomalyKind, Collector, Options, RangeDetail, Validity, check, prove};
use histories::{
    Answer, Committed, Event, Key, Mode, Operation, Outcome, Process, Scan, Seen, Step,
    Transaction, Value, What,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use verifier::{Calls, Kind as Proved, verify};

use super::judged;

const CLIENTS: usize = 10;

/// A store that executes a transaction at its commit, with the snapshot of its start.
struct Store {
    random: ChaCha8Rng,
    keys: u8,
    clock: u64,
    values: BTreeMap<Key, Value>,
    /// The last commit that wrote or locked each key.
    commits: BTreeMap<Key, u64>,
}

struct Open {
    request: Transaction,
    start_ts: u64,
    snapshot: BTreeMap<Key, Value>,
}

impl Store {
    fn begin(&mut self, has_latest: bool) -> Open {
        let mode = match self.random.random_range(0..10) {
            0 if has_latest => Mode::Latest,
            0..6 => Mode::Optimistic,
            _ => Mode::Pessimistic,
        };
        let count = if mode == Mode::Latest { 1 } else { self.random.random_range(1..=4) };
        let steps = (0..count).map(|step| {
            let number = self.random.random_range(0..self.keys);
            let (key, value) = (vec![b'A' + number], format!("{}-{step}", self.clock).into_bytes());
            match if mode == Mode::Latest { 0 } else { self.random.random_range(0..16) } {
                0..3 => Step::Read(key),
                3..6 => Step::Scan(Box::new(Scan {
                    end: vec![key[0] + self.random.random_range(1..6)],
                    start: key,
                    limit: self.random.random_range(0..4),
                    reverse: self.random.random(),
                })),
                6..9 => Step::Delete(key),
                9 | 10 => Step::Insert(key, value),
                11 => Step::Lock(key),
                12 => Step::ReadLocked(key),
                13 if mode == Mode::Optimistic => Step::AssertAbsent(key),
                13 => Step::WriteUnlocked(key, value),
                _ => Step::Write(key, value),
            }
        });
        let request = Transaction { mode, steps: steps.collect(), ..Transaction::default() };
        Open { request, start_ts: self.clock, snapshot: self.values.clone() }
    }

    fn commit(&mut self, Open { request, start_ts, snapshot }: &Open) -> Option<Committed> {
        let (mut view, mut newest, mut seen) = (snapshot.clone(), self.values.clone(), Vec::new());
        let is_pessimistic = request.mode == Mode::Pessimistic;
        let mut held = Vec::new();
        for step in &request.steps {
            let key = step.key();
            let locked = if is_pessimistic { newest.get(key) } else { view.get(key) };
            match step {
                Step::Read(_) => seen.push(Seen::Value(view.get(key).cloned())),
                Step::ReadLocked(_) => seen.push(Seen::Value(locked.cloned())),
                Step::Scan(scan) => {
                    let range = view.range(scan.start.clone()..scan.end.clone());
                    let mut pairs: Vec<_> = range.map(|(k, v)| (k.clone(), v.clone())).collect();
                    if scan.reverse {
                        pairs.reverse();
                    }
                    pairs.truncate(if scan.limit == 0 { usize::MAX } else { scan.limit as usize });
                    seen.push(Seen::Pairs(pairs));
                }
                Step::Insert(..) if locked.is_some() => return None,
                Step::AssertAbsent(_) if snapshot.contains_key(key) => return None,
                _ => {}
            }
            for state in [&mut view, &mut newest].into_iter().filter(|_| step.is_write()) {
                match step.value() {
                    Some(value) => state.insert(key.clone(), value.clone()),
                    None => state.remove(key),
                };
            }
            if step.is_write() || matches!(step, Step::Lock(_) | Step::ReadLocked(_)) {
                held.push(key);
            }
        }
        let conflicts = |key: &&Key| self.commits.get(*key).is_some_and(|ts| ts > start_ts);
        if !is_pessimistic && held.iter().any(conflicts) {
            return None;
        }
        self.values = newest;
        self.commits.extend(held.iter().map(|key| ((*key).clone(), self.clock)));
        Some(Committed {
            start_ts: (request.mode != Mode::Latest).then_some(*start_ts),
            commit_ts: (!held.is_empty()).then_some(self.clock),
            for_update_ts: None,
            seen,
        })
    }
}

/// A history of this many transactions. About 3% have an unknown outcome, and so do most of those
/// in a short outage now and then; half of them were not executed.
fn history(seed: u64, count: usize) -> Vec<Event> {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let keys = [8, 20, 50][seed as usize % 3];
    let mut store = Store {
        random: ChaCha8Rng::seed_from_u64(!seed),
        keys,
        clock: 0,
        values: BTreeMap::new(),
        commits: BTreeMap::new(),
    };
    let mut clients: Vec<(u64, Option<Open>)> = (0..CLIENTS as u64).map(|id| (id, None)).collect();
    let mut events = Vec::new();
    for index in 0..2 * count as u64 {
        store.clock += 1;
        let (id, open) = &mut clients[random.random_range(0..CLIENTS)];
        let process = Process::Client(*id);
        let operation = |open: &Open| Operation::Transaction(Box::new(open.request.clone()));
        let what = match open.take() {
            None => What::Invoke(operation(open.insert(store.begin(seed % 4 != 3)))),
            Some(open) if random.random_bool(if index % 2_000 > 1_940 { 0.8 } else { 0.03 }) => {
                if random.random() {
                    store.commit(&open);
                }
                *id += CLIENTS as u64;
                What::Complete(operation(&open), Outcome::Info)
            }
            Some(open) => {
                let answer = store.commit(&open).map(|it| Answer::Committed(Box::new(it)));
                What::Complete(operation(&open), answer.map_or(Outcome::Fail, Outcome::Ok))
            }
        };
        let time_ns = index * 10_000_000;
        events.push(Event { index, time_ns, process, what, error: None, attempts: Vec::new() });
    }
    events
}

/// The number of transactions in each history.
fn length() -> usize {
    let set = std::env::var("CHECKER_TRANSACTIONS");
    set.ok().map_or(2_000, |number| number.parse().expect("a number of transactions"))
}

/// The verdict on a history, and what the verifier makes of its proof.
fn proved(events: &[Event]) -> (checker::TransactionsVerdict, Option<Proved>) {
    proved_with(RangeDetail::Bounded, events)
}

fn proved_with(
    detail: RangeDetail,
    events: &[Event],
) -> (checker::TransactionsVerdict, Option<Proved>) {
    let (mut collector, mut calls) = (Collector::new().with_range_detail(detail), Calls::default());
    for event in events {
        calls.push(event.borrowed());
        collector.push(event.clone()).expect("well-formed");
    }
    let (whole, options) = (collector.finish(), Options::default());
    let verdict = check(&whole, &options);
    let lines = prove(&whole, &verdict, &options).into_iter();
    let proved = verify(calls, lines.map(|line| Ok(serde_json::to_string(&line).expect("JSON"))));
    (verdict.transactions.expect("transactions"), proved.expect("a right proof").transactions)
}

#[test]
fn long_histories_with_partial_timestamps_are_decided() {
    for seed in 0..6 {
        let mut events = history(seed, length());
        let is_wrong = seed % 2 == 1 && hide_a_pair(&mut events).is_some();
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        for event in &mut events {
            if let What::Complete(_, Outcome::Ok(Answer::Committed(answer))) = &mut event.what
                && answer.commit_ts.is_some()
            {
                answer.start_ts.take_if(|_| random.random());
                answer.commit_ts.take_if(|_| random.random());
            }
        }
        let (said, proof) = proved_with(RangeDetail::Decisive, &events);
        assert_eq!(said.validity == Validity::Invalid, is_wrong, "seed {seed}: {said:#?}");
        assert!(is_wrong || proof == Some(Proved::Valid), "seed {seed}: {said:#?}");
    }
}

#[test]
fn long_histories_with_historical_scans_and_no_timestamps_are_proved_valid() {
    for seed in 0..3 {
        let mut events = history(seed, length());
        let mut historical = 0;
        for event in &mut events {
            if let What::Complete(_, Outcome::Ok(Answer::Committed(answer))) = &mut event.what {
                (answer.start_ts, answer.commit_ts) = (None, None);
            }
            if let What::Invoke(Operation::Transaction(request))
            | What::Complete(Operation::Transaction(request), _) = &mut event.what
                && request.steps.iter().all(|step| matches!(step, Step::Scan(_)))
            {
                request.mode = Mode::Stale(1_000);
                historical += 1;
            }
        }
        assert!(historical > 100, "seed {seed}: {historical} events are of historical scans");
        let (said, proof) = proved_with(RangeDetail::Decisive, &events);
        let expected = (Validity::Valid, Some(Proved::Valid));
        assert_eq!((said.validity, proof), expected, "seed {seed}: {said:#?}");
    }
}

#[test]
fn long_histories_of_a_correct_store_are_proved_valid() {
    for seed in 0..6 {
        let (said, proof) = proved(&history(seed, length()));
        assert_eq!(
            (said.validity, proof),
            (Validity::Valid, Some(Proved::Valid)),
            "seed {seed}: {said:#?}"
        );
    }
}

/// Removes a random pair from a scan, which may or may not make the history invalid.
pub(super) fn drop_a_pair(events: &mut [Event], random: &mut ChaCha8Rng) {
    let answers = events.iter_mut().filter_map(|event| match &mut event.what {
        What::Complete(_, Outcome::Ok(Answer::Committed(answer))) => Some(&mut answer.seen),
        _ => None,
    });
    let scans = answers.flatten().filter_map(|seen| match seen {
        Seen::Pairs(pairs) if !pairs.is_empty() => Some(pairs),
        _ => None,
    });
    let mut scans: Vec<_> = scans.collect();
    if !scans.is_empty() {
        let pairs = scans.swap_remove(random.random_range(0..scans.len()));
        pairs.remove(random.random_range(0..pairs.len()));
    }
}

#[test]
fn the_decisive_reads_of_absence_give_the_verdict_of_all() {
    let count = super::histories() / 100;
    let mut invalid = 0;
    for seed in 0..count {
        let mut events = history(seed, 30 + seed as usize % 150);
        if seed % 5 != 0 {
            drop_a_pair(&mut events, &mut ChaCha8Rng::seed_from_u64(seed));
        }
        let whole = proved_with(RangeDetail::Full, &events).0.validity;
        let (verdict, proof) = proved_with(RangeDetail::Decisive, &events);
        assert_eq!(verdict.validity, whole, "seed {seed}");
        assert_eq!(proof == Some(Proved::Valid), whole == Validity::Valid, "seed {seed}");
        invalid += u64::from(whole == Validity::Invalid);

        // Settling waits for five seconds, so the history is slowed down.
        let mut collector = Collector::settling(0).with_range_detail(RangeDetail::Decisive);
        for event in events {
            collector.push(Event { time_ns: 100 * event.time_ns, ..event }).expect("well-formed");
        }
        let (settled, options) = (collector.finish(), Options::default());
        let verdict = check(&settled, &options);
        let is_final = settled.read_again(&verdict, &options).is_none();
        assert!(!is_final || verdict.validity == whole, "seed {seed}");
    }
    assert!((count / 10..count * 9 / 10).contains(&invalid), "{invalid} of {count} are invalid");
}

/// Removes a pair from a lone scan, if scans with an earlier and a later start saw that pair.
/// No delete of unknown outcome explains that.
fn hide_a_pair(events: &mut [Event]) -> Option<()> {
    let scans = |event: &Event| match &event.what {
        What::Complete(Operation::Transaction(request), Outcome::Ok(Answer::Committed(answer))) => {
            match (&request.steps[..], &answer.seen[..]) {
                ([Step::Scan(_), rest @ ..], [Seen::Pairs(pairs), ..]) => {
                    Some((rest.len(), pairs.clone(), answer.start_ts))
                }
                _ => None,
            }
        }
        _ => None,
    };
    let at = (events.len() / 2..events.len()).find(|at| {
        let Some((0, pairs, start_ts)) = scans(&events[*at]) else { return false };
        let near = || events[at - 200..].iter().take(400).filter_map(scans);
        let same = || near().filter(|it| pairs.first().is_some_and(|pair| it.1.contains(pair)));
        same().any(|it| it.2 < start_ts) && same().any(|it| it.2 > start_ts)
    })?;
    let What::Complete(_, Outcome::Ok(Answer::Committed(answer))) = &mut events[at].what else {
        return None;
    };
    let Seen::Pairs(pairs) = &mut answer.seen[0] else { return None };
    pairs.remove(0);
    Some(())
}

#[test]
fn a_pair_that_one_scan_of_a_long_history_misses_is_a_phantom_with_a_small_counterexample() {
    let mut hidden = 0;
    for seed in 0..6 {
        let mut events = history(seed, length());
        if hide_a_pair(&mut events).is_none() {
            continue;
        }
        hidden += 1;
        let (said, proof) = proved(&events);
        assert_eq!(
            (said.validity, proof),
            (Validity::Invalid, Some(Proved::Invalid)),
            "seed {seed}: {said:#?}"
        );
        let (kind, shown) = (said.anomalies[0].kind, &said.anomalies[0].counterexample);
        assert_eq!(kind, AnomalyKind::PhantomRead, "seed {seed}: {shown:#?}");
        assert!(shown.operations.len() <= 6 && !shown.may_be_smaller, "seed {seed}: {shown:#?}");
        assert_eq!(judged(shown.events.clone(), true).anomalies[0].kind, kind, "seed {seed}");
    }
    assert!(hidden >= 2, "{hidden} histories have such a scan");
}

#[test]
fn a_repeated_scan_that_loses_a_pair_is_a_phantom_of_two_transactions() {
    let mut events = history(0, 1_000);
    let is_repeated = |event: &mut Event| {
        let What::Complete(Operation::Transaction(request), Outcome::Ok(Answer::Committed(answer))) =
            &mut event.what
        else {
            return false;
        };
        let has_pairs = matches!(&answer.seen[..], [Seen::Pairs(pairs)] if !pairs.is_empty());
        if has_pairs && request.steps.len() == 1 {
            request.steps.push(request.steps[0].clone());
            answer.seen.push(Seen::Pairs(Vec::new()));
            return true;
        }
        false
    };
    let end = events.iter_mut().rposition(is_repeated).expect("a lone scan");
    let Event { process, what: What::Complete(operation, _), .. } = events[end].clone() else {
        panic!("a completion")
    };
    let invoke = events[..end].iter_mut().rfind(|it| it.process == process).expect("an invocation");
    invoke.what = What::Invoke(operation);
    let said = judged(events, true);
    let (kind, shown) = (said.anomalies[0].kind, &said.anomalies[0].counterexample);
    assert_eq!(
        (kind, shown.operations.len(), shown.may_be_smaller),
        (AnomalyKind::PhantomRead, 2, false),
        "{shown:#?}"
    );
}
