//! Decides which checks a real run requires, and waits for a healthy cluster's background work.

use super::{Monitor, look::from_pd, unfinished};
use crate::stage::{Stage, transactional_options};
use ::liveness::{Check, Eviction, Observation, Timing, Unchecked};
use client::{
    DirectTransactions, ScriptClient,
    direct::{Probe, ProbedRegion},
};
use futures::TryFutureExt as _;
use std::{sync::Arc, time::Duration};
use targets::{observe::Processes, under_test::UnderTest};
use tokio::time::{sleep, timeout};
use transactions::Options;

const ATTEMPT_WITHIN: Duration = Duration::from_secs(20);
/// Safe-ts is not awaited if it advances less often than this.
const ADVANCE_MS_MAX: u64 = 60_000;

/// The checks that must have a result at the end of a real run.
pub(crate) fn required_checks(stage: &Stage<'_, UnderTest>, timing: &Timing) -> Vec<Check> {
    let is_transactional = stage.workload.is_transactional();
    // Embedded stores have no safe-ts.
    let has_mvcc = is_transactional && stage.plan.config.target.capabilities().real_tikv;
    let collects = stage.plan.config.workload.transactions.gc;
    let checks = [
        (Check::SelfRepair, stage.plan.loses_store()),
        (Check::Service, true),
        (Check::Timestamps, true),
        (Check::Replicas, true),
        (Check::Operators, true),
        (Check::Requests, true),
        // On a shared cluster, other applications may keep a store busy.
        (Check::Busy, stage.cluster.shared_range().is_none()),
        (Check::Locks, is_transactional),
        (Check::SafeTs, has_mvcc && (1..=ADVANCE_MS_MAX).contains(&timing.advance_ts_ms)),
        (Check::Gc, collects),
    ];
    checks.into_iter().filter_map(|(check, is_required)| is_required.then_some(check)).collect()
}

impl Monitor<'_, UnderTest> {
    /// Waits for the background work of a healthy cluster. The final reads must be over.
    pub(crate) async fn await_background(&self, stage: &Stage<'_, UnderTest>) {
        let required = self.setup.lock().required.clone().unwrap_or_default();
        self.await_operators().await;
        let regions = self.regions.lock().clone();
        self.await_responses(&regions).await;
        if required.contains(&Check::Busy) {
            self.wait(Check::Busy, || unfinished::busy_store(self.cluster.pd())).await;
        }
        if required.contains(&Check::Locks) && !self.await_locks(stage).await {
            return;
        }
        if required.contains(&Check::SafeTs) {
            self.await_safe_ts(stage.plan.is_round()).await;
        }
        if required.contains(&Check::Gc) {
            self.await_safe_point().await;
        }
    }

    /// Records why the checks of [`Self::await_background`] have no result.
    pub(crate) fn skip_background(&self, why: &str) {
        use Check::{Busy, Gc, Locks, Operators, Requests, SafeTs};
        let required = self.setup.lock().required.clone().unwrap_or_default();
        for check in required {
            if matches!(check, Operators | Requests | Busy | Locks | SafeTs | Gc) {
                self.record(&Observation::Skipped(Unchecked::new(check, why.into())));
            }
        }
    }

    /// Records the stores that PD evicts now, and did not `before`.
    pub(crate) async fn record_evictions(&self, before: &[Eviction]) {
        for eviction in self.cluster.evictions().await {
            if !before.contains(&eviction) {
                self.record(&Observation::Evicted(eviction));
            }
        }
    }

    /// Waits for the operators that exist now. PD may make new ones at any time.
    async fn await_operators(&self) {
        let is_shared = self.cluster.shared_range().is_some();
        let own: Vec<String> =
            self.regions.lock().iter().map(|it| format!("region:{}(", it.id())).collect();
        let operators = || async { self.cluster.pd().operators().await.map_err(from_pd) };
        let Some(mut first) = self.ask(Check::Operators, operators).await else { return };
        first.retain(|it| !is_shared || own.iter().any(|region| it.contains(region)));
        let left = || async { Ok(unfinished::operators(&first, operators().await?)) };
        self.wait(Check::Operators, left).await;
    }

    async fn await_locks(&self, stage: &Stage<'_, UnderTest>) -> bool {
        let options = transactional_options(&stage.plan.config, ATTEMPT_WITHIN);
        let client = DirectTransactions::new(stage.direct_library(), options, Arc::default());
        let (ranges, options) = ([self.range.clone()], Options::new());
        let resolve = || async {
            let attempt = client.resolve_for_gc(&ranges, &options).map_err(|it| it.message);
            Ok(unfinished::locks(ATTEMPT_WITHIN, attempt).await)
        };
        self.wait(Check::Locks, resolve).await
    }

    async fn tracks_locks(&self, region: &ProbedRegion) -> bool {
        let Some(leader) = region.leader else { return false };
        let progress = timeout(ATTEMPT_WITHIN, self.client.read_progress(leader, region.id()));
        matches!(progress.await, Ok(Ok(it)) if it.num_locks > 0)
    }

    async fn await_safe_ts(&self, is_round: bool) {
        let is_shared = self.cluster.shared_range().is_some();
        let timestamp = || async { self.client.probe_timestamp().await.map_err(from_pd) };
        let Some(now) = self.ask(Check::SafeTs, timestamp).await else { return };
        let own_regions = || async {
            let (start, end) = &self.range;
            let mut regions =
                self.client.probed_regions(self.mode, (start, end)).await.map_err(from_pd)?;
            // Another application's lock may rightly hold a shared region back.
            regions.retain(|it| !(is_shared && it.is_shared));
            Ok(regions)
        };
        let Some(regions) = self.ask(Check::SafeTs, own_regions).await else { return };
        if is_shared && regions.is_empty() {
            let why = "no region holds only the test's keys; --regions 3 makes one";
            return self.record(&Observation::Skipped(Unchecked::new(Check::SafeTs, why.into())));
        }
        let behind = || async {
            for region in &own_regions().await? {
                for store in &region.voters()[0] {
                    let read = self.client.probe(region, *store, Probe::StaleRead(now));
                    let state = match timeout(ATTEMPT_WITHIN, read).await {
                        Ok(Ok(())) => continue,
                        Ok(Err(it)) => it.safe_ts.map_or(it.message, |ts| format!("it is {ts}")),
                        Err(_) => "no response".into(),
                    };
                    // The lock may be an earlier round's or a known bug's. The audit finds out.
                    if is_round && self.tracks_locks(region).await {
                        break;
                    }
                    let region = region.id();
                    return Ok(Some(format!(
                        "the safe-ts of region {region} on store-{store} is behind, although no key is locked: {state}"
                    )));
                }
            }
            Ok(None)
        };
        self.wait(Check::SafeTs, behind).await;
    }

    async fn await_safe_point(&self) {
        let safe_point = || async { self.client.gc_safe_point().await.map_err(from_pd) };
        let Some(wanted) = self.ask(Check::Gc, safe_point).await else { return };
        if wanted == 0 {
            return self.record_unchecked(Check::Gc, "PD has no GC safe point".into());
        }
        let behind = || async {
            let stores = self.cluster.pd().tikv_stores().await.map_err(from_pd)?;
            let known = self.cluster.safe_points().await;
            let up: Vec<u64> =
                stores.iter().filter(|it| it.state == "Up").map(|it| it.id).collect();
            let seen = unfinished::safe_point(wanted, &up, &known);
            if seen != Ok(None) {
                sleep(Duration::from_secs(1)).await;
            }
            seen
        };
        self.wait(Check::Gc, behind).await;
    }
}
