//! Histories in which only some transactions have timestamps.

use checker::{
    Budget, Collector, Options, ProofLine, RangeDetail, TransactionsProof, Validity, check, prove,
};
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use verifier::Kind as Proved;

use super::made::{History, Kind};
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
