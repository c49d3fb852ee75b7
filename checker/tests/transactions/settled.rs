//! Transactions that are forgotten on the way, against the verdict on the whole history.

use checker::{
    AnomalyKind, Budget, Collector, Options, ReadAgain, TransactionsVerdict, Validity, check,
};
use histories::{Event, Process};

use super::made::{Act, Fate, History, KEYS, Kind, Made, State};
use super::{drawn, expected, histories};

/// One unit of the generated times: settling leaves room for events that are recorded late.
const UNIT_NS: u64 = 5_000_000_000;

fn events(history: &History) -> Vec<Event> {
    let later = |event: Event| Event { time_ns: UNIT_NS * event.time_ns, ..event };
    history.events().into_iter().map(later).collect()
}

/// The verdict, the part to read again, and the number of steps that were held at the end.
fn judged(
    mut collector: Collector,
    events: Vec<Event>,
    real_time: bool,
) -> (TransactionsVerdict, Option<ReadAgain>, usize) {
    for event in events {
        collector.push(event).expect("well-formed");
    }
    let held = collector.held_steps();
    let history = collector.finish();
    let budget = Budget { configurations: 10_000, ..Budget::default() };
    let options = Options { real_time, budget, ..Options::default() };
    let verdict = check(&history, &options);
    let again = history.read_again(&verdict, &options);
    (verdict.transactions.expect("transactions"), again, held)
}

#[test]
fn a_verdict_on_what_is_left_is_that_on_the_whole_history() {
    let (mut forgotten, mut in_vain, count) = (0, 0, histories() / 10);
    // In the last one an element of unknown outcome turns up before one that was forgotten.
    for seed in (0..count).chain([126_263]) {
        let (is_repetitive, has_stale_reads) = (seed % 3 == 1, seed % 5 == 2);
        let has_all_steps = seed % 7 == 3;
        let kind = Kind {
            is_repetitive,
            has_stale_reads,
            is_long: true,
            has_all_steps,
            ..Kind::default()
        };
        let (history, real_time) = drawn(seed, kind);
        let events = events(&history);
        let (whole, _, all) = judged(Collector::new(), events.clone(), real_time);
        let settling = Collector::settling([0, 0, 8, 30][seed as usize / 2 % 4]);
        let (mut settled, again, held) = judged(settling, events, real_time);
        if again.is_some() {
            // The second reading forgets nothing, so that its verdict is that on the whole.
            in_vain += u64::from(real_time && whole.validity == Validity::Valid);
            continue;
        }
        forgotten += u64::from(held < all);
        if whole.validity == Validity::Unknown && settled.validity == Validity::Valid {
            // Of a repeated value fewer writers are left, so that more is decided.
            assert!(
                (is_repetitive || has_all_steps) && expected(&history, real_time),
                "seed {seed}: {history}"
            );
            continue;
        }
        // A write skew is only a note. One of few may be forgotten, and another one be found.
        for skew in std::mem::replace(&mut settled.allowed, whole.allowed.clone()) {
            let shown = judged(Collector::new(), skew.counterexample.events, real_time).0;
            assert_eq!(shown.allowed.first().map(|it| it.kind), Some(skew.kind), "seed {seed}");
        }
        assert_eq!(settled, whole, "seed {seed}: {history}");
    }
    assert!(forgotten > count / 5, "{forgotten} were forgotten in part");
    assert!(in_vain < count / 50, "{in_vain} were read again in vain");
}

/// So many transactions one after the other, each of which starts before the last one commits, and
/// misses what that one writes.
fn long(count: u64) -> History {
    let made = |number: u64| {
        let saw = |key: usize| {
            let mut written = (0..number.saturating_sub(1)).rev().take(KEYS);
            let newest = written.find(|it| *it as usize % KEYS == key);
            (key, Act::Read, State(newest.map(|it| it as u8).into_iter().collect()))
        };
        let write = (number as usize % KEYS, Act::Write(number as u8), State::default());
        let (start, commit) = (2 * number + 1, 2 * number + 4);
        Made {
            invoke: 4 * start,
            finish: 4 * commit,
            fate: Fate::Committed,
            is_pessimistic: false,
            is_latest: false,
            stale: None,
            steps: (0..KEYS).map(saw).chain([write]).collect(),
            start_ts: Some(start),
            commit_ts: Some(commit),
        }
    };
    History { all: (0..count).map(made).collect(), lists: false }
}

#[test]
fn a_long_history_of_few_keys_holds_few_steps() {
    let (said, again, held) = judged(Collector::settling(100), events(&long(3_000)), true);
    assert_eq!((said.validity, said.committed, again), (Validity::Valid, 3_000, None));
    assert_eq!(said.allowed.first().map(|it| it.kind), Some(AnomalyKind::WriteSkew));
    assert!(held <= 100, "{held} steps are held");
}

