//! Histories that consist mostly of scans and range deletes, against the exhaustive oracle.
//!
//! The checker gets only the decisive ranges of each key, and the oracle gets all. A history is
//! that of a correct store, in which up to two operations were then moved to another time.

use checker::{
    Collector, HistoryVerdict, KeyCount, KeyProof, Options, Proof, ProofLine, RangeDetail,
    ReadAgain, Validity, check, prove,
};
use histories::{Answer, Event, Key, Operation, Outcome, Process, What};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use verifier::{Calls, verify};

use crate::exhaustive::{State, Step, Timed, has_an_order, histories, on_one_thread};

const KEYS: usize = 3;
const OPERATIONS_MAX: u8 = 18;
/// One unit of the generated times, which is long enough for settling.
const UNIT: u64 = 1_000_000_000;

#[derive(Debug, Clone)]
struct Made {
    invoke: u64,
    finish: u64,
    operation: Operation,
    /// `None` if the outcome is unknown.
    answer: Option<Answer>,
}

fn name(key: usize) -> Key {
    vec![b'a' + key as u8]
}

fn interval(random: &mut ChaCha8Rng) -> (u64, u64) {
    let invoke = random.random_range(0..40);
    let length_max = [1, 3, 3, 8, 30][random.random_range(0..5)];
    (invoke, invoke + random.random_range(0..length_max))
}

fn operation(random: &mut ChaCha8Rng, value: u8) -> Operation {
    // Most operations on a single key concern the same one.
    let key = name([1, 1, 1, 0, 2][random.random_range(0..5)]);
    let start = name([0, 0, 1, 2][random.random_range(0..4)]);
    let end = [None, None, Some(name(2)), Some(name(1))][random.random_range(0..4)].clone();
    match random.random_range(0..20) {
        0..3 => Operation::Put { key, value: vec![value], ttl_s: None },
        3..6 => Operation::Cas { key, expected: None, new: vec![value] },
        6 | 7 => Operation::Get { key },
        8 => Operation::Delete { key },
        9..15 => Operation::DeleteRange { start, end },
        _ => Operation::Scan {
            start,
            end,
            limit: [1, 2, 9][random.random_range(0..3)],
            reverse: random.random(),
            key_only: random.random_ratio(1, 4),
        },
    }
}

/// The keys of a range, in the order of a scan.
fn within(start: &Key, end: Option<&Key>, reverse: bool) -> Vec<usize> {
    let is_within = |key: &usize| *start <= name(*key) && end.is_none_or(|end| name(*key) < *end);
    let mut keys: Vec<usize> = (0..KEYS).filter(is_within).collect();
    if reverse {
        keys.reverse();
    }
    keys
}

fn apply(operation: &Operation, store: &mut [State; KEYS]) -> Answer {
    let place = |key: &Key| usize::from(key[0] - b'a');
    let bytes = |state: State| state.map(|value| vec![value]);
    match operation {
        Operation::Put { key, value, .. } => store[place(key)] = Some(value[0]),
        Operation::Delete { key } => store[place(key)] = None,
        Operation::Get { key } => return Answer::Got(bytes(store[place(key)])),
        Operation::Cas { key, new, .. } => {
            let previous = bytes(store[place(key)]);
            store[place(key)].get_or_insert(new[0]);
            return Answer::Cas { swapped: previous.is_none(), previous };
        }
        Operation::DeleteRange { start, end } => {
            for key in within(start, end.as_ref(), false) {
                store[key] = None;
            }
        }
        Operation::Scan { start, end, limit, reverse, key_only } => {
            let keys = within(start, end.as_ref(), *reverse).into_iter();
            let pairs = keys.filter_map(|key| Some((name(key), bytes(store[key])?)));
            let pairs = pairs.take(*limit as usize);
            return if *key_only {
                Answer::ScannedKeys(pairs.map(|(key, _)| key).collect())
            } else {
                Answer::Scanned(pairs.collect())
            };
        }
        _ => unreachable!("it is not generated"),
    }
    Answer::Done
}

