//! The goals of a search as a whole.

use super::{Fix, Space, UPGRADE};
use crate::ledger::request_name;
use findings::Topic;
use nemesis::FaultSpec;
use plan::{
    Plan,
    config::{ClientName, ReplicaRead, TargetConfig, value_name},
};
use std::collections::BTreeSet;

/// Returns what the user named, and some run must therefore test.
pub(super) fn named(space: &Space, fixes: &[Fix], probes: &[String]) -> BTreeSet<String> {
    let Space { profile, target, .. } = space;
    let faults = profile.faults.iter().filter_map(|it| FaultSpec::named(it));
    // The default of a search without a profile names nothing.
    let workloads = profile.workloads.iter().filter(|_| !profile.is_broad());
    let read_modes = profile.replica_reads.iter().filter(|_| !profile.is_broad());
    // A simulation has only the direct client.
    let clients = profile.libraries.iter().filter(|_| !target.capabilities().virtual_time);
    faults
        .map(|it| request_name(Topic::Fault, it.name))
        .chain(profile.operations.iter().map(|it| request_name(Topic::Operation, it.name())))
        .chain(
            workloads.map(|it| request_name(Topic::Setting, &format!("--workload {}", it.name()))),
        )
        .chain(read_modes.map(|it| read_mode_name(*it)))
        .chain(clients.map(|it| client_name(*it)))
        .chain(target.upgrade_to().map(|_| request_name(Topic::Fault, UPGRADE)))
        .chain(has_kill_command(target).then(|| KILL_COMMAND.to_owned()))
        .chain(fixes.iter().map(|it| Fix::name(it.bug)))
        .chain(probes.iter().map(|it| probe_name(it)))
        .collect()
}

const KILL_COMMAND: &str = "--kill-command";

fn has_kill_command(target: &TargetConfig) -> bool {
    matches!(target, TargetConfig::Attach(attach) if attach.kill_command.is_some())
}

fn read_mode_name(mode: ReplicaRead) -> String {
    format!("the read mode {}", value_name(&mode))
}

fn client_name(client: ClientName) -> String {
    format!("the client {}", value_name(&client))
}

/// Returns what a run with a verdict has tested by its plan alone.
pub(super) fn tested_by(plan: &Plan) -> impl Iterator<Item = String> {
    let it = &plan.config.workload;
    // The crate's transactions are always as shipped.
    let is_stock = it.client == ClientName::TikvClient && it.name.is_transactional();
    let stock = is_stock.then(|| client_name(ClientName::TikvClientStock));
    let kills = has_kill_command(&plan.config.target)
        && plan.untested().iter().all(|untested| untested.flag != "kill-command");
    let kill_command = kills.then(|| KILL_COMMAND.to_owned());
    [read_mode_name(it.replica_read), client_name(it.client)]
        .into_iter()
        .chain(stock)
        .chain(kill_command)
}

pub(super) fn probe_name(probe: &str) -> String {
    format!("the probe {probe}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::fixtures;
    use plan::config::{AttachConfig, BinariesConfig, Config};

    #[test]
    fn a_search_must_run_the_programs_that_its_target_names() {
        let upgrade_to = Some("new".into());
        let mut space = fixtures::real(BinariesConfig { upgrade_to, ..BinariesConfig::default() });
        assert!(named(&space, &[], &[]).contains("the fault rolling-upgrade"));

        let mut attach = AttachConfig::local("127.0.0.1:1");
        attach.kill_command = Some("kill {store}".into());
        attach.start_command = Some("start {store}".into());
        space.target = TargetConfig::Attach(attach);
        assert!(named(&space, &[], &[]).contains(KILL_COMMAND));
        for (fault, is_tested) in [("transfer-leader", false), ("kill-one", true)] {
            let mut config = Config::default();
            config.nemesis.faults = vec![fault.into()];
            let mut plan = Plan::draw(config).expect("a plan");
            plan.config.target = space.target.clone();
            assert_eq!(tested_by(&plan).any(|goal| goal == KILL_COMMAND), is_tested, "{fault}");
        }
    }
}
