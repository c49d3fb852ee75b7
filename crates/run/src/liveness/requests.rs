//! Sends single requests to a healed cluster, and waits for each response.
//!
//! Clients and probes retry, which hides a request that a store has forgotten.

use super::{Monitor, locked};
use crate::stage::ClusterUnderTest;
use ::liveness::{Check, Observation, Wait};
use client::direct::{Probe, ProbedRegion};
use futures::{StreamExt, stream::FuturesUnordered};
use std::{sync::atomic::Ordering, time::Duration};
use tokio::time::{Instant, sleep, timeout};

const NEXT_REGION_AFTER: Duration = Duration::from_millis(20);

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Checks idle regions before any probe wakes them, which could cure their stall.
    pub(super) async fn observe_idle(&self, idle: &[ProbedRegion]) {
        let is_real =
            locked(&self.setup).required.iter().flatten().any(|it| *it == Check::Requests);
        let missing = || async { Ok(self.cluster.missing().await) };
        if is_real && !idle.is_empty() && self.wait(Check::Replicas, missing).await {
            self.await_responses(idle).await;
        }
    }

    /// Sends each voter a read and then a write. Any response will do, even an error.
    pub(super) async fn await_responses(&self, regions: &[ProbedRegion]) {
        let bound = Duration::from_millis(self.timing().bound(Check::Requests, false).ms + 200);
        let (began, _overdue) = (Instant::now(), self.machine.overdue());
        let ask = |(turn, region)| async move {
            sleep(NEXT_REGION_AFTER * turn).await;
            self.responses(region, bound).await
        };
        let mut all: FuturesUnordered<_> = (0..).zip(regions).map(ask).collect();
        let (mut wait, mut responses) = (Wait::new(Check::Requests), 0);
        while wait.missing.is_none() {
            match all.next().await {
                Some(Ok(count)) => responses += count,
                Some(Err(hung)) => {
                    (wait.missing, wait.stalled_ms) = (Some(hung), bound.as_millis() as u64);
                    let sent_ns = self.recording.now_ns().saturating_sub(bound.as_nanos() as u64);
                    wait.conditions = self.machine.since(sent_ns);
                }
                None if responses > 0 => break,
                None => {
                    return self.record_unchecked(Check::Requests, "no store was reached".into());
                }
            }
        }
        wait.waited_ms = began.elapsed().as_millis() as u64;
        self.record(&Observation::Wait(wait));
    }

    /// Returns the number of responses, or the request that hung.
    async fn responses(&self, region: &ProbedRegion, bound: Duration) -> Result<u32, String> {
        let (write, mut count) = (Probe::Write(self.serial.fetch_add(1, Ordering::Relaxed)), 0);
        let read = if self.reads_followers {
            ("replica read", Probe::FollowerRead)
        } else {
            ("read", Probe::Read)
        };
        for (name, probe) in [read, ("write", write)] {
            for store in &region.voters()[0] {
                let response = timeout(bound, self.client.probe(region, *store, probe)).await;
                let response = response.map_err(|_| {
                    format!("a {name} of region {} on store-{store} has no response", region.id())
                })?;
                count += u32::from(response.err().is_none_or(|it| it.is_response));
            }
        }
        Ok(count)
    }
}
