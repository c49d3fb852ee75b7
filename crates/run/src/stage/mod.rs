//! The phases that every run has, real or simulated: wait until the cluster is whole, split it,
//! record, let clients work, count the keys.
//!
//! In: a plan and a [`ClusterUnderTest`]. Out: the history. The course of the work between the
//! beginning and the last count is the caller's: `crate::runner` for real clusters, with progress,
//! interrupts and listeners, and `crate::simulate` in virtual time.

mod clients;
mod header;
pub(crate) mod program_transactions;
mod real;
mod request_file;
pub(crate) mod session;
mod table_rows;
pub(crate) mod transaction_features;
pub(crate) mod watcher;

use crate::{
    RunError,
    recording::{Recording, clock::Clock},
    workers::{
        Workers, counting,
        gc::{Collector, RAW_TIMESTAMP_AGE, compact_unevenly},
        reading_again,
    },
};
use client::{
    DirectClient, DirectTransactions, RawKv, RequestLog, TransactionalOptions, pd_http::ServerBuild,
};
use cluster_settings::profile::Profile;
use evidence::{Promise, records::ending::RunEnded};
use histories::{Recorder, RecorderOptions, fault::ModeEffect};
use judge::pipeline::prefix::Prefix;
use plan::{
    Plan,
    config::{ClientName, Config},
    workload::key_range::CountedRange,
};
use run_directory::RunDirectory;
use std::{path::Path, sync::Arc, time::Duration};
use table_rows::as_rows;
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use tokio::sync::watch;
use workload::Workload;

/// The time in which the keys must be counted.
pub(crate) const COUNT_WITHIN: Duration = Duration::from_mins(1);
/// The time for counting once a process of the cluster has ended by itself and stays down.
pub(crate) const COUNT_AFTER_LOSS_WITHIN: Duration = Duration::from_secs(10);
/// The time for each step in preparing local servers with short timers. It is several times what
/// a busy machine needs, and leaves a search its time if a cluster stalls at the start.
const OWN_CLUSTER_READY_WITHIN: Duration = Duration::from_mins(2);

/// With a client's own retries, each of its tries may take an operation's time divided by this.
/// Otherwise the first try would use up all of it, and nothing would be retried.
pub(crate) const CALLS_TRIED: u32 = 4;

/// The options of transactions that the workload names.
pub(crate) fn transactional_options(config: &Config, op_timeout: Duration) -> TransactionalOptions {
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

    /// What those builds lack for this run.
    fn build_lacks(&self) -> Vec<targets::servers::lacks::Lack> {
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
pub(crate) struct Stage<'a, C> {
    /// The plan, which determines the run.
    pub plan: &'a Plan,
    /// The plan's hash, for the history's header.
    pub plan_hash: &'a str,
    /// The operations of the clients.
    pub workload: Workload,
    /// The cluster.
    pub cluster: Arc<C>,
    /// The latest transactional requests of all direct clients.
    pub requests: Arc<RequestLog>,
    /// Returns the evidence that the observers record in a run of a plan on these builds.
    pub observer_promises: fn(&Plan, &[ServerBuild]) -> Vec<Promise>,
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
        self.cluster.await_healthy(within).await?;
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
            self.cluster.await_healthy(within).await?;
        }
        Ok(())
    }

    /// Records in these files what `course` does with the clients. Returns what `course` returns,
    /// the failures of healing in sentences.
    pub async fn record(
        &self,
        files: &RunDirectory,
        options: RecorderOptions,
        course: impl AsyncFnOnce(&Workers, &Recorder) -> Result<Vec<String>, RunError>,
    ) -> Result<Vec<String>, RunError> {
        let libraries = self.libraries();
        let txn_options = transaction_features::options(self.plan, &self.cluster.server_builds());
        for library in libraries.idle.iter().chain(&libraries.lone).chain([&libraries.busy]) {
            library.use_options(&txn_options);
            library.log_requests(&self.requests);
            // A change feed would deliver both values of a repeated key.
            if self.plan.config.workload.boundary_values && !self.plan.config.workload.change_feed {
                library.vary_requests();
            }
        }
        let redaction = targets::redaction::Redaction::of(&self.plan.config);
        if self.plan.traits().runs_workload() {
            let prepared = libraries.prepare(self.busy_clients() as usize).await;
            prepared.map_err(|mut error| {
                if let Some(redaction) = &redaction {
                    redaction.error(&mut error);
                }
                RunError::Clients(error)
            })?;
        }
        let header = self.header(self.mode_effects(&libraries).len());
        let recorder = Recorder::create(&files.history(), &header.to_stored(), options)
            .map_err(RunError::NoRecorder)?;
        let recording = Recording::new(Clock::start(), recorder.handle());
        if let Some(redaction) = redaction {
            recording.redact(redaction);
        }
        let workers = self.workers(&recording, libraries);
        let unhealed = course(&workers, &recorder).await?;
        if let Some(used) = transaction_features::options_used(self.plan, &workers.libraries) {
            recording.note(&used);
        }
        let effects = self.mode_effects(&workers.libraries);
        recording.nemesis_all(effects.iter().flat_map(ModeEffect::events));
        recording.note(&RunEnded);
        recorder.finish().map_err(RunError::Recording)?;
        // With another client, the record would have only the tester's own requests.
        if self.plan.config.workload.client == ClientName::Direct {
            request_file::save(&self.requests, &recording, &files.requests());
        }
        Ok(unhealed)
    }

    /// The checks of `--fail-fast` for this history.
    pub(crate) fn early_checks(&self, history: &Path) -> Prefix {
        Prefix::new(self.header(0), history, self.plan.execution.stops_at_known)
    }

    /// Counts the keys; puts one more and counts again unless that was done. Keys written by
    /// transactions are read again instead.
    pub async fn count(&self, recording: &Arc<Recording>, one_more_is_put: bool, within: Duration) {
        let may_hurry = self.plan.is_round() || self.plan.execution.is_brief;
        let op_timeout_max = if may_hurry { within } else { Duration::MAX };
        let op_timeout = self.count_op_timeout().min(op_timeout_max);
        if self.workload.is_transactional() {
            let library = as_rows(self.plan, self.cluster.library(&self.plan.config, op_timeout));
            library.log_requests(&self.requests);
            let (keys, mut client) = (recording.written_keys(), recording.client());
            let library = library.as_ref();
            reading_again::read_again(&keys, library, &mut client, op_timeout, within).await;
            return;
        }
        let direct = self.direct_library();
        let mut client = recording.client();
        let range = self.counted_range();
        if one_more_is_put {
            counting::count_again(&range, &direct, &mut client, op_timeout, within).await;
        } else {
            counting::count(&range, &direct, &mut client, op_timeout, within).await;
        }
    }

    /// The library that counts keys.
    pub fn direct_library(&self) -> DirectClient {
        let client = self.cluster.direct_library(&self.plan.config);
        client.log_requests(&self.requests);
        client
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
}

impl Stage<'_, UnderTest> {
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
        let (recording, longest) = (Arc::clone(recording), self.idle_op_timeout());
        let collector = |staleness| Collector::new(client, recording, range, longest, staleness);
        if self.workload.is_transactional() {
            let staleness_ms = config.workload.transactions.read_staleness_ms;
            let collector = collector(Duration::from_millis(staleness_ms.into()));
            let compactions = async {
                if config.target.capabilities().controls_tikv() {
                    compact_unevenly(&self.cluster, stop).await;
                }
            };
            tokio::join!(collector.run(stop), compactions);
        } else {
            collector(RAW_TIMESTAMP_AGE).run_raw(&self.cluster, stop).await;
        }
    }
}
