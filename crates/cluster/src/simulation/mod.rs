//! The embedded cluster in virtual time: the same store and PD logic, without sockets, disks,
//! threads or clocks.
//!
//! In: a [`SimulationConfig`], clients' gRPC calls, faults. Out: answers. [`Simulation::run`] lets
//! time pass as tokio's paused clock does, so that clients, workload and nemesis can be the
//! ordinary ones. Rules that keep it deterministic:
//! - everything is in one thread, in ordered maps and one queue; ties are broken by the order of
//!   planning;
//! - one seeded source of randomness decides every delay, loss and crash;
//! - no code below reads a clock, a file, the environment or a randomly seeded map
//!   (`crates/cluster/clippy.toml` guards it).
//!
//! It has faults that real processes here cannot have: cut and foul networks, slow and failing
//! disks, clocks that drift.
//!
//! A crash is a power failure here, harder than SIGKILL: data that no sync had covered may be gone.

mod clock;
mod config;
mod connection;
mod disk;
mod disk_faults;
mod faults;
mod network;
mod placement;
mod queue;
mod routing;
mod starvation;
mod store;
pub mod truth;
mod wire;
mod world;

pub use config::SimulationConfig;
pub use connection::{SimulatedConnectionError, Wire};
pub use network::{MessageCounts, NetworkCondition, NetworkNode};
pub use store::SimulatedProcessState;
pub use wire::{pd_address, store_address};

use crate::{
    pd::core::{Core, Now, Refusal, admin::Order, stores::Condition},
    store::node::epochs::NewestEpochs,
};
use parking_lot::{Mutex, MutexGuard};
use placement::PdInput;
use proto::{metapb, pdpb::CheckPolicy};
use std::{fmt, sync::Arc, time::Duration};
use tokio::{
    sync::{Notify, oneshot},
    time::{Instant, sleep, sleep_until, timeout},
};
use truth::{Misbehaviour, Truth};
use wire::{Broken, CallResult, SimulatedCall};
use world::World;

/// A region as PD knows it.
#[derive(Debug, Clone, PartialEq)]
pub struct SimulatedRegion {
    /// Bounds, epoch, peers.
    pub region: metapb::Region,
    /// The leader's store.
    pub leader: Option<u64>,
    /// True if one of its peers lags.
    pub pending: bool,
}

/// A simulated cluster; clones are the same one.
#[derive(Clone)]
pub struct Simulation {
    world: Arc<Mutex<World>>,
    changed: Arc<Notify>,
    began: Instant,
}

impl Simulation {
    /// Creates a cluster at its very beginning. It must be created inside a runtime whose clock is
    /// paused.
    pub fn new(config: SimulationConfig) -> Self {
        let world = Arc::new(Mutex::new(World::new(config)));
        Self { world, changed: Arc::default(), began: Instant::now() }
    }

    /// Lets time pass, for ever.
    pub async fn run(&self) {
        loop {
            let next = self.began + Duration::from_micros(self.world().next_us().min(FAR_US));
            tokio::select! {
                biased;
                () = self.changed.notified() => continue,
                () = sleep_until(next) => {}
            }
            let now_us = self.now_us();
            self.world().run_until(now_us);
        }
    }

    /// Draws everything that is left to chance from another seed, from `after` on.
    pub fn branch(&self, after: Duration, seed: u64) {
        self.change(|world| {
            world.branch = Some((world.now_us + after.as_micros() as u64, seed));
        });
    }

    /// Creates a connection of a client to the process at this address.
    pub fn wire(&self, from: NetworkNode, address: &str) -> Wire {
        Wire::new(self.clone(), from, address)
    }

    /// The stores by id, and the states of their processes.
    pub fn stores(&self) -> Vec<(u64, SimulatedProcessState)> {
        self.world().stores.iter().map(|(id, store)| (*id, store.state)).collect()
    }

    /// The condition of each store according to PD: `Up`, `Disconnected`, …
    pub fn store_conditions(&self) -> Vec<(u64, &'static str)> {
        let world = self.world();
        let core = world.placement().core();
        let now = placement::Placement::now(world.now_us);
        let condition = |id: u64| core.condition(now, id).map_or("Unknown", Condition::name);
        core.stores().map(|store| (store.meta.id, condition(store.meta.id))).collect()
    }

    /// The regions as PD knows them, in the order of their keys.
    pub fn regions(&self) -> Vec<SimulatedRegion> {
        let world = self.world();
        let mut regions: Vec<SimulatedRegion> = world
            .placement()
            .core()
            .regions()
            .iter()
            .map(|known| SimulatedRegion {
                region: known.meta.clone(),
                leader: known.leader.as_ref().map(|leader| leader.store_id),
                pending: !known.pending.is_empty(),
            })
            .collect();
        regions.sort_by(|a, b| a.region.start_key.cmp(&b.region.start_key));
        regions
    }

    /// Asks PD to move a region's leader. A refusal has PD's words.
    pub async fn transfer_leader(&self, region: u64, to: u64) -> Result<(), String> {
        self.order(region, Order::TransferLeader { to }).await
    }

    /// Asks PD to move a region's replica from one store to another.
    pub async fn move_replica(&self, region: u64, from: u64, to: u64) -> Result<(), String> {
        self.order(region, Order::TransferPeer { from, to }).await
    }

    /// Asks PD to split a region at these keys.
    pub async fn split(&self, region: u64, keys: Vec<Vec<u8>>) -> Result<(), String> {
        self.order(region, Order::SplitRegion { policy: CheckPolicy::Usekey, keys }).await
    }