/// A transaction on one key that the long history does not have, and on the next one.
fn one(number: u64, fate: Fate, steps: &[(usize, Act, &[u8])]) -> Made {
    let steps = steps.iter().map(|(key, act, saw)| (KEYS + key, *act, State(saw.to_vec())));
    let (start_ts, commit_ts) = (Some(2 * number + 1), Some(2 * number + 2));
    let (invoke, finish) = (8 * number + 4, 8 * number + 8);
    Made {
        fate,
        steps: steps.collect(),
        start_ts,
        commit_ts,
        invoke,
        finish,
        ..long(1).all.remove(0)
    }
}

/// Judges transactions on registers or lists before a long history, and after it.
fn around(before: (bool, Vec<Made>), after: (bool, Vec<Made>), settles: bool) -> (Validity, bool) {
    let of = |clients: u64, (lists, all): (bool, Vec<Made>)| {
        let client = move |it: Event| match it.process {
            Process::Client(client) => Event { process: Process::Client(clients + client), ..it },
            Process::Nemesis => it,
        };
        events(&History { all, lists }).into_iter().map(client)
    };
    let mut between = long(300).all;
    for made in &mut between {
        made.invoke += 80;
        made.finish += 80;
        made.start_ts = made.start_ts.map(|ts| ts + 20);
        made.commit_ts = made.commit_ts.map(|ts| ts + 20);
    }
    let all = of(1_000, before).chain(of(0, (false, between))).chain(of(2_000, after)).collect();
    let collector = if settles { Collector::settling(100) } else { Collector::new() };
    let (said, again, _) = judged(collector, all, true);
    (said.validity, again == Some(ReadAgain::Everything))
}

#[test]
fn what_is_forgotten_still_counts() {
    use Act::{Read, Write};
    use Fate::{Committed, Unknown};
    let write = |number, fate, value| one(number, fate, &[(0, Write(value), &[][..])]);
    let read = |number, saw: &[u8]| one(number, Committed, &[(0, Read, saw)]);
    let cases = [
        (
            "a key becomes a list",
            Validity::Unknown,
            false,
            vec![write(0, Committed, 1), read(1, &[1])],
            true,
            vec![write(400, Committed, 2)],
        ),
        (
            "an element is appended again",
            Validity::Unknown,
            true,
            vec![write(0, Committed, 1), read(1, &[1])],
            true,
            vec![write(400, Committed, 1)],
        ),
        (
            "half of a transaction was missed before",
            Validity::Invalid,
            false,
            vec![
                one(0, Unknown, &[(0, Write(1), &[]), (1, Write(1), &[])]),
                write(1, Committed, 2),
                one(2, Committed, &[(1, Read, &[])]),
            ],
            false,
            vec![one(400, Committed, &[(0, Read, &[2]), (1, Read, &[1])])],
        ),
        (
            "elements of unknown outcome stand before others that nobody read for long",
            Validity::Valid,
            true,
            vec![
                write(0, Committed, 1),
                write(1, Unknown, 2),
                write(2, Unknown, 3),
                write(3, Committed, 4),
            ],
            true,
            vec![read(400, &[1, 2, 3, 4])],
        ),
    ];
    for (name, expected, lists, before, lists_after, after) in cases {
        let (before, after) = ((lists, before), (lists_after, after));
        let whole = around(before.clone(), after.clone(), false);
        assert_eq!(whole, (expected, false), "{name}");
        let is_valid = expected == Validity::Valid;
        let settled = around(before, after, true);
        assert_eq!((settled.0 == Validity::Valid, settled.1), (is_valid, !is_valid), "{name}");
    }
}

#[test]
fn transactions_that_are_recorded_too_late_are_judged_with_the_whole_history() {
    for fate in [Fate::Committed, Fate::Unknown, Fate::Failed] {
        let mut late = long(1).all[0].clone();
        // Nothing but its place in the file is odd.
        late.steps = vec![(KEYS, Act::Write(0), State::default())];
        (late.fate, late.commit_ts) = (fate, Some(5));
        let late = events(&History { all: vec![late], lists: false });
        let late = late.into_iter().map(|it| Event { process: Process::Client(1_000), ..it });
        let all = events(&long(300)).into_iter().chain(late).collect();
        let (_, again, _) = judged(Collector::settling(100), all, false);
        let expected = (fate != Fate::Failed).then_some(ReadAgain::Everything);
        assert_eq!(again, expected, "{fate:?}");
    }
}
