//! Executes a plan's schedule, real or simulated, with the clients that act in step with its pauses.

use crate::{
    observers::memberships::Memberships,
    recording::Recording,
    stage::{COUNT_AFTER_LOSS_WITHIN, COUNT_WITHIN, ClusterUnderTest, Stage},
    workers::{Chasers, OldRoutes, Workers, counting},
};
use client::DirectClient;
use futures::{
    FutureExt,
    future::{BoxFuture, OptionFuture},
};
use nemesis::{Cluster, Limits, NemesisReport, Observer, PauseHooks, Region, StoreId, Verb};
use plan::{config::ClientName, workload::key_range::CountedRange};
use std::{sync::Arc, time::Duration};
use tokio::sync::watch;
use workload::Workload;

/// The requests that each idle client sends to a paused leader.
const REQUESTS_EACH: u32 = 6;

impl<C: ClusterUnderTest + Cluster + 'static> Stage<'_, C> {
    /// Injects the faults, and returns when all are healed.
    pub(crate) async fn inject(
        &self,
        workers: &Workers,
        limits: Option<Limits>,
        observer: Arc<dyn Observer>,
        memberships: Option<Arc<Memberships>>,
        stop: watch::Receiver<bool>,
    ) -> NemesisReport {
        let plan = self.plan;
        // A client program needs a process for each concurrent request.
        let is_program = plan.config.workload.client == ClientName::Command;
        // A resumed virtual machine serves wrong reads only until it has read its sockets.
        let pauses_vms = plan.has_fault(|fault| fault.action == Verb::PauseVm);
        let clients = (plan.is_standard_test() || pauses_vms).then(|| {
            let (cluster, config) = (Arc::clone(&self.cluster), plan.config.clone());
            let atomic = Workload::contended(&config);
            let connect =
                move |is_atomic| cluster.direct_library(if is_atomic { &atomic } else { &config });
            let watched = Arc::clone(&self.cluster);
            Arc::new(PauseClients {
                has_lost_server: Box::new(move || watched.lost().is_some()),
                chasers: plan.has_chasers().then(|| Chasers::new(workers, connect)),
                old_routes: OldRoutes::new(workers, if is_program { 1 } else { REQUESTS_EACH }),
                counted_pause: plan.counted_pause(),
                range: self.counted_range(),
                counter: self.direct_library(),
                page_timeout: self.count_op_timeout(),
                recording: Arc::clone(&workers.recording),
            })
        });
        let mut options = nemesis::Options::default();
        options.requested.clone_from(&plan.config.nemesis.faults);
        options.limits = limits;
        options.rotates_leaders = plan.is_standard_test();
        options.catches_up = plan.is_standard_test();
        options.provokes_races = plan.provokes_races();
        // Under churn, some region is always away, so a light load seldom runs without a gap.
        options.served_within = plan.is_round().then_some(std::time::Duration::from_secs(3));
        options.hooks = clients.clone().map(|it| it as _);
        options.regions = memberships.map(|it| it as _);
        let target = self.cluster.clone();
        let report = nemesis::run_with(&plan.faults, options, target, observer, stop).await;
        if let Some(clients) = clients {
            match &clients.chasers {
                Some(chasers) => chasers.finish().await,
                None => clients.old_routes.finish().await,
            }
        }
        report
    }
}

struct PauseClients {
    has_lost_server: Box<dyn Fn() -> bool + Send + Sync>,
    chasers: Option<Arc<Chasers>>,
    /// They stand in for the chasers, which need the default workload.
    old_routes: OldRoutes,
    counted_pause: Option<usize>,
    range: CountedRange,
    counter: DirectClient,
    page_timeout: Duration,
    recording: Arc<Recording>,
}

impl PauseHooks for PauseClients {
    fn before_leader_pauses(&self) -> BoxFuture<'_, ()> {
        match self.chasers {
            Some(_) => async {}.boxed(),
            None => self.old_routes.learn_leader().boxed(),
        }
    }

    fn involves(&self, fault: usize, region: &Region, stores: &[StoreId]) {
        self.chasers.iter().for_each(|it| it.begin(fault, region, stores));
    }

    fn before_deposing(&self, regions: Vec<Region>) -> BoxFuture<'_, ()> {
        OptionFuture::from(self.chasers.as_ref().map(|it| it.burst(regions))).map(drop).boxed()
    }

    fn healed(&self, fault: usize) {
        self.chasers.iter().for_each(|it| it.healed(fault));
    }

    fn before_resume(&self, fault: usize, had_leader: bool) -> BoxFuture<'_, ()> {
        async move {
            if self.counted_pause == Some(fault) {
                let (range, mut client) = (&self.range, self.recording.client());
                // A crash on top of the pause can leave no majority, and waiting would not help.
                let within =
                    if (self.has_lost_server)() { COUNT_AFTER_LOSS_WITHIN } else { COUNT_WITHIN };
                let timeouts = (self.page_timeout, within);
                counting::count_and_undo(range, &self.counter, &mut client, timeouts).await;
            }
            if had_leader && self.chasers.is_none() {
                self.old_routes.send().await;
            }
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests;
