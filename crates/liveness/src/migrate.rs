//! Infers which liveness checks a history of an earlier release must have results for.
//!
//! Current runs list their required checks in the `Setup` record. Earlier releases did not, but
//! chose them by a few facts that the events show.

use crate::{observation::LOSE_STORE, timing::Check};
use histories::{
    EventRef, FaultStep, Operation, OperationRef, WhatRef,
    fault::field::{self, EarlyEnd},
};

/// The facts of a run on which its checks depended.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts of a history")]
pub(crate) struct InferredChecks {
    /// True if a signal ended the run early.
    is_interrupted: bool,
    /// True if the history has a `recovery` step, which only simulations record.
    is_simulated: bool,
    has_transactions: bool,
    /// True if a fault killed a store for good, so that PD had to replace its replicas.
    loses_store: bool,
}

impl InferredChecks {
    pub(crate) fn observe(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::Invoke(OperationRef::Other(Operation::Transaction(_))) => {
                self.has_transactions = true;
            }
            WhatRef::FaultInvoke(fault) if fault.step == FaultStep::Recovery => {
                self.is_simulated = true;
            }
            WhatRef::FaultInvoke(fault) if fault.step == FaultStep::Kill => {
                self.loses_store |= fault.get(field::NAME).is_some_and(|name| name == LOSE_STORE);
            }
            WhatRef::FaultComplete(fault) if fault.step == FaultStep::EndedEarly => {
                self.is_interrupted = fault.get(field::WHY) == Some(EarlyEnd::Interrupted);
            }
            _ => {}
        }
    }

    /// The checks that every run like this one made.
    pub(crate) fn required(&self) -> Vec<Check> {
        let mut required = vec![Check::Service];
        if !self.is_simulated {
            required.extend([Check::Timestamps, Check::Replicas, Check::Operators]);
            required.extend(self.has_transactions.then_some(Check::Locks));
            required.extend(self.loses_store.then_some(Check::SelfRepair));
        }
        required
    }

    /// Returns true if an interruption explains why a check has no result. An interrupted run
    /// skipped the final probes of the service without recording that, and also all waits if a
    /// store was lost.
    pub(crate) fn was_skipped(&self, check: Check) -> bool {
        if !self.is_interrupted {
            return false;
        }
        let skips_all_waits = self.loses_store;
        check == Check::Service || skips_all_waits
    }
}
