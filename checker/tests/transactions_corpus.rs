//! The corpus of transactions with known verdicts, each under the name of its anomaly.

#![allow(clippy::disallowed_methods)] // The ban on files is for the checker, not for its tests.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::PathBuf;

use checker::{AnomalyKind, Collector, Options, TransactionsVerdict, Validity, check};
use histories::{Event, ReadOptions, source};
use serde::Deserialize;

const HISTORIES_MIN: usize = 60;

#[derive(Deserialize)]
struct Expected {
    verdict: Validity,
    why: String,
    anomaly: Option<AnomalyKind>,
    /// The second one, if there is one.
    then: Option<AnomalyKind>,
    allowed: Option<AnomalyKind>,
}

fn corpus() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../histories/transactions")
}

fn expected() -> BTreeMap<String, Expected> {
    let text = std::fs::read_to_string(corpus().join("EXPECTED.toml")).expect("an EXPECTED.toml");
    toml::from_str(&text).expect("a table for each history")
}

fn judged(name: &str) -> TransactionsVerdict {
    let mut collector = Collector::new();
    let opened = source::open(&corpus().join(name), ReadOptions::default()).expect("a history");
    let visited = opened.visit(|event| {
        collector.observe(event).expect("well-formed");
        Ok::<(), histories::ReadError>(())
    });
    visited.unwrap_or_else(|error| panic!("{name}: {error}"));
    check(&collector.finish(), &Options::default()).transactions.expect("transactions")
}

#[test]
fn every_history_has_a_verdict_and_every_verdict_a_history() {
    let files = std::fs::read_dir(corpus()).expect("the corpus");
    let files =
        files.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned());
    let files: BTreeSet<String> = files.filter(|name| name != "EXPECTED.toml").collect();
    assert_eq!(files, expected().into_keys().collect());
    assert!(files.len() >= HISTORIES_MIN);
}

#[test]
fn each_is_judged_as_expected_and_called_by_its_name() {
    let mut mismatches = Vec::new();
    let mut reported = BTreeSet::new();
    for (name, Expected { verdict, why, anomaly, then, allowed }) in expected() {
        let said = judged(&name);
        let first = |all: &[checker::Anomalous]| all.first().map(|it| it.kind);
        let (found, skew) = (first(&said.anomalies), first(&said.allowed));
        let second = said.anomalies.get(1).map(|it| it.kind);
        if (said.validity, found, second, skew) != (verdict, anomaly, then, allowed) {
            let sentences = said.anomalies.iter().map(|it| it.counterexample.sentence.as_str());
            let sentences: Vec<&str> = sentences.collect();
            mismatches.push(format!(
                "{name}: {} {found:?} {second:?} {skew:?} {:?}, but {verdict} {anomaly:?} {then:?} {allowed:?}: {why}: {sentences:?}",
                said.validity, said.undecided
            ));
        }
        reported.extend(found.into_iter().chain(skew));
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    assert_eq!(reported, BTreeSet::from(AnomalyKind::ALL));
}

#[test]
fn the_cycle_of_an_anomaly_is_closed_and_has_the_edges_of_its_kind() {
    use checker::DependencyKind::{RealTime, Rw, Ww};
    for (name, _) in expected() {
        let said = judged(&name);
        for checker::Anomalous { kind, cycle, .. } in said.anomalies.iter().chain(&said.allowed) {
            let next = cycle.iter().cycle().skip(1);
            assert!(cycle.iter().zip(next).all(|(it, next)| it.to == next.from), "{name}");
            let count = |kind| cycle.iter().filter(|it| it.kind == kind).count();
            let fits = match kind {
                AnomalyKind::DirtyWrite => count(Ww) >= 2 && count(Ww) == cycle.len(),
                AnomalyKind::CircularFlow => !cycle.is_empty() && count(Rw) == 0,
                AnomalyKind::ReadSkew => count(Rw) == 1,
                AnomalyKind::LostUpdate => count(Rw) >= 1,
                AnomalyKind::StaleRead => count(Rw) == 1 && count(RealTime) >= 1,
                AnomalyKind::LongFork | AnomalyKind::WriteSkew => count(Rw) >= 2,
                _ => true,
            };
            assert!(fits, "{name}: {kind}: {cycle:?}");
        }
    }
}

#[test]
fn every_counterexample_is_a_history_that_is_judged_like_the_whole() {
    for (name, _) in expected().into_iter().filter(|(_, it)| it.verdict == Validity::Invalid) {
        let said = judged(&name);
        for anomalous in &said.anomalies {
            let events: Vec<Event> = anomalous.counterexample.events.clone();
            let mut collector = Collector::new();
            for event in events {
                collector.push(event).expect("well-formed");
            }
            let again = check(&collector.finish(), &Options::default()).transactions;
            let again = again.expect("transactions");
            assert_eq!(again.anomalies.first().map(|it| it.kind), Some(anomalous.kind), "{name}");
        }
    }
}

#[test]
fn an_incompatible_order_in_a_long_history_is_shown_by_four_transactions() {
    let mut text = String::new();
    let mut call = |process: u32, request: &str, seen: &str| {
        for (kind, steps) in [("invoke", request), ("ok", seen)] {
            // Writing into a string cannot fail.
            let _ =
                writeln!(text, "{{:process {process}, :type :{kind}, :f :txn, :value {steps}}}");
        }
    };
    for value in 10..1_000 {
        // All lists are read now and then, so that whoever is in it needs many others.
        let steps = format!("[[:append {} {value}]]", value % 7);
        call(0, &steps, &steps);
    }
    for (value, seen) in [(1, "[1]"), (2, "[2]")] {
        call(value, &format!("[[:append :x {value}]]"), &format!("[[:append :x {value}]]"));
        call(3, "[[:r :x nil]]", &format!("[[:r :x {seen}]]"));
    }
    let mut collector = Collector::new();
    for event in histories::import::read_edn(&text, None).events {
        collector.push(event.expect("well-formed")).expect("well-formed");
    }
    let said = check(&collector.finish(), &Options::default()).transactions.expect("transactions");
    let first = &said.anomalies[0];
    assert_eq!(first.kind, AnomalyKind::IncompatibleOrder);
    assert_eq!(first.counterexample.events.len(), 8, "{first:#?}");
    assert!(!first.counterexample.may_be_smaller);
}
