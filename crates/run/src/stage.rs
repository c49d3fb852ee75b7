//! The phases that every run has, real or simulated: wait until the cluster is whole, split it,
//! record, let clients work, count the keys.
//!
//! In: a plan and a [`ClusterUnderTest`]. Out: the history. The course of the work between the
//! beginning and the last count is the caller's: `crate::course` for real clusters, with progress,
//! interrupts and listeners, and `crate::simulate` in virtual time.

use crate::{
    IDLE_BEYOND_PAUSE_MS, RunError,
    clock::Clock,
    counting,
    gc::Collector,
    reading_again,
    recording::Recording,
    table_rows::as_rows,
    transaction_features,
    workers::{Libraries, Workers},
};
use client::{DirectClient, DirectTransactions, RawKv, TransactionalOptions, pd_http::ServerBuild};
use cluster::profile::Profile;
use histories::{Header, Recorder, RecorderOptions, fault::ModeEffect};
use judge::promises;
use plan::{
    Plan,
    config::{ClientName, Config, ReplicaRead, Transport, value_name},
    key_range::CountedRange,
};
use std::{path::Path, sync::Arc, time::Duration};
use targets::observed_cluster::ObservedCluster;
use tokio::sync::watch;
use workload::Workload;

/// The time in which the keys must be counted.
pub const COUNT_WITHIN: Duration = Duration::from_mins(1);
/// The time for each step in preparing local servers with short timers. It is several times what
/// a busy machine needs, and leaves a search its time if a cluster stalls at the start.
const OWN_CLUSTER_READY_WITHIN: Duration = Duration::from_mins(2);

/// The most keys and bytes in a batch of the load, and the least number of batches.
const LOAD_BATCH_KEYS: usize = 64;
const LOAD_BATCH_BYTES: usize = 256 << 10;
const LOAD_BATCHES_MIN: u64 = 150;

/// With a client's own retries, each of its tries may take an operation's time divided by this.
/// Otherwise the first try would use up all of it, and nothing would be retried.
pub const CALLS_TRIED: u32 = 4;

/// The options of transactions that the workload names.
pub fn transactional_options(config: &Config, op_timeout: Duration) -> TransactionalOptions {
    let workload = &config.workload;
    TransactionalOptions {
        async_commit: workload.transactions.async_commit,
        one_phase: workload.transactions.one_pc,
        lists: workload.name.spec().lists,
        rpc_timeout: op_timeout / CALLS_TRIED,
        api_version: config.cluster.api_version.into(),
    }
}

/// The cluster under test, real or simulated.
pub trait ClusterUnderTest: ObservedCluster {
    /// The kind of cluster in words, for the history's header.
    fn kind(&self, config: &Config) -> String;

    /// The time in which the cluster must become whole, at the start and after the faults.
    fn whole_within(&self, config: &Config) -> Duration;

    /// Connects a client library with a region cache of its own.
    fn library(&self, config: &Config, rpc_timeout: Duration) -> Arc<dyn RawKv>;

    /// Connects the library that counts keys: the direct client, whatever the clients use.
    fn direct_library(&self, config: &Config) -> DirectClient;

    /// Connects the one client that faults can cut off. It is a direct client, whatever the others
    /// are: the crate tikv-client opens its connections itself.
    fn lone_library(&self, config: &Config) -> DirectClient;

    /// The builds of the servers, if they are real ones.
    fn server_builds(&self) -> Vec<ServerBuild> {
        Vec::new()
    }

    /// The traffic of the clients on `BatchCommands` streams.
    fn batch_traffic(&self) -> Arc<client::direct::BatchCounts> {
        Arc::default()
    }

    /// The number of lies of a proxy since the last call.
    fn take_lies(&self) -> u64 {
        0
    }
}

/// A cluster and the plan of its run.
pub struct Stage<'a, C> {
    /// The plan, which determines the run.
    pub plan: &'a Plan,
    /// The plan's hash, for the history's header.
    pub plan_hash: &'a str,
    /// The operations of the clients.
    pub workload: Workload,
    /// The cluster.
    pub cluster: Arc<C>,
}

