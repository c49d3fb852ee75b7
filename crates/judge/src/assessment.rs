//! [`Assessment`]: the result of a run, which everything after the checks reads.
//!
//! Its findings decide, and its measurements explain. The measurements are stored once, in the
//! released [`Judgement`]. That type is deprecated, so other code must use the methods here.

#![expect(deprecated, reason = "it reads the measurements")]

use crate::{
    Details, FaultJudged, Judgement, KeysJudged, Places,
    coverage::RunCoverage,
    crashes::ServerCrash,
    ended_early::EndedEarly,
    ended_processes::EndedByItself,
    endless_calls::EndlessCalls,
    experiment::ExperimentResult,
    key_count::KeyCounts,
    leaders_under_faults::LeadersUnderFaults,
    not_whole::NotWhole,
    parts::PartsJudged,
    recovery::Recovery,
    servers::Servers,
    timestamps::TimestampsJudged,
    traffic::{OutcomeCounts, Served},
    transaction_evidence::Evidence,
    transactions::TransactionsSeen,
    versions::TestedVersion,
};
use checker::{Validity, Verdict};
use findings::{Failure, Finding, Kind, RunVerdict};
use histories::{
    Shard,
    fault::{ModeEffect, ReplicaComparison, ServerActivity},
    jsonl::Text,
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// What the checks found in a run, and what was measured.
#[derive(Debug, Serialize)]
pub struct Assessment {
    /// The view of released programs and files.
    #[deprecated(note = "use the methods of `Assessment`")]
    #[serde(flatten)]
    pub judgement: Judgement,
    /// The results of the checks.
    #[serde(flatten)]
    pub details: Details,
    #[serde(skip)]
    pub(crate) scenario: Vec<ExperimentResult>,
}

/// Defines methods that return the stored field of their name through `$view`.
macro_rules! fields {
    ($view:path => $($(#[$doc:meta])* $name:ident: $type:ty,)*) => {$(
        $(#[$doc])*
        pub fn $name(&self) -> $type {
            $view(&self.judgement.$name)
        }
    )*};
}

impl Assessment {
    /// Everything that the checks found.
    pub fn findings(&self) -> &[Finding] {
        &self.details.findings
    }

    /// Returns true if there is a finding of this kind.
    pub fn has(&self, kind: Kind) -> bool {
        self.details.of_kind(kind).next().is_some()
    }

    /// The verdict in one word.
    pub fn verdict(&self) -> RunVerdict {
        self.details.verdict()
    }

    /// The verdict, with every failure as invalid.
    pub fn validity(&self) -> Validity {
        match self.verdict() {
            RunVerdict::Valid => Validity::Valid,
            RunVerdict::Unknown => Validity::Unknown,
            RunVerdict::Invalid | RunVerdict::Stuck => Validity::Invalid,
        }
    }

    /// Returns true if the run tested too little, or lacks evidence.
    pub fn is_vacuous(&self) -> bool {
        self.details.is_vacuous()
    }

    /// Returns true if the cluster stayed unhealthy after the faults.
    pub fn is_unhealthy(&self) -> bool {
        self.has(Kind::Unhealthy) || self.has(Kind::AfterExit)
    }

    /// The failure that other runs are compared with; `None` if this one did not fail.
    pub fn failure(&self) -> Option<Failure> {
        Failure::of(self.findings())
    }

    fields! { std::convert::identity =>
        /// The findings as sentences, in the words of the release that checked the run.
        reasons: &[String],
        /// The target, in words.
        target: &str,
        /// The builds of TiKV and PD, if the target is real.
        versions: &[TestedVersion],
        /// The checker's results for each key and for the transactions.
        checked: &Verdict,
        /// Operations by kind and outcome.
        operations: &BTreeMap<String, OutcomeCounts>,
        /// The requested lie and read modes, and how often each took effect.
        modes: &[ModeEffect],
        /// Planned faults by kind.
        planned: &BTreeMap<String, u64>,
        /// The faults, in the plan's order.
        faults: &[FaultJudged],
        /// The stores that led under these faults, and those that never did.
        leaders: &LeadersUnderFaults,
        /// The keys at which the workload's range was split before the faults.
        split_at: &[Text],
        /// The processes that exited though no fault killed them.
        ended_by_themselves: &[EndedByItself],
        /// The server crashes among those, grouped by signature.
        crashes: &[ServerCrash],
        /// The kinds of calls that the client did not complete on a healthy cluster.
        endless_calls: &[EndlessCalls],
        /// The clients that were mostly idle.
        idle_clients: &BTreeSet<u64>,
        /// The combinations that the run tried, and the situations that it reached.
        coverage: &RunCoverage,
        /// The places of counterexamples' operations in an imported file.
        places: &Places,
        /// What the servers' logs say about the findings.
        servers: &Servers,
        /// Timestamps, stores and MVCC records for the first anomalies of transactions.
        transaction_evidence: &[Evidence],
    }

    fields! { Option::as_ref =>
        /// The comparison of all replicas after healing.
        replica_comparison: Option<&ReplicaComparison>,
        /// The stress settings and the internal work of real TiKV.
        server_activity: Option<&ServerActivity>,
        /// The recovery of a simulated cluster.
        recovery: Option<&Recovery>,
        /// The state of a cluster that stayed unhealthy.
        not_whole: Option<&NotWhole>,
        /// PD's timestamps, if a client kept asking for them.
        timestamps: Option<&TimestampsJudged>,
        /// The counts of transactions, and the invariant of their workload.
        transactions: Option<&TransactionsSeen>,
    }

    fields! { Clone::clone =>
        /// The part of the keys that was checked.
        shard: Shard,
        /// The parts of a long run, by verdict.
        parts: Option<PartsJudged>,
        /// The number of imported reads of `nil`, which assert nothing.
        unchecked_reads: Option<u64>,
        /// True if the times of an imported history are only the order of its lines.
        lacks_times: bool,
        /// The part of the time in which clients were served.
        served: Option<Served>,
        /// The number of keys at the end.
        key_counts: KeyCounts,
        /// When and why the run ended early.
        ended_early: Option<EndedEarly>,
        /// The time of the last event, in nanoseconds since the run's start.
        ended_ns: Option<u64>,
    }

    /// The time in which clients worked, in milliseconds. A run that ends at a crash or a hang, or
    /// after its last episode, stays below its planned time without a record of an early end.
    pub fn worked_ms(&self, planned_ms: u64) -> u64 {
        let recorded_ms = self.ended_ns().map(|it| it / 1_000_000);
        let lasted_ms = self.served().map(|it| it.demanded_ms).or(recorded_ms);
        let at_most_ms = lasted_ms.map_or(planned_ms, |it| it.min(planned_ms));
        self.ended_early().map_or(at_most_ms, |it| it.after_ms)
    }

    /// The results of a scenario; none for any other run.
    pub fn scenario(&self) -> &[ExperimentResult] {
        &self.scenario
    }

    /// The faults whose effect was observed. Summaries count only these.
    pub fn confirmed_faults(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults().iter().filter(|fault| fault.seen.confirmed)
    }

    /// The evidence for an anomaly of transactions, if it was collected.
    pub fn evidence_for(&self, anomaly: &checker::Anomalous) -> Option<&Evidence> {
        self.transaction_evidence().iter().find(|it| it.is_of(anomaly))
    }

    /// Keys by verdict. Early releases did not count them, but listed every key.
    pub fn keys_judged(&self) -> KeysJudged {
        self.judgement.keys_judged.unwrap_or_else(|| KeysJudged::of(self.checked()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ended_early::Why;

    #[test]
    fn clients_worked_for_no_longer_than_the_history_shows() {
        let worked = |judgement| {
            Assessment { judgement, details: Details::default(), scenario: Vec::new() }
                .worked_ms(60_000)
        };
        let lasting = |demanded_ms| Judgement {
            served: Some(Served { demanded_ms, served_ms: 0 }),
            ended_ns: Some(90_000_000_000),
            ..Judgement::default()
        };
        assert_eq!(worked(lasting(60_020)), 60_000);
        assert_eq!(worked(lasting(11_000)), 11_000);
        let early = EndedEarly { after_ms: 9_000, of_ms: Some(60_000), why: Why::Interrupted };
        assert_eq!(worked(Judgement { ended_early: Some(early), ..lasting(11_000) }), 9_000);
        assert_eq!(worked(Judgement { ended_ns: Some(2_000_000), ..Judgement::default() }), 2);
        assert_eq!(worked(Judgement::default()), 60_000);
    }
}
