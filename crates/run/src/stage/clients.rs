//! Connects the clients of a run, and counts how often their modes took effect.

use super::{ClusterUnderTest, Stage, transactional_options};
use crate::{
    recording::Recording,
    stage::{table_rows::as_rows, transaction_features},
    workers::{Libraries, Tally, Workers},
};
use client::{DirectTransactions, RawKv};
use histories::fault::ModeEffect;
use plan::config::{ClientName, Config, ReplicaRead, Transport, value_name};
use std::{sync::Arc, time::Duration};
use workload::Workload;

/// Idle clients wait this much longer than the longest pause: for a new leader, and for their turn.
const IDLE_BEYOND_PAUSE_MS: u64 = 6_000;

/// The most keys and bytes in a batch of the load, and the least number of batches.
const LOAD_BATCH_KEYS: usize = 64;
const LOAD_BATCH_BYTES: usize = 256 << 10;
const LOAD_BATCHES_MIN: u64 = 150;

impl<C: ClusterUnderTest> Stage<'_, C> {
    pub(super) fn libraries(&self) -> Libraries {
        let config = &self.plan.config;
        let library = |rpc_timeout| as_rows(self.plan, self.cluster.library(config, rpc_timeout));
        let idle = (0..config.workload.idle_clients).map(|_| library(self.idle_op_timeout()));
        Libraries {
            busy: library(self.op_timeout()),
            lone: self.plan.cuts_a_client().then(|| as_rows(self.plan, self.lone_library())),
            idle: idle.collect(),
            used_by_load: std::sync::OnceLock::new(),
        }
    }

    pub(super) fn workers(&self, recording: &Arc<Recording>, libraries: Libraries) -> Workers {
        Workers {
            workload: self.workload.clone().limited_to(|name| libraries.busy.supports(name)),
            recording: Arc::clone(recording),
            libraries,
            busy_clients: self.busy_clients(),
            op_timeout: self.op_timeout(),
            idle_op_timeout: self.idle_op_timeout(),
            rate: self.plan.config.workload.rate,
            has_lulls: self.plan.config.target.needs_idle_regions(),
            are_in_step: self
                .plan
                .config
                .workload
                .txn_options
                .contains(&transactions::TransactionOption::ShortWaits),
            load_batch: self.load_batch(),
            backs_off: self.plan.has_chasers() && self.plan.config.workload.rate.is_none(),
            tally: Arc::new(Tally::new(
                self.workload.region_bounds(self.plan.config.cluster.regions),
            )),
            instances: Arc::default(),
            quiet_until_ns: Arc::default(),
            contended: self.plan.has_contended_keys().then(|| {
                let config = Workload::contended(&self.plan.config);
                (Workload::of(&config), self.cluster.library(&config, self.op_timeout()))
            }),
        }
    }

    /// Returns the workers that repeat the failed requests of these. A read over a former route is
    /// meant to be rejected, so trials send theirs over the current routes.
    pub(crate) fn workers_for_trials(&self, workers: &Workers) -> Workers {
        if self.plan.config.workload.replica_read != ReplicaRead::Former {
            return workers.clone();
        }
        let mut config = self.plan.config.clone();
        config.workload.replica_read = ReplicaRead::Leader;
        let library = self.cluster.library(&config, self.op_timeout());
        Workers { instances: Arc::new(vec![library].into()), ..workers.clone() }
    }

    /// Counts how often the requested lie, read mode and transport took effect.
    pub(super) fn mode_effects(&self, libraries: &Libraries) -> Vec<ModeEffect> {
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

    /// Returns true if the workload's client is under test, and not the tester's own.
    pub(crate) fn tests_client(&self) -> bool {
        let Config { target, workload, .. } = &self.plan.config;
        workload.client != ClientName::Direct
            && self.plan.traits().runs_workload()
            && !target.capabilities().virtual_time
    }

    pub(super) fn busy_clients(&self) -> u32 {
        let workload = &self.plan.config.workload;
        workload.concurrency - workload.idle_clients
    }

    /// The deadline of an idle client's operation, which outlasts any pause.
    pub(crate) fn idle_op_timeout(&self) -> Duration {
        let beyond_pause_ms = self.plan.config.nemesis.pause_ms_max + IDLE_BEYOND_PAUSE_MS;
        Duration::from_millis(self.plan.config.workload.op_timeout_ms.max(beyond_pause_ms))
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
}
