//! `chances.json`: the chance that a failed run fails, over the time of the run (`when`).
//!
//! | field | meaning |
//! |---|---|
//! | `format`, `version` | `jepsen-tikv chances`, 1 |
//! | `way` | `branches`: runs that were the same until the moment, and went on with another seed; `shorter-runs`: runs that ended at the moment |
//! | `moments` | in order: `at-ns` since the run's start, `runs`, and how many of them `failed` as the run did |
//!
//! In: measured moments. Out: the file, and the jump: the moments between which the chance rises
//! most.

use crate::JudgeError;
use run_directory::{RunDirectory, plain_file, write_whole};
use serde::{Deserialize, Serialize};

const FORMAT: &str = "jepsen-tikv chances";
const VERSION: u32 = 1;
/// A file is a few kilobytes.
const BYTES_MAX: u64 = 1 << 20;

/// The chance of failing over the time of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Chances {
    format: String,
    version: u32,
    /// The way in which they were measured.
    pub way: Way,
    /// The moments, in order.
    pub moments: Vec<Moment>,
}

/// A way to measure the chance of failing at a moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Way {
    /// Runs that were the same until the moment, and went on with another seed.
    Branches,
    /// Runs that ended at the moment.
    ShorterRuns,
}

/// A moment of a run, and the runs that tried it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Moment {
    /// The moment, nanoseconds since the run's start.
    pub at_ns: u64,
    /// The number of runs.
    pub runs: u32,
    /// The number of runs that failed as the original one did.
    pub failed: u32,
}

impl Moment {
    /// The part of the runs that failed, from 0 to 1.
    pub fn chance(&self) -> f64 {
        f64::from(self.failed) / f64::from(self.runs.max(1))
    }
}

impl Chances {
    /// The chances that were measured in one way.
    pub fn new(way: Way, mut moments: Vec<Moment>) -> Self {
        moments.sort_by_key(|moment| moment.at_ns);
        Self { format: FORMAT.into(), version: VERSION, way, moments }
    }

    /// Reads those of a run, if it has any that can be read.
    pub fn read(run: &RunDirectory) -> Option<Self> {
        let chances: Self = plain_file::json(&run.chances(), BYTES_MAX).ok()?;
        ((&*chances.format, chances.version) == (FORMAT, VERSION)).then_some(chances)
    }

    /// Writes them beside the run's other files.
    pub fn write(&self, run: &RunDirectory) -> Result<(), JudgeError> {
        let text = serde_json::to_string_pretty(self)? + "\n";
        Ok(write_whole(&run.chances(), text.as_bytes())?)
    }

    /// Returns the neighbours between which the chance rises most, if it rises at all.
    pub fn jump(&self) -> Option<[Moment; 2]> {
        let rise = |[from, to]: &[Moment; 2]| to.chance() - from.chance();
        let pairs = self.moments.windows(2).map(|pair| [pair[0], pair[1]]);
        pairs.filter(|pair| rise(pair) > 0.0).max_by(|one, other| rise(one).total_cmp(&rise(other)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moment(at_ns: u64, failed: u32) -> Moment {
        Moment { at_ns, runs: 10, failed }
    }

    #[test]
    fn the_jump_is_where_the_chance_rises_most() {
        let moments = vec![moment(30, 9), moment(0, 1), moment(20, 2), moment(40, 10)];
        let chances = Chances::new(Way::Branches, moments);
        assert_eq!(chances.jump(), Some([moment(20, 2), moment(30, 9)]));
        assert_eq!(Chances::new(Way::Branches, vec![moment(0, 5), moment(9, 5)]).jump(), None);
    }

    #[test]
    fn what_was_written_is_read_again() {
        let folder = tempfile::tempdir().expect("a folder");
        let run = RunDirectory::at(folder.path().to_owned());
        assert_eq!(Chances::read(&run), None);
        let chances = Chances::new(Way::ShorterRuns, vec![moment(0, 1)]);
        chances.write(&run).expect("written");
        assert_eq!(Chances::read(&run), Some(chances));
    }
}
