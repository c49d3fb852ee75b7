//! The sentences about where the time of a nightly run went. All shares have one base, the time of
//! all its steps.
//!
//! A *round* is a run that shares a long-lived cluster with other rounds.

use crate::{ledger::Record, nightly::records::summary::Summary};
use text::words::counted;

/// Returns the time of all steps, and the share of each phase that took a hundredth of it.
pub fn spent(summary: &Summary) -> String {
    let time = summary.time;
    let parts = [
        (time.starting_s, "starting clusters"),
        (time.working_s, "clients and faults"),
        (time.healing_s, "healing and final checks"),
        (time.checking_s, "checking histories"),
        (time.triage_s, "triage"),
        (time.baseline_s, "the baseline"),
        (time.self_test_s, "the self-test"),
        (time.other_s, "other runs"),
    ];
    let shares = parts.map(|(seconds, name)| (percent(seconds, time.all_s), name));
    let shares = shares.into_iter().filter(|(share, _)| *share >= 1.0);
    let verbs = std::iter::once("went to").chain(std::iter::repeat("to"));
    let shares: Vec<_> =
        shares.zip(verbs).map(|((share, name), verb)| format!("{share} % {verb} {name}")).collect();
    let jobs = if summary.has_overlaps() { ", summed over all jobs" } else { "" };
    match &shares[..] {
        [] => "No step took any time.".into(),
        _ => format!("Of {:.0} s{jobs}, {}.", time.all_s, shares.join(", ")),
    }
}

/// Returns the sentence about the rounds, if a target has any.
pub fn rounds_ran(summary: &Summary) -> Option<String> {
    let none = || {
        summary.has_rounds.then(|| {
            format!("No round {}", if summary.over.is_some() { "ran" } else { "has ended" })
        })
    };
    Some(rounds(&summary.rows, "took", summary.time.all_s).or_else(none)? + ".")
}

/// Says how many of the steps are rounds, and their share of `all_s` seconds.
pub fn rounds(rows: &[Record], verb: &str, all_s: f64) -> Option<String> {
    let own: Vec<_> = rows.iter().filter(|row| row.step.is_round()).collect();
    if own.is_empty() {
        return None;
    }
    let seconds: f64 = own.iter().map(|row| row.seconds).sum();
    let share = percent(seconds, all_s);
    Some(format!("{} {verb} {seconds:.0} of {all_s:.0} s ({share} %)", counted(own.len(), "round")))
}

fn percent(seconds: f64, all_s: f64) -> f64 {
    (100.0 * seconds / all_s.max(1e-3)).round()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Phases, RunOutcome, StepReason},
        nightly::records::{
            bugs::Triaged,
            summary::{
                tests::{row, summary},
                time_spent::TimeSpent,
            },
        },
    };

    #[test]
    fn the_shares_of_measured_and_unmeasured_steps_add_up() {
        let step = |label, kind, seconds, phases| Record {
            seconds,
            phases,
            ..row(label, kind, RunOutcome::Valid, Some(0))
        };
        let phases = Some(Phases { starting_s: 10.0, working_s: 60.0, healing_s: 10.0 });
        let mut night = summary(vec![
            step("self-test-1", StepReason::SelfTest, 10.0, None),
            step("measured", StepReason::Matrix, 90.0, phases),
            step("shorter-than-its-phases", StepReason::Matrix, 40.0, phases),
            step("unmeasured", StepReason::Matrix, 20.0, None),
        ]);
        let triaged = Triaged { seconds: 40.0, baseline_seconds: 10.0, ..Triaged::default() };
        night.time = TimeSpent::of(&night.rows, &[triaged]);
        assert_eq!(
            spent(&night),
            "Of 200 s, 8 % went to starting clusters, 45 % to clients and faults, 8 % to healing \
             and final checks, 5 % to checking histories, 15 % to triage, 5 % to the baseline, \
             5 % to the self-test, 10 % to other runs."
        );
        assert_eq!(spent(&summary(Vec::new())), "No step took any time.");
    }
}
