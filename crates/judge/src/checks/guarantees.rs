//! The findings of scenarios, recovery, client calls, timestamps and workload invariants.

use crate::{
    Verdict,
    checks::check::{OfFacts, Outcome, announced, missing, stall, vacuous},
    excuses::{Claim, Premise},
    measurements::{
        experiment::{ExperimentResult, Weight},
        transactions::TransactionsSeen,
    },
};
use evidence::Promise;
use findings::{Finding, Kind};

/// The name of the check of a scenario's results.
pub const SCENARIO_CHECK: &str = "scenario";

pub(crate) const SCENARIO: OfFacts = OfFacts {
    name: SCENARIO_CHECK,
    obliged: |header| header.scenario.is_present().then_some("the results of the scenario"),
    outcome: |facts| {
        let results = &facts.verdict.scenario;
        Outcome::of(results.iter().filter_map(of_result)).covering("results", results.len() as u64)
    },
};

pub(crate) const RECOVERY: OfFacts = OfFacts {
    name: "recovery",
    obliged: |header| announced(header, Promise::RECOVERY, "the recovery after the faults"),
    outcome: |facts| {
        let looks = u64::from(facts.verdict.recovery.is_some());
        Outcome::of(not_recovered(facts.verdict)).covering("recoveries", looks)
    },
};

pub(crate) const CLIENT_CALLS: OfFacts = OfFacts {
    name: "client-calls",
    obliged: |_| None,
    outcome: |facts| Outcome::of(endless_calls(facts.verdict)),
};

pub(crate) const TIMESTAMPS: OfFacts = OfFacts {
    name: "timestamps",
    obliged: |header| announced(header, Promise::TIMESTAMPS, "PD's timestamps"),
    outcome: |facts| {
        let given = facts.verdict.timestamps.as_ref().map_or(0, |it| it.given);
        Outcome::of(timestamps(facts.verdict)).covering("timestamps", given)
    },
};

pub(crate) const TRANSACTIONS: OfFacts = OfFacts {
    name: "transactions",
    obliged: |header| {
        header.transactions.is_present().then_some("a read of each key after its last write")
    },
    outcome: |facts| {
        let Some(seen) = facts.verdict.transactions.as_ref() else { return Outcome::default() };
        let claim = |it: Finding| {
            let is_unread = it.kind == Kind::MissingEvidence;
            Claim::new(it, is_unread.then_some(Premise::FINAL_READS))
        };
        Outcome::claiming(invariant(facts.verdict).into_iter().chain(gaps(seen)).map(claim))
            .covering("keys read again", seen.keys.saturating_sub(seen.unread))
            .covering("invariants", seen.promise.as_ref().map_or(0, |it| it.looks))
    },
};

pub(crate) fn of_result(ExperimentResult { weight, said }: &ExperimentResult) -> Option<Finding> {
    let (kind, name) = match weight {
        Weight::Good | Weight::Note => return None,
        Weight::Unknown => (Kind::Inconclusive, "undecided scenario"),
        Weight::Stuck => return Some(stall(Kind::Stall, "--ops-back", said.clone())),
        Weight::Invalid => (Kind::Scenario, "failed scenario"),
    };
    Some(Finding::new(kind, name, said))
}

pub(crate) fn not_recovered(measured: &Verdict) -> impl Iterator<Item = Finding> {
    let sentences =
        measured.recovery.iter().flat_map(crate::measurements::recovery::Recovery::reasons);
    sentences.map(|sentence| Finding::new(Kind::NotRecovered, "not recovered", sentence))
}

pub(crate) fn endless_calls(measured: &Verdict) -> impl Iterator<Item = Finding> {
    measured.endless_calls.iter().map(|it| {
        Finding::new(Kind::EndlessCalls, "endless calls", it.reason())
            .distinguished_by(&it.operation)
    })
}

pub(crate) fn timestamps(measured: &Verdict) -> Option<Finding> {
    let sentence = measured.timestamps.as_ref()?.reason()?;
    Some(Finding::new(Kind::Timestamps, "timestamps went back", sentence))
}

pub(crate) fn invariant(measured: &Verdict) -> Option<Finding> {
    let sentence = measured.transactions.as_ref()?.broken()?;
    Some(Finding::new(Kind::Invariant, "invariant violation", sentence))
}

/// Returns the ways in which a run of transactions shows nothing, or not enough.
pub(crate) fn gaps(seen: &TransactionsSeen) -> Vec<Finding> {
    let TransactionsSeen { writers, readers, keys, unread, promise } = seen;
    let nothing = [
        (*writers == 0, "no write transaction committed"),
        (*readers == 0, "no read-only transaction succeeded"),
        (promise.iter().any(|it| it.looks == 0), "the workload's invariant was never checked"),
    ];
    let unread = (*unread > 0).then(|| {
        missing(format!(
            "{unread} of {keys} keys were not read again after their last write, so lost writes \
             could go undetected"
        ))
    });
    nothing.into_iter().filter(|it| it.0).map(|it| vacuous(it.1)).chain(unread).collect()
}
