//! The cluster that a plan needs: its configuration, with the settings that the tester adds.

use crate::{
    Plan,
    config::{ClusterShape, Config, Servers, TargetConfig},
    faults::clock_drift,
    kind,
    workload::change_feed,
};

/// Even a lone PD waits for up to one election interval before it serves.
const PROMPT_PD: [&str; 2] = ["pd:tick-interval=20ms", "pd:election-interval=200ms"];

/// Settings with which TiKV removes old versions as soon as it has a new safe point. By default it
/// waits for a compaction, which a short run never has. `--stress` draws its own.
const PROMPT_GC: [&str; 2] = ["gc.enable-compaction-filter=false", "gc.ratio-threshold=0.9"];

impl Plan {
    /// The configuration with which the cluster is started: with the plan's faults, `auto` becomes
    /// a proxy or none, and a file system of the tester's or none.
    pub fn started(&self) -> Config {
        let mut config = self.config.clone();
        if !config.target.is_started_here() {
            return config;
        }
        self.equip(&mut config, self.traits().needs_proxy);
        if let TargetConfig::Binaries(binaries) = &mut config.target {
            for setting in &mut binaries.settings {
                self.place_setting(setting);
            }
            // The settings of a long-lived cluster must suit all of its rounds.
            let hastens_feed = self.config.workload.change_feed && !self.is_round();
            binaries.consistency_check = self.traits().runs_workload()
                && self.config.liveness.idle_regions == 0
                && (self.is_round() || config.workload.replicas_stay_identical());
            // The bounds of liveness follow from PD's timers, and the user's may conflict with these.
            let hastens_pd = !self.traits().allows_liveness
                && config.cluster.pds == 1
                && binaries.settings.iter().all(|it| it.servers() != Servers::Pd);
            let own: Vec<&str> = (self.traits().settings)(&self.config)
                .into_iter()
                .chain(PROMPT_PD.into_iter().filter(|_| hastens_pd))
                .chain(self.is_round().then_some(kind::admin::OWN_FILE))
                .chain(self.read_path_settings())
                .chain(self.liveness_settings())
                .chain(hastens_feed.then_some(change_feed::SETTING))
                .collect();
            binaries.settings.splice(0..0, own.iter().filter_map(|it| it.parse().ok()));
            binaries.settings.splice(0..0, self.standard_settings());
            if self.skews_clocks() {
                binaries.settings.splice(0..0, clock_drift::lease_setting(&self.config));
            }
            // Only compactions remove raw versions, and the run forces those.
            let is_transactional = config.workload.name.is_transactional();
            if config.workload.transactions.gc && is_transactional && binaries.stress.is_none() {
                // They come first, so that the user's settings win.
                binaries.settings.splice(0..0, PROMPT_GC.iter().filter_map(|it| it.parse().ok()));
            }
        }
        config
    }

    /// The cluster that a run of the plan needs. Plans that need equal ones can share it.
    pub fn cluster_needed(&self) -> (TargetConfig, ClusterShape) {
        let Config { mut target, cluster, .. } = self.started();
        // Each run sets and removes its own failpoints.
        if let Some(failpoints) = target.failpoints_mut() {
            failpoints.clear();
        }
        // Each run splits its own keys.
        (target, ClusterShape { regions: 1, ..cluster })
    }
}
