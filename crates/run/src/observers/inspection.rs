//! Looks inside real TiKV: counts its internal work, and compares its replicas.
//!
//! In: a stage. Out: the observations `server-activity` and `replica-comparison` in the history.

use super::{
    observer::{Observer, Step},
    replica_scans::scans,
};
use crate::{
    observers::{crashed_copy::CrashedCopy, replica_comparison},
    preflight::known_crashes,
    stage::{Stage, session::Session},
};
use client::{DirectClient, direct::ReplicaPages};
use futures::{FutureExt, TryFutureExt, future::BoxFuture};
use histories::{
    FaultEvent, FaultStep, Key,
    fault::{ModeEffect, NotCompared, ReplicaComparison, ServerActivity, field},
};
use nemesis::TargetError;
use plan::{Plan, config::TargetConfig};
use std::{collections::BTreeSet, ops::Range, time::Duration};
use targets::{observe::ActivityCounter, under_test::UnderTest};
use workload::Workload;

/// The time for which a replica that does not respond is tried again. A debug build that panics
/// can hang for half a minute before it logs the cause and exits.
const PATIENCE: Duration = Duration::from_secs(45);
/// The same once a process has exited and stays down, or the wait for a healthy cluster has failed.
const PATIENCE_AFTER_LOSS: Duration = Duration::from_secs(2);
/// A round has many regions, and its failure may have broken them all.
const FAILED_ROUND_RETRIES_WITHIN: Duration = Duration::from_secs(12);
/// The number of times that a store with a wrong hash is restarted for the comparison.
const RESTARTS_MAX: usize = 5;

/// The inspection of one run.
pub struct Inspection<'a> {
    session: &'a Session<'a>,
    /// `None` on a cluster that others use, since their work would be counted too.
    activity: Option<ActivityCounter>,
}

impl<'a> Inspection<'a> {
    /// Begins to count. Returns `None` for the embedded cluster.
    pub async fn begin(session: &'a Session<'a>) -> Option<Self> {
        let target = &session.stage.plan.config.target;
        if target.capabilities().has_dedicated_tikv() {
            let mut counter = ActivityCounter::begin(session.stage.cluster.pd()).await;
            if session.stage.plan.has_chasers() {
                counter.stop_polling();
            }
            return Some(Self { session, activity: Some(counter) });
        }
        target.capabilities().real_tikv.then_some(Self { session, activity: None })
    }

    /// Compares the workload's data on all replicas. The clients must have stopped.
    async fn compare_replicas(&self, is_whole: bool) {
        let Session { stage, progress, .. } = *self.session;
        progress.phase("comparing the replicas", None);
        if !compares_replicas(stage.plan) {
            return;
        }
        let result = if self.is_pointless() {
            let reason = "the run had already failed, and too many stores had crashed".into();
            let not_compared = vec![NotCompared { region: None, store: None, reason }];
            ReplicaComparison { not_compared, ..ReplicaComparison::default() }
        } else {
            self.compare_with_diverged(is_whole).boxed().await
        };
        let seen = FaultEvent::new(FaultStep::ReplicaComparison).with(field::COMPARISON, result);
        self.session.recording.nemesis_all(seen.pair());
    }

    /// Returns true if the run has failed, and crashes may have cost regions their majority. Every
    /// read of such a region waits for its timeout.
    fn is_pointless(&self) -> bool {
        let stage = self.session.stage;
        let lost = stage.cluster.lost_processes();
        let down: BTreeSet<_> = lost.iter().filter_map(|process| process.store).collect();
        let may_lack_majority = 2 * down.len() >= stage.plan.config.cluster.replicas as usize;
        may_lack_majority && self.session.is_hurried() && self.session.has_crashed_server()
    }

