//! `fuzz`: executes random plans, one after the other, until one fails or the time is over.
//!
//! In: a seed, limits of runs and time, and a space to draw from. Out: a line for each run; the
//! seeds that failed, in a regressions file, which the next fuzzing tries first; the first failing
//! run in full. Unknown runs are kept, and can prevent a pass. Plans are the same in
//! virtual time and on real processes.

mod comparison;
mod edge;
mod fixes;
#[cfg(test)]
pub(crate) mod fixtures;
mod generate;
mod goals;
mod guide;
mod options;
#[cfg(test)]
mod options_tests;
mod printing;
pub(crate) mod regressions;
mod rounds;
mod search;
mod source;
mod space;
pub(crate) mod sweep;
mod sweep_source;
mod turns;
mod upcoming;
mod upgrade;

pub use comparison::compare;
pub use fixes::Fix;
pub use options::Fuzzing;
pub use space::{FuzzProfile, Space};
pub use sweep::probe_names;
pub(crate) use sweep::{Impossible, Sweep};
pub use sweep_source::run_sweep;

pub(crate) use upgrade::{UPGRADE, is_upgrade};

use crate::{CampaignError, ledger::Tolerated};
use guide::Plans;
use judge::RunVerdict;

/// Tests these fixes, and then runs random or guided plans.
pub fn command(fuzzing: &Fuzzing, fixes: &[Fix]) -> Result<RunVerdict, CampaignError> {
    let is_real = fuzzing.space.target.capabilities().controls_tikv();
    let tolerated = if is_real { Tolerated::KnownBugs } else { Tolerated::Nothing };
    search::run(fuzzing, tolerated, fixes, &[], |earlier| {
        let seeds = fuzzing.seeds(earlier.iter().map(|(seed, _)| *seed).collect());
        Ok(Plans::new(&fuzzing.space, seeds, earlier, fuzzing.guided))
    })
}