    /// Asks PD to merge a region into its neighbour.
    pub async fn merge(&self, source: u64, target: u64) -> Result<(), String> {
        self.order(source, Order::MergeRegion { target }).await
    }

    /// Lets PD forget what it wants of a region now.
    pub async fn cancel_operator(&self, region: u64) {
        // A region without an operator needs nothing.
        let cancelled = self.administer(move |core, _| {
            core.cancel_operator(region);
            Ok(())
        });
        let _ = cancelled.await;
    }

    /// The number of replicas that PD wants of a region.
    pub fn max_replicas(&self) -> u32 {
        self.world().placement().core().settings().policy().max_replicas as u32
    }

    /// Tells PD the number of replicas that a region shall have.
    pub async fn set_max_replicas(&self, replicas: u32) -> Result<(), String> {
        let change = [("max-replicas".to_owned(), replicas.into())].into_iter().collect();
        self.administer(move |core, _| core.change_settings(&change)).await
    }

    /// Asks PD to add a voter or a learner of a region on a store.
    pub async fn add_peer(&self, region: u64, store: u64, votes: bool) -> Result<(), String> {
        let order = if votes { Order::AddPeer { store } } else { Order::AddLearner { store } };
        self.order(region, order).await
    }

    /// PD's `replica-schedule-limit`.
    pub fn repair_limit(&self) -> u64 {
        self.world().placement().core().settings().policy().replica_schedule_limit as u64
    }

    /// Sets PD's `replica-schedule-limit`. With 0, PD begins no repair of a region's replicas.
    pub async fn limit_repairs(&self, limit: u64) -> Result<(), String> {
        let change = [("replica-schedule-limit".to_owned(), limit.into())].into_iter().collect();
        self.administer(move |core, _| core.change_settings(&change)).await
    }

    /// The highest epoch of a region that any store has applied so far, even if that store has
    /// since been killed or its peer destroyed.
    pub fn newest_epoch(&self, region: u64) -> Option<metapb::RegionEpoch> {
        let mut epochs = NewestEpochs::default();
        for store in self.world().stores.values() {
            epochs.merge(&store.newest_epochs());
        }
        epochs.of(region)
    }

    /// Takes the notes of the processes since the last call: time (microseconds), store (0 = PD),
    /// region, text.
    pub fn take_notes(&self) -> Vec<(u64, u64, Option<u64>, String)> {
        std::mem::take(&mut self.world().notes)
    }

    async fn call(&self, way: (NetworkNode, NetworkNode), call: SimulatedCall) -> CallResult {
        let (sender, answer) = oneshot::channel();
        let now_us = self.now_us();
        self.change(|world| world.call(now_us, way, call, sender));
        // Without an answer the call hangs until the client's own deadline.
        match answer.await {
            Ok(answer) => answer,
            Err(_) => Err(Broken::Reset),
        }
    }

    async fn order(&self, region: u64, order: Order) -> Result<(), String> {
        self.administer(move |core, now| core.order(now, region, &order)).await
    }

    /// Gives an order to the PD that leads, once one does.
    async fn administer(
        &self,
        order: impl FnOnce(&mut Core, Now) -> Result<(), Refusal> + Send + 'static,
    ) -> Result<(), String> {
        let (answer, obeyed) = oneshot::channel();
        let request = async {
            let leader = loop {
                match self.pd_leader() {
                    Some(leader) => break leader,
                    None => sleep(LEADER_SOUGHT_EVERY).await,
                }
            };
            let input = PdInput::Ordered { order: Box::new(order), answer };
            self.change(|world| world.put_in_pd(leader, input));
            obeyed.await
        };
        match timeout(OBEYED_WITHIN, request).await {
            Ok(Ok(how)) => how.map_err(|refusal| refusal.to_string()),
            _ => Err("PD does not answer".into()),
        }
    }

    fn change<T>(&self, change: impl FnOnce(&mut World) -> T) -> T {
        let now_us = self.now_us();
        let mut world = self.world();
        // Events that are due by now happen first.
        world.run_until(now_us);
        let answer = change(&mut world);
        self.changed.notify_one();
        answer
    }

    /// Returns the time since the simulation's start, microseconds.
    pub fn now_us(&self) -> u64 {
        self.began.elapsed().as_micros() as u64
    }

    fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock()
    }
}

/// The longest wait of an administrator for PD, and the time between two looks for its leader.
const OBEYED_WITHIN: Duration = Duration::from_secs(10);
const LEADER_SOUGHT_EVERY: Duration = Duration::from_millis(100);
/// A time later than any simulation reaches.
const FAR_US: u64 = 1 << 50;

impl fmt::Debug for Simulation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Simulation").finish_non_exhaustive()
    }
}

impl Simulation {
    /// Keeps the stores' misbehaviour from now on.
    pub fn keep_truth(&self) {
        self.world().truth = Some(Truth::default());
    }

    /// Takes the present time on the history's clock.
    pub fn date_truth(&self, history_ns: u64) {
        let start_ns = (self.now_us() * 1_000).saturating_sub(history_ns);
        if let Some(truth) = &mut self.world().truth {
            truth.start_ns = start_ns;
        }
    }

    /// Returns what was kept, in order of time.
    pub fn take_truth(&self) -> Vec<Misbehaviour> {
        let Truth { mut all, start_ns, .. } = self.world().truth.take().unwrap_or_default();
        for it in &mut all {
            it.at_ns = it.at_ns.saturating_sub(start_ns);
        }
        all
    }
}
