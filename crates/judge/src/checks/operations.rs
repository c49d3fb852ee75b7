//! The checker's verdict on the clients' operations, as findings.
//!
//! Thousands of keys may fail alike. One finding stands for all of one name on one kind of key.

use crate::checks::{
    check::{OfFacts, Outcome},
    key_kind::KeyKind,
};
use checker::{AnomalyKind, FindingKind, HistoryVerdict, KeyCount, OperationCounts, Validity};
use findings::{Finding, Kind, Subject};
use histories::jsonl::Text;
use std::collections::BTreeSet;

/// The name of the check of the clients' operations.
pub const OPERATIONS: &str = "operations";

pub(crate) const CHECK: OfFacts = OfFacts {
    name: OPERATIONS,
    obliged: |_| None,
    outcome: |facts| {
        let OperationCounts { ok, fail, info } = facts.checked.operations;
        Outcome::of(findings(facts.checked)).covering("operations", ok + fail + info)
    },
};

/// Returns the findings of the checker's verdict.
pub fn findings(checked: &HistoryVerdict) -> Vec<Finding> {
    let mut earliest: Vec<(Option<KeyKind>, Finding)> = Vec::new();
    for (key, finding) in wrong(checked) {
        let kind = key.map(KeyKind::of);
        let finding = finding.about(key.map(|it| Subject::Key(it.to_string())));
        match earliest.iter_mut().find(|(of, it)| *of == kind && it.name == finding.name) {
            Some((_, first)) if finding.at_ns < first.at_ns => *first = finding,
            Some(_) => {}
            None => earliest.push((kind, finding)),
        }
    }
    let mut all: Vec<Finding> = earliest.into_iter().map(|(_, finding)| finding).collect();
    // A verdict on parts, or one that lists no keys, has only its validity.
    if all.is_empty() && checked.validity == Validity::Invalid {
        all.push(Finding::new(Kind::NoOrder, "no order", "the operations have no valid order"));
    }
    let key = checked.keys.iter().find(|key| key.validity == Validity::Unknown);
    let undecided = key.and_then(|key| Some(format!("key {}: {}", key.key, key.reason.as_ref()?)));
    let undecided = undecided.or_else(|| checked.transactions.as_ref()?.undecided.clone());
    if undecided.is_some() || checked.validity == Validity::Unknown {
        let sentence = undecided.unwrap_or_else(|| "the operations were not decided".into());
        all.push(Finding::new(Kind::Inconclusive, "undecided operations", sentence));
    }
    all.into_iter().map(named).collect()
}

fn named(mut finding: Finding) -> Finding {
    OPERATIONS.clone_into(&mut finding.check);
    finding
}

/// Returns every anomaly, with its key if it has one.
pub(crate) fn wrong(checked: &HistoryVerdict) -> impl Iterator<Item = (Option<&Text>, Finding)> {
    let named = checked.findings.iter().map(|it| {
        let finding = Finding::new(kind_of(it.kind), it.kind.to_string(), &it.sentence);
        (Some(&it.key), finding.at(Some(it.invoke_ns)))
    });
    let explained: BTreeSet<&Text> = checked.findings.iter().map(|it| &it.key).collect();
    let invalid = checked.keys.iter().filter(|it| it.validity == Validity::Invalid);
    let unnamed = invalid.filter(move |it| !explained.contains(&it.key)).map(|it| {
        let sentence = it.reason.clone().unwrap_or_default();
        (Some(&it.key), Finding::new(Kind::NoOrder, "no order", sentence))
    });
    let contradictions = checked.contradictions.iter().map(|it| {
        Finding::new(Kind::Contradiction, "contradiction", &it.sentence).at(Some(it.finish_ns))
    });
    let anomalies = checked.transactions.iter().flat_map(|it| &it.anomalies).map(|it| {
        Finding::new(Kind::Isolation, it.kind.to_string(), &it.counterexample.sentence)
            .distinguished_by(&family(it.kind))
    });
    let scans = checked.key_counts.iter().flat_map(of_scan);
    named.chain(scans).chain(unnamed).chain(contradictions.chain(anomalies).map(|it| (None, it)))
}

