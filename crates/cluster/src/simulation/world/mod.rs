//! The simulated world: stores and PD, the network and disks between them, and the future events.
//!
//! In: calls of clients, faults, and the time up to which to run. Out: answers. One thread, one
//! queue, one source of randomness: the same seed and the same inputs at the same times give the
//! same outputs. It does not know its driver.

mod pd_messages;
mod pds;
mod processes;

use super::{
    config::SimulationConfig,
    disk_faults::DiskFaults,
    network::{NetworkNode, SimulatedNetwork},
    placement::{CoreSettings, PdInput, PdMessage, Placement},
    queue::Queue,
    starvation::Starvation,
    store::{SimulatedProcessState, SimulatedStore},
    truth::Truth,
    wire::{Broken, CallResult, SimulatedCall},
};
use crate::store::node::effects::{Input, NodeConfig, Note, Outputs};
use cluster_settings::defects::Defect;
use pds::PdEvent;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;
use tokio::sync::oneshot;

/// The longest time until a process takes up new inputs, microseconds.
const WAKE_US_MAX: u64 = 150;
/// The duration of a sync of the disk, microseconds.
const SYNC_US: std::ops::RangeInclusive<u64> = 150..=1_200;
/// The duration of a write that nobody waits for, microseconds.
const WRITE_US: u64 = 20;
/// Behind a longer queue, writes share a sync, as in a real store's group commit. Otherwise the
/// queue of a slow disk would outlast the fault by minutes.
const BACKLOG_US_MAX: u64 = 2_000_000;
/// The largest number of requests and reads that may wait in one region, as in real stores.
const WAITING_MAX: usize = 4_096;

/// An event of the world.
enum Event {
    /// A store takes up its inputs.
    Step { store: u64, incarnation: u64 },
    /// A store's disk has done its oldest batch.
    Written { store: u64, incarnation: u64 },
    /// A message has arrived at a store.
    Arrived { from: NetworkNode, store: u64, input: Box<Input> },
    /// A client's call has arrived.
    Called { to: NetworkNode, id: u64, call: SimulatedCall },
    /// An answer has arrived at a client.
    Answered { id: u64, answer: CallResult },
    /// A store's message has arrived at a PD.
    ForPd { member: u32, input: PdInput },
    /// A store sends its heartbeat to PD.
    StoreHeartbeat { store: u64 },
    /// PD examines its regions.
    PdTick,
    /// An event of several PDs, or of a disk of one.
    OfPds(PdEvent),
}

/// The randomness of a seed.
fn randomness(seed: u64) -> ChaCha8Rng {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    random.set_stream(2);
    random
}

/// The world.
pub struct World {
    pub now_us: u64,
    pub network: SimulatedNetwork,
    pds: Vec<Placement>,
    /// The PD that led last.
    last_leader: u32,
    pub stores: BTreeMap<u64, SimulatedStore>,
    pub disk_faults: DiskFaults,
    pub starvation: Starvation,
    pub config: SimulationConfig,
    /// Notes for a log, with the world's time, the store and the region.
    pub notes: Vec<(u64, u64, Option<u64>, String)>,
    pub(super) truth: Option<Truth>,
    random: ChaCha8Rng,
    /// The time from which on all randomness comes from another seed, and that seed.
    pub branch: Option<(u64, u64)>,
    queue: Queue<Event>,
    /// The calls without an answer yet, each with its caller.
    calls: BTreeMap<u64, (NetworkNode, oneshot::Sender<CallResult>)>,
    next_call: u64,
    /// The number of the last question of a store to PD.
    questions: u64,
}

impl World {
    /// Creates a cluster at its very beginning: one region with one peer on the first store.
    pub fn new(config: SimulationConfig) -> Self {
        let mut random = randomness(config.seed);
        let timing = config.profile.timing();
        let stores = u64::from(config.stores);
        let settings = CoreSettings {
            timing,
            max_replicas: config.replicas,
            forgets_timestamps: config.defects.values().any(|it| it.has(Defect::TimestampsGoBack)),
        };
        let (placement, first) = Placement::new(stores, random.random(), settings);
        let pds = match config.pds {
            1 => vec![placement],
            count => placement.grouped(count, || random.random()),
        };
        let mut world = Self {
            now_us: 0,
            network: SimulatedNetwork::new(),
            pds,
            last_leader: 1,
            stores: (1..=stores).map(|id| (id, SimulatedStore::new())).collect(),
            disk_faults: DiskFaults::default(),
            starvation: Starvation::default(),
            config,
            notes: Vec::new(),
            truth: None,
            random,
            branch: None,
            queue: Queue::new(),
            calls: BTreeMap::new(),
            next_call: 0,
            questions: 0,
        };
        let batch = crate::store::node::disk::first_region(&first.region, first.peer_id);
        world.store(1).disk.write(batch);
        for store in 1..=stores {
            world.start(store);
            let heartbeat_us = world.random.random_range(0..timing.store_heartbeat_ms * 1_000);
            world.queue.plan(heartbeat_us, Event::StoreHeartbeat { store });
        }
        world.queue.plan(timing.patrol_ms * 1_000, Event::PdTick);
        world.begin_group();
        world
    }

