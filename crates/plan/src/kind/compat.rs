//! Released questions about one kind of run.

use super::{INTERLEAVINGS, RAFT_FAULTS};
use crate::{Plan, PlanError};

impl Plan {
    /// Returns true if the run consists of episodes.
    #[deprecated(note = "read the fields of `Plan::kind`")]
    pub fn runs_episodes(&self) -> bool {
        self.kind().continues_after_failure
    }

    /// Rejects interleavings and options that do not fit the rest of the plan.
    #[deprecated(note = "use `Plan::check_options`")]
    pub fn check_transactions(&self) -> Result<(), PlanError> {
        self.check_txn_options()?;
        (INTERLEAVINGS.check)(self).map_err(PlanError::Config)
    }

    /// Rejects Raft faults that do not fit the rest of the plan.
    #[deprecated(note = "use `Plan::check_options`")]
    pub fn check_raft_faults(&self) -> Result<(), PlanError> {
        (RAFT_FAULTS.check)(self).map_err(PlanError::Config)
    }
}
