//! Draws the rounds of a long-lived cluster: their workloads, options and kinds of faults.
//!
//! In: the cluster's number and a random stream. Out: its setup, and a probe for each round. Each
//! round has a subset of the features, because some hide the bugs of others. Pure.

use super::{
    loads::{self, Load},
    probes::{Probe, SMALL, Setup},
};
use nemesis::{Capability, Confirmation, Family, FaultSpec, Verb};
use plan::config::{ApiVersion, ReplicaRead, WorkloadName};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use transactions::TransactionOption;

/// The name under which `--probe` and the summaries know all rounds.
pub const NAME: &str = "rounds";
pub const CHURN: &str = "churn";
/// A cluster lives for about 40 minutes, which also bounds the replay of a failure.
pub const PER_CLUSTER: u64 = 24;
const SECONDS: u64 = 60;
/// The length of a round in which one outage outlasts PD's patience.
pub const LONG_SECONDS: u64 = 85;
/// The first round with GC ends TiKV's consistency check, which alone sees a damaged replica of raw
/// keys before churn removes it. So a cluster with both kinds of keys begins with this many rounds without GC.
pub const WITHOUT_GC: u64 = 10;
/// The rounds with hot keys. A known bug can hang a store in them, which ends its cluster.
const HOT_ROUNDS: [u64; 3] = [7, 16, PER_CLUSTER];

/// It replaces a value of `--stress` that is too harsh for churn. After this time, a new peer destroys
/// itself for good unless PD lists it. So it must outlast the outages in which a region cannot report
/// to PD, but stay short enough for the audit.
pub const PATIENT_PEERS: &str = "raftstore.max-leader-missing-duration=25s";

/// Stress groups that no long-lived cluster draws. Splits by size or load would add regions without
/// end, and hibernation makes each failover take a quarter of a round.
pub const UNFIT_STRESS: [&str; 4] = ["tiny-regions", "small-regions", "load-splits", "hibernation"];

const CLUSTER: Setup = Setup {
    stores: 4,
    pds: 3,
    stress: &["merge-retries", "stale-peers", "snapshot-cleanup"],
    settings: &[
        // PD replaces the replicas of a store that stays away, which by default takes half an hour.
        "pd:schedule.max-store-down-time=22s",
        "raftstore.max-peer-down-duration=15s",
        // Each advance raises `max_ts`, which would hide a new leader that fails to.
        "resolved-ts.advance-ts-interval=1s",
        // As in the standard test: detecting slow stores less often leaves the CPU to the clients.
        "server.inspect-network-interval=0s",
        "raftstore.inspect-interval=1s",
        "raftstore.inspect-kvdb-interval=2s",
        "raftstore.pd-store-heartbeat-tick-interval=2s",
        // An unoptimised store spends seconds of each restart on the default half million latches.
        "storage.scheduler-concurrency=64",
        // One store collects garbage through Raft, and the others in their compaction filters.
        "2:gc.enable-compaction-filter=false",
    ],
    ..SMALL
};

/// The keys of a cluster. Only API v2 holds both kinds, and only API v1 has read paths.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Keys {
    Both,
    Transactional,
    Raw,
}

impl Keys {
    /// The kinds take turns among a search's clusters, as far as the user's API version allows.
    pub fn of_cluster(number: u64, api_version: Option<ApiVersion>) -> Self {
        let turns: &[Self] = match api_version {
            None => &[Self::Both, Self::Transactional, Self::Both, Self::Raw],
            Some(ApiVersion::V1) => &[Self::Transactional, Self::Raw],
            Some(ApiVersion::V2) => &[Self::Both],
        };
        turns[number as usize % turns.len()]
    }

    pub fn setup(self) -> Setup {
        let api_version = if self == Self::Both { ApiVersion::V2 } else { ApiVersion::V1 };
        Setup { api_version, ..CLUSTER }
    }

    /// Draws the workload of a round, counted from 1. The load is light, so that the stores have
    /// CPU time for churn, and so that damage is read before it is overwritten.
    pub fn load(self, round: u64, random: &mut ChaCha8Rng) -> Load {
        let is_raw = self == Self::Raw || self == Self::Both && round % 3 == 2;
        let may_collect = match self {
            Self::Both => round > WITHOUT_GC,
            Self::Transactional => true,
            Self::Raw => false,
        };
        let gc = may_collect && random.random_ratio(1, 4);
        if !is_raw && HOT_ROUNDS.contains(&round) {
            return Load {
                keys: pick(&[3, 6], random),
                idle_clients: 2,
                rate: Some(20),
                ..loads::HOT_ROWS
            };
        }
        let load = if is_raw { Self::raw(gc, random) } else { self.transactional(gc, random) };
        Load {
            regions: 4,
            busy_clients: 12,
            idle_clients: 2,
            // Values of over 255 bytes are stored apart from their commit records.
            value_bytes: pick(&[40, 300], random),
            batch: random.random_ratio(1, 3),
            change_feed: !load.gc && load.read_paths.is_empty() && random.random_bool(0.5),
            ..load
        }
    }

