//! Waits for what a healed cluster must do by itself.
//!
//! A wait lasts while there is progress: each description of what is missing that was not seen
//! before restarts its clock. So a bound need not know the number of regions. A look that fails is
//! neither success nor progress, and a wait that ends with one has no result.

use super::{Monitor, look::Look, voters::Voters};
use crate::stage::ClusterUnderTest;
use ::liveness::{Check, Observation, Unchecked, Wait};
use futures::FutureExt;
use nemesis::awake::Instant;
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};
use tokio::time::sleep;

const LOOK_EVERY: Duration = Duration::from_millis(200);
/// A wait that keeps making progress is given up after this many bounds.
const BOUNDS_MAX: u32 = 4;

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Waits until `look` finds nothing missing, and records that. Returns false if it gave up.
    pub(super) async fn wait<F>(&self, check: Check, look: impl Fn() -> F) -> bool
    where
        F: Future<Output = Look>,
    {
        let bound = Duration::from_millis(self.timing().bound(check, false).ms);
        let (began, _overdue) = (Instant::now(), self.machine.overdue());
        let (seen, stalled) = until_done(bound, look, || self.gives_up(began.elapsed())).await;
        let mut wait = Wait::new(check);
        match seen {
            Ok(None) => {}
            Ok(missing) => {
                (wait.missing, wait.stalled_ms) = (missing, stalled.as_millis() as u64);
                let since_ns = self.recording.now_ns().saturating_sub(stalled.as_nanos() as u64);
                wait.conditions = self.machine.since(since_ns);
            }
            Err(cause) => {
                self.record_unchecked(check, cause);
                return false;
            }
        }
        wait.waited_ms = began.elapsed().as_millis() as u64;
        let has_passed = wait.missing.is_none();
        self.record(&Observation::Wait(wait));
        has_passed
    }

    /// Repeats a request that a check needs. If it keeps failing, the check has no result.
    pub(super) async fn ask<T, F>(&self, check: Check, request: impl Fn() -> F) -> Option<T>
    where
        F: Future<Output = Result<T, String>>,
    {
        // PD may elect a leader, and then has to hear of the regions.
        let bounds =
            [Check::Timestamps, Check::Service].map(|it| self.timing().bound(it, false).ms);
        let (began, patience) = (Instant::now(), Duration::from_millis(bounds.iter().sum()));
        loop {
            match request().await {
                Ok(response) => return Some(response),
                Err(cause) if began.elapsed() > patience || self.gives_up(began.elapsed()) => {
                    self.record_unchecked(check, cause);
                    return None;
                }
                Err(_) => {}
            }
            sleep(LOOK_EVERY).await;
        }
    }

    pub(super) fn record_unchecked(&self, check: Check, cause: String) {
        self.record(&Observation::Unchecked(Unchecked::new(check, cause)));
    }

    /// Waits until PD issues timestamps and shows a healthy cluster, and every voter has applied a
    /// new write. The error has the voter that was last seen behind, which PD does not show.
    pub(crate) async fn await_health(&self) -> Result<(), Option<String>> {
        let timestamp = || async {
            let error = self.client.probe_timestamp().await.err();
            Ok(error.map(|it| format!("PD issues no timestamp: {}", it.message)))
        };
        if !self.wait(Check::Timestamps, timestamp).await {
            return Err(None);
        }
        let ranges: Vec<_> = [&self.range].into_iter().chain(&self.idle_range).cloned().collect();
        let voters = Voters::new(&self.client, self.mode, &self.serial);
        // PD may begin to move a replica at any time, so one healthy view of it is enough.
        let was_healthy = AtomicBool::new(false);
        let last_behind = Mutex::new(None);
        let replicas = || async {
            if !was_healthy.load(Ordering::Relaxed) {
                let missing = self.cluster.missing().await;
                if missing.is_some() {
                    return Ok(missing);
                }
                was_healthy.store(true, Ordering::Relaxed);
            }
            let behind = voters.behind(&ranges).boxed().await?;
            last_behind.lock().clone_from(&behind);
            Ok(behind)
        };
        if self.wait(Check::Replicas, replicas).await {
            return Ok(());
        }
        Err(last_behind.lock().take())
    }
}

/// Looks until nothing is missing or waiting is useless. Returns the last look, and the time since
/// the last progress.
async fn until_done<F: Future<Output = Look>>(
    bound: Duration,
    look: impl Fn() -> F,
    gives_up: impl Fn() -> bool,
) -> (Look, Duration) {
    let began = Instant::now();
    let (mut seen, mut progress) = (BTreeSet::new(), began);
    loop {
        let last = look().await;
        if matches!(&last, Ok(Some(missing)) if seen.insert(missing.clone())) {
            progress = Instant::now();
        }
        let is_late =
            progress.elapsed() > bound + LOOK_EVERY || began.elapsed() > bound * BOUNDS_MAX;
        if last == Ok(None) || is_late || gives_up() {
            return (last, progress.elapsed());
        }
        sleep(LOOK_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOUND: Duration = Duration::from_secs(10);

    /// The script gets the seconds since the start, in virtual time.
    async fn waited(script: fn(u64) -> Look) -> (Look, u64) {
        let began = Instant::now();
        let look = || std::future::ready(script(began.elapsed().as_secs()));
        let (last, stalled) = until_done(BOUND, look, || false).await;
        (last, stalled.as_secs())
    }

    #[tokio::test(start_paused = true)]
    async fn an_error_neither_passes_nor_fails_a_wait() {
        assert_eq!(waited(|at| Err(format!("error {at}"))).await, (Err("error 10".into()), 10));
        let blind = waited(|at| if at < 5 { Ok(Some("busy".into())) } else { Err("error".into()) });
        assert_eq!(blind.await.0, Err("error".into()));
        assert_eq!(
            waited(|at| if at < 5 { Err("error".into()) } else { Ok(None) }).await.0,
            Ok(None)
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_wait_that_gives_up_ends_early_and_still_says_what_is_missing() {
        let began = Instant::now();
        let look = || std::future::ready(Ok(Some("busy".into())));
        let (last, stalled) = until_done(BOUND, look, || began.elapsed().as_secs() >= 3).await;
        assert_eq!((last, stalled.as_secs()), (Ok(Some("busy".into())), 3));
    }

    #[tokio::test(start_paused = true)]
    async fn only_time_without_progress_exhausts_a_wait() {
        assert_eq!(waited(|_| Ok(Some("busy".into()))).await, (Ok(Some("busy".into())), 10));
        assert_eq!(
            waited(|at| Ok((at < 30).then(|| format!("step {}", at / 5)))).await.0,
            Ok(None)
        );
        assert_eq!(
            waited(|at| Ok(Some(format!("step {at}")))).await,
            (Ok(Some("step 40".into())), 0)
        );
    }
}
