//! The released view of a plan's victims.

use crate::Plan;

impl Plan {
    /// The aimed faults of the schedule. [`Self::faults`] has all faults, with their victims.
    pub fn aims(&self) -> nemesis::Aims {
        let all = self.faults().into_iter().enumerate();
        all.filter_map(|(index, it)| Some((index, it.fault.name.parse().ok()?))).collect()
    }
}
