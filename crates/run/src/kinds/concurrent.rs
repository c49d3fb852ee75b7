//! Drives a run of the configured workload: begin to observe, load, work under faults, settle.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use super::{
    Driver, Driving,
    activity::{Activity, Phase, Worked},
};
use crate::{
    RunError,
    event_lines::EventLines,
    fail_fast::{self, FailFast},
    leaders::LeadersWatched,
    listener::RunEvent,
    observers::Observers,
    session::Session,
    watcher::{Ending, RunObserver},
};
use futures::{FutureExt, future::join_all};
use histories::fault::ModeEffect;
use judge::ended_early::{EndedEarly, Why};
use nemesis::awake::Instant;
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::sync::{oneshot, watch};

impl<A: Activity> Driver for A {
    fn drive<'a>(&'a self, session: &'a Session<'a>, looking: Option<FailFast>) -> Driving<'a> {
        drive(self, session, looking).boxed()
    }
}

async fn drive<'a>(
    activity: &dyn Activity,
    session: &'a Session<'a>,
    looking: Option<FailFast>,
) -> Result<Vec<String>, RunError> {
    session.warn_of_withheld();
    if session.stage.plan.ends_consistency_checks() {
        session.stage.cluster.end_consistency_checks().boxed().await?;
    }
    let observers = Observers::begin(session).await?;
    let monitor = observers.monitor();
    let observed = async {
        let work = work(activity, session, &observers, looking).boxed();
        let (worked, serves) = match monitor {
            Some(monitor) => monitor.during(work).boxed().await?,
            None => (work.await?, true),
        };
        let is_whole = session.settle(worked.counted, (monitor, serves)).await;
        session.probe_client(is_whole && worked.unhealed.is_empty()).boxed().await;
        Ok((worked.unhealed, is_whole))
    };
    let mut unhealed = observers.follow(observed.boxed()).await?;
    unhealed.extend(observers.left_behind());
    unhealed.extend(session.stage.cluster.gate().advice().boxed().await);
    let _listeners = observers.finish().await?;
    session.note_ended();
    Ok(unhealed)
}

/// Loads, and then lets clients and faults work until the time or the script is over.
async fn work(
    activity: &dyn Activity,
    session: &Session<'_>,
    observers: &Observers<'_>,
    looking: Option<FailFast>,
) -> Result<Worked, RunError> {
    let Session { stage, recording, progress, .. } = *session;
    let (config, (stopper, stop)) = (&stage.plan.config, watch::channel(false));
    let of_ms = (!activity.is_scripted()).then_some(config.time_ms);
    let readers = observers.clients(&stop).await?;
    if stage.workload.loads() && session.load(&stop, of_ms.is_some()).await? {
        recording.ended_early(EndedEarly::now(Duration::ZERO, of_ms, Why::NotLoaded));
        return Ok(Worked::default());
    }

    let time = of_ms.map(Duration::from_millis);
    progress.phase("clients and faults", time);
    recording.take_measurement();
    let began = Instant::now();
    let events = Arc::new(RunObserver {
        recording: Arc::clone(recording),
        in_force: Arc::clone(&session.in_force),
        progress: progress.clone(),
        lines: time.map(|_| EventLines::default()),
        leaders: LeadersWatched::default(),
    });
    let phase = Phase {
        session,
        monitor: observers.monitor(),
        memberships: observers.memberships.clone(),
        events,
        stop: &stop,
    };
    recording.emit(RunEvent::Work(true));
    stage.cluster.gate().agree(stage.cluster.limits(stage.plan));
    let (over, is_over) = oneshot::channel();
    let (worked, clients, (), ended, hits, _) = tokio::join!(
        activity.faults(&phase).inspect(|_| _ = over.send(())),
        activity.clients(&phase),
        stage.collect_garbage(recording, &stop),
        until_over(session, observers, (began, time), is_over, looking.as_ref(), &stopper),
        stage.cluster.keep_failpoints(config.target.failpoints(), &stop),
        join_all(readers),
    );
    clients?;
    session.recording.nemesis_all(hits.iter().flat_map(ModeEffect::events));
    recording.emit(RunEvent::Work(false));
    if let (Ending::Early(why), after) = ended? {
        recording.ended_early(EndedEarly::now(after, of_ms, why));
    }
    if let Some(why) = stage.cluster.gate().conclude().await {
        recording.nemesis_all(judge::promises::stop_events(&why));
    }
    Ok(worked)
}

/// Stops clients and faults at the end of the time or the script, a failure, a signal or an error.
async fn until_over(
    session: &Session<'_>,
    observers: &Observers<'_>,
    (began, time): (Instant, Option<Duration>),
    faults_ended: oneshot::Receiver<()>,
    looking: Option<&FailFast>,
    stop: &watch::Sender<bool>,
) -> Result<(Ending, Duration), RunError> {
    let mut hung = session.hung.subscribe();
    let ended = tokio::select! {
        ended = session.watch(time) => ended,
        found = fail_fast::failure(looking) => {
            session.has_failed.store(true, Ordering::Relaxed);
            if let Some(monitor) = observers.monitor().filter(|_| session.is_hurried()) {
                monitor.hurry();
            }
            session.recording.nemesis_all(judge::prefix::stop_events(&found));
            session.announce(&format!("found {}: ending the run early", fail_fast::describe(&found)));
            session.lines(began);
            Ok(Ending::Early(Why::BrokenPromise))
        }
        Ok(Some(store)) = hung.wait_for(Option::is_some).map(|it| it.map(|it| *it)) => {
            observers.monitor().iter().for_each(|it| it.hurry());
            session.announce(&format!("ending the run early, because the lock manager of store-{store} has hung"));
            session.lines(began);
            Ok(Ending::InTime)
        }
        Some(flaw) = observers.futile(session.stage.plan) => {
            session.announce(&format!("ending the run early, because no bound can be tested: {flaw}"));
            Ok(Ending::InTime)
        }
        why = session.stage.cluster.gate().closed() => {
            session.announce(&format!("ending the run early, because no more faults are safe: {why}"));
            Ok(Ending::InTime)
        }
        Ok(()) = faults_ended, if time.is_none() => {
            session.lines(began);
            Ok(Ending::InTime)
        }
    };
    let after = began.elapsed();
    stop.send_replace(true);
    Ok((ended?, after))
}
