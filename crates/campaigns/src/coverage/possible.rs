//! The combinations that can exist.
//!
//! In: a target. Out: every cell that some run on it can reach. Victims come from each fault's
//! specification. A read that fails took no effect, so its fate is never unknown.

use judge::coverage::{CoverageCell, OperationFate, RegionState, VictimRole};
use nemesis::{Capability, Family, FaultSpec, Victim};
use plan::{
    can_suffer,
    config::{OperationName, TargetConfig},
};

/// The combinations that can exist on a target, by fault.
pub fn possible(target: &TargetConfig) -> impl Iterator<Item = CoverageCell> {
    // The operations of the table are single ones, which have no commit to abandon.
    let meets = |kind: &&FaultSpec| !kind.fault.requires(Capability::DirectTransactions);
    let kinds = FaultSpec::searchable().filter(meets);
    let kinds = kinds.filter(|kind| can_suffer(target, kind.name).is_ok());
    // The wall clock of a real PD cannot be set.
    let has_pd_clock = target.supports(Capability::PdClock);
    let can_be = move |kind: &FaultSpec, victim: &VictimRole| {
        has_pd_clock || kind.family != Family::Clock || *victim != VictimRole::Pd
    };
    kinds.flat_map(move |kind| {
        let regions = RegionState::ALL.iter().filter(|state| **state != RegionState::NotKnown);
        let affected = victims(kind)
            .filter(move |it| can_be(kind, it))
            .flat_map(move |it| regions.clone().map(move |to| (it, to)));
        affected.flat_map(move |(victim, region)| {
            // A put is one in histories, whether or not its value ends.
            let names = OperationName::ALL.into_iter().filter(|it| *it != OperationName::PutTtl);
            let met = names.flat_map(fates);
            met.map(move |(operation, fate)| CoverageCell {
                fault: kind.name.to_owned(),
                victim,
                region: *region,
                operation: operation.name().to_owned(),
                fate,
            })
        })
    })
}

fn fates(operation: OperationName) -> impl Iterator<Item = (OperationName, OperationFate)> {
    let is_read = OperationName::READS.contains(&operation);
    let all = OperationFate::ALL.iter().copied();
    all.filter(move |fate| !is_read || *fate != OperationFate::Unknown)
        .map(move |fate| (operation, fate))
}

/// The parts that a fault's victims can have in its region.
fn victims(kind: &FaultSpec) -> impl Iterator<Item = VictimRole> {
    kind.victims.roles().iter().map(|role| match role {
        Victim::Leader => VictimRole::Leader,
        Victim::Follower => VictimRole::Follower,
        Victim::Both => VictimRole::Both,
        Victim::Pd => VictimRole::Pd,
        Victim::Nobody => VictimRole::Nobody,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::attempts::Attempts;
    use plan::{
        Plan,
        config::{ClientName, Config, WorkloadName},
    };
    use std::collections::BTreeSet;

    #[test]
    fn a_run_reaches_only_what_can_exist() {
        let runs_dir = tempfile::tempdir().expect("a directory");
        let mut config = Config { seed: 5, time_ms: 30_000, ..Config::default() };
        config.target = crate::fuzz::fixtures::simulated().target;
        config.nemesis.faults = vec!["mix".into()];
        (config.nemesis.interval_ms, config.nemesis.pause_ms_max) = (500, 2_000);
        let workload = &mut config.workload;
        (workload.name, workload.client) = (WorkloadName::Register, ClientName::Direct);
        workload.atomic = WorkloadName::Register.atomic();
        (workload.keys, workload.rate) = (10, Some(100));
        let plan = Plan::draw(config).expect("can be drawn");
        let attempts = Attempts::new().expect("can be made");
        let attempt = attempts.run_apart(&plan, runs_dir.path()).expect("carried out");
        let reached = attempt.judged.expect("judged").nemesis.coverage.clone();
        let possible: BTreeSet<CoverageCell> = possible(&plan.config.target).collect();
        let strange: Vec<_> =
            reached.cells.keys().filter(|cell| !possible.contains(*cell)).collect();
        assert!(strange.is_empty(), "{strange:#?}");
        let faults: BTreeSet<&String> = reached.cells.keys().map(|cell| &cell.fault).collect();
        assert!(faults.len() > 3, "{reached:#?}");
    }
}
