//! A simulated store: the node that real stores run, with an inbox, a disk and a clock of its own.
//!
//! In: arriving inputs. Out: the outputs of the node, for the world. Inputs are taken up now, later
//! (while the store is paused) or never (if it is dead). It does not know the other stores.

use super::{clock::SimulatedClock, disk::SimulatedDisk};
use crate::store::node::{
    Node,
    disk::{self, Corrupt},
    effects::{Input, NodeConfig, Outputs},
    epochs::NewestEpochs,
};
use std::collections::BTreeSet;

/// The state of a simulated process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimulatedProcessState {
    /// The process runs.
    Running,
    /// The process is paused: it gets neither input nor time, and finds both when it is resumed.
    Paused,
    /// The process is dead.
    Dead,
}

/// One store.
pub struct SimulatedStore {
    pub state: SimulatedProcessState,
    pub disk: SimulatedDisk,
    pub clock: SimulatedClock,
    /// Grows with every start, so that events meant for an earlier process are recognised.
    pub incarnation: u64,
    /// The time at which the disk has finished its work so far.
    pub disk_idle_at_us: u64,
    /// True if a step is planned already.
    pub step_due: bool,
    /// The time of the timer that is set, world time.
    pub timer_us: u64,
    /// Calls that were taken up and not answered.
    pub open_calls: BTreeSet<u64>,
    /// True if the store was paused, and has not taken up all inputs that arrived meanwhile.
    pub catches_up: bool,
    /// The member of PD that it speaks to.
    pub pd: u32,
    /// Questions to that member without an answer yet.
    pub unanswered: BTreeSet<u64>,
    node: Option<Node>,
    /// The epochs that its earlier processes had applied, which the disk may have lost.
    earlier_epochs: NewestEpochs,
    inbox: Vec<Input>,
}

impl SimulatedStore {
    /// Creates a store that does not run yet.
    pub fn new() -> Self {
        Self {
            state: SimulatedProcessState::Dead,
            disk: SimulatedDisk::default(),
            clock: SimulatedClock::new(),
            incarnation: 0,
            disk_idle_at_us: 0,
            step_due: false,
            timer_us: u64::MAX,
            open_calls: BTreeSet::new(),
            catches_up: false,
            pd: 1,
            unanswered: BTreeSet::new(),
            node: None,
            earlier_epochs: NewestEpochs::default(),
            inbox: Vec::new(),
        }
    }

    /// Starts a process on the data on the disk.
    pub fn start(&mut self, world_us: u64, config: NodeConfig) -> Result<(), Corrupt> {
        let stored = disk::load(self.disk.read()?)?;
        self.node = Some(Node::new(config, stored, self.clock.now(world_us)));
        self.state = SimulatedProcessState::Running;
        self.incarnation += 1;
        self.disk_idle_at_us = world_us;
        self.timer_us = u64::MAX;
        self.step_due = false;
        Ok(())
    }

    /// Ends the process; its memory is lost.
    pub fn die(&mut self) {
        self.state = SimulatedProcessState::Dead;
        self.earlier_epochs = self.newest_epochs();
        self.node = None;
        self.inbox.clear();
        self.catches_up = false;
        self.incarnation += 1;
    }

    /// Queues an input; a dead store gets none.
    pub fn put_in(&mut self, input: Input) {
        if self.state != SimulatedProcessState::Dead {
            self.inbox.push(input);
        }
    }

    /// The numbers of waiting inputs: requests of clients, and all others.
    pub fn waiting(&self) -> (usize, usize) {
        let requests = self.inbox.iter().filter(|it| matches!(it, Input::Request { .. })).count();
        (requests, self.inbox.len() - requests)
    }

    /// Lets the node take up at most this many waiting inputs, requests before messages as the real
    /// driver does.
    pub fn step(&mut self, world_us: u64, requests: usize, others: usize) -> Option<Outputs> {
        let node = self.node.as_mut()?;
        let is_request = |input: &Input| matches!(input, Input::Request { .. });
        let (mut inputs, mut later) =
            std::mem::take(&mut self.inbox).into_iter().partition::<Vec<_>, _>(is_request);
        let later_requests = inputs.split_off(requests);
        let rest = later.split_off(others);
        inputs.append(&mut later);
        self.inbox = later_requests.into_iter().chain(rest).collect();
        self.catches_up &= !self.inbox.is_empty();
        Some(node.step(self.clock.now(world_us), inputs))
    }

    /// The time at which the node wants to step even if nothing happens, world time.
    pub fn wakes_at_us(&self) -> u64 {
        self.node.as_ref().map_or(u64::MAX, |node| self.clock.world_us(node.wakes_at_ms()))
    }

    /// The newest epochs that any of its processes has applied.
    pub fn newest_epochs(&self) -> NewestEpochs {
        let mut epochs = self.node.as_ref().map_or_default(Node::newest_epochs);
        epochs.merge(&self.earlier_epochs);
        epochs
    }

    /// The index that it has applied in a region, unless it is dead.
    pub fn applied_index(&self, region: u64) -> Option<u64> {
        self.node.as_ref()?.applied_index(region)
    }

    /// The number of regions that it holds, for its heartbeats.
    pub fn region_count(&self) -> u64 {
        self.node.as_ref().map_or(0, |node| node.counts().regions)
    }
}
