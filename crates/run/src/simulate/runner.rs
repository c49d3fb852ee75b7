//! The steps of a run in virtual time: load, work under faults, heal, recover, count.
//!
//! In: a stage with a simulation whose time passes beside this. Out: the history, and the failures
//! of healing. It waits in virtual time only.

use super::{
    fail_fast, interrupted_with,
    recovery::{RecoveryObserver, RecoveryTimes},
    target::{SimulatedTarget, slower_by},
};
use crate::{
    HISTORY_SEGMENT_MIB, RunError,
    interrupt::{Interrupt, Urgency},
    observers::{
        cluster_samples,
        liveness::Monitor,
        memberships::{self, Memberships},
        timestamps::{self, Oracle},
    },
    recording::Recording,
    stage::{COUNT_WITHIN, ClusterUnderTest, Stage},
    workers::{Trials, Workers, reading_again::read_again},
};
use ::liveness::{Check, Setup, Timing};
use evidence::{
    Record,
    records::{
        client::{ClientReport, Recovery},
        ending::EndedEarly,
    },
};
use futures::future::join_all;
use histories::{Key, Recorder, RecorderOptions, What, fault::field::EarlyEnd};
use nemesis::{NemesisReport, Observer};
use plan::Branch;
use run_directory::RunDirectory;
use std::{sync::Arc, time::Duration};
use targets::observe::observed_cluster::ObservedCluster;
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{Instant, sleep},
};

/// Virtual time in which every region must serve after the last healing, with the profile `fast`,
/// whose elections take two seconds.
const SERVES_WITHIN: Duration = Duration::from_mins(2);

/// A run on a simulated cluster.
pub struct SimulatedRun<'a> {
    pub stage: Stage<'a, SimulatedTarget>,
    pub interrupt: &'a Interrupt,
}