fn of_scan(scan: &KeyCount) -> impl Iterator<Item = (Option<&Text>, Finding)> {
    let all = [
        (Kind::MissingKey, "missing key", "missed", &scan.missing),
        (Kind::UnexpectedKey, "unexpected key", "returned the absent key", &scan.unexpected),
    ];
    all.into_iter().filter_map(|(kind, name, verb, keys)| {
        let finding = Finding::new(kind, name, format!("a scan {verb} {}", keys.first()?));
        Some((keys.first(), finding.at(Some(scan.invoke_ns))))
    })
}

/// Returns the kind of finding that one of the checker's names belongs to.
pub(crate) fn kind_of(name: FindingKind) -> Kind {
    match name {
        FindingKind::Phantom => Kind::PhantomValue,
        FindingKind::Dirty => Kind::FailedWriteObserved,
        FindingKind::LostUpdate => Kind::LostUpdate,
        FindingKind::LostWrite
        | FindingKind::Resurrected
        | FindingKind::StaleRead
        | FindingKind::NonMonotonicRead => Kind::OldValue,
    }
}

/// The name of a read that missed a commit depends on the transactions that happened to run.
fn family(anomaly: AnomalyKind) -> String {
    use AnomalyKind::{LongFork, NoOrder, PhantomRead, ReadSkew, RealTime, StaleRead};
    match anomaly {
        ReadSkew | LongFork | StaleRead | RealTime | PhantomRead | NoOrder => {
            "missed-commit".into()
        }
        other => other.name(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn named(kind: &str, key: &str, invoke_ns: u64) -> checker::Finding {
        let finding = json!({
            "kind": kind, "key": key, "invoke_ns": invoke_ns, "sentence": "", "operations": [], "faults": []
        });
        serde_json::from_value(finding).expect("a finding")
    }

    fn key(name: &str, validity: &str) -> checker::KeyVerdict {
        let key = json!({
            "key": name, "validity": validity, "decided_by": "search", "explored": 0, "calls": 0, "reason": "why"
        });
        serde_json::from_value(key).expect("a key")
    }

    #[test]
    fn the_earliest_finding_stands_for_its_name_on_each_kind_of_key() {
        let checked = HistoryVerdict {
            validity: Validity::Invalid,
            findings: vec![
                named("stale-read", "register:1", 7),
                named("stale-read", "register:2", 5),
                named("stale-read", "register:3", 5),
                named("stale-read", "register:4", 6),
                named("lost-write", "register:5", 1),
                named("stale-read", "usertable:user1", 9),
            ],
            keys: vec![key("register:1", "invalid"), key("a", "invalid"), key("b", "valid")],
            ..HistoryVerdict::default()
        };
        let found = findings(&checked);
        let found: Vec<_> = found.iter().map(|it| (&*it.name, json!(it.subject))).collect();
        let expected = [
            ("stale read", "register:2"),
            ("lost write", "register:5"),
            ("stale read", "usertable:user1"),
            ("no order", "a"),
        ];
        assert_eq!(found, expected.map(|(name, key)| (name, json!({ "key": key }))));
    }

    #[test]
    fn every_verdict_that_is_not_valid_has_a_finding() {
        let scan = json!({
            "event": 0, "invoke_ns": 0, "finish_ns": 0, "count": 0, "certainly_present": 0,
            "possibly_present": 0, "missing": ["a"], "unexpected": ["b"]
        });
        let scans = vec![serde_json::from_value(scan).expect("a scan")];
        let of = |validity| HistoryVerdict { validity, ..HistoryVerdict::default() };
        let undecided = vec![key("a", "valid"), key("b", "unknown")];
        for (checked, expected) in [
            (of(Validity::Valid), &[][..]),
            (of(Validity::Unknown), &[Kind::Inconclusive]),
            (of(Validity::Invalid), &[Kind::NoOrder]),
            (
                HistoryVerdict { keys: undecided, ..of(Validity::Invalid) },
                &[Kind::NoOrder, Kind::Inconclusive],
            ),
            (
                HistoryVerdict { key_counts: scans, ..of(Validity::Invalid) },
                &[Kind::MissingKey, Kind::UnexpectedKey],
            ),
        ] {
            assert_eq!(findings(&checked).iter().map(|it| it.kind).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn a_missed_commit_is_one_bug_whatever_its_name() {
        assert_eq!(family(AnomalyKind::ReadSkew), family(AnomalyKind::StaleRead));
        assert_eq!(family(AnomalyKind::LostUpdate), "lost-update");
    }
}
