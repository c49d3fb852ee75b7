//! The steps of a run on real processes: prepare the cluster, and record the history.
//!
//! Each kind of run, such as concurrent clients or a search of interleavings, has a *driver* in
//! `kinds` that does the work. A `Stage` holds the plan, the workload and the cluster. A `Session`
//! adds what the driver needs while the history is recorded.

use super::{FittedPlan, Purpose, Runner, lacks, recording_cost, victims};
use crate::{
    HISTORY_SEGMENT_MIB, RunError,
    interrupt::Urgency,
    kinds,
    recording::fail_fast::FailFast,
    stage::{Stage, session::Session},
    workers::Workers,
};
use histories::{Recorder, RecorderOptions};
use run_directory::RunDirectory;
use std::{
    convert::Infallible,
    sync::{Arc, mpsc},
};
use targets::under_test::UnderTest;
use tokio::sync::watch;
use workload::Workload;

/// Writes the history of a plan. Returns the faults that could not be healed, in sentences.
pub(super) async fn record(
    runner: &Runner,
    fitted: &FittedPlan,
    target: Arc<UnderTest>,
    workload: Workload,
) -> Result<Vec<String>, RunError> {
    let plan_hash = plan::hash(&fitted.plan().to_json()?);
    // On a shared cluster, a run claims its own range below the user's key prefix. Only this copy
    // gets that range. The stored plan keeps the user's prefix, so that a replay claims another.
    let mut confined = fitted.plan().clone();
    target.confine(&mut confined.config);
    let stage = Stage {
        plan: &confined,
        plan_hash: &plan_hash,
        workload,
        cluster: target,
        requests: Arc::default(),
        observer_promises: crate::observers::promises,
    };
    prepare(runner, fitted, &stage).await?;
    drive(runner, fitted.directory(), &stage).await
}

/// Waits for a healthy cluster, splits its regions, and prints what the run cannot test.
async fn prepare(
    runner: &Runner,
    fitted: &FittedPlan,
    stage: &Stage<'_, UnderTest>,
) -> Result<(), RunError> {
    let progress = &runner.progress;
    progress.phase("waiting until every region has its replicas", None);
    victims::announce(stage, progress).await?;
    stage.prepare().await?;
    stage.cluster.set_split_keys(stage.workload.keys_of_regions());
    stage.cluster.read_builds().await;
    lacks::announce(fitted.drawn(), &stage.cluster, progress).await;
    if let Some(warning) = stage.cluster.timing().await.lease_warning() {
        progress.line(&warning);
    }
    Ok(())
}

/// Runs the driver of the plan's kind, and records its history. Returns the faults that could not
/// be healed, in sentences.
async fn drive(
    runner: &Runner,
    directory: &RunDirectory,
    stage: &Stage<'_, UnderTest>,
) -> Result<Vec<String>, RunError> {
    let plan = stage.plan;
    let history = directory.history();
    // With `--fail-fast`, the recorder also sends each event to checks that run meanwhile.
    let checks_early = plan.execution.fail_fast && plan.traits().runs_workload();
    let (listener, events) = checks_early.then(mpsc::channel).unzip();
    let options = RecorderOptions { segment_bytes_max: segment_bytes_max(runner), listener };
    // `Stage::record` calls this once the history is open.
    let work = async |workers: &Workers, recorder: &Recorder| {
        if runner.purpose == Purpose::RecordingCost {
            return Ok(recording_cost::measure(workers).await);
        }
        let fail_fast = events
            .map(|events| FailFast::begin(stage.early_checks(&history), events, &workers.recording))
            .transpose()
            .map_err(RunError::System)?;
        let session = Session {
            stage,
            run: directory,
            progress: &runner.progress,
            audience: &*runner.audience,
            interrupt: &runner.interrupt,
            workers,
            recording: &workers.recording,
            recorder,
            in_force: Arc::default(),
            has_failed: false.into(),
            hung: watch::Sender::new(None),
        };
        let unhealed = kinds::driver(plan).drive(&session, fail_fast).await?;
        stage.cluster.await_panics().await;
        session.note_ended();
        Ok(unhealed)
    };
    // The first and last branches never finish. They only run for as long as the recording does.
    tokio::select! {
        biased;
        never = acknowledge_interrupt(runner) => match never {},
        unhealed = stage.record(directory, options, work) => unhealed,
        never = stage.cluster.restart_late_exits() => match never {},
    }
}

async fn acknowledge_interrupt(runner: &Runner) -> Infallible {
    runner.interrupt.at_least(Urgency::Early).await;
    runner.progress.line(
        "interrupted: healing faults, then checking the cluster and the history; \
         press Ctrl-C again to quit at once",
    );
    std::future::pending().await
}

/// The size of the history's compressed segments; `None` = one plain file.
fn segment_bytes_max(runner: &Runner) -> Option<u64> {
    let mib = runner.history_segment_mib.unwrap_or(HISTORY_SEGMENT_MIB);
    (mib > 0).then(|| mib.saturating_mul(1 << 20))
}
