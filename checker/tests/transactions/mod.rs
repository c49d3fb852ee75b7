//! Transactions against an exhaustive oracle: up to five of them, on three keys, through the same
//! interface as in the binary, events in and verdict out.

#![allow(clippy::disallowed_methods)] // Tests may look at the environment; the checker may not.

mod gaps;
mod made;
mod oracle;
mod partial;
mod ranges;
mod settled;

use checker::{
    Collector, Options, ProofLine, TransactionsProof, TransactionsVerdict, Validity, check, prove,
};
use histories::{Event, What};
use made::{History, Kind};
use oracle::{Demands, has_an_order};
use rand::{SeedableRng, seq::SliceRandom};
use rand_chacha::ChaCha8Rng;
use verifier::{Calls, Kind as Proved, verify};

fn histories() -> u64 {
    let set = std::env::var("CHECKER_HISTORIES");
    set.ok().map_or(20_000, |number| number.parse().expect("a number of histories"))
}

fn judged(events: Vec<Event>, real_time: bool) -> TransactionsVerdict {
    let mut collector = Collector::new();
    for event in events {
        collector.push(event).expect("well-formed");
    }
    let options = Options { real_time, ..Options::default() };
    check(&collector.finish(), &options).transactions.expect("transactions")
}

fn drawn(seed: u64, kind: Kind) -> (History, bool) {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    (made::draw(&mut random, kind), !seed.is_multiple_of(4))
}

fn expected(history: &History, real_time: bool) -> bool {
    has_an_order(history, Demands { real_time, timestamps: true, keeps_ties: false })
}

/// Returns true if a verdict on a history with deletes or repeated values is right.
fn agrees(history: &History, real_time: bool, validity: Validity) -> bool {
    match validity {
        Validity::Valid => expected(history, real_time),
        Validity::Invalid => {
            !has_an_order(history, Demands { real_time, timestamps: true, keeps_ties: true })
        }
        Validity::Unknown => false,
    }
}

#[test]
fn scans_inserts_locks_and_latest_reads_are_checked_as_the_oracle_checks_them() {
    let (mut valid, count) = (0, histories() / 2);
    for seed in 0..count {
        let kind = Kind { has_all_steps: true, has_stale_reads: seed % 5 == 0, ..Kind::default() };
        let (history, real_time) = drawn(seed, kind);
        let said = judged(history.events(), real_time);
        assert!(agrees(&history, real_time, said.validity), "seed {seed}: {history}\n{said:#?}");
        valid += u64::from(said.validity == Validity::Valid);
    }
    assert!((count / 5..count * 9 / 10).contains(&valid), "{valid} are valid");
}

#[test]
fn transactions_are_judged_as_the_oracle_judges_them() {
    let mut valid = 0;
    for seed in 0..histories() {
        let (history, real_time) = drawn(seed, Kind::default());
        let is_valid = expected(&history, real_time);
        let said = judged(history.events(), real_time);
        let expected = if is_valid { Validity::Valid } else { Validity::Invalid };
        assert_eq!(said.validity, expected, "seed {seed}: {history}\n{said:#?}");
        valid += u64::from(is_valid);
    }
    // Both verdicts are frequent.
    assert!((histories() / 5..histories() * 4 / 5).contains(&valid), "{valid} are valid");
}

#[test]
fn stale_reads_are_judged_as_the_oracle_judges_them() {
    let mut valid = 0;
    for seed in 0..histories() / 2 {
        let (history, real_time) = drawn(seed, Kind { has_stale_reads: true, ..Kind::default() });
        let is_valid = expected(&history, real_time);
        let said = judged(history.events(), real_time);
        let expected = if is_valid { Validity::Valid } else { Validity::Invalid };
        assert_eq!(said.validity, expected, "seed {seed}: {history}\n{said:#?}");
        valid += u64::from(is_valid);
    }
    assert!((histories() / 10..histories() * 4 / 10).contains(&valid), "{valid} are valid");
}

#[test]
fn removals_and_repeated_values_are_judged_as_the_oracle_judges_them() {
    // The last ones: one locks a key that it found absent, and another one writes it meanwhile; one
    // locks a key at the very time at which another one commits it.
    for seed in (0..histories() / 4).chain([103_437, 725_465]) {
        let (history, real_time) = drawn(seed, Kind { is_repetitive: true, ..Kind::default() });
        let said = judged(history.events(), real_time);
        assert!(agrees(&history, real_time, said.validity), "seed {seed}: {history}\n{said:#?}");
    }
}

