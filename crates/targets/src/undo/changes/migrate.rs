//! Completes an undo record that an earlier release wrote.

use super::{Undo, WrittenRange};

/// The number of replicas that the scenario `two-stores` set.
const SCENARIO_REPLICAS: u64 = 5;

impl Undo {
    /// Returns the record with what earlier releases did and did not write down.
    #[must_use]
    pub(crate) fn migrated(mut self) -> Self {
        // They wrote only raw keys, and did not undo their splits.
        if self.ranges.is_empty() {
            self.ranges.push(WrittenRange { transactional: false, boundaries_before: None });
        }
        // They did not record their value of `max-replicas`. Their faults added two.
        if let Some(before) = self.max_replicas
            && self.own_replicas.is_empty()
            && !self.leaves_replicas
        {
            self.own_replicas = vec![before + 2, SCENARIO_REPLICAS];
            self.own_replicas.dedup();
        }
        self
    }
}
