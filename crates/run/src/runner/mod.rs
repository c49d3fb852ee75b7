//! The steps of a run on real processes: start the target, fit the plan to it, prepare it, record
//! what the driver of the plan's kind does, and terminate the target.
//!
//! Every wait on the target is bounded. A first signal ends only the clients and faults. A second
//! one drops the steps, which leaves the history without its end, so that it is never valid.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

mod lacks;
mod recording_cost;
mod victims;

use crate::{
    HISTORY_SEGMENT_MIB, RunError,
    interrupt::{Interrupt, Urgency, protect_cluster_of},
    kinds,
    preflight::{self, pace},
    recording::{audience::Audience, fail_fast::FailFast},
    stage::{Stage, session::Session},
    workers::Workers,
};
use futures::{FutureExt, future::BoxFuture};
use histories::{Recorder, RecorderOptions};
use plan::Plan;
use run_directory::{RunDirectory, write_whole};
use std::{
    convert::Infallible,
    sync::{Arc, mpsc},
    time::Duration,
};
use targets::{
    observe::observed_cluster::ObservedCluster, preflight::survey::Survey, under_test::UnderTest,
};
use text::progress::Progress;
use tokio::sync::watch;
use workload::Workload;

/// The time in which a cluster must become healthy before its timers are read.
const HEALTHY_WITHIN: Duration = Duration::from_mins(5);

/// One execution of a plan.
#[derive(Clone, Copy)]
pub struct Run<'a> {
    /// The plan, which determines the run.
    pub plan: &'a Plan,
    /// What the run is for.
    pub purpose: Purpose,
    /// The directory of the run's files, which already holds the plan.
    pub directory: &'a RunDirectory,
    /// The signals that end the run early.
    pub interrupt: &'a Interrupt,
    /// Shows the progress.
    pub progress: &'a Progress,
    /// Supplies the listeners.
    pub audience: &'a dyn Audience,
}

/// What a run is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A history to check.
    Test,
    /// The same, for one part of a long run. It keeps the pace of the whole, and to its own keys.
    Part,
    /// A measurement of the throughput that recording costs.
    RecordingCost,
}

/// The cluster on which a plan runs.
#[derive(Debug, Clone, Copy)]
pub enum RunTarget<'a> {
    /// The run starts it or attaches to it, and terminates it or detaches on every exit path.
    New,
    /// The caller has started it, and it keeps running.
    Running(&'a Arc<UnderTest>),
}

