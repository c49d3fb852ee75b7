//! [`Fuzzing`]: the options of `fuzz`, and the seeds that follow from them.

use super::Space;
use histories::Shard;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{path::PathBuf, time::Duration};

/// The options of one invocation of `fuzz`.
#[derive(Debug, Clone)]
pub struct Fuzzing {
    /// The seed from which the seed of each plan is generated.
    pub seed: u64,
    /// This machine's share of the seeds, if several machines divide the search.
    pub shard: Shard,
    /// The maximum number of runs, over all shards together.
    pub runs_max: u64,
    /// The time limit of the search, if it has one.
    pub time_max: Option<Duration>,
    /// True to continue after a failure.
    pub keep_going: bool,
    /// True if runs that did not fail keep their directories.
    pub keep_runs: bool,
    /// True to let what earlier plans reached guide the choice of the next ones.
    pub guided: bool,
    /// The ranges of options from which plans are generated.
    pub space: Space,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

impl Fuzzing {
    /// Returns this shard's `(run number, seed)` pairs, within `runs_max`. The seeds in `earlier`,
    /// which failed in earlier searches, come first, and new random ones follow.
    pub(super) fn seeds(&self, earlier: Vec<u64>) -> impl Iterator<Item = (u64, u64)> + use<> {
        let mut random = ChaCha8Rng::seed_from_u64(self.seed);
        let fresh = std::iter::repeat_with(move || u64::from(random.random::<u32>()));
        let shard = self.shard;
        // Earlier and new seeds are numbered separately, so that machines with different lists of
        // earlier failures still agree on which shard has each new seed.
        let repeated = earlier.clone();
        let fresh = (0..).zip(fresh).filter(move |(_, seed)| !repeated.contains(seed));
        let places_and_seeds = (0..).zip(earlier).chain(fresh);
        let all_runs = (0..self.runs_max).zip(places_and_seeds);
        let own_runs = all_runs.filter(move |(_, (place, _))| shard.has_place(*place));
        own_runs.map(|(run, (_, seed))| (run, seed))
    }
}
