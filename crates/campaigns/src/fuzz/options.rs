//! [`Fuzzing`]: the options of `fuzz`, and the seeds that follow from them.

use super::Space;
use histories::Shard;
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

impl Fuzzing {
    /// Returns this machine's part of all seeds, each with the number of its run: those that failed
    /// before, and fresh ones without end.
    pub(super) fn seeds(&self, earlier: Vec<u64>) -> impl Iterator<Item = (u64, u64)> + use<> {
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
