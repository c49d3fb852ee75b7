//! The coverage of all runs: `coverage.json` in the runs directory, and the combinations that can
//! exist.
//!
//! | field | meaning |
//! |---|---|
//! | `format`, `version` | `jepsen-tikv coverage`, 1 |
//! | `targets` | by kind of target: `runs`; `cells`, the operations met, by combination (`crates/judge/src/coverage`); `sometimes`, the runs that reached a situation; `server-events`, the events in the stores' logs, by fault |
//!
//! In: the coverage of single runs. Out: their sums. A run on a cluster that is wrong on purpose is
//! not counted: it says nothing of what the correct one was put through. Testers add to the file at
//! the same time, so it is locked while it is read, changed and written whole.

mod possible;

pub use possible::possible;

use crate::CampaignError;
use judge::coverage::{CoverageCell, RunCoverage, ServerEventCounts, Sometimes, add_counts};
use plan::Plan;
use run_directory::{
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs::File,
    io::ErrorKind,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

/// The file's name.
const FILE: &str = "coverage.json";
const FORMAT: &str = "jepsen-tikv coverage";
const VERSION: u32 = 1;
/// The time between two writes of the file in a campaign of many runs.
const SAVED_EVERY: Duration = Duration::from_secs(20);

/// The coverage of many runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct CoverageMap {
    format: String,
    version: u32,
    /// The sums, by the kind of target.
    pub targets: BTreeMap<String, TargetCoverage>,
}

/// The coverage of the runs on one kind of target.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct TargetCoverage {
    /// The number of runs.
    pub runs: u64,
    /// The number of operations met, by combination.
    pub cells: BTreeMap<CoverageCell, u64>,
    /// The number of runs that reached a situation.
    pub sometimes: BTreeMap<Sometimes, u64>,
    /// The number of events in the stores' logs, by fault.
    pub server_events: ServerEventCounts,
}

impl Default for CoverageMap {
    fn default() -> Self {
        Self { format: FORMAT.into(), version: VERSION, targets: BTreeMap::new() }
    }
}

impl TargetCoverage {
    /// Adds a run. Returns the number of combinations and situations that are new.
    pub fn count(&mut self, run: &RunCoverage) -> usize {
        let known = self.size();
        let reached = run.sometimes.iter().filter(|(_, reached)| **reached);
        self.add(&Self {
            runs: 1,
            cells: run.cells.clone(),
            sometimes: reached.map(|(situation, _)| (*situation, 1)).collect(),
            server_events: run.server_events.clone(),
        });
        self.size() - known
    }

    /// The number of combinations, situations, and pairs of fault and event that were reached.
    fn size(&self) -> usize {
        let pairs: usize = self.server_events.values().map(BTreeMap::len).sum();
        self.cells.len() + self.sometimes.len() + pairs
    }

    /// Adds other runs.
    pub(crate) fn add(&mut self, other: &Self) {
        self.runs = self.runs.saturating_add(other.runs);
        add_counts(&mut self.cells, &other.cells);
        add_counts(&mut self.sometimes, &other.sometimes);
        for (fault, events) in &other.server_events {
            add_counts(self.server_events.entry(fault.clone()).or_default(), events);
        }
    }
}

impl CoverageMap {
    /// Adds a run of this plan, unless its cluster or its clients are wrong on purpose.
    pub fn count(&mut self, plan: &Plan, run: &RunCoverage) {
        let config = &plan.config;
        if config.cluster.defects.is_empty() && config.workload.lie.is_none() && !run.is_empty() {
            self.targets.entry(config.target.name().to_owned()).or_default().count(run);
        }
    }

    /// Adds other runs.
    pub(crate) fn add(&mut self, other: &Self) {
        for (target, runs) in &other.targets {
            self.targets.entry(target.clone()).or_default().add(runs);
        }
    }

    /// Reads the coverage of a runs directory; `None` if no run was counted there.
    pub fn read(runs_dir: &Path) -> Result<Option<Self>, CampaignError> {
        let path = runs_dir.join(FILE);
        let refused = |why: String| {
            CampaignError::Malformed(format!(
                "{}: {why}; move it away to start over",
                path.display()
            ))
        };
        let map: Self = match plain_file::json(&path, VERDICT_BYTES_MAX) {
            Ok(map) => map,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(refused(error.to_string())),
        };
        if (&*map.format, map.version) != (FORMAT, VERSION) {
            return Err(refused("not a coverage file of this version".into()));
        }
        Ok(Some(map))
    }

    /// Adds these runs to the coverage of a runs directory, and forgets them here. Returns the
    /// number of combinations and situations that are new there. The directory is locked meanwhile,
    /// so that no other tester's runs are lost.
    pub fn save(&mut self, runs_dir: &Path) -> Result<u64, CampaignError> {
        if self.targets.is_empty() {
            return Ok(0);
        }
        let cannot = |error: std::io::Error| CampaignError::File("lock", runs_dir.into(), error);
        std::fs::create_dir_all(runs_dir).map_err(cannot)?;
        let directory = File::open(runs_dir).map_err(cannot)?;
        directory.lock().map_err(cannot)?;
        let mut all = Self::read(runs_dir)?.unwrap_or_default();
        let known = all.size();
        all.add(self);
        let text = serde_json::to_string_pretty(&all)? + "\n";
        write_whole(&runs_dir.join(FILE), text.as_bytes())?;
        self.targets.clear();
        Ok(all.size() - known)
    }