fn history(seed: u64) -> Vec<Made> {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let values = if random.random_ratio(1, 5) { 2 } else { OPERATIONS_MAX };
    let unknown_percent = [0, 10, 40][random.random_range(0..3)];
    let mut made = Vec::new();
    let mut effects = Vec::new();
    for number in 0..random.random_range(4..=OPERATIONS_MAX) {
        let (invoke, finish) = interval(random);
        let is_unknown = random.random_ratio(unknown_percent, 100);
        let moment = random.random_range(invoke..=if is_unknown { 80 } else { finish });
        effects.push((moment, made.len(), is_unknown));
        let operation = operation(random, number % values);
        made.push(Made { invoke, finish, operation, answer: None });
    }
    effects.sort_unstable();
    let mut store = [None; KEYS];
    for (_, at, is_unknown) in effects {
        let answer = apply(&made[at].operation, &mut store);
        made[at].answer = (!is_unknown).then_some(answer);
    }
    for _ in 0..random.random_range(0..=2) {
        let at = random.random_range(0..made.len());
        (made[at].invoke, made[at].finish) = interval(random);
    }
    made
}

/// What an operation says of one key.
fn step(made: &Made, at: usize) -> Option<Step> {
    let state = |value: &Option<Vec<u8>>| value.as_ref().map(|value| value[0]);
    let own = &name(at);
    match (&made.operation, &made.answer) {
        (Operation::Put { key, value, .. }, _) if key == own => Some(Step::Set(Some(value[0]))),
        (Operation::Delete { key }, _) if key == own => Some(Step::Set(None)),
        (Operation::Get { key }, Some(Answer::Got(value)))
        | (Operation::Cas { key, .. }, Some(Answer::Cas { swapped: false, previous: value })) => {
            (key == own).then(|| Step::Saw(state(value)))
        }
        (Operation::Cas { key, new, .. }, _) if key == own => Some(Step::Swapped(None, new[0])),
        (Operation::DeleteRange { start, end }, _) => {
            within(start, end.as_ref(), false).contains(&at).then_some(Step::Set(None))
        }
        (Operation::Scan { start, end, limit, reverse, .. }, Some(answer)) => {
            let returned = |key: usize| match answer {
                Answer::Scanned(pairs) => {
                    let pair = pairs.iter().find(|pair| pair.0 == name(key))?;
                    Some(Step::Saw(Some(pair.1[0])))
                }
                Answer::ScannedKeys(keys) => {
                    keys.contains(&name(key)).then_some(Step::SawSomething)
                }
                _ => unreachable!("it is a scan"),
            };
            let keys = within(start, end.as_ref(), *reverse);
            let earlier = &keys[..keys.iter().position(|key| *key == at)?];
            let is_reached =
                earlier.iter().filter_map(|key| returned(*key)).count() < *limit as usize;
            is_reached.then(|| returned(at).unwrap_or(Step::Saw(None)))
        }
        _ => None,
    }
}

fn steps(made: &[Made], key: usize) -> Vec<Timed> {
    let timed = |made: &Made| {
        let finish = made.answer.as_ref().map(|_| made.finish);
        Some(Timed { invoke: made.invoke, finish, step: step(made, key)? })
    };
    made.iter().filter_map(timed).collect()
}

/// The client of an operation is its place among all.
fn events(made: &[Made]) -> Vec<Event> {
    let mut timed = Vec::new();
    for (client, made) in (0..).zip(made) {
        let outcome = made.answer.clone().map_or(Outcome::Info, Outcome::Ok);
        timed.push((made.invoke, client, What::Invoke(made.operation.clone())));
        timed.push((made.finish, client, What::Complete(made.operation.clone(), outcome)));
    }
    timed.sort_by_key(|(time, ..)| *time);
    let event = |(index, (time, client, what))| Event {
        index,
        time_ns: time * UNIT,
        process: Process::Client(client),
        what,
        error: None,
        attempts: Vec::new(),
    };
    (0..).zip(timed).map(event).collect()
}

fn collected<'a>(
    collector: Collector,
    events: impl IntoIterator<Item = &'a Event>,
) -> checker::History {
    let mut collector = collector.with_range_detail(RangeDetail::Decisive);
    for event in events {
        collector.observe(event.borrowed()).expect("well-formed");
    }
    collector.finish()
}

