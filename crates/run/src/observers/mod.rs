//! The observers of a real run's workload. They gather evidence, and decide nothing.
//!
//! Most watch while the clients work. `replica_comparison`, `mvcc_dump` and `audit` examine the
//! cluster after the faults. A simulation shares `liveness` and `memberships`.
//!
//! Each implements the steps of [`Observer`] that it needs, and has a place in [`Observers::begin`].

mod admin;
pub(crate) mod audit;
mod change_feed;
pub(crate) mod cluster_samples;
mod crashed_copy;
pub(crate) mod inspection;
pub(crate) mod liveness;
mod lock_waits;
pub(crate) mod memberships;
pub(crate) mod mvcc_dump;
mod path_readers;
mod range_deletes;
pub(crate) mod replica_comparison;
pub(crate) mod timestamps;

use crate::{
    RunError,
    recording::audience::{Listeners, Running},
    stage::session::Session,
};
use futures::{
    FutureExt,
    future::{BoxFuture, join_all, ok, pending, ready},
};
use liveness::Monitor;
use memberships::Memberships;
use std::{convert::Infallible, sync::Arc, time::Duration};
use targets::under_test::UnderTest;
use tokio::{sync::watch, time::sleep};

const ASKED_AGAIN_AFTER: Duration = Duration::from_millis(500);

type Step<'a, T = ()> = BoxFuture<'a, Result<T, RunError>>;
/// Runs alongside the workload's clients.
type Client<'a> = BoxFuture<'a, ()>;

/// The steps of an observer, in their order. After an error or a second signal it is only dropped,
/// which must end its tasks.
trait Observer<'a>: Send + Sync {
    /// Runs from before the load until all observers have settled.
    fn background(&self) -> BoxFuture<'_, Infallible> {
        pending().boxed()
    }

    /// Before the load, prepares a client that runs until the signal.
    fn client(&self, _stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        ok(None).boxed()
    }

    /// The faults are healed, and the final reads are over.
    fn settled(&self, _is_whole: bool) -> BoxFuture<'_, ()> {
        ready(()).boxed()
    }

    /// The background work stands still, and is dropped next.
    fn stop(&self) {}

    /// What it changed in the cluster and could not undo, in sentences.
    fn left_behind(&self) -> Vec<String> {
        Vec::new()
    }

    /// Completes its evidence.
    fn finish(self: Box<Self>) -> Step<'a> {
        ok(()).boxed()
    }
}

impl Observer<'_> for Arc<Memberships> {
    fn background(&self) -> BoxFuture<'_, Infallible> {
        self.watch().boxed()
    }
}

/// The observers of one run.
#[derive(Default)]
pub(crate) struct Observers<'a> {
    all: Vec<Box<dyn Observer<'a> + 'a>>,
    monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    pub memberships: Option<Arc<Memberships>>,
    listeners: Listeners,
}

impl<'a> Observers<'a> {
    /// Begins those that the plan and the target have.
    pub async fn begin(session: &'a Session<'a>) -> Result<Self, RunError> {
        // The servers' counters are read before anything else makes them work.
        let inspection = inspection::Inspection::begin(session).await;
        let samples = cluster_samples::watch(session);
        let running = Running {
            name: session.stage.plan.config.name.clone(),
            target: Arc::clone(&session.stage.cluster),
            recording: Arc::clone(session.recording),
            progress: session.progress.clone(),
        };
        let listeners = session.audience.join(running).await?;
        session.recording.set_listeners(&listeners);
        let timestamps = timestamps::Askers::begin(session);
        let liveness = liveness::observer::Liveness::begin(session).await;
        let feed = change_feed::Subscribers::begin(session).await?;
        let monitor = liveness.as_ref().map(|it| Arc::clone(&it.monitor));
        let paths = path_readers::ReadPaths::new(session, monitor.clone());
        let audit = audit::Audit::begin(session, monitor.clone()).boxed().await;
        let operator = admin::Operator::begin(session).boxed().await;
        let waits = lock_waits::LockWaits::begin(session);
        let memberships = if memberships::are_needed(session.stage.plan) {
            let timing = match &monitor {
                Some(monitor) => monitor.timing(),
                None => session.stage.cluster.timing().await,
            };
            let lease_ms = lease_ms(session).boxed().await;
            Some(Memberships::begin(session.stage, session.recording, &timing, lease_ms, None))
        } else {
            None
        };
        // Every later step has this order. Locks must expire by themselves before the feed resolves
        // them, and replicas are compared after the last write and before the audit removes one.
        Ok(Self { all: Vec::new(), monitor, memberships: memberships.clone(), listeners }
            .with(memberships)
            .with(Some(samples))
            .with(waits)
            .with(range_deletes::RangeDeleter::new(session))
            .with(liveness)
            .with(feed)
            .with(Some(paths))
            .with(inspection)
            .with(operator)
            .with(audit)
            .with(Some(timestamps)))
    }

    fn with(mut self, observer: Option<impl Observer<'a> + 'a>) -> Self {
        self.all.extend(observer.map(|it| Box::new(it) as _));
        self
    }

    /// The monitor of liveness, which the faults and the wait for a healthy cluster also use.
    pub fn monitor(&self) -> Option<&Monitor<'a, UnderTest>> {
        self.monitor.as_deref()
    }

    /// Cuts the monitor's waits short, because the run has already failed.
    pub fn hurry(&self) {
        if let Some(monitor) = &self.monitor {
            monitor.hurry();
        }
    }

    /// Prepares the observers' own clients.
    pub async fn clients(&self, stop: &watch::Receiver<bool>) -> Result<Vec<Client<'a>>, RunError> {
        let mut clients = Vec::new();
        for observer in &self.all {
            clients.extend(observer.client(stop.clone()).await?);
        }
        Ok(clients)
    }

    /// Observes `work`, which also returns whether the cluster is healthy in the end.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub async fn follow<T>(&self, work: Step<'_, (T, bool)>) -> Result<T, RunError> {
        let background = join_all(self.all.iter().map(|it| it.background()));
        let settled = async {
            let (result, is_whole) = work.await?;
            for observer in &self.all {
                observer.settled(is_whole).await;
            }
            self.all.iter().for_each(|it| it.stop());
            Ok(result)
        };
        tokio::select! {
            result = settled => result,
            _ = background => unreachable!("it runs until it is dropped"),
        }
    }

    /// Returns the reason once it is clear that the run can test none of its bounds.
    pub async fn futile(&self, plan: &plan::Plan) -> Option<String> {
        self.monitor()?.useless_baseline(plan).await
    }

    /// What the observers could not undo, once they have settled.
    pub fn left_behind(&self) -> Vec<String> {
        self.all.iter().flat_map(|it| it.left_behind()).collect()
    }

    /// Completes the evidence. Returns the listeners, which hear events for as long as they live.
    pub async fn finish(self) -> Result<Listeners, RunError> {
        for observer in self.all {
            observer.finish().await?;
        }
        Ok(self.listeners)
    }
}

/// Returns the stores' longest lease. Without it no read of the whole run is checked for a
/// majority, so a failed request is repeated once.
async fn lease_ms(session: &Session<'_>) -> Option<u64> {
    let (plan, cluster) = (session.stage.plan, &session.stage.cluster);
    let ask = || async {
        if plan.config.target.is_ours() {
            cluster.lease_ms().await
        } else {
            cluster.longest_possible_lease_ms().await
        }
    };
    if let Some(ms) = ask().await {
        return Some(ms);
    }
    sleep(ASKED_AGAIN_AFTER).await;
    ask().await
}

#[cfg(test)]
mod tests;
