//! The one interface through which faults reach servers, wherever these run.
//!
//! `under_test` orders, confirms and heals faults over it. It is implemented for processes that the
//! tester signals itself (`under_test::own_processes`), and for hosts and pods (`hosts`). Calls that
//! return a `Result` block.

use nemesis::{Disturbance, NetworkPlace, ProcessState, Scope, gate::Step};
use std::time::Instant;

/// A change in a server's life cycle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Control {
    Pause,
    Resume,
    Kill,
    DeletePod,
    /// Starts a server that was killed or deleted, and waits until it listens.
    Start,
}

/// The observed state of a server's process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Observed {
    pub pid: Option<u32>,
    pub state: ProcessState,
    /// When a signal was sent, if that is known exactly.
    pub signalled: Option<Instant>,
}

pub trait Machines: Send + Sync + std::fmt::Debug {
    /// Acts on all servers at once, and returns their states afterwards.
    fn control(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String>;

    /// Looks at a server now.
    fn check(&self, server: NetworkPlace) -> Result<ProcessState, String>;

    /// Like [`Self::check`]; `None` if the server's process is unknown.
    fn probe(&self, server: NetworkPlace) -> Option<Result<ProcessState, String>>;

    /// Fails if the cluster's manager would replace a victim, or would not bring it back.
    fn check_return(&self, _step: &Step) -> Result<(), String> {
        Ok(())
    }

    /// A server's state at the last look.
    fn state(&self, server: NetworkPlace) -> ProcessState;

    fn pid(&self, server: NetworkPlace) -> Option<u32>;

    /// Undoes all faults that would outlast the tester, without waiting for servers.
    fn undo_now(&self);

    /// The servers with their hosts and zones, if those are known.
    fn victims(&self) -> Option<Vec<nemesis::Server>> {
        None
    }

    /// A server in a fault's effect.
    fn describe(&self, server: NetworkPlace) -> String {
        server.to_string()
    }

    /// The name by which PD knows a member, counted from 1.
    fn member_name(&self, member: u32) -> String {
        format!("pd{member}")
    }

    /// Returns true if a supervisor has restarted the server of this name after an exit.
    fn has_restarted(&self, _name: &str) -> bool {
        false
    }

    /// Returns true if a network or disk fault is injected on the machines, and not in the tester.
    fn injects(&self, _what: &Disturbance) -> bool {
        false
    }

    fn disturb(
        &self,
        _fault: usize,
        _what: Disturbance,
        _scope: Option<Scope>,
    ) -> Result<(), String> {
        Err("these machines have no network or disk faults".into())
    }

    /// Returns true from [`Self::disturb`] until [`Self::end`] succeeds.
    fn has(&self, _fault: usize) -> bool {
        false
    }

    /// Heals a fault, and returns its effect in words; `None` if it had none.
    fn end(&self, _fault: usize) -> Result<Option<String>, String> {
        Ok(None)
    }

    /// Returns true if a fault throttles a disk that another server uses too.
    fn hits_shared_disk(&self, _what: &Disturbance) -> bool {
        false
    }
}

impl Control {
    /// The state that confirms it.
    pub fn intended(self) -> ProcessState {
        match self {
            Self::Pause => ProcessState::Paused,
            Self::Kill | Self::DeletePod => ProcessState::Gone,
            Self::Resume | Self::Start => ProcessState::Running,
        }
    }
}
