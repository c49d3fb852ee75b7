//! The conditions of a plan with subscribers of the change feed.

use crate::{
    Plan, PlanError,
    config::{ApiVersion, Config},
};

/// The check of a stall counts resolved timestamps, and an episode waits for one.
pub(crate) const SETTING: &str = "cdc.min-ts-interval=100ms";

impl Plan {
    /// Returns true if the workload's keys are split off into regions of their own, so that the
    /// change feed meets no other application's rows or locks.
    pub fn confines_change_feed(&self) -> bool {
        self.config.workload.change_feed && self.config.target.capabilities().shared
    }

    /// Rejects a change feed that does not fit the rest of the plan, or that lacks permission.
    pub fn check_change_feed(&self) -> Result<(), PlanError> {
        if self.config.workload.change_feed && !self.config.target.allows_faults() {
            return Err(PlanError::Config(
                "--change-feed splits regions: pass --allow-faults to confirm".into(),
            ));
        }
        self.check_change_feed_fits()
    }

    /// The same without the permission, which a file never has.
    pub(crate) fn check_change_feed_fits(&self) -> Result<(), PlanError> {
        let Config { target, cluster, workload, .. } = &self.config;
        let is_v1 = cluster.api_version == ApiVersion::V1;
        let why = match () {
            () if !self.config.workload.change_feed => return Ok(()),
            () if !target.capabilities().real_tikv => {
                "needs real TiKV: use --target binaries, playground or attach"
            }
            () if is_v1 && !workload.name.is_transactional() => {
                "needs a transactional workload, or --api-version 2 for a raw one"
            }
            // TiKV takes such keys for raw ones.
            () if is_v1 && workload.prefix.starts_with('r') => {
                "needs a --prefix that does not begin with r"
            }
            () if workload.transactions.gc => "needs the old versions: omit --gc",
            () if workload.lie.is_some() => "does not pass the proxy of --lie: omit one of them",
            () => return Ok(()),
        };
        Err(PlanError::Config(format!("--change-feed {why}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{config::WorkloadName, fixtures::attached_with_permissions};

    #[test]
    fn an_attached_plan_is_readable_and_needs_permission_again() {
        let mut config = Config { target: attached_with_permissions(), ..Config::default() };
        (config.workload.name, config.workload.prefix) =
            (WorkloadName::TxnRegister, "test/".into());
        config.nemesis.faults.clear();
        config.workload.change_feed = true;
        let plan = Plan::draw(config).expect("a plan");
        let mut read = Plan::parse(&plan.to_json().expect("JSON")).expect("readable");
        assert!(read.is_destructive() && read.check_change_feed().is_err());
        read.config.target = plan.config.target;
        read.check_change_feed().expect("permitted");
    }
}
