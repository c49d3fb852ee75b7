//! Histories in which only some transactions have timestamps.

use checker::{
    Budget, Collector, Options, ProofLine, RangeDetail, TransactionsProof, Validity, check, prove,
};
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use verifier::Kind as Proved;

use super::made::{Act, Fate, History, KEYS, Kind, Made, State};
use super::{agrees, drawn, histories, verified};

/// Half of the histories have every kind of step, and the others repeated values or lists.
fn kind(seed: u64) -> Kind {
    Kind {
        has_all_steps: seed % 6 < 3,
        is_repetitive: matches!(seed % 6, 2..5),
        has_stale_reads: seed.is_multiple_of(5),
        ..Kind::default()
    }
}

/// Every other history keeps only the selected reads of absence, as a long one does.
fn collected(history: &History, seed: u64) -> checker::History {
    let detail = if seed % 14 < 7 { RangeDetail::Decisive } else { RangeDetail::Bounded };
    let mut collector = Collector::new().with_range_detail(detail);
    for event in history.events() {
        collector.push(event).expect("well-formed");
    }
    collector.finish()
}

#[test]
fn partial_timestamps_get_the_verdict_of_the_oracle_and_a_proof_that_holds() {
    let count = histories() / 4;
    let (mut valid, mut unproved) = (0, 0);
    for seed in 0..count {
        let (history, real_time) = drawn(seed, Kind { has_partial_timestamps: true, ..kind(seed) });
        let options = Options { real_time, counterexamples_max: 1, ..Options::default() };
        let whole = collected(&history, seed);
        let verdict = check(&whole, &options);
        assert!(
            agrees(&history, real_time, verdict.validity),
            "seed {seed}: {history}\n{verdict:#?}"
        );
        let Some(ProofLine::Transactions { transactions: proof }) =
            prove(&whole, &verdict, &options).pop()
        else {
            panic!("seed {seed} has no line for its transactions");
        };
        let proved = verified(&history, proof.clone());
        let proved = proved.unwrap_or_else(|no| panic!("seed {seed}: {no}: {proof:?}\n{history}"));
        if verdict.validity == Validity::Valid {
            assert_eq!(proved, Some(Proved::Valid), "seed {seed}: {history}");
            let all = (0..2 * history.all.len() as u64).collect();
            let opposite = verified(&history, TransactionsProof::NotInTimestampOrder(all));
            assert!(!real_time || opposite.is_err(), "seed {seed}: {history}");
            valid += 1;
        } else {
            unproved += u64::from(proved != Some(Proved::Invalid));
        }
    }
    println!("{count} histories: {valid} valid, {unproved} invalid without a proof");
    assert!((count / 5..count * 9 / 10).contains(&valid), "{valid} are valid");
    assert!(unproved < (count - valid) / 4, "{unproved} are without a proof");
}

#[test]
fn removing_timestamps_never_decides_more() {
    let (mut unknown, mut weakened) = (0, 0);
    for seed in 0..histories() / 5 {
        let (history, real_time) = drawn(seed, Kind { is_long: seed % 11 < 4, ..kind(seed) });
        let fewer = history.with_fewer_timestamps(&mut ChaCha8Rng::seed_from_u64(seed));
        let bare = history.without_timestamps();
        let verdicts = |budget| {
            let options =
                Options { real_time, budget, counterexamples_max: 0, ..Options::default() };
            [&history, &fewer, &bare].map(|it| check(&collected(it, seed), &options).validity)
        };
        let all = verdicts(Budget::default());
        for [more, less] in all.array_windows() {
            let is_right = *less == Validity::Valid || *more == Validity::Invalid;
            assert!(is_right && *more != Validity::Unknown, "seed {seed}: {all:?} {history}");
            weakened += u64::from(more != less);
        }
        // Only a budget leaves these histories undecided.
        let [with_all, with_fewer, with_none] =
            verdicts(Budget { configurations: seed % 64, ..Budget::default() });
        for more in [with_all, with_fewer] {
            let is_right = match with_none {
                Validity::Valid => more != Validity::Unknown,
                Validity::Invalid => more == Validity::Invalid,
                Validity::Unknown => true,
            };
            assert!(is_right, "seed {seed}: {more} against {with_none}: {history}");
            unknown += u64::from(more == Validity::Unknown);
        }
    }
    assert!(unknown > 0 && weakened > 0, "{unknown} are unknown, and {weakened} became valid");
}

/// A committed transaction of one step on the second key, or of one scan from the first.
fn one(span: (u64, u64), act: Act, saw: &[u8]) -> Made {
    Made {
        invoke: span.0,
        finish: span.1,
        fate: Fate::Committed,
        is_pessimistic: false,
        is_latest: act == Act::Read,
        stale: None,
        steps: vec![(usize::from(!matches!(act, Act::Scan { .. })), act, State(saw.to_vec()))],
        start_ts: None,
        commit_ts: None,
    }
}

#[test]
fn a_scan_and_a_read_at_the_maximum_timestamp_are_ordered_in_real_time() {
    let scan = |span| one(span, Act::Scan { end: KEYS, limit: 0, reverse: false }, &[]);
    let read = |span| one(span, Act::Read, &[1]);
    let put = |span| one(span, Act::Write(1), &[]);
    let delete = one((5, 100), Act::Delete, &[]);
    // The first of each pair ends before the second begins, unless it ends at 35.
    for (end, validity) in [(20, Validity::Invalid), (35, Validity::Valid)] {
        let second = u64::from(end < 30);
        let cases = [
            (vec![put((5, 100)), read((10, end)), scan((30, 40))], vec![2 + second, 0, 1]),
            (
                vec![put((1, 2)), delete.clone(), scan((10, end)), read((30, 40))],
                vec![0, 4 + second, 2, 3],
            ),
        ];
        for (all, serial) in cases {
            let history = History { all, lists: false };
            assert_eq!(check(&collected(&history, 0), &Options::default()).validity, validity);
            let order = serial.into_iter().flat_map(|event| [event; 2]).collect();
            match verified(&history, TransactionsProof::Order(order)) {
                Ok(_) => assert_eq!(validity, Validity::Valid, "{history}"),
                Err(why) => {
                    assert!(end < 30 && why.contains("order of a scan"), "{why}: {history}");
                }
            }
        }
    }
}

#[test]
fn deletes_that_time_out_long_before_they_commit_take_few_steps_each() {
    const COUNT: u64 = 1_000;
    let timed_out =
        |at| Made { fate: Fate::Unknown, ..one((2 * at, 2 * at + 1), Act::Delete, &[]) };
    let mut all: Vec<Made> = (0..COUNT).map(timed_out).collect();
    for round in 0..COUNT {
        let at = 2 * COUNT + 4 * round;
        all.push(one((at, at + 1), Act::Write(1), &[]));
        all.push(Made { is_latest: false, ..one((at + 2, at + 3), Act::Read, &[]) });
    }
    let budget = Budget { configurations: 400 * COUNT, ..Budget::default() };
    let options = Options { budget, ..Options::default() };
    let history = collected(&History { all, lists: false }, 0);
    assert_eq!(check(&history, &options).validity, Validity::Valid);
}