fn invalid_keys(verdict: &HistoryVerdict) -> Vec<Key> {
    assert!(verdict.keys.iter().all(|key| key.validity != Validity::Unknown));
    let invalid = verdict.keys.iter().filter(|key| key.validity == Validity::Invalid);
    invalid.map(|key| key.key.0.clone()).collect()
}

/// Compares a key count with its definition.
fn assert_count(count: &KeyCount, scan: &Made, steps: &[Vec<Timed>], seed: u64) {
    let is_before = |call: &Timed, time: u64| call.finish.is_some_and(|finish| finish < time);
    let mut certain = 0;
    let mut possible = 0;
    let mut missing = Vec::new();
    let mut unexpected = Vec::new();
    for (key, steps) in steps.iter().enumerate() {
        let Some(found) = step(scan, key) else { continue };
        let is_write = |call: &&Timed| matches!(call.step, Step::Set(Some(_)) | Step::Swapped(..));
        let deletes = || steps.iter().filter(|call| matches!(call.step, Step::Set(None)));
        let is_certain = steps.iter().filter(is_write).any(|write| {
            is_before(write, scan.invoke)
                && deletes()
                    .all(|delete| is_before(delete, write.invoke) || delete.invoke > scan.finish)
        });
        let is_possible = steps.iter().filter(is_write).any(|write| {
            write.invoke <= scan.finish
                && !deletes()
                    .any(|delete| is_before(write, delete.invoke) && is_before(delete, scan.invoke))
        });
        certain += u64::from(is_certain);
        possible += u64::from(is_possible);
        match found {
            Step::Saw(None) => missing.extend(is_certain.then(|| name(key))),
            _ => unexpected.extend((!is_possible).then(|| name(key))),
        }
    }
    let names =
        |keys: &[histories::jsonl::Text]| keys.iter().map(|key| key.0.clone()).collect::<Vec<_>>();
    assert_eq!(
        (count.certainly_present, count.possibly_present),
        (certain, possible),
        "seed {seed}"
    );
    assert_eq!((names(&count.missing), count.more_missing), (missing, 0), "seed {seed}");
    assert_eq!(names(&count.unexpected), unexpected, "seed {seed}");
}

fn verified(
    events: &[Event],
    proof: &[ProofLine],
) -> Result<verifier::Proved, verifier::ProofError> {
    let mut calls = Calls::default();
    for event in events {
        calls.push(event.borrowed());
    }
    verify(calls, proof.iter().map(|line| Ok(serde_json::to_string(line).expect("JSON"))))
}

/// Returns true if the history is valid.
fn agrees(seed: u64) -> bool {
    let made = history(seed);
    let events = events(&made);
    let steps: Vec<Vec<Timed>> = (0..KEYS).map(|key| steps(&made, key)).collect();
    let invalid: Vec<Key> = (0..KEYS).filter(|key| !has_an_order(&steps[*key])).map(name).collect();
    let options = Options::default();

    let whole = collected(Collector::new(), &events);
    let verdict = check(&whole, &options);
    let settled = collected(Collector::settling(0), &events);
    let settled_verdict = check(&settled, &Options { counterexamples_max: 0, ..options });
    assert_ne!(settled.read_again(&settled_verdict, &options), Some(ReadAgain::Everything));
    for verdict in [&verdict, &settled_verdict] {
        assert_eq!(invalid_keys(verdict), invalid, "seed {seed}");
        assert_eq!(verdict.validity == Validity::Valid, invalid.is_empty(), "seed {seed}");
    }
    // Settling finds out when some writes of unknown outcome took effect, and then counts more keys.
    let is_known = made.iter().all(|made| made.answer.is_some());
    for verdict in [&verdict].into_iter().chain(is_known.then_some(&settled_verdict)) {
        for count in &verdict.key_counts {
            let Process::Client(client) = events[count.event as usize].process else { panic!() };
            assert_count(count, &made[client as usize], &steps, seed);
        }
    }

    let proof = prove(&whole, &verdict, &options);
    if let Err(error) = verified(&events, &proof) {
        panic!("seed {seed}: {error}: {proof:?}");
    }
    if !invalid.is_empty() {
        reject_orders_of_parts(&made, &events, &proof, seed);
    }
    invalid.is_empty()
}

