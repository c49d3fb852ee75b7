//! Names that earlier releases exported, kept so that programs written against them compile.

mod foreign_target;
mod kinds;
mod schedules;
mod target;

pub use kinds::{AimedFault, Aims};
pub use schedules::{Faults, ScheduleConfig, run, run_within, schedule};
pub use target::Target;

use crate::{FaultKind, FaultRecord, Pending, ProcessState};

/// The former name of [`NetworkPlace`](crate::NetworkPlace).
#[deprecated(note = "use `NetworkPlace`")]
pub type Place = crate::NetworkPlace;

/// The former name of [`StoreRole`](crate::StoreRole).
#[deprecated(note = "use `StoreRole`")]
pub type Role = crate::StoreRole;

impl ProcessState {
    /// The former name of [`Self::Paused`].
    #[deprecated(note = "use `Paused`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const Stopped: Self = Self::Paused;
}

impl FaultKind {
    /// Returns false: every fault can be injected into real processes.
    #[deprecated(note = "no fault is limited to simulations any more")]
    pub fn needs_simulation(self) -> bool {
        false
    }
}

impl FaultRecord {
    /// The former name of [`Self::describe_effect`].
    #[deprecated(note = "use `describe_effect`")]
    pub fn effect_in_words(&self) -> String {
        self.describe_effect()
    }
}

impl dyn Target + '_ {
    /// The former name of [`Target::end_disturbance`].
    #[deprecated(note = "use `end_disturbance`")]
    pub fn calm(&self, fault: usize) -> Pending<'_, Option<String>> {
        self.end_disturbance(fault)
    }
}
