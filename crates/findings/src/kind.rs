//! The kinds of findings, and how bad each is.

use serde::{Deserialize, Serialize};

/// The effect of a finding on the verdict, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// A client was told something false, or data is lost.
    WrongData,
    /// A server crashed.
    Crash,
    /// A request or a background task cannot succeed.
    Stall,
    /// The run cannot be called valid, but nothing is proven against the cluster.
    Undecided,
    /// Space is never reclaimed, which no client notices. The verdict is unchanged.
    Leak,
}

impl Severity {
    /// Returns true if it proves that the system under test failed.
    pub fn is_failure(self) -> bool {
        self < Self::Undecided
    }

    /// Its name in summaries.
    pub fn name(self) -> &'static str {
        match self {
            Self::WrongData => "wrong data",
            Self::Crash => "crash",
            Self::Stall => "lost progress",
            Self::Undecided => "undecided",
            Self::Leak => "leak",
        }
    }
}

/// What a finding is about. A new check needs no new kind: see [`Kind::Violation`], [`Kind::Stall`]
/// and [`Kind::MissingEvidence`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A read returned a value that was never written.
    PhantomValue,
    /// A read returned a value whose write is reported to have had no effect.
    FailedWriteObserved,
    /// A read returned a replaced value. Whether that is called a stale read, a lost write or a
    /// resurrected value depends on the operations that happened to run.
    OldValue,
    /// A CAS replaced a value that was no longer there.
    LostUpdate,
    /// A scan lacks keys that were certainly there.
    MissingKey,
    /// A scan returned keys that were certainly not there.
    UnexpectedKey,
    /// A key's operations have no valid order, and no other kind is known to fit.
    NoOrder,
    /// A response contradicts itself.
    Contradiction,
    /// Transactions violated their isolation level.
    Isolation,
    /// A workload's invariant is violated, such as the total of a bank.
    Invariant,
    /// PD's timestamps went back or repeated.
    Timestamps,
    /// A scenario's expectation was not met.
    Scenario,
    /// Replicas of a region hold different data.
    ReplicaDivergence,
    /// A guarantee that the check names is violated.
    Violation,
    /// An episode of interleavings failed. Its symptom gives the severity.
    Episode,
    /// A server crashed or failed to restart.
    Crash,
    /// A bound that the check names was exceeded.
    Stall,
    /// A simulated cluster did not recover.
    NotRecovered,
    /// The client under test does not complete a kind of call.
    EndlessCalls,
    /// A bound was exceeded, but the machine may be the cause.
    DoubtfulStall,
    /// A check ran out of budget, or could not tell.
    Inconclusive,
    /// The run tested too little.
    Vacuous,
    /// Evidence that the run had to record is missing, empty, cut short or partial.
    MissingEvidence,
    /// A process exited, and that is not known to be its own fault.
    Exit,
    /// The cluster stayed unhealthy because a process had exited.
    AfterExit,
    /// The cluster stayed unhealthy, and no exit explains that.
    Unhealthy,
    /// A signal ended the run before its planned time.
    Interrupted,
}

impl Kind {
    /// The usual severity of its findings.
    pub fn severity(self) -> Severity {
        match self {
            Self::PhantomValue
            | Self::FailedWriteObserved
            | Self::OldValue
            | Self::LostUpdate
            | Self::MissingKey
            | Self::UnexpectedKey
            | Self::NoOrder
            | Self::Contradiction
            | Self::Isolation
            | Self::Invariant
            | Self::Timestamps
            | Self::Scenario
            | Self::ReplicaDivergence
            | Self::Violation
            | Self::Episode => Severity::WrongData,
            Self::Crash => Severity::Crash,
            Self::Stall | Self::NotRecovered | Self::EndlessCalls => Severity::Stall,
            Self::DoubtfulStall
            | Self::Inconclusive
            | Self::Vacuous
            | Self::MissingEvidence
            | Self::Exit
            | Self::AfterExit
            | Self::Unhealthy
            | Self::Interrupted => Severity::Undecided,
        }
    }

    /// Its name in files, such as `old-value`.
    pub fn id(self) -> String {
        let mut id = String::new();
        for letter in format!("{self:?}").chars() {
            if letter.is_uppercase() && !id.is_empty() {
                id.push('-');
            }
            id.push(letter.to_ascii_lowercase());
        }
        id
    }
}
