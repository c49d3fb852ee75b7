//! The observers of a real run's workload. They gather evidence, and decide nothing.
//!
//! An *observer* is a task besides the workload's clients, which writes records into the history.
//! Most watch while the clients work. `replica_comparison`, `mvcc_dump` and `audit` (which compares
//! PD's metadata with the stores) examine the cluster after the faults.
//!
//! A *promise* is a field of the history's header which declares that the run will record some
//! evidence. A history that lacks promised evidence is never valid. A simulation shares `promises`,
//! `liveness` and `memberships`, but never calls `Observers::begin`, so the condition of a new
//! promise must exclude simulations.
//!
//! To add one, implement the steps of [`Observer`] that it needs, and list it twice in this file: in
//! [`promises`] with the runs that need its evidence, and in [`Observers::begin`].

mod admin;
pub(crate) mod audit;
mod change_feed;
pub(crate) mod cluster_samples;
mod crashed_copy;
mod deleted_keys;
pub(crate) mod inspection;
pub(crate) mod liveness;
mod lock_waits;
pub(crate) mod memberships;
pub(crate) mod mvcc_dump;
mod observer;
mod path_readers;
mod range_deletes;
pub(crate) mod replica_comparison;
pub(crate) mod replica_scans;
mod replica_watch;
pub(crate) mod timestamps;

use crate::{
    RunError,
    recording::audience::{Listeners, Running},
    stage::{session::Session, transaction_features},
};
use client::pd_http::ServerBuild;
use episodes::admin::Trace;
use evidence::{
    Promise, Record,
    records::{
        audit::AuditRecord,
        log_backup::LogFlush,
        observers::ReadPathsReport,
        replicas::{DeletedKeys, ReplicaWatch},
    },
};
use futures::{FutureExt, future::join_all};
use liveness::Monitor;
use memberships::Memberships;
use observer::{Client, Observer, Step};
use plan::Plan;
use std::{sync::Arc, time::Duration};
use targets::under_test::UnderTest;
use tokio::{sync::watch, time::sleep};
use transactions::{
    TransactionOption,
    evidence::{DeletedRange, LockRecord},
};

/// The pause before the one retry of the request for the stores' lease.
const LEASE_RETRY_DELAY: Duration = Duration::from_millis(500);

/// Returns the evidence that the observers record in a run of this plan on these builds. The
/// history's header promises it, so the run is not valid if an observer fails silently.
pub(crate) fn promises(plan: &Plan, builds: &[ServerBuild]) -> Vec<Promise> {
    // A search of episodes (short, generated test cases) runs no workload. It has its own clients,
    // and checks its change feed subscriptions with each episode's trace.
    let runs_workload = plan.traits().runs_workload();
    let options = transaction_features::options(plan, builds);
    let waits_for_locks = runs_workload && options.contains(&TransactionOption::ShortWaits);
    let deletes_ranges = runs_workload && options.contains(&TransactionOption::RangeDeletes);
    let all = [
        (LockRecord::PROMISE, waits_for_locks),
        (DeletedRange::PROMISE, deletes_ranges),
        (Promise::LIVENESS, plan.checks_liveness()),
        (Promise::CHANGE_FEED, runs_workload && plan.config.workload.change_feed),
        (ReadPathsReport::PROMISE, plan.row_prefix().is_some()),
        (LogFlush::PROMISE, path_readers::has_log_backup(plan, builds)),
        (Promise::REPLICA_COMPARISON, inspection::compares_replicas(plan)),
        (ReplicaWatch::PROMISE, replica_watch::is_promised(plan)),
        (DeletedKeys::PROMISE, deleted_keys::are_needed(plan)),
        (Promise::SLOW_GC, deleted_keys::has_slow_gc(plan)),
        (Trace::PROMISE, plan.is_administered_round()),
        (AuditRecord::PROMISE, audit::is_promised(plan)),
        (Promise::TIMESTAMPS, runs_workload && plan.affects_pd()),
    ];
    all.into_iter().filter_map(|(promise, is_made)| is_made.then_some(promise)).collect()
}

