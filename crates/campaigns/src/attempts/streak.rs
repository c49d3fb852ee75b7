//! [`Streak`]: how long attempts without a verdict are tried again.
//!
//! Such an attempt proves nothing, whether its cluster did not start or its run was unknown.

use super::Attempt;
use crate::CampaignError;
use run_directory::shown;

const LENGTH_MAX: u32 = 5;

/// The attempts in a row that had no verdict.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Streak(u32);

impl Streak {
    pub fn length(self) -> u32 {
        self.0
    }

    /// Takes the next attempt. The error says that it is time to give up, and why.
    pub fn add(&mut self, attempt: &Attempt) -> Result<(), CampaignError> {
        self.0 = if attempt.has_verdict() { 0 } else { self.0 + 1 };
        if self.0 < LENGTH_MAX {
            return Ok(());
        }
        self.0 = 0;
        Err(CampaignError::NotCarriedOut(format!(
            "{LENGTH_MAX} attempts in a row had no verdict; the last one, {}: {}",
            shown(&attempt.run),
            attempt.gap().1
        )))
    }
}
