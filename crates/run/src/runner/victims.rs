//! Prepares aimed faults, and prints which servers their victims' names stand for.

use crate::{RunError, stage::Stage};
use nemesis::{Fault, Server, Who};
use plan::PlanError;
use std::collections::BTreeMap;
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use text::progress::Progress;

pub(super) async fn announce(
    stage: &Stage<'_, UnderTest>,
    progress: &Progress,
) -> Result<(), RunError> {
    let plan = stage.plan;
    let target = &stage.cluster;
    if plan.config.cluster.zones == 0 && !plan.has_fault(Fault::has_aim) {
        return Ok(());
    }
    target.await_healthy(stage.whole_within()).await?;
    let mut zones: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let is_named = |store| plan.has_fault(|it| it.ends().any(|it| it == Who::Store(store)));
    let servers = Box::pin(target.name_servers(plan)).await?;
    if plan.config.target.capabilities().shared {
        reject_absent_stores(plan, &servers)?;
    }
    for server in servers {
        let (id, Server { place, number, zone, .. }) = (server.store(), server);
        if id.is_some_and(|id| id != number) && is_named(number) {
            progress.line(&format!("the plan's @store-{number} is {place} in this run"));
        }
        if let Some(zone) = zone.filter(|_| plan.config.cluster.zones > 0) {
            zones.entry(zone).or_default().push(place.to_string());
        }
    }
    for (zone, servers) in zones {
        progress.line(&format!("zone-{zone} has {}", servers.join(", ")));
    }
    Ok(())
}

/// Rejects a fault that names a store which an attached cluster lacks, before any other fault begins.
fn reject_absent_stores(plan: &plan::Plan, servers: &[Server]) -> Result<(), PlanError> {
    for fault in plan.faults.iter().map(|scheduled| scheduled.fault) {
        if fault.ends().any(|end| matches!(end, Who::Store(_))) {
            fault.check(servers).map_err(|why| {
                PlanError::Config(format!("nemesis {} cannot be used here: {why}", fault.name))
            })?;
        }
    }
    Ok(())
}
