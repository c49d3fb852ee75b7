//! The goals of a search as a whole.

use super::{Fix, Space};
use crate::ledger::request_name;
use findings::Topic;
use nemesis::FaultSpec;
use plan::{
    Plan,
    config::{ClientName, ReplicaRead, value_name},
};
use std::collections::BTreeSet;

/// The only fault that starts the program of `--upgrade-to`.
pub(crate) const UPGRADE: &str = "rolling-upgrade";

/// Returns true for the plan that is meant to test that program.
pub(crate) fn is_upgrade(plan: &Plan) -> bool {
    plan.config.nemesis.faults == [UPGRADE]
}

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
        .chain(fixes.iter().map(|it| Fix::name(it.bug)))
        .chain(probes.iter().map(|it| probe_name(it)))
        .collect()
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
    [read_mode_name(it.replica_read), client_name(it.client)].into_iter().chain(stock)
}

pub(super) fn probe_name(probe: &str) -> String {
    format!("the probe {probe}")
}
