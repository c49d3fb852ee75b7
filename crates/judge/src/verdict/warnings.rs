//! Completes the warnings of a verdict.
//!
//! Most warnings are *returned* by a check. Those here are *derived* from the verdict each time
//! that `Verdict::concluded` runs, because they depend on what no single check knows: which
//! findings were excused, or the totals over all parts of a long run (`--rotate-keys`).

use super::Verdict;
use crate::{
    OPERATIONS, Warning,
    checks::{admin, majority},
    measurements::traffic::awake::Suspensions,
};
use checker::{Timestamps, Validity};
use findings::{Finding, Severity};
use liveness::Liveness;
use std::collections::BTreeSet;
use text::words::seconds;

/// The checks whose warnings are derived.
const DERIVED: [&str; 5] =
    [OPERATIONS, Warning::LIVENESS, admin::NAME, majority::NAME, Warning::SUSPENSIONS];

impl Verdict {
    /// The warnings that the checks returned.
    pub(crate) fn returned_warnings(&self) -> impl Iterator<Item = &Warning> {
        self.warnings.iter().filter(|warning| !DERIVED.contains(&warning.check.as_str()))
    }

    /// Computes the derived warnings again, keeps the returned ones, and joins those of one kind.
    pub(crate) fn derive_warnings(&mut self) {
        let mut all = self.reports.liveness.as_ref().map_or_default(of_liveness);
        all.extend(self.returned_warnings().cloned());
        all.extend(self.findings.iter().filter_map(of_lost_change));
        all.extend(of_unused_timestamps(self));
        all.extend(of_majority(self));
        all.extend(of_suspensions(self));
        self.warnings.clear();
        for warning in all {
            warning.add_to(&mut self.warnings);
        }
    }
}

/// Warns if the run tested no failover, and of each store whose leaders PD evicted.
fn of_liveness(liveness: &Liveness) -> Vec<Warning> {
    let mut all = Vec::new();
    if let Some(sentence) = &liveness.no_failover
        && !liveness.is_vacuous
    {
        let advice = "to test failover, allow longer faults with --pause-ms-max";
        all.push(Warning::new(Warning::LIVENESS, "no failover", sentence, advice));
    }
    for eviction in &liveness.evictions {
        let advice = "see the store's log for why it is slow, and wait until PD lifts that";
        all.push(Warning::new(Warning::LIVENESS, "evicted store", &eviction.describe(), advice));
    }
    all
}

/// Returns a warning if the finding is an administrative change that PD lost without violating a
/// guarantee.
fn of_lost_change(finding: &Finding) -> Option<Warning> {
    if !is_permitted_loss(finding) {
        return None;
    }
    let advice = "see whether PD's logs show an election at that time; without one, report it as a \
                  bug of PD";
    Some(Warning::new(admin::NAME, &finding.name, &finding.sentence, advice))
}

/// Returns true if the finding is a change that PD may lose, because it does not order concurrent
/// changes.
fn is_permitted_loss(finding: &Finding) -> bool {
    if finding.name == episodes::admin::UNPROMISED_LOSS {
        return true;
    }
    // Such a loss is the admin check's only finding of the mildest severity, `Leak`, so that
    // identifies it under any other name. In a long run's merged verdict, only the name counts.
    let is_mildest_of_admin = finding.check == admin::NAME && finding.severity == Severity::Leak;
    let is_of_unsplit_run = finding.part.is_none();
    is_mildest_of_admin && is_of_unsplit_run
}

/// Warns if the transactions are valid only as far as their responses show.
fn of_unused_timestamps(verdict: &Verdict) -> Option<Warning> {
    let checked = verdict.checked.transactions.as_ref()?;
    let sentence = "the responses are valid, but the search for an order that also fits their \
                    timestamps exceeded its budget";
    let advice = "record the timestamps of every transaction, which makes a search unnecessary";
    (checked.validity == Validity::Valid && checked.timestamps == Timestamps::Unused)
        .then(|| Warning::new(OPERATIONS, "timestamps not checked", sentence, advice))
}

/// Warns of requests that succeeded while their region may have lacked a majority.
fn of_majority(verdict: &Verdict) -> Option<Warning> {
    let requests = &verdict.reports.majority.uncertain_requests;
    let coverage = verdict.checks.iter().find(|coverage| coverage.check == majority::NAME);
    // The report lists only the first few requests, so prefer the full count in the coverage.
    let undecided = coverage.and_then(|coverage| coverage.covered.get("undecided").copied());
    let count = undecided.unwrap_or(requests.len() as u64);
    if count == 0 {
        return None;
    }
    let mut requests = requests.iter().cloned();
    let first = requests.next().map_or_default(|request| format!("; first, {request}"));
    let sentence = majority::describe_uncertain(count) + &first;
    let advice = "this is harmless if the region changed or a fault ended meanwhile, as `report \
                  --during` shows; otherwise run the same faults without changes of regions";
    let warning = Warning::new(majority::NAME, majority::NAME, &sentence, advice);
    Some(Warning { further: requests.collect(), ..warning })
}

/// Says for how long the tester did not run, and which faults stayed active meanwhile.
fn of_suspensions(verdict: &Verdict) -> Option<Warning> {
    let mut suspensions = Suspensions::default();
    for (begin_ns, end_ns) in &verdict.reports.suspensions.times_ns {
        suspensions.add(*begin_ns, *end_ns);
    }
    let length = seconds(suspensions.total_ns()? / 1_000_000);
    let faults = verdict.nemesis.faults.iter().map(|fault| &fault.seen);
    let active = faults.filter(|fault| suspensions.within(fault.window()) > 0);
    let names: BTreeSet<&str> = active.map(|fault| &*fault.name).collect();

    let mut sentence = format!("the tester was suspended for {length}, and observed nothing");
    if !names.is_empty() {
        let names = Vec::from_iter(names).join(", ");
        sentence = format!("{sentence}; it could not heal {names} meanwhile");
    }
    let advice = "that time tested nothing; if you did not stop the tester, check whether the \
                  machine slept or ran out of memory";
    Some(Warning::new(Warning::SUSPENSIONS, "suspended", &sentence, advice))
}

#[cfg(test)]
mod tests {
    use super::*;
    use checker::TransactionsVerdict;

    fn warnings(validity: Validity, timestamps: Timestamps) -> Vec<String> {
        let mut verdict = Verdict::default();
        verdict.checked.transactions = Some(TransactionsVerdict {
            validity,
            timestamps,
            committed: 2,
            keys: 1,
            real_time: true,
            more: 0,
            anomalies: Vec::new(),
            allowed: Vec::new(),
            undecided: None,
            limit: None,
        });
        verdict.derive_warnings();
        verdict.warnings.into_iter().map(|warning| warning.name).collect()
    }

    #[test]
    fn only_a_valid_history_whose_timestamps_went_unchecked_is_warned_of() {
        assert_eq!(warnings(Validity::Valid, Timestamps::Unused), ["timestamps not checked"]);
        assert!(warnings(Validity::Valid, Timestamps::Right).is_empty());
        assert!(warnings(Validity::Valid, Timestamps::Absent).is_empty());
        assert!(warnings(Validity::Invalid, Timestamps::Unused).is_empty());
    }
}