    fn raw(gc: bool, random: &mut ChaCha8Rng) -> Load {
        if gc {
            return loads::RAW_COLLECTED;
        }
        let like = [loads::RAW_CONTENDED, loads::RAW_RANGES, loads::RAW_SPARSE, loads::RAW_DURABLE];
        Load {
            keys: pick(&[30, 100, 300], random),
            rate: Some(pick(&[60, 120], random)),
            // Only raw clients keep reading over routes that a split or merge has outdated.
            replica_read: if random.random_ratio(3, 4) {
                ReplicaRead::Former
            } else {
                ReplicaRead::Leader
            },
            ..pick(&like, random)
        }
    }

    fn transactional(self, gc: bool, random: &mut ChaCha8Rng) -> Load {
        use WorkloadName::{Append, Bank, Counter, Set, Table, TxnRegister};
        if self == Self::Transactional && random.random_ratio(1, 3) {
            return Load { rate: Some(20), ..loads::BACKED_UP };
        }
        // Most rounds take the workloads whose histories show every anomaly.
        let workloads =
            [Append, Append, Table, Table, TxnRegister, TxnRegister, Bank, Counter, Set];
        let workload = pick(&workloads, random);
        Load {
            workload,
            keys: pick(&[12, 24, 48], random),
            rate: Some(pick(&[20, 35], random)),
            async_commit: random.random_ratio(2, 3),
            one_phase: random.random_bool(0.5),
            // Some need conflicts, which inserts of new keys never have.
            features: random.random_bool(0.5) && workload != Set,
            // With a long deadline, a transaction outlives a failover, but holds back GC.
            op_timeout_ms: if gc || random.random_ratio(1, 5) { 2_000 } else { 6_000 },
            gc,
            // Like GC, range deletes end TiKV's consistency check.
            options: if gc { &[TransactionOption::RangeDeletes] } else { &[] },
            // The next write of a key hides a damaged replica from all but historical reads, and
            // churn may remove that replica before it ever leads.
            read_staleness_ms: pick(&[0, 0, 2_000, if gc { 2_000 } else { 6_000 }], random),
            replica_read: pick(&[ReplicaRead::Leader, ReplicaRead::Any, ReplicaRead::Any], random),
            ..loads::TWO_PHASE
        }
    }
}

/// Draws a round of this workload, with some of the faults that fit its cluster and clients.
pub fn probe(round: u64, load: Load, faults: &[&FaultSpec], random: &mut ChaCha8Rng) -> Probe {
    let churns = !round.is_multiple_of(5);
    // Under churn, PD's own operators would replace those that a fault waits for.
    let suits = |it: &&FaultSpec| spares_cluster(it) && !(churns && needs_operators(it));
    let (of_pd, others): (Vec<&FaultSpec>, Vec<_>) =
        faults.iter().copied().filter(suits).partition(|it| it.family == Family::Pd);
    let mut names: Vec<_> = others.sample(random, 4).map(|it| it.name).collect();
    names.extend(of_pd.choose(random).map(|it| it.name));
    names.extend(churns.then_some(CHURN));
    Probe {
        name: NAME,
        seconds: if round % 4 == 3 { LONG_SECONDS } else { SECONDS },
        load,
        faults: names.join(",").into(),
        points: &[],
        isolates: false,
        stalls: random.random_bool(0.5),
        // That can crash PD, which costs the round its audit.
        polls_pd: round.is_multiple_of(6),
    }
}

/// Returns false if a fault needs servers that were started for it, or changes them for good.
fn spares_cluster(FaultSpec { fault, family, .. }: &FaultSpec) -> bool {
    !(matches!(family, Family::Disk | Family::Clock)
        || fault.requires(Capability::Freezer)
        || fault.requires(Capability::Memory)
        || matches!(fault.action, Verb::Operate(operation) if operation.is_lasting()))
}

fn needs_operators(FaultSpec { fault, family, .. }: &FaultSpec) -> bool {
    *family == Family::Region
        || matches!(fault.confirmed_by(), Confirmation::Merge | Confirmation::Failpoint)
        || matches!(
            fault.action,
            Verb::PauseOverlap { .. } | Verb::KillFollowers { .. } | Verb::KillLeaderLast { .. }
        )
}

pub fn pick<T: Copy>(among: &[T], random: &mut ChaCha8Rng) -> T {
    among[random.random_range(0..among.len())]
}
