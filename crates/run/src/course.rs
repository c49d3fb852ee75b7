//! The course of a run on a real cluster: start the target, prepare it, record what the driver of
//! the plan's kind does, and terminate the target.
//!
//! Every wait on the target is bounded. A first signal ends only the clients and faults. A second
//! one drops the course, which leaves the history without its end, so that it is never valid.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use crate::{
    Purpose, Run, RunError, RunSettings,
    audience::Audience,
    fail_fast::FailFast,
    interrupt::{Interrupt, Urgency},
    kinds, known_crashes, lacks, pace, recording_cost,
    session::Session,
    stage::Stage,
    workers::Workers,
};
use futures::{FutureExt, future::BoxFuture};
use histories::{Recorder, RecorderOptions};
use run_directory::{RunDirectory, write_whole};
use std::{convert::Infallible, sync::Arc};
use targets::under_test::UnderTest;
use text::progress::Progress;
use workload::Workload;

/// The response to the first signal.
const INTERRUPTED: &str = "interrupted: healing faults, then checking the cluster and the history; \
                           press Ctrl-C again to quit at once";

impl Run<'_> {
    /// Carries the plan out. Returns the target's own troubles, in sentences.
    pub fn carry_out(&self, purpose: Purpose) -> BoxFuture<'_, Result<Vec<String>, RunError>> {
        async move {
            let interrupt = Interrupt::listen().map_err(RunError::System)?;
            self.carry_out_until(purpose, &interrupt).await
        }
        .boxed()
    }

    /// Like [`Self::carry_out`], for a caller that listens for signals already. A listener of the
    /// run's own would miss a signal that came before it.
    pub fn carry_out_until<'a>(
        &'a self,
        purpose: Purpose,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Vec<String>, RunError>> {
        async move {
            let target = self.start(self.directory, interrupt).await?;
            let result = self.carry_out_on(&target, purpose, interrupt).await;
            self.progress.phase(self.plan.config.target.ending(), None);
            target.terminate().await;
            result
        }
        .boxed()
    }

    /// Starts the target with its files in a directory, or finds it.
    pub fn start<'a>(
        &'a self,
        directory: &'a RunDirectory,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Arc<UnderTest>, RunError>> {
        async move {
            crate::interrupt::protect_cluster_of(self.plan);
            let range = Workload::of_plan(self.plan).range();
            self.progress.phase(self.plan.config.target.beginning(), None);
            let started = self.plan.started();
            let mut target = tokio::select! {
                target = UnderTest::start(&started, directory, range) => target?,
                () = interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
            };
            if !self.plan.is_destructive() {
                target.change_keys_only()?;
            }
            Ok(Arc::new(target))
        }
        .boxed()
    }

    /// Carries the plan out on a target that was started, and leaves it running.
    pub fn carry_out_on<'a>(
        &'a self,
        target: &'a Arc<UnderTest>,
        purpose: Purpose,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Vec<String>, RunError>> {
        async move {
            let Self { plan, directory, options, progress, audience } = *self;
            let workload = Workload::of_plan(plan);
            let workload = workload.on(&plan.config.target);
            let staged = async {
                target.require_failpoints(plan).await?;
                let mut fitted = known_crashes::fitted(plan, target, progress).await?;
                if fitted.awaits_store_ids() {
                    fitted.set_store_ids(target.store_ids().await)?;
                }
                if let Some(lie) = plan.config.workload.lie {
                    target.begin_lies(lie, plan.config.seed).await?;
                }
                let paced = tokio::select! {
                    paced = pace::paced(&fitted, options.free, target, progress) => paced?,
                    () = interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
                };
                let fitted = paced.unwrap_or(fitted);
                if fitted != *plan {
                    write_whole(&directory.plan(), &fitted.to_json()?)?;
                }
                let plan = &fitted;
                let stage = Stage {
                    plan,
                    plan_hash: &plan::hash(&plan.to_json()?),
                    workload,
                    cluster: Arc::clone(target),
                };
                let course = Course { stage, run: directory, progress, options, audience };
                course.perform_for(self.plan, purpose, interrupt).await
            };
            let result = tokio::select! {
                result = staged => result,
                () = interrupt.at_least(Urgency::Now) => Err(RunError::Interrupted),
            };
            // Processes that ended earlier are in the history.
            let mut troubles: Vec<String> =
                target.newly_ended().iter().map(ToString::to_string).collect();
            troubles.extend(result?);
            Ok(troubles)
        }
        .boxed()
    }
}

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

impl Course<'_> {
    /// Loads, works under faults, heals, counts. Returns the failures of healing, in sentences.
    pub async fn perform(
        &self,
        purpose: Purpose,
        interrupt: &Interrupt,
    ) -> Result<Vec<String>, RunError> {
        self.perform_for(self.stage.plan, purpose, interrupt).await
    }

    /// `requested` is the plan before it was fitted to the target.
    async fn perform_for(
        &self,
        requested: &plan::Plan,
        purpose: Purpose,
        interrupt: &Interrupt,
    ) -> Result<Vec<String>, RunError> {
        self.progress.phase("waiting until every region has its replicas", None);
        self.name_victims().await?;
        self.stage.prepare().await?;
        self.stage.cluster.set_split_keys(self.stage.workload.keys_of_regions());
        self.stage.cluster.read_builds().await;
        lacks::announce(requested, &self.stage.cluster, self.progress).await;
        if let Some(warning) = self.stage.cluster.timing().await.lease_warning() {
            self.progress.line(&warning);
        }
        let looks = self.options.fail_fast && self.stage.plan.traits().runs_workload();
        let (listener, events) = looks.then(std::sync::mpsc::channel).unzip();
        let history = self.run.history();
        let options =
            RecorderOptions { segment_bytes_max: self.options.history_segment_bytes, listener };
        let course = async |workers: &Workers, recorder: &Recorder| match purpose {
            Purpose::Test => {
                let session = self.session(workers, recorder, interrupt);
                let look =
                    |it| FailFast::begin(self.stage.early_checks(&history), it, session.recording);
                let looking = events.map(look).transpose().map_err(RunError::System)?;
                let unhealed = kinds::driver(self.stage.plan).drive(&session, looking).await?;
                self.stage.cluster.await_panics().await;
                session.note_ended();
                Ok(unhealed)
            }
            Purpose::RecordingCost => Ok(recording_cost::measure(workers).await),
        };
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

    fn session<'a>(
        &'a self,
        workers: &'a Workers,
        recorder: &'a Recorder,
        interrupt: &'a Interrupt,
    ) -> Session<'a> {
        let Self { ref stage, run, progress, options, audience } = *self;
        let (recording, in_force) = (&workers.recording, Arc::default());
        Session {
            stage,
            run,
            progress,
            options,
            audience,
            interrupt,
            workers,
            recording,
            recorder,
            in_force,
            has_failed: false.into(),
            hung: tokio::sync::watch::Sender::new(None),
        }
    }
}
