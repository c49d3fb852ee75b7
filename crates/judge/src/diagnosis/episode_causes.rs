//! What the smallest episode of a finding says about its cause. Shrinking has left only the steps
//! that the finding needs.

use episodes::{ClusterStep, FindingReport, Party, Severity};
use explain::{Cause, Mechanism, Trigger};
use std::collections::BTreeSet;

/// The kinds of event among the episode's steps, the rarest first.
pub(super) fn triggers(report: &FindingReport) -> Vec<Trigger> {
    let trigger = |step: &ClusterStep| match step {
        ClusterStep::Restart => Trigger::Restart,
        ClusterStep::Merge => Trigger::Merge,
        ClusterStep::Split => Trigger::Split,
        ClusterStep::Transfer => Trigger::LeaderChange,
    };
    report.cluster_steps.iter().map(trigger).collect()
}

/// How the episode's wrong data came about. `None` for another kind of failure.
pub(super) fn cause(report: &FindingReport) -> Option<Cause> {
    if report.severity != Severity::WrongData {
        return None;
    }
    let is_of_store = report.culprit.as_ref().is_none_or(|culprit| culprit.party == Party::Server);
    // Administration changes settings and PD's state, and has no writes that a replica could lack.
    let is_of_administration = !report.commands.is_empty();
    if !is_of_store || is_of_administration {
        return Some(Cause::UNKNOWN);
    }
    let mechanism = |step: &ClusterStep| match (step, report.steps_during_write.contains(step)) {
        (ClusterStep::Split, true) => Mechanism::WriteDuringSplit,
        (ClusterStep::Split, false) => Mechanism::AfterSplit,
        (ClusterStep::Merge, true) => Mechanism::WriteDuringMerge,
        (ClusterStep::Merge, false) => Mechanism::AfterMerge,
        (ClusterStep::Restart, _) => Mechanism::AfterRestart,
        (ClusterStep::Transfer, _) => Mechanism::AfterLeaderChange,
    };
    // A race shrinks poorly, so its episode can keep steps that it does not need.
    let is_race = !report.steps_during_write.is_empty();
    let steps = if is_race { &report.steps_during_write } else { &report.cluster_steps };
    let suspects: BTreeSet<Mechanism> = steps.iter().map(mechanism).collect();
    // A split or a transfer may only arrange the regions that another bug needs.
    Some(Cause::among(suspects, false))
}
