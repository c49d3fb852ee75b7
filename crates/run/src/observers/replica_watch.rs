//! Compares the replicas of transactional keys while the clients work.
//!
//! The next write or snapshot repairs a damaged replica, so the comparison after healing seldom
//! sees one. TiKV's own check of hashes would, but it is off once GC has run on a cluster.

use super::{
    observer::{Client, Observer, Step},
    replica_comparison::compare,
    replica_scans::brief_scans,
};
use crate::stage::session::Session;
use evidence::records::replicas::ReplicaWatch;
use futures::{FutureExt, TryFutureExt, future::ok};
use plan::Plan;
use std::time::Duration;
use tokio::{sync::watch, time::sleep};

const BETWEEN_COMPARISONS: Duration = Duration::from_secs(1);

pub(super) struct Watcher<'a>(&'a Session<'a>);

/// Returns true if a run of this plan watches its replicas. Repeated replica reads of raw keys can
/// crash a store, and any read would wake a region that is meant to hibernate.
pub(super) fn is_needed(plan: &Plan) -> bool {
    let config = &plan.config;
    (config.workload.transactions.gc || plan.is_round())
        && config.workload.name.is_transactional()
        && plan.traits().runs_workload()
        && config.target.capabilities().controls_tikv()
        && config.cluster.stores.min(config.cluster.replicas) > 1
        && !config.target.needs_idle_regions()
}

/// Returns true if the run is not valid without one comparison. A run that only repeats a failure of
/// another kind can be a few seconds of faults, in which none ends.
pub(super) fn is_promised(plan: &Plan) -> bool {
    is_needed(plan) && !plan.execution.is_brief
}

impl<'a> Watcher<'a> {
    pub fn new(session: &'a Session<'a>) -> Option<Self> {
        is_needed(session.stage.plan).then_some(Self(session))
    }
}

impl<'a> Observer<'a> for Watcher<'a> {
    fn client(&self, mut stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        let session = self.0;
        let client = async move {
            let mut replicas = 0;
            tokio::select! {
                biased;
                _ = stop.wait_for(|stop| *stop) => {}
                () = compare_until_different(session, &mut replicas) => {}
            }
            session.recording.note(&ReplicaWatch { replicas, differences: Vec::new() });
        };
        ok(Some(client.boxed())).boxed()
    }
}

/// Counts the replicas that were compared, and records the first differences.
async fn compare_until_different(session: &Session<'_>, replicas: &mut u64) {
    let Session { stage, recording, .. } = *session;
    let (client, range) = (stage.direct_library(), stage.counted_range());
    let (start, end) = (range.start.into_bytes(), range.end.into_bytes());
    let scan = brief_scans(stage, end.clone());
    let read = |start| client.scan_replicas(scan(start)).map_err(|it| it.message).boxed();
    loop {
        let at_ns = Some(recording.now_ns());
        let mut result = compare(&read, (start.clone(), end.clone()), &|| Duration::ZERO).await;
        *replicas += result.replicas;
        if !result.differences.is_empty() {
            for difference in &mut result.differences {
                difference.at_ns = at_ns;
            }
            return recording.note(&ReplicaWatch { replicas: 0, differences: result.differences });
        }
        sleep(BETWEEN_COMPARISONS).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{BinariesConfig, ClientName, Config, TargetConfig, WorkloadName};

    #[test]
    fn a_run_that_repeats_another_failure_watches_but_can_pass_without_a_comparison() {
        let target = TargetConfig::Binaries(BinariesConfig::default());
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.target = target;
        plan.config.workload.name = WorkloadName::Bank;
        plan.config.workload.client = ClientName::Direct;
        plan.config.workload.transactions.gc = true;
        assert!(is_promised(&plan));
        plan.execution.is_brief = true;
        assert!(is_needed(&plan) && !is_promised(&plan));
    }
}
