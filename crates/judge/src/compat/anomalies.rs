//! Summarizes a judgement coarsely enough to compare runs: kinds of keys, and classes of anomalies.
//!
//! In: a judgement. Out: [`Anomalies`]. Pure. The checker's names are finer. The same old value may
//! be called a stale read, a lost write or resurrected, depending on who else saw the newer value
//! before or after. That depends on chance in the workload, so these are one class here, and the
//! names are only printed.

pub use crate::key_kind::KeyKind;
use crate::{Judgement, interleavings};
use checker::{FindingKind, Validity};
use episodes::Severity;
use histories::jsonl::Text;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// A class of anomalies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AnomalyClass {
    /// A read returned a value that was never written.
    PhantomValue,
    /// A read returned a value whose write is reported to have had no effect.
    FailedWriteObserved,
    /// A read returned a replaced value: stale, resurrected, or over a lost write.
    OldValue,
    /// A CAS replaced a value that was no longer there.
    LostUpdate,
    /// A scan lacks keys that were certainly there.
    MissingKey,
    /// A scan returned keys that were certainly not there.
    UnexpectedKey,
    /// A key's calls have no valid order, and none of the names above fits.
    NoOrder,
    /// An answer contradicts itself.
    Contradiction,
    /// The cluster did not serve or recover in time.
    NotRecovered,
    /// The client under test does not end a kind of call.
    EndlessCalls,
    /// Transactions saw what no order of them explains.
    Transactions,
    /// A workload of transactions broke its own promise, as the total of a bank.
    BrokenPromise,
    /// PD gave a timestamp that was not later than the one before it.
    TimestampsWentBack,
    /// An experiment of the walk-through broke its promise.
    BrokenExperiment,
    /// A server crashed or failed to restart.
    ServerCrash,
    /// Replicas of a region hold different data.
    ReplicaDivergence,
}

/// The anomalies of a judgement.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Anomalies {
    /// Classes of anomalies.
    pub classes: BTreeSet<AnomalyClass>,
    /// Kinds of keys that show them.
    pub keys: BTreeSet<KeyKind>,
    /// The checker's own names.
    pub names: BTreeSet<String>,
    /// The signatures of server crashes.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub crashes: BTreeSet<String>,
}

impl Anomalies {
    /// The anomalies of this judgement; none if it is not invalid.
    pub fn of(judgement: &Judgement) -> Self {
        let mut anomalies = Self::default();
        if judgement.validity != Validity::Invalid {
            return anomalies;
        }
        let checked = &judgement.checked;
        for finding in &checked.findings {
            anomalies.add(class(finding.kind), Some(&finding.key), finding.kind.to_string());
        }
        for count in &checked.key_counts {
            for key in &count.missing {
                anomalies.add(AnomalyClass::MissingKey, Some(key), "missing key".into());
            }
            for key in &count.unexpected {
                anomalies.add(AnomalyClass::UnexpectedKey, Some(key), "unexpected key".into());
            }
        }
        for key in checked.keys.iter().filter(|key| key.counterexample.is_some()) {
            if !checked.findings.iter().any(|finding| finding.key == key.key) {
                anomalies.add(AnomalyClass::NoOrder, Some(&key.key), "no order".into());
            }
        }
        if !checked.contradictions.is_empty() {
            anomalies.add(AnomalyClass::Contradiction, None, "contradiction".into());
        }
        for anomalous in checked.transactions.iter().flat_map(|it| &it.anomalies) {
            anomalies.add(AnomalyClass::Transactions, None, anomalous.kind.to_string());
        }
        if judgement.transactions.as_ref().is_some_and(|seen| seen.broken().is_some()) {
            anomalies.add(AnomalyClass::BrokenPromise, None, "invariant violation".into());
        }
        if judgement.timestamps.as_ref().is_some_and(|seen| seen.broken > 0) {
            anomalies.add(AnomalyClass::TimestampsWentBack, None, "timestamps went back".into());
        }
        if judgement.recovery.as_ref().is_some_and(|recovery| !recovery.reasons().is_empty()) {
            anomalies.add(AnomalyClass::NotRecovered, None, "not recovered".into());
        }
        for (check, _) in crate::progress::failures(judgement) {
            anomalies.add(AnomalyClass::NotRecovered, None, format!("stuck ({check})"));
        }
        if !judgement.endless_calls.is_empty() {
            anomalies.add(AnomalyClass::EndlessCalls, None, "endless calls".into());
        }
        if judgement.replicas_differ().is_some() {
            anomalies.add(AnomalyClass::ReplicaDivergence, None, "replica divergence".into());
        }
        for crash in &judgement.crashes {
            if crash.is_divergence() {
                anomalies.add(AnomalyClass::ReplicaDivergence, None, "replica divergence".into());
            } else {
                let name = format!("server crash ({})", crash.signature);
                anomalies.add(AnomalyClass::ServerCrash, None, name);
                anomalies.crashes.insert(crash.signature.clone());
            }
        }
        for (name, _) in crate::observers::violations(judgement) {
            anomalies.add(AnomalyClass::Contradiction, None, name.into());
        }
        // A crash is among the judgement's own.
        for (severity, name) in interleavings::failures(judgement) {
            match severity {
                Severity::WrongData => anomalies.add(AnomalyClass::Transactions, None, name.into()),
                Severity::LostProgress => {
                    anomalies.add(AnomalyClass::NotRecovered, None, name.into());
                }
                _ => {}
            }
        }
        let has_unnamed = anomalies.are_only_crashes() && !judgement.is_only_crashed();
        if anomalies.classes.is_empty() || has_unnamed {
            anomalies.add(AnomalyClass::BrokenExperiment, None, "failed scenario".into());
        }
        anomalies
    }