    /// The time of the next event.
    pub fn next_us(&self) -> u64 {
        self.queue.next_us().unwrap_or(u64::MAX)
    }

    /// Lets time pass until `until_us`.
    pub fn run_until(&mut self, until_us: u64) {
        while let Some((at_us, event)) = self.queue.pop_until(until_us) {
            self.now_us = at_us;
            self.branch_if_due();
            self.happen(event);
        }
        self.now_us = self.now_us.max(until_us);
        self.branch_if_due();
    }

    fn branch_if_due(&mut self) {
        if let Some((_, seed)) = self.branch.take_if(|(from_us, _)| self.now_us >= *from_us) {
            self.random = randomness(seed);
        }
    }

    /// Sends a client's call, at the client's own time.
    pub fn call(
        &mut self,
        now_us: u64,
        (from, to): (NetworkNode, NetworkNode),
        call: SimulatedCall,
        answer: oneshot::Sender<CallResult>,
    ) {
        self.next_call += 1;
        let id = self.next_call;
        self.calls.insert(id, (from, answer));
        let way = (from, to);
        let at_us = now_us.max(self.now_us) + self.network.call_delay_us(way, &mut self.random);
        if self.network.carries(from, to) {
            self.queue.plan(at_us, Event::Called { to, id, call });
        }
    }

    fn store(&mut self, id: u64) -> &mut SimulatedStore {
        self.stores.get_mut(&id).expect("whoever names a store took the name from this world")
    }