/// Without one of its ranges, an invalid key may have an order. That proves nothing of the whole.
fn reject_orders_of_parts(made: &[Made], events: &[Event], proof: &[ProofLine], seed: u64) {
    let options = Options { counterexamples_max: 0, ..Options::default() };
    for (client, made) in (0..).zip(made) {
        let is_range = match &made.answer {
            Some(Answer::Scanned(pairs)) => pairs.is_empty(),
            _ => matches!(made.operation, Operation::DeleteRange { .. }),
        };
        if !is_range {
            continue;
        }
        let others = events.iter().filter(|event| event.process != Process::Client(client));
        let part = collected(Collector::new(), others);
        for (at, line) in prove(&part, &check(&part, &options), &options).into_iter().enumerate() {
            if matches!(line, ProofLine::Key(KeyProof { proof: Proof::Order(_), .. }))
                && matches!(proof[at], ProofLine::Key(KeyProof { proof: Proof::NoOrder(_), .. }))
            {
                let mut forged = proof.to_vec();
                forged[at] = line;
                assert!(verified(events, &forged).is_err(), "seed {seed}: {forged:?}");
            }
        }
    }
}

#[test]
fn verdicts_counts_and_proofs_agree_with_the_oracle() {
    on_one_thread(|| {
        let all = u64::from(histories());
        let valid = (0..all).filter(|seed| agrees(*seed)).count() as u64;
        assert!((all / 10..all * 9 / 10).contains(&valid), "{valid} of {all} are valid");
    });
}

/// Operations that follow one another.
fn serial(operations: impl Iterator<Item = (Operation, Answer)>) -> Vec<Event> {
    let made = |(at, (operation, answer)): (u64, _)| Made {
        invoke: 2 * at,
        finish: 2 * at + 1,
        operation,
        answer: Some(answer),
    };
    events(&(0..).zip(operations).map(made).collect::<Vec<_>>())
}

fn numbered(key: u32) -> Key {
    format!("{key:04}").into_bytes()
}

fn put(key: u32) -> (Operation, Answer) {
    (Operation::Put { key: numbered(key), value: numbered(key), ttl_s: None }, Answer::Done)
}

fn scan(found: Option<u32>) -> (Operation, Answer) {
    let scan =
        Operation::Scan { start: Vec::new(), end: None, limit: 9, reverse: false, key_only: false };
    (scan, Answer::Scanned(Vec::from_iter(found.map(|key| (numbered(key), numbered(key))))))
}

fn checked(events: &[Event]) -> HistoryVerdict {
    let mut collector = Collector::new();
    for event in events {
        collector.observe(event.borrowed()).expect("well-formed");
    }
    check(&collector.finish(), &Options::default())
}

#[test]
fn a_key_of_a_queue_has_a_few_calls() {
    let clear = || (Operation::DeleteRange { start: Vec::new(), end: None }, Answer::Done);
    let verdict = checked(&serial((0..1_000).flat_map(|key| [put(key), scan(Some(key)), clear()])));
    assert_eq!(verdict.validity, Validity::Valid);
    assert!(verdict.keys.iter().all(|key| key.calls < 10));
}

#[test]
fn lost_keys_are_counted_by_every_scan_and_named_by_the_last() {
    let verdict = checked(&serial((0..1_000).map(put).chain((0..100).map(|_| scan(None)))));
    assert!(verdict.keys.iter().all(|key| key.validity == Validity::Invalid && key.calls < 10));
    assert!(verdict.findings.iter().all(|found| found.kind == checker::FindingKind::LostWrite));
    assert!(verdict.key_counts.iter().all(|count| count.missing_count() == 1_000));
    let named: Vec<usize> = verdict.key_counts.iter().map(|count| count.missing.len()).collect();
    assert_eq!(named, [vec![16; 99], vec![1_000]].concat());
    assert!(verdict.reasons[0].contains("1000 missing (0000, 0001, 0002, …)"));
}