    /// Includes the stores that TiKV's consistency check has ended, by restarting them meanwhile.
    async fn compare_with_diverged(&self, is_whole: bool) -> ReplicaComparison {
        let stage = self.session.stage;
        let cluster = &stage.cluster;
        let is_raw = !stage.plan.config.workload.name.is_transactional();
        let mut crashed_copy = None;
        let (mut restarted, mut failure) = (BTreeSet::new(), None);
        let mut result = ReplicaComparison::default();
        for _ in 0..RESTARTS_MAX {
            let down = cluster.diverged_stores();
            if !down.is_empty() {
                self.session.note_ended();
                cluster.stop_consistency_checks().await;
                let stores: Vec<_> = down.iter().copied().collect();
                let can_pause = stage.plan.config.target.capabilities().has_dedicated_tikv();
                failure = if is_raw && can_pause && restarted.is_empty() {
                    let read = CrashedCopy::restart_and_read(stage, stores, self.keys(true));
                    read.boxed().await.map(|copy| crashed_copy = Some(copy)).err()
                } else {
                    cluster.restart_diverged(stores).await.err()
                };
                restarted.extend(down);
            }
            result = self.compare_running(is_whole, !restarted.is_empty()).await;
            if result.not_compared.is_empty()
                || result.differing_keys > 0
                || cluster.diverged_stores().is_empty()
                || matches!(failure, Some(TargetError::Unsupported(_)))
            {
                break;
            }
        }
        if let Some(copy) = crashed_copy
            && result.differing_keys == 0
        {
            result.before_catching_up = copy.differences(stage).boxed().await;
        }
        let down = cluster.diverged_stores();
        for store in &restarted {
            let why_down = down.contains(store).then(|| match &failure {
                Some(error) => format!("it could not be restarted: {error}"),
                None => "it exited again after its restart".to_owned(),
            });
            note_unread(&mut result, *store, why_down);
        }
        let running = Vec::from_iter(&restarted - &down);
        if !running.is_empty()
            && let Err(error) = cluster.kill_diverged(running).await
        {
            tracing::warn!(%error, "a store was not killed after the comparison");
        }
        result
    }

    /// The keys to compare. TiKV's check also covers the standard test's extra keys.
    fn keys(&self, has_diverged: bool) -> Range<Key> {
        let stage = self.session.stage;
        if has_diverged && stage.plan.has_contended_keys() {
            let prefix = Workload::contended(&stage.plan.config).workload.prefix;
            let (start, end) = Workload::prefix_range(&prefix);
            return start..end;
        }
        let range = stage.counted_range();
        range.start.into_bytes()..range.end.into_bytes()
    }

    async fn compare_running(&self, is_whole: bool, has_diverged: bool) -> ReplicaComparison {
        let stage = self.session.stage;
        let client = stage.direct_library();
        let Range { start, end } = self.keys(has_diverged);
        let is_healthy = || (is_whole || has_diverged) && stage.cluster.lost_processes().is_empty();
        let patience =
            || self.session.patience(if is_healthy() { PATIENCE } else { PATIENCE_AFTER_LOSS });
        if known_crashes::forbids_replica_reads(stage.plan, &stage.cluster.builds()) {
            let scan = scans(stage, end.clone());
            let read =
                |start| client.scan_replicas_locally(scan(start)).map_err(|it| it.message).boxed();
            replica_comparison::compare_lagging(&read, (start, end), &patience, is_healthy()).await
        } else if self.session.is_hurried() {
            let (read, within) = (pages(stage, &client, end.clone()), FAILED_ROUND_RETRIES_WITHIN);
            replica_comparison::compare_within(&read, (start, end), &patience, within).await
        } else {
            let read = pages(stage, &client, end.clone());
            replica_comparison::compare(&read, (start, end), &patience).await
        }
    }

    async fn record_counts(self) {
        let stage = self.session.stage;
        let Some(activity) = self.activity else { return };
        let stress = match &stage.plan.config.target {
            TargetConfig::Binaries(programs) => {
                targets::servers::stress_in_force(programs).map(|it| it.name.clone()).collect()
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

/// Records why the comparison does not show the copy whose hash was wrong, unless it does.
fn note_unread(result: &mut ReplicaComparison, store: u64, why_down: Option<String>) {
    let agrees = result.differing_keys == 0 && result.not_compared.is_empty();
    let reason = match why_down {
        _ if agrees => {
            "the replicas of the workload's keys agreed once it had restarted".to_owned()
        }
        Some(reason) if !result.not_compared.is_empty() => reason,
        _ => return,
    };
    result.not_compared.retain(|it| it.store != Some(store));
    result.not_compared.insert(0, NotCompared { region: None, store: Some(store), reason });
    result.not_compared.truncate(ReplicaComparison::LISTED_MAX);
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

/// Returns true if a run of this plan ends with a comparison of its replicas.
pub(super) fn compares_replicas(plan: &Plan) -> bool {
    let shape = &plan.config.cluster;
    plan.config.target.capabilities().real_tikv
        && plan.traits().runs_workload()
        && shape.stores.min(shape.replicas) > 1
        && !plan.execution.is_brief
}
