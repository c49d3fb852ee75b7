//! With one read of a correct history made wrong, an explanation marks an operation of the conflict,
//! and marks the altered one whenever that is impossible given the writes alone.

use std::fmt::Write;

use checker::{Collector, FindingRole, HistoryVerdict, Options, Validity, check};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const HISTORIES: u64 = 600;
const OPERATIONS: usize = 12;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Workload {
    Register,
    RepeatedRegister,
    Transactions,
    Lists,
}

/// A key with the value that is written, or with the values that were read.
#[derive(Debug, Clone)]
enum Step {
    Write(usize, u32),
    Read(usize, Vec<u32>),
}

/// Operations in the order in which they took effect, each with its times.
type History = Vec<([usize; 2], Vec<Step>)>;

fn correct(random: &mut ChaCha8Rng, workload: Workload) -> History {
    let is_single = matches!(workload, Workload::Register | Workload::RepeatedRegister);
    let (mut state, mut next) = ([Vec::new(), Vec::new()], 0);
    let operation = |at: usize| {
        let steps = (0..if is_single { 1 } else { random.random_range(1..=3) }).map(|_| {
            let key = if is_single { 0 } else { random.random_range(0..2) };
            if random.random() {
                return Step::Read(key, state[key].clone());
            }
            next += 1;
            let value = if workload == Workload::RepeatedRegister { 1 + next % 3 } else { next };
            if workload != Workload::Lists {
                state[key].clear();
            }
            state[key].push(value);
            Step::Write(key, value)
        });
        let steps = steps.collect();
        let [before, after] = [(); 2].map(|()| random.random_range(1..25));
        ([100 + 10 * at - before, 100 + 10 * at + after], steps)
    };
    (0..OPERATIONS).map(operation).collect()
}

/// Alters one read, and returns its operation.
fn alter(random: &mut ChaCha8Rng, history: &mut History, workload: Workload) -> Option<usize> {
    let at = random.random_range(0..OPERATIONS);
    let seen = history[at].1.iter_mut().find_map(|step| match step {
        Step::Read(_, seen) => Some(seen),
        Step::Write(..) => None,
    })?;
    let value = random.random_range(0..if workload == Workload::RepeatedRegister { 4 } else { 10 });
    match (workload, random.random_range(0..3)) {
        (Workload::Lists, 0) => seen.truncate(seen.len() / 2),
        (Workload::Lists, 1) => seen.reverse(),
        (Workload::Lists, _) => seen.push(value + 1),
        _ => *seen = Vec::from_iter((value > 0).then_some(value)),
    }
    Some(at)
}

/// The verdict, and the event that invoked each operation. Clients are numbered as operations are.
fn judged(history: &History, workload: Workload) -> (HistoryVerdict, Vec<u64>) {
    let halves = history.iter().enumerate();
    let mut halves: Vec<_> = halves
        .flat_map(|(at, (times, _))| [(times[0], "invoke", at), (times[1], "ok", at)])
        .collect();
    halves.sort_unstable();
    let (mut text, mut events) = (String::new(), vec![0; history.len()]);
    let words = |seen: &[u32]| seen.iter().map(u32::to_string).collect::<Vec<_>>().join(" ");
    let value = |seen: &[u32]| if seen.is_empty() { "nil".to_owned() } else { words(seen) };
    let step = |step: &Step| match (workload, step) {
        (Workload::Lists, Step::Write(key, new)) => format!("[:append {key} {new}]"),
        (Workload::Lists, Step::Read(key, seen)) => format!("[:r {key} [{}]]", words(seen)),
        (Workload::Transactions, Step::Write(key, new)) => format!("[:w {key} {new}]"),
        (Workload::Transactions, Step::Read(key, seen)) => format!("[:r {key} {}]", value(seen)),
        (_, Step::Write(_, new)) => format!(":write {new}"),
        (_, Step::Read(_, seen)) => format!(":read {}", value(seen)),
    };
    halves.retain(|(.., at)| !history[*at].1.is_empty());
    for (event, (_, kind, at)) in (0..).zip(halves) {
        if kind == "invoke" {
            events[at] = event;
        }
        let steps: String = history[at].1.iter().map(step).collect();
        let steps = if steps.starts_with('[') { format!(":txn [{steps}]") } else { steps };
        writeln!(text, "{at} :{kind} {steps}").expect("memory");
    }
    let mut collector = Collector::new();
    for event in histories::import::read_text_log(&text, None).events {
        collector.push(event.expect("well-formed")).expect("well-formed");
    }
    (check(&collector.finish(), &Options::default()), events)
}

#[test]
fn the_mark_is_in_the_conflict_and_on_the_altered_read_if_that_alone_is_impossible() {
    use Workload::{Lists, Register, RepeatedRegister, Transactions};
    for workload in [Register, RepeatedRegister, Transactions, Lists] {
        let mut impossible = 0;
        for seed in 0..HISTORIES {
            let mut random = ChaCha8Rng::seed_from_u64(seed);
            let mut history = correct(&mut random, workload);
            let Some(altered) = alter(&mut random, &mut history, workload) else { continue };
            let (verdict, events) = judged(&history, workload);
            if verdict.validity != Validity::Invalid {
                continue;
            }
            let of = format!("{workload:?}, seed {seed}, event {}", events[altered]);
            let found = match &verdict.transactions {
                Some(transactions) => &transactions.ranked()[0].counterexample,
                None => verdict.keys[0].counterexample.as_ref().expect("a counterexample"),
            };
            let marked = found.about.unwrap_or_else(|| panic!("{of}: no mark: {found:#?}"));
            assert!(found.operations.contains(&marked), "{of}: {found:#?}");
            assert!(found.operations.contains(&events[altered]), "{of}: {found:#?}");
            assert_eq!(found.drawing.concat().matches('✗').count(), 1, "{of}: {found:#?}");
            for (_, (_, steps)) in history.iter_mut().enumerate().filter(|it| it.0 != altered) {
                steps.retain(|step| matches!(step, Step::Write(..)));
            }
            if judged(&history, workload).0.validity == Validity::Invalid {
                impossible += 1;
                assert_eq!(
                    marked, events[altered],
                    "{of}: {} {:#?}",
                    found.sentence, found.drawing
                );
                // The summary shows the first finding if there is one.
                let first = verdict.findings.first();
                let observer = first.and_then(|it| it.participant(FindingRole::Observer));
                assert!(observer.is_none_or(|it| it.operation == marked), "{of}: {first:#?}");
            }
        }
        assert!(impossible > HISTORIES / 20, "{workload:?}: only {impossible} are impossible");
    }
}
