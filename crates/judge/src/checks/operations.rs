//! The checker's verdict on the clients' operations, as findings.
//!
//! Thousands of keys may fail alike. One finding stands for all of one name on one kind of key.

use crate::check::{OfFacts, Outcome};
use checker::{AnomalyKind, FindingKind, KeyCount, Validity, Verdict};
use findings::{Finding, Kind, Subject};
use histories::jsonl::Text;
use std::collections::BTreeSet;

/// The name of this check. Its reasons are the checker's own.
pub const NAME: &str = "operations";

pub(crate) const CHECK: OfFacts = OfFacts {
    name: NAME,
    obliged: |_| None,
    outcome: |facts| {
        let checked = &facts.judgement.checked;
        let counts = checked.operations;
        Outcome::of(findings(checked)).covering("operations", counts.ok + counts.fail + counts.info)
    },
};

/// Returns the findings of the checker's verdict.
pub fn findings(checked: &Verdict) -> Vec<Finding> {
    let mut all: Vec<Finding> = Vec::new();
    for finding in wrong(checked) {
        let alike =
            |it: &&mut Finding| it.name == finding.name && key_kind(it) == key_kind(&finding);
        match all.iter_mut().find(alike) {
            Some(first) if finding.at_ns < first.at_ns => *first = finding,
            Some(_) => {}
            None => all.push(finding),
        }
    }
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
    NAME.clone_into(&mut finding.check);
    finding
}

fn wrong(checked: &Verdict) -> impl Iterator<Item = Finding> {
    let named = checked.findings.iter().map(|it| {
        Finding::new(kind_of(it.kind), it.kind.to_string(), &it.sentence)
            .about(Some(subject(&it.key)))
            .at(Some(it.invoke_ns))
    });
    let explained: BTreeSet<&Text> = checked.findings.iter().map(|it| &it.key).collect();
    let invalid = checked.keys.iter().filter(|it| it.validity == Validity::Invalid);
    let unnamed = invalid.filter(move |it| !explained.contains(&it.key)).map(|it| {
        Finding::new(Kind::NoOrder, "no order", it.reason.clone().unwrap_or_default())
            .about(Some(subject(&it.key)))
    });
    let contradictions = checked.contradictions.iter().map(|it| {
        Finding::new(Kind::Contradiction, "contradiction", &it.sentence).at(Some(it.finish_ns))
    });
    let anomalies = checked.transactions.iter().flat_map(|it| &it.anomalies).map(|it| {
        Finding::new(Kind::Isolation, it.kind.to_string(), &it.counterexample.sentence)
            .distinguished_by(&family(it.kind))
    });
    let scans = checked.key_counts.iter().flat_map(of_scan);
    named.chain(scans).chain(unnamed).chain(contradictions).chain(anomalies)
}

fn of_scan(scan: &KeyCount) -> impl Iterator<Item = Finding> {
    let of = |kind, name, verb, key: Option<&Text>| {
        let finding = Finding::new(kind, name, format!("a scan {verb} {}", key?));
        Some(finding.about(key.map(subject)).at(Some(scan.invoke_ns)))
    };
    let missing = of(Kind::MissingKey, "missing key", "missed", scan.missing.first());
    let unexpected = of(
        Kind::UnexpectedKey,
        "unexpected key",
        "returned the absent key",
        scan.unexpected.first(),
    );
    missing.into_iter().chain(unexpected)
}

fn subject(key: &Text) -> Subject {
    Subject::Key(key.to_string())
}

/// Returns the kind of finding that one of the checker's names belongs to.
pub fn kind_of(name: FindingKind) -> Kind {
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

/// Returns the kind of a finding's key in words. Every key may have a prefix of the user's.
pub(crate) fn key_kind(finding: &Finding) -> Option<&'static str> {
    let Some(Subject::Key(key)) = &finding.subject else { return None };
    Some(if key.contains(&*String::from_utf8_lossy(plan::key_range::ONE_MORE)) {
        "the extra key"
    } else if key.contains("usertable:user") {
        "a YCSB key"
    } else if key.contains("register:") {
        "a register key"
    } else {
        "another key"
    })
}
