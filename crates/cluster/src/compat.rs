//! Names that earlier releases exported, kept so that programs written against them compile.

use crate::simulation::{NetworkCondition, NetworkNode, SimulatedProcessState, Simulation};

/// The former name of [`SimulatedConnectionError`](crate::simulation::SimulatedConnectionError).
#[deprecated(note = "use `SimulatedConnectionError`")]
pub type ConnectionError = crate::simulation::SimulatedConnectionError;

/// The former name of [`NetworkNode`].
#[deprecated(note = "use `NetworkNode`")]
pub type Node = NetworkNode;

/// The former name of [`SimulatedProcessState`].
#[deprecated(note = "use `SimulatedProcessState`")]
pub type ProcessState = SimulatedProcessState;

/// The former name of [`NetworkCondition`].
#[deprecated(note = "use `NetworkCondition`")]
pub type Weather = NetworkCondition;

/// The address of the first PD in every simulation.
#[deprecated(note = "use `pd_address`")]
pub const PD_ADDRESS: &str = "pd1.simulated:2379";

impl SimulatedProcessState {
    /// The former name of [`Self::Paused`].
    #[deprecated(note = "use `Paused`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const Stopped: Self = Self::Paused;
}

impl Simulation {
    /// The former name of [`Self::undo_cut`].
    #[deprecated(note = "use `undo_cut`")]
    pub fn mend(&self, from: NetworkNode, to: NetworkNode) {
        self.undo_cut(from, to);
    }

    /// The former name of [`Self::dropped`].
    #[deprecated(note = "use `dropped`")]
    pub fn stopped(&self, links: &[(NetworkNode, NetworkNode)]) -> u64 {
        self.dropped(links)
    }

    /// The former name of [`Self::set_network_condition`].
    #[deprecated(note = "use `set_network_condition`")]
    pub fn set_weather(&self, condition: NetworkCondition) {
        self.set_network_condition(condition);
    }
}