    fn add(&mut self, class: AnomalyClass, key: Option<&Text>, name: String) {
        self.classes.insert(class);
        self.keys.extend(key.map(KeyKind::of));
        self.names.insert(name);
    }

    /// Returns true if there are server crashes and nothing else.
    pub fn are_only_crashes(&self) -> bool {
        self.classes.iter().eq([&AnomalyClass::ServerCrash])
    }

    /// Returns true if these show the original's failure again. A crash must have the same
    /// signature, and never stands in for another anomaly that accompanied it.
    pub fn reproduce(&self, original: &Self) -> bool {
        if original.are_only_crashes() {
            return !self.crashes.is_disjoint(&original.crashes);
        }
        self.classes.intersection(&original.classes).any(|it| *it != AnomalyClass::ServerCrash)
    }

    /// Returns true if both have some class of anomalies in common.
    pub fn share_a_class(&self, other: &Self) -> bool {
        !self.classes.is_disjoint(&other.classes)
    }

    /// Returns true if both have some kind of key in common, or neither has any.
    pub fn share_a_key_kind(&self, other: &Self) -> bool {
        self.keys.is_empty() && other.keys.is_empty() || !self.keys.is_disjoint(&other.keys)
    }
}

impl fmt::Display for Anomalies {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.names.iter().map(String::as_str).collect();
        let keys: Vec<&str> = self.keys.iter().map(|kind| kind.describe()).collect();
        f.write_str(&names.join(", "))?;
        if keys.is_empty() { Ok(()) } else { write!(f, " on {}", keys.join(" and ")) }
    }
}

impl AnomalyClass {
    /// The class in words.
    pub fn describe(self) -> &'static str {
        match self {
            Self::PhantomValue => "phantom value",
            Self::FailedWriteObserved => "failed write observed",
            Self::OldValue => "old value",
            Self::LostUpdate => "lost update",
            Self::MissingKey => "missing key",
            Self::UnexpectedKey => "unexpected key",
            Self::NoOrder => "no order",
            Self::Contradiction => "contradiction",
            Self::NotRecovered => "not recovered",
            Self::EndlessCalls => "endless calls",
            Self::Transactions => "isolation anomaly",
            Self::BrokenPromise => "invariant violation",
            Self::TimestampsWentBack => "timestamps went back",
            Self::BrokenExperiment => "failed scenario",
            Self::ServerCrash => "server crash",
            Self::ReplicaDivergence => "replica divergence",
        }
    }
}

fn class(finding: FindingKind) -> AnomalyClass {
    match finding {
        FindingKind::Phantom => AnomalyClass::PhantomValue,
        FindingKind::Dirty => AnomalyClass::FailedWriteObserved,
        FindingKind::LostUpdate => AnomalyClass::LostUpdate,
        FindingKind::LostWrite
        | FindingKind::Resurrected
        | FindingKind::StaleRead
        | FindingKind::NonMonotonicRead => AnomalyClass::OldValue,
    }
}
