//! What faults and clients do side by side: by default the plan's schedule and the workload.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use crate::{
    RunError,
    faults::RunObserver,
    kinds::scenario::{self, Script, ScriptParts},
    observers::{liveness::Monitor, memberships::Memberships},
    stage::session::Session,
};
use findings::progress::Attempts;
use futures::{FutureExt, future::BoxFuture};
use nemesis::{NemesisReport, Observer};
use plan::kind::scenario::ScenarioConfig;
use std::{collections::BTreeMap, sync::Arc};
use targets::under_test::UnderTest;
use text::progress::Progress;
use tokio::sync::watch;

/// The working phase of a run.
pub(super) struct Phase<'a> {
    pub session: &'a Session<'a>,
    pub monitor: Option<&'a Monitor<'a, UnderTest>>,
    pub memberships: Option<Arc<Memberships>>,
    /// Records and prints the faults.
    pub events: Arc<RunObserver>,
    /// True once faults and clients must end.
    pub stop: &'a watch::Receiver<bool>,
}

/// The result of the working phase.
#[derive(Default)]
pub(super) struct Worked {
    /// The failures of healing, in sentences.
    pub unhealed: Vec<String>,
    /// True once the extra key was put and counted.
    pub counted: bool,
    /// The trial of a load that the client failed.
    pub failed_load: Option<Attempts>,
}

/// The working phase of a kind that runs the configured workload.
pub(super) trait Activity: Sync {
    /// True if the faults end the phase and print their own steps; otherwise it has the plan's time.
    fn is_scripted(&self) -> bool {
        false
    }

    /// Injects faults, and heals them all before it ends.
    fn faults<'a>(&'a self, phase: &'a Phase<'a>) -> BoxFuture<'a, Worked> {
        let Phase { session, events, .. } = phase;
        Box::pin(async move {
            let moves = events.leaders.watch(&*session.stage.cluster, &**events);
            tokio::select! {
                worked = phase.follow_schedule() => worked,
                () = moves => unreachable!("it looks until it is dropped"),
            }
        })
    }

    /// Runs the clients until they must stop.
    fn clients<'a>(&'a self, phase: &'a Phase<'a>) -> BoxFuture<'a, Result<(), RunError>> {
        let work = phase.session.workers.work(phase.stop).boxed();
        match phase.monitor.filter(|_| phase.session.stage.plan.measures_service()) {
            Some(monitor) => monitor.measure(work, phase.stop.clone()).map(Ok).boxed(),
            None => work.map(Ok).boxed(),
        }
    }
}

pub(super) struct Schedule;

impl Activity for Schedule {}

impl Activity for ScenarioConfig {
    fn is_scripted(&self) -> bool {
        true
    }

    fn faults<'a>(&'a self, phase: &'a Phase<'a>) -> BoxFuture<'a, Worked> {
        let Session { stage, recording, progress, .. } = *phase.session;
        let parts = ScriptParts {
            target: Arc::clone(&stage.cluster),
            observer: phase.observer(),
            recording: Arc::clone(recording),
            progress: progress.clone(),
            stop_signal: phase.stop.clone(),
            range: stage.counted_range(),
            counter: Arc::new(stage.direct_library()),
            op_timeout: stage.count_op_timeout(),
        };
        let script = Script::new(self.clone(), parts);
        Box::pin(async move {
            let unhealed = scenario::run(&script).await;
            Worked { unhealed, counted: script.counted(), failed_load: None }
        })
    }
}

impl Phase<'_> {
    fn observer(&self) -> Arc<dyn Observer> {
        let observer: Arc<dyn Observer> = self.events.clone();
        self.monitor.map_or(observer.clone(), |monitor| monitor.notified_by(observer))
    }

    async fn follow_schedule(&self) -> Worked {
        let Session { stage, workers, progress, .. } = *self.session;
        let (plan, observer) = (stage.plan, self.observer());
        if let Some(monitor) = self.monitor.filter(|_| plan.loses_store())
            && let Err(failure) = monitor.lose_store(plan.faults.len() as u64, &*observer).await
        {
            progress.line(&format!("lose-store: {failure}"));
        }
        let moves_leaders = plan.is_standard_test() || plan.is_round();
        if moves_leaders && plan.config.target.capabilities().has_dedicated_tikv() {
            stage.cluster.let_slow_stores_lead().await;
        }
        if plan.provokes_races() {
            stage.cluster.stop_balancing(plan.config.target.settings()).await;
        }
        let (limits, stop) = (stage.cluster.limits(plan), self.stop.clone());
        let report = stage.inject(workers, limits, observer, self.memberships.clone(), stop).await;
        Worked { unhealed: unhealed(progress, &report), ..Worked::default() }
    }
}

fn unhealed(progress: &Progress, report: &NemesisReport) -> Vec<String> {
    let mut missed: BTreeMap<&str, u64> = BTreeMap::new();
    for record in &report.records {
        let Some(error) = record.error.as_deref() else { continue };
        if record.begun_ns.is_none() {
            *missed.entry(error).or_default() += 1;
        } else {
            progress.line(&format!("fault {} ({}): {error}", record.fault, record.name));
        }
    }
    for (error, times) in missed {
        let faults = if times == 1 { "planned fault" } else { "planned faults" };
        progress.line(&format!("skipped {times} {faults}: {error}"));
    }
    report.unhealed.clone()
}
