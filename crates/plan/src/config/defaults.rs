//! The built-in defaults of a run. Those that depend on other options are in `options`.

use super::{
    ApiVersion, AtomicMode, ClientName, ClusterShape, Config, DiskMode, Distribution, GroupsNeeded,
    LivenessConfig, NemesisConfig, NetworkMode, ReplicaRead, TargetConfig, TransactionConfig,
    WorkloadConfig, WorkloadName,
};
use cluster_settings::{profile::Profile, read_mode::ReadMode};
use std::collections::BTreeSet;

/// The times of randomly scheduled faults, in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FaultTimes {
    /// The shortest pause.
    pub pause_ms_min: u64,
    /// The longest pause.
    pub pause_ms_max: u64,
    /// The approximate time from one fault's end to the next one's begin.
    pub interval_ms: u64,
}

impl FaultTimes {
    /// The times for a profile. By default some pauses move the leader and some do not, so their
    /// lengths range from below the lease to above the election timeout.
    pub fn of_profile(profile: Profile) -> Self {
        let (pause_ms_min, pause_ms_max, interval_ms) = match profile {
            Profile::Tikv => (4_000, 30_000, 15_000),
            Profile::Fast => (300, 4_000, 3_000),
        };
        Self { pause_ms_min, pause_ms_max, interval_ms }
    }
}

/// A test's default name: its workload and its faults.
pub fn default_name(workload: WorkloadName, faults: &[String]) -> String {
    let workload = workload.name();
    if faults.is_empty() {
        format!("{workload}-none")
    } else {
        let is_of_aim = |it: char| !it.is_ascii_alphanumeric() && it != '.';
        let mut names = faults.join("-").replace('%', "").replace(is_of_aim, "-");
        if faults.iter().any(|it| it.contains('@')) {
            names.truncate(60);
        }
        format!("{workload}-{names}")
    }
}

impl Default for ClusterShape {
    fn default() -> Self {
        Self {
            stores: 6,
            replicas: 3,
            pds: 1,
            zones: 0,
            regions: 1,
            region_max_keys: None,
            enable_ttl: false,
            api_version: ApiVersion::default(),
            profile: Profile::default(),
            pd_port: 0,
            store_port: 0,
            network: NetworkMode::Auto,
            disk_faults: DiskMode::Auto,
            small_disks: false,
            groups: GroupsNeeded::default(),
            wall_clocks: false,
            read: ReadMode::default(),
            defects: Vec::new(),
        }
    }
}

impl Default for WorkloadConfig {
    fn default() -> Self {
        Self {
            name: WorkloadName::YcsbA,
            operations: None,
            keys: WorkloadName::YcsbA.default_keys(),
            distribution: Distribution::Uniform,
            value_bytes: 100,
            client: ClientName::TikvClient,
            client_command: None,
            lie: None,
            atomic: AtomicMode::Off,
            replica_read: ReplicaRead::Leader,
            transport: super::Transport::Unary,
            transactions: TransactionConfig::default(),
            txn_options: BTreeSet::new(),
            read_paths: BTreeSet::new(),
            change_feed: false,
            boundary_values: false,
            prefix: String::new(),
            concurrency: 16,
            idle_clients: 4,
            rate: None,
            op_timeout_ms: 2_000,
        }
    }
}

impl Default for NemesisConfig {
    fn default() -> Self {
        let times = FaultTimes::of_profile(Profile::default());
        Self {
            faults: vec!["pause-two".to_owned()],
            interval_ms: times.interval_ms,
            pause_ms_min: times.pause_ms_min,
            pause_ms_max: times.pause_ms_max,
            clock_drift_percent: None,
            polls_pd: false,
        }
    }
}

impl Default for Config {
    /// The test without any flags. Its seed is 0; a user's run draws one.
    fn default() -> Self {
        let workload = WorkloadConfig::default();
        let nemesis = NemesisConfig::default();
        Self {
            name: default_name(workload.name, &nemesis.faults),
            seed: 0,
            target: TargetConfig::Embedded,
            cluster: ClusterShape::default(),
            workload,
            nemesis,
            liveness: LivenessConfig::default(),
            time_ms: 60_000,
        }
    }
}
