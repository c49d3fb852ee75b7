//! What is known of a server's current process, shared by faults and the thread that watches it.
//!
//! The locks are private to this file. Each method takes one of them once and returns no guard, so
//! no caller can deadlock on them.

use super::life_cycle::Inspected;
use crate::{kinds::deployment::EndedProcess, remote::host_shell::Process};
use nemesis::ProcessState;
use parking_lot::Mutex;
use std::sync::Arc;

#[derive(Debug)]
pub struct Life {
    current: Mutex<Incarnation>,
    exits: Mutex<Vec<EndedProcess>>,
}

#[derive(Debug, Clone)]
pub struct Incarnation {
    /// A new pod has another address, and may be on another host.
    pub inspected: Arc<Inspected>,
    pub process: Option<Process>,
    pub state: ProcessState,
    /// True from before a fault kills the server until it serves again.
    pub is_killed: bool,
}

impl Incarnation {
    fn new(inspected: Inspected) -> Self {
        let (process, state) = (inspected.facts.processes().next(), ProcessState::Running);
        Self { inspected: Arc::new(inspected), process, state, is_killed: false }
    }

    /// Returns true if the server is down, and its supervisor's to restart.
    pub fn has_crashed(&self) -> bool {
        self.process.is_none() && !self.is_killed
    }
}

impl Life {
    pub fn new(inspected: Inspected) -> Self {
        Self { current: Mutex::new(Incarnation::new(inspected)), exits: Mutex::default() }
    }

    pub fn current(&self) -> Incarnation {
        self.current.lock().clone()
    }

    pub fn set_state(&self, state: ProcessState) {
        self.current.lock().state = state;
    }

    pub fn expect_kill(&self) {
        self.current.lock().is_killed = true;
    }

    pub fn killed(&self, state: ProcessState) {
        let mut current = self.current.lock();
        (current.process, current.state) = (None, state);
    }

    pub fn started(&self, new: Inspected) {
        *self.current.lock() = Incarnation::new(new);
    }

    pub fn failed_to_start(&self) {
        let mut current = self.current.lock();
        (current.process, current.is_killed) = (None, false);
    }

    /// Notes the supervisor's restart of a crashed server.
    pub fn recovered(&self, new: Inspected) {
        let mut current = self.current.lock();
        if current.has_crashed() {
            *current = Incarnation::new(new);
        }
    }

    /// Notes a reported state unless it is outdated. Returns true if it reveals a crash.
    pub fn observe(&self, process: &Process, state: ProcessState) -> bool {
        let mut current = self.current.lock();
        if current.is_killed || current.process.as_ref() != Some(process) {
            return false;
        }
        current.state = state;
        current.process.take_if(|_| state == ProcessState::Gone).is_some()
    }

    pub fn add_exit(&self, exit: EndedProcess) {
        self.exits.lock().push(exit);
    }

    pub fn take_exits(&self) -> Vec<EndedProcess> {
        std::mem::take(&mut self.exits.lock())
    }
}
