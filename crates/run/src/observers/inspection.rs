//! Looks inside real TiKV that the run started: counts its internal work, and compares its replicas.
//!
//! In: a stage. Out: the observations `server-activity` and `replica-comparison` in the history.

use super::{Observer, Step};
use crate::{
    known_crashes, replica_comparison,
    session::Session,
    stage::{Stage, header::compares_replicas},
};
use client::{
    DirectClient,
    direct::{ReplicaPages, ReplicaScan},
};
use futures::{FutureExt, TryFutureExt, future::BoxFuture};
use histories::{
    FaultEvent, FaultStep, Key,
    fault::{ModeEffect, ServerActivity, field},
};
use plan::config::TargetConfig;
use std::time::Duration;
use targets::{observe::ActivityCounter, under_test::UnderTest};

/// The time for which a replica that does not respond is tried again. A debug build that panics
/// can hang for half a minute before it logs the cause and exits.
const PATIENCE: Duration = Duration::from_secs(45);
/// The same once a process has exited and stays down, or the wait for a healthy cluster has failed.
const PATIENCE_AFTER_LOSS: Duration = Duration::from_secs(2);
/// The intended size of a page, and its largest number of keys.
const PAGE_BYTES: usize = 4 << 20;
const PAGE_KEYS_MAX: usize = 1024;

/// The inspection of one run.
pub struct Inspection<'a> {
    session: &'a Session<'a>,
    /// `None` on a cluster that others use, since their work would be counted too.
    activity: Option<ActivityCounter>,
}

impl<'a> Inspection<'a> {
    /// Begins to count. Returns `None` for the embedded cluster, and for an attached one without a
    /// topology.
    pub async fn begin(session: &'a Session<'a>) -> Option<Self> {
        let target = &session.stage.plan.config.target;
        if target.capabilities().has_dedicated_tikv() {
            let activity = Some(ActivityCounter::begin(session.stage.cluster.pd()).await);
            return Some(Self { session, activity });
        }
        target.capabilities().is_inspectable().then_some(Self { session, activity: None })
    }

    /// Compares the workload's data on all replicas. The clients must have stopped.
    async fn compare_replicas(&self, is_whole: bool) {
        let Session { stage, progress, .. } = *self.session;
        progress.phase("comparing the replicas", None);
        if !compares_replicas(stage.plan) {
            return;
        }
        let (client, range) = (stage.direct_library(), stage.counted_range());
        let (start, end) = (range.start.into_bytes(), range.end.into_bytes());
        let is_healthy = || is_whole && stage.cluster.lost_processes().is_empty();
        let patience = || {
            if is_healthy() { PATIENCE } else { PATIENCE_AFTER_LOSS }
        };
        let result = if known_crashes::forbids_replica_reads(stage.plan, &stage.cluster.builds()) {
            let scan = scans(stage, end.clone());
            let read =
                |start| client.scan_replicas_locally(scan(start)).map_err(|it| it.message).boxed();
            replica_comparison::compare_lagging(&read, (start, end), &patience, is_healthy()).await
        } else {
            let read = pages(stage, &client, end.clone());
            replica_comparison::compare(&read, (start, end), &patience).await
        };
        let seen = FaultEvent::new(FaultStep::ReplicaComparison).with(field::COMPARISON, result);
        self.session.recording.nemesis_all(seen.pair());
    }

    async fn record_counts(self) {
        let stage = self.session.stage;
        let Some(activity) = self.activity else { return };
        let stress = match &stage.plan.config.target {
            TargetConfig::Binaries(programs) => {
                targets::survey::stress_in_force(programs).map(|it| it.name.clone()).collect()
            }
            _ => Vec::new(),
        };
        let activity = ServerActivity { stress, counts: activity.finish().await };
        // A safe point that no store acted on has tested nothing.
        if stage.plan.config.workload.transactions.gc {
            let times = activity.counts.get(ServerActivity::GC_VERSIONS).copied().unwrap_or(0);
            let removed = ModeEffect { name: "--gc (versions removed)".into(), times, tries: None };
            self.session.recording.nemesis_all(removed.events());
        }
        let seen = FaultEvent::new(FaultStep::ServerActivity).with(field::ACTIVITY, activity);
        self.session.recording.nemesis_all(seen.pair());
    }
}

impl<'a> Observer<'a> for Inspection<'a> {
    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        self.compare_replicas(is_whole).boxed()
    }

    fn finish(self: Box<Self>) -> Step<'a> {
        self.record_counts().map(Ok).boxed()
    }
}

/// Returns the function that reads a page of the workload's keys before `end` from all replicas.
pub(crate) fn pages<'a>(
    stage: &Stage<'_, UnderTest>,
    client: &'a DirectClient,
    end: Key,
) -> impl Fn(Key) -> BoxFuture<'a, Result<ReplicaPages, String>> + Sync + use<'a> {
    let scan = scans(stage, end);
    move |start| client.scan_replicas(scan(start)).map_err(|error| error.message).boxed()
}

/// Returns the function that gives the request for the page that begins at a key.
pub(crate) fn scans(
    stage: &Stage<'_, UnderTest>,
    end: Key,
) -> impl Fn(Key) -> ReplicaScan + Sync + use<> {
    let workload = &stage.plan.config.workload;
    let is_transactional = workload.name.is_transactional();
    let limit = (PAGE_BYTES / workload.value_bytes.max(1)).clamp(1, PAGE_KEYS_MAX) as u32;
    move |start| ReplicaScan { is_transactional, start, end: end.clone(), limit }
}