    fn node_config(&mut self, store_id: u64) -> NodeConfig {
        NodeConfig {
            store_id,
            timing: self.config.profile.timing(),
            read: self.config.read,
            defects: self.config.defects.get(&store_id).cloned().unwrap_or_default(),
            loses_power: false,
            seed: self.random.random(),
            log_entries_kept: self.config.log_entries_kept,
            region_max_keys: self.config.region_max_keys,
            enable_ttl: true,
            api_version: self.config.api_version,
            waiting_max: WAITING_MAX,
        }
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Step { store, incarnation } => {
                if let Some(at_us) = self.starvation.next_turn_us(store, self.now_us) {
                    self.queue.plan(at_us, Event::Step { store, incarnation });
                    return;
                }
                let it = self.store(store);
                if it.incarnation == incarnation && it.state == SimulatedProcessState::Running {
                    it.step_due = false;
                    self.step(store);
                }
            }
            Event::Written { store, incarnation } => {
                if self.disk_faults.waits(NetworkNode::Store(store), incarnation) {
                    return;
                }
                let it = self.store(store);
                if it.incarnation == incarnation
                    && let Some(seq) = it.disk.finish_one()
                {
                    it.put_in(Input::Persisted { seq });
                    self.wake(store);
                }
            }
            Event::Arrived { from, store, input } => {
                if self.network.carries(from, NetworkNode::Store(store)) {
                    self.store(store).put_in(*input);
                    self.wake(store);
                }
            }
            Event::Called { to: NetworkNode::Store(store), id, call } => {
                self.serve(store, id, &call);
            }
            Event::Called { to: NetworkNode::Pd(member), id, call }
                if self.members().contains(&member) =>
            {
                self.put_in_pd(member, PdInput::Called { id, call });
            }
            Event::Called { to, id, .. } => self.answer(id, to, Err(Broken::Refused)),
            Event::Answered { id, answer } => {
                if let Some((_, waiting)) = self.calls.remove(&id) {
                    // The client may have given up.
                    let _ = waiting.send(answer);
                }
            }
            Event::ForPd { member, input } => self.put_in_pd(member, input),
            Event::OfPds(event) => self.happen_to_pds(event),
            Event::StoreHeartbeat { store } => self.store_heartbeat(store),
            Event::PdTick => {
                let patrol_us = self.config.profile.timing().patrol_ms * 1_000;
                self.queue.plan(self.now_us + patrol_us, Event::PdTick);
                self.tick_pds();
            }
        }
    }

    /// Plans a step soon, in which a store takes up its inputs.
    fn wake(&mut self, id: u64) {
        let delay_us = self.random.random_range(0..=WAKE_US_MAX);
        let at_us = self.now_us + delay_us;
        let store = self.store(id);
        if store.state == SimulatedProcessState::Running && !store.step_due {
            store.step_due = true;
            let incarnation = store.incarnation;
            self.queue.plan(at_us, Event::Step { store: id, incarnation });
        }
    }

    fn step(&mut self, id: u64) {
        let now_us = self.now_us;
        let (mut requests, mut others) = self.store(id).waiting();
        if self.store(id).catches_up {
            // Each connection is read by itself: the order of connections, and the amount read, are
            // random.
            requests = self.random.random_range(0..=requests);
            others = self.random.random_range(0..=others);
        }
        if let Some(outputs) = self.store(id).step(now_us, requests, others) {
            self.carry_out(id, outputs);
        }
        if self.store(id).catches_up {
            self.wake(id);
        }
        self.set_timer(id);
    }

    fn set_timer(&mut self, id: u64) {
        let now_us = self.now_us;
        let store = self.store(id);
        let wakes_at_us = store.wakes_at_us().max(now_us + 1);
        if store.timer_us == wakes_at_us || store.state == SimulatedProcessState::Dead {
            return;
        }
        store.timer_us = wakes_at_us;
        let incarnation = store.incarnation;
        self.queue.plan(wakes_at_us, Event::Step { store: id, incarnation });
    }

    /// Lets a disk go on, which hung.
    pub fn end_disk_hang(&mut self, owner: NetworkNode) {
        for incarnation in self.disk_faults.end_hang(owner) {
            let event = match owner {
                NetworkNode::Store(store) => Event::Written { store, incarnation },
                NetworkNode::Pd(member) => Event::OfPds(PdEvent::Written { member, incarnation }),
                NetworkNode::Clients | NetworkNode::OneClient => continue,
            };
            self.queue.plan(self.now_us, event);
        }
    }

    fn carry_out(&mut self, id: u64, outputs: Outputs) {
        if let Some(truth) = &mut self.truth {
            for deviation in outputs.deviations {
                truth.note(self.now_us, id, deviation, &self.stores);
            }
        }
        if let Some(persist) = outputs.persist {
            let usual_us =
                if persist.batch.must_sync { self.random.random_range(SYNC_US) } else { WRITE_US };
            let Some(takes_us) = self.disk_faults.write(NetworkNode::Store(id), usual_us) else {
                self.notes.push((self.now_us, id, None, "its disk fails, and it ends".into()));
                self.kill(id);
                return;
            };
            let now_us = self.now_us;
            let store = self.store(id);
            let start_us = store.disk_idle_at_us.max(now_us);
            store.disk_idle_at_us =
                (start_us.min(now_us + BACKLOG_US_MAX) + takes_us).max(start_us);
            store.disk.submit(persist);
            let (at_us, incarnation) = (store.disk_idle_at_us, store.incarnation);
            self.queue.plan(at_us, Event::Written { store: id, incarnation });
        }
        for outgoing in outputs.messages {
            self.send(id, outgoing);
        }
        for (call, response) in outputs.replies {
            if self.store(id).open_calls.remove(&call) {
                let answer = Ok(response.encode().into());
                self.answer(call, NetworkNode::Store(id), answer);
            }
        }
        for heartbeat in outputs.heartbeats {
            self.send_to_pd(id, PdMessage::Region(heartbeat));
        }
        for (region, keys) in outputs.ask_split {
            self.send_to_pd(id, PdMessage::AskSplit(region, keys));
        }
        // PD learns of split regions from the heartbeats of the new regions.
        for region in outputs.ask_region {
            self.send_to_pd(id, PdMessage::AskRegion(region));
        }
        if let Some(question) = outputs.ask_timestamp {
            self.send_to_pd(id, PdMessage::AskTimestamp(question));
        }
        let now_us = self.now_us;
        let line = |note: Note| (now_us, id, Some(note.region), note.text);
        self.notes.extend(outputs.notes.into_iter().map(line));
    }
}