#[test]
fn every_counterexample_is_wrong_by_itself_and_nothing_in_it_is_too_much() {
    // Two transactions of the last one differ in nothing and end at one time.
    for seed in (0..histories() / 20).chain([19_151]) {
        let (history, real_time) = drawn(seed, Kind::default());
        for found in judged(history.events(), real_time).anomalies {
            let (kind, found) = (found.kind, found.counterexample);
            assert!(!found.may_be_smaller, "seed {seed}, {kind}: {found:#?}");
            let again = judged(found.events.clone(), real_time);
            assert_eq!(again.validity, Validity::Invalid, "seed {seed}: {found:#?}");
            assert_eq!(again.anomalies[0].kind, kind, "seed {seed}: {found:#?}");
            // A drawing shows whole lists, and the events only the elements that matter.
            let again = &again.anomalies[0].counterexample;
            assert_eq!(again.operations.len(), found.operations.len(), "seed {seed}");
            assert!(history.lists || again.drawing == found.drawing, "seed {seed}: {found:#?}");
        }
    }
}

#[test]
fn every_counterexample_with_scans_and_inserts_is_wrong_by_itself() {
    let (mut all, mut unexplained) = (0, 0);
    for seed in 0..histories() / 10 {
        let (history, real_time) = drawn(seed, Kind { has_all_steps: true, ..Kind::default() });
        for found in judged(history.events(), real_time).anomalies {
            let found = found.counterexample;
            all += 1;
            unexplained += u64::from(found.may_be_smaller);
            let again = judged(found.events.clone(), real_time).validity;
            assert!(found.may_be_smaller || again == Validity::Invalid, "seed {seed}: {found:#?}");
        }
    }
    assert!(unexplained * 100 < all, "{unexplained} of {all} are not minimal");
}

/// The verifier's answer to a proof of a history's transactions.
fn verified(history: &History, proof: TransactionsProof) -> Result<Option<Proved>, String> {
    let mut calls = Calls::default();
    history.events().iter().for_each(|event| calls.push(event.borrowed()));
    let line = ProofLine::Transactions { transactions: proof };
    let line = serde_json::to_string(&line).expect("JSON");
    verify(calls, std::iter::once(Ok(line)))
        .map(|proved| proved.transactions)
        .map_err(|error| error.to_string())
}

#[test]
fn proofs_hold_and_nothing_proves_the_opposite() {
    let (mut unproved, all) = (0, histories() / 4);
    // The last ones: one of unknown outcome commits between two starts at one timestamp;
    // one of unknown outcome locks; only timestamps are wrong; commits at one time;
    // a read that would say something else without an append before it.
    for seed in (0..all).chain([51_638, 105_607, 106_624, 114_058, 328_182, 554_150]) {
        let (is_repetitive, has_stale_reads) = (seed % 3 == 1, seed % 3 == 2);
        let has_all_steps = seed < all && seed % 5 < 2;
        let kind = Kind { is_repetitive, has_stale_reads, has_all_steps, ..Kind::default() };
        let (history, real_time) = drawn(seed, kind);
        let mut collector = Collector::new();
        for event in history.events() {
            collector.push(event).expect("well-formed");
        }
        let options = Options { real_time, ..Options::default() };
        let whole = collector.finish();
        let verdict = check(&whole, &options);
        let proofs = prove(&whole, &verdict, &options);
        let [ProofLine::Transactions { transactions: proof }] = &proofs[..] else {
            panic!("one line: {proofs:?}");
        };
        let said = verified(&history, proof.clone());
        let proved = said.unwrap_or_else(|no| panic!("seed {seed}: {no}: {proof:?}\n{history}"));
        let said = verdict.transactions.expect("transactions");
        let validity = said.validity;
        let opposite = |proof| {
            let proved = verified(&history, proof);
            assert!(proved.is_err(), "seed {seed}: {proved:?}: {history}\n{said:#?}");
        };
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let invoked = |event: &Event| matches!(event.what, What::Invoke(_));
        let events = history.events().into_iter().filter(invoked);
        let events: Vec<u64> = events.map(|event| event.index).collect();
        if proved == Some(Proved::Unproved) {
            unproved += u64::from(!is_repetitive && !has_stale_reads && !has_all_steps);
        } else if !real_time {
            // Proofs that there is no order are about real time, too.
        } else if validity == Validity::Valid {
            for event in &events {
                opposite(TransactionsProof::UnexplainedRead(*event));
            }
            opposite(TransactionsProof::NoOrder(events));
        } else {
            let mut moments = [&events[..], &events[..]].concat();
            for _ in 0..20 {
                moments.shuffle(&mut random);
                opposite(TransactionsProof::Order(moments.clone()));
            }
        }
    }
    assert!(unproved < all / 100, "{unproved} are without a proof");
}
