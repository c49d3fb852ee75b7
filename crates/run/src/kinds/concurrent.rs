//! Drives a run of the configured workload:
//!
//! 1. The observers begin.
//! 2. The clients load the keys.
//! 3. Clients and faults run concurrently, until the time is over or something ends them early.
//! 4. The faults are healed, the cluster recovers, and the keys are counted.
//! 5. The observers audit the cluster and complete their evidence.
//!
//! An [`Activity`] supplies the clients and faults of step 3.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use super::{
    Driver, Driving,
    activity::{Activity, Phase, Worked},
};
use crate::{
    RunError,
    faults::RunObserver,
    observers::Observers,
    recording::{
        fail_fast::{self, FailFast},
        listener::RunEvent,
    },
    stage::{session::Session, watcher::Ending},
};
use evidence::records::ending::{EndedEarly, FaultsStopped};
use futures::{FutureExt, future::join_all};
use histories::fault::{ModeEffect, field::EarlyEnd};
use nemesis::awake::Instant;
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::sync::{oneshot, watch};

impl<A: Activity> Driver for A {
    fn drive<'a>(&'a self, session: &'a Session<'a>, fail_fast: Option<FailFast>) -> Driving<'a> {
        drive(self, session, fail_fast).boxed()
    }
}

/// Returns the failures of healing, in sentences.
async fn drive<'a>(
    activity: &dyn Activity,
    session: &'a Session<'a>,
    fail_fast: Option<FailFast>,
) -> Result<Vec<String>, RunError> {
    let cluster = &session.stage.cluster;
    if session.stage.plan.ends_consistency_checks() {
        cluster.end_consistency_checks().boxed().await?;
    }
    let observers = Observers::begin(session).await?;
    let monitor = observers.monitor();
    session.watch_client(monitor);
    let work_and_recover = async {
        let work = work(activity, session, &observers, fail_fast).boxed();
        let (worked, is_serving) = match monitor {
            Some(monitor) => monitor.during(work).boxed().await?,
            None => (work.await?, true),
        };
        let is_healthy = session.settle(worked.counted, monitor, is_serving).await;
        let is_healed = is_healthy && worked.unhealed.is_empty();
        session.probe_client(is_healed, worked.failed_load, monitor).boxed().await;
        Ok((worked.unhealed, is_healthy))
    };
    let mut unhealed = observers.follow(work_and_recover.boxed()).await?;
    unhealed.extend(observers.left_behind());
    unhealed.extend(cluster.gate().advice().boxed().await);
    // The listeners live on, so that they hear of the last exits.
    let _listeners = observers.finish().await?;
    session.note_ended();
    Ok(unhealed)
}

/// Loads the keys, and then runs clients and faults until they are stopped and healed.
async fn work(
    activity: &dyn Activity,
    session: &Session<'_>,
    observers: &Observers<'_>,
    fail_fast: Option<FailFast>,
) -> Result<Worked, RunError> {
    let Session { stage, recording, progress, .. } = *session;
    let config = &stage.plan.config;
    let planned_ms = if activity.is_scripted() { None } else { Some(config.time_ms) };
    let (stop_sender, stop) = watch::channel(false);
    let observer_clients = observers.clients(&stop).await?;
    if stage.workload.loads()
        && let Some(ended) = session.load(&stop, !activity.is_scripted()).boxed().await?
    {
        recording.note(&EndedEarly::now(Duration::ZERO, planned_ms, EarlyEnd::NotLoaded));
        return Ok(ended);
    }

    let time = planned_ms.map(Duration::from_millis);
    progress.phase("clients and faults", time);
    recording.take_measurement();
    let began = Instant::now();
    let phase = Phase {
        session,
        monitor: observers.monitor(),
        memberships: observers.memberships.clone(),
        events: Arc::new(RunObserver::new(session, !activity.is_scripted())),
        stop: &stop,
    };
    recording.emit(RunEvent::Work(true));
    stage.cluster.gate().agree(stage.cluster.limits(stage.plan));
    let (faults_end, faults_ended) = oneshot::channel();
    let stop_at_end = async {
        let ending = end(session, observers, began, time, faults_ended, fail_fast.as_ref()).await;
        let elapsed = began.elapsed();
        stop_sender.send_replace(true);
        (ending, elapsed)
    };
    let (worked, clients, (), (ending, elapsed), failpoint_hits, _) = tokio::join!(
        activity.faults(&phase).inspect(|_| _ = faults_end.send(())),
        activity.clients(&phase),
        stage.collect_garbage(recording, &stop),
        stop_at_end,
        stage.cluster.keep_failpoints(config.target.failpoints(), &stop),
        join_all(observer_clients),
    );
    clients?;

    recording.nemesis_all(failpoint_hits.iter().flat_map(ModeEffect::events));
    recording.emit(RunEvent::Work(false));
    if let Ending::Early(why) = ending? {
        recording.note(&EndedEarly::now(elapsed, planned_ms, why));
    }
    if let Some(reason) = stage.cluster.gate().conclude().await {
        recording.note(&FaultsStopped { reason });
    }
    Ok(worked)
}

/// Waits for the first reason to stop clients and faults. A script has no `time`, and ends with its
/// faults.
async fn end(
    session: &Session<'_>,
    observers: &Observers<'_>,
    began: Instant,
    time: Option<Duration>,
    faults_ended: oneshot::Receiver<()>,
    fail_fast: Option<&FailFast>,
) -> Result<Ending, RunError> {
    let announce = |why: &str| session.announce(&format!("ending the run early, because {why}"));
    tokio::select! {
        // The time is over, a signal came, or recording failed.
        ending = session.watch(time) => ending,
        Ok(()) = faults_ended, if time.is_none() => {
            session.lines(began);
            Ok(Ending::InTime)
        }
        failure = fail_fast::failure(fail_fast) => {
            session.has_failed.store(true, Ordering::Relaxed);
            if session.is_hurried() {
                observers.hurry();
            }
            fail_fast::note_stop(session.recording, &failure);
            let failure = fail_fast::describe(&failure);
            session.announce(&format!("found {failure}: ending the run early"));
            session.lines(began);
            Ok(Ending::Early(EarlyEnd::BrokenPromise))
        }
        () = session.crash(), if session.stage.plan.execution.stops_at_crash => {
            session.has_failed.store(true, Ordering::Relaxed);
            observers.hurry();
            announce("a server has crashed");
            Ok(Ending::Early(EarlyEnd::BrokenPromise))
        }
        store = session.hung_store() => {
            observers.hurry();
            announce(&format!("the lock manager of store-{store} has hung"));
            session.lines(began);
            Ok(Ending::InTime)
        }
        Some(reason) = observers.futile(session.stage.plan) => {
            announce(&format!("no bound can be tested: {reason}"));
            Ok(Ending::InTime)
        }
        reason = session.stage.cluster.gate().closed() => {
            announce(&format!("no more faults are safe: {reason}"));
            Ok(Ending::InTime)
        }
    }
}
