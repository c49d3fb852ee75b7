//! The course of a run on a real cluster: load, work under faults, heal, count.
//!
//! In: a stage with a started target. Out: the history in the run directory, and the failures of
//! healing. Faults come from the plan's schedule, or from its scenario. Every wait on the target is
//! bounded. A first signal ends only the clients and faults. At a second one the caller drops the
//! course, which leaves the history without its end, so that it is never valid.

#![expect(
    clippy::disallowed_methods,
    reason = "`select!` in real runs; `simulate` has its own course"
)]

use super::{
    Purpose, RunSettings,
    event_lines::EventLines,
    fail_fast::{self, FailFast},
    leaders::LeadersWatched,
    program_transactions, transaction_features,
    watcher::{self, Ending, RunObserver, Watcher},
};
use crate::{
    RunError,
    audience::{Audience, Running},
    change_feed::Subscribers,
    cluster_samples,
    inspection::Inspection,
    interrupt::{Interrupt, Urgency},
    listener::RunEvent,
    liveness::{Monitor, required_checks},
    mvcc_dump,
    path_readers::PathReaders,
    recording::Recording,
    recording_cost,
    scenario::{self, Script, ScriptParts},
    stage::{CALLS_TRIED, COUNT_WITHIN, ClusterUnderTest, Stage, transactional_options},
    timestamps::{self, Oracle},
    workers::{Workers, replica_read},
};
use ::liveness::ServiceBounds;
use client::{
    DirectClient, DirectOptions, DirectTransactions, ProgramClient, ProgramOptions, RawKv,
    TikvClient, TikvClientOptions, TimestampClient, TransactionalClient,
    direct::{BatchCommands, BatchCounts, Dialed},
    pd_http::ServerBuild,
};
use cluster::profile::Profile;
use futures::future::OptionFuture;
use histories::{Event, Recorder, RecorderOptions, fault::ModeEffect, jsonl::Text};
use judge::{
    ended_early::{EndedEarly, Why},
    not_whole::NotWhole,
};
use nemesis::{NemesisReport, Observer};
use plan::{
    config::{AtomicMode, ClientName, Config, Transport},
    scenario::ScenarioConfig,
};
use run_directory::RunDirectory;
use std::{
    collections::BTreeMap,
    convert::Infallible,
    sync::{Arc, mpsc::Sender},
    time::Duration,
};
use targets::{observed_cluster::ObservedCluster, under_test::UnderTest};
use terminal::progress::Progress;
use tokio::{sync::watch, task::JoinSet, time::Instant};

/// The time in which the cluster must become whole, at the start and after the faults, with the
/// profile `fast`.
const WHOLE_WITHIN: Duration = Duration::from_mins(1);
/// The profile `tikv` is slower by this factor.
const TIKV_SLOWER: u32 = 5;
/// The time in which a member of PD must answer whoever asks for timestamps all the time.
const TIMESTAMP_WITHIN: Duration = Duration::from_secs(1);
/// The time for counting once a process of the cluster has ended by itself and stays down.
const COUNT_AFTER_LOSS_WITHIN: Duration = Duration::from_secs(10);
/// The response to the first signal.
const INTERRUPTED: &str = "interrupted: healing faults, then checking the cluster and the history; \
                           press Ctrl-C again to quit at once";

/// A run on a started target.
pub struct Course<'a> {
    /// The plan and the target.
    pub stage: Stage<'a, UnderTest>,
    /// The directory of the run's files.
    pub run: &'a RunDirectory,
    /// Shows the progress.
    pub progress: &'a Progress,
    /// The settings of the run.
    pub options: RunSettings,
    /// Supplies the listeners.
    pub audience: &'a dyn Audience,
}

/// The result of the working phase.
struct Worked {
    /// The failures of healing, in sentences.
    unhealed: Vec<String>,
    /// True once the extra key was put and counted.
    counted: bool,
}

