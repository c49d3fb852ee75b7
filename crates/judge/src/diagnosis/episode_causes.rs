//! What the smallest episode of a finding says about its cause. Shrinking has left only the steps
//! that the finding needs.

use episodes::{ClusterStep, FindingReport};
use explain::Trigger;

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