    /// Adds these runs to the coverage of their night, and to that of a runs directory. Returns the
    /// number of combinations and situations that are new in the latter. A failure is only said.
    pub(crate) fn save_in_both(mut self, night: &Path, runs_dir: &Path) -> u64 {
        text::complain(self.clone().save(night));
        text::complain(self.save(runs_dir)).unwrap_or_default()
    }

    /// The number of combinations and situations that were reached, by any target.
    fn size(&self) -> u64 {
        self.targets.values().map(|it| it.size() as u64).sum()
    }

    /// The sums over all kinds of target, or of one.
    pub fn of(&self, target: Option<&str>) -> TargetCoverage {
        let mut sum = TargetCoverage::default();
        let selected = self.targets.iter().filter(|(name, _)| target.is_none_or(|it| it == *name));
        selected.for_each(|(_, runs)| sum.add(runs));
        sum
    }
}

/// Counts one run in the coverage of a runs directory. A failure is only said: the run has its
/// verdict all the same.
pub fn count(runs_dir: &Path, plan: &Plan, run: &RunCoverage) {
    RunsCounted::new(runs_dir).count(plan, run);
}

/// Takes the coverage out of a folder, to count it elsewhere.
pub(crate) fn take(from: &Path) -> CoverageMap {
    let Some(Some(map)) = text::complain(CoverageMap::read(from)) else {
        return CoverageMap::default();
    };
    // A file that stays is counted by nobody.
    let _ = std::fs::remove_file(from.join(FILE));
    map
}

/// The runs of a campaign that are not yet in the coverage of its runs directory. They get there
/// now and then, and at the end.
#[derive(Debug)]
pub(crate) struct RunsCounted {
    runs_dir: PathBuf,
    map: CoverageMap,
    saved: Instant,
}

impl RunsCounted {
    /// The runs of a campaign that begins.
    pub fn new(runs_dir: &Path) -> Self {
        let (runs_dir, map) = (runs_dir.to_owned(), CoverageMap::default());
        Self { runs_dir, map, saved: Instant::now() }
    }

    /// Counts a run.
    pub fn count(&mut self, plan: &Plan, run: &RunCoverage) {
        self.map.count(plan, run);
        if self.saved.elapsed() >= SAVED_EVERY {
            self.save();
        }
    }

    fn save(&mut self) {
        text::complain(self.map.save(&self.runs_dir));
        self.saved = Instant::now();
    }
}

impl Drop for RunsCounted {
    fn drop(&mut self) {
        self.save();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    fn run() -> RunCoverage {
        let cell = CoverageCell::from("split/nobody/idle/get/ok".to_owned());
        let sometimes = [(Sometimes::OldRoute, true), (Sometimes::PdAway, false)];
        RunCoverage {
            cells: [(cell, 2)].into(),
            sometimes: sometimes.into(),
            ..RunCoverage::default()
        }
    }

    #[test]
    fn testers_at_the_same_time_lose_nothing() {
        let runs_dir = tempfile::tempdir().expect("a directory");
        let plan = Plan::draw(Config::default()).expect("can be drawn");
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    (0..10).for_each(|_| {
                        count(runs_dir.path(), &plan, &run());
                    });
                });
            }
        });
        let sum = CoverageMap::read(runs_dir.path()).expect("reads").expect("there").of(None);
        assert_eq!((sum.runs, sum.cells.values().sum::<u64>()), (40, 80));
        assert_eq!(sum.sometimes, [(Sometimes::OldRoute, 40)].into());
        assert_eq!(std::fs::read_dir(runs_dir.path()).expect("there").count(), 1);
    }

    #[test]
    fn wrong_clusters_are_not_counted_and_foreign_files_stay() {
        let runs_dir = tempfile::tempdir().expect("a directory");
        let mut plan = Plan::draw(Config::default()).expect("can be drawn");
        plan.config.cluster.defects = vec!["stale-read".parse().expect("a defect")];
        count(runs_dir.path(), &plan, &run());
        assert_eq!(CoverageMap::read(runs_dir.path()).expect("reads"), None);
        for text in ["{}", "[", r#"{"format":"jepsen-tikv coverage","version":2,"targets":{}}"#] {
            std::fs::write(runs_dir.path().join(FILE), text).expect("written");
            let mut map = CoverageMap::default();
            map.count(&Plan::draw(Config::default()).expect("can be drawn"), &run());
            assert!(matches!(
                map.save(runs_dir.path()).expect_err(text),
                CampaignError::Malformed(..)
            ));
            let kept = std::fs::read_to_string(runs_dir.path().join(FILE)).expect("there");
            assert_eq!(kept, text);
        }
    }
}