impl Course<'_> {
    /// Loads, works under faults, heals, counts. Returns the failures of healing, in sentences.
    pub async fn perform(
        &self,
        purpose: Purpose,
        interrupt: &Interrupt,
    ) -> Result<Vec<String>, RunError> {
        self.progress.phase("waiting until every region has its replicas", None);
        self.name_victims().await?;
        self.stage.prepare().await?;
        self.stage.cluster.set_split_keys(self.stage.workload.keys_of_regions());
        self.stage.cluster.read_builds().await;
        if let Some(warning) = self.stage.cluster.timing().await.lease_warning() {
            self.progress.line(&warning);
        }
        let (looking, listener) = self.looks_for_violations()?;
        let options =
            RecorderOptions { segment_bytes_max: self.options.history_segment_bytes, listener };
        let course = async |workers: &Workers, recorder: &Recorder| match purpose {
            Purpose::Test if self.stage.plan.interleave.is_some() => {
                self.interleave(&workers.recording, recorder, interrupt).await
            }
            Purpose::Test => self.record(workers, recorder, looking, interrupt).await,
            Purpose::RecordingCost => Ok(recording_cost::measure(workers).await),
        };
        let history = self.run.history();
        let acknowledge = async {
            interrupt.at_least(Urgency::Early).await;
            self.progress.line(INTERRUPTED);
            std::future::pending::<Infallible>().await
        };
        tokio::select! {
            biased;
            never = acknowledge => match never {},
            unhealed = self.stage.record(&history, options, course) => unhealed,
            never = self.stage.cluster.restart_late_exits() => match never {},
        }
    }

    async fn record(
        &self,
        workers: &Workers,
        recorder: &Recorder,
        looking: Option<FailFast>,
        interrupt: &Interrupt,
    ) -> Result<Vec<String>, RunError> {
        let (target, recording) = (&self.stage.cluster, &workers.recording);
        let inspection = Inspection::begin(&self.stage).await;
        let watched = cluster_samples::watch(
            &self.run.samples(),
            target.pd_endpoints(),
            target.security(),
            target.clone(),
            recording.clock(),
        );
        let running = Running {
            name: self.stage.plan.config.name.clone(),
            target: Arc::clone(target),
            recording: Arc::clone(recording),
            progress: self.progress.clone(),
        };
        let listeners = self.audience.join(running).await?;
        recording.set_listeners(&listeners);
        let (stop_polling, polling_stop_signal) = watch::channel(false);
        let asking = self.ask_for_timestamps(recording, &polling_stop_signal);
        let monitor = self.monitor(recording).await;
        let monitor = monitor.as_ref();
        let evicted = target.evictions().await;
        let subscribers = Subscribers::begin(&self.stage, &self.run.change_feed()).await?;
        let mut background = Box::pin(async {
            let machine = OptionFuture::from(monitor.map(Monitor::watch_machine));
            tokio::join!(machine, OptionFuture::from(subscribers.as_ref().map(Subscribers::run)));
            std::future::pending::<Infallible>().await
        });
        let work = async {
            let work = self.work((workers, monitor), recorder, looking, interrupt);
            match monitor {
                Some(monitor) => Box::pin(monitor.during(work)).await,
                None => Ok((work.await?, true)),
            }
        };
        let (worked, serves) = tokio::select! {
            worked = Box::pin(work) => worked?,
            never = &mut background => match never {},
        };

        let settled = async {
            let is_whole = self.settle(recording, worked.counted, (monitor, serves)).await;
            if let Some(monitor) = monitor.filter(|_| is_whole) {
                self.progress.phase("waiting for background work", None);
                monitor.await_background(&self.stage).await;
                monitor.record_evictions(&evicted).await;
            }
            if let Some(subscribers) = subscribers.as_ref().filter(|_| is_whole) {
                self.progress.phase("waiting for the change feed", None);
                subscribers.catch_up().await;
            }
            if let Some(inspection) = &inspection {
                self.progress.phase("comparing the replicas", None);
                inspection.compare_replicas(recording, is_whole).await;
            }
        };
        tokio::select! {
            () = Box::pin(settled) => {}
            never = &mut background => match never {},
        }
        drop(watched);
        subscribers.iter().for_each(Subscribers::end);
        drop(background);
        subscribers.map(Subscribers::finish).transpose()?;
        if let Some(inspection) = inspection {
            inspection.finish(recording).await;
        }
        let _ = stop_polling.send(true);
        asking.join_all().await;
        watcher::note_ended(target, recording, self.progress);
        Ok(worked.unhealed)
    }

    /// Begins the liveness checks, if the plan has them.
    async fn monitor(&self, recording: &Arc<Recording>) -> Option<Monitor<'_, UnderTest>> {
        let (plan, target) = (self.stage.plan, &self.stage.cluster);
        target.keep_operators(plan.liveness.keep_operators);
        if !plan.checks_liveness() {
            return None;
        }
        let mut setup = ::liveness::Setup::new(target.timing().await);
        setup.failover_max_ms = plan.liveness.failover_max_ms;
        setup.pd_members = plan.affects_pd().then_some(target.pd_endpoints().len() as u32);
        if plan.liveness.has_service_bounds() {
            let (bounds, given) =
                (setup.service_bounds.insert(ServiceBounds::default()), &plan.liveness);
            bounds.throughput_min_percent = given.throughput_min_percent;
            (bounds.p99_max_ms, bounds.recovery_max_ms) = (given.p99_max_ms, given.recovery_max_ms);
        }
        setup.chose_lengths = self.options.free.pause_max;
        setup.required = Some(required_checks(&self.stage, &setup.timing));
        Some(Monitor::begin(&self.stage, recording, setup))
    }

    /// Asks each member of PD for timestamps if the plan has faults that may confuse them.
    fn ask_for_timestamps(
        &self,
        recording: &Arc<Recording>,
        stop_signal: &watch::Receiver<bool>,
    ) -> JoinSet<()> {
        let mut asking = JoinSet::new();
        if !self.stage.plan.affects_pd() {
            return asking;
        }
        let target = &self.stage.cluster;
        for member in target.pd_endpoints() {
            let client = TimestampClient::new(member, target.security(), TIMESTAMP_WITHIN);
            let (recording, stop_signal) = (Arc::clone(recording), stop_signal.clone());
            asking.spawn(async move {
                timestamps::ask(&recording, stop_signal, Oracle::Member(Box::new(client))).await;
            });
        }
        asking
    }

    /// Waits until the cluster is whole, and counts the keys. Returns true if it is whole.
    async fn settle(
        &self,
        recording: &Arc<Recording>,
        one_more_is_put: bool,
        (monitor, serves): (Option<&Monitor<'_, UnderTest>>, bool),
    ) -> bool {
        let (target, began) = (&self.stage.cluster, Instant::now());
        let failure = match monitor {
            Some(monitor) if serves && monitor.await_health().await => None,
            Some(_) => {
                let not_whole = |missing: String| target.not_whole(began.elapsed(), &missing);
                target.lost().or(target.missing().await.map(not_whole))
            }
            None => {
                target.await_whole(self.stage.whole_within()).await.err().map(|it| it.to_string())
            }
        };
        if let Some(failure) = &failure {
            let missing = format!("after the faults {failure}");
            self.progress.line(&missing);
            // The end of a process is in the history by itself.
            if target.lost().is_none() {
                self.note_not_whole(recording, missing).await;
            }
        }
        let is_read_again = self.stage.workload.is_transactional();
        let phase = if is_read_again { "reading the keys again" } else { "counting the keys" };
        self.progress.phase(phase, None);
        // Without PD, or without most of the stores, waiting longer would not help.
        let within =
            if target.lost().is_none() && serves { COUNT_WITHIN } else { COUNT_AFTER_LOSS_WITHIN };
        self.stage.count(recording, one_more_is_put, within).await;
        if is_read_again && self.stage.plan.config.target.capabilities().real_tikv {
            self.progress.phase("saving MVCC records", None);
            let (client, keys) = (self.stage.direct_library(), recording.written_keys());
            mvcc_dump::save(&client, keys, &self.run.mvcc()).await;
        }
        serves && failure.is_none()
    }

    /// Records that the cluster is not whole, and which of its processes hang.
    async fn note_not_whole(&self, recording: &Recording, missing: String) {
        let found = NotWhole { missing, paused: self.stage.cluster.paused().await };
        for what in found.events() {
            recording.nemesis(what);
        }
    }

    /// Loads the keys. Returns true if a process of the cluster ended or hung meanwhile, so that
    /// there is no sense in going on: the history says so, and no verdict on it will be valid.
    async fn load(
        &self,
        workers: &Workers,
        watcher: &Watcher<'_>,
        stop_signal: &watch::Receiver<bool>,
        interrupt: &Interrupt,
    ) -> Result<bool, RunError> {
        self.progress.phase_of_operations("loading the keys", self.stage.plan.config.workload.keys);
        let load_started = Instant::now();
        let missing = tokio::select! {
            missing = workers.load(stop_signal) => missing,
            () = watcher.lost() => Vec::new(),
            ended = watcher.watch(None, interrupt) => {
                ended?;
                return Err(RunError::Interrupted);
            }
        };
        watcher.lines(load_started);
        if self.stage.cluster.lost().is_some() {
            return Ok(true);
        }
        let Some(key) = missing.first() else {
            // The times of faults count from the run's start, as in its history.
            let at_s = workers.recording.now_ns() as f64 / 1e9;
            let keys = self.stage.plan.config.workload.keys;
            // A scenario says its steps without times.
            if self.stage.plan.scenario.is_none() {
                self.progress
                    .line(&format!("{at_s:.1} s  loaded the keys ({keys}), starting clients"));
            }
            return Ok(false);
        };
        let failure = format!("cannot load the keys, including {}", Text(key.clone()));
        if !self.stage.cluster.paused().await.is_empty() {
            self.note_not_whole(&workers.recording, failure).await;
            return Ok(true);
        }
        Err(RunError::Loading(format!(
            "{failure}; check whether the disk is full, and see the logs in {}",
            self.run.path().display()
        )))
    }

    /// Loads, and then lets clients and nemesis work until the time or the scenario is over.
    async fn work(
        &self,
        (workers, monitor): (&Workers, Option<&Monitor<'_, UnderTest>>),
        recorder: &Recorder,
        looking: Option<FailFast>,
        interrupt: &Interrupt,
    ) -> Result<Worked, RunError> {
        let (stop, stop_signal) = watch::channel(false);
        let watcher = Watcher {
            recording: &workers.recording,
            recorder,
            target: &self.stage.cluster,
            run: self.run,
            progress: self.progress,
            in_force: Arc::default(),
        };
        // A scenario ends by itself.
        let of_ms = self.stage.plan.scenario.is_none().then_some(self.stage.plan.config.time_ms);
        let time = of_ms.map(Duration::from_millis);
        let readers = PathReaders::begin(&self.stage, self.progress).await?;
        if self.stage.workload.loads()
            && self.load(workers, &watcher, &stop_signal, interrupt).await?
        {
            let early = EndedEarly::now(Duration::ZERO, of_ms, Why::NotLoaded);
            workers.recording.ended_early(early);
            return Ok(Worked { unhealed: Vec::new(), counted: false });
        }

        self.progress.phase("clients and faults", time);
        workers.recording.take_measurement();
        let began = Instant::now();
        let run_observer = Arc::new(RunObserver {
            recording: Arc::clone(&workers.recording),
            in_force: Arc::clone(&watcher.in_force),
            progress: self.progress.clone(),
            lines: self.stage.plan.scenario.is_none().then(EventLines::default),
            leaders: LeadersWatched::default(),
        });
        let observer: Arc<dyn Observer> = run_observer.clone();
        let observer = monitor.map_or(observer.clone(), |monitor| monitor.notified_by(observer));
        workers.recording.emit(RunEvent::Work(true));
        let (over, is_over) = tokio::sync::oneshot::channel();
        let hurt = async {
            let hurt = match &self.stage.plan.scenario {
                None => {
                    let hurt = self.carry_out_schedule(observer, (workers, monitor), &stop_signal);
                    let moves = run_observer.leaders.watch(&*self.stage.cluster, &*run_observer);
                    tokio::select! {
                        hurt = hurt => hurt,
                        () = moves => unreachable!("it looks until it is dropped"),
                    }
                }
                Some(scenario) => {
                    self.carry_out(scenario, observer, &workers.recording, stop_signal.clone())
                        .await
                }
            };
            // The receiver may have ended before.
            let _ = over.send(());
            hurt
        };
        let until_over = async {
            let ended = tokio::select! {
                ended = watcher.watch(time, interrupt) => ended,
                said = fail_fast::broken(looking.as_ref()) => {
                    let seconds = workers.recording.now_ns() as f64 / 1e9;
                    self.progress.line(&format!(
                        "{seconds:.1} s  found a violation ({said}): ending the run early"
                    ));
                    watcher.lines(began);
                    Ok(Ending::Early(Why::BrokenPromise))
                }
                Ok(()) = is_over, if time.is_none() => {
                    watcher.lines(began);
                    Ok(Ending::InTime)
                }
            };
            let after = began.elapsed();
            // Both tasks wait for it; if both are gone, nobody needs it.
            let _ = stop.send(true);
            ended.map(|ending| (ending, after))
        };
        let collect = self.stage.collect_garbage(&workers.recording, &stop_signal);
        let failpoints = self.stage.plan.config.target.failpoints();
        let failpoints = self.stage.cluster.keep_failpoints(failpoints, &stop_signal);
        let clients = async {
            let Some(faults) = &self.stage.plan.raft_faults else {
                self.let_work((workers, monitor), &stop_signal).await;
                return Ok(());
            };
            run_observer.in_force(&["Raft faults"]);
            let injected = Box::pin(self.inject_raft_faults((faults, workers), &stop_signal)).await;
            run_observer.in_force(&[]);
            injected
        };
        let reads = OptionFuture::from(readers.map(|it| it.run(&workers.recording, &stop_signal)));
        let (mut worked, clients, (), ended, hits, left) =
            tokio::join!(hurt, clients, collect, until_over, failpoints, reads);
        worked.unhealed.extend(left.into_iter().flatten());
        clients?;
        for what in hits.iter().flat_map(ModeEffect::events) {
            workers.recording.nemesis(what);
        }
        workers.recording.emit(RunEvent::Work(false));
        if let (Ending::Early(why), after) = ended? {
            workers.recording.ended_early(EndedEarly::now(after, of_ms, why));
        }
        Ok(worked)
    }

    async fn let_work(
        &self,
        (workers, monitor): (&Workers, Option<&Monitor<'_, UnderTest>>),
        stop_signal: &watch::Receiver<bool>,
    ) {
        let work = Box::pin(workers.work(stop_signal));
        match monitor.filter(|_| self.stage.plan.measures_service()) {
            Some(monitor) => Box::pin(monitor.measure(work, stop_signal.clone())).await,
            None => work.await,
        }
    }

    async fn carry_out_schedule(
        &self,
        observer: Arc<dyn Observer>,
        (workers, monitor): (&Workers, Option<&Monitor<'_, UnderTest>>),
        stop_signal: &watch::Receiver<bool>,
    ) -> Worked {
        let plan = self.stage.plan;
        if let Some(monitor) = monitor.filter(|_| plan.loses_store())
            && let Err(failure) = monitor.lose_store(plan.schedule.len() as u64, &*observer).await
        {
            self.progress.line(&format!("lose-store: {failure}"));
        }
        if plan.is_standard_test() && plan.config.target.capabilities().has_dedicated_tikv() {
            self.stage.cluster.let_slow_stores_lead().await;
        }
        let (limits, stop) = (self.stage.cluster.limits(plan), stop_signal.clone());
        let report = self.stage.inject(workers, limits, observer, stop).await;
        Worked { unhealed: self.unhealed(&report), counted: false }
    }

    async fn carry_out(
        &self,
        scenario: &ScenarioConfig,
        observer: Arc<dyn Observer>,
        recording: &Arc<Recording>,
        stop_signal: watch::Receiver<bool>,
    ) -> Worked {
        let script = Script::new(
            scenario.clone(),
            ScriptParts {
                target: Arc::clone(&self.stage.cluster),
                observer,
                recording: Arc::clone(recording),
                progress: self.progress.clone(),
                stop_signal,
                range: self.stage.counted_range(),
                counter: Arc::new(self.stage.direct_library()),
                op_timeout: self.stage.count_op_timeout(),
            },
        );
        let unhealed = scenario::carry_out(&script).await;
        Worked { unhealed, counted: script.counted() }
    }

    /// Starts looking for violations if the options ask for it. Also returns the sender of its
    /// events.
    fn looks_for_violations(&self) -> Result<(Option<FailFast>, Option<Sender<Event>>), RunError> {
        if !self.options.fail_fast || self.stage.plan.interleave.is_some() {
            return Ok((None, None));
        }
        let (looking, events) = FailFast::begin().map_err(RunError::System)?;
        Ok((Some(looking), Some(events)))
    }

    fn unhealed(&self, report: &NemesisReport) -> Vec<String> {
        let mut missed: BTreeMap<&str, u64> = BTreeMap::new();
        for record in &report.records {
            let Some(error) = record.error.as_deref() else { continue };
            if record.begun_ns.is_none() {
                *missed.entry(error).or_default() += 1;
            } else {
                self.progress.line(&format!("fault {} ({}): {error}", record.fault, record.name));
            }
        }
        for (error, times) in missed {
            let faults = if times == 1 { "planned fault" } else { "planned faults" };
            self.progress.line(&format!("skipped {times} {faults}: {error}"));
        }
        report.unhealed.clone()
    }
}

impl ClusterUnderTest for UnderTest {
    fn kind(&self, config: &Config) -> String {
        config.target.described()
    }

    fn server_builds(&self) -> Vec<ServerBuild> {
        self.builds()
    }

    fn batch_traffic(&self) -> Arc<BatchCounts> {
        self.batch_counts()
    }

    fn take_lies(&self) -> u64 {
        self.take_lie_count()
    }

    fn whole_within(&self, config: &Config) -> Duration {
        match config.cluster.profile {
            Profile::Fast if !config.target.capabilities().real_tikv => WHOLE_WITHIN,
            _ => WHOLE_WITHIN * TIKV_SLOWER,
        }
    }

    fn library(&self, config: &Config, rpc_timeout: Duration) -> Arc<dyn RawKv> {
        let workload = &config.workload;
        let endpoints = self.client_endpoints();
        let program = || {
            let (start, log) = self.client_program(workload.client_words());
            let options = ProgramOptions {
                pd_endpoints: endpoints.clone(),
                atomic: workload.atomic == AtomicMode::On,
                op_timeout: rpc_timeout,
                security: self.security().cloned(),
                api_version: config.cluster.api_version.into(),
                log,
            };
            (start, options)
        };
        if workload.name.is_transactional() {
            let options = transactional_options(config, rpc_timeout);
            if workload.client == ClientName::Command {
                return Arc::new(program_transactions::of(config, program(), &options));
            }
            let direct = |abandoning| {
                let client = direct_options(config).with_security(self.security());
                let client =
                    DirectClient::new(endpoints.clone(), with_transport(self, config, client));
                let features = transaction_features::of(config, &self.builds());
                DirectTransactions::with_features(client, options.clone(), abandoning, features)
            };
            if workload.client == ClientName::Direct {
                return Arc::new(direct(self.abandoning()));
            }
            let remover =
                (workload.client == ClientName::TikvClient).then(|| direct(Arc::default()));
            let security = self.security().cloned();
            return Arc::new(TransactionalClient::new(endpoints, security, options, remover));
        }
        match workload.client {
            ClientName::Command => {
                let (start, options) = program();
                Arc::new(ProgramClient::new(start, &options))
            }
            ClientName::Direct => {
                let options = direct_options(config).with_security(self.security());
                Arc::new(DirectClient::new(endpoints, with_transport(self, config, options)))
            }
            ClientName::TikvClient | ClientName::TikvClientStock => {
                let as_shipped = workload.client == ClientName::TikvClientStock;
                let options = TikvClientOptions {
                    atomic: workload.atomic == AtomicMode::On,
                    cas_with_plain_writes: workload.atomic == AtomicMode::Mixed,
                    as_shipped,
                    rpc_timeout: rpc_timeout / if as_shipped { CALLS_TRIED } else { 1 },
                    security: self.security().cloned(),
                    api_version: config.cluster.api_version.into(),
                };
                Arc::new(TikvClient::new(endpoints, options))
            }
        }
    }

    fn direct_library(&self, config: &Config) -> DirectClient {
        let options = direct_options(config).with_security(self.security());
        DirectClient::new(self.pd_endpoints().to_vec(), options)
    }

    fn lone_library(&self, config: &Config) -> DirectClient {
        let connector = Arc::new(Dialed::new(self.dial(), self.security()));
        let options = DirectOptions { connector, ..direct_options(config) };
        DirectClient::new(self.pd_endpoints().to_vec(), with_transport(self, config, options))
    }
}

/// Puts the plan's transport on top of the connector of `options`.
fn with_transport(target: &UnderTest, config: &Config, options: DirectOptions) -> DirectOptions {
    match config.workload.transport {
        Transport::Unary => options,
        Transport::Batch => {
            let connector = Arc::new(BatchCommands::new(options.connector, target.batch_counts()));
            DirectOptions { connector, ..options }
        }
    }
}

fn direct_options(config: &Config) -> DirectOptions {
    let workload = &config.workload;
    DirectOptions {
        atomic: workload.atomic == AtomicMode::On,
        replica_read: replica_read(workload.replica_read),
        api_version: config.cluster.api_version.into(),
        ..DirectOptions::default()
    }
}