impl<C: ClusterUnderTest> Stage<'_, C> {
    /// Waits until the cluster is whole, and splits it as the plan says.
    pub async fn prepare(&self) -> Result<(), RunError> {
        let regions = self.plan.config.cluster.regions;
        let within = match self.plan.config.cluster.profile {
            Profile::Fast if self.plan.config.target.capabilities().server_settings => {
                OWN_CLUSTER_READY_WITHIN
            }
            _ => self.whole_within(),
        };
        self.cluster.await_whole(within).await?;
        let idle = self.plan.idle_keys();
        let mut splits = if regions > 1 { self.workload.split_keys(regions) } else { Vec::new() };
        splits.extend(idle.iter().map(|key| self.workload.key_of_region(key)));
        if self.plan.confines_change_feed() {
            splits.extend(<[_; 2]>::from(self.workload.range()));
            splits.sort();
            splits.dedup();
        }
        if !splits.is_empty() {
            self.cluster.split_at(&splits, within).await?;
            self.cluster.await_whole(within).await?;
        }
        Ok(())
    }

    /// Records in this history what `course` does with the clients. Returns what `course` returns,
    /// the failures of healing in sentences.
    pub async fn record(
        &self,
        history: &Path,
        options: RecorderOptions,
        course: impl AsyncFnOnce(&Workers, &Recorder) -> Result<Vec<String>, RunError>,
    ) -> Result<Vec<String>, RunError> {
        let libraries = self.libraries();
        let txn_options = transaction_features::options(self.plan, &self.cluster.server_builds());
        for library in libraries.idle.iter().chain(&libraries.lone).chain([&libraries.busy]) {
            library.use_options(&txn_options);
        }
        // Interleavings bring their own clients.
        if self.plan.interleave.is_none() {
            libraries.prepare(self.busy_clients() as usize).await.map_err(RunError::Clients)?;
        }
        let header = self.header(self.mode_effects(&libraries).len());
        let recorder = Recorder::create(history, &header, options).map_err(RunError::NoRecorder)?;
        let recording = Recording::new(Clock::start(), recorder.handle());
        let workers = self.workers(&recording, libraries);
        let unhealed = course(&workers, &recorder).await?;
        let effects = self.mode_effects(&workers.libraries);
        for what in effects.iter().flat_map(ModeEffect::events).chain(promises::end_events()) {
            recording.nemesis(what);
        }
        recorder.finish().map_err(RunError::Recording)?;
        Ok(unhealed)
    }

    /// Counts how often the requested lie, read mode and transport took effect.
    fn mode_effects(&self, libraries: &Libraries) -> Vec<ModeEffect> {
        let workload = &self.plan.config.workload;
        let lie = workload.lie.map(|lie| ModeEffect {
            name: format!("--lie {}", value_name(&lie)),
            times: self.cluster.take_lies(),
            tries: None,
        });
        let read_mode = match workload.replica_read {
            ReplicaRead::Follower | ReplicaRead::Any | ReplicaRead::Former => {
                Some("--replica-read")
            }
            ReplicaRead::Leader => {
                (workload.transactions.read_staleness_ms > 0).then_some("--read-staleness")
            }
        };
        let all = libraries.idle.iter().chain(&libraries.lone).chain([&libraries.busy]);
        let counts = all.clone().map(|library| library.replica_reads());
        let reads = read_mode.map(|name| ModeEffect {
            name: name.into(),
            times: counts.clone().map(|it| it.served).sum(),
            tries: Some(counts.map(|it| it.sent).sum()),
        });
        let batched = self.cluster.batch_traffic();
        let transport = (workload.transport == Transport::Batch).then(|| ModeEffect {
            name: "--transport batch".into(),
            times: batched.responses(),
            tries: Some(batched.requests()),
        });
        let count = |effect| all.clone().map(|library| library.transaction_effects(effect)).sum();
        let features =
            transaction_features::effects(self.plan, &self.cluster.server_builds(), count);
        lie.into_iter().chain(reads).chain(transport).chain(features).collect()
    }

    fn lone_library(&self) -> Arc<dyn RawKv> {
        let client = self.cluster.lone_library(&self.plan.config);
        if !self.workload.is_transactional() {
            return Arc::new(client);
        }
        let options = transactional_options(&self.plan.config, self.op_timeout());
        let features = transaction_features::of(&self.plan.config, &self.cluster.server_builds());
        Arc::new(DirectTransactions::with_features(client, options, Arc::default(), features))
    }

    /// Runs garbage collection until the clients stop, if the plan has it.
    pub(crate) async fn collect_garbage(
        &self,
        recording: &Arc<Recording>,
        stop: &watch::Receiver<bool>,
    ) {
        let config = &self.plan.config;
        if !config.workload.transactions.gc {
            return;
        }
        let options = transactional_options(config, self.idle_op_timeout());
        let client = DirectTransactions::new(self.direct_library(), options, Arc::default());
        let CountedRange { start, end, .. } = self.counted_range();
        let range = (start.into_bytes(), end.into_bytes());
        let staleness =
            Duration::from_millis(config.workload.transactions.read_staleness_ms.into());
        let recording = Arc::clone(recording);
        Collector::new(client, recording, range, self.idle_op_timeout(), staleness).run(stop).await;
    }

    fn libraries(&self) -> Libraries {
        let config = &self.plan.config;
        let library = |rpc_timeout| as_rows(self.plan, self.cluster.library(config, rpc_timeout));
        let idle = (0..config.workload.idle_clients).map(|_| library(self.idle_op_timeout()));
        Libraries {
            busy: library(self.op_timeout()),
            lone: self.plan.cuts_a_client().then(|| as_rows(self.plan, self.lone_library())),
            idle: idle.collect(),
        }
    }

    fn workers(&self, recording: &Arc<Recording>, libraries: Libraries) -> Workers {
        Workers {
            workload: self.workload.clone(),
            recording: Arc::clone(recording),
            libraries,
            busy_clients: self.busy_clients(),
            op_timeout: self.op_timeout(),
            idle_op_timeout: self.idle_op_timeout(),
            rate: self.plan.config.workload.rate,
            has_lulls: self.plan.config.target.needs_idle_regions(),
            load_batch: self.load_batch(),
            quiet_until_ns: Arc::default(),
            contended: self.plan.has_contended_keys().then(|| {
                let config = Workload::contended(&self.plan.config);
                (Workload::of(&config), self.cluster.library(&config, self.op_timeout()))
            }),
        }
    }

    /// Real TiKV is loaded in batches. A client program need not have them.
    fn load_batch(&self) -> usize {
        let Config { target, workload, .. } = &self.plan.config;
        let is_real = target.capabilities().real_tikv;
        let has_batches = matches!(workload.client, ClientName::Direct | ClientName::TikvClient);
        if !is_real || !has_batches || workload.lie.is_some() || self.workload.is_transactional() {
            return 1;
        }
        // A few keys load quickly anyway, and a lost put is easier to read than a lost batch.
        let for_keys = (workload.keys / LOAD_BATCHES_MIN) as usize;
        for_keys.min(LOAD_BATCH_BYTES / workload.value_bytes.max(1)).clamp(1, LOAD_BATCH_KEYS)
    }

    fn busy_clients(&self) -> u32 {
        let workload = &self.plan.config.workload;
        workload.concurrency - workload.idle_clients
    }

    /// The deadline of an idle client's operation, which outlasts any pause.
    fn idle_op_timeout(&self) -> Duration {
        let beyond_pause_ms = self.plan.config.nemesis.pause_ms_max + IDLE_BEYOND_PAUSE_MS;
        Duration::from_millis(self.plan.config.workload.op_timeout_ms.max(beyond_pause_ms))
    }

    /// Counts the keys; puts one more and counts again unless that was done. Keys written by
    /// transactions are read again instead.
    pub async fn count(&self, recording: &Arc<Recording>, one_more_is_put: bool, within: Duration) {
        if self.workload.is_transactional() {
            let op_timeout = self.count_op_timeout();
            let library = as_rows(self.plan, self.cluster.library(&self.plan.config, op_timeout));
            let (keys, mut client) = (recording.written_keys(), recording.client());
            let library = library.as_ref();
            reading_again::read_again(&keys, library, &mut client, op_timeout, within).await;
            return;
        }
        let direct = self.direct_library();
        let (mut client, op_timeout) = (recording.client(), self.count_op_timeout());
        let range = self.counted_range();
        if one_more_is_put {
            counting::count_again(&range, &direct, &mut client, op_timeout, within).await;
        } else {
            counting::count(&range, &direct, &mut client, op_timeout, within).await;
        }
    }

    /// The library that counts keys.
    pub fn direct_library(&self) -> DirectClient {
        self.cluster.direct_library(&self.plan.config)
    }

    /// The deadline of a client's operation.
    pub fn op_timeout(&self) -> Duration {
        Duration::from_millis(self.plan.config.workload.op_timeout_ms)
    }

    /// The deadline of one page of a count.
    pub fn count_op_timeout(&self) -> Duration {
        self.op_timeout() * 5
    }

    /// The time in which the cluster must become whole.
    pub fn whole_within(&self) -> Duration {
        self.cluster.whole_within(&self.plan.config)
    }

    /// The range of keys to count.
    pub fn counted_range(&self) -> CountedRange {
        self.workload.counted_range()
    }

    /// The header of the history; judging needs nothing else.
    fn header(&self, modes: usize) -> Header {
        let shape = &self.plan.config.cluster;
        let counted =
            |number: u32, noun| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });
        // The profile does not describe a cluster that somebody else configured.
        let is_shared = self.plan.config.target.capabilities().shared;
        let target = format!(
            "{} of {}, {}{}{}{}{}",
            self.cluster.kind(&self.plan.config),
            counted(shape.stores, "store"),
            counted(shape.replicas, "replica"),
            if is_shared { String::new() } else { format!(", profile {}", shape.profile.name()) },
            shape.describe_reads(),
            shape.defects_shown(),
            self.plan.config.workload.lie_shown()
        );
        let mut header = crate::header(self.plan, self.plan_hash, &target, &self.counted_range());
        // Only a stage keeps these promises, so a program that records by itself does not make them.
        let config = &self.plan.config;
        for (field, is_promised) in [
            (promises::END_FIELD, true),
            (promises::TIMESTAMPS_FIELD, self.plan.affects_pd() && self.plan.interleave.is_none()),
            (promises::RECOVERY_FIELD, config.target.capabilities().virtual_time),
        ] {
            header.fields.extend(is_promised.then(|| (field.to_owned(), true.into())));
        }
        header.fields.extend((modes > 0).then(|| (promises::MODES_FIELD.to_owned(), modes.into())));
        if self.plan.counted_pause().is_some() {
            let range = serde_json::json!(self.counted_range());
            header.fields.insert(promises::PAUSED_COUNT.into(), range);
        }
        let builds = self.cluster.server_builds();
        if !builds.is_empty() {
            header.fields.insert("versions".into(), serde_json::json!(builds));
        }
        header
    }
}
