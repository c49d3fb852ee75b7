//! Waits for what a healed cluster must do by itself.
//!
//! A wait lasts while there is progress: each description of what is missing that was not seen
//! before restarts its clock. So a bound need not know the number of regions.

use super::{Monitor, locked};
use crate::stage::{ClusterUnderTest, Stage, transactional_options};
use ::liveness::{Check, Observation, Wait};
use client::{DirectTransactions, ScriptClient, direct::Probe};
use script::Options;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use targets::{observe::Processes, under_test::UnderTest};
use tokio::time::{Instant, sleep, timeout};

const LOOK_EVERY: Duration = Duration::from_millis(200);
const ATTEMPT_WITHIN: Duration = Duration::from_secs(20);
/// A wait that keeps making progress is given up after this many bounds.
const BOUNDS_MAX: u32 = 4;
/// Safe-ts is not awaited if it advances less often than this.
const ADVANCE_MS_MAX: u64 = 60_000;

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Waits until `look` finds nothing missing, and records that. Returns false if it gave up.
    pub(super) async fn wait<F>(&self, check: Check, look: impl Fn() -> F) -> bool
    where
        F: Future<Output = Option<String>>,
    {
        let bound = Duration::from_millis(self.timing().bound(check, false).ms);
        let (began, _overdue) = (Instant::now(), self.machine.overdue());
        let (mut seen, mut progress) = (BTreeSet::new(), (began, self.recording.now_ns()));
        let mut wait = Wait::new(check);
        while let Some(missing) = look().await {
            if seen.insert(missing.clone()) {
                progress = (Instant::now(), self.recording.now_ns());
            }
            let is_late =
                progress.0.elapsed() > bound + LOOK_EVERY || began.elapsed() > bound * BOUNDS_MAX;
            if is_late || self.cluster.lost().is_some() {
                (wait.missing, wait.stalled_ms) =
                    (Some(missing), progress.0.elapsed().as_millis() as u64);
                wait.conditions = self.machine.since(progress.1);
                break;
            }
            sleep(LOOK_EVERY).await;
        }
        wait.waited_ms = began.elapsed().as_millis() as u64;
        let has_passed = wait.missing.is_none();
        self.record(&Observation::Wait(wait));
        has_passed
    }

    /// Waits until the cluster is healthy and PD issues timestamps.
    pub(crate) async fn await_health(&self) -> bool {
        let timestamp = || async {
            let error = self.client.probe_timestamp().await.err()?;
            Some(format!("PD issues no timestamp: {}", error.message))
        };
        self.wait(Check::Timestamps, timestamp).await
            && self.wait(Check::Replicas, || self.cluster.missing()).await
    }
}

impl Monitor<'_, UnderTest> {
    /// Waits for the background work of a healthy cluster. The final reads must be over.
    pub(crate) async fn await_background(&self, stage: &Stage<'_, UnderTest>) {
        self.await_operators().await;
        let is_shared = self.cluster.shared_range().is_some();
        // On a shared cluster, other applications may keep a store busy.
        if !is_shared {
            let busy = || async {
                let stores = self.cluster.pd().busy_stores().await.unwrap_or_default();
                Some(format!("store-{} still reports to PD that it is busy", stores.first()?))
            };
            self.wait(Check::Busy, busy).await;
        }
        if !stage.workload.is_transactional() || !self.await_locks(stage).await {
            return;
        }
        if !self.cluster.offers().defects
            && (1..=ADVANCE_MS_MAX).contains(&self.timing().advance_ts_ms)
        {
            self.await_safe_ts(is_shared).await;
        }
        if stage.plan.config.workload.transactions.gc {
            self.await_safe_point().await;
        }
    }

    /// Waits for the operators that exist now. PD may make new ones at any time.
    async fn await_operators(&self) {
        let is_shared = self.cluster.shared_range().is_some();
        let own: Vec<String> =
            locked(&self.regions).iter().map(|it| format!("region:{}(", it.id())).collect();
        let mut first = self.cluster.pd().operators().await.unwrap_or_default();
        first.retain(|it| !is_shared || own.iter().any(|region| it.contains(region)));
        let left = || async {
            let mut now = self.cluster.pd().operators().await.unwrap_or_default();
            // The text ends with the current step.
            let name = |it: &str| it.split("currentStep").next().map(str::to_owned);
            now.retain(|it| first.iter().any(|old| name(old) == name(it)));
            now.sort();
            Some(format!("PD still runs {} operators, among them {}", now.len(), now.first()?))
        };
        self.wait(Check::Operators, left).await;
    }

    async fn await_locks(&self, stage: &Stage<'_, UnderTest>) -> bool {
        let options = transactional_options(&stage.plan.config, ATTEMPT_WITHIN);
        let client = DirectTransactions::new(stage.direct_library(), options, Arc::default());
        let (ranges, options) = ([self.range.clone()], Options::new());
        let resolve = || async {
            match timeout(ATTEMPT_WITHIN, client.resolve_for_gc(&ranges, &options)).await {
                Ok(resolved) => {
                    Some(format!("the old locks cannot be resolved: {}", resolved.err()?.message))
                }
                Err(_) => Some("the old locks are not resolved".into()),
            }
        };
        self.wait(Check::Locks, resolve).await
    }

    async fn await_safe_ts(&self, is_shared: bool) {
        let Ok(now) = self.client.probe_timestamp().await else { return };
        let behind = || async {
            let (start, end) = &self.range;
            let mut regions = match self.client.probed_regions(self.mode, (start, end)).await {
                Ok(regions) => regions,
                Err(error) => return Some(error.message),
            };
            // Another application's lock may rightly hold a shared region back.
            regions.retain(|it| !(is_shared && it.is_shared));
            for region in &regions {
                for store in &region.voters()[0] {
                    let read = self.client.probe(region, *store, Probe::StaleRead(now));
                    let state = match timeout(ATTEMPT_WITHIN, read).await {
                        Ok(Ok(())) => continue,
                        Ok(Err(it)) => it.safe_ts.map_or(it.message, |ts| format!("it is {ts}")),
                        Err(_) => "no response".into(),
                    };
                    let region = region.id();
                    return Some(format!(
                        "the safe-ts of region {region} on store-{store} is behind, although no key is locked: {state}"
                    ));
                }
            }
            None
        };
        self.wait(Check::SafeTs, behind).await;
    }

    async fn await_safe_point(&self) {
        let Ok(wanted @ 1..) = self.client.gc_safe_point().await else { return };
        let behind = || async {
            // The metric is a floating-point number.
            let is_behind = |(_, known): &(u64, f64)| *known < wanted as f64 * (1.0 - 1e-12);
            let (store, _) = self.cluster.safe_points().await.into_iter().find(is_behind)?;
            sleep(Duration::from_secs(1)).await;
            Some(format!("store-{store} has not learned PD's GC safe point"))
        };
        self.wait(Check::Gc, behind).await;
    }
}
