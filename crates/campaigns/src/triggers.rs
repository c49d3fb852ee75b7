//! The events that faults are meant to cause, in the terms of explanations. Pure.

use explain::Trigger::{self, LeaderChange, Merge, Pause, Restart, Snapshot, Split};
use nemesis::{Fault, Operation, Verb};
use plan::Plan;
use std::collections::BTreeSet;

/// Returns the events that a fault is meant to cause, without their side effects.
pub fn of_fault(fault: &Fault) -> &'static [Trigger] {
    if fault.impairs_pd() {
        return &[];
    }
    match fault.action.general_form() {
        Verb::Kill
        | Verb::KillFollowers { .. }
        | Verb::KillLeaderLast { .. }
        | Verb::PowerFailure
        | Verb::FlipBit
        | Verb::DiskError(_)
        | Verb::Failpoint { delay_ms: None, .. }
        | Verb::Operate(Operation::Restart | Operation::Upgrade) => &[Restart],
        Verb::Pause | Verb::Freeze | Verb::PauseOverlap { .. } => &[Pause],
        Verb::MoveReplica
        | Verb::MaxReplicas { .. }
        | Verb::Operate(Operation::Add | Operation::Decommission | Operation::Replace) => {
            &[Snapshot]
        }
        Verb::Split => &[Split],
        Verb::Merge | Verb::MergeRollback { .. } => &[Merge],
        Verb::MergeLagging => &[Merge, Restart],
        Verb::Churn => &[Snapshot, Merge, Split],
        Verb::TransferLeader | Verb::Partition(_) => &[LeaderChange],
        _ => &[],
    }
}

/// Returns the events that a plan's faults are meant to cause.
pub fn of_plan(plan: &Plan) -> BTreeSet<Trigger> {
    plan.faults.iter().flat_map(|scheduled| of_fault(&scheduled.fault)).copied().collect()
}

/// Returns a fault that causes this event, and as little else as possible.
pub fn plain_fault(trigger: Trigger) -> Option<Fault> {
    match trigger {
        Restart => Some(Fault::named("kill-one")?.lasting(500)),
        Snapshot => Fault::named("move-replica"),
        Merge => Fault::named("merge"),
        Split => Fault::named("split"),
        Pause => Some(Fault::named("pause-leader")?.lasting(2_500)),
        LeaderChange => Fault::named("transfer-leader"),
    }
}

/// Returns a plan without the faults that cause an event, if it has any and is valid without them.
pub fn without(plan: &Plan, trigger: Trigger) -> Option<Plan> {
    let mut rest = plan.clone();
    rest.faults.retain(|scheduled| !of_fault(&scheduled.fault).contains(&trigger));
    rest.name_its_faults();
    (rest.faults.len() < plan.faults.len() && rest.check().is_ok()).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::sweep::round_tests::some_rounds;

    #[test]
    fn each_trigger_has_a_plain_fault_and_a_round_can_do_without_it() {
        for trigger in Trigger::ALL {
            assert_eq!(of_fault(&plain_fault(trigger).expect("a fault")), [trigger]);
            for round in some_rounds().iter().filter(|round| of_plan(round).contains(&trigger)) {
                let rest = without(round, trigger).expect("a valid round");
                assert!(!of_plan(&rest).contains(&trigger) && !rest.faults.is_empty());
            }
        }
        assert!(of_fault(&Fault::named("kill-pd").expect("a fault")).is_empty());
    }
}
