//! Prepares aimed faults, and prints which servers their victims' names stand for.

use crate::{RunError, course::Course};
use nemesis::{Fault, Server, Who};
use std::collections::BTreeMap;
use targets::observed_cluster::ObservedCluster;

impl Course<'_> {
    pub(crate) async fn name_victims(&self) -> Result<(), RunError> {
        let (plan, target) = (self.stage.plan, &self.stage.cluster);
        if plan.zones == 0 && !plan.has_fault(Fault::has_aim) {
            return Ok(());
        }
        target.await_whole(self.stage.whole_within()).await?;
        let mut zones: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let is_named = |store| plan.has_fault(|it| it.ends().any(|it| it == Who::Store(store)));
        for server in Box::pin(target.name_servers(plan)).await? {
            let (id, Server { place, number, zone, .. }) = (server.store(), server);
            if id.is_some_and(|id| id != number) && is_named(number) {
                self.progress.line(&format!("@store-{number} is {place} below: PD chose that id"));
            }
            if let Some(zone) = zone.filter(|_| plan.zones > 0) {
                zones.entry(zone).or_default().push(place.to_string());
            }
        }
        for (zone, servers) in zones {
            self.progress.line(&format!("zone-{zone} has {}", servers.join(", ")));
        }
        Ok(())
    }
}
