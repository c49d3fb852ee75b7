//! The real [`UnderTest`] over simulated hosts. Only its HTTP requests to PD are replaced.

use super::world::World;
use crate::under_test::UnderTest;
use futures::future::BoxFuture;
use nemesis::{
    Cluster, Disturbance, Pds, Pending, ProcessState, Region, RegionId, Scope, SeenProcess, Server,
    Store, StoreId, TargetError, Verb,
    gate::{Guarded, Ledger, Outage, Step},
};
use parking_lot::Mutex;
use std::sync::Arc;
use tokio::time::{Instant, sleep};

pub struct Simulated {
    pub real: UnderTest,
    pub world: Arc<Mutex<World>>,
    pub has_gate: bool,
}

impl Simulated {
    /// Returns a call's result once the time that it took has passed.
    pub fn timed<'a, T: Send + 'a>(
        &'a self,
        call: impl Future<Output = T> + Send + 'a,
    ) -> BoxFuture<'a, T> {
        Box::pin(async move {
            let result = call.await;
            let owed = std::mem::take(&mut self.world.lock().owed);
            if !owed.is_zero() {
                sleep(owed).await;
            }
            result
        })
    }

    fn healing<'a, T: Send + 'a>(&'a self, call: Pending<'a, T>) -> Pending<'a, T> {
        self.timed(async move {
            call.await.inspect_err(|_| {
                _ = self.world.lock().healing_failed_at.get_or_insert(Instant::now());
            })
        })
    }

    fn ask_pd<T: Send + 'static>(
        &self,
        injects: bool,
        respond: impl FnOnce(&mut World) -> T,
    ) -> Pending<'_, T> {
        let mut world = self.world.lock();
        // In a calm world PD always responds, so that every skipped fault is the gate's doing.
        world.has_just_failed = true;
        let response = world.transport((injects, 5), |it| it.pd_leader().map(|_| respond(it)));
        self.timed(async { response.map_err(TargetError::Failed) })
    }
}

impl Cluster for Simulated {
    fn stores(&self) -> Pending<'_, Vec<Store>> {
        self.real.stores()
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        self.ask_pd(false, |world| {
            let voters: Vec<StoreId> = (1..=world.max_replicas.into()).collect();
            let runs =
                |it: &StoreId| world.hosts[&format!("store-{it}")].state == ProcessState::Running;
            let leader = voters.iter().copied().find(runs);
            vec![Region { id: 1, leader, voters, ..Region::default() }]
        })
    }

    fn pds(&self) -> Pending<'_, Pds> {
        self.ask_pd(false, |world| Pds { count: 3, leader: world.pd_leader().ok() })
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        Box::pin(async { Ok(self.real.machines.victims().unwrap_or_default()) })
    }

    fn resume_all_now(&self) {
        self.real.resume_all_now();
    }

    fn guarded(&self) -> Option<&dyn Guarded> {
        self.has_gate.then_some(self)
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.timed(self.real.pause(stores))
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.healing(self.real.resume(stores))
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.timed(self.real.kill(stores))
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.healing(Cluster::start(&self.real, stores))
    }

    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        self.timed(self.real.end_by(action, stores))
    }

    // PD accepts operators, and never finishes one.
    fn transfer_leader(&self, _: RegionId, _: StoreId) -> Pending<'_, ()> {
        self.ask_pd(true, |_| ())
    }

    fn move_replica(&self, _: RegionId, _: StoreId, _: StoreId) -> Pending<'_, ()> {
        self.ask_pd(true, |_| ())
    }

    fn split(&self, _: RegionId) -> Pending<'_, ()> {
        self.ask_pd(true, |_| ())
    }

    fn merge(&self, _: RegionId, _: RegionId) -> Pending<'_, ()> {
        self.ask_pd(true, |_| ())
    }

    fn cancel_operator(&self, _: RegionId) -> Pending<'_, ()> {
        self.ask_pd(false, |_| ())
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        self.ask_pd(false, |world| world.max_replicas)
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        self.ask_pd(replicas != 3, |world| world.max_replicas = replicas)
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        self.ask_pd(true, |_| None)
    }

    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Pending<'_, ()> {
        self.world.lock().check_injection();
        self.timed(self.real.disturb(fault, what, scope))
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        self.healing(Cluster::end_disturbance(&self.real, fault))
    }
}

impl Guarded for Simulated {
    fn ledger(&self) -> &Ledger {
        self.real.ledger()
    }

    fn outages(&self) -> BoxFuture<'_, Vec<Outage>> {
        self.timed(async {
            let view = self.ask_pd(false, |world| world.pd_view()).await;
            self.real.outages_given(view.map_err(|it| it.to_string())).await
        })
    }

    fn check_return<'a>(&'a self, step: &'a Step) -> Pending<'a, ()> {
        self.timed(self.real.check_return(step))
    }
}
