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
#[cfg(test)]
mod options_tests;
mod printing;
pub(crate) mod regressions;
mod rounds;
mod search;
mod space;
pub(crate) mod sweep;
mod turns;
mod upcoming;

pub use comparison::compare;
pub use fixes::Fix;
pub use space::{FuzzProfile, Space};
pub(crate) use sweep::{Impossible, Sweep};
pub use sweep::{probe_names, run_sweep};

pub(crate) use goals::{UPGRADE, is_upgrade};

use crate::{CampaignError, ledger::Tolerated};
use guide::Plans;
use histories::Shard;
use judge::RunVerdict;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{path::PathBuf, time::Duration};

/// The options of a fuzzing.
#[derive(Debug, Clone)]
pub struct Fuzzing {
    /// The seed of the plans' seeds.
    pub seed: u64,
    /// The part of the seeds that this machine has; the limit of runs is that of all parts.
    pub shard: Shard,
    /// The most runs.
    pub runs_max: u64,
    /// The longest time.
    pub time_max: Option<Duration>,
    /// True to continue after a failure.
    pub keep_going: bool,
    /// True if runs that did not fail keep their directories.
    pub keep_runs: bool,
    /// True to let what earlier plans reached guide the choice of the next ones.
    pub guided: bool,
    /// The space that plans are drawn from.
    pub space: Space,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// Tests these fixes, and then runs random or guided plans.
pub fn command(fuzzing: &Fuzzing, fixes: &[Fix]) -> Result<RunVerdict, CampaignError> {
    let is_real = fuzzing.space.target.capabilities().controls_tikv();
    let tolerated = if is_real { Tolerated::KnownBugs } else { Tolerated::Nothing };
    search::run(fuzzing, 1, tolerated, fixes, &[], |earlier| {
        let seeds = fuzzing.seeds(earlier.iter().map(|(seed, _)| *seed).collect());
        Ok(Plans::new(&fuzzing.space, seeds, earlier, fuzzing.guided))
    })
}

impl Fuzzing {
    /// Returns this machine's part of all seeds, each with the number of its run: those that failed
    /// before, and fresh ones without end.
    fn seeds(&self, earlier: Vec<u64>) -> impl Iterator<Item = (u64, u64)> + use<> {
        let mut random = ChaCha8Rng::seed_from_u64(self.seed);
        let fresh = std::iter::repeat_with(move || u64::from(random.random::<u32>()));
        let shard = self.shard;
        // Each list is shared by itself, so that machines with other regressions share the fresh
        // seeds.
        let known = earlier.clone();
        let fresh = (0..).zip(fresh).filter(move |(_, seed)| !known.contains(seed));
        let seeds = (0..).zip(earlier).chain(fresh);
        let seeds = (0..self.runs_max).zip(seeds);
        let seeds = seeds.filter(move |(_, (place, _))| shard.has_place(*place));
        seeds.map(|(run, (_, seed))| (run, seed))
    }
}
