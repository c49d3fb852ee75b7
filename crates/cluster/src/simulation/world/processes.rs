//! Actions on the processes of the simulated world: start, pause, resume, kill; PD among them.
//!
//! In: a store or PD. Out: the state that the process then finds, and errors for its open calls.

use super::{
    super::{network::NetworkNode, store::SimulatedProcessState, wire::Broken},
    World,
};
use crate::store::node::effects::Input;
use rand::RngExt;

impl World {
    /// Starts a store's process on its disk.
    pub fn start(&mut self, id: u64) {
        let (now_us, config) = (self.now_us, self.node_config(id));
        let store = self.store(id);
        if store.state != SimulatedProcessState::Dead {
            return;
        }
        if let Err(corrupt) = store.start(now_us, config) {
            self.notes.push((now_us, id, None, format!("does not start: {}", corrupt.0)));
            return;
        }
        self.set_timer(id);
    }

    /// Kills a store's process as a power failure does: unsynced data may be gone.
    pub fn kill(&mut self, id: u64) {
        let Some(store) = self.stores.get_mut(&id) else { return };
        if store.state == SimulatedProcessState::Dead {
            return;
        }
        store.disk.crash(&mut self.random);
        store.die();
        for call in std::mem::take(&mut store.open_calls) {
            self.answer(call, NetworkNode::Store(id), Err(Broken::Reset));
        }
    }

    /// Starts a store anew, whose disk returns one bit wrong from then on.
    pub fn flip_bit(&mut self, id: u64) {
        self.kill(id);
        let bit = self.random.random();
        self.store(id).disk.flip(Some(bit));
        self.start(id);
    }

    /// Starts a store anew, whose disk returns what was written. Returns true if it had ended.
    pub fn end_flip(&mut self, id: u64) -> bool {
        let had_ended = self.store(id).state == SimulatedProcessState::Dead;
        self.kill(id);
        self.store(id).disk.flip(None);
        self.start(id);
        had_ended
    }

    /// Starts a store anew, whose disk cannot be read from then on. A store reads its data only
    /// when it starts, so that ends it.
    pub fn fail_reads(&mut self, id: u64) {
        self.kill(id);
        self.store(id).disk.fail_reads(true);
        self.start(id);
    }

    /// Ends the errors of a disk.
    pub fn spare_disk(&mut self, owner: NetworkNode) {
        self.disk_faults.spare(owner);
        if let NetworkNode::Store(store) = owner {
            self.store(store).disk.fail_reads(false);
        }
    }

    /// Pauses a store's process.
    pub fn pause(&mut self, id: u64) {
        let store = self.store(id);
        if store.state == SimulatedProcessState::Running {
            store.state = SimulatedProcessState::Paused;
        }
    }

    /// Resumes a store's process: it takes up waiting inputs in parts, and finds that time has
    /// passed.
    pub fn resume(&mut self, id: u64) {
        let store = self.store(id);
        if store.state == SimulatedProcessState::Paused {
            store.state = SimulatedProcessState::Running;
            store.step_due = false;
            store.catches_up = true;
            self.wake(id);
        }
    }

    /// Pauses a PD.
    pub fn pause_pd(&mut self, member: u32) {
        if self.pd(member).state == SimulatedProcessState::Running {
            self.pd(member).state = SimulatedProcessState::Paused;
        }
    }

    /// Kills a PD.
    pub fn kill_pd(&mut self, member: u32) {
        for call in self.pd(member).die() {
            self.answer(call, NetworkNode::Pd(member), Err(Broken::Reset));
        }
        for store in self.store_ids() {
            self.refuse_store(store, member);
        }
    }

    /// Resumes a PD, or starts it again.
    pub fn revive_pd(&mut self, member: u32) {
        match self.pd(member).state {
            SimulatedProcessState::Running => {}
            SimulatedProcessState::Paused => {
                self.pd(member).state = SimulatedProcessState::Running;
                self.go_on(member);
            }
            SimulatedProcessState::Dead => {
                let (now_us, random) = (self.now_us, &mut self.random);
                self.pds[member as usize - 1].restart(member, now_us, || random.random());
                if self.pds.len() > 1 {
                    // Stores speak to the others meanwhile.
                    self.go_on(member);
                    return;
                }
                for store in self.store_ids() {
                    self.arrive_from_pd(member, store, Input::PdConnected);
                }
            }
        }
    }
}
