//! Runs whose transactions a scheduler interleaves.

use super::{
    Interleavings, Reduction, RunKind, SCHEDULE, Traits,
    stored_episodes::{EPISODES_MAX, saved, shrink_within_run},
};
use crate::episodes::Episode;
use crate::{
    Plan,
    config::{Config, ReplicaRead, TransactionConfig, Transport, WorkloadConfig},
};
use text::words::counted;

/// Episodes of a few transactions whose every step is scheduled.
pub const INTERLEAVINGS: Traits = Traits {
    flag: Some("interleave"),
    implies: &[("stores", "1"), ("nemesis", "none"), ("workload", "txn-register")],
    own_workload: Some("interleavings"),
    has_schedule: false,
    schedules_transactions: true,
    continues_after_failure: true,
    // They leave PD's clock ahead and its balancing off.
    leaves_cluster_reusable: false,
    tolerates_stress: false,
    repetition: "each on a new cluster",
    reduction: Reduction::WithinRun(shrink_within_run),
    lists_episodes: |plan| !listed(plan).is_empty(),
    allows_liveness: false,
    not_simulated: Some("interleavings need real processes and cannot be simulated"),
    run_name: Some("interleave"),
    requested: || RunKind::Interleavings(Interleavings::default()),
    check,
    settings: |_| SETTINGS.to_vec(),
    describe: |plan| describe(plan, "interleavings", listed(plan).len()),
    found: |plan, run| {
        saved(run, listed).map(|it| (!it.is_empty()).then(|| plan.with_episodes(it)))
    },
    ..SCHEDULE
};

/// Settings under which only the scheduler's requests raise a store's `max_ts` or take timestamps,
/// and under which a compaction always collects garbage. One Raft thread is faster for one request
/// at a time.
const SETTINGS: [&str; 5] = [
    "raftstore.store-io-pool-size=0",
    "raftstore.store-pool-size=1",
    "resolved-ts.advance-ts-interval=1h",
    "cdc.min-ts-interval=1h",
    "gc.ratio-threshold=0.9",
];

impl Plan {
    /// Returns true if it has stored interleavings instead of generating them.
    pub fn replays_episodes(&self) -> bool {
        !listed(self).is_empty()
    }

    /// Returns true if it sets a failpoint, or one of its episodes holds a request at one.
    pub fn needs_failpoints(&self) -> bool {
        !self.config.target.failpoints().is_empty()
            || listed(self).iter().any(Episode::holds_requests)
    }

    /// Makes it run each of its interleavings this many times.
    pub fn repeat_episodes(&mut self, times: usize) {
        if let RunKind::Interleavings(Interleavings { episodes, .. }) = &mut self.kind {
            *episodes = vec![std::mem::take(episodes); times].concat();
        }
    }

    /// The same plan with these episodes instead of a search.
    #[must_use]
    pub fn with_episodes(&self, episodes: Vec<Episode>) -> Self {
        Self {
            kind: RunKind::Interleavings(Interleavings { episodes, shrink: false }),
            ..self.clone()
        }
    }
}

fn listed(plan: &Plan) -> &[Episode] {
    if let RunKind::Interleavings(listed) = &plan.kind { &listed.episodes } else { &[] }
}

fn check(plan: &Plan) -> Result<(), String> {
    let Config { target, workload, .. } = &plan.config;
    let unfit = match () {
        () if !target.capabilities().own_processes => {
            "moves PD's clock and restarts stores: use --target binaries or embedded"
        }
        () if !workload.name.is_transactional() || has_workload_flags(workload) => {
            "generates its own transactions: omit the workload's flags, and choose with --txn-options"
        }
        () if listed(plan).len() > EPISODES_MAX => "takes at most 1000 episodes",
        () => {
            check_cluster(plan)?;
            return listed(plan).iter().enumerate().try_for_each(|(at, it)| {
                it.check().map_err(|why| format!("kind.interleavings.episodes[{at}]: {why}"))
            });
        }
    };
    Err(format!("--interleave {unfit}"))
}

pub(super) fn has_workload_flags(workload: &WorkloadConfig) -> bool {
    workload.transactions != TransactionConfig::default()
        || workload.replica_read != ReplicaRead::Leader
        || workload.transport != Transport::Unary
}

pub(super) fn check_cluster(plan: &Plan) -> Result<(), String> {
    let Config { cluster, nemesis, .. } = &plan.config;
    let unfit = match () {
        () if !nemesis.faults.is_empty() || !plan.faults.is_empty() => {
            "chooses its own faults: omit --nemesis"
        }
        () if cluster.replicas != cluster.stores => {
            "needs a replica on every store: give --replicas the value of --stores"
        }
        () if cluster.pds != 1 || cluster.regions != 1 || cluster.region_max_keys.is_some() => {
            "makes its own regions, on one PD: omit --regions, --region-max-keys and --pd-count"
        }
        () => return Ok(()),
    };
    Err(format!("--interleave {unfit}"))
}

pub(super) fn describe(plan: &Plan, search: &str, episodes: usize) -> String {
    let what = match episodes {
        0 => format!("{search} for {:.0} s", plan.config.time_ms as f64 / 1e3),
        number => counted(number as u64, "episode"),
    };
    format!("{what}, {}", counted(plan.config.cluster.stores, "store"))
}
