//! Whether a plan checks liveness, and the conditions in which stalls happen.

use crate::{
    Plan, PlanError,
    config::{Config, is_default},
};
use histories::Key;
use nemesis::{Deck, FaultSpec, Verb};

const IDLE_REGIONS_MAX: u32 = 2_000;
const FAILOVER_MS_MAX: u64 = 24 * 3_600_000;
const HIBERNATE: &str = "raftstore.hibernate-regions=true";
/// PD replaces a replica only after its leader has reported it as down.
const REPORT_SOON: &str = "raftstore.max-peer-down-duration=15s";

impl Plan {
    /// Returns true if the run checks liveness.
    pub fn checks_liveness(&self) -> bool {
        let (target, it) = (&self.config.target, &self.config.liveness);
        // A simulation has its own check of recovery, and a failpoint can delay anything.
        let is_usual = (!target.capabilities().virtual_time
            || self.has_fault(nemesis::Fault::awaits_service))
            && target.failpoints().is_empty();
        let is_wanted = it.failover_max_ms.is_some() || it.idle_regions > 0 || self.loses_store();
        self.traits().allows_liveness
            && it.checks.unwrap_or(is_usual || is_wanted || it.has_service_bounds())
    }

    /// Returns true if a store is lost for good before the scheduled faults.
    pub fn loses_store(&self) -> bool {
        self.config.nemesis.faults.iter().any(|name| name == Deck::LOSE_STORE)
    }

    /// The first keys of the idle regions, and the key after the last one.
    pub fn idle_keys(&self) -> Vec<Key> {
        let (prefix, count) = (&self.config.workload.prefix, self.config.liveness.idle_regions);
        let numbers = (0..=count).filter(|_| count > 0);
        numbers.map(|number| format!("{prefix}~idle:{number:04}").into_bytes()).collect()
    }

    /// The range of the idle regions.
    pub fn idle_range(&self) -> Option<(Key, Key)> {
        let mut keys = self.idle_keys().into_iter();
        keys.next().zip(keys.next_back())
    }

    /// The settings that real stores need for these conditions.
    pub(crate) fn liveness_settings(&self) -> impl Iterator<Item = &'static str> {
        let needed =
            [(self.config.liveness.idle_regions > 0, HIBERNATE), (self.loses_store(), REPORT_SOON)];
        needed.into_iter().filter_map(|(is_needed, setting)| is_needed.then_some(setting))
    }

    /// Rejects settings of liveness that do not fit the rest of the plan.
    pub(crate) fn check_liveness(&self) -> Result<(), PlanError> {
        let (Config { target, cluster, .. }, it) = (&self.config, &self.config.liveness);
        let is_local = target.capabilities().own_processes;
        let is_shared = target.capabilities().shared;
        let flag = self.traits().flag.unwrap_or_default();
        let why = match () {
            () if it.failover_max_ms.is_some_and(|ms| !(1..=FAILOVER_MS_MAX).contains(&ms)) => {
                "--failover-max must be above 0 and at most 24 hours"
            }
            () if !self.traits().runs_workload() && !is_default(it) => {
                &format!("--{flag} has its own checks of progress: omit the flags of liveness")
            }
            () if it.idle_regions > IDLE_REGIONS_MAX => "--idle-regions must be at most 2000",
            () if (it.idle_regions > 0 || it.keep_operators) && is_shared => {
                "--idle-regions and --keep-operators need a cluster that the tester starts"
            }
            () if it.idle_regions > 0 && self.has_fault(|it| it.action == Verb::Churn) => {
                "nemesis churn would wake and merge the regions of --idle-regions: omit one of them"
            }
            () if self.loses_store() && !is_local => {
                "nemesis lose-store destroys a store: use --target binaries or embedded"
            }
            () if self.loses_store()
                && (cluster.replicas < 3 || cluster.stores <= cluster.replicas) =>
            {
                "nemesis lose-store needs at least 3 replicas and a spare store: raise --stores"
            }
            () if self.loses_store()
                && self.has_fault(|it| {
                    let spare =
                        FaultSpec::named(it.name).map(|it| it.topology.stores_beyond_three());
                    spare.unwrap_or(0) + 4 > cluster.stores
                        || matches!(it.action, Verb::MaxReplicas { .. })
                            && cluster.replicas + 3 > cluster.stores
                }) =>
            {
                "nemesis lose-store leaves too few stores for the other faults: raise --stores"
            }
            () if !self.checks_liveness()
                && (self.loses_store() || it.failover_max_ms.is_some()) =>
            {
                "--failover-max and nemesis lose-store need the liveness checks"
            }
            () => return Ok(()),
        };
        Err(PlanError::Config(why.into()))
    }
}
