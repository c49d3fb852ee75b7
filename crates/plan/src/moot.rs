//! The requests of a plan that cannot be tested, as far as that is known before the run.
//!
//! Releases accepted these commands, so they get a warning instead of an error.

use crate::{
    Plan,
    config::{Config, DiskMode, FaultTimes, TargetConfig, TransactionConfig, WorkloadName},
    faults::parsed,
};
use nemesis::{Capability, Family, FaultSpec, Verb, Who};

/// The advice for a longer run tries this many times, each a quarter more than the last.
const LONGER_TIMES: usize = 24;

impl Plan {
    /// The flags that cannot matter in this plan, each with the reason.
    pub fn moot_flags(&self) -> Vec<(&'static str, String)> {
        let groups = [self.moot_for_faults(), self.moot_for_workload(), self.moot_bounds()];
        groups.concat()
    }

    /// The faults that the plan draws from, each with whether the user named it.
    pub fn requested_faults(&self) -> Vec<(FaultSpec, bool)> {
        let names = &self.config.nemesis.faults;
        let fitting = self.configured_faults().unwrap_or_default().specs;
        let all = parsed(names, &self.config.target).unwrap_or_default().specs.into_iter();
        all.map(|it| (it, it.is_aimed() || names.iter().any(|name| name.trim() == it.name)))
            .filter(|(it, is_named)| *is_named || fitting.contains(it))
            .collect()
    }

    /// Says why the flags schedule no such fault. Returns `None` if they do, even if an edit has
    /// removed it.
    pub fn why_unscheduled(&self, spec: &FaultSpec) -> Option<String> {
        let has_it = |plan: &Self| plan.has_fault(|it| it.name == spec.name);
        let fits = |time_ms: &u64| {
            let config = Config { time_ms: *time_ms, ..self.config.clone() };
            self.redrawn(config).is_ok_and(|it| has_it(&it))
        };
        if has_it(self) || self.is_standard_test() || fits(&self.config.time_ms) {
            return None;
        }
        if !self.configured_faults().is_ok_and(|it| it.specs.contains(spec)) {
            return Some("this cluster or workload does not allow it".into());
        }
        let longer = |ms: &u64| Some((ms + ms / 4 + 1).next_multiple_of(5_000));
        let times = std::iter::successors(longer(&self.config.time_ms), longer);
        let enough = times.take(LONGER_TIMES).find(fits);
        let seed = self.config.seed;
        let advice = enough.map(|ms| format!(" (--time {} --seed {seed} does)", ms / 1_000));
        Some(format!("--time leaves no room for it{}", advice.unwrap_or_default()))
    }

    /// Warnings of everything that was asked for and will not be tested as asked.
    pub fn request_warnings(&self) -> Vec<String> {
        let mut warnings = self.aim_warnings();
        if !self.strict {
            return warnings;
        }
        let named = self.requested_faults().into_iter().filter(|it| it.1);
        warnings.extend(named.filter_map(|(spec, _)| {
            let why = self.why_unscheduled(&spec)?;
            Some(format!("the run cannot pass, since it will not test {}: {why}", spec.name))
        }));
        let moot = self.moot_flags().into_iter();
        warnings.extend(moot.map(|(flag, why)| format!("{flag} has no effect: {why}")));
        warnings
    }

    /// Prints those warnings.
    pub fn warn_of_requests(&self) {
        for warning in self.request_warnings() {
            terminal::note(format_args!("warning: {warning}"));
        }
    }