/// The observers of one run.
#[derive(Default)]
pub(crate) struct Observers<'a> {
    /// In the order in which each step calls them.
    all: Vec<Box<dyn Observer<'a> + 'a>>,
    /// The liveness monitor; `None` if the run does not check liveness.
    monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    /// Records the regions' voters for the majority check; `None` if the plan does not need that.
    pub memberships: Option<Arc<Memberships>>,
    /// The receivers of the run's events, such as live views. They cannot change the run.
    listeners: Listeners,
}

impl<'a> Observers<'a> {
    /// Starts the observers that apply to the session's plan and target.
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
        let change_feed = change_feed::Subscribers::begin(session).await?;
        let monitor = liveness.as_ref().map(|liveness| Arc::clone(&liveness.monitor));
        let read_paths = path_readers::ReadPaths::new(session, monitor.clone());
        let audit = audit::Audit::begin(session, monitor.clone()).boxed().await;
        let operator = admin::Operator::begin(session).boxed().await;
        let lock_waits = lock_waits::LockWaits::begin(session);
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
        // Every later step calls the observers in this order. Locks must expire by themselves
        // before the change feed's observer resolves them. Replicas are compared (`inspection`)
        // after the last write, and before the audit removes one.
        Ok(Self { all: Vec::new(), monitor, memberships: memberships.clone(), listeners }
            .with(memberships)
            .with(Some(samples))
            .with(lock_waits)
            .with(range_deletes::RangeDeleter::new(session))
            .with(deleted_keys::Deleter::new(session))
            .with(replica_watch::Watcher::new(session))
            .with(liveness)
            .with(change_feed)
            .with(Some(read_paths))
            .with(inspection)
            .with(operator)
            .with(audit)
            .with(Some(timestamps)))
    }

    fn with(mut self, observer: Option<impl Observer<'a> + 'a>) -> Self {
        self.all.extend(observer.map(|observer| Box::new(observer) as _));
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

    /// Runs `work` alongside the observers' background tasks, and then calls their steps `settled`
    /// and `stop`. `work` returns its result, and whether the cluster is healthy in the end.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub async fn follow<T>(&self, work: Step<'_, (T, bool)>) -> Result<T, RunError> {
        let background = join_all(self.all.iter().map(|observer| observer.background()));
        let work_and_settle = async {
            let (result, is_healthy) = work.await?;
            for observer in &self.all {
                observer.settled(is_healthy).await;
            }
            for observer in &self.all {
                observer.stop();
            }
            Ok(result)
        };
        tokio::select! {
            result = work_and_settle => result,
            _ = background => unreachable!("it runs until it is dropped"),
        }
    }

    /// Waits until just before the first fault. Returns a reason to give up if the service measured
    /// until then (the baseline) lets the run test none of its bounds.
    pub async fn futile(&self, plan: &Plan) -> Option<String> {
        self.monitor()?.useless_baseline(plan).await
    }

    /// What the observers could not undo, once they have settled.
    pub fn left_behind(&self) -> Vec<String> {
        self.all.iter().flat_map(|observer| observer.left_behind()).collect()
    }

    /// Completes the evidence. Returns the listeners, which hear events for as long as they live.
    pub async fn finish(self) -> Result<Listeners, RunError> {
        for observer in self.all {
            observer.finish().await?;
        }
        Ok(self.listeners)
    }
}

/// Returns the stores' longest leader lease. Without it the majority check must ignore every read
/// of the run, so a failed request is repeated once.
async fn lease_ms(session: &Session<'_>) -> Option<u64> {
    let cluster = &session.stage.cluster;
    let ask = || async {
        if session.stage.plan.config.target.is_ours() {
            cluster.lease_ms().await
        } else {
            cluster.longest_possible_lease_ms().await
        }
    };
    if let Some(ms) = ask().await {
        return Some(ms);
    }
    sleep(LEASE_RETRY_DELAY).await;
    ask().await
}

#[cfg(test)]
mod tests;
