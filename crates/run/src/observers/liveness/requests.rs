//! Sends single requests to a healed cluster, and waits for each response.
//!
//! Clients and probes retry, which hides a request that a store has forgotten.

use super::Monitor;
use crate::stage::ClusterUnderTest;
use ::liveness::{Check, Observation, Wait};
use client::direct::{Probe, ProbedRegion};
use futures::{StreamExt, stream::FuturesUnordered};
use nemesis::awake::Instant;
use std::{sync::atomic::Ordering, time::Duration};
use tokio::time::{sleep, timeout};

const NEXT_REGION_AFTER: Duration = Duration::from_millis(20);

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Checks idle regions before any probe wakes them, which could cure their stall.
    pub(super) async fn observe_idle(&self, idle: &[ProbedRegion]) {
        let is_real = self.setup.lock().required.iter().flatten().any(|it| *it == Check::Requests);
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{simulate, workers::Workers};
    use ::liveness::{Checker, Liveness, Setup, Timing};
    use cluster::simulation::Simulation;
    use histories::{Recorder, RecorderOptions};
    use plan::{
        Plan,
        config::{ClientName, Config},
    };

    /// Checks a simulated cluster after a fault on a follower. Also returns that follower's store.
    async fn checked(fault: fn(&Simulation, &[u64])) -> (Liveness, u64) {
        let mut config = Config::default();
        config.workload.client = ClientName::Direct;
        let plan = Plan::draw(config).expect("a plan");
        let (stage, folder) = (simulate::stage(&plan, ""), tempfile::tempdir().expect("a folder"));
        let files = run_directory::RunDirectory::at(folder.path().to_owned());
        let (simulation, path) = (stage.cluster.simulation(), files.history());
        let mut follower = 0;
        let course = async |workers: &Workers, _: &Recorder| {
            let mut setup = Setup::new(Timing::read(&[], &serde_json::Value::Null));
            setup.timing.is_assumed = false;
            setup.required = Some(vec![Check::Requests]);
            let monitor = Monitor::begin(&stage, &workers.recording, setup);
            let range = (&monitor.range.0[..], &monitor.range.1[..]);
            let regions =
                monitor.client.probed_regions(monitor.mode, range).await.expect("regions");
            let leader = regions[0].leader.expect("a leader");
            follower =
                regions[0].stores().into_iter().rfind(|it| *it != leader).expect("a follower");
            fault(simulation, &[follower]);
            monitor.await_responses(&regions[..1]).await;
            Ok(Vec::new())
        };
        let run = async {
            stage.prepare().await.expect("a healthy cluster");
            stage.record(&files, RecorderOptions::default(), course).await.expect("a history");
        };
        tokio::select! {
            biased;
            () = run => {}
            () = simulation.run() => panic!("the simulation ended"),
        }
        let mut checker = Checker::default();
        for event in histories::jsonl::open(&path).expect("a history") {
            checker.observe(event.expect("an event").borrowed()).expect("well-formed");
        }
        (checker.finish().expect("a result"), follower)
    }

    #[tokio::test(start_paused = true)]
    async fn a_store_that_hangs_is_a_violation_although_its_region_serves() {
        let (result, store) = checked(Simulation::pause).await;
        let [violation] = &result.violations[..] else { panic!("{result:?}") };
        assert_eq!((violation.check, &violation.doubt), (Check::Requests, &None));
        let hung = format!("on store-{store} has no response");
        assert!(violation.sentence.contains(&hung), "{violation:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_store_that_responds_or_refuses_the_connection_does_not_hang() {
        for (result, _) in [checked(|_, _| ()).await, checked(Simulation::kill).await] {
            assert!(result.violations.is_empty(), "{result:?}");
            assert!(result.passed.iter().any(|it| it.0 == Check::Requests), "{result:?}");
        }
    }
}