impl<'a> Run<'a> {
    /// Runs the plan and writes its history. Returns the target's troubles in sentences: servers
    /// that exited after the history ended, and faults that could not be healed.
    pub fn run(self, run_target: RunTarget<'a>) -> BoxFuture<'a, Result<Vec<String>, RunError>> {
        async move {
            let target = match run_target {
                RunTarget::New => self.start(self.directory).await?,
                RunTarget::Running(target) => Arc::clone(target),
            };
            let steps = async {
                let workload = self.workload(&target);
                target.set_range(workload.range());
                let mut plan = self.fit(&target).await?;
                let plan_hash = plan::hash(&plan.to_json()?);
                // The stored plan keeps the user's prefix, so that a replay claims its own part.
                target.confine(&mut plan.config);
                let stage = Stage {
                    plan: &plan,
                    plan_hash: &plan_hash,
                    workload,
                    cluster: Arc::clone(&target),
                    requests: Arc::default(),
                    observer_promises: crate::observers::promises,
                };
                self.prepare(&stage).await?;
                self.record(&stage).await
            };
            let unhealed = tokio::select! {
                unhealed = steps => unhealed,
                () = self.interrupt.at_least(Urgency::Now) => Err(RunError::Interrupted),
            };
            let exits = target.newly_ended();
            if matches!(run_target, RunTarget::New) {
                self.progress.phase(self.plan.config.target.ending(), None);
                target.terminate().await;
            }
            Ok(exits.iter().map(ToString::to_string).chain(unhealed?).collect())
        }
        .boxed()
    }

    /// Starts the target with its files in `home`, or attaches to it.
    pub fn start(self, home: &'a RunDirectory) -> BoxFuture<'a, Result<Arc<UnderTest>, RunError>> {
        async move {
            protect_cluster_of(self.plan);
            self.progress.phase(self.plan.config.target.beginning(), None);
            let config = self.plan.started();
            let mut target = tokio::select! {
                target = UnderTest::start(&config, home) => target?,
                () = self.interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
            };
            if !self.plan.is_destructive() {
                target.change_keys_only()?;
            }
            Ok(Arc::new(target))
        }
        .boxed()
    }

    /// Returns the plan as it will run on this target, and stores it, so that a replay is the same.
    pub fn fit(self, target: &'a UnderTest) -> BoxFuture<'a, Result<Plan, RunError>> {
        async move {
            let mut plan = self.plan.clone();
            target.require_failpoints(&plan).await?;
            if plan.awaits_store_ids() {
                plan.set_store_ids(target.store_ids().await)?;
                target.reconfigure_stores(plan.started(), self.plan.started()).await?;
            }
            if let Some(lie) = plan.config.workload.lie {
                target.begin_lies(lie, plan.config.seed).await?;
            }
            let survey = tokio::select! {
                survey = self.survey(target) => survey?,
                () = self.interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
            };
            let fitted = preflight::fit(plan, &survey)?;
            for line in &fitted.lines {
                if self.plan.execution.is_replay {
                    self.progress.line(&plan::options::in_plan_terms(line));
                } else {
                    self.progress.line(line);
                }
            }
            if fitted.plan != *self.plan {
                write_whole(&self.directory.plan(), &fitted.plan.to_json()?)?;
            }
            Ok(fitted.plan)
        }
        .boxed()
    }

    /// Surveys the running target. The tester's own cluster did not exist before, and an attached
    /// one may have changed since the user consented, which can be hours ago in a search.
    async fn survey(self, target: &UnderTest) -> Result<Survey, RunError> {
        if !self.plan.config.target.is_ours() {
            target.read_builds().await;
        }
        let mut survey = Survey { builds: target.builds(), ..Survey::default() };
        if self.purpose != Purpose::Part && pace::applies_to(self.plan) {
            self.progress.phase("reading the servers' timers", None);
            target.await_healthy(HEALTHY_WITHIN).await?;
            survey.timing = Some(target.timing().await);
            // Finding the pools stops one of a store's threads for a moment.
            if pace::may_have_stalls(self.plan) {
                survey.stallable_pools = Some(target.stallable_pools());
            }
        }
        Ok(survey)
    }

    fn workload(self, target: &UnderTest) -> Workload {
        let mut plan = self.plan.clone();
        target.confine(&mut plan.config);
        let workload = Workload::of_plan(&plan);
        if self.purpose == Purpose::Part { workload } else { workload.on(&self.plan.config.target) }
    }

    /// Waits for a healthy cluster, splits its regions, and prints what the run cannot test.
    async fn prepare(self, stage: &Stage<'_, UnderTest>) -> Result<(), RunError> {
        self.progress.phase("waiting until every region has its replicas", None);
        victims::announce(stage, self.progress).await?;
        stage.prepare().await?;
        stage.cluster.set_split_keys(stage.workload.keys_of_regions());
        stage.cluster.read_builds().await;
        lacks::announce(self.plan, &stage.cluster, self.progress).await;
        if let Some(warning) = stage.cluster.timing().await.lease_warning() {
            self.progress.line(&warning);
        }
        Ok(())
    }

    /// Records what the driver of the plan's kind does. Returns the failures of healing.
    async fn record(self, stage: &Stage<'_, UnderTest>) -> Result<Vec<String>, RunError> {
        let plan = stage.plan;
        let history = self.directory.history();
        let checks_early = plan.execution.fail_fast && plan.traits().runs_workload();
        let (listener, events) = checks_early.then(mpsc::channel).unzip();
        let options = RecorderOptions { segment_bytes_max: segment_bytes_max(plan), listener };
        let drive = async |workers: &Workers, recorder: &Recorder| {
            if self.purpose == Purpose::RecordingCost {
                return Ok(recording_cost::measure(workers).await);
            }
            let fail_fast = events
                .map(|events| {
                    FailFast::begin(stage.early_checks(&history), events, &workers.recording)
                })
                .transpose()
                .map_err(RunError::System)?;
            let session = self.session(stage, workers, recorder);
            let unhealed = kinds::driver(plan).drive(&session, fail_fast).await?;
            stage.cluster.await_panics().await;
            session.note_ended();
            Ok(unhealed)
        };
        tokio::select! {
            biased;
            never = self.acknowledge_interrupt() => match never {},
            unhealed = stage.record(self.directory, options, drive) => unhealed,
            never = stage.cluster.restart_late_exits() => match never {},
        }
    }

    fn session(
        self,
        stage: &'a Stage<'a, UnderTest>,
        workers: &'a Workers,
        recorder: &'a Recorder,
    ) -> Session<'a> {
        Session {
            stage,
            run: self.directory,
            progress: self.progress,
            audience: self.audience,
            interrupt: self.interrupt,
            workers,
            recording: &workers.recording,
            recorder,
            in_force: Arc::default(),
            has_failed: false.into(),
            hung: watch::Sender::new(None),
        }
    }

    async fn acknowledge_interrupt(self) -> Infallible {
        self.interrupt.at_least(Urgency::Early).await;
        self.progress.line(
            "interrupted: healing faults, then checking the cluster and the history; \
             press Ctrl-C again to quit at once",
        );
        std::future::pending().await
    }
}

/// The size of the history's compressed segments; `None` = one plain file.
fn segment_bytes_max(plan: &Plan) -> Option<u64> {
    let mib = plan.execution.history_segment_mib.unwrap_or(HISTORY_SEGMENT_MIB);
    (mib > 0).then(|| mib.saturating_mul(1 << 20))
}