impl SimulatedRun<'_> {
    /// Loads, works under faults, heals, recovers, counts. Returns the failures of healing, in
    /// sentences.
    pub async fn run(&self, files: &RunDirectory) -> Result<Vec<String>, RunError> {
        self.stage.prepare().await?;
        let options = RecorderOptions {
            segment_bytes_max: Some(HISTORY_SEGMENT_MIB << 20),
            ..RecorderOptions::default()
        };
        let course = async |workers: &Workers, _: &Recorder| {
            let (simulation, clock) = (self.stage.cluster.simulation(), workers.recording.clock());
            if let Some(Branch { at_us, seed }) = self.stage.plan.branch {
                let after = Duration::from_micros(at_us);
                simulation.branch(after.saturating_sub(Duration::from_nanos(clock.now_ns())), seed);
            }
            simulation.date_truth(clock.now_ns());
            let _watch = cluster_samples::watch_simulated(files.clone(), simulation.clone(), clock);
            self.record(workers).await
        };
        self.stage.record(files, options, course).await
    }

    async fn record(&self, workers: &Workers) -> Result<Vec<String>, RunError> {
        // Only the check of a change feed reads files, and a simulation has none.
        let look = || (self.stage.early_checks("".as_ref()), workers.recording.copies());
        let looking = self.stage.plan.execution.fail_fast.then(look);
        let monitor = self.stage.plan.checks_liveness().then(|| self.monitor(&workers.recording));
        let memberships = memberships::are_needed(self.stage.plan).then(|| {
            let simulation = self.stage.cluster.simulation().clone();
            let (recording, timing) = (&workers.recording, self.timing());
            Memberships::begin(
                &self.stage,
                recording,
                &timing,
                Some(timing.lease_ms),
                Some(simulation),
            )
        });
        // On a task of its own, its timers do not change the order in which clients are polled.
        let mut watching = JoinSet::new();
        if let Some(memberships) = memberships.clone() {
            watching.spawn(async move { memberships.watch().await });
        }
        let work = Box::pin(self.work(workers, monitor.as_ref(), memberships, looking));
        let report = match &monitor {
            Some(monitor) => Box::pin(monitor.during(work)).await?.0,
            None => work.await?,
        };
        let Some(report) = report else { return Ok(Vec::new()) };
        // Faults that could not be healed are not checked for recovery.
        if report.unhealed.is_empty() {
            self.recover(&workers.recording).await;
        }
        self.stage.count(&workers.recording, false, COUNT_WITHIN).await;
        if report.unhealed.is_empty() && !workers.tally.suspects().is_empty() {
            Box::pin(self.repeat_failures(workers)).await;
        }
        Box::pin(workers.read_expired()).await;
        Ok(report.unhealed)
    }

    /// Records whether the requests that mostly failed do so on the recovered cluster too.
    async fn repeat_failures(&self, workers: &Workers) {
        let Workers { recording, libraries, .. } = workers;
        recording.nemesis(ClientReport::invocation());
        let workers = self.stage.workers_for_trials(workers);
        let mut trials = Trials::new(&workers, None);
        let requests = trials.of_suspects().await;
        let written = Vec::from_iter(trials.written);
        let timeout = self.stage.count_op_timeout();
        read_again(&written, &*libraries.busy, &mut recording.client(), timeout, COUNT_WITHIN)
            .await;
        let report =
            ClientReport { recovery: Recovery::OwnClient, requests, ..ClientReport::default() };
        recording.nemesis(report.completion());
    }

    fn timing(&self) -> Timing {
        let profile = self.stage.plan.config.cluster.profile.timing();
        let mut timing = Timing::read(&[], &serde_json::Value::Null);
        timing.election_min_ms = profile.election_ticks_min as u64 * profile.raft_tick_ms;
        timing.election_max_ms = profile.election_ticks_max as u64 * profile.raft_tick_ms;
        (timing.lease_ms, timing.wake_ms, timing.is_assumed) = (profile.leader_lease_ms, 0, false);
        timing.region_heartbeat_ms = profile.region_heartbeat_ms;
        timing
    }

    fn monitor(&self, recording: &Arc<Recording>) -> Monitor<'_, SimulatedTarget> {
        let mut setup = Setup::new(self.timing());
        setup.failover_max_ms = self.stage.plan.config.liveness.failover_max_ms;
        // `recover` takes the place of the waits.
        setup.required = Some(vec![Check::Service]);
        Monitor::begin(&self.stage, recording, setup)
    }

    /// Loads, and then lets clients and nemesis work until the time is over. `None` if an interrupt
    /// ended the load.
    async fn work(
        &self,
        workers: &Workers,
        monitor: Option<&Monitor<'_, SimulatedTarget>>,
        memberships: Option<Arc<Memberships>>,
        looking: Option<fail_fast::Looking>,
    ) -> Result<Option<NemesisReport>, RunError> {
        let (stop, stop_signal) = watch::channel(false);
        let time_ms = self.stage.plan.config.time_ms;
        if self.stage.workload.loads() {
            let missing = tokio::select! {
                biased;
                missing = workers.load(&stop_signal) => missing,
                () = interrupted_with(self.interrupt, Urgency::Early) => {
                    let early = EndedEarly::now(Duration::ZERO, Some(time_ms), EarlyEnd::Interrupted);
                    workers.recording.note(&early);
                    return Ok(None);
                }
            };
            if let Some((key, error)) = missing.first() {
                let key = String::from_utf8_lossy(key);
                return Err(RunError::Loading(format!("cannot load the key {key} ({error})")));
            }
        }
        let observer: Arc<dyn Observer> =
            Arc::new(SimulationObserver(Arc::clone(&workers.recording)));
        let observer = monitor.map_or(observer.clone(), |monitor| monitor.notified_by(observer));
        let nemesis = self.stage.inject(workers, None, observer, memberships, stop_signal.clone());
        let began = Instant::now();
        let until_over = async {
            tokio::select! {
                biased;
                () = interrupted_with(self.interrupt, Urgency::Early) => {
                    let early = EndedEarly::now(began.elapsed(), Some(time_ms), EarlyEnd::Interrupted);
                    workers.recording.note(&early);
                }
                () = sleep(Duration::from_millis(time_ms)) => {}
                found = fail_fast::failure(&workers.recording, looking) => {
                    crate::recording::fail_fast::note_stop(&workers.recording, &found);
                    let early = EndedEarly::now(began.elapsed(), Some(time_ms), EarlyEnd::BrokenPromise);
                    workers.recording.note(&early);
                }
            }
            // Both tasks wait for it; if both are gone, nobody needs it.
            let _ = stop.send(true);
        };
        let simulation = self.stage.cluster.simulation();
        let polling = async {
            if self.stage.plan.affects_pd() {
                let ask = |member| {
                    let oracle = Oracle::Simulated(simulation.clone(), member);
                    timestamps::ask(&workers.recording, stop_signal.clone(), oracle)
                };
                join_all((1..=self.stage.plan.config.cluster.pds).map(ask)).await;
            }
        };
        let (report, (), (), ()) =
            tokio::join!(nemesis, workers.work(&stop_signal), until_over, polling);
        Ok(Some(report))
    }

    async fn recover(&self, recording: &Arc<Recording>) {
        let (cluster, workload) = (&self.stage.cluster, &self.stage.workload);
        let op_timeout = self.stage.op_timeout();
        let library = cluster.library(&self.stage.plan.config, op_timeout);
        let in_regions = |key: &Key| (workload.key_of_region(key), key.clone());
        let whole = self.stage.whole_within();
        let slower = slower_by(self.stage.plan.config.cluster.profile);
        let recovery = RecoveryObserver {
            simulation: cluster.simulation(),
            library: library.as_ref(),
            recording,
            keys: workload.keys().iter().map(in_regions).collect(),
            is_transactional: workload.is_transactional(),
            op_timeout,
            patience: RecoveryTimes { serves: SERVES_WITHIN * slower, whole },
        };
        let look = async |until| cluster.await_healthy_until(until).await;
        recovery.watch(look).await;
    }
}

/// Records the nemesis's events in the history.
struct SimulationObserver(Arc<Recording>);

impl Observer for SimulationObserver {
    fn record(&self, what: What) -> u64 {
        self.0.nemesis(what)
    }

    fn acknowledged_writes(&self) -> u64 {
        self.0.acknowledged_writes()
    }

    fn successes(&self) -> Option<u64> {
        Some(self.0.succeeded())
    }

    fn waiting_writes(&self, for_at_least: Duration) -> u64 {
        self.0.waiting_writes(for_at_least)
    }
}