    fn moot_for_faults(&self) -> Vec<(&'static str, String)> {
        let Config { target, cluster, nemesis, .. } = &self.config;
        let (usual, faults) = (FaultTimes::of_profile(cluster.profile), self.faults());
        let lacks = |capability| !faults.iter().any(|it| it.fault.requires(capability));
        let is_calm = nemesis.faults.is_empty() && faults.is_empty() && self.scenario.is_none();
        let lengths = (nemesis.pause_ms_min, nemesis.pause_ms_max);
        let can_kill = matches!(target, TargetConfig::Attach(it) if it.kill_command.is_some());
        applying([
            (
                "--upgrade-to",
                target.capabilities().upgrades && lacks(Capability::SecondBinary),
                "no store is upgraded without --nemesis rolling-upgrade",
            ),
            (
                "--clock-drift",
                self.clock_drift_percent.is_some()
                    && !self.has_fault(|it| matches!(it.action, Verb::ClockSkew { .. })),
                "no clock-skew is scheduled",
            ),
            ("--kill-command", can_kill && lacks(Capability::Kill), "no fault kills a store"),
            (
                "--disk-faults",
                matches!(cluster.disk_faults, DiskMode::Fuse | DiskMode::System)
                    && !self.has_fault(|it| it.family() == Family::Disk),
                "it only prepares the disks, and no disk fault is scheduled",
            ),
            ("--nemesis-interval", is_calm && nemesis.interval_ms != usual.interval_ms, NO_FAULT),
            (
                "--fault-length",
                is_calm && lengths != (usual.pause_ms_min, usual.pause_ms_max),
                NO_FAULT,
            ),
            ("--keep-operators", self.liveness.keep_operators && !self.has_any_fault(), NO_FAULT),
        ])
    }

    fn moot_for_workload(&self) -> Vec<(&'static str, String)> {
        let Config { target, cluster, workload: it, .. } = &self.config;
        let usual = Config::default().workload;
        if !self.kind().runs_workload() {
            let why = "episodes choose their own keys, values and delays";
            return applying([
                ("--distribution", it.distribution != usual.distribution, why),
                ("--value-bytes", it.value_bytes != usual.value_bytes, why),
                (
                    "--op-timeout",
                    !self.kind().records_operations && it.op_timeout_ms != usual.op_timeout_ms,
                    why,
                ),
                ("--failpoint", !target.failpoints().is_empty(), why),
            ]);
        }
        applying([
            (
                "--max-txn-length",
                matches!(it.name, WorkloadName::Bank | WorkloadName::Counter)
                    && it.transactions.length_max != TransactionConfig::default().length_max,
                "the transactions of this workload have a fixed length",
            ),
            (
                "--boundary-values",
                self.boundary_values && it.name.spec().lists,
                "the elements of lists stay short",
            ),
            (
                "--read-staleness",
                u64::from(it.transactions.read_staleness_ms) * 10 >= self.config.time_ms * 9,
                "nearly every snapshot of that age is from before the run",
            ),
            (
                "--region-max-keys",
                // TiKV also counts old versions, and some workloads add keys.
                !target.capabilities().real_tikv
                    && !it.name.is_transactional()
                    && cluster.region_max_keys.is_some_and(|most| most > it.keys + 100),
                "there are fewer keys, so no region is split",
            ),
        ])
    }

    fn moot_bounds(&self) -> Vec<(&'static str, String)> {
        let time_ms = self.config.time_ms;
        let spares_leaders = self.kind().has_schedule
            && self.config.cluster.regions == 1
            && !self.loses_store()
            && !self.has_fault(|it| it.ends().any(|who| who != Who::Follower));
        let bounds = [
            ("--failover-max", self.liveness.failover_max_ms),
            ("--p99-max", self.liveness.p99_max_ms),
        ];
        let moot = bounds.into_iter().filter_map(|(flag, ms)| match ms? {
            _ if !self.has_any_fault() => Some((flag, NO_FAULT.to_owned())),
            _ if flag == "--failover-max" && spares_leaders => {
                Some((flag, "the faults hit only followers".to_owned()))
            }
            ms if ms >= time_ms => {
                let [bound, run] = [ms, time_ms].map(|it| it as f64 / 1e3);
                Some((flag, format!("a run of {run} s cannot exceed {bound} s")))
            }
            _ => None,
        });
        moot.collect()
    }

    fn has_any_fault(&self) -> bool {
        !self.schedule.is_empty() || self.loses_store() || !self.kind().has_schedule
    }
}

const NO_FAULT: &str = "no fault is scheduled";

fn applying<const N: usize>(rules: [(&'static str, bool, &str); N]) -> Vec<(&'static str, String)> {
    rules.into_iter().filter(|it| it.1).map(|(flag, _, why)| (flag, why.to_owned())).collect()
}
