//! The cluster that a plan needs: its configuration, with the server settings that the tester adds.
//!
//! A *round* is one of the runs that share a long-lived cluster, so its server settings must not
//! depend on its own workload. `Plan::traits` describes the plan's kind of run, such as concurrent
//! clients or a search of interleavings.

use crate::{
    Plan,
    config::{ClusterShape, Config, ServerSetting, Servers, TargetConfig},
    faults::clock_drift,
    kind,
    workload::change_feed,
};

/// Shortens PD's start: even a single PD waits for up to one election interval before it serves.
const FAST_PD_ELECTION: [&str; 2] = ["pd:tick-interval=20ms", "pd:election-interval=200ms"];

/// With these, TiKV removes old versions as soon as it has a new safe point. By default it waits for
/// a compaction, which a short run never has.
const EAGER_GC: [&str; 2] = ["gc.enable-compaction-filter=false", "gc.ratio-threshold=0.9"];

impl Plan {
    /// Returns the configuration with which the cluster is started.
    ///
    /// Where the network proxy or the FUSE file system is set to `auto`, the plan's faults decide
    /// whether it is used. Real servers also get the settings that the tester adds.
    pub fn started(&self) -> Config {
        let mut config = self.config.clone();
        if !config.target.is_started_here() {
            return config;
        }
        self.equip(&mut config, self.traits().needs_proxy);
        if let TargetConfig::Binaries(binaries) = &mut config.target {
            binaries.consistency_check = self.allows_consistency_check();
            for setting in &mut binaries.settings {
                self.place_setting(setting);
            }
            // The last setting of a key wins, so the user's come after the tester's.
            let built_in = self.built_in_settings(binaries.stress.is_some());
            binaries.settings.splice(0..0, built_in);
        }
        config
    }

    /// Returns the cluster that a run of the plan needs. Plans that need equal ones can share it.
    pub fn cluster_needed(&self) -> (TargetConfig, ClusterShape) {
        let Config { mut target, cluster, .. } = self.started();
        // Each run sets and removes its own failpoints.
        if let Some(failpoints) = target.failpoints_mut() {
            failpoints.clear();
        }
        // Each run splits its own keys.
        (target, ClusterShape { regions: 1, ..cluster })
    }

    /// Returns true if TiKV's own consistency check may be switched on.
    fn allows_consistency_check(&self) -> bool {
        // All rounds on a long-lived cluster have the same settings, whatever their workloads.
        let suits_workload = self.is_round() || self.config.workload.replicas_stay_identical();
        let has_idle_regions = self.config.liveness.idle_regions != 0;
        self.traits().runs_workload() && suits_workload && !has_idle_regions
    }

    /// Returns the server settings that the tester adds, in the order in which they are applied.
    fn built_in_settings(&self, has_stress: bool) -> Vec<ServerSetting> {
        let workload = &self.config.workload;
        let mut settings = Vec::new();
        // Only compactions remove raw versions, and the run forces those. `--stress` draws its own
        // GC settings.
        if workload.transactions.gc && workload.name.is_transactional() && !has_stress {
            settings.extend(EAGER_GC.map(ServerSetting::built_in));
        }
        if self.skews_clocks() {
            settings.extend(clock_drift::lease_setting(&self.config));
        }
        settings.extend(self.standard_settings());

        let mut lines = (self.traits().settings)(&self.config);
        if self.allows_fast_pd_election() {
            lines.extend(FAST_PD_ELECTION);
        }
        if self.is_round() {
            lines.push(kind::admin::OWN_FILE);
        }
        lines.extend(self.read_path_settings());
        lines.extend(self.liveness_settings());
        // A round cannot have this, because it shares its cluster with rounds without a change feed.
        if workload.change_feed && !self.is_round() {
            lines.push(change_feed::SETTING);
        }
        settings.extend(lines.into_iter().map(ServerSetting::built_in));
        settings
    }

    /// Returns true if a single PD's timers may be shortened. They stay as they are if liveness
    /// bounds may be computed from them, or if the user has PD settings that could conflict.
    fn allows_fast_pd_election(&self) -> bool {
        let user_settings = self.config.target.settings();
        let configures_pd = user_settings.iter().any(|setting| setting.servers() == Servers::Pd);
        if self.traits().allows_liveness || configures_pd {
            return false;
        }
        self.config.cluster.pds == 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Request, config::WorkloadName, fixtures};
    use proto::read_paths::ReadPath;

    fn on_binaries(user_settings: &[&str]) -> Config {
        Config { target: fixtures::binaries(user_settings, None), ..Config::default() }
    }

    fn settings_of(plan: &Plan) -> Vec<String> {
        plan.started().target.settings().iter().map(ToString::to_string).collect()
    }

    #[test]
    #[should_panic(expected = "gc.ratio-threshold:0.9")]
    fn a_malformed_built_in_setting_is_not_dropped() {
        ServerSetting::built_in("gc.ratio-threshold:0.9");
    }

    #[test]
    fn the_settings_of_every_kind_of_run_are_well_formed() {
        for traits in kind::ALL {
            let plan = Plan { kind: (traits.requested)(), ..Plan::blank(on_binaries(&[])) };
            assert!(settings_of(&plan).len() >= (traits.settings)(&plan.config).len());
        }
        let request = Request::default();
        let config = request.config(on_binaries(&[])).expect("a configuration");
        let standard_test = request.plan(config).expect("a plan");
        assert!(settings_of(&standard_test).contains(&"raftstore.inspect-interval=1s".into()));
    }

    #[test]
    fn the_users_settings_come_after_those_of_the_options() {
        let mut plan = Plan::blank(on_binaries(&["gc.ratio-threshold=2.0"]));
        plan.config.liveness.idle_regions = 1;
        let workload = &mut plan.config.workload;
        workload.name = WorkloadName::Bank;
        workload.transactions.gc = true;
        workload.change_feed = true;
        workload.read_paths.insert(ReadPath::MemoryEngine);
        let settings = settings_of(&plan);
        assert_eq!(settings[..2], EAGER_GC);
        assert_eq!(
            settings[settings.len() - 2..],
            [change_feed::SETTING, "gc.ratio-threshold=2.0"]
        );
    }
}
